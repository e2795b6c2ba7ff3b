//! Measures time and memory of several engines on the same model, and of several judges on the same
//! histories.
//!
//! Each run is a separate process (`process.rs`). The competitors, which are the engines or the judges, take
//! turns, so that a disturbance of the machine slows all of them down. The process runs `check`, or one of two
//! hidden verbs: `workload_process.rs` explores a model, and `judge_process.rs` judges histories. `statistics.rs`
//! computes medians and ratios, and `output/` prints them. `scale.rs` compares the ways to store the states of one
//! check, `real_code.rs` the check of real code with that of a model, and `simulation.rs` the kinds of random runs.
//! `isolation.rs` measures the judge of transactions, and `unbounded_faults.rs` the decoupled search.
//! `tlc/` compares searches with those of TLC, and `deterministic.rs` measures recordings in virtual time.

pub(crate) mod args;
mod bare_loop;
mod deterministic;
mod isolation;
pub(crate) mod judge_process;
mod output;
mod process;
mod real_code;
mod scale;
mod simulation;
mod statistics;
mod step_bar;
mod tasks;
mod tlc;
mod unbounded_faults;
pub(crate) mod workload_process;

use std::sync::atomic::{AtomicBool, Ordering};

use self::process::NoMeasurement;
use self::statistics::{Comparison, Row};
use self::tasks::Task;
use crate::commands::args::BenchArgs;
use crate::commands::step_bar::StepBar;
use quorate::shared::runtime::error::{Exit, Failure};
use quorate::shared::runtime::interrupt;

/// Results of all comparisons, ready to be printed.
struct Measured {
    comparisons: Vec<Comparison>,
    /// Number of runs that each engine or judge should have.
    runs: u32,
    is_interrupted: bool,
    /// Message that names the judges which this program was built without. `None` if no histories were
    /// judged, or no judge is missing.
    left_out: Option<&'static str>,
}

/// Name of this program, in the commands that reports show.
const PROGRAM: &str = "quorate-bench";

/// Default number of runs of each engine or judge.
const DEFAULT_RUNS: u32 = 5;

pub(crate) fn run(args: &BenchArgs) -> Result<Exit, Failure> {
    if let Some(jar) = &args.tlc {
        return tlc::run(args, jar);
    }
    if args.deterministic {
        return deterministic::run(args);
    }
    if args.isolation {
        return isolation::run(args);
    }
    if args.simulation {
        return if args.command.is_empty() { simulation::run(args) } else { bare_loop::run(args) };
    }
    if let (true, Some(protocol)) = (args.scale, &args.protocol) {
        return scale::run(args, protocol);
    }
    if let (false, Some(protocol)) = (args.command.is_empty(), &args.protocol) {
        return real_code::run(args, protocol);
    }
    if let (false, Some(protocol)) = (args.unbounded_faults.is_empty(), &args.protocol) {
        return unbounded_faults::run(args, protocol);
    }
    let tasks = tasks::tasks(args)?;
    if !cfg!(optimised) {
        quorate::shared::output::note(
            "this build does not optimise Quorate's rivals; fair ratios need `--profile dist`",
        );
    }
    let runs = args.runs.unwrap_or(if args.quick { 1 } else { DEFAULT_RUNS });
    let interrupted = interrupt::flag()?;
    let competitors: usize = tasks.iter().map(|task| task.competitors.len()).sum();
    let steps = StepBar::new(competitors as u64 * u64::from(runs));
    let left_out = crate::SUITE.left_out.filter(|_| tasks.iter().any(|task| task.is_history));

    let compare = |task| compare(task, runs, &steps, &interrupted);
    let comparisons = tasks.into_iter().map(compare).collect();
    steps.finish();
    let is_interrupted = interrupted.load(Ordering::Relaxed);
    let measured = Measured { comparisons, runs, is_interrupted, left_out };
    let text = if args.output.format.is_json() {
        output::json(&measured)?
    } else {
        output::human(PROGRAM, &measured)
    };
    quorate::shared::output::print(&text)?;
    let least = if is_interrupted { Exit::Inconclusive } else { Exit::Holds };
    Ok(measured.comparisons.iter().map(Comparison::exit).fold(least, Exit::max))
}

/// Runs the engines or judges of a task in turn: each of them once in each of `runs` rounds. After Ctrl-C,
/// returns the completed runs.
fn compare(task: Task, runs: u32, steps: &StepBar, interrupted: &AtomicBool) -> Comparison {
    let mut rows: Vec<Row> = task.competitors.iter().map(|one| Row::new(*one)).collect();
    for round in 1..=runs {
        for row in &mut rows {
            if interrupted.load(Ordering::Relaxed) {
                return Comparison { task, rows };
            }
            steps.next(&format!("{}, round {round} of {runs}: {}", task.name, row.competitor));
            // Skips a competitor that has failed in an earlier round, because it would fail again.
            if row.missing.is_some() {
                continue;
            }
            match process::run(task.command(row.competitor), row.competitor, interrupted) {
                Ok(run) => row.runs.push(run),
                Err(NoMeasurement::Interrupted) => {
                    interrupted.store(true, Ordering::Relaxed);
                    return Comparison { task, rows };
                }
                Err(missing) => row.missing = Some(missing),
            }
        }
    }
    Comparison { task, rows }
}
