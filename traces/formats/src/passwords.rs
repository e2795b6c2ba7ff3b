//! Finds passwords in addresses and command lines, and masks them in texts. The recorder masks everything that it
//! writes, and `validate` looks for passwords in recordings of versions that did not.

use std::fmt;

use base::sort::SharedSort;

/// Text that stands in the place of a password.
pub const MASK: &str = "***";

/// Passwords that must not be written anywhere.
#[derive(Clone, Default)]
pub struct Passwords {
    /// The longest password comes first, so that no part of it remains if it contains a shorter one.
    known: Vec<String>,
}

impl fmt::Debug for Passwords {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Passwords({} known)", self.known.len())
    }
}

impl Passwords {
    /// Whether no password is known.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.known.is_empty()
    }

    /// Adds a password. Ignores an empty one, and the mask.
    pub fn add(&mut self, password: &str) {
        if !["", MASK].contains(&password) && self.known.iter().all(|known| known != password) {
            self.known.push(password.to_owned());
            self.known.sort_cold_by_key(|known| std::cmp::Reverse(known.len()));
        }
    }

    /// Adds the password of an address such as `https://name:password@host` or `name:password@host`, if it has one.
    pub fn add_from_address(&mut self, address: &str) {
        let AddressParts { password, .. } = AddressParts::of(address);
        self.add(password);
        self.add(&percent_decoded(password));
    }

    /// Adds the passwords in the arguments of `quorate record`, also in arguments that are shell commands.
    pub fn add_from_arguments(&mut self, arguments: &[String]) {
        for (option, value) in options(arguments) {
            match option {
                "--endpoints" => value.split(',').for_each(|one| self.add_from_address(one)),
                "--user" | "--password" => self.add_from_option(option, value),
                _ if is_secret(option, value) => self.add(value),
                _ => {}
            }
        }
        for argument in arguments {
            let is_joined = argument.starts_with("--") && !argument.starts_with("--password");
            let value = argument.split_once('=').filter(|_| is_joined).map(|(_, value)| value);
            self.add_from_command(value.unwrap_or(argument));
        }
    }

    /// Adds the passwords in a shell command: in addresses, in variables and options whose names say so, and in the
    /// options of the usual clients. Other programs use these options for other things, as in `docker exec --user 0:0`.
    pub fn add_from_command(&mut self, command: &str) {
        let words = shell_words(command);
        let has = |client: &str| words.iter().any(|word| word.ends_with(client));
        let (has_user, has_cli) = (has("etcdctl") || has("curl"), has("-cli"));
        for (option, value) in options(&words).filter(|(_, value)| !value.starts_with('$')) {
            let is_password = match option {
                "--user" | "-u" => has_user && !value.contains("://") && !value.contains(":$"),
                "-a" | "--pass" => has_cli,
                "--password" | "REDISCLI_AUTH" | "ETCDCTL_USER" => true,
                _ => option.ends_with("PASSWORD") || is_secret(option, value),
            };
            if is_password {
                self.add_from_option(option, value);
            }
        }
        for word in &words {
            // Looks into quoted commands, as in `ssh host 'etcdctl --user name:password …'`.
            if word.contains(' ') && word.len() < command.len() {
                self.add_from_command(word);
            }
            let values =
                word.split([',', ' ']).filter(|one| one.contains("://") && !one.contains(":$"));
            values.for_each(|address| self.add_from_address(address));
        }
    }

    fn add_from_option(&mut self, option: &str, value: &str) {
        match option {
            "--user" | "-u" | "ETCDCTL_USER" => {
                self.add(value.split_once(':').unwrap_or_default().1)
            }
            _ => self.add(value),
        }
    }

    /// Returns the text with [`MASK`] instead of each password. Also finds a password that is quoted for a shell or for
    /// JSON, or percent-encoded for an address.
    #[must_use]
    pub fn masked(&self, text: &str) -> String {
        let mut text = text.to_owned();
        for password in &self.known {
            text = text.replace(password, MASK);
            let wanted: Vec<u8> = unquoted(password).iter().map(|letter| letter.byte).collect();
            if !wanted.is_empty() && text.contains(['\\', '\'', '"', '%']) {
                text = masked_in_quotes(&text, &wanted);
            }
        }
        text
    }
}

/// Whether the name of an option or a variable says that its value is a secret, as in `--db-password` and `API_TOKEN`.
fn is_secret(name: &str, value: &str) -> bool {
    const ENDINGS: [&str; 11] = [
        "password",
        "passwd",
        "passphrase",
        "requirepass",
        "masterauth",
        "primaryauth",
        "secret",
        "token",
        "apikey",
        "secretkey",
        "accesskey",
    ];
    /// Options of etcd and Cassandra that end like a secret.
    const PUBLIC: [&str; 2] = ["initialclustertoken", "initialtoken"];
    /// Values that switch a mechanism on or off, or choose one of etcd's.
    const SWITCHES: [&str; 9] =
        ["true", "false", "yes", "no", "on", "off", "none", "simple", "jwt"];
    let name = name.replace(['-', '_'], "").to_ascii_lowercase();
    let first_word = value.split(',').next().unwrap_or_default().to_ascii_lowercase();
    // One or two characters protect nothing, and masking them would garble all texts.
    let is_other_value = value.len() < 3
        || value.starts_with(['$', '-', '/'])
        || SWITCHES.contains(&first_word.as_str());
    ENDINGS.iter().any(|ending| name.ends_with(ending))
        && !PUBLIC.iter().any(|ending| name.ends_with(ending))
        && !is_other_value
}

