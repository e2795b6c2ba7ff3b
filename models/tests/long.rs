//! Tests of the contract with searches that take too long for every `cargo test`. Run them with
//!
//! ```sh
//! cargo test --release --test models long -- --ignored --skip the_large
//! ```
//!
//! Leave out `--skip the_large` to test the large scopes as well, which need some gigabytes of memory.

use crate::common::Selection::Long;
use crate::common::reductions::{self, DOWNTIME, PURGE};
use crate::common::specifications::claims::{
    compare_votes_of_fast_paxos, compare_votes_of_fast_paxos_after_accepted_values, counted,
};
use crate::common::specifications::paxos::Paxos;
use crate::common::specifications::transaction_commit::TwoPhase;
use crate::common::{golden_counterexamples, golden_counts, protocol_contract, symmetry};
use checker::Engine;

/// Limit on the distinct states of a search without a reduction. A search that stays below this limit is
/// compared with the same search with the reduction.
const MOST: u64 = 3_000_000;

#[test]
#[ignore = "minutes"]
fn correct_protocols_satisfy_their_properties() {
    protocol_contract::scopes_hold(Long);
}

#[test]
#[ignore = "minutes"]
fn every_bug_first_breaks_the_property_that_it_names() {
    protocol_contract::bugs_are_found(Long);
}

#[test]
#[ignore = "minutes"]
fn saved_counterexamples_replay_only_with_their_bug() {
    protocol_contract::counterexamples_replay_only_with_their_bug(Long);
}

#[test]
#[ignore = "minutes"]
fn counts_do_not_depend_on_threads() {
    protocol_contract::counts_do_not_depend_on_threads(Long);
}

/// Compares with stateright's depth-first engine. The test in `contract.rs` compares with the breadth-first
/// engine.
#[test]
#[ignore = "a minute"]
fn small_scopes_have_the_counts_of_depth_first_stateright() {
    protocol_contract::counts_agree_with_engine(Engine::StaterightDfs);
}

#[test]
#[ignore = "minutes"]
fn counts_match_the_golden_files() {
    golden_counts::check(Long);
}

#[test]
#[ignore = "minutes"]
fn counterexamples_match_the_golden_files() {
    golden_counterexamples::check(Long);
}

#[test]
#[ignore = "about ten minutes, and some gigabytes of memory"]
fn the_large_scopes_hold_and_have_their_golden_counts() {
    golden_counts::check_large();
}

#[test]
#[ignore = "minutes"]
fn no_verdict_changes_if_obsolete_messages_are_kept() {
    reductions::verdicts_do_not_change(PURGE, MOST);
}

#[test]
#[ignore = "minutes"]
fn no_bug_is_hidden_by_removing_obsolete_messages() {
    reductions::bugs_are_still_found(PURGE, MOST);
}

#[test]
#[ignore = "minutes"]
fn no_verdict_changes_if_actors_continue_while_another_is_down() {
    reductions::verdicts_do_not_change(DOWNTIME, MOST);
}

#[test]
#[ignore = "minutes"]
fn no_bug_is_hidden_by_restarting_crashed_actors_at_once() {
    reductions::bugs_are_still_found(DOWNTIME, MOST);
}

#[test]
#[ignore = "minutes"]
fn symmetry_reduction_changes_no_result() {
    symmetry::changes_nothing(Long);
}

/// Compares with the published numbers of states: 296,448 for two-phase commit, and 185,369 for Paxos.
#[test]
#[ignore = "minutes"]
fn larger_specifications_have_the_published_number_of_states() {
    assert_eq!(counted(TwoPhase { managers: 7 }).0, 296_448);
    assert_eq!(counted(Paxos::new(3, 0..=2, 2)).0, 185_369);
}

#[test]
#[ignore = "minutes"]
fn fast_paxos_with_two_coordinators_reaches_the_votes_of_paxos() {
    compare_votes_of_fast_paxos(3);
    compare_votes_of_fast_paxos_after_accepted_values(3);
}
