//! Redis Cluster, after its specification (`docs/reference/cluster-spec.md` in the documentation of Redis).
//!
//! # The idea
//!
//! The keys are spread over hash slots, and the slots over masters. Each master may have replicas, which copy
//! its data. When a master fails, one of its replicas takes over its slots.
//!
//! Three questions are decided in three ways:
//!
//! - *Has a node failed?* Gossip decides this. A node that gets no answer from another one marks it as
//!   possibly failed (PFAIL), and says so in its heartbeats. A node that hears this from a majority of the
//!   masters within a window of time marks the node as failed (FAIL), and tells all others. This agreement is
//!   weak, because the masters need not suspect the node at the same moment. This mark only starts an election.
//! - *Which replica replaces a failed master?* Votes decide this. A replica asks the masters for votes
//!   in a new *epoch*, and each master votes at most once in an epoch. Therefore an epoch has at most one
//!   winner.
//! - *Which writes survive?* Nothing decides this. A master answers the client first, and sends the
//!   write to its replicas afterwards. A write that no replica has received is lost with its master, although
//!   the client was told that it is done.
//!
//! Every node keeps a table of slots, with the owner of each slot and the epoch in which the owner got it. If
//! two masters claim the same slots, the later epoch wins.
//!
//! # Reading order
//!
//! `scopes.rs` (the finite instances), `state.rs` (state and packets), `config.rs` (the configuration that
//! nodes share), `algorithm.rs` (heartbeats, slots and elections), `failure_detection.rs` (PFAIL and FAIL),
//! `epoch_conflicts.rs` (epochs without votes), `replication.rs` (writes), `properties.rs` with `ghost_history.rs`
//! (the properties that are checked), `properties/end_of_run.rs` (properties about how a run ends),
//! `violation_explanations.rs` (explanations of violations), `bugs.rs` (the seeded bugs),
//! `obsolete_messages.rs` (messages that can be dropped).
//!
//! # What is modelled
//!
//! | the specification | here |
//! |---|---|
//! | nodes | the masters A, B and C, replicas named after their master, and D, which joins |
//! | 16,384 hash slots | one group of slots for each master: a, b and c |
//! | `NODE_TIMEOUT`, the validity of failure reports | timers that may fire at any time |
//! | MEET, PING, PONG, FAIL, UPDATE, FAILOVER_AUTH_REQUEST and _ACK | messages, with a header and a gossip section about all nodes |
//! | `nodes.conf` | `Config`, which is saved before anything is sent |
//! | asynchronous replication | the whole data of a master in a message, which may come late |
//!
//! # What is left out, and why that is sound
//!
//! - *Delays and ranks* of replicas, and the time for which a master that has voted refuses other replicas of the
//!   same failed master. They make it likely that only the best replica is elected, but no property depends on
//!   them.
//! - *Moving slots* creates epochs without asking for votes, as `CLUSTER FAILOVER TAKEOVER` does. The bound
//!   `takeovers` shows the consequence, and the rule by which two masters with the same epoch get different ones.
//! - *A master in a minority* stops accepting writes after `NODE_TIMEOUT`. Here this corresponds to a client
//!   that sends no more writes to the master.

mod algorithm;
mod bugs;
mod config;
mod epoch_conflicts;
mod failure_detection;
mod ghost_history;
mod labels;
mod liveness;
mod obsolete_messages;
mod picture;
mod properties;
mod replication;
mod scopes;
mod state;
#[cfg(test)]
mod tests;
mod violation_explanations;

use std::borrow::Cow;

use checker::system::{
    Course, Environment, Event, Liveness, Pending, Property, Protocol, Step, Subject, Witness,
};

use crate::protocols::shared::check_restarts;
use bugs::SeededBug;
use config::{NodeActor, SharedConfig};
use ghost_history::History;
use registry::{Bug, Describe, Naming, Picture, Scope, SystemStateOf, Table, Variant};
pub use scopes::{Begins, Bounds, Replicas};
use state::{Message, Node, State, Timer};

/// The entry of Redis Cluster in the registry of protocols.
pub struct RedisCluster;

/// The modelled system: a Redis Cluster, with the bounds of a scope.
#[derive(Clone, Debug)]
pub struct Cluster {
    /// Actor for all nodes, because they have the same configuration.
    actor: NodeActor,
}

impl Cluster {
    fn bounds(&self) -> &Bounds {
        &self.actor.shared.bounds
    }
}

impl Protocol for Cluster {
    type Actor = NodeActor;
    type Aux = History;

    fn actors(&self) -> Vec<NodeActor> {
        vec![self.actor.clone(); self.actor.shared.nodes().len()]
    }

    fn environment(&self) -> Environment {
        let Bounds { crashes, restarts, duplicates, writes, newcomers, .. } = *self.bounds();
        let Bounds { suspicions, pings, windows, elections, undos, takeovers, .. } = *self.bounds();
        let mut timers = vec![
            ("suspicions", suspicions),
            ("pings", pings),
            ("windows", windows),
            ("elections", elections),
        ];
        // Leaves out this bound in scopes without these timers. Each bound is a part of all states, and would change
        // their fingerprints.
        timers.extend(self.actor.shared.repairs().then_some(("undos", undos)));
        Environment {
            crashes,
            restarts,
            duplicates,
            commands: writes + newcomers + takeovers,
            timers,
            purge: self.bounds().purge == 1,
            downtime: self.bounds().downtime == 1,
            rounds: self.bounds().rounds == 1,
            ..Environment::default()
        }
    }

    fn properties(&self) -> Vec<Property<Cluster>> {
        properties::properties(self.bounds())
    }

