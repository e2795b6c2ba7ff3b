//! Raft, after Figure 2 and section 5 of "In Search of an Understandable Consensus Algorithm" (Ongaro and
//! Ousterhout, USENIX ATC 2014, extended version) and the dissertation (Ongaro 2014).
//!
//! # The idea
//!
//! A cluster keeps one log of commands on several servers. Time is divided into *terms*. In each term, the
//! servers elect at most one *leader*, which alone accepts commands, appends them to its log and replicates
//! them to the others. An entry that a majority has stored is *committed*. Every later leader has it: a
//! leader needs the votes of a majority, and a server votes only for a candidate whose log is at least as
//! up to date as its own.
//!
//! # Reading order
//!
//! - `state.rs`: state and messages
//! - `algorithm.rs`: the rules
//! - `bugs.rs`: the seeded bugs
//! - `properties/`, with `ghost_history.rs`: the properties, and what they need to know of the past
//! - `scopes/`: the finite instances
//! - `extensions/`: everything beyond Figure 2
//! - `obsolete_messages.rs`: messages that a search can drop
//! - `liveness.rs`: the goals after the faults have ended
//! - `labels.rs` and `display/`: short texts for messages and states; pictures and explanations
//! - `experiments/`: simulations of the time without a leader
//! - `single_step.rs`: the handlers of one server, for logs of real servers
//!
//! # What is modelled
//!
//! | Figure 2 | here |
//! |---|---|
//! | persistent and volatile state | `State`; `Persistent` in it is saved before a handler sends anything |
//! | RequestVote, AppendEntries | four messages: requests and results travel independently |
//! | rules for servers | one function each in `algorithm.rs`, with the words of the paper |
//! | election timeout | a timer that may fire at any time: safety must not depend on timing |
//! | heartbeats, retries | sent after an election and after a commit; further ones by timers with a bound |
//! | crashes | volatile state is lost, stable storage stays |
//!
//! # What is left out, and why that is sound
//!
//! - *Retransmission at any time.* An AppendEntries is sent when there is news (an election, a command, a
//!   commit, a failed consistency check). The network loses nothing by itself and may deliver late, so that
//!   one copy can arrive at any time. The bound `duplicates` adds second deliveries, and the bounds
//!   `heartbeats` and `retries` add new transmissions.
//! - *Loss.* On an unordered network, a lost message is the same as one that is never delivered,
//!   and every scope explores that. The bound `losses` exists only to show losses as events.
//! - *Messages that can have no effect any more.* They are removed from the network (the bound
//!   `purge`, see `obsolete_messages.rs`).
//! - *Time while a server is down* (the bound `downtime` = 0). A crashed server restarts before
//!   anything else happens. The other servers cannot distinguish a crashed server from a slow one.
//! - *Rejections* (`rejections` = 0): a server with a later term does not answer requests of earlier terms.
//!   This bound does rule out behaviour: servers then learn of later terms only from candidates and
//!   leaders. The scope `rejections` explores these answers; in atomic rounds (see below) every answer
//!   arrives.
//!
//! # Disks, networks and clients
//!
//! Figure 2 leaves open how disks, networks and clients behave. Each of these parts has its own file and is off
//! unless a scope turns it on: `disk.rs`, `network_partition.rs` (split brain), `sessions.rs` (clients that repeat
//! requests), `reads.rs` and `lease.rs`. `extensions/mod.rs` connects them to the rules, and
//! `entries_after_leader_crash.rs` checks what becomes of a command whose leader crashes.
//!
//! Long-running clusters need more parts, whose scopes are in `cluster_operation_scopes.rs`: `snapshots.rs`,
//! `members.rs`, `prevote.rs`, `leader_contact.rs` (which servers hear each other), `leadership_transfer.rs`
//! and `pipeline.rs`. They behave as in etcd-io/raft and TiKV's `raft`; `tests/against_tikv.rs` compares them
//! with the latter. Further scopes about leaders and their clients are in `leader_scopes.rs`, those about slow
//! disks in `disk_scopes.rs`, and `combined_scopes.rs` has scopes in which many parts meet.
//!
//! # Atomic rounds
//!
//! In scopes with the bound `rounds`, no messages are in flight between events. One event is a timeout or a
//! command, together with everything that follows from it among that server and the servers that it can
//! reach. The handlers are the same as in other scopes, and so are the seeded bugs. Figure 8 of the paper
//! takes six such events.

