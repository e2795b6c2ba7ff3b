//! Parses the steps of a transaction in Jepsen's form, such as `[[:r :x [1 2]] [:append :y 3]]`, from EDN or JSON.

use super::edn::{Raw, Scanner};
use super::json_scalar::Scalar;
use crate::error::{Problem, ProblemAtLine};
use history::steps::{Step, StepKind};
use history::{History, Key, Value, short};

/// Returns the kind of the step with this name, which is a keyword or a text. All reads are [`StepKind::Read`].
fn kind_named(name: &[u8]) -> Option<StepKind> {
    let name = if let [b'"', inside @ .., b'"'] = name { inside } else { name };
    match name.strip_prefix(b":").unwrap_or(name) {
        b"r" | b"read" => Some(StepKind::Read),
        b"w" | b"write" => Some(StepKind::Write),
        b"append" => Some(StepKind::Append),
        _ => None,
    }
}

/// How clearly a value consists of steps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Steps {
    /// It is a step with a value, or a list with one before anything but short reads.
    Certain,
    /// It is a list of reads such as `[:r key]`, which could also be the pairs in a value of a register or a set.
    ShortReads,
}

/// Recognises steps in a value.
pub(crate) fn find_steps(value: Raw<'_>) -> Option<Steps> {
    let mut scanner = Scanner::whole(value.bytes, value.line);
    let outer = scanner.open()?;
    loop {
        let inner = scanner.open();
        let kind = kind_named(scanner.raw().ok()?.bytes)?;
        let Some(inner) = inner else {
            let [name, ..] = value.exactly::<3>()?;
            return kind_named(name.bytes).and(Some(Steps::Certain));
        };
        scanner.raw().ok()?;
        if kind != StepKind::Read || !scanner.close(inner) {
            return (scanner.raw().is_ok() && scanner.close(inner)).then_some(Steps::Certain);
        } else if scanner.close(outer) {
            return Some(Steps::ShortReads);
        }
    }
}

/// Recognises steps in a JSON value.
#[inline]
pub(crate) fn find_json_steps(value: &Scalar<'_>) -> Option<Steps> {
    let Scalar::List(items) = value else { return None };
    match items.iter().find(|item| short_read(item).is_none()) {
        Some(item) => json_step(value).or_else(|| json_step(item)).and(Some(Steps::Certain)),
        None => items.first().and(Some(Steps::ShortReads)),
    }
}

/// Returns the key of a step such as `["r",1]`.
fn short_read<'a>(step: &'a Scalar<'a>) -> Option<&'a Scalar<'a>> {
    let Scalar::List(parts) = step else { return None };
    let [Scalar::Text(name), key] = &parts[..] else { return None };
    (kind_named(name.as_bytes())? == StepKind::Read).then_some(key)
}

fn json_step<'a>(step: &'a Scalar<'a>) -> Option<(StepKind, &'a Scalar<'a>, &'a Scalar<'a>)> {
    let Scalar::List(parts) = step else { return None };
    let [Scalar::Text(name), key, value] = &parts[..] else { return None };
    Some((kind_named(name.as_bytes())?, key, value))
}

/// A read or a write of a register whose key is a number.
pub(crate) type PlainStep = (StepKind, i64, Value);

/// Context of the steps in one line.
#[derive(Debug, Clone, Copy)]
pub(crate) struct StepContext {
    /// Name of the independent group of keys to which the transaction belongs, or nil.
    pub group: Value,
    /// Whether the values of reads are their results.
    pub is_answered: bool,
}

/// Parser with buffers that are used again for each transaction.
#[derive(Debug, Default)]
pub(crate) struct StepParser {
    /// The steps that were parsed last.
    pub steps: Vec<Step>,
    elements: Vec<Value>,
}

impl StepParser {
    #[inline(always)]
    pub fn push(
        &mut self,
        (kind, key, value): PlainStep,
        context: StepContext,
        history: &mut History,
    ) {
        self.steps.push(step(
            kind,
            key_in(context.group, Value::Int(key), history),
            value,
            context,
        ));
    }

    /// Parses a list of steps, or a single step, from text.
    pub fn parse(
        &mut self,
        value: Raw<'_>,
        context: StepContext,
        history: &mut History,
    ) -> Result<(), ProblemAtLine> {
        self.steps.clear();
        let wrong = || Problem::Transaction { found: short(&value.text()) }.at(value.line);
        let mut scanner = Scanner::whole(value.bytes, value.line);
        let close = scanner.open().ok_or_else(wrong)?;
        while !scanner.close(close) {
            if let Some(step) = plain_step(&mut scanner) {
                self.push(step, context, history);
                continue;
            }
            let inner = scanner.open();
            if inner.is_none() && !self.steps.is_empty() {
                return Err(wrong());
            }
            let kind =
                scanner.raw().ok().and_then(|name| kind_named(name.bytes)).ok_or_else(wrong)?;
            let key = next_value(&mut scanner, value, history)?;
            let key = key_in(context.group, key, history);
            let may_be_short = kind == StepKind::Read && !context.is_answered;
            let step = match may_be_short && scanner.clone().close(inner.unwrap_or(close)) {
                true => Step::unanswered(key),
                false => self.with_value((kind, key), &mut scanner, (value, context), history)?,
            };
            self.steps.push(step);
            if inner.is_some_and(|inner| !scanner.close(inner)) {
                return Err(wrong());
            }
        }
        Ok(())
    }

