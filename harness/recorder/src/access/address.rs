//! Parses the addresses of nodes: `host:port`, or a URL with a scheme, a user, a password and a path.

use std::net::Ipv6Addr;

use formats::passwords::{AddressParts, percent_decoded};

use crate::Error;

/// The forms that the addresses of a system have.
pub(crate) struct AddressForms {
    /// Schemes, each with whether it uses TLS, and its default port. The first scheme with TLS is named in errors.
    pub(crate) schemes: &'static [(&'static str, bool, u16)],
    /// Default port of an address without a scheme.
    pub(crate) port: u16,
}

/// A parsed address. Has no `Debug`, because it contains a password.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Address {
    /// Whether the scheme uses TLS; `None` without a scheme.
    pub(crate) is_tls: Option<bool>,
    pub(crate) user: Option<String>,
    pub(crate) password: Option<String>,
    /// Name or IP address, without brackets.
    pub(crate) host: String,
    pub(crate) port: u16,
    /// Path with `/` at its beginning and not at its end, or an empty text.
    pub(crate) path: String,
}

impl AddressForms {
    /// Parses all addresses. The error has the position of a wrong address instead of its text, because a password
    /// cannot be found and masked in an address that cannot be parsed.
    pub(crate) fn parse_all(&self, texts: &[String]) -> Result<Vec<Address>, Error> {
        let parse = |(index, text): (usize, &String)| {
            let wrong = |why| Error::Plan(format!("address {} of --endpoints {why}", index + 1));
            self.parse(text).map_err(wrong)
        };
        texts.iter().enumerate().map(parse).collect()
    }

    /// Parses an address. The error is the end of a sentence that begins with the address.
    pub(crate) fn parse(&self, text: &str) -> Result<Address, String> {
        let AddressParts { scheme, user, password, rest, .. } = AddressParts::of(text);
        let known = self.schemes.iter().find(|(name, ..)| name.eq_ignore_ascii_case(scheme));
        if known.is_none() && !scheme.is_empty() {
            return Err(format!("begins with `{scheme}://`; {}", self.expected()));
        }
        let (place, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        if path.starts_with("//")
            || !path.chars().all(|letter| letter.is_ascii_graphic() && !"?#".contains(letter))
        {
            return Err(format!("has no valid form; {}", self.expected()));
        }
        let (host, port) =
            host_and_port(place).map_err(|why| format!("{why}; {}", self.expected()))?;
        let given = |part: &str| (!part.is_empty()).then(|| percent_decoded(part));
        Ok(Address {
            is_tls: known.map(|(_, is_tls, _)| *is_tls),
            user: given(user),
            password: given(password),
            host: host.to_owned(),
            port: port.unwrap_or(known.map_or(self.port, |(.., port)| *port)),
            path: path.trim_end_matches('/').to_owned(),
        })
    }

    /// Returns the scheme that uses TLS, if the system has one.
    pub(crate) fn tls_scheme(&self) -> Option<&'static str> {
        self.schemes.iter().find(|(_, is_tls, _)| *is_tls).map(|(name, ..)| *name)
    }

    fn expected(&self) -> String {
        let port = self.port;
        let url = self.tls_scheme().map(|scheme| format!(", {scheme}://host:{port}"));
        format!("expected an address like host:{port}{} or [::1]:{port}", url.unwrap_or_default())
    }
}

fn host_and_port(place: &str) -> Result<(&str, Option<u16>), &'static str> {
    let (host, port) = match place.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((host, _))
            if host.split('%').next().is_some_and(|ip| ip.parse::<Ipv6Addr>().is_err()) =>
        {
            return Err("has no IPv6 address between its brackets");
        }
        Some(both) => both,
        None if place.matches(':').count() > 1 => {
            return Err("has several colons without brackets");
        }
        None => {
            let (host, port) = place.split_at(place.find(':').unwrap_or(place.len()));
            let is_name =
                host.chars().all(|letter| letter.is_ascii_alphanumeric() || "-._".contains(letter));
            (
                Some(host).filter(|host| is_name && !host.is_empty()).ok_or("has no valid host")?,
                port,
            )
        }
    };
    if port.is_empty() {
        return Ok((host, None));
    }
    let port = port.strip_prefix(':').and_then(|port| port.parse().ok()).filter(|port| *port > 0);
    Ok((host, Some(port.ok_or("has a port that is no number from 1 to 65535")?)))
}