mod algorithm;
mod bugs;
mod display;
mod experiments;
mod extensions;
mod ghost_history;
mod labels;
mod liveness;
mod obsolete_messages;
mod play;
mod properties;
mod questions;
mod scopes;
pub mod single_step;
mod state;
#[cfg(test)]
mod tests;

use std::borrow::Cow;

use checker::system::{
    Course, Environment, Liveness, Pending, Property, Protocol, Purpose, Standing, Step, Together,
    Witness,
};

use self::display::{example_explanations, picture, violation_explanations};
use self::experiments::{election_experiment, network_experiment};
use self::extensions::{leader_contact, lease, network_partition, sessions};
use self::properties::entries_after_leader_crash;
use self::scopes::{
    cluster_operation_scopes, combined_scopes, disk_scopes, leader_crash_scopes, leader_scopes,
    network_scopes,
};
use crate::protocols::shared::{Optional, check_restarts};
use algorithm::Server;
use bugs::SeededBug;
use ghost_history::{Contacts, History};
use registry::measure::Experiment;
use registry::play::FreePlay;
use registry::{
    Bug, Describe, LivenessBug, Naming, Picture, Scope, SimulationHints, SystemStateOf, Variant,
};
use scopes::Parts;
pub use scopes::{Bounds, Effect, Fate, Reading};
use state::{Message, Name, Request, Servers, State, Timer};

/// The entry of Raft in the registry of protocols.
pub struct Raft;

/// A Raft cluster within bounds, perhaps with a seeded bug.
#[derive(Clone, Debug)]
pub struct Cluster {
    bounds: Bounds,
    bug: Option<SeededBug>,
    has_unbounded_faults: bool,
    /// Number of times that clients repeat their first command before they send the second. Only free play has any.
    early_resends: u8,
}

impl Cluster {
    fn new(bounds: Bounds, bug: Option<SeededBug>) -> Cluster {
        Cluster { bounds, bug, has_unbounded_faults: false, early_resends: 0 }
    }

    /// Returns the settings that all servers of the cluster share.
    fn server(&self) -> Server {
        let parts = Parts::of(&self.bounds);
        Server { cluster: self.bounds.servers, parts, bug: self.bug }
    }
}

impl Protocol for Cluster {
    type Actor = Server;
    type Aux = History;

    fn actors(&self) -> Vec<Server> {
        vec![self.server(); usize::from(self.bounds.servers)]
    }

    fn environment(&self) -> Environment {
        let Bounds { crashes, restarts, losses, duplicates, .. } = self.bounds;
        let Bounds { commands, reads, resends, heartbeats, retries, .. } = self.bounds;
        let mut timers = vec![("heartbeats", heartbeats), ("retries", retries)];
        timers.extend(self.bounds.part_timer_bounds().into_iter().filter(|(_, bound)| *bound > 0));
        Environment {
            crashes,
            restarts,
            losses,
            duplicates,
            commands: commands + reads + resends,
            timers,
            purge: self.bounds.purge == 1,
            rounds: self.bounds.rounds == 1,
            downtime: self.bounds.downtime == 1,
            ..Environment::default()
        }
    }

    fn properties(&self) -> Vec<Property<Cluster>> {
        let mut properties = properties::properties(&self.bounds);
        if self.has_unbounded_faults {
            properties.iter_mut().for_each(properties::promises::judge_when_sent);
        }
        properties
    }

    fn questions(&self) -> Vec<Property<Cluster>> {
        questions::questions()
    }

