//! The interface to the servers under test, and the ways in which a run can go wrong.

use adapter::client::Fault;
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

/// Reason why a run has no verdict.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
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
