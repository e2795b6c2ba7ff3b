//! The user, the password and the certificates with which clients connect to a cluster that already runs.

use std::fmt;
use std::path::PathBuf;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use formats::passwords::{MASK, Passwords};

/// Name of the environment variable with the password. The recorder masks its value, even if no client uses it.
pub const PASSWORD_VARIABLE: &str = "QUORATE_PASSWORD";

/// The means by which clients and nodes prove who they are. A user or a password in an address takes precedence for
/// that address.
#[derive(Clone, Default)]
pub struct Credentials {
    /// Name of the user.
    pub user: Option<String>,
    /// Password of the user. Redis also accepts a password without a user.
    pub password: Option<String>,
    /// Way to log in, for a system that has several: `sasl` or `digest` for ZooKeeper.
    pub auth_scheme: Option<String>,
    /// File with the certificates of the authorities that may sign the nodes' certificates. Without this file, the
    /// authorities of the operating system are trusted.
    pub authority: Option<PathBuf>,
    /// File with the certificate of the clients.
    pub certificate: Option<PathBuf>,
    /// File with the private key for `certificate`, unless that file contains the key.
    pub key: Option<PathBuf>,
    /// Whether addresses without a scheme use TLS, even if no other field is about TLS.
    pub tls: bool,
    /// Whether clients accept any certificate from a node.
    pub skips_verification: bool,
}

/// Leaves out the password.
impl fmt::Debug for Credentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Credentials").field("user", &self.user).finish_non_exhaustive()
    }
}

impl Credentials {
    /// Whether any field asks for TLS.
    #[must_use]
    pub fn wants_tls(&self) -> bool {
        let files = [&self.authority, &self.certificate, &self.key];
        self.tls || self.skips_verification || files.iter().any(|file| file.is_some())
    }

    /// Returns this password, and that in [`PASSWORD_VARIABLE`].
    pub(crate) fn passwords(&self) -> Passwords {
        let mut passwords = Passwords::default();
        if let Some(password) = &self.password {
            passwords.add(password);
            // Adds the form that HTTP's header `Authorization` has, which `curl -v` prints.
            let user = self.user.as_deref().unwrap_or_default();
            passwords.add(&BASE64_STANDARD.encode(format!("{user}:{password}")));
        }
        passwords.add(&std::env::var(PASSWORD_VARIABLE).unwrap_or_default());
        passwords
    }
}

/// Returns the command line of this program, also if it is not UTF-8.
pub(crate) fn command_line() -> Vec<String> {
    std::env::args_os().map(|word| word.to_string_lossy().into_owned()).collect()
}

/// Returns the command line with the mask in place of each command of the user, which may contain any secret.
pub(crate) fn masked_command_line(words: Vec<String>) -> Vec<String> {
    let is_of_command = |option: &str| option.starts_with("--") && option.ends_with("-command");
    let (mut masked, mut words) = (Vec::new(), words.into_iter());
    while let Some(word) = words.next() {
        match word.split_once('=') {
            Some((option, _)) if is_of_command(option) => masked.push(format!("{option}={MASK}")),
            None if is_of_command(&word) => {
                words.next();
                masked.extend([word, MASK.to_owned()]);
            }
            None if word == "--" => return [masked, vec![word, MASK.to_owned()]].concat(),
            _ => masked.push(word),
        }
    }
    masked
}
