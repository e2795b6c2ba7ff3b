//! ZAB, ZooKeeper's atomic broadcast, after section IV of "Zab: High-performance broadcast for primary-backup
//! systems" (Junqueira, Reed and Serafini, DSN 2011), with the elections of "ZooKeeper's atomic broadcast
//! protocol: theory and practice" (Medeiros 2012).
//!
//! # The idea
//!
//! A *primary* turns the requests of clients into *transactions* and broadcasts them; the other servers are
//! its backups. Each transaction is a step from one state to the next, and builds on the transaction before.
//! Therefore all servers must deliver transactions in the order in which they were broadcast, and a new
//! primary must have everything that was ever delivered before it broadcasts anything new. The period in which
//! one server is the primary is an *epoch*. A transaction is named by its *zxid*, the epoch and a counter.
//!
//! A leader goes through three phases. *Discovery*: a quorum promises a new epoch, and thereby promises to
//! follow no earlier leader any more. *Synchronisation*: a quorum takes over the leader's history, and
//! truncates everything that is not in it. After that, the leader is *established*. *Broadcast*: the leader
//! proposes transactions, and commits each one that a quorum has stored. A follower that loses its leader,
//! and a leader that loses its quorum, begin again with an election.
//!
//! # Reading order
//!
//! `scopes.rs` (the finite instances), `state.rs` (state and messages), `server.rs` (a server and its
//! connections), `election.rs` (phase 0, the vote exchange), `phases.rs` (phases 1 to 3), `database.rs`
//! (ZooKeeper's synchronisation), `properties.rs`
//! with `end_of_run.rs` and `ghost_history.rs` (the properties that are checked), `bugs.rs` (the seeded bugs), `labels.rs` (short
//! texts of messages and states), `picture.rs` (the picture of a state for the explorer).
//!
//! # What is modelled, and where each rule comes from
//!
//! Numbers such as l.1.2 and f.2.1 are those of the rules in the paper.
//!
//! | rule | source | here |
//! |---|---|---|
//! | CEPOCH, NEWEPOCH, ACKEPOCH, NEWLEADER, ACKLD, COMMIT, PROPOSE, ACK, COMMIT | the paper; ZooKeeper says FOLLOWERINFO, LEADERINFO, ACKEPOCH, NEWLEADER, ACK, UPTODATE for the first six | one function each in `phases.rs` |
//! | acceptedEpoch (f.p), currentEpoch (f.a), history are persistent | both | `Persistent`, saved before a handler sends anything |
//! | a prospective leader gives up when a follower is ahead of it | ZooKeeper | `ahead` = gives-up |
//! | a prospective leader adopts the best history of its quorum | the paper, l.1.2 | `ahead` = adopts |
//! | history and currentEpoch are written in one step | the paper, f.2.1 | `writes` = at-once |
//! | the history is written first, then currentEpoch | ZooKeeper since the repair of ZOOKEEPER-4643; releases such as 3.8.0 update currentEpoch first | `writes` = history-first |
//! | a server that has already promised the proposed epoch may connect again, but its answer does not count as a promise; a server that has promised a later epoch closes the connection | ZooKeeper | `new_epoch` |
//! | a leader sends a follower only the difference between their histories, and says how many transactions the follower keeps | the history in the paper's ACKEPOCH | `sync` = history |
//! | a leader sends DIFF, TRUNC or SNAP, by the last zxid of the follower's database | ZooKeeper | `sync` = zxid |
//! | servers exchange votes and revise them | ZooKeeper | `election` = votes |
//! | links are FIFO, and messages in flight are lost when a connection breaks | both | [`Protocol::close`]; `timeouts` and crashes break connections |
//!
//! # The oracle
//!
//! The paper leaves elections to an oracle, which may name the wrong leader. Here (`election` = oracle), a
//! server that looks for a leader may be told at any time to follow any other server, and then connects to
//! it. A server that looks for a leader and receives such a connection becomes a prospective leader. The oracle
//! never tells a server to lead, and this leaves out no behaviour: a leader to which nobody is connected does
//! nothing that others could see.
//!
//! This oracle may make every choice that a real election can make, and more. Every property that holds with it
//! therefore holds with any election, the vote exchange included. Some rules are needed only because the
//! oracle may name a bad leader. To see whether a rule is still needed with good elections, use the scope
//! `votes`.
//!
//! # What is left out, and why that is sound
//!
//! - *Time.* A server closes the connection to a peer that has been silent for too long. Here a server may do so
//!   at any time; the bound `timeouts` says how often in a run.
//! - *Several connections between two servers.* ZooKeeper exchanges votes on separate connections. Here two
//!   servers have one connection, and a vote can be lost with it.
//! - *The delay before a leader without a quorum gives up.* Here it gives up as soon as it reads the end of
//!   the connection. To all other servers this looks like a connection that ends earlier.
//! - *Repetitions.* A message is lost only when its connection breaks, so nothing needs to be sent again.
//!   Only `liveness.rs` and free play, where links fail for long, let servers repeat their votes.
//! - *Observers, sessions, reads, reconfiguration* are no part of this model.
//!
//! The models of most other protocols have fewer states, because they remove messages without any effect from the
//! network, and let nothing else happen between a crash and the restart. This model does neither, because its
//! network is ordered and a crash breaks connections.
//!
//! # Faults of real systems
//!
//! The seeded bugs `epoch-before-history` and `acknowledges-before-history` are the mistakes of
//! ZOOKEEPER-4643 and of ZOOKEEPER-4646; ZOOKEEPER-3911 was an earlier report of the latter. Neither can happen
//! if a follower first writes the history, then currentEpoch, and then acknowledges (`writes` = history-first).
//! ZooKeeper has used this order since the repair of ZOOKEEPER-4643.
//!
//! ZOOKEEPER-2845, -3526 and -2354 are seeded bugs of `database.rs`.

