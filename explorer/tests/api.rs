//! Tests of the API over HTTP, including the requests that it must reject.

use std::thread::JoinHandle;

use explorer::{Config, Opened, Server, Stop, Words, listen};
use serde_json::{Value, json};
use testing::http::Client;

/// A running server, which stops when this value is dropped.
pub(crate) struct TestServer {
    pub(crate) client: Client,
    stop: Stop,
    thread: Option<JoinHandle<std::io::Result<()>>>,
}

impl TestServer {
    pub(crate) fn new() -> TestServer {
        TestServer::opened(Opened::Nothing)
    }

    fn opened(opened: Opened) -> TestServer {
        TestServer::with(opened, |server| server)
    }

    pub(crate) fn with(opened: Opened, prepare: impl FnOnce(Server) -> Server) -> TestServer {
        let words = Words {
            operation: |history, operation| operation.function.name(&history.names).to_owned(),
            argument: |_, core| vec![format!("these are {}", core.operations.len())],
            warnings: |_| Vec::new(),
        };
        let config = Config {
            registry: models::PROTOCOLS,
            objects: consistency::OBJECTS,
            words,
            opened,
            memory: None,
        };
        let server = prepare(Server::new(listen(0).expect("a port"), config).expect("a server"));
        let (client, stop) = (Client(server.address()), server.stop());
        let thread = Some(std::thread::spawn(move || server.serve()));
        TestServer { client, stop, thread }
    }

    /// Starts the check that `order` describes, and waits for its end.
    pub(crate) fn checked(&self, order: &Value) -> Value {
        let run = self.client.post("/runs", order.to_string());
        assert_eq!(run.status, 201, "{run:?}");
        let id = run.json()["id"].as_str().expect("an id").to_owned();
        let events = self.client.events(&format!("/runs/{id}/events"));
        let (name, last) = events.last().expect("an event");
        assert_eq!(name, "finished");
        last.clone()
    }

    /// Checks a protocol with a seeded bug, and returns the id of the check with the trace of the
    /// violation.
    fn violated(&self) -> (String, Value) {
        let run = self.checked(&json!({ "protocol": "raft", "bug": "votes-twice" }));
        let id = run["id"].as_str().expect("an id").to_owned();
        let trace = self.client.api(&format!("/runs/{id}/traces/election%20safety"));
        (id, trace)
    }
}

impl Drop for TestServer {
    fn drop(&mut self) {
        self.stop.stop();
        let ended = self.thread.take().expect("a thread").join();
        assert!(matches!(ended, Ok(Ok(()))) || std::thread::panicking());
    }
}

#[test]
fn experiments_are_measured_and_wrong_settings_are_refused() {
    let served = TestServer::new();
    let models = served.client.api("/models");
    let gossip = models["protocols"].as_array().expect("protocols").iter();
    let gossip = gossip.clone().find(|one| one["name"] == "gossip").expect("gossip");
    assert_eq!(gossip["experiments"][0]["parameters"][0]["default"], "1000");

    let order = json!({ "protocol": "gossip", "set": { "sites": "40", "k": "1-3" }, "runs": 50 });
    let measured = served.client.post("/measure", order.to_string());
    assert_eq!(measured.status, 200, "{measured:?}");
    let measured = measured.json();
    assert_eq!(measured["cases"].as_array().map(Vec::len), Some(3));
    assert_eq!(measured["cases"][2]["settings"]["k"], "3");
    assert!(measured["cases"][0]["values"][0]["mean"].as_f64() > Some(0.0), "{measured}");

    for (order, said) in [
        (json!({ "protocol": "gossip", "set": { "site": "4" } }), "did you mean `sites`?"),
        (json!({ "protocol": "zab" }), "the protocol `zab` has no experiments"),
        (json!({ "protocol": "gossip", "run": 4 }), "unknown field `run`"),
    ] {
        let refused = served.client.post("/measure", order.to_string());
        assert_eq!(refused.status, 400, "{refused:?}");
        let message = refused.json()["error"]["message"].as_str().expect("a text").to_owned();
        assert!(message.contains(said), "{message}");
    }
}

/// Returns the content of a link to this trace: subject, actions and fingerprints.
fn link(trace: &Value) -> Value {
    let prefix = trace["prefix_steps"].as_u64().expect("a number") as usize;
    let steps = &trace["steps"].as_array().expect("steps")[prefix..];
    json!({
        "protocol": trace["protocol"], "scope": trace["scope"], "set": trace["set"],
        "bug": trace["bug"], "property": trace["property"],
        "path": steps.iter().map(|step| step["action"].clone()).collect::<Vec<_>>(),
        "fingerprints": steps.iter().map(|step| step["fingerprint"].clone()).collect::<Vec<_>>(),
    })
}

