//! The alarms of servers, and the errors that explain a change of the leader.

use diagnosis::Cause::{LeaderDown, LostQuorum, Storage};
use diagnosis::{ClusterReport, Period, Verdict};

use crate::judging::{data, judge, judge_path, protocol, texts, try_judge};

fn report(name: &str) -> ClusterReport {
    judge_path(protocol(name), &data(name), false).unwrap().remove(0)
}

fn alarms(report: &ClusterReport) -> Vec<&'static str> {
    report.alarms.iter().filter_map(|alarm| alarm.problem).collect()
}

fn first_reign(report: ClusterReport) -> Period {
    report.account.unwrap().leaders.into_iter().find(|period| period.server.is_some()).unwrap()
}

/// Returns the report on two members of etcd, whose first leader ends with these lines.
fn with_last_words(lines: &str) -> ClusterReport {
    let mut logs = texts(&data("excerpts/06-etcd-disk"));
    logs[0] = format!("{}\n{lines}\n", logs[0].trim_end().rsplit_once('\n').unwrap().0);
    judge("raft", &logs)
}

fn zap(level: &str, time: &str, message: &str) -> String {
    format!(r#"{{"level":"{level}","ts":"2026-03-09T08:{time}Z","msg":"{message}"}}"#)
}

#[test]
fn logs_with_an_alarm_do_not_conform() {
    for (name, expected, place) in [
        ("excerpts/01-etcd-diverged", &["diverged", "corrupt"][..], "e1.log:8"),
        ("excerpts/01-zookeeper-diverged", &["diverged"], "z1.log:7"),
        ("excerpts/lost-entries-tikv", &["lost-entries"], "s3.log:14"),
        ("excerpts/lost-entries-kraft", &["lost-entries"], "s3.log:4"),
        ("troubles/etcd-diverged", &["diverged", "corrupt"], "n3.log"),
        ("troubles/etcd-diverged-at-start", &["diverged"], "n1.log"),
        ("zookeeper-lost-writes/n1/log.gz", &["dead-log-writer", "diverged"], "n1/log"),
        ("troubles/zookeeper-full-disk", &["dead-log-writer"], "n3.log"),
    ] {
        let report = report(name);
        assert_eq!((report.verdict, &alarms(&report)[..]), (Verdict::Unknown, expected), "{name}");
        assert!(report.unknown.unwrap().contains(place), "{name}");
    }
}

#[test]
fn each_alarm_counts_in_a_log_alone_and_in_a_file_of_its_own() {
    for (name, messages) in [
        (
            "etcd-3.1",
            &[
                "found different hash values from remote peer",
                "a1's hash 5 != b2's hash 6 (revision 9, peer revision 9, compact revision 1)",
                "failed compaction hash check",
                "Detected compaction hash mismatch",
                "found hash mismatch",
                "mismatched hashes 5 and 6 for revision 9",
                "hash 5 at revision 9 from member b2, expected hash 6",
                "compact revision from follower must be less than or equal to leader's",
                "revision 9 from member b2, expected at most 8",
                "a1 found data inconsistency with peers",
                "alarm CORRUPT raised by peer 0",
                "alarm disarmed action:DEACTIVATE alarm:CORRUPT",
                "serving /health false due to an alarm alarm:CORRUPT",
                "failed to apply request: etcdserver: corrupt cluster",
            ][..],
        ),
        (
            "zookeeper-faults",
            &["First digest mismatch on txn: 1", "Thread SyncThread:1 exits, error code 1"],
        ),
        ("consul", &["verification checksum FAILED: in-flight corruption"]),
        ("tikv", &["[lib.rs:1] [region 10] 11 hash at 9 not correct, want a, got b!!!"]),
    ] {
        let healthy = texts(&data("operations").join(name));
        for message in messages {
            let alone = vec![format!("2027-01-02 09:00:00 WARN {message}\n")];
            let mut within = healthy.clone();
            within[0] += &alone[0];
            for logs in [within, [&healthy[..], &alone].concat(), alone] {
                let reports = try_judge(protocol(name), &logs).unwrap();
                let found =
                    Vec::from_iter(reports.iter().filter(|report| !report.alarms.is_empty()));
                assert!(matches!(found[..], [one] if one.verdict == Verdict::Unknown), "{message}");
            }
        }
    }
}

#[test]
fn a_panic_about_lost_entries_is_an_alarm_in_each_dialect() {
    let tikv = "[2027/01/02 09:00:00.000 +00:00] [FATAL] [lib.rs:1] ";
    let java = "java.lang.IllegalStateException: ";
    for (name, head, message) in [
        ("etcd-3.1", "panic: ", "after(4) is out of range [committed(9)]"),
        ("etcd-3.1", "panic: ", "a1 state.commit 4 is out of range [9, 12]"),
        ("etcd-3.1", "panic: ", "missing log entry [last: 4, append at: 9]"),
        ("etcd-3.1", "panic: ", "failed to recover v3 backend from snapshot"),
        ("consul", "panic: ", "log not found"),
        ("tikv", tikv, "hs.commit 9 is out of range [1, 4]"),
        ("tikv", tikv, "entry 4 conflict with committed entry 9, raft_id: 13, region_id: 10"),
        ("tikv", tikv, "log at recorded commit index [6] 9 doesn't exist, may lose data"),
        ("kraft-4.0", java, "Non-monotonic update of high watermark from 9 to 4"),
        ("kraft-4.0", java, "epoch 4 which is inconsistent with current leader OptionalInt[1]"),
        ("zookeeper-faults", "09:00:00 ERROR ", "Committing zxid 0x4 but next pending txn 0x9"),
    ] {
        let alone = format!("{head}{message}\n");
        let within = texts(&data("operations").join(name)).remove(0) + &alone;
        for log in [within, alone] {
            let reports = try_judge(protocol(name), &[log]).expect(message);
            assert_eq!(reports.iter().flat_map(alarms).count(), 1, "{message}");
        }
    }
}

#[test]
fn an_alarm_ends_its_server_and_causes_nothing_earlier() {
    let panic = zap("panic", "16:30.000", "missing log entry [last: 4, append at: 9]");
    assert_eq!(first_reign(with_last_words(&panic)).ended, Some(LeaderDown));
    assert!(first_reign(report("excerpts/lost-entries-kraft")).evidence.is_empty());
}

#[test]
fn checks_that_pass_or_cannot_run_are_no_alarm() {
    assert_eq!(report("troubles/etcd-checked").verdict, Verdict::Conforms);
    for message in [
        "found different compact revision values from remote peer",
        "alarm NOSPACE raised by peer a1",
        "apply request took too long: alarm:<action:GET alarm:CORRUPT >",
    ] {
        assert_eq!(with_last_words(&zap("warn", "16:29", message)).verdict, Verdict::Conforms);
    }
}

#[test]
fn a_flood_of_errors_hides_no_alarm() {
    let word =
        |number: u8| String::from_iter([number / 26, number % 26].map(|n| char::from(b'a' + n)));
    let flood =
        Vec::from_iter((0..250).map(|number| zap("fatal", "16:29", &word(number)))).join("\n");
    let alarm = zap("warn", "16:29", "found hash mismatch");
    assert_eq!(alarms(&with_last_words(&format!("{flood}\n{alarm}\n{flood}"))), ["diverged"]);
}

#[test]
fn the_end_of_a_reign_names_its_cause() {
    for (name, cause, problem, is_only_possible) in [
        ("excerpts/05-signal", LeaderDown, "signal", false),
        ("excerpts/06-etcd-disk", LeaderDown, "full-disk", false),
        ("excerpts/06-hashicorp-disk", Storage, "full-disk", false),
        ("troubles/etcd-full-disk", LeaderDown, "full-disk", false),
        ("troubles/nomad-full-disk", Storage, "full-disk", false),
        ("troubles/kraft-full-disk", LeaderDown, "full-disk", true),
        ("troubles/etcd-certificate", LostQuorum, "certificate", true),
    ] {
        let periods = report(name).account.unwrap().leaders;
        let reign = periods.iter().find(|period| period.ended == Some(cause)).expect(name);
        let clue = reign.evidence.iter().find(|clue| clue.problem == Some(problem));
        assert_eq!(clue.map(|clue| clue.is_warning), Some(is_only_possible), "{name}: {reign:?}");
    }
    assert_eq!(report("excerpts/05-signal").account.unwrap().leaderless_seconds, Some(8.1));
}

#[test]
fn an_exception_belongs_to_the_message_above_it() {
    let elections = report("troubles/zookeeper-taken-port").account.unwrap().elections;
    assert_eq!(
        elections[1].evidence[0].sentence,
        "possible cause: server 2 reports a port that is taken: \
         “Couldn't bind to /127.0.0.1:27612: java.net.BindException: Address already in use”"
    );
}

#[test]
fn the_nearest_unknown_error_is_quoted_without_passwords() {
    let lines = [
        zap("error", "16:10", "an older error"),
        zap("error", "16:29", "no sprocket at https://me:secret@example.org"),
        zap("info", "16:30", "no error"),
    ];
    let evidence = first_reign(with_last_words(&lines.join("\n"))).evidence;
    let [clue] = &evidence[..] else { panic!("{evidence:?}") };
    assert_eq!((clue.moment.at.line, clue.is_warning, clue.problem), (9, true, None));
    assert!(clue.sentence.starts_with("possible cause: 1a2b3c4d5e6f7081 says “no sprocket at"));
    assert!(!clue.sentence.contains("secret"));
}

#[test]
fn stops_and_panics_end_a_reign() {
    for (line, words) in [
        (zap("info", "16:30", "Got signal to exit"), "for 88 to 89 s, and was stopped"),
        (
            "2026-03-09 08:16:30 N | pkg/osutil: received terminated signal, shutting down..."
                .to_owned(),
            "for 88 to 89 s, and was stopped",
        ),
        (zap("info", "16:30", "closing etcd server"), "for 88 to 89 s, and was stopped"),
        ("panic: runtime error: index out of range".to_owned(), "for at most 89 s, and went down"),
    ] {
        let sentence = first_reign(with_last_words(&line)).sentence;
        assert!(sentence.ends_with(words), "{line}: {sentence}");
    }
}

#[test]
fn a_reload_or_the_death_of_another_program_ends_no_reign() {
    let reload = texts(&data("excerpts/05-signal/s1.log"))[0].replace("terminated", "hangup");
    let syslog = "Mar  4 09:00:00 h1 etcd[7]: a1 became leader at term 3\nMar  4 09:00:05 h1 other[8]: panic: x\n";
    for log in [&reload, syslog] {
        assert_eq!(first_reign(judge("raft", &[log])).ended, None, "{log}");
    }
}

#[test]
fn a_signal_to_a_store_ends_the_reigns_in_all_its_regions() {
    let leads = |region| {
        format!(
            "[2026/03/09 08:15:00.100 +00:00] [INFO] [\"became leader at term 6\"] [raft_id={region}1] [region_id={region}]\n"
        )
    };
    let signal =
        "[2026/03/09 08:15:09.100 +00:00] [INFO] [\"receive signal 15, stopping server...\"]\n";
    let reports = try_judge("raft", &[leads(1) + &leads(2) + signal]).unwrap();
    assert_eq!(
        Vec::from_iter(reports.into_iter().map(|report| first_reign(report).sentence)),
        [11, 21].map(|peer| format!("server {peer} led term 6 for 9.0 s, and was stopped"))
    );
}

#[test]
fn errors_far_from_any_election_are_listed_by_their_weight() {
    let lines = [
        zap("error", "15:10", "odd"),
        zap("warn", "15:20", "slow fdatasync"),
        zap("error", "15:30", "odd"),
    ];
    let errors = with_last_words(&lines.join("\n")).errors;
    assert_eq!(
        Vec::from_iter(errors.iter().map(|error| (error.at.line, error.problem))),
        [(9, Some("slow-disk")), (8, None)]
    );
}

#[test]
fn the_first_and_the_last_line_of_a_flood_are_kept() {
    let flood = (100..400)
        .map(|number| zap("error", &format!("16:29.{number}"), &format!("no sprocket {number}")));
    let report = with_last_words(&Vec::from_iter(flood).join("\n"));
    assert!(report.errors[0].sentence.contains("sprocket 100"));
    assert!(first_reign(report).evidence[0].sentence.contains("sprocket 399"));
}

#[test]
fn an_exception_keeps_its_time_behind_the_clock_of_a_collector() {
    let wrapped = |log: &String| {
        String::from_iter(log.lines().map(|line| format!("2027-01-01T03:00:00Z stderr F {line}\n")))
    };
    let logs = Vec::from_iter(texts(&data("troubles/kraft-full-disk")).iter().map(wrapped));
    let evidence = first_reign(judge("raft", &logs)).evidence;
    assert!(evidence.iter().any(|clue| clue.problem == Some("full-disk")), "{evidence:?}");
}
