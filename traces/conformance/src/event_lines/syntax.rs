//! How Quorate's own lines are recognised, their outer fields, and names and numbers in JSON.

use std::borrow::Cow;

use base::spelling::{self, Spelled};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::census::Census;
use crate::cluster::servers::{Names, Server, Servers};
use crate::logs::{GREATEST_NUMBER, Mistake};

const EVENTS: [&str; 8] =
    ["send", "receive", "state", "persist", "apply", "lead", "start", "crash"];

/// Returns whether one of the first lines of a text is an event.
pub(crate) fn recognises(_: &[u8], text: &str) -> bool {
    text.lines().any(|line| {
        line.trim_start().starts_with('{')
            && value_of(line, "event").is_some_and(|value| value.starts_with('"'))
            && mentions(line, &["\"node\"", "\"nodeid\""])
    })
}

/// Whether a text has one of these words in any spelling. The words have no capitals, `_` or `-`.
pub(crate) fn mentions(text: &str, words: &[&str]) -> bool {
    let text = String::from_utf8(spelling::letters(text).collect()).unwrap_or_default();
    words.iter().any(|word| text.contains(word))
}

/// Finds the text or number of an outer field, also in a line that is not valid JSON.
pub(super) fn value_of<'a>(line: &'a str, field: &str) -> Option<&'a str> {
    let mut depth = 0;
    let mut opening = None;
    let mut bytes = line.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        match (byte, opening) {
            (b'\\', Some(_)) => _ = bytes.next(),
            (b'"', Some(start)) => {
                if depth == 1
                    && line[start..at].eq_ignore_ascii_case(field)
                    && let Some(rest) = line[at + 1..].trim_start().strip_prefix(':')
                {
                    return Some(rest.split_once([',', '}'])?.0.trim());
                }
                opening = None;
            }
            (b'"', None) => opening = Some(at + 1),
            (b'{', None) => depth += 1,
            (b'}', None) => depth -= 1,
            _ => {}
        }
    }
    None
}

/// A line with an event, whose state has the type `S`.
#[derive(Deserialize)]
pub(crate) struct EventLine<'a, S> {
    #[serde(borrow)]
    event: Option<Cow<'a, str>>,
    #[serde(borrow)]
    pub(crate) node: Option<Name<'a>>,
    #[serde(borrow)]
    pub(crate) to: Option<Name<'a>>,
    #[serde(borrow)]
    pub(crate) from: Option<Name<'a>>,
    pub(crate) message: Option<Whole>,
    pub(crate) term: Option<Number>,
    #[serde(borrow)]
    pub(crate) value: Option<&'a RawValue>,
    pub(crate) state: Option<S>,
    /// The time, which only histories need.
    #[serde(default, rename = "at")]
    _at: serde::de::IgnoredAny,
}

impl<S> spelling::Fields for EventLine<'_, S> {
    const SYNONYMS: &'static [(&'static str, &'static str)] = &[("node_id", "node")];
}

impl<'a, S: Deserialize<'a>> EventLine<'a, S> {
    /// Parses a line. Returns `None` for other text that a server prints, and for JSON without an event, such as the
    /// operations of clients.
    pub(crate) fn parse(text: &'a str) -> Result<Option<Spelled<'a, Self>>, Mistake> {
        // Other output of a server may have a field such as `Event`.
        let is_known =
            |name: &str| spelling::resolve(name.trim_matches('"'), &EVENTS, &[]).is_some();
        let is_event = || {
            text.contains("\"event\"")
                || recognises(&[], text) && value_of(text, "event").is_some_and(is_known)
        };
        if !text.starts_with('{') {
            let problem = "an event must be a JSON object that fills its line";
            return if is_event() { Err(problem.to_owned().into()) } else { Ok(None) };
        }
        match Spelled::<Self>::parse(text) {
            Ok(line) if line.node.is_some() && EVENTS.contains(&line.kind()) => Ok(Some(line)),
            Ok(line) => Ok((line.event.is_some() && is_event()).then_some(line)),
            Err(error) if error.is_data() && !is_event() => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// Notes the outer fields that mean nothing in this kind of event, which has only those in `read`.
    pub(crate) fn count_unread(&self, read: &[&str], census: &mut Census) {
        let fields = [
            ("to", self.to.is_some()),
            ("from", self.from.is_some()),
            ("message", self.message.is_some()),
            ("term", self.term.is_some()),
            ("value", self.value.is_some()),
        ];
        census.add_unread("", &fields, read);
    }

    /// Returns the name of the event, in the documented spelling if it has one.
    pub(crate) fn kind(&self) -> &str {
        let name = self.event.as_deref().unwrap_or_default();
        // Nearly all lines have that spelling, and comparing others takes much longer.
        if EVENTS.contains(&name) {
            return name;
        }
        spelling::resolve(name, &EVENTS, &[]).unwrap_or(name)
    }
}

/// Returns the server that a field names, or the error that the field is missing.
pub(crate) fn required(
    name: Option<Name<'_>>,
    field: &str,
    names: &mut Names,
) -> Result<Server, String> {
    name.ok_or_else(|| format!("the field `{field}` is missing"))?.server(names)
}

/// The name of a server in JSON: a text or a number, so that `3`, `3.0` and `"3"` are the same server.
#[derive(Clone, Copy, Deserialize)]
#[serde(transparent)]
pub(crate) struct Name<'a>(#[serde(borrow)] &'a RawValue);

impl Name<'_> {
    pub(crate) fn text(&self) -> &str {
        let text = self.0.get();
        text.strip_suffix(".0").unwrap_or(text).trim_matches('"')
    }

    pub(crate) fn server(self, names: &mut Names) -> Result<Server, String> {
        match self.0.get().as_bytes() {
            [b'"', _, _, ..] | [b'0'..=b'9', ..] => names.server(self.text()),
            _ => {
                Err(format!("{} is no name of a server; expected a text or a number", self.0.get()))
            }
        }
    }

    /// Returns the server, or `None` for the usual ways to write "nobody": null, "", "none", -1, and `zero`, if it is set.
    pub(crate) fn or_nobody(self, zero: bool, names: &mut Names) -> Result<Option<Server>, String> {
        match self.text() {
            "null" | "" | "-1" | "None" | "none" | "nil" => Ok(None),
            "0" if zero => Ok(None),
            _ => self.server(names).map(Some),
        }
    }
}

