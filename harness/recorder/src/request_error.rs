//! The reasons why a request to a node has no answer.

use std::io::ErrorKind;

/// Reason why a request has no answer. The text is the error that the client received.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum RequestError {
    /// The request was refused, and certainly takes no effect, neither now nor later.
    #[error("{0}")]
    Refused(String),
    /// The answer was lost, so the request may or may not take effect.
    #[error("{0}")]
    UnknownOutcome(String),
    /// Trying again cannot help, for example with a wrong password. Before the recording, this error ends all attempts
    /// to reach the node. As the answer to an operation, it leaves the outcome unknown, and ends the recording.
    #[error("{0}")]
    Fatal(String),
}

impl RequestError {
    /// Returns the text of the error. The text does not say whether the request was refused.
    pub(crate) fn into_text(self) -> String {
        self.to_string()
    }

    /// Converts the error to [`RequestError::UnknownOutcome`]. An operation that sends several requests needs
    /// this: if one request has taken effect and a later one is refused, the operation as a whole was not
    /// refused.
    pub(crate) fn into_unknown_outcome(self) -> RequestError {
        RequestError::UnknownOutcome(self.into_text())
    }

    /// Converts the error to [`RequestError::Refused`], for an error that occurred before the operation was sent.
    pub(crate) fn into_refusal(self) -> RequestError {
        RequestError::Refused(self.into_text())
    }

    /// Returns an error of the same kind with another text.
    pub(crate) fn reworded(self, reword: impl FnOnce(String) -> String) -> RequestError {
        match self {
            RequestError::Refused(what) => RequestError::Refused(reword(what)),
            RequestError::UnknownOutcome(what) => RequestError::UnknownOutcome(reword(what)),
            RequestError::Fatal(what) => RequestError::Fatal(reword(what)),
        }
    }
}

/// Converts the error that occurred while an answer was parsed. Such an answer does not show whether the
/// request took effect, so the outcome is unknown.
impl From<String> for RequestError {
    fn from(what: String) -> RequestError {
        RequestError::UnknownOutcome(what)
    }
}

/// Converts the error of a connection. The request may have arrived before the error, so the outcome is unknown.
impl From<std::io::Error> for RequestError {
    fn from(error: std::io::Error) -> RequestError {
        RequestError::UnknownOutcome(match error.kind() {
            ErrorKind::WouldBlock | ErrorKind::TimedOut => "no answer in time".to_owned(),
            _ => error.to_string(),
        })
    }
}
