//! Pictures of a system's state, as an engineer would draw them on a whiteboard. A protocol chooses one of
//! the forms below.
//!
//! This module has only the data. The explorer's page knows how to draw each form.

use serde::Serialize;

/// Picture of a state, in the form that suits the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub enum Picture {
    /// Replicated logs, which the protocol tries to make equal.
    Logs {
        /// Log of each server.
        servers: Vec<LogOf>,
    },
    /// Ballots in which acceptors agree on one value, as a table.
    Ballots {
        /// Names of the acceptors, one for each column.
        columns: Vec<String>,
        /// Ballots, one for each row, starting with the lowest.
        rows: Vec<Ballot>,
        /// Values that are chosen. More than one value means that the protocol has failed.
        chosen: Vec<String>,
    },
    /// Histories of transactions. Each transaction belongs to the epoch of the leader that broadcast
    /// it.
    Epochs {
        /// History of each server.
        servers: Vec<EpochsOf>,
    },
}

/// Log of a server, with the server's term, vote and role.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LogOf {
    /// Name of the server.
    pub name: String,
    /// Role of the server. More facts about the server can follow after commas. If the role is `crashed`, the
    /// other fields show the contents of stable storage.
    pub role: String,
    /// Current term or ballot of the server.
    pub term: u64,
    /// Name of the server that this server has voted for in its current term.
    pub vote: Option<String>,
    /// Index up to which the server knows the log to be committed; `None` if each entry is committed on its
    /// own.
    pub commit: Option<u64>,
    /// Entries of the log.
    pub entries: Vec<LogEntry>,
    /// Names of the servers that have voted for this server, while it collects votes.
    pub votes: Vec<String>,
}

/// Entry of a server's log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LogEntry {
    /// Position of the entry in the log, from 1.
    pub index: u64,
    /// Term or ballot in which the entry was written; `None` if the protocol has none, or if the server no
    /// longer knows it.
    pub term: Option<u64>,
    /// Content of the entry in a few words. More facts about the entry can follow after commas.
    pub label: String,
    /// Whether the server knows that the entry is committed or chosen.
    pub committed: bool,
}

/// One ballot of a vote on a single value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Ballot {
    /// Number or name of the ballot.
    pub ballot: String,
    /// Values that were proposed in the ballot.
    pub proposed: Vec<String>,
    /// Value that was chosen in the ballot; `None` if none was chosen.
    pub chosen: Option<String>,
    /// State of each acceptor in the ballot, in the order of [`Picture::Ballots`]' columns.
    pub cells: Vec<BallotCell>,
}

/// State of one acceptor in one ballot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct BallotCell {
    /// Whether this is the highest ballot that the acceptor has promised to take part in.
    pub promised: bool,
    /// Whether the acceptor refuses this ballot, because it has promised a higher one.
    pub refuses: bool,
    /// Value that the acceptor has accepted in this ballot. `None` if it has since replaced the value; the
    /// explorer still shows the old value, which it knows from earlier states.
    pub accepted: Option<String>,
}

/// History of a server, with the server's epochs and role.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct EpochsOf {
    /// Name of the server.
    pub name: String,
    /// Role of the server. If the role is `crashed`, the other fields show the contents of stable storage.
    pub role: String,
    /// Latest epoch that the server has promised to follow.
    pub accepted_epoch: u64,
    /// Epoch of the last leader whose history the server has taken over.
    pub current_epoch: u64,
    /// Number of transactions that the server has delivered, counted from the beginning of its history.
    pub commit: u64,
    /// Transactions of the history, in order.
    pub entries: Vec<EpochEntry>,
}

/// Transaction in a server's history.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct EpochEntry {
    /// Epoch in which the transaction was broadcast.
    pub epoch: u64,
    /// Number of the transaction within its epoch.
    pub counter: u64,
    /// Content of the transaction in a few words.
    pub label: String,
}
