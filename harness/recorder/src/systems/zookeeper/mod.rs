//! Records ZooKeeper.
//!
//! Each server has its own table of host names. In this table, the names of the other servers belong to
//! loopback addresses, on which proxies listen. Servers tell each other their names and not their addresses.
//! Therefore all connections go through the proxies, no matter which server opens them.

mod client;
mod connection;
mod digest_md5;
mod encoding;
mod errors;
mod login;

use std::io::{Read, Write};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::time::Duration;

use self::client::Client;
use self::login::Login;
use super::demonstrations;
use crate::access::{Access, AddressForms};
use crate::environment::Environment;
use crate::live::network::{Dialer, LOOPBACK, Proxy};
use crate::live::process::{Node, is_installed};
use crate::live::{self, Launcher, Layout, Member, Server, Session, Setup};
use crate::system::PROCESS_FAULTS;
use crate::{
    Defaults, Demonstration, Error, Fault, Guarantees, Object, Output, Pace, Plan, ReadMode,
    RecordedCluster, RequestError, System,
};

/// The system ZooKeeper.
pub(super) struct ZooKeeper;

/// Path of ZooKeeper in the Debian package `zookeeper`.
const JAR: &str = "/usr/share/java/zookeeper.jar";

/// Paths of the libraries with which ZooKeeper writes its log.
const LOGGING: [&str; 2] = ["/usr/share/java/slf4j-log4j12.jar", "/usr/share/java/log4j-1.2.jar"];

const MAIN: &str = "org.apache.zookeeper.server.quorum.QuorumPeerMain";

/// Options of Java for virtual time, where no result depends on speed. They leave out the optimising compiler, which
/// costs a short run more than it saves, and the counters for monitoring.
const FOR_SHORT_RUNS: [&str; 2] = ["-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"];

const ADDRESSES: AddressForms = AddressForms { schemes: &[], port: 2181 };

/// Time-out for requests that ask a node for its role.
const STATUS_TIMEOUT: Duration = Duration::from_millis(400);

/// Time-out for requests that ask a node for its version, or delete keys.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);

const READS: &[ReadMode] = &[
    // Not even a read after `sync` is fresh, as the demonstration `paused-leader` shows.
    ReadMode::FINAL,
    ReadMode {
        name: "plain",
        summary: "ZooKeeper's default: the server answers from its own data, which may be old",
    },
    ReadMode { name: "sync", summary: "the client sends a `sync` before each read" },
];

impl System for ZooKeeper {
    fn name(&self) -> &'static str {
        "zookeeper"
    }

    fn summary(&self) -> &'static str {
        "clients use create, get, and set; a compare-and-set is a set with an expected version"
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
        demonstrations::ZOOKEEPER
    }

    fn defaults(&self) -> Defaults {
        Defaults {
            nodes: 3,
            rate: 300,
            clients: 9,
            timeout_ms: 5000,
            pace: Pace { first_ms: 1500, gap_ms: (1500, 2500), length_ms: (500, 2500) },
            faults: &[Fault::Kill, Fault::Pause, Fault::Partition],
        }
    }

    fn has_settings(&self) -> bool {
        true
    }

    fn guarantees(&self) -> Guarantees {
        Guarantees {
            nodes: &[3, 3, 3, 3, 3, 5],
            settings: &[("snapCount", &["10", "100"]), ("preAllocSize", &["8"])],
            backlog: 500,
            ..Guarantees::DURABLE
        }
    }

    fn versions(&self) -> Option<&'static str> {
        Some("zxid")
    }

    fn failed_cas(&self) -> &'static str {
        "absent"
    }

    fn protocol(&self) -> Option<&'static str> {
        Some("zab")
    }

    fn check(&self, plan: &Plan) -> Result<(), Error> {
        parent(plan).map(drop)
    }

    fn check_installed(&self) -> Result<(), Error> {
        let missing = |what: String| {
            Err(Error::Missing {
                system: "ZooKeeper",
                what,
                packages: "zookeeper default-jre-headless",
            })
        };
        if !is_installed("java") {
            return missing("the program `java` is not installed".to_owned());
        }
        if !Path::new(JAR).exists() {
            return missing(format!("the file {JAR} does not exist"));
        }
        Ok(())
    }

    fn record(&self, plan: &Plan, output: &Output) -> Result<RecordedCluster, Error> {
        let access = Access::new(&ADDRESSES, plan, &plan.credentials)?;
        let login = Login::new(plan.credentials.auth_scheme.as_deref())?;
        live::record(&Ensemble { access, login, parent: parent(plan)? }, plan, output)
    }
}

