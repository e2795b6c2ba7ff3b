//! Parses one of Porcupine's operations. The names of the fields in `Input` and `Output` differ between users, so
//! each field is known by several names, in capital or small letters.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::value::RawValue;

use crate::error::{NOT_UTF8, Problem, ProblemAtLine, short};
use crate::history_builder::HistoryBuilder;
use crate::syntax::json_scalar::{Scalar, syntax};
use crate::{Error, Function, Key, Names, Value};

/// Times from this one on mean that an operation never returned. Most users write the largest `int64`.
const NEVER: u64 = 1 << 62;

/// Maximum number of warnings about fields with unknown names.
const MOST_NOTICES: usize = 8;

/// One operation, with the fields of its `Input` and `Output`. A missing value is nil.
#[derive(Debug, Default)]
pub(super) struct Request {
    /// Index of the file.
    pub file: usize,
    pub line: u32,
    pub process: u32,
    pub call: u64,
    /// Time of the return, or `None` if there was none.
    pub end: Option<u64>,
    /// The function, as a word, a number or a truth value.
    pub kind: Value,
    pub key: Option<Key>,
    pub value: Value,
    pub expected: Value,
    /// Whether the arguments are called `Arg1` and `Arg2`, which are stored in `expected` and `value`.
    has_numbered_arguments: bool,
    /// Version that a put expects.
    pub version: Option<u64>,
    pub result: Value,
    pub result_version: u64,
    /// Whether the key had a value.
    pub found: Option<bool>,
    /// The field `Ok`, whose meaning depends on the function and on the user.
    pub ok: Option<bool>,
    /// Whether several fields are stored in `ok`, of which only some are true.
    pub is_partly_ok: bool,
    pub fate: Fate,
    /// Whether `Output` has a field for an error, even an empty one.
    pub has_error_field: bool,
    /// Whether `Input` is `{}`.
    pub has_empty_input: bool,
    /// Whether `Output` is `{}`.
    pub has_empty_output: bool,
}

/// The end of a request, according to its error and to fields such as `Unknown`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Fate {
    #[default]
    Answered,
    /// The key had no value.
    NoKey,
    /// The key had another value or version than the expected one.
    Mismatch,
    /// The request may or may not have taken effect.
    Unknown,
}

/// The fields of `porcupine.Operation`.
#[derive(Deserialize)]
struct Fields<'a> {
    #[serde(borrow, default, rename = "ClientId")]
    #[serde(alias = "ClientID", alias = "clientId", alias = "client_id")]
    client: Scalar<'a>,
    #[serde(borrow, rename = "Input", alias = "input")]
    input: &'a RawValue,
    #[serde(borrow, rename = "Call", alias = "call")]
    call: Scalar<'a>,
    #[serde(borrow, default, rename = "Output", alias = "output")]
    output: Option<&'a RawValue>,
    #[serde(borrow, default, rename = "Return", alias = "return")]
    end: Scalar<'a>,
}

type Members<'a> = BTreeMap<String, Scalar<'a>>;

/// Whether the text begins with one of Porcupine's operations that is not a request in a report of etcd, which has
/// the same outer fields.
pub(crate) fn is_operation(text: &[u8]) -> bool {
    let mut objects = serde_json::Deserializer::from_slice(text).into_iter::<Fields<'_>>();
    let Some(Ok(fields)) = objects.next() else { return false };
    let Ok(input) = serde_json::from_str::<Members<'_>>(fields.input.get()) else { return true };
    let kinds = ["range", "txn", "leaseGrant", "leaseRevoke", "defragment", "compact"];
    let is_of_etcd = ["Txn", "Range", "LeaseGrant"].iter().any(|name| input.contains_key(*name))
        || matches!(input.get("Type"), Some(Scalar::Text(kind)) if kinds.contains(&&**kind));
    !is_of_etcd
}

