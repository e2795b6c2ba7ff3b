//! `replay`: executes a saved counterexample, and reports whether it shows the violation that it claims.

mod json;
mod report;
mod text;

use std::sync::Arc;

use adapter::Rerun;
use checker::Watch;
use checker::system::Kind;
use explorer::Page;
use registry::{
    Instance, LassoView, ReplayError, Replayed, Request, SavedCounterexample, find,
    instance_with_property, missing_bound,
};
use serde::Serialize;

use self::report::ReplayReport;
use crate::harness::drive;
use crate::protocols::args::ReplayArgs;
use crate::protocols::design;
use crate::protocols::output::instance::{class, subject};
use crate::protocols::real_code::{self, RealCode};
use crate::shared::args::AdapterArgs;
use crate::shared::files::{self, ResultFile, Saved, file_kinds, html_report};
use crate::shared::output;
use crate::shared::output::formatting::shell_word;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{self, Exit, Failure};
use crate::shared::runtime::{interrupt, waiting};
use crate::shared::telling::{Overruled, Report, Teller};

pub(crate) fn run(context: &Context, args: &ReplayArgs) -> Result<Exit, Failure> {
    let watch = interrupt::watch()?;
    waiting::watching(&watch, || replay(context, args, &watch))
}

fn replay(context: &Context, args: &ReplayArgs, watch: &Arc<Watch>) -> Result<Exit, Failure> {
    let program = context.program();
    let advised = |failure| file_kinds::with_advice_on_recording(failure, &args.file, &program);
    let mut saved = match files::read_saved(&args.file).map_err(advised)? {
        Saved::Difference(saved) => return drive::replay(context, args, &saved, watch),
        Saved::Counterexample(saved) => saved,
    };
    let AdapterArgs { command, export, transcript, .. } = &args.adapter;
    let others = [
        (&args.save, ResultFile::Counterexample),
        (export, ResultFile::CodeTest),
        (transcript, ResultFile::Transcript),
    ];
    let mut teller = Teller::new(args.output.format, &args.reports, &others)?;
    design::adopt(context, &mut saved, ("replay", &args.file))?;
    if let Some(design) = &context.design {
        let instance = instance_with_property(
            design.listed(),
            &Request::of_saved(&saved),
            Some(&saved.property),
        );
        let instance = instance.map_err(|error| Failure::from(error).in_file(&args.file))?;
        let rerun = design.rerun(&*instance, &saved, watch)?;
        return tell_rerun((context, None), args, (&*instance, rerun), teller);
    }
    if real_code::is_named(context, &saved.protocol) {
        if command.is_empty() {
            return Err(real_code::lacks_command("replay", &args.file));
        }
        let adapter = (&args.adapter, &[][..], args.kit.folder.as_deref());
        let real = RealCode::connect(context, adapter, &Request::of_saved(&saved), watch.clone())?;
        let result = rerun(&real, args, &saved, teller);
        return real.finish(result);
    }
    if !command.is_empty() || export.is_some() || transcript.is_some() {
        let message = "is a counterexample of a model, for which no adapter is needed";
        return Err(Failure::new(error::Kind::Usage, message)
            .in_file(&args.file)
            .hint("a command, --export and --transcript are for files of `drive` and of `check -- COMMAND`"));
    }
    let (owned, steps) = (context.clone(), saved.clone());
    let done = waiting::until(|| waiting::given_up("the steps"), move || execute(&owned, &steps))?;
    let (instance, replayed, lasso) = done.map_err(|failure| failure.in_file(&args.file))?;

    let executed = instance.save(replayed.property.name, replayed.prefix_steps, &replayed.path);
    if let Some(step) = first_difference(&saved, &executed) {
        output::note(&format!(
            "{}: the state written after step {step} is not the one that this program computes; \
             the file was edited, or made by another version",
            args.file.display()
        ));
    }
    teller.wrote(files::save_counterexample(&args.save, Some((&*instance, &executed))));
    Ok(teller.tell(&ReplayReport {
        registry: context.registry,
        file: &args.file,
        instance: &*instance,
        replayed: &replayed,
        lasso: lasso.as_ref(),
        rerun: None,
        executed: &executed,
        advice: in_browser(context, args, ""),
    }))
}

impl Report for ReplayReport<'_> {
    fn outcome(&self) -> Outcome {
        let (instance, verdict) = (self.instance, self.verdict());
        let check = Check::new(
            &subject(instance),
            &class(instance),
            &self.executed.property,
            Some(verdict),
        );
        let mut outcome = Outcome::new(text::headline(self), text::details(self)).with(check);
        outcome
            .not_checked
            .extend((verdict == Exit::Holds).then(|| "all other schedules".to_owned()));
        outcome.details += &self.advice;
        outcome
    }

    fn json(&self, overruled: Overruled) -> impl Serialize {
        json::report(self, overruled)
    }

    fn page(&self) -> Result<Page, Failure> {
        html_report::counterexample(self.registry, Some(self.executed))
    }
}

