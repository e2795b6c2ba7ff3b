//! Errors, warnings and alarms of servers. They are no steps of the protocol, but may be the cause of one.

use std::sync::Arc;

use crate::input::timestamps::{Slack, Time};
use crate::lines::glossary::Id;
use crate::lines::spool::Place;

/// The troubles in the log of one host, by time. All consensus groups on the host share them.
pub type Troubles = Arc<[Trouble]>;

/// A line that says that something is wrong.
#[derive(Clone, Debug)]
pub struct Trouble {
    /// The kind of trouble, if Quorate knows it.
    pub problem: Option<&'static Problem>,
    /// How much the line explains.
    pub weight: Weight,
    /// Whether the process ends, as it also does at some alarms.
    pub is_fatal: bool,
    /// The message, shortened for a quotation.
    pub text: String,
    /// Equal for messages that differ only in numbers and IDs.
    pub fingerprint: u64,
    /// Who has written the line.
    pub owner: Owner,
    /// The consensus group that the line names.
    pub group: Option<Id>,
    /// Where the line stands.
    pub place: Place,
    /// The time on the clock of its host.
    pub time: Time,
    /// How much later than `time` the line may have been written.
    pub slack: Slack,
}

/// The writer of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Owner {
    /// The server with this name.
    Server(Id),
    /// The one server that each consensus group has in this log.
    Host,
    /// Another program, or one of several servers.
    Unknown,
}

/// How much a line explains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Weight {
    /// Follows from any outage, as a closed connection does.
    Symptom,
    /// A warning that no table knows.
    Warning,
    /// An error that no table knows.
    Error,
    /// A well-known cause of outages.
    Cause,
    /// The process ends.
    Fatal,
    /// The server doubts the replicated data.
    Alarm,
}

/// A kind of trouble that has a name.
#[derive(Debug, PartialEq)]
pub struct Problem {
    /// The name in JSON.
    pub name: &'static str,
    /// What follows "the server reports".
    pub words: &'static str,
    /// How much a line with this problem explains.
    pub weight: Weight,
    /// What to do about an alarm.
    pub advice: Option<&'static str>,
}

impl Problem {
    pub(crate) const BIND: &Problem = &cause("cannot-bind", "that it cannot bind its port");
    pub(crate) const CERTIFICATE: &Problem = &cause("certificate", "a refused certificate");
    pub(crate) const CLUSTER_ID: &Problem = &cause("cluster-id", "the ID of another cluster");
    pub(crate) const DISK_ERROR: &Problem = &cause("disk-error", "a failed read or write");
    pub(crate) const FULL_BUFFER: &Problem = &cause("full-buffer", "a full buffer for a peer");
    pub(crate) const FULL_DISK: &Problem = &cause("full-disk", "a full disk");
    pub(crate) const LATE_HEARTBEAT: &Problem = &cause("late-heartbeat", "a late heartbeat");
    pub(crate) const LEAVE: &Problem = &cause("leave", "that it leaves the cluster");
    pub(crate) const MEMORY: &Problem = &cause("out-of-memory", "a lack of memory");
    pub(crate) const MEMBERSHIP: &Problem = &cause("membership", "a server that is not a voter");
    pub(crate) const NAME: &Problem = &cause("unknown-host", "a host name that does not resolve");
    pub(crate) const OPEN_FILES: &Problem = &cause("open-files", "too many open files");
    pub(crate) const PAUSE: &Problem = &cause("pause", "that it was stalled");
    pub(crate) const SLOW_DISK: &Problem = &cause("slow-disk", "a slow disk");
    pub(crate) const TAKEN_PORT: &Problem = &cause("taken-port", "a port that is taken");
    pub(crate) const TLS: &Problem = &cause("tls", "a failure of TLS");

    pub(crate) const CONNECTION: &Problem =
        &Problem { weight: Weight::Warning, ..cause("connection", "a failed connection") };
    /// The process ends for a reason that has no name.
    pub const EXIT: &Problem =
        &Problem { weight: Weight::Fatal, ..cause("fatal", "a fatal error") };
    /// The process was told to end.
    pub const SIGNAL: &Problem =
        &Problem { weight: Weight::Fatal, ..cause("signal", "a signal to stop") };

    pub(crate) const LOST_ENTRIES: &Problem = &Problem::alarm(
        "lost-entries",
        "that entries are missing from a log",
        "This server or its leader lacks entries that it should have. Look for a disk that was replaced, restored or \
         not synced, and keep a copy of every data directory before you repair one.",
    );

    pub(crate) const fn alarm(
        name: &'static str,
        words: &'static str,
        advice: &'static str,
    ) -> Problem {
        Problem { name, words, weight: Weight::Alarm, advice: Some(advice) }
    }
}

const fn cause(name: &'static str, words: &'static str) -> Problem {
    Problem { name, words, weight: Weight::Cause, advice: None }
}

impl Trouble {
    /// Returns false if the time is that of another line, as for a panic.
    pub fn has_own_time(&self) -> bool {
        self.slack != Slack::UNKNOWN
    }

    /// Returns whether a running server ends here. A taken port may only have ended a second process.
    pub fn ends_server(&self) -> bool {
        self.is_fatal && self.problem != Some(Problem::TAKEN_PORT)
    }

    /// Returns whether one of the two lines would tell the reader nothing new.
    pub fn repeats(&self, other: &Trouble) -> bool {
        let is_named = self.problem.is_some_and(|problem| problem != Problem::EXIT);
        self.problem == other.problem && (is_named || self.fingerprint == other.fingerprint)
    }

    /// Quotes the line in a sentence, which calls its writer `subject`.
    pub fn sentence(&self, subject: &str) -> String {
        match self.problem {
            Some(problem) => format!("{subject} reports {}: “{}”", problem.words, self.text),
            None => format!("{subject} says “{}”", self.text),
        }
    }
}
