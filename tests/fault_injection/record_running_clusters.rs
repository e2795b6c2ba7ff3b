//! Tests `record` on open clusters as people run them: Redis in cluster mode, Valkey, and nodes with names or with
//! IPv6. As in `record.rs`, real servers are used where they are installed.

#![cfg(target_os = "linux")]

use std::cell::OnceCell;
use std::io::{ErrorKind, Read};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::Command;

use crate::common::record_command::{
    at_once, begin, lines_of, record, recorded, require, run_of, until,
};
use crate::common::servers::{Server, free_port};
use crate::common::{self, json, quorate};

/// Number of slots that the second server of a cluster hands over to the third.
const MIGRATING: usize = 6000;

/// Starts three primaries in cluster mode. The first one has no slot, and the second one is in the middle of handing
/// all its slots over to the third, so that each command is redirected with `MOVED`, and many also with `ASK`.
fn migrating_cluster(directory: &Path) -> [Server; 3] {
    let buses = [(); 3].map(|()| free_port().to_string());
    let servers = buses.each_ref().map(|bus| {
        let options =
            format!("--cluster-enabled yes --cluster-port {bus} --cluster-config-file {bus}.conf");
        Server::redis(directory, &options.split(' ').collect::<Vec<_>>())
    });
    servers[1].redis_answers(&format!("CLUSTER ADDSLOTSRANGE 0 {}", MIGRATING - 1));
    servers[2].redis_answers(&format!("CLUSTER ADDSLOTSRANGE {MIGRATING} 16383"));
    for (from, to) in [(0, 1), (0, 2), (1, 2)] {
        servers[from].redis_answers(&format!(
            "CLUSTER MEET {} {}",
            servers[to].endpoint.replace(':', " "),
            buses[to]
        ));
    }
    until("the cluster is up", || {
        servers.iter().all(|one| one.redis_answers("CLUSTER INFO").contains("state:ok"))
    });
    for (node, state, other) in [(2, "IMPORTING", 1), (1, "MIGRATING", 2)] {
        let id =
            servers[other].redis_answers("CLUSTER MYID").lines().nth(1).expect("an ID").to_owned();
        let commands: String =
            (0..MIGRATING).map(|slot| format!("CLUSTER SETSLOT {slot} {state} {id}\n")).collect();
        assert!(!servers[node].redis_answers(&commands).contains("ERR"));
    }
    servers
}

