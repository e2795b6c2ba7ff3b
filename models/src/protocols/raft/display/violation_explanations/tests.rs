//! Tests of the explanations for violations that no seeded bug causes.

use std::sync::Arc;

use checker::system::{Envelope, Network, SystemState};

use super::*;
use crate::protocols::raft::Raft;
use crate::protocols::raft::ghost_history::{
    Commit, CutOff, Deposed, History, Misstep, PartsHistory, Stored,
};
use crate::protocols::raft::state::{
    Configuration, FIRST_READ, Message, Name, Persistent, Role, Servers, Snapshot, Unconfirmed,
};
use crate::protocols::shared::Optional;
use crate::protocols::shared::test_violation_explanation::witness;
use registry::register_histories::Call;

const A: Entry = Entry::command(1, 1);
const B: Entry = Entry::command(2, 2);

fn state_of(state: &mut SystemState<Cluster>, server: usize) -> &mut State {
    let running = &mut Arc::make_mut(&mut state.locals[server]).running;
    &mut running.as_mut().expect("a server").state
}

/// Puts a message from S3 to S1 on the network, and removes all others.
fn send(state: &mut SystemState<Cluster>, message: Message) {
    let [from, to] = [2, 0].map(|name| Name(name).id());
    state.network = Network::Unordered(vec![(Envelope { from, to, message }, 1)]);
}

fn history(state: &mut SystemState<Cluster>) -> &mut History {
    Arc::make_mut(&mut state.aux)
}

fn parts(state: &mut SystemState<Cluster>) -> &mut PartsHistory {
    history(state).parts.get_mut().expect("the scope asks for a part")
}

#[test]
fn witness_names_entries_with_decreasing_terms() {
    let said = witness(&Raft, "small", "terms never fall along a log", |state| {
        state_of(state, 1).persistent.log = vec![B, A];
    });
    assert_eq!(said, "1 (1) has a@1 after b@2 in its log, although terms must not decrease");
}

#[test]
fn witness_names_a_commit_by_a_leader_that_is_cut_off() {
    let property = "a leader that is cut off commits nothing new";
    let said = witness(&Raft, "split-brain", property, |state| {
        let leader = state_of(state, 0);
        (leader.persistent.log, leader.commit_index) = (vec![A], 1);
        parts(state).cut_off =
            CutOff { latest: vec![(1, A)], committed: true, ..CutOff::default() };
    });
    assert_eq!(said, "0 (1) committed up to index 1 while it was cut off");
}

#[test]
fn witness_names_a_leader_that_was_deposed_while_it_was_heard() {
    let property = "a leader that is heard stays";
    let said = witness(&Raft, "loyal-voters", property, |state| {
        let leader = state_of(state, 0);
        (leader.role, leader.persistent.current_term) = (Role::Follower, 2);
        let contacts = parts(state).contacts.get_mut().expect("the scope has contacts");
        contacts.deposed = Deposed::ByMember;
    });
    assert_eq!(
        said,
        "0 (1) led term 1 and was deposed, although a majority still received its messages"
    );
}

#[test]
fn witness_names_a_commit_of_an_entry_of_a_deposed_leader() {
    let property = "what a deposed leader took is void";
    let said = witness(&Raft, "split-brain", property, |state| {
        history(state).committed = vec![Commit { index: 1, entry: A, term: 3 }];
        parts(state).cut_off = CutOff { taken: vec![(1, A)], revived: true, ..CutOff::default() };
    });
    assert_eq!(
        said,
        "0 (1) committed a@1, which a leader had accepted while it was cut off, although a later leader had \
         already committed an entry of its own term"
    );
}

#[test]
fn witness_names_a_leader_that_lacks_an_entry_stored_by_a_majority() {
    let property = "what a majority has stored is kept";
    let said = witness(&Raft, "leader-crash-1", property, |state| {
        let by = Servers::default();
        parts(state).fates.stored = vec![Stored { index: 1, entry: A, by_majority: true, by }];
        history(state).leaders = vec![Leadership { term: 2, server: Name(1), log: vec![B] }];
    });
    assert_eq!(
        said,
        "1 (1) was elected in term 2 with the log [b@2], although a majority had stored a@1 at index 1"
    );
}

#[test]
fn witness_names_an_applied_command_that_no_leader_received() {
    let property = "what no leader has taken is not applied";
    let said = witness(&Raft, "leader-crash-1", property, |state| {
        history(state).applied = vec![(1, A)];
    });
    assert_eq!(
        said,
        "0 (1) applied a@1, although no leader had received this command from a client"
    );
}

