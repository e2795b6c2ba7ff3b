//! Multi-Paxos, after section 3 of "Paxos Made Simple" (Lamport, SIGACT News 2001) and section 3.1
//! of "The Part-Time Parliament" (Lamport, TOCS 1998). The rules for clients follow "Paxos Made
//! Live" (Chandra, Griesemer and Redstone, PODC 2007) and "Paxos Made Moderately Complex" (van
//! Renesse and Altinbuken, ACM Computing Surveys 2015).
//!
//! # The idea
//!
//! A cluster keeps a log of *instances*. Each instance is a separate consensus on one value: a
//! proposer first asks a majority what it may propose (phase 1), and its proposal is chosen when a
//! majority has accepted it (phase 2). Phase 1 does not depend on the value. Therefore one
//! proposer, the *leader*, runs phase 1 once for all later instances, and every command then costs
//! only one exchange with a majority.
//!
//! If the leader crashes, or only seems to, another server runs phase 1 with a higher *ballot*. The
//! new leader proposes again the values that acceptors report to it, fills the gaps between these
//! with no-ops, and puts new commands after them. Two leaders may overlap, but ballots ensure that
//! this does no harm.
//!
//! # Reading order
//!
//! - `scopes.rs`: the finite instances
//! - `state.rs`: states and messages
//! - `algorithm.rs`: the rules
//! - `election.rs` and `liveness.rs`: heartbeats, refusals and goals after the faults have ended
//! - `properties.rs` and `ghost_history.rs`: the properties, and the record of the past that they need
//! - `violation_explanations.rs`: the sentence that explains a violation, with the servers and steps that cause it
//! - `bugs.rs`: the seeded bugs
//! - `obsolete_messages.rs`: which messages can be dropped because they have no effect any more
//! - `labels.rs`: short texts for states and messages
//! - `picture.rs`: the picture of a state for the explorer
//!
//! # What is modelled
//!
//! | the papers | here |
//! |---|---|
//! | proposer, acceptor, learner | one server has all three roles, and they exchange no messages within it |
//! | stable storage | `Persistent`, saved before a handler sends anything |
//! | phase 1 for all later instances | one Prepare and one Promise, in `prepare` and `promise` |
//! | phase 2 | Accept and Accepted for each instance; an instance need not wait for the previous one |
//! | the distinguished learner | the leader counts acceptances, and sends Chosen to the others |
//! | election of a leader | a timer that may fire at any time, because safety must not depend on who leads |
//! | state machine | a register; reads go through the log in the same way as writes |
//! | clients | commands from outside, which may be sent again to any leader |
//!
//! Two choices keep the number of states small:
//!
//! - An acceptor that learns the outcome of an instance discards its vote, and reports the
//!   outcome instead of the vote. The Part-Time Parliament has the same rule for legislators that
//!   have written a decree in their ledgers. The ballots that led to an outcome do not matter any
//!   more, so states that differ only in these ballots become equal.
//! - The leader informs the learners. If every acceptor did, more messages would be in flight for
//!   each instance, and each learner would have to store counts of its own. The leader has to count
//!   acceptances anyway, and its message has only one effect: the receiver then knows the outcome.
//!
//! # What is left out, and why that is sound
//!
//! - *Refusals.* An acceptor that has promised a higher ballot does not answer. In the paper, it
//!   may tell the proposer, which then abandons its ballot (Paxos Made Simple, section 2.2): "a
//!   performance optimization that does not affect correctness". Here, any server may try a higher
//!   ballot at any time. Only `check --network` needs refusals, and has them.
//! - *A leader whose own acceptor has promised a higher ballot.* Such a server abandons its ballot.
//!   If it continued, it would behave like a leader whose answers arrive late.
//! - *Loss, and sending a message again.* On an unordered network, a lost message is the same as
//!   one that is never delivered, and a message that is sent again is the same as one that is
//!   delivered late. Every scope explores both. The bound `duplicates` covers messages that arrive
//!   twice. The bound `losses` exists only to show losses as events.
//! - *The time at which clients call and return.* A command is called when it first reaches a
//!   leader, and returns when a leader first answers it. Earlier calls or later returns would only
//!   leave the order of operations more open, so they could reveal no further violation. A client
//!   takes the first answer.
//! - *Messages that can have no effect any more.* They are removed from the network (the bound
//!   `purge`, see `obsolete_messages.rs`).
//! - *Time while a server is down* (the bound `downtime` = 0). A crashed server restarts before
//!   anything else happens. The other servers cannot distinguish a crashed server from a slow one.
//!
//! The following points leave out behaviour, so the search does not cover it:
//!
//! - Clients send commands again only after every command was sent once, and in the same order.
//! - A server that misses an outcome learns it only in a later ballot.
//! - Leases, snapshots, membership changes, and a limit on the number of open instances are not
//!   modelled.
//!
//! Servers are not interchangeable, because each ballot belongs to a certain server. Therefore the
//! search cannot use symmetry to reduce the number of states.

mod algorithm;
mod bugs;
mod election;
mod ghost_history;
mod labels;
mod liveness;
mod obsolete_messages;
mod picture;
mod play;
mod properties;
mod scopes;
mod state;
#[cfg(test)]
mod tests;
mod violation_explanations;

use std::borrow::Cow;

use checker::system::{Course, Environment, Liveness, Pending, Property, Protocol, Step, Witness};

