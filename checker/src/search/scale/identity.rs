//! Identity of a search: everything that must be equal for one run to continue another, or for two processes to
//! work together.

use serde::{Deserialize, Serialize};

pub(super) const VERSION: &str = "the version of the checker";

/// Names and values that identify a search.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Identity(pub(super) Vec<(String, String)>);

impl Identity {
    pub(super) fn with(mut self, name: &str, value: impl ToString) -> Identity {
        self.0.push((name.to_owned(), value.to_string()));
        self
    }

    /// Removes the trusted values, and with them the version of this crate.
    pub(super) fn without(mut self, trusted: &[String]) -> Identity {
        self.0.retain(|(name, _)| trusted.iter().all(|one| name != one && name != VERSION));
        self
    }

    /// Describes the first value in which the search `there` differs from this one; `None` if both are equal.
    pub(super) fn difference(&self, there: &Identity) -> Option<String> {
        let value = |of: &Identity, name: &str| {
            let found = of.0.iter().find(|(known, _)| known == name);
            found.map_or_else(|| "not set".to_owned(), |(_, value)| value.clone())
        };
        self.0.iter().chain(&there.0).find_map(|(name, _)| {
            let (here, there) = (value(self, name), value(there, name));
            (here != there).then(|| format!("{name} is {there} there, and {here} here"))
        })
    }
}
