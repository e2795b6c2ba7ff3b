//! Tests of the specifications in `common/specifications`, which must have exactly as many states as other
//! model checkers have published. The actors of a protocol must be able to vote for and choose exactly the
//! values that its specification allows. `long.rs` tests larger instances.

use std::collections::BTreeSet;

use crate::common::specifications::claims::{self, counted, sets};
use crate::common::specifications::observed;
use crate::common::specifications::paxos::Paxos;
use crate::common::specifications::transaction_commit::{Status, TransactionCommit, TwoPhase};
use stateright::Model;

/// The published number of states is 34.
#[test]
fn transaction_commit_has_the_published_number_of_states() {
    assert_eq!(counted(TransactionCommit { managers: 3 }).0, 34);
}

/// The published results are 288 states and a depth of 11. The published depth counts the states of a path, and
/// the depth here counts its steps.
#[test]
fn two_phase_commit_has_the_published_number_of_states() {
    assert_eq!(counted(TwoPhase { managers: 3 }), (288, 10));
}

/// The published results are 3,921 states and a depth of 17, which counts the states of a path and not its
/// steps.
#[test]
fn paxos_has_the_published_number_of_states() {
    assert_eq!(counted(Paxos::new(3, 0..=1, 2)), (3_921, 16));
}

/// Verifies that two-phase commit implements transaction commit: each step of two-phase commit that changes
/// the status of a resource manager is also a step of transaction commit.
#[test]
fn two_phase_commit_implements_transaction_commit() {
    let (two_phase, transaction) = (TwoPhase { managers: 3 }, TransactionCommit { managers: 3 });
    let steps = observed(&two_phase, |state| {
        let successors = two_phase.next_states(state).into_iter().map(|next| next.statuses);
        (state.statuses.clone(), successors.collect::<BTreeSet<_>>())
    });
    for (before, successors) in steps {
        let allowed: BTreeSet<Vec<Status>> = transaction.next_states(&before).into_iter().collect();
        for after in successors {
            assert!(after == before || allowed.contains(&after), "{before:?} to {after:?}");
        }
    }
}

#[test]
fn the_model_of_two_phase_commit_has_the_states_of_the_specification() {
    claims::two_phase_commit_has_the_specified_states(3);
}

#[test]
fn fast_paxos_in_classic_rounds_reaches_the_votes_of_paxos() {
    claims::compare_votes_of_fast_paxos(1);
    claims::compare_votes_of_fast_paxos(2);
}

#[test]
fn fast_paxos_reaches_the_votes_of_paxos_after_a_value_was_accepted() {
    claims::compare_votes_of_fast_paxos_after_accepted_values(2);
}

#[test]
#[ignore = "slow"]
fn basic_paxos_reaches_the_votes_of_paxos() {
    claims::compare_votes_of_basic_paxos(1, 2);
    claims::compare_votes_of_basic_paxos(2, 2);
    claims::compare_votes_of_basic_paxos_for_any_wanted_value();
}

#[test]
fn basic_paxos_reaches_the_votes_of_paxos_after_a_value_was_accepted() {
    claims::compare_votes_of_basic_paxos_after_accepted_values(2);
}

/// Two acceptors have accepted value 7 in ballot 5, and the leader of ballot 9 wants value 6. The chosen
/// value is still 7. If only one of them had accepted 7, either value could be chosen. The specification
/// numbers its values, so that 7 is value 1 here, and 6 is value 2.
#[test]
fn a_later_ballot_of_paxos_keeps_the_chosen_value() {
    let (seven, six) = (1, 2);
    let outcomes = |accepted: &[_]| Paxos::new(3, [5, 9], 2).after(accepted).outcomes();
    let accepted = Some((5, seven));
    assert_eq!(outcomes(&[]), sets([&[], &[seven], &[six]]));
    assert_eq!(outcomes(&[accepted, accepted]), sets([&[seven]]));
    assert_eq!(outcomes(&[accepted]), sets([&[], &[seven], &[six]]));
}
