//! Lets each command wait for something that never comes: the time limit and the first Ctrl-C must end it.

#![cfg(target_os = "linux")]

use std::io::Write;
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use crate::common::options::{INPUTS, in_help};
use crate::common::quorate;
use crate::common::record_command::{at_once, signal, until};
use crate::common::servers::free_port;
use crate::common::shell::shell;
use testing::signals::interrupt;

/// Commands that stall, each with its exit code and words of its output at the time limit.
const STALLS: [(&str, i32, &str); 16] = [
    ("validate -", 3, "reached while reading"),
    ("explore - --port 0", 3, "reached while reading"),
    ("replay -", 3, "waiting for standard input"),
    ("validate pipe", 3, "reached while reading"),
    ("validate --protocol raft - --report r.html", 3, "reached while reading"),
    ("validate --protocol zab pipe", 3, "reached while reading"),
    ("validate one.jsonl --junit pipe", 2, "nobody read this pipe"),
    ("check --answer-time 1h -- sleep 600", 3, "first answers of the adapter"),
    ("check --transcript pipe -- cat", 2, "nobody read this pipe"),
    ("check raft --scope lone-server --junit pipe", 2, "nobody read this pipe"),
    ("check raft --hosts hosts", 2, "process 2 at"),
    ("check raft --hosts hosts --secret-file pipe", 3, "waiting for pipe"),
    ("simulate --answer-time 1h -- sleep 600", 3, "first answers of the adapter"),
    ("drive raft --scope lone-server --answer-time 1h -- sleep 600", 3, "--time-limit was reached"),
    ("drive raft --allow pipe -- cat", 3, "waiting for pipe"),
    ("measure gossip --runs 1 --report pipe", 2, "nobody read this pipe"),
];

fn start(command: &str, directory: &Path) -> Child {
    let mut process = Command::new(quorate());
    process.args(command.split(' ')).current_dir(directory).env("QUORATE_SECRET", "ours");
    process.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
}

/// Returns the exit code and all output. Panics before the minute is over after which a silent peer counts as lost.
fn end(mut process: Child) -> (i32, String) {
    let began = Instant::now();
    while process.try_wait().unwrap().is_none() && began.elapsed() < Duration::from_secs(50) {
        std::thread::sleep(Duration::from_millis(20));
    }
    process.kill().unwrap();
    let output = process.wait_with_output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code().unwrap_or_else(|| panic!("it hangs: {text}")), text)
}

fn write_hosts(path: &Path, ports: &[u16]) {
    let lines: Vec<_> = ports.iter().map(|port| format!("127.0.0.1:{port}")).collect();
    std::fs::write(path, lines.join("\n")).unwrap();
}

#[test]
fn the_time_limit_and_ctrl_c_end_every_stall() {
    for (verb, _) in in_help("(?m)^ +(--time-limit) <") {
        // `compare` talks to no program of the user, and the limit of `record` is only for
        // its check.
        let has_row = STALLS.iter().any(|(command, ..)| command.starts_with(&verb));
        assert!(has_row || ["compare", "record"].contains(&&*verb), "`{verb}` needs a row");
    }
    at_once(&STALLS, |(command, expected, words)| {
        let folder = tempfile::tempdir().unwrap();
        shell(&format!("mkfifo pipe; cp '{INPUTS}/own-recording.jsonl' one.jsonl"), folder.path());
        write_hosts(&folder.path().join("hosts"), &[free_port(), free_port()]);
        let (code, text) =
            end(start(&command.replacen(' ', " --time-limit 2s ", 1), folder.path()));
        assert!(code == expected && text.contains(words), "{command}: {code}, {text}");
        let mut process = start(command, folder.path());
        interrupt(&mut process);
        let (code, text) = end(process);
        assert!(
            [expected, 3].contains(&code) && text.contains("interrupted"),
            "{command}: {code}, {text}"
        );
    });
}

#[test]
fn ctrl_c_ends_the_explorer_with_an_adapter_that_never_answers() {
    let mut process = start("explore --port 0 --answer-time 1h -- sleep 600", INPUTS.as_ref());
    interrupt(&mut process);
    assert_eq!(end(process).0, 3);
}

#[test]
fn ctrl_c_ends_a_search_whose_peer_has_stalled() {
    let folder = tempfile::tempdir().unwrap();
    let mut first =
        start("check raft --scope large --processes 2 --checkpoint saved", folder.path());
    until("the search has begun", || folder.path().join("saved/level-0002.rows").exists());
    let second =
        std::fs::read_to_string(format!("/proc/{0}/task/{0}/children", first.id())).unwrap();
    signal("STOP", second.trim().parse().unwrap());
    interrupt(&mut first);
    let (code, text) = end(first);
    assert!(code == 3 && text.contains("process 2 at") && text.contains("not answered"), "{text}");
}

#[test]
fn strangers_neither_join_a_search_nor_hold_it_up() {
    let (folder, ports) = (tempfile::tempdir().unwrap(), [free_port(), free_port()]);
    write_hosts(&folder.path().join("hosts"), &ports);
    shell(r"printf '\357\273\277ours\r\n' > right; echo theirs > wrong", folder.path());
    let command = "check raft --scope small --set terms=1 --hosts hosts";
    let (first, call) =
        (start(command, folder.path()), || TcpStream::connect(("127.0.0.1", ports[0])));
    until("it listens", || call().is_ok());
    let _strangers =
        [&b""[..], b"GET / HTTP/1.1\r\n\r\n", b"quorate1\x02\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\0"]
            .map(|greeting| call().inspect(|mut socket| socket.write_all(greeting).unwrap()));
    let (code, text) = end(start(&format!("{command} --secret-file wrong"), folder.path()));
    assert!(code == 2 && text.contains("does not have the same secret"), "{text}");
    let without = shell(&format!("QUORATE_SECRET= quorate {command}"), folder.path());
    assert!(
        without.status.code() == Some(2) && without.stderr.contains("warning: without a secret")
    );
    assert_eq!(end(start(&format!("{command} --secret-file right"), folder.path())).0, 0);
    let (code, text) = end(first);
    assert!(code == 0 && text.contains("turned away") && !text.contains("warning"), "{text}");
}

#[test]
fn another_program_and_another_file_of_hosts_are_named() {
    let (folder, ports) = (tempfile::tempdir().unwrap(), [(); 3].map(|()| free_port()));
    let check = |hosts: &str| start(&format!("check raft --hosts {hosts}"), folder.path());
    write_hosts(&folder.path().join("two"), &ports[..2]);
    write_hosts(&folder.path().join("three"), &ports);
    for (code, text) in ["two", "three"].map(check).map(end) {
        assert!(code == 2 && text.contains("has another file of hosts: it names"), "{text}");
    }
    let _silent = TcpListener::bind(("127.0.0.1", ports[0])).unwrap();
    let (code, text) = end(check("two --time-limit 2s"));
    assert!(code == 2 && text.contains("another program listens at"), "{text}");
}
