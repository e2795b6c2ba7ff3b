//! A verdict is firm only if nothing that was ignored or assumed can have decided it.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::case_tables::{assert_table_holds, validate};

fn cases() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/recordings/guesses")
}

#[test]
fn each_guess_is_named_and_its_option_settles_it() {
    assert_table_holds(&cases());
}

#[test]
fn no_limit_makes_a_guess_firm() {
    for file in ["04-namespace.json", "02-no-such-key.json"] {
        for limit in ["--time-limit 1ns", "--time-limit 2ms", "--memory-limit 1"] {
            assert_eq!(validate(&cases(), &format!("{file} {limit}")).0, 3, "{file} {limit}");
        }
    }
}

#[test]
fn the_doubt_reaches_every_report() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::copy(cases().join("04-namespace.json"), folder.path().join("h.json")).unwrap();
    for level in ["linearizable", "strict-serializable"] {
        let reports = "--report page.html --junit junit.xml --format json";
        let (_, json) = validate(folder.path(), &format!("h.json --level {level} {reports}"));
        assert!(json.contains("\"ambiguous\"") && json.contains("--field Namespace=key"), "{json}");
        for file in ["page.html", "junit.xml"] {
            let text = std::fs::read_to_string(folder.path().join(file)).unwrap();
            assert!(text.contains("--field Namespace=key"), "{level}, {file}");
        }
    }
}

#[test]
fn the_library_follows_the_rule_and_takes_meanings() {
    use quorate::linearizability::{Answer, Limits, check};
    let answer = |fields: &[&str]| {
        let text = std::fs::read(cases().join("04-namespace.json")).unwrap();
        let mut options = formats::Options::default();
        options.fields.extend(fields.iter().map(|field| field.parse().unwrap()));
        let sources = [formats::Source::bytes("h", text)];
        let mut history = formats::read(sources, &options).unwrap();
        check(&mut history, &Limits::default()).unwrap().answer
    };
    assert!(matches!(answer(&[]), Answer::Weakened));
    assert!(matches!(answer(&["Namespace=key"]), Answer::Linearizable(_)));
}

#[test]
fn the_judges_of_the_library_follow_the_rule() {
    use consistency::OBJECTS;
    use consistency::judge::{Answer, JudgeOptions, judge_as};
    let source = formats::Source::open(&cases().join("judge-as.jsonl")).unwrap();
    let mut history = formats::read([source], &formats::Options::default()).unwrap();
    let (limits, attention) = Default::default();
    let (level, time) = (linearize::Level::Linearizable, std::time::Duration::ZERO);
    let options = JudgeOptions {
        level,
        limits: &limits,
        core_time: time,
        weaker_time: time,
        attention: &attention,
    };
    let (_, judgement) = judge_as(OBJECTS, None, &mut history, &options).unwrap();
    assert!(matches!(judgement.answer, Answer::Weakened));
}

/// An operation of a sequential run on four registers.
struct Access {
    process: u8,
    key: usize,
    is_write: bool,
    value: usize,
}

/// If `is_faulty`, the last read misses a write of its own process, which breaks each level that is tested.
fn random_run(random: &mut fastrand::Rng, is_faulty: bool) -> Vec<Access> {
    let mut values = [0; 4];
    let mut all = Vec::new();
    for number in 1..random.usize(40..80) {
        let key = random.usize(..4);
        let is_write = values[key] == 0 || random.bool();
        if is_write {
            values[key] = number;
        }
        all.push(Access { process: random.u8(..3), key, is_write, value: values[key] });
    }
    let end = [(true, 100), (true, 101), (false, if is_faulty { 100 } else { 101 })];
    all.extend(end.map(|(is_write, value)| Access { process: 0, key: 0, is_write, value }));
    all
}

const FORMATS: [&str; 5] = ["lines", "porcupine", "edn", "jepsen-json", "transactions"];

