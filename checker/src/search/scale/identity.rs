//! Identity of a search: everything that must be equal for one run to continue another, or for two processes to
//! work together.

use serde::{Deserialize, Serialize};

use super::settings::Scale;

pub(super) const VERSION: &str = "the version of the checker";

pub(super) const PROPERTIES: &str = "the list of properties";

/// Names and values that identify a search.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Identity(pub(super) Vec<(String, String)>);

impl Identity {
    pub(super) fn with(mut self, name: &str, value: impl ToString) -> Identity {
        self.0.push((name.to_owned(), value.to_string()));
        self
    }

    /// Returns the values that identify the build.
    pub(super) fn of_build(&self, scale: &Scale<'_>) -> Identity {
        Identity(self.0.iter().filter(|(name, _)| is_of_build(name, scale)).cloned().collect())
    }

    /// Removes the values that may differ in a checkpoint: the trusted ones, and those of the build.
    pub(super) fn of_search(mut self, scale: &Scale<'_>) -> Identity {
        self.0.retain(|(name, _)| !is_of_build(name, scale) && !scale.trusted.contains(name));
        self
    }

    /// Removes what is newer than the search `there`: optional values and properties.
    /// Also returns for each of the `properties` whether it stays.
    pub(super) fn without_additions(
        mut self,
        there: &Identity,
        scale: &Scale<'_>,
        properties: &[&str],
    ) -> (Identity, Vec<bool>) {
        let list = format!(", {}, ", there.get(PROPERTIES).unwrap_or_default());
        let is_old = |name: &&str| list.contains(&format!(", {name}, "));
        let old: Vec<_> = properties.iter().copied().filter(is_old).collect();
        self.0.retain(|(name, _)| {
            name != PROPERTIES && (there.get(name).is_some() || !scale.optional.contains(name))
        });
        (self.with(PROPERTIES, old.join(", ")), properties.iter().map(is_old).collect())
    }

    fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    /// Describes the first value in which the search `there` differs from this one; `None` if both are equal.
    pub(super) fn difference(&self, there: &Identity) -> Option<String> {
        self.0.iter().chain(&there.0).find_map(|(name, _)| {
            let [here, there] = [self, there].map(|of| of.get(name).unwrap_or("not set"));
            (here != there).then(|| format!("{name} is {there} there, and {here} here"))
        })
    }
}

fn is_of_build(name: &String, scale: &Scale<'_>) -> bool {
    name == VERSION || scale.build.contains(name)
}
