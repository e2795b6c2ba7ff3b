//! `record --demonstrations`: records and checks every demonstration several times, and prints a table of the
//! results.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use recorder::{Demonstration, Plan, Progress, System};

use super::{plan, progress, validation_plan};
use crate::harness::args::RecordArgs;
use crate::harness::output::record::DemonstrationRow;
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
            absent.push((system.name(), error.to_string()));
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
    let text = if args.output.format.is_json() {
        crate::harness::output::record::demonstrations_json(&rows, &absent)?
    } else {
        crate::harness::output::record::demonstrations(&rows, &absent)
    };
    output::print(&text)?;
    let is_shown = rows.iter().all(|row| row.runs() == times && row.confirmed() == times);
    let is_complete = !rows.is_empty() && !is_stopped(progress);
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
    let mut row = DemonstrationRow {
        system: system.name(),
        version: String::new(),
        demonstration,
        has_transactions: false,

        verdicts: [0; 3],
        operations: 0,
        pending: 0,
        rates: [f64::INFINITY, 0.0],
    };
    for round in 1..=times {
        if is_stopped(interrupted) {
            break;
        }
        let name = Some(demonstration.name.to_owned());
        let of_round = args.of_round(system.name(), name, args.seed + u64::from(round));
        let plan = Plan { keeps_server_logs: false, ..plan::plan(system, &of_round)?.0 };
        row.has_transactions = plan.transactions.is_some();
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
        let place = match outcome.exit() {
            Exit::Holds => 0,
            Exit::Violated => 1,
            _ => 2,
        };
        row.verdicts[place] += 1;
        row.operations += recorded.counts.operations;
        row.pending += recorded.counts.pending;
        let rate = recorded.counts.operations as f64 / recorded.seconds.max(0.001);
        row.rates = [row.rates[0].min(rate), row.rates[1].max(rate)];
        row.version.clone_from(&recorded.cluster.version);
        crate::harness::output::record::print_round(&row, round, times);
    }
    Ok(row)
}