/// Removes the handle from a trace, because the server assigns a new one whenever it sends the trace.
fn content(mut trace: Value) -> Value {
    let handle = trace.as_object_mut().and_then(|fields| fields.remove("handle"));
    assert!(handle.is_some_and(|handle| handle.is_string()), "{trace}");
    trace
}

#[test]
fn a_bug_is_found_and_its_trace_exported() {
    let served = TestServer::new();
    let client = &served.client;
    let models = client.api("/models");
    assert_eq!(models["protocols"].as_array().expect("a list").len(), models::PROTOCOLS.len());
    assert_eq!(client.api("/opened"), json!({ "schema": 1, "kind": "none" }));

    let run = served.checked(&json!({ "protocol": "raft", "bug": "votes-twice" }));
    assert_eq!((&run["status"], &run["verdict"]), (&json!("finished"), &json!("violated")));
    assert!(run["report"]["distinct_states"].as_u64() > Some(10), "{run}");
    assert_eq!(run["progress"]["distinct"], run["report"]["distinct_states"]);
    let properties = run["properties"].as_array().expect("a list");
    let broken = properties.iter().find(|property| property["verdict"] == "violated");
    assert_eq!(broken.expect("one")["trace"], true);
    let id = run["id"].as_str().expect("an id");
    assert_eq!(client.api("/runs")["runs"][0]["id"], run["id"]);
    assert_eq!(client.api(&format!("/runs/{id}"))["verdict"], "violated");

    let trace = client.api(&format!("/runs/{id}/traces/election%20safety"));
    assert_eq!(trace["violation"], trace["steps"].as_array().expect("steps").len() - 1);
    let minimised = client.api(&format!("/runs/{id}/traces/election%20safety?minimised=1"));
    assert_eq!((&minimised["minimised"], &minimised["minimal"]), (&json!(true), &json!(true)));

    let link = link(&trace);
    let followed = client.post("/traces/follow", link.to_string());
    assert_eq!(content(followed.json()), content(trace.clone()));
    for form in ["json", "mermaid", "shiviz", "rust"] {
        let exported = client.post(&format!("/export/{form}"), link.to_string());
        assert_eq!(exported.status, 200, "{exported:?}");
        assert!(exported.headers.contains("content-disposition: attachment; filename=\"raft-"));
        if form == "json" {
            let again = client.post("/traces", exported.body);
            assert_eq!(content(again.json()), content(trace.clone()));
        }
    }
}

#[test]
fn another_event_can_be_chosen_at_any_step() {
    let served = TestServer::new();
    let (_, trace) = served.violated();
    let mut way = link(&trace);
    let path = way["path"].as_array_mut().expect("a path");
    let taken = path.pop().expect("a step");
    path.truncate(path.len());
    way.as_object_mut().expect("an object").remove("fingerprints");
    let standing = served.client.post("/explore", way.to_string()).json();
    let next = standing["next"].as_array().expect("a list");
    let known = next.iter().find(|next| next["action"] == taken).expect("what was taken");
    assert_eq!(known["breaks"], json!(["election safety"]));
    let other = next.iter().find(|next| next["violates"] == json!([])).expect("something else");
    way["path"].as_array_mut().expect("a path").push(other["action"].clone());
    let branch = served.client.post("/traces/follow", way.to_string()).json();
    assert_eq!(branch["violation"], Value::Null, "{branch}");
    assert_eq!(
        branch["steps"].as_array().expect("steps").last().expect("one")["fingerprint"],
        other["fingerprint"]
    );
}