mod bugs;
mod conduct;
mod database;
mod deliveries;
mod election;
mod end_of_run;
mod ghost_history;
mod labels;
mod liveness;
mod phases;
mod picture;
mod play;
mod properties;
mod reachability;
mod scopes;
mod server;
pub mod single_step;
mod state;
#[cfg(test)]
mod tests;
mod violation_explanations;

use std::borrow::Cow;

use checker::system::{
    Course, Environment, Liveness, NetworkKind, Property, Protocol, Step, Witness,
};

use crate::protocols::shared::check_restarts;
use bugs::SeededBug;
use ghost_history::History;
use registry::play::FreePlay;
use registry::{
    Bug, Describe, LivenessBug, Naming, Picture, Scope, SimulationHints, SystemStateOf, Variant,
};
pub use scopes::{Bounds, Elections, Logs, SyncBy, WhenBehind, Writes};
use server::Server;
use state::{Message, Name, State, Timer};

/// The entry of ZAB in the registry of protocols.
pub struct Zab;

/// The modelled system: a ZooKeeper ensemble with the bounds of a scope and at most one seeded bug.
#[derive(Clone, Debug)]
pub struct Ensemble {
    bounds: Bounds,
    bug: Option<SeededBug>,
    has_database: bool,
    retries_elections: bool,
}

impl Protocol for Ensemble {
    type Actor = Server;
    type Aux = History;

    fn actors(&self) -> Vec<Server> {
        (0..self.bounds.servers)
            .map(|index| {
                let server = Server::new(&self.bounds, index, self.bug);
                Server { retries_elections: self.retries_elections, ..server }
                    .with_database(self.has_database)
            })
            .collect()
    }

    fn environment(&self) -> Environment {
        let Bounds { crashes, restarts, commands, timeouts, .. } = self.bounds;
        Environment {
            network: NetworkKind::Ordered,
            crashes,
            restarts,
            commands,
            timers: vec![("timeouts", timeouts)],
            ..Environment::default()
        }
    }

    fn properties(&self) -> Vec<Property<Ensemble>> {
        properties::properties(self)
    }

    fn witness(&self, property: &str, course: &Course<'_, Ensemble>) -> Option<Witness> {
        end_of_run::witness(property, course)
            .or_else(|| deliveries::witness(property, course))
            .or_else(|| violation_explanations::witness(property, course))
    }

    fn initial_aux(&self) -> History {
        ghost_history::initial(&self.bounds)
    }

    fn begin_event(&self, history: &mut Cow<'_, History>) {
        if history.notable_event.is_some() {
            history.to_mut().notable_event = None;
        }
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Ensemble>) {
        ghost_history::record(self, history, step);
    }

    fn command(&self, number: u8) -> Option<Message> {
        Some(Message::ClientCommand { command: number })
    }

    fn timer_bound(&self, timer: &Timer) -> Option<usize> {
        match timer {
            Timer::Silence(_) => Some(0),
            Timer::Follow(_) | Timer::Decide | Timer::Write | Timer::Repeat | Timer::GiveUp => None,
        }
    }

