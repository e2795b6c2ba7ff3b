//! The report of `record --search`, as text and as JSON.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use explanations::Anomaly;
use recorder::seeded::{Liberty, Recipe};
use recorder::with_host_names;
use serde::{Deserialize, Serialize};

use super::record::{NOT_EXPLORED, UNREAD};
use super::search_coverage::{AssertionCoverage, TestCoverage};
use crate::shared::output::formatting::{
    BAD, BOLD, and, counted, fact, paragraph, seconds, shell_word, thousands, width,
};
use crate::shared::output::next_steps;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::output::style::one_line;
use crate::shared::runtime::error::Exit;
use crate::traces::output::ValidationReport;

/// The name of the suite in JUnit's XML.
const SUITE: &str = "search";

/// The name of the finding that a test has failed under faults.
pub(crate) const TEST_FAILED: &str = "test-failed";

/// Limit of the supervisor's remarks in a report, because each run can add others.
const MOST_REMARKS: usize = 10;

/// A search says little unless one in so many operations has succeeded.
const LEAST_SUCCESSES: u64 = 5;

/// Likewise, one in so many successes has to be a write, or there was little data to lose.
const LEAST_WRITES: u64 = 20;

/// It also needs so many successes in an average run.
const SUCCESSES_OF_A_RUN: u64 = 10;

/// A line of `faults.jsonl`.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct RecordedFault {
    #[serde(alias = "f")]
    pub(crate) fault: String,
    #[serde(alias = "value")]
    pub(crate) nodes: String,
    #[serde(alias = "invoke")]
    pub(crate) from_ns: u64,
    #[serde(alias = "return")]
    pub(crate) to_ns: u64,
    #[serde(default)]
    pub(crate) note: String,
}

/// A line of a node's log, with its number from 1.
#[derive(Serialize)]
pub(crate) struct LogLine {
    pub(crate) node: String,
    pub(crate) line: usize,
    pub text: String,
}

/// A kind of fault without which a finding has not shown.
#[derive(Clone, Serialize)]
pub(crate) struct Need {
    pub(crate) fault: String,
    /// The number of nodes that it has hit at once.
    pub(crate) nodes: usize,
    /// The number of all nodes.
    pub(crate) of: usize,
    /// The value of `--without` that leaves it out, unless the faults are fixed.
    pub(crate) without: Option<String>,
}

impl Need {
    fn text(&self) -> String {
        let on = match (self.nodes, self.of) {
            (1, _) => "one node".to_owned(),
            (nodes, of) if nodes == of => "all nodes at once".to_owned(),
            (nodes, of) => format!("{nodes} of {of} nodes"),
        };
        format!("{} on {on}", self.fault)
    }
}

/// How a finding was found and shrunk.
#[derive(Clone, Default, Serialize)]
pub(crate) struct Origin {
    pub(crate) run: u64,
    /// Of all runs up to that one.
    pub(crate) processor_seconds: f64,
    pub(crate) runs_with_it: u64,
    pub(crate) faults_at_first: usize,
    pub(crate) operations_at_first: u64,
    /// `None` if the search was stopped before the run was repeated.
    pub(crate) repeats: Option<bool>,
    pub(crate) shrinking_runs: u64,
    /// Why shrinking has not tried all smaller runs.
    pub(crate) shrinking_cut_short: Option<&'static str>,
    /// `None` if shrinking has not got far enough to tell.
    pub(crate) needs: Option<Vec<Need>>,
    /// Those of the machines without which it has not shown; `None` likewise.
    pub(crate) liberties: Option<Vec<Liberty>>,
}

/// A distinct failure that a search has found, with the smallest run that shows it.
#[derive(Default, Serialize)]
pub(crate) struct Finding {
    pub(crate) name: String,
    pub(crate) summary: String,
    pub(crate) at_ns: Option<u64>,
    /// What an assertion says about its failure, in JSON.
    pub(crate) details: Option<String>,
    /// The last lines of a test that has failed.
    pub(crate) output: Vec<String>,
    /// The host name of each node, if they come from a Procfile.
    pub(crate) hosts: Vec<String>,
    /// The other symptoms of its run.
    pub(crate) also: Vec<String>,
    #[serde(flatten)]
    pub(crate) origin: Origin,
    pub(crate) setup: String,
    pub(crate) operations: u64,
    pub(crate) faults: Vec<RecordedFault>,
    pub(crate) logs: Vec<LogLine>,
    pub(crate) directory: PathBuf,
    pub page: PathBuf,
    pub(crate) replay: String,
    /// `None` if a node has aborted before there was any history.
    pub(crate) validation: Option<ValidationReport>,
    #[serde(skip)]
    pub(crate) history: Outcome,
    #[serde(skip)]
    pub(crate) recipe: Option<Recipe>,
}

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

impl Finding {
    /// An abort in a run that does not repeat may be due to this machine, for example to a lack of memory.
    fn is_certain(&self) -> bool {
        self.origin.repeats != Some(false) || self.history.exit() == Exit::Violated
    }

    fn check(&self) -> Check {
        let verdict = if self.is_certain() { Exit::Violated } else { Exit::Inconclusive };
        Check {
            summary: one_line(&self.summary),
            names_subject: true,
            evidence: self.details(),
            ..Check::new(SUITE, "finding", &self.name, Some(verdict))
        }
    }

    /// Returns the outcome for its own page.
    pub(crate) fn outcome(&self) -> Outcome {
        let mut outcome = self.history.clone();
        let class = self.name.strip_prefix("not-").unwrap_or(&self.name);
        let is_shown =
            |check: &Check| check.class == class && check.verdict == Some(Exit::Violated);
        if !outcome.checks.iter().any(is_shown) {
            outcome.lead_with(self.check());
        }
        outcome
    }

