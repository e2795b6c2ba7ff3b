//! A node of a design as an actor. An action is a timer, and a step with several outcomes ends in a random choice.
//!
//! A crash within a handler takes three events: the node reserves a crash, a later step ends early, and the node
//! crashes. A whole step thus stays one event, and the engines need know nothing of handlers.

use std::borrow::Cow;
use std::panic::resume_unwind;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use checker::system::SendToClient;
use stateright::actor::{Actor, Id, Out};

use crate::code::{Call, CallOutcome, Code, Task};
use crate::declaration::Crash;
use crate::events::{
    CHOICE, CRASH_WITHIN, Choice, Input, Message, NodeAction, Phase, START, State, Storage, Timer,
};
use crate::retries::Retries;
use crate::signals::Signals;

/// A node of a design, whose handlers ask the design's process.
#[derive(Clone)]
pub(crate) struct Node {
    pub(crate) code: Code,
    pub(crate) crash: Crash,
    /// The actions of its role; `None` for one that belongs to another bug.
    pub(crate) actions: Vec<Option<NodeAction>>,
    /// Whether a message is used up even if it is ignored, because a property may miss it later.
    pub(crate) takes_all: bool,
    /// `None` if no crash comes within a handler.
    pub(crate) crashes_within: Option<CrashesWithin>,
    pub(crate) retries: Retries,
    pub(crate) signals: &'static Signals,
}

/// How a node crashes within its handlers.
#[derive(Clone, Copy)]
pub(crate) struct CrashesWithin {
    /// The most crashes that it reserves at a time. With 0, it ends the search at the first handler that needs one.
    pub(crate) most: u8,
    /// Whether a crash matters if it only keeps messages from being sent. Otherwise they may as well be late.
    pub(crate) counts_messages: bool,
}

