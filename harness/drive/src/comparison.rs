//! Compares the answer of an adapter with what the model does in the same step.

use std::cmp::Reverse;

use base::fields::{self, Comparison};
use base::line_process::excerpt;
use registry::{MessageView, compact};
use rustc_hash::FxHashMap;
use serde::Serialize;
use serde_json::Value;

use crate::allowed::{Allowed, Cause, Rule, Topic};
use crate::answer::{Answer, Shown, as_word, kind_of};
use crate::tally::Tally;

/// One way in which a server differs from the model in one step.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Difference {
    /// Kind of the difference.
    pub topic: Topic,
    /// Receiver of the message that differs; `None` for a field of the state.
    pub to: Option<String>,
    /// Kind of the message that differs; `None` for a field of the state.
    pub kind: Option<String>,
    /// Name of the field that differs; the names of nested fields are joined by dots.
    pub field: Option<String>,
    /// The server's value or message; null for a missing message.
    pub seen: Value,
    /// The model's value or message; null for an extra message.
    pub model: Value,
    /// The difference in words, without a full stop.
    pub sentence: String,
    /// The rule that would allow the difference.
    pub rule: Rule,
}

impl Difference {
    /// Whether two runs have had the same difference. The text of an error may contain times and addresses.
    pub(crate) fn is_like(&self, other: &Difference) -> bool {
        self == other || self.topic == Topic::Error && other.topic == Topic::Error
    }
}

/// Merges differences that read alike, and adds their number to the sentence.
pub(crate) fn merged(mut differences: Vec<Difference>) -> Vec<Difference> {
    let mut counts = FxHashMap::<String, u64>::default();
    differences.iter().for_each(|one| *counts.entry(one.sentence.clone()).or_default() += 1);
    differences.retain_mut(|one| {
        let count = counts.remove(&one.sentence);
        one.sentence
            .extend(count.filter(|count| *count > 1).map(|count| format!(" ({count} times)")));
        count.is_some()
    });
    differences
}

/// Compares the answers to one question, and counts in `tally` what was compared.
pub(crate) struct Comparer<'a> {
    pub(crate) allowed: &'a Allowed,
    pub(crate) tally: &'a mut Tally,
    /// Name of the server that has answered.
    pub(crate) server: &'a str,
    pub(crate) cause: Cause,
    pub(crate) keeps_order: bool,
    pub(crate) differences: Vec<Difference>,
    /// Whether anything was compared: the list of messages, or a field.
    pub(crate) is_judged: bool,
    /// Whether a rule ends the path at this step.
    pub(crate) stops: bool,
}

