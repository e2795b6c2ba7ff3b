//! Refuses numbers that a spreadsheet may have changed. Rounding makes different values equal and consecutive
//! operations concurrent, and so hides violations.

use std::collections::BTreeMap;

use crate::error::{Problem, ProblemAtLine};
use history::short;

/// Number of digits that spreadsheets keep.
const PRECISION: usize = 15;

/// Number of digits of a date in seconds. They fill a cell, so that a spreadsheet saves no decimals.
const DATE_DIGITS: usize = 10;

const ROUNDED: &str = "seems to be rounded, as spreadsheets do with long numbers; use the original file, \
                       import its columns as text, or record JSON lines";
const GROUPED: &str = "may have a separator of thousands; save the table without such separators";

/// Suspicions that later rows can still clear.
#[derive(Default)]
pub(super) struct Suspicions {
    /// For each column with long numbers, the error about the first; `None` once one has shown all its digits.
    rounded: BTreeMap<usize, Option<ProblemAtLine>>,
    /// For the characters `.` and `,`, the error about the first time such as `1.200`; `None` once the mark
    /// has begun decimals. The key has the type of the map above, so that only one map is compiled.
    grouped: BTreeMap<usize, Option<ProblemAtLine>>,
    has_whole_time: bool,
    last_time: String,
    /// Number of times that repeat the date before them, less the number of all others.
    repeat_surplus: i64,
    first_repeat: Option<ProblemAtLine>,
}

impl Suspicions {
    /// Looks for `1.7E+18`, and for zeros in place of the last digits.
    pub fn add(&mut self, cell: &str, column: usize, line: u32) -> Result<(), ProblemAtLine> {
        let number = cell.trim_start_matches('-');
        if let Some((mantissa, exponent)) = number.split_once(['E', 'e']) {
            let (first, decimals) = mantissa.split_once(['.', ',']).unwrap_or((mantissa, "0"));
            // Without a mark and a sign, this may be hexadecimal.
            if number.contains(['.', ',', '+'])
                && [first, decimals, exponent.trim_start_matches('+')].into_iter().all(are_digits)
            {
                return Err(refusal(cell, ROUNDED, line));
            }
        }
        let whole = number.split(['.', ',']).next().unwrap_or_default();
        if whole.len() > PRECISION && are_digits(whole) && !whole.starts_with('0') {
            let first = || Some(refusal(cell, ROUNDED, line));
            let suspicion = self.rounded.entry(column).or_insert_with(first);
            suspicion.take_if(|_| whole.trim_end_matches('0').len() > PRECISION);
        }
        Ok(())
    }

    /// Looks for times such as `900` and `1.200`, whose order depends on the meaning of the mark, and for dates
    /// that have lost their decimals.
    pub fn add_time(&mut self, cell: &str, delimiter: u8, line: u32) {
        if cell == self.last_time && cell.len() == DATE_DIGITS && are_digits(cell) {
            self.repeat_surplus += 1;
            self.first_repeat.get_or_insert_with(|| refusal(cell, ROUNDED, line));
        } else {
            self.repeat_surplus -= 1;
            cell.clone_into(&mut self.last_time);
        }
        match cell.chars().find(|mark| ['.', ','].contains(mark)) {
            Some(mark) => {
                let first = || Some(refusal(cell, GROUPED, line));
                let suspicion = self.grouped.entry(mark as usize).or_insert_with(first);
                suspicion.take_if(|_| !may_be_grouped(cell, delimiter));
            }
            None => self.has_whole_time = true,
        }
    }

    /// Returns the first suspicion that the whole table has not cleared.
    pub fn finish(self) -> Result<(), ProblemAtLine> {
        let grouped = self.grouped.into_values().filter(|_| self.has_whole_time);
        let repeated = self.first_repeat.filter(|_| self.repeat_surplus >= 0);
        self.rounded.into_values().chain(grouped).flatten().next().or(repeated).map_or(Ok(()), Err)
    }
}

/// Refuses a value such as `1,200`, which would differ from 1200 in another column.
pub(super) fn refuse_grouped(cell: &str, delimiter: u8, line: u32) -> Result<(), ProblemAtLine> {
    if may_be_grouped(cell, delimiter) { Err(refusal(cell, GROUPED, line)) } else { Ok(()) }
}

pub(super) fn has_decimal_comma(cell: &str) -> bool {
    let parts = cell.trim_start_matches('-').split_once(',');
    parts.is_some_and(|(whole, decimals)| are_digits(whole) && are_digits(decimals))
}

fn may_be_grouped(cell: &str, delimiter: u8) -> bool {
    // Where commas separate cells, a point begins decimals.
    let is_mark = |mark| ",'’\u{a0}\u{202f}".contains(mark) || mark == '.' && delimiter != b',';
    let Some((first, rest)) = cell.trim_start_matches('-').split_once(is_mark) else {
        return false;
    };
    let is_first_group = are_digits(first) && first.len() <= 3 && !first.starts_with('0');
    is_first_group && rest.split(is_mark).all(|group| group.len() == 3 && are_digits(group))
}

fn are_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn refusal(cell: &str, reason: &str, line: u32) -> ProblemAtLine {
    Problem::syntax(format!("`{}` {reason}", short(cell))).at(line)
}
