//! Porcupine's operations as Go prints them: `json.Marshal` of a `[]porcupine.Operation`.
//!
//! Each user of Porcupine declares the types of `Input` and `Output`, and Go writes a zero value where a field is
//! not used. The meaning of an operation therefore depends on the whole recording, and is decided after the last
//! file: `request` parses the fields, `dialect` finds out how the recording uses them, and this module makes the
//! operations.

mod dialect;
mod request;
mod versioned_values;

use crate::bytes::text_decoding::Input;
use crate::error::{Error, Problem, ProblemAtLine};
use crate::history_builder::time_unit::rescale;
use crate::history_builder::{HistoryBuilder, call};
use crate::syntax::json_object_splitter::Objects;
use dialect::{Dialect, Meaning};
use history::ignored::{Side, UNSTATED};
use history::{Clock, FailedCas, Function, Operation, Outcome, Value, short};
pub(crate) use request::is_operation;
use request::{Request, Status};

const OF_PREVIOUS: &str =
    "`Found` of a put or delete, and `Value` in the answer to a cas, are not judged";

/// The operations of all files so far, as they are written.
#[derive(Debug, Default)]
pub(crate) struct Requests(Vec<Request>);

impl Requests {
    /// Reads all JSON objects of a file.
    pub fn read(
        &mut self,
        input: &mut Input,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let mut objects = Objects::default();
        while let Some(place) = objects.next(input)? {
            builder.current = Some(self.0.len() as u32);
            let was_in_seconds = builder.is_in_seconds;
            let request = builder.in_item(place.item, |builder| {
                Request::parse(place.of(input), input.line(), builder)
            })?;
            if builder.is_in_seconds != was_in_seconds {
                let earlier =
                    self.0.iter_mut().flat_map(|one| one.end.iter_mut().chain([&mut one.call]));
                rescale(earlier, request.line)?;
            }
            self.0.push(request);
            place.consume(input);
        }
        Ok(())
    }

    /// Adds the operations to the history, after the last file.
    pub fn finish(self, builder: &mut HistoryBuilder<'_>) -> Result<(), Error> {
        let mut requests = self.0;
        mark_missing_answers(&mut requests, builder);
        let Some(first) = requests.first() else { return Ok(()) };
        if !builder.history.operations.is_empty() {
            let mixed =
                Problem::MixedFormats { found: "of Go's JSON", expected: "porcupine-kv in EDN" };
            return Err(first.error(mixed, builder));
        }
        let dialect = Dialect::of(&requests, builder)?;
        read_counts_as_outcomes(&mut requests, &dialect);
        // A put may have no answer by design, but a get has one.
        if requests.iter().all(|request| request.is_output_object != Some(false))
            && requests.iter().any(|request| request.is_output_object.is_some())
        {
            let is_get = |one: &Request| {
                dialect.meaning(one).is_some_and(|its| its.function == Function::Read)
            };
            let missing =
                requests.iter_mut().filter(|one| one.is_output_object.is_none() && is_get(one));
            missing.for_each(|get| get.set_error("null", builder));
        }
        for request in &requests {
            builder.begin_operation(false);
            builder.item = request.item;
            let added = operation(request, &dialect, builder)
                .and_then(|operation| builder.timed_operation(operation));
            added.map_err(|at| request.error(at.problem, builder))?;
        }
        for (file, span) in builder.history.files.iter_mut().enumerate() {
            span.first_operation = requests.partition_point(|request| request.file < file);
        }
        builder.ignored.absent = dialect.absent();
        builder.ignored.are_outcomes_assumed = true;
        builder.ignored.are_values_derived = dialect.has_versions;
        builder.apply_meanings();
        if dialect.has_versions {
            versioned_values::convert(&requests, &mut builder.history);
        }
        builder.history.clock = Clock::Nanoseconds;
        // Models for Porcupine check that a failed compare-and-set has found another value.
        builder.header_values.failed_cas = Some(FailedCas::Observed);
        builder.usual_initial = Some(dialect.absent());
        builder.history.why_inconclusive = dialect.why_inconclusive;
        Ok(())
    }
}

/// Where the answers to a function are objects, `null` is no answer.
fn mark_missing_answers(requests: &mut [Request], builder: &HistoryBuilder<'_>) {
    let with_object = requests.iter().filter(|request| request.is_output_object == Some(true));
    let kinds = rustc_hash::FxHashSet::from_iter(with_object.map(|request| request.kind));
    for request in requests.iter_mut().filter(|request| request.is_output_object.is_none()) {
        if kinds.contains(&request.kind) {
            request.set_error("null", builder);
        }
    }
}

/// Redis answers a `setnx` with 1 or 0. Without any 1, a 0 is only what Go writes for an unused field.
fn read_counts_as_outcomes(requests: &mut [Request], dialect: &Dialect) {
    let has_count = |request: &Request| {
        matches!(request.result, Value::Int(0..=1))
            && request.ok.is_none()
            && dialect.expects_absence(request)
    };
    if requests.iter().any(|request| request.result == Value::Int(1) && has_count(request)) {
        for request in requests.iter_mut().filter(|request| has_count(request)) {
            request.result = Value::Bool(request.result == Value::Int(1));
        }
    }
}

