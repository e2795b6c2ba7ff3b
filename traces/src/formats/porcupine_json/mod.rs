//! Porcupine's operations as Go prints them: `json.Marshal` of a `[]porcupine.Operation`.
//!
//! Each user of Porcupine declares the types of `Input` and `Output`, and Go writes a zero value where a field is
//! not used. The meaning of an operation therefore depends on the whole recording, and is decided after the last
//! file: `request` parses the fields, `habits` finds out how the recording uses them, and this module makes the
//! operations.

mod habits;
mod request;
mod versioned_values;

use crate::bytes::text_decoding::Input;
use crate::error::{Problem, ProblemAtLine, short};
use crate::history_builder::{HistoryBuilder, call};
use crate::syntax::json_object_splitter::Objects;
use crate::{Clock, Error, FailedCas, Function, History, Operation, Outcome, Value};
use habits::{Habits, Meaning};
pub(crate) use request::is_operation;
use request::{Fate, Request};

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
            self.0.push(Request::parse(place.of(input), input.line(), builder)?);
            place.consume(input);
        }
        Ok(())
    }

    /// Adds the operations to the history, after the last file.
    pub fn finish(self, builder: &mut HistoryBuilder<'_>) -> Result<(), Error> {
        let requests = self.0;
        let Some(first) = requests.first() else { return Ok(()) };
        if !builder.history.operations.is_empty() {
            let mixed =
                Problem::MixedFormats { found: "of Go's JSON", expected: "porcupine-kv in EDN" };
            return Err(first.error(mixed, builder));
        }
        let habits = Habits::of(&requests, builder)?;
        for request in &requests {
            let added = operation(request, &habits, builder)
                .and_then(|operation| builder.timed_operation(operation));
            added.map_err(|at| request.error(at.problem, builder))?;
        }
        for (file, span) in builder.history.files.iter_mut().enumerate() {
            span.first_operation = requests.partition_point(|request| request.file < file);
        }
        if habits.has_versions {
            versioned_values::convert(&requests, &mut builder.history);
        }
        builder.history.clock = Clock::Nanoseconds;
        // Models for Porcupine check that a failed compare-and-set has found another value.
        builder.header_values.failed_cas = Some(FailedCas::Observed);
        builder.usual_initial = Some(habits.absent());
        builder.history.annotations.doubt = habits.doubt;
        Ok(())
    }
}

/// Converts a request to an operation.
fn operation(
    request: &Request,
    habits: &Habits,
    builder: &mut HistoryBuilder<'_>,
) -> Result<Operation, ProblemAtLine> {
    let line = request.line;
    // A request of an uncertain kind stays in the history as a read without a result, which says nothing.
    let is_certain =
        |meaning: &Meaning| meaning.function != Function::Append || habits.doubt.is_none();
    let Some(meaning) = habits.meaning(request).filter(is_certain) else {
        let unknown = call(request.process, Function::Read, Value::Nil, request.call, line);
        return Ok(Operation { key: request.key, ..unknown });
    };
    let mut function = meaning.function;
    let argument = match function {
        Function::Read => Value::Nil,
        Function::Write | Function::Append => habits.or_zero(request.written(function)),
        Function::Delete => habits.absent(),
        Function::Cas => {
            let pair = [habits.expected(request), habits.or_zero(request.value)];
            Value::List(builder.names().intern_list(&pair))
        }
        other => {
            let expected =
                "get, put, append, delete, cas or getset; record other objects as JSON lines";
            let found = short(other.name(builder.names()));
            return Err(Problem::Wrong { field: "Op", expected, found }.at(line));
        }
    };
    let outcome = outcome(request, function, habits);
    let result = match function {
        _ if !matches!(outcome, Outcome::Ok { .. }) => Value::Nil,
        Function::Read => habits.found(request, function),
        _ if meaning.returns_previous => {
            builder.names().intern_previous(habits.found(request, function))
        }
        Function::Cas => Value::Nil,
        // Keeps an answer that no object judges, so that the user is warned of it.
        _ if habits.is_zero(request.result) => Value::Nil,
        _ => request.result,
    };
    let shows_value = match function {
        Function::Cas => {
            !habits.is_zero(request.result) && !matches!(request.result, Value::Bool(_))
        }
        _ => function != Function::Read && !meaning.returns_previous && request.found == Some(true),
    };
    for message in
        unused_fields(request, function, habits).chain(shows_value.then_some(OF_PREVIOUS))
    {
        let History { annotations, files, .. } = &mut builder.history;
        annotations.notice(message, &files[request.file].name, line);
    }
    if function == Function::Delete && argument != Value::Nil {
        function = Function::Write;
    }
    let called = call(request.process, function, argument, request.call, line);
    Ok(Operation { key: request.key, outcome, result, ..called })
}

/// Returns a notice for each field that is set, but has no meaning for `function`.
fn unused_fields(
    request: &Request,
    function: Function,
    habits: &Habits,
) -> impl Iterator<Item = &'static str> {
    let is_set = |value| !habits.is_zero(value);
    let second = if request.has_numbered_arguments { request.value } else { request.expected };
    let has_no_argument = matches!(function, Function::Read | Function::Delete);
    let notices = [
        (
            function != Function::Cas && is_set(second),
            "`Expected` or `Arg2` is ignored outside of a cas",
        ),
        (
            has_no_argument && is_set(request.written(function)),
            "`Value` is ignored in the `Input` of a get or delete",
        ),
        (
            function != Function::Write && request.version > Some(0),
            "`Version` is ignored in an `Input`, except for a put",
        ),
        (
            request.result_version > 0 && !(habits.has_versions && function == Function::Read),
            "`Version` is ignored in an `Output`, except for a get where puts expect versions",
        ),
    ];
    notices.into_iter().filter_map(|(applies, message)| applies.then_some(message))
}

/// Returns how a request has ended. An error without a known meaning leaves the outcome unknown, which is never
/// wrong.
fn outcome(request: &Request, function: Function, habits: &Habits) -> Outcome {
    let Some(at) = request.end else { return Outcome::Pending };
    let is_conditional =
        function == Function::Cas || function == Function::Write && habits.has_versions;
    let is_denied = habits.is_denied(request, function);
    match request.fate {
        Fate::Unknown => Outcome::Pending,
        Fate::Mismatch | Fate::NoKey if is_conditional => Outcome::Failed { at },
        Fate::NoKey if function == Function::Read => Outcome::Ok { at },
        Fate::Mismatch | Fate::NoKey => Outcome::Pending,
        Fate::Answered if function == Function::Cas && !habits.shows_success(request) => {
            Outcome::Pending
        }
        Fate::Answered if !is_denied => Outcome::Ok { at },
        Fate::Answered if is_conditional => Outcome::Failed { at },
        Fate::Answered if function == Function::Read && habits.ok_means_found => Outcome::Ok { at },
        Fate::Answered => Outcome::Pending,
    }
}
