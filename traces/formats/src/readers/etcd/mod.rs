//! Reports of etcd's robustness tests. Each line is a JSON object with a request of a client and its
//! response. Other files contain the events that clients received from watches. The names of the fields are
//! those of Go's encoder.
//!
//! Requests become operations on keys: a read, a write, or a delete. A transaction becomes a
//! compare-and-set if it compares the revision of the key that it writes. The expected *value* is then the
//! one that another response in the report has for this revision.
//!
//! Reads that are not a read of the current value of one key are left out and counted. The verdict on the
//! other operations stays correct, because a read changes no value. Writes cannot be left out, because other
//! operations may have read their values. If no operation can express a write, the history has weaker
//! operations in its place, which allow everything that the system may have done. If this history is not
//! linearizable, the system has really violated linearizability, but some violations may be missed.
//! [`History::is_weakened`](history::History::is_weakened) says whether a history has such weaker operations.
//! `whole_requests.rs` also keeps each request as one transaction, and `revisions.rs` keeps revisions and watches.

mod report_lines;
mod revisions;
mod single_client;
mod unknown_fields;
mod whole_requests;

use rustc_hash::{FxHashMap, FxHashSet};
use serde::Deserialize;

use crate::bytes::text_decoding::Input;
use crate::error::{NOT_UTF8, Problem, ProblemAtLine};
use crate::history_builder::unread_fields::Within;
use crate::history_builder::{HistoryBuilder, call};
use crate::syntax::json_object_splitter::Objects;
use crate::syntax::json_scalar::is_given;
use history::ignored::Side;
use history::{Function, Key, LeftOut, Operation, Outcome, Value, WarningKind, Weakened, short};
use report_lines::{
    Condition, Expected, ParsedStep, Range, ReportLine, Step, StepResult, Transaction, Watch,
};
use whole_requests::WholeRequests;

/// Facts that are collected from all lines and files, because an operation may need one from a later line.
#[derive(Debug, Default)]
pub(crate) struct Report {
    /// Value of each key in each revision, or `None` if responses contradict each other.
    values: FxHashMap<(Key, u64), Option<Value>>,
    /// Value of each key in each version. The version is the number of writes since the key was created.
    versions: FxHashMap<(Key, u64), Option<Value>>,
    /// Keys that may have been deleted. Their versions are ambiguous, because the next write begins with
    /// version 1 again.
    deleted: FxHashSet<Key>,
    /// Indices of operations whose expected values are not known yet, each with its key and condition.
    waiting: Vec<(usize, Key, Expected)>,
    /// Number of puts with a lease so far. For each of these puts, the history gets a process of its own,
    /// which deletes the key when the lease ends.
    leased: u64,
    whole: WholeRequests,
}

/// Whether a JSON object describes a watch, and not a request with its response.
fn is_watch(object: &[u8]) -> bool {
    /// The one field by which a request differs from a watch.
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct Marks {
        #[serde(rename = "Input", deserialize_with = "is_given")]
        is_request: bool,
    }
    memchr::memmem::find(object, b"\"Request\"").is_some()
        && !parse(object, 0).is_ok_and(|marks: Marks| marks.is_request)
}

/// Reads all JSON objects of a file, and adds the requests in them to the history.
pub(crate) fn read(
    input: &mut Input,
    report: &mut Report,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let mut objects = Objects::default();
    while let Some(place) = objects.next(input)? {
        let (line, bytes) = (input.line(), place.of(input));
        let first = builder.history.operations.len();
        if is_watch(bytes) {
            let watch: Watch = parse(bytes, line)?;
            let options = watch.request.others.set_in_go().collect();
            builder.ignore_flags(Within::EtcdWatch, Side::Call, options, first, line);
            builder.unknown_fields(Within::EtcdWatch, &mut unknown_fields::of_watch(&watch), line);
            revisions::add_watch(&watch, line, builder)?;
            for response in watch.responses.unwrap_or_default() {
                for _ in response.events.unwrap_or_default() {
                    builder.suspect(WarningKind::LeftOut(LeftOut::Watch), line);
                }
            }
        } else {
            let entry = parse(bytes, line)?;
            report.add(&entry, line, builder)?;
            let [options, answers] =
                [unknown_fields::of_request(&entry), unknown_fields::of_response(&entry)];
            builder.ignore_flags(Within::EtcdRequest, Side::Call, options, first, line);
            builder.ignore_flags(Within::EtcdRequest, Side::Answer, answers, first, line);
            report.whole.add(&entry, line, builder);
            revisions::add_answer(&entry, line, builder);
        }
        place.consume(input);
    }
    Ok(())
}