fn disk_of(state: &mut SystemState<Cluster>, server: usize) -> &mut Persistent {
    Arc::make_mut(&mut state.locals[server])
        .storage
        .as_mut()
        .expect("the server has saved its term")
}

fn members(voters: &[u8]) -> Entry {
    let voters = voters.iter().map(|name| Name(*name)).fold(Servers::default(), Servers::with);
    Entry::members(1, Configuration::of(voters))
}

#[test]
fn witness_names_wrong_membership_changes() {
    let said = witness(&Raft, "few-members", "a change concerns one server", |state| {
        state_of(state, 1).persistent.log = vec![members(&[2])];
    });
    let what = "in its log, which differs by more than one server from the one before it";
    assert_eq!(said, format!("1 (1) has the configuration {{S3}} {what}"));
    let said = witness(&Raft, "few-members", "one change at a time", |state| {
        state_of(state, 0).persistent.log = vec![members(&[0]), members(&[0, 1])];
    });
    let what = "in its log, which follows after one that is not committed";
    assert_eq!(said, format!("0 (1) has the configuration {{S1 S2}} {what}"));
    let property = "each committed change is noted";
    let said = witness(&Raft, "unapplied-change", property, |state| {
        let persistent = &mut state_of(state, 0).persistent;
        persistent.configured = Optional::when(true, || 9);
    });
    let what = "has noted index 9 for its latest committed change, which is wrong";
    assert_eq!(said, format!("0 (1) {what}"));
}

#[test]
fn witness_names_broken_promises() {
    let said = witness(&Raft, "missed-entry", "a committed entry is on most disks", |state| {
        disk_of(state, 1).log.clear();
    });
    assert_eq!(
        said,
        "0 (1) made the last step, after which less than a majority of the disks has a@1, committed at index 1"
    );
    let scope = "overwritten-on-disk";
    let said = witness(&Raft, scope, "a vote is written before it is sent", |state| {
        send(state, Message::VoteReply { term: 3, granted: true });
    });
    assert_eq!(said, "2 (1) has used a vote that is not on its disk");
    let property = "entries are written before they are acknowledged";
    let said = witness(&Raft, scope, property, |state| {
        send(state, Message::AppendReply { term: 9, success: true, match_index: 9 });
    });
    assert_eq!(said, "2 (1) has acknowledged entries that are not on its disk");
    let said = witness(&Raft, scope, property, |state| {
        Arc::make_mut(&mut state.locals[2]).storage = None;
        send(state, Message::AppendReply { term: 1, success: true, match_index: 1 });
    });
    assert_eq!(said, "2 (1) has acknowledged entries that are not on its disk");
    let property = "a lease is promised after the term is written";
    let said = witness(&Raft, "lease-on-disk", property, |state| {
        send(state, Message::ReadHeartbeatReply { term: 1, context: 1 });
    });
    assert_eq!(said, "2 (1) has promised a lease for a term that is not on its disk");
    let said = witness(&Raft, scope, "a term is written before its entries", |state| {
        disk_of(state, 2).log = vec![Entry::blank(9)];
    });
    assert_eq!(said, "2 (1) has an entry on its disk whose term is later than the one there");
    let property = "a change is written before it is noted";
    let said = witness(&Raft, "change-for-disk", property, |state| {
        disk_of(state, 1).configured = Optional::when(true, || 9);
    });
    assert_eq!(said, "1 (1) has noted a committed change that is not on its disk");
    let property = "a snapshot is written with its entries";
    let said = witness(&Raft, "snapshot-for-disk", property, |state| {
        let snapshot = Snapshot { index: 9, ..Snapshot::default() };
        disk_of(state, 1).snapshot = Optional::when(true, || snapshot);
    });
    let text = "has a snapshot on its disk without the entries that it replaces";
    assert_eq!(said, format!("1 (1) {text}"));
}

#[test]
fn witness_names_a_lease_that_is_too_long() {
    let property = "a lease ends before the promises";
    let said = witness(&Raft, "promise-without-vote", property, |state| {
        let parts = state_of(state, 0).parts.get_mut().expect("the scope has clocks");
        parts.clock.as_mut().expect("the scope has clocks").lease_until = 9;
    });
    let text = "has a lease that can last longer than the promises of the others";
    assert_eq!(said, format!("0 (1) {text}"));
}

