//! Whether this process records under the supervisor, which then causes the faults in place of proxies and strace.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use supervisor::Order;

static IS_SUPERVISED: AtomicBool = AtomicBool::new(false);

pub(crate) fn begin() {
    IS_SUPERVISED.store(true, Ordering::Relaxed);
}

pub(crate) fn is_supervised() -> bool {
    IS_SUPERVISED.load(Ordering::Relaxed)
}

/// Returns the answer of the supervisor. Without one, does nothing.
pub(crate) fn order(order: &Order) -> String {
    if !is_supervised() {
        return String::new();
    }
    // To go on would record a fault that has not happened.
    order.give().expect("the supervisor takes orders from its first process")
}

/// Returns the time between two looks at the end of the recording. Virtual time passes fast, and each look is costly.
pub(crate) fn look_interval(milliseconds_in_real_time: u64) -> Duration {
    Duration::from_millis(if is_supervised() { 200 } else { milliseconds_in_real_time })
}
