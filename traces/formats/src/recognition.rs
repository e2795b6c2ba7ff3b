//! Recognises the format of a file by its first bytes.

use history::Format;

use self::Recognised::{Certain, Likely};
use crate::bytes::text_decoding::markdown_fences::{FirstProse, before_fence};
use crate::bytes::text_decoding::{Input, as_text};
use crate::calls_and_returns::NEMESIS;
use crate::error::ProblemAtLine;
use crate::readers::{
    jepsen_edn, jepsen_json, jepsen_log, plume, porcupine_events, porcupine_json, table,
};
use crate::syntax::edn::Scanner;
use crate::syntax::json_scalar::{Scalar, is_given};

/// Maximum number of bytes at the beginning of a file that are examined to recognise its format. This is several
/// hundred lines, because a log can have many before its first operation.
const ENOUGH: usize = 64 << 10;

/// The format that the first bytes of a file show.
#[derive(Clone, Copy)]
enum Recognised {
    /// An operation could be read in this format.
    Certain(Format),
    /// The text looks like this format, but no operation could be read.
    Likely(Format),
}

impl Recognised {
    fn format(self) -> Format {
        let (Certain(format) | Likely(format)) = self;
        format
    }

    fn is_certain(self) -> bool {
        matches!(self, Certain(_))
    }
}

/// Removes the fences of Markdown and the quotes of a spreadsheet program, if the text has them. Converts a table to
/// JSON lines, and Porcupine's events to its operations. Returns the result with its format.
pub(crate) fn unwrapped(
    mut input: Input,
    first_prose: &FirstProse,
) -> Result<(Input, Option<Format>), ProblemAtLine> {
    while input.window().len() < ENOUGH && input.fill()? {}
    let begin = &input.window()[..input.window().len().min(ENOUGH)];
    if before_fence(begin).is_some_and(|before| recognise(before).is_none()) {
        input = input.unfenced(first_prose.clone())?;
    }
    let mut found = recognise_input(&mut input)?;
    if found.is_none()
        && let Some(header) =
            table::Header::find(input.window()).filter(table::Header::has_operations)
    {
        input = table::to_json_lines(input, header)?;
        found = recognise_input(&mut input)?;
    } else if porcupine_events::is_event(first_object(input.window())) {
        input = porcupine_events::to_operations(input)?;
        found = recognise_input(&mut input)?;
    }
    let is_plain = match found {
        Some(Certain(Format::JepsenLog)) => !input.has_quoted_columns(),
        Some(found) => found.is_certain(),
        None => jepsen_json::is_json(input.window()),
    };
    if !is_plain {
        let unquoted = recognise(&input.unquoted_window()).filter(|found| found.is_certain());
        if unquoted.is_some() {
            input = input.unquoted()?;
            while input.window().len() < ENOUGH && input.fill()? {}
            found = unquoted;
        }
    }
    Ok((input, found.map(Recognised::format)))
}

/// Reads enough of an input to [`recognise`] it.
fn recognise_input(input: &mut Input) -> Result<Option<Recognised>, ProblemAtLine> {
    while input.window().len() < ENOUGH && input.fill()? {}
    // The fields of the first object decide, and one watch or transaction can have megabytes.
    while !input.is_at_end() && is_cut_off(first_object(input.window())) {
        input.double()?;
    }
    Ok(recognise(input.window()))
}

/// Whether a text is the beginning of a JSON object without its end.
fn is_cut_off(text: &[u8]) -> bool {
    let json = as_text(text);
    let mut objects =
        serde_json::Deserializer::from_str(&json).into_iter::<serde::de::IgnoredAny>();
    text.trim_ascii_start().starts_with(b"{")
        && matches!(objects.next(), Some(Err(error)) if error.is_eof())
}