    fn facts(&self) -> String {
        let Origin { run, runs_with_it, faults_at_first, operations_at_first, .. } = self.origin;
        let size = |faults: usize, operations| match (counted(faults as u64, "fault"), operations) {
            (faults, 0) => faults,
            (faults, _) => format!("{faults} and {}", counted(operations, "operation")),
        };
        let shrunk = match self.origin.repeats {
            Some(true) if faults_at_first == 0 && operations_at_first == self.operations => {
                String::new()
            }
            Some(true) => format!(
                "from {} to {}, in {}{}",
                size(faults_at_first, operations_at_first),
                size(self.faults.len(), self.operations),
                counted(self.origin.shrinking_runs, "run"),
                String::from_iter(
                    self.origin.shrinking_cut_short.map(|why| format!("; cut short: {why}"))
                ),
            ),
            Some(false) => {
                "no, because the run was different a second time; `replay` shows where".to_owned()
            }
            None => "no, because the search was stopped".to_owned(),
        };
        let when =
            self.at_ns.map(|at| format!(" (at {})", seconds(at as f64 / 1e9))).unwrap_or_default();
        let more =
            (runs_with_it > 1).then(|| format!(", and in {} more", thousands(runs_with_it - 1)));
        fact("what", &(one_line(&self.summary) + &when))
            + &fact("details", &one_line(self.details.as_deref().unwrap_or_default()))
            + &fact("needs", &self.needs())
            + &self.liberties()
            + &fact("with it", &self.also.join(", "))
            + &fact("found", &format!("in run {run}{}", more.unwrap_or_default()))
            + &fact("shrunk", &shrunk)
            + &fact("setup", &self.setup)
            + &fact("nodes", &self.legend())
            + &fact("note", self.caveat())
    }

    fn legend(&self) -> String {
        let named = |(node, host)| format!("{} is {host}", recorder::Plan::node_name(node));
        Vec::from_iter(self.hosts.iter().enumerate().map(named)).join(", ")
    }

    fn caveat(&self) -> &'static str {
        match self.name == TEST_FAILED && !self.faults.is_empty() {
            true => {
                "this need not be the server's fault, because many tests give up when a node is down. With --skip \
                 test-failed, only assertions, histories and the final test decide"
            }
            false => "",
        }
    }

    fn needs(&self) -> String {
        match self.origin.needs.as_deref() {
            None => "not known, because shrinking has not finished".to_owned(),
            Some([]) => "no fault".to_owned(),
            Some(needs) => Vec::from_iter(needs.iter().map(Need::text)).join(", and "),
        }
    }

    /// Lets the reader judge whether their machines can show the finding.
    fn liberties(&self) -> String {
        let line = |one: &Liberty| format!("{}: {} ({})", one.name(), one.effect(), one.taken_by());
        match self.origin.liberties.as_deref() {
            Some([]) if self.faults.is_empty() => String::new(),
            Some([]) => {
                fact("liberty", "none; it does not depend on the file system or the network")
            }
            all => all.into_iter().flatten().map(|one| fact("liberty", &line(one))).collect(),
        }
    }

    /// Says how to search a server that does not promise to survive one of the faults or liberties.
    fn how_to_leave_out(&self) -> String {
        let advice = self.origin.needs.iter().flatten().filter_map(|need| {
            let title =
                format!("If your server does not promise to survive {}, search with", need.text());
            Some(next_steps::commands(&title, &[format!("--without {}", need.without.as_ref()?)]))
        });
        let names = Vec::from_iter(self.origin.liberties.iter().flatten().map(|one| one.name()));
        let kinder = (!names.is_empty()).then(|| {
            let options = Vec::from_iter(names.iter().map(|name| format!("--without {name}")));
            next_steps::commands(
                "If your machines never take such a liberty, search with",
                &options,
            )
        });
        advice.chain(kinder).collect()
    }

    fn details(&self) -> String {
        let section = |title: &str, lines: String| match lines.is_empty() {
            true => lines,
            false => format!("\n  {BOLD}{title}{BOLD:#}\n{lines}"),
        };
        let fault = |RecordedFault { fault, nodes, from_ns, to_ns, note }: &RecordedFault| {
            let length = seconds(to_ns.saturating_sub(*from_ns) as f64 / 1e9);
            let nodes = with_host_names(nodes, &self.hosts);
            let text = format!("{fault} {nodes} for {length}: {}", one_line(note));
            paragraph(
                &format!("  {:7.2} s  ", *from_ns as f64 / 1e9),
                text.trim_end_matches(": "),
                width(),
            )
        };
        let log = |LogLine { node, line, text }: &LogLine| {
            format!("    {node}/log:{line:<4} {:.200}\n", one_line(text))
        };
        let output = |line: &String| format!("    {:.200}\n", one_line(line));
        let history =
            (self.history.exit() == Exit::Violated).then(|| format!("\n{}", self.history.text()));
        self.facts()
            + &section("Faults", self.faults.iter().map(fault).collect())
            + &section("Last output of the test", self.output.iter().map(output).collect())
            + &section("Logs at that time", self.logs.iter().map(log).collect())
            + &history.unwrap_or_default()
            + &next_steps::page(&self.page)
            + &next_steps::commands("To run it again", std::slice::from_ref(&self.replay))
            + &self.how_to_leave_out()
    }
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
        let also = self.findings.iter().flat_map(|finding| &finding.also);
        let known = BTreeSet::from_iter(self.skipped.keys().chain(&names).chain(also).cloned());
        let skip = format!("--skip {}", shell_word(&Vec::from_iter(known).join(",")));
        outcome.details +=
            &next_steps::commands("To search for others, use another --out, and", &[skip]);
        outcome
    }
}
