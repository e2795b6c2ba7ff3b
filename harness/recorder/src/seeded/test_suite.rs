//! The tests of a search: a command, or a folder of commands whose prefixes say when they run. Each run draws its own.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use fastrand::Rng;

use crate::own_test::AwaitsSetup;
use crate::{Error, Test};

const FIRST: &str = "first_";
const SINGLETON: &str = "singleton_driver_";
const PARALLEL: &str = "parallel_driver_";
const SERIAL: &str = "serial_driver_";
const ANYTIME: &str = "anytime_";
const EVENTUALLY: &str = "eventually_";
const FINALLY: &str = "finally_";
const HELPER: &str = "helper_";

/// The prefixes of the commands that run under faults. A folder needs one of them.
const UNDER_FAULTS: [&str; 4] = [PARALLEL, SERIAL, SINGLETON, ANYTIME];

/// Time that a command has in the run without faults. An endless test takes some seconds of real time to use it up.
const FIRST_PATIENCE: Duration = Duration::from_secs(300);

/// Time that it has later, beside twice the time that it took then. Even the longest timeouts of real systems are shorter.
const LATER_PATIENCE_MS: u64 = 120_000;

/// The commands that may share a run, by their prefixes.
#[derive(Clone, Default)]
struct Template(BTreeMap<&'static str, Vec<String>>);

/// All tests of a search, and what its first run has shown about them.
#[derive(Clone)]
pub struct TestSuite {
    templates: Vec<Template>,
    /// The programs in the folder that no run has, apart from those whose names say so.
    pub ignored: Vec<String>,
    /// The command that ends each run.
    pub final_test: Option<String>,
    /// The user's model for the histories.
    pub model: Option<String>,
    /// The time that a command has without faults, if the user has set it.
    pub patience: Option<Duration>,
    /// The time that a single command has taken without faults.
    pub(super) length_ms: Option<u64>,
    pub(super) awaits_setup: AwaitsSetup,
}

impl TestSuite {
    /// Takes the value of `--test`: a folder of commands, a folder of such folders, or else a shell command.
    ///
    /// # Errors
    /// A folder cannot be read, has no command for the time of the faults, or has one that cannot be executed.
    pub fn new(test: &str) -> Result<TestSuite, Error> {
        let mut ignored = Vec::new();
        let templates = match Path::new(test).is_dir() {
            true => templates_in(Path::new(test), &mut ignored)?,
            false => vec![Template(BTreeMap::from([(SINGLETON, vec![test.to_owned()])]))],
        };
        Ok(TestSuite {
            templates,
            ignored,
            final_test: None,
            model: None,
            patience: None,
            length_ms: None,
            awaits_setup: AwaitsSetup::default(),
        })
    }

    /// Returns all commands that any run can have.
    pub fn commands(&self) -> impl Iterator<Item = &String> {
        self.templates.iter().flat_map(|one| one.0.values().flatten()).chain(&self.final_test)
    }

    /// Returns the commands of a run. The first run prefers a single command, whose length it has to measure.
    pub(super) fn draw(&self, is_first: bool, random: &mut Rng) -> Test {
        let template = &self.templates[random.usize(..self.templates.len())];
        let has_others = !template.of(PARALLEL).is_empty() || !template.of(SERIAL).is_empty();
        let is_single = is_first || !has_others || random.bool();
        let single = random.choice(template.of(SINGLETON)).filter(|_| is_single).cloned();
        let repeated =
            |prefix| if single.is_some() { Vec::new() } else { template.of(prefix).to_vec() };
        // Such a command may destroy what another would look at, so a run has only one.
        let last = random.choice([template.of(EVENTUALLY), template.of(FINALLY)].concat());
        let is_eventually = last.as_ref().is_some_and(|one| template.of(EVENTUALLY).contains(one));
        let usual = match is_first {
            true => FIRST_PATIENCE.as_millis() as u64,
            false => LATER_PATIENCE_MS + 2 * self.length_ms.unwrap_or(0),
        };
        Test {
            first: random.choice(template.of(FIRST)).cloned(),
            parallel: repeated(PARALLEL),
            serial: repeated(SERIAL),
            anytime: template.of(ANYTIME).to_vec(),
            cuts_short: is_eventually && !(is_first && single.is_some()),
            single,
            last: last.into_iter().chain(self.final_test.clone()).collect(),
            patience_ms: self.patience.map_or(usual, |own| own.as_millis() as u64),
            awaits_setup: self.awaits_setup,
            model: self.model.clone(),
        }
    }
}

impl Template {
    fn of(&self, prefix: &str) -> &[String] {
        self.0.get(prefix).map_or(&[], Vec::as_slice)
    }

    /// Returns `None` if the folder has no command. Adds its other programs to the `ignored` ones.
    fn read(folder: &Path, ignored: &mut Vec<String>) -> Result<Option<Template>, Error> {
        let mut template = Template::default();
        for path in entries(folder)?.into_iter().filter(|path| !path.is_dir()) {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            let mut prefixes = UNDER_FAULTS.into_iter().chain([FIRST, EVENTUALLY, FINALLY]);
            let is_program = path.metadata().is_ok_and(|about| about.mode() & 0o111 != 0);
            let Some(prefix) = prefixes.find(|prefix| name.starts_with(prefix)) else {
                let is_unmeant = is_program && !name.starts_with(HELPER);
                ignored.extend(is_unmeant.then(|| path.display().to_string()));
                continue;
            };
            if !is_program {
                return Err(Error::file(&path, "is a test command, but is not executable"));
            }
            let word = path.to_str().and_then(|text| shlex::try_quote(text).ok());
            let word = word.ok_or_else(|| Error::file(&path, "has a name that is not UTF-8"))?;
            template.0.entry(prefix).or_default().push(word.into_owned());
        }
        if template.0.is_empty() {
            return Ok(None);
        }
        let has_driver = UNDER_FAULTS.iter().any(|prefix| template.0.contains_key(prefix));
        if has_driver { Ok(Some(template)) } else { Err(no_driver(folder)) }
    }
}

fn templates_in(folder: &Path, ignored: &mut Vec<String>) -> Result<Vec<Template>, Error> {
    let mut templates = Vec::from_iter(Template::read(folder, ignored)?);
    if templates.is_empty() {
        for inner in entries(folder)?.iter().filter(|path| path.is_dir()) {
            templates.extend(Template::read(inner, ignored)?);
        }
    }
    if templates.is_empty() { Err(no_driver(folder)) } else { Ok(templates) }
}

fn no_driver(folder: &Path) -> Error {
    let prefixes = UNDER_FAULTS.join(", ");
    Error::file(folder, format!("has no command whose name begins with one of {prefixes}"))
}

/// Returns the paths in a folder, in the order of their names.
fn entries(folder: &Path) -> Result<Vec<PathBuf>, Error> {
    let read = || folder.read_dir()?.map(|entry| Ok(entry?.path())).collect();
    let paths: std::io::Result<Vec<PathBuf>> = read();
    let mut paths =
        paths.map_err(|error| Error::file(folder, format!("cannot be read: {error}")))?;
    paths.sort();
    Ok(paths)
}
