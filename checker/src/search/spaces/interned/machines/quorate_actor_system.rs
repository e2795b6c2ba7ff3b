//! Lets the search explore Quorate's own systems as rows of numbers. Divides each state into components (the local
//! state of each actor, the messages, the auxiliary history, and the counters of limited events), which the search
//! then numbers. The behaviour is that of [`System`], whose functions are called for one component at a time.

use std::sync::Arc;

use smallvec::SmallVec;
use stateright::Model;
use stateright::actor::{Actor, Id};

use super::actor_system_interface::{
    Break, Change, Discipline, Effect, Event as Numbered, Evidence, Input, Machine, OwnEvent,
    Parts, Piece, Reads, Recorded, Rules, Shape,
};
use crate::fingerprint::{Fingerprint, fingerprint};
use crate::search::common::untyped_values::{Opaque, Part, opened, opened_mut};
use crate::system::model::reaction::{Input as HandlerInput, Reaction};
use crate::system::network::MOST_COPIES;
use crate::system::renaming::renamed;
use crate::system::{
    Cause, Condition, Envelope, Event, Kind, Local, MessageStatus, Network, Pending, Protocol,
    Running, Spent, Step, System, SystemState, client_id,
};

/// A [`System`] whose states are divided into components: local states, messages, history, and counters of limited
/// events (such as crashes).
pub(crate) struct SystemMachine<'s, P: Protocol> {
    system: &'s System<P>,
    /// Whether the history is recorded, and the properties are evaluated.
    has_history: bool,
}

type EnvelopeOf<P> = Envelope<<<P as Protocol>::Actor as Actor>::Msg>;

impl<'s, P: Protocol> SystemMachine<'s, P> {
    /// Prepares a system for the search that stores states as rows of numbers. Returns `None` if the system's
    /// environment allows events that this search does not support.
    pub(crate) fn new(system: &'s System<P>) -> Option<Self> {
        let fits = system.environment().fits_rows()
            && system.unbounded_faults().is_none()
            && !system.protocol().has_clocks();
        fits.then(|| SystemMachine::decoupled(system))
    }

    /// Prepares a system for the decoupled search, which is the only one on rows that supports unbounded faults.
    pub(crate) fn decoupled(system: &'s System<P>) -> Self {
        SystemMachine { system, has_history: true }
    }

    /// Creates a machine without properties, whose history never changes. Handlers cannot read the history, so the
    /// machine reaches the same local states as the system, in fewer states.
    pub(crate) fn without_history(system: &'s System<P>) -> Option<Self> {
        Some(SystemMachine { has_history: false, ..SystemMachine::new(system)? })
    }

    fn local(part: &Part) -> &Local<P::Actor> {
        part.get()
    }

    /// Returns what an actor has in memory, or `None` if it is crashed.
    fn running(part: &Part) -> Option<&Running<P::Actor>> {
        Self::local(part).running.as_ref()
    }

    fn envelope(part: &Part) -> &EnvelopeOf<P> {
        part.get()
    }

    fn event(&self, slot: usize, local: &Part, input: Input<&Part>) -> Option<Event<P::Actor>> {
        let actor = Id::from(slot);
        Some(match input {
            Input::Message(envelope) => Event::Deliver(Self::envelope(envelope).clone()),
            Input::Timeout(index) => {
                let timer = Self::running(local)?.timers.get(index as usize)?.clone();
                Event::Timeout { actor, timer }
            }
            Input::Random(choice, index) => {
                let (key, values) = Self::running(local)?.choices.get(choice as usize)?;
                let value = values.get(index as usize)?.clone();
                Event::Random { actor, key: key.clone(), value }
            }
            Input::Client(number) => Event::Client { actor, number },
            Input::Crash => Event::Crash(actor),
            Input::Restart => Event::Restart(actor),
        })
    }
}

