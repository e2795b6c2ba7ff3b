//! Checks the JSON output of the command line: every field that `docs/json.md` promises is there, and has its
//! type.

use std::path::Path;

use crate::common;
use serde_json::Value;

/// Type of a JSON field.
#[derive(Clone, Copy)]
enum FieldType {
    Text,
    TextOrNull,
    Integer,
    Number,
    Flag,
    List,
    Object,
    ObjectOrNull,
}

fn assert_fields(value: &Value, fields: &[(&str, FieldType)]) {
    for (name, is) in fields {
        let field = value.get(name).unwrap_or_else(|| panic!("no `{name}` in {value:#}"));
        let fits = match is {
            FieldType::Text => field.is_string(),
            FieldType::TextOrNull => field.is_string() || field.is_null(),
            FieldType::Integer => field.is_u64(),
            FieldType::Number => field.is_number(),
            FieldType::Flag => field.is_boolean(),
            FieldType::List => field.is_array(),
            FieldType::Object => field.is_object(),
            FieldType::ObjectOrNull => field.is_object() || field.is_null(),
        };
        assert!(fits, "`{name}` is {field}");
    }
    // The fields come in the order of the documentation, so that people find them easily.
    let keys: Vec<_> = value.as_object().expect("an object").keys().collect();
    let places = fields.iter().map(|(name, _)| keys.iter().position(|key| key == name));
    assert!(places.is_sorted(), "{keys:?}");
}

const CHECK_FIELDS: &[(&str, FieldType)] = &[
    ("schema", FieldType::Integer),
    ("protocol", FieldType::Text),
    ("scope", FieldType::Text),
    ("bounds", FieldType::Object),
    ("bug", FieldType::TextOrNull),
    ("engine", FieldType::Text),
    ("threads", FieldType::Integer),
    ("verdict", FieldType::Text),
    ("not_reached", FieldType::List),
    ("properties", FieldType::List),
    ("distinct_states", FieldType::Integer),
    ("explored_states", FieldType::Integer),
    ("generated_states", FieldType::Integer),
    ("depth", FieldType::Integer),
    ("complete", FieldType::Flag),
    ("limit_reached", FieldType::TextOrNull),
    ("seconds", FieldType::Number),
    ("total_seconds", FieldType::Number),
    ("states_per_second", FieldType::Integer),
    ("peak_memory_bytes", FieldType::Integer),
    ("collision_probability", FieldType::Number),
    ("exact", FieldType::Flag),
    ("bounds_reached", FieldType::List),
    ("counterexample", FieldType::ObjectOrNull),
    ("example", FieldType::ObjectOrNull),
];

fn assert_check(report: &Value) {
    assert_fields(report, CHECK_FIELDS);
    assert_eq!(report["schema"], 1);
    assert!(report["peak_memory_bytes"].as_u64() > Some(1 << 20));
    assert!(report["total_seconds"].as_f64() >= report["seconds"].as_f64());
    for property in report["properties"].as_array().expect("a list") {
        assert_fields(
            property,
            &[("name", FieldType::Text), ("kind", FieldType::Text), ("verdict", FieldType::Text)],
        );
        let shown = property["verdict"] == "violated" || property["verdict"] == "reached";
        let never = property["kind"] == "sometimes" && property["verdict"] == "violated";
        assert_eq!(property["steps"].is_u64(), shown && !never, "{property}");
    }
}

fn lease(arguments: &[&str]) -> (i32, Value) {
    let arguments = [&["check", "lease", "--format", "json"], arguments].concat();
    common::json(&common::example("own_registry"), &arguments)
}

#[test]
fn the_json_report_of_a_check_that_holds_has_all_fields() {
    let (code, report) = lease(&["--threads", "1", "--set", "crashes=0"]);
    assert_check(&report);
    assert_eq!((code, &report["verdict"]), (0, &Value::from("holds")));
    assert_eq!(report["complete"], true);
    assert_eq!(report["limit_reached"], Value::Null);
    assert_eq!(report["counterexample"], Value::Null);
    assert_eq!(report["threads"], 1);
    assert_eq!(report["set"]["crashes"], "0");
    assert_eq!(report["bounds"]["crashes"], 0);
    let reached = report["bounds_reached"].as_array().expect("a list");
    assert!(reached.contains(&"crashes".into()) && reached.contains(&"turns".into()));
}

#[test]
fn the_json_report_contains_the_requested_example() {
    let (code, report) = lease(&["--example", "the lock passes on"]);
    assert_check(&report);
    assert_eq!((code, &report["verdict"]), (0, &Value::from("holds")));
    assert_eq!(report["counterexample"], Value::Null);
    assert_eq!(report["example"]["property"], "the lock passes on");
    let (_, report) = lease(&[]);
    assert_eq!(report["example"], Value::Null);
}

