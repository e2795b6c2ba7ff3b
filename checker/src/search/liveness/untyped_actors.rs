//! Hides the types of a protocol's actors and goals, so that the judge of liveness is compiled only once.

use std::sync::Arc;

use stateright::actor::{Actor, Id};

use crate::search::common::untyped_values::Part;
use crate::system::model::reaction::{Input, Reaction, react_observed};
use crate::system::{
    Envelope, Goal, Linked, Links, Liveness, Local, Pace, Protocol, Renumbering, System, client_id,
};

/// Result of a handler.
pub(super) struct Effect {
    pub(super) local: Part,
    /// Messages to other actors, in order.
    pub(super) sent: Vec<Part>,
    /// Timers that the handler has set, whether or not they were set before.
    pub(super) restarted: Vec<Part>,
}

/// Name and kind of a liveness property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct GoalInfo {
    /// Name of the property in reports.
    pub name: &'static str,
    /// The property as a sentence.
    pub statement: &'static str,
    /// Whether the property is about a command that is sent after the first goal has settled.
    pub has_command: bool,
    /// See [`Liveness::caveat`].
    pub caveat: Option<&'static str>,
}

/// The actors of a system after its faults have ended. Local states, timers and messages are [`Part`]s. Local states
/// have no storage, because no actor restarts any more.
pub(super) trait Actors {
    fn count(&self) -> usize;
    fn goals(&self) -> Vec<GoalInfo>;
    /// Returns the local state of an actor that is down.
    fn down(&self) -> Part;
    /// Converts a local state of the scope, and restarts the actor if it has crashed.
    fn begin(&self, slot: usize, local: &Part) -> Effect;
    fn receive(&self, slot: usize, local: &Part, envelope: &Part) -> Effect;
    fn fire(&self, slot: usize, local: &Part, timer: &Part) -> Effect;
    /// Returns the timers that are set; `None` if the actor waits for a random choice.
    fn timers(&self, local: &Part) -> Option<Vec<(Part, Pace)>>;
    /// Returns the sender and the receiver of a message, and whether it closes their connection.
    fn ends(&self, envelope: &Part) -> (usize, usize, bool);
    /// Returns the message that tells `to` that its connection to `from` has broken.
    fn closing(&self, from: usize, to: usize) -> Option<Part>;
    /// Returns the command of a goal, as a client's message to an actor.
    fn command(&self, goal: usize, to: usize) -> Option<Part>;
    /// Returns for each timer of an actor whether [`Liveness::expires`] lets it expire.
    fn expire(&self, locals: &[Part], links: Links, timers: &[(usize, Part)]) -> Vec<bool>;
    fn value(&self, goal: usize, locals: &[Part], links: Links) -> Option<u64>;
    fn known_limit(&self, locals: &[Part]) -> Option<&'static str>;
    fn has_leader(&self) -> bool;

    fn log_length(&self, local: &Part) -> Option<usize>;
    /// Returns the leader that all actors follow in a state of the scope.
    fn leader(&self, locals: &[Part]) -> Option<usize>;
    fn renumber(&self, locals: &[Part], renumbering: &mut Renumbering) -> Vec<Part>;
}

/// The actors and goals of a protocol with their types, behind the interface [`Actors`].
pub(super) struct Typed<'s, P: Protocol> {
    system: &'s System<P>,
    liveness: &'s dyn Liveness<P>,
    actors: Vec<P::Actor>,
    goals: Vec<Goal<P>>,
}

type EnvelopeOf<P> = Envelope<<<P as Protocol>::Actor as Actor>::Msg>;

impl<'s, P: Protocol> Typed<'s, P> {
    pub(super) fn new(system: &'s System<P>) -> Option<Self> {
        let liveness = system.protocol().liveness()?;
        let actors = liveness.actors().unwrap_or_else(|| system.protocol().actors());
        Some(Typed { system, liveness, actors, goals: liveness.goals() })
    }

    fn linked<'a>(&'a self, locals: &'a [Part], links: Links) -> Linked<'a, P> {
        let state = |local: &'a Part| Some(&local.get::<Local<P::Actor>>().running.as_ref()?.state);
        Linked::new(self.system.protocol(), locals.iter().map(state).collect(), links)
    }

    /// Runs the handler for an input, if there is one, and completes the local state.
    fn run(&self, slot: usize, local: &Part, input: Option<Input<'_, P::Actor>>) -> Effect {
        let (id, before, mut restarted) =
            (Id::from(slot), local.get::<Local<P::Actor>>(), Vec::new());
        let on_timer =
            |timer: &<P::Actor as Actor>::Timer| restarted.push(Part::new(timer.clone()));
        let reaction =
            input.and_then(|input| react_observed(&self.actors, id, before, &input, on_timer));
        let Reaction { local: Local { mut running, .. }, mut sent } =
            reaction.unwrap_or_else(|| Reaction { local: before.clone(), sent: Vec::new() });
        if let Some(running) = &mut running {
            self.liveness.complete(id, running);
            running.timers.sort_unstable();
            running.timers.dedup();
        }
        sent.retain(|envelope| usize::from(envelope.to) < self.actors.len());
        let local = Part::new(Local::<P::Actor> { running, storage: None });
        Effect { local, sent: sent.into_iter().map(Part::new).collect(), restarted }
    }
}

