//! Keeps the visited states in sorted runs, on disk or divided among processes. A level has three steps:
//!
//! 1. Each process expands its states. The rows of the successors stay with it, and their keys go to their owners.
//! 2. Each owner merges these keys with its runs, writes the new ones as the next run, and answers which are new.
//! 3. Each process keeps the rows of its new successors, as its states of the next level.
//!
//! States never move to another process. Therefore all processes explore the first levels completely, until a level
//! is large enough to be divided.
//!
//! Each run and each batch is read from its beginning to its end, side by side with the others. Nothing is looked up on
//! disk, except for the few blocks that a path needs. A key is stored with the smallest key among its parents, as in
//! memory, so a path is found backwards from run to run, and is then executed on the model.
//!
//! Such a search keeps its components in memory. To make them smaller, their largest lists reserve address space
//! instead of doubling, and the memo tables of nodes forget their entries when they have taken a fifth of the limit on
//! memory.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use zerocopy::IntoBytes;

use super::block_file::{Block, BlockFile};
use super::candidate_files::CandidateFiles;
use super::halt::Halt;
use super::row_blocks::{RowBlocks, rows_in_block};
use super::runs::{Merge, PARTS, Run};
use super::storage::{Context, Explored, Storage, level_file};
use crate::search::common::error::guarded;
use crate::search::common::path::Trail;
use crate::search::common::report::Cut;
use crate::search::common::untyped_values::Part;
use crate::search::spaces::{Shown, Sink, Space};
use crate::search::strategies::breadth_first::{lock, merge};
use crate::search::strategies::path_to_state::follow_keys;
use crate::search::visited::{Key, tag};

/// Number of states for each process from which the next level is divided among the processes.
const DIVIDED_FROM: u64 = 16;
/// Number of levels whose files stay open. The operating system limits the number of open files.
const MOST_OPEN: u32 = 100;

/// A breadth-first search whose visited states are in sorted runs.
pub(super) struct InRuns<'a> {
    context: &'a Context<'a>,
    runs: Vec<Run>,
    /// Rows of the states that this process expands next, with their blocks and their number.
    frontier: (BlockFile, Vec<Block>, u64),
    states: u64,
    /// Whether every process has all states of the latest level.
    is_copied: bool,
    /// Whether every process gets all states of the next level.
    copies_next: bool,
}

impl<'a> InRuns<'a> {
    pub(super) fn new(context: &'a Context<'a>) -> Self {
        let frontier = (BlockFile::new(None), Vec::new(), 0);
        InRuns {
            context,
            runs: Vec::new(),
            frontier,
            states: 0,
            is_copied: true,
            copies_next: true,
        }
    }

    fn files(&self, level: u32) -> [Option<PathBuf>; 3] {
        let Context { checkpoint, disk, .. } = *self.context;
        let files = [(checkpoint, "rows"), (disk, "keys"), (disk, "parents")];
        files.map(|(directory, kind)| level_file(directory, level, kind))
    }

    fn add(&mut self, explored: &Explored, rows: BlockFile, run: Run) {
        if self.runs.len() as u32 >= MOST_OPEN {
            run.heads.close();
            run.tails.close();
        }
        self.runs.push(run);
        self.frontier = (rows, explored.files[0].clone(), explored.own);
        self.states += explored.states;
        self.is_copied = self.copies_next;
        self.copies_next &= explored.states < DIVIDED_FROM * self.context.exchange.count as u64;
    }

    /// Makes the initial states the candidates. Returns their number and the properties that they show.
    fn begin(
        &self,
        candidates: &CandidateFiles<'_>,
        wanted: &[bool],
    ) -> Result<(u64, Shown), Halt> {
        let Context { space, plan, watch, workers, .. } = *self.context;
        let mut sink = Sink::of_everything(watch, &plan.limits, wanted);
        guarded(|| space.begin(&mut lock(&workers[0]), &mut sink))?;
        let (shown, mut batch, mut generated) = (sink.shown.clone(), candidates.batch(1), 0);
        for (key, _, state) in sink.into_successors() {
            generated += 1;
            if batch.candidates.offer(key, 0) {
                state.read(0..1, &mut batch.candidates.rows);
                batch.candidates.rows.push(1);
            }
        }
        candidates.store(&mut batch)?;
        candidates.pass_on(&mut batch).map(|()| (generated, shown))
    }

