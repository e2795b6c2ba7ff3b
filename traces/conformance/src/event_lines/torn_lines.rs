//! Reads the lines of a file in which killed servers have left lines half written.
//!
//! A server logs before it acts, so such a line has had no effect. It is left out only if its server writes nothing
//! more before a restart. Otherwise the file is damaged, and a missing event could accuse a correct server.

use serde::de::IgnoredAny;

use super::syntax::{EventLine, value_of};
use crate::error::Error;
use crate::input::files::File;
use crate::lines::spool::Place;
use crate::logs::{Logs, Mistake};

/// A half-written line whose server has not restarted yet.
struct Torn {
    line: u32,
    /// Name of the server, if the line gets that far.
    node: Option<String>,
    /// Whether the line needs no restart: the file ends within it, or only other servers go on.
    is_last: bool,
    problem: String,
}

/// Number of torn lines without a restart from which a file counts as damaged. A cluster has no more servers.
const MOST_TORN: usize = 64;

/// Calls `read` for each complete line, like [`Logs::each_line`].
pub(crate) fn each_event<'a>(
    file: &File,
    logs: &mut Logs<'a>,
    mut read: impl FnMut(&mut Logs<'a>, Place, &str) -> Result<bool, Mistake>,
) -> Result<(), Error> {
    let (mut lines, start) = (file.text()?, logs.begin(file));
    let (mut torn, mut left_out) = (Vec::<Torn>::new(), Vec::new());
    let refused = |one: &Torn| Error::at(&file.name, one.line, one.problem.clone());
    while let Some((line, text, is_whole)) = lines.next_line()? {
        file.cut.lies_after(line);
        // After a loss of power, a file can have zeros where its last lines were.
        let (mut part, mut rest) = (text.trim_matches('\0').trim_ascii(), "");
        while !part.is_empty() {
            match read(logs, Place { line, ..start }, part) {
                Ok(true) if torn.is_empty() => {}
                Ok(true) => left_out.extend(settle(&mut torn, part).map_err(|one| refused(&one))?),
                Ok(false) => logs.skip()?,
                Err(Mistake::Other(error)) => return Err(error),
                Err(Mistake::Unfinished(problem) | Mistake::InLine(problem)) => {
                    if let Some(parts) = split_glued(part).filter(|_| rest.is_empty()) {
                        (part, rest) = parts;
                        continue;
                    }
                    let node = value_of(part, "node").map(|name| name.trim_matches('"').to_owned());
                    let is_last = !is_whole && line > 1 && rest.is_empty();
                    torn.push(Torn { line, node, is_last, problem });
                    if !is_torn(part) {
                        return Err(refused(&torn[torn.len() - 1]));
                    } else if torn.len() > MOST_TORN {
                        return Err(refused(&torn[0]));
                    }
                }
            }
            part = std::mem::take(&mut rest);
        }
    }
    if let [line, others @ ..] = &left_out[..] {
        let more = if others.is_empty() {
            String::new()
        } else {
            format!(", as were {} more", others.len())
        };
        logs.note(format!(
            "{}:{line}: a half-written line before a restart was left out{more}",
            file.name
        ));
    }
    torn.iter().try_for_each(|one| {
        logs.note_missing(format!(
            "{}:{}: the last line is unfinished, and was left out",
            file.name, one.line
        ));
        // The restart may be behind the cut.
        if one.is_last || file.cut.is_found() { Ok(()) } else { Err(refused(one)) }
    })
}

/// Whether a text is the beginning of a JSON object, perhaps followed by what a new process prints first.
fn is_torn(text: &str) -> bool {
    let error = serde_json::from_str::<IgnoredAny>(text).err();
    text.starts_with('{') && error.is_some_and(|error| error.is_eof() || !text.contains('}'))
}

/// Splits a line whose first writer has died before the line break, so that another event follows.
fn split_glued(text: &str) -> Option<(&str, &str)> {
    let is_event = |at: &usize| matches!(EventLine::<IgnoredAny>::parse(&text[*at..]), Ok(Some(_)));
    // The limit keeps the time linear in the length of the line.
    let starts = text.strip_prefix('{')?.rmatch_indices('{').take(1000);
    let (first, second) = text.split_at(starts.map(|(at, _)| at + 1).find(is_event)?);
    Some((first.trim_end_matches('\0'), second))
}

/// Removes the torn lines that an event explains, and returns their numbers. Fails with a line whose server goes on.
fn settle(torn: &mut Vec<Torn>, text: &str) -> Result<Vec<u32>, Torn> {
    let Ok(Some(event)) = EventLine::<IgnoredAny>::parse(text) else { return Ok(Vec::new()) };
    let is_own = |one: &Torn| one.node.as_deref() == event.node.as_ref().map(|name| name.text());
    torn.iter_mut().for_each(|one| one.is_last |= one.node.is_some());
    if matches!(event.kind(), "start" | "crash") {
        let explained = torn.extract_if(.., |one| one.node.is_none() || is_own(one));
        return Ok(explained.map(|one| one.line).collect());
    }
    torn.iter().position(is_own).map_or(Ok(Vec::new()), |index| Err(torn.swap_remove(index)))
}
