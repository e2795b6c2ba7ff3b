//! Shows progress on stderr while the program works, if stderr is a terminal.

use std::io::IsTerminal;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use checker::{Limits, Options, SearchError, Watch};
use indicatif::{MultiProgress, ProgressBar, ProgressStyle};
use linearize::Attention;
use registry::{CheckReport, Instance};

use crate::shared::output::formatting::{bytes, rounded};
use crate::shared::output::style::for_terminal;
use crate::shared::runtime::{batch, memory};

/// Time between two updates of the progress.
pub const REFRESH: Duration = Duration::from_millis(100);

/// The counters that are being shown.
static SEARCH_BARS: LazyLock<MultiProgress> = LazyLock::new(MultiProgress::new);

/// Hides the counters of a search while `print` writes to stderr.
pub(crate) fn beside(print: impl FnOnce()) {
    SEARCH_BARS.suspend(print);
}

/// Runs a search, and shows its counters meanwhile.
pub fn searching<T>(watch: &Watch, limits: &Limits, search: impl FnOnce() -> T) -> T {
    counting("distinct states", watch, limits, search)
}

/// Checks an instance, and shows the counters meanwhile.
pub(crate) fn checking(
    instance: &dyn Instance,
    options: &Options,
    watch: &Watch,
) -> Result<CheckReport, SearchError> {
    let unit = if instance.unbounded_faults().is_some() { "set-states" } else { "distinct states" };
    counting(unit, watch, &options.limits, || instance.check(options, watch))
}

/// Runs a search, and shows its counters meanwhile. `unit` says what it counts.
pub(crate) fn counting<T>(
    unit: &str,
    watch: &Watch,
    limits: &Limits,
    search: impl FnOnce() -> T,
) -> T {
    if !std::io::stderr().is_terminal() {
        return search();
    }
    std::thread::scope(|scope| {
        let (done, finished) = channel::<()>();
        scope.spawn(move || {
            let bar = SEARCH_BARS.add(bar(limits));
            let began = Instant::now();
            while finished.recv_timeout(REFRESH) == Err(RecvTimeoutError::Timeout) {
                update(&bar, unit, watch, limits, began.elapsed());
            }
            bar.finish_and_clear();
        });
        let outcome = search();
        drop(done);
        outcome
    })
}

/// Creates a progress bar if the search has a limit at which it certainly ends, and otherwise a spinner.
fn bar(limits: &Limits) -> ProgressBar {
    let (bar, template) = match end(limits) {
        Some(end) => (ProgressBar::new(end), "{bar:6.cyan} {percent}% {msg}"),
        None => (ProgressBar::new_spinner(), "{spinner:.cyan} {msg}"),
    };
    match ProgressStyle::with_template(template) {
        Ok(style) => bar.with_style(style),
        Err(_) => bar,
    }
}

/// Returns the value at which the progress bar is full: the limit on states, or else the limit on time in
/// milliseconds.
fn end(limits: &Limits) -> Option<u64> {
    limits.states.or_else(|| limits.time.map(|time| time.as_millis() as u64))
}

fn update(bar: &ProgressBar, unit: &str, watch: &Watch, limits: &Limits, elapsed: Duration) {
    let progress = watch.progress();
    if end(limits).is_some() {
        let position =
            if limits.states.is_some() { progress.distinct } else { elapsed.as_millis() as u64 };
        bar.set_position(position);
    } else {
        bar.tick();
    }
    let rate = progress.distinct as f64 / elapsed.as_secs_f64().max(0.001);
    let table = match progress.table_bytes {
        0 => String::new(),
        size => format!(", table {:.0}% of {}", progress.table_load * 100.0, bytes(size)),
    };
    // Each of the two lines fits into 80 columns, including the bar.
    bar.set_message(format!(
        "{} {unit}, {} generated, {}/s\n  depth {}, frontier {}{table}, {} in use",
        rounded(progress.distinct),
        rounded(progress.generated),
        rounded(rate as u64),
        progress.depth,
        rounded(progress.frontier),
        bytes(memory::resident()),
    ));
}

/// Reads a recording with `work`, and shows meanwhile how many bytes were `read`.
pub(crate) fn reading<T>(read: &AtomicU64, work: impl FnOnce() -> T) -> T {
    with_spinner(work, |elapsed| {
        let read = read.load(Ordering::Relaxed);
        let rate = (read as f64 / elapsed.as_secs_f64().max(0.001)) as u64;
        format!("reading: {}, {}/s, {} in use", bytes(read), bytes(rate), bytes(memory::resident()))
    })
}

/// Judges the recording `name` with `work`, and shows meanwhile how many of its parts are done. The operations on
/// one key, for example, are a part that is judged separately.
pub(crate) fn judging<T>(name: &str, attention: &Attention, work: impl FnOnce() -> T) -> T {
    with_spinner(work, |elapsed| {
        let of = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        let operations = of(&attention.operations);
        let rate = (operations as f64 / elapsed.as_secs_f64().max(0.001)) as u64;
        format!(
            "judging: {} of {} parts, {} operations, {}/s, {} in use\n  {name}",
            rounded(of(&attention.parts)),
            rounded(of(&attention.all_parts)),
            rounded(operations),
            rounded(rate),
            bytes(memory::resident()),
        )
    })
}

/// Does `work`, and shows meanwhile what it is `doing`, and for how long.
pub(crate) fn during<T>(doing: &str, work: impl FnOnce() -> T) -> T {
    with_spinner(work, |elapsed| {
        let (seconds, used) = (elapsed.as_secs(), bytes(memory::resident()));
        format!("{doing} for {seconds} s, {used} in use; Ctrl-C ends it early")
    })
}

/// Takes random runs with `work`, and shows their number meanwhile.
pub(crate) fn simulating<T>(watch: &Watch, work: impl FnOnce() -> T) -> T {
    with_spinner(work, |elapsed| {
        let (runs, steps) =
            (rounded(watch.progress().distinct), rounded(watch.progress().generated));
        format!(
            "simulating for {} s: {runs} runs, {steps} steps; Ctrl-C ends it early",
            elapsed.as_secs()
        )
    })
}

/// Runs `work`, and shows a spinner with `line` meanwhile. `line` gets the elapsed time.
fn with_spinner<T>(work: impl FnOnce() -> T, line: impl Fn(Duration) -> String + Send) -> T {
    if batch::is_within() || !std::io::stderr().is_terminal() {
        return work();
    }
    std::thread::scope(|scope| {
        let (done, finished) = channel::<()>();
        scope.spawn(move || {
            let began = Instant::now();
            let bar = ProgressBar::new_spinner();
            let style = ProgressStyle::with_template("{spinner:.cyan} {msg}");
            let bar = if let Ok(style) = style { bar.with_style(style) } else { bar };
            while finished.recv_timeout(REFRESH) == Err(RecvTimeoutError::Timeout) {
                bar.tick();
                bar.set_message(for_terminal(&line(began.elapsed())));
            }
            bar.finish_and_clear();
        });
        let outcome = work();
        drop(done);
        outcome
    })
}
