//! Collects rules that would allow the differences of a run, and writes them for a person to read.

use std::collections::BTreeMap;

use crate::allowed::{Allowed, Rule};
use crate::comparison::Difference;

/// First words of a file with suggested rules.
pub const SUGGESTED: &str = "# Suggested by `quorate drive`";

const WARNING: &str = "# Warning: this rule can hide a safety bug. `quorate check -- COMMAND` checks invariants, and needs no rules.\n";

/// Rules that would allow the differences of a run.
#[derive(Clone, Debug, Default)]
pub struct Suggestions(BTreeMap<Rule, Suggestion>);

/// The differences that one suggested rule would allow.
#[derive(Clone, Debug)]
struct Suggestion {
    /// Number of differences that the rule would allow.
    times: u64,
    /// One difference that the rule would allow, as two lines of a comment.
    example: String,
    /// Whether every difference that the rule would allow came after a differing field, on the same path.
    may_follow: bool,
}

impl Suggestions {
    /// Adds a difference in the answer to the event with this description. `may_follow` says whether a field has
    /// differed in an earlier step of the path.
    pub(crate) fn add(&mut self, difference: &Difference, event: &str, may_follow: bool) {
        let new = || Suggestion {
            times: 0,
            example: format!("{event}.\n# {}.", difference.sentence.replace(char::is_control, " ")),
            may_follow,
        };
        let known = self.0.entry(difference.rule.clone()).or_insert_with(new);
        if known.may_follow && !may_follow {
            *known = Suggestion { times: known.times, ..new() };
        }
        known.times += 1;
    }

    /// Returns the number of suggested rules.
    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// Iterates over the suggested rules.
    pub fn rules(&self) -> impl Iterator<Item = &Rule> {
        self.0.keys()
    }

    /// Returns the text of a file with the rules that were already `allowed`, followed by the suggested ones.
    pub fn text(&self, allowed: &Allowed) -> String {
        let mut text = format!(
            "{SUGGESTED}. Each rule hides a difference from the model, and any of them may be a bug.\n\
             # Read the examples, and keep only the rules whose reason you know.\n"
        );
        if !allowed.0.is_empty() {
            text += "\n# Rules from --allow.\n";
            text.extend(allowed.0.iter().map(|rule| format!("{rule}\n")));
        }
        let (later, first): (Vec<_>, Vec<_>) =
            self.0.iter().partition(|(_, found)| found.may_follow);
        let paragraph = |(rule, Suggestion { times, example, .. }): (&Rule, &Suggestion)| {
            let when = if *times == 1 { "Once,".to_owned() } else { format!("{times} times, as") };
            let warning = if rule.ignores_field() { WARNING } else { "" };
            format!("\n# {when} when {example}\n{warning}{rule}\n")
        };
        text.extend(first.into_iter().map(paragraph));
        if !later.is_empty() {
            text += "\n# ---- These appeared only behind a difference in a field, and may follow from it. ----\n";
            text.extend(later.into_iter().map(paragraph));
        }
        text
    }
}
