//! Bounds on what the network, faults, clients and timers may do, and how much of each is used up.

use serde::Serialize;

use super::network::NetworkKind;

/// Bounds on what the network, faults, clients and timers may do, in total over one run. Reports
/// name each bound by its field, except the bounds on timers, which have names of their own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Environment {
    /// Order in which messages arrive.
    pub network: NetworkKind,
    /// Highest number of crashes in a run, of all actors together.
    pub crashes: u8,
    /// Highest number of restarts after crashes in a run, of all actors together.
    pub restarts: u8,
    /// Highest number of messages that the network may lose in a run. On an unordered network, `always`
    /// properties can be checked without losses: a message that is never delivered has the same effect as a
    /// lost one.
    pub losses: u8,
    /// Highest number of times in a run that the network may deliver a message and keep a copy for another
    /// delivery. Only an unordered network without rounds does so.
    pub duplicates: u8,
    /// Highest number of commands that clients may issue in a run.
    pub commands: u8,
    /// Bounds on timers: the name of each bound, and how often the timers that it concerns may fire in a run.
    /// [`Protocol::timer_bound`](super::Protocol::timer_bound) returns an index into this list.
    pub timers: Vec<(&'static str, u8)>,
    /// Whether messages that can no longer have an effect
    /// ([`Protocol::is_obsolete`](super::Protocol::is_obsolete)) are removed from an unordered network, so that
    /// the search has fewer states to explore.
    pub purge: bool,
    /// Whether other events can happen while an actor is down. If false, a crashed actor restarts before any
    /// other event, as long as the bound on restarts allows it. On an unordered network, this leaves out no
    /// behaviour: the other actors cannot distinguish a crashed actor from a slow one, so a crash right before
    /// the restart has the same effect as an earlier crash.
    pub downtime: bool,
    /// Whether messages travel in rounds. A round is one event: a timeout, random choice or command of an
    /// actor, and all messages that follow from it between this actor and a set of other actors. Messages to
    /// actors outside of the set are lost. No message stays in flight after a round, so the search leaves out
    /// all behaviour that depends on messages in flight.
    pub rounds: bool,
}

impl Default for Environment {
    /// An unordered network without faults or commands.
    fn default() -> Self {
        Environment {
            network: NetworkKind::Unordered,
            crashes: 0,
            restarts: 0,
            losses: 0,
            duplicates: 0,
            commands: 0,
            timers: Vec::new(),
            purge: true,
            downtime: true,
            rounds: false,
        }
    }
}

/// Counts of the limited events in a run so far, such as crashes and commands. [`Environment`] has the limits.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Spent {
    /// Crashes so far.
    pub crashes: u8,
    /// Restarts so far.
    pub restarts: u8,
    /// Messages lost so far.
    pub losses: u8,
    /// Messages duplicated so far.
    pub duplicates: u8,
    /// Client commands issued so far.
    pub commands: u8,
    /// For each limit in [`Environment::timers`], the number of times that its timers have fired.
    pub timers: Vec<u8>,
}
