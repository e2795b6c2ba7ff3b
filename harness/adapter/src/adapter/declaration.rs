//! The answer to `begin`, in which an adapter says what it supports.

use base::answers::is_log_line;
use base::spelling::{self, whole_number};
use serde_json::Value;

use super::LOG_LINE;

/// Highest number of an adapter's own events, because a system has a fixed number of bounds.
pub(crate) const MOST_EVENTS: usize = 16;

// These bounds exist only if they are set.
pub(crate) const DRIFT: &str = "drift";
pub(crate) const DOWN: &str = "down";

/// One of the adapter's own events.
#[derive(Clone, Debug)]
pub(crate) struct OwnEvent {
    pub(crate) name: &'static str,
    /// The default of its bound.
    pub(crate) bound: u8,
    /// Name of the `sometimes` property that it has had an effect.
    pub(crate) goal: &'static str,
    /// Whether the adapter or the user has set its bound above 0.
    pub(crate) is_asked_for: bool,
}

/// The answer to `begin`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Declaration {
    pub(crate) is_ordered: bool,
    pub(crate) reconnects: bool,
    pub(crate) copies: bool,
    pub(crate) has_clients: bool,
    pub(crate) has_calls: bool,
    pub(crate) judges: bool,
    /// Whether the order of the keys in a message counts.
    pub(crate) has_key_order: bool,
    pub(crate) has_several_leaders: bool,
    /// Whether no server may apply a command twice.
    pub(crate) is_at_most_once: bool,
    /// Whether the servers have threads or tasks, whose stacks no dump can show.
    pub(crate) has_threads: bool,
    /// Whether each server has a virtual clock, which the request `wait` runs.
    pub(crate) has_virtual_time: bool,
    /// Whether a majority is enough to recover, or all servers are needed; `None` if the adapter does not say.
    pub(crate) recovers_with_majority: Option<bool>,
    /// Whether the bound [`DRIFT`] exists, so that timers can have durations.
    pub(crate) has_clocks: bool,
    /// Whether the bound [`DOWN`] exists.
    pub(crate) limits_down: bool,
    pub(crate) events: Vec<OwnEvent>,
    /// Other defaults for bounds, as pairs of name and value.
    pub(crate) bounds: Vec<(String, String)>,
}

impl Declaration {
    pub(crate) fn index_of(&self, event: &str) -> Option<usize> {
        self.events.iter().position(|known| known.name == event)
    }

    pub(crate) fn sets(&self, bound: &str) -> bool {
        self.bounds.iter().any(|(name, _)| name == bound)
    }

    /// Notes for which events and optional bounds the adapter's `bounds` ask, or the bounds that a user has `set`.
    pub(crate) fn note_bounds(&mut self, set: &[(String, String)]) {
        for (name, value) in self.bounds.iter().chain(set) {
            let is_bound = self.events.iter().all(|event| event.name != name);
            self.has_clocks |= is_bound && name == DRIFT;
            self.limits_down |= is_bound && name == DOWN;
            let named = self.events.iter_mut().filter(|event| event.name == name);
            named.for_each(|event| event.is_asked_for = value != "0");
        }
    }

    /// Reads the answer. An error says what is wrong with it.
    pub(crate) fn read(answer: &Value) -> Result<Declaration, String> {
        if !answer.is_object() {
            return Err("it is not an object".to_owned());
        }
        if is_log_line(answer) {
            return Err(LOG_LINE.to_owned());
        }
        let value_of = |name: &str| spelling::field(answer, name).unwrap_or(&Value::Null);
        let choice = |field: &str, yes: Value, no: Value| match value_of(field) {
            value if *value == yes => Ok(true),
            value if *value == no || value.is_null() => Ok(false),
            _ if no.is_null() => Err(format!("`{field}` is not {yes}")),
            _ => Err(format!("`{field}` is neither {yes} nor {no}")),
        };
        let entries = |field: &str| match value_of(field) {
            Value::Null => Ok(Vec::new()),
            Value::Object(entries) => Ok(entries.iter().collect()),
            _ => Err(format!("`{field}` is not an object with a value for each name")),
        };
        let event = |(name, bound): (&String, &Value)| {
            let bound = whole_number(bound).and_then(|bound| u8::try_from(bound).ok());
            let bound = bound.ok_or(format!("the bound of `{name}` is no number from 0 to 255"))?;
            // Leaks the names, because those of bounds and properties are static.
            let goal = format!("{name} has an effect").leak();
            Ok::<_, String>(OwnEvent {
                name: name.clone().leak(),
                bound,
                goal,
                is_asked_for: bound > 0,
            })
        };
        let events = entries("events")?;
        if events.len() > MOST_EVENTS {
            return Err(format!("it has more than {MOST_EVENTS} `events`"));
        }
        let bounds = entries("bounds")?.into_iter();
        Ok(Declaration {
            is_ordered: choice("network", "ordered".into(), "unordered".into())?,
            reconnects: choice("reconnects", true.into(), false.into())?,
            copies: choice("copies", true.into(), false.into())?,
            has_clients: choice("clients", "register".into(), Value::Null)?,
            has_calls: choice("calls", true.into(), false.into())?,
            judges: choice("judges", true.into(), false.into())?,
            has_several_leaders: choice("several_leaders", true.into(), false.into())?,
            is_at_most_once: value_of("at_most_once") == true,
            has_threads: value_of("threads") == true,
            has_key_order: value_of("key_order") == true,
            has_virtual_time: value_of("virtual_time") == true,
            recovers_with_majority: (value_of("recovers_with").is_string())
                .then(|| choice("recovers_with", "majority".into(), "all".into()))
                .transpose()?,
            has_clocks: false,
            limits_down: false,
            events: events.into_iter().map(event).collect::<Result<_, _>>()?,
            bounds: bounds.map(|(name, value)| (name.clone(), registry::compact(value))).collect(),
        })
    }
}
