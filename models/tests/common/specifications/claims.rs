//! Statements that must be true of the specifications, and of the protocols that are compared with them.
//! `specifications.rs` verifies them for small instances, and `long.rs` for larger ones.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

use checker::system::Cue::{self, Choose, Deliver, Timeout};
use checker::system::System;
use checker::{Options, Verdict, Watch, search};
use models::protocols::basic_paxos::{self, BasicPaxos};
use models::protocols::fast_paxos::{Bounds, FastPaxos};
use models::protocols::two_phase_commit::{self, TwoPhaseCommit};
use registry::Describe;
use stateright::{Checker, Model};

use super::observed;
use super::paxos::{Acceptor, Ballot, Paxos, Value, Votes};
use super::transaction_commit::{
    self, Decision, Manager, Message, Status, TransactionCommit, TwoPhase,
};

/// Explores a model with the default engine and with one of stateright, which have to find the same number of
/// states. Returns the number of distinct states, and the depth in steps.
pub fn counted<M>(model: M) -> (u64, u32)
where
    M: Model<State: Clone + Debug + Eq + Hash + Send + Sync> + Clone + Send + Sync + 'static,
    M::Action: Clone + Debug + PartialEq + Send + Sync,
{
    let found = search(&Arc::new(model.clone()), &Options::default(), &Watch::new());
    let found = found.expect("a report");
    assert!(found.complete && found.verdict == Verdict::Holds);
    // stateright stops when every property is decided. An `always` property that holds is never decided, so
    // stateright explores all states here.
    let theirs = model.checker().spawn_dfs().join();
    assert_eq!(theirs.unique_state_count() as u64, found.distinct);
    (found.distinct, found.depth)
}

/// Returns all sets of votes that Fast Paxos can reach in classic rounds after the events of `script`. Round 1 of
/// Fast Paxos corresponds to ballot 0 of the specification, round 2 to ballot 1, and so on.
fn votes_of_fast_paxos(rounds: u8, script: &[Cue]) -> BTreeSet<Votes> {
    let calm = Bounds { crashes: 0, restarts: 0, ..Bounds::default() };
    let bounds = Bounds { schedule: 0, rounds, ..calm };
    let system = System::new(FastPaxos.protocol(&bounds, None)).expect("a system");
    let system = system.behind(script).expect("a script that can be played");
    observed(&system, |state| {
        let votes = state.aux.votes.iter().flat_map(|votes| {
            let (ballot, value) = (votes.round - 1, votes.value.0);
            votes.voters.iter().map(move |acceptor| (acceptor.0, ballot, value))
        });
        votes.collect()
    })
}

/// Verifies that the scope `specification` of two-phase commit has exactly the same states as the TLA+
/// module.
pub fn two_phase_commit_has_the_specified_states(managers: u8) {
    let variant = two_phase_commit::Variant::Specification;
    let bounds = two_phase_commit::Bounds { participants: managers, variant, ..Default::default() };
    let system = System::new(TwoPhaseCommit.protocol(&bounds, None)).expect("a system");
    let specified = observed(&TwoPhase { managers }, Clone::clone);
    let states = observed(&system, |state| format!("{state:?}"));
    assert_eq!(states.len(), specified.len());
    let found = observed(&system, |state| {
        let history = &state.aux;
        let voted: BTreeSet<Manager> = history.voted.iter().map(|manager| manager.0).collect();
        let status = |manager: Manager| {
            if history.aborted.iter().any(|other| other.0 == manager) {
                Status::Aborted
            } else if history.committed.iter().any(|other| other.0 == manager) {
                Status::Committed
            } else if voted.contains(&manager) {
                Status::Prepared
            } else {
                Status::Working
            }
        };
        // These types of the protocol are private, so the test recognises values by their `Debug` text.
        let (decision, told) = match &*format!("{:?}", history.told) {
            "[Commit]" => (Decision::Commit, Some(Message::Commit)),
            "[Abort]" => (Decision::Abort, Some(Message::Abort)),
            _ => (Decision::Init, None),
        };
        let is_vote = |message: &dyn Debug| format!("{message:?}") == "Yes";
        let in_flight = state.network.in_flight().into_iter();
        let unheard = in_flight.filter(|envelope| is_vote(&envelope.message));
        let unheard: BTreeSet<_> =
            unheard.map(|envelope| usize::from(envelope.from) as Manager - 1).collect();
        transaction_commit::State {
            statuses: (0..managers).map(status).collect(),
            decision,
            prepared: voted.difference(&unheard).copied().collect(),
            messages: voted.iter().copied().map(Message::Prepared).chain(told).collect(),
        }
    });
    assert_eq!(found, specified);
    // Two-phase commit also has to reach exactly those states of the participants that transaction commit
    // allows.
    let statuses: BTreeSet<_> = found.into_iter().map(|state| state.statuses).collect();
    assert_eq!(statuses, observed(&TransactionCommit { managers }, Clone::clone));
}

