//! Tables that show a state in the words of its protocol, for protocols that no [`Picture`](crate::Picture) suits.
//!
//! This module has only the data. The explorer's page draws it.

use serde::Serialize;

use super::picture::LogEntry;

/// State of a system as a table with a row for each actor. The protocol names the title, columns and legend.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Table {
    /// Heading of the table, such as `Slots and their owners`.
    pub title: String,
    /// Explains the numbers, colours and borders in the cells; empty if they need no explanation.
    pub legend: String,
    /// Headings of the columns. The first column has the names of the actors.
    pub columns: Vec<String>,
    /// Rows, in the order of the actors.
    pub rows: Vec<TableRow>,
    /// Rings of actors, which are drawn above the table.
    pub rings: Vec<TokenRing>,
}

impl Table {
    /// Creates a table without rows. `actor` is the protocol's word for an actor, and heads the first column.
    pub fn new(title: &str, actor: &str, legend: &str) -> Table {
        Table {
            title: title.to_owned(),
            legend: legend.to_owned(),
            columns: vec![actor.to_owned()],
            rows: Vec::new(),
            rings: Vec::new(),
        }
    }

    /// Appends the row of an actor. Each cell comes with the heading of its column, and a new heading adds a column.
    /// Columns that the row does not name stay empty in it.
    pub fn push<H: Into<String>>(
        &mut self,
        name: impl Into<String>,
        cells: impl IntoIterator<Item = (H, Cell)>,
    ) {
        let mut row = TableRow { name: name.into(), cells: Vec::new() };
        for (heading, cell) in cells {
            let heading = heading.into();
            let column = self.columns[1..].iter().position(|known| *known == heading);
            let column = column.unwrap_or_else(|| {
                self.columns.push(heading);
                self.columns.len() - 2
            });
            row.cells.resize(self.columns.len() - 1, Cell::default());
            row.cells[column] = cell;
        }
        self.rows.push(row);
        let width = self.columns.len() - 1;
        self.rows.iter_mut().for_each(|row| row.cells.resize(width, Cell::default()));
    }
}

/// Row of one actor in a [`Table`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct TableRow {
    /// Name of the actor.
    pub name: String,
    /// A cell for each column after the first.
    pub cells: Vec<Cell>,
}

/// Content of one column in the row of an actor. The default is an empty cell.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Cell {
    /// The value in a few words.
    pub text: String,
    /// Further facts, in a second line.
    pub remark: String,
    /// Number that chooses the colour of the text, such as an epoch. Equal numbers have equal colours.
    pub tint: Option<u64>,
    /// Entries, which are drawn as boxes instead of the text.
    pub entries: Option<Vec<LogEntry>>,
}

impl Cell {
    /// Creates a cell with a text.
    pub fn text(text: impl ToString) -> Cell {
        Cell { text: text.to_string(), ..Cell::default() }
    }

    /// Creates a cell with a number in its own colour, such as a term.
    pub fn number(number: impl Into<u64>) -> Cell {
        let number = number.into();
        Cell::text(number).tinted(number)
    }

    /// Creates a cell with the role of an actor. Facts after a comma become the remark.
    pub fn role(role: &str) -> Cell {
        let (role, facts) = role.split_once(", ").unwrap_or((role, ""));
        Cell::text(role).with_remark(facts)
    }

    /// Creates a cell with entries. The term of an entry is its small number, and a committed one has a solid border.
    pub fn entries(entries: Vec<LogEntry>) -> Cell {
        Cell { entries: Some(entries), ..Cell::default() }
    }

    /// Gives the text the colour of a number.
    #[must_use]
    pub fn tinted(self, number: impl Into<u64>) -> Cell {
        Cell { tint: Some(number.into()), ..self }
    }

    /// Adds a fact to the remark, unless it is empty.
    #[must_use]
    pub fn with_remark(mut self, fact: impl AsRef<str>) -> Cell {
        if !self.remark.is_empty() && !fact.as_ref().is_empty() {
            self.remark += ", ";
        }
        self.remark += fact.as_ref();
        self
    }
}

/// Actors that pass a token round.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct TokenRing {
    /// Name of the ring.
    pub name: String,
    /// Names of the members, in the order in which the token visits them.
    pub members: Vec<String>,
    /// Names of the members that do not work on this ring at present.
    pub absent: Vec<String>,
    /// Name of the member to which the token is on its way; `None` if no token is in flight.
    pub token_to: Option<String>,
    /// Describes the token, or its absence, in a few words.
    pub token: String,
    /// Further tokens in flight, each as its receiver and a few words.
    pub other_tokens: Vec<(String, String)>,
}

impl TokenRing {
    /// Creates a ring without a token, on which all members work.
    pub fn new(name: String, members: Vec<String>) -> TokenRing {
        let token = "no token in flight".to_owned();
        TokenRing {
            name,
            members,
            absent: Vec::new(),
            token_to: None,
            token,
            other_tokens: Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_with_different_columns_get_empty_cells() {
        let mut table = Table::new("Keys", "site", "");
        table.push("S1", [("y", Cell::text(1))]);
        table.push("S2", [("x", Cell::text(2)), ("y", Cell::role("up, slow").with_remark("old"))]);
        assert_eq!(table.columns, ["site", "y", "x"]);
        assert_eq!(table.rows[0].cells, [Cell::text(1), Cell::default()]);
        assert_eq!(table.rows[1].cells, [Cell::text("up").with_remark("slow, old"), Cell::text(2)]);
    }
}
