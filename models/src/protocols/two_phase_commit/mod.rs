//! Two-phase commit with presumed abort (Gray, *Notes on Data Base Operating Systems*, 1978; Mohan, Lindsay
//! and Obermarck, *Transaction Management in the R\* Distributed Database Management System*, ACM TODS 11(4),
//! 1986), and Paxos Commit, in which participants need not wait for a crashed coordinator (Gray and Lamport,
//! *Consensus on Transaction Commit*, ACM TODS 31(1), 2006).
//!
//! # The idea
//!
//! A transaction has parts at several participants. Either all parts take effect, or none. Therefore a
//! coordinator first asks all participants for their votes. A participant that votes yes gives up its right
//! to abort, and from then on follows the decision. When all have voted yes, the coordinator logs that it
//! commits, and tells the participants. A single no is enough to abort.
//!
//! A participant that has voted yes and does not hear the outcome is *in doubt*. This participant can ask the
//! coordinator and the other participants. If the coordinator is down and all other running participants are in
//! doubt too, the participant is *blocked*: it has to hold its locks until the coordinator is back. This is not
//! a mistake in the protocol. Every atomic commit in which a single process decides has such states. Paxos
//! Commit avoids them, because a majority of the participants knows the decision. The price is a further message
//! delay in every transaction.
//!
//! # Reading order
//!
//! `scopes.rs` (the finite instances and the variants), `state.rs` (state and messages), `config.rs` (the
//! configuration that all actors share), `algorithm.rs` (two-phase commit), `paxos_commit.rs` (the rules that
//! only Paxos Commit has), `heuristic_decisions.rs` (an operator decides by hand), `properties.rs` with
//! `ghost_history.rs` (the properties that are checked), `violation_explanations.rs` (explanations of
//! violations), `bugs.rs` (the seeded bugs), `obsolete_messages.rs` (messages that can be dropped).
//!
//! # What is modelled
//!
//! | the papers | here |
//! |---|---|
//! | resource managers, transaction manager | participants P1, P2 and so on, coordinator C; one transaction |
//! | PREPARE, YES and NO, COMMIT and ABORT, ACK | messages |
//! | presumed abort | the coordinator's log has a commit until all have acknowledged it; without it, the answer is *abort* |
//! | a participant fails before it has voted | its work was only in memory: it has aborted |
//! | cooperative termination | a participant in doubt asks all others; one that has not voted then aborts |
//! | heuristic decisions of XA | an operator commits or aborts the part of a participant in doubt |
//! | the acceptors of Paxos Commit | the participants; one that is in doubt can lead a ballot |
//!
//! # What is left out, and why that is sound
//!
//! - *Loss* and *repetition* of messages: see `docs/guarantees.md`. A question without an answer stays
//!   in flight until a participant can answer it, which has the effect of asking again.
//! - *The faster variant of Paxos Commit*, in which acceptors send the accepted votes to all participants: it saves a
//!   message delay, and does not change which votes are chosen.
//! - *Read-only participants* and trees of coordinators: they save messages, and do not change which outcomes
//!   are possible.

mod algorithm;
mod bugs;
mod config;
mod ghost_history;
mod heuristic_decisions;
mod labels;
mod liveness;
mod obsolete_messages;
mod paxos_commit;
mod picture;
mod properties;
mod scopes;
mod state;
#[cfg(test)]
mod tests;
mod violation_explanations;

use std::borrow::Cow;

use checker::system::{Course, Environment, Liveness, Pending, Property, Protocol, Step, Witness};

use crate::protocols::shared::{Optional, check_restarts};
use bugs::SeededBug;
use config::{Agent, SharedConfig};
use ghost_history::{ByHand, History};
use registry::{Bug, Describe, Naming, Picture, Scope, SystemStateOf, Table};
pub use scopes::{Bounds, Variant};
use state::{Decision, Message, Participant, State, Timer};

/// The entry of two-phase commit in the registry of protocols.
pub struct TwoPhaseCommit;

