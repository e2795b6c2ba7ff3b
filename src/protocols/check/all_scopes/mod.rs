//! `check PROTOCOL --scope all`: every scope of a protocol, one after the other.

mod json;
mod outcome;
mod report;
mod text;

use std::collections::VecDeque;
use std::time::Duration;

use checker::{Limits, Options, Watch};
use explorer::Page;
use registry::{
    Covered, Instance, Listed, Request, RequestError, SavedCounterexample, UNBOUNDED_FAULTS,
};
use serde::Serialize;
use simulation::stages::{Evidence, Need, Stage, Stages};
use simulation::{Finding, Settings, Simulation};

use self::report::{AllScopesReport, ImpossibleScope};
use super::plan::Plan;
use super::report::ScopeReport;
use super::{saved_path, second_search, without_purge};
use crate::protocols::simulate::report::SimulateReport;
use crate::shared::files::{self, html_report};
use crate::shared::output::next_steps::{SavedPath, simulate_command};
use crate::shared::output::outcome::Outcome;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::{interrupt, memory};
use crate::shared::telling::{Overruled, Report, Teller};
use crate::shared::{output, progress};

/// Time limit for each scope if several are explored and the user sets no limit, so that one scope that
/// `--set` has made too large does not keep the others from being explored.
pub(crate) const DEFAULT_TIME_LIMIT: Duration = Duration::from_secs(60);

/// A scope that was explored, with its result.
struct Explored {
    stages: Vec<Stage>,
    saved: Option<SavedCounterexample>,
    total_seconds: f64,
    peak_memory: u64,
}

pub(super) fn run(plan: &Plan<'_>, protocol: &'static dyn Listed) -> Result<Exit, Failure> {
    let teller = plan.teller()?;
    let options = &plan.options;
    let time = options.limits.time.or(Some(DEFAULT_TIME_LIMIT));
    let limits = Limits { time, ..options.limits.clone() };
    let options = Options { limits, coverage: options.engine.is_ours(), ..options.clone() };
    let (instances, impossible) = instances(plan, protocol)?;
    let names = protocol.scopes().iter().map(|scope| scope.name.len()).max().unwrap_or(0);
    let watch = interrupt::watch()?;

    let mut explored: Vec<Explored> = Vec::new();
    let mut is_wrong = false;
    let is_for_people = !plan.format.is_json();
    // Each scope waits with the number of states of its first search, so that second searches come last, the smallest first.
    let mut waiting: VecDeque<_> = instances.into_iter().map(|instance| (0, instance)).collect();
    while let Some((_, instance)) = waiting.pop_front() {
        let (scope, request) = (instance.scope(), Request::of(&*instance));
        let mut stages = Stages::new(&options, &watch);
        let check = |instance: &dyn Instance, options: &Options| {
            progress::checking(instance, options, &watch)
        };
        if let Err(error) = stages.search(instance, Need::Required, check) {
            let other = without_purge::instead(plan, (protocol, request), (&error, &watch));
            let other = other.ok_or_else(|| in_scope(scope, error.into()))?;
            let states = watch.progress().distinct;
            waiting.insert(waiting.partition_point(|(known, _)| *known <= states), (states, other));
            continue;
        }
        second_search::add(plan, protocol, &mut stages, &watch)
            .map_err(|error| in_scope(scope, error.into()))?;
        let run = plan.run_of_model(&options, protocol, &stages.done);
        if is_for_people {
            output::print_report(&text::line(&run, names), plan.format)?;
        }
        let ScopeReport { instance, checked, total_seconds, peak_memory, .. } = run;
        is_wrong |= instance.is_wrong(checked);
        let saved = run.shown.map(|(name, path)| instance.save(name, checked.prefix_steps, path));
        explored.push(Explored { stages: stages.done, saved, total_seconds, peak_memory });
        if is_wrong && !options.keep_going || interrupt::is_requested() {
            break;
        }
    }
    if is_for_people {
        for scope in &impossible {
            output::print_report(&text::impossible(scope, names), plan.format)?;
        }
        output::print("\n")?;
    }
    let random = if is_wrong { None } else { random_runs((plan, &options), protocol, &watch)? };
    let runs = explored.iter().map(|one| ScopeReport {
        saved: one.saved.as_ref(),
        total_seconds: one.total_seconds,
        peak_memory: one.peak_memory,
        ..plan.run_of_model(&options, protocol, &one.stages)
    });
    Ok(finish(plan, (protocol, runs.collect(), &impossible), random, teller))
}