/// Converts lists of values to a set of sets, as [`Paxos::outcomes`] returns it.
pub fn sets<const N: usize>(outcomes: [&[u8]; N]) -> BTreeSet<BTreeSet<u8>> {
    outcomes.into_iter().map(|values| values.iter().copied().collect()).collect()
}

/// Returns a script for Fast Paxos: the coordinator C1 of round 1 asks for votes for `a`, and `voters`
/// acceptors vote.
fn accepted_by(voters: usize) -> Vec<Cue> {
    let (coordinator, first) = (0, 2);
    let mut script = vec![Timeout(coordinator, "NewRound")];
    script.extend([first, first + 1].map(|to| Deliver(coordinator, to, "Phase1a")));
    script.extend([first, first + 1].map(|from| Deliver(from, coordinator, "Phase1b")));
    script.extend([Timeout(coordinator, "Decide"), Choose(coordinator, "value", "a")]);
    script.extend((first..first + voters).map(|to| Deliver(coordinator, to, "Phase2a")));
    script
}

/// Verifies that acceptors of Fast Paxos can reach exactly the votes that the specification of Paxos allows,
/// if all rounds are classic.
pub fn compare_votes_of_fast_paxos(rounds: u8) {
    let (specified, found) =
        (Paxos::new(3, 0..rounds, 2).vote_sets(), votes_of_fast_paxos(rounds, &[]));
    assert_eq!(specified.len(), found.len());
    assert_eq!(specified, found);
}

/// Verifies that Fast Paxos and the specification of Paxos allow the same votes after one or two of three
/// acceptors have accepted a value. A value that one acceptor has accepted may be chosen later or not; a
/// value that two have accepted is chosen.
pub fn compare_votes_of_fast_paxos_after_accepted_values(rounds: u8) {
    let one: Option<(Ballot, Value)> = Some((0, 1));
    for (accepted, outcomes) in
        [(vec![one], sets([&[], &[1], &[2]])), (vec![one, one], sets([&[1]]))]
    {
        let paxos = Paxos::new(3, 0..rounds, 2).after(&accepted);
        assert_eq!(paxos.outcomes(), outcomes, "{accepted:?}");
        let found = votes_of_fast_paxos(rounds, &accepted_by(accepted.len()));
        assert_eq!(paxos.vote_sets(), found, "{accepted:?}");
    }
}

/// Votes in the form in which the history of Basic Paxos records them. Once votes have chosen a value, the
/// history no longer records the acceptors that cast them, so the acceptor is `None`.
type Outline = BTreeSet<(Option<Acceptor>, Ballot, Value)>;

fn outline(paxos: &Paxos, votes: &Votes) -> Outline {
    let chosen_in = |ballot| {
        let votes = votes.iter().filter(|vote| vote.1 == ballot).copied().collect();
        !paxos.chosen(&votes).is_empty()
    };
    let vote = |&(acceptor, ballot, value): &(Acceptor, Ballot, Value)| {
        ((!chosen_in(ballot)).then_some(acceptor), ballot, value)
    };
    votes.iter().map(vote).collect()
}

fn outlines(paxos: &Paxos) -> BTreeSet<Outline> {
    paxos.vote_sets().iter().map(|votes| outline(paxos, votes)).collect()
}

