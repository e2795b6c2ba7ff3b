//! Short recordings in Quorate's own format, with the object that must be recognised and the expected
//! verdict.

use std::time::Duration;

use consistency::OBJECTS;
use consistency::judge::{Answer, JudgeOptions, Judgement, Refusal, judge_as};
use formats::{Options, Source};
use history::{History, Value};
use linearize::{Attention, Level, Limits};

fn read(lines: &str) -> History {
    let read = formats::read([Source::bytes("f", lines)], &Options::default());
    read.unwrap_or_else(|error| panic!("{error}"))
}

fn judged_at(level: Level, history: &mut History) -> Result<(&'static str, Judgement), Refusal> {
    let options = JudgeOptions {
        level,
        limits: &Limits::default(),
        core_time: Duration::from_secs(60),
        weaker_time: Duration::from_secs(60),
        attention: &Attention::default(),
    };
    let judged = judge_as(OBJECTS, None, history, &options);
    judged.map(|(object, judgement)| (object.name(), judgement))
}

/// Returns the name of the recognised object, and whether the recording is linearizable. For a recording
/// without writes, the second value is also `true`, although a valid order proves nothing then.
fn judged(lines: &str) -> (&'static str, bool) {
    match judged_at(Level::Linearizable, &mut read(lines)) {
        Ok((object, Judgement { answer: Answer::Linearizable(_) | Answer::Weakened, .. })) => {
            (object, true)
        }
        Ok((object, Judgement { answer: Answer::NotLinearizable(_), .. })) => (object, false),
        other => panic!("{other:?} of {lines}"),
    }
}

/// Writes a recording of one client that calls one operation after the other. Each operation consists
/// of a function, an argument and a result.
fn one_by_one(operations: &[(&str, &str, &str)]) -> String {
    let line = |(index, (function, value, result)): (usize, &(&str, &str, &str))| {
        let (call, end) = (2 * index, 2 * index + 1);
        format!(
            "{{\"process\":0,\"f\":\"{function}\",\"value\":{value},\"result\":{result},\
             \"type\":\"ok\",\"invoke\":{call},\"return\":{end}}}\n"
        )
    };
    operations.iter().enumerate().map(line).collect()
}

#[test]
fn sets_accept_numbers_and_booleans_as_results() {
    for (second, is_linearizable) in [("1", false), ("true", false), ("0", true), ("null", true)] {
        let adds = [("add", "1", "1"), ("add", "1", second)];
        assert_eq!(judged(&one_by_one(&adds)), ("set", is_linearizable), "{second}");
    }
    let mut text = read(&one_by_one(&[("add", "1", "\"yes\""), ("remove", "1", "null")]));
    let Err(Refusal::Misused("set", misuse)) = judged_at(Level::Linearizable, &mut text) else {
        panic!("a text is no truth value");
    };
    assert_eq!(misuse.operation, Some(0));
    assert_eq!(misuse.problem, "`add` on a set returns true or false, not \"yes\"");
}

#[test]
fn additions_and_a_read_of_a_number_are_recognised_as_a_counter() {
    let counted =
        |read| one_by_one(&[("add", "2", "null"), ("add", "-5", "null"), ("read", "null", read)]);
    assert_eq!(judged(&counted("-3")), ("counter", true));
    assert_eq!(judged(&counted("2")), ("counter", false));
    assert_eq!(judged(&counted("[2,-5]")), ("set", true));
}

#[test]
fn drains_take_all_elements_of_a_queue() {
    let puts = [("enqueue", "1", "null"), ("enqueue", "2", "null"), ("enqueue", "3", "null")];
    let drained = |after: &[(&str, &str, &str)]| judged(&one_by_one(&[&puts, after].concat()));
    let taken = ("dequeue", "null", "1");
    assert_eq!(
        drained(&[taken, ("drain", "null", "[2,3]"), ("dequeue", "null", "null")]),
        ("queue", true)
    );
    assert_eq!(
        drained(&[taken, ("drain", "null", "[2]"), ("dequeue", "null", "null")]),
        ("queue", false)
    );
    assert_eq!(drained(&[taken, ("drain", "null", "[1,2,3]")]), ("queue", false));
    assert_eq!(
        drained(&[("drain", "null", "[3,2,1]"), ("drain", "null", "null")]),
        ("queue", true)
    );
    assert_eq!(drained(&[taken, ("drain", "null", "[2]")]), ("queue", false));
    // A drain whose result is unknown may have taken all elements.
    let lost = "{\"process\":1,\"f\":\"drain\",\"type\":\"info\",\"invoke\":6}\n";
    let after = one_by_one(&[&puts[..], &[taken, taken, ("dequeue", "null", "null")]].concat());
    assert!(!judged(&(after + lost)).1, "1 was there once");
    let after = one_by_one(&[&puts[..], &[taken, ("dequeue", "null", "null")]].concat());
    assert!(judged(&(after.clone() + lost)).1);
    assert!(!judged(&after).1);
}

