//! What the user has to know about a recording that can be read: warnings, notices, and reasons against a verdict.

use std::fmt;

/// A suspicious fact about a recording. The recording can be checked nevertheless.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Warning {
    /// Kind of the warning.
    pub kind: WarningKind,
    /// File of the first line that the warning concerns.
    pub file: String,
    /// First line that the warning concerns.
    pub line: u32,
    /// Number of times that the fact was seen.
    pub count: u64,
}

/// Kind of a warning.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum WarningKind {
    /// A process calls again, although the outcome of its last call is unknown. If its client still waits
    /// for the old answer, the process is not sequential.
    UsedAfterUnknown,
    /// A process has two operations at the same time.
    Overlap,
    /// An operation returned at the same time at which another one was called. The two are treated as
    /// concurrent.
    Tie,
    /// A line of a log that is not about an operation.
    OtherLine,
    /// An operation was left out because Quorate cannot check it, for example a read of several keys. The
    /// verdict on the other operations is valid, because the operation has not changed any value that they can
    /// read.
    LeftOut(LeftOut),
    /// A write was replaced by weaker operations, which allow everything that the system may have done. If
    /// the history is not linearizable, neither was the recording. If it is linearizable, the recording may
    /// or may not be.
    Weakened(Weakened),
}

/// Kind of an operation that was left out of a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum LeftOut {
    /// A read of several keys at once.
    SeveralKeys,
    /// A read of an old revision.
    OldRevision,
    /// A read whose value is not in the recording.
    UnknownRead,
    /// A transaction that only compared values.
    Comparison,
    /// The grant of a lease, or its revocation.
    Lease,
    /// A defragmentation or a compaction.
    Maintenance,
    /// An event that a client received from a watch.
    Watch,
}

/// Kind of a write that was replaced by weaker operations.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Weakened {
    /// A transaction of several steps, or with conditions on other keys. Each of its writes becomes an
    /// operation of its own, without conditions.
    Transaction,
    /// A write with a lease. A deletion is added, which may happen at any time after the write.
    Lease,
    /// A compare-and-set whose expected value is unknown. A plain write replaces the operation.
    Comparison,
    /// A write that took effect, although its client received no complete response. A pending write replaces
    /// the operation.
    Persisted,
}

/// A warning about a part of a recording that is not checked, or whose meaning was assumed. Unlike a
/// [`Warning`], a notice can name a function or a field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Notice {
    /// The fact, and how the user can change it.
    pub message: String,
    /// File of the first line that the notice concerns.
    pub file: String,
    /// First line that the notice concerns.
    pub line: u32,
    /// Number of times that the fact was seen.
    pub count: u64,
    /// Whether the part that is not checked could show a violation, so that the history cannot pass.
    pub hides_answers: bool,
}

impl fmt::Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.message)?;
        if self.count > 1 { write!(f, " ({} times)", self.count) } else { Ok(()) }
    }
}

/// A reason why a recording can be read, but gets no verdict: its operations may differ from what the clients did.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Inconclusive {
    /// Name of the reason for programs: `ambiguous` or `incomplete`.
    pub name: &'static str,
    /// The reason for people, and how they can remove it.
    pub message: String,
}

/// Shortens a long text from a file, so that messages can quote it.
pub fn short(text: &str) -> String {
    /// Number of characters that fit into one line of a terminal beside the rest of a message.
    const MOST: usize = 60;
    match text.char_indices().nth(MOST) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.kind)?;
        if self.count > 1 { write!(f, " ({} times, first here)", self.count) } else { Ok(()) }
    }
}

impl fmt::Display for WarningKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let what = match self {
            WarningKind::UsedAfterUnknown => {
                "a process calls again after an operation whose outcome is unknown"
            }
            WarningKind::Overlap => "a process calls before its last call has returned",
            WarningKind::Tie => {
                "a call has the same time as another operation's return; the two operations count \
                 as concurrent"
            }
            WarningKind::OtherLine => "a line of the log was skipped: it describes no operation",
            WarningKind::LeftOut(what) => return write!(f, "left out: {}", what.text()),
            WarningKind::Weakened(what) => return write!(f, "simplified: {}", what.text()),
        };
        f.write_str(what)
    }
}

impl LeftOut {
    fn text(self) -> &'static str {
        match self {
            LeftOut::SeveralKeys => "a read of several keys at once",
            LeftOut::OldRevision => "a read of an old revision",
            LeftOut::UnknownRead => "a read whose value is not in the recording",
            LeftOut::Comparison => "a transaction that only compared values",
            LeftOut::Lease => "the grant or the revocation of a lease",
            LeftOut::Maintenance => "a defragmentation or a compaction",
            LeftOut::Watch => "an event that a client received from a watch",
        }
    }
}

impl Weakened {
    fn text(self) -> &'static str {
        match self {
            Weakened::Transaction => {
                "a transaction with several steps or keys; each of its writes is judged as a \
                 separate operation without conditions"
            }
            Weakened::Lease => {
                "a write with a lease; judged as if the lease could end at any time after the \
                 write, and delete the key"
            }
            Weakened::Comparison => {
                "a conditional write whose expected value is in no response; judged as a write \
                 without a condition"
            }
            Weakened::Persisted => {
                "a write that took effect, but whose client received no complete response; judged \
                 as a write with an unknown outcome"
            }
        }
    }
}
