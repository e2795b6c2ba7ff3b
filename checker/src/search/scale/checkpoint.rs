//! Checkpoint of a search: the files of its complete levels, and a journal that describes them.
//!
//! The first record of the journal identifies the search. Each other record describes a level, and defines the
//! components that were met since the previous record. If the files of a level are damaged, the level is explored again
//! from the one before, and its new record replaces the old one. Later levels stay valid, because the states of a level
//! are the same in every run, and components keep their numbers.
//!
//! Several builds can add to one journal, so each record names its own. Those of versions before 0.1.4 name none.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::block_file::BlockFile;
use super::exchange::encoded;
use super::halt::Halt;
use super::identity::Identity;
use super::journal::{COPIES, Journal, Writer};
use super::settings::Scale;
use super::storage::{Context, Explored};
use crate::search::spaces::Shown;
use crate::search::spaces::interned::{Definitions, EventCounts, Exported, Translation};
use crate::search::strategies::breadth_first::lock;

/// Description of a complete level.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedLevel {
    pub(super) level: u32,
    /// Random number of the run that has explored the level. Another run may divide the states differently among the
    /// processes, so all processes must have the level from the same run.
    pub(super) run: u64,
    pub(super) explored: Explored,
    /// Properties that this level and the earlier ones show.
    pub(super) shown: Shown,
    /// Bounds that have prevented an event in this process so far.
    pub(super) bounds: Vec<String>,
    /// Events that have led to the level, if the search counts them.
    pub(super) events: EventCounts,
}

/// An open checkpoint, from which levels are restored and to which levels are added.
pub(super) struct Checkpoint {
    writer: Writer,
    /// First record of a new journal. Written only with the first level, so that a search that another process
    /// refuses leaves no record.
    first: Option<Vec<u8>>,
    /// Levels of earlier runs that have not been restored yet.
    saved: BTreeMap<u32, SavedLevel>,
    /// Levels whose predecessor was not explored again since. Another run may choose other rows for symmetric states.
    pub(super) has_saved_parents: BTreeSet<u32>,
    /// Number of levels up to the last one that has to be verified, because another build has saved it.
    pub(super) unverified_levels: u32,
    /// Encoded identity of this build, with which each of its records ends.
    build: Vec<u8>,
    exported: Exported,
    /// For each property, whether the checkpoint has it.
    pub(super) is_judged: Vec<bool>,
    pub(super) damaged: Vec<PathBuf>,
    /// Size of the records in all copies of the journal.
    pub(super) journal_bytes: u64,
}

impl Checkpoint {
    /// Opens the checkpoint in a directory, or begins a new one, and stores the components that it defines. The
    /// search must have only the components of its initial states.
    pub(super) fn open(
        context: &Context<'_>,
        directory: &Path,
        (identity, properties): (&Identity, &[&str]),
        scale: &Scale<'_>,
    ) -> Result<Checkpoint, Halt> {
        let mut journal = Journal::open(directory)?;
        let first = journal.read()?;
        let mut is_judged = vec![true; properties.len()];
        if let Some(first) = &first {
            let there: Identity = postcard::from_bytes(first).map_err(unreadable)?;
            let (here, are_old) = identity.clone().without_additions(&there, scale, properties);
            if let Some(difference) = here.of_search(scale).difference(&there.of_search(scale)) {
                return Err(Halt::OtherModel(difference));
            }
            is_judged = are_old;
        }
        let build = encoded(&identity.of_build(scale));
        let mut numbers = Translation::new(&context.space.exported());
        let mut saved = BTreeMap::new();
        let mut has_saved_parents = BTreeSet::new();
        let mut unverified_levels = 0;
        let mut journal_bytes = 0;
        while let Some(record) = journal.read()? {
            journal_bytes += COPIES.len() as u64 * record.len() as u64;
            // Skips the import if the search has to stop, because it then restores and adds no level.
            if context.watch.stopped().is_some() {
                continue;
            }
            let ((level, definitions), writer): ((SavedLevel, Definitions), _) =
                postcard::take_from_bytes(&record).map_err(unreadable)?;
            // No record has the results of a property that is newer than the first record.
            let is_known = writer == build && !is_judged.contains(&false);
            let is_trusted = is_known || !scale.trusted.is_empty();
            import(context, &definitions, &mut numbers, is_trusted)?;
            if !is_trusted {
                unverified_levels = unverified_levels.max(level.level + 1);
            }
            has_saved_parents.insert(level.level);
            has_saved_parents.remove(&(level.level + 1));
            saved.insert(level.level, level);
        }
        Ok(Checkpoint {
            damaged: std::mem::take(&mut journal.damaged),
            writer: journal.into_writer()?,
            first: first.is_none().then(|| encoded(identity)),
            build,
            saved,
            has_saved_parents,
            unverified_levels,
            exported: context.space.exported(),
            is_judged,
            journal_bytes,
        })
    }

