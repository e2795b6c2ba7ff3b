//! A connection with a node, with or without TLS.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{IpAddr, SocketAddr, TcpStream, ToSocketAddrs};
use std::os::fd::AsRawFd;
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::sys::socket::{MsgFlags, recv, send};

use super::address::Address;
use super::tls::{Tls, TlsSession};
use crate::RequestError;

/// Shortest time-out of a socket. The standard library does not accept zero.
const SHORTEST: Duration = Duration::from_millis(1);

/// A connection with a node.
pub(crate) struct Stream {
    socket: TcpStream,
    tls: Option<TlsSession>,
}

impl Stream {
    /// Connects within `timeout`, which also becomes the time-out of each read and write. `tls` has the name that the
    /// certificate of the node must have. No error is an unknown outcome, because no request was sent.
    pub(super) fn open(
        address: &Address,
        tls: Option<(&Tls, &str)>,
        timeout: Duration,
    ) -> Result<Stream, RequestError> {
        let began = Instant::now();
        let left = || timeout.saturating_sub(began.elapsed()).max(SHORTEST);
        let places = resolve(address, timeout).map_err(RequestError::Refused)?;
        let mut socket = Err(ErrorKind::NotFound.into());
        for (index, place) in places.iter().enumerate() {
            // Shares the time, so that an address that never answers leaves time for the others.
            socket = TcpStream::connect_timeout(place, left() / (places.len() - index) as u32);
            if socket.is_ok() {
                break;
            }
        }
        let mut stream = Stream { socket: socket.map_err(unreachable)?, tls: None };
        stream
            .socket
            .set_nodelay(true)
            .and_then(|()| stream.set_timeout(left()))
            .map_err(unreachable)?;
        stream.tls = tls.map(|(tls, name)| tls.handshake(name, &mut stream.socket)).transpose()?;
        stream.set_timeout(timeout).map_err(unreachable)?;
        Ok(stream)
    }

    /// Sets the time-out of each read and write.
    pub(crate) fn set_timeout(&self, timeout: Duration) -> io::Result<()> {
        self.socket.set_read_timeout(Some(timeout.max(SHORTEST)))?;
        self.socket.set_write_timeout(Some(timeout.max(SHORTEST)))
    }

    /// Reads the bytes that have arrived, without waiting. Fails with `WouldBlock` if there are none.
    pub(crate) fn read_arrived(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        if self.tls.is_none() {
            return Ok(recv(self.socket.as_raw_fd(), bytes, MsgFlags::MSG_DONTWAIT)?);
        }
        self.socket.set_nonblocking(true)?;
        let read = self.read(bytes);
        self.socket.set_nonblocking(false)?;
        read
    }

    /// Whether a connection on which no answer is pending is useless, because the node has closed it or has sent
    /// something unasked.
    pub(crate) fn is_closed(&mut self) -> bool {
        !self.read_arrived(&mut [0]).is_err_and(|error| error.kind() == ErrorKind::WouldBlock)
    }
}

impl Read for Stream {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        match &mut self.tls {
            Some(tls) => tls.read(&mut self.socket, bytes),
            None => self.socket.read(bytes),
        }
    }
}

impl Write for Stream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match &mut self.tls {
            Some(tls) => tls.write(&mut self.socket, bytes),
            // The supervisor need not stop a call that cannot block.
            None => match send(self.socket.as_raw_fd(), bytes, MsgFlags::MSG_DONTWAIT) {
                Err(Errno::EAGAIN) => self.socket.write(bytes),
                sent => Ok(sent?),
            },
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Returns the IP addresses of a node. Looks a name up in another thread, because the look-up has no time-out.
pub(super) fn resolve(address: &Address, timeout: Duration) -> Result<Vec<SocketAddr>, String> {
    if let Ok(ip) = address.host.parse::<IpAddr>() {
        return Ok(vec![SocketAddr::new(ip, address.port)]);
    }
    let (place, (found, answer)) =
        ((address.host.clone(), address.port), std::sync::mpsc::channel());
    std::thread::spawn(move || found.send(place.to_socket_addrs().map(Iterator::collect)));
    match answer.recv_timeout(timeout) {
        Ok(Ok(places)) => Ok(places),
        Ok(Err(error)) => Err(format!("the name `{}` has no address: {error}", address.host)),
        Err(_) => Err(format!("the name `{}` could not be looked up in time", address.host)),
    }
}

fn unreachable(error: io::Error) -> RequestError {
    RequestError::Refused(match error.kind() {
        ErrorKind::ConnectionRefused => {
            "no server listens at this address: the connection was refused".to_owned()
        }
        ErrorKind::TimedOut => {
            "no server accepts the connection in time; the machine may be down, or behind a \
                                firewall"
                .to_owned()
        }
        _ => format!("no connection can be opened: {error}"),
    })
}
