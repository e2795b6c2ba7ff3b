//! The checks and the verdict of all scopes together.

use super::report::AllScopesReport;
use super::text;
use crate::protocols::check::outcome::add_stage;
use crate::protocols::output::instance::event_kind;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::runtime::error::Exit;
use crate::shared::telling::Report;

/// The text is that on the first unexpected violation, in a scope or in the random runs, or else a summary.
pub(super) fn of(report: &AllScopesReport<'_>) -> Outcome {
    let mut all = checks_and_gaps(report);
    let simulation = report.simulation.as_ref();
    if let Some(simulation) = simulation.filter(|one| one.result.finding.is_some()) {
        return Outcome { checks: all.checks, ..simulation.outcome() };
    }
    let mut told = match report.wrong() {
        Some(run) => run.outcome(),
        None => text::summary(report, all.exit()),
    };
    told.not_checked.append(&mut all.not_checked);
    told.details.extend(simulation.map(|simulation| simulation.after_scopes()));
    Outcome { checks: all.checks, ..told }
}

/// Collects the checks of all scopes, and what they have left out. A violation that its scope expects is a pass.
fn checks_and_gaps(report: &AllScopesReport<'_>) -> Outcome {
    let AllScopesReport { protocol, scopes: runs, impossible, never_fired, random, .. } = report;
    let mut all = Outcome::default();
    for run in runs {
        let mut others = Outcome::default();
        run.others().for_each(|stage| add_stage(&mut others, stage, "", ""));
        let scope = run.instance.scope();
        all.not_checked
            .extend(others.not_checked.iter().map(|gap| format!("in the scope {scope}, {gap}")));
        for mut check in run.outcome().checks {
            let is_known = run.instance.known_violation() == Some(&check.name);
            if is_known && check.verdict == Some(Exit::Violated) {
                check.verdict = Some(Exit::Holds);
                check.summary += ", as expected";
            }
            all.checks.push(check);
        }
    }
    let wrong = report.wrong();
    let open = |name: &str, summary: &str| Check {
        summary: summary.to_owned(),
        ..Check::new("all scopes", "", name, wrong.is_none().then_some(Exit::Inconclusive))
    };
    for scope in protocol.scopes() {
        if runs.iter().all(|run| run.instance.scope() != scope.name) {
            let reason = impossible.iter().find(|one| one.scope == scope.name);
            all.checks.push(open(scope.name, reason.map_or("not explored", |one| &one.reason)));
        }
    }
    // Nothing is known about a rule that never acts, so the verdict cannot be "holds".
    let idle = never_fired.iter().map(|one| open(&event_kind(one), "never did anything"));
    all.checks.extend(idle);
    random.iter().for_each(|stage| add_stage(&mut all, stage, protocol.name(), protocol.name()));
    all
}
