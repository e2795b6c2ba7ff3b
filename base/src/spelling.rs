//! Reads names and numbers in JSON as different languages write them: `voted_for`, `votedFor` and `VotedFor` are one
//! field, and `1.0` is `1`. If an object has a name in several spellings, the documented one wins.

use std::borrow::Cow;
use std::fmt;
use std::ops::Deref;

use serde::de::value::BorrowedStrDeserializer;
use serde::de::{DeserializeSeed, Error, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::Value;
use serde_json::value::RawValue;

/// Whether two names differ at most in case, `_` and `-`.
#[inline]
pub fn is_same(one: &str, other: &str) -> bool {
    // The first letter decides most comparisons.
    letters(one).next() == letters(other).next() && letters(one).eq(letters(other))
}

/// Iterates over the bytes of a text in lower case, without `_` and `-`.
pub fn letters(text: &str) -> impl Iterator<Item = u8> {
    text.bytes().filter(|byte| !matches!(byte, b'_' | b'-')).map(|byte| byte.to_ascii_lowercase())
}

/// Finds a field of an object in any spelling.
pub fn field<'a>(object: &'a Value, name: &str) -> Option<&'a Value> {
    let fields = object.as_object()?;
    let respelled = fields.iter().filter(|(known, _)| is_same(known, name));
    fields.get(name).or_else(|| respelled.max_by_key(|(known, _)| *known).map(|(_, value)| value))
}

/// Returns the name in `known` that `name` spells. `synonyms` has other words, each before the name that it means.
pub fn resolve(
    name: &str,
    known: &[&'static str],
    synonyms: &[(&str, &'static str)],
) -> Option<&'static str> {
    // Databases and log shippers add fields of their own, such as `_id` and `_type`.
    if name.starts_with('_') {
        return None;
    }
    let mut all = known.iter().map(|known| (*known, *known)).chain(synonyms.iter().copied());
    all.find(|(word, _)| is_same(word, name)).map(|(_, meant)| meant)
}

/// Reads a whole number, which may be written as `1.0` or `"1"`.
pub fn whole_number(value: &Value) -> Option<i128> {
    // From here on, a float may have lost its last digits.
    const INEXACT: f64 = (1_u64 << 53) as f64;
    let Value::Number(number) = value else { return value.as_str()?.parse().ok() };
    let exact = || number.as_f64().filter(|float| float.fract() == 0.0 && float.abs() < INEXACT);
    number.as_i128().or_else(|| exact().map(|float| float as i128))
}

/// A struct with a derived `Deserialize` and at most 64 fields, which [`Spelled`] can read.
pub trait Fields {
    /// Other words for fields, each before the name that it means.
    const SYNONYMS: &'static [(&'static str, &'static str)] = &[];
}

/// A struct whose fields were read from JSON text in any spelling.
#[derive(Debug, Default)]
pub struct Spelled<'a, T> {
    /// The struct.
    pub fields: T,
    /// Names of the fields that were not read.
    pub unknown: Vec<Cow<'a, str>>,
}

impl<'a, T: Fields + Deserialize<'a>> Spelled<'a, T> {
    /// Parses an object.
    ///
    /// # Errors
    /// The text is no JSON object, or a field has the wrong type.
    pub fn parse(text: &'a str) -> serde_json::Result<Self> {
        serde_json::from_str(text)
    }
}

/// Like [`Spelled::parse`], but returns the unknown fields with their values as they are written.
///
/// # Errors
/// See [`Spelled::parse`].
pub fn parse_with_rest<'a, T: Fields + Deserialize<'a>>(
    text: &'a str,
) -> serde_json::Result<(T, Vec<Written<'a>>)> {
    let mut parser = serde_json::Deserializer::from_str(text);
    let parsed = with_rest(&mut parser)?;
    parser.end().map(|()| parsed)
}

/// The name of a field, and its value as it is written.
pub type Written<'a> = (Cow<'a, str>, &'a str);

fn with_rest<'de, T: Fields + Deserialize<'de>, D: Deserializer<'de>>(
    inner: D,
) -> Result<(T, Vec<Written<'de>>), D::Error> {
    let mut keys = Keys { synonyms: T::SYNONYMS, ..Keys::default() };
    let fields = T::deserialize(Respelling { inner, keys: &mut keys })?;
    Ok((fields, keys.unknown))
}

impl<T> Deref for Spelled<'_, T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.fields
    }
}

impl<'de: 'a, 'a, T: Fields + Deserialize<'de>> Deserialize<'de> for Spelled<'a, T> {
    fn deserialize<D: Deserializer<'de>>(inner: D) -> Result<Self, D::Error> {
        let (fields, rest) = with_rest(inner)?;
        Ok(Spelled { fields, unknown: rest.into_iter().map(|(name, _)| name).collect() })
    }
}

