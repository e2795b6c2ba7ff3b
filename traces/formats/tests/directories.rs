//! Tests which recordings are found in directories and archives, and what is said about everything else.

use std::path::{Path, PathBuf};

use formats::directory::{Found, find};

/// Makes a directory with these files, each of which contains its own name. `a -> b` makes a symbolic link.
fn folder(names: &[&str]) -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    for name in names {
        let (name, target) = name.split_once(" -> ").map_or((*name, None), |(a, b)| (a, Some(b)));
        let path = folder.path().join(name);
        std::fs::create_dir_all(path.parent().expect("a folder")).expect("it is made");
        match target {
            #[cfg(unix)]
            Some(target) => std::os::unix::fs::symlink(target, path).expect("it is linked"),
            _ => std::fs::write(path, name).expect("it is written"),
        }
    }
    folder
}

fn search(root: &Path, paths: &[&str]) -> Result<Found, formats::Error> {
    let paths: Vec<PathBuf> = paths.iter().map(|path| root.join(path)).collect();
    find(&paths, &mut |_| Ok(()))
}

/// Returns a line for each recording that `paths` lead to, and for each thing that is skipped.
fn found(root: &Path, paths: &[&str]) -> Vec<String> {
    let found = search(root, paths).expect("something is found");
    let recordings = found.recordings.iter().map(|recording| recording.name());
    let skipped = found.skipped.iter().map(|one| format!("{}: {}", one.name, one.reason));
    let prefix = format!("{}/", root.display());
    recordings.chain(skipped).map(|line| line.replace(&prefix, "")).collect()
}

fn found_in(names: &[&str]) -> Vec<String> {
    found(folder(names).path(), &[""])
}

#[test]
fn files_of_a_known_layout_form_one_recording() {
    let others = ["b.txt", "a.log.gz", "c.png", ".hidden.jsonl", "jsonl", "a.jsonl.bak"];
    assert_eq!(found_in(&others), ["a.log.gz", "b.txt"]);
    let recorded = ["faults.jsonl", "history.jsonl.gz", "run.json", "n1/etcd.log"];
    assert_eq!(found_in(&recorded), ["history.jsonl.gz, faults.jsonl"]);
    let run = ["history.edn", "history.txt", "jepsen.log", "results.edn", "notes.txt"];
    assert_eq!(found_in(&run), ["history.edn"]);
    assert_eq!(found_in(&run[1..4]), ["history.txt"]);
    assert_eq!(found_in(&["history.edn", "other.edn"]), ["history.edn", "other.edn"]);
    let report = ["client-10/operations.json", "client-2/operations.json", "x.txt"];
    assert_eq!(found_in(&report), ["client-2/operations.json, client-10/operations.json"]);
}

#[test]
fn recordings_are_found_at_any_depth_and_beside_other_files() {
    let names = ["notes.txt", "a/b/c/history.jsonl", "a/x.edn", "history.edn", "z/history.edn"];
    let expected = ["history.edn", "notes.txt", "a/x.edn", "a/b/c/history.jsonl", "z/history.edn"];
    assert_eq!(found_in(&names), expected);
    let run = ["history.edn", "results.edn", "independent/1/history.edn", "n1/db.log"];
    assert_eq!(found_in(&run), ["history.edn"]);
    let nested = ["history.edn", "results.edn", "older/history.edn", "older/results.edn"];
    assert_eq!(found_in(&nested), ["history.edn", "older/history.edn"]);
}

#[test]
fn everything_that_could_be_a_recording_is_found_or_named() {
    let names = ["1/history.jsonl", "1/second.jsonl", "2/test.fressian", "3.tar.gz"];
    let expected = [
        "1/history.jsonl",
        "3.tar.gz: an archive, which is read only if it is named or unpacked",
        "1/second.jsonl: not a part of the run around it; name it to judge it",
        "2: a run of Jepsen without history.edn or history.txt",
    ];
    assert_eq!(found_in(&names), expected);
}

