//! Wraps a model, so that Quorate controls stateright's checkers while they explore it.
//!
//! The wrapper, [`Guarded`], is itself a model, with the states and actions of the inner model. The wrapper
//! catches panics of the inner model, can end a checker by offering no more actions, and decides which states a
//! checker reports as discoveries: as states that violate an `always` property or satisfy a `sometimes`.

use std::collections::HashSet;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard};

use derive_where::derive_where;
use stateright::{Model, Property};

use crate::fingerprint::{Fingerprint, fingerprint};
use crate::function_per_property::{MOST_PROPERTIES, function_per_property};
use crate::search::common::error::{SearchError, guarded};
use crate::search::common::finish_condition::Finish;
use crate::search::common::subject::{Claim, Subject};

/// A state, and the number of steps in which a checker has reached it. Equality and hash ignore this number,
/// because it is no part of the state.
#[derive(Clone)]
#[derive_where(PartialEq, Eq, Hash; S)]
pub(super) struct Placed<S> {
    pub(super) state: S,
    #[derive_where(skip(EqHashOrd))]
    depth: u32,
}

/// Goals and limits that the guard enforces on a checker.
#[derive(Clone, Debug)]
pub(super) struct GuardLimits {
    /// Which properties have to be shown (violated or satisfied) to end the search.
    pub(super) finish: Finish,
    /// Limit on depth. States at this depth are judged, but not expanded.
    pub(super) depth: Option<u32>,
    /// Maximum number of states to judge.
    pub(super) states: Option<u64>,
    /// Whether the checker walks at random. Such a checker takes any action that it is offered, so the guard
    /// offers only actions that lead to a state.
    pub(super) walk: bool,
}

/// Wrapper around a model. stateright's checkers explore this wrapper instead of the model itself.
pub(super) struct Guarded<M: Subject> {
    model: Arc<M>,
    /// Initial states within the boundary, without duplicates. Each comes with its index in the inner model.
    initial: Vec<(usize, M::State)>,
    /// Number of initial states that were left out because they equal another one.
    repeated: u64,
    limits: GuardLimits,
    /// Set when the checker has to end. No more actions are offered then.
    stopped: AtomicBool,
    /// Set when enough properties have been shown (violated or satisfied) to end the search.
    reached: AtomicBool,
    /// Set when the search is over, and the checker only converts indices of actions into paths. Actions are
    /// then offered again.
    replaying: AtomicBool,
    /// Properties that have been shown (an `always` violated, a `sometimes` satisfied), a bit for each.
    shown: AtomicU64,
    judged: AtomicU64,
    deepest: AtomicU32,
    /// Hashes of the judged states. Random walks need them to count the distinct states, and searches with a
    /// limit on depth to find out whether the limit has excluded any. `None` for all other searches.
    seen: Option<Mutex<HashSet<Fingerprint>>>,
    /// Hashes of the successors that the limit on depth has cut off.
    beyond: Mutex<HashSet<Fingerprint>>,
    failure: Mutex<Option<SearchError>>,
}

/// Names under which a checker knows the properties, one character each. The names in the model are not used,
/// because a checker identifies discoveries by name, and a model may use a name twice.
const NAMES: &str = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz+-";
const _: () = assert!(NAMES.len() == MOST_PROPERTIES);

/// Name of a property that the guard adds to those of the model. The property is satisfied as soon as the search has to
/// stop, and a checker ends when it finds a state that satisfies it.
pub(super) const STOPPED: &str = "stopped";

/// Returns the name that a checker uses for the property with this index.
pub(super) fn name(index: usize) -> &'static str {
    &NAMES[index..=index]
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
}

impl<M: Subject> Guarded<M> {
    pub(super) fn new(model: &Arc<M>, limits: GuardLimits) -> Result<Guarded<M>, SearchError> {
        let properties = model.claims();
        if properties.len() > MOST_PROPERTIES {
            return Err(SearchError::TooManyProperties { count: properties.len() });
        }
        let (initial, repeated) = guarded(|| beginning(&**model))?;
        if initial.is_empty() {
            return Err(SearchError::NoInitialState);
        }
        let remembers = limits.walk || limits.depth.is_some();
        Ok(Guarded {
            model: Arc::clone(model),
            initial,
            repeated,
            limits,
            stopped: AtomicBool::new(false),
            reached: AtomicBool::new(false),
            replaying: AtomicBool::new(false),
            shown: AtomicU64::new(0),
            judged: AtomicU64::new(0),
            deepest: AtomicU32::new(0),
            seen: remembers.then(Mutex::default),
            beyond: Mutex::default(),
            failure: Mutex::new(None),
        })
    }
}

