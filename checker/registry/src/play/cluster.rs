//! The picture of a cluster along a path of any scope, for the ring of a scenario.

use checker::system::Links;
use serde::Serialize;

use super::{Badge, PlayError};
use crate::instance::Instance;
use crate::paths::walk::states_along;
use crate::systems::untyped_system::UntypedSystem;
use crate::view::EventView;

/// The servers and links of a cluster.
#[derive(Clone, Debug, Serialize)]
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
    let system = instance.simulated().0;
    if !system.has_free_play() {
        return Err(PlayError::NotPlayable);
    }
    let (earlier, last) = states_along(system, path)?;
    let badges = |state| (0..system.actors()).map(|actor| system.badge(state, actor)).collect();
    let badges = earlier.iter().chain([&last]).map(badges).collect();
    Ok(Cluster { links: links(system), badges })
}

pub(super) fn links(system: &dyn UntypedSystem) -> Vec<(usize, usize)> {
    Links::full(system.actors())
        .pairs()
        .filter(|(one, other)| system.are_linked(*one, *other))
        .collect()
}
