//! Links between the nodes of a cluster, which faults can cut or delay one by one. For this purpose, each
//! node connects to a proxy and not directly to another node. A proxy forwards bytes and knows no protocol.
//! The proxy recognizes the node that has opened a connection by the address to which this node has
//! connected, or by the first bytes that it has sent.
//!
//! Proxies need no privileges, and so work also in containers. A deterministic recording has none: there, the supervisor
//! cuts and delays the links.
//!
//! - A proxy can block each direction of a connection separately. It keeps the blocked bytes, and sends them as soon as
//!   the fault ends. In a real network, TCP would wait for its next retransmission, which takes a second or more.
//! - If a node is down, its proxy tries to connect to it for a second, and then closes the connection of the other
//!   node.
//! - If one node closes a connection during a fault, the other node notices this only after the fault.
//! - A proxy cannot produce faults in the network functions of the kernel, such as ARP, MTU and routes.

use std::collections::VecDeque;
use std::io::{ErrorKind, Read, Write};
use std::net::{IpAddr, Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use supervisor::Order;

use crate::environment::Environment;
use crate::{Error, Plan};

/// Address on which nodes listen, so that other machines cannot reach them.
pub(crate) const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// Interval at which a proxy checks whether a node has connected, and whether a fault has cut the link or has
/// ended.
const CHECK_INTERVAL: Duration = Duration::from_millis(10);

/// State of all links between nodes.
#[derive(Debug)]
pub(crate) struct Network {
    pub(crate) environment: Arc<dyn Environment>,
    nodes: usize,
    /// Number of active faults that cut each link. There is one link for each pair of a sender and a
    /// receiver.
    cuts: Vec<AtomicU32>,
    /// Delay in milliseconds that active faults add to the messages from and to each node.
    late: Vec<AtomicU64>,
    is_closed: AtomicBool,
}

impl Network {
    pub(crate) fn new(nodes: usize, environment: Arc<dyn Environment>) -> Network {
        Network {
            environment,
            nodes,
            cuts: (0..nodes * nodes).map(|_| AtomicU32::new(0)).collect(),
            late: (0..nodes).map(|_| AtomicU64::new(0)).collect(),
            is_closed: AtomicBool::new(false),
        }
    }

    /// Cuts the link from the node `from` to the node `to`, or ends one cut if `is_cut` is false. Several
    /// faults can cut the same link. The link works again when all of them have ended.
    pub(crate) fn cut(&self, from: usize, to: usize, is_cut: bool) {
        let cuts = &self.cuts[from * self.nodes + to];
        if is_cut {
            cuts.fetch_add(1, Ordering::Relaxed);
        } else {
            let less = |cuts: u32| Some(cuts.saturating_sub(1));
            let _ = cuts.try_update(Ordering::Relaxed, Ordering::Relaxed, less);
        }
        self.environment.order(&Order::Cut { from, to, is_cut: self.is_cut(from, to) });
    }

    /// Adds a delay to all messages from and to a node, or removes this delay if `is_late` is false.
    pub(crate) fn delay(&self, node: usize, by_ms: u64, is_late: bool) {
        if is_late {
            self.late[node].fetch_add(by_ms, Ordering::Relaxed);
        } else {
            self.late[node].fetch_sub(by_ms, Ordering::Relaxed);
        }
        self.environment
            .order(&Order::Delay { node, delay_ms: self.late[node].load(Ordering::Relaxed) });
    }

    /// Ends all proxies.
    pub(crate) fn close(&self) {
        self.is_closed.store(true, Ordering::Relaxed);
    }

    fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::Relaxed)
    }

    fn is_cut(&self, from: usize, to: usize) -> bool {
        self.cuts[from * self.nodes + to].load(Ordering::Relaxed) > 0
    }

    fn lateness(&self, from: usize, to: usize) -> Duration {
        let late = |node: usize| self.late[node].load(Ordering::Relaxed);
        Duration::from_millis(late(from) + late(to))
    }
}

// ---- Ports -------------------------------------------------------------------------------------

/// Allocates free ports.
pub(crate) struct Ports {
    next: Option<u16>,
    /// Sockets that keep the chosen ports until all are chosen, so that no port is chosen twice.
    held: Vec<TcpListener>,
}

impl Ports {
    pub(crate) fn new(base: Option<u16>) -> Ports {
        Ports { next: base, held: Vec::new() }
    }

    /// Returns a free port for a node.
    pub(crate) fn take(&mut self, node: usize) -> Result<u16, Error> {
        let listener = match self.next {
            Some(port) => listen(SocketAddr::new(LOOPBACK, port), node)?,
            None => match bind_below_ephemeral_ports() {
                Some(listener) => listener,
                None => listen(SocketAddr::new(LOOPBACK, 0), node)?,
            },
        };
        let port = listener.local_addr().map(|address| address.port()).unwrap_or(0);
        self.held.push(listener);
        self.next = self.next.map(|next| next.saturating_add(1));
        Ok(port)
    }

