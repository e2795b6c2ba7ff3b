//! The stages of a check beside the one that its report is about.

use checker::Verdict;
use simulation::Recoveries;
use simulation::stages::{End, Evidence, Stage};

use super::result_data::CheckRun;
use super::{limit_reached, unbounded_faults};
use crate::shared::output::formatting::counted;
use crate::shared::output::outcome::{Check, Outcome};

/// Adds a check for a stage, and what the stage has left out.
pub(crate) fn add_to(outcome: &mut Outcome, stage: &Stage, suite: &str, class: &str) {
    let (mut name, result) = (work(stage), result(stage));
    if let Some(searched) = stage.searched() {
        name += &format!(" ({})", super::bounds(&unbounded_faults::bounds(&*searched.instance)));
        let left_out = unbounded_faults::left_out(&*searched.instance).iter();
        outcome.not_checked.extend(left_out.map(|name| format!("`{name}` with unbounded faults")));
    }
    if let Evidence::Sampled(_, _, report) = &stage.evidence {
        outcome.not_checked.extend(open_recoveries(&report.recovery));
    }
    if matches!(stage.end, End::Cut(_) | End::Unfinished(_)) {
        outcome.not_checked.push(format!("{name}: {result}"));
    }
    let check = Check::new(suite, class, &name, stage.verdict().map(Into::into));
    outcome.checks.push(Check { summary: result, ..check });
}

/// Counts the healed runs in which no progress was seen, but which do not speak against a pass.
pub(crate) fn open_recoveries(counts: &Recoveries) -> impl Iterator<Item = String> {
    let undecided =
        (counts.undecided > 0 && counts.decided() > 0).then_some((&"undecided", &counts.undecided));
    let open = counts.known_limits.iter().chain(undecided);
    open.map(|(why, runs)| format!("recovery in {}: {why}", counted(*runs, "run")))
}

/// Says which other stage has kept a complete search from being a pass.
pub(super) fn objection(run: &CheckRun<'_>) -> Option<String> {
    let stage = run.others().find(|stage| stage.verdict() == Some(Verdict::Inconclusive))?;
    run.checked.report.complete.then(|| match &stage.end {
        End::Doubtful(doubt) => doubt.clone(),
        _ => format!("{} in {}", result(stage), work(stage)),
    })
}

pub(super) fn work(stage: &Stage) -> String {
    match &stage.evidence {
        Evidence::Skipped(work) => (*work).to_owned(),
        Evidence::Sampled(pinned, ..) => {
            match pinned.set.iter().find(|(name, _)| name == "servers") {
                Some((_, count)) => format!("random runs with {count} servers"),
                None => "simulation".to_owned(),
            }
        }
        Evidence::Searched(one) => match one.instance.unbounded_faults() {
            Some(_) => "the search with unbounded faults".to_owned(),
            None => "the search with bounded faults".to_owned(),
        },
    }
}

pub(super) fn size(stage: &Stage) -> String {
    match &stage.evidence {
        Evidence::Skipped(_) => String::new(),
        Evidence::Sampled(_, outcome, _) => counted(outcome.summary.runs, "run"),
        Evidence::Searched(one) => unbounded_faults::size(&*one.instance, &one.checked),
    }
}

pub(super) fn result(stage: &Stage) -> String {
    let violated = match &stage.evidence {
        Evidence::Skipped(_) => None,
        Evidence::Sampled(_, outcome, _) => outcome.finding.as_ref().and_then(|one| one.violated()),
        Evidence::Searched(one) => one.checked.report.counterexample().map(|(name, _)| name),
    };
    match &stage.end {
        End::Passed => format!("no violation in {}", size(stage)),
        End::Violated => {
            violated.map_or("violated".to_owned(), |name| format!("`{name}` is violated"))
        }
        End::Cut(cut) => limit_reached(*cut),
        End::Doubtful(reason) | End::Unfinished(reason) => reason.clone(),
    }
}
