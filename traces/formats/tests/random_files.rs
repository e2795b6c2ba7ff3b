//! Reads random and broken files. The result must always be a history, or an error with the line of the
//! mistake. Written histories must be the same when they are read again.

use std::io::{self, Cursor, Read, Write};

use flate2::Compression;
use flate2::write::GzEncoder;
use formats::{Error, Keys, Options, Problem, Source, read, write_jepsen_edn, write_json_lines};
use history::{Clock, Format, Function, History, Operation, Outcome, Value};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use testing::slow_test_sample;

const JSON: &str = r#"{"schema":1,"object":"cas-register","initial":0}
{"process":0,"key":"k","f":"write","value":7,"type":"ok","result":null,"invoke":10,"return":20,"id":1}
{"process":1,"key":"k","f":"cas","value":[7,8],"type":"fail","invoke":15,"return":25,"id":2,"node":"n\u0041"}
{"process":"nemesis","f":"partition","value":{"cut":["n1"]},"type":"info","invoke":16,"return":30}
{"event":"send","node":"n1","to":"n2","message":17,"term":3,"value":{"append":[4]},"at":12}
{"event":"receive","node":"n2","from":"n1","message":17,"at":19}
{"process":2,"key":"k","f":"read","type":"info","invoke":21,"return":null,"id":4,"version":3}
"#;

