//! Describes real code behind an adapter: its bounds, its timers, and what could not be checked in it.

use adapter::{CountedTimer, Unchecked};
use checker::system::NetworkKind;
use registry::Instance;

use super::instance::bounds_in_force;
use crate::shared::output::formatting::{OPEN, UNBROKEN, paragraph, width};

/// Lists the invariants that were not checked, grouped by the reason, and what was `not_explored`.
pub(crate) fn not_checked(invariants: &[Unchecked], not_explored: &[&str]) -> Vec<String> {
    let mut groups: Vec<(String, Vec<&str>)> = Vec::new();
    for invariant in invariants {
        let reason = match (invariant.ruled_out_by, invariant.lacks.first()) {
            (Some(field), _) => format!("`{field}`"),
            (None, Some(field)) => format!("no{UNBROKEN}`{field}`"),
            (None, None) => "--skip".to_owned(),
        };
        match groups.iter_mut().find(|(known, _)| *known == reason) {
            Some((_, names)) => names.push(invariant.name),
            None => groups.push((reason, vec![invariant.name])),
        }
    }
    let groups = groups.iter().map(|(reason, names)| format!("{} ({reason})", names.join(", ")));
    groups.chain(not_explored.iter().map(ToString::to_string)).collect()
}

/// Returns the same as lines of a report.
pub(crate) fn left_out(invariants: &[Unchecked], not_explored: &[&str]) -> String {
    let mut text = String::new();
    for group in not_checked(invariants, &[]) {
        let label = if text.is_empty() { "  not checked  " } else { "               " };
        text += &paragraph(label, &group, width());
    }
    text + &paragraph("  not explored ", &not_explored.join(", "), width())
}

pub(crate) fn goals(reached: &[&str]) -> String {
    let goals: Vec<_> = reached.iter().map(|goal| format!("`{goal}`")).collect();
    match goals.is_empty() {
        true => String::new(),
        false => paragraph(
            "  goals        ",
            &format!("random runs reached {} once their faults were healed", goals.join(", ")),
            width(),
        ),
    }
}

/// Limit on the timers that a line names. There are hundreds if their names have numbers in them.
const MOST_TIMERS: usize = 8;

/// Says against which bound each timer has counted.
pub(crate) fn timers(timers: &[CountedTimer]) -> String {
    let groups = timers.chunk_by(|one, other| one.bound == other.bound).map(|group| {
        let names = group.iter().take(MOST_TIMERS).map(|timer| format!("`{}`", timer.name));
        let rest =
            (group.len() > MOST_TIMERS).then(|| format!("and {} more", group.len() - MOST_TIMERS));
        let names: Vec<_> = names.chain(rest).collect();
        format!("{} counted as {}", names.join(", "), group[0].bound)
    });
    groups.collect::<Vec<_>>().join("; ")
}

pub(crate) fn remarks(on_fields: &[String], others: &[String]) -> String {
    let line = |label: &str, remark: &String| {
        format!("{OPEN}{}{OPEN:#}\n", paragraph(label, remark, width()).trim_end())
    };
    let on_fields = on_fields.iter().map(|remark| line("  field   ", remark));
    on_fields.chain(others.iter().map(|remark| line("  remark  ", remark))).collect()
}

/// Lists all bounds that apply to the network. Unlike those of a model, they are few, so 0 is shown too.
pub(crate) fn bounds(instance: &dyn Instance) -> String {
    let foreign: &[&str] = match instance.environment().network {
        NetworkKind::Ordered => &["duplicates", "stale"],
        NetworkKind::Unordered => &["disconnects"],
    };
    let all = bounds_in_force(instance).into_iter().filter(|(name, _)| !foreign.contains(name));
    // `terms 0` means no limit, but would seem to allow no election.
    let all = all.filter(|(name, value)| *name != "terms" || value.number > 0);
    all.map(|(name, value)| format!("{name}{UNBROKEN}{value}")).collect::<Vec<_>>().join(", ")
}
