//! Settings and results of a search with a checkpoint, on disk, or in several processes.

use std::path::PathBuf;
use std::time::Duration;

use crate::search::common::error::SearchError;

/// Settings of a large search: the directories for its states, and the other processes that share them.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct Scale<'a> {
    /// Directory in which each complete level is saved. A search continues with the levels that it finds there. No
    /// two searches, and no two processes of one search, may use a directory at the same time.
    pub checkpoint: Option<PathBuf>,
    /// Directory for the visited states, which then take no memory. The directory is also the checkpoint, unless
    /// `checkpoint` names another one.
    pub disk: Option<PathBuf>,
    /// Connections to the other processes of the search. Each of them must call the search with the same arguments.
    pub peers: Option<&'a dyn Peers>,
    /// Names and values that identify the system and the program, such as `("the scope", "small")`. The
    /// search refuses a checkpoint or a process with other values.
    pub identity: Vec<(String, String)>,
    /// Names in `identity` that identify the build of the program. If one of their values or the version of this crate
    /// differs in a checkpoint, the search verifies that the system behaves alike on the saved states.
    pub build: Vec<String>,
    /// Names in `identity` whose values may differ in a checkpoint, because the caller knows that the system is the same.
    /// With any such name, the saved states of another build are not verified.
    pub trusted: Vec<String>,
    /// Names in `identity` that a checkpoint may lack, because it can be older than they are.
    pub optional: Vec<String>,
    /// Gets a sentence with the reason as soon as the search repeats work because a journal lacks a level. Called at
    /// most once in each process. [`ScaleReport::damaged`] has the other reason for repeated work.
    pub on_repetition: Option<&'a (dyn Fn(&str) + Sync)>,
}

/// Connections of one process to the other processes of a search. Messages from one process to another arrive in the
/// order of sending.
pub trait Peers: Sync {
    /// Returns the index of this process, which is less than [`Peers::count`].
    fn index(&self) -> usize;
    /// Returns the number of processes, this one included.
    fn count(&self) -> usize;
    /// Sends a message to another process. May wait for the network, but never for a call of
    /// [`Peers::receive`] by the receiver.
    ///
    /// # Errors
    /// A process has ended or cannot be reached. The text says which one.
    fn send(&self, to: usize, message: Vec<u8>) -> Result<(), String>;
    /// Returns the next message with the index of its sender, or `None` if none arrives within `wait`.
    ///
    /// # Errors
    /// No message is left, and a process has ended or cannot be reached. The text says which one.
    fn receive(&self, wait: Duration) -> Result<Option<(usize, Vec<u8>)>, String>;
}

/// Facts about a search with a [`Scale`], beside those in its [`Report`](crate::search::common::report::Report).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ScaleReport {
    /// Number of processes.
    pub processes: usize,
    /// Number of levels that were read from the checkpoint, and not explored again.
    pub restored_levels: u32,
    /// Number of distinct states in these levels.
    pub restored_states: u64,
    /// Files of the checkpoint that were damaged or missing. Their content was copied or computed again.
    pub damaged: Vec<String>,
    /// Properties that are newer than a trusted checkpoint. The report has them only if it has a path for them.
    pub unjudged: Vec<&'static str>,
    /// Size of the saved levels of all processes, in bytes.
    pub disk_bytes: u64,
    /// Number of bytes that the processes have sent to each other about states.
    pub sent_bytes: u64,
    /// Accident that has ended the search early.
    pub accident: Option<Accident>,
}

/// Reason other than a limit for which a search has ended early. The search is inconclusive, and a later one
/// continues from its checkpoint.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub enum Accident {
    /// There is no room for this file.
    #[error("the disk has no room for {0}")]
    DiskFull(String),
    /// A file cannot be read or written. The text names the file and the reason.
    #[error("{0}")]
    File(String),
    /// A process has ended or cannot be reached. The text says which one.
    #[error("{0}")]
    ProcessLost(String),
}

/// Reason why a search with a [`Scale`] has no report.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ScaleError {
    /// The model is at fault.
    #[error(transparent)]
    Search(#[from] SearchError),
    /// The options or the system do not allow such a search. The text says why.
    #[error("{0}")]
    Unsupported(String),
    /// The directory has the checkpoint of another search.
    #[error("{} has the checkpoint of another search: {difference}", directory.display())]
    OtherCheckpoint {
        /// Directory of the checkpoint.
        directory: PathBuf,
        /// First difference between the two searches.
        difference: String,
    },
    /// Another process was started for another search.
    #[error("process {process} runs another search: {difference}")]
    OtherProcess {
        /// Index of this process, counted from 1.
        process: usize,
        /// First difference between the two searches.
        difference: String,
    },
    /// The search could not begin. The text names the directory or the process, and the reason.
    #[error("{0}")]
    NotBegun(String),
}
