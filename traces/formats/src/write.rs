//! Writes histories to files: in Quorate's own format, which keeps everything, or in Jepsen's EDN for other
//! tools.

use std::fmt::Write as _;
use std::io::{self, Write};

use base::sort::SharedSort;
use serde_json::json;

use crate::calls_and_returns::NEMESIS;
use crate::function_names::GET_AND_SET;
use crate::history_builder::arguments_and_results::returns_observation;
use crate::readers::jepsen_edn::HEADER;
use crate::readers::json_lines::SCHEMA;
use crate::readers::protocol_events;
use crate::verbatim::FAILED;
use history::{
    Clock, Conventions, FailedCas, Fault, History, Names, NilRead, Operation, Outcome, Step,
    StepKind, Value,
};

/// Writes a history in Quorate's own format, with a header that says, for example, what a read of nil means.
/// [`read`](crate::read) returns the same history from the file.
///
/// # Errors
/// `to` returns an error.
pub fn write_json_lines(history: &History, mut to: impl Write) -> io::Result<()> {
    writeln!(to, "{}", header(history, history.header.object.as_deref()))?;
    let mut line = String::new();
    for fault in &history.faults {
        line.clear();
        json_fault(fault, &history.names, &mut line);
        to.write_all(line.as_bytes())?;
    }
    for event in &history.events {
        line.clear();
        protocol_events::write(event, &history.names, &mut line);
        to.write_all(line.as_bytes())?;
    }
    for operation in &history.operations {
        line.clear();
        json_operation(operation, history, &mut line);
        to.write_all(line.as_bytes())?;
    }
    to.flush()
}

/// Single lines as [`write_json_lines`] writes them, for callers that need only a part of a history.
#[derive(Debug, Clone, Copy)]
pub struct JsonLines<'a>(pub &'a History);

impl JsonLines<'_> {
    /// Returns the header line, with `object` as the name of the recorded object.
    #[must_use]
    pub fn header(self, object: &str) -> String {
        header(self.0, Some(object)).to_string()
    }

    /// Returns the line of the operation with this index.
    ///
    /// # Panics
    /// The history has no such operation.
    #[must_use]
    pub fn operation(self, place: usize) -> String {
        let mut line = String::with_capacity(160);
        json_operation(&self.0.operations[place], self.0, &mut line);
        line.truncate(line.trim_end().len());
        line
    }

    /// Returns the lines of all faults.
    pub fn faults(self) -> impl Iterator<Item = String> {
        self.0.faults.iter().map(move |fault| {
            let mut line = String::new();
            json_fault(fault, &self.0.names, &mut line);
            line.truncate(line.trim_end().len());
            line
        })
    }
}

fn header(history: &History, object: Option<&str>) -> serde_json::Value {
    let Conventions { nil_read, failed_cas, initial } = history.conventions;
    let mut header = json!({
        "schema": SCHEMA,
        "object": object,
        "clock": match history.clock {
            _ if history.has_no_clock => "none", Clock::Nanoseconds => "ns",
            Clock::Order => "order",
        },
        "initial": json_value(initial, &history.names),
        "nil_read": match nil_read {
            NilRead::Wildcard => "wildcard",
            NilRead::Value => "value",
        },
        "failed_cas": match failed_cas {
            FailedCas::Absent => "absent",
            FailedCas::Observed => "observed",
        },
    });
    if let Some(end) = history.workload_end {
        header["until"] = end.into();
    }
    header
}

/// Converts a value to JSON, in which the keys of a map are texts.
pub fn json_value(value: Value, names: &Names) -> serde_json::Value {
    match value {
        Value::Nil => serde_json::Value::Null,
        Value::Bool(value) => value.into(),
        Value::Int(number) => number.into(),
        Value::Text(text) => {
            names.large_number(value).map_or_else(|| names.text(text).into(), Into::into)
        }
        _ if let Some(entries) = names.map(value) => {
            let name = |key| match key {
                Value::Text(text) => names.text(text).trim_start_matches(':').to_owned(),
                other => names.show(other).to_string(),
            };
            entries.iter().map(|&[key, value]| (name(key), json_value(value, names))).collect()
        }
        Value::List(list) => {
            names.list(list).iter().map(|value| json_value(*value, names)).collect()
        }
    }
}

