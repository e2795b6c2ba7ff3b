//! Records etcd. Clients use its JSON gateway.
//!
//! There is a proxy in front of each member, and the member tells the others the port of its proxy. A member
//! that opens a connection sends its own address in the header `X-PeerURLs`, so the proxy knows which two
//! members the connection links. Members also open connections in order to receive messages, so the member
//! that opens a connection is not always the sender. This makes no difference, because a fault cuts each
//! direction of a connection separately.

mod client;
mod gateway;

mod readmission;
mod store;
mod transport;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use self::client::{Client, below};
use self::gateway::{Gateway, Token, explained};
use super::demonstrations;
use crate::access::{Access, AddressForms};
use crate::fault_schedule::READMITTED;
use crate::live::background::Store;
use crate::live::network::{Dialer, Identify, LOOPBACK, Proxy};
use crate::live::process::{is_installed, printed};
use crate::live::{self, Launcher, Layout, Member, NodeWithoutData, Server, Session, Setup};
use crate::system::PROCESS_FAULTS;
use crate::{
    Defaults, Demonstration, Error, Fault, Guarantees, Object, Output, Pace, Plan, ReadMode,
    RecordedCluster, RequestError, System, TransactionKeys,
};

/// The system etcd.
pub(super) struct Etcd;

const PROGRAM: &str = "etcd";

const ADDRESSES: AddressForms =
    AddressForms { schemes: &[("http", false, 80), ("https", true, 443)], port: 2379 };

/// Time-out for requests that ask a node for its role.
const STATUS_TIMEOUT: Duration = Duration::from_millis(400);

/// Time-out for requests that ask a node for its version, or delete keys.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

const READS: &[ReadMode] = &[
    ReadMode { name: "linearizable", summary: "etcd's default: a quorum confirms each read" },
    ReadMode {
        name: "serializable",
        summary: "the member answers from its own data, which may be old",
    },
];

impl System for Etcd {
    fn name(&self) -> &'static str {
        "etcd"
    }

    fn summary(&self) -> &'static str {
        "clients use its JSON gateway: put, get, and transactions for compare-and-set"
    }

    fn reads(&self) -> &'static [ReadMode] {
        READS
    }

    fn objects(&self) -> &'static [Object] {
        &[Object::Register, Object::Set]
    }

    fn faults(&self) -> &'static [Fault] {
        PROCESS_FAULTS
    }

    fn demonstrations(&self) -> &'static [Demonstration] {
        demonstrations::ETCD
    }

    fn has_watches(&self) -> bool {
        true
    }

    fn has_settings(&self) -> bool {
        true
    }

    fn takes_own_servers(&self) -> bool {
        true
    }

    fn guarantees(&self) -> Guarantees {
        Guarantees {
            nodes: &[1, 1, 1, 1, 3, 3, 3, 5],
            settings: &[
                ("snapshot-count", &["10", "100"]),
                ("experimental-compaction-batch-limit", &["1", "1", "10"]),
                ("election-timeout", &["500"]),
                ("pre-vote", &["true", "false"]),
            ],
            tied_settings: &[["election-timeout", "heartbeat-interval"]],
            backlog: 5000,
            ..Guarantees::DURABLE
        }
    }

    fn versions(&self) -> Option<&'static str> {
        Some("revision")
    }

    fn transaction_keys(&self) -> Option<TransactionKeys> {
        Some(TransactionKeys::Registers)
    }

    fn defaults(&self) -> Defaults {
        Defaults {
            nodes: 3,
            rate: 300,
            clients: 9,
            timeout_ms: 5000,
            pace: Pace { first_ms: 1500, gap_ms: (1000, 2000), length_ms: (500, 2500) },
            faults: &[Fault::Kill, Fault::Pause, Fault::Partition],
        }
    }

    fn protocol(&self) -> Option<&'static str> {
        Some("raft")
    }

    fn check(&self, plan: &Plan) -> Result<(), Error> {
        ADDRESSES.parse_all(&plan.endpoints).map(drop)
    }

    fn check_installed(&self) -> Result<(), Error> {
        match is_installed(PROGRAM) {
            true => Ok(()),
            false => Err(Error::Missing {
                system: "etcd",
                what: format!("the program `{PROGRAM}` is not installed"),
                packages: "etcd-server",
            }),
        }
    }

    fn record(&self, plan: &Plan, output: &Output) -> Result<RecordedCluster, Error> {
        let access = Access::new(&ADDRESSES, plan, &plan.credentials)?;
        live::record(&Members { access, tokens: Mutex::default() }, plan, output)
    }
}

