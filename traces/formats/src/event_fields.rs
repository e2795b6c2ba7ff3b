//! The fields of a call or a return, in the formats that write these apart.

use std::borrow::Cow;

use crate::error::{Problem, ProblemAtLine};
use crate::syntax::edn::Raw;
use crate::syntax::step_parser::find_steps;
use history::ignored::Side;
use history::short;

/// A call or a return, with its fields as they are written.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Event<'a> {
    pub line: u32,
    pub process: Raw<'a>,
    pub kind: Raw<'a>,
    pub function: Raw<'a>,
    pub value: Option<Raw<'a>>,
    /// Result of the operation, for returns in which the field `value` repeats the argument.
    pub result: Option<Raw<'a>>,
    pub key: Option<Raw<'a>>,
    pub time: Option<Raw<'a>>,
    pub index: Option<Raw<'a>>,
    pub version: Option<Raw<'a>>,
    pub node: Option<Raw<'a>>,
    /// Reason why the operation failed or has an unknown outcome.
    pub error: Option<Raw<'a>>,
}

impl<'a> Event<'a> {
    /// Returns the part of its operation that the event records.
    pub fn side(&self) -> Side {
        if self.kind.bytes == b":invoke" { Side::Call } else { Side::Answer }
    }

    /// Returns the name of the function. The most frequent ones need no check of their encoding.
    #[inline(always)]
    pub fn name(&self) -> Result<Cow<'a, str>, ProblemAtLine> {
        match self.function.bytes {
            b":read" => Ok("read".into()),
            b":write" => Ok("write".into()),
            _ => self.function.word(),
        }
    }
}

/// Returns the field `name` of an event, which is `process` or `f`. Transactions need neither, because their steps
/// say what they do. Without a process, all transactions belong to one.
#[inline(always)]
pub(crate) fn needed<'a>(
    (name, field): (&'static str, Option<Raw<'a>>),
    value: Option<Raw<'a>>,
    line: u32,
) -> Result<Raw<'a>, ProblemAtLine> {
    let usual = Raw::edn(if name == "f" { b":txn" } else { b"0" }, line);
    let field = field.or_else(|| value.and_then(find_steps).and(Some(usual)));
    field.ok_or_else(|| Problem::Missing(name).at(line))
}

/// Returns the steps in an event, if its value has any, and the group of keys if the value is a tuple with one.
#[inline(always)]
pub(crate) fn steps_in<'a>(event: &Event<'a>) -> Option<(Raw<'a>, Option<Raw<'a>>)> {
    let value = event.value.filter(|value| matches!(value.bytes.last(), Some(b']' | b')')))?;
    if !matches!(value.bytes, [_, b'0'..=b'9', ..]) && find_steps(value).is_some() {
        return Some((value, event.key));
    }
    let is_nested = matches!(value.bytes, [.., b']' | b')' | b' ', _]);
    let [group, inner] = is_nested.then(|| value.exactly())??;
    find_steps(inner).and(Some((inner, Some(group))))
}

#[inline(always)]
pub(crate) fn natural(field: &'static str, raw: Raw<'_>) -> Result<u64, ProblemAtLine> {
    let plain = raw.plain_number().map(|number| number as u64);
    let number = plain.or_else(|| std::str::from_utf8(raw.bytes).ok()?.parse().ok());
    number.ok_or_else(|| {
        let found = short(&raw.text());
        Problem::Wrong { field, expected: "0 or a positive whole number", found }.at(raw.line)
    })
}

/// Parses the time in the field `field`. `u64::MAX` is refused, because it stands for the end of pending
/// operations.
#[inline(always)]
pub(crate) fn moment(field: &'static str, raw: Raw<'_>) -> Result<u64, ProblemAtLine> {
    let number = natural(field, raw)?;
    let found = || short(&raw.text());
    let late = || Problem::Wrong { field, expected: "less than 2^64 - 1", found: found() };
    if number < u64::MAX { Ok(number) } else { Err(late().at(raw.line)) }
}

#[inline(always)]
pub(crate) fn version(event: &Event<'_>) -> Result<Option<std::num::NonZeroU64>, ProblemAtLine> {
    let Some(raw) = event.version.filter(|raw| !raw.is_nil()) else { return Ok(None) };
    natural("version", raw).map(std::num::NonZeroU64::new)
}
