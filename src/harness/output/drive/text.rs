//! The report of `drive` as text: the verdict, a difference with its steps, and how much was asked and compared.

use std::collections::BTreeMap;
use std::time::Duration;

use checker::Verdict;
use checker::search::Cut;
use drive::{Paths, Repeated};

use super::report::DriveReport;
use crate::protocols::output::counterexample::steps_as_table;
use crate::protocols::output::instance::bounds;
use crate::shared::output::formatting::{
    BAD, BOLD, MOST_NAMES, and, bytes, counted, listed, paragraph, seconds, thousands, width,
};
use crate::shared::output::outcome::{Check, Outcome};

/// Headings of the rows that say what a verdict leaves out.
const GAPS: [&str; 5] = ["not asked", "not shown", "ignored", "allowed", "left out"];

/// Returns the text of the report, and its test case for JUnit.
pub(super) fn outcome(report: &DriveReport<'_>) -> Outcome {
    let (mut text, mut not_checked) = ("\n".to_owned(), Vec::new());
    if let Some(failure) = report.difference {
        text +=
            &format!("{}\n{}\n", difference(failure), steps_as_table(&failure.path, 0, width()));
    }
    for (heading, content) in rows(report) {
        text += &paragraph(&format!("  {heading:10}"), &content, width());
        if GAPS.contains(&heading) && !content.is_empty() {
            not_checked.push(format!("what was {heading}: {content}"));
        }
    }
    if let Some(command) = &report.replay {
        text += &format!("\n{BOLD}To run these steps again:{BOLD:#}\n  {command}\n");
    }
    let (name, verdict) = ("the servers do the same as the model", report.verdict.into());
    let check = Check::new(&report.subject, &report.class, name, Some(verdict));
    Outcome { not_checked, ..Outcome::new(headline(report), text) }
        .with(Check { took: Duration::from_secs_f64(report.total_seconds), ..check })
}

fn headline(report: &DriveReport<'_>) -> String {
    let servers =
        report.bug.map_or("the servers".to_owned(), |bug| format!("servers with the bug `{bug}`"));
    let verdict = match (report.difference, report.verdict) {
        (Some(failure), _) => {
            let steps = counted(failure.path.len() as u64, "step");
            let is_changed = matches!(failure.repeated, Repeated::Changed(_));
            let besides = if is_changed { ", and are not deterministic" } else { "" };
            format!("{servers} differ from the model after {steps}{besides}")
        }
        (None, Verdict::Holds) => {
            let all = match report.is_replay {
                true => counted(report.paths.steps, "saved step"),
                false => counted(report.questions, "question"),
            };
            let but =
                if report.used_rules().is_empty() { "" } else { ", apart from what is allowed" };
            format!("{servers} do the same as the model in all {all}{but}")
        }
        (None, _) => format!("inconclusive, {}", open_reason(report)),
    };
    format!("{}, scope {}: {verdict}", report.protocol, report.scope)
}

/// Says why a run without a difference has no verdict.
fn open_reason(report: &DriveReport<'_>) -> String {
    let (not_compared, unreached) = (&report.not_compared, report.questions - report.asked);
    match report.limit_reached {
        Some(Cut::Interrupt) => "interrupted".to_owned(),
        Some(limit) => format!("--{limit} was reached"),
        None if !not_compared.is_empty() && not_compared.len() == report.events.len() => {
            "nothing was compared: no answer had `sent`, or a field of the model in `state`"
                .to_owned()
        }
        None if !not_compared.is_empty() => {
            format!("nothing was compared for {}", and(not_compared))
        }
        None if unreached > 0 => format!(
            "{} of {} could not be reached",
            thousands(unreached),
            counted(report.questions, "question")
        ),
        None => report.doubt.clone().unwrap_or_else(|| "a path ended early".to_owned()),
    }
}

