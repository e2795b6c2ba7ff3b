//! Serves each built-in object as a user's model, and compares the verdicts with those of the usual engines.

#![cfg(unix)]

use std::io::{BufRead, BufReader, Write};
use std::os::fd::AsFd;
use std::os::unix::net::UnixStream;
use std::sync::Arc;
use std::time::Duration;

use base::line_process::LineProcess;
use consistency::judge::own_model::{Model, ModelJudge};
use consistency::judge::{Answer, Judge, JudgeOptions, Of, Recorded, Translated};
use consistency::objects::{
    CasRegister, Counter, KeyValue, Lock, Log, PriorityQueue, Queue, Register, Set, Stack,
};
use fastrand::Rng;
use formats::{Options, Source};
use history::History;
use linearize::{Attention, Entry, Level, Limits, Object};
use serde_json::{Value, json};

use crate::common::brute_force;

/// Answers as the kits do: numbers stand for states and operations.
fn serve<T: Object>(object: &T, entries: &[Entry<T::Operation>], mut socket: &UnixStream) {
    let mut states = vec![object.initial()];
    let has_keys = entries.iter().all(|entry| object.key(&entry.operation).is_some());
    let mut last = None;
    for line in BufReader::new(socket).lines() {
        let request: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let number = |field: &str| request[field].as_u64().unwrap() as usize;
        let operation = || &entries[number("input")].operation;
        let answer = match request["do"].as_str().unwrap() {
            "begin" => {
                json!({"state": 0, "pending": true, "chains": entries.len().is_multiple_of(2)})
            }
            "operation" => json!({"key": object.key(operation()).filter(|_| has_keys)}),
            _ => {
                let state = request.get("state").map(|_| number("state")).or(last);
                last = state.and_then(|state| object.step(&states[state], operation())).and_then(
                    |next| {
                        states.extend((!states.contains(&next)).then(|| next.clone()));
                        states.iter().position(|state| *state == next)
                    },
                );
                json!({"ok": last.is_some(), "state": last})
            }
        };
        socket.write_all(format!("{answer}\n").as_bytes()).unwrap();
    }
}

fn source(lines: impl Iterator<Item = Value>) -> [Source; 1] {
    [Source::bytes("history", String::from_iter(lines.map(|line| format!("{line}\n"))))]
}

fn by_model<T: Recorded>(history: &History, options: &JudgeOptions<'_>) -> Answer {
    let Translated { object, entries, places } = T::translate(history).unwrap();
    let lines = entries.iter().zip(places).map(|(entry, place)| {
        json!({
            "process": history.operations[place as usize].process,
            "type": if entry.is_pending() { "info" } else { "ok" },
            "invoke": entry.call,
            "return": entry.end,
            "input": entries.iter().position(|other| other.operation == entry.operation),
        })
    });
    let mut verbatim = formats::verbatim::read(source(lines)).unwrap();
    let (ours, theirs) = UnixStream::pair().unwrap();
    std::thread::scope(|scope| {
        scope.spawn(|| serve(&object, &entries, &theirs));
        let process = LineProcess::of_socket({ ours }.as_fd()).unwrap();
        let model = Arc::new(Model::new(process, Duration::from_secs(60)));
        let judge = ModelJudge::new(&model, &mut verbatim, options).unwrap();
        judge.judge(&verbatim, options).unwrap().answer
    })
}

