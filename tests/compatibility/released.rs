//! Checks that this version can use all files that released versions have saved: counterexamples, recordings
//! and schedules of faults. JSON reports must still have every field that they had. `released/` has a folder
//! of files for each version.

#![cfg(unix)]

use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use testing::slow_test_sample;

use crate::common::shell::{Printed, shell};

pub const LAST_RELEASE: &str = "092a8089";

/// Copies the files of each version to a temporary directory, where commands can write. Returns the
/// directories with the names of the versions.
fn versions() -> Vec<(String, tempfile::TempDir)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released");
    let paths = std::fs::read_dir(folder).expect("the versions").map(|entry| entry.unwrap().path());
    let copy = |path: PathBuf| {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let copied = shell(&format!("cp -r '{}'/. .", path.display()), directory.path());
        assert!(copied.status.success(), "{}", copied.stderr);
        (path.file_name().expect("a name").to_string_lossy().into_owned(), directory)
    };
    let versions: Vec<_> = paths.filter(|path| path.is_dir()).map(copy).collect();
    assert!(!versions.is_empty());
    versions
}

/// Runs a command and returns its exit code and its report.
fn report(command: &str, directory: &Path) -> (Option<i32>, Value) {
    let Printed { stdout, stderr, status } = shell(command, directory);
    let report = serde_json::from_str(&stdout);
    let report = report.unwrap_or_else(|error| panic!("{command}: {error} in {stdout}{stderr}"));
    (status.code(), report)
}

#[test]
fn counterexamples_of_released_versions_are_confirmed() {
    for (version, directory) in versions() {
        let protocols = models::PROTOCOLS.iter().map(|protocol| protocol.name());
        let is_saved = |name: &&str| directory.path().join(format!("{name}.json")).exists();
        let saved: Vec<_> = protocols.filter(is_saved).collect();
        assert!(saved.len() >= 5, "{version}: {saved:?}");
        for (name, code) in saved.into_iter().map(|name| (name, 1)).chain([("example", 0)]) {
            let command = format!("quorate replay {name}.json --format json");
            let (found, report) = report(&command, directory.path());
            assert_eq!(found, Some(code), "{version}: {name}: {report}");
            assert_eq!(report["verdict"], "confirmed", "{version}: {name}");
        }
    }
}

/// Returns the commands whose reports a version has saved, each with its report.
fn reports(directory: &Path) -> Vec<(String, Value)> {
    let folder = std::fs::read_dir(directory.join("reports")).expect("the reports");
    let read = |entry: std::io::Result<std::fs::DirEntry>| {
        let text = std::fs::read_to_string(entry.expect("a file").path()).expect("a report");
        let (command, report) = text.split_once('\n').expect("a command and its report");
        let command = command.strip_prefix("$ ").expect("a command").to_owned();
        (command, serde_json::from_str(report).expect("JSON"))
    };
    folder.map(read).collect()
}

#[test]
fn recordings_get_the_same_verdict_as_in_released_versions() {
    for (version, directory) in versions() {
        let validate = |(command, _): &(String, Value)| command.starts_with("quorate validate");
        let judged: Vec<_> = reports(directory.path()).into_iter().filter(validate).collect();
        assert!(judged.len() >= 3, "{version}");
        for (command, then) in judged {
            let (_, now) = report(&command, directory.path());
            for field in ["verdict", "operations", "pending", "keys", "faults", "weaker"] {
                assert_eq!(now[field], then[field], "{version}: {command}: {field}");
            }
            for (name, verdict) in then["guarantees"].as_object().into_iter().flatten() {
                // 1ad2dccc called it kept, although no revision of its recording has two events.
                let verdict = if name == "atomic-watches" { &"untested".into() } else { verdict };
                assert_eq!(&now["guarantees"][name], verdict, "{version}: {command}");
            }
            let (mut levels, added) =
                (now["levels"].clone(), ["monotonic-atomic-view", "read-atomic", "causal"]);
            if let Some(levels) = levels.as_object_mut() {
                let is_added = |level: &str| added.iter().any(|name| level.ends_with(name));
                levels.retain(|level, _| then["levels"].get(level).is_some() || !is_added(level));
            }
            assert_eq!(levels, then["levels"], "{version}: {command}");
        }
    }
}