/// Quotes and escapes a text for JSON.
fn quoted(text: &str) -> serde_json::Value {
    text.into()
}

/// Returns the name of the function. A write that has returned the previous value has a name of its own.
fn function_name<'a>(operation: &Operation, names: &'a Names) -> &'a str {
    match names.previous(operation.result) {
        Some(_) => GET_AND_SET[0],
        None => operation.function.name(names),
    }
}

/// Writes the steps of a transaction as JSON or as EDN. Without `is_answered`, reads have the value nil.
fn steps(
    steps: &[Step],
    history: &History,
    (is_json, is_answered): (bool, bool),
    line: &mut String,
) {
    let gap = if is_json { ',' } else { ' ' };
    let value = |value: Value, line: &mut String| match value {
        Value::Int(number) => drop(write!(line, "{number}")),
        _ if is_json => drop(write!(line, "{}", json_value(value, &history.names))),
        _ => edn_value(value, &history.names, line),
    };
    line.push('[');
    for (index, step) in steps.iter().enumerate() {
        line.extend((index > 0).then_some(gap));
        let name = step.kind.name();
        let _ = if is_json { write!(line, "[\"{name}\",") } else { write!(line, "[:{name} ") };
        value(history.names.key(step.key), line);
        line.push(gap);
        if is_answered && step.kind == StepKind::ReadList {
            line.push('[');
            for (index, element) in history.elements(step).iter().enumerate() {
                line.extend((index > 0).then_some(gap));
                value(*element, line);
            }
            line.push(']');
        } else {
            value(if is_answered || step.is_change() { step.value() } else { Value::Nil }, line);
        }
        line.push(']');
    }
    line.push(']');
}

fn json_operation(operation: &Operation, history: &History, line: &mut String) {
    let names = &history.names;
    let show = |value| json_value(value, names);
    let _ = write!(line, "{{\"process\":{}", show(names.process(operation.process)));
    let (kind, end) = match operation.outcome {
        Outcome::Ok { at } => ("ok", Some(at)),
        Outcome::Failed { at } => ("fail", Some(at)),
        Outcome::Pending => ("info", None),
    };
    let end = end.map_or("null".to_owned(), |end| end.to_string());
    if history.is_verbatim() {
        let fields = history.verbatim(operation.argument).trim_end_matches(FAILED);
        let _ = writeln!(
            line,
            r#",{fields},"type":"{kind}","invoke":{},"return":{end}}}"#,
            operation.call
        );
        return;
    }
    if let Some(key) = operation.key {
        let _ = write!(line, ",\"key\":{}", show(names.key(key)));
    }
    let function = quoted(function_name(operation, names));
    let _ = write!(line, ",\"f\":{function},\"value\":");
    match history.steps(operation) {
        Some(all) => {
            steps(all, history, (true, matches!(operation.outcome, Outcome::Ok { .. })), line)
        }
        None => line.push_str(&show(operation.argument).to_string()),
    }
    let error = names.refusal(operation.result);
    let result = names.previous(operation.result).unwrap_or(operation.result);
    let result = if error.is_some() { Value::Nil } else { result };
    let _ = write!(line, ",\"type\":\"{kind}\"");
    if history.steps(operation).is_none() {
        let _ = write!(line, ",\"result\":{}", show(result));
    }
    let _ = write!(line, ",\"invoke\":{},\"return\":{end}", operation.call);
    if let Some(node) = operation.node {
        let _ = write!(line, ",\"node\":{}", quoted(names.text(node)));
    }
    if let Some(version) = operation.version {
        let _ = write!(line, ",\"version\":{version}");
    }
    if let Some(error) = error {
        let _ = write!(line, ",\"error\":{}", quoted(error));
    }
    line.push_str("}\n");
}

fn json_fault(fault: &Fault, names: &Names, line: &mut String) {
    let function = quoted(names.text(fault.function));
    let _ = write!(line, "{{\"process\":\"{NEMESIS}\",\"f\":{function}");
    if let Some(detail) = fault.detail {
        let detail = quoted(names.text(detail));
        let _ = write!(line, ",\"value\":{detail}");
    }
    let _ = write!(line, ",\"type\":\"info\",\"invoke\":{}", fault.at);
    if let Some(until) = fault.until {
        let _ = write!(line, ",\"return\":{until}");
    }
    line.push_str("}\n");
}