impl Request {
    pub fn parse(
        bytes: &[u8],
        line: u32,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<Request, ProblemAtLine> {
        let text = std::str::from_utf8(bytes).map_err(|_| Problem::syntax(NOT_UTF8).at(line))?;
        let fields: Fields<'_> =
            serde_json::from_str(text).map_err(|error| syntax(&error, line))?;
        let client = match fields.client.value("ClientId", builder.names(), line)? {
            Value::Nil => Value::Int(0),
            client => client,
        };
        let call = fields.call.moment("Call", line)?;
        let end = match fields.end {
            Scalar::Nothing | Scalar::Int(..0) => None,
            Scalar::Int(0) if call > 0 => None,
            end => Some(end.moment("Return", line)?).filter(|end| *end < NEVER),
        };
        let file = builder.history.files.len().saturating_sub(1);
        let process = builder.names().intern_process(client);
        let mut request = Request { file, line, process, call, end, ..Request::default() };
        request.read_input(fields.input.get(), builder)?;
        if let Some(output) = fields.output {
            request.read_output(output.get(), builder)?;
        }
        Ok(request)
    }

    /// Returns an error at the place of this request.
    pub fn error(&self, problem: Problem, builder: &HistoryBuilder<'_>) -> Error {
        problem.at(self.line).in_file(&builder.history.files[self.file].name)
    }

    /// Returns the value that the request writes, if it calls `function`. In Porcupine's model of etcd, this is
    /// `Arg1` for a put, and `Arg2` for a compare-and-set.
    pub fn written(&self, function: Function) -> Value {
        if self.has_numbered_arguments && function != Function::Cas {
            self.expected
        } else {
            self.value
        }
    }

    fn read_input(
        &mut self,
        text: &str,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let line = self.line;
        let members: Members<'_> = serde_json::from_str(text).map_err(|_| {
            let expected = "an object with fields such as Op, Key and Value";
            Problem::Wrong { field: "Input", expected, found: short(text) }.at(line)
        })?;
        self.has_empty_input = members.is_empty();
        for (name, scalar) in &members {
            let names = builder.names();
            match (plain(name).as_str(), scalar) {
                (
                    "op" | "operation" | "optype" | "opcode" | "kind" | "type" | "cmd" | "command",
                    _,
                )
                | ("method" | "action" | "f", _) => self.kind = scalar.value("Op", names, line)?,
                ("write" | "iswrite" | "put" | "isput", Scalar::Bool(is_put)) => {
                    self.kind = put_or_get(*is_put, names);
                }
                ("read" | "isread" | "get" | "isget", Scalar::Bool(is_get)) => {
                    self.kind = put_or_get(!is_get, names);
                }
                ("key" | "k", _) => {
                    let key = scalar.value("Key", names, line)?;
                    self.key = builder.key(key);
                }
                (
                    "value" | "val" | "v" | "arg" | "new" | "newvalue" | "newval" | "to" | "arg2",
                    _,
                ) => {
                    // A type can have `Value` for a put and `New` for a compare-and-set. The unused one is zero.
                    let value = scalar.value("Value", names, line)?;
                    if self.value == Value::Nil || !is_zero(scalar) {
                        self.value = value;
                    }
                }
                ("expected" | "expect" | "expectedvalue" | "old" | "oldvalue" | "oldval", _)
                | ("from" | "prev" | "compare", _) => {
                    self.expected = scalar.value("Expected", names, line)?;
                }
                ("arg1", _) => {
                    self.expected = scalar.value("Arg1", names, line)?;
                    self.has_numbered_arguments = true;
                }
                ("version" | "expectedversion", _) => {
                    self.version = Some(scalar.natural("Version", line)?);
                }
                _ => unjudged(name, scalar, line, builder),
            }
        }
        Ok(())
    }

    fn read_output(
        &mut self,
        text: &str,
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let line = self.line;
        if !text.starts_with('{') {
            let scalar: Scalar<'_> = serde_json::from_str(text).map_err(|e| syntax(&e, line))?;
            self.result = scalar.value("Output", builder.names(), line)?;
            return Ok(());
        }
        let members: Members<'_> = serde_json::from_str(text).map_err(|e| syntax(&e, line))?;
        self.has_empty_output = members.is_empty();
        let mut is_unknown = false;
        for (name, scalar) in &members {
            match (plain(name).as_str(), scalar) {
                ("value" | "val" | "v" | "result", _) => {
                    self.result = scalar.value("Value", builder.names(), line)?;
                }
                ("found" | "exists" | "present", Scalar::Bool(found)) => self.found = Some(*found),
                ("notfound" | "missing", Scalar::Bool(missing)) => self.found = Some(!missing),
                ("ok" | "success" | "succeeded" | "swapped" | "applied", Scalar::Bool(ok)) => {
                    // With `Ok` beside `Swapped`, a compare-and-set needs both, but other functions only one.
                    self.is_partly_ok |= self.ok.is_some_and(|other| other != *ok);
                    self.ok = Some(*ok || self.ok == Some(true));
                }
                ("unknown" | "timeout" | "timedout" | "pending" | "maybe", Scalar::Bool(is))
                | ("indeterminate" | "failed", Scalar::Bool(is)) => is_unknown |= is,
                ("err" | "error", _) => (self.fate, self.has_error_field) = (fate(scalar), true),
                ("version", _) => self.result_version = scalar.natural("Version", line)?,
                _ => unjudged(name, scalar, line, builder),
            }
        }
        if is_unknown {
            self.fate = Fate::Unknown;
        }
        Ok(())
    }
}

/// Returns a name in small letters, with only its letters and digits.
fn plain(name: &str) -> String {
    name.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase()).collect()
}

fn put_or_get(is_put: bool, names: &mut Names) -> Value {
    Value::Text(names.intern(if is_put { "put" } else { "get" }))
}

/// Whether a field has the value that Go writes if the field was never set.
fn is_zero(scalar: &Scalar<'_>) -> bool {
    match scalar {
        Scalar::Nothing | Scalar::Bool(false) | Scalar::Int(0) => true,
        Scalar::Text(text) => text.is_empty(),
        _ => false,
    }
}

/// Warns of a field with an unknown name, unless the field was never set.
fn unjudged(name: &str, scalar: &Scalar<'_>, line: u32, builder: &mut HistoryBuilder<'_>) {
    if !is_zero(scalar) && builder.history.annotations.notices.len() < MOST_NOTICES {
        builder.notice(&format!("the field `{}` is not judged", short(name)), line);
    }
}

/// Interprets the field with the error. Go writes most values of the type `error` as `{}`.
fn fate(error: &Scalar<'_>) -> Fate {
    match error {
        _ if is_zero(error) => Fate::Answered,
        Scalar::Text(text) => match plain(text).trim_start_matches("err") {
            "ok" => Fate::Answered,
            "nokey" | "notfound" | "keynotfound" => Fate::NoKey,
            "version" | "mismatch" | "versionmismatch" => Fate::Mismatch,
            _ => Fate::Unknown,
        },
        _ => Fate::Unknown,
    }
}
