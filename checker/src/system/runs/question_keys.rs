//! Identifies questions. A question is a local state of one actor together with an event that happens to this actor.
//! Handlers see nothing else, so equal questions have equal answers. Questions that differ only in the names of
//! interchangeable actors count as one.

use std::sync::{Mutex, PoisonError};

use rustc_hash::FxHashMap;

use crate::fingerprint::{Fingerprint, fingerprint};
use crate::system::Protocol;
use crate::system::event::{Event, Subject};
use crate::system::renaming::{MOST_INTERCHANGEABLE, renamed, renamings};
use crate::system::state::Local;

/// Computes the keys of the questions of one system.
pub struct QuestionKeys {
    /// All renamings of the interchangeable actors; empty if there is nothing to rename.
    renamings: Vec<Vec<usize>>,
    /// For the fingerprint of an actor's index and local state: the least hash that a renaming gives them, and the
    /// indices of the renamings with this hash.
    least: Mutex<FxHashMap<Fingerprint, (Fingerprint, Vec<usize>)>>,
}

impl QuestionKeys {
    /// Prepares the keys for a system with this number of actors, of which some are
    /// [interchangeable](Protocol::interchangeable).
    pub fn new(interchangeable: &[usize], actors: usize) -> QuestionKeys {
        let may_rename = (2..=MOST_INTERCHANGEABLE).contains(&interchangeable.len())
            && interchangeable.iter().all(|actor| *actor < actors);
        let renamings = if may_rename { renamings(interchangeable, actors) } else { Vec::new() };
        QuestionKeys { renamings, least: Mutex::default() }
    }

    /// Returns the key of the question that `event` asks of its actor, whose local state is `local`. A delivery has
    /// the same key whether or not the network keeps a copy.
    pub fn key<P: Protocol>(
        &self,
        local: &Local<P::Actor>,
        event: &Event<P::Actor>,
    ) -> Fingerprint {
        let actor = usize::from(event.actor());
        let exact = fingerprint(&(actor, local));
        if self.renamings.is_empty() {
            return match event.subject() {
                Subject::Message(envelope) => fingerprint(&(exact, "message", envelope)),
                _ => fingerprint(&(exact, "other", event)),
            };
        }
        let subject = |by: &[usize]| match event.subject() {
            Subject::Message(envelope) => ("message", renamed(envelope, by)),
            Subject::Timer(timer) => (event.kind(), renamed(timer, by)),
            Subject::Choice(key, value) => (event.kind(), renamed(&(key, value), by)),
            Subject::Command(number) => (event.kind(), vec![number]),
            Subject::Actor | Subject::Round(..) => (event.kind(), Vec::new()),
        };
        self.least_key(actor, exact, &|by| renamed(local, by), &|by| fingerprint(&subject(by)))
    }

    /// Renames the local state first, and then tries on the event only the renamings that are best for the state.
    /// Usually one or two renamings remain.
    fn least_key(
        &self,
        actor: usize,
        exact: Fingerprint,
        local: &dyn Fn(&[usize]) -> Vec<u8>,
        subject: &dyn Fn(&[usize]) -> Fingerprint,
    ) -> Fingerprint {
        let mut known = self.least.lock().unwrap_or_else(PoisonError::into_inner);
        let (hash, best) = known.entry(exact).or_insert_with(|| {
            let first = self.renamings.iter().map(|by| by[actor]).min();
            let tried =
                self.renamings.iter().enumerate().filter(|(_, by)| Some(by[actor]) == first);
            let hashes: Vec<_> =
                tried.map(|(index, by)| (fingerprint(&(first, local(by))), index)).collect();
            let least = hashes.iter().map(|(hash, _)| *hash).min().unwrap_or_default();
            let best = hashes.iter().filter(|(hash, _)| *hash == least);
            (least, best.map(|(_, index)| *index).collect())
        });
        let keys = best.iter().map(|index| fingerprint(&(*hash, subject(&self.renamings[*index]))));
        keys.min().unwrap_or_default()
    }
}
