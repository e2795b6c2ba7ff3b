//! Begins searches of any model. Such a search stores each state as a whole.

use std::fmt::Debug;
use std::hash::Hash;
use std::net::ToSocketAddrs;
use std::sync::Arc;

use stateright::{Checker, Chooser, Model};

use super::background_search::Checking;
use super::remarks::with_remarks;
use super::sendable_result::SendableResult;
use super::stateright_explorer_adapter::SharedModel;
use super::{Knowledge, Opaque, Outcome};
use crate::search::{
    Callbacks, Cut, Engine, Options, StaterightSettings, Watch, search, search_as, simulate,
};

/// A [`CheckerBuilder`](super::CheckerBuilder) of a model about which nothing is known except its methods. States
/// are stored whole, and each property is evaluated in every state.
pub struct Plain<M: Model, K = Opaque> {
    pub(super) model: Arc<M>,
    pub(super) knowledge: K,
    pub(super) options: Options,
    pub(super) settings: StaterightSettings,
    pub(super) callbacks: Callbacks<M>,
    /// Whether the caller has used a setting that has one of stateright's names. `spawn` then searches like
    /// stateright's breadth-first checker.
    pub(super) is_like_stateright: bool,
    /// Limits that are the goal of the search: the limit on depth, and those set by `timeout` and
    /// `target_state_count`. A search that ends at one of them counts as done.
    pub(super) targets: Vec<Cut>,
}

impl<M> Knowledge<M> for Opaque
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq + Send + Sync + 'static,
{
    fn search(&self, model: &Arc<M>, options: &Options, watch: &Watch) -> Outcome<M> {
        search(model, options, watch)
    }
}

impl<M: Model, K> Plain<M, K> {
    /// Returns the options of a search that runs in the background. Such a search ends when every property has
    /// a discovery, unless the caller has called [`keep_going`](super::CheckerBuilder::keep_going).
    pub(super) fn options_of_spawned(&self) -> Options {
        Options { until_all_shown: !self.options.keep_going, ..self.options.clone() }
    }

    /// Returns the options and settings of a search that visits the states in stateright's order.
    pub(super) fn in_order(&self, is_depth_first: bool) -> (Options, StaterightSettings) {
        let options = Options { engine: Engine::Quorate, ..self.options.clone() };
        (options, StaterightSettings { is_depth_first, ..self.settings.clone() })
    }
}

impl<M, K> Plain<M, K>
where
    M: Model,
    K: Knowledge<M>,
{
    /// Explores the model and returns the report. Blocks until the search has ended.
    ///
    /// # Errors
    /// See [`SearchError`](crate::SearchError).
    pub fn report(&self) -> Outcome<M> {
        with_remarks(|watch| self.knowledge.search(&self.model, &self.options, watch))
    }
}

impl<M, K> Plain<M, K>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq + Send + Sync + 'static,
    K: Knowledge<M> + Clone,
{
    /// Begins the search on its own thread. The search ends when every reachable state was visited,
    /// when every property has a discovery (unless [`keep_going`](super::CheckerBuilder::keep_going) was
    /// called), or at a limit.
    ///
    /// # Panics
    /// If the operating system provides no thread.
    #[must_use = "dropping the returned `Checking` stops the search; call `join` or `report` to wait for its end"]
    pub fn spawn(&self) -> Checking<M> {
        if self.is_like_stateright {
            // Sends the actions themselves, unlike `spawn_bfs`, so that the report keeps its coverage.
            let (options, settings) = self.in_order(false);
            let callbacks = self.callbacks.clone();
            let search = move |model: &Arc<M>, watch: &Watch| {
                SendableResult::new(search_as(model, &options, (&settings, &callbacks), watch))
            };
            return Checking::begin(&self.model, &self.targets, search);
        }
        let (knowledge, options) = (self.knowledge.clone(), self.options_of_spawned());
        let search = move |model: &Arc<M>, watch: &Watch| {
            SendableResult::new(knowledge.search(model, &options, watch))
        };
        Checking::begin(&self.model, &self.targets, search)
    }
}

impl<M, K> Plain<M, K>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    fn begin(&self, is_depth_first: bool) -> Checking<M> {
        let (options, mut settings) = self.in_order(is_depth_first);
        let callbacks = self.callbacks.clone();
        // Keeps the depth-first order even if the model is large. Without this setting, a search of a large model
        // becomes breadth-first, but the caller of `spawn_dfs` wants to reach deep states first. With a limit on
        // depth, every search is breadth-first.
        settings.stays_in_order = is_depth_first && settings.first_unjudged_depth.is_none();
        let search = move |model: &Arc<M>, watch: &Watch| {
            SendableResult::with_numbered_actions(
                &**model,
                search_as(model, &options, (&settings, &callbacks), watch),
            )
        };
        Checking::begin(&self.model, &self.targets, search)
    }

    /// Begins a breadth-first search on its own thread. The paths that it finds are shortest ones,
    /// on any number of threads.
    ///
    /// # Panics
    /// If the operating system provides no thread.
    #[must_use = "dropping the returned `Checking` stops the search; call `join` or `report` to wait for its end"]
    pub fn spawn_bfs(&self) -> Checking<M> {
        self.begin(false)
    }

    /// Begins a depth-first search on its own thread. With a limit on depth, the search is
    /// breadth-first instead, so that it leaves out no state within the limit.
    ///
    /// # Panics
    /// If the operating system provides no thread.
    #[must_use = "dropping the returned `Checking` stops the search; call `join` or `report` to wait for its end"]
    pub fn spawn_dfs(&self) -> Checking<M> {
        self.begin(true)
    }

    /// Begins random walks on their own threads. They end at a limit, or when every property has a
    /// discovery, or as [`finish_when`](super::CheckerBuilder::finish_when) says.
    ///
    /// # Panics
    /// If the operating system provides no thread.
    #[must_use = "dropping the returned `Checking` stops the search; call `join` or `report` to wait for its end"]
    pub fn spawn_simulation(&self, seed: u64, chooser: impl Chooser<M>) -> Checking<M> {
        let (options, settings) = self.in_order(false);
        let callbacks = self.callbacks.clone();
        let search = move |model: &Arc<M>, watch: &Watch| {
            let found = simulate(
                model,
                &Options { seed, ..options },
                (&settings, &callbacks),
                chooser,
                watch,
            );
            SendableResult::with_numbered_actions(&**model, found)
        };
        Checking::begin(&self.model, &self.targets, search)
    }

    /// Shows the model in a browser, with stateright's own explorer. Does not return while the explorer runs.
    ///
    /// # Panics
    /// If no server can listen on these addresses.
    pub fn serve(&self, addresses: impl ToSocketAddrs) -> Arc<impl Checker<SharedModel<M>>>
    where
        M::State: Debug,
        M::Action: Debug + Send + Sync,
    {
        SharedModel::new(&self.model).checker().threads(self.options.threads).serve(addresses)
    }
}
