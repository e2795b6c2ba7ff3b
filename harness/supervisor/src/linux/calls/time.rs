//! Sleeps, readings of clocks, and timers.

use std::mem::offset_of;

use nix::errno::Errno;
use nix::libc::{self, timex};
use syscalls::Sysno;

use super::action::{Action, Answer, DONE, INTERRUPTED};
use crate::linux::clocks::{Clock, Deadline, MICROSECOND, MILLISECOND, SECOND, Time, join, split};
use crate::linux::descriptors::{Descriptor, Kind};
use crate::linux::machine::Machine;
use crate::linux::procfs;
use crate::linux::threads::Thread;
use crate::linux::timers::{Expiry, Timer};
use crate::linux::waiting::Wait;

/// Go's monitor polls with `nanosleep` every 20 µs, which would be most of a run. The C library uses another call.
const SHORTEST_NANOSLEEP: Time = MILLISECOND;

/// The kernel's default for how late a sleep may end.
const SLACK: Time = 50 * MICROSECOND;

/// Longest time that passes at once for a thread that yields or reads the clock in a loop.
const LONGEST_BACKOFF: Time = 2 * MILLISECOND;

/// The error that NTP states for a right clock, in microseconds. It is usual for a server in the same data centre.
const USUAL_ERROR: u64 = 1_000;

/// The error that Linux states for a clock that is not synchronised, in microseconds.
const LARGEST_ERROR: u64 = 16_000_000;

impl Machine {
    pub(super) fn sleep(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let [a, b, c, d, ..] = thread.arguments();
        let (clock, is_absolute, request, rest, shortest) = match call {
            Sysno::nanosleep => (Clock::Monotonic, false, a, b, SHORTEST_NANOSLEEP),
            _ => (
                Clock::of(a).ok_or(Errno::EINVAL)?,
                b as i32 & libc::TIMER_ABSTIME != 0,
                c,
                d,
                SLACK,
            ),
        };
        if thread.progress.deadline.is_none() {
            let time = join(thread.tracee.words(request)?, 1)?;
            thread.progress.deadline = is_absolute.then_some(Deadline(clock, time));
            self.limit(thread, Some(time.max(shortest)));
        }
        let wait = Wait { on_signal: INTERRUPTED, ..Wait::default() };
        if thread.is_signalled
            && !is_absolute
            && wait.is_ended_by(&procfs::signals(thread.tracee.tid))
        {
            thread.tracee.write_words(rest, split(self.time_left(thread), 1))?;
        }
        self.wait(thread, wait).map_or(DONE, Ok)
    }

    /// Each further yield in a row takes longer.
    pub(super) fn yield_processor(&mut self, thread: &mut Thread) -> Answer {
        if thread.progress.deadline.is_none() {
            thread.yields =
                if thread.busy_calls <= 1 { thread.yields.saturating_add(1) } else { 1 };
        }
        let length = (Time::from(thread.yields) * 10 * MICROSECOND).min(LONGEST_BACKOFF);
        self.spend_time(thread, length).map_or(DONE, Ok)
    }

    pub(super) fn read_clock(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        if let Some(rest) =
            self.spend_time(thread, if self.page.is_used_up() { LONGEST_BACKOFF } else { 0 })
        {
            return Ok(rest);
        }
        let [first, second, ..] = thread.arguments();
        let (tracee, wall) = (&thread.tracee, self.clocks(thread).read(Clock::Wall, self.now));
        match call {
            Sysno::time => tracee
                .write_words(first, [(wall / SECOND) as u64])
                .map(|()| Action::Return(wall / SECOND)),
            Sysno::gettimeofday => tracee
                .write_words(first, split(wall, MICROSECOND))
                .and(tracee.write_words(second, [0]))
                .and(DONE),
            _ => {
                let reading = match Clock::of(first) {
                    Some(clock) => self.clocks(thread).read(clock, self.now),
                    None if first as i32 <= libc::CLOCK_THREAD_CPUTIME_ID => {
                        self.process(thread.pid)?.used
                    }
                    None => return Err(Errno::EINVAL),
                };
                tracee.write_words(second, split(reading, 1)).and(DONE)
            }
        }
    }

