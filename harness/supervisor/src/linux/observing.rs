//! Notes when logs grow, syncs end and nodes write to each other. Nothing here takes virtual time or draws a number.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read;
use std::path::Path;

use super::clocks::{Clock, EPOCH, MICROSECOND, Time};
use super::descriptors::{Descriptor, Kind, link};
use super::machine::Machine;
use super::network::{Link, OUTSIDE};
use super::procfs::{self, FileId};
use super::threads::Thread;
use crate::job::DIRECTORY;
use crate::observations::{Activity, Observations};

/// Number of times of activities that are kept. They take two megabytes in a page.
const MOST_TIMES: usize = 150_000;

/// The observations so far, and the logs that are followed.
pub(super) struct Observer {
    pub logs: Vec<Log>,
    pub seen: Observations,
    activities: BTreeMap<Activity, Vec<Time>>,
    times: usize,
}

/// One of the logs of the job.
pub(super) struct Log {
    pub name: String,
    own: Option<Reader>,
    /// The latest file whose lines are copied to the log, after those that it had before.
    stand_in: Option<Reader>,
    growth: Vec<(u64, Time)>,
}

/// Counts the lines of a file that only grows.
struct Reader {
    id: FileId,
    file: File,
    lines: u64,
}

impl Reader {
    fn count(&mut self) -> u64 {
        let mut bytes = [0; 1 << 13];
        loop {
            let count = self.file.read(&mut bytes).unwrap_or(0);
            self.lines += bytes[..count].split(|byte| *byte == b'\n').count() as u64 - 1;
            if count < bytes.len() {
                return self.lines;
            }
        }
    }
}

impl Log {
    pub fn lines(&self) -> u64 {
        self.growth.last().map_or(0, |(lines, _)| *lines)
    }

    /// Returns the reader that a file at this path needs, if it is the log or stands in for it.
    fn reader_for(&mut self, path: &Path) -> Option<&mut Option<Reader>> {
        let rest = path.strip_prefix(DIRECTORY).ok()?.to_str()?.strip_prefix(&self.name)?;
        match rest {
            "" => Some(&mut self.own),
            _ => (rest.starts_with('.') && rest.ends_with(" (deleted)"))
                .then_some(&mut self.stand_in),
        }
    }

    /// Follows a file if it belongs to this log, and returns whether it does.
    fn follow(&mut self, written: &Descriptor) -> bool {
        let before = if written.path.ends_with(&self.name) { 0 } else { self.lines() };
        let Some(reader) = self.reader_for(&written.path) else { return false };
        if reader.as_ref().is_none_or(|reader| reader.id != written.id) {
            let file = File::open(link(&written.file)).ok();
            *reader = file.map(|file| Reader { id: written.id, file, lines: before });
        }
        true
    }

    fn measure(&mut self, at: Time) {
        let readers = self.own.iter_mut().chain(&mut self.stand_in);
        let lines = readers.map(Reader::count).max().unwrap_or(0);
        if lines > self.lines() {
            self.growth.push((lines, EPOCH + at));
        }
    }
}

impl Observer {
    pub fn new(logs: &[String]) -> Observer {
        let log = |name: &String| Log {
            name: name.clone(),
            own: None,
            stand_in: None,
            growth: Vec::new(),
        };
        Observer {
            logs: logs.iter().map(log).collect(),
            seen: Observations { resolution_ns: MICROSECOND, ..Observations::default() },
            activities: BTreeMap::new(),
            times: 0,
        }
    }

    /// Returns the index of the log to which a descriptor writes.
    pub fn log_of(&mut self, written: &Descriptor) -> Option<usize> {
        *written.log.get_or_init(|| self.logs.iter_mut().position(|log| log.follow(written)))
    }

    /// Gives a time to the new lines of a log.
    pub fn measure(&mut self, log: usize, at: Time) {
        self.logs[log].measure(at);
    }

    fn add(&mut self, activity: Activity, now: Time) {
        let (times, at) = (self.activities.entry(activity).or_default(), EPOCH + now);
        let at = at - at % self.seen.resolution_ns;
        if times.last() != Some(&at) {
            times.push(at);
            self.times += 1;
        }
        // Each activity keeps at least one time, however coarse they get.
        if self.times > MOST_TIMES + self.activities.len() {
            self.halve_resolution();
        }
    }

    fn halve_resolution(&mut self) {
        self.seen.resolution_ns *= 2;
        for times in self.activities.values_mut() {
            times.iter_mut().for_each(|at| *at -= *at % self.seen.resolution_ns);
            times.dedup();
        }
        self.times = self.activities.values().map(Vec::len).sum();
    }
}

impl Machine {
    /// Notes a write that has taken a shortcut in a stretch that `began` at some time.
    pub fn observe_shortcut(&mut self, thread: &Thread, written: &Descriptor, began: Time) {
        match written.kind {
            Kind::File => {
                self.observer.log_of(written).inspect(|log| self.observer.measure(*log, began));
            }
            _ => self.observe_connection(thread, written),
        }
    }

    /// Notes a write to a socket, if it is a TCP connection with another node.
    pub fn observe_connection(&mut self, thread: &Thread, socket: &Descriptor) {
        if socket.kind == Kind::Tcp
            && thread.node != OUTSIDE
            && let Some(peer) = socket.peer.get().or_else(|| self.network.owner_of_peer(socket))
        {
            self.observe_message((thread.node, peer));
        }
    }

    pub fn observe_message(&mut self, link @ (from, to): Link) {
        if from != to && from != OUTSIDE && to != OUTSIDE {
            let is_cut = self.network.is_cut(link);
            self.observer.add(Activity::Sent { from: from - 1, to: to - 1, is_cut }, self.now);
        }
    }

    /// Notes the program of a thread that listens on a socket.
    pub fn observe_server(&mut self, thread: &Thread) {
        if thread.node != OUTSIDE {
            self.observer.seen.servers.insert(procfs::command(thread.pid));
        }
    }

    pub fn observe_sync(&mut self, thread: &Thread, file: Option<&Descriptor>) {
        if let Some(node) = thread.node.checked_sub(1) {
            let name = |file: &Descriptor| {
                let path = file.path.strip_prefix(DIRECTORY).unwrap_or(&file.path);
                path.to_string_lossy().into_owned()
            };
            self.observer.add(Activity::Synced { node, file: file.map(name) }, self.now);
        }
    }

    pub fn take_observations(&mut self) -> Observations {
        let Observer { logs, seen, activities, .. } =
            std::mem::replace(&mut self.observer, Observer::new(&[]));
        let written = logs.into_iter().filter(|log| !log.growth.is_empty());
        Observations {
            span_ns: (EPOCH, EPOCH + self.now),
            logs: written.map(|log| (log.name, log.growth)).collect(),
            activities: activities.into_iter().collect(),
            monotonic_zero_ns: EPOCH - self.nodes[OUTSIDE].clocks.read(Clock::Monotonic, 0),
            ..seen
        }
    }
}
