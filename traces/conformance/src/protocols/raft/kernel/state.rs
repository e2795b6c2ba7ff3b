//! The state of one server in the model, with the terms and indices of a real log.

use super::super::line::{Members, Message, Role};
use crate::cluster::log_tree::{Index, Log, LogTree, Term};
use crate::cluster::servers::{Server, Servers};

/// All logs of the cluster.
pub(in super::super) type Tree = LogTree<Facts>;

/// Facts that follow from the entries of a log. Each configuration begins a new branch of the [`Tree`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in super::super) struct Facts {
    /// The newest configuration.
    pub members: Members,
    /// Index of the entry with the newest configuration; 0 for the initial configuration.
    pub since: Index,
    /// The configuration before the newest one. A leader appends a configuration only after the one before it is
    /// committed, so a server never acts by a configuration that is older than this one.
    pub former: Members,
    /// Number of entries of earlier terms.
    pub inherited: Index,
}

impl Facts {
    pub(in super::super) fn initial(voters: Servers) -> Facts {
        Facts { members: Members::of(voters), since: 0, former: Members::of(voters), inherited: 0 }
    }
}

/// A server. The votes of a candidate and the `matchIndex` of a leader are not kept, because the network can deliver
/// all votes and acknowledgements again when they are needed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(in super::super) struct State {
    pub is_down: bool,
    pub role: Role,
    pub term: Term,
    pub vote: Option<Server>,
    pub log: Log,
    pub commit: Index,
    pub applied: Index,
    /// The highest commit index that the server has had for its log, which it may remember after a crash.
    pub knew: Index,
    /// The least that the disk has. A restart may find anything between this and the state in memory.
    pub disk: Disk,
    /// The log before a leader last replaced some of its entries, as long as the disk may still have these entries.
    pub replaced: Log,
    /// The voters, if they are believed because the logs show no entries; otherwise empty.
    pub believed_voters: Servers,
}

/// The persistent state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(in super::super) struct Disk {
    pub term: Term,
    pub vote: Option<Server>,
    pub log: Log,
}

impl State {
    /// Writes the term and the vote to the disk.
    pub(in super::super) fn write_vote(&mut self) {
        (self.disk.term, self.disk.vote) = (self.term, self.vote);
    }

    /// Writes the log up to `index` to the disk, and before it the term, as the disk of the model does.
    pub(in super::super) fn write_log(&mut self, tree: &Tree, index: Index) {
        let written = tree.prefix(self.log, index);
        if !tree.contains(self.disk.log, written) {
            self.write_term(tree.branch(written).term);
            self.disk.log = written;
            if !tree.contains(self.replaced, written) {
                self.replaced = Log::default();
            }
        }
    }

    fn write_term(&mut self, term: Term) {
        if term > self.disk.term {
            (self.disk.term, self.disk.vote) = (term, None);
        }
    }

    /// Writes everything to the disk that must be there before a message of the server `me` to `to` may leave.
    pub(in super::super) fn write_promise(
        &mut self,
        tree: &Tree,
        (me, to): (Server, Server),
        message: Message,
    ) {
        self.write_term(message.term());
        let is_current = self.disk.term == message.term();
        match message {
            Message::RequestVote { .. } | Message::Append { .. } if is_current => {
                self.disk.vote = Some(me)
            }
            Message::Vote { .. } if is_current => self.disk.vote = Some(to),
            Message::Ack { index, .. } => self.write_log(tree, index),
            _ => {}
        }
    }
}
