//! The state of a run.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use fastrand::Rng;
use nix::errno::Errno;
use nix::unistd::Pid;
use rustc_hash::FxHashMap;

use super::clocks::{self, BOOT_TIMES, ClockPage, Clocks, Time, UPTIMES};
use super::descriptors::{Descriptor, errno};
use super::disk::Disk;
use super::network::Network;
use super::observer::Observer;
use super::places::HostFiles;
use super::procfs::{self, FileId};
use super::raw;
use super::threads::{Process, Thread};
use super::timers::Timer;
use super::waiting::Waiting;
use crate::job::{DIRECTORY, Error, Job, Report};
use crate::liberty::Liberties;
use crate::observations::Halt;
use crate::order::{CallKind, Crash, DiskError};

/// Number of nodes that orders can name. Each takes its generators from the seed, so another number changes all runs.
const MOST_NODES: usize = 64;

/// Limit of remarks in a report. Some name a file, so a run could produce any number.
const MOST_REMARKS: usize = 20;

/// Limit of input files in a report, for a program that reads a whole tree of files.
const MOST_INPUTS: usize = 20_000;

/// The virtual computer of one node: its clocks, its disk, and its present faults.
pub(super) struct Node {
    pub clocks: Clocks,
    pub disk: Disk,
    /// What its programs get as random bytes.
    pub entropy: Rng,
    /// Decides what faults do to it, so that these change no other draw.
    pub random: Rng,
    /// The files that it has created in memory since its machine has booted.
    pub in_memory: Vec<PathBuf>,
    /// Differs between machines, and changes at each boot.
    pub boot_id: u128,
    /// Decides the order in which its directories list their entries.
    pub salt: u64,
    pub disk_delay: Time,
    pub disk_error: Option<DiskError>,
    pub longest_stall: Time,
    /// Whether it has listened on a socket since its last start.
    pub listens: bool,
}

impl Node {
    fn new(number: usize, liberties: &Liberties, random: &mut Rng) -> Node {
        let mut clocks = Clocks::default();
        clocks.reboot(0, random.i64(UPTIMES));
        Node {
            clocks,
            disk: Disk::new(liberties.clone()),
            entropy: random.fork(),
            random: random.fork(),
            in_memory: Vec::new(),
            boot_id: (number as u128) << 96,
            salt: random.u64(..),
            disk_delay: 0,
            disk_error: None,
            longest_stall: 0,
            listens: false,
        }
    }

    /// Does what a loss of power does to a machine without processes. Returns a few words about each loss on its disk.
    pub fn reboot(&mut self, now: Time) -> std::io::Result<Vec<String>> {
        self.boot_id += 1;
        self.clocks.reboot(now, self.random.i64(BOOT_TIMES));
        for path in self.in_memory.drain(..).rev() {
            drop(std::fs::remove_file(&path).or_else(|_| std::fs::remove_dir(&path)));
        }
        self.disk.write_back_if_due(now);
        self.disk.lose_power(self.random.fork())
    }
}

/// An eventfd that stands in for a signalfd.
pub(super) struct SignalFile {
    pub counter: Rc<Descriptor>,
    pub node: usize,
    /// The process whose signals make it readable: its creator, or its last reader.
    pub reader: Pid,
    pub mask: u64,
}

/// The state of an [`Order::Await`](crate::Order::Await).
pub(super) struct Aim {
    pub waiter: Pid,
    pub node: usize,
    pub kinds: Vec<CallKind>,
    pub calls_left: u32,
    /// Once no calls are left, the threads of the node that would run.
    pub held: Vec<Pid>,
}

/// What the supervisor keeps of the writes to the mailbox, beside the letters.
#[derive(Default)]
pub(super) struct Mailbox {
    /// The beginning of the next letter of each process.
    pub drafts: BTreeMap<Pid, Vec<u8>>,
    /// The names of the fields of all letters.
    pub subjects: BTreeSet<String>,
    pub bytes: usize,
}

/// The whole state of a run. The other modules add their methods to it.
pub(super) struct Machine {
    pub now: Time,
    pub page: ClockPage,
    /// Decides the order of threads.
    pub random: Rng,
    /// All but the one that has its turn.
    pub threads: FxHashMap<Pid, Box<Thread>>,
    pub processes: BTreeMap<Pid, Process>,
    pub first: Pid,
    pub ready: Vec<Pid>,
    /// Threads that run first, so that no other thread takes their signal.
    pub urgent: VecDeque<Pid>,
    pub waiting: Waiting,
    /// Processes that may have got a signal in this turn, each with the thread if it was for one.
    pub signalled: Vec<(Pid, Option<Pid>)>,
    pub timers: Vec<Timer>,
    pub signal_files: Vec<SignalFile>,
    /// The outside, and then the nodes of the orders.
    pub nodes: Vec<Node>,
    pub network: Network,
    pub aim: Option<Aim>,
    pub follows_disks: bool,
    pub liberties: Liberties,
    /// Whether any process has created a special file.
    pub has_named_pipes: bool,
    /// The wall clock at the last write to each file.
    pub modified: FxHashMap<FileId, Time>,
    /// The real time of the beginning, in seconds and nanoseconds, as files have it.
    pub real_start: [u64; 2],
    /// The device of the run's own /tmp.
    temporary: u64,
    pub host_files: HostFiles,
    pub mailbox: Mailbox,
    pub observer: Observer,
    pub halt: Option<Halt>,
    /// The crashes that no order has fetched yet.
    pub crashes: Vec<Crash>,
    /// Why the run ends after this turn.
    pub failure: Option<Error>,
    pub digest: u64,
    /// Number of calls that have been answered.
    pub calls: u64,
    pub report: Report,
}

