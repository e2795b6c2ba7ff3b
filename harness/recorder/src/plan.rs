//! The plan of a recording: number of clients, rate, duration, and faults.

use std::time::Duration;

use formats::passwords::Passwords;
use serde::{Deserialize, Serialize};

use crate::links::MOST_NODES;
use crate::{Credentials, Error, Fault, Schedule, TRANSACTIONS, Test, TransactionKeys, Watcher};

/// Largest number of clients. Each is a thread, with a connection to each node that it uses.
const MOST_CLIENTS: usize = 512;

/// Largest number of operations per second. It keeps the time between two calls at a microsecond or more.
const HIGHEST_RATE: u32 = 1_000_000;

/// A way in which clients can read. The ways of a system differ in their guarantees, for example in whether a
/// read can return an old value.
#[derive(Debug, PartialEq, Eq)]
pub struct ReadMode {
    /// Name on the command line.
    pub name: &'static str,
    /// Short description of how a read is done.
    pub summary: &'static str,
}

impl ReadMode {
    /// No reads but those after the faults, for a system that does not promise fresh ones.
    pub const FINAL: ReadMode = ReadMode {
        name: "final",
        summary: "only after the faults have healed, because any earlier read may be stale",
    };
}

/// Everything that determines how a system is recorded.
#[derive(Debug, Clone)]
pub struct Plan {
    /// Number of nodes in the cluster.
    pub nodes: usize,
    /// Time during which clients call operations. For a simulated cluster, this is virtual time.
    pub duration: Duration,
    /// Seed of all random choices.
    pub seed: u64,
    /// Number of operations per second, of all clients together.
    pub rate: u32,
    /// Number of clients. Each client waits for an answer before it calls again.
    pub clients: usize,
    /// How clients read: one of [`System::reads`](crate::System::reads).
    pub reads: &'static ReadMode,
    /// Type of the objects that clients use.
    pub object: Object,
    /// How clients choose the node for an operation.
    pub sessions: Sessions,
    /// Time that a client waits for an answer. After that, the outcome of the operation is unknown.
    pub timeout: Duration,
    /// Faults that happen to the cluster while clients call.
    pub schedule: Schedule,
    /// Name of a seeded bug of the system: one of [`System::bugs`](crate::System::bugs).
    pub bug: Option<&'static str>,
    /// Addresses of a cluster that already runs. If the list is empty, the recorder starts a cluster.
    pub endpoints: Vec<String>,
    /// Shell command that begins a fault of the kind `command`.
    pub fault_command: Option<String>,
    /// Shell command that ends such a fault.
    pub heal_command: Option<String>,
    /// First port of the nodes, which use this port and the following ones. If absent, the recorder chooses
    /// free ports.
    pub base_port: Option<u16>,
    /// Whether the data of the nodes is kept after the recording.
    pub keep_data: bool,
    /// Whether a simulated cluster writes down what its servers do, which takes as long as all the rest.
    pub keeps_server_logs: bool,
    /// The keys on which clients run transactions instead of using `object`.
    pub transactions: Option<TransactionKeys>,
    /// The clients that watch the keys, if the system has watches.
    pub watchers: Vec<Watcher>,
    /// Names and values of further settings for each node of a built-in system.
    pub settings: Vec<(String, String)>,
    /// The means by which clients log in to a cluster that already runs.
    pub credentials: Credentials,
    /// The shell command of each node, in place of the system's own.
    pub node_command: Option<String>,
    /// The host name of each node, followed by those of helpers, which no fault hits. Without any, the nodes share
    /// `localhost`.
    pub hosts: Vec<String>,
    /// The user's commands that run in place of the clients.
    pub test: Option<Test>,
    /// A shell command that makes one cluster of the nodes, once all of them listen.
    pub join_command: Option<String>,
    /// The names of environment variables with secrets, which all commands get. Their values are never saved.
    pub secret_variables: Vec<String>,
    /// Whether clients go to another node if theirs refuses, so that only the leader has to answer.
    pub clients_move: bool,
    /// Whether replicas may lag, so that the final reads have to wait for them.
    pub may_lag: bool,
    /// Present if the recording is a run of a search.
    pub variation: Option<Variation>,
}

/// What only the runs of a search have.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Variation {
    /// Number of reads among ten operations.
    pub(crate) reads_in_ten: u8,
    /// Times in milliseconds, ascending, each with the seed of threads and faults from then on.
    pub(crate) reseeds: Vec<(u64, u64)>,
}

