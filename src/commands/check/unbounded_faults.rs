//! The search with unbounded faults that follows a bounded one unasked.

use std::time::Duration;

use checker::{Engine, Options, Verdict};
use models::registry::{CheckReport, Instance, Listed, Request, UNBOUNDED_FAULTS};

use super::plan::Plan;
use crate::output::check::result_data::Added;
use crate::progress;
use crate::runtime::error::Failure;
use crate::runtime::interrupt::Watches;

/// Limits for each of all scopes. The one on set-states usually comes first, and is the same on every machine.
const SOON: (u64, Duration) = (30_000, Duration::from_secs(5));

/// Searches an instance again with unbounded faults, if it holds, and the user has asked for nothing in particular.
pub(super) fn after(
    (plan, options): (&Plan<'_>, &Options),
    (protocol, instance, checked): (&'static dyn Listed, &dyn Instance, &CheckReport),
    watches: &Watches,
) -> Result<Option<Added>, Failure> {
    let holds = instance.judge(checked).verdict == Verdict::Holds;
    if !protocol.adds_unbounded_faults() || !is_plain(plan) || !holds {
        return Ok(None);
    }
    let Ok(instance) = protocol.instance(&Request::of(instance).with(UNBOUNDED_FAULTS, 1)) else {
        return Ok(None);
    };
    let mut options = Options { coverage: false, ..options.clone() };
    let limits = &mut options.limits;
    limits.time = limits.time.map(|time| time.saturating_sub(checked.report.elapsed));
    if plan.is_for_all_scopes() {
        limits.states = Some(SOON.0);
        limits.time = limits.time.into_iter().chain([SOON.1]).min();
    }
    let watch = watches.next();
    let checked = progress::checking(&*instance, &options, &watch)?;
    Ok(Some(Added { instance, checked, remarks: watch.remarks() }))
}

fn is_plain(plan: &Plan<'_>) -> bool {
    let (asked, options) = (&plan.asked, &plan.options);
    (asked.request.scope.is_none() || plan.is_for_all_scopes())
        && asked.request.set.is_empty()
        && asked.request.bug.is_none()
        && asked.example.is_none()
        && asked.liveness.network.is_none()
        && !asked.coverage
        && options.engine == Engine::Quorate
        && options.limits.states.is_none()
        && options.limits.depth.is_none()
}