/// Returns the path below which the recording creates its keys, or an empty text for the root. As in ZooKeeper's own
/// clients, a path at the end of one address counts for all servers.
fn parent(plan: &Plan) -> Result<String, Error> {
    let mut paths = ADDRESSES
        .parse_all(&plan.endpoints)?
        .into_iter()
        .map(|one| one.path)
        .filter(|one| !one.is_empty());
    let first = paths.next().unwrap_or_default();
    match paths.all(|other| other == first) {
        true => Ok(first),
        false => {
            Err(Error::Plan("the addresses in --endpoints end with different paths".to_owned()))
        }
    }
}

/// The servers that are recorded.
struct Ensemble {
    access: Access,
    login: Login,
    parent: String,
}

impl Ensemble {
    fn client(
        &self,
        node: usize,
        setup: &Setup,
        timeout: Duration,
        syncs: bool,
    ) -> Result<Client, RequestError> {
        let endpoint = self.access.endpoint(&setup.endpoints[node])?;
        let prefix = format!("{}/{}", self.parent, setup.prefix);
        Ok(Client::new(
            self.login.open(&endpoint, timeout)?,
            prefix,
            syncs,
            endpoint.address.user.is_some(),
        ))
    }

    /// Returns the role of a server, for example `leader`, or `None` if it has no role at the moment.
    fn mode(&self, endpoint: &str) -> Option<String> {
        self.said(endpoint, "Mode: ", STATUS_TIMEOUT)
    }

    /// Asks a server for its state, and returns the text after `words` in the answer.
    fn said(&self, endpoint: &str, words: &str, timeout: Duration) -> Option<String> {
        let mut stream = self.access.endpoint(endpoint).ok()?.connect(timeout).ok()?;
        stream.write_all(b"srvr").ok()?;
        let mut text = String::new();
        stream.take(1 << 16).read_to_string(&mut text).ok()?;
        text.lines().find_map(|line| line.strip_prefix(words)).map(str::to_owned)
    }
}

/// Returns the loopback address at which the server `from` finds the server `to`. Each pair has an address of
/// its own, so that the proxy knows which server has connected.
fn address(from: usize, to: usize, environment: &dyn Environment) -> IpAddr {
    if from == to || !environment.needs_proxies() {
        LOOPBACK
    } else {
        IpAddr::V4(Ipv4Addr::new(127, 1, from as u8 + 1, to as u8 + 1))
    }
}

impl Launcher for Ensemble {
    fn members(&self, layout: &mut Layout<'_>) -> Result<Vec<Member>, Error> {
        let environment = &*layout.network.environment;
        let mut ports = Vec::new();
        for node in 0..layout.nodes {
            let ports_of_node =
                [layout.ports.take(node)?, layout.ports.take(node)?, layout.ports.take(node)?];
            ports.push(ports_of_node);
        }
        for (from, to) in pairs(layout.nodes) {
            for port in &ports[to][1..] {
                let target = SocketAddr::new(LOOPBACK, *port);
                let proxy = Proxy { dialer: Dialer::Node(from), owner: to, target };
                proxy.listen(
                    SocketAddr::new(address(from, to, environment), *port),
                    layout.network,
                )?;
            }
        }
        let mut servers = String::new();
        for (node, [_, quorum, election]) in ports.iter().enumerate() {
            let name = Plan::node_name(node);
            servers += &format!("server.{}={name}:{quorum}:{election}\n", node + 1);
        }
        servers.extend(layout.settings.iter().map(|(name, value)| format!("{name}={value}\n")));
        let mut members = Vec::new();
        for (node, [client, ..]) in ports.iter().enumerate() {
            let directory = &layout.directories[node];
            write_files(directory, node, layout.nodes, *client, &servers, environment)
                .map_err(|error| Error::file(directory, error))?;
            let endpoint = format!("127.0.0.1:{client}");
            members.push(Member { command: command(directory, environment), endpoint });
        }
        Ok(members)
    }

    fn before_start(&self, directory: &Path) -> std::io::Result<()> {
        let data = Node::data(directory);
        std::fs::create_dir_all(&data)?;
        let name = directory.file_name().map(|name| name.to_string_lossy().into_owned());
        let number = name.unwrap_or_default().trim_start_matches('n').to_owned();
        std::fs::write(data.join("myid"), number + "\n")
    }