/// Returns the rows below the verdict, each with its heading. Empty rows are not printed.
fn rows(report: &DriveReport<'_>) -> Vec<(&'static str, String)> {
    let fields = report.fields.clone();
    let mut rows = vec![("bounds", bounds(&report.bounds.0))];
    if report.questions > 0 {
        let (asked, all) = (thousands(report.asked), counted(report.questions, "question"));
        let stale = counted(report.stale_deliveries, "stale message");
        let ignored =
            (report.ignored_events > 0).then(|| counted(report.ignored_events, "ignored event"));
        rows.push((
            "asked",
            listed([format!("{asked} of {all}"), stale].into_iter().chain(ignored)),
        ));
        rows.push(("paths", paths(report.paths)));
    }
    rows.extend(report.seed.map(|seed| ("walks", format!("{}; seed {seed}", paths(report.walks)))));
    rows.push(("not sent", with_counts(report.never_sent, "path")));
    rows.push(("not asked", with_counts(report.unreached, "question")));
    if !report.events.is_empty() {
        let (messages, values) = (report.compared_messages, report.compared_values);
        rows.push((
            "compared",
            format!("{} and {}", counted(messages, "message"), counted(values, "value")),
        ));
    }
    let silent: u64 = report.events.values().map(|counts| counts.without_messages).sum();
    let silent = (silent > 0).then(|| format!("the messages of {}", counted(silent, "step")));
    rows.push(("not shown", listed(silent.into_iter().chain(fields.left_out))));
    if !fields.unknown.is_empty() {
        rows.push(("ignored", format!("not in the model: {}", listed(fields.unknown))));
    }
    rows.push(("allowed", with_counts(&report.used_rules(), "time")));
    if report.verdict == Verdict::Holds && !report.is_replay {
        rows.push((
            "left out",
            "which timers are set, events within a step, and larger scopes".to_owned(),
        ));
        rows.push(("unneeded", listed(report.unused_rules())));
    }
    if let Some((path, rules)) = report.suggested {
        let rules = counted(rules as u64, "new rule");
        rows.push(("suggested", format!("{rules} in {}", path.display())));
    }
    let (all, waiting) = (seconds(report.total_seconds), seconds(report.adapter_seconds));
    rows.push((
        "took",
        format!(
            "{all}, {waiting} of it in the adapter, {} at the peak",
            bytes(report.peak_memory_bytes)
        ),
    ));
    rows
}

fn paths(paths: Paths) -> String {
    let mut text = format!("{} with {}", thousands(paths.count()), counted(paths.steps, "step"));
    if paths.same < paths.count() {
        let ends = [
            (paths.same, "the same"),
            (paths.differing, "different"),
            (paths.ended_early, "ended early"),
        ];
        let ends = ends.iter().filter(|(count, _)| *count > 0);
        text += &format!(
            ": {}",
            listed(ends.map(|(count, end)| format!("{} {end}", thousands(*count))))
        );
    }
    text
}

fn with_counts(counts: &BTreeMap<String, u64>, noun: &str) -> String {
    listed(counts.iter().map(|(name, count)| format!("{name} ({})", counted(*count, noun))))
}

/// Draws the steps with the states of the model, and says what the server did instead in the last one.
fn difference(failure: &drive::Failure) -> String {
    let sentence = |text: &str| paragraph("", text, width());
    let mut text = sentence(&match failure.path.steps.last() {
        Some((event, _)) => {
            format!(
                "The table below shows the model. The servers differ in step {}, \"{}\":",
                failure.path.len(),
                event.label
            )
        }
        None => "The servers differ from the model when they start:".to_owned(),
    });
    for difference in failure.differences.iter().take(MOST_NAMES) {
        let line = paragraph("  ", &format!("{}.", difference.sentence), width());
        text += &format!("{BAD}{}{BAD:#}\n", line.trim_end());
    }
    if let more @ 1.. = failure.differences.len().saturating_sub(MOST_NAMES) {
        text += &format!("  and {} more, which --save writes.\n", thousands(more as u64));
    }
    if failure.is_stale {
        text += &sentence("In the model, this message does not change the state of its receiver.");
    }
    match &failure.repeated {
        Repeated::Same => {}
        Repeated::Changed(instead) => {
            text += &sentence(&format!(
                "The servers are not deterministic. When these steps were run again, {instead}. Look for clocks, \
                 random numbers, threads, and data that `begin` does not reset."
            ));
        }
        Repeated::NotTried => {
            text += &sentence("The run was stopped before these steps were shortened and repeated.")
        }
    }
    text
}
