//! Fast Paxos, after sections 2.2, 3.1 and 3.2 of "Fast Paxos" (Lamport, Distributed Computing 19,
//! 2006).
//!
//! # The idea
//!
//! In classic Paxos, a proposal goes to a coordinator, which asks the acceptors to vote for it. In
//! a *fast round*, the coordinator does not wait for a proposal: it sends the message *any*, and
//! each acceptor votes for the first proposal that it receives. This saves one message delay, but
//! it has a price. Acceptors may vote for different values in one round, which is called a
//! *collision*, and fast rounds need larger quorums. After a collision, the coordinator recovers by
//! a further round in which it picks a value. One of the values may have the votes of a quorum in
//! spite of the collision. The coordinator must then pick this value.
//!
//! # The arithmetic of quorums
//!
//! A coordinator that picks a value for a round first asks a quorum Q for its votes. As far as Q
//! can tell, a value `v` may have been chosen in an earlier fast round if some quorum R of that
//! round could have voted for `v`. This is the case if every acceptor in both Q and R has voted for
//! `v` (`O4(v)` of the paper).
//!
//! At most one value may satisfy `O4`, or the coordinator could not decide. Therefore any two fast
//! quorums R and S and any quorum Q must have an acceptor in common. Otherwise the acceptors in
//! Q ∩ R could vote for `v`, those in Q ∩ S for `w`, and no vote would rule out either value. The
//! Quorum Requirement of §3.1 says:
//!
//! - (a) Any two quorums have an acceptor in common.
//! - (b) Any two fast quorums and any third quorum have an acceptor in common.
//!
//! Here, every set of the right size is a quorum: `q` of `n` acceptors in classic rounds, `f` in
//! fast rounds. Two such sets can be disjoint if their sizes add up to at most `n`. Three such sets
//! can have no common member if their complements together can cover all acceptors:
//! `(n − q) + (n − f) + (n − f) ≥ n`. The requirement is therefore:
//!
//! | | classic | fast |
//! |---|---|---|
//! | (a) | `2q > n` | `q + f > n`, `2f > n` |
//! | (b) | `q + 2f > 2n` | `3f > 2n` |
//!
//! | acceptors `n` | `q` | least `f` | |
//! |---|---|---|---|
//! | 3 | 2 | 3 | classic quorums are majorities; a fast round needs every acceptor |
//! | 4 | 3 | 3 | both kinds of rounds survive one crash |
//! | 5 | 3 | 4 | classic quorums are majorities; a fast round survives one crash |
//!
//! `Describe::validate` refuses bounds that do not meet the requirement, before a search begins. A
//! test compares the arithmetic with all possible sets. Two seeded bugs use majorities as fast
//! quorums in spite of the requirement, and the search then finds two chosen values.
//!
//! # Reading order
//!
//! - `scopes.rs`: the finite instances
//! - `quorums.rs`: the Quorum Requirement, and the rule of Figure 2
//! - `state.rs`: states and messages
//! - `algorithm.rs`: the actions
//! - `properties.rs` and `ghost_history.rs`: the properties, and the record of the past that they need
//! - `violation_explanations.rs`: the sentence that explains a violation
//! - `bugs.rs`: the seeded bugs
//! - `obsolete_messages.rs`: which messages can be dropped because they have no effect any more
//! - `labels.rs`: short texts for states and messages
//! - `picture.rs`: the picture of a state for the explorer
//!
//! # What is modelled
//!
//! | the paper | here |
//! |---|---|
//! | `rnd`, `vrnd`, `vval`; `crnd` | on stable storage, saved before a handler sends anything |
//! | `cval` | in memory only: a restarted coordinator begins a later round |
//! | Phase1a, Phase1b, Phase2a, Phase2b | a function for each in `algorithm.rs` |
//! | the *any* message | `Any`, sent if no acceptor has voted (k = 0 in Figure 2) |
//! | CoordinatedRecovery | phase 2b messages of round i are used as phase 1b messages of round i+1 |
//! | proposers | not actors, as in the paper's own specification: a random choice delivers a proposal to an agent that waits for one. The choice is named `proposal` for an acceptor and `value` for a coordinator |
//! | learners | the coordinator of a round learns the value that is chosen in it |
//! | rounds of a coordinator | in pairs: C1 has 1 and 2, C2 has 3 and 4, C1 has 5 and 6 |
//! | leader selection, CA2, CA2' | none: a coordinator may begin its next round at any time, which only adds behaviour |
//!
//! # What is left out, and why that is sound
//!
//! - *Lost proposals.* A proposer sends its value to all agents, and repeats this until a value is
//!   learned. Any proposal can therefore arrive at any time. An agent that does not wait for a
//!   proposal ignores it.
//! - *Sending a message again* (CA3). A single copy can already arrive late. The bound `duplicates`
//!   covers messages that arrive twice.
//! - *Loss.* On an unordered network, a lost message is the same as one that is never delivered,
//!   and every scope explores that. The bound `losses` exists only to show losses as events.
//! - *Messages that can have no effect any more.* They are removed from the network (the bound
//!   `purge`, see `obsolete_messages.rs`).
//! - *Time while an agent is down* (the bound `downtime` = 0). A crashed agent restarts before
//!   anything else happens. The other agents cannot distinguish a crashed agent from a slow one.
//! - *Skipping rounds.* A coordinator begins its rounds one by one. A skipped round is the same as
//!   one whose messages are never delivered.
//! - *A new round of a coordinator that has learned the value.* The search explores such a round in
//!   other runs, in which the coordinator has not received the last vote, and therefore has not
//!   learned the value.
//!
//! The following points leave out behaviour, so the search does not cover it:
//!
//! - With the bound `patience` = 0, a coordinator acts as soon as the first quorum has answered.
//!   With 1, it may also wait for more answers, as in the paper.
//! - A coordinator sends *any* if its round is fast and no acceptor has reported a vote, and in no
//!   other case. In this case, the paper also allows the coordinator to pick a proposed value. In
//!   some other cases, the paper allows *any*, but advises against it.
//! - *Uncoordinated recovery* (§3.2), *separate learners*, and the messages by which acceptors tell
//!   a coordinator of later rounds (CA1, which serves progress) are not modelled.
//!
//! # Two properties that differ from the paper in their wording
//!
//! *A chosen value stays chosen* is the paper's CP: every vote of a later round is for the chosen
//! value. Agreement follows from this property and from the rules within a round. The property
//! relies on acceptors that keep the votes by which the value was chosen: an acceptor always holds
//! its vote, or one of a later round.
//!
//! *At most one value per round* is true only of classic rounds. In fast rounds, acceptors may vote
//! for different values, which a `sometimes` property shows. There, each acceptor votes only once,
//! so at most one value can get the votes of a quorum.

