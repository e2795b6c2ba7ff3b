//! Hints for words that users try because another tool has them, or because they name a part of the protocol.

use clap::Command;
use clap::error::{ContextKind, ErrorKind};
use registry::{Listed, find, nearest};

use super::parser_with_help_examples::command;
use crate::shared::runtime::command_context::Context;

/// Guessed options, the option that a command needs for the hint to apply, and the hint.
const OPTIONS: &[(&[&str], &str, &str)] = &[
    (
        &["resume", "recover", "continue"],
        "checkpoint",
        "`--checkpoint DIR` saves a search, and the same command resumes it",
    ),
    (
        &["liveness", "fairness", "temporal", "eventually"],
        "network",
        "`--network full` checks liveness when all links work; other networks have broken links",
    ),
    (&["symmetry"], "no-symmetry", "symmetry reduction is on unless you give `--no-symmetry`"),
    (&["simulate", "random"], "engine", "random runs have a command of their own: `simulate`"),
    (
        &["invariant", "property"],
        "example",
        "all invariants are checked; `--example PROPERTY` shows the path for one property",
    ),
    (&["scenario", "lesson"], "scope", "`explore PROTOCOL --scenario NAME` shows a scenario"),
    (&["workers", "jobs"], "threads", "did you mean `--threads`?"),
    (&["duration"], "seconds", "did you mean `--seconds`?"),
    (&["timeout", "duration"], "time-limit", "did you mean `--time-limit`?"),
    (&["json"], "format", "`--format` chooses the output, such as JSON"),
    (&["html"], "report", "`--report FILE` writes a page for a browser"),
    (&["mutant"], "bug", "did you mean `--bug`?"),
    (&["nemesis"], "faults", "did you mean `--faults`?"),
    (&["servers"], "nodes", "did you mean `--nodes`?"),
    (&["concurrency"], "clients", "did you mean `--clients`?"),
    (&["model", "workload"], "object", "did you mean `--object`?"),
    (&["isolation", "consistency", "consistency-models"], "level", "did you mean `--level`?"),
];

/// Guessed verbs, and the one that does what they say.
const VERBS: [(&[&str], &str); 3] = [
    (&["play", "serve", "ui", "view", "show"], "explore"),
    (&["verify", "test", "run"], "check"),
    (&["fuzz"], "simulate"),
];

/// Returns a better hint than clap's for an unknown word. clap suggests any option with a few equal letters.
pub(crate) fn hint(context: &Context, error: &clap::Error) -> Option<String> {
    let words = context.command.iter().skip(1).take_while(|word| *word != "--");
    let words: Vec<&str> = words.filter_map(|word| word.to_str()).collect();
    let protocol = words.iter().find_map(|word| find(context.registry, word).ok());
    let (program, first) = (context.program(), *words.first()?);
    if error.kind() == ErrorKind::InvalidSubcommand {
        if first == "bench" {
            return Some(
                "in a checkout of Quorate, run `cargo run --profile dist -p quorate-bench`"
                    .to_owned(),
            );
        }
        if let Some((_, verb)) = VERBS.iter().find(|(guesses, _)| guesses.contains(&first)) {
            let name = protocol.map(|protocol| format!(" {}", protocol.name()));
            return Some(format!("did you mean `{program} {verb}{}`?", name.unwrap_or_default()));
        }
        let name = protocol?.name();
        return (name == first).then(|| format!("did you mean `{program} check {name}`?"));
    }
    let unknown = error.get(ContextKind::InvalidArg);
    let unknown = unknown.filter(|_| error.kind() == ErrorKind::UnknownArgument)?.to_string();
    // Of an option with one hyphen, as TLC has them, clap reports only the first letter.
    let is_letter = unknown.len() == 2 && unknown.starts_with('-');
    let unknown = words
        .iter()
        .find(|word| is_letter && word.starts_with(&unknown))
        .map_or(&*unknown, |word| word);
    let parser = command(context.registry, context.systems, &context.command);
    let options = long_options(parser.find_subcommand(first)?);
    let (name, value) = name_and_value(unknown, &words);
    let is_option = unknown.starts_with('-');
    let parts = protocol.map_or_else(Vec::new, |protocol| parts(protocol, name, value));
    // An option is more likely a bound, and a bare word a scope, if both have the name.
    let mut parts = parts.into_iter().filter(|(option, _)| options.contains(option));
    let part = if is_option || value.is_some() { parts.next() } else { parts.next_back() };
    if let Some((option, value)) = part {
        return Some(format!("did you mean `--{option} {value}`?"));
    }
    let known =
        OPTIONS.iter().find(|(names, needs, _)| names.contains(&name) && options.contains(needs));
    Some(match (known, nearest(name, options.iter().copied()), value) {
        (Some((.., hint)), ..) => (*hint).to_owned(),
        _ if !is_option => return None,
        (_, Some(option), _) => format!("did you mean `--{option}`?"),
        (_, _, Some(value))
            if protocol.is_none() && options.contains(&"set") && first != "record" =>
        {
            format!("a bound is written `--set {name}={value}`")
        }
        _ => format!("`{program} {first} --help` lists the options"),
    })
}

fn long_options(verb: &Command) -> Vec<&str> {
    let shown = verb.get_arguments().filter(|argument| !argument.is_hide_set());
    shown.filter_map(clap::Arg::get_long).chain(["help"]).collect()
}

/// Splits `--servers 5`, `--servers=5` or `servers=5`. `unknown` is the part that clap has refused.
fn name_and_value<'a>(unknown: &'a str, words: &[&'a str]) -> (&'a str, Option<&'a str>) {
    let Some(name) = unknown.strip_prefix("--").or(unknown.strip_prefix('-')) else {
        return unknown
            .split_once('=')
            .map_or((unknown, None), |(name, value)| (name, Some(value)));
    };
    let joined = words.iter().find_map(|word| word.strip_prefix(unknown)?.strip_prefix('='));
    let apart = words.windows(2).find(|pair| pair[0] == unknown && !pair[1].starts_with('-'));
    (name, joined.or(apart.map(|pair| pair[1])))
}

/// Returns the options, with their values, that select the bound, the bug and the scope of this name.
fn parts(protocol: &dyn Listed, name: &str, value: Option<&str>) -> Vec<(&'static str, String)> {
    let bound = protocol.naming().bound(protocol.bounds(), name).map(|index| {
        let spec = protocol.bounds()[index];
        let value = value.filter(|value| spec.value_of(value).is_some());
        let usual = if spec.max == 1 && spec.values.is_empty() { "1" } else { "VALUE" };
        ("set", format!("{name}={}", value.unwrap_or(usual)))
    });
    let of_liveness = protocol.liveness_bugs().iter().map(|found| &found.bug);
    let is_bug = protocol.bugs().iter().chain(of_liveness).any(|bug| bug.name == name);
    let is_scope = name == "all" || protocol.scopes().iter().any(|scope| scope.name == name);
    let named = [("bug", is_bug), ("scope", is_scope)].into_iter().filter(|(_, is_one)| *is_one);
    bound.into_iter().chain(named.map(|(option, _)| (option, name.to_owned()))).collect()
}
