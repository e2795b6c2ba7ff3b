//! No reader depends on the order of keys, and none of event lines or traces drops a field in silence.

use std::collections::BTreeMap;

use fastrand::Rng;
use rayon::prelude::*;
use serde_json::{Value, json};
use testing::slow_test_sample::seeds;

use crate::judging::{data, judge, judge_named, protocol, sample, texts};
use crate::own_lines::{RUN, ZAB_RUN, etcd_trace};

/// Lines with the objects that the other traces lack.
const RARE_RAFT: &str = r#"{"event":"persist","node":"a","value":{"entries":[{"index":9,"term":1,"members":{"add":["d"]}}]}}
{"event":"state","node":"a","state":{"role":{"Leader":{}}}}
{"event":"send","node":"a","to":"b","value":{"AppendEntries":{"entries":[{"term":1}]}}}
"#;
const RARE_ZAB: &str = r#"{"event":"state","node":1,"state":{"role":{"leading":{"phase":"broadcast"}},"last_zxid":{"epoch":1,"counter":2}}}
{"event":"send","node":1,"to":2,"value":{"Propose":{"transaction":{"zxid":4294967298,"command":{"a":1,"b":2,"c":3}}}}}
{"event":"send","node":1,"to":3,"value":{"Propose":{"transaction":{"zxid":4294967298,"command":{"a":1,"b":2,"c":3}}}}}
{"event":"state","node":3,"state":{"history":[{"zxid":{"epoch":1,"counter":1}}]}}
"#;
const RARE_ETCD: &str = r#"{"event":{"name":"ChangeConf","nid":"1","prop":{"cc":{"changes":[{"nid":"4","action":"AddNewServer"}]}}}}"#;

fn traces() -> Vec<(&'static str, String)> {
    let recorded = ["raft-rs-vote-not-persisted.ndjson.gz", "other-conventions.jsonl.gz"];
    let mut traces = vec![
        ("raft", format!("{RUN}{RARE_RAFT}")),
        ("zab", format!("{ZAB_RUN}{RARE_ZAB}")),
        ("raft", etcd_trace(1) + RARE_ETCD),
    ];
    traces.extend(recorded.map(|name| ("raft", texts(&data(name)).concat())));
    traces
}

/// Shuffles the keys at any depth, also behind a prefix and within strings.
fn shuffled(line: &str, random: &mut Rng) -> String {
    fn shuffle(value: &mut Value, random: &mut Rng) {
        match value {
            Value::Object(fields) => {
                let mut all = Vec::from_iter(std::mem::take(fields));
                random.shuffle(&mut all);
                fields.extend(all);
                fields.values_mut().for_each(|value| shuffle(value, random));
            }
            Value::Array(items) => items.iter_mut().for_each(|item| shuffle(item, random)),
            Value::String(text) => *text = shuffled(text, random),
            _ => {}
        }
    }
    let (prefix, object) = line.split_at(line.find('{').unwrap_or(line.len()));
    let Ok(mut value) = serde_json::from_str(object) else { return line.to_owned() };
    shuffle(&mut value, random);
    format!("{prefix}{value}")
}

/// Returns the reports on files whose lines were changed.
fn reports(
    protocol: &str,
    files: &[(String, String)],
    mut change: impl FnMut(&str) -> String,
) -> String {
    let changed = files.iter().map(|(name, text)| {
        (name, text.lines().map(|line| change(line) + "\n").collect::<String>())
    });
    format!("{:?}", judge_named(protocol, &Vec::from_iter(changed)).unwrap())
}

fn text_files(name: &str) -> Vec<(String, String)> {
    let texts = sample(name).into_iter().filter(|(_, bytes)| !bytes.contains(&0));
    texts.map(|(name, bytes)| (name, String::from_utf8(bytes).unwrap())).collect()
}

fn samples(folder: &str) -> Vec<String> {
    let entries = data(folder).read_dir().unwrap().flatten();
    entries.map(|entry| format!("{folder}/{}", entry.file_name().display())).collect()
}

