//! States as JSON, the changes between them, and the verdicts of properties in them.

use std::collections::BTreeMap;

use json_patch::jsonptr::PointerBuf;
use json_patch::{AddOperation, Patch, PatchOperation, RemoveOperation};
use registry::{ActorView, Picture, PropertyInfo, StateView, Table};
use serde::Serialize;
use serde_json::{Value, json};

use super::messages::NetworkChanges;
use crate::view_helpers::verdict;

/// A property with its verdicts along a path.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Judged {
    /// Name of the property.
    pub name: &'static str,
    /// Kind of the property: `always`, `sometimes` or `liveness`.
    pub kind: &'static str,
    /// Statement of the property as a sentence.
    pub statement: &'static str,
    /// Verdicts along the path. Each entry is the index of the first state with a new verdict, and that
    /// verdict: `holds`, `violated`, `reached` or `not reached`. Liveness is `not judged` before a loop.
    pub spans: Vec<(usize, &'static str)>,
}

impl Judged {
    pub(super) fn new(property: &PropertyInfo) -> Judged {
        let PropertyInfo { name, kind, statement } = *property;
        Judged { name, kind: kind.name(), statement, spans: Vec::new() }
    }

    pub(super) fn at(&mut self, state: usize, property: &PropertyInfo, satisfied: bool) {
        let verdict = verdict(property, satisfied);
        if self.spans.last().is_none_or(|(_, last)| *last != verdict) {
            self.spans.push((state, verdict));
        }
    }
}

fn actor(actor: &ActorView) -> Value {
    json!({
        "name": actor.name,
        "crashed": actor.crashed,
        "state": actor.state,
        "timers": actor.timers,
        "storage": actor.storage,
        "fields": actor.fields,
    })
}

/// Converts a state to JSON for the page. `network` contains the messages in flight, already as JSON.
pub(crate) fn state(view: &StateView, table: Option<Table>, network: Vec<Value>) -> Value {
    json!({
        "actors": view.actors.iter().map(actor).collect::<Vec<_>>(),
        "network": network,
        "history": view.history,
        "spent": view.spent,
        "view": view.view,
        "table": table,
    })
}

/// Votes that acceptors have cast along a path, by ballot and by the index of the acceptor.
///
/// An acceptor stores only its latest vote, but the evidence that a value was chosen may be in earlier
/// votes.
#[derive(Clone, Default)]
struct Votes(BTreeMap<(String, usize), Vec<String>>);

impl Votes {
    /// Stores the votes that `view` contains. Then adds to `state`, which is its JSON, the earlier votes that an acceptor no
    /// longer stores. The page reads them as `overwritten`.
    fn remember(&mut self, view: &StateView, state: &mut Value) {
        let Some(Picture::Ballots { rows, .. }) = &view.view else { return };
        for (index, row) in rows.iter().enumerate() {
            for (column, cell) in row.cells.iter().enumerate() {
                let known = self.0.entry((row.ballot.clone(), column)).or_default();
                if let Some(accepted) = cell.accepted.as_ref().filter(|vote| !known.contains(vote))
                {
                    known.push(accepted.clone());
                }
                let others = Vec::from_iter(
                    known.iter().filter(|vote| Some(*vote) != cell.accepted.as_ref()),
                );
                if !others.is_empty() {
                    state["view"]["rows"][index]["cells"][column]["overwritten"] = json!(others);
                }
            }
        }
    }
}

/// The latest state of a path. The page gets the first state whole, and each later one as a patch.
#[derive(Clone)]
pub(super) struct LatestState {
    actors: Vec<ActorView>,
    /// The messages in flight, as JSON.
    network: Vec<Value>,
    /// The JSON of the state, with an empty network.
    rest: Value,
    votes: Votes,
}

impl LatestState {
    /// Begins a path. `network` contains the messages in flight, already as JSON.
    pub(super) fn new(view: &StateView, table: Option<Table>, network: Vec<Value>) -> LatestState {
        let (mut rest, mut votes) = (state(view, table, Vec::new()), Votes::default());
        votes.remember(view, &mut rest);
        LatestState { actors: view.actors.clone(), network, rest, votes }
    }

    /// Returns the whole state as JSON.
    pub(super) fn whole(&self) -> Value {
        let mut whole = self.rest.clone();
        whole["network"] = Value::Array(self.network.clone());
        whole
    }

    /// Goes on to the next state. Returns the difference as a patch, and the indices of the actors that differ.
    ///
    /// The differences between the messages in flight come from `changes`. A generic comparison of the two lists
    /// would only compare positions, and could not follow a message that moves to another position.
    pub(super) fn advance(
        &mut self,
        after: StateView,
        table: Option<Table>,
        changes: NetworkChanges,
    ) -> (Patch, Vec<usize>) {
        let mut rest = state(&after, table, Vec::new());
        self.votes.remember(&after, &mut rest);
        let mut patch = json_patch::diff(&self.rest, &rest);
        for place in changes.removed {
            self.network.remove(place);
            let path = PointerBuf::from_tokens(["network", &place.to_string()]);
            patch.0.push(PatchOperation::Remove(RemoveOperation { path }));
        }
        for entry in changes.added {
            self.network.push(entry.clone());
            let path = PointerBuf::from_tokens(["network", "-"]);
            patch.0.push(PatchOperation::Add(AddOperation { path, value: entry }));
        }
        let differs = |&index: &usize| self.actors.get(index) != after.actors.get(index);
        let changed = (0..after.actors.len()).filter(differs).collect();
        (self.actors, self.rest) = (after.actors, rest);
        (patch, changed)
    }
}

/// Returns the kind of the picture that a protocol draws of this state, or `none`.
pub(super) fn kind_of_picture(state: &StateView) -> &'static str {
    match state.view {
        Some(Picture::Logs { .. }) => "logs",
        Some(Picture::Ballots { .. }) => "ballots",
        Some(Picture::Epochs { .. }) => "epochs",
        None => "none",
    }
}
