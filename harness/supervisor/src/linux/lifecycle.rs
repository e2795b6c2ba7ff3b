//! The beginning and the end of threads, processes and programs. The supervisor awaits each, so that none is concurrent.

use std::collections::BTreeMap;
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::ExitStatus;
use std::rc::Rc;

use nix::libc;
use nix::sys::ptrace;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use syscalls::Sysno;

use super::clocks::{MICROSECOND, Time};
use super::descriptors::{Descriptor, Kind};
use super::machine::Machine;
use super::network::{Message, OUTSIDE};
use super::raw::IMAGE_ADDRESS;
use super::threads::{Process, Shortcuts, Thread};
use super::timers::Expiry;
use super::tracee::{Stop, Tracee};
use super::waiting::Futex;
use super::{clocks, procfs, raw};
use crate::job::Error;
use crate::order::{CRASH_SIGNALS, Crash};

/// Stands for any child in waitpid(2).
const ANY: Pid = Pid::from_raw(-1);

/// Time on the processor in which a process can report an error and end. It stands for 50 system calls.
const TIME_TO_EXIT: Time = 50 * MICROSECOND;

/// Bounds the memory for a program that crashes in a loop.
const MOST_CRASHES: usize = 100;

impl Machine {
    pub fn adopt_first(&mut self, pid: Pid) -> Result<(), Error> {
        self.first = pid;
        self.add_process(pid, Pid::this(), OUTSIDE)?;
        let mut thread = Thread::new(Tracee::stopped(pid)?, pid, OUTSIDE);
        self.begin_program(&mut thread)?;
        Ok(self.add_thread(thread)?)
    }

    fn add_process(&mut self, pid: Pid, parent: Pid, node: usize) -> nix::Result<()> {
        let process = Process {
            handle: raw::open_process(pid)?,
            parent,
            node,
            program: self.processes.get(&parent).map(|one| one.program.clone()).unwrap_or_default(),
            threads: Vec::new(),
            descriptors: BTreeMap::new(),
            shortcuts: Shortcuts::default(),
            paused: None,
            vfork_parent: None,
            fault_handler: self.processes.get(&parent).and_then(|parent| parent.fault_handler),
            used: 0,
            denied: None,
            last_crash_signal: 0,
        };
        self.processes.insert(pid, process);
        Ok(())
    }

    fn add_thread(&mut self, thread: Thread) -> nix::Result<()> {
        let tid = thread.tracee.tid;
        self.process(thread.pid)?.threads.push(tid);
        self.threads.insert(tid, Box::new(thread));
        self.ready.push(tid);
        Ok(())
    }

    pub fn adopt_child(&mut self, parent: &mut Thread, is_vfork: bool) -> nix::Result<()> {
        let tid = Pid::from_raw(ptrace::getevent(parent.tracee.tid)? as i32);
        raw::wait(tid, 0)?;
        let mut child = Thread::new(Tracee::stopped(tid)?, parent.pid, parent.node);
        if !Path::new(&format!("/proc/{}/task/{tid}", parent.pid)).exists() {
            (child.pid, child.node) = (tid, parent.node_of_child.take().unwrap_or(parent.node));
            self.add_process(tid, parent.pid, child.node)?;
            self.process(tid)?.vfork_parent = is_vfork.then_some(parent.tracee.tid);
        }
        child.is_signalled = parent.is_signalled;
        self.add_thread(child)
    }

    /// Executes an `execve`, in which the kernel waits until the supervisor has seen all other threads end.
    pub fn replace_program(&mut self, thread: &mut Thread) -> Result<(), Error> {
        raw::resume(thread.tracee.tid, 0, true)?;
        loop {
            let (tid, status) = raw::wait(ANY, 0)?;
            match Stop::of(status) {
                Stop::Exec => break,
                Stop::Gone if tid != thread.tracee.tid => {}
                Stop::Stepped | Stop::Gone => return Ok(()),
                _ => drop(raw::resume(tid, 0, false)),
            }
        }
        let pid = thread.pid;
        let process = self.process(pid)?;
        process.fault_handler = None;
        process.shortcuts = Shortcuts::default();
        let (threads, vfork_parent) =
            (std::mem::replace(&mut process.threads, vec![pid]), process.vfork_parent.take());
        for descriptor in std::mem::take(&mut process.descriptors).values() {
            self.waiting.forget(descriptor);
        }
        threads.into_iter().for_each(|tid| self.forget_thread(tid));
        vfork_parent.into_iter().for_each(|tid| self.wake(tid));
        thread.tracee.tid = pid;
        self.begin_program(thread)
    }

