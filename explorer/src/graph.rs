//! The graph of a small instance: its states by depth, and the events that lead from one to another.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use checker::fingerprint::Fingerprint;
use checker::system::Kind;
use registry::{Instance, Mark, Possible, PropertyInfo, Walk};
use serde::Serialize;

use crate::trace::{catch_panics, hex};
use crate::{Action, Problem, SCHEMA, Subject};

/// Largest number of states that are drawn, so that the page stays legible and quick. A larger graph shows only the
/// first levels.
const MOST_STATES: usize = 4_000;

/// Time after which the search ends with the states that it has found, because the page waits for the answer.
const TIME_LIMIT: Duration = Duration::from_secs(20);

/// The states of an instance and the events between them.
#[derive(Serialize)]
pub(crate) struct Graph {
    schema: u32,
    #[serde(flatten)]
    subject: Subject,
    /// Number of steps in the scope's script, which lead to the first state of the graph.
    prefix_steps: usize,
    /// Whether the graph contains every reachable state.
    complete: bool,
    /// States in the order in which a breadth-first search finds them.
    states: Vec<Node>,
    /// Events as (source, target, label): indices into `states`, `states` and `labels`.
    events: Vec<(usize, usize, usize)>,
    labels: Vec<String>,
}

/// A state in the graph.
#[derive(Serialize)]
struct Node {
    fingerprint: String,
    /// Number of events from the first state to this one, on a shortest path.
    level: usize,
    /// Index of the state from which the search first reached this one; `None` for the first state.
    parent: Option<usize>,
    /// Event that led from `parent` to this state.
    action: Option<Action>,
    /// Names of the `always` properties that are violated in this state.
    violates: Vec<&'static str>,
}

/// A breadth-first search that builds a [`Graph`].
struct GraphSearch {
    graph: Graph,
    properties: Vec<PropertyInfo>,
    places: HashMap<Fingerprint, usize>,
    labels: HashMap<String, usize>,
    marks: Vec<Mark>,
}

/// Explores an instance breadth-first, up to [`MOST_STATES`] states or for [`TIME_LIMIT`].
///
/// # Errors
/// The model panics.
pub(crate) fn graph(instance: &dyn Instance, subject: &Subject) -> Result<Graph, Problem> {
    catch_panics(|| explored(instance, subject))
}

fn explored(instance: &dyn Instance, subject: &Subject) -> Result<Graph, Problem> {
    let mut walk = instance.begin();
    while walk.script().is_some() {}
    let graph = Graph {
        schema: SCHEMA,
        subject: subject.clone(),
        prefix_steps: walk.steps(),
        complete: true,
        states: Vec::new(),
        events: Vec::new(),
        labels: Vec::new(),
    };
    let (places, labels) = (HashMap::new(), HashMap::new());
    let mut search =
        GraphSearch { graph, properties: instance.properties(), places, labels, marks: Vec::new() };
    search.add_state(&walk, walk.fingerprint(), &walk.satisfied(), None);
    let until = Instant::now() + TIME_LIMIT;
    for place in 0.. {
        if place == search.marks.len() {
            break;
        }
        if Instant::now() > until {
            search.graph.complete = false;
            break;
        }
        search.expand(&mut walk, place)?;
    }
    Ok(search.graph)
}

impl GraphSearch {
    /// Adds the current state of the walk to the graph and returns its index.
    fn add_state(
        &mut self,
        walk: &Walk<'_>,
        fingerprint: Fingerprint,
        satisfied: &[bool],
        from: Option<(usize, Action)>,
    ) -> usize {
        let place = self.marks.len();
        let violated = self.properties.iter().zip(satisfied);
        let violated = violated.filter(|(one, is)| one.kind == Kind::Always && !**is);
        let (parent, action) = from.unzip();
        self.graph.states.push(Node {
            fingerprint: hex(fingerprint),
            level: parent.map_or(0, |parent| self.graph.states[parent].level + 1),
            parent,
            action,
            violates: violated.map(|(property, _)| property.name).collect(),
        });
        self.places.insert(fingerprint, place);
        self.marks.push(walk.mark());
        place
    }

    fn expand(&mut self, walk: &mut Walk<'_>, from: usize) -> Result<(), Problem> {
        walk.resume(&self.marks[from]);
        for Possible { action, fingerprint, satisfied } in walk.possible() {
            let to = match self.places.get(&fingerprint) {
                Some(known) => *known,
                None if self.marks.len() >= MOST_STATES => {
                    self.graph.complete = false;
                    continue;
                }
                None => {
                    walk.resume(&self.marks[from]);
                    walk.take(&action)?;
                    let from = Some((from, action.clone()));
                    self.add_state(walk, fingerprint, &satisfied, from)
                }
            };
            let next = self.labels.len();
            let label = *self.labels.entry(action.label.clone()).or_insert(next);
            if label == next {
                self.graph.labels.push(action.label);
            }
            self.graph.events.push((from, to, label));
        }
        Ok(())
    }
}
