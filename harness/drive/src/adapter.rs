//! The interface to the servers under test, and the ways in which a run can go wrong.

use std::time::Duration;

use checker::search::GraphError;
use serde_json::Value;

/// Passes questions on to servers. `docs/adapter-format.md` defines the questions and answers.
pub trait Adapter {
    /// Asks one question, and returns the answer.
    ///
    /// # Errors
    /// There is no answer in JSON.
    fn ask(&mut self, question: &Value) -> Result<Value, Fault>;

    /// Discards everything that the adapter remembers, as if it were started again.
    fn reset(&mut self);

    /// Waits a moment for output that no question has asked for. After such a line, each answer is taken for that to
    /// the next question.
    ///
    /// # Errors
    /// There is such output.
    fn expect_silence(&mut self) -> Result<(), Fault> {
        Ok(())
    }
}

/// Reason why an adapter has given no usable answer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Fault {
    /// The command cannot be started; with its name and the reason.
    #[error("the adapter `{0}` cannot be started: {1}")]
    NotStarted(String, String),
    /// The process has ended, or closed its standard output; with the words for how it did.
    #[error("the adapter {0} before it answered")]
    Ended(String),
    /// No complete line came within this time.
    #[error("the adapter hangs: it did not answer within {0:?}")]
    Silent(Duration),
    /// The answer is not JSON; with the reason and the beginning of the line.
    #[error("the adapter's answer is not JSON ({0}): {1}")]
    NotJson(String, String),
    /// The answer is JSON, but not of the right form; with the reason and the beginning of the line.
    #[error("the adapter's answer has the wrong form, because {0}: {1}")]
    Malformed(String, String),
    /// A second line followed the answer; with the beginnings of both.
    #[error("the adapter answered one question with two lines: {0} and then {1}")]
    TwoLines(String, String),
    /// A line is JSON, but no answer; with its beginning.
    #[error("the adapter printed a line that is no answer: {0}")]
    Stray(String),
    /// The adapter has answered with an `adapter_error`; with its text.
    #[error("the adapter reports a failure of its own: {0}")]
    Reported(String),
    /// The run was interrupted, or has reached a limit, while it waited for the answer.
    #[error("the run was stopped before the adapter answered")]
    Stopped,
}

impl Fault {
    /// Says how the process has ended, if a panic or a failed assertion of a server can be the reason.
    pub(crate) fn abort(&self) -> Option<&str> {
        match self {
            Fault::Ended(how)
                if how.contains("ended") && !how.starts_with("ended with exit code 0") =>
            {
                Some(how)
            }
            _ => None,
        }
    }
}

/// Reason why a run has no verdict.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The adapter is broken.
    #[error("{fault}")]
    Adapter {
        /// The way in which the adapter failed.
        fault: Fault,
        /// The questions of the current path, from `begin` to the one without an answer.
        questions: Vec<Value>,
    },
    /// The model cannot be explored.
    #[error(transparent)]
    Model(#[from] GraphError),
    /// The instance is not a system of actors.
    #[error("the protocol has no actors that an adapter could play")]
    NoActors,
    /// The model cannot execute a step of a path.
    #[error("step {number}, \"{label}\", is impossible in the model")]
    Impossible {
        /// Number of the step, from 1.
        number: usize,
        /// Description of the step.
        label: String,
    },
}

impl Error {
    /// Whether the error only says that the run was interrupted or has reached a limit.
    pub(crate) fn is_stop(&self) -> bool {
        matches!(
            self,
            Error::Adapter { fault: Fault::Stopped, .. } | Error::Model(GraphError::Cut(_))
        )
    }
}
