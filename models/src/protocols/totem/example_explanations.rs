//! Explains an example of a `sometimes` property of Totem in one sentence, which names the processors that reach the
//! property, and the steps in which they act.

use checker::system::{Course, Witness};

use super::Group;
use super::labels::{letter, names};
use super::properties::{is_renewed, messages_of};
use super::state::{Body, Processor, State};
use crate::protocols::shared::reached;

/// The path that is explained.
type Run<'a> = Course<'a, Group>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    let all = run.last().locals.len();
    match property {
        "a message is sent again" => Some(
            Witness::of(reached(run, property, "repeats its last message")?)
                .say(" repeats its last token or proposal, because nothing has arrived since"),
        ),
        "everybody has delivered everything" => everybody_delivers(run),
        "a message waits for the one before it" => {
            let last = |state: &State| state.ring.packets.keys().last().copied().unwrap_or(0);
            let waits = |state: &State| last(state) > state.ring.aru();
            let (id, state) = run.who(|_, state| waits(state))?;
            let (has, lacks) = (last(state), state.ring.aru() + 1);
            let place = run.is(id, format!("holds back packet {has}"), waits)?;
            Some(Witness::of(place).say(format!(" holds back packet {has}, as it lacks {lacks}")))
        }
        "a message comes over from the old ring" => {
            let old = |state: &State| {
                state.ring.packets.values().find_map(|body| match *body {
                    Body::Old { ring, message, .. } => Some((letter(message.number), ring)),
                    Body::Message(_) => None,
                })
            };
            let (id, state) = run.who(|_, state| old(state).is_some())?;
            let (message, ring) = old(state)?;
            let what = format!("broadcasts {message} again");
            let text = format!(" {what} on the ring {}, from the old ring {ring}", state.ring.id);
            Some(Witness::of(run.is(id, what, |state| old(state).is_some())?).say(text))
        }
        "a new ring is formed" => new_ring(run, |_| true, ""),
        "everybody is on a new ring" => new_ring(run, |members| members == all, ""),
        "a ring goes on without somebody" => {
            let (_, state) =
                run.who(|_, state| is_renewed(state) && state.ring.members.len() + 1 == all)?;
            let left = (0..).map(Processor).find(|one| !state.ring.members.contains(*one))?;
            new_ring(run, |members| members + 1 == all, &format!(", without {left}"))
        }
        "somebody who was down joins again" => {
            let crashed = names(run.aux().crashed).join(" and ");
            new_ring(run, |members| members == all, &format!(", after a crash of {crashed}"))
        }
        _ => None,
    }
}

fn everybody_delivers(run: &Run<'_>) -> Option<Witness> {
    let (_, first) = run.last().running().next()?;
    let messages: Vec<_> = messages_of(first).map(|(.., one)| letter(one).to_string()).collect();
    let what = format!("delivered {}", messages.join(" and "));
    let has_all = |state: &State| messages_of(state).count() == messages.len();
    let places = run.last().running().filter_map(|(id, _)| run.is(id, &what, has_all));
    Some(Witness::all(places).say(format!(" {what}")))
}

/// Names a processor that works on a new ring with a number of members that `fits`, and adds `remark`.
fn new_ring(run: &Run<'_>, fits: impl Fn(usize) -> bool, remark: &str) -> Option<Witness> {
    let is_so = |state: &State| is_renewed(state) && fits(state.ring.members.len());
    let (id, state) = run.who(|_, state| is_so(state))?;
    let what = format!("works on the new ring {}", state.ring.id);
    let text = format!(" {what} of {}{remark}", names(state.ring.members).join(" "));
    Some(Witness::of(run.is(id, what, is_so)?).say(text))
}
