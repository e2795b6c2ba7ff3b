//! A model as an object of the engines, with a cache of its steps.

use std::cell::RefCell;
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::task::Poll;

use history::History;

use super::conversation::Reply;
use super::introduction::Operations;
use super::model::{Model, Requests, subject};
use super::steps::Steps;
use linearize::Reason;
use linearize::common::budget::Budget;
use linearize::common::untyped_object::{Question, Remote, Run, States, Untyped};

/// Number of steps that are asked again before a verdict counts. Of more steps, this is an even sample.
const MOST_REPEATED: usize = 10_000;

/// A model for the time of one search.
pub(super) struct Object<'a> {
    pub model: &'a Model,
    pub operations: &'a Operations,
    pub steps: &'a Mutex<Steps>,
    pub has_chains: bool,
    pub history: &'a History,
    pub budget: Budget<'a>,
    /// Why a step has no answer. It has counted as impossible, so the result of the search is worthless.
    pub stopped: OnceLock<Reason>,
}

impl Object<'_> {
    /// Returns the state after a step, and waits for it if necessary.
    pub fn after(&self, state: u32, operation: u32) -> Option<u32> {
        let question = Question { state, operation };
        if let Poll::Ready(next) = self.known(question) {
            return next;
        }
        self.ask(&[question], &self.budget).map_err(|reason| self.stopped.set(reason)).ok()?;
        self.after(state, operation)
    }

    /// Asks for the latest steps again, in reverse, because a verdict is only as good as the cached answers.
    pub fn repeat(&self) -> Result<(), Reason> {
        let mut steps = self.steps();
        let stride = steps.unrepeated.len().div_ceil(MOST_REPEATED).max(1);
        let sample = Vec::from_iter(steps.unrepeated.drain(..).rev().step_by(stride));
        let earlier = |index: usize| sample[index].1.map(|state| steps.state(state));
        let requests = Requests {
            count: sample.len(),
            write: &|index, line| self.write(&steps, sample[index].0, earlier(index), line),
            subject: &|index| self.subject(sample[index].0),
        };
        let parsed = |state: &str| serde_json::from_str::<serde_json::Value>(state).ok();
        self.model.ask(&requests, &self.budget, &mut |index, reply| {
            let difference = match (earlier(index), next_state(&reply)?) {
                (first, second) if first == second => return Ok(()),
                (Some(first), Some(second)) if parsed(first) == parsed(second) => return Ok(()),
                (Some(_), Some(_)) => "led to two different states",
                _ => "was once allowed and once refused",
            };
            Err(format!("is not deterministic: in the same state, the operation {difference}"))
        })
    }

    /// Returns the model's words for states.
    pub fn describe(&self, wanted: &[u32]) -> Result<Vec<String>, Reason> {
        let steps = self.steps();
        let state = |index: usize| steps.state(wanted[index]);
        let requests = Requests {
            count: wanted.len(),
            write: &|index, line| line.extend([r#"{"do":"describe","state":"#, state(index), "}"]),
            subject: &|_| None,
        };
        let mut texts = Vec::new();
        self.model.ask(&requests, &self.budget, &mut |index, reply| {
            texts.push(history::verbatim::in_one_line(
                reply.text.as_deref().unwrap_or(state(index)),
            ));
            Ok(())
        })?;
        Ok(texts)
    }

    fn steps(&self) -> MutexGuard<'_, Steps> {
        self.steps.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self, steps: &Steps, step: Question, earlier: Option<&str>, line: &mut String) {
        let operation = self.history.verbatim(self.operations.arguments[step.operation as usize]);
        line.push_str(r#"{"do":"step","#);
        if step.state != Question::CHAINED {
            line.extend([r#""state":"#, steps.state(step.state), ","]);
        }
        line.push_str(operation);
        line.extend(earlier.into_iter().flat_map(|state| [r#","earlier":"#, state]));
        line.push('}');
    }

    fn subject(&self, step: Question) -> Option<String> {
        let argument = self.operations.arguments[step.operation as usize];
        let place = self.history.operations.iter().position(|one| one.argument == argument)?;
        Some(subject(self.history, place))
    }
}

fn next_state<'a>(reply: &Reply<'a>) -> Result<Option<&'a str>, &'static str> {
    match (reply.ok, reply.state) {
        (None, _) => Err("gave an answer without `ok`"),
        (Some(true), None) => Err("allowed the step, but gave no next `state`"),
        (Some(true), Some(state)) => Ok(Some(state.get())),
        (Some(false), _) => Ok(None),
    }
}

impl Remote for Object<'_> {
    fn known(&self, question: Question) -> Poll<Option<u32>> {
        self.steps().next(question)
    }

    fn has_chains(&self) -> bool {
        self.has_chains
    }

    fn ask(&self, questions: &[Question], budget: &Budget<'_>) -> Result<(), Reason> {
        let steps = RefCell::new(self.steps());
        let requests = Requests {
            count: questions.len(),
            write: &|index, line| self.write(&steps.borrow(), questions[index], None, line),
            subject: &|index| self.subject(questions[index]),
        };
        let mut last = None;
        self.model.ask(&requests, budget, &mut |index, reply| {
            let mut question = questions[index];
            if question.state == Question::CHAINED {
                let Some(state) = last else { return Ok(()) };
                question.state = state;
            }
            let mut steps = steps.borrow_mut();
            last = next_state(&reply)?.map(|state| steps.number(state));
            steps.add(question, last);
            Ok(())
        })
    }
}

impl Untyped for Object<'_> {
    fn remote(&self) -> Option<&dyn Remote> {
        Some(self)
    }

    fn key(&self, operation: u32) -> Option<u32> {
        self.operations.keys[operation as usize].map(|key| key.index() as u32)
    }

    /// A model may need the result to find the next state. So the operation keeps it, and only becomes pending.
    fn without_result(&self, operation: u32) -> Option<u32> {
        Some(operation)
    }

    fn hash(&self, operation: u32) -> u64 {
        operation.into()
    }

    fn are_equal(&self, one: u32, other: u32) -> bool {
        one == other
    }

    fn states(&self) -> Box<dyn States + '_> {
        Box::new(self)
    }

    fn run(&self) -> Box<dyn Run + '_> {
        Box::new(Running { object: self, state: 0 })
    }
}

impl States for &Object<'_> {
    fn len(&self) -> usize {
        self.steps().states()
    }

    fn step(&mut self, state: u32, operation: u32) -> Option<u32> {
        self.after(state, operation)
    }

    fn allows(&self, state: u32, read: u32) -> bool {
        self.after(state, read) == Some(state)
    }

    fn may_lead_to(&self, _state: u32, _read: u32) -> bool {
        true
    }

    /// Keeps all states, because later searches share them.
    fn truncate(&mut self, _count: usize) {}
}

/// A model in one state, on which operations are tried.
struct Running<'a> {
    object: &'a Object<'a>,
    state: u32,
}

impl Run for Running<'_> {
    fn apply(&mut self, operation: u32) -> bool {
        self.object.after(self.state, operation).map(|next| self.state = next).is_some()
    }
}
