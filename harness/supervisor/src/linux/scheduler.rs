//! Gives threads their turns in an order that the seed decides, and moves the clock when all of them wait.

use std::time::Duration;

use nix::libc;
use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::time::TimeValLike;
use nix::unistd::Pid;

use super::calls::Action;
use super::clocks::{FAR, MICROSECOND, SECOND, Time};
use super::descriptors::Kind;
use super::machine::Machine;
use super::threads::{Next, Progress, Thread};
use super::timers::Expiry;
use super::tracee::Stop;
use super::waiting::{OnSignal, Wait};
use super::x86_64::Trapped;
use super::{outside, procfs};
use crate::job::{Error, Event, Report};

/// Largest number of calls in a turn, whose length is drawn from 1 up to this. Short turns interleave threads finely,
/// and long ones let a thread get far ahead of the others.
const LONGEST_TURN: u32 = 64;

/// Virtual time that a call takes: about that of a real one.
const COST_OF_A_CALL: Time = MICROSECOND;

/// After so many calls without waiting, a thread seems to poll. Its calls then cost more, or time would hardly pass.
const BUSY_CALLS: u32 = 20_000;

/// The same for a thread that polls, so that a virtual second takes 20,000 calls and not a million.
const COST_OF_A_BUSY_CALL: Time = 50 * MICROSECOND;

/// While threads are ready, files and timers are polled before one in so many turns. Each poll costs a system call,
/// but without any, busy threads would starve the waiting ones.
const POLL_ODDS: u32 = 16;

/// At a stalling node, one in so many calls is held. That is rare enough for the node to work in between.
const STALL_ODDS: u32 = 100;

/// How a turn ends.
enum End {
    Ready,
    Waits(Wait),
    Gone,
}

impl Machine {
    /// Runs until the first process has ended.
    pub fn run(mut self) -> Result<Report, Error> {
        let mut second = 0;
        while self.processes.contains_key(&self.first) {
            let chosen = self.choose()?;
            self.halt_if_due();
            if self.now / SECOND > second {
                self.end_second(second as u64);
                second = self.now / SECOND;
            }
            chosen.map_or(Ok(()), |tid| self.give_turn(tid))?;
            if !self.signalled.is_empty() {
                self.notice_signals();
                self.collect_orphans();
            }
            self.failure.take().map_or(Ok(()), Err)?;
        }
        self.end_second(second as u64);
        self.end_all();
        for who in [UsageWho::RUSAGE_SELF, UsageWho::RUSAGE_CHILDREN] {
            let usage = getrusage(who)?;
            let used = (usage.user_time() + usage.system_time()).num_microseconds();
            self.report.processor_time += Duration::from_micros(used as u64);
        }
        let virtual_time = Duration::from_nanos(self.now as u64);
        let observations = self.take_observations();
        Ok(Report { virtual_time, stops: outside::stops(), observations, ..self.report })
    }

    fn end_second(&mut self, second: u64) {
        outside::tell(&Event::Digest { second, digest: self.digest });
        self.report.calls.insert(second, self.calls);
    }

    /// Returns the next thread, or `None` if only time has passed.
    fn choose(&mut self) -> Result<Option<Pid>, Error> {
        if let Some(tid) = self.urgent.pop_front() {
            return Ok(Some(tid));
        }
        while let Some((_, tid)) = self.waiting.earliest().filter(|(time, _)| *time <= self.now) {
            self.wake(tid);
        }
        if self.ready.is_empty() || self.random.u32(..POLL_ODDS) == 0 {
            let next = self.poll_events();
            if !self.signalled.is_empty() {
                return Ok(None);
            }
            if self.ready.is_empty() {
                self.now =
                    next.ok_or_else(|| Error::Unsupported("all threads wait for ever".into()))?;
                return Ok(None);
            }
        }
        Ok(Some(self.ready.swap_remove(self.random.usize(..self.ready.len()))))
    }