/// Returns the initial states within the boundary without duplicates, each with its index, and the number of
/// duplicates.
fn beginning<M: Subject>(model: &M) -> (Vec<(usize, M::State)>, u64) {
    let mut initial: Vec<(usize, M::State)> = Vec::new();
    let mut known = HashSet::new();
    let mut repeated = 0;
    for (index, state) in model.init_states().into_iter().enumerate() {
        if !model.within_boundary(&state) {
            continue;
        }
        if known.insert(fingerprint(&state)) {
            initial.push((index, state));
        } else {
            repeated += 1;
        }
    }
    (initial, repeated)
}

// Methods for the module that runs the checkers.
impl<M: Subject> Guarded<M> {
    /// Ends the checker soon: from now on, states have no actions, so it has nothing left to do.
    pub(super) fn stop(&self) {
        self.stopped.store(true, Relaxed);
    }

    /// Records an error, unless there was one before, and ends the checker.
    pub(super) fn fail(&self, error: SearchError) {
        lock(&self.failure).get_or_insert(error);
        self.stop();
    }

    pub(super) fn failure(&self) -> Option<SearchError> {
        lock(&self.failure).clone()
    }

    /// Offers actions again after the search has ended, so that the checker can reconstruct paths.
    pub(super) fn replay(&self) {
        self.replaying.store(true, Relaxed);
    }

    pub(super) fn claims(&self) -> &[Claim] {
        self.model.claims()
    }

    pub(super) fn shown(&self) -> u64 {
        self.shown.load(Relaxed)
    }

    pub(super) fn has_reached_goal(&self) -> bool {
        self.reached.load(Relaxed)
    }

    /// Returns the number of initial states that the checker does not receive, because they equal another
    /// one.
    pub(super) fn repeated(&self) -> u64 {
        self.repeated
    }

    pub(super) fn judged(&self) -> u64 {
        self.judged.load(Relaxed)
    }

    /// Whether the checker walks at random.
    pub(super) fn is_walk(&self) -> bool {
        self.limits.walk
    }

    /// Returns the number of distinct states that were judged, or `None` if the guard does not record these
    /// states.
    pub(super) fn seen(&self) -> Option<u64> {
        self.seen.as_ref().map(|seen| lock(seen).len() as u64)
    }

    pub(super) fn deepest(&self) -> u32 {
        self.deepest.load(Relaxed)
    }

    /// Whether the limit on depth has excluded a state. This is not the case if all successors that were cut
    /// off have also been reached on other paths.
    pub(super) fn was_cut_in_depth(&self) -> bool {
        let Some(seen) = &self.seen else { return false };
        !lock(&self.beyond).is_subset(&lock(seen))
    }

    /// Returns the index, in the inner model, of the initial state that equals this one.
    pub(super) fn initial_index(&self, state: &M::State) -> Option<usize> {
        self.initial.iter().find(|(_, initial)| initial == state).map(|(index, _)| *index)
    }

    /// Calls `question` with the inner model, and returns the result. If the model panics, records the error
    /// and returns `otherwise`.
    fn ask<T>(&self, question: impl FnOnce(&M) -> T, otherwise: T) -> T {
        guarded(|| question(&self.model)).unwrap_or_else(|error| {
            self.fail(error);
            otherwise
        })
    }
}

// Methods for the implementation of `Model`, which a checker calls.
impl<M: Subject> Guarded<M> {
    /// Counts a state whose properties a checker is about to evaluate. Returns whether the checker has to
    /// end.
    fn take_up(&self, placed: &Placed<M::State>) -> bool {
        let judged = self.judged.fetch_add(1, Relaxed) + 1;
        self.deepest.fetch_max(placed.depth, Relaxed);
        if let Some(seen) = &self.seen {
            lock(seen).insert(self.ask(|_| fingerprint(&placed.state), 0));
        }
        if self.limits.states.is_some_and(|limit| judged >= limit + u64::from(!self.limits.walk)) {
            self.stop();
        }
        self.stopped.load(Relaxed)
    }

