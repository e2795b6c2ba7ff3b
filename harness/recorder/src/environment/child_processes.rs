//! Follows the processes that nodes start in real time, where no supervisor reports their crashes.

use std::collections::BTreeMap;

use supervisor::{CRASH_SIGNALS, Crash, ProcessHandle};

use super::process_table;

/// A quarter of the usual limit of open files. Further children count only if they are not collected at once.
const MOST_HANDLES: usize = 256;

/// The descendants of all nodes, by their ids.
#[derive(Debug, Default)]
pub(super) struct ChildProcesses(BTreeMap<u32, Child>);

/// A process that a node has started.
#[derive(Debug)]
struct Child {
    node: usize,
    program: String,
    handle: Option<ProcessHandle>,
    /// Whether its crash has been reported. It may stay in the table of processes for long after that.
    has_crashed: bool,
}

impl ChildProcesses {
    /// Begins to follow the descendants that are new. `roots` has the first process of each node.
    pub(super) fn discover(&mut self, roots: impl Iterator<Item = Option<u32>>) {
        for (node, root) in roots.enumerate() {
            for id in root.map(process_table::descendants).unwrap_or_default() {
                let has_room = self.0.len() < MOST_HANDLES;
                self.0.entry(id).or_insert_with(|| Child {
                    node,
                    program: process_table::find(id).map(|one| one.program).unwrap_or_default(),
                    handle: has_room.then(|| ProcessHandle::open(id)).flatten(),
                    has_crashed: false,
                });
            }
        }
    }

    /// Returns the crashes since the last call, and forgets the processes that are gone.
    pub(super) fn crashes(&mut self) -> Vec<Crash> {
        let mut crashes = Vec::new();
        self.0.retain(|id, child| {
            let process = process_table::find(*id);
            let status = match &process {
                Some(process) => {
                    child.program.clone_from(&process.program);
                    process.wait_status
                }
                None => child.handle.as_ref().and_then(ProcessHandle::collected_status),
            };
            // The lowest seven bits of a wait status are the fatal signal.
            let signal = status.map(|status| status & 0x7f);
            if let Some(signal) = signal.filter(|signal| CRASH_SIGNALS.contains(signal))
                && !std::mem::replace(&mut child.has_crashed, true)
            {
                crashes.push(Crash { node: child.node, program: child.program.clone(), signal });
            }
            process.is_some()
        });
        crashes
    }
}
