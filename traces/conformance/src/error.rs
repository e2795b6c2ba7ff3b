//! Reasons why logs cannot be judged.

/// A problem with a file, which prevents a verdict.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A file cannot be read or understood.
    #[error("{file}{}: {problem}", if *line == 0 { String::new() } else { format!(":{line}") })]
    File {
        /// Name of the file, as the user gave it.
        file: String,
        /// Number of the line or record, from 1; 0 if the problem concerns the whole file.
        line: u32,
        /// Description of the problem.
        problem: String,
    },
    /// The logs as a whole cannot be judged.
    #[error("{0}")]
    Logs(String),
    /// The temporary file for long logs cannot be written or read.
    #[error("the temporary file for the logs cannot be used: {0}")]
    Temporary(#[from] std::io::Error),
    /// The caller has asked to stop before all files were read.
    #[error("stopped while reading")]
    Stopped,
}

impl Error {
    /// Returns the error for a problem in a line of a file.
    pub fn at(file: &str, line: u32, problem: impl Into<String>) -> Error {
        Error::File { file: file.to_owned(), line, problem: problem.into() }
    }

    /// Returns the error for a file that the operating system cannot read.
    pub fn unreadable(file: &str, error: &std::io::Error) -> Error {
        Error::at(file, 0, format!("cannot be read: {error}"))
    }
}

impl From<formats::Error> for Error {
    fn from(error: formats::Error) -> Error {
        Error::at(&error.file, error.line, error.problem.to_string())
    }
}

impl From<base::pace::Stopped> for Error {
    fn from(_: base::pace::Stopped) -> Error {
        Error::Stopped
    }
}
