//! The texts of warnings.

use std::fmt;

use crate::{LeftOut, Warning, WarningKind, Weakened};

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
