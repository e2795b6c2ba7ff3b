//! The results of `record` as text and as JSON: a recording, a table of demonstrations, or the time that it
//! takes to record an operation.

use std::path::Path;

use recorder::seeded::SeededRun;
use recorder::{
    Cost, Demonstration, Expectation, Fault, FinalReads, Plan, Progress, ReadMode, Recorded, System,
};
use serde_json::json;

use crate::shared::output::formatting::{
    BAD, BOLD, counted, paragraph, seconds, shell_word, table as columns, thousands, width,
};
use crate::shared::output::json::text;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::Failure;
use crate::traces::output::mostly_refused;

/// What no deterministic run can show.
pub(super) const NOT_EXPLORED: [&str; 2] = ["races between two system calls", "several processors"];

/// What a recording with only final reads cannot show.
pub(super) const UNREAD: &str = "reads during faults, which may be stale; --reads adds them";

/// A completed recording, with everything that its report needs.
pub(crate) struct RecordReport<'a> {
    pub(crate) context: &'a Context,
    pub(crate) system: &'a dyn System,
    pub(crate) plan: &'a Plan,
    pub(crate) recorded: &'a Recorded,
    pub(crate) seeded: Option<&'a SeededRun>,
    /// Number of operations that were refused, with the most common error, if there was any error.
    pub(crate) refusals: Option<recorder::Refusals>,
    pub(crate) final_reads: Option<&'a FinalReads>,
    /// Whether the report of `validate` follows.
    pub(crate) is_validated: bool,
}

/// Row of the table of demonstrations: the results of one demonstration that was recorded several times.
pub(crate) struct DemonstrationRow {
    pub(crate) system: &'static str,
    pub(crate) version: String,
    pub(crate) demonstration: &'static Demonstration,
    pub(crate) has_transactions: bool,

    /// Numbers of recordings that were linearizable or strictly serializable, that were not, and that were undecided.
    pub(crate) verdicts: [u32; 3],
    pub(crate) operations: u64,
    pub(crate) pending: u64,
    /// The lowest and the highest rate of all recordings, in operations per second.
    pub(crate) rates: [f64; 2],
}

impl DemonstrationRow {
    /// Returns the number of recordings with the expected verdict.
    pub(crate) fn confirmed(&self) -> u32 {
        self.verdicts[usize::from(self.violates())]
    }

    /// Whether a violation is expected of the version that was recorded.
    fn violates(&self) -> bool {
        self.demonstration.expected.is_violation_in(&self.version)
    }

    pub(crate) fn runs(&self) -> u32 {
        self.verdicts.iter().sum()
    }
}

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

pub(crate) fn human(shown: &RecordReport<'_>) -> String {
    let RecordReport { context, system, plan, recorded, .. } = shown;
    let counts = recorded.counts;
    let place = recorded.directory.display();
    let ended = if recorded.is_interrupted { ", interrupted" } else { "" };
    let mut text = format!(
        "{BOLD}{}: {} recorded in {place}{ended}{BOLD:#}\n\n",
        system.name(),
        counted(counts.operations, "operation"),
    );
    let mut line = |name: &str, said: String| {
        text += &paragraph(&format!("  {name:11} "), &said, width());
    };
    let bug = plan.bug.map(|bug| format!(", with the bug `{bug}`")).unwrap_or_default();
    let nodes = counted(plan.nodes as u64, "node");
    line("system", format!("{}, {nodes}{bug}", recorded.cluster.version));
    let clients = format!(
        "{}, sessions {}, object {}, reads {}",
        plan.clients,
        plan.sessions.name(),
        plan.object_name(),
        plan.reads.name,
    );
    line("clients", clients);
    let rate = (counts.operations as f64 / recorded.seconds.max(0.001)) as u64;
    let kind = if system.is_embedded() || shown.seeded.is_some() { " of virtual time" } else { "" };
    let operations = format!(
        "{} ok, {} failed, {} of unknown outcome; {}/s for {}{kind}",
        thousands(counts.ok),
        thousands(counts.failed),
        thousands(counts.pending),
        thousands(rate),
        seconds(recorded.seconds),
    );
    line("operations", operations);
    // Leaves the warning to the report of `validate`, if there is one, which begins with it.
    let refusals = shown.refusals.as_ref().filter(|_| !shown.is_validated);
    if let Some(warning) =
        refusals.and_then(|all| mostly_refused(all.count, counts.operations, &all.error))
    {
        line("warning", warning);
    }
    line("faults", format!("{}, in {place}/{}", thousands(counts.faults), recorder::FAULTS));
    line("final reads", final_reads(shown.final_reads, plan.nodes));
    if *plan.reads == ReadMode::FINAL {
        line("not checked", UNREAD.to_owned());
    }
    line("seed", plan.seed.to_string());
    line("took", seconds(recorded.wall_seconds));
    of_seeded_run(shown).into_iter().for_each(|(name, said)| line(name, said));
    if let (Some(prefix), Some(why)) = (&recorded.cluster.prefix, &recorded.cluster.left_behind) {
        line(
            "left behind",
            format!("the keys that begin with {prefix}/ could not be deleted: {why}"),
        );
    }
    if shown.is_validated {
        return text + "\n";
    }
    let place = shell_word(&place.to_string());
    let command = format!("{} validate", context.program());
    text += &format!("\n{BOLD}To check it:{BOLD:#}\n  {command} {place}\n");
    if let Some(protocol) = system.protocol().filter(|_| plan.endpoints.is_empty()) {
        text += &format!("\n{BOLD}To check what its servers did, too:{BOLD:#}\n");
        text += &format!("  {command} --protocol {protocol} {place}\n");
    }
    text
}