    fn beyond(&self, state: &State) -> Option<&'static str> {
        let round = state.election.as_ref().map_or(0, |election| election.round);
        if state.persistent.accepted_epoch > self.bounds.epochs {
            Some("epochs")
        } else if round > self.bounds.rounds {
            Some("rounds")
        } else {
            None
        }
    }

    /// Returns all servers as interchangeable if an oracle elects and all histories begin empty: then no rule
    /// distinguishes one server from another. Votes compare servers by name, and initial histories differ.
    fn interchangeable(&self) -> Vec<usize> {
        match (self.bounds.election, self.bounds.logs) {
            (Elections::Oracle, Logs::Empty) => (0..usize::from(self.bounds.servers)).collect(),
            _ => Vec::new(),
        }
    }

    fn close(&self) -> Option<Message> {
        Some(Message::Close)
    }

    fn closes(&self, message: &Message) -> bool {
        *message == Message::Close
    }

    fn liveness(&self) -> Option<&dyn Liveness<Self>> {
        Some(self)
    }
}

impl Describe for Zab {
    type Protocol = Ensemble;
    type Bounds = Bounds;

    const NAME: &'static str = "zab";
    const PAPER: &'static str = "Junqueira, Reed and Serafini, Zab: High-performance broadcast for \
                                 primary-backup systems, DSN 2011 (section IV); Medeiros, \
                                 ZooKeeper's atomic broadcast protocol, 2012 (elections)";
    const SUMMARY: &'static str =
        "election, discovery, synchronisation and broadcast of ZooKeeper, over connections";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        scopes::scopes()
    }

    fn hints_for_simulation(&self) -> SimulationHints {
        SimulationHints::new(
            &[],
            &[
                "one leader per epoch",
                "leader completeness",
                "integrity",
                "total order",
                "agreement",
            ],
        )
    }

    fn naming_for_users(&self) -> Naming {
        Naming::default().related(&["zookeeper", "zk"]).first_scopes(
            "small default large lost-connection restart catching-up half-replicated \
                 large-5 sync election votes adopts",
        )
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn liveness_bugs(&self) -> &'static [LivenessBug] {
        bugs::LIVENESS_BUGS
    }

    fn variants(&self) -> &'static [Variant] {
        &[Variant { title: "ZAB", scope: None, set: &[] }]
    }

    fn scenario_text(&self) -> &'static str {
        include_str!("scenarios.txt")
    }

    fn free_play(&self) -> Option<&dyn FreePlay<Ensemble, Bounds>> {
        Some(&play::Play)
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[
            ("zab/server.rs", include_str!("server.rs")),
            ("zab/election.rs", include_str!("election.rs")),
            ("zab/phases.rs", include_str!("phases.rs")),
            ("zab/database.rs", include_str!("database.rs")),
        ]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Ensemble {
        Ensemble {
            bounds: bounds.clone(),
            bug: bug.and_then(SeededBug::named),
            has_database: bounds.sync == SyncBy::Zxid,
            retries_elections: false,
        }
    }

    fn kinds_within(&self, ensemble: &Ensemble) -> Vec<&'static str> {
        let of_database = ["Diff", "Trunc", "Snap"].iter().filter(|_| ensemble.has_database);
        self.message_kinds().iter().chain(of_database).copied().collect()
    }

    fn message_kinds(&self) -> &'static [&'static str] {
        &[
            "Close",
            "Notification",
            "CEpoch",
            "NewEpoch",
            "AckEpoch",
            "NewLeader",
            "AckLeader",
            "UpToDate",
            "Propose",
            "Ack",
            "Commit",
        ]
    }

    fn timers(&self) -> Vec<Timer> {
        let somebody = Name(0);
        vec![Timer::Follow(somebody), Timer::Decide, Timer::Silence(somebody), Timer::Write]
    }

    fn timeout_label(&self, server: &str, timer: &Timer) -> String {
        labels::timeout(server, timer)
    }

    fn message_label(&self, message: &Message) -> String {
        labels::message(message)
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        labels::fields(state)
    }

    fn memory_labels(&self) -> &'static [(&'static str, &'static str)] {
        &[("accepted", "the epoch that it had accepted"), ("current", "its current epoch")]
    }

    fn view(&self, _: &Ensemble, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(state))
    }

    fn validate(&self, bounds: &Bounds) -> Result<(), String> {
        let Bounds { restarts, crashes, epochs, .. } = *bounds;
        check_restarts(restarts, crashes)?;
        if epochs < bounds.epochs_before() {
            return Err(format!(
                "epochs = {epochs}, but one epoch has already begun before the scope; set epochs to at least 1"
            ));
        }
        if bounds.ahead == WhenBehind::GoesOn && bounds.election != Elections::Votes {
            let why = "ahead = goes-on needs election = votes: without votes nobody compares the \
                       histories of servers, which is the seeded bug no-zxid-compared";
            return Err(why.to_owned());
        }
        if bounds.sync == SyncBy::Zxid && bounds.ahead == WhenBehind::Adopts {
            let why = "ahead = adopts needs sync = history: a leader cannot adopt a history of \
                       which it knows only the last zxid";
            return Err(why.to_owned());
        }
        Ok(())
    }
}
