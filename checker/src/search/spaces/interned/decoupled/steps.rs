//! One thread's index of the local transitions, by local state.

use rustc_hash::FxHashSet;

use super::sets::{Centre, EMPTY};
use super::shared::Shared;
use crate::search::spaces::interned::machines::actor_system_interface::{Input, Number};
use crate::search::spaces::interned::tables::local_transitions::NONE;
use crate::system::MessageStatus;

/// A local transition, with its effect on the centre.
#[derive(Clone, Copy)]
pub(super) struct Step {
    pub(super) outcome: u32,
    pub(super) after: Number,
    /// The set of messages that it sends.
    pub(super) sent: Number,
    pub(super) centre: Centre,
    /// The history in which the step was last recorded. `centre` has the result.
    recorded_in: Number,
}

/// What a message does to an actor in one local state.
#[derive(Clone, Copy)]
struct Delivery {
    message: Number,
    /// Index in [`OfLocal::steps`], or [`NONE`] or [`DEAD`] if nothing happens.
    step: u32,
}

/// Nothing happens, and the protocol suggests that this will stay so.
const DEAD: u32 = NONE - 1;

/// The transitions of one local state.
#[derive(Default)]
struct OfLocal {
    /// Sorted by message.
    deliveries: Vec<Delivery>,
    /// For values of the counters, where the steps other than deliveries are in `steps`.
    own: Vec<(Number, std::ops::Range<u32>)>,
    steps: Vec<Step>,
    /// The history of the last entry for this local state in [`Steps::visited`].
    history: Option<Number>,
}

/// The transitions of all local states that one thread has met.
pub(super) struct Steps<'s> {
    shared: &'s Shared<'s>,
    locals: Vec<OfLocal>,
    /// Pairs of a message and a local state in which it counts as dead.
    pub(super) dead: Vec<(Number, Number)>,
    /// Pairs of a local state and a history in which its steps were taken, if messages are dropped.
    pub(super) visited: Vec<(Number, Number)>,
    /// Answers to dead messages, which no local state should react to.
    pub(super) unheeded: FxHashSet<Number>,
    /// Messages to which some local state reacts.
    pub(super) heeded: FxHashSet<Number>,
    /// Whether `never_delivered` has looked at more than a message and its receiver.
    pub(super) reads_sender: bool,
}

impl<'s> Steps<'s> {
    pub(super) fn new(shared: &'s Shared<'s>) -> Self {
        Steps {
            shared,
            locals: Vec::new(),
            dead: Vec::new(),
            visited: Vec::new(),
            unheeded: FxHashSet::default(),
            heeded: FxHashSet::default(),
            reads_sender: false,
        }
    }

    /// Replaces `steps` by those of a local state with a sorted inbox. The history of `centre` has forgotten the last
    /// event.
    pub(super) fn list(
        &mut self,
        local: Number,
        inbox: &[Number],
        centre: Centre,
        steps: &mut Vec<Step>,
    ) {
        steps.clear();
        if self.of(local).history.replace(centre.history) != Some(centre.history)
            && self.shared.shortcuts.drops_messages
        {
            self.visited.push((local, centre.history));
        }
        for index in self.own(local, centre.counters) {
            steps.push(self.recorded(local, index, centre.history));
        }
        let mut place = 0;
        for &message in inbox {
            let known = &self.locals[local as usize].deliveries;
            while known.get(place).is_some_and(|one| one.message < message) {
                place += 1;
            }
            let index = self.delivery_at(local, place, message);
            if index < DEAD {
                let mut step = self.recorded(local, index, centre.history);
                step.centre.counters = centre.counters;
                steps.push(step);
            }
        }
    }

    /// Whether a message seems to have no effect in this local state and all that can follow.
    pub(super) fn is_dead(&mut self, local: Number, message: Number) -> bool {
        let place = self.of(local).deliveries.partition_point(|one| one.message < message);
        self.delivery_at(local, place, message) == DEAD
    }

    #[inline]
    fn of(&mut self, local: Number) -> &mut OfLocal {
        if self.locals.len() <= local as usize {
            self.locals.resize_with(local as usize + 1, OfLocal::default);
        }
        &mut self.locals[local as usize]
    }

