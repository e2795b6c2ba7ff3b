//! Numbers for the names in logs, so that a line has a fixed size.

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

/// A name, or a set of names, by its number in the [`Glossary`].
pub type Id = u32;

/// The names, and the sets of names, in all files.
#[derive(Default)]
pub struct Glossary {
    names: Vec<String>,
    ids: FxHashMap<String, Id>,
    sets: Vec<Vec<Id>>,
    set_ids: FxHashMap<Vec<Id>, Id>,
    /// Second names of servers, each with the usual one.
    pub(crate) aliases: FxHashMap<Id, Id>,
    /// The names of files that stand for servers which no line names.
    pub files: Vec<Id>,
    /// Whether some time names its zone, and was converted to UTC.
    pub has_zones: bool,
}

impl Glossary {
    pub(crate) fn id(&mut self, name: &str) -> Id {
        self.ids.get(name).copied().unwrap_or_else(|| {
            self.ids.insert(name.to_owned(), self.names.len() as Id);
            self.names.push(name.chars().filter(|c| !c.is_control()).take(200).collect());
            self.names.len() as Id - 1
        })
    }

    /// Returns the name with this number.
    pub fn name(&self, id: Id) -> &str {
        &self.names[id as usize]
    }

    /// Returns the usual name of a server that may have several.
    pub(crate) fn usual(&self, name: Id) -> Id {
        *self.aliases.get(&name).unwrap_or(&name)
    }

    /// Returns `None` for the empty set.
    pub(crate) fn set(&mut self, mut members: Vec<Id>) -> Option<Id> {
        members.sort_by_number(|member| u64::from(*member));
        members.dedup();
        members.first()?;
        Some(*self.set_ids.entry(members).or_insert_with_key(|members| {
            self.sets.push(members.clone());
            self.sets.len() as Id - 1
        }))
    }

    /// Returns the members of a set, in the order of their numbers. `None` is the empty set.
    pub fn members(&self, set: Option<Id>) -> &[Id] {
        set.map_or(&[], |set| &self.sets[set as usize])
    }
}
