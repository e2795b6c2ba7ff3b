//! The result of `measure` as text: tables with the quantities, and curves over time.

use std::time::Duration;

use explorer::{CaseView, MeasuredView, TableView, ValueView};
use registry::measure::Plan;

use super::report::MeasureReport;
use crate::shared::output::formatting::{
    BAD, BOLD, DIM, GOOD, OPEN, counted, paragraph, seconds, table as columns, thousands, width,
};
use crate::shared::runtime::error::Exit;

pub(super) fn headline(report: &MeasureReport) -> String {
    let view = &report.view;
    let words = match report.verdict() {
        Exit::Holds => view.summary,
        Exit::Violated => "the results differ from the published ones",
        Exit::Inconclusive | Exit::Failed => "inconclusive, not all runs were made",
    };
    format!("{}, {}: {words}", view.protocol, view.experiment)
}

/// Returns the text below the headline.
pub(super) fn details(MeasureReport { view, plan, took }: &MeasureReport) -> String {
    let mut text = String::new();
    let mut rest = &view.cases[..];
    while let Some(first) = rest.first() {
        let together = rest.iter().take_while(|case| case.table == first.table).count();
        let (cases, others) = rest.split_at(together);
        rest = others;
        text += "\n";
        if let Some(TableView { title, source, .. }) = first.table {
            text += &paragraph("  ", &format!("{source}, {title}"), width());
            text += "\n";
        }
        text += &cases_of_one_table(view, cases);
    }
    if view.cases.iter().any(|case| case.table.is_some()) {
        text += &agreement(view);
    }
    text += "\n";
    text += &paragraph("  ", &costs(view, plan, *took), width());
    text + &paragraph("  ", &format!("Method: {}", view.method), width())
}

/// Shows cases that all belong to the same published table, or all to none: the parameters that they have in
/// common, a row of numbers for each case, and the curves.
fn cases_of_one_table(view: &MeasuredView, cases: &[CaseView]) -> String {
    let settings = |case: &CaseView| case.settings.0.clone();
    let first = settings(&cases[0]);
    let is_same = |(name, value): &(&str, String)| {
        cases.iter().all(|case| case.settings.0.iter().any(|(n, v)| n == name && v == value))
    };
    let (same, varied): (Vec<_>, Vec<_>) = first.into_iter().partition(is_same);
    let varied: Vec<_> = varied.into_iter().map(|(name, _)| name).collect();
    let same: Vec<_> = same.iter().map(|(name, value)| format!("{name} {value}")).collect();
    let mut text = paragraph("  ", &same.join(", "), width()) + "\n";

    let names = view.quantities.iter().map(|quantity| quantity.name);
    let units = view.quantities.iter().map(|quantity| quantity.unit);
    let blank = varied.iter().map(|_| "");
    let row = |cells: &mut dyn Iterator<Item = &str>| cells.map(str::to_owned).collect();
    let mut rows: Vec<Vec<String>> =
        vec![row(&mut varied.iter().copied().chain(names)), row(&mut blank.chain(units))];
    let label = |case: &CaseView| -> Vec<String> {
        let own = settings(case).into_iter().filter(|(name, _)| varied.contains(name));
        own.map(|(_, value)| value).collect()
    };
    for case in cases {
        let values = case.values.iter().map(mean_with_margin);
        rows.push(label(case).into_iter().chain(values).collect());
    }
    let table = columns(&rows);
    let (head, body) = table.split_once('\n').unwrap_or((&table, ""));
    text += &format!("{BOLD}{head}{BOLD:#}\n{body}");
    if cases.iter().all(|case| case.runs == 0) {
        return text;
    }
    text + &curves(view, cases, &|case| label(case).join(" "))
}

/// Formats a mean with its margin, and the published number in brackets. `✗` marks a mean that disagrees with
/// the published number.
fn mean_with_margin(value: &ValueView) -> String {
    let margin = value.margin.filter(|margin| *margin > 0.0);
    let digits = digits(value.mean, margin);
    let margin = margin.map_or(String::new(), |margin| format!(" ±{margin:.digits$}"));
    let printed = value.printed.map_or(String::new(), |printed| format!(" ({printed})"));
    let mark = if value.agrees == Some(false) { " ✗" } else { "" };
    format!("{:.digits$}{margin}{printed}{mark}", value.mean)
}

/// Returns the number of decimals to print, so that only significant digits are shown. A mean with a margin
/// of error ends at the first significant digit of the margin, or one digit later if that digit is 1 or 2. A
/// mean without a margin has four significant digits.
fn digits(mean: f64, margin: Option<f64>) -> usize {
    let is_whole = margin.is_none() && mean.fract() == 0.0;
    let number = margin.unwrap_or(mean.abs());
    if is_whole || number == 0.0 {
        return 0;
    }
    let magnitude = number.log10().floor();
    let first = number / 10_f64.powf(magnitude);
    let significant = match margin {
        None => 4.0,
        Some(_) if first < 3.0 => 2.0,
        Some(_) => 1.0,
    };
    (significant - 1.0 - magnitude).clamp(0.0, 9.0) as usize
}

