//! Messages between the processes of a search, and the barriers at which they wait for each other.
//!
//! Between two barriers, a process sends any number of *data* messages. At a barrier, it sends one value to all
//! others, or the reason why it has to stop. Messages keep their order, so a process that has the values of all others
//! also has all their data. A search in one process passes each barrier at once.

use std::collections::VecDeque;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::halt::Halt;
use super::settings::Peers;
use crate::search::strategies::breadth_first::lock;

// Kinds of messages. The kind is the last byte of a message.
const DATA: u8 = 0;
const VALUE: u8 = 1;
const HALT: u8 = 2;

/// Function that takes a data message, after the index of its sender.
pub(super) type Receiver<'a> = dyn Fn(usize, &[u8]) -> Result<(), Halt> + Sync + 'a;

/// One process's end of the connections to all others.
pub(super) struct Exchange<'a> {
    peers: Option<&'a dyn Peers>,
    pub(super) index: usize,
    pub(super) count: usize,
    /// For each process, its messages that have arrived and were not taken yet.
    arrived: Mutex<Vec<VecDeque<Vec<u8>>>>,
    is_halted: AtomicBool,
    sent_bytes: AtomicU64,
}

pub(super) fn encoded(value: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(value).expect("numbers, texts and lists can be encoded")
}

impl<'a> Exchange<'a> {
    pub(super) fn new(peers: Option<&'a dyn Peers>) -> Self {
        let (index, count) = peers.map_or((0, 1), |peers| (peers.index(), peers.count()));
        let arrived = Mutex::new(vec![VecDeque::new(); count]);
        Exchange { peers, index, count, arrived, is_halted: false.into(), sent_bytes: 0.into() }
    }

    /// Returns the number of bytes of data that this process has sent.
    pub(super) fn sent_bytes(&self) -> u64 {
        self.sent_bytes.load(Relaxed)
    }

    /// Sends data to another process.
    pub(super) fn send(&self, to: usize, data: Vec<u8>) -> Result<(), Halt> {
        self.sent_bytes.fetch_add(data.len() as u64, Relaxed);
        self.send_as(DATA, to, data)
    }

    fn send_as(&self, kind: u8, to: usize, mut message: Vec<u8>) -> Result<(), Halt> {
        message.push(kind);
        self.peers.map_or(Ok(()), |peers| peers.send(to, message).map_err(Halt::of_process))
    }

    /// Whether another process is known to stop at the next barrier, so that all work before it is useless.
    pub(super) fn is_halted(&self) -> bool {
        self.is_halted.load(Relaxed)
    }

    /// Passes the data that has arrived since the last barrier to `receiver`. Does not wait.
    pub(super) fn poll(&self, receiver: &Receiver<'_>) -> Result<(), Halt> {
        let (Some(peers), Ok(mut arrived)) = (self.peers, self.arrived.try_lock()) else {
            return Ok(());
        };
        while let Some((from, message)) = peers.receive(Duration::ZERO).map_err(Halt::of_process)? {
            arrived[from].push_back(message);
        }
        self.take_data(&mut arrived, receiver)
    }

    fn take_data(
        &self,
        arrived: &mut [VecDeque<Vec<u8>>],
        receiver: &Receiver<'_>,
    ) -> Result<(), Halt> {
        for (from, messages) in arrived.iter_mut().enumerate() {
            while let Some((&kind, data)) = messages.front().and_then(|first| first.split_last()) {
                if kind != DATA {
                    self.is_halted.fetch_or(kind == HALT, Relaxed);
                    break;
                }
                let taken = receiver(from, data);
                messages.pop_front();
                taken?;
            }
        }
        Ok(())
    }

    /// Waits for all processes at a barrier before which no data is sent; see [`Exchange::gather_after`].
    pub(super) fn gather<T: Serialize + DeserializeOwned>(
        &self,
        own: Result<T, Halt>,
    ) -> Result<Vec<T>, Halt> {
        self.barrier(own, &|_, _| Ok(()))
    }

    /// Waits for all processes, and passes their remaining data to `receiver`. Returns the value of each process. If
    /// one has a reason to stop or cannot take its data, all processes return the same error.
    pub(super) fn gather_after<T: Serialize + DeserializeOwned>(
        &self,
        own: Result<T, Halt>,
        receiver: &Receiver<'_>,
    ) -> Result<Vec<T>, Halt> {
        let failure = Mutex::new(Ok(()));
        let values = self.barrier(own, &|from, data| {
            let mut failure = lock(&failure);
            if failure.is_ok() {
                *failure = receiver(from, data);
            }
            Ok(())
        })?;
        self.gather(lock(&failure).clone()).map(|_| values)
    }

    fn barrier<T: Serialize + DeserializeOwned>(
        &self,
        own: Result<T, Halt>,
        receiver: &Receiver<'_>,
    ) -> Result<Vec<T>, Halt> {
        let Some(peers) = self.peers else { return own.map(|value| vec![value]) };
        let (kind, message) = (if own.is_ok() { VALUE } else { HALT }, encoded(&own));
        for to in (0..self.count).filter(|to| *to != self.index) {
            self.send_as(kind, to, message.clone())?;
        }
        let mut arrived = lock(&self.arrived);
        arrived[self.index].push_back([&message[..], &[kind]].concat());
        self.take_data(&mut arrived, receiver)?;
        while arrived.iter().any(VecDeque::is_empty) {
            let received = peers.receive(Duration::from_secs(1)).map_err(Halt::of_process)?;
            if let Some((from, message)) = received {
                arrived[from].push_back(message);
                self.take_data(&mut arrived, receiver)?;
            }
        }
        self.is_halted.store(false, Relaxed);
        let messages: Vec<_> = arrived.iter_mut().filter_map(VecDeque::pop_front).collect();
        let value = |(from, message): (usize, &Vec<u8>)| {
            let unreadable =
                || format!("process {} has sent a message that cannot be read", from + 1);
            postcard::from_bytes(message).unwrap_or_else(|_| Err(Halt::of_process(unreadable())))
        };
        let mut values: Vec<Result<T, Halt>> = messages.iter().enumerate().map(value).collect();
        // Reports a fault rather than a limit, if different processes have met both.
        if let Some(fault) = values.iter().position(|one| !matches!(one, Ok(_) | Err(Halt::Cut(_))))
        {
            values.swap(0, fault);
        }
        values.into_iter().collect()
    }
}