    fn reads_network(&self, property: &str) -> Option<bool> {
        let of_actors = [
            "a committed entry is on most disks",
            "members have what is committed",
            "a crash erases no promise",
            "a lease ends before the promises",
            "a change is written before it is noted",
            "a snapshot is written with its entries",
            "a term is written before its entries",
        ];
        Some(!of_actors.contains(&property))
    }

    fn witness(&self, property: &str, course: &Course<'_, Cluster>) -> Option<Witness> {
        violation_explanations::witness(property, course)
            .or_else(|| example_explanations::witness(property, course))
    }

    fn initial_aux(&self) -> History {
        let Bounds { cuts, fate, .. } = self.bounds;
        let has_contacts = self.bounds.has_contact() && self.bounds.elections_end_in_event();
        let has_parts = cuts > 0 || fate != Fate::Any || self.bounds.has_answers() || has_contacts;
        let parts = || ghost_history::PartsHistory {
            contacts: Optional::when(has_contacts, || Contacts::among(self.bounds.servers)),
            ..ghost_history::PartsHistory::default()
        };
        let servers = usize::from(self.bounds.servers);
        let answers = || ghost_history::Answers { to: vec![Servers::default(); servers] };
        History {
            parts: Optional::when(has_parts, parts),
            resigned: Optional::when(self.bounds.leaders_resign_or_crash(), Servers::default),
            answers: Optional::when(properties::conduct::needs_answers(&self.bounds), answers),
            ..History::default()
        }
    }

    fn begin_event(&self, history: &mut Cow<'_, History>) {
        if history.notable_event.is_some() {
            history.to_mut().notable_event = None;
        }
        let contacts = history.parts.get().and_then(|parts| parts.contacts.get());
        if contacts.is_some_and(|contacts| contacts.left.len() > 0) {
            ghost_history::change(history, |parts, _| {
                if let Some(contacts) = parts.contacts.get_mut() {
                    contacts.left = Servers::default();
                }
            });
        }
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Cluster>) {
        let Bounds { cuts, fate, .. } = self.bounds;
        ghost_history::change(history, |parts, committed| {
            if cuts > 0 {
                network_partition::record(self, &mut parts.cut_off, committed, step);
            }
            if self.bounds.has_answers() {
                sessions::record(&mut parts.clients, step);
            }
            if let Some(contacts) = parts.contacts.get_mut() {
                leader_contact::record(self, contacts, step);
            }
            if fate != Fate::Any {
                entries_after_leader_crash::record(self, &mut parts.fates, step);
            }
        });
        ghost_history::record(self, history, step);
        properties::conduct::record(self, history, step);
    }

    fn command(&self, number: u8) -> Option<Message> {
        Some(self.bounds.request(number.saturating_sub(self.early_resends).max(1)))
    }

    fn standing(&self, state: &State) -> Standing {
        Standing { leads: Some(state.is_leader()), ..Standing::default() }
    }

    fn timer_variant(timer: &Timer) -> Option<(&str, Purpose)> {
        Some(match timer {
            Timer::Heartbeat => ("Heartbeat", Purpose::Heartbeat),
            Timer::Retry => ("Retry", Purpose::Heartbeat),
            Timer::Tick => ("Tick", Purpose::Heartbeat),
            Timer::Silence => ("Silence", Purpose::Heartbeat),
            Timer::Cut => ("Cut", Purpose::Own),
            _ => return None,
        })
    }

    fn timer_bound(&self, timer: &Timer) -> Option<usize> {
        match timer {
            Timer::Election if self.bounds.elections > 0 => {
                self.bounds.timer_bound_index("elections")
            }
            // Needs no bound of its own: every election timeout raises the term of its server, and terms have
            // a bound.
            Timer::Election => None,
            // These timers need no bound: a second timeout has no effect until another event has happened.
            Timer::Silence | Timer::Check => None,
            // These timers need no bound: a disk stops when everything is written, the network heals once
            // after each cut, the bound `ticks` ends the ticks, and a server applies each entry once.
            Timer::Disk | Timer::Heal | Timer::Tick | Timer::Apply => None,
            Timer::Cut => self.bounds.timer_bound_index("cuts"),
            Timer::Transfer(_) => self.bounds.timer_bound_index("transfers"),
            Timer::Asked(_) => self.bounds.timer_bound_index("changes"),
            Timer::Compact => self.bounds.timer_bound_index("snapshots"),
            // Heartbeats and retries need no bound in atomic rounds, where one event includes the delivery of
            // all messages that follow from it. Since no messages stay in flight, a second timeout changes
            // nothing, and the search skips it.
            _ if self.bounds.rounds == 1 => None,
            Timer::Heartbeat => Some(0),
            Timer::Retry => Some(1),
        }
    }

