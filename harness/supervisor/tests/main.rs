//! Runs the small programs in `programs` under the supervisor.

use std::collections::BTreeSet;
use std::io::Write;
use std::ops::ControlFlow;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use supervisor::{Error, Job, Liberties, Liberty, Report};
use tempfile::TempDir;

const PROGRAMS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/programs");

fn supervised(command: &[&str], change: impl FnOnce(&mut Job)) -> Result<Report, Error> {
    let folder = tempfile::tempdir().unwrap();
    let command = command.iter().map(|word| word.to_string()).collect();
    let mut job =
        Job::new(env!("CARGO_BIN_EXE_quorate-supervisor").into(), command, folder.path().into());
    job.environment.insert("PATH".into(), std::env::var("PATH").unwrap());
    job.follows_disks = true;
    change(&mut job);
    job.run(&mut |_| ControlFlow::Continue(()))
}

struct Program {
    path: String,
    folder: TempDir,
}

impl Program {
    /// Returns `None` where the supervisor cannot run. The tests that are ignored by default require it.
    fn compile(name: &str) -> Option<Program> {
        if let Err(error @ Error::Unavailable(_)) = supervised(&["true"], |_| {}) {
            let _ = writeln!(std::io::stderr(), "skipped {name}.c: {error}");
            return None;
        }
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join(name).display().to_string();
        let source = Path::new(PROGRAMS).join(name).with_extension("c");
        assert!(
            Command::new("cc")
                .arg(source)
                .args(["-pthread", "-o", &path])
                .status()
                .unwrap()
                .success()
        );
        Some(Program { path, folder })
    }

    /// Runs a case without the supervisor, or lists all.
    fn natively(&self, case: Option<&str>) -> String {
        let output =
            Command::new(&self.path).args(case).current_dir(&self.folder).output().unwrap();
        assert!(output.status.success() && !output.stdout.is_empty(), "{case:?}: {output:?}");
        String::from_utf8(output.stdout).unwrap()
    }

    fn run(&self, case: &str, seed: u64) -> Report {
        let report = supervised(&[&self.path, case], |job| job.seed = seed).expect(case);
        assert_eq!(report.exit_code, 0, "{case}, seed {seed}: {}", report.output);
        report
    }

    /// Asserts that the lines of a case's output are these `states`, and no others.
    fn assert_states(&self, case: &str, liberties: Liberties, states: &str) -> Report {
        let report = supervised(&[&self.path, case], |job| job.liberties = liberties).expect(case);
        assert_eq!(
            BTreeSet::from_iter(report.output.lines()),
            states.split(' ').collect(),
            "{case}"
        );
        report
    }
}

#[test]
fn calls_are_answered_as_by_the_kernel_and_repeat() {
    let Some(program) = Program::compile("like_the_kernel") else { return };
    for case in program.natively(None).lines() {
        let (real, runs) =
            (program.natively(Some(case)), [0, 0, 1, 2].map(|seed| program.run(case, seed)));
        runs.iter().for_each(|run| assert_eq!(run.output, real, "{case}"));
        assert_eq!(runs[0].digests, runs[1].digests, "{case}");
    }
}

#[test]
fn the_seed_alone_decides_what_a_program_sees() {
    let Some(program) = Program::compile("seeds") else { return };
    for case in ["threads", "sources"] {
        let [first, again, other] = [1, 1, 2].map(|seed| program.run(case, seed).output);
        assert_eq!(first, again);
        assert_ne!(first, other);
    }
    program.run("tcp_never_waits", 0);
    program.run("orphans_are_collected", 0);
    let day = program.run("a_day", 0);
    assert_eq!(day.virtual_time.as_secs(), 86_400);
    assert!(day.inputs.contains(&program.path), "{:?}", day.inputs);
    // The loopback without a route to elsewhere, and only the supervisor, the program and its shell.
    assert_eq!(program.run("contained", 0).output, "1\n3\n");
}

#[test]
fn questions_about_the_processor_do_not_change_a_run() {
    let Some(program) = Program::compile("seeds") else { return };
    let [plain, asking] = ["threads", "threads_after_cpuid"].map(|case| program.run(case, 1));
    assert_eq!((plain.output, plain.virtual_time), (asking.output, asking.virtual_time));
}

#[test]
#[ignore = "needs a C++ compiler"]
fn the_seed_decides_the_random_device_of_cpp() {
    let folder = tempfile::tempdir().unwrap();
    let program = folder.path().join("program").display().to_string();
    let mut compiler = Command::new("g++");
    compiler.args([&format!("{PROGRAMS}/random_device.cpp"), "-o", &program]);
    assert!(compiler.status().unwrap().success());
    let [first, again, other] =
        [1, 1, 2].map(|seed| supervised(&[&program], |job| job.seed = seed).unwrap().output);
    assert!(first == again && first != other, "{first}{again}{other}");
}