/// An outcome with its index among all those of its call.
type Numbered = (usize, &'static CallOutcome);

impl Node {
    /// Returns the outcomes that a call can have in this state: the whole steps, and those that end in a crash.
    pub(crate) fn outcomes(&self, id: Id, before: &State, call: Call) -> [Vec<Numbered>; 2] {
        let all = self.code.outcomes(id.into(), call).iter().enumerate();
        let (mut whole, mut partial): (Vec<_>, Vec<_>) =
            all.partition(|(_, one)| one.crash.is_none());
        partial.retain(|(_, one)| {
            let is_loss = one.crash.as_ref().is_some_and(|point| point.only_loses_messages);
            self.crashes_within.is_some_and(|within| within.counts_messages || !is_loss)
        });
        if !partial.is_empty() && self.crashes_within.is_some_and(|within| within.most == 0) {
            self.signals.needs_crashes_within.store(true, Relaxed);
            resume_unwind(Box::new("a crash can come within a handler"));
        }
        // No event comes before the first start, so that chooses its crash itself.
        match before.reserved_crashes {
            1.. if !partial.is_empty() => whole.clear(),
            0 if call == Call::FIRST_START => {}
            _ => partial.clear(),
        }
        [whole, partial]
    }

    fn call(&self, id: Id, before: State, input: Input, out: &mut Out<Self>) -> State {
        self.timers(&before).for_each(|timer| out.cancel_timer(timer));
        let [whole, partial] = self.outcomes(id, &before, input.call);
        if let ([(_, only)], []) | ([], [(_, only)]) = (&*whole, &*partial) {
            return self.end(id, before, (input, only), out);
        }
        let choices =
            |all: &[Numbered]| all.iter().map(|(index, one)| (*index, &*one.choice)).collect();
        // Only a first start chooses between one whole step and crashes.
        out.choose_random(if whole.len() == 1 { START } else { CHOICE }, choices(&whole));
        out.choose_random(CRASH_WITHIN, choices(&partial));
        State { phase: Phase::Choosing(input), ..before }
    }

    fn end(
        &self,
        id: Id,
        before: State,
        (input, outcome): (Input, &'static CallOutcome),
        out: &mut Out<Self>,
    ) -> State {
        if let Some(error) = outcome.error {
            return State { phase: Phase::Failed(error), enabled: &[], ..before };
        }
        self.send(id, input, outcome, out);
        let after = State {
            at: before.at,
            value: outcome.state.or(outcome.disk),
            disk: outcome.disk,
            enabled: &outcome.enabled,
            phase: outcome
                .crash
                .as_ref()
                .map_or(Phase::Ready, |point| Phase::Crashing(&point.place)),
            reserved_crashes: before.reserved_crashes.max(outcome.crash.is_some().into()),
        };
        self.settle(after, out)
    }

    fn send(&self, id: Id, input: Input, outcome: &'static CallOutcome, out: &mut Out<Self>) {
        let repeated = self.retries.of(id.into(), input, outcome);
        for (index, &(to, content)) in outcome.sent.iter().enumerate() {
            match repeated.messages.contains(&index) {
                true => out.send(to.into(), Message::Lasting { repeated: content }),
                false => out.send(to.into(), Message::Sent(content)),
            }
        }
        if let Some(changes) = outcome.recorded {
            out.send_to_client(Message::Recorded {
                changes,
                are_repeated: repeated.changes_history,
            });
        }
        if !outcome.started.is_empty() {
            out.send_to_client(Message::Started(&outcome.started));
        }
    }

    /// Sets the timers and the storage that belong to a state.
    fn settle(&self, state: State, out: &mut Out<Self>) -> State {
        self.timers(&state).for_each(|timer| out.set_timer(timer, Duration::ZERO..Duration::ZERO));
        let reserved_crashes = state.reserved_crashes.saturating_sub(1);
        out.save(Storage { disk: state.disk, reserved_crashes });
        state
    }

    fn timers(&self, state: &State) -> impl Iterator<Item = Timer> {
        let timer = |task: &Task| Some(Timer::Task(*task, self.actions[task.action]?));
        let may_reserve =
            self.crashes_within.is_some_and(|within| state.reserved_crashes < within.most);
        // A node that crashes within its first start is never ready, and can crash within its restart too.
        let has_settled = matches!(state.phase, Phase::Ready | Phase::Crashing(_));
        let crash = (may_reserve && has_settled).then_some(Timer::Crash);
        state.enabled.iter().filter_map(timer).chain(crash)
    }
}

impl Actor for Node {
    type Msg = Message;
    type State = State;
    type Timer = Timer;
    type Storage = Storage;
    type Random = Choice;

    fn on_start(&self, id: Id, saved: &Option<Storage>, out: &mut Out<Self>) -> State {
        if saved.is_some() && self.crash == Crash::StaysDown {
            return State { phase: Phase::Impossible, ..State::default() };
        }
        let Storage { disk, reserved_crashes } =
            saved.unwrap_or(Storage { disk: None, reserved_crashes: 0 });
        let before =
            State { at: id.into(), value: disk, disk, reserved_crashes, ..State::default() };
        let input = Input { call: Call::Start { disk }, is_lasting: false };
        self.call(id, self.settle(before, out), input, out)
    }

    fn on_msg(
        &self,
        id: Id,
        node: &mut Cow<'_, State>,
        from: Id,
        sent: Message,
        out: &mut Out<Self>,
    ) {
        let (Phase::Ready, Some(state), Some(message)) = (node.phase, node.value, sent.content())
        else {
            node.to_mut().phase = Phase::Impossible;
            return;
        };
        if self.takes_all {
            out.send_to_client(Message::Taken);
        }
        let call = Call::Receive { state, from: from.into(), message };
        *node =
            Cow::Owned(self.call(id, **node, Input { call, is_lasting: sent.is_lasting() }, out));
    }

    fn on_timeout(&self, id: Id, node: &mut Cow<'_, State>, timer: &Timer, out: &mut Out<Self>) {
        let Some(state) = node.value else { return };
        *node = Cow::Owned(match *timer {
            Timer::Task(task, _) => self.call(
                id,
                **node,
                Input { call: Call::Act { state, task }, is_lasting: false },
                out,
            ),
            Timer::Crash => {
                self.settle(State { reserved_crashes: node.reserved_crashes + 1, ..**node }, out)
            }
        });
    }

    fn on_random(
        &self,
        id: Id,
        node: &mut Cow<'_, State>,
        (index, _): &Choice,
        out: &mut Out<Self>,
    ) {
        if let Phase::Choosing(input) = node.phase {
            [START, CHOICE, CRASH_WITHIN].into_iter().for_each(|key| out.remove_random(key));
            let outcome = &self.code.outcomes(id.into(), input.call)[*index];
            *node = Cow::Owned(self.end(id, **node, (input, outcome), out));
        }
    }
}
