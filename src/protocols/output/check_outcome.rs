//! The outcomes of `check`: on one scope, on all scopes, and on a table of networks. Each property is a check.

use checker::Verdict;
use checker::search::liveness::Outlook;
use checker::search::{PropertyReport, PropertyVerdict};
use registry::{Covered, EventView, Listed, StateView};
use simulation::stages::Stage;

use super::check::result_data::{CheckRun, ImpossibleScope, NetworkRun, NetworkTable};
use super::check::{self, real_code, scope_all, stages, unbounded_faults};
use super::counterexample::ShownPath;
use super::liveness;
use crate::shared::output::formatting::{counted, width};
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::runtime::error::Exit;

type Property = PropertyReport<StateView, EventView>;

pub(crate) fn of_scope(run: &CheckRun<'_>) -> Outcome {
    let mut outcome = match run.liveness {
        Some(judged) => liveness::text::report(run, judged),
        None => Outcome::new(check::headline(run), check::details(run)),
    };
    let (suite, class) = (check::subject(run.instance), check::class(run.instance));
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
    outcome.checks.extend(run.liveness.iter().flat_map(|judged| goals(judged, &suite, &class)));
    outcome.not_checked.extend(check::ignored(run.instance).into_iter().map(str::to_owned));
    let unjudged = run.scale.iter().flat_map(|scale| &scale.unjudged);
    outcome.not_checked.extend(
        unjudged.map(|name| format!("`{name}`, which is newer than the trusted checkpoint")),
    );
    if let Some(facts) = &run.real {
        outcome.not_checked.extend(real_code::not_checked(&facts.unchecked, &facts.not_explored));
    }
    run.others().for_each(|stage| stages::add_to(&mut outcome, stage, &suite, &class));
    if run.verdict() == Verdict::Holds {
        outcome.not_checked.push(format!("anything beyond the bounds {}", check::bounds_of(run)));
    }
    // A scope that was too small is no property of the search.
    let verdict = Some(run.verdict().into());
    match outcome.checks.iter().any(|check| check.verdict == verdict) {
        true => outcome,
        false => outcome.with(Check::new(&suite, &class, "progress and reach", verdict)),
    }
}

fn verdict_on(run: &CheckRun<'_>, property: &Property) -> (Option<Exit>, String) {
    let is_open = run.judgement.verdict == Verdict::Inconclusive;
    let (verdict, summary): (_, &str) = match property.verdict {
        _ if run.judgement.violated.contains(&property.name) => {
            (Some(Exit::Violated), &check::violation(run, property))
        }
        PropertyVerdict::Holds | PropertyVerdict::Reached => {
            (Some(Exit::Holds), property.verdict.name())
        }
        PropertyVerdict::Violated if run.instance.questions().contains(&property.name) => {
            (None, "a question, whose answer is no violation")
        }
        PropertyVerdict::Violated if check::lacks_reach(run) => {
            (Some(Exit::Inconclusive), "not reached, so the invariants say little")
        }
        PropertyVerdict::Violated => (None, "not reached: the changed bounds may be the reason"),
        PropertyVerdict::Inconclusive if is_open => {
            (Some(Exit::Inconclusive), &format!("inconclusive, {}", check::end_reason(run)))
        }
        PropertyVerdict::Inconclusive => {
            (None, "not decided: the search ended at a violation of another property")
        }
    };
    (verdict, summary.to_owned())
}

fn trace(run: &CheckRun<'_>, property: &Property) -> Option<String> {
    let described = run.instance.properties().into_iter().find(|one| one.name == property.name)?;
    let path = property.path.as_ref()?;
    let shown = ShownPath::new(run.instance, described, run.checked.prefix_steps, path);
    Some(shown.text(width()) + &shown.hint(width()))
}

/// `never_fired` has the kinds of events that had no effect in any scope. The report is that on the first scope with an
/// unexpected violation, or else a summary.
pub(crate) fn of_scopes(
    (program, protocol): (&str, &dyn Listed),
    (runs, random): (&[CheckRun<'_>], Option<&Stage>),
    impossible: &[ImpossibleScope],
    never_fired: &[Covered],
) -> Outcome {
    let mut all = Outcome::default();
    for run in runs {
        let mut others = Outcome::default();
        run.others().for_each(|stage| stages::add_to(&mut others, stage, "", ""));
        let scope = run.instance.scope();
        all.not_checked
            .extend(others.not_checked.iter().map(|gap| format!("in the scope {scope}, {gap}")));
        for mut check in of_scope(run).checks {
            let is_known = run.instance.known_violation() == Some(&check.name);
            if is_known && check.verdict == Some(Exit::Violated) {
                check.verdict = Some(Exit::Holds);
                check.summary += ", as expected";
            }
            all.checks.push(check);
        }
    }
    let wrong = runs.iter().find(|run| run.instance.is_wrong(run.checked));
    let open = |name: &str, summary: &str| Check {
        summary: summary.to_owned(),
        ..Check::new("all scopes", "", name, wrong.is_none().then_some(Exit::Inconclusive))
    };
    for scope in protocol.scopes() {
        if runs.iter().all(|run| run.instance.scope() != scope.name) {
            let reason = impossible.iter().find(|(name, _)| *name == scope.name);
            all.checks.push(open(scope.name, reason.map_or("not explored", |(_, why)| why)));
        }
    }
    // Nothing is known about a rule that never acts, so the verdict cannot be "holds".
    let idle = never_fired.iter().map(|one| open(&scope_all::event(one), "never did anything"));
    all.checks.extend(idle);
    random
        .into_iter()
        .for_each(|stage| stages::add_to(&mut all, stage, protocol.name(), protocol.name()));
    let mut report = match wrong {
        Some(run) => of_scope(run),
        None => scope_all::summary((program, protocol), all.exit(), (runs, random), never_fired),
    };
    report.not_checked.append(&mut all.not_checked);
    Outcome { checks: all.checks, ..report }
}

pub(crate) fn of_networks(table: &NetworkTable<'_>, details: String) -> Outcome {
    let mut outcome = Outcome { details, ..Outcome::default() };
    for row in &table.rows {
        for cell in row.cells.iter().flatten() {
            let class = format!("{}.{}", cell.protocol, cell.scope);
            match &cell.run {
                Some(judged) => outcome.checks.extend(goals(judged, &row.title, &class)),
                None => outcome.checks.push(Check {
                    summary: liveness::table::word(cell),
                    ..Check::new(&row.title, "", &class, Some(cell.safety.into()))
                }),
            }
        }
    }
    let worst = outcome.exit();
    let count = table.cells().filter(|cell| worst == cell.verdict().into()).count();
    let all = counted(table.cells().count() as u64, "case");
    Outcome { headline: format!("liveness: {} in {count} of {all}", worst.name()), ..outcome }
}

fn goals(judged: &NetworkRun, suite: &str, class: &str) -> Vec<Check> {
    let checks = judged.goals.iter().map(|goal| {
        let name = liveness::text::check_name(judged, goal);
        Check {
            summary: match goal.outlook {
                Outlook::Undecided(_) => liveness::text::headline(goal),
                _ => goal.summary(),
            },
            evidence: goal.lasso.iter().map(|lasso| liveness::text::show(lasso, width())).collect(),
            ..Check::new(suite, class, &name, Some(judged.verdict_on(goal).into()))
        }
    });
    checks.collect()
}
