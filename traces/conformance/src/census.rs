//! Finds out which fields the lines of a log have, so that a report can say what was not checked.

use std::collections::BTreeSet;

use serde::Serialize;

use crate::cluster::servers::{Server, Servers};

/// Number of unknown names that are kept, because a log may use values as keys.
const MOST_UNKNOWN: usize = 100;

/// Name of the group that has the variables of a server.
pub(crate) const STATE: &str = "state";

/// Names of fields that were not checked, such as `state.voted_for` or `VoteReply.granted`.
#[derive(Clone, Debug, Default, Serialize)]
pub struct UncheckedFields {
    /// Fields and kinds of messages that the lines have, and the format does not.
    pub unknown: Vec<String>,
    /// Fields of the format that no line has.
    pub left_out: Vec<String>,
    /// Fields that some restarts, or some messages of their kind, lack.
    pub incomplete: Vec<String>,
}

/// The fields that the lines so far have shown or lacked.
#[derive(Default)]
pub(crate) struct Census {
    /// For the state and each kind of message, its fields.
    groups: Vec<(&'static str, Vec<Field>)>,
    unknown: BTreeSet<String>,
    /// The servers that have had a line.
    started: Servers,
    /// Buffer for a full name, because most logs have an unknown field in every line.
    name: String,
}

/// A field of the format, with whether some line has it, and whether some line lacks it.
struct Field {
    name: &'static str,
    is_shown: bool,
    is_missed: bool,
}

impl Census {
    /// Notes which fields of a group a line shows. Each call for a group must list the same fields.
    pub(crate) fn count(&mut self, group: &'static str, fields: &[(&'static str, bool)]) {
        let index =
            self.groups.iter().position(|(known, _)| *known == group).unwrap_or_else(|| {
                let new = |&(name, _)| Field { name, is_shown: false, is_missed: false };
                self.groups.push((group, fields.iter().map(new).collect()));
                self.groups.len() - 1
            });
        for (field, (_, is_shown)) in self.groups[index].1.iter_mut().zip(fields) {
            field.is_shown |= is_shown;
            field.is_missed |= !is_shown;
        }
    }

    /// Notes the variables of a line, of which the first three must survive a restart.
    pub(crate) fn count_state(
        &mut self,
        server: Server,
        is_start: bool,
        fields: &[(&'static str, bool)],
    ) {
        self.count(STATE, fields);
        if is_start && self.started.contains(server) {
            self.count("start", &fields[..3]);
        }
        self.started = self.started.with(server);
    }

    /// Notes fields that the format does not have. `group` is empty for those at the top of a line.
    pub(crate) fn add_unknown(&mut self, group: &str, names: &[impl AsRef<str>]) {
        for name in names {
            self.name.clear();
            self.name.extend([group, if group.is_empty() { "" } else { "." }]);
            self.name.extend(name.as_ref().chars().filter(|c| !c.is_control()).take(60));
            if !self.unknown.contains(&self.name) {
                self.unknown.insert(self.name.clone());
            }
            // Keeps the first names of the alphabet, so that the order of keys has no effect.
            if self.unknown.len() > MOST_UNKNOWN {
                self.unknown.pop_last();
            }
        }
    }

    /// Notes the fields that a line shows, and that the format reads only elsewhere.
    pub(crate) fn add_unread(&mut self, group: &str, fields: &[(&str, bool)], read: &[&str]) {
        for (name, _) in fields.iter().filter(|(name, is_shown)| *is_shown && !read.contains(name))
        {
            self.add_unknown(group, &[name]);
        }
    }

    pub(crate) fn unchecked(&self) -> UncheckedFields {
        let unknown = self.unknown.iter().cloned().collect();
        let mut unchecked = UncheckedFields { unknown, ..UncheckedFields::default() };
        for (group, fields) in &self.groups {
            for field in fields.iter().filter(|field| field.is_missed) {
                let name = format!("{group}.{}", field.name);
                match field.is_shown {
                    false => unchecked.left_out.push(name),
                    // A variable need not be in every line, because it keeps its value between them.
                    true if *group == STATE => {}
                    true => unchecked.incomplete.push(name),
                }
            }
        }
        unchecked
    }
}
