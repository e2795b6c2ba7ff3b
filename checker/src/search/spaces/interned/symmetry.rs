//! Treats states as equal that differ only in the names of interchangeable actors.
//!
//! Each component of a state (such as a message) has one hash for each renaming of the actors. For one renaming,
//! the sum of the hashes of a state's components is the hash of the renamed state. The key of a state is the least
//! of these sums over all renamings. Therefore all renamings of a state have the same key. The search keeps the
//! row that it has found first, with its real names, so every path is a path of the real system. Components
//! themselves are never renamed, see `system/renaming/`.
//!
//! A row represents all distinct states that result from renaming its actors. Their number follows from the
//! sums: each distinct sum occurs equally often, namely once for each renaming that leaves the state
//! unchanged. The number of distinct states is therefore the number of renamings, divided by the number of
//! times that the least sum occurs. The search uses only renamings that leave the initial states unchanged.
//! Then all states that a row represents are reachable, and the counts of states are those of a search
//! without symmetry.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

use rustc_hash::FxHashMap;

use super::machines::actor_system_interface::{Discipline, Machine, Number, Parts, Piece, Shape};
use super::property_bitsets::Set;
use crate::fingerprint::{Fingerprint, fingerprint};
use crate::system::renaming::{MOST_INTERCHANGEABLE, renamings};

/// Renamings of interchangeable actors, and data to verify that these actors really are interchangeable. Shared by all
/// threads.
pub(crate) struct Symmetry {
    /// All renamings. Each lists the new index of every actor. The first one changes nothing.
    pub(super) renamings: Vec<Vec<usize>>,
    /// The [`products`] of the renamings.
    pub(super) products: Vec<u16>,
    /// Maps the hash of each component's serialized form to the component (a part of a state, such as a message), to
    /// detect two different components with the same serialized form.
    written: Mutex<FxHashMap<Fingerprint, (Kind, Number)>>,
    /// For each group of components (parts of states) that differ only in the names of actors, identified by a common
    /// hash: the properties that these components show (an `always` violated, a `sometimes` satisfied). Detects
    /// properties that treat interchangeable actors differently.
    shown: Mutex<FxHashMap<Fingerprint, Set>>,
}

/// A few renamings of which all others are composed.
pub(super) struct Generators {
    pub(super) renamings: Vec<usize>,
    /// For each renaming, the indices of the generators that it consists of.
    pub(super) words: Vec<Vec<usize>>,
}

impl Symmetry {
    /// Finds the renamings of interchangeable actors that leave the initial states unchanged. Returns `None`
    /// if there are none, if there are too many such actors, or if the scope has rounds (events that include
    /// all messages that follow from an input).
    pub(super) fn of(machine: &dyn Machine, shape: &Shape) -> Option<Symmetry> {
        let (actors, slots) = (&shape.interchangeable, shape.slots);
        let is_actor = |actor: &usize| *actor < slots;
        let distinct: BTreeSet<usize> = actors.iter().copied().filter(is_actor).collect();
        assert!(
            distinct.len() == actors.len(),
            "`interchangeable` must return indices of different actors, but returned {actors:?}"
        );
        // In a round (an input and all messages that follow from it), messages are delivered in the order of
        // sending. This order depends on the indices of the actors, and a renaming would change it.
        if shape.rounds || !(2..=MOST_INTERCHANGEABLE).contains(&actors.len()) {
            return None;
        }
        let initial: Vec<_> =
            machine.initial().iter().map(|state| machine.take_apart(state)).collect();
        let is_queue = shape.discipline == Discipline::Queue;
        let mut renamings = renamings(actors, slots);
        renamings.retain(|by| initial.iter().all(|parts| is_same(machine, parts, is_queue, by)));
        (renamings.len() > 1).then(|| Symmetry {
            products: products(&renamings),
            renamings,
            written: Mutex::default(),
            shown: Mutex::default(),
        })
    }

    /// Number of renamings, including the one that changes nothing.
    pub(super) fn order(&self) -> usize {
        self.renamings.len()
    }

    /// Returns the renaming that undoes this one.
    pub(super) fn inverse(&self, renaming: usize) -> usize {
        let row = &self.products[renaming * self.order()..];
        row.iter().position(|both| *both == 0).expect("the renamings are a group")
    }

    /// Chooses generators, each time the one with which most renamings can be composed.
    pub(super) fn generators(&self) -> Generators {
        let mut renamings = Vec::new();
        while self.composed_of(&renamings).len() + 1 < self.order() {
            let gain = |one: &usize| self.composed_of(&[&renamings[..], &[*one]].concat()).len();
            renamings.extend((1..self.order()).max_by_key(gain));
        }
        let mut words = vec![Vec::new(); self.order()];
        for (both, first, generator) in self.composed_of(&renamings) {
            words[both] = [&words[first][..], &[generator]].concat();
        }
        Generators { renamings, words }
    }

