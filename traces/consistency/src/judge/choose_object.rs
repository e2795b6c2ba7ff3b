//! Chooses the object by which a recording is judged: the object that the user or the recording names, or else
//! the first object that allows all recorded operations.

use history::{Format, Function, History, Key, NilRead, Operation, Value};
use rustc_hash::FxHashMap;

use super::vacuous_verdicts::finds_only_nothing;
use super::{
    Answer, Evidence, Judge, JudgeOptions, Judgement, Misuse, found_by, has_failed, has_result,
    holds, written_by,
};

/// The reason why a recording cannot be judged.
#[derive(Debug, thiserror::Error)]
pub enum Refusal {
    /// There is no object with this name.
    #[error("there is no object `{0}`")]
    Unknown(String),
    /// No object has all the functions that the recording uses.
    #[error("no object has all the functions that the recording uses")]
    Unfit,
    /// The object with this name does not allow one of the recorded operations.
    #[error("the object `{0}` does not allow an operation: {1}")]
    Misused(&'static str, Misuse),
}

/// Like [`judge_as`](super::judge_as), but returns as soon as the verdict is known, see [`Judge::decide`], and leaves guesses to the caller.
///
/// # Errors
/// Returns an error if there is no object with this name, or if no object allows all recorded operations.
pub fn decide_as(
    objects: &[&'static dyn Judge],
    name: Option<&str>,
    history: &mut History,
    options: &JudgeOptions<'_>,
) -> Result<(&'static dyn Judge, Judgement), Refusal> {
    by_first_fitting(objects, name, history, &|object, history| object.decide(history, options))
}

/// Calls `judge` with the object called `name`, or else with each fitting object until one allows the recording.
pub(super) fn by_first_fitting(
    objects: &[&'static dyn Judge],
    name: Option<&str>,
    history: &mut History,
    judge: &dyn Fn(&dyn Judge, &History) -> Result<Judgement, Misuse>,
) -> Result<(&'static dyn Judge, Judgement), Refusal> {
    let name = name.or(history.header.object.as_deref());
    let candidates: Vec<&'static dyn Judge> = match name {
        Some(name) => {
            let named = objects.iter().copied().find(|object| object.name() == name);
            vec![named.ok_or_else(|| Refusal::Unknown(name.to_owned()))?]
        }
        None => {
            let mut all = fitting(objects, history);
            // A store of texts has the functions of a log, but would drop its offsets and misread its lists.
            if all.len() > 1
                && let Some(log) = all.iter().position(|object| object.name() == "log")
                && has_results_of_log(history)
            {
                all[..=log].rotate_right(1);
            }
            all
        }
    };
    let usual = history.conventions.initial;
    let is_assumed = is_0_assumed(history);
    let is_seen_absent = is_assumed && shows_absence(history);
    let mut refusal = Refusal::Unfit;
    for object in candidates {
        let is_absent = is_seen_absent || (is_assumed && object.is_absent_at_first());
        history.conventions.initial = if is_absent { Value::Nil } else { usual };
        match judge(object, history) {
            Ok(judgement) if proves_nothing(history, &judgement) => {
                return Ok((object, judgement.withdrawn(Answer::Weakened)));
            }
            Ok(judgement) => return Ok((object, judgement)),
            // If no object allows all recorded operations, reports the error of the first object that was
            // tried. The recording is most probably of this object.
            Err(misuse) if matches!(refusal, Refusal::Unfit) => {
                refusal = Refusal::Misused(object.name(), misuse);
            }
            Err(_) => {}
        }
    }
    Err(refusal)
}

/// Turns single operations into transactions, with the initial value that they have as registers.
///
/// # Errors
/// An operation cannot be a step of a transaction.
pub fn as_transactions(mut history: History) -> Result<History, history::TransactionError> {
    if history.has_transactions() {
        return Ok(history);
    }
    if is_0_assumed(&history) && shows_absence(&history) {
        history.conventions.initial = Value::Nil;
    }
    history.into_transactions()
}

fn has_results_of_log(history: &History) -> bool {
    let shows_log = |one: &Operation| {
        matches!(
            (one.function, one.result),
            (Function::Append, Value::Int(_)) | (Function::Read, Value::List(_))
        )
    };
    history.operations.iter().any(|one| one.function == Function::Append)
        && history.operations.iter().filter(|one| has_result(one)).any(shows_log)
}

fn is_0_assumed(history: &History) -> bool {
    history.is_initial_assumed && history.format == Format::JsonLines
}

/// Whether a verdict says nothing about the recorded system, because no write was acknowledged.
fn proves_nothing(history: &History, judgement: &Judgement) -> bool {
    let is_violated = matches!(judgement.answer, Answer::NotLinearizable(_) | Answer::Broken(_));
    match Evidence::of(history) {
        Evidence::Writes => false,
        Evidence::WritesOnly | Evidence::NilReadsOnly => holds(judgement),
        Evidence::Nothing | Evidence::ReadsOnly => {
            holds(judgement) || is_violated && finds_only_nothing(history)
        }
    }
}

/// Whether the recording shows that registers were nil at first, and not 0 as usual: some operation found nil
/// before any write of nil was called, and no operation found 0 before any write of 0 was called.
fn shows_absence(history: &History) -> bool {
    if history.conventions.nil_read != NilRead::Value {
        return false;
    }
    let is_there_first = |wanted: Value| {
        // For each key, the earliest call of an operation that can have written `wanted`, which is nil or 0.
        let mut written: FxHashMap<Option<Key>, u64> = FxHashMap::default();
        let operations = || history.operations.iter();
        let may_happen = |operation: &&Operation| !has_failed(operation);
        for operation in operations().filter(may_happen) {
            if written_by(history, operation) == Some(wanted) {
                let first = written.entry(operation.key).or_insert(operation.call);
                *first = operation.call.min(*first);
            }
        }
        operations().filter(|operation| has_result(operation)).any(|operation| {
            let is_earlier =
                || written.get(&operation.key).is_none_or(|&call| call > operation.end());
            found_by(history, operation) == Some(wanted) && is_earlier()
        })
    };
    let is_register = |operation: &Operation| {
        matches!(operation.function, Function::Read | Function::Write | Function::Cas)
    };
    history.operations.iter().all(is_register)
        && is_there_first(Value::Nil)
        && !is_there_first(Value::Int(0))
}

/// Returns the judges whose objects have all functions of a recording, in the order of `judges`.
pub fn fitting(judges: &[&'static dyn Judge], history: &History) -> Vec<&'static dyn Judge> {
    let mut functions: Vec<Function> = Vec::new();
    for operation in &history.operations {
        if !functions.contains(&operation.function) {
            functions.push(operation.function);
        }
    }
    let name = |function: &Function| match function {
        Function::Other(name) => Some(history.names.text(*name).to_owned()),
        _ => None,
    };
    let functions: Vec<_> = functions.into_iter().map(|f| (f, name(&f))).collect();
    let knows = |judge: &&'static dyn Judge| {
        functions.iter().all(|(function, name)| match name {
            Some(name) => judge.named_functions().contains(&name.as_str()),
            None => judge.functions().contains(function),
        })
    };
    judges.iter().copied().filter(knows).collect()
}
