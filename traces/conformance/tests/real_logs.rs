//! Logs that real servers wrote, in `traces/conformance/data`: their verdicts, and their fate when they are damaged.

use std::path::PathBuf;

use conformance::PROTOCOLS;
use diagnosis::{ClusterReport, Verdict};
use testing::slow_test_sample::seeds;

use crate::judging::{best_suspects, data, judge, judge_path, refused_line, try_judge, unpacked};

fn reports(protocol: &str, path: PathBuf) -> Vec<ClusterReport> {
    judge_path(protocol, &path, false).expect("logs")
}

fn write_ahead_logs() -> [Vec<u8>; 3] {
    [1, 2, 3].map(|node| unpacked(&data(&format!("etcd-cut-off-member/n{node}/wal/0.wal.gz"))))
}

#[test]
fn every_sample_has_its_verdict_and_every_format_has_a_sample() {
    use Verdict::{Conforms, Refused, Unknown};
    let mut formats = vec!["event-lines", "etcd-raft-trace"];
    for (protocol, name, expected) in [
        ("raft", "raft-rs.ndjson.gz", &[("raft-rs-trace", Conforms, 2000)][..]),
        ("raft", "raft-rs-vote-not-persisted.ndjson.gz", &[("raft-rs-trace", Refused, 400)]),
        ("raft", "etcd-cut-off-member", &[("etcd-wal", Conforms, 427), ("etcd-log", Conforms, 63)]),
        ("raft", "etcd-replaced-members", &[("etcd-wal", Conforms, 1026)]),
        ("raft", "etcd-member.log.gz", &[("etcd-log", Unknown, 55)]),
        ("raft", "operations/hashicorp-text", &[("hashicorp-raft-log", Conforms, 18)]),
        ("raft", "operations/kraft-4.0", &[("kraft-log", Conforms, 48)]),
        ("raft", "excerpts/10-tikv.log", &[("tikv-log", Unknown, 2)]),
        ("raft", "etcd-rolled-back.log.gz", &[("etcd-log", Refused, 1)]),
        ("zab", "zookeeper-gap", &[("zookeeper-transactions", Refused, 3538)]),
        ("zab", "zookeeper-debug.log.gz", &[("zookeeper-log", Unknown, 34)]),
    ] {
        let reports = reports(protocol, data(name));
        let found: Vec<_> =
            reports.iter().map(|report| (report.format, report.verdict, report.lines)).collect();
        assert_eq!(found, expected, "{name}");
        formats.extend(reports.iter().map(|report| report.format));
    }
    assert!(
        PROTOCOLS
            .iter()
            .flat_map(|protocol| protocol.formats())
            .map(|format| format.name)
            .all(|format| formats.contains(&format))
    );
}

#[test]
fn a_lost_vote_is_refused_at_its_line_and_explains_the_whole_log() {
    let report = &reports("raft", data("raft-rs-vote-not-persisted.ndjson.gz"))[0];
    assert_eq!(
        (refused_line(report), best_suspects(report)),
        (Some(211), vec!["vote-not-persisted"])
    );
    let suspect = &report.suspects[0];
    assert_eq!((suspect.first.line, suspect.flawed_steps, suspect.explained), (211, 3, 400));
    assert_eq!(report.refusal.as_ref().expect("a refusal").fields[0].field, "voted_for");
}

#[test]
fn a_gap_in_a_transaction_log_of_zookeeper_is_refused() {
    let refusal = reports("zab", data("zookeeper-gap")).remove(0).refusal.expect("a refusal");
    assert_eq!((&*refusal.server, refusal.at.line), ("2", 152));
    assert_eq!(refusal.label, "stores 0x300000055 directly after 0x30000004a");
}

#[test]
fn a_torn_end_of_a_write_ahead_log_is_left_out_and_damage_before_it_is_an_error() {
    let mut logs = write_ahead_logs();
    let end = logs[2].iter().rposition(|byte| *byte != 0).expect("records");
    logs[2].truncate(end - 3);
    let report = judge("raft", &logs);
    assert_eq!((report.verdict, report.lines), (Verdict::Conforms, 426), "{report:?}");
    let key = logs[0].windows(7).position(|word| word == b"quorate").expect("a key in an entry");
    logs[0][key] ^= 1;
    let error = try_judge("raft", &logs).expect_err("a wrong checksum").to_string();
    assert!(error.contains("log0") && error.contains("checksum"), "{error}");
}

#[test]
fn write_ahead_logs_of_too_few_members_are_unknown() {
    let report = judge("raft", &write_ahead_logs()[..1]);
    assert_eq!(report.verdict, Verdict::Unknown, "{report:?}");
}

#[test]
#[ignore = "needs recordings that are not ours to ship"]
fn the_public_example_of_etcd_raft_conforms() {
    let path = data("../../../../shared/traces/etcd-raft-beginning.ndjson.gz");
    let report = &reports("raft", path)[0];
    assert_eq!((report.format, report.verdict), ("etcd-raft-trace", Verdict::Conforms));
}

