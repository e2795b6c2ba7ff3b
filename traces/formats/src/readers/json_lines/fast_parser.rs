//! Fast parser for plain lines: objects with numbers, short texts without escapes, and lists of these. Most
//! lines are plain, and this parser needs a fifth of the time of a complete JSON parser. All other lines,
//! correct or not, are left to the complete parser.

use std::borrow::Cow;

use base::spelling::{Written, is_same, letters};

use super::Fields;
use super::watches::WatchLine;
use crate::syntax::json_scalar::Scalar;
use crate::syntax::step_parser::PlainStep;
use history::{StepKind, Value};

/// The names of [`Fields`]. Other spellings of them, such as `Key`, are left to the complete parser.
const NAMES: [&str; 16] = [
    "process", "key", "f", "type", "invoke", "return", "id", "node", "version", "error",
    "revision", "value", "result", "schema", "event", "watch",
];

/// Whether a name is a spelling of one of [`NAMES`]. Its first letter rules out most of them.
fn is_known(name: &str) -> bool {
    let first = letters(name).next();
    NAMES.iter().any(|known| known.bytes().next() == first && is_same(known, name))
}

/// A plain line that was read.
pub(super) struct Line {
    /// Number of bytes, with the line break.
    pub length: usize,
    pub has_lists: bool,
}

/// Reads the first line of a text into empty `fields`, if it is a plain operation or fault.
pub(super) fn operation<'a>(
    text: &'a str,
    fields: &mut Fields<'a>,
    unknown: &mut Vec<Written<'a>>,
) -> Option<Line> {
    let mut plain = Plain::inside(text)?;
    loop {
        // Writers keep to one order of fields. For the usual one, a single round reads them all.
        let start = plain.at;
        plain.field("\"process\":", 0, &mut fields.process)?;
        plain.field("\"key\":", 1, &mut fields.key)?;
        plain.field("\"f\":", 2, &mut fields.f)?;
        if plain.name("\"value\":", 3) {
            let value = fields.value.get_or_insert_default();
            if plain.peek()? == b'['
                && let Some((steps, end)) = plain.steps()
            {
                (fields.plain_steps, *value) = (steps, Scalar::List(Vec::new()));
                (plain.at, plain.has_lists) = (end, true);
                plain.after_value()?;
            } else {
                plain.value(value)?;
            }
        }
        plain.field("\"type\":", 4, &mut fields.kind)?;
        if plain.name("\"result\":", 5) {
            plain.value(fields.result.get_or_insert_default())?;
        }
        plain.time("\"invoke\":", 6, &mut fields.invoke)?;
        plain.time("\"return\":", 7, &mut fields.end)?;
        if plain.peek()? == b'}' {
            return Some(Line { length: plain.end()?, has_lists: plain.has_lists });
        }
        plain.field("\"node\":", 8, &mut fields.node)?;
        plain.field("\"version\":", 9, &mut fields.version)?;
        plain.field("\"revision\":", 10, &mut fields.revision)?;
        plain.field("\"error\":", 11, &mut fields.error)?;
        plain.field("\"id\":", 12, &mut fields.id)?;
        if plain.at == start {
            let name = plain.string().filter(|name| !is_known(name))?;
            plain.take(b':')?;
            plain.skip_blank();
            let value = plain.at;
            plain.value(&mut Scalar::Nothing)?;
            unknown.push((name.into(), text[value..plain.at].trim_end_matches([',', ' '])));
        }
    }
}

/// Reads the first line of a text, if it is a plain response of a watch. Also returns its length.
pub(super) fn watch(text: &str) -> Option<(WatchLine<'_>, usize)> {
    let mut plain = Plain::inside(text)?;
    let mut fields = WatchLine::default();
    while plain.peek()? != b'}' {
        let start = plain.at;
        plain.field("\"watch\":", 0, &mut fields.watch)?;
        plain.field("\"from\":", 1, &mut fields.from)?;
        plain.field("\"node\":", 2, &mut fields.node)?;
        plain.time("\"at\":", 3, &mut fields.at)?;
        if plain.name("\"events\":", 4) {
            let Scalar::List(events) = plain.scalar(0)? else { return None };
            let parts =
                |event| if let Scalar::List(parts) = event { parts.try_into().ok() } else { None };
            fields.events = Some(events.into_iter().map(parts).collect::<Option<_>>()?);
            plain.after_value()?;
        }
        if plain.at == start {
            return None;
        }
    }
    (!fields.watch.is_nothing()).then_some((fields, plain.end()?))
}

