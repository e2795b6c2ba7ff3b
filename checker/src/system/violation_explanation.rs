//! Explains in a sentence why a state violates an `always` property, or satisfies a `sometimes` property. The
//! sentence names the responsible actors, each with the step by which it contributed. The last state alone
//! does not show these steps: a step may have happened long before, at an actor that has crashed since.

use base::sort::SharedSort;
use stateright::actor::{Actor, Id};

use super::property::{Condition, Kind, Property};
use super::{Protocol, SystemState};

type StateOf<P> = <<P as Protocol>::Actor as Actor>::State;

/// A running actor with its state.
type Member<'a, P> = (Id, &'a StateOf<P>);

/// An actor that the sentence of a [`Witness`] names, with a statement about the actor.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Place {
    /// The actor; `None` if the statement was true before any event, so that no actor caused it.
    pub actor: Option<Id>,
    /// Index of the first state in which the statement is true: 0 is the initial state, 1 the state
    /// after the first step.
    pub state: usize,
    /// The statement in a few words.
    pub what: String,
}

/// A part of the sentence of a [`Witness`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Piece {
    /// Plain text, including the spaces around it.
    Text(String),
    /// An actor, which is shown by its name, and the step that made the statement about the actor true.
    Place(Place),
}

/// A sentence that says which actors violate an `always` property, or satisfy a `sometimes` property.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Witness {
    /// Parts of the sentence, in order. The sentence has no full stop.
    pub pieces: Vec<Piece>,
}

impl Witness {
    /// Starts a sentence with an actor.
    pub fn of(place: Place) -> Witness {
        Witness::default().and(place)
    }

    /// Starts a sentence with several actors, in the order of their steps: "A, B and C".
    pub fn all(places: impl IntoIterator<Item = Place>) -> Witness {
        Witness::default().and_all(places)
    }

    /// Builds a sentence that says one thing about each of two groups of actors, in the order of their steps:
    /// "A did this, and B and C did that". Each party consists of the actors and the text that follows their
    /// names.
    pub fn each(mut parties: [(Vec<Place>, String); 2]) -> Witness {
        parties.sort_cold_by_key(|(places, _)| places.iter().map(|place| place.state).min());
        let [(one, of_one), (other, of_other)] = parties;
        let first = Witness::all(one).say(format!(" {of_one}, and "));
        first.and_all(other).say(format!(" {of_other}"))
    }

    /// Appends text. The caller adds the spaces between text and names.
    pub fn say(mut self, text: impl Into<String>) -> Witness {
        self.pieces.push(Piece::Text(text.into()));
        self
    }

    /// Appends an actor.
    pub fn and(mut self, place: Place) -> Witness {
        self.pieces.push(Piece::Place(place));
        self
    }

    /// Appends several actors, in the order of their steps.
    pub fn and_all(mut self, places: impl IntoIterator<Item = Place>) -> Witness {
        let mut places: Vec<_> = places.into_iter().collect();
        places.sort_cold_by_key(|place| place.state);
        let last = places.len().saturating_sub(1);
        for (index, place) in places.into_iter().enumerate() {
            match index {
                0 => {}
                _ if index == last => self = self.say(" and "),
                _ => self = self.say(", "),
            }
            self = self.and(place);
        }
        self
    }
}

/// A path to a state that violates an `always` property or satisfies a `sometimes` property. The
/// methods find the actors and steps responsible.
pub struct Course<'a, P: Protocol> {
    /// The protocol with its bounds.
    pub protocol: &'a P,
    states: Vec<&'a SystemState<P>>,
    /// Actors that made the steps, in the order of the steps.
    actors: Vec<Id>,
}

impl<'a, P: Protocol> Course<'a, P> {
    /// Creates a course from the first state of a path and its steps. Each step consists of the
    /// actor that made it, and the state after it.
    pub fn new(
        protocol: &'a P,
        initial: &'a SystemState<P>,
        steps: impl Iterator<Item = (Id, &'a SystemState<P>)>,
    ) -> Course<'a, P> {
        let (actors, after): (Vec<_>, Vec<_>) = steps.unzip();
        let states = std::iter::once(initial).chain(after).collect();
        Course { protocol, states, actors }
    }

