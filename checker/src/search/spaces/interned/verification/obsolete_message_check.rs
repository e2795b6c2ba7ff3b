//! Verifies that the messages which a protocol calls obsolete really have no effect
//! ([`Protocol::is_obsolete`](crate::system::Protocol::is_obsolete)).
//!
//! The search removes obsolete messages. This is right if the delivery of such a message would not change the local
//! state of its receiver, neither at the time of the removal nor later. Two effects are harmless. The first is a
//! change that the actor can also make without the message. The second is an answer that changes nothing: its receiver
//! ignores it, or the same answer was sent before and has an effect only once.
//!
//! The verification looks at the local states of single actors, and not at whole states. Therefore a message can seem
//! to have an effect in a local state that the actor never reaches after the message was sent. In such cases, the
//! verification also uses the auxiliary histories: it follows only events that happened in some history after the
//! message had been sent.

use std::hash::Hash;
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use rustc_hash::{FxHashMap, FxHashSet};

use super::changed_fields::changed_fields;
use super::reachable_components::{Forms, Pair, Reachable, Steps};
use crate::search::common::error::ADVICE_ON_OBSOLETE;
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::{Input, Number};
use crate::search::spaces::interned::symmetry::Kind;
use crate::search::spaces::interned::tables::local_state_and_inbox::Dropped;
use crate::search::spaces::interned::tables::local_transitions::{LocalTransition, NONE};
use crate::search::spaces::interned::worker::Worker;
use crate::system::{CONTRADICTS_ITSELF, MessageStatus};

/// Effect of a message on the actor that receives it.
enum Effect<'s> {
    Nothing,
    Change(&'s LocalTransition),
    Answers(&'s LocalTransition),
}

/// Local states and histories of the initial states, and the messages that were sent before the search began.
#[derive(Default)]
struct Start {
    locals: FxHashSet<Number>,
    messages: FxHashSet<Number>,
    histories: FxHashSet<Number>,
}

/// All transitions of single actors that the search has met, indexed for the verification of removed messages.
struct Verifier<'w, 's> {
    space: &'s Interned<'s>,
    workers: &'w [Worker<'s>],
    goes_on: &'w (dyn Fn() -> bool + Sync),
    messages: Forms<'s>,
    locals: Steps<'s>,
    /// For each local state, the outcomes (effects of inputs) that lead to it.
    behind: Vec<Vec<u32>>,
    /// For each message, the outcomes (effects of inputs) in which an actor sends it.
    sending: Vec<Vec<u32>>,
    start: Start,
    /// For each message, the outcomes (effects) of its delivery, for different local states of the receiver.
    arriving: FxHashMap<Number, Vec<u32>>,
    /// For each history, the histories that can follow it. Computed on first use.
    histories: OnceLock<Steps<'s>>,
    /// For each answer that an actor would have sent if a removed message had been delivered: whether a second
    /// delivery of this answer has no effect. Computed on demand.
    once: Mutex<FxHashMap<Number, bool>>,
}

