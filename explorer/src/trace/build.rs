//! Executes a path and builds its [`Trace`].

use std::sync::Arc;
use std::time::Duration;

use checker::fingerprint::Fingerprint;
use checker::search::liveness::GoalInfo;
use registry::{
    Instance, LoopView, Possible, PropertyInfo, SentView, Walk, network_of_event, step_number,
};
use serde_json::Value;

use super::messages::{MessageEffects, Traffic};
use super::states::{Judged, LatestState, kind_of_picture};
use super::{Bounds, FinalLoop, Initial, KEYFRAME, Next, SeededBugView, Step, Trace};
use crate::instance_description::property;
use crate::view_helpers::is_shown;
use crate::{Action, Problem, SCHEMA, Subject};

/// A path to execute, and what to compute for it.
#[derive(Clone, Copy)]
pub struct TraceRequest<'a> {
    /// The instance that the path belongs to.
    pub instance: &'a dyn Instance,
    /// Names of the protocol, scope, bounds and bug of `instance`, which are copied into the [`Trace`].
    pub subject: &'a Subject,
    /// Name of the property that the trace explains. If this is `None`, the trace explains the `always`
    /// property that the path violates first.
    pub property: Option<&'a str>,
    /// Events after the scope's script.
    pub actions: &'a [Action],
    /// Expected fingerprints of the states after the scope's script. If the list is shorter than the path,
    /// the remaining states are not compared.
    pub fingerprints: &'a [String],
    /// Whether to compute the possible events of every state, see [`Trace::next`].
    pub with_next: bool,
}

/// Formats a fingerprint as 32 hexadecimal digits.
pub(crate) fn hex(fingerprint: Fingerprint) -> String {
    format!("{fingerprint:032x}")
}

/// Executes a path and describes it completely.
///
/// # Errors
/// The property does not exist, a step cannot happen, or a state differs from its expected fingerprint.
pub fn trace(request: &TraceRequest<'_>) -> Result<Trace, Problem> {
    catch_panics(|| execute(request))
}

/// Removes the steps that the property does not need, and executes the remaining path. The search for such
/// steps ends after `patience`; the path may then still contain some.
///
/// # Errors
/// The path fails as in [`trace()`], or it neither violates nor reaches a property.
pub fn minimised(request: &TraceRequest<'_>, patience: Duration) -> Result<Trace, Problem> {
    catch_panics(|| {
        let whole = execute(request)?;
        let property = whole.property.filter(|_| whole.violation.is_some()).ok_or_else(|| {
            Problem::Malformed(
                "the path neither violates nor reaches a property, so it cannot be minimised"
                    .to_owned(),
            )
        })?;
        if whole.kind == Some("liveness") {
            return Err(Problem::Malformed(
                "a path that ends in a loop cannot be minimised".to_owned(),
            ));
        }
        let shorter = request.instance.minimise(property, request.actions, patience)?;
        let actions: Vec<_> = shorter.kept.iter().map(|&at| request.actions[at].clone()).collect();
        let request = TraceRequest {
            property: Some(property),
            actions: &actions,
            fingerprints: &[],
            ..*request
        };
        let mut trace = execute(&request)?;
        (trace.minimised, trace.minimal) = (true, Some(shorter.is_minimal));
        Ok(trace)
    })
}

/// Runs code that calls the model, and turns a panic into [`Problem::Panicked`].
pub(crate) fn catch_panics<T>(run: impl FnOnce() -> Result<T, Problem>) -> Result<T, Problem> {
    checker::search::guarded(run).unwrap_or_else(|error| Err(Problem::Panicked(error.to_string())))
}