#[test]
fn fault_schedules_of_released_versions_are_repeated() {
    for (version, directory) in versions() {
        let schedule = "--seconds 10 --schedule recording/schedule.json";
        let command = format!("quorate record raft-rs {schedule} --out again --format json");
        let (code, report) = report(&command, directory.path());
        assert_eq!(code, Some(0), "{version}: {report}");
        let read = |name: &str| std::fs::read_to_string(directory.path().join(name));
        let [then, now] = ["recording", "again"].map(|name| read(&format!("{name}/schedule.json")));
        assert_eq!(then.expect("a schedule"), now.expect("a schedule"), "{version}");
    }
}

/// Returns the versions that have checkpoints, liveness, adapters and logs of servers: all but the first two.
fn later_versions() -> Vec<(String, tempfile::TempDir)> {
    let mut versions = versions();
    versions.retain(|(version, _)| version != "1aa4676" && version != "12c8fef");
    assert!(!versions.is_empty());
    versions
}

#[test]
fn searches_of_released_versions_continue() {
    for flag in ["", "--trust-checkpoint"] {
        for (version, directory) in later_versions() {
            for place in ["checkpoint", "disk"] {
                let command = format!(
                    "quorate check raft --scope small --{place} {place} {flag} --format json"
                );
                let (code, other) = report(&format!("{command} --set terms=1"), directory.path());
                assert!(
                    code == Some(2) && other.to_string().contains("the bound `terms`"),
                    "{other}"
                );
                let (code, now) = report(&command, directory.path());
                assert_eq!(code, Some(0), "{version}: {now}");
                assert_eq!(now["distinct_states"], 48_594, "{version}: {now}");
                assert_eq!(now["scale"]["restored_levels"], 7, "{version}: {now}");
            }
        }
    }
}

#[test]
fn a_damaged_level_of_a_released_version_is_explored_again() {
    let directory = files_of("1ad2dccc");
    for place in ["checkpoint", "disk"] {
        std::fs::write(directory.path().join(place).join("level-0004.rows"), "").expect("a file");
        for levels in [6, 19] {
            let command =
                format!("quorate check raft --scope small --{place} {place} --format json");
            let (code, now) = report(&command, directory.path());
            assert!(code == Some(0) && now["distinct_states"] == 48_594, "{now}");
            assert_eq!(now["scale"]["restored_levels"], levels);
        }
    }
}

/// Returns a copy of the files of one version.
fn files_of(commit: &str) -> tempfile::TempDir {
    versions().into_iter().find(|(version, _)| version == commit).expect("a released version").1
}

#[test]
fn a_checkpoint_continues_although_its_protocol_has_gained_a_bound_and_a_property() {
    for (flag, is_judged) in [("", true), ("--trust-checkpoint", false)] {
        let directory = files_of("35d1bf45");
        let command = format!("quorate check zab --scope small --checkpoint zab-checkpoint {flag}");
        let (code, other) =
            report(&format!("{command} --set sync=zxid --format json"), directory.path());
        assert!(code == Some(2) && other.to_string().contains("the bound `sync`"), "{other}");
        for levels in [7, 19] {
            let (code, now) =
                report(&format!("{command} --format json 2>warning"), directory.path());
            assert!(code == Some(0) && now["distinct_states"] == 977, "{now}");
            assert_eq!(now["scale"]["restored_levels"], levels);
            let warning =
                std::fs::read_to_string(directory.path().join("warning")).expect("a file");
            let new = "what is delivered is committed";
            assert_eq!(now["properties"].to_string().contains(new), is_judged, "{now}");
            assert_eq!(
                now["outcome"]["not_checked"].to_string().contains(new),
                !is_judged,
                "{now}"
            );
            assert_eq!(warning.contains(new), !is_judged, "{warning}");
        }
    }
}

