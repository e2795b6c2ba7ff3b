//! The parts of a search's report that say how much the user's tests and assertions have checked.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use crate::shared::output::formatting::{BOLD, counted, fact, paragraph, thousands, width};
use crate::shared::output::style::one_line;

/// Number of names in a line of the report. The JSON has all.
const MOST_NAMED: usize = 10;

/// What an assertion demands.
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum AssertionKind {
    Always,
    AlwaysOrUnreachable,
    Unreachable,
    Sometimes,
    Reachable,
}

impl AssertionKind {
    /// Whether it names a situation that a search should reach, and cannot be broken.
    pub(crate) fn is_goal(self) -> bool {
        matches!(self, AssertionKind::Sometimes | AssertionKind::Reachable)
    }
}

/// An assertion in one run.
#[derive(Clone, Copy)]
pub(crate) struct Observed {
    pub(crate) kind: AssertionKind,
    /// For `sometimes`, this also needs a true condition.
    pub(crate) is_reached: bool,
}

/// An assertion in all runs.
#[derive(Serialize)]
struct Tally {
    kind: AssertionKind,
    /// Number of runs that have reached it. An SDK reports only the first time in each process.
    runs: u64,
}

/// All assertions that any run has declared or evaluated, by their messages.
#[derive(Default, Serialize)]
pub(crate) struct AssertionCoverage(BTreeMap<String, Tally>);

impl AssertionCoverage {
    pub(crate) fn add(&mut self, run: &BTreeMap<String, Observed>) {
        for (message, Observed { kind, is_reached }) in run {
            let tally = self.0.entry(message.clone()).or_insert(Tally { kind: *kind, runs: 0 });
            tally.runs += u64::from(*is_reached);
        }
    }

    fn goals(&self) -> impl Iterator<Item = (&String, u64)> {
        self.0
            .iter()
            .filter(|(_, tally)| tally.kind.is_goal())
            .map(|(name, tally)| (name, tally.runs))
    }

    pub(super) fn why_inconclusive(&self) -> Option<String> {
        let has_missed_all =
            self.goals().next().is_some() && self.goals().all(|(_, runs)| runs == 0);
        has_missed_all.then(|| "no run has reached any `sometimes` or `reachable`".to_owned())
    }

    pub(super) fn not_checked(&self) -> Option<String> {
        let is_missed = |tally: &Tally| {
            tally.runs == 0 && (tally.kind.is_goal() || tally.kind == AssertionKind::Always)
        };
        let missed = self.0.iter().filter(|(_, tally)| is_missed(tally)).map(|(name, _)| name);
        named(missed).map(|names| format!("assertions that no run has reached: {names}"))
    }

    pub(super) fn fact(&self) -> String {
        let reached = self.0.values().filter(|tally| tally.runs > 0).count() as u64;
        let all = (!self.0.is_empty()).then(|| thousands(self.0.len() as u64));
        fact(
            "assertions",
            &all.map(|all| format!("{all}, of which runs reached {reached}")).unwrap_or_default(),
        )
    }

    /// Lists the goals, the rarest first.
    pub(super) fn table(&self) -> String {
        let mut goals = Vec::from_iter(self.goals());
        goals.sort_by_key(|(_, runs)| *runs);
        let line = |(name, runs): &(&String, u64)| {
            let count = if *runs == 0 { "never".to_owned() } else { counted(*runs, "run") };
            paragraph(&format!("  {count:>10}  "), name, width())
        };
        match goals.is_empty() {
            true => String::new(),
            false => format!(
                "\n  {BOLD}Sometimes{BOLD:#}\n{}",
                String::from_iter(goals.iter().map(line))
            ),
        }
    }
}

/// What the commands of the user's tests have done in all runs.
#[derive(Default, Serialize)]
pub(crate) struct TestCoverage {
    /// Number of times that a command has passed.
    pub(crate) passed: u64,
    /// Number of times that one has failed, or has not ended.
    pub(crate) failed: u64,
    /// Number of messages that they have sent to the nodes.
    pub(crate) requests: u64,
    /// Number of runs in which a test has passed, or an assertion or a history was checked.
    pub(crate) judged_runs: u64,
    /// The commands that no run has drawn, or that have always failed or been killed.
    pub(crate) never_passed: BTreeSet<String>,
    /// The programs in a folder of tests that are never run, and are not named as helpers.
    pub(crate) ignored: Vec<String>,
    #[serde(skip)]
    pub(crate) ever_failed: BTreeSet<String>,
    /// Whether a node has evaluated an assertion, as one with a workload of its own does.
    #[serde(skip)]
    pub(crate) has_checked_a_node: bool,
    /// Whether an option says how a history is to be checked.
    #[serde(skip)]
    pub(crate) needs_history: bool,
}

impl TestCoverage {
    /// `operations` counts those of all histories.
    pub(super) fn why_inconclusive(&self, runs: u64, operations: u64) -> Option<String> {
        if self.requests == 0 && !self.has_checked_a_node {
            Some("the test has sent nothing to any node".to_owned())
        } else if self.needs_history && operations == 0 {
            Some("the test has left no history in QUORATE_HISTORY".to_owned())
        } else if 2 * self.judged_runs <= runs {
            Some("in most runs, the test has not passed, and nothing else was checked".to_owned())
        } else {
            let always_failing = self.never_passed.intersection(&self.ever_failed);
            named(always_failing).map(|names| format!("{names} has failed each time"))
        }
    }

    pub(super) fn not_checked(&self) -> impl Iterator<Item = String> {
        let lists = [
            ("commands that have never passed", named(self.never_passed.iter())),
            ("programs whose names have no known prefix", named(self.ignored.iter())),
        ];
        lists.into_iter().filter_map(|(what, names)| Some(format!("{what}: {}", names?)))
    }

    /// `operations` counts those of all histories.
    pub(super) fn facts(&self, operations: u64) -> String {
        let TestCoverage { passed, failed, requests, .. } = *self;
        let (passed, requests) = (counted(passed, "time"), counted(requests, "message"));
        let histories = (operations > 0).then(|| counted(operations, "operation"));
        fact(
            "test",
            &format!(
                "passed {passed} and failed {}, with {requests} to the nodes",
                thousands(failed)
            ),
        ) + &fact("histories", &histories.unwrap_or_default())
    }
}

/// Returns `None` without any name.
fn named<'a>(names: impl Iterator<Item = &'a String>) -> Option<String> {
    let mut names = Vec::from_iter(names.map(|name| format!("`{}`", one_line(name))));
    if names.len() > MOST_NAMED {
        let more = format!("and {} more", names.len() - MOST_NAMED);
        names.splice(MOST_NAMED.., [more]);
    }
    (!names.is_empty()).then(|| names.join(", "))
}
