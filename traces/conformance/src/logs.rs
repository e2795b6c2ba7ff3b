//! The logs of one cluster in one format: how a format is declared, and where its reader puts the lines.

use base::pace::STEPS_BETWEEN_STOPS;
use serde::Serialize;

use crate::census::{Census, UncheckedFields};
use crate::cluster::servers::{Names, Server, Servers};
use crate::error::Error;
use crate::input::files::File;
use crate::input::rotation;
use crate::lines::evidence::{Contradiction, Cuts, Gaps};
use crate::lines::location::Location;
use crate::lines::observed_cluster::Cluster;
use crate::lines::quote::Quote;
use crate::lines::spool::{Place, Spool};

/// Tells long work whether to stop.
pub type Stop<'a> = &'a (dyn Fn() -> bool + Sync);

/// Greatest term or index that a log may contain, so that sums of them cannot overflow.
pub(crate) const GREATEST_NUMBER: u64 = 1 << 56;

/// Finds the index of the entry that made each version of the replicated data. Returns them by version.
pub type Versions = fn(&[&File]) -> Result<Vec<u64>, Error>;

/// A format of logs, whose reader makes the lines of one protocol.
pub struct Format {
    /// Name of the format in reports.
    pub name: &'static str,
    /// Word for one part of a file: `line` or `record`.
    pub unit: &'static str,
    /// Recognises a file by its first bytes, and by its beginning as text.
    pub(crate) recognises: fn(&[u8], &str) -> bool,
    /// Reads all files of this format.
    pub(crate) read: fn(&[&File], &mut Logs<'_>) -> Result<(), Error>,
    /// Translates the versions that clients see. `None` if they are indices of entries.
    pub versions: Option<Versions>,
}

/// The log of one server.
#[derive(Clone, Debug, Default)]
pub struct ServerLog {
    /// Number of its lines.
    pub lines: u64,
    /// Numbers of the files that contain the lines.
    pub files: Vec<u32>,
}

/// The lines of all servers, and facts about their files.
pub struct Logs<'a> {
    /// Names of the servers, including those that have no log.
    pub names: Names,
    pub(crate) spool: Spool,
    /// Names of the files, by the numbers that a [`Place`] has.
    pub files: Vec<String>,
    /// The log of each server, up to the last server that has one.
    pub servers: Vec<ServerLog>,
    /// Number of lines that say nothing about the protocol.
    pub skipped: u64,
    /// Remarks of the reader for the user.
    pub notes: Vec<String>,
    /// Evidence that the files lack.
    pub missing: Vec<String>,
    /// The first line of each kind in which a server doubts the replicated data.
    pub alarms: Vec<Quote>,
    /// The first line of each of the gravest kinds of errors.
    pub errors: Vec<Quote>,
    /// What is lost because compressed files are cut off.
    pub cuts: Cuts,
    pub(crate) census: Census,
    /// The reason why the lines get no verdict even if the model explains them all.
    pub why_inconclusive: Option<String>,
    /// Something that the model lacks, and that therefore also explains a line without a step.
    pub obstacle: Option<String>,
    /// What logs in this format may lack.
    pub gaps: Gaps,
    /// Whether the user vouches that nothing is missing.
    pub is_complete: bool,
    /// The first line that breaks an invariant, whatever the model says.
    pub contradiction: Option<Contradiction>,
    /// Whether the reader has compared several servers, which suffices for a verdict on a quiet cluster.
    pub is_compared: bool,
    /// The sentences of text logs.
    pub observed: Option<Cluster>,
    /// Number of those sentences that have lines.
    pub(crate) places: u64,
    /// Tells the cluster from the others in the same files.
    pub label: Option<String>,
    /// The clusters that were read before this one.
    pub(crate) earlier: Vec<Logs<'a>>,
    /// Number of lines whose server is not that of the line before.
    switches: u64,
    latest: Option<Server>,
    calls: u64,
    /// Ends all work on these logs early.
    pub stop: Stop<'a>,
}

