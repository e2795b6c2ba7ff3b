//! A minimised path must violate its property, and must not do so when any single step is left out. The
//! tests verify this with `replay`, which shares no code with the minimiser.

use std::time::Duration;

use crate::common::{FOUND, FoundPath, search};
use checker::Engine;
use explorer::trace::Trace;

/// So long that minimising always ends by itself, also on a busy machine.
const TIME_LIMIT: Duration = Duration::from_secs(60);

/// Minimises a path and verifies the result.
fn minimised(found: &FoundPath) -> Trace {
    let actions = found.actions();
    let trace = explorer::minimised(&found.request(&actions), TIME_LIMIT).expect("a path");
    assert_eq!((trace.minimised, trace.minimal), (true, Some(true)), "{}", found.bug);
    let kept: Vec<_> = trace.actions().collect();
    assert!(found.shows(found.property, &kept), "{}: it violates", found.bug);
    for index in 0..kept.len() {
        let mut without = kept.clone();
        without.remove(index);
        let what = format!("{}: step {} is not needed", found.bug, index + 1);
        assert!(!found.shows(found.property, &without), "{what}");
    }
    trace
}

#[test]
#[ignore = "slow"]
fn no_step_of_a_minimised_path_can_be_left_out() {
    for found in FOUND.iter() {
        let trace = minimised(found);
        // Breadth-first search has already found a shortest path.
        assert_eq!(trace.steps.len(), found.path.len(), "{}", found.bug);
    }
}

#[test]
fn unnecessary_steps_of_a_depth_first_search_are_removed() {
    let (mut all, mut shorter) = (0, 0);
    for (protocol, bug) in [
        ("raft", "votes-twice"),
        ("raft", "quorum-too-small"),
        ("raft", "leader-overwrites"),
        ("basic-paxos", "quorum-too-small"),
        ("multi-paxos", "replies-early"),
        ("fast-paxos", "votes-twice"),
        ("zab", "quorum-too-small"),
    ] {
        // Depth-first search may need many states to find a bug, so some bugs are skipped.
        let Some(found) = search(protocol, bug, Engine::QuorateDfs, 100_000) else { continue };
        all += 1;
        let trace = minimised(&found);
        assert!(trace.steps.len() <= found.path.len());
        shorter += usize::from(trace.steps.len() < found.path.len());
    }
    assert!(shorter >= 4, "only {shorter} of {all} paths were longer than necessary");
}

#[test]
fn a_path_minimised_without_time_is_not_called_minimal() {
    let found = search("raft", "votes-twice", Engine::QuorateDfs, 200_000).expect("a path");
    let actions = found.actions();
    let trace = explorer::minimised(&found.request(&actions), Duration::ZERO).expect("a path");
    assert_eq!((trace.minimised, trace.minimal), (true, Some(false)));
    assert!(found.shows(found.property, &trace.actions().collect::<Vec<_>>()));
}
