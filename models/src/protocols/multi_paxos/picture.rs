//! Picture of the explorer: the logs of all servers side by side. Each entry shows the value that
//! the server has accepted in an instance, or knows to be chosen.

use std::collections::BTreeSet;

use super::labels::value;
use super::state::{Name, Persistent, Role};
use registry::{Cell, LogEntry, LogOf, Picture, SystemStateOf, Table};

fn entries(persistent: &Persistent) -> Vec<LogEntry> {
    let known = persistent.accepted.keys().chain(persistent.chosen.keys());
    let known: BTreeSet<_> = known.copied().collect();
    let entry = |instance| {
        let vote = persistent.accepted.get(&instance);
        let chosen = persistent.chosen.get(&instance);
        let label = chosen.copied().or(vote.map(|vote| vote.value)).map_or_else(String::new, value);
        LogEntry {
            index: instance.into(),
            term: vote.map(|vote| vote.ballot.into()),
            label,
            committed: chosen.is_some(),
        }
    };
    known.into_iter().map(entry).collect()
}

pub(super) fn picture(state: &SystemStateOf<super::MultiPaxos>) -> Picture {
    Picture::Logs { servers: rows(state) }
}

pub(super) fn table(state: &SystemStateOf<super::MultiPaxos>) -> Table {
    // A value is chosen once a majority has accepted it, even if no server knows that or stores it any more.
    let chosen: BTreeSet<_> =
        state.aux.chosen().map(|one| (u64::from(one.instance), value(one.value))).collect();
    let mut table = Table::new("Instances and their values", "server", &legend(&chosen));
    for LogOf { name, role, term, mut entries, votes, .. } in rows(state) {
        for entry in &mut entries {
            entry.committed = chosen.contains(&(entry.index, entry.label.clone()));
        }
        let promises = (!votes.is_empty()).then(|| format!("promises of {}", votes.join(" ")));
        let role = Cell::text(role).with_remark(promises.unwrap_or_default());
        let cells = [role, Cell::number(term), Cell::entries(entries)];
        table.push(name, ["role", "promised", "instances"].into_iter().zip(cells));
    }
    table
}

fn legend(chosen: &BTreeSet<(u64, String)>) -> String {
    let listed: Vec<_> =
        chosen.iter().map(|(instance, value)| format!("{instance}:{value}")).collect();
    format!(
        "the small number is the ballot in which a value was accepted, until the server learns it; a solid border \
         means chosen; a dot marks a change; chosen so far: {}",
        if listed.is_empty() { "nothing".to_owned() } else { listed.join(" ") }
    )
}

fn rows(state: &SystemStateOf<super::MultiPaxos>) -> Vec<LogOf> {
    let blank = Persistent::default();
    let servers = state.locals.iter().enumerate().map(|(index, local)| {
        let running = local.running.as_ref().map(|running| &running.state);
        let stored = local.storage.as_ref().unwrap_or(&blank);
        let persistent = running.map_or(stored, |state| &state.persistent);
        let (role, votes) = match running.map(|state| &state.role) {
            None => ("crashed", Vec::new()),
            Some(Role::Idle) => ("idle", Vec::new()),
            Some(Role::Preparing { promises, .. }) => {
                ("preparing", promises.iter().map(|name| name.to_string()).collect())
            }
            Some(Role::Leading { .. }) => ("leader", Vec::new()),
        };
        LogOf {
            name: Name(index as u8).to_string(),
            role: role.to_owned(),
            term: persistent.promised.into(),
            vote: None,
            commit: None,
            entries: entries(persistent),
            votes,
        }
    });
    servers.collect()
}
