//! Formats small pieces of text: numbers, units, wrapped lines, tables, and words for a shell.

use std::io::IsTerminal;

use anstyle::AnsiColor;
use textwrap::core::display_width;

use super::style::{Style, one_line};

pub const BOLD: Style = Style(anstyle::Style::new().bold());
pub(crate) const DIM: Style = Style(anstyle::Style::new().dimmed());
pub(crate) const GOOD: Style = Style(AnsiColor::Green.on_default().bold());
pub(crate) const BAD: Style = Style(AnsiColor::Red.on_default().bold());
pub(crate) const OPEN: Style = Style(AnsiColor::Yellow.on_default().bold());
pub(crate) const ERROR: Style = BAD;
pub(crate) const HINT: Style = Style(AnsiColor::Cyan.on_default().bold());

/// Formats 1234567 as `1,234,567`.
pub fn thousands(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// Formats 1234567 as `1.2M`.
pub(crate) fn rounded(number: u64) -> String {
    match number as f64 {
        n if n < 1e4 => number.to_string(),
        n if n < 1e6 => format!("{:.0}k", n / 1e3),
        n => format!("{:.1}M", n / 1e6),
    }
}

/// Formats a number with its noun: `1 step`, `2 steps`, `1,000 steps`.
pub fn counted(number: u64, noun: &str) -> String {
    format!("{} {noun}{}", thousands(number), if number == 1 { "" } else { "s" })
}

/// Formats a time in seconds, or in minutes and seconds from two minutes on.
pub fn seconds(seconds: f64) -> String {
    match seconds {
        s if s < 10.0 => format!("{s:.2} s"),
        s if s < 120.0 => format!("{s:.1} s"),
        s => format!("{} min {} s", s as u64 / 60, s as u64 % 60),
    }
}

/// Formats a number of bytes with a binary unit such as KiB or MiB.
pub fn bytes(bytes: u64) -> String {
    bytesize::ByteSize::b(bytes).display().iec().to_string()
}

/// Formats a probability with two significant digits, such as `1.2e-9`.
pub(crate) fn probability(probability: f64) -> String {
    if probability == 0.0 { "0".to_owned() } else { format!("{probability:.1e}") }
}

/// Joins words to `a`, `a and b`, or `a, b and c`.
pub(crate) fn and(words: &[&str]) -> String {
    match words {
        [] => String::new(),
        [one] => (*one).to_owned(),
        [most @ .., last] => format!("{} and {last}", most.join(", ")),
    }
}

/// Returns the maximum width of a line in columns, also for output that goes to no terminal.
pub fn width() -> usize {
    const WITHOUT_A_TERMINAL: usize = 120;
    terminal_width().unwrap_or(WITHOUT_A_TERMINAL)
}

/// Returns the value of the variable `COLUMNS`, or else the width of the terminal if there is one.
fn terminal_width() -> Option<usize> {
    const LEAST: usize = 40;
    const MOST: usize = 200;
    let asked = std::env::var("COLUMNS").ok().and_then(|columns| columns.parse().ok());
    let terminal = || {
        let size = std::io::stdout().is_terminal().then(terminal_size::terminal_size).flatten();
        size.map(|(width, _)| usize::from(width.0))
    };
    asked.or_else(terminal).map(|width| width.clamp(LEAST, MOST))
}

/// Breaks the lines that are longer than the terminal, and indents their rest. Without a terminal, lines stay whole,
/// so that a program finds a verdict in one line. Commands are left to [`command_lines`].
pub(crate) fn within_terminal(text: &str) -> String {
    let Some(width) = terminal_width() else { return text.to_owned() };
    let fit = |line: &str| {
        if display_width(line) <= width || line.ends_with(" \\") {
            return line.to_owned();
        }
        let indent = " ".repeat(line.len() - line.trim_start().len() + 2);
        textwrap::fill(line, wrapping(width).subsequent_indent(&indent).break_words(false))
    };
    text.split('\n').map(fit).collect::<Vec<_>>().join("\n")
}

/// Formats a command, indented by two spaces. A command that is longer than the terminal is broken before options,
/// with backslashes, so that it can be copied.
pub(crate) fn command_lines(command: &str) -> String {
    let width = terminal_width().unwrap_or(usize::MAX);
    let (mut text, mut line) = (String::new(), " ".to_owned());
    // The end of the command needs no room for a backslash.
    let mut rest = command;
    while !rest.is_empty() {
        let is_unquoted = |at: &usize| rest[..*at].matches('\'').count().is_multiple_of(2);
        let options = rest.match_indices(" --").map(|(at, _)| at).find(is_unquoted);
        let (piece, after) = rest.split_at(options.unwrap_or(rest.len()));
        let needed = display_width(piece) + if after.is_empty() { 1 } else { 3 };
        if !line.trim().is_empty() && display_width(&line).saturating_add(needed) > width {
            text += &format!("{line} \\\n");
            line = "   ".to_owned();
        }
        line += &format!(" {piece}");
        rest = after.trim_start();
    }
    text + &line + "\n"
}

/// Wraps a paragraph. Its first line begins with `first`, and the others are indented by the same width.
pub fn paragraph(first: &str, text: &str, width: usize) -> String {
    if text.is_empty() {
        return String::new();
    }
    let rest = " ".repeat(display_width(first));
    let options = wrapping(width.min(100)).initial_indent(first).subsequent_indent(&rest);
    textwrap::fill(text, options).replace(UNBROKEN, " ") + "\n"
}

/// Formats one of the facts below a verdict, or nothing if `text` is empty.
pub(crate) fn fact(label: &str, text: &str) -> String {
    paragraph(&format!("  {label:<12}"), text, width())
}

/// A space at which [`paragraph`] does not break the line, and which it prints as an ordinary space.
pub(crate) const UNBROKEN: char = '\u{a0}';

/// Wraps a text to lines of at most `width` columns.
pub(crate) fn wrapped(text: &str, width: usize) -> Vec<String> {
    textwrap::wrap(text, wrapping(width)).into_iter().map(|line| line.into_owned()).collect()
}

/// Options for wrapping. Lines are not broken at hyphens, so that users can copy names and options.
fn wrapping<'a>(width: usize) -> textwrap::Options<'a> {
    textwrap::Options::new(width).word_splitter(textwrap::WordSplitter::NoHyphenation)
}

/// Pads a text with spaces on the right.
pub(crate) fn padded(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(display_width(text))))
}

