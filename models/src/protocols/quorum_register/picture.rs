//! The picture of a state for the explorer: the records of all replicas side by side.

use super::state::{ClientState, Phase, Record, ReplicaStorage, Role, State};
use super::{QuorumRegister, Register};
use registry::{Cell, Describe, LogEntry, LogOf, Picture, SystemStateOf, Table};

pub(super) fn picture(protocol: &Register, state: &SystemStateOf<QuorumRegister>) -> Picture {
    let servers = state.locals.iter().enumerate().map(|(index, local)| {
        let running = local.running.as_ref().map(|running| &running.state);
        let storage = running.and_then(State::replica).or(local.storage.as_ref());
        let storage = storage.cloned().unwrap_or_default();
        LogOf {
            name: QuorumRegister.name_within(protocol, index),
            role: running.map_or("crashed".to_owned(), role),
            term: storage.record.stamp.number.into(),
            vote: None,
            commit: None,
            entries: entries(&storage),
            votes: Vec::new(),
        }
    });
    Picture::Logs { servers: servers.collect() }
}

pub(super) fn table(protocol: &Register, state: &SystemStateOf<QuorumRegister>) -> Table {
    let legend = "a stamp has a number and the client that wrote it; the highest stamp wins";
    let mut table = Table::new("Values and their stamps", "node", legend);
    for (index, local) in state.locals.iter().enumerate() {
        let running = local.running.as_ref().map(|running| &running.state);
        let mut cells = vec![("role", Cell::role(&running.map_or("crashed".to_owned(), role)))];
        match running.map(|state| &state.role) {
            Some(Role::Client(client)) => cells.push(("value", cell(carried(client)))),
            _ => {
                let storage = running.and_then(State::replica).or(local.storage.as_ref());
                let ReplicaStorage { record, hints } = storage.cloned().unwrap_or_default();
                let kept = hints.iter().map(|(replica, record)| format!("{record} for {replica}"));
                let kept = kept.collect::<Vec<_>>().join(", ");
                cells.push(("value", cell(record)));
                cells.extend((!kept.is_empty()).then(|| ("hints", Cell::text(kept))));
            }
        }
        table.push(QuorumRegister.name_within(protocol, index), cells);
    }
    table
}

/// Returns the record that a client stores, or the newest one that it has heard of while it asks.
fn carried(client: &ClientState) -> Record {
    match client.phase {
        Phase::Idle => Record::default(),
        Phase::Asking { newest: record, .. } | Phase::Storing { record, .. } => record,
    }
}

fn cell(Record { stamp, value }: Record) -> Cell {
    if stamp.number == 0 {
        return Cell::default();
    }
    let remark = format!("stamp {}.{}", stamp.number, stamp.writer);
    Cell::text(value).tinted(stamp.number).with_remark(remark)
}

fn role(state: &State) -> String {
    let role = match &state.role {
        Role::Replica(_) => "replica",
        Role::Client(ClientState { phase: Phase::Idle, .. }) => "client",
        Role::Client(ClientState { phase: Phase::Asking { .. }, .. }) => "client, asking",
        Role::Client(ClientState { phase: Phase::Storing { .. }, .. }) => "client, storing",
    };
    format!("{role}{}", if state.is_cut_off() { ", cut off" } else { "" })
}

/// Returns the record of a replica, followed by the hints that it keeps for others.
fn entries(storage: &ReplicaStorage) -> Vec<LogEntry> {
    let own = (storage.record != Record::default()).then(|| (storage.record, String::new()));
    let hints = storage.hints.iter().map(|(replica, record)| (*record, format!(", for {replica}")));
    let records = own.into_iter().chain(hints);
    let entries = (1..).zip(records).map(|(index, (record, remark))| LogEntry {
        index,
        term: Some(record.stamp.number.into()),
        label: format!("{}{remark}", record.value),
        committed: remark.is_empty(),
    });
    entries.collect()
}
