//! Describes an instance of a protocol: its name, its bounds, and the parts that had no effect.

use checker::system::{Ignored, UnboundedFaults};
use registry::{BoundSetting, Covered, Instance, UNBOUNDED_FAULTS};

use crate::shared::output::formatting::{OPEN, UNBROKEN, paragraph, width};

/// Names what was checked: the protocol, the bug and the scope.
pub(crate) fn subject(instance: &dyn Instance) -> String {
    let bug = instance.bug().map(|bug| format!(" with the bug `{}`", bug.name));
    format!("{}{}, scope {}", instance.protocol(), bug.unwrap_or_default(), instance.scope())
}

/// Names what was checked as a class of JUnit.
pub(crate) fn class(instance: &dyn Instance) -> String {
    let bug = instance.bug().map_or(String::new(), |bug| format!(".{}", bug.name));
    format!("{}.{}{bug}", instance.protocol(), instance.scope())
}

/// Lists the bounds with their values, except for those with the value 0, and for `purge`, which changes no verdict.
pub(crate) fn bounds(bounds: &[(&str, BoundSetting)]) -> String {
    let named = bounds.iter().filter(|(name, value)| value.number > 0 && *name != "purge");
    let named = named.map(|(name, value)| format!("{name}{UNBROKEN}{value}"));
    named.collect::<Vec<_>>().join(", ")
}

/// Returns the bounds that are in force: all, except those that unbounded faults have lifted.
pub(crate) fn bounds_in_force(instance: &dyn Instance) -> Vec<(&'static str, BoundSetting)> {
    let mut bounds = instance.bounds();
    if let Some(UnboundedFaults { lifted, .. }) = instance.unbounded_faults() {
        bounds.retain(|(name, _)| {
            !lifted.contains(name) && ![UNBOUNDED_FAULTS, "losses", "downtime"].contains(name)
        });
    }
    bounds
}

/// Returns a sentence for each part of the protocol that has had no effect in the check of an instance.
pub(crate) fn ignored(instance: &dyn Instance) -> Vec<&'static str> {
    instance.ignored().into_iter().map(Ignored::sentence).collect()
}

/// Returns a highlighted paragraph for each [ignored] part. Each paragraph begins with `label`.
pub(crate) fn warnings(label: &str, instance: &dyn Instance) -> String {
    let warning =
        |sentence| format!("{OPEN}{}{OPEN:#}\n", paragraph(label, sentence, width()).trim_end());
    ignored(instance).into_iter().map(warning).collect()
}

/// Names a kind of event in a few words.
pub(crate) fn event_kind(covered: &Covered) -> String {
    let what = match covered.kind {
        "timeout" => "timer",
        "deliver" => "message",
        "client" => "command",
        kind => kind,
    };
    [what, covered.subject().unwrap_or_default()].join(" ").trim_end().to_owned()
}
