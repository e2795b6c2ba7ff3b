//! Reasons why a check of real code has no verdict.

use checker::SearchError;
use registry::RequestError;

/// Reason why a check of real code has no verdict. No such error says anything about the invariants.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The adapter cannot be started, does not follow the format, or its servers are not deterministic.
    #[error("{message}")]
    #[non_exhaustive]
    Adapter {
        /// What the adapter did.
        message: String,
        /// What its author can do about it.
        hint: String,
    },
    /// A bound or an invariant does not exist, or a value is impossible.
    #[error(transparent)]
    Request(#[from] RequestError),
    /// The search has failed.
    #[error(transparent)]
    Search(#[from] SearchError),
}

impl Error {
    pub(crate) fn adapter(message: impl Into<String>, hint: impl Into<String>) -> Error {
        Error::Adapter { message: message.into(), hint: hint.into() }
    }

    /// Adds lines that may name the cause.
    pub(crate) fn with_remarks<'a>(mut self, remarks: impl Iterator<Item = &'a String>) -> Error {
        if let Error::Adapter { message, .. } = &mut self {
            message.extend(remarks.map(|remark| format!("\n{remark}")));
        }
        self
    }

    /// Returns the message, followed by the hint if there is one.
    pub(crate) fn with_hint(&self) -> String {
        match self {
            Error::Adapter { message, hint } => format!("{message}\nhint: {hint}"),
            other => other.to_string(),
        }
    }
}
