//! Carries the messages of a search between its processes, on the communication layer of timely dataflow.
//!
//! timely has a thread for each direction of each connection. Its channels have no limit, and it reports a broken
//! connection by a panic. This file adds what a long search needs: a limit on the bytes that are on their way, a sign
//! of life ten times a second, and an error that names the lost process.

use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread::Thread;
use std::time::{Duration, Instant};

use checker::Watch;
use checker::search::Cut;
use checker::search::scale::Peers;
use timely_communication::allocator::ProcessBuilder;
use timely_communication::allocator::zero_copy::initialize::initialize_networking_from_sockets;
use timely_communication::allocator::zero_copy::stream::Stream;
use timely_communication::{Allocator, Hooks};

use super::frames::{Frame, GOODBYE, Lengths, MESSAGE, MOST_CONTENT, RECEIPT};
use crate::shared::runtime::waiting;

/// Number of bytes that may be on their way to all other processes together before a sender waits.
const MOST_UNDER_WAY: u64 = 32 << 20;
/// Time between two signs of life.
const BEAT: Duration = Duration::from_millis(100);
/// Number of signs of life that a process sends without hearing from another one, before that one counts as lost.
const MOST_SILENT: u32 = 600;
/// The same after Ctrl-C or a limit on time or memory.
const MOST_SILENT_AT_STOP: u32 = 6;
/// Time for which a process waits for the others after its search has ended.
const FAREWELL: Duration = Duration::from_secs(5);

const ENDED: &str = "has ended, or its connection broke";

/// State that the threads of the search share with the thread that talks to timely.
#[derive(Default)]
struct State {
    arrived: std::collections::VecDeque<(usize, Vec<u8>)>,
    under_way: u64,
    /// Peaks of memory of the processes that have said goodbye.
    peaks: Vec<u64>,
    /// Index of the first process whose connection has broken, and what has happened.
    broken: Option<(usize, &'static str)>,
    /// Reason why no further message arrives.
    failure: Option<String>,
}

/// The state that the threads of all connections share, and the signal that it has changed.
#[derive(Default)]
struct Shared {
    state: Mutex<State>,
    changed: Condvar,
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits until `is_ready` or a failure, but at most `longest`.
    fn wait(&self, longest: Duration, is_ready: impl Fn(&State) -> bool) -> MutexGuard<'_, State> {
        let waits = |state: &mut State| state.failure.is_none() && !is_ready(state);
        let waited = self.changed.wait_timeout_while(self.lock(), longest, waits);
        waited.unwrap_or_else(PoisonError::into_inner).0
    }
}

/// Connection to one process, which notes when it breaks.
struct Link {
    socket: TcpStream,
    to: usize,
    shared: Arc<Shared>,
    lengths: Lengths,
}

impl Link {
    /// Repeats a read or a write that a signal has interrupted, and notes a failure.
    fn attempt(&self, mut call: impl FnMut(&TcpStream) -> io::Result<usize>) -> io::Result<usize> {
        loop {
            match call(&self.socket) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                result @ (Ok(0) | Err(_)) => {
                    self.shared.lock().broken.get_or_insert((self.to, ENDED));
                    return result;
                }
                result => return result,
            }
        }
    }
}

impl Read for Link {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.attempt(|mut socket| socket.read(buffer))?;
        if !self.lengths.accept(&buffer[..length]) {
            self.shared
                .lock()
                .broken
                .get_or_insert((self.to, "has sent a frame of an impossible length"));
            return Err(io::ErrorKind::InvalidData.into());
        }
        Ok(length)
    }
}

