//! Connects each process of a search with every other one. A process calls those with lower indices, and waits for
//! the calls of the others.

use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::mpsc::{Sender, channel};
use std::time::{Duration, Instant};

use super::handshake::{Refusal, Seat, shake_hands};
use super::secret::{Secret, VARIABLE};
use crate::shared::output;
use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::{interrupt, waiting};

/// Time for which a process waits for the others to start, unless `--time-limit` is shorter.
const PATIENCE: Duration = Duration::from_secs(120);
/// Time for one attempt to call a process.
const ATTEMPT: Duration = Duration::from_secs(2);
/// Number of handshakes with strangers that can go on without delaying a process of the search.
const MOST_STRANGERS: usize = 64;

const SAME_HOSTS: &str = "start the same command, with the same file of hosts, on each machine";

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

/// The end of a handshake.
struct Met {
    /// Index of the member that this process has called; `None` if the other end has called.
    called: Option<usize>,
    socket: TcpStream,
    seat: Result<Seat, Refusal>,
}

/// What the threads share that call and answer. Each handshake has a thread, so that no stranger holds up the others.
struct Meeting {
    own: Seat,
    secret: Secret,
    met: Sender<Met>,
    /// For each member, whether anything has accepted a call at its address.
    listens: Vec<AtomicBool>,
}

/// Returns a connection to each member, and `None` at the index of this process.
pub(super) fn connect(
    (index, members): (usize, &[Member]),
    listener: &TcpListener,
    secret: Secret,
) -> Result<Vec<Option<TcpStream>>, Failure> {
    listener
        .set_nonblocking(true)
        .map_err(|error| Failure::new(Kind::Processes, error.to_string()))?;
    let (own, began, (met, results)) =
        (Seat { index, count: members.len() }, Instant::now(), channel());
    let listens = members.iter().map(|_| AtomicBool::new(false)).collect();
    let meeting = Arc::new(Meeting { own, secret, met, listens });
    for (other, &Member { address, .. }) in members[..index].iter().enumerate() {
        let meeting = Arc::clone(&meeting);
        std::thread::spawn(move || meeting.call(other, address));
    }
    let (mut sockets, mut has_warned) = (Vec::from_iter(members.iter().map(|_| None)), false);
    while let Some(missing) =
        (0..members.len()).find(|other| *other != index && sockets[*other].is_none())
    {
        if began.elapsed() > PATIENCE || waiting::why_over().is_some() {
            return Err(absent(
                (missing, &members[missing]),
                meeting.listens[missing].load(Relaxed),
                began,
            ));
        }
        if Arc::strong_count(&meeting) < members.len() + MOST_STRANGERS
            && let Ok((socket, _)) = listener.accept()
        {
            let meeting = Arc::clone(&meeting);
            std::thread::spawn(move || meeting.greet(None, socket));
        }
        let Ok(Met { called, socket, seat }) = results.recv_timeout(Duration::from_millis(2))
        else {
            continue;
        };
        match (seat, called) {
            (Ok(seat), _) => sockets[agreed(own, seat, called)?] = Some(socket),
            (Err(refusal), Some(other)) => return Err(refused(&members[other], refusal)),
            (Err(Refusal::OtherSecret), None) if !std::mem::replace(&mut has_warned, true) => {
                output::note("a process with another secret has called, and was turned away")
            }
            (Err(_), None) => {}
        }
    }
    Ok(sockets)
}

impl Meeting {
    /// Calls until something answers, because the other process may not have started yet.
    fn call(&self, other: usize, address: SocketAddr) {
        let began = Instant::now();
        while began.elapsed() < PATIENCE {
            // A call to a free port of this machine can connect the socket to itself.
            if let Ok(socket) = TcpStream::connect_timeout(&address, ATTEMPT)
                && socket.local_addr().is_ok_and(|own| own != address)
            {
                self.listens[other].store(true, Relaxed);
                if self.greet(Some(other), socket) {
                    return;
                }
            }
            std::thread::sleep(Duration::from_millis(2) + began.elapsed() / 100);
        }
    }

    /// Shakes hands, and passes the result on. Returns false if the connection has ended before.
    fn greet(&self, called: Option<usize>, socket: TcpStream) -> bool {
        let seat = shake_hands(&socket, (self.own, &self.secret), called.is_some());
        seat != Err(Refusal::Closed) && self.met.send(Met { called, socket, seat }).is_ok()
    }
}

/// Returns the index of another process, unless its file of hosts contradicts that of this one.
fn agreed(own: Seat, other: Seat, called: Option<usize>) -> Result<usize, Failure> {
    let is_expected =
        called.map_or(own.index + 1..own.count, |index| index..index + 1).contains(&other.index);
    let difference = match other.count == own.count {
        true if is_expected => return Ok(other.index),
        true => "its lines have another order".to_owned(),
        false => format!("it names {} processes there, and {} here", other.count, own.count),
    };
    let message = format!(
        "process {} has another file of hosts: {difference}",
        other.index.saturating_add(1)
    );
    Err(Failure::new(Kind::Processes, message).hint(SAME_HOSTS))
}

fn refused(Member { name, .. }: &Member, refusal: Refusal) -> Failure {
    match refusal {
        Refusal::OtherSecret => Failure::new(Kind::Processes, format!("the program at {name} does not have the same secret"))
            .hint(format!("give each process the same --secret-file or {VARIABLE}")),
        _ => Failure::new(Kind::Processes, format!("another program listens at {name}: it does not answer as a process of this search"))
            .hint("choose a free port for this line of the hosts, and start the same version of the program everywhere"),
    }
}

/// Returns the failure at the end of the wait for a member. `listens` says that calls to its address were accepted.
fn absent((index, member): (usize, &Member), listens: bool, began: Instant) -> Failure {
    let process = format!("process {} at {}", index + 1, member.name);
    match waiting::given_up(&process) {
        Some(failure) if interrupt::is_requested() => failure,
        _ if listens => refused(member, Refusal::Stranger),
        _ => {
            let waited = humantime::format_duration(Duration::from_secs(
                began.elapsed().as_secs_f64().round().max(1.0) as u64,
            ));
            Failure::new(Kind::Processes, format!("{process} has not answered within {waited}"))
                .hint(SAME_HOSTS)
        }
    }
}