/// Returns a few calls of these functions, each of which is a name with the possible values and results.
fn random_history(functions: &Value, has_ties: bool, random: &mut Rng) -> History {
    let mut free = [0, 1, 2, 3];
    let keys = random.u8(1..3);
    let lines = (0..random.usize(2..9)).map(|index| {
        let mut pick = |list: &Value| random.choice(list.as_array().unwrap()).cloned();
        let function = pick(functions).unwrap();
        let [value, result] = [1, 2].map(|part| pick(&function[part]));
        let client = random.usize(..free.len());
        let unit = if has_ties { 1 } else { 4 };
        let call = free[client] + unit * random.u64(u64::from(!has_ties)..3);
        free[client] = call + unit * random.u64(1..4);
        let mut line = json!({
            "process": client, "key": random.u8(..keys), "f": function[0], "value": value,
            "result": result, "type": "ok", "invoke": call, "return": free[client],
        });
        if index > 0 && random.u8(..3) == 0 {
            (line["type"], line["process"]) = ("info".into(), (10 + index).into());
        } else if random.u8(..4) == 0 {
            (line["return"], line["process"]) = (1000.into(), (10 + index).into());
        }
        line
    });
    formats::read(source(lines), &Options::default()).unwrap()
}

/// The operations of a core have no order while all others are pending, and each of them is needed for that.
fn assert_is_core<T: Recorded>(history: &History, core: &[u32]) {
    let Translated { object, entries, .. } = T::translate(history).unwrap();
    let has_keys = entries.iter().all(|entry| object.key(&entry.operation).is_some());
    let key = |entry: &Entry<_>| object.key(&entry.operation).filter(|_| has_keys);
    let has_order = |spared: Option<u32>| {
        let own =
            entries.iter().zip(0..).filter(|(one, _)| key(one) == key(&entries[core[0] as usize]));
        let weakened =
            own.map(|(entry, place)| match core.contains(&place) && Some(place) != spared {
                true => entry.clone(),
                false => Entry::pending(entry.call, entry.operation.clone()),
            });
        brute_force(&object, &Vec::from_iter(weakened))
    };
    assert!(!has_order(None) && core.iter().all(|place| has_order(Some(*place))), "{history:?}");
}

fn compare<T: Recorded>(functions: &Value) -> &'static str {
    let (limits, attention) = (Limits::default(), Attention::default());
    let seeds = if cfg!(feature = "long") { 20_000 } else { 200 };
    let mut passes = 0;
    for seed in 0..seeds {
        let options = JudgeOptions {
            level: if seed % 5 == 0 { Level::Sequential } else { Level::Linearizable },
            limits: &limits,
            core_time: Duration::from_secs(600),
            weaker_time: Duration::ZERO,
            attention: &attention,
        };
        let has_ties = seed % 3 == 0;
        let mut history = random_history(functions, has_ties, &mut Rng::with_seed(seed));
        if T::IS_ABSENT_AT_FIRST {
            history.conventions.initial = history::Value::Nil;
        }
        let expected = Of::<T>::new().decide(&history, &options).unwrap().answer;
        match (by_model::<T>(&history, &options), expected) {
            (Answer::Linearizable(_), Answer::Linearizable(_))
            | (Answer::Kept(_), Answer::Kept(_)) => passes += 1,
            (Answer::NotLinearizable(_), Answer::NotLinearizable(_)) if has_ties => {}
            (Answer::NotLinearizable(core), Answer::NotLinearizable(_)) => {
                assert_is_core::<T>(&history, &core.operations);
            }
            (Answer::Broken(_), Answer::Broken(_)) => {}
            both => panic!("{}, seed {seed}: {both:?}", T::NAME),
        }
    }
    assert!((seeds / 20..seeds * 9 / 10).contains(&passes), "{}: {passes} pass", T::NAME);
    T::NAME
}

