//! Keeps the observations of a run: counts the lines of its logs, and thins out what is too frequent.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use super::clocks::{EPOCH, MICROSECOND, Time};
use super::descriptors::{Descriptor, link};
use super::procfs::FileId;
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
    /// Number of lines that the log had before those of this file.
    before: u64,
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

    /// Returns the whole lines that have not been copied to the log yet.
    pub fn uncopied(&self) -> Option<String> {
        let stand_in = self.stand_in.as_ref()?;
        let copied = self.own.as_ref().map_or(0, |own| own.lines).max(stand_in.before);
        let lines = BufReader::new(File::open(link(&stand_in.file)).ok()?).split(b'\n');
        let whole = lines.map_while(Result::ok).take((stand_in.lines - stand_in.before) as usize);
        let rest = whole.skip((copied - stand_in.before) as usize);
        Some(rest.map(|line| String::from_utf8_lossy(&line).into_owned() + "\n").collect())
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
            *reader = file.map(|file| Reader { id: written.id, file, before, lines: before });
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

    pub fn add(&mut self, activity: Activity, now: Time) {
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

    pub fn finish(self) -> Observations {
        let written = self.logs.into_iter().filter(|log| !log.growth.is_empty());
        Observations {
            logs: written.map(|log| (log.name, log.growth)).collect(),
            activities: self.activities.into_iter().collect(),
            ..self.seen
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
