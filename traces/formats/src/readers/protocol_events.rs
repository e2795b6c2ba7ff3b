//! Events inside the system: messages, writes to disk, and elections. A history keeps these events, but they
//! do not decide whether the history is linearizable. The crate `conformance` checks them against a model.

use std::fmt::Write as _;

use base::spelling::{self, Spelled};
use serde_json::value::RawValue;

use crate::error::{Problem, ProblemAtLine};
use crate::history_builder::HistoryBuilder;
use crate::history_builder::unread_fields::Within;
use crate::syntax::json_scalar::{Scalar, exact_time, syntax};
use history::{EventKind, Names, ProtocolEvent, Text, short};

/// Fields of a line with an event.
#[derive(Debug, Default, serde::Deserialize)]
#[serde(default)]
struct Fields<'a> {
    #[serde(borrow)]
    event: Scalar<'a>,
    #[serde(borrow)]
    node: Scalar<'a>,
    #[serde(borrow, deserialize_with = "exact_time")]
    at: Scalar<'a>,
    #[serde(borrow)]
    to: Scalar<'a>,
    #[serde(borrow)]
    from: Scalar<'a>,
    #[serde(borrow)]
    message: Scalar<'a>,
    #[serde(borrow)]
    term: Scalar<'a>,
    #[serde(borrow)]
    value: Option<&'a RawValue>,
}

impl spelling::Fields for Fields<'_> {
    const SYNONYMS: &'static [(&'static str, &'static str)] = &[("node_id", "node")];
}

/// Reads an event from a line.
pub(crate) fn read(
    text: &str,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let Spelled { fields, mut unknown } =
        Spelled::<Fields>::parse(text).map_err(|error| syntax(&error, line))?;
    builder.unknown_fields(Within::ProtocolEvent, &mut unknown, line);
    let name = fields.event.text("event", line)?;
    let named = EventKind::ALL.into_iter().find(|kind| kind.name() == name);
    let kind = named.ok_or_else(|| {
        let known = "send, receive, persist, lead, start, crash, state and apply";
        Problem::UnknownEvent { name: short(name), known }.at(line)
    })?;
    if !kind.is_kept() {
        return Ok(());
    }
    let peer = match kind.peer_field() {
        None => None,
        Some("to") => Some(fields.to.text("to", line)?),
        Some(_) => Some(fields.from.text("from", line)?),
    };
    if fields.at.is_nothing() {
        return Err(Problem::Missing("at").at(line));
    }
    let number = |scalar: &Scalar<'_>, field| match scalar.is_nothing() {
        true => Ok(None),
        false => scalar.natural(field, line).map(Some),
    };
    let (node, at) = (fields.node.text("node", line)?, builder.time(&fields.at, "at", line)?);
    let (message, term) = (number(&fields.message, "message")?, number(&fields.term, "term")?);
    let detail = fields.value.map(RawValue::get);
    let names = builder.names();
    let event = ProtocolEvent {
        kind,
        node: names.intern(node),
        peer: peer.map(|peer| names.intern(peer)),
        message,
        term,
        detail: detail.map(|detail| names.intern(detail)),
        at,
        line,
    };
    builder.history.events.push(event);
    Ok(())
}

/// Appends an event to `line`, as a line of Quorate's own format.
pub(crate) fn write(event: &ProtocolEvent, names: &Names, line: &mut String) {
    let quoted = |text: Text| serde_json::Value::from(names.text(text));
    let _ = write!(line, "{{\"event\":\"{}\",\"node\":{}", event.kind.name(), quoted(event.node));
    if let (Some(field), Some(peer)) = (event.kind.peer_field(), event.peer) {
        let _ = write!(line, ",\"{field}\":{}", quoted(peer));
    }
    for (field, number) in [("message", event.message), ("term", event.term)] {
        if let Some(number) = number {
            let _ = write!(line, ",\"{field}\":{number}");
        }
    }
    if let Some(detail) = event.detail {
        let _ = write!(line, ",\"value\":{}", names.text(detail));
    }
    let _ = writeln!(line, ",\"at\":{}}}", event.at);
}
