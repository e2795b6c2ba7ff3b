//! Judges recordings with known verdicts. The recordings belong to others and are not part of Quorate, so
//! they are in a folder beside the checkout.

use std::path::{Path, PathBuf};
use std::process::Command;

/// Returns the folder of recordings.
fn recordings() -> PathBuf {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../shared/histories");
    assert!(folder.is_dir(), "there is no folder {}", folder.display());
    folder
}

/// Returns the files in a folder whose names end in `.` and `ending`, sorted.
fn files(folder: &Path, ending: &str) -> Vec<PathBuf> {
    let Ok(entries) = std::fs::read_dir(folder) else { return Vec::new() };
    let paths = entries.map(|entry| entry.expect("an entry").path());
    let mut paths: Vec<_> =
        paths.filter(|path| path.extension().is_some_and(|found| found == ending)).collect();
    paths.sort();
    paths
}

/// Judges a file. Returns a message if the verdict is wrong, or if the report of a violation has more
/// operations than necessary.
fn wrong(file: &Path, is_linearizable: bool) -> Option<String> {
    let output = Command::new(env!("CARGO_BIN_EXE_quorate"))
        .args(["validate", "--format", "json", "--time-limit", "60s", "--explain-time", "5s"])
        .arg(file)
        .output()
        .expect("the program runs");
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    let report: serde_json::Value = serde_json::from_str(&text).unwrap_or_default();
    // No operation of this recording succeeded, so there is nothing to judge.
    if file.ends_with("mongodb-v0-ack-rollback-9.edn") && report["reason"] == "nothing-acknowledged"
    {
        return None;
    }
    let expected = if is_linearizable { "linearizable" } else { "not-linearizable" };
    let is_minimal = is_linearizable || report["core"]["minimal"] == true;
    let is_right = report["verdict"] == expected
        && output.status.code() == Some(i32::from(!is_linearizable))
        && is_minimal;
    (!is_right).then(|| format!("{} is {expected}, but the report says\n{text}", file.display()))
}

#[test]
#[ignore = "needs recordings that are not ours to ship"]
fn every_external_recording_gets_its_known_verdict() {
    let folder = recordings();
    let mut judged: Vec<(PathBuf, bool)> = Vec::new();
    let verdicts = std::fs::read_to_string(folder.join("porcupine-etcd/verdicts.tsv"));
    for line in verdicts.unwrap_or_default().lines() {
        if let Some((name, verdict)) = line.split_once('\t') {
            judged.push((folder.join("porcupine-etcd").join(name), verdict == "linearizable"));
        }
    }
    for (place, ending) in [("porcupine-kv", "txt"), ("recorded", "jsonl")] {
        for path in files(&folder.join(place), ending) {
            let name = path.to_string_lossy().into_owned();
            judged.push((path, !name.contains("-bad") && !name.contains("violation")));
        }
    }
    for (place, is_linearizable) in [("good", true), ("bad", false)] {
        let place = folder.join("knossos-cas-register").join(place);
        judged.extend(files(&place, "edn").into_iter().map(|path| (path, is_linearizable)));
    }
    assert!(judged.len() > 90, "only {} recordings", judged.len());
    let wrong: Vec<_> = judged.iter().filter_map(|(path, verdict)| wrong(path, *verdict)).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
