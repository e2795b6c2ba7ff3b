//! Lets the search explore stateright's actor models as rows of numbers. Divides each state into components (the state
//! of each actor, the messages, the history, and the rest), which the search then numbers.
//!
//! The behaviour is exactly that of `ActorModel::next_state`: a crashed actor keeps its state in memory, and a
//! duplicating network remembers the message that was delivered last.

use std::borrow::Cow;
use std::fmt::Debug;
use std::hash::Hash;
use std::mem::needs_drop;
use std::ptr::fn_addr_eq;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};

use derive_where::derive_where;
use stateright::actor::{
    Actor, ActorModel, ActorModelAction, ActorModelState, Command, Envelope, Id, LossyNetwork,
    Network, Out, RandomChoices, Timers, is_no_op, is_no_op_with_timer,
};
use stateright::{Expectation, Model};

use super::actor_system_interface::{
    Change, Discipline, Effect, Event, Evidence, Input, Machine, OwnEvent, Parts, Piece, Reads,
    Recorded, Rules, Shape,
};
use super::stateright_network::{add, in_flight, remove};
use crate::search::common::untyped_values::{Opaque, Part, opened, opened_mut};

/// An actor of stateright whose systems can be explored on several threads. Every actor implements this trait
/// if its types can be shared between threads.
pub trait SharedActor:
    Actor<
        Msg: Ord + Send + Sync,
        Timer: Ord + Send + Sync,
        State: Send + Sync,
        Storage: Send + Sync,
        Random: Send + Sync,
    > + Send
    + Sync
{
}

impl<A> SharedActor for A where
    A: Actor<
            Msg: Ord + Send + Sync,
            Timer: Ord + Send + Sync,
            State: Send + Sync,
            Storage: Send + Sync,
            Random: Send + Sync,
        > + Send
        + Sync
{
}

/// The part of a state that a property reads, as its user has declared, with the condition as a function of that part.
#[derive_where(Clone, Copy)]
pub(crate) enum Reading<S, H> {
    History(fn(&H) -> bool),
    Actors(fn(&[Arc<S>]) -> bool),
}

/// An actor model of stateright whose states are divided into components: the state of each actor, the messages, the
/// history, and the rest.
pub(crate) struct ActorModelMachine<'m, A: SharedActor, C, H: Clone + Debug + Hash> {
    model: &'m ActorModel<A, C, H>,
    /// For each property, the part of a state that it reads. `None` means the whole state.
    readings: Vec<Option<Reading<A::State, H>>>,
    /// Set when a condition that the user has declared turns out to be wrong.
    is_declared_wrongly: AtomicBool,
    /// Reason why the search has given up in favour of one by whole states.
    given_up: OnceLock<String>,
    has_boundary: bool,
}

/// All that a state contains about one actor.
#[derive_where(Clone, PartialEq, Hash; A::State, A::Timer, A::Random, A::Storage)]
struct PlainLocal<A: Actor> {
    state: Arc<A::State>,
    /// Timers that are set, in sorted order.
    timers: Vec<A::Timer>,
    /// Random choices that the actor has asked for and that are not made yet, sorted by their keys.
    choices: Vec<(String, Vec<A::Random>)>,
    is_crashed: bool,
    storage: Option<A::Storage>,
}

impl<A: Actor> PlainLocal<A> {
    fn timers(&self) -> Timers<A::Timer> {
        let mut timers = Timers::new();
        for timer in &self.timers {
            timers.set(timer.clone());
        }
        timers
    }

    fn choices(&self) -> RandomChoices<A::Random> {
        let mut choices = RandomChoices::default();
        for (key, values) in &self.choices {
            choices.insert(key.clone(), values.clone());
        }
        choices
    }
}

/// All that a state contains besides its actors, messages and history.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Rest<M> {
    /// Number of actors that are crashed.
    crashed: usize,
    /// The message that was delivered last. Always `None` unless the network duplicates messages.
    last: Option<Envelope<M>>,
}

type StateOf<A, H> = ActorModelState<A, H>;
type ActionOf<A> = ActorModelAction<<A as Actor>::Msg, <A as Actor>::Timer, <A as Actor>::Random>;

