//! The errors of the explorer, which say why it cannot answer a request.

use registry::{RequestError, WalkError, nearest};

/// Reason why the explorer cannot answer a request.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Problem {
    /// A protocol, scope, bug or bound does not exist, or a bound has an impossible value.
    #[error("{0}")]
    Request(#[from] RequestError),
    /// Something else that the request names does not exist, for example a property, a check or a recording.
    #[error("there is no {what} `{name}`")]
    Unknown {
        /// Kind of thing that was asked for, as a noun: `property`, `run`.
        what: &'static str,
        /// The unknown name.
        name: String,
        /// The most similar name that exists, if one is similar enough.
        nearest: Option<String>,
    },
    /// A step of the path is impossible in this instance, or the path neither violates nor reaches the
    /// requested property.
    #[error("{0}")]
    Path(WalkError),
    /// A step of the path leads to another state than when the path was saved. Either the model has changed,
    /// or the path was edited.
    #[error("{message}")]
    Stale {
        /// Index of the first step that differs, from 0, including the steps of the scope's script.
        step: usize,
        /// Describes how the step differs from the saved one.
        message: String,
    },
    /// The data of the request cannot be parsed, or the request cannot be fulfilled, for example because the
    /// uploaded recording contains no operation.
    #[error("{0}")]
    Malformed(String),
    /// The request exceeds a limit, for example on its size or on the number of checks that run at once.
    #[error("{0}")]
    TooMuch(String),
    /// The model panicked.
    #[error("{0}")]
    Panicked(String),
    /// A mistake in the explorer itself, and not in the request.
    #[error("{0}")]
    Internal(String),
}

impl Problem {
    /// Builds [`Problem::Unknown`] and suggests the most similar of the `known` names.
    pub fn unknown<'a>(
        what: &'static str,
        name: &str,
        known: impl IntoIterator<Item = &'a str>,
    ) -> Problem {
        let nearest = nearest(name, known).map(str::to_owned);
        Problem::Unknown { what, name: name.to_owned(), nearest }
    }

    /// Returns a fixed word for the kind of problem, for programs that read the JSON.
    pub fn kind(&self) -> &'static str {
        match self {
            Problem::Request(RequestError::Unknown { .. }) | Problem::Unknown { .. } => {
                "unknown-name"
            }
            Problem::Request(_) => "bounds",
            Problem::Path(_) | Problem::Stale { .. } => "stale-path",
            Problem::Malformed(_) => "malformed",
            Problem::TooMuch(_) => "too-much",
            Problem::Panicked(_) => "model",
            Problem::Internal(_) => "internal",
        }
    }

    /// Returns advice on how to correct the request, if there is any.
    pub fn hint(&self) -> Option<String> {
        match self {
            Problem::Request(error) => error.hint(),
            Problem::Unknown { nearest: Some(nearest), .. } => {
                Some(format!("did you mean `{nearest}`?"))
            }
            Problem::Unknown { what: "recording", .. } => Some(
                "The server was restarted, or no longer keeps it. Reload the page, or open the file again."
                    .to_owned(),
            ),
            Problem::Unknown { what: "stored trace" | "run", .. } => {
                Some("The server was restarted, or no longer keeps it. Reload the page.".to_owned())
            }
            Problem::Unknown { what: "opened file", .. } => Some(
                "The server was restarted, or no longer keeps it. The file has to be opened again."
                    .to_owned(),
            ),
            Problem::Path(WalkError::Impossible { possible, .. }) if !possible.is_empty() => {
                Some(format!("events that are possible at this step: {}", possible.join("; ")))
            }
            Problem::Stale { .. } => {
                Some("the path was edited, or saved by another version of Quorate".to_owned())
            }
            _ => None,
        }
    }

    /// Returns the index of the step that is impossible or leads to another state. Counts from 0, including
    /// the steps of the scope's script.
    pub fn step(&self) -> Option<usize> {
        match self {
            Problem::Path(WalkError::Impossible { step, .. }) | Problem::Stale { step, .. } => {
                Some(*step)
            }
            _ => None,
        }
    }
}

impl From<WalkError> for Problem {
    fn from(error: WalkError) -> Problem {
        match error {
            WalkError::UnknownProperty(name) => {
                Problem::Unknown { what: "property", name, nearest: None }
            }
            error => Problem::Path(error),
        }
    }
}
