//! Builds a [`History`] from everything that the readers find, and collects warnings. This module knows no
//! file format.

pub(crate) mod arguments_and_results;
pub(crate) mod ignored_values;
pub(crate) mod lint;
pub(crate) mod lock_answers;
pub(crate) mod maps;
mod set_if_absent;
pub(crate) mod time_unit;
pub(crate) mod unanswered_calls;
pub(crate) mod unjudged_fields;
pub(crate) mod unread_fields;

use std::num::NonZeroU32;

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use self::lint::{Found, Ids, Occurrences, Sequences, first_tie};
use self::unanswered_calls::UnansweredCalls;
use crate::error::{Problem, ProblemAtLine};
use crate::function_names::{FunctionNames, is_get_and_set, is_transaction};
use crate::syntax::edn::Scanner;
use crate::syntax::json_scalar::Scalar;
use crate::syntax::step_parser::StepParser;
use crate::{Keys, Options, PutReturns};
use history::ignored::Ignored;
use history::revisions::{Counter, Origin, Revisions};
use history::{
    Clock, Conventions, FailedCas, Fault, Format, Function, Header, History, Key, Names, NilRead,
    Operation, Outcome, Span, Value, Warning, WarningKind, short,
};

/// A history that is being built.
pub(crate) struct HistoryBuilder<'a> {
    pub history: History,
    pub options: &'a Options,
    /// Values from the headers of the files.
    pub header_values: HeaderValues,
    /// The initial value that the content of the files suggests, instead of the default of their format.
    pub usual_initial: Option<Value>,
    /// Position of the object that is being read, if it shares its line.
    pub item: Option<NonZeroU32>,
    pub step_parser: StepParser,
    pub revisions: Revisions,
    /// For the number of a watch, its index in `revisions`.
    pub watch_places: FxHashMap<u64, usize>,
    pub ignored: Ignored,
    /// Index of the operation whose fields are being read. `None` in other lines.
    pub current: Option<u32>,
    are_meanings_applied: bool,
    /// The first line without times, and the number of such operations.
    untimed: Option<(u32, u64)>,
    has_times: bool,
    /// Whether an argument or a result was a map.
    pub has_maps: bool,
    /// Number of times that a `setnx` has answered no.
    keys_found_present: usize,
    /// Whether a time had a fraction.
    pub is_in_seconds: bool,
    /// The unknown fields that were named, each with the index of its notice.
    unknown_names: Vec<(String, usize)>,
    functions: FunctionNames,
    ids: Ids,
    sequences: Sequences,
    calls: UnansweredCalls,
}

/// Facts in the header of a file that say how to interpret its values, times and keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct HeaderValues {
    pub nil_read: Option<NilRead>,
    pub failed_cas: Option<FailedCas>,
    pub initial: Option<Value>,
    pub clock: Option<Clock>,
    pub has_no_clock: bool,
    pub keys: Keys,
    pub put_returns: Option<PutReturns>,
    pub counter: Option<Counter>,
}

