//! Answers of the wrong form are refused with the reason, and never with a panic.

use std::hash::{DefaultHasher, Hash, Hasher};

use adapter::{Check, Error, Event, Outbox, Server};
use checker::{Limits, Options};
use serde_json::{Value, json};

use crate::toy::{error, verdict};

const STATE: &str = r#"{"current_term":0,"role":"follower","log":[],"commit_index":0}"#;

/// Returns an adapter that answers `start` with `first`, and all other events with `later`. `STATE` in them is replaced.
fn answering(first: &str, later: &str) -> Check {
    let [first, later] = [first, later].map(|answer| answer.replace("STATE", STATE));
    Check::answering(move |declaration| {
        let (first, later) = (first.clone(), later.clone());
        Box::new(move |question| match question {
            _ if question.contains(r#""begin""#) => declaration.to_string(),
            _ if question.contains(r#""start""#) => first.clone(),
            _ if question.contains(r#""crash""#) => "{}".to_owned(),
            _ => later.clone(),
        })
    })
}

#[test]
fn each_wrong_answer_is_named() {
    for (answer, reason) in [
        ("ready", "is not JSON"),
        ("[]", "it is not an object"),
        ("{}", "it has no `state`"),
        (r#"{"state":STATE,"sent":{}}"#, "`sent` is not a list"),
        (r#"{"state":STATE,"sent":[{"to":"S2","id":1}]}"#, "objects with `to` and `message`"),
        (r#"{"state":STATE,"sent":[{"to":2,"message":1}]}"#, "`to` is 2, and neither"),
        (r#"{"state":STATE,"sent":[{"to":"S4","message":1}]}"#, "`to` is \"S4\""),
        (r#"{"state":STATE,"timers":"Election"}"#, "`timers` is not a list"),
        (r#"{"state":STATE,"invariants":{"x":1}}"#, "neither true, false nor an object"),
        (r#"{"state":{"current_term":-1}}"#, "`current_term` is -1"),
        (r#"{"state":{"role":2}}"#, "`role` is 2"),
        (r#"{"state":{"current_term":0,"log":[1]}}"#, "an entry of `log` has no `term`"),
        (r#"{"state":{"applied":[],"voters":[1]}}"#, "`voters` has 1"),
    ] {
        for check in [answering(answer, answer), answering(r#"{"state":STATE}"#, answer)] {
            let message = error(check);
            assert!(
                message.contains(reason) && message.contains("\n  → {\"do\":"),
                "{answer}: {message}"
            );
        }
    }
}

#[test]
fn a_whole_number_that_would_be_rounded_is_refused() {
    let places = [
        r#"{"state":{"applied":[{"ballot":N}]}}"#,
        r#"{"state":{"applied":[]},"dump":[N]}"#,
        r#"{"state":{"applied":[]},"timers":[N]}"#,
        r#"{"state":{"applied":[]},"invariants":{"own":{"key":N}}}"#,
        r#"{"state":{"applied":[]},"sent":[{"to":"S2","message":N}]}"#,
    ];
    for number in ["18446744073709551616", "-9223372036854775809"] {
        for answer in places.map(|place| place.replace('N', number)) {
            let message = error(answering(&answer, &answer));
            assert!(message.contains("needs more than 64 bits"), "{answer}: {message}");
        }
    }
    for exact in [
        "18446744073709551615",
        "-9223372036854775808",
        "1.7976931348623157e308",
        r#""18446744073709551616""#,
    ] {
        let answer = format!(r#"{{"state":STATE,"dump":{exact}}}"#);
        assert_eq!(verdict(answering(&answer, &answer)).0, "inconclusive", "{exact}");
    }
}

/// Sends one message at each timeout.
struct Sender<M>(M);

impl<M: Clone + serde::Serialize + serde::de::DeserializeOwned> Server for Sender<M> {
    type Message = M;

    fn step(&mut self, event: Event<M>, outbox: &mut Outbox<M>) {
        if let Event::Timeout(_) = event {
            outbox.send("S2", self.0.clone());
        }
    }

    fn timers(&self) -> Vec<&'static str> {
        vec!["Election"]
    }

    fn state(&self) -> Value {
        json!({"applied": []})
    }

    fn dump(&self) -> Value {
        Value::Null
    }
}

#[test]
fn a_message_that_does_not_survive_json_is_no_violation() {
    let by_pair = || std::collections::BTreeMap::from([((1, 2), 3)]);
    for (check, reason) in [
        (Check::of(|_, _| Sender(u128::MAX)), "cannot be written as JSON"),
        (Check::of(move |_, _| Sender(by_pair())), "cannot be written as JSON"),
        (Check::of(|_, _| Sender(f64::NAN)), "cannot be read from its JSON"),
    ] {
        let message = error(check);
        assert!(message.contains(reason), "{reason}: {message}");
    }
}

#[test]
fn a_field_that_comes_or_goes_is_refused_because_nothing_would_check_it() {
    let (all, fewer) =
        (r#"{"state":STATE}"#, r#"{"state":{"current_term":0,"role":"follower","log":[]}}"#);
    assert!(
        error(answering(all, fewer))
            .contains("`commit_index` is in some answers and not in others")
    );
    assert!(
        error(answering(fewer, all))
            .contains("`commit_index` is in some answers and not in others")
    );
    assert!(
        error(answering(all, r#"{"state":STATE,"invariants":{"late":false}}"#))
            .contains("`late` is in some")
    );
}

#[test]
fn a_first_run_says_what_is_missing() {
    let plain = || answering(r#"{"state":STATE}"#, r#"{"state":STATE}"#);
    let reply = r#"{"state":STATE,"sent":[{"to":"client","message":"ok"}]}"#;
    for (check, reason) in [
        (answering(r#"{"state":{"epoch":0}}"#, ""), "no invariant can be checked"),
        (answering(r#"{"error":"unknown"}"#, ""), "cannot start a server"),
        (
            answering(r#"{"state":STATE}"#, reply).declare("clients", "register"),
            "a message to `client` is neither",
        ),
        (plain().declare("network", "tcp"), "`network` is neither \"ordered\" nor \"unordered\""),
        (plain().declare("clients", "queue"), "`clients` is not \"register\""),
        (plain().declare("events", json!(["snapshot"])), "`events` is not an object"),
        (plain().declare("events", json!({"crashes": 1})), "the name of another bound"),
        (plain().declare("bounds", json!({"views": 1})), "`views`, which does not exist"),
        (plain().declare("bounds", json!({"servers": 0})), "the impossible value 0"),
        (
            plain().declare("network", "ordered").set("network", "unordered"),
            "the bound `network` cannot be",
        ),
        (plain().set("disconnects", 1), "`disconnects` needs `network=ordered`"),
        (plain().skip("election safty"), "there is no invariant `election safty`"),
    ] {
        let message = error(check);
        assert!(message.contains(reason), "{reason}: {message}");
    }
}

#[test]
fn a_wrong_sync_duration_or_call_is_refused_with_its_request_and_its_field() {
    let wrong =
        |fields: &str| answering(r#"{"state":STATE}"#, &format!(r#"{{"state":STATE,{fields}}}"#));
    let call = r#"{"to":"S1","message":1,"call":7}"#;
    for (fields, reason) in [
        (
            r#""timers":["t"],"started_timers":{"t":-1}"#,
            "`started_timers` gives `t` the duration -1",
        ),
        (r#""timers":["t"],"started_timers":{"t":[2,1]}"#, "the duration [2,1]"),
        (r#""timers":["t"],"started_timers":{"t":"5s"}"#, "the duration \"5s\""),
        (r#""timers":["t"],"started_timers":{"t":1e13}"#, "from 0 to 1e12"),
        (r#""timers":["t"],"started_timers":["t"]"#, "`started_timers` is neither"),
        (r#""timers":[{"t":1}],"started_timers":[[{"t":1},5],[{"t":1},6]]"#, "has `t 1` twice"),
        (r#""started_timers":{"t":1}"#, "`t`, which is not in `timers`"),
        (r#""sent":[{"sync":1}]"#, "`sync` is 1"),
        (r#""sent":[{"to":"S1","message":1,"reply":3}]"#, "`reply` is 3, but no call"),
        (r#""sent":[{"to":"S1","message":1,"reply":"x"}]"#, "`reply` is \"x\""),
        (r#""sent":[{"to":"S1","message":1,"reply":1,"call":1}]"#, "both `call` and `reply`"),
        (r#""sent":[{"to":"client","message":1,"call":1}]"#, "a `call` goes to `client`"),
        (&format!(r#""sent":[{call},{call}]"#), "`call` is 7, like an earlier call"),
    ] {
        let message = error(wrong(fields).declare("calls", true).set("drift", 0));
        assert!(message.contains(reason) && message.contains(r#"→ {"do":"#), "{fields}: {message}");
    }
    assert!(error(wrong(r#""timers":["t"],"started_timers":{"t":1}"#)).contains("drift"));
}

#[test]
fn damaged_answers_lead_to_a_verdict_or_to_an_error_of_the_adapter() {
    let answer = json!({
        "sent": [{"to": "S2", "message": {"Ask": {"term": 1}}}, {"to": "client", "message": {"ClientReply": {"read": 1}}},
            {"sync": "1"}, {"to": "S3", "message": 1, "reply": 0, "call": ""}],
        "timers": ["Election"],
        "started_timers": {"Election": [0, 1]},
        "state": {
            "current_term": 1, "role": "leader", "log": [{"term": 1}], "commit_index": 1, "snapshot_index": 0,
            "voters": [["S1"]], "applied": [1],
        },
        "invariants": {"own": {"key": 1}},
        "dump": "a: 1",
    });
    let pieces = [
        "null",
        "[]",
        "{}",
        "0",
        "18446744073709551615",
        "1e999",
        "\"é\"",
        "true",
        "[[]]",
        ",",
        "\"",
    ];
    for seed in 0..150 {
        let mut random = fastrand::Rng::with_seed(seed);
        let mut damaged = || {
            let text = answer.to_string();
            let numbers: Vec<_> = text.match_indices([':', '1', '0']).map(|(at, _)| at).collect();
            let at = numbers[random.usize(..numbers.len())];
            format!("{}{}{}", &text[..at], pieces[random.usize(..pieces.len())], &text[at + 1..])
        };
        let answers = [answer.to_string(), answer.to_string(), damaged()];
        let check = Check::answering(move |declaration| {
            let answers = answers.clone();
            Box::new(move |question| {
                let mut hasher = DefaultHasher::new();
                (seed, question.replace(r#","repeated":true"#, "")).hash(&mut hasher);
                if question.contains("begin") {
                    declaration.to_string()
                } else {
                    answers[hasher.finish() as usize % 3].clone()
                }
            })
        });
        let limits = Limits { depth: Some(2), ..Limits::default() };
        let options = Options { limits, threads: 1, keep_going: true, ..Options::default() };
        let check = check.declare("calls", true).set("drift", 255);
        let result = check.declare("clients", "register").options(options).run();
        assert!(matches!(result, Ok(_) | Err(Error::Adapter { .. })), "seed {seed}: {result:?}");
    }
}
