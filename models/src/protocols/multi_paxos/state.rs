//! State of a server, and the messages between servers, with the names that the papers use.

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};

use serde::Serialize;

use crate::protocols::shared::Optional;
use registry::register_histories::Call;

pub use crate::protocols::shared::{Name, Servers};

/// Identifies a ballot, which the paper calls the number of a proposal; 0 means "no ballot yet".
/// Each server has ballots of its own: ballot 1 belongs to the first server, 2 to the second, and
/// so on in turn.
pub type Ballot = u8;
/// Identifies an instance of the consensus algorithm: its position in the log, from 1.
pub type Instance = u8;

/// Value that an instance can choose.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Value {
    /// A command that changes nothing. A new leader fills gaps in the log with no-ops.
    NoOp,
    /// A client's command. Commands are numbered from 1.
    Command(u8),
}

/// Proposal that an acceptor has accepted in an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Vote {
    /// Ballot in which the value was proposed.
    pub ballot: Ballot,
    /// Value that was accepted.
    pub value: Value,
}

/// Part of a server's state that is on stable storage. The server saves it before it sends
/// anything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Persistent {
    /// Highest ballot that the acceptor has promised. In all instances, the acceptor ignores
    /// messages of lower ballots.
    pub promised: Ballot,
    /// For each instance, the accepted proposal with the highest ballot. The entry is removed when
    /// `chosen` has the outcome of the instance.
    pub accepted: BTreeMap<Instance, Vote>,
    /// For each instance whose outcome the server knows, the chosen value. This is the ledger of
    /// the Part-Time Parliament, written "in indelible ink".
    pub chosen: BTreeMap<Instance, Value>,
}

impl Persistent {
    /// Returns the first instance whose outcome the server does not know.
    pub fn first_unknown(&self) -> Instance {
        (1..).find(|instance| !self.chosen.contains_key(instance)).unwrap_or(Instance::MAX)
    }
}

/// Progress of a server as a proposer: it is idle, in phase 1, or the leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    /// The server proposes nothing: another server is the leader, or there is none.
    Idle,
    /// Phase 1: the server collects promises for its ballot, which its own acceptor has promised
    /// already. The ballot covers all instances whose outcome the server does not know.
    Preparing {
        /// Servers that have promised the ballot, including this one.
        promises: Servers,
        /// For each instance, the accepted proposal with the highest ballot that acceptors have
        /// reported.
        reported: BTreeMap<Instance, Vote>,
    },
    /// Phase 2: the server is the leader of the ballot in `Persistent::promised`. The entries of
    /// `Persistent::accepted` with this ballot are its proposals whose outcome it does not know yet.
    Leading {
        /// Instance in which the leader proposes the next command of a client.
        next: Instance,
        /// For each instance whose outcome the leader does not know, the servers that have accepted
        /// its proposal.
        accepted_by: BTreeMap<Instance, Servers>,
    },
}

/// Replicated state machine: a register. The machine also remembers the executed commands, so that
/// a command that was chosen twice takes effect only once.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Machine {
    /// Chosen values that the machine has applied, each with its instance, in the order in which it
    /// has applied them.
    pub applied: Vec<(Instance, Value)>,
    /// Numbers of the commands that have taken effect, each with the answer to its client, in
    /// order.
    pub executed: Vec<(u8, Answer)>,
}

/// Complete state of a server. A crash erases everything except the field `persistent`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct State {
    /// Part of the state that survives a restart.
    #[serde(flatten)]
    pub persistent: Persistent,
    /// Progress of the server as a proposer: it is idle, in phase 1, or the leader.
    pub role: Role,
    /// The server's copy of the state machine. After a restart, the server rebuilds it from the
    /// ledger.
    pub machine: Machine,
    /// The server's part in rounds of heartbeats; absent unless servers elect their leader in such rounds.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub elector: Optional<Elector>,
}

