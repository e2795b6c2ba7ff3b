//! Decides which timers begin elections, by who sets them and what they do. Their names mean nothing: a follower's
//! `heartbeat` is often the timeout for missing ones.

use std::collections::BTreeSet;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use serde::Serialize;

use super::bounds::{ELECTIONS, HEARTBEATS};
use super::invariants::Invariants;
use crate::adapter::input::Input;
use crate::json::Json;
use crate::servers::node::Node;
use crate::servers::{NoOutcome, Servers};
use crate::threads::lock;

/// A kind of timer, and the bound against which it has counted.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[non_exhaustive]
pub struct CountedTimer {
    /// `elections` or `heartbeats`.
    pub bound: &'static str,
    /// The timer, without its fields.
    pub name: String,
}

/// What is known about the servers' timers, which decides the bound that each counts against.
pub(crate) struct Timers {
    /// Whether the roles of the servers include a leader. Many protocols have roles, but no leader.
    pub(crate) has_leaders: bool,
    /// Whether a new server leads.
    has_first_leader: bool,
    /// The kinds by which new servers stand for election.
    standing: Vec<String>,
    seen: Mutex<BTreeSet<CountedTimer>>,
    fired: Mutex<BTreeSet<String>>,
    first_term: Option<u64>,
    has_seen_leader: AtomicBool,
    has_seen_new_term: AtomicBool,
    has_disconnected: AtomicBool,
}

impl Timers {
    /// `new` has the state of each server after `start`.
    pub(crate) fn of(
        servers: &Servers,
        new: &[Node],
        invariants: &Invariants,
    ) -> Result<Timers, NoOutcome> {
        let followers: Vec<_> = new.iter().filter(|node| !node.shown.is_leading()).collect();
        let setters = |timer: &Json| {
            followers
                .iter()
                .filter(|node| node.timers.iter().any(|one| one.kind() == timer.kind()))
                .count()
        };
        // A timer that few new servers set is that of a first leader which shows no role.
        let mut common: Vec<_> = followers
            .iter()
            .flat_map(|node| node.timers.iter().map(|timer| (node.server, timer)))
            .collect();
        common.retain(|(_, timer)| 2 * setters(timer) >= followers.len());
        common.sort_by_key(|(_, timer)| timer.kind());
        common.dedup_by_key(|(_, timer)| timer.kind());
        if common.len() > 1 {
            common = most_effective(&servers.live(), common, invariants)?;
        }
        let timers = Timers {
            has_leaders: new.iter().any(|node| node.shown.implies_leader()),
            has_first_leader: followers.len() < new.len(),
            standing: common.iter().map(|(_, timer)| timer.kind().to_owned()).collect(),
            seen: Mutex::default(),
            fired: Mutex::default(),
            first_term: new[0].shown.term,
            has_seen_leader: AtomicBool::new(false),
            has_seen_new_term: AtomicBool::new(false),
            has_disconnected: AtomicBool::new(false),
        };
        new.iter().for_each(|node| timers.note(node));
        Ok(timers)
    }

    pub(crate) fn is_election(&self, node: &Node, timer: &Json) -> bool {
        let stands = |timer: &Json| self.standing.iter().any(|kind| kind == timer.kind());
        match node.timers.iter().any(|other| stands(other) != stands(timer)) {
            true => stands(timer),
            false => !node.shown.is_leading() && (self.has_leaders || stands(timer)),
        }
    }

    /// Whether a leader was elected, and no server has ever left the first term, so that no other may follow.
    pub(crate) fn elects_only_once(&self) -> bool {
        let has_elected = self.has_seen_leader.load(Relaxed) && !self.has_first_leader;
        has_elected && self.first_term.is_some() && !self.has_seen_new_term.load(Relaxed)
    }

    pub(crate) fn note(&self, node: &Node) {
        self.has_seen_leader.fetch_or(node.shown.is_leading(), Relaxed);
        self.has_seen_new_term.fetch_or(node.shown.term != self.first_term, Relaxed);
        lock(&self.seen).extend(node.timers.iter().map(|timer| CountedTimer {
            bound: if self.is_election(node, timer) { ELECTIONS } else { HEARTBEATS },
            name: timer.kind().to_owned(),
        }));
    }

    pub(crate) fn note_timeout(&self, timer: &Json) {
        lock(&self.fired).insert(timer.kind().to_owned());
    }

    pub(crate) fn note_disconnect(&self) {
        self.has_disconnected.store(true, Relaxed);
    }

    pub(crate) fn has_disconnected(&self) -> bool {
        self.has_disconnected.load(Relaxed)
    }

    pub(crate) fn never_fired(&self) -> Vec<String> {
        let seen = BTreeSet::from_iter(self.seen().into_iter().map(|timer| timer.name));
        seen.difference(&lock(&self.fired)).cloned().collect()
    }

    pub(crate) fn seen(&self) -> Vec<CountedTimer> {
        lock(&self.seen).iter().cloned().collect()
    }

    /// Returns the number of elections that a change of leader takes; `None` if no server seems able to stand.
    pub(crate) fn elections_for_change(&self) -> Option<u8> {
        let can_stand = lock(&self.seen).iter().any(|timer| timer.bound == ELECTIONS);
        (self.has_leaders && can_stand && !self.elects_only_once())
            .then_some(if self.has_first_leader { 1 } else { 2 })
    }
}

/// Fires each timer at a new server, and keeps those that do most.
fn most_effective<'a>(
    live: &Servers,
    timers: Vec<(usize, &'a Json)>,
    invariants: &Invariants,
) -> Result<Vec<(usize, &'a Json)>, NoOutcome> {
    let effect = |(server, timer): &(usize, &Json)| {
        let before = live.start(*server)?.node;
        let after = live.next(&before, &Input::Timeout((*timer).clone()))?;
        live.hand_over(&after.node, invariants.failure_of(&after.node))?;
        let (old, new) = (&before.shown, &after.node.shown);
        Ok((
            old.term != new.term,
            old.state != new.state,
            before.look != after.node.look,
            !after.effects.sent.is_empty(),
        ))
    };
    let effects = timers.iter().map(effect).collect::<Result<Vec<_>, NoOutcome>>()?;
    let best = timers
        .into_iter()
        .zip(&effects)
        .filter(|(_, effect)| Some(*effect) == effects.iter().max());
    Ok(best.map(|(timer, _)| timer).collect())
}