impl Address {
    /// Returns `host:port`, with brackets around an IPv6 address.
    pub(crate) fn place(&self) -> String {
        let Address { host, port, .. } = self;
        if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
    }
}

#[cfg(test)]
mod tests {
    use formats::passwords::Passwords;

    use super::*;

    const FORMS: AddressForms = AddressForms {
        schemes: &[("http", false, 80), ("https", true, 443), ("redis", false, 6379)],
        port: 2379,
    };

    #[test]
    fn addresses_are_split_into_their_parts() {
        for (text, parts) in [
            ("127.0.0.1:1", r#"None None None 127.0.0.1:1 """#),
            (" a_b.example ", r#"None None None a_b.example:2379 """#),
            ("HTTPS://a.example/", r#"Some(true) None None a.example:443 """#),
            ("http://[::1]:2/etcd/", r#"Some(false) None None [::1]:2 "/etcd""#),
            ("[fe80::1%eth0]", r#"None None None [fe80::1%eth0]:2379 """#),
            ("http://me:a%2Cb@:/@h:3", r#"Some(false) Some("me") Some("a,b@:/") h:3 """#),
            ("me:a://b@h", r#"None Some("me") Some("a://b") h:2379 """#),
            ("https://me@h", r#"Some(true) Some("me") None h:443 """#),
            ("redis://secret@h/2", r#"Some(false) None Some("secret") h:6379 "/2""#),
            ("redis://:secret@h", r#"Some(false) None Some("secret") h:6379 """#),
        ] {
            let address = FORMS.parse(text).expect(text);
            let Address { is_tls, user, password, path, .. } = &address;
            assert_eq!(
                format!("{is_tls:?} {user:?} {password:?} {} {path:?}", address.place()),
                parts
            );
        }
    }

    #[test]
    fn wrong_addresses_are_refused_with_the_reason() {
        for (text, why) in [
            ("", "has no valid host"),
            ("https://", "has no valid host"),
            ("a b:1", "has no valid host"),
            ("unix://socket", "begins with `unix://`"),
            ("https//h:1", "has no valid form"),
            ("https:/h:1", "has a port that is no number"),
            ("h:1/0?ssl=true", "has no valid form"),
            ("::1:2379", "has several colons"),
            ("[h]:1", "has no IPv6 address"),
            ("h:65536", "has a port that is no number"),
        ] {
            let error = FORMS.parse(text).err().unwrap_or_default();
            assert!(error.starts_with(why), "{text}: {error}");
        }
    }

    /// Compares this parser with the search for passwords, which must find each password that a client would use.
    #[test]
    fn the_password_of_a_random_address_is_masked() {
        let parts = [
            "http://", "redis://", "://", ":", "@", "/", "%2F", "%", "[", "]", "::1", "h", "7",
            "ü", " ",
        ];
        let (mut random, mut compared) = (fastrand::Rng::with_seed(1), 0);
        for _ in 0..50_000 {
            let text: String =
                (0..random.usize(..8)).map(|_| parts[random.usize(..parts.len())]).collect();
            if let Ok(Address { password: Some(password), .. }) = FORMS.parse(&text) {
                let mut passwords = Passwords::default();
                passwords.add_from_address(&text);
                assert_eq!(passwords.masked(&password), "***", "{text}");
                compared += 1;
            }
        }
        assert!(compared > 100, "{compared}");
    }
}
