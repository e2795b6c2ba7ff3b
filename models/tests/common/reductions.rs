//! Comparisons of searches with and without a reduction. A reduction leaves out behaviour that changes no
//! verdict, so that a search has fewer states to explore.
//!
//! Every reduction is a bound that has the same name in all protocols. Protocols without this bound are
//! skipped.

use checker::search::PropertyVerdict;
use checker::{Engine, Verdict};
use registry::CheckReport;
use testing::slow_test_sample;

use super::protocol_contract::assert_none;
use super::{FAST, Protocol, check, instance, steps};

/// One in `SHARE` comparisons belongs to the sample that a test run performs.
const SHARE: u64 = 8;

/// Whether to skip the comparison that `item` identifies, because it does not belong to the sample. `most` is
/// the limit on the distinct states of the comparison, and `compared` is the number of comparisons of this
/// protocol so far. The first fast comparison of a protocol is never skipped, so that every run compares each
/// protocol.
fn is_left_out(item: &impl std::hash::Hash, compared: u32, most: u64) -> bool {
    let is_needed = compared == 0 && most <= FAST;
    !is_needed && !slow_test_sample::selects(item, SHARE)
}

/// A reduction of the state space, which a bound switches on and off.
#[derive(Clone, Copy, Debug)]
pub struct Reduction {
    /// Name of the bound.
    pub bound: &'static str,
    /// Value of the bound that switches the reduction off.
    pub without: u8,
    /// Value of the bound that switches the reduction on.
    pub with: u8,
    /// Whether the shortest paths to all violations and examples keep their lengths.
    pub keeps_lengths: bool,
}

/// Removes messages from the network as soon as they can no longer have an effect.
pub const PURGE: Reduction = Reduction { bound: "purge", without: 0, with: 1, keeps_lengths: true };

/// Lets nothing else happen between the crash and the restart of an actor.
pub const DOWNTIME: Reduction =
    Reduction { bound: "downtime", without: 1, with: 0, keeps_lengths: false };

/// Changes of bounds that make a scope smaller. Many protocols share these bounds; the bounds that a protocol
/// does not have are ignored.
const SMALLER: [&[(&str, u8)]; 5] = [
    &[],
    &[("commands", 0)],
    &[("crashes", 0), ("restarts", 0)],
    &[("crashes", 0), ("restarts", 0), ("commands", 0)],
    &[("crashes", 0), ("restarts", 0), ("commands", 0), ("numbers", 1), ("passes", 4)],
];

/// Bounds to change in a scope, as pairs of name and value.
pub type Set = Vec<(&'static str, u8)>;

/// Returns the protocols that have this reduction, and prints the names of those that do not.
fn protocols_with(reduction: Reduction) -> Vec<Protocol> {
    let has = |protocol: &Protocol| {
        let has = protocol.bounds().iter().any(|bound| bound.name == reduction.bound);
        if !has {
            println!("{} is skipped: it has no bound `{}`", protocol.name(), reduction.bound);
        }
        has
    };
    models::PROTOCOLS.iter().copied().filter(has).collect()
}

/// Returns the changes of bounds that make scopes of this protocol smaller, without duplicates.
pub fn smaller(protocol: Protocol) -> Vec<Set> {
    let has = |name: &str| protocol.bounds().iter().any(|bound| bound.name == name);
    let mut sets: Vec<Set> = Vec::new();
    for set in SMALLER {
        let set: Set = set.iter().copied().filter(|(name, _)| has(name)).collect();
        if !sets.contains(&set) {
            sets.push(set);
        }
    }
    sets
}

/// Runs a search without and with a reduction, and returns both reports. Returns `None` if the search without
/// the reduction has more than `most` distinct states.
fn compare(
    protocol: Protocol,
    (scope, bug): (&str, Option<&str>),
    set: &[(&'static str, u8)],
    reduction: Reduction,
    most: u64,
) -> Option<(CheckReport, CheckReport)> {
    let found = |value: u8| {
        let set = [set, &[(reduction.bound, value)]].concat();
        check(&*instance(protocol, scope, bug, &set), Engine::Quorate, 2, most)
    };
    let without = found(reduction.without);
    if without.report.cut.is_some() {
        println!(
            "{} {scope} {bug:?} {set:?} is not compared: more than {most} states without the \
             reduction `{}`",
            protocol.name(),
            reduction.bound
        );
        return None;
    }
    Some((without, found(reduction.with)))
}

/// Verifies that a reduction changes no verdict in the scope `small` and in smaller variants of it. Skips
/// variants that have more than `most` distinct states without the reduction; at least one variant has to
/// remain for each protocol.
pub fn verdicts_do_not_change(reduction: Reduction, most: u64) {
    let mut wrong = Vec::new();
    for protocol in protocols_with(reduction) {
        let mut compared = 0;
        for set in smaller(protocol) {
            let item = (reduction.bound, protocol.name(), &set);
            if is_left_out(&item, compared, most) {
                continue;
            }
            let pair = compare(protocol, ("small", None), &set, reduction, most);
            let Some((without, with)) = pair else { continue };
            compared += 1;
            if judgements(&without, reduction) != judgements(&with, reduction) {
                wrong.push(format!(
                    "{} small {set:?}, {}:\n  without {:?}\n     with {:?}",
                    protocol.name(),
                    reduction.bound,
                    judgements(&without, reduction),
                    judgements(&with, reduction)
                ));
            }
            if with.report.distinct > without.report.distinct {
                wrong.push(format!("{} {set:?}: the reduction adds states", protocol.name()));
            }
        }
        if compared == 0 && (most <= FAST || slow_test_sample::is_everything()) {
            wrong.push(format!("{}: no space is small enough to compare", protocol.name()));
        }
    }
    assert_none(&wrong);
}

type Judgements = Vec<(&'static str, PropertyVerdict, Option<usize>)>;

fn judgements(found: &CheckReport, reduction: Reduction) -> Judgements {
    let lengths = |steps: Option<usize>| steps.filter(|_| reduction.keeps_lengths);
    let properties = found.report.properties.iter();
    properties.map(|p| (p.name, p.verdict, lengths(steps(found, p)))).collect()
}

/// Verifies that every seeded bug violates the same property with and without a reduction. Skips bugs that
/// are not found within `most` distinct states without the reduction; at least one bug has to remain for each
/// protocol.
pub fn bugs_are_still_found(reduction: Reduction, most: u64) {
    let mut wrong = Vec::new();
    for protocol in protocols_with(reduction) {
        let mut compared = 0;
        for bug in protocol.bugs() {
            let item = (reduction.bound, protocol.name(), bug.name);
            if is_left_out(&item, compared, most) {
                continue;
            }
            let search = (bug.scope, Some(bug.name));
            let pair = compare(protocol, search, &[], reduction, most);
            let Some((without, with)) = pair else { continue };
            compared += 1;
            let (left, right) = (violation(&without, reduction), violation(&with, reduction));
            if left != right || without.report.verdict != Verdict::Violated {
                let name = protocol.name();
                wrong.push(format!("{name} {}: without {left:?}, with {right:?}", bug.name));
            }
        }
        if compared == 0 && (most <= FAST || slow_test_sample::is_everything()) {
            wrong.push(format!("{}: no bug is found early enough to compare", protocol.name()));
        }
    }
    assert_none(&wrong);
}

fn violation(found: &CheckReport, reduction: Reduction) -> Option<(&'static str, Option<usize>)> {
    let (name, path) = found.report.counterexample()?;
    let steps = path.len() - found.prefix_steps;
    Some((name, reduction.keeps_lengths.then_some(steps)))
}
