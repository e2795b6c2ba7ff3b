//! Records clusters whose nodes are processes. The recorder starts these processes on this machine, or uses a
//! cluster that already runs.
//!
//! A system implements the trait [`Server`], which returns the commands of the nodes, the current leader, and
//! sessions for clients. Everything else is the same for all systems.
//!
//! The recorder chooses ports outside the range that the operating system uses for outgoing connections. If another
//! program takes a port before the node does, the recorder starts the cluster again with other ports.

mod aiming;
pub(crate) mod background;
mod broken_disks;
mod clients;
mod clock_stops;
mod failover;
mod fault_injection;
mod kept_logs;
pub(crate) mod log;
pub(crate) mod network;
mod node_ends;
mod overlapping_faults;
pub(crate) mod own_nodes;
pub(crate) mod preflight;
pub(crate) mod process;
mod readmission;
mod recovery;
mod starting;
mod testing;

use std::collections::BTreeSet;
use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::{Duration, Instant, SystemTime};

use self::background::{Background, Store};
use self::clients::Client;
use self::fault_injection::{FaultInjector, FaultyNodes};
use self::network::{Network, Ports};
use self::process::Node;
use self::recovery::Roles;
use crate::{Error, Outcome, Output, Plan, RecordedCluster, Request, RequestError, workload};

/// Maximum time for deleting the keys of a recording from a cluster that already ran before. If a fault has
/// just ended, the nodes may first have to elect a leader.
const CLEANING_TIMEOUT: Duration = Duration::from_secs(15);

/// Time after the end of the recording in which clients can still receive the answers to their last requests.
const LAST_ANSWERS_TIMEOUT: Duration = Duration::from_secs(1);

/// Starts and restarts the nodes of a system.
pub(crate) trait Launcher {
    /// Chooses ports, opens proxies, and writes the configuration files of the nodes. Returns the command and
    /// the client address of each node.
    fn members(&self, layout: &mut Layout<'_>) -> Result<Vec<Member>, Error>;

    /// Returns the folder within the data of a node that has its write-ahead log, if recordings keep that log.
    fn write_ahead_log(&self) -> Option<&'static str> {
        None
    }

    /// Creates the files that a node needs before each start, also after its data was deleted.
    fn before_start(&self, directory: &Path) -> std::io::Result<()> {
        std::fs::create_dir_all(Node::data(directory))
    }

    /// Whether a node is ready for clients.
    fn is_ready(&self, node: usize, endpoint: &str) -> bool;

    /// Prepares the cluster for the return of a node that has lost its data, and returns the command that
    /// starts the node. If this fails, the caller tries again later, so steps that are already done must be
    /// skipped.
    ///
    /// # Errors
    /// The reason why the node cannot return now.
    fn readmit(&self, lost: &NodeWithoutData<'_>) -> Result<Vec<String>, String> {
        Ok(lost.command.to_vec())
    }

    /// Returns the note for the recording that says how a node came back after it had lost its data.
    fn readmission(&self) -> &'static str {
        "started again without its data"
    }
}

/// A system whose nodes are processes. The methods connect clients to them.
pub(crate) trait Server: Launcher + Sync {
    /// Returns the name of the system on the command line.
    fn name(&self) -> &'static str;

    /// Returns the name and version of the system, as a node reports them.
    fn version(&self, node: usize, setup: &Setup) -> Option<String>;

    /// Whether [`Launcher::members`] can start a cluster.
    fn can_start_nodes(&self) -> bool {
        true
    }

    /// Connects to a node, logs in, and reads a key, each within `timeout`. Called before the clients begin, and
    /// repeated unless the error is fatal.
    fn probe(&self, node: usize, setup: &Setup, timeout: Duration) -> Result<(), RequestError>;

    /// Creates what the keys of the recording need, such as their parent path. Called after all nodes have answered.
    fn prepare(&self, _setup: &Setup, _timeout: Duration) -> Result<(), RequestError> {
        Ok(())
    }

    /// Deletes all keys of this recording from the cluster.
    fn clean(&self, setup: &Setup) -> Result<(), RequestError>;

    /// Whether registers have compare-and-set. Asked after [`Server::probe`].
    fn has_cas(&self) -> bool {
        true
    }

    /// Whether the system has leaders, so that it is worth waiting for one.
    fn has_leader(&self) -> bool {
        true
    }

