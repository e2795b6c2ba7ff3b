//! Runs an engine or a judge in a separate process, so that its peak memory can be measured.

use std::io::Read;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use serde_json::Value;

use super::tasks::Competitor;
use crate::suite::EngineSettings;

/// Measurements of one run of a competitor, which is an engine or a judge.
#[derive(Clone, Copy, Debug)]
pub(super) struct Run {
    pub(super) found: RunResult,
    pub(super) seconds: f64,
    /// Peak memory in bytes, without the memory that was needed before the work began. For an engine, the peak
    /// of a run that stops after one state is subtracted; for a judge, the memory of the histories.
    pub(super) bytes: f64,
}

/// Result of a run. If two competitors have different results, one of them is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RunResult {
    /// Number of distinct states.
    States(u64),
    /// Numbers of histories by verdict, and of the operations in all of them.
    Verdicts { operations: u64, linearizable: u64, not_linearizable: u64 },
}

impl RunResult {
    /// Returns the number of states or operations, from which the speed is computed.
    pub(super) fn size(self) -> u64 {
        match self {
            RunResult::States(size) | RunResult::Verdicts { operations: size, .. } => size,
        }
    }
}

impl Run {
    pub(super) fn rate(&self) -> f64 {
        // The clock may measure 0 for a short run, and the rate must stay finite.
        self.found.size() as f64 / self.seconds.max(1e-6)
    }

    pub(super) fn bytes_per_state(&self) -> f64 {
        self.bytes / (self.found.size() as f64).max(1.0)
    }
}

/// Reason why there is no measurement of a run.
#[derive(Clone, Debug)]
pub(super) enum NoMeasurement {
    /// The user pressed Ctrl-C.
    Interrupted,
    /// The engine or judge failed, with this error.
    Failed(String),
    /// The judge was stopped at a limit.
    Unfinished {
        /// Name of the limit: `time` or `memory`.
        limit: String,
        /// Time in seconds until the judge was stopped.
        seconds: f64,
    },
}

/// What ends a process early.
pub(super) struct Patience<'a> {
    pub(super) interrupted: &'a AtomicBool,
    /// Limit on the time of each process.
    pub(super) time: Option<Duration>,
}

impl Patience<'_> {
    fn lasts_for(&self, elapsed: Duration) -> Result<(), NoMeasurement> {
        if self.interrupted.load(Ordering::Relaxed) {
            return Err(NoMeasurement::Interrupted);
        }
        if self.time.is_some_and(|limit| elapsed > limit) {
            let seconds = elapsed.as_secs_f64();
            return Err(NoMeasurement::Unfinished { limit: "time".to_owned(), seconds });
        }
        Ok(())
    }
}

/// Time between two checks for Ctrl-C.
const LOOK_EVERY: Duration = Duration::from_millis(50);

pub(super) fn run(
    subject: &[String],
    competitor: Competitor,
    interrupted: &AtomicBool,
) -> Result<Run, NoMeasurement> {
    match competitor {
        Competitor::Engine(engine_settings) => run_engine(subject, engine_settings, interrupted),
        Competitor::Judge(name) => run_judge(subject, name, interrupted),
    }
}

/// Runs an engine twice: first until it has found one state, and then without a limit. The difference of the
/// two peaks is the memory of the states.
fn run_engine(
    subject: &[String],
    EngineSettings { engine, threads, no_symmetry }: EngineSettings,
    interrupted: &AtomicBool,
) -> Result<Run, NoMeasurement> {
    let threads = threads.to_string();
    let mut engine = vec!["--engine", engine.name(), "--threads", &threads];
    engine.extend(no_symmetry.then_some("--no-symmetry"));
    let single = [&engine[..], &["--max-states", "1"]].concat();
    let baseline = run_for_report(subject, &single, interrupted)?;
    let report = run_for_report(subject, &engine, interrupted)?;
    if report["limit_reached"] == checker::search::Cut::Interrupt.name() {
        return Err(NoMeasurement::Interrupted);
    }
    if report["complete"] != true {
        let verdict = &report["verdict"];
        return Err(NoMeasurement::Failed(format!("the search was not complete: {verdict}")));
    }
    let memory = "peak_memory_bytes";
    let held = number(&report, memory)? - number(&baseline, memory)?;
    Ok(Run {
        found: RunResult::States(number(&report, "distinct_states")? as u64),
        seconds: number(&report, "seconds")?,
        bytes: held.max(0.0),
    })
}