#[test]
fn each_object_has_the_same_verdicts_as_a_model() {
    let (read, write) = (json!(["read", [], [0, 1, 2]]), json!(["write", [0, 1, 2], []]));
    let collection = |put: &str, take: &str| json!([[put, [1, 2], []], [take, [], [null, 1, 2]]]);
    let lists = json!(["read", [], [[], [1], [2], [1, 2], [2, 1]]]);
    let texts = json!(["read", [], ["a", "b", "ab", "aa"]]);
    let compared = [
        compare::<Register>(&json!([read, write])),
        compare::<CasRegister>(&json!([read, write, ["cas", [[0, 1], [1, 2], [2, 0]], []]])),
        compare::<KeyValue>(&json!([texts, ["write", ["a"], []], ["append", ["a", "b"], []]])),
        compare::<Set>(&json!([lists, ["add", [1, 2], []], ["remove", [1], [true, false]]])),
        compare::<Queue>(&collection("enqueue", "dequeue")),
        compare::<Stack>(&collection("push", "pop")),
        compare::<PriorityQueue>(&collection("insert", "delete-min")),
        compare::<Counter>(&json!([read, ["add", [1, 2, -1], []]])),
        compare::<Lock>(&json!([["acquire", [], []], ["release", [], []]])),
        compare::<Log>(&json!([lists, ["append", [1, 2], []]])),
    ];
    assert!(consistency::OBJECTS.iter().map(|object| object.name()).eq(compared));
}

/// Returns a long run of three clients on a register, each operation of which takes effect at its own time.
fn long_history(is_damaged: bool, random: &mut Rng) -> History {
    let (mut value, damaged) = (0, random.u64(100..200));
    let spread = random.u64(4..15);
    let lines = (0..200).map(|index| {
        let is_write = random.bool() && index != damaged;
        value = if is_write { index } else { value };
        json!({
            "process": index % 3, "type": "ok", "f": if is_write { "write" } else { "read" },
            "value": if is_damaged && index == damaged { 0 } else { value },
            "invoke": 20 + 10 * index - random.u64(..spread), "return": 21 + 10 * index + random.u64(..spread),
        })
    });
    formats::read(source(lines), &Options::default()).unwrap()
}

#[test]
fn long_chains_of_steps_change_no_verdict() {
    let options = JudgeOptions {
        level: Level::Linearizable,
        limits: &Limits::default(),
        core_time: Duration::ZERO,
        weaker_time: Duration::ZERO,
        attention: &Attention::default(),
    };
    for seed in 0..20 {
        let is_damaged = seed % 2 == 0;
        let answer =
            by_model::<Register>(&long_history(is_damaged, &mut Rng::with_seed(seed)), &options);
        assert_eq!(answer.is_explained(), Some(!is_damaged), "seed {seed}");
    }
}

/// The appends return in the reverse order of their effects, which a search by returns tries after millions of others.
#[test]
fn an_order_that_follows_the_calls_is_found_soon() {
    let appends = (0..12).map(|index| {
        json!({"process": index, "type": "ok", "f": "append", "value": index, "invoke": index, "return": 100 - index})
    });
    let entries = Vec::from_iter(0..12);
    let read = json!({"process": 12, "type": "ok", "f": "read", "value": entries, "invoke": 200, "return": 201});
    let history = formats::read(source(appends.chain([read])), &Options::default()).unwrap();
    let options = JudgeOptions {
        level: Level::Linearizable,
        limits: &Limits { steps: Some(10_000), ..Limits::default() },
        core_time: Duration::ZERO,
        weaker_time: Duration::ZERO,
        attention: &Attention::default(),
    };
    assert_eq!(by_model::<Log>(&history, &options).is_explained(), Some(true));
}

#[test]
fn the_lines_of_the_kit_for_go_are_read_as_all_others_are() {
    let numbers =
        ["0", "1", "7", "7", "07", "-1", "1.5", "9223372036854775807", "99999999999999999999"];
    let mut random = Rng::with_seed(1);
    for _ in 0..2000 {
        let [a, b, c, d, e] = [(); 5].map(|()| random.choice(numbers).unwrap());
        let read = |blank: &str| {
            let first = r#"{"ClientId":0,"Input":0,"Call":0,"Output":0,"Return":1}"#;
            let second = format!(
                r#"{{"ClientId":{a},"Input":{b},"Call":{c},"Output":{d},"Return":{e}{blank}}}"#
            );
            format!(
                "{:?}",
                formats::verbatim::read([Source::bytes("h", format!("{first}\n{second}\n"))])
            )
        };
        assert_eq!(read(""), read(" "));
    }
}
