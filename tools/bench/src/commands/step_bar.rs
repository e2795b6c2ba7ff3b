//! Shows how far the comparisons are.

use indicatif::{ProgressBar, ProgressStyle};
use quorate::shared::output::style::for_terminal;
use quorate::shared::progress::REFRESH;

/// Progress bar for a fixed number of steps, with the name of the current step.
pub(crate) struct StepBar(ProgressBar);

impl StepBar {
    pub(crate) fn new(count: u64) -> StepBar {
        let bar = ProgressBar::new(count);
        bar.enable_steady_tick(REFRESH);
        StepBar(
            match ProgressStyle::with_template("{bar:6.cyan} {pos}/{len} {elapsed} {wide_msg}") {
                Ok(style) => bar.with_style(style),
                Err(_) => bar,
            },
        )
    }

    /// Shows that the next step begins, which is called `what`.
    pub(crate) fn next(&self, what: &str) {
        self.0.inc(1);
        self.0.set_message(for_terminal(what));
    }

    pub(crate) fn finish(&self) {
        self.0.finish_and_clear();
    }
}