    /// Closes the sockets that reserve the ports, so that the nodes can listen there.
    pub(crate) fn release(&mut self) {
        self.held.clear();
    }
}

/// Lowest port that the recorder chooses. Well-known services have lower ports.
const FIRST_PORT: u16 = 10_240;

/// Finds a free port below the range from which the operating system takes the ports of outgoing
/// connections. An outgoing connection therefore cannot take the port before its node listens there, or
/// while the node is down.
fn bind_below_ephemeral_ports() -> Option<TcpListener> {
    let range = std::fs::read_to_string("/proc/sys/net/ipv4/ip_local_port_range").ok()?;
    let end: u16 = range.split_whitespace().next()?.parse().ok()?;
    if end < FIRST_PORT.saturating_mul(2) {
        return None;
    }
    let ports = std::iter::repeat_with(|| fastrand::u16(FIRST_PORT..end)).take(100);
    ports.map(|port| SocketAddr::new(LOOPBACK, port)).find_map(|at| TcpListener::bind(at).ok())
}

fn listen(address: SocketAddr, node: usize) -> Result<TcpListener, Error> {
    TcpListener::bind(address).map_err(|error| Error::Port {
        port: address.port(),
        address: address.ip().to_string(),
        node: Plan::node_name(node),
        what: error.to_string(),
    })
}

// ---- Proxies -----------------------------------------------------------------------------------

/// Function that finds out which node has opened a connection, from the first bytes that this node has sent.
/// Returns `None` if the bytes do not show it.
pub(crate) type Identify = Arc<dyn Fn(&[u8]) -> Option<usize> + Send + Sync>;

/// The node that opens the connections to a proxy: always the same node, or a node that the first bytes of
/// each connection identify.
#[derive(Clone)]
pub(crate) enum Dialer {
    Node(usize),
    Unknown(Identify),
}

/// A proxy for the node `owner`. Other nodes connect to the proxy, which forwards their bytes over links that
/// can be cut.
pub(crate) struct Proxy {
    pub(crate) dialer: Dialer,
    pub(crate) owner: usize,
    /// Address on which the node `owner` listens.
    pub(crate) target: SocketAddr,
}

impl Proxy {
    /// Listens on `at` until the network is closed. Returns the address with its actual port, which the
    /// operating system chooses if the port of `at` is 0. Under the supervisor, only returns the target.
    pub(crate) fn listen(
        self,
        at: SocketAddr,
        network: &Arc<Network>,
    ) -> Result<SocketAddr, Error> {
        if !network.environment.needs_proxies() {
            return Ok(self.target);
        }
        let listener = listen(at, self.owner)?;
        let failed = |error: std::io::Error| Error::Plan(format!("a proxy cannot listen: {error}"));
        let address = listener.local_addr().map_err(failed)?;
        listener.set_nonblocking(true).map_err(failed)?;
        let (proxy, network) = (Arc::new(self), Arc::clone(network));
        std::thread::spawn(move || {
            while !network.is_closed() {
                let Ok((near, _)) = listener.accept() else {
                    std::thread::sleep(CHECK_INTERVAL);
                    continue;
                };
                let (proxy, network) = (Arc::clone(&proxy), Arc::clone(&network));
                std::thread::spawn(move || proxy.connect(near, &network));
            }
        });
        Ok(address)
    }

    /// Forwards one connection in both directions.
    fn connect(&self, near: TcpStream, network: &Arc<Network>) {
        let Some(far) = self.reach(network) else {
            let _ = near.shutdown(Shutdown::Both);
            return;
        };
        // Number of the node that has opened the connection. The first bytes from this node can identify it.
        // Both directions share the number, because it decides which link each of them uses.
        let known = Arc::new(AtomicU32::new(UNKNOWN));
        if let Dialer::Node(node) = self.dialer {
            known.store(node as u32, Ordering::Relaxed);
        }
        let identify = match &self.dialer {
            Dialer::Unknown(identify) => Some(Arc::clone(identify)),
            Dialer::Node(_) => None,
        };
        let (Ok(near_again), Ok(far_again)) = (near.try_clone(), far.try_clone()) else { return };
        let link = |is_outward: bool, identify| LinkDirection {
            network: Arc::clone(network),
            known: Arc::clone(&known),
            owner: self.owner,
            is_outward,
            identify,
            waiting: VecDeque::new(),
        };
        let (outward, inward) = (link(true, identify), link(false, None));
        std::thread::spawn(move || outward.carry(near, far));
        std::thread::spawn(move || inward.carry(far_again, near_again));
    }
}

