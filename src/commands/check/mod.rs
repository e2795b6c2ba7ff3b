//! `check`: explores a protocol within one scope, or within all of its scopes.

pub(crate) mod example;
mod forecast;
mod liveness;
mod network_table;
mod plan;
#[cfg(feature = "processes")]
mod processes;
mod random_runs;
mod scale;
mod scope_all;
mod unbounded_faults;
mod without_purge;

pub(crate) use self::plan::ALL_SCOPES;
#[cfg(feature = "bench")]
pub(crate) use self::plan::parse_engine;
pub(crate) use self::scope_all::DEFAULT_TIME_LIMIT;

use std::ffi::OsString;
use std::sync::Arc;
use std::time::Instant;

use checker::search::Cut;
use checker::system::Kind as PropertyKind;
use checker::{Limits, Options, Verdict, Watch};
use models::registry::{
    CheckReport, Instance, Listed, Network, instance_with_property, shrink_paths, within_bounds,
};

use self::example::{find_example, path_to_example};
use self::plan::{Plan, Task};
use super::kit;
use super::real_code::RealCode;
use super::telling::Teller;
use crate::args::CheckArgs;
use crate::files::{ResultFile, html_report};
use crate::output::check::result_data::{Added, CheckRun, NetworkRun};
use crate::output::formatting::shell_word;
use crate::output::next_steps::SavedPath;
use crate::runtime::command_context::Context;
use crate::runtime::error::{Exit, Failure};
use crate::runtime::{interrupt, memory};
use crate::{files, output, progress};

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
        let limits = plan.options.limits.clone();
        let fit = || real.code.fit(&plan.asked.request, &mut plan.options, &real.watch);
        let unit = if plan.asked.request.has_unbounded_faults() { "set-states" } else { "states" };
        let request = match plan.asked.request.set.is_empty() {
            true => progress::during("sampling and searching", fit)?,
            false => progress::counting(unit, &real.watch, &limits, fit)?,
        };
        let code = real.code.listed();
        check_one(&plan, code, (&*code.instance(&request)?, None))
    });
    real.finish(result)
}

