//! Lists the options of all commands, so that a table in a test can prove that it has left none out.

use super::{quorate, run};

/// The folder with inputs that several tables use.
pub const INPUTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/commands");

/// Returns each command with each match of the first group of `pattern` in its help.
pub fn in_help(pattern: &str) -> Vec<(String, String)> {
    let found = |pattern: &str, arguments: &[&str]| -> Vec<String> {
        let help = String::from_utf8(run(&quorate(), arguments, INPUTS.as_ref()).stdout).unwrap();
        regex::Regex::new(pattern)
            .unwrap()
            .captures_iter(&help)
            .map(|one| one[1].to_owned())
            .collect()
    };
    let verbs = found(r"(?m)^  ([a-z]+)  ", &["--help"]);
    assert!(verbs.len() > 10, "{verbs:?}");
    let of = |verb: String| {
        found(pattern, &[&verb, "--help"]).into_iter().map(move |one| (verb.clone(), one))
    };
    verbs.into_iter().flat_map(of).collect()
}
