//! The ballot leader election of Omni-Paxos (Ng, Haridi and Carbone, EuroSys 2023), after the authors' implementation.
//!
//! # The idea
//!
//! Other protocols ask whether the leader is alive. This election asks whether the leader is *quorum-connected*, which
//! means that a majority answers it. In each round, a server sends heartbeats to all others. An answer has the sender's
//! ballot, and says whether the sender is quorum-connected. A server that a majority has answered elects the highest
//! such ballot. Neither votes nor logs matter, and no server passes on the name of its leader. One server that reaches
//! a majority is therefore enough for a lasting leader.
//!
//! # What is left out
//!
//! - *The log.* Of its replication, only the promise of a ballot is modelled.
//! - *The numbers of rounds.* A late answer counts in the round in which it arrives, and is not discarded.
//! - *Crashes.* A crashed server is like one whose messages are lost. Restarts are not modelled.

mod algorithm;
mod bugs;
mod liveness;
mod picture;
mod properties;
mod scopes;
mod state;

use std::borrow::Cow;

use checker::system::{Course, Environment, Liveness, Property, Protocol, Step, Witness};
use stateright::actor::Id;

use algorithm::Server;
use bugs::SeededBug;
use properties::History;
use registry::{Bug, Describe, LivenessBug, Picture, Scope, SystemStateOf, Table, Variant};
pub use scopes::Bounds;
use state::{Message, Reply, State, Timer};

/// The entry of Omni-Paxos in the registry of protocols.
pub struct OmniPaxos;

/// A cluster that elects its leader like Omni-Paxos, within bounds.
#[derive(Clone, Debug)]
pub struct Cluster {
    bounds: Bounds,
    bug: Option<SeededBug>,
}

impl Protocol for Cluster {
    type Actor = Server;
    type Aux = History;

    fn actors(&self) -> Vec<Server> {
        vec![Server { cluster: self.bounds.servers, bug: self.bug }; self.bounds.servers.into()]
    }

    fn environment(&self) -> Environment {
        let timers = vec![("timeouts", self.bounds.timeouts)];
        Environment { timers, rounds: self.bounds.rounds == 1, ..Environment::default() }
    }

    fn properties(&self) -> Vec<Property<Cluster>> {
        properties::properties(&self.bounds)
    }

    fn reads_network(&self, _: &str) -> Option<bool> {
        Some(false)
    }

    fn witness(&self, property: &str, course: &Course<'_, Cluster>) -> Option<Witness> {
        properties::witness(property, course)
    }

    fn initial_aux(&self) -> History {
        History {
            highest: vec![0; self.bounds.servers.into()],
            went_back: false,
            elected_alone: false,
            broke_promise: false,
        }
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Cluster>) {
        properties::record(self, history, step);
    }

    fn timer_bound(&self, _: &Timer) -> Option<usize> {
        Some(0)
    }

    fn may_crash(&self, _: Id) -> bool {
        false
    }

    fn liveness(&self) -> Option<&dyn Liveness<Self>> {
        Some(self)
    }
}

impl Describe for OmniPaxos {
    type Protocol = Cluster;
    type Bounds = Bounds;

    const NAME: &'static str = "omni-paxos";
    const PAPER: &'static str = "Ng, Haridi and Carbone, Omni-Paxos: Breaking the Barriers of Partial \
                                 Connectivity, EuroSys 2023";
    const SUMMARY: &'static str =
        "an election that finds a lasting leader if only one server reaches a majority";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        scopes::scopes()
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn liveness_bugs(&self) -> &'static [LivenessBug] {
        bugs::LIVENESS_BUGS
    }

    fn variants(&self) -> &'static [Variant] {
        &[Variant { title: "Omni-Paxos", scope: None, set: &[] }]
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[("omni_paxos/algorithm.rs", include_str!("algorithm.rs"))]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Cluster {
        Cluster { bounds: bounds.clone(), bug: bug.and_then(SeededBug::named) }
    }

    fn view(&self, _: &Cluster, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(state))
    }

    fn table(&self, _: &Cluster, state: &SystemStateOf<Self>) -> Option<Table> {
        Some(picture::table(state))
    }

    fn message_kinds(&self) -> &'static [&'static str] {
        &["Heartbeat", "Reply", "Prepare"]
    }

    fn timers(&self) -> Vec<Timer> {
        vec![Timer::Round]
    }

    fn timeout_label(&self, server: &str, _: &Timer) -> String {
        format!("{server} ends a round of heartbeats")
    }

    fn message_label(&self, message: &Message) -> String {
        match message {
            Message::Heartbeat => "Heartbeat".to_owned(),
            Message::Reply(reply) => format!("Reply(ballot {})", ballot(*reply)),
            Message::Prepare(ballot) => format!("Prepare(ballot {ballot})"),
        }
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        let heard: Vec<_> = state.heard.keys().map(ToString::to_string).collect();
        let fields = [
            ("ballot", ballot(state.own)),
            ("leader", if state.leader == 0 { "-".to_owned() } else { state.leader.to_string() }),
            ("promised", state.promised.to_string()),
            ("heard", format!("[{}]", heard.join(" "))),
        ];
        fields.map(|(name, value)| (name.to_owned(), value)).into()
    }
}

/// Describes a server's ballot, and says if the server reaches no majority.
fn ballot(Reply { ballot, connected }: Reply) -> String {
    if connected { ballot.to_string() } else { format!("{ballot}, no majority") }
}