/// Type of the objects that clients use.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Object {
    /// Registers with the operations read, write, and compare-and-set.
    Register,
    /// Sets with the operations add, and read of all elements.
    Set,
    /// Queues with the operations enqueue and dequeue.
    Queue,
    /// One source of identifiers, with the operation generate.
    UniqueIds,
    /// One [bank](crate::bank), with the operations transfer, and read of all balances.
    Bank,
}

impl Object {
    /// All types, in the order of the help text.
    pub const ALL: [Object; 5] =
        [Object::Register, Object::Set, Object::Queue, Object::UniqueIds, Object::Bank];

    /// Returns the name on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Object::Register => "register",
            Object::Set => "set",
            Object::Queue => "queue",
            Object::UniqueIds => "unique-ids",
            Object::Bank => "bank",
        }
    }

    /// Returns the name of this type in the header of a recording. The crate `consistency` uses the same name
    /// for the specification by which it checks the recording.
    #[must_use]
    pub fn judged_as(self) -> &'static str {
        match self {
            Object::Register => "cas-register",
            other => other.name(),
        }
    }

    /// Whether a recording has many objects of this type, each under a key of its own, and is checked for an order.
    pub(crate) fn has_many_keys(self) -> bool {
        !matches!(self, Object::UniqueIds | Object::Bank)
    }
}

/// How a client chooses the node for an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Sessions {
    /// A client always uses the same node, even if the node fails.
    Pinned,
    /// A client uses a random node for each operation.
    Roaming,
    /// Two thirds of the clients only read, and each of them always uses the same node. The other clients
    /// only write, and use nodes without a fault. This makes stale reads likely, because writes continue
    /// while a node that was cut off still answers reads.
    Split,
}

impl Sessions {
    /// All modes, in the order of the help text.
    pub const ALL: [Sessions; 3] = [Sessions::Pinned, Sessions::Roaming, Sessions::Split];

    /// Returns the name on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Sessions::Pinned => "pinned",
            Sessions::Roaming => "roaming",
            Sessions::Split => "split",
        }
    }
}

/// Adds the host name to each name of a node in a list such as `n1,n2`, if the nodes have any.
#[must_use]
pub fn with_host_names(nodes: &str, hosts: &[String]) -> String {
    let titled = |name: &str| match (0..hosts.len()).find(|at| Plan::node_name(*at) == name) {
        Some(node) => format!("{name} ({})", hosts[node]),
        None => name.to_owned(),
    };
    Vec::from_iter(nodes.split(',').map(titled)).join(",")
}

impl Plan {
    /// Returns the name of a node: `n1` for the node 0.
    #[must_use]
    pub fn node_name(node: usize) -> String {
        format!("n{}", node + 1)
    }

    /// Returns the value of `--object`.
    #[must_use]
    pub fn object_name(&self) -> &'static str {
        self.transactions.map_or(self.object.name(), |_| TRANSACTIONS)
    }

    /// Whether to be ready for a fault. A search always is, so that leaving one out changes nothing before it.
    pub(crate) fn may_have(&self, fault: Fault) -> bool {
        self.variation.is_some() || self.schedule.has(fault)
    }

    /// Returns the passwords that must not be written: those of the credentials and of the `command_line`, and those
    /// in the addresses and in the commands of faults.
    pub(crate) fn passwords(&self, command_line: &[String]) -> Passwords {
        let mut passwords = self.credentials.passwords();
        passwords.add_from_arguments(command_line);
        self.endpoints.iter().for_each(|address| passwords.add_from_address(address));
        self.fault_command
            .iter()
            .chain(&self.heal_command)
            .chain(self.test.iter().flat_map(|test| test.commands().chain(&test.model)))
            .for_each(|command| passwords.add_from_command(command));
        passwords
    }

    /// Refuses plans that no system can carry out.
    pub(crate) fn check(&self) -> Result<(), Error> {
        let refuse = |what: &str| Err(Error::Plan(what.to_owned()));
        if !(1..=MOST_NODES).contains(&self.nodes) || self.hosts.len() > MOST_NODES {
            return refuse(&format!("the number of nodes must be from 1 to {MOST_NODES}"));
        }
        if self.clients == 0 || self.clients > MOST_CLIENTS {
            return refuse(&format!("the number of clients must be from 1 to {MOST_CLIENTS}"));
        }
        if self.rate == 0 || self.rate > HIGHEST_RATE {
            return refuse(&format!(
                "the rate must be from 1 to {HIGHEST_RATE} operations per second"
            ));
        }
        if self.sessions == Sessions::Split && self.clients < 3 {
            return refuse("--sessions split needs at least 3 clients, of which one writes");
        }
        self.schedule.check(self.nodes)
    }
}
