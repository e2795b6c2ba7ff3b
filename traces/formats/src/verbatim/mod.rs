//! Reads a history for a user's own model, which gets inputs and outputs as they are written.
//!
//! Each operation has them in its argument, as a text of JSON fields. It has no key until the model names one.

mod calls;
mod record;

use std::num::NonZeroU32;
use std::sync::Arc;

use self::calls::{Calls, Status, TimedFault};
use crate::bytes::text_decoding::markdown_fences::FirstProse;
use crate::bytes::text_decoding::{Input, Source};
use crate::error::{Error, NOT_UTF8, Problem, ProblemAtLine};
use crate::event_fields::Event;
use crate::history_builder::call;
use crate::history_builder::time_unit::from_seconds;
use crate::read::{EVENTS_STAND_ALONE, PROSE};
use crate::readers::{jepsen_edn, jepsen_log, table};
use crate::recognition::{is_json, unwrapped};
use crate::syntax::edn::{Raw, Scanner};
use crate::syntax::item_counter::ItemCounter;
use crate::syntax::json_object_splitter::Objects;
use crate::syntax::json_scalar::syntax;
use crate::syntax::time::{NEVER, Time};
use crate::verbatim::record::Record;
use history::{Clock, Fault, Format, History, Operation, Outcome, Span, Value};

pub(crate) use calls::FAILED;

/// Like [`crate::read()`], without interpreting any operation.
///
/// # Errors
/// A source cannot be read, or does not say who called what and when.
pub fn read(sources: impl IntoIterator<Item = Source>) -> Result<History, Error> {
    let mut calls = Calls::default();
    for source in sources {
        let name = source.name().to_owned();
        calls.history.files.push(Span { name: name.clone(), first_operation: calls.all.len() });
        read_one(source, &mut calls).map_err(|problem| problem.in_file(&name))?;
    }
    let mut history = std::mem::take(&mut calls.history);
    finish(calls, &mut history)
        .map_err(|at| at.in_file(history.file_of(history.operations.len()).unwrap_or_default()))?;
    history.descriptions = Some(Arc::default());
    Ok(history)
}

fn read_one(source: Source, calls: &mut Calls) -> Result<(), ProblemAtLine> {
    let first_prose = FirstProse::default();
    let (mut input, format) = unwrapped(Input::new(source)?, &first_prose)?;
    match format {
        _ if input.is_at_end() && input.window().trim_ascii().is_empty() => {}
        None => {
            let known = "json-lines, jepsen-edn, jepsen-log, porcupine-kv".to_owned();
            let of_table = table::Header::find(input.window()).and_then(|header| header.refusal());
            return Err(of_table.unwrap_or(Problem::UnknownFormat { known }).at(0));
        }
        Some(Format::JepsenLog) => read_log(&mut input, calls)?,
        Some(Format::JepsenEdn | Format::PorcupineKv) if !is_json(input.window()) => {
            read_edn(&mut input, calls)?;
        }
        Some(_) => read_json(&mut input, calls)?,
    }
    if let Some(line) = first_prose.get() {
        calls.line = line;
        calls.notice(PROSE);
    }
    let history = &mut calls.history;
    if input.has_positions_as_times {
        history.clock = Clock::Order;
    }
    let has_events = history.format == Format::PorcupineKv && history.clock == Clock::Order;
    if has_events && history.files.len() > 1 {
        return Err(Problem::syntax(EVENTS_STAND_ALONE).at(0));
    }
    Ok(())
}

fn read_json(input: &mut Input, calls: &mut Calls) -> Result<(), ProblemAtLine> {
    let mut objects = Objects::default();
    while let Some(place) = objects.next(input)? {
        let line = input.line();
        let text =
            str::from_utf8(place.of(input)).map_err(|_| Problem::syntax(NOT_UTF8).at(line))?;
        add(calls, text, line, place.item)?;
        place.consume(input);
    }
    Ok(())
}

