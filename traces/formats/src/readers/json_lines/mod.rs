//! Quorate's own format: a JSON object for each operation, usually one in a line. See
//! docs/history-format.md.

mod fast_parser;
pub(super) mod header;
mod revisions;
mod watches;

use std::num::NonZeroU64;

use base::spelling::{self, Spelled, Written};
use serde_json::value::RawValue;

use super::protocol_events;
use crate::Keys;
use crate::bytes::text_decoding::Input;
use crate::calls_and_returns::{INFO_WITHOUT_CALL, NEMESIS};
use crate::error::{NOT_UTF8, Problem, ProblemAtLine};
use crate::function_names::{is_get_and_set, is_set_if_absent};
use crate::history_builder::arguments_and_results::{
    has_no_argument, interpret_result, is_error, needs_argument, returns_observation, store_refusal,
};
use crate::history_builder::lock_answers::lock_answer;
use crate::history_builder::unread_fields::Within;
use crate::history_builder::{FaultTime, HistoryBuilder, call};
use crate::syntax::edn::Raw;
use crate::syntax::json_object_splitter::Objects;
use crate::syntax::json_scalar::{OBJECT, Scalar, exact_time, is_given, is_there, syntax};
use crate::syntax::step_parser::{PlainStep, StepContext, Steps, find_json_steps};
use history::ignored::Side;
use history::unjudged_answers::is_of_lock;
use history::{Function, Names, Operation, Outcome, Value, short};

/// Version of the format.
pub(crate) const SCHEMA: u64 = 1;

/// Type of a line that was written before the answer to its operation was known.
const CALL: &str = "invoke";

/// Reads all JSON objects of a file, and adds their operations, faults and events to the history.
pub(crate) fn read(
    input: &mut Input,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let mut is_first = true;
    let mut objects = Objects::default();
    while let Some(place) = objects.next(input)? {
        builder
            .in_item(place.item, |builder| add(place.of(input), input.line(), is_first, builder))?;
        is_first = false;
        place.consume(input);
        let text = objects.whole_lines(input);
        let lines = add_lines(text, input.line(), builder)?;
        input.consume(text.len(), lines);
    }
    Ok(())
}

