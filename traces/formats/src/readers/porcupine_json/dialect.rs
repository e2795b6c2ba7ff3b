//! Finds out how a recording uses the fields of its operations: which functions the numbers stand for, whether a
//! missing key differs from a zero value, and for which functions `Ok` has a meaning.

use rustc_hash::{FxHashMap, FxHashSet};

use super::request::{Request, Status};
use crate::error::{Error, Problem};
use crate::function_names::is_set_if_absent;
use crate::history_builder::HistoryBuilder;
use history::{Function, Inconclusive, Value};

/// Names of the functions with the numbers 0, 1 and 2 in Porcupine's own tests.
const USUAL: [&str; 3] = ["get", "put", "append"];

const INPUT: &str = "type kvInput struct { Op uint8; Key, Value string }";
const OUTPUT: &str = "type kvOutput struct { Value string }";

/// The function that a word or a number stands for.
#[derive(Debug, Clone, Copy)]
pub(super) struct Meaning {
    pub function: Function,
    /// Whether the answer is the previous value of the key.
    pub returns_previous: bool,
    /// Whether this is a `setnx`.
    pub expects_absence: bool,
}

/// Facts that hold for all operations of a recording.
#[derive(Debug, Default)]
pub(super) struct Dialect {
    meanings: FxHashMap<Value, Meaning>,
    /// The zero value of the type that keys hold, such as `""` or 0.
    zero: Value,
    /// Whether some operation writes the zero value.
    writes_zero: bool,
    /// Whether answers have a field such as `Found`.
    has_found: bool,
    /// Whether `Ok: false` in the answer to a get means that the key had no value. Otherwise, the get has failed.
    pub ok_means_found: bool,
    /// Whether answers distinguish a missing key from the zero value, in any way.
    knows_absence: bool,
    /// Functions for which `Ok` is true at least once. For the others, the field was never set.
    uses_ok: FxHashSet<Function>,
    /// Whether each put expects a version, and increases it.
    pub has_versions: bool,
    pub why_inconclusive: Option<Inconclusive>,
}

impl Dialect {
    /// Examines the requests of a recording, which must not be empty.
    pub fn of(requests: &[Request], builder: &mut HistoryBuilder<'_>) -> Result<Dialect, Error> {
        let mut values = requests.iter().flat_map(|one| [one.value, one.expected]);
        let mut results = requests.iter().map(|request| request.result);
        let is_given = |value: &Value| *value != Value::Nil;
        let zero = match values.find(is_given).or_else(|| results.find(is_given)) {
            Some(Value::Int(_)) => Value::Int(0),
            Some(large) if builder.names().large_number(large).is_some() => Value::Int(0),
            Some(Value::Bool(_)) => Value::Bool(false),
            Some(Value::List(_)) => Value::Nil,
            _ => Value::Text(builder.names().intern("")),
        };
        let mut dialect = Dialect { zero, ..Dialect::default() };
        dialect.find_meanings(requests, builder)?;
        dialect
            .refuse_missing_fields(requests)
            .map_err(|problem| requests[0].error(problem, builder))?;
        for request in requests {
            dialect.learn(request);
        }
        dialect.learn_absence(requests);
        let numbered = builder.options.operation_numbers.is_none();
        let ambiguity =
            requests.iter().find_map(|request| dialect.ambiguity(request, numbered, builder));
        dialect.why_inconclusive = ambiguity
            .or_else(|| dialect.ambiguity_of_all(requests, numbered))
            .or_else(|| dialect.has_other_versions(requests).then(|| OTHER_VERSIONS.to_owned()))
            .map(|message| Inconclusive { name: "ambiguous", message });
        Ok(dialect)
    }

    /// Finds the function for each word and number. An unknown word is an error, and an unknown number prevents a
    /// verdict.
    fn find_meanings(
        &mut self,
        requests: &[Request],
        builder: &HistoryBuilder<'_>,
    ) -> Result<(), Error> {
        let numbers = builder.options.operation_numbers.as_ref();
        for request in requests {
            if self.meanings.contains_key(&request.kind) {
                continue;
            }
            let name = match (request.kind, number(request), numbers) {
                (Value::Text(word), ..) => Some(builder.history.names.text(word)),
                (_, Some(number), Some(numbers)) => numbers.name(number),
                // Porcupine's own tests have used `true` for a get and for a put.
                (Value::Bool(_), ..) | (_, None, _) => None,
                (_, Some(number), None) => {
                    usize::try_from(number).ok().and_then(|number| USUAL.get(number).copied())
                }
            };
            if let Some(name) = name {
                let function = builder
                    .function(name, request.line)
                    .map_err(|at| request.error(at.problem, builder))?;
                let returns_previous = builder.returns_previous(function, name);
                let expects_absence = is_set_if_absent(function, name);
                self.meanings
                    .insert(request.kind, Meaning { function, returns_previous, expects_absence });
            }
        }
        Ok(())
    }

