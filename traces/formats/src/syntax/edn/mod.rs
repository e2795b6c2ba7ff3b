//! The part of EDN that histories use. The scanner skips forms or turns them into values one by one, and
//! builds no tree. This module knows nothing of histories.
//!
//! Existing crates for EDN need the whole text, and build a tree of it. A history can be a single vector of a
//! gigabyte, so Quorate has its own parser. The parser is small, because it only skips the forms that
//! histories do not need.

mod as_json;
mod plain_forms;

use std::borrow::Cow;

use super::json_members::Members;
use super::json_scalar::{Scalar, syntax};
use crate::error::{NOT_UTF8, Problem, ProblemAtLine};
use history::{Names, Value};

/// Maximum depth of nested EDN forms, such as lists in lists, so that no input can exhaust the stack.
const DEEPEST: usize = 100;

/// Reason why no EDN form could be read.
#[derive(Debug)]
pub(crate) enum Stop {
    /// The given bytes end inside the form. The caller can read more of the text and try again.
    More,
    /// The text is not valid EDN.
    Problem(ProblemAtLine),
}

impl From<ProblemAtLine> for Stop {
    fn from(problem: ProblemAtLine) -> Stop {
        Stop::Problem(problem)
    }
}

/// The bytes of an EDN form, which is any single value, such as a number, a string or a map. Blanks around
/// the form are not included.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Raw<'a> {
    pub bytes: &'a [u8],
    /// Line in which the form begins.
    pub line: u32,
    /// Whether the form is a JSON value instead of EDN.
    pub is_json: bool,
}

impl<'a> Raw<'a> {
    pub fn edn(bytes: &'a [u8], line: u32) -> Raw<'a> {
        Raw { bytes, line, is_json: false }
    }

    pub fn json(bytes: &'a [u8], line: u32) -> Raw<'a> {
        Raw { bytes, line, is_json: true }
    }

    /// Whether the form is `nil`, or `null` in JSON.
    pub fn is_nil(&self) -> bool {
        if self.is_json { self.bytes == b"null" } else { self.bytes == b"nil" }
    }

    /// Returns the form as text, for messages and for values that are kept as in the file.
    pub fn text(&self) -> String {
        String::from_utf8_lossy(self.bytes).into_owned()
    }

    /// Returns the content of a string, the name of a keyword without its colon, or any other form as it is
    /// written.
    pub fn word(&self) -> Result<Cow<'a, str>, ProblemAtLine> {
        let wrong = |text: &str| Problem::syntax(text).at(self.line);
        if let [b'"', inside @ .., b'"'] = self.bytes {
            return unescape(inside).map_err(|text| wrong(&text));
        }
        let text = std::str::from_utf8(self.bytes).map_err(|_| wrong(NOT_UTF8))?;
        Ok(text.strip_prefix(':').unwrap_or(text).into())
    }

    /// Returns the forms in a vector or list, if there are exactly `N`.
    #[inline]
    pub fn exactly<const N: usize>(&self) -> Option<[Raw<'a>; N]> {
        self.plain_atoms().or_else(|| self.any_forms())
    }

    #[inline(never)]
    fn any_forms<const N: usize>(&self) -> Option<[Raw<'a>; N]> {
        let mut scanner = Scanner::whole(self.bytes, self.line);
        if scanner.peek() == Some(b'#') {
            scanner.tag().ok()?;
            scanner.skip_blank().ok()?;
        }
        let close = closing(scanner.peek().filter(|byte| matches!(byte, b'[' | b'('))?);
        scanner.advance();
        let mut forms = [*self; N];
        for form in &mut forms {
            scanner.skip_blank().ok()?;
            if scanner.peek() == Some(close) {
                return None;
            }
            *form = Raw { is_json: self.is_json, ..scanner.raw().ok()? };
        }
        scanner.skip_blank().ok()?;
        (scanner.peek() == Some(close)).then_some(forms)
    }

    /// Converts the form to a value.
    #[inline(always)]
    pub fn value(&self, names: &mut Names) -> Result<Value, ProblemAtLine> {
        match self.plain_number() {
            Some(number) => Ok(Value::Int(number)),
            None if self.is_nil() => Ok(Value::Nil),
            None => self.any_value(names),
        }
    }

    /// Converts a form that begins with `{` to a map, whose keys and values are no maps.
    pub fn map(&self, names: &mut Names) -> Result<Value, ProblemAtLine> {
        let mut parts = Vec::new();
        if self.is_json {
            let members = serde_json::from_slice::<Members<'_>>(self.bytes);
            for (name, value) in members.map_err(|error| syntax(&error, self.line))?.0 {
                parts.extend([
                    Value::Text(names.intern(&name)),
                    value.value("value", names, self.line)?,
                ]);
            }
        } else {
            let mut scanner = Scanner::whole(self.bytes, self.line);
            scanner.advance();
            parts = scanner.values(b'}', names, 0).map_err(|stop| scanner.ended(stop))?;
        }
        match parts.as_chunks_mut() {
            (entries, []) => Ok(names.intern_map(entries)),
            _ => Err(Problem::syntax("the last key of a map has no value").at(self.line)),
        }
    }

    fn any_value(&self, names: &mut Names) -> Result<Value, ProblemAtLine> {
        let mut scanner = Scanner::whole(self.bytes, self.line);
        if self.is_json {
            let text = std::str::from_utf8(self.bytes);
            let text = text.map_err(|_| Problem::syntax(NOT_UTF8).at(self.line))?;
            let scalar: Scalar =
                serde_json::from_str(text).map_err(|error| syntax(&error, self.line))?;
            return scalar.value("value", names, self.line);
        }
        scanner.value(names, 0).map_err(|stop| scanner.ended(stop))
    }
}

/// Reads EDN forms from a piece of text. A form is any single value, such as a number, a string or a map.
#[derive(Clone)]
pub(crate) struct Scanner<'a> {
    bytes: &'a [u8],
    at: usize,
    line: u32,
    /// Whether `bytes` contains the end of the text. Otherwise, the caller can read more.
    is_whole: bool,
}

