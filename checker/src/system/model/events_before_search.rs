//! Scripts: events that have already happened when the search of a scope begins.

use stateright::actor::{Actor, Id};

use super::bounds_reached::BoundsReached;
use super::event_message_observer::Observer;
use super::ignored_parts::SeenInSteps;
use super::{Run, System, SystemError};
use crate::path::Path;
use crate::system::Protocol;
use crate::system::event::Event;
use crate::system::network::Envelope;
use crate::system::state::SystemState;

/// A line of a script, which lists the events before a search begins. The line identifies an event by its kind, the
/// indices of its actors, and the beginning of the `Debug` form of its message, timer or value. Messages that a
/// script loses do not count against the bound on losses; all other events of a script count against their bounds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cue {
    /// A timer of the actor fires: the one whose `Debug` form begins with this text.
    Timeout(usize, &'static str),
    /// A message arrives: the only one in flight from the first actor to the second whose `Debug` form begins
    /// with this text.
    Deliver(usize, usize, &'static str),
    /// A message is lost; sender, receiver and text are those of [`Cue::Deliver`].
    Lose(usize, usize, &'static str),
    /// The next command of the clients reaches the actor.
    Client(usize),
    /// The actor's open random choice with this key takes the value whose `Debug` form begins with
    /// the last text.
    Choose(usize, &'static str, &'static str),
    /// The actor crashes.
    Crash(usize),
    /// The actor starts again.
    Restart(usize),
    /// The event of the cue happens, and all messages that follow from it are delivered at once between its actor
    /// and these peers; see [`Event::Round`].
    Round(Box<Cue>, Vec<usize>),
}

impl Cue {
    /// Creates a line in which the event of this cue happens, and all messages that follow from it are delivered at
    /// once between its actor and `peers`.
    pub fn with(self, peers: &[usize]) -> Cue {
        Cue::Round(Box::new(self), peers.to_vec())
    }
}

impl<P: Protocol> System<P> {
    /// Makes a search of the system begin after a script, and not with the start of the actors. State counts
    /// and path lengths do not include the script.
    ///
    /// # Errors
    /// An event of the script is not possible in the state after the events before it.
    pub fn behind(mut self, script: &[Cue]) -> Result<System<P>, SystemError> {
        if !script.is_empty() {
            self.prefix = None;
            let mut observer = Observer::present();
            self.prefix = Some(play(&self, self.start(), script, &mut observer)?);
            self.dropped_in_script = observer.obsolete;
            self.reached = BoundsReached::default();
            self.seen = SeenInSteps::default();
        }
        Ok(self)
    }
}

/// Executes a script from the initial state, and returns the run.
pub(crate) fn play<P: Protocol>(
    system: &System<P>,
    initial: SystemState<P>,
    script: &[Cue],
    observer: &mut Observer<P>,
) -> Result<Run<P>, SystemError> {
    let mut played = Path { initial, steps: Vec::new() };
    for (index, cue) in script.iter().enumerate() {
        let failed = |reason: &str| SystemError::Script {
            line: index + 1,
            cue: format!("{cue:?}"),
            reason: reason.to_owned(),
        };
        let state = played.last();
        let event = event_of(&system.as_if_bounded(state), cue).map_err(failed)?;
        let next = system.execute_scripted(state, &event, observer);
        let next = next.ok_or_else(|| failed("the event has no effect, or it exceeds a bound"))?;
        played.steps.push((event, next));
    }
    Ok(played)
}

fn event_of<P: Protocol>(
    state: &SystemState<P>,
    cue: &Cue,
) -> Result<Event<P::Actor>, &'static str> {
    let id = |actor: usize| Id::from(actor);
    // Rejects actors that do not exist, because the script may be written for a scope with more actors.
    let there = |actor: usize| {
        if actor < state.locals.len() {
            Ok(id(actor))
        } else {
            Err("it names an actor that the scope does not have")
        }
    };
    Ok(match cue {
        Cue::Timeout(actor, name) => {
            let running = state.locals.get(*actor).and_then(|local| local.running.as_ref());
            let timers = running.map_or(&[][..], |running| &running.timers);
            let timer = timers.iter().find(|timer| format!("{timer:?}").starts_with(name));
            let timer = timer.ok_or("the actor has not set this timer")?.clone();
            Event::Timeout { actor: id(*actor), timer }
        }
        Cue::Deliver(from, to, message) => Event::Deliver(find(state, *from, *to, message)?),
        Cue::Lose(from, to, message) => Event::Drop(find(state, *from, *to, message)?),
        Cue::Choose(actor, key, name) => {
            let running = state.locals.get(*actor).and_then(|local| local.running.as_ref());
            let choices = running.map_or(&[][..], |running| &running.choices);
            let open = choices
                .iter()
                .find(|(open, _)| open == key)
                .ok_or("the actor has no open random choice with this key")?;
            let value = open.1.iter().find(|value| format!("{value:?}").starts_with(name));
            let value = value.ok_or("the random choice does not offer this value")?.clone();
            Event::Random { actor: id(*actor), key: (*key).to_owned(), value }
        }
        Cue::Client(actor) => {
            Event::Client { actor: there(*actor)?, number: state.spent.commands + 1 }
        }
        Cue::Crash(actor) => Event::Crash(there(*actor)?),
        Cue::Restart(actor) => Event::Restart(there(*actor)?),
        Cue::Round(trigger, peers) => {
            let trigger = Box::new(event_of(state, trigger)?);
            Event::Round {
                trigger,
                peers: peers.iter().map(|&peer| there(peer)).collect::<Result<_, _>>()?,
            }
        }
    })
}

fn find<P: Protocol>(
    state: &SystemState<P>,
    from: usize,
    to: usize,
    message: &str,
) -> Result<Envelope<<P::Actor as Actor>::Msg>, &'static str> {
    let mut matching = state.network.deliverable().into_iter().filter(|envelope| {
        (usize::from(envelope.from), usize::from(envelope.to)) == (from, to)
            && format!("{:?}", envelope.message).starts_with(message)
    });
    let found = matching
        .next()
        .ok_or("no message that can arrive now has this sender, receiver and text")?;
    if matching.next().is_some() {
        return Err("several messages in flight have this sender, receiver and text");
    }
    Ok(found)
}
