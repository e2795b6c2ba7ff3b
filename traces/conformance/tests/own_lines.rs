//! Short logs that are written by hand, each for one rule of a format.

use diagnosis::{ClusterReport, Verdict};

use crate::judging::{best_suspects, judge, refused_line, try_judge};

/// An election and one committed entry, with three servers.
pub const RUN: &str = r#"{"event":"start","node":"a","state":{"current_term":0,"voters":["a","b","c"]}}
{"event":"start","node":"b"}
{"event":"start","node":"c"}
{"event":"send","node":"a","to":"b","value":{"RequestVote":{"term":1,"last_log_index":0,"last_log_term":0}}}
{"event":"receive","node":"b","from":"a","value":{"RequestVote":{"term":1,"last_log_index":0,"last_log_term":0}}}
{"event":"send","node":"b","to":"a","value":{"VoteReply":{"term":1,"granted":true}}}
{"event":"receive","node":"a","from":"b","value":{"VoteReply":{"term":1,"granted":true}}}
{"event":"state","node":"a","state":{"current_term":1,"role":"leader"}}
{"event":"send","node":"a","to":"b","value":{"AppendEntries":{"term":1,"prev_log_index":0,"prev_log_term":0,"entries":[{"term":1,"command":{"x":1,"y":2}}],"leader_commit":0}}}
{"event":"receive","node":"b","from":"a","value":{"AppendEntries":{"term":1,"prev_log_index":0,"prev_log_term":0,"entries":[{"term":1,"command":{"y":2,"x":1}}],"leader_commit":0}}}
{"event":"send","node":"b","to":"a","value":{"AppendReply":{"term":1,"success":true,"match_index":1}}}
{"event":"receive","node":"a","from":"b","value":{"AppendReply":{"term":1,"success":true,"match_index":1}}}
{"event":"state","node":"a","state":{"commit_index":1}}
"#;

/// An epoch with one delivered transaction, with three servers.
pub const ZAB_RUN: &str = r#"{"event":"start","node":1,"state":{"current_epoch":0,"voters":[1,2,3]}}
{"event":"start","node":2}
{"event":"start","node":3}
{"event":"send","node":1,"to":2,"value":{"NewEpoch":{"epoch":1}}}
{"event":"state","node":2,"state":{"accepted_epoch":1,"current_epoch":0}}
{"event":"send","node":1,"to":2,"value":{"NewLeader":{"epoch":1}}}
{"event":"state","node":2,"state":{"accepted_epoch":1,"current_epoch":1}}
{"event":"lead","node":1,"term":1}
{"event":"send","node":1,"to":2,"value":{"Propose":{"transaction":{"zxid":{"epoch":1,"counter":1},"command":"x"}}}}
{"event":"send","node":2,"to":1,"value":{"Ack":{"zxid":{"epoch":1,"counter":1}}}}
{"event":"state","node":1,"state":{"delivered_zxid":{"epoch":1,"counter":1}}}
{"event":"state","node":2,"state":{"delivered_zxid":4294967297}}
"#;

fn changed(old: &str, new: &str) -> ClusterReport {
    assert!(RUN.contains(old), "{old}");
    judge("raft", &[RUN.replace(old, new)])
}

#[test]
fn a_short_run_conforms_among_other_output() {
    let report = judge("raft", &[format!("listening\n{RUN}{{\"level\":\"info\"}}\n")]);
    assert_eq!(
        (report.verdict, report.explained, report.skipped),
        (Verdict::Conforms, 13, 2),
        "{report:?}"
    );
    let steps = |name| {
        report.coverage.actions.iter().find(|action| action.name == name).map(|action| action.steps)
    };
    assert_eq!((steps("commit"), steps("restart")), (Some(1), Some(0)));
    assert!(report.coverage.bugs_not_exposed.contains(&"vote-not-persisted"));
}

#[test]
fn a_log_in_which_no_step_is_matched_is_unknown() {
    let starts: String = RUN.split_inclusive('\n').take(3).collect();
    let other = r#"{"event":"send","node":"a","to":"b","value":{"Ping":{}}}"#;
    for log in [starts.clone(), starts + other] {
        assert_eq!(judge("raft", &[&log]).verdict, Verdict::Unknown, "{log}");
    }
}