/// The members of the cluster that is recorded.
struct Members {
    access: Access,
    /// The token for each address. Sessions share it, because a member that is cut off cannot issue a new one.
    tokens: Mutex<BTreeMap<String, Token>>,
}

impl Members {
    fn gateway(&self, endpoint: &str, timeout: Duration) -> Result<Gateway, RequestError> {
        let token = self
            .tokens
            .lock()
            .map(|mut tokens| Arc::clone(tokens.entry(endpoint.to_owned()).or_default()));
        Ok(Gateway::new(self.access.endpoint(endpoint)?, token.unwrap_or_default(), timeout))
    }
}

impl Launcher for Members {
    fn members(&self, layout: &mut Layout<'_>) -> Result<Vec<Member>, Error> {
        let mut ports = Vec::new();
        for node in 0..layout.nodes {
            let ports_of_node =
                [layout.ports.take(node)?, layout.ports.take(node)?, layout.ports.take(node)?];
            ports.push(ports_of_node);
        }
        layout.ports.release();
        let advertised: Vec<u16> = ports.iter().map(|[_, _, advertised]| *advertised).collect();
        let identify: Identify = Arc::new(move |bytes| who_dials(bytes, &advertised));
        let mut cluster = Vec::new();
        for (owner, [_, peer, advertised]) in ports.iter_mut().enumerate() {
            let target = SocketAddr::new(LOOPBACK, *peer);
            let proxy = Proxy { dialer: Dialer::Unknown(Arc::clone(&identify)), owner, target };
            *advertised =
                proxy.listen(SocketAddr::new(LOOPBACK, *advertised), layout.network)?.port();
            cluster.push(format!("{}=http://127.0.0.1:{advertised}", Plan::node_name(owner)));
        }
        let cluster = cluster.join(",");
        let help = printed(PROGRAM, &["--help"]).unwrap_or_default();
        let member = |(node, [client, peer, advertised]): (usize, &[u16; 3])| {
            let endpoint = format!("127.0.0.1:{client}");
            let data = live::process::Node::data(&layout.directories[node]);
            let command = [
                PROGRAM,
                "--name",
                &Plan::node_name(node),
                "--data-dir",
                &data.display().to_string(),
                "--listen-client-urls",
                &format!("http://{endpoint}"),
                "--advertise-client-urls",
                &format!("http://{endpoint}"),
                "--listen-peer-urls",
                &format!("http://127.0.0.1:{peer}"),
                "--initial-advertise-peer-urls",
                &format!("http://127.0.0.1:{advertised}"),
                "--initial-cluster",
                &cluster,
                "--initial-cluster-state",
                "new",
                "--heartbeat-interval",
                "100",
                "--election-timeout",
                "1000",
                // By default, etcd adds a member only after all other members have been connected for five
                // seconds. Without this check, a member that has lost its data can return sooner.
                "--strict-reconfig-check=false",
            ];
            let settings = layout
                .settings
                .iter()
                .map(|(name, value)| format!("{}={value}", flag(name, &help)));
            Member {
                command: command.into_iter().map(str::to_owned).chain(settings).collect(),
                endpoint,
            }
        };
        Ok(ports.iter().enumerate().map(member).collect())
    }

    fn write_ahead_log(&self) -> Option<&'static str> {
        Some("member/wal")
    }

    /// Creates only the parent directory, because etcd creates its data directory itself.
    fn before_start(&self, directory: &std::path::Path) -> std::io::Result<()> {
        std::fs::create_dir_all(directory)
    }

    fn is_ready(&self, _node: usize, endpoint: &str) -> bool {
        let status = self.gateway(endpoint, STATUS_TIMEOUT).and_then(|gateway| gateway.status());
        status.is_ok_and(|status| status.leader != "0")
    }

    fn readmit(&self, lost: &NodeWithoutData<'_>) -> Result<Vec<String>, String> {
        readmission::readmit(lost, |endpoint, timeout| self.gateway(endpoint, timeout))
    }

    fn readmission(&self) -> &'static str {
        READMITTED
    }
}

