//! The picture of a state for the explorer: for each general, the orders that it was told, and by whom.

use super::algorithm::general;
use super::labels::{told, word};
use super::state::COMMANDER;
use super::{Army, ByzantineGenerals};
use registry::{Cell, LogEntry, LogOf, Picture, SystemStateOf, Table};

pub(super) fn picture(army: &Army, state: &SystemStateOf<ByzantineGenerals>) -> Picture {
    Picture::Logs { servers: rows(army, state) }
}

pub(super) fn table(army: &Army, state: &SystemStateOf<ByzantineGenerals>) -> Table {
    let legend = "an order has the generals who passed it on";
    let mut table = Table::new("Orders and decisions", "general", legend);
    for LogOf { name, role, entries, .. } in rows(army, state) {
        let (is, decision) = role.split_once(", ").unwrap_or((&role, ""));
        let cells = [Cell::text(is), Cell::text(decision), Cell::entries(entries)];
        table.push(name, ["is", "decides", "was told"].into_iter().zip(cells));
    }
    table
}

fn rows(army: &Army, state: &SystemStateOf<ByzantineGenerals>) -> Vec<LogOf> {
    let servers = state.running().map(|(id, now)| {
        let me = general(id);
        let decided = if me == COMMANDER { now.order } else { army.actor.decision(me, now) };
        let entries = (1..).zip(told(now)).map(|(index, label)| LogEntry {
            index,
            term: None,
            label,
            committed: false,
        });
        LogOf {
            name: me.to_string(),
            role: match decided {
                _ if now.traitor => "traitor".to_owned(),
                Some(order) => format!("loyal, {}", word(order)),
                None => "loyal".to_owned(),
            },
            term: 0,
            vote: None,
            commit: None,
            entries: entries.collect(),
            votes: Vec::new(),
        }
    });
    servers.collect()
}
