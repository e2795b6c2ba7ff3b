//! Data directories with missing, shortened or copied files.

use std::path::{Path, PathBuf};

use diagnosis::Verdict;
use formats::directory::Unpacked;
use rayon::prelude::*;
use testing::slow_test_sample::seeds;

use crate::judging::{data, files, judge_named, judge_with, unpacked};

fn contents(folder: &Path) -> Vec<(PathBuf, Vec<u8>)> {
    files(folder)
        .map(|file| (file.strip_prefix(folder).unwrap().to_owned(), unpacked(&file)))
        .collect()
}

#[test]
#[ignore = "slow"]
fn no_missing_shortened_or_copied_file_gets_healthy_disks_refused() {
    let archive = Unpacked::of(&data("zookeeper-disks.tar.gz"), &mut |_| Ok(())).unwrap().unwrap();
    let samples = [
        ("zab", contents(archive.path())),
        ("raft", contents(&data("etcd-replaced-members"))),
        ("raft", contents(&data("made-up/10-purged-learner"))),
    ];
    let refusal = |seed| {
        let (mut random, (protocol, mut files)) =
            (fastrand::Rng::with_seed(seed), samples[seed as usize % 3].clone());
        for _ in 0..random.usize(1..files.len().min(20)) {
            let at = random.usize(..files.len());
            let (name, content) = files[at].clone();
            match random.u8(..4) {
                0 => drop(files.remove(at)),
                1 => files[at].1.truncate(random.usize(..=content.len()).max(100)),
                2 => files.push((Path::new("backup").join(name), content)),
                _ => files.push((format!("{}.copy", name.display()).into(), content)),
            }
        }
        let reports =
            judge_named(protocol, &files).unwrap_or_else(|error| panic!("{seed}: {error}"));
        reports.into_iter().find_map(|report| Some(format!("{seed}: {:?}", report.refusal?)))
    };
    let refusals: Vec<_> =
        seeds("disturbed disks", 3000, 10).into_par_iter().filter_map(refusal).collect();
    assert!(refusals.is_empty(), "{}", refusals.join("\n"));
}

#[test]
fn the_disks_of_two_runs_get_a_report_each() {
    for (protocol, runs) in [
        ("raft", ["00-control-etcd-wal", "07-restore-wal"]),
        ("zab", ["05-failed-multi", "06-datalogdir"]),
    ] {
        let mut files = contents(&data("made-up"));
        files.retain(|(name, _)| runs.iter().any(|run| name.starts_with(run)));
        let verdicts: Vec<_> =
            judge_named(protocol, &files).unwrap().iter().map(|report| report.verdict).collect();
        assert_eq!(verdicts, [Verdict::Conforms; 2], "{protocol}");
    }
}

#[test]
fn a_transaction_that_one_server_lacks_is_refused_also_at_the_end_of_an_epoch() {
    for (record, invariant) in [(2, "local primary order"), (4, "total order")] {
        let mut files = contents(&data("made-up/06-datalogdir"));
        let (_, log) = files.iter_mut().find(|(name, _)| name.starts_with("z2/datalog")).unwrap();
        log.drain(16 + 68 * record..16 + 68 * (record + 1));
        // A snapshot that was deleted could explain the gap.
        assert_eq!(judge_named("zab", &files).unwrap()[0].verdict, Verdict::Unknown);
        let options = diagnosis::Options { is_complete: true, ..diagnosis::Options::default() };
        let refusal = judge_with("zab", &files, &options).unwrap().remove(0).refusal.unwrap();
        assert_eq!(refusal.invariant, Some(invariant));
    }
}
