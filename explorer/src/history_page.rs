//! The whole page of a judged recording: its view, the reason for a violation, and the states of its object.
//!
//! [`HistoryView`] cannot get fields for the last two, because programs construct that type.

use std::collections::BTreeMap;
use std::num::NonZeroU32;
use std::time::{Duration, Instant};

use consistency::guarantees;
use consistency::judge::{Answer, Decision, Judge, JudgeOptions, KeyStates, states_of_key};
use history::{History, Key};
use linearize::Limits;
use serde::Serialize;

use crate::history::{contradicting_operations, key_name, keys_in_order, view_around};
use crate::survey::SurveyView;
use crate::{HistoryView, Words};

/// Largest number of operations that a row of an explanation lists. These are the last ones.
const MOST_IN_A_ROW: usize = 1_000;

/// Largest number of keys whose states a file contains.
const MOST_KEYS_WITH_STATES: usize = 20;

/// Time for finding the states that a file contains.
const STATES_TIME: Duration = Duration::from_secs(2);

/// Everything that the page of a recording shows.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct HistoryPage {
    /// The operations, faults and verdict.
    #[serde(flatten)]
    pub view: HistoryView,
    /// The reason for a violation, if operations show it.
    pub explanation: Option<Explanation>,
    /// States of the object for some keys; empty unless [`HistoryPage::add_states`] was called.
    pub states: Vec<StatesView>,
    #[serde(flatten)]
    survey: SurveyView,
    /// For the `id` of each operation that shares its line, its position in its file.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    items: BTreeMap<usize, NonZeroU32>,
}

impl HistoryPage {
    /// Builds the page of a verdict that [`Decision::explain`] has explained.
    pub fn new(
        history: &History,
        object: &dyn Judge,
        decision: &Decision,
        words: &Words,
    ) -> HistoryPage {
        HistoryPage::of_decision(history, object, decision, words, &guarantees::check(history))
    }

    /// Like [`HistoryPage::new`], for a caller that has already checked the guarantees.
    pub fn of_decision(
        history: &History,
        object: &dyn Judge,
        decision: &Decision,
        words: &Words,
        guarantees: &guarantees::Report,
    ) -> HistoryPage {
        let explanation = Explanation::of(history, decision, words);
        let rows = explanation.iter().flat_map(|explanation| &explanation.rows);
        let survey = SurveyView::of(history, guarantees);
        let explained = rows.flat_map(|row| row.operations.iter().copied());
        let last_of_core = contradicting_operations(&decision.judgement.answer).last().copied();
        let named: Vec<u32> = survey.operations().chain(last_of_core).chain(explained).collect();
        let mut view = view_around(history, object, &decision.judgement, words, &named);
        view.core = view.core.map(|core| core.with_reason(decision.reason.as_ref()));
        HistoryPage::surveyed(history, view, explanation, survey)
    }

    /// Completes a page. A broken guarantee becomes its verdict, unless the level is broken, too.
    pub(crate) fn surveyed(
        history: &History,
        mut view: HistoryView,
        explanation: Option<Explanation>,
        survey: SurveyView,
    ) -> HistoryPage {
        if let Some(guarantee) =
            survey.broken().filter(|_| !["broken", "not-linearizable"].contains(&view.verdict))
        {
            (view.verdict, view.level, view.reason) = ("broken", guarantee, None);
        }
        let ids = view.operations.iter().map(|operation| operation.id);
        let items = ids.filter_map(|id| Some((id, history.item(id)?))).collect();
        HistoryPage { view, explanation, states: Vec::new(), survey, items }
    }

    /// Returns a copy that contains only the operations that contradict each other.
    #[cfg(feature = "server")]
    pub(crate) fn brief(&self) -> HistoryPage {
        HistoryPage {
            view: self.view.brief(),
            explanation: self.explanation.clone(),
            states: Vec::new(),
            survey: self.survey.clone(),
            // The columns have them.
            items: BTreeMap::new(),
        }
    }

    /// Adds the states for a file, which has no server to ask: those of the key with the violation, or else of the
    /// first keys. Leaves out keys for which there is no time.
    pub fn add_states(
        &mut self,
        history: &History,
        object: &dyn Judge,
        options: &JudgeOptions<'_>,
    ) {
        let began = Instant::now();
        let on_page = |id: u32| self.view.operations.binary_search_by_key(&(id as usize), |o| o.id);
        let keys = match self.explanation.as_ref().and_then(Explanation::unordered) {
            Some(place) => vec![history.operations[place as usize].key],
            None if self.view.omitted > 0 || self.view.verdict != "linearizable" => Vec::new(),
            None => keys_in_order(history).into_iter().map(Some).chain([None]).collect(),
        };
        for key in keys.into_iter().take(MOST_KEYS_WITH_STATES) {
            let Some(time) = STATES_TIME.checked_sub(began.elapsed()) else { break };
            let limits = Limits { time: Some(time), ..options.limits.clone() };
            let options = JudgeOptions { limits: &limits, ..*options };
            let found = StatesView::of(history, object, (key, |id| on_page(id).is_ok()), &options);
            self.states.extend(found);
        }
    }
}

