//! Searches directories for recordings at any depth, and finds each run once, however many links lead to it.

use std::collections::VecDeque;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustc_hash::FxHashMap;
use tempfile::TempDir;

use super::archive;
use super::found::{Found, FoundFile, RecordingFiles, Skipped};
use super::layouts::{self, RESULTS, Run, SERVERS, Tool, plain_name};
use crate::error::{Error, Problem};

/// The state of a search through the paths that the caller named.
#[derive(Default)]
pub(super) struct Walk {
    pub found: Found,
    /// The files and directories that were visited, by their paths without links, each with its name.
    visited: FxHashMap<PathBuf, String>,
    /// Number of times that a file or directory was visited again.
    repeats: usize,
    /// Links and copies that wait until all real directories were searched, so that runs get their real names.
    links: VecDeque<(PathBuf, bool)>,
    /// The archive that is being searched: its name, and its unpacked files.
    archive: Option<(PathBuf, Arc<TempDir>)>,
}

impl Walk {
    /// Finds the recordings that a path of the caller leads to. `go_on` is explained at [`super::find`].
    pub fn named(
        &mut self,
        path: &Path,
        go_on: &mut dyn FnMut(u64) -> io::Result<()>,
    ) -> Result<(), Error> {
        let unreadable =
            |error| Problem::Unreadable(error).at(0).in_file(&path.display().to_string());
        if let Some((report, run)) = report_around(path) {
            let before = self.found.recordings.len();
            self.add(run.files, true);
            if let Some(added) = self.found.recordings.get_mut(before) {
                added.completed_from = Some(report.display().to_string());
            }
        } else if path.is_dir() {
            entries(path).map_err(unreadable)?;
            self.tree(path)?;
        } else if archive::is_archive(path) {
            let folder = Arc::new(
                archive::unpack(path, layouts::has_ending_of_recording, go_on)
                    .map_err(unreadable)?,
            );
            self.archive = Some((path.to_owned(), Arc::clone(&folder)));
            self.tree(folder.path())?;
            self.archive = None;
        } else {
            self.file(path);
        }
        Ok(())
    }

    /// Adds a file that the caller named.
    fn file(&mut self, path: &Path) {
        let directory = path.parent().unwrap_or(Path::new(""));
        if Tool::Jepsen.writes(plain_name(path))
            && let Ok(entries) = entries(directory)
            && let Some(Run { tool: Tool::Jepsen, files, is_whole: true }) =
                layouts::run(directory, &entries)
        {
            // Remembers the run by its first history, because its other files contain the same operations.
            let first = files.first().and_then(|first| first.canonicalize().ok());
            if let Some(earlier) = first.as_ref().and_then(|first| self.visited.get(first)) {
                return self.skip(path, format!("belongs to the run of {earlier}"));
            }
            self.add(vec![path.to_owned()], true);
            let name = self.name(path);
            self.visited.extend(first.map(|first| (first, name)));
            return;
        }
        self.add(layouts::with_calls(path), false);
    }

    /// Searches a directory that the caller named, and everything below it.
    fn tree(&mut self, root: &Path) -> Result<(), Error> {
        let counts = |walk: &Walk| {
            let Found { recordings, skipped, errors } = &walk.found;
            (recordings.len(), skipped.len(), errors.len(), walk.repeats)
        };
        let before = counts(self);
        self.directory(root, false);
        while let Some((link, is_in_run)) = self.links.pop_front() {
            self.directory(&link, is_in_run);
        }
        if counts(self) == before {
            return Err(layouts::no_recording(&self.name(root)));
        }
        let added = &mut self.found.recordings[before.0..];
        if added.len() > 1 {
            added.iter_mut().for_each(|recording| recording.is_whole = true);
        }
        Ok(())
    }

    /// Searches a directory. Inside of a run, which `is_in_run` says, single files are logs of servers, so only
    /// further runs count there.
    fn directory(&mut self, directory: &Path, is_in_run: bool) {
        if !self.is_new(directory) {
            return;
        }
        let entries = match entries(directory) {
            Ok(entries) => entries,
            Err(error) => {
                let error = Problem::Unreadable(error).at(0).in_file(&self.name(directory));
                return self.found.errors.push(error);
            }
        };
        let run = layouts::run(directory, &entries);
        let tool = run.as_ref().map(|run| run.tool);
        let is_in_run = is_in_run || run.as_ref().is_some_and(|run| run.is_whole);
        if let Some(run) = run {
            self.run(directory, run);
        }
        let (folders, files): (Vec<_>, Vec<_>) =
            entries.into_iter().partition(|path| path.is_dir());
        // Real files come before links to them.
        let (links, files): (Vec<_>, Vec<_>) =
            files.into_iter().partition(|path| path.is_symlink());
        for path in files.into_iter().chain(links) {
            if !tool.is_some_and(|tool| tool.writes(plain_name(&path))) {
                self.other_file(path, is_in_run || tool.is_some());
            }
        }
        for path in folders {
            match tool {
                Some(Tool::Etcd) if layouts::client_number(&path).is_some() => {}
                Some(Tool::Jepsen) if plain_name(&path) == "independent" => {}
                Some(Tool::Recorder) if plain_name(&path) == "test" => {}
                _ if path.is_symlink() || layouts::is_link_name(&path) => {
                    self.links.push_back((path, is_in_run));
                }
                _ => self.directory(&path, is_in_run),
            }
        }
    }

