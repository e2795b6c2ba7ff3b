//! Computes what an event does to a real server, and splits a step at the syncs before which a crash matters.

use std::sync::Arc;

use super::events::{Message, Sent, Timer};
use super::server_state::{Crash, Messages, Pause, ServerState};
use super::time_scale::TimeScale;
use crate::adapter::effects::{Effects, Outgoing, Role};
use crate::adapter::input::{Input, index_of, name};
use crate::error::Error;
use crate::servers::node::{Node, Status, Step};
use crate::servers::{NoOutcome, Servers};

/// The servers, with what the bounds mean for their steps.
#[derive(Clone)]
pub(crate) struct Rules {
    pub(crate) servers: Arc<Servers>,
    /// `None` unless the servers have virtual clocks.
    pub(super) time_scale: Option<Arc<TimeScale>>,
    pub(super) may_crash: bool,
    pub(super) may_duplicate: bool,
    pub(super) is_ordered: bool,
    /// Whether messages carry the terms of their senders, by which stale ones are recognised.
    pub(super) notes_terms: bool,
}

/// The event that begins a step of a server.
#[derive(Clone, Copy)]
pub(crate) enum Trigger<'a> {
    Start,
    Restart,
    /// A message from the server with this index, or from the client.
    Message(usize, &'a Message),
    Timer(&'a Timer),
}

/// The result of a [`Trigger`].
pub(crate) struct Transition {
    pub(crate) state: ServerState,
    pub(crate) sent: Messages,
    /// `None` if the adapter is not told of the event.
    pub(crate) step: Option<Step>,
}

impl Rules {
    pub(crate) fn transition(
        &self,
        from: &ServerState,
        trigger: Trigger<'_>,
    ) -> Result<Transition, NoOutcome> {
        let mut next = Transition { state: from.clone(), sent: Vec::new(), step: None };
        match (&from.pause, trigger) {
            (Some(pause), Trigger::Timer(Timer::Sync { .. })) => {
                (next.sent, next.state.pause) = (pause.sent.clone(), pause.next.clone());
                if pause.next.is_none() {
                    next.state.node = pause.end.clone();
                }
            }
            (Some(_), Trigger::Message(sender, _)) => {
                next.state.is_impossible = self.is_ordered && sender < self.servers.count;
            }
            (None, Trigger::Message(..)) if from.status != Status::Running => {}
            _ => {
                if let Some(input) = self.input(trigger, &mut next) {
                    let outcome = self.servers.next(from, &input)?;
                    self.apply(Step { from: from.node.clone(), input, outcome }, &mut next)?;
                }
            }
        }
        let state = &mut next.state;
        state.is_recovering &= state.pause.is_some() || state.shown.is_recovering == Some(true);
        Ok(next)
    }

    /// Returns the step of a crash in this state.
    pub(crate) fn crash(&self, state: &ServerState) -> Result<Step, NoOutcome> {
        match &state.pause {
            Some(pause) => Ok(pause.crash.0.clone()),
            None => self.step(state, Input::Crash),
        }
    }

    fn step(&self, from: &Node, input: Input) -> Result<Step, NoOutcome> {
        Ok(Step { outcome: self.servers.next(from, &input)?, from: from.clone(), input })
    }

    /// Does what an event does outside of the adapter, and returns what the adapter has to be told.
    fn input(
        &self,
        trigger: Trigger<'_>,
        Transition { state, sent, .. }: &mut Transition,
    ) -> Option<Input> {
        let reconnect =
            |peer| self.servers.declaration.reconnects.then_some(Input::Reconnect(peer));
        Some(match trigger {
            Trigger::Start => Input::Start,
            Trigger::Restart => {
                state.is_recovering = true;
                Input::Restart
            }
            Trigger::Message(from, Message::ConnectionClosed) => reconnect(from)?,
            Trigger::Message(_, Message::Command(operation)) => Input::Command(*operation),
            Trigger::Message(from, Message::Sent(sent)) => {
                Input::Deliver(from, sent.content.clone())
            }
            Trigger::Message(from, Message::Call { ticket }) => {
                let number = state.calls.free_number();
                state.tickets.hold(number, (**ticket).clone());
                Input::Call { from, request: ticket.request.clone(), number }
            }
            Trigger::Message(_, Message::Reply { content, ticket }) => {
                Input::Reply(state.tickets.end(ticket, self.may_duplicate)?, content.clone())
            }
            Trigger::Timer(
                Timer::Election(timer) | Timer::Heartbeat(timer) | Timer::WakeUp(timer),
            ) => Input::Timeout(timer.clone()),
            Trigger::Timer(Timer::Wait { is_election, .. }) => {
                self.time_scale.as_ref()?.wait(*is_election)
            }
            Trigger::Timer(Timer::Nap) => self.time_scale.as_ref()?.nap(),
            Trigger::Timer(Timer::Event(event)) => Input::Own(event),
            Trigger::Timer(Timer::CallTimeout { ticket }) => {
                Input::CallTimeout(state.tickets.end(ticket, true)?)
            }
            Trigger::Timer(Timer::Disconnect(peer)) => {
                let peer = index_of(peer, self.servers.count).expect("timers name only peers");
                sent.push((peer, Message::ConnectionClosed));
                reconnect(peer)?
            }
            Trigger::Timer(Timer::Healed | Timer::CutOff | Timer::Sync { .. })
            | Trigger::Message(_, Message::Started(_)) => return None,
        })
    }

    fn apply(&self, step: Step, next: &mut Transition) -> Result<(), NoOutcome> {
        let (end, effects) = (&step.outcome.node, &*step.outcome.effects);
        // All timers start with the step. One that started after a pause could outlast the request that it guards.
        let is_tick =
            self.servers.declaration.has_clocks && matches!(step.input, Input::Timeout(_));
        if is_tick || !effects.started.is_empty() {
            next.sent.push((self.servers.count, Message::Started(effects.started.clone())));
        }
        // A crash before the first sync and the first message is like one before the step.
        let first_pause = match self.may_crash && step.input != Input::Start {
            true => usize::from(effects.sent.iter().all(|sent| sent.syncs > 0)),
            false => effects.syncs.len(),
        };
        let mut later = vec![Vec::new(); effects.syncs.len()];
        for sent in &effects.sent {
            let part =
                if sent.syncs > first_pause { &mut later[sent.syncs - 1] } else { &mut next.sent };
            part.push((sent.to, self.message(sent, end, &mut next.state)));
        }
        for (index, sent) in later.into_iter().enumerate().skip(first_pause).rev() {
            next.state.pause = Some(Arc::new(Pause {
                sync: effects.syncs[index].clone(),
                done: self.done_before(index, effects),
                crash: self.crash_before(index, &step)?,
                sent,
                next: next.state.pause.take(),
                end: end.clone(),
            }));
        }
        if next.state.pause.is_none() {
            next.state.node = end.clone();
        }
        next.step = Some(step);
        Ok(())
    }

    fn message(&self, sent: &Outgoing, end: &Node, sender: &mut ServerState) -> Message {
        let content = sent.content.clone();
        match sent.role {
            Role::Plain => {
                Message::Sent(Sent { content, term: end.shown.term.filter(|_| self.notes_terms) })
            }
            Role::Call => Message::Call { ticket: sender.tickets.issue(sent.to, content).into() },
            Role::Reply(number) => {
                Message::Reply { content, ticket: sender.tickets.release(number).into() }
            }
        }
    }

    /// Returns the crash that prevents the sync with this index.
    fn crash_before(&self, index: usize, step: &Step) -> Result<Crash, NoOutcome> {
        let lost_syncs = step.outcome.effects.syncs.len() - index;
        // Only one step leads to each state of a live server anyway.
        let end = if self.servers.is_live { step.outcome.node.clone() } else { step.end() };
        let crash = self.step(&end, Input::CrashWithin { lost_syncs })?;
        // An adapter that ignores `lost_syncs` would pass with any order of sends and syncs.
        if index == 0 && step.from.status == Status::Running && crash.outcome.node.has_dump {
            let disk = |node| self.step(node, Input::Crash).map(|crash| crash.outcome.node);
            if crash.outcome.node == disk(&step.outcome.node)?
                && crash.outcome.node != disk(&step.from)?
            {
                let (event, crash) = (step.input.label(), crash.question());
                return Err(Error::adapter(
                    format!("the disk keeps all writes of \"{event}\", although `lost_syncs` undoes them\n  → {crash}"),
                    "keep a copy of the disk at each `sync`, and go back by `lost_syncs` copies in a crash",
                ).into());
            }
        }
        Ok(Crash(crash))
    }

    /// Says what a step has done last before the sync with this index.
    fn done_before(&self, index: usize, effects: &Effects) -> String {
        let to = |to| if to < self.servers.count { name(to) } else { "the client".to_owned() };
        let sent = effects.sent.iter().filter(|sent| sent.syncs == index);
        let mut sent: Vec<_> =
            sent.map(|sent| format!("{} to {}", sent.content.kind(), to(sent.to))).collect();
        sent.dedup();
        match sent.is_empty() {
            true => format!("syncing `{}`", effects.syncs[index - 1]),
            false => format!("sending {}", sent.join(" and ")),
        }
    }
}
