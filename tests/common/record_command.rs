//! Helpers for tests that start `quorate record`, watch the recording, and end it.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use serde_json::Value;

use super::{json, quorate};

/// Records into a new directory. Returns the exit code, the report, and the directory, whose folder `run` has
/// the recording.
pub fn record(arguments: &[&str]) -> (i32, Value, tempfile::TempDir) {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let out = directory.path().join("run");
    let out = out.to_str().expect("a path");
    let all = [&["record"], arguments, &["--out", out, "--format", "json"]].concat();
    let (code, report) = json(&quorate(), &all);
    (code, report, directory)
}

/// Reads a file of a recording that `record` has made.
pub fn read(directory: &tempfile::TempDir, name: &str) -> Vec<u8> {
    std::fs::read(directory.path().join("run").join(name)).expect("a file of the recording")
}

/// Panics unless the servers of a system are installed on this machine.
pub fn require(system: &str) {
    let present = match system {
        "zookeeper" => Path::new("/usr/share/java/zookeeper.jar").exists() && runs("java"),
        "redis" => runs("redis-server"),
        "valkey" => runs("valkey-server"),
        "openssl" => runs("openssl"),
        _ => runs("etcd"),
    };
    assert!(present, "{system} is not installed; `.ci/install` installs it");
}

fn runs(program: &str) -> bool {
    let mut command = Command::new(program);
    command.arg("--version").stdout(Stdio::null()).stderr(Stdio::null());
    command.status().is_ok()
}

/// Runs a test with each of `items`, at the same time. Recordings of real servers mostly wait, so several of
/// them take hardly longer than one.
pub fn at_once<T: Copy + Send>(items: &[T], test: impl Fn(T) + Sync) {
    let test = &test;
    std::thread::scope(|scope| {
        for item in items.iter().copied() {
            scope.spawn(move || test(item));
        }
    });
}

/// Starts a recording in the directory `out`, and does not wait for its end.
pub fn begin(arguments: &[&str], out: &Path) -> Child {
    Command::new(quorate())
        .arg("record")
        .args(arguments)
        .arg("--out")
        .arg(out)
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .expect("it runs")
}

/// Waits until `is_so` returns true. Panics after three minutes; `what` is for the message.
pub fn until(what: &str, is_so: impl Fn() -> bool) {
    let patience = Instant::now() + Duration::from_secs(180);
    while !is_so() {
        assert!(Instant::now() < patience, "not in time: {what}");
        std::thread::sleep(Duration::from_millis(50));
    }
}

/// Sends a signal to a process. The name of the signal has no `SIG` in front, as in `INT`.
pub fn signal(name: &str, process: u32) {
    let arguments = [format!("-{name}"), process.to_string()];
    let status = Command::new("kill").args(arguments).status();
    assert!(status.is_ok_and(|status| status.success()), "{name} to {process}");
}

/// Returns the number of lines that the history of a recording has so far.
pub fn recorded(out: &Path) -> usize {
    std::fs::read_to_string(out.join("history.jsonl")).map_or(0, |text| text.lines().count())
}

/// Returns the contents of `run.json`, which describes a recording; null if the file is not there yet.
pub fn run_of(out: &Path) -> Value {
    let text = std::fs::read_to_string(out.join("run.json")).unwrap_or_default();
    serde_json::from_str(&text).unwrap_or_default()
}

/// Returns the operations or faults in a file of a recording, without a header.
pub fn lines_of(out: &Path, name: &str) -> Vec<Value> {
    let text = std::fs::read_to_string(out.join(name)).unwrap_or_default();
    let lines = text.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    lines.filter(|line| line.get("schema").is_none()).collect()
}

/// Panics if `grep` finds the text in any file below the directory.
pub fn assert_nowhere(text: &str, directory: &Path) {
    let found =
        Command::new("grep").args(["-r", "-F", text]).arg(directory).output().expect("grep runs");
    assert_eq!(found.status.code(), Some(1), "{found:?}");
}

/// Returns the processes whose command line contains the path of a directory.
pub fn processes(directory: &Path) -> Vec<PathBuf> {
    let name = directory.to_string_lossy().into_owned();
    let of = |path: PathBuf| {
        let command = std::fs::read(path.join("cmdline")).ok()?;
        String::from_utf8_lossy(&command).contains(&name).then_some(path)
    };
    let all = std::fs::read_dir("/proc").expect("processes").flatten();
    all.filter_map(|entry| of(entry.path())).collect()
}

/// Records deterministically, with a schedule of these steps.
pub fn record_steps(arguments: &[&str], steps: &str) -> (i32, Value, tempfile::TempDir) {
    let schedule = schedule_of(steps);
    let path = schedule.path().to_str().expect("a path");
    record(&[arguments, &["--deterministic", "--schedule", path]].concat())
}

/// Returns the file of a schedule. `steps` are objects of JSON, separated by commas.
pub fn schedule_of(steps: &str) -> tempfile::NamedTempFile {
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&file, format!(r#"{{"schema":1,"steps":[{steps}]}}"#)).expect("it is written");
    file
}

/// Returns the first deterministic recording that has a violation. Its seed can differ between machines.
pub fn first_violation(arguments: &[&str]) -> (Value, tempfile::TempDir) {
    let found = (0..10).find_map(|seed| {
        let more = ["--deterministic", "--validate", "--seed", &seed.to_string()];
        let (code, report, folder) = record(&[arguments, &more].concat());
        assert!(code <= 1, "{report}");
        (code == 1).then_some((report, folder))
    });
    found.unwrap_or_else(|| panic!("no seed gives a violation: {arguments:?}"))
}
