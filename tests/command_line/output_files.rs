//! Tests the files that options such as `--save` and `--report` write. They are written completely, also
//! through symbolic links and into pipes, and never replace a file of somebody else.

#![cfg(unix)]

use std::io::{BufRead, BufReader};
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Stdio};

use crate::common;
use crate::common::options::{INPUTS, in_help};
use crate::common::shell::shell;

const BUG: [&str; 4] = ["check", "raft", "--bug", "votes-twice"];

/// Runs `quorate` and returns its exit code and its stderr.
fn run(arguments: &[&str], directory: &Path) -> (Option<i32>, String) {
    let output = common::run(&common::quorate(), arguments, directory);
    (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
}

#[test]
fn output_to_a_symbolic_link_is_written_to_its_target() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let (link, file) = (folder.path().join("link"), folder.path().join("file"));
    std::fs::write(&file, "").expect("a file");
    symlink("file", &link).expect("a link");
    assert_eq!(run(&[&BUG[..], &["--save", "link"]].concat(), folder.path()).0, Some(1));
    assert!(link.is_symlink());
    assert!(std::fs::read_to_string(file).expect("a file").contains("votes-twice"));
}

#[test]
fn output_to_a_named_pipe_does_not_replace_the_pipe() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let pipe = folder.path().join("pipe");
    assert!(Command::new("mkfifo").arg(&pipe).status().is_ok_and(|status| status.success()));
    let reader = std::thread::spawn({
        let pipe = pipe.clone();
        move || std::fs::read_to_string(pipe)
    });
    assert_eq!(run(&[&BUG[..], &["--save", "pipe"]].concat(), folder.path()).0, Some(1));
    assert!(reader.join().expect("a reader").expect("a text").contains("votes-twice"));
    assert!(!pipe.is_file());
}

/// Commands with all their options that write a file, and the end of each command.
const WRITERS: [(&str, &str, &str); 14] = [
    ("check raft --bug votes-twice", "--save --report --junit", ""),
    ("check --threads 1", "--export --transcript", FAULTY),
    ("simulate --threads 1", "--save --report --junit --export --transcript", FAULTY),
    ("replay saved.json", "--save --report --junit --export --transcript", FAULTY),
    (
        "drive raft --scope lone-server",
        "--save --suggest --report --junit --export --transcript",
        FAULTY,
    ),
    ("validate one.jsonl", "--witness --report --junit", ""),
    ("validate --protocol raft log.jsonl", "--report --junit", ""),
    ("measure gossip --runs 1", "--report --junit", ""),
    ("compare raft lone-server", "--report --junit", ""),
    ("record raft-rs --seconds 2 --out run-$$ --validate", "--witness --report --junit", ""),
    ("explore raft --scenario election", "--report", ""),
    ("generate", "--save", ""),
    ("generate --format jepsen-edn", "--save", ""),
    ("manual .", "", ""),
];

/// An adapter whose servers fail at the first timeout.
pub const FAULTY: &str = r#"-- sed -u -e 's/.*"timeout".*/{"error":"no"}/;t' -e 's/.*/{"timers":["T"],"state":{"term":0},"dump":0}/'"#;

/// Options that only read, and those that `directories_and_transcripts_of_others_are_left_alone` tests.
const OTHERS: &str = "--allow --hosts --secret-file --schedule --password-file --cacert --cert --key --histories \
                      --checkpoint --disk --out --kit --tlc --procfile";

