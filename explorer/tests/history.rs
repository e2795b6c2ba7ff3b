//! The view of a recording must neither lose nor invent operations, and must count those that it omits.

use std::collections::BTreeMap;
use std::fmt::Write;

use consistency::guarantees;
use consistency::judge::{JudgeOptions, decide_as};
use explorer::{HistoryPage, Words};
use formats::{Options, Source};
use history::History;
use linearize::{Attention, Level, Limits};

const WORDS: Words = Words {
    operation: |history, operation| operation.function.name(&history.names).to_owned(),
    argument: |_, core| vec![format!("{} of them", core.operations.len())],
    warnings: |history| history.warnings.iter().map(|w| format!("line {}", w.line)).collect(),
};

fn read(text: &str) -> History {
    let source = Source::bytes("a.jsonl", text);
    formats::read([source], &Options::default()).expect("a recording")
}

fn view(text: &str) -> HistoryPage {
    let mut history = read(text);
    let limits = Limits { time: None, memory: None, steps: None };
    let core_time = std::time::Duration::from_secs(60);
    let options = JudgeOptions {
        level: Level::Linearizable,
        limits: &limits,
        core_time,
        weaker_time: core_time,
        attention: &Attention::default(),
    };
    let decided = decide_as(consistency::OBJECTS, None, &mut history, &options);
    let Ok((judge, mut judgement)) = decided else { panic!("no object fits") };
    let reason = explanations::explain(&mut judgement, judge, &history, &options, WORDS.operation);
    HistoryPage::of_judgement(
        &history,
        judge,
        &judgement,
        reason.as_ref(),
        &WORDS,
        &guarantees::check(&history),
    )
}

#[test]
fn the_linearization_of_a_history_keeps_the_real_time_order() {
    let view = view(
        r#"{"process":"a","key":"x","f":"write","value":1,"type":"ok","invoke":1000,"return":1010,"node":"n1"}
{"process":"b","key":"x","f":"read","result":0,"type":"ok","invoke":1005,"return":1020}
{"process":"b","key":"x","f":"read","result":1,"type":"ok","invoke":1030,"return":1040}
{"process":"a","key":"y","f":"write","value":2,"type":"info","invoke":1015}
{"process":"c","key":"y","f":"read","result":2,"type":"ok","invoke":1050,"return":1060}
"#,
    );
    assert_eq!((view.verdict, view.core.is_none(), view.omitted), ("linearizable", true, 0));
    assert_eq!((view.clock.unit, view.clock.base.as_str()), ("ns", "0"));
    let names: Vec<_> = view.processes.iter().map(|process| process.name.as_str()).collect();
    assert_eq!(names, ["a", "b", "c"]);
    let keys: BTreeMap<_, _> =
        view.keys.iter().map(|key| (key.key.clone().expect("a key"), key)).collect();
    assert_eq!((keys["x"].operations, keys["y"].operations), (3, 2));
    assert!(view.keys.iter().all(|key| key.verdict == "linearizable"));
    let pending = &view.operations[3];
    assert_eq!((pending.outcome, pending.end, pending.call), ("pending", None, 1015));
    assert_eq!(view.operations[0].node.as_deref(), Some("n1"));
    for one in &view.operations {
        for other in view.operations.iter().filter(|other| other.key == one.key) {
            let precedes = one.end.is_some_and(|end| end < other.call);
            if let (true, Some(before), Some(after)) = (precedes, one.order, other.order) {
                assert!(before < after, "{one:?} {other:?}");
            }
        }
    }
    // The read of 0 was called after the write of 1, but must be ordered before this write.
    assert_eq!((view.operations[1].order, view.operations[0].order), (Some(0), Some(1)));
}

#[test]
fn keys_are_not_judged_after_a_contradiction_in_another_key() {
    let view = view(
        r#"{"process":0,"key":"x","f":"write","value":1,"type":"ok","invoke":0,"return":10}
{"process":0,"key":"x","f":"write","value":2,"type":"ok","invoke":20,"return":30}
{"process":1,"key":"x","f":"read","result":1,"type":"ok","invoke":40,"return":50}
{"process":2,"key":"y","f":"write","value":3,"type":"ok","invoke":0,"return":70}
"#,
    );
    assert_eq!(view.verdict, "not-linearizable");
    let verdicts: Vec<_> = view.keys.iter().map(|key| key.verdict).collect();
    assert_eq!(verdicts, ["not-linearizable", "not-judged"]);
    let core = view.core.expect("a core");
    assert!(core.minimal && core.operations.contains(&2) && !core.operations.contains(&3));
    assert_eq!(core.sentences, [format!("{} of them", core.operations.len())]);
    let marked: Vec<_> = view.operations.iter().filter(|o| o.core).map(|o| o.id as u32).collect();
    let mut expected = core.operations.clone();
    expected.sort_unstable();
    assert_eq!(marked, expected);
    assert!(core.to == 50 && core.from < core.to);
}

