//! Runs a saved counterexample against code that may have changed since.

use std::sync::atomic::Ordering::Relaxed;

use checker::Watch;
use checker::search::{Path, guarded};
use checker::system::Kind;
use registry::{EventView, Instance, ReplayError, Replayed, SavedCounterexample, Walk};
use serde_json::Value;

use crate::connect::Implementation;
use crate::error::Error;
use crate::json::Json;
use crate::model::invariants::NO_ERROR;
use crate::servers::NoOutcome;
use crate::steps::steps_of;

/// Result of running a saved counterexample again.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Rerun {
    /// The steps that were taken, with the property of the file, or with `no error` if that is violated instead.
    pub replayed: Replayed,
    /// Whether the last state violates this invariant, or reaches this `sometimes` property.
    pub is_shown: bool,
    /// Numbers of the saved steps whose message was not sent, so that a similar one was delivered.
    pub changed_steps: Vec<usize>,
    /// Numbers of the saved steps that cannot happen, or have no effect any more.
    pub skipped_steps: Vec<usize>,
}

impl Implementation {
    /// Takes the saved steps as far as they are possible, on live servers.
    ///
    /// # Errors
    /// The adapter is broken, does not show what the property needs, or can take none of the steps.
    pub fn rerun(
        &self,
        instance: &dyn Instance,
        saved: &SavedCounterexample,
        watch: &Watch,
    ) -> Result<Rerun, Error> {
        let servers = self.code.servers_of(instance);
        let rerun = servers
            .launcher
            .until(&|| watch.stopped().is_some(), || guarded(|| follow(instance, saved)));
        if servers.has_given_up.swap(false, Relaxed) {
            return Err(NoOutcome::Stopped.into_error());
        }
        let rerun = rerun.map_err(|error| self.cause_of(error))?.map_err(|error| {
            Error::adapter(
                error.to_string(),
                "name the adapter with which the counterexample was found",
            )
        })?;
        let steps = steps_of(&servers, rerun.replayed.path.steps.iter().map(|(event, _)| event));
        steps.and_then(|steps| servers.confirm(&steps)).map_err(NoOutcome::into_error)?;
        Ok(rerun)
    }
}

fn follow(instance: &dyn Instance, saved: &SavedCounterexample) -> Result<Rerun, ReplayError> {
    let properties = instance.properties();
    let index = |name: &str| properties.iter().position(|property| property.name == name);
    let wanted = index(&saved.property)
        .ok_or_else(|| ReplayError::UnknownProperty(saved.property.clone()))?;
    let shown = |walk: &dyn Walk| {
        let satisfied = walk.satisfied();
        let is_shown =
            |index: &usize| satisfied[*index] == (properties[*index].kind == Kind::Sometimes);
        [wanted].into_iter().chain(index(NO_ERROR)).find(is_shown)
    };
    let mut walk = instance.begin();
    let mut path = Path { initial: walk.state(), steps: Vec::new() };
    let (mut changed_steps, mut skipped_steps) = (Vec::new(), Vec::new());
    for (number, step) in (1..).zip(&saved.steps) {
        if shown(&*walk) == Some(wanted) {
            break;
        }
        let taken = walk.take(&step.action).ok().or_else(|| {
            let taken = walk.take(&most_similar(&*walk, &step.action)?).ok()?;
            changed_steps.push(number);
            Some(taken)
        });
        match taken {
            Some((event, _)) => path.steps.push((event, walk.state())),
            None => skipped_steps.push(number),
        }
    }
    // Any server can crash, so such steps do not show that this is the right adapter.
    let is_fault = |event: &EventView| ["crash", "restart"].contains(&&*event.kind);
    if let Some((step, first)) = (1..).zip(&saved.steps).find(|(_, step)| !is_fault(&step.action))
        && path.steps.iter().all(|(event, _)| is_fault(event))
        && shown(&*walk).is_none()
    {
        let possible = walk.possible().into_iter().map(|possible| possible.action);
        let possible =
            possible.filter(|action| action.actor == first.action.actor).map(|action| action.label);
        return Err(ReplayError::Impossible {
            step,
            label: first.action.label.clone(),
            possible: possible.collect(),
        });
    }
    let shown = shown(&*walk);
    let replayed =
        Replayed { property: properties[shown.unwrap_or(wanted)], prefix_steps: 0, path };
    Ok(Rerun { replayed, is_shown: shown.is_some(), changed_steps, skipped_steps })
}

/// Finds the delivery that replaces one whose message was not sent: on the same link, if possible of the same kind,
/// and with the most words in common. Otherwise a new field in a message would make any counterexample pass.
fn most_similar(walk: &dyn Walk, wanted: &EventView) -> Option<EventView> {
    let message = wanted.message.as_ref().filter(|_| wanted.from.is_some())?;
    let kind = |message: &Value| Json::of(message).kind();
    let words = |message: &Value| {
        message.to_string().split([',', '{', '}']).map(str::to_owned).collect::<Vec<_>>()
    };
    let (own_kind, own_words) = (kind(message), words(message));
    let alike = walk.possible().into_iter().map(|possible| possible.action).filter(|action| {
        (&action.kind, &action.actor, &action.from) == (&wanted.kind, &wanted.actor, &wanted.from)
    });
    alike.max_by_key(|action| {
        let common =
            action.message.iter().flat_map(words).filter(|word| own_words.contains(word)).count();
        (action.message.as_ref().map(kind).as_ref() == Some(&own_kind), common)
    })
}
