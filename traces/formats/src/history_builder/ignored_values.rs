//! Keeps the values that readers pass over, and gives them the meanings that the user has stated.

use std::borrow::Cow;
use std::sync::Arc;

use base::sort::SharedSort;
use base::spelling::{Written, is_same};

use super::HistoryBuilder;
use super::unjudged_fields::has_unjudged_argument;
use super::unread_fields::Within;
use crate::syntax::json_members::{Members, written};
use crate::syntax::json_scalar::Scalar;
use history::ignored::{Column, Field, Side, UNSTATED, is_measure_or_id};
use history::meanings::{End, OutcomeMeaning, Role, decode, drop_results, extend_keys, set_ends};

/// Number of fields whose values are kept. A recording may use values as the names of fields.
const MOST_FIELDS: usize = 100;

/// The field with which Jepsen marks the operations after a system has had time to recover.
const FINAL: &str = "final?";

impl HistoryBuilder<'_> {
    /// Keeps and names the unknown fields of the current operation, and empties `fields`.
    #[inline]
    pub fn ignore_fields(
        &mut self,
        within: Within,
        side: Side,
        fields: &mut Vec<Written<'_>>,
        line: u32,
    ) {
        if fields.is_empty() {
            return;
        }
        fields.sort_unstable();
        if fields.iter().any(|(name, value)| name == FINAL && *value == "true") {
            self.mark_as_final();
        }
        for (name, value) in fields.drain(..).filter(|(name, _)| !within.is_harmless(name)) {
            self.ignore(&name, side, value);
            if self.current.is_none() || !self.is_explained(&name) {
                self.unknown_field(&name, line);
            }
        }
    }

    /// Keeps the unknown fields of a request of etcd, each as a flag of the operations from `first` on, and names them. One
    /// in the call may ask for anything, so it keeps the history from passing.
    pub fn ignore_flags(
        &mut self,
        within: Within,
        side: Side,
        mut names: Vec<Cow<'_, str>>,
        first: usize,
        line: u32,
    ) {
        names.retain(|name| !within.is_harmless(name) && !self.has_role(name));
        names.sort_unstable();
        for name in names {
            for place in first..self.history.operations.len() {
                self.current = Some(place as u32);
                self.ignore(&name, side, "true");
            }
            self.current = None;
            self.unknown_field(&name, line).hides_answers |=
                side == Side::Call && !is_measure_or_id(&name);
        }
    }

    /// Does as [`Self::ignore_member`] for all fields that can matter.
    pub fn ignore_members(
        &mut self,
        within: Within,
        object: &str,
        side: Side,
        fields: &Members<'_>,
    ) {
        if matches!(fields.get(FINAL), Some(Scalar::Bool(true))) {
            self.mark_as_final();
        }
        for (name, value) in fields.0.iter().filter(|(name, _)| !within.is_harmless(name)) {
            self.ignore_member(object, name, side, value);
        }
    }

    /// Ends the workload at the call of the current operation, if that is the first final one.
    fn mark_as_final(&mut self) {
        let operation = self.current.and_then(|place| self.history.operations.get(place as usize));
        self.history.workload_end =
            operation.map(|one| one.call).into_iter().chain(self.history.workload_end).min();
    }

    /// Keeps a field of the current operation that was parsed from a JSON `object`.
    pub fn ignore_member(&mut self, object: &str, name: &str, side: Side, value: &Scalar<'_>) {
        match value {
            _ if self.ignored.fields.iter().any(|one| one.is_harmless && one.name == name) => {}
            Scalar::Text(text) => self.ignore(name, side, text),
            Scalar::Nothing | Scalar::Bool(_) | Scalar::Int(_) => {
                self.ignore(name, side, &value.shown())
            }
            _ => self.ignore(name, side, written(object, name).unwrap_or_default()),
        }
    }

    /// Keeps the value of a field of the current operation, if there is one.
    pub fn ignore(&mut self, name: &str, side: Side, written: &str) {
        let Some(operation) = self.current else { return };
        let count = self.ignored.fields.len();
        let known = self.ignored.fields.iter().position(|one| one.side == side && one.name == name);
        if known.is_none() && count < MOST_FIELDS {
            let is_harmless = is_measure_or_id(name) && !self.is_explained(name);
            let values = Column::default();
            self.ignored.fields.push(Field {
                name: name.to_owned(),
                side,
                is_harmless,
                is_status: false,
                values,
            });
        }
        let field = self.ignored.fields.get_mut(known.unwrap_or(count));
        if let Some(field) = field.filter(|field| !field.is_harmless) {
            let inside = written.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
            let plain = if matches!(written, "null" | "nil") { "" } else { written };
            field.values.push(operation, inside.or(written.strip_prefix(':')).unwrap_or(plain));
        }
    }

    /// Keeps the error of the current operation. If it `is_misplaced` in a call or a success, it counts as any field.
    pub fn keep_error(&mut self, error: &str, is_misplaced: bool, line: u32) {
        if is_misplaced {
            self.unused_field("error", "unless the type is `fail` or `info`", line);
            self.ignore("error", Side::Answer, error);
        } else if let Some(operation) = self.current {
            self.ignored.errors.push(operation, error);
        }
    }

    /// Whether the user has said what a field means.
    pub fn is_explained(&self, name: &str) -> bool {
        self.has_role(name) || self.options.outcomes.iter().any(|one| one.value_of(name).is_some())
    }

    fn has_role(&self, name: &str) -> bool {
        self.options.fields.iter().any(|one| is_same(&one.name, name))
    }

    /// Applies the user's meanings once, after the last operation. What has none stays in the history as ignored.
    pub fn apply_meanings(&mut self) {
        if std::mem::replace(&mut self.are_meanings_applied, true) {
            return;
        }
        self.keep_unjudged_arguments();
        Arc::make_mut(&mut self.history.ignored).absent = self.ignored.absent;
        self.ignored.fields.sort_cold_by_key(|field| (field.name.clone(), field.side));
        if !self.options.outcomes.is_empty() {
            self.apply_outcomes();
        }
        self.apply_roles();
        let mut ignored = std::mem::take(&mut self.ignored);
        ignored.fields.retain(|field| !field.is_harmless && !self.has_role(&field.name));
        ignored.are_puts_explained = self.put_returns().is_some();
        self.history.ignored = Arc::new(ignored);
    }

    fn apply_outcomes(&mut self) {
        let meanings = &self.options.outcomes;
        let count = self.history.operations.len();
        let mut ends = vec![None; count];
        for (place, error) in self.ignored.errors.cells() {
            ends[place] = OutcomeMeaning::of_error(meanings, error);
        }
        let errors = self.ignored.errors.by_operation(count);
        for meaning in meanings {
            for field in &mut self.ignored.fields {
                let Some(value) = meaning.value_of(&field.name) else { continue };
                let mut is_explained = vec![false; count];
                for (place, _) in field.values.cells().filter(|(_, text)| *text == value) {
                    is_explained[place] = true;
                    // A status that was left at 0 does not outweigh a timeout.
                    if meaning.end != End::Ok || errors[place] == UNSTATED {
                        ends[place].get_or_insert(meaning.end);
                    }
                }
                field.is_status = true;
                field.values.rearrange(|place| (!is_explained[place]).then_some(place));
            }
        }
        self.ignored.errors.rearrange(|place| ends[place].is_none().then_some(place));
        let ends = ends.into_iter().enumerate().filter_map(|(place, end)| Some((place, end?)));
        set_ends(&mut self.history, ends);
    }

    fn apply_roles(&mut self) {
        for meaning in &self.options.fields {
            let name = &meaning.name;
            let field = self.ignored.fields.iter().find(|field| is_same(&field.name, name));
            match (meaning.role, field) {
                (Role::Key, Some(field)) => extend_keys(&mut self.history, &field.values),
                (Role::Key, None) => {
                    self.notice(
                        &format!(
                            "--field {name}=key has no effect: there is no such unknown field"
                        ),
                        1,
                    );
                }
                (Role::Ignore, _) if is_same(name, "result") => drop_results(&mut self.history),
                (Role::Ignore, _) if is_same(name, "version") => {
                    self.history.operations.iter_mut().for_each(|one| one.version = None);
                }
                (Role::Ignore, _) => {}
                (Role::Encoded(encoding), _) => {
                    decode(&mut self.history, encoding);
                    self.ignored.is_encoding_stated = true;
                }
            }
        }
    }

    /// Treats the arguments that no built-in object takes as an ignored field. They may name a lock, allow a stale
    /// read, or be the condition of a deletion.
    fn keep_unjudged_arguments(&mut self) {
        for place in 0..self.history.operations.len() {
            let operation = &self.history.operations[place];
            if has_unjudged_argument(operation) {
                let argument = self.history.names.show(operation.argument).to_string();
                self.current = Some(place as u32);
                self.ignore("value", Side::Call, &argument);
            }
        }
    }
}