impl Proxy {
    /// Connects to the node behind the proxy, and tries again while the node refuses connections. Without a
    /// proxy, the connecting node would notice the refusal and try again itself. But the proxy has already
    /// accepted its connection, so the proxy has to try again.
    fn reach(&self, network: &Network) -> Option<TcpStream> {
        let until = Instant::now() + CONNECT_RETRY_TIME;
        while !network.is_closed() {
            match TcpStream::connect_timeout(&self.target, CONNECT_RETRY_TIME) {
                Ok(far) => return Some(far),
                Err(_) if Instant::now() > until => return None,
                Err(_) => std::thread::sleep(CHECK_INTERVAL),
            }
        }
        None
    }
}

/// Time for which a proxy tries to reach a node that refuses connections.
const CONNECT_RETRY_TIME: Duration = Duration::from_secs(1);

/// Stands for the node that has opened a connection until its first bytes identify it.
const UNKNOWN: u32 = u32::MAX;

/// Forwards one direction of one connection.
struct LinkDirection {
    network: Arc<Network>,
    known: Arc<AtomicU32>,
    owner: usize,
    /// Whether this direction carries the bytes from the node that opened the connection to the node behind
    /// the proxy.
    is_outward: bool,
    identify: Option<Identify>,
    /// Bytes that have arrived, with the time at which they may be delivered.
    waiting: VecDeque<(Instant, Vec<u8>)>,
}

impl LinkDirection {
    /// Returns the sender and the receiver of the bytes in this direction, or `None` while the connecting
    /// node is unknown.
    fn link(&self) -> Option<(usize, usize)> {
        let dialer = self.known.load(Ordering::Relaxed);
        let dialer = (dialer != UNKNOWN).then_some(dialer as usize)?;
        Some(if self.is_outward { (dialer, self.owner) } else { (self.owner, dialer) })
    }

    fn is_cut(&self) -> bool {
        self.link().is_some_and(|(from, to)| self.network.is_cut(from, to))
    }

