//! The steps after which driven servers differed from a model, as a trace. Only the model executes them, so no adapter
//! is needed.

use std::collections::{BTreeMap, HashMap};

use registry::{EventView, Handlers, SavedBound, StateView, Stepped, Vanished};
use serde::Deserialize;
use serde_json::Value;

use super::observed::{ObservedRun, ObservedStep, of_steps};
use super::{Bounds, Trace, catch_panics};
use crate::{Problem, Registry, Subject};

/// Number of differences that the head of the page lists, so that the diagram stays in sight.
const MOST_SHOWN: usize = 5;

/// What a page needs to know of the steps after which servers differed from a model.
#[derive(Deserialize)]
pub struct SavedDifference {
    /// Name of the model.
    pub protocol: String,
    /// Name of its scope.
    pub scope: String,
    /// Values of all bounds.
    pub bounds: BTreeMap<String, SavedBound>,
    /// The events of the path.
    pub steps: Vec<EventView>,
    /// The differences in the last step.
    #[serde(default)]
    pub differences: Vec<Difference>,
}

/// A field or a message in which the servers differed from the model.
#[derive(Deserialize)]
pub struct Difference {
    /// The difference in words, without a full stop.
    pub sentence: String,
}

impl SavedDifference {
    /// Reads a file of `drive --save`, or a report of `drive` in JSON.
    ///
    /// # Errors
    /// The JSON has another form.
    pub fn read(file: &Value) -> Result<SavedDifference, Problem> {
        SavedDifference::deserialize(file.get("failure").unwrap_or(file))
            .map_err(|error| Problem::Malformed(format!("this is no saved difference: {error}")))
    }
}

/// Executes the steps of a difference in the model, and returns their trace.
///
/// # Errors
/// The difference names something that does not exist, or has a step that is impossible in the model.
pub fn difference(registry: Registry, saved: SavedDifference) -> Result<Trace, Problem> {
    let SavedDifference { protocol, scope, bounds, steps, differences } = saved;
    let subject = Subject { protocol, scope: Some(scope), set: bounds, bug: None };
    let instance = subject.instance(registry)?;
    let handlers = instance.handlers();
    let sentences = differences.iter().take(MOST_SHOWN).map(|one| format!("{}.", one.sentence));
    let more = match differences.len().saturating_sub(MOST_SHOWN) {
        0 => String::new(),
        more => format!("The saved file has {more} more. "),
    };
    let last = format!("{more}The page shows the states and messages of the model.");
    catch_panics(|| {
        let started = handlers.start();
        let run = ObservedRun {
            protocol: subject.protocol,
            headline: match steps.len() {
                0 => "The servers differ from the model when they start.".to_owned(),
                step => format!("The servers differ from the model in step {step}."),
            },
            details: sentences.chain([last]).collect(),
            initial: state(handlers, &started),
            lines: Vec::new(),
            is_violation: true,
            logs: None,
        };
        let network: Vec<_> =
            started.sent.iter().filter_map(|one| handlers.message_view(one)).collect();
        let trace = of_steps(run, &network, execute(handlers, started, &steps)?);
        Ok(Trace {
            subject: Subject::of(registry, &*instance),
            bounds: Bounds(instance.bounds()),
            ..trace
        })
    })
}

fn execute(
    handlers: Handlers<'_>,
    mut now: Stepped,
    wanted: &[EventView],
) -> Result<Vec<ObservedStep>, Problem> {
    let sent_by = |stepped: &Stepped| -> Vec<_> {
        stepped.sent.iter().filter_map(|one| one.message.zip(handlers.message_view(one))).collect()
    };
    let (mut known, mut steps) = (HashMap::<_, _>::from_iter(sent_by(&now)), Vec::new());
    for (step, view) in wanted.iter().enumerate() {
        let mut events = handlers.single_events(&now.state).into_iter();
        let event = events.find(|event| handlers.event_view(event).is_same(view));
        now = event.and_then(|event| handlers.step(&now.state, &event)).ok_or_else(|| {
            let message = format!("step {} ({}) is impossible in the model", step + 1, view.label);
            Problem::Stale { step, message }
        })?;
        let sent = sent_by(&now);
        known.extend(sent.clone());
        let lost = now.lost.iter().filter_map(|lost| known.get(lost).cloned()).collect();
        steps.push(ObservedStep {
            event: view.clone(),
            sent: sent.into_iter().map(|(_, message)| message).collect(),
            vanished: Vanished { lost, ..Vanished::default() },
            after: state(handlers, &now),
        });
    }
    Ok(steps)
}

fn state(handlers: Handlers<'_>, stepped: &Stepped) -> StateView {
    let actors =
        (0..handlers.names().len()).map(|actor| handlers.actor_view(&stepped.state, actor));
    StateView::of_actors(actors.collect())
}