/// Bytes that count as blanks. This is a table, because the scanner looks up every byte of a file.
const SPACE: [bool; 256] = table(b" ,\t\r\n\x0c");
const DELIMITER: [bool; 256] = table(b" ,\t\r\n\x0c\"()[]{};");
const fn table(bytes: &[u8]) -> [bool; 256] {
    let mut table = [false; 256];
    let mut index = 0;
    while index < bytes.len() {
        table[bytes[index] as usize] = true;
        index += 1;
    }
    table
}

/// The error for a map in another place than a bank's balances or transfers, or an identifier.
pub(crate) const NO_MAPS: &str = "arguments, results and keys cannot be maps, except in a bank";

/// First byte of a byte order mark.
const MARK: u8 = 0xef;

fn is_space(byte: u8) -> bool {
    SPACE[usize::from(byte)]
}

fn is_delimiter(byte: u8) -> bool {
    DELIMITER[usize::from(byte)]
}

impl<'a> Scanner<'a> {
    pub fn new(bytes: &'a [u8], line: u32, is_whole: bool) -> Scanner<'a> {
        Scanner { bytes, at: 0, line, is_whole }
    }

    pub fn whole(bytes: &'a [u8], line: u32) -> Scanner<'a> {
        Scanner::new(bytes, line, true)
    }

    /// Returns the number of bytes that were read.
    pub fn at(&self) -> usize {
        self.at
    }

    /// Returns the text that was not scanned yet.
    pub fn unscanned(&self) -> &'a [u8] {
        &self.bytes[self.at..]
    }

    pub fn line(&self) -> u32 {
        self.line
    }

    /// Returns the next byte without reading it.
    pub fn peek(&self) -> Option<u8> {
        self.bytes.get(self.at).copied()
    }

    /// Skips one byte, which must exist and must not be a line break, because this function does not
    /// count lines.
    pub fn advance(&mut self) {
        self.at += 1;
    }

    /// Reads the next bytes, without counting lines.
    #[inline]
    pub fn take<const N: usize>(&mut self) -> Option<[u8; N]> {
        let bytes = *self.bytes[self.at..].first_chunk()?;
        self.at += N;
        Some(bytes)
    }

    /// Converts the reason why no form could be read to an error. The scanner must have the whole text.
    /// Otherwise, a form without an end is no error, because the caller can read more text and try again.
    pub fn ended(&self, stop: Stop) -> ProblemAtLine {
        match stop {
            Stop::Problem(problem) => problem,
            Stop::More => Problem::syntax("the text ends inside an EDN value").at(self.line),
        }
    }

    fn wrong(&self, text: impl Into<String>) -> Stop {
        Problem::syntax(text).at(self.line).into()
    }

    /// Skips blanks, comments and discarded forms (`#_`) before the next form.
    #[inline]
    pub fn skip_blank(&mut self) -> Result<(), Stop> {
        self.skip_blank_at(0)
    }

    #[inline]
    fn skip_spaces(&mut self) {
        while matches!(self.peek(), Some(b' ' | b',')) {
            self.at += 1;
        }
    }

    #[inline]
    fn skip_blank_at(&mut self, depth: usize) -> Result<(), Stop> {
        // Fast path: most forms have only spaces and commas before them.
        self.skip_spaces();
        match self.peek() {
            Some(byte) if !is_space(byte) && !matches!(byte, b';' | b'#' | MARK) => Ok(()),
            _ => self.skip_more(depth),
        }
    }

    #[inline(never)]
    fn skip_more(&mut self, depth: usize) -> Result<(), Stop> {
        loop {
            match self.peek() {
                Some(b'\n') => {
                    self.line = self.line.saturating_add(1);
                    self.at += 1;
                }
                Some(byte) if is_space(byte) => self.at += 1,
                // If several files were joined into one, each part may begin with a byte order mark.
                Some(MARK) if self.bytes[self.at..].starts_with(b"\xef\xbb\xbf") => self.at += 3,
                Some(b';') => {
                    let rest = &self.bytes[self.at..];
                    match memchr::memchr(b'\n', rest) {
                        Some(length) => self.at += length,
                        None if self.is_whole => self.at = self.bytes.len(),
                        None => return Err(Stop::More),
                    }
                }
                Some(b'#') if self.bytes.get(self.at + 1) == Some(&b'_') => {
                    self.at += 2;
                    self.skip(depth + 1)?;
                }
                Some(b'#') if self.at + 1 == self.bytes.len() && !self.is_whole => {
                    return Err(Stop::More);
                }
                _ => return Ok(()),
            }
        }
    }

    /// Returns the next form as it is written.
    #[inline]
    pub fn raw(&mut self) -> Result<Raw<'a>, Stop> {
        self.skip_spaces();
        let Some((atom, _)) = plain_forms::atom(&self.bytes[self.at..]) else {
            return self.any_raw();
        };
        self.at += atom.len();
        Ok(Raw::edn(atom, self.line))
    }