/// A place in a line. Methods that are not inlined take a copy, so that the original can stay in registers.
#[derive(Clone, Copy)]
struct Plain<'a> {
    text: &'a str,
    at: usize,
    /// A bit for each field that was read. A repeated field is a mistake, which the complete parser reports.
    seen: u16,
    has_lists: bool,
}

impl<'a> Plain<'a> {
    fn inside(text: &'a str) -> Option<Plain<'a>> {
        text.starts_with('{').then_some(Plain { text, at: 1, seen: 0, has_lists: false })
    }

    /// Returns the length of the line, if it ends after the brace that is next.
    fn end(self) -> Option<usize> {
        match self.rest() {
            [_] => Some(self.at + 1),
            [_, b'\n', ..] => Some(self.at + 2),
            [_, b'\r', b'\n', ..] => Some(self.at + 3),
            _ => None,
        }
    }

    /// Reads a field if its name is next. Returns `None` if its value is not plain.
    #[inline(always)]
    fn field(&mut self, name: &str, bit: u32, field: &mut Scalar<'a>) -> Option<()> {
        if self.name(name, bit) { self.value(field) } else { Some(()) }
    }

    /// Like [`Plain::field`], but a text is plain only if it is a whole number.
    #[inline(always)]
    fn time(&mut self, name: &str, bit: u32, field: &mut Scalar<'a>) -> Option<()> {
        if !self.name(name, bit) {
            return Some(());
        }
        let is_quoted = self.peek()? == b'"';
        self.value(field)?;
        if is_quoted && let Scalar::Text(text) = field {
            *field = Scalar::Int(text.parse().ok()?);
        }
        Some(())
    }

    /// Skips a name with its quotes and its colon, if it is next and new. Returns whether it did.
    #[inline(always)]
    fn name(&mut self, name: &str, bit: u32) -> bool {
        let is_next = self.seen >> bit & 1 == 0 && self.rest().starts_with(name.as_bytes());
        if is_next {
            self.seen |= 1 << bit;
            self.at += name.len();
            self.skip_blank();
        }
        is_next
    }

    /// Reads a value into an empty field, which therefore needs no drop.
    #[inline(always)]
    fn value(&mut self, field: &mut Scalar<'a>) -> Option<()> {
        let mut set = |value| std::mem::forget(std::mem::replace(field, value));
        // Frequent values are stored at once, because the processor stalls if it copies a scalar that it has just made.
        match self.peek()? {
            b'0'..=b'9' => set(Scalar::Int(self.number()?)),
            b'"' => set(Scalar::Text(Cow::Borrowed(self.string()?))),
            b'n' => set(self.word("null", Scalar::Nothing)?),
            _ => set(self.scalar(0)?),
        }
        self.after_value()
    }

    /// Goes on to the next name, or to the closing brace.
    #[inline(always)]
    fn after_value(&mut self) -> Option<()> {
        if self.rest().starts_with(b",\"") {
            self.at += 1;
            return Some(());
        }
        let next = if self.take(b',').is_some() { b'"' } else { b'}' };
        self.skip_blank();
        (self.peek()? == next).then_some(())
    }

    fn rest(&self) -> &'a [u8] {
        &self.text.as_bytes()[self.at..]
    }

    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    fn take(&mut self, byte: u8) -> Option<()> {
        (self.peek()? == byte).then(|| self.at += 1)
    }

    fn skip_blank(&mut self) {
        while self.peek() == Some(b' ') {
            self.at += 1;
        }
    }