/// State of a server in an election by rounds of heartbeats between all servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Elector {
    /// Ballot with which this server would lead.
    pub ballot: Ballot,
    /// Ballot of the leader; 0 while the server has none.
    pub leader: Ballot,
    /// Ballots of the servers that have answered in the current round.
    pub heard: BTreeMap<Name, Ballot>,
}

impl State {
    /// Returns whether the server believes that it is the leader.
    pub fn is_leading(&self) -> bool {
        matches!(self.role, Role::Leading { .. })
    }
}

/// Answer to a client's command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Answer {
    /// The command has written its value.
    Written,
    /// The command has read this value; 0 is the initial value of the register.
    Value(u8),
}

/// Returns the operation of a command, given its number. Odd commands write their own number, and
/// even commands read.
pub fn operation(command: u8) -> Call<u8> {
    if command.is_multiple_of(2) { Call::Get } else { Call::Put(command) }
}

/// Timers of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum Timer {
    /// The server suspects that there is no leader, and tries to become the leader itself. This may
    /// happen at any time.
    Takeover,
    /// A leader sends heartbeats, and its open proposals again. Only after the faults have ended.
    Heartbeat,
    /// A round of heartbeats between all servers ends. Only after the faults have ended.
    Round,
}

/// Hashes `Takeover` like the only variant of an enum. The hashes of states decide which of several shortest
/// counterexamples is shown, and the timers that a search for safety never sets must not change that choice.
impl Hash for Timer {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        if *self != Timer::Takeover {
            hasher.write_u8(*self as u8);
        }
    }
}

/// Messages between servers and clients. Messages of phases 1 and 2 do not name the proposer,
/// because the ballot belongs to only one server.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Message {
    /// Phase 1a: a proposer asks an acceptor to promise its ballot, for the instance `from` and all
    /// later ones.
    Prepare {
        /// Ballot of the proposer.
        ballot: Ballot,
        /// First instance for which the proposer needs a report.
        from: Instance,
    },
    /// Phase 1b: an acceptor promises to accept nothing in a lower ballot.
    Promise {
        /// Ballot that is promised.
        ballot: Ballot,
        /// For each instance, the proposal that the acceptor has accepted, if any.
        accepted: BTreeMap<Instance, Vote>,
        /// For each instance whose outcome the acceptor knows, the chosen value.
        chosen: BTreeMap<Instance, Value>,
    },
    /// Phase 2a: a leader asks an acceptor to accept its proposal for one instance.
    Accept {
        /// Ballot of the leader.
        ballot: Ballot,
        /// Instance that the proposal is for.
        instance: Instance,
        /// Value that is proposed.
        value: Value,
    },
    /// Phase 2b: an acceptor tells the leader that it has accepted the proposal.
    Accepted {
        /// Ballot of the accepted proposal.
        ballot: Ballot,
        /// Instance of the accepted proposal.
        instance: Instance,
    },
    /// The leader tells another server which value is chosen in an instance.
    Chosen {
        /// Instance in which the value is chosen.
        instance: Instance,
        /// Value that is chosen.
        value: Value,
    },
    /// A client sends a command. Servers that are not the leader ignore it.
    Request {
        /// Identifies the command; commands are numbered from 1.
        command: u8,
    },
    /// The leader answers a client whose command has been executed.
    Reply {
        /// Identifies the command that is answered, by its number.
        command: u8,
        /// Result of the command.
        answer: Answer,
    },
    /// A leader says that it is alive.
    Heartbeat {
        /// Ballot of the leader.
        ballot: Ballot,
    },
    /// An acceptor refuses a message of a lower ballot.
    Refusal {
        /// Ballot that the acceptor has promised.
        ballot: Ballot,
    },
    /// A server asks another one whether it is alive.
    Probe,
    /// The answer to `Probe`.
    Alive {
        /// Ballot with which the sender would lead.
        ballot: Ballot,
        /// Ballot of the sender's leader; 0 if it has none.
        leader: Ballot,
    },
}
