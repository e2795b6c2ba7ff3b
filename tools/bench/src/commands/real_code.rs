//! `bench --protocol NAME -- COMMAND`: measures the check of real code beside that of a model, at equal numbers of
//! states.

use std::sync::atomic::{AtomicBool, Ordering};

use registry::{Request, SCHEMA, find};
use serde::Serialize;

use super::output::{self, SpreadJson};
use super::process::{NoMeasurement, number, run_for_report};
use super::statistics::Spread;
use crate::commands::args::BenchArgs;
use crate::commands::step_bar::StepBar;
use quorate::shared::output::formatting::{counted, paragraph, seconds, table, thousands, width};
use quorate::shared::output::json;
use quorate::shared::runtime::error::{Exit, Failure, Kind};
use quorate::shared::runtime::interrupt;

const DEFAULT_RUNS: u32 = 3;
const DEFAULT_STATES: u64 = 10_000_000;
const SUBJECTS: [&str; 2] = ["model", "implementation"];

/// Measurements of one run.
#[derive(Clone, Copy, Serialize)]
struct Run {
    distinct_states: u64,
    seconds: f64,
    /// Peak memory for each state, without that of a run which stops at once, and without that of adapters.
    bytes_per_state: f64,
}

pub(super) fn run(args: &BenchArgs, protocol: &str) -> Result<Exit, Failure> {
    let request = Request { scope: args.scope.clone(), ..Request::default() };
    let scope = find(models::PROTOCOLS, protocol)?.instance(&request)?.scope();
    let model = ["check", protocol, "--scope", scope, "--no-symmetry"].map(str::to_owned).to_vec();
    let set = args.set.iter().map(|(name, value)| format!("--set={name}={value}"));
    let command = args.command.iter().map(|word| word.to_string_lossy().into_owned());
    let code = ["check".to_owned()]
        .into_iter()
        .chain(set)
        .chain(["--".to_owned()])
        .chain(command)
        .collect();
    let (rounds, interrupted) = (args.runs.unwrap_or(DEFAULT_RUNS), interrupt::flag()?);
    let (mut runs, steps) = ([Vec::new(), Vec::new()], StepBar::new(2 * u64::from(rounds)));
    let commands = [model, code];
    for (round, index) in (1..=rounds).flat_map(|round| [(round, 0), (round, 1)]) {
        steps.next(&format!("round {round} of {rounds}: {}", SUBJECTS[index]));
        match measure(&commands[index], args, &interrupted) {
            Ok(run) => runs[index].push(run),
            Err(NoMeasurement::Interrupted) => break,
            Err(missing) => {
                steps.finish();
                return Err(Failure::new(
                    Kind::Usage,
                    format!("{}: {}", SUBJECTS[index], output::reason(&missing)),
                ));
            }
        }
    }
    steps.finish();
    let interrupted = interrupted.load(Ordering::Relaxed);
    let rate = |run: &Run| run.distinct_states as f64 / run.seconds.max(1e-6);
    let speed =
        Spread::of(runs[0].iter().zip(&runs[1]).map(|(model, code)| rate(code) / rate(model)));
    let [model, implementation] = &runs;
    quorate::shared::output::print(&match args.output.format.is_json() {
        true => json::text(&Report {
            schema: SCHEMA,
            interrupted,
            model,
            implementation,
            speed: speed.map(SpreadJson::from),
        })?,
        false => human(&runs, speed),
    })?;
    Ok(if interrupted { Exit::Inconclusive } else { Exit::Holds })
}

fn measure(
    command: &[String],
    args: &BenchArgs,
    interrupted: &AtomicBool,
) -> Result<Run, NoMeasurement> {
    let threads = args.threads.or_all_cores().to_string();
    let report = |states: u64| {
        run_for_report(
            command,
            &["--threads", &threads, "--max-states", &states.to_string()],
            interrupted,
        )
    };
    let (baseline, report) = (report(1)?, report(args.max_states.unwrap_or(DEFAULT_STATES))?);
    if report["limit_reached"] != "max-states" {
        let (states, verdict) = (&report["distinct_states"], &report["verdict"]);
        return Err(NoMeasurement::Failed(format!(
            "the search ended after {states} states with the verdict {verdict}; it needs larger bounds"
        )));
    }
    let states = number(&report, "distinct_states")?;
    let held = number(&report, "peak_memory_bytes")? - number(&baseline, "peak_memory_bytes")?;
    Ok(Run {
        distinct_states: states as u64,
        seconds: number(&report, "seconds")?,
        bytes_per_state: held.max(0.0) / states,
    })
}

fn human(runs: &[Vec<Run>; 2], speed: Option<Spread>) -> String {
    let head =
        ["check of", "distinct states", "time", "speed", "bytes/state"].map(str::to_owned).to_vec();
    let speeds = ["1".to_owned(), output::spread(speed, |ratio| format!("{ratio:.2}"))];
    let rows = SUBJECTS.into_iter().zip(runs).zip(speeds).map(|((subject, runs), speed)| {
        vec![
            subject.to_owned(),
            runs.first().map_or_else(String::new, |run| thousands(run.distinct_states)),
            output::spread(Spread::of(runs.iter().map(|run| run.seconds)), seconds),
            speed,
            output::spread(Spread::of(runs.iter().map(|run| run.bytes_per_state)), |bytes| {
                format!("{bytes:.0}")
            }),
        ]
    });
    let explanation = "The speed is in states a second, as a multiple of that of the model without symmetry in the \
                       same round. Values are medians of the rounds, with the smallest and the largest in brackets.";
    let table = table(&[head].into_iter().chain(rows).collect::<Vec<_>>());
    format!(
        "{}\n\n{table}\n{}",
        counted(runs[1].len() as u64, "round"),
        paragraph("", explanation, width())
    )
}

/// The measurements of this comparison, as they are printed in JSON.
#[derive(Serialize)]
struct Report<'a> {
    schema: u32,
    interrupted: bool,
    model: &'a [Run],
    implementation: &'a [Run],
    speed: Option<SpreadJson>,
}