    /// Delivers messages, fires timers, and wakes the threads whose files are ready. Returns the next deadline.
    fn poll_events(&mut self) -> Option<Time> {
        let mut next = self.network.deliver(self.now).unwrap_or(FAR);
        for timer in &mut self.timers {
            let clocks = &self.nodes[timer.node].clocks;
            if let (true, Expiry::Alarm(pid)) = (timer.fire(clocks, self.now), &timer.expiry) {
                self.signalled.push((*pid, None));
            }
            next = next.min(timer.deadline.and_then(|at| clocks.when(at, self.now)).unwrap_or(FAR));
        }
        for tid in self.waiting.with_ready_files() {
            self.wake(tid);
        }
        Some(self.waiting.earliest().map_or(next, |(time, _)| time.min(next)))
            .filter(|next| *next < FAR / 2)
    }

    fn give_turn(&mut self, tid: Pid) -> Result<(), Error> {
        let Some(mut thread) = self.threads.remove(&tid) else { return Ok(()) };
        if let Some(held) = &mut self.process(thread.pid)?.paused {
            held.push(tid);
        } else if let Some(aim) = self.met_aim(thread.node) {
            aim.held.push(tid);
        } else {
            match self.turn(&mut thread)? {
                End::Ready => self.ready.push(thread.tracee.tid),
                End::Waits(wait) => {
                    thread.busy_calls = 0;
                    self.release_aim(tid);
                    self.waiting.add(thread.tracee.tid, wait);
                }
                End::Gone => return Ok(()),
            }
        }
        self.threads.insert(thread.tracee.tid, thread);
        Ok(())
    }

    fn turn(&mut self, thread: &mut Thread) -> Result<End, Error> {
        let mut calls_left = self.random.u32(1..=LONGEST_TURN);
        loop {
            let end = match thread.next {
                Next::Attempt => self.attempt(thread, &mut calls_left)?,
                _ if !self.signalled.is_empty() => Some(End::Ready),
                Next::Return(result) => {
                    thread.tracee.registers.set_result(result);
                    // If the thread was killed, running it shows that.
                    let _ = thread.tracee.store();
                    self.resume(thread, 0, &mut calls_left)?
                }
                Next::Run(signal) => self.resume(thread, signal, &mut calls_left)?,
            };
            if let Some(end) = end {
                return Ok(end);
            }
        }
    }

    /// Runs a thread to its next stop. A turn ends before an attempt and never after it, because another thread could
    /// take away what the attempt has found ready.
    fn resume(
        &mut self,
        thread: &mut Thread,
        signal: i32,
        calls_left: &mut u32,
    ) -> Result<Option<End>, Error> {
        let stop = self.run_to_stop(thread, signal, calls_left)?;
        thread.next = Next::Run(0);
        match stop {
            Stop::Call => {
                thread.tracee.load()?;
                (thread.next, thread.progress) = (Next::Attempt, Progress::default());
                if let Some(length) = thread.stall.take() {
                    self.report.has_hit_a_call = true;
                    return Ok(Some(End::Waits(Wait::until(self.now + length))));
                }
                return Ok((self.meets_aim(thread) || *calls_left == 0).then_some(End::Ready));
            }
            Stop::Cloned { is_vfork } => {
                self.adopt_child(thread, is_vfork)?;
                return Ok(is_vfork.then(|| End::Waits(Wait::default())));
            }
            Stop::Signal(libc::SIGSEGV) if let Some(kind) = self.emulate_instruction(thread)? => {
                // The processor decides how often a program asks, and whether that faults. So it may not change the run.
                if kind == Trapped::Cpuid {
                    return Ok(None);
                }
                thread.busy_calls = thread.busy_calls.saturating_add(1);
                self.charge(thread)?;
                return Ok((thread.busy_calls > BUSY_CALLS).then_some(End::Ready));
            }
            Stop::Signal(signal) => {
                self.note_signal(thread, signal)?;
                thread.next = Next::Run(signal);
            }
            Stop::Exiting | Stop::Gone => {
                self.end_process(thread.pid);
                return Ok(Some(End::Gone));
            }
            Stop::Stepped | Stop::Exec => {}
        }
        Ok(None)
    }