    /// Fails if all operations lack a field without which they say nothing.
    fn refuse_missing_fields(&self, requests: &[Request]) -> Result<(), Problem> {
        let all_of = |function: Function, lacks: fn(&Request) -> bool| {
            let mut own = self.calls(requests, function);
            own.next().is_some_and(lacks) && own.all(lacks)
        };
        let (missing, example) = if requests.iter().all(|request| request.has_empty_input) {
            ("`Input` is {} in every operation", INPUT)
        } else if requests.iter().all(|request| request.kind == Value::Nil) {
            ("`Input` has no field such as `Op` that names the function", INPUT)
        } else if all_of(Function::Write, |request| request.written(Function::Write) == Value::Nil)
        {
            ("`Input` has no field such as `Value` in any put", INPUT)
        } else if all_of(Function::Read, |request| request.has_empty_output) {
            ("`Output` is {} in every get", OUTPUT)
        } else {
            return Ok(());
        };
        Err(Problem::UnexportedFields { missing, example })
    }

    fn learn(&mut self, request: &Request) {
        let Some(function) = self.function(request) else { return };
        if request.ok == Some(true) {
            self.uses_ok.insert(function);
        }
        self.writes_zero |= matches!(function, Function::Write | Function::Cas)
            && self.is_zero(request.written(function));
        // A field `Version` that is always 0 counts only if a put can be refused.
        let has_version = request.version > Some(0) || request.result_version > 0;
        self.has_versions |= request.version.is_some() && (has_version || request.has_error_field);
    }

    /// Finds out how the answers to gets say that a key has no value.
    fn learn_absence(&mut self, requests: &[Request]) {
        let of = |function| self.calls(requests, function);
        let gets =
            || of(Function::Read).filter(|get| get.end.is_some() && get.status != Status::Unknown);
        // A field `Found` that is false even in gets with a value is meant for another function.
        let has_found = requests.iter().any(|request| request.found.is_some())
            && (gets().any(|get| get.found == Some(true))
                || gets().all(|get| self.is_zero(get.result)));
        // `Ok` means success if it is true for a key that nobody has written, or false for a put.
        let is_unwritten =
            |get: &Request| get.ok == Some(true) && self.is_zero(get.result) && !self.writes_zero;
        let has_failed =
            |put: &Request| put.status == Status::Answered && self.is_denied(put, Function::Write);
        let ok_means_found = !has_found
            && gets().any(|get| self.is_denied(get, Function::Read))
            && !gets().any(is_unwritten)
            && !of(Function::Write).any(has_failed);
        let has_no_key = gets().any(|get| get.status == Status::NoKey);
        self.knows_absence = has_found || ok_means_found || has_no_key || self.has_versions;
        (self.has_found, self.ok_means_found) = (has_found, ok_means_found);
    }

    /// Describes why the meaning of a request is uncertain. `is_usual` says that the numbers are assumed to mean
    /// what they mean in Porcupine's own tests.
    fn ambiguity(
        &self,
        request: &Request,
        is_usual: bool,
        builder: &HistoryBuilder<'_>,
    ) -> Option<String> {
        let has_value = !self.is_zero(request.value);
        let is_assumed = is_usual && !matches!(request.kind, Value::Text(_));
        let why = match self.function(request) {
            None => "stands for no known function",
            Some(function)
                if self.has_versions && ![Function::Read, Function::Write].contains(&function) =>
            {
                return Some("puts have versions, but the recording also has other functions than get and put".to_owned());
            }
            Some(_) if !is_assumed => return None,
            Some(Function::Read) if has_value => "has a value, so it may not be a get",
            Some(Function::Append) if request.expected != Value::Nil => {
                "can have an expected value, so it may not be an append"
            }
            Some(Function::Append)
                if !has_value
                    || !matches!(request.value, Value::Text(_))
                    || builder.history.names.large_number(request.value).is_some() =>
            {
                "has no text, so it may not be an append"
            }
            Some(_) => return None,
        };
        let kind = number(request).map_or(request.kind, Value::Int);
        let item = request.item.map(|item| format!(", item {item},")).unwrap_or_default();
        Some(format!(
            "the operation {} in line {}{item} {why}; {OPTION}",
            builder.history.names.show(kind),
            request.line
        ))
    }

    /// Describes why the meaning of the recording is uncertain, although no single request shows this.
    fn ambiguity_of_all(&self, requests: &[Request], is_usual: bool) -> Option<String> {
        let of = |function| self.calls(requests, function);
        if self.writes_zero
            && !self.knows_absence
            && requests.iter().any(|one| self.expects_absence(one))
        {
            let text = "a setnx tells a missing key from the zero value, but no get does; add a field `Found` to `Output`";
            return Some(text.to_owned());
        }
        let has_numbers = is_usual && requests.iter().any(|one| matches!(one.kind, Value::Int(_)));
        let is_unused = |put: &Request| self.is_zero(put.written(Function::Write));
        let mut puts = of(Function::Write).peekable();
        if has_numbers
            && puts.peek().is_some()
            && of(Function::Read).count() == 0
            && puts.all(is_unused)
        {
            return Some(format!(
                "the operation 1 never has a value, so it may not be a put; {OPTION}"
            ));
        }
        let mut found = of(Function::Read).filter(|get| !self.is_zero(get.result)).peekable();
        let lacks_versions =
            self.has_versions && found.peek().is_some() && found.all(|get| get.result_version == 0);
        lacks_versions
            .then(|| "puts have versions, but no get returns one in the field `Version`".to_owned())
    }