/// Describes a file that Jepsen writes beside its history, by the name and the first bytes of the file. Returns
/// `None` for all other files.
pub(crate) fn other_file_of_jepsen(name: &str, bytes: &[u8]) -> Option<&'static str> {
    let name = name.strip_suffix(".gz").unwrap_or(name);
    if name.ends_with(".fressian") || name.ends_with("test.jepsen") {
        return Some("Jepsen's binary copy of the test");
    }
    let is_result = bytes.trim_ascii_start().starts_with(b"{:")
        && matches!(recognise_edn(bytes), Some(Likely(_)))
        && memchr::memmem::find(bytes, b":valid?").is_some();
    is_result.then_some("Jepsen's own verdict")
}

/// Returns JSON text from its first object on, which may be in an array.
pub(crate) fn first_object(text: &[u8]) -> &[u8] {
    let text = text.trim_ascii_start();
    text.strip_prefix(b"[").unwrap_or(text)
}

/// Recognises the format from the first bytes of a file.
fn recognise(bytes: &[u8]) -> Option<Recognised> {
    let text = bytes.trim_ascii_start();
    if text.starts_with(jepsen_edn::HEADER.as_bytes()) {
        return Some(Certain(Format::JepsenEdn));
    }
    if plume::is_step(text) {
        return Some(Certain(Format::Plume));
    }
    // Depending on its first key, a map can begin like JSON, or like a line of a log.
    if let found @ Some(Certain(_)) = recognise_edn(bytes)
        && !first_object(text).starts_with(b"]")
    {
        return found;
    }
    if jepsen_json::is_json(text) || text.starts_with(b"{}") {
        return recognise_json(text).map(Certain);
    }
    // Treats text with wrong quotes as JSON, so that the reader of JSON reports the mistake.
    if ["{'", "{\u{201c}", "{\u{201d}"].iter().any(|begin| text.starts_with(begin.as_bytes())) {
        return Some(Certain(Format::JsonLines));
    }
    if bytes.split(|byte| *byte == b'\n').any(is_logged) {
        return Some(Certain(Format::JepsenLog));
    }
    // A log may have many other lines before the first operation. Lines of Jepsen's logger then show the
    // format.
    let log = || {
        bytes.split(|byte| *byte == b'\n').any(is_of_jepsen).then_some(Likely(Format::JepsenLog))
    };
    recognise_edn(bytes).or_else(log)
}

/// Whether a text is JSON, and not EDN that begins like it.
pub(crate) fn is_json(text: &[u8]) -> bool {
    jepsen_json::is_json(text) && !matches!(recognise_edn(text), Some(Certain(_)))
}

/// Fields of the first object in a file, from which the format is recognised.
#[derive(Debug, Default, serde::Deserialize)]
#[serde(default)]
struct Marks<'a> {
    #[serde(rename = "Input", deserialize_with = "is_given")]
    is_request: bool,
    #[serde(rename = "Responses", deserialize_with = "is_given")]
    is_watch: bool,
    /// A watch without responses has only this field.
    #[serde(rename = "Request", deserialize_with = "is_given")]
    has_request: bool,
    #[serde(rename = "invoke", deserialize_with = "is_given")]
    has_call: bool,
    #[serde(rename = "return", deserialize_with = "is_given")]
    has_return: bool,
    #[serde(borrow, rename = "type")]
    kind: Scalar<'a>,
    #[serde(borrow)]
    process: Scalar<'a>,
    #[serde(rename = "f", deserialize_with = "is_given")]
    has_function: bool,
    #[serde(rename = "watch", deserialize_with = "is_given")]
    is_response: bool,
    #[serde(rename = "event", deserialize_with = "is_given")]
    is_event: bool,
    #[serde(rename = "schema", deserialize_with = "is_given")]
    is_header: bool,
    /// Whether the object has a field that shows a report or a counterexample of Quorate. These also have the
    /// field `schema`, but they are not recordings.
    #[serde(rename = "verdict", deserialize_with = "is_given")]
    has_verdict: bool,
    #[serde(rename = "protocol", deserialize_with = "is_given")]
    has_protocol: bool,
}

