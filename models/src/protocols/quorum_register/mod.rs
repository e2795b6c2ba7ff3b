//! A register on quorums: N replicas, of which W have to store a write and R have to answer a read (Gifford,
//! *Weighted Voting for Replicated Data*, SOSP 1979). The algorithm is that of Attiya, Bar-Noy and Dolev
//! (*Sharing Memory Robustly in Message-Passing Systems*, JACM 42(1), 1995) for a single writer. Lynch and
//! Shvartsman extended it to several writers (*Robust Emulation of Shared Memory Using Dynamic
//! Quorum-Acknowledged Broadcasts*, FTCS 1997). The repairs are those of Dynamo (DeCandia and others, *Dynamo:
//! Amazon's Highly Available Key-value Store*, SOSP 2007).
//!
//! # The idea
//!
//! There is no leader, and replicas do not agree on an order of operations. Every write has a timestamp, and
//! a replica keeps the record with the highest one. If R + W > N, any R replicas include one that has stored
//! the last write that returned. Therefore a writer first asks R replicas, and uses a higher timestamp than
//! theirs. A reader returns the newest record in the answers.
//!
//! This alone does not make a linearizable register: while a write is in progress, one read may find the new
//! value, and a later read only the old one. To prevent this, a reader makes W replicas store its value
//! before it returns (*write-back*).
//!
//! Smaller quorums are faster, but guarantee less. With R + W <= N, a read may miss a write that has
//! returned. Replicas that have missed a write also need repairs, or they stay different. There are three: a
//! reader sends the newest record to replicas that answered with an older one (*read repair*); a replica
//! keeps a write for another one that does not answer (*hinted handoff*); replicas send each other their
//! records (*anti-entropy*).
//!
//! # Reading order
//!
//! `scopes.rs` (the finite instances), `state.rs` (state and messages), `algorithm.rs` (clients and
//! replicas), `properties.rs` with `ghost_history.rs` (the properties that are checked),
//! `violation_explanations.rs` (explanations of violations), `bugs.rs` (the seeded bugs),
//! `obsolete_messages.rs` (messages that can be dropped).
//!
//! # What is modelled
//!
//! | the papers | here |
//! |---|---|
//! | processors that read and write | clients C1, C2 and so on, each with one operation at a time |
//! | N, R, W | `replicas`, `r`, `w` |
//! | labels, timestamps | a number and the writer's name: `a@2.1` was written by C1 under the number 2 |
//! | coordinators of Dynamo | the clients themselves |
//! | hinted replicas | the next replica keeps the hint, apart from its own record; in Dynamo, another node does |
//! | sloppy quorums | with `sloppy`, hints count towards W; in Dynamo, nodes with hints also answer reads |
//! | versions with vector clocks | the write with the highest timestamp wins, as in Cassandra |
//! | Merkle trees | left out: they save traffic, and do not change what replicas store |
//! | a partition | the last replica and the last client are cut off until the network heals |
//!
//! # What is left out, and why that is sound
//!
//! - *Crashes of clients*: for other clients, a crashed client is like a slow one. Only repairs notice the
//!   difference: a client that has crashed leaves no hints, so its last write may never reach all replicas.
//! - *Several keys*: operations on different keys do not influence each other.

mod algorithm;
mod bugs;
mod ghost_history;
mod labels;
mod obsolete_messages;
mod picture;
mod properties;
mod scopes;
mod state;
#[cfg(test)]
mod tests;
mod violation_explanations;

use std::borrow::Cow;

use checker::system::{Course, Environment, Pending, Property, Protocol, Step, Witness};
use stateright::actor::Id;

use crate::protocols::shared::check_restarts;
use algorithm::Node;
use bugs::SeededBug;
use ghost_history::History;
use registry::{Bug, Describe, Naming, Picture, Scope, SystemStateOf, Table};
pub use scopes::Bounds;
use state::{Message, Replica, State, Timer};

/// The entry of the register on quorums in the registry of protocols.
pub struct QuorumRegister;

/// The modelled system: replicas and clients, with the bounds of a scope.
#[derive(Clone, Debug)]
pub struct Register {
    node: Node,
    /// Whether a run may end with the loss of all messages, so that properties about its end need not read them.
    has_unbounded_faults: bool,
}

impl Register {
    /// Returns the number of operations of all clients together.
    fn operations(&self) -> u8 {
        let clients = 1..=self.node.bounds.writers + self.node.bounds.readers;
        clients.map(|client| self.node.operations(client).len() as u8).sum()
    }
}

impl Protocol for Register {
    type Actor = Node;
    type Aux = History;

    fn actors(&self) -> Vec<Node> {
        vec![self.node.clone(); self.node.actors().into()]
    }

    fn environment(&self) -> Environment {
        let Bounds { crashes, restarts, losses, duplicates, background, .. } = self.node.bounds;
        Environment {
            crashes,
            restarts,
            losses,
            duplicates,
            timers: vec![("background", background)],
            purge: self.node.bounds.purge == 1,
            downtime: self.node.bounds.downtime == 1,
            ..Environment::default()
        }
    }

    fn properties(&self) -> Vec<Property<Register>> {
        properties::properties(&self.node.bounds)
    }

    fn reads_network(&self, property: &str) -> Option<bool> {
        let holds_despite_losses = match property {
            "nothing acknowledged is lost"
            | "a read repairs all replicas"
            | "no hint stays for good" => true,
            "replicas converge" => self.node.bounds.hints == 1 || self.node.bounds.exchange == 1,
            _ => false,
        };
        Some(!(self.has_unbounded_faults && holds_despite_losses))
    }

