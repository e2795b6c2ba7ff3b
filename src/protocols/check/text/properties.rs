//! The verdicts on the single properties of a check, and how often each kind of event fired.

use checker::search::PropertyVerdict;

use crate::protocols::check::report::{Property, ScopeReport, kind_of};
use crate::shared::output::formatting::{
    BAD, DIM, OPEN, fitted_table, paragraph, thousands, width,
};
use crate::shared::output::style::Style;

const NOT_REACHED: &str = "not reached";

fn verdict(run: &ScopeReport<'_>, property: &Property) -> &'static str {
    if run.is_out_of_reach(property.name) { NOT_REACHED } else { property.verdict.name() }
}

/// Names the properties by their verdicts, and only counts those that were not decided.
pub(super) fn lines(run: &ScopeReport<'_>) -> String {
    let all = &run.checked.report.properties;
    let with = |wanted| all.iter().filter(move |one| verdict(run, one) == wanted);
    let line = |label: &str, text: &str, style: Style| {
        let line = paragraph(&format!("  {label:13}"), text, width());
        if line.is_empty() { line } else { format!("{style}{}{style:#}\n", line.trim_end()) }
    };
    let named = |verdict, style| {
        line(verdict, &Vec::from_iter(with(verdict).map(|one| one.name)).join("; "), style)
    };
    let open = match with(PropertyVerdict::Inconclusive.name()).count() {
        0 => String::new(),
        open => format!("{open} of the {} properties, which --verbose lists", all.len()),
    };
    [
        named(PropertyVerdict::Violated.name(), BAD),
        named(PropertyVerdict::Holds.name(), Style::default()),
        named(PropertyVerdict::Reached.name(), Style::default()),
        named(NOT_REACHED, OPEN),
        line("not decided", &open, DIM),
    ]
    .concat()
}

/// Returns a row for each property.
pub(super) fn table(run: &ScopeReport<'_>) -> String {
    let head = ["property", "kind", "verdict", "steps"].map(str::to_owned).to_vec();
    let rows = run.checked.report.properties.iter().map(|property| {
        vec![
            property.name.to_owned(),
            kind_of(property).name().to_owned(),
            verdict(run, property).to_owned(),
            run.steps_to(property).map_or_else(String::new, |steps| steps.to_string()),
        ]
    });
    let rows = fitted_table(&std::iter::once(head).chain(rows).collect::<Vec<_>>());
    let mut lines = rows.iter().map(|row| row.trim_end());
    let mut styled = format!("{DIM}{}{DIM:#}\n", lines.next().unwrap_or_default());
    for (line, property) in lines.zip(&run.checked.report.properties) {
        styled += &match property.verdict {
            _ if run.is_out_of_reach(property.name) => format!("{OPEN}{line}{OPEN:#}\n"),
            PropertyVerdict::Violated => format!("{BAD}{line}{BAD:#}\n"),
            PropertyVerdict::Inconclusive => format!("{DIM}{line}{DIM:#}\n"),
            PropertyVerdict::Holds | PropertyVerdict::Reached => format!("{line}\n"),
        };
    }
    styled
}

/// Returns a table that says how often each kind of event fired.
pub(super) fn coverage(run: &ScopeReport<'_>) -> String {
    let never = if run.checked.report.complete { "never" } else { "not yet" };
    let head = ["event", "of", "fired"].map(str::to_owned).to_vec();
    let rows = run.checked.coverage.iter().map(|covered| {
        let fired = if covered.fired == 0 { never.to_owned() } else { thousands(covered.fired) };
        let subject = covered.subject().unwrap_or_default();
        vec![covered.kind.to_owned(), subject.to_owned(), fired]
    });
    let rows = fitted_table(&std::iter::once(head).chain(rows).collect::<Vec<_>>());
    let mut lines = rows.iter().map(|row| row.trim_end());
    let mut styled = format!("{DIM}{}{DIM:#}\n", lines.next().unwrap_or_default());
    for (line, covered) in lines.zip(&run.checked.coverage) {
        styled += &match covered.fired {
            0 => format!("{OPEN}{line}{OPEN:#}\n"),
            _ => format!("{line}\n"),
        };
    }
    styled
}