#[test]
fn a_fault_lasts_until_it_is_stopped() {
    let view = view(
        r#"{"process":0,"f":"write","value":1,"type":"ok","invoke":0,"return":10}
{"process":"nemesis","f":"start-partition","value":"n1","invoke":20}
{"process":"nemesis","f":"kill","value":"n3","invoke":25}
{"process":"nemesis","f":"stop-partition","invoke":30}
{"process":"nemesis","f":"pause","invoke":40,"return":60}
"#,
    );
    let faults: Vec<_> = view.faults.iter().map(|f| (f.label.as_str(), f.from, f.to)).collect();
    let expected =
        [("start-partition n1", 20, Some(30)), ("kill n3", 25, None), ("pause", 40, Some(60))];
    assert_eq!(faults, expected);
}

#[test]
fn a_page_gets_only_the_operations_around_the_core_of_a_long_history() {
    let mut text = String::new();
    let last = 60_000;
    for write in 0..=last {
        let (call, end) = (write * 10, write * 10 + 5);
        let line = format!(
            r#"{{"process":0,"f":"write","value":{},"type":"ok","invoke":{call},"return":{end}}}"#,
            write + 1
        );
        writeln!(text, "{line}").expect("a line");
    }
    let (call, end) = (last * 10 + 10, last * 10 + 20);
    let stale = last - 10;
    let line = format!(
        r#"{{"process":1,"f":"read","result":{stale},"type":"ok","invoke":{call},"return":{end}}}"#
    );
    writeln!(text, "{line}").expect("a line");
    let view = view(&text);
    assert_eq!(view.verdict, "not-linearizable");
    assert_eq!(view.omitted + view.operations.len(), last as usize + 2);
    assert!(view.omitted >= 10_000 && view.operations.len() >= 50_000);
    let core = view.core.expect("a core");
    for id in core.operations {
        assert!(
            view.operations.iter().any(|operation| operation.id == id as usize && operation.core)
        );
    }
}

#[test]
fn an_exported_history_equals_the_recording() {
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/../traces/data/stale-read.jsonl");
    let text = std::fs::read_to_string(recording).expect("a recording");
    for text in [
        text.as_str(),
        r#"{"schema":1,"object":"cas-register","initial":null,"clock":"ns","nil_read":"value","failed_cas":"observed"}
{"process":"a\"b","key":"x","f":"write","value":"1","type":"ok","invoke":1000,"return":1010,"node":"n1","version":7}
{"process":"nemesis","f":"partition","value":"n1","type":"info","invoke":1002,"return":1009}
{"process":2,"key":"x","f":"cas","value":["1",null],"result":"2","type":"fail","invoke":1005,"return":1020}
{"process":3,"key":4,"f":"write","value":[1,true],"type":"info","invoke":1015}
"#,
    ] {
        let view = view(text);
        let mut lines = vec![view.recorded.header.clone()];
        lines.extend(view.recorded.faults.iter().cloned());
        lines.extend(view.operations.iter().map(|operation| operation.recorded.clone()));
        let (again, before) = (read(&lines.join("\n")), read(text));
        let shown = |history: &History| {
            let mut text = Vec::new();
            formats::write_json_lines(history, &mut text).expect("it is written");
            String::from_utf8(text).expect("text").split_once('\n').expect("a header").1.to_owned()
        };
        assert_eq!(shown(&again), shown(&before));
        assert_eq!(again.conventions, before.conventions);
        // The operations of the contradiction must contradict each other even without the rest of the
        // recording.
        if let Some(core) = &view.core {
            let recorded = core.operations.iter().map(|&id| &view.operations[id as usize].recorded);
            let mut lines = view.recorded.header.clone();
            for line in recorded {
                write!(lines, "\n{line}").expect("a text");
            }
            assert_eq!(self::view(&lines).verdict, "not-linearizable", "{lines}");
        }
    }
}
