//! The picture of a state for the explorer: for each node, the owners of all slots that it knows, and the
//! writes that it has.

use super::labels::{data as writes, letter, names};
use super::state::{Config, Node, Nodes, State};
use super::{Cluster, RedisCluster};
use registry::{Cell, Describe, LogEntry, LogOf, Picture, SystemStateOf, Table};

pub(super) fn picture(protocol: &Cluster, state: &SystemStateOf<RedisCluster>) -> Picture {
    let servers = state.locals.iter().enumerate().map(|(index, local)| {
        let running = local.running.as_ref().map(|running| &running.state);
        let (me, config) = config_of(protocol, state, index);
        let votes = running.and_then(|state| state.election);
        LogOf {
            name: RedisCluster.name_within(protocol, index),
            role: running.map_or("crashed".to_owned(), |state| role(me, state)),
            term: config.current_epoch.into(),
            vote: None,
            commit: None,
            entries: log(me, &config),
            votes: votes.map_or(Vec::new(), |election| names(election.votes)),
        }
    });
    Picture::Logs { servers: servers.collect() }
}

pub(super) fn table(protocol: &Cluster, state: &SystemStateOf<RedisCluster>) -> Table {
    let legend = "each node's view: the owner of the slots, in the colour of the owner's epoch";
    let mut table = Table::new("Slots and their owners", "node", legend);
    for (index, local) in state.locals.iter().enumerate() {
        let running = local.running.as_ref().map(|running| &running.state);
        let (me, config) = config_of(protocol, state, index);
        let votes = running.and_then(|state| state.election).map(|election| names(election.votes));
        let votes = votes.filter(|votes| !votes.is_empty());
        let votes = votes.map_or_else(String::new, |votes| format!("votes of {}", votes.join(" ")));
        let role = running.map_or("crashed".to_owned(), |state| role(me, state));
        let mut cells = vec![
            ("role".to_owned(), Cell::role(&role).with_remark(votes)),
            ("epoch".to_owned(), Cell::number(config.current_epoch)),
        ];
        cells.extend(config.slots.iter().map(|(slots, owner)| {
            let cell = Cell::text(owner.node).tinted(owner.epoch);
            (format!("slots {slots}"), cell.with_remark(format!("epoch {}", owner.epoch)))
        }));
        cells.extend(config.data.get().map(|data| ("writes".to_owned(), Cell::text(writes(data)))));
        table.push(RedisCluster.name_within(protocol, index), cells);
    }
    table
}

/// Returns the node with this index and its configuration. A crashed node has the one on stable storage.
fn config_of(
    protocol: &Cluster,
    state: &SystemStateOf<RedisCluster>,
    index: usize,
) -> (Node, Config) {
    let (shared, local) = (&protocol.actor.shared, &state.locals[index]);
    let me = shared.node(index.into()).unwrap_or(Node::D);
    let running = local.running.as_ref().map(|running| &running.state.config);
    (me, running.or(local.storage.as_ref()).cloned().unwrap_or_else(|| shared.first_config(me)))
}

fn role(me: Node, state: &State) -> String {
    let config = &state.config;
    let role = match config.follows {
        Some(master) => format!("replica of {master}"),
        None if config.serves(me) => "master".to_owned(),
        None => "master without slots".to_owned(),
    };
    let flagged = |text: &str, nodes: Nodes| match nodes.len() {
        0 => String::new(),
        _ => format!(", {text} {}", names(nodes).join(" ")),
    };
    role + &flagged("suspects", state.suspects) + &flagged("marks as failed", config.failed)
}

/// Returns one entry for each group of slots with its owner, and one for each write that the node has.
fn log(me: Node, config: &Config) -> Vec<LogEntry> {
    let slots = config.slots.iter().map(|(slots, owner)| {
        (owner.epoch, format!("slots {slots}: {}", owner.node), owner.node == me)
    });
    let data = config.data.get().into_iter();
    let writes = data.flat_map(|data| {
        data.writes.iter().map(|number| (data.epoch, letter(*number).to_string(), true))
    });
    let entries = (1..).zip(slots.chain(writes)).map(|(index, (epoch, label, committed))| {
        LogEntry { index, term: Some(epoch.into()), label, committed }
    });
    entries.collect()
}
