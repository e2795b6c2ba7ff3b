//! The picture of a cluster along a path of any scope, for the ring of a scenario.

use checker::system::Links;
use serde::Serialize;

use super::{Badge, PlayError};
use crate::instance::Instance;
use crate::paths::walk::states_along;
use crate::systems::untyped_system::Playable;
use crate::view::EventView;

/// The servers and links of a cluster.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Cluster {
    /// All links, as pairs of indices of actors.
    pub links: Vec<(usize, usize)>,
    /// For each state from the end of the scope's script on, a badge for each actor that is running.
    pub badges: Vec<Vec<Option<Badge>>>,
}

/// Executes a path, and describes the cluster in each of its states.
///
/// # Errors
/// The protocol has no free play, or a step is impossible.
pub fn cluster_along(instance: &dyn Instance, path: &[EventView]) -> Result<Cluster, PlayError> {
    let system = instance.simulated().ok_or(PlayError::NotPlayable)?.0;
    let rules = system.playable().ok_or(PlayError::NotPlayable)?;
    let actors = system.steppable().actors();
    let (earlier, last) = states_along(system, path)?;
    let badges = |state| (0..actors).map(|actor| rules.badge(state, actor)).collect();
    let badges = earlier.iter().chain([&last]).map(badges).collect();
    Ok(Cluster { links: links(rules, actors), badges })
}

pub(super) fn links(rules: &dyn Playable, actors: usize) -> Vec<(usize, usize)> {
    Links::full(actors).pairs().filter(|(one, other)| rules.are_linked(*one, *other)).collect()
}
