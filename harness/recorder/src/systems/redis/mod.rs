//! Records Redis and Valkey. A cluster that the recorder starts has a primary, and replicas that connect to the primary
//! through proxies. A cluster that already runs may also be in cluster mode.

mod client;
mod connection;
mod description;
mod routing;

use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use self::client::Client;
use self::connection::{Connection, Reply};
use self::description::Description;
use self::routing::Router;
use super::demonstrations;
use crate::access::{Access, AddressForms, NO_PERMISSION, USER_NEEDED};
use crate::live::network::{Dialer, LOOPBACK, Proxy};
use crate::live::process::{Node, is_installed};
use crate::live::{self, Launcher, Layout, Member, Server, Session, Setup};
use crate::system::PROCESS_FAULTS;
use crate::{
    Defaults, Demonstration, Error, Fault, Guarantees, Object, Output, Pace, Plan, ReadMode,
    RecordedCluster, Request, RequestError, System,
};

/// The system Redis.
pub(super) struct Redis;

const PROGRAMS: [&str; 2] = ["redis-server", "valkey-server"];

const ADDRESSES: AddressForms = AddressForms {
    schemes: &[
        ("redis", false, 6379),
        ("rediss", true, 6379),
        ("valkey", false, 6379),
        ("valkeys", true, 6379),
    ],
    port: 6379,
};

/// Time-out for requests that ask a node for its role.
const STATUS_TIMEOUT: Duration = Duration::from_millis(400);

/// Time-out for requests that ask a node for its version, or delete keys.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

const PRIMARY: &str = "primary";
const REPLICA_WAIT: &str = "replica-wait";

const READS: &[ReadMode] = &[
    ReadMode { name: PRIMARY, summary: "the primary answers reads" },
    ReadMode { name: "replica", summary: "the replicas answer reads" },
    ReadMode {
        name: REPLICA_WAIT,
        summary: "the replicas answer reads, and a write waits until all replicas have it",
    },
];

impl System for Redis {
    fn name(&self) -> &'static str {
        "redis"
    }

    fn summary(&self) -> &'static str {
        "Redis or Valkey; clients use set, get, and a script for compare-and-set"
    }

    fn reads(&self) -> &'static [ReadMode] {
        READS
    }

    fn objects(&self) -> &'static [Object] {
        &Object::ALL
    }

    fn faults(&self) -> &'static [Fault] {
        PROCESS_FAULTS
    }

    fn demonstrations(&self) -> &'static [Demonstration] {
        demonstrations::REDIS
    }

    fn defaults(&self) -> Defaults {
        Defaults {
            nodes: 3,
            rate: 400,
            clients: 9,
            timeout_ms: 5000,
            pace: Pace { first_ms: 1500, gap_ms: (700, 1500), length_ms: (300, 1500) },
            faults: &[Fault::Pause, Fault::Partition, Fault::Delay],
        }
    }

    fn has_settings(&self) -> bool {
        true
    }

    fn takes_own_servers(&self) -> bool {
        true
    }

    fn guarantees(&self) -> Guarantees {
        Guarantees {
            nodes: &[1, 2, 3],
            settings: &[
                ("auto-aof-rewrite-min-size", &["1kb"]),
                ("repl-backlog-size", &["16kb"]),
                ("repl-diskless-sync", &["no"]),
                ("repl-timeout", &["2"]),
            ],
            ..Guarantees::DURABLE
        }
    }

    fn check_installed(&self) -> Result<(), Error> {
        program().map(drop)
    }

    fn check(&self, plan: &Plan) -> Result<(), Error> {
        let is_database =
            |path: &str| path.strip_prefix('/').is_none_or(|number| number.parse::<u32>().is_ok());
        if !ADDRESSES.parse_all(&plan.endpoints)?.iter().all(|address| is_database(&address.path)) {
            return Err(Error::Plan(
                "the path of an address of Redis must be the number of a database".to_owned(),
            ));
        }
        if plan.nodes == 1 && plan.reads.name != PRIMARY {
            return Err(Error::Plan(
                "a single node has no replicas, so it allows only --reads primary".to_owned(),
            ));
        }
        Ok(())
    }

    fn record(&self, plan: &Plan, output: &Output) -> Result<RecordedCluster, Error> {
        let access = Access::new(&ADDRESSES, plan, &plan.credentials)?;
        let servers = Servers {
            access,
            reads: plan.reads.name,
            is_cluster: AtomicBool::new(false),
            are_own: plan.node_command.is_some(),
            lacks_scripts: AtomicBool::new(false),
        };
        live::record(&servers, plan, output)
    }
}

