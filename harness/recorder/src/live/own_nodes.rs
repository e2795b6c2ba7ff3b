//! Starts the nodes of a system of the user's own. Each node learns its addresses and its directory from environment
//! variables, and reaches each other node through a proxy of its own, so that faults can cut every link.

use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use formats::passwords::MASK;
use supervisor::host_address;

use crate::environment::Environment;
use crate::live::log::{Log, end_of};
use crate::live::network::{Dialer, LOOPBACK, Proxy};
use crate::live::process::{Node, shell};
use crate::live::{Launcher, Layout, Member, Server};
use crate::{Error, Output, Plan};

/// The variable with the client addresses of all nodes.
pub(super) const ADDRESSES: &str = "QUORATE_ADDRESSES";

/// The variable with the directory of a node. It is the last one before the user's command.
pub(super) const DATA: &str = "QUORATE_DATA";

/// The `PORT` of the first node of a Procfile, and its step to the next, as foreman has them.
const FIRST_PORT: u16 = 5000;
const PORT_STEP: u16 = 100;

/// Time after which `--join-command` is killed. It is as long as a node may take to start.
const JOIN_TIMEOUT: Duration = Duration::from_secs(120);

/// Returns what starts the nodes: the user's command if the plan has one, and otherwise the system.
pub(super) fn launcher<'a>(server: &'a dyn Server, plan: &'a Plan) -> &'a dyn Launcher {
    if plan.node_command.is_some() { plan } else { server }
}

impl Launcher for Plan {
    fn members(&self, layout: &mut Layout<'_>) -> Result<Vec<Member>, Error> {
        members(&in_shell(self.node_command.as_deref().unwrap_or_default()), layout)
    }

    /// A node may have to join the others before it can answer.
    fn is_ready(&self, _node: usize, endpoint: &str) -> bool {
        listens(endpoint)
    }
}

pub(crate) fn in_shell(command: &str) -> Vec<String> {
    ["sh", "-c", command].map(str::to_owned).to_vec()
}

/// The addresses of one node.
struct Addresses {
    for_clients: SocketAddr,
    /// Those at which it reaches the other nodes. At its own index, it listens for them.
    peers: Vec<SocketAddr>,
}

/// Chooses ports and opens proxies. Returns the nodes, each of which runs `command`.
pub(crate) fn members(command: &[String], layout: &mut Layout<'_>) -> Result<Vec<Member>, Error> {
    let all = if layout.hosts.is_empty() { on_localhost(layout)? } else { on_hosts(layout) };
    let endpoints = listed(all[..layout.nodes].iter().map(|own| &own.for_clients));
    let member = |(node, own): (usize, &Addresses)| {
        let (endpoint, host) = (own.for_clients.to_string(), layout.hosts.get(node));
        // `setsid` gives the node a process group of its own, so that faults also hit the processes that it starts.
        let mut words = vec!["setsid".to_owned(), "env".to_owned()];
        words.extend(assignments(&*layout.network.environment));
        words.extend(host.map(|_| format!("PORT={}", own.for_clients.port())));
        words.extend([
            format!("QUORATE_NODE={}", host.cloned().unwrap_or_else(|| Plan::node_name(node))),
            format!("QUORATE_ADDRESS={endpoint}"),
            format!("{ADDRESSES}={endpoints}"),
            format!("QUORATE_PEERS={}", listed(own.peers.iter())),
            format!("{DATA}={}", Node::data(&layout.directories[node]).display()),
        ]);
        Member { command: [&words, command].concat(), endpoint }
    };
    Ok(all.iter().enumerate().map(member).collect())
}

fn on_localhost(layout: &mut Layout<'_>) -> Result<Vec<Addresses>, Error> {
    // Each node has a port for each node, followed by a port for clients.
    let nodes = layout.nodes;
    let mut take = |node| {
        (0..=nodes).map(|_| Ok(SocketAddr::new(LOOPBACK, layout.ports.take(node)?))).collect()
    };
    let taken = (0..nodes).map(&mut take).collect::<Result<Vec<Vec<_>>, Error>>()?;
    layout.ports.release();
    let mut all = Vec::new();
    for (node, own) in taken.iter().enumerate() {
        let mut peers = own[..nodes].to_vec();
        for owner in (0..nodes).filter(|owner| *owner != node) {
            let proxy = Proxy { dialer: Dialer::Node(node), owner, target: taken[owner][owner] };
            peers[owner] = proxy.listen(own[owner], layout.network)?;
        }
        all.push(Addresses { for_clients: own[nodes], peers });
    }
    Ok(all)
}

fn on_hosts(layout: &Layout<'_>) -> Vec<Addresses> {
    let at = |node: usize, offset: u16| {
        SocketAddr::new(host_address(node).into(), FIRST_PORT + PORT_STEP * node as u16 + offset)
    };
    let peers = Vec::from_iter((0..layout.nodes).map(|node| at(node, 1)));
    (0..layout.hosts.len())
        .map(|node| Addresses { for_clients: at(node, 0), peers: peers.clone() })
        .collect()
}

fn listed<'a>(addresses: impl Iterator<Item = &'a SocketAddr>) -> String {
    Vec::from_iter(addresses.map(SocketAddr::to_string)).join(",")
}

fn assignments(environment: &dyn Environment) -> impl Iterator<Item = String> {
    environment.variables_of_assertions().iter().map(|(name, value)| format!("{name}={value}"))
}

/// Returns the command of a node, with the mask in place of what the user wrote, which may contain any secret.
pub(super) fn masked(command: &[String]) -> Vec<String> {
    match command.iter().position(|word| word.starts_with(DATA)) {
        Some(last) => [&command[..=last], &[MASK.to_owned()]].concat(),
        None => command.to_vec(),
    }
}

/// Whether a node accepts connections at its address for clients.
pub(crate) fn listens(endpoint: &str) -> bool {
    endpoint
        .parse()
        .is_ok_and(|at| TcpStream::connect_timeout(&at, Duration::from_millis(400)).is_ok())
}

/// Runs the user's command that makes a cluster of the nodes at `endpoints`, if there is one.
pub(super) fn join(endpoints: &[String], plan: &Plan, output: &Output) -> Result<(), Error> {
    let Some(command) = &plan.join_command else { return Ok(()) };
    let path = output.directory.join("commands.log");
    output.progress.set_status("joining the nodes");
    let variables = String::from_iter(assignments(&*output.environment).map(|one| one + " "));
    let command = format!("export {variables}{ADDRESSES}={}; {command}", endpoints.join(","));
    let began = Instant::now();
    let gives_up = || output.progress.is_stopped() || began.elapsed() > JOIN_TIMEOUT;
    let log = Log::open(&path, &output.passwords, &output.progress);
    let what = match log.and_then(|mut log| shell(&command, Some(&mut log), gives_up)) {
        Ok(status) if status.success() => return Ok(()),
        Ok(_) if output.progress.is_stopped() => "was interrupted".to_owned(),
        Ok(_) if gives_up() => format!("has not ended after {} seconds", JOIN_TIMEOUT.as_secs()),
        Ok(status) => format!("ended with {status}"),
        Err(error) => format!("cannot run: {error}"),
    };
    Err(Error::Start { node: "--join-command".to_owned(), what, log: end_of(&path), path })
}
