//! Properties of the readers of all formats: no field is dropped in silence, and neither the order of keys nor the
//! blanks, which decide between a fast path and the complete parser, change a history.

use formats::{Options, Source};
use history::{Format, History};
use serde_json::{Map, Value, json};

const OWN: &str = r#"
{"schema":1,"initial":null,"versions":"revision","written_by":"x"}
{"process":0,"key":"x","f":"write","value":5,"type":"ok","invoke":1,"return":4,"node":"n1","version":7,"id":0}
{"process":1,"key":"x","f":"read","result":5,"type":"ok","invoke":5,"return":8,"version":7,"revision":9}
{"process":2,"Key":"y","f":"cas","value":[1,-2],"type":"fail","invoke":5,"return":8,"error":"down"}
{"process":3,"key":2,"f":"write","value":true,"type":"invoke","invoke":6}
{"process":"nemesis","f":"kill","value":"n3","type":"info","invoke":7,"return":9,"note":"late"}
{"event":"send","node":"n1","to":"n2","message":17,"term":3,"at":12}
{"event":"start","node":"n1","state":1}
{"watch":0,"from":7,"node":"n1","at":6,"events":[[7,"x",5],[8,2,null]]}
{"watch":1,"start_revision":7,"key":"x","prefix":true,"at":9,"progress":9}
{"watch":2,"from":2,"at":9,"compacted":7}"#;

const OWN_TRANSACTIONS: &str = r#"
{"process":0,"f":"txn","value":[["w",1,2],["r",2,null]],"type":"ok","invoke":1,"return":4}
{"process":0,"value":[["r",1]],"result":[["r",1,2]],"type":"ok","invoke":5,"return":6}"#;

const JEPSEN: &str = r#"
{"process":0,"type":"invoke","f":"write","value":[1,2],"time":10,"index":0}
{"process":"nemesis","type":"info","f":"start","value":"n1"}
{"process":0,"type":"ok","f":"write","value":[1,2],"node":"n1","version":3}
{"process":1,"type":"invoke","f":"read","value":[1,null],"final?":true}
{"process":1,"type":"ok","f":"read","value":[1,-2]}
{"process":1,"type":"invoke","f":"cas","value":["x",[2,3]]}
{"process":1,"type":"fail","f":"cas","value":["x",[2,3]],"error":"down","exception":"x"}"#;

const PORCUPINE_LOG: &str = r#"
{"process":0,"type":"invoke","f":"put","key":"x","value":"a"}
{"process":0,"type":"ok","f":"put","key":"x","value":"a"}"#;

const PORCUPINE: &str = r#"
{"ClientId":0,"Input":{"Op":1,"Key":"x","Value":"a","New":""},"Call":1,"Output":{"Err":""},"Return":2,"Metadata":1}
{"ClientId":1,"Input":{"Op":0,"Key":"x"},"Call":3,"Output":{"Value":"a","Found":true},"Return":4}"#;

const ETCD: &str = r#"
{"Request":{"Key":"a","Revision":1,"WithPrefix":true,"WithPrevKV":true,"WithProgressNotify":true},
 "Responses":[{"Revision":3,"Time":60,"Events":[{"Type":"put-operation","Key":"a","Value":{"Value":"2"},
   "Revision":3,"PrevValue":{"Value":{"Value":"1"},"ModRevision":2,"Version":1}}]},{"Error":"compacted"}]}
{"ClientId":1,"Call":1,"Return":2,"Input":{"Type":"range","Range":{"Start":"a"},"Later":null},
 "Output":{"Range":{"KVs":[{"Key":"a","Value":{"Value":"1"},"ModRevision":2}],"Count":1},"Revision":2}}
{"ClientId":1,"Call":3,"Return":4,"Input":{"Type":"txn","Txn":{"Conditions":[{"Key":"a","ExpectedRevision":2}],
   "OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"a","Value":{"Value":"2"}},"Delete":{"Key":""}}],
   "OperationsOnFailure":[{"Type":"range-operation","Range":{"Start":"Request"}}]}},
 "Output":{"Txn":{"Failure":false,"Results":[{"KVs":null,"Deleted":0}]},"Revision":3}}"#;

#[derive(Clone, Copy, PartialEq)]
enum Syntax {
    Json,
    Edn,
    /// Fields have places instead of names.
    Columns,
}

/// Returns recordings of all formats, with each kind of line and of nested object.
fn samples() -> impl Iterator<Item = (&'static str, Syntax, &'static str)> {
    Format::names().into_iter().flat_map(|format| {
        let own: &[_] = match format {
            "json-lines" => &[(Syntax::Json, OWN), (Syntax::Json, OWN_TRANSACTIONS)],
            "jepsen-edn" => &[(Syntax::Edn, JEPSEN), (Syntax::Json, JEPSEN)],
            "jepsen-log" => &[(Syntax::Columns, "0\t:invoke\t:read\tnil\n0\t:ok\t:read\t1\n")],
            "porcupine-kv" => &[(Syntax::Edn, PORCUPINE_LOG), (Syntax::Json, PORCUPINE)],
            "etcd-report" => &[(Syntax::Json, ETCD)],
            "plume" => &[(Syntax::Columns, "w(1,1,0,0)\nr(1,1,0,1)\n")],
            _ => panic!("{format} needs a sample"),
        };
        own.iter().map(move |&(syntax, text)| (format, syntax, text))
    })
}

