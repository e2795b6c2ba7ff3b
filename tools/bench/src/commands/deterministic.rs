//! `bench --deterministic`: measures how much faster than real time the supervisor runs real servers.

use std::sync::atomic::{AtomicBool, Ordering};

use registry::SCHEMA;
use serde_json::json;

use super::output::{self, SpreadJson};
use super::process::{NoMeasurement, run_for_report};
use super::statistics::Spread;
use crate::commands::args::BenchArgs;
use crate::commands::step_bar::StepBar;
use quorate::shared::output::formatting::{paragraph, table, width};
use quorate::shared::runtime::error::{Exit, Failure};
use quorate::shared::runtime::interrupt;

const EXPLANATION: &str = "Each run has its own seed, three nodes, 100 operations a second, and pauses, kills and \
                           partitions. It includes the start of the cluster.";

pub(super) fn run(args: &BenchArgs) -> Result<Exit, Failure> {
    let interrupted = interrupt::flag()?;
    let systems = Vec::from_iter(recorder::SYSTEMS.iter().filter(|system| !system.is_embedded()));
    let (runs, seconds) = if args.quick { (1, 1) } else { (super::DEFAULT_RUNS, 20) };
    let steps = StepBar::new(systems.len() as u64);
    let mut rows =
        vec![["system", "virtual seconds for a second of CPU"].map(str::to_owned).to_vec()];
    let (mut lines, mut exit) = (Vec::new(), Exit::Holds);
    for name in systems.iter().map(|system| system.name()) {
        steps.next(name);
        let seeds = 0..args.runs.unwrap_or(runs);
        let speeds: Result<Vec<_>, _> =
            seeds.map(|seed| speed(name, seed, seconds, &interrupted)).collect();
        let missing = speeds.as_ref().err().map(output::reason);
        let speed = speeds.ok().and_then(Spread::of);
        exit = if speed.is_some() { exit } else { Exit::Inconclusive };
        lines.push(
            json!({ "system": name, "speed": speed.map(SpreadJson::from), "missing": missing }),
        );
        rows.push(vec![
            name.to_owned(),
            missing.unwrap_or_else(|| output::spread(speed, |one| format!("{one:.1}"))),
        ]);
    }
    steps.finish();
    let report = json!({ "schema": SCHEMA, "interrupted": interrupted.load(Ordering::Relaxed), "lines": lines });
    quorate::shared::output::print(&match args.output.format.is_json() {
        true => quorate::shared::output::json::text(&report)?,
        false => format!("{}\n{}", table(&rows), paragraph("", EXPLANATION, width())),
    })?;
    Ok(exit)
}

fn speed(
    system: &str,
    seed: u32,
    seconds: u32,
    interrupted: &AtomicBool,
) -> Result<f64, NoMeasurement> {
    let folder = tempfile::tempdir().map_err(|error| NoMeasurement::Failed(error.to_string()))?;
    let command = format!(
        "record {system} --deterministic --seed {seed} --seconds {seconds} --nodes 3 --rate 100 \
         --faults pause,kill,partition"
    );
    let command = Vec::from_iter(command.split(' ').map(str::to_owned));
    let report =
        run_for_report(&command, &["--out", &folder.path().to_string_lossy()], interrupted)?;
    let number = |name: &str| report["deterministic"][name].as_f64();
    let speed = number("virtual_seconds")
        .zip(number("processor_seconds"))
        .map(|(passed, used)| passed / used);
    speed.ok_or_else(|| NoMeasurement::Failed("the report has no times".to_owned()))
}
