//! Logs as operators have them. No missing, repeated or rearranged lines get a healthy cluster refused.

use std::path::Path;

use diagnosis::{ClusterReport, Verdict};
use fastrand::Rng;
use rayon::prelude::*;
use testing::slow_test_sample::seeds;

use crate::judging::{
    data, judge, judge_named, judge_path, protocol, refused_line, texts, try_judge,
};
use crate::own_lines::RUN;

pub const HEALTHY: [&str; 15] = [
    "etcd-json",
    "etcd-text",
    "etcd-faults",
    "zookeeper",
    "zookeeper-faults",
    "hashicorp-text",
    "hashicorp-json",
    "etcd-3.1",
    "etcd-3.3",
    "vault",
    "consul",
    "nomad",
    "kraft-3.9",
    "kraft-4.0",
    "tikv",
];

fn worst(reports: &[ClusterReport]) -> Option<Verdict> {
    reports.iter().map(|report| report.verdict).max()
}

#[test]
fn each_made_up_input_has_its_verdict() {
    let mut count = 0;
    for entry in data("made-up").read_dir().unwrap().flatten() {
        let name = entry.file_name().into_string().unwrap();
        let reports = judge_path(protocol(&name), &entry.path(), false).unwrap();
        let (verdict, words) = match &name[3..] {
            "etcd-cut-by-pager" | "etcd-suppressed" => (Verdict::Unknown, "lines may be missing"),
            "force-new-cluster" => (Verdict::Unknown, "--force-new-cluster"),
            "tocommit-panic" => (Verdict::Refused, "acknowledged entries are kept"),
            "steady-wal-differs-control" => (Verdict::Refused, "log matching"),
            _ if name.starts_with("09") => (Verdict::Refused, "election safety"),
            _ => (Verdict::Conforms, ""),
        };
        let said = reports[0]
            .refusal
            .as_ref()
            .map_or(reports[0].unknown.as_deref(), |refusal| refusal.invariant);
        assert!(
            worst(&reports) == Some(verdict) && said.unwrap_or("").contains(words),
            "{name}: {reports:?}"
        );
        assert_eq!(
            reports.len(),
            1 + usize::from(name.starts_with("08") || name == "07-restore-log"),
            "{name}"
        );
        count += 1;
    }
    assert_eq!(count, 45);
}

type Files<'a> = Vec<(String, Vec<&'a str>)>;

/// Rotates, reverses or copies a file. With `loses`, may also cut, thin, drop or concatenate files.
fn disturb(files: &mut Files<'_>, random: &mut Rng, loses: bool) {
    let (at, other) = (random.usize(..files.len()), random.usize(..files.len()));
    let new = format!("{}.{}", files[at].0, random.u32(..));
    let lines = &mut files[at].1;
    let start = random.usize(..=lines.len());
    let (end, share) = (random.usize(start..=lines.len()), random.f32());
    let mut added = None;
    match random.u8(..if loses { 11 } else { 4 }) {
        0 => added = Some(lines.split_off(start)),
        1 => added = Some(lines.drain(..start).collect()),
        2 => added = Some(lines[start..end].to_vec()),
        3 => lines.reverse(),
        4 => lines.truncate(start),
        5 => drop(lines.drain(..start)),
        6 => drop(lines.drain(start..end)),
        7 => lines.retain(|_| random.f32() < share),
        8 => lines.extend_from_within(start..end),
        9 => lines.clear(),
        _ => {
            let moved = std::mem::take(lines);
            files[other].1.extend(moved);
        }
    }
    files.extend(added.map(|lines| (new, lines)));
}

fn disturbed(texts: &[String], seed: u64, loses: bool) -> Vec<(String, String)> {
    let mut random = Rng::with_seed(seed);
    let mut files: Files<'_> = (1..)
        .zip(texts)
        .map(|(n, text)| (format!("n{n}.log"), text.split_inclusive('\n').collect()))
        .collect();
    (0..random.u8(1..if loses { 16 } else { 6 }))
        .for_each(|_| disturb(&mut files, &mut random, loses));
    files.into_iter().map(|(name, lines)| (name, lines.concat())).collect()
}