    /// Makes the successors of the frontier the candidates. Returns their number, repetitions included, and the
    /// properties that they show.
    fn expand(
        &self,
        candidates: &CandidateFiles<'_>,
        wanted: &[bool],
    ) -> Result<(u64, Shown), Halt> {
        let Context { space, plan, watch, workers, exchange, .. } = *self.context;
        let (file, blocks, states) = &self.frontier;
        let found = self.context.share(blocks.len(), |thread, tasks| {
            let mut worker = lock(&workers[thread]);
            let mut sink = Sink::of_everything(watch, &plan.limits, wanted);
            let (mut reader, mut batch) =
                (RowBlocks::new(space.width() + 1), candidates.batch(*states));
            let (mut rows, mut generated) = (Vec::new(), 0);
            for task in tasks {
                reader.read(file, blocks[task], &mut rows)?;
                generated += worker.find_candidates(&rows, &mut batch.candidates, &mut sink);
                candidates.store(&mut batch)?;
                exchange.poll(&|_, message| candidates.receive(message))?;
                watch.take_from_frontier((rows.len() / reader.width) as u64);
            }
            candidates.pass_on(&mut batch).map(|()| (generated, sink.shown))
        })?;
        Ok(together(found, wanted.len()))
    }

    /// Writes the keys of the new states that this process owns to `run`, and returns their number. Sets the bit
    /// in `is_new` for one candidate of each state, or sends its index to the process that has found it.
    fn merge(
        &self,
        candidates: &CandidateFiles<'_>,
        run: &mut Run,
        is_new: &Bits,
    ) -> Result<u64, Halt> {
        let exchange = self.context.exchange;
        let written = self.context.share(PARTS, |_, tasks| {
            let (mut merge, mut written) = (Merge::default(), Vec::new());
            let mut kept = vec![Vec::new(); exchange.count];
            for part in tasks {
                candidates.read_part(part, &mut merge.entries)?;
                merge.remove_known(part, &self.runs)?;
                written.push((part, merge.keep_new(run, &mut kept, self.copies_next)?));
                if kept.iter().map(Vec::len).sum::<usize>() >= ANSWERED_TOGETHER * exchange.count {
                    self.answer(&mut kept, is_new)?;
                }
            }
            self.answer(&mut kept, is_new).map(|()| written)
        })?;
        written.iter().flatten().for_each(|(part, (blocks, _))| run.parts[*part] = *blocks);
        Ok(written.iter().flatten().map(|(_, (_, states))| states).sum())
    }

    /// Tells each process which of its candidates are new, and empties these lists.
    fn answer(&self, kept: &mut [Vec<u32>], is_new: &Bits) -> Result<(), Halt> {
        let exchange = self.context.exchange;
        for (process, kept) in kept.iter_mut().enumerate().filter(|(_, kept)| !kept.is_empty()) {
            match process == exchange.index {
                true => is_new.set_all(kept.as_bytes())?,
                false => exchange.send(process, kept.as_bytes().to_vec())?,
            }
            kept.clear();
        }
        exchange.poll(&|_, indices| is_new.set_all(indices))
    }