    #[inline]
    fn recorded(&mut self, local: Number, index: u32, history: Number) -> Step {
        let step = &mut self.locals[local as usize].steps[index as usize];
        if step.recorded_in != history {
            step.centre.history = self.shared.space.record(history, step.outcome);
            step.recorded_in = history;
        }
        *step
    }

    #[inline]
    fn delivery_at(&mut self, local: Number, place: usize, message: Number) -> u32 {
        match self.locals[local as usize].deliveries.get(place) {
            Some(known) if known.message == message => known.step,
            _ => self.learn_delivery(local, place, message),
        }
    }

    #[cold]
    fn learn_delivery(&mut self, local: Number, place: usize, message: Number) -> u32 {
        let space = self.shared.space;
        let (slot, state) = space.tables.locals.item(local).0;
        let status = |state| space.machine.status(space.tables.envelopes.item(message).0, state);
        let (status, outcome) = if space.machine.is_running(state) {
            let status = status(state);
            let arrives = matches!(status, Some(MessageStatus::Lives | MessageStatus::Obsolete));
            (
                status,
                if arrives { space.react(*slot, local, Input::Message(message)) } else { NONE },
            )
        } else {
            (Some(self.status_after_restart(local, message)), NONE)
        };
        self.reads_sender |= status.is_none();
        let step = match outcome {
            _ if status != Some(MessageStatus::Lives)
                && self.may_drop(message)
                && self.is_idle(outcome) =>
            {
                self.dead.push((message, local));
                DEAD
            }
            NONE => NONE,
            _ => match space.tables.outcomes.transition(outcome).beyond {
                None => {
                    self.heeded.insert(message);
                    self.add(local, outcome, NONE)
                }
                Some(bound) => {
                    space.machine.note(bound);
                    NONE
                }
            },
        };
        self.of(local).deliveries.insert(place, Delivery { message, step });
        step
    }

    /// Whether an outcome has no effect but answers that nobody heeds, such as the refusal of a vote.
    fn is_idle(&mut self, outcome: u32) -> bool {
        if outcome == NONE {
            return true;
        }
        let Some(answers) = self.shared.unheeded_answers(outcome) else { return false };
        self.unheeded.extend(answers.iter().map(|(answer, _)| answer));
        true
    }

    fn may_drop(&self, message: Number) -> bool {
        self.shared.shortcuts.drops_messages
            && !self.shared.shortcuts.kept_messages.contains(&message)
    }

    fn status_after_restart(&mut self, crashed: Number, message: Number) -> MessageStatus {
        let (first, _) = self.shared.initial;
        let is_dead = self.may_drop(message)
            && self.own(crashed, first.counters).all(|restart| {
                self.is_dead(self.locals[crashed as usize].steps[restart as usize].after, message)
            });
        if is_dead { MessageStatus::Obsolete } else { MessageStatus::Lives }
    }

    fn own(&mut self, local: Number, counters: Number) -> std::ops::Range<u32> {
        if let Some((_, known)) = self.of(local).own.iter().find(|(known, _)| *known == counters) {
            return known.clone();
        }
        let begin = self.of(local).steps.len() as u32;
        for (outcome, after) in
            self.shared.space.own_outcomes(self.shared.slot_of(local), local, counters, false)
        {
            self.add(local, outcome, after);
        }
        let added = begin..self.of(local).steps.len() as u32;
        self.of(local).own.push((counters, added.clone()));
        added
    }

    fn add(&mut self, local: Number, outcome: u32, counters: Number) -> u32 {
        let transition = self.shared.space.tables.outcomes.transition(outcome);
        let sent = match &transition.sent[..] {
            [] => EMPTY,
            sent => self.shared.messages.number(sent.iter().copied()),
        };
        let centre = Centre { history: NONE, counters };
        let steps = &mut self.of(local).steps;
        steps.push(Step { outcome, after: transition.after, sent, centre, recorded_in: NONE });
        steps.len() as u32 - 1
    }
}