    fn reads_network(&self, property: &str) -> Option<bool> {
        let of_actors = [
            "everybody knows the new node",
            "the old master becomes a replica of the new one",
            "an acknowledged write is lost",
            "two nodes serve the same slots",
        ];
        Some(!of_actors.contains(&property))
    }

    fn witness(&self, property: &str, course: &Course<'_, Cluster>) -> Option<Witness> {
        violation_explanations::witness(property, course)
    }

    fn initial_aux(&self) -> History {
        History::new(self.bounds())
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Cluster>) {
        ghost_history::record(self, history, step);
    }

    fn command(&self, number: u8) -> Option<Message> {
        let Bounds { writes, newcomers, takeovers, .. } = *self.bounds();
        Some(match number {
            _ if number <= writes => Message::Write { number },
            _ if number > writes + newcomers && takeovers > 0 => Message::TakeOver,
            _ => Message::Introduce,
        })
    }

    fn timer_bound(&self, timer: &Timer) -> Option<usize> {
        Some(match timer {
            Timer::Suspect(_) => 0,
            Timer::Ping(_) => 1,
            Timer::Window => 2,
            Timer::Elect => 3,
            Timer::Undo(_) => 4,
        })
    }

    fn is_obsolete(&self, pending: &Pending<'_, Cluster>) -> bool {
        obsolete_messages::is_obsolete(self, pending)
    }

    fn liveness(&self) -> Option<&dyn Liveness<Self>> {
        Some(self)
    }
}

impl Describe for RedisCluster {
    type Protocol = Cluster;
    type Bounds = Bounds;

    const NAME: &'static str = "redis-cluster";
    const PAPER: &'static str = "Redis cluster specification, in the documentation of Redis";
    const SUMMARY: &'static str =
        "failed masters are replaced by elected replicas, and acknowledged writes may be lost";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        scopes::scopes()
    }

    fn part(&self, bounds: &Bounds) -> Option<&'static str> {
        (bounds.recovery == 1).then_some("how runs end")
    }

    fn naming_for_users(&self) -> Naming {
        Naming::default().related(&["valkey"])
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn variants(&self) -> &'static [Variant] {
        &[Variant { title: "Redis Cluster", scope: None, set: &[] }]
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[
            ("redis_cluster/algorithm.rs", include_str!("algorithm.rs")),
            ("redis_cluster/failure_detection.rs", include_str!("failure_detection.rs")),
            ("redis_cluster/replication.rs", include_str!("replication.rs")),
            ("redis_cluster/epoch_conflicts.rs", include_str!("epoch_conflicts.rs")),
        ]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Cluster {
        let shared = SharedConfig { bounds: bounds.clone(), bug: bug.and_then(SeededBug::named) };
        Cluster { actor: NodeActor { shared } }
    }

    fn kinds_within(&self, protocol: &Cluster) -> Vec<&'static str> {
        let bounds = protocol.bounds();
        let mut kinds = vec!["Pong", "AuthRequest", "AuthAck", "Update"];
        kinds.extend((bounds.pings > 0).then_some("Ping"));
        kinds.extend((bounds.suspicions > 0).then_some("Fail"));
        kinds.extend((bounds.newcomers > 0).then_some("Meet"));
        if bounds.writes > 0 {
            kinds.extend(["Sync", "Replicate"]);
        }
        kinds
    }

    fn timers_within(&self, protocol: &Cluster) -> Vec<Timer> {
        let bounds = protocol.bounds();
        let all = [
            (bounds.suspicions, Timer::Suspect(Node::A)),
            (bounds.pings, Timer::Ping(Node::A)),
            (bounds.windows, Timer::Window),
            (bounds.elections, Timer::Elect),
            (bounds.undos, Timer::Undo(Node::A)),
        ];
        all.into_iter().filter(|(bound, _)| *bound > 0).map(|(_, timer)| timer).collect()
    }

    fn name_within(&self, protocol: &Cluster, index: usize) -> String {
        let node = protocol.actor.shared.node(index.into());
        node.map_or_else(|| self.actor_name(index), |node| node.to_string())
    }

    fn timeout_label(&self, actor: &str, timer: &Timer) -> String {
        match timer {
            Timer::Suspect(node) => format!("{actor} gets no answer from {node}"),
            Timer::Ping(node) => format!("{actor} pings {node}"),
            Timer::Window => format!("{actor} forgets old reports of failures"),
            Timer::Elect => format!("{actor} wants to replace its master"),
            Timer::Undo(node) => format!("{actor} has marked {node} as failed for long"),
        }
    }

    /// Returns the label of an atomic round, which is a timeout or command with all messages that follow from it.
    /// The label of the timeout or command is followed by the nodes that its messages have reached. A suspicion or
    /// an expired window often sends no message. If it reaches no node, nothing is added to its label.
    fn round_label(&self, trigger: &Event<NodeActor>, label: String, reached: &[String]) -> String {
        match (trigger.subject(), reached) {
            (Subject::Timer(Timer::Suspect(_) | Timer::Window | Timer::Undo(_)), []) => label,
            (_, []) => format!("{label}, and reaches nobody"),
            (_, reached) => format!("{label}, reaching {}", reached.join(", ")),
        }
    }

    fn message_label(&self, message: &Message) -> String {
        labels::message(message)
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        labels::fields(state)
    }

    fn memory_labels(&self) -> &'static [(&'static str, &'static str)] {
        &[("voted in", "its vote")]
    }

    fn view(&self, protocol: &Cluster, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(protocol, state))
    }

    fn table(&self, protocol: &Cluster, state: &SystemStateOf<Self>) -> Option<Table> {
        Some(picture::table(protocol, state))
    }

    fn validate(&self, bounds: &Bounds) -> Result<(), String> {
        check_restarts(bounds.restarts, bounds.crashes)
    }
}