/// Writes a history like Jepsen: a map for each call and each return, in the order of their times, with
/// keys in tuples. The first line is a comment with the header of Quorate's own format, which other
/// programs ignore. If the value of a return repeats the argument, the result is in the field `:result`,
/// which other programs ignore as well.
///
/// If a call and the return of another operation have the same time, only the field `:time` shows that the
/// two are concurrent. The call is written first where this is possible. The format has no place for
/// protocol events, for the ends of faults, and for the versions of pending operations, so they are left
/// out.
///
/// # Errors
/// `to` returns an error, or the format cannot represent the history: a process calls before its last call
/// has returned, or has a name that is not a number.
pub fn write_jepsen_edn(history: &History, mut to: impl Write) -> io::Result<()> {
    let mut about = header(history, history.header.object.as_deref());
    about["keys"] = (history.names.keys() > 0 && !history.has_transactions()).into();
    writeln!(to, "{HEADER}{about}")?;
    let events = in_order(history)?;
    let mut line = String::new();
    for (index, event) in events.iter().enumerate() {
        line.clear();
        let _ = write!(line, "{{:index {index}, :time {}, ", event.time);
        match event.content {
            Content::Fault(number) => edn_fault(&history.faults[number], &history.names, &mut line),
            Content::Call(number) => edn_event("invoke", number, history, &mut line)?,
            Content::Return(number) => {
                let kind = match history.operations[number].outcome {
                    Outcome::Ok { .. } => "ok",
                    Outcome::Failed { .. } => "fail",
                    Outcome::Pending => "info",
                };
                edn_event(kind, number, history, &mut line)?;
            }
        }
        to.write_all(line.as_bytes())?;
    }
    to.flush()
}

/// A line of the output. The derived `Ord` sorts the lines into the order in which they are written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Event {
    time: u64,
    /// Decides the order of lines with the same time: the lowest rank comes first. Calls come before returns,
    /// except that the lines of one process keep their order.
    rank: u32,
    content: Content,
}

/// What a line of the output is about, as an index into the faults or the operations of the history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Content {
    Fault(usize),
    Call(usize),
    /// The return of an operation. For a pending one, the moment at which its client gave up.
    Return(usize),
}

fn in_order(history: &History) -> io::Result<Vec<Event>> {
    let operations = &history.operations;
    let mut order: Vec<usize> = (0..operations.len()).collect();
    order.sort_cold_by_key(|number| (operations[*number].process, operations[*number].call));
    let mut events = Vec::with_capacity(2 * operations.len() + history.faults.len());
    let faults = history.faults.iter().enumerate();
    events.extend(faults.map(|(number, fault)| Event {
        time: fault.at,
        rank: 0,
        content: Content::Fault(number),
    }));
    let last = operations.iter().map(|o| o.call.max(if o.end() == u64::MAX { 0 } else { o.end() }));
    let last = last.max().unwrap_or(0);
    // The previous operation in `order`: its process, and the line with its return.
    let mut before: Option<(u32, Event)> = None;
    for (index, number) in order.iter().copied().enumerate() {
        let operation = &operations[number];
        let own = before.filter(|(process, _)| *process == operation.process);
        let mut call = Event { time: operation.call, rank: 0, content: Content::Call(number) };
        if let Some((_, event)) = own {
            if event.time > call.time {
                let text = format!(
                    "process {} calls at {} before its last call has returned",
                    history.names.show(history.names.process(operation.process)),
                    operation.call
                );
                return Err(io::Error::new(io::ErrorKind::InvalidData, text));
            }
            call.rank = if event.time == call.time { event.rank + 1 } else { 0 };
        }
        let next = order.get(index + 1).map(|next| &operations[*next]);
        let gives_up = next.filter(|next| next.process == operation.process).map(|next| next.call);
        let time = match operation.outcome {
            Outcome::Pending => gives_up.unwrap_or(last),
            _ => operation.end(),
        };
        let rank = if time == call.time { call.rank + 1 } else { 1 };
        let end = Event { time, rank, content: Content::Return(number) };
        before = Some((operation.process, end));
        events.extend([call, end]);
    }
    events.sort_unstable();
    Ok(events)
}

