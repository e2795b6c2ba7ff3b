//! Fingerprints of the whole states of stateright's actor models.
//!
//! The `Hash` of these states does not say which actor a timer or a random choice belongs to, so different states
//! share a hash. The fingerprint here is a sum of one fingerprint for each part of a state, hashed together with the
//! place of the part. A sum needs no sorting of the unordered parts either, which makes it faster.

use std::hash::Hash;

use stateright::actor::{Actor, ActorModelState, Network};

use crate::fingerprint::{Quick, quick_fingerprint};

/// Size that is added for each part of a state. The containers around the parts write nothing into a hash, but take
/// most of the time when a state is copied.
const WORDS_OF_CONTAINER: usize = 16;

/// Kind of a part of a state. Parts of different kinds have different fingerprints.
#[derive(Hash)]
enum Kind {
    Actor,
    Timer,
    Choice,
    Message,
    LastMessage,
    History,
}

/// Returns the fingerprint of a state.
pub(super) fn actor_fingerprint<A: Actor, H: Hash>(state: &ActorModelState<A, H>) -> Quick {
    let mut sum = quick_fingerprint(&(Kind::History, &state.history));
    for slot in 0..state.actor_states.len() {
        let (memory, storage) = (&*state.actor_states[slot], &state.actor_storages[slot]);
        add(&mut sum, &(Kind::Actor, slot, state.crashed[slot], memory, storage));
        for timer in state.timers_set[slot].iter() {
            add(&mut sum, &(Kind::Timer, slot, timer));
        }
        for choice in state.random_choices[slot].map.iter() {
            add(&mut sum, &(Kind::Choice, slot, choice));
        }
    }
    match &state.network {
        Network::UnorderedDuplicating(envelopes, last) => {
            envelopes.iter().for_each(|envelope| add(&mut sum, &(Kind::Message, envelope)));
            add(&mut sum, &(Kind::LastMessage, last));
        }
        Network::UnorderedNonDuplicating(copies) => {
            copies.iter().for_each(|copies| add(&mut sum, &(Kind::Message, copies)));
        }
        Network::Ordered(links) => add(&mut sum, &(Kind::Message, links)),
    }
    // Asks for no larger sample of whole states if actors use stateright's containers. If two states of an actor share
    // a hash, so do many states of the system, and the usual sample contains some of them.
    Quick { is_doubtful: false, ..sum }
}

fn add(sum: &mut Quick, part: &impl Hash) {
    let part = quick_fingerprint(part);
    sum.print = sum.print.wrapping_add(part.print);
    sum.words += part.words + WORDS_OF_CONTAINER;
}