    /// Gives a new program its random bytes and its clocks.
    fn begin_program(&mut self, thread: &mut Thread) -> Result<(), Error> {
        let tracee = &mut thread.tracee;
        tracee.step()?;
        tracee.load()?;
        if !tracee.registers.is_64_bit() {
            return Err(Error::Unsupported(format!("{} has 32 bits", procfs::name(tracee.tid))));
        }
        let program = std::fs::read_link(format!("/proc/{}/exe", thread.pid))?;
        self.note_input(&program);
        self.process(thread.pid)?.program =
            program.file_name().unwrap_or_default().display().to_string();
        let [random] = tracee.words(auxiliary(tracee, libc::AT_RANDOM)?)?;
        tracee.write(random, &self.nodes[thread.node].entropy.u128(..).to_ne_bytes())?;
        let [vdso] = tracee.words(auxiliary(tracee, libc::AT_SYSINFO_EHDR)?)?;
        let from = vdso + self.page.syscall_offset;

        let mask = raw::swap_signal_mask(tracee.tid, u64::MAX)?;
        let name = tracee.registers.stack() - 256;
        tracee.write(name, &[clocks::IMAGE.as_bytes(), &[0]].concat())?;
        let file = tracee.inject(from, Sysno::openat, &[0, name, libc::O_RDWR as u64])? as u64;
        let access = (libc::PROT_READ | libc::PROT_WRITE | libc::PROT_EXEC) as u64;
        let flags = (libc::MAP_SHARED | libc::MAP_FIXED_NOREPLACE) as u64;
        tracee.inject(
            from,
            Sysno::mmap,
            &[IMAGE_ADDRESS, self.page.image_size, access, flags, file, 0],
        )?;
        tracee.inject(from, Sysno::close, &[file])?;
        if tracee.inject(from, Sysno::arch_prctl, &[raw::ARCH_SET_CPUID as u64, 0]).is_err() {
            self.remark(
                "this processor cannot hide `rdrand`; a program that uses it does not repeat"
                    .into(),
            );
        }
        for function in &self.page.functions {
            let too_far =
                || Error::Unavailable("they need the sysctl vm.legacy_va_layout at 0".into());
            let (address, code) = function.edit(vdso).ok_or_else(too_far)?;
            tracee.write_code(address, &code)?;
        }
        raw::swap_signal_mask(tracee.tid, mask)?;
        Ok(tracee.store()?)
    }

    fn forget_thread(&mut self, tid: Pid) {
        self.threads.remove(&tid);
        self.waiting.remove(tid);
        self.ready.retain(|other| *other != tid);
    }

    /// Ends one of several threads, which stands before its `exit`.
    pub fn end_thread(&mut self, thread: &Thread) -> nix::Result<()> {
        reap(thread.tracee.tid);
        self.process(thread.pid)?.threads.retain(|tid| *tid != thread.tracee.tid);
        self.wake_after_exit(thread.pid);
        Ok(())
    }

    /// The kernel changes futexes at an exit, for `pthread_join` and robust locks, but cannot wake those who wait here.
    fn wake_after_exit(&mut self, pid: Pid) {
        let has_changed = |tid| {
            let thread = &self.threads[&tid];
            let [address, _, expected, ..] = thread.arguments();
            thread.tracee.int(address) != Ok(expected as u32)
        };
        for tid in self.waiting.all(|tid, wait| match wait.futex {
            Some((Futex::Private(owner, _), _)) if owner != pid => false,
            Some(_) => has_changed(tid),
            None => wait.is_for_exit,
        }) {
            self.wake(tid);
        }
    }

    pub fn kill_process(&mut self, pid: Pid) {
        let _ = kill(pid, Signal::SIGKILL);
        self.end_process(pid);
    }

