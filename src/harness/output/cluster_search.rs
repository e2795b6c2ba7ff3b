//! The report of `record --search`, as text and as JSON.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use explanations::Anomaly;
use serde::Serialize;

use super::finding::{Finding, SUITE};
use super::record::{NOT_EXPLORED, UNREAD};
use super::search_coverage::{AssertionCoverage, TestCoverage};
use crate::shared::output::formatting::{BAD, and, counted, fact, seconds, shell_word, thousands};
use crate::shared::output::next_steps;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::output::style::one_line;
use crate::shared::runtime::error::Exit;

/// Limit of the supervisor's remarks in a report, because each run can add others.
const MOST_REMARKS: usize = 10;

/// A search says little unless one in so many operations has succeeded.
const LEAST_SUCCESSES: u64 = 5;

/// Likewise, one in so many successes has to be a write, or there was little data to lose.
const LEAST_WRITES: u64 = 20;

/// It also needs so many successes in an average run.
const SUCCESSES_OF_A_RUN: u64 = 10;

/// The result of a search, from which its text, JSON, JUnit XML and page are made.
#[derive(Default, Serialize)]
pub(crate) struct SearchReport {
    pub(crate) schema: u32,
    pub(crate) system: &'static str,
    pub(crate) version: String,
    pub(crate) seed: u64,
    pub(crate) runs: u64,
    pub(crate) needed_runs: u64,
    pub(crate) stopped: Option<&'static str>,
    /// What the next run was doing at that time.
    pub(crate) stopped_while: Option<String>,
    /// The folder of the run that was stopped, if that has left the search without a verdict.
    pub(crate) stopped_run: Option<PathBuf>,
    pub(crate) undecided: u64,
    pub(crate) why_undecided: Option<String>,
    pub(crate) operations: u64,
    pub(crate) ok: u64,
    pub(crate) acknowledged_writes: u64,
    pub(crate) faults: BTreeMap<String, u64>,
    /// `None` if the search has clients instead.
    pub(crate) test: Option<TestCoverage>,
    pub(crate) assertions: AssertionCoverage,
    /// Each value of `--skip`, with the number of runs that had it.
    pub(crate) skipped: BTreeMap<String, u64>,
    pub(crate) remarks: BTreeSet<String>,
    pub(crate) seconds: f64,
    pub(crate) virtual_seconds: f64,
    pub(crate) processor_seconds: f64,
    pub(crate) findings: Vec<Finding>,
    /// The page that leads to all findings, if there are several.
    pub(crate) page: Option<PathBuf>,
    #[serde(skip)]
    pub(crate) possible_faults: Vec<&'static str>,
    #[serde(skip)]
    pub(crate) needs_faults: bool,
    /// Whether any fault has taken effect.
    #[serde(skip)]
    pub(crate) has_effect: bool,
    #[serde(skip)]
    pub(crate) has_reads: bool,
    /// The largest number of refusals in a run, with its most common error.
    #[serde(skip)]
    pub(crate) refusals: Option<recorder::Refusals>,
    #[serde(skip)]
    pub(crate) unread: Option<Unread>,
    /// Number of runs in which no node has answered all final reads.
    #[serde(skip)]
    pub(crate) unserved: u64,
}

/// The runs in which a node has not answered all final reads.
pub(crate) struct Unread {
    pub(crate) runs: u64,
    /// The first such node, with its error.
    pub(crate) first: String,
}

impl SearchReport {
    pub(crate) fn note_refusals(&mut self, of_run: Option<recorder::Refusals>) {
        self.refusals = self.refusals.take().max(of_run);
    }

    pub(crate) fn note_remarks(&mut self, of_run: &BTreeSet<String>) {
        self.remarks
            .extend(of_run.iter().take(MOST_REMARKS.saturating_sub(self.remarks.len())).cloned());
    }

    pub(crate) fn progress(&self) -> String {
        let numbers = [
            (self.runs, "run"),
            (self.operations, "operation"),
            (self.faults.values().sum(), "fault"),
            (self.findings.len() as u64, "finding"),
        ];
        let shown =
            numbers.into_iter().filter(|(number, noun)| *number > 0 || *noun != "operation");
        Vec::from_iter(shown.map(|(number, noun)| counted(number, noun))).join(", ")
    }

    /// Says why the absence of findings means little.
    fn why_inconclusive(&self) -> Option<String> {
        let has_few_successes = self.ok * LEAST_SUCCESSES < self.operations
            || self.acknowledged_writes * LEAST_WRITES < self.ok
            || self.ok < self.runs * SUCCESSES_OF_A_RUN;
        let of_test =
            self.test.as_ref().and_then(|test| test.why_inconclusive(self.runs, self.operations));
        if let Some(why) = self.stopped.filter(|_| self.runs < self.needed_runs) {
            Some(format!("{why} before run {} of {}", self.runs + 1, thousands(self.needed_runs)))
        } else if let Some(why) = of_test.or(self.assertions.why_inconclusive()) {
            Some(why)
        } else if has_few_successes && self.test.is_none() {
            let error =
                self.refusals.as_ref().map(|all| format!("; a common error was `{}`", all.error));
            Some(format!("few operations succeeded{}", error.unwrap_or_default()))
        } else if self.undecided > 0 {
            Some(format!("{} had no verdict", counted(self.undecided, "run")))
        } else if 2 * self.unserved > self.runs && self.skipped.is_empty() {
            Some("in most runs, no node has served in the end, so a loss could not show".to_owned())
        } else {
            (self.needs_faults && !self.has_effect).then(|| "no fault took effect".to_owned())
        }
    }