#[test]
fn possible_events_of_a_stored_trace_are_found_without_sending_a_path() {
    let served = TestServer::new();
    let client = &served.client;
    // The scope in which the first bug is found has no script. The scope of the second bug has one.
    for order in [
        json!({ "protocol": "raft", "bug": "votes-twice" }),
        json!({ "protocol": "raft", "bug": "commits-unverified" }),
    ] {
        let run = served.checked(&order);
        let id = run["id"].as_str().expect("an id");
        let properties = run["properties"].as_array().expect("a list");
        let broken = properties.iter().find(|property| property["verdict"] == "violated");
        let name = broken.expect("one")["name"].as_str().expect("a name").replace(' ', "%20");
        let trace = client.api(&format!("/runs/{id}/traces/{name}"));
        let handle = trace["handle"].as_str().expect("a handle");
        let prefix = trace["prefix_steps"].as_u64().expect("a number") as usize;
        let steps = trace["steps"].as_array().expect("steps");
        let whole = link(&trace);
        // Asks for all states twice, the second time backwards. By then, the server has saved positions along
        // the whole path.
        for state in (prefix..=steps.len()).chain((prefix..=steps.len()).rev()) {
            let found = client.api(&format!("/traces/{handle}/next/{state}"));
            let mut way = whole.clone();
            way["path"].as_array_mut().expect("a path").truncate(state - prefix);
            let standing = client.post("/explore", way.to_string()).json();
            assert_eq!(found["next"], standing["next"], "state {state} of {order}");
            assert_eq!(found["fingerprint"], standing["fingerprint"]);
            assert_eq!((&found["step"], &standing["step"]), (&json!(state), &json!(state)));
        }
        let beyond = client.get(&format!("/api/v1/traces/{handle}/next/{}", steps.len() + 1));
        assert_eq!((beyond.status, beyond.error().as_str()), (400, "malformed"));
        if prefix > 0 {
            let within = client.get(&format!("/api/v1/traces/{handle}/next/{}", prefix - 1));
            assert_eq!(within.status, 400);
        }
    }
    let unknown = client.get("/api/v1/traces/999/next/0");
    assert_eq!((unknown.status, unknown.error().as_str()), (404, "unknown-name"));
}

#[test]
fn a_stale_link_is_refused_with_the_step_that_no_longer_exists() {
    let served = TestServer::new();
    let (_, trace) = served.violated();
    let mut edited = link(&trace);
    edited["fingerprints"][2] = json!("00000000000000000000000000000000");
    let answer = served.client.post("/traces/follow", edited.to_string());
    assert_eq!((answer.status, answer.error()), (409, "stale-path".to_owned()));
    assert_eq!(answer.json()["error"]["step"], 2);
    assert!(answer.body.contains("step 3 ("), "{}", answer.body);

    let mut edited = link(&trace);
    edited["path"][1]["actor"] = json!("S9");
    let answer = served.client.post("/traces/follow", edited.to_string());
    assert_eq!((answer.status, answer.error()), (409, "stale-path".to_owned()));
    assert_eq!(answer.json()["error"]["step"], 1);
    assert!(answer.body.contains("step 2 ("), "{}", answer.body);

    // Without the bug, the path of this link is impossible.
    let mut right = link(&trace);
    right["bug"] = Value::Null;
    let answer = served.client.post("/traces/follow", right.to_string());
    assert_eq!((answer.status, answer.error()), (409, "stale-path".to_owned()));
}

#[test]
fn a_path_is_followed_without_its_bug_up_to_the_first_impossible_step() {
    let served = TestServer::new();
    let (_, trace) = served.violated();
    let mut way = link(&trace);
    way["bug"] = Value::Null;
    way["fingerprints"] = json!([]);
    let refused = served.client.post("/traces/follow", way.to_string());
    assert_eq!(refused.status, 409, "{refused:?}");
    let right = served.client.post("/traces/follow?as_far=1", way.to_string()).json();
    let steps = right["steps"].as_array().expect("steps").len();
    assert_eq!(right["broken"]["step"], steps);
    assert_eq!(right["broken"]["label"], trace["steps"][steps]["label"]);
    assert!(right["witness"].is_null() && right["violation"].is_null(), "{}", right["sentence"]);
    let whole = served.client.post("/traces/follow?as_far=1", link(&trace).to_string()).json();
    assert!(whole["broken"].is_null());
    assert_eq!(whole["steps"], trace["steps"]);
}

#[test]
fn a_property_that_changed_bounds_put_out_of_reach_is_no_violation() {
    let served = TestServer::new();
    let set = json!({ "exclusions": 0 });
    let run = served.checked(&json!({ "protocol": "totem", "scope": "leave", "set": set }));
    assert_eq!((&run["verdict"], &run["report"]["verdict"]), (&json!("holds"), &json!("holds")));
    let not_reached = run["not_reached"].as_array().expect("a list");
    assert!(not_reached.contains(&json!("a new ring is formed")), "{run:#}");
}