#[test]
fn the_released_adapter_confirms_its_counterexample() {
    for directory in ["1ad2dccc", "80eaaa1e", LAST_RELEASE].map(files_of) {
        for (bug, expected) in [("votes-twice", 1), ("", 0)] {
            let adapter = format!("python3 small_raft_adapter.py {bug}");
            let command = format!("quorate replay real-code.json --format json -- {adapter}");
            let (code, now) = report(&command, directory.path());
            assert_eq!(code, Some(expected), "{now}");
        }
    }
}

#[test]
fn the_released_design_confirms_its_counterexample() {
    let directory = files_of("092a8089");
    let (code, now) =
        report("quorate replay design.json design.py --format json", directory.path());
    assert!(code == Some(1) && now["verdict"] == "confirmed", "{now}");
}

#[test]
fn the_released_design_passes_after_the_steps_of_the_changelog() {
    let directory = files_of("092a8089");
    let (code, now) = report("quorate check design.py --format json", directory.path());
    let undeclared = &now["design"]["doubts"][0]["actions"];
    assert!(code == Some(3) && *undeclared == json!(["lock.expire", "client.acquire"]), "{now}");

    let file = directory.path().join("design.py");
    let text = std::fs::read_to_string(&file).expect("the design");
    let text = text
        .replace(", times=", ", fair=True, times=")
        .replace("World, action", "World, action, atomic");
    let text = text.replace("    def receive", "    @atomic\n    def receive");
    std::fs::write(&file, text).expect("a file");
    let (code, now) = report("quorate check design.py --format json", directory.path());
    assert!(code == Some(0) && now["distinct_states"] == 806, "{now}");
}

#[test]
#[ignore = "starts live servers"]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
fn the_released_finding_still_shows_its_violation() {
    let directory = files_of("092a8089");
    let (code, now) = report("quorate replay finding --trust --format json", directory.path());
    assert!(code == Some(1) && now["findings"][0]["name"] == "stale-read", "{now}");
}

#[test]
fn loops_and_differences_of_released_versions_are_confirmed() {
    let adapter = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/small_raft_adapter.py");
    for (version, directory) in later_versions() {
        let (code, now) = report("quorate replay loop.json --format json", directory.path());
        assert!(code == Some(1) && now["verdict"] == "confirmed", "{version}: {now}");
        for (bug, expected) in [("counts-old-votes", 1), ("", 0)] {
            let command = format!(
                "quorate replay difference.json --format json -- python3 '{adapter}' {bug}"
            );
            let (code, now) = report(&command, directory.path());
            assert_eq!(code, Some(expected), "{version}: {now}");
        }
    }
}

/// Writes a page with `--report`, and returns its content, which is JSON inside the page.
fn page_content(command: &str, directory: &Path) -> Value {
    shell(&format!("{command} --report page.html"), directory);
    let page = std::fs::read_to_string(directory.join("page.html")).expect("a page");
    let (_, rest) = page.split_once(" id=\"report\">").expect("what is shown");
    serde_json::from_str(rest.split("</script>").next().unwrap_or(rest)).expect("JSON")
}

