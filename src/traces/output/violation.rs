//! Shows a violation as text: the operations with bars for their times, and the reason.

use consistency::judge::KeyStates;
use explanations::{Row, ShortReason};
use history::{History, Operation};
use linearize::Core;

use super::contradiction_explanation::{MOST_EXPLAINED, describe, explain, label};
use crate::shared::output::formatting::{BOLD, DIM, counted, paragraph, width};

/// Names the last operations that contradict each other, as the end of a line with the verdict.
pub(super) fn in_one_line(history: &History, places: &[u32]) -> String {
    let reason = ShortReason::naming(history, places, describe);
    reason.map_or_else(String::new, |reason| format!(". {}", reason.sentence))
}

/// Shows the sentence of a reason as a paragraph of its own.
pub(super) fn sentence(reason: &ShortReason) -> String {
    format!("\n{BOLD}{}{BOLD:#}\n", paragraph("", &reason.sentence, width()).trim_end())
}

/// Shows the reason for a violation in one sentence, and the operations that it names.
pub(super) fn short_reason(history: &History, reason: &ShortReason) -> String {
    let of = |place: &u32| &history.operations[*place as usize];
    let extent = |row: &Row| {
        let all = || row.operations.iter().map(of);
        (all().map(|one| one.call).min().unwrap_or(0), all().map(Operation::end).max().unwrap_or(0))
    };
    let mut text = sentence(reason) + "\n";
    let extents: Vec<_> = reason.rows.iter().map(extent).collect();
    for (row, bar) in reason.rows.iter().zip(bars(&extents)) {
        let (Some(&first), Some(&last)) =
            (row.operations.iter().min(), row.operations.iter().max())
        else {
            continue;
        };
        let (what, place) = match &row.summary {
            Some(summary) => {
                let [first, last] =
                    [first, last].map(|place| recorded_place(history, place).replacen(", ", "", 1));
                let first = if first.is_empty() { "the beginning".to_owned() } else { first };
                (summary.clone(), format!("from {first} to {last}"))
            }
            None => (describe(history, of(&first)), whereabouts(history, first, false)),
        };
        text += &format!("  {bar}  {what} {DIM}({place}){DIM:#}\n");
    }
    text
}

/// Shows the operations that violate the consistency level that the user asked for with `--level`.
pub(super) fn broken_level(history: &History, places: &[u32]) -> String {
    if places.is_empty() {
        let sentence = "No order of the operations satisfies this level, but there is no small \
                        group of operations that shows this.";
        return format!("\n{}", paragraph("  ", sentence, width()));
    }
    let many = if places.len() == 1 {
        "This operation contradicts"
    } else {
        "These operations contradict"
    };
    let mut text = format!(
        "\n{BOLD}{many} this consistency level, whatever the other operations returned:{BOLD:#}\n\n"
    );
    let mut places = places.to_vec();
    places.sort_by_key(|&place| (history.operations[place as usize].call, place));
    text += &draw_operations(history, &places, true);
    text
}

/// Shows the operations that contradict each other, with bars for their times, and explains why they cannot
/// be ordered.
pub(super) fn contradiction(history: &History, core: &Core) -> String {
    let operations: Vec<&Operation> =
        core.operations.iter().map(|&place| &history.operations[place as usize]).collect();
    let proviso = match history.is_verbatim() {
        true => "even if the others took effect later or never",
        false => "whatever the other operations returned",
    };
    let mut text = match operations.len() {
        1 => format!("\n{BOLD}This operation is impossible, {proviso}:{BOLD:#}\n"),
        many => format!("\n{BOLD}These {many} operations cannot be ordered, {proviso}:{BOLD:#}\n"),
    };
    let is_of_one_key = operations.iter().all(|operation| operation.key == operations[0].key);
    if let Some(key) = operations.first().and_then(|o| o.key).filter(|_| is_of_one_key) {
        text += &format!("{DIM}  (key {}){DIM:#}\n", history.names.show(history.names.key(key)));
    }
    text += "\n";
    text += &draw_operations(history, &core.operations, !is_of_one_key);
    text += "\n";
    for sentence in explain(history, core) {
        text += &paragraph("  ", &sentence, width());
    }
    text
}