/// Characters that are filled from below by 0 to 8 eighths.
const BLOCKS: [char; 9] = [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

/// Height in lines of a curve that is drawn alone. If there are several curves, each has one line.
const HEIGHT: usize = 6;

/// Draws the curves of all cases above a common time axis.
fn curves(view: &MeasuredView, cases: &[CaseView], label: &dyn Fn(&CaseView) -> String) -> String {
    let curve = view.curve;
    let end = cases.iter().map(|case| rises_until(&case.points)).max().unwrap_or(0).max(1);
    let labels: Vec<_> = cases.iter().map(label).collect();
    let indent = labels.iter().map(|label| label.chars().count()).max().unwrap_or(0);
    let room = width().min(100).saturating_sub(indent + 12).clamp(10, 72);
    // If there are more columns than points, each point takes the same number of columns.
    let columns = if end < room { (room / (end + 1)) * (end + 1) } else { room };
    let height = if cases.len() == 1 { HEIGHT } else { 1 };
    let mut text = format!("\n  {DIM}{}, by {}{DIM:#}\n", curve.share, curve.unit);
    for (case, label) in cases.iter().zip(&labels) {
        let share = |column: usize| {
            let place = (column * (end + 1) / columns).min(case.points.len().saturating_sub(1));
            case.points.get(place).copied().unwrap_or(0.0)
        };
        let last = case.points.last().copied().unwrap_or(0.0);
        for line in (0..height).rev() {
            let block = |column| {
                let eighths = (share(column) * 8.0 * height as f64).round() as usize;
                BLOCKS[eighths.saturating_sub(8 * line).min(8)]
            };
            let drawn: String = (0..columns).map(block).collect();
            let (label, last) = match line {
                0 => (&**label, format!(" {} %", percent(last))),
                _ => ("", String::new()),
            };
            text += format!("  {label:indent$}  {drawn}{last}").trim_end();
            text += "\n";
        }
    }
    let last = thousands((end as u64) * u64::from(curve.step));
    text + &format!("  {:indent$}  {DIM}0{last:>rest$}{DIM:#}\n", "", rest = columns - 1)
}

/// Formats a share in percent, rounded down, so that only a complete share is shown as 100.
fn percent(share: f64) -> String {
    let decimals = usize::from(share > 0.99 && share < 1.0);
    let unit = 10_f64.powi(decimals as i32);
    format!("{:.decimals$}", (share * 100.0 * unit).floor() / unit)
}

/// Returns the index of the first point at which a curve has nearly reached its last value.
fn rises_until(points: &[f64]) -> usize {
    /// Less than half of the smallest step that is drawn, which is 1/48 of the height.
    const NEARLY: f64 = 0.005;
    let last = points.last().copied().unwrap_or(0.0);
    points.iter().position(|point| last - point < NEARLY).unwrap_or(0)
}

/// Says whether the measured numbers agree with the published ones.
fn agreement(view: &MeasuredView) -> String {
    let values = || view.cases.iter().flat_map(|case| &case.values);
    let judged = values().filter(|value| value.agrees.is_some()).count();
    let wrong = values().filter(|value| value.agrees == Some(false)).count();
    let near = "within 10 % of the published number, or within one unit of its last digit";
    let (style, verdict) = match (view.complete, wrong) {
        (false, _) => (OPEN, "Not all runs were made.".to_owned()),
        (true, 0) => {
            (GOOD, format!("All {judged} numbers that are compared agree: each is {near}."))
        }
        (true, wrong) => {
            (BAD, format!("Of {judged} numbers that are compared, {wrong} (✗) are not {near}."))
        }
    };
    let mut remarks: Vec<&str> = view.cases.iter().filter_map(|c| Some(c.table?.remark)).collect();
    remarks.dedup();
    let text =
        format!("The numbers in brackets are from the paper. {verdict} {}", remarks.join(" "));
    format!("\n{style}{}{style:#}", paragraph("  ", text.trim_end(), width()))
}

/// Returns the number of runs, the seed, and the time that the measurement took.
fn costs(view: &MeasuredView, plan: &Plan, took: Duration) -> String {
    let planned = counted(plan.runs.into(), "run");
    let threads = counted(plan.threads as u64, "thread");
    let took = seconds(took.as_secs_f64());
    if view.cases.iter().all(|case| case.runs == 0) {
        return format!(
            "No run has ended in {took} on {threads}: allow more time with `--time-limit`."
        );
    }
    let least = thousands(view.cases.iter().map(|case| case.runs).min().unwrap_or(0).into());
    let runs = match (view.complete, view.cases.len()) {
        (true, 1) => planned,
        (true, _) => format!("{planned} for each row"),
        (false, 1) => format!("only {least} of {planned} were made"),
        (false, _) => format!("in some rows, only {least} of {planned} were made"),
    };
    format!(
        "{runs}, with seed {}; {took} on {threads}. ± is the margin at a confidence of 95 %.",
        view.seed
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_have_only_significant_decimals() {
        let text = |mean, margin| {
            let value =
                ValueView { mean, margin, least: 0.0, most: 0.0, printed: None, agrees: None };
            mean_with_margin(&value)
        };
        assert_eq!(text(0.175_23, Some(0.002_13)), "0.1752 ±0.0021");
        assert_eq!(text(0.175_23, Some(0.004_13)), "0.175 ±0.004");
        assert_eq!(text(312.7, Some(41.2)), "313 ±41");
        assert_eq!(text(1_024.0, Some(0.0)), "1024");
        assert_eq!(text(16.813, None), "16.81");
    }

    #[test]
    fn a_curve_is_drawn_only_until_it_stops_rising() {
        assert_eq!(rises_until(&[0.0, 0.5, 0.799, 0.8, 0.8]), 2);
        assert_eq!(rises_until(&[1.0]), 0);
        assert_eq!(rises_until(&[]), 0);
    }
}
