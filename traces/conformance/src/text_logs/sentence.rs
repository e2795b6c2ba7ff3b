//! Takes words and numbers out of a line.

use std::cell::Cell;

use crate::input::timestamps::stamps;
use crate::lines::glossary::{Glossary, Id};
use crate::lines::observation::Observation;
use crate::logs::GREATEST_NUMBER;

/// A line, and its parts around the words by which it was found.
pub(crate) struct Sentence<'a> {
    pub line: &'a str,
    pub before: &'a str,
    pub after: &'a str,
    pub glossary: &'a mut Glossary,
    /// What the line shows besides its main statement, and what happened before that.
    pub implied: &'a mut Vec<Observation>,
    /// Set if a rule has asked whether the line may be torn, and it may.
    pub(super) is_torn: &'a Cell<bool>,
}

impl<'a> Sentence<'a> {
    /// Returns the rest of `text` after the first occurrence of some words.
    pub(crate) fn rest(text: &'a str, words: &str) -> Option<&'a str> {
        // `str::find` takes longer to prepare its search than this takes for a short text.
        let Some(&last) = words.trim_end().as_bytes().last() else { return Some(text) };
        let distance = words.trim_end().len() - 1;
        memchr::memchr_iter(last, text.as_bytes())
            .find_map(|at| text.get(at.checked_sub(distance)?..)?.strip_prefix(words))
    }

    /// Returns the letters and digits after some words, unless a torn line is glued to them.
    pub(crate) fn word(text: &'a str, words: &str) -> Option<&'a str> {
        let rest = Self::rest(text, words)?.trim_ascii_start();
        let (word, rest) =
            rest.split_at(rest.bytes().take_while(u8::is_ascii_alphanumeric).count());
        (!word.is_empty() && !rest.starts_with(['{', '-', '/'])).then_some(word)
    }

    pub(crate) fn number(text: &'a str, words: &str) -> Option<u64> {
        Self::word(text, words)?.parse().ok().filter(|number| *number <= GREATEST_NUMBER)
    }

    pub(crate) fn field(&self, key: &str) -> Option<&'a str> {
        field(self.line, key)
    }

    /// Returns whether the line may end within a number, or has a further line glued to it, as after a crash.
    pub(crate) fn may_be_torn(&self) -> bool {
        self.is_torn.set(self.line.ends_with(|c: char| c.is_ascii_digit()) || self.is_glued());
        self.is_torn.get()
    }

    pub(crate) fn is_glued(&self) -> bool {
        // The fields that a collector puts after the message may have times of their own.
        let ends_message = |text: &str| text.contains("\",\"") || text.contains("\" ");
        self.is_torn.set(
            stamps(self.after).next().is_some_and(|stamp| !ends_message(&self.after[..stamp.end])),
        );
        self.is_torn.get()
    }

    /// Returns the server whose number stands after some words.
    pub(crate) fn numbered(&mut self, text: &str, words: &str) -> Option<Id> {
        let digits = Sentence::word(text, words).filter(|word| word.parse::<u64>().is_ok())?;
        Some(self.glossary.id(digits))
    }

    /// Returns a server for each number in `text`.
    pub(crate) fn all_numbered(&mut self, text: &str) -> Vec<Id> {
        text.split(|c: char| !c.is_ascii_digit())
            .filter_map(|digits| self.numbered(digits, ""))
            .collect()
    }
}

/// Returns the text from the value of a field on, for `key=value` as for JSON.
pub(super) fn field<'a>(line: &'a str, key: &str) -> Option<&'a str> {
    let first = Sentence::rest(line, key);
    std::iter::successors(first, |rest| Sentence::rest(rest, key)).find_map(|rest| {
        let before = &line[..line.len() - rest.len() - key.len()];
        (before.is_empty() || before.ends_with([' ', '"', '['])).then(|| value(rest))?
    })
}

/// Skips what stands between a key and its value.
pub(super) fn value(text: &str) -> Option<&str> {
    let of_json = || Some(text.trim_start_matches('\\').strip_prefix("\":")?.trim_ascii_start());
    let value = text.strip_prefix('=').or_else(of_json)?;
    Some(value.trim_start_matches('\\').strip_prefix('"').unwrap_or(value))
}

/// The digit or hyphen tells a host from a level, or from the name of a logger.
pub(super) fn is_host(word: &str) -> bool {
    word.starts_with(|c: char| c.is_ascii_lowercase())
        && word.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.'))
        && word.bytes().any(|byte| matches!(byte, b'0'..=b'9' | b'-'))
}