    /// Returns the index of the node that claims to be the leader, if there is one.
    fn leader(&self, setup: &Setup) -> Option<usize>;

    /// Returns the index of the node to which a client sends a request. This is the node `preferred`, which
    /// the client has chosen, unless the system requires another node, such as the primary for writes.
    fn route(&self, _request: &Request, preferred: usize, _plan: &Plan) -> usize {
        preferred
    }

    /// Opens a session with a node. If this fails, no request was sent, whatever the kind of the error is.
    fn session(
        &self,
        node: usize,
        setup: &Setup,
        plan: &Plan,
    ) -> Result<Box<dyn Session>, RequestError>;

    /// Opens a session for the final reads. They use the strongest way to read, because a node may still be behind.
    fn final_session(
        &self,
        node: usize,
        setup: &Setup,
        plan: &Plan,
    ) -> Result<Box<dyn Session>, RequestError> {
        self.session(node, setup, plan)
    }

    /// Whether the final reads continue the sessions of the clients, which may hold all data of an embedded store.
    fn reuses_sessions(&self) -> bool {
        false
    }

    /// Returns the system as a store with old revisions, if it is one.
    fn store(&self) -> Option<&dyn Store> {
        None
    }
}

/// A connection of one client to one node.
pub(crate) trait Session: Send {
    /// Sends a request and waits for the answer. After [`RequestError::UnknownOutcome`], the session cannot
    /// be used any more.
    fn call(&mut self, request: &Request) -> Result<Outcome, RequestError>;

    /// Returns the revision of the whole store after the last request, if the system promises that it was the newest.
    fn revision(&self) -> Option<u64> {
        None
    }

    /// Returns the index of the node to which the last request went in the end, if the first node has redirected it.
    fn redirected_to(&self) -> Option<usize> {
        None
    }

    /// Keeps the session alive while the client sends no requests.
    ///
    /// # Errors
    /// The reason why the session has ended.
    fn keep_alive(&mut self) -> Result<(), String> {
        Ok(())
    }
}

/// Returns an address that accepts connections for a moment and never answers, like the socket of a process
/// that is being killed. Tests check that a client opens no session at this address.
#[cfg(test)]
pub(crate) fn unserved() -> String {
    let socket = std::net::TcpListener::bind("127.0.0.1:0").expect("a socket");
    let address = socket.local_addr().expect("an address").to_string();
    std::thread::spawn(move || {
        std::thread::sleep(Duration::from_millis(200));
        drop(socket);
    });
    address
}

/// Addresses of the nodes, and keys that the clients may use.
#[derive(Debug, Clone)]
pub(crate) struct Setup {
    /// Client address of each node. May contain a password. Empty if only the client of a user's system knows it.
    pub(crate) endpoints: Vec<String>,
    /// Common prefix of all keys of this recording.
    pub(crate) prefix: String,
    /// Number of keys that clients may use. Keys are numbers from 0.
    pub(crate) keys: u64,
}

impl Setup {
    /// Calls `attempt` for one node after the other until it succeeds, because some nodes may be down. Returns the
    /// first error if it never does.
    pub(crate) fn at_any_node(
        &self,
        mut attempt: impl FnMut(usize) -> Result<(), RequestError>,
    ) -> Result<(), RequestError> {
        let first = attempt(0);
        if first.is_err() && (1..self.endpoints.len()).any(|node| attempt(node).is_ok()) {
            Ok(())
        } else {
            first
        }
    }

    /// Returns the error that ends a recording because of these nodes.
    fn failure(&self, nodes: impl Iterator<Item = usize>, error: &RequestError) -> Error {
        let name =
            |node: usize| Some(self.endpoints[node].clone()).filter(|address| !address.is_empty());
        let names: Vec<_> =
            nodes.map(|node| name(node).unwrap_or_else(|| Plan::node_name(node))).collect();
        Error::Endpoint { endpoint: names.join(", "), what: error.to_string() }
    }
}

/// A node that has lost its data, while other nodes still have theirs.
pub(crate) struct NodeWithoutData<'a> {
    /// Command that started the node for the first time.
    pub(crate) command: &'a [String],
    /// Client addresses of the nodes that still have their data.
    pub(crate) others: Vec<String>,
}

