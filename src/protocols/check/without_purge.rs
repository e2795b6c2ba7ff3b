//! Searches again if a handler reacts to a message that `is_obsolete` has removed, as after an edit of the handler.

use checker::search::Cut;
use checker::{SearchError, Watch};
use registry::{Instance, Listed, Request, instance_with_property};

use super::plan::Plan;
use crate::shared::output;

/// Returns the instance to search instead after such an error, and tells the user. `None` after other errors, and if
/// the search of `watch` was interrupted.
pub(super) fn instead(
    plan: &Plan<'_>,
    (protocol, searched): (&'static dyn Listed, Request),
    (error, watch): (&SearchError, &Watch),
) -> Option<Box<dyn Instance>> {
    let found = error.wrongly_obsolete()?;
    if watch.stopped() == Some(Cut::Interrupt) {
        return None;
    }
    let request = searched.with("purge", 0);
    let other = instance_with_property(protocol, &request, plan.asked.example.as_deref()).ok();
    let other = other.filter(|other| !other.environment().purge)?;
    output::warning(&format!(
        "scope {}: {found}\nThe scope is searched again without this reduction, as with `--set purge=0`.",
        other.scope()
    ));
    Some(other)
}