    fn is_ready(&self, _node: usize, endpoint: &str) -> bool {
        self.mode(endpoint).is_some()
    }
}

impl Server for Ensemble {
    fn name(&self) -> &'static str {
        ZooKeeper.name()
    }

    fn version(&self, node: usize, setup: &Setup) -> Option<String> {
        let version = self.said(&setup.endpoints[node], "Zookeeper version: ", REQUEST_TIMEOUT)?;
        // ZooKeeper returns the version, followed by the revision and the date of the build.
        let version = version.split([',', ' ']).next()?;
        let version = version.rsplit_once('-').map_or(version, |(version, _)| version);
        Some(format!("ZooKeeper {version}"))
    }

    fn probe(&self, node: usize, setup: &Setup, timeout: Duration) -> Result<(), RequestError> {
        self.client(node, setup, timeout, false)?.probe()
    }

    fn prepare(&self, setup: &Setup, timeout: Duration) -> Result<(), RequestError> {
        self.client(0, setup, timeout, false)?.prepare()
    }

    fn clean(&self, setup: &Setup) -> Result<(), RequestError> {
        // Sends a `sync` before each list of keys, because a follower may not know the last keys yet.
        setup.at_any_node(|node| self.client(node, setup, REQUEST_TIMEOUT, true)?.clean())
    }

    fn leader(&self, setup: &Setup) -> Option<usize> {
        setup.endpoints.iter().position(|endpoint| self.mode(endpoint).as_deref() == Some("leader"))
    }

    fn session(
        &self,
        node: usize,
        setup: &Setup,
        plan: &Plan,
    ) -> Result<Box<dyn Session>, RequestError> {
        Ok(Box::new(self.client(node, setup, plan.timeout, plan.reads.name == "sync")?))
    }

    fn final_session(
        &self,
        node: usize,
        setup: &Setup,
        plan: &Plan,
    ) -> Result<Box<dyn Session>, RequestError> {
        Ok(Box::new(self.client(node, setup, plan.timeout, true)?))
    }
}

fn pairs(nodes: usize) -> impl Iterator<Item = (usize, usize)> {
    (0..nodes).flat_map(move |from| (0..nodes).map(move |to| (from, to))).filter(|(a, b)| a != b)
}

/// Writes the files that a server reads: its configuration, its table of host names, and its logging
/// options.
fn write_files(
    directory: &Path,
    node: usize,
    nodes: usize,
    client: u16,
    servers: &str,
    environment: &dyn Environment,
) -> std::io::Result<()> {
    let config = format!(
        "tickTime=200\ninitLimit=50\nsyncLimit=5\nmaxSessionTimeout=30000\nmaxClientCnxns=0\n\
         dataDir={}\nclientPort={client}\nclientPortAddress=127.0.0.1\n\
         admin.enableServer=false\n4lw.commands.whitelist=*\n{servers}",
        Node::data(directory).display()
    );
    std::fs::write(directory.join("zoo.cfg"), config)?;
    let names = (0..nodes)
        .map(|other| format!("{} {}\n", address(node, other, environment), Plan::node_name(other)));
    let names = format!("127.0.0.1 localhost\n{}", names.collect::<String>());
    std::fs::write(directory.join("hosts"), names)?;
    let logging = "log4j.rootLogger=INFO, OUT\nlog4j.appender.OUT=org.apache.log4j.ConsoleAppender\n\
                   log4j.appender.OUT.layout=org.apache.log4j.PatternLayout\n\
                   log4j.appender.OUT.layout.ConversionPattern=%d{ISO8601} %-5p %c{1} %m%n\n";
    std::fs::write(directory.join("log4j.properties"), logging)
}

fn command(directory: &Path, environment: &dyn Environment) -> Vec<String> {
    let place = directory.display();
    let classes = [&place.to_string(), JAR, LOGGING[0], LOGGING[1]].join(":");
    let arguments = [
        "-Xmx128m",
        "-XX:+UseSerialGC",
        &format!("-Djdk.net.hosts.file={place}/hosts"),
        "-Djava.net.preferIPv4Stack=true",
        "-Dzookeeper.jmx.log4j.disable=true",
        "-cp",
        &classes,
        MAIN,
        &format!("{place}/zoo.cfg"),
    ];
    let tuning = FOR_SHORT_RUNS.into_iter().filter(|_| environment.has_virtual_time());
    ["java"].into_iter().chain(tuning).chain(arguments).map(str::to_owned).collect()
}