/// Adds whole lines, none of which is the first of its file. Returns their number.
fn add_lines(
    mut text: &str,
    first: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<u32, ProblemAtLine> {
    let mut line = first;
    let mut unknown = Vec::new();
    while !text.is_empty() {
        let mut fields = Fields::default();
        if let Some(plain) = fast_parser::operation(text, &mut fields, &mut unknown) {
            add_operation(&text[..plain.length], &fields, &mut unknown, line, builder)?;
            text = &text[plain.length..];
            if !plain.has_lists {
                // Nothing is on the heap, and dropping each field would take a tenth of the time.
                std::mem::forget(fields);
            }
        } else if let Some((response, length)) = fast_parser::watch(text) {
            watches::add_response(&response, line, builder)?;
            text = &text[length..];
        } else {
            let (own, rest) = text.split_once('\n').unwrap_or((text, ""));
            let own = own.strip_prefix('\u{feff}').unwrap_or(own).trim_ascii();
            if !own.is_empty() {
                add(own.as_bytes(), line, false, builder)?;
            }
            text = rest;
        }
        unknown.clear();
        line = line.saturating_add(1);
    }
    Ok(line - first)
}

fn add(
    bytes: &[u8],
    line: u32,
    is_first: bool,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    if !bytes.starts_with(b"{") {
        return Err(Problem::syntax("a line must be a JSON object, which begins with `{`").at(line));
    }
    let text = std::str::from_utf8(bytes).map_err(|_| Problem::syntax(NOT_UTF8).at(line))?;
    let (mut fields, mut unknown) = Default::default();
    if fast_parser::operation(text, &mut fields, &mut unknown).is_none() {
        (fields, unknown) =
            spelling::parse_with_rest(text).map_err(|error| syntax(&error, line))?;
    }
    if fields.process.is_nothing() && fields.is_header {
        if !is_first {
            return Err(Problem::Header("a header must be the first line of its file").at(line));
        }
        header::read(text, line, builder)?;
        if builder.header_values.keys == Keys::Tuples {
            builder.unused_field("keys", "in JSON lines, where operations have a `key`", line);
        }
        return Ok(());
    }
    if fields.process.is_nothing() && fields.is_event {
        return protocol_events::read(text, line, builder);
    }
    if fields.process.is_nothing() && fields.is_watch {
        return watches::read(text, line, builder);
    }
    let marks =
        [("schema", fields.is_header), ("event", fields.is_event), ("watch", fields.is_watch)];
    builder.unused_fields(marks, "beside `process`", line);
    add_operation(text, &fields, &mut unknown, line, builder)
}

/// Adds a line with an operation or a fault.
fn add_operation(
    text: &str,
    fields: &Fields<'_>,
    unknown: &mut Vec<Written<'_>>,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    builder.learn_unit(&fields.end, line)?;
    if let Scalar::Text(process) = &fields.process
        && process == NEMESIS
    {
        builder.current = None;
        builder.ignore_fields(Within::Fault, Side::Either, unknown, line);
        return fault(text, fields, line, builder);
    }
    // A known function without a time is a mistake, because the operation may have taken effect.
    if let (Scalar::Text(kind), Scalar::Text(name)) = (&fields.kind, &fields.f)
        && fields.invoke.is_nothing()
        && kind == "info"
        && !is_transaction(fields, builder)
        && builder.function(name, line).is_err()
    {
        builder.notice(INFO_WITHOUT_CALL, line);
        return Ok(());
    }
    builder.begin_operation(fields.is_call());
    let operation = operation(text, fields, line, builder)?;
    if builder.counter().is_some() {
        revisions::add_answer(
            &operation,
            revisions::positive(&fields.revision, "revision", line)?,
            builder,
        );
    } else if !fields.revision.is_nothing() {
        builder.ignore_member(text, "revision", Side::Either, &fields.revision);
        builder.unused_field("revision", "because the header lacks `versions`", line);
    }
    builder.ignore_fields(Within::Operation, Side::Either, unknown, line);
    if fields.is_call() {
        return builder.unanswered_call(operation);
    }
    if !fields.id.is_nothing() {
        builder.id("id", fields.id.natural("id", line)?, line)?;
    }
    builder.timed_operation(operation).map(drop)
}

/// Fields of a line with an operation or a fault. All other lines are also parsed into this type first, to
/// find out whether they are headers or protocol events.
#[derive(Debug, Default, serde::Deserialize)]
#[serde(default)]
struct Fields<'a> {
    #[serde(borrow)]
    process: Scalar<'a>,
    #[serde(borrow)]
    key: Scalar<'a>,
    #[serde(borrow)]
    f: Scalar<'a>,
    // In the fields of type `Option`, `null` is a value and differs from an absent field.
    #[serde(borrow, deserialize_with = "is_there")]
    value: Option<Scalar<'a>>,
    #[serde(borrow, rename = "type")]
    kind: Scalar<'a>,
    #[serde(borrow, deserialize_with = "is_there")]
    result: Option<Scalar<'a>>,
    #[serde(borrow, deserialize_with = "exact_time")]
    invoke: Scalar<'a>,
    #[serde(borrow, rename = "return", deserialize_with = "exact_time")]
    end: Scalar<'a>,
    #[serde(borrow)]
    id: Scalar<'a>,
    #[serde(borrow)]
    node: Scalar<'a>,
    #[serde(borrow)]
    version: Scalar<'a>,
    #[serde(borrow)]
    error: Scalar<'a>,
    #[serde(borrow)]
    revision: Scalar<'a>,
    /// The content of `value`, if the fast parser has recognised it as steps.
    #[serde(skip)]
    plain_steps: Vec<PlainStep>,
    /// Whether the line is a response of a watch.
    #[serde(rename = "watch", deserialize_with = "is_given")]
    is_watch: bool,
    /// Whether the line is a header.
    #[serde(rename = "schema", deserialize_with = "is_given")]
    is_header: bool,
    /// Whether the line is a protocol event.
    #[serde(rename = "event", deserialize_with = "is_given")]
    is_event: bool,
}

