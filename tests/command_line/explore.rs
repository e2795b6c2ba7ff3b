//! Tests the command `explore`, and the pages that other commands write with `--report`.

#![cfg(unix)]

use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use crate::common;
use crate::common::record_command::until;
use serde_json::{Value, json};
use testing::http::Client;

/// A running `quorate explore`. The process is killed at the end of the test, even if the test fails.
pub struct Explorer {
    process: Child,
    pub client: Client,
}

impl Explorer {
    pub fn new(arguments: &[&str], directory: &Path) -> Explorer {
        let mut command = Command::new(common::quorate());
        command.arg("explore").args(arguments).current_dir(directory);
        Explorer::of(command)
    }

    fn of(mut command: Command) -> Explorer {
        let mut process =
            command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("it begins");
        let mut line = String::new();
        let stdout = process.stdout.take().expect("its output");
        BufReader::new(stdout).read_line(&mut line).expect("a line");
        let address = line.trim().strip_prefix("http://").and_then(|a| a.strip_suffix('/'));
        let address: SocketAddr =
            address.unwrap_or_else(|| panic!("no address: {line:?}")).parse().expect("an address");
        assert!(address.ip().is_loopback());
        Explorer { process, client: Client(address) }
    }

    pub fn opened(&self) -> Value {
        self.client.api("/opened")
    }

    /// Interrupts the explorer, as Ctrl-C does, and returns its exit code.
    fn interrupt(mut self) -> Option<i32> {
        let sent = Command::new("kill").args(["-INT", &self.process.id().to_string()]).status();
        assert!(sent.expect("kill").success());
        self.process.wait().expect("it ends").code()
    }
}