/// Writes an operation with further `fields`, which can replace its key.
fn written(format: &str, time: usize, access: &Access, mut fields: Value) -> String {
    let Access { process, is_write, value, .. } = *access;
    let key = fields.as_object_mut().unwrap().remove("key").unwrap_or(json!(access.key));
    let f = if is_write { "write" } else { "read" };
    let (argument, result) = (is_write.then_some(value), (!is_write).then_some(value));
    let with_fields = |mut line: Value| {
        line.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        line
    };
    let event = |kind, value| {
        with_fields(json!({"process": process, "type": kind, "f": f, "value": [key, value]}))
    };
    let events = format!("{}\n{}", event("invoke", argument), event("ok", Some(value)));
    let mut line =
        with_fields(json!({"process": process, "type": "ok", "invoke": time, "return": time + 5}));
    match format {
        "jepsen-json" => return events,
        "edn" => {
            let words = regex::Regex::new(r#""([^"]+)":?"#).unwrap();
            return words.replace_all(&events, ":$1 ").replace("null", "nil");
        }
        "porcupine" => {
            let input = with_fields(json!({"Op": f, "Key": key, "Value": argument}));
            line = json!({"ClientId": process, "Input": input, "Call": time, "Output": {"Value": result}, "Return": time + 5});
        }
        "transactions" => {
            (line["f"], line["value"]) = (json!("txn"), json!([[&f[..1], key, value]]))
        }
        _ => (line["f"], line["key"], line["value"]) = (json!(f), key, json!(value)),
    }
    line.to_string()
}

#[test]
fn harmless_fields_change_nothing_and_a_hidden_key_accuses_nobody() {
    let folder = tempfile::tempdir().unwrap();
    for seed in 0..20 {
        let mut random = fastrand::Rng::with_seed(seed as u64);
        let format = FORMATS[seed % FORMATS.len()];
        let level = ["linearizable", "sequential"][seed / 10];
        let is_faulty = seed % 2 == 1;
        let accesses = random_run(&mut random, is_faulty);
        let mut check = |hidden: fn(usize) -> Value, options: &str| {
            let line = |(index, access): (usize, &Access)| {
                let mut fields = hidden(access.key);
                fields["latency_ms"] = json!(random.u8(1..3));
                fields["cost"] = json!(random.u8(1..100));
                fields["ticket"] = json!(format!("t{index}"));
                fields["host"] = json!(["a", "b"][usize::from(access.process) % 2]);
                if access.is_write {
                    let own = accesses[..=index].iter().filter(|one| one.process == access.process);
                    fields["seq"] = json!(own.count());
                }
                fields["build"] = json!("v1");
                written(format, index * 10, access, fields) + "\n"
            };
            let text: String = accesses.iter().enumerate().map(line).collect();
            std::fs::write(folder.path().join("h"), text).unwrap();
            validate(folder.path(), &format!("h --level {level} {options}"))
        };
        let half = |key| json!({"key": key / 2, "space": key % 2});
        let whole = |key| json!({"key": 0, "table": key / 2, "space": key % 2});
        for (code, text) in
            [check(|_| json!({}), ""), check(whole, "--field space=key --field table=key")]
        {
            assert_eq!(code, i32::from(is_faulty), "seed {seed}: {text}");
        }
        for (code, text) in [check(half, ""), check(whole, "")] {
            assert_eq!(code == 1, is_faulty, "seed {seed}: {text}");
            assert!(code != 3 || text.contains("--field space=key"), "seed {seed}: {text}");
        }
    }
}

#[test]
fn damaged_cases_cause_no_panic_with_or_without_meanings() {
    let mut stated = formats::Options::default();
    let fields = ["db=key", "table=key", "Namespace=key", "value=base64", "result=old-count"];
    stated.fields.extend(fields.map(|field| field.parse().unwrap()));
    stated
        .outcomes
        .extend(["Status:0=ok", "e=absent", "Code:503=fail"].map(|one| one.parse().unwrap()));
    let paths = std::fs::read_dir(cases()).unwrap().map(|entry| entry.unwrap().path());
    for file in paths.filter(|path| path.is_file()) {
        let whole = std::fs::read_to_string(file).unwrap();
        let mut random = fastrand::Rng::with_seed(1);
        for options in [&stated, &formats::Options::default()].repeat(20) {
            let mut parts =
                Vec::from_iter(whole.split_inclusive(['\n', ' ', ','][random.usize(..3)]));
            let damaged = random.usize(..parts.len());
            parts[damaged] = if random.bool() { "" } else { parts[random.usize(..parts.len())] };
            let sources = [formats::Source::bytes("h", parts.concat())];
            if let Ok(mut history) = formats::read(sources, options) {
                let _ = quorate::linearizability::check(&mut history, &Default::default());
            }
        }
    }
}