impl spelling::Fields for Fields<'_> {}
impl spelling::Fields for Answer<'_> {}
impl spelling::Fields for Detail<'_> {}

impl Fields<'_> {
    fn has_result(&self) -> bool {
        self.result.as_ref().is_some_and(|result| !result.is_nothing())
    }

    /// Whether the line was written at the call of an operation, without its end.
    fn is_call(&self) -> bool {
        matches!(&self.kind, Scalar::Text(kind) if kind == CALL)
    }
}

fn operation(
    text: &str,
    fields: &Fields<'_>,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<Operation, ProblemAtLine> {
    let process = match &fields.process {
        Scalar::Nothing => return Err(Problem::Missing("process").at(line)),
        Scalar::Int(number) => Value::Int(*number),
        Scalar::Text(name) => Value::Text(builder.names().intern(name)),
        Scalar::Large(number) => builder.names().unsigned(*number),
        other => return Err(other.wrong("process", "a number or a text", line)),
    };
    let process = builder.names().intern_process(process);
    let is_transaction = is_transaction(fields, builder);
    let function = match is_transaction {
        true => Function::Read,
        false => builder.function(fields.f.text("f", line)?, line)?,
    };
    let key = fields.key.value("key", builder.names(), line)?;
    let argument =
        if is_transaction { Value::Nil } else { argument(function, text, fields, line, builder)? };
    let (from, at) = times(fields, is_transaction, line, builder)?;
    let (mut operation, kind) =
        (call(process, function, argument, from, line), fields.kind.text("type", line)?);
    operation.outcome = match kind {
        "ok" => Outcome::Ok { at },
        "fail" => Outcome::Failed { at },
        // If a client gave up, its operation stays pending, because it may still take effect.
        "info" | CALL => Outcome::Pending,
        other => {
            let name = short(other);
            return Err(Problem::UnknownType { name, known: "ok, fail, info and invoke" }.at(line));
        }
    };
    if kind == "info" {
        builder.given_up(operation, at);
    }
    operation.node = fields.node.optional_text("node", builder.names(), line)?;
    let error = if fields.error.is_zero() { None } else { error(text, fields, line)? };
    if let Some(error) = error {
        builder.keep_error(error, matches!(kind, "ok" | CALL), line);
    }
    if is_transaction {
        parse_steps(fields, StepContext { group: key, is_answered: kind == "ok" }, line, builder)?;
        return Ok(builder.transaction(operation));
    }
    if kind == "ok" || kind == "fail" && function == Function::Cas {
        store_result(&mut operation, text, fields, line, builder)?;
    }
    if kind == "fail"
        && let Some(error) = error
    {
        store_refusal(&mut operation, error, builder.names());
    }
    operation.key = builder.key(key);
    if !fields.version.is_nothing() {
        operation.version = NonZeroU64::new(fields.version.natural("version", line)?);
    }
    Ok(operation)
}

#[inline(always)]
fn argument(
    function: Function,
    text: &str,
    fields: &Fields<'_>,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<Value, ProblemAtLine> {
    if matches!(fields.value, Some(Scalar::Other(OBJECT))) && builder.allows_map(function) {
        let map = Spelled::<Detail>::parse(text).map_err(|e| syntax(&e, line))?.value;
        return builder.map(Raw::json(map.map_or("{}", RawValue::get).as_bytes(), line));
    }
    let is_if_absent = is_set_if_absent(function, fields.f.text("f", line)?);
    if (needs_argument(function) || is_if_absent) && fields.value.is_none() {
        return Err(Problem::Missing("value").at(line));
    }
    let value = value("value", fields.value.as_ref(), builder.names(), line)?;
    Ok(if is_if_absent { builder.if_absent(value) } else { value })
}

/// Returns the field `error`, if it tells of one. A code or an object counts as it is written.
fn error<'a>(
    text: &'a str,
    fields: &'a Fields<'_>,
    line: u32,
) -> Result<Option<&'a str>, ProblemAtLine> {
    let error = match &fields.error {
        Scalar::Text(error) => Some(&**error),
        _ => Spelled::<Detail>::parse(text).map_err(|e| syntax(&e, line))?.error.map(RawValue::get),
    };
    Ok(error.filter(|error| is_error(error)))
}

