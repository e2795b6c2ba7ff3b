//! `check`: explores a protocol within one scope, or within all of its scopes.
//!
//! `plan` reads the options. The check of one scope is in this file, and its result in `report`, from which `outcome`,
//! `text` and `json` make the output. `all_scopes` and `network_table` check several scopes, and have the same parts.

mod all_scopes;
pub(crate) mod example;
mod forecast;
mod json;
mod liveness;
mod network_table;
mod outcome;
mod plan;
#[cfg(feature = "processes")]
mod processes;
mod report;
mod scale;
mod second_search;
mod text;
mod without_purge;

pub(crate) use self::all_scopes::DEFAULT_TIME_LIMIT;
pub(crate) use self::plan::ALL_SCOPES;

use std::ffi::OsString;
use std::sync::Arc;
use std::time::Instant;

use checker::search::Cut;
use checker::system::Kind as PropertyKind;
use checker::{Limits, Options, Verdict, Watch};
use explorer::Page;
use registry::{
    Instance, Listed, Network, PropertyInfo, Request, UNBOUNDED_FAULTS, instance_with_property,
    shrink_paths, within_bounds,
};
use serde::Serialize;
use simulation::stages::{Need, Stage, Stages};

use self::example::{find_example, path_to_example};
use self::plan::{Plan, Task};
use self::report::{NetworkRun, ScopeReport};
use super::real_code::RealCode;
use crate::protocols::args::CheckArgs;
use crate::shared::files::{self, ResultFile, html_report};
use crate::shared::output::formatting::shell_word;
use crate::shared::output::next_steps::SavedPath;
use crate::shared::output::outcome::Outcome;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::runtime::{interrupt, memory};
use crate::shared::telling::{Overruled, Report, Teller};
use crate::shared::{kit, output, progress};

pub(crate) fn run(context: &Context, args: &CheckArgs) -> Result<Exit, Failure> {
    if !plan::is_real_code(context, args)? {
        return execute(&Plan::new(context, args, None)?);
    }
    files::check_all_writable(&[
        (&args.save, ResultFile::Counterexample),
        (&args.reports.report, ResultFile::Page),
        (&args.reports.junit, ResultFile::Junit),
        (&args.adapter.export, ResultFile::CodeTest),
        (&args.adapter.transcript, ResultFile::Transcript),
    ])?;
    let folder = args.kit.folder.as_deref();
    folder.map_or(Ok(()), kit::clear)?;
    let adapter = (&args.adapter, &*args.skip.invariants, folder);
    let real = RealCode::connect(context, adapter, &args.instance.request(), interrupt::watch()?)?;
    let result = Plan::new(&real.context, args, Some(&real)).and_then(|mut plan| {
        plan.options.limits.time = real.time_left(plan.options.limits.time);
        check_code(&plan, &real)
    });
    real.finish(result)
}

fn check_code(plan: &Plan<'_>, real: &RealCode<'_>) -> Result<Exit, Failure> {
    let (request, options, teller) = (&plan.asked.request, &plan.options, plan.teller()?);
    note_endless_walks(plan, options);
    let check = || real.code.check(request, options, &real.watch);
    let unit = if request.has_unbounded_faults() { "set-states" } else { "states" };
    let checked = match request.set.iter().all(|(name, _)| name == UNBOUNDED_FAULTS) {
        true => progress::during("sampling and searching", check)?,
        false => progress::counting(unit, &real.watch, &options.limits, check)?,
    };
    let (code, instance) = (real.code.listed(), &*checked.instance);
    let run =
        plan.run(options, code, (&checked.stages, checked.subject), (instance, &checked.report));
    let run = ScopeReport { real: Some(checked.facts), judgement: checked.judgement, ..run };
    Ok(publish(plan, code, run, example(plan, code, instance)?, teller))
}