/// Converts a request to an operation.
fn operation(
    request: &Request,
    dialect: &Dialect,
    builder: &mut HistoryBuilder<'_>,
) -> Result<Operation, ProblemAtLine> {
    let line = request.line;
    // A request of an uncertain kind stays in the history as a read without a result, which says nothing.
    let is_certain = |meaning: &Meaning| {
        meaning.function != Function::Append || dialect.why_inconclusive.is_none()
    };
    let Some(meaning) = dialect.meaning(request).filter(is_certain) else {
        let unknown = call(request.process, Function::Read, Value::Nil, request.call, line);
        return Ok(Operation { key: request.key, ..unknown });
    };
    let mut function = meaning.function;
    let argument = match function {
        Function::Read => Value::Nil,
        Function::Write | Function::Append => dialect.or_zero(request.written(function)),
        Function::Delete => dialect.absent(),
        Function::Cas => {
            let pair = [dialect.expected(request), dialect.or_zero(request.value)];
            Value::List(builder.names().intern_list(&pair))
        }
        other => {
            let expected =
                "get, put, append, delete, cas or getset; record other objects as JSON lines";
            let found = short(other.name(builder.names()));
            return Err(Problem::Wrong { field: "Op", expected, found }.at(line));
        }
    };
    let outcome = outcome(request, function, dialect);
    let result = match function {
        _ if !matches!(outcome, Outcome::Ok { .. }) => Value::Nil,
        Function::Read => dialect.found(request, function),
        _ if meaning.returns_previous => {
            builder.names().intern_previous(dialect.found(request, function))
        }
        Function::Cas => Value::Nil,
        // Keeps an answer that no object checks, so that the user is warned of it.
        _ if dialect.is_zero(request.result) => Value::Nil,
        _ => request.result,
    };
    ignore_unused_fields(request, meaning, dialect, builder);
    if function == Function::Delete && argument != Value::Nil {
        function = Function::Write;
    }
    let called = call(request.process, function, argument, request.call, line);
    if let Some(at) = request.end.filter(|_| outcome == Outcome::Pending) {
        builder.given_up(called, at);
        let is_unstated = function == Function::Cas && request.status == Status::Answered;
        if let Some(error) = request.error_text.as_deref().or(is_unstated.then_some(UNSTATED)) {
            builder.keep_error(error, false, line);
        }
    }
    Ok(Operation { key: request.key, outcome, result, ..called })
}

/// Names each field that is set, but has no meaning for its function, and keeps conditions and results as ignored.
fn ignore_unused_fields(
    request: &Request,
    meaning: Meaning,
    dialect: &Dialect,
    builder: &mut HistoryBuilder<'_>,
) {
    let function = meaning.function;
    let is_set = |value| !dialect.is_zero(value);
    let mut unused = |message: &str, kept: Option<(&str, Side, Value)>| {
        builder.history.notice_line(request.file, request.line, message);
        if let Some((name, side, value)) = kept {
            builder.ignore(name, side, &builder.history.names.show(value).to_string());
        }
    };
    let second = if request.has_numbered_arguments { request.value } else { request.expected };
    if function != Function::Cas && is_set(second) {
        unused(
            "`Expected` or `Arg2` is ignored outside of a cas",
            Some(("Expected", Side::Call, second)),
        );
    }
    if matches!(function, Function::Read | Function::Delete) && is_set(request.written(function)) {
        let value = request.written(function);
        let kept = (value != request.result).then_some(("Value", Side::Call, value));
        unused("`Value` is ignored in the `Input` of a get or delete", kept);
    }
    if let Some(version @ 1..) = request.version.filter(|_| function != Function::Write) {
        let kept = ("Version", Side::Call, Value::Int(version.cast_signed()));
        unused("`Version` is ignored in an `Input`, except for a put", Some(kept));
    }
    if request.result_version > 0 && !(dialect.has_versions && function == Function::Read) {
        let kept = ("Version", Side::Result, Value::Int(request.result_version.cast_signed()));
        let message =
            "`Version` is ignored in an `Output`, except for a get where puts expect versions";
        unused(message, (!dialect.has_versions).then_some(kept));
    }
    if function == Function::Cas {
        if is_set(request.result) && !matches!(request.result, Value::Bool(_)) {
            let is_echo = [request.expected, request.value].contains(&request.result);
            unused(OF_PREVIOUS, (!is_echo).then_some(("result", Side::Result, request.result)));
        }
    } else if function != Function::Read && !meaning.returns_previous && request.found == Some(true)
    {
        unused(OF_PREVIOUS, Some(("Found", Side::Result, Value::Bool(true))));
    }
}

/// Returns how a request has ended. An error without a known meaning leaves the outcome unknown, which is never
/// wrong.
fn outcome(request: &Request, function: Function, dialect: &Dialect) -> Outcome {
    let Some(at) = request.end else { return Outcome::Pending };
    let is_conditional =
        function == Function::Cas || function == Function::Write && dialect.has_versions;
    let is_denied = dialect.is_denied(request, function);
    match request.status {
        Status::Unknown => Outcome::Pending,
        Status::Mismatch | Status::NoKey if is_conditional => Outcome::Failed { at },
        Status::NoKey if function == Function::Read => Outcome::Ok { at },
        Status::Mismatch | Status::NoKey => Outcome::Pending,
        Status::Answered if function == Function::Cas && !dialect.shows_success(request) => {
            Outcome::Pending
        }
        Status::Answered if !is_denied => Outcome::Ok { at },
        Status::Answered if is_conditional => Outcome::Failed { at },
        Status::Answered if function == Function::Read && dialect.ok_means_found => {
            Outcome::Ok { at }
        }
        Status::Answered => Outcome::Pending,
    }
}