#[test]
fn a_line_that_claims_other_voters_is_refused() {
    let invented = r#"{"event":"state","node":"a","state":{"voters":["a"]}}
{"event":"state","node":"a","state":{"commit_index":2,"last_log_index":2}}"#;
    let report = judge("raft", &[format!("{RUN}{invented}")]);
    assert_eq!(refused_line(&report), Some(14), "{report:?}");
}

#[test]
fn a_leader_cannot_remove_the_other_voters_by_itself() {
    let alone = r#"{"event":"persist","node":"a","value":{"entries":[{"index":2,"term":1,"members":{"voters":["a"]}}]}}
{"event":"state","node":"a","state":{"commit_index":2}}
{"event":"crash","node":"b"}
{"event":"crash","node":"c"}"#;
    let report = judge("raft", &[format!("{RUN}{alone}")]);
    assert_eq!(report.verdict, Verdict::Refused, "{report:?}");
}

#[test]
fn entries_with_equal_term_and_index_must_have_equal_payloads() {
    let report = changed(r#"{"y":2,"x":1}"#, r#"{"y":2,"x":7}"#);
    assert_eq!(refused_line(&report), Some(10), "{report:?}");
}

#[test]
fn a_message_that_nobody_has_sent_is_refused() {
    let forged = r#""from":"b","value":{"AppendReply":{"term":1,"success":true,"match_index":"#;
    let report = changed(&format!("{forged}1"), &format!("{forged}2"));
    assert_eq!(refused_line(&report), Some(12), "{report:?}");
}

#[test]
fn a_second_vote_in_a_term_is_named() {
    let second = r#"{"event":"send","node":"c","to":"b","value":{"RequestVote":{"term":1,"last_log_index":0,"last_log_term":0}}}
{"event":"receive","node":"b","from":"c","value":{"RequestVote":{"term":1,"last_log_index":0,"last_log_term":0}}}
{"event":"send","node":"b","to":"c","value":{"VoteReply":{"term":1,"granted":true}}}"#;
    let election: String = RUN.split_inclusive('\n').take(6).collect();
    let report = judge("raft", &[election + second]);
    assert_eq!((refused_line(&report), best_suspects(&report)), (Some(9), vec!["votes-twice"]));
}

#[test]
fn a_receipt_may_name_its_message_by_a_number() {
    let numbered = |sent: &str| {
        let (send, receive) = (
            r#""to":"a","value":{"VoteReply""#,
            r#""from":"b","value":{"VoteReply":{"term":1,"granted":true}}"#,
        );
        let log = RUN
            .replace(receive, r#""from":"b","message":7"#)
            .replace(send, &format!(r#""message":7,{send}"#));
        judge("raft", &[log.replace("\"granted\":true", sent)])
    };
    assert_eq!(numbered("\"granted\":true").verdict, Verdict::Conforms);
    assert_eq!(refused_line(&numbered("\"granted\":false")), Some(8));
}

#[test]
fn a_broken_line_is_an_error_with_its_place_and_cause() {
    for (line, cause) in [
        (r#"{"event":"elect","node":"a"}"#, "`elect` is no event"),
        (r#"{"event":"send","node":"a"}"#, "`to` is missing"),
        (r#"{"event":"state"}"#, "`node` is missing"),
        (r#"{"event":"state","node":"a","state":{"role":"boss"}}"#, "`boss` is no role"),
        (r#"{"event":"state","node":"a","state":{"term":-1}}"#, "-1"),
        (r#"{"event":"state","node":"a","state":{"term":18446744073709551615}}"#, "too large"),
        (
            r#"{"event":"send","node":"a","to":"b","value":{"AppendEntries":{"term":1,"prev_log_index":0,"entries":[{"index":2}],"leader_commit":0}}}"#,
            "puts it at 1",
        ),
        (r#"INFO {"event":"crash","node":"a"}"#, "fills its line"),
    ] {
        let error = try_judge("raft", &[format!("{RUN}{line}\n")]).expect_err(line).to_string();
        assert!(error.contains("log0:14") && error.contains(cause), "{error}");
    }
}

/// Returns an election in the format of etcd-io/raft, after which the voter restarts with the vote `kept`.
pub fn etcd_trace(kept: u8) -> String {
    let line = |name: &str,
                node: u8,
                (term, vote, role): (u8, u8, &str),
                message: Option<(&str, u8, u8)>| {
        let message = message.map_or(String::new(), |(kind, from, to)| {
            format!(r#","msg":{{"type":"{kind}","term":1,"from":"{from}","to":"{to}","entries":0,"logTerm":0,"index":0,"commit":0,"reject":false}}"#)
        });
        let state = format!(
            r#""state":{{"term":{term},"vote":"{vote}","commit":0}},"role":"State{role}","log":0"#
        );
        format!(
            "{{\"event\":{{\"name\":\"{name}\",\"nid\":\"{node}\",{state},\"conf\":[[\"1\",\"2\",\"3\"],[]]{message}}}}}\n"
        )
    };
    let (new, candidate, voter) = ((0, 0, "Follower"), (1, 1, "Candidate"), (1, 1, "Follower"));
    let (request, vote) = (Some(("MsgVote", 1, 2)), Some(("MsgVoteResp", 2, 1)));
    let starts = (1..=3)
        .map(|node| line("InitState", node, new, None) + &line("BecomeFollower", node, new, None));
    starts
        .chain([
            line("BecomeCandidate", 1, candidate, None),
            line("SendRequestVoteRequest", 1, candidate, request),
            line("Ready", 1, candidate, None),
            line("ReceiveRequestVoteRequest", 2, new, request),
            line("SendRequestVoteResponse", 2, (1, 0, "Follower"), vote),
            line("Ready", 2, voter, None),
            line("Ready", 2, voter, None),
            line("ReceiveRequestVoteResponse", 1, candidate, vote),
            line("BecomeLeader", 1, (1, 1, "Leader"), None),
            line("InitState", 2, new, None),
            line("BecomeFollower", 2, (1, kept, "Follower"), None),
        ])
        .collect()
}

#[test]
fn a_restart_in_a_trace_of_etcd_raft_shows_the_state_that_was_loaded() {
    let report = judge("raft", &[etcd_trace(1)]);
    assert_eq!(
        (report.format, report.verdict),
        ("etcd-raft-trace", Verdict::Conforms),
        "{report:?}"
    );
    let report = judge("raft", &[etcd_trace(0)]);
    assert_eq!(refused_line(&report), Some(17), "{report:?}");
    assert!(best_suspects(&report).contains(&"vote-not-persisted"), "{report:?}");
}

#[test]
fn a_server_of_etcd_raft_that_is_killed_while_it_loads_its_state_has_lost_nothing() {
    for (kept, refused) in [(1, None), (0, Some(18))] {
        let trace = etcd_trace(kept);
        let lines: Vec<_> = trace.split_inclusive('\n').collect();
        let (killed, restart) = (lines[..16].concat(), lines[15..].concat());
        assert_eq!(judge("raft", &[&killed]).verdict, Verdict::Conforms);
        assert_eq!(refused_line(&judge("raft", &[killed + &restart])), refused);
    }
}

#[test]
fn servers_of_zab_deliver_only_what_a_leader_has_proposed() {
    let report = judge("zab", &[ZAB_RUN]);
    assert_eq!(report.verdict, Verdict::Conforms, "{report:?}");
    let ends = "{\"event\":\"crash\",\"node\":1}\n{\"event\":\"crash\",\"node\":3}\n";
    let report = judge("zab", &[ZAB_RUN.replace("4294967297", "4294967298") + ends]);
    assert_eq!(refused_line(&report), Some(12), "{report:?}");
}

#[test]
fn a_vote_that_was_only_queued_may_be_lost_in_a_crash_and_given_again() {
    let trace = etcd_trace(0);
    let lines: Vec<_> = trace.split_inclusive('\n').collect();
    let (asked, restart, again) = (&lines[..12], &lines[15..], &lines[9..15]);
    let restart = restart.concat().replace("\"term\":1", "\"term\":0");
    let report = judge("raft", &[asked.concat() + &restart + &again.concat()]);
    assert_eq!(report.verdict, Verdict::Conforms, "{report:?}");
}

#[test]
fn a_second_leader_and_a_falling_commit_index_are_given_as_reasons() {
    for (line, reason) in [
        (r#"{"event":"lead","node":"c","term":1}"#, "a is the leader of term 1 already"),
        (
            r#"{"event":"state","node":"a","state":{"commit_index":0}}"#,
            "the commit index of a goes back from 1",
        ),
    ] {
        let refusal = judge("raft", &[format!("{RUN}{line}")]).refusal.expect(line);
        assert_eq!((refusal.at.line, &*refusal.reason), (14, reason));
    }
}
