//! The checks of the report on one scope. Each property, each goal and each further stage is a check.

use checker::Verdict;
use checker::search::PropertyVerdict;
use checker::search::liveness::Outlook;
use simulation::stages::{End, Evidence, Stage};

use super::report::{NetworkRun, Property, ScopeReport};
use super::text::{self, liveness, stages, unbounded_faults};
use crate::protocols::output::counterexample::{ShownPath, lasso_text};
use crate::protocols::output::instance::{bounds, bounds_in_force, class, ignored, subject};
use crate::protocols::output::real_code;
use crate::protocols::simulate::text::open_recoveries;
use crate::shared::output::formatting::width;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::runtime::error::Exit;

pub(super) fn of(run: &ScopeReport<'_>) -> Outcome {
    let mut outcome = match run.liveness {
        Some(judged) => liveness::report(run, judged),
        None => Outcome::new(text::headline(run), text::details(run)),
    };
    let (suite, class) = (subject(run.instance), class(run.instance));
    let mut took = run.checked.report.elapsed;
    for property in &run.checked.report.properties {
        let (verdict, summary) = verdict_on(run, property);
        let is_violated = verdict == Some(Exit::Violated);
        outcome.checks.push(Check {
            summary,
            names_subject: is_violated,
            evidence: is_violated.then(|| trace(run, property)).flatten().unwrap_or_default(),
            took: std::mem::take(&mut took),
            ..Check::new(&suite, &class, property.name, verdict)
        });
    }
    for name in unbounded_faults::left_out(run.instance) {
        let summary = "not checked with unbounded faults, because it reads the network".to_owned();
        outcome.checks.push(Check { summary, ..Check::new(&suite, &class, name, None) });
        outcome.not_checked.push(format!("`{name}`, which needs bounded faults"));
    }
    outcome
        .checks
        .extend(run.liveness.iter().flat_map(|judged| checks_of_goals(judged, &suite, &class)));
    outcome.not_checked.extend(ignored(run.instance).into_iter().map(str::to_owned));
    let unjudged = run.scale.iter().flat_map(|scale| &scale.unjudged);
    outcome.not_checked.extend(
        unjudged.map(|name| format!("`{name}`, which is newer than the trusted checkpoint")),
    );
    if let Some(facts) = &run.real {
        outcome.not_checked.extend(real_code::not_checked(&facts.unchecked, &facts.not_explored));
    }
    run.others().for_each(|stage| add_stage(&mut outcome, stage, &suite, &class));
    if run.verdict() == Verdict::Holds {
        outcome.not_checked.push(format!("anything beyond the bounds {}", text::bounds_of(run)));
    }
    // A scope that was too small is no property of the search.
    let verdict = Some(run.verdict().into());
    match outcome.checks.iter().any(|check| check.verdict == verdict) {
        true => outcome,
        false => outcome.with(Check::new(&suite, &class, "progress and reach", verdict)),
    }
}

fn verdict_on(run: &ScopeReport<'_>, property: &Property) -> (Option<Exit>, String) {
    let is_open = run.judgement.verdict == Verdict::Inconclusive;
    let (verdict, summary): (_, &str) = match property.verdict {
        _ if run.judgement.violated.contains(&property.name) => {
            (Some(Exit::Violated), &text::violation(run, property))
        }
        PropertyVerdict::Holds | PropertyVerdict::Reached => {
            (Some(Exit::Holds), property.verdict.name())
        }
        PropertyVerdict::Violated if run.instance.questions().contains(&property.name) => {
            (None, "a question, whose answer is no violation")
        }
        PropertyVerdict::Violated if text::lacks_reach(run) => {
            (Some(Exit::Inconclusive), "not reached, so the invariants say little")
        }
        PropertyVerdict::Violated => (None, "not reached: the changed bounds may be the reason"),
        PropertyVerdict::Inconclusive if is_open => {
            (Some(Exit::Inconclusive), &format!("inconclusive, {}", text::end_reason(run)))
        }
        PropertyVerdict::Inconclusive => {
            (None, "not decided: the search ended at a violation of another property")
        }
    };
    (verdict, summary.to_owned())
}

fn trace(run: &ScopeReport<'_>, property: &Property) -> Option<String> {
    let described = run.instance.properties().into_iter().find(|one| one.name == property.name)?;
    let path = property.path.as_ref()?;
    let shown = ShownPath::new(run.instance, described, run.checked.prefix_steps, path);
    Some(shown.text(width()) + &shown.hint(width()))
}

/// Returns a check for each goal of liveness in one network.
pub(super) fn checks_of_goals(judged: &NetworkRun, suite: &str, class: &str) -> Vec<Check> {
    let checks = judged.goals.iter().map(|goal| {
        let name = liveness::check_name(judged, goal);
        let verdict = Exit::from(judged.verdict_on(goal));
        let is_asked = goal.starts > 0 || verdict != Exit::Holds;
        Check {
            summary: match goal.outlook {
                Outlook::Undecided(_) => liveness::headline(goal),
                _ => goal.summary(),
            },
            evidence: goal.lasso.iter().map(|lasso| lasso_text(lasso, width())).collect(),
            ..Check::new(suite, class, &name, is_asked.then_some(verdict))
        }
    });
    checks.collect()
}

/// Adds a check for a stage, and what the stage has left out.
pub(super) fn add_stage(outcome: &mut Outcome, stage: &Stage, suite: &str, class: &str) {
    let (mut name, result) = (stages::work(stage), stages::result(stage));
    if let Some(searched) = stage.searched() {
        name += &format!(" ({})", bounds(&bounds_in_force(&*searched.instance)));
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
