//! Work that would take days. Tests use it to check that limits and signals end a program.

use std::fs;
use std::path::Path;

/// Arguments of a check that would take days.
pub const LONG_CHECK: [&str; 6] = ["check", "lease", "--set", "clients=6", "--set", "turns=200"];

/// Writes a recording that would take days to judge, because only a search through all orders can do so. Each
/// of three counters has forty concurrent additions, and a read of a sum that no order of the additions
/// explains. It is too large for the engine for counters, which would refute it at once.
pub fn write_hard_recording(file: &Path) {
    let mut lines = serde_json::json!({"schema": 1, "object": "counter"}).to_string();
    for key in 0..3 {
        for client in 1..=40 {
            let addition = serde_json::json!({
                "process": key * 100 + client, "key": key, "f": "increment", "value": client,
                "type": "ok", "invoke": client, "return": 1000 + client,
            });
            lines += &format!("\n{addition}");
        }
        let sum = serde_json::json!({
            "process": key * 100, "key": key, "f": "read", "result": i64::MAX,
            "type": "ok", "invoke": 2000, "return": 2001,
        });
        lines += &format!("\n{sum}");
    }
    fs::write(file, lines + "\n").expect("it is written");
}