#[test]
fn the_order_of_keys_changes_no_report() {
    let names =
        [samples("operations"), samples("made-up"), vec!["etcd-member.log.gz".into()]].concat();
    let mut cases: Vec<_> = names.iter().map(|name| (protocol(name), text_files(name))).collect();
    cases.retain(|(_, files)| files.iter().any(|(_, text)| text.contains("{\"")));
    let confusing = r#"{"event":"send","node":"a","to":"b","state":{"event":1},"value":{"VoteReply":{},"id":1}}"#;
    for (protocol, trace) in traces().into_iter().chain([("raft", confusing.to_owned())]) {
        cases.push((protocol, vec![("trace".to_owned(), trace)]));
    }
    cases.par_iter().for_each(|(protocol, files)| {
        let expected = reports(protocol, files, str::to_owned);
        for seed in seeds("keys", 10, 3) {
            // Equal lines stay equal, because a copy of a file is not even counted.
            let random =
                |line: &str| Rng::with_seed(seed + u64::from(crc32c::crc32c(line.as_bytes())));
            let found = reports(protocol, files, |line| shuffled(line, &mut random(line)));
            assert!(found == expected, "{protocol} {} {seed}", files[0].0);
        }
    });
}

#[test]
fn the_order_of_keys_in_and_behind_wrappers_changes_no_report() {
    let wrappers: [fn(&str) -> String; 2] = [
        |line| format!("server-1  | {line}"),
        |line| json!({"log": line, "host": "a", "pod": "b", "stream": "stderr"}).to_string(),
    ];
    samples("operations").par_iter().for_each(|name| {
        let files = text_files(name);
        for (seed, wrap) in (0..).zip(wrappers) {
            let random = &mut Rng::with_seed(seed);
            let found = reports(protocol(name), &files, |line| shuffled(&wrap(line), random));
            assert!(found == reports(protocol(name), &files, wrap), "{name} {seed}");
        }
    });
}

/// Returns the JSON pointers of all objects. Payloads are left out, which count as a whole.
fn objects(value: &Value, path: String) -> Vec<String> {
    match value {
        Value::Array(items) if !items.is_empty() => objects(&items[0], path + "/0"),
        Value::Object(fields) if !path.ends_with("/command") => {
            let inner =
                fields.iter().flat_map(|(key, value)| objects(value, format!("{path}/{key}")));
            inner.chain([path.clone()]).collect()
        }
        _ => Vec::new(),
    }
}

#[test]
fn a_new_field_in_any_object_is_named() {
    for (protocol, trace) in traces() {
        let mut places = BTreeMap::new();
        for line in trace.lines().flat_map(serde_json::from_str::<Value>) {
            let Some(kind) =
                ["/event/name", "/event", "/name"].iter().find_map(|key| line.pointer(key))
            else {
                continue;
            };
            for path in objects(&line, String::new()) {
                places.entry((kind.to_string(), path)).or_insert_with(|| line.clone());
            }
        }
        assert!(places.len() > 5);
        for ((_, path), mut line) in places {
            line.pointer_mut(&path).unwrap()["surprise"] = 1.into();
            let log = format!("{}\n{line}\n", trace.lines().next().unwrap());
            // An object that is ignored as a whole is named instead of its fields.
            let covers = |name: &String| {
                name.ends_with("surprise")
                    || path.starts_with(&format!("/{}", name.replace('.', "/")))
            };
            match judge_named(protocol, &[("log", log)]) {
                Ok(reports) => assert!(reports[0].fields.unknown.iter().any(covers), "{line}"),
                Err(error) => assert!(error.to_string().contains("surprise"), "{line}: {error}"),
            }
        }
    }
}

#[test]
fn a_field_of_another_kind_of_line_is_named() {
    for (protocol, event, value, expected) in [
        ("raft", "send", json!({"VoteReply": {"term": 1, "success": true}}), "VoteReply.success"),
        ("raft", "send", json!({"Heartbeat": {"term": 1, "entries": []}}), "Heartbeat.entries"),
        ("raft", "state", json!({"current_term": 1}), "to value"),
        ("raft", "persist", json!(7), "to value"),
        ("zab", "persist", json!({"current_epoch": 1}), "to value"),
        ("zab", "send", json!({"Ack": {"epoch": 1}}), "Ack.epoch"),
    ] {
        let line = json!({"event": event, "node": 1, "to": 2, "value": value}).to_string();
        assert_eq!(judge(protocol, &[line]).fields.unknown.join(" "), expected);
    }
}