#[test]
fn the_json_report_names_the_limit_that_cut_the_check() {
    let (code, report) = lease(&["--max-depth", "2"]);
    assert_check(&report);
    assert_eq!((code, &report["verdict"]), (3, &Value::from("inconclusive")));
    assert_eq!(report["complete"], false);
    assert_eq!(report["limit_reached"], "max-depth");
    let (code, report) = lease(&["--max-states", "10"]);
    assert_eq!((code, &report["limit_reached"]), (3, &Value::from("max-states")));
}

#[test]
fn the_json_report_contains_the_counterexample() {
    let (code, report) = lease(&["--bug", "holder-not-saved", "--scope", "held"]);
    assert_check(&report);
    assert_eq!((code, &report["verdict"]), (1, &Value::from("violated")));
    assert_eq!(report["complete"], false);
    let found = &report["counterexample"];
    assert_fields(
        found,
        &[
            ("schema", FieldType::Integer),
            ("protocol", FieldType::Text),
            ("scope", FieldType::Text),
            ("bounds", FieldType::Object),
            ("bug", FieldType::TextOrNull),
            ("property", FieldType::Text),
            ("prefix_steps", FieldType::Integer),
            ("initial", FieldType::Object),
            ("steps", FieldType::List),
        ],
    );
    let steps = found["steps"].as_array().expect("a list");
    assert_eq!(found["prefix_steps"], 3);
    assert_eq!(report["properties"][0]["steps"], steps.len() - 3);
    for step in steps {
        let action =
            [("kind", FieldType::Text), ("actor", FieldType::Text), ("label", FieldType::Text)];
        assert_fields(&step["action"], &action);
        let state = [
            ("actors", FieldType::List),
            ("network", FieldType::List),
            ("history", FieldType::List),
        ];
        assert_fields(&step["state"], &state);
    }
}

#[test]
fn a_step_in_a_json_report_has_the_answers_to_clients() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let check = ["check", "basic-paxos", "--bug", "answers-losing-put", "--format", "json"];
    let output = common::run(&common::quorate(), &check, directory.path());
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let steps = report["counterexample"]["steps"].as_array().expect("a list");
    let answers = |step: &Value| step["action"]["answers"].as_array().map_or(0, Vec::len);
    assert_eq!(
        steps.iter().map(answers).sum::<usize>(),
        2,
        "the counterexample has the answers to a put and to a get"
    );
    let last = &steps.last().expect("a step")["action"]["answers"][0];
    assert_eq!((&last["to"], &last["label"]), (&"client".into(), &"get: 8".into()));
}

#[test]
fn the_saved_counterexample_is_the_reported_one() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let program = common::example("own_registry");
    let check =
        ["check", "lease", "--bug", "holder-not-saved", "--format", "json", "--save", "a b"];
    let output = common::run(&program, &check, directory.path());
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let saved = std::fs::read(directory.path().join("a b")).expect("the file");
    let mut saved: Value = serde_json::from_slice(&saved).expect("JSON");
    saved.as_object_mut().and_then(|fields| fields.remove("written_by")).expect("a stamp");
    assert_eq!(report["counterexample"], saved);
    let files = std::fs::read_dir(directory.path()).expect("the directory").count();
    assert_eq!(files, 1, "a temporary file was left behind");

    let output = common::run(&program, &["replay", "a b", "--format", "json"], directory.path());
    assert_eq!(output.status.code(), Some(1));
    let replay: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!(replay["verdict"], "confirmed");
    assert_eq!(replay["counterexample"], saved);
}

#[test]
fn all_engines_report_the_same_number_of_states() {
    for engine in ["quorate", "quorate-dfs", "stateright-bfs", "stateright-dfs"] {
        let (code, report) = lease(&["--engine", engine, "--threads", "1"]);
        assert_check(&report);
        assert_eq!((code, &report["engine"]), (0, &Value::from(engine)));
        assert_eq!(report["distinct_states"], 107, "{engine}");
    }
}

#[test]
fn a_seed_repeats_a_random_walk() {
    for engine in ["quorate-simulation", "stateright-simulation"] {
        let walk = || {
            let engine = ["--engine", engine, "--seed", "7", "--threads", "1"];
            lease(&[&["--bug", "holder-not-saved"][..], &engine].concat())
        };
        let ((code, first), (_, second)) = (walk(), walk());
        assert_eq!(code, 1, "{engine}");
        assert_eq!(first["seed"], 7);
        assert_eq!(first["counterexample"], second["counterexample"]);
    }
}

