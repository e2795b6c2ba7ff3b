//! Recordings in real time. Proxies cut the links, strace slows the disks, and `/proc` shows the crashes.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use supervisor::{Crash, Order};

use super::Environment;
use super::child_processes::ChildProcesses;
use super::slow_disk::SlowDisk;

/// The environment of a recording that is not deterministic.
#[derive(Debug, Default)]
pub(crate) struct RealTime {
    children: Mutex<ChildProcesses>,
    /// By the index of their node.
    slow_disks: Mutex<BTreeMap<usize, SlowDisk>>,
}

impl Environment for RealTime {
    fn has_virtual_time(&self) -> bool {
        false
    }

    fn needs_proxies(&self) -> bool {
        true
    }

    fn command_line(&self) -> Vec<String> {
        crate::credentials::command_line()
    }

    /// Only the supervisor can keep processes from overwriting each other's assertions.
    fn variables_of_assertions(&self) -> &'static [(&'static str, &'static str)] {
        &[]
    }

    fn poll_interval(&self, real_time_ms: u64) -> Duration {
        Duration::from_millis(real_time_ms)
    }

    fn order(&self, _order: &Order) -> String {
        String::new()
    }

    fn slow_disk(
        &self,
        node: usize,
        delay_ms: Option<u64>,
        folder: &Path,
        process: &mut dyn FnMut() -> Option<u32>,
    ) -> io::Result<()> {
        let Some(process) = process() else { return Ok(()) };
        let mut disks = locked(&self.slow_disks);
        if disks.get(&node).map(|disk| disk.delay_ms) != delay_ms {
            // A process can have only one tracer, so the old one goes first.
            disks.remove(&node);
            if let Some(delay_ms) = delay_ms {
                disks.insert(node, SlowDisk::attach(process, folder, delay_ms)?);
            }
        }
        Ok(())
    }

    fn detach(&self, node: usize) {
        locked(&self.slow_disks).remove(&node);
    }

    fn follow_children(&self, processes: &mut dyn Iterator<Item = Option<u32>>) {
        locked(&self.children).discover(processes);
    }

    fn crashes(&self) -> Vec<Crash> {
        locked(&self.children).crashes()
    }
}

fn locked<T>(state: &Mutex<T>) -> MutexGuard<'_, T> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}
