//! Keeps the visited states in a hash table, as every breadth-first search does, and saves each level after it is
//! complete.

use std::path::PathBuf;

use super::block_file::BlockFile;
use super::halt::Halt;
use super::row_blocks::RowBlocks;
use super::storage::{Context, Explored, Storage, level_file};
use crate::search::common::error::guarded;
use crate::search::common::path::Trail;
use crate::search::common::report::Cut;
use crate::search::common::untyped_values::Part;
use crate::search::spaces::Shown;
use crate::search::spaces::interned::{Interned, Rows};
use crate::search::strategies::breadth_first::{Frontier, Search, lock};
use crate::search::strategies::path_to_state::find_trail;

/// Number of chunks of the frontier whose states are saved as one block.
const CHUNKS_IN_BLOCK: usize = 16;

/// A breadth-first search whose visited states are in a hash table.
pub(super) struct InMemory<'a> {
    context: &'a Context<'a>,
    search: &'a Search<'a, Interned<'a>>,
    frontier: Frontier<Rows>,
}

impl<'a> InMemory<'a> {
    pub(super) fn new(context: &'a Context<'a>, search: &'a Search<'a, Interned<'a>>) -> Self {
        InMemory { context, search, frontier: Frontier(Vec::new()) }
    }

    /// Writes the frontier to the file of a level.
    fn save(&self, level: u32) -> Result<Explored, Halt> {
        let (context, visited) = (self.context, &self.search.visited);
        let file = BlockFile::new(level_file(context.checkpoint, level, "rows"));
        let groups = self.frontier.0.iter().flat_map(|own| own.chunks(CHUNKS_IN_BLOCK));
        let groups: Vec<&[Rows]> = groups.collect();
        let written = context.share(groups.len(), |thread, tasks| {
            let mut worker = lock(&context.workers[thread]);
            let (mut blocks, mut rows) = (RowBlocks::new(context.space.width() + 1), Vec::new());
            let write = |task: usize| {
                rows.clear();
                groups[task].iter().for_each(|chunk| worker.save(chunk, visited, &mut rows));
                blocks.write(&rows, &file)
            };
            tasks.map(write).collect::<Result<Vec<_>, Halt>>()
        });
        let written = written.and_then(|blocks| file.complete().map(|()| blocks.concat()));
        let files = vec![written.inspect_err(|_| file.delete())?];
        let states = self.frontier.states() as u64;
        Ok(Explored { states, own: states, files, ..Explored::default() })
    }
}

impl Storage for InMemory<'_> {
    fn paths(&self, level: u32) -> Vec<PathBuf> {
        level_file(self.context.checkpoint, level, "rows").into_iter().collect()
    }

    fn restore(
        &mut self,
        level: u32,
        explored: &Explored,
        files: Vec<BlockFile>,
    ) -> Result<(), Halt> {
        let (context, visited, saved) = (self.context, &self.search.visited, &explored.files[0]);
        self.frontier.0.clear();
        self.frontier.0 = context.share(saved.len(), |thread, tasks| {
            let mut worker = lock(&context.workers[thread]);
            let mut blocks = RowBlocks::new(context.space.width() + 1);
            let (mut rows, mut frontier) = (Vec::new(), Vec::new());
            for task in tasks {
                blocks.read(&files[0], saved[task], &mut rows)?;
                worker.restore((level, &rows), visited, &mut frontier);
                if visited.is_full() {
                    context.watch.stop(Cut::Memory);
                }
            }
            Ok(frontier)
        })?;
        Ok(())
    }

    fn explore(&mut self, level: u32, shown: &mut Shown) -> Result<Explored, Halt> {
        let Context { watch, workers, .. } = *self.context;
        let before = watch.progress();
        if level == 0 {
            let first = guarded(|| self.search.begin(&mut lock(&workers[0])))?;
            (self.frontier, *shown) = (Frontier(vec![first.chunks]), first.shown);
        } else {
            let frontier = Frontier(std::mem::take(&mut self.frontier.0));
            self.frontier = self.search.level(level - 1, frontier, workers, shown)?;
        }
        Halt::unless_stopped(watch)?;
        if self.context.is_beyond_depth(level) {
            return Ok(Explored::default());
        }
        let (saved, after) = (self.save(level)?, watch.progress());
        let generated = after.generated - before.generated;
        Ok(Explored { distinct: after.distinct - before.distinct, generated, ..saved })
    }

    fn states(&self) -> u64 {
        self.search.visited.len()
    }

    fn trails(&self, shown: &Shown) -> Result<Vec<Option<Trail<Part>>>, Halt> {
        let Context { space, watch, workers, .. } = *self.context;
        let trail =
            |key| find_trail(space, &mut lock(&workers[0]), &self.search.visited, key, watch);
        Ok(guarded(|| shown.iter().map(|shown| shown.map(trail)).collect())?)
    }
}
