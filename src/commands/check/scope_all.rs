//! `check PROTOCOL --scope all`: every scope of a protocol, one after the other.

use std::collections::VecDeque;
use std::time::Duration;

use checker::search::Cut;
use checker::{Limits, Options};
use models::registry::{
    self, CheckReport, Covered, Instance, Listed, Request, RequestError, SavedCounterexample,
};

use super::plan::Plan;
use super::random_runs::RandomRuns;
use super::{saved_path, unbounded_faults, without_purge};
use crate::commands::telling::Teller;
use crate::files::{self, html_report};
use crate::output::check::result_data::{Added, CheckRun, ImpossibleScope};
use crate::output::next_steps::simulate_command;
use crate::output::outcome::Outcome;
use crate::runtime::error::{Exit, Failure, Kind};
use crate::runtime::interrupt::{self, Watches};
use crate::runtime::memory;
use crate::{output, progress};

/// Time limit for each scope if several are explored and the user sets no limit.
pub(crate) const DEFAULT_TIME_LIMIT: Duration = Duration::from_secs(60);

/// A scope that was explored, with its result.
struct Explored {
    instance: Box<dyn Instance>,
    checked: CheckReport,
    remarks: Vec<String>,
    added: Option<Added>,
    saved: Option<SavedCounterexample>,
    total_seconds: f64,
    peak_memory: u64,
}

