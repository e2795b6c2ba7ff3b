//! Reads recordings of other projects, and Quorate's own recordings of real clusters. The recordings are
//! not part of the repository, but in a folder beside the checkout.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use formats::{Options, Source, read};
use history::{FailedCas, Format, History, NilRead, Value, WarningKind};

/// Returns the folder of recordings.
fn folder() -> PathBuf {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../../shared/histories");
    assert!(folder.is_dir(), "there is no folder {}", folder.display());
    folder
}

/// Returns the files in a folder that have this extension, sorted by name.
fn files(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).expect("a folder");
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("an entry").path()).collect();
    paths.retain(|path| path.extension().is_some_and(|found| found == extension));
    paths.sort();
    assert!(!paths.is_empty(), "{} has files", folder.display());
    paths
}

fn history(path: &Path) -> History {
    let source = Source::open(path).expect("it can be opened");
    read([source], &Options::default()).unwrap_or_else(|error| panic!("{error}"))
}

/// Returns the number of lines in a file that contain a text.
fn lines_with(path: &Path, part: &str) -> usize {
    let text = std::fs::read_to_string(path).expect("it is text");
    text.lines().filter(|line| line.contains(part)).count()
}

#[test]
#[ignore = "needs recordings that are not ours to ship"]
fn recordings_of_quorate_are_read_completely() {
    let folder = folder();
    let mut reused = BTreeMap::new();
    for path in files(&folder.join("recorded"), "jsonl") {
        let history = history(&path);
        assert_eq!(history.format, Format::JsonLines);
        assert_eq!(history.operations.len(), lines_with(&path, "{"), "{}", path.display());
        assert_eq!(history.pending(), lines_with(&path, "\"info\""), "{}", path.display());
        assert_eq!(history.conventions.initial, Value::Int(0));
        for warning in &history.warnings {
            assert_eq!(warning.kind, WarningKind::UsedAfterUnknown, "{warning}");
            let name = path.file_name().expect("a name").to_string_lossy().into_owned();
            reused.insert(name, (warning.line, warning.count));
        }
    }
    println!("used after unknown: {reused:?}");
    assert!(!reused.is_empty(), "some recordings use a process again");
}

#[test]
#[ignore = "needs recordings that are not ours to ship"]
fn logs_of_jepsen_are_read_completely() {
    let folder = folder();
    let files = files(&folder.join("porcupine-etcd"), "log");
    assert_eq!(files.len(), 51);
    for path in files {
        let history = history(&path);
        assert_eq!(history.format, Format::JepsenLog);
        assert_eq!(history.operations.len(), lines_with(&path, ":invoke"), "{}", path.display());
        assert_eq!(history.conventions.failed_cas, FailedCas::Absent);
        assert_eq!(history.warnings, []);
    }
}

#[test]
#[ignore = "needs recordings that are not ours to ship"]
fn logs_of_porcupine_are_read_completely() {
    let folder = folder();
    for path in files(&folder.join("porcupine-kv"), "txt") {
        let history = history(&path);
        assert_eq!(history.format, Format::PorcupineKv);
        assert_eq!(history.operations.len(), lines_with(&path, ":invoke"), "{}", path.display());
        assert!(history.operations.iter().all(|operation| operation.key.is_some()));
        assert_eq!(history.names.show(history.conventions.initial).to_string(), "\"\"");
        assert!((1..=10).contains(&history.names.keys()) && history.pending() == 0);
    }
}

#[test]
#[ignore = "needs recordings that are not ours to ship"]
fn histories_of_knossos_are_read_completely() {
    let folder = folder();
    let mut faults = 0;
    for part in ["good", "bad"] {
        for path in files(&folder.join("knossos-cas-register").join(part), "edn") {
            let history = history(&path);
            assert_eq!(history.format, Format::JepsenEdn);
            let calls = lines_with(&path, ":invoke");
            assert_eq!(history.operations.len(), calls, "{}", path.display());
            assert_eq!(history.conventions.nil_read, NilRead::Wildcard);
            assert!(history.operations.iter().all(|operation| operation.key.is_none()));
            faults += history.faults.len();
        }
    }
    assert_eq!(faults, 8, "lines of the nemesis");
}
