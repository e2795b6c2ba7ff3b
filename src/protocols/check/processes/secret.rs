//! The secret by which the processes of a search recognise each other.

use std::path::Path;

use hmac_sha256::HMAC;

use crate::shared::output;
use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::waiting;

/// Name of the environment variable with the secret.
pub(super) const VARIABLE: &str = "QUORATE_SECRET";

/// The text that all processes of one search know, and from which each proves that it belongs to them.
#[derive(Clone, Default)]
pub(super) struct Secret(pub(super) String);

impl Secret {
    pub(super) fn random() -> std::io::Result<Secret> {
        Ok(Secret(format!("{:032x}", u128::from_le_bytes(nonce()?))))
    }

    /// Reads the secret for `--hosts` from a file, or else from the environment. Warns if there is none.
    pub(super) fn of_user(file: Option<&Path>) -> Result<Secret, Failure> {
        if let Some(path) = file {
            let owned = path.to_owned();
            return waiting::until(
                || waiting::given_up(path.display()),
                move || Secret::read(&owned),
            )?;
        }
        let text =
            std::env::var_os(VARIABLE).unwrap_or_default().to_string_lossy().trim().to_owned();
        if text.is_empty() {
            output::warning(&format!(
                "without a secret, anybody who reaches a port can join the search and spoil its verdict; \
                 use --secret-file or {VARIABLE}"
            ));
        }
        Ok(Secret(text))
    }

    fn read(path: &Path) -> Result<Secret, Failure> {
        let lines = formats::Source::open(path).and_then(formats::TextLines::new);
        let lines = lines.map_err(|error| Failure::new(Kind::File, error.to_string()))?;
        match lines.beginning().trim() {
            "" => Err(Failure::new(Kind::File, "has no secret")
                .in_file(path)
                .hint("write a long random text into it")),
            text => Ok(Secret(text.replace("\r\n", "\n"))),
        }
    }

    pub(super) fn sign(&self, message: &[u8]) -> [u8; 32] {
        HMAC::mac(message, &self.0)
    }

    /// Compares in constant time.
    pub(super) fn verifies(&self, message: &[u8], proof: &[u8; 32]) -> bool {
        HMAC::verify(message, &self.0, proof)
    }
}

/// Returns random bytes from the operating system.
pub(super) fn nonce() -> std::io::Result<[u8; 16]> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).map_err(|error| std::io::Error::other(error.to_string()))?;
    Ok(bytes)
}
