//! Tables from papers, with which the measurements of a protocol are compared.

use super::{Experiment, Settings, WrongSetting, settings};

/// A table from a paper that an experiment can reproduce.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Published {
    /// Title of the table in the paper.
    pub title: &'static str,
    /// Paper that contains the table.
    pub source: &'static str,
    /// Settings that all rows have in common, as pairs of name and value.
    pub settings: &'static [(&'static str, &'static str)],
    /// Name of the parameter whose value differs from row to row.
    pub by: &'static str,
    /// Quantity in each column, and whether a measured number has to agree with the printed one.
    pub columns: &'static [(&'static str, bool)],
    /// Reason why some measured numbers need not agree with the printed ones, in a sentence.
    pub remark: &'static str,
    /// Rows of the table: the value of the parameter `by`, and the numbers exactly as they are printed.
    pub rows: &'static [(&'static str, &'static [&'static str])],
}

/// Settings to measure, with the row of a published table to compare the result with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Case {
    /// Values of all parameters of the experiment.
    pub settings: Settings,
    /// Published table, and the index of the row in it; `None` if there is nothing to compare with.
    pub row: Option<(&'static Published, usize)>,
}

impl Case {
    /// Returns the number that the published table has for a quantity, and whether the measured number has to
    /// agree with it.
    pub fn printed(&self, quantity: &str) -> Option<(&'static str, bool)> {
        let (table, row) = self.row?;
        let column = table.columns.iter().position(|(name, _)| *name == quantity)?;
        let (_, numbers) = table.rows.get(row)?;
        Some((numbers.get(column)?, table.columns[column].1))
    }
}

/// Returns the cases that a user asks for: the rows of all published tables if `is_published`, and otherwise
/// the settings in `set`.
///
/// # Errors
/// See [`settings`].
pub fn cases(
    experiment: &dyn Experiment,
    set: &[(String, String)],
    is_published: bool,
) -> Result<Vec<Case>, WrongSetting> {
    if is_published {
        return published(experiment);
    }
    let settings = settings(experiment, set)?.into_iter();
    Ok(settings.map(|settings| Case { settings, row: None }).collect())
}

/// Returns a case for each row of each published table that the experiment can reproduce.
///
/// # Errors
/// The experiment does not accept the settings of a table.
pub fn published(experiment: &dyn Experiment) -> Result<Vec<Case>, WrongSetting> {
    let mut cases = Vec::new();
    for table in experiment.published() {
        let values: Vec<_> = table.rows.iter().map(|(value, _)| *value).collect();
        let set =
            table.settings.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        let by = (table.by.to_owned(), values.join(","));
        let rows = settings(experiment, &set.chain([by]).collect::<Vec<_>>())?;
        let rows = rows.into_iter().enumerate();
        cases.extend(rows.map(|(row, settings)| Case { settings, row: Some((table, row)) }));
    }
    Ok(cases)
}

/// Whether a measured number agrees with a printed one. They agree if they differ by at most a tenth of the
/// printed number, or by at most one in its last digit.
pub fn agrees(printed: &str, measured: f64) -> bool {
    let Ok(number) = printed.parse::<f64>() else { return false };
    let decimals = printed.split_once('.').map_or(0, |(_, decimals)| decimals.len());
    let unit = 10_f64.powi(decimals as i32);
    let digits = (measured * unit).round() - (number * unit).round();
    (measured - number).abs() <= number.abs() / 10.0 || digits.abs() <= 1.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn measured_values_agree_within_a_tenth_or_the_last_printed_digit() {
        for (printed, near, far) in [
            ("16.8", [15.2, 18.4], [15.0, 18.6]),
            ("0.0012", [0.00106, 0.00134], [0.00104, 0.00136]),
            ("0.008", [0.0069, 0.0094], [0.0064, 0.0096]),
            ("38", [34.2, 41.8], [34.1, 41.9]),
        ] {
            assert!(near.iter().all(|measured| agrees(printed, *measured)), "{printed}");
            assert!(far.iter().all(|measured| !agrees(printed, *measured)), "{printed}");
        }
        assert!(!agrees("n/a", 0.0));
    }
}