    /// Reads the value of a step, which is next in `scanner`. `whole` is the transaction.
    fn with_value(
        &mut self,
        (kind, key): (StepKind, Key),
        scanner: &mut Scanner<'_>,
        (whole, context): (Raw<'_>, StepContext),
        history: &mut History,
    ) -> Result<Step, ProblemAtLine> {
        let is_result = kind == StepKind::Read && context.is_answered;
        let Some(close) = is_result.then(|| scanner.open()).flatten() else {
            return Ok(step(kind, key, next_value(scanner, whole, history)?, context));
        };
        self.elements.clear();
        loop {
            while let Some(number) = scanner.plain_number() {
                self.elements.push(Value::Int(number));
            }
            if scanner.close(close) {
                return Ok(history.read_of_list(key, &self.elements));
            }
            self.elements.push(next_value(scanner, whole, history)?);
        }
    }

    /// Parses a list of steps, or a single step, from a value of JSON.
    pub fn parse_json(
        &mut self,
        (value, line): (&Scalar<'_>, u32),
        context: StepContext,
        history: &mut History,
    ) -> Result<(), ProblemAtLine> {
        self.steps.clear();
        let items = match value {
            Scalar::List(items) if json_step(value).is_none() && short_read(value).is_none() => {
                &items[..]
            }
            single => std::slice::from_ref(single),
        };
        for item in items {
            let asked = || {
                short_read(item)
                    .filter(|_| !context.is_answered)
                    .map(|key| (StepKind::Read, key, &Scalar::Nothing))
            };
            let Some((kind, key, value)) = json_step(item).or_else(asked) else {
                let found = item.value("value", &mut history.names, line)?;
                let found = short(&history.names.show(found).to_string());
                return Err(Problem::Transaction { found }.at(line));
            };
            let key = key.value("key", &mut history.names, line)?;
            let key = key_in(context.group, key, history);
            let names = &mut history.names;
            self.steps.push(match value {
                Scalar::List(elements) if kind == StepKind::Read && context.is_answered => {
                    self.elements.clear();
                    for element in elements {
                        self.elements.push(element.value("value", names, line)?);
                    }
                    history.read_of_list(key, &self.elements)
                }
                _ => step(kind, key, value.value("value", names, line)?, context),
            });
        }
        Ok(())
    }
}

/// Reads a step such as `[:w 1 2]`, or nothing. Most steps on registers have this form.
#[inline]
fn plain_step(scanner: &mut Scanner<'_>) -> Option<PlainStep> {
    let mut ahead = scanner.clone();
    let [b'[', b':', name @ (b'r' | b'w'), b' '] = ahead.take()? else { return None };
    let (key, value) = (ahead.plain_number()?, ahead.plain_number()?);
    (ahead.take()? == *b"]").then(|| *scanner = ahead)?;
    Some((if name == b'r' { StepKind::Read } else { StepKind::Write }, key, Value::Int(value)))
}

/// Reads the next value within the transaction `whole`.
#[inline]
fn next_value(
    scanner: &mut Scanner<'_>,
    whole: Raw<'_>,
    history: &mut History,
) -> Result<Value, ProblemAtLine> {
    if let Some(number) = scanner.plain_number() {
        return Ok(Value::Int(number));
    }
    match scanner.raw() {
        Ok(raw) if raw.bytes == if whole.is_json { &b"null"[..] } else { b"nil" } => Ok(Value::Nil),
        Ok(raw) => Raw { is_json: whole.is_json, ..raw }.value(&mut history.names),
        Err(_) => Err(Problem::Transaction { found: short(&whole.text()) }.at(whole.line)),
    }
}

#[inline]
fn step(kind: StepKind, key: Key, value: Value, context: StepContext) -> Step {
    match kind {
        StepKind::Write => Step::write(key, value),
        StepKind::Append => Step::append(key, value),
        _ if context.is_answered => Step::read(key, value),
        _ => Step::unanswered(key),
    }
}

/// Returns the number of a key. Equal keys of different groups are different keys.
#[inline(always)]
fn key_in(group: Value, key: Value, history: &mut History) -> Key {
    let names = &mut history.names;
    let key = if group == Value::Nil { key } else { Value::List(names.intern_list(&[group, key])) };
    names.intern_key(key)
}