#[cfg(unix)]
#[test]
fn each_run_is_found_once_by_its_real_name() {
    let store = folder(&[
        "store/etcd/1/history.edn",
        "store/etcd/2/history.edn",
        "elsewhere/history.edn",
        "store/current -> etcd/2",
        "store/etcd/latest -> 2",
        "store/etcd/loop -> ..",
        "store/far -> ../elsewhere",
        "store/latest -> gone",
    ]);
    let expected = [
        "store/etcd/1/history.edn",
        "store/etcd/2/history.edn",
        "store/far/history.edn",
        "store/latest: a link that leads nowhere",
        "store/current: leads to store/etcd/2",
        "store/etcd/latest: leads to store/etcd/2",
        "store/etcd/loop: leads to store",
    ];
    assert_eq!(found(store.path(), &["store"]), expected);
}

#[test]
fn a_copy_in_place_of_a_link_is_not_a_second_run() {
    let store = folder(&["etcd/1/history.edn", "latest/history.edn", "current/history.edn"]);
    let path = |name| store.path().join(name).join("history.edn");
    std::fs::copy(path("etcd/1"), path("latest")).expect("it is copied");
    let expected =
        ["etcd/1/history.edn", "current/history.edn", "latest: a copy of etcd/1/history.edn"];
    assert_eq!(found(store.path(), &[""]), expected);
}

#[test]
fn named_paths_are_parts_of_one_recording_unless_they_are_whole_runs() {
    let runs = ["20260101T1/history.edn", "20260102T1/history.edn", "20260102T1/history.txt"];
    let folder = folder(&[&runs[..], &["a/x.jsonl", "b/x.jsonl", "c/history.edn"]].concat());
    let found = |paths: &[&str]| found(folder.path(), paths);
    assert_eq!(found(&["a/x.jsonl", "b/x.jsonl"]), ["a/x.jsonl, b/x.jsonl"]);
    assert_eq!(found(&["a", "b"]), ["a/x.jsonl, b/x.jsonl"]);
    assert_eq!(found(&["20260101T1", "20260102T1"]), runs[..2]);
    assert_eq!(found(&["20260101T1", "20260101T1"]), runs[..1]);
    assert_eq!(found(&["a", "c"]), ["a/x.jsonl", "c/history.edn"]);
    let repeated = "20260102T1/history.txt: belongs to the run of 20260102T1/history.edn";
    assert_eq!(found(&runs), [runs[0], runs[1], repeated]);
}

#[test]
fn one_client_stands_for_its_whole_report() {
    let files =
        ["r/client-1/operations.json", "r/client-2/watch.json", "r/client-2/operations.json"];
    let folder = folder(&files);
    for paths in
        [&["r/client-2"][..], &files[..1], &files[1..2], &files, &["r/client-1", "r/client-2"]]
    {
        assert_eq!(found(folder.path(), paths), [files.join(", ")], "{paths:?}");
    }
}

/// Returns a tar archive with these files, each of which contains its own name.
fn archive(names: &[&str]) -> Vec<u8> {
    let mut archive = tar::Builder::new(Vec::new());
    for name in names {
        // Sets the name byte by byte, because the library refuses to write `..`.
        let mut header = tar::Header::new_gnu();
        header.as_old_mut().name[..name.len()].copy_from_slice(name.as_bytes());
        header.set_size(name.len() as u64);
        header.set_cksum();
        archive.append(&header, name.as_bytes()).expect("it is memory");
    }
    archive.into_inner().expect("it is memory")
}

#[test]
fn an_archive_is_searched_like_a_directory_and_cannot_write_outside_of_its_folder() {
    let folder = folder(&[]);
    let names = ["./r/client-1/operations.json", "r/._client-1", "r/server/db", "../../up.edn"];
    std::fs::write(folder.path().join("a.tar"), archive(&names)).expect("it is written");
    assert_eq!(
        found(folder.path(), &["a.tar"]),
        ["a.tar/up.edn", "a.tar/r/client-1/operations.json"]
    );

    let found = search(folder.path(), &["a.tar"]).expect("it is found");
    let unpacked: Vec<PathBuf> =
        found.recordings.iter().flat_map(|one| one.paths()).map(Path::to_owned).collect();
    assert_eq!(std::fs::read_to_string(&unpacked[0]).expect("it is there"), names[3]);
    assert!(unpacked[1].starts_with(unpacked[0].parent().expect("a folder")));
    drop(found);
    assert!(!unpacked[0].exists(), "the unpacked files are deleted");

    let refused =
        find(&[folder.path().join("a.tar")], &mut |_| Err(std::io::Error::other("too large")));
    assert!(
        refused.is_err_and(|error| error.to_string().ends_with("a.tar: cannot be read: too large"))
    );
}

