//! Tests `record` on clusters with TLS and users, and that no password is ever written. As in `record.rs`, real servers
//! are used where they are installed.

#![cfg(target_os = "linux")]

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::common::record_command::{
    assert_nowhere, at_once, begin, lines_of, recorded, require, run_of, signal, until,
};
use crate::common::servers::{Server, answer, free_port, post};
use crate::common::{self, certificates, quorate};

/// The password of all users. Shells, addresses and JSON each have to quote some of its characters.
const PASSWORD: &str = "hunter2'$@/ü";

/// Part of [`PASSWORD`] that no quoting changes.
const PLAIN_PART: &str = "hunter2";

/// Options for a client that the servers accept.
const ACCEPTED: &str =
    "--cacert ca.pem --cert client.pem --key client.key --user tester --password-file password";

/// Sentence for a wrong password.
const WRONG_PASSWORD: &str = "the user name or the password is wrong";

/// A directory with certificates and password files, in which `record` runs.
struct Place(tempfile::TempDir);

/// The result of `record`.
struct Ran {
    code: Option<i32>,
    /// The standard error, followed by the standard output.
    said: String,
    out: PathBuf,
}

impl Place {
    fn new(system: &str) -> Place {
        require(system);
        require("openssl");
        let place = Place(tempfile::tempdir().expect("a directory"));
        certificates::make(place.path());
        place.write("password", format!("{PASSWORD}\n"));
        place.write("wrong", "guess\n");
        place
    }

    fn path(&self) -> &Path {
        self.0.path()
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        std::fs::write(self.path().join(name), content).expect("it is written");
    }

    /// Runs `record` with these words of a shell, after the commands `before`. Checks that the password is nowhere.
    fn record_after(&self, before: &str, words: &str) -> Ran {
        let out = tempfile::tempdir_in(self.path()).expect("a directory").keep();
        let command = format!("{before} \"$0\" record --out \"$1\" {words}");
        let mut shell = Command::new("sh");
        shell
            .args(["-c", &command])
            .arg(quorate())
            .arg(&out)
            .current_dir(self.path())
            .env("COLUMNS", "1000");
        let output =
            shell.env_remove("QUORATE_PASSWORD").stdin(Stdio::null()).output().expect("a shell");
        let said = String::from_utf8_lossy(&[output.stderr, output.stdout].concat()).into_owned();
        assert!(!said.contains(PLAIN_PART), "{said}");
        if out.exists() {
            assert_nowhere(PLAIN_PART, &out);
        }
        Ran { code: output.status.code(), said, out }
    }

    /// Checks that a short recording has operations, is linearizable, and deletes its keys.
    fn assert_recorded(&self, before: &str, words: &str) -> Ran {
        let seconds = if words.contains("--seconds") { "" } else { "--seconds 1" };
        let ran = self.record_after(
            before,
            &format!("{words} {seconds} --rate 60 --clients 2 --timeout 30s --validate"),
        );
        assert!(ran.code == Some(0) && !ran.said.contains("left behind"), "{words}: {}", ran.said);
        assert!(
            ran.said.contains(": linearizable") && !ran.said.contains("warning"),
            "{words}: {}",
            ran.said
        );
        ran
    }

    /// Checks that each of the arguments is refused with its sentence, and leaves no recording.
    fn assert_refused(&self, cases: &[(String, &str)]) {
        at_once(&cases.iter().collect::<Vec<_>>(), |(words, sentence)| {
            let Ran { code, said, out } = self.record_after("", &format!("{words} --seconds 3600"));
            assert!(code == Some(2) && recorded(&out) == 0, "{words}: {said}");
            assert!(said.contains(sentence), "{words}: no `{sentence}` in: {said}");
        });
    }

