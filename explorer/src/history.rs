//! The view of a judged recording: its operations, faults and verdict, as JSON for a page.
//!
//! The command line passes in the functions that describe operations and contradictions in words, see
//! [`Words`]. Page and terminal therefore use equal sentences.

use std::collections::BTreeSet;

use consistency::judge::{Answer, Judge, Judgement, ShortReason, Unproved, Weaker};
use formats::JsonLines;
use history::{FaultPeriod, Format, Function, History, Key, Operation, Outcome, Timeline, Value};
use linearize::{Core, Level};
use serde::Serialize;

use crate::SCHEMA;

/// Largest number of operations in one [`HistoryView`]. From a larger recording, only the operations
/// around the contradiction are sent.
const MOST_OPERATIONS: usize = 50_000;

/// Functions that describe a recording in words. The command line provides them, and prints the same texts.
#[derive(Clone, Copy)]
pub struct Words {
    /// Describes an operation in a few words.
    pub operation: fn(&History, &Operation) -> String,
    /// Explains in sentences why these operations cannot be ordered.
    pub argument: fn(&History, &Core) -> Vec<String>,
    /// Lists suspicious facts about the recording, such as mistakes in how it was made: one line for
    /// each kind.
    pub warnings: fn(&History) -> Vec<String>,
}

/// A judged recording, as a page shows it.
#[derive(Clone, Debug, Serialize)]
pub struct HistoryView {
    /// Version of this JSON: [`SCHEMA`].
    pub schema: u32,
    /// Identifier of the whole recording on the server, by which a page requests further operations;
    /// `None` if no server holds the recording.
    pub handle: Option<String>,
    /// Name to display: the names of the recording's files, or another title that the caller has set.
    pub file: String,
    /// Name of the format in which the recording was written.
    pub format: &'static str,
    /// Name of the object that the history was judged against, for example `register`.
    pub object: &'static str,
    /// Verdict on the recording: `linearizable`, `not-linearizable` or `unknown`. If another consistency
    /// level than linearizability was judged: `kept`, `broken` or `unknown`.
    pub verdict: &'static str,
    /// Name of the consistency level that was judged.
    pub level: &'static str,
    /// Verdicts for the consistency levels that are weaker than linearizability. For transactions, verdicts for all
    /// isolation levels.
    pub weaker: Vec<LevelView>,
    /// Names of the engines that have found the verdict, joined by `+`.
    pub engine: String,
    /// Reason for the verdict `unknown`, for example the limit that was reached.
    pub reason: Option<String>,
    /// Keys with their verdicts, in the order of their first use.
    pub keys: Vec<KeyView>,
    /// The clients. Operations refer to them by index.
    pub processes: Vec<Process>,
    /// Operations in the order of the recording; not all of them, if `omitted` is not 0.
    pub operations: Vec<OperationView>,
    /// Number of operations that are missing from `operations`, because the recording is too large.
    pub omitted: usize,
    /// Faults that were injected into the system during the recording.
    pub faults: Vec<FaultView>,
    /// The few operations that contradict each other. `None` if there is no contradiction, or no small group
    /// of operations that shows it.
    pub core: Option<CoreView>,
    /// Unit and origin of all times in this view.
    pub clock: ClockView,
    /// Suspicious facts about the recording, one line for each kind.
    pub warnings: Vec<String>,
    /// Header and faults of the recording, as lines of text. The page writes them at the beginning of the
    /// file when it exports some of the operations.
    pub recorded: RecordedView,
}

impl HistoryView {
    /// Returns a copy that contains only the operations that contradict each other.
    #[cfg(feature = "server")]
    pub(crate) fn brief(&self) -> HistoryView {
        let all = self.operations.len();
        let operations: Vec<_> = self.operations.iter().filter(|one| one.core).cloned().collect();
        let omitted = self.omitted + all - operations.len();
        HistoryView { operations, omitted, ..self.clone() }
    }
}

/// Lines of a recording, in the format that `validate` reads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RecordedView {
    /// First line of the file: the schema, the object, and the conventions, such as the meaning of a read
    /// that returned nil.
    pub header: String,
    /// One line for each fault.
    pub faults: Vec<String>,
}

