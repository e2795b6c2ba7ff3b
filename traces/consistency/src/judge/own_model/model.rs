//! A running model, with its first answer and its failure.

use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;

use base::line_process::{LineProcess, excerpt};
use history::History;

use super::conversation::{Conversation, Reply, Unanswered};
use crate::judge::JudgeOptions;
use linearize::Reason;
use linearize::common::budget::Budget;

/// A user's sequential specification, in another process.
pub struct Model {
    /// `None` once the model has failed or was closed.
    conversation: Mutex<Option<Conversation>>,
    failure: OnceLock<ModelFailure>,
}

/// A mistake of a model, after which no verdict counts.
#[derive(Clone, Debug)]
pub struct ModelFailure {
    /// What has happened, and at which operation.
    pub message: String,
    /// The beginning of the request.
    pub request: Option<String>,
}

/// The answer to `begin`.
#[derive(Default)]
pub(super) struct Declaration {
    pub initial: String,
    pub takes_pending: bool,
    pub takes_failed: bool,
    pub has_chains: bool,
}

/// Requests that are asked together.
pub(super) struct Requests<'a> {
    pub count: usize,
    /// Appends the request with this index.
    pub write: &'a dyn Fn(usize, &mut String),
    /// Names the operation of a request, for an error.
    pub subject: &'a dyn Fn(usize) -> Option<String>,
}

impl Model {
    /// Takes a process that has `answer_time` for each answer.
    pub fn new(process: LineProcess, answer_time: Duration) -> Model {
        let conversation = Mutex::new(Some(Conversation::new(process, answer_time)));
        Model { conversation, failure: OnceLock::new() }
    }

    /// Returns the first mistake of the model. Work that has needed it since then ends as if it was interrupted.
    pub fn failure(&self) -> Option<&ModelFailure> {
        self.failure.get()
    }

    /// Ends the process.
    pub fn close(&self) {
        *self.conversation.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }

    pub(super) fn begin(&self, budget: &Budget<'_>) -> Result<Declaration, Reason> {
        let mut declared = Declaration::default();
        let write = &|_, line: &mut String| line.push_str(r#"{"do":"begin"}"#);
        self.ask(&Requests { count: 1, write, subject: &|_| None }, budget, &mut |_, reply| {
            declared = Declaration {
                initial: reply.state.ok_or("gave no initial `state`")?.get().to_owned(),
                takes_pending: reply.pending,
                takes_failed: reply.failed,
                has_chains: reply.chains,
            };
            Ok(())
        })?;
        Ok(declared)
    }

    /// Passes each answer to `read`, whose error continues the words "the model".
    pub(super) fn ask(
        &self,
        requests: &Requests<'_>,
        budget: &Budget<'_>,
        read: &mut dyn FnMut(usize, Reply<'_>) -> Result<(), String>,
    ) -> Result<(), Reason> {
        let mut guard = self.conversation.lock().unwrap_or_else(PoisonError::into_inner);
        let conversation = guard.as_mut().ok_or(Reason::Interrupt)?;
        match conversation.ask(requests.count, budget, requests.write, read) {
            Ok(()) => Ok(()),
            Err(Unanswered::Stopped(reason)) => Err(reason),
            Err(Unanswered::Broken(index, what)) => {
                *guard = None;
                let request = index.map(|index| {
                    let mut line = String::new();
                    (requests.write)(index, &mut line);
                    excerpt(&line)
                });
                let message = match index.and_then(requests.subject) {
                    Some(subject) => format!("at {subject}, the model {what}"),
                    None => format!("the model {what}"),
                };
                self.failure.get_or_init(|| ModelFailure { message, request });
                Err(Reason::Interrupt)
            }
        }
    }
}

pub(super) fn budget<'a>(options: &JudgeOptions<'a>) -> Budget<'a> {
    Budget::new(options.limits, Some(&options.attention.interrupt))
}

/// Names an operation with its place.
pub(super) fn subject(history: &History, place: usize) -> String {
    let text = history.description(&history.operations[place]).unwrap_or_default();
    format!("`{text}` ({})", whereabouts(history, place))
}

pub(super) fn whereabouts(history: &History, place: usize) -> String {
    format!("line {} of {}", history.line_of(place), history.file_of(place).unwrap_or_default())
}
