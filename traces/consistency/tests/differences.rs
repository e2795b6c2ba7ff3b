//! Tests that the reason for a violation names the part of a long value that matters.

use std::time::Duration;

use consistency::OBJECTS;
use consistency::judge::{JudgeOptions, decide_as};
use formats::{Options, Source};
use linearize::{Attention, Level, Limits};

/// A function, its argument and its result in JSON, and whether it has returned.
type Call = (&'static str, String, String, bool);

/// Returns the reason why calls that follow each other are not linearizable.
fn reason(object: &str, calls: &[Call]) -> String {
    let line = |((f, value, result, is_ok), at): (&Call, usize)| {
        let end = match is_ok {
            true => format!(r#""type":"ok","result":{result},"return":{}"#, at + 1),
            false => r#""type":"info""#.to_owned(),
        };
        format!(r#"{{"process":{at},"f":"{f}","value":{value},"invoke":{at},{end}}}"#)
    };
    let lines: Vec<_> = calls.iter().zip((0..).step_by(2)).map(line).collect();
    let mut history = formats::read([Source::bytes("f", lines.join("\n"))], &Options::default())
        .expect("it can be read");
    let options = JudgeOptions {
        level: Level::Linearizable,
        limits: &Limits::default(),
        core_time: Duration::from_secs(600),
        weaker_time: Duration::ZERO,
        attention: &Attention::default(),
    };
    let (object, mut judgement) =
        decide_as(OBJECTS, Some(object), &mut history, &options).expect("it fits");
    let reason =
        explanations::explain(&mut judgement, object, &history, &options, |_, _| String::new());
    reason
        .or_else(|| explanations::summary(&judgement, &history, |_, _| String::new()))
        .expect("a violation")
        .sentence
}

fn change(function: &'static str, value: impl std::fmt::Debug) -> Call {
    (function, format!("{value:?}"), "null".to_owned(), true)
}

fn answer(function: &'static str, result: impl std::fmt::Debug) -> Call {
    (function, "null".to_owned(), format!("{result:?}"), true)
}

/// Returns the numbers from 100 to 131, with `middle` in place of 121 and 122.
fn with(middle: &[u32]) -> Vec<u32> {
    (100..121).chain(middle.iter().copied()).chain(123..132).collect()
}

#[test]
fn the_element_that_matters_is_named() {
    let read = |middle: &[u32]| answer("read", with(middle));
    let drain = |middle: &[u32]| answer("drain", with(middle));
    let all = || read(&[121, 122]);
    for (object, is_121_ok, rest, expected) in [
        (
            "set",
            false,
            vec![all(), read(&[122])],
            "The read in line 34 lacks 121, which the read in line 33 has:",
        ),
        ("set", true, vec![read(&[122])], "lacks 121, which the add in line 22 had added:"),
        ("set", true, vec![read(&[121, 7, 122])], "has 7, which nobody had added:"),
        ("log", true, vec![read(&[122])], "lacks 121, which the append in line 22 had added:"),
        ("log", true, vec![read(&[121, 121, 122])], "has 121 more often than it was added:"),
        ("log", true, vec![read(&[122, 121])], "has 121 at index 22"),
        (
            "log",
            false,
            vec![all(), read(&[122, 121])],
            "has 122 at index 21, where the read in line 33 has 121:",
        ),
        ("queue", true, vec![drain(&[122])], "lacks 121, which the enqueue in line 22 had added:"),
        ("queue", true, vec![drain(&[121, 122]), answer("dequeue", 121)], "has 121 at index 21:"),
    ] {
        let function = match object {
            "set" => "add",
            "log" => "append",
            _ => "enqueue",
        };
        let mut calls: Vec<_> = (100..132).map(|one| change(function, one)).chain(rest).collect();
        calls[21].3 = is_121_ok;
        let found = reason(object, &calls);
        assert!(found.contains(expected), "{object}: `{expected}` is not in: {found}");
    }
}

#[test]
fn a_removed_element_is_not_called_lost() {
    let [kept, removed, lost] = ["k", "r", "l"].map(|letter| letter.repeat(70));
    let mut calls = Vec::from([&kept, &removed, &lost].map(|element| change("add", element)));
    calls[2].3 = false;
    calls.extend([
        answer("read", [&kept, &removed, &lost]),
        change("remove", &removed),
        answer("read", [&kept]),
    ]);
    assert!(reason("set", &calls).contains(&format!("lacks {lost:?}, which")));
    calls[5] = answer("read", [&kept, &removed, &lost]);
    assert!(reason("set", &calls).contains(&format!("line 6 has {removed:?}:")));
}

#[test]
fn long_texts_are_quoted_where_they_differ() {
    let [old, new] = ["old", "new"].map(|end| "ä".repeat(80) + end);
    let found =
        reason("register", &[change("write", &old), change("write", &new), answer("read", &old)]);
    let expected =
        r#"with "old" after 80 characters, where the write in line 2 continues with "new":"#;
    assert!(found.contains(expected), "{found}");
    let found = reason(
        "kv",
        &[
            change("write", &old),
            change("append", "x"),
            change("append", "y"),
            answer("read", old.clone() + "y"),
        ],
    );
    assert!(found.contains(r#"The read in line 4 lacks "x""#), "{found}");
}
