//! The calls of a server that have no reply yet. They are part of its state, but the adapter's ids for them are not.

use std::hash::{Hash, Hasher};

use super::effects::{Effects, Role};
use super::input::{Call, Input, name};
use crate::json::Json;

/// Repeated events need no answers, so other calls in them show only later.
const OR_RANDOM: &str = ", or because the server is not deterministic";

/// The remote calls that a server has made or received, and that have no reply yet.
#[derive(Clone, Default)]
pub(crate) struct OpenCalls {
    /// Each callee and request with the adapter's id, sorted. Among equal calls, the oldest comes first.
    made: Vec<((usize, Json), Json)>,
    /// Each number under which a call was delivered, with the caller and the request, sorted.
    received: Vec<(u64, usize, Json)>,
}

impl OpenCalls {
    pub(crate) fn count(&self) -> usize {
        self.made.len() + self.received.len()
    }

    /// Iterates over the calls for whose replies the server waits.
    pub(crate) fn made(&self) -> impl Iterator<Item = Call> {
        let alike = self.made.chunk_by(|one, other| one.0 == other.0);
        alike.flat_map(|calls| calls.iter().enumerate()).map(|(nth, ((to, request), _))| Call {
            to: *to,
            request: request.clone(),
            nth,
        })
    }

    /// Returns the request that was delivered with this number.
    pub(crate) fn request(&self, number: u64) -> Option<&Json> {
        self.received.iter().find(|(known, ..)| *known == number).map(|(.., request)| request)
    }

    /// Returns the number for the next call that is delivered. It is the lowest free one, so that states repeat.
    pub(crate) fn free_number(&self) -> u64 {
        let used = (1..).zip(&self.received).take_while(|(number, (known, ..))| number == known);
        used.count() as u64 + 1
    }

    /// Returns the question for an event at a server with these calls.
    pub(crate) fn question(&self, server: usize, input: &Input) -> String {
        input.question(
            server,
            self.ended_by(input).map_or("null", |index| self.made[index].1.text()),
        )
    }

    fn ended_by(&self, input: &Input) -> Option<usize> {
        let (Input::Reply(call, _) | Input::CallTimeout(call)) = input else { return None };
        self.made().position(|made| made == *call)
    }

    /// Returns the calls that are open after a step. An error says what is wrong with its answer.
    pub(crate) fn after(&self, input: &Input, effects: &Effects) -> Result<OpenCalls, String> {
        let mut open = match input {
            Input::Crash | Input::CrashWithin { .. } => return Ok(OpenCalls::default()),
            Input::Start => OpenCalls::default(),
            _ => self.clone(),
        };
        if let Some(index) = self.ended_by(input) {
            open.made.remove(index);
        }
        if let Input::Call { from, request, number } = input {
            open.received.push((*number, *from, request.clone()));
            open.received.sort();
        }
        let calls = effects.sent.iter().filter(|sent| sent.role == Role::Call);
        for (sent, id) in calls.zip(&effects.call_ids) {
            if open.made.iter().any(|((to, _), known)| (*to, known) == (sent.to, id)) {
                return Err(format!(
                    "`call` is {id:?}, like an earlier call to {} that is still open{OR_RANDOM}",
                    name(sent.to)
                ));
            }
            open.made.push(((sent.to, sent.content.clone()), id.clone()));
        }
        open.made.sort_by(|one, other| one.0.cmp(&other.0));
        for sent in &effects.sent {
            let Role::Reply(number) = sent.role else { continue };
            let index = open.received.iter().position(|call| (call.0, call.1) == (number, sent.to));
            open.received.remove(index.ok_or_else(|| {
                format!("`reply` is {number}, but no call of its receiver with this number waits for a reply{OR_RANDOM}")
            })?);
        }
        Ok(open)
    }
}

impl Hash for OpenCalls {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.received.hash(hasher);
        self.made.iter().for_each(|(call, _)| call.hash(hasher));
    }
}
