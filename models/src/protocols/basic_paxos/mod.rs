//! Single-decree Paxos, after "Paxos Made Simple" (Lamport, ACM SIGACT News 32(4), 2001). The rules
//! have the form in which Ousterhout and Ongaro teach them ("Implementing Replicated Logs with
//! Paxos", lecture, 2013), with the variables minProposal, acceptedProposal and acceptedValue.
//!
//! # The idea
//!
//! Several proposers each propose a value, and exactly one value is to be chosen. A value is chosen
//! when a majority of the acceptors has accepted it, and this can never be undone. Each proposal
//! has a number. Before a proposer asks acceptors to accept its proposal, it asks a majority for
//! two things: a promise to accept no proposal with a lower number from now on, and a report of the
//! proposal that they accepted last. If any acceptor reports one, the proposer must propose the
//! reported value with the highest number, because that value may already be chosen. This is
//! enough, because any two majorities have an acceptor in common: this acceptor either reports the
//! earlier value to the later proposer, or refuses the earlier proposal.
//!
//! # Reading order
//!
//! - `scopes.rs`: the finite instances and the variants of the rules
//! - `state.rs`: states and messages
//! - `algorithm.rs`: the rules
//! - `properties.rs` and `ghost_history.rs`: the properties, and the record of the past that they need
//! - `violation_explanations.rs`: the sentence that explains a violation, with the actors and steps that cause it
//! - `bugs.rs`: the seeded bugs
//! - `obsolete_messages.rs`: which messages can be dropped because they have no effect any more
//! - `labels.rs`: short texts for states and messages
//! - `picture.rs`: the picture of a state for the explorer
//!
//! # What is modelled
//!
//! | the papers | here |
//! |---|---|
//! | acceptors, proposers, learners | separate actors, in this order; a proposer whose proposal is chosen also acts as a learner |
//! | minProposal, acceptedProposal, acceptedValue | `Acceptor`; all three are saved before the acceptor sends anything |
//! | Prepare, Accept, and their replies | separate messages; each reply carries the number of the request that it answers |
//! | proposal numbers | each proposer has its own numbers: with three proposers, the second has 2, 5, 8; a proposer keeps its last number on stable storage (section 2.5) |
//! | a new round | a proposer begins a new proposal after a reply with a number above n, or at any time, because safety must not depend on timing |
//! | clients | each proposer has a client that puts a value (8, 7, 6 and so on); other clients get the value from any actor that has learned it |
//!
//! # The variants
//!
//! Three formulations of the acceptor are published. They differ in the answer to a request that
//! the acceptor does not grant (the bound `acceptor`): a refusal, no answer, or the same answer as
//! to a granted request. Texts also differ in whether they compare numbers with `>` or with `>=`
//! (the bounds `prepare` and `accept`).
//!
//! - If each proposer has its own numbers, every one of these variants is safe, except for `>` on
//!   Accept together with acceptors that answer always.
//! - If two proposers may use the same number (the bound `numbering`), a variant is safe only if
//!   acceptors refuse or stay silent, and compare Prepare with `>`.
//! - With `>` on Accept no value can ever be chosen. If acceptors also answer always, proposers
//!   even believe that their value was chosen: the reply to Accept is minProposal = n, whether the
//!   acceptor has accepted the proposal or not.
//!
//! `known_violation` lists the violations of all variants, and a test checks every combination.
//!
//! # The register
//!
//! Clients see the chosen value as a register that is written once. A put is called when its
//! proposer begins, and returns when the proposer learns that its own value is chosen. If another
//! value is chosen, the put never returns. A get is called and returns in one step, when a client
//! asks an actor that has learned the value. Earlier calls or later returns would leave the order
//! of the operations more open, so these histories are the strictest test of linearizability.
//!
//! # What is left out, and why that is sound
//!
//! - *Loss.* On an unordered network, a lost message is the same as one that is never delivered,
//!   and every scope explores that. The bound `losses` exists only to show losses as events.
//! - *Sending a message again.* A single copy can already arrive at any time. The bound
//!   `duplicates` covers messages that arrive twice, and a proposer that asks again uses a new
//!   number.
//! - *Messages that can have no effect any more.* They are removed from the network (the bound
//!   `purge`, see `obsolete_messages.rs`).
//! - *Time while an actor is down* (the bound `downtime` = 0). A crashed actor restarts before
//!   anything else happens. The other actors cannot distinguish a crashed actor from a slow one.
//! - *Crashes of learners.* A learner that has lost its memory behaves like one that has received
//!   nothing yet.
//! - *Liveness.* Duelling proposers may go on for ever. A scope shows this only up to its highest
//!   number: all numbers are used, and nothing is chosen.