/// Returns the first of [`PROGRAMS`] that is installed.
fn program() -> Result<&'static str, Error> {
    PROGRAMS.into_iter().find(|program| is_installed(program)).ok_or_else(|| Error::Missing {
        system: "Redis",
        what: format!("neither `{}` nor `{}` is installed", PROGRAMS[0], PROGRAMS[1]),
        packages: "redis-server",
    })
}

/// The servers that are recorded.
struct Servers {
    access: Access,
    /// Name of the way in which clients read.
    reads: &'static str,
    /// Whether the servers have said that they run in cluster mode.
    is_cluster: AtomicBool,
    /// Whether a command of the user starts them.
    are_own: bool,
    lacks_scripts: AtomicBool,
}

impl Servers {
    /// Whether the first node always is the primary.
    fn has_fixed_roles(&self) -> bool {
        !self.are_own && !self.is_cluster.load(Ordering::Relaxed)
    }

    /// Keeps clients from the replicas among the user's own servers, whose reads may be stale by design.
    fn unless_replica(&self, mut router: Router) -> Result<Router, RequestError> {
        if self.are_own && self.reads == PRIMARY && !self.is_cluster.load(Ordering::Relaxed) {
            match router.first.ask(&["INFO", "replication"]) {
                Ok(Reply::Text(Some(info))) if info.contains("role:slave") => {
                    return Err(RequestError::Refused("the node is a replica".to_owned()));
                }
                // A late answer would be taken for that of the next request.
                Err(error @ RequestError::UnknownOutcome(_)) if !is_not_understood(&error) => {
                    return Err(error);
                }
                _ => {}
            }
        }
        Ok(router)
    }

    fn router(
        &self,
        node: usize,
        setup: &Setup,
        timeout: Duration,
        reads_replica: bool,
    ) -> Result<Router, RequestError> {
        let nodes = setup.endpoints.iter().map(|endpoint| self.access.endpoint(endpoint));
        Router::open(nodes.collect::<Result<_, _>>()?, node, timeout, reads_replica)
    }
}

impl Launcher for Servers {
    fn members(&self, layout: &mut Layout<'_>) -> Result<Vec<Member>, Error> {
        let mut ports = Vec::new();
        for node in 0..layout.nodes {
            ports.push([layout.ports.take(node)?, layout.ports.take(node)?]);
        }
        layout.ports.release();
        let (program, mut members) = (program()?, Vec::new());
        for (node, [port, proxy_port]) in ports.iter().enumerate() {
            let data = Node::data(&layout.directories[node]).display().to_string();
            let mut command = vec![
                program.to_owned(),
                "--port".to_owned(),
                port.to_string(),
                "--bind".to_owned(),
                "127.0.0.1".to_owned(),
                "--dir".to_owned(),
                data,
            ];
            let options = [
                ("--save", ""),
                ("--appendonly", "yes"),
                ("--appendfsync", "always"),
                ("--repl-diskless-sync-delay", "0"),
                ("--repl-ping-replica-period", "1"),
            ];
            for (name, value) in options {
                command.extend([name.to_owned(), value.to_owned()]);
            }
            command.extend(
                layout
                    .settings
                    .iter()
                    .flat_map(|(name, value)| [format!("--{name}"), value.clone()]),
            );
            if node > 0 {
                let target = SocketAddr::new(LOOPBACK, ports[0][0]);
                let proxy = Proxy { dialer: Dialer::Node(node), owner: 0, target };
                let at = proxy.listen(SocketAddr::new(LOOPBACK, *proxy_port), layout.network)?;
                command.extend([
                    "--replicaof".to_owned(),
                    at.ip().to_string(),
                    at.port().to_string(),
                ]);
            }
            members.push(Member { command, endpoint: format!("127.0.0.1:{port}") });
        }
        Ok(members)
    }

    fn is_ready(&self, node: usize, endpoint: &str) -> bool {
        let open = |endpoint| Connection::open(&endpoint, STATUS_TIMEOUT);
        let info = self
            .access
            .endpoint(endpoint)
            .and_then(open)
            .and_then(|mut one| one.ask(&["INFO", "replication"]));
        let Ok(Reply::Text(Some(info))) = info else { return false };
        info.contains(if node == 0 { "role:master" } else { "master_link_status:up" })
    }
}

