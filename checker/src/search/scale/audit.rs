//! Verifies the levels that another build has saved, before a search relies on them.
//!
//! Opening the checkpoint has run each saved local transition again. The journal says nothing about inputs without an
//! effect, about the environment or about properties, so each level must also pass these checks:
//!
//! - Its states have as many successors as they had.
//! - Each state is a successor of a state in the level before. In a large level, a sample is checked.
//! - The same properties are violated or reached, in all its states.
//! - Its states have the same keys, by which the files refer to them.

use super::block_file::BlockFile;
use super::checkpoint::Checkpoint;
use super::halt::Halt;
use super::row_blocks::RowBlocks;
use super::runs::sum_of_tags;
use super::storage::{Context, Explored};
use crate::search::spaces::interned::Survey;
use crate::search::spaces::{Shown, Sink, Space};
use crate::search::strategies::breadth_first::{lock, merge};

const OTHER_KEYS: &str = "its states had other hashes there";

/// State of the verification between two levels.
pub(super) struct Audit<'a> {
    context: &'a Context<'a>,
    /// Number of levels to verify, which is the same in all processes.
    levels: u32,
    /// Survey of the previous level. Its number of generated states is that of all processes.
    parents: Option<Survey>,
}

impl<'a> Audit<'a> {
    pub(super) fn new(context: &'a Context<'a>, levels: u32) -> Self {
        Audit { context, levels, parents: None }
    }

    pub(super) fn covers(&self, level: u32) -> bool {
        level < self.levels && !self.context.is_beyond_depth(level)
    }

    /// Compares the number of events that lead to a level. Needs only the journal, so a changed model is refused
    /// before it would replace a damaged file.
    pub(super) fn compare_events(&self, level: u32, checkpoint: &Checkpoint) -> Result<(), Halt> {
        let here = self.parents.as_ref().map(|parents| parents.generated);
        let compared = match here.zip(checkpoint.generated(level)) {
            Some((here, there)) if here != there => Err(Halt::OtherModel(format!(
                "the number of events in step {level} is {there} there, and {here} here"
            ))),
            _ => Ok(()),
        };
        self.context.exchange.gather(compared).map(drop)
    }

    /// Verifies the states of a level. Returns `shown` with the properties that they show in this build.
    /// `has_saved_parents` says that the level was explored from the very rows that were verified last.
    pub(super) fn verify(
        &mut self,
        (level, explored): (u32, &Explored),
        files: &[BlockFile],
        has_saved_parents: bool,
        mut shown: Shown,
    ) -> Result<Shown, Halt> {
        let parents = self.parents.take().filter(|_| has_saved_parents);
        let surveyed = self.survey((level, explored), files, parents.as_ref(), &mut shown);
        let own = surveyed.as_ref().map_err(Halt::clone).and_then(|survey| {
            let saved = files.get(1).map(|keys| sum_of_tags(keys, &explored.files[1]));
            Ok(Share {
                states: explored.own,
                generated: survey.generated,
                tags: survey.sum_of_tags,
                saved_tags: saved.unwrap_or(Ok(survey.sum_of_tags))?,
                shown: shown.clone(),
            })
        });
        let mut shares = self.context.exchange.gather(own.map_err(Halt::of_other_build))?;
        let saved_tags = shares.iter().map(|one| one.saved_tags).fold(0, u32::wrapping_add);
        // Each process has all rows of the first levels, but only its own keys.
        if shares[0].states == explored.states {
            shares.truncate(1);
        }
        if shares.iter().map(|one| one.tags).fold(0, u32::wrapping_add) != saved_tags {
            return Err(Halt::OtherModel(OTHER_KEYS.to_owned()));
        }
        self.parents.insert(surveyed?).generated = shares.iter().map(|one| one.generated).sum();
        shares.into_iter().for_each(|one| merge(&mut shown, one.shown));
        Ok(shown)
    }

    /// Surveys the rows of this process on all threads, and adds the properties that they show to `shown`.
    fn survey(
        &self,
        (level, explored): (u32, &Explored),
        files: &[BlockFile],
        parents: Option<&Survey>,
        shown: &mut Shown,
    ) -> Result<Survey, Halt> {
        let Context { space, plan, watch, workers, .. } = *self.context;
        let wanted = plan.wanted_at(level, shown);
        let blocks = &explored.files[0];
        // In memory, the last column of a row with symmetry is the tag of its parent.
        let has_tags = files.len() == 1 && space.renamings() > 1;
        let of_threads = self.context.share(blocks.len(), |thread, tasks| {
            let mut worker = lock(&workers[thread]);
            let mut sink = Sink::of_everything(watch, &plan.limits, &wanted);
            let mut survey = Survey::expecting(explored.own);
            let mut reader = RowBlocks::new(space.width() + 1);
            let mut rows = Vec::new();
            for task in tasks {
                reader.read(&files[0], blocks[task], &mut rows)?;
                if let Some(parents) = parents {
                    let mut rows = rows.chunks_exact(reader.width);
                    rows.try_for_each(|row| find_parent(row, parents, has_tags))?;
                }
                worker.survey(&rows, self.covers(level + 1), &mut survey, &mut sink);
            }
            Ok((survey, sink.shown))
        })?;
        let mut whole = Survey::expecting(explored.own);
        for (survey, seen) in of_threads {
            whole.add(survey);
            merge(shown, seen);
        }
        Ok(whole)
    }
}

/// What one process has found in its part of a level. Tags are summed up.
#[derive(serde::Serialize, serde::Deserialize)]
struct Share {
    states: u64,
    generated: u64,
    tags: u32,
    saved_tags: u32,
    shown: Shown,
}

fn find_parent(saved: &[u32], parents: &Survey, has_tag: bool) -> Result<(), Halt> {
    let (last, row) = saved.split_last().expect("a row has columns");
    if has_tag && parents.lacks_tag(*last) {
        return Err(Halt::OtherModel(OTHER_KEYS.to_owned()));
    }
    if parents.lacks_successor(row) {
        return Err(Halt::OtherModel("an event led to another state there".to_owned()));
    }
    Ok(())
}