    /// A cut link holds back every heartbeat and retry, so each of them leads to a new state.
    fn tolerates_any_number_of(&self, limit: &str) -> bool {
        match limit {
            "heartbeats" | "retries" => self.bounds.cuts == 0,
            _ => matches!(limit, "crashes" | "duplicates"),
        }
    }

    fn expect_unbounded_faults(&mut self, _: &mut Environment) {
        self.has_unbounded_faults = true;
    }

    fn beyond(&self, state: &State) -> Option<&'static str> {
        let is_late = lease::now(state) > self.bounds.ticks;
        let is_beyond = state.persistent.current_term > self.bounds.terms;
        // Each copy of a follower's question starts a new confirmation, so these copies stay bounded with unbounded faults.
        let Bounds { reads, resends, duplicates, .. } = self.bounds;
        let confirmations = state.parts.get().map_or(0, |parts| parts.reads.context);
        let is_repeated =
            self.has_unbounded_faults && confirmations > reads + resends + duplicates.max(1);
        is_beyond
            .then_some("terms")
            .or(is_late.then_some("ticks"))
            .or(is_repeated.then_some("confirmations of reads"))
    }

    fn beyond_together(&self) -> Option<Together<Cluster>> {
        // Clocks that never tick cannot drift, and such a bound makes a search with unbounded faults slow.
        let stand_still = self.has_unbounded_faults && self.bounds.ticks == 0;
        (self.bounds.has_clocks() && !stand_still).then_some(lease::exceeded_drift)
    }

    /// Returns the servers that can exchange their names without any effect. A search explores only one of the
    /// states that differ only in these names. The rules of the paper treat all servers alike. Exceptions are
    /// the servers that stay connected while they are cut off together, and the servers that are no members at
    /// first.
    fn interchangeable(&self) -> Vec<usize> {
        let Bounds { servers, cuts, together, changes, goal, .. } = self.bounds;
        let first = if cuts > 0 { together } else { 0 };
        let last = if changes > 0 { self.bounds.initial_members().min(servers) } else { servers };
        // A joint consensus may replace only some of the initial members, which then differ from the
        // others.
        let is_split = changes > 0 && goal < servers && goal > 0;
        if is_split { Vec::new() } else { (first.into()..last.into()).collect() }
    }

    fn never_delivered(&self, pending: &Pending<'_, Cluster>) -> Option<&'static str> {
        let left_out =
            self.bounds.rejections == 0 && obsolete_messages::leads_to_rejection(self, pending);
        left_out.then_some("rejections")
    }

    fn is_obsolete(&self, pending: &Pending<'_, Cluster>) -> bool {
        obsolete_messages::is_obsolete(self, pending)
    }

    fn liveness(&self) -> Option<&dyn Liveness<Self>> {
        Some(self)
    }
}

impl Describe for Raft {
    type Protocol = Cluster;
    type Bounds = Bounds;

    const NAME: &'static str = "raft";
    const PAPER: &'static str = "Ongaro and Ousterhout, In Search of an Understandable Consensus \
                                 Algorithm, USENIX ATC 2014 (Figure 2, section 5)";
    const SUMMARY: &'static str = "leader election and log replication with crashes and restarts";