    fn any_raw(&mut self) -> Result<Raw<'a>, Stop> {
        self.skip_blank()?;
        let (start, line) = (self.at, self.line);
        self.skip(1)?;
        Ok(Raw::edn(&self.bytes[start..self.at], line))
    }

    /// Skips the opening bracket, if the next form is a vector or a list. Returns the bracket that closes it.
    #[inline]
    pub fn open(&mut self) -> Option<u8> {
        self.skip_blank().ok()?;
        let close = closing(self.peek().filter(|byte| matches!(byte, b'[' | b'('))?);
        self.at += 1;
        Some(close)
    }

    /// Skips the closing bracket `close`, if it is next. Returns whether it was.
    #[inline]
    pub fn close(&mut self, close: u8) -> bool {
        let is_next = self.skip_blank().is_ok() && self.peek() == Some(close);
        self.at += usize::from(is_next);
        is_next
    }

    /// Skips the `#` and the name of a tag. The caller has seen the `#`.
    pub fn tag(&mut self) -> Result<(), Stop> {
        self.at += 1;
        self.atom().map(drop)
    }

    /// Skips the next form.
    fn skip(&mut self, depth: usize) -> Result<(), Stop> {
        self.deeper(depth)?;
        self.skip_blank_at(depth)?;
        match self.peek() {
            None => Err(Stop::More),
            Some(b'"') => self.string().map(drop),
            Some(b'[') if self.skip_plain_vector(depth) => Ok(()),
            Some(open @ (b'(' | b'[' | b'{')) => {
                self.at += 1;
                self.skip_until(closing(open), depth)
            }
            Some(close @ (b')' | b']' | b'}')) => {
                Err(self.wrong(format!("a value is expected, not `{}`", char::from(close))))
            }
            Some(b'\\') => self.character().map(drop),
            Some(b'#') if self.bytes.get(self.at + 1) == Some(&b'#') => self.symbol().map(drop),
            Some(b'#') => {
                self.at += 1;
                // After the `#` follows a set in braces, or the name of a tag and its form.
                if self.peek() != Some(b'{') {
                    self.atom()?;
                }
                self.skip(depth + 1)
            }
            Some(_) => self.atom().map(drop),
        }
    }

    fn skip_until(&mut self, close: u8, depth: usize) -> Result<(), Stop> {
        loop {
            self.skip_blank_at(depth)?;
            match self.peek() {
                None => return Err(Stop::More),
                Some(byte) if byte == close => {
                    self.at += 1;
                    return Ok(());
                }
                Some(_) => self.skip(depth + 1)?,
            }
        }
    }

    fn deeper(&self, depth: usize) -> Result<(), Stop> {
        let text = "values are nested too deeply";
        if depth > DEEPEST { Err(self.wrong(text)) } else { Ok(()) }
    }

    /// Reads a keyword, symbol or number, which ends before a delimiter or at the end of the text.
    fn atom(&mut self) -> Result<&'a [u8], Stop> {
        let rest = &self.bytes[self.at..];
        let length = rest.iter().position(|byte| is_delimiter(*byte));
        if length.is_none() && !self.is_whole {
            return Err(Stop::More);
        }
        let atom = &rest[..length.unwrap_or(rest.len())];
        if atom.is_empty() {
            return Err(self.wrong("a name is expected after `#`"));
        }
        self.at += atom.len();
        Ok(atom)
    }

    /// Reads a special number that begins with `##`, for example `##Inf`.
    fn symbol(&mut self) -> Result<&'a [u8], Stop> {
        let start = self.at;
        self.at += 2;
        self.atom()?;
        Ok(&self.bytes[start..self.at])
    }

    /// Reads a string. Returns its content as it is written: escapes such as `\n` are not replaced yet.
    fn string(&mut self) -> Result<&'a [u8], Stop> {
        let start = self.at + 1;
        let mut at = start;
        loop {
            let rest = self.bytes.get(at..).unwrap_or_default();
            match memchr::memchr2(b'"', b'\\', rest) {
                None if self.is_whole => return Err(self.wrong("a string has no closing quote")),
                None => return Err(Stop::More),
                Some(length) if rest[length] == b'\\' => at += length + 2,
                Some(length) => {
                    let inside = &self.bytes[start..at + length];
                    self.at = at + length + 1;
                    let lines = memchr::memchr_iter(b'\n', inside).count();
                    self.line = self.line.saturating_add(u32::try_from(lines).unwrap_or(u32::MAX));
                    return Ok(inside);
                }
            }
        }
    }

    /// Reads a character, which begins with a backslash.
    fn character(&mut self) -> Result<&'a [u8], Stop> {
        let start = self.at;
        // The first character after the backslash always belongs to the form, even in `\"` and `\[`.
        let Some(first) = self.bytes.get(start + 1) else {
            let nothing = self.wrong("a character is expected after `\\`");
            return Err(if self.is_whole { nothing } else { Stop::More });
        };
        if *first == b'\n' {
            return Err(self.wrong("a character is expected after `\\`"));
        }
        let rest = &self.bytes[start + 2..];
        let more = rest.iter().position(|byte| is_delimiter(*byte));
        if more.is_none() && !self.is_whole {
            return Err(Stop::More);
        }
        self.at = start + 2 + more.unwrap_or(rest.len());
        Ok(&self.bytes[start..self.at])
    }

    /// Reads the next form as a value.
    fn value(&mut self, names: &mut Names, depth: usize) -> Result<Value, Stop> {
        self.deeper(depth)?;
        self.skip_blank_at(depth)?;
        match self.peek() {
            None => Err(Stop::More),
            Some(b'"') => {
                let line = self.line;
                let text =
                    unescape(self.string()?).map_err(|text| Problem::syntax(text).at(line))?;
                Ok(Value::Text(names.intern(&text)))
            }
            Some(open @ (b'(' | b'[')) => {
                self.at += 1;
                let values = self.values(closing(open), names, depth)?;
                Ok(Value::List(names.intern_list(&values)))
            }
            Some(b'#') if self.bytes.get(self.at + 1) == Some(&b'{') => {
                self.at += 2;
                let mut values = self.values(b'}', names, depth)?;
                in_order(names, &mut values);
                Ok(Value::List(names.intern_list(&values)))
            }
            Some(b'#') if self.bytes.get(self.at + 1) == Some(&b'#') => {
                let symbol = self.symbol()?;
                let text = self.utf8(symbol)?;
                Ok(Value::Text(names.intern(text)))
            }
            Some(b'{') => Err(self.wrong(NO_MAPS)),
            // Tags are skipped, because only the form after them matters.
            Some(b'#') => {
                self.tag()?;
                self.value(names, depth + 1)
            }
            Some(close @ (b')' | b']' | b'}')) => {
                Err(self.wrong(format!("a value is expected, not `{}`", char::from(close))))
            }
            Some(b'\\') => {
                let character = self.character()?;
                let text = self.utf8(character)?;
                Ok(Value::Text(names.intern(text)))
            }
            Some(_) => {
                let atom = self.atom()?;
                self.atomic(atom, names)
            }
        }
    }

    fn values(&mut self, close: u8, names: &mut Names, depth: usize) -> Result<Vec<Value>, Stop> {
        let mut values = Vec::new();
        loop {
            self.skip_blank_at(depth)?;
            match self.peek() {
                None => return Err(Stop::More),
                Some(byte) if byte == close => {
                    self.at += 1;
                    return Ok(values);
                }
                Some(_) => values.push(self.value(names, depth + 1)?),
            }
        }
    }

    /// Converts a name or number to a value. Keywords keep their colon, so that `:a` and `"a"` differ.
    fn atomic(&self, atom: &[u8], names: &mut Names) -> Result<Value, Stop> {
        match atom {
            b"nil" => return Ok(Value::Nil),
            b"true" => return Ok(Value::Bool(true)),
            b"false" => return Ok(Value::Bool(false)),
            _ => {}
        }
        let text = self.utf8(atom)?;
        let digits = text.strip_prefix(['+', '-']).unwrap_or(text);
        if !digits.starts_with(|first: char| first.is_ascii_digit()) {
            return Ok(Value::Text(names.intern(text)));
        }
        let plain = text.strip_suffix('N').unwrap_or(text);
        let whole = plain.parse().ok();
        // Whole numbers that are written as floats are accepted as in JSON: 7.0 is 7.
        let number = whole.or_else(|| match serde_json::from_str(text) {
            Ok(Scalar::Int(number)) => Some(number),
            _ => None,
        });
        let wrong = || self.wrong(format!("`{text}` is not a whole number of 64 bits"));
        let large = || plain.parse().ok().map(|number| names.unsigned(number));
        number.map(Value::Int).or_else(large).ok_or_else(wrong)
    }

    fn utf8<'b>(&self, bytes: &'b [u8]) -> Result<&'b str, Stop> {
        std::str::from_utf8(bytes).map_err(|_| self.wrong(NOT_UTF8))
    }
}

