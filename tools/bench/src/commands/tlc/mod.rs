//! `bench --tlc JAR`: measures searches beside TLC's searches of their mirrors in TLA+.

mod java;
mod report;

use std::path::Path;
use std::time::Instant;

use checker::search::Cut;
use models::protocols::tla_mirrors::{self, Mirror};
use registry::{RequestError, SCHEMA, nearest};

use self::java::Tlc;
use self::report::{Counts, Report, Round, Row, Search};
use super::output;
use super::process::{NoMeasurement, Patience, number, run_for_report_within};
use crate::commands::args::BenchArgs;
use crate::commands::step_bar::StepBar;
use quorate::shared::runtime::error::{Exit, Failure, Kind};
use quorate::shared::runtime::interrupt;

const DEFAULT_RUNS: u32 = 3;

/// The checkout in which this program was built, which has the designs.
const REPOSITORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../");

/// The program that gave no measurement, and the reason.
type Missing = (&'static str, NoMeasurement);

pub(super) fn run(args: &BenchArgs, jar: &Path) -> Result<Exit, Failure> {
    let mirrors = selected(args)?;
    let tlc = Tlc::new(jar)?;
    let interrupted = interrupt::flag()?;
    let patience = Patience { interrupted: &interrupted, time: args.time.limit };
    let (tlc_version, tlc_start_seconds) =
        tlc.probe(&patience).map_err(|missing| match missing {
            NoMeasurement::Failed(why) => {
                Failure::new(Kind::Usage, format!("{} cannot be run: {why}", jar.display()))
                    .hint(java::HINT)
            }
            stopped => Failure::new(
                Kind::Stopped,
                format!("the start of TLC: {}", output::reason(&stopped)),
            ),
        })?;
    if !cfg!(optimised) {
        quorate::shared::output::note(
            "this build is not fully optimised; fair ratios need `cargo run --profile dist`",
        );
    }

    let rounds = args.runs.unwrap_or(if args.quick { 1 } else { DEFAULT_RUNS });
    let steps = StepBar::new(mirrors.len() as u64 * u64::from(rounds));
    let rows: Result<Vec<Row>, Failure> = mirrors
        .into_iter()
        .take_while(|_| !interrupt::is_requested())
        .map(|mirror| compare(&tlc, mirror, rounds, &steps, &patience))
        .collect();
    steps.finish();
    let interrupted = interrupt::is_requested();
    let report =
        Report { schema: SCHEMA, interrupted, tlc_version, tlc_start_seconds, mirrors: rows? };
    quorate::shared::output::print(&match args.output.format.is_json() {
        true => quorate::shared::output::json::text(&report)?,
        false => report.human(),
    })?;
    let is_cut_short = interrupted || report.mirrors.iter().any(|row| row.error.is_some());
    Ok(if is_cut_short { Exit::Inconclusive } else { Exit::Holds })
}

fn selected(args: &BenchArgs) -> Result<Vec<&'static Mirror>, RequestError> {
    if !args.only.is_empty() {
        return args.only.iter().map(|name| find(name)).collect();
    }
    let names = if args.quick { tla_mirrors::QUICK } else { tla_mirrors::MEASURED };
    names.iter().map(|name| find(name)).collect()
}

fn find(name: &str) -> Result<&'static Mirror, RequestError> {
    tla_mirrors::ALL.iter().find(|mirror| mirror.name == name).ok_or_else(|| {
        let names: Vec<_> = tla_mirrors::ALL.iter().map(|mirror| mirror.name).collect();
        RequestError::Unknown {
            what: "mirror",
            name: name.to_owned(),
            known: names.join(", "),
            nearest: nearest(name, names).map(str::to_owned),
        }
    })
}

/// Runs the rounds of one mirror. After a limit or Ctrl-C, returns those that are complete.
fn compare(
    tlc: &Tlc,
    mirror: &Mirror,
    rounds: u32,
    steps: &StepBar,
    patience: &Patience,
) -> Result<Row, Failure> {
    let failure = |why: String| Failure::new(Kind::Model, format!("{}: {why}", mirror.name));
    let command = Vec::from_iter(mirror.arguments().chain(["--threads", "1"]));
    let mut row = Row::new(mirror.name, command.join(" "));
    let found =
        |word: &str| format!("{}{word}", if word.ends_with(".py") { REPOSITORY } else { "" });
    let command = Vec::from_iter(command.into_iter().map(found));
    for round in 1..=rounds {
        steps.next(&format!("{}, round {round} of {rounds}", mirror.name));
        match search_with_both(tlc, mirror, &command, patience) {
            Ok((ours, theirs)) if ours.counts == theirs.counts => {
                row.add(Round {
                    counts: ours.counts,
                    seconds: ours.seconds,
                    tlc_seconds: theirs.seconds,
                });
            }
            Ok((ours, theirs)) => {
                return Err(failure(format!(
                    "Quorate counts {}, but TLC {}",
                    ours.counts, theirs.counts
                )));
            }
            Err((_, NoMeasurement::Failed(why))) => return Err(failure(why)),
            Err((program, stopped)) => {
                row.error = Some(format!("{program} {}", output::reason(&stopped)));
                break;
            }
        }
    }
    Ok(row)
}

fn search_with_both(
    tlc: &Tlc,
    mirror: &Mirror,
    command: &[String],
    patience: &Patience,
) -> Result<(Search, Search), Missing> {
    let ours = search(command, patience).map_err(|why| ("Quorate", why))?;
    let theirs = tlc.search(mirror, patience).map_err(|why| ("TLC", why))?;
    Ok((ours, theirs))
}

/// Times the whole process of Quorate, because TLC's time includes its start too.
fn search(command: &[String], patience: &Patience) -> Result<Search, NoMeasurement> {
    let began = Instant::now();
    let report = run_for_report_within(command, &[], patience)?;
    let seconds = began.elapsed().as_secs_f64();
    if report["limit_reached"] == Cut::Interrupt.name() {
        return Err(NoMeasurement::Interrupted);
    }
    if report["verdict"] != "holds" {
        return Err(NoMeasurement::Failed(format!("Quorate's verdict is {}", report["verdict"])));
    }
    let counts = Counts {
        distinct_states: number(&report, "distinct_states")? as u64,
        generated_states: number(&report, "generated_states")? as u64,
    };
    Ok(Search { counts, seconds })
}