use crate::protocols::shared::check_restarts;
use algorithm::Server;
use bugs::SeededBug;
use ghost_history::History;
use registry::play::FreePlay;
use registry::{
    Bug, Describe, LivenessBug, Picture, Scope, SimulationHints, SystemStateOf, Table, Variant,
};
pub use scopes::{Bounds, Elections};
use state::{Message, State, Timer};

/// Entry of Multi-Paxos in the registry of protocols.
pub struct MultiPaxos;

/// The modelled system: a Multi-Paxos cluster with the bounds of a scope.
#[derive(Clone, Debug)]
pub struct Cluster {
    bounds: Bounds,
    bug: Option<SeededBug>,
}

impl Protocol for Cluster {
    type Actor = Server;
    type Aux = History;

    fn actors(&self) -> Vec<Server> {
        let server = Server { cluster: self.bounds.servers, elections: None, bug: self.bug };
        vec![server; usize::from(self.bounds.servers)]
    }

    fn environment(&self) -> Environment {
        let Bounds { crashes, restarts, losses, duplicates, commands, resends, .. } = self.bounds;
        Environment {
            crashes,
            restarts,
            losses,
            duplicates,
            commands: if commands == 0 { 0 } else { commands + resends },
            purge: self.bounds.purge == 1,
            rounds: self.bounds.rounds == 1,
            downtime: self.bounds.downtime == 1,
            ..Environment::default()
        }
    }

    fn properties(&self) -> Vec<Property<Cluster>> {
        properties::properties(&self.bounds)
    }

    fn reads_network(&self, _: &str) -> Option<bool> {
        Some(false)
    }

    fn witness(&self, property: &str, course: &Course<'_, Cluster>) -> Option<Witness> {
        violation_explanations::witness(property, course)
    }

    fn initial_aux(&self) -> History {
        History::default()
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Cluster>) {
        ghost_history::record(self, history, step);
    }

    /// Returns the command in the `number`-th request of the clients, counted from 1. Clients send every
    /// command once, and then begin again with the first, until the bound `resends` is reached.
    fn command(&self, number: u8) -> Option<Message> {
        let again = number.saturating_sub(1).checked_rem(self.bounds.commands)?;
        Some(Message::Request { command: again + 1 })
    }

    fn beyond(&self, state: &State) -> Option<&'static str> {
        (state.persistent.promised > self.bounds.ballots).then_some("ballots")
    }

    fn is_obsolete(&self, pending: &Pending<'_, Cluster>) -> bool {
        obsolete_messages::is_obsolete(self, pending)
    }

    fn liveness(&self) -> Option<&dyn Liveness<Self>> {
        Some(self)
    }
}

impl Describe for MultiPaxos {
    type Protocol = Cluster;
    type Bounds = Bounds;

    const NAME: &'static str = "multi-paxos";
    const PAPER: &'static str =
        "Lamport, Paxos Made Simple, ACM SIGACT News 32(4), 2001 (section 3)";
    const SUMMARY: &'static str =
        "a log of Paxos instances under one leader, and takeovers by another";

    fn wants_unbounded_faults(&self) -> bool {
        true
    }

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        scopes::scopes()
    }

    fn hints_for_simulation(&self) -> SimulationHints {
        SimulationHints::new(
            &[],
            &[
                "agreement",
                "validity",
                "applied prefixes agree",
                "at-most-once execution",
                "linearizability",
            ],
        )
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn liveness_bugs(&self) -> &'static [LivenessBug] {
        bugs::LIVENESS_BUGS
    }

    fn variants(&self) -> &'static [Variant] {
        scopes::VARIANTS
    }

    fn scenario_text(&self) -> &'static str {
        include_str!("scenarios.txt")
    }

    fn free_play(&self) -> Option<&dyn FreePlay<Cluster, Bounds>> {
        Some(&play::Play)
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[
            ("multi_paxos/algorithm.rs", include_str!("algorithm.rs")),
            ("multi_paxos/election.rs", include_str!("election.rs")),
        ]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Cluster {
        Cluster { bounds: bounds.clone(), bug: bug.and_then(SeededBug::named) }
    }

    fn message_kinds(&self) -> &'static [&'static str] {
        &["Prepare", "Promise", "Accept", "Accepted", "Chosen"]
    }

    fn timers(&self) -> Vec<Timer> {
        vec![Timer::Takeover]
    }

    fn timeout_label(&self, server: &str, timer: &Timer) -> String {
        match timer {
            Timer::Takeover => format!("{server} tries to become leader"),
            Timer::Heartbeat => format!("{server} sends heartbeats"),
            Timer::Round => format!("{server} ends a round of heartbeats"),
        }
    }

    fn message_label(&self, message: &Message) -> String {
        labels::message(message)
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        labels::fields(state)
    }

    fn memory_labels(&self) -> &'static [(&'static str, &'static str)] {
        &[("promised", "its promise"), ("accepted", "the values that it had accepted")]
    }

    fn view(&self, _: &Cluster, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(state))
    }

    fn table(&self, _: &Cluster, state: &SystemStateOf<Self>) -> Option<Table> {
        Some(picture::table(state))
    }

    fn validate(&self, bounds: &Bounds) -> Result<(), String> {
        check_restarts(bounds.restarts, bounds.crashes)
    }
}
