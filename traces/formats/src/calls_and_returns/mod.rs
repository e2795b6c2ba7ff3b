//! Reader for all formats that write a call and its return separately. Each return is matched with the open
//! call of its process. The module of each format parses the syntax and passes an `Event` for each line or
//! map. This module interprets the fields of the event.

mod keys_and_values;

use self::keys_and_values::{Keyed, detect, split, value};
use crate::error::{Problem, ProblemAtLine};
use crate::event_fields::{Event, moment, natural, steps_in, version};
use crate::function_names::is_set_if_absent;
use crate::history_builder::arguments_and_results::{
    interpret_result, is_error, needs_argument, returns_observation, store_refusal,
};
use crate::history_builder::{FaultTime, HistoryBuilder, call};
use crate::syntax::edn::Raw;
use crate::syntax::step_parser::{StepContext, Steps, find_steps};
use history::{Clock, Function, Key, Names, Operation, Outcome, Value, WarningKind, short};

/// Name of the process that injects faults. All other processes are clients.
pub(crate) const NEMESIS: &str = "nemesis";

/// Warning about a line of the type `info` that belongs to no call.
pub(crate) const INFO_WITHOUT_CALL: &str =
    "left out: an :info without a call, such as a line about the set-up of a test";

/// Facts from the events so far that are needed to interpret the next event.
#[derive(Debug, Default)]
pub(crate) struct Events {
    processes: Vec<State>,
    /// Number of events so far.
    count: u64,
    /// The part of an event that contains the key, or `None` before the first call has shown it.
    keyed: Option<Keyed>,
    /// For a recording that has only the returns of transactions, the time of the last one of each process.
    last_returns: Vec<u64>,
    has_calls: bool,
    /// For such a recording, the field `time` of the last return; `u64::MAX` once a time was missing or went backwards.
    last_time: u64,
}

/// Warning about a recording without calls.
const NO_CALLS: &str = "the recording has no calls; each transaction may have begun at any time after the last one \
                        of its process, so real time says little";

/// State of a process, which results from its last call.
#[derive(Debug, Clone, Copy, Default)]
enum State {
    #[default]
    Idle,
    /// The process waits for the return of the operation with this index.
    Calling(usize),
    /// The last call of the process has an unknown outcome.
    Unknown,
}

impl Events {
    /// Adds the next event to the history.
    pub fn add(
        &mut self,
        event: &Event<'_>,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        builder.current = None;
        let at = self.time(event, builder)?;
        if let Some(index) = event.index {
            builder.id("index", natural("index", index)?, index.line)?;
        }
        let process = match client(event.process, builder.names()) {
            Ok(Some(process)) => process,
            Ok(None) => return add_fault(event, at, builder),
            Err(_) if event.kind.bytes == b":info" => {
                builder.notice(INFO_WITHOUT_CALL, event.line);
                return Ok(());
            }
            Err(problem) => return Err(problem),
        };
        let number = builder.names().intern_process(process) as usize;
        if number >= self.processes.len() {
            self.processes.resize(number + 1, State::Idle);
        }
        builder.current = self.operation_of(number, event, builder);
        name_unused_fields(event, builder);
        let called = match (self.processes[number], event.kind.bytes) {
            (State::Calling(other), b":invoke") => {
                let line = builder.history.operations[other].line;
                let process = builder.names().show(process).to_string();
                return Err(Problem::CalledTwice { process, line }.at(event.line));
            }
            (_, b":invoke") if !self.last_returns.is_empty() => {
                let first = builder.history.operations[0];
                let names = &builder.history.names;
                let process = names.show(names.process(first.process)).to_string();
                return Err(Problem::ReturnWithoutCall { process }.at(first.line));
            }
            (state, b":invoke") => {
                self.has_calls = true;
                if matches!(state, State::Unknown) {
                    builder.suspect(WarningKind::UsedAfterUnknown, event.line);
                }
                let operation = self.call(number as u32, at, event, builder)?;
                self.processes[number] = State::Calling(operation);
                return Ok(());
            }
            (State::Calling(called), b":ok" | b":fail" | b":info") => called,
            (_, b":ok" | b":fail" | b":info") if !self.has_calls && steps_in(event).is_some() => {
                return self.return_without_call(number, at, event, builder);
            }
            (_, b":info") => return self.info_without_call(number, at, event, builder),
            (_, b":ok" | b":fail") => {
                let process = builder.names().show(process).to_string();
                return Err(Problem::ReturnWithoutCall { process }.at(event.line));
            }
            _ => {
                let known = ":invoke, :ok, :fail and :info";
                let name = short(&event.kind.text());
                return Err(Problem::UnknownType { name, known }.at(event.kind.line));
            }
        };
        self.processes[number] = State::Idle;
        match event.kind.bytes {
            b":info" => {
                self.processes[number] = State::Unknown;
                builder.given_up(builder.history.operations[called], at);
            }
            kind => self.end(called, kind == b":ok", at, event, builder)?,
        }
        self.same_function(called, event, builder)
    }

