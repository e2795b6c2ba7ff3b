//! A test of the user's own, which runs in place of the clients: its commands in one run, and what became of them.

use serde::{Deserialize, Serialize};

/// The folder of a run with the files of its test.
pub(crate) const TEST: &str = "test";

/// The field of the line by which an SDK for assertions says that the system is ready.
pub(crate) const SETUP_COMPLETE: &str = "antithesis_setup";

/// The shell commands of one run.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Test {
    /// Runs alone, before all others and before the faults.
    pub(crate) first: Option<String>,
    /// Runs once, under faults.
    pub(crate) single: Option<String>,
    /// These run again and again under faults, beside each other.
    pub(crate) parallel: Vec<String>,
    /// Likewise, but beside no parallel or serial one.
    pub(crate) serial: Vec<String>,
    /// Likewise, beside any of these.
    pub(crate) anytime: Vec<String>,
    /// These run one after the other, once the faults have healed.
    pub(crate) last: Vec<String>,
    /// Whether the commands that still run at the end of the faults are killed, and not awaited.
    pub(crate) cuts_short: bool,
    /// Time that a command has to end, once no fault hinders it.
    pub(crate) patience_ms: u64,
    pub(crate) awaits_setup: AwaitsSetup,
    /// The user's model, by which the history of the test is checked.
    pub model: Option<String>,
}

/// The point of a run at which it waits for [`SETUP_COMPLETE`].
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum AwaitsSetup {
    /// Only if a node uses an SDK.
    #[default]
    BeforeTest,
    BeforeFaults,
    Never,
}

impl Test {
    /// Returns all commands, in the order of their stages.
    pub(crate) fn commands(&self) -> impl Iterator<Item = &String> {
        let repeated = self.parallel.iter().chain(&self.serial).chain(&self.anytime);
        self.first.iter().chain(&self.single).chain(repeated).chain(&self.last)
    }

    /// Whether commands are started for as long as the faults last.
    pub(crate) fn fills_the_run(&self) -> bool {
        self.single.is_none()
    }
}

/// What became of the commands of a run.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct TestResult {
    /// The commands that have ended with the exit code 0, once for each time.
    pub passed: Vec<String>,
    /// All others, except those that were killed on purpose.
    pub failures: Vec<TestFailure>,
    /// Whether there were commands for the time after the faults, and all have passed.
    pub has_passed_finally: bool,
    /// The time of the history at which the command that runs once has ended.
    pub single_end_ns: Option<u64>,
    /// The nodes that listened before the faults, and never again after them.
    pub out_of_service: Vec<String>,
}

/// A command that has failed, or has not ended.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct TestFailure {
    /// The command.
    pub command: String,
    /// Whether it has run after the faults.
    pub is_final: bool,
    /// Whether it was killed because its time was over.
    pub hangs: bool,
    /// Words that continue the command, such as `ended with exit code 1`.
    pub how: String,
    /// The time of the history at which it has ended.
    pub at_ns: u64,
    /// Its last lines of output.
    pub output: Vec<String>,
}

/// Returns the log of the commands that one thread runs, within the directory of a run.
pub(crate) fn log_of_lane(lane: usize) -> String {
    match lane {
        0 => format!("{TEST}/log"),
        _ => format!("{TEST}/log-{}", lane + 1),
    }
}