#[test]
fn damaged_archives_cause_no_panic_and_a_damaged_file_is_an_error() {
    let (folder, whole) = (folder(&[]), archive(&["a/history.edn", "b/history.edn"]));
    let search = |bytes: &[u8]| {
        std::fs::write(folder.path().join("a.tar"), bytes).expect("it is written");
        search(folder.path(), &["a.tar"])
    };
    assert!(search(&whole[..3 * 512 + 5]).is_err());
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::none());
    std::io::Write::write_all(&mut packed, &whole).expect("it is memory");
    let mut packed = packed.finish().expect("it is memory");
    assert!(search(&packed).is_ok());
    packed[15 + 512] ^= 1;
    assert!(search(&packed).is_err(), "the checksum shows a changed byte in a file");
    let mut random = fastrand::Rng::with_seed(42);
    for _ in 0..200 {
        let mut bytes = whole[..random.usize(1..=whole.len())].to_vec();
        let place = random.usize(..bytes.len());
        bytes[place] = random.u8(..);
        assert!(
            search(&bytes)
                .map_or_else(|e| e.file.ends_with("a.tar"), |found| found.recordings.len() <= 2)
        );
    }
}

/// Makes the directory of a recording, with a history in each file of `histories`.
fn recording(histories: &[&str], others: &[&str]) -> tempfile::TempDir {
    let folder = folder(&[histories, others].concat());
    let line = r#"{"process":0,"f":"write","value":1,"type":"ok","invoke":0,"return":9}"#;
    for name in histories {
        std::fs::write(folder.path().join(name), line).expect("it is written");
    }
    folder
}

#[test]
fn any_subset_of_a_recording_in_any_order_has_its_history_first_and_nothing_else() {
    let others = ["faults.jsonl", "watches.jsonl", "run.json", "timeline.json", "report.html"];
    let folder = recording(&["history.jsonl"], &others);
    for subset in 0..1 << others.len() {
        let chosen = (0..).zip(others).filter(|(bit, _)| subset >> bit & 1 == 1);
        let mut named = Vec::from_iter(chosen.map(|(_, name)| name));
        if !named.is_empty() {
            let without = search(folder.path(), &named).expect("no error");
            assert!(without.recordings.is_empty() && !without.skipped.is_empty(), "{named:?}");
        }
        named.insert(0, "history.jsonl");
        let read = Vec::from_iter(named.iter().copied().filter(|name| name.contains(".jsonl")));
        for turn in 0..2 * named.len() {
            named.rotate_left(1);
            if turn == named.len() {
                named.reverse();
            }
            assert_eq!(found(folder.path(), &named), [read.join(", ")], "{named:?}");
        }
    }
}

#[test]
fn unknown_files_of_a_recording_are_named_and_no_history_is_lost_by_its_name() {
    let others = ["run.json", "new.json", "n1/log", "broken.jsonl"];
    let folder = recording(&["history.jsonl", "clients.log", "calls/calls.jsonl"], &others);
    let found = |paths: &[&str]| found(folder.path(), paths);
    let left_out = "new.json: a file of a recording, whose operations are in history.jsonl";
    assert_eq!(found(&["new.json", "n1", "history.jsonl"]), ["history.jsonl", left_out]);
    assert_eq!(found(&["history.jsonl", "clients.log"]), ["history.jsonl, clients.log"]);
    assert_eq!(found(&["history.jsonl", "broken.jsonl"]), ["history.jsonl, broken.jsonl"]);
    assert_eq!(found(&["calls/calls.jsonl"]), ["calls/calls.jsonl"]);
}