#[test]
#[ignore = "slow"]
fn damaged_logs_end_with_a_verdict_or_an_error() {
    let text = |name: &str| vec![unpacked(&data(name))];
    let samples = [
        ("raft", write_ahead_logs().to_vec()),
        ("raft", text("raft-rs-vote-not-persisted.ndjson.gz")),
        ("raft", text("etcd-member.log.gz")),
        ("raft", text("operations/etcd-text/n1.log.gz")),
        ("raft", text("operations/hashicorp-text/n3.log.gz")),
        ("raft", text("operations/hashicorp-json/n3.log.gz")),
        ("raft", text("operations/kraft-4.0/n2.log.gz")),
        ("raft", text("operations/tikv/n1.log.gz")),
        ("raft", text("operations/consul/n1.log.gz")),
        ("zab", text("troubles/zookeeper-full-disk/n3.log.gz")),
        ("zab", text("operations/zookeeper/n2.log.gz")),
        ("raft", vec![crate::own_lines::RUN.as_bytes().to_vec()]),
        ("raft", vec![crate::own_lines::etcd_trace(1).into_bytes()]),
        ("zab", vec![crate::own_lines::ZAB_RUN.as_bytes().to_vec()]),
        ("zab", text("zookeeper-debug.log.gz")),
        ("zab", text("zookeeper-gap/n1/version-2/log.100000001.gz")),
    ];
    let numbers =
        ["0", "1", "2", "7", "255", "4294967295", "9007199254740991", "18446744073709551615"];
    let (mut verdicts, mut errors) = (0, 0);
    for seed in seeds("damaged logs", 20_000, 100) {
        let mut random = fastrand::Rng::with_seed(seed);
        let (protocol, mut files) = samples[seed as usize % samples.len()].clone();
        for _ in 0..random.usize(1..4) {
            let file = random.choice(&mut files).expect("a file");
            let at = random.usize(..file.len());
            let (digit, end) = (
                file[at..].iter().position(u8::is_ascii_digit),
                file.len().min(at + random.usize(..400)),
            );
            match (random.u8(..8), digit) {
                (0, _) => file[at] = random.u8(..),
                (1, _) => drop(file.drain(at + 1..end.max(at + 1))),
                (2, _) => file.extend_from_within(at..end),
                (_, Some(digit)) => {
                    drop(file.splice(at + digit..=at + digit, numbers[random.usize(..8)].bytes()))
                }
                _ => file.truncate(at + 1),
            }
        }
        match std::panic::catch_unwind(|| try_judge(protocol, &files)) {
            Ok(Ok(_)) => verdicts += 1,
            Ok(Err(_)) => errors += 1,
            Err(_) => panic!("seed {seed}"),
        }
    }
    assert!(verdicts > 20 && errors > 20, "{verdicts} verdicts, {errors} errors");
}

/// A record of a write-ahead log: its type, and its data.
type Record = (u8, Vec<u8>);

fn entry(index: u8, term: u8) -> Record {
    (2, vec![0x10, term, 0x18, index])
}

fn hard_state(term: u8, vote: u8, commit: u8) -> Record {
    (3, vec![0x08, term, 0x10, vote, 0x18, commit])
}

/// Returns the write-ahead log of the member `id`, with these records.
fn write_ahead_log(id: u8, records: &[Record]) -> Vec<u8> {
    // `crc` is the checksum of all data so far. Each record is framed with its length, without padding.
    let (mut log, mut crc) = (write_ahead_logs()[0][..16].to_vec(), 0);
    for (kind, data) in [&[(1, vec![0x08, id])], records].concat() {
        crc = crc32c::crc32c_append(crc, &data);
        let checksum =
            [0, 7, 14, 21, 28].map(|shift| (crc >> shift) as u8 & 0x7f | u8::from(shift < 28) << 7);
        let record =
            [&[0x08, kind, 0x10][..], &checksum, &[0x1a, data.len() as u8], &data].concat();
        log.extend([&(record.len() as u64).to_le_bytes()[..], &record].concat());
    }
    log
}

#[test]
fn a_gap_in_a_write_ahead_log_is_an_error() {
    let log = write_ahead_log(7, &[entry(1, 1), entry(2, 1), entry(4, 1)]);
    let error = try_judge("raft", &[log]).expect_err("a gap").to_string();
    assert!(error.contains("entry 4 follows entry 2"), "{error}");
}

/// Checks a slow member that votes and receives the first entries of the winner before it writes anything. etcd then
/// writes the entries first, and the vote after them.
#[test]
fn a_vote_that_is_written_after_the_entries_of_its_batch_conforms() {
    let verdict = |slow: &[Record]| {
        let added = |id| (2, vec![0x08, 1, 0x10, 1, 0x18, id, 0x22, 4, 0x10, 0, 0x18, id]);
        let start = vec![(5, vec![]), added(1), added(2), added(3), hard_state(1, 0, 3)];
        let usual = [hard_state(2, 1, 3), entry(4, 2), entry(5, 2), hard_state(2, 1, 5)];
        let logs = [(1, &usual[..]), (2, &usual), (3, slow)];
        judge("raft", &logs.map(|(id, records)| write_ahead_log(id, &[&start, records].concat())))
            .verdict
    };
    assert_eq!(verdict(&[hard_state(2, 1, 3), entry(4, 2)]), Verdict::Conforms);
    assert_eq!(verdict(&[entry(4, 2), hard_state(2, 1, 3)]), Verdict::Conforms);
    assert_eq!(verdict(&[entry(4, 2), entry(5, 2), hard_state(2, 1, 5)]), Verdict::Conforms);
    // A vote in a later batch has ignored that the voter's log is more up to date.
    assert_ne!(
        verdict(&[entry(4, 2), hard_state(2, 0, 3), hard_state(2, 1, 3)]),
        Verdict::Conforms
    );
}

#[test]
fn purged_logs_that_have_committed_different_entries_are_refused() {
    let log = |id, term, commit| {
        write_ahead_log(
            id,
            &[hard_state(5, 1, 20), entry(21, 3), entry(22, term), hard_state(5, 1, commit)],
        )
    };
    let invariant = |commit| {
        judge("raft", &[log(1, 5, 22), log(2, 5, 22), log(3, 4, commit)])
            .refusal
            .map(|refusal| refusal.invariant)
    };
    assert_eq!([21, 22].map(invariant), [None, Some(Some("state machine safety"))]);
}