    /// Adds a change whose call is missing. It may have begun at any time. Other such lines are about the set-up of a test.
    fn info_without_call(
        &mut self,
        process: usize,
        at: u64,
        event: &Event<'_>,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let is_change =
            builder.function(&event.name()?, 0).is_ok_and(|function| !function.observes());
        if !is_change && steps_in(event).is_none() {
            builder.notice(INFO_WITHOUT_CALL, event.line);
            return Ok(());
        }
        builder.notice(
            "an :info without a call counts as a change that may take effect at any time",
            event.line,
        );
        let called = self.call(process as u32, 0, event, builder)?;
        builder.given_up(builder.history.operations[called], at);
        self.processes[process] = State::Unknown;
        Ok(())
    }

    /// Returns the index of the operation to which an event of a client belongs.
    #[inline(always)]
    fn operation_of(
        &self,
        process: usize,
        event: &Event<'_>,
        builder: &HistoryBuilder<'_>,
    ) -> Option<u32> {
        if let State::Calling(called) = self.processes[process] {
            return Some(called as u32);
        }
        let is_new = event.kind.bytes == b":invoke" || !self.has_calls && steps_in(event).is_some();
        is_new.then_some(builder.history.operations.len() as u32)
    }

    /// Adds the warnings about the recording as a whole, after the last file.
    pub fn finish(&self, builder: &mut HistoryBuilder<'_>) {
        let is_clock_named = builder.options.clock.or(builder.header_values.clock).is_some();
        if self.last_time == u64::MAX && !is_clock_named || builder.has_no_clock() {
            builder.history.has_no_clock = true;
        } else if !self.last_returns.is_empty() {
            builder.notice(NO_CALLS, builder.history.operations[0].line);
        }
    }

    /// Adds a transaction that returns at the time `at`, in a recording without calls.
    fn return_without_call(
        &mut self,
        process: usize,
        at: u64,
        event: &Event<'_>,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let time = event.time.and_then(|time| moment("time", time).ok());
        self.last_time = time.filter(|time| *time >= self.last_time).unwrap_or(u64::MAX);
        self.last_returns.resize(self.processes.len(), 0);
        let earliest = std::mem::replace(&mut self.last_returns[process], at);
        let mut operation = call(process as u32, Function::Read, Value::Nil, earliest, event.line);
        match event.kind.bytes {
            b":info" => builder.given_up(operation, at),
            _ if at < earliest => {
                return Err(Problem::ReturnBeforeCall { call: earliest, at }.at(event.line));
            }
            b":ok" => operation.outcome = Outcome::Ok { at },
            _ => operation.outcome = Outcome::Failed { at },
        }
        parse_steps(event, event.kind.bytes == b":ok", builder)?;
        operation.node = node(event, builder)?;
        let operation = builder.transaction(operation);
        builder.operation(operation).map(drop)
    }