fn edn_event(kind: &str, number: usize, history: &History, line: &mut String) -> io::Result<()> {
    let names = &history.names;
    let operation = &history.operations[number];
    let Value::Int(process) = names.process(operation.process) else {
        let process = names.show(names.process(operation.process));
        let text = format!("process {process} is not a number, but Jepsen's processes are numbers");
        return Err(io::Error::new(io::ErrorKind::InvalidData, text));
    };
    let _ = write!(line, ":process {process}, :type :{kind}, :f ");
    edn_word(function_name(operation, names), line);
    line.push_str(", :value ");
    if let Some(all) = history.steps(operation) {
        steps(all, history, (false, kind == "ok"), line);
        if let Some(node) = operation.node {
            line.push_str(", :node ");
            edn_text(names.text(node), line);
        }
        line.push_str("}\n");
        return Ok(());
    }
    let is_answer = kind == "ok" && returns_observation(operation.function);
    let value = if is_answer { operation.result } else { operation.argument };
    // If a history has keys, all its values are written as tuples of a key and a value.
    if names.keys() > 0 {
        line.push('[');
        edn_value(operation.key.map_or(Value::Nil, |key| names.key(key)), names, line);
        line.push(' ');
        edn_value(value, names, line);
        line.push(']');
    } else {
        edn_value(value, names, line);
    }
    if let Some(error) = names.refusal(operation.result).filter(|_| kind == "fail") {
        line.push_str(", :error ");
        edn_text(error, line);
    } else if kind != "invoke" && !is_answer && operation.result != Value::Nil {
        line.push_str(", :result ");
        edn_value(names.previous(operation.result).unwrap_or(operation.result), names, line);
    }
    if kind == "invoke" {
        if let Some(node) = operation.node {
            line.push_str(", :node ");
            edn_text(names.text(node), line);
        }
    } else if let Some(version) = operation.version {
        let _ = write!(line, ", :version {version}");
    }
    line.push_str("}\n");
    Ok(())
}

fn edn_fault(fault: &Fault, names: &Names, line: &mut String) {
    line.push_str(":process ");
    edn_word(names.text(fault.process), line);
    line.push_str(", :type :info, :f ");
    edn_word(names.text(fault.function), line);
    line.push_str(", :value ");
    match fault.detail {
        Some(detail) => edn_text(names.text(detail), line),
        None => line.push_str("nil"),
    }
    line.push_str("}\n");
}

/// Writes a keyword, or a string if the word contains characters that keywords cannot have.
fn edn_word(word: &str, line: &mut String) {
    let is_plain =
        |character: char| character.is_ascii_alphanumeric() || "-_.*+!?".contains(character);
    if !word.is_empty() && word.chars().all(is_plain) {
        let _ = write!(line, ":{word}");
    } else {
        edn_text(word, line);
    }
}

fn edn_value(value: Value, names: &Names, line: &mut String) {
    match value {
        Value::Text(text) if names.large_number(value).is_none() => {
            edn_text(names.text(text), line)
        }
        Value::List(list) => {
            let (open, parts, close) = match names.map(value) {
                Some(entries) => ('{', entries.as_flattened(), '}'),
                None => ('[', names.list(list), ']'),
            };
            line.push(open);
            for (index, value) in parts.iter().enumerate() {
                if index > 0 {
                    line.push(' ');
                }
                edn_value(*value, names, line);
            }
            line.push(close);
        }
        other => {
            let _ = write!(line, "{}", names.show(other));
        }
    }
}

fn edn_text(text: &str, line: &mut String) {
    line.push('"');
    for character in text.chars() {
        match character {
            '"' | '\\' => line.extend(['\\', character]),
            '\n' => line.push_str("\\n"),
            '\r' => line.push_str("\\r"),
            '\t' => line.push_str("\\t"),
            other => line.push(other),
        }
    }
    line.push('"');
}