    /// Whether a state is the first to show a property: to violate an `always`, or to satisfy a `sometimes`.
    /// Returns false for later states, because a checker would replace its discovery by the later one, to
    /// which the path may be longer.
    fn is_first_to_show(&self, index: usize, placed: &Placed<M::State>) -> bool {
        let bit = 1 << index;
        if self.shown() & bit != 0 {
            return false;
        }
        if index >= self.claims().len()
            || !self.ask(|model| model.shows(index, &placed.state), false)
        {
            return false;
        }
        let before = self.shown.fetch_or(bit, Relaxed);
        let is_reached = self.limits.finish.is_met(|index| (before | bit) >> index & 1 != 0);
        if is_reached {
            self.reached.store(true, Relaxed);
            self.stop();
        }
        before & bit == 0
    }

    /// Returns the state after an action. `None` if the action is impossible, or if that state lies outside
    /// the boundary.
    fn successor(&self, state: &M::State, action: M::Action) -> Option<M::State> {
        let next =
            |model: &M| model.next_state(state, action).filter(|next| model.within_boundary(next));
        self.ask(next, None)
    }

    /// Records the hashes of a state's successors, which are not explored because of the limit on depth.
    fn leave_out(&self, state: &M::State, actions: Vec<M::Action>) {
        for action in actions {
            if let Some(next) = self.successor(state, action) {
                lock(&self.beyond).insert(self.ask(|_| fingerprint(&next), 0));
            }
        }
    }
}

impl<M: Subject> Model for Guarded<M> {
    type State = Placed<M::State>;
    type Action = M::Action;

    fn init_states(&self) -> Vec<Self::State> {
        let placed = |(_, state): &(usize, M::State)| Placed { state: state.clone(), depth: 0 };
        self.initial.iter().map(placed).collect()
    }

    fn actions(&self, placed: &Self::State, actions: &mut Vec<Self::Action>) {
        let Placed { state, depth } = placed;
        let replaying = self.replaying.load(Relaxed);
        if self.stopped.load(Relaxed) && !replaying {
            return;
        }
        let ask = |model: &M| {
            let mut possible = Vec::new();
            model.actions(state, &mut possible);
            possible
        };
        let mut possible = self.ask(ask, Vec::new());
        if self.limits.depth == Some(*depth) && !replaying {
            // Records the successors that the limit on depth cuts off, but not in random walks, which are
            // never exhaustive anyway.
            if !self.limits.walk {
                self.leave_out(state, possible);
            }
            return;
        }
        if self.limits.walk {
            possible.retain(|action| self.successor(state, action.clone()).is_some());
        }
        actions.append(&mut possible);
    }

    // States outside the boundary of the inner model are left out here and among the initial states.
    // Therefore this model needs no method `within_boundary`.
    fn next_state(&self, placed: &Self::State, action: Self::Action) -> Option<Self::State> {
        let state = self.successor(&placed.state, action)?;
        Some(Placed { state, depth: placed.depth.saturating_add(1) })
    }

    fn properties(&self) -> Vec<Property<Self>> {
        // Adds a property whose condition is true as soon as the search has to stop. The checker ends when it
        // finds a state that satisfies this property, or when it has explored everything.
        let stopped = Property::sometimes(STOPPED, |model: &Self, state| model.take_up(state));
        let shown =
            function_per_property!(is_shown::<M>).into_iter().take(self.claims().len()).enumerate();
        let shown = shown.map(|(index, condition)| Property::sometimes(name(index), condition));
        std::iter::once(stopped).chain(shown).collect()
    }
}

/// Condition of the `N`-th property. stateright takes conditions as plain functions, which cannot capture an
/// index, so each property has its own function.
fn is_shown<M: Subject, const N: usize>(model: &Guarded<M>, state: &Placed<M::State>) -> bool {
    model.is_first_to_show(N, state)
}
