//! The results of `bench` for histories, and the report of `judge`.

use std::time::Duration;

use registry::SCHEMA;
use serde::Serialize;

use super::super::process::{NoMeasurement, RunResult};
use super::super::statistics::{Comparison, Row};
use super::{RunJson, SpreadJson, error, reason, runs, short, spread};
use crate::commands::args::JudgeArgs;
use quorate::shared::output::formatting::{bytes, counted, thousands};
use quorate::shared::output::json;
use quorate::shared::runtime::error::Failure;

pub(super) const COLUMNS: [&str; 7] =
    ["judge", "verdict", "time", "operations/s", "memory", "time ratio", "memory ratio"];

pub(super) const EXPLANATION: &str = "For histories, the time does not include reading the history, \
                                      and the memory does not include the history itself. If a \
                                      ratio begins with >, the judge was stopped at a limit, and \
                                      the real ratio is larger.";

pub(super) fn cells(comparison: &Comparison, row: &Row) -> Vec<String> {
    let mut cells = vec![row.competitor.to_string()];
    if let Some(missing) = &row.missing {
        let more_than = comparison.more_than(row);
        cells.push("-".to_owned());
        cells.push(match missing {
            NoMeasurement::Unfinished { .. } => reason(missing),
            _ => return [cells, vec![reason(missing)]].concat(),
        });
        cells.extend(["-", "-"].map(str::to_owned));
        cells.extend(more_than.map(|ratio| format!(">{ratio:.1}")));
        return cells;
    }
    let ratio = |number: f64| format!("{number:.2}");
    cells.extend([
        row.found().map_or_else(|| "-".to_owned(), verdict),
        spread(row.seconds(), short),
        row.rate().map_or_else(|| "-".to_owned(), |rate| thousands(rate.median as u64)),
        spread(row.bytes(), |held| bytes(held as u64)),
        spread(comparison.time_ratio(row), ratio),
        spread(comparison.memory_ratio(row), ratio),
    ]);
    cells
}

fn verdict(found: RunResult) -> String {
    match found {
        RunResult::Verdicts { linearizable: 1, not_linearizable: 0, .. } => {
            "linearizable".to_owned()
        }
        RunResult::Verdicts { linearizable: 0, not_linearizable: 1, .. } => {
            "not linearizable".to_owned()
        }
        RunResult::Verdicts { linearizable, not_linearizable, .. } => {
            format!("{linearizable} linearizable, {not_linearizable} not")
        }
        RunResult::States(_) => "-".to_owned(),
    }
}

/// A comparison on histories, in the JSON report.
#[derive(Serialize)]
pub(super) struct HistoryJson<'a> {
    name: &'a str,
    title: &'a str,
    instance: &'a str,
    command: String,
    judges: Vec<JudgeJson>,
}

/// The figures of one checker of histories, in the JSON report.
#[derive(Serialize)]
struct JudgeJson {
    judge: String,
    operations: Option<u64>,
    linearizable: Option<u64>,
    not_linearizable: Option<u64>,
    seconds: Option<f64>,
    operations_per_second: Option<f64>,
    bytes: Option<f64>,
    time_ratio: Option<SpreadJson>,
    memory_ratio: Option<SpreadJson>,
    unfinished: Option<UnfinishedJson>,
    runs: Vec<RunJson>,
    error: Option<String>,
}

/// The time or memory limit at which a judge was stopped.
#[derive(Serialize)]
struct UnfinishedJson {
    limit: String,
    after_seconds: f64,
    time_ratio_more_than: Option<f64>,
}

pub(super) fn json(comparison: &Comparison) -> HistoryJson<'_> {
    HistoryJson {
        name: &comparison.task.name,
        title: &comparison.task.title,
        instance: &comparison.task.instance,
        command: comparison.task.subject.join(" "),
        judges: comparison.rows.iter().map(|row| judge(comparison, row)).collect(),
    }
}