    #[inline(always)]
    fn string(&mut self) -> Option<&'a str> {
        self.take(b'"')?;
        let rest = &self.text.as_bytes()[self.at..];
        let end = rest.iter().position(|&byte| byte == b'"' || byte == b'\\' || byte < b' ')?;
        let start = self.at;
        self.at += end + 1;
        if rest[end] == b'"' { Some(self.text.split_at(start).1.split_at(end).0) } else { None }
    }

    #[inline(always)]
    fn scalar(&mut self, depth: usize) -> Option<Scalar<'a>> {
        match self.peek()? {
            b'"' => self.string().map(|text| Scalar::Text(Cow::Borrowed(text))),
            b'n' => self.word("null", Scalar::Nothing),
            b't' => self.word("true", Scalar::Bool(true)),
            b'f' => self.word("false", Scalar::Bool(false)),
            // Deeper lists than those in the steps of a transaction are left to the complete parser, which limits them.
            b'[' if depth < 3 => {
                let (items, end) = self.list(depth + 1)?;
                (self.at, self.has_lists) = (end, true);
                Some(Scalar::List(items))
            }
            _ => self.number().map(Scalar::Int),
        }
    }

    /// Returns a list of steps such as `["w",1,2]`, and its end. As scalars, each step would need an allocation.
    fn steps(mut self) -> Option<(Vec<PlainStep>, usize)> {
        let mut steps = Vec::new();
        self.take(b'[')?;
        loop {
            let [b'[', b'"', name @ (b'r' | b'w'), b'"', b',', ..] =
                self.text.as_bytes()[self.at..]
            else {
                return None;
            };
            self.at += 5;
            self.skip_blank();
            let key = self.number()?;
            self.take(b',')?;
            self.skip_blank();
            let value = match self.peek()? {
                b'n' => self.word("null", Value::Nil)?,
                _ => Value::Int(self.number()?),
            };
            self.take(b']')?;
            steps.push((if name == b'r' { StepKind::Read } else { StepKind::Write }, key, value));
            if self.take(b']').is_some() {
                return Some((steps, self.at));
            }
            self.take(b',')?;
            self.skip_blank();
        }
    }

    #[inline(always)]
    fn word<T>(&mut self, word: &str, value: T) -> Option<T> {
        let is_there = self.rest().starts_with(word.as_bytes());
        self.at += word.len();
        is_there.then_some(value)
    }

    /// Reads a whole number that fits into 64 bits. The caller checks what follows.
    #[inline(always)]
    fn number(&mut self) -> Option<i64> {
        let is_negative = self.take(b'-').is_some();
        let start = self.at;
        let mut number = 0_i64;
        while let Some(digit @ b'0'..=b'9') = self.peek() {
            number = number.wrapping_mul(10).wrapping_add(i64::from(digit - b'0'));
            self.at += 1;
        }
        let length = self.at - start;
        let has_zeros = length > 1 && self.text.as_bytes()[start] == b'0';
        // 19 digits, as in the nanoseconds of a date, can overflow only into the sign.
        let is_plain = (1..=19).contains(&length) && number >= 0 && !has_zeros;
        is_plain.then(|| if is_negative { -number } else { number })
    }

    /// Returns a list and its end.
    fn list(mut self, depth: usize) -> Option<(Vec<Scalar<'a>>, usize)> {
        self.take(b'[')?;
        if self.take(b']').is_some() {
            return Some((Vec::new(), self.at));
        }
        // Lists that a transaction has read tend to be long.
        let mut items = Vec::with_capacity(if depth < 3 { 4 } else { 32 });
        loop {
            self.skip_blank();
            items.push(self.scalar(depth)?);
            self.skip_blank();
            if self.take(b',').is_none() {
                return self.take(b']').map(|()| (items, self.at));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// For plain lines, the result equals that of the complete parser.
    #[test]
    fn the_fast_parser_agrees_with_the_complete_one_on_plain_lines() {
        let pieces = [
            "{",
            "}",
            "[",
            "]",
            ",",
            ":",
            " ",
            "\"process\"",
            "\"value\":",
            "\"result\":null",
            "\"f\":",
            "\"type\":\"ok\"",
            "\"invoke\":",
            "7",
            "-0",
            "01",
            "1.5",
            "null",
            "true",
            "\"a\\n\"",
            "\"é\"",
            "123456789012345678",
            "1234567890123456789",
            "9223372036854775808",
            "nul",
            "\"more\":",
            "[1, 2]",
            "[]",
            "\t",
        ];
        let mut rng = fastrand::Rng::with_seed(1);
        let mut plain = 0;
        for round in 0..400_000 {
            let mut text = String::from("{");
            for index in 0..rng.usize(1..5) {
                let name = ["process", "value", "result", "f", "invoke", "x"][rng.usize(..6)];
                let value = pieces[rng.usize(..pieces.len())];
                text += if index > 0 { "," } else { "" };
                text += &format!("\"{name}\":{value}");
            }
            text += if round % 9 == 0 { pieces[rng.usize(..pieces.len())] } else { "}" };
            let mut found = Fields::default();
            if operation(&text, &mut found, &mut Vec::new()).is_none() {
                continue;
            }
            plain += 1;
            let expected: Fields = serde_json::from_str(&text).expect("it is JSON");
            assert_eq!(format!("{found:?}"), format!("{expected:?}"), "{text}");
        }
        assert!(plain > 30_000, "{plain}");
    }
}