impl<'a> Logs<'a> {
    pub(crate) fn new(stop: Stop<'a>) -> Logs<'a> {
        Logs {
            names: Names::default(),
            spool: Spool::new(),
            files: Vec::new(),
            servers: Vec::new(),
            skipped: 0,
            notes: Vec::new(),
            missing: Vec::new(),
            alarms: Vec::new(),
            errors: Vec::new(),
            cuts: Cuts::None,
            census: Census::default(),
            why_inconclusive: None,
            obstacle: None,
            gaps: Gaps::None,
            is_complete: false,
            contradiction: None,
            is_compared: false,
            observed: None,
            places: 0,
            label: None,
            earlier: Vec::new(),
            switches: 0,
            latest: None,
            calls: 0,
            stop,
        }
    }

    /// Forgets all lines, for a second reading.
    pub(crate) fn clear(&mut self) {
        *self = self.fresh();
    }

    fn fresh(&self) -> Self {
        Logs { is_complete: self.is_complete, ..Logs::new(self.stop) }
    }

    /// Begins the logs of a further cluster, which gets a report of its own.
    pub(crate) fn begin_cluster(&mut self, label: String) {
        if self.label.is_some() {
            let mut done = std::mem::replace(self, self.fresh());
            self.earlier = std::mem::take(&mut done.earlier);
            self.earlier.push(done);
        }
        self.label = Some(label);
    }

    /// Returns the names of the fields that the verdict does not cover.
    pub fn unchecked_fields(&self) -> UncheckedFields {
        self.census.unchecked()
    }

    /// Returns a place with the name of its file.
    pub fn location(&self, place: Place) -> Location {
        Location::of(place, &self.files)
    }

    /// Withholds the verdict, because a variable has vanished at this line of a log that writes no empty values.
    pub(crate) fn doubt_loss(&mut self, Place { file, line }: Place, variable: &str) {
        let file = &self.files[file as usize];
        self.why_inconclusive = Some(format!(
            "{file}:{line} lacks `{variable}`, which may be lost or only left out; also write null and 0"
        ));
    }

    /// Begins to read a file, and returns the place before its first line.
    pub(crate) fn begin(&mut self, file: &File) -> Place {
        self.files.push(file.name.clone());
        Place { file: self.files.len() as u32 - 1, line: 0 }
    }

    /// Appends a line to the log of a server.
    ///
    /// # Errors
    /// The temporary file cannot be written, or the caller has asked to stop.
    pub(crate) fn push<L: Serialize>(
        &mut self,
        server: Server,
        place: Place,
        line: &L,
    ) -> Result<(), Error> {
        if self.servers.len() <= usize::from(server) {
            self.servers.resize(usize::from(server) + 1, ServerLog::default());
        }
        let log = &mut self.servers[usize::from(server)];
        log.lines += 1;
        if log.files.last() != Some(&place.file) && !log.files.contains(&place.file) {
            log.files.push(place.file);
        }
        self.switches += u64::from(self.latest.replace(server).is_some_and(|last| last != server));
        self.spool.push(server, place, line)?;
        self.check_stop()
    }

    /// Counts a line that says nothing about the protocol.
    ///
    /// # Errors
    /// The caller has asked to stop.
    pub(crate) fn skip(&mut self) -> Result<(), Error> {
        self.skipped += 1;
        self.check_stop()
    }

    /// Adds a remark for the user.
    pub(crate) fn note(&mut self, note: String) {
        self.notes.push(note);
    }

    /// Adds a remark about evidence that the files lack.
    pub(crate) fn note_missing(&mut self, note: String) {
        self.missing.push(note.clone());
        self.note(note);
    }

    /// Notes a file that is cut off. If it is of no cluster, it may be the log of any server.
    pub(crate) fn note_cut(&mut self, file: &File, unit: &str) {
        self.missing.push(file.cut.sentence(&file.name, unit));
        let is_common = self.is_one_sequence() && self.files[0] == file.name;
        self.cuts = self.cuts.max(if is_common { Cuts::CommonEnd } else { Cuts::AnyLines });
        self.is_complete = false;
    }

    /// Calls `read` for each line of a text file that is not blank. `read` returns whether the line was about the
    /// protocol, or a description of its mistake. A wrong last line without a line break is left out with a note,
    /// because a server that is killed leaves such a line.
    ///
    /// # Errors
    /// The file cannot be read, or `read` has found a mistake.
    pub(crate) fn each_line(
        &mut self,
        file: &File,
        mut read: impl FnMut(&mut Self, Place, &str) -> Result<bool, Mistake>,
    ) -> Result<(), Error> {
        let (mut lines, start) = (file.text()?, self.begin(file));
        while let Some((line, text, is_whole)) = lines.next_line()? {
            file.cut.lies_after(line);
            let text = text.trim_ascii();
            if text.is_empty() {
                continue;
            }
            match read(self, Place { line, ..start }, text) {
                Ok(true) => {}
                Ok(false) => self.skip()?,
                Err(Mistake::Unfinished(_)) if !is_whole && line > 1 => {
                    self.note_missing(format!(
                        "{}:{line}: the last line is unfinished, and was left out",
                        file.name
                    ));
                }
                Err(Mistake::Unfinished(problem) | Mistake::InLine(problem)) => {
                    return Err(Error::at(&file.name, line, problem));
                }
                Err(Mistake::Other(error)) => return Err(error),
            }
        }
        Ok(())
    }

    pub(crate) fn check_stop(&mut self) -> Result<(), Error> {
        self.calls += 1;
        let stops = self.calls.is_multiple_of(STEPS_BETWEEN_STOPS) && (self.stop)();
        if stops { Err(Error::Stopped) } else { Ok(()) }
    }

    /// Returns whether the names of each server's files show their order, and that none is missing between them.
    pub fn has_all_files(&self) -> bool {
        let name = |file: u32| &*self.files[file as usize];
        // Readers that separate clusters also check the order themselves.
        self.label.is_some()
            || self
                .servers
                .iter()
                .flat_map(|log| log.files.windows(2))
                .all(|pair| rotation::is_next(name(pair[0]), name(pair[1])))
    }

    /// Returns the servers that have at least one line.
    pub fn logged(&self) -> Servers {
        (0..)
            .zip(&self.servers)
            .filter(|(_, log)| log.lines > 0)
            .map(|(server, _)| server)
            .collect()
    }

    /// Returns whether all lines are in one file, in which the servers take turns. The logs then end together unless
    /// it is cut, and the order of the lines shows which of several refused lines came first.
    pub fn is_one_sequence(&self) -> bool {
        self.files.len() == 1 && self.switches >= self.logged().len() as u64
    }
}

/// The reason why a reader refuses a line.
#[derive(Debug)]
pub(crate) enum Mistake {
    /// The line is wrong, as the text describes.
    InLine(String),
    /// The line ends too early, as the text describes.
    Unfinished(String),
    /// The cause is not in the line.
    Other(Error),
}

impl From<String> for Mistake {
    fn from(problem: String) -> Mistake {
        Mistake::InLine(problem)
    }
}

impl From<Error> for Mistake {
    fn from(error: Error) -> Mistake {
        Mistake::Other(error)
    }
}

impl From<serde_json::Error> for Mistake {
    fn from(error: serde_json::Error) -> Mistake {
        let text = error.to_string();
        let problem =
            text.rsplit_once(" at line ").map_or(&*text, |(problem, _)| problem).to_owned();
        match error.classify() {
            serde_json::error::Category::Eof => {
                Mistake::Unfinished(format!("the JSON is unfinished: {problem}"))
            }
            serde_json::error::Category::Syntax => {
                Mistake::InLine(format!("the line is not JSON: {problem}"))
            }
            _ => Mistake::InLine(problem),
        }
    }
}