fn read_edn(input: &mut Input, calls: &mut Calls) -> Result<(), ProblemAtLine> {
    let mut items = ItemCounter::default();
    jepsen_edn::each_map(input, |scanner| {
        let line = scanner.line();
        let text = scanner.json(0)?;
        let rest = if scanner.line() == line { scanner.unscanned() } else { &[] };
        Ok(add(calls, &text, line, items.next(line, rest))?)
    })
}

fn read_log(input: &mut Input, calls: &mut Calls) -> Result<(), ProblemAtLine> {
    while let Some((length, whole)) = input.next_line()? {
        let (bytes, line) = (&input.window()[..length], input.line());
        calls.line = line;
        match jepsen_log::event(bytes, line)? {
            Some(event) => add(calls, &json_of(&event), line, None)?,
            None if bytes.trim_ascii().is_empty() => {}
            None => calls.notice("left out: a line that is not about an operation"),
        }
        input.consume(whole, 1);
    }
    Ok(())
}

/// Converts a line of a log. A column that is not one form of EDN, such as the message of an error, becomes a text.
fn json_of(event: &Event<'_>) -> String {
    let json = |column: Raw<'_>| {
        let mut scanner = Scanner::whole(column.bytes, column.line);
        let form = scanner.json(0).ok().filter(|_| scanner.peek().is_none());
        form.unwrap_or_else(|| serde_json::Value::from(column.text()).to_string())
    };
    let [process, kind, function] = [event.process, event.kind, event.function].map(json);
    let mut object = format!(r#"{{"process":{process},"type":{kind},"f":{function}"#);
    for (name, column) in [("value", event.value), ("error", event.error)] {
        object.extend(column.map(|column| format!(r#","{name}":{}"#, json(column))));
    }
    object + "}"
}

fn add(
    calls: &mut Calls,
    json: &str,
    line: u32,
    item: Option<NonZeroU32>,
) -> Result<(), ProblemAtLine> {
    (calls.line, calls.item) = (line, item);
    if calls.add_plain(json).is_some() {
        return Ok(());
    }
    let record = Record::parse(json).map_err(|error| syntax(&error, line).in_item(item))?;
    calls.add(&record).map_err(|problem| problem.at(line).in_item(item))
}

/// Adds the operations and the faults, now that the unit of their times is known.
fn finish(calls: Calls, history: &mut History) -> Result<(), ProblemAtLine> {
    let times = || calls.all.iter().flat_map(|call| [call.begin, call.end]);
    let is_in_seconds = times().any(Time::has_fraction);
    let time =
        |time: Time, line| if is_in_seconds { from_seconds(time, line) } else { Ok(time.whole) };
    // A return at "never" is as good as one after all others, which the page can draw.
    let last = times().map(|time| time.whole).filter(|time| *time < NEVER).max().unwrap_or(0);
    history.operations.reserve(calls.all.len());
    for mut one in calls.all {
        let begin = time(one.begin, one.line)?;
        let at = time(one.end.min(Time::from(last + 1)), one.line)?;
        if at < begin {
            return Err(Problem::ReturnBeforeCall { call: begin, at }
                .at(one.line)
                .in_item(one.item));
        }
        let outcome = match one.status {
            Status::Open | Status::Unknown => Outcome::Pending,
            Status::Ok => Outcome::Ok { at },
            Status::Failed => Outcome::Failed { at },
        };
        if memchr::memchr2(b'\n', b'\r', one.fields.as_bytes()).is_some() {
            one.fields = one.fields.split(['\n', '\r']).map(str::trim).collect();
        }
        let argument = Value::Text(history.names.intern(&one.fields));
        history.set_item(history.operations.len(), one.item);
        let called = call(one.process, one.function, argument, begin, one.line);
        history.operations.push(Operation { outcome, node: one.node, ..called });
    }
    for TimedFault { fault, begin, end } in calls.faults {
        let until = end.map(|end| time(end, fault.line)).transpose()?;
        history.faults.push(Fault { at: time(begin, fault.line)?, until, ..fault });
    }
    Ok(())
}