    /// Copies the rows of the new candidates to `file`. Returns its blocks, the number of rows, and the number of
    /// distinct states that they stand for.
    fn keep(
        &self,
        candidates: &CandidateFiles<'_>,
        is_new: &Bits,
        file: &BlockFile,
    ) -> Result<(Vec<Block>, u64, u64), Halt> {
        let (width, batches) = (self.context.space.width() + 1, lock(&candidates.batches));
        let full =
            rows_in_block(candidates.count.load(Relaxed) / 2, self.context.workers.len()) * width;
        let kept = self.context.share(batches.len(), |_, tasks| {
            let (mut blocks, mut rows, mut new) = (RowBlocks::new(width), Vec::new(), Vec::new());
            let (mut written, mut states, mut distinct) = (Vec::new(), 0, 0);
            for (first, found) in tasks.map(|task| &batches[task]) {
                let mut indices = *first..;
                for block in found {
                    blocks.read(&candidates.rows, *block, &mut rows)?;
                    for (row, _) in
                        rows.chunks_exact(width).zip(&mut indices).filter(|(_, i)| is_new.has(*i))
                    {
                        (states, distinct) = (states + 1, distinct + u64::from(row[width - 1]));
                        new.extend_from_slice(row);
                        if new.len() >= full {
                            written.push(blocks.write(&new, file)?);
                            new.clear();
                        }
                    }
                }
            }
            written.extend((!new.is_empty()).then(|| blocks.write(&new, file)).transpose()?);
            Ok((written, states, distinct))
        })?;
        let blocks = kept.iter().flat_map(|own| &own.0).copied().collect();
        Ok((blocks, kept.iter().map(|own| own.1).sum(), kept.iter().map(|own| own.2).sum()))
    }

    /// Does the three steps of a level, which write to `rows` and `run`. Returns the counts, and the properties that
    /// the level shows.
    fn find(
        &self,
        level: u32,
        wanted: &[bool],
        rows: &BlockFile,
        run: &mut Run,
    ) -> Result<(Explored, Shown), Halt> {
        let (exchange, candidates) = (self.context.exchange, CandidateFiles::new(self.context));
        let found = match level {
            0 => self.begin(&candidates, wanted),
            _ => self.expand(&candidates, wanted),
        };
        let mut found = exchange.gather_after(found, &|_, message| candidates.receive(message))?;
        found.truncate(if self.is_copied { 1 } else { exchange.count });
        let (generated, shown) = together(found, wanted.len());

        let is_new = Bits::new(candidates.count.load(Relaxed));
        let owned = self.merge(&candidates, run, &is_new);
        let states =
            exchange.gather_after(owned, &|_, indices| is_new.set_all(indices))?.iter().sum();
        if self.context.is_beyond_depth(level) {
            return if states > 0 { Err(Halt::of_cut(Cut::Depth)) } else { Ok(Default::default()) };
        }

        let kept = self.keep(&candidates, &is_new, rows).and_then(|kept| {
            [rows, &run.heads, &run.tails].into_iter().try_for_each(BlockFile::complete)?;
            Ok(kept)
        });
        let distinct = exchange.gather(kept.as_ref().map(|kept| kept.2).map_err(Halt::clone))?;
        let distinct = if self.copies_next { distinct[0] } else { distinct.iter().sum() };
        let ((blocks, own, _), (heads, tails)) = (kept?, run.parts.iter().copied().unzip());
        Ok((
            Explored { states, distinct, generated, own, files: vec![blocks, heads, tails] },
            shown,
        ))
    }

    /// Returns the keys that each state on the path to `target` can have, beginning with the initial state. There
    /// can be several, because the runs have only tags of the parents' keys.
    fn back(&self, target: Key) -> Result<Vec<BTreeSet<Key>>, Halt> {
        let (mut levels, mut tags) = (Vec::new(), BTreeSet::from([tag(target)]));
        for run in self.runs.iter().rev() {
            let own = tags.iter().map(|tag| run.with_tag(*tag)).collect::<Result<Vec<_>, _>>();
            let mut found = self.context.exchange.gather(own.map(|own| own.concat()))?.concat();
            found.retain(|(key, _)| !levels.is_empty() || *key == target);
            if !found.is_empty() {
                tags = found.iter().map(|(_, parent)| *parent).collect();
                levels.push(found.iter().map(|(key, _)| *key).collect());
            }
        }
        levels.reverse();
        Ok(levels)
    }
}

