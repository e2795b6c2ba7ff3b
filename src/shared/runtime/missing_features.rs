//! Commands and engines that this program was built without. If a user asks for one of them, the error names
//! the Cargo feature that adds it.

use std::ffi::OsString;

use checker::Engine;

use super::error::{Failure, Kind};

/// The verbs that need a feature, each with the name of the feature, and whether the program has it.
const OPTIONAL_VERBS: [(&str, &str, bool); 2] = [
    ("explore", "explore", cfg!(feature = "explore")),
    ("record", "record", cfg!(feature = "record")),
];

/// Whether the program was built with this command. Returns true for names that are no commands: the parser
/// reports them.
pub(crate) fn is_built(name: &str) -> bool {
    OPTIONAL_VERBS.iter().all(|(verb, _, is_there)| *verb != name || *is_there)
}

/// Returns the names of the engines that the program was built with.
pub(crate) fn built_engines() -> Vec<&'static str> {
    Engine::ALL.into_iter().filter(|engine| engine.is_built()).map(Engine::name).collect()
}

/// Returns the error for an engine that the program was built without.
pub(crate) fn missing_engine(engine: Engine) -> Failure {
    failure(&format!("the engine `{engine}`"), "stateright-engines")
}

/// Fails if the command asks for a verb that the program was built without, or for help with such a verb.
pub(crate) fn refuse_verb(command: &[OsString]) -> Result<(), Failure> {
    refuse(&OPTIONAL_VERBS, command)
}

fn refuse(verbs: &[(&str, &str, bool)], command: &[OsString]) -> Result<(), Failure> {
    let asked = command.iter().skip(1).find(|word| *word != "help");
    let is_asked = |verb: &str| asked.is_some_and(|word| word == verb);
    match verbs.iter().find(|(verb, _, is_there)| !is_there && is_asked(verb)) {
        Some((verb, feature, _)) => Err(failure(&format!("`{verb}`"), feature)),
        None => Ok(()),
    }
}

/// Returns the error for a part of the program that needs a feature.
pub(crate) fn failure(what: &str, feature: &str) -> Failure {
    let message =
        format!("{what} is not in this program: it was built without the feature `{feature}`");
    let hint = format!("build it with `--features {feature}`, or without `--no-default-features`");
    Failure::new(Kind::Usage, message).hint(hint)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_missing_in_this_build_names_the_feature_that_it_needs() {
        let verbs = [("record", "record", false), ("explore", "x", true)];
        let refused = |words: &[&str]| {
            let command: Vec<_> = ["quorate"].iter().chain(words).map(OsString::from).collect();
            refuse(&verbs, &command).err().map(|failure| failure.message)
        };
        for (words, feature) in [
            (&["record", "etcd"][..], "`record`"),
            (&["help", "record"], "`record`"),
            (&["record", "--help"], "`record`"),
        ] {
            let message = refused(words).unwrap_or_default();
            assert!(message.ends_with(&format!("without the feature {feature}")), "{message}");
        }
        for words in [&[][..], &["explore"], &["check", "record"], &["recrod"]] {
            assert_eq!(refused(words), None, "{words:?}");
        }
    }

    /// Stands for the tests in `tests/main.rs`, which are compiled only with all default features.
    /// In other builds, the test runner lists this test as ignored, and so shows that
    /// they are missing.
    #[cfg(not(all(
        feature = "stateright-engines",
        feature = "explore",
        feature = "processes",
        feature = "tls"
    )))]
    #[test]
    #[ignore = "the tests of the command line need all default features"]
    fn tests_of_the_command_line_need_more_features() {}

    /// Checks that the engines of stateright are missing in a build without their feature.
    #[test]
    fn engines_of_stateright_are_built_only_with_their_feature() {
        let is_there = built_engines().contains(&Engine::StaterightBfs.name());
        assert_eq!(is_there, cfg!(feature = "stateright-engines"));
        assert!(built_engines().contains(&Engine::Quorate.name()));
    }
}
