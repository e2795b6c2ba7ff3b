//! Pages can request any part of a recording. Columns of numbers, texts and verdicts on single keys
//! must agree with the recording.

use serde_json::{Value, json};

use crate::api::TestServer;

/// A recording in which the operations on two keys, `a` and `b`, contradict each other. Judging the whole
/// recording stops at the first of these keys.
const TWO_KEYS: &str = r#"{"process":0,"key":"a","f":"write","value":1,"invoke":100,"return":110,"type":"ok","node":"n1"}
{"process":0,"key":"a","f":"write","value":2,"invoke":120,"return":130,"type":"ok","node":"n2"}
{"process":1,"key":"a","f":"read","result":1,"invoke":140,"return":150,"type":"ok","node":"n2"}
{"process":2,"key":"b","f":"write","value":7,"invoke":105,"type":"info"}
{"process":3,"key":"b","f":"read","result":7,"invoke":160,"return":170,"type":"ok"}
{"process":3,"key":"b","f":"read","result":0,"invoke":180,"return":190,"type":"ok"}
{"process":4,"key":"c","f":"read","result":0,"invoke":180,"return":190,"type":"fail"}
{"process":5,"key":"c","f":"write","value":3,"invoke":101,"return":115,"type":"ok"}
"#;

fn upload(served: &TestServer) -> (String, Value) {
    let view = served.client.post("/histories?object=register", TWO_KEYS).json();
    let handle = view["handle"].as_str().expect("a handle").to_owned();
    (format!("/histories/{handle}"), view)
}

/// Removes `count` numbers of `N` bytes from the beginning of `bytes`, and decodes them.
fn take_column<const N: usize, T>(
    bytes: &mut &[u8],
    count: usize,
    read: fn([u8; N]) -> T,
) -> Vec<T> {
    let (column, rest) = bytes.split_at(count * N);
    *bytes = rest;
    column.as_chunks::<N>().0.iter().map(|one| read(*one)).collect()
}

#[test]
fn the_binary_columns_contain_the_operations_of_the_json_view() {
    let served = TestServer::new();
    let (path, view) = upload(&served);
    let all = served.client.bytes(&format!("{path}/columns"));
    let length = u32::from_le_bytes(all[..4].try_into().expect("four bytes")) as usize;
    assert_eq!((4 + length) % 8, 0, "numbers of eight bytes stand where they may");
    let about: Value = serde_json::from_slice(&all[4..4 + length]).expect("a description");
    let mut rest = &all[4 + length..];
    let count = about["count"].as_u64().expect("a number") as usize;
    let rest = &mut rest;
    let calls = take_column(rest, count, f64::from_le_bytes);
    let ends = take_column(rest, count, f64::from_le_bytes);
    let ids = take_column(rest, count, u32::from_le_bytes);
    let processes = take_column(rest, count, u32::from_le_bytes);
    let keys = take_column(rest, count, i32::from_le_bytes);
    let nodes = take_column(rest, count, i32::from_le_bytes);
    let lines = take_column(rest, count, u32::from_le_bytes);
    let orders = take_column(rest, count, i32::from_le_bytes);
    let outcomes = take_column(rest, count, |[one]: [u8; 1]| one);
    assert!(rest.is_empty() && calls.is_sorted(), "{calls:?}");
    assert_eq!(count, view["operations"].as_array().expect("a list").len());
    for place in 0..count {
        let one = &view["operations"][ids[place] as usize];
        assert_eq!(one["call"].as_f64(), Some(calls[place]));
        assert_eq!(one["return"].as_f64(), Some(ends[place]).filter(|end| end.is_finite()));
        assert_eq!(one["process"], processes[place]);
        assert_eq!(one["key"], view["keys"][keys[place] as usize]["key"]);
        let node = usize::try_from(nodes[place]).ok();
        assert_eq!(one["node"], node.map_or(Value::Null, |node| about["nodes"][node].clone()));
        assert_eq!(one["line"], lines[place]);
        assert_eq!(one["order"].as_i64().unwrap_or(-1), i64::from(orders[place]));
        assert_eq!(one["outcome"], ["ok", "failed", "pending"][usize::from(outcomes[place])]);
    }
}

#[test]
fn operations_are_returned_by_number_and_found_by_their_text() {
    let served = TestServer::new();
    let (path, view) = upload(&served);
    let told =
        served.client.post(&format!("{path}/operations"), json!({"ids": [4, 0]}).to_string());
    let told = told.json();
    assert_eq!(told["operations"], json!([view["operations"][4], view["operations"][0]]));
    let found = served.client.api(&format!("{path}/find?text=WRI"));
    assert_eq!(found["ids"], json!([0, 1, 3, 7]));
    for (path, body, kind) in [
        (format!("{path}/operations"), json!({"ids": [8]}), "unknown-name"),
        (format!("{path}/operations"), json!({"ids": vec![0; 50_001]}), "too-much"),
        (format!("{path}/judge"), json!({"key": "d"}), "unknown-name"),
        ("/histories/99/judge".to_owned(), json!({"key": "a"}), "unknown-name"),
    ] {
        let answer = served.client.post(&path, body.to_string());
        assert_eq!(answer.error(), kind, "{path}");
    }
}

#[test]
fn any_key_can_be_judged_separately() {
    let served = TestServer::new();
    let (path, view) = upload(&served);
    assert_eq!(view["core"]["operations"], json!([0, 1, 2]));
    let verdicts: Vec<_> = (0..3).map(|key| &view["keys"][key]["verdict"]).collect();
    assert_eq!(verdicts, ["not-linearizable", "not-judged", "not-judged"]);
    let judge = |key: &str| {
        let answer = served.client.post(&format!("{path}/judge"), json!({"key": key}).to_string());
        assert_eq!(answer.status, 200, "{answer:?}");
        answer.json()
    };
    let of_b = judge("b");
    assert_eq!(of_b["verdict"], "not-linearizable");
    // Operations of a single key must still have their indices in the whole recording.
    assert_eq!(of_b["core"]["operations"], json!([4, 5]), "{of_b}");
    assert_eq!((&of_b["core"]["from"], &of_b["core"]["to"]), (&json!(160), &json!(190)));
    let of_c = judge("c");
    assert_eq!((&of_c["verdict"], &of_c["orders"]), (&json!("linearizable"), &json!([[7]])));
    assert_eq!(judge("a")["core"], view["core"]);
}

#[test]
fn uploaded_transactions_are_judged_as_a_whole() {
    let served = TestServer::new();
    let recording = include_str!("../../traces/data/serializable-not-strict.edn");
    let view = served.client.post("/histories", recording).json();
    assert_eq!(
        (&view["verdict"], &view["level"]),
        (&json!("broken"), &json!("strict-serializable"))
    );
    assert_eq!(
        view["explanation"]["cycle"][0],
        json!({"from": 0, "to": 1, "kind": "rw", "key": ":a"})
    );
    let path = format!("/histories/{}/judge", view["handle"].as_str().expect("a handle"));
    assert_eq!(served.client.post(&path, json!({"key": null}).to_string()).error(), "malformed");
}

#[test]
fn uploaded_registers_without_a_clock_may_begin_without_a_value() {
    let recording = r#"{"schema":1,"clock":"none"}
        {"process":0,"f":"read","result":null,"type":"ok"}
        {"process":1,"f":"write","value":1,"type":"ok"}"#;
    let served = TestServer::new();
    let view = served.client.post("/histories", recording).json();
    assert_eq!([&view["verdict"], &view["level"]], ["kept", "strong-session-serializable"]);
}
