//! Helpers for the tests that apply to every protocol in [`models::PROTOCOLS`]. This file names no protocol,
//! because all of them have to keep the same contract.
//!
//! A search is fast if it has at most [`FAST`] distinct states according to the golden counts. `contract.rs`
//! runs the fast searches, and the tests of `long.rs` run all other searches. The scopes named [`LARGE`] take
//! even longer. Only one test explores them, and this test has to be requested by name.

pub mod golden_counterexamples;
pub mod golden_counts;
pub mod liveness_verdicts;
pub mod protocol_contract;
pub mod reductions;
pub mod search_with_patience;
pub mod specifications;
pub mod symmetry;

use std::collections::HashMap;
use std::sync::{Arc, Mutex, OnceLock};

use checker::search::PropertyReport;
use checker::{Engine, Limits, Options, Watch};
use registry::{Bug, CheckReport, EventView, Instance, Listed, Request, ScopeInfo, StateView};

/// Largest number of distinct states of a fast search.
pub const FAST: u64 = 120_000;

/// Largest number of distinct states of a scope that the oracle and every engine explore.
pub const SMALL: u64 = 60_000;

/// Limit on the distinct states of a search in the long tests. No correct search needs so many. A search that
/// exceeds the limit is stopped before it takes all the memory of the machine.
const MOST: u64 = 20_000_000;

/// Beginning of the names of the scopes that are explored only by a test that has to be requested by name.
pub const LARGE: &str = "large";

/// A protocol from the registry. As a trait object, it hides its own types, so that a test can treat all protocols
/// alike.
pub type Protocol = &'static dyn Listed;

/// Verdict on one property, with a path that shows it.
pub type Judged = PropertyReport<StateView, EventView>;

/// Selects the fast or the long searches for a test. Every seeded bug and every default scope is in one of the two.
/// Of the other large scopes, only a sample is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selection {
    /// Searches with at most [`FAST`] distinct states.
    Fast,
    /// Searches with more than [`FAST`] distinct states.
    Long,
}

impl Selection {
    /// Returns the limit on distinct states for searches of this selection.
    pub fn most(self) -> u64 {
        match self {
            Selection::Fast => FAST,
            Selection::Long => MOST,
        }
    }

    /// Returns all scopes whose searches belong to this selection, each with its protocol.
    pub fn scopes(self) -> Vec<(Protocol, ScopeInfo)> {
        let mut selected = Vec::new();
        for protocol in models::PROTOCOLS {
            let golden = golden_counts::Golden::read(protocol.name());
            let scopes = protocol.scopes().into_iter();
            selected.extend(
                scopes
                    .filter(|scope| !scope.name.starts_with(LARGE))
                    .filter(|scope| golden.selects(&golden_counts::Key::scope(scope.name), self))
                    .map(|scope| (*protocol, scope)),
            );
        }
        selected
    }

    /// Returns all seeded bugs whose searches belong to this selection, each with its protocol.
    pub fn bugs(self) -> Vec<(Protocol, Bug)> {
        let mut selected = Vec::new();
        for protocol in models::PROTOCOLS {
            let golden = golden_counts::Golden::read(protocol.name());
            let bugs = protocol.bugs().iter();
            selected.extend(
                bugs.filter(|bug| golden.selects(&golden_counts::Key::bug(bug.name), self))
                    .map(|bug| (*protocol, *bug)),
            );
        }
        selected
    }
}

/// Creates a new instance of a protocol. `set` changes bounds of the scope.
pub fn instance(
    protocol: Protocol,
    scope: &str,
    bug: Option<&str>,
    set: &[(&str, u8)],
) -> Box<dyn Instance> {
    let request = Request {
        scope: Some(scope.to_owned()),
        bug: bug.map(str::to_owned),
        set: set.iter().map(|(name, value)| ((*name).to_owned(), value.to_string())).collect(),
    };
    let name = protocol.name();
    protocol
        .instance(&request)
        .unwrap_or_else(|error| panic!("{name} {scope} {bug:?} {set:?}: {error}"))
}

/// Checks an instance, with a limit of `most` distinct states.
pub fn check(instance: &dyn Instance, engine: Engine, threads: usize, most: u64) -> CheckReport {
    let limits = Limits { states: Some(most), ..Limits::default() };
    let coverage = engine.is_ours();
    let options = Options { engine, threads, limits, coverage, ..Options::default() };
    instance.check(&options, &Watch::new()).unwrap_or_else(|error| {
        panic!("{} {} {:?}: {error}", instance.protocol(), instance.scope(), instance.bug())
    })
}

/// Returns what the default engine finds in a scope, with or without a seeded bug. Each search runs only once
/// per test program, on two threads; later calls return the same report.
pub fn explored(
    protocol: Protocol,
    scope: &'static str,
    bug: Option<&'static str>,
    selection: Selection,
) -> Arc<CheckReport> {
    type Searches = HashMap<(&'static str, &'static str, Option<&'static str>), Found>;
    type Found = Arc<OnceLock<Arc<CheckReport>>>;
    static SEARCHES: OnceLock<Mutex<Searches>> = OnceLock::new();

    let key = (protocol.name(), scope, bug);
    let found = {
        let mut searches = SEARCHES.get_or_init(Mutex::default).lock().expect("no test held it");
        Arc::clone(searches.entry(key).or_default())
    };
    let search = || {
        let instance = instance(protocol, scope, bug, &[]);
        let checked = check(&*instance, Engine::Quorate, 2, selection.most());
        assert_eq!(instance.ignored(), [], "{key:?} has parts without an effect");
        Arc::new(checked)
    };
    Arc::clone(found.get_or_init(search))
}

/// Returns the length of the path to a state that violates or satisfies a property. The steps of the scope's script,
/// which come before the search, are not counted.
pub fn steps(report: &CheckReport, property: &Judged) -> Option<usize> {
    property.path.as_ref().map(|path| path.len() - report.prefix_steps)
}