/// Formats rows as a table, indented by two spaces. Each column is as wide as its widest cell.
pub fn table(rows: &[Vec<String>]) -> String {
    table_rows(rows, usize::MAX).concat()
}

/// Formats a [`table`] within the [`width`], and returns the lines of each row.
pub(crate) fn fitted_table(rows: &[Vec<String>]) -> Vec<String> {
    table_rows(rows, width())
}

/// Indentation of the later lines of a cell, which would otherwise look like new rows.
const CONTINUED: &str = "  ";

/// Returns the lines of each row. While the table is too wide, narrows the column that has most room to give, and
/// wraps its cells between words.
fn table_rows(rows: &[Vec<String>], width: usize) -> Vec<String> {
    let columns = 0..rows.iter().map(Vec::len).max().unwrap_or(0);
    let widest = |measure: fn(&str) -> usize| -> Vec<usize> {
        let cells = |column: usize| rows.iter().filter_map(move |row| row.get(column));
        columns.clone().map(|one| cells(one).map(|cell| measure(cell)).max().unwrap_or(0)).collect()
    };
    let mut widths = widest(display_width);
    let least = widest(|cell| {
        let later = cell.split(' ').skip(1).map(|word| display_width(word) + CONTINUED.len());
        later.chain(cell.split(' ').next().map(display_width)).max().unwrap_or(0)
    });
    while widths.iter().map(|column| column + 2).sum::<usize>() > width {
        let roomy = columns.clone().filter(|&one| widths[one] > least[one]);
        let Some(column) = roomy.max_by_key(|&one| widths[one] - least[one]) else { break };
        widths[column] -= 1;
    }
    let lines = |row: &Vec<String>| {
        let fit = |(cell, width): (&String, &usize)| match display_width(cell) <= *width {
            true => vec![one_line(cell)],
            false => {
                let lines = textwrap::wrap(cell, wrapping(*width).subsequent_indent(CONTINUED));
                lines.into_iter().map(|line| line.into_owned()).collect()
            }
        };
        let cells: Vec<Vec<String>> = row.iter().zip(&widths).map(fit).collect();
        let line = |index: usize| {
            let parts = cells.iter().map(|lines| lines.get(index).map_or("", String::as_str));
            let parts: Vec<_> = parts.zip(&widths).map(|(part, w)| padded(part, *w)).collect();
            format!("  {}", parts.join("  ")).trim_end().to_owned() + "\n"
        };
        (0..cells.iter().map(Vec::len).max().unwrap_or(1)).map(line).collect()
    };
    rows.iter().map(lines).collect()
}

/// Quotes a word for a shell if it needs quotes.
pub fn shell_word(word: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "_-./=:,@%+".contains(c);
    if !word.is_empty() && word.chars().all(plain) {
        word.to_owned()
    } else {
        base::terminal::single_quoted(word)
    }
}

/// Greatest number of names in one list of the text; the JSON has all of them.
pub(crate) const MOST_NAMES: usize = 12;

/// Joins names by commas, and counts those beyond [`MOST_NAMES`].
pub(crate) fn listed(names: impl IntoIterator<Item = String>) -> String {
    let names: Vec<String> = names.into_iter().collect();
    match names.len().saturating_sub(MOST_NAMES) {
        0 => names.join(", "),
        more => format!("{}, and {more} more", names[..MOST_NAMES].join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_have_thousands_separators_or_are_rounded() {
        let numbers = [0, 999, 1_000, 433_389, 1_234_567];
        assert_eq!(numbers.map(thousands), ["0", "999", "1,000", "433,389", "1,234,567"]);
        assert_eq!(numbers.map(rounded), ["0", "999", "1000", "433k", "1.2M"]);
    }

    #[test]
    fn words_are_quoted_for_a_shell() {
        let words = ["a-b.json", "my file", "it's", ""];
        assert_eq!(words.map(shell_word), ["a-b.json", "'my file'", r"'it'\''s'", "''"]);
    }

    #[test]
    fn columns_with_non_ascii_characters_are_aligned() {
        let rows = [["é", "x"], ["long", "y"]].map(|row| row.map(str::to_owned).to_vec());
        assert_eq!(table(&rows), "  é     x\n  long  y\n");
    }

    #[test]
    fn a_wide_table_wraps_the_cells_that_have_several_words() {
        let rows = [["long-name", "one two three"].map(str::to_owned).to_vec()];
        assert_eq!(table_rows(&rows, 20), ["  long-name  one two\n               three\n"]);
    }
}