/// Returns the command with which the manual deletes the keys of a killed recording from Redis.
fn documented_deletion() -> String {
    let page = include_str!("../../docs/running-clusters.md");
    let command =
        page.split('`').find(|part| part.starts_with("redis-cli") && part.contains("xargs"));
    command.expect("a command").to_owned()
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn redis_in_cluster_mode_is_recorded_and_cleaned() {
    require("redis");
    let directory = tempfile::tempdir().expect("a directory");
    let servers = migrating_cluster(directory.path());
    let is_empty =
        || servers.iter().all(|server| server.redis_answers("DBSIZE").starts_with(":0\r\n"));
    let all = servers
        .each_ref()
        .map(|server| server.endpoint.replace("127.0.0.1", "localhost"))
        .join(",");
    let cases = [
        ("register", all.as_str(), "primary"),
        ("set", &all, "replica"),
        ("queue", &servers[0].endpoint, "primary"),
    ];
    at_once(&cases, |(object, endpoints, reads)| {
        let options = [
            "--object",
            object,
            "--reads",
            reads,
            "--rate",
            "1000",
            "--seconds",
            "1",
            "--validate",
        ];
        let (code, report, recording) =
            record(&[&["redis", "--endpoints", endpoints], &options[..]].concat());
        assert!(code == 0 && report["ok"].as_u64() > Some(50), "{object}: {report}");
        assert!(
            report["refused"] == 0 && report["pending"] == 0 && report["left_behind"].is_null(),
            "{report}"
        );
        // The third server gets all new keys. An unlisted server has no name, so the node that was asked stands for it.
        let node = if object == "queue" { "n1" } else { "n3" };
        assert!(
            lines_of(&recording.path().join("run"), "history.jsonl")
                .iter()
                .all(|line| line["node"] == node)
        );
    });
    assert!(is_empty());
    assert!(servers[1].redis_answers("INFO errorstats").contains("errorstat_ASK"));
    let (code, report, _) = record(&["redis", "--endpoints", &all, "--reads", "replica-wait"]);
    assert!(
        code == 2 && report["error"]["message"].to_string().contains("in cluster mode"),
        "{report}"
    );

    let out = directory.path().join("killed");
    let mut recorder = begin(&["redis", "--endpoints", &all, "--seconds", "3600"], &out);
    until("operations are recorded", || recorded(&out) > 200);
    recorder.kill().and_then(|()| recorder.wait()).expect("it is killed");
    assert!(!is_empty());
    for server in &servers {
        let command =
            documented_deletion().replace("PREFIX", run_of(&out)["prefix"].as_str().expect("text"));
        common::run(
            Path::new("sh"),
            &["-c", &command.replace("HOST:PORT", &server.endpoint)],
            directory.path(),
        );
    }
    assert!(is_empty());
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn valkey_alone_is_enough_and_has_its_own_name_and_version() {
    require("valkey");
    let directory = tempfile::tempdir().expect("a directory");
    let links = "ln -s $(command -v sh) $(command -v valkey-server) . && valkey-server --version";
    let installed =
        String::from_utf8(common::run(Path::new("sh"), &["-c", links], directory.path()).stdout)
            .expect("text");
    let version = installed.split(' ').find_map(|word| word.strip_prefix("v=")).expect("a version");
    let out = directory.path().join("run");
    let mut recorder = Command::new(quorate());
    recorder
        .args(["record", "redis", "--seconds", "1", "--validate", "--out"])
        .arg(&out)
        .env("PATH", directory.path());
    let output = recorder.output().expect("it runs");
    assert!(output.status.success(), "{output:?}");
    assert_eq!(run_of(&out)["version"], format!("Valkey {version}"));
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn nodes_are_reached_by_name_and_by_ipv6() {
    require("redis");
    let directory = tempfile::tempdir().expect("a directory");
    // Some containers have no ::1. The IPv6 form of 127.0.0.1 takes the same way through the recorder.
    let ip = if TcpListener::bind("[::1]:0").is_ok() { "::1" } else { "::ffff:127.0.0.1" };
    let redis = Server::redis(directory.path(), &["--bind", "127.0.0.1", "-::1"]);
    at_once(&["redis://localhost", &format!("[{ip}]"), &format!("valkey://[{ip}]")], |host| {
        let address = redis.endpoint.replace("127.0.0.1", host);
        let (code, report, _) =
            record(&["redis", "--endpoints", &address, "--seconds", "1", "--validate"]);
        assert!(code == 0 && report["ok"].as_u64() > Some(10), "{address}: {report}");
    });
}

/// Whether the other side still waits for an answer, and has not closed the connection.
fn is_waiting(mut connection: &TcpStream) -> bool {
    connection.set_nonblocking(true).expect("a socket");
    connection
        .read_to_end(&mut Vec::new())
        .is_err_and(|error| error.kind() == ErrorKind::WouldBlock)
}

/// Watches the connections instead of the clock, because a busy machine starts and ends programs late.
#[test]
#[ignore = "slow"]
fn nodes_that_never_answer_are_reported_after_one_shared_time_out() {
    at_once(&["etcd", "redis", "zookeeper"], |system| {
        let silent =
            [(); 3].map(|()| TcpListener::bind(("127.0.0.1", free_port())).expect("a port"));
        let addresses =
            silent.each_ref().map(|node| node.local_addr().expect("an address").to_string());
        let recorder =
            std::thread::spawn(move || record(&[system, "--endpoints", &addresses.join(",")]));
        let connections = silent.each_ref().map(|node| {
            node.set_nonblocking(true).expect("a socket");
            let accepted = OnceCell::new();
            until("the recorder connects", || {
                node.accept().is_ok_and(|(one, _)| accepted.set(one).is_ok())
            });
            accepted.into_inner().expect("a connection")
        });
        assert!(connections.iter().all(is_waiting), "{system}: the time-outs add up");
        let (code, report, _) = recorder.join().expect("a report");
        let message = report["error"]["message"].as_str().unwrap_or_default();
        assert!(code == 2 && message.contains("no answer"), "{report}");
        // Only this client names the time-out, which all systems share. A second attempt would have milliseconds.
        if system == "zookeeper" {
            let (_, rest) = message.split_once("no answer within ").expect("a time-out");
            let seconds = rest.split('s').next().and_then(|number| number.parse::<f64>().ok());
            assert!(seconds.is_some_and(|seconds| seconds <= 4.0), "{message}");
        }
    });
}

#[test]
fn addresses_of_other_systems_are_refused_before_any_connection() {
    for (system, address, why) in [
        (
            "zookeeper",
            "https://127.0.0.1:1",
            "begins with `https://`; expected an address like host:2181 or",
        ),
        (
            "redis",
            "https://127.0.0.1:1",
            "begins with `https://`; expected an address like host:6379, rediss://",
        ),
        ("etcd", "127.0.0.1:1,", "address 2 of --endpoints has no valid host"),
        ("redis", "127.0.0.1:1/keys", "must be the number of a database"),
        ("zookeeper", "127.0.0.1:1/a,127.0.0.1:2/b", "end with different paths"),
    ] {
        let (code, report, _) = record(&[system, "--endpoints", address]);
        let error = &report["error"];
        assert!(
            code == 2 && error["kind"] == "usage" && error["message"].to_string().contains(why),
            "{report}"
        );
    }
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn a_gateway_of_etcd_that_is_off_is_named_with_its_option() {
    require("etcd");
    let directory = tempfile::tempdir().expect("a directory");
    let etcd = Server::etcd(directory.path(), None, &["--enable-grpc-gateway=false"]);
    let (code, report, _) = record(&["etcd", "--endpoints", &etcd.endpoint]);
    let message = report["error"]["message"].as_str().unwrap_or_default();
    assert!(code == 2 && message.contains("start etcd with --enable-grpc-gateway"), "{report}");
}

#[test]
fn a_recording_of_mostly_refused_operations_says_so_before_its_verdict() {
    // The client stores nothing, and acknowledges only the trial and one write.
    let client = r#"read _; echo '{"type":"ok"}'; read _; echo '{"type":"ok","result":null}'
        while read question; do case "$question$written" in
            *write*}) written=yes; echo '{"type":"ok"}' ;;
            *) echo '{"type":"fail","error":"too busy"}' ;;
        esac; done"#;
    let directory = tempfile::tempdir().expect("a directory");
    let said = |arguments: &[&str]| {
        String::from_utf8(common::run(&quorate(), arguments, directory.path()).stdout)
            .expect("text")
    };
    let summary = said(&[
        "record",
        "command",
        "--seconds",
        "1",
        "--clients",
        "1",
        "--out",
        "run",
        "--",
        "sh",
        "-c",
        client,
    ]);
    assert!(summary.contains("most operations were refused ("), "{summary}");
    let report = said(&["validate", "run"]);
    let (before, _) = report.split_once(": linearizable").unwrap_or_else(|| panic!("{report}"));
    assert!(
        before.starts_with("warning: most operations were refused (")
            && before.contains("`too busy`"),
        "{report}"
    );
    let (_, report) = json(
        &quorate(),
        &["validate", "--format", "json", directory.path().join("run").to_str().expect("a path")],
    );
    assert_eq!(
        report["warnings"][0]["count"].as_u64(),
        report["operations"].as_u64().map(|all| all - 2),
        "{report}"
    );
}
