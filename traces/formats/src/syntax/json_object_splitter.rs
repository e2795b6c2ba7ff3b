//! Finds the JSON objects in a file: one in each line, spread over several lines, or in an array. This
//! module knows no format of histories.

use std::num::NonZeroU32;

use super::item_counter::ItemCounter;
use crate::bytes::text_decoding::Input;
use crate::error::{Problem, ProblemAtLine};

/// Layout of the objects in a file, which is detected at its beginning.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Layout {
    Lines,
    /// An object can take several lines, and a line can contain several objects.
    Spread,
    /// The objects are in an array, which begins in this line.
    Array(u32),
    /// The array has ended.
    Closed,
}

/// Iterates over the objects of a file.
#[derive(Debug, Default)]
pub(crate) struct Objects {
    layout: Option<Layout>,
    items: ItemCounter,
}

/// Extent of the object at the beginning of the window, which is the part of the file in memory. A line
/// without an object also has an extent, so that the reader of the format can report the mistake.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Place {
    length: usize,
    /// Length of the object in bytes, with the separator before the next object.
    whole: usize,
    lines: u32,
    /// Position of the object in its file, if it shares its line with another one.
    pub item: Option<NonZeroU32>,
}

impl Place {
    /// Returns the text of the object. The window must still begin with it.
    pub fn of<'a>(&self, input: &'a Input) -> &'a [u8] {
        input.window()[..self.length].trim_ascii()
    }

    /// Removes the object and its separator from the beginning of the window.
    pub fn consume(&self, input: &mut Input) {
        input.consume(self.whole, self.lines);
    }
}

impl Objects {
    /// Skips the text before the next object, so that the window begins with this object. Returns the extent
    /// of the object, or `None` at the end of the file.
    pub fn next(&mut self, input: &mut Input) -> Result<Option<Place>, ProblemAtLine> {
        let layout = match self.layout {
            Some(layout) => layout,
            None => {
                let layout = layout(input)?;
                *self.layout.insert(layout)
            }
        };
        if layout != Layout::Lines {
            return self.next_spread(input);
        }
        while let Some((length, whole)) = input.next_line()? {
            if !input.window()[..length].trim_ascii().is_empty() {
                return Ok(Some(Place { length, whole, lines: 1, item: None }));
            }
            input.consume(whole, 1);
        }
        Ok(None)
    }

    /// Returns the whole lines of valid text in the window, if each line is an object. Reading them at once is faster.
    pub fn whole_lines<'a>(&self, input: &'a Input) -> &'a str {
        let window = if self.layout == Some(Layout::Lines) { input.window() } else { &[] };
        let lines = |text: &'a [u8]| {
            str::from_utf8(&text[..memchr::memrchr(b'\n', text).map_or(0, |last| last + 1)])
        };
        lines(window).or_else(|error| lines(&window[..error.valid_up_to()])).unwrap_or_default()
    }

    fn next_spread(&mut self, input: &mut Input) -> Result<Option<Place>, ProblemAtLine> {
        let mut is_after_comma = false;
        loop {
            skip_blank(input)?;
            let Some(&first) = input.window().first() else {
                return match self.layout {
                    Some(Layout::Array(line)) => {
                        Err(Problem::syntax("the array is never closed").at(line))
                    }
                    _ => Ok(None),
                };
            };
            match (first, self.layout) {
                (_, Some(Layout::Closed)) => {
                    let text = "there is more text after the end of the array";
                    return Err(Problem::syntax(text).at(input.line()));
                }
                (b',', Some(Layout::Array(_))) => {
                    input.consume(1, 0);
                    if std::mem::replace(&mut is_after_comma, true) {
                        self.items.skip();
                    }
                }
                (b']', Some(Layout::Array(_))) => {
                    input.consume(1, 0);
                    self.layout = Some(Layout::Closed);
                }
                _ => {
                    let place = object(input)?;
                    let rest = if place.lines == 0 { &input.window()[place.whole..] } else { &[] };
                    return Ok(Some(Place { item: self.items.next(input.line(), rest), ..place }));
                }
            }
        }
    }
}

