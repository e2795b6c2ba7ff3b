//! A finding in a deterministic run, as text and as JSON.

use std::path::PathBuf;

use explorer::Page;
use recorder::seeded::Liberty;
use recorder::with_host_names;
use serde::{Deserialize, Serialize};

use crate::shared::output::formatting::{
    BOLD, counted, fact, paragraph, seconds, thousands, width,
};
use crate::shared::output::next_steps;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::output::style::one_line;
use crate::shared::runtime::error::Exit;
use crate::traces::output::ValidationReport;

/// The name of the suite in JUnit's XML.
pub(super) const SUITE: &str = "search";

/// The name of the finding that a test has failed under faults.
pub(crate) const TEST_FAILED: &str = "test-failed";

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

impl RecordedFault {
    /// Describes it without its time. `hosts` has the names of a Procfile.
    pub(crate) fn text(&self, hosts: &[String]) -> String {
        let length = seconds(self.to_ns.saturating_sub(self.from_ns) as f64 / 1e9);
        let nodes = with_host_names(&self.nodes, hosts);
        let text = format!("{} {nodes} for {length}: {}", self.fault, one_line(&self.note));
        text.trim_end_matches(": ").to_owned()
    }
}

/// A line of a node's log, with its number from 1.
#[derive(Serialize)]
pub(crate) struct LogLine {
    pub(crate) node: String,
    pub(crate) line: usize,
    /// The time of the history at which it was written, if the recording has a timeline.
    pub(crate) at_ns: Option<i64>,
    pub text: String,
}

impl LogLine {
    pub(crate) fn file(&self) -> String {
        format!("{}/log", self.node)
    }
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
    /// The line or the crash that shows it, such as `n1/log:46`.
    pub(crate) place: Option<String>,
    /// What an assertion says about its failure, in JSON.
    pub(crate) details: Option<String>,
    /// The last lines of a test that has failed.
    pub(crate) output: Vec<String>,
    /// The host name of each node, if they come from a Procfile.
    pub(crate) hosts: Vec<String>,
    /// The other symptoms of its run.
    pub(crate) also: Vec<String>,
    /// `None` in a replay.
    #[serde(flatten)]
    pub(crate) origin: Option<Origin>,
    pub(crate) setup: String,
    /// How its times relate to those of the nodes.
    pub(crate) clock: String,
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
    /// The content of its page.
    #[serde(skip)]
    pub(crate) shown: Page,
}

impl Finding {
    /// An abort in a run that does not repeat may be due to this machine, for example to a lack of memory.
    pub(super) fn is_certain(&self) -> bool {
        self.origin.as_ref().is_none_or(|origin| origin.repeats != Some(false))
            || self.history.exit() == Exit::Violated
    }

