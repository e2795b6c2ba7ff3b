//! Judges recordings of stores that were not empty when the recording began, so that the initial values of
//! keys are unknown. With `--any-initial`, this module finds initial values that explain the recording.
//! Without this option, it finds out whether the option would help.

use std::time::Duration;

use consistency::judge::{Answer, FirstValues, Judgement};
use history::{Function, History, Key, Operation, Value};

use super::other_conventions::Retrial;
use crate::shared::runtime::error::{Failure, Kind};
use crate::traces::output::contradiction_explanation::describe;

/// Maximum time to look for the few operations that contradict each other, if keys were not judged separately.
/// These operations show which key has a wrong initial value.
const CORE_TIME: Duration = Duration::from_millis(300);

/// Assumes an initial value for each key.
///
/// # Errors
/// The recording has functions other than reads and writes of values.
pub(super) fn assume(history: &mut History) -> Result<FirstValues, Failure> {
    use Function::{Append, Cas, Delete, Read, Write};
    // Appends are allowed only if the object is a text. If a read returns a list, the object is a log or a
    // set.
    let has_appends = history.operations.iter().any(|o| o.function == Append);
    let is_other = |o: &&Operation| match o.function {
        Read => has_appends && matches!(o.result, Value::List(_)),
        Write | Cas | Delete | Append => false,
        _ => true,
    };
    if let Some(other) = history.operations.iter().find(is_other) {
        let name = other.function.name(&history.names);
        let message = format!(
            "--any-initial is only for recordings of reads and writes, and this one has `{name}`"
        );
        return Err(Failure::new(Kind::Usage, message));
    }
    Ok(FirstValues::assume(history))
}

/// Finds an option with which the violation `judgement` would disappear, because the option allows another initial
/// value. Tries an empty text as the initial value if the recording has reads of such a text, and then
/// `--any-initial`. Returns `Some(None)` if neither option helps, and `None` if the time was too short.
pub(super) fn better_initial(
    retrial: &Retrial<'_>,
    history: &History,
    judgement: &Judgement,
) -> Option<Option<&'static str>> {
    // Tries the violated key alone first, which is much faster in a large recording, and usually does not help.
    if let Some(key) = only_key(history, judgement).filter(|_| history.names.keys() > 1) {
        let places = history.operations.iter().zip(0..).filter(|(one, _)| one.key == key);
        let part = history.part(&places.map(|(_, place)| place).collect::<Vec<u32>>());
        if helpful_option(retrial, &part)?.is_none() {
            return Some(None);
        }
    }
    helpful_option(retrial, history)
}

/// Like [`better_initial`], for any recording that is not linearizable.
fn helpful_option(retrial: &Retrial<'_>, history: &History) -> Option<Option<&'static str>> {
    let is_empty = |operation: &Operation| matches!(operation.result, Value::Text(text) if history.names.text(text).is_empty());
    retrial.left().filter(|left| !left.is_zero())?;
    if history.operations.iter().any(is_empty) {
        let mut other = history.clone();
        other.conventions.initial = Value::Text(other.names.intern(""));
        // With the suggested option, the user states the initial value, so it is no longer an assumption.
        other.is_initial_assumed = false;
        if retrial.holds(&mut other) == Some(true) {
            return Some(Some("--initial '\"\"'"));
        }
    }
    let mut other = history.clone();
    let Ok(mut values) = assume(&mut other) else { return Some(None) };
    loop {
        let judgement = retrial.decide(&mut other)?;
        match judgement.answer {
            Answer::Linearizable(_) | Answer::Weakened => return Some(Some("--any-initial")),
            Answer::NotLinearizable(_) if change(retrial, &mut other, &mut values, &judgement)? => {
            }
            Answer::NotLinearizable(_) => return Some(None),
            _ => return None,
        }
    }
}

/// Assumes another initial value for the key of the violation `judgement`. Returns `Some(true)` if the key is
/// explained now, `Some(false)` if no initial value explains it, and `None` if that could not be decided.
pub(super) fn change(
    retrial: &Retrial<'_>,
    history: &mut History,
    values: &mut FirstValues,
    judgement: &Judgement,
) -> Option<bool> {
    // If keys were not judged separately, the operations that contradict each other can be on several keys.
    // Then nobody knows which of these keys has the wrong initial value.
    let key = only_key(history, judgement).or_else(|| {
        let (mut judgement, limits) =
            (judgement.clone(), retrial.plan.limits(history.operations.len(), None));
        let time = retrial.left().map_or(CORE_TIME, |left| left.min(CORE_TIME));
        explanations::explain(
            &mut judgement,
            retrial.object,
            history,
            &retrial.plan.options(&limits, time),
            describe,
        );
        only_key(history, &judgement)
    })?;
    values.change(history, key, |own| retrial.holds(own))
}

/// Returns the key of a violation, unless its core has several.
fn only_key(history: &History, judgement: &Judgement) -> Option<Option<Key>> {
    let Answer::NotLinearizable(core) = &judgement.answer else { return None };
    let mut keys = core.operations.iter().map(|&place| history.operations[place as usize].key);
    let key = keys.next()?;
    keys.all(|other| other == key).then_some(key)
}