    /// Returns the number of generated states of a level that is saved, and not restored yet.
    pub(super) fn generated(&self, level: u32) -> Option<u64> {
        self.saved.get(&level).map(|saved| saved.explored.generated)
    }

    /// Returns a saved level with its files, after reading all of them. Returns `None` if the level was not saved,
    /// or if one of its files is damaged.
    pub(super) fn take(
        &mut self,
        context: &Context<'_>,
        level: u32,
        paths: Vec<PathBuf>,
    ) -> Result<Option<(SavedLevel, Vec<BlockFile>)>, Halt> {
        Halt::unless_stopped(context.watch)?;
        let Some(mut saved) = self.saved.remove(&level) else { return Ok(None) };
        let mut shown = saved.shown.into_iter();
        saved.shown =
            self.is_judged.iter().map(|is| if *is { shown.next()? } else { None }).collect();
        let mut files = Vec::new();
        for (path, blocks) in paths.into_iter().zip(&saved.explored.files) {
            let verify = |file: BlockFile| {
                let are_right = context.share(blocks.len(), |_, tasks| {
                    let mut buffer = Vec::<u8>::new();
                    Ok(tasks.filter(|task| file.read(blocks[*task], &mut buffer).is_err()).count()
                        == 0)
                });
                are_right.map(|are_right| (!are_right.contains(&false)).then_some(file))
            };
            match BlockFile::open(path.clone(), blocks).map(verify).transpose()?.flatten() {
                Some(file) => files.push(file),
                None => self.damaged.push(path),
            }
        }
        Ok((files.len() == saved.explored.files.len()).then_some((saved, files)))
    }

    /// Makes a level valid as soon as its files have reached the disk.
    pub(super) fn add(
        &mut self,
        context: &Context<'_>,
        level: &mut SavedLevel,
        files: Vec<PathBuf>,
    ) -> Result<(), Halt> {
        let workers: Vec<_> = context.workers.iter().map(lock).collect();
        let workers: Vec<_> = workers.iter().map(|worker| &**worker).collect();
        let definitions = context.space.export(&mut self.exported, &workers, true);
        let mut is_judged = self.is_judged.iter();
        level.shown.retain(|_| is_judged.next() == Some(&true));
        let mut record = encoded(&(&*level, definitions));
        record.extend(&self.build);
        self.has_saved_parents.remove(&(level.level + 1));
        self.journal_bytes += COPIES.len() as u64 * record.len() as u64;
        self.first.take().map_or(Ok(()), |first| self.writer.append(first, Vec::new()))?;
        self.writer.append(record, files)
    }

    /// Waits until all levels are valid.
    pub(super) fn finish(&mut self) -> Result<(), Halt> {
        self.writer.finish()
    }
}

/// Stores the components that a record defines. Unless it `is_trusted`, also compares all results of its transitions.
fn import(
    context: &Context<'_>,
    definitions: &Definitions,
    numbers: &mut Translation,
    is_trusted: bool,
) -> Result<(), Halt> {
    let is_alike = context.with_worker(|worker| {
        worker.import(definitions, numbers).is_some()
            && numbers.changes_nothing()
            && (is_trusted || context.space.behaves_like(definitions))
    });
    match is_alike.map_err(Halt::of_other_build)? {
        true => Ok(()),
        false => {
            Err(Halt::OtherModel("a handler of the protocol had another result there".to_owned()))
        }
    }
}

fn unreadable<E>(_: E) -> Halt {
    Halt::OtherModel("another version of the program has written it".to_owned())
}