fn parse<'a, T: Deserialize<'a>>(bytes: &'a [u8], line: u32) -> Result<T, ProblemAtLine> {
    let text = std::str::from_utf8(bytes).map_err(|_| Problem::syntax(NOT_UTF8).at(line))?;
    serde_json::from_str(text).map_err(|error| crate::syntax::json_scalar::syntax(&error, line))
}

impl Report {
    fn add(
        &mut self,
        entry: &ReportLine<'_>,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        match &*entry.input.kind {
            "range" => {
                let range = entry.input.range.as_ref();
                let range = range.ok_or_else(|| Problem::Missing("Range").at(line))?;
                if !entry.output.is_known() {
                    builder.suspect(WarningKind::LeftOut(LeftOut::UnknownRead), line);
                    return Ok(());
                }
                let found = entry.output.range.as_ref();
                let found = found.ok_or_else(|| Problem::Missing("Range").at(line))?;
                self.range(range, found, entry, line, builder)
            }
            "txn" => {
                let transaction = entry.input.txn.as_ref();
                let transaction = transaction.ok_or_else(|| Problem::Missing("Txn").at(line))?;
                self.transaction(transaction, entry, line, builder)
            }
            "leaseGrant" | "leaseRevoke" => {
                builder.suspect(WarningKind::LeftOut(LeftOut::Lease), line);
                Ok(())
            }
            "defragment" | "compact" => {
                builder.suspect(WarningKind::LeftOut(LeftOut::Maintenance), line);
                Ok(())
            }
            other => {
                let known = "range, txn, leaseGrant, leaseRevoke, defragment and compact";
                Err(Problem::UnknownType { name: short(other), known }.at(line))
            }
        }
    }

    fn range(
        &mut self,
        range: &Range<'_>,
        found: &StepResult<'_>,
        entry: &ReportLine<'_>,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        if !range.keys_only {
            self.store_values(found, builder);
        }
        let Some(key) = range.single() else {
            builder.suspect(WarningKind::LeftOut(LeftOut::SeveralKeys), line);
            return Ok(());
        };
        if range.revision != 0 {
            builder.suspect(WarningKind::LeftOut(LeftOut::OldRevision), line);
            return Ok(());
        }
        // Leaves out a read whose response shows that the key exists, but not its value.
        if range.keys_only && found.kvs.as_ref().is_some_and(|kvs| !kvs.is_empty()) {
            builder.suspect(WarningKind::LeftOut(LeftOut::UnknownRead), line);
            return Ok(());
        }
        let (result, version) = value_of_only_key(key, found, line, builder)?;
        let read = Effect { result, version, ..Effect::of(key, Function::Read, Value::Nil) };
        add_operation(&read, entry, line, builder).map(drop)
    }

    /// Stores the value that a key had in each revision and version that a response mentions.
    fn store_values(&mut self, found: &StepResult<'_>, builder: &mut HistoryBuilder<'_>) {
        for kv in found.kvs.iter().flatten() {
            let key = builder.text_key(&kv.key);
            let value = kv.value.value(builder);
            if kv.mod_revision > 0 {
                store_value(&mut self.values, (key, kv.mod_revision), value);
            }
            if kv.version > 0 {
                store_value(&mut self.versions, (key, kv.version), value);
            }
        }
    }

    fn transaction(
        &mut self,
        transaction: &Transaction<'_>,
        entry: &ReportLine<'_>,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let conditions = transaction.conditions.as_deref().unwrap_or_default();
        let successes = transaction.operations_on_success.as_deref().unwrap_or_default();
        let failures = transaction.operations_on_failure.as_deref().unwrap_or_default();
        successes.iter().chain(failures).try_for_each(|step| step.parsed(line).map(drop))?;
        if !entry.output.is_known() {
            return self
                .with_unknown_outcome(conditions, successes, failures, entry, line, builder);
        }
        let outcome = entry.output.txn.as_ref().ok_or_else(|| Problem::Missing("Txn").at(line))?;
        let executed = if outcome.failure { failures } else { successes };
        let results = outcome.results.as_deref().unwrap_or_default();
        if results.len() != executed.len() {
            let text = format!(
                "{} results for {} operations; a transaction needs one result for each",
                results.len(),
                executed.len()
            );
            return Err(Problem::syntax(text).at(line));
        }
        for (step, found) in executed.iter().zip(results) {
            if !step.range.keys_only {
                self.store_values(found, builder);
            }
        }
        let on_one_key = conditions.len() <= 1 && executed.len() == 1;
        match executed.first() {
            None => {
                self.without_steps(conditions, successes, outcome.failure, entry, line, builder)
            }
            Some(step) if on_one_key => {
                let parsed = step.parsed(line)?;
                let condition = conditions.first().filter(|_| !outcome.failure);
                // No single operation can express a transaction whose condition concerns another key than its
                // step, or which writes because its condition has failed.
                let is_guarded = conditions.first().is_some_and(|c| Some(&*c.key) != parsed.key());
                if is_guarded || outcome.failure && !parsed.is_read() {
                    return self.separate_writes(executed, results, entry, line, builder);
                }
                self.one_step(parsed, condition, &results[0], entry, line, builder)
            }
            Some(_) => self.separate_writes(executed, results, entry, line, builder),
        }
    }

    /// Adds the operation for a transaction that has executed one step, and whose condition, if any, concerns
    /// the key of this step.
    fn one_step(
        &mut self,
        parsed: ParsedStep<'_>,
        condition: Option<&Condition<'_>>,
        found: &StepResult<'_>,
        entry: &ReportLine<'_>,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let deletes_nothing = condition.is_none() && found.deleted == 0 && entry.output.is_known();
        match parsed {
            ParsedStep::Read(range) => self.range(range, found, entry, line, builder),
            // Deleting nothing proves that the key was absent: record a read of nil.
            ParsedStep::Delete(key) if deletes_nothing => {
                let read = Effect::of(key, Function::Read, Value::Nil);
                add_operation(&read, entry, line, builder).map(drop)
            }
            _ => self.write(parsed, condition, entry, line, builder),
        }
    }

    /// Adds a put or a deletion, as a compare-and-set if there is a condition.
    fn write(
        &mut self,
        parsed: ParsedStep<'_>,
        condition: Option<&Condition<'_>>,
        entry: &ReportLine<'_>,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let (key, new) = match parsed {
            ParsedStep::Put(put) => (&*put.key, put.value.value(builder)),
            ParsedStep::Delete(key) => (key, Value::Nil),
            ParsedStep::Read(_) => return Ok(()),
        };
        let is_put = matches!(parsed, ParsedStep::Put(_));
        if !is_put {
            self.deleted.insert(builder.text_key(key));
        }
        let function = if is_put { Function::Write } else { Function::Delete };
        let revision = u64::try_from(entry.output.revision).unwrap_or(0);
        let version = if entry.output.is_known() { revision } else { 0 };
        let plain = Effect { version, ..Effect::of(key, function, new) };
        let written = match condition {
            None => add_operation(&plain, entry, line, builder)?,
            Some(condition) => {
                let pair = builder.names().intern_list(&[Value::Nil, new]);
                let cas = Effect { function: Function::Cas, argument: Value::List(pair), ..plain };
                let written = add_operation(&cas, entry, line, builder)?;
                let at = builder.text_key(key);
                self.waiting.extend(condition.expected().map(|expected| (written, at, expected)));
                written
            }
        };
        if let ParsedStep::Put(put) = parsed {
            let at = builder.text_key(key);
            if version > 0 {
                store_value(&mut self.values, (at, version), new);
            }
            if put.lease != 0 {
                self.add_lease_end(put.lease, written, line, builder)?;
            }
        }
        Ok(())
    }

    /// Adds a pending deletion, because the end of a lease may delete the key at any time.
    fn add_lease_end(
        &mut self,
        lease: i64,
        written: usize,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        builder.suspect(WarningKind::Weakened(Weakened::Lease), line);
        self.leased += 1;
        let name = format!("lease {lease}, put {}", self.leased);
        let name = Value::Text(builder.names().intern(&name));
        let process = builder.names().intern_process(name);
        let Operation { call: at, key, .. } = builder.history.operations[written];
        self.deleted.extend(key);
        let deleted = call(process, Function::Delete, Value::Nil, at, line);
        builder.operation(Operation { key, ..deleted }).map(drop)
    }

    /// Handles a transaction that has executed no step. If the transaction should have created a key, adds a
    /// failed compare-and-set. Otherwise, leaves the transaction out.
    fn without_steps(
        &self,
        conditions: &[Condition<'_>],
        successes: &[Step<'_>],
        has_failed: bool,
        entry: &ReportLine<'_>,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        if let ([condition], [step], true) = (conditions, successes, has_failed)
            && let ParsedStep::Put(put) = step.parsed(line)?
            && condition.key == put.key
            && condition.expected().is_none()
        {
            // The transaction should have created the key, but the key existed already. This is a failed
            // compare-and-set from nil.
            let new = put.value.value(builder);
            let pair = builder.names().intern_list(&[Value::Nil, new]);
            let create = Effect::of(&put.key, Function::Cas, Value::List(pair));
            let number = add_operation(&create, entry, line, builder)?;
            let operation = &mut builder.history.operations[number];
            operation.outcome = Outcome::Failed { at: operation.end() };
        } else {
            builder.suspect(WarningKind::LeftOut(LeftOut::Comparison), line);
        }
        Ok(())
    }

    /// Adds the writes of a transaction with an unknown outcome as pending operations.
    fn with_unknown_outcome(
        &mut self,
        conditions: &[Condition<'_>],
        successes: &[Step<'_>],
        failures: &[Step<'_>],
        entry: &ReportLine<'_>,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        if entry.output.persisted || entry.output.partial_response {
            builder.suspect(WarningKind::Weakened(Weakened::Persisted), line);
        }
        let mut writes = Vec::new();
        for step in successes.iter().chain(failures) {
            let parsed = step.parsed(line)?;
            if !parsed.is_read() {
                writes.push(parsed);
            }
        }
        let condition = conditions.first();
        let is_same =
            |parsed: &ParsedStep<'_>| condition.is_none_or(|c| Some(&*c.key) == parsed.key());
        let of_success = successes.iter().any(|step| !step.kind.starts_with("range"));
        match writes[..] {
            [] => builder.suspect(WarningKind::LeftOut(LeftOut::UnknownRead), line),
            [parsed] if of_success && conditions.len() <= 1 && is_same(&parsed) => {
                self.write(parsed, condition, entry, line, builder)?;
            }
            _ => {
                builder.suspect(WarningKind::Weakened(Weakened::Transaction), line);
                for parsed in writes {
                    self.write(parsed, None, entry, line, builder)?;
                }
            }
        }
        Ok(())
    }

    /// Adds the writes of a transaction with several steps as separate operations without conditions.
    fn separate_writes(
        &mut self,
        executed: &[Step<'_>],
        results: &[StepResult<'_>],
        entry: &ReportLine<'_>,
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let mut writes = 0;
        for (step, found) in executed.iter().zip(results) {
            let parsed = step.parsed(line)?;
            let deletes_nothing = matches!(parsed, ParsedStep::Delete(_)) && found.deleted == 0;
            if !parsed.is_read() && !deletes_nothing {
                writes += 1;
                self.write(parsed, None, entry, line, builder)?;
            }
        }
        let kind = if writes > 0 {
            WarningKind::Weakened(Weakened::Transaction)
        } else {
            WarningKind::LeftOut(LeftOut::SeveralKeys)
        };
        builder.suspect(kind, line);
        Ok(())
    }

    /// Completes the operations that wait for an expected value, after the last file. If the value is still
    /// unknown, a plain write or deletion replaces the compare-and-set.
    pub fn finish(mut self, builder: &mut HistoryBuilder<'_>) {
        let responses = builder.revisions.watches.iter().flat_map(|watch| &watch.responses);
        for event in responses.flat_map(|response| &response.events) {
            if let Some(value) = event.value.filter(|value| *value != Value::Nil) {
                store_value(&mut self.values, (event.key, event.revision), value);
            }
        }
        std::mem::take(&mut self.whole).finish(|key, expected| self.value(key, expected), builder);
        for &(number, key, expected) in &self.waiting {
            let operation = builder.history.operations[number];
            let new = builder.names().pair(operation.argument).map_or(Value::Nil, |(_, new)| new);
            let operation = if let Some(expected) = self.value(key, expected) {
                let pair = builder.names().intern_list(&[expected, new]);
                Operation { argument: Value::List(pair), ..operation }
            } else {
                builder.suspect_operation(WarningKind::Weakened(Weakened::Comparison), number);
                let is_put = new != Value::Nil;
                let function = if is_put { Function::Write } else { Function::Delete };
                Operation { function, argument: new, ..operation }
            };
            builder.history.operations[number] = operation;
        }
        builder.history.why_inconclusive = single_client::why_inconclusive(&builder.history);
    }

    /// Returns the value that a key had in the revision or version of a condition, if a response shows it.
    fn value(&self, key: Key, expected: Expected) -> Option<Value> {
        let known = match expected {
            Expected::Revision(revision) => self.values.get(&(key, revision)),
            Expected::Version(_) if self.deleted.contains(&key) => None,
            Expected::Version(version) => self.versions.get(&(key, version)),
        };
        known.copied().flatten()
    }
}

/// Stores the value that a key had in a revision or version. If another value is stored already, replaces it
/// by `None`, because neither can be trusted.
fn store_value(values: &mut FxHashMap<(Key, u64), Option<Value>>, at: (Key, u64), value: Value) {
    let known = values.entry(at).or_insert(Some(value));
    if *known != Some(value) {
        *known = None;
    }
}

/// Effect of a request on one key.
#[derive(Debug, Clone, Copy)]
struct Effect<'a> {
    key: &'a str,
    function: Function,
    argument: Value,
    result: Value,
    version: u64,
}

impl<'a> Effect<'a> {
    fn of(key: &'a str, function: Function, argument: Value) -> Effect<'a> {
        Effect { key, function, argument, result: Value::Nil, version: 0 }
    }
}

/// Adds an operation. Returns its index.
fn add_operation(
    effect: &Effect<'_>,
    entry: &ReportLine<'_>,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<usize, ProblemAtLine> {
    let process = builder.names().intern_process(Value::Int(entry.client_id));
    let mut operation = call(process, effect.function, effect.argument, entry.call, line);
    operation.key = Some(builder.text_key(effect.key));
    if entry.output.is_known() {
        let expected = "0 or a positive whole number";
        let found = entry.end.to_string();
        let at = u64::try_from(entry.end)
            .map_err(|_| Problem::Wrong { field: "Return", expected, found }.at(line))?;
        operation.outcome = Outcome::Ok { at };
        operation.result = effect.result;
        operation.version = std::num::NonZeroU64::new(effect.version);
    }
    if !entry.output.is_known() {
        builder.given_up(operation, u64::try_from(entry.end).unwrap_or(0));
    }
    builder.timed_operation(operation)
}

/// Returns the value that a read found for its only key, and the revision of the value.
fn value_of_only_key(
    key: &str,
    found: &StepResult<'_>,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(Value, u64), ProblemAtLine> {
    match found.kvs.as_deref().unwrap_or_default() {
        [] => Ok((Value::Nil, 0)),
        [kv] if kv.key == key => Ok((kv.value.value(builder), kv.mod_revision)),
        others => {
            let expected = "only the key that was read";
            let names: Vec<&str> = others.iter().map(|kv| &*kv.key).collect();
            let found = short(&names.join(", "));
            Err(Problem::Wrong { field: "KVs", expected, found }.at(line))
        }
    }
}