#[test]
fn an_exact_check_reports_a_collision_probability_of_0() {
    // A breadth-first search of an actor system is always exact, because it stores whole states.
    assert_eq!(lease(&[]).1["exact"], Value::Bool(true));
    let (_, usual) = lease(&["--engine", "quorate-dfs"]);
    let (code, exact) = lease(&["--engine", "quorate-dfs", "--exact"]);
    assert_check(&exact);
    assert_eq!((code, &usual["exact"], &exact["exact"]), (0, &false.into(), &true.into()));
    assert_eq!(exact["collision_probability"], 0.0);
    assert!(usual["collision_probability"].as_f64() > Some(0.0));
    for count in ["distinct_states", "generated_states", "depth"] {
        assert_eq!(usual[count], exact[count]);
    }
}

#[test]
fn coverage_has_an_entry_for_each_kind_of_event() {
    assert_eq!(lease(&[]).1["coverage"], Value::Null);
    for engine in ["quorate", "quorate-dfs"] {
        let (_, report) = lease(&["--coverage", "--engine", engine, "--threads", "1"]);
        let coverage = report["coverage"].as_array().expect("a list");
        for covered in coverage {
            assert_fields(covered, &[("kind", FieldType::Text), ("fired", FieldType::Integer)]);
        }
        let fired = |kind: &str, field: &str, name: &str| {
            let mut all = coverage.iter();
            let found = all.find(|c| c["kind"] == kind && c[field] == name);
            found.expect("it is there")["fired"].as_u64().expect("a number")
        };
        assert!(fired("deliver", "message", "Grant") > 0);
        assert!(fired("timeout", "timer", "Finish") > 0);
        let sum: u64 = coverage.iter().filter_map(|covered| covered["fired"].as_u64()).sum();
        assert_eq!(Some(sum + 1), report["generated_states"].as_u64(), "{engine}");
    }
}

fn assert_list(program: &Path) {
    let (code, list) = common::json(program, &["list", "--format", "json"]);
    assert_eq!(code, 0);
    let top = [
        ("schema", FieldType::Integer),
        ("protocols", FieldType::List),
        ("objects", FieldType::List),
        ("formats", FieldType::List),
    ];
    assert_fields(&list, &top);
    for protocol in list["protocols"].as_array().expect("a list") {
        let fields = [
            ("name", FieldType::Text),
            ("paper", FieldType::Text),
            ("scopes", FieldType::List),
            ("properties", FieldType::List),
            ("bugs", FieldType::List),
        ];
        assert_fields(protocol, &fields);
        let each = |list: &str, fields: &[(&str, FieldType)]| {
            for value in protocol[list].as_array().expect("a list") {
                assert_fields(value, fields);
            }
        };
        each("scopes", &[("name", FieldType::Text), ("bounds", FieldType::Object)]);
        each(
            "properties",
            &[("name", FieldType::Text), ("kind", FieldType::Text), ("statement", FieldType::Text)],
        );
        let bug = ["name", "breaks", "scope", "summary"].map(|name| (name, FieldType::Text));
        each("bugs", &bug);
    }
}

#[test]
fn the_json_list_of_protocols_has_all_fields() {
    assert_list(&common::quorate());
    assert_list(&common::example("own_registry"));
}

#[test]
fn every_error_is_reported_as_json() {
    let mistakes: &[&[&str]] = &[
        &["check", "leese"],
        &["check", "lease", "--scope", "x"],
        &["check", "lease", "--bug", "x"],
        &["check", "lease", "--set", "x=1"],
        &["check", "lease", "--set", "clients=1"],
        &["check", "lease", "--engine", "x"],
        &["check", "lease", "--example", "x"],
        &["check", "lease", "--threads", "0"],
        &["check", "lease", "--seed", "1"],
        &["check", "lease", "--exact", "--engine", "stateright-bfs"],
        &["check", "lease", "--coverage", "--engine", "stateright-dfs"],
        &["check", "lease", "--threads", "2", "--engine", "quorate-dfs"],
        &["check", "lease", "--save", "missing/file.json"],
        &["check"],
        &["list", "x"],
        &["replay", "missing.json"],
        &["x"],
        &[],
    ];
    for mistake in mistakes {
        let arguments = [mistake, &["--format", "json"][..]].concat();
        let (code, report) = common::json(&common::example("own_registry"), &arguments);
        assert_eq!(code, 2, "{arguments:?}");
        assert_fields(&report, &[("schema", FieldType::Integer), ("error", FieldType::Object)]);
        let error = [
            ("kind", FieldType::Text),
            ("message", FieldType::Text),
            ("hint", FieldType::TextOrNull),
        ];
        assert_fields(&report["error"], &error);
        assert_ne!(report["error"]["kind"], "internal", "{arguments:?}");
    }
}