    /// Returns the last state of the path, in which the property is violated or satisfied.
    pub fn last(&self) -> &'a SystemState<P> {
        self.states[self.states.len() - 1]
    }

    /// Returns the auxiliary history of the last state.
    pub fn aux(&self) -> &'a P::Aux {
        &self.last().aux
    }

    /// Finds a running actor whose local state in the last state satisfies `is_so`.
    pub fn who(&self, is_so: impl Fn(Id, &StateOf<P>) -> bool) -> Option<Member<'a, P>> {
        self.last().running().find(|(id, state)| is_so(*id, state))
    }

    /// Finds two running actors whose local states in the last state satisfy `is_so`. The actor
    /// with the smaller index comes first.
    pub fn pair(
        &self,
        is_so: impl Fn(Member<'_, P>, Member<'_, P>) -> bool,
    ) -> Option<[Member<'a, P>; 2]> {
        let running = || self.last().running();
        running().find_map(|one| {
            let mut others = running().filter(|(id, _)| *id > one.0);
            others.find(|other| is_so(one, *other)).map(|other| [one, other])
        })
    }

    /// Finds the last unbroken sequence of states that satisfy `is_so`, and returns the index of
    /// its first state; `None` if no state satisfies `is_so`.
    fn beginning(&self, is_so: impl Fn(&SystemState<P>) -> bool) -> Option<usize> {
        let last = self.states.iter().rposition(|state| is_so(state))?;
        let before = self.states[..last].iter().rposition(|state| !is_so(state));
        Some(before.map_or(0, |state| state + 1))
    }

    /// Finds the step that made `is_so` true for the local state of `actor`; if there are several, the last
    /// one. Returns `None` if `is_so` was never true. `what` says in words what `is_so` means.
    pub fn is(
        &self,
        actor: Id,
        what: impl Into<String>,
        is_so: impl Fn(&StateOf<P>) -> bool,
    ) -> Option<Place> {
        let state = self.beginning(|state| state.state_of(actor).is_some_and(&is_so))?;
        Some(Place { actor: Some(actor), state, what: what.into() })
    }

    /// Finds the step that made `is_so` true for the whole state; if there are several, the last
    /// one. The result names `actor` as responsible. `what` says in words what `is_so` means.
    pub fn since(
        &self,
        actor: Id,
        what: impl Into<String>,
        is_so: impl Fn(&SystemState<P>) -> bool,
    ) -> Place {
        Place { actor: Some(actor), ..self.made(what, is_so) }
    }

    /// Finds the step that made `is_so` true for the whole state; if there are several, the last
    /// one. The result names the actor that made this step. `what` says in words what `is_so`
    /// means. If `is_so` was never true, the result is the last step of the path.
    pub fn made(&self, what: impl Into<String>, is_so: impl Fn(&SystemState<P>) -> bool) -> Place {
        let state = self.beginning(is_so).unwrap_or(self.actors.len());
        let actor = state.checked_sub(1).map(|step| self.actors[step]);
        Place { actor, state, what: what.into() }
    }

    /// Finds the first state in which the local state of some actor satisfies `is_so`, and returns
    /// this actor. `what` says in words what `is_so` means.
    pub fn first(
        &self,
        what: impl Into<String>,
        is_so: impl Fn(Id, &StateOf<P>) -> bool,
    ) -> Option<Place> {
        let who = |state: &SystemState<P>| {
            state.running().find(|(id, local)| is_so(*id, local)).map(|(id, _)| id)
        };
        let mut states = self.states.iter().enumerate();
        let (state, actor) = states.find_map(|(index, state)| Some((index, who(state)?)))?;
        Some(Place { actor: Some(actor), state, what: what.into() })
    }

    /// Finds the last step in which `is_so(before, after)` is true for the local states of an
    /// actor. Returns the actor and its two local states. `what` says in words what the step did.
    pub fn change(
        &self,
        what: impl Into<String>,
        is_so: impl Fn(&StateOf<P>, &StateOf<P>) -> bool,
    ) -> Option<(Place, &'a StateOf<P>, &'a StateOf<P>)> {
        let (state, id, old, new) = (1..self.states.len()).rev().find_map(|index| {
            let (before, after) = (self.states[index - 1], self.states[index]);
            after.running().find_map(|(id, new)| {
                let old = before.state_of(id)?;
                is_so(old, new).then_some((index, id, old, new))
            })
        })?;
        Some((Place { actor: Some(id), state, what: what.into() }, old, new))
    }
}

impl<P: Protocol> Property<P> {
    /// Returns a sentence that says which actors are responsible if the last state of a path
    /// violates or satisfies this property. If the protocol has no sentence of its own, it is
    /// derived from the condition.
    pub fn witness(&self, course: &Course<'_, P>) -> Witness {
        let own = course.protocol.witness(self.name, course);
        own.unwrap_or_else(|| self.witness_of_condition(course))
    }

    fn witness_of_condition(&self, course: &Course<'_, P>) -> Witness {
        let places = self.places(course);
        let verb = match (self.kind, places.len()) {
            (Kind::Always, 2..) => "contradict",
            (Kind::Always, _) => "contradicts",
            (Kind::Sometimes, 2..) => "show",
            (Kind::Sometimes, _) => "shows",
        };
        Witness::all(places).say(format!(" {verb} `{}`", self.name))
    }

    /// Finds the actors whose states violate or satisfy the property. If the condition does not
    /// concern single actors, the result is the actor whose step decided the property.
    fn places(&self, course: &Course<'_, P>) -> Vec<Place> {
        let (protocol, last) = (course.protocol, course.last());
        let shown = self.kind == Kind::Sometimes;
        let what = if shown { self.name } else { "contradicts it" };
        let of_one = |is_so: &dyn Fn(Id, &SystemState<P>) -> bool| -> Vec<Place> {
            let who = last.running().map(|(id, _)| id).filter(|id| is_so(*id, last));
            // Names one example of a `sometimes` property, but all actors that violate an `always`
            // property.
            let who = who.take(if shown { 1 } else { usize::MAX });
            who.map(|id| course.since(id, what, |state| is_so(id, state))).collect()
        };
        match self.condition {
            Condition::Actor(condition) => of_one(&|id, state| {
                state.state_of(id).is_some_and(|own| condition(protocol, id, own) == shown)
            }),
            Condition::ActorAndAux(condition) => of_one(&|id, state| {
                let own = state.state_of(id);
                own.is_some_and(|own| condition(protocol, id, own, &state.aux) == shown)
            }),
            Condition::Pair(condition) => {
                let both = course.pair(|one, other| condition(protocol, one, other) == shown);
                let both = both.into_iter().flatten();
                both.filter_map(|(id, now)| course.is(id, what, |state| state == now)).collect()
            }
            Condition::Aux(_) | Condition::System(_) => {
                vec![course.made(what, |state| self.is_satisfied(protocol, state) == shown)]
            }
        }
    }
}
