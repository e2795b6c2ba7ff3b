//! The account of leaders and elections, against what was done to the clusters in `traces/conformance/data/README.md`.

use diagnosis::Cause::{Deposed, LeaderDown, LostQuorum, Removed, Timeout, Transfer};
use diagnosis::{Account, ElectionOutcome};

use crate::judging::{data, judge, judge_named, judge_path, protocol, sample, texts, try_judge};

fn account(name: &str) -> Account {
    judge_path("raft", &data("operations").join(name), false).unwrap().remove(0).account.unwrap()
}

fn excerpt(name: &str) -> Account {
    judge_named(protocol(name), &sample(&format!("excerpts/{name}")))
        .unwrap()
        .remove(0)
        .account
        .unwrap()
}

fn reigns(account: &Account) -> Vec<&str> {
    let reigns = account.leaders.iter().filter(|period| period.server.is_some());
    reigns.map(|period| &*period.sentence).collect()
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
        ("consul", &[LeaderDown, Timeout, LeaderDown, Removed, LeaderDown, Timeout, LeaderDown]),
        ("nomad", &[LeaderDown, Timeout, LeaderDown, Transfer, LeaderDown, Timeout, LeaderDown]),
        ("kraft-3.9", &[LeaderDown, LeaderDown, Timeout, LostQuorum, LeaderDown]),
        ("kraft-4.0", &[Deposed, LeaderDown, LeaderDown, Timeout, LostQuorum, LeaderDown, Deposed]),
        ("tikv", &[LeaderDown, Timeout, Transfer, LeaderDown, Timeout, LeaderDown]),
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
        log += &format!("09:00:{term}.1 {me} became follower at term {}\n", term - 1);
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
    assert!(
        account
            .elections
            .iter()
            .any(|election| election.sentence.contains("its log was too short for server 2"))
    );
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
            "c3 began 40 elections in 2 minutes, and no answer reached it from a1",
            "c3 tried again; the logs do not show the result"
        ]
    );
    let account = judge("raft", &[log]).account.unwrap();
    let clue = &account.elections[0].evidence[0];
    assert_eq!(
        (clue.problem, clue.moment.at.line, account.leaderless_seconds, account.unknown_seconds),
        (Some("slow-disk"), 2, Some(0.0), Some(120.0))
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
            "a:1 began an election after it lost touch with b:1, and got no majority; no answer came from b:1",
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

#[test]
fn an_excerpt_has_the_leaders_that_its_lines_name_and_no_outage() {
    for (name, expected) in [
        ("03-wildcard", &["the server of s1.log led term 7 until its log ends"][..]),
        (
            "04-new-leader.log",
            &[
                "192.0.2.2:8300 led according to 192.0.2.1:8300, which had lost touch with it after 60 minutes",
                "192.0.2.1:8300 led term 8 until its log ends",
            ],
        ),
        (
            "04-named-in-refusal.log",
            &[
                "192.0.2.2:8300 led according to the server of 04-named-in-refusal.log; no line shows until when",
            ],
        ),
        (
            "04-deposed.log",
            &[
                "192.0.2.1:8300 led since an unknown time, and was deposed by the higher term of 192.0.2.3:8300",
            ],
        ),
        (
            "08-zookeeper-restarts",
            &["server 3 led according to server 1; no line shows until when"],
        ),
        ("10-tikv.log", &["server 12 led term 8 until its log ends"]),
        (
            "10-kraft.log",
            &[
                "server 2 led epoch 7 according to server 1, which had lost touch with it after 50 s",
                "server 3 led epoch 9 according to server 1; no line shows until when",
            ],
        ),
    ] {
        let account = excerpt(name);
        assert_eq!((&reigns(&account)[..], account.leaderless_seconds), (expected, Some(0.0)));
    }
}

#[test]
fn a_winner_is_not_among_its_voters() {
    assert_eq!(excerpt("03-own-vote.log").elections[0].voters, ["elm.example:8300"]);
}

#[test]
fn a_newer_term_ends_a_pre_vote() {
    assert_eq!(excerpt("06-newer-term.log").elections[0].outcome, ElectionOutcome::Outdated);
}

#[test]
fn a_winner_that_cannot_bind_its_port_never_leads() {
    let account = excerpt("06-zookeeper-port");
    let [election] = &account.elections[..] else { panic!("{account:?}") };
    assert_eq!(
        (
            election.count,
            election.outcome,
            election.winner.as_deref(),
            election.evidence[0].problem
        ),
        (3, ElectionOutcome::Elected, Some("2"), Some("cannot-bind"))
    );
    assert_eq!(reigns(&account), [""; 0]);
    assert_eq!(reigns(&excerpt("06-zookeeper-port/z1.log")), [""; 0]);
}

#[test]
fn only_a_common_election_moves_a_clock_of_zookeeper() {
    let restarts = excerpt("08-zookeeper-restarts");
    assert_eq!(restarts.elections[1].from.time.as_deref(), Some("2026-03-09 09:25:03.000"));
    let mut logs = texts(&data("operations/zookeeper-faults"));
    let summary = judge("zab", &logs).account.unwrap().summary;
    logs[2] = format!("\n{}", logs[2]).replace("\n00:", "\n02:");
    let report = judge("zab", &logs);
    assert!(report.notes.iter().any(|note| note.contains("7200 s")), "{:?}", report.notes);
    assert_eq!(report.account.unwrap().summary, summary);
}

#[test]
fn each_region_of_tikv_has_its_own_leaders() {
    let reports = judge_path("raft", &data("operations/tikv"), false).unwrap();
    let regions = reports.iter().map(|report| {
        let periods = &report.account.as_ref().unwrap().leaders;
        let leaders = periods.iter().filter_map(|period| period.server.as_deref());
        format!("{}: {:?}", report.cluster.as_ref().unwrap(), Vec::from_iter(leaders.take(3)))
    });
    assert_eq!(
        Vec::from_iter(regions),
        [
            r#"region_id 10: ["11", "13", "12"]"#,
            r#"region_id 20: ["23", "21", "22"]"#,
            r#"region_id 30: ["31", "33", "31"]"#
        ]
    );
}

#[test]
fn the_tags_of_old_versions_of_tikv_are_read() {
    let lines = [
        "[term 6] received MsgTimeoutNow from 5 and starts an election to get leadership.",
        "became candidate at term 7",
        "[logterm: 6, index: 9] sent MsgRequestVote request to 5 at term 7",
        "received MsgRequestVoteResponse from 5 at term 7",
        "became leader at term 7",
    ];
    let log =
        lines.map(|line| format!("2019/01/02 09:00:01.250 INFO raft.rs:1: [region 2] 4 {line}\n"));
    assert_eq!(
        sentences(&log.concat()),
        ["server 4 began an election because server 5 handed over, and won term 7 with server 5"]
    );
}

#[test]
fn two_leaders_of_kraft_or_tikv_are_refused() {
    for (name, old, new) in [
        ("kraft-4.0", "epoch=4, leader=3", "epoch=4, leader=1"),
        ("tikv", "became follower at term 7", "became leader at term 7"),
    ] {
        let mut logs = texts(&data("operations").join(name));
        logs[1] = logs[1].replacen(old, new, 1);
        let refusal =
            try_judge("raft", &logs).unwrap().into_iter().find_map(|report| report.refusal);
        assert_eq!(refusal.expect(name).invariant, Some("election safety"));
    }
}

#[test]
fn each_of_several_excerpts_has_its_leader() {
    let deposes = |time: &str, me: &str, term: u64| {
        format!(
            "{time} INFO {me} [term: {}] received a MsgVote message with higher term from c3 [term: {term}]\n\
             {time} INFO {me} became follower at term {term}\n\
             {time} INFO raft.node: {me} lost leader a1 at term {term}\n",
            term - 1
        )
    };
    let account = judge("raft", &[deposes("09:00:00", "b2", 8), deposes("10:00:00", "a1", 12)])
        .account
        .unwrap();
    assert_eq!(
        reigns(&account),
        [
            "a1 led according to b2, which heard of the higher term of c3",
            "a1 led since an unknown time, and was deposed by the higher term of c3",
        ]
    );
}

#[test]
fn a_pre_vote_and_the_win_after_it_are_one_election() {
    let log =
        "09:00:01.1 a1 became pre-candidate at term 4\n09:00:01.2 a1 became leader at term 5\n";
    assert_eq!(sentences(log), ["a1 began an election, and won term 5"]);
}

#[test]
fn a_reason_in_an_exception_has_the_time_of_the_line_above() {
    let log = "09:00:00,100 [myid:1] Have quorum of supporters; last processed zxid: 0x100000000\n\
               09:00:50,100 [myid:1] Shutdown called\n\
               java.lang.Exception: shutdown Leader! reason: Not sufficient followers synced\n";
    let account = judge("zab", &[log]).account.unwrap();
    assert_eq!(reigns(&account), ["server 1 led epoch 1 for at most 50 s, and lost its quorum"]);
}

#[test]
fn a_leader_of_rqlite_hands_over_when_it_is_stopped() {
    let account = excerpt("rqlite.log");
    assert_eq!(
        reigns(&account)[0],
        "10.1.0.3:4002 led term 4 for 5 minutes, and handed over when it was stopped"
    );
}
