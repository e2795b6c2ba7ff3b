//! Converts `json.Marshal` of a `[]porcupine.Event` to an array of Porcupine's operations.
//!
//! As in Porcupine, `Id` connects a return with its call, and positions serve as times. Each operation stands in the
//! line of its call, and each return leaves an empty item in the array, so that messages name places in the user's
//! file. An operation without a return has neither `Output` nor `Return`.

use std::collections::VecDeque;
use std::fmt::Write as _;

use base::spelling;
use rustc_hash::FxHashMap;
use serde_json::value::RawValue;

use crate::bytes::text_decoding::conversion::{Converter, Output};
use crate::bytes::text_decoding::{Input, as_text};
use crate::error::{NOT_UTF8, Problem, ProblemAtLine};
use crate::syntax::json_members::Members;
use crate::syntax::json_object_splitter::Objects;
use crate::syntax::json_scalar::{Scalar, syntax};
use history::short;

/// Whether the text begins with an event.
pub(crate) fn is_event(text: &[u8]) -> bool {
    let text = as_text(text);
    let first = serde_json::Deserializer::from_str(&text).into_iter::<Members<'_>>().next();
    let Some(Ok(Members(fields))) = first else { return false };
    let has = |name| fields.iter().any(|(known, _)| spelling::is_same(known, name));
    ["Kind", "Value", "Id"].into_iter().all(has)
        && !["process", "type", "Input", "event", "schema"].into_iter().any(has)
}

/// Returns an input with the operations that the events in `input` make.
pub(crate) fn to_operations(input: Input) -> Result<Input, ProblemAtLine> {
    let events = Events { input, objects: Objects::default(), calls: Calls::default() };
    let mut operations = Input::converted(events)?;
    operations.has_positions_as_times = true;
    Ok(operations)
}

/// The fields of `porcupine.Event`.
#[derive(serde::Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Event<'a> {
    #[serde(borrow)]
    client_id: Option<&'a RawValue>,
    kind: Scalar<'a>,
    value: &'a RawValue,
    id: &'a RawValue,
    #[serde(rename = "Metadata")]
    _metadata: Option<&'a RawValue>,
}

impl spelling::Fields for Event<'_> {}

/// Converts Porcupine's events to its operations, by joining each call with its return.
struct Events {
    input: Input,
    objects: Objects,
    calls: Calls,
}

impl Converter for Events {
    fn convert(&mut self, output: &mut Output) -> Result<bool, ProblemAtLine> {
        let Events { input, objects, calls } = self;
        let next = objects.next(input)?;
        if calls.count == 0 {
            output.write(1, "[");
        }
        if let Some(place) = next {
            calls.add(place.of(input), input.line()).map_err(|at| at.in_item(place.item))?;
            place.consume(input);
        }
        while let Some(item) = calls.waiting.front().filter(|item| !item.is_open || next.is_none())
        {
            if !item.fields.is_empty() {
                output.write(item.line, &format!("{{{}}}", item.fields));
            }
            output.write(item.line, ",");
            calls.waiting.pop_front();
        }
        if next.is_none() {
            output.write(input.line(), "]");
        }
        Ok(next.is_some())
    }
}

/// The events that cannot be written yet, because an earlier call still waits for its return.
#[derive(Default)]
struct Calls {
    /// Number of events so far.
    count: usize,
    /// An item for each event since the first call that is still open.
    waiting: VecDeque<Item>,
    /// For the `Id` of each open call, its position, from 1.
    open: FxHashMap<String, usize>,
}

/// An event that waits to be written. A call gets the fields of its return, and becomes an operation.
struct Item {
    line: u32,
    /// The fields of the operation as JSON. Empty for a return.
    fields: String,
    is_open: bool,
}

impl Calls {
    fn add(&mut self, bytes: &[u8], line: u32) -> Result<(), ProblemAtLine> {
        let text = str::from_utf8(bytes).map_err(|_| Problem::syntax(NOT_UTF8).at(line))?;
        let (event, unknown) =
            spelling::parse_with_rest::<Event>(text).map_err(|error| syntax(&error, line))?;
        let is_call = is_call(&event.kind, line)?;
        self.count += 1;
        self.waiting.push_back(Item { line, fields: String::new(), is_open: is_call });
        let id = event.id.get();
        let wrong = |what| Problem::syntax(format!("the `Id` {} {what}", short(id))).at(line);
        let (call, fields) = if is_call {
            if self.open.insert(id.to_owned(), self.count).is_some() {
                return Err(wrong("is also that of an earlier call, which has not returned"));
            }
            let client = event.client_id.map_or("0", RawValue::get);
            (self.count, format!(r#""ClientId":{client},"Call":{},"Input":"#, self.count))
        } else {
            let call = self.open.remove(id);
            let call = call.ok_or_else(|| wrong("of this return is that of no open call"))?;
            (call, format!(r#","Return":{},"Output":"#, self.count))
        };
        let index = self.waiting.len() - 1 - (self.count - call);
        let item = &mut self.waiting[index];
        item.is_open = is_call;
        item.fields.extend([&fields, event.value.get()]);
        // The reader of operations names the fields that it does not know.
        for (name, value) in unknown {
            let _ = write!(item.fields, ",{}:{value}", serde_json::Value::from(name));
        }
        Ok(())
    }
}

fn is_call(kind: &Scalar<'_>, line: u32) -> Result<bool, ProblemAtLine> {
    match kind {
        Scalar::Bool(is_return) => Ok(!is_return),
        Scalar::Int(number @ 0..=1) => Ok(*number == 0),
        Scalar::Text(word) if word.eq_ignore_ascii_case("call") => Ok(true),
        Scalar::Text(word) if word.eq_ignore_ascii_case("return") => Ok(false),
        other => Err(other.wrong("Kind", "false for a call, or true for a return", line)),
    }
}