fn lines_of(text: &str) -> Value {
    serde_json::Deserializer::from_str(text).into_iter::<Value>().map(Result::unwrap).collect()
}

fn each_object(value: &mut Value, change: &mut dyn FnMut(&mut Map<String, Value>)) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| each_object(item, change)),
        Value::Object(fields) => {
            fields.values_mut().for_each(|field| each_object(field, change));
            change(fields);
        }
        _ => {}
    }
}

fn edn(value: &Value, blank: &str) -> String {
    match value {
        Value::Null => "nil".to_owned(),
        Value::String(word) if !word.contains(' ') => format!(":{word}"),
        Value::Array(items) => {
            format!("[{}]", Vec::from_iter(items.iter().map(|item| edn(item, blank))).join(blank))
        }
        Value::Object(fields) => {
            let forms =
                fields.iter().flat_map(|(key, value)| [edn(&json!(key), blank), edn(value, blank)]);
            format!("{{{}}}", Vec::from_iter(forms).join(blank))
        }
        other => other.to_string(),
    }
}

fn history(lines: &Value, syntax: Syntax, blank: &str) -> History {
    let line = |line: &Value| match syntax {
        Syntax::Edn => edn(line, blank) + "\n",
        _ => line.to_string().replace(':', &format!(":{blank}")) + "\n",
    };
    let text: String = lines.as_array().expect("lines").iter().map(line).collect();
    read(&text).unwrap_or_else(|error| panic!("{error} in\n{text}"))
}

fn read(text: &str) -> Result<History, formats::Error> {
    formats::read([Source::bytes("f", text)], &Options::default())
}

#[test]
fn an_unknown_field_is_named_wherever_it_is_and_changes_nothing_else() {
    let values = [json!(7), json!("x"), json!(true), json!([1, 2.5]), json!({ "key": 1 })];
    let mut random = fastrand::Rng::with_seed(1);
    for (format, syntax, text) in samples().filter(|sample| sample.1 != Syntax::Columns) {
        let plain = history(&lines_of(text), syntax, " ");
        assert_eq!((plain.format.name(), &plain.notices[..]), (format, &[][..]));
        let mut objects = 0;
        each_object(&mut lines_of(text), &mut |_| objects += 1);
        for (chosen, value) in
            (0..objects).flat_map(|chosen| values.iter().map(move |value| (chosen, value)))
        {
            let name = ["extra", "_id", "two words"][random.usize(..3)];
            let (mut lines, mut numbers) = (lines_of(text), 0..);
            each_object(&mut lines, &mut |fields| {
                if numbers.next() == Some(chosen) {
                    fields.shift_insert(random.usize(..=fields.len()), name.into(), value.clone());
                }
            });
            let mut found = history(&lines, syntax, " ");
            let notices = std::mem::take(&mut found.notices);
            assert!(
                matches!(&notices[..], [one] if one.message.contains(name) && one.count == 1),
                "{notices:?}: {lines}"
            );
            assert_eq!(format!("{found:?}"), format!("{plain:?}"), "{lines}");
        }
    }
}

#[test]
fn a_further_column_is_refused_or_named() {
    for (format, _, text) in samples().filter(|sample| sample.1 == Syntax::Columns) {
        let is_quiet = |text: &str| read(text).is_ok_and(|read| read.notices.is_empty());
        assert!(is_quiet(text), "{format}");
        for (place, end) in text.match_indices(['\n', ')']) {
            let column = if end == ")" { ",7" } else { "\t7" };
            assert!(!is_quiet(&[&text[..place], column, &text[place..]].concat()), "{format}");
        }
    }
}

#[test]
fn the_order_of_keys_and_the_blanks_change_nothing() {
    for (_, syntax, text) in samples().filter(|sample| sample.1 != Syntax::Columns) {
        for seed in 0..100 {
            let (mut random, mut lines) = (fastrand::Rng::with_seed(seed), lines_of(text));
            each_object(&mut lines, &mut |fields| {
                fields
                    .extend((0..seed % 4).map(|_| (format!("field {}", random.u8(..)), json!(1))));
            });
            let expected = format!("{:?}", history(&lines, syntax, " "));
            each_object(&mut lines, &mut |fields| {
                let mut entries = Vec::from_iter(std::mem::take(fields));
                random.shuffle(&mut entries);
                fields.extend(entries);
            });
            for blank in [" ", "\t"] {
                assert_eq!(format!("{:?}", history(&lines, syntax, blank)), expected, "{lines}");
            }
        }
    }
}

#[test]
fn fields_beyond_the_named_ones_are_counted() {
    let mut lines = lines_of(OWN);
    (0..25).for_each(|number| lines[1][format!("x{number}")] = json!(1));
    let notices = history(&lines, Syntax::Json, "").notices;
    assert_eq!((notices.len(), notices[20].count), (21, 5));
}
