//! `bench --scale`: measures one check in memory, with a checkpoint, on disk, and in two processes.

use std::sync::atomic::{AtomicBool, Ordering};

use registry::{Request, SCHEMA, find};
use serde::Serialize;

use super::output::{self, SpreadJson};
use super::process::{NoMeasurement, number, run_for_report};
use super::statistics::Spread;
use crate::commands::args::BenchArgs;
use crate::commands::step_bar::StepBar;
use quorate::shared::output::formatting::{
    bytes, counted, paragraph, seconds, table, thousands, width,
};
use quorate::shared::output::json;
use quorate::shared::runtime::error::{Exit, Failure};
use quorate::shared::runtime::interrupt;

/// Default number of rounds. Checks that need these options are long.
const DEFAULT_RUNS: u32 = 3;

/// Names of the ways to run the check. All others are compared with the first one.
const WAYS: [&str; 4] = ["memory", "checkpoint", "disk", "processes"];

/// Measurements of one run.
#[derive(Clone, Copy, Serialize)]
struct Run {
    distinct_states: u64,
    explored_states: u64,
    seconds: f64,
    peak_memory_bytes: u64,
    memory_limit_bytes: u64,
    disk_bytes: u64,
}

/// The runs of one way, one for each round.
#[derive(Default)]
struct Row {
    runs: Vec<Run>,
    missing: Option<NoMeasurement>,
}

/// The check that is measured.
struct Subject<'a> {
    command: Vec<String>,
    args: &'a BenchArgs,
    interrupted: &'a AtomicBool,
}

pub(super) fn run(args: &BenchArgs, protocol: &str) -> Result<Exit, Failure> {
    let request = Request { scope: args.scope.clone(), set: args.set.clone(), bug: None };
    let scope = find(models::PROTOCOLS, protocol)?.instance(&request)?.scope();
    let mut command = ["check", protocol, "--scope", scope].map(str::to_owned).to_vec();
    command.extend(
        args.set.iter().flat_map(|(name, value)| ["--set".to_owned(), format!("{name}={value}")]),
    );
    command.extend(args.no_symmetry.then(|| "--no-symmetry".to_owned()));
    let (runs, interrupted) = (args.runs.unwrap_or(DEFAULT_RUNS), interrupt::flag()?);
    let subject = Subject { command, args, interrupted: &interrupted };
    let (mut rows, steps) =
        (WAYS.map(|_| Row::default()), StepBar::new(WAYS.len() as u64 * u64::from(runs)));
    for round in 1..=runs {
        for (index, way) in WAYS.into_iter().enumerate() {
            steps.next(&format!("round {round} of {runs}: {way}"));
            if rows[index].missing.is_none() && !interrupted.load(Ordering::Relaxed) {
                match subject.measure(way, rows[0].runs.first().copied()) {
                    Ok(run) => rows[index].runs.push(run),
                    Err(missing) => rows[index].missing = Some(missing),
                }
            }
        }
    }
    steps.finish();
    let is_interrupted = interrupted.load(Ordering::Relaxed);
    let command = subject.command.join(" ");
    quorate::shared::output::print(&match args.output.format.is_json() {
        true => json(&command, &rows, is_interrupted)?,
        false => human(&format!("{} {command}", super::PROGRAM), &rows),
    })?;
    Ok(match counts_differ(&rows) {
        true => Exit::Violated,
        false if is_interrupted || rows.iter().any(|row| row.missing.is_some()) => {
            Exit::Inconclusive
        }
        false => Exit::Holds,
    })
}

fn counts_differ(rows: &[Row]) -> bool {
    let mut counts = rows.iter().flat_map(|row| &row.runs).map(|run| run.distinct_states);
    counts.next().is_some_and(|first| counts.any(|count| count != first))
}