impl Server for Members {
    fn name(&self) -> &'static str {
        Etcd.name()
    }

    fn version(&self, node: usize, setup: &Setup) -> Option<String> {
        let version =
            self.gateway(&setup.endpoints[node], REQUEST_TIMEOUT).ok()?.greet().ok()??;
        Some(format!("etcd {version}"))
    }

    fn probe(&self, node: usize, setup: &Setup, timeout: Duration) -> Result<(), RequestError> {
        let gateway = self.gateway(&setup.endpoints[node], timeout)?;
        gateway.greet()?;
        gateway.ask("kv/range", &below(&setup.prefix)).map(drop).map_err(explained)
    }

    fn clean(&self, setup: &Setup) -> Result<(), RequestError> {
        setup.at_any_node(|node| {
            let gateway = self.gateway(&setup.endpoints[node], REQUEST_TIMEOUT)?;
            gateway.ask("kv/deleterange", &below(&setup.prefix)).map(drop)
        })
    }

    fn leader(&self, setup: &Setup) -> Option<usize> {
        let statuses = setup.endpoints.iter().enumerate().filter_map(|(node, endpoint)| {
            let status = self.gateway(endpoint, STATUS_TIMEOUT).ok()?.status().ok()?;
            (status.leader == status.member).then_some((status.term, node))
        });
        statuses.max().map(|(_, node)| node)
    }

    fn session(
        &self,
        node: usize,
        setup: &Setup,
        plan: &Plan,
    ) -> Result<Box<dyn Session>, RequestError> {
        let gateway = self.gateway(&setup.endpoints[node], plan.timeout)?;
        gateway.greet()?;
        Ok(Box::new(Client {
            gateway,
            prefix: setup.prefix.clone(),
            is_serializable: plan.reads.name == "serializable",
            revision: None,
        }))
    }

    fn final_session(
        &self,
        node: usize,
        setup: &Setup,
        plan: &Plan,
    ) -> Result<Box<dyn Session>, RequestError> {
        self.session(node, setup, &Plan { reads: &READS[0], ..plan.clone() })
    }

    fn store(&self) -> Option<&dyn Store> {
        Some(self)
    }
}

/// Spells a flag as the installed etcd does. Version 3.6 has dropped the prefix `experimental-` from many flags, and
/// 3.7 refuses it.
fn flag(name: &str, help: &str) -> String {
    let stem = name.trim_start_matches("experimental-");
    let is_listed =
        |flag: &String| help.lines().any(|line| line.split_whitespace().next() == Some(flag));
    let spellings = [format!("--{stem}"), format!("--experimental-{stem}")];
    spellings.into_iter().find(is_listed).unwrap_or_else(|| format!("--{name}"))
}

/// Finds the node that sent a request, from the port of its address in the header `X-PeerURLs`.
fn who_dials(bytes: &[u8], advertised: &[u16]) -> Option<usize> {
    let text = String::from_utf8_lossy(bytes).to_ascii_lowercase();
    let value = text.split_once("x-peerurls:")?.1.lines().next()?.to_owned();
    let port: u16 = value.trim().rsplit(':').next()?.trim_end_matches('/').parse().ok()?;
    advertised.iter().position(|known| *known == port)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flag_is_spelled_as_the_installed_version_lists_it() {
        let old = "  --experimental-batch 1000\n    Use --batch soon.\n  --batch-size 1\n";
        let new = "  --batch 1000\n";
        for name in ["batch", "experimental-batch"] {
            assert_eq!(flag(name, old), "--experimental-batch");
            assert_eq!(flag(name, &[old, new].concat()), "--batch");
            assert_eq!(flag(name, new), "--batch");
            assert_eq!(flag(name, ""), format!("--{name}"));
        }
    }

    #[test]
    fn the_connecting_member_is_identified_by_its_request() {
        let ports = [4001, 4002, 4003];
        let request = b"GET /raft/stream/message/8e9 HTTP/1.1\r\nHost: 127.0.0.1:4001\r\n\
                        X-Server-From: 91bc3c398fb3c146\r\nX-Peerurls: http://127.0.0.1:4003\r\n\r\n";
        assert_eq!(who_dials(request, &ports), Some(2));
        assert_eq!(
            who_dials(b"GET /version HTTP/1.1\r\nHost: 127.0.0.1:4001\r\n\r\n", &ports),
            None
        );
    }
}
