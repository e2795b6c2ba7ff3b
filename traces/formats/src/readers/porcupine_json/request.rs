//! Parses one of Porcupine's operations. The names of the fields in `Input` and `Output` differ between users, so
//! each field is known by several names, in capital or small letters.

use std::num::NonZeroU32;

use base::sort::SharedSort;
use serde::Deserialize;
use serde_json::value::RawValue;

use crate::bytes::text_decoding::as_text;
use crate::error::{Error, NOT_UTF8, Problem, ProblemAtLine};
use crate::history_builder::HistoryBuilder;
use crate::history_builder::unread_fields::Within;
use crate::syntax::json_members::{Members, written};
use crate::syntax::json_scalar::{Scalar, exact_time, syntax};
use crate::syntax::time::NEVER;
use history::ignored::Side;
use history::meanings::{End, OutcomeMeaning};
use history::{Function, Key, Names, Value, short};

/// One operation, with the fields of its `Input` and `Output`. A missing value is nil.
#[derive(Debug, Default)]
pub(super) struct Request {
    /// Index of the file.
    pub file: usize,
    pub line: u32,
    pub item: Option<NonZeroU32>,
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
    pub has_numbered_arguments: bool,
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
    pub status: Status,
    /// The error as it is written, unless it means success.
    pub error_text: Option<Box<str>>,
    /// Whether `Output` is an object. `None` if it is null or missing.
    pub is_output_object: Option<bool>,
    /// Whether `Output` has a field for an error, even an empty one.
    pub has_error_field: bool,
    /// Whether `Input` is `{}`.
    pub has_empty_input: bool,
    /// Whether `Output` is `{}`.
    pub has_empty_output: bool,
}

/// The end of a request, according to its error and to fields such as `Unknown`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Status {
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
    #[serde(borrow, rename = "Call", alias = "call", deserialize_with = "exact_time")]
    call: Scalar<'a>,
    #[serde(borrow, default, rename = "Output", alias = "output")]
    output: Option<&'a RawValue>,
    #[serde(borrow, default, rename = "Return", alias = "return", deserialize_with = "exact_time")]
    end: Scalar<'a>,
    #[serde(borrow, flatten)]
    others: Members<'a>,
}