/// A consistency level that is weaker than linearizability, with the verdict for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LevelView {
    /// Name of the level, as `validate --level` takes it.
    pub level: &'static str,
    /// Whether the history satisfies the level: `kept`, `broken` or `unknown`.
    pub verdict: &'static str,
}

/// A client of the system, which calls one operation after the other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Process {
    /// Name of the client in the recording.
    pub name: String,
}

/// A key of the recorded data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct KeyView {
    /// Name of the key; `None` stands for all operations without a key.
    pub key: Option<String>,
    /// Verdict on the operations of this key. `not-judged` if the judge has stopped earlier, at another key
    /// whose operations contradict each other.
    pub verdict: &'static str,
    /// Number of operations on this key.
    pub operations: usize,
}

/// An operation: a call and, unless it is pending, its return.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct OperationView {
    /// Index of the operation in the recording.
    pub id: usize,
    /// Index of the client in [`HistoryView::processes`].
    pub process: usize,
    /// Name of the key that the operation uses, if it has one.
    pub key: Option<String>,
    /// Describes the call and the result of the operation in a few words.
    pub label: String,
    /// Name of the called function, for example `write`.
    pub function: String,
    /// Time of the call, relative to [`ClockView::base`].
    pub call: u64,
    /// Time of the return, relative to [`ClockView::base`]; `None` while the operation is pending.
    #[serde(rename = "return")]
    pub end: Option<u64>,
    /// Outcome of the operation: `ok`, `failed` or `pending`.
    pub outcome: &'static str,
    /// Name of the node that received the call, if it was recorded.
    pub node: Option<String>,
    /// Line number of the operation in its file.
    pub line: u32,
    /// Position of the operation in the linearization of its key, if one was found.
    pub order: Option<usize>,
    /// Whether the operation is one of the few operations that show the contradiction.
    pub core: bool,
    /// The operation as a line of a recording, with every recorded field.
    pub recorded: String,
}

/// A fault that was injected into the system, or another disturbance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct FaultView {
    /// Name of the fault and what it was applied to.
    pub label: String,
    /// Time at which the fault began, relative to [`ClockView::base`].
    pub from: u64,
    /// Time at which the fault ended; `None` if the recording contains no end of the fault.
    pub to: Option<u64>,
}

/// The core: a few operations that contradict each other, whatever the other operations returned.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CoreView {
    /// Indices of the operations in the recording. The sentences call them A, B, C in this order.
    pub operations: Vec<u32>,
    /// Sentences that explain the contradiction.
    pub sentences: Vec<String>,
    /// Whether the contradiction is known to disappear when any one of the operations is left out.
    pub minimal: bool,
    /// Time of the first call among these operations.
    pub from: u64,
    /// Time of the last return among these operations. A pending operation has no return, so the time of its
    /// call counts instead.
    pub to: u64,
}

impl CoreView {
    /// Replaces the sentences by the short reason for the violation, if it has one.
    #[must_use]
    pub fn with_reason(self, reason: Option<&ShortReason>) -> CoreView {
        let sentences = reason.map_or(self.sentences, |reason| vec![reason.sentence.clone()]);
        CoreView { sentences, ..self }
    }
}

/// Unit and origin of the times in a [`HistoryView`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClockView {
    /// `ns` for nanoseconds; `index` if the page shows only an order of events and no times.
    pub unit: &'static str,
    /// Value that was subtracted from all times, as decimal digits, because it may exceed the integers
    /// that JavaScript represents exactly.
    pub base: String,
}

/// Builds the view of a judged history.
pub fn history_view(
    history: &History,
    object: &dyn Judge,
    judgement: &Judgement,
    words: &Words,
) -> HistoryView {
    view_around(history, object, judgement, words, &[])
}

