//! A run of real servers as a trace. Its steps are lines of their logs, and its states are those with which a model
//! explains the lines. Such a trace cannot be executed again, minimised or branched.

use std::collections::BTreeMap;

use registry::{EventView, MessageView, SentView, StateView, Vanished};
use serde::Serialize;
use serde_json::Value;

use super::messages::Traffic;
use super::states::{LatestState, kind_of_picture};
use super::{Bounds, Initial, KEYFRAME, Step, Trace};
use crate::{SCHEMA, Subject};

/// Some lines of the logs of real servers.
#[derive(Clone, Debug)]
pub struct ObservedRun {
    /// Name of the model.
    pub protocol: String,
    /// The verdict as a sentence.
    pub headline: String,
    /// Further sentences about the verdict.
    pub details: Vec<String>,
    /// The state before the first line.
    pub initial: StateView,
    /// The lines, in an order in which each message is sent before it is received.
    pub lines: Vec<ObservedLine>,
    /// Whether the verdict is a violation, which the last line shows.
    pub is_violation: bool,
    /// What trace validation has found; `None` for the steps of `drive`.
    pub logs: Option<LogFindings>,
}

/// What a trace of real servers has beyond that of a model.
#[derive(Clone, Debug, Serialize)]
pub struct Observed {
    /// Further sentences about the verdict.
    pub details: Vec<String>,
    /// What trace validation has found; `None` for the steps of `drive`.
    #[serde(flatten)]
    pub logs: Option<LogFindings>,
}

/// What trace validation has found in the logs of servers.
#[derive(Clone, Debug, Serialize)]
pub struct LogFindings {
    /// The leaders and elections of each cluster, as the program describes them for `assets/trace/leaders-timeline.js`.
    pub accounts: Vec<Value>,
    /// The line and the fields that the model cannot explain, as the program describes them for `assets/trace/verdict.js`.
    pub refusal: Option<Value>,
    /// The check of the page's outcome that is about these logs.
    pub check: CheckName,
    /// Sentences that say what the servers did during a violation in the history of the clients.
    pub explanations: Vec<String>,
}

/// Identifies a [check](crate::CheckView) of an outcome.
#[derive(Clone, Debug, Serialize)]
pub struct CheckName {
    /// Name of the check's class.
    pub class: String,
    /// Name of the check within its class.
    pub name: String,
}

/// A line of a log.
#[derive(Clone, Debug)]
pub struct ObservedLine {
    /// The event of the line, of the kind `deliver` if it receives a message.
    pub event: EventView,
    /// The message that the line sends.
    pub sent: Option<MessageView>,
    /// The state after the line.
    pub after: StateView,
}

/// An event with all its effects.
pub(super) struct ObservedStep {
    pub(super) event: EventView,
    pub(super) sent: Vec<MessageView>,
    pub(super) vanished: Vanished,
    pub(super) after: StateView,
}

/// Returns the trace that shows a run of real servers.
pub fn observed(mut run: ObservedRun) -> Trace {
    let network = sent_before(&run.lines);
    let step = |ObservedLine { event, sent, after }| ObservedStep {
        event,
        sent: Vec::from_iter(sent),
        vanished: Vanished::default(),
        after,
    };
    let steps = run.lines.drain(..).map(step).collect();
    of_steps(run, &network, steps)
}

/// Returns a trace with these steps instead of the lines of `run`. `network` is in flight at the beginning.
pub(super) fn of_steps(
    run: ObservedRun,
    network: &[MessageView],
    observed: Vec<ObservedStep>,
) -> Trace {
    let names: Vec<_> = run.initial.actors.iter().map(|actor| actor.name.clone()).collect();
    let mut traffic = Traffic::new(names.clone());
    let mut current = LatestState::new(&run.initial, None, traffic.begin(network));
    let (initial, mut steps, mut keyframes) = (current.whole(), Vec::new(), BTreeMap::new());
    let mut latest = vec![None; names.len() + 1];
    for (index, ObservedStep { event, sent, vanished, after }) in observed.into_iter().enumerate() {
        let sent =
            Vec::from_iter(sent.into_iter().map(|message| SentView { message, arrives: None }));
        let (effects, lane) =
            (traffic.step(index, &event, &sent, &vanished), traffic.lane(&event.actor));
        let sending =
            effects.consumes.and_then(|id| usize::try_from(traffic.messages[id].sent).ok());
        let (patch, changed) = current.advance(after, None, effects.network);
        if (index + 1).is_multiple_of(KEYFRAME) {
            keyframes.insert(index + 1, current.whole());
        }
        steps.push(Step {
            lane: (lane < names.len()).then_some(lane),
            label: event.label.clone(),
            action: event,
            fingerprint: index.to_string(),
            changed,
            patch,
            sends: effects.sends,
            consumes: effects.consumes,
            how: effects.how,
            causes: sending.into_iter().chain(latest[lane].replace(index)).collect(),
        });
    }
    let observed = Observed { details: run.details, logs: run.logs };
    Trace {
        schema: SCHEMA,
        handle: None,
        subject: Subject {
            protocol: run.protocol,
            scope: Some("logs of real servers".to_owned()),
            ..Subject::default()
        },
        flaw: None,
        bounds: Bounds(Vec::new()),
        property: None,
        kind: None,
        statement: None,
        sentence: run.headline,
        witness: None,
        prefix_steps: 0,
        violation: run.is_violation.then(|| steps.len() as isize - 1),
        minimised: false,
        minimal: None,
        lanes: traffic.lanes(),
        view: kind_of_picture(&run.initial).to_owned(),
        initial: Initial { state: initial, observed: Some(observed), ..Initial::default() },
        fingerprint: String::new(),
        steps,
        keyframes,
        messages: traffic.messages,
        properties: Vec::new(),
        next: None,
    }
}

/// Returns the messages that some line receives, and that no earlier line sends.
fn sent_before(lines: &[ObservedLine]) -> Vec<MessageView> {
    let (mut known, mut earlier) = (Vec::new(), Vec::new());
    for ObservedLine { event, sent, .. } in lines {
        known.extend(sent.clone());
        if let (Some(from), Some(message)) = (event.from.clone(), event.message.clone()) {
            let label = message
                .as_object()
                .and_then(|kind| kind.values().next()?.as_str())
                .unwrap_or_default()
                .to_owned();
            let received = MessageView { from, to: event.actor.clone(), message, label };
            if !known.contains(&received) {
                known.push(received.clone());
                earlier.push(received);
            }
        }
    }
    earlier
}