    fn expect_unbounded_faults(&mut self, _: &mut Environment) {
        self.has_unbounded_faults = true;
    }

    fn questions(&self) -> Vec<Property<Register>> {
        properties::questions(&self.node.bounds)
    }

    fn witness(&self, property: &str, course: &Course<'_, Register>) -> Option<Witness> {
        violation_explanations::witness(property, course)
    }

    fn initial_aux(&self) -> History {
        ghost_history::initial(self)
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Register>) {
        ghost_history::record(self, history, step);
    }

    /// Returns the index of the limit for this timer in the list `timers` of `environment`; `None` if the
    /// timer has no limit. The bound `background` limits the timers of repairs, which could otherwise fire
    /// for ever.
    fn timer_bound(&self, timer: &Timer) -> Option<usize> {
        matches!(timer, Timer::Hint | Timer::HandOver | Timer::Exchange).then_some(0)
    }

    /// Returns the indices of all replicas, because the protocol treats them alike. Returns none in scopes
    /// with hints, which go to the next replica, or with a partition, which cuts off the last replica.
    fn interchangeable(&self) -> Vec<usize> {
        let Bounds { replicas, hints, partition, .. } = self.node.bounds;
        if hints == 1 || partition == 1 { Vec::new() } else { (0..replicas.into()).collect() }
    }

    fn is_obsolete(&self, pending: &Pending<'_, Register>) -> bool {
        obsolete_messages::is_obsolete(self, pending)
    }

    fn may_crash(&self, actor: Id) -> bool {
        self.node.client(actor).is_none()
    }
}

impl Describe for QuorumRegister {
    type Protocol = Register;
    type Bounds = Bounds;

    const NAME: &'static str = "quorum-register";
    const PAPER: &'static str = "Attiya, Bar-Noy and Dolev, Sharing Memory Robustly in Message-Passing Systems, JACM 42(1), 1995";
    const SUMMARY: &'static str =
        "a register on N replicas without a leader: W store a write, R answer a read; with repairs";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        scopes::scopes()
    }

    fn part(&self, bounds: &Bounds) -> Option<&'static str> {
        match bounds {
            Bounds { partition: 1, .. } => Some("what a partition costs"),
            Bounds { losses: 1.., .. } | Bounds { hints: 1, .. } => Some("repairs"),
            _ => None,
        }
    }

    fn naming_for_users(&self) -> Naming {
        Naming::default()
            .related(&["abd", "dynamo", "cassandra"])
            .bound_aliases(&[("nodes", "replicas"), ("servers", "replicas")])
            .first_scopes(
                "small default large crash atomic regular stale read-repair hinted-handoff \
                 consistent available sloppy-quorum",
            )
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[("quorum_register/algorithm.rs", include_str!("algorithm.rs"))]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Register {
        let bug = bug.and_then(SeededBug::named);
        Register { node: Node { bounds: bounds.clone(), bug }, has_unbounded_faults: false }
    }

    fn kinds_within(&self, protocol: &Register) -> Vec<&'static str> {
        let bounds = &protocol.node.bounds;
        let mut kinds = vec!["Ask", "Answer", "Store", "Stored"];
        if bounds.hints == 1 {
            kinds.extend(["Hint", "Hinted", "HandOver", "TakenOver"]);
        }
        kinds.extend((bounds.exchange == 1).then_some("Exchange"));
        kinds
    }

    fn timers_within(&self, protocol: &Register) -> Vec<Timer> {
        let bounds = &protocol.node.bounds;
        let mut timers = vec![Timer::Next];
        if bounds.hints == 1 {
            timers.extend([Timer::Hint, Timer::HandOver]);
        }
        timers.extend((bounds.exchange == 1).then_some(Timer::Exchange));
        timers.extend((bounds.partition == 1).then_some(Timer::Heal));
        timers
    }

    fn name_within(&self, protocol: &Register, index: usize) -> String {
        match protocol.node.client(Id::from(index)) {
            Some(client) => format!("C{client}"),
            None => Replica(index as u8).to_string(),
        }
    }

    fn timeout_label(&self, actor: &str, timer: &Timer) -> String {
        let does = match timer {
            Timer::Next => "begins its next operation",
            Timer::Hint => "asks others to keep its write for replicas that do not answer",
            Timer::HandOver => "hands over the writes that it has kept for others",
            Timer::Exchange => "sends its record to all others",
            Timer::Heal => "is no longer cut off",
        };
        format!("{actor} {does}")
    }

    fn message_label(&self, message: &Message) -> String {
        labels::message(message)
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        labels::fields(state)
    }

    fn view(&self, protocol: &Register, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(protocol, state))
    }

    fn table(&self, protocol: &Register, state: &SystemStateOf<Self>) -> Option<Table> {
        Some(picture::table(protocol, state))
    }

    fn validate(&self, bounds: &Bounds) -> Result<(), String> {
        let Bounds { replicas, r, w, partition, crashes, .. } = *bounds;
        for (name, quorum) in [("r", r), ("w", w)] {
            if quorum > replicas {
                return Err(format!("{name} = {quorum}, but there are only {replicas} replicas"));
            }
        }
        if partition == 1 && replicas < 2 {
            return Err("a partition needs two replicas; set replicas=2, or partition=0".to_owned());
        }
        if partition == 1 && crashes > 0 {
            return Err(
                "crashes in a partition are not modelled; set crashes=0, or partition=0".to_owned()
            );
        }
        check_restarts(bounds.restarts, crashes)
    }
}
