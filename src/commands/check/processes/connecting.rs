//! Connects each process of a search with every other one. A process calls those with lower indices, and waits for
//! the calls of the others.

use std::io::{self, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::time::{Duration, Instant};

use checker::Watch;

use crate::runtime::error::{Failure, Kind};

/// First bytes of a connection, by which a process recognises one of its kind.
const GREETING: [u8; 8] = *b"quorate1";
/// Time for one attempt to call a process, and for the greeting of a caller.
const ATTEMPT: Duration = Duration::from_secs(2);

/// A process of the search.
pub(super) struct Member {
    /// Address as the user has written it.
    pub(super) name: String,
    pub(super) address: SocketAddr,
}

impl Member {
    pub(super) fn at(address: SocketAddr) -> Member {
        Member { name: address.to_string(), address }
    }
}

/// Returns a connection to each member, and `None` at the index of this process.
pub(super) fn connect(
    (index, members): (usize, &[Member]),
    listener: &TcpListener,
    patience: Duration,
    watch: &Watch,
) -> Result<Vec<Option<TcpStream>>, Failure> {
    let failure = |message: String| Failure::new(Kind::Processes, message);
    listener.set_nonblocking(true).map_err(|error| failure(error.to_string()))?;
    let mut sockets: Vec<Option<TcpStream>> = members.iter().map(|_| None).collect();
    let began = Instant::now();
    while let Some(missing) =
        (0..members.len()).find(|other| *other != index && sockets[*other].is_none())
    {
        if began.elapsed() > patience || watch.stopped().is_some() {
            let waited = humantime::format_duration(Duration::from_secs(began.elapsed().as_secs()));
            let message = format!(
                "process {} at {} has not answered within {waited}",
                missing + 1,
                members[missing].name
            );
            return Err(failure(message)
                .hint("start the same command, with the same file of hosts, on each machine"));
        }
        let connected = match missing < index {
            true => {
                call(members[missing].address, index, members.len()).map(|socket| (missing, socket))
            }
            false => answer(listener, members.len()),
        };
        match connected {
            Ok((other, socket)) if other == missing || other > index => {
                sockets[other] = Some(socket)
            }
            // Tries again, because the other process may not have started yet, or a stranger may have called.
            _ => std::thread::sleep(Duration::from_millis(2) + began.elapsed() / 100),
        }
    }
    Ok(sockets)
}

fn call(address: SocketAddr, index: usize, count: usize) -> io::Result<TcpStream> {
    let mut socket = TcpStream::connect_timeout(&address, ATTEMPT)?;
    socket.set_nodelay(true)?;
    socket.write_all(
        &[GREETING, (count as u64).to_le_bytes(), (index as u64).to_le_bytes()].concat(),
    )?;
    Ok(socket)
}

/// Accepts a waiting call of one of `count` processes, and returns the index of the caller.
fn answer(listener: &TcpListener, count: usize) -> io::Result<(usize, TcpStream)> {
    let (mut socket, mut words) = (listener.accept()?.0, [[0; 8]; 3]);
    socket.set_nonblocking(false)?;
    socket.set_read_timeout(Some(ATTEMPT))?;
    socket.read_exact(words.as_flattened_mut())?;
    socket.set_read_timeout(None)?;
    socket.set_nodelay(true)?;
    let [its_count, index] = [words[1], words[2]].map(u64::from_le_bytes);
    match words[0] == GREETING && its_count == count as u64 && index < its_count {
        true => Ok((index as usize, socket)),
        false => Err(io::ErrorKind::InvalidData.into()),
    }
}
