//! States and events for code that does not know the protocol's types: as structured JSON, and as short texts
//! for people.

pub(crate) mod default_texts;
pub(crate) mod picture;
pub(crate) mod table;

use checker::system::Spent;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use self::picture::Picture;

/// An event as texts and JSON, for reports, saved files and the explorer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct EventView {
    /// Name of the event's type; see [`EventKind`](checker::system::EventKind).
    pub kind: String,
    /// Name of the actor to which the event happens.
    pub actor: String,
    /// Name of the message's sender, if the event concerns a message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Message that the event concerns, if there is one. For the kind `client`: the client's command.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<Value>,
    /// Timer that fires, or a random choice as a pair: the name that the actor gave to the choice, and the
    /// chosen value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detail: Option<Value>,
    /// For a round, which is a timeout or command with all messages that follow from it: names of the other
    /// actors that receive these messages. Absent for other events.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub peers: Option<Vec<String>>,
    /// Messages that the event sends to clients. Empty if the event was not executed. Comparisons of events
    /// ignore these messages, because they follow from the event.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub answers: Vec<MessageView>,
    /// Description of the event in one line.
    #[serde(default)]
    pub label: String,
}

impl EventView {
    /// Parses an event from JSON, in the form that saved counterexamples have.
    ///
    /// # Errors
    /// The text is not the JSON of an event.
    pub fn from_json(text: &str) -> Result<EventView, serde_json::Error> {
        serde_json::from_str(text)
    }

    /// Returns the description of the event, followed by a line for each answer to a client.
    pub fn lines(&self) -> Vec<String> {
        let answer = |answer: &MessageView| match answer.from == self.actor {
            true => format!("→ {}: {}", answer.to, answer.label),
            // Names the sender, because it is not `self.actor`. This is possible if the event includes
            // messages between several actors.
            false => format!("{} → {}: {}", answer.from, answer.to, answer.label),
        };
        std::iter::once(self.label.clone()).chain(self.answers.iter().map(answer)).collect()
    }

    /// Whether both values describe the same event. Labels and answers are not compared.
    pub fn is_same(&self, other: &EventView) -> bool {
        let EventView { kind, actor, from, message, detail, peers, answers: _, label: _ } = self;
        // A file does not tell a message or timer `()`, which is null, from none.
        let same = |one: &Option<Value>, other: &Option<Value>| {
            one.as_ref().unwrap_or(&Value::Null) == other.as_ref().unwrap_or(&Value::Null)
        };
        *kind == other.kind
            && *actor == other.actor
            && *from == other.from
            && same(message, &other.message)
            && same(detail, &other.detail)
            && *peers == other.peers
    }
}

/// A message as texts and JSON.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MessageView {
    /// Name of the sender.
    pub from: String,
    /// Name of the receiver.
    pub to: String,
    /// Content of the message.
    pub message: Value,
    /// Content of the message in a few words.
    #[serde(default)]
    pub label: String,
}

/// State of one actor as texts and JSON.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ActorView {
    /// Name of the actor.
    pub name: String,
    /// Whether the actor has crashed and not restarted yet.
    pub crashed: bool,
    /// Local state of the actor; null while the actor is crashed.
    pub state: Value,
    /// Timers that are set; null while the actor is crashed.
    pub timers: Value,
    /// Data that the actor has written to stable storage; null if there is none.
    pub storage: Value,
    /// Fields of the local state as pairs of name and value, short enough for a terminal.
    #[serde(skip)]
    pub fields: Vec<(String, String)>,
}

/// A message that was sent during a step, and whether it arrives.
#[derive(Clone, Debug, PartialEq)]
pub struct SentView {
    /// Sender, receiver and content.
    pub message: MessageView,
    /// Whether the message arrives in this step. `None` if the message is put on the network, where a later
    /// step delivers or loses it. Messages between an actor and a client are never put on the network, and
    /// neither are those of a round, which is a single event that includes all messages it leads to.
    pub arrives: Option<bool>,
}

/// Messages that a step removed without delivering them. Messages that were sent in the same step can be
/// among them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Vanished {
    /// Messages that were dropped by the network, or lost with their connection.
    pub lost: Vec<MessageView>,
    /// Messages that were taken off the network because they can no longer have an effect, or because a bound
    /// forbids to deliver them.
    pub obsolete: Vec<MessageView>,
}