/// Parses the steps of a transaction into the buffer of the builder.
fn parse_steps(
    fields: &Fields<'_>,
    context: StepContext,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let result = fields
        .result
        .as_ref()
        .filter(|result| context.is_answered && matches!(result, Scalar::List(_)));
    let steps =
        result.or(fields.value.as_ref()).ok_or_else(|| Problem::Missing("value").at(line))?;
    builder.step_parser.parse_json((steps, line), context, &mut builder.history)?;
    for &step in fields.plain_steps.iter().filter(|_| result.is_none()) {
        builder.step_parser.push(step, context, &mut builder.history);
    }
    let has_other_result = context.is_answered && result.is_none() && fields.has_result();
    if let Some(result) = fields.result.as_ref().filter(|_| has_other_result) {
        builder.ignore("result", Side::Answer, &result.shown());
    }
    let has_other_version = !fields.version.is_zero() && builder.counter().is_none();
    let unused = [("result", has_other_result), ("version", has_other_version)];
    builder.unused_fields(unused, "in this transaction", line);
    Ok(())
}

/// Returns the times of the call and of the return, or `u64::MAX` for no return.
fn times(
    fields: &Fields<'_>,
    is_transaction: bool,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(u64, u64), ProblemAtLine> {
    let is_returned = !fields.end.is_nothing() && !fields.is_call();
    let needs_none = is_transaction || builder.has_no_clock();
    let from = match (fields.invoke.is_nothing(), is_returned) {
        (true, true) => {
            let process = short(&fields.process.shown());
            return Err(Problem::ReturnWithoutCall { process }.at(line));
        }
        (true, false) if needs_none && !fields.is_call() => {
            builder.check_times(false, line)?;
            return Ok(builder.positions(line));
        }
        (true, false) => return Err(Problem::Missing("invoke").at(line)),
        _ => builder.time(&fields.invoke, "invoke", line)?,
    };
    builder.check_times(true, line)?;
    match fields.kind.text("type", line)? {
        _ if is_returned => Ok((from, builder.time(&fields.end, "return", line)?)),
        "ok" | "fail" => Err(Problem::Missing("return").at(line)),
        _ => Ok((from, u64::MAX)),
    }
}

/// Whether a line is about a transaction, by its steps or by the name of its function.
#[inline(always)]
fn is_transaction(fields: &Fields<'_>, builder: &HistoryBuilder<'_>) -> bool {
    let name = if let Scalar::Text(name) = &fields.f { &**name } else { "" };
    match fields.value.as_ref().and_then(find_json_steps) {
        Some(Steps::Certain) => true,
        Some(Steps::ShortReads) => match builder.function(name, 0) {
            // A read of a register or a set may have its result in `value`.
            Ok(Function::Read) => {
                fields.result.as_ref().and_then(find_json_steps) == Some(Steps::Certain)
                    || !matches!(&fields.kind, Scalar::Text(kind) if kind == "ok")
            }
            other => other.is_err(),
        },
        None => !fields.plain_steps.is_empty() || builder.names_transaction(name),
    }
}

/// Stores the result of an operation that has returned. `text` is the line, and `fields` are its fields.
fn store_result(
    operation: &mut Operation,
    text: &str,
    fields: &Fields<'_>,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let (function, name) = (operation.function, fields.f.text("f", line)?);
    operation.result = match fields.result {
        Some(Scalar::Other(OBJECT)) if is_of_lock(function) => {
            let answer = Spelled::<Answer>::parse(text).map_err(|e| syntax(&e, line))?;
            lock_answer(function, answer.result.get().as_bytes(), Side::Answer, line, builder)
        }
        Some(Scalar::Other(OBJECT)) if builder.allows_map(function) => {
            let answer = Spelled::<Answer>::parse(text).map_err(|e| syntax(&e, line))?;
            builder.map(Raw::json(answer.result.get().as_bytes(), line))?
        }
        _ => value("result", fields.result.as_ref(), builder.names(), line)?,
    };
    answer(operation, fields, builder.history.header.schema.is_some(), line)?;
    if is_set_if_absent(function, name) && fields.result.is_some() {
        operation.result = match operation.outcome {
            Outcome::Ok { .. } => builder.was_absent(operation.result, line)?,
            // This 0 is no value that the key had.
            _ => Value::Nil,
        };
    }
    if fields.result.is_some() && builder.returns_previous(function, name) {
        operation.result = builder.names().intern_previous(operation.result);
    } else if function == Function::Write && is_get_and_set(name) {
        return Err(Problem::Missing("result").at(line));
    }
    interpret_result(operation, builder.names()).map_err(|problem| problem.at(line))
}

/// Stores the result of a read, which is in the field `result`, or, as in Jepsen's format, in the field
/// `value`. If they differ, only a file that `has_header` says clearly that `value` is an argument.
fn answer(
    operation: &mut Operation,
    fields: &Fields<'_>,
    has_header: bool,
    line: u32,
) -> Result<(), ProblemAtLine> {
    let is_ok = matches!(operation.outcome, Outcome::Ok { .. });
    if !is_ok
        || !returns_observation(operation.function)
        || matches!(operation.function, Function::Other(_))
    {
        return Ok(());
    }
    let has_value = has_no_argument(operation.function) && operation.argument != Value::Nil;
    match (fields.result.is_some(), has_value) {
        (false, true) => operation.result = operation.argument,
        (false, false) if has_no_argument(operation.function) && fields.value.is_some() => {}
        (false, false) => return Err(Problem::Missing("result").at(line)),
        (true, true) if operation.result != operation.argument && has_header => return Ok(()),
        (true, true) if operation.result != operation.argument => {
            let (expected, found) = ("null or equal to `result`", "another value");
            return Err(Problem::Wrong { field: "value", expected, found: found.into() }.at(line));
        }
        (true, _) => {}
    }
    if has_value {
        operation.argument = Value::Nil;
    }
    Ok(())
}

/// The field `result` of an operation, as it is written.
#[derive(Debug, serde::Deserialize)]
struct Answer<'a> {
    #[serde(borrow)]
    result: &'a RawValue,
}

