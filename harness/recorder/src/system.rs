//! The interface between a system that can be recorded and the rest of the program.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use formats::passwords::Passwords;

use crate::environment::Environment;
use crate::run_json::{RecordedCluster, RunDescription};

use crate::{
    Credentials, Demonstration, Error, Fault, FaultPattern, Journal, Object, Pace, Plan, Progress,
    ReadMode, Schedule, Sessions, TransactionKeys,
};

/// The faults that can happen to nodes that the recorder runs as processes.
pub(crate) const PROCESS_FAULTS: &[Fault] = &[
    Fault::Kill,
    Fault::Pause,
    Fault::Partition,
    Fault::Mute,
    Fault::Deaf,
    Fault::Delay,
    Fault::Wipe,
];

/// Length of a recording. It has room for each kind of fault that a built-in system has by default.
const DEFAULT_DURATION: Duration = Duration::from_secs(20);

/// A system that can be recorded. Only `name`, `summary` and `record` have no default.
pub trait System: Sync {
    /// Returns the name on the command line.
    fn name(&self) -> &'static str;

    /// Returns a short description of the system.
    fn summary(&self) -> &'static str;

    /// Returns the ways in which clients can read. The first one is the default.
    fn reads(&self) -> &'static [ReadMode] {
        &[ReadMode { name: "default", summary: "the client decides" }]
    }

    /// Returns the types of objects that clients can use. The first one is the default.
    fn objects(&self) -> &'static [Object] {
        &[Object::Register]
    }

    /// Returns the kind of keys on which clients can run transactions, or `None` if they cannot.
    fn transaction_keys(&self) -> Option<TransactionKeys> {
        None
    }

    /// Returns the program and the arguments that run one node of a system of your own, if the recorder can start its
    /// nodes. The environment variables `QUORATE_NODE`, `QUORATE_ADDRESS`, `QUORATE_PEERS` and `QUORATE_DATA` tell the
    /// node its name, its address for clients, the addresses for peers, and its directory.
    fn node_command(&self) -> Option<Vec<String>> {
        None
    }

    /// Returns the kinds of faults that can happen to this system. By default, these are all kinds if the recorder
    /// starts the nodes. Faults of the kind [`Fault::Command`] need no entry.
    fn faults(&self) -> &'static [Fault] {
        if self.node_command().is_some() { PROCESS_FAULTS } else { &[] }
    }

    /// Whether a fault can happen to this system. The default follows from [`System::faults`].
    fn supports(&self, fault: Fault) -> bool {
        let has = |kind| self.faults().contains(&kind);
        match fault {
            Fault::KillAfterAck => has(Fault::Kill),
            Fault::SlowDisk
            | Fault::Disconnect
            | Fault::Stall
            | Fault::Clock
            | Fault::Corrupt
            | Fault::DiskError
            | Fault::PowerLoss => has(Fault::Kill) && !self.is_embedded(),
            Fault::Network(_) => has(Fault::Kill) && has(Fault::Partition),
            Fault::Compact | Fault::Defragment => self.has_watches(),
            kind => has(kind),
        }
    }

    /// Whether the system keeps old revisions, which can be watched and compacted. Only for built-in systems.
    #[doc(hidden)]
    fn has_watches(&self) -> bool {
        false
    }

    /// Whether the recorder can pass settings to the nodes. Only for built-in systems.
    #[doc(hidden)]
    fn has_settings(&self) -> bool {
        false
    }

    /// Whether the clients can use other servers with the same protocol. Only for built-in systems.
    #[doc(hidden)]
    fn takes_own_servers(&self) -> bool {
        false
    }

    /// Returns what a search may draw. Only for built-in systems.
    #[doc(hidden)]
    fn guarantees(&self) -> Guarantees {
        Guarantees::UNKNOWN
    }

    /// Returns `revision` or `zxid` if the versions of all keys come from one counter, which `validate` then checks.
    fn versions(&self) -> Option<&'static str> {
        None
    }

    /// Returns the seeded bugs that can be switched on.
    fn bugs(&self) -> &'static [Bug] {
        &[]
    }

    /// Returns ready-made recordings, each of which demonstrates a behaviour of the system.
    fn demonstrations(&self) -> &'static [Demonstration] {
        &[]
    }

    /// Returns the values of a plan for options that the user has not given.
    fn defaults(&self) -> Defaults {
        let starts_nodes = self.node_command().is_some();
        Defaults {
            nodes: if starts_nodes { 3 } else { 1 },
            rate: 300,
            clients: 9,
            timeout_ms: 5000,
            pace: Pace { first_ms: 1500, gap_ms: (1000, 2000), length_ms: (500, 2500) },
            faults: if starts_nodes { &[Fault::Kill, Fault::Pause, Fault::Partition] } else { &[] },
        }
    }

    /// Returns the plan of a recording without faults, for which the user has given no option.
    fn default_plan(&self) -> Plan {
        let Defaults { nodes, rate, clients, timeout_ms, .. } = self.defaults();
        Plan {
            nodes,
            duration: DEFAULT_DURATION,
            seed: 0,
            rate,
            clients,
            reads: &self.reads()[0],
            object: self.objects()[0],
            sessions: Sessions::Pinned,
            timeout: Duration::from_millis(timeout_ms),
            schedule: Schedule::default(),
            bug: None,
            endpoints: Vec::new(),
            fault_command: None,
            heal_command: None,
            base_port: None,
            keep_data: false,
            keeps_server_logs: true,
            transactions: None,
            watchers: Vec::new(),
            settings: Vec::new(),
            credentials: Credentials::default(),
            node_command: None,
            hosts: Vec::new(),
            test: None,
            join_command: None,
            secret_variables: Vec::new(),
            clients_move: false,
            may_lag: false,
            variation: None,
        }
    }

    /// Returns the value of `failed_cas` in the header of its recordings. With `observed`, a failed
    /// compare-and-set proves that the register had another value than the expected one. With `absent`, it
    /// proves nothing.
    fn failed_cas(&self) -> &'static str {
        "observed"
    }

    /// Returns the name of the model against which the logs in a recording of this system can be held, if any.
    fn protocol(&self) -> Option<&'static str> {
        None
    }

    /// Returns whether the cluster is simulated inside this process. Time is virtual then, so the same seed
    /// always gives the same recording.
    fn is_embedded(&self) -> bool {
        false
    }

    /// Checks that this system can carry out the plan.
    ///
    /// # Errors
    /// The plan asks for something that this system cannot do.
    fn check(&self, _plan: &Plan) -> Result<(), Error> {
        Ok(())
    }

    /// Checks that the programs of the system are installed.
    ///
    /// # Errors
    /// A program is missing. The error names the packages that contain it.
    fn check_installed(&self) -> Result<(), Error> {
        Ok(())
    }

    /// Runs the cluster and its clients as planned, and writes their operations to `output`. A system of your own
    /// calls [`record_with`](crate::record_with) for this.
    ///
    /// # Errors
    /// The cluster does not start.
    fn record(&self, plan: &Plan, output: &Output) -> Result<RecordedCluster, Error>;
}

