//! Says which faults a finding needs, and how a search leaves them out.

use recorder::Fault;
use recorder::seeded::{Parameter, SearchSpace};

use crate::harness::output::finding::Need;
use crate::harness::record::examiner::Examined;
use crate::harness::record::plan::ON_ALL_NODES;

/// Returns the kinds of faults of a shrunk run, each with the most nodes that it has hit at once.
pub(super) fn of(run: &Examined, space: &SearchSpace<'_>) -> Vec<Need> {
    let mut needs: Vec<Need> = Vec::new();
    for fault in run.diagnosis.injected() {
        let nodes = fault.nodes.split(',').count();
        match needs.iter_mut().find(|need| need.fault == fault.fault) {
            Some(need) => need.nodes = need.nodes.max(nodes),
            None => needs.push(Need {
                fault: fault.fault.clone(),
                nodes,
                of: run.recipe.nodes,
                without: None,
            }),
        }
    }
    if !space.fixed.contains(&Parameter::Schedule) {
        needs.iter_mut().for_each(|need| need.without = without(need, space));
    }
    needs
}

/// Returns the value of `--without` after which no run has such a fault.
fn without(need: &Need, space: &SearchSpace<'_>) -> Option<String> {
    let needed = Fault::parse(&need.fault)?;
    // Each of the other kills does all that a plain one does.
    let is_alike = |kind: &&Fault| {
        **kind == needed || kind.is_kill() && needed.is_kill() && needed != Fault::PowerLoss
    };
    let is_on_all = need.nodes == need.of && need.of > 1;
    let end = if is_on_all { ON_ALL_NODES } else { "" };
    let names = Vec::from_iter(
        space.faults.iter().filter(is_alike).map(|kind| format!("{}{end}", kind.name())),
    );
    (!names.is_empty()).then(|| names.join(","))
}
