//! The times of lines: those that collectors add, those with whole seconds, and missing ones.

use diagnosis::{ClusterReport, Verdict};

use crate::judging::{data, judge, protocol, texts, try_judge};

const COLLECTED: &str = "2028-05-06T07:08:09.123Z";

/// Ways in which collectors write a line of a host.
const WRAPPERS: [fn(&str, &str) -> String; 6] = [
    |host, line| format!("e2e test\tShow logs\t{COLLECTED} {host}  | {line}"),
    |host, line| format!("[{COLLECTED}] [pod/{host}/main] {line}"),
    |host, line| format!("{},{host},\"{COLLECTED}\"\r", quoted(line)),
    |host, line| format!("{COLLECTED},{},{host}\r", quoted(line)),
    |host, line| format!("{host};{};2028-05-06 07:08:09", quoted(line)),
    |host, line| format!("{}\t{COLLECTED}\t{host}", line.replace('\t', " ")),
];

fn quoted(line: &str) -> String {
    format!("\"{}\"", line.replace('"', "\"\""))
}

fn summary(report: ClusterReport) -> String {
    report.account.unwrap().summary
}

fn excerpt(name: &str) -> Vec<String> {
    texts(&data("excerpts").join(name))
}

#[test]
fn a_collector_changes_neither_the_verdict_nor_the_times() {
    let told = |report: ClusterReport| {
        let periods = report.account.into_iter().flat_map(|account| account.leaders);
        let times = Vec::from_iter(periods.map(|one| (one.term, one.from.time, one.seconds)));
        (report.verdict, report.lines, report.alarms.len(), times)
    };
    for name in [
        "excerpts/lost-entries-tikv",
        "excerpts/lost-entries-kraft",
        "excerpts/06-etcd-disk",
        "excerpts/whole-seconds",
        "operations/consul",
        "operations/zookeeper-faults",
    ] {
        let logs = texts(&data(name));
        let expected = told(judge(protocol(name), &logs));
        for wrap in WRAPPERS {
            let lines = logs.iter().enumerate().flat_map(|(host, log)| {
                log.lines().map(move |line| wrap(&format!("db-{host}"), line) + "\n")
            });
            let report = judge(protocol(name), &[String::from_iter(lines)]);
            assert_eq!(told(report), expected, "{name}: {}", wrap("host", "line"));
        }
    }
    assert!(summary(judge("raft", &excerpt("time-last.csv"))).starts_with("2 leaders"));
    assert!(summary(judge("raft", &excerpt("ci-output.log"))).contains("20 minutes without"));
}

#[test]
fn a_row_that_is_damaged_at_any_byte_accuses_nobody() {
    let table = excerpt("time-last.csv").remove(0);
    let (whole, last) = table.trim_end().rsplit_once('\n').unwrap();
    for damage in ["\n", "\"", "é", ","] {
        let rows = (0..last.len()).map(|at| format!("{}{damage}{}\n", &last[..at], &last[at..]));
        let reports =
            try_judge("raft", &[format!("{whole}\n{}", String::from_iter(rows))]).unwrap();
        assert!(reports.iter().all(|report| report.verdict != Verdict::Refused));
    }
}

#[test]
fn a_duration_is_no_more_exact_than_its_ends() {
    let account = judge("raft", &excerpt("whole-seconds")).account.unwrap();
    // The sum includes the first election.
    assert!(account.summary.contains("1.2 to 2.4 s without a leader"), "{}", account.summary);
    let outage = &account.leaders[2];
    assert_eq!(outage.sentence, "nobody led for 1.2 to 1.6 s");
    let bounds = [outage.least_seconds, outage.most_seconds];
    assert_eq!(bounds.map(|seconds| (seconds.unwrap() * 1000.0).round()), [1186.0, 1637.0]);
}

#[test]
fn a_line_without_a_time_counts_but_proves_no_violation() {
    for (leader, verdict) in [(2, Verdict::Conforms), (1, Verdict::Unknown)] {
        let mut logs = excerpt("lost-entries-kraft");
        logs[2] = format!(
            "{}\nINFO [RaftManager id=3] Completed transition to FollowerState(epoch=9, leaderId={leader})\n",
            logs[2].lines().next().unwrap()
        );
        assert_eq!(judge("raft", &logs).verdict, verdict);
    }
}

#[test]
fn lines_that_are_left_out_are_named_and_never_pass() {
    let log = excerpt("lost-entries-kraft")[..2].concat().replace('\n', " at 10:00:00 on db\n");
    let report = judge("raft", &[log]);
    assert_eq!((report.verdict, report.lines), (Verdict::Unknown, 0));
    assert!(report.notes.iter().any(|note| note.starts_with("log0:1: ")), "{:?}", report.notes);
}