/// Builds the view of a judged history. The view of a large recording has the operations in `named`, and those
/// around the last of them.
pub(crate) fn view_around(
    history: &History,
    object: &dyn Judge,
    judgement: &Judgement,
    words: &Words,
    named: &[u32],
) -> HistoryView {
    let timeline = &Timeline::of(history);
    let (verdict, reason) = verdict(history, &judgement.answer);
    let judged = Judged {
        object: object.name(),
        verdict,
        level: judgement.level.name(),
        weaker: judgement.weaker.iter().map(level_view).collect(),
        engine: judgement.engines.join("+"),
        reason,
        core_places: contradicting_operations(&judgement.answer),
        core: core_view(history, &judgement.answer, words, timeline),
        orders: places_in_order(history, &judgement.answer),
    };
    view_of(history, judged, words, timeline, named)
}

/// The parts of a [`HistoryView`] that come from a judge. Most are fields of the view.
pub(crate) struct Judged<'a> {
    pub object: &'static str,
    pub verdict: &'static str,
    pub level: &'static str,
    pub weaker: Vec<LevelView>,
    pub engine: String,
    pub reason: Option<String>,
    pub core: Option<CoreView>,
    /// Indices of the operations that contradict each other.
    pub core_places: &'a [u32],
    /// Position of each operation in the order that explains the history, if there is one.
    pub orders: Vec<Option<usize>>,
}

/// Builds the view of a history from the results of any judge; see [`view_around`] for `named`.
pub(crate) fn view_of(
    history: &History,
    judged: Judged<'_>,
    words: &Words,
    timeline: &Timeline,
    named: &[u32],
) -> HistoryView {
    let Judged { object, verdict, core_places, orders, .. } = judged;
    let chosen = operations_for_page(history, core_places, named);
    let core = core_places.iter().copied().collect();
    let operation = |&id: &usize| operation(history, words, timeline, id, &core, orders[id]);
    let names: Vec<_> = history.files.iter().map(|span| span.name.as_str()).collect();
    let processes = (0..history.names.processes())
        .map(|process| Process { name: name(history, history.names.process(process as u32)) });
    HistoryView {
        schema: SCHEMA,
        handle: None,
        file: names.join(", "),
        format: history.format.name(),
        object,
        verdict,
        level: judged.level,
        weaker: judged.weaker,
        engine: judged.engine,
        reason: judged.reason,
        keys: keys(history, verdict, core_places),
        processes: processes.collect(),
        omitted: history.operations.len() - chosen.len(),
        operations: chosen.iter().map(operation).collect(),
        faults: faults(history, timeline),
        core: judged.core,
        clock: ClockView { unit: timeline.unit(), base: timeline.base.to_string() },
        warnings: (words.warnings)(history),
        recorded: RecordedView {
            header: JsonLines(history).header(object),
            faults: JsonLines(history).faults().collect(),
        },
    }
}

/// Returns the operations that contradict each other, or none if the answer names none.
pub(crate) fn contradicting_operations(answer: &Answer) -> &[u32] {
    match answer {
        Answer::NotLinearizable(core) => &core.operations,
        Answer::Broken(operations) => operations,
        _ => &[],
    }
}

/// Returns the word for the verdict in the JSON and, if it is `unknown`, the reason.
pub(crate) fn verdict(history: &History, answer: &Answer) -> (&'static str, Option<String>) {
    match answer {
        Answer::Linearizable(_) => ("linearizable", None),
        Answer::NotLinearizable(_) => ("not-linearizable", None),
        Answer::Kept(_) => ("kept", None),
        Answer::Broken(_) => ("broken", None),
        Answer::Unknown(reason) => ("unknown", Some(reason.name().to_owned())),
        Answer::Weakened => {
            let weakened = "no violation was found, but one may have been missed, because some \
                            writes could only be judged approximately";
            ("unknown", Some(Unproved::of(history).message.unwrap_or(weakened).to_owned()))
        }
        Answer::Contradictory(mistake) => ("unknown", Some(mistake.clone())),
    }
}

fn level_view((level, weaker): &(Level, Weaker)) -> LevelView {
    let verdict = match weaker {
        Weaker::Kept => "kept",
        Weaker::Broken => "broken",
        Weaker::Unknown(_) => "unknown",
    };
    LevelView { level: level.name(), verdict }
}

