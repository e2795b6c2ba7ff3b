//! Asks a model what it knows of the operations of a history: their keys, descriptions and original values.

use std::sync::Arc;

use history::verbatim::{self, Descriptions};
use history::{FailedCas, History, Key, Outcome, Value};

use super::model::{Declaration, Model, Requests, subject, whereabouts};
use crate::judge::has_failed;
use linearize::Reason;
use linearize::common::budget::Budget;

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

/// The distinct operations that a model gets, by their [numbers](verbatim::number).
pub(super) struct Operations {
    /// The argument of each, which has its input and output.
    pub arguments: Vec<Value>,
    pub keys: Vec<Option<Key>>,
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
    budget: &Budget<'_>,
) -> Result<Operations, Unfit> {
    let count = history.operations.iter().map(verbatim::number).max().unwrap_or(0) as usize + 1;
    let (mut arguments, mut keys) = (vec![Value::Nil; count], vec![None; count]);
    let mut places = Vec::new();
    for (place, one) in history.operations.iter().enumerate() {
        let known = &mut arguments[verbatim::number(one) as usize];
        places.extend((std::mem::replace(known, one.argument) == Value::Nil).then_some(place));
    }
    let operation = |index: usize| &history.operations[places[index]];
    let requests = Requests {
        count: places.len(),
        write: &|index, line| {
            line.extend([
                r#"{"do":"operation","#,
                history.verbatim(operation(index).argument),
                "}",
            ]);
        },
        subject: &|index| Some(whereabouts(history, places[index])),
    };
    let mut names = history.names.clone();
    let (mut has_keys, mut descriptions) = (None, Descriptions::default());
    model.ask(&requests, budget, &mut |index, reply| {
        let number = verbatim::number(operation(index));
        let name = reply.key.map(|key| verbatim::name(key.get(), &mut names));
        keys[number as usize] = name.map(|name| names.intern_key(name));
        descriptions.set(number, &reply.text.unwrap_or_default());
        match *has_keys.get_or_insert(name.is_some()) == name.is_some() {
            true => Ok(()),
            false => Err("has a key for only some operations; give one for all or none".to_owned()),
        }
    })?;
    history.names = names;
    history.descriptions = Some(descriptions.into());
    for operation in &mut history.operations {
        operation.key = keys[verbatim::number(operation) as usize];
    }
    Ok(Operations { arguments, keys })
}

/// Stores the inputs and outputs for which a kit has sent numbers.
pub(super) fn ask_for_originals(
    model: &Model,
    history: &mut History,
    places: &[u32],
    budget: &Budget<'_>,
) -> Result<(), Reason> {
    let mut descriptions = Arc::unwrap_or_clone(history.descriptions.take().unwrap_or_default());
    let operation = |index: usize| &history.operations[places[index] as usize];
    let requests = Requests {
        count: places.len(),
        write: &|index, line| {
            line.extend([r#"{"do":"original","#, history.verbatim(operation(index).argument), "}"]);
        },
        subject: &|index| Some(whereabouts(history, places[index] as usize)),
    };
    let result = model.ask(&requests, budget, &mut |index, reply| {
        let number = verbatim::number(operation(index));
        descriptions.originals.extend(reply.original.map(|one| (number, one.get().to_owned())));
        Ok(())
    });
    history.descriptions = Some(descriptions.into());
    result
}
