//! The stage that follows the search of a model's scope: unbounded faults after bounded ones, or the other way round.

use checker::{SearchError, Watch};
use registry::{Listed, Request, UNBOUNDED_FAULTS};
use simulation::stages::{Need, Stages};

use super::plan::Plan;
use crate::shared::progress;

/// Budget of set-states for unbounded faults in each scope but the default one. The user has not asked for this search,
/// so it must add little to the time of `--scope all`.
const SET_STATES: u64 = 30_000;

/// Adds that stage, if the first has passed and leaves something to it.
pub(super) fn add(
    plan: &Plan<'_>,
    protocol: &'static dyn Listed,
    stages: &mut Stages<'_>,
    watch: &Watch,
) -> Result<(), SearchError> {
    let Some(first) = stages.done[0].exhausted().map(|first| &*first.instance) else {
        return Ok(());
    };
    let (asked, is_default) = (&plan.asked.request, first.scope() == "default");
    let is_plain = asked.set.is_empty()
        && asked.bug.is_none()
        && (plan.is_for_all_scopes() || is_default && asked.scope.is_none());
    let (request, need) = match first.unbounded_faults() {
        Some(unbounded) if !unbounded.left_out.is_empty() => {
            (Request::of(first).without(UNBOUNDED_FAULTS), Need::Required)
        }
        None if is_plain && protocol.adds_unbounded_faults() => (
            Request::of(first).with(UNBOUNDED_FAULTS, 1),
            Need::Extra((!is_default).then_some(SET_STATES)),
        ),
        _ => return Ok(()),
    };
    match protocol.instance(&request) {
        Ok(second) => {
            _ = stages.search(second, need, |second, options| {
                progress::checking(second, options, watch)
            })?
        }
        Err(error) => stages.skip("the search with unbounded faults", error.to_string()),
    }
    Ok(())
}