impl Subject<'_> {
    /// Runs the check in one way. `in_memory` is an earlier run without a limit, from which the limit of a run on
    /// disk follows.
    fn measure(&self, way: &str, in_memory: Option<Run>) -> Result<Run, NoMeasurement> {
        let directory =
            tempfile::tempdir().map_err(|error| NoMeasurement::Failed(error.to_string()))?;
        let (path, limit) = (directory.path().to_string_lossy(), self.limit(way, in_memory)?);
        let mut options = match way {
            "checkpoint" => vec!["--threads", "2", "--checkpoint", &path],
            "disk" => vec!["--threads", "2", "--disk", &path],
            "processes" => vec!["--threads", "1", "--processes", "2"],
            _ => vec!["--threads", "2"],
        };
        options.extend(limit.iter().flat_map(|limit| ["--memory-limit", limit]));
        let report = run_for_report(&self.command, &options, self.interrupted)?;
        if report["complete"] != true {
            let accident = report["scale"]["accident"]["message"].as_str().map(str::to_owned);
            let at_limit = report["limit_reached"].as_str().map(|name| match &limit {
                Some(limit) => format!("--{name} was reached, with --memory-limit {limit}"),
                None => format!("--{name} was reached"),
            });
            return Err(NoMeasurement::Failed(
                accident.or(at_limit).unwrap_or("a property is violated".to_owned()),
            ));
        }
        let count = |field| number(&report, field).map(|count| count as u64);
        Ok(Run {
            distinct_states: count("distinct_states")?,
            explored_states: count("explored_states")?,
            seconds: number(&report, "seconds")?,
            peak_memory_bytes: count("peak_memory_bytes")?,
            memory_limit_bytes: count("memory_limit_bytes").unwrap_or(0),
            disk_bytes: report["scale"]["disk_bytes"].as_u64().unwrap_or(0),
        })
    }

    /// Returns the limit on memory for a run on disk: the one that the user has given, or else the program's own memory
    /// and a tenth of what the search takes in memory. `None` for the other ways.
    fn limit(&self, way: &str, in_memory: Option<Run>) -> Result<Option<String>, NoMeasurement> {
        let limit = match (self.args.memory.limit, in_memory) {
            _ if way != "disk" => return Ok(None),
            (Some(limit), _) => limit,
            (None, None) => {
                return Err(NoMeasurement::Failed("the search in memory has not ended".to_owned()));
            }
            (None, Some(run)) => {
                let single =
                    run_for_report(&self.command, &["--max-states", "1"], self.interrupted)?;
                let own = number(&single, "peak_memory_bytes")? as u64;
                own + run.peak_memory_bytes.saturating_sub(own) / 10
            }
        };
        Ok(Some(format!("{}MiB", limit >> 20)))
    }
}

impl Row {
    fn spread(&self, of: impl Fn(&Run) -> f64) -> Option<Spread> {
        Spread::of(self.runs.iter().map(of))
    }

    /// Returns the speed as a multiple of that of another row, with one quotient for each round.
    fn speed(&self, first: &Row) -> Option<Spread> {
        Spread::of(
            first
                .runs
                .iter()
                .zip(&self.runs)
                .map(|(first, run)| first.seconds / run.seconds.max(1e-6)),
        )
    }
}

fn human(command: &str, rows: &[Row; 4]) -> String {
    let head = ["way", "distinct states", "time", "speed", "memory", "limit", "disk bytes/state"];
    let cells = |(way, row): (&str, &Row)| match (&row.missing, row.runs.first()) {
        (None, Some(first)) => vec![
            way.to_owned(),
            thousands(first.distinct_states),
            output::spread(row.spread(|run| run.seconds), seconds),
            output::spread(row.speed(&rows[0]), |ratio| format!("{ratio:.2}")),
            row.spread(|run| run.peak_memory_bytes as f64)
                .map_or_else(String::new, |peak| bytes(peak.median as u64)),
            if way == "disk" { bytes(first.memory_limit_bytes) } else { "-".to_owned() },
            format!("{:.1}", first.disk_bytes as f64 / first.explored_states as f64),
        ],
        _ => vec![way.to_owned(), "-".to_owned()],
    };
    let lines =
        [head.map(str::to_owned).to_vec()].into_iter().chain(WAYS.into_iter().zip(rows).map(cells));
    let mut text = format!("{}: {command}\n\n", counted(rows[0].runs.len() as u64, "round"));
    text += &table(&lines.collect::<Vec<_>>());
    for (way, missing) in
        WAYS.into_iter().zip(rows).filter_map(|(way, row)| Some((way, row.missing.as_ref()?)))
    {
        text += &paragraph("  ", &format!("{way}: {}", output::reason(missing)), width());
    }
    if counts_differ(rows) {
        text += "  The runs found different numbers of states: at least one of them is wrong.\n";
    }
    let explanation = "Each way has two threads, or two processes of one thread. The speed is a multiple of that in \
                       memory in the same round. Times and speeds are medians of the rounds, with the smallest and \
                       the largest value in brackets.";
    text + "\n" + &paragraph("", explanation, width())
}

/// The measurements of this comparison, as they are printed in JSON.
#[derive(Serialize)]
struct Report<'a> {
    schema: u32,
    interrupted: bool,
    command: &'a str,
    ways: Vec<Way<'a>>,
}

/// The runs of one way to store states.
#[derive(Serialize)]
struct Way<'a> {
    way: &'a str,
    speed: Option<SpreadJson>,
    runs: &'a [Run],
    error: Option<String>,
}

fn json(command: &str, rows: &[Row; 4], interrupted: bool) -> Result<String, Failure> {
    let ways = WAYS.into_iter().zip(rows).map(|(way, row)| Way {
        way,
        speed: row.speed(&rows[0]).map(SpreadJson::from),
        runs: &row.runs,
        error: row.missing.as_ref().map(output::error),
    });
    json::text(&Report { schema: SCHEMA, interrupted, command, ways: ways.collect() })
}
