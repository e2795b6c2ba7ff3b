//! Code that several protocols share: names, majorities, stable storage and links that can be cut. Code is here
//! only if it is identical in all of them. Rules that merely look alike stay in the folders of their protocols.

mod actor_names_and_sets;
mod leader_goals;
mod network_partition;
mod optional;
mod stable;
#[cfg(test)]
pub mod test_actor;
#[cfg(test)]
pub mod test_violation_explanation;

use std::ops::Range;
use std::time::Duration;

use checker::system::{Course, Place, Protocol};

pub(crate) use actor_names_and_sets::role;
pub use actor_names_and_sets::{Member, Members, Name, Servers};
pub use leader_goals::{leader_goals, leader_lasts, leadership};
pub use network_partition::Link;
pub use optional::Optional;
pub use stable::Stable;

/// The duration that protocols set for their timers. The range is empty, because a search ignores it: a
/// timer may fire at any time, and safety must not depend on timing.
pub const ANY_TIME: Range<Duration> = Duration::ZERO..Duration::ZERO;

/// Returns how many of `members` are a majority, so that any two majorities have a member in common. With
/// `is_half_enough`, a seeded bug, half of them are enough.
pub fn majority(members: u8, is_half_enough: bool) -> usize {
    let half = usize::from(members) / 2;
    if is_half_enough { half.max(1) } else { half + 1 }
}

/// Finds the step since which a path satisfies the `sometimes` property with this name. `what` describes the step.
pub fn reached<P: Protocol>(run: &Course<'_, P>, property: &str, what: &str) -> Option<Place> {
    let property = run.protocol.properties().into_iter().find(|known| known.name == property)?;
    Some(run.made(what, |state| property.is_satisfied(run.protocol, state)))
}

/// Checks that the bounds on crashes and restarts fit together.
///
/// # Errors
/// There are more restarts than crashes. The surplus could never happen, because only a crashed actor
/// restarts.
pub fn check_restarts(restarts: u8, crashes: u8) -> Result<(), String> {
    if restarts > crashes {
        return Err(format!(
            "restarts = {restarts} is more than crashes = {crashes}, but only a crashed actor can \
             restart; raise crashes or lower restarts"
        ));
    }
    Ok(())
}