mod algorithm;
mod bugs;
mod ghost_history;
mod labels;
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

use checker::system::{Course, Environment, Pending, Property, Protocol, Step, Witness};
use stateright::actor::Id;

use crate::protocols::shared::check_restarts;
use algorithm::{Agent, Role, Rules};
use bugs::SeededBug;
use ghost_history::History;
use registry::play::FreePlay;
use registry::{Bug, Describe, Naming, Picture, Scope, SimulationHints, SystemStateOf};
pub use scopes::{AcceptRule, AcceptorRule, Beginning, Bounds, Numbering, PrepareRule};
use state::{Message, State, Timer};

/// Entry of Basic Paxos in the registry of protocols.
pub struct BasicPaxos;

/// The modelled system: acceptors, proposers and learners, with the bounds of a scope.
#[derive(Clone, Debug)]
pub struct Parliament {
    bounds: Bounds,
    rules: Rules,
}

impl Protocol for Parliament {
    type Actor = Agent;
    type Aux = History;

    fn actors(&self) -> Vec<Agent> {
        vec![Agent { rules: self.rules }; self.rules.actors()]
    }

    fn environment(&self) -> Environment {
        let Bounds { crashes, restarts, losses, duplicates, commands, .. } = self.bounds;
        Environment {
            crashes,
            restarts,
            losses,
            duplicates,
            commands,
            purge: self.bounds.purge == 1,
            downtime: self.bounds.downtime == 1,
            ..Environment::default()
        }
    }

    fn properties(&self) -> Vec<Property<Parliament>> {
        properties::properties(&self.bounds)
    }

    fn reads_network(&self, _: &str) -> Option<bool> {
        Some(false)
    }

    fn witness(&self, property: &str, course: &Course<'_, Parliament>) -> Option<Witness> {
        violation_explanations::witness(property, course)
    }

    fn initial_aux(&self) -> History {
        History::default()
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Parliament>) {
        ghost_history::record(self, history, step);
    }

    /// Returns a get, the only command that clients send. Puts need no command, because each proposer puts
    /// the value of its own client.
    fn command(&self, _: u8) -> Option<Message> {
        Some(Message::Get)
    }

    fn beyond(&self, state: &State) -> Option<&'static str> {
        let State::Proposer(proposer) = state else { return None };
        (proposer.number > self.bounds.numbers).then_some("numbers")
    }

    /// Returns the indices of the acceptors, which are interchangeable because the rules treat them alike.
    /// The exception is the first acceptor if the seeded bug makes it Byzantine. Proposers differ in their
    /// numbers and values.
    fn interchangeable(&self) -> Vec<usize> {
        let first = usize::from(self.rules.has(SeededBug::ByzantineAcceptor));
        (first..usize::from(self.bounds.acceptors)).collect()
    }

    fn is_obsolete(&self, pending: &Pending<'_, Parliament>) -> bool {
        obsolete_messages::is_obsolete(self, pending)
    }

    /// Returns whether an actor may crash: any but a learner. A learner that has lost its memory behaves like
    /// one that has received nothing yet, so a crash would show nothing new.
    fn may_crash(&self, actor: Id) -> bool {
        !matches!(self.rules.role(actor.into()), Role::Learner(_))
    }
}