    /// Records a server with TLS and a user, and checks the errors that all systems have. `system` has the name of the
    /// system, `--endpoints`, and the scheme for TLS.
    fn assert_secured(
        &self,
        system: &str,
        port: u16,
        version: &str,
        more_errors: &[(String, &str)],
    ) {
        let node = format!("{system}localhost:{port}");
        let commands = format!(
            "--fault-command 'cat password' --heal-command \"echo {}\"",
            PASSWORD.replace('\'', "\\\\'").replace('$', "\\\\\\$")
        );
        let ran = self.assert_recorded("", &format!("{node} {ACCEPTED} --seconds 3 {commands}"));
        let errors = lines_of(&ran.out, "history.jsonl")
            .into_iter()
            .filter(|line| line["error"].is_string());
        assert_eq!(errors.count(), 0, "clients stay logged in: {}", ran.said);
        let run = run_of(&ran.out);
        assert!(run["version"].as_str().is_some_and(|found| found.starts_with(version)), "{run}");
        assert!(
            run["command"].as_array().is_some_and(|words| words.contains(&"***".into())),
            "{run}"
        );
        let log = std::fs::read_to_string(ran.out.join("commands.log")).expect("text");
        assert!(log.starts_with("***\n***\n"), "{log}");
        let changed = |old: &str, new: &str| format!("{node} {}", ACCEPTED.replace(old, new));
        let errors = [
            (changed("file password", "file wrong"), WRONG_PASSWORD),
            (changed("ca.pem", "other-ca.pem"), "is not signed by a trusted authority"),
            (changed("--user tester --password-file password", ""), "name a user with --user"),
            (
                changed("--cert client.pem --key client.key", ""),
                "demands a certificate from its clients",
            ),
            (
                format!("{system}localhost:{} {ACCEPTED}", free_port()),
                "no server listens at this address",
            ),
        ];
        self.assert_refused(&[&errors, more_errors].concat());
        // The second text is the beginning of `tester:PASSWORD` in Base64, as HTTP's basic login sends it.
        for text in [PLAIN_PART, "dGVzdGVyOmh1bnRlcj"] {
            assert_nowhere(text, &self.path().join("server.log"));
        }
    }