/// State of a system as texts and JSON. Reports contain this JSON as the `state` of a step.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct StateView {
    /// States of the actors, in the order of their indexes.
    pub actors: Vec<ActorView>,
    /// Messages that are in flight.
    pub network: Vec<MessageView>,
    /// Auxiliary history: facts about the past that the protocol records for its properties.
    pub history: Value,
    /// For each bound on faults, timers and commands, how much of it is used up; null in a state without bounds.
    pub spent: Option<Spent>,
    /// Picture of the state in the protocol's own form; see [`Describe::view`](super::Describe::view).
    #[serde(skip)]
    pub view: Option<Picture>,
}

impl StateView {
    /// Returns a state of which only the actors are known.
    pub fn of_actors(actors: Vec<ActorView>) -> StateView {
        StateView { actors, network: Vec::new(), history: Value::Null, spent: None, view: None }
    }
}

/// Explanation that names the actors that violate an `always` property, or reach a `sometimes` property, at
/// the end of a path.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WitnessView {
    /// The explanation in one sentence, without a full stop.
    pub sentence: String,
    /// Actors that the sentence names, in order.
    pub places: Vec<PlaceView>,
    /// Whether the protocol has no sentence of its own for the property, so that `sentence` only names the property.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_default: bool,
    /// The first step in which the seeded bug makes a visible difference. Its text continues the name of the actor, as
    /// in "S1 has forgotten its vote". `None` without a bug, or if no step shows a difference.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bug_effect: Option<PlaceView>,
    /// Without a seeded bug, at most three steps that matter for a violation, in their order. Each text continues the
    /// name of the actor, and states a fact of the path, which need not be the cause.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub marks: Vec<PlaceView>,
    /// What to declare if the violation is a part of the design, in a sentence without a full stop.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hint: Option<String>,
}

/// Actor that the sentence of a [`WitnessView`] names, with a statement about the actor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PlaceView {
    /// Name of the actor; null if the statement was true before any event, so that no actor caused it.
    pub actor: Option<String>,
    /// Number of steps after which the statement became true, including the steps of the scope's script; 0 is
    /// the initial state.
    pub step: usize,
    /// Statement about the actor in a few words, such as "became leader of term 2".
    pub what: String,
}

impl PlaceView {
    /// Creates a statement about an actor.
    pub fn new(actor: &str, step: usize, what: String) -> PlaceView {
        PlaceView { actor: Some(actor.to_owned()), step, what }
    }
}

/// Formats the number of a step for people: `s1`, `s2`… in the scope's script, and `1`, `2`… after it.
/// `index` is the position of the step in the whole path, from 0.
pub fn step_number(index: usize, prefix_steps: usize) -> String {
    match index.checked_sub(prefix_steps) {
        Some(behind) => (behind + 1).to_string(),
        None => format!("s{}", index + 1),
    }
}

/// Converts a value to JSON. Maps whose keys are not strings have no JSON form; such a value is replaced by
/// the text of the error.
pub(super) fn json<T: Serialize>(value: &T) -> Value {
    serde_json::to_value(value).unwrap_or_else(|error| Value::String(error.to_string()))
}

/// Formats JSON in few characters: without quotes, and without braces around the name of a variant.
pub fn compact(value: &Value) -> String {
    match value {
        Value::Null => "-".to_owned(),
        Value::String(text) => text.clone(),
        Value::Array(items) => {
            format!("[{}]", items.iter().map(compact).collect::<Vec<_>>().join(" "))
        }
        Value::Object(fields) => {
            let pairs: Vec<_> = fields
                .iter()
                .map(|(name, value)| match value {
                    // The JSON of an enum variant with fields: an object with a single key, the variant's
                    // name.
                    Value::Object(_) if fields.len() == 1 => format!("{name}({})", compact(value)),
                    _ => format!("{name} {}", compact(value)),
                })
                .collect();
            pairs.join(", ")
        }
        other => other.to_string(),
    }
}

/// Returns the fields of an object as pairs of name and short value. Any other value becomes a single field
/// `state`.
pub(super) fn top_level_fields(value: &Value) -> Vec<(String, String)> {
    match value {
        Value::Object(fields) => {
            fields.iter().map(|(name, value)| (name.clone(), compact(value))).collect()
        }
        other => vec![("state".to_owned(), compact(other))],
    }
}
