//! Finds higher bounds with which a path can go on.

use checker::search::guarded;

use crate::listed_protocol::Listed;
use crate::paths::walk::states_along;
use crate::request::Request;
use crate::view::EventView;

/// The switch without which a crashed actor restarts before anything else happens. No search notes it as reached.
const DOWNTIME: &str = "downtime";

/// The end of a path in one instance.
struct End {
    /// Number of possible events.
    events: usize,
    /// The bounds that may prevent others, with their values.
    blocking: Vec<(&'static str, u8)>,
}

/// Raises each bound that prevents an event at the end of a path, just enough to allow one more. Returns the new
/// values, with which the path is still possible. Empty if no such bound exists.
pub fn raised_bounds(
    protocol: &'static dyn Listed,
    request: &Request,
    path: &[EventView],
) -> Vec<(&'static str, u8)> {
    // Catches panics, because a script need not work with other bounds.
    let end = |request: &Request| guarded(|| end_of(protocol, request, path)).ok().flatten();
    let mut raised = Vec::new();
    let Some(End { mut events, blocking }) = end(request) else { return raised };
    let mut request = request.clone();
    for (name, value) in blocking {
        let spec = protocol.bounds().iter().find(|spec| spec.name == name);
        let helpful = (value..=spec.map_or(0, |spec| spec.max)).skip(1).find_map(|higher| {
            let more = end(&request.clone().with(name, higher))?.events;
            (more > events).then_some((higher, more))
        });
        if let Some((higher, more)) = helpful {
            request = request.with(name, higher);
            events = more;
            raised.push((name, higher));
        }
    }
    raised
}

fn end_of(protocol: &'static dyn Listed, request: &Request, path: &[EventView]) -> Option<End> {
    let instance = protocol.instance(request).ok()?;
    let system = instance.simulated().0;
    let (_, state) = states_along(system, path).ok()?;
    let events = system.possible(&state).len();
    let mut reached = system.bounds_reached();
    reached.extend(reached.clone().into_iter().flat_map(|limit| instance.bounds_behind(limit)));
    reached.push(DOWNTIME);
    let bounds = instance.bounds().into_iter().filter(|(name, _)| reached.contains(name));
    Some(End { events, blocking: bounds.map(|(name, value)| (name, value.number)).collect() })
}
