//! Answers the system calls at which the filter stops. A call that has waited is attempted again from its beginning.

mod action;
mod buffers;
mod closing;
mod connecting;
mod file_changes;
mod file_facts;
mod file_writes;
mod futexes;
mod mail;
mod named_pipes;
mod orders;
mod own_log;
mod polling;
mod processes;
mod reading;
mod sending;
mod signal_files;
mod signals;
mod sockets;
mod syncs;
mod time;

use nix::errno::Errno;
use nix::libc::{AT_FDCWD, F_SETFL, FIONBIO};
use syscalls::Sysno;

pub(super) use self::action::Action;
use self::action::{Answer, DONE};
use super::machine::Machine;
use super::threads::Thread;

/// Calls that a kernel may lack, so that programs have another way.
#[rustfmt::skip]
const ABSENT: &[Sysno] = {
    use Sysno::*;
    &[
        bpf, cachestat, futex_waitv, landlock_create_ruleset, map_shadow_stack, mseal, name_to_handle_at,
        openat2, perf_event_open, rseq, seccomp, userfaultfd,
    ]
};

impl Machine {
    pub(super) fn answer(&mut self, thread: &mut Thread) -> Answer {
        use Sysno::*;
        if let Some(pending) = thread.progress.sync.take() {
            return self.await_sync(thread, pending);
        }
        // A number without a name is newer than this program, and older kernels lack it, too.
        let call = Sysno::new(thread.tracee.registers.number()).ok_or(Errno::ENOSYS)?;
        let [a, b, c, d, ..] = thread.arguments();
        match call {
            futex => self.futex(thread),
            read | readv | pread64 | preadv | preadv2 | recvfrom | recvmsg | recvmmsg | accept
            | accept4 => self.transfer(thread, call, Machine::read),
            write | writev | pwrite64 | pwritev | pwritev2 | sendto | sendmsg | sendmmsg
            | sendfile => self.transfer(thread, call, Machine::write),
            epoll_wait | epoll_pwait | epoll_pwait2 => self.epoll_wait(thread, call),
            poll | ppoll => self.poll(thread, call),
            select | pselect6 => self.select(thread, call),
            close => self.close(thread, a),
            dup2 | dup3 if a as i32 == b as i32 => Ok(Action::Quiet(None)),
            dup2 | dup3 => self.close(thread, b),
            close_range => self.close_range(thread),
            bind | connect | listen | shutdown | setsockopt | getsockopt => {
                self.socket_call(thread, call)
            }
            nanosleep | clock_nanosleep => self.sleep(thread, call),
            sched_yield => self.yield_processor(thread),
            clock_gettime | gettimeofday | time => self.read_clock(thread, call),
            adjtimex => self.describe_clock(thread, a),
            clock_adjtime if a as i32 == nix::libc::CLOCK_REALTIME => {
                self.describe_clock(thread, b)
            }
            clock_adjtime => Err(Errno::EOPNOTSUPP),
            timerfd_create => self.create_timer(thread),
            timerfd_settime | timerfd_gettime => self.use_timer(thread, call),
            alarm | setitimer | getitimer => self.use_alarm(thread, call),
            getrandom => self.random_bytes(thread, &buffers::Buffers::one(a, b)),
            kill | rt_sigqueueinfo => self.send_signal(thread, a as i32, b as i32),
            pidfd_send_signal => self.send_signal_by_descriptor(thread),
            tkill => self.send_signal_to_thread(thread, a as i32, b as i32),
            tgkill | rt_tgsigqueueinfo => self.send_signal_to_thread(thread, b as i32, c as i32),
            pause | rt_sigsuspend | rt_sigtimedwait => self.await_signal(thread, call),
            rt_sigaction => self.note_fault_handler(thread, b),
            signalfd => self.open_signal_file(thread, 0),
            signalfd4 => self.open_signal_file(thread, d),
            wait4 | waitid => self.await_child(thread, call),
            execve | execveat => Ok(Action::Exec),
            exit => self.exit(thread),
            getrusage | times | sysinfo | getcpu | sched_getaffinity => self.describe(thread, call),
            shmctl => processes::describe_segment(thread),
            uname => self.name_host(thread, a),
            sched_setaffinity => DONE,
            // The answer for files that cannot be spliced, upon which callers read and write.
            splice | tee | vmsplice => self.deny(thread, call, Errno::EINVAL),
            io_setup | io_uring_setup | timer_create => {
                self.remark(format!(
                    "`{}` was answered as missing, which not every program can bear",
                    call.name()
                ));
                // Many real machines lack io_uring, too.
                if call == io_uring_setup {
                    Err(Errno::ENOSYS)
                } else {
                    self.deny(thread, call, Errno::ENOSYS)
                }
            }
            _ if ABSENT.contains(&call) => Err(Errno::ENOSYS),
            _ => self.answer_about_files(thread, call),
        }
    }