    fn time(
        &mut self,
        event: &Event<'_>,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<u64, ProblemAtLine> {
        let position = self.count;
        self.count += 1;
        // If the caller has not chosen a clock, the field `time` is used only in files whose header names its
        // clock. Otherwise, the position of an event counts as its time.
        let is_timed = match builder.options.clock {
            Some(clock) => clock == Clock::Nanoseconds,
            None => builder.header_values.clock.is_some(),
        };
        if !is_timed {
            let time = event.time.and_then(|time| moment("time", time).ok());
            builder.history.line_times.push(time);
        }
        match event.time {
            _ if !is_timed => Ok(position),
            Some(time) => builder.time_of_event(time, &mut self.last_returns),
            None => Err(Problem::Missing("time").at(event.line)),
        }
    }

    /// Adds the call of an operation. Returns the index of the operation.
    fn call(
        &mut self,
        process: u32,
        at: u64,
        event: &Event<'_>,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<usize, ProblemAtLine> {
        let name = event.name()?;
        let may_read = || matches!(builder.function(&name, 0), Err(_) | Ok(Function::Read));
        if steps_in(event).is_some_and(|(steps, _)| are_certain(steps) || may_read())
            || builder.names_transaction(&name)
        {
            parse_steps(event, false, builder)?;
            let operation = call(process, Function::Read, Value::Nil, at, event.line);
            let operation = Operation { node: node(event, builder)?, ..operation };
            let operation = builder.transaction(operation);
            return builder.operation(operation);
        }
        let function = builder.function(&name, event.function.line)?;
        let keyed = match self.keyed {
            Some(keyed) => keyed,
            None if is_set_if_absent(function, &name) => {
                detect(event, Function::Write, builder.keys())
            }
            None => detect(event, function, builder.keys()),
        };
        self.keyed = Some(keyed);
        let (key, mut argument) = split(keyed, function, event, builder)?;
        if is_set_if_absent(function, &name) {
            argument = builder.if_absent(argument);
        }
        let operation = call(process, function, argument, at, event.line);
        let (version, node) = (version(event)?, node(event, builder)?);
        builder.operation(Operation { key, version, node, ..operation })
    }

    /// Adds the return of an operation.
    fn end(
        &self,
        called: usize,
        is_ok: bool,
        at: u64,
        event: &Event<'_>,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let operation = builder.history.operations[called];
        if at < operation.call {
            return Err(Problem::ReturnBeforeCall { call: operation.call, at }.at(event.line));
        }
        let mut ended = operation;
        ended.outcome = if is_ok { Outcome::Ok { at } } else { Outcome::Failed { at } };
        builder.history.set_return_line(called, event.line);
        if builder.history.steps(&operation).is_some()
            || is_ok && steps_in(event).is_some_and(|(steps, _)| are_certain(steps))
        {
            if is_ok && event.value.is_some_and(|value| !value.is_nil()) {
                parse_steps(event, true, builder)?;
                notice_other_changes(&operation, event.line, builder);
                ended = builder.transaction(ended);
            }
            ended.node = node(event, builder)?.or(operation.node);
            builder.history.operations[called] = ended;
            return Ok(());
        }
        let returns_previous = is_ok
            && operation.function == Function::Write
            && builder.returns_previous(operation.function, &event.name()?);
        if is_ok {
            let keyed = self.keyed.unwrap_or(Keyed::Not);
            let (key, result) = split(keyed, operation.function, event, builder)?;
            self.same_key(operation.key, key, operation.line, event, builder)?;
            match returns_previous {
                true => ended.result = result,
                false => complete(&mut ended, result, event, builder)?,
            }
        }
        if !is_ok && let Some(error) = event.error.filter(|error| !error.is_nil()) {
            store_refusal(&mut ended, &error.word()?, builder.names());
        }
        // Uses the field `result` only in files that Quorate has written, which are those with a schema. In
        // other files, the field can mean anything.
        let result = event.result.filter(|_| builder.history.header.schema.is_some());
        if let Some(result) = result {
            ended.result = result.value(builder.names())?;
        }
        if returns_previous {
            ended.result = builder.names().intern_previous(ended.result);
        }
        interpret_result(&mut ended, builder.names()).map_err(|problem| problem.at(event.line))?;
        ended.version = version(event)?.or(operation.version);
        ended.node = node(event, builder)?.or(operation.node);
        builder.history.operations[called] = ended;
        Ok(())
    }

