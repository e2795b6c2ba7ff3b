//! `replay`: executes a saved counterexample, and reports whether it shows the violation that it claims.

use checker::system::Kind;
use models::registry::{
    Instance, LassoView, ReplayError, Replayed, Request, SavedCounterexample, find,
    instance_with_property, missing_bound,
};

use super::drive;
use crate::args::{AdapterArgs, ReplayArgs};
use crate::files::{ResultFile, Saved};
use crate::files::{file_kinds, html_report};
use crate::output::formatting::shell_word;
use crate::runtime::command_context::Context;
use crate::runtime::error;
use crate::runtime::error::{Exit, Failure};
use crate::{files, output};

pub(crate) fn run(context: &Context, args: &ReplayArgs) -> Result<Exit, Failure> {
    if let Some(path) = &args.report {
        files::check_writable(path, ResultFile::Page)?;
    }
    let program = context.program();
    let advised = |failure| file_kinds::with_advice_on_recording(failure, &args.file, &program);
    let saved = match files::read_saved(&args.file).map_err(advised)? {
        Saved::Difference(saved) => return drive::replay(context, args, &saved),
        Saved::Counterexample(saved) => saved,
    };
    let AdapterArgs { command, export, transcript, .. } = &args.adapter;
    if !command.is_empty() || export.is_some() || transcript.is_some() {
        let message = "is a counterexample of a model, for which no adapter is needed";
        return Err(Failure::new(error::Kind::Usage, message)
            .in_file(&args.file)
            .hint("a command, --export and --transcript are for files that `drive --save` wrote"));
    }
    let (instance, replayed, lasso) =
        execute(context, &saved).map_err(|failure| failure.in_file(&args.file))?;
    let repeats = lasso.as_ref().map(|lasso| &lasso.repeats);

    let executed = instance.save(replayed.property.name, replayed.prefix_steps, &replayed.path);
    if let Some(step) = first_difference(&saved, &executed) {
        output::note(&format!(
            "{}: the state written after step {step} is not the one that this program computes; \
             the file was edited, or made by another version",
            args.file.display()
        ));
    }
    if let Some(path) = &args.report {
        html_report::write_counterexample(path, context.registry, &executed)?;
    }
    let file = shell_word(&args.file.to_string_lossy());
    let next = output::next_steps::in_browser(&program, &file, args.report.is_some());
    let text = match &lasso {
        _ if args.output.format.is_json() => {
            output::json::replay(&args.file, &*instance, (&replayed, repeats), &executed)?
        }
        Some(lasso) => output::liveness::text::replay_report(&*instance, lasso) + &next,
        None => output::check::replay_report(&*instance, &replayed) + &next,
    };
    output::print_report(&text, args.output.format)?;
    // An example that was confirmed is no violation: a `sometimes` property should be reached. Nor is a loop
    // with a way out.
    Ok(match replayed.property.kind {
        _ if repeats.is_some_and(|repeats| repeats.has_way_out == Some(true)) => Exit::Holds,
        Kind::Always => Exit::Violated,
        Kind::Sometimes => Exit::Holds,
    })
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
    let set = saved.bounds.iter().map(|(name, value)| (name.clone(), value.to_string()));
    let request =
        Request { scope: Some(saved.scope.clone()), set: set.collect(), bug: saved.bug.clone() };
    let instance = instance_with_property(protocol, &request, Some(&saved.property))?;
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
            match models::registry::nearest(name, names) {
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
    let differs =
        |(found, expected): (&models::registry::SavedStep, &models::registry::SavedStep)| {
            !found.state.is_null() && found.state != expected.state
        };
    pairs.map(differs).position(|differs| differs).map(|index| index + 1)
}
