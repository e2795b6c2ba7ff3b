//! Finds the key and the value of a call or a return. The key has a field of its own, or is a part of the value.

use crate::Keys;
use crate::error::{Problem, ProblemAtLine};
use crate::event_fields::Event;
use crate::history_builder::HistoryBuilder;
use crate::history_builder::lock_answers::lock_answer;
use crate::syntax::edn::Raw;
use history::unjudged_answers::is_of_lock;
use history::{Function, Key, Value, short};

/// The part of an event that contains the key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Keyed {
    /// Operations have no keys.
    Not,
    /// The key has a field of its own.
    Field,
    /// The value is a tuple of the key and the actual value.
    Tuple,
}

/// Returns the value of a field, or nil if the event lacks it.
#[inline(always)]
pub(super) fn value(
    raw: Option<Raw<'_>>,
    builder: &mut HistoryBuilder<'_>,
) -> Result<Value, ProblemAtLine> {
    let Some(raw) = raw else { return Ok(Value::Nil) };
    raw.value(builder.names())
}

/// Returns the argument or the result of a call of `function`.
#[inline(always)]
fn own_value(
    function: Function,
    raw: Option<Raw<'_>>,
    event: &Event<'_>,
    builder: &mut HistoryBuilder<'_>,
) -> Result<Value, ProblemAtLine> {
    match raw {
        Some(map) if is_of_lock(function) && map.bytes.starts_with(b"{") => {
            Ok(lock_answer(function, map.bytes, event.side(), map.line, builder))
        }
        Some(map) if map.bytes.starts_with(b"{") && builder.allows_map(function) => {
            builder.map(map)
        }
        _ => value(raw, builder),
    }
}

/// Decides from the first call in which part of each event the key is.
pub(super) fn detect(event: &Event<'_>, function: Function, keys: Keys) -> Keyed {
    let pair = event.value.and_then(|value| value.exactly());
    // A compare-and-set with a key can also be written as `[key expected new]`.
    let is_flat =
        function == Function::Cas && event.value.is_some_and(|v| v.exactly::<3>().is_some());
    match (keys, pair) {
        _ if event.key.is_some() => Keyed::Field,
        (Keys::Tuples, _) => Keyed::Tuple,
        (Keys::Detect, None) if is_flat => Keyed::Tuple,
        (Keys::None, _) | (Keys::Detect, None) => Keyed::Not,
        // The pair of a compare-and-set has a key only in the form `[key [expected new]]`. Otherwise, it is
        // `[expected new]`.
        (Keys::Detect, Some([_, inner])) => {
            let is_tuple = function != Function::Cas || inner.exactly::<2>().is_some();
            if is_tuple { Keyed::Tuple } else { Keyed::Not }
        }
    }
}

/// Returns the key and the actual value of an event.
#[inline(always)]
pub(super) fn split(
    keyed: Keyed,
    function: Function,
    event: &Event<'_>,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(Option<Key>, Value), ProblemAtLine> {
    if keyed != Keyed::Field
        && let Some(key) = event.key.filter(|key| !key.is_nil())
    {
        builder.ignore("key", event.side(), &key.text());
        builder.unused_field("key", "because the first call has none", event.line);
    }
    let (key, inner) = match keyed {
        Keyed::Not => return Ok((None, own_value(function, event.value, event, builder)?)),
        Keyed::Field => {
            let key = event.key.filter(|key| !key.is_nil());
            (key.ok_or_else(|| Problem::Missing("key").at(event.line))?, event.value)
        }
        Keyed::Tuple => {
            let tuple = event.value.and_then(|value| value.exactly());
            if let Some([key, inner]) = tuple {
                (key, Some(inner))
            } else if let Some([key, expected, new]) = flat(function, event) {
                let pair = [expected.value(builder.names())?, new.value(builder.names())?];
                let key = key.value(builder.names())?;
                return Ok((builder.key(key), Value::List(builder.names().intern_list(&pair))));
            } else {
                let found = event.value.map_or("nil".into(), |value| short(&value.text()));
                return Err(Problem::NoKey { found }.at(event.line));
            }
        }
    };
    let key = key.value(builder.names())?;
    Ok((builder.key(key), own_value(function, inner, event, builder)?))
}

/// Returns the parts of a compare-and-set that is written as `[key expected new]`.
fn flat<'a>(function: Function, event: &Event<'a>) -> Option<[Raw<'a>; 3]> {
    event.value.filter(|_| function == Function::Cas)?.exactly()
}