impl Describe for BasicPaxos {
    type Protocol = Parliament;
    type Bounds = Bounds;

    const NAME: &'static str = "basic-paxos";
    const PAPER: &'static str =
        "Lamport, Paxos Made Simple, ACM SIGACT News 32(4), 2001 (section 2)";
    const SUMMARY: &'static str =
        "single-decree consensus: acceptors, proposers and learners choose one value";

    fn wants_unbounded_faults(&self) -> bool {
        true
    }

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        scopes::scopes()
    }

    fn hints_for_simulation(&self) -> SimulationHints {
        SimulationHints::new(&[], &["agreement", "validity", "linearizability"])
    }

    fn naming_for_users(&self) -> Naming {
        Naming::default()
            .related(&["synod", "single-decree"])
            .bound_aliases(&[("nodes", "acceptors"), ("servers", "acceptors")])
            .first_scopes(
                "small default large crash losses three-numbers learner half-accepted \
                 two-accepted five-seven-nine",
            )
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn scenario_text(&self) -> &'static str {
        include_str!("scenarios.txt")
    }

    fn free_play(&self) -> Option<&dyn FreePlay<Parliament, Bounds>> {
        Some(&play::Play)
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[("basic_paxos/algorithm.rs", include_str!("algorithm.rs"))]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Parliament {
        let Bounds { acceptors, proposers, learners, acceptor, prepare, accept, numbering, .. } =
            *bounds;
        let bug = bug.and_then(SeededBug::named);
        let rules =
            Rules { acceptors, proposers, learners, acceptor, prepare, accept, numbering, bug };
        Parliament { bounds: bounds.clone(), rules }
    }

    fn message_kinds(&self) -> &'static [&'static str] {
        &["Prepare", "PrepareReply", "Accept", "AcceptReply", "Refusal", "Accepted"]
    }

    fn timers(&self) -> Vec<Timer> {
        vec![Timer::Propose]
    }

    fn name_within(&self, protocol: &Parliament, index: usize) -> String {
        match protocol.rules.role(index) {
            Role::Acceptor(name) => name.letter().to_string(),
            Role::Proposer(index) => format!("P{}", index + 1),
            Role::Learner(index) => format!("L{}", index + 1),
        }
    }

    fn timeout_label(&self, proposer: &str, timer: &Timer) -> String {
        match timer {
            Timer::Propose => format!("{proposer} begins a proposal with its next number"),
        }
    }

    fn message_label(&self, message: &Message) -> String {
        labels::message(message)
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        labels::fields(state)
    }

    fn memory_labels(&self) -> &'static [(&'static str, &'static str)] {
        &[("minProposal", "its promise"), ("accepted", "the value that it had accepted")]
    }

    fn view(&self, protocol: &Parliament, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(protocol, state))
    }

    fn known_violation(&self, bounds: &Bounds) -> Option<&'static str> {
        let always = bounds.acceptor == AcceptorRule::AnswersAlways;
        let shared = bounds.numbering == Numbering::Shared && bounds.proposers >= 2;
        match bounds.accept {
            // With `>`, an acceptor that has promised n does not accept the proposal n. If acceptors answer
            // always, it still answers with minProposal = n. The proposer mistakes this answer for an
            // acceptance, and believes that its value is chosen.
            AcceptRule::Greater if always => Some("a learner learns only a chosen value"),
            _ if shared && (always || bounds.prepare == PrepareRule::GreaterOrEqual) => {
                Some("one value per number")
            }
            AcceptRule::Greater => Some("a value is chosen"),
            AcceptRule::GreaterOrEqual => None,
        }
    }

    fn validate(&self, bounds: &Bounds) -> Result<(), String> {
        check_restarts(bounds.restarts, bounds.crashes)
    }
}
