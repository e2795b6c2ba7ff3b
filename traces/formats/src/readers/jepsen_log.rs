//! Log files of Jepsen, in which some lines contain a call or a return. The text before the call or return
//! depends on the version of Jepsen's logger. Some versions write tabs, others do not:
//!
//! ```text
//! INFO  jepsen.util - 0<tab>:invoke<tab>:read<tab>nil
//! 2021-06-01 12:00:00,123{GMT}<tab>INFO<tab>[jepsen worker 0] jepsen.util: 0<tab>:invoke<tab>:read<tab>nil
//! ```

use crate::bytes::text_decoding::Input;
use crate::calls_and_returns::Events;
use crate::error::{Problem, ProblemAtLine};
use crate::event_fields::Event;
use crate::history_builder::HistoryBuilder;
use crate::syntax::edn::{Raw, Scanner};
use history::WarningKind;

/// Reads all lines of a log, and adds the calls, returns and faults in them to the history.
pub(crate) fn read(
    input: &mut Input,
    events: &mut Events,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    while let Some((length, whole)) = input.next_line()? {
        let line = input.line();
        let bytes = &input.window()[..length];
        match event(bytes, line)? {
            Some(event) => events.add(&event, builder)?,
            None if bytes.trim_ascii().is_empty() => {}
            None => builder.suspect(WarningKind::OtherLine, line),
        }
        input.consume(whole, 1);
    }
    Ok(())
}

/// Types of the lines that are about an operation.
const TYPES: [&[u8]; 4] = [b":invoke", b":ok", b":fail", b":info"];

/// Reads the event in a line, or returns `None` if the line is not about an operation. In a line with an
/// event, one column is the type, and the column before it ends with the process. Columns are separated by
/// tabs, or by blanks if an editor has replaced the tabs.
pub(crate) fn event(bytes: &[u8], line: u32) -> Result<Option<Event<'_>>, ProblemAtLine> {
    let bytes = bytes.trim_ascii_end();
    let tabbed = by_tabs(bytes);
    let is_tabbed = tabbed.is_some();
    let Some((process, rest)) = tabbed.or_else(|| by_blanks(bytes)) else { return Ok(None) };
    let columns = column(rest, is_tabbed).and_then(|(kind, rest)| {
        let (function, value) = column(rest, is_tabbed)?;
        Some((kind, function, value))
    });
    let Some((kind, function, value)) = columns else {
        let text = "process, type, function and value are expected, separated by tabs";
        return Err(Problem::syntax(text).at(line));
    };
    let (value, error) = value_and_error(value, kind, is_tabbed, line)?;
    Ok(Some(Event {
        line,
        process: Raw::edn(process, line),
        kind: Raw::edn(kind, line),
        function: Raw::edn(function, line),
        value: Some(value),
        result: None,
        key: None,
        time: None,
        index: None,
        version: None,
        node: None,
        error: error.map(|error| Raw::edn(error, line)),
    }))
}

/// Whether a byte can separate columns instead of a tab: a blank, or a separator that spreadsheet programs
/// write.
fn is_blank(byte: u8) -> bool {
    matches!(byte, b' ' | b'\t' | b';' | b',')
}

fn trim_blank(mut text: &[u8]) -> &[u8] {
    while let [rest @ .., last] = text
        && is_blank(*last)
    {
        text = rest;
    }
    while let [first, rest @ ..] = text
        && is_blank(*first)
    {
        text = rest;
    }
    text
}

/// Returns the first column and the text after it.
fn column(text: &[u8], is_tabbed: bool) -> Option<(&[u8], &[u8])> {
    let is_end = |byte: &u8| if is_tabbed { *byte == b'\t' } else { is_blank(*byte) };
    let (own, rest) = text.split_at(text.iter().position(is_end)?);
    Some((own.trim_ascii(), if is_tabbed { &rest[1..] } else { trim_blank(rest) }))
}

/// Finds the process and the type in a line with tabs. Returns the process, and the text from the type on.
fn by_tabs(line: &[u8]) -> Option<(&[u8], &[u8])> {
    let mut start = 0;
    for tab in memchr::memchr_iter(b'\t', line) {
        let (before, rest) = (&line[start..tab], &line[tab + 1..]);
        start = tab + 1;
        if !rest.starts_with(b":") {
            continue;
        }
        let process = last_word(before.trim_ascii_end());
        let kind = rest.split(|byte| *byte == b'\t').next().unwrap_or_default();
        if is_number(process) || TYPES.contains(&kind.trim_ascii_end()) {
            return Some((process, rest));
        }
    }
    None
}

/// Finds the process and the type in a line whose columns are separated by blanks. Returns the process, and
/// the text from the type on. Other lines of a log can also contain words such as `:ok`, so the line counts
/// only if the name of a function, such as `:read`, follows the type.
fn by_blanks(line: &[u8]) -> Option<(&[u8], &[u8])> {
    for colon in memchr::memchr_iter(b':', line) {
        let (before, rest) = line.split_at(colon);
        if !before.last().is_some_and(|&byte| is_blank(byte)) {
            continue;
        }
        let mut words = rest.split(|&byte| is_blank(byte)).filter(|word| !word.is_empty());
        let is_type = words.next().is_some_and(|word| TYPES.contains(&word));
        let process = last_word(trim_blank(before));
        // In an EDN map, the type follows the keyword `:type` and not a process.
        let is_process = is_number(process) || process.starts_with(b":") && process != b":type";
        if is_type && is_process && words.next().is_some_and(|word| word.starts_with(b":")) {
            return Some((process, rest));
        }
    }
    None
}

fn last_word(text: &[u8]) -> &[u8] {
    text.rsplit(|&byte| is_blank(byte)).next().unwrap_or_default()
}

fn is_number(word: &[u8]) -> bool {
    let digits = word.strip_prefix(b"-").unwrap_or(word);
    !digits.is_empty() && digits.iter().all(u8::is_ascii_digit)
}

/// Returns the single EDN value in a column, and the text of an error that may follow it.
fn value_and_error<'a>(
    bytes: &'a [u8],
    kind: &[u8],
    is_tabbed: bool,
    line: u32,
) -> Result<(Raw<'a>, Option<&'a [u8]>), ProblemAtLine> {
    let mut scanner = Scanner::whole(bytes, line);
    let raw = scanner.raw().map_err(|stop| scanner.ended(stop))?;
    let rest = &bytes[scanner.at()..];
    let text = trim_blank(rest);
    // Only an operation that failed or has an unknown outcome can have an error after its value.
    let may_fail = matches!(kind, b":fail" | b":info");
    if text.is_empty() {
        return Ok((raw, None));
    }
    let is_apart = rest.first().is_some_and(|&byte| is_blank(byte));
    if rest.starts_with(b"\t") || is_apart && !is_tabbed && may_fail {
        return Ok((raw, Some(text)));
    }
    Err(Problem::syntax("the line has more than one value").at(line))
}
