//! Searches with a checkpoint, on disk and in several processes have the results of an ordinary search, for every
//! protocol and every seeded bug.

use checker::search::scale::ScaleReport;
use checker::{Limits, Options, Watch};
use registry::CheckReport;
use testing::at_scale::{Place, WAYS, Way, of_build, search_in};
use testing::slow_test_sample;

use crate::common::golden_counts::{Golden, Key};
use crate::common::{FAST, Protocol, instance};

/// A scope with or without a seeded bug.
type Subject = (Protocol, &'static str, Option<&'static str>);

/// Returns everything in a report that does not depend on the way of the search: verdicts, paths, counts, and reached
/// bounds unless a limit was reached. With `with_coverage`, also the counts of events.
fn results(checked: &CheckReport, with_coverage: bool) -> String {
    let report = &checked.report;
    let properties = report.properties.iter().map(|property| {
        let steps = property.path.iter().flat_map(|path| &path.steps);
        (property.name, property.verdict, steps.map(|(event, _)| &event.label).collect::<Vec<_>>())
    });
    let counts = (
        report.distinct,
        report.explored,
        report.generated,
        report.depth,
        report.complete,
        report.cut,
    );
    let fired = checked.coverage.iter().filter(|_| with_coverage);
    let mut fired: Vec<_> = fired.map(|kind| (kind.kind, kind.subject(), kind.fired)).collect();
    fired.sort_unstable();
    let properties: Vec<_> = properties.collect();
    let bounds = report.cut.is_none().then_some(&checked.bounds_reached);
    format!("{:?} {counts:?} {:?}\n{properties:?}\n{fired:?}", report.verdict, bounds)
}

/// Searches in one way, and asserts that every process has the results of an ordinary search. Returns the facts of the
/// first process.
fn compare(
    subject: Subject,
    options: &Options,
    way: Way,
    directory: &tempfile::TempDir,
) -> ScaleReport {
    let (protocol, scope, bug) = subject;
    let what = format!("{} {scope} {bug:?}, {way:?}, {options:?}", protocol.name());
    let expected =
        instance(protocol, scope, bug, &[]).check(options, &Watch::new()).expect("a report");
    let found = search_in(way, directory.path(), |scale| {
        // A search with another limit counts as another build, and so verifies the levels that it restores.
        let scale = &of_build(scale, &format!("{:?}", options.limits.depth));
        let checked =
            instance(protocol, scope, bug, &[]).check_at_scale(options, scale, &Watch::new());
        checked.unwrap_or_else(|error| panic!("{what}: {error}"))
    });
    for (process, (checked, facts)) in found.iter().enumerate() {
        assert_eq!(
            results(checked, process == 0),
            results(&expected, process == 0),
            "process {process} of {what}"
        );
        assert_eq!((&facts.accident, facts.damaged.len()), (&None, 0), "{what}");
    }
    found[0].1.clone()
}

/// Returns options with coverage. `variant` decides on the number of threads and on symmetry.
fn options(variant: usize) -> Options {
    Options {
        threads: 1 + variant % 2,
        symmetry: !variant.is_multiple_of(3),
        coverage: true,
        ..Options::default()
    }
}

/// Returns the scopes and the seeded bugs of a protocol that have at most `most` states, the smallest first.
fn subjects(protocol: Protocol, most: u64) -> Vec<Subject> {
    let golden = Golden::read(protocol.name());
    let scopes =
        protocol.scopes().into_iter().map(|scope| (Key::scope(scope.name), scope.name, None));
    let bugs = protocol.bugs().iter().map(|bug| (Key::bug(bug.name), bug.scope, Some(bug.name)));
    let mut all: Vec<_> =
        scopes.chain(bugs).map(|(key, scope, bug)| (golden.distinct(&key), scope, bug)).collect();
    all.sort_unstable();
    all.retain(|(distinct, ..)| *distinct <= most);
    all.into_iter().map(|(_, scope, bug)| (protocol, scope, bug)).collect()
}

/// Asserts that the scopes and seeded bugs with at most `most` states have the same results in every way. A sample
/// has one in `share` of these searches, and at least one for each protocol.
fn compare_all(most: u64, share: u64) {
    for protocol in models::PROTOCOLS {
        let all = subjects(*protocol, most)
            .into_iter()
            .flat_map(|subject| WAYS.map(|way| (subject, way)));
        let key = |(_, ((_, scope, bug), way)): &(usize, (Subject, Way))| {
            (protocol.name(), *scope, *bug, *way)
        };
        for (index, (subject, way)) in slow_test_sample::part(all.enumerate(), share, key) {
            let variant = index + index / WAYS.len();
            compare(subject, &options(variant), way, &tempfile::tempdir().expect("a directory"));
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_way_finds_the_verdicts_counts_and_paths_of_an_ordinary_search() {
    compare_all(if slow_test_sample::is_everything() { FAST } else { 20_000 }, 60);
}

#[test]
#[ignore = "slow"]
fn a_search_that_was_cut_at_any_depth_continues_with_the_same_results() {
    let ways = WAYS.into_iter().filter(|(_, place)| *place != Place::Memory);
    let all = ways.flat_map(|way| models::PROTOCOLS.iter().map(move |protocol| (*protocol, way)));
    let key = |(_, (protocol, way)): &(usize, (Protocol, Way))| (protocol.name(), *way);
    for (variant, (protocol, way)) in slow_test_sample::part(all.enumerate(), 12, key) {
        let subject =
            *subjects(protocol, 10_000).last().expect("every protocol has a small search");
        let (directory, whole) = (tempfile::tempdir().expect("a directory"), options(variant));
        let mut restored = Vec::new();
        for depth in [Some(0), Some(3), Some(1), Some(6), None, None] {
            let options =
                Options { limits: Limits { depth, ..Limits::default() }, ..whole.clone() };
            restored.push(compare(subject, &options, way, &directory).restored_levels);
        }
        let is_growing = restored[..2] == [0, 1] && restored[2] <= 2 && restored[3..].is_sorted();
        assert!(is_growing && restored[3] > 1, "{}, {way:?}: {restored:?}", protocol.name());
    }
}