const EDN: &str = r#"; a history
[#jepsen.history.Op{:index 0, :time 1, :process 0, :type :invoke, :f :write, :value ["k" 7]}
 {:index 1, :time 2, :process 1, :type :invoke, :f :cas, :value ["k" [7 8]]} #_ (left out \[)
 {:index 2, :process :nemesis, :type :info, :f :start, :value "Cut \"off\"
  [:n1]"}
 {:index 3, :time 4, :process 0, :type :ok, :f :write, :value ["k" 7]}
 {:index 4, :time 5, :process 1, :type :info, :f :cas, :value :timed-out, :error {:a #{1 2}}}]
"#;

const LOG: &str = "INFO  jepsen.core - Running\nINFO  jepsen.util - 0\t:invoke\t:read\tnil\n\
INFO  jepsen.util - 1\t:invoke\t:cas\t[1 2]\nINFO  jepsen.util - 0\t:ok\t:read\t3\n\
INFO  jepsen.util - :nemesis\t:info\t:start\t\"Cut\"\nINFO  jepsen.util - 1\t:fail\t:cas\t[1 2]\n";

const KV: &str = r#"{:process 0, :type :invoke, :f :append, :key "0", :value "x 0 y"}
{:process 1, :type :invoke, :f :get, :key "0", :value nil}
{:process 0, :type :ok, :f :append, :key "0", :value "x 0 y"}
{:process 1, :type :ok, :f :get, :key "0", :value "x 0 y"}
"#;

const ETCD: &str = r#"{"ClientId":1,"Input":{"Type":"txn","LeaseGrant":null,"Range":null,"Txn":{"Conditions":[{"Key":"k","ExpectedRevision":2}],"OperationsOnSuccess":[{"Type":"put-operation","Range":{"Start":"","End":"","Limit":0},"Put":{"Key":"k","Value":{"Value":"b","Hash":0},"LeaseID":7},"Delete":{"Key":""}}],"OperationsOnFailure":[{"Type":"range-operation","Range":{"Start":"k","End":"","Limit":0}}]}},"Call":30,"Output":{"Txn":{"Failure":false,"Results":[{"KVs":null,"Count":0,"Deleted":0}]},"Range":null,"Revision":3,"PartialResponse":false,"Error":""},"Return":31}
{"ClientId":2,"Input":{"Type":"range","Range":{"Start":"k","End":"","Limit":0,"Revision":0},"Txn":null},"Call":5,"Output":{"Txn":null,"Range":{"KVs":[{"Key":"k","Value":{"Value":"a","Hash":0},"ModRevision":2}],"Count":1},"Revision":2,"Error":""},"Return":9}
{"ClientId":3,"Input":{"Type":"txn","Txn":{"Conditions":[],"OperationsOnSuccess":[{"Type":"delete-operation","Delete":{"Key":"k"}},{"Type":"put-operation","Put":{"Key":"q","Value":{"Hash":9}}}],"OperationsOnFailure":null}},"Call":40,"Output":{"Error":"context deadline exceeded"},"Return":0}
{"Request":{"Key":"k","WithPrefix":true},"Responses":[{"Events":[{"Type":"put-operation","Key":"k"}],"Revision":3,"Time":7}]}
"#;

const GO: &str = r#"[{"ClientId":0,"Input":{"Op":1,"Key":"x","Value":"a","Version":0},"Call":10,"Output":{"Value":"","Version":0,"Err":"ErrMaybe"},"Return":20},
{"ClientId":1,"Input":{"Op":0,"Key":"x","Value":"","Version":0},"Call":25,"Output":{"Value":"a","Version":1,"Err":"OK"},"Return":30},
{"ClientId":1,"Input":{"Op":"put","Key":"x","Value":"b","Expected":"a","Version":1},"Call":35,"Output":{"Ok":true,"Found":false},"Return":40}]
"#;

const FENCED: &str = "A recording:\n```json\n\
    \x1b[1m{\"process\":0,\"f\":\"getset\",\"value\":1,\"result\":null,\"type\":\"ok\",\"invoke\":1,\"return\":2}\x1b[0m\n\
    {\"process\":0,\"f\":\"lock\",\"result\":{\"ok\":false},\"type\":\"ok\",\"invoke\":3,\"return\":4}\n```\n";

const STEPS: &str =
    "{:process 0, :type :invoke, :f :txn, :value [[:append 1 2] [:r 1 nil] [:w :k \"v\"]]}
{:process 1, :type :invoke, :f :txn, :value [7 [[:r 1 nil]]]}
{:process 0, :type :ok, :f :txn, :value [[:append 1 2] [:r 1 [10 2]] [:w :k \"v\"]]}
";

const JSON_STEPS: &str = r#"{"process":0,"f":"txn","value":[["append",1,2],["r",1,[10,2]]],"type":"ok","invoke":1,"return":2}
{"process":1,"f":"txn","value":[["w","k",1],["r",1,null]],"type":"invoke","invoke":1}
"#;

const TABLE: &str = "sep=;\nprocess;f;value;result;type;invoke;return\n0;put;\"a\n\"\"b\";;ok;1;2\n;;\n\
    1;cas;[1,2];FALSE;ok;3;4,5\n";

const EVENTS: &str = r#"[{"Kind":false,"Value":{"Op":"put","Value":"a"},"Id":0},{"Kind":false,"Value":{"Op":"get"},"Id":1},
{"ClientId":0,"Kind":true,"Value":{"Value":"a"},"Id":1,"Node":2}]
"#;

const FILES: [(&str, Format); 11] = [
    (TABLE, Format::JsonLines),
    (EVENTS, Format::PorcupineKv),
    (STEPS, Format::JepsenEdn),
    (JSON_STEPS, Format::JsonLines),
    (GO, Format::PorcupineKv),
    (FENCED, Format::JsonLines),
    (JSON, Format::JsonLines),
    (EDN, Format::JepsenEdn),
    (LOG, Format::JepsenLog),
    (KV, Format::PorcupineKv),
    (ETCD, Format::EtcdReport),
];

/// Returns a configuration with `most` cases if this run tests everything, and a fifth of them otherwise.
/// `PROPTEST_CASES` sets another number. Only a run of everything tries new cases each time.
fn cases(most: u32) -> ProptestConfig {
    let asked = std::env::var("PROPTEST_CASES").ok().and_then(|asked| asked.parse().ok());
    let usual = if slow_test_sample::is_everything() { most } else { most / 5 };
    let cases = asked.unwrap_or(usual);
    let rng_seed =
        if slow_test_sample::is_everything() { RngSeed::Random } else { RngSeed::Fixed(0) };
    ProptestConfig { failure_persistence: None, cases, rng_seed, ..ProptestConfig::default() }
}

/// Reads a file. If that fails, checks that the error names an existing line.
fn try_read(bytes: &[u8], options: &Options) -> Result<History, Error> {
    if *options == Options::default()
        && let Ok(history) = formats::verbatim::read([Source::bytes("f", bytes)])
    {
        assert!(history.operations.iter().all(|one| history.description(one).is_some()));
    }
    let read = read([Source::bytes("f", bytes)], options);
    if let Err(Error { file, line, problem }) = &read {
        let ends = |end| bytes.iter().filter(|byte| **byte == end).count();
        // If the file has no line feeds, its lines end with carriage returns.
        let lines = 1 + if ends(b'\n') > 0 { ends(b'\n') } else { ends(b'\r') };
        let is_compressed = bytes.starts_with(&[0x1f, 0x8b]);
        let is_whole =
            matches!(problem, Problem::UnknownFormat { .. } | Problem::UnknownColumns { .. });
        assert!(file == "f" && (*line > 0 || is_whole), "{problem}");
        assert!(*line as usize <= lines || is_compressed, "{problem} in line {line} of {lines}");
    }
    read
}

/// Returns options for each format, and for files whose format must be recognised. Each occurs once with the
/// default clock, and once with times in nanoseconds.
fn every_way() -> Vec<Options> {
    let formats = Format::ALL.into_iter().map(Some).chain([None]);
    let clocks = [None, Some(Clock::Nanoseconds)];
    let both = formats.flat_map(|format| clocks.map(|clock| (format, clock)));
    both.map(|(format, clock)| Options { format, clock, ..Options::default() }).collect()
}

#[test]
fn example_files_of_every_format_are_valid() {
    for (file, format) in FILES {
        let history = try_read(file.as_bytes(), &Options::default()).expect("it is whole");
        assert_eq!(history.format, format);
        assert!(history.operations.len() > 1);
    }
}

/// A change of a file. Positions are fractions of its length.
#[derive(Debug, Clone)]
enum Change {
    Byte(f64, u8),
    Cut(f64, f64),
    Repeat(f64, f64),
    Insert(f64, &'static str),
    End(f64),
}

/// Numbers at the limits of the number types, and beyond.
const HUGE: [&str; 12] = [
    "-1",
    "9223372036854775807",
    "9223372036854775808",
    "-9223372036854775808",
    "-9223372036854775809",
    "18446744073709551615",
    "18446744073709551616",
    "340282366920938463463374607431768211456",
    "1e400",
    "0.1",
    "00000000000000000000000000000000000001",
    "4294967296",
];

fn change() -> impl Strategy<Value = Change> {
    let parts = [
        "\n",
        "\t",
        "{",
        "}",
        "[",
        "]",
        "(",
        ")",
        "\"",
        "\\",
        "#",
        "#_",
        "#{",
        ";",
        ":",
        ",",
        "null",
        "nil",
        "-1",
        "18446744073709551616",
        "9999999999999999999",
        "1e400",
        "\u{0}",
        "\u{feff}",
        "é",
        "\\u12",
        ":process",
        "\"process\":",
        ":invoke",
        ":ok",
        "info",
        "nemesis",
        "\"event\":",
        "\"ClientId\":",
        "\"Conditions\":",
        "-operation",
    ];
    let place = || 0.0..1.0;
    prop_oneof![
        (place(), any::<u8>()).prop_map(|(at, byte)| Change::Byte(at, byte)),
        (place(), place()).prop_map(|(from, to)| Change::Cut(from, to)),
        (place(), place()).prop_map(|(from, to)| Change::Repeat(from, to)),
        (place(), select(parts.to_vec())).prop_map(|(at, part)| Change::Insert(at, part)),
        place().prop_map(Change::End),
    ]
}

fn changed(file: &str, changes: &[Change]) -> Vec<u8> {
    let mut bytes = file.as_bytes().to_vec();
    for change in changes {
        let place = |at: f64| (at * bytes.len() as f64) as usize;
        let range = |from: f64, to: f64| place(from.min(to))..place(from.max(to));
        match *change {
            Change::Byte(at, byte) => {
                let at = place(at);
                bytes.splice(at..(at + 1).min(bytes.len()), [byte]);
            }
            Change::Cut(from, to) => drop(bytes.drain(range(from, to))),
            Change::Repeat(from, to) => {
                let range = range(from, to);
                let part = bytes[range.clone()].to_vec();
                bytes.splice(range.end..range.end, part);
            }
            Change::Insert(at, part) => {
                let at = place(at);
                bytes.splice(at..at, part.bytes());
            }
            Change::End(at) => bytes.truncate(place(at)),
        }
    }
    bytes
}

proptest! {
    #![proptest_config(cases(2000))]

    #[test]
    #[ignore = "slow"]
    fn random_bytes_cause_no_panic(bytes in vec(any::<u8>(), 0..200)) {
        for options in every_way() {
            let _ = try_read(&bytes, &options);
        }
    }

    #[test]
    #[ignore = "slow"]
    fn random_punctuation_causes_no_panic(bytes in vec(select(b"{}[]()\"\\#_;:,\n\t 0-9aN{{[[((".to_vec()), 0..200)) {
        for options in every_way() {
            let _ = try_read(&bytes, &options);
        }
    }

    #[test]
    #[ignore = "slow"]
    fn changed_files_cause_no_panic(number in 0..FILES.len(), changes in vec(change(), 1..4)) {
        let bytes = changed(FILES[number].0, &changes);
        for options in every_way() {
            let _ = try_read(&bytes, &options);
        }
    }

    #[test]
    #[ignore = "slow"]
    fn files_joined_from_two_formats_cause_no_panic(
        numbers in (0..FILES.len(), 0..FILES.len()),
        places in (0.0..1.0, 0.0..1.0),
        between in select(vec!["", "\n", "\u{0}", "\"", "\\"]),
    ) {
        let part = |number: usize, at: f64| {
            let bytes = FILES[number].0.as_bytes();
            bytes.split_at((at * bytes.len() as f64) as usize)
        };
        let (head, tail) = (part(numbers.0, places.0).0, part(numbers.1, places.1).1);
        let bytes = [head, between.as_bytes(), tail].concat();
        for options in every_way() {
            let _ = try_read(&bytes, &options);
        }
        // The files can also be read as two sources. An error then names one of them.
        let sources = [Source::bytes("one", head), Source::bytes("two", tail)];
        if let Err(error) = read(sources, &Options::default()) {
            prop_assert!(error.file == "one" || error.file == "two", "{error}");
        }
    }

    #[test]
    #[ignore = "slow"]
    fn numbers_of_any_size_cause_no_panic(
        file in 0..FILES.len(),
        which in 0_usize..40,
        number in select(HUGE.to_vec()),
    ) {
        let text = FILES[file].0;
        let is_digit = |at: usize| text.as_bytes().get(at).is_some_and(u8::is_ascii_digit);
        let begins = |at: &usize| is_digit(*at) && !is_digit(at.wrapping_sub(1));
        let begins: Vec<usize> = (0..text.len()).filter(begins).collect();
        let from = begins[which % begins.len()];
        let to = (from..).find(|at| !is_digit(*at)).unwrap_or(text.len());
        let changed = [&text[..from], number, &text[to..]].concat();
        for options in every_way() {
            let _ = try_read(changed.as_bytes(), &options);
        }
    }

    #[test]
    fn changed_compressed_files_cause_no_panic(number in 0..FILES.len(), at in 0.0..1.0, byte: u8) {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(FILES[number].0.as_bytes()).expect("it is memory");
        let mut bytes = encoder.finish().expect("it is memory");
        prop_assert!(try_read(&bytes, &Options::default()).is_ok());
        let at = (at * bytes.len() as f64) as usize;
        bytes[at] = byte;
        let _ = try_read(&bytes, &Options::default());
        bytes.truncate(at);
        let _ = try_read(&bytes, &Options::default());
    }
}

#[test]
#[ignore = "slow"]
fn deep_nesting_does_not_overflow_the_stack() {
    for open in ["[", "(", "#{", "#_", "#a ", "#_[", "{:a ", "{\"a\":", "[{"] {
        for before in [
            "",
            "{:process 0 :type :invoke :f :write :value ",
            "{\"value\":",
            "{\"event\":\"persist\",\"value\":",
            "{\"ClientId\":1,\"Input\":",
            "{\"Request\":",
        ] {
            let text = format!("{before}{}", open.repeat(100_000));
            for options in every_way() {
                let _ = try_read(text.as_bytes(), &options);
            }
        }
    }
}

/// Returns only a few bytes per read, and a different number of bytes each time.
struct Slow(Cursor<Vec<u8>>, usize);

impl Read for Slow {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.1 = (self.1 * 7 + 3) % 101;
        let length = buffer.len().min(self.1 + 1);
        self.0.read(&mut buffer[..length])
    }
}

#[test]
fn histories_do_not_depend_on_the_size_of_the_pieces_that_are_read() {
    let options = Options { keys: Keys::Tuples, ..Options::default() };
    let mut edn = String::from("[");
    for number in 0..10_000 {
        let text = format!(
            "{{:process {number}, ; a \"comment {{\n :type :invoke, :f :write, #_[:out \\] \"]\"]\n \
             :value [\"k\\\"{number}\" {number}N]}}\n"
        );
        edn.push_str(&text);
    }
    edn.push(']');
    let whole = read([Source::bytes("f", edn.as_str())], &options).expect("it is whole");
    let slow = Slow(Cursor::new(edn.clone().into_bytes()), 0);
    let slow = read([Source::new("f", slow)], &options).expect("it is whole");
    assert_eq!(whole.operations.len(), 10_000);
    assert_eq!(whole.operations, slow.operations);
    assert_eq!(whole.operations.last().map(|last| last.line), Some(1 + 3 * 9_999));

    // If the file is cut at any position, the error names the line of the cut.
    for length in (70_000..edn.len()).step_by(40_009) {
        let cut = Slow(Cursor::new(edn.as_bytes()[..length].to_vec()), 0);
        let error = read([Source::new("f", cut)], &options).expect_err("it is cut off");
        let lines = edn.as_bytes()[..length].iter().filter(|byte| **byte == b'\n').count() + 1;
        assert!(error.line == 1 || (lines - 3..=lines).contains(&(error.line as usize)), "{error}");
    }
}

#[test]
fn several_files_are_read_as_one_history() {
    let (first, second) =
        EDN.trim_end().trim_end_matches(']').split_at(EDN.find("{:index 3").expect("it is there"));
    let parts = [format!("{first}]"), format!("[{second}]")];
    let sources =
        parts.iter().zip(["one", "two"]).map(|(part, name)| Source::bytes(name, part.as_str()));
    let history = read(sources, &Options::default()).expect("they belong together");
    assert_eq!(history.operations[0].outcome, Outcome::Ok { at: 3 });
    assert_eq!((history.file_of(0), history.files.len()), (Some("one"), 2));

    let others = [Source::bytes("one", JSON), Source::bytes("two", KV)];
    let error = read(others, &Options::default()).expect_err("they are of two formats");
    assert_eq!(
        error.to_string(),
        "two: has the format porcupine-kv, but the files before it have the format json-lines"
    );
    let again = [Source::bytes("one", JSON), Source::bytes("two", JSON)];
    let error = read(again, &Options::default()).expect_err("their ids are the same");
    assert_eq!(error.to_string(), "two:2: the id 1 is used twice");
    let error = Source::open("there/is/none".as_ref()).err().expect("there is none");
    assert!(error.to_string().starts_with("there/is/none: cannot be read: "), "{error}");
    let error = read([Source::bytes("f", "hello\n")], &Options::default()).expect_err("it is none");
    let expected = "f: its format cannot be recognised; if it is one of json-lines, jepsen-edn, jepsen-log, \
                    porcupine-kv, etcd-report, plume, name the format explicitly";
    assert_eq!(error.to_string(), expected);
}

#[test]
fn options_override_headers_and_defaults() {
    let initial = |file: &str, asked: Option<&str>| {
        let options = Options { initial: asked.map(str::to_owned), ..Options::default() };
        let history = read([Source::bytes("f", file)], &options).expect("it is whole");
        history.names.show(history.conventions.initial).to_string()
    };
    assert_eq!(initial("{\"schema\":1,\"initial\":null}", None), "nil");
    assert_eq!(initial("{\"schema\":1,\"initial\":null}", Some("5")), "5");
    for (asked, shown) in [
        ("nil", "nil"),
        ("null", "nil"),
        ("1.0", "1"),
        ("x", "\"x\""),
        ("\"\"", "\"\""),
        ("a b", "\"a b\""),
    ] {
        assert_eq!(initial(KV, Some(asked)), shown);
    }
    let line = "{\"process\":0,\"f\":\"transfer\",\"type\":\"info\",\"invoke\":0}";
    let options = Options { functions: vec!["transfer".into()], ..Options::default() };
    let history = read([Source::bytes("f", line)], &options).expect("it is known");
    assert_eq!(history.operations[0].function.name(&history.names), "transfer");
}

/// Random numbers from which one operation is built.
type Part = (u8, u8, u8, u8, i64, u8);

/// Builds a history with sequential processes, and with results that both formats can represent.
fn history(parts: &[Part], has_keys: bool) -> History {
    let mut history = History::default();
    let mut now = [0; 4];
    for &(process, function, length, outcome, number, extra) in parts {
        let index = usize::from(process % 4);
        let names = &mut history.names;
        let texts = ["a\"b", "\\ \n\té", "", ":k", "nil"];
        let text = Value::Text(names.intern(texts[extra as usize % texts.len()]));
        let (name, function) = Function::NAMES[usize::from(function % 19)];
        let argument = match function {
            Function::Read
            | Function::Dequeue
            | Function::Pop
            | Function::DeleteMin
            | Function::Drain => Value::Nil,
            Function::Cas => Value::List(names.intern_list(&[Value::Int(number), text])),
            _ => [Value::Int(number), text, Value::Bool(true)][usize::from(extra % 3)],
        };
        let list = Value::List(names.intern_list(&[argument, Value::Nil]));
        let call = now[index] + u64::from(length % 3);
        let at = call + u64::from(length / 64);
        now[index] = at;
        let answer = match name {
            "read" | "dequeue" | "pop" | "contains" | "delete-min" | "drain" => list,
            // These results sometimes equal the argument. Readers must store them nevertheless.
            "append" | "increment" => Value::Int(number),
            "add" | "remove" => Value::Bool(true),
            _ => Value::Nil,
        };
        let met = if name == "cas" { Value::Int(number) } else { Value::Nil };
        let (outcome, result) = match outcome % 4 {
            0 => (Outcome::Pending, Value::Nil),
            1 => (Outcome::Failed { at }, met),
            _ => (Outcome::Ok { at }, answer),
        };
        let keys = [Value::Int(1), text, Value::Bool(false), argument];
        let key = keys[usize::from(extra / 7 % 4)];
        let key = (has_keys && key != Value::Nil).then(|| names.intern_key(key));
        let node = (extra % 2 == 0).then(|| names.intern("n 1"));
        let is_returned = outcome != Outcome::Pending;
        let version = std::num::NonZeroU64::new(u64::from(extra) % 5).filter(|_| is_returned);
        let process = names.intern_process(Value::Int(index as i64 - 1));
        let operation = Operation {
            process,
            key,
            function,
            argument,
            result,
            call,
            outcome,
            version,
            node,
            line: 0,
        };
        history.operations.push(operation);
    }
    history
}

/// Returns the lines of a history in Quorate's own format, sorted so that histories can be compared.
fn lines(history: &History) -> Vec<String> {
    let mut bytes = Vec::new();
    write_json_lines(history, &mut bytes).expect("it is memory");
    let text = String::from_utf8(bytes).expect("it is text");
    let mut lines: Vec<_> = text.lines().map(str::to_owned).collect();
    lines[1..].sort();
    lines
}

proptest! {
    #![proptest_config(cases(1000))]

    #[test]
    fn written_histories_are_read_again(parts: Vec<Part>, has_keys: bool) {
        let history = history(&parts, has_keys);
        let mut json = Vec::new();
        write_json_lines(&history, &mut json).expect("it is memory");
        let again = try_read(&json, &Options::default()).expect("we wrote it");
        prop_assert_eq!(again.operations.len(), history.operations.len());
        prop_assert_eq!(lines(&again), lines(&history));

        let mut edn = Vec::new();
        write_jepsen_edn(&history, &mut edn).expect("processes are sequential");
        let again = try_read(&edn, &Options::default()).expect("we wrote it");
        prop_assert_eq!(again.format, Format::JepsenEdn);
        prop_assert_eq!(lines(&again), lines(&history));

        // If the positions of the lines are used as times, each operation must still precede all operations
        // that it precedes in the original history.
        let options = Options { clock: Some(Clock::Order), ..Options::default() };
        let ordered = try_read(&edn, &options).expect("we wrote it");
        for (a, b) in ordered.operations.iter().zip(&again.operations) {
            for (c, d) in ordered.operations.iter().zip(&again.operations) {
                prop_assert!(a.precedes(c) || !b.precedes(d));
            }
        }
    }
}

#[test]
fn faults_are_written_and_read_again() {
    let names = |history: &History| {
        let text = |text| history.names.text(text).to_owned();
        let faults = history.faults.iter();
        faults.map(|f| (text(f.function), f.detail.map(text), f.at)).collect::<Vec<_>>()
    };
    let file = r#"{"process":"nemesis","f":"cut off","value":"\"n1\"\n","invoke":3,"return":5}"#;
    let history = try_read(file.as_bytes(), &Options::default()).expect("it is whole");
    assert_eq!(names(&history), [("cut off".to_owned(), Some("\"n1\"\n".to_owned()), 3)]);
    let (mut json, mut edn) = (Vec::new(), Vec::new());
    write_json_lines(&history, &mut json).expect("it is memory");
    write_jepsen_edn(&history, &mut edn).expect("it is memory");
    let options = Options { clock: Some(Clock::Nanoseconds), ..Options::default() };
    for bytes in [json, edn] {
        let again = try_read(&bytes, &options).expect("we wrote it");
        assert_eq!(names(&again), names(&history));
    }
}

#[test]
fn events_of_the_protocol_are_written_and_read_again() {
    let file = r#"{"schema":1,"object":null,"clock":"ns","initial":0,"nil_read":"value","failed_cas":"absent"}
{"event":"send","node":"n\"1","to":"n2","message":0,"term":18446744073709551615,"value":{"a": [1.5,{"b":null}]},"at":12}
{"event":"receive","node":"n2","from":"n\"1","message":0,"value":"é","at":19}
{"event":"persist","node":"n2","value":7,"at":20}
{"event":"lead","node":"n2","term":4,"at":0}
{"process":1,"f":"read","value":null,"type":"info","result":null,"invoke":3,"return":null}
"#;
    let history = try_read(file.as_bytes(), &Options::default()).expect("it is whole");
    assert_eq!(history.events.len(), 4);
    let mut json = Vec::new();
    write_json_lines(&history, &mut json).expect("it is memory");
    assert_eq!(String::from_utf8(json).expect("it is text"), file);
}

#[test]
fn histories_that_edn_cannot_express_are_refused() {
    let write = |file: &str| {
        let history = try_read(file.as_bytes(), &Options::default()).expect("it is whole");
        write_jepsen_edn(&history, Vec::new()).expect_err("it cannot be said").to_string()
    };
    let overlap = "{\"process\":0,\"f\":\"read\",\"result\":0,\"type\":\"ok\",\"invoke\":0,\"return\":5}\n\
                   {\"process\":0,\"f\":\"read\",\"result\":0,\"type\":\"ok\",\"invoke\":3,\"return\":8}\n";
    assert_eq!(write(overlap), "process 0 calls at 3 before its last call has returned");
    let name = "{\"process\":\"c\",\"f\":\"read\",\"result\":0,\"type\":\"ok\",\"invoke\":0,\"return\":5}\n";
    assert_eq!(write(name), "process \"c\" is not a number, but Jepsen's processes are numbers");
}
