//! Reasons why a check of real code has no verdict.

use checker::SearchError;
use registry::RequestError;

use crate::client::Fault;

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
        /// The kind of the fault, where a program may want to react to it.
        cause: Option<Cause>,
    },
    /// A bound or an invariant does not exist, or a value is impossible.
    #[error(transparent)]
    Request(#[from] RequestError),
    /// The search has failed.
    #[error(transparent)]
    Search(#[from] SearchError),
}

/// A kind of fault of an adapter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Cause {
    /// The adapter has ended or answered with an error, where it should have begun or started a server.
    NoStart,
    /// The same steps have had different results.
    NotDeterministic,
    /// The same steps have ended with and without an error or a violation.
    SporadicFailure,
}

impl From<Fault> for Error {
    fn from(fault: Fault) -> Error {
        Error::adapter(fault.to_string(), fault.hint().unwrap_or_default())
    }
}

impl Error {
    pub(crate) fn adapter(message: impl Into<String>, hint: impl Into<String>) -> Error {
        Error::Adapter { message: message.into(), hint: hint.into(), cause: None }
    }

    pub(crate) fn caused_by(mut self, new: impl Into<Option<Cause>>) -> Error {
        if let Error::Adapter { cause, .. } = &mut self {
            *cause = new.into();
        }
        self
    }

    pub(crate) fn is_caused_by(&self, wanted: Cause) -> bool {
        matches!(self, Error::Adapter { cause, .. } if *cause == Some(wanted))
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
            Error::Adapter { message, hint, .. } => format!("{message}\nhint: {hint}"),
            other => other.to_string(),
        }
    }
}