    pub(super) fn check(&self) -> Check {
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

    /// Says what has shown, and which faults came before it.
    pub(crate) fn in_two_sentences(&self) -> Vec<String> {
        let summary = one_line(self.summary.trim_end_matches('.'));
        let what = match summary.split_once(' ') {
            Some(("breaks", _)) => format!("The history {summary}"),
            Some(("not", _)) => format!("The history is {summary}"),
            Some((first @ ("the" | "no"), rest)) => {
                format!("{}{} {rest}", first[..1].to_uppercase(), &first[1..])
            }
            _ => summary,
        };
        let is_earlier = |fault: &&RecordedFault| self.at_ns.is_none_or(|at| fault.from_ns <= at);
        let earlier = Vec::from_iter(self.faults.iter().filter(is_earlier));
        let cause = earlier.last().map_or("No fault came before it".to_owned(), |last| {
            let count = match earlier.len() {
                1 => "One fault came before it,".to_owned(),
                all => format!("{all} faults came before it, the last one"),
            };
            format!(
                "{count} at {}: {}",
                moment(last.from_ns),
                last.text(&self.hosts).replacen(": ", "; ", 1)
            )
        });
        vec![format!("{what}{}.", self.when()), cause + "."]
    }

    fn when(&self) -> String {
        self.at_ns.map(|at| format!(" (at {})", moment(at))).unwrap_or_default()
    }

    /// Returns the lines below the one that says what has shown, each with its name. Some may be empty.
    pub(crate) fn facts(&self) -> Vec<(&'static str, String)> {
        let mut facts = vec![("details", one_line(self.details.as_deref().unwrap_or_default()))];
        if let Some(origin) = &self.origin {
            facts.push(("needs", origin.needs()));
            facts.extend(origin.liberties(self).into_iter().map(|text| ("liberty", text)));
        }
        facts.push(("with it", self.also.join(", ")));
        if let Some(origin) = &self.origin {
            facts.extend([("found", origin.found()), ("shrunk", origin.shrunk(self))]);
        }
        facts.extend([("setup", self.setup.clone()), ("clock", self.clock.clone())]);
        facts.extend([("nodes", self.legend()), ("note", self.caveat().to_owned())]);
        facts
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

    pub(crate) fn details(&self) -> String {
        let fault = |fault: &RecordedFault| {
            let time = format!("  {:>9}  ", moment(fault.from_ns));
            paragraph(&time, &fault.text(&self.hosts), width())
        };
        let output = |line: &String| format!("    {:.200}\n", one_line(line));
        let history =
            (self.history.exit() == Exit::Violated).then(|| format!("\n{}", self.history.text()));
        let stop = self.at_ns.map(|_| {
            let command = format!("{} --until finding", self.replay);
            next_steps::commands("To stop it at the finding, and look inside", &[command])
        });
        fact("what", &(one_line(&self.summary) + &self.when()))
            + &String::from_iter(self.facts().iter().map(|(name, text)| fact(name, text)))
            + &section("Faults", self.faults.iter().map(fault).collect())
            + &section("Last output of the test", self.output.iter().map(output).collect())
            + &logs_section(&self.logs)
            + &history.unwrap_or_default()
            + &next_steps::page(&self.page)
            + &next_steps::commands("To run it again", std::slice::from_ref(&self.replay))
            + &stop.unwrap_or_default()
            + &self.origin.as_ref().map(Origin::how_to_leave_out).unwrap_or_default()
    }
}

impl Origin {
    fn found(&self) -> String {
        let more = (self.runs_with_it > 1)
            .then(|| format!(", and in {} more", thousands(self.runs_with_it - 1)));
        format!("in run {}{}", self.run, more.unwrap_or_default())
    }

    fn shrunk(&self, to: &Finding) -> String {
        let size = |faults: usize, operations| match (counted(faults as u64, "fault"), operations) {
            (faults, 0) => faults,
            (faults, _) => format!("{faults} and {}", counted(operations, "operation")),
        };
        match self.repeats {
            Some(true)
                if self.faults_at_first == 0 && self.operations_at_first == to.operations =>
            {
                String::new()
            }
            Some(true) => format!(
                "from {} to {}, in {}{}",
                size(self.faults_at_first, self.operations_at_first),
                size(to.faults.len(), to.operations),
                counted(self.shrinking_runs, "run"),
                String::from_iter(
                    self.shrinking_cut_short.map(|why| format!("; cut short: {why}"))
                ),
            ),
            Some(false) => {
                "no, because the run was different a second time; `replay` shows where".to_owned()
            }
            None => "no, because the search was stopped".to_owned(),
        }
    }

    fn needs(&self) -> String {
        match self.needs.as_deref() {
            None => "not known, because shrinking has not finished".to_owned(),
            Some([]) => "no fault".to_owned(),
            Some(needs) => Vec::from_iter(needs.iter().map(Need::text)).join(", and "),
        }
    }

    /// Lets the reader judge whether their machines can show the finding.
    fn liberties(&self, finding: &Finding) -> Vec<String> {
        let line = |one: &Liberty| format!("{}: {} ({})", one.name(), one.effect(), one.taken_by());
        match self.liberties.as_deref() {
            Some([]) if !finding.faults.is_empty() => {
                vec!["none; it does not depend on the file system or the network".to_owned()]
            }
            all => all.into_iter().flatten().map(line).collect(),
        }
    }

    /// Says how to search a server that does not promise to survive one of the faults or liberties.
    fn how_to_leave_out(&self) -> String {
        let advice = self.needs.iter().flatten().filter_map(|need| {
            let title =
                format!("If your server does not promise to survive {}, search with", need.text());
            Some(next_steps::commands(&title, &[format!("--without {}", need.without.as_ref()?)]))
        });
        let names = Vec::from_iter(self.liberties.iter().flatten().map(|one| one.name()));
        let kinder = (!names.is_empty()).then(|| {
            let options = Vec::from_iter(names.iter().map(|name| format!("--without {name}")));
            next_steps::commands(
                "If your machines never take such a liberty, search with",
                &options,
            )
        });
        advice.chain(kinder).collect()
    }
}

/// Shows a time of the run as the list of faults does, however late it is.
fn moment(at_ns: u64) -> String {
    format!("{:.2} s", at_ns as f64 / 1e9)
}

fn section(title: &str, lines: String) -> String {
    match lines.is_empty() {
        true => lines,
        false => format!("\n  {BOLD}{title}{BOLD:#}\n{lines}"),
    }
}

/// Shows lines of logs, each with its time and its place.
pub(crate) fn logs_section(lines: &[LogLine]) -> String {
    let row = |line: &LogLine| {
        let time = line.at_ns.map(|at| format!("{:.3} s", at as f64 / 1e9)).unwrap_or_default();
        format!("  {time:>10}  {}:{:<4} {:.200}\n", line.file(), line.line, one_line(&line.text))
    };
    section("Logs at that time", lines.iter().map(row).collect())
}
