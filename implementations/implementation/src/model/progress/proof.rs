//! Proves that no order of events leads a quiescent cluster to progress. Like a search, this relies on complete dumps.
//!
//! Each server gets the set of all states that it can reach if every message that is ever sent can arrive at any time.
//! If these sets are finite and have no progress, every run ends in a loop without any.

use rustc_hash::{FxHashMap, FxHashSet};

use super::healed_run::HealedRun;
use crate::adapter::input::{Input, Operation};
use crate::model::actor::RealServer;
use crate::servers::node::{Node, Status};

/// Limit on the steps, each of which may have to repeat the whole past of its server.
const MOST_STEPS: usize = 300;

pub(super) fn is_hopeless(server: &RealServer, run: &HealedRun<'_>) -> bool {
    let Some((last, earlier)) = run.turns.split_last() else { return false };
    let long_before = &earlier[..earlier.len().saturating_sub(server.servers.count)];
    // Protocols without a disk promise progress only while a minority has crashed.
    let tolerated = ((server.servers.count - 1) / 2).max(1);
    usize::from(run.state.spent.crashes) <= tolerated
        && long_before.iter().any(|turn| turn.looks == last.looks)
        && run.nodes().all(|node| node.has_dump && is_explained_by_dumps(node))
        && is_closed(server, run)
}

/// Whether equal events in states that look equal have had equal results, in the whole past of a server.
fn is_explained_by_dumps(node: &Node) -> bool {
    let mut results = FxHashMap::default();
    node.way().into_iter().filter(|step| step.input != Input::Crash).all(|step| {
        let result = (step.outcome.node.look, step.outcome.sent);
        *results.entry((step.from.look, step.input)).or_insert_with(|| result.clone()) == result
    })
}

fn is_closed(server: &RealServer, run: &HealedRun<'_>) -> bool {
    let command = Operation::ClientCommand { command: run.state.spent.commands.saturating_add(1) };
    let own = server.servers.declaration.events.iter().map(|event| Input::Own(event.name));
    let always: Vec<_> = own.chain([Input::Command(command)]).collect();
    let mut inputs = vec![always; server.servers.count];
    let (mut nodes, mut tried) = (Vec::from_iter(run.nodes().cloned()), FxHashSet::default());
    while tried.len() < MOST_STEPS {
        let mut steps = nodes.iter().flat_map(|node| {
            let timeouts = node.timers.iter().cloned().map(Input::Timeout);
            timeouts.chain(inputs[node.server].clone()).map(move |input| (node, input))
        });
        let Some((from, input)) =
            steps.find(|(node, input)| tried.insert((node.look, input.clone())))
        else {
            return true;
        };
        let outcome = server.next(from, &input);
        if outcome.node.status != Status::Running
            || outcome.node.shown.progress() > Some(run.before)
        {
            return false;
        }
        for (to, message) in outcome.sent.iter().filter(|(to, _)| *to < server.servers.count) {
            inputs[*to].push(Input::Deliver(outcome.node.server, message.clone()));
        }
        if nodes.iter().all(|known| known.look != outcome.node.look) {
            nodes.push(outcome.node);
        }
    }
    false
}
