//! The report of `replay` as text.

use adapter::{PROMPT_PROGRESS, Rerun};
use checker::system::Kind;
use registry::Replayed;

use super::report::ReplayReport;
use crate::protocols::output::counterexample::{ShownPath, lasso_text, steps_as_table};
use crate::protocols::output::instance::{bounds, subject};
use crate::shared::output::formatting::{and, counted, paragraph, width};
use crate::shared::output::style::plain;

pub(super) fn headline(report: &ReplayReport<'_>) -> String {
    let property = report.replayed.property;
    let name = property.name;
    let verdict = match report.repeats() {
        Some(repeats) => {
            let how = match repeats.has_way_out {
                Some(true) => "needs luck",
                Some(false) => "is never reached from the end of these steps",
                None => "is missed for ever",
            };
            format!("confirmed, `{}` {how}", repeats.goal.name)
        }
        None if report.is_confirmed() => {
            let word = if name == PROMPT_PROGRESS { "still suspected" } else { "confirmed" };
            let what = match property.kind {
                Kind::Always => "is violated",
                Kind::Sometimes => "is reached",
            };
            format!("{word}, `{name}` {what} after {}", counted(report.steps() as u64, "step"))
        }
        None => format!("the saved steps do not violate `{name}` any more"),
    };
    format!("{}: {verdict}", subject(report.instance))
}

/// Returns the text below the headline.
pub(super) fn details(report: &ReplayReport<'_>) -> String {
    if let Some(rerun) = report.rerun.filter(|rerun| !rerun.is_shown) {
        return repaired(rerun);
    }
    let bounds = paragraph("  bounds  ", &bounds(&report.instance.bounds()), width());
    if let Some(lasso) = report.lasso {
        return format!("\n{}\n{bounds}", lasso_text(lasso, width()));
    }
    let Replayed { property, prefix_steps, path, .. } = report.replayed;
    let shown = ShownPath::new(report.instance, *property, *prefix_steps, path);
    format!("\n{}\n{bounds}{}", shown.text(width()), shown.hint(width()))
}

/// Shows saved steps that do not violate their property any more.
fn repaired(rerun: &Rerun) -> String {
    let mut text = "\n".to_owned();
    let proviso = "This is one schedule. `check` explores all others.".to_owned();
    for sentence in deviations(rerun).into_iter().chain([proviso]) {
        text += &paragraph("", &sentence, width());
    }
    text + "\n" + &plain(&steps_as_table(&rerun.replayed.path, 0, width()))
}

/// Says which saved steps were not taken as they are in the file.
pub(super) fn deviations(rerun: &Rerun) -> Vec<String> {
    let sentence = |numbers: &[usize], what: &str| {
        let numbers: Vec<_> = numbers.iter().map(usize::to_string).collect();
        let word = if numbers.len() == 1 { "step" } else { "steps" };
        let numbers: Vec<_> = numbers.iter().map(String::as_str).collect();
        (!numbers.is_empty()).then(|| format!("In {word} {} of the file, {what}", and(&numbers)))
    };
    let changed = sentence(
        &rerun.changed_steps,
        "the saved message was not sent, and a similar one was delivered.",
    );
    let skipped = sentence(&rerun.skipped_steps, "the event was impossible or had no effect.");
    changed.into_iter().chain(skipped).collect()
}
