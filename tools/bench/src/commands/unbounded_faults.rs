//! `bench --protocol NAME --unbounded-faults CHECK`: measures searches with unbounded faults beside the bounded search
//! of one scope.

use std::sync::atomic::{AtomicBool, Ordering};

use registry::{Request, SCHEMA, find};
use serde::Serialize;

use super::output::{self, SpreadJson};
use super::process::{NoMeasurement, number, run_for_report};
use super::statistics::Spread;
use crate::commands::args::BenchArgs;
use crate::commands::step_bar::StepBar;
use quorate::shared::output::formatting::{bytes, paragraph, seconds, table, thousands, width};
use quorate::shared::output::json;
use quorate::shared::runtime::error::{Exit, Failure, Kind};
use quorate::shared::runtime::interrupt;

const DEFAULT_RUNS: u32 = 3;

/// Measurements of one check in one round.
#[derive(Serialize)]
struct Run {
    verdict: String,
    /// `None` for the bounded search.
    set_states: Option<u64>,
    seconds: f64,
    seconds_on_two_threads: f64,
    peak_memory_bytes: u64,
}

/// The runs of one check, and its time beside the bounded search.
#[derive(Serialize)]
struct Row {
    check: String,
    runs: Vec<Run>,
    ratio: Option<SpreadJson>,
}

/// The measurements of this comparison, as they are printed in JSON.
#[derive(Serialize)]
struct Report {
    schema: u32,
    interrupted: bool,
    checks: Vec<Row>,
}

pub(super) fn run(args: &BenchArgs, protocol: &str) -> Result<Exit, Failure> {
    let request = Request { scope: args.scope.clone(), ..Request::default() };
    let scope = find(models::PROTOCOLS, protocol)?.instance(&request)?.scope();
    let checks =
        [format!("{protocol} --scope {scope}")].into_iter().chain(args.unbounded_faults.clone());
    let mut rows: Vec<_> =
        checks.map(|check| Row { check, runs: Vec::new(), ratio: None }).collect();
    let (rounds, interrupted) = (args.runs.unwrap_or(DEFAULT_RUNS) as usize, interrupt::flag()?);
    let steps = StepBar::new((rounds * rows.len()) as u64);
    for index in (0..rows.len()).cycle().take(rounds * rows.len()) {
        let row = &mut rows[index];
        steps.next(&row.check);
        match measure(&row.check, index > 0, &interrupted) {
            Ok(run) => row.runs.push(run),
            Err(NoMeasurement::Interrupted) => break,
            Err(missing) => {
                steps.finish();
                return Err(Failure::new(
                    Kind::Usage,
                    format!("{}: {}", row.check, output::reason(&missing)),
                ));
            }
        }
        rows[index].ratio = ratio(&rows[index], &rows[0]).map(SpreadJson::from);
    }
    steps.finish();
    let interrupted = interrupted.load(Ordering::Relaxed);
    quorate::shared::output::print(&match args.output.format.is_json() {
        true => json::text(&Report { schema: SCHEMA, interrupted, checks: rows })?,
        false => human(&rows),
    })?;
    Ok(if interrupted { Exit::Inconclusive } else { Exit::Holds })
}

fn measure(
    check: &str,
    is_unbounded: bool,
    interrupted: &AtomicBool,
) -> Result<Run, NoMeasurement> {
    let words = ["check"].into_iter().chain(is_unbounded.then_some("--unbounded-faults"));
    let command: Vec<_> = words.chain(check.split_whitespace()).map(str::to_owned).collect();
    let report = |threads| run_for_report(&command, &["--threads", threads], interrupted);
    let (one, two) = (report("1")?, report("2")?);
    Ok(Run {
        verdict: one["verdict"].as_str().unwrap_or_default().to_owned(),
        set_states: one["unbounded_faults"]["set_states"].as_u64(),
        seconds: number(&one, "seconds")?.max(1e-6),
        seconds_on_two_threads: number(&two, "seconds")?,
        peak_memory_bytes: number(&one, "peak_memory_bytes")? as u64,
    })
}

fn ratio(row: &Row, bounded: &Row) -> Option<Spread> {
    Spread::of(
        row.runs.iter().zip(&bounded.runs).map(|(run, bounded)| run.seconds / bounded.seconds),
    )
}

fn human(rows: &[Row]) -> String {
    let head = ["check", "verdict", "set-states", "time", "ratio", "two threads", "memory"];
    let factor = |spread| output::spread(spread, |ratio| format!("{ratio:.2}"));
    let cells = rows.iter().filter_map(|row| {
        let first = row.runs.first()?;
        Some(vec![
            row.check.clone(),
            first.verdict.clone(),
            first.set_states.map_or("bounded".to_owned(), thousands),
            seconds(Spread::of(row.runs.iter().map(|run| run.seconds))?.median),
            factor(ratio(row, &rows[0])),
            factor(Spread::of(row.runs.iter().map(|run| run.seconds_on_two_threads / run.seconds))),
            bytes(first.peak_memory_bytes),
        ])
    });
    let explanation = "The ratio is the time on one thread, as a multiple of that of the bounded search in the same \
                       round. The time on two threads is a multiple of that on one. Values are medians of the rounds, \
                       with the smallest and the largest in brackets.";
    let table =
        table(&[head.map(str::to_owned).to_vec()].into_iter().chain(cells).collect::<Vec<_>>());
    format!("{table}\n{}", paragraph("", explanation, width()))
}