/// Returns the disturbed logs whose reports are wrong, and keeps their files in Cargo's folder for tests.
fn failures(
    count: u64,
    loses: bool,
    is_right: impl Fn(&[ClusterReport], &[ClusterReport]) -> bool + Sync,
) -> Vec<String> {
    let samples = HEALTHY.map(|name| {
        let path = data("operations").join(name);
        (name, texts(&path), judge_path(protocol(name), &path, false).unwrap())
    });
    let failure = |seed| {
        let (name, texts, whole) = &samples[seed as usize % samples.len()];
        let files = disturbed(texts, seed, loses);
        if judge_named(protocol(name), &files).is_ok_and(|reports| is_right(whole, &reports)) {
            return None;
        }
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}-{loses}-{seed}"));
        std::fs::create_dir_all(&folder).unwrap();
        files.iter().for_each(|(name, text)| std::fs::write(folder.join(name), text).unwrap());
        Some(folder.display().to_string())
    };
    seeds("disturbed logs", count, 10).into_par_iter().filter_map(failure).collect()
}

#[test]
#[ignore = "slow"]
fn no_disturbance_gets_healthy_logs_refused() {
    assert_eq!(
        failures(10_000, true, |_, reports| worst(reports) != Some(Verdict::Refused)),
        [""; 0]
    );
}

#[test]
fn rotated_reversed_and_copied_logs_conform_with_the_same_leaders() {
    let leaders = |reports: &[ClusterReport]| -> Vec<_> {
        let periods =
            reports.iter().flat_map(|report| &report.account).flat_map(|account| &account.leaders);
        periods.filter_map(|period| Some((period.server.clone()?, period.term))).collect()
    };
    let is_right = |whole: &[ClusterReport], reports: &[ClusterReport]| {
        worst(reports) == Some(Verdict::Conforms) && leaders(reports) == leaders(whole)
    };
    assert_eq!(failures(1000, false, is_right), [""; 0]);
}

