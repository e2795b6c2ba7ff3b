//! The argument `syncs`: a server can crash between any two writes of a step.

use quorate::implementation::{Outbox, Value};
use raft::eraftpb::{Entry, HardState};
use raft::storage::MemStorage;
use raft::{GetEntriesContext, Ready, Storage};

use super::{Node, send, start};

/// A copy of the disk. Clones of a `MemStorage` would share their content.
pub struct Disk {
    hard: HardState,
    entries: Vec<Entry>,
}

impl Node {
    /// Like `settle`, but sends each message as early as the library allows.
    pub(super) fn settle_with_syncs(&mut self, outbox: &mut Outbox<Value>) {
        self.before_syncs.clear();
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            send(&ready.take_messages(), outbox);
            self.write(&ready, outbox);
            send(&ready.take_persisted_messages(), outbox);
            send(self.node.advance(ready).messages(), outbox);
        }
    }

    /// In this order, no entry on the disk is ahead of the term, and the commit index is not ahead of the entries.
    fn write(&mut self, ready: &Ready, outbox: &mut Outbox<Value>) {
        let disk = self.node.store().clone();
        let old = disk.rl().hard_state().clone();
        let new = ready.hs().unwrap_or(&old);
        if (new.term, new.vote) != (old.term, old.vote) {
            self.mark_sync("term and vote", outbox);
            disk.wl().set_hardstate(HardState { commit: old.commit, ..new.clone() });
        }
        if !ready.entries().is_empty() {
            self.mark_sync("entries", outbox);
            disk.wl().append(ready.entries()).expect("the disk works");
        }
        if new.commit != old.commit {
            self.mark_sync("commit index", outbox);
            disk.wl().set_hardstate(new.clone());
        }
    }

    fn mark_sync(&mut self, what: &str, outbox: &mut Outbox<Value>) {
        let disk = self.node.store();
        let entries = match disk.last_index().expect("the disk works") {
            0 => Ok(Vec::new()),
            last => disk.entries(1, last + 1, None, GetEntriesContext::empty(false)),
        };
        let hard = disk.rl().hard_state().clone();
        self.before_syncs.push(Disk { hard, entries: entries.expect("the disk works") });
        outbox.sync(what);
    }

    pub(super) fn undo_syncs(&mut self, count: usize) {
        let Disk { hard, entries } = &self.before_syncs[self.before_syncs.len() - count];
        let disk = MemStorage::new_with_conf_state((1..=self.servers, []));
        disk.wl().set_hardstate(hard.clone());
        disk.wl().append(entries).expect("the disk works");
        self.node = start(self.node.raft.id, disk, &self.arguments);
    }
}