/// Detects the layout at the beginning of a file. Skips the opening bracket of an array.
fn layout(input: &mut Input) -> Result<Layout, ProblemAtLine> {
    skip_blank(input)?;
    if input.window().starts_with(b"[") {
        let line = input.line();
        input.consume(1, 0);
        return Ok(Layout::Array(line));
    }
    Ok(if object(input)?.lines > 0 { Layout::Spread } else { Layout::Lines })
}

fn skip_blank(input: &mut Input) -> Result<(), ProblemAtLine> {
    loop {
        let window = input.window();
        let blank = window.iter().position(|byte| !byte.is_ascii_whitespace());
        let length = blank.unwrap_or(window.len());
        let lines = memchr::memchr_iter(b'\n', &window[..length]).count();
        input.consume(length, u32::try_from(lines).unwrap_or(u32::MAX));
        if blank.is_some() || !input.fill()? {
            return Ok(());
        }
    }
}

/// Returns the extent of the object at the beginning of the window. If there is no object, or the object has
/// no end, the extent is the rest of the line. The reader of the format then reports the mistake.
fn object(input: &mut Input) -> Result<Place, ProblemAtLine> {
    loop {
        let window = input.window();
        if !window.starts_with(b"{") {
            let line = input.next_line()?;
            let (length, _) = line.unwrap_or_default();
            return Ok(Place { length, whole: length, lines: 0, item: None });
        }
        if let Some(length) = end(window) {
            let lines = memchr::memchr_iter(b'\n', &window[..length]).count();
            let lines = u32::try_from(lines).unwrap_or(u32::MAX);
            return Ok(Place { length, whole: length, lines, item: None });
        }
        if input.is_at_end() {
            let (length, _) = input.next_line()?.unwrap_or_default();
            return Ok(Place { length, whole: length, lines: 0, item: None });
        }
        input.double()?;
    }
}

/// Returns the position after the brace that closes the first object.
fn end(text: &[u8]) -> Option<usize> {
    let (mut depth, mut at) = (0_usize, 0);
    // The gaps between strings are too short for `memchr`.
    while let Some(found) = text[at..].iter().position(|byte| matches!(byte, b'"' | b'{' | b'}')) {
        at += found + 1;
        match text[at - 1] {
            b'{' => depth += 1,
            b'}' if depth == 1 => return Some(at),
            b'}' => depth -= 1,
            _ => loop {
                let found = memchr::memchr2(b'"', b'\\', &text[at..])?;
                at += found + 1;
                if text[at - 1] == b'"' {
                    break;
                }
                at += 1;
                if at > text.len() {
                    return None;
                }
            },
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Source;

    /// Returns the objects of a file, each with its line.
    fn objects(text: &str) -> Result<Vec<(u32, String)>, u32> {
        let mut input = Input::new(Source::bytes("x", text)).map_err(|problem| problem.line)?;
        let (mut objects, mut found) = (Objects::default(), Vec::new());
        while let Some(place) = objects.next(&mut input).map_err(|problem| problem.line)? {
            let text = String::from_utf8_lossy(place.of(&input)).replace(['\n', ' '], "");
            found.push((input.line(), text));
            place.consume(&mut input);
        }
        Ok(found)
    }

    fn found(objects: &[(u32, &str)]) -> Result<Vec<(u32, String)>, u32> {
        Ok(objects.iter().map(|&(line, text)| (line, text.to_owned())).collect())
    }

    #[test]
    fn json_objects_are_found_in_any_layout() {
        let both = |first, second| found(&[(first, r#"{"a":"}\""}"#), (second, r#"{"b":{}}"#)]);
        assert_eq!(objects("{\"a\":\"}\\\"\"}\r\n\n{\"b\":{}}"), both(1, 3));
        assert_eq!(objects("\n{\n \"a\":\"}\\\"\"\n}\n{\"b\":{}}\n"), both(2, 5));
        assert_eq!(objects("[{\"a\":\"}\\\"\"},{\"b\":{}}]"), both(1, 1));
        assert_eq!(objects("[\n{\"a\":\"}\\\"\"},\n {\n\"b\":\n{}}\n]\n"), both(2, 3));
        assert_eq!(objects("[]"), found(&[]));
        assert_eq!(objects(" \n"), found(&[]));
    }

    #[test]
    fn an_unclosed_array_and_objects_after_an_array_are_errors() {
        assert_eq!(objects("\n[{}"), Err(2));
        assert_eq!(objects("[{}]\n{}"), Err(2));
    }
}
