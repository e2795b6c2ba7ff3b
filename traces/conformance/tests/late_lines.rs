//! A last line about a term that is over. No reader may drop it as a repeat if it names a second leader.

use diagnosis::Verdict::{self, Conforms, Refused, Unknown};

use crate::judging::try_judge;

/// The lines of each system in which `NODE` takes office in `TERM`. Some need a common peer to be of one cluster.
const CLAIMS: [(&str, &str); 6] = [
    ("raft", "INFO [RaftManager id=NODE] Completed transition to Leader(localId=NODE, epoch=TERM)"),
    ("raft", "INFO [QuorumController id=NODE] Becoming the active controller at epoch TERM, next"),
    (
        "raft",
        "INFO NODE received MsgVoteResp from 3 at term TERM\nTIME INFO NODE became leader at term TERM",
    ),
    ("raft", r#"[INFO] ["became leader at term TERM"] [term=TERM] [raft_id=NODE] [region_id=2]"#),
    (
        "raft",
        "[ERROR] raft: failed to heartbeat to: peer=n3:1 error=EOF\n\
         TIME [INFO]  raft: election won: term=TERM tally=2\n\
         TIME [INFO]  raft: entering leader state: leader=\"Node at nNODE:1 [Leader]\"",
    ),
    ("zab", "[myid:NODE] - INFO Have quorum of supporters; last processed zxid: 0xTERM00000000"),
];

/// Server 2 leads term 7, and server 1 the terms before and after. Then server 1 writes a last claim.
fn verdict((protocol, claim): (&str, &str), last_time: &str, last_term: &str) -> Option<Verdict> {
    let line = |time: &str, node, term| {
        let line = format!("TIME {claim}\n").replace("TIME", &format!("2027-01-01 09:{time},000"));
        line.replace("NODE", node).replace("TERM", term)
    };
    let first = [("00:00", "6"), ("02:00", "8"), (last_time, last_term)];
    let logs = [first.map(|(time, term)| line(time, "1", term)).concat(), line("01:00", "2", "7")];
    try_judge(protocol, &logs).unwrap().iter().map(|report| report.verdict).max()
}

#[test]
fn a_second_leader_of_an_old_term_is_refused_unless_a_new_run_had_time_to_get_there() {
    for claim in CLAIMS {
        assert_eq!(verdict(claim, "02:20", "7"), Some(Refused), "{claim:?}");
        assert_eq!(verdict(claim, "30:00", "7"), Some(Unknown), "{claim:?}");
    }
}

#[test]
fn a_controller_of_kraft_may_repeat_an_old_leader() {
    assert_eq!(verdict(CLAIMS[1], "02:20", "6"), Some(Conforms));
}
