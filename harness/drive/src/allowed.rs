//! Rules that say in what the servers may differ from the model.

use std::fmt;

use serde::{Deserialize, Serialize};

/// Kind of a difference, and of the rules that allow it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Topic {
    /// The model sends a message, and the server does not.
    Missing,
    /// The server sends a message, and the model does not.
    Extra,
    /// The server sends a message too early on a link that keeps the order of its messages.
    Order,
    /// A field of the state or of a message has another value.
    Field,
    /// The server answers with an error, or its process aborts.
    Error,
}

/// The first word of each form of rule, with its topic, and whether it ends the path.
const WORDS: [(&str, Topic, bool); 6] = [
    ("missing", Topic::Missing, false),
    ("extra", Topic::Extra, false),
    ("order", Topic::Order, false),
    ("ignore", Topic::Field, false),
    ("stop", Topic::Field, true),
    ("error", Topic::Error, true),
];

/// One line of a file of rules, such as `missing VoteReply after stale RequestVote`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Rule {
    pub(crate) topic: Topic,
    /// Kind of a message or an event, or name of a field without the indices of lists.
    pub(crate) name: String,
    /// Cause to which the rule is limited.
    pub(crate) after: Option<Cause>,
    /// Whether the servers go a way of their own after the difference, so that the path ends there.
    pub(crate) stops: bool,
}

/// Event to which a server reacts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Cause {
    /// Kind of the message or timer, or a word such as `restart`.
    pub(crate) name: String,
    /// Whether the event delivers a message that does not change the state of the model.
    pub(crate) is_stale: bool,
}

/// A line that is no rule.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "`{0}` is no rule; expected `missing KIND`, `extra KIND`, `order KIND`, `ignore FIELD`, \
     `stop FIELD` or `error EVENT`, perhaps followed by `after EVENT` or `after stale KIND`"
)]
/// Reason why a line is no rule.
pub struct RuleError(String);

impl Rule {
    /// Parses a line. Returns `None` if the line is empty or only a comment.
    ///
    /// # Errors
    /// The line is no rule.
    pub fn parse(line: &str) -> Result<Option<Rule>, RuleError> {
        let words: Vec<&str> =
            line.split('#').next().unwrap_or_default().split_whitespace().collect();
        let wrong = || RuleError(base::line_process::excerpt(line));
        let cause = |name: &str, is_stale| Some(Cause { name: name.to_owned(), is_stale });
        let (first, name, after) = match words[..] {
            [] => return Ok(None),
            [first, name] => (first, name, None),
            [first, name, "after", event] => (first, name, cause(event, false)),
            [first, name, "after", "stale", event] => (first, name, cause(event, true)),
            _ => return Err(wrong()),
        };
        let (_, topic, stops) =
            WORDS.into_iter().find(|(word, ..)| *word == first).ok_or_else(wrong)?;
        Ok(Some(Rule { topic, name: name.to_owned(), after, stops }))
    }

    /// Whether the rule switches the comparison of a field off, so that it can hide a violation of safety.
    pub fn ignores_field(&self) -> bool {
        self.topic == Topic::Field && !self.stops
    }

    /// Whether the rule covers a kind of message or a field. A rule for a field also covers the fields within it.
    fn covers(&self, topic: Topic, name: &str, cause: &Cause) -> bool {
        let rest = name.strip_prefix(&self.name);
        let fits = |after: &Cause| after.name == cause.name && (cause.is_stale || !after.is_stale);
        self.topic == topic
            && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
            && self.after.as_ref().is_none_or(fits)
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let form =
            WORDS.iter().find(|(_, topic, stops)| (*topic, *stops) == (self.topic, self.stops));
        let word = form.map_or("", |(word, ..)| word);
        write!(f, "{word} {}", self.name)?;
        match &self.after {
            None => Ok(()),
            Some(Cause { name, is_stale: false }) => write!(f, " after {name}"),
            Some(Cause { name, is_stale: true }) => write!(f, " after stale {name}"),
        }
    }
}

impl From<Rule> for String {
    fn from(rule: Rule) -> String {
        rule.to_string()
    }
}

impl TryFrom<String> for Rule {
    type Error = RuleError;

    fn try_from(line: String) -> Result<Rule, RuleError> {
        Rule::parse(&line)?.ok_or(RuleError(line))
    }
}

/// The rules of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Allowed(pub Vec<Rule>);

impl Allowed {
    /// Returns the first rule that covers a kind of message or a field.
    pub(crate) fn find(&self, topic: Topic, name: &str, cause: &Cause) -> Option<&Rule> {
        self.0.iter().find(|rule| rule.covers(topic, name, cause))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rule(line: &str) -> Rule {
        Rule::parse(line).expect("a rule").expect("no comment")
    }

    #[test]
    fn rules_are_printed_as_they_were_read_and_other_lines_are_refused() {
        for line in
            ["missing A", "extra A after B", "order A after stale B", "ignore a.b", "stop a"]
        {
            assert_eq!(rule(&format!(" {line}\t# why\r")).to_string(), line);
        }
        assert_eq!(Rule::parse("  # missing A"), Ok(None));
        for line in ["missing", "missed A", "extra A B", "extra A after", "extra A after old B"] {
            assert!(Rule::parse(line).is_err(), "{line}");
        }
    }

    #[test]
    fn a_rule_covers_only_its_name_the_fields_within_it_and_its_cause() {
        let cause = |name: &str, is_stale| Cause { name: name.to_owned(), is_stale };
        let covers = |name| rule("ignore log").covers(Topic::Field, name, &cause("B", false));
        assert_eq!(["log", "log.term", "logs", "A.log"].map(covers), [true, true, false, false]);
        let causes = [cause("B", false), cause("B", true), cause("C", true)];
        let covered = |line| causes.each_ref().map(|c| rule(line).covers(Topic::Missing, "A", c));
        assert_eq!(covered("missing A"), [true; 3]);
        assert_eq!(covered("missing A after B"), [true, true, false]);
        assert_eq!(covered("missing A after stale B"), [false, true, false]);
        assert_eq!(covered("extra A"), [false; 3]);
    }
}