#[test]
fn most_reads_and_writes_that_cannot_block_need_no_stop() {
    let Some(program) = Program::compile("seeds") else { return };
    for case in ["polls", "logs"] {
        let Report { output, stops, .. } = program.run(case, 0);
        let calls: u64 = output.parse().unwrap();
        assert!(calls > 9000 && stops < calls / 4, "{case}: {calls} calls, {stops} stops");
    }
}

#[test]
fn what_cannot_be_controlled_ends_the_run_with_its_name() {
    let Some(program) = Program::compile("seeds") else { return };
    let pipe = program.folder.path().join("pipe").display().to_string();
    assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    for (case, words) in [
        ("spins", "the thread `spinner`"),
        ("blocks", "blocks in `openat`"),
        ("deadlocks", "wait for ever"),
        ("is_refused", "`semget`"),
    ] {
        let end = supervised(&[&program.path, case], |job| {
            job.spin_timeout = Duration::from_millis(400);
            job.environment.insert("OLD_PIPE".into(), pipe.clone());
        });
        assert!(matches!(&end, Err(Error::Unsupported(why)) if why.contains(words)), "{end:?}");
    }
}

#[test]
fn each_fault_has_its_effect() {
    let Some(program) = Program::compile("faults") else { return };
    for case in program.natively(None).lines() {
        let run = || match case.starts_with("without_silence") {
            true => supervised(&[&program.path, case], |job| job.liberties.clear()).expect(case),
            false => program.run(case, 0),
        };
        let report = run();
        assert_eq!(
            (report.exit_code, report.digests),
            (0, run().digests),
            "{case}: {}",
            report.output
        );
        if case.contains("slow") {
            let unfollowed = supervised(&[&program.path, case], |job| job.follows_disks = false);
            assert_eq!(unfollowed.unwrap().exit_code, 0, "{case}");
        }
        let is_told = report.remarks.iter().any(|remark| remark.contains("data/a: `mprotect`"));
        assert_eq!(is_told, case.contains("unfollowed_mapping"), "{case}");
    }
}

/// The cases of `power.c`, each with the states that it can leave on XFS.
const STATES: [(&str, &str); 28] = [
    ("overwrite", "a=o; a=?; a=n;"),
    ("synced", "a=nn;"),
    ("sync_of_all", "a=nn;"),
    ("sync_of_folder", "a=o; a=?; a=n;"),
    ("o_sync", "a=nn;"),
    ("append", "a=o; a=ox; a=oxy; a=o00; a=ox0; a=o0y;"),
    ("mapped", "a=o; a=?; a=n;"),
    ("msynced", "a=m; a=?; a=n;"),
    ("large_mapping", "a=n;"),
    ("rewrite", "a=o; a=; a=0; a=n;"),
    ("shrink_and_grow", "a=o; a=; a=00;"),
    ("removal", "a=o; "),
    ("folders", "a=o; a=o;b=; b/c=o;b=;"),
    ("careless_replace", "a=o; a=o;b=; a=o;b=0; a=o;b=n; a=; a=0; a=n;"),
    ("replace", "a=o;b=n; a=n;"),
    ("durable_replace", "a=n;"),
    ("renamed_and_synced", "a=n;"),
    ("replace_and_overwrite_other", "a=o;b=n; a=n;"),
    ("replace_and_append_to_other", "a=n;"),
    ("new_file_is_synced", "a=o;b/c=n;b=;"),
    ("truncated_and_synced", "a=n;"),
    ("append_during_sync", "a=n; a=n0; a=ny;"),
    ("overwrite_during_sync", "a=n; a=?; a=y;"),
    ("dsync_of_a_part", "a=no; a=n?; a=nn;"),
    ("dsync_is_cut_short", "a=o; a=?; a=n;"),
    ("msync_of_a_part", "a=no; a=n?; a=nn;"),
    ("copied", "a=o;b=n; a=o0;b=n; a=on;b=n;"),
    ("sent", "a=o;b=n; a=?;b=n; a=n;b=n;"),
];

#[test]
fn a_loss_of_power_leaves_exactly_the_documented_states() {
    let Some(program) = Program::compile("power") else { return };
    for (case, states) in STATES {
        let report = program.assert_states(case, Liberty::of_xfs(), states);
        let is_told =
            report.remarks.iter().any(|remark| remark.contains("keeps changes of data/a"));
        assert_eq!(is_told, case == "large_mapping", "{case}");
    }
}

#[test]
fn each_liberty_of_a_disk_adds_its_states() {
    use Liberty::*;
    let Some(program) = Program::compile("power") else { return };
    for (case, liberties, states) in [
        ("overwrite", &[TornPages][..], "a=o; a=n;"),
        ("append", &[], "a=o; a=oxy;"),
        ("append", &[TornPages], "a=o; a=ox; a=oxy;"),
        ("append", &[ZeroTail], "a=o; a=o00; a=oxy;"),
        ("careless_replace", &[], "a=n;"),
        ("careless_replace", &[LostNames], "a=o;b=n; a=n;"),
        ("careless_replace", &[EarlyRenames], "a=; a=n;"),
        ("dsync_of_a_part", &[], "a=nn;"),
        ("msync_of_a_part", &[], "a=nn;"),
        ("replace_and_append_to_other", &[LostNames, ReorderedNames], "a=o;b=n; a=n;"),
        ("new_file_is_synced", &[LostNames, ReorderedNames], "a=o;b/c=n;b=;"),
        ("durable_replace", &[LostNames, ReorderedNames], "a=n;"),
    ] {
        program.assert_states(case, liberties.iter().copied().collect(), states);
    }
}