#[test]
fn a_running_check_reports_its_progress_and_can_be_stopped() {
    let served = TestServer::new();
    let order = json!({ "protocol": "raft", "scope": "large", "threads": 1 });
    let run = served.client.post("/runs", order.to_string()).json();
    let id = run["id"].as_str().expect("an id");
    assert_eq!(run["status"], "running");
    while served.client.api(&format!("/runs/{id}"))["progress"]["distinct"].as_u64() < Some(1000) {
        std::thread::yield_now();
    }
    let stopped = served.client.post(&format!("/runs/{id}/stop"), "");
    assert_eq!(stopped.status, 200);
    let events = served.client.events(&format!("/runs/{id}/events"));
    let (name, last) = events.last().expect("an event");
    assert_eq!(name, "finished");
    assert_eq!(
        (&last["verdict"], &last["limit_reached"]),
        (&json!("inconclusive"), &json!("interrupt"))
    );
    let none = served.client.get(&format!("/api/v1/runs/{id}/traces/election%20safety"));
    assert_eq!((none.status, none.error()), (404, "unknown-name".to_owned()));
}

#[test]
fn the_number_of_simultaneous_checks_is_limited() {
    let served = TestServer::new();
    let order = json!({ "protocol": "raft", "scope": "large", "threads": 1 }).to_string();
    let answers: Vec<_> = (0..5).map(|_| served.client.post("/runs", &order).status).collect();
    assert_eq!(answers, [201, 201, 201, 201, 429]);
}

#[test]
fn requests_of_foreign_pages_are_rejected() {
    let served = TestServer::new();
    let client = &served.client;
    let own = format!("http://{}", client.0);
    let asked = |headers: &[(&str, &str)]| client.ask("GET", "/api/v1/models", headers, b"").status;
    assert_eq!(asked(&[("Origin", &own)]), 200);
    assert_eq!(asked(&[("Origin", "http://evil.example")]), 403);
    assert_eq!(asked(&[("Origin", "null")]), 403);
    assert_eq!(asked(&[("Host", "evil.example")]), 403);
    assert_eq!(asked(&[("Host", &format!("evil.example:{}", client.0.port()))]), 403);
    assert_eq!(asked(&[("Host", &format!("localhost:{}", client.0.port()))]), 200);
    let order = json!({ "protocol": "raft" }).to_string();
    let foreign = [("Origin", "http://localhost")];
    let answer = client.ask("POST", "/api/v1/runs", &foreign, order.as_bytes());
    assert_eq!((answer.status, answer.error()), (403, "forbidden".to_owned()));
    assert_eq!(client.api("/runs")["runs"], json!([]), "nothing was started");
}

#[test]
fn the_content_security_policy_allows_only_this_server() {
    let served = TestServer::new();
    let page = served.client.get("/");
    assert_eq!(page.status, 200);
    assert!(page.body.starts_with("<!doctype html>"));
    for path in ["/", "/page.js", "/api/v1/models", "/nothing"] {
        let headers = served.client.get(path).headers;
        for expected in [
            "content-security-policy: default-src 'none'; script-src 'self';",
            "x-content-type-options: nosniff",
            "cache-control: no-store",
        ] {
            assert!(headers.contains(expected), "{path}: {headers}");
        }
    }
    let script = served.client.get("/page.js");
    assert!(script.headers.contains("content-type: text/javascript"));
    for path in ["/../Cargo.toml", "/..%2fCargo.toml", "/%2e%2e/Cargo.toml", "/src/lib.rs", "//"] {
        let answer = served.client.get(path);
        assert_eq!((answer.status, answer.error()), (404, "unknown-name".to_owned()), "{path}");
    }
}

#[test]
fn invalid_requests_are_refused_with_a_reason() {
    let served = TestServer::new();
    let client = &served.client;
    let refused = |path: &str, body: &str| {
        let answer = client.post(path, body);
        (answer.status, answer.error())
    };
    let expect = |status: u16, kind: &str| (status, kind.to_owned());
    let deep = "[".repeat(100_000);
    for body in [
        "",
        "{",
        "[]",
        "null",
        "\u{0}",
        "{\"protocol\":1}",
        "{\"protocol\":\"raft\",\"x\":1}",
        &deep,
    ] {
        assert_eq!(refused("/runs", body), expect(400, "malformed"), "{:.40}", body);
    }
    for path in ["/traces", "/traces/follow", "/explore", "/export/json"] {
        for body in ["", "{", "[1]", &deep] {
            assert_eq!(refused(path, body), expect(400, "malformed"), "{path} {body:.40}");
        }
    }
    assert_eq!(refused("/runs", "{\"protocol\":\"rafd\"}"), expect(400, "unknown-name"));
    let set = |value: &str| format!("{{\"protocol\":\"raft\",\"set\":{{\"servers\":{value}}}}}");
    assert_eq!(refused("/runs", &set("99")), expect(400, "bounds"));
    assert_eq!(refused("/runs", &set("-1")), expect(400, "malformed"));
    assert_eq!(refused("/runs", "{\"protocol\":\"raft\",\"threads\":0}"), expect(400, "malformed"));
    let engine = "{\"protocol\":\"raft\",\"engine\":\"quorat\"}";
    let answer = client.post("/runs", engine);
    assert_eq!((answer.status, answer.error()), expect(404, "unknown-name"));
    assert!(answer.body.contains("did you mean `quorate`?"), "{}", answer.body);
    assert_eq!(refused("/export/pdf", "{\"protocol\":\"raft\"}"), expect(404, "unknown-name"));
    assert_eq!(refused("/runs/77/stop", ""), expect(404, "unknown-name"));
    for path in ["/api/v1/runs/77", "/api/v1/runs/77/events", "/api/v1/nothing", "/api/v2/models"] {
        assert_eq!(client.get(path).status, 404, "{path}");
    }
    let deleted = client.ask("DELETE", "/api/v1/runs", &[], b"");
    assert_eq!((deleted.status, deleted.error()), expect(405, "method"));
    // After all these requests, the server still works.
    assert_eq!(client.get("/api/v1/models").status, 200);
}

