//! One thing that was ignored or assumed, with its other reading.

use crate::meanings::{End, set_ends};
use crate::{Conventions, History};

/// Advice for a reading that no option can express.
pub(super) const OWN_MODEL: &str =
    "check that with a model of your own (`quorate validate FILE -- COMMAND`)";

/// A history with a verdict that is not firm yet.
#[derive(Debug, Clone, Copy)]
pub struct Judged<'a> {
    /// The history with the operations that were read.
    pub history: &'a History,
    /// Its conventions, before an object has chosen its initial value.
    pub conventions: Conventions,
    /// Whether the verdict is a pass, and not a violation.
    pub holds: bool,
    /// The name of the object if it is built in. Nothing is assumed about others.
    pub object: Option<&'a str>,
    /// Whether the user or the header has chosen the object, and with it its conventions.
    pub is_object_named: bool,
    /// Whether keys were taken to begin with a value that nobody has stated.
    pub is_initial_assumed: bool,
}

impl<'a> Judged<'a> {
    /// Describes a verdict for which the user has chosen neither an object nor initial values.
    #[must_use]
    pub fn new(
        history: &'a History,
        conventions: Conventions,
        object: Option<&'a str>,
        holds: bool,
    ) -> Self {
        let is_object_named = history.header.object.is_some();
        let is_initial_assumed = history.is_initial_assumed;
        Judged { history, conventions, holds, object, is_object_named, is_initial_assumed }
    }
}

/// Rewrites a history as another reading would have it.
type Change<'a> = Box<dyn Fn(&mut History) + 'a>;

/// Something that was ignored or assumed, with the other way to read it.
pub(super) struct Guess<'a> {
    /// The other reading, as a clause after "if".
    pub reading: String,
    /// How to settle it.
    pub advice: String,
    /// Rewrites the history by the other reading, and keeps the indices. `None` for answers that nothing checks.
    pub change: Option<Change<'a>>,
}

impl<'a> Guess<'a> {
    pub fn new(reading: impl Into<String>, advice: impl Into<String>) -> Guess<'a> {
        Guess { reading: reading.into(), advice: advice.into(), change: None }
    }

    pub fn tried_by(self, change: impl Fn(&mut History) + 'a) -> Guess<'a> {
        Guess { change: Some(Box::new(change)), ..self }
    }

    pub fn tried_by_ending(self, places: Vec<usize>, end: End) -> Guess<'a> {
        self.tried_by(move |history| set_ends(history, places.iter().map(|place| (*place, end))))
    }
}

/// Writes an option such as `--field Namespace=key` for a shell.
pub(super) fn option(name: &str, subject: &str, meaning: &str) -> String {
    match subject.chars().all(|c| c.is_alphanumeric() || "_-:./".contains(c)) {
        true => format!("--{name} {subject}={meaning}"),
        false => {
            format!("--{name} {}", base::terminal::single_quoted(&format!("{subject}={meaning}")))
        }
    }
}

/// Whether an error says that the client has not reached the store or heard from it, and so nothing about a value.
pub(super) fn is_about_transport(error: &str) -> bool {
    const WORDS: [&str; 9] = [
        "timeout",
        "timedout",
        "deadline",
        "cancel",
        "connect",
        "unavailable",
        "leader",
        "quorum",
        "maybe",
    ];
    let letters = error.to_lowercase().replace([' ', '-', '_'], "");
    error.ends_with("EOF") || WORDS.iter().any(|word| letters.contains(word))
}
