//! Builds the parser of the command line, and completes its help texts with examples from the registry of protocols.

use std::ffi::OsString;

use clap::{Args, Command, CommandFactory, FromArgMatches};

use super::{front_page, short_help};
use crate::cli::verbs::{Cli, EXIT_CODES, Verb};
#[cfg(feature = "record")]
use crate::harness::args::record;
use crate::shared::runtime::command_context::{Registry, Systems, program};
use crate::shared::runtime::missing_features;
use crate::traces::args::ValidateArgs;

/// Parses `typed`, the arguments as the user typed them.
pub(crate) fn parse(
    registry: Registry,
    systems: Systems,
    typed: &[OsString],
) -> Result<Cli, clap::Error> {
    // A kit starts `validate` for each history, and building the other verbs would take longer than the check.
    if typed.get(1).is_some_and(|verb| verb == "validate")
        && let parser = ValidateArgs::augment_args(Command::new("validate"))
        && let Ok(matches) = parser.try_get_matches_from(&typed[1..])
    {
        return Ok(Cli { verb: Verb::Validate(ValidateArgs::from_arg_matches(&matches)?) });
    }
    // Only help and errors show the examples, which take longer to make than a small history takes to check.
    let with_help = |_| command(registry, systems, typed).try_get_matches_from(typed);
    Cli::from_arg_matches(&Cli::command().try_get_matches_from(typed).or_else(with_help)?)
}

/// Returns the parser of the command line. Its help texts show the name by which the program was called, and
/// examples with protocols of this registry.
pub(crate) fn command(registry: Registry, systems: Systems, typed: &[OsString]) -> Command {
    let program = program(typed);
    let about = |verb: &str| listed_systems(verb, systems) + &examples(verb, &program, registry);
    let parser = Cli::command().bin_name(program.clone());
    let template = front_page::template(&parser);
    let ending = format!("{}\n\n{EXIT_CODES}", first_examples(&program, registry));
    let mut parser = parser.help_template(template).after_help(ending);
    let shown = parser.get_subcommands().filter(|verb| !verb.is_hide_set());
    let verbs: Vec<String> = shown.map(|verb| verb.get_name().to_owned()).collect();
    let is_short = crate::shared::args::without_adapter(typed).iter().any(|word| word == "-h");
    for verb in verbs {
        let (about, examples) = (about(&verb), examples(&verb, &program, registry));
        parser = parser.mut_subcommand(verb, |command| match command.after_help(about) {
            command if is_short => short_help::shortened(command, &examples),
            command => command,
        });
    }
    parser
}

/// Returns the examples in the help of the program.
fn first_examples(program: &str, registry: Registry) -> String {
    let (name, bug) = first_protocol_and_bug(registry);
    let second = if missing_features::is_built("explore") { "explore" } else { "check" };
    let bug = bug.map_or_else(String::new, |bug| format!(" --bug {bug}"));
    format!(
        "Examples:\n  {program} check {name}\n  {program} {second} {name}{bug}\n  \
         {program} check -- python3 adapter.py\n  {program} validate history.jsonl"
    )
}

/// Returns the names of the protocol and of the seeded bug that examples use.
fn first_protocol_and_bug(registry: Registry) -> (&'static str, Option<&'static str>) {
    let protocol = registry.first();
    let bug = protocol.and_then(|protocol| protocol.bugs().first());
    (protocol.map_or("PROTOCOL", |protocol| protocol.name()), bug.map(|bug| bug.name))
}

/// Returns the arguments of examples for `compare`: the first two scopes of the first protocol that has two.
fn compare_examples(registry: Registry) -> Vec<String> {
    let two_scopes = registry.iter().find_map(|protocol| match &protocol.scopes()[..] {
        [one, other, ..] => Some(format!("{} {} {}", protocol.name(), one.name, other.name)),
        _ => None,
    });
    let scopes = two_scopes.unwrap_or_else(|| "PROTOCOL SCOPE OTHER-SCOPE".to_owned());
    vec![scopes.clone(), format!("{scopes} --time-limit 10s --format json")]
}

fn simulate_examples(protocol: &str, bug: &str, set: &str) -> Vec<String> {
    vec![
        format!("{protocol} --set {set} --time-limit 10min"),
        format!("{protocol} --bug {bug} --save counterexample.json"),
        "-- python3 adapter.py".to_owned(),
    ]
}