    /// Fails a call that works on Linux. If its process then ends with an error, that is no fault of the program.
    fn deny(&mut self, thread: &Thread, call: Sysno, error: Errno) -> Answer {
        let process = self.process(thread.pid)?;
        process.denied = Some((call, process.used));
        Err(error)
    }

    fn transfer(
        &mut self,
        thread: &mut Thread,
        call: Sysno,
        answer: fn(&mut Machine, &mut Thread, Sysno) -> Answer,
    ) -> Answer {
        let action = answer(self, thread, call)?;
        if matches!(action, Action::Pass | Action::Quiet(None)) {
            self.open_shortcut(thread, call)?;
        }
        Ok(action)
    }

    fn answer_about_files(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        use Sysno::*;
        let ([a, b, c, d, e, _], here) = (thread.arguments(), AT_FDCWD as u64);
        self.has_named_pipes |= matches!(call, mknod | mknodat);
        match call {
            stat | lstat | fstat => self.stat(thread, b),
            newfstatat => self.stat(thread, c),
            statx => self.statx(thread, e),
            statfs | fstatfs => self.statfs(thread, b),
            getdents64 => self.list(thread, a, b),
            fcntl | ioctl if [F_SETFL, FIONBIO as i32].contains(&(b as i32)) => {
                super::descriptors::forget_flags();
                let changed = self.descriptor(thread.pid, a)?.id;
                self.close_shortcuts(|one| one.id == changed);
                Ok(Action::Quiet(None))
            }
            flock | fcntl => self.lock(thread, call),
            open => self.open(thread, call, (here, a), 1),
            creat => self.create(thread, (here, a), nix::libc::O_TRUNC),
            openat => self.open(thread, call, (a, b), 2),
            mkdir | mknod => self.create(thread, (here, a), 0),
            mkdirat | mknodat => self.create(thread, (a, b), 0),
            link | symlink => self.create(thread, (here, b), 0),
            linkat => self.create(thread, (c, d), 0),
            symlinkat => self.create(thread, (b, c), 0),
            unlink | rmdir => self.remove(thread, (here, a)),
            unlinkat => self.remove(thread, (a, b)),
            rename => self.rename(thread, [(here, a), (here, b)], 0),
            renameat => self.rename(thread, [(a, b), (c, d)], 0),
            renameat2 => self.rename(thread, [(a, b), (c, d)], e as u32),
            truncate => self.truncate(thread, (here, a), b),
            ftruncate | fallocate => self.resize(thread, call),
            copy_file_range => {
                let target = self.descriptor(thread.pid, c)?;
                self.copy(thread, call, a, &target)
            }
            mmap => self.map(thread),
            fsync | fdatasync | msync | sync | syncfs => self.sync(thread, call),
            // This promises nothing about durability.
            sync_file_range => DONE,
            // Of the others, only those are traced that clone files or tell the real time.
            ioctl => Err(Errno::EOPNOTSUPP),
            _ => Ok(Action::Refuse(format!("the system call `{}`", call.name()))),
        }
    }
}
