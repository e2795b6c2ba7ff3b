//! A path through a model, with everything that a page shows of it.
//!
//! The path is executed again from its actions, because saved states may be edited or outdated. The
//! page receives the first state, a patch for each step, and additionally a whole state every
//! [`KEYFRAME`] steps, so that it can compute any state with few patches.

mod build;
mod difference;
#[cfg(feature = "server")]
mod game;
mod messages;
mod observed;
mod states;

use std::collections::BTreeMap;

use registry::play::Cluster;
use registry::{Excerpt, LoopView, Scenario, WitnessView};
use serde::Serialize;
use serde_json::Value;

pub use build::{TraceRequest, minimised, trace};
pub(crate) use build::{catch_panics, describe_events, hex};
pub use difference::{Difference, SavedDifference, difference};
#[cfg(feature = "server")]
pub(crate) use game::Played;
pub(crate) use messages::Traffic;
pub use messages::{End, Message};
pub use observed::{CheckName, LogFindings, Observed, ObservedLine, ObservedRun, observed};
pub use states::Judged;
pub(crate) use states::state as state_json;

pub use crate::view_helpers::Bounds;
use crate::{Action, Subject};

/// Number of steps between two whole states in [`Trace::keyframes`]. It weighs the size of a trace against the number of
/// patches that the page applies for a jump. `FRAME` in `assets/trace/data.js` has to agree.
pub const KEYFRAME: usize = 64;

/// An executed path, as a page receives it.
#[derive(Clone, Debug, Serialize)]
pub struct Trace {
    /// Version of this JSON: [`SCHEMA`](crate::SCHEMA).
    pub schema: u32,
    /// Identifier of the trace on the server, by which a page asks for possible events without sending
    /// the path again. The server forgets old traces. `None` without a server.
    pub handle: Option<String>,
    /// The instance that the path belongs to.
    #[serde(flatten)]
    pub subject: Subject,
    /// Explains the seeded bug, if the instance has one.
    pub flaw: Option<SeededBugView>,
    /// Values of all bounds.
    pub bounds: Bounds,
    /// Name of the property that the path violates or reaches; `None` if the path was not made for a
    /// property.
    pub property: Option<&'static str>,
    /// Kind of the property: `always`, `sometimes` or `liveness`.
    pub kind: Option<&'static str>,
    /// Statement of the property as a sentence.
    pub statement: Option<&'static str>,
    /// One sentence that says where the path violates or reaches the property.
    pub sentence: String,
    /// Names the actors that violate or reach the property, and the steps in which they do so. `None` if the
    /// path neither violates nor reaches a property, or if the protocol offers no such explanation.
    pub witness: Option<WitnessView>,
    /// Number of steps that belong to the scope's script. They come first.
    pub prefix_steps: usize,
    /// Index of the first step after which the property is violated (or reached, for `sometimes`); -1
    /// if this is already true of the initial state.
    pub violation: Option<isize>,
    /// Whether the path was minimised, which removes the steps that the property does not need.
    pub minimised: bool,
    /// For a minimised path: whether it is proven that no single further step can be removed. `None` for
    /// other paths.
    pub minimal: Option<bool>,
    /// Columns of the space-time diagram: the actors by index, then one for all clients, if there are
    /// any.
    pub lanes: Vec<Lane>,
    /// The initial state, and what only some kinds of paths have.
    pub initial: Initial,
    /// Fingerprint of the initial state, in hexadecimal digits.
    pub fingerprint: String,
    /// The steps in their order, including those of the scope's script.
    pub steps: Vec<Step>,
    /// Whole states by index: 0 is the initial state, *i* + 1 the state after step *i*.
    pub keyframes: BTreeMap<usize, Value>,
    /// Every message of the path. The index of a message is its id.
    pub messages: Vec<Message>,
    /// Every property with its verdicts along the path.
    pub properties: Vec<Judged>,
    /// Kind of the table that the page draws for each state: `logs`, `ballots` or `epochs`; `none` if the
    /// protocol provides no table.
    pub view: String,
    /// Possible events of each state, by the state's index; `None` if they were not computed
    /// beforehand.
    pub next: Option<Vec<Vec<Next>>>,
}