#[test]
fn initial_values_are_inferred() {
    let texts = [
        ("get", "null", "null"),
        ("append", "\"a\"", "null"),
        ("append", "\"b\"", "null"),
        ("get", "null", "\"ab\""),
    ];
    let mut history = read(&one_by_one(&texts));
    assert_eq!(history.conventions.initial, Value::Int(0));
    let (object, judgement) = judged_at(Level::Linearizable, &mut history).expect("it is judged");
    assert!(object == "kv" && matches!(judgement.answer, Answer::Linearizable(_)));
    assert_eq!(history.conventions.initial, Value::Nil);
    // If the recording states an initial value, the judge uses it. Otherwise, registers hold 0 at first, unless
    // an operation found nil that no other operation can have written.
    let said = format!("{{\"schema\":1,\"initial\":\"x\"}}\n{}", one_by_one(&texts[1..]));
    assert_eq!(judged(&said), ("kv", false));
    assert_eq!(judged(&one_by_one(&[("get", "null", "0")])), ("register", true));
    let (none, zero, put) = (("get", "null", "null"), ("get", "null", "0"), ("put", "5", "null"));
    assert_eq!(judged(&one_by_one(&[none, put, ("get", "null", "5")])), ("register", true));
    assert_eq!(judged(&one_by_one(&[none, put, none])), ("register", false));
    assert_eq!(judged(&one_by_one(&[none, zero])), ("register", false));
    assert_eq!(judged(&one_by_one(&[("put", "null", "null"), none])), ("register", true));
    let (take, give) = (("cas", "[null,1]", "null"), ("cas", "[1,null]", "null"));
    assert_eq!(judged(&one_by_one(&[take, ("get", "null", "1")])), ("cas-register", true));
    assert_eq!(judged(&one_by_one(&[none, take, give, none])), ("cas-register", true));
    assert_eq!(judged(&one_by_one(&[none, zero, take])), ("cas-register", false));
}

/// With `"nil_read":"wildcard"`, a read of nil says nothing about the value. The order must contain this read
/// nevertheless, at a position that agrees with the times of its call and its return.
#[test]
fn a_linearization_contains_every_completed_operation() {
    let lines = r#"{"schema":1,"nil_read":"wildcard"}
{"process":0,"key":1,"f":"write","value":1,"type":"ok","invoke":0,"return":2}
{"process":1,"key":1,"f":"read","result":null,"type":"ok","invoke":3,"return":4}
{"process":0,"key":1,"f":"write","value":2,"type":"ok","invoke":5,"return":6}
{"process":1,"key":1,"f":"read","result":2,"type":"ok","invoke":7,"return":8}
{"process":1,"key":2,"f":"read","result":null,"type":"ok","invoke":9,"return":10}
{"process":2,"key":2,"f":"write","value":2,"type":"info","invoke":9}
"#;
    let answer = |level| judged_at(level, &mut read(lines)).expect("it is judged").1.answer;
    let Answer::Linearizable(orders) = answer(Level::Linearizable) else { panic!("it is") };
    assert_eq!(orders, [vec![0, 1, 2, 3], vec![4]]);
    let Answer::Kept(Some(order)) = answer(Level::Sequential) else { panic!("it is kept") };
    let place = |operation: u32| order.iter().position(|&other| other == operation);
    assert!(order.len() == 5 && place(0) < place(2) && place(1) < place(3) && place(3) < place(4));
}

#[test]
fn operations_of_one_process_stay_in_order_at_equal_times() {
    let lines = |read: u32| {
        format!(
            "{{\"process\":0,\"f\":\"write\",\"value\":1,\"type\":\"ok\",\"invoke\":100,\"return\":105}}\n\
             {{\"process\":{read},\"f\":\"read\",\"result\":0,\"type\":\"ok\",\"invoke\":105,\"return\":107}}\n"
        )
    };
    assert_eq!((judged(&lines(0)).1, judged(&lines(1)).1), (false, true));
    for level in [Level::Sequential, Level::ReadYourWrites] {
        let (_, judgement) = judged_at(level, &mut read(&lines(0))).expect("it is judged");
        assert!(matches!(judgement.answer, Answer::Broken(_)), "{}", level.name());
    }
}

/// If a recording does not state the initial value, the judge assumes 0 or nil. A recording that is
/// linearizable with the initial value 0 must be judged linearizable. A recording that is judged linearizable
/// must be linearizable with at least one of the two values.
#[test]
#[ignore = "slow"]
fn verdicts_with_an_inferred_initial_value_hold_for_0_or_nil() {
    let mut random = fastrand::Rng::with_seed(19);
    let mut inferred = 0;
    for _ in 0..3_000 {
        let mut lines = String::new();
        for process in 0..random.u8(2..6) {
            let value = |random: &mut fastrand::Rng| ["null", "0", "1"][random.usize(..3)];
            let (one, other) = (value(&mut random), value(&mut random));
            let what = match random.u8(..3) {
                0 => format!(r#""f":"read","result":{one}"#),
                1 => format!(r#""f":"write","value":{one}"#),
                _ => format!(r#""f":"cas","value":[{one},{other}]"#),
            };
            let (key, call) = (random.u8(..2), random.u8(..20));
            let kind = ["ok", "ok", "ok", "fail", "info"][random.usize(..5)];
            let end = call + random.u8(1..8);
            lines += &format!(
                "{{\"process\":{process},\"key\":{key},{what},\"type\":\"{kind}\",\"invoke\":{call},\"return\":{end}}}\n"
            );
        }
        let holds = |initial: &str| {
            judged(&format!(
                "{{\"schema\":1,\"object\":\"cas-register\",\"initial\":{initial}}}\n{lines}"
            ))
            .1
        };
        let unstated = format!("{{\"schema\":1,\"object\":\"cas-register\"}}\n{lines}");
        let mut history = read(&unstated);
        judged_at(Level::Linearizable, &mut history).expect("an object fits");
        if history.why_inconclusive.is_some() {
            continue; // The reads agree on another initial value, or a failed cas decides the verdict.
        }
        let found = judged(&unstated).1;
        let (zero, nil) = (holds("0"), holds("null"));
        assert!((found || !zero) && (!found || zero || nil), "{lines}");
        inferred += u32::from(found && !zero);
    }
    assert!(inferred > 100, "{inferred}");
}
