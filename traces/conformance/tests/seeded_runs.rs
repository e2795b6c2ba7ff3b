//! Logs of clusters on TiKV's `raft`: good ones conform however little they show, and injected mistakes are refused at
//! the first line that shows them, and named.

use diagnosis::Verdict;
use rayon::prelude::*;
use testing::slow_test_sample::seeds;

use crate::judging::{best_suspects, judge, kept, refused_line};
use crate::tikv_cluster::{Cluster, Line, MISTAKES};

/// Returns a line as some servers would write it; `None` if they would leave it out.
type View = fn(&Line) -> Option<String>;

fn is_message(line: &Line) -> bool {
    matches!(line.event, "send" | "receive")
}

/// Whether a line shows an entry that changes the members.
fn shows_members(line: &Line) -> bool {
    line.rest.contains("\"members\"")
}

fn has_single_voter(line: &Line) -> bool {
    line.rest.split("\"voters\":[").skip(1).any(|voters| voters.as_bytes()[1] == b']')
}

const VIEWS: [(&str, View); 6] = [
    ("everything", |line| Some(line.text(true))),
    ("messages", |line| {
        (is_message(line) || matches!(line.event, "start" | "crash")).then(|| line.text(false))
    }),
    ("states", |line| (!is_message(line)).then(|| line.text(true))),
    ("disks", |line| {
        (line.event == "persist" || line.state.is_empty())
            .then(|| line.text(true).replace("start", "state"))
    }),
    ("no receives", |line| {
        (!matches!(line.event, "receive" | "crash" | "persist")
            || shows_members(line) && line.event == "apply")
            .then(|| line.text(true))
    }),
    ("no match index", |line| Some(line.text(true).replace("match_index", "unknown_field"))),
];

/// Good runs whose verdict is unknown if only the disks are shown: the search does not find the hidden steps of a server
/// that passes through a term, or leads, between two writes.
const BEYOND_THE_SEARCH: [u64; 5] = [215, 310, 547, 756, 940];

fn text(lines: &[Line], view: View) -> String {
    lines.iter().filter_map(view).collect()
}

#[test]
#[ignore = "slow"]
fn good_logs_conform_however_little_they_show() {
    let wrong: Vec<_> = seeds("good logs", 1000, 40)
        .into_par_iter()
        .flat_map_iter(|seed| {
            let cluster = Cluster::run(seed, 4000, "");
            // A single voter needs no messages, so only its states can show what it does.
            let is_alone = cluster.lines.iter().any(has_single_voter);
            VIEWS.into_iter().filter_map(move |(name, view)| {
                let log = text(&cluster.lines, view);
                let report = judge("raft", &[&log]);
                let may_be_unknown = name == "disks" && BEYOND_THE_SEARCH.contains(&seed)
                    || is_alone && matches!(name, "messages" | "disks");
                let is_right = report.verdict == Verdict::Conforms
                    || may_be_unknown && report.verdict == Verdict::Unknown;
                (!is_right).then(|| kept(&format!("good {seed} {name}"), &log, &report))
            })
        })
        .collect();
    assert!(wrong.is_empty(), "{} logs:\n{}", wrong.len(), wrong.join("\n"));
}

#[test]
fn injected_mistakes_are_refused_at_their_first_line_and_named() {
    let runs = seeds("bad logs", 100, 25).flat_map(|seed| MISTAKES.map(|mistake| (seed, mistake)));
    let results: Vec<_> = Vec::from_iter(runs)
        .into_par_iter()
        .map(|(seed, mistake)| {
            let cluster = Cluster::run(seed, 4000, mistake);
            let log = text(&cluster.lines, VIEWS[0].1);
            let report = judge("raft", &[&log]);
            let description = || kept(&format!("{mistake} {seed}"), &log, &report);
            assert_eq!(refused_line(&report), cluster.first_wrong, "{}", description());
            let best = best_suspects(&report);
            cluster.first_wrong.map(|_| {
                if best.first() == Some(&mistake) { Ok(best.len()) } else { Err(description()) }
            })
        })
        .flatten()
        .collect();
    let misnamed: Vec<_> =
        results.iter().filter_map(|result| result.as_ref().err().cloned()).collect();
    let alone = results.iter().filter(|result| **result == Ok(1)).count();
    eprintln!(
        "{} mistakes struck: {} are named first, {alone} of them alone",
        results.len(),
        results.len() - misnamed.len()
    );
    assert!(results.len() >= 20 && misnamed.len() * 10 <= results.len(), "{}", misnamed.join("\n"));
}