    fn same_key(
        &self,
        expected: Option<Key>,
        found: Option<Key>,
        line: u32,
        event: &Event<'_>,
        builder: &HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        if expected == found {
            return Ok(());
        }
        let names = &builder.history.names;
        let show = |key: Option<Key>| {
            key.map_or("nil".into(), |key| short(&names.show(names.key(key)).to_string()))
        };
        let (found, expected) = (show(found), show(expected));
        Err(Problem::OtherReturn { what: "key", found, expected, line }.at(event.line))
    }

    fn same_function(
        &self,
        called: usize,
        event: &Event<'_>,
        builder: &HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let operation = &builder.history.operations[called];
        if builder.history.steps(operation).is_some() {
            return Ok(());
        }
        let function = event.name()?;
        if builder.function(&function, event.function.line)? == operation.function {
            return Ok(());
        }
        let expected = operation.function.name(&builder.history.names).to_owned();
        let (found, line) = (function.into_owned(), operation.line);
        Err(Problem::OtherReturn { what: "function", found, expected, line }.at(event.line))
    }
}

fn are_certain(steps: Raw<'_>) -> bool {
    find_steps(steps) == Some(Steps::Certain)
}

/// Names the fields of a client's event that mean nothing for its type.
#[inline]
fn name_unused_fields(event: &Event<'_>, builder: &mut HistoryBuilder<'_>) {
    if let Some(result) = event.result.filter(|result| !result.is_nil())
        && (builder.history.header.schema.is_none() || event.kind.bytes == b":invoke")
    {
        builder.unused_field("result", "here: a result is the `value` of a return", event.line);
        builder.ignore("result", event.side(), &result.text());
    }
    if let Some(error) = event.error.filter(|error| !error.is_nil()) {
        let error = error.word().unwrap_or_else(|_| error.text().into());
        if is_error(&error) {
            builder.keep_error(&error, matches!(event.kind.bytes, b":ok" | b":invoke"), event.line);
        }
    }
}

fn is_set(field: Option<Raw<'_>>) -> bool {
    field.is_some_and(|field| !field.is_nil())
}

/// Parses the steps of a transaction into the buffer of the builder. A value of nil has no steps.
fn parse_steps(
    event: &Event<'_>,
    is_answered: bool,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let whole = event.value.filter(|value| !value.is_nil());
    let whole = (whole.unwrap_or(Raw::edn(b"[]", event.line)), event.key);
    let is_list = matches!(whole.0.bytes, [b'[', b'[', b':' | b'"', ..]);
    let (steps, group) = if is_list { whole } else { steps_in(event).unwrap_or(whole) };
    let has_two_keys = is_set(event.key) && steps.bytes.len() < whole.0.bytes.len();
    let has_result = is_answered && is_set(event.result) && builder.history.header.schema.is_some();
    if let Some(key) = event.key.filter(|_| has_two_keys) {
        builder.ignore("key", event.side(), &key.text());
    }
    if let Some(result) = event.result.filter(|_| has_result) {
        builder.ignore("result", event.side(), &result.text());
    }
    let unused =
        [("version", is_set(event.version)), ("key", has_two_keys), ("result", has_result)];
    builder.unused_fields(unused, "in this transaction", event.line);
    let context = StepContext { group: value(group, builder)?, is_answered };
    builder.step_parser.parse(steps, context, &mut builder.history)
}

/// Warns if the steps that were parsed last do not have the writes of the transaction's call.
fn notice_other_changes(called: &Operation, line: u32, builder: &mut HistoryBuilder<'_>) {
    let before = builder.history.steps(called).unwrap_or_default();
    let [before, now] = [before, &builder.step_parser.steps]
        .map(|steps| steps.iter().filter(|step| step.is_change()));
    if before.clone().eq(now.clone()) {
        return;
    }
    // A call may leave its values to the server.
    let is_dropped = before
        .filter(|step| step.value() != Value::Nil)
        .any(|step| now.clone().all(|own| own != step));
    match is_dropped {
        true => builder.unchecked("a transaction returns without a write that its call has", line),
        false => builder.notice("a transaction returns with other writes than its call has; those of the return are judged", line),
    }
}