/// The reason for a violation: one sentence, and the operations that it names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Explanation {
    /// The sentence, as `validate` prints it.
    pub sentence: String,
    /// Whether the core has too many operations to be read, so that the page marks those in `rows` instead.
    pub is_folded: bool,
    /// The operations that the sentence names. The last row is the operation that cannot be ordered.
    pub rows: Vec<ExplanationRow>,
    /// The dependencies between transactions that form a cycle; empty for all other violations.
    pub cycle: Vec<Arrow>,
}

/// A dependency between two transactions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Arrow {
    /// Index in the recording of the transaction that has to come first.
    pub from: u32,
    /// Index of the other transaction.
    pub to: u32,
    /// `ww`, `wr`, `rw`, `session` or `real-time`.
    pub kind: &'static str,
    /// Name of the key that both transactions access; `None` for an order in time.
    pub key: Option<String>,
}

/// One operation, or several that play one role in an [`Explanation`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct ExplanationRow {
    /// Indices of the operations in the recording; only the last ones, if there are many.
    pub operations: Vec<u32>,
    /// Describes several operations, as in `37 operations that wrote 1`, or the steps that matter of a transaction.
    pub summary: Option<String>,
    /// Words by which the sentence names a single operation.
    pub name: Option<String>,
}

impl Explanation {
    pub(crate) fn of(history: &History, decision: &Decision, words: &Words) -> Option<Explanation> {
        let reason = decision.summary(history, words.operation)?;
        let row = |row: consistency::judge::Row| ExplanationRow {
            operations: row.operations[row.operations.len().saturating_sub(MOST_IN_A_ROW)..]
                .to_vec(),
            summary: row.summary,
            name: row.name,
        };
        let is_core = matches!(decision.judgement.answer, Answer::NotLinearizable(_));
        Some(Explanation {
            sentence: reason.sentence,
            is_folded: is_core && decision.reason.is_some(),
            rows: reason.rows.into_iter().map(row).collect(),
            cycle: Vec::new(),
        })
    }

    /// Returns the index of the operation that cannot be ordered.
    fn unordered(&self) -> Option<u32> {
        self.rows.last()?.operations.last().copied()
    }
}

/// The states of the object of one key, along an order of its operations; see [`KeyStates`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct StatesView {
    /// Name of the key; `None` stands for all operations without a key.
    pub key: Option<String>,
    /// Descriptions of the states. The first one is the initial state.
    pub states: Vec<String>,
    /// For each operation in the order: its index in the recording, and the indices of the states before and after it.
    pub changes: Vec<[u32; 3]>,
    /// Index of the first operation that does not fit, at whose return the order ends.
    pub unexplained: Option<u32>,
}

impl StatesView {
    /// Finds the states of a key around the operations that `is_wanted` selects. Returns `None` if the key has no
    /// operations, if a limit is reached, or if the object has no words for its states.
    pub(crate) fn of(
        history: &History,
        object: &dyn Judge,
        (key, is_wanted): (Option<Key>, impl Fn(u32) -> bool),
        options: &JudgeOptions<'_>,
    ) -> Option<StatesView> {
        let places = places_of_key(history, key);
        places.first()?;
        let KeyStates { mut states, changes, unexplained, .. } =
            states_of_key(object, history, &places, options)?;
        let changes = changes.iter().filter(|change| is_wanted(change.operation));
        let changes: Vec<_> = changes.map(|one| [one.operation, one.before, one.after]).collect();
        // Empties the states that no wanted operation has, because a large recording has megabytes of them.
        let mut is_used = vec![false; states.len()];
        let used = changes.iter().flat_map(|[_, before, after]| [*before, *after]).chain([0]);
        used.for_each(|state| is_used[state as usize] = true);
        states.iter_mut().zip(is_used).filter(|(_, is)| !is).for_each(|(text, _)| text.clear());
        Some(StatesView {
            key: key.map(|key| key_name(history, key)),
            states,
            changes,
            unexplained,
        })
    }
}

/// Returns the indices of all operations on a key.
pub(crate) fn places_of_key(history: &History, key: Option<Key>) -> Vec<u32> {
    let operations = history.operations.iter().zip(0_u32..);
    operations.filter(|(one, _)| one.key == key).map(|(_, place)| place).collect()
}
