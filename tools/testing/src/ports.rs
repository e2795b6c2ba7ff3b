//! Ports for the servers that tests start.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicU32, Ordering};

use socket2::{Domain, Socket, Type};

/// Returns a free port that this process returns only once. The port is above the explorer's, and below those that
/// the recorder chooses and those of outgoing connections.
pub fn free_port() -> u16 {
    static TAKEN: AtomicU32 = AtomicU32::new(0);
    let next = || {
        (5000 + (std::process::id() * 101 + TAKEN.fetch_add(1, Ordering::Relaxed)) % 5000) as u16
    };
    std::iter::repeat_with(next).find(|port| is_free(*port)).expect("a port")
}

/// Binds without listening. A process that another thread is just starting holds a copy of every socket, and the copy
/// of a listener would keep the server from its port.
fn is_free(port: u16) -> bool {
    let socket = Socket::new(Domain::IPV4, Type::STREAM, None).expect("a socket");
    // On Windows, this option would also allow a port at which another program listens.
    socket.set_reuse_address(cfg!(unix)).expect("an option of every socket");
    socket.bind(&SocketAddr::from((Ipv4Addr::LOCALHOST, port)).into()).is_ok()
}
