//! A limit or Ctrl-C at any moment of the work.

use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

use conformance::Error;
use diagnosis::{ClusterReport, Options};
use rayon::prelude::*;

use crate::judging::{judge_with, protocol, sample};

/// Judges once for each call of `stop`, which says yes only at this call, and then once to the end.
fn at_each_stop(names: &[&str]) -> Vec<Vec<ClusterReport>> {
    let files: Vec<_> = names.iter().flat_map(|name| sample(name)).collect();
    let mut all = Vec::new();
    for moment in 0.. {
        let calls = AtomicU32::new(0);
        let stop = || calls.fetch_add(1, Relaxed) == moment;
        let options = Options { stop: &stop, ..Options::default() };
        all.push(match judge_with(protocol(names[0]), &files, &options) {
            Err(Error::Stopped) => Vec::new(),
            reports => reports.unwrap(),
        });
        if calls.load(Relaxed) <= moment {
            break;
        }
    }
    all
}

#[test]
fn no_stop_accuses_a_healthy_cluster_or_leaves_half_an_account() {
    let names = [
        "made-up/01-etcd-twice",
        "made-up/07-restore-log",
        "made-up/08-two-runs",
        "made-up/04-zookeeper-one-file",
        "operations/etcd-json",
    ];
    names.into_par_iter().for_each(|name| {
        let all = at_each_stop(&[name]);
        let whole = all.last().unwrap();
        for (report, whole) in all.iter().flat_map(|reports| reports.iter().zip(whole)) {
            assert!(report.refusal.is_none(), "{name}");
            let [told, expected] = [report, whole].map(|one| format!("{:?}", one.account));
            assert!(report.account.is_none() || told == expected, "{name}");
        }
        assert!(all.iter().flatten().any(|report| report.account.is_none()), "{name}");
    });
}

#[test]
fn a_refusal_outlasts_each_later_stop() {
    let healthy = "operations/hashicorp-text";
    for wrong in ["made-up/09-two-leaders-control", "raft-rs-vote-not-persisted.ndjson.gz"] {
        let is_refused =
            |reports: &Vec<ClusterReport>| reports.iter().any(|one| one.refusal.is_some());
        let all = at_each_stop(&[wrong, healthy]);
        assert!(all.is_sorted_by_key(is_refused), "{wrong}");
        let first = all.iter().find(|reports| is_refused(reports)).unwrap();
        assert_eq!(first[0].missing, ["the check was stopped before the end of the logs"]);
    }
}
