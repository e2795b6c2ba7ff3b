//! Hands a process of a stopped cluster to gdb.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use recorder::seeded::StoppedProcess;

use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::interrupt;

/// Programs and libraries have the same paths outside the run. The ids of threads do not, which would confuse `libthread_db`.
const SETTINGS: [&str; 2] = ["set sysroot /", "set libthread-db-search-path /dev/null"];

/// Fails unless gdb can be started, so that nobody waits for a replay in vain.
pub(super) fn check_installed() -> Result<(), Failure> {
    Command::new("gdb").arg("--version").output().map(drop).map_err(|error| not_started(&error))
}

/// Lets the user work with gdb. It begins in the thread that has caused the stop.
pub(super) fn attach(process: &StoppedProcess, arguments: &[OsString]) -> Result<(), Failure> {
    let mut gdb = gdb_for(process);
    // In gdb, Ctrl-C only ends a command.
    let status = interrupt::ignoring(|| gdb.args(arguments).status());
    match status.map_err(|error| not_started(&error))? {
        status if status.success() => Ok(()),
        status => Err(Failure::new(Kind::Cluster, format!("gdb has ended with {status}"))),
    }
}

/// Writes the core of a process into a folder, and returns its path.
pub(super) fn write_core(process: &StoppedProcess, folder: &Path) -> Result<PathBuf, Failure> {
    let (name, mut gdb) = (format!("core.{}", process.id), gdb_for(process));
    gdb.args(["-nx", "-batch", "-ex", &format!("generate-core-file {name}")]);
    let output = gdb.current_dir(folder).stdin(Stdio::null()).output();
    let (output, path) = (output.map_err(|error| not_started(&error))?, folder.join(name));
    if output.status.success() && path.is_file() {
        return Ok(path);
    }
    let message = format!("gdb has written no core of the process {}", process.id);
    Err(Failure::new(Kind::Cluster, message).hint(String::from_utf8_lossy(&output.stderr).trim()))
}

fn gdb_for(process: &StoppedProcess) -> Command {
    let mut gdb = Command::new("gdb");
    gdb.arg("-q").args(SETTINGS.iter().flat_map(|setting| ["-iex", setting]));
    gdb.args(["-p", &process.real_thread.unwrap_or(process.real_id).to_string()]);
    gdb
}

fn not_started(error: &std::io::Error) -> Failure {
    Failure::new(Kind::Usage, format!("gdb cannot be started: {error}"))
        .hint("--gdb and --core need it; on Debian, `apt install gdb`")
}
