//! Shows the progress of a recording on stderr: each fault when it happens, and the number of operations.

use std::io::IsTerminal;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressStyle};
use recorder::{Plan, Progress, System};

use crate::harness::output::record::{counts_line, print_line};
use crate::shared::output::formatting::{rounded, thousands};
use crate::shared::progress::REFRESH;

/// Time between two lines about the progress, if stderr is no terminal and there is no progress bar.
const LINE_EVERY: Duration = Duration::from_secs(10);

/// Maximum number of faults that are shown for a cluster in virtual time. Such a cluster can have hours of
/// faults in one second.
const MOST_VIRTUAL_FAULTS: u64 = 40;

/// Makes a recording with `record`, and shows the faults and a progress bar meanwhile.
pub(super) fn with_faults_and_bar<T, E>(
    progress: &Progress,
    system: &dyn System,
    plan: &Plan,
    record: impl FnOnce() -> Result<T, E>,
) -> Result<T, E> {
    let most = if system.is_embedded() { MOST_VIRTUAL_FAULTS } else { u64::MAX };
    let recorded = run_beside(
        |finished| FaultPrinter { progress, most, shown: 0 }.run(plan, finished),
        record,
    );
    recorded.inspect(|_| print_line(&counts_line(progress, "the end: ")))
}

/// Makes a recording with `record`, and shows only a progress bar meanwhile. Stops `progress` once the whole command
/// `is_over`.
pub(super) fn with_bar_only<T>(
    is_over: impl Fn() -> bool + Sync,
    progress: &Progress,
    duration: Duration,
    record: impl FnOnce() -> T,
) -> T {
    let follow = |finished: &Receiver<()>| {
        let mut bar = Bar::new(duration);
        while finished.recv_timeout(REFRESH) == Err(RecvTimeoutError::Timeout) {
            if is_over() {
                progress.stop.store(true, Ordering::Relaxed);
            }
            bar.update(progress);
        }
        bar.clear();
    };
    run_beside(follow, record)
}

/// Calls `run` in this thread, and `beside` in a second one at the same time. When `run` returns, the channel
/// that `beside` receives is closed, and `beside` must then return, too.
fn run_beside<T>(beside: impl FnOnce(&Receiver<()>) + Send, run: impl FnOnce() -> T) -> T {
    std::thread::scope(|scope| {
        let (done, finished) = channel::<()>();
        scope.spawn(move || beside(&finished));
        let outcome = run();
        drop(done);
        outcome
    })
}

/// Prints the faults of a recording, one per line.
struct FaultPrinter<'a> {
    progress: &'a Progress,
    most: u64,
    shown: u64,
}

impl FaultPrinter<'_> {
    fn run(mut self, plan: &Plan, finished: &Receiver<()>) {
        let mut bar = Bar::new(plan.duration);
        let mut last = Instant::now();
        while finished.recv_timeout(REFRESH) == Err(RecvTimeoutError::Timeout) {
            bar.suspend(|| self.show());
            bar.update(self.progress);
            if !bar.is_shown() && last.elapsed() >= LINE_EVERY {
                print_line(&counts_line(self.progress, ""));
                last = Instant::now();
            }
        }
        bar.clear();
        self.show();
        if self.shown > self.most {
            let more = thousands(self.shown - self.most);
            print_line(&format!("          and {more} more faults, in {}", recorder::FAULTS));
        }
    }

    fn show(&mut self) {
        for line in self.progress.take_events() {
            self.shown += 1;
            if self.shown <= self.most {
                print_line(&line);
            }
        }
    }
}

/// Progress bar of a recording, which is shown only if stderr is a terminal.
struct Bar {
    bar: Option<ProgressBar>,
    /// Time in nanoseconds at which the rate was last computed.
    since: u64,
    /// Number of operations when the rate was last computed.
    before: u64,
    /// Operations per second, as last computed.
    rate: u64,
}

impl Bar {
    fn new(duration: Duration) -> Bar {
        let planned = duration.as_millis() as u64;
        let bar = std::io::stderr().is_terminal().then(|| ProgressBar::new(planned));
        let style = ProgressStyle::with_template("{bar:6.cyan} {percent}% {wide_msg}");
        let bar = bar.map(|bar| match style {
            Ok(style) => bar.with_style(style),
            Err(_) => bar,
        });
        Bar { bar, since: 0, before: 0, rate: 0 }
    }

    fn is_shown(&self) -> bool {
        self.bar.is_some()
    }

    /// Calls `print`, which writes to the terminal, while the bar is hidden.
    fn suspend(&self, print: impl FnOnce()) {
        match &self.bar {
            Some(bar) => bar.suspend(print),
            None => print(),
        }
    }

    fn update(&mut self, progress: &Progress) {
        let Some(bar) = &self.bar else { return };
        let (counts, elapsed) = (progress.counts(), progress.elapsed());
        // The rate is that of the last second, and not the average since the beginning.
        if elapsed >= self.since + 1_000_000_000 {
            self.rate = (counts.operations - self.before) * 1_000_000_000 / (elapsed - self.since);
            (self.since, self.before) = (elapsed, counts.operations);
        }
        bar.set_position(elapsed / 1_000_000);
        bar.set_message(format!(
            "{} operations, {}/s, {} failed, {} unknown  {}",
            rounded(counts.operations),
            rounded(self.rate),
            rounded(counts.failed),
            rounded(counts.pending),
            progress.status(),
        ));
    }

    fn clear(&self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }
}
