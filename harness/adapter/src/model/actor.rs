//! The actor whose handlers ask an adapter.

use std::borrow::Cow;
use std::panic::resume_unwind;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use stateright::actor::{Actor, Id, Out};

use super::events::{Message, Timer};
use super::server_state::ServerState;
use super::timers::Timers;
use super::transition::{Rules, Transition, Trigger};
use crate::adapter::input::{Input, name};
use crate::error::Error;
use crate::servers::NoOutcome;
use crate::servers::node::{Node, Status, StepOutcome};
use crate::threads::lock;

/// One of the adapter's servers. Its storage is the state in which a crash would leave it.
#[derive(Clone)]
pub(crate) struct RealServer {
    pub(crate) rules: Rules,
    /// Receives the error of a broken adapter, of which a panic can carry only the text.
    pub(crate) error: Arc<Mutex<Option<Error>>>,
    pub(crate) timers: Arc<Timers>,
    pub(crate) may_disconnect: bool,
    /// Whether virtual clocks may move between timeouts.
    pub(crate) may_nap: bool,
    /// Whether the scope is [`HEALED`](super::description::HEALED).
    pub(crate) is_healed: bool,
    /// The adapter's own events whose bounds are not 0.
    pub(crate) events: Vec<&'static str>,
}

impl RealServer {
    /// Returns `None` if there is no answer. Ends the search by a panic if the adapter is broken.
    pub(super) fn answered<T>(&self, result: Result<T, NoOutcome>) -> Option<T> {
        match result {
            Ok(answer) => Some(answer),
            Err(NoOutcome::Stopped | NoOutcome::Stranded) => None,
            Err(NoOutcome::Broken(error)) => {
                let text = error.with_hint();
                lock(&self.error).get_or_insert(error);
                resume_unwind(Box::new(text))
            }
        }
    }

    pub(super) fn next(&self, from: &Node, input: &Input) -> Option<StepOutcome> {
        self.answered(self.rules.servers.next(from, input))
    }

    pub(super) fn transition(
        &self,
        from: &ServerState,
        trigger: Trigger<'_>,
    ) -> Option<Transition> {
        self.answered(self.rules.transition(from, trigger))
    }

    pub(crate) fn timers(&self, state: &ServerState) -> Vec<Timer> {
        if let Some(pause) = &state.pause {
            return vec![Timer::Sync { of: pause.sync.clone() }];
        } else if state.status != Status::Running {
            return Vec::new();
        }
        let servers = &self.rules.servers;
        // Both ends can notice a break first. If they are not told of it, one end is enough.
        let is_peer = |peer: &usize| {
            *peer > state.server || *peer < state.server && servers.declaration.reconnects
        };
        let peers = (0..servers.count).filter(is_peer).filter(|_| self.may_disconnect);
        let is_virtual = self.rules.time_scale.is_some();
        // Ticks move all clocks together, so none may run ahead.
        let waits = is_virtual && !servers.declaration.has_clocks;
        let own = state.timers.iter().map(|timer| {
            match (self.timers.is_election(state, timer), timer.clone()) {
                (is_election, timer) if waits => Timer::Wait { timer, is_election },
                (true, timer) => Timer::Election(timer),
                (false, timer) => Timer::Heartbeat(timer),
            }
        });
        let calls = state.tickets.open.iter().cloned();
        own.chain(state.timers.iter().filter(|_| waits).cloned().map(Timer::WakeUp))
            .chain((is_virtual && (self.may_nap || self.is_healed)).then_some(Timer::Nap))
            .chain(self.events.iter().copied().map(Timer::Event))
            .chain(peers.map(|peer| Timer::Disconnect(name(peer))))
            .chain(calls.map(|ticket| Timer::CallTimeout { ticket: ticket.into() }))
            .collect()
    }

    /// Executes an event, and returns the new state.
    fn take(&self, from: &ServerState, trigger: Trigger<'_>, out: &mut Out<Self>) -> ServerState {
        let state = self
            .send_and_save(from, trigger, out)
            .unwrap_or_else(|| ServerState::new(from.unanswered()));
        if state.status == Status::Running
            && (&state.timers, state.shown.is_leader, state.shown.term)
                != (&from.timers, from.shown.is_leader, from.shown.term)
        {
            self.timers.note(&state);
        }
        self.timers(from).into_iter().for_each(|timer| out.cancel_timer(timer));
        self.timers(&state)
            .into_iter()
            .for_each(|timer| out.set_timer(timer, Duration::ZERO..Duration::ZERO));
        state
    }

    fn send_and_save(
        &self,
        from: &ServerState,
        trigger: Trigger<'_>,
        out: &mut Out<Self>,
    ) -> Option<ServerState> {
        let Transition { state, sent, .. } = self.transition(from, trigger)?;
        sent.into_iter().for_each(|(to, message)| out.send(to.into(), message));
        if self.rules.may_crash && state != *from && state.settled().status == Status::Running {
            out.save(state.crashed(self.answered(self.rules.crash(&state))?.outcome.node));
        }
        Some(state)
    }
}

impl Actor for RealServer {
    type Msg = Message;
    type State = ServerState;
    type Timer = Timer;
    type Storage = ServerState;
    type Random = ();

    fn on_start(&self, id: Id, down: &Option<ServerState>, out: &mut Out<Self>) -> ServerState {
        if self.is_healed && usize::from(id) == 0 {
            out.set_timer(Timer::Healed, Duration::ZERO..Duration::ZERO);
        }
        if self.is_healed {
            out.set_timer(Timer::CutOff, Duration::ZERO..Duration::ZERO);
        }
        match down {
            Some(down) => self.take(down, Trigger::Restart, out),
            None => self.take(&ServerState::new(Node::unstarted(id.into())), Trigger::Start, out),
        }
    }

    fn on_msg(
        &self,
        _: Id,
        state: &mut Cow<'_, ServerState>,
        from: Id,
        message: Message,
        out: &mut Out<Self>,
    ) {
        *state = Cow::Owned(self.take(state, Trigger::Message(from.into(), &message), out));
    }

    fn on_timeout(
        &self,
        _: Id,
        state: &mut Cow<'_, ServerState>,
        timer: &Timer,
        out: &mut Out<Self>,
    ) {
        *state = Cow::Owned(self.take(state, Trigger::Timer(timer), out));
    }
}