    /// Answers `adjtimex`. As on Linux, a clock that has been set does not count as synchronised.
    pub(super) fn describe_clock(&self, thread: &Thread, address: u64) -> Answer {
        let modes = thread.tracee.int(address)?;
        if modes != 0 && modes != libc::ADJ_OFFSET_SS_READ {
            return Err(Errno::EPERM);
        }
        let clocks = self.clocks(thread);
        let (state, status, error) = match clocks.is_right() {
            true => (libc::TIME_OK, libc::STA_PLL, USUAL_ERROR),
            false => (libc::TIME_ERROR, libc::STA_UNSYNC, LARGEST_ERROR),
        };
        let [seconds, rest] = split(clocks.read(Clock::Wall, self.now), MICROSECOND);
        let mut words = [0; size_of::<timex>() / 8];
        for (offset, value) in [
            (offset_of!(timex, modes), modes.into()),
            (offset_of!(timex, maxerror), error),
            (offset_of!(timex, esterror), error),
            (offset_of!(timex, status), status as u64),
            (offset_of!(timex, precision), 1),
            // 500 ppm and 100 ticks a second are constants of Linux.
            (offset_of!(timex, tolerance), 500 << 16),
            (offset_of!(timex, tick), 10_000),
            (offset_of!(timex, time.tv_sec), seconds),
            (offset_of!(timex, time.tv_usec), rest),
        ] {
            words[offset / 8] = value;
        }
        thread.tracee.write_words(address, words).map(|()| Action::Return(state.into()))
    }

    pub(super) fn create_timer(&mut self, thread: &mut Thread) -> Answer {
        let [clock, flags, ..] = thread.arguments();
        let clock = Clock::of(clock).ok_or(Errno::EINVAL)?;
        let number = thread.tracee.execute_as(Sysno::eventfd2, &[0, flags])?;
        let expiry = Expiry::Counter(self.descriptor(thread.pid, number as u64)?);
        self.timers.push(Timer::new(expiry, thread.node, clock));
        Ok(Action::Return(number))
    }

    pub(super) fn timer_of(&self, descriptor: &Descriptor) -> Option<usize> {
        let is_it = |counter: &Descriptor| {
            descriptor.kind == Kind::Other && counter.identity() == descriptor.identity()
        };
        self.timers.iter().position(|timer| timer.counter().is_some_and(is_it))
    }

    pub(super) fn use_timer(&mut self, thread: &Thread, call: Sysno) -> Answer {
        let [number, second, new, old, ..] = thread.arguments();
        let counter = self.descriptor(thread.pid, number)?;
        let place = self.timer_of(&counter).ok_or(Errno::EINVAL)?;
        if call == Sysno::timerfd_gettime {
            return thread.tracee.write_words(second, self.setting(place, 1)).and(DONE);
        }
        let new = thread.tracee.words(new)?;
        thread.tracee.write_words(old, self.setting(place, 1))?;
        counter.reset_count();
        self.set_timer(place, new, 1, second as i32 & libc::TFD_TIMER_ABSTIME != 0).and(DONE)
    }

    pub(super) fn use_alarm(&mut self, thread: &Thread, call: Sysno) -> Answer {
        let [first, second, third, ..] = thread.arguments();
        let (new, old) = if call == Sysno::getitimer { (0, second) } else { (second, third) };
        if call != Sysno::alarm && first as i32 != libc::ITIMER_REAL {
            // Computing takes no virtual time, so the timers of profilers never fire.
            return thread.tracee.write_words(old, [0; 4]).and(DONE);
        }
        let known = self
            .timers
            .iter()
            .position(|one| matches!(one.expiry, Expiry::Alarm(pid) if pid == thread.pid));
        let place = known.unwrap_or(self.timers.len());
        if known.is_none() {
            self.timers.push(Timer::new(Expiry::Alarm(thread.pid), thread.node, Clock::Monotonic));
        }
        let before @ [.., seconds, rest] = self.setting(place, MICROSECOND);
        if call == Sysno::alarm {
            self.set_timer(place, [0, 0, u64::from(first as u32), 0], MICROSECOND, false)?;
            return Ok(Action::Return(
                seconds as i64 + i64::from(rest >= 500_000 || seconds == 0 && rest > 0),
            ));
        }
        if new != 0 {
            self.set_timer(place, thread.tracee.words(new)?, MICROSECOND, false)?;
        }
        thread.tracee.write_words(old, before).and(DONE)
    }

    /// Returns the interval of a timer and the time that is left, as in an `itimerspec`.
    fn setting(&self, place: usize, unit: Time) -> [u64; 4] {
        let timer = &self.timers[place];
        let left = timer.deadline.map_or(0, |at| self.nodes[timer.node].clocks.left(at, self.now));
        let ([a, b], [c, d]) = (split(timer.interval, unit), split(left, unit));
        [a, b, c, d]
    }

    fn set_timer(
        &mut self,
        place: usize,
        [a, b, c, d]: [u64; 4],
        unit: Time,
        is_absolute: bool,
    ) -> nix::Result<()> {
        let (timer, first) = (&mut self.timers[place], join([c, d], unit)?);
        timer.interval = join([a, b], unit)?;
        timer.deadline = match first {
            0 => None,
            _ if is_absolute => Some(Deadline(timer.clock, first)),
            _ => Some(self.nodes[timer.node].clocks.after(first, self.now)),
        };
        Ok(())
    }
}
