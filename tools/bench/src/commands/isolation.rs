//! `bench --isolation`: measures `validate` on the transactions of a simulated database, including the reading.

use std::fmt::Write as _;
use std::path::Path;
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use registry::SCHEMA;
use serde_json::json;

use super::output::{self, SpreadJson};
use super::process::{NoMeasurement, run_for_report};
use super::statistics::Spread;
use crate::commands::args::BenchArgs;
use crate::commands::step_bar::StepBar;
use quorate::shared::output::formatting::{paragraph, seconds, table, thousands, width};
use quorate::shared::runtime::error::{Exit, Failure, Kind};
use quorate::shared::runtime::interrupt;

const PROCESSES: usize = 100;
const STEPS: usize = 20;
const KEYS: usize = 10_000;
const SNAPSHOTS: &str = "strong-session-snapshot-isolation";

/// A run beside which the check of a file that is sorted by process is measured.
#[derive(Clone, Copy)]
enum Peer {
    CommitOrder,
    AllLevels,
    /// AWDIT, with its name for a level.
    Awdit(&'static str),
}

/// The level, the number of transactions and the peer of each comparison.
const LINES: [(&str, usize, Peer); 8] = [
    (SNAPSHOTS, 4_000, Peer::CommitOrder),
    (SNAPSHOTS, 10_000, Peer::CommitOrder),
    (SNAPSHOTS, 40_000, Peer::CommitOrder),
    ("read-committed", 100_000, Peer::AllLevels),
    ("read-committed", 100_000, Peer::Awdit("read-committed")),
    ("strong-session-monotonic-atomic-view", 100_000, Peer::Awdit("read-committed")),
    ("strong-session-read-atomic", 100_000, Peer::Awdit("read-atomic")),
    ("strong-session-causal", 100_000, Peer::Awdit("causal")),
];

pub(super) fn run(args: &BenchArgs) -> Result<Exit, Failure> {
    let unwritable =
        |error| Failure::new(Kind::File, format!("a temporary file cannot be written: {error}"));
    let (interrupted, folder) = (interrupt::flag()?, tempfile::tempdir().map_err(unwritable)?);
    let has_awdit = Command::new("awdit").arg("--help").output().is_ok();
    let lines: Vec<_> =
        LINES.into_iter().filter(|line| has_awdit || !matches!(line.2, Peer::Awdit(_))).collect();
    let (rounds, steps) = (
        args.runs.unwrap_or(if args.quick { 1 } else { super::DEFAULT_RUNS }),
        StepBar::new(lines.len() as u64),
    );
    let mut rows =
        vec![["level", "transactions", "time", "beside", "time ratio"].map(str::to_owned).to_vec()];
    let (mut reports, mut written) = (Vec::new(), 0);
    let files = ["in-commit-order.txt", "by-process.txt"].map(|name| folder.path().join(name));
    for (level, size, peer) in lines {
        let size = if args.quick { size / 100 } else { size };
        steps.next(&format!("{level}, {size} transactions"));
        if std::mem::replace(&mut written, size) != size {
            files
                .iter()
                .zip(simulate(size))
                .try_for_each(|(file, text)| std::fs::write(file, text))
                .map_err(unwritable)?;
        }
        let round = |_| {
            let own = validate(&files[1], &["--level", level], &interrupted)?;
            Ok((
                own,
                match peer {
                    Peer::CommitOrder => validate(&files[0], &["--level", level], &interrupted)?,
                    Peer::AllLevels => validate(&files[1], &["--level", SNAPSHOTS], &interrupted)?,
                    Peer::Awdit(level) => awdit(&files[1], level)?,
                },
            ))
        };
        let pairs: Vec<(f64, f64)> = match (0..rounds).map(round).collect() {
            _ if interrupted.load(Ordering::Relaxed) => break,
            Ok(pairs) => pairs,
            Err(missing) => {
                return Err(Failure::new(
                    Kind::Internal,
                    format!("{level}: {}", output::reason(&missing)),
                ));
            }
        };
        let time = Spread::of(pairs.iter().map(|(own, _)| *own)).map(|time| time.median);
        let ratio = Spread::of(pairs.iter().map(|(own, peer)| peer / own));
        let shown = output::spread(ratio, |ratio| format!("{ratio:.2}"));
        rows.push(vec![
            level.to_owned(),
            thousands(size as u64),
            time.map(seconds).unwrap_or_default(),
            peer.name().to_owned(),
            shown,
        ]);
        let ratio = ratio.map(SpreadJson::from);
        reports.push(json!({
            "level": level, "transactions": size, "seconds": time, "beside": peer.name(), "time_ratio": ratio,
        }));
    }
    steps.finish();
    let interrupted = interrupted.load(Ordering::Relaxed);
    quorate::shared::output::print(&match args.output.format.is_json() {
        true => quorate::shared::output::json::text(
            &json!({ "schema": SCHEMA, "interrupted": interrupted, "lines": reports }),
        )?,
        false => format!("{}\n{}", table(&rows), paragraph("", EXPLANATION, width())),
    })?;
    Ok(if interrupted { Exit::Inconclusive } else { Exit::Holds })
}

const EXPLANATION: &str = "Each history is sorted by process, and has no times. The ratio is the time of the other run \
                           divided by this one's. AWDIT takes part if `awdit` is on the PATH.";

impl Peer {
    fn name(self) -> &'static str {
        match self {
            Peer::CommitOrder => "commit order",
            Peer::AllLevels => "all levels",
            Peer::Awdit(_) => "AWDIT",
        }
    }
}

