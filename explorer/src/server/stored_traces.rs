//! Stores the latest traces that were sent to pages, so that a page can ask which events are possible in a
//! state of its trace.
//!
//! The page names a trace by its handle, and a state by its index. The server then continues from a saved
//! position near that state, so that a path of 50,000 steps is neither sent again nor executed from its
//! beginning.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use registry::{Instance, Mark, Walk};

use super::store::Store;
use crate::reached_state::{Possibilities, possibilities};
use crate::trace::{KEYFRAME, catch_panics};
use crate::{Action, Problem, Trace};

/// Largest number of traces that are stored: enough for the branches of several open pages.
const MOST_TRACES: usize = 32;

/// Largest number of steps in all stored traces together, which bounds their memory: eight of the longest traces that
/// the page is tested with. A single trace is stored even if it is longer.
const MOST_STEPS: usize = 400_000;

/// The latest traces that were sent to pages. A page refers to its trace by a handle.
pub(super) struct StoredTraces(Store<Arc<StoredPath>>);

/// The path of a stored trace, with saved positions from which a walk along the path can continue.
struct StoredPath {
    instance: Arc<dyn Instance>,
    actions: Vec<Action>,
    prefix: usize,
    /// Saved positions of a walk, by the number of steps before them. There is one for every [`KEYFRAME`]
    /// steps that were executed.
    marks: Mutex<BTreeMap<usize, Mark>>,
}

impl StoredTraces {
    pub(super) fn new() -> StoredTraces {
        StoredTraces(Store::new("stored trace", |all| {
            let steps: usize = all.iter().map(|path| path.item.actions.len()).sum();
            all.len() > MOST_TRACES || steps > MOST_STEPS
        }))
    }

    /// Stores the path of a trace, and sets the trace's handle.
    pub(super) fn store(&self, instance: Arc<dyn Instance>, trace: &mut Trace) {
        let path = StoredPath {
            instance,
            actions: trace.actions().collect(),
            prefix: trace.prefix_steps,
            marks: Mutex::default(),
        };
        trace.handle = Some(self.0.store(Arc::new(path)));
    }

    /// Lists the events that can happen in a state of a trace. State 0 is the initial one.
    pub(super) fn next_events(&self, handle: &str, state: usize) -> Result<Possibilities, Problem> {
        let path = self.0.find(handle)?;
        catch_panics(|| path.next_events(state))
    }
}

impl StoredPath {
    fn next_events(&self, state: usize) -> Result<Possibilities, Problem> {
        let most = self.prefix + self.actions.len();
        if !(self.prefix..=most).contains(&state) {
            let from = self.prefix;
            return Err(Problem::Malformed(format!(
                "there is no state {state}; this trace has the states {from} to {most}"
            )));
        }
        let mut walk = self.instance.begin();
        {
            let marks = self.marks.lock().unwrap_or_else(PoisonError::into_inner);
            if let Some((_, mark)) = marks.range(..=state).next_back() {
                walk.resume(mark);
            }
        }
        while walk.steps() < self.prefix && walk.script().is_some() {}
        while walk.steps() < state {
            walk.take(&self.actions[walk.steps() - self.prefix])?;
            self.mark(&walk);
        }
        Ok(possibilities(&*self.instance, &walk))
    }

    fn mark(&self, walk: &Walk<'_>) {
        if walk.steps().is_multiple_of(KEYFRAME) {
            let mut marks = self.marks.lock().unwrap_or_else(PoisonError::into_inner);
            marks.entry(walk.steps()).or_insert_with(|| walk.mark());
        }
    }
}
