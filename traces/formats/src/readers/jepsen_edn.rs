//! EDN files with one map for each call and each return. These are the histories of Jepsen, whose maps may
//! be in one vector or list, and the key-value logs of Porcupine.

use base::spelling::Written;

use super::json_lines;
use crate::bytes::text_decoding::Input;
use crate::calls_and_returns::Events;
use crate::error::{Problem, ProblemAtLine};
use crate::event_fields::{Event, needed};
use crate::history_builder::HistoryBuilder;
use crate::history_builder::unread_fields::Within;
use crate::syntax::edn::{Raw, Scanner, Stop};
use crate::syntax::item_counter::ItemCounter;
use history::short;

/// Reads all maps of a file, and adds the calls, returns and faults in them to the history.
pub(crate) fn read(
    input: &mut Input,
    events: &mut Events,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    header(input, builder)?;
    let mut items = ItemCounter::default();
    each_map(input, |scanner| {
        let line = scanner.line();
        let mut unknown = Vec::new();
        let event = event(scanner, &mut unknown)?;
        let rest = if scanner.line() == line { scanner.unscanned() } else { &[] };
        builder.in_item(items.next(line, rest), |builder| events.add(&event, builder))?;
        builder.ignore_fields(Within::Jepsen, event.side(), &mut unknown, line);
        Ok(())
    })
}