impl Machine {
    pub fn new(job: &Job) -> Result<Machine, Error> {
        let mut random = Rng::with_seed(job.seed);
        let node = |number| Node::new(number, &job.liberties, &mut random);
        let page = ClockPage::create()?;
        let image = std::fs::metadata(clocks::IMAGE)?;
        Ok(Machine {
            now: 0,
            page,
            nodes: (0..=MOST_NODES).map(node).collect(),
            random,
            threads: FxHashMap::default(),
            processes: BTreeMap::new(),
            first: Pid::this(),
            ready: Vec::new(),
            urgent: VecDeque::new(),
            waiting: Waiting::new()?,
            signalled: Vec::new(),
            timers: Vec::new(),
            signal_files: Vec::new(),
            network: Network::new(job.hosts.clone()),
            aim: None,
            follows_disks: job.follows_disks,
            liberties: job.liberties.clone(),
            has_named_pipes: false,
            modified: FxHashMap::default(),
            real_start: [image.mtime() as u64, image.mtime_nsec() as u64],
            temporary: image.dev(),
            host_files: HostFiles::default(),
            mailbox: Mailbox::default(),
            observer: Observer::new(&job.logs),
            halt: None,
            crashes: Vec::new(),
            failure: None,
            digest: 0,
            calls: 0,
            report: Report::default(),
        })
    }

    pub fn clocks(&self, thread: &Thread) -> &Clocks {
        &self.nodes[thread.node].clocks
    }

    pub fn process(&mut self, pid: Pid) -> nix::Result<&mut Process> {
        self.processes.get_mut(&pid).ok_or(Errno::ESRCH)
    }

    pub fn descriptor(&mut self, pid: Pid, number: u64) -> nix::Result<Rc<Descriptor>> {
        let (process, number) = (self.process(pid)?, number as i32);
        if let Some(known) = process.descriptors.get(&number) {
            return Ok(Rc::clone(known));
        }
        let new = Rc::new(Descriptor::new(raw::borrow(&process.handle, number)?).map_err(errno)?);
        process.descriptors.insert(number, Rc::clone(&new));
        Ok(new)
    }

    /// Returns all descriptors that the processes of a node have.
    pub fn descriptors_of(&mut self, node: usize) -> Vec<Rc<Descriptor>> {
        let mut all = Vec::new();
        for pid in self.processes_of(node) {
            let numbers = procfs::descriptors(pid).into_iter();
            all.extend(numbers.filter_map(|number| self.descriptor(pid, number as u64).ok()));
        }
        all
    }

    /// Returns the identities of the descriptors of a node, apart from one that is `closing`.
    pub fn open_files(&self, node: usize, closing: Option<(Pid, i32)>) -> BTreeSet<String> {
        let numbers = |pid| procfs::descriptors(pid).into_iter().map(move |number| (pid, number));
        let all = self
            .processes_of(node)
            .into_iter()
            .flat_map(numbers)
            .filter(|one| Some(*one) != closing);
        all.map(|(pid, number)| procfs::identity(pid, number)).collect()
    }

    /// Drops the timers, signalfds and connection attempts whose files a node no longer has.
    pub fn drop_closed_files(&mut self, node: usize, closing: Option<(Pid, i32)>) {
        if self.signal_files.iter().any(|one| one.node == node)
            || self.timers.iter().any(|one| one.node == node)
            || self.network.attempts.all.iter().any(|one| one.link.0 == node)
        {
            let open = self.open_files(node, closing);
            let is_open = |counter: &Descriptor| open.contains(counter.identity());
            self.timers.retain(|one| one.node != node || one.counter().is_none_or(is_open));
            self.signal_files.retain(|one| one.node != node || is_open(&one.counter));
            self.network.attempts.all.retain(|one| one.link.0 != node || is_open(&one.socket));
        }
    }

    pub fn processes_of(&self, node: usize) -> Vec<Pid> {
        self.processes.iter().filter(|(_, one)| one.node == node).map(|(pid, _)| *pid).collect()
    }

    pub fn wake(&mut self, tid: Pid) {
        if self.waiting.remove(tid).is_some() {
            self.ready.push(tid);
        }
    }

    pub fn fail(&mut self, error: Error) {
        self.failure.get_or_insert(error);
    }

    pub fn remark(&mut self, text: String) {
        if self.report.remarks.len() < MOST_REMARKS {
            self.report.remarks.insert(text);
        }
    }

    pub fn note_input(&mut self, path: &Path) {
        let is_own = [DIRECTORY, "/proc", "/sys", "/dev"].iter().any(|own| path.starts_with(own));
        if !is_own
            && self.report.inputs.len() < MOST_INPUTS
            && path.metadata().is_ok_and(|about| about.is_file() && about.dev() != self.temporary)
        {
            self.report.inputs.insert(path.to_string_lossy().into_owned());
        }
    }
}