    /// Forwards bytes until the connection ends. While the link is cut, nothing is read or written: for both
    /// nodes, this looks like a network that delivers nothing. The bytes arrive when the cut is over, as TCP
    /// promises. The end of the stream is forwarded like the bytes, and does not end the other direction.
    fn carry(mut self, mut from: TcpStream, mut to: TcpStream) {
        let mut buffer = vec![0; 1 << 16];
        let _ = from.set_nodelay(true);
        let _ = to.set_nodelay(true);
        let mut is_over = false;
        while !self.network.is_closed() {
            if self.is_cut() {
                std::thread::sleep(CHECK_INTERVAL);
                continue;
            }
            if self.deliver(&mut to).is_err() {
                break;
            }
            if is_over && self.waiting.is_empty() {
                let _ = to.shutdown(Shutdown::Write);
                return;
            }
            let next =
                self.waiting.front().map(|(due, _)| due.saturating_duration_since(Instant::now()));
            let patience =
                next.unwrap_or(CHECK_INTERVAL).clamp(Duration::from_micros(200), CHECK_INTERVAL);
            if is_over {
                std::thread::sleep(patience);
                continue;
            }
            if from.set_read_timeout(Some(patience)).is_err() {
                break;
            }
            match from.read(&mut buffer) {
                Ok(0) => is_over = true,
                Ok(length) => self.receive(&buffer[..length]),
                Err(error)
                    if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) => {}
                Err(_) => break,
            }
        }
        let _ = from.shutdown(Shutdown::Both);
        let _ = to.shutdown(Shutdown::Both);
    }

    fn receive(&mut self, bytes: &[u8]) {
        if let Some(identify) = &self.identify
            && let Some(dialer) = identify(bytes)
        {
            self.known.store(dialer as u32, Ordering::Relaxed);
        }
        let late = self.link().map_or(Duration::ZERO, |(from, to)| self.network.lateness(from, to));
        self.waiting.push_back((Instant::now() + late, bytes.to_vec()));
    }

    fn deliver(&mut self, to: &mut TcpStream) -> std::io::Result<()> {
        while let Some((due, _)) = self.waiting.front() {
            if *due > Instant::now() || self.is_cut() {
                break;
            }
            if let Some((_, bytes)) = self.waiting.pop_front() {
                to.write_all(&bytes)?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODE: usize = 0;
    const OTHER: usize = 1;

    /// Time to wait for bytes that must not arrive. Each successful test waits for this time, so it is short.
    const SILENCE: Duration = Duration::from_millis(200);

    /// Time to wait for bytes that must arrive. Only a test that fails waits for this time, so it can be
    /// long.
    const PATIENCE: Duration = Duration::from_secs(60);

    /// A network of two nodes, in which the node 1 connects to the node 0 through a proxy.
    struct Pair {
        network: Arc<Network>,
        listener: TcpListener,
        proxy: SocketAddr,
    }

    impl Pair {
        fn new() -> Pair {
            let network =
                Arc::new(Network::new(2, Arc::new(crate::environment::RealTime::default())));
            let listener = TcpListener::bind((LOOPBACK, 0)).expect("a port");
            let target = listener.local_addr().expect("an address");
            let proxy = Proxy { dialer: Dialer::Node(OTHER), owner: NODE, target };
            let proxy = proxy.listen((LOOPBACK, 0).into(), &network).expect("a proxy");
            Pair { network, listener, proxy }
        }

        /// Opens a connection through the proxy. Returns the sockets of the node 1 and of the node 0.
        fn connect(&self) -> (TcpStream, TcpStream) {
            let near = TcpStream::connect(self.proxy).expect("a connection");
            let (far, _) = self.listener.accept().expect("the other end");
            (near, far)
        }

        fn cut_both(&self, is_cut: bool) {
            self.network.cut(NODE, OTHER, is_cut);
            self.network.cut(OTHER, NODE, is_cut);
        }
    }

    impl Drop for Pair {
        fn drop(&mut self) {
            self.network.close();
        }
    }

    fn say(stream: &mut TcpStream, text: &str) {
        stream.write_all(text.as_bytes()).expect("the text is sent");
    }

    fn assert_hears(stream: &mut TcpStream, text: &str) {
        stream.set_read_timeout(Some(PATIENCE)).expect("a time");
        let mut bytes = vec![0; text.len()];
        stream.read_exact(&mut bytes).expect("it arrives");
        assert_eq!(String::from_utf8_lossy(&bytes), text);
    }

    /// Asserts that nothing arrives, and that the connection is neither closed nor reset.
    fn assert_silent(stream: &mut TcpStream) {
        stream.set_read_timeout(Some(SILENCE)).expect("a time");
        let error = stream.read(&mut [0; 64]).expect_err("nothing arrives");
        let is_time_out = matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut);
        assert!(is_time_out, "{error}");
    }

    #[test]
    fn data_on_a_cut_link_arrives_after_the_cut() {
        let pair = Pair::new();
        let (mut near, mut far) = pair.connect();
        say(&mut near, "before");
        assert_hears(&mut far, "before");
        pair.cut_both(true);
        say(&mut near, "question");
        say(&mut far, "answer");
        assert_silent(&mut near);
        assert_silent(&mut far);
        pair.cut_both(false);
        assert_hears(&mut far, "question");
        assert_hears(&mut near, "answer");
    }

    #[test]
    fn a_link_can_be_cut_in_one_direction() {
        let pair = Pair::new();
        let (mut near, mut far) = pair.connect();
        pair.network.cut(OTHER, NODE, true);
        say(&mut near, "unheard");
        say(&mut far, "heard");
        assert_hears(&mut near, "heard");
        assert_silent(&mut far);
        // A second fault cuts the link as well, so it stays cut until both faults are over.
        pair.network.cut(OTHER, NODE, true);
        pair.network.cut(OTHER, NODE, false);
        assert_silent(&mut far);
        pair.network.cut(OTHER, NODE, false);
        assert_hears(&mut far, "unheard");
    }

    #[test]
    fn connections_over_a_cut_link_stay_silent() {
        let pair = Pair::new();
        pair.cut_both(true);
        let (mut near, mut far) = pair.connect();
        say(&mut near, "hello");
        assert_silent(&mut far);
        assert_silent(&mut near);
        pair.cut_both(false);
        assert_hears(&mut far, "hello");
    }

    #[test]
    fn the_end_of_a_stream_arrives_after_the_cut() {
        let pair = Pair::new();
        let (mut near, mut far) = pair.connect();
        pair.cut_both(true);
        say(&mut near, "last words");
        drop(near);
        assert_silent(&mut far);
        pair.cut_both(false);
        assert_hears(&mut far, "last words");
        assert_eq!(far.read(&mut [0; 64]).expect("an end"), 0);
    }

    #[test]
    fn delayed_data_arrives_after_its_sender_has_ended() {
        let pair = Pair::new();
        let (mut near, mut far) = pair.connect();
        pair.network.delay(OTHER, 100, true);
        let began = Instant::now();
        say(&mut near, "last words");
        drop(near);
        assert_hears(&mut far, "last words");
        assert!(began.elapsed() >= Duration::from_millis(100));
        assert_eq!(far.read(&mut [0; 64]).expect("an end"), 0);
    }

    #[test]
    fn chosen_ports_are_free_and_distinct() {
        let mut ports = Ports::new(None);
        let taken: Vec<u16> =
            (0..20).map(|node| ports.take(node).expect("a port is free")).collect();
        let distinct: std::collections::BTreeSet<_> = taken.iter().collect();
        assert_eq!(distinct.len(), taken.len());
        ports.release();
    }
}
