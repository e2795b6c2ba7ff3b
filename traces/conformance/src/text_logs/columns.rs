//! Turns a row of an exported table (CSV or TSV) into a line with a prefix, whatever the order of its columns.

use memchr::memchr;

use super::sentence::is_host;
use crate::input::timestamps;

/// Later columns that look like a host are more likely IDs.
const COLUMNS_WITH_HOST: usize = 3;

/// No time is longer, with its date and its zone.
const LONGEST_TIME: usize = 40;

/// Returns the host, the other columns and then the message. `None` if the line is no row, or can be read as it is.
pub(super) fn message_last(line: &str) -> Option<String> {
    if line.starts_with('{') && line.ends_with('}') {
        return None;
    }
    b",\t;".iter().find_map(|&separator| {
        let mut columns = split(line, separator)?;
        let (position, message) = columns
            .iter()
            .copied()
            .enumerate()
            .max_by_key(|(_, one)| (!is_time(one), one.len()))?;
        let message = match message.strip_prefix('"') {
            Some(quoted) => quoted.strip_suffix('"')?.replace("\"\"", "\""),
            None if columns[position + 1..].iter().any(|one| is_time(one)) => message.to_owned(),
            None => return None,
        };
        columns.iter_mut().for_each(|one| *one = one.trim_matches('"'));
        let host = columns.iter().take(COLUMNS_WITH_HOST).find(|one| is_host(one));
        let prefix = host.map(|host| format!("{host} | ")).unwrap_or_default();
        columns.remove(position);
        Some(format!("{prefix}{} | {message}", columns.join(",")))
    })
}

/// Returns the columns with their quotes. Prose that merely contains the separator has words in several parts.
fn split(line: &str, separator: u8) -> Option<Vec<&str>> {
    memchr(separator, line.as_bytes())?;
    let mut columns = Vec::new();
    let mut has_prose = false;
    let mut rest = line;
    loop {
        let is_quoted = rest.starts_with('"');
        let length = if is_quoted {
            quoted_length(rest)?
        } else if rest.starts_with('{') {
            // A file that begins with JSON has lost its quotes already.
            rest.rfind('}')? + 1
        } else {
            memchr(separator, rest.as_bytes()).unwrap_or(rest.len())
        };
        let (column, after) = rest.split_at(length);
        let is_prose = !is_quoted && column.contains(' ') && !is_time(column);
        if is_prose && has_prose {
            return None;
        }
        has_prose |= is_prose;
        columns.push(column);
        if after.is_empty() {
            return Some(columns);
        }
        rest = after.strip_prefix(char::from(separator)).filter(|rest| !rest.starts_with(' '))?;
    }
}

fn quoted_length(text: &str) -> Option<usize> {
    let mut length = 0;
    while text[length..].starts_with('"') {
        length += text[length + 1..].find('"')? + 2;
    }
    Some(length)
}

fn is_time(column: &str) -> bool {
    let is_zone = |rest: &str| rest.bytes().all(|byte| b"0123456789+-: ZUTC\"".contains(&byte));
    column.len() <= LONGEST_TIME
        && !column.contains(['[', '='])
        && timestamps::stamps(column).next().is_some_and(|stamp| is_zone(&column[stamp.end..]))
}