impl Comparer<'_> {
    /// Records that the server has failed in the step. The model never does.
    pub(crate) fn error(&mut self, text: &str) {
        self.is_judged = true;
        self.add(Difference {
            topic: Topic::Error,
            to: None,
            kind: None,
            field: None,
            seen: text.into(),
            model: Value::Null,
            sentence: format!(
                "{} fails, but the model does not: {}",
                self.server,
                text.trim_end_matches('.')
            ),
            rule: Rule {
                topic: Topic::Error,
                name: self.cause.name.clone(),
                after: None,
                stops: true,
            },
        });
    }

    /// Compares the state after the step.
    pub(crate) fn state(&mut self, answer: &Answer<'_>, model: &Value) {
        let nothing = Value::Object(serde_json::Map::new());
        let seen = answer.state.unwrap_or(&nothing);
        if answer.state.is_some() || model.is_object() {
            let comparison = fields::compare(seen, model);
            let is_empty = |name: &String| {
                model.get(name).map(|value| {
                    value.is_null()
                        || value == 0
                        || value == false
                        || value.as_array().is_some_and(Vec::is_empty)
                })
            };
            self.tally.has_states |= answer.state.is_some();
            self.tally.shown_empty.extend(
                comparison.equal.iter().filter(|name| is_empty(name) == Some(true)).cloned(),
            );
            if answer.state.is_some() && self.cause.name == "restart" {
                self.tally.vanished.extend(
                    comparison
                        .left_out
                        .iter()
                        .filter(|name| is_empty(name) == Some(false))
                        .cloned(),
                );
            }
            self.fields(comparison, None);
        }
    }

    /// Compares the messages. Returns for each message of the model the index of the server's message, if there is one.
    pub(crate) fn messages(
        &mut self,
        seen: &[Shown<'_>],
        model: &[MessageView],
    ) -> Vec<Option<usize>> {
        self.is_judged = true;
        let partners = self.pair(seen, model);
        for (index, (expected, partner)) in model.iter().zip(&partners).enumerate() {
            let (from, to, kind) = (&expected.from, &expected.to, kind(&expected.message));
            let Some(partner) = *partner else {
                let sentence = format!(
                    "{from} sends no {kind} to {to}, but the model sends {}",
                    compact(&expected.message)
                );
                let values = (Value::Null, expected.message.clone());
                self.message(Topic::Missing, (to, &kind), values, sentence);
                continue;
            };
            self.tally.messages += 1;
            let comparison =
                seen[partner].message.map(|seen| fields::compare(seen, &expected.message));
            match comparison {
                Some(comparison) => self.fields(comparison, Some(expected)),
                None => drop(self.tally.fields.left_out.insert(kind.clone())),
            }
            let mut earlier = model.iter().zip(&partners).take(index);
            let overtaken = earlier.find(|(other, place)| {
                (&other.from, &other.to) == (from, to) && place.is_some_and(|place| place > partner)
            });
            if let Some((other, _)) = overtaken.filter(|_| self.keeps_order) {
                let other = self::kind(&other.message);
                let sentence = format!(
                    "{from} sends {kind} to {to} before {other}, but the model sends it afterwards"
                );
                let values = (expected.message.clone(), expected.message.clone());
                self.message(Topic::Order, (to, &kind), values, sentence);
            }
        }
        for (_, extra) in
            seen.iter().enumerate().filter(|(index, _)| !partners.contains(&Some(*index)))
        {
            let (from, to) = (extra.from.unwrap_or(self.server), excerpt(extra.to.unwrap_or("?")));
            let text = extra.message.map_or("a message".to_owned(), |m| excerpt(&compact(m)));
            let sentence =
                format!("{} sends {text} to {to}, but the model does not", excerpt(from));
            let message = extra.message.cloned().unwrap_or_default();
            self.message(
                Topic::Extra,
                (extra.to.unwrap_or("?"), &kind(&message)),
                (message, Value::Null),
                sentence,
            );
        }
        partners
    }

    /// Pairs messages of the same kind and receiver. Pairs with fewer differences come first, then those that agree in
    /// more fields, and then the order of sending decides.
    fn pair(&self, seen: &[Shown<'_>], model: &[MessageView]) -> Vec<Option<usize>> {
        let mut pairs = Vec::new();
        for (ours, expected) in model.iter().enumerate() {
            for (theirs, shown) in seen.iter().enumerate() {
                let is_from = shown.from.is_none_or(|from| from == expected.from);
                if is_from && shown.may_be(&expected.to, &expected.message) {
                    let found = shown.message.map(|seen| fields::compare(seen, &expected.message));
                    let Comparison { differences, equal, .. } = found.unwrap_or_default();
                    let counted =
                        differences.iter().filter(|d| !self.is_ignored(&general(&d.field))).count();
                    let named = equal.len() + usize::from(shown.to.is_some());
                    if counted == 0 || !self.may_be_replaced(expected) {
                        pairs.push(((counted, differences.len(), Reverse(named)), ours, theirs));
                    }
                }
            }
        }
        pairs.sort_unstable();
        let mut partners = vec![None; model.len()];
        for (_, ours, theirs) in pairs {
            if partners[ours].is_none() && !partners.contains(&Some(theirs)) {
                partners[ours] = Some(theirs);
            }
        }
        partners
    }

    /// Whether messages of this kind may be both missing and extra. A message with other fields is then another
    /// message.
    fn may_be_replaced(&self, message: &MessageView) -> bool {
        let kind = kind(&message.message);
        [Topic::Missing, Topic::Extra]
            .iter()
            .all(|topic| self.allowed.find(*topic, &kind, &self.cause).is_some())
    }

    fn is_ignored(&self, field: &str) -> bool {
        self.allowed.find(Topic::Field, field, &self.cause).is_some_and(|rule| !rule.stops)
    }

    /// Records the comparison of the fields of a message, or of the state if `message` is `None`.
    fn fields(&mut self, comparison: Comparison, message: Option<&MessageView>) {
        let whole = || message.map_or("state".to_owned(), |sent| kind(&sent.message));
        let name = |field: &str| if field.is_empty() { whole() } else { general(field) };
        self.tally.fields.left_out.extend(comparison.left_out.iter().map(|field| name(field)));
        self.tally.fields.unknown.extend(comparison.unknown.iter().map(|field| name(field)));
        let differing = comparison.differences.iter().map(|difference| &difference.field);
        for field in comparison.equal.iter().chain(differing).map(|field| name(field)) {
            if !self.is_ignored(&field) {
                self.is_judged = true;
                self.tally.values += 1;
                self.tally.fields.compared.insert(field);
            }
        }
        for fields::Difference { field, seen, model, .. } in comparison.differences {
            let rule = Rule { topic: Topic::Field, name: name(&field), after: None, stops: false };
            let value = excerpt(&seen.to_string());
            let sentence = match message {
                None if field.is_empty() => {
                    format!("{} has the state {value}, but the model has {model}", self.server)
                }
                None => {
                    format!("{} has `{field}` = {value}, but the model has {model}", self.server)
                }
                Some(MessageView { from, to, .. }) => {
                    let (kind, short) =
                        (whole(), field.split_once('.').map_or(&*field, |(_, rest)| rest));
                    format!(
                        "{from} sends {kind} to {to} with `{short}` = {value}, but the model with {model}"
                    )
                }
            };
            let (to, kind) = (message.map(|sent| sent.to.clone()), message.map(|_| whole()));
            let field = Some(field);
            self.add(Difference {
                topic: Topic::Field,
                to,
                kind,
                field,
                seen,
                model,
                sentence,
                rule,
            });
        }
    }

    /// Records a difference that concerns a whole message.
    fn message(
        &mut self,
        topic: Topic,
        (to, kind): (&str, &str),
        (seen, model): (Value, Value),
        sentence: String,
    ) {
        let rule =
            Rule { topic, name: kind.to_owned(), after: Some(self.cause.clone()), stops: false };
        let (to, kind) = (Some(to.to_owned()), Some(kind.to_owned()));
        self.add(Difference { topic, to, kind, field: None, seen, model, sentence, rule });
    }

    fn add(&mut self, difference: Difference) {
        match self.allowed.find(difference.topic, &difference.rule.name, &self.cause) {
            Some(rule) => {
                *self.tally.allowed.entry(rule.clone()).or_default() += 1;
                self.stops |= rule.stops;
            }
            None => self.differences.push(difference),
        }
    }
}

/// Returns the kind of a message as rules name it; `message` if the message is no variant.
pub(crate) fn kind(message: &Value) -> String {
    as_word(kind_of(message).unwrap_or("message"))
}

/// Returns the name of a field without the indices of lists, as rules name it.
fn general(field: &str) -> String {
    let names: Vec<_> = field.split('.').filter(|name| name.parse::<usize>().is_err()).collect();
    if names.is_empty() { "state".to_owned() } else { as_word(&names.join(".")) }
}