impl Write for Link {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.attempt(|mut socket| socket.write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Stream for Link {
    fn try_clone(&self) -> io::Result<Link> {
        Ok(Link {
            socket: self.socket.try_clone()?,
            to: self.to,
            shared: Arc::clone(&self.shared),
            lengths: Lengths::default(),
        })
    }

    fn set_nonblocking(&self, nonblocking: bool) -> io::Result<()> {
        self.socket.set_nonblocking(nonblocking)
    }

    fn shutdown(&self, how: Shutdown) -> io::Result<()> {
        self.socket.shutdown(how)
    }
}

/// One process's connections to all others. They stay open until the process ends.
pub(super) struct Transport {
    index: usize,
    count: usize,
    shared: Arc<Shared>,
    outgoing: Sender<(usize, Frame)>,
    thread: Thread,
}

impl Transport {
    /// Hands the connections over to timely. `names` has the address of each process, for errors.
    pub(super) fn start(
        index: usize,
        names: Vec<String>,
        sockets: Vec<Option<TcpStream>>,
        watch: Arc<Watch>,
    ) -> io::Result<Transport> {
        let (shared, count, hooks) = (Arc::<Shared>::default(), names.len(), Hooks::default());
        let link = |(to, socket): (usize, Option<_>)| {
            Some(Link {
                socket: socket?,
                to,
                shared: Arc::clone(&shared),
                lengths: Lengths::default(),
            })
        };
        let links = sockets.into_iter().enumerate().map(link).collect();
        let one_thread = ProcessBuilder::new_bytes_vector(1, hooks.refill.clone(), None);
        let (mut builders, guard) =
            initialize_networking_from_sockets(one_thread, links, index, 1, hooks)?;
        // Forgets the guard, because dropping it waits for all other processes, and panics if one is lost.
        std::mem::forget(guard);
        let (builder, state, (outgoing, waiting)) =
            (builders.remove(0), Arc::clone(&shared), channel());
        let talk = move || {
            // Leaks the allocator, because dropping it after a broken connection panics again.
            let allocator = Box::leak(Box::new(None));
            let mut silences = vec![0; count];
            let talked = catch_unwind(AssertUnwindSafe(|| {
                let allocator = allocator.insert(Allocator::Tcp(builder.build()));
                talk(allocator, &waiting, &state, &watch, &mut silences)
            }));
            let mut locked = state.lock();
            let broken = talked.err().map(|_| locked.broken.unwrap_or((index, ENDED)));
            let (lost, how) = lost(broken, &silences, most_silent(&watch));
            locked.failure = Some(format!("process {} at {} {how}", lost + 1, names[lost]));
            state.changed.notify_all();
        };
        let thread = std::thread::Builder::new().name("timely:search".to_owned()).spawn(talk)?;
        Ok(Transport { index, count, shared, outgoing, thread: thread.thread().clone() })
    }

    fn post(&self, to: usize, kind: u64, number: u64, content: Vec<u8>) {
        // Ignores the error of a thread that has ended, because `receive` reports its failure.
        let _ = self.outgoing.send((to, Frame { kind, from: self.index, number, content }));
        self.thread.unpark();
    }

    /// Waits until no process needs a further message. Each other process says so to the first one, and ends when the
    /// first one has ended. In the first process, returns the sum of the others' peaks of memory.
    pub(super) fn close(&self, peak: u64) -> u64 {
        // Lets the others notice a lost process before the end of this one, which they would name instead.
        if self.count > 2 && self.shared.lock().broken.is_some() {
            std::thread::sleep(2 * BEAT);
        }
        if self.index > 0 {
            self.post(0, GOODBYE, peak, Vec::new());
        }
        let is_done = |state: &State| state.peaks.len() + 1 == self.count;
        self.shared.wait(FAREWELL, is_done).peaks.iter().sum()
    }
}

impl Peers for Transport {
    fn index(&self) -> usize {
        self.index
    }

    fn count(&self) -> usize {
        self.count
    }

    fn send(&self, to: usize, message: Vec<u8>) -> Result<(), String> {
        let mut state = self.shared.wait(Duration::MAX, |state| state.under_way < MOST_UNDER_WAY);
        state.failure.clone().map_or(Ok(()), Err)?;
        state.under_way += message.len() as u64;
        if message.len() <= MOST_CONTENT {
            self.post(to, MESSAGE, 0, message);
            return Ok(());
        }
        // Holds the lock, so that no other thread sends between the parts.
        for (following, part) in message.chunks(MOST_CONTENT).rev().enumerate().rev() {
            self.post(to, MESSAGE, following as u64, part.to_vec());
        }
        Ok(())
    }

    fn receive(&self, wait: Duration) -> Result<Option<(usize, Vec<u8>)>, String> {
        let mut state = self.shared.wait(wait, |state| !state.arrived.is_empty());
        match state.arrived.pop_front() {
            None => state.failure.clone().map_or(Ok(None), Err),
            message => Ok(message),
        }
    }
}

/// Returns the number of signs of life that a process may miss now.
fn most_silent(watch: &Watch) -> u32 {
    let has_to_stop = waiting::why_over().is_some() || watch.stopped() == Some(Cut::Memory);
    if has_to_stop { MOST_SILENT_AT_STOP } else { MOST_SILENT }
}

/// Returns the index of the lost process, and what has happened to it. A process that gives up on a silent one breaks
/// its own connections, so a long silence counts before a `broken` connection.
fn lost(broken: Option<(usize, &str)>, silences: &[u32], most: u32) -> (usize, String) {
    let (beats, silent) = silences.iter().copied().zip(0..).max().unwrap_or_default();
    match broken {
        Some((lost, how)) if lost == silent || beats <= most / 2 => (lost, how.to_owned()),
        _ => (silent, format!("has not answered for {:.1} seconds", (BEAT * beats).as_secs_f64())),
    }
}

/// Passes frames between timely and the search until a process is silent for too long. `silences` counts the signs of
/// life that each process has missed. Panics when a connection breaks.
fn talk(
    allocator: &mut Allocator,
    outgoing: &Receiver<(usize, Frame)>,
    shared: &Shared,
    watch: &Watch,
    silences: &mut [u32],
) {
    let (index, count) = (allocator.index(), allocator.peers());
    let (pushers, puller) = Box::leak(Box::new(allocator.allocate::<Frame>(0)));
    let (mut unconfirmed, mut last_beat) = (vec![0; count], Instant::now());
    let mut parts = vec![Vec::new(); count];
    loop {
        allocator.receive();
        allocator.events().borrow_mut().clear();
        while let Some(Frame { kind, from, number, content }) = puller.recv() {
            silences[from] = 0;
            unconfirmed[from] += content.len() as u64;
            let mut state = shared.lock();
            match kind {
                MESSAGE if number > 0 => parts[from].extend(content),
                MESSAGE if parts[from].is_empty() => state.arrived.push_back((from, content)),
                MESSAGE => state
                    .arrived
                    .push_back((from, [std::mem::take(&mut parts[from]), content].concat())),
                RECEIPT => state.under_way = state.under_way.saturating_sub(number),
                _ => state.peaks.push(number),
            }
            shared.changed.notify_all();
        }
        let is_beat = last_beat.elapsed() >= BEAT;
        if is_beat {
            last_beat = Instant::now();
        }
        let most_silent = most_silent(watch);
        for to in (0..count).filter(|to| *to != index) {
            if is_beat || unconfirmed[to] >= MOST_UNDER_WAY / (4 * count as u64) {
                let number = std::mem::take(&mut unconfirmed[to]);
                pushers[to].send(Frame { kind: RECEIPT, from: index, number, content: Vec::new() });
            }
            silences[to] += u32::from(is_beat);
            if silences[to] > most_silent {
                return;
            }
        }
        outgoing.try_iter().for_each(|(to, frame)| pushers[to].send(frame));
        allocator.release();
        std::thread::park_timeout(BEAT.saturating_sub(last_beat.elapsed()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_that_gives_up_on_a_silent_one_is_not_named_as_lost() {
        let named = |broken, silences: [u32; 3]| lost(broken, &silences, MOST_SILENT);
        assert_eq!(named(Some((1, ENDED)), [0, 1, 2]), (1, ENDED.to_owned()));
        assert_eq!(
            named(Some((1, ENDED)), [0, 1, 598]),
            (2, "has not answered for 59.8 seconds".to_owned())
        );
        assert_eq!(named(None, [0, 601, 1]).0, 1);
    }

    #[test]
    fn messages_longer_than_a_frame_arrive_whole_and_in_order() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let start = |index, sockets| {
            Transport::start(index, vec![String::new(); 2], sockets, Arc::default()).unwrap()
        };
        let second = start(1, vec![TcpStream::connect(listener.local_addr().unwrap()).ok(), None]);
        let first = start(0, vec![None, Some(listener.accept().unwrap().0)]);
        let lengths = [MOST_CONTENT, 2 * MOST_CONTENT + 1, 1];
        let messages = lengths.map(|length| Vec::from_iter((0..length).map(|at| (at % 251) as u8)));
        messages.iter().for_each(|message| first.send(1, message.clone()).unwrap());
        for message in messages {
            assert!(second.receive(Duration::MAX) == Ok(Some((0, message))));
        }
    }
}