fn execute(request: &TraceRequest<'_>) -> Result<Trace, Problem> {
    let instance = request.instance;
    let goal = instance.goals().into_iter().find(|goal| request.property == Some(goal.name));
    let property = request
        .property
        .filter(|_| goal.is_none())
        .map(|name| property(instance, name))
        .transpose()?;
    let mut walk = instance.begin();
    let mut builder = Builder::new(instance, &walk, request.with_next);
    while let Some((action, sent)) = walk.script() {
        builder.step(action, &sent, &walk);
    }
    let prefix_steps = walk.steps();
    for (index, action) in request.actions.iter().enumerate() {
        let (action, sent) = walk.take(action)?;
        let found = hex(walk.fingerprint());
        if let Some(expected) = request.fingerprints.get(index)
            && *expected != found
        {
            let step = walk.steps() - 1;
            return Err(stale(
                step,
                prefix_steps,
                &action,
                "leads to another state than when the path was saved",
            ));
        }
        builder.step(action, &sent, &walk);
    }
    let mut trace = builder.finish(request, property, prefix_steps);
    if let Some(goal) = goal {
        describe_loop(&mut trace, instance, goal, walk.final_loop(Some(goal.name)));
    }
    Ok(trace)
}

/// Makes a trace one about a goal, which is missed if the path ends in a loop.
fn describe_loop(
    trace: &mut Trace,
    instance: &dyn Instance,
    goal: GoalInfo,
    repeats: Option<LoopView>,
) {
    (trace.property, trace.kind, trace.statement) =
        (Some(goal.name), Some("liveness"), Some(goal.statement));
    trace.witness = None;
    trace.violation = repeats.as_ref().map(|_| trace.steps.len() as isize - 1);
    let no_loop = || format!("This path does not end in a loop that misses `{}`.", goal.name);
    trace.sentence = repeats.as_ref().map_or_else(no_loop, LoopView::conclusion);
    let missed = repeats.iter().map(|repeats| (repeats.first, "violated"));
    let spans = [(0, "not judged")].into_iter().chain(missed).collect();
    trace.properties.push(Judged {
        name: goal.name,
        kind: "liveness",
        statement: goal.statement,
        spans,
    });
    trace.initial.repeats = repeats.map(|steps| FinalLoop {
        network: network_of_event(instance, &trace.steps[steps.faults_end].action),
        steps,
    });
}

fn stale(step: usize, prefix_steps: usize, action: &Action, what: &str) -> Problem {
    let number = step_number(step, prefix_steps);
    Problem::Stale { step, message: format!("step {number} ({}) {what}", action.label) }
}

/// Collects the steps, messages and verdicts of a [`Trace`] while its path is executed.
#[derive(Clone)]
pub(super) struct Builder {
    properties: Vec<PropertyInfo>,
    /// All events so far.
    pub(super) path: Vec<Arc<Action>>,
    /// Number of steps before those in `trace_steps`.
    #[cfg(feature = "server")]
    pub(super) forgotten: usize,
    trace_steps: Vec<Step>,
    keyframes: std::collections::BTreeMap<usize, Value>,
    traffic: Traffic,
    judged: Vec<Judged>,
    /// For each state of the path, and for each property, whether the condition of the property is true in
    /// the state.
    satisfied: Vec<Arc<[bool]>>,
    initial: Value,
    latest: LatestState,
    picture: &'static str,
    first_fingerprint: String,
    actors: Vec<String>,
    /// For each actor, the index of the latest step in which it took part; `None` if there was no such step.
    last: Vec<Option<usize>>,
    next: Option<Vec<Vec<Next>>>,
}

impl Builder {
    pub(super) fn new(instance: &dyn Instance, walk: &Walk<'_>, with_next: bool) -> Builder {
        let view = walk.state();
        let actors: Vec<_> = view.actors.iter().map(|actor| actor.name.clone()).collect();
        let mut traffic = Traffic::new(actors.clone());
        let latest = LatestState::new(&view, walk.table(), traffic.begin(&view.network));
        let properties = instance.properties();
        let mut builder = Builder {
            path: Vec::new(),
            #[cfg(feature = "server")]
            forgotten: 0,
            trace_steps: Vec::new(),
            keyframes: std::collections::BTreeMap::new(),
            traffic,
            judged: properties.iter().map(Judged::new).collect(),
            satisfied: Vec::new(),
            initial: latest.whole(),
            latest,
            picture: kind_of_picture(&view),
            first_fingerprint: hex(walk.fingerprint()),
            last: vec![None; actors.len() + 1],
            actors,
            next: with_next.then(Vec::new),
            properties,
        };
        builder.judge(walk);
        builder
    }

