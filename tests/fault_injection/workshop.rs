//! A working directory in which tests record small servers in C.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

use serde_json::Value;
use tempfile::TempDir;

use crate::common::quorate;

pub(super) const SERVERS: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fault_injection/servers");

/// A working directory with the programs `kv`, `kv_client` and `store`.
pub(super) struct Workshop(TempDir);

impl Workshop {
    /// Returns one without the programs.
    pub(super) fn empty() -> Workshop {
        // In /tmp, the files of a node would belong to its disk.
        Workshop(tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap())
    }

    pub(super) fn new() -> Workshop {
        let Workshop(folder) = Workshop::empty();
        for name in ["kv", "kv_client", "store"] {
            let mut compiler = Command::new("cc");
            compiler.args(["-w", "-pthread", "-o", name, &format!("{SERVERS}/{name}.c")]);
            assert!(compiler.current_dir(&folder).status().unwrap().success());
        }
        Workshop(folder)
    }

    pub(super) fn path(&self, name: &str) -> std::path::PathBuf {
        self.0.path().join(name)
    }

    pub(super) fn write_program(&self, name: &str, text: &str) {
        // Another thread's child could inherit a file that this process writes, and keep it from being executed.
        let script = r#"mkdir -p "$(dirname "$1")" && printf %s "$2" > "$1" && chmod +x "$1""#;
        let mut shell = Command::new("sh");
        shell.args(["-c", script, "sh", name, text]).current_dir(&self.0);
        assert!(shell.status().unwrap().success());
    }

    pub(super) fn quorate(&self, words: &str) -> Command {
        let mut command = Command::new(quorate());
        command.args(words.split_whitespace()).args(["--format", "json"]).current_dir(&self.0);
        command.env("TOKEN", "made-up");
        command
    }

    /// Returns the command that records the server of `node` into the folder `out`, which it empties.
    pub(super) fn recorder(&self, options: &str, node: &str) -> Command {
        drop(std::fs::remove_dir_all(self.path("out")));
        let (system, client) = match node.starts_with("./store") {
            true => ("redis", &[][..]),
            false => ("command", &["--", "./kv_client"][..]),
        };
        let mut command = self.quorate(&format!("record {system} --out out {options}"));
        command.args(["--node-command", node]).args(client);
        command
    }

    pub(super) fn record(&self, options: &str, node: &str) -> (i32, Value) {
        result(self.recorder(options, node))
    }

    pub(super) fn replay(&self, folder: &str) -> (i32, Value) {
        result(self.quorate(&format!("replay {folder} --trust")))
    }
}

pub(super) fn result(mut command: Command) -> (i32, Value) {
    let output = command.output().unwrap();
    let report = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    (output.status.code().unwrap(), report)
}
