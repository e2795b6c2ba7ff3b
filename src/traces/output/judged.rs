//! What single operations and transactions both have to say after they were judged against a level.

use std::time::Duration;

use consistency::guarantees;
use consistency::judge::{JudgeOptions, Judgement};
use explorer::{HistoryPage, Words};
use history::History;

use super::report::LevelReport;
use super::{contradiction_explanation, remarks};
use crate::shared::runtime::error::Exit;

/// Functions that describe recordings in words, so that pages say the same as the terminal.
pub(crate) const WORDS: Words = Words {
    operation: contradiction_explanation::describe,
    argument: contradiction_explanation::explain,
    warnings: remarks::warnings,
};

/// A history with its verdict on one level.
pub(crate) trait Judged {
    fn history(&self) -> &History;
    fn verdict(&self) -> Verdict;
    /// Returns the lines about the object, the format, the operations and the assumptions.
    fn facts(&self) -> String;
    /// Returns the names of the engines, for a sentence.
    fn engines(&self) -> String;
    /// Returns the time that the engines took.
    fn elapsed(&self) -> Duration;
    /// Returns the line about other levels, which may be empty.
    fn other_levels(&self) -> String;
    fn notes(&self) -> Vec<String>;
    /// Returns the notes that could change the verdict, in words that are equal for all recordings.
    fn remarks(&self) -> Vec<String> {
        self.notes()
    }
    /// Says for which work there was no time, if any.
    fn undone(&self) -> Option<String> {
        None
    }
    fn judgement(&self) -> Option<&Judgement> {
        None
    }
    /// Returns the violations that have names, such as `lost-write`.
    #[cfg(feature = "record")]
    fn named_violations(&self) -> Vec<NamedViolation>;
    /// Returns the end of the report, which shows a violation.
    fn evidence(&self) -> String;
    /// Returns the fields for the JSON. `level` is the level or the guarantee that the headline is about.
    fn report(&self, level: &'static str) -> LevelReport;
    /// Returns the orders that explain all operations, or why there are none.
    fn witness(&self) -> Result<Vec<Vec<u32>>, &'static str>;
    /// With `for_states`, the page also gets the states of the object, because it has no server to ask.
    fn page(
        &self,
        store: &guarantees::GuaranteeReport,
        for_states: Option<&JudgeOptions<'_>>,
    ) -> HistoryPage;
    #[cfg(feature = "explore")]
    fn for_server(self: Box<Self>) -> explorer::Recording;
}

/// A violation that has a name of its own.
#[cfg(feature = "record")]
pub(crate) struct NamedViolation {
    pub(crate) name: String,
    pub(crate) sentence: String,
    /// The indices of the operations that show it.
    pub(crate) operations: Vec<u32>,
    /// Whether the verdict is about this one. The others lie behind it.
    pub(crate) is_main: bool,
}

/// The result of one check of a history.
#[derive(Clone)]
pub(crate) struct Verdict {
    pub(super) exit: Exit,
    /// The level or the guarantee.
    pub(crate) level: &'static str,
    /// The verdict in JSON, such as `not-linearizable`.
    pub(super) name: &'static str,
    /// The verdict in a few words, such as `breaks serializable`.
    pub(super) words: String,
    /// The reason in words, as the rest of the line.
    pub(super) because: String,
    /// The fields `reason` and `reason_text` of an unknown verdict.
    pub(super) reason: Option<(&'static str, Option<String>)>,
}

impl Verdict {
    pub(super) fn kept(level: &'static str) -> Verdict {
        let (name, words) = match level {
            "linearizable" => (level, level.to_owned()),
            _ => ("kept", format!("keeps {level}")),
        };
        Verdict { exit: Exit::Holds, level, name, words, because: String::new(), reason: None }
    }

    pub(super) fn broken(level: &'static str, because: String) -> Verdict {
        let (name, words) = match level {
            "linearizable" => ("not-linearizable", "not linearizable".to_owned()),
            _ => ("broken", format!("breaks {level}")),
        };
        Verdict { exit: Exit::Violated, level, name, words, because, reason: None }
    }

    pub(super) fn unknown(level: &'static str, reason: &'static str, text: String) -> Verdict {
        let (name, because) = ("unknown", format!(": {text}"));
        let reason = Some((reason, Some(text)));
        Verdict { exit: Exit::Inconclusive, level, name, words: name.to_owned(), because, reason }
    }

    /// Returns an unknown verdict whose reason, such as a limit, needs no text in JSON.
    pub(super) fn cut_short(level: &'static str, reason: &'static str, text: &str) -> Verdict {
        let unknown = Verdict::unknown(level, reason, String::new());
        Verdict { because: format!(", {text}"), reason: Some((reason, None)), ..unknown }
    }
}