fn of_seeded_run(shown: &RecordReport<'_>) -> Vec<(&'static str, String)> {
    let Some(run) = shown.seeded else { return Vec::new() };
    let mut lines = vec![("unexplored", NOT_EXPLORED.join(", and "))];
    lines.extend(run.remarks.iter().map(|remark| ("remark", remark.clone())));
    if !shown.recorded.is_interrupted {
        let place = shell_word(&shown.recorded.directory.to_string_lossy());
        let trust = if run.needs_trust(shown.system) { " --trust" } else { "" };
        lines.push(("repeat it", format!("{} replay {place}{trust}", shown.context.program())));
    }
    lines
}

fn final_reads(reads: Option<&FinalReads>, nodes: usize) -> String {
    let Some(FinalReads { keys, unread, .. }) = reads else {
        return "none, because the recording was interrupted".to_owned();
    };
    let keys = counted(*keys as u64, "key");
    let reasons: Vec<_> = unread.iter().map(|(node, why)| format!("{node}: {why}")).collect();
    match nodes - unread.len() {
        all if all == nodes => format!("{keys} at each node"),
        some => {
            format!("{keys} at {some} of {}; {}", counted(nodes as u64, "node"), reasons.join("; "))
        }
    }
}

pub(crate) fn json(shown: &RecordReport<'_>) -> serde_json::Value {
    let RecordReport { system, plan, recorded, .. } = shown;
    let mut report = json!({
        "schema": 1,
        "system": system.name(),
        "version": recorded.cluster.version,
        "directory": recorded.directory,
        "nodes": plan.nodes,
        "reads": plan.reads.name,
        "object": plan.object_name(),
        "sessions": plan.sessions,
        "clients": plan.clients,
        "bug": plan.bug,
        "seed": plan.seed,
        "operations": recorded.counts.operations,
        "ok": recorded.counts.ok,
        "failed": recorded.counts.failed,
        "refused": shown.refusals.as_ref().map_or(0, |refusals| refusals.count),
        "pending": recorded.counts.pending,
        "faults": recorded.counts.faults,
        "final_reads": shown.final_reads,
        "seconds": recorded.seconds,
        "total_seconds": recorded.wall_seconds,
        "interrupted": recorded.is_interrupted,
        "prefix": recorded.cluster.prefix,
        "left_behind": recorded.cluster.left_behind,
        "validation": null,
    });
    if let Some(run) = shown.seeded {
        report["deterministic"] = json!({
            "virtual_seconds": run.virtual_seconds,
            "processor_seconds": run.processor_seconds,
            "not_explored": NOT_EXPLORED,
            "remarks": run.remarks,
        });
    }
    report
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

pub(crate) fn cost_json(cost: &Cost) -> Result<String, Failure> {
    text(&json!({ "schema": 1, "clock": cost.clock, "records": cost.records }))
}

// ---- Demonstrations ----------------------------------------------------------------------------

/// Prints after each recording of a demonstration how many of its recordings had the expected verdict so far.
pub(crate) fn print_round(row: &DemonstrationRow, round: u32, times: u32) {
    crate::shared::output::note(&format!(
        "{} {}, recording {round} of {times}: {} had the expected verdict",
        row.system,
        row.demonstration.name,
        row.confirmed()
    ));
}

/// Returns the verdict that the demonstration should have.
fn expected_verdict(row: &DemonstrationRow) -> &'static str {
    match (row.has_transactions, row.violates()) {
        (_, true) if matches!(row.demonstration.expected, Expectation::ViolationUntil(_)) => {
            "breaks a guarantee"
        }
        (false, false) => "linearizable",
        (false, true) => "not linearizable",
        (true, false) => "keeps strict-serializable",
        (true, true) => "breaks strict-serializable",
    }
}

pub(crate) fn demonstrations(rows: &[DemonstrationRow], absent: &[(&str, String)]) -> String {
    let head =
        ["system", "demonstration", "expected", "confirmed", "operations", "unknown", "per second"];
    let mut lines = vec![head.map(str::to_owned).to_vec()];
    for row in rows {
        lines.push(vec![
            row.version.clone(),
            row.demonstration.name.to_owned(),
            expected_verdict(row).to_owned(),
            format!("{} of {}", row.confirmed(), row.runs()),
            thousands(row.operations),
            thousands(row.pending),
            format!("{:.0} to {:.0}", row.rates[0], row.rates[1]),
        ]);
    }
    let mut text = columns(&lines);
    for (system, why) in absent {
        text += &format!("  {BAD}{system} was left out:{BAD:#} {why}\n");
    }
    text
}

pub(crate) fn demonstrations_json(
    rows: &[DemonstrationRow],
    absent: &[(&str, String)],
) -> Result<String, Failure> {
    let row = |row: &DemonstrationRow| {
        json!({
            "system": row.system,
            "version": row.version,
            "demonstration": row.demonstration.name,
            "summary": row.demonstration.summary,
            "expected": expected_verdict(row).replace(' ', "-"),
            "runs": row.runs(),
            "shown": row.confirmed(),
            "linearizable": row.verdicts[0],
            "not_linearizable": row.verdicts[1],
            "unknown": row.verdicts[2],
            "operations": row.operations,
            "pending": row.pending,
            "seconds": row.demonstration.seconds,
            "rate_least": row.rates[0],
            "rate_most": row.rates[1],
        })
    };
    let absent = absent.iter().map(|(system, why)| json!({ "system": system, "why": why }));
    text(&json!({
        "schema": 1,
        "demonstrations": rows.iter().map(row).collect::<Vec<_>>(),
        "absent": absent.collect::<Vec<_>>(),
    }))
}