fn closing(open: u8) -> u8 {
    match open {
        b'(' => b')',
        b'[' => b']',
        _ => b'}',
    }
}

/// Sorts the elements of a set by their content, so that sets with the same elements become equal lists,
/// whatever their order in the file.
fn in_order(names: &Names, values: &mut [Value]) {
    values.sort_by_cached_key(|value| match *value {
        Value::Int(number) => (0, number, String::new()),
        other => (1, 0, names.show(other).to_string()),
    });
}

/// Replaces each escape in the content of a string by the character that it stands for.
fn unescape(inside: &[u8]) -> Result<Cow<'_, str>, String> {
    let text = std::str::from_utf8(inside).map_err(|_| NOT_UTF8.to_owned())?;
    if !text.contains('\\') {
        return Ok(text.into());
    }
    let mut plain = String::with_capacity(text.len());
    let mut rest = text.chars();
    while let Some(next) = rest.next() {
        if next != '\\' {
            plain.push(next);
            continue;
        }
        plain.push(match rest.next() {
            Some('n') => '\n',
            Some('t') => '\t',
            Some('r') => '\r',
            Some('b') => '\u{8}',
            Some('f') => '\u{c}',
            Some(same @ ('"' | '\\')) => same,
            Some('u') => {
                let digits: String = rest.by_ref().take(4).collect();
                let code = u32::from_str_radix(&digits, 16).ok().filter(|_| digits.len() == 4);
                let character = code.and_then(char::from_u32);
                character.ok_or_else(|| format!("`\\u{digits}` is not a character"))?
            }
            other => {
                let other = other.map_or(String::new(), String::from);
                return Err(format!("`\\{other}` is not an escape sequence"));
            }
        });
    }
    Ok(plain.into())
}