#[test]
fn an_unknown_property_is_refused_with_a_similar_name() {
    let served = TestServer::new();
    let (id, _) = served.violated();
    let answer = served.client.get(&format!("/api/v1/runs/{id}/traces/election%20safty"));
    assert_eq!((answer.status, answer.error()), (404, "unknown-name".to_owned()));
    assert!(answer.body.contains("did you mean `election safety`?"), "{}", answer.body);
}

const STALE: &str = r#"{"process":0,"f":"write","value":1,"invoke":0,"return":10,"type":"ok"}
{"process":0,"f":"write","value":2,"invoke":20,"return":30,"type":"ok"}
{"process":1,"f":"read","result":1,"invoke":40,"return":50,"type":"ok"}
"#;

#[test]
fn no_upload_is_accused_by_a_guess() {
    let served = TestServer::new();
    let cases = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/recordings/guesses");
    for file in ["04-namespace.json", "two-tables.jsonl", "revisions-of-two-keys.jsonl"] {
        let text = std::fs::read_to_string(format!("{cases}/{file}")).expect("a case");
        let answer = served.client.post("/histories", text);
        assert_eq!(answer.json()["verdict"], "unknown", "{file}");
        assert!(answer.body.contains("is part of the key"), "{file}: {}", answer.body);
    }
}

#[test]
fn an_uploaded_recording_is_judged() {
    let served = TestServer::new();
    let answer = served.client.post("/histories?object=register", STALE);
    assert_eq!(answer.status, 200, "{answer:?}");
    let view = answer.json();
    assert_eq!(
        (&view["verdict"], &view["object"]),
        (&json!("not-linearizable"), &json!("register"))
    );
    let operations = view["operations"].as_array().expect("a list");
    assert_eq!(operations.len(), 3);
    let in_core: Vec<_> =
        operations.iter().filter(|o| o["core"] == true).map(|o| &o["id"]).collect();
    assert_eq!(view["core"]["operations"], json!(in_core));
    assert!(view["core"]["minimal"] == true && in_core.len() >= 2, "{view}");
    assert_eq!((&operations[2]["call"], &operations[2]["return"]), (&json!(40), &json!(50)));

    let wrong = served.client.post("/histories", "{\"process\":0");
    assert_eq!((wrong.status, wrong.error()), (400, "malformed".to_owned()));
    let wrong = served.client.post("/histories?object=registr", STALE);
    assert!(wrong.body.contains("did you mean `register`?"), "{}", wrong.body);
}

#[test]
fn the_server_returns_the_protocol_that_it_was_started_with() {
    let subject = explorer::Subject { protocol: "raft".to_owned(), ..Default::default() };
    let served = TestServer::opened(Opened::Protocol(subject));
    let opened = served.client.api("/opened");
    assert_eq!(
        (&opened["kind"], &opened["start"]["protocol"]),
        (&json!("protocol"), &json!("raft"))
    );
}

#[test]
#[ignore = "slow"]
fn no_bug_of_liveness_passes_a_check() {
    let served = TestServer::new();
    let bugs = models::PROTOCOLS
        .iter()
        .flat_map(|protocol| protocol.liveness_bugs().iter().map(|one| (protocol.name(), one)));
    for (protocol, one) in testing::slow_test_sample::part(bugs, 4, |(_, one)| one.bug.name) {
        let run = served.checked(&json!({ "protocol": protocol, "bug": one.bug.name }));
        assert_eq!(
            (&run["verdict"], &run["liveness"]["network"]),
            (&json!("violated"), &json!(one.network)),
            "{run}"
        );
    }
}
