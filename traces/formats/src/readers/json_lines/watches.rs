//! Reads the lines of watches.

use base::spelling::{self, Spelled};

use super::revisions::positive;
use crate::error::{Problem, ProblemAtLine};
use crate::history_builder::HistoryBuilder;
use crate::history_builder::unread_fields::Within;
use crate::syntax::json_scalar::{Scalar, exact_time, syntax};
use history::Names;
use history::revisions::{Change, Origin, Response, Watch};

/// One response of a watch.
#[derive(Debug, Default, serde::Deserialize)]
#[serde(default)]
pub(super) struct WatchLine<'a> {
    #[serde(borrow)]
    pub watch: Scalar<'a>,
    key: Scalar<'a>,
    prefix: Scalar<'a>,
    range_end: Scalar<'a>,
    pub from: Scalar<'a>,
    pub node: Scalar<'a>,
    #[serde(deserialize_with = "exact_time")]
    pub at: Scalar<'a>,
    pub events: Option<Vec<[Scalar<'a>; 3]>>,
    progress: Scalar<'a>,
    compacted: Scalar<'a>,
}

impl spelling::Fields for WatchLine<'_> {
    const SYNONYMS: &'static [(&'static str, &'static str)] =
        &[("start_revision", "from"), ("with_prefix", "prefix")];
}

pub(super) fn read(
    text: &str,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let Spelled { fields, mut unknown } =
        Spelled::parse(text).map_err(|error| syntax(&error, line))?;
    builder.unknown_fields(Within::Watch, &mut unknown, line);
    add_response(&fields, line, builder)
}

pub(super) fn add_response(
    fields: &WatchLine<'_>,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    // A misspelt `events` would look like lost events.
    if fields.events.is_none() && fields.progress.is_nothing() && fields.compacted.is_nothing() {
        return Err(Problem::Missing("events").at(line));
    }
    let mut events = Vec::with_capacity(fields.events.as_ref().map_or(0, Vec::len));
    for [revision, key, value] in fields.events.iter().flatten() {
        let (key, value) = (
            key.value("events", builder.names(), line)?,
            value.value("events", builder.names(), line)?,
        );
        let (revision, key) = (revision.natural("events", line)?, builder.names().intern_key(key));
        events.push(Change { revision, key, value: Some(value) });
    }
    let node = fields.node.optional_text("node", builder.names(), line)?;
    let at = builder.time(&fields.at, "at", line)?;
    let origin = Origin { node, ..builder.origin(line, at) };
    let (from, progress) =
        (positive(&fields.from, "from", line)?, positive(&fields.progress, "progress", line)?);
    if builder.counter().is_none() {
        builder.unchecked(
            "watches are not compared with writes, because the header lacks `versions`",
            line,
        );
    }
    let (key, is_prefix) = watched_keys(fields, builder.names(), line)?;
    let watches = &mut builder.revisions.watches;
    let known =
        builder.watch_places.entry(fields.watch.natural("watch", line)?).or_insert(watches.len());
    if watches.get(*known).is_none_or(|watch| from.is_some() && watch.from != from) {
        *known = watches.len();
        watches.push(Watch { key: String::new(), is_prefix: true, from, responses: Vec::new() });
    }
    let watch = &mut watches[*known];
    if !key.is_empty() {
        if !watch.key.is_empty() && (&watch.key, watch.is_prefix) != (&key, is_prefix) {
            let text = "an earlier line of this `watch` has another `key` or `prefix`; each watch needs a number of its own";
            return Err(Problem::syntax(text).at(line));
        }
        (watch.key, watch.is_prefix) = (key, is_prefix);
    }
    watch.responses.push(Response { origin, events, previous: Vec::new(), progress });
    Ok(())
}

/// Returns the name of the watched key, and whether it is a prefix. The name is empty if the line has none.
fn watched_keys(
    fields: &WatchLine<'_>,
    names: &mut Names,
    line: u32,
) -> Result<(String, bool), ProblemAtLine> {
    // If it were ignored, the other keys of the range would look like a violation.
    if !fields.range_end.is_zero() {
        let text = "a watch with `range_end` cannot be checked; give a `key`, a `prefix`, or neither for all keys";
        return Err(Problem::syntax(text).at(line));
    }
    let key = Watch::name_of(fields.key.value("key", names, line)?, names).into_owned();
    match &fields.prefix {
        Scalar::Nothing => Ok((key, false)),
        Scalar::Bool(is_prefix) => Ok((key, *is_prefix)),
        Scalar::Text(prefix) if prefix.is_empty() => Ok((key, false)),
        Scalar::Text(prefix) if key.is_empty() => Ok((prefix.to_string(), true)),
        other => Err(other.wrong("prefix", "a text, or true or false beside `key`", line)),
    }
}