    /// Returns the renamings other than 0 that generators yield, each as the product of an earlier one and a generator.
    fn composed_of(&self, generators: &[usize]) -> Vec<(usize, usize, usize)> {
        let mut is_found = vec![false; self.order()];
        let mut found = vec![(0, 0, 0)];
        let mut done = 0;
        while let Some(&(first, ..)) = found.get(done) {
            done += 1;
            for (index, second) in generators.iter().enumerate() {
                let both = usize::from(self.products[first * self.order() + second]);
                if both != 0 && !std::mem::replace(&mut is_found[both], true) {
                    found.push((both, first, index));
                }
            }
        }
        found.split_off(1)
    }

    /// Panics if another component (a part of a state, such as a message) has the same serialized form, because a
    /// search with symmetry could not tell the two apart. `hash` is the hash of that form.
    pub(super) fn compare_written(&self, kind: Kind, number: Number, hash: Fingerprint) {
        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        let known = *written.entry(hash).or_insert((kind, number));
        assert!(
            known == (kind, number),
            "two different local states, messages or histories serialize alike, so that a search with \
             symmetry cannot tell them apart: `Serialize` must write every field that `PartialEq` compares"
        );
    }

    /// Returns the properties that treat interchangeable actors differently: their result for some components of a
    /// state is not the one that they had for the same components with renamed actors. `shown` has the properties that
    /// the components violate (an `always`) or satisfy (a `sometimes`), and `canonical` is a hash that all renamed
    /// forms share.
    pub(super) fn contradicted(&self, canonical: Fingerprint, shown: Set) -> Set {
        let mut known = self.shown.lock().unwrap_or_else(PoisonError::into_inner);
        *known.entry(canonical).or_insert(shown) ^ shown
    }
}

/// Returns, for each renaming and each second one, the index of the renaming that does both in this order.
pub(super) fn products(renamings: &[Vec<usize>]) -> Vec<u16> {
    let indices: FxHashMap<&[usize], u16> = renamings.iter().map(|by| &**by).zip(0..).collect();
    let (mut products, mut both) = (Vec::new(), Vec::new());
    for first in renamings {
        for second in renamings {
            both.clear();
            both.extend(first.iter().map(|actor| second[*actor]));
            products.push(indices[&*both]);
        }
    }
    products
}

/// Whether the renaming `by`, which has the new index of each actor, leaves a state unchanged.
fn is_same(machine: &dyn Machine, parts: &Parts, is_queue: bool, by: &[usize]) -> bool {
    let sum = |by: &[usize]| {
        let locals = parts.locals.iter().enumerate();
        let locals = locals.map(|(slot, local)| Piece::Local(slot, local));
        let others = [Piece::History(&parts.history), Piece::Counters(&parts.counters)];
        let hashes = locals.chain(others).map(|piece| machine.renamed(&piece, by));
        let links = parts.envelopes.iter().map(|envelope| machine.ends(envelope));
        let places = places(links, is_queue);
        let envelopes = parts.envelopes.iter().zip(places).map(|(envelope, place)| {
            at_place(machine.renamed(&Piece::Envelope(envelope), by), place)
        });
        hashes.chain(envelopes).fold(0, Fingerprint::wrapping_add)
    };
    sum(by) == sum(&Vec::from_iter(0..by.len()))
}

/// Returns the position of each message in its queue. `links` has the sender and the receiver of each message;
/// messages with the same link must be neighbours. On unordered networks all positions are 0.
pub(super) fn places(
    links: impl Iterator<Item = (usize, usize)>,
    is_queue: bool,
) -> impl Iterator<Item = usize> {
    let (mut before, mut place) = (None, 0);
    links.map(move |link| {
        place = if is_queue && before.replace(link) == Some(link) { place + 1 } else { 0 };
        place
    })
}

/// Combines the hash of a message with the position of the message in its queue, so that the order of a queue
/// affects the hash of a state.
pub(super) fn at_place(message: Fingerprint, place: usize) -> Fingerprint {
    if place == 0 { message } else { fingerprint(&(message, place)) }
}

/// Kind of component (a part of a state) that a number refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Local,
    History,
    Counters,
    Envelope,
    /// Node of the actor with this index: its local state with the messages in flight to it.
    Node(usize),
}

impl Kind {
    #[inline]
    pub(super) fn index(self) -> usize {
        match self {
            Kind::Local => 0,
            Kind::History => 1,
            Kind::Counters => 2,
            Kind::Envelope => 3,
            Kind::Node(slot) => 4 + slot,
        }
    }
}