    fn run(&mut self, directory: &Path, run: Run) {
        let Some(history) = run.files.first() else {
            let what = match run.tool {
                Tool::Recorder => "a run whose test has left no history",
                Tool::Etcd | Tool::Jepsen => "a run of Jepsen without history.edn or history.txt",
            };
            return self.skip(directory, what);
        };
        // Tools that copy a directory often replace a link by a copy of its target.
        let earlier = self.found.recordings.iter().filter_map(|other| other.files.first());
        let original = earlier.take_while(|_| layouts::is_link_name(directory)).find(|other| {
            other.path.file_name() == history.file_name() && are_equal(&other.path, history)
        });
        match original.map(|original| original.name.clone()) {
            Some(original) => self.skip(directory, format!("a copy of {original}")),
            None => self.add(run.files, run.is_whole || run.tool == Tool::Jepsen),
        }
    }

    /// Adds or skips a file that no known tool has written. `is_beside_run` says that it lies in a run.
    fn other_file(&mut self, path: PathBuf, is_beside_run: bool) {
        if !path.exists() {
            self.skip(&path, "a link that leads nowhere");
        } else if layouts::has_ending(&path, &["tar", "tgz", "zip"]) {
            self.skip(&path, "an archive, which is read only if it is named or unpacked");
        } else if !path.is_file() || layouts::is_watch(&path) {
            // Reading from a pipe or a device could take forever, and a watch has no operations.
        } else if !is_beside_run && layouts::has_ending_of_recording(&path) {
            match plain_name(&path) == RESULTS {
                true => self.skip(&path, "Jepsen's own verdict"),
                false => self.add(vec![path], false),
            }
        } else if layouts::has_ending(&path, &["jsonl", "ndjson", "edn"])
            && plain_name(&path) != SERVERS
        {
            self.skip(&path, "not a part of the run around it; name it to judge it");
        }
    }

    /// Adds a recording, without the files that were already found.
    fn add(&mut self, mut paths: Vec<PathBuf>, is_whole: bool) {
        paths.retain(|path| self.is_new(path));
        let archive = self.archive.as_ref().map(|(_, folder)| folder);
        let file =
            |path: PathBuf| FoundFile { name: self.name(&path), path, _archive: archive.cloned() };
        let files: Vec<FoundFile> = paths.into_iter().map(file).collect();
        if !files.is_empty() {
            self.found.recordings.push(RecordingFiles { files, is_whole, ..Default::default() });
        }
    }

    /// Whether a file or directory is visited for the first time. Lists it as skipped if it was visited by another
    /// name.
    fn is_new(&mut self, path: &Path) -> bool {
        let Ok(real) = path.canonicalize() else { return true };
        let name = self.name(path);
        let Some(earlier) = self.visited.get(&real) else {
            self.visited.insert(real, name);
            return true;
        };
        self.repeats += 1;
        if *earlier != name {
            self.skip(path, format!("leads to {earlier}"));
        }
        false
    }

    fn skip(&mut self, path: &Path, reason: impl Into<String>) {
        self.found.skipped.push(Skipped { name: self.name(path), reason: reason.into() });
    }

    /// Returns a path for messages. A path in an unpacked archive begins with the path of the archive.
    fn name(&self, path: &Path) -> String {
        let in_archive = self.archive.as_ref().and_then(|(name, folder)| {
            let rest = path.strip_prefix(folder.path()).ok()?;
            Some(if rest.as_os_str().is_empty() { name.clone() } else { name.join(rest) })
        });
        in_archive.as_deref().unwrap_or(path).display().to_string()
    }
}

/// Returns the entries of a directory, sorted. Leaves out hidden ones, whose names begin with a dot.
fn entries(directory: &Path) -> io::Result<Vec<PathBuf>> {
    let listed = if directory.as_os_str().is_empty() { Path::new(".") } else { directory };
    let mut entries = Vec::new();
    for entry in std::fs::read_dir(listed)? {
        let name = entry?.file_name();
        if !name.as_encoded_bytes().starts_with(b".") {
            entries.push(directory.join(name));
        }
    }
    entries.sort_unstable_by(|one, other| one.as_os_str().cmp(other.as_os_str()));
    Ok(entries)
}

/// Returns the directory and the files of a report of etcd, if `path` is the directory or a file of one of its
/// clients.
fn report_around(path: &Path) -> Option<(PathBuf, Run)> {
    let is_file = path.is_file() && Tool::Etcd.writes(plain_name(path));
    let mut client = if is_file { path.parent()?.to_owned() } else { path.to_owned() };
    // A path such as `.` does not show the name of its directory.
    if client.file_name().is_none() {
        client = Path::new(".").join(client).canonicalize().ok()?;
    }
    layouts::client_number(&client).filter(|_| client.is_dir())?;
    let report = client.parent()?;
    let run = layouts::run(report, &entries(report).ok()?).filter(|run| run.tool == Tool::Etcd)?;
    let shown = if report.as_os_str().is_empty() { Path::new(".") } else { report };
    Some((shown.to_owned(), run))
}

/// Whether two files have equal contents.
fn are_equal(one: &Path, other: &Path) -> bool {
    let length = |path: &Path| path.metadata().map(|data| data.len()).ok();
    let open = |path: &Path| std::fs::File::open(path).map(io::BufReader::new).ok();
    let bytes = |path: &Path| open(path).map(|file| io::Read::bytes(file).map_while(Result::ok));
    length(one) == length(other) && bytes(one).zip(bytes(other)).is_some_and(|(a, b)| a.eq(b))
}