/// Shows the last changes of a model's state before the first operation that does not fit.
pub(super) fn last_steps(history: &History, found: &KeyStates) -> Option<String> {
    /// Only the last changes matter for the operation that does not fit.
    const MOST_SHOWN: usize = 4;
    let refused = found.unexplained?;
    let operation = |word: &str, place: u32| {
        let text = describe(history, &history.operations[place as usize]);
        format!("  {word:8} {text} {DIM}({}){DIM:#}\n", whereabouts(history, place, false))
    };
    let state = |index: u32| format!("  state    {}\n", found.states[index as usize]);
    let changes = Vec::from_iter(found.changes.iter().filter(|one| one.before != one.after));
    let shown = &changes[changes.len().saturating_sub(MOST_SHOWN)..];
    let mut text = format!("\n{BOLD}One order of the operations gets this far:{BOLD:#}\n\n");
    text += &state(shown.first().map_or(0, |first| first.before));
    text.extend(shown.iter().flat_map(|one| [operation("step", one.operation), state(one.after)]));
    Some(text + &operation("refused", refused))
}

/// Returns a line for each operation, with a bar that shows its call and its return.
pub(super) fn draw_operations(history: &History, places: &[u32], has_keys: bool) -> String {
    let left_out = places.len().saturating_sub(MOST_EXPLAINED);
    // If there are too many operations, only the last ones are shown, because users most likely look for
    // these.
    let operations: Vec<&Operation> =
        places[left_out..].iter().map(|&place| &history.operations[place as usize]).collect();
    let mut text = String::new();
    if left_out > 0 {
        text += &format!("  … {} before them\n", counted(left_out as u64, "operation"));
    }
    let extents: Vec<_> = operations.iter().map(|one| (one.call, one.end())).collect();
    for (index, (operation, bar)) in operations.iter().zip(bars(&extents)).enumerate() {
        text += &format!(
            "  {BOLD}{}{BOLD:#}  {bar}  {} {DIM}({}){DIM:#}\n",
            label(left_out + index),
            describe(history, operation),
            whereabouts(history, places[left_out + index], has_keys),
        );
    }
    text
}

/// Returns the process and the line of an operation, and its key if `has_key`.
fn whereabouts(history: &History, place: u32, has_key: bool) -> String {
    let (names, operation) = (&history.names, &history.operations[place as usize]);
    let key = operation.key.filter(|_| has_key);
    let key = key.map_or(String::new(), |key| format!(", key {}", names.show(names.key(key))));
    let process = names.show(names.process(operation.process));
    format!("process {process}{key}{}", recorded_place(history, place))
}

/// Returns the line on which an operation is recorded, with the name of its file if there are several.
pub(super) fn recorded_place(history: &History, place: u32) -> String {
    let line = history.line_of(place as usize);
    match history.file_of(place as usize) {
        _ if history.operations[place as usize].line == 0 => String::new(),
        Some(file) if has_several_files(history) => format!(", {file}:{line}"),
        _ => format!(", line {line}"),
    }
}

/// Whether operations come from more than one file.
pub(super) fn has_several_files(history: &History) -> bool {
    let firsts = history.files.iter().map(|span| span.first_operation);
    let ends = firsts.clone().skip(1).chain([history.operations.len()]);
    firsts.zip(ends).filter(|(first, end)| first < end).count() > 1
}

/// Maximum number of columns between two successive calls or returns in the drawing, so that the bars of a few
/// operations leave room for their texts.
const WIDEST_GAP: usize = 6;

/// Draws a bar for each pair of a call and a return. The bars show the order of calls and returns, but their
/// lengths do not show how much time passed.
pub(super) fn bars(extents: &[(u64, u64)]) -> Vec<String> {
    let mut times: Vec<u64> = extents.iter().flat_map(|&(call, end)| [call, end]).collect();
    times.sort_unstable();
    times.dedup();
    let gap = (48 / times.len().max(1)).clamp(1, WIDEST_GAP);
    let column = |time: u64| times.partition_point(|&other| other < time) * gap;
    let length = times.len().saturating_sub(1) * gap + 1;
    let draw = |&(call, end): &(u64, u64)| {
        let (from, to) = (column(call), column(end));
        let inner = "─".repeat((to - from).saturating_sub(1));
        let bar = if from == to { "│".to_owned() } else { format!("├{inner}┤") };
        let behind = " ".repeat(length.saturating_sub(to + 1));
        format!("{}{bar}{behind}", " ".repeat(from))
    };
    extents.iter().map(draw).collect()
}
