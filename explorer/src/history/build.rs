//! Builds the page of a judged recording.

use std::collections::BTreeSet;

use consistency::guarantees;
use consistency::judge::{Answer, Judge, Judgement, Unproved, Weaker};
use explanations::ShortReason;
use formats::JsonLines;
use history::{FaultPeriod, Format, Function, History, Key, Operation, Outcome, Timeline, Value};
use linearize::Level;

use super::survey::SurveyView;
use super::{
    ClockView, CoreView, Explanation, FaultView, HistoryPage, KeyView, LevelView, OperationView,
    Process, RecordedView, Words,
};
use crate::SCHEMA;

/// Largest number of operations in one [`HistoryPage`], which then has some ten megabytes. From a larger recording,
/// only the operations around the contradiction are sent.
const MOST_OPERATIONS: usize = 50_000;

impl HistoryPage {
    /// Builds the page of a verdict that [`explanations::explain`] has explained, perhaps with a `short` reason.
    pub fn of_judgement(
        history: &History,
        object: &dyn Judge,
        judgement: &Judgement,
        short: Option<&ShortReason>,
        words: &Words,
        guarantees: &guarantees::GuaranteeReport,
    ) -> HistoryPage {
        let timeline = &Timeline::of(history);
        let (verdict, reason) = verdict(history, &judgement.answer);
        let core_places = contradicting_operations(&judgement.answer);
        let core = core_view(history, &judgement.answer, words, timeline);
        let explanation = Explanation::of(history, judgement, short, words);
        let rows = explanation.iter().flat_map(|explanation| &explanation.rows);
        let explained = rows.flat_map(|row| row.operations.iter().copied());
        let judged = Judged {
            object: object.name(),
            verdict,
            level: judgement.level.name(),
            weaker: judgement.weaker.iter().map(level_view).collect(),
            engine: judgement.engines.join("+"),
            reason,
            core: core.map(|core| core.with_reason(short)),
            core_places,
            named: core_places.last().copied().into_iter().chain(explained).collect(),
            explanation,
            orders: places_in_order(history, &judgement.answer),
        };
        page_of(history, judged, words, timeline, guarantees)
    }
}

/// The parts of a [`HistoryPage`] that come from a judge. Most are fields of the view.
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
    /// Indices of operations that the page of a large recording must have. It also has those around the last one.
    pub named: Vec<u32>,
    pub explanation: Option<Explanation>,
    /// Position of each operation in the order that explains the history, if there is one.
    pub orders: Vec<Option<usize>>,
}

/// Builds the page from the results of any judge. A broken guarantee becomes its verdict, unless the level is broken too.
pub(super) fn page_of(
    history: &History,
    judged: Judged<'_>,
    words: &Words,
    timeline: &Timeline,
    guarantees: &guarantees::GuaranteeReport,
) -> HistoryPage {
    let Judged { object, verdict, core_places, orders, .. } = judged;
    let survey = SurveyView::of(history, guarantees);
    let named: Vec<u32> = survey.operations().chain(judged.named).collect();
    let chosen = operations_for_page(history, core_places, &named);
    let broken = survey.broken().filter(|_| !["broken", "not-linearizable"].contains(&verdict));
    let core = core_places.iter().copied().collect();
    let operation = |&id: &usize| operation(history, words, timeline, id, &core, orders[id]);
    let names: Vec<_> = history.files.iter().map(|span| span.name.as_str()).collect();
    let processes = (0..history.names.processes())
        .map(|process| Process { name: name(history, history.names.process(process as u32)) });
    HistoryPage {
        schema: SCHEMA,
        handle: None,
        file: names.join(", "),
        format: history.format.name(),
        object,
        verdict: broken.map_or(verdict, |_| "broken"),
        level: broken.unwrap_or(judged.level),
        weaker: judged.weaker,
        engine: judged.engine,
        in_the_end: None,
        reason: judged.reason.filter(|_| broken.is_none()),
        keys: keys(history, verdict, core_places),
        processes: processes.collect(),
        omitted: history.operations.len() - chosen.len(),
        operations: chosen.iter().map(operation).collect(),
        faults: faults(history, timeline),
        core: judged.core,
        clock: ClockView {
            unit: timeline.unit(),
            base: timeline.base.to_string(),
            run_zero: history.run_zero.map(|zero| zero.to_string()),
        },
        warnings: (words.warnings)(history),
        recorded: RecordedView {
            header: JsonLines(history).header(object),
            faults: JsonLines(history).faults().collect(),
        },
        explanation: judged.explanation,
        further: Vec::new(),
        states: Vec::new(),
        survey,
        items: chosen.iter().filter_map(|&id| Some((id, history.item(id)?))).collect(),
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

/// Returns the name of the key of each step, or nothing if the operation is no transaction.
pub(crate) fn keys_of_steps(
    history: &History,
    operation: &Operation,
) -> impl Iterator<Item = String> {
    history.steps(operation).unwrap_or_default().iter().map(|step| key_name(history, step.key))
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
        keys: keys_of_steps(history, operation).collect(),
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