/// Returns the servers in a list of names.
pub(crate) fn servers(list: &[Name<'_>], names: &mut Names) -> Result<Servers, String> {
    list.iter().map(|name| name.server(names)).collect()
}

/// Deserializes a field for which null is a value, so that only a missing field is `None`.
pub(crate) fn even_null<'de, D: Deserializer<'de>, T: Deserialize<'de>>(
    field: D,
) -> Result<Option<T>, D::Error> {
    T::deserialize(field).map(Some)
}

/// A whole number from 0 upwards, which may be written as `1.0` or `"1"`.
#[derive(Clone, Copy)]
pub(crate) struct Whole<T = u64>(pub(crate) T);

impl<'de, T: TryFrom<i128>> Deserialize<'de> for Whole<T> {
    fn deserialize<D: Deserializer<'de>>(field: D) -> Result<Self, D::Error> {
        let value = serde_json::Value::deserialize(field)?;
        let number = spelling::whole_number(&value).and_then(|number| number.try_into().ok());
        number.map(Whole).ok_or_else(|| {
            let (shown, bits) = (value.to_string(), 8 * size_of::<T>());
            serde::de::Error::custom(format!(
                "{shown:.60} is no whole number from 0 upwards of at most {bits} bits"
            ))
        })
    }
}

/// A term or an index.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(try_from = "Whole")]
pub(crate) struct Number(pub(crate) u64);

impl TryFrom<Whole> for Number {
    type Error = String;

    fn try_from(Whole(number): Whole) -> Result<Number, String> {
        match number <= GREATEST_NUMBER {
            true => Ok(Number(number)),
            false => Err(format!("{number} is too large for a term or an index")),
        }
    }
}

/// Returns the value of an optional number.
pub(crate) fn number(field: Option<Number>) -> Option<u64> {
    field.map(|Number(number)| number)
}

/// Returns the name of a message, and the JSON of its fields unless it is only a name. Returns `None` for other JSON.
pub(crate) fn variant(value: &RawValue) -> Option<(&str, Option<&str>)> {
    let text = value.get();
    let Some(inner) = text.strip_prefix('{') else {
        return Some((text.strip_prefix('"')?.strip_suffix('"')?, None));
    };
    let (name, rest) = inner.trim_ascii_start().strip_prefix('"')?.split_once('"')?;
    let fields = rest.trim_ascii_start().strip_prefix(':')?.strip_suffix('}')?.trim_ascii();
    // In most messages, no key follows any object, so they need not be parsed to see that none follows this one.
    let is_alone = || {
        let mut ends = memchr::memchr_iter(b'}', fields.as_bytes());
        !ends.any(|end| begins_with_next_key(&fields[end + 1..]))
            || serde_json::from_str::<serde::de::IgnoredAny>(fields).is_ok()
    };
    (fields.starts_with('{') && is_alone()).then_some((name, Some(fields)))
}

fn begins_with_next_key(json: &str) -> bool {
    let rest = json.trim_ascii_start().strip_prefix(',');
    rest.is_some_and(|rest| rest.trim_ascii_start().starts_with('"'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_object_with_one_key_is_a_message() {
        let name = |json| variant(serde_json::from_str(json).expect("JSON")).map(|(name, _)| name);
        let alone = [
            r#"{"A":{}}"#,
            r#"{"A":{"entries":[{"term":1},{"term":2}],"term":2}}"#,
            r#"{"A":{"entry":{"term":1},"term":2}}"#,
            r#"{"A":{"text":"},","term":2}}"#,
        ];
        for json in alone {
            assert_eq!(name(json), Some("A"), "{json}");
        }
        for json in [r#"{"A":{},"B":{}}"#, r#"{"A":{"entries":[{}]} , "term":2}"#] {
            assert_eq!(name(json), None, "{json}");
        }
    }
}
