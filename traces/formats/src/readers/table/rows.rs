//! Splits a table into rows and cells.

use csv_core::{ReadFieldResult, Reader, ReaderBuilder, Terminator};

use crate::bytes::text_decoding::{Input, LONGEST};
use crate::error::{NOT_UTF8, Problem, ProblemAtLine};

/// Splits a text into rows of cells, and removes the quotes around cells.
pub(super) struct Rows {
    input: Input,
    parser: Reader,
    /// The cells of the current row, one after the other.
    cells: Vec<u8>,
}

/// A row of a table. It can extend over several lines, if a cell has line breaks.
pub(super) struct Row<'a> {
    /// The line in which the row begins.
    pub line: u32,
    pub cells: Vec<&'a str>,
}

impl Rows {
    pub fn new(input: Input, delimiter: u8) -> Rows {
        let parser =
            ReaderBuilder::new().delimiter(delimiter).terminator(Terminator::Any(b'\n')).build();
        Rows { input, parser, cells: Vec::new() }
    }

    /// Returns the next row. That of an empty line has no cells.
    pub fn next(&mut self) -> Result<Option<Row<'_>>, ProblemAtLine> {
        let line = self.input.line();
        let mut bounds = vec![0];
        let mut filled = 0;
        let mut is_complete = false;
        while !is_complete {
            let is_first = self.input.line() == line;
            let Some((length, whole)) = self.input.next_line()?.filter(|_| filled < LONGEST) else {
                let unclosed = Problem::syntax("a quote in this row is never closed").at(line);
                return if is_first { Ok(None) } else { Err(unclosed) };
            };
            is_complete = is_first && length == 0;
            self.cells.resize(filled + length + 1, 0);
            for mut text in [&self.input.window()[..length], b"\n"] {
                while !text.is_empty() {
                    let (result, read, written) =
                        self.parser.read_field(text, &mut self.cells[filled..]);
                    text = &text[read..];
                    filled += written;
                    if let ReadFieldResult::Field { record_end } = result {
                        bounds.push(filled);
                        is_complete = record_end;
                    }
                }
            }
            self.input.consume(whole, 1);
        }
        let cells = bounds.windows(2).map(|cell| str::from_utf8(&self.cells[cell[0]..cell[1]]));
        let cells = cells.collect::<Result<_, _>>();
        Ok(Some(Row { line, cells: cells.map_err(|_| Problem::syntax(NOT_UTF8).at(line))? }))
    }
}