fn execute(plan: &Plan<'_>) -> Result<Exit, Failure> {
    let request = &plan.asked.request;
    match plan.task {
        Task::Scope(protocol) => {
            let instance =
                instance_with_property(protocol, request, plan.asked.example.as_deref())?;
            check_one(plan, protocol, (&*instance, None))
        }
        Task::AllScopes(protocol) => scope_all::run(plan, protocol),
        Task::Network(protocol, name) => {
            let (instance, network) =
                liveness::instance_and_network(protocol, (request, name), plan)?;
            check_one(plan, protocol, (&*instance, Some(network)))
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
    (instance, network): (&dyn Instance, Option<Network>),
) -> Result<Exit, Failure> {
    let example = plan
        .asked
        .example
        .as_deref()
        .map(|name| find_example(protocol, (instance, &plan.asked.request), name));
    let example = example.transpose()?;
    let mut options = plan.options.clone();
    // Goes on after a violation that is expected, or that is not the one which the user wants to see.
    let is_expected = instance.known_violation().is_some();
    options.keep_going |=
        example.is_some_and(|one| is_expected || one.kind == PropertyKind::Always);
    let teller = plan.teller()?;
    note_endless_walks(plan, &options);

    let began = Instant::now();
    let Searched { mut checked, scaled, watch, other, added } =
        search((plan, &options), (protocol, instance))?;
    let instance = other.as_deref().unwrap_or(instance);
    if plan.real.is_none() {
        shrink_paths(instance, &mut checked, options.limits.time);
    }
    let judgement = instance.judge(&checked);
    if scaled.as_ref().is_some_and(|scaled| !scaled.is_first) {
        return Ok(judgement.verdict.into());
    }
    let judged = match network.filter(|_| judgement.verdict == Verdict::Holds) {
        Some(network) => {
            liveness::judge(instance, vec![network], plan, (&options, &watch, began))?.pop()
        }
        None => None,
    };

    let lasso = judged
        .as_ref()
        .and_then(NetworkRun::lasso)
        .map(|lasso| (lasso.repeats.goal.name, &lasso.path));
    let violation = lasso.or(checked.report.counterexample());
    let example = example.filter(|_| options.keep_going || violation.is_none());
    let shown = example.and_then(|example| path_to_example(&checked, example)).or(violation);
    let within = shown.and_then(|(name, path)| within_bounds(protocol, instance, name, path));
    let shown =
        shown.map(|(name, path)| (name, within.as_ref().map_or(path, |within| &within.path)));
    let run = CheckRun {
        instance,
        real: plan.real.map(|real| real.code.facts(instance, &checked)),
        scopes: protocol.scopes().len(),
        asked: &plan.asked,
        options: &options,
        checked: &checked,
        judgement,
        liveness: judged.as_ref(),
        total_seconds: plan.context.began.elapsed().as_secs_f64(),
        peak_memory: memory::peak() + scaled.as_ref().map_or(0, |scaled| scaled.peak_of_others),
        scale: scaled.as_ref().map(|scaled| &scaled.facts),
        shown,
        saved: None,
        replay: None,
        remarks: &watch.remarks(),
        added: added.as_ref(),
        within: within.as_ref(),
    };
    Ok(publish(plan, run, teller))
}

/// Saves the shown path, and tells the outcome.
fn publish(plan: &Plan<'_>, run: CheckRun<'_>, mut teller: Teller<'_>) -> Exit {
    let (instance, prefix_steps) = run.shown_in();
    let saved = run.shown.map(|(name, path)| instance.save(name, prefix_steps, path));
    let found = saved.as_ref().map(|saved| (instance, saved));
    let is_stored = teller.wrote(files::save_counterexample(&plan.save, found));
    let run = CheckRun { saved: saved.as_ref(), replay: Some(saved_path(plan, is_stored)), ..run };
    let mut outcome = output::check_outcome::of_scope(&run);
    if let Some(real) = plan.real {
        let violation = found.filter(|(_, one)| run.judgement.violated.contains(&&*one.property));
        teller.wrote(real.export(violation));
        teller.wrote(real.keep_for_kit(violation, &mut outcome));
    }
    let page = || html_report::counterexample(plan.context.registry, run.saved);
    teller.tell(outcome, &output::json::check(&run), page)
}

/// The result of the search for violations of safety.
struct Searched {
    checked: CheckReport,
    scaled: Option<scale::Scaled>,
    watch: Arc<Watch>,
    /// The instance without purge, if that had to be searched instead, or that with unbounded faults, if only it is
    /// violated.
    other: Option<Box<dyn Instance>>,
    added: Option<Added>,
}

impl Searched {
    fn of(checked: CheckReport, watch: Arc<Watch>) -> Searched {
        Searched { checked, scaled: None, watch, other: None, added: None }
    }
}

fn search(
    (plan, options): (&Plan<'_>, &Options),
    (protocol, instance): (&'static dyn Listed, &dyn Instance),
) -> Result<Searched, Failure> {
    let check = |instance: &dyn Instance, options: &Options, watch: &Watch| {
        let search = || progress::checking(instance, options, watch);
        forecast::during(plan, (protocol, instance), watch, search)
    };
    if let Some(RealCode { watch, .. }) = plan.real {
        let checked = check(instance, options, watch)?;
        return Ok(Searched::of(checked, watch.clone()));
    }
    let (watches, began) = (interrupt::Watches::new()?, Instant::now());
    let watch = watches.next();
    if plan.asked.scale.given_option().is_some() {
        let (checked, scaled) = scale::check((plan, options), instance, &watch)?;
        return Ok(Searched { scaled, ..Searched::of(checked, watch) });
    }
    let other = match check(instance, options, &watch) {
        Ok(checked) => {
            let added =
                unbounded_faults::after((plan, options), (protocol, instance, &checked), &watches)?;
            return Ok(match added {
                Some(added) if added.is_violated() => {
                    Searched { other: Some(added.instance), ..Searched::of(added.checked, watch) }
                }
                added => Searched { added, ..Searched::of(checked, watch) },
            });
        }
        Err(error) if watch.stopped() == Some(Cut::Time) => return Err(error.into()),
        Err(error) => {
            without_purge::instead(plan, (protocol, instance), (&error, &watch)).ok_or(error)?
        }
    };
    let (watch, mut options) = (watches.next(), options.clone());
    options.limits.time = options.limits.time.map(|time| time.saturating_sub(began.elapsed()));
    let checked = check(&*other, &options, &watch)?;
    Ok(Searched { other: Some(other), ..Searched::of(checked, watch) })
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
    SavedPath { check: format!("{program} {arguments}"), program, file, adapter, is_for_kit }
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