impl Drop for Explorer {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn failure(arguments: &[&str]) -> (i32, Value) {
    let arguments = [&["explore"], arguments, &["--format", "json"]].concat();
    let (code, json) = common::json(&common::quorate(), &arguments);
    (code, json["error"].clone())
}

fn page(path: &Path) -> String {
    std::fs::read_to_string(path).expect("the page")
}

/// Returns the content of a page in a file, as JSON. Panics if the page would fetch anything from elsewhere.
fn content(page: &str) -> Value {
    assert!(page.starts_with("<!doctype html>"), "{page:.100}");
    for fetched in ["src=\"", "@import", "url(http", "import(", "from './", "from \"./"] {
        let found = page.find(fetched);
        assert_eq!(found, None, "{:?}", found.map(|at| &page[at.saturating_sub(80)..at + 40]));
    }
    assert_eq!(
        page.matches("href=\"").count(),
        page.matches("href=\"data:").count() + page.matches("href=\"#").count()
    );
    assert!(page.contains("default-src 'none'"), "the page has no content security policy");
    let marker = "<script type=\"application/json\" id=\"report\">";
    let (_, rest) = page.split_once(marker).expect("the content");
    let (json, _) = rest.split_once("</script>").expect("its end");
    assert!(!json.contains('<'), "a `<` in the content could end the script element");
    serde_json::from_str(json).expect("JSON")
}

const BUG: [&str; 4] = ["check", "raft", "--bug", "votes-twice"];

#[test]
fn the_server_prints_its_address_and_ends_with_ctrl_c() {
    let directory = tempfile::tempdir().expect("a directory");
    let arguments = ["raft", "--bug", "votes-twice", "--set", "terms=1", "--port", "0"];
    let explorer = Explorer::new(&arguments, directory.path());
    let opened = explorer.opened();
    assert_eq!(opened["kind"], "protocol");
    let start = json!({
        "protocol": "raft", "scope": opened["start"]["scope"], "set": { "terms": 1 },
        "bug": "votes-twice",
    });
    assert_eq!(opened["start"], start);
    assert!(explorer.client.get("/").body.contains("<div id=\"app\">"));
    // Starts a long check, and a client that watches it. Neither may delay the end of the program after
    // Ctrl-C.
    let order = json!({ "protocol": "raft", "scope": "large", "threads": 1 }).to_string();
    let started: serde_json::Value =
        serde_json::from_str(&explorer.client.post("/runs", order).body).unwrap();
    let (address, path) =
        (explorer.client.0, format!("/runs/{}/events", started["id"].as_str().unwrap()));
    let watching = std::thread::spawn(move || {
        let caught = std::panic::catch_unwind(|| Client(address).events(&path));
        caught.map_or(0, |events| events.len())
    });
    assert_eq!(explorer.interrupt(), Some(0));
    watching.join().expect("the client that watched has ended");
}

#[test]
fn a_port_in_use_is_an_error_only_if_it_was_requested() {
    let taken = TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = taken.local_addr().expect("an address").port();
    let (code, error) = failure(&["--port", &port.to_string()]);
    assert_eq!((code, &error["kind"]), (2, &json!("usage")));
    let message = error["message"].as_str().expect("a text");
    assert!(message.contains(&format!("port {port} of 127.0.0.1")), "{message}");
    let usual = TcpListener::bind("127.0.0.1:4747");
    let directory = tempfile::tempdir().expect("a directory");
    let explorer = Explorer::new(&[], directory.path());
    assert_ne!(explorer.client.0.port(), 4747, "port 4747 was taken, {usual:?}");
    assert_eq!(explorer.opened()["kind"], "none");
}

#[test]
fn explore_refuses_unknown_names_and_suggests_similar_ones() {
    let (code, error) = failure(&["raftt"]);
    assert_eq!((code, &error["kind"]), (2, &json!("unknown-name")));
    assert_eq!(error["hint"], "did you mean `raft`?");
    let (code, error) = failure(&["raft", "--bug", "votes-twicee"]);
    assert_eq!((code, &error["kind"]), (2, &json!("unknown-name")));
    let (code, error) = failure(&["--bug", "votes-twice"]);
    assert_eq!((code, &error["kind"]), (2, &json!("usage")));
}

#[test]
fn explore_opens_a_counterexample_and_a_report_of_a_check() {
    let directory = tempfile::tempdir().expect("a directory");
    let arguments = [&BUG[..], &["--save", "cex.json", "--format", "json"]].concat();
    let output = common::run(&common::quorate(), &arguments, directory.path());
    std::fs::write(directory.path().join("report.json"), output.stdout).expect("a file");
    let open = |file: &str| {
        let opened = Explorer::new(&[file, "--port", "0"], directory.path()).opened();
        assert_eq!(opened["kind"], "trace", "{opened}");
        let mut trace = opened["trace"].clone();
        trace["handle"].take();
        trace
    };
    let trace = open("cex.json");
    assert_eq!(
        (&trace["property"], &trace["bug"]),
        (&json!("election safety"), &json!("votes-twice"))
    );
    assert_eq!(open("report.json"), trace);

    std::fs::write(directory.path().join("broken.json"), "{\"protocol\":1").expect("a file");
    let path = directory.path().join("broken.json");
    let (code, error) = failure(&[path.to_str().expect("a path"), "--port", "0"]);
    assert_eq!((code, &error["kind"]), (2, &json!("file")));
}

#[test]
fn explore_opens_a_directory_as_one_recording_with_its_name() {
    let directory = tempfile::tempdir().expect("a directory");
    let run = directory.path().join("run2");
    std::fs::create_dir(&run).expect("a directory");
    let operation = r#"{"process":0,"f":"write","value":1,"type":"ok","invoke":0,"return":1}"#
        .to_owned()
        + "\n";
    let fault = r#"{"process":"nemesis","f":"kill","invoke":0}"#;
    std::fs::write(run.join("history.jsonl"), operation).expect("it is written");
    std::fs::write(run.join("faults.jsonl"), fault).expect("it is written");
    for (name, place) in [("run2", directory.path()), ("run2/", directory.path()), (".", &run)] {
        let opened = Explorer::new(&[name, "--port", "0"], place).opened();
        let file = opened["history"]["file"].as_str().expect("a name");
        assert!(file.trim_end_matches('/').ends_with("run2"), "{name} is called {file}");
    }
}

#[test]
fn explore_opens_a_recording() {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("traces/data/stale-read.jsonl");
    let file = file.to_str().expect("a path");
    let opened = Explorer::new(&[file, "--port", "0"], Path::new(".")).opened();
    assert_eq!(opened["kind"], "history");
    assert_eq!(opened["history"]["verdict"], "not-linearizable");
    assert!(opened["history"]["core"]["sentences"].as_array().is_some_and(|s| s.len() > 1));
}

#[test]
fn check_writes_a_violation_as_an_html_page() {
    let directory = tempfile::tempdir().expect("a directory");
    let arguments = [&BUG[..], &["--save", "cex.json", "--report", "check.html"]].concat();
    let output = common::run(&common::quorate(), &arguments, directory.path());
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    let text = page(&directory.path().join("check.html"));
    let shown = content(&text);
    assert_eq!(shown["kind"], "trace");
    let trace = &shown["trace"];
    let steps = trace["steps"].as_array().expect("steps").len();
    assert_eq!(trace["next"].as_array().expect("what could happen").len(), steps + 1);

    let arguments = ["replay", "cex.json", "--report", "replay.html"];
    let output = common::run(&common::quorate(), &arguments, directory.path());
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    assert_eq!(&content(&page(&directory.path().join("replay.html")))["trace"], trace);
}

#[test]
fn check_writes_only_its_verdict_on_the_page_without_a_violation() {
    let directory = tempfile::tempdir().expect("a directory");
    let arguments =
        ["check", "raft", "--set", "terms=1", "--scope", "small", "--report", "no.html"];
    let output = common::run(&common::quorate(), &arguments, directory.path());
    let shown = content(&page(&directory.path().join("no.html")));
    assert!(shown["outcome"]["verdict"] == "holds" && shown["trace"].is_null(), "{output:?}");

    let arguments = [&BUG[..], &["--report", "no/such/folder.html"]].concat();
    let output = common::run(&common::quorate(), &arguments, directory.path());
    assert_eq!(output.status.code(), Some(2));
}

#[test]
fn validate_writes_a_recording_as_an_html_page() {
    let directory = tempfile::tempdir().expect("a directory");
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("traces/data/stale-read.jsonl");
    let arguments = ["validate", file.to_str().expect("a path"), "--report", "history.html"];
    let output = common::run(&common::quorate(), &arguments, directory.path());
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    let shown = content(&page(&directory.path().join("history.html")));
    assert_eq!(shown["kind"], "history");
    let core = shown["history"]["core"]["operations"].as_array().expect("a core");
    assert!(!core.is_empty());
}

#[test]
#[ignore = "slow"]
fn explore_opens_a_directory_written_by_record_with_its_faults() {
    let directory = tempfile::tempdir().expect("a directory");
    let run = directory.path().join("run");
    let recorded = Command::new(common::quorate())
        .args(["record", "raft-rs", "--demo", "stale-reads", "--seconds", "20", "--seed", "1"])
        .arg("--out")
        .arg(&run)
        .output()
        .expect("it records");
    assert!(recorded.status.success(), "{}", String::from_utf8_lossy(&recorded.stderr));
    let explorer = Explorer::new(&["run", "--port", "0"], directory.path());
    let opened = explorer.opened();
    let history = &opened["history"];
    assert_eq!(
        (&opened["kind"], &history["verdict"]),
        (&json!("history"), &json!("not-linearizable"))
    );
    assert!(!history["faults"].as_array().expect("a list").is_empty());
    assert!(!history["core"]["operations"].as_array().expect("a list").is_empty());
}

/// Returns the body of a request with a history that unpacks to ten million lines.
fn large_upload() -> Vec<u8> {
    let line = r#"{"process":0,"f":"read","type":"ok","result":null,"invoke":1,"return":2}"#;
    let packed = Command::new("sh").args(["-c", "yes \"$0\" | head -100000 | gzip", line]).output();
    let packed = packed.expect("gzip").stdout.repeat(100);
    [format!("[[\"history.jsonl.gz\",{}]]\n", packed.len()).into_bytes(), packed].concat()
}

#[test]
fn the_limits_hold_for_uploads_and_requests_before_they_are_understood() {
    let explorer =
        Explorer::new(&["--port=0", "--time-limit=1ms", "--memory-limit=300MiB"], Path::new("."));
    let answer = explorer.client.post("/pages", large_upload()).json().to_string();
    assert!(answer.contains("--time-limit was reached while reading"), "{answer}");
    let cuts = format!(r#"{{"protocol":"raft","cut":[{}[0,9]]}}"#, "[0,1],".repeat(830_000));
    let answer = explorer.client.post("/play", cuts).json().to_string();
    assert!(answer.contains("than the memory limit allows"), "{answer}");
}

#[test]
fn an_upload_leaves_no_file_if_its_visitor_leaves_or_the_server_ends() {
    let folder = tempfile::tempdir().expect("a folder");
    let is_empty = || std::fs::read_dir(folder.path()).expect("a folder").next().is_none();
    let mut command = Command::new(common::quorate());
    command.args(["explore", "--port=0", "--time-limit=1h"]).env("TMPDIR", folder.path());
    let explorer = Explorer::of(command);
    let (address, body) = (explorer.client.0, large_upload());
    let send = || {
        let mut stream = TcpStream::connect(address).expect("a connection");
        let head = format!(
            "POST /api/v1/pages HTTP/1.1\r\nHost: {address}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n",
            body.len()
        );
        stream.write_all(&[head.as_bytes(), &body].concat()).expect("a request");
        until("the upload is stored", || !is_empty());
        stream
    };
    drop(send());
    until("the upload is removed", is_empty);
    let _waiting = send();
    assert_eq!(explorer.interrupt(), Some(0));
    assert!(is_empty());
}

#[test]
fn an_uploaded_counterexample_of_real_code_names_the_command_that_opens_it() {
    let saved = json!({
        "schema": 1, "protocol": "implementation", "scope": "default", "bounds": {}, "bug": null,
        "property": "no error", "prefix_steps": 0, "initial": null, "steps": [],
    });
    let explorer = Explorer::new(&["--port=0"], Path::new("."));
    let error = explorer.client.post("/traces", saved.to_string()).json().to_string();
    assert!(error.contains("`quorate explore FILE -- ADAPTER`"), "{error}");
}
