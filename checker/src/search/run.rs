//! Runs an engine within its limits, and turns its findings into a report. Each path is executed again before it is
//! reported.

use std::time::Instant;

use stateright::Expectation;

use super::common::error::{SearchError, guarded};
use super::common::findings::Findings;
use super::common::finish_condition::Plan;
use super::common::options::{Limits, Options};
use super::common::path::Trail;
use super::common::report::{PropertyReport, Report};
use super::common::stateright_settings::StaterightSettings;
use super::common::subject::Subject;
use super::common::time_and_memory::with_limits;
use super::common::watch::Watch;
use super::common::{path, report};
use super::liveness::eventually;

type Explore<'a, A> = dyn FnMut(&Plan) -> Result<Findings<A>, SearchError> + 'a;

/// Calls `explore` with the plan for these options, and derives the verdicts from its findings.
pub(super) fn run<M: Subject>(
    model: &M,
    options: &Options,
    settings: Option<&StaterightSettings>,
    watch: &Watch,
    explore: &mut Explore<'_, M::Action>,
) -> Result<Report<M::State, M::Action>, SearchError> {
    let engine = options.engine;
    if options.exact && !engine.is_ours() {
        return Err(SearchError::NotExact { engine });
    }
    let properties = model.claims();
    let mut plan = Plan::of(options, properties.iter().map(|(_, kind)| kind.clone()).collect());
    if let Some(settings) = settings {
        plan = plan.ending(&settings.finish, settings.first_unjudged_depth, properties);
        watch.aim(settings.generated);
    }

    let began = Instant::now();
    let findings = match with_limits(&options.limits, watch, || explore(&plan)) {
        // Ends like stateright's checkers, for which such a model is no error.
        Err(error @ SearchError::NoInitialState) if settings.is_some() => {
            watch.remark(format!("{error}, so no property was evaluated"));
            Findings::of_no_states(properties.len())
        }
        findings => findings?,
    };
    let elapsed = began.elapsed();

    let collision_probability = findings.collision_probability(engine);
    let is_reduced = settings.is_some_and(StaterightSettings::uses_representative);
    let judge = eventually::Settings::after(&findings, is_reduced, (&plan, watch));
    let limits = Limits {
        time: options.limits.time.map(|time| time.saturating_sub(elapsed)),
        ..options.limits.clone()
    };
    let report_on = |(property, trail): (usize, Option<Trail<M::Action>>)| {
        let (name, expectation) = properties[property].clone();
        if expectation == Expectation::Eventually {
            return with_limits(&limits, watch, || {
                guarded(|| eventually::judge(model, property, &judge))
            })?;
        }
        let path =
            trail.map(|trail| guarded(|| path::confirm(model, property, &trail))?).transpose()?;
        let verdict = report::judge(&expectation, path.is_some(), findings.exhausted);
        Ok(PropertyReport { name, expectation, verdict, path })
    };
    let reports = findings.trails.into_iter().enumerate().map(report_on);
    let reports = reports.collect::<Result<Vec<_>, SearchError>>()?;
    let verdict = report::overall(reports.iter().map(|r| r.verdict), findings.exhausted);
    Ok(Report {
        engine,
        threads: if engine.is_sequential() { 1 } else { options.threads.max(1) },
        verdict,
        properties: reports,
        distinct: findings.distinct,
        explored: findings.explored,
        renamings: findings.renamings,
        generated: findings.generated,
        depth: findings.depth,
        complete: findings.exhausted,
        cut: if findings.exhausted { None } else { watch.stopped() },
        elapsed,
        exact: findings.exact,
        collision_probability,
        coverage: findings.coverage,
    })
}