impl<'m, A, C, H> ActorModelMachine<'m, A, C, H>
where
    A: SharedActor + 'static,
    C: Clone + Send + Sync,
    H: Clone + Debug + PartialEq + Hash + Send + Sync + 'static,
{
    /// Prepares a model for a search that divides its states into components (such as the state of an actor, or the
    /// history). `declared` has the properties for which the user has declared which components they read.
    pub(crate) fn new(
        model: &'m ActorModel<A, C, H>,
        declared: &[(&'static str, Reading<A::State, H>)],
    ) -> Self {
        // Finds out whether the user has set a boundary: if not, `model` has the same default boundary function as
        // this new model. Any other function must be called for each state, even if it always returns true.
        let blank = ActorModel::<A, C, H>::new(model.cfg.clone(), model.init_history.clone());
        let has_boundary = !fn_addr_eq(model.within_boundary, blank.within_boundary);
        let of = |name: &str| declared.iter().find(|(known, _)| *known == name).map(|(_, f)| *f);
        ActorModelMachine {
            model,
            readings: model.properties.iter().map(|property| of(property.name)).collect(),
            is_declared_wrongly: AtomicBool::new(false),
            given_up: OnceLock::new(),
            has_boundary,
        }
    }

    fn local(part: &Part) -> &PlainLocal<A> {
        part.get()
    }

    fn envelope(part: &Part) -> &Envelope<A::Msg> {
        part.get()
    }

    fn state(state: &Opaque) -> &StateOf<A, H> {
        opened(state)
    }

    fn discipline(&self) -> Discipline {
        match self.model.init_network {
            Network::UnorderedDuplicating(..) => Discipline::Set,
            Network::UnorderedNonDuplicating(_) => Discipline::Multiset,
            Network::Ordered(_) => Discipline::Queue,
        }
    }

    /// Applies the commands of a handler (to set timers, for example) to the local state of its actor, and collects
    /// the messages that the handler sends.
    fn after(mut local: PlainLocal<A>, id: Id, state: Cow<'_, A::State>, out: Out<A>) -> Effect {
        if let Cow::Owned(state) = state {
            local.state = Arc::new(state);
        }
        let mut sent = Vec::new();
        for command in out {
            match command {
                Command::Send(dst, msg) => sent.push(Envelope { src: id, dst, msg }),
                Command::SetTimer(timer, _) => {
                    // Compares by `==`, as stateright does, because `Ord` may leave out a part.
                    if !local.timers.contains(&timer) {
                        let place = local.timers.partition_point(|set| *set < timer);
                        local.timers.insert(place, timer);
                    }
                }
                Command::CancelTimer(timer) => local.timers.retain(|set| *set != timer),
                Command::ChooseRandom(key, values) => {
                    local.choices.retain(|(open, _)| *open != key);
                    if !values.is_empty() {
                        let place = local.choices.partition_point(|(open, _)| *open < key);
                        local.choices.insert(place, (key, values));
                    }
                }
                Command::Save(storage) => local.storage = Some(storage),
            }
        }
        Effect {
            local: Part::new(local),
            sent: sent.iter().cloned().map(Part::new).collect(),
            tells_clients: false,
            said: Box::new(sent),
            is_ignored: false,
        }
    }

    /// Builds a state of the model from the local states, the network and the history.
    fn of_locals<'p>(
        locals: impl Iterator<Item = &'p PlainLocal<A>>,
        network: Network<A::Msg>,
        history: H,
    ) -> StateOf<A, H> {
        let locals: Vec<_> = locals.collect();
        StateOf::<A, H> {
            timers_set: locals.iter().map(|local| local.timers()).collect(),
            random_choices: locals.iter().map(|local| local.choices()).collect(),
            crashed: locals.iter().map(|local| local.is_crashed).collect(),
            history,
            network,
            actor_storages: locals.iter().map(|local| local.storage.clone()).collect(),
            actor_states: locals.iter().map(|local| Arc::clone(&local.state)).collect(),
        }
    }

    /// Extracts the local state of one actor from a state of the model.
    fn local_in(state: &StateOf<A, H>, slot: usize) -> PlainLocal<A> {
        let mut timers: Vec<_> = state.timers_set[slot].iter().cloned().collect();
        timers.sort_unstable();
        let choices = state.random_choices[slot].map.iter();
        let mut choices: Vec<_> =
            choices.map(|(key, values)| (key.clone(), values.clone())).collect();
        choices.sort_unstable();
        PlainLocal {
            state: Arc::clone(&state.actor_states[slot]),
            timers,
            choices,
            is_crashed: state.crashed[slot],
            storage: state.actor_storages[slot].clone(),
        }
    }
}

/// A machine that rests on assumptions about the model, which a search may refute.
pub(crate) trait TentativeMachine: Machine {
    /// Returns the reason why the model has to be explored by whole states, if the search has found one. The results
    /// of the search are then void. A wrong declaration is no such reason, but an error.
    fn reason_for_whole_states(&self) -> Option<&str>;
}

impl<A: SharedActor, C, H: Clone + Debug + Hash> TentativeMachine for ActorModelMachine<'_, A, C, H>
where
    Self: Machine,
{
    fn reason_for_whole_states(&self) -> Option<&str> {
        self.given_up.get().filter(|_| !self.is_declared_wrongly.load(Relaxed)).map(String::as_str)
    }
}

impl<A, C, H> Machine for ActorModelMachine<'_, A, C, H>
where
    A: SharedActor + 'static,
    C: Clone + Send + Sync,
    H: Clone + Debug + PartialEq + Hash + Send + Sync + 'static,
{
    fn shape(&self) -> Shape {
        let reads = |reading: &Option<_>| match reading {
            None => Reads::State,
            Some(Reading::History(_)) => Reads::History,
            Some(Reading::Actors(_)) => Reads::Locals,
        };
        let names = self.model.properties.iter().map(|property| property.name);
        let discipline = self.discipline();
        Shape {
            slots: self.model.actors.len(),
            discipline,
            properties: names.zip(self.readings.iter().map(reads)).collect(),
            declares: self.readings.iter().any(Option::is_some),
            may_leave_out: true,
            has_tester: std::any::type_name::<H>().starts_with("stateright::semantics::"),
            has_large_histories: needs_drop::<H>(),
            interchangeable: Vec::new(),
            most_copies: usize::MAX,
            purges: false,
            traces_deliveries: discipline == Discipline::Set,
            has_lasting_messages: false,
            has_bound_on_history: false,
            bound_on_losses: None,
            has_boundary: self.has_boundary,
            rounds: false,
        }
    }

    fn initial(&self) -> Vec<Opaque> {
        self.model.init_states().into_iter().map(|state| Box::new(state) as Opaque).collect()
    }

    fn take_apart(&self, state: &Opaque) -> Parts {
        let state = Self::state(state);
        let slots = 0..self.model.actors.len();
        let (envelopes, last) = in_flight(&state.network);
        let crashed = state.crashed.iter().filter(|crashed| **crashed).count();
        Parts {
            locals: slots.map(|slot| Part::new(Self::local_in(state, slot))).collect(),
            envelopes: envelopes.into_iter().map(Part::new).collect(),
            history: Part::new(state.history.clone()),
            counters: Part::new(Rest { crashed, last }),
        }
    }

    fn put_together(&self, parts: Parts) -> Opaque {
        let envelopes = parts.envelopes.iter().map(|part| Self::envelope(part).clone());
        let last = || parts.counters.get::<Rest<A::Msg>>().last.clone();
        let network = match self.discipline() {
            Discipline::Set => Network::new_unordered_duplicating_with_last_msg(envelopes, last()),
            Discipline::Multiset => {
                let mut network = Network::new_unordered_nonduplicating([]);
                if let Network::UnorderedNonDuplicating(copies) = &mut network {
                    // Reserves space for all envelopes. Otherwise the map would grow step by step, and would
                    // hash its envelopes again each time.
                    copies.reserve(envelopes.len());
                    envelopes.for_each(|envelope| *copies.entry(envelope).or_default() += 1);
                }
                network
            }
            Discipline::Queue => Network::new_ordered(envelopes),
        };
        let history = parts.history.get::<H>().clone();
        Box::new(Self::of_locals(parts.locals.iter().map(Self::local), network, history))
    }

    fn change(&self, state: &mut Opaque, change: Change<'_>) {
        let state: &mut StateOf<A, H> = opened_mut(state);
        match change {
            Change::Local(slot, local) => {
                let local = Self::local(local);
                state.actor_states[slot] = Arc::clone(&local.state);
                // Even an empty map takes long to create, because it draws the keys of its hash function.
                if !local.timers.is_empty() || state.timers_set[slot].iter().next().is_some() {
                    state.timers_set[slot] = local.timers();
                }
                if !local.choices.is_empty() || !state.random_choices[slot].map.is_empty() {
                    state.random_choices[slot] = local.choices();
                }
                state.crashed[slot] = local.is_crashed;
                state.actor_storages[slot].clone_from(&local.storage);
            }
            Change::Add(envelope) => add(&mut state.network, Self::envelope(envelope).clone()),
            Change::Remove(envelope) => remove(&mut state.network, Self::envelope(envelope)),
            Change::History(history) => state.history.clone_from(history.get()),
            Change::Counters(rest) => {
                if let Network::UnorderedDuplicating(_, last) = &mut state.network {
                    last.clone_from(&rest.get::<Rest<A::Msg>>().last);
                }
            }
        }
    }

    fn ends(&self, envelope: &Part) -> (usize, usize) {
        let envelope = Self::envelope(envelope);
        (envelope.src.into(), envelope.dst.into())
    }

    fn is_running(&self, local: &Part) -> bool {
        !Self::local(local).is_crashed
    }

    fn is_passive(&self, local: &Part) -> bool {
        let local = Self::local(local);
        let may_crash = self.model.max_crashes > 0 || local.is_crashed;
        !may_crash && local.timers.is_empty() && local.choices.is_empty()
    }

    fn beyond(&self, _: &Part) -> Option<&'static str> {
        None
    }

    fn react(&self, slot: usize, part: &Part, input: Input<&Part>) -> Option<Effect> {
        let (actor, id, local) = (&self.model.actors[slot], Id::from(slot), Self::local(part));
        let mut out = Out::new();
        let mut state = Cow::Borrowed(&*local.state);
        let mut before = local.clone();
        match input {
            Input::Message(envelope) => {
                let envelope = Self::envelope(envelope);
                actor.on_msg(id, &mut state, envelope.src, envelope.msg.clone(), &mut out);
                if is_no_op(&state, &out) && self.discipline() != Discipline::Queue {
                    return None;
                }
            }
            Input::Timeout(index) => {
                let timer = before.timers.remove(index as usize);
                actor.on_timeout(id, &mut state, &timer, &mut out);
                if is_no_op_with_timer(&state, &out, &timer) {
                    return None;
                }
            }
            Input::Random(choice, index) => {
                let (_, values) = before.choices.remove(choice as usize);
                actor.on_random(id, &mut state, &values[index as usize], &mut out);
            }
            Input::Crash => {
                before.timers.clear();
                before.choices.clear();
                before.is_crashed = true;
            }
            Input::Restart => {
                state = Cow::Owned(actor.on_start(id, &local.storage, &mut out));
                before.is_crashed = false;
            }
            Input::Client(_) => return None,
        }
        // Returns the very same local state if a handler only sends, so that the search need not compare the two.
        let only_sends = matches!((input, &state), (Input::Message(_), Cow::Borrowed(_)))
            && out.iter().all(|command| matches!(command, Command::Send(..)));
        let effect = Self::after(before, id, state, out);
        Some(if only_sends { Effect { local: part.clone(), ..effect } } else { effect })
    }

    fn begin_event(&self, _: &Part) -> Option<Part> {
        None
    }

    fn record(&self, history: &Part, what: &Recorded<'_>) -> Option<Part> {
        let history: &H = history.get();
        let mut recorded: Option<H> = None;
        if let Input::Message(envelope) = what.input {
            let &Envelope { src, dst, ref msg } = Self::envelope(envelope);
            recorded =
                (self.model.record_msg_in)(&self.model.cfg, history, Envelope { src, dst, msg });
        }
        for &Envelope { src, dst, ref msg } in opened::<Vec<Envelope<A::Msg>>>(what.said) {
            let before = recorded.as_ref().unwrap_or(history);
            let after =
                (self.model.record_msg_out)(&self.model.cfg, before, Envelope { src, dst, msg });
            recorded = after.or(recorded);
        }
        recorded.map(Part::new)
    }

    fn own_events(&self, _: usize, local: &Part, rest: &Part, _: bool) -> Vec<OwnEvent> {
        let (local, rest) = (Self::local(local), rest.get::<Rest<A::Msg>>());
        let mut events = Vec::new();
        let mut add = |input, crashed: Option<usize>| {
            let counters = crashed.map(|crashed| Part::new(Rest { crashed, ..rest.clone() }));
            events.push(OwnEvent { input, counters: Ok(counters) });
        };
        (0..local.timers.len() as u32).for_each(|index| add(Input::Timeout(index), None));
        if local.is_crashed {
            add(Input::Restart, Some(rest.crashed - 1));
        } else if rest.crashed < self.model.max_crashes {
            add(Input::Crash, Some(rest.crashed + 1));
        }
        for (choice, (_, values)) in (0..).zip(&local.choices) {
            let indices = 0..values.len() as u32;
            indices.for_each(|index| add(Input::Random(choice, index), None));
        }
        events
    }

    fn rules(&self, rest: &Part) -> Rules {
        let drop = (self.model.lossy_network == LossyNetwork::Yes).then(|| rest.clone());
        Rules { drop, duplicate: None, may_restart: false, restarts_at_once: false }
    }

    fn counters_after_delivery(&self, rest: &Part, of: &Part) -> Option<Part> {
        let (rest, of) = (rest.get::<Rest<A::Msg>>(), Self::envelope(of));
        let is_known = rest.last.as_ref() == Some(of);
        (!is_known).then(|| Part::new(Rest { last: Some(of.clone()), ..rest.clone() }))
    }

    fn shows(&self, property: usize, evidence: &Evidence<'_>) -> bool {
        let described = &self.model.properties[property];
        let holds = match (evidence, self.readings[property]) {
            (Evidence::History(history), Some(Reading::History(asks))) => asks(history.get()),
            (Evidence::Locals(locals), Some(Reading::Actors(asks))) => {
                let states = locals.iter().map(|local| Arc::clone(&Self::local(local).state));
                asks(&states.collect::<Vec<_>>())
            }
            (Evidence::State(state), _) => (described.condition)(self.model, Self::state(state)),
            _ => return false,
        };
        holds == (described.expectation == Expectation::Sometimes)
    }

    fn is_contradicted(&self, property: usize, state: &Opaque) -> bool {
        let state = Self::state(state);
        let declared = match self.readings[property] {
            Some(Reading::History(asks)) => asks(&state.history),
            Some(Reading::Actors(asks)) => asks(&state.actor_states),
            None => return false,
        };
        let is_wrong = declared != (self.model.properties[property].condition)(self.model, state);
        if is_wrong {
            self.is_declared_wrongly.store(true, Relaxed);
        }
        is_wrong
    }

    fn needs_whole_states(&self, reason: String) {
        let _ = self.given_up.set(reason);
    }

    fn describe(&self, piece: &Piece<'_>) -> String {
        match piece {
            Piece::Local(_, local) => {
                let PlainLocal { state, timers, choices, storage, .. } = Self::local(local);
                match timers.is_empty() && choices.is_empty() && storage.is_none() {
                    true => format!("{state:?}"),
                    false => format!(
                        "{state:?}, timers {timers:?}, choices {choices:?}, storage {storage:?}"
                    ),
                }
            }
            Piece::Envelope(envelope) => format!("{:?}", Self::envelope(envelope).msg),
            Piece::History(history) => format!("{:?}", history.get::<H>()),
            Piece::Counters(rest) => format!("{:?}", rest.get::<Rest<A::Msg>>().last),
        }
    }

    fn is_within(&self, state: &Opaque) -> bool {
        self.model.within_boundary(Self::state(state))
    }

    fn action(&self, slot: usize, local: Option<&Part>, event: Event<&Part>) -> Option<Part> {
        let (id, local) = (Id::from(slot), local.map(Self::local));
        let action: ActionOf<A> = match event {
            Event::Deliver(envelope)
            | Event::Duplicate(envelope)
            | Event::Own(Input::Message(envelope)) => {
                let Envelope { src, dst, msg } = Self::envelope(envelope).clone();
                ActorModelAction::Deliver { src, dst, msg }
            }
            Event::Drop(envelope) => ActorModelAction::Drop(Self::envelope(envelope).clone()),
            Event::Own(Input::Timeout(index)) => {
                ActorModelAction::Timeout(id, local?.timers.get(index as usize)?.clone())
            }
            Event::Own(Input::Random(choice, index)) => {
                let (key, values) = local?.choices.get(choice as usize)?;
                let random = values.get(index as usize)?.clone();
                ActorModelAction::SelectRandom { actor: id, key: key.clone(), random }
            }
            Event::Own(Input::Client(_)) | Event::Round(..) => return None,
            Event::Own(Input::Crash) => ActorModelAction::Crash(id),
            Event::Own(Input::Restart) => ActorModelAction::Recover(id),
        };
        Some(Part::new(action))
    }

    fn next(&self, state: &Opaque, action: &Part) -> Option<Opaque> {
        let action = action.get::<ActionOf<A>>().clone();
        let next = self.model.next_state(Self::state(state), action)?;
        Some(Box::new(next))
    }
}