#[test]
fn only_an_unsorted_directory_has_another_order_with_another_seed() {
    let Some(program) = Program::compile("machine") else { return };
    let [first, again, other] = [0, 0, 1].map(|seed| program.run("lists", seed).output);
    assert!(first == again && first != other, "{first} {other}");
    let sorted = supervised(&[&program.path, "lists"], |job| job.liberties.clear());
    assert_eq!(sorted.unwrap().output, "...012345678");
}

#[test]
fn programs_are_never_root_and_can_use_low_ports() {
    let Some(program) = Program::compile("machine") else { return };
    program.run("is_not_root", 0);
}

#[test]
fn a_loss_of_power_is_a_reboot() {
    let Some(program) = Program::compile("machine") else { return };
    for case in ["a_removal_is_undone_exactly", "temporary_files_are_on_the_disk"] {
        assert!((0..10).any(|seed| program.run(case, seed).output == "undone\n"), "{case}");
    }
    let output = program.run("reboots", 0).output;
    // Each life shows its boot's id, the seconds of its monotonic clock, and whether a file in memory is still there.
    let column = |index| Vec::from_iter(output.lines().flat_map(|line| line.split(' ').nth(index)));
    let (ids, seconds) =
        (column(0), Vec::from_iter(column(1).into_iter().flat_map(str::parse::<u64>)));
    assert!(ids[0] == ids[1] && ids[1] != ids[2] && column(2)[..3] == ["0", "1", "0"], "{output}");
    assert!(seconds[0] >= 60 && seconds[1] == seconds[0] + 5 && seconds[2] < 60, "{output}");
    assert!(seconds[3] >= 60 && seconds[3].abs_diff(seconds[1]) > 10, "another node: {output}");
}

#[test]
fn data_in_a_file_of_the_real_machine_is_refused_by_its_name() {
    let Some(program) = Program::compile("machine") else { return };
    let outside = program.folder.path().join("db").display().to_string();
    let run = |case| {
        supervised(&[&program.path, case], |job| {
            job.environment.insert("OUTSIDE".into(), outside.clone());
        })
    };
    assert_eq!(run("logs_outside").unwrap().exit_code, 0);
    for case in ["reads_what_it_wrote_outside", "writes_what_it_read_outside", "syncs_outside"] {
        let end = run(case);
        assert!(matches!(&end, Err(Error::Unsupported(why)) if why.contains(&outside)), "{end:?}");
    }
}

#[test]
fn a_program_that_cannot_do_without_a_denied_call_is_not_blamed() {
    let Some(program) = Program::compile("machine") else { return };
    let end = supervised(&[&program.path, "needs_splice"], |_| {});
    assert!(matches!(&end, Err(Error::Unsupported(why)) if why.contains("`splice`")), "{end:?}");
}

#[test]
#[ignore = "needs Python, user namespaces and ptrace"]
fn sqlite_keeps_every_commit_only_if_it_syncs() {
    for (synchronous, journal, rounds) in
        [("EXTRA", "DELETE", 1000), ("EXTRA", "WAL", 200), ("OFF", "DELETE", 20)]
    {
        let command = [
            "python3",
            &format!("{PROGRAMS}/sqlite.py"),
            synchronous,
            journal,
            &rounds.to_string(),
        ];
        let output = supervised(&command, |_| {}).unwrap().output;
        let numbers = Vec::from_iter(
            output.split_whitespace().map(|word| word.parse::<u32>().expect(&output)),
        );
        let (failures, commits) = (numbers[0], numbers[1]);
        assert!(
            if synchronous == "OFF" { failures > 0 } else { failures == 0 && commits > rounds },
            "{output}"
        );
    }
}

#[test]
fn the_host_may_read_time_stamps() {
    let Some(program) = Program::compile("seeds") else { return };
    let script = r#"cc -shared -fPIC "$0/reads_time_stamps.c" -o preloaded.so &&
        printf '#!/bin/sh\nLD_PRELOAD="%s" exec "%s" "$@"\n' "$PWD/preloaded.so" "$1" > host && chmod +x host"#;
    let arguments = ["-c", script, PROGRAMS, env!("CARGO_BIN_EXE_quorate-supervisor")];
    let built = Command::new("sh").args(arguments).current_dir(&program.folder).status();
    assert!(built.unwrap().success());
    let host = program.folder.path().join("host");
    assert_eq!(supervised(&["echo", "ran"], |job| job.host = host).unwrap().output, "ran\n");
}
