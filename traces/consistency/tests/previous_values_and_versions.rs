//! Compares the verdicts on writes that return the previous value, and on puts with versions, with a search through
//! all orders. Both kinds of operations are translated to compare-and-sets before an engine sees them.

use std::time::Duration;

use consistency::OBJECTS;
use consistency::judge::{Answer, JudgeOptions, judge_as};
use formats::{Options, Source};
use history::History;
use linearize::{Attention, Level, Limits};

/// A value, which is 0 for a missing key, and the number of writes so far.
type State = (u8, u8);

#[derive(Clone, Copy, Debug)]
enum Kind {
    Get(State),
    /// Writes the first value, and returns the second one.
    GetSet(u8, u8),
    /// Writes a value if the key has a version. The flag says whether this succeeded.
    Put(u8, u8, bool),
}

#[derive(Clone, Copy, Debug)]
struct Call {
    kind: Kind,
    begin: u8,
    end: u8,
    is_unknown: bool,
}

/// Returns the state after a call, or `None` if its result is impossible. A `getset` knows no versions.
fn step((value, version): State, call: &Call) -> Option<State> {
    match call.kind {
        Kind::Get(found) => (found == (value, version)).then_some(found),
        Kind::GetSet(new, old) => (call.is_unknown || old == value).then_some((new, 0)),
        Kind::Put(new, expected, is_ok) => {
            let next = if expected == version { (new, version + 1) } else { (value, version) };
            (call.is_unknown || is_ok == (expected == version)).then_some(next)
        }
    }
}

/// Tries all orders of the calls. A call with an unknown outcome may be left out.
fn has_order(state: State, calls: &[Call]) -> bool {
    let may_be_first =
        |call: &Call| calls.iter().all(|other| other.is_unknown || other.end >= call.begin);
    calls.iter().all(|call| call.is_unknown)
        || (0..calls.len()).filter(|&first| may_be_first(&calls[first])).any(|first| {
            let rest = [&calls[..first], &calls[first + 1..]].concat();
            step(state, &calls[first]).is_some_and(|next| has_order(next, &rest))
        })
}

/// Makes a few calls by `make`, which gets the state and returns a call that is possible there. Now and then, a
/// call sees another state than the real one.
fn calls(random: &mut fastrand::Rng, make: fn(&mut fastrand::Rng, State) -> Kind) -> Vec<Call> {
    let mut states = vec![(0, 0)];
    let call = |number: u8| {
        let real = states[states.len() - 1];
        let seen = if random.u8(..5) == 0 { states[random.usize(..states.len())] } else { real };
        let kind = make(random, seen);
        let is_unknown = !matches!(kind, Kind::Get(_)) && random.u8(..3) == 0;
        let (begin, end) = (10 + 4 * number - random.u8(..7), 10 + 4 * number + random.u8(..7));
        let call = Call { kind, begin, end, is_unknown };
        states.extend(step(seen, &call));
        call
    };
    (0..6).map(call).collect()
}

fn read(text: &str) -> History {
    formats::read([Source::bytes("f", text)], &Options::default()).unwrap_or_else(|e| panic!("{e}"))
}

/// Returns the core of a violation, or `None` if there is an order.
fn core(history: &mut History) -> Option<Vec<u32>> {
    let options = JudgeOptions {
        level: Level::Linearizable,
        limits: &Limits::default(),
        core_time: Duration::from_secs(60),
        weaker_time: Duration::ZERO,
        attention: &Attention::default(),
    };
    match judge_as(OBJECTS, None, history, &options).expect("an object fits").1.answer {
        Answer::NotLinearizable(core) => Some(core.operations),
        Answer::Linearizable(_) | Answer::Weakened => None,
        other => panic!("{other:?}"),
    }
}

#[test]
#[ignore = "slow"]
fn writes_that_return_the_previous_value_have_the_verdict_of_all_orders() {
    let line = |(process, call): (usize, &Call)| {
        let fields = match call.kind {
            Kind::GetSet(new, old) => format!(r#""f":"getset","value":{new},"result":{old}"#),
            Kind::Get((value, _)) | Kind::Put(value, ..) => {
                format!(r#""f":"get","result":{value}"#)
            }
        };
        let (kind, Call { begin, end, .. }) = (if call.is_unknown { "info" } else { "ok" }, call);
        format!(
            "{{\"process\":{process},{fields},\"type\":\"{kind}\",\"invoke\":{begin},\"return\":{end}}}\n"
        )
    };
    let mut violated = 0;
    for seed in 0..1_000 {
        let mut calls = calls(&mut fastrand::Rng::with_seed(seed), |random, state| {
            if random.bool() { Kind::Get(state) } else { Kind::GetSet(random.u8(1..4), state.0) }
        });
        let mut history = read(&calls.iter().enumerate().map(line).collect::<String>());
        let found = core(&mut history);
        assert_eq!(found.is_none(), has_order((0, 0), &calls), "seed {seed}: {calls:?}");
        let (mut json, mut edn) = (Vec::new(), Vec::new());
        formats::write_json_lines(&history, &mut json).expect("it is memory");
        formats::write_jepsen_edn(&history, &mut edn).expect("it is memory");
        for written in [json, edn] {
            let again = core(&mut read(&String::from_utf8_lossy(&written)));
            assert_eq!(again.is_none(), found.is_none(), "seed {seed}, written and read again");
        }
        // The core has no order, whatever the other operations returned.
        let Some(found) = found else { continue };
        (0..calls.len()).for_each(|i| calls[i].is_unknown |= !found.contains(&(i as u32)));
        assert!(!has_order((0, 0), &calls), "seed {seed}: {found:?}");
        violated += 1;
    }
    assert!((100..900).contains(&violated), "{violated}");
}

#[test]
#[ignore = "slow"]
fn puts_with_versions_have_the_verdict_of_all_orders() {
    let text = |value: u8| if value == 0 { String::new() } else { format!("v{value}") };
    let line = |(client, call): (usize, &Call)| {
        let (op, put, got, error) = match call.kind {
            Kind::Get(state) => (0, (0, 0), state, if state.1 == 0 { "ErrNoKey" } else { "OK" }),
            Kind::Put(new, version, is_ok) => {
                (1, (new, version), (0, 0), if is_ok { "OK" } else { "ErrVersion" })
            }
            Kind::GetSet(..) => panic!("there is no such call"),
        };
        let error = if call.is_unknown { "ErrMaybe" } else { error };
        let input =
            format!(r#"{{"Op":{op},"Key":"k","Value":"{}","Version":{}}}"#, text(put.0), put.1);
        let output =
            format!(r#"{{"Value":"{}","Version":{},"Err":"{error}"}}"#, text(got.0), got.1);
        let Call { begin, end, .. } = call;
        format!(
            "{{\"ClientId\":{client},\"Input\":{input},\"Call\":{begin},\"Output\":{output},\"Return\":{end}}}\n"
        )
    };
    let mut violated = 0;
    for seed in 0..2_000 {
        let calls = calls(&mut fastrand::Rng::with_seed(seed), |random, state| {
            let version = if random.u8(..4) == 0 { random.u8(..3) } else { state.1 };
            if random.u8(..3) == 0 {
                Kind::Get(state)
            } else {
                Kind::Put(random.u8(1..4), version, version == state.1)
            }
        });
        let mut history = read(&calls.iter().enumerate().map(line).collect::<String>());
        let is_violated = core(&mut history).is_some();
        assert_eq!(is_violated, !has_order((0, 0), &calls), "seed {seed}: {calls:?}");
        violated += usize::from(is_violated);
    }
    assert!((200..1_800).contains(&violated), "{violated}");
}