impl<P: Protocol> Machine for SystemMachine<'_, P> {
    fn shape(&self) -> Shape {
        let is_ordered = self.system.is_ordered();
        let reads = |condition: &Condition<P>| match condition {
            Condition::Actor(_) => Reads::Local,
            Condition::Pair(_) => Reads::Pair,
            Condition::Aux(_) => Reads::History,
            Condition::ActorAndAux(_) => Reads::LocalAndHistory,
            Condition::System(_) => Reads::State,
        };
        let properties = self.system.described_properties().iter().filter(|_| self.has_history);
        Shape {
            slots: self.system.actors(),
            discipline: if is_ordered { Discipline::Queue } else { Discipline::Multiset },
            properties: properties.map(|p| (p.name, reads(&p.condition))).collect(),
            declares: false,
            may_leave_out: false,
            has_tester: false,
            has_large_histories: false,
            interchangeable: self.system.protocol().interchangeable(),
            most_copies: MOST_COPIES,
            purges: !is_ordered,
            traces_deliveries: false,
            has_lasting_messages: self.system.protocol().lasting_messages().is_some(),
            has_bound_on_history: self.system.protocol().beyond_history().is_some(),
            bound_on_losses: self.system.bound_on_losses(),
            has_boundary: false,
            rounds: self.system.environment().rounds,
        }
    }

    fn initial(&self) -> Vec<Opaque> {
        self.system.init_states().into_iter().map(|state| Box::new(state) as Opaque).collect()
    }

    fn take_apart(&self, state: &Opaque) -> Parts {
        let state: &SystemState<P> = opened(state);
        Parts {
            locals: state.locals.iter().cloned().map(Part::shared).collect(),
            envelopes: state.network.in_flight().into_iter().map(Part::new).collect(),
            history: Part::shared(Arc::clone(&state.aux)),
            counters: Part::new(state.spent.clone()),
        }
    }

    fn put_together(&self, parts: Parts) -> Opaque {
        let mut network = Network::new(self.system.environment().network);
        parts.envelopes.iter().for_each(|part| network.send(Self::envelope(part).clone()));
        Box::new(SystemState::<P> {
            locals: parts.locals.iter().map(Part::share).collect(),
            network,
            aux: parts.history.share(),
            spent: parts.counters.get::<Spent>().clone(),
        })
    }

    fn change(&self, state: &mut Opaque, change: Change<'_>) {
        let state: &mut SystemState<P> = opened_mut(state);
        match change {
            Change::Local(slot, local) => state.locals[slot] = local.share(),
            Change::Add(envelope) => state.network.send(Self::envelope(envelope).clone()),
            Change::Remove(envelope) => _ = state.network.take(Self::envelope(envelope)),
            Change::History(history) => state.aux = history.share(),
            Change::Counters(spent) => state.spent.clone_from(spent.get()),
        }
    }

    fn ends(&self, envelope: &Part) -> (usize, usize) {
        let envelope = Self::envelope(envelope);
        (envelope.from.into(), envelope.to.into())
    }

    fn is_running(&self, local: &Part) -> bool {
        Self::running(local).is_some()
    }

    fn is_passive(&self, _: &Part) -> bool {
        false
    }

    fn beyond(&self, local: &Part) -> Option<&'static str> {
        self.system.protocol().beyond(&Self::running(local)?.state)
    }

    fn has_bound_on_all(&self) -> bool {
        self.system.protocol().beyond_together().is_some()
    }

    fn beyond_together(&self, locals: &[&Part]) -> Option<&'static str> {
        let states = locals.iter().filter_map(|local| Self::running(local));
        let states: SmallVec<_, 8> = states.map(|running| &running.state).collect();
        self.system.protocol().beyond_together()?(self.system.protocol(), &states)
    }

    fn beyond_history(&self, history: &Part) -> Option<&'static str> {
        self.system.protocol().beyond_history()?(self.system.protocol(), history.get())
    }

    fn is_lasting(&self, envelope: &Part) -> bool {
        self.system.is_lasting(Self::envelope(envelope))
    }

    fn react(&self, slot: usize, part: &Part, input: Input<&Part>) -> Option<Effect> {
        let local = Self::local(part);
        let react =
            |input: HandlerInput<'_, _>| self.system.react_in(local, Id::from(slot), &input);
        let running = local.running.as_ref();
        let clients = self.system.actors();
        let reaction = match input {
            Input::Crash => Some(Reaction {
                local: Local { running: None, storage: local.storage.clone() },
                sent: Vec::new(),
            }),
            Input::Message(envelope) => {
                let envelope = Self::envelope(envelope);
                react(HandlerInput::Message(envelope.from, &envelope.message))
            }
            Input::Client(number) => {
                let message = self.system.protocol().command(number)?;
                react(HandlerInput::Message(client_id(clients), &message))
            }
            Input::Timeout(index) => react(HandlerInput::Timeout(&running?.timers[index as usize])),
            Input::Random(choice, index) => {
                let (key, values) = &running?.choices[choice as usize];
                react(HandlerInput::Random(key, &values[index as usize]))
            }
            Input::Restart => react(HandlerInput::Start),
        };
        match reaction {
            Some(Reaction { local, sent }) => {
                // Leaves out messages to clients, which leave the system at once and are never in flight.
                let is_inside = |sent: &EnvelopeOf<P>| usize::from(sent.to) < clients;
                let inside = sent.iter().filter(|sent| is_inside(sent));
                Some(Effect {
                    local: Part::new(local),
                    sent: inside.cloned().map(Part::new).collect(),
                    tells_clients: !sent.iter().all(is_inside),
                    said: Box::new(sent),
                    is_ignored: false,
                })
            }
            // On ordered links, a delivered message leaves its queue even if the receiver ignores it. This
            // changes the state, so the delivery is an event.
            None if matches!(input, Input::Message(_)) && self.system.is_ordered() => {
                let said = Box::new(Vec::<EnvelopeOf<P>>::new());
                Some(Effect {
                    local: part.clone(),
                    sent: Vec::new(),
                    tells_clients: false,
                    said,
                    is_ignored: true,
                })
            }
            None => None,
        }
    }

    fn closes(&self, envelope: &Part) -> bool {
        self.system.protocol().closes(&Self::envelope(envelope).message)
    }

    fn breaks(&self, slot: usize) -> Option<Vec<Break>> {
        let from = Id::from(slot);
        let of_peer = |peer: usize| {
            let close = self.system.protocol().close().filter(|_| peer != slot);
            let closing = close.map(|message| Envelope { from, to: Id::from(peer), message });
            Break { peer, closing: closing.map(Part::new) }
        };
        self.system.is_ordered().then(|| (0..self.system.actors()).map(of_peer).collect())
    }

    fn begin_event(&self, history: &Part) -> Option<Part> {
        let history = self.has_history.then(|| history.share::<P::Aux>())?;
        let mut begun = Arc::clone(&history);
        self.system.begin_event(&mut begun);
        (!Arc::ptr_eq(&begun, &history)).then(|| Part::shared(begun))
    }

    fn record(&self, history: &Part, what: &Recorded<'_>) -> Option<Part> {
        let (before, after) = (Self::running(what.before), Self::running(what.after));
        let message;
        let cause: Cause<'_, P> = match (what.input, before) {
            (Input::Crash, _) => Cause::Crash,
            (Input::Restart, _) => Cause::Restart,
            (Input::Message(envelope), _) => {
                let envelope = Self::envelope(envelope);
                Cause::Message { from: envelope.from, message: &envelope.message }
            }
            (Input::Client(number), _) => {
                message = self.system.protocol().command(number).expect("the command exists");
                Cause::Message { from: client_id(self.system.actors()), message: &message }
            }
            (Input::Timeout(index), Some(running)) => {
                Cause::Timeout(&running.timers[index as usize])
            }
            (Input::Random(choice, index), Some(running)) => {
                Cause::Random(&running.choices[choice as usize].1[index as usize])
            }
            (_, None) => unreachable!("a crashed actor has no timers or random choices"),
        };
        let step = Step {
            actor: Id::from(what.slot),
            cause,
            before: before.map(|running| &running.state),
            after: after.map(|running| &running.state),
            sent: opened::<Vec<EnvelopeOf<P>>>(what.said),
        };
        let history = self.has_history.then(|| history.share::<P::Aux>())?;
        let mut recorded = Arc::clone(&history);
        self.system.record_step(&mut recorded, &step);
        (!Arc::ptr_eq(&recorded, &history)).then(|| Part::shared(recorded))
    }

    fn own_events(
        &self,
        slot: usize,
        local: &Part,
        counters: &Part,
        has_to_restart: bool,
    ) -> Vec<OwnEvent> {
        let (environment, spent) = (self.system.environment(), counters.get::<Spent>());
        let within = |count: fn(&mut Spent) -> &mut u8, limit: u8, bound: &'static str| {
            if self.system.is_lifted(bound) {
                return Ok(None);
            }
            let mut after = spent.clone();
            let count = count(&mut after);
            if *count >= limit {
                return Err(bound);
            }
            *count += 1;
            Ok(Some(Part::new(after)))
        };
        let mut events = Vec::new();
        let mut add = |input, counters| events.push(OwnEvent { input, counters });
        let Some(running) = Self::running(local) else {
            let spent = within(|spent| &mut spent.restarts, environment.restarts, "restarts");
            add(Input::Restart, spent);
            return events;
        };
        if has_to_restart {
            return events;
        }
        for (index, timer) in (0..).zip(&running.timers) {
            let spent = match self.system.timer_limit(timer) {
                None => Ok(None),
                Some((_, bound, _)) if self.system.is_lifted(bound) => Ok(None),
                Some((of, bound, limit)) => {
                    let mut after = spent.clone();
                    let is_spent = after.timers[of] >= limit;
                    after.timers[of] = after.timers[of].saturating_add(1);
                    if is_spent { Err(bound) } else { Ok(Some(Part::new(after))) }
                }
            };
            add(Input::Timeout(index), spent);
        }
        for (choice, (_, values)) in (0..).zip(&running.choices) {
            let indices = (0..).zip(values).map(|(index, _)| index);
            indices.for_each(|index| add(Input::Random(choice, index), Ok(None)));
        }
        let number = spent.commands.saturating_add(1);
        if self.system.protocol().command(number).is_some() {
            let spent = within(|spent| &mut spent.commands, environment.commands, "commands");
            add(Input::Client(number), spent);
        }
        if self.system.protocol().may_crash(Id::from(slot)) {
            let spent = within(|spent| &mut spent.crashes, environment.crashes, "crashes");
            add(Input::Crash, spent);
        }
        if self.system.protocol().has_slow_handlers() {
            events.retain(|event| {
                event.counters.as_ref().err().is_none_or(|bound| self.system.is_unnoted(bound))
            });
        }
        events
    }

    fn rules(&self, counters: &Part) -> Rules {
        let (environment, spent) = (self.system.environment(), counters.get::<Spent>());
        let after = |change: fn(&mut Spent)| {
            let mut after = spent.clone();
            change(&mut after);
            Part::new(after)
        };
        let drop = (spent.losses < environment.losses).then(|| after(|spent| spent.losses += 1));
        let copies = environment.duplicates > 0 && !self.system.is_ordered();
        let duplicate = copies.then(|| match spent.duplicates < environment.duplicates {
            true => Ok(after(|spent| spent.duplicates += 1)),
            false => Err("duplicates"),
        });
        let may_restart = self.system.may_restart(spent);
        let restarts_at_once = !environment.downtime && spent.restarts < environment.restarts;
        Rules { drop, duplicate, may_restart, restarts_at_once }
    }

    fn counters_after_delivery(&self, _: &Part, _: &Part) -> Option<Part> {
        None
    }

    fn counters_to_bytes(&self, counters: &Part) -> Vec<u8> {
        let Spent { crashes, restarts, losses, duplicates, commands, timers } = counters.get();
        [&[*crashes, *restarts, *losses, *duplicates, *commands], &timers[..]].concat()
    }

    fn counters_from_bytes(&self, bytes: &[u8]) -> Option<Part> {
        let (&[crashes, restarts, losses, duplicates, commands], timers) =
            bytes.split_first_chunk()?;
        let timers = timers.to_vec();
        Some(Part::new(Spent { crashes, restarts, losses, duplicates, commands, timers }))
    }

    fn status(&self, envelope: &Part, receiver: &Part) -> Option<MessageStatus> {
        // Keeps a message to a crashed actor, because the actor may restart and then react to the message.
        let Some(receiver) = Self::running(receiver) else { return Some(MessageStatus::Lives) };
        self.system.status_for(Self::envelope(envelope), &receiver.state)
    }

    fn status_between(
        &self,
        envelope: &Part,
        receiver: &Part,
        sender: Option<&Part>,
        may_restart: bool,
    ) -> MessageStatus {
        // Keeps a message to a crashed actor, because the actor may restart and then react to the message.
        let Some(receiver) = Self::running(receiver) else { return MessageStatus::Lives };
        let sender = sender.and_then(Self::running).map(|running| &running.state);
        let envelope = Self::envelope(envelope);
        self.system.status_between(&Pending::new(envelope, &receiver.state, sender, may_restart))
    }

    fn dropped_before(&self) -> Vec<Part> {
        self.system.dropped_before().into_iter().map(Part::new).collect()
    }

    fn describe(&self, piece: &Piece<'_>) -> String {
        match piece {
            Piece::Local(_, local) => match Self::running(local) {
                Some(running) => format!("{:?}", running.state),
                None => "crashed".to_owned(),
            },
            Piece::Envelope(envelope) => {
                let Envelope { from, to, message } = Self::envelope(envelope);
                let (from, to) = (usize::from(*from), usize::from(*to));
                format!("{message:?} from actor {from} to actor {to}")
            }
            Piece::History(history) => format!("{:?}", history.get::<P::Aux>()),
            Piece::Counters(counters) => format!("{:?}", counters.get::<Spent>()),
        }
    }

    fn note(&self, bound: &'static str) {
        self.system.note(bound);
    }

    fn noted(&self) -> Vec<&'static str> {
        self.system.bounds_reached()
    }

    fn unnoted_duplicates(&self) -> Option<&'static str> {
        let bound = "duplicates";
        (!self.system.is_ordered() && self.system.is_unnoted(bound)).then_some(bound)
    }

    fn shows(&self, property: usize, evidence: &Evidence<'_>) -> bool {
        let (protocol, property) =
            (self.system.protocol(), &self.system.described_properties()[property]);
        let state = |local| Self::running(local).map(|running| &running.state);
        let ask = || {
            Some(match (&property.condition, evidence) {
                (Condition::Actor(asks), Evidence::Local(slot, local)) => {
                    asks(protocol, (*slot).into(), state(local)?)
                }
                (Condition::Pair(asks), Evidence::Pair((one, first), (two, second))) => {
                    asks(protocol, ((*one).into(), state(first)?), ((*two).into(), state(second)?))
                }
                (Condition::Aux(asks), Evidence::History(history)) => asks(protocol, history.get()),
                (Condition::ActorAndAux(asks), Evidence::LocalAndHistory(slot, local, history)) => {
                    asks(protocol, (*slot).into(), state(local)?, history.get())
                }
                (_, Evidence::State(state)) => property.is_satisfied(protocol, opened(state)),
                _ => return None,
            })
        };
        ask() == Some(property.kind == Kind::Sometimes)
    }

    // Each hash includes the kind of the component, so that components of different kinds have different
    // hashes.
    fn renamed(&self, piece: &Piece<'_>, by: &[usize]) -> Fingerprint {
        match piece {
            Piece::Local(slot, local) => {
                fingerprint(&("renamed local", by[*slot], renamed(Self::local(local), by)))
            }
            Piece::Envelope(envelope) => {
                fingerprint(&("renamed envelope", renamed(Self::envelope(envelope), by)))
            }
            Piece::History(history) => {
                fingerprint(&("renamed history", renamed(history.get::<P::Aux>(), by)))
            }
            Piece::Counters(counters) => {
                fingerprint(&("renamed spent", renamed(counters.get::<Spent>(), by)))
            }
        }
    }

    fn action(&self, slot: usize, local: Option<&Part>, event: Numbered<&Part>) -> Option<Part> {
        let event = match event {
            Numbered::Deliver(envelope) => Event::Deliver(Self::envelope(envelope).clone()),
            Numbered::Duplicate(envelope) => Event::Duplicate(Self::envelope(envelope).clone()),
            Numbered::Drop(envelope) => Event::Drop(Self::envelope(envelope).clone()),
            Numbered::Own(input) => self.event(slot, local?, input)?,
            Numbered::Round(input, peers) => {
                let trigger = Box::new(self.event(slot, local?, input)?);
                let is_peer = |actor: &usize| peers >> actor & 1 != 0;
                let peers = (0..self.system.actors()).filter(is_peer).map(Id::from).collect();
                Event::Round { trigger, peers }
            }
        };
        Some(Part::new(event))
    }

    fn next(&self, state: &Opaque, action: &Part) -> Option<Opaque> {
        let action = action.get::<Event<P::Actor>>().clone();
        let next = self.system.next_state(opened::<SystemState<P>>(state), action)?;
        Some(Box::new(next))
    }
}