mod algorithm;
mod bugs;
mod ghost_history;
mod labels;
mod obsolete_messages;
mod picture;
mod properties;
mod quorums;
mod scopes;
mod state;
#[cfg(test)]
mod tests;
mod violation_explanations;

use std::borrow::Cow;

use checker::system::{Course, Environment, Pending, Property, Protocol, Step, Witness};
use stateright::actor::Id;

use crate::protocols::shared::check_restarts;
use algorithm::Agent;
use bugs::SeededBug;
use ghost_history::History;
use quorums::Quorums;
use registry::{Bug, Describe, Naming, Picture, Scope, SystemStateOf};
pub use scopes::Bounds;
use state::COORDINATORS;
use state::{Acceptor, Message, State, Timer, Value};

/// Entry of Fast Paxos in the registry of protocols.
pub struct FastPaxos;

/// The modelled system: coordinators and acceptors, with the bounds of a scope.
#[derive(Clone, Debug)]
pub struct Agents {
    bounds: Bounds,
    bug: Option<SeededBug>,
}

impl Agents {
    /// Returns the quorums that the bounds define. With the seeded bugs `majority-of-three` and
    /// `majority-of-five`, a majority is enough for a fast quorum.
    fn quorums(&self) -> Quorums {
        let mut quorums = self.bounds.quorums();
        if matches!(self.bug, Some(SeededBug::MajorityOfThree | SeededBug::MajorityOfFive)) {
            quorums.fast = quorums.acceptors / 2 + 1;
        }
        quorums
    }
}

impl Protocol for Agents {
    type Actor = Agent;
    type Aux = History;

    fn actors(&self) -> Vec<Agent> {
        let Bounds { values, acceptors, patience, .. } = self.bounds;
        let quorums = self.quorums();
        let agent = Agent { quorums, values, patient: patience == 1, bug: self.bug };
        vec![agent; usize::from(COORDINATORS + acceptors)]
    }