/// Adds an event of a process that is not a client, at the time `at`.
fn add_fault(
    event: &Event<'_>,
    at: u64,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let detail = event.value.filter(|value| !value.is_nil());
    let detail = detail.map(|value| value.word().unwrap_or_else(|_| value.text().into()));
    let unused = [
        ("key", event.key),
        ("result", event.result),
        ("version", event.version),
        ("node", event.node),
    ];
    builder.unused_fields(
        unused.map(|(name, field)| (name, is_set(field))),
        "in a fault",
        event.line,
    );
    let when = FaultTime { at, until: None, line: event.line };
    let (process, function) = (event.process.word()?, event.name()?);
    builder.fault(&process, &function, detail.as_deref(), when);
    Ok(())
}

/// Stores the value of a return in its operation. The value is usually the result. But if the call had no
/// argument and the function needs one, the value is the argument. If the function observes nothing, a value
/// that equals the argument is not stored, because it only repeats the argument.
fn complete(
    operation: &mut Operation,
    value: Value,
    event: &Event<'_>,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    use Function::{Cas, Enqueue, Insert, Push, Write};
    let function = operation.function;
    // Maps and stores often answer a `put` or `set` with another value. In Jepsen's `write`, another value
    // shows that the return belongs to another call.
    let may_differ = || {
        let is_explained = builder.put_returns().is_some();
        function == Write && (is_explained || event.name().is_ok_and(|f| f != "write"))
    };
    if returns_observation(function) {
        operation.result = value;
    } else if function == Cas && is_set_if_absent(function, &event.name()?) {
        if builder.if_absent(value) != operation.argument {
            operation.result = builder.was_absent(value, event.line)?;
        }
    } else if operation.argument == Value::Nil && needs_argument(function) {
        operation.argument = value;
    } else if matches!(function, Write | Enqueue | Push | Insert | Cas)
        && ![Value::Nil, operation.argument].contains(&value)
        && !may_differ()
    {
        let show = |value| short(&builder.history.names.show(value).to_string());
        let (found, expected) = (show(value), show(operation.argument));
        let line = operation.line;
        return Err(Problem::OtherReturn { what: "value", found, expected, line }.at(event.line));
    } else if value != operation.argument {
        operation.result = value;
    }
    Ok(())
}

/// Returns the name of a client, or `None` for a keyword such as `:nemesis`, which never names a client.
fn client(process: Raw<'_>, names: &mut Names) -> Result<Option<Value>, ProblemAtLine> {
    if let Some(number) = process.plain_number() {
        return Ok(Some(Value::Int(number)));
    }
    let wrong = || {
        let expected = "a number, or a keyword such as :nemesis for a process that is not a client";
        let found = short(&process.text());
        Problem::Wrong { field: "process", expected, found }.at(process.line)
    };
    if process.bytes.starts_with(b":") {
        return Ok(None);
    }
    // JSON has no keywords. A process that is not a client is therefore recognised by its name.
    if process.is_json && process.bytes.starts_with(b"\"") {
        let name = process.word()?;
        let is_client = name != NEMESIS && !name.is_empty();
        return Ok(is_client.then(|| Value::Text(names.intern(&name))));
    }
    let text = std::str::from_utf8(process.bytes).map_err(|_| wrong())?;
    let large = |_| text.parse().map(|number| names.unsigned(number));
    text.parse().map(Value::Int).or_else(large).map(Some).map_err(|_| wrong())
}

#[inline(always)]
fn node(
    event: &Event<'_>,
    builder: &mut HistoryBuilder<'_>,
) -> Result<Option<history::Text>, ProblemAtLine> {
    match value(event.node, builder)? {
        Value::Nil => Ok(None),
        Value::Text(node) => Ok(Some(node)),
        other => {
            let found = short(&builder.names().show(other).to_string());
            Err(Problem::Wrong { field: "node", expected: "a text", found }.at(event.line))
        }
    }
}