impl<P: Protocol> Actors for Typed<'_, P> {
    fn count(&self) -> usize {
        self.actors.len()
    }

    fn goals(&self) -> Vec<GoalInfo> {
        let info = |goal: &Goal<P>| GoalInfo {
            name: goal.name,
            statement: goal.statement,
            has_command: goal.command().is_some(),
            caveat: self.liveness.caveat(),
        };
        self.goals.iter().map(info).collect()
    }

    fn down(&self) -> Part {
        Part::new(Local::<P::Actor> { running: None, storage: None })
    }

    fn begin(&self, slot: usize, local: &Part) -> Effect {
        let has_crashed = local.get::<Local<P::Actor>>().running.is_none();
        self.run(slot, local, has_crashed.then_some(Input::Start))
    }

    fn receive(&self, slot: usize, local: &Part, envelope: &Part) -> Effect {
        let Envelope { from, message, .. } = envelope.get::<EnvelopeOf<P>>();
        self.run(slot, local, Some(Input::Message(*from, message)))
    }

    fn fire(&self, slot: usize, local: &Part, timer: &Part) -> Effect {
        self.run(slot, local, Some(Input::Timeout(timer.get())))
    }

    fn timers(&self, local: &Part) -> Option<Vec<(Part, Pace)>> {
        let Some(running) = &local.get::<Local<P::Actor>>().running else {
            return Some(Vec::new());
        };
        let paced = running
            .timers
            .iter()
            .map(|timer| (Part::new(timer.clone()), self.liveness.pace(timer)));
        running.choices.is_empty().then(|| paced.collect())
    }

    fn ends(&self, envelope: &Part) -> (usize, usize, bool) {
        let Envelope { from, to, message } = envelope.get::<EnvelopeOf<P>>();
        let closes = self.system.is_ordered() && self.system.protocol().closes(message);
        ((*from).into(), (*to).into(), closes)
    }

    fn closing(&self, from: usize, to: usize) -> Option<Part> {
        let message = self.system.protocol().close()?;
        Some(Part::new(Envelope { from: from.into(), to: to.into(), message }))
    }

    fn command(&self, goal: usize, to: usize) -> Option<Part> {
        let message = self.goals.get(goal)?.command()?.clone();
        Some(Part::new(Envelope { from: client_id(self.actors.len()), to: to.into(), message }))
    }

    fn expire(&self, locals: &[Part], links: Links, timers: &[(usize, Part)]) -> Vec<bool> {
        let cluster = self.linked(locals, links);
        let expires = |(slot, timer): &(usize, Part)| {
            self.liveness.expires(&cluster, (*slot).into(), timer.get())
        };
        timers.iter().map(expires).collect()
    }

    fn value(&self, goal: usize, locals: &[Part], links: Links) -> Option<u64> {
        self.goals[goal].value(&self.linked(locals, links))
    }

    fn known_limit(&self, locals: &[Part]) -> Option<&'static str> {
        self.liveness.known_limit(&self.linked(locals, Links::full(locals.len())))
    }

    fn log_length(&self, local: &Part) -> Option<usize> {
        self.liveness.log_length(&local.get::<Local<P::Actor>>().running.as_ref()?.state)
    }

    fn has_leader(&self) -> bool {
        self.liveness.leader().is_some()
    }

    fn leader(&self, locals: &[Part]) -> Option<usize> {
        self.liveness.leader()?(&self.linked(locals, Links::full(locals.len()))).map(usize::from)
    }

    fn renumber(&self, locals: &[Part], renumbering: &mut Renumbering) -> Vec<Part> {
        let running = || locals.iter().map(|local| local.get::<Local<P::Actor>>().running.as_ref());
        let mut states: Vec<_> = running().flatten().map(|running| running.state.clone()).collect();
        self.liveness.renumber(&mut states, renumbering);
        let mut states = states.into_iter();
        let renumbered = running().zip(locals).map(|(running, local)| {
            match running.and_then(|running| Some((running, states.next()?))) {
                Some((running, state)) if state != running.state => {
                    let (timers, choices) = (running.timers.clone(), Vec::new());
                    let running = Some(crate::system::Running { state, timers, choices });
                    Part::shared(Arc::new(Local::<P::Actor> { running, storage: None }))
                }
                _ => local.clone(),
            }
        });
        renumbered.collect()
    }
}
