//! A test for `.ci/mutants`, which puts small mistakes into the algorithms, and runs this test once for each of
//! them. The test has to fail then, because users who make the same mistake must not read "holds" from
//! `check PROTOCOL --scope all`.
//!
//! This test is a program of its own, because `.ci/mutants` compiles it with the mistakes. The environment variable
//! `QUORATE_MISTAKE_IN` names the protocol with the mistake; without it, this test searches all protocols.
//! `QUORATE_SCOPES` names the scopes to search, in this order, separated by commas; without it, this test searches all
//! scopes. The name `liveness` in this list stands for the verdicts of `check PROTOCOL --network all`, and
//! `random-runs` for the runs with which `--scope all` ends.
//! `QUORATE_PROBES` holds the lines that this test printed without a mistake, and affects only the order.

#[path = "../../../models/tests/common/liveness_verdicts.rs"]
mod liveness_verdicts;
#[path = "../../../models/tests/common/search_with_patience.rs"]
mod search_with_patience;

use std::time::Instant;

use checker::search::liveness::MAX_DISTANCE;
use checker::{Limits, Options, Verdict};
use registry::{Covered, Listed, Request, never_fired};
use simulation::{Settings, Simulation};

/// Limits on the number of states in each scope. The test begins with the lowest limit, because few states are
/// enough to find most mistakes. Without a mistake, no scope has more states than the last limit, except the
/// scopes that take too long for `--scope all`.
const STATES: [u64; 5] = [3_000, PROBE, 200_000, 1_000_000, MOST];
const MOST: u64 = 10_000_000;

/// Limit of the searches that decide in which order the larger scopes are searched.
const PROBE: u64 = 30_000;

/// Beginning of the names of the scopes that take too long for `--scope all`.
const LARGE: &str = "large";

/// Name that stands for the verdicts on liveness in a list of scopes.
const LIVENESS: &str = "liveness";

/// Name that stands for the random runs in a list of scopes.
const RANDOM_RUNS: &str = "random-runs";

/// Result of a search with a limit on the number of states.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    NothingWrong,
    Wrong,
    Unfinished { generated: u64 },
}

/// Explores a scope, and adds the events that happened there to `covered`.
fn explore(
    protocol: &'static dyn Listed,
    scope: &'static str,
    (states, threads): (u64, usize),
    covered: &mut Vec<Covered>,
) -> Outcome {
    let explored = search_with_patience::run(move |watch| {
        let request = Request { scope: Some(scope.to_owned()), ..Request::default() };
        let instance = protocol.instance(&request).ok()?;
        let limits = Limits { states: Some(states), ..Limits::default() };
        let options = Options { limits, threads, coverage: true, ..Options::default() };
        let checked = instance.check(&options, watch).ok()?;
        let covered = instance.coverage_with_script(&checked);
        (!instance.is_wrong(&checked)).then_some((
            checked.report.verdict,
            checked.report.generated,
            covered,
        ))
    });
    let explored = explored.inspect_err(|reason| println!("{reason}"));
    let Ok(Some((verdict, generated, events))) = explored else { return Outcome::Wrong };
    covered.extend(events);
    match verdict {
        Verdict::Inconclusive => Outcome::Unfinished { generated },
        Verdict::Holds | Verdict::Violated => Outcome::NothingWrong,
    }
}

/// Asserts that a protocol has its expected verdicts on liveness.
fn assert_liveness(protocol: &'static dyn Listed) {
    let found = search_with_patience::run(move |watch| {
        liveness_verdicts::table(protocol, MAX_DISTANCE, watch)
    });
    let expected =
        std::fs::read_to_string(liveness_verdicts::path(protocol)).expect("a file of verdicts");
    assert!(found == Ok(expected), "{} {LIVENESS}: {found:?}", protocol.name());
}

fn assert_random_runs(protocol: &'static dyn Listed, threads: usize) {
    let Some(mut settings) = Settings::after_scopes(protocol) else { return };
    settings.threads = threads;
    let is_clean = search_with_patience::run(move |watch| {
        let simulation = Simulation::new(protocol, &Request::default()).expect("a protocol");
        simulation.run(&settings, watch).is_ok_and(|outcome| outcome.finding.is_none())
    });
    assert!(is_clean == Ok(true), "{} {RANDOM_RUNS}: {is_clean:?}", protocol.name());
}