#[test]
fn each_option_with_a_file_is_in_a_table() {
    for (verb, option) in in_help(r"(--[a-z-]+) <(?:FILE|DIR|PATH|JAR)") {
        let rows =
            WRITERS.iter().chain(&[("explore", "--transcript --witness --report --junit", "")]);
        let lists = rows.filter(|row| row.0.starts_with(&verb)).map(|row| row.1).chain([OTHERS]);
        assert!(
            lists.flat_map(str::split_whitespace).any(|known| known == option),
            "{verb} {option}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn each_option_replaces_only_what_it_has_written_and_nobody_has_changed() {
    let read = |path: &Path| std::fs::read_to_string(path).expect("a file");
    let mut foreign = ["own-config.json", "own-recording.jsonl"]
        .map(|name| read(&Path::new(INPUTS).join(name)))
        .to_vec();
    foreign.push(r#"<title>Quorate</title> <testsuites name="quorate"> "orders" "driven" Exported by `quorate drive`"#.into());
    for (command, options, end) in WRITERS {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let run = |command: &str| shell(command, folder.path());
        run(&format!(
            "cp '{INPUTS}/own-recording.jsonl' one.jsonl; cp '{INPUTS}/log-floats.jsonl' log.jsonl"
        ));
        if command.starts_with("replay") {
            run(&format!("quorate check --save saved.json {FAULTY}"));
        }
        let named: String =
            options.split_whitespace().map(|one| format!("{one} {} ", &one[2..])).collect();
        let command = format!("quorate {command} {named}{end}");
        for _ in 0..2 {
            let printed = run(&command);
            assert!(matches!(printed.status.code(), Some(0 | 1)), "{command}: {}", printed.stderr);
        }
        for option in options.split(' ') {
            let path = folder.path().join(option.strip_prefix("--").unwrap_or("quorate-check.1"));
            let own = read(&path);
            for text in foreign.iter().chain([&format!("{own}\n")]) {
                std::fs::write(&path, text).expect("a file");
                let printed = run(&command);
                assert!(
                    printed.stderr.contains("would be overwritten"),
                    "{option} in {command}: {}",
                    printed.stderr
                );
                assert_eq!((printed.status.code(), &read(&path)), (Some(2), text));
            }
            std::fs::write(&path, own).expect("a file");
        }
    }
}

#[test]
fn directories_and_transcripts_of_others_are_left_alone() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let run = |command: &str| {
        shell(&command.replace("CHECK", "quorate check raft --scope lone-server"), folder.path())
    };
    let first = "CHECK --disk one && CHECK --checkpoint two --disk two-disk";
    run(&format!(
        "mkdir one own; echo mine | tee one/candidates.keys > own/level-0001.rows; {first}"
    ));
    run("echo mine | tee one/requests.jsonl > own/counterexample.json");
    let contents = || run("cksum one/* own/* two/* two-disk/*").stdout;
    let before = contents();
    for command in [
        "CHECK --disk own",
        "CHECK --checkpoint own",
        "CHECK --checkpoint new --disk one",
        "CHECK --checkpoint new --disk two-disk",
        "CHECK --checkpoint one --disk two-disk",
        "CHECK --checkpoint two --disk own",
        "CHECK --disk two-disk",
        "CHECK --save own/a --report ./own/a",
        "quorate record raft-rs --out own",
        &format!("quorate check --kit one {FAULTY}"),
        &format!("quorate simulate --kit own {FAULTY}"),
        "quorate explore --port 0 --transcript one/candidates.keys -- cat",
    ] {
        assert_eq!((run(command).status.code(), &contents()), (Some(2), &before), "{command}");
    }
    let again = run(&format!("{first} && cat one/candidates.keys"));
    assert!(again.stdout.ends_with("mine\n") && again.stderr.is_empty(), "{}", again.stderr);
}

/// Checks that `generate` succeeds if the reader of its output stops early, and that `-` is no file.
#[test]
fn generate_writes_to_a_pipe_that_its_reader_closes() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    for path in ["-", "/dev/stdout"] {
        let mut generate = Command::new(common::quorate())
            .args(["generate", "--operations", "20000", "--save", path])
            .current_dir(folder.path())
            .stdout(Stdio::piped())
            .spawn()
            .expect("it starts");
        let mut first = String::new();
        let pipe = generate.stdout.take().expect("a pipe");
        BufReader::new(pipe).read_line(&mut first).expect("a line");
        assert!(first.contains("\"clock\":\"order\""), "{path}: {first}");
        assert!(generate.wait().is_ok_and(|status| status.success()), "{path}");
    }
    assert_eq!(std::fs::read_dir(folder.path()).expect("a directory").count(), 0);
}

#[test]
fn results_of_a_version_without_stamps_are_replaced() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let all = format!(
        "quorate check raft --bug votes-twice --save a --report b --junit c; quorate manual .
        quorate validate '{INPUTS}/own-recording.jsonl' --witness d; quorate drive raft --scope lone-server --save e {FAULTY}"
    );
    let printed =
        shell(&format!("{all}; sed -i '/quorate (.*), checksum/d' *; {all}"), folder.path());
    assert_eq!(printed.stderr, "");
    assert_eq!(shell("grep -L 'quorate (.*), checksum' *", folder.path()).stdout, "");
}