/// Takes random runs, which combine bounds that no scope has together. `None` if the protocol is unfit for that.
fn random_runs(
    (plan, options): (&Plan<'_>, &Options),
    protocol: &'static dyn Listed,
    watch: &Watch,
) -> Result<Option<Stage>, Failure> {
    let Some(runs) = Settings::after_scopes(protocol).and_then(|all| all.runs) else {
        return Ok(None);
    };
    let simulation =
        Simulation::new(protocol, &plan.asked.request.clone().without(UNBOUNDED_FAULTS))?;
    let mut stages = Stages::new(options, watch);
    progress::simulating(watch, || stages.sample(&simulation, runs))?;
    Ok(stages.done.pop())
}

/// An instance for each scope that can be explored.
type Instances = Vec<Box<dyn Instance>>;

/// Creates an instance of every scope, with the bounds and the bug that the user asked for. The second list
/// has the scopes for which this is impossible, each with the reason. For example, a scope can begin with a
/// script of events that cannot happen with this bug.
fn instances(
    plan: &Plan<'_>,
    protocol: &'static dyn Listed,
) -> Result<(Instances, Vec<ImpossibleScope>), Failure> {
    let (mut possible, mut impossible) = (Vec::new(), Vec::new());
    for scope in protocol.scopes() {
        let request = Request { scope: Some(scope.name.to_owned()), ..plan.asked.request.clone() };
        match protocol.instance(&request) {
            Ok(instance) => possible.push(instance),
            Err(error) if error.is_contradiction() => {
                return Err(in_scope(scope.name, error.into()));
            }
            Err(error @ RequestError::Impossible { .. }) => {
                impossible.push(ImpossibleScope { scope: scope.name, reason: error.to_string() });
            }
            Err(error) => return Err(error.into()),
        }
    }
    match impossible.first() {
        Some(ImpossibleScope { scope, reason }) if possible.is_empty() => {
            Err(in_scope(scope, Failure::new(Kind::Bounds, reason.clone())))
        }
        _ => Ok((possible, impossible)),
    }
}

/// Adds the name of the scope to the message of a failure that occurred in this scope.
fn in_scope(scope: &str, failure: Failure) -> Failure {
    Failure { message: format!("scope {scope}: {}", failure.message), ..failure }
}

/// Returns the kinds of events that had no effect in any scope. Empty if some of the `scopes` were not explored, and if
/// the user has changed bounds or switched on a bug, because both can make events impossible.
fn never_fired(explored: &[ScopeReport<'_>], scopes: usize) -> Vec<Covered> {
    let is_as_defined = |one: &ScopeReport<'_>| {
        one.instance.bug().is_none()
            && one.instance.unbounded_faults().is_none()
            && one.instance.changed_bounds().is_empty()
    };
    if explored.len() < scopes || !explored.iter().all(is_as_defined) {
        return Vec::new();
    }
    let covered = explored.iter().flat_map(|one| {
        let covered = one.instance.coverage_with_script(one.checked).into_iter();
        // An event that has not fired in a part of a scope may fire in the rest.
        covered.filter(|covered| covered.fired > 0 || one.checked.report.complete)
    });
    registry::never_fired(covered)
}

/// Writes the result files, prints the summary of all scopes, and returns the exit code. Files and summary
/// show the first scope with an unexpected violation, if there is one.
fn finish(
    plan: &Plan<'_>,
    (protocol, mut runs, impossible): (
        &'static dyn Listed,
        Vec<ScopeReport<'_>>,
        &[ImpossibleScope],
    ),
    random: Option<Stage>,
    mut teller: Teller<'_>,
) -> Exit {
    let sampled = random.as_ref().and_then(|stage| match &stage.evidence {
        Evidence::Sampled(_, outcome, report) => Some((outcome, report)),
        _ => None,
    });
    let finding = sampled.and_then(|(outcome, _)| outcome.finding.as_ref());
    let saved = finding.and_then(Finding::saved);
    let wrong = runs.iter_mut().find(|run| run.instance.is_wrong(run.checked));
    let found = match &wrong {
        Some(run) => Some(run.instance).zip(run.saved),
        None => finding.map(|one| &*one.instance).zip(saved.as_ref()),
    };
    let is_stored = teller.wrote(files::save_counterexample(&plan.save, found));
    wrong.into_iter().for_each(|run| run.replay = Some(saved_path(plan, is_stored)));
    let program = plan.context.program();
    let request = plan.asked.request.clone().without(UNBOUNDED_FAULTS);
    let command = simulate_command(&program, Some(protocol.name()), &request);
    let simulation = sampled.map(|(result, figures)| SimulateReport {
        registry: plan.context.registry,
        protocol,
        result,
        figures: (**figures).clone(),
        saved: saved.as_ref(),
        counterexample: found.map(|(instance, saved)| instance.explained(saved)),
        real: None,
        peak_memory_bytes: memory::peak(),
        replay: SavedPath {
            check: format!("{command} --run {}", finding.map_or(1, |finding| finding.run)),
            ..saved_path(plan, is_stored)
        },
        has_page: plan.asked.has_page,
        kit_advice: None,
    });
    teller.tell(&AllScopesReport {
        program,
        registry: plan.context.registry,
        protocol,
        never_fired: never_fired(&runs, protocol.scopes().len()),
        scopes: runs,
        impossible,
        random: random.as_ref(),
        simulation,
        saved: found.map(|(_, saved)| saved),
    })
}

impl Report for AllScopesReport<'_> {
    fn outcome(&self) -> Outcome {
        outcome::of(self)
    }

    fn json(&self, overruled: Overruled) -> impl Serialize {
        json::report(self, overruled.or(self.outcome().exit().name()))
    }

    fn page(&self) -> Result<Page, Failure> {
        html_report::counterexample(self.registry, self.saved)
    }
}