    fn environment(&self) -> Environment {
        let Bounds { crashes, restarts, losses, duplicates, .. } = self.bounds;
        Environment {
            crashes,
            restarts,
            losses,
            duplicates,
            purge: self.bounds.purge == 1,
            downtime: self.bounds.downtime == 1,
            ..Environment::default()
        }
    }

    fn properties(&self) -> Vec<Property<Agents>> {
        properties::properties(&self.bounds)
    }

    fn reads_network(&self, _: &str) -> Option<bool> {
        Some(true)
    }

    fn witness(&self, property: &str, course: &Course<'_, Agents>) -> Option<Witness> {
        violation_explanations::witness(property, course)
    }

    fn initial_aux(&self) -> History {
        History::default()
    }

    fn begin_event(&self, history: &mut Cow<'_, History>) {
        if history.notable_event.is_some() {
            history.to_mut().notable_event = None;
        }
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Agents>) {
        ghost_history::record(self, history, step);
    }

    fn beyond(&self, state: &State) -> Option<&'static str> {
        let crnd = state.coordinator()?.crnd;
        (crnd > self.bounds.rounds).then_some("rounds")
    }

    /// Returns the indices of all acceptors. The rules of the paper treat acceptors alike, so the
    /// search can merge states that differ only in the names of acceptors.
    fn interchangeable(&self) -> Vec<usize> {
        (0..self.bounds.acceptors).map(|number| Acceptor(number).index()).collect()
    }

    fn is_obsolete(&self, pending: &Pending<'_, Agents>) -> bool {
        obsolete_messages::is_obsolete(self, pending)
    }

    /// Returns whether this agent may crash. A coordinator that has no round in this scope never
    /// does anything, so its crashes are left out.
    fn may_crash(&self, actor: Id) -> bool {
        let index = usize::from(actor) as u8;
        index >= COORDINATORS || Quorums::next_round(index, 0) <= self.bounds.rounds
    }
}

impl Describe for FastPaxos {
    type Protocol = Agents;
    type Bounds = Bounds;

    const NAME: &'static str = "fast-paxos";
    const PAPER: &'static str = "Lamport, Fast Paxos, Distributed Computing 19, 2006 (sections \
                                 2.2, 3.1 and 3.2)";
    const SUMMARY: &'static str = "consensus on one value in two message delays, with collisions \
                                   and recovery from them";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        scopes::scopes()
    }

    fn naming_for_users(&self) -> Naming {
        Naming::default().bound_aliases(&[("nodes", "acceptors"), ("servers", "acceptors")])
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[
            ("fast_paxos/algorithm.rs", include_str!("algorithm.rs")),
            ("fast_paxos/mod.rs", include_str!("mod.rs")),
        ]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Agents {
        Agents { bounds: bounds.clone(), bug: bug.and_then(SeededBug::named) }
    }

    fn message_kinds(&self) -> &'static [&'static str] {
        &["Phase1a", "Phase1b", "Phase2a", "Any", "Phase2b"]
    }

    fn timers(&self) -> Vec<Timer> {
        vec![Timer::NewRound, Timer::Decide]
    }

    fn actor_name(&self, index: usize) -> String {
        match Acceptor::at(index) {
            Some(Acceptor(number)) => format!("A{}", number + 1),
            None => format!("C{}", index + 1),
        }
    }

    fn timeout_label(&self, coordinator: &str, timer: &Timer) -> String {
        match timer {
            Timer::NewRound => format!("{coordinator} begins its next round"),
            Timer::Decide => format!("{coordinator} stops waiting for more answers"),
        }
    }

    fn choice_label(&self, agent: &str, key: &str, value: &Value) -> String {
        match key {
            algorithm::PROPOSAL => format!("{agent} receives the proposal {value}"),
            _ => format!("{agent} picks {value}"),
        }
    }

    fn message_label(&self, message: &Message) -> String {
        labels::message(message)
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        labels::fields(state)
    }

    fn memory_labels(&self) -> &'static [(&'static str, &'static str)] {
        &[("rnd", "its promise"), ("crnd", "the round that it had begun")]
    }

    fn view(&self, protocol: &Agents, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(protocol, state))
    }

    /// Checks the Quorum Requirement of section 3.1, and that there are at most as many restarts as
    /// crashes.
    fn validate(&self, bounds: &Bounds) -> Result<(), String> {
        bounds.quorums().requirement()?;
        check_restarts(bounds.restarts, bounds.crashes)
    }
}
