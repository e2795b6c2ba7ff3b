//! Seconds, tables and events give the same history as the plain form of the same operations.

use formats::{Options, Source, read, write_jepsen_edn, write_json_lines};
use history::{Clock, History};
use serde_json::{Value, json};

fn history(text: impl Into<Vec<u8>>) -> History {
    read([Source::bytes("f", text)], &Options::default()).unwrap_or_else(|error| panic!("{error}"))
}

/// Each `@` stands for a time, and those of a line ascend.
const WITH_TIMES: [&str; 3] = [
    r#"{"schema":1,"versions":"revision","until":@}
{"process":0,"f":"put","value":1,"type":"ok","invoke":@,"return":@,"revision":2}
{"process":1,"f":"put","value":2,"type":"info","invoke":@,"return":"@"}
{"process":2,"f":"put","value":3,"type":"invoke","invoke":@}
{"process":"nemesis","f":"kill","invoke":@,"return":@}
{"event":"lead","node":"n1","term":3,"at":@}
{"watch":1,"at":@,"events":[[2,null,1]]}
{"process":0,"f":"put","value":4,"type":"fail","Invoke":@,"Return":@}"#,
    r#"{"Input":{"Op":"put","Value":"a"},"Call":@,"Return":9223372036854775807}
{"Input":{"Op":"get"},"Call":@,"Output":"a","Return":@}
{"Input":{"Op":"get"},"Call":@,"Output":"a","Return":@}"#,
    "{:type :ok :value [[:w 1 1]] :time @}\n{:type :ok :value [[:r 1 1]] :time @}",
];

#[test]
fn a_fraction_in_any_place_makes_all_times_seconds() {
    let options = Options { clock: Some(Clock::Nanoseconds), ..Options::default() };
    for template in WITH_TIMES {
        let count = template.matches('@').count();
        for fractional in 0..count {
            let read_with = |of_whole, of_fractional| {
                let text = (0..count).fold(template.to_owned(), |text, index| {
                    let rest = if index == fractional { of_fractional } else { of_whole };
                    text.replacen('@', &format!("{}{rest}", 1_767_225_600 + index), 1)
                });
                format!("{:?}", read([Source::bytes("f", text)], &options).expect(template))
            };
            assert_eq!(read_with("", ".000000001"), read_with("000000000", "000000001"));
        }
    }
}

#[test]
fn a_table_equals_its_json_lines() {
    let values = [json!(-7), json!(u64::MAX), json!("a;\"b\",\tü"), json!([1, "a"]), json!(true)];
    for delimiter in [",", ";", "\t"] {
        let mut table = ["process", "f", "value", "type", "invoke", "return"].join(delimiter);
        let mut lines = String::new();
        // Enough rows for several pieces of the conversion.
        for (time, value) in values.iter().cycle().take(4_000).enumerate() {
            let cell = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            let cell = format!("\"{}\"", cell.replace('"', "\"\""));
            let time = time.to_string();
            table += &["\r\n0", "put", &cell, "ok", &time, &time].join(delimiter);
            lines += &format!(
                "\n{{\"process\":0,\"f\":\"put\",\"value\":{value},\"type\":\"ok\",\"invoke\":{time},\"return\":{time}}}"
            );
        }
        let utf16 =
            Vec::from_iter(format!("\u{feff}{table}").encode_utf16().flat_map(u16::to_le_bytes));
        assert!(format!("{:?}", history(utf16)) == format!("{:?}", history(lines)), "{delimiter}");
    }
}

#[test]
fn events_equal_their_operations_and_keep_their_positions() {
    let mut random = fastrand::Rng::with_seed(1);
    let (mut events, mut operations) = (Vec::new(), Vec::<Value>::new());
    let mut open = [None::<usize>; 5];
    for position in 1..=500 {
        let client = random.usize(..open.len());
        if let Some(id) = open[client].take() {
            events.push(json!({"Kind": true, "Value": position, "Id": id}));
            operations[id]["Output"] = position.into();
            operations[id]["Return"] = position.into();
        } else {
            let id = operations.len();
            let input = json!({"Op": "get", "Key": position % 3});
            events.push(json!({"ClientId": client, "Kind": false, "Value": input, "Id": id}));
            operations.push(json!({"ClientId": client, "Input": input, "Call": position}));
            open[client] = (random.u8(..20) > 0).then_some(id);
        }
    }
    let text = json!(events).to_string();
    let found = history(&*text);
    assert_eq!(found.operations, history(json!(operations).to_string()).operations);
    assert_eq!(found.clock, Clock::Order);
    for (place, operation) in found.operations.iter().enumerate() {
        assert_eq!(found.line_of(place), format!("1, item {}", operation.call));
    }
    let joined = read(["a", "b"].map(|name| Source::bytes(name, &*text)), &Options::default());
    assert!(joined.unwrap_err().to_string().contains("cannot be joined"));
}

#[test]
fn large_numbers_are_written_as_numbers() {
    let value = r#"[18446744073709551615,"18446744073709551615"]"#;
    let line = format!(r#"{{"process":0,"f":"put","value":{value},"type":"info","invoke":1}}"#);
    let (mut edn, mut json) = (Vec::new(), Vec::new());
    write_jepsen_edn(&history(line), &mut edn).unwrap();
    write_json_lines(&history(edn), &mut json).unwrap();
    assert!(String::from_utf8(json).unwrap().contains(value));
}
