//! The beginning of a connection, in which two processes prove that they have the same secret without sending it.
//!
//! Each end sends a greeting with a nonce. The caller then signs both greetings, and the other end does so only after
//! it has verified that. A recorded or reflected proof is of no use, because it has another nonce or role.

use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};

use super::secret::{Secret, nonce};

/// First bytes of a greeting. The digit is the version of the handshake.
const MAGIC: [u8; 8] = *b"quorate2";

/// Time for the whole handshake. A process that listens may first wait four seconds for its directories.
const PATIENCE: Duration = Duration::from_secs(10);

/// The position of a process in its file of hosts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Seat {
    pub(super) index: usize,
    pub(super) count: usize,
}

/// Reason why the other end is no process of this search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Refusal {
    /// The connection has ended. A forwarded port does that until its process has started.
    Closed,
    /// The other end is silent, or says something else.
    Stranger,
    OtherSecret,
}

impl From<io::Error> for Refusal {
    fn from(error: io::Error) -> Refusal {
        match error.kind() {
            io::ErrorKind::TimedOut | io::ErrorKind::WouldBlock => Refusal::Stranger,
            _ => Refusal::Closed,
        }
    }
}

/// Returns the seat of the other end.
pub(super) fn shake_hands(
    mut socket: &TcpStream,
    (seat, secret): (Seat, &Secret),
    is_caller: bool,
) -> Result<Seat, Refusal> {
    let deadline = Instant::now() + PATIENCE;
    socket.set_nonblocking(false)?;
    socket.set_nodelay(true)?;
    let [index, count] = [seat.index, seat.count].map(|number| (number as u32).to_le_bytes());
    let own = [&index[..], &count, &nonce()?].concat();
    socket.write_all(&[&MAGIC[..], &own].concat())?;
    if read(socket, deadline)? != MAGIC {
        return Err(Refusal::Stranger);
    }
    let theirs: [u8; 24] = read(socket, deadline)?;
    let proof = secret.sign(&[&[u8::from(is_caller)], &own[..], &theirs].concat());
    if is_caller {
        socket.write_all(&proof)?;
    }
    let is_proven = secret
        .verifies(&[&[u8::from(!is_caller)], &theirs[..], &own].concat(), &read(socket, deadline)?);
    if !is_caller {
        socket.write_all(&if is_proven { proof } else { [0; 32] })?;
    }
    socket.set_read_timeout(None)?;
    let [index, count] = [0, 1].map(|word| u32::from_le_bytes(theirs.as_chunks().0[word]) as usize);
    is_proven.then_some(Seat { index, count }).ok_or(Refusal::OtherSecret)
}

/// Reads byte by byte, so that a sender cannot stretch the deadline.
fn read<const N: usize>(mut socket: &TcpStream, deadline: Instant) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    for byte in bytes.chunks_mut(1) {
        let left = deadline.saturating_duration_since(Instant::now());
        socket.set_read_timeout(Some(left.max(Duration::from_millis(1))))?;
        socket.read_exact(byte)?;
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    const SEATS: [Seat; 2] = [Seat { index: 0, count: 2 }, Seat { index: 1, count: 2 }];

    /// Returns the result of a handshake with a counterpart that does `other`.
    fn with(is_caller: bool, other: impl FnOnce(&TcpStream) + Send) -> Result<Seat, Refusal> {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let socket = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        std::thread::scope(|scope| {
            scope.spawn(|| other(&listener.accept().unwrap().0));
            let result = shake_hands(&socket, (SEATS[0], &Secret("right".into())), is_caller);
            drop(socket);
            result
        })
    }

    #[test]
    fn only_the_same_secret_is_accepted_by_either_end() {
        for is_caller in [false, true] {
            for (text, expected) in [
                ("right", Ok(SEATS[1])),
                ("wrong", Err(Refusal::OtherSecret)),
                ("", Err(Refusal::OtherSecret)),
            ] {
                let other = |socket: &TcpStream| {
                    _ = shake_hands(socket, (SEATS[1], &Secret(text.into())), !is_caller)
                };
                assert_eq!(with(is_caller, other), expected, "{text}");
            }
        }
    }

    #[test]
    fn an_echo_proves_nothing() {
        assert_eq!(
            with(true, |socket| drop(io::copy(&mut &*socket, &mut &*socket))),
            Err(Refusal::OtherSecret)
        );
    }
}