fn judge(comparison: &Comparison, row: &Row) -> JudgeJson {
    let verdicts = match row.found() {
        Some(RunResult::Verdicts { linearizable, not_linearizable, .. }) => {
            Some((linearizable, not_linearizable))
        }
        _ => None,
    };
    let unfinished = match &row.missing {
        Some(NoMeasurement::Unfinished { limit, seconds }) => Some(UnfinishedJson {
            limit: limit.clone(),
            after_seconds: *seconds,
            time_ratio_more_than: comparison.more_than(row),
        }),
        _ => None,
    };
    let failure = row.missing.as_ref().filter(|_| unfinished.is_none());
    JudgeJson {
        judge: row.competitor.to_string(),
        operations: row.found().map(RunResult::size),
        linearizable: verdicts.map(|(yes, _)| yes),
        not_linearizable: verdicts.map(|(_, no)| no),
        seconds: row.seconds().map(|spread| spread.median),
        operations_per_second: row.rate().map(|spread| spread.median),
        bytes: row.bytes().map(|spread| spread.median),
        time_ratio: comparison.time_ratio(row).map(SpreadJson::from),
        memory_ratio: comparison.memory_ratio(row).map(SpreadJson::from),
        runs: runs(row),
        error: failure.map(error),
        unfinished,
    }
}

/// The verdicts of one judge, with time and memory.
#[derive(Debug, Default)]
pub(in crate::commands) struct Judgements {
    pub(in crate::commands) histories: usize,
    pub(in crate::commands) operations: usize,
    pub(in crate::commands) linearizable: usize,
    pub(in crate::commands) not_linearizable: usize,
    pub(in crate::commands) unknown: usize,
    /// Total time of judging, without reading and preparing the histories.
    pub(in crate::commands) elapsed: Duration,
    /// Memory of the process before the first history was judged.
    pub(in crate::commands) history_bytes: u64,
    /// Peak memory during judging, without `history_bytes`.
    pub(in crate::commands) bytes: u64,
    /// Name of the limit that was reached before all histories were judged. `None` if all were judged.
    pub(in crate::commands) limit: Option<&'static str>,
}

/// Returns the report of `judge` as text.
pub(in crate::commands) fn judgements(args: &JudgeArgs, judgements: &Judgements) -> String {
    let Judgements { histories, operations, linearizable, not_linearizable, .. } = judgements;
    let limit =
        judgements.limit.map_or_else(String::new, |limit| format!(", stopped at a limit: {limit}"));
    format!(
        "{} by {}: {linearizable} linearizable, {not_linearizable} not, {} unknown{limit}\n  {}, \
         {}, {}, {} of memory, besides {} for the histories\n",
        counted(*histories as u64, "recording"),
        args.by,
        judgements.unknown,
        counted(*operations as u64, "operation"),
        args.line.as_deref().unwrap_or("of a directory"),
        short(judgements.elapsed.as_secs_f64()),
        bytes(judgements.bytes),
        bytes(judgements.history_bytes),
    )
}

/// The JSON report of `judge`.
#[derive(Serialize)]
struct JudgementsJson<'a> {
    schema: u32,
    line: Option<&'a str>,
    judge: &'a str,
    histories: usize,
    operations: usize,
    verdicts: VerdictsJson,
    limit_reached: Option<&'a str>,
    seconds: f64,
    history_bytes: u64,
    memory_bytes: u64,
}

/// The numbers of histories with each verdict.
#[derive(Serialize)]
struct VerdictsJson {
    linearizable: usize,
    not_linearizable: usize,
    unknown: usize,
}

/// Returns the report of `judge` as JSON.
pub(in crate::commands) fn judgements_json(
    args: &JudgeArgs,
    judgements: &Judgements,
) -> Result<String, Failure> {
    json::text(&JudgementsJson {
        schema: SCHEMA,
        line: args.line.as_deref(),
        judge: &args.by,
        histories: judgements.histories,
        operations: judgements.operations,
        verdicts: VerdictsJson {
            linearizable: judgements.linearizable,
            not_linearizable: judgements.not_linearizable,
            unknown: judgements.unknown,
        },
        limit_reached: judgements.limit,
        seconds: judgements.elapsed.as_secs_f64(),
        history_bytes: judgements.history_bytes,
        memory_bytes: judgements.bytes,
    })
}