fn execute(plan: &Plan<'_>) -> Result<Exit, Failure> {
    let request = &plan.asked.request;
    match plan.task {
        Task::Scope(protocol) => {
            let instance =
                instance_with_property(protocol, request, plan.asked.example.as_deref())?;
            check_one(plan, protocol, (instance, None))
        }
        Task::AllScopes(protocol) => all_scopes::run(plan, protocol),
        Task::Network(protocol, name) => {
            let (instance, network) =
                liveness::instance_and_network(protocol, (request, name), plan)?;
            check_one(plan, protocol, (instance, Some(network)))
        }
        Task::Table(ref protocols, ref networks) => {
            network_table::run(plan, protocols, networks.clone())
        }
    }
}

/// Checks one instance. If it is safe and there is a network, also judges its liveness.
fn check_one(
    plan: &Plan<'_>,
    protocol: &'static dyn Listed,
    (instance, network): (Box<dyn Instance>, Option<Network>),
) -> Result<Exit, Failure> {
    let example = example(plan, protocol, &*instance)?;
    let mut options = plan.options.clone();
    // Goes on after a violation that is expected, or that is not the one which the user wants to see.
    let is_expected = instance.known_violation().is_some();
    options.keep_going |=
        example.is_some_and(|one| is_expected || one.kind == PropertyKind::Always);
    let teller = plan.teller()?;
    note_endless_walks(plan, &options);

    let (began, watch) = (Instant::now(), interrupt::watch()?);
    let (stages, scaled) = search((plan, &options), (protocol, instance), &watch)?;
    let mut run = plan.run_of_model(&options, protocol, &stages);
    if scaled.as_ref().is_some_and(|scaled| !scaled.is_first) {
        return Ok(run.judgement.verdict.into());
    }
    let judged = match network.filter(|_| run.judgement.verdict == Verdict::Holds) {
        Some(network) => {
            liveness::judge(run.instance, vec![network], plan, (&options, &watch, began))?.pop()
        }
        None => None,
    };
    run.liveness = judged.as_ref();
    run.scale = scaled.as_ref().map(|scaled| &scaled.facts);
    run.total_seconds = plan.context.began.elapsed().as_secs_f64();
    run.peak_memory = memory::peak() + scaled.as_ref().map_or(0, |scaled| scaled.peak_of_others);
    Ok(publish(plan, protocol, run, example, teller))
}

fn example(
    plan: &Plan<'_>,
    protocol: &'static dyn Listed,
    instance: &dyn Instance,
) -> Result<Option<PropertyInfo>, Failure> {
    let find = |name| find_example(protocol, (instance, &plan.asked.request), name);
    plan.asked.example.as_deref().map(find).transpose()
}

/// Chooses the path to show, saves it, and tells the outcome.
fn publish(
    plan: &Plan<'_>,
    protocol: &'static dyn Listed,
    run: ScopeReport<'_>,
    example: Option<PropertyInfo>,
    mut teller: Teller<'_>,
) -> Exit {
    let lasso = run.liveness.and_then(NetworkRun::lasso);
    let violation = lasso.map(|lasso| (lasso.repeats.goal.name, &lasso.path)).or(run.shown);
    let example = example.filter(|_| run.options.keep_going || violation.is_none());
    let shown = example.and_then(|example| path_to_example(run.checked, example)).or(violation);
    let within = shown.and_then(|(name, path)| within_bounds(protocol, run.instance, name, path));
    let shown =
        shown.map(|(name, path)| (name, within.as_ref().map_or(path, |within| &within.path)));
    let run = ScopeReport { shown, within: within.as_ref(), ..run };
    let (instance, prefix_steps) = run.shown_in();
    let saved = run.shown.map(|(name, path)| instance.save(name, prefix_steps, path));
    let found = saved.as_ref().map(|saved| (instance, saved));
    let is_stored = teller.wrote(files::save_counterexample(&plan.save, found));
    let mut run =
        ScopeReport { saved: saved.as_ref(), replay: Some(saved_path(plan, is_stored)), ..run };
    if let Some(real) = plan.real {
        let violation = found.filter(|(_, one)| run.judgement.violated.contains(&&*one.property));
        teller.wrote(real.export(violation));
        run.kit_advice = real.keep_for_kit(violation, &run, &mut teller);
    }
    teller.tell(&run)
}

