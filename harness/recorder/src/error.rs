//! The error type of this crate, with hints for the user.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use formats::passwords::Passwords;

/// Error that prevents or ends a recording.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A file or folder cannot be read, written or understood.
    #[error("{}: {what}", path.display())]
    File {
        /// The file or folder.
        path: PathBuf,
        /// Problem with the file or folder.
        what: String,
    },
    /// A program or file that the system needs is not installed on this machine.
    #[error("{system} cannot be started on this machine: {what}")]
    Missing {
        /// Name of the system.
        system: &'static str,
        /// Text that names the missing program or file.
        what: String,
        /// Debian packages that contain the missing program.
        packages: &'static str,
    },
    /// A node ended before it was ready, or was not ready in time.
    #[error("{node} {what}; the last lines of its log {}:\n{log}", path.display())]
    Start {
        /// Name of the node.
        node: String,
        /// Problem of the node, such as `ended with exit code 3`. The message has the name of the node before
        /// it.
        what: String,
        /// Path of the log of the node.
        path: PathBuf,
        /// Last lines of the log.
        log: String,
    },
    /// A port that a node needs is not free.
    #[error("{node} needs the port {port} of {address}, but cannot use it: {what}")]
    Port {
        /// Number of the port.
        port: u16,
        /// Address on which the port is taken.
        address: String,
        /// Node that needs the port.
        node: String,
        /// Error of the operating system.
        what: String,
    },
    /// The recording cannot be made as planned. The text says why.
    #[error("{0}")]
    Plan(String),
    /// The cluster does not answer, or refuses the requests that prepare it for the recording.
    #[error("the cluster at {endpoint} cannot be recorded: {what}")]
    Endpoint {
        /// Addresses of the nodes, separated by commas.
        endpoint: String,
        /// Reason, as the cluster or the operating system gives it.
        what: String,
    },
}

impl Error {
    pub(crate) fn file(path: &Path, what: impl std::fmt::Display) -> Error {
        Error::File { path: path.to_owned(), what: what.to_string() }
    }

    /// Returns the error with each password in its texts masked.
    pub(crate) fn masked(mut self, passwords: &Passwords) -> Error {
        let texts = match &mut self {
            Error::File { what, .. }
            | Error::Missing { what, .. }
            | Error::Port { what, .. }
            | Error::Plan(what) => {
                vec![what]
            }
            Error::Start { what, log, .. } => vec![what, log],
            Error::Endpoint { endpoint, what } => vec![endpoint, what],
        };
        texts.into_iter().for_each(|text| *text = passwords.masked(text));
        self
    }

    /// Returns advice on how the user can solve the problem, if there is any.
    #[must_use]
    pub fn hint(&self) -> Option<String> {
        match self {
            Error::Missing { packages, .. } => Some(format!(
                "on Debian: apt-get install --no-install-recommends {packages}\n\
                 the other commands of this program do not need these packages"
            )),
            Error::Port { .. } => {
                Some("without --base-port, the recorder chooses free ports itself".to_owned())
            }
            Error::File { what, .. } => lack_of_room(what).map(str::to_owned),
            _ => None,
        }
    }
}

/// Returns advice if a problem ends with an error of the operating system that says that a file cannot grow.
fn lack_of_room(what: &str) -> Option<&'static str> {
    let code = what.strip_suffix(')')?.rsplit_once("(os error ")?.1.parse().ok()?;
    Some(match io::Error::from_raw_os_error(code).kind() {
        ErrorKind::StorageFull => {
            "the disk is full; free some space, or choose another disk with --out"
        }
        ErrorKind::QuotaExceeded => {
            "the disk quota is used up; free some space, or choose another disk with --out"
        }
        ErrorKind::FileTooLarge => {
            "the file size limit is reached; raise `ulimit -f`, or record fewer --seconds"
        }
        _ => return None,
    })
}