/// Whether the text begins with one of Porcupine's operations that is not a request in a report of etcd, which has
/// the same outer fields.
pub(crate) fn is_operation(text: &[u8]) -> bool {
    let text = as_text(text);
    let mut objects = serde_json::Deserializer::from_str(&text).into_iter::<Fields<'_>>();
    let Some(Ok(fields)) = objects.next() else { return false };
    let Ok(input) = serde_json::from_str::<Members<'_>>(fields.input.get()) else { return true };
    let kinds = ["range", "txn", "leaseGrant", "leaseRevoke", "defragment", "compact"];
    let is_of_etcd = ["Txn", "Range", "LeaseGrant"].iter().any(|name| input.get(name).is_some())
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
        builder.learn_unit(&fields.end, line)?;
        let call = builder.time(&fields.call, "Call", line)?;
        let end = match fields.end {
            Scalar::Nothing | Scalar::Int(..0) => None,
            Scalar::Int(0) if call > 0 => None,
            end => Some(builder.time(&end, "Return", line)?).filter(|end| *end < NEVER),
        };
        let file = builder.history.files.len().saturating_sub(1);
        let process = builder.names().intern_process(client);
        let mut request =
            Request { file, line, item: builder.item, process, call, end, ..Request::default() };
        builder.unknown_fields(Within::Porcupine, &mut fields.others.set_in_go().collect(), line);
        builder.ignore_members(Within::Porcupine, text, Side::Either, &fields.others);
        request.read_input(fields.input.get(), builder)?;
        if let Some(output) = fields.output {
            request.read_output(output.get(), builder)?;
        }
        Ok(request)
    }

    /// Returns an error at the place of this request.
    pub fn error(&self, problem: Problem, builder: &HistoryBuilder<'_>) -> Error {
        problem.at(self.line).in_item(self.item).in_file(&builder.history.files[self.file].name)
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

    /// Interprets an error. Go writes most values of the type `error` as `{}`.
    pub fn set_error(&mut self, error: &str, builder: &HistoryBuilder<'_>) {
        let stated = OutcomeMeaning::of_error(&builder.options.outcomes, error);
        self.status = match (stated, plain(error).trim_start_matches("err")) {
            (Some(End::Ok), _) | (None, "ok") => Status::Answered,
            (Some(End::Absent), _) | (None, "nokey" | "notfound" | "keynotfound") => Status::NoKey,
            (None, "version" | "mismatch" | "versionmismatch") => Status::Mismatch,
            _ => Status::Unknown,
        };
        self.error_text = (self.status != Status::Answered).then(|| error.into());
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
        self.has_empty_input = members.0.is_empty();
        for (role, name, scalar) in
            by_role((text, &members), Side::Call, role_in_input, line, builder)?
        {
            let names = builder.names();
            match role {
                InInput::Op => {
                    self.kind = match (plain(name).trim_start_matches("is"), scalar) {
                        ("write" | "put", Scalar::Bool(is_put)) => put_or_get(*is_put, names),
                        ("read" | "get", Scalar::Bool(is_get)) => put_or_get(!is_get, names),
                        _ => scalar.value("Op", names, line)?,
                    }
                }
                InInput::Key => {
                    let key = scalar.value("Key", names, line)?;
                    self.key = builder.key(key);
                }
                InInput::Value => self.value = scalar.value("Value", names, line)?,
                InInput::Expected => {
                    self.has_numbered_arguments = plain(name) == "arg1";
                    let field = if self.has_numbered_arguments { "Arg1" } else { "Expected" };
                    self.expected = scalar.value(field, names, line)?;
                }
                InInput::Version => self.version = Some(scalar.natural("Version", line)?),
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
        self.is_output_object = Some(text.starts_with('{'));
        if !text.starts_with('{') {
            let scalar: Scalar<'_> = serde_json::from_str(text).map_err(|e| syntax(&e, line))?;
            self.result = scalar.value("Output", builder.names(), line)?;
            return Ok(());
        }
        let members: Members<'_> = serde_json::from_str(text).map_err(|e| syntax(&e, line))?;
        self.has_empty_output = members.0.is_empty();
        let mut is_unknown = false;
        for (role, name, scalar) in
            by_role((text, &members), Side::Answer, role_in_output, line, builder)?
        {
            let is_true = !scalar.is_zero();
            match role {
                InOutput::Value => self.result = scalar.value("Value", builder.names(), line)?,
                InOutput::Found => {
                    self.found = Some(is_true != matches!(&*plain(name), "notfound" | "missing"))
                }
                InOutput::Ok(_) => {
                    // With `Ok` beside `Swapped`, a compare-and-set needs both, but other functions only one.
                    self.is_partly_ok |= self.ok.is_some_and(|other| other != is_true);
                    self.ok = Some(is_true || self.ok == Some(true));
                }
                InOutput::Unknown(_) => is_unknown |= is_true,
                InOutput::Error => {
                    self.has_error_field = true;
                    match scalar {
                        _ if !is_true => {}
                        Scalar::Text(error) => self.set_error(error, builder),
                        _ => self.set_error(written(text, name).unwrap_or_default(), builder),
                    }
                }
                InOutput::Version => self.result_version = scalar.natural("Version", line)?,
            }
        }
        if is_unknown {
            (self.status, self.error_text) = (Status::Unknown, None);
        }
        Ok(())
    }
}

/// The role of a field in `Input`.
#[derive(PartialEq)]
enum InInput {
    Op,
    Key,
    Value,
    Expected,
    Version,
}

fn role_in_input(name: &str, is_flag: bool) -> Option<InInput> {
    Some(match &*plain(name) {
        "op" | "operation" | "optype" | "opcode" | "kind" | "type" | "cmd" | "command"
        | "method" | "action" | "f" => InInput::Op,
        "write" | "iswrite" | "put" | "isput" | "read" | "isread" | "get" | "isget" if is_flag => {
            InInput::Op
        }
        "key" | "k" => InInput::Key,
        "value" | "val" | "v" | "arg" | "new" | "newvalue" | "newval" | "to" | "arg2" => {
            InInput::Value
        }
        "expected" | "expect" | "expectedvalue" | "old" | "oldvalue" | "oldval" | "from"
        | "prev" | "compare" | "arg1" => InInput::Expected,
        "version" | "expectedversion" => InInput::Version,
        _ => return None,
    })
}

/// The role of a field in `Output`. Flags that count together have a role for each name.
#[derive(PartialEq)]
enum InOutput<'a> {
    Value,
    Found,
    Ok(&'a str),
    Unknown(&'a str),
    Error,
    Version,
}

fn role_in_output(name: &str, is_flag: bool) -> Option<InOutput<'_>> {
    Some(match &*plain(name) {
        "value" | "val" | "v" | "result" => InOutput::Value,
        "err" | "error" => InOutput::Error,
        "version" => InOutput::Version,
        _ if !is_flag => return None,
        "found" | "exists" | "present" | "notfound" | "missing" => InOutput::Found,
        "ok" | "success" | "succeeded" | "swapped" | "applied" => InOutput::Ok(name),
        "unknown" | "timeout" | "timedout" | "pending" | "maybe" | "indeterminate" | "failed" => {
            InOutput::Unknown(name)
        }
        _ => return None,
    })
}

/// Returns one field for each role, and names all others that are set. A type can have `Value` for a put and `New` for
/// a compare-and-set, of which the unused one is zero.
fn by_role<'a, R: PartialEq>(
    (text, members): (&str, &'a Members<'a>),
    side: Side,
    role_of: fn(&'a str, bool) -> Option<R>,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<Vec<(R, &'a str, &'a Scalar<'a>)>, ProblemAtLine> {
    let mut all: Vec<_> = members.0.iter().map(|(name, value)| (&**name, value)).collect();
    all.sort_cold_by_key(|&(name, value)| (!value.is_zero(), !value.is_nothing(), name));
    let mut chosen = Vec::<(R, &str, &Scalar<'_>)>::with_capacity(all.len());
    let mut unknown = Vec::new();
    for (name, value) in all.into_iter().rev() {
        let Some(role) = role_of(name, matches!(value, Scalar::Bool(_))) else {
            if !Within::Porcupine.is_harmless(name) {
                builder.ignore_member(text, name, side, value);
            }
            unknown.extend((!value.is_zero()).then(|| name.into()));
            continue;
        };
        match chosen.iter().find(|(taken, ..)| *taken == role) {
            None => chosen.push((role, name, value)),
            Some((_, other, _)) if *other == name => {
                return Err(Problem::syntax(format!("`{}` occurs twice", short(name))).at(line));
            }
            Some(_) if value.is_zero() => {}
            Some((_, other, _)) => {
                builder.ignore_member(text, name, side, value);
                builder.unused_field(&short(name), &format!("beside `{}`", short(other)), line)
            }
        }
    }
    builder.unknown_fields(Within::Porcupine, &mut unknown, line);
    Ok(chosen)
}

/// Returns a name in small letters, with only its letters and digits.
fn plain(name: &str) -> String {
    let mut small = name.to_ascii_lowercase();
    small.retain(|c| c.is_ascii_alphanumeric());
    small
}

fn put_or_get(is_put: bool, names: &mut Names) -> Value {
    Value::Text(names.intern(if is_put { "put" } else { "get" }))
}