    /// Whether a put says that it has skipped versions, or else all gets do.
    fn has_other_versions(&self, requests: &[Request]) -> bool {
        if !self.has_versions {
            return false;
        }
        let done = |function| {
            let answered =
                self.calls(requests, function).filter(|one| one.status == Status::Answered);
            answered.filter(move |one| !self.is_denied(one, function))
        };
        let next = |put: &Request| put.version.unwrap_or(0).saturating_add(1);
        // Several puts can write one value, and those without an answer may have done so.
        let mut versions = FxHashMap::default();
        for put in
            self.calls(requests, Function::Write).filter(|put| put.status != Status::Mismatch)
        {
            let highest = versions.entry((put.key, put.value)).or_insert(0);
            *highest = next(put).max(*highest);
        }
        let skips =
            |get: &Request| Some(get.result_version > *versions.get(&(get.key, get.result))?);
        done(Function::Write).any(|put| put.result_version > next(put))
            || done(Function::Read).filter_map(skips).min() == Some(true)
    }

    pub fn meaning(&self, request: &Request) -> Option<Meaning> {
        self.meanings.get(&request.kind).copied()
    }

    pub fn expects_absence(&self, request: &Request) -> bool {
        self.meaning(request).is_some_and(|meaning| meaning.expects_absence)
    }

    /// Returns the requests that call `function`.
    fn calls<'a>(
        &'a self,
        requests: &'a [Request],
        function: Function,
    ) -> impl Iterator<Item = &'a Request> {
        requests.iter().filter(move |request| self.function(request) == Some(function))
    }

    fn function(&self, request: &Request) -> Option<Function> {
        self.meaning(request).map(|meaning| meaning.function)
    }

    /// Whether a value is missing, or is the zero value that Go writes for a field that was never set.
    pub fn is_zero(&self, value: Value) -> bool {
        value == Value::Nil || value == self.zero
    }

    /// Replaces a missing value by the zero value, because Go leaves it out of fields marked `omitempty`.
    pub fn or_zero(&self, value: Value) -> Value {
        if value == Value::Nil { self.zero } else { value }
    }

    /// Returns the value that stands for a key without a value.
    pub fn absent(&self) -> Value {
        if self.knows_absence { Value::Nil } else { self.zero }
    }

    /// Returns the value that a compare-and-set expects. A zero value that nobody writes stands for a missing key.
    pub fn expected(&self, request: &Request) -> Value {
        let is_absent =
            self.is_zero(request.expected) && !self.writes_zero || self.expects_absence(request);
        if is_absent { self.absent() } else { self.or_zero(request.expected) }
    }

    /// Whether the answer to a call of `function` says no, in a field such as `Ok` or as its only content.
    pub fn is_denied(&self, request: &Request, function: Function) -> bool {
        match function {
            Function::Cas if request.ok.is_none() && matches!(request.result, Value::Bool(_)) => {
                request.result == Value::Bool(false)
            }
            Function::Cas if request.ok.is_some() => {
                request.ok == Some(false) || request.is_partly_ok
            }
            _ => self.uses_ok.contains(&function) && request.ok != Some(true),
        }
    }

    /// Whether the answer to a compare-and-set says in any way whether it succeeded.
    pub fn shows_success(&self, request: &Request) -> bool {
        let has_field = request.ok.is_some() || request.has_error_field;
        has_field
            || matches!(request.result, Value::Bool(_))
            || self.uses_ok.contains(&Function::Cas)
    }

    /// Returns the value that a call of `function` has found in its key.
    pub fn found(&self, request: &Request, function: Function) -> Value {
        let is_missing = match self.has_found {
            true => request.found != Some(true),
            false if self.ok_means_found => self.is_denied(request, function),
            false => {
                let is_empty = self.is_zero(request.result) && request.result_version == 0;
                is_empty && (self.has_versions || !self.writes_zero)
            }
        };
        if is_missing || request.status == Status::NoKey {
            self.absent()
        } else {
            self.or_zero(request.result)
        }
    }
}

const OTHER_VERSIONS: &str = "versions do not grow by 1 with each put; check them with a model of your own \
                              (`quorate validate FILE -- COMMAND`)";

const OPTION: &str = "say what the numbers mean, as in --op-numbers 0=get,1=put,2=cas";

/// Returns the number of the function of a request, unless it has a word. Go leaves out the number 0 if its field
/// is marked `omitempty`.
fn number(request: &Request) -> Option<i64> {
    match request.kind {
        Value::Nil => Some(0),
        Value::Bool(is_one) => Some(i64::from(is_one)),
        Value::Int(number) => Some(number),
        Value::Text(_) | Value::List(_) => None,
    }
}