#[test]
fn a_log_that_begins_at_any_line_conforms() {
    for name in ["00-control-etcd-log", "00-control-zookeeper-log"] {
        let whole = texts(&data("made-up").join(name));
        for (server, text) in whole.iter().enumerate() {
            for (start, _) in text.trim_end().match_indices('\n') {
                let mut logs = whole.clone();
                logs[server].drain(..=start);
                let report = judge(protocol(name), &logs);
                assert_eq!(
                    report.verdict,
                    Verdict::Conforms,
                    "{name} {server} {start}: {:?}",
                    report.unknown
                );
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn injected_mistakes_are_refused_at_their_line_in_any_arrangement() {
    let (n2, n3) = ("6dadafd58f4d3e27", "6ed0a4a673cf256d");
    let vote = |candidate| {
        format!(
            "63fef402ec99108d [logterm: 2, index: 23, vote: 0] cast MsgVote for {candidate} [logterm: 2, index: 23]"
        )
    };
    let follows = format!("raft.node: 63fef402ec99108d elected leader {n2}");
    for (name, old, new, invariant) in [
        ("etcd", &*follows, follows.replace(n2, n3), "election safety"),
        ("etcd", &follows, vote(n3), "one vote per term"),
        ("etcd", "23, vote: 0]", format!("23, vote: {n3}]"), "one vote per term"),
        ("etcd", "23, vote: 0]", "24, vote: 0]".to_owned(), "votes go to up-to-date logs"),
        ("etcd", "term: 3, commit: 43", "term: 2, commit: 23".to_owned(), "term never decreases"),
        ("etcd", "term: 3, commit: 43", "term: 0, commit: 00".to_owned(), "term never decreases"),
        (
            "zookeeper",
            "New election. My id = 1, proposed zxid=0x200000005",
            "Have quorum of supporters; last processed zxid: 0x200000000".to_owned(),
            "one leader per epoch",
        ),
    ] {
        let mut logs = texts(&data(&format!("made-up/00-control-{name}-log")));
        logs[0] = logs[0].replacen(old, &new, 1);
        for seed in 0..20 {
            let files = disturbed(&logs, seed, false);
            let refusal =
                judge_named(protocol(name), &files).unwrap().remove(0).refusal.expect(&new);
            let is_injected = |at: &conformance::Location| {
                let (_, text) = files.iter().find(|(name, _)| at.file.ends_with(name)).unwrap();
                text.lines().nth(at.line as usize - 1).unwrap().contains(&new)
            };
            // Nothing in ZooKeeper's lines says which of two leaders is the false one.
            let is_rival = name == "zookeeper" && refusal.earlier.as_ref().is_some_and(is_injected);
            assert!(is_injected(&refusal.at) || is_rival, "{new}: {refusal:?}");
            assert_eq!(refusal.invariant, Some(invariant));
        }
    }
}

#[test]
fn a_missing_line_counts_in_logs_that_are_known_to_be_complete() {
    let report = judge_path("raft", &data("made-up/02-etcd-suppressed"), true).unwrap().remove(0);
    assert_eq!(report.refusal.map(|refusal| refusal.invariant), Some(None));
}

#[test]
fn groups_that_nothing_tells_apart_are_an_error() {
    let follows =
        |(me, leader)| format!("09:00:01 INFO raft.node: {me} elected leader {leader} at term 2\n");
    let error =
        try_judge("raft", &[[(1, 1), (2, 1), (1, 3), (2, 3)].map(follows).concat()]).unwrap_err();
    assert!(error.to_string().contains("different clusters, groups or runs"), "{error}");
}

#[test]
fn rotated_event_lines_are_refused_only_if_no_file_is_missing() {
    let lines: Vec<_> = RUN.split_inclusive('\n').collect();
    let lost = r#"{"event":"start","node":"b","state":{"term":1,"vote":null}}"#.to_owned();
    let [old, middle, new] = [&lines[..5], &lines[5..9], &lines[9..]].map(<[&str]>::concat);
    for (files, verdict) in [
        (
            &[("a.jsonl.2", &old), ("a.jsonl.1", &middle), ("a.jsonl", &new), ("copy", &old)][..],
            Verdict::Conforms,
        ),
        (&[("a.jsonl.2", &old), ("a.jsonl", &new)], Verdict::Unknown),
        (
            &[("a.jsonl.3", &old), ("a.jsonl.2", &middle), ("a.jsonl.1", &new), ("a.jsonl", &lost)],
            Verdict::Refused,
        ),
    ] {
        assert_eq!(worst(&judge_named("raft", files).unwrap()), Some(verdict), "{files:?}");
    }
}

#[test]
fn safe_conventions_conform_and_their_unsafe_neighbours_do_not() {
    for name in ["cuts-while-refusing", "other-conventions"] {
        assert_eq!(
            judge("raft", &texts(&data(&format!("{name}.jsonl.gz")))).verdict,
            Verdict::Conforms
        );
    }
    let log = texts(&data("other-conventions.jsonl.gz")).remove(0);
    // A vote for a server that does not lead, a cut of an entry that matches, and a commit beyond the last position.
    for (number, field, value) in [
        (38, "voted_for", serde_json::json!("S3")),
        (80, "log", serde_json::json!([])),
        (659, "commit_index", serde_json::json!(21)),
    ] {
        let mut lines: Vec<serde_json::Value> =
            log.lines().take(number).map(|line| line.parse().unwrap()).collect();
        lines[number - 1]["state"][field] = value;
        let report =
            judge("raft", &[String::from_iter(lines.iter().map(|line| line.to_string() + "\n"))]);
        assert_eq!(refused_line(&report), Some(number as u32), "{field}");
    }
}

#[test]
fn two_leaders_that_may_be_of_two_clusters_are_named_but_not_refused() {
    let report = judge("raft", &["a1 became leader at term 3\nb2 became leader at term 3\n"]);
    assert!(report.unknown.is_some_and(|reason| reason.starts_with("term 3 has two leaders")));
    let ranges = "[n1,r1/1:a] 1 received MsgVoteResp from 3 at term 6\n[n2,r2/2:b] 2 received MsgVoteResp from 3 at term 6";
    assert_eq!(worst(&try_judge("raft", &[ranges]).unwrap()), Some(Verdict::Unknown));
    // These clusters ran at the same time, with the same IDs.
    let logs = ["etcd-3.1", "etcd-3.3"].map(|name| texts(&data("operations").join(name))).concat();
    assert!(
        !try_judge("raft", &logs).is_ok_and(|reports| worst(&reports) != Some(Verdict::Unknown))
    );
}

#[test]
fn panics_about_lost_entries_are_refused() {
    for panic in [
        "a1 state.commit 207 is out of range [1, 45]",
        "entry 40 conflict with committed entry [committed(45)]",
    ] {
        assert_eq!(refused_line(&judge("raft", &[format!("panic: {panic}")])), Some(1));
    }
}

#[test]
fn a_new_member_that_gets_a_heartbeat_for_its_predecessor_has_lost_nothing() {
    let report = judge("raft", &texts(&data("operations/etcd-replaced")));
    assert!(
        report.verdict == Verdict::Conforms && report.notes[0].contains("the new member"),
        "{report:?}"
    );
    let mut logs = texts(&data("made-up/09-tocommit-panic"));
    logs[1] = logs[1].replace("lastIndex(45)", "lastIndex(0)");
    assert_eq!(judge("raft", &logs).verdict, Verdict::Refused);
}

#[test]
fn the_wrapper_of_a_line_names_its_server() {
    let logs = texts(&data("operations/hashicorp-text"));
    let mut lines: Vec<_> =
        (1..).zip(&logs).flat_map(|(n, log)| log.lines().map(move |line| (line, n))).collect();
    lines.sort_by_key(|(line, _)| &line[..24]);
    let told = |logs: &[String]| {
        Vec::from_iter(
            judge("raft", logs)
                .account
                .unwrap()
                .elections
                .into_iter()
                .map(|election| election.sentence),
        )
    };
    let wrappers: [fn(&str, u8) -> String; 5] = [
        |line, n| format!("n-{n}  | {line}"),
        |line, n| format!("[pod/n-{n}/main] {line}"),
        |line, n| format!("n-{n} main {line}"),
        |line, n| format!("Mar  4 09:00:00 n{n} server[7]: {line}"),
        |line, n| {
            serde_json::json!({"MESSAGE": format!("{line}\n"), "_HOSTNAME": format!("n{n}")})
                .to_string()
        },
    ];
    for wrap in wrappers {
        assert_eq!(
            told(&[lines.iter().map(|(line, n)| wrap(line, *n) + "\n").collect()]),
            told(&logs)
        );
    }
}

#[test]
fn a_copy_that_begins_or_ends_at_any_byte_accuses_nobody() {
    let logs = texts(&data("made-up/00-control-etcd-log"));
    let refused = (0..logs[0].len()).into_par_iter().step_by(5).filter(|cut| {
        let (head, tail) = logs[0].split_at(*cut);
        let reports = try_judge(
            "raft",
            &[head, tail, &format!("{head}{}", logs[1]), &logs[0], &logs[1], &logs[2]],
        );
        worst(&reports.unwrap()) == Some(Verdict::Refused)
    });
    assert_eq!(refused.collect::<Vec<_>>(), [0; 0]);
}

#[test]
fn a_torn_line_about_a_leader_of_tikv_or_kraft_names_no_other() {
    let tikv = |peer, region| {
        format!(
            "[2026/03/09 08:15:00.100 +00:00] [INFO] [\"became leader at term 7\"] [raft_id={peer}] [region_id={region}]\n"
        )
    };
    let kraft = |node, epoch| {
        format!(
            "[2026-03-09 08:15:00,100] INFO [RaftManager id={node}] Completed transition to Leader(localId={node}, epoch={epoch}, x=0)\n"
        )
    };
    for (whole, torn) in [(tikv(2, 1), tikv(3, 12)), (kraft(2, 7), kraft(3, 71))] {
        for head in (1..torn.len()).map(|cut| &torn[..cut]) {
            let reports =
                try_judge("raft", &[whole.as_str(), head, &format!("{head}{whole}")]).unwrap();
            assert!(!format!("{reports:?}").contains("two leaders"), "{head}");
        }
    }
}
