//! Converts CSV or TSV with a header to JSON lines: an object for each row, with a field for each filled cell.

mod cells;
mod header;
mod rows;
mod spreadsheet_numbers;

use serde_json::Value;

use crate::bytes::text_decoding::Input;
use crate::bytes::text_decoding::conversion::{Converter, Output};
use crate::error::{Problem, ProblemAtLine};
use crate::function_names::FunctionNames;
use crate::history_builder::arguments_and_results::has_no_argument;
use crate::syntax::time::Time;
pub(crate) use header::Header;
use history::{Function, Names, short};
use rows::{Row, Rows};
use spreadsheet_numbers::{Suspicions, has_decimal_comma, refuse_grouped};

/// Returns an input with a line of JSON for each row below the header.
pub(crate) fn to_json_lines(mut input: Input, header: Header) -> Result<Input, ProblemAtLine> {
    while input.line() < header.line
        && let Some((_, whole)) = input.next_line()?
    {
        input.consume(whole, 1);
    }
    let mut rows = Rows::new(input, header.delimiter);
    let mut columns = Vec::<Column>::new();
    let mut names = rustc_hash::FxHashSet::default();
    for title in rows.next()?.into_iter().flat_map(|row| row.cells).map(str::trim) {
        let field = header::field(title);
        let name = match field.unwrap_or(title) {
            "" => format!("column {}", columns.len() + 1),
            name => name.to_owned(),
        };
        if !names.insert(name.clone()) {
            let text = format!("the column `{}` occurs twice", short(title));
            return Err(Problem::syntax(text).at(header.line));
        }
        columns.push(Column {
            title: title.to_owned(),
            field,
            name: Value::from(name).to_string(),
        });
    }
    let table = Table {
        header,
        columns,
        functions: FunctionNames::new(&[], &mut Names::default()),
        suspicions: Suspicions::default(),
        has_appends: false,
        first_write_of_no_text: None,
    };
    Input::converted(Conversion { rows, table })
}

/// Converts the rows of a table to JSON lines.
struct Conversion {
    rows: Rows,
    table: Table,
}

impl Converter for Conversion {
    fn convert(&mut self, output: &mut Output) -> Result<bool, ProblemAtLine> {
        let Some(row) = self.rows.next()? else { return self.table.finish().map(|()| false) };
        let cells = || row.cells.iter().map(|cell| cell.trim());
        // Files that were joined repeat their header.
        let is_header = cells().eq(self.table.columns.iter().map(|column| &column.title));
        if !is_header && !cells().all(str::is_empty) {
            output.write(row.line, &self.table.object(&row)?);
        }
        Ok(true)
    }
}

/// The columns of a table, and the facts from its rows so far that are checked at its end.
struct Table {
    header: Header,
    columns: Vec<Column>,
    functions: FunctionNames,
    suspicions: Suspicions,
    has_appends: bool,
    first_write_of_no_text: Option<u32>,
}

/// A column of a table, and the field of an operation that it stands for, if any.
struct Column {
    title: String,
    field: Option<&'static str>,
    /// The name of the field as JSON.
    name: String,
}

impl Table {
    /// Returns the JSON for a row.
    fn object(&mut self, row: &Row<'_>) -> Result<String, ProblemAtLine> {
        self.check_width(row)?;
        let cell = |name| {
            let index = self.columns.iter().position(|column| column.field == Some(name))?;
            row.cells.get(index).map(|cell| cell.trim())
        };
        let function = cell("f").and_then(|name| self.functions.known(name));
        self.has_appends |= function == Some(Function::Append);
        let has_value = cell("value").is_some_and(|cell| !cell.is_empty() && !cells::is_null(cell));
        // An empty cell is an absent field, except that the one for the answer is null.
        let answer = match function {
            Some(Function::Cas) => None,
            Some(read) if has_no_argument(read) && (has_value || cell("result").is_none()) => {
                Some("value")
            }
            _ => Some("result"),
        };
        let mut object = String::from("{");
        for (index, cell) in row.cells.iter().enumerate().take(self.columns.len()) {
            let field = self.columns[index].field;
            let json = match cell.trim().is_empty() {
                true if field.is_some() && field == answer => "null".to_owned(),
                true => continue,
                false => self.cell(cell, index, row.line)?,
            };
            if field == Some("value")
                && matches!(function, Some(Function::Write | Function::Cas))
                && !json.trim_end_matches(']').ends_with('"')
            {
                self.first_write_of_no_text.get_or_insert(row.line);
            }
            let comma = if object.len() > 1 { "," } else { "" };
            object.extend([comma, &self.columns[index].name, ":", &json]);
        }
        Ok(object + "}")
    }

    /// Some programs leave out empty cells at the end, but a row that was cut off must not change its meaning.
    fn check_width(&self, row: &Row<'_>) -> Result<(), ProblemAtLine> {
        let (found, expected) = (row.cells.len(), self.columns.len());
        let is_needed = |column: &Column| matches!(column.field, Some("key" | "value" | "result"));
        let advice = if row.cells.iter().skip(expected).any(|cell| !cell.trim().is_empty()) {
            "put quotes around a cell that contains the delimiter"
        } else if self.columns.iter().skip(found).any(is_needed) {
            "complete or delete the row"
        } else {
            return Ok(());
        };
        let text = format!("the header has {expected} cells, but this row has {found}; {advice}");
        Err(Problem::syntax(text).at(row.line))
    }

    /// Returns the JSON for a cell that is not empty.
    fn cell(&mut self, cell: &str, column: usize, line: u32) -> Result<String, ProblemAtLine> {
        let Header { delimiter, is_padded, .. } = self.header;
        let field = self.columns[column].field.unwrap_or_default();
        let word = cell.trim();
        self.suspicions.add(word, column, line)?;
        if matches!(field, "value" | "result") {
            refuse_grouped(word, delimiter, line)?;
        }
        let text = |text: &str| Value::from(text).to_string();
        Ok(match field {
            _ if cells::is_null(word) => "null".to_owned(),
            "type" => text(&word.to_ascii_lowercase()),
            "f" | "node" => text(word),
            "invoke" | "return" | "time" | "call" => {
                self.suspicions.add_time(word, delimiter, line);
                match Time::parse(&word.replace(',', ".")) {
                    Some(Time { whole, billionths: 0 }) => whole.to_string(),
                    Some(Time { whole, billionths }) => format!("{whole}.{billionths:09}"),
                    None => cells::to_json(word),
                }
            }
            // The names `1.1` and `1.10` differ.
            "key" | "process" if has_decimal_comma(&word.replace('.', ",")) => text(word),
            _ if delimiter != b',' && has_decimal_comma(word) => {
                cells::to_json(&word.replace(',', "."))
            }
            "key" | "value" | "result" if !is_padded => cells::to_json(cell),
            _ => cells::to_json(word),
        })
    }

    fn finish(&mut self) -> Result<(), ProblemAtLine> {
        if let Some(line) = self.first_write_of_no_text.filter(|_| self.has_appends) {
            let text = "appends need texts, and a table cannot show that this value is one; \
                        record the history as JSON lines";
            return Err(Problem::syntax(text).at(line));
        }
        std::mem::take(&mut self.suspicions).finish()
    }
}