pub(super) fn run(plan: &Plan<'_>, protocol: &'static dyn Listed) -> Result<Exit, Failure> {
    let teller = plan.teller()?;
    let options = &plan.options;
    let time = options.limits.time.or(Some(DEFAULT_TIME_LIMIT));
    let limits = Limits { time, ..options.limits.clone() };
    let is_bounded = !plan.asked.request.has_unbounded_faults();
    let options =
        Options { limits, coverage: options.engine.is_ours() && is_bounded, ..options.clone() };
    let (instances, impossible) = instances(plan, protocol)?;
    let names = protocol.scopes().iter().map(|scope| scope.name.len()).max().unwrap_or(0);
    let watches = Watches::new()?;

    let mut explored: Vec<Explored> = Vec::new();
    let scopes = protocol.scopes().len();
    let is_for_people = !plan.format.is_json();
    // Each scope waits with the number of states of its first search, so that second searches come last, the smallest first.
    let mut waiting: VecDeque<_> = instances.into_iter().map(|instance| (0, instance)).collect();
    while let Some((_, instance)) = waiting.pop_front() {
        let watch = watches.next();
        let checked = progress::checking(&*instance, &options, &watch);
        if let Err(error) = &checked
            && let Some(other) =
                without_purge::instead(plan, (protocol, &*instance), (error, &watch))
        {
            let states = watch.progress().distinct;
            waiting.insert(waiting.partition_point(|(known, _)| *known <= states), (states, other));
            continue;
        }
        let checked = checked.map_err(|error| in_scope(instance.scope(), error.into()))?;
        let added =
            unbounded_faults::after((plan, &options), (protocol, &*instance, &checked), &watches);
        let (instance, checked, added) =
            match added.map_err(|error| in_scope(instance.scope(), error))? {
                Some(added) if added.is_violated() => (added.instance, added.checked, None),
                added => (instance, checked, added),
            };
        let saved = checked.report.counterexample();
        let saved = saved.map(|(name, path)| instance.save(name, checked.prefix_steps, path));
        let total_seconds = plan.context.began.elapsed().as_secs_f64();
        let peak_memory = memory::peak();
        let one = Explored {
            instance,
            checked,
            remarks: watch.remarks(),
            added,
            saved,
            total_seconds,
            peak_memory,
        };
        if is_for_people {
            output::print_report(
                &output::check::scope_all::line(&one.run(plan, &options, scopes), names),
                plan.format,
            )?;
        }
        let goes_on = !one.is_wrong() || plan.options.keep_going;
        let is_interrupted = one.checked.report.cut == Some(Cut::Interrupt);
        explored.push(one);
        if !goes_on || is_interrupted {
            break;
        }
    }
    if is_for_people {
        for (scope, reason) in &impossible {
            output::print_report(
                &output::check::scope_all::impossible(scope, reason, names),
                plan.format,
            )?;
        }
        output::print("\n")?;
    }
    let goes_on = !explored.iter().any(Explored::is_wrong)
        && is_bounded
        && !interrupt::is_requested()
        && options.limits.states.is_none()
        && options.limits.depth.is_none();
    let random = goes_on.then(|| RandomRuns::take((plan, &options), protocol, &watches.next()));
    let random = random.transpose()?.flatten();
    Ok(finish(plan, &options, (protocol, &explored, &impossible), random, teller))
}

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
                impossible.push((scope.name, error.to_string()));
            }
            Err(error) => return Err(error.into()),
        }
    }
    match impossible.first() {
        Some((scope, reason)) if possible.is_empty() => {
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
fn never_fired(explored: &[Explored], scopes: usize) -> Vec<Covered> {
    let is_as_defined = |one: &Explored| {
        one.instance.bug().is_none()
            && one.instance.unbounded_faults().is_none()
            && one.instance.changed_bounds().is_empty()
    };
    if explored.len() < scopes || !explored.iter().all(is_as_defined) {
        return Vec::new();
    }
    let covered = explored.iter().flat_map(|one| {
        let covered = one.instance.coverage_with_script(&one.checked).into_iter();
        // An event that has not fired in a part of a scope may fire in the rest.
        covered.filter(|covered| covered.fired > 0 || one.checked.report.complete)
    });
    registry::never_fired(covered)
}

/// Writes the result files, prints the summary of all scopes, and returns the exit code. Files and summary
/// show the first scope with an unexpected violation, if there is one.
fn finish(
    plan: &Plan<'_>,
    options: &Options,
    (protocol, explored, impossible): (&dyn Listed, &[Explored], &[ImpossibleScope]),
    random: Option<RandomRuns>,
    mut teller: Teller<'_>,
) -> Exit {
    let wrong = explored.iter().position(Explored::is_wrong);
    let found = match (wrong.map(|index| &explored[index]), &random) {
        (Some(one), _) => Some(&*one.instance).zip(one.saved.as_ref()),
        (None, Some(RandomRuns { outcome, saved, .. })) => {
            outcome.finding.as_ref().map(|one| &*one.instance).zip(saved.as_ref())
        }
        (None, None) => None,
    };
    let (saved, random) =
        (found.map(|(_, saved)| saved), random.as_ref().map(RandomRuns::simulated));
    let scopes = protocol.scopes().len();
    let is_stored = teller.wrote(files::save_counterexample(&plan.save, found));
    let mut runs: Vec<CheckRun<'_>> =
        explored.iter().map(|one| one.run(plan, options, scopes)).collect();
    if let Some(index) = wrong {
        runs[index].replay = Some(saved_path(plan, is_stored));
    }
    let (never_fired, program) = (never_fired(explored, scopes), plan.context.program());
    let mut outcome =
        output::check_outcome::of_scopes((&program, protocol), &runs, impossible, &never_fired);
    if let Some(random) = &random {
        let mut simulated = random.outcome();
        if let Some(finding) = &random.outcome.finding {
            let mut path = saved_path(plan, is_stored);
            let command = simulate_command(&program, Some(protocol.name()), &plan.asked.request);
            path.check = format!("{command} --run {}", finding.run);
            simulated.details += &random.advice(&path, plan.asked.has_page);
            outcome = Outcome { checks: [outcome.checks, simulated.checks].concat(), ..simulated };
        } else {
            // These runs are an extra, so it does not count if they have reached little.
            simulated.checks.retain(|check| check.verdict == Some(Exit::Holds));
            outcome.checks.extend(simulated.checks);
            outcome.details += &random.after_scopes();
        }
    }
    let (verdict, results) = (outcome.exit().name(), (&*runs, random.as_ref()));
    let json = output::json::scopes(protocol.name(), verdict, results, impossible, &never_fired);
    teller.tell(outcome, &json, || html_report::counterexample(plan.context.registry, saved))
}

impl Explored {
    /// Whether there is a violation that the protocol does not declare as known.
    fn is_wrong(&self) -> bool {
        self.instance.is_wrong(&self.checked)
    }

    /// Converts the result for one scope to the form that the output needs. `scopes` is the number of scopes
    /// of the protocol.
    fn run<'a>(&'a self, plan: &'a Plan<'_>, options: &'a Options, scopes: usize) -> CheckRun<'a> {
        CheckRun {
            real: None,
            instance: &*self.instance,
            scopes,
            asked: &plan.asked,
            options,
            checked: &self.checked,
            remarks: &self.remarks,
            added: self.added.as_ref(),
            within: None,
            liveness: None,
            judgement: self.instance.judge(&self.checked),
            total_seconds: self.total_seconds,
            peak_memory: self.peak_memory,
            shown: self.checked.report.counterexample(),
            saved: self.saved.as_ref(),
            replay: None,
            scale: None,
        }
    }
}
