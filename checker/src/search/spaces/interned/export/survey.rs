//! Runs the model on the saved rows of a level, to find out whether it is still the model that has saved them.

use rustc_hash::FxHashSet;

use crate::search::spaces::Sink;
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::spaces::interned::renamed_hashes::Canonical;
use crate::search::spaces::interned::rows::frontier_rows::Rows;
use crate::search::spaces::interned::successors::expand::TOGETHER;
use crate::search::spaces::interned::worker::Worker;
use crate::search::visited::{place, sum, tag};

/// Number of states up to which the samples of a level are complete. Bounds their memory.
const SAMPLED_STATES: u64 = 1 << 15;

/// A set of hashes that keeps only those up to a threshold.
struct Sample {
    threshold: u64,
    hashes: FxHashSet<u64>,
}

impl Sample {
    fn insert(&mut self, hash: u64) {
        if hash <= self.threshold {
            self.hashes.insert(hash);
        }
    }

    fn lacks(&self, hash: u64) -> bool {
        hash <= self.threshold && !self.hashes.contains(&hash)
    }
}

/// What this build makes of the saved rows of a level.
pub(crate) struct Survey {
    /// Number of successors, counted as a search counts generated states.
    pub(crate) generated: u64,
    /// Wrapping sum of the tags of all keys.
    pub(crate) sum_of_tags: u32,
    successors: Sample,
    tags: Sample,
}

impl Survey {
    pub(crate) fn expecting(states: u64) -> Survey {
        let threshold = u64::MAX / states.div_ceil(SAMPLED_STATES).max(1);
        let sample = || Sample { threshold, hashes: FxHashSet::default() };
        Survey { generated: 0, sum_of_tags: 0, successors: sample(), tags: sample() }
    }

    /// Adds the survey of other rows of the same level.
    pub(crate) fn add(&mut self, other: Survey) {
        self.generated += other.generated;
        self.sum_of_tags = self.sum_of_tags.wrapping_add(other.sum_of_tags);
        self.successors.hashes.extend(other.successors.hashes);
        self.tags.hashes.extend(other.tags.hashes);
    }

    /// Whether the sample proves that no surveyed state leads to this one.
    pub(crate) fn lacks_successor(&self, row: &[Number]) -> bool {
        self.successors.lacks(hash_of(row))
    }

    /// Whether the sample proves that no surveyed state has a key with this tag.
    pub(crate) fn lacks_tag(&self, tag: u32) -> bool {
        self.tags.lacks(hash_of_tag(tag))
    }
}

/// Ignores the last byte, which the visited set of a very deep search does not keep.
fn hash_of_tag(tag: u32) -> u64 {
    place(u64::from(tag >> u8::BITS))
}

fn hash_of(row: &[Number]) -> u64 {
    place(sum(row.iter().copied()))
}

impl Worker<'_> {
    /// Adds saved rows to a survey, and tells the sink which properties they show. Each row has one more column than
    /// a state, which is ignored. Successors get no key and are not looked up, which is the main work of a search.
    pub(crate) fn survey(
        &mut self,
        saved: &[Number],
        with_successors: bool,
        survey: &mut Survey,
        sink: &mut Sink<'_, Rows>,
    ) {
        self.refresh();
        self.unnoted = self.machine.unnoted_duplicates();
        self.readers = self.space.readers.wanted(sink);
        let width = self.width;
        let mut orbits = [0; TOGETHER];
        for group in saved.chunks(TOGETHER * (width + 1)) {
            self.rows.clear();
            for (row, orbit) in group.chunks_exact(width + 1).zip(&mut orbits) {
                *orbit = self.survey_state(&row[..width], survey, sink);
                self.rows.extend_from_slice(&row[..width]);
            }
            if with_successors {
                self.survey_successors(&orbits, survey);
            }
        }
    }

    /// Returns the number of states that the row stands for under symmetry reduction.
    fn survey_state(
        &mut self,
        row: &[Number],
        survey: &mut Survey,
        sink: &mut Sink<'_, Rows>,
    ) -> u32 {
        let Canonical { key, orbit } = match self.space.symmetry {
            Some(_) => self.canonical(row),
            None => Canonical { key: self.key(row), orbit: 1 },
        };
        survey.sum_of_tags = survey.sum_of_tags.wrapping_add(tag(key));
        survey.tags.insert(hash_of_tag(tag(key)));
        let shown = self.judge_all(row);
        self.show(row, shown, (!self.space.is_by_rows).then_some(key), sink);
        orbit
    }

    /// Adds the successors of [`Worker::rows`], each of which stands for as many states as `orbits` says.
    fn survey_successors(&mut self, orbits: &[u32], survey: &mut Survey) {
        self.load_states();
        self.find_moves(false);
        let mut entered = None;
        for index in 0..self.moves.len() {
            let step = self.moves[index];
            let parent = usize::from(step.parent);
            if entered.replace(parent) != Some(parent) {
                self.enter(parent);
            }
            if self.build(step) {
                survey.generated += u64::from(orbits[parent]);
                survey.successors.insert(hash_of(self.row.numbers(self.width)));
            }
            self.take_back();
        }
    }
}
