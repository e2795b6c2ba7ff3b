//! Finds the header of a table, and the meaning of its columns.

use base::spelling::resolve;

use crate::error::Problem;
use history::short;

const DELIMITERS: [char; 4] = ['|', ',', ';', '\t'];

/// A row with fewer filled cells is no operation, but a title or Excel's `sep=;`.
const LEAST_CELLS: usize = 3;

/// The fields of Quorate's, Jepsen's and Porcupine's operations whose cells have rules of their own.
const FIELDS: [&str; 12] = [
    "process", "f", "type", "node", "key", "value", "result", "invoke", "return", "time", "call",
    "input",
];

/// The first row of a text that has several cells.
pub(crate) struct Header {
    pub(super) line: u32,
    pub(super) delimiter: u8,
    /// Whether blanks align the columns, so that they are no part of a text.
    pub(super) is_padded: bool,
    names: Vec<String>,
}

impl Header {
    /// Returns the header, if the text begins like a table.
    pub fn find(text: &[u8]) -> Option<Header> {
        let lines = text.split(|byte| *byte == b'\n').map(String::from_utf8_lossy);
        let mut rows = lines.zip(1..).filter_map(|(text, line)| Header::of_row(&text, line));
        rows.find(|row| row.has_operations() || !row.names[0].starts_with('#'))
    }

    fn of_row(text: &str, line: u32) -> Option<Header> {
        let delimiter = DELIMITERS.into_iter().max_by_key(|one| text.matches(*one).count())?;
        let cells = text.trim_end().split(delimiter);
        let is_padded = cells.clone().any(|cell| cell.trim() != cell);
        let names = cells.map(|cell| cell.trim().trim_matches('"').trim().to_owned());
        let names: Vec<_> = names.filter(|name| !name.is_empty()).collect();
        let delimiter = delimiter as u8;
        (names.len() >= LEAST_CELLS).then_some(Header { line, delimiter, is_padded, names })
    }

    /// Whether the columns are those of a history.
    pub fn has_operations(&self) -> bool {
        let has = |name| self.names.iter().any(|own| field(own) == Some(name));
        has("invoke") || has("process") && has("type") || has("input") && has("call")
    }

    /// Returns the error for a table with other columns, unless they look like no names at all.
    pub fn refusal(&self) -> Option<Problem> {
        let is_name = |name: &String| {
            name.starts_with(char::is_alphabetic)
                && name.chars().all(|one| one.is_alphanumeric() || " _-.()".contains(one))
                && name.split(' ').count() <= 3
        };
        let found = short(&self.names.join(", "));
        self.names.iter().all(is_name).then_some(Problem::UnknownColumns { found })
    }
}

/// Returns the field that the name of a column spells.
pub(super) fn field(name: &str) -> Option<&'static str> {
    resolve(name.trim_start_matches(['#', ' ']), &FIELDS, &[])
}
