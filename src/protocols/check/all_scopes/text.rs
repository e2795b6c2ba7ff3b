//! The report on all scopes of a protocol as text: a line for each scope as soon as it is explored, and then
//! what they cover together.

use checker::Verdict;

use super::report::{AllScopesReport, ImpossibleScope};
use crate::protocols::check::report::ScopeReport;
use crate::protocols::check::text::{stages, unbounded_faults};
use crate::protocols::output::instance::{bounds_in_force, event_kind, warnings};
use crate::shared::output::formatting::{
    BAD, GOOD, OPEN, UNBROKEN, padded, paragraph, seconds, thousands, width,
};
use crate::shared::output::outcome::Outcome;
use crate::shared::runtime::error::Exit;

/// Returns the line about one scope. `names` is the length of the longest name of a scope, for alignment.
pub(super) fn line(run: &ScopeReport<'_>, names: usize) -> String {
    let report = &run.checked.report;
    let (style, verdict) = match run.judgement.verdict {
        Verdict::Holds => (GOOD, "holds"),
        Verdict::Violated if run.instance.is_wrong(run.checked) => (BAD, "violated"),
        Verdict::Violated => (GOOD, "violated, as expected"),
        Verdict::Inconclusive => (OPEN, "inconclusive"),
    };
    let added = run.added().and_then(|(stage, _)| stage.exhausted()).map(|added| &*added.instance);
    let mut unbounded = added
        .and_then(unbounded_faults::any_number)
        .map_or_else(String::new, |faults| format!("\n  {}  and with {faults}", padded("", names)));
    if let left_out @ 1.. = unbounded_faults::left_out(added.unwrap_or(run.instance)).len() {
        unbounded += &format!(", except {left_out} of the properties");
    }
    if run.added().is_some_and(|(stage, _)| stage.exhausted().is_none()) {
        unbounded += &format!("\n  {}  unfinished with unbounded faults", padded("", names));
    }
    let not_reached = match run.judgement.not_reached.len() {
        0 => String::new(),
        1 => ", 1 property not reached".to_owned(),
        several => format!(", {several} properties not reached"),
    };
    format!(
        "  {}  {style}{verdict}{style:#}{not_reached}, {} in {}{unbounded}\n",
        padded(run.instance.scope(), names),
        unbounded_faults::size(run.instance, run.checked),
        seconds(report.elapsed.as_secs_f64()),
    ) + &warnings("    ignored ", run.instance)
}

/// Returns the line about a scope that cannot be explored with the given bounds or bug. `names` is the length
/// of the longest name of a scope, for alignment.
pub(super) fn impossible(
    ImpossibleScope { scope, reason }: &ImpossibleScope,
    names: usize,
) -> String {
    let first = format!("  {}  {OPEN}not explored{OPEN:#}: ", padded(scope, names));
    paragraph(&first, reason, width())
}

/// Returns the report below the lines of the scopes: the verdict on all scopes, and what they cover.
pub(super) fn summary(report: &AllScopesReport<'_>, verdict: Exit) -> Outcome {
    let AllScopesReport { program, protocol, scopes: runs, never_fired, random, .. } = report;
    let sum = |count: fn(&ScopeReport<'_>) -> u64| thousands(runs.iter().map(count).sum());
    let states = match runs.iter().any(|run| run.instance.unbounded_faults().is_some()) {
        true => {
            format!("With unbounded faults, {} set-states", sum(|run| run.checked.report.explored))
        }
        false => format!("{} states", sum(|run| run.checked.report.distinct)),
    };
    let is_all_checked = runs.iter().all(|run| unbounded_faults::left_out(run.instance).is_empty());
    let every = if is_all_checked { "every" } else { "every checked" };
    let (scopes, complete) = (protocol.scopes().len(), complete(runs));
    let is_all_reached = runs.iter().all(|run| run.judgement.not_reached.is_empty());
    let text = match verdict {
        Exit::Holds if is_all_reached => format!("{every} property holds in all {scopes} scopes"),
        Exit::Holds => format!("{every} `always` property holds in all {scopes} scopes"),
        _ if complete == scopes => match random.filter(|_| never_fired.is_empty()) {
            Some(stage) => {
                format!("inconclusive, {} in the random runs", stages::result(stage))
            }
            None => "inconclusive, a part of the protocol does nothing".to_owned(),
        },
        _ => format!("inconclusive, {complete} of {scopes} scopes were explored"),
    };
    let mut summary = "\n".to_owned();
    for covered in never_fired {
        let sentence = format!("{} never did anything", event_kind(covered));
        summary += &format!("{OPEN}{}{OPEN:#}", paragraph("  no scope: ", &sentence, width()));
    }
    if !never_fired.is_empty() {
        let sentence = "Either a mistake prevents these events or their effects, or the protocol needs a scope \
                        that shows them.";
        summary += &format!("{}\n", paragraph("  ", sentence, width()));
    }
    summary += &paragraph("  covered  ", &covered(runs), width());
    summary += "\n";
    if !is_all_reached {
        let sentence = "In some scopes, `sometimes` properties were not reached. The changed bounds may be the \
                        reason, so this is no violation. `--scope` with the name of a scope shows them.";
        summary += &paragraph("  ", sentence, width());
    }
    let sentence = format!(
        "{states} were explored. Each listed value of a bound occurs in at least one scope, but \
         not every combination of these values was explored. `{program} list {} --scopes` shows the scopes.",
        protocol.name()
    );
    summary += &paragraph("  ", &sentence, width());
    let not_checked = vec!["bounds, and combinations of bounds, that no scope has".to_owned()];
    Outcome { not_checked, ..Outcome::new(format!("{}: {text}", protocol.name()), summary) }
}

/// Counts the scopes that have a verdict.
fn complete(runs: &[ScopeReport<'_>]) -> usize {
    runs.iter().filter(|run| run.judgement.verdict != Verdict::Inconclusive).count()
}

/// Lists for each bound its values in all scopes that have a verdict.
fn covered(runs: &[ScopeReport<'_>]) -> String {
    let explored: Vec<_> = runs
        .iter()
        .filter(|run| run.judgement.verdict != Verdict::Inconclusive)
        .map(|run| bounds_in_force(run.instance))
        .collect();
    let bounds = explored.first().into_iter().flatten().map(|(name, _)| {
        let mut values: Vec<_> = explored
            .iter()
            .flatten()
            .filter(|(one, _)| one == name)
            .map(|(_, value)| *value)
            .collect();
        values.sort_by_key(|value| value.number);
        values.dedup_by_key(|value| value.number);
        let values: Vec<String> = values.iter().map(ToString::to_string).collect();
        format!("{name}{UNBROKEN}{}", values.join("/"))
    });
    bounds.collect::<Vec<_>>().join(", ")
}
