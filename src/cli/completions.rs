//! `completions`: generates completion scripts for shells from the definitions of the arguments.

use clap::builder::PossibleValuesParser;
use clap::{Arg, Command};
use clap_complete::Shell;

use crate::cli::verbs::CompletionsArgs;
use crate::shared::output;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::runtime::missing_features;

pub(crate) fn run(context: &Context, args: &CompletionsArgs) -> Result<Exit, Failure> {
    let command = crate::cli::parser_with_help_examples::command(
        context.registry,
        context.systems,
        &context.command,
    );
    let mut command = with_names(context, visible(&command));
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut command, context.program(), &mut script);
    let script = String::from_utf8_lossy(&script);
    output::print(&if args.shell == Shell::Bash {
        options_on_demand(&script)
    } else {
        script.into_owned()
    })?;
    Ok(Exit::Holds)
}

/// Returns a copy of the definition of the command line, without its hidden commands.
fn visible(command: &Command) -> Command {
    let shown = command.get_subcommands().filter(|verb| !verb.is_hide_set()).cloned();
    Command::new("quorate").version(env!("CARGO_PKG_VERSION")).subcommands(shown)
}

/// Changes a script for Bash so that it offers options only for words that begin with a hyphen. Otherwise,
/// options would clutter the lists of names and files.
fn options_on_demand(script: &str) -> String {
    const OFFER: &str = r#"COMPREPLY=( $(compgen -W "${opts}" -- "${cur}") )"#;
    const NAMES: &str = r#"[[ ${cur} == -* ]] || COMPREPLY=( ${COMPREPLY[@]/#-*/} )"#;
    script.replace(OFFER, &format!("{OFFER}; {NAMES}"))
}

/// Adds the names of protocols, scopes and so on as possible values of the arguments, so that a shell can
/// complete them. The parser that runs the program accepts any name, because the program's own error for an
/// unknown name suggests the nearest one.
fn with_names(context: &Context, command: Command) -> Command {
    let protocols: Vec<&str> = context.registry.iter().map(|protocol| protocol.name()).collect();
    let scopes = context.registry.iter().flat_map(|protocol| protocol.scopes());
    let scopes = distinct(scopes.map(|scope| scope.name));
    let bugs = context.registry.iter().flat_map(|protocol| protocol.bugs());
    let of_liveness = context
        .registry
        .iter()
        .flat_map(|protocol| protocol.liveness_bugs())
        .map(|found| &found.bug);
    let bugs = distinct(bugs.chain(of_liveness).map(|bug| bug.name));
    let objects: Vec<_> = context.objects.iter().map(|object| object.name()).collect();
    let measured = context.registry.iter().filter(|protocol| !protocol.experiments().is_empty());
    let experiments = measured.clone().flat_map(|protocol| protocol.experiments());
    let experiments = distinct(experiments.map(|experiment| experiment.name()));
    let mut named = vec![
        ("list", "protocol", protocols.clone()),
        ("check", "protocol", protocols.clone()),
        ("simulate", "protocol", protocols.clone()),
        ("simulate", "bug", bugs.clone()),
        ("compare", "protocol", protocols.clone()),
        ("compare", "scopes", scopes.clone()),
        ("measure", "protocol", distinct(measured.map(|protocol| protocol.name()))),
        ("measure", "experiment", experiments),
        ("check", "network", [&registry::NETWORKS[..], &["all"]].concat()),
        ("check", "engine", missing_features::built_engines()),
        ("validate", "object", objects.clone()),
        ("explore", "object", objects),
    ];
    for verb in ["check", "explore"] {
        let all = (verb == "check").then_some(crate::protocols::check::ALL_SCOPES);
        let scopes = scopes.iter().copied().chain(all).collect();
        named.extend([(verb, "scope", scopes), (verb, "bug", bugs.clone())]);
    }
    #[cfg(feature = "record")]
    named.extend(systems());
    named.retain(|(verb, ..)| missing_features::is_built(verb));
    named.into_iter().fold(command, |command, (verb, argument, names)| {
        let name = |arg: Arg| arg.value_parser(PossibleValuesParser::new(names));
        command.mut_subcommand(verb, |verb| verb.mut_arg(argument, name))
    })
}

#[cfg(feature = "record")]
fn systems() -> [(&'static str, &'static str, Vec<&'static str>); 4] {
    let all = || recorder::SYSTEMS.iter();
    [
        ("record", "system", all().map(|system| system.name()).collect()),
        (
            "record",
            "reads",
            distinct(all().flat_map(|system| system.reads()).map(|mode| mode.name)),
        ),
        ("record", "bug", distinct(all().flat_map(|system| system.bugs()).map(|bug| bug.name))),
        (
            "record",
            "demo",
            distinct(all().flat_map(|system| system.demonstrations()).map(|demo| demo.name)),
        ),
    ]
}

/// Sorts names, and removes repetitions.
fn distinct(names: impl Iterator<Item = &'static str>) -> Vec<&'static str> {
    names.collect::<std::collections::BTreeSet<_>>().into_iter().collect()
}
