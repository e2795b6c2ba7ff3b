//! Compressed logs that a full disk or a kill has cut off.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read, Write};

use conformance::PROTOCOLS;
use diagnosis::{Options, Verdict};
use fastrand::Rng;
use rayon::prelude::*;
use serde_json::Value;
use testing::slow_test_sample::seeds;

use crate::judging::{judge, judge_with, protocol, refused_line, sample, try_judge};
use crate::own_lines::{RUN, ZAB_RUN, etcd_trace};

type Files = Vec<(String, Vec<u8>)>;

fn packed(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

fn text(name: &str) -> String {
    String::from_utf8(sample(name).remove(0).1).unwrap()
}

/// Returns a trace as one file, as a file for each server, as these joined, and rotated.
pub fn layouts(trace: &str) -> [Files; 4] {
    let lines: Vec<_> = trace.split_inclusive('\n').collect();
    let mut servers = BTreeMap::<_, String>::new();
    for line in &lines {
        let json: Value = serde_json::from_str(line).unwrap_or_default();
        let name = ["/node", "/nid", "/event/nid"].iter().find_map(|key| json.pointer(key));
        name.inspect(|name| servers.entry(name.to_string()).or_default().push_str(line));
    }
    let servers = Vec::from_iter(servers.into_values());
    let rotated = lines.chunks(lines.len().div_ceil(3)).map(<[_]>::concat).collect();
    [vec![trace.to_owned()], vec![servers.concat()], servers, rotated].map(|texts| {
        (0..).zip(texts).map(|(number, text)| (format!("{number}.log"), text.into())).collect()
    })
}

/// Cuts one or two of some correct logs, and returns the formats that were read.
pub fn assert_no_cut_accuses(name: &str, files: &Files, seed: u64) -> Vec<&'static str> {
    let mut random = Rng::with_seed(seed);
    let mut files = files.clone();
    let logs =
        files.iter_mut().filter(|(name, _)| !name.ends_with("myid") && !name.contains("snapshot"));
    let mut cut = Vec::new();
    for (name, bytes) in random.choose_multiple(logs, 1 + seed as usize % 2) {
        // Readers stop at the zeros behind the last record, and a cut there loses nothing.
        bytes.truncate(bytes.iter().rposition(|byte| *byte != 0).unwrap() + 1);
        *bytes = packed(bytes);
        let most = if random.u8(..4) == 0 { bytes.len().min(200) } else { bytes.len() };
        bytes.truncate(random.usize(..most));
        name.push_str(".gz");
        cut.push(name.clone());
    }
    let options = Options { is_complete: random.bool(), ..Options::default() };
    let reports = judge_with(protocol(name), &files, &options)
        .unwrap_or_else(|error| panic!("{name} {seed}: {error}"));
    let missing: Vec<_> = reports.iter().flat_map(|report| &report.missing).collect();
    for report in &reports {
        assert!(report.refusal.is_none(), "{name} {seed} {missing:?}: {:?}", report.refusal);
        let is_named = |file: &String| missing.iter().any(|sentence| sentence.contains(file));
        assert!(cut.iter().all(is_named), "{name} {seed} {cut:?}: {missing:?}");
    }
    reports.iter().map(|report| report.format).collect()
}

#[test]
fn a_cut_in_any_format_is_named_and_accuses_nobody() {
    let mut cases = Vec::from(
        [
            "etcd-replaced-members",
            "operations/etcd-json",
            "operations/etcd-replaced",
            "operations/kraft-4.0",
            "operations/tikv",
            "operations/vault",
            "operations/zookeeper-faults",
            "made-up/00-control-etcd-wal",
            "made-up/01-etcd-rotated",
            "made-up/06-datalogdir",
            "made-up/07-restore-log",
            "made-up/07-restore-wal",
            "made-up/10-second-learner",
            "made-up/10-purged-learner",
        ]
        .map(|name| (name.to_owned(), sample(name))),
    );
    let recorded =
        ["raft-rs.ndjson.gz", "other-conventions.jsonl.gz", "cuts-while-refusing.jsonl.gz"];
    let written = [("run", RUN.into()), ("zookeeper", ZAB_RUN.into()), ("etcd", etcd_trace(1))];
    for (name, trace) in recorded.map(|name| (name, text(name))).into_iter().chain(written) {
        cases.extend((0..).map(|layout| format!("{name} {layout}")).zip(layouts(&trace)));
    }
    let formats = cases.par_iter().flat_map_iter(|(name, files)| {
        seeds(name, 200, 20).flat_map(|seed| assert_no_cut_accuses(name, files, seed))
    });
    let all: BTreeSet<_> = PROTOCOLS
        .iter()
        .flat_map(|protocol| protocol.formats())
        .map(|format| format.name)
        .collect();
    assert_eq!(formats.collect::<BTreeSet<_>>(), all);
}

#[test]
fn each_whole_line_before_a_cut_is_judged() {
    for (name, wrong) in
        [("raft-rs.ndjson.gz", None), ("raft-rs-vote-not-persisted.ndjson.gz", Some(211))]
    {
        let bytes = packed(text(name).as_bytes());
        for end in (500..bytes.len()).rev().step_by(bytes.len() / 10) {
            let mut plain = Vec::new();
            flate2::read::GzDecoder::new(&bytes[..end]).read_to_end(&mut plain).unwrap_err();
            let lines = memchr::memchr_iter(b'\n', &plain).count() as u32;
            let report = judge("raft", &[&bytes[..end]]);
            assert_eq!(report.missing, [format!("log0 is cut off after line {lines}")]);
            assert_eq!(report.lines, u64::from(lines));
            assert_eq!(refused_line(&report), wrong.filter(|line| *line <= lines));
            assert_ne!(report.verdict, Verdict::Unknown);
        }
    }
}

#[test]
fn corrupt_data_is_an_error() {
    let mut bytes = packed(text("raft-rs.ndjson.gz").repeat(3).as_bytes());
    let checksum = bytes.len() - 8;
    bytes[checksum] ^= 1;
    let error = try_judge("raft", &[bytes]).unwrap_err().to_string();
    assert!(error.contains("corrupt"), "{error}");
}

#[test]
fn a_history_that_is_cut_off_is_an_error() {
    let bytes = packed(text("etcd-cut-off-member/history.jsonl.gz").as_bytes());
    for end in (2..bytes.len()).rev().step_by(101) {
        let source = formats::Source::bytes("history.jsonl.gz", &bytes[..end]);
        let error = formats::read(vec![source], &formats::Options::default()).unwrap_err();
        assert!(error.to_string().contains("the compressed file is cut off"), "{error}");
    }
}

#[test]
fn the_lack_of_one_server_accuses_no_other() {
    for name in ["raft-rs.ndjson.gz", "other-conventions.jsonl.gz", "cuts-while-refusing.jsonl.gz"]
    {
        let [_, _, servers, _] = layouts(&text(name));
        for missing in 0..servers.len() {
            let mut files = servers.clone();
            files.remove(missing);
            let report = judge_with("raft", &files, &Options::default()).unwrap().remove(0);
            assert!(report.unknown.is_some(), "{name} {missing}: {:?}", report.refusal);
        }
    }
}
