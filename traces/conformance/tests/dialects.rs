//! Logs of clusters on TiKV's `raft`, rewritten as other languages would write them. The plain log is the oracle.

use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

use conformance::PROTOCOLS;
use diagnosis::{ClusterReport, Options, Verdict};
use rayon::prelude::*;
use serde_json::{Value, json};
use testing::slow_test_sample::seeds;

use crate::cut_files::{assert_no_cut_accuses, layouts};
use crate::judging::{judge, kept, refused_line, try_judge};
use crate::own_lines::{RUN, ZAB_RUN};
use crate::tikv_cluster::Cluster;

/// Returns a field as another program would write it; `None` if it would leave the field out.
type Dialect = fn(String, Value) -> Option<(String, Value)>;

const DIALECTS: [(&str, Dialect); 5] = [
    ("Pascal case", |name, value| {
        Some((name.split('_').map(|word| word[..1].to_uppercase() + &word[1..]).collect(), value))
    }),
    ("floats", |name, value| {
        Some((name, value.as_u64().map_or(value, |number| json!(number as f64))))
    }),
    ("no null", |name, value| (!value.is_null()).then_some((name, value))),
    ("0 for nobody", |name, value| {
        Some(if name == "voted_for" {
            ("vote".into(), json!(value.as_u64().unwrap_or(0)))
        } else {
            (name, value)
        })
    }),
    ("omitempty", |name, value| {
        (![json!(null), json!(0), json!(false), json!([])].contains(&value))
            .then_some((name, value))
    }),
];

fn rewritten(log: &str, dialect: Dialect) -> String {
    fn rewrite(value: Value, dialect: Dialect) -> Value {
        match value {
            Value::Object(fields) => fields
                .into_iter()
                .filter_map(|(name, value)| dialect(name, rewrite(value, dialect)))
                .collect(),
            Value::Array(items) => items.into_iter().map(|item| rewrite(item, dialect)).collect(),
            value => value,
        }
    }
    log.lines()
        .map(|line| rewrite(serde_json::from_str(line).unwrap(), dialect).to_string() + "\n")
        .collect()
}

fn run(seed: u64, mistake: &'static str) -> (String, Option<u32>) {
    let cluster = Cluster::run(seed, 1500, mistake);
    (cluster.lines.iter().map(|line| line.text(true)).collect(), cluster.first_wrong)
}

#[test]
fn no_dialect_changes_a_verdict() {
    let wrong: Vec<_> = seeds("dialects", 200, 25)
        .into_par_iter()
        .flat_map_iter(|seed| {
            let (log, first_wrong) =
                run(seed, if seed % 2 == 0 { "" } else { "vote-not-persisted" });
            DIALECTS.into_iter().filter_map(move |(name, dialect)| {
                let log = rewritten(&log, dialect);
                let report = judge("raft", &[&log]);
                // A `start` that has also lost its term does not show which vote it leaves out, but a later one does.
                let verdict =
                    if first_wrong.is_some() { Verdict::Refused } else { Verdict::Conforms };
                let is_right = report.verdict == verdict && refused_line(&report) >= first_wrong;
                (!is_right).then(|| {
                    format!("{first_wrong:?} {}", kept(&format!("{name} {seed}"), &log, &report))
                })
            })
        })
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    // Without its zeros, the short run of ZAB does not show that it begins with new servers.
    for (name, dialect) in DIALECTS.into_iter().filter(|(name, _)| *name != "omitempty") {
        let faulty = format!(
            "{ZAB_RUN}{}",
            r#"{"event":"start","node":2,"state":{"accepted_epoch":1,"current_epoch":2}}"#
        );
        let verdicts =
            [ZAB_RUN, &faulty].map(|log| judge("zab", &[rewritten(log, dialect)]).verdict);
        assert_eq!(verdicts, [Verdict::Conforms, Verdict::Refused], "{name}");
    }
}

#[test]
fn a_vote_that_some_kinds_of_lines_leave_out_accuses_nobody() {
    seeds("optional votes", 100, 25).into_par_iter().for_each(|seed| {
        let log = rewritten(&run(seed, "").0, DIALECTS[2].1);
        for word in ["\"start\"", "\"receive\"", "ollower"] {
            let hide = |line: &str| {
                if line.contains(word) { line.replace("voted_for", "x") } else { line.to_owned() }
            };
            let log: String = log.split_inclusive('\n').map(hide).collect();
            let report = judge("raft", &[&log]);
            assert_eq!(
                refused_line(&report),
                None,
                "{word} {}",
                kept(&format!("optional {seed}"), &log, &report)
            );
        }
    });
}