    /// Returns a copy that can go on, without the descriptions of the steps so far.
    #[cfg(feature = "server")]
    pub(super) fn without_steps(&mut self) -> Builder {
        let described =
            (std::mem::take(&mut self.trace_steps), std::mem::take(&mut self.keyframes));
        let copy = Builder { forgotten: self.path.len(), ..self.clone() };
        (self.trace_steps, self.keyframes) = described;
        copy
    }

    fn judge(&mut self, walk: &Walk<'_>) {
        let satisfied = walk.satisfied();
        let index = self.satisfied.len();
        for ((judged, property), is) in self.judged.iter_mut().zip(&self.properties).zip(&satisfied)
        {
            judged.at(index, property, *is);
        }
        if let Some(next) = &mut self.next {
            next.push(describe_events(&self.properties, &satisfied, walk.possible()));
        }
        self.satisfied.push(satisfied.into());
    }

    pub(super) fn step(&mut self, action: Action, sent: &[SentView], walk: &Walk<'_>) {
        let index = self.path.len();
        self.path.push(Arc::new(action.clone()));
        let effects = self.traffic.step(index, &action, sent, &walk.vanished());
        let lane = self.traffic.lane(&action.actor);
        let causes = self.causes(index, lane, &effects);
        let (patch, changed) = self.latest.advance(walk.state(), walk.table(), effects.network);
        if (index + 1).is_multiple_of(KEYFRAME) {
            self.keyframes.insert(index + 1, self.latest.whole());
        }
        if let Some(next) = self.next.as_mut().and_then(|next| next.get_mut(index)) {
            next.iter_mut().for_each(|next| next.is_taken = next.action.is_same(&action));
        }
        self.trace_steps.push(Step {
            lane: (lane < self.actors.len()).then_some(lane),
            label: action.label.clone(),
            action,
            fingerprint: hex(walk.fingerprint()),
            changed,
            patch,
            sends: effects.sends,
            consumes: effects.consumes,
            how: effects.how,
            causes,
        });
        self.judge(walk);
    }

    /// Returns the steps that directly precede a step causally. If the network loses a message, no actor
    /// takes part in the step, so only the send of the message precedes it.
    fn causes(&mut self, index: usize, lane: usize, effects: &MessageEffects) -> Vec<usize> {
        let mut causes = Vec::new();
        if let Some(id) = effects.consumes {
            causes.extend(usize::try_from(self.traffic.messages[id].sent).ok());
        }
        if effects.how != Some("lost") {
            let actors = self.actors.len();
            let lanes = std::iter::once(&lane).chain(&effects.reached);
            for &lane in lanes.filter(|lane| **lane < actors) {
                if self.last[lane] != Some(index) {
                    causes.extend(self.last[lane].replace(index));
                }
            }
        }
        causes.sort_unstable();
        causes.dedup();
        causes
    }

    /// Returns the index of the first state that violates the `always` property `name`, or reaches the
    /// `sometimes` property `name`. For a `sometimes` property, prefers states after the `prefix_steps` of the scope's
    /// script, because a search has to reach the property there.
    fn shown(&self, name: &str, prefix_steps: usize) -> Option<usize> {
        let place = self.properties.iter().position(|property| property.name == name)?;
        let property = &self.properties[place];
        let is_sometimes = property.kind == checker::system::Kind::Sometimes;
        let first = if is_sometimes { prefix_steps } else { 0 };
        let mut states = (first..self.satisfied.len()).chain(0..first);
        states.find(|state| is_shown(property, self.satisfied[*state][place]))
    }