/// The command that starts a node, and the address of the node, as the system has chosen them.
pub(crate) struct Member {
    pub(crate) command: Vec<String>,
    /// Address for clients.
    pub(crate) endpoint: String,
}

/// Everything that a system needs to assign ports and directories to its nodes.
pub(crate) struct Layout<'a> {
    pub(crate) nodes: usize,
    pub(crate) directories: Vec<PathBuf>,
    pub(crate) ports: Ports,
    pub(crate) network: &'a Arc<Network>,
    /// Names and values of further settings for each node.
    pub(crate) settings: &'a [(String, String)],
    /// The host name of each node and of each helper, if they have any.
    pub(crate) hosts: &'a [String],
}

/// A cluster of processes. `nodes` is empty if the cluster was already running before the recording.
pub(crate) struct Cluster {
    pub(crate) nodes: Vec<Node>,
    /// The processes of a Procfile that no fault hits.
    helpers: Vec<Node>,
    pub(crate) endpoints: Vec<String>,
    pub(crate) network: Arc<Network>,
    keep_data: bool,
    roles: Roles,
}

impl Cluster {
    /// Kills all nodes.
    fn end(&mut self, output: &Output) {
        if output.environment.has_virtual_time() {
            // The logs would otherwise end with the nodes' complaints about each other's deaths.
            self.nodes.iter_mut().chain(&mut self.helpers).for_each(Node::pause);
        }
        self.nodes.iter_mut().for_each(Node::kill);
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        self.network.close();
        for node in self.nodes.iter_mut().chain(&mut self.helpers) {
            node.kill();
            if !self.keep_data {
                let _ = node.wipe();
            }
        }
    }
}

/// The only clock of a recording. All times are nanoseconds since the recording began.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Clock(Instant);

impl Clock {
    /// Returns a clock that starts now.
    pub(crate) fn start() -> Clock {
        Clock(Instant::now())
    }

    /// Returns the clock of a recording, which begins now.
    fn begin(output: &Output) -> Result<Clock, Error> {
        let clock = Clock::start();
        output.progress.zero.get_or_init(|| clock.0);
        output.description.began(SystemTime::now()).write().map(|()| clock)
    }

    pub(crate) fn now(self) -> u64 {
        self.0.elapsed().as_nanos() as u64
    }
}

/// Records a cluster. Starts one first, unless the plan names one that already runs, or the system cannot start any.
pub(crate) fn record(
    server: &dyn Server,
    plan: &Plan,
    output: &Output,
) -> Result<RecordedCluster, Error> {
    let began = Instant::now();
    let is_ours = plan.endpoints.is_empty() && server.can_start_nodes();
    let mut cluster = if is_ours {
        starting::start(own_nodes::launcher(server, plan), plan, output)?
    } else {
        let network = Arc::new(Network::new(plan.nodes, Arc::clone(&output.environment)));
        let mut endpoints = plan.endpoints.clone();
        endpoints.resize(plan.nodes, String::new());
        let (nodes, helpers) = (Vec::new(), Vec::new());
        Cluster { nodes, helpers, endpoints, network, keep_data: true, roles: Roles::default() }
    };
    let keys = workload::keys(plan.object, plan.rate, plan.duration);
    let setup = Setup { endpoints: cluster.endpoints.clone(), prefix: prefix(), keys };
    let processes = cluster.nodes.iter().chain(&cluster.helpers);
    let mut recorded = RecordedCluster {
        commands: processes.map(|node| own_nodes::masked(&node.command)).collect(),
        endpoints: if is_ours { &cluster.endpoints } else { &plan.endpoints }.clone(),
        prefix: (!is_ours).then(|| setup.prefix.clone()),
        ..RecordedCluster::default()
    };
    // Writes the file `run.json` before any client writes a key. If the recorder is killed, it cannot delete
    // its keys from the cluster. But the user can delete them, because the file contains their common prefix.
    let describe = |recorded: &RecordedCluster| {
        output.description.started(&recorded.masked(&output.passwords)).write()
    };
    describe(&recorded)?;
    if let Some(test) = &plan.test {
        recorded.start_seconds = began.elapsed().as_secs_f64();
        return testing::run(server, (plan, test), output, &mut cluster, &setup).map(|()| recorded);
    }
    output.progress.set_status("trying the nodes");
    cluster.roles.silent = preflight::try_nodes(server, &setup, plan, is_ours, output)?;
    if plan.variation.is_some() && server.has_leader() {
        cluster.roles.leader = server.leader(&setup);
    }
    recorded.start_seconds = began.elapsed().as_secs_f64();
    recorded.version = version(server, &setup);
    describe(&recorded)?;
    output.progress.set_status("");
    let fatal = run(server, plan, output, &mut cluster, &setup);
    if !is_ours {
        output.progress.set_status("deleting the keys of this recording");
        // A cluster that has refused every operation will probably refuse to delete keys, too. In this case,
        // the recorder gives up sooner.
        let patience = if output.progress.why_nothing_succeeded().is_some() {
            CLEANING_TIMEOUT / 5
        } else {
            CLEANING_TIMEOUT
        };
        let cleaned = preflight::retry(patience, None, || server.clean(&setup));
        recorded.left_behind = cleaned.err().map(RequestError::into_text);
        output.progress.set_status("");
    }
    fatal.map_or(Ok(recorded), Err)
}

