//! The picture of a state for the explorer: the replicas of all sites side by side.

use super::state::{Entries, Entry, Key, Rumours, State, letter};
use super::{Bounds, Cluster, Gossip};
use registry::{Cell, Describe, LogEntry, LogOf, Picture, SystemStateOf, Table};

pub(super) fn picture(protocol: &Cluster, state: &SystemStateOf<Gossip>) -> Picture {
    let nothing = Entries::new();
    let servers = state.locals.iter().enumerate().map(|(index, local)| {
        let running = local.running.as_ref().map(|running| &running.state);
        let entries = running.map(|state| &state.entries).or(local.storage.as_ref());
        let rumours = running.and_then(|state| state.rumours.get());
        LogOf {
            name: Gossip.name_within(protocol, index),
            role: role(running).to_owned(),
            term: 0,
            vote: None,
            commit: None,
            entries: log(entries.unwrap_or(&nothing), rumours),
            votes: Vec::new(),
        }
    });
    Picture::Logs { servers: servers.collect() }
}

pub(super) fn table(protocol: &Cluster, state: &SystemStateOf<Gossip>) -> Table {
    let legend =
        "a version has a number and the site that wrote it; equal versions have equal colours";
    let mut table = Table::new("Versions of the entries", "site", legend);
    let Bounds { keys, sites, .. } = protocol.site.bounds;
    for (index, local) in state.locals.iter().enumerate() {
        let running = local.running.as_ref().map(|running| &running.state);
        let entries = running.map(|state| &state.entries).or(local.storage.as_ref());
        let cell = |key: Key| {
            let Some(Entry { version, value }) = entries.and_then(|entries| entries.get(&key))
            else {
                return Cell::default();
            };
            let value = value.map_or("deleted".to_owned(), |value| letter(value).to_string());
            let colour = u64::from(version.number.saturating_sub(1)) * u64::from(sites);
            let cell = Cell::text(value).tinted(colour + u64::from(version.site.0) + 1);
            cell.with_remark(format!("version {version}"))
        };
        let mut cells = vec![("is".to_owned(), Cell::text(running.map_or("crashed", |_| "up")))];
        cells.extend((0..keys).map(Key).map(|key| (format!("key {key}"), cell(key))));
        if let Some(rumours) = running.and_then(|state| state.rumours.get()) {
            let told: Vec<_> = rumours.keys().map(ToString::to_string).collect();
            cells.push(("tells rumours of".to_owned(), Cell::text(told.join(" "))));
        }
        table.push(Gossip.name_within(protocol, index), cells);
    }
    table
}

fn role(state: Option<&State>) -> &'static str {
    match state.map(|state| state.rumours.get()) {
        None => "crashed",
        Some(Some(rumours)) if !rumours.is_empty() => "site, tells rumours",
        Some(_) => "site",
    }
}

fn log(entries: &Entries, rumours: Option<&Rumours>) -> Vec<LogEntry> {
    let entries = entries.iter().map(|(key, entry)| {
        let is_told = rumours.is_some_and(|rumours| rumours.contains_key(key));
        let remark = if is_told { ", told" } else { "" };
        LogEntry {
            index: u64::from(key.0) + 1,
            term: Some(entry.version.number.into()),
            label: format!("{key} = {entry}{remark}"),
            committed: !is_told,
        }
    });
    entries.collect()
}
