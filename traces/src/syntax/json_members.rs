//! The fields of a JSON object whose names are not known beforehand.

use std::borrow::Cow;
use std::collections::BTreeMap;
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

/// Returns the fields of an object that have these `names`, with their values as they are written.
pub(crate) fn written<'a>(
    object: &'a str,
    names: Vec<Cow<'a, str>>,
) -> Vec<(Cow<'a, str>, &'a str)> {
    let all: Members<'_, &RawValue> = serde_json::from_str(object).unwrap_or(Members(Vec::new()));
    let all = BTreeMap::from_iter(all.0);
    let with_value = |name| {
        let value = all.get(&name).map_or("", |value| value.get());
        (name, value)
    };
    names.into_iter().map(with_value).collect()
}