/// Returns the version of the cluster, or a list if the nodes have different versions.
fn version(server: &dyn Server, setup: &Setup) -> String {
    let versions =
        preflight::at_each_node(setup.endpoints.len(), |node| server.version(node, setup));
    let versions = Vec::from_iter(BTreeSet::from_iter(versions.into_iter().flatten()));
    if versions.is_empty() {
        format!("{} (unknown version)", server.name())
    } else {
        versions.join(", ")
    }
}

/// Returns a unique prefix for keys, because the cluster may have keys of other users.
fn prefix() -> String {
    // Uses the randomness of the operating system. Two recorders that start together can read the same time, and
    // `fastrand` takes its seed from the clock, too.
    format!("quorate-{:016x}", RandomState::new().hash_one(0))
}

/// Runs the clients and the schedule of faults until the planned time is over, and then the final reads. Returns the
/// error of a client that has ended the recording early, if there is one.
fn run(
    server: &dyn Server,
    plan: &Plan,
    output: &Output,
    cluster: &mut Cluster,
    setup: &Setup,
) -> Option<Error> {
    let (clock, fatal) = match Clock::begin(output) {
        Ok(clock) => (clock, OnceLock::new()),
        Err(error) => return Some(error),
    };
    let (faulty_nodes, left) = (FaultyNodes::default(), &Mutex::default());
    let are_done = Arc::new(AtomicBool::new(false));
    let background = server.store().map(|store| {
        let (faulty_nodes, is_over, watches) = (&faulty_nodes, Arc::clone(&are_done), 0.into());
        Background { store, plan, output, setup, clock, faulty_nodes, is_over, watches }
    });
    std::thread::scope(|scope| {
        let (faulty_nodes, are_done, fatal) = (&faulty_nodes, &are_done, &fatal);
        background.iter().for_each(|background| background.spawn(scope));
        let client =
            |number| Client { number, server, plan, output, clock, faulty_nodes, setup, left };
        let clients: Vec<_> = (0..plan.clients)
            .map(|number| {
                let client = client(number);
                scope.spawn(move || {
                    if let Err(error) = client.run() {
                        let _ = fatal.set(error);
                        output.progress.stop.store(true, Ordering::Relaxed);
                    }
                })
            })
            .collect();
        scope.spawn(move || {
            while !are_done.load(Ordering::Relaxed) {
                std::thread::sleep(output.environment.poll_interval(20));
                let end = plan.duration.as_nanos() as u64;
                output.progress.set_elapsed(clock.now().min(end));
            }
        });
        let mut injector =
            FaultInjector::new(server, cluster, setup, plan, output, clock, faulty_nodes);
        injector.run();
        let until = Instant::now() + LAST_ANSWERS_TIMEOUT;
        while Instant::now() < until && clients.iter().any(|client| !client.is_finished()) {
            std::thread::sleep(Duration::from_millis(1));
        }
        recovery::finish(&mut injector, &(0..plan.nodes).map(client).collect::<Vec<_>>());
        are_done.store(true, Ordering::Relaxed);
        drop(injector);
        // Killing the nodes breaks the connections of clients that still wait for an answer. These clients
        // record an unknown outcome.
        cluster.end(output);
    });
    fatal.into_inner()
}
