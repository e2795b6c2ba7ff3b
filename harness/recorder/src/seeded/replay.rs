//! Reads what a deterministic recording has saved for its replay, and compares two runs.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;

use formats::directory::histories_of_test;
use serde::Serialize;

use super::changes::Changes;
use super::outside::{REPLAY, SCHEMA, SeededRun, checksum, digest_text};
use super::recipe::Recipe;
use super::sdk_output::SDK_OUTPUT;
use super::stopping::StoppedCluster;
use crate::journal::WATCHES;
use crate::{Error, FAULTS, HISTORY, System};

/// The comparison of a recording with its replay.
#[derive(Debug, Default, Serialize)]
pub struct Replayed {
    /// The virtual second in which threads first made other calls, counted from before the start of the cluster.
    pub diverges_in_second: Option<u64>,
    /// The first difference in the history, and in each other file that has one.
    pub differences: Vec<Difference>,
    /// The programs and other files of the recording that have changed, or that the replay has not read.
    pub changed_inputs: Vec<String>,
    /// The environment variables that have other values now.
    pub changed_variables: Vec<String>,
}

/// The first line of a file that a replay has written differently.
#[derive(Debug, Serialize)]
pub struct Difference {
    /// Path within the recording.
    pub file: String,
    /// Number of the line, from 1.
    pub line: usize,
    /// The old line, unless the file had ended.
    pub recorded: Option<String>,
    /// The new line, likewise.
    pub replayed: Option<String>,
}

impl Replayed {
    /// Whether the calls, the history and the logs were the same.
    #[must_use]
    pub fn is_same(&self) -> bool {
        self.diverges_in_second.is_none() && self.differences.is_empty()
    }
}

impl SeededRun {
    /// Reads the description of the deterministic recording in a directory.
    ///
    /// # Errors
    /// There is none, or it cannot be replayed.
    pub fn read(directory: &Path) -> Result<SeededRun, Error> {
        let path = directory.join(REPLAY);
        if !path.is_file() {
            let what = format!(
                "is a directory without {REPLAY}, which `record --deterministic` writes at its end"
            );
            return Err(Error::file(directory, what));
        }
        let text = base::text::read(&path)
            .map_err(|error| Error::file(&path, format!("cannot be read: {error}")))?;
        let what = match serde_json::from_str::<SeededRun>(&text) {
            Err(error) => format!("does not describe a deterministic recording: {error}"),
            Ok(run) if run.schema != SCHEMA => {
                format!("has the schema {}, but only {SCHEMA} can be read", run.schema)
            }
            Ok(run) if run.interrupted => {
                "is of a recording that was interrupted, which no seed repeats".to_owned()
            }
            Ok(run) => return Ok(run),
        };
        Err(Error::file(&path, what))
    }

    /// Returns the programs and other files of the recording that have changed since.
    #[must_use]
    pub fn changed_inputs(&self) -> Vec<String> {
        let changed = self.inputs.iter().filter(|(path, old)| checksum(path) != **old);
        changed.map(|(path, _)| path.clone()).collect()
    }

    /// Returns the recipe of a replay into the new `directory`, with the program's `own` systems. The saved commands,
    /// working directory and environment are used only if the recording `is_trusted`.
    ///
    /// # Errors
    /// It has commands but is not trusted, the `changes` do not fit it, or it cannot be recorded here.
    pub fn recipe_of_replay(
        &self,
        directory: &Path,
        own: &[&dyn System],
        is_trusted: bool,
        changes: &Changes,
    ) -> Result<Recipe, Error> {
        let (mut recipe, program) = (self.recipe.clone(), self.recipe.program());
        let system = recipe.system(own, &program)?;
        if !is_trusted && recipe.has_commands(own) {
            return Err(Error::Plan(format!(
                "this recording has commands or settings, which run only with --trust, in the directory and with the \
                 variables that its {REPLAY} names:\n  {}",
                recipe.commands(system).join("\n  ")
            )));
        }
        if !is_trusted || !recipe.working_directory.is_dir() {
            recipe.move_here();
        }
        changes.apply(&mut recipe, system)?;
        recipe.prepare(system, directory)?;
        Ok(recipe)
    }

    /// Compares this run with the beginning of it that a `stopped` replay should be. `directories` has the files of both.
    #[must_use]
    pub fn compared_until(&self, stopped: &StoppedCluster, directories: [&Path; 2]) -> Replayed {
        let is_other = |(second, digest): &(&u64, &u64)| {
            self.digests.get(second) != Some(&digest_text(**digest))
        };
        let is_cut_off = |Difference { recorded, replayed, .. }: &Difference| {
            replayed
                .as_ref()
                .is_none_or(|new| recorded.as_ref().is_some_and(|old| old.starts_with(new)))
        };
        let differences = self.recipe.differences(directories).into_iter();
        Replayed {
            diverges_in_second: stopped
                .run
                .digests
                .iter()
                .find(is_other)
                .map(|(second, _)| *second),
            differences: differences.filter(|one| !is_cut_off(one)).collect(),
            ..Replayed::default()
        }
    }

    /// Compares this run with another `run` of its recipe. `directories` has the files of both.
    #[must_use]
    pub fn compared(&self, run: &SeededRun, directories: [&Path; 2]) -> Replayed {
        let seconds = self.digests.keys().chain(run.digests.keys());
        let inputs = self.inputs.iter().filter(|(path, old)| match run.inputs.get(*path) {
            Some(new) => new != *old,
            None => run.inputs.values().all(|moved| moved != *old),
        });
        let (old, new) = (&self.recipe.environment, &run.recipe.environment);
        let variables = old.keys().chain(new.keys().filter(|name| !old.contains_key(*name)));
        Replayed {
            diverges_in_second: seconds
                .filter(|at| self.digests.get(at) != run.digests.get(at))
                .min()
                .copied(),
            differences: run.recipe.differences(directories),
            changed_inputs: inputs.map(|(path, _)| path.clone()).collect(),
            changed_variables: variables
                .filter(|name| old.get(*name) != new.get(*name))
                .cloned()
                .collect(),
        }
    }
}

impl Recipe {
    /// Returns the first difference in each file that two runs have written into their `directories`.
    fn differences(&self, directories: [&Path; 2]) -> Vec<Difference> {
        let of_test = BTreeSet::from_iter(directories.into_iter().flat_map(histories_of_test));
        let files = [HISTORY, SDK_OUTPUT, FAULTS, WATCHES].map(str::to_owned);
        // With a test, that file has only a header, and is deleted at the end.
        let files = files.into_iter().filter(|file| file != HISTORY || self.test.is_none());
        let files = files.chain(of_test).chain(self.logs());
        files.filter_map(|file| first_difference(file, directories)).collect()
    }

    /// Whether a replay would run commands or use settings from the saved file. The program may have systems of its `own`.
    #[must_use]
    pub fn has_commands(&self, own: &[&dyn System]) -> bool {
        let program = self.program();
        self.system(own, &program).map_or(true, |system| !self.commands(system).is_empty())
    }
}

fn first_difference(file: String, directories: [&Path; 2]) -> Option<Difference> {
    let [old, new] = directories.map(|directory| {
        let opened = Some(directory.join(&file))
            .filter(|path| path.is_file())
            .and_then(|path| File::open(path).ok());
        let lines = opened.into_iter().flat_map(|file| BufReader::new(file).split(b'\n'));
        lines.map(Result::ok).chain([None])
    });
    let (line, (old, new)) = (1..).zip(old.zip(new)).find(|(_, (old, new))| old != new)?;
    let text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).into_owned();
    Some(Difference { file, line, recorded: old.map(text), replayed: new.map(text) })
}