#[test]
#[ignore = "slow"]
fn reports_still_have_every_field_of_released_versions() {
    let mut wrong = Vec::new();
    // Each release has passed this test, so the last one has the fields of all others.
    let is_tested = |version: &str| version == LAST_RELEASE || slow_test_sample::is_everything();
    for (version, directory) in versions().into_iter().filter(|(version, _)| is_tested(version)) {
        let directory = directory.path();
        let mut compare = |command: &str, then: &Value, now: &Value| {
            for field in ["schema", "verdict"] {
                assert_eq!(then[field], now[field], "{version}: {command}");
            }
            let mut lost = lost_fields(then, now, "");
            // The kinds of steps, and so their fields, depend on the runs of a seed, which differ between versions.
            for seed in 1..if command.contains(" simulate ") && !lost.is_empty() { 12 } else { 0 } {
                let other = command.replacen(" simulate ", &format!(" simulate --seed {seed} "), 1);
                let also = lost_fields(then, &report(&other, directory).1, "");
                lost.retain(|field| also.contains(field));
            }
            wrong.extend(lost.iter().map(|field| format!("{version}: {command}: {field}")));
        };
        let reports = reports(directory);
        assert!(reports.len() > 10, "{version}: {} reports", reports.len());
        // These two commands take longer than all others together, so most runs of the tests skip them.
        let is_left_out = |command: &str| {
            let is_slow = [" compare ", " --cost "].iter().any(|slow| command.contains(slow));
            is_slow && !slow_test_sample::selects(&(&version, command), 4)
        };
        for (command, then) in reports.into_iter().filter(|(command, _)| !is_left_out(command)) {
            // Other threads finish further runs by chance, which changes the kinds of entries in `never_fired`.
            let command = match command.contains("--threads") {
                true => command,
                false => command.replacen(" simulate ", " simulate --threads 1 ", 1),
            };
            compare(&command, &then, &report(&command, directory).1);
        }
        for (name, command) in [
            ("counterexample", "replay multi-paxos.json"),
            ("recording", "validate recording"),
            ("measurement", "measure gossip --runs 10"),
        ] {
            let file = directory.join(format!("page-of-{name}.json"));
            // The first version had no measurements.
            if name == "measurement" && !file.exists() {
                continue;
            }
            let then = std::fs::read_to_string(file).expect("the content of a page");
            let then = serde_json::from_str(&then).expect("JSON");
            compare(command, &then, &page_content(&format!("quorate {command}"), directory));
        }
    }
    assert!(wrong.is_empty(), "these fields are gone, or have another type:\n{}", wrong.join("\n"));
}

/// Returns the fields of an old report that a new one lacks or has with another type. A field that was null
/// may have any type now. Lists may have another order and more elements: each old element needs a new one
/// with all its fields.
fn lost_fields(then: &Value, now: &Value, place: &str) -> Vec<String> {
    match (then, now) {
        (Value::Null, _)
        | (Value::String(_), Value::String(_))
        | (Value::Bool(_), Value::Bool(_)) => Vec::new(),
        // A small search may use no more memory than a search of one state, and then has no ratio.
        (_, Value::Null) if place.ends_with(".memory_ratio") => Vec::new(),
        (Value::Number(then), Value::Number(now)) if now.is_u64() || !then.is_u64() => Vec::new(),
        // The keys depend on the runs of a seed, which may differ between versions.
        (Value::Object(then), Value::Object(now))
            if place.ends_with(".invariants") || place.ends_with(".known_limits") =>
        {
            then.values()
                .zip(now.values())
                .flat_map(|(then, now)| lost_fields(then, now, place))
                .collect()
        }
        (Value::Object(then), Value::Object(now)) => {
            let field = |(name, then): (&String, &Value)| {
                let place = format!("{place}.{name}");
                now.get(name)
                    .map_or_else(|| vec![place.clone()], |now| lost_fields(then, now, &place))
            };
            then.iter().flat_map(field).collect()
        }
        (Value::Array(then), Value::Array(now)) => {
            let element = |(index, then): (usize, &Value)| {
                let place = format!("{place}[{index}]");
                let nearest =
                    now.iter().map(|now| lost_fields(then, now, &place)).min_by_key(Vec::len);
                nearest.unwrap_or_else(|| vec![place])
            };
            then.iter().enumerate().flat_map(element).collect()
        }
        _ => vec![format!("{place} has another type")],
    }
}

#[test]
fn a_missing_field_and_a_field_of_another_type_count_as_lost() {
    let then = serde_json::json!({
        "a": 1, "b": null, "c": {"d": "x", "e": 0.5}, "f": [{"g": 1}, {"h": true}], "i": [1], "j": 2
    });
    let now = serde_json::json!({
        "a": "1", "b": 7, "c": {"d": "y", "e": 3, "new": 0}, "f": [{"h": false}, {}, {"g": "2"}], "i": []
    });
    let lost = lost_fields(&then, &now, "");
    assert_eq!(lost, [".a has another type", ".f[0].g", ".i[0]", ".j"]);
}
