//! What `record` prints beside the report of a recording: its progress, the table of demonstrations, and the time that
//! it takes to record an operation.

use std::path::Path;

use recorder::{Cost, Demonstration, Expectation, Fault, Plan, Progress, Recorded, System};
use serde::Serialize;

use crate::shared::output::formatting::{BAD, BOLD, counted, seconds, table as columns, thousands};
use crate::shared::runtime::error::Exit;

/// Version of the JSON of all reports of `record`.
pub(crate) const SCHEMA: u32 = 1;

/// What no deterministic run can show.
pub(crate) const NOT_EXPLORED: [&str; 2] = ["races between two system calls", "several processors"];

/// What a recording with only final reads cannot show.
pub(crate) const UNREAD: &str = "reads during faults, which may be stale; --reads adds them";

/// Prints what is recorded and where, and which kinds of faults the recording is too short for.
pub(crate) fn print_beginning(
    system: &dyn System,
    plan: &Plan,
    left_out: &[Fault],
    directory: &Path,
) {
    if !left_out.is_empty() {
        let names: Vec<&str> = left_out.iter().map(|kind| kind.name()).collect();
        let (names, all) =
            (crate::shared::output::formatting::and(&names), seconds(plan.duration.as_secs_f64()));
        crate::shared::output::note(&format!(
            "the recording is too short for the faults {names}, because it lasts only {all}: choose \
             more --seconds"
        ));
    }
    let (length, place) = (seconds(plan.duration.as_secs_f64()), directory.display());
    let faults = match plan.schedule.faults().len() as u64 {
        0 => "no faults".to_owned(),
        count => format!("{}, planned in {}", counted(count, "fault"), recorder::SCHEDULE),
    };
    print_line(&format!("recording {} for {length} in {place}; {faults}", system.name()));
}

/// Prints a line about an event during the recording on stderr.
pub(crate) fn print_line(line: &str) {
    crate::shared::output::to_stderr(&format!("{line}\n"));
}

/// Returns a line with the time and the numbers of operations so far. `what` stands before the numbers.
pub(crate) fn counts_line(progress: &Progress, what: &str) -> String {
    let (counts, at) = (progress.counts(), progress.elapsed() as f64 / 1e9);
    format!(
        "{at:6.1} s  {what}{}, {} failed, {} of unknown outcome",
        counted(counts.operations, "operation"),
        thousands(counts.failed),
        thousands(counts.pending),
    )
}

// ---- Time to record an operation ---------------------------------------------------------------

pub(crate) fn cost(cost: &Cost) -> String {
    let head = ["clients", "written", "records", "median", "99 of 100", "longest"];
    let mut lines = vec![head.map(str::to_owned).to_vec()];
    for one in &cost.records {
        let way = if one.buffered { "in blocks" } else { "at once" };
        let [median, p99, most] = [one.median_ns, one.p99_ns, one.most_ns].map(micros);
        let (clients, records) = (one.clients.to_string(), thousands(one.records as u64));
        lines.push(vec![clients, way.to_owned(), records, median, p99, most]);
    }
    let clock = cost.clock;
    format!(
        "{BOLD}Time to record an operation{BOLD:#}\n\n{}\n\
         Reading the clock takes {:.0} ns. The least step between two readings was {} ns, and {:.1} of\n\
         1,000 readings were equal to the previous reading.\n",
        columns(&lines),
        clock.reading_ns,
        clock.step_ns,
        clock.equal_per_thousand,
    )
}

fn micros(nanoseconds: u64) -> String {
    format!("{:.1} µs", nanoseconds as f64 / 1000.0)
}

/// The result of `record --cost`.
#[derive(Serialize)]
pub(crate) struct CostReport {
    pub(crate) schema: u32,
    #[serde(flatten)]
    pub(crate) cost: Cost,
}

// ---- Demonstrations ----------------------------------------------------------------------------

/// The result of `record --demonstrations`.
#[derive(Serialize)]
pub(crate) struct DemonstrationsReport {
    pub(crate) schema: u32,
    pub(crate) demonstrations: Vec<DemonstrationRow>,
    pub(crate) absent: Vec<AbsentSystem>,
}

/// A system that is not installed.
#[derive(Serialize)]
pub(crate) struct AbsentSystem {
    pub(crate) system: &'static str,
    pub(crate) why: String,
}