/// Returns the votes that Basic Paxos can reach after the events of `script`, each set of votes as an [`Outline`].
/// The first proposer wants value 1, the second proposer value 2, and so on.
fn outlines_of_basic_paxos(proposers: u8, numbers: u8, script: &[Cue]) -> BTreeSet<Outline> {
    let calm = basic_paxos::Bounds { crashes: 0, restarts: 0, duplicates: 0, ..Default::default() };
    let bounds = basic_paxos::Bounds { proposers, numbers, commands: 0, ..calm };
    let system = System::new(BasicPaxos.protocol(&bounds, None)).expect("a system");
    let system = system.behind(script).expect("a script that can be played");
    // Proposers of the protocol want the values 8, 7 and so on. The specification calls these values 1, 2 and
    // so on.
    let value = |wanted: u8| 9 - wanted;
    observed(&system, |state| {
        let open = state.aux.votes.iter().flat_map(|(proposal, voters)| {
            voters.iter().map(|acceptor| (Some(acceptor.0), proposal.number, value(proposal.value)))
        });
        let chosen = state.aux.chosen.iter();
        open.chain(chosen.map(|proposal| (None, proposal.number, value(proposal.value)))).collect()
    })
}

/// Returns a specification in which the leader of each ballot wants the value of the proposer that owns the
/// ballot's number. Proposers take turns: of two proposers, the first owns the numbers 1 and 3.
fn paxos_of_proposers(proposers: u8, numbers: u8) -> Paxos {
    let wanted = (1..=numbers).map(|number| (number, 1 + (number - 1) % proposers));
    Paxos::new(3, 1..=numbers, proposers).wanting(wanted)
}

/// Verifies that acceptors of Basic Paxos can reach exactly the votes that the specification of Paxos allows,
/// if the leader of each ballot wants the same value as the proposer with this number. A proposer uses its
/// numbers one after the other, while the specification uses all ballots at once. This makes no difference to
/// the votes: a request for votes in a ballot depends only on lower ballots, so it could also have been sent
/// before a higher ballot began.
pub fn compare_votes_of_basic_paxos(proposers: u8, numbers: u8) {
    let specified = outlines(&paxos_of_proposers(proposers, numbers));
    let found = outlines_of_basic_paxos(proposers, numbers, &[]);
    assert_eq!(specified.len(), found.len());
    assert_eq!(specified, found);
}

/// Verifies that Basic Paxos can reach all votes that the specification allows if the leaders of its ballots
/// can want any value. With two numbers, there are only two cases, apart from the names of the values: one
/// proposer uses both numbers, or two proposers use one number each.
pub fn compare_votes_of_basic_paxos_for_any_wanted_value() {
    let found = (1..=2).flat_map(|proposers| outlines_of_basic_paxos(proposers, 2, &[]));
    let renamed = |outline: Outline| -> [Outline; 2] {
        let other = outline.iter().map(|(acceptor, ballot, value)| (*acceptor, *ballot, 3 - value));
        [other.collect(), outline]
    };
    let found: BTreeSet<Outline> = found.flat_map(renamed).collect();
    assert_eq!(outlines(&Paxos::new(3, 1..=2, 2)), found);
}

/// Returns a script for Basic Paxos: P1 proposes its value with the number 1, and `voters` acceptors accept
/// it.
fn first_accepted_by(voters: usize) -> Vec<Cue> {
    let proposer = 3;
    let mut script = vec![Timeout(proposer, "Propose")];
    script.extend([0, 1].map(|to| Deliver(proposer, to, "Prepare")));
    script.extend([0, 1].map(|from| Deliver(from, proposer, "PrepareReply")));
    script.extend((0..voters).map(|to| Deliver(proposer, to, "Accept")));
    script
}

/// Verifies that Basic Paxos with two proposers and the specification of Paxos allow the same votes after one
/// or two of three acceptors have accepted a value.
pub fn compare_votes_of_basic_paxos_after_accepted_values(numbers: u8) {
    let one: Option<(Ballot, Value)> = Some((1, 1));
    for (accepted, outcomes) in
        [(vec![one], sets([&[], &[1], &[2]])), (vec![one, one], sets([&[1]]))]
    {
        let paxos = paxos_of_proposers(2, numbers).after(&accepted);
        assert_eq!(paxos.outcomes(), outcomes, "{accepted:?}");
        let found = outlines_of_basic_paxos(2, numbers, &first_accepted_by(accepted.len()));
        assert_eq!(outlines(&paxos), found, "{accepted:?}");
    }
}