impl<'a> HistoryBuilder<'a> {
    pub fn new(options: &'a Options) -> HistoryBuilder<'a> {
        let mut history = History::default();
        let functions = FunctionNames::new(&options.functions, &mut history.names);
        HistoryBuilder {
            history,
            options,
            header_values: HeaderValues::default(),
            usual_initial: None,
            item: None,
            step_parser: StepParser::default(),
            revisions: Revisions::default(),
            watch_places: FxHashMap::default(),
            ignored: Ignored::default(),
            current: None,
            are_meanings_applied: false,
            untimed: None,
            has_times: false,
            has_maps: false,
            keys_found_present: 0,
            is_in_seconds: false,
            unknown_names: Vec::new(),
            functions,
            ids: Ids::default(),
            sequences: Sequences::default(),
            calls: UnansweredCalls::default(),
        }
    }

    /// Begins a new file. Everything that follows is read from it.
    pub fn begin_file(&mut self, name: &str) {
        let first_operation = self.history.operations.len();
        self.history.files.push(Span { name: name.to_owned(), first_operation });
    }

    /// Reads one object, and gives its position to its operation or its problem.
    #[inline(always)]
    pub fn in_item<T>(
        &mut self,
        item: Option<NonZeroU32>,
        read: impl FnOnce(&mut Self) -> Result<T, ProblemAtLine>,
    ) -> Result<T, ProblemAtLine> {
        self.item = item;
        let result = read(self);
        self.item = None;
        result.map_err(|problem| problem.in_item(item))
    }

    pub fn names(&mut self) -> &mut Names {
        &mut self.history.names
    }

    /// Returns the function with this name, or an error with the most similar known name.
    pub fn function(&self, name: &str, line: u32) -> Result<Function, ProblemAtLine> {
        self.functions.find(name).map_err(|problem| problem.at(line))
    }

    /// Whether `name` is a word for a transaction, and not a function that the caller has defined.
    pub fn names_transaction(&self, name: &str) -> bool {
        is_transaction(name) && !self.options.functions.iter().any(|own| own == name)
    }

    /// Turns an operation into a transaction with the steps that `step_parser` has parsed last.
    pub fn transaction(&mut self, operation: Operation) -> Operation {
        self.history.transaction(operation, &self.step_parser.steps)
    }

    /// Whether the answer to `function`, which the recording calls `name`, is the previous value of its key.
    pub fn returns_previous(&self, function: Function, name: &str) -> bool {
        function == Function::Write
            && (self.put_returns() == Some(PutReturns::Old) || is_get_and_set(name))
    }

    /// Returns the meaning of the answer to a write, if the caller or the header states it.
    pub fn put_returns(&self) -> Option<PutReturns> {
        self.options.put_returns.or(self.header_values.put_returns)
    }

    /// Returns the counter from which all versions come, if the header or the caller names one.
    pub fn counter(&self) -> Option<Counter> {
        self.header_values.counter.or(self.options.counter)
    }

    /// Returns the origin of something in the current file that arrived at the time `at`.
    pub fn origin(&self, line: u32, at: u64) -> Origin {
        let file = self.history.files.len().saturating_sub(1);
        Origin { file, line, process: None, node: None, call: at, end: at }
    }

    /// Whether the caller or the header says that the recording has no clock.
    pub fn has_no_clock(&self) -> bool {
        self.options.has_no_clock || self.header_values.has_no_clock
    }

    /// Returns a call and a return for the next operation of a recording without times.
    pub fn positions(&mut self, line: u32) -> (u64, u64) {
        let (_, count) = self.untimed.get_or_insert((line, 0));
        *count += 1;
        (2 * *count - 2, 2 * *count - 1)
    }

    /// Checks that either all operations have times or none has, because times and positions cannot be compared.
    pub fn check_times(&mut self, has_times: bool, line: u32) -> Result<(), ProblemAtLine> {
        self.has_times |= has_times;
        match self.untimed {
            Some((first, _)) if has_times => Err(Problem::syntax(format!(
                "this operation has times, but `invoke` is missing in line {first}"
            ))
            .at(line)),
            _ if self.has_times && !has_times => Err(Problem::Missing("invoke").at(line)),
            _ => Ok(()),
        }
    }

    /// Notes when the client of a pending operation gave up. Some tools write the largest number for never.
    pub fn given_up(&mut self, operation: Operation, at: u64) {
        if (operation.call..1 << 62).contains(&at) {
            self.history.given_up.insert((operation.process, operation.call), at);
        }
    }

    /// Counts a line of the current file about which the user has to know `message`.
    pub fn notice(&mut self, message: &str, line: u32) {
        self.history.notice_line(self.history.files.len().saturating_sub(1), line, message);
    }

    /// Does likewise for a part of an answer that nothing checks, which keeps the history from passing.
    pub fn unchecked(&mut self, message: &str, line: u32) {
        let file = self.history.files.len().saturating_sub(1);
        self.history.notice_line(file, line, message).hides_answers = true;
    }

    /// Checks that no earlier operation or event has the ID `id`, and stores the ID.
    pub fn id(&mut self, field: &'static str, id: u64, line: u32) -> Result<(), ProblemAtLine> {
        if self.ids.insert(id) { Ok(()) } else { Err(Problem::DuplicateId { field, id }.at(line)) }
    }

    /// Counts a suspicious line.
    pub fn suspect(&mut self, kind: WarningKind, line: u32) {
        let file = self.history.files.len().saturating_sub(1);
        self.warn(kind, file, line);
    }

    /// Counts a suspicious fact about an operation that was read earlier.
    pub fn suspect_operation(&mut self, kind: WarningKind, number: usize) {
        let after = self.history.files.partition_point(|span| span.first_operation <= number);
        let line = self.history.operations[number].line;
        self.warn(kind, after.saturating_sub(1), line);
    }

    /// Counts a warning about a line of the file with this index.
    fn warn(&mut self, kind: WarningKind, file: usize, line: u32) {
        let History { warnings, files, .. } = &mut self.history;
        match warnings.iter_mut().find(|warning| warning.kind == kind) {
            Some(warning) => warning.count += 1,
            None => {
                let file = files.get(file).map_or("", |span| &span.name).to_owned();
                warnings.push(Warning { kind, file, line, count: 1 });
            }
        }
    }

    /// Adds a fault.
    pub fn fault(&mut self, process: &str, function: &str, detail: Option<&str>, when: FaultTime) {
        let names = &mut self.history.names;
        self.history.faults.push(Fault {
            process: names.intern(process),
            function: names.intern(function),
            detail: detail.map(|detail| names.intern(detail)),
            at: when.at,
            until: when.until,
            line: when.line,
        });
    }

    /// Adds an operation, and returns its index. If the operation is pending, the caller can add its return
    /// later.
    pub fn operation(&mut self, operation: Operation) -> Result<usize, ProblemAtLine> {
        self.check_arguments(&operation)?;
        self.history.set_item(self.history.operations.len(), self.item);
        self.history.operations.push(operation);
        Ok(self.history.operations.len() - 1)
    }

    /// Adds an operation like [`HistoryBuilder::operation`], for a format in which one process may have
    /// several operations at the same time. Checks that the operation does not return before its call.
    pub fn timed_operation(&mut self, operation: Operation) -> Result<usize, ProblemAtLine> {
        let (call, at) = (operation.call, operation.end());
        if at < call {
            return Err(Problem::ReturnBeforeCall { call, at }.at(operation.line));
        }
        let number = self.operation(operation)?;
        self.sequences.add(number, &operation);
        Ok(number)
    }

    /// Says that the next fields belong to the next operation, or if `is_call` to the next unanswered call.
    pub fn begin_operation(&mut self, is_call: bool) {
        let next = if is_call { self.calls.next_index() } else { self.history.operations.len() };
        self.current = Some(next as u32);
    }

    /// Adds a call that was written before its answer was known. If no other line contains the answer, the
    /// call becomes a pending operation.
    pub fn unanswered_call(&mut self, call: Operation) -> Result<(), ProblemAtLine> {
        self.check_arguments(&call)?;
        self.calls.add(self.history.files.len().saturating_sub(1), self.item, call);
        Ok(())
    }

    fn check_arguments(&self, operation: &Operation) -> Result<(), ProblemAtLine> {
        let names = &self.history.names;
        let argument = operation.argument;
        if operation.function != Function::Cas || names.pair(argument).is_some() {
            return Ok(());
        }
        let expected = "a list of the expected and the new value of the cas";
        let found = short(&names.show(argument).to_string());
        Err(Problem::Wrong { field: "value", expected, found }.at(operation.line))
    }

    /// Completes the history after the last file.
    pub fn finish(mut self, format: Format) -> History {
        self.history.format = format;
        self.history.has_no_clock |= self.untimed.is_some() || self.has_no_clock();
        if self.untimed.is_some() {
            self.history.clock = Clock::Order;
        }
        for place in self.watch_places.values() {
            self.revisions.watches[*place].responses.sort_by_number(|response| response.origin.end);
        }
        self.revisions.counter = self.counter().unwrap_or_default();
        self.history.revisions = std::mem::take(&mut self.revisions).into();
        self.resolve_conventions(format);
        if std::mem::take(&mut self.calls).add_to(&mut self.history, &mut self.ignored) {
            self.sequences = Sequences::default();
            for (number, operation) in self.history.operations.iter().enumerate() {
                self.sequences.add(number, operation);
            }
        }
        let mut found = self.sequences.finish(&self.history.operations);
        // Looks for equal times only where they are possible: in real times, and in positions that the
        // recording states. Positions that were counted by the reader are always distinct.
        let is_timed =
            self.history.clock == Clock::Nanoseconds || self.header_values.clock.is_some();
        if (is_timed || format == Format::JsonLines) && !self.history.has_no_clock {
            found.extend(first_tie(&self.history.operations));
        }
        for Found { kind, occurrences: Occurrences { first, count } } in found {
            let file = self.history.file_of(first).unwrap_or_default().to_owned();
            let line = self.history.operations[first].line;
            self.history.warnings.retain(|warning| warning.kind != kind);
            self.history.warnings.push(Warning { kind, file, line, count });
        }
        self.history.warnings.sort_cold_by_key(|warning| warning.kind);
        self.apply_meanings();
        unjudged_fields::add_notices(&mut self.history);
        self.history
    }

    fn resolve_conventions(&mut self, format: Format) {
        let has_transactions = self.history.has_transactions();
        let of_format = match has_transactions {
            true => Conventions::default(),
            false => format.usual_conventions(),
        };
        let names = &mut self.history.names;
        let asked = self.options.initial.as_deref().map(|initial| initial_value(initial, names));
        let usual = if format == Format::PorcupineKv && !has_transactions {
            Value::Text(names.intern(""))
        } else {
            of_format.initial
        };
        let options = self.options;
        let failed_cas = self.header_values.failed_cas.or(self.evident_failed_cas());
        let is_of_jepsen = matches!(format, Format::JepsenEdn | Format::JepsenLog);
        self.ignored.is_failed_cas_assumed = options.failed_cas.or(failed_cas).is_none()
            && of_format.failed_cas == FailedCas::Absent
            && !is_of_jepsen;
        self.ignored.is_order_assumed = options.clock.is_none() && !self.has_no_clock();
        // Nil is any value only for Knossos. Jepsen's checkers of sets take it as empty.
        let mut functions = self.history.operations.iter().map(|one| (one.function, one.result));
        let is_set = is_of_jepsen
            && functions.clone().any(|(function, _)| function == Function::Add)
            && !functions.any(|one| matches!(one, (Function::Read, Value::Int(_))));
        let nil_read = if is_set { NilRead::Value } else { of_format.nil_read };
        let conventions = &mut self.history.conventions;
        let known = asked.or(self.header_values.initial);
        self.history.is_initial_assumed = known.is_none();
        conventions.initial = known.or(self.usual_initial).unwrap_or(usual);
        conventions.nil_read = options.nil_read.or(self.header_values.nil_read).unwrap_or(nil_read);
        conventions.failed_cas = options.failed_cas.or(failed_cas).unwrap_or(of_format.failed_cas);
    }

    /// Stores the header of a file. The headers of all files must be equal.
    pub fn header(
        &mut self,
        header: Header,
        header_values: HeaderValues,
        line: u32,
    ) -> Result<(), ProblemAtLine> {
        let is_first = self.history.files.len() == 1;
        if !is_first && (&self.history.header, self.header_values) != (&header, header_values) {
            let text = "the header differs from that of the first file";
            return Err(Problem::Header(text).at(line));
        }
        self.history.header = header;
        self.history.clock = header_values.clock.unwrap_or_default();
        self.header_values = header_values;
        Ok(())
    }

    /// Whether values are tuples with a key. The options of the caller take precedence over the header.
    pub fn keys(&self) -> Keys {
        if self.options.keys == Keys::Detect { self.header_values.keys } else { self.options.keys }
    }

    /// Returns the number of a key that is a text.
    pub fn text_key(&mut self, key: &str) -> Key {
        let text = Value::Text(self.names().intern(key));
        self.names().intern_key(text)
    }

    /// Returns the number of a key, or `None` for `Nil`.
    pub fn key(&mut self, key: Value) -> Option<Key> {
        (key != Value::Nil).then(|| self.names().intern_key(key))
    }
}

/// Time of a fault, and the line in which it is written.
pub(crate) struct FaultTime {
    pub at: u64,
    pub until: Option<u64>,
    pub line: u32,
}

/// Returns a new operation that has not returned yet.
pub(crate) fn call(
    process: u32,
    function: Function,
    argument: Value,
    at: u64,
    line: u32,
) -> Operation {
    Operation {
        process,
        key: None,
        function,
        argument,
        result: Value::Nil,
        call: at,
        outcome: Outcome::Pending,
        version: None,
        node: None,
        line,
    }
}

/// Parses an initial value from the command line as JSON or EDN. If it is neither, the value is the text
/// itself.
fn initial_value(text: &str, names: &mut Names) -> Value {
    let json = serde_json::from_str::<Scalar>(text).ok();
    if let Some(value) = json.and_then(|scalar| scalar.value("initial", names, 0).ok()) {
        return value;
    }
    let mut scanner = Scanner::whole(text.as_bytes(), 0);
    let form = scanner.raw().ok().filter(|_| scanner.at() == text.len());
    let value = form.and_then(|form| form.value(names).ok());
    value.unwrap_or_else(|| Value::Text(names.intern(text)))
}
