//! Runs a search with a checkpoint, on disk, or in several processes. Threads stand for the processes, and channels
//! for their connections.

use std::path::Path;
use std::sync::Mutex;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::Duration;

use checker::search::scale::{Peers, Scale};

/// Storage of the visited states of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Place {
    Memory,
    Checkpoint,
    Disk,
}

/// A number of processes, and the place of their states.
pub type Way = (usize, Place);

/// All ways that the tests compare with an ordinary search.
pub const WAYS: [Way; 6] = [
    (1, Place::Checkpoint),
    (1, Place::Disk),
    (2, Place::Memory),
    (2, Place::Disk),
    (4, Place::Memory),
    (4, Place::Disk),
];

/// The connections of one thread that stands for a process.
struct Channels {
    index: usize,
    to: Vec<Sender<(usize, Vec<u8>)>>,
    from: Mutex<Receiver<(usize, Vec<u8>)>>,
}

impl Peers for Channels {
    fn index(&self) -> usize {
        self.index
    }

    fn count(&self) -> usize {
        self.to.len()
    }

    fn send(&self, to: usize, message: Vec<u8>) -> Result<(), String> {
        self.to[to].send((self.index, message)).map_err(|_| format!("process {to} has ended"))
    }

    fn receive(&self, wait: Duration) -> Result<Option<(usize, Vec<u8>)>, String> {
        Ok(self.from.lock().expect("no thread panics with the lock").recv_timeout(wait).ok())
    }
}

/// Calls `search` once for each process, and returns the results in the order of the processes. Files go into
/// `directory`.
pub fn search_in<T: Send>(
    (processes, place): Way,
    directory: &Path,
    search: impl Fn(&Scale<'_>) -> T + Sync,
) -> Vec<T> {
    let (to, from): (Vec<_>, Vec<_>) = (0..processes).map(|_| channel()).unzip();
    let process = |(index, from)| {
        let (channels, mut scale) =
            (Channels { index, to: to.clone(), from: Mutex::new(from) }, Scale::default());
        let own = Some(directory.join(format!("process-{index}")));
        scale.checkpoint = own.clone().filter(|_| place == Place::Checkpoint);
        scale.disk = own.filter(|_| place == Place::Disk);
        scale.peers = (processes > 1).then_some(&channels as &dyn Peers);
        search(&scale)
    };
    std::thread::scope(|scope| {
        let started = from.into_iter().enumerate().map(|one| scope.spawn(move || process(one)));
        let threads: Vec<_> = started.collect();
        threads
            .into_iter()
            .map(|thread| thread.join().expect("the search does not panic"))
            .collect()
    })
}

/// Returns the settings with which the build of this name would search.
pub fn of_build<'a>(scale: &Scale<'a>, name: &str) -> Scale<'a> {
    let mut scale = scale.clone();
    scale.identity.push(("the build".to_owned(), name.to_owned()));
    scale.build.push("the build".to_owned());
    scale
}