/// The `value` of a fault and the `error` of an operation, as they are written.
#[derive(Debug, Default, serde::Deserialize)]
#[serde(default)]
struct Detail<'a> {
    #[serde(borrow)]
    value: Option<&'a RawValue>,
    error: Option<&'a RawValue>,
}

fn fault(
    text: &str,
    fields: &Fields<'_>,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    if fields.invoke.is_nothing() {
        return Err(Problem::Missing("invoke").at(line));
    }
    let at = builder.time(&fields.invoke, "invoke", line)?;
    let until = match fields.end {
        Scalar::Nothing => None,
        ref end => Some(builder.time(end, "return", line)?),
    };
    if let Some(end) = until.filter(|end| *end < at) {
        return Err(Problem::ReturnBeforeCall { call: at, at: end }.at(line));
    }
    let function = fields.f.text("f", line)?;
    let detail = Spelled::<Detail>::parse(text).map_err(|error| syntax(&error, line))?;
    let detail = match &fields.value {
        None | Some(Scalar::Nothing) => None,
        Some(Scalar::Text(text)) => Some(&**text),
        Some(_) => detail.value.map(RawValue::get),
    };
    let unused = [
        ("key", &fields.key),
        ("node", &fields.node),
        ("version", &fields.version),
        ("revision", &fields.revision),
        ("result", fields.result.as_ref().unwrap_or(&Scalar::Nothing)),
    ];
    builder.unused_fields(
        unused.map(|(name, field)| (name, !field.is_nothing())),
        "in a fault",
        line,
    );
    builder.fault(NEMESIS, function, detail, FaultTime { at, until, line });
    Ok(())
}

#[inline(always)]
fn value(
    field: &'static str,
    scalar: Option<&Scalar<'_>>,
    names: &mut Names,
    line: u32,
) -> Result<Value, ProblemAtLine> {
    let Some(scalar) = scalar else { return Ok(Value::Nil) };
    scalar.value(field, names, line)
}
