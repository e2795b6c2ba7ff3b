//! Asks a model for the key and the description of each distinct operation of a history.

use rustc_hash::FxHashMap;
use traces::{FailedCas, History, Outcome, Value};

use super::model::{Declaration, Model, Requests, subject, whereabouts};
use crate::judge::has_failed;
use crate::linearize::Reason;
use crate::linearize::common::budget::Budget;

/// The reason why a model cannot begin to judge a history.
#[derive(Debug)]
pub enum Unfit {
    /// A limit was reached, or the model has [failed](Model::failure).
    Stopped(Reason),
    /// The model does not cover some operations.
    Refused(String),
}

impl From<Reason> for Unfit {
    fn from(reason: Reason) -> Unfit {
        Unfit::Stopped(reason)
    }
}

/// The distinct operations that a model gets, by numbers.
#[derive(Default)]
pub(super) struct Operations {
    /// The number for each argument, which has an operation's input and output.
    pub numbers: FxHashMap<Value, u32>,
    pub arguments: Vec<Value>,
    /// Empty if the model has no keys.
    pub keys: Vec<u32>,
}

/// Refuses operations that the model would misread, because it has not said that it expects them.
pub(super) fn check_outcomes(history: &mut History, model: &Declaration) -> Result<(), Unfit> {
    let pending = history.operations.iter().position(|one| one.outcome == Outcome::Pending);
    if let Some(place) = pending.filter(|_| !model.takes_pending) {
        return Err(Unfit::Refused(format!(
            "{} is pending, so it has no output; a model that expects this answers `begin` with \
             \"pending\": true",
            subject(history, place)
        )));
    }
    for place in 0..history.operations.len() {
        if model.takes_failed || !has_failed(&history.operations[place]) {
            continue;
        }
        if history.conventions.failed_cas == FailedCas::Observed {
            return Err(Unfit::Refused(format!(
                "the header says that failures such as {} show the state, but the model has no `failed`",
                subject(history, place)
            )));
        }
        history.notice(place, "left out: a failed operation, because the model has no `failed`");
    }
    Ok(())
}

/// Stores the keys and the descriptions in the history.
pub(super) fn introduce(
    model: &Model,
    history: &mut History,
    takes_failed: bool,
    budget: &Budget<'_>,
) -> Result<Operations, Unfit> {
    let mut all = Operations::default();
    let mut places = Vec::new();
    for (place, operation) in history.operations.iter().enumerate() {
        all.numbers.entry(operation.argument).or_insert_with(|| {
            places.push(place);
            all.arguments.push(operation.argument);
            places.len() as u32 - 1
        });
    }
    let requests = Requests {
        count: places.len(),
        write: &|index, line| {
            line.extend([r#"{"do":"operation","#, history.verbatim(all.arguments[index]), "}"]);
        },
        subject: &|index| Some(whereabouts(history, places[index])),
    };
    let mut names = history.names.clone();
    let (mut keys, mut descriptions) = (Vec::new(), FxHashMap::default());
    model.ask(&requests, budget, &mut |index, reply| {
        keys.push(reply.key.map(|key| {
            let name = traces::verbatim::name(key.get(), &mut names);
            names.intern_key(name)
        }));
        descriptions.extend(reply.text.map(|text| (all.arguments[index], text)));
        match keys[0].is_some() == keys[index].is_some() {
            true => Ok(()),
            false => Err("has a key for only some operations; give one for all or none".to_owned()),
        }
    })?;
    history.names = names;
    history.annotations.descriptions = Some(descriptions.into());
    for operation in &mut history.operations {
        operation.key = keys[all.numbers[&operation.argument] as usize];
    }
    for operation in history.operations.iter().filter(|one| !takes_failed && has_failed(one)) {
        all.numbers.remove(&operation.argument);
    }
    all.keys.extend(keys.iter().flatten().map(|key| key.index() as u32));
    Ok(all)
}
