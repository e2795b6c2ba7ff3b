//! Runs the handlers of an actor, as a pure function of the actor, its local state and an input.

use std::borrow::Cow;

use stateright::actor::{Actor, Command, Id, Out};

use crate::system::network::Envelope;
use crate::system::network::clients::receiver;
use crate::system::state::{Local, Running};

/// Input to which a handler of an actor reacts.
pub(crate) enum Input<'a, A: Actor> {
    /// The actor starts, with the content of its storage.
    Start,
    /// A message arrives from the actor with this index.
    Message(Id, &'a A::Msg),
    /// A timer fires.
    Timeout(&'a A::Timer),
    /// A random choice is made: its key and the chosen value.
    Random(&'a str, &'a A::Random),
}

/// Result of a handler: the new local state of the actor, and the messages that it sends.
pub(crate) struct Reaction<A: Actor> {
    pub(crate) local: Local<A>,
    pub(crate) sent: Vec<Envelope<A::Msg>>,
}

/// Runs the handler of the actor `id` for an input. Returns `None` if the local state stays the same and no message is
/// sent.
pub(crate) fn react<A>(
    actors: &[A],
    id: Id,
    local: &Local<A>,
    input: &Input<'_, A>,
) -> Option<Reaction<A>>
where
    A: Actor<Msg: Clone, Timer: Ord, State: Eq, Storage: Eq>,
{
    let reaction = react_observed(actors, id, local, input, |_| {})?;
    let is_idle = reaction.sent.is_empty() && reaction.local == *local;
    (!is_idle).then_some(reaction)
}

/// Runs the handler for an input, and calls `on_timer` for each timer that the handler sets. Returns `None` only if
/// the actor is down or does not exist.
pub(crate) fn react_observed<A>(
    actors: &[A],
    id: Id,
    local: &Local<A>,
    input: &Input<'_, A>,
    mut on_timer: impl FnMut(&A::Timer),
) -> Option<Reaction<A>>
where
    A: Actor<Msg: Clone, Timer: Ord, State: Eq, Storage: Eq>,
{
    let actor = actors.get(usize::from(id))?;
    let mut out = Out::new();
    let mut running = match (input, &local.running) {
        (Input::Start, _) => {
            let state = actor.on_start(id, &local.storage, &mut out);
            Running { state, timers: Vec::new(), choices: Vec::new() }
        }
        (_, None) => return None,
        (input, Some(running)) => {
            let mut state = Cow::Borrowed(&running.state);
            let mut timers = running.timers.clone();
            let mut choices = running.choices.clone();
            match input {
                Input::Start => unreachable!("handled above"),
                Input::Message(from, message) => {
                    actor.on_msg(id, &mut state, *from, (*message).clone(), &mut out);
                }
                Input::Timeout(timer) => {
                    timers.retain(|set| set != *timer);
                    actor.on_timeout(id, &mut state, timer, &mut out);
                }
                Input::Random(key, value) => {
                    choices.retain(|(open, _)| open != key);
                    actor.on_random(id, &mut state, value, &mut out);
                }
            }
            Running { state: state.into_owned(), timers, choices }
        }
    };

    let mut storage = None;
    let mut sent = Vec::new();
    for command in out {
        match command {
            Command::Send(to, message) => {
                sent.push(Envelope { from: id, to: receiver(to, actors.len()), message });
            }
            Command::Save(saved) => storage = Some(saved),
            Command::SetTimer(timer, _) => {
                on_timer(&timer);
                if let Err(index) = running.timers.binary_search(&timer) {
                    running.timers.insert(index, timer);
                }
            }
            Command::CancelTimer(timer) => running.timers.retain(|set| *set != timer),
            Command::ChooseRandom(key, values) => {
                running.choices.retain(|(open, _)| *open != key);
                if !values.is_empty() {
                    let index = running.choices.partition_point(|(open, _)| *open < key);
                    running.choices.insert(index, (key, values));
                }
            }
        }
    }
    let storage = storage.or_else(|| local.storage.clone());
    Some(Reaction { local: Local { running: Some(running), storage }, sent })
}
