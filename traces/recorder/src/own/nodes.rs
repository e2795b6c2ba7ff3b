//! Starts the nodes of a system of the user's own. Each node learns its addresses and its directory from environment
//! variables, and reaches each other node through a proxy of its own, so that faults can cut every link.

use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

use crate::live::network::{Dialer, LOOPBACK, Proxy};
use crate::live::process::Node;
use crate::live::{Layout, Member};
use crate::{Error, Plan};

/// Chooses ports and opens proxies. Returns the nodes, each of which runs `command`.
pub(super) fn members(command: &[String], layout: &mut Layout<'_>) -> Result<Vec<Member>, Error> {
    // Each node has a port for each node, followed by a port for clients. At its own index, it listens for peers.
    let nodes = layout.nodes;
    let mut take = |node| {
        (0..=nodes).map(|_| Ok(SocketAddr::new(LOOPBACK, layout.ports.take(node)?))).collect()
    };
    let addresses = (0..nodes).map(&mut take).collect::<Result<Vec<Vec<_>>, Error>>()?;
    layout.ports.release();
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
            format!("QUORATE_PEERS={}", peers.join(",")),
            format!("QUORATE_DATA={}", Node::data(&layout.directories[node]).display()),
        ];
        members.push(Member { command: [&before, command].concat(), endpoint });
    }
    Ok(members)
}

/// Whether a node accepts connections at its address for clients.
pub(super) fn listens(endpoint: &str) -> bool {
    endpoint
        .parse()
        .is_ok_and(|at| TcpStream::connect_timeout(&at, Duration::from_millis(400)).is_ok())
}
