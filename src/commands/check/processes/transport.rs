//! Carries the messages of a search between its processes, on the communication layer of timely dataflow.
//!
//! timely has a thread for each direction of each connection. Its channels have no limit, and it reports a broken
//! connection by a panic. This file adds what a long search needs: a limit on the bytes that are on their way, a sign
//! of life every second, and an error that names the lost process.

use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread::Thread;
use std::time::{Duration, Instant};

use checker::search::scale::Peers;
use timely_bytes::arc::Bytes;
use timely_communication::allocator::ProcessBuilder;
use timely_communication::allocator::zero_copy::initialize::initialize_networking_from_sockets;
use timely_communication::allocator::zero_copy::stream::Stream;
use timely_communication::{Allocator, Bytesable, Hooks};

/// Number of bytes that may be on their way to all other processes together before a sender waits.
const MOST_UNDER_WAY: u64 = 32 << 20;
/// Time between two signs of life.
const BEAT: Duration = Duration::from_secs(1);
/// Number of signs of life that a process sends without hearing from another one, before that one counts as lost.
const MOST_SILENT: u32 = 60;
/// Time for which a process waits for the others after its search has ended.
const FAREWELL: Duration = Duration::from_secs(5);

// Kinds of frames.
const MESSAGE: u64 = 0;
/// The frame's number says how many bytes of messages have arrived. Also the sign of life.
const RECEIPT: u64 = 1;
/// The sender needs no further message. The frame's number is the peak of its memory.
const GOODBYE: u64 = 2;

/// Unit that timely sends.
struct Frame {
    kind: u64,
    from: usize,
    number: u64,
    content: Vec<u8>,
}

impl Bytesable for Frame {
    fn from_bytes(bytes: Bytes) -> Frame {
        let (head, content) = bytes.split_at(24);
        let word = |index: usize| u64::from_le_bytes(head.as_chunks().0[index]);
        Frame { kind: word(0), from: word(1) as usize, number: word(2), content: content.to_vec() }
    }

    fn length_in_bytes(&self) -> usize {
        24 + self.content.len()
    }

    fn into_bytes<W: Write>(&self, writer: &mut W) {
        let head = [self.kind, self.from as u64, self.number].map(u64::to_le_bytes);
        let written =
            writer.write_all(head.as_flattened()).and_then(|()| writer.write_all(&self.content));
        written.expect("timely has reserved room for the frame");
    }
}

/// State that the threads of the search share with the thread that talks to timely.
#[derive(Default)]
struct State {
    arrived: std::collections::VecDeque<(usize, Vec<u8>)>,
    under_way: u64,
    /// Peaks of memory of the processes that have said goodbye.
    peaks: Vec<u64>,
    /// Index of the first process whose connection has broken.
    broken: Option<usize>,
    /// Reason why no further message arrives.
    failure: Option<String>,
}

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
}

impl Link {
    /// Repeats a read or a write that a signal has interrupted, and notes a failure.
    fn attempt(&self, mut call: impl FnMut(&TcpStream) -> io::Result<usize>) -> io::Result<usize> {
        loop {
            match call(&self.socket) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                result @ (Ok(0) | Err(_)) => {
                    self.shared.lock().broken.get_or_insert(self.to);
                    return result;
                }
                result => return result,
            }
        }
    }
}

impl Read for Link {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.attempt(|mut socket| socket.read(buffer))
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
        Ok(Link { socket: self.socket.try_clone()?, to: self.to, shared: Arc::clone(&self.shared) })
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
    ) -> io::Result<Transport> {
        let (shared, count, hooks) = (Arc::<Shared>::default(), names.len(), Hooks::default());
        let link = |(to, socket): (usize, Option<_>)| {
            Some(Link { socket: socket?, to, shared: Arc::clone(&shared) })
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
            let silent = catch_unwind(AssertUnwindSafe(|| {
                talk(allocator.insert(Allocator::Tcp(builder.build())), &waiting, &state)
            }));
            let mut locked = state.lock();
            let (lost, how) = match silent {
                Ok(silent) => (silent, format!("has not answered for {MOST_SILENT} seconds")),
                Err(_) => (
                    locked.broken.unwrap_or(index),
                    "has ended, or its connection broke".to_owned(),
                ),
            };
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
        drop(state);
        self.post(to, MESSAGE, 0, message);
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

/// Passes frames between timely and the search until a process is silent for too long, and returns its index. Panics
/// when a connection breaks.
fn talk(allocator: &mut Allocator, outgoing: &Receiver<(usize, Frame)>, shared: &Shared) -> usize {
    let (index, count) = (allocator.index(), allocator.peers());
    let (pushers, puller) = Box::leak(Box::new(allocator.allocate::<Frame>(0)));
    let (mut silences, mut unconfirmed, mut last_beat) =
        (vec![0; count], vec![0; count], Instant::now());
    loop {
        allocator.receive();
        allocator.events().borrow_mut().clear();
        while let Some(Frame { kind, from, number, content }) = puller.recv() {
            silences[from] = 0;
            unconfirmed[from] += content.len() as u64;
            let mut state = shared.lock();
            match kind {
                MESSAGE => state.arrived.push_back((from, content)),
                RECEIPT => state.under_way -= number,
                _ => state.peaks.push(number),
            }
            shared.changed.notify_all();
        }
        let is_beat = last_beat.elapsed() >= BEAT;
        if is_beat {
            last_beat = Instant::now();
        }
        for to in (0..count).filter(|to| *to != index) {
            if is_beat || unconfirmed[to] >= MOST_UNDER_WAY / (4 * count as u64) {
                let number = std::mem::take(&mut unconfirmed[to]);
                pushers[to].send(Frame { kind: RECEIPT, from: index, number, content: Vec::new() });
            }
            silences[to] += u32::from(is_beat);
            if silences[to] > MOST_SILENT {
                return to;
            }
        }
        outgoing.try_iter().for_each(|(to, frame)| pushers[to].send(frame));
        allocator.release();
        std::thread::park_timeout(BEAT.saturating_sub(last_beat.elapsed()));
    }
}