/// Describes the operations that contradict each other; `None` if the answer names no such operations.
pub(crate) fn core_view(
    history: &History,
    answer: &Answer,
    words: &Words,
    timeline: &Timeline,
) -> Option<CoreView> {
    let (operations, sentences, minimal) = match answer {
        Answer::NotLinearizable(core) => {
            (&core.operations, (words.argument)(history, core), core.is_minimal)
        }
        Answer::Broken(operations) if !operations.is_empty() => {
            let sentence = "These operations violate the consistency level, whatever the others \
                            returned.";
            (operations, vec![sentence.to_owned()], true)
        }
        _ => return None,
    };
    Some(core_of(history, operations, sentences, minimal, timeline))
}

/// Returns the view of a core with these operations.
pub(crate) fn core_of(
    history: &History,
    operations: &[u32],
    sentences: Vec<String>,
    minimal: bool,
    timeline: &Timeline,
) -> CoreView {
    let (from, to) = extent(history, operations);
    CoreView {
        operations: operations.to_vec(),
        sentences,
        minimal,
        from: timeline.at(from),
        to: timeline.at(to),
    }
}

/// Returns a name for display: texts appear without the quotation marks that distinguish them from
/// numbers.
fn name(history: &History, value: Value) -> String {
    match value {
        Value::Text(text) => history.names.text(text).to_owned(),
        other => history.names.show(other).to_string(),
    }
}

/// Returns a unique name for a key. A text keeps its quotation marks only where it would otherwise be
/// equal to another key: the text `"1"` beside the number 1.
pub(crate) fn key_name(history: &History, key: Key) -> String {
    let names = &history.names;
    let value = names.key(key);
    let Value::Text(text) = value else { return names.show(value).to_string() };
    let text = names.text(text);
    let other = match text {
        "nil" => Some(Value::Nil),
        "true" | "false" => Some(Value::Bool(text == "true")),
        _ => text.parse().ok().map(Value::Int),
    };
    let is_taken = other.is_some_and(|other| names.find_key(other).is_some());
    if is_taken || text.is_empty() || text.starts_with(['"', '[']) {
        return names.show(value).to_string();
    }
    text.to_owned()
}

pub(crate) fn operation(
    history: &History,
    words: &Words,
    timeline: &Timeline,
    id: usize,
    core: &BTreeSet<u32>,
    order: Option<usize>,
) -> OperationView {
    let operation = &history.operations[id];
    let (outcome, end) = match operation.outcome {
        Outcome::Ok { at } => ("ok", Some(at)),
        Outcome::Failed { at } => ("failed", Some(at)),
        Outcome::Pending => ("pending", None),
    };
    OperationView {
        id,
        process: operation.process as usize,
        key: operation.key.map(|key| key_name(history, key)),
        label: (words.operation)(history, operation),
        function: Function::name(operation.function, &history.names).to_owned(),
        call: timeline.at(operation.call),
        end: end.map(|at| timeline.at(at)),
        outcome,
        node: operation.node.map(|node| history.names.text(node).to_owned()),
        line: operation.line,
        order,
        core: core.contains(&(id as u32)),
        recorded: JsonLines(history).operation(id),
    }
}

/// Returns for each operation its position in the linearization of its key, if one was found.
pub(crate) fn places_in_order(history: &History, answer: &Answer) -> Vec<Option<usize>> {
    let mut places = vec![None; history.operations.len()];
    let orders = match answer {
        Answer::Linearizable(orders) => orders.as_slice(),
        Answer::Kept(Some(order)) => std::slice::from_ref(order),
        _ => &[],
    };
    for order in orders {
        for (place, &operation) in order.iter().enumerate() {
            places[operation as usize] = Some(place);
        }
    }
    places
}