/// The first state of a [`Trace`], with the parts that only a lasso, a lesson or a run of real servers has. In the JSON
/// they stand beside the fields of the state, as `docs/explorer-api.md` promises.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Initial {
    /// The state, to which the patch of the first step applies.
    #[serde(flatten)]
    pub state: Value,
    /// The loop in which a path about liveness ends.
    #[serde(rename = "loop", skip_serializing_if = "Option::is_none")]
    pub repeats: Option<FinalLoop>,
    /// The lesson that the path illustrates.
    #[serde(rename = "scenario", skip_serializing_if = "Option::is_none")]
    pub lesson: Option<Lesson>,
    /// Present if the path shows real servers. It then cannot be executed again, minimised or branched.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observed: Option<Observed>,
}

/// The loop of a lasso, with the network in which it repeats.
#[derive(Clone, Debug, Serialize)]
pub struct FinalLoop {
    /// The steps that repeat, and the goal that they miss.
    #[serde(flatten)]
    pub steps: LoopView,
    /// Describes the network that lasts after the faults have ended.
    pub network: String,
}

/// A scenario of a protocol, as the page teaches it.
#[derive(Clone, Debug, Serialize)]
pub struct Lesson {
    /// The name, the title and the summary.
    #[serde(flatten)]
    pub scenario: Scenario,
    /// A text for each step after the scope's script, which may be empty.
    pub notes: Vec<String>,
    /// The scenario with which a reader goes on.
    pub next: Option<Scenario>,
    /// What the ring of servers shows in each state; `None` for a protocol without free play.
    pub cluster: Option<Cluster>,
}

/// Explains a seeded bug.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SeededBugView {
    /// Describes what the code does wrong.
    pub summary: &'static str,
    /// Names a real system that had this bug.
    pub seen_in: &'static str,
    /// Lines of the algorithm that the bug changes; `None` if they are not known.
    pub excerpt: Option<Excerpt>,
}

/// A column of the space-time diagram.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Lane {
    /// Name of the actor, or `client`.
    pub name: String,
    /// Whether the column stands for the clients, which have no state.
    pub client: bool,
}

/// One step of the path: an event with its effects.
#[derive(Clone, Debug, Serialize)]
pub struct Step {
    /// The event that happens in this step.
    pub action: Action,
    /// Index in [`Trace::lanes`] of the actor to which the event happens; `None` if there is no such actor.
    pub lane: Option<usize>,
    /// The event as one line of text.
    pub label: String,
    /// Fingerprint of the state after the step.
    pub fingerprint: String,
    /// Indices of the actors whose state, timers or storage changed.
    pub changed: Vec<usize>,
    /// Changes from the previous state to the next, as a JSON patch (RFC 6902) with `add`, `remove` and
    /// `replace`.
    pub patch: json_patch::Patch,
    /// Ids of the messages that are sent in this step.
    pub sends: Vec<usize>,
    /// Id of the message in flight that the event delivers, loses or copies.
    pub consumes: Option<usize>,
    /// What happens to the message in `consumes`: `delivered`, `lost`, or `copied` (delivered while a copy
    /// stays in flight).
    pub how: Option<&'static str>,
    /// Indices of the steps that directly precede this one causally: the previous step of each actor
    /// that takes part in this one, and the step that sent the message in `consumes`.
    pub causes: Vec<usize>,
}

/// An event that can happen in a state.
#[derive(Clone, Debug, Serialize)]
pub struct Next {
    /// The event that can happen.
    pub action: Action,
    /// The event as one line of text.
    pub label: String,
    /// Fingerprint of the state that the event leads to.
    pub fingerprint: String,
    /// Names of the `always` properties that are violated in the next state.
    pub violates: Vec<&'static str>,
    /// Names of those properties in `violates` that still hold before the event.
    pub breaks: Vec<&'static str>,
    /// Names of the `sometimes` properties that the next state reaches and the current one does not.
    pub reaches: Vec<&'static str>,
    /// Whether this event is the next step of the path.
    pub is_taken: bool,
}

impl Trace {
    /// Returns the events after the scope's script.
    pub fn actions(&self) -> impl Iterator<Item = Action> {
        self.steps[self.prefix_steps..].iter().map(|step| step.action.clone())
    }
}