    /// Returns the `always` property that is violated earliest.
    fn first_violated(&self) -> Option<PropertyInfo> {
        let always = self.properties.iter().filter(|p| p.kind == checker::system::Kind::Always);
        let states = always.filter_map(|p| Some((self.shown(p.name, 0)?, p)));
        states.min_by_key(|(state, _)| *state).map(|(_, property)| *property)
    }

    pub(super) fn finish(
        self,
        request: &TraceRequest<'_>,
        property: Option<PropertyInfo>,
        prefix_steps: usize,
    ) -> Trace {
        let property = property.or_else(|| self.first_violated());
        let shown = property.and_then(|property| self.shown(property.name, prefix_steps));
        let sentence = sentence(property.as_ref(), shown, prefix_steps, &self.path);
        let witness = property.filter(|_| shown.is_some());
        let witness =
            witness.and_then(|property| request.instance.witness(property.name, request.actions));
        let view = self.picture.to_owned();
        Trace {
            schema: SCHEMA,
            handle: None,
            subject: request.subject.clone(),
            flaw: request.instance.bug().map(|bug| SeededBugView {
                summary: bug.summary,
                seen_in: bug.seen_in,
                excerpt: request.instance.excerpt(),
            }),
            bounds: Bounds(request.instance.bounds()),
            property: property.map(|property| property.name),
            kind: property.map(|property| property.kind.name()),
            statement: property.map(|property| property.statement),
            sentence,
            witness,
            prefix_steps,
            violation: shown.map(|state| state as isize - 1),
            minimised: false,
            minimal: None,
            lanes: self.traffic.lanes(),
            initial: Initial { state: self.initial, ..Initial::default() },
            fingerprint: self.first_fingerprint,
            steps: self.trace_steps,
            keyframes: self.keyframes,
            messages: self.traffic.messages,
            properties: self.judged,
            view,
            next: self.next,
        }
    }
}

fn sentence(
    property: Option<&PropertyInfo>,
    shown: Option<usize>,
    prefix_steps: usize,
    steps: &[Arc<Action>],
) -> String {
    let Some(property) = property else {
        return "No safety property is violated along this path.".to_owned();
    };
    let name = property.name;
    let is_always = property.kind == checker::system::Kind::Always;
    let verb = if is_always { "broken" } else { "reached" };
    match shown {
        Some(0) => format!("`{name}` is {verb} at the beginning."),
        Some(state) => {
            let number = step_number(state - 1, prefix_steps);
            format!("`{name}` is {verb} after step {number}, \"{}\".", steps[state - 1].label)
        }
        None if is_always => format!("`{name}` holds along this path."),
        None => format!("`{name}` is not reached along this path."),
    }
}

/// Describes each possible event, with the properties that it would violate or reach.
pub(crate) fn describe_events(
    properties: &[PropertyInfo],
    satisfied: &[bool],
    possible: Vec<Possible>,
) -> Vec<Next> {
    let next = |possible: Possible| {
        let Possible { action, fingerprint, satisfied: after } = possible;
        let (mut violates, mut breaks, mut reaches) = (Vec::new(), Vec::new(), Vec::new());
        for (index, property) in properties.iter().enumerate() {
            let is_new = satisfied[index] != after[index];
            match (property.kind, after[index]) {
                (checker::system::Kind::Always, false) => {
                    violates.push(property.name);
                    if is_new {
                        breaks.push(property.name);
                    }
                }
                (checker::system::Kind::Sometimes, true) if is_new => reaches.push(property.name),
                _ => {}
            }
        }
        let label = action.label.clone();
        let fingerprint = hex(fingerprint);
        Next { action, label, fingerprint, violates, breaks, reaches, is_taken: false }
    };
    possible.into_iter().map(next).collect()
}
