//! Starts the commands that run under faults, each kind by its own rule.

use std::sync::RwLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{Scope, ScopedJoinHandle};
use std::time::Duration;

use super::commands::{Commands, Stage};
use crate::workload::stream;
use crate::{Plan, Test, streams};

/// Longest pause of a thread between two commands. Starting a process takes no virtual time, but much real time.
const LONGEST_PAUSE_MS: u64 = 2000;

/// The threads that run commands under faults.
pub(super) struct Drivers<'a> {
    pub(super) plan: &'a Plan,
    pub(super) test: &'a Test,
    pub(super) commands: &'a Commands<'a>,
    /// Set once no further command may begin.
    pub(super) are_over: AtomicBool,
    /// A serial command holds it alone.
    pub(super) turn: RwLock<()>,
}

impl Drivers<'_> {
    pub(super) fn spawn<'s>(&'s self, scope: &'s Scope<'s, '_>) -> Vec<ScopedJoinHandle<'s, ()>> {
        let (test, lanes) = (self.test, self.plan.clients);
        let mut threads = Vec::new();
        if let Some(command) = &test.single {
            threads.push(scope.spawn(move || {
                self.commands.run(command, Stage::Single, 0);
                self.are_over.store(true, Ordering::Relaxed);
            }));
        } else {
            let all = move || test.parallel.iter().chain(&test.serial).collect();
            let thread = |lane| scope.spawn(move || self.repeat(all(), Stage::Repeated, lane));
            threads.extend((0..lanes).map(thread));
        }
        threads.push(scope.spawn(move || {
            self.repeat(test.anytime.iter().collect(), Stage::Anytime, lanes);
        }));
        threads
    }

    fn repeat(&self, commands: Vec<&String>, stage: Stage, lane: usize) {
        let mut random = stream(self.plan.seed, streams::TEST_LANES + lane as u64);
        while let Some(command) = random.choice(&commands).filter(|_| self.may_begin()) {
            let is_serial = self.test.serial.contains(command);
            let alone = is_serial.then(|| self.turn.write());
            let shared = (stage == Stage::Repeated && !is_serial).then(|| self.turn.read());
            if self.may_begin() {
                self.commands.run(command, stage, lane);
            }
            drop((alone, shared));
            std::thread::sleep(Duration::from_millis(random.u64(1..=LONGEST_PAUSE_MS)));
        }
    }

    fn may_begin(&self) -> bool {
        !self.are_over.load(Ordering::Relaxed)
    }
}