/// The parts of an address `scheme://user:password@rest`, as they are written. Missing parts are empty.
pub struct AddressParts<'a> {
    /// The scheme, without `://`.
    pub scheme: &'a str,
    /// The user.
    pub user: &'a str,
    /// The password, which reaches to the last `@`.
    pub password: &'a str,
    /// The host, the port and the path.
    pub rest: &'a str,
}

impl AddressParts<'_> {
    /// Splits an address. A single word before `@` is the user, but for Redis the password, as in `redis-cli`.
    #[must_use]
    pub fn of(address: &str) -> AddressParts<'_> {
        let address = address.trim();
        let has_scheme = |(scheme, _): &(&str, &str)| !scheme.contains([':', '@']);
        let (scheme, rest) = address.split_once("://").filter(has_scheme).unwrap_or(("", address));
        let (login, rest) = rest.rsplit_once('@').unwrap_or(("", rest));
        let is_redis =
            ["redis", "valkey"].iter().any(|name| scheme.to_ascii_lowercase().contains(name));
        let (user, password) =
            login.split_once(':').unwrap_or(if is_redis { ("", login) } else { (login, "") });
        AddressParts { scheme, user, password, rest }
    }
}

/// Replaces each `%` that two hexadecimal digits follow by the byte with this number.
#[must_use]
pub fn percent_decoded(text: &str) -> String {
    let bytes: Vec<u8> = letters(text).map(|letter| letter.byte).collect();
    String::from_utf8(bytes).unwrap_or_else(|_| text.to_owned())
}

/// A byte of a decoded text, with the range of the bytes that encode it.
struct Letter {
    byte: u8,
    from: usize,
    to: usize,
}

fn letters(text: &str) -> impl Iterator<Item = Letter> {
    let mut to = 0;
    std::iter::from_fn(move || {
        let (from, first) = (to, *text.as_bytes().get(to)?);
        let digits =
            text.get(from + 1..from + 3).filter(|digits| first == b'%' && !digits.starts_with('+'));
        let encoded = digits.and_then(|digits| u8::from_str_radix(digits, 16).ok());
        to += if encoded.is_some() { 3 } else { 1 };
        Some(Letter { byte: encoded.unwrap_or(first), from, to })
    })
}

/// Returns the decoded bytes of a text, without the characters that shells and JSON use for quoting.
fn unquoted(text: &str) -> Vec<Letter> {
    letters(text).filter(|letter| !b"\\'\"".contains(&letter.byte)).collect()
}

/// Masks each part of the text that is equal to `wanted` after [`unquoted`].
fn masked_in_quotes(text: &str, wanted: &[u8]) -> String {
    let (letters, mut masked) = (unquoted(text), Vec::new());
    let (mut at, mut copied) = (0, 0);
    while let Some(window) = letters.get(at..at + wanted.len()) {
        if window.iter().map(|letter| &letter.byte).eq(wanted) {
            masked.extend(&text.as_bytes()[copied..window[0].from]);
            masked.extend(MASK.as_bytes());
            (at, copied) = (at + wanted.len(), window[wanted.len() - 1].to);
        } else {
            at += 1;
        }
    }
    masked.extend(&text.as_bytes()[copied..]);
    String::from_utf8_lossy(&masked).into_owned()
}

/// Returns each word that may be an option or a variable, with its value: the text after `=`, or else the next word.
fn options(words: &[String]) -> impl Iterator<Item = (&str, &str)> {
    words.iter().enumerate().filter_map(|(index, word)| {
        let next = || Some((word.as_str(), words.get(index + 1)?.as_str()));
        word.split_once('=').or_else(|| next().filter(|_| word.starts_with('-')))
    })
}

/// Splits a shell command into its words, and removes their quotes. Expands nothing.
fn shell_words(command: &str) -> Vec<String> {
    let (mut words, mut word, mut quote) = (Vec::new(), String::new(), None);
    let mut characters = command.chars();
    while let Some(character) = characters.next() {
        match (character, quote) {
            ('\\', None | Some('"')) => word.extend(characters.next()),
            ('\'' | '"', None) => quote = Some(character),
            (_, Some(open)) if character == open => quote = None,
            (' ' | '\t' | '\n' | ';' | '|' | '&' | '(' | ')' | '<' | '>', None) => {
                words.push(std::mem::take(&mut word));
            }
            _ => word.push(character),
        }
    }
    words.into_iter().chain([word]).filter(|word| !word.is_empty()).collect()
}