    fn not_checked(&self) -> Vec<String> {
        let mut absent = self.possible_faults.clone();
        absent.retain(|name| !self.faults.contains_key(*name));
        let faults =
            (!absent.is_empty()).then(|| format!("faults that no run had: {}", and(&absent)));
        let reads = (!self.has_reads).then(|| UNREAD.to_owned());
        let unread = self.unread.as_ref().map(|Unread { runs, first }| {
            format!(
                "the final state of some nodes, in {} ({})",
                counted(*runs, "run"),
                one_line(first)
            )
        });
        let always = [
            NOT_EXPLORED.join(", and "),
            "all other runs: a search is a sample, and no proof".to_owned(),
        ];
        let is_skipped = |name| self.skipped.get(name).is_some_and(|runs| *runs > 0);
        let hidden = is_skipped(Anomaly::StaleRead.name()).then(|| {
            "a lost write that looks like a stale read, because a later write has replaced it; a set shows every loss".to_owned()
        });
        let tests = self.test.iter().flat_map(TestCoverage::not_checked);
        let gaps = [faults, reads, unread, hidden, self.assertions.not_checked()];
        gaps.into_iter().flatten().chain(tests).chain(always).collect()
    }

    fn facts(&self) -> String {
        let listed = |counts: &BTreeMap<String, u64>, say: fn(u64) -> String| {
            Vec::from_iter(counts.iter().map(|(name, count)| format!("{name} {}", say(*count))))
                .join(", ")
        };
        let [all, ok, writes] = [self.operations, self.ok, self.acknowledged_writes].map(thousands);
        let undecided = self
            .why_undecided
            .iter()
            .map(|why| format!("{}; the first: {}", counted(self.undecided, "run"), one_line(why)));
        let took = format!(
            "{}, for {} of virtual time",
            seconds(self.seconds),
            seconds(self.virtual_seconds)
        );
        let kept = self
            .stopped_run
            .iter()
            .map(|path| format!("; the logs of that run are in {}", path.display()));
        let doing = self.stopped_while.iter().map(|activity| format!(" ({activity})"));
        let kept = String::from_iter(doing.chain(kept));
        let work = match &self.test {
            Some(test) => test.facts(self.operations),
            None => {
                fact("operations", &format!("{all}, of which {ok} succeeded, with {writes} writes"))
            }
        };
        let mut text = fact("system", &one_line(&self.version))
            + &work
            + &self.assertions.fact()
            + &fact("faults", &listed(&self.faults, thousands))
            + &fact(
                "skipped",
                &listed(&self.skipped, |runs| format!("in {}", counted(runs, "run"))),
            )
            + &fact("undecided", &String::from_iter(undecided))
            + &fact("stopped", &String::from_iter(self.stopped.map(|why| format!("{why}{kept}"))))
            + &fact("seed", &self.seed.to_string())
            + &fact("took", &took);
        text.extend(self.not_checked().iter().map(|gap| fact("not checked", gap)));
        text.extend(self.remarks.iter().map(|remark| fact("remark", &one_line(remark))));
        text + &self.assertions.table()
    }

    pub(crate) fn outcome(&self) -> Outcome {
        let (system, runs) = (self.system, counted(self.runs, "run"));
        let mut outcome = Outcome::new(String::new(), format!("\n{}", self.facts()));
        outcome.not_checked = self.not_checked();
        if self.findings.is_empty() {
            let other = if self.skipped.values().any(|runs| *runs > 0) { "other " } else { "" };
            let (verdict, words) = match self.why_inconclusive() {
                Some(why) => (Exit::Inconclusive, format!("inconclusive: {why}")),
                None => (Exit::Holds, format!("no {other}finding in {runs}")),
            };
            outcome.headline = format!("{system}: {words}");
            return outcome.with(Check::new(SUITE, "", system, Some(verdict)));
        }
        let names = Vec::from_iter(self.findings.iter().map(|finding| finding.name.clone()));
        outcome.headline = format!(
            "{system}: {} in {runs}: {}",
            counted(names.len() as u64, "finding"),
            names.join(", ")
        );
        if !self.findings.iter().any(Finding::is_certain) {
            outcome.headline += "; inconclusive, because it does not repeat";
        }
        for (number, finding) in (1..).zip(&self.findings) {
            outcome.details += &format!(
                "\n{BAD}Finding {number}: {}{BAD:#}\n\n{}",
                finding.name,
                finding.details()
            );
            outcome.checks.push(finding.check());
        }
        let index = self.page.iter().map(|path| path.display().to_string());
        outcome.details.extend(
            index.map(|path| next_steps::commands("One page leads to all findings", &[path])),
        );
        let also = self.findings.iter().flat_map(|finding| &finding.also);
        let known = BTreeSet::from_iter(self.skipped.keys().chain(&names).chain(also).cloned());
        let skip = format!("--skip {}", shell_word(&Vec::from_iter(known).join(",")));
        outcome.details +=
            &next_steps::commands("To search for others, use another --out, and", &[skip]);
        outcome
    }
}