/// The results of one demonstration that was recorded several times.
#[derive(Default, Serialize)]
pub(crate) struct DemonstrationRow {
    system: &'static str,
    version: String,
    demonstration: &'static str,
    summary: &'static str,
    #[serde(serialize_with = "with_hyphens")]
    expected: &'static str,
    pub(crate) runs: u32,
    /// Number of runs with the expected verdict.
    #[serde(rename = "shown")]
    pub(crate) confirmed: u32,
    linearizable: u32,
    not_linearizable: u32,
    unknown: u32,
    operations: u64,
    pending: u64,
    seconds: u64,
    /// The lowest and the highest rate of all runs, in operations per second.
    rate_least: f64,
    rate_most: f64,
}

fn with_hyphens<S: serde::Serializer>(words: &str, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&words.replace(' ', "-"))
}

impl DemonstrationRow {
    pub(crate) fn new(system: &dyn System, demo: &Demonstration) -> DemonstrationRow {
        DemonstrationRow {
            system: system.name(),
            demonstration: demo.name,
            summary: demo.summary,
            expected: expected_verdict(demo, demo.has_transactions, ""),
            seconds: demo.seconds,
            rate_least: f64::INFINITY,
            ..DemonstrationRow::default()
        }
    }

    /// Counts a recording with its verdict. Only a recording tells the version, on which the expectation can depend.
    pub(crate) fn add(
        &mut self,
        demo: &Demonstration,
        plan: &Plan,
        recorded: &Recorded,
        verdict: Exit,
    ) {
        self.version.clone_from(&recorded.cluster.version);
        self.expected = expected_verdict(demo, plan.transactions.is_some(), &self.version);
        self.runs += 1;
        match verdict {
            Exit::Holds => self.linearizable += 1,
            Exit::Violated => self.not_linearizable += 1,
            _ => self.unknown += 1,
        }
        let should_fail = demo.expected.is_violation_in(&self.version);
        self.confirmed = if should_fail { self.not_linearizable } else { self.linearizable };
        self.operations += recorded.counts.operations;
        self.pending += recorded.counts.pending;
        let rate = rate(recorded.counts.operations, recorded.seconds);
        self.rate_least = self.rate_least.min(rate);
        self.rate_most = self.rate_most.max(rate);
    }

    /// Prints how many recordings have had the expected verdict so far.
    pub(crate) fn print_progress(&self, planned_runs: u32) {
        let DemonstrationRow { system, demonstration, runs, confirmed, .. } = self;
        crate::shared::output::note(&format!(
            "{system} {demonstration}, recording {runs} of {planned_runs}: {confirmed} had the expected verdict"
        ));
    }
}

/// Returns operations per second. A recording that was interrupted at once counts as one of a millisecond.
pub(crate) fn rate(operations: u64, seconds: f64) -> f64 {
    operations as f64 / seconds.max(0.001)
}

/// Returns the verdict that a demonstration should have with this version of its system.
fn expected_verdict(demo: &Demonstration, has_transactions: bool, version: &str) -> &'static str {
    match (has_transactions, demo.expected.is_violation_in(version)) {
        (_, true) if matches!(demo.expected, Expectation::ViolationUntil(_)) => {
            "breaks a guarantee"
        }
        (false, false) => "linearizable",
        (false, true) => "not linearizable",
        (true, false) => "keeps strict-serializable",
        (true, true) => "breaks strict-serializable",
    }
}

impl DemonstrationsReport {
    pub(crate) fn text(&self) -> String {
        let head = [
            "system",
            "demonstration",
            "expected",
            "confirmed",
            "operations",
            "unknown",
            "per second",
        ];
        let mut lines = vec![head.map(str::to_owned).to_vec()];
        for row in &self.demonstrations {
            lines.push(vec![
                row.version.clone(),
                row.demonstration.to_owned(),
                row.expected.to_owned(),
                format!("{} of {}", row.confirmed, row.runs),
                thousands(row.operations),
                thousands(row.pending),
                format!("{:.0} to {:.0}", row.rate_least, row.rate_most),
            ]);
        }
        let mut text = columns(&lines);
        for AbsentSystem { system, why } in &self.absent {
            text += &format!("  {BAD}{system} was left out:{BAD:#} {why}\n");
        }
        text
    }
}