/// A refusal arrives early in these runs. Its sender refuses again when it has more entries, or knows a later commit.
#[test]
fn a_later_refusal_excuses_no_commit() {
    for seed in [68, 56] {
        let cluster = Cluster::run(seed, 4000, "match-index-from-sent");
        let report = judge("raft", &[text(&cluster.lines, VIEWS[0].1)]);
        assert!(cluster.first_wrong.is_some());
        assert_eq!(refused_line(&report), cluster.first_wrong, "seed {seed}");
    }
}

#[test]
fn the_order_of_the_servers_logs_does_not_matter() {
    for seed in seeds("orders", 40, 10) {
        let mistake = if seed % 2 == 0 { "" } else { "vote-not-persisted" };
        let cluster = Cluster::run(seed, 3000, mistake);
        let of = |node: u64| -> Vec<Line> {
            cluster.lines.iter().filter(|line| line.node == node).cloned().collect()
        };
        let mut logs: Vec<_> =
            (1..=5).map(|node| text(&of(node), VIEWS[0].1)).filter(|log| !log.is_empty()).collect();
        fastrand::Rng::with_seed(seed).shuffle(&mut logs);
        for report in [judge("raft", &logs), judge("raft", &[logs.concat()])] {
            let expected =
                if cluster.first_wrong.is_some() { Verdict::Refused } else { Verdict::Conforms };
            assert_eq!(report.verdict, expected, "seed {seed}: {:?}", report.refusal);
            assert_eq!(
                best_suspects(&report),
                Vec::from_iter(cluster.first_wrong.map(|_| mistake)),
                "seed {seed}"
            );
        }
    }
}

#[test]
fn logs_that_begin_late_end_early_or_are_missing_are_never_refused() {
    let wrong: Vec<_> = seeds("parts of logs", 200, 20)
        .into_par_iter()
        .flat_map_iter(|seed| {
            let (cluster, mut random) =
                (Cluster::run(seed, 4000, ""), fastrand::Rng::with_seed(seed));
            let number = if cluster.lines.iter().any(has_single_voter) {
                0
            } else {
                seed as usize % VIEWS.len()
            };
            let view = VIEWS[number].1;
            let (cut, lost) = (random.usize(500..3000), random.u64(1..=3));
            let logs = |keeps: &dyn Fn(usize, &Line) -> bool| -> Vec<String> {
                let of = |node| {
                    cluster
                        .lines
                        .iter()
                        .enumerate()
                        .filter(move |(number, line)| line.node == node && keeps(*number, line))
                };
                (1..=5)
                    .map(|node| of(node).filter_map(|(_, line)| view(line)).collect::<String>())
                    .filter(|log| !log.is_empty())
                    .collect()
            };
            let has_members = cluster.lines.iter().any(shows_members);
            let parts = [
                ("ends early", logs(&|number, line| number < cut || line.node != lost)),
                // Without messages or a list of the voters, nothing tells that a server is missing.
                ("missing", logs(&|_, line| line.node != lost || number / 2 == 1)),
                // Logs that begin late do not show who the members are by then.
                (
                    "begins late",
                    logs(&|number, _| {
                        number >= cut || has_members || cluster.lines[0].state.is_empty()
                    }),
                ),
            ];
            parts.into_iter().filter_map(move |(name, logs)| {
                let report = judge("raft", &logs);
                (report.verdict == Verdict::Refused)
                    .then(|| kept(&format!("{name} {seed}"), &logs.concat(), &report))
            })
        })
        .collect();
    assert!(wrong.is_empty(), "{} logs:\n{}", wrong.len(), wrong.join("\n"));
}
