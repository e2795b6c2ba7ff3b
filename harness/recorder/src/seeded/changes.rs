//! What a user can change in a replay, such as the level of logging.

use super::recipe::Recipe;
use crate::{Error, Procfile, System};

/// Changes to the nodes of a recording. Its faults and its workload stay.
#[derive(Debug, Default)]
pub struct Changes {
    /// The command of all nodes.
    pub node_command: Option<String>,
    /// The command of each node.
    pub procfile: Option<Procfile>,
    /// Settings of a built-in system, each in place of any with its name.
    pub settings: Vec<(String, String)>,
    /// Environment variables of all commands.
    pub variables: Vec<(String, String)>,
}

impl Changes {
    /// Whether nothing changes.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.node_command.is_none()
            && self.procfile.is_none()
            && self.settings.is_empty()
            && self.variables.is_empty()
    }

    pub(super) fn apply(&self, recipe: &mut Recipe, system: &dyn System) -> Result<(), Error> {
        if let Some(why) = self.why_unfit(recipe, system) {
            return Err(Error::Plan(why));
        }
        let command = self.procfile.as_ref().map(Procfile::node_command);
        recipe.node_command = command.or(self.node_command.clone()).or(recipe.node_command.take());
        recipe.settings.retain(|(old, _)| self.settings.iter().all(|(new, _)| new != old));
        recipe.settings.extend_from_slice(&self.settings);
        recipe.variables.extend(self.variables.iter().cloned());
        match self.is_empty() {
            true => Ok(()),
            false => recipe.refuse_secrets(system),
        }
    }

    fn why_unfit(&self, recipe: &Recipe, system: &dyn System) -> Option<String> {
        let sorted = |mut names: Vec<String>| {
            names.sort();
            names
        };
        let has_other_names =
            |file: &Procfile| sorted(file.names()) != sorted(recipe.hosts.clone());
        let has_own_nodes = recipe.node_command.is_some();
        let why = if !self.settings.is_empty() && (has_own_nodes || !system.has_settings()) {
            "--set does not reach the servers of this recording; change their command, or a variable"
        } else if !has_own_nodes && (self.node_command.is_some() || self.procfile.is_some()) {
            "Quorate has chosen the commands of this recording's nodes; change them with --set"
        } else if self.procfile.is_some() && recipe.hosts.is_empty() {
            "this recording has no Procfile; use --node-command"
        } else if self.procfile.as_ref().is_some_and(has_other_names) {
            return Some(format!("the Procfile needs the names {}", recipe.hosts.join(", ")));
        } else if self.node_command.is_some() && !recipe.hosts.is_empty() {
            "each node of this recording has a command of its own; use --procfile"
        } else {
            return None;
        };
        Some(why.to_owned())
    }
}
