//! Starts the nodes of a system of the user's own. Each node learns its addresses and its directory from environment
//! variables, and reaches each other node through a proxy of its own, so that faults can cut every link.

use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use formats::passwords::MASK;

use crate::live::log::{Log, end_of};
use crate::live::network::{Dialer, LOOPBACK, Proxy};
use crate::live::process::{Node, shell};
use crate::live::{Launcher, Layout, Member, Server};
use crate::{Error, Output, Plan};

/// The variable with the client addresses of all nodes.
const ADDRESSES: &str = "QUORATE_ADDRESSES";

/// The variable with the directory of a node. It is the last one before the user's command.
const DATA: &str = "QUORATE_DATA";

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

/// Chooses ports and opens proxies. Returns the nodes, each of which runs `command`.
pub(crate) fn members(command: &[String], layout: &mut Layout<'_>) -> Result<Vec<Member>, Error> {
    // Each node has a port for each node, followed by a port for clients. At its own index, it listens for peers.
    let nodes = layout.nodes;
    let mut take = |node| {
        (0..=nodes).map(|_| Ok(SocketAddr::new(LOOPBACK, layout.ports.take(node)?))).collect()
    };
    let addresses = (0..nodes).map(&mut take).collect::<Result<Vec<Vec<_>>, Error>>()?;
    layout.ports.release();
    let endpoints = Vec::from_iter(addresses.iter().map(|own| own[nodes].to_string())).join(",");
    let mut members = Vec::new();
    for (node, own) in addresses.iter().enumerate() {
        let mut peers = own[..nodes].to_vec();
        for owner in (0..nodes).filter(|owner| *owner != node) {
            let proxy =
                Proxy { dialer: Dialer::Node(node), owner, target: addresses[owner][owner] };
            peers[owner] = proxy.listen(own[owner], layout.network)?;
        }
        let peers: Vec<String> = peers.iter().map(SocketAddr::to_string).collect();
        let endpoint = own[nodes].to_string();
        // `setsid` gives the node a process group of its own, so that faults also hit the processes that it starts.
        let before = [
            "setsid".to_owned(),
            "env".to_owned(),
            format!("QUORATE_NODE={}", Plan::node_name(node)),
            format!("QUORATE_ADDRESS={endpoint}"),
            format!("{ADDRESSES}={endpoints}"),
            format!("QUORATE_PEERS={}", peers.join(",")),
            format!("{DATA}={}", Node::data(&layout.directories[node]).display()),
        ];
        members.push(Member { command: [&before, command].concat(), endpoint });
    }
    Ok(members)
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
    let command = format!("export {ADDRESSES}={}; {command}", endpoints.join(","));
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