    /// Accounts for what the thread does without a stop: its reads of the clock, and its shortcuts.
    fn run_to_stop(
        &mut self,
        thread: &mut Thread,
        signal: i32,
        calls_left: &mut u32,
    ) -> nix::Result<Stop> {
        let offered = if self.needs_all_stops(thread) { 0 } else { *calls_left };
        let process = self.processes.get(&thread.pid);
        self.page.offer(process.map_or(&[], |process| &process.shortcuts.calls), offered);
        self.page.show(self.clocks(thread), self.now);
        let (began, stop) = (self.now, thread.tracee.run(signal, false));
        if let Some((log, at)) = thread.written_log.take() {
            self.observer.measure(log, at);
        }
        self.now += self.page.spent();
        for _ in 0..self.page.taken(offered) {
            *calls_left -= 1;
            thread.busy_calls = thread.busy_calls.saturating_add(1);
            self.charge(thread)?;
        }
        for number in self.page.written_descriptors() {
            let Some(written) = self.process(thread.pid)?.descriptors.get(&number).cloned() else {
                continue;
            };
            if written.kind == Kind::File {
                self.note_write(thread, written.id);
            }
            self.observe_shortcut(thread, &written, began);
        }
        Ok(stop)
    }

    fn attempt(&mut self, thread: &mut Thread, calls_left: &mut u32) -> Result<Option<End>, Error> {
        let action = self.answer(thread).unwrap_or_else(|error| Action::Return(-(error as i64)));
        self.calls += 1;
        thread.busy_calls = thread.busy_calls.saturating_add(1);
        if !matches!(action, Action::Quiet(_) | Action::Exec) || thread.busy_calls > BUSY_CALLS {
            *calls_left = calls_left.saturating_sub(1);
            self.charge(thread)?;
            self.count_call(thread);
        }
        thread.next = match action {
            Action::Pass | Action::Quiet(None) => Next::Run(0),
            Action::Return(result) | Action::Quiet(Some(result)) => Next::Return(result),
            Action::Wait(wait) if !is_interrupted(thread, &wait) => {
                return Ok(Some(End::Waits(wait)));
            }
            Action::Wait(Wait { on_signal: OnSignal::Return(result), .. }) => Next::Return(result),
            Action::Wait(_) => Next::Run(0),
            Action::Exec => self.replace_program(thread).map(|()| Next::Run(0))?,
            Action::Exit => return Ok(self.end_thread(thread).map(|()| Some(End::Gone))?),
            Action::Refuse(what) => {
                let name = procfs::name(thread.tracee.tid);
                return Err(Error::Unsupported(format!(
                    "{name} uses {what}, which is not supported"
                )));
            }
            Action::Fail(error) => return Err(error),
        };
        Ok(None)
    }

    /// Adds a call to the digest, and decides whether the next one stalls.
    fn count_call(&mut self, thread: &mut Thread) {
        let call =
            thread.tracee.registers.number() as u64 ^ (thread.tracee.tid.as_raw() as u64) << 10;
        self.digest = (self.digest.rotate_left(5) ^ call ^ (self.now as u64) << 24)
            .wrapping_mul(0x100_0000_01b3);
        let node = &mut self.nodes[thread.node];
        let stalls = node.longest_stall > 0 && node.random.u32(..STALL_ODDS) == 0;
        thread.stall = stalls.then(|| node.random.i64(0..=node.longest_stall));
    }

    fn charge(&mut self, thread: &Thread) -> nix::Result<()> {
        let cost =
            if thread.busy_calls > BUSY_CALLS { COST_OF_A_BUSY_CALL } else { COST_OF_A_CALL };
        self.now += cost;
        self.process(thread.pid)?.used += cost;
        Ok(())
    }
}

fn is_interrupted(thread: &mut Thread, wait: &Wait) -> bool {
    thread.is_signalled && {
        let signals = procfs::signals(thread.tracee.tid);
        thread.is_signalled = signals.pending != 0;
        wait.is_ended_by(&signals)
    }
}
