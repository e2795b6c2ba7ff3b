//! The fields of a JSON object whose names are not known beforehand.

use std::borrow::Cow;
use std::fmt;
use std::marker::PhantomData;

use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::json_scalar::Scalar;

/// Names and values, as they are written. With `#[serde(flatten)]`, those that a struct has no field for.
#[derive(Debug, Default)]
pub(crate) struct Members<'a, V = Scalar<'a>>(pub Vec<(Cow<'a, str>, V)>);

impl Members<'_> {
    pub fn get(&self, name: &str) -> Option<&Scalar<'_>> {
        self.0.iter().find(|(known, _)| known == name).map(|(_, value)| value)
    }

    /// Returns the names of the fields that a program in Go has set.
    pub fn set_in_go(&self) -> impl Iterator<Item = Cow<'_, str>> {
        self.0.iter().filter(|(_, value)| !value.is_zero()).map(|(name, _)| Cow::from(&**name))
    }
}

impl<'de: 'a, 'a, V: Deserialize<'de>> Deserialize<'de> for Members<'a, V> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(MembersVisitor(PhantomData))
    }
}

/// Collects the [`Members`] of an object for serde.
struct MembersVisitor<V>(PhantomData<V>);

impl<'de, V: Deserialize<'de>> Visitor<'de> for MembersVisitor<V> {
    type Value = Members<'de, V>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Self::Value, A::Error> {
        let mut members = Vec::new();
        while let Some((Scalar::Text(name), value)) = entries.next_entry()? {
            members.push((name, value));
        }
        Ok(Members(members))
    }
}

/// Returns a field of an object as it is written.
pub(crate) fn written<'a>(object: &'a str, name: &str) -> Option<&'a str> {
    let Members::<&RawValue>(all) = serde_json::from_str(object).ok()?;
    all.iter().rfind(|(own, _)| own == name).map(|(_, value)| value.get())
}