/// The files to which a recording is written, and its progress, which the caller watches.
pub struct Output {
    /// Directory of the recording, which exists.
    pub directory: PathBuf,
    /// Writer of operations and faults.
    pub journal: Journal,
    /// Contents of `run.json` so far.
    pub(crate) description: RunDescription,
    /// Causes the faults, and notices the crashes.
    pub(crate) environment: Arc<dyn Environment>,
    /// Passwords that are masked in everything that is written.
    pub(crate) passwords: Passwords,
    /// Progress of the recording, and the switch that stops it.
    pub progress: Arc<Progress>,
}

/// The conditions under which a system is meant to stay correct.
#[doc(hidden)]
#[derive(Clone)]
pub struct Guarantees {
    /// The faults that it need not survive, beside a wipe.
    pub(crate) excepted: &'static [Fault],
    /// Whether its clients know all of [`System::objects`], and not only the first.
    pub(crate) has_all_objects: bool,
    /// Sizes of clusters, the frequent ones several times. Empty if only the default is known to work.
    pub(crate) nodes: &'static [usize],
    /// Factors for the lengths of faults, likewise. A fault must be able to outlast the system's timeouts.
    pub(crate) time_scales: &'static [u64],
    /// Settings that weaken no guarantee, with values that make rare work frequent.
    pub(crate) settings: &'static [(&'static str, &'static [&'static str])],
    /// Pairs of settings. If the user sets the second, a drawn value of the first might not fit it.
    pub(crate) tied_settings: &'static [[&'static str; 2]],
    /// Number of writes that a node has to miss under these settings, until it needs a snapshot.
    pub(crate) backlog: u32,
}

impl Guarantees {
    pub(crate) const UNKNOWN: Guarantees = Guarantees {
        excepted: &[Fault::Compact, Fault::Defragment],
        has_all_objects: false,
        nodes: &[],
        time_scales: &[1, 1, 3, 10],
        settings: &[],
        tied_settings: &[],
        backlog: 1000,
    };

    pub(crate) const DURABLE: Guarantees = Guarantees {
        excepted: &[],
        has_all_objects: true,
        time_scales: &[1],
        ..Guarantees::UNKNOWN
    };
}

/// A seeded bug: a deliberate mistake in a system, which the user can switch on.
#[derive(Debug)]
pub struct Bug {
    /// Name on the command line.
    pub name: &'static str,
    /// Short description of what the system does wrong.
    pub summary: &'static str,
    /// Faults that reveal the bug.
    pub faults: FaultPattern,
}

/// Values of a [`Plan`] for options that the user has not given.
#[derive(Debug, Clone, Copy)]
pub struct Defaults {
    /// Number of nodes.
    pub nodes: usize,
    /// Operations per second, of all clients together.
    pub rate: u32,
    /// Number of clients.
    pub clients: usize,
    /// Time that a client waits for an answer, in milliseconds.
    pub timeout_ms: u64,
    /// Times between generated faults, and their durations.
    pub pace: Pace,
    /// Kinds of generated faults.
    pub faults: &'static [Fault],
}

/// Returns the known name with the smallest edit distance to `name`, if the distance is small enough for a
/// typing error.
#[must_use]
pub fn nearest<'a>(name: &str, known: &[&'a str]) -> Option<&'a str> {
    base::nearest_name::closest(&name.to_lowercase(), known, |_| 1 + name.len() / 3)
}
