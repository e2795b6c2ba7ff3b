//! Tests the states along an order: each read has to show the state beside it, and the order has to end at the
//! operation that was planted.

use std::time::Duration;

use consistency::OBJECTS;
use consistency::generate::{Kind, Recipe, Violation};
use consistency::judge::{JudgeOptions, KeyStates, decide_as, states_of_key};
use formats::{Options, Source};
use history::{Function, History, Outcome};
use linearize::{Attention, Level, Limits};

fn states(history: &mut History, object: Option<&str>) -> KeyStates {
    let options = JudgeOptions {
        level: Level::Linearizable,
        limits: &Limits::default(),
        core_time: Duration::from_secs(60),
        weaker_time: Duration::ZERO,
        attention: &Attention::default(),
    };
    let (object, _) = decide_as(OBJECTS, object, history, &options).expect("an object fits");
    let all: Vec<u32> = (0..history.operations.len() as u32).collect();
    states_of_key(object, history, &all, &options).expect("states")
}

/// Returns the state after each of these operations, which one process calls one after the other. Each has a function,
/// an argument and a result.
fn after(object: &str, operations: &[(&str, &str, &str)]) -> Vec<String> {
    let line = |((function, value, result), at): (&(&str, &str, &str), u32)| {
        let fields = format!(r#""f":"{function}","value":{value},"result":{result}"#);
        format!(r#"{{"process":1,{fields},"type":"ok","invoke":{at}0,"return":{at}5}}"#) + "\n"
    };
    let text: String = operations.iter().zip(1..).map(line).collect();
    let mut history = formats::read([Source::bytes("f", text)], &Options::default()).expect("read");
    let found = states(&mut history, Some(object));
    found.changes.iter().map(|change| found.states[change.after as usize].clone()).collect()
}

#[test]
fn every_object_has_words_for_its_states() {
    let nil = "null";
    assert_eq!(after("register", &[("write", "7", nil), ("read", nil, "7")]), ["7", "7"]);
    assert_eq!(after("cas-register", &[("cas", "[0,2]", nil)]), ["2"]);
    assert_eq!(
        after("kv", &[("write", "\"a\"", nil), ("append", "\"b\"", nil)]),
        ["\"a\"", "\"ab\""]
    );
    assert_eq!(after("counter", &[("add", "2", nil), ("add", "3", nil)]), ["2", "5"]);
    assert_eq!(
        after("lock", &[("acquire", nil, nil), ("release", nil, nil)]),
        ["held by process 1", "free"]
    );
    assert_eq!(after("log", &[("append", "5", nil), ("append", "4", nil)]), ["[5]", "[5 4]"]);
    let set = [("add", "5", nil), ("add", "4", nil), ("remove", "5", nil)];
    assert_eq!(after("set", &set), ["[5]", "[5 4]", "[4]"]);
    let queue = [("enqueue", "5", nil), ("enqueue", "4", nil), ("drain", nil, "[5,4]")];
    assert_eq!(after("queue", &queue), ["[5]", "[5 4]", "[]"]);
    assert_eq!(after("stack", &[("push", "5", nil), ("pop", nil, "5")]), ["[5]", "[]"]);
    assert_eq!(after("priority-queue", &[("insert", "5", nil); 2]), ["[5]", "[2×5]"]);
    assert_eq!(after("stack", &[("push", "1", nil); 12])[11], "[1 1 1 1 1 … 2 more … 1 1 1 1 1]");
    assert_eq!(OBJECTS.len(), 10, "add the new object above");
}

#[test]
fn the_order_has_all_returns_before_the_first_operation_that_does_not_fit() {
    for (kind, seed) in Kind::ALL.into_iter().flat_map(|kind| (0..10).map(move |seed| (kind, seed)))
    {
        let violation = (seed % 2 == 1).then_some(Violation::Invented);
        let mut history =
            Recipe { violation, seed, pending: 3, ..Recipe::new(kind, 80) }.generate();
        let found = states(&mut history, Some(kind.name()));
        let of = |place: u32| history.operations[place as usize];
        assert_eq!(found.unexplained.is_some(), violation.is_some(), "{kind:?} {seed}");
        let end = found.unexplained.map_or(u64::MAX, |place| of(place).end());
        for (operation, place) in history.operations.iter().zip(0..) {
            let is_due = matches!(operation.outcome, Outcome::Ok { at } if at < end);
            let is_ordered = found.changes.iter().any(|change| change.operation == place);
            assert!(is_ordered || !is_due, "{kind:?} {seed}: {place} is missing");
        }
        for (one, next) in found.changes.iter().zip(&found.changes[1..]) {
            assert_eq!(one.after, next.before);
            assert!(of(next.operation).end() >= of(one.operation).call, "{kind:?} {seed}");
            let read = of(next.operation);
            if read.function == Function::Read && kind != Kind::Set && read.end() < end {
                let shown = history.names.show(read.result).to_string();
                assert_eq!(found.states[next.before as usize], shown, "{kind:?} {seed}");
            }
        }
    }
}
