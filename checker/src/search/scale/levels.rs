//! Loop over the levels of a search: restores each level from the checkpoint if possible, and explores it otherwise.

use stateright::Expectation;

use super::audit::Audit;
use super::block_file::BlockFile;
use super::checkpoint::{Checkpoint, SavedLevel};
use super::halt::Halt;
use super::repetition::{self, Holding};
use super::settings::ScaleReport;
use super::storage::{Context, Explored, Storage};
use crate::search::common::report::Cut;
use crate::search::spaces::Shown;
use crate::search::spaces::interned::EventCounts;
use crate::search::strategies::breadth_first::lock;

/// A search, with what its complete levels have shown.
pub(super) struct Levels<'a> {
    pub(super) context: &'a Context<'a>,
    pub(super) properties: &'a [&'static str],
    pub(super) audit: Audit<'a>,
    pub(super) storage: Box<dyn Storage + 'a>,
    pub(super) checkpoint: Option<Checkpoint>,
    /// Random number of this run, which is the same in all processes.
    pub(super) run: u64,
    pub(super) shown: Shown,
    /// Last complete level that has states.
    pub(super) depth: u32,
    /// First level with a state that violates an `always` property.
    pub(super) first_violation: Option<u32>,
    /// Events that this process has counted in the complete levels.
    pub(super) events: EventCounts,
    pub(super) report: ScaleReport,
    /// See [`Scale::on_repetition`](super::Scale::on_repetition). `None` once it was called.
    pub(super) on_repetition: Option<&'a (dyn Fn(&str) + Sync)>,
}

impl Levels<'_> {
    /// Goes from level to level until the search has its result. Returns whether all states were explored.
    pub(super) fn explore(&mut self) -> Result<bool, Halt> {
        let Context { plan, watch, .. } = *self.context;
        for level in 0.. {
            let explored = match self.restore(level)? {
                Some(explored) => explored,
                None => self.explore_level(level)?,
            };
            self.report.disk_bytes +=
                explored.files.iter().flatten().map(|block| block.bytes).sum::<u64>();
            if explored.states == 0 {
                break;
            }
            self.depth = level;
            let mut properties = plan.expectations.iter().zip(&self.shown);
            if properties.any(|(kind, shown)| *kind == Expectation::Always && shown.is_some()) {
                self.first_violation.get_or_insert(level);
            }
            watch.set_level(level, explored.own);
            if plan.finish.is_met(|index| self.shown[index].is_some()) {
                return Ok(false);
            }
            if plan.limits.states.is_some_and(|limit| watch.progress().distinct > limit) {
                return Err(Halt::of_cut(Cut::States));
            }
        }
        Ok(true)
    }

    /// Takes over a level from the checkpoint, if all processes have saved it in the same run and undamaged.
    fn restore(&mut self, level: u32) -> Result<Option<Explored>, Halt> {
        let context = self.context;
        let Some(checkpoint) = self.checkpoint.as_mut().filter(|_| !context.is_beyond_depth(level))
        else {
            return Ok(None);
        };
        if self.audit.covers(level) {
            self.audit.compare_events(level, checkpoint)?;
        }
        let is_recorded = checkpoint.generated(level).is_some();
        let taken = checkpoint.take(context, level, self.storage.paths(level));
        let own = taken.as_ref().map(|taken| Holding {
            directory: context.checkpoint.map_or(String::new(), |path| path.display().to_string()),
            is_recorded,
            run: taken.as_ref().map(|(saved, _)| saved.run),
            has_next: self.storage.paths(level + 1).iter().any(|path| path.exists()),
        });
        let all = context.exchange.gather(own.map_err(Halt::clone))?;
        if let Some(reason) = repetition::reason(level, &all)
            && let Some(tell) = self.on_repetition.take()
        {
            tell(&reason);
        }
        let Some((mut saved, files)) =
            taken?.filter(|_| all.iter().all(|one| one.run == all[0].run))
        else {
            return Ok(None);
        };
        if self.audit.covers(level) {
            let has_saved_parents = checkpoint.has_saved_parents.contains(&level);
            let before = self.shown.clone();
            let shown =
                self.audit.verify((level, &saved.explored), &files, has_saved_parents, before)?;
            let differs = |index: &usize| {
                checkpoint.is_judged[*index]
                    && shown[*index].is_some() != saved.shown[*index].is_some()
            };
            if let Some(index) = (0..shown.len()).find(differs) {
                let name = self.properties[index];
                return Err(Halt::OtherModel(format!(
                    "the property `{name}` had another result there"
                )));
            }
            saved.shown = shown;
        }
        self.storage.restore(level, &saved.explored, files)?;
        context.watch.add(saved.explored.distinct, saved.explored.generated);
        saved.bounds.iter().for_each(|bound| context.space.note_bound(bound));
        self.events.add(&saved.events);
        self.shown = saved.shown;
        self.report.restored_levels += u32::from(saved.explored.states > 0);
        self.report.restored_states += saved.explored.distinct;
        Ok(Some(saved.explored))
    }

    fn explore_level(&mut self, level: u32) -> Result<Explored, Halt> {
        let context = self.context;
        let explored = self.storage.explore(level, &mut self.shown)?;
        let mut events = EventCounts::default();
        context.workers.iter().for_each(|worker| events.add(&lock(worker).take_counts()));
        self.events.add(&events);
        let Some(checkpoint) = self.checkpoint.as_mut().filter(|_| !context.is_beyond_depth(level))
        else {
            return Ok(explored);
        };
        let (shown, bounds) = (self.shown.clone(), context.space.noted_bounds());
        let mut saved = SavedLevel { level, run: self.run, explored, shown, bounds, events };
        context.exchange.gather(checkpoint.add(context, &mut saved, self.storage.paths(level)))?;
        if self.audit.covers(level + 1) {
            self.survey_again(level, &saved.explored)?;
        }
        Ok(saved.explored)
    }

    /// Passes a level that has replaced a damaged one to the audit, which compares the next level with it.
    fn survey_again(&mut self, level: u32, explored: &Explored) -> Result<(), Halt> {
        let paths = self.storage.paths(level).into_iter();
        let files: Vec<_> = paths.map(|path| BlockFile::new(Some(path))).collect();
        self.audit.verify((level, explored), &files, false, self.shown.clone()).map(drop)
    }
}
