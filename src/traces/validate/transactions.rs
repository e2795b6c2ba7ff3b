//! Judges a recording of transactions against the isolation levels, and tries other conventions after a violation.

use std::time::Duration;

use consistency::isolation::{
    self, Assumption, Isolation, Level, OBJECT, Options, Timing, Verdict,
};
use consistency::judge::as_transactions;
use history::{History, NilRead, StepKind};
use linearize::{Level as Consistency, Limits};

use super::plan::Plan;
use crate::shared::runtime::error::{Failure, Kind};
use crate::traces::output::Transactions;

/// Whether a recording is judged as transactions: because it has some, or because the user asks for it.
pub(super) fn are_wanted(plan: &Plan, history: &History) -> Result<bool, Failure> {
    let object = plan.object.as_deref().or(history.header.object.as_deref());
    let is_needed = history.has_transactions()
        || history.has_no_clock
        || plan.isolation.is_some()
        || !plan.assumptions.is_empty();
    // A program may have defined an object of its own with this name.
    let is_taken = plan.context.objects.iter().any(|own| own.name() == OBJECT);
    match &plan.object {
        Some(other) if is_needed && other != OBJECT => {
            let message = format!(
                "{} cannot be judged as a `{other}`",
                if history.has_no_clock {
                    "a recording without a clock"
                } else {
                    "transactions and isolation levels"
                }
            );
            Err(Failure::new(Kind::Usage, message).hint("leave --object out"))
        }
        _ => Ok(is_needed || object == Some(OBJECT) && !is_taken),
    }
}

/// Judges a recording. Single operations become transactions of one step.
pub(super) fn judge(plan: &Plan, history: History) -> Result<Transactions, Failure> {
    let level = level(plan, &history)?;
    let history =
        as_transactions(history).map_err(|error| Failure::new(Kind::File, error.to_string()))?;
    if history.has_no_clock && plan.assumptions.contains(&Assumption::LinearizableKeys) {
        let failure = Failure::new(
            Kind::Usage,
            "--assume linearizable-keys needs real time, but the recording has no clock",
        );
        return Err(failure.hint("assume sequential-keys instead"));
    }
    let options = Options {
        level,
        assumptions: plan.assumptions.clone(),
        any_initial: plan.args.any_initial,
        limits: Limits { time: plan.time_limit, memory: plan.memory_limit, ..Limits::default() },
        time_for_others: plan.explain_time,
    };
    let report = isolation::judge(&history, &options, &plan.attention.interrupt);
    Ok(Transactions { history, options, report, depends_on: Vec::new() })
}

/// Returns the isolation level that the user has asked for, or the one that corresponds to their consistency level.
fn level(plan: &Plan, history: &History) -> Result<Level, Failure> {
    match (plan.isolation, plan.level) {
        // Only sessions lead from a single read to a write.
        (Some(level @ Level { timing: Timing::Any, isolation: Isolation::Causal }), _)
            if !history.has_transactions() =>
        {
            Ok(Level { timing: Timing::Sessions, ..level })
        }
        (Some(level), _) => Ok(level),
        _ if plan.args.level.is_none() => Ok(Level::strongest_for(history)),
        (None, Consistency::Linearizable) => Ok(Level::STRICT_SERIALIZABLE),
        (None, Consistency::Sequential) => {
            Ok(Level { timing: Timing::Sessions, isolation: Isolation::Serializable })
        }
        (None, other) => {
            let message = format!(
                "{} is a level for single operations, and not for transactions",
                other.name()
            );
            Err(Failure::new(Kind::Usage, message)
                .hint("choose a level with sessions, such as strong-session-serializable"))
        }
    }
}

/// Finds the options with which registers would keep the level that they break. Tests of Jepsen that are not made for
/// Elle often have another initial value than nil, and may mean by nil that a read has no result.
pub(super) fn explain(plan: &Plan, judged: &mut Transactions) {
    if judged.result() != Verdict::Broken || judged.report.lists > 0 {
        return;
    }
    let Transactions { history, options, report, depends_on: found } = judged;
    let mut options = options.clone();
    (options.limits.time, options.time_for_others) =
        (Some(plan.explain_time(Duration::ZERO)), Some(Duration::ZERO));
    // A second verdict takes as long as the first one.
    if options.limits.time.is_some_and(|time| time < report.elapsed) {
        return;
    }
    let keeps = |history: &History, options: &Options| {
        isolation::judge(history, options, &plan.attention.interrupt).verdict(options.level)
            == Verdict::Kept
    };
    if plan.reading.nil_read.is_none()
        && history.header.schema.is_none()
        && has_repeated_writes(history)
    {
        let usual = std::mem::replace(&mut history.conventions.nil_read, NilRead::Wildcard);
        found.extend(keeps(history, &options).then_some("--nil-read wildcard"));
        history.conventions.nil_read = usual;
    }
    if history.is_initial_assumed && !std::mem::replace(&mut options.any_initial, true) {
        found.extend(keeps(history, &options).then_some("--any-initial"));
    }
}

/// Whether some value is written twice to one key, which Elle's workloads never do.
fn has_repeated_writes(history: &History) -> bool {
    let steps = history.operations.iter().flat_map(|one| history.steps(one).unwrap_or_default());
    let mut written = std::collections::HashSet::new();
    steps
        .filter(|step| step.kind == StepKind::Write)
        .any(|step| !written.insert((step.key, step.value())))
}
