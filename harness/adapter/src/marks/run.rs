//! A counterexample with what the rules for marks ask of it. Steps count from 1, and state 0 is the initial one.

use base::line_process::excerpt;
use checker::system::{Kind, NetworkKind};
use registry::{ActorView, EventView, Instance, MessageView, StateView};
use serde_json::Value;

use crate::adapter::shown::Shown;

/// A field of a server, as its name and the text of its value.
pub(super) type Field = (String, String);

/// A path to a violation, with all that the servers have shown along it.
pub(super) struct Run {
    steps: Vec<Step>,
    states: Vec<StateView>,
    /// For each state and server, the fields that have a meaning for Quorate. A design has none.
    shown: Vec<Vec<Shown>>,
    pub(super) is_ordered: bool,
}

/// An event of a [`Run`], with its relation to earlier ones.
struct Step {
    event: EventView,
    actor: usize,
    /// The step that has sent the message which this one delivers.
    sent_in: Option<usize>,
    sends: bool,
}

impl Run {
    /// Executes a path up to its first state that violates an invariant; `None` if there is no such state.
    pub(super) fn to_violation(
        instance: &dyn Instance,
        invariant: &str,
        path: &[EventView],
    ) -> Option<Run> {
        let mut properties = instance.properties().into_iter();
        let index = properties.position(|one| one.name == invariant && one.kind == Kind::Always)?;
        let (mut walk, mut path) = (instance.begin(), path.iter());
        let (mut steps, mut states) = (Vec::new(), vec![walk.state()]);
        let mut in_flight: Vec<(usize, MessageView)> = Vec::new();
        while walk.satisfied()[index] {
            let (event, sent) = walk.take(path.next()?).ok()?;
            let actor = states[0].actors.iter().position(|actor| actor.name == event.actor)?;
            let sent_in = take_message(&mut in_flight, &event);
            steps.push(Step { event, actor, sent_in, sends: !sent.is_empty() });
            in_flight.extend(sent.into_iter().map(|sent| (steps.len(), sent.message)));
            states.push(walk.state());
        }
        let read = |state: &StateView| {
            let (servers, nothing) = (state.actors.len(), Shown::default());
            let read =
                |one: &ActorView| Shown::read(one.state.clone(), &Value::Null, servers, &nothing);
            Vec::from_iter(state.actors.iter().map(|actor| read(actor).unwrap_or_default()))
        };
        let is_ordered = instance.environment().network == NetworkKind::Ordered;
        let shown = states.iter().map(read).collect();
        (!steps.is_empty()).then_some(Run { steps, states, shown, is_ordered })
    }

    /// Returns the step that violates the invariant.
    pub(super) fn last(&self) -> usize {
        self.steps.len()
    }

    /// Iterates over all steps, the latest first.
    pub(super) fn backwards(&self) -> impl Iterator<Item = usize> + use<> {
        (1..=self.last()).rev()
    }

    pub(super) fn event(&self, step: usize) -> &EventView {
        &self.steps[step - 1].event
    }

    pub(super) fn actor(&self, step: usize) -> usize {
        self.steps[step - 1].actor
    }

    pub(super) fn sends(&self, step: usize) -> bool {
        self.steps[step - 1].sends
    }

    /// Returns the previous step of the same server.
    pub(super) fn previous(&self, step: usize) -> Option<usize> {
        (1..step).rev().find(|earlier| self.actor(*earlier) == self.actor(step))
    }

    /// Returns the step that a server has begun and now finishes with a sync, or else the step itself.
    pub(super) fn beginning(&self, step: usize) -> usize {
        match self.previous(step).filter(|_| self.waits_to_sync(step - 1, self.actor(step))) {
            Some(previous) if self.event(step).kind != "restart" => self.beginning(previous),
            _ => step,
        }
    }

    pub(super) fn waits_to_sync(&self, state: usize, server: usize) -> bool {
        let mut timers = self.states[state].actors[server].timers.as_array().into_iter().flatten();
        timers.any(|timer| timer.get("quorate-sync").is_some())
    }

    /// Returns the step that has sent the message on which a step acts.
    pub(super) fn sent_in(&self, step: usize) -> Option<usize> {
        self.steps[self.beginning(step) - 1].sent_in
    }

    pub(super) fn shown(&self, state: usize, server: usize) -> &Shown {
        &self.shown[state][server]
    }

    pub(super) fn all_shown(&self, state: usize) -> &[Shown] {
        &self.shown[state]
    }

    /// Returns the fields of a server; none while it is down.
    pub(super) fn fields(&self, state: usize, server: usize) -> &[Field] {
        &self.states[state].actors[server].fields
    }

    /// Returns the last state before a step in which its server had fields, which skips the time after a crash.
    pub(super) fn memory(&self, step: usize) -> usize {
        (0..step).rev().find(|state| !self.fields(*state, self.actor(step)).is_empty()).unwrap_or(0)
    }

    /// Returns the fields to which a step has given a new value.
    pub(super) fn changes(&self, step: usize) -> Vec<&Field> {
        let (server, before) = (self.actor(step), self.memory(step));
        let fields = self.fields(step, server).iter();
        fields.filter(|field| !self.fields(before, server).contains(field)).collect()
    }

    /// Whether a step has changed the history of a design.
    pub(super) fn records(&self, step: usize) -> bool {
        self.states[step].history.get("history") != self.states[step - 1].history.get("history")
    }
}

/// Finds the step that has sent the message of an event, and forgets the message unless a copy stays in flight.
fn take_message(in_flight: &mut Vec<(usize, MessageView)>, event: &EventView) -> Option<usize> {
    let place = in_flight.iter().position(|(_, MessageView { from, to, message, .. })| {
        (Some(from), to, Some(message))
            == (event.from.as_ref(), &event.actor, event.message.as_ref())
    })?;
    match &*event.kind {
        "deliver" => Some(in_flight.remove(place).0),
        "duplicate" => Some(in_flight[place].0),
        _ => {
            in_flight.remove(place);
            None
        }
    }
}

/// Formats fields with their values, as in "`vote S1` and `term 2`".
pub(super) fn quoted(fields: &[&Field]) -> String {
    let quoted = |(name, value): &&Field| format!("`{}`", excerpt(&format!("{name} {value}")));
    Vec::from_iter(fields.iter().map(quoted)).join(" and ")
}
