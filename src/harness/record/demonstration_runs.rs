//! `record --demonstrations`: records and checks every demonstration several times, and prints a table of the
//! results.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use recorder::{Demonstration, Plan, Progress, System};

use super::{plan, progress, validation_plan};
use crate::harness::args::RecordArgs;
use crate::harness::output::record::{
    AbsentSystem, DemonstrationRow, DemonstrationsReport, SCHEMA,
};
use crate::shared::output;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::traces::validate::validate;

pub(super) fn run(
    context: &Context,
    args: &RecordArgs,
    systems: &[&dyn System],
    times: u32,
    progress: &Arc<Progress>,
) -> Result<Exit, Failure> {
    let mut rows = Vec::new();
    let mut absent = Vec::new();
    for &system in systems {
        if let Err(error) = system.check_installed() {
            if args.system.is_some() {
                return Err(error.into());
            }
            absent.push(AbsentSystem { system: system.name(), why: error.to_string() });
            continue;
        }
        for demonstration in system.demonstrations() {
            let wanted = args.demo.as_deref().is_none_or(|name| name == demonstration.name);
            if wanted && !is_stopped(progress) {
                rows.push(repeat(context, args, system, demonstration, times, progress)?);
            }
        }
    }
    if rows.is_empty() && absent.is_empty() {
        let name = args.demo.as_deref().map(|name| format!(" `{name}`")).unwrap_or_default();
        return Err(Failure::new(Kind::UnknownName, format!("there is no demonstration{name}")));
    }
    let is_shown = rows.iter().all(|row| row.runs == times && row.confirmed == times);
    let is_complete = !rows.is_empty() && !is_stopped(progress);
    let report = DemonstrationsReport { schema: SCHEMA, demonstrations: rows, absent };
    output::print(&if args.output.format.is_json() {
        output::json::text(&report)?
    } else {
        report.text()
    })?;
    Ok(if is_shown && is_complete { Exit::Holds } else { Exit::Inconclusive })
}

fn is_stopped(progress: &Progress) -> bool {
    progress.stop.load(std::sync::atomic::Ordering::Relaxed)
}

/// Records and checks one demonstration `times` times, each time with another seed. Returns its row of the
/// table.
fn repeat(
    context: &Context,
    args: &RecordArgs,
    system: &dyn System,
    demonstration: &'static Demonstration,
    times: u32,
    interrupted: &Arc<Progress>,
) -> Result<DemonstrationRow, Failure> {
    let mut row = DemonstrationRow::new(system, demonstration);
    for round in 1..=times {
        if is_stopped(interrupted) {
            break;
        }
        let name = Some(demonstration.name.to_owned());
        let of_round = args.of_round(system.name(), name, args.seed + u64::from(round));
        let plan = Plan { keeps_server_logs: false, ..plan::plan(system, &of_round)?.0 };

        let folder = tempfile::tempdir().map_err(|error| {
            Failure::new(Kind::File, format!("no temporary directory can be created: {error}"))
        })?;
        let progress = Arc::new(Progress::default());
        let directory = folder.path().join("recording");
        let prepared = recorder::prepare(system, &plan, &directory)?;
        let recorded = progress::with_bar_only(
            || interrupted.stop.load(Ordering::Relaxed),
            &progress,
            plan.duration,
            || prepared.record(&progress),
        )?;
        if recorded.is_interrupted {
            break;
        }
        let (outcome, _) = validate(&validation_plan(context, args, &directory)?)?.report();
        row.add(demonstration, &plan, &recorded, outcome.exit());
        row.print_progress(times);
    }
    Ok(row)
}
