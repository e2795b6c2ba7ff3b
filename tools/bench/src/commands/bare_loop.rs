//! `bench --simulation -- COMMAND`: the speed of `simulate` beside a loop that only sends the same requests, one at a
//! time, and parses their answers.

use std::process::Stdio;
use std::time::{Duration, Instant};

use adapter::Implementation;
use base::line_process::LineProcess;
use checker::Watch;
use registry::{Request, SCHEMA};
use serde::Serialize;
use simulation::{Settings, Simulation};

use super::output::{SpreadJson, spread};
use super::statistics::Spread;
use crate::commands::args::BenchArgs;
use quorate::shared::output::formatting::thousands;
use quorate::shared::output::{json, print};
use quorate::shared::runtime::error::{Exit, Failure, Kind};
use quorate::shared::runtime::interrupt;

const RUNS: u64 = 160;

/// The measurements of this comparison, as they are printed in JSON.
#[derive(Serialize)]
struct Report {
    schema: u32,
    requests: usize,
    /// For each round, the seconds of `simulate` and of the loop.
    seconds: Vec<(f64, f64)>,
    speed: Option<SpreadJson>,
}

pub(super) fn run(args: &BenchArgs) -> Result<Exit, Failure> {
    let watch = interrupt::watch()?;
    let transcript = transcript(args, &watch)?;
    let requests: Vec<_> = transcript.lines().filter_map(|line| line.strip_prefix("→ ")).collect();
    // The processes before the last one have only shown what can be checked.
    let last = requests.iter().rposition(|line| line.starts_with(r#"{"do":"begin""#));
    let requests = &requests[last.unwrap_or(0)..];
    let mut seconds = Vec::new();
    for _ in 0..args.runs.unwrap_or(super::DEFAULT_RUNS) {
        let simulated = simulate(args, adapter::Settings::default(), &watch)?;
        match bare_loop(args, requests, &watch) {
            _ if watch.stopped().is_some() => return Ok(Exit::Inconclusive),
            Some(bare) => seconds.push((simulated, bare)),
            None => {
                return Err(Failure::new(Kind::Adapter, "the adapter has failed in the bare loop"));
            }
        }
    }
    let speed = Spread::of(seconds.iter().map(|(simulated, bare)| bare / simulated));
    print(&match args.output.format.is_json() {
        true => json::text(&Report {
            schema: SCHEMA,
            requests: requests.len(),
            seconds,
            speed: speed.map(SpreadJson::from),
        })?,
        false => format!(
            "`simulate` has {} of the speed of a bare loop over the same {} requests\n",
            spread(speed, |ratio| format!("{ratio:.2}")),
            thousands(requests.len() as u64)
        ),
    })?;
    Ok(Exit::Holds)
}

fn transcript(args: &BenchArgs, watch: &Watch) -> Result<String, Failure> {
    let failed = |error| Failure::new(Kind::File, format!("no temporary file: {error}"));
    let (file, mut settings) =
        (tempfile::NamedTempFile::new().map_err(failed)?, adapter::Settings::default());
    settings.transcript = Some(Box::new(file.reopen().map_err(failed)?));
    simulate(args, settings, watch)?;
    std::fs::read_to_string(file.path()).map_err(failed)
}

/// Returns the seconds of the runs, which use one process of the adapter.
fn simulate(args: &BenchArgs, adapter: adapter::Settings, watch: &Watch) -> Result<f64, Failure> {
    let request = Request { set: args.set.clone(), ..Request::default() };
    let code = Implementation::connect(&args.command, &request, adapter, watch)?;
    let (servers, count) = code.listed().instance(&request)?.bounds()[0];
    let mut settings = Settings::with_runs(RUNS);
    (settings.threads, settings.shrinks) = (1, false);
    let outcome =
        Simulation::new(code.listed(), &request.with(servers, count))?.run(&settings, watch);
    match outcome.map_err(|error| code.take_error().map_or(error.into(), Failure::from))? {
        outcome if outcome.finding.is_none() => Ok(outcome.summary.elapsed.as_secs_f64()),
        _ => {
            Err(Failure::new(Kind::Usage, "the runs have found something, so they cannot be timed")
                .hint("`simulate` shows it"))
        }
    }
}

fn bare_loop(args: &BenchArgs, requests: &[&str], watch: &Watch) -> Option<f64> {
    let (began, patience) = (Instant::now(), adapter::Settings::default().answer_time);
    let mut adapter = LineProcess::start(&args.command, Stdio::inherit(), Duration::ZERO).ok()?;
    for request in requests.iter().take_while(|_| watch.stopped().is_none()) {
        let answer = adapter.ask(request, patience, &|| watch.stopped().is_some()).ok()?;
        std::str::from_utf8(&answer.text).ok()?.parse::<serde_json::Value>().ok()?;
    }
    Some(began.elapsed().as_secs_f64())
}