/// Calls `read_map` at each map of a file, and again with more text after [`Stop::More`].
pub(crate) fn each_map(
    input: &mut Input,
    mut read_map: impl FnMut(&mut Scanner<'_>) -> Result<(), Stop>,
) -> Result<(), ProblemAtLine> {
    // Closing bracket of the current vector or list, and the line in which it was opened.
    let mut within: Option<(u8, u32)> = None;
    loop {
        let mut scanner = Scanner::new(input.window(), input.line(), input.is_at_end());
        let step = step(&mut scanner, &mut within, &mut read_map);
        let (at, line) = (scanner.at(), scanner.line());
        match step {
            Ok(Step::Read) => {}
            Ok(Step::End) if !input.is_at_end() => {
                input.double()?;
                continue;
            }
            Ok(Step::End) => {
                return match within {
                    None => Ok(()),
                    Some((_, line)) => {
                        Err(Problem::syntax("the vector or list is never closed").at(line))
                    }
                };
            }
            Err(Stop::More) if !input.is_at_end() => {
                input.double()?;
                continue;
            }
            Err(Stop::More) => return Err(endless(input)),
            Err(Stop::Problem(problem)) => return Err(problem),
        }
        let lines = line - input.line();
        input.consume(at, lines);
    }
}

/// Returns the error for a file that ends inside the form at the beginning of the window.
fn endless(input: &Input) -> ProblemAtLine {
    let mut scanner = Scanner::whole(input.window(), input.line());
    let begins = scanner.skip_blank().map_or(input.line(), |()| scanner.line());
    Problem::syntax("the value that begins here is never closed").at(begins)
}

/// Beginning of the first line in a file that Quorate has written. The header follows in the same line. For
/// other programs, the line is a comment.
pub(crate) const HEADER: &str = "; quorate ";

/// Reads the header of a file that Quorate has written.
fn header(input: &mut Input, builder: &mut HistoryBuilder<'_>) -> Result<(), ProblemAtLine> {
    if !input.window().starts_with(HEADER.as_bytes()) {
        return Ok(());
    }
    let Some((length, _)) = input.next_line()? else { return Ok(()) };
    let line = std::str::from_utf8(&input.window()[HEADER.len()..length]);
    if let Some(line) = line.ok().filter(|line| line.starts_with('{')) {
        json_lines::header::read(line, input.line(), builder)?;
        if builder.header_values.counter.is_some() {
            builder.unused_field("versions", "in EDN", input.line());
        }
    }
    Ok(())
}

/// The result of reading the next element of a file.
enum Step {
    /// It was a map, a bracket or the name of a tag.
    Read,
    /// The rest of the file is empty.
    End,
}

fn step(
    scanner: &mut Scanner<'_>,
    within: &mut Option<(u8, u32)>,
    read_map: &mut impl FnMut(&mut Scanner<'_>) -> Result<(), Stop>,
) -> Result<Step, Stop> {
    scanner.skip_blank()?;
    let line = scanner.line();
    match scanner.peek() {
        None => return Ok(Step::End),
        Some(b'{') => read_map(scanner)?,
        // Jepsen writes `#jepsen.history.Op{…}`. The tag is not needed, because the map shows what it is.
        Some(b'#') => scanner.tag()?,
        Some(open @ (b'[' | b'(')) if within.is_none() => {
            *within = Some((if open == b'[' { b']' } else { b')' }, line));
            scanner.advance();
        }
        Some(byte) if within.is_some_and(|(close, _)| close == byte) => {
            *within = None;
            scanner.advance();
        }
        Some(_) => {
            let found = short(&scanner.raw()?.text());
            return Err(Problem::syntax(format!("a map is expected, not `{found}`"))
                .at(line)
                .into());
        }
    }
    Ok(Step::Read)
}

const NAMES: [&str; 11] =
    ["process", "type", "f", "value", "result", "key", "time", "index", "version", "node", "error"];

/// Reads the map at the position of the scanner, and adds other fields than [`NAMES`] to `unknown`.
#[inline(always)]
pub(crate) fn event<'a>(
    scanner: &mut Scanner<'a>,
    unknown: &mut Vec<Written<'a>>,
) -> Result<Event<'a>, Stop> {
    let line = scanner.line();
    scanner.advance();
    let mut fields: [Option<Raw<'a>>; 11] = [None; 11];
    loop {
        if let Some((number, rest)) = usual_name(scanner.rest())
            && fields[number].is_none()
            && let Some(value) = scanner.plain_value(rest)
        {
            fields[number] = Some(value);
            continue;
        }
        scanner.skip_blank()?;
        if scanner.peek() == Some(b'}') {
            scanner.advance();
            break;
        }
        let name = scanner.raw()?;
        let value = scanner.raw()?;
        let keyword = name.bytes.strip_prefix(b":").unwrap_or_default();
        let Some(number) = NAMES.iter().position(|known| known.as_bytes() == keyword) else {
            let name = String::from_utf8_lossy(name.bytes.strip_prefix(b":").unwrap_or(name.bytes));
            unknown.push((name, std::str::from_utf8(value.bytes).unwrap_or_default()));
            continue;
        };
        if fields[number].replace(value).is_some() {
            let text = format!("`:{}` occurs twice", NAMES[number]);
            return Err(Problem::syntax(text).at(name.line).into());
        }
    }
    let [process, kind, function, value, result, key, time, index, version, node, error] = fields;
    Ok(Event {
        line,
        process: needed(("process", process), value, line)?,
        kind: kind.ok_or_else(|| Problem::Missing("type").at(line))?,
        function: needed(("f", function), value, line)?,
        value,
        result,
        key,
        time,
        index,
        version,
        node,
        error,
    })
}

/// If a text begins with a frequent keyword and a space, returns its index in [`NAMES`] and the rest of the text.
#[inline(always)]
fn usual_name(text: &[u8]) -> Option<(usize, &[u8])> {
    match text.get(1..3)? {
        b"pr" => Some((0, text.strip_prefix(b":process ")?)),
        b"ty" => Some((1, text.strip_prefix(b":type ")?)),
        b"f " => Some((2, text.strip_prefix(b":f ")?)),
        b"va" => Some((3, text.strip_prefix(b":value ")?)),
        b"ti" => Some((6, text.strip_prefix(b":time ")?)),
        b"in" => Some((7, text.strip_prefix(b":index ")?)),
        _ => None,
    }
}
