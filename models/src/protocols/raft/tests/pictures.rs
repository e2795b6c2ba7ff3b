//! Tests of the explorer's picture of a server: how it shows the optional parts, such as the disk or the
//! members.

use std::sync::Arc;

use checker::system::{Local, Network, Running, Spent, SystemState};

use super::*;
use crate::protocols::raft::display::picture::picture;
use crate::protocols::raft::ghost_history::History;
use crate::protocols::raft::state::{
    Clock, Configuration, Disk, FIRST_READ, Link, PartStates, Reads, Snapshot, Unconfirmed, Waiting,
};
use crate::protocols::raft::{Bounds, Cluster};
use registry::Picture;

/// Returns what the picture of a single server in this state shows: the role, and the labels of the
/// entries.
fn shown(bounds: Bounds, state: State) -> (String, Vec<String>) {
    let running = Running { state, timers: Vec::new(), choices: Vec::new() };
    let state = SystemState {
        locals: vec![Arc::new(Local { running: Some(running), storage: None })],
        network: Network::Unordered(Vec::new()),
        aux: Arc::new(History::default()),
        spent: Spent::default(),
    };
    let Picture::Logs { servers } = picture(&Cluster::new(bounds, None), &state) else {
        panic!("logs");
    };
    let server = &servers[0];
    (server.role.clone(), server.entries.iter().map(|entry| entry.label.clone()).collect())
}

fn entry(command: u8) -> Entry {
    Entry::command(1, command)
}

#[test]
fn entries_that_are_not_on_disk_are_marked() {
    let mut state = leader(3, S1, 1, "");
    state.persistent.log = vec![entry(1), entry(2)];
    let written = Persistent { log: vec![entry(1)], ..state.persistent.clone() };
    let disk = Some(Disk { written, held: Vec::new() });
    state.parts = Optional::when(true, || PartStates { disk, ..PartStates::default() });
    let expected = ("leader".to_owned(), vec!["a".to_owned(), "b, not on disk".to_owned()]);
    assert_eq!(shown(Bounds::default(), state), expected);
}

#[test]
fn commands_that_a_session_already_knows_are_marked() {
    let mut state = follower(1, "");
    state.persistent.log = vec![entry(1), entry(FIRST_READ), entry(1)];
    let labels = ["a", "r1", "a, known"].map(str::to_owned).to_vec();
    let bounds = Bounds { sessions: 1, ..Bounds::default() };
    assert_eq!(shown(bounds, state), ("follower".to_owned(), labels));
}

#[test]
fn waiting_reads_are_shown_beside_the_role_of_the_server() {
    let mut state = leader(3, S1, 1, "");
    let unconfirmed = Unconfirmed {
        context: 1,
        read: FIRST_READ,
        follower: None,
        asked_at: 0,
        index: 0,
        heard: Servers::only(S1),
    };
    let waiting = Waiting { read: FIRST_READ + 1, index: None };
    state.parts = Optional::when(true, || PartStates {
        link: Some(Link { is_cut: true, waiting: Vec::new() }),
        clock: Some(Clock { now: 1, lease_until: 2, ..Clock::default() }),
        reads: Reads { context: 1, unconfirmed: vec![unconfirmed], waiting: vec![waiting] },
        ..PartStates::default()
    });
    let (role, _) = shown(Bounds::default(), state);
    assert_eq!(role, "leader, cut off, has a lease, asks for r1, has to answer r2");
}

#[test]
fn members_and_the_entries_replaced_by_a_snapshot_are_shown() {
    let mut state = follower(1, "");
    let others = Configuration::of(Servers::only(S2).with(S3));
    let learners = Servers::only(S1);
    state.persistent.log =
        vec![entry(1), entry(2), Entry::members(1, Configuration { learners, ..others })];
    let snapshot = Snapshot { index: 2, term: 1, forgotten: 0 };
    state.persistent.snapshot = Optional::when(true, || snapshot);
    let bounds = Bounds { changes: 1, ..Bounds::default() };
    let role = "follower, learner, members {S2 S3 + S1}".to_owned();
    let labels = ["snapshot up to 2", "{S2 S3 + S1}"].map(str::to_owned).to_vec();
    assert_eq!(shown(bounds.clone(), state.clone()), (role, labels));

    state.persistent.log.push(Entry::members(1, others));
    let (role, _) = shown(bounds, state);
    assert_eq!(role, "follower, no member, members {S2 S3}");
}
