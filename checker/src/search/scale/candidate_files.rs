//! Keeps the candidates of a level until its end: their rows with the process that has found them, and their keys
//! with the processes that own them.

use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use zerocopy::IntoBytes;

use super::block_file::{Block, BlockFile};
use super::halt::Halt;
use super::row_blocks::RowBlocks;
use super::runs::{Entry, PARTS, entry, part_of};
use super::storage::Context;
use crate::search::common::error::UNSUPPORTED;
use crate::search::strategies::breadth_first::lock;
use crate::search::visited::Candidates;

/// Number of candidates in a batch above which a larger batch saves no time.
const LARGEST_BATCH: u64 = 1 << 20;

/// Candidates of one level in one process.
pub(super) struct CandidateFiles<'a> {
    context: &'a Context<'a>,
    /// Rows of the candidates that this process has found.
    pub(super) rows: BlockFile,
    /// Groups of blocks in `rows`, each after the index of its first candidate.
    pub(super) batches: Mutex<Vec<(u32, Vec<Block>)>>,
    /// Number of candidates in `batches`.
    pub(super) count: AtomicU64,
    /// Entries of the candidates that this process owns.
    entries: BlockFile,
    /// For each part, its blocks in `entries`.
    parts: Mutex<Vec<Vec<Block>>>,
}

/// Candidates that one thread has found and not passed on yet.
pub(super) struct Batch {
    pub(super) candidates: Candidates,
    /// Number of candidates at which the batch is passed on.
    full: usize,
    blocks: Vec<Block>,
    writer: RowBlocks,
    entries: Vec<Entry>,
}

impl<'a> CandidateFiles<'a> {
    pub(super) fn new(context: &'a Context<'a>) -> Self {
        let file = |name| BlockFile::new(context.disk.map(|disk| disk.join(name)));
        CandidateFiles {
            context,
            rows: file("quorate-candidates.rows"),
            batches: Mutex::default(),
            count: AtomicU64::new(0),
            entries: file("quorate-candidates.keys"),
            parts: Mutex::new(vec![Vec::new(); PARTS]),
        }
    }

    /// Creates the batch of a thread that helps to expand this number of states. A candidate in a batch takes about
    /// 50 bytes, and all batches together take less than a twentieth of the limit on memory.
    pub(super) fn batch(&self, states: u64) -> Batch {
        let Context { space, plan, workers, .. } = *self.context;
        let room = plan.limits.memory.map_or(u64::MAX, |all| all / (1024 * workers.len() as u64));
        let full = 1 << room.min(8 * states).clamp(1 << 10, LARGEST_BATCH).ilog2();
        let (candidates, writer) = (Candidates::expecting(full), RowBlocks::new(space.width() + 1));
        let entries = Vec::with_capacity(candidates.found.capacity());
        Batch { candidates, full, blocks: Vec::new(), writer, entries }
    }

    /// Stores the latest rows of a batch, and passes the batch on if it is full.
    pub(super) fn store(&self, batch: &mut Batch) -> Result<(), Halt> {
        if !batch.candidates.rows.is_empty() {
            batch.blocks.push(batch.writer.write(&batch.candidates.rows, &self.rows)?);
            batch.candidates.rows.clear();
        }
        match batch.candidates.found.len() >= batch.full {
            true => self.pass_on(batch),
            false => Ok(()),
        }
    }

    /// Passes the keys of a stored batch to their owners, and empties the batch.
    pub(super) fn pass_on(&self, batch: &mut Batch) -> Result<(), Halt> {
        let (exchange, found) = (self.context.exchange, &batch.candidates.found);
        if found.is_empty() {
            return Ok(());
        }
        let first = self.count.fetch_add(found.len() as u64, Relaxed);
        assert!(
            first + (found.len() as u64) < u64::from(u32::MAX),
            "one process finds more than four billion states in one level, {UNSUPPORTED}"
        );
        lock(&self.batches).push((first as u32, std::mem::take(&mut batch.blocks)));
        let mut sizes = vec![0u32; exchange.count * PARTS];
        found.iter().for_each(|one| sizes[part_of(one.key(), exchange.count)] += 1);
        let begins = sizes.iter().scan(0, |end, size| Some(std::mem::replace(end, *end + size)));
        let mut next: Vec<u32> = begins.collect();
        batch.entries.resize(found.len(), Entry::default());
        for (index, one) in (first as u32..).zip(found) {
            let next = &mut next[part_of(one.key(), exchange.count)];
            batch.entries[*next as usize] = entry(*one, exchange.index, index);
            *next += 1;
        }
        let mut entries = batch.entries.as_bytes();
        for (owner, sizes) in sizes.as_chunks::<PARTS>().0.iter().enumerate() {
            let own;
            (own, entries) =
                entries.split_at(sizes.iter().sum::<u32>() as usize * size_of::<Entry>());
            match owner == exchange.index {
                true => self.own(sizes.iter().copied(), own)?,
                false if own.is_empty() => {}
                false => exchange.send(owner, [sizes.as_bytes(), own].concat())?,
            }
        }
        batch.candidates.found.clear();
        Ok(())
    }

    /// Stores the candidates in a message from another process: the size of each part, and then the entries.
    pub(super) fn receive(&self, message: &[u8]) -> Result<(), Halt> {
        let (sizes, entries) = message.split_at(PARTS * size_of::<u32>());
        self.own(sizes.as_chunks().0.iter().copied().map(u32::from_ne_bytes), entries)
    }

    /// Stores candidates that this process owns. `sizes` has their number in each part.
    fn own(&self, sizes: impl Iterator<Item = u32>, entries: &[u8]) -> Result<(), Halt> {
        let sizes = sizes.map(|size| size as usize * size_of::<Entry>());
        let blocks = self.entries.append_all(entries, sizes)?;
        let mut parts = lock(&self.parts);
        let filled = parts.iter_mut().zip(blocks).filter(|(_, block)| block.bytes > 0);
        filled.for_each(|(part, block)| part.push(block));
        Ok(())
    }

    /// Replaces the content of `entries` by the candidates in one part.
    pub(super) fn read_part(&self, part: usize, entries: &mut Vec<Entry>) -> Result<(), Halt> {
        let blocks = std::mem::take(&mut lock(&self.parts)[part]);
        let bytes: u64 = blocks.iter().map(|block| block.bytes).sum();
        entries.resize(bytes as usize / size_of::<Entry>(), Entry::default());
        let mut rest = entries.as_mut_bytes();
        for block in blocks {
            let own;
            (own, rest) = rest.split_at_mut(block.bytes as usize);
            self.entries.read_into(block, own)?;
        }
        Ok(())
    }
}

impl Drop for CandidateFiles<'_> {
    fn drop(&mut self) {
        self.rows.delete();
        self.entries.delete();
    }
}