/// Returns an error text if the search has removed a message that was not obsolete. Stops early when `goes_on` returns
/// false. `None` then does not mean that all removals were right.
pub(crate) fn find_wrongly_dropped(
    workers: &[Worker<'_>],
    goes_on: &(dyn Fn() -> bool + Sync),
) -> Option<String> {
    let dropped = dropped(workers[0].space);
    if dropped.is_empty() && workers[0].space.machine.dropped_before().is_empty() {
        return None;
    }
    let verifier = Verifier::new(workers, goes_on);
    let all = dropped.into_iter().chain(verifier.start.dropped(verifier.space));
    // Puts messages that differ only in the names of actors into the same group, to verify them together.
    // `first` returns the lowest number of such a message.
    let first = |one: &Dropped| verifier.messages.all(one.message).min().unwrap_or(one.message);
    let groups = grouped(all.map(|one| ((first(&one), one.may_restart), one)));
    let (next, wrong) = (AtomicUsize::new(0), Mutex::new(None));
    let verify = || {
        while let Some(dropped) = groups.get(next.fetch_add(1, Relaxed)).filter(|_| goes_on()) {
            let found = verifier.wrong_among(dropped);
            let mut wrong = lock(&wrong);
            // Keeps the smallest error, so that the report is the same on any number of threads. Errors about
            // a changed local state come before those about an answer.
            *wrong = wrong.take().into_iter().chain(found).min();
        }
    };
    std::thread::scope(|scope| {
        let others: Vec<_> = workers[1..].iter().map(|_| scope.spawn(verify)).collect();
        verify();
        let joined = others.into_iter().map(|other| other.join());
        joined.for_each(|result| result.unwrap_or_else(|panic| resume_unwind(panic)));
    });
    let wrong = wrong.into_inner().unwrap_or_else(PoisonError::into_inner);
    wrong.map(|(_, text)| text)
}

/// Returns all messages that the search has removed from the network because they were obsolete.
fn dropped(space: &Interned<'_>) -> Vec<Dropped> {
    let (statuses, because_of_more) = (&space.tables.statuses, &space.tables.dropped);
    let statuses = (0..statuses.len() as Number).map(|number| statuses.item(number));
    let obsolete =
        statuses.filter(|(_, status)| *status == Some(MessageStatus::Obsolete)).map(|(pair, _)| {
            let (message, receiver) = *pair;
            Dropped { message, receiver, sender: NONE, may_restart: true }
        });
    let others = 0..because_of_more.len() as Number;
    obsolete.chain(others.map(|number| *because_of_more.item(number).0)).collect()
}

/// Puts removed messages with equal keys into the same group. `all` has each message with its key.
fn grouped<K: Eq + Hash>(all: impl Iterator<Item = (K, Dropped)>) -> Vec<Vec<Dropped>> {
    let mut groups: FxHashMap<K, Vec<Dropped>> = FxHashMap::default();
    all.for_each(|(key, one)| groups.entry(key).or_default().push(one));
    groups.into_values().collect()
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Start {
    fn of(space: &Interned<'_>) -> Start {
        let (mut start, tables) = (Start::default(), &space.tables);
        for state in space.machine.initial() {
            let parts = space.machine.take_apart(&state);
            let locals = parts.locals.into_iter().enumerate();
            start.locals.extend(locals.map(|(slot, local)| tables.local(slot, local)));
            let sent = parts.envelopes.into_iter().chain(space.machine.dropped_before());
            start.messages.extend(sent.map(|sent| tables.envelope(space.machine, sent)));
            let begun = space.machine.begin_event(&parts.history).unwrap_or(parts.history);
            start.histories.insert(space.number_of_history(begun, None));
        }
        start
    }

    /// Returns all messages that were removed before the search began, once for each initial local state of
    /// their receivers.
    fn dropped(&self, space: &Interned<'_>) -> Vec<Dropped> {
        let dropped = space.machine.dropped_before().into_iter();
        let numbers = dropped.map(|sent| space.tables.envelope(space.machine, sent));
        let of_receiver = |message: Number| {
            let to = space.tables.message_facts(message).to;
            let locals = self.locals.iter().copied();
            let receivers = locals.filter(move |local| space.tables.locals.item(*local).0.0 == to);
            receivers.map(move |receiver| Dropped {
                message,
                receiver,
                sender: NONE,
                may_restart: true,
            })
        };
        numbers.flat_map(of_receiver).collect()
    }
}

impl<'w, 's> Verifier<'w, 's> {
    fn new(workers: &'w [Worker<'s>], goes_on: &'w (dyn Fn() -> bool + Sync)) -> Self {
        let space = workers[0].space;
        let tables = &space.tables;
        let (locals, messages) = (tables.locals.len(), tables.envelopes.len());
        let mut next = vec![Vec::new(); locals];
        let mut behind = vec![Vec::new(); locals];
        let mut sending = vec![Vec::new(); messages];
        let mut arriving: FxHashMap<Number, Vec<u32>> = FxHashMap::default();
        for outcome in 0..tables.outcomes.len() {
            let transition = tables.outcomes.transition(outcome);
            if transition.beyond.is_some() {
                continue;
            }
            next[transition.before as usize].push((outcome, transition.after));
            behind[transition.after as usize].push(outcome);
            transition.sent.iter().for_each(|sent| sending[*sent as usize].push(outcome));
            if let Input::Message(message) = transition.input {
                arriving.entry(message).or_default().push(outcome);
            }
        }
        Verifier {
            space,
            workers,
            goes_on,
            messages: Forms::of(workers, Kind::Envelope, messages),
            locals: Steps { forms: Forms::of(workers, Kind::Local, locals), next },
            behind,
            sending,
            start: Start::of(space),
            arriving,
            histories: OnceLock::new(),
            once: Mutex::default(),
        }
    }

    fn transition(&self, outcome: u32) -> &'s LocalTransition {
        self.space.tables.outcomes.transition(outcome)
    }

    /// Whether the verification considers this outcome (the effect of an input). Crashes are considered only
    /// if `may_crash` is true, and all other outcomes always.
    fn may(&self, outcome: u32, may_crash: bool) -> bool {
        may_crash || self.transition(outcome).input != Input::Crash
    }

    /// Verifies the removals of one message, and returns an error text for each wrong removal. Each text comes with a
    /// flag, which is true if the message would not have changed the receiver's local state, but would have caused an
    /// answer.
    fn wrong_among(&self, dropped: &[Dropped]) -> Vec<(bool, String)> {
        let may_crash = dropped.iter().any(|one| one.may_restart);
        let begin: Vec<Pair> = dropped.iter().map(|one| (one.message, one.receiver)).collect();
        let follow = |begin: Vec<Pair>| {
            let may = |_, outcome| self.may(outcome, may_crash);
            self.locals.follow(&self.messages, begin, may)
        };
        let senders = || follow(dropped.iter().flat_map(|one| self.senders(one)).collect());
        let doubts = self.doubts(&begin, &follow(begin.clone()), senders);
        if doubts.is_empty() {
            return Vec::new();
        }
        // Verifies the removals separately for each local state of the sender. A message that is obsolete because its
        // sender is in one state can have an effect if the sender is in another one.
        let of_senders = grouped(dropped.iter().map(|one| ((one.message, one.sender), *one)));
        if of_senders.len() > 1 {
            return of_senders.iter().flat_map(|dropped| self.wrong_among(dropped)).collect();
        }
        let real = self.follow_histories(&begin, may_crash);
        let real = doubts.into_iter().filter(|(pair, _)| real.all.contains(pair));
        real.map(|(pair, transition)| (transition.after == pair.1, self.describe(pair, transition)))
            .collect()
    }

    /// Returns the local states that the sender can have had when a message was removed, each as a pair with
    /// the message.
    fn senders(&self, one: &Dropped) -> Vec<Pair> {
        if one.sender != NONE {
            return vec![(one.message, one.sender)];
        }
        let sending = self.sending.get(one.message as usize).into_iter().flatten();
        let mut senders: Vec<Pair> =
            sending.map(|outcome| (one.message, self.transition(*outcome).after)).collect();
        if self.start.messages.contains(&one.message) {
            let from = self.space.tables.message_facts(one.message).from;
            let locals = self.start.locals.iter();
            let of_sender =
                locals.filter(|local| self.space.tables.locals.item(**local).0.0 == from);
            senders.extend(of_sender.map(|local| (one.message, *local)));
        }
        senders
    }

    /// Returns the pairs in `reachable` (a removed message, and a local state of its receiver) in which the message
    /// would have had an effect, each with this effect. `begin` has the pairs at the time of the removals, and
    /// `find_senders` computes the possible local states of the senders.
    fn doubts(
        &self,
        begin: &[Pair],
        reachable: &Reachable,
        find_senders: impl Fn() -> Reachable,
    ) -> Vec<(Pair, &'s LocalTransition)> {
        let senders = OnceLock::new();
        let mut ignored: FxHashMap<Pair, bool> = FxHashMap::default();
        let mut is_ignored = |message, answer| {
            *ignored.entry((message, answer)).or_insert_with(|| {
                let senders: &Reachable = senders.get_or_init(&find_senders);
                let mut senders = senders.all.iter().filter(|sender| sender.0 == message);
                senders.all(|(_, sender)| self.does_nothing(answer, *sender))
            })
        };
        let mut doubts = Vec::new();
        for &(message, local) in reachable.found.iter().take_while(|_| (self.goes_on)()) {
            let (transition, is_nothing) = match self.effect(message, local) {
                Effect::Nothing => continue,
                Effect::Change(transition) => (transition, self.is_own(local, transition)),
                Effect::Answers(transition) => {
                    let is_nothing = transition.sent.iter().all(|&answer| {
                        is_ignored(message, answer)
                            || self.was_given(answer, (message, local), begin)
                                && self.counts_once(answer)
                    });
                    (transition, is_nothing)
                }
            };
            if !is_nothing {
                doubts.push(((message, local), transition));
            }
        }
        doubts
    }

    fn effect(&self, message: Number, local: Number) -> Effect<'s> {
        let tables = &self.space.tables;
        let (slot, part) = tables.locals.item(local).0;
        let is_withheld = || self.space.status(message, local) == Some(MessageStatus::Withheld);
        if !self.space.machine.is_running(part) || is_withheld() {
            return Effect::Nothing;
        }
        let outcome = self.space.react(*slot, local, Input::Message(message));
        if outcome == NONE {
            return Effect::Nothing;
        }
        match self.transition(outcome) {
            transition if transition.beyond.is_some() => Effect::Nothing,
            transition if transition.after != local || transition.tells_clients => {
                Effect::Change(transition)
            }
            transition if transition.sent.is_empty() => Effect::Nothing,
            transition => Effect::Answers(transition),
        }
    }

    fn does_nothing(&self, message: Number, local: Number) -> bool {
        match self.effect(message, local) {
            Effect::Nothing => true,
            Effect::Change(transition) => self.is_own(local, transition),
            Effect::Answers(_) => false,
        }
    }

    /// Whether the actor could also make the change `done` without the message that causes it, through timeouts and
    /// random choices that no bound limits.
    fn is_own(&self, local: Number, done: &LocalTransition) -> bool {
        if done.tells_clients {
            return false;
        }
        let tables = &self.space.tables;
        let counters = tables.counters.item(0).0;
        let (mut waiting, mut all) = (vec![local], FxHashSet::from_iter([local]));
        while let Some(before) = waiting.pop() {
            let part = &tables.locals.item(before).0.1;
            for event in self.space.machine.own_events(done.slot, part, counters, false) {
                let is_own = matches!(event.input, Input::Timeout(_) | Input::Random(..));
                if !is_own || !matches!(event.counters, Ok(None)) {
                    continue;
                }
                let outcome = self.space.react(done.slot, before, event.input);
                if outcome == NONE {
                    continue;
                }
                let transition = self.transition(outcome);
                if (transition.after, &transition.sent) == (done.after, &done.sent) {
                    return true;
                }
                // Continues only from local states that the search has met, because there may be infinitely
                // many others.
                let is_met = (transition.after as usize) < self.locals.next.len();
                if is_met && transition.beyond.is_none() && all.insert(transition.after) {
                    waiting.push(transition.after);
                }
            }
        }
        false
    }

    /// Whether the receiver of the removed `message` has certainly sent `answer` before it is in the state `local`.
    /// This is true if the receiver sends the answer on every path to `local` that passes one of the states in which
    /// the message was removed (`drops`).
    fn was_given(&self, answer: Number, (message, local): Pair, drops: &[Pair]) -> bool {
        // Searches backwards from the local state. The last field of an entry says whether the search has
        // already passed a state in which the message was removed.
        let mut waiting = vec![(message, answer, local, false)];
        let mut done = FxHashSet::default();
        while let Some((message, answer, local, is_before)) = waiting.pop() {
            if done.contains(&(message, answer, local, is_before)) {
                continue;
            }
            for renaming in self.messages.renamings() {
                let form = |number| self.messages.get(number, renaming);
                let local = self.locals.forms.get(local, renaming);
                let (Some(message), Some(local)) = (form(message), local) else { continue };
                let Some(answer) = form(answer) else { return false };
                done.insert((message, answer, local, is_before));
                if !is_before && drops.contains(&(message, local)) {
                    waiting.push((message, answer, local, true));
                }
                let behind = self.behind.get(local as usize).map_or(&[][..], |behind| behind);
                if is_before && self.start.locals.contains(&local) {
                    return false;
                }
                let behind = behind.iter().map(|outcome| self.transition(*outcome));
                let silent = behind.filter(|transition| !transition.sent.contains(&answer));
                waiting.extend(
                    silent.map(|transition| (message, answer, transition.before, is_before)),
                );
            }
        }
        true
    }

    /// Whether `answer`, which an actor sends in reaction to a message, has an effect only once: a second delivery
    /// changes nothing, neither at once nor later.
    fn counts_once(&self, answer: Number) -> bool {
        if let Some(known) = lock(&self.once).get(&answer) {
            return *known;
        }
        let mut begin: Vec<Pair> = Vec::new();
        for form in self.messages.all(answer) {
            let arriving = self.arriving.get(&form).into_iter().flatten();
            begin.extend(arriving.map(|outcome| (form, self.transition(*outcome).after)));
        }
        let reachable = self.locals.follow(&self.messages, begin, |_, _| true);
        let is_once =
            reachable.found.iter().all(|(answer, local)| self.does_nothing(*answer, *local));
        lock(&self.once).insert(answer, is_once);
        is_once
    }

    /// Returns the local states that the receiver of a removed message can have after the removal. `begin` has the
    /// message, and the receiver's local state at the time of the removal. Follows an event only if it happened in some
    /// history after the message had been sent, because other events can be impossible at that time.
    fn follow_histories(&self, begin: &[Pair], may_crash: bool) -> Reachable {
        let histories = self.histories.get_or_init(|| self.find_histories());
        let mut sending: FxHashMap<u32, Number> = FxHashMap::default();
        for message in begin.iter().flat_map(|(message, _)| self.messages.all(*message)) {
            let outcomes = self.sending.get(message as usize).into_iter().flatten();
            sending.extend(outcomes.map(|outcome| (*outcome, message)));
        }
        let sent = histories.next.iter().flatten();
        let sent = sent.filter_map(|(outcome, after)| Some((*sending.get(outcome)?, *after)));
        let begin = begin.iter().copied();
        let at_start = begin.clone().filter(|(message, _)| self.start.messages.contains(message));
        let at_start = at_start.flat_map(|(message, _)| {
            self.start.histories.iter().map(move |history| (message, *history))
        });
        // Finds the histories that are possible after a message was sent, each as a pair with the message.
        let worlds = histories.follow(&self.messages, sent.chain(at_start), |_, _| true);
        // Collects the events that happened in these histories. Only these events can happen after the message was
        // sent.
        let taken = worlds.all.iter().flat_map(|(message, history)| {
            let next = histories.next.get(*history as usize).into_iter().flatten();
            next.map(|(outcome, _)| (*message, *outcome))
        });
        let taken: FxHashSet<(Number, u32)> = taken.collect();
        self.locals.follow(&self.messages, begin, |message, outcome| {
            taken.contains(&(message, outcome)) && self.may(outcome, may_crash)
        })
    }

    /// Computes for each history which ones can follow it. At the beginning of each event, the protocol clears what
    /// the history says only about the previous event. Each history is represented by its cleared form.
    fn find_histories(&self) -> Steps<'s> {
        let tables = &self.space.tables;
        let mut next = vec![Vec::new(); tables.histories.len()];
        for (outcome, before, after) in tables.memos.recorded.entries() {
            let begun = self.space.machine.begin_event(tables.histories.whole(after));
            let begun = begun.map_or(after, |begun| self.space.number_of_history(begun, None));
            next[before as usize].push((outcome, begun));
        }
        Steps { forms: Forms::of(self.workers, Kind::History, next.len()), next }
    }

    /// Formats an error with what is needed to correct the protocol: the message, its receiver, and what the handler
    /// does.
    fn describe(&self, (message, local): Pair, transition: &LocalTransition) -> String {
        let text = |kind, number| self.space.machine.describe(&self.space.piece(kind, number));
        let does = match transition.sent.first() {
            _ if transition.after != local => {
                let (before, after) =
                    (text(Kind::Local, local), text(Kind::Local, transition.after));
                match changed_fields(&before, &after).join(", ") {
                    same if same.is_empty() => "changes its timers or its storage".to_owned(),
                    changes => format!("changes {changes}"),
                }
            }
            answer => {
                let answer = answer.map(|answer| text(Kind::Envelope, *answer));
                let answer = answer.unwrap_or_else(|| "a client".to_owned());
                format!("answers {answer}\n  state    {}", text(Kind::Local, local))
            }
        };
        format!(
            "{CONTRADICTS_ITSELF}: a handler reacts to a message that can have no effect any more, according to `is_obsolete`\n  \
             message  {}\n  handler  `on_msg` of the receiver {does}{ADVICE_ON_OBSOLETE}",
            text(Kind::Envelope, message),
        )
    }
}