fn validate(file: &Path, options: &[&str], interrupted: &AtomicBool) -> Result<f64, NoMeasurement> {
    let began = Instant::now();
    let report =
        run_for_report(&["validate".to_owned(), file.display().to_string()], options, interrupted)?;
    let wrong = || NoMeasurement::Failed(format!("the verdict is {}", report["verdict"]));
    (report["verdict"] == "kept").then(|| began.elapsed().as_secs_f64()).ok_or_else(wrong)
}

fn awdit(file: &Path, level: &str) -> Result<f64, NoMeasurement> {
    let began = Instant::now();
    let output = Command::new("awdit").args(["check", "-i", level]).arg(file).output();
    let agrees =
        output.is_ok_and(|output| String::from_utf8_lossy(&output.stdout).contains("Consistent."));
    agrees
        .then(|| began.elapsed().as_secs_f64())
        .ok_or_else(|| NoMeasurement::Failed("AWDIT did not accept the history".to_owned()))
}

/// Returns a history of a database with stale snapshots in Plume's format: in commit order, and sorted by process.
/// Unlike in `generate`, no transaction fails: a write that would conflict becomes a read.
fn simulate(transactions: usize) -> [String; 2] {
    // The value of a write is the number of its transaction.
    let (mut random, mut versions) = (fastrand::Rng::with_seed(1), vec![vec![0]; KEYS]);
    let (mut all, mut of_process, mut last) =
        (String::new(), vec![String::new(); PROCESSES], [0; PROCESSES]);
    for now in 1..=transactions {
        let (process, start) = (random.usize(..PROCESSES), all.len());
        let snapshot = now
            .saturating_sub(random.usize(1..=PROCESSES))
            .max(std::mem::replace(&mut last[process], now));
        for _ in 0..STEPS {
            let key = random.usize(..KEYS);
            let seen =
                versions[key].iter().copied().rfind(|&at| at <= snapshot || at == now).unwrap_or(0);
            let is_write = seen != now && versions[key].last() == Some(&seen) && random.bool();
            versions[key].extend(is_write.then_some(now));
            let (kind, value) = if is_write { ('w', now) } else { ('r', seen) };
            let _ = writeln!(all, "{kind}({key},{value},{process},{now})");
        }
        of_process[process] += &all[start..];
    }
    [all, of_process.concat()]
}