impl Report for ScopeReport<'_> {
    fn outcome(&self) -> Outcome {
        let mut outcome = outcome::of(self);
        outcome.details.extend(self.kit_advice.as_deref());
        outcome
    }

    fn json(&self, overruled: Overruled) -> impl Serialize {
        json::report(self, overruled)
    }

    fn page(&self) -> Result<Page, Failure> {
        html_report::counterexample(self.registry, self.saved)
    }
}

/// Runs the stages that look for violations of safety in one scope of a model.
fn search(
    (plan, options): (&Plan<'_>, &Options),
    (protocol, instance): (&'static dyn Listed, Box<dyn Instance>),
    watch: &Arc<Watch>,
) -> Result<(Vec<Stage>, Option<scale::Scaled>), Failure> {
    let (mut stages, mut scaled) = (Stages::new(options, watch), None);
    let check = |instance: &dyn Instance, options: &Options| {
        let search = || progress::checking(instance, options, watch);
        let mut checked = forecast::during(plan, (protocol, instance), watch, search)?;
        shrink_paths(instance, &mut checked, options.limits.time);
        Ok(checked)
    };
    let request = Request::of(&*instance);
    if plan.asked.scale.given_option().is_some() {
        stages.search(instance, Need::Required, |instance, options| {
            let (checked, facts) = scale::check((plan, options), instance, watch)?;
            scaled = facts;
            Ok::<_, Failure>(checked)
        })?;
    } else if let Err(error) = stages.search(instance, Need::Required, check) {
        let has_time = watch.stopped() != Some(Cut::Time);
        let other =
            has_time.then(|| without_purge::instead(plan, (protocol, request), (&error, watch)));
        stages.search(other.flatten().ok_or(error)?, Need::Required, check)?;
    }
    if scaled.as_ref().is_none_or(|scaled| scaled.is_first) {
        second_search::add(plan, protocol, &mut stages, watch)?;
    }
    Ok((stages.done, scaled))
}

/// Tells the user if a random walk may never end because the user set no limit. The default memory limit is ignored
/// here, because random walks hardly ever reach it.
fn note_endless_walks(plan: &Plan<'_>, options: &Options) {
    let asked = Limits { memory: plan.asked.memory_limit, ..options.limits.clone() };
    if options.engine.is_random() && asked == Limits::default() {
        output::note(
            "random walks end only at a violation or a limit, and no limit is set: Ctrl-C stops them",
        );
    }
}

/// Says where the path of this check is saved. `stored` says whether the file of `--save` could be written.
fn saved_path(plan: &Plan<'_>, stored: bool) -> SavedPath {
    let program = plan.context.program();
    let own =
        plan.context.command.iter().skip(1).take_while(|word| plan.real.is_none() || *word != "--");
    let arguments = without_output_options(own).join(" ");
    let adapter = plan.real.map(RealCode::suffix).unwrap_or_default();
    let file = plan.save.as_ref().filter(|_| stored);
    let file = file.map(|path| shell_word(&path.to_string_lossy()));
    let is_for_kit = plan.real.is_some_and(|real| real.kit.is_some());
    let design = super::design::suffix(plan.context);
    SavedPath {
        check: format!("{program} {arguments}"),
        program,
        file,
        adapter,
        design,
        is_for_kit,
    }
}

/// Options that only affect where and how the result is written. Each of them has a value.
const OUTPUT_OPTIONS: [&str; 6] =
    ["--format", "--save", "--report", "--junit", "--export", "--transcript"];

/// Removes the [`OUTPUT_OPTIONS`] and their values from the arguments, and quotes the others for a shell.
fn without_output_options<'a>(args: impl Iterator<Item = &'a OsString>) -> Vec<String> {
    let mut words = Vec::new();
    let mut skip = false;
    for arg in args {
        let arg = arg.to_string_lossy();
        if std::mem::take(&mut skip) {
            continue;
        }
        match &*arg {
            word if OUTPUT_OPTIONS.contains(&word) => skip = true,
            word if word
                .split_once('=')
                .is_some_and(|(option, _)| OUTPUT_OPTIONS.contains(&option)) => {}
            word => words.push(shell_word(word)),
        }
    }
    words
}