    /// Awaits the end of a process that is dying.
    pub fn end_process(&mut self, pid: Pid) {
        let Some(process) = self.processes.remove(&pid) else { return };
        // The kernel reports the first thread only after all others.
        for &tid in process.threads.iter().rev() {
            let status = reap(tid);
            self.forget_thread(tid);
            if tid == pid {
                self.note_end(pid, &process, status);
            }
        }
        process.descriptors.values().for_each(|one| self.release(one, process.node));
        self.timers.retain(|timer| !matches!(timer.expiry, Expiry::Alarm(owner) if owner == pid));
        self.drop_closed_files(process.node, None);
        process.vfork_parent.into_iter().for_each(|tid| self.wake(tid));
        self.wake_after_exit(pid);
        // Children can have asked for a signal at the end of their parent.
        let children = self.processes.iter().filter(|(_, child)| child.parent == pid);
        self.signalled
            .extend(children.map(|(child, _)| (*child, None)).chain([(process.parent, None)]));
    }

    /// Notes a crash of a node's process, unless the supervisor itself may have caused it.
    fn note_end(&mut self, pid: Pid, process: &Process, status: ExitStatus) {
        if pid == self.first {
            self.report.exit_code = status.code().unwrap_or(128 + status.signal().unwrap_or(0));
        }
        if process.parent == self.first && process.node != OUTSIDE {
            self.observer.seen.ends.push((process.node - 1, clocks::EPOCH + self.now));
        }
        let signal = status.signal().filter(|signal| CRASH_SIGNALS.contains(signal));
        let has_failed = signal.is_some() || status.code().is_some_and(|code| code != 0);
        if process.node == OUTSIDE || !has_failed {
            return;
        }
        let program = process.program.clone();
        if let Some((call, _)) = process.denied.filter(|(_, at)| process.used - at < TIME_TO_EXIT) {
            let call = call.name();
            let why =
                format!("{program} has ended after its call of `{call}`, which is not supported");
            self.fail(Error::Unsupported(why));
        } else if let Some(signal) = signal.filter(|_| self.crashes.len() < MOST_CRASHES) {
            self.crashes.push(Crash { node: process.node - 1, program, signal });
            let at = clocks::EPOCH + process.last_crash_signal;
            self.observer.seen.crashes.push((process.node - 1, at));
        }
    }

    /// Gives up a descriptor that a node closes. Across a fault, the end of a connection travels as its bytes do.
    pub fn release(&mut self, descriptor: &Rc<Descriptor>, node: usize) {
        self.waiting.forget(descriptor);
        if descriptor.kind == Kind::Udp {
            // Held datagrams would keep the port from its next owner.
            self.network.discard(descriptor);
        } else if let Some(link) = self.network.faulty_link(descriptor, node) {
            self.network.hold(descriptor, link, Message::Close, self.now);
        }
    }

    /// Does the duty of the first process of a namespace. A server may take an uncollected process for a living one.
    pub fn collect_orphans(&self) {
        while raw::wait(ANY, libc::WNOHANG).is_ok_and(|(pid, _)| pid.as_raw() > 0) {}
    }

    /// Ends all processes, and collects them, so that their time on the processor counts.
    pub fn end_all(&mut self) {
        while let Some((&pid, _)) = self.processes.last_key_value() {
            self.kill_process(pid);
        }
        while raw::wait(ANY, 0).is_ok() {}
    }
}

/// Waits for a dying thread, and returns how it has ended.
fn reap(tid: Pid) -> ExitStatus {
    loop {
        let _ = raw::resume(tid, 0, false);
        match raw::wait(tid, 0) {
            Ok((_, status)) if libc::WIFSTOPPED(status) => {}
            Ok((_, status)) => return ExitStatus::from_raw(status),
            Err(_) => return ExitStatus::from_raw(libc::SIGKILL),
        }
    }
}

/// Returns the address of a value in the auxiliary vector, which follows the arguments and the environment.
fn auxiliary(tracee: &Tracee, key: u64) -> nix::Result<u64> {
    let stack = tracee.registers.stack();
    let mut at = stack + 8 * (tracee.words::<1>(stack)?[0] + 2);
    while tracee.words(at)? != [0] {
        at += 8;
    }
    while tracee.words(at + 8)? != [key] {
        at += 16;
    }
    Ok(at + 16)
}