/// The modelled system: a coordinator and participants, with the bounds of a scope.
#[derive(Clone, Debug)]
pub struct Transaction {
    bounds: Bounds,
    shared: SharedConfig,
}

impl Protocol for Transaction {
    type Actor = Agent;
    type Aux = History;

    fn actors(&self) -> Vec<Agent> {
        vec![Agent { shared: self.shared }; self.shared.actors()]
    }

    fn environment(&self) -> Environment {
        let Bounds { crashes, restarts, duplicates, repeats, heuristics, .. } = self.bounds;
        Environment {
            crashes,
            restarts,
            duplicates,
            // The client's command is the request to commit. The variant `specification` needs no client, because
            // participants vote there without being asked.
            commands: if self.bounds.variant == Variant::Specification { 0 } else { 1 + repeats },
            timers: if heuristics > 0 { vec![("heuristics", heuristics)] } else { Vec::new() },
            purge: self.bounds.purge == 1,
            downtime: self.bounds.downtime == 1,
            ..Environment::default()
        }
    }

    fn properties(&self) -> Vec<Property<Transaction>> {
        properties::properties(&self.bounds)
    }

    fn reads_network(&self, property: &str) -> Option<bool> {
        Some(property != "a transaction is committed without the coordinator")
    }

    fn witness(&self, property: &str, course: &Course<'_, Transaction>) -> Option<Witness> {
        violation_explanations::witness(property, course)
    }

    fn initial_aux(&self) -> History {
        let by_hand = Optional::when(self.shared.has_operator, ByHand::default);
        History { by_hand, ..History::default() }
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Transaction>) {
        ghost_history::record(self, history, step);
    }

    fn command(&self, _: u8) -> Option<Message> {
        Some(Message::Begin)
    }

    fn timer_bound(&self, timer: &Timer) -> Option<usize> {
        matches!(timer, Timer::ByHand(_)).then_some(0)
    }

    fn beyond(&self, state: &State) -> Option<&'static str> {
        let State::Participant(state) = state else { return None };
        let promised = state.log.acceptor.get().map_or(0, |acceptor| acceptor.promised);
        (promised > self.bounds.ballots).then_some("ballots")
    }

    /// Returns the indices of all participants, because the protocol treats them alike. Paxos Commit is an
    /// exception, because each ballot belongs to a certain participant.
    fn interchangeable(&self) -> Vec<usize> {
        match self.bounds.variant {
            Variant::PaxosCommit => Vec::new(),
            _ => self.everybody().iter().map(Participant::index).collect(),
        }
    }

    fn is_obsolete(&self, pending: &Pending<'_, Transaction>) -> bool {
        obsolete_messages::is_obsolete(self, pending)
    }

    fn liveness(&self) -> Option<&dyn Liveness<Self>> {
        // The module of the paper repeats no message, and is not meant to survive a loss.
        (self.bounds.variant != Variant::Specification).then_some(self)
    }
}

impl Describe for TwoPhaseCommit {
    type Protocol = Transaction;
    type Bounds = Bounds;

