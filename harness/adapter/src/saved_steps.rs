//! Follows the steps of a saved counterexample, as far as they are still possible.

use checker::search::{Path, guarded};
use checker::system::Kind;
use registry::{
    EventView, Instance, Listed, ReplayError, Replayed, Request, SavedBound, SavedCounterexample,
    StateView, Walk,
};
use serde_json::{Value, json};

use crate::json::Json;
use crate::model::bounds::{ELECTIONS, HEARTBEATS, TERMS};

/// Result of running a saved counterexample again.
#[derive(Clone, Debug)]
pub struct Rerun {
    /// The steps that were taken, with the property of the file, or with another violated invariant in its place.
    pub replayed: Replayed,
    /// Whether the last state violates this invariant, or reaches this `sometimes` property.
    pub is_shown: bool,
    /// Numbers of the saved steps whose message was not sent, so that a similar one was delivered.
    pub changed_steps: Vec<usize>,
    /// Numbers of the saved steps that cannot happen, or have no effect any more.
    pub skipped_steps: Vec<usize>,
}

/// Gives a counterexample room for all its timeouts if they were counted by the names of their timers, as before the
/// bound `terms`, and do not fit today.
pub(crate) fn upgraded(
    code: &'static dyn Listed,
    saved: &SavedCounterexample,
) -> Option<SavedCounterexample> {
    let skipped = |saved: &SavedCounterexample| {
        let instance = code.instance(&Request::of_saved(saved)).ok()?;
        Some(
            guarded(|| follow(&*instance, saved))
                .ok()?
                .map_or(usize::MAX, |rerun| rerun.skipped_steps.len()),
        )
    };
    let mut wider = (!saved.bounds.contains_key(TERMS)).then(|| saved.clone())?;
    let timeouts = saved.steps.iter().filter(|step| step.action.kind == "timeout").count().min(99);
    for bound in [ELECTIONS, HEARTBEATS] {
        wider.bounds.insert(bound.to_owned(), SavedBound::Number(timeouts as u8));
    }
    (skipped(&wider)? < skipped(saved)?).then_some(wider)
}

/// Takes the steps of a saved counterexample. Replaces or skips those that changed code no longer has.
///
/// # Errors
/// The property is unknown, or no step but crashes and restarts is possible.
pub fn follow(instance: &dyn Instance, saved: &SavedCounterexample) -> Result<Rerun, ReplayError> {
    let properties = instance.properties();
    let index = |name: &str| properties.iter().position(|property| property.name == name);
    let wanted = index(&saved.property)
        .ok_or_else(|| ReplayError::UnknownProperty(saved.property.clone()))?;
    let shown = |walk: &Walk<'_>| {
        let satisfied = walk.satisfied();
        let is_shown =
            |index: &usize| satisfied[*index] == (properties[*index].kind == Kind::Sometimes);
        [wanted]
            .into_iter()
            .chain((0..properties.len()).filter(|index| properties[*index].kind == Kind::Always))
            .find(is_shown)
    };
    let mut walk = instance.begin();
    let mut path = Path { initial: walk.state(), steps: Vec::new() };
    let (mut changed_steps, mut skipped_steps) = (Vec::new(), Vec::new());
    for (number, step) in (1..).zip(&saved.steps) {
        if shown(&walk) == Some(wanted) {
            break;
        }
        let mut taken = walk.take(&step.action).ok();
        let is_involved = |server: &String| {
            *server == step.action.actor || Some(server) == step.action.from.as_ref()
        };
        while taken.is_none() && finish_sync(&mut walk, &mut path, is_involved) {
            taken = walk.take(&step.action).ok();
        }
        let taken = taken.or_else(|| {
            let taken = walk.take(&most_similar(&walk, &step.action)?).ok()?;
            changed_steps.push(number);
            Some(taken)
        });
        match taken {
            Some((event, _)) => path.steps.push((event, walk.state())),
            None => skipped_steps.push(number),
        }
    }
    while shown(&walk).is_none() && finish_sync(&mut walk, &mut path, |_| true) {}
    // Any server can crash, so such steps do not show that this is the right adapter.
    let is_fault = |event: &EventView| ["crash", "restart"].contains(&&*event.kind);
    if let Some((step, first)) = (1..).zip(&saved.steps).find(|(_, step)| !is_fault(&step.action))
        && path.steps.iter().all(|(event, _)| is_fault(event))
        && shown(&walk).is_none()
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
    let shown = shown(&walk);
    let replayed =
        Replayed { property: properties[shown.unwrap_or(wanted)], prefix_steps: 0, path };
    Ok(Rerun { replayed, is_shown: shown.is_some(), changed_steps, skipped_steps })
}

/// Completes a sync for which one of these servers waits, and returns whether there was one. Otherwise a new sync in a
/// step would make any counterexample pass.
fn finish_sync(
    walk: &mut Walk<'_>,
    path: &mut Path<StateView, EventView>,
    is_wanted: impl Fn(&String) -> bool,
) -> bool {
    let actors = walk.state().actors;
    let sync = actors.iter().filter(|actor| is_wanted(&actor.name)).find_map(|actor| {
        let timer =
            actor.timers.as_array()?.iter().find(|timer| timer.get("quorate-sync").is_some())?;
        serde_json::from_value(json!({"kind": "timeout", "actor": actor.name, "detail": timer}))
            .ok()
    });
    let Some(Ok((event, _))) = sync.map(|sync| walk.take(&sync)) else { return false };
    path.steps.push((event, walk.state()));
    true
}

/// Finds the delivery that replaces one whose message was not sent: on the same link, if possible of the same kind,
/// and with the most words in common. Otherwise a new field in a message would make any counterexample pass.
fn most_similar(walk: &Walk<'_>, wanted: &EventView) -> Option<EventView> {
    let message = wanted.message.as_ref().filter(|_| wanted.from.is_some())?;
    let kind = |message: &Value| {
        let inner = message.pointer("/quorate-call/request").or(message.get("quorate-reply"));
        Json::of(inner.unwrap_or(message)).kind().to_owned()
    };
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
