//! The picture of a ZAB state in the explorer: epochs and histories of all servers side by side.

use super::labels::{command, role};
use super::state::{Persistent, State};
use registry::{EpochEntry, EpochsOf, Picture, SystemStateOf};

pub(super) fn picture(state: &SystemStateOf<super::Zab>) -> Picture {
    let blank = Persistent::default();
    let servers = state.locals.iter().enumerate().map(|(index, local)| {
        let running = local.running.as_ref().map(|running| &running.state);
        let stored = local.storage.as_ref().unwrap_or(&blank);
        let persistent = running.map_or(stored, |state| &state.persistent);
        let history = running.map_or(&stored.history[..], State::history);
        let entries = history.iter().map(|transaction| EpochEntry {
            epoch: transaction.zxid.epoch.into(),
            counter: transaction.zxid.counter.into(),
            label: command(transaction.command).to_string(),
        });
        EpochsOf {
            name: format!("S{}", index + 1),
            role: running.map_or_else(|| "crashed".to_owned(), |state| role(&state.role)),
            accepted_epoch: persistent.accepted_epoch.into(),
            current_epoch: persistent.current_epoch.into(),
            commit: running.map_or(0, |state| state.delivered.into()),
            entries: entries.collect(),
        }
    });
    Picture::Epochs { servers: servers.collect() }
}
