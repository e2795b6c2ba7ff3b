//! Other readings of an ignored field: as a part of the key, a status or a version. `arguments` has the readings as an
//! argument of some functions.

use std::collections::BTreeSet;

use rustc_hash::{FxHashMap, FxHashSet};

use super::arguments;
use super::guess::{Guess, Judged, OWN_MODEL, is_about_transport, option};
use super::usage::{FEW, Usage, has_found_something, observes};
use crate::Operation;
use crate::ignored::{Side, is_set};
use crate::meanings::{End, extend_keys};
use crate::rewrites::tell_writes_apart;

pub(super) fn guesses(judged: Judged<'_>) -> Vec<Guess<'_>> {
    let history = judged.history;
    let mut all = Vec::new();
    // An object of the user's own gets every argument.
    for field in
        history.ignored.fields.iter().filter(|one| judged.object.is_some() || one.name != "value")
    {
        let usage = Usage::of(history, field);
        if judged.holds {
            all.extend(usage.against_pass());
        } else if field.is_status {
            all.extend(usage.status());
        } else if field.side != Side::Result {
            all.extend(
                [usage.key(), usage.status()]
                    .into_iter()
                    .flatten()
                    .filter(|_| !usage.is_harmless()),
            );
            all.extend(arguments::against_violation(&usage, judged));
        }
    }
    let versions = history.operations.iter().map(|one| one.version.map(|version| version.get()));
    if judged.holds
        && history.revisions.answers.is_empty()
        && judged.object.is_some()
        && versions.clone().any(|one| one.is_some())
    {
        let guess = Guess::new(
            "a read has the `version` of the write that it has seen",
            format!("{OWN_MODEL}, or give --field version=ignore"),
        );
        all.extend(
            tell_writes_apart(history, versions.collect()).map(|change| guess.tried_by(change)),
        );
    }
    all
}

impl<'a> Usage<'a> {
    fn against_pass(&self) -> Vec<Guess<'a>> {
        if self.field.is_status || self.is_harmless() {
            return Vec::new();
        }
        let writes = self.users(|one| !observes(self.history, one));
        match self.field.side {
            Side::Result => vec![self.unchecked()],
            _ if !writes.is_empty() => arguments::against_pass(self, writes),
            _ if self.is_version() && self.falls(|one| !observes(self.history, one)) => {
                vec![self.unchecked()]
            }
            _ if self.is_version() => {
                let marks = self.values.iter().map(|value| is_set(value).then_some(*value));
                Vec::from_iter(
                    tell_writes_apart(self.history, marks.collect())
                        .map(|change| self.unchecked().tried_by(change)),
                )
            }
            _ => Vec::from_iter(self.key().filter(|_| self.is_name())),
        }
    }

    fn key(&self) -> Option<Guess<'a>> {
        let (field, history) = (self.field, self.history);
        // A version as a part of the key would explain any history.
        let is_version =
            self.is_version() && self.values.iter().collect::<FxHashSet<_>>().len() > FEW;
        let can_be_key =
            field.side < Side::Answer && !is_version && !self.follows_from(|one| one.key);
        let guess = self
            .guess("is part of the key", &format!("give {}", option("field", &field.name, "key")));
        can_be_key.then(|| match history.ignored.are_values_derived {
            // Each operation may belong to another key than its values were derived for.
            true => guess
                .tried_by_ending(self.carriers().map(|(place, ..)| place).collect(), End::Unknown),
            false => guess.tried_by(|other| extend_keys(other, &field.values)),
        })
    }

    /// A value can tell of a failure, unless it comes with a result, or is the only one that its function has. A text
    /// that successes lack is a remark, unless it is about the transport, or stands in the field `error`.
    fn status(&self) -> Option<Guess<'a>> {
        let name = &self.field.name;
        let of_call = self
            .history
            .ignored
            .fields
            .iter()
            .find(|one| one.side == Side::Call && one.name == *name);
        let of_call = of_call.map(|call| call.values.by_operation(self.values.len()));
        let answers = || {
            self.acknowledged().filter(|(place, _, value)| {
                of_call.as_ref().is_none_or(|call| call[*place] != *value)
            })
        };
        let mut by_function = FxHashMap::<_, FxHashSet<&str>>::default();
        for (_, one, value) in answers() {
            by_function.entry(one.function).or_default().insert(value);
        }
        let successes = FxHashSet::from_iter(
            answers()
                .filter(|(_, one, _)| has_found_something(self.history, one))
                .map(|(.., value)| value),
        );
        let may_fail = |(_, one, value): &(usize, &Operation, &str)| {
            let others = &by_function[&one.function];
            let is_code = others.len() > 1
                && (!others.contains("")
                    || *value == "true"
                    || name == "error"
                    || self.field.is_status);
            !value.is_empty()
                && !successes.contains(value)
                && (is_code || is_about_transport(value))
        };
        let places = Vec::from_iter(answers().filter(may_fail).map(|(place, ..)| place));
        let values = BTreeSet::from_iter(places.iter().map(|place| self.values[*place]));
        if successes.len() > FEW || values.len() > FEW && successes.len() > 1 {
            return None;
        }
        let example = values.iter().max_by_key(|value| is_about_transport(value))?;
        let unknown = option("outcome", &format!("{name}:{example}"), "unknown");
        let shown = Vec::from_iter(values.iter().copied().take(FEW)).join("`, `");
        let guess = self.guess(
            &format!("tells of failures (`{shown}`)"),
            &format!("give {unknown} (or =fail, =absent, =ok)"),
        );
        Some(guess.tried_by_ending(places, End::Unknown))
    }
}