/// Selects the operations that a page receives: all of them if they are at most [`MOST_OPERATIONS`].
/// Otherwise, these are the operations on the key with the contradiction, and if these are still too many,
/// the nearest ones around its end.
fn operations_for_page(history: &History, core: &[u32], named: &[u32]) -> Vec<usize> {
    let mut chosen: Vec<usize> = (0..history.operations.len()).collect();
    if chosen.len() <= MOST_OPERATIONS {
        return chosen;
    }
    let mut middle = 0;
    if let Some(&last) = named.last().or(core.last()) {
        let key = history.operations[last as usize].key;
        chosen.retain(|&id| history.operations[id].key == key);
        middle = chosen.partition_point(|&id| id < last as usize);
    }
    let from = middle.saturating_sub(MOST_OPERATIONS / 2);
    let from = from.min(chosen.len().saturating_sub(MOST_OPERATIONS));
    let to = chosen.len().min(from + MOST_OPERATIONS);
    // Adds the operations that contradict each other, because the page always shows them. Some of them can be
    // outside of the selected range. A core that there was no time to shrink can be the whole recording.
    let mut kept: BTreeSet<usize> = chosen[from..to].iter().copied().collect();
    let core = if core.len() <= MOST_OPERATIONS { core } else { &[] };
    kept.extend(core.iter().chain(named).map(|&id| id as usize));
    kept.into_iter().collect()
}

fn keys(history: &History, verdict: &'static str, core: &[u32]) -> Vec<KeyView> {
    let mut counts = vec![0; history.names.keys()];
    let mut without = 0;
    for operation in &history.operations {
        match operation.key {
            Some(key) => counts[key.index()] += 1,
            None => without += 1,
        }
    }
    let of_core = core.first().map(|&id| history.operations[id as usize].key);
    // Judging stops at the first key with a contradiction, so the other keys were not judged.
    let judged = |key| if of_core.is_some_and(|bad| bad != key) { "not-judged" } else { verdict };
    let mut views = Vec::new();
    for key in keys_in_order(history) {
        let verdict = judged(Some(key));
        let name = key_name(history, key);
        views.push(KeyView { key: Some(name), verdict, operations: counts[key.index()] });
    }
    if without > 0 {
        let verdict = judged(None);
        views.push(KeyView { key: None, verdict, operations: without });
    }
    views
}

/// Returns the keys in the order of their first use.
pub(crate) fn keys_in_order(history: &History) -> Vec<Key> {
    let mut seen = vec![false; history.names.keys()];
    let keys = history.operations.iter().filter_map(|operation| operation.key);
    keys.filter(|key| !std::mem::replace(&mut seen[key.index()], true)).collect()
}

/// Returns the time of the first call and the time of the last return among these operations. A pending
/// operation has no return, so the time of its call counts instead.
fn extent(history: &History, places: &[u32]) -> (u64, u64) {
    let operations = || places.iter().map(|&place| &history.operations[place as usize]);
    let from = operations().map(|operation| operation.call).min().unwrap_or(0);
    let ends = operations().map(|operation| match operation.outcome {
        Outcome::Pending => operation.call,
        _ => operation.end(),
    });
    (from, ends.max().unwrap_or(from))
}

/// Converts the faults to intervals of time, which the page draws as bands.
fn faults(history: &History, timeline: &Timeline) -> Vec<FaultView> {
    let mut periods: Vec<FaultPeriod<'_>> = Vec::new();
    for fault in history.fault_periods() {
        // Jepsen writes a line when the nemesis begins, and one with the affected nodes when it is done.
        let is_begun = |last: &&mut FaultPeriod<'_>| {
            let is_vague =
                last.detail.is_none() || (last.cuts().is_none() && fault.cuts().is_some());
            history.format != Format::JsonLines
                && (last.name, last.to) == (fault.name, fault.to)
                && is_vague
        };
        match periods.last_mut().filter(is_begun) {
            Some(last) if fault.detail.is_some() => last.detail = fault.detail,
            _ => periods.push(fault),
        }
    }
    let view = |fault: FaultPeriod<'_>| {
        let plain =
            || fault.detail.map_or(fault.name.to_owned(), |to| format!("{} {to}", fault.name));
        FaultView {
            label: fault.cuts().unwrap_or_else(plain),
            from: timeline.at(fault.from),
            to: fault.to.map(|to| timeline.at(to)),
        }
    };
    periods.into_iter().map(view).collect()
}