#[test]
fn entries_that_no_line_shows_to_be_stored_accuse_nobody() {
    let state = |(node, term, role, last, commit)| {
        json!({"event": "state", "node": node, "state": {"term": term, "role": role, "lastIndex": last, "commit": commit}}).to_string()
    };
    // `a` replaces its only entry, which does not change the length of its log.
    let replaced = [
        ("a", 0, "follower", 0, 0),
        ("b", 0, "follower", 0, 0),
        ("c", 0, "follower", 0, 0),
        ("a", 1, "candidate", 0, 0),
        ("b", 1, "follower", 0, 0),
        ("a", 1, "leader", 1, 0),
        ("b", 2, "candidate", 0, 0),
        ("c", 2, "follower", 0, 0),
        ("b", 2, "leader", 1, 0),
        ("a", 2, "follower", 1, 0),
        ("b", 2, "leader", 1, 1),
    ];
    let report = judge("raft", &[replaced.map(state).join("\n")]);
    assert_eq!(report.verdict, Verdict::Conforms, "{report:?}");
}

#[test]
fn epochs_that_vanish_in_a_log_without_zeros_leave_the_verdict_open() {
    let run = ZAB_RUN.replace(r#"{"delivered_zxid":4"#, r#"{"current_epoch":1,"delivered_zxid":4"#)
        + r#"{"event":"start","node":2,"state":{"role":"looking"}}"#;
    assert!(judge("zab", &[&run]).fields.left_out.contains(&"start.current_epoch".to_owned()));
    assert_eq!(judge("zab", &[rewritten(&run, DIALECTS[4].1)]).verdict, Verdict::Unknown);
}

#[test]
fn a_loss_is_covered_only_if_the_lines_show_its_variable() {
    let covers =
        |report: &ClusterReport, bug| report.coverage.bugs_exposed.iter().any(|one| one.bug == bug);
    let restart = r#"{"event":"start","node":"b","state":{"term":1,"vote":"a","lastIndex":1}}"#;
    let whole = judge("raft", &[format!("{RUN}{restart}")]);
    for (field, bug) in [("vote", "vote-not-persisted"), ("lastIndex", "log-not-persisted")] {
        let without = judge("raft", &[format!("{RUN}{}", restart.replace(field, "other"))]);
        assert_eq!((covers(&whole, bug), covers(&without, bug)), (true, false), "{bug}");
        assert_eq!(without.fields.unknown, ["state.other"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_line_that_is_torn_anywhere_is_left_out_only_before_a_restart() {
    let line = r#"{"event":"state","node":"b","state":{"current_term":1,"role":"follower"}}"#;
    for end in 1..line.len() {
        for between in ["", "\n", "\0\0\0"] {
            let log = |event| {
                format!(r#"{RUN}{}{between}{{"event":"{event}","node":"b"}}"#, &line[..end]) + "\n"
            };
            let report = judge("raft", &[log("start")]);
            assert_eq!(
                (report.verdict, report.lines, report.notes.len()),
                (Verdict::Conforms, 14, 1),
                "{end}"
            );
            assert!(
                try_judge("raft", &[log("state")])
                    .is_err_and(|error| error.to_string().contains(":14:"))
            );
        }
    }
}

#[test]
fn a_diagnosis_that_is_stopped_says_so() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let idle = "{\"event\":\"state\",\"node\":\"c\"}\n".repeat(5000);
    let lost = r#"{"event":"start","node":"b","state":{"term":1,"vote":null}}"#;
    std::fs::write(&file, format!("{RUN}{idle}{lost}")).unwrap();
    let found =
        conformance::Found::among(PROTOCOLS[0], &[file.path().to_owned()], &|| false).unwrap();
    let stopped_at = |most| {
        let calls = AtomicU32::new(0);
        let stop = || calls.fetch_add(1, Relaxed) >= most;
        let options = Options { stop: &stop, ..Options::default() };
        diagnosis::check(PROTOCOLS[0], &found, &options)
            .ok()?
            .pop()
            .filter(|report| report.refusal.is_some())
    };
    let reports = [(0..100).find_map(stopped_at), stopped_at(u32::MAX)].map(Option::unwrap);
    assert_eq!(
        reports.map(|one| (one.diagnosis_stopped, one.suspects.is_empty())),
        [(true, true), (false, false)]
    );
}

#[test]
fn no_cut_in_the_logs_of_a_good_run_accuses_a_server() {
    seeds("cuts", 200, 6).into_par_iter().for_each(|seed| {
        for (layout, files) in layouts(&run(seed, "").0).iter().enumerate() {
            assert_no_cut_accuses(&format!("layout {layout}"), files, seed);
        }
    });
}
