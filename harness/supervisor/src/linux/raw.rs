//! All unsafe code: what nix does not offer, or offers only for signals that are not real-time.
#![allow(unsafe_code)]

use std::fs::File;
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd};
use std::sync::atomic::AtomicI64;

use nix::errno::Errno;
use nix::libc;
use nix::sys::signal::{SaFlags, SigAction, SigHandler, SigSet, Signal, sigaction};
use nix::unistd::Pid;

/// Makes a system call that takes only numbers, and so cannot touch the memory of this process.
fn with_numbers(call: i64, [a, b, c, d]: [i64; 4]) -> nix::Result<i64> {
    // SAFETY: no caller in this module passes a pointer, or closes a descriptor.
    Errno::result(unsafe { libc::syscall(call, a, b, c, d, 0_i64) })
}

fn new_descriptor(call: i64, arguments: [i64; 4]) -> nix::Result<OwnedFd> {
    // SAFETY: both callers make calls that return a new descriptor, which has no other owner.
    with_numbers(call, arguments).map(|number| unsafe { OwnedFd::from_raw_fd(number as i32) })
}

pub(crate) fn open_process(pid: Pid) -> nix::Result<OwnedFd> {
    new_descriptor(libc::SYS_pidfd_open, [pid.as_raw().into(), 0, 0, 0])
}

/// Returns the wait status of a process that has been collected. Linux keeps it since version 6.15.
pub(crate) fn collected_status(process: &File) -> Option<i32> {
    let wanted = u64::from(libc::PIDFD_INFO_EXIT);
    // SAFETY: the struct has only numbers.
    let mut info: libc::pidfd_info = unsafe { std::mem::zeroed() };
    info.mask = wanted;
    // SAFETY: the request includes the size of the struct, which outlives the call.
    let result = unsafe { libc::ioctl(process.as_raw_fd(), libc::PIDFD_GET_INFO, &raw mut info) };
    (result == 0 && info.mask & wanted != 0).then_some(info.exit_code)
}

/// Duplicates a descriptor of another process.
pub(super) fn borrow(process: &OwnedFd, number: i32) -> nix::Result<OwnedFd> {
    new_descriptor(libc::SYS_pidfd_getfd, [process.as_raw_fd().into(), number.into(), 0, 0])
}

/// Lets a thread go on with a signal or 0, and stop again at the end of its system call if `is_stepped`.
pub(super) fn resume(tid: Pid, signal: i32, is_stepped: bool) -> nix::Result<()> {
    let request = if is_stepped { libc::PTRACE_SYSCALL } else { libc::PTRACE_CONT };
    with_numbers(libc::SYS_ptrace, [request.into(), tid.as_raw().into(), 0, signal.into()])
        .map(drop)
}

/// Sends `SIGSTOP` to one thread.
pub(super) fn stop_thread(tid: Pid) -> nix::Result<()> {
    with_numbers(libc::SYS_tkill, [tid.as_raw().into(), libc::SIGSTOP.into(), 0, 0]).map(drop)
}

/// Sets whether `rdtsc` faults in this thread and its later children.
pub(super) fn trap_time_stamps(is_trapped: bool) -> nix::Result<()> {
    let mode = if is_trapped { libc::PR_TSC_SIGSEGV } else { libc::PR_TSC_ENABLE };
    with_numbers(libc::SYS_prctl, [libc::PR_SET_TSC.into(), mode.into(), 0, 0]).map(drop)
}

/// The request of arch_prctl(2) that lets `cpuid` fault.
pub(super) const ARCH_SET_CPUID: i64 = 0x1012;

/// Sets whether `cpuid` faults in this thread, if the processor can do that.
pub(super) fn trap_cpuid(is_trapped: bool) {
    let _ = with_numbers(libc::SYS_arch_prctl, [ARCH_SET_CPUID, (!is_trapped).into(), 0, 0]);
}

/// After the next fault of a thread, it runs the instruction again without traps. A real fault then ends the process.
pub(super) fn end_traps_at_first_fault() -> nix::Result<()> {
    extern "C" fn end_traps(_: i32) {
        trap_cpuid(false);
        let _ = trap_time_stamps(false);
    }
    let once =
        SigAction::new(SigHandler::Handler(end_traps), SaFlags::SA_RESETHAND, SigSet::empty());
    // SAFETY: the handler only makes system calls.
    unsafe { sigaction(Signal::SIGSEGV, &once) }.map(drop)
}

/// Spares each stop of a thread the `SIGCHLD` that it would prepare for this process.
pub(super) fn silence_stops() -> nix::Result<()> {
    let action = SigAction::new(SigHandler::SigDfl, SaFlags::SA_NOCLDSTOP, SigSet::empty());
    // SAFETY: the default action runs no code of this process.
    unsafe { sigaction(Signal::SIGCHLD, &action) }.map(drop)
}

/// Keeps the descriptors and the ignored signals of the user's shell from the next program.
pub(super) fn reset_inherited_state() -> nix::Result<()> {
    for signal in 1..=libc::SIGRTMAX() {
        // SAFETY: the default action runs no code of this process.
        unsafe { libc::signal(signal, libc::SIG_DFL) };
    }
    let arguments = [3, u32::MAX.into(), libc::CLOSE_RANGE_CLOEXEC.into(), 0];
    with_numbers(libc::SYS_close_range, arguments).map(drop)
}

