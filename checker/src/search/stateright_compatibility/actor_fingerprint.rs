//! Fingerprints of the whole states of stateright's actor models.
//!
//! The `Hash` of these states does not say which actor a timer or a random choice belongs to, so different states
//! share a hash. The fingerprint here is a sum of one fingerprint for each part of a state, hashed together with the
//! place of the part. A sum needs no sorting of the unordered parts either, which makes it faster.
//!
//! The `Hash` of an actor's state can be incomplete, too. Comparing these states costs far less than comparing whole
//! states, so many more of them are compared.

use std::hash::Hash;
use std::sync::Arc;

use stateright::actor::{Actor, ActorModelState, Network};

use crate::fingerprint::{Quick, quick_fingerprint};
use crate::search::visited::collision_detection::CollisionSamples;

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

/// Returns the fingerprint of a state. `samples` has states of single actors, with which new ones are compared.
pub(crate) fn actor_fingerprint<A: Actor, H: Hash>(
    state: &ActorModelState<A, H>,
    samples: &CollisionSamples<Arc<A::State>>,
) -> Quick {
    let mut sum = quick_fingerprint(&(Kind::History, &state.history));
    for slot in 0..state.actor_states.len() {
        let (memory, storage) = (&state.actor_states[slot], &state.actor_storages[slot]);
        let part = add(&mut sum, &(Kind::Actor, slot, state.crashed[slot], memory, storage));
        // Compares only the state that a handler has just returned, which no other state of the system shares yet.
        // Counts it as small, because the sample stores a pointer and no copy.
        if Arc::strong_count(memory) == 1 {
            samples.check(memory, &Quick { words: 0, ..part });
        }
        for timer in state.timers_set[slot].iter() {
            add(&mut sum, &(Kind::Timer, slot, timer));
        }
        for choice in state.random_choices[slot].map.iter() {
            add(&mut sum, &(Kind::Choice, slot, choice));
        }
    }
    match &state.network {
        Network::UnorderedDuplicating(envelopes, last) => {
            envelopes.iter().for_each(|envelope| _ = add(&mut sum, &(Kind::Message, envelope)));
            add(&mut sum, &(Kind::LastMessage, last));
        }
        Network::UnorderedNonDuplicating(copies) => {
            copies.iter().for_each(|copies| _ = add(&mut sum, &(Kind::Message, copies)));
        }
        Network::Ordered(links) => _ = add(&mut sum, &(Kind::Message, links)),
    }
    // Asks for no larger sample of whole states if actors use stateright's containers, because `samples` covers them.
    Quick { is_doubtful: false, is_ambiguous: samples.has_merged(), ..sum }
}

/// Adds the fingerprint of a part to a sum, and returns the fingerprint of the part.
fn add(sum: &mut Quick, part: &impl Hash) -> Quick {
    let part = quick_fingerprint(part);
    sum.print = sum.print.wrapping_add(part.print);
    sum.words += part.words + WORDS_OF_CONTAINER;
    part
}
