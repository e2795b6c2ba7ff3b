//! The parts of a check's report that are about its checkpoint, its disk and its processes.

use checker::Engine;
use checker::search::Cut;
use checker::search::scale::Accident;

use crate::protocols::check::report::ScopeReport;
use crate::shared::output::formatting::{bytes, counted, paragraph, thousands, width};

/// Returns the lines that say what was restored, saved and sent. Empty for a search without these options, and if a
/// process was lost with its figures.
pub(super) fn cost(run: &ScopeReport<'_>) -> String {
    let facts = run.scale.filter(|facts| !matches!(facts.accident, Some(Accident::ProcessLost(_))));
    let Some(facts) = facts else { return String::new() };
    let per_state = |all: u64| all as f64 / run.checked.report.explored.max(1) as f64;
    let mut lines = Vec::new();
    if facts.processes > 1 {
        let (count, sent) = (facts.processes, facts.sent_bytes);
        let each = per_state(sent);
        lines.push(format!(
            "{count} processes sent {}, {each:.1} bytes for each explored state",
            bytes(sent)
        ));
    }
    if let Some(directory) = run.asked.scale.resumes_from() {
        let (size, each) = (bytes(facts.disk_bytes), per_state(facts.disk_bytes));
        lines.push(format!("{size} on disk, {each:.1} bytes for each explored state"));
        if facts.restored_levels > 0 {
            let (levels, states) =
                (counted(facts.restored_levels.into(), "level"), thousands(facts.restored_states));
            lines.push(format!(
                "{levels} with {states} states came from the checkpoint in {}",
                directory.display()
            ));
        }
    }
    lines.iter().map(|line| paragraph("  ", line, width())).collect()
}

/// Says in a few words why an accident has ended the search.
pub(super) fn end_reason(accident: &Accident) -> &'static str {
    match accident {
        Accident::DiskFull(_) => "the disk was full",
        Accident::ProcessLost(_) => "a process was lost",
        _ => "a file has failed",
    }
}

/// Says what has happened, and what the user can do about it.
pub(super) fn advice(accident: &Accident) -> String {
    let remedy = match accident {
        Accident::DiskFull(_) => " Make room, or move the directory to a larger disk.",
        _ => "",
    };
    format!("The search could not go on: {accident}.{remedy}")
}

/// Says what the disk can do for a search that has reached its limit on memory. `None` for other searches.
pub(super) fn about_memory(run: &ScopeReport<'_>) -> Option<String> {
    let report = &run.checked.report;
    let text = match run.asked.scale.disk {
        _ if report.cut != Some(Cut::Memory)
            || report.engine != Engine::Quorate
            || run.options.exact =>
        {
            return None;
        }
        Some(_) => {
            "The visited states are on disk, but the distinct states of single actors must fit into memory."
        }
        None => "A new search with `--disk DIR` keeps the visited states on disk.",
    };
    Some(text.to_owned())
}

/// Says whether a search that has ended early can be continued. `None` for a search without these options.
pub(super) fn continuation(run: &ScopeReport<'_>) -> Option<String> {
    run.scale?;
    Some(match run.asked.scale.resumes_from() {
        Some(directory) => format!(
            "The same command continues from the last complete level in {}, also with other limits.",
            directory.display()
        ),
        None => "With `--checkpoint DIR`, a later run would continue from the last complete level."
            .to_owned(),
    })
}
