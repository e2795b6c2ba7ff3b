//! Counts how much of the servers' answers was compared, and what was left out or allowed.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use crate::allowed::Rule;

/// Counts of what was compared.
#[derive(Clone, Debug, Default)]
pub struct Tally {
    /// Counts for each kind of event, such as `deliver RequestVote`. Crashes are missing: they have no answer.
    pub events: BTreeMap<String, EventTally>,
    /// Number of messages that both the servers and the model sent.
    pub messages: u64,
    /// Number of compared values in states and messages.
    pub values: u64,
    /// Names of the fields that were met.
    pub(crate) fields: Compared,
    /// Fields that the state after a restart has left out, although they are not empty in the model.
    pub(crate) vanished: BTreeSet<String>,
    /// Fields of the state that were shown while they were empty, so that leaving them out means something else.
    pub(crate) shown_empty: BTreeSet<String>,
    /// Whether some answer had a state.
    pub(crate) has_states: bool,
    /// The first answer that had fields, but nothing to compare.
    pub(crate) odd_answer: Option<String>,
    /// For each rule that was needed, the number of differences that it allowed.
    pub allowed: BTreeMap<Rule, u64>,
}

/// Counts for one kind of event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct EventTally {
    /// Number of questions.
    pub steps: u64,
    /// Number of answers in which anything was compared.
    pub judged: u64,
    /// Number of answers without `sent`.
    pub without_messages: u64,
}

/// Names of the fields of states and messages, without the indices of lists.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Compared {
    /// Fields that were compared.
    pub compared: BTreeSet<String>,
    /// Fields of the model that the adapter never showed.
    pub left_out: BTreeSet<String>,
    /// Fields of the adapter that the model never had.
    pub unknown: BTreeSet<String>,
}

impl Tally {
    /// Returns the kinds of events for which nothing at all was compared.
    pub fn unjudged(&self) -> Vec<&str> {
        let unjudged = self.events.iter().filter(|(_, counts)| counts.judged == 0);
        unjudged.map(|(kind, _)| kind.as_str()).collect()
    }

    /// Says why the answers may hide a difference, although none was found.
    pub fn doubt(&self) -> Option<String> {
        let mut lost = self
            .vanished
            .difference(&self.shown_empty)
            .filter(|name| self.fields.compared.contains(*name));
        let lost = lost.next().map(|name| {
            format!(
                "`{name}` is missing after a restart, so it may be lost; also show null, 0 and []"
            )
        });
        let odd = self.odd_answer.as_ref().filter(|_| self.has_states);
        lost.or(
            odd.map(|answer| format!("the answer {answer} has no `state`, and may be a failure"))
        )
    }

    /// Returns the names of the fields. A field that was compared in some step is in no other list.
    pub fn fields(&self) -> Compared {
        let Compared { compared, left_out, unknown } = &self.fields;
        let is_compared = |name: &String| {
            let mut rests = compared.iter().filter_map(|field| field.strip_prefix(name));
            rests.any(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let others = |names: &BTreeSet<String>| {
            names.iter().filter(|name| !is_compared(name)).cloned().collect()
        };
        Compared {
            compared: compared.clone(),
            left_out: others(left_out),
            unknown: others(unknown),
        }
    }
}
