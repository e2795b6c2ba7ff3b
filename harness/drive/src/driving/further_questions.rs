//! Asks questions that the planned paths do not contain: stale messages, ignored events, and restarts.

use registry::SingleEvent;

use super::Driver;
use crate::interface::Error;
use crate::run::{Run, Step};

impl Driver<'_, '_, '_> {
    /// Restarts the servers that are down at the end of a path, because only a restart shows what a crash has left.
    pub(super) fn restart_all(&mut self, run: &mut Run) -> Result<(), Error> {
        let is_crash = |(event, _): &(SingleEvent, _)| event.kind.name == "crash";
        if self.session.instance.environment().restarts > 0 && run.steps.iter().any(is_crash) {
            let events = self.session.handlers.single_events(&run.state);
            for event in events.iter().filter(|event| event.kind.name == "restart") {
                self.step(run, event)?;
            }
        }
        Ok(())
    }

    /// Delivers messages in flight that the `rest` of the path does not need, if this asks a new question.
    ///
    /// After a step of `actor`, a message must leave the state of the model as it is, so that the path can go on. At
    /// the end of a path, `actor` is `None`, and each server may get one message that changes its state but that the
    /// scope never delivers.
    pub(super) fn deliver_stale(
        &mut self,
        run: &mut Run,
        actor: Option<usize>,
        rest: &[SingleEvent],
    ) -> Result<(), Error> {
        let handlers = self.session.handlers;
        if handlers.keeps_order() {
            return Ok(());
        }
        let candidates = run.in_flight.iter().filter(|message| {
            // Skips messages whose question is the same as before the last step.
            let is_new = actor.is_none_or(|actor| actor == message.delivery.actor)
                || message.since == run.steps.len();
            let is_needed = || rest.iter().any(|event| event.message == message.delivery.message);
            message.is_sent && is_new && !is_needed()
        });
        let candidates: Vec<_> = candidates.map(|message| message.delivery.clone()).collect();
        let mut changed = Vec::new();
        for event in candidates {
            let key = handlers.question(&run.state, &event);
            // Random walks also repeat questions, because a real server may remember more than the model.
            let is_due = !self.asked.contains(&key) || self.is_walking && self.random.u8(..4) == 0;
            if !is_due || changed.contains(&event.actor) {
                continue;
            }
            let Some(reaction) = handlers.react(&run.state, &event) else { continue };
            if reaction.is_changed {
                if actor.is_some() || self.index.contains_key(&key) {
                    continue;
                }
                changed.push(event.actor);
            }
            self.report.stale_deliveries += u64::from(self.step(run, &event)? == Step::Taken);
        }
        Ok(())
    }

    /// Asks the new questions about timeouts, choices and commands that the model ignores, if the run is thorough.
    /// After the first step these are the questions of all servers, and later those of `actor`, whose state has
    /// changed.
    pub(super) fn ask_ignored(&mut self, run: &mut Run, actor: usize) -> Result<(), Error> {
        let handlers = self.session.handlers;
        if !self.options.thorough {
            return Ok(());
        }
        let is_first = run.steps.len() == 1;
        for event in handlers.single_events(&run.state) {
            if event.message.is_none()
                && (is_first || event.actor == actor)
                && handlers
                    .react(&run.state, &event)
                    .is_some_and(|done| !done.is_changed && done.sent.is_empty())
                && !self.asked.contains(&handlers.question(&run.state, &event))
            {
                self.report.ignored_events += u64::from(self.step(run, &event)? == Step::Taken);
            }
        }
        Ok(())
    }

    /// Crashes and restarts a server behind each question that changes its state, if the run is thorough. A crash in
    /// the same state is not enough, because a server may write to its disk on one way to a state and not on another.
    pub(super) fn crash_behind_each(&mut self) -> Result<(), Error> {
        if !self.options.thorough || self.session.instance.environment().restarts == 0 {
            return Ok(());
        }
        let handlers = self.session.handlers;
        for (index, question) in self.graph.questions().iter().enumerate() {
            if self.is_over()
                || question.is_stale
                || self.avoided[index]
                || !self.asked.contains(&question.key)
            {
                continue;
            }
            let mut events = self.events(&self.shortest.path_to(index), 0)?;
            let Some((last, stepped)) = self.find_question(&events, question.key) else { continue };
            let (actor, kind) = (events[last].actor, events[last].kind.name);
            let mut possible = handlers.single_events(&stepped.state).into_iter();
            let crash = possible.find(|event| (event.actor, event.kind.name) == (actor, "crash"));
            if let Some(crash) = crash.filter(|_| stepped.is_changed && kind != "crash") {
                events.splice(last + 1.., [crash]);
                self.drive_events(&events)?;
            }
        }
        Ok(())
    }
}
