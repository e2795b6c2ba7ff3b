//! The layout of the program's own `--help`. clap has no groups of commands.

use clap::Command;

/// The commands of each use. Any other command stands under a last heading.
const USES: [(&str, &[&str]); 3] = [
    ("Check a protocol", &["list", "check", "simulate", "explore", "replay", "compare", "measure"]),
    ("Check your code (also `check -- ADAPTER` and `simulate -- ADAPTER`)", &["skeleton", "drive"]),
    ("Check what a cluster did", &["validate", "record", "generate"]),
];

/// Returns a help template that lists the commands of `parser` by their uses.
pub(super) fn template(parser: &Command) -> String {
    let (header, literal) = (parser.get_styles().get_header(), parser.get_styles().get_literal());
    let shown = parser.get_subcommands().filter(|verb| !verb.is_hide_set()).map(Command::get_name);
    let others: Vec<_> =
        shown.filter(|name| USES.iter().all(|(_, verbs)| !verbs.contains(name))).collect();
    let mut text = "{about}\n\n{usage-heading} {usage}\n".to_owned();
    for (title, names) in USES.into_iter().chain([("Other commands", &others[..])]) {
        text += &format!("\n{header}{title}:{header:#}\n");
        for verb in names.iter().filter_map(|name| parser.find_subcommand(name)) {
            let about = verb.get_about().unwrap_or_default();
            text += &format!("  {literal}{:11}{literal:#}  {about}\n", verb.get_name());
        }
    }
    text + &format!("\n{header}Options:{header:#}\n{{options}}{{after-help}}")
}
