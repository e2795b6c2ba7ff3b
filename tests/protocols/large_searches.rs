//! Tests `check` with a checkpoint, on disk and in several processes, while processes are killed, files are damaged
//! and the disk is full. `models/tests/at_scale.rs` compares the results for all protocols.

#![cfg(target_os = "linux")]

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use testing::ports::free_port;
use testing::slow_test_sample;

use crate::common;
use crate::common::shell::shell;

/// A check of 48,594 states in 19 levels.
const SMALL: &str = "check raft --scope small --coverage";

/// The ways to keep states in the directory `saved`.
const WAYS: [&str; 5] = [
    "--checkpoint saved",
    "--checkpoint saved --no-symmetry",
    "--disk saved",
    "--checkpoint saved --disk saved/keys --no-symmetry",
    "--disk saved --processes 2",
];

fn directory() -> tempfile::TempDir {
    tempfile::tempdir().expect("a temporary directory")
}

fn start(arguments: &str, directory: &Path) -> Child {
    let mut command = Command::new(common::quorate());
    command.args(arguments.split_whitespace()).current_dir(directory).env("COLUMNS", "1000");
    command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the program starts")
}

fn run(arguments: &str, directory: &Path) -> Output {
    start(arguments, directory).wait_with_output().expect("the program ends")
}

fn parsed(text: &[u8]) -> Value {
    serde_json::from_slice(text)
        .unwrap_or_else(|error| panic!("{error}: {}", String::from_utf8_lossy(text)))
}

fn report(arguments: &str, directory: &Path) -> Value {
    parsed(&run(&format!("{arguments} --format json"), directory).stdout)
}

/// Returns the fields of a report that do not depend on the way of the search. The list of reached bounds is complete
/// only if no limit was reached.
fn results(report: &Value) -> Value {
    let fields = "verdict properties distinct_states generated_states depth complete limit_reached bounds_reached \
                  coverage counterexample error";
    let is_certain = |field: &&str| *field != "bounds_reached" || report["limit_reached"].is_null();
    fields
        .split(' ')
        .filter(is_certain)
        .map(|field| (field.to_owned(), report[field].clone()))
        .collect()
}

/// Returns all files in a directory and below it, sorted.
fn files(directory: &Path) -> Vec<PathBuf> {
    let entries =
        std::fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut all: Vec<_> =
        entries.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect();
    all.sort();
    all
}

fn size(path: &Path) -> u64 {
    path.metadata().map_or(0, |data| data.len())
}

/// Asserts that a command is refused with exit code 2, and that the error contains `reason`.
fn assert_refused(output: &Output, reason: &str) {
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.code() == Some(2) && error.contains(reason),
        "expected `{reason}` in {output:?}"
    );
}

#[test]
#[ignore = "slow"]
fn a_search_that_is_killed_a_hundred_times_is_right_in_the_end() {
    let expected = results(&report(SMALL, directory().path()));
    for (seed, way) in slow_test_sample::part((0..).zip(WAYS), 25, |way| *way) {
        let (directory, mut random) = (directory(), fastrand::Rng::with_seed(seed));
        let (command, journal) =
            (format!("{SMALL} {way}"), directory.path().join("saved/quorate-journal-1"));
        // Adapts the longest time before a kill to the machine, so that some runs save a level and most do not.
        let (mut longest, mut advances) = (0.02, 0);
        for _ in 0..100 {
            let (before, mut search) = (size(&journal), start(&command, directory.path()));
            std::thread::sleep(Duration::from_secs_f64(longest * (0.5 + random.f64() / 2.0)));
            search.kill().expect("the search can be killed");
            let output = search.wait_with_output().expect("the search ends");
            assert!(matches!(output.status.code(), None | Some(0)), "{way}: {output:?}");
            let has_advanced = size(&journal) != before || output.status.success();
            longest *= if has_advanced { 0.8 } else { 1.08 };
            advances += usize::from(has_advanced);
        }
        let last = report(&command, directory.path());
        assert_eq!(results(&last), expected, "{way}");
        assert!(
            advances > 2 && last["scale"]["restored_levels"].as_u64() > Some(0),
            "{way}: {advances} advances"
        );
    }
}

/// Truncates a file, changes one bit of it, appends to it, or deletes it.
fn damage(path: &Path, random: &mut fastrand::Rng) {
    let mut bytes = std::fs::read(path).expect("a file");
    let place = random.usize(..bytes.len());
    match random.u8(..4) {
        0 => bytes.truncate(place),
        1 => bytes[place] ^= 1 << random.u8(..8),
        2 => bytes.extend(b"more"),
        _ => return std::fs::remove_file(path).expect("the file can be deleted"),
    }
    std::fs::write(path, bytes).expect("the file can be written");
}

