//! The three roles of a test: it starts Quorate, is started by Quorate, or replays a counterexample.

use std::cell::Cell;
use std::path::{self, Path, PathBuf};
use std::process::{self, Command};
use std::{env, fs, io, panic, thread};

use crate::{Error, Node, Options, Server, adapter, program};

/// Tries random runs of a cluster, and prints and returns the report. `start` also restarts a server after a crash.
///
/// Quorate runs the calling test again in other processes, up to this call. There, earlier calls in the same test
/// return an empty report at once.
///
/// # Panics
///
/// With the counterexample, if an invariant is violated. With the reason, if there is no verdict.
#[track_caller]
pub fn simulate<S: Server>(start: impl AsyncFn(Node) -> S + Send, options: Options) -> String {
    match play_role(start, &options) {
        Ok(report) => {
            print!("{report}");
            report
        }
        Err(report) => panic!("{report}"),
    }
}

fn play_role<S: Server>(
    start: impl AsyncFn(Node) -> S + Send,
    options: &Options,
) -> Result<String, Error> {
    let mut test = Test::current()?;
    if let Ok(call) = env::var("QUORATE_ADAPTER") {
        let call: usize =
            call.parse().map_err(|_| format!("QUORATE_ADAPTER must be a number, not `{call}`"))?;
        if call != test.call {
            return Ok(String::new());
        }
        in_own_thread(|| adapter::serve(start, options, &test.folder))?;
        process::exit(0);
    }
    if let Some(folder) = env::var_os("QUORATE_REPLAY").filter(|folder| !folder.is_empty()) {
        let folder = path::absolute(folder)?;
        let requests = fs::read_to_string(folder.join("requests.jsonl")).map_err(|error| {
            format!("QUORATE_REPLAY: cannot read requests.jsonl in {}: {error}", folder.display())
        })?;
        if folder.file_name() != test.folder.file_name() {
            println!("Skipped, because QUORATE_REPLAY is not {}", test.folder.display());
            return Ok(String::new());
        }
        test.folder = folder;
        in_own_thread(|| adapter::replay(start, options, &requests))?;
        return Ok(program::replay(&test, options)?);
    }
    test.ensure_selectable()?;
    Ok(program::simulate(&test, options)?)
}

/// Leaves the runtime of a `#[tokio::test]`, within which no other could run.
fn in_own_thread(work: impl FnOnce() -> io::Result<()> + Send) -> io::Result<()> {
    // Unoptimised futures need much stack, and an overflow would count as a violation.
    let builder = thread::Builder::new().name("servers".into()).stack_size(64 << 20);
    thread::scope(|scope| {
        builder
            .spawn_scoped(scope, work)?
            .join()
            .unwrap_or_else(|cause| panic::resume_unwind(cause))
    })
}

/// One call of [`simulate`].
pub(crate) struct Test {
    name: String,
    /// The number of the call within its test, from 1.
    pub call: usize,
    /// The command that runs only this test.
    pub command: Vec<String>,
    pub folder: PathBuf,
}

impl Test {
    fn current() -> io::Result<Self> {
        thread_local!(static CALLS: Cell<usize> = const { Cell::new(0) });
        let call = CALLS.get() + 1;
        CALLS.set(call);
        // The test harness names each thread after its test. Without a harness, the thread is `main`.
        let name = thread::current().name().unwrap_or("unnamed").to_owned();
        let program = env::current_exe()?;
        let mut command = vec![program.display().to_string()];
        if name == "main" {
            command.extend(env::args().skip(1));
        } else {
            command
                .extend([&name, "--exact", "--include-ignored", "--nocapture"].map(String::from));
        }
        let folder = folder(&program, &name, call)?;
        Ok(Self { name, call, command, folder })
    }

    fn ensure_selectable(&self) -> Result<(), Error> {
        if self.name == "main" {
            return Ok(());
        }
        // A program without a harness ignores `--list`. The variable keeps it from starting itself for ever.
        let mut list = Command::new(&self.command[0]);
        let list =
            list.args(&self.command[1..]).arg("--list").env("QUORATE_ADAPTER", "0").output()?;
        if String::from_utf8_lossy(&list.stdout).contains(&format!("{}: test", self.name)) {
            return Ok(());
        }
        Err(format!("call `simulate` in the thread of the test, not in the thread `{}`", self.name)
            .into())
    }
}

/// Returns `target/quorate/PACKAGE/PROGRAM.TEST`, or the same below `.quorate` outside a target folder.
fn folder(program: &Path, test: &str, call: usize) -> io::Result<PathBuf> {
    let file = program.file_name().unwrap_or_default().to_string_lossy();
    // Cargo's hash changes with the profile and the dependencies, and a counterexample should outlive that.
    let stem =
        file.rsplit_once('-').filter(|(_, hash)| hash.len() == 16).map_or(&*file, |(stem, _)| stem);
    let suffix = if call > 1 { format!("-{call}") } else { String::new() };
    let target = program.ancestors().find(|folder| folder.join(".rustc_info.json").exists());
    let root = target.map_or(".quorate".into(), |target| target.join("quorate"));
    let package = env::var_os("CARGO_PKG_NAME").unwrap_or_default();
    path::absolute(root.join(package).join(format!("{stem}.{}{suffix}", test.replace("::", "."))))
}