#[test]
fn witness_names_a_snapshot_of_entries_that_were_not_applied() {
    let said = witness(&Raft, "missed-entry", "a snapshot replaces applied entries", |state| {
        let snapshot = state_of(state, 2).persistent.snapshot.get_mut();
        snapshot.expect("the scope has snapshots").index = 1;
    });
    assert_eq!(
        said,
        "2 (1) has a snapshot up to index 1, but has applied only the entries up to 0"
    );
}

#[test]
fn witness_names_applied_entries_that_are_not_committed() {
    let said = witness(&Raft, "missed-entry", "only committed entries are applied", |state| {
        state_of(state, 2).last_applied = 2;
    });
    assert_eq!(said, "2 (1) has applied the entries up to 2, but its commit index is 0");
}

#[test]
fn witness_names_a_server_that_commits_by_itself() {
    let said = witness(&Raft, "missed-entry", "only leaders commit", |state| {
        let server = state_of(state, 2);
        server.persistent.log = vec![Entry::blank(1)];
        server.commit_index = 1;
    });
    let reason = "but no leader has committed its entry there";
    assert_eq!(said, format!("2 (1) has the commit index 1, {reason}"));
}

#[test]
fn witness_names_a_server_that_could_forget_its_vote() {
    let said = witness(&Raft, "missed-entry", "a crash erases no promise", |state| {
        disk_of(state, 2).voted_for = None;
    });
    assert_eq!(said, "2 (1) would forget its term, its vote or entries in a crash");
}

#[test]
fn witness_names_a_leader_that_commits_without_its_members() {
    let said = witness(&Raft, "few-members", "members have what is committed", |state| {
        disk_of(state, 1).log.clear();
    });
    assert_eq!(said, "0 (1) has committed an entry that no majority of the members has");
}

#[test]
fn witness_names_a_read_that_waits_although_it_is_confirmed() {
    let scope = "read-during-change";
    let said = witness(&Raft, scope, "a confirmed read does not wait", |state| {
        let heard = Servers::up_to(3);
        let (context, read, index) = (1, FIRST_READ, 1);
        let read = Unconfirmed { context, read, follower: None, asked_at: 0, index, heard };
        let parts = state_of(state, 0).parts.get_mut().expect("the scope has reads");
        parts.reads.unconfirmed.push(read);
    });
    let reason = "although a majority has confirmed that it still leads";
    assert_eq!(said, format!("0 (1) does not answer r1, {reason}"));
}

#[test]
fn witness_names_what_does_not_work_again() {
    let said = witness(&Raft, "few-members", "the cluster works after faults", |state| {
        state_of(state, 0).persistent.log.push(members(&[]));
    });
    let fault = "if no further message is lost";
    assert_eq!(said, format!("0 (1) made a step after which no leader can work, {fault}"));
    let said = witness(&Raft, "missed-entry", "the cluster works after faults", |state| {
        let snapshot = Snapshot { index: 9, ..Snapshot::default() };
        let known = state_of(state, 2).persistent.snapshot.get_mut();
        *known.expect("the scope has snapshots") = snapshot;
    });
    assert_eq!(said, format!("2 (1) never gets up to date, {fault}"));
}

/// Checks the explanations of missteps. Each has a scope, the broken property, the misstep and the text.
fn assert_explained(missteps: &[(&str, &str, Misstep, &str)]) {
    for (scope, property, misstep, text) in missteps {
        let said = witness(&Raft, scope, property, |state| {
            history(state).misstep = Optional::when(true, || *misstep);
        });
        assert_eq!(said, format!("0 (1) {text}"));
    }
}

#[test]
fn witness_names_missteps_of_leaders_and_candidates() {
    assert_explained(&[
        (
            "transfer",
            "a leader that hands over takes no command",
            Misstep::TookCommandWhileHandingOver,
            "accepted a command while it was handing over",
        ),
        (
            "transfer",
            "only the chosen successor takes over",
            Misstep::ToldWrongSuccessor,
            "told a server to stand for election that was not its chosen successor",
        ),
        (
            "transfer",
            "no server raises its term alone",
            Misstep::RaisedTermAlone,
            "raised its term, although no majority had agreed to its pre-vote",
        ),
        (
            "transfer",
            "only a chosen successor skips promises",
            Misstep::ClaimedTransfer,
            "asked for votes as a chosen successor, although no leader had chosen it",
        ),
        (
            "unapplied-transfer",
            "a successor first applies changes",
            Misstep::TookOverTooEarly,
            "stood for election before it had applied a committed membership change",
        ),
        (
            "missed-entry",
            "a snapshot has the applied entries",
            Misstep::SentWrongSnapshot,
            "sent a snapshot that is not the state after the entries that it has applied",
        ),
        (
            "missed-entry",
            "a follower accepts a snapshot",
            Misstep::RefusedSnapshot,
            "did not load the snapshot of its leader",
        ),
        (
            "refused-entries",
            "a leader that a majority answers stays",
            Misstep::SteppedDownNeedlessly,
            "stepped down, although a majority had answered it since its last check",
        ),
        (
            "refused-entries",
            "a leader that no majority answers steps down",
            Misstep::StayedWithoutMajority,
            "went on leading, although no majority had answered it since its last check",
        ),
    ]);
}

