//! One thread under ptrace: its stops, its memory, and calls that the supervisor makes in its name.

use std::ffi::OsString;
use std::io::{IoSlice, IoSliceMut};
use std::os::unix::ffi::OsStringExt;
use std::path::{Path, PathBuf};

use nix::errno::Errno;
use nix::sys::ptrace;
use nix::sys::uio::{RemoteIoVec, process_vm_readv, process_vm_writev};
use nix::unistd::Pid;
use nix::{Result, libc};
use syscalls::Sysno;

use super::x86_64::{PAGE, Registers, SYSCALL};
use super::{outside, raw};

/// The reason why ptrace has stopped a thread.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stop {
    /// Before a system call that the filter traces.
    Call,
    /// At either end of a system call, after a step.
    Stepped,
    Cloned {
        is_vfork: bool,
    },
    Exec,
    Signal(i32),
    Exiting,
    Gone,
}

impl Stop {
    pub fn of(status: i32) -> Stop {
        match status >> 16 {
            _ if !libc::WIFSTOPPED(status) => Stop::Gone,
            0 if libc::WSTOPSIG(status) == libc::SIGTRAP | 0x80 => Stop::Stepped,
            0 => Stop::Signal(libc::WSTOPSIG(status)),
            libc::PTRACE_EVENT_SECCOMP => Stop::Call,
            libc::PTRACE_EVENT_EXEC => Stop::Exec,
            libc::PTRACE_EVENT_EXIT => Stop::Exiting,
            event => Stop::Cloned { is_vfork: event == libc::PTRACE_EVENT_VFORK },
        }
    }
}

/// A stopped thread, with a copy of its registers.
pub(super) struct Tracee {
    pub tid: Pid,
    pub registers: Registers,
    /// Whether it has met its end in a call that the supervisor made for it.
    is_exiting: bool,
}

impl Tracee {
    pub fn stopped(tid: Pid) -> Result<Tracee> {
        Ok(Tracee { tid, registers: Registers(ptrace::getregs(tid)?), is_exiting: false })
    }

    pub fn load(&mut self) -> Result<()> {
        self.registers.0 = ptrace::getregs(self.tid)?;
        Ok(())
    }

    pub fn store(&self) -> Result<()> {
        ptrace::setregs(self.tid, self.registers.0)
    }

    pub fn run(&mut self, signal: i32, is_stepped: bool) -> Stop {
        if self.is_exiting || raw::resume(self.tid, signal, is_stepped).is_err() {
            return Stop::Exiting;
        }
        let changed = outside::while_running(self.tid, || raw::wait(self.tid, 0));
        let stop = changed.map_or(Stop::Gone, |(_, status)| Stop::of(status));
        self.is_exiting = matches!(stop, Stop::Exiting | Stop::Gone);
        stop
    }

    /// Runs to the next end of a call, and returns the result that the registers have there.
    pub fn step(&mut self) -> Result<i64> {
        loop {
            match self.run(0, true) {
                Stop::Stepped => return Ok(Registers(ptrace::getregs(self.tid)?).result()),
                Stop::Call => {}
                _ => return Err(Errno::ESRCH),
            }
        }
    }

    /// Lets the kernel execute the current call. The supervisor must answer it afterwards.
    pub fn execute(&mut self) -> Result<i64> {
        self.step().and_then(checked)
    }

    /// Like [`Self::execute`], with another call in its place.
    pub fn execute_as(&mut self, call: Sysno, arguments: &[u64]) -> Result<i64> {
        ptrace::setregs(self.tid, self.registers.with_call(call, arguments).0)?;
        self.execute()
    }

    /// Makes a call that cannot block, and comes back to the stop before the current one.
    pub fn probe(&mut self, call: Sysno, arguments: &[u64]) -> Result<i64> {
        let mask = raw::swap_signal_mask(self.tid, u64::MAX)?;
        let result = self.execute_as(call, arguments);
        let instruction = self.registers.instruction() - SYSCALL.len() as u64;
        ptrace::setregs(self.tid, self.registers.calling_from(instruction).0)?;
        self.run(0, false);
        raw::swap_signal_mask(self.tid, mask)?;
        result
    }

    /// Makes a call between two of the thread's own, by the instruction at `address`.
    pub fn inject(&mut self, address: u64, call: Sysno, arguments: &[u64]) -> Result<i64> {
        ptrace::setregs(
            self.tid,
            self.registers.with_call(call, arguments).calling_from(address).0,
        )?;
        self.step()?;
        self.execute()
    }

    pub fn read_into(&self, address: u64, bytes: &mut [u8]) -> Result<()> {
        let len = bytes.len();
        let remote = [RemoteIoVec { base: address as usize, len }];
        let count = process_vm_readv(self.tid, &mut [IoSliceMut::new(bytes)], &remote)?;
        if count == len { Ok(()) } else { Err(Errno::EFAULT) }
    }

    pub fn read(&self, address: u64, length: usize) -> Result<Vec<u8>> {
        let mut bytes = vec![0; length];
        self.read_into(address, &mut bytes).map(|()| bytes)
    }

    pub fn int(&self, address: u64) -> Result<u32> {
        let mut bytes = [0; 4];
        self.read_into(address, &mut bytes).map(|()| u32::from_ne_bytes(bytes))
    }

    pub fn words<const N: usize>(&self, address: u64) -> Result<[u64; N]> {
        let mut words = [[0; 8]; N];
        self.read_into(address, words.as_flattened_mut())?;
        Ok(words.map(u64::from_ne_bytes))
    }

    pub fn write(&self, address: u64, bytes: &[u8]) -> Result<()> {
        let remote = [RemoteIoVec { base: address as usize, len: bytes.len() }];
        let count = process_vm_writev(self.tid, &[IoSlice::new(bytes)], &remote)?;
        if count == bytes.len() { Ok(()) } else { Err(Errno::EFAULT) }
    }

    /// Writes into memory that the thread may only execute.
    pub fn write_code(&self, address: u64, code: &[u8]) -> Result<()> {
        for (at, part) in (address..).step_by(8).zip(code.chunks(8)) {
            let mut word = self.words::<1>(at)?[0].to_ne_bytes();
            word[..part.len()].copy_from_slice(part);
            ptrace::write(self.tid, at as ptrace::AddressType, i64::from_ne_bytes(word))?;
        }
        Ok(())
    }

    /// Writes an optional result, whose address is null if the caller does not want it.
    pub fn write_words<const N: usize>(&self, address: u64, words: [u64; N]) -> Result<()> {
        if address == 0 {
            return Ok(());
        }
        self.write(address, words.map(u64::to_ne_bytes).as_flattened())
    }

    /// Returns a path by which the supervisor reaches the name at `address`, in the thread's descriptor `directory`.
    pub fn path(&self, directory: u64, address: u64) -> Result<PathBuf> {
        let mut name = Vec::new();
        while !name.contains(&0) && name.len() < libc::PATH_MAX as usize {
            let at = address + name.len() as u64;
            name.extend(self.read(at, PAGE - at as usize % PAGE)?);
        }
        name.truncate(name.iter().position(|byte| *byte == 0).ok_or(Errno::ENAMETOOLONG)?);
        let base = match directory as i32 {
            libc::AT_FDCWD => format!("/proc/{}/cwd", self.tid),
            number => format!("/proc/{}/fd/{number}", self.tid),
        };
        Ok(Path::new(&base).join(OsString::from_vec(name)))
    }
}

fn checked(result: i64) -> Result<i64> {
    if (-4095..0).contains(&result) { Err(Errno::from_raw(-result as i32)) } else { Ok(result) }
}
