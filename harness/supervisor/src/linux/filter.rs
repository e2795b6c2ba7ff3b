//! The system calls that go straight to the kernel. All others stop, so that a new call can leave no silent gap.

use std::collections::BTreeMap;

use nix::libc;
use seccompiler::SeccompCmpOp::{Eq, MaskedEq, Ne};
use seccompiler::{
    BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter,
    SeccompRule,
};
use syscalls::Sysno;

use super::x86_64::ARCHITECTURE;
use super::{raw, shortcuts};

/// Calls that neither wait for another thread, nor show real time, nor change what the supervisor follows.
#[rustfmt::skip]
const HARMLESS: &[Sysno] = {
    use Sysno::*;
    &[
        // Memory
        brk, get_mempolicy, madvise, mbind, membarrier, memfd_create, mincore, mlock, mlock2, mlockall, mprotect, mremap,
        munlock, munlockall, munmap, pkey_alloc, pkey_free, pkey_mprotect, set_mempolicy, shmat, shmdt, shmget,
        // Files
        access, chdir, chmod, chown, faccessat, faccessat2, fadvise64, fchdir, fchmod, fchmodat, fchmodat2, fchown,
        fchownat, fgetxattr, flistxattr, fremovexattr, fsetxattr, futimesat, getcwd, getxattr, lchown, lgetxattr,
        listxattr, llistxattr, lremovexattr, lseek, lsetxattr, readahead, readlink, readlinkat, removexattr, setxattr,
        umask, utime, utimensat, utimes,
        // Descriptors
        dup, epoll_create, epoll_create1, epoll_ctl, eventfd, eventfd2, getpeername, getsockname, inotify_add_watch,
        inotify_init, inotify_init1, inotify_rm_watch, pidfd_open, pipe, pipe2, socket, socketpair,
        // Processes, whose beginning and end ptrace reports anyway
        arch_prctl, capget, capset, clone, clone3, exit_group, fork, get_robust_list, getegid, geteuid, getgid, getgroups,
        getpgid, getpgrp, getpid, getppid, getpriority, getresgid, getresuid, getrlimit, getsid, gettid, getuid, ioprio_get,
        ioprio_set, prctl, prlimit64, sched_get_priority_max, sched_get_priority_min, sched_getattr, sched_getparam,
        sched_getscheduler, sched_setparam, sched_setscheduler, set_robust_list, set_tid_address, setfsgid, setfsuid, setgid,
        setgroups, setpgid, setpriority, setregid, setresgid, setresuid, setreuid, setrlimit, setsid, setuid, uname, vfork,
        // Signals and clocks
        clock_getres, rt_sigpending, rt_sigprocmask, rt_sigreturn, sigaltstack,
    ]
};

/// The index of an argument, and its comparison with a value.
type Condition = (u8, SeccompCmpOp, i32);

/// Compares the flags of `open` that show whether it can change a file, or block at a named pipe.
const OPENING: SeccompCmpOp = MaskedEq((libc::O_CREAT | libc::O_TRUNC | libc::O_DIRECTORY) as u64);

/// The requests of `ioctl` for the time of the hardware clock, and for the time at which a packet has arrived.
const RTC_RD_TIME: i32 = 0x8024_7009_u32 as i32;
const SIOCGSTAMP: i32 = 0x8906;
const SIOCGSTAMPNS: i32 = 0x8907;

/// Calls that are harmless if all their conditions hold.
const HARMLESS_IF: &[(Sysno, &[Condition])] = &[
    (Sysno::epoll_pwait, &[(3, Eq, 0)]),
    (Sysno::epoll_wait, &[(3, Eq, 0)]),
    (Sysno::fcntl, &[(1, Ne, libc::F_SETFL), (1, Ne, libc::F_SETLKW), (1, Ne, libc::F_OFD_SETLKW)]),
    (Sysno::getsockopt, &[(2, Ne, libc::TCP_INFO), (2, Ne, libc::SO_ERROR)]),
    (
        Sysno::ioctl,
        &[
            (1, Ne, libc::FIONBIO as i32),
            (1, Ne, libc::FICLONE as i32),
            (1, Ne, libc::FICLONERANGE as i32),
            (1, Ne, RTC_RD_TIME),
            (1, Ne, SIOCGSTAMP),
            (1, Ne, SIOCGSTAMPNS),
        ],
    ),
    (Sysno::mmap, &[(3, MaskedEq(libc::MAP_SHARED as u64), 0)]),
    (Sysno::open, &[(1, OPENING, libc::O_DIRECTORY)]),
    (Sysno::rt_sigaction, &[(0, Ne, libc::SIGSEGV)]),
    (Sysno::recvfrom, &[(3, MaskedEq(libc::MSG_DONTWAIT as u64), libc::MSG_DONTWAIT)]),
    (Sysno::openat, &[(2, OPENING, libc::O_DIRECTORY)]),
    (
        Sysno::setsockopt,
        &[
            (1, Ne, libc::IPPROTO_TCP),
            (2, Ne, libc::SO_TIMESTAMP),
            (2, Ne, libc::SO_TIMESTAMPNS),
            (2, Ne, libc::SO_TIMESTAMPING),
            (2, Ne, libc::SO_TIMESTAMP_NEW),
            (2, Ne, libc::SO_TIMESTAMPNS_NEW),
            (2, Ne, libc::SO_TIMESTAMPING_NEW),
        ],
    ),
];

/// `has_hosts` says that the nodes have host names of their own.
pub(super) fn install(has_hosts: bool) -> Result<(), seccompiler::Error> {
    let harmless = HARMLESS.iter().filter(|call| !has_hosts || **call != Sysno::uname);
    let mut rules = BTreeMap::from_iter(harmless.map(|call| (call.id().into(), Vec::new())));
    for (call, conditions) in HARMLESS_IF {
        let conditions = conditions.iter().cloned().map(|(index, comparison, value)| {
            SeccompCondition::new(index, SeccompCmpArgLen::Dword, comparison, (value as u32).into())
        });
        rules.insert(
            call.id().into(),
            vec![SeccompRule::new(conditions.collect::<Result<_, _>>()?)?],
        );
    }
    for call in shortcuts::CALLS {
        let is_marked = MaskedEq(u64::MAX << 32);
        let condition = SeccompCondition::new(0, SeccompCmpArgLen::Qword, is_marked, raw::MARK)?;
        rules.entry(call.id().into()).or_default().push(SeccompRule::new(vec![condition])?);
    }
    let filter =
        SeccompFilter::new(rules, SeccompAction::Trace(0), SeccompAction::Allow, ARCHITECTURE)?;
    seccompiler::apply_filter(&BpfProgram::try_from(filter)?)
}