/// Recognises the format of a JSON file. Returns `None` if its first object has no field of a recording.
fn recognise_json(text: &[u8]) -> Option<Format> {
    let text = first_object(text);
    if porcupine_json::is_operation(text) {
        return Some(Format::PorcupineKv);
    }
    let is = |scalar: &Scalar<'_>, word: &str| matches!(scalar, Scalar::Text(text) if text.strip_prefix(':').unwrap_or(text) == word);
    let text = as_text(text);
    let mut rest = &*text;
    let marks = loop {
        let mut objects = serde_json::Deserializer::from_str(rest).into_iter::<Marks>();
        let Some(Ok(marks)) = objects.next() else { return Some(Format::JsonLines) };
        // Skips lines about the set-up of a test, which look alike in both formats.
        let has_times = marks.has_call || marks.has_return;
        if !is(&marks.kind, "info") || has_times || is(&marks.process, NEMESIS) {
            break marks;
        }
        rest = rest[objects.byte_offset()..].trim_ascii_start();
        rest = rest.strip_prefix(',').unwrap_or(rest);
    };
    // In Quorate's own format, an object has the time of the call in the field `invoke`. A call or a fault
    // without this field is therefore an object in Jepsen's format.
    let is_event = is(&marks.kind, "invoke") || is(&marks.process, NEMESIS);
    let has_process = !marks.process.is_nothing() || !marks.kind.is_nothing();
    let is_header = marks.is_header && !marks.has_verdict && !marks.has_protocol;
    let is_recorded =
        has_process || marks.has_call || marks.has_function || marks.is_event || marks.is_response;
    match marks {
        Marks { is_request: true, .. } | Marks { is_watch: true, .. } => Some(Format::EtcdReport),
        Marks { has_call: false, .. } if is_event => Some(Format::JepsenEdn),
        Marks { has_request: true, .. } if !is_recorded => Some(Format::EtcdReport),
        _ if !is_recorded && !is_header => is_respelled(rest).then_some(Format::JsonLines),
        _ => Some(Format::JsonLines),
    }
}

/// Whether the first object is an operation or a header in Quorate's own format, with names such as `Invoke`.
fn is_respelled(text: &str) -> bool {
    let first = serde_json::Deserializer::from_str(text).into_iter().next();
    let Some(Ok(object)) = first else { return false };
    let has = |name| base::spelling::field(&object, name).is_some();
    has("invoke") || has("schema") && !has("verdict") && !has("protocol")
}

/// Recognises the format of EDN maps, which may have a tag, or be in a vector or list.
fn recognise_edn(bytes: &[u8]) -> Option<Recognised> {
    let mut scanner = Scanner::whole(bytes, 1);
    scanner.skip_blank().ok()?;
    if let Some(open @ (b'[' | b'(')) = scanner.peek() {
        scanner.advance();
        scanner.skip_blank().ok()?;
        let close = if open == b'[' { b']' } else { b')' };
        if scanner.peek() == Some(close) {
            return Some(Certain(Format::JepsenEdn));
        }
    }
    if scanner.peek() == Some(b'#') {
        scanner.tag().ok()?;
        scanner.skip_blank().ok()?;
    }
    if scanner.peek() != Some(b'{') {
        return None;
    }
    Some(match jepsen_edn::event(&mut scanner, &mut Vec::new()) {
        Ok(event) if event.key.is_some() => Certain(Format::PorcupineKv),
        Ok(_) => Certain(Format::JepsenEdn),
        Err(_) => Likely(Format::JepsenEdn),
    })
}

/// Whether a line was written by the logger of Jepsen.
fn is_of_jepsen(line: &[u8]) -> bool {
    let has = |text: &[u8]| memchr::memmem::find(line, text).is_some();
    has(b"INFO") && has(b" jepsen.")
}

/// Whether a line of a log is about the call of an operation.
fn is_logged(line: &[u8]) -> bool {
    matches!(jepsen_log::event(line, 0), Ok(Some(event)) if event.kind.bytes == b":invoke")
}