    const NAME: &'static str = "two-phase-commit";
    const PAPER: &'static str =
        "Gray and Lamport, Consensus on Transaction Commit, ACM TODS 31(1), 2006";
    const SUMMARY: &'static str = "atomic commit: all parts of a transaction take effect, or none; and when participants have to wait";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        scopes::scopes()
    }

    fn part(&self, bounds: &Bounds) -> Option<&'static str> {
        match bounds.variant {
            Variant::PaxosCommit => Some("without blocking: Paxos Commit"),
            _ if bounds.heuristics > 0 => Some("with an operator: heuristic decisions"),
            _ => None,
        }
    }

    fn naming_for_users(&self) -> Naming {
        Naming::default()
            .related(&["2pc", "paxos-commit"])
            .bound_aliases(&[("nodes", "participants"), ("servers", "participants")])
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn variants(&self) -> &'static [registry::Variant] {
        liveness::VARIANTS
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[
            ("two_phase_commit/algorithm.rs", include_str!("algorithm.rs")),
            ("two_phase_commit/paxos_commit.rs", include_str!("paxos_commit.rs")),
            ("two_phase_commit/heuristic_decisions.rs", include_str!("heuristic_decisions.rs")),
            ("two_phase_commit/config.rs", include_str!("config.rs")),
        ]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Transaction {
        let bug = bug.and_then(SeededBug::named);
        let Bounds { participants, variant, unheard, heuristics, .. } = *bounds;
        let (is_unheard, has_operator) = (unheard == 1, heuristics > 0);
        let shared = SharedConfig { participants, variant, is_unheard, has_operator, bug };
        Transaction { bounds: bounds.clone(), shared }
    }

    fn kinds_within(&self, protocol: &Transaction) -> Vec<&'static str> {
        match protocol.bounds.variant {
            Variant::PresumedAbort => {
                let mut kinds =
                    vec!["Prepare", "Yes", "No", "Commit", "Abort", "Acknowledge", "Ask"];
                kinds.extend(protocol.shared.has_operator.then_some("Damage"));
                kinds
            }
            Variant::PaxosCommit => {
                vec!["Prepare", "Phase1a", "Phase1b", "Phase2a", "Phase2b", "Commit", "Abort"]
            }
            Variant::Specification => vec!["Yes", "Commit", "Abort"],
        }
    }

    fn timers_within(&self, protocol: &Transaction) -> Vec<Timer> {
        match protocol.bounds.variant {
            Variant::PresumedAbort => {
                let mut timers = vec![Timer::Refuse, Timer::GiveUp, Timer::Ask];
                timers
                    .extend(protocol.shared.has_operator.then_some(Timer::ByHand(Decision::Abort)));
                timers
            }
            Variant::PaxosCommit => vec![Timer::Refuse, Timer::Finish],
            Variant::Specification => {
                vec![Timer::Prepare, Timer::Refuse, Timer::GiveUp, Timer::Decide]
            }
        }
    }

    fn actor_name(&self, index: usize) -> String {
        Participant::at(index).map_or("C".to_owned(), |participant| participant.to_string())
    }

    fn timeout_label(&self, actor: &str, timer: &Timer) -> String {
        let does = match timer {
            Timer::Prepare => "votes to commit",
            Timer::Refuse => "aborts its part",
            Timer::GiveUp => "has waited long enough, and aborts",
            Timer::Decide => "has every vote, and commits",
            Timer::Ask | Timer::Finish => "has waited long enough for the outcome",
            Timer::ByHand(Decision::Commit) => "is committed by an operator",
            Timer::ByHand(Decision::Abort) => "is aborted by an operator",
        };
        format!("{actor} {does}")
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        labels::fields(state)
    }

    fn memory_labels(&self) -> &'static [(&'static str, &'static str)] {
        &[("phase", "its decision"), ("status", "its vote")]
    }

    fn view(&self, protocol: &Transaction, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(protocol, state))
    }

    fn table(&self, protocol: &Transaction, state: &SystemStateOf<Self>) -> Option<Table> {
        Some(picture::table(protocol, state))
    }

    fn validate(&self, bounds: &Bounds) -> Result<(), String> {
        if bounds.variant == Variant::Specification && bounds.crashes > 0 {
            return Err(
                "variant=specification has no crashes; set crashes=0, or choose another variant"
                    .to_owned(),
            );
        }
        if bounds.variant != Variant::PaxosCommit && bounds.ballots > 0 {
            return Err(
                "only participants of Paxos Commit have ballots; set variant=paxos-commit, \
                        or ballots=0"
                    .to_owned(),
            );
        }
        let is_asking = bounds.variant == Variant::PresumedAbort;
        if !is_asking && (bounds.heuristics > 0 || bounds.unheard > 0) {
            return Err("only participants of two-phase commit ask for the outcome, or are decided by hand; \
                        set variant=presumed-abort, or heuristics=0 and unheard=0"
                .to_owned());
        }
        check_restarts(bounds.restarts, bounds.crashes)
    }
}
