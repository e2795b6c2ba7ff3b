//! The states of an object along a linearization, which the page shows beside the operations of one key.

use std::time::{Duration, Instant};

use consistency::judge::{Judge, JudgeOptions, KeyStates, states_of_key};
use history::{History, Key};
use linearize::Limits;
use serde::Serialize;

use super::build::{key_name, keys_in_order};
use super::{Explanation, HistoryPage};

/// Largest number of keys whose states a file contains. Each needs a search of its own, and makes the file larger.
const MOST_KEYS_WITH_STATES: usize = 20;

/// Time for finding the states that a file contains. It is short, because they delay the end of a command that already
/// has its verdict.
const STATES_TIME: Duration = Duration::from_secs(2);

impl HistoryPage {
    /// Adds the states for a file, which has no server to ask: those of the key with the violation, or else of the
    /// first keys. Leaves out keys for which there is no time.
    pub fn add_states(
        &mut self,
        history: &History,
        object: &dyn Judge,
        options: &JudgeOptions<'_>,
    ) {
        let began = Instant::now();
        let on_page = |id: u32| self.operations.binary_search_by_key(&(id as usize), |o| o.id);
        let keys = match self.explanation.as_ref().and_then(Explanation::unordered) {
            Some(place) => vec![history.operations[place as usize].key],
            None if self.omitted > 0 || self.verdict != "linearizable" => Vec::new(),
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

/// The states of the object of one key, along an order of its operations; see [`KeyStates`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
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
