//! Tests that reductions, which leave out behaviour to make scopes smaller, change no verdict. `long.rs`
//! compares larger scopes.

use crate::common::Selection::Fast;
use crate::common::reductions::{self, DOWNTIME, PURGE};
use crate::common::{FAST, symmetry};

#[test]
#[ignore = "slow"]
fn no_verdict_changes_if_obsolete_messages_are_kept() {
    reductions::verdicts_do_not_change(PURGE, FAST);
}

#[test]
#[ignore = "slow"]
fn no_bug_is_hidden_by_removing_obsolete_messages() {
    reductions::bugs_are_still_found(PURGE, FAST);
}

#[test]
fn no_verdict_changes_if_actors_continue_while_another_is_down() {
    reductions::verdicts_do_not_change(DOWNTIME, FAST);
}

#[test]
#[ignore = "slow"]
fn no_bug_is_hidden_by_restarting_crashed_actors_at_once() {
    reductions::bugs_are_still_found(DOWNTIME, FAST);
}

#[test]
#[ignore = "slow"]
fn symmetry_reduction_changes_no_result() {
    symmetry::changes_nothing(Fast);
}
