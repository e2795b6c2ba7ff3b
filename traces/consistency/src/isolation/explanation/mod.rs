//! Turns transactions that break a level into findings: leaves out every transaction that is not needed, finds the
//! shortest cycle among the others, and names it.

mod facts;
mod names;
mod sentences;

use super::finding::{Dependency, Finding};
use super::graph::Graph;
use super::level::Level;
use super::observed::Observed;
use super::search::{Decision, decide};
use super::words::Words;
use base::sort::SharedSort;
use facts::Facts;
use linearize::common::budget::Budget;

/// Largest number of transactions among which a cycle is searched for an argument. The time grows with its cube.
const MOST_IN_AN_ARGUMENT: usize = 200;

/// Returns a finding for each weakest level that the transactions at `places` in the history break. They are known to
/// break `level`.
pub(super) fn explain(
    words: Words<'_>,
    observed: &Observed,
    (places, level): (&[u32], Level),
    budget: &Budget<'_>,
) -> Vec<Finding> {
    let places = observed.with_sources(places);
    let part = observed.restricted(&places);
    // Ambiguous reads never break a level of visibility, and their writers would take part without being named.
    let certain = part.without_ambiguous_reads().restricted(&places);
    let mut findings: Vec<Finding> = Vec::new();
    for other in Level::distinct().filter(|other| Level::strongest_for(words.0).implies(*other)) {
        let part = if other.has_visibility() { &certain } else { &part };
        let is_weakest = !findings.iter().any(|known| other.implies(known.level));
        if is_weakest && (other.implies(level) || breaks(part, other, budget) == Some(true)) {
            let (core, is_minimal) = shrink(part, places.clone(), other, budget);
            findings.push(Finding {
                is_minimal,
                ..finding(words, &part.restricted(&core), core, other)
            });
        }
    }
    findings
}

/// Whether the transactions break a level, or `None` if a limit was reached.
fn breaks(observed: &Observed, level: Level, budget: &Budget<'_>) -> Option<bool> {
    let decision = decide(observed, &Graph::new(observed, level, budget).ok()?, budget).ok()?;
    Some(matches!(decision, Decision::Cycle | Decision::Impossible(_)))
}

/// Leaves out transactions as long as the rest breaks the level, first in large groups. Also returns whether each of
/// the remaining ones is known to be needed.
fn shrink(
    observed: &Observed,
    mut places: Vec<u32>,
    level: Level,
    budget: &Budget<'_>,
) -> (Vec<u32>, bool) {
    let (mut size, mut smaller) = (places.len(), None);
    while size > 1 {
        size = size.div_ceil(2);
        // Goes from the end, so that the earliest example remains.
        let mut end = places.len();
        while end > 0 {
            let start = end.saturating_sub(size);
            let rest = [&places[..start], &places[end..]].concat();
            let part = smaller.as_ref().unwrap_or(observed).restricted(&rest);
            match breaks(&part, level, budget) {
                Some(true) => (places, smaller) = (rest, Some(part)),
                Some(false) => {}
                None => return (places, false),
            }
            end = start;
        }
    }
    (places, true)
}

/// Explains why `observed`, which was restricted to `places`, breaks a level and no weaker one.
fn finding(words: Words<'_>, observed: &Observed, mut places: Vec<u32>, level: Level) -> Finding {
    places.sort_by_number(|&place| words.0.operations[place as usize].call);
    let is_small = places.len() <= MOST_IN_AN_ARGUMENT;
    let facts = is_small
        .then(|| Facts::until_a_cycle(observed, &places, level, !words.0.has_no_clock))
        .flatten();
    let cycle =
        facts.iter().flat_map(|(facts, cycle)| cycle.iter().map(|&index| &facts.all[index]));
    let place = |transaction: u32| observed.transactions[transaction as usize].place;
    let dependency = |fact: &facts::Fact| Dependency {
        from: place(fact.from),
        to: place(fact.to),
        kind: fact.kind,
        key: fact.key,
    };
    let cycle: Vec<Dependency> = cycle.map(dependency).collect();
    let anomaly = names::anomaly(&cycle, places.len(), level, !observed.assumed.is_empty());
    let common_name = names::common(anomaly, &cycle, level, words.0);
    let (sentences, keys) = match &facts {
        Some((facts, cycle)) => sentences::of_cycle(words, facts, cycle, &places),
        None => sentences::without_cycle(observed, &places, level),
    };
    Finding {
        anomaly,
        level,
        count: None,
        transactions: places,
        cycle,
        sentences,
        is_minimal: true,
        common_name,
        keys,
        timing: level.timing,
    }
}
