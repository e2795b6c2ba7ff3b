//! Jepsen's calls and returns as JSON objects, which some other tools write.

use serde_json::value::RawValue;

use crate::bytes::text_decoding::Input;
use crate::calls_and_returns::Events;
use crate::error::{NOT_UTF8, Problem, ProblemAtLine};
use crate::event_fields::{Event, needed};
use crate::history_builder::HistoryBuilder;
use crate::history_builder::unread_fields::Within;
use crate::syntax::edn::Raw;
use crate::syntax::json_members::Members;
use crate::syntax::json_object_splitter::Objects;
use crate::syntax::json_scalar::syntax;

/// Whether a text begins like JSON. In EDN, the keys of a map are rarely strings.
pub(crate) fn is_json(text: &[u8]) -> bool {
    let text = text.trim_ascii_start();
    let text = text.strip_prefix(b"[").map_or(text, <[u8]>::trim_ascii_start);
    let inside = text.strip_prefix(b"{").map(<[u8]>::trim_ascii_start);
    inside.is_some_and(|inside| inside.starts_with(b"\""))
}

/// Reads all JSON objects of a file, and adds the calls, returns and faults in them to the history.
pub(crate) fn read(
    input: &mut Input,
    events: &mut Events,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let mut objects = Objects::default();
    while let Some(place) = objects.next(input)? {
        builder
            .in_item(place.item, |builder| add(place.of(input), input.line(), events, builder))?;
        place.consume(input);
    }
    Ok(())
}

fn add(
    bytes: &[u8],
    line: u32,
    events: &mut Events,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let text = std::str::from_utf8(bytes);
    let text = text.map_err(|_| Problem::syntax(NOT_UTF8).at(line))?;
    let fields: Fields = serde_json::from_str(text).map_err(|error| syntax(&error, line))?;
    let event = fields.event(line)?;
    events.add(&event, builder)?;
    builder.ignore_members(Within::Jepsen, text, event.side(), &fields.others);
    let mut unknown = fields.others.0.into_iter().map(|(name, _)| name).collect();
    builder.unknown_fields(Within::Jepsen, &mut unknown, line);
    Ok(())
}

/// The fields of one of Jepsen's calls or returns, as they are written in JSON.
#[derive(Debug, Default, serde::Deserialize)]
#[serde(default, bound(deserialize = "'de: 'a"))]
struct Fields<'a> {
    process: Option<&'a RawValue>,
    #[serde(rename = "type")]
    kind: Option<&'a RawValue>,
    f: Option<&'a RawValue>,
    value: Option<&'a RawValue>,
    result: Option<&'a RawValue>,
    key: Option<&'a RawValue>,
    time: Option<&'a RawValue>,
    index: Option<&'a RawValue>,
    version: Option<&'a RawValue>,
    node: Option<&'a RawValue>,
    error: Option<&'a RawValue>,
    #[serde(flatten)]
    others: Members<'a>,
}

impl<'a> Fields<'a> {
    fn event(&self, line: u32) -> Result<Event<'a>, ProblemAtLine> {
        let raw = |value: Option<&'a RawValue>| value.map(|v| Raw::json(v.get().as_bytes(), line));
        let kind = raw(self.kind).ok_or_else(|| Problem::Missing("type").at(line))?;
        // Accepts the type of a line with and without a colon. Some writers keep the colon of the keyword.
        let known: &[u8] = match kind.bytes {
            b"\"invoke\"" | b"\":invoke\"" => b":invoke",
            b"\"ok\"" | b"\":ok\"" => b":ok",
            b"\"fail\"" | b"\":fail\"" => b":fail",
            b"\"info\"" | b"\":info\"" => b":info",
            other => other,
        };
        Ok(Event {
            line,
            process: needed(("process", raw(self.process)), raw(self.value), line)?,
            kind: Raw { bytes: known, ..kind },
            function: needed(("f", raw(self.f)), raw(self.value), line)?,
            value: raw(self.value),
            result: raw(self.result),
            key: raw(self.key),
            time: raw(self.time),
            index: raw(self.index),
            version: raw(self.version),
            node: raw(self.node),
            error: raw(self.error),
        })
    }
}