    fn wants_unbounded_faults(&self) -> bool {
        true
    }

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        let core = [scopes::scopes(), leader_crash_scopes::scopes()].concat();
        [
            core,
            cluster_operation_scopes::scopes(),
            disk_scopes::scopes(),
            leader_scopes::scopes(),
            combined_scopes::scopes(),
            network_scopes::scopes(),
        ]
        .concat()
    }

    fn part(&self, bounds: &Bounds) -> Option<&'static str> {
        let Bounds { fate, cuts, disk, reads, sessions, .. } = *bounds;
        let Bounds { changes, snapshots, pipeline, .. } = *bounds;
        match () {
            () if changes > 0 => Some("membership"),
            () if snapshots > 0 => Some("snapshots"),
            () if bounds.has_contact() && reads == 0 => Some("disruptive servers"),
            () if pipeline == 1 => Some("pipelining"),
            () if fate != Fate::Any => Some("a leader crashes"),
            () if cuts > 0 => Some("split brain"),
            () if disk == 1 => Some("the disk"),
            () if reads > 0 || sessions == 1 => Some("clients"),
            () => None,
        }
    }

    fn hints_for_simulation(&self) -> SimulationHints {
        SimulationHints::new(
            &[
                &["reads", "reading", "anywhere", "ticks", "drift"],
                &["changes", "members", "goal", "learners", "effect"],
                &["sessions", "resends"],
                &["cuts", "together"],
            ],
            &[
                "election safety",
                "leader completeness",
                "state machine safety",
                "each command is applied once",
                "what clients see is linearizable",
            ],
        )
    }

    fn naming_for_users(&self) -> Naming {
        Naming::default()
            .related(&["etcd", "consul", "tikv"])
            .bound_aliases(&[
                ("check-quorum", "checks"),
                ("pre-vote", "prevote"),
                ("leader-stickiness", "loyalty"),
                ("noop", "blank"),
            ])
            .first_scopes(
                "small default large large-5 figure-8 split-brain read-index lease \
                 snapshots membership joint-consensus pre-vote",
            )
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn liveness_bugs(&self) -> &'static [LivenessBug] {
        bugs::LIVENESS_BUGS
    }

    fn variants(&self) -> &'static [Variant] {
        network_scopes::VARIANTS
    }

    fn experiments(&self) -> &'static [&'static dyn Experiment] {
        &[&election_experiment::Elections, &network_experiment::PartialNetworks]
    }

    fn scenario_text(&self) -> &'static str {
        include_str!("scenarios.txt")
    }

    fn free_play(&self) -> Option<&dyn FreePlay<Cluster, Bounds>> {
        Some(&play::Play)
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[
            ("raft/algorithm.rs", include_str!("algorithm.rs")),
            ("raft/extensions/leader_contact.rs", include_str!("extensions/leader_contact.rs")),
            ("raft/extensions/disk.rs", include_str!("extensions/disk.rs")),
            ("raft/extensions/lease.rs", include_str!("extensions/lease.rs")),
            ("raft/extensions/members.rs", include_str!("extensions/members.rs")),
            ("raft/extensions/pipeline.rs", include_str!("extensions/pipeline.rs")),
            ("raft/extensions/prevote.rs", include_str!("extensions/prevote.rs")),
            ("raft/extensions/reads.rs", include_str!("extensions/reads.rs")),
            ("raft/extensions/sessions.rs", include_str!("extensions/sessions.rs")),
            ("raft/extensions/snapshots.rs", include_str!("extensions/snapshots.rs")),
            (
                "raft/extensions/leadership_transfer.rs",
                include_str!("extensions/leadership_transfer.rs"),
            ),
        ]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Cluster {
        Cluster::new(bounds.clone(), bug.and_then(SeededBug::named))
    }

    fn message_kinds(&self) -> &'static [&'static str] {
        &["RequestVote", "VoteReply", "AppendEntries", "AppendReply"]
    }

    fn kinds_within(&self, cluster: &Cluster) -> Vec<&'static str> {
        let Bounds { reads, reading, anywhere, .. } = cluster.bounds;
        let Parts { prevote, transfers, snapshots, pipeline, .. } = Parts::of(&cluster.bounds);
        let mut kinds = self.message_kinds().to_vec();
        let of_parts = [
            (prevote, "PreVote"),
            (prevote, "PreVoteReply"),
            (transfers, "TimeoutNow"),
            (transfers, "TransferVote"),
            (snapshots, "InstallSnapshot"),
            (pipeline, "AppendConflict"),
        ];
        kinds.extend(of_parts.into_iter().filter(|(is_on, _)| *is_on).map(|(_, kind)| kind));
        if reads > 0 && reading != Reading::Log {
            kinds.extend(["ReadHeartbeat", "ReadHeartbeatReply"]);
            if anywhere == 1 {
                kinds.extend(["ReadIndex", "ReadIndexReply"]);
            }
        }
        kinds
    }

    fn timers(&self) -> Vec<Timer> {
        vec![Timer::Election, Timer::Heartbeat, Timer::Retry]
    }

    fn timers_within(&self, cluster: &Cluster) -> Vec<Timer> {
        let parts = Parts::of(&cluster.bounds);
        let Parts { disk, cuts, clocks, membership, .. } = parts;
        let applies_after_restart =
            cluster.bounds.restarts > 0 && cluster.server().ext_configures_when_applied();
        let of_parts = [
            (disk, Timer::Disk),
            (cuts, Timer::Cut),
            (cuts, Timer::Heal),
            (clocks, Timer::Tick),
            (membership.is_some(), Timer::Asked(Request::Replace)),
            (parts.transfers, Timer::Transfer(Name(0))),
            (parts.snapshots, Timer::Compact),
            (parts.contact, Timer::Silence),
            (parts.checks || parts.transfers, Timer::Check),
            (parts.applies_later || applies_after_restart, Timer::Apply),
        ];
        let of_parts = of_parts.into_iter().filter(|(is_on, _)| *is_on).map(|(_, timer)| timer);
        self.timers().into_iter().chain(of_parts).collect()
    }

    fn timeout_label(&self, server: &str, timer: &Timer) -> String {
        match timer {
            Timer::Election => format!("{server}: election timeout"),
            Timer::Heartbeat => format!("{server} sends heartbeats"),
            Timer::Retry => format!("{server} sends unacknowledged entries again"),
            Timer::Disk => format!("{server}: the disk completes a write"),
            Timer::Cut => format!("{server} is cut off"),
            Timer::Heal => format!("{server} is connected again"),
            Timer::Tick => format!("{server}: the clock ticks"),
            Timer::Compact => format!("{server} writes a snapshot and cuts its log"),
            Timer::Silence => format!("{server} hears no leader any more"),
            Timer::Check => format!("{server} checks whether it hears a majority"),
            Timer::Apply => format!("{server} applies its committed entries"),
            Timer::Asked(request) => format!("{server} is asked to {}", labels::request(*request)),
            Timer::Transfer(to) => format!("{server} is asked to hand over to {to}"),
        }
    }

    fn message_label(&self, message: &Message) -> String {
        labels::message(message)
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        labels::fields(state)
    }

    fn memory_labels(&self) -> &'static [(&'static str, &'static str)] {
        &[("bound", "its promise not to vote")]
    }

    fn view(&self, cluster: &Cluster, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(cluster, state))
    }

    fn validate(&self, bounds: &Bounds) -> Result<(), String> {
        check_restarts(bounds.restarts, bounds.crashes)?;
        let Bounds { servers, cuts, together, members, goal, changes, fate, .. } = *bounds;
        if members.max(goal) > servers {
            return Err(format!(
                "members = {members} and goal = {goal}, but there are only {servers} servers; raise servers, or lower the others"
            ));
        }
        if changes > 0 && (cuts > 0 || fate != Fate::Any) {
            return Err(
                "the properties about cut links and crashed leaders need members that stay the same; set \
                 changes = 0, or set cuts = 0 and fate = any"
                    .to_owned(),
            );
        }
        if cuts > 0 && 2 * together > servers {
            return Err(format!(
                "together = {together} is a majority of the {servers} servers, so servers that are cut off could \
                 still commit entries; set together to at most half of the servers"
            ));
        }
        Ok(())
    }
}
