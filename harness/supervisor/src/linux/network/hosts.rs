//! Gives each node an address of its own, so that several nodes can use the same port.
//!
//! What a node binds to `localhost`, or to all addresses, gets its own address instead. A connection to `localhost` leads
//! to the node itself if that has used the port, and otherwise to the first node that has.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use nix::sys::socket::{getsockopt, setsockopt, sockopt};

use super::{Network, OUTSIDE, own_address};
use crate::job::host_address;
use crate::linux::descriptors::Descriptor;
use crate::linux::loopback::HOSTS_IN_VERSION_6;

/// The names of the nodes, and the ports that they use. Empty if they share one host.
#[derive(Default)]
pub(in crate::linux) struct Hosts {
    pub names: Vec<String>,
    /// Each port with a node that has bound it, and whether it has done so only for IPv6.
    ports: BTreeSet<(u16, usize, bool)>,
}

impl Hosts {
    pub fn name_of(&self, node: usize) -> Option<&str> {
        self.names.get(node.checked_sub(1)?).map(String::as_str)
    }
}

impl Network {
    /// Returns the address that a node binds in place of `wanted`, if that is another one.
    pub fn place_of_bind(
        &mut self,
        socket: &Descriptor,
        node: usize,
        wanted: SocketAddr,
    ) -> nix::Result<Option<SocketAddr>> {
        if self.hosts.name_of(node).is_none() || !is_shared(wanted.ip()) {
            return Ok(None);
        }
        let is_only_version_6 = wanted.ip() == Ipv6Addr::LOCALHOST
            || wanted.is_ipv6() && getsockopt(&socket.file, sockopt::Ipv6V6Only)?;
        if is_only_version_6 {
            // No interface has this address, although a route leads to it.
            setsockopt(&socket.file, sockopt::IpFreebind, &true)?;
            return Ok(Some(at_node_in_version_6(node, wanted)));
        }
        Ok(Some(at_node(node, wanted)))
    }

    /// Notes the port of a socket that has just been bound to an address of its node.
    pub fn note_port(&mut self, socket: &Descriptor, node: usize) -> nix::Result<()> {
        let own = own_address(socket)?;
        self.hosts.ports.insert((own.port(), node, own.ip().to_canonical().is_ipv6()));
        Ok(())
    }

    /// Returns the address to which traffic for `to` goes. Lets it come from the address of its node.
    pub fn route(
        &mut self,
        socket: &Descriptor,
        node: usize,
        to: SocketAddr,
    ) -> nix::Result<SocketAddr> {
        if is_shared(to.ip()) {
            let all = self.hosts.ports.range((to.port(), 0, false)..=(to.port(), usize::MAX, true));
            let may_be_version_6 = to.ip().to_canonical().is_ipv6();
            let users = all.filter(|(.., is_version_6)| may_be_version_6 || !is_version_6);
            return Ok(
                match users.min_by_key(|(_, user, is_version_6)| (*user != node, !is_version_6)) {
                    Some((_, user, true)) => at_node_in_version_6(*user, to),
                    Some((_, user, false)) => at_node(*user, to),
                    None => to,
                },
            );
        }
        let has_host = node != OUTSIDE && !self.hosts.names.is_empty();
        if has_host && to.ip().to_canonical().is_ipv4() && own_address(socket)?.port() == 0 {
            self.bind_anywhere(socket, at_node(node, to))?;
        }
        Ok(to)
    }
}

/// Whether an address would mean the same to all nodes, although each takes it for its own.
fn is_shared(address: IpAddr) -> bool {
    let address = address.to_canonical();
    address.is_unspecified() || address == Ipv4Addr::LOCALHOST || address == Ipv6Addr::LOCALHOST
}

/// Returns the same port at a node, in the same family of addresses.
fn at_node(node: usize, address: SocketAddr) -> SocketAddr {
    let own = host_address(node - 1);
    let ip = if address.is_ipv4() { own.into() } else { own.to_ipv6_mapped().into() };
    SocketAddr::new(ip, address.port())
}

fn at_node_in_version_6(node: usize, address: SocketAddr) -> SocketAddr {
    SocketAddr::new(
        Ipv6Addr::from_bits(HOSTS_IN_VERSION_6.to_bits() + node as u128).into(),
        address.port(),
    )
}