/// Returns the thread that has changed, and its status.
pub(super) fn wait(tid: Pid, options: i32) -> nix::Result<(Pid, i32)> {
    let mut status = 0;
    // SAFETY: `status` outlives the call.
    let changed = unsafe { libc::waitpid(tid.as_raw(), &raw mut status, libc::__WALL | options) };
    Ok((Pid::from_raw(Errno::result(changed)?), status))
}

/// Sets the blocked signals of a stopped thread, and returns the previous ones.
pub(super) fn swap_signal_mask(tid: Pid, new: u64) -> nix::Result<u64> {
    let (tid, mut old) = (tid.as_raw(), 0_u64);
    // SAFETY: both masks have the stated eight bytes.
    unsafe {
        Errno::result(libc::ptrace(libc::PTRACE_GETSIGMASK, tid, 8_usize, &raw mut old))?;
        Errno::result(libc::ptrace(libc::PTRACE_SETSIGMASK, tid, 8_usize, &raw const new))?;
    }
    Ok(old)
}

/// nix cannot return `POLLRDHUP`.
pub(super) fn poll(file: &File, events: i16) -> i16 {
    let mut entry = libc::pollfd { fd: file.as_raw_fd(), events, revents: 0 };
    // SAFETY: there is one entry, as stated.
    unsafe { libc::poll(&raw mut entry, 1, 0) };
    entry.revents
}

/// Resets a TCP connection at both ends, by connecting to `AF_UNSPEC`.
pub(super) fn reset(socket: &File) {
    let nowhere = libc::sockaddr { sa_family: 0, sa_data: [0; 14] };
    // SAFETY: the address has the stated size.
    unsafe { libc::connect(socket.as_raw_fd(), &raw const nowhere, size_of_val(&nowhere) as u32) };
}

/// Sets an option of TCP that nix lacks.
pub(super) fn set_tcp_option(socket: &File, option: i32, value: i32) -> nix::Result<()> {
    let (number, size) = (socket.as_raw_fd(), size_of_val(&value) as u32);
    // SAFETY: the value has the stated size.
    let result = unsafe {
        libc::setsockopt(number, libc::IPPROTO_TCP, option, (&raw const value).cast(), size)
    };
    Errno::result(result).map(drop)
}

/// Returns the child in the parent, and `None` in the child.
pub(super) fn fork() -> std::io::Result<Option<Pid>> {
    if std::fs::read_dir("/proc/self/task")?.count() != 1 {
        return Err(std::io::Error::other(
            "the program has started a thread before the supervisor",
        ));
    }
    // SAFETY: there is no other thread that could hold a lock.
    let child = Errno::result(unsafe { libc::fork() })?;
    Ok((child != 0).then(|| Pid::from_raw(child)))
}

/// Ends this process without the handlers that its program may have registered.
pub(super) fn exit(code: i32) -> ! {
    // SAFETY: the call has no precondition.
    unsafe { libc::_exit(code) }
}

/// Maps the first page of a file, which other processes share.
pub(super) fn shared_words(file: &File) -> nix::Result<&'static [AtomicI64; 512]> {
    let (anywhere, access) = (std::ptr::null_mut(), libc::PROT_READ | libc::PROT_WRITE);
    // SAFETY: the mapping is new, aligned and never removed, and atomics allow changes by others.
    unsafe {
        let at = libc::mmap(anywhere, 4096, access, libc::MAP_SHARED, file.as_raw_fd(), 0);
        Ok(&*Errno::result(at)?.cast())
    }
}

#[allow(unused_unsafe, reason = "older compilers need the block")]
pub(super) fn cpuid(leaf: u32, subleaf: u32) -> [u32; 4] {
    // SAFETY: every x86-64 has this instruction.
    let answer = unsafe { std::arch::x86_64::__cpuid_count(leaf, subleaf) };
    [answer.eax, answer.ebx, answer.ecx, answer.edx]
}

/// Where each program gets the clock's image: in the gap that the kernel leaves below the stack, near the vDSO.
pub(super) const IMAGE_ADDRESS: u64 = 0x7fff_f800_0000;

/// In the upper half of a descriptor, this value lets a shortcut pass the filter.
pub(super) const MARK: u64 = 0x5175_6f72 << 32;

/// Among the shortcuts, the bit for a `sendto` with `MSG_DONTWAIT`, in place of that for its number.
pub(super) const SEND_AT_ONCE: i32 = 63;

std::arch::global_asm!(
    include_str!("x86_64.s"),
    image = const IMAGE_ADDRESS,
    mark = const MARK,
    send_at_once = const SEND_AT_ONCE,
);

// SAFETY: x86_64.s defines these symbols as constant data of these sizes.
unsafe extern "C" {
    pub(super) safe static QUORATE_CLOCK_CODE: [u8; 768];
    pub(super) safe static QUORATE_SHORTCUT_CODE: [u8; 128];
}