impl Server for Servers {
    fn name(&self) -> &'static str {
        Redis.name()
    }

    fn version(&self, node: usize, setup: &Setup) -> Option<String> {
        Some(
            Description::of(&mut self.router(node, setup, REQUEST_TIMEOUT, false).ok()?.first)?
                .version,
        )
    }

    fn probe(&self, node: usize, setup: &Setup, timeout: Duration) -> Result<(), RequestError> {
        let mut router = self.router(node, setup, timeout, false).map_err(explained)?;
        let key = format!("{}/0", setup.prefix);
        router.ask(&key, &["GET", &key], true).map_err(explained)?;
        if self.are_own {
            let answer = router.ask(&key, &["EVAL", "return 0", "1", &key], false);
            let is_unknown = answer.is_err_and(|error| is_not_understood(&error));
            self.lacks_scripts.fetch_or(is_unknown, Ordering::Relaxed);
        }
        let is_cluster =
            Description::of(&mut router.first).is_some_and(|description| description.is_cluster);
        self.is_cluster.fetch_or(is_cluster, Ordering::Relaxed);
        if is_cluster && self.reads == REPLICA_WAIT {
            let what = "in cluster mode, each key has replicas of its own, so --reads replica-wait is not possible";
            return Err(RequestError::Fatal(what.to_owned()));
        }
        self.unless_replica(router).map(drop)
    }

    fn clean(&self, setup: &Setup) -> Result<(), RequestError> {
        let keys: Vec<String> =
            (0..setup.keys).map(|key| format!("{}/{key}", setup.prefix)).collect();
        setup.at_any_node(|node| {
            let mut router = self.router(node, setup, REQUEST_TIMEOUT, false)?;
            keys.chunks(500).try_for_each(|some| router.delete(some))
        })
    }

    fn has_cas(&self) -> bool {
        !self.lacks_scripts.load(Ordering::Relaxed)
    }

    fn has_leader(&self) -> bool {
        !self.are_own
    }

    /// Returns the first node, because it always stays the primary: the recorder never changes the roles.
    fn leader(&self, _setup: &Setup) -> Option<usize> {
        Some(0)
    }

    fn route(&self, request: &Request, preferred: usize, plan: &Plan) -> usize {
        // In cluster mode, each node knows the primary of each key, and the first node may be down.
        if !self.has_fixed_roles() {
            return preferred;
        }
        if plan.reads.name == PRIMARY || !request.call.is_read() {
            return 0;
        }
        if preferred > 0 { preferred } else { 1 + request.key as usize % (plan.nodes - 1) }
    }

    fn session(
        &self,
        node: usize,
        setup: &Setup,
        plan: &Plan,
    ) -> Result<Box<dyn Session>, RequestError> {
        let reads_replica = self.reads != PRIMARY && self.is_cluster.load(Ordering::Relaxed);
        Ok(Box::new(Client {
            router: self.unless_replica(self.router(
                node,
                setup,
                plan.timeout,
                reads_replica,
            )?)?,
            prefix: setup.prefix.clone(),
            waits_for: if self.reads == REPLICA_WAIT { plan.nodes - 1 } else { 0 },
            timeout: plan.timeout,
            primary: None,
        }))
    }

    fn final_session(
        &self,
        node: usize,
        setup: &Setup,
        plan: &Plan,
    ) -> Result<Box<dyn Session>, RequestError> {
        let router = |node| self.unless_replica(self.router(node, setup, plan.timeout, false)?);
        let is_replica = node > 0 && self.has_fixed_roles();
        let primary = if is_replica { Some(router(0)?.first) } else { None };
        let (prefix, timeout) = (setup.prefix.clone(), plan.timeout);
        Ok(Box::new(Client { router: router(node)?, prefix, waits_for: 0, timeout, primary }))
    }
}

/// Whether a server has answered as it does to a command that it lacks.
fn is_not_understood(error: &RequestError) -> bool {
    error.to_string().starts_with("ERR")
}

/// Makes an error of the first requests fatal if it will last, and says what the user can do.
fn explained(error: RequestError) -> RequestError {
    match error.to_string().split(' ').next() {
        Some("NOAUTH") => RequestError::Fatal(format!(
            "{USER_NEEDED}, or give only a password with --password-file"
        )),
        Some("NOPERM") => RequestError::Fatal(format!("{NO_PERMISSION}: {error}")),
        _ => error,
    }
}
