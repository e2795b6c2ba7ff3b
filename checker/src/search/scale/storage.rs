//! Interface between the loop over the levels and the two ways to store states, and what both ways share.

use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use serde::{Deserialize, Serialize};

use super::block_file::{Block, BlockFile};
use super::exchange::Exchange;
use super::halt::Halt;
use super::settings::ScaleError;
use crate::search::common::error::guarded;
use crate::search::common::finish_condition::Plan;
use crate::search::common::path::Trail;
use crate::search::common::threads::Threads;
use crate::search::common::untyped_values::Part;
use crate::search::common::watch::Watch;
use crate::search::spaces::Shown;
use crate::search::spaces::interned::{Interned, Worker};
use crate::search::strategies::breadth_first::lock;

/// Everything that the parts of one search share.
pub(super) struct Context<'a> {
    pub(super) space: &'a Interned<'a>,
    pub(super) plan: &'a Plan,
    pub(super) watch: &'a Watch,
    pub(super) workers: &'a [Mutex<Worker<'a>>],
    pub(super) threads: &'a Threads,
    pub(super) exchange: &'a Exchange<'a>,
    /// Directory for the journal and the rows of states.
    pub(super) checkpoint: Option<&'a Path>,
    /// Directory for the keys of visited states and for candidates.
    pub(super) disk: Option<&'a Path>,
}

/// Result of exploring a level. Counts are those of all processes.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Explored {
    /// Number of states in the level. With symmetry, each of them stands for several `distinct` ones.
    pub(super) states: u64,
    pub(super) distinct: u64,
    /// Number of successors of the previous level, repetitions included.
    pub(super) generated: u64,
    /// Number of the level's states that this process expands.
    pub(super) own: u64,
    /// Blocks of each file that this process has written for the level.
    pub(super) files: Vec<Vec<Block>>,
}

/// A way to store the states of a search. Each level is either restored or explored, in the order of the levels.
pub(super) trait Storage {
    /// Returns the paths of the files of a level, in the order of [`Explored::files`].
    fn paths(&self, level: u32) -> Vec<PathBuf>;

    /// Takes over a level from its files, which have been verified.
    fn restore(
        &mut self,
        level: u32,
        explored: &Explored,
        files: Vec<BlockFile>,
    ) -> Result<(), Halt>;

    /// Finds the states of a level, writes its files, and adds its counts to the watch. Adds the properties that its
    /// states show to `shown`. Beyond the limit on depth, only finds out whether there is a new state.
    fn explore(&mut self, level: u32, shown: &mut Shown) -> Result<Explored, Halt>;

    /// Returns the number of stored states, those of an incomplete level included.
    fn states(&self) -> u64;

    /// Returns the path to each of these states.
    fn trails(&self, shown: &Shown) -> Result<Vec<Option<Trail<Part>>>, Halt>;
}

/// Returns the path of one of the files of a level.
pub(super) fn level_file(directory: Option<&Path>, level: u32, kind: &str) -> Option<PathBuf> {
    directory.map(|directory| directory.join(format!("level-{level:04}.{kind}")))
}

impl Context<'_> {
    pub(super) fn other_checkpoint(&self, difference: String) -> ScaleError {
        let directory = self.checkpoint.map(Path::to_owned).unwrap_or_default();
        ScaleError::OtherCheckpoint { directory, difference }
    }

    /// Whether the states of this level lie beyond the limit on depth, and are therefore not stored.
    pub(super) fn is_beyond_depth(&self, level: u32) -> bool {
        level > 0 && self.plan.limits.depth == Some(level - 1)
    }

    /// Lets all threads share `count` tasks, and returns the result of each thread. `work` gets the index of its
    /// thread, and the indices of the tasks that this thread is to do. The tasks end early if a thread fails or
    /// panics, or if another process stops. If the search is asked to stop, the result is an error.
    pub(super) fn share<T: Send>(
        &self,
        count: usize,
        work: impl Fn(usize, &mut dyn Iterator<Item = usize>) -> Result<T, Halt> + Sync,
    ) -> Result<Vec<T>, Halt> {
        let next = AtomicUsize::new(0);
        let on_thread = |thread: usize| {
            let goes_on = |task: &usize| {
                *task < count && self.watch.stopped().is_none() && !self.exchange.is_halted()
            };
            let mut tasks = std::iter::from_fn(|| Some(next.fetch_add(1, Relaxed)).filter(goes_on));
            let result =
                guarded(|| work(thread, &mut tasks)).unwrap_or_else(|error| Err(error.into()));
            result.inspect_err(|_| next.store(count, Relaxed))
        };
        let results = self.threads.share(count, on_thread).into_iter().collect::<Result<_, _>>()?;
        Halt::unless_stopped(self.watch).map(|()| results)
    }

    /// Runs code of the model with the worker of the first thread.
    pub(super) fn with_worker<T>(
        &self,
        work: impl FnOnce(&mut Worker<'_>) -> T,
    ) -> Result<T, Halt> {
        Ok(guarded(|| work(&mut lock(&self.workers[0])))?)
    }
}