/// The keys of the object that is being read.
#[derive(Default)]
struct Keys<'de> {
    known: &'static [&'static str],
    synonyms: &'static [(&'static str, &'static str)],
    /// A bit for each name in `known` that the struct has received.
    given: u64,
    /// Entries in other spellings. They wait for the end of the object, because the documented name may follow.
    respelled: Vec<(&'static str, Cow<'de, str>, &'de RawValue)>,
    /// The respelled entry whose key the struct has just received.
    value: Option<(Cow<'de, str>, &'de RawValue)>,
    is_at_end: bool,
    unknown: Vec<Written<'de>>,
}

impl<'de> Keys<'de> {
    fn next<A: MapAccess<'de>>(&mut self, map: &mut A) -> Result<Option<&'static str>, A::Error> {
        /// The name of a field, borrowed from the text unless it has escapes.
        #[derive(Deserialize)]
        #[serde(transparent)]
        struct Key<'a>(#[serde(borrow)] Cow<'a, str>);

        let index = |name: &str| self.known.iter().position(|known| *known == name);
        while !self.is_at_end
            && let Some(Key(name)) = map.next_key()?
        {
            if let Some(index) = index(&name) {
                self.given |= 1 << index;
                return Ok(Some(self.known[index]));
            }
            let value = map.next_value()?;
            match resolve(&name, self.known, self.synonyms) {
                Some(meant) => self.respelled.push((meant, name, value)),
                None => self.unknown.push((name, value.get())),
            }
        }
        if !std::mem::replace(&mut self.is_at_end, true) {
            // Another spelling of the name wins over a synonym. The order of the keys never decides.
            self.respelled.sort_by_key(|&(meant, ref name, value)| {
                (is_same(meant, name), name.clone(), value.get())
            });
        }
        while let Some((meant, name, value)) = self.respelled.pop() {
            if let Some(index) = index(meant).filter(|index| self.given >> index & 1 == 0) {
                (self.given, self.value) = (self.given | 1 << index, Some((name, value)));
                return Ok(Some(meant));
            }
            self.unknown.push((name, value.get()));
        }
        Ok(None)
    }
}

/// Wraps the deserializer of a struct, then its visitor, and then its map, to replace the keys.
struct Respelling<'k, 'de, I> {
    inner: I,
    keys: &'k mut Keys<'de>,
}

impl<'de, D: Deserializer<'de>> Deserializer<'de> for Respelling<'_, 'de, D> {
    type Error = D::Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, D::Error> {
        self.inner.deserialize_any(visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, D::Error> {
        self.keys.known = fields;
        self.inner.deserialize_struct(name, fields, Respelling { inner: visitor, keys: self.keys })
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}

impl<'de, V: Visitor<'de>> Visitor<'de> for Respelling<'_, 'de, V> {
    type Value = V::Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<V::Value, A::Error> {
        self.inner.visit_map(Respelling { inner: map, keys: self.keys })
    }

    fn visit_seq<A: serde::de::SeqAccess<'de>>(self, values: A) -> Result<V::Value, A::Error> {
        self.inner.visit_seq(values)
    }
}

impl<'de, A: MapAccess<'de>> MapAccess<'de> for Respelling<'_, 'de, A> {
    type Error = A::Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, A::Error> {
        let name = self.keys.next(&mut self.inner)?;
        name.map(|name| seed.deserialize(BorrowedStrDeserializer::new(name))).transpose()
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, A::Error> {
        match self.keys.value.take() {
            Some((name, value)) => seed
                .deserialize(value)
                .map_err(|error| A::Error::custom(format!("`{name}`: {error}"))),
            None => self.inner.next_value_seed(seed),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[derive(Deserialize)]
    struct State {
        voted_for: Option<u8>,
    }

    impl Fields for State {
        const SYNONYMS: &'static [(&'static str, &'static str)] = &[("vote", "voted_for")];
    }

    #[test]
    fn the_nearest_spelling_wins_in_any_order_and_the_others_are_named() {
        let names = ["voted_for", "votedFor", "VotedFor", "vote", "_voted_for"];
        for (rank, better) in names.iter().enumerate() {
            for worse in &names[rank + 1..] {
                for text in [json!({*better: 1, *worse: "x"}), json!({*worse: "x", *better: 1})] {
                    assert!(*worse == "_voted_for" || field(&text, "voted_for") == Some(&json!(1)));
                    let text = text.to_string();
                    let read = Spelled::<State>::parse(&text).expect(&text);
                    assert_eq!((read.voted_for, read.unknown), (Some(1), vec![(*worse).into()]));
                }
            }
        }
        assert!(Spelled::<State>::parse(r#"{"votedFor":"x"}"#).is_err());
    }

    #[test]
    fn only_exact_numbers_are_whole() {
        let values = [json!(7), json!(7.0), json!("7"), json!(7.5), json!(1e17), json!(true)];
        assert_eq!(
            values.each_ref().map(whole_number),
            [Some(7), Some(7), Some(7), None, None, None]
        );
    }
}