/// Asserts that no scope shows a mistake within a limit. Returns the scopes that have more states.
///
/// After a probe, those come first whose number of transitions the mistake has changed, and among them the fastest.
fn assert_scopes(
    protocol: &'static dyn Listed,
    scopes: Vec<&'static str>,
    (states, threads): (u64, usize),
    covered: &mut Vec<Covered>,
) -> Vec<&'static str> {
    let correct = std::env::var("QUORATE_PROBES").unwrap_or_default();
    let mut unfinished = Vec::new();
    for scope in scopes {
        let began = Instant::now();
        let outcome = explore(protocol, scope, (states, threads), covered);
        assert!(outcome != Outcome::Wrong, "{} {scope}: wrong", protocol.name());
        if let Outcome::Unfinished { generated } = outcome {
            assert!(states < MOST, "{} {scope}: the search does not end", protocol.name());
            let rank = (states == PROBE).then(|| {
                let probe = format!("probe {scope} {generated}");
                println!("{probe}");
                (correct.lines().any(|line| line == probe), began.elapsed())
            });
            unfinished.push((rank, scope));
        }
    }
    unfinished.sort_by_key(|(rank, _)| *rank);
    unfinished.into_iter().map(|(_, scope)| scope).collect()
}

/// Asserts that every event has an effect: in the scopes that `covered` is about, or in one of the `others`.
fn assert_events_fire(
    protocol: &'static dyn Listed,
    mut others: Vec<&'static str>,
    threads: usize,
    mut covered: Vec<Covered>,
) {
    for states in STATES {
        others.retain(|scope| {
            if never_fired(covered.clone()).is_empty() {
                return false;
            }
            let known = covered.len();
            let outcome = explore(protocol, scope, (states, threads), &mut covered);
            // More states help only in a scope that declares one of the missing events.
            let missing = never_fired(covered.clone());
            matches!(outcome, Outcome::Unfinished { .. })
                && never_fired(covered[known..].to_vec())
                    .iter()
                    .any(|event| missing.contains(event))
        });
    }
    assert_eq!(never_fired(covered), [], "{}: events without an effect", protocol.name());
}

#[test]
#[ignore = "run by `.ci/mutants`"]
fn every_scope_gives_the_expected_verdicts() {
    let variable = |name| std::env::var(name).ok();
    let changed = variable("QUORATE_MISTAKE_IN");
    // `.ci/mutants` runs this program for several mistakes at the same time.
    let threads = if changed.is_some() { 1 } else { Options::default().threads };
    let is_asked = |name: &str| changed.as_ref().is_none_or(|changed| changed == name);
    let is_correct = variable("QUORATE_MISTAKE").is_none_or(|number| number == "0");
    let limits: &[u64] = if is_correct { &[PROBE, MOST] } else { &STATES };
    let selected = variable("QUORATE_SCOPES");
    let place = |name: &str| match &selected {
        Some(names) => names.split(',').position(|other| other == name),
        None => Some(0),
    };
    for protocol in models::PROTOCOLS.iter().filter(|protocol| is_asked(protocol.name())) {
        let all = protocol.scopes().into_iter().map(|scope| scope.name);
        let (mut scopes, others): (Vec<_>, Vec<_>) =
            all.filter(|name| !name.starts_with(LARGE)).partition(|name| place(name).is_some());
        scopes.sort_by_key(|name| place(name));
        let mut covered = Vec::new();
        for &states in limits {
            scopes = assert_scopes(*protocol, scopes, (states, threads), &mut covered);
            if states == PROBE && place(LIVENESS).is_some() && !protocol.goals().is_empty() {
                assert_liveness(*protocol);
            }
        }
        if place(RANDOM_RUNS).is_some() {
            assert_random_runs(*protocol, threads);
        }
        // Without a mistake, `.ci/mutants` finds out which functions the selected scopes run, so no others may run.
        if is_correct && !others.is_empty() {
            continue;
        }
        assert_events_fire(*protocol, others, threads, covered);
    }
}
