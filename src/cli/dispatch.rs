//! Runs the command line: parses the arguments, runs one verb, reports failures, and returns the exit code.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::error::ErrorKind;
use consistency::judge::Judge;
use registry::Listed;

use crate::cli::verbs::Verb;
use crate::cli::{completions, manual};
#[cfg(feature = "explore")]
use crate::explore;
#[cfg(feature = "record")]
use crate::harness::record;
use crate::harness::{drive, skeleton};
use crate::protocols::{check, compare, design, list, measure, simulate};
use crate::replay;
use crate::shared::output::style::trusted;
use crate::shared::runtime::command_context::{Context, Registry, Systems};
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::{missing_features, panics, waiting};
use crate::shared::{kit, output, telling};
use crate::traces::{generate, validate};

/// Runs the command line with the protocols in `registry`: reads the arguments of the process, prints the
/// result, and returns the exit code.
///
/// Call it first in your `main`: `--processes` and `--deterministic` start the program again, and so does a limit on
/// the address space (`ulimit -v`), unless `MALLOC_ARENA_MAX` is set.
pub fn main(registry: &'static [&'static dyn Listed]) -> ExitCode {
    run_main(registry, consistency::OBJECTS, &[])
}

/// Runs the command line like [`main`], but `validate` judges recordings by `objects` instead of
/// [`consistency::OBJECTS`]. If neither the user nor the recording names an object, `validate` takes the first
/// one that has all functions of the recording.
pub fn main_with_objects(
    registry: &'static [&'static dyn Listed],
    objects: &'static [&'static dyn Judge],
) -> ExitCode {
    run_main(registry, objects, &[])
}

/// Runs the command line like [`main`], and lets `record` record `systems`, too. `examples/own_system.rs` has such a
/// system.
#[cfg(feature = "record")]
pub fn main_with_systems(
    registry: &'static [&'static dyn Listed],
    systems: &'static [&'static dyn recorder::System],
) -> ExitCode {
    run_main(registry, consistency::OBJECTS, systems)
}

fn run_main(
    registry: Registry,
    objects: &'static [&'static dyn Judge],
    systems: Systems,
) -> ExitCode {
    #[cfg(feature = "record")]
    if let Some(code) = recorder::seeded::serve_if_asked(systems) {
        return code;
    }
    #[cfg(unix)]
    crate::shared::runtime::memory::address_space::limit_arenas();
    let command = std::env::args_os().collect();
    let context =
        Context { registry, design: None, objects, systems, began: Instant::now(), command };
    panics::remember();
    let result = catch_unwind(AssertUnwindSafe(|| run(&context)));
    let result = result.unwrap_or_else(|_| Err(internal_error()));
    result.unwrap_or_else(|failure| telling::tell_failure(&context, failure)).code().into()
}

fn run(context: &Context) -> Result<Exit, Failure> {
    missing_features::refuse_verb(&context.command)?;
    let typed = crate::cli::kit_layers::merged(&context.command)?;
    let cli = match crate::cli::parser_with_help_examples::parse(
        context.registry,
        context.systems,
        &typed,
    ) {
        Ok(cli) => cli,
        Err(error) => return unparsed(context, &error),
    };
    waiting::limit_to(time_limit(&cli.verb));
    let for_kit = match &cli.verb {
        Verb::Check(args) => Some(args.kit.clone()),
        Verb::Simulate(args) => Some(args.kit.clone()),
        _ => None,
    };
    let mut verb = cli.verb;
    let result = match take_design(context, &mut verb) {
        Some(named) => design::around(context, named, |context| run_verb(context, verb)),
        None => run_verb(context, verb),
    };
    let Some(for_kit) = for_kit else { return result };
    let cause = result.as_ref().err().and_then(|failure| failure.cause);
    let exit = result.unwrap_or_else(|failure| telling::tell_failure(context, failure));
    kit::advise(&for_kit, cause);
    Ok(exit)
}

/// Returns the design in Python that a verb names instead of a protocol, if any.
fn take_design(context: &Context, verb: &mut Verb) -> Option<design::NamedDesign> {
    let named =
        |name: Option<&String>| name.filter(|name| design::is_named(context, name)).cloned();
    let (file, adapter, memory_limit) = match verb {
        Verb::Check(args) => (named(args.protocol.as_ref()), &args.adapter, args.memory.limit),
        Verb::Simulate(args) => (named(args.protocol.as_ref()), &args.adapter, args.memory.limit),
        Verb::Replay(args) => (args.design.clone(), &args.adapter, None),
        #[cfg(feature = "explore")]
        Verb::Explore(args) => {
            // A counterexample may come before the design.
            let file = named(args.what.last());
            if file.is_some() && args.what.len() == 2 {
                args.what.pop();
            }
            (file, &args.adapter, args.judging.memory.limit)
        }
        _ => return None,
    };
    let file = file.filter(|_| adapter.command.is_empty())?;
    Some(design::NamedDesign { file, answer_time: adapter.answer_time, memory_limit })
}

fn run_verb(context: &Context, verb: Verb) -> Result<Exit, Failure> {
    match verb {
        Verb::List(args) => list::run(context, &args),
        Verb::Check(args) => check::run(context, &args),
        Verb::Simulate(args) => simulate::run(context, &args),
        Verb::Skeleton(args) => skeleton::run(&args),
        Verb::Compare(args) => compare::run(context, &args),
        Verb::Measure(args) => measure::run(context, &args),
        #[cfg(feature = "record")]
        Verb::Replay(args) if record::replay::is_meant(&args) => {
            record::replay::run(context, &args)
        }
        Verb::Replay(args) => replay::run(context, &args),
        Verb::Drive(args) => drive::run(context, &args),
        #[cfg(feature = "explore")]
        Verb::Explore(args) => explore::run(context, &args),
        #[cfg(feature = "record")]
        Verb::Record(args) => record::run(context, &args),
        Verb::Validate(args) => validate::run(context, &args),
        Verb::Generate(args) => generate::run(&args),
        Verb::Completions(args) => completions::run(context, &args),
        Verb::Manual(args) => manual::run(context, &args),
    }
}

/// Returns the time limit of a verb that reads or writes files, or talks to other programs.
fn time_limit(verb: &Verb) -> Option<Duration> {
    match verb {
        Verb::Check(args) => args.time.limit,
        Verb::Simulate(args) => args.time.limit,
        Verb::Measure(args) => args.time.limit,
        Verb::Drive(args) => args.time.limit,
        Verb::Replay(args) => args.time.limit,
        Verb::Validate(args) => args.judging.time.limit,
        _ => None,
    }
}

/// Decides what to do if clap returns an error instead of arguments. Help and version are results, because
/// the user asked for them. A command without a verb prints the help on stderr and fails. Everything else is
/// a usage error.
fn unparsed(context: &Context, error: &clap::Error) -> Result<Exit, Failure> {
    if matches!(error.kind(), ErrorKind::DisplayHelp | ErrorKind::DisplayVersion) {
        output::print(&trusted(&error.render().ansi().to_string()))?;
        return Ok(Exit::Holds);
    }
    if error.kind() == ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand {
        output::help(&trusted(&error.render().ansi().to_string()));
        return Ok(Exit::Failed);
    }
    let failure = Failure::usage(error);
    Err(Failure { hint: crate::cli::guesses::hint(context, error).or(failure.hint), ..failure })
}

fn internal_error() -> Failure {
    let what = panics::last().unwrap_or_else(|| "a panic without a message".to_owned());
    Failure::new(Kind::Internal, format!("internal error: {what}"))
        .hint("this is a bug in this program; please report it with the command that you typed")
}
