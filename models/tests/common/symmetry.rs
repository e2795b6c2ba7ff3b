//! Comparison of searches with and without symmetry reduction. If several states differ only in the names of
//! interchangeable actors, the reduction explores only one of them. Verdicts and counts must be the same as for
//! a search of all states.
//!
//! Searches in which the reduction has no effect are not repeated, for example because the protocol has no
//! interchangeable actors.

use checker::search::PropertyVerdict;
use checker::{Limits, Options, Watch};
use registry::{CheckReport, Covered};

use super::protocol_contract::{RepeatedSearch, assert_none, repeated_searches};
use super::{Protocol, Selection, explored, instance, steps};

type Judgements = Vec<(&'static str, PropertyVerdict, Option<usize>)>;

/// Results that must be equal with and without symmetry reduction. `judged` has the verdict on each property
/// with the length of its shortest path, and `counts` has the distinct states, the generated states and the
/// depth.
#[derive(Debug, PartialEq)]
struct Results<'a> {
    judged: Judgements,
    counts: (u64, u64, u32),
    coverage: &'a [Covered],
    bounds_reached: &'a [&'static str],
}

fn results(found: &CheckReport) -> Results<'_> {
    let report = &found.report;
    Results {
        judged: report.properties.iter().map(|p| (p.name, p.verdict, steps(found, p))).collect(),
        counts: (report.distinct, report.generated, report.depth),
        coverage: &found.coverage,
        bounds_reached: &found.bounds_reached,
    }
}

/// Verifies that the searches of a selection give the same results with and without symmetry reduction, and
/// that the results with the reduction do not depend on the number of threads.
pub fn changes_nothing(selection: Selection) {
    let searches = repeated_searches("symmetry", selection, uses_symmetry);
    // A sample of the long searches may have none with symmetry, but the fast searches always have one.
    assert!(
        !searches.is_empty() || selection == Selection::Long,
        "no search uses symmetry reduction"
    );
    let mut wrong = Vec::new();
    for (protocol, scope, bug) in searches {
        let name = format!("{} {scope} {bug:?}", protocol.name());
        let usual = explored(protocol, scope, bug, selection);
        for (symmetry, threads) in [(false, 2), (true, 1), (true, 4)] {
            let other = run(protocol, (scope, bug), selection.most(), symmetry, threads);
            let (said, other) = (results(&usual), results(&other));
            if said != other {
                let how = format!("symmetry {symmetry} on {threads} threads");
                wrong.push(format!("{name}:\n  usually {said:?}\n  {how}: {other:?}"));
            }
        }
    }
    assert_none(&wrong);
}

/// Whether symmetry reduction has an effect on a search. Explores only the initial state, which is enough to
/// count the renamings.
fn uses_symmetry(&(protocol, scope, bug): &RepeatedSearch) -> bool {
    run(protocol, (scope, bug), 1, true, 1).report.renamings > 1
}

/// Searches at most `most` distinct states, with or without symmetry reduction.
fn run(
    protocol: Protocol,
    (scope, bug): (&str, Option<&str>),
    most: u64,
    symmetry: bool,
    threads: usize,
) -> CheckReport {
    let limits = Limits { states: Some(most), ..Limits::default() };
    let options = Options { threads, symmetry, limits, coverage: true, ..Options::default() };
    instance(protocol, scope, bug, &[]).check(&options, &Watch::new()).expect("a report")
}
