//! Slows a node's disk down with strace, which holds back the system calls that write to its files.
//!
//! A call is held before it is executed, so a kill meanwhile loses its data. strace ends with the node.

use std::collections::BTreeSet;
use std::io::{self, BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use super::process_table;
use crate::Error;

/// The system calls that strace holds back.
const CALLS: &str = "write,writev,pwrite64,pwritev,pwritev2,fsync,fdatasync";

/// A running strace. The disk is fast again when it is dropped.
#[derive(Debug)]
pub(crate) struct SlowDisk {
    strace: Child,
    pub(super) delay_ms: u64,
}

impl SlowDisk {
    /// Delays the writes of a process and of its group to the files that are below `folder` now.
    pub(crate) fn attach(process: u32, folder: &Path, delay_ms: u64) -> io::Result<SlowDisk> {
        match files(folder) {
            files if files.is_empty() => Err(io::Error::other("the node has no files")),
            files => SlowDisk::of_files(process, &files, delay_ms),
        }
    }

    fn of_files(process: u32, files: &[PathBuf], delay_ms: u64) -> io::Result<SlowDisk> {
        let mut command = Command::new("strace");
        command.args(["-f", "-o", "/dev/null", "-e", &format!("trace={CALLS}")]);
        command.args(["-e", &format!("inject={CALLS}:delay_enter={}", delay_ms * 1000)]);
        files.iter().for_each(|file| _ = command.arg("-P").arg(file));
        for process in with_workers(process) {
            command.arg("-p").arg(process.to_string());
        }
        let strace =
            command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped()).spawn()?;
        let mut disk = SlowDisk { strace, delay_ms };
        let said =
            disk.strace.stderr.take().ok_or_else(|| io::Error::other("strace has no output"))?;
        let (mut lines, mut last) =
            (BufReader::new(said).lines().map_while(Result::ok), String::new());
        while !last.contains(" attached") {
            last = lines.next().ok_or_else(|| io::Error::other(last))?;
        }
        // strace reports each new thread, and would block if nobody read that.
        std::thread::spawn(move || lines.for_each(drop));
        Ok(disk)
    }

    /// Checks that strace is installed and may attach to a process.
    pub(crate) fn check() -> Result<(), Error> {
        let waiting = Command::new("/bin/sh").args(["-c", "read _"]).stdin(Stdio::piped()).spawn();
        let mut waiting =
            waiting.map_err(|error| Error::Plan(format!("no shell can be started: {error}")))?;
        let attached = SlowDisk::of_files(waiting.id(), &["/dev/null".into()], 1).map(drop);
        let _ = waiting.wait();
        attached.map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => Error::Missing {
                system: "the fault `slow-disk`",
                what: "the program `strace` is not installed".to_owned(),
                packages: "strace",
            },
            _ => Error::Plan(format!(
                "the fault `slow-disk` needs strace to attach to the nodes, which fails: {error}; permit it with \
                 `sysctl kernel.yama.ptrace_scope=0`, or in a container with --cap-add SYS_PTRACE"
            )),
        })
    }
}

impl Drop for SlowDisk {
    fn drop(&mut self) {
        let _ = self.strace.kill();
        let _ = self.strace.wait();
    }
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let below = |entry: std::fs::DirEntry| match entry.file_type().is_ok_and(|kind| kind.is_dir()) {
        true => files(&entry.path()),
        false => vec![entry.path()],
    };
    entries.flat_map(below).collect()
}

/// Returns a process, the group that it leads, and its descendants: a user's command may only start the real server.
fn with_workers(leader: u32) -> BTreeSet<u32> {
    let group = process_table::all().filter(|one| one.group == leader).map(|one| one.id);
    group.chain([leader]).chain(process_table::descendants(leader)).collect()
}
