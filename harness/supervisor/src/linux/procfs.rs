//! What /proc says about threads.

use std::io::Read;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Duration;

use nix::sys::stat::makedev;
use nix::unistd::Pid;
use syscalls::Sysno;

/// Device and inode.
pub(super) type FileId = (u64, u64);

/// Returns an empty text if the thread is gone.
fn read(tid: Pid, file: &str) -> String {
    text(format!("/proc/{tid}/task/{tid}/{file}"))
}

pub(super) fn text(path: impl AsRef<Path>) -> String {
    // These files claim to be empty, so a buffer of their size would take many reads.
    let mut bytes = Vec::with_capacity(4096);
    let opened = std::fs::File::open(path);
    let _ = opened.and_then(|file| file.take(u64::MAX).read_to_end(&mut bytes));
    String::from_utf8_lossy(&bytes).into_owned()
}

fn field<'a>(text: &'a str, name: &str) -> &'a str {
    let rest = text.split_once(name).map_or("", |(_, rest)| rest);
    rest.split_ascii_whitespace().next().unwrap_or_default()
}

fn hexadecimal(text: &str) -> u64 {
    u64::from_str_radix(text, 16).unwrap_or(0)
}

/// Returns the name by which a process was started, or that a thread has given itself.
pub(super) fn command(tid: Pid) -> String {
    read(tid, "comm").trim_end().to_owned()
}

/// Names a thread for the user.
pub(super) fn name(tid: Pid) -> String {
    let program = std::fs::read_link(format!("/proc/{tid}/exe")).unwrap_or_default();
    format!("the thread `{}` of {}", command(tid), program.display())
}

/// Returns the letter of a thread's state, and its time on the processor.
pub(super) fn activity(tid: Pid) -> Option<(char, Duration)> {
    let text = read(tid, "stat");
    let fields = text.rsplit_once(") ")?.1;
    let ticks: u64 = fields.split(' ').skip(11).take(2).flat_map(str::parse::<u64>).sum();
    Some((fields.chars().next()?, Duration::from_millis(10 * ticks)))
}

pub(super) fn current_call(tid: Pid) -> &'static str {
    let number = field(&read(tid, "syscall"), "").parse().ok();
    number.and_then(Sysno::new).map_or("an unknown call", |call| call.name())
}

/// The signals of a thread, with one bit for each.
pub(super) struct Signals {
    pub pending: u64,
    pub blocked: u64,
    pub caught: u64,
    /// Those without an effect. Under ptrace, they become pending all the same.
    pub ignored: u64,
}

pub(super) const fn bit(signal: i32) -> u64 {
    1 << (signal - 1)
}

pub(super) fn signals(tid: Pid) -> Signals {
    use nix::libc::{SIGCHLD, SIGCONT, SIGURG, SIGWINCH};
    let text = read(tid, "status");
    let mask = |name| hexadecimal(field(&text, name));
    let by_default = bit(SIGCHLD) | bit(SIGCONT) | bit(SIGURG) | bit(SIGWINCH);
    Signals {
        pending: mask("SigPnd:") | mask("ShdPnd:"),
        caught: mask("SigCgt:"),
        blocked: mask("SigBlk:"),
        ignored: mask("SigIgn:") | by_default & !mask("SigCgt:"),
    }
}

/// A line of `/proc/PID/maps`.
pub(super) struct Mapping {
    pub addresses: Range<u64>,
    pub offset: u64,
    pub file: FileId,
    pub path: PathBuf,
}

/// Returns the mappings whose lines contain `text`.
fn mappings(tid: Pid, text: &str) -> Vec<Mapping> {
    let parse = |line: &str| {
        let mut words = line.split(' ');
        let (start, end) = words.next()?.split_once('-')?;
        let offset = hexadecimal(words.nth(1)?);
        let (major, minor) = words.next()?.split_once(':')?;
        let file = (makedev(hexadecimal(major), hexadecimal(minor)), words.next()?.parse().ok()?);
        let path = line.find('/').map_or("", |start| &line[start..]).into();
        Some(Mapping { addresses: hexadecimal(start)..hexadecimal(end), offset, file, path })
    };
    read(tid, "maps").lines().filter(|line| line.contains(text)).filter_map(parse).collect()
}

pub(super) fn shared_mappings(tid: Pid) -> Vec<Mapping> {
    mappings(tid, "-s ")
}

pub(super) fn writable_shared_mappings(tid: Pid) -> Vec<Mapping> {
    mappings(tid, "w-s ")
}

pub(super) fn vdso(tid: Pid) -> Option<Range<u64>> {
    mappings(tid, "[vdso]").pop().map(|mapping| mapping.addresses)
}

/// Returns the address of a file that is mapped as code.
pub(super) fn start_of_library(tid: Pid, path: &str) -> Option<u64> {
    mappings(tid, "r-xp").iter().find(|code| code.path.as_os_str() == path)?;
    mappings(tid, path).iter().find(|one| one.offset == 0).map(|first| first.addresses.start)
}

pub(super) fn descriptors(pid: Pid) -> Vec<i32> {
    let entries = std::fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok()).collect()
}

/// Returns a text that all descriptors of one socket or eventfd have in common, and no others.
pub(super) fn identity(pid: Pid, number: i32) -> String {
    let link = std::fs::read_link(format!("/proc/{pid}/fd/{number}")).unwrap_or_default();
    let mut identity = link.to_string_lossy().into_owned();
    if identity == "anon_inode:[eventfd]" {
        identity += field(&read(pid, &format!("fdinfo/{number}")), "eventfd-id:");
    }
    identity
}

/// Returns the process to which a pidfd refers.
pub(super) fn process_of(pid: Pid, number: i32) -> Option<i32> {
    field(&read(pid, &format!("fdinfo/{number}")), "Pid:").parse().ok().filter(|pid| *pid > 0)
}
