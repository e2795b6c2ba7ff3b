//! Finds ordinary bounds for a path of a search with unbounded faults.

use checker::search::{Path, guarded};
use checker::system::{Environment, Spent};

use crate::bounds::{PURGE, UNBOUNDED_FAULTS};
use crate::instance::Instance;
use crate::listed_protocol::{Listed, instance_with_property};
use crate::request::Request;
use crate::shrunk::execute;
use crate::view::{EventView, StateView};

/// Settings that switch a reduction off, for a path that it would leave out.
const WITHOUT_REDUCTIONS: [(&str, u8); 3] = [(PURGE, 0), ("stale", 1), ("downtime", 1)];

/// A path, and an instance with bounded faults that allows it.
pub struct WithinBounds {
    /// The instance.
    pub instance: Box<dyn Instance>,
    /// The path, with the scope's script.
    pub path: Path<StateView, EventView>,
    /// Number of steps of the script.
    pub prefix_steps: usize,
}

/// Executes a path of an instance with unbounded faults again, with its bounds raised as far as the path needs. Returns
/// `None` if the protocol has no such bounds. The path can then be saved and replayed with its own instance.
pub fn within_bounds(
    protocol: &'static dyn Listed,
    unbounded: &dyn Instance,
    property: &str,
    path: &Path<StateView, EventView>,
) -> Option<WithinBounds> {
    let lifted = &unbounded.unbounded_faults()?.lifted;
    let mut request = Request::of(unbounded).without(UNBOUNDED_FAULTS);
    let plain = protocol.instance(&request).ok()?;
    let bounds = plain.bounds();
    let value =
        |bound: &str| bounds.iter().find(|(name, _)| *name == bound).map(|(_, value)| value.number);
    // Goes backwards, so that `crashes` decides if the same bound sets the restarts.
    for limit in lifted.iter().rev() {
        let excess = excess(plain.environment(), path.last().spent.as_ref()?, limit)?;
        if excess > 0 {
            let bound = [*limit]
                .into_iter()
                .chain(plain.bounds_behind(limit))
                .find(|one| value(one).is_some())?;
            request = request.with(bound, u64::from(value(bound)?) + excess);
        }
    }
    let mut requests = vec![request];
    for (bound, off) in WITHOUT_REDUCTIONS
        .into_iter()
        .filter(|(bound, _)| *bound == PURGE || value(bound).is_some())
    {
        requests.extend(requests.clone().into_iter().map(|request| request.with(bound, off)));
    }
    let steps = &path.steps[unbounded.simulated().0.script().len()..];
    requests.iter().find_map(|request| {
        let instance = instance_with_property(protocol, request, Some(property)).ok()?;
        let path = guarded(|| execute(&*instance, property, steps)).ok()??;
        Some(WithinBounds { prefix_steps: path.len() - steps.len(), instance, path })
    })
}

/// Returns by how many events a run has exceeded a limit.
fn excess(environment: &Environment, spent: &Spent, limit: &str) -> Option<u64> {
    let (spent, allowed) = match limit {
        "crashes" => (spent.crashes, environment.crashes),
        "restarts" => (spent.restarts, environment.restarts),
        "duplicates" => (spent.duplicates, environment.duplicates),
        timer => {
            let index = environment.timers.iter().position(|(name, _)| *name == timer)?;
            (*spent.timers.get(index)?, environment.timers[index].1)
        }
    };
    Some(spent.saturating_sub(allowed).into())
}
