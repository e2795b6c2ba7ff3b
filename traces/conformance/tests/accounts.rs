//! The account of leaders and elections, against what was done to the clusters in `traces/conformance/data/README.md`.

use conformance::Cause::{Deposed, LeaderDown, LostQuorum, Removed, Transfer};
use conformance::{Account, Outcome};

use crate::judging::{data, judge, judge_path, texts};

fn account(name: &str) -> Account {
    judge_path("raft", &data("operations").join(name), false).unwrap().remove(0).account.unwrap()
}

fn sentences(log: &str) -> Vec<String> {
    judge("raft", &[log])
        .account
        .unwrap()
        .elections
        .into_iter()
        .map(|election| election.sentence)
        .collect()
}

#[test]
fn each_leader_ends_by_the_fault_that_hit_it() {
    for (name, causes) in [
        ("hashicorp-text", &[Transfer, LostQuorum, Deposed, LeaderDown, Deposed][..]),
        ("etcd-3.1", &[LeaderDown, LostQuorum, Deposed, Deposed]),
        ("etcd-json", &[Transfer, LeaderDown, LostQuorum, Transfer, Removed, Removed]),
        // Vault restarts its library when it is unsealed.
        ("vault", &[LeaderDown, LeaderDown, LostQuorum]),
    ] {
        assert_eq!(
            Vec::from_iter(account(name).leaders.iter().filter_map(|period| period.ended)),
            causes,
            "{name}"
        );
    }
}

#[test]
fn partial_networks_are_named_and_plain_partitions_are_not() {
    for (name, networks) in [
        ("hashicorp-text", &["chained"][..]),
        ("hashicorp-json", &["chained"]),
        ("vault", &["chained"]),
        ("etcd-3.1", &["chained"]),
        ("etcd-3.3", &["quorum-loss"]),
        ("etcd-faults", &[]),
        ("etcd-text", &[]),
    ] {
        assert_eq!(
            Vec::from_iter(account(name).patterns.iter().map(|pattern| pattern.network)),
            networks,
            "{name}"
        );
    }
}

#[test]
fn a_hub_with_a_short_log_has_no_remedy() {
    let mut log = String::new();
    for (term, me) in (10..).zip([2, 3, 1, 4, 2]) {
        let mut say = |text: String| log += &format!("09:00:{term}.5 {text} at term {term}\n");
        say(format!("{me} became candidate"));
        (1..=5).filter(|to| *to != me).for_each(|to| {
            say(format!("{me} [logterm: 2, index: 7] sent MsgVote request to {to}"))
        });
        say(match me {
            1 => "2 [logterm: 2, index: 9, vote: 0] rejected MsgVote from 1 [logterm: 2, index: 7]"
                .to_owned(),
            _ => format!("{me} received MsgVoteResp from 1"),
        });
    }
    let account = judge("raft", &[log]).account.unwrap();
    assert_eq!(
        (account.patterns[0].network, account.patterns[0].remedy),
        ("constrained-election", None)
    );
    assert!(account.elections.iter().any(|election| election.outcome == Outcome::LogTooShort));
}

#[test]
fn repeats_in_a_pasted_excerpt_are_one_sentence_after_the_warning() {
    let mut log = "My cluster is down:\nMar  4 08:59:58 h etcd[7]: sync duration of 3.1s, expected less than 1s\n".to_owned();
    for term in 10..51 {
        let head =
            format!("Mar  4 09:{:02}:{:02} h etcd[7]: c3", (term - 10) / 20, (term - 10) % 20 * 3);
        log += &format!("{head} became candidate at term {term}\n");
        log +=
            &format!("{head} [logterm: 9, index: 7] sent MsgVote request to a1 at term {term}\n");
    }
    assert_eq!(
        sentences(&log),
        [
            "c3 began 41 elections in 2 minutes after it lost touch with a leader, and no answer reached it from a1"
        ]
    );
    let account = judge("raft", &[log]).account.unwrap();
    let clue = &account.elections[0].evidence[0];
    assert_eq!(
        (&*clue.sentence, clue.moment.at.line, account.leaderless_seconds),
        ("c3 warns of a slow disk", 2, Some(120.0))
    );
}

#[test]
fn the_prose_of_old_versions_of_hashicorp_raft_is_read() {
    let lines = [
        "Node at a:1 [Follower] entering Follower state (Leader: \"b:1\")",
        "Heartbeat timeout from \"b:1\" reached, starting election",
        "Node at a:1 [Candidate] entering Candidate state in term 7",
        "Failed to make RequestVote RPC to {Voter id b:1}: i/o timeout",
        "Election timeout reached, restarting election",
        "Node at a:1 [Candidate] entering Candidate state in term 8",
        "Election won. Tally: 2",
        "Node at a:1 [Leader] entering Leader state",
    ];
    let log = (10..)
        .zip(lines)
        .map(|(second, line)| format!("2018/01/02 09:00:{second} [INFO] raft: {line}\n"));
    assert_eq!(
        sentences(&String::from_iter(log)),
        [
            "a:1 began an election after it lost touch with b:1, and no answer reached it from b:1",
            "a:1 tried again, and won term 8",
        ]
    );
}

#[test]
fn one_log_or_other_clocks_give_the_same_leaders() {
    let logs = texts(&data("made-up/00-control-etcd-log"));
    let leaders = |logs: &[String]| -> Vec<_> {
        let periods = judge("raft", logs).account.unwrap().leaders.into_iter();
        periods.filter_map(|period| period.server.zip(period.term)).collect()
    };
    let expected = leaders(&logs);
    assert_eq!((expected.len(), &leaders(&logs[..1])), (3, &expected));
    for (old, new) in [("T09:", "T01:"), ("T09:00:", " ")] {
        let mut logs = logs.clone();
        logs[1] = logs[1].replace(old, new);
        assert_eq!(leaders(&logs), expected, "{new}");
    }
}