fn is_kept_twice(path: &Path) -> bool {
    ["journal", "search-id"].iter().any(|name| path.to_string_lossy().contains(name))
}

#[test]
fn a_damaged_tie_between_the_two_directories_costs_no_level() {
    let (directory, mut random) = (directory(), fastrand::Rng::with_seed(1));
    let command = format!("{SMALL} --max-depth 3 --checkpoint saved --disk keys");
    report(&command, directory.path());
    let expected = report(&command, directory.path());
    assert!(expected["scale"]["restored_levels"].as_u64() > Some(2), "{expected}");
    let mut ties = files(directory.path());
    ties.retain(|path| path.to_string_lossy().contains("search-id"));
    assert_eq!(ties.len(), 4);
    for victim in ties.iter().cycle().take(12) {
        damage(victim, &mut random);
        let found = report(&command, directory.path());
        assert_eq!(results(&found), results(&expected), "{victim:?}");
        assert_eq!(found["scale"]["restored_levels"], expected["scale"]["restored_levels"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_damaged_file_costs_at_most_one_level() {
    let expected = results(&report(SMALL, directory().path()));
    for (seed, way) in slow_test_sample::part((0..).zip(WAYS), 3, |way| *way) {
        let (directory, mut random) = (directory(), fastrand::Rng::with_seed(seed));
        let command = format!("{SMALL} {way}");
        let levels = report(&command, directory.path())["depth"].as_u64().expect("a depth") + 1;
        for round in 0..if slow_test_sample::is_everything() { 60 } else { 6 } {
            let (mut all, is_copy) = (files(directory.path()), round % 3 == 2);
            all.retain(|path| size(path) > 0 && is_kept_twice(path) == is_copy);
            let victim = random.choice(all).expect("a file");
            damage(&victim, &mut random);
            let found = report(&command, directory.path());
            assert_eq!(results(&found), expected, "{way}, {victim:?}");
            let restored = levels - u64::from(!is_copy);
            assert_eq!(found["scale"]["restored_levels"], restored, "{way}, {victim:?}");
            let named =
                json!([victim.strip_prefix(directory.path()).expect("a path below the directory")]);
            assert!(
                is_copy || found["scale"]["damaged_files"] == named,
                "{way}, {victim:?}: {}",
                found["scale"]
            );
        }
    }
}

#[test]
fn damage_to_both_copies_of_the_journal_costs_the_later_levels() {
    let (directory, command) = (directory(), format!("{SMALL} --disk saved"));
    let first = report(&command, directory.path());
    for copy in ["saved/quorate-journal-1", "saved/quorate-journal-2"]
        .map(|name| directory.path().join(name))
    {
        let mut bytes = std::fs::read(&copy).expect("a journal");
        let middle = bytes.len() / 2;
        bytes[middle] ^= 1;
        std::fs::write(copy, bytes).expect("the journal can be written");
    }
    let output = run(&format!("{command} --format json"), directory.path());
    let (second, note) = (parsed(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert_eq!(results(&second), results(&first));
    let restored = second["scale"]["restored_levels"].as_u64();
    assert!(restored > Some(1) && restored < first["depth"].as_u64(), "{restored:?}");
    assert!(note.contains("quorate-journal-1 and 1 other file were damaged"), "{note}");
}

#[test]
fn a_checkpoint_of_another_search_is_refused_and_left_as_it_is() {
    let (directory, saved) =
        (directory(), "check raft --scope small --max-depth 2 --checkpoint saved");
    let path = directory.path();
    assert_eq!(run(saved, path).status.code(), Some(3));
    let contents = || {
        files(&path.join("saved"))
            .into_iter()
            .flat_map(|file| std::fs::read(file).expect("a file"))
            .collect::<Vec<_>>()
    };
    let before = contents();
    for (command, reason) in [
        (saved.replace("raft", "zab"), "the protocol is `raft` there, and `zab` here"),
        (saved.replace("small", "default"), "the scope is `small` there, and `default` here"),
        (format!("{saved} --set terms=3"), "the bound `terms` is 2 there, and 3 here"),
        (
            format!("{saved} --bug votes-twice"),
            "the seeded bug is off there, and `votes-twice` here",
        ),
        (format!("{saved} --no-symmetry"), "symmetry reduction is on there, and off here"),
        (
            format!("{saved} --disk saved"),
            "the place of the visited states is memory there, and the disk here",
        ),
        (format!("{saved} --processes 2"), "the number of processes is 1 there, and 2 here"),
    ] {
        assert_refused(&run(&command, path), reason);
    }
    let other = shell(
        &format!("cp \"$(command -v quorate)\" other && echo >> other && ./other {saved}"),
        path,
    );
    assert_eq!(other.status.code(), Some(3), "another build is no other search: {}", other.stderr);
    assert!(contents() == before);
}

#[test]
fn options_that_do_not_fit_together_are_refused() {
    let directory = directory();
    std::fs::write(directory.path().join("notes"), "mine").expect("a file");
    for (options, reason) in [
        (
            "--checkpoint saved --engine quorate-dfs",
            "--checkpoint is not possible with the engine `quorate-dfs`",
        ),
        ("--disk saved --exact", "--exact is not possible with --disk"),
        ("--processes 2 --scope all", "--processes is for one scope"),
        ("--checkpoint saved --network full", "--checkpoint is not possible with --network"),
        ("--disk notes", "it is a file, and not a directory"),
        ("--processes 0", "--processes"),
    ] {
        assert_refused(&run(&format!("check raft {options}"), directory.path()), reason);
    }
    assert_eq!(files(directory.path()).len(), 1);
}

#[test]
#[ignore = "needs `unshare` and a tmpfs"]
fn a_full_disk_is_inconclusive_and_the_search_continues_on_a_larger_one() {
    let directory = directory();
    let mounted = shell("unshare --map-root-user --mount mount -t tmpfs none .", directory.path());
    assert!(mounted.status.success(), "`unshare` cannot mount a tmpfs: {}", mounted.stderr);
    let expected = results(&report(SMALL, directory.path()));
    for way in slow_test_sample::part(WAYS, 3, |way| *way) {
        let check = format!("quorate {SMALL} {way} --format json");
        let script = format!(
            "mkdir -p saved && mount -t tmpfs -o size=64k none saved && {{ {check} > full; echo $?; }} && \
             mount -o remount,size=20m saved && {check} > larger"
        );
        let printed =
            shell(&format!("unshare --map-root-user --mount sh -c '{script}'"), directory.path());
        assert_eq!(
            (printed.stdout.as_str(), printed.status.code()),
            ("3\n", Some(0)),
            "{way}: {}",
            printed.stderr
        );
        let [full, larger] = ["full", "larger"]
            .map(|name| parsed(&std::fs::read(directory.path().join(name)).unwrap()));
        assert_eq!(
            (&full["verdict"], &full["scale"]["accident"]["kind"]),
            (&json!("inconclusive"), &json!("disk-full"))
        );
        assert_eq!(results(&larger), expected, "{way}");
    }
}

/// Waits until a file exists.
fn wait_for(path: &Path) {
    let began = Instant::now();
    while !path.exists() {
        assert!(began.elapsed() < Duration::from_secs(120), "{path:?} is not written");
        std::thread::sleep(Duration::from_millis(2));
    }
}

#[test]
fn a_process_that_dies_in_a_level_ends_the_search_which_then_continues() {
    let (directory, command) =
        (directory(), "check raft --scope large --processes 3 --checkpoint saved");
    let search = start(command, directory.path());
    wait_for(&directory.path().join("saved/process-3/level-0009.rows"));
    let children = std::fs::read_to_string(format!("/proc/{0}/task/{0}/children", search.id()));
    let last = children.expect("a list of children").split_whitespace().last().map(str::to_owned);
    assert!(
        Command::new("kill")
            .args(["-KILL", &last.expect("a child")])
            .status()
            .expect("kill")
            .success()
    );
    let output = search.wait_with_output().expect("the search ends");
    let text = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(3), "{output:?}");
    assert!(
        text.contains("inconclusive, a process was lost")
            && text.contains("process 3 at 127.0.0.1:"),
        "{text}"
    );

    let continued = report(&format!("{command} --max-depth 10"), directory.path());
    assert_eq!(
        results(&continued),
        results(&report("check raft --scope large --max-depth 10", directory.path()))
    );
}

#[test]
fn a_second_search_cannot_use_a_directory_at_the_same_time() {
    let (directory, command) =
        (directory(), "check raft --scope large --threads 1 --checkpoint saved");
    let mut first = start(command, directory.path());
    wait_for(&directory.path().join("saved/level-0000.rows"));
    assert!(
        Command::new("kill")
            .args(["-STOP", &first.id().to_string()])
            .status()
            .expect("kill")
            .success()
    );
    let second = run(command, directory.path());
    first.kill().and_then(|()| first.wait()).expect("the first search ends");
    assert_refused(&second, "another search is using this directory");
}

/// The limit on memory makes each batch of candidates so small that a level has several.
#[test]
#[ignore = "slow"]
fn a_level_of_several_batches_has_the_right_counts_and_at_most_24_bytes_for_a_state() {
    let (directory, command) = (directory(), "check raft --no-symmetry --max-depth 11 --threads 2");
    let found = report(&format!("{command} --disk saved --memory-limit 160MiB"), directory.path());
    assert_eq!(results(&found), results(&report(command, directory.path())));
    let keys = size(&directory.path().join("saved/level-0011.keys")) / 8;
    assert!(keys > 1 << 17, "{keys} keys fit into the batches of two threads");
    let saved: u64 = files(directory.path()).iter().map(|path| size(path)).sum();
    assert!(saved < 24 * found["explored_states"].as_u64().expect("a count"), "{saved} bytes");
}

/// Writes the file `hosts` with two free ports of this machine, as Windows saves a text.
fn write_hosts(directory: &Path) {
    let [first, second] = [(); 2].map(|()| format!("127.0.0.1:{}", free_port()));
    let text = format!("\u{feff}# two processes\r\n{first}\r\n\r\n  {second}  # the second\r\n");
    std::fs::write(directory.join("hosts"), text).expect("a file");
}

#[test]
fn processes_from_a_file_of_hosts_find_the_counterexample_of_one_process() {
    let (directory, command) = (directory(), "check raft --bug vote-not-persisted --format json");
    write_hosts(directory.path());
    let both =
        [(); 2].map(|()| start(&format!("{command} --hosts hosts --disk saved"), directory.path()));
    let mut outputs = both.map(|process| process.wait_with_output().expect("the process ends"));
    outputs.sort_by_key(|output| output.stdout.is_empty());
    assert_eq!(outputs.each_ref().map(|output| output.status.code()), [Some(1); 2], "{outputs:?}");
    assert_eq!(
        results(&parsed(&outputs[0].stdout)),
        results(&parsed(&run(command, directory.path()).stdout))
    );
    assert!(
        String::from_utf8_lossy(&outputs[1].stderr).contains("process 1 has the report"),
        "{outputs:?}"
    );
}

#[test]
fn a_process_names_the_first_one_if_that_is_lost() {
    let directory = directory();
    write_hosts(directory.path());
    let command = "check raft --scope large --threads 1 --hosts hosts --disk saved";
    let mut first = start(command, directory.path());
    wait_for(&directory.path().join("saved"));
    let second = start(command, directory.path());
    wait_for(&directory.path().join("saved/process-2/level-0005.rows"));
    first.kill().and_then(|()| first.wait()).expect("the first process ends");
    let output = second.wait_with_output().expect("the second process ends");
    let notes = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(3), "{notes}");
    assert!(notes.contains("`inconclusive`, because process 1 at 127.0.0.1:"), "{notes}");
    assert!(!notes.contains("has the report"), "{notes}");
}

#[test]
fn a_search_says_why_it_begins_again() {
    let directory = directory();
    let check = "quorate check raft --scope small --processes 2 --max-depth 4 --disk";
    for (change, reason) in [
        ("true", None),
        ("cp -r d old", None),
        ("rm -r d/process-2", Some("0, because d/process-2 (process 2) was missing")),
        (
            "cp old/process-2/* d/process-2",
            Some("0, because d (process 1) and d/process-2 (process 2) are from different runs"),
        ),
        ("truncate -s 0 d/quorate-journal-*", Some("0, because the journal in d (process 1) ends")),
        (
            "truncate -s -1 d/quorate-journal-*",
            Some("4, because the journal in d (process 1) ends"),
        ),
        ("true", None),
    ] {
        let printed = shell(&format!("{change} && {check} d"), directory.path());
        let notes = printed.stderr;
        assert_eq!(printed.status.code(), Some(3), "{change}: {notes}");
        assert_eq!(
            notes.matches("begins again at depth").count(),
            usize::from(reason.is_some()),
            "{change}: {notes}"
        );
        assert!(notes.contains(reason.unwrap_or_default()), "{change}: {notes}");
    }
}

#[test]
fn processes_with_different_commands_or_a_wrong_file_of_hosts_are_refused() {
    let (directory, command) = (directory(), "check raft --hosts hosts");
    write_hosts(directory.path());
    let both = ["small", "default"]
        .map(|scope| start(&format!("{command} --scope {scope}"), directory.path()));
    for process in both {
        assert_refused(
            &process.wait_with_output().expect("the process ends"),
            "runs another search: the scope is",
        );
    }
    assert_refused(
        &run(&format!("{command} --time-limit 100ms"), directory.path()),
        "process 2 at 127.0.0.1:",
    );
    for (text, reason) in [
        (&b"# nothing\n"[..], "the file names no host"),
        (b"127.0.0.1:7100\n127.0.0.1\n", "line 2: `127.0.0.1` is not a host with a port"),
        (b"127.0.0.1:7100\r127.0.0.1:7100\r", "line 2: `127.0.0.1:7100` is in the file twice"),
        (b"\xff\xfe1\x002\x007\x00", "line 1: `127` is not a host with a port"),
        (b"127.0.0.1:7100 # M\xfcller", "is not text"),
    ] {
        std::fs::write(directory.path().join("hosts"), text).expect("a file");
        assert_refused(&run(command, directory.path()), reason);
    }
}
