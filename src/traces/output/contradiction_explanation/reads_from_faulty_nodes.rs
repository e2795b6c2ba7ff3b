//! Names the faults of the nodes that answered the reads of a contradiction.

use history::{Clock, FaultPeriod, Operation};

use super::{Contradiction, label};
use crate::shared::output::formatting::and;

/// Descriptions of a node that has a fault. The first text of a pair is a part of the fault's name: with the
/// fault `pause` or `start-pause`, a node is "paused".
const NODE_STATES: [(&str, &str); 9] = [
    ("pause", "paused"),
    ("kill", "down"),
    ("power-loss", "down"),
    ("corrupt", "down"),
    ("wipe", "down, and without its data,"),
    ("partition", "separated from other nodes"),
    ("mute", "unable to send to other nodes"),
    ("deaf", "unable to receive from other nodes"),
    ("delay", "slowed down by delayed messages"),
];

/// Says which reads were answered by a node that had a fault. A fault is named only if it may have hidden
/// earlier operations from the node: the fault began before the read returned, and the last of the earlier
/// operations was called before the fault ended.
pub(super) fn sentences(contradiction: &Contradiction<'_>) -> Vec<String> {
    let Contradiction { history, operations, .. } = contradiction;
    let faults = history.fault_periods();
    let mut told: Vec<(String, Vec<String>)> = Vec::new();
    for (index, operation) in operations.iter().enumerate() {
        let Some(node) = operation.node.filter(|_| super::has_result(operation.function)) else {
            continue;
        };
        let node = history.names.text(node);
        let earlier = operations.iter().filter(|other| other.end() < operation.call);
        let missed = earlier.map(|other| other.call).max().unwrap_or(operation.call);
        let is_about = |fault: &&FaultPeriod<'_>| {
            fault.names(node)
                && fault.from <= operation.end()
                && fault.to.unwrap_or(u64::MAX) >= missed
        };
        // If several faults may have hidden earlier operations from the node, the one that ended last is named.
        let lasted = |fault: &&FaultPeriod<'_>| fault.to.unwrap_or(fault.from);
        let Some(fault) = faults.iter().filter(is_about).max_by_key(lasted) else { continue };
        let what = format!("{node}, which {}", what_happened(contradiction, operation, fault));
        match told.iter_mut().find(|(known, _)| *known == what) {
            Some((_, labels)) => labels.push(label(index)),
            None => told.push((what, vec![label(index)])),
        }
    }
    let sentence = |(what, labels): (String, Vec<String>)| {
        let names: Vec<_> = labels.iter().map(String::as_str).collect();
        format!("{} came from {what}.", and(&names))
    };
    told.into_iter().map(sentence).collect()
}

/// Describes the state of the node during the fault, with the times of the fault.
fn what_happened(
    contradiction: &Contradiction<'_>,
    operation: &Operation,
    fault: &FaultPeriod<'_>,
) -> String {
    let word =
        NODE_STATES.iter().find(|(part, _)| fault.name.contains(part)).map(|(_, word)| *word);
    let word = word.map_or_else(|| format!("subject to `{}`", fault.name), str::to_owned);
    let is_over = fault.to.is_some_and(|to| to < operation.call);
    let verb = if is_over { "had been" } else { "was" };
    let base = contradiction.history.zero();
    let time = |at: u64| match contradiction.history.clock {
        Clock::Nanoseconds => format!("{:.2}", at.saturating_sub(base) as f64 / 1e9),
        Clock::Order => at.saturating_sub(base).to_string(),
    };
    let unit = if contradiction.history.clock == Clock::Nanoseconds { " s" } else { "" };
    match fault.to {
        Some(to) if time(to) == time(fault.from) => format!("{verb} {word} at {}{unit}", time(to)),
        Some(to) => format!("{verb} {word} from {} to {}{unit}", time(fault.from), time(to)),
        None => format!(
            "was {word} at {}{unit}; the end of this fault is not recorded",
            time(fault.from)
        ),
    }
}