/// Says how to look at the steps, unless they came from standard input.
fn in_browser(context: &Context, args: &ReplayArgs, adapter: &str) -> String {
    let has_page = args.reports.report.is_some();
    match &*shell_word(&args.file.to_string_lossy()) {
        "-" => String::new(),
        file => output::next_steps::in_browser(&context.program(), (file, adapter), has_page),
    }
}

/// Runs the steps on code that may have been repaired since. It is no failure if they show no violation any more.
fn rerun(
    real: &RealCode<'_>,
    args: &ReplayArgs,
    saved: &SavedCounterexample,
    teller: Teller<'_>,
) -> Result<Exit, Failure> {
    let upgraded = real.code.listed().upgraded(saved);
    let saved = upgraded.as_ref().unwrap_or(saved);
    let instance = real.code.listed().instance(&Request::of_saved(saved));
    let instance = instance.map_err(|error| Failure::from(error).in_file(&args.file))?;
    let rerun = real.code.rerun(&*instance, saved, &real.watch);
    let rerun = real
        .watch
        .stopped()
        .and(waiting::given_up("the adapter"))
        .map_or_else(|| Ok(rerun?), Err)?;
    tell_rerun((&real.context, Some(real)), args, (&*instance, rerun), teller)
}

fn tell_rerun(
    (context, real): (&Context, Option<&RealCode<'_>>),
    args: &ReplayArgs,
    (instance, rerun): (&dyn Instance, Rerun),
    mut teller: Teller<'_>,
) -> Result<Exit, Failure> {
    let Replayed { property, path, .. } = &rerun.replayed;
    if property.kind == Kind::Sometimes && !rerun.is_shown {
        let error = ReplayError::NotShown { property: property.name.to_owned(), sometimes: true };
        return Err(unconfirmed(instance, &error).in_file(&args.file));
    }
    let executed = instance.save(property.name, 0, path);
    let is_violated = rerun.is_shown && property.kind == Kind::Always;
    let found = (instance, &executed);
    teller.wrote(real.and_then(|real| real.export(is_violated.then_some(found))));
    teller.wrote(files::save_counterexample(&args.save, rerun.is_shown.then_some(found)));
    let mut advice = String::new();
    if rerun.is_shown && !args.output.format.is_json() {
        text::deviations(&rerun).iter().for_each(|text| output::note(text));
        let suffix = real.map_or_else(|| design::suffix(context), RealCode::suffix);
        advice = real
            .and_then(RealCode::advice_for_kit)
            .unwrap_or_else(|| in_browser(context, args, &suffix));
    }
    Ok(teller.tell(&ReplayReport {
        registry: context.registry,
        file: &args.file,
        instance,
        replayed: &rerun.replayed,
        lasso: None,
        rerun: Some(&rerun),
        executed: &executed,
        advice,
    }))
}

/// An instance, the executed path, and its loop if the path is about liveness.
type Executed = (Box<dyn Instance>, Replayed, Option<LassoView>);

fn execute(context: &Context, saved: &SavedCounterexample) -> Result<Executed, Failure> {
    let protocol = find(context.registry, &saved.protocol)?;
    if let Some(bound) = missing_bound(protocol, saved) {
        let message = format!("the `bounds` of the counterexample lack `{bound}`");
        return Err(Failure::new(error::Kind::File, message)
            .hint("expected every bound of the protocol, as `check --save` writes them"));
    }
    let instance =
        instance_with_property(protocol, &Request::of_saved(saved), Some(&saved.property))?;
    let refused = |error| unconfirmed(&*instance, &error);
    let is_goal = instance.goals().iter().any(|goal| goal.name == saved.property);
    let lasso = is_goal.then(|| instance.replay_loop(saved)).transpose().map_err(refused)?;
    let replayed = match &lasso {
        Some(lasso) => lasso.clone().into(),
        None => instance.replay(saved).map_err(refused)?,
    };
    Ok((instance, replayed, lasso))
}

fn unconfirmed(instance: &dyn Instance, error: &ReplayError) -> Failure {
    let failure = Failure::new(error::Kind::NotConfirmed, format!("not confirmed: {error}"));
    match error {
        ReplayError::UnknownProperty(name) => {
            let properties = instance.properties();
            let names = properties.iter().map(|property| property.name);
            match registry::nearest(name, names) {
                Some(nearest) => failure.hint(format!("did you mean `{nearest}`?")),
                None => failure,
            }
        }
        ReplayError::NotShown { property, .. }
            if instance.goals().iter().any(|goal| goal.name == property) =>
        {
            failure.hint(
                "the steps have to end with a whole pass through a loop that misses this goal",
            )
        }
        _ => failure,
    }
}

/// Returns the number of the first step after which the state in the file differs from the state that was
/// computed now. Steps without a state in the file are skipped.
fn first_difference(saved: &SavedCounterexample, executed: &SavedCounterexample) -> Option<usize> {
    let pairs = saved.steps.iter().zip(&executed.steps);
    let differs = |(found, expected): (&registry::SavedStep, &registry::SavedStep)| {
        !found.state.is_null() && found.state != expected.state
    };
    pairs.map(differs).position(|differs| differs).map(|index| index + 1)
}