/// Runs a judge of histories.
fn run_judge(
    subject: &[String],
    name: &str,
    interrupted: &AtomicBool,
) -> Result<Run, NoMeasurement> {
    let report = run_for_report(subject, &["--by", name], interrupted)?;
    let seconds = number(&report, "seconds")?;
    match report["limit_reached"].as_str() {
        Some("interrupt") => return Err(NoMeasurement::Interrupted),
        Some(limit) => return Err(NoMeasurement::Unfinished { limit: limit.to_owned(), seconds }),
        None => {}
    }
    let verdicts = &report["verdicts"];
    let count = |field: &str| number(verdicts, field).map(|count| count as u64);
    if count("unknown")? > 0 {
        return Err(NoMeasurement::Failed(format!(
            "the judge could not decide every history: {verdicts}"
        )));
    }
    Ok(Run {
        found: RunResult::Verdicts {
            operations: number(&report, "operations")? as u64,
            linearizable: count("linearizable")?,
            not_linearizable: count("not_linearizable")?,
        },
        seconds,
        bytes: number(&report, "memory_bytes")?,
    })
}

pub(super) fn number(report: &Value, field: &str) -> Result<f64, NoMeasurement> {
    let number = report[field].as_f64();
    number.ok_or_else(|| NoMeasurement::Failed(format!("the report has no field `{field}`")))
}

/// Runs this program with these arguments, and returns the JSON report that it prints.
pub(super) fn run_for_report(
    subject: &[String],
    more: &[&str],
    interrupted: &AtomicBool,
) -> Result<Value, NoMeasurement> {
    run_for_report_within(subject, more, &Patience { interrupted, time: None })
}

/// Like [`run_for_report`], with a time limit.
pub(super) fn run_for_report_within(
    subject: &[String],
    more: &[&str],
    patience: &Patience,
) -> Result<Value, NoMeasurement> {
    let failed = |error: std::io::Error| NoMeasurement::Failed(error.to_string());
    let program = std::env::current_exe().map_err(failed)?;
    let mut command = Command::new(program);
    let (own, adapter) =
        subject.split_at(subject.iter().position(|word| word == "--").unwrap_or(subject.len()));
    command.args(own).args(more).args(["--format", "json"]).args(adapter);
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
    let (text, status) = output_of(command.spawn().map_err(failed)?, patience)?;
    let report: Value = serde_json::from_slice(&text).map_err(|_| {
        NoMeasurement::Failed(format!("the process ended with {status} and without a report"))
    })?;
    match report["error"]["message"].as_str() {
        Some(message) => Err(NoMeasurement::Failed(message.to_owned())),
        None => Ok(report),
    }
}

/// Returns the whole output of a process, and how it has ended. Kills it on Ctrl-C and at the time limit.
pub(super) fn output_of(
    mut child: Child,
    patience: &Patience,
) -> Result<(Vec<u8>, ExitStatus), NoMeasurement> {
    let text = read_output(&mut child, patience);
    if text.is_err() {
        // The child may have ended already, because a terminal sends Ctrl-C to it as well. An error
        // is therefore ignored.
        let _ = child.kill();
    }
    let status = child.wait().map_err(|error| NoMeasurement::Failed(error.to_string()))?;
    if patience.interrupted.load(Ordering::Relaxed) {
        return Err(NoMeasurement::Interrupted);
    }
    Ok((text?, status))
}

fn read_output(child: &mut Child, patience: &Patience) -> Result<Vec<u8>, NoMeasurement> {
    let began = Instant::now();
    let Some(mut stdout) = child.stdout.take() else { return Ok(Vec::new()) };
    let (sender, receiver) = channel();
    let reader = move || {
        let mut text = Vec::new();
        // If reading fails, the report is incomplete. Parsing the report then fails, so the error is noticed
        // there.
        let _ = stdout.read_to_end(&mut text);
        let _ = sender.send(text);
    };
    std::thread::spawn(reader);
    loop {
        match receiver.recv_timeout(LOOK_EVERY) {
            Ok(text) => return Ok(text),
            Err(RecvTimeoutError::Disconnected) => return Ok(Vec::new()),
            Err(RecvTimeoutError::Timeout) => patience.lasts_for(began.elapsed())?,
        }
    }
}
