//! Recordings under the supervisor, which causes the faults and reports the crashes when it gets an order.

use std::io;
use std::path::Path;
use std::time::Duration;

use supervisor::{Crash, MAILBOX, MAILBOX_FOLDER, Order};

use super::Environment;

/// Time between two polls of any condition. Each poll costs real time, while waiting costs none.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// The environment of a deterministic recording. Only the first process under the supervisor can use it.
#[derive(Debug)]
pub(crate) struct Supervised;

impl Environment for Supervised {
    fn has_virtual_time(&self) -> bool {
        true
    }

    fn needs_proxies(&self) -> bool {
        false
    }

    /// The recorder itself has started this process, so no word is the user's.
    fn command_line(&self) -> Vec<String> {
        Vec::new()
    }

    fn variables_of_assertions(&self) -> &'static [(&'static str, &'static str)] {
        &[("ANTITHESIS_SDK_LOCAL_OUTPUT", MAILBOX), ("ANTITHESIS_OUTPUT_DIR", MAILBOX_FOLDER)]
    }

    fn poll_interval(&self, _real_time_ms: u64) -> Duration {
        POLL_INTERVAL
    }

    fn order(&self, order: &Order) -> String {
        // To go on would record a fault that has not happened.
        order.send().expect("the supervisor takes orders from its first process")
    }

    fn slow_disk(
        &self,
        node: usize,
        delay_ms: Option<u64>,
        _folder: &Path,
        _process: &mut dyn FnMut() -> Option<u32>,
    ) -> io::Result<()> {
        self.order(&Order::SlowDisk { node, delay_ms: delay_ms.unwrap_or(0) });
        Ok(())
    }

    fn detach(&self, _node: usize) {}

    fn follow_children(&self, _processes: &mut dyn Iterator<Item = Option<u32>>) {}

    fn crashes(&self) -> Vec<Crash> {
        serde_json::from_str(&self.order(&Order::Crashes)).unwrap_or_default()
    }
}