#[test]
fn witness_names_missteps_about_clients() {
    assert_explained(&[
        (
            "sessions",
            "answers come from the log",
            Misstep::AnsweredWrongly,
            "answered a command that it has not executed, or with a wrong result",
        ),
        (
            "lease",
            "a promised lease is respected",
            Misstep::BrokePromise,
            "voted or stood for election, although it had promised a leader not to do so",
        ),
        (
            "read-in-transfer",
            "a read sees what was committed before",
            Misstep::ReadTooEarly,
            "let a read begin at an index before its commit index",
        ),
        (
            "read-in-transfer",
            "a majority confirms each read",
            Misstep::ConfirmedTooEarly,
            "went on with a read before a majority had confirmed that it still led",
        ),
    ]);
}

#[test]
fn witness_names_learners_that_act_like_voters() {
    let learner = Configuration { learners: Servers::only(Name(1)), ..Configuration::default() };
    let said = witness(&Raft, "two-learners", "a learner stands for no election", |state| {
        let server = state_of(state, 1);
        server.persistent.log = vec![Entry::members(1, learner)];
        server.role = Role::Candidate { votes: Servers::default() };
    });
    assert_eq!(said, "1 (1) asks for votes, although it is a learner");
    let said = witness(&Raft, "two-learners", "a new server learns first", |state| {
        state_of(state, 1).persistent.log = vec![members(&[0, 1])];
    });
    let what = "in its log, which has a voter that was no learner before";
    assert_eq!(said, format!("1 (1) has the configuration {{S1 S2}} {what}"));
}

#[test]
fn witness_names_servers_in_a_role_that_they_cannot_have() {
    let property = "an election after a pre-vote succeeds";
    let said = witness(&Raft, "later-term", property, |state| {
        state_of(state, 1).role = Role::Candidate { votes: Servers::default() };
    });
    let reason = "although a majority had agreed to its pre-vote";
    assert_eq!(said, format!("1 (1) was not elected, {reason}"));
    let property = "a deposed leader forgets its reads";
    let said = witness(&Raft, "deposed-leader", property, |state| {
        let (context, read, heard) = (1, FIRST_READ, Servers::default());
        let read = Unconfirmed { context, read, follower: None, asked_at: 0, index: 0, heard };
        let parts = state_of(state, 2).parts.get_mut().expect("the scope has reads");
        parts.reads.unconfirmed.push(read);
    });
    let reason = "for which it has asked whether it leads";
    assert_eq!(said, format!("2 (1) does not lead, and keeps a read {reason}"));
}

#[test]
fn witness_names_what_clients_and_operators_wait_for() {
    let why = "although every message arrives";
    let said = witness(&Raft, "lost-question", "every request is answered", |state| {
        parts(state).clients.call(FIRST_READ, Call::Get);
    });
    assert_eq!(said, format!("after the step of 0 (1), no client gets an answer to r1, {why}"));
    let said = witness(&Raft, "repeated-transfer", "a leader hands over when asked", |state| {
        let leader = &mut Arc::make_mut(&mut state.locals[0]).running;
        leader.as_mut().expect("S1 leads").timers.clear();
    });
    assert_eq!(said, format!("after the step of 0 (1), no leader hands over to S2, {why}"));
}

#[test]
fn witness_names_a_commit_that_is_held_back() {
    let said = witness(&Raft, "lost-question", "a leader commits what a majority has", |state| {
        let leader = state_of(state, 0);
        leader.persistent.log.push(A);
        let last = leader.last_index();
        let Role::Leader { match_index, .. } = &mut leader.role else { panic!("S1 leads") };
        match_index[1] = last;
    });
    let what = "a majority has an entry that the leader has not committed";
    assert_eq!(said, format!("after the step of 0 (1), {what}"));
}