fn examples(verb: &str, program: &str, registry: Registry) -> String {
    let (name, bug) = first_protocol_and_bug(registry);
    let bug = bug.unwrap_or("BUG");
    let bound = registry.first().and_then(|protocol| protocol.bounds().first());
    let set = bound.map_or("BOUND=2".to_owned(), |spec| {
        format!("{}={}", spec.name, spec.name_of(spec.max).unwrap_or("2"))
    });
    let lines = match verb {
        "list" => vec![
            String::new(),
            name.to_owned(),
            format!("{name} {bug}"),
            format!("{name} --scopes"),
            "--format json".to_owned(),
        ],
        "compare" => compare_examples(registry),
        "check" => vec![
            name.to_owned(),
            format!("{name} --set {set} --time-limit 60s"),
            format!("{name} --bug {bug} --save counterexample.json"),
            format!("{name} --disk states --memory-limit 1GiB"),
            "--set crashes=0 -- python3 adapter.py".to_owned(),
        ],
        "simulate" => simulate_examples(name, bug, &set),
        "skeleton" => vec!["python > adapter.py".to_owned()],
        "measure" => {
            let measured = registry.iter().find(|protocol| !protocol.experiments().is_empty());
            let name = measured.map_or("PROTOCOL", |protocol| protocol.name());
            vec![name.to_owned(), format!("{name} --runs 100 --report measured.html")]
        }
        "replay" => {
            ["counterexample.json", "difference.json -- ./my-adapter"].map(str::to_owned).to_vec()
        }
        "drive" => vec![
            format!("{name} --bug {bug}"),
            format!("{name} --save difference.json -- ./my-adapter"),
            format!("{name} --allow allowed.txt --walks 10min -- python3 adapter.py"),
        ],
        "explore" => vec![
            String::new(),
            format!("{name} --bug {bug}"),
            "counterexample.json".to_owned(),
            "history.jsonl --object cas-register".to_owned(),
        ],
        #[cfg(feature = "record")]
        "record" => record::examples(),
        "validate" => vec![
            "history.jsonl".to_owned(),
            "etcd.log --input-format jepsen-log --object cas-register".to_owned(),
            "history.jsonl --witness order.json --format json".to_owned(),
            "history.jsonl --level sequential".to_owned(),
            "recordings/ --junit verdicts.xml".to_owned(),
        ],
        "generate" => vec![
            "--object cas-register --operations 100000 --values 5 > history.jsonl".to_owned(),
            "--keys 10 --violation stale --save stale.jsonl".to_owned(),
        ],
        "completions" => vec![
            format!("bash > ~/.local/share/bash-completion/completions/{program}"),
            format!("zsh > ~/.zfunc/_{program}"),
            format!("fish > ~/.config/fish/completions/{program}.fish"),
        ],
        "manual" => vec!["| man -l -".to_owned(), "/usr/local/share/man/man1".to_owned()],
        _ => Vec::new(),
    };
    let mut text = "Examples:".to_owned();
    for line in lines {
        text += format!("\n  {program} {verb} {line}").trim_end();
    }
    match exit_codes(verb) {
        Some(codes) => format!("{text}\n\n{codes}"),
        None => text,
    }
}

/// Returns the list of systems for the help of `record`, and an empty text for other verbs.
#[cfg_attr(not(feature = "record"), expect(unused_variables))]
fn listed_systems(verb: &str, systems: Systems) -> String {
    match verb {
        #[cfg(feature = "record")]
        "record" => format!("{}\n\n", record::systems(systems)),
        _ => String::new(),
    }
}

/// Returns the meaning of the exit codes of a verb that gives a verdict.
fn exit_codes(verb: &str) -> Option<String> {
    Some(match verb {
        "check" => EXIT_CODES.to_owned(),
        "simulate" => format!("{EXIT_CODES}\nThe end of the time is a normal end, and 0 is no proof."),
        "replay" => format!(
            "{EXIT_CODES}\n`replay` exits with 1 if the steps violate the property of a counterexample, with 0 if \
             they reach the `sometimes` property of an example, and with 2 if they show neither. With an adapter, it \
             exits with 0 if the steps no longer violate the property. For a file of `drive`, the exit codes are those of `drive`."
        ),
        "drive" => "Exit codes: 0 the same as the model, 1 different, 2 wrong usage or a broken adapter, 3 a \
                    local transition was not reached, or nothing was compared for a kind of event."
            .to_owned(),
        "validate" => "Exit codes: 0 linearizable, 1 not linearizable, 2 wrong usage or input, 3 unknown."
            .to_owned(),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_definition_of_the_arguments_is_valid() {
        Cli::command().debug_assert();
    }

    #[test]
    fn the_parser_accepts_every_example_of_every_help() {
        let program = ["quorate".into()];
        let mut parser = command(models::PROTOCOLS, &[], &program);
        let mut helps = vec![(String::new(), parser.render_help().to_string())];
        let verbs = parser.get_subcommands_mut().filter(|verb| !verb.is_hide_set());
        for verb in verbs.filter(|verb| verb.get_name() != "help") {
            helps.push((verb.get_name().to_owned(), verb.render_long_help().to_string()));
        }
        for (verb, help) in helps {
            let (_, examples) = help.split_once("Examples:\n").expect("every help has examples");
            let examples = examples.split("\n\n").next().unwrap_or_default();
            for example in examples.lines() {
                assert!(example.starts_with(&format!("  quorate {verb}")), "{verb}: {example}");
                let words =
                    example.split_whitespace().take_while(|word| !["|", ">"].contains(word));
                let words: Vec<OsString> = words.map(OsString::from).collect();
                let parsed = parse(models::PROTOCOLS, &[], &words);
                assert!(parsed.is_ok(), "{example}: {parsed:?}");
            }
        }
    }
}
