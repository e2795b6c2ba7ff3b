//! The parts of Quorate's own lines that are the same for all protocols: how they are recognised, their outer fields,
//! and names and numbers in JSON.

use std::borrow::Cow;

use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::logs::{GREATEST_NUMBER, Mistake};
use crate::servers::{Names, Server, Servers};

/// Name of the format in reports.
pub(crate) const FORMAT: &str = "event-lines";

/// Returns whether one of the first lines of a text is an event.
pub(crate) fn recognises(_: &[u8], text: &str) -> bool {
    let has_text = |line: &str, field: &str| {
        let after =
            line.split_once(field).and_then(|(_, rest)| rest.trim_start().strip_prefix(':'));
        after.is_some_and(|value| value.trim_start().starts_with('"'))
    };
    text.lines().any(|line| {
        line.trim_start().starts_with('{')
            && has_text(line, "\"event\"")
            && line.contains("\"node\"")
    })
}

/// A line with an event, whose state has the type `S`.
#[derive(Deserialize)]
pub(crate) struct EventLine<'a, S> {
    #[serde(borrow)]
    pub(crate) event: Option<Cow<'a, str>>,
    #[serde(borrow)]
    pub(crate) node: Option<Name<'a>>,
    #[serde(borrow)]
    pub(crate) to: Option<Name<'a>>,
    #[serde(borrow)]
    pub(crate) from: Option<Name<'a>>,
    pub(crate) message: Option<u64>,
    pub(crate) term: Option<Number>,
    #[serde(borrow)]
    pub(crate) value: Option<&'a RawValue>,
    pub(crate) state: Option<S>,
}

impl<'a, S: Deserialize<'a>> EventLine<'a, S> {
    /// Parses a line. Returns `None` for other text that a server prints, and for JSON without an event, such as the
    /// operations of clients.
    pub(crate) fn parse(text: &'a str) -> Result<Option<Self>, Mistake> {
        let is_event = || text.contains("\"event\"");
        if !text.starts_with('{') {
            let problem = "an event must be a JSON object that fills its line";
            return if is_event() { Err(problem.to_owned().into()) } else { Ok(None) };
        }
        match serde_json::from_str::<Self>(text) {
            Ok(line) => Ok(line.event.is_some().then_some(line)),
            Err(error) if error.is_data() && !is_event() => Ok(None),
            Err(error) => Err(error.into()),
        }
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

/// The name of a server in JSON: a text or a number, so that `3` and `"3"` are the same server.
#[derive(Clone, Copy, Deserialize)]
#[serde(transparent)]
pub(crate) struct Name<'a>(#[serde(borrow)] &'a RawValue);

impl Name<'_> {
    pub(crate) fn text(&self) -> &str {
        self.0.get().trim_matches('"')
    }

    pub(crate) fn server(self, names: &mut Names) -> Result<Server, String> {
        match self.0.get().as_bytes() {
            [b'"', _, _, ..] | [b'0'..=b'9', ..] => names.server(self.text()),
            _ => {
                Err(format!("{} is no name of a server; expected a text or a number", self.0.get()))
            }
        }
    }

    /// Returns the server, or `None` for the usual ways to write "nobody": null, "", -1, and `zero`, if it is set.
    pub(crate) fn or_nobody(self, zero: bool, names: &mut Names) -> Result<Option<Server>, String> {
        match self.text() {
            "null" | "" | "-1" => Ok(None),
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

/// A term or an index.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(try_from = "u64")]
pub(crate) struct Number(pub(crate) u64);

impl TryFrom<u64> for Number {
    type Error = String;

    fn try_from(number: u64) -> Result<Number, String> {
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
    let (name, rest) = inner.trim_start().strip_prefix('"')?.split_once('"')?;
    let fields = rest.trim_start().strip_prefix(':')?.strip_suffix('}')?.trim();
    fields.starts_with('{').then_some((name, Some(fields)))
}
