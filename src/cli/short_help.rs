//! Cuts the help of a verb down to one screen, for `-h`.

use clap::{Arg, Command};

/// For each verb with many options, those that a first use needs.
const CHOSEN: [(&str, &str); 7] = [
    ("check", "scope set bug unbounded-faults network time-limit skip save report format"),
    ("simulate", "set bug time-limit runs seed run skip save report format"),
    ("validate", "object level protocol input-format field initial time-limit report junit format"),
    ("record", "nodes seconds faults search deterministic seed node-command validate out report"),
    ("explore", "scope set bug scenario example object protocol port report"),
    ("drive", "scope set bug allow suggest walks time-limit save report format"),
    ("generate", "object operations clients keys values violation level seed save format"),
];

/// Leaves a verb its chosen options, each with the first clause of its help, and its first example.
pub(super) fn shortened(verb: Command, examples: &str) -> Command {
    let Some((_, chosen)) = CHOSEN.iter().find(|(name, _)| *name == verb.get_name()) else {
        return verb;
    };
    let example = examples.lines().nth(1).unwrap_or_default();
    let ending = format!("Example:\n{example}\n\n`--help` has all options, and more examples.");
    let shorten = |option: Arg| {
        let is_chosen =
            option.get_long().is_none_or(|long| chosen.split(' ').any(|one| one == long));
        let help = option.get_help().map(ToString::to_string).unwrap_or_default();
        let is_hidden = option.is_hide_set() || !is_chosen;
        let option = option.help(first_clause(&help).to_owned()).help_heading(None::<&str>);
        option.hide(is_hidden).hide_possible_values(true).hide_default_value(true)
    };
    verb.mut_args(shorten).after_help(ending)
}

fn first_clause(help: &str) -> &str {
    let ends = ["; ", ". ", ": ", " [", ", which ", ", one of ", ", for example ", ", such as "];
    &help[..ends.iter().filter_map(|end| help.find(end)).min().unwrap_or(help.len())]
}
