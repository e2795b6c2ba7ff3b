//! Settings of a search, under Quorate's names and under stateright's.

use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use stateright::{CheckerVisitor, HasDiscoveries, Model, Representative};

use super::{Opaque, Plain};
use crate::search::{Callbacks, Cut, Engine, Options, StaterightSettings};

/// A search that has not begun: a model, and the settings of the search. The methods `spawn_bfs`,
/// `spawn_dfs`, `spawn_simulation`, `spawn` and `report` begin the search. [`CheckerBuilder`] itself has
/// them for actor systems, and [`Plain`] has them for all other models.
///
/// This type takes the place of [`stateright::CheckerBuilder`]. If the compiler expects one of the two and finds the
/// other, import `CheckerBuilder` from this crate and not from stateright.
#[must_use = "nothing is explored before `report` or one of the `spawn` methods is called"]
pub struct CheckerBuilder<M: Model, K = Opaque>(pub(super) Plain<M, K>);

impl<M: Model, K> Deref for CheckerBuilder<M, K> {
    type Target = Plain<M, K>;

    fn deref(&self) -> &Plain<M, K> {
        &self.0
    }
}

impl<M: Model, K> CheckerBuilder<M, K> {
    pub(super) fn new(model: M, knowledge: K) -> Self {
        CheckerBuilder(Plain {
            model: Arc::new(model),
            knowledge,
            options: Options::default(),
            settings: StaterightSettings::default(),
            callbacks: Callbacks::default(),
            is_like_stateright: false,
            targets: vec![Cut::Depth],
        })
    }

    /// Returns the model that is to be explored.
    pub fn model(&self) -> &M {
        &self.0.model
    }

    /// Sets the number of threads, at least one. The default is the number of cores. With the
    /// default engine, neither counts nor paths depend on the number of threads.
    pub fn threads(mut self, threads: usize) -> Self {
        self.0.options.threads = threads;
        self
    }

    /// Ends the search when the process uses this much resident memory, in bytes.
    pub fn memory_limit(mut self, bytes: u64) -> Self {
        self.0.options.limits.memory = Some(bytes);
        self
    }

    /// Ends the search after this wall-clock time. Assertions then fail, because the search is incomplete. With
    /// [`timeout`](CheckerBuilder::timeout) instead of this method, they judge the states that were explored, and can
    /// pass.
    pub fn time_limit(mut self, time: Duration) -> Self {
        self.0.options.limits.time = Some(time);
        self
    }

    /// Ends the search when it has found more distinct states than this. In random walks, each visited state
    /// counts, even if it was visited before. Assertions then fail, because the search is incomplete. With
    /// [`target_state_count`](CheckerBuilder::target_state_count) instead of this method, they judge the states that
    /// were explored, and can pass.
    pub fn max_states(mut self, states: u64) -> Self {
        self.0.options.limits.states = Some(states);
        self
    }

    /// Explores only states that are at most this many steps away from an initial state, and evaluates the
    /// properties in all of them.
    pub fn max_depth(mut self, steps: u32) -> Self {
        self.0.options.limits.depth = Some(steps);
        self
    }

    /// Explores all reachable states, even if properties are violated. Without this call, `report`
    /// ends at the first level with a violation, and `spawn` ends like stateright, once every
    /// property has a discovery.
    pub fn keep_going(mut self) -> Self {
        self.0.options.keep_going = true;
        self
    }

    /// Distinguishes states by their whole content and not by fingerprints, and evaluates each property in
    /// every state, unless the caller has declared what the property reads. This takes time and memory. Only
    /// the engines of Quorate support this.
    pub fn exact(mut self) -> Self {
        self.0.options.exact = true;
        self
    }

    /// Counts how often each kind of action is taken. The reports of `report` and `spawn` then contain these
    /// counts ([`Report::coverage`](crate::Report::coverage)). Only the engines of Quorate support this.
    pub fn coverage(mut self) -> Self {
        self.0.options.coverage = true;
        self
    }

    /// Chooses the engine. The default is [`Engine::Quorate`].
    pub fn engine(mut self, engine: Engine) -> Self {
        self.0.options.engine = engine;
        self
    }

    /// Sets the seed of random walks, which [`Engine::QuorateSimulation`] and
    /// [`Engine::StaterightSimulation`] take. The default is 0.
    pub fn seed(mut self, seed: u64) -> Self {
        self.0.options.seed = seed;
        self
    }
}

/// Settings with the names and the meaning that they have in stateright.
impl<M: Model, K> CheckerBuilder<M, K> {
    fn like_stateright(mut self, change: impl FnOnce(&mut StaterightSettings)) -> Self {
        change(&mut self.0.settings);
        self.0.is_like_stateright = true;
        self
    }

    /// Ends the search after this wall-clock time. Assertions then judge only the states that were explored,
    /// and can pass.
    pub fn timeout(mut self, duration: Duration) -> Self {
        self.0.targets.push(Cut::Time);
        self.time_limit(duration)
    }

    /// Ends the search when it has generated this many states, repetitions included, or a few more. Assertions
    /// then judge only the states that were explored, and can pass. 0 means no limit.
    pub fn target_state_count(mut self, count: usize) -> Self {
        self.0.targets.push(Cut::States);
        self.like_stateright(|settings| settings.generated = (count > 0).then_some(count as u64))
    }

    /// Limits the search to this depth, where an initial state has depth 1. States at exactly this depth are
    /// counted, but the search neither evaluates properties in them nor computes their successors. 0 means no
    /// limit.
    pub fn target_max_depth(self, depth: usize) -> Self {
        let steps = |depth: usize| u32::try_from(depth).unwrap_or(u32::MAX);
        self.like_stateright(|settings| {
            settings.first_unjudged_depth = depth.checked_sub(1).map(steps)
        })
    }

    /// Makes a depth-first search explore only one of several states that have the same
    /// representative. A breadth-first search explores all of them, as in stateright.
    pub fn symmetry(self) -> Self
    where
        M::State: Representative,
    {
        self.symmetry_fn(Representative::representative)
    }

    /// Does the same as [`symmetry`](CheckerBuilder::symmetry), with a function that returns the
    /// representative of a state.
    pub fn symmetry_fn(mut self, representative: fn(&M::State) -> M::State) -> Self {
        self.0.callbacks.representative = Some(representative);
        self.like_stateright(|settings| settings.has_representative = true)
    }

    /// Calls the visitor with the path to each state in which the search evaluates properties. On a single
    /// thread, the states come in the order in which stateright visits them.
    pub fn visitor(mut self, visitor: impl CheckerVisitor<M> + Send + Sync + 'static) -> Self {
        self.0.callbacks.visitor = Some(Arc::new(visitor));
        self.like_stateright(|settings| settings.has_visitor = true)
    }

    /// Sets the condition under which the search has found enough and ends. By default, every
    /// property must have a discovery.
    pub fn finish_when(self, has_discoveries: HasDiscoveries) -> Self {
        self.like_stateright(|settings| settings.finish = has_discoveries)
    }
}
