//! Records runs on all cores, and hands them over in their order, so that no result depends on the number of cores.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::io::IsTerminal;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::mpsc::channel;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressStyle};
use recorder::seeded::{Recipe, SeededRun};
use recorder::{Progress, Recorded};
use tempfile::TempDir;

use crate::harness::output::record::print_line;
use crate::shared::files;
use crate::shared::output::formatting::counted;
use crate::shared::progress::REFRESH;
use crate::shared::runtime::error::Failure;
use crate::shared::runtime::waiting;

/// Longest time between two lines about the progress, if stderr is no terminal.
const LINE_EVERY: Duration = Duration::from_secs(30);

/// Time of the first such line. The next ones come after twice the time so far, so that a slow start shows early.
const FIRST_LINE: Duration = Duration::from_secs(2);

/// Number of runs for each thread that may wait on the disk for an earlier one.
const MOST_WAITING: usize = 16;

/// A run whose files are deleted with it.
pub(super) struct Run {
    pub(super) recipe: Recipe,
    pub(super) folder: TempDir,
    pub(super) progress: Arc<Progress>,
    pub(super) end: Result<(Recorded, SeededRun), recorder::Error>,
}

/// Records recipes in parallel, each in a temporary folder, and shows the progress.
pub(super) struct Runner<'a> {
    directory: &'a Path,
    threads: usize,
    bar: ProgressBar,
    /// The time after the beginning at which the next line is due.
    next_line: Cell<Duration>,
    state: RefCell<String>,
    /// What the earliest run that has not ended was last seen doing.
    pub(super) activity: RefCell<String>,
    /// The files of the earliest run that Ctrl-C or the time limit has kept from its verdict.
    pub(super) stopped: Cell<Option<TempDir>>,
}

impl Runner<'_> {
    pub(super) fn new(directory: &Path, threads: usize) -> Runner<'_> {
        let bar = ProgressBar::new_spinner();
        if let Ok(style) = ProgressStyle::with_template("{spinner:.cyan} {elapsed} {wide_msg}") {
            bar.set_style(style);
        }
        Runner {
            directory,
            threads,
            bar,
            next_line: Cell::new(FIRST_LINE),
            state: RefCell::default(),
            activity: RefCell::default(),
            stopped: Cell::new(None),
        }
    }

    /// Shows the state of the search.
    pub(super) fn show(&self, state: String) {
        self.state.replace(state);
    }

    /// Shows that state, and what a run is doing.
    fn refresh(&self, run: &Progress) {
        self.activity.replace(activity_of(run));
        let line = format!("{}; now {}", self.state.borrow(), self.activity.borrow());
        let now = self.bar.elapsed();
        if now >= self.next_line.get() && !std::io::stderr().is_terminal() {
            self.next_line.set(now + now.min(LINE_EVERY));
            self.announce(&line);
        }
        self.bar.set_message(line);
    }

    /// Prints a line that stays.
    pub(super) fn announce(&self, line: &str) {
        let line = format!("{:6.1} s  {line}", self.bar.elapsed().as_secs_f64());
        self.without_bar(|| print_line(&line));
    }

    pub(super) fn finish(&self) {
        self.bar.finish_and_clear();
    }

    pub(super) fn without_bar<T>(&self, work: impl FnOnce() -> T) -> T {
        self.bar.suspend(work)
    }

    /// Returns the first thing that `examine` finds in the runs of some recipes. Gives up at Ctrl-C or the time limit.
    pub(super) fn first<T>(
        &self,
        recipes: impl Iterator<Item = Recipe>,
        mut examine: impl FnMut(Run) -> Result<Option<T>, Failure>,
    ) -> Result<Option<T>, Failure> {
        let (sender, ended) = channel();
        let mut waiting = BTreeMap::new();
        let found = std::thread::scope(|scope| {
            let mut running = Running::default();
            let (mut recipes, mut next) = (recipes.enumerate().fuse(), 0);
            while waiting::why_over().is_none() {
                if let Some(run) = waiting.remove(&next) {
                    next += 1;
                    if let Some(found) = examine(run)? {
                        return Ok(Some(found));
                    }
                } else if running.0.len() < self.threads
                    && waiting.len() < MOST_WAITING * self.threads
                    && let Some((number, recipe)) = recipes.next()
                {
                    let folder = TempDir::with_prefix_in(".run-", self.directory)
                        .map_err(|error| files::unwritable(self.directory, error))?;
                    let (progress, sender) =
                        (Arc::clone(running.0.entry(number).or_default()), &sender);
                    scope.spawn(move || {
                        let end = recipe.record(folder.path(), &progress);
                        drop(sender.send((number, Run { recipe, folder, progress, end })));
                    });
                } else if running.0.is_empty() {
                    break;
                } else if let Ok((number, run)) = ended.recv_timeout(REFRESH) {
                    running.0.remove(&number);
                    waiting.insert(number, run);
                }
                running.0.values().next().inspect(|run| self.refresh(run));
            }
            Ok(None)
        });
        if waiting::why_over().is_some() {
            waiting.extend(ended.try_iter());
            self.stopped.set(waiting.pop_first().map(|(_, run)| run.folder));
        }
        found
    }
}

fn activity_of(run: &Progress) -> String {
    let (status, operations) = (run.status(), run.counts().operations);
    match (status.is_empty(), operations) {
        (true, 0) if run.counts().faults > 0 => "between two faults".to_owned(),
        (true, 0) => "starting".to_owned(),
        (false, 0) => status,
        (true, _) => format!("at {}", counted(operations, "operation")),
        (false, _) => format!("{status}, after {}", counted(operations, "operation")),
    }
}

/// The runs that have begun, by their numbers. They are stopped once nobody waits for them.
#[derive(Default)]
struct Running(BTreeMap<usize, Arc<Progress>>);

impl Drop for Running {
    fn drop(&mut self) {
        self.0.values().for_each(|progress| progress.stop.store(true, Relaxed));
    }
}
