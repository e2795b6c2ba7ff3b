//! Shortens a failure with the adapter as the judge, and finds out whether the servers repeat it.

use checker::fingerprint::Fingerprint;
use registry::SingleEvent;

use crate::comparison::kind;
use crate::failure::{Failure, Repeated};
use crate::interface::Error;
use crate::run::{Run, Session, Step};

/// Number of times that the short failure is run again. Servers that fail in every second run pass once in 32 times,
/// as the long failure is repeated too.
const REPETITIONS: usize = 4;

/// The events of a shortest path to a question, and the key of this question.
pub(crate) type Way = (Vec<SingleEvent>, Fingerprint);

impl Session<'_> {
    /// Returns a failure with as few steps as can be found, and with [`Failure::repeated`] set. `same` leads to the
    /// question of the failure, if the model's graph has it, and `others` lead to the questions nearest to the start.
    pub(crate) fn shorten(
        &mut self,
        found: Failure,
        same: Option<Way>,
        others: impl Iterator<Item = Way>,
    ) -> Result<Failure, Error> {
        let found = self.confirm(found)?;
        if found.repeated != Repeated::Same {
            return Ok(found);
        }
        let mut best = found.clone();
        // Keeps the best failure so far if the adapter breaks on a shorter path.
        let _ = self.improve(&mut best, same, others);
        best.found_after = found.found_after;
        match self.repeat(best, REPETITIONS) {
            Failure { repeated: Repeated::NotTried, .. }
            | Failure { repeated: Repeated::Changed(_), abort: Some(_), .. } => Ok(found),
            short => Ok(short),
        }
    }

    /// Repeats a failure once. Fails if the adapter is to blame: it has printed a surplus line, or has ended once and
    /// not again.
    pub(crate) fn confirm(&mut self, found: Failure) -> Result<Failure, Error> {
        let silence = self.adapter.expect_silence();
        silence.map_err(|fault| Error::Adapter { fault, questions: Vec::new() })?;
        match self.repeat(found, 1) {
            Failure { repeated: Repeated::Changed(_), abort: Some(error), .. } => Err(error),
            found => Ok(found),
        }
    }

    /// Runs a failure again with an adapter that is started again, and sets [`Failure::repeated`].
    fn repeat(&mut self, failure: Failure, times: usize) -> Failure {
        self.adapter.reset();
        let is_same = |again: &Failure| {
            again.events.len() == failure.events.len()
                && again.differences.len() == failure.differences.len()
                && again
                    .differences
                    .iter()
                    .zip(&failure.differences)
                    .all(|(one, other)| one.is_like(other))
        };
        for _ in 0..times {
            let repeated = match self.attempt(&failure.events, None) {
                Ok(Some(again)) if is_same(&again) => continue,
                Ok(Some(Failure { events, differences, .. })) => Repeated::Changed(format!(
                    "in step {}, {}",
                    events.len(),
                    differences[0].sentence
                )),
                Ok(None) => Repeated::Changed("no step differed from the model".to_owned()),
                Err(error) if error.is_stop() => Repeated::NotTried,
                Err(error) => Repeated::Changed(error.to_string()),
            };
            return Failure { repeated, ..failure };
        }
        Failure { repeated: Repeated::Same, ..failure }
    }

    /// Tries the shortest path to the same question, and leaves out steps. Then tries the paths to other questions that
    /// are shorter still, because one mistake usually shows in many questions.
    fn improve(
        &mut self,
        best: &mut Failure,
        same: Option<Way>,
        others: impl Iterator<Item = Way>,
    ) -> Result<(), Error> {
        if let Some((events, key)) = same
            && let Some(other) = self.attempt(&events, Some(key))?
            && other.events.len() <= best.events.len()
        {
            *best = other;
        }
        self.leave_out_steps(best)?;
        for (events, key) in others {
            if events.len() < best.events.len()
                && let Some(other) = self.attempt(&events, Some(key))?
                && other.events.len() < best.events.len()
            {
                *best = other;
                self.leave_out_steps(best)?;
            }
        }
        Ok(())
    }

    /// Leaves out all steps before the last one that a failure does not need.
    fn leave_out_steps(&mut self, best: &mut Failure) -> Result<(), Error> {
        base::shrink::leave_out_steps(best.events.len().saturating_sub(1), |cut| {
            let mut events = best.events.clone();
            events.drain(cut);
            let Some(shorter) = self.attempt(&events, None)? else { return Ok(None) };
            *best = shorter;
            Ok(Some(best.events.len().saturating_sub(1)))
        })
    }

    /// Runs events up to the first difference, and skips the impossible ones. Finally delivers a message that asks the
    /// question `last`, if there is such a message in flight.
    fn attempt(
        &mut self,
        events: &[SingleEvent],
        last: Option<Fingerprint>,
    ) -> Result<Option<Failure>, Error> {
        let mut run = self.begin()?;
        for event in events {
            if !run.differences.is_empty() || run.is_ended {
                break;
            }
            if self.step(&mut run, event)? == Step::Impossible
                && let Some(similar) = self.similar(&run, event)
            {
                self.step(&mut run, &similar)?;
            }
        }
        if run.differences.is_empty() && !run.is_ended && last.is_some() {
            let mut deliveries = run.in_flight.iter().map(|message| &message.delivery);
            let asking =
                deliveries.find(|event| Some(self.handlers.question(&run.state, event)) == last);
            if let Some(event) = asking.cloned() {
                self.step(&mut run, &event)?;
            }
        }
        Ok((!run.differences.is_empty()).then(|| self.failure(&run)))
    }

    /// Returns the delivery of a message with the same sender, receiver and kind. Leaving out a step often changes only
    /// the content of later messages, such as their term.
    fn similar(&self, run: &Run, event: &SingleEvent) -> Option<SingleEvent> {
        let wanted = self.handlers.message_view(event)?;
        let similar = run.in_flight.iter().find(|message| {
            let view = &message.view;
            (&view.from, &view.to) == (&wanted.from, &wanted.to)
                && kind(&view.message) == kind(&wanted.message)
        });
        similar.map(|message| message.delivery.clone())
    }
}
