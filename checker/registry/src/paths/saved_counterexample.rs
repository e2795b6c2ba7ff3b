//! Counterexamples on disk, with everything that is needed to execute them again.

use std::collections::BTreeMap;
use std::fmt;

use serde::de::{self, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

use crate::bounds::BoundSetting;
use crate::view::{EventView, WitnessView};

/// Version of all JSON that Quorate writes. Within a version, fields may be added, but existing fields do not
/// change.
pub const SCHEMA: u32 = 1;

/// A saved path, and the instance in which it is possible. The path leads to a violation, or to an example of
/// a `sometimes` property.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SavedCounterexample {
    /// Version of the file's format; see [`SCHEMA`].
    pub schema: u32,
    /// Name of the protocol.
    pub protocol: String,
    /// Name of the scope. The scope's script defines the first steps of the path.
    pub scope: String,
    /// Value of every bound, including the bounds that `--set` changed.
    pub bounds: BTreeMap<String, SavedBound>,
    /// Name of the seeded bug that is switched on.
    pub bug: Option<String>,
    /// Name of the property that the last state violates, or satisfies if the property is a `sometimes`.
    pub property: String,
    /// Number of steps at the beginning of `steps` that belong to the scope's script. The length of a
    /// counterexample does not include them.
    #[serde(default)]
    pub prefix_steps: usize,
    /// State before the first step. Quorate ignores this state when it executes the path again.
    #[serde(default)]
    pub initial: Value,
    /// Events of the path, each with the state after it.
    pub steps: Vec<SavedStep>,
}

/// A counterexample as it is written to a file: together with a sentence that names the actors that violate
/// the property. Quorate ignores this sentence when it reads the file.
#[derive(Clone, Debug, Serialize)]
pub struct Explained<'a> {
    #[serde(flatten)]
    pub(crate) counterexample: &'a SavedCounterexample,
    pub(crate) witness: Option<WitnessView>,
}

/// One step of a saved path.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SavedStep {
    /// Event of the step.
    pub action: EventView,
    /// State after the event. Quorate ignores this state when it executes the path again.
    #[serde(default)]
    pub state: Value,
}

/// Value of a bound in a saved file: a number, or the name of a value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum SavedBound {
    /// Value of a bound whose values have no names.
    Number(u8),
    /// Name of the bound's value.
    Name(String),
}

impl From<BoundSetting> for SavedBound {
    fn from(setting: BoundSetting) -> SavedBound {
        match setting.name {
            Some(name) => SavedBound::Name(name.to_owned()),
            None => SavedBound::Number(setting.number),
        }
    }
}

impl fmt::Display for SavedBound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SavedBound::Number(number) => write!(f, "{number}"),
            SavedBound::Name(name) => f.write_str(name),
        }
    }
}

// Implemented by hand, because the errors of a derived implementation would not say which values are
// possible.
impl<'de> Deserialize<'de> for SavedBound {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<SavedBound, D::Error> {
        deserializer.deserialize_any(NumberOrName)
    }
}

/// Reads the value of a bound in either of its forms.
struct NumberOrName;

impl Visitor<'_> for NumberOrName {
    type Value = SavedBound;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a number from 0 to 255 or a name")
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<SavedBound, E> {
        let number = u8::try_from(number)
            .map_err(|_| de::Error::invalid_value(Unexpected::Unsigned(number), &self))?;
        Ok(SavedBound::Number(number))
    }

    fn visit_str<E: de::Error>(self, name: &str) -> Result<SavedBound, E> {
        Ok(SavedBound::Name(name.to_owned()))
    }
}
