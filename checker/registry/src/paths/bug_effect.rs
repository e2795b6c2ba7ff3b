//! Finds the step of a path in which a seeded bug first makes a visible difference, by executing the path with and
//! without the bug.
//!
//! Differences on stable storage and in timers count only if no other difference follows: a vote that is not saved
//! shows at the restart.

use super::walk::{Hindrance, Walk};
use crate::systems::untyped_system::UntypedSystem;
use crate::view::{ActorView, EventView, PlaceView, SentView, compact};

/// Returns the first step that goes another way in the system `right`, which has no bug. `actions` are the events after
/// the scope's script.
pub(crate) fn find(
    wrong: &dyn UntypedSystem,
    right: &dyn UntypedSystem,
    actions: &[EventView],
) -> Option<PlaceView> {
    let (mut with, mut without) = (Walk::new(wrong), Walk::new(right));
    let mut actions = actions.iter();
    // For each actor, its latest state while it was running.
    let mut memories = with.state().actors;
    let mut hidden = None;
    loop {
        let ((event, sent), expected) = match with.script() {
            Some(scripted) => (scripted, without.script()),
            None => {
                let Some(action) = actions.next() else { return hidden };
                (with.take(action).ok()?, without.take(action).ok())
            }
        };
        let step = with.steps();
        let place = |actor: &str, what| Some(PlaceView::new(actor, step, what));
        let Some((_, expected)) = expected else {
            return place(&event.actor, only_with_bug(without.hindrance(&event)));
        };
        let pairs = with.state().actors.into_iter().zip(without.state().actors);
        for ((now, due), memory) in pairs.zip(&mut memories) {
            let has_restarted = event.kind == "restart" && now.name == event.actor;
            if let Some(what) = other_fields(wrong, (&now, &due), has_restarted.then_some(memory)) {
                return place(&now.name, what);
            }
            hidden = hidden.or_else(|| place(&now.name, other_hidden_part(&now, &due)?));
            if !now.crashed {
                *memory = now;
            }
        }
        if let Some((actor, what)) = other_messages(&sent, &expected) {
            return place(actor, what);
        }
    }
}

/// Describes how an actor differs from the state that is `due`, in the parts that are not among its fields.
fn other_hidden_part(now: &ActorView, due: &ActorView) -> Option<String> {
    let parts = [
        ("state", &now.state, &due.state),
        ("timers", &now.timers, &due.timers),
        ("saved data", &now.storage, &due.storage),
    ];
    let (name, now, due) = parts.into_iter().find(|(_, now, due)| now != due)?;
    Some(match name {
        "timers" => format!("has the timers {} instead of {}", compact(now), compact(due)),
        _ => format!("differs in its {name} from a correct one"),
    })
}

fn only_with_bug(hindrance: Hindrance) -> String {
    match hindrance {
        Hindrance::NoEffect { answers } => match answers.first() {
            Some(answer) => format!("acts on this, instead of only answering {}", answer.label),
            None => "acts on this, instead of ignoring it".to_owned(),
        },
        _ => "takes this step only because of the bug".to_owned(),
    }
}

/// Describes how the fields of an actor differ from those that are `due`. `memory` is the state before its crash, if
/// the actor has just restarted.
fn other_fields(
    system: &dyn UntypedSystem,
    (now, due): (&ActorView, &ActorView),
    memory: Option<&ActorView>,
) -> Option<String> {
    let missing: Vec<_> = due.fields.iter().filter(|field| !now.fields.contains(field)).collect();
    let extra: Vec<_> = now.fields.iter().filter(|field| !due.fields.contains(field)).collect();
    let lost = missing.iter().filter(|field| memory.is_some_and(|old| old.fields.contains(field)));
    let mut lost: Vec<_> = lost.map(|(name, _)| system.memory_label(name)).collect();
    lost.dedup();
    if !lost.is_empty() {
        return Some(format!("has forgotten {}", lost.join(" and ")));
    }
    let list = |fields: &[&(String, String)]| {
        let texts: Vec<_> = fields.iter().map(|(name, value)| format!("{name} {value}")).collect();
        format!("\"{}\"", texts.join(", "))
    };
    match (&extra[..], &missing[..]) {
        ([], []) => None,
        (_, []) => Some(format!("wrongly ends up with {}", list(&extra))),
        ([], _) => Some(format!("lacks {}", list(&missing))),
        _ => Some(format!("ends up with {} instead of {}", list(&extra), list(&missing))),
    }
}

/// Describes how the messages of a step differ from the `expected` ones, and returns their sender with the text.
fn other_messages<'a>(sent: &'a [SentView], expected: &'a [SentView]) -> Option<(&'a str, String)> {
    let first_not_in = |some: &'a [SentView], others: &[SentView]| {
        let mut messages = some.iter().map(|sent| &sent.message);
        messages.find(|message| others.iter().all(|other| other.message != **message))
    };
    Some(match (first_not_in(sent, expected), first_not_in(expected, sent)) {
        (None, None) => return None,
        (Some(one), Some(due)) if (&one.from, &one.to) == (&due.from, &due.to) => {
            if one.label == due.label {
                return Some((&one.from, format!("sends a wrong {} to {}", one.label, one.to)));
            }
            (&one.from, format!("sends {} to {} instead of {}", one.label, one.to, due.label))
        }
        (Some(one), _) => (&one.from, format!("wrongly sends {} to {}", one.label, one.to)),
        (None, Some(due)) => (&due.from, format!("does not send {} to {}", due.label, due.to)),
    })
}
