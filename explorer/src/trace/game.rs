//! The path of a game of free play, which is continued without executing its earlier steps again.

use registry::play::{Continuation, PlayError, REMEMBERED_STATES, run_on_from};
use registry::{Instance, Mark};

use super::build::Builder;
use super::{Trace, TraceRequest};
use crate::{Action, Problem, Subject};

/// The end of a path that was executed.
#[derive(Clone)]
pub(crate) struct Played {
    builder: Builder,
    /// The latest states, of which there is at least one.
    recent: Vec<Mark>,
}

impl Played {
    pub(crate) fn begin(instance: &dyn Instance) -> Played {
        let walk = instance.begin();
        Played { builder: Builder::new(instance, &walk, false), recent: vec![walk.mark()] }
    }

    pub(crate) fn steps(&self) -> usize {
        self.builder.path.len()
    }

    /// Takes further steps.
    pub(crate) fn take(&mut self, instance: &dyn Instance, path: &[Action]) -> Result<(), Problem> {
        let mut walk = instance.begin();
        self.recent.last().map(|mark| walk.resume(mark));
        for action in path {
            let (action, sent) = walk.take(action)?;
            self.builder.step(action, &sent, &walk);
            self.recent.push(walk.mark());
        }
        self.recent.drain(..self.recent.len().saturating_sub(REMEMBERED_STATES + 1));
        Ok(())
    }

    pub(crate) fn run_on(
        &self,
        instance: &dyn Instance,
        cut: &[(usize, usize)],
        most_steps: usize,
    ) -> Result<Continuation, PlayError> {
        run_on_from(instance, &self.recent, cut, most_steps)
    }

    /// Returns a copy whose trace will have only the steps after this point.
    pub(crate) fn remembered(&mut self) -> Played {
        Played { builder: self.builder.without_steps(), recent: self.recent.clone() }
    }

    /// Describes the steps since the game was [remembered](Played::remembered), with the messages that they concern. The
    /// trace has no witness for an earlier violation.
    pub(crate) fn into_trace(self, instance: &dyn Instance, subject: &Subject) -> Trace {
        let (known, path) = (self.builder.forgotten, self.builder.path.clone());
        let request = TraceRequest {
            instance,
            subject,
            property: None,
            actions: &[],
            fingerprints: &[],
            with_next: false,
        };
        let mut trace = self.builder.finish(&request, None, 0);
        trace.messages.retain(|message| {
            message.in_flight || message.ends.iter().any(|end| end.step >= known)
        });
        if let Some((property, violation)) = trace.property.zip(trace.violation)
            && violation >= known as isize
        {
            let actions = Vec::from_iter(path.iter().map(|action| Action::clone(action)));
            trace.witness = instance.witness(property, &actions);
        }
        trace
    }
}