    /// Starts Redis with the user `tester`, and with a second port for TLS, which is returned.
    fn redis(&self, certificate: &str, more: &[&str]) -> (Server, u16) {
        let port = free_port();
        let options = format!(
            "--tls-port {port} --tls-cert-file {certificate}.pem --tls-key-file {certificate}.key --tls-ca-cert-file \
             ca.pem --requirepass {PASSWORD} --user tester on >{PASSWORD} ~quorate-* +@all -@dangerous"
        );
        (
            Server::redis(self.path(), &[&options.split(' ').collect::<Vec<_>>(), more].concat()),
            port,
        )
    }
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn etcd_is_recorded_with_tls_and_a_user() {
    let place = Place::new("etcd");
    let port = free_port();
    // Tokens expire after two seconds, so that clients have to log in again.
    let options = "--cert-file node.pem --key-file node.key --trusted-ca-file ca.pem --client-cert-auth \
                   --bcrypt-cost 4 --auth-token jwt,priv-key=node.key,sign-method=ES256,ttl=2s";
    let tls_url = format!("https://127.0.0.1:{port}");
    let etcd = Server::etcd(place.path(), Some(&tls_url), &options.split(' ').collect::<Vec<_>>());
    let users = ["root", "tester", "guest"]
        .map(|name| format!(r#"{{"name":"{name}","password":"{PASSWORD}"}}"#));
    // The permission is for the keys from `quorate-` to `quorate.`.
    let permission =
        r#"{"name":"tests","perm":{"permType":2,"key":"cXVvcmF0ZS0=","range_end":"cXVvcmF0ZS4="}}"#;
    for (path, body) in users.iter().map(|user| ("user/add", user.as_str())).chain([
        ("role/add", r#"{"name":"root"}"#),
        ("role/add", r#"{"name":"tests"}"#),
        ("role/grant", permission),
        ("user/grant", r#"{"user":"root","role":"root"}"#),
        ("user/grant", r#"{"user":"tester","role":"tests"}"#),
        ("enable", "{}"),
    ]) {
        let answer = answer(&etcd.endpoint, &post(&format!("auth/{path}"), body));
        assert!(answer.contains(" 200 OK"), "{path}: {answer}");
    }
    let changed = |old, new| format!("etcd --endpoints {tls_url} {}", ACCEPTED.replace(old, new));
    let errors = [
        (changed("tester", "guest"), "needs permission to read and write the keys"),
        (changed("client.", "named-client."), "refuses certificates with a common name"),
        (changed("client.", "stranger."), "refuses the certificate in --cert"),
        (format!("etcd --endpoints 127.0.0.1:{port}"), "begin its address with https://"),
    ];
    place.assert_secured("etcd --endpoints https://", port, "etcd 3.", &errors);
    let ran = place.assert_recorded(
        "",
        &format!("etcd --endpoints http://tester:hunter2%27%24@%2F%C3%BC@{}", etcd.endpoint),
    );
    assert_eq!(run_of(&ran.out)["endpoints"][0], format!("http://tester:***@{}", etcd.endpoint));
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn redis_is_recorded_with_tls_and_a_user() {
    let place = Place::new("redis");
    let (redis, port) = place.redis("node", &[]);
    let errors = [
        (format!("redis --endpoints 127.0.0.1:{port}"), "begin its address with rediss://"),
        (
            format!("redis --endpoints rediss://{} {ACCEPTED}", redis.endpoint),
            "check that this port is for TLS",
        ),
        (
            format!("redis --endpoints redis://localhost:{port} {ACCEPTED}"),
            "has a scheme without TLS",
        ),
        (
            format!(
                "redis --endpoints localhost:{port} {}",
                ACCEPTED.replace("client.", "stranger.")
            ),
            "refuses the certificate in --cert",
        ),
    ];
    // The user may not run `INFO`, so the version has to come from `HELLO`.
    place.assert_secured("redis --endpoints rediss://", port, "Redis ", &errors);
    assert!(redis.redis_answers(&format!("AUTH \"{PASSWORD}\"\nDBSIZE")).contains(":0\r\n"));
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn zookeeper_is_recorded_with_tls_and_a_user() {
    let place = Place::new("zookeeper");
    let port = free_port();
    let module = "org.apache.zookeeper.server.auth.DigestLoginModule";
    place
        .write("jaas.conf", format!("Server {{ {module} required user_tester=\"{PASSWORD}\"; }};"));
    let settings = format!(
        "secureClientPort={port}\nsecureClientPortAddress=127.0.0.1\nssl.keyStore.location=node.both\n\
         serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory\nssl.keyStore.type=PEM\n\
         ssl.trustStore.location=ca.pem\nssl.trustStore.type=PEM\nenforce.auth.enabled=true\n\
         enforce.auth.schemes=sasl,digest\nauthProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider\n\
         maxSessionTimeout=60000"
    );
    let server = Server::zookeeper(
        place.path(),
        &settings,
        &["-Djava.security.auth.login.config=jaas.conf"],
    );
    let errors = [(format!("zookeeper --endpoints 127.0.0.1:{port}"), "add --cacert or --tls")];
    let digest = format!("zookeeper --endpoints localhost:{port} {ACCEPTED} --auth-scheme digest");
    place.assert_recorded("", &format!("{digest} --seconds 2"));
    let state = answer(&server.endpoint, "mntr");
    assert!(state.contains("zk_global_sessions\t0\n"), "sessions are left open: {state}");
    place.assert_secured("zookeeper --endpoints ", port, "ZooKeeper 3.", &errors);
}

/// Checks the scheme `digest`, which accepts any password, below a path that only one user may use. That path belongs
/// to another recording.
#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn zookeeper_without_sasl_is_recorded_with_digest_below_a_path() {
    let place = Place::new("zookeeper");
    let (server, out) = (Server::zookeeper(place.path(), "", &[]), place.path().join("theirs"));
    let user = format!("tester:{PASSWORD}");
    let mut theirs = begin(
        &[
            "zookeeper",
            "--endpoints",
            &server.endpoint,
            "--user",
            &user,
            "--rate",
            "9",
            "--seconds",
            "3600",
        ],
        &out,
    );
    until("it calls", || recorded(&out) > 1);
    let below = format!(
        "zookeeper --endpoints {}/{}",
        server.endpoint,
        run_of(&out)["prefix"].as_str().expect("text")
    );
    place.assert_recorded("", &format!("{below} --user tester --password-file password"));
    place.assert_refused(&[
        (format!("{below} --user tester --password-file wrong"), WRONG_PASSWORD),
        (
            format!("{below} --user tester --password-file password --auth-scheme sasl"),
            "does not offer SASL",
        ),
        (below, "name one with --user"),
        (
            format!("zookeeper --endpoints {}/missing", server.endpoint),
            "the path /missing does not exist",
        ),
    ]);
    signal("INT", theirs.id());
    assert!(theirs.wait().is_ok_and(|status| status.success()));
    assert_nowhere(PLAIN_PART, &out);
}

/// Checks certificates that no client accepts. The handshake fails before any request, so one server stands for all
/// systems.
#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn an_expired_certificate_and_a_wrong_name_are_refused_with_their_reasons() {
    let place = Place::new("redis");
    let ((_expired, port), (_self_signed, other)) =
        (place.redis("expired", &[]), place.redis("self-signed", &[]));
    let (_both, third) = place.redis("expired-self-signed", &[]);
    let expired = ACCEPTED.replace("ca.pem", "expired-self-signed.pem");
    let pinned = ACCEPTED.replace("ca.pem", "self-signed.pem");
    place.assert_recorded("", &format!("redis --endpoints localhost:{other} {pinned}"));
    place.assert_recorded(
        "",
        &format!("redis --endpoints localhost:{port} {ACCEPTED} --insecure-skip-tls-verify"),
    );
    let cases = ["etcd", "redis", "zookeeper"].map(|system| {
        [
            (
                format!("{system} --endpoints localhost:{port} {ACCEPTED}"),
                "the certificate of the node has expired",
            ),
            (
                format!("{system} --endpoints localhost:{other} {ACCEPTED}"),
                "is not signed by a trusted authority",
            ),
            (
                format!("{system} --endpoints localhost:{other} --tls"),
                "is not signed by a trusted authority",
            ),
            (
                format!("{system} --endpoints 127.0.0.1:{other} {pinned}"),
                "is not valid for `127.0.0.1`, but only for localhost;",
            ),
        ]
    });
    place.assert_refused(cases.as_flattened());
    place.assert_refused(&[(
        format!("redis --endpoints localhost:{third} {expired}"),
        "has expired",
    )]);
}

/// Runs a command in a terminal, and types the password at its prompt.
const TYPIST: &str = r#"
import os, pty, sys, termios, time
child, terminal = pty.fork()
if child == 0:
    os.execv(sys.argv[1], sys.argv[1:])
while termios.tcgetattr(terminal)[3] & termios.ECHO and not os.waitpid(child, os.WNOHANG)[0]:
    time.sleep(0.01)
os.write(terminal, open("password", "rb").read())
try:
    while shown := os.read(terminal, 4096):
        os.write(1, shown)
except OSError:
    sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
"#;

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn passwords_and_certificates_are_read_from_all_their_sources() {
    let place = Place::new("redis");
    let (redis, port) = place.redis("node", &[]);
    let utf16 = |text: &str| {
        format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>()
    };
    let text_of = |name: &str| std::fs::read_to_string(place.path().join(name)).expect("text");
    place.write("typist.py", TYPIST);
    place.write("windows", utf16(&format!("{PASSWORD}\r\n")));
    place.write("windows.pem", utf16(&text_of("ca.pem").replace('\n', "\r\n")));
    place.write(
        "indented.both",
        format!("\u{feff}{}", text_of("client.both").replace('\n', "\n    ")),
    );
    let der = "openssl x509 -in ca.pem -outform der > ca.der; openssl pkey -in client.key -outform der > key.der;";
    let (open, tls) = (
        format!("redis --endpoints {}", redis.endpoint),
        format!("redis --endpoints localhost:{port}"),
    );
    let cases = [
        ("QUORATE_PASSWORD=$(cat password)", format!("{open} --user tester"), ""),
        (
            "",
            format!("{open} --user \"tester:$(cat password)\""),
            "other users of this machine can read",
        ),
        (
            "",
            format!("redis --endpoints \"redis://:$(cat password)@{}/3\"", redis.endpoint),
            "can read a password",
        ),
        ("NO_COLOR=1 python3 typist.py", format!("{open} --user tester"), "Password of tester: "),
        (
            "",
            format!("{tls} --cacert windows.pem --cert indented.both --password-file windows"),
            "",
        ),
        (
            der,
            format!(
                "{tls} --cacert ca.der --cert client.pem --key key.der --password-file password"
            ),
            "",
        ),
        ("SSL_CERT_FILE=ca.pem", format!("{tls} --cert client.both --password-file password"), ""),
    ];
    at_once(&cases.each_ref(), |(before, words, part)| {
        let said = place.assert_recorded(before, words).said;
        assert!(said.contains(part), "{said}");
    });
    assert!(
        redis
            .redis_answers(&format!("AUTH \"{PASSWORD}\"\nINFO commandstats"))
            .contains("cmdstat_select")
    );
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn unusable_credentials_are_refused_with_the_reason() {
    let place = Place::new("openssl");
    place.write("empty", "");
    place.write("cut.pem", &std::fs::read(place.path().join("ca.pem")).expect("bytes")[..100]);
    let others = "openssl pkey -in client.key -aes128 -passout pass:word > locked.key;
                  openssl pkcs12 -export -in client.both -passout pass: > store.p12";
    assert!(common::run(Path::new("sh"), &["-c", others], place.path()).status.success());
    let cases = [
        ("--reads https://me:hunter2@127.0.0.1:1", "`https://me:***@127.0.0.1:1`"),
        ("--user tester", "the user `tester` needs a password"),
        ("--user tester --password-file missing", "missing: cannot be read"),
        ("--user tester --password-file empty", "empty: has no password"),
        ("--user tester --password-file /dev/zero", "/dev/zero: "),
        ("--user tester:hunter2 --password-file password", "there are two passwords"),
        ("--cacert missing", "missing: cannot be read"),
        ("--cacert /dev/zero", "is too large"),
        ("--cacert ca.key", "ca.key: contains no certificate"),
        ("--cacert store.p12", "store.p12: contains no certificate"),
        ("--cacert cut.pem", "damaged or incomplete"),
        ("--cert client.pem", "client.pem: contains no private key"),
        ("--cert store.p12", "store.p12: contains no certificate"),
        ("--cert client.pem --key node.key", "is not the key of the certificate in client.pem"),
        ("--cert client.pem --key locked.key", "has an encrypted key"),
        ("--user me:word --auth-scheme sasl", "--auth-scheme is only for ZooKeeper"),
        ("https://me:hunter2@127.0.0.1:1", "unexpected argument 'https://me:***@127.0.0.1:1'"),
        ("--endpoints https://me:hunter2,more@127.0.0.1:1", "seems to contain a comma"),
    ];
    let cases =
        cases.map(|(words, sentence)| (format!("etcd --endpoints 127.0.0.1:1 {words}"), sentence));
    place.assert_refused(&cases);
    place.assert_refused(&[(
        "etcd --user me:hunter2".to_owned(),
        "are for a cluster that already runs",
    )]);
}

#[test]
fn validate_warns_about_a_password_in_an_old_recording() {
    let directory = tempfile::tempdir().expect("a directory");
    let history = Path::new(env!("CARGO_MANIFEST_DIR")).join("traces/data/stale-read.jsonl");
    std::fs::create_dir(directory.path().join("run")).expect("a folder");
    std::fs::copy(history, directory.path().join("run/history.jsonl")).expect("a copy");
    for (words, is_warned) in [
        (["--endpoints", "http://root:hunter2@127.0.0.1:2379"], true),
        (["--fault-command", "redis-cli -a hunter2 debug sleep 1"], true),
        (["--endpoints", "http://root:***@127.0.0.1:2379"], false),
    ] {
        let run = format!("{:#}\n", serde_json::json!({ "schema": 1, "command": words }));
        std::fs::write(directory.path().join("run/run.json"), &run).expect("it is written");
        for path in ["run", "run/history.jsonl"] {
            let said = common::run(&quorate(), &["validate", path], directory.path()).stdout;
            let said = String::from_utf8_lossy(&said);
            assert_eq!(
                said.contains("run/run.json:5: this file has a password"),
                is_warned,
                "{said}"
            );
            assert!(!said.contains(PLAIN_PART), "{said}");
        }
        assert_eq!(std::fs::read_to_string(directory.path().join("run/run.json")).ok(), Some(run));
    }
}