impl Storage for InRuns<'_> {
    fn paths(&self, level: u32) -> Vec<PathBuf> {
        self.files(level).into_iter().flatten().collect()
    }

    fn restore(&mut self, _: u32, explored: &Explored, files: Vec<BlockFile>) -> Result<(), Halt> {
        let Ok([rows, heads, tails]) = <[BlockFile; 3]>::try_from(files) else {
            unreachable!("a level has three files")
        };
        let parts = explored.files[1].iter().copied().zip(explored.files[2].iter().copied());
        self.add(explored, rows, Run { heads, tails, parts: parts.collect() });
        Ok(())
    }

    fn explore(&mut self, level: u32, shown: &mut Shown) -> Result<Explored, Halt> {
        let (context, is_beyond) = (self.context, self.context.is_beyond_depth(level));
        let wanted = context.plan.wanted_at(level, shown);
        // Gives other names to the files of a level that is not kept, because a run without the limit on depth may
        // have saved this level.
        let files = self.files(if is_beyond { u32::MAX } else { level });
        let [rows, heads, tails] = files.map(BlockFile::new);
        let mut run = Run { heads, tails, parts: vec![Default::default(); PARTS] };
        let found = self.find(level, &wanted, &rows, &mut run);
        if found.is_err() || is_beyond {
            [&rows, &run.heads, &run.tails].into_iter().for_each(BlockFile::delete);
        }
        if found.is_err() || is_beyond || (self.is_copied && context.exchange.index > 0) {
            context.workers.iter().for_each(|worker| drop(lock(worker).take_counts()));
        }
        let (explored, seen) = found?;
        if !is_beyond {
            merge(shown, seen);
            context.watch.add(explored.distinct, explored.generated);
            self.add(&explored, rows, run);
        }
        Ok(explored)
    }

    fn states(&self) -> u64 {
        self.states
    }

    fn trails(&self, shown: &Shown) -> Result<Vec<Option<Trail<Part>>>, Halt> {
        let Context { space, watch, workers, .. } = *self.context;
        let keys = shown.iter().map(|key| key.map(|key| self.back(key)).transpose());
        let keys = keys.collect::<Result<Vec<_>, Halt>>()?;
        let trail = |keys: Vec<_>| follow_keys(space, &mut lock(&workers[0]), &keys, watch);
        Ok(guarded(|| keys.into_iter().map(|keys| keys.map(trail)).collect())?)
    }
}

/// Number of new states for each process from which an owner sends its answers.
const ANSWERED_TOGETHER: usize = 1 << 12;

/// Adds up the numbers of generated states that threads or processes have returned, and merges the properties that
/// they have seen.
fn together(found: Vec<(u64, Shown)>, properties: usize) -> (u64, Shown) {
    let (generated, mut shown) = (found.iter().map(|own| own.0).sum(), vec![None; properties]);
    found.into_iter().for_each(|(_, seen)| merge(&mut shown, seen));
    (generated, shown)
}

/// A bit for each candidate of a level.
struct Bits(Vec<AtomicU64>);

impl Bits {
    fn new(count: u64) -> Bits {
        Bits((0..count.div_ceil(64)).map(|_| AtomicU64::new(0)).collect())
    }

    /// Sets the bits with these indices, which have four bytes each.
    fn set_all(&self, indices: &[u8]) -> Result<(), Halt> {
        for index in indices.as_chunks().0.iter().copied().map(u32::from_ne_bytes) {
            self.0[index as usize / 64].fetch_or(1 << (index % 64), Relaxed);
        }
        Ok(())
    }

    #[inline]
    fn has(&self, index: u32) -> bool {
        self.0[index as usize / 64].load(Relaxed) >> (index % 64) & 1 != 0
    }
}
