//! Golden counts of the first levels of each scope that is too large to run whole in every sample.

use checker::{Limits, Options, Verdict, Watch};

use crate::common::golden_counts::{Golden, Key, is_updating};
use crate::common::protocol_contract::assert_none;
use crate::common::{Protocol, instance};

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/first_levels.txt");

const HEADER: &str = "\
# Counts of the larger scopes up to a depth. If changed numbers are right, update them:
#   UPDATE=1 cargo test --release --test models first_levels -- --ignored

# protocol         scope                    depth distinct generated
";

/// An update chooses the first depth with so many distinct states.
const ENOUGH: u64 = 10_000;

/// Searches a scope up to a depth. Returns its line, and whether the search is deep enough.
fn search(protocol: Protocol, scope: &str, depth: u32) -> (String, bool) {
    let limits = Limits { depth: Some(depth), ..Limits::default() };
    let options = Options { limits, threads: 1, ..Options::default() };
    let checked = instance(protocol, scope, None, &[]).check(&options, &Watch::new());
    let report = checked.expect("a report").report;
    let name = protocol.name();
    assert_ne!(report.verdict, Verdict::Violated, "{name} {scope}");
    let line =
        format!("{name:<18} {scope:<24} {depth:>5} {:>8} {:>9}", report.distinct, report.generated);
    (line, report.complete || report.distinct >= ENOUGH)
}

fn larger_scopes() -> Vec<(Protocol, &'static str)> {
    let mut larger = Vec::new();
    for &protocol in models::PROTOCOLS {
        let golden = Golden::read(protocol.name());
        let names = protocol.scopes().into_iter().map(|scope| scope.name);
        let names = names.filter(|name| !golden.always_runs(&Key::scope(name)));
        larger.extend(names.map(|name| (protocol, name)));
    }
    larger
}

fn update() {
    let line = |(protocol, scope)| {
        let mut searches = (1..).map(|depth| search(protocol, scope, depth));
        searches.find(|(_, is_enough)| *is_enough).expect("a depth").0 + "\n"
    };
    let lines: String = larger_scopes().into_iter().map(line).collect();
    std::fs::write(FILE, HEADER.to_owned() + &lines).expect("the counts can be written");
}

#[test]
#[ignore = "slow"]
fn every_larger_scope_begins_with_its_golden_counts() {
    if is_updating() {
        return update();
    }
    let text = std::fs::read_to_string(FILE).expect("the counts");
    let lines: Vec<_> = text.lines().skip(HEADER.lines().count()).collect();
    let scopes = larger_scopes();
    assert_eq!(lines.len(), scopes.len(), "first_levels.txt needs a line for each larger scope");
    let mut wrong = Vec::new();
    for ((protocol, scope), golden) in scopes.into_iter().zip(lines) {
        let depth = golden.split_whitespace().nth(2).and_then(|depth| depth.parse().ok());
        let (found, _) = search(protocol, scope, depth.expect("a depth"));
        if found != golden {
            wrong.push(format!("first_levels.txt: {golden}\n           found: {found}"));
        }
    }
    assert_none(&wrong);
}

/// A changed bound may have no effect in the first levels.
#[test]
fn every_scope_has_its_golden_bounds() {
    for protocol in models::PROTOCOLS {
        let golden = Golden::read(protocol.name());
        for scope in protocol.scopes() {
            assert!(golden.has_bounds_of(&scope), "{} {}", protocol.name(), scope.name);
        }
    }
}
