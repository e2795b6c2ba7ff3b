//! Begins searches of actor systems. Such a search stores the components of a state separately: the states of
//! the actors, the messages and the history.

use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

use stateright::Model;
use stateright::actor::{Actor, ActorModel};

use super::background_search::Checking;
use super::builder::CheckerBuilder;
use super::remarks::with_remarks;
use super::sendable_result::SendableResult;
use super::{Knowledge, Opaque, Outcome};
use crate::search::{
    Declared, Engine, Options, SharedActor, StaterightSettings, Watch, search_actors,
    search_actors_as,
};

/// Adds the method [`quorate_actors`](QuorateActors::quorate_actors) to the actor systems of stateright. Unlike
/// after [`quorate`](super::Quorate::quorate), a user can then declare that a property reads only the history,
/// or only the states of the actors. `S` is the type of an actor's state, `H` the type of the history.
pub trait QuorateActors<S, H>: Model + Sized {
    /// Returns a search of this actor system with the default options.
    fn quorate_actors(self) -> CheckerBuilder<Self, Declared<S, H>> {
        CheckerBuilder::new(self, Declared::default())
    }
}

impl<A, C, H> QuorateActors<A::State, H> for ActorModel<A, C, H>
where
    A: SharedActor + 'static,
    C: Clone + Send + Sync + 'static,
    H: Clone + Debug + PartialEq + Hash + Send + Sync + 'static,
{
}

impl<A, C, H> Knowledge<ActorModel<A, C, H>> for Declared<A::State, H>
where
    A: SharedActor + 'static,
    C: Clone + Send + Sync + 'static,
    H: Clone + Debug + PartialEq + Hash + Send + Sync + 'static,
{
    fn search(
        &self,
        model: &Arc<ActorModel<A, C, H>>,
        options: &Options,
        watch: &Watch,
    ) -> Outcome<ActorModel<A, C, H>> {
        search_actors(model, self, options, watch)
    }
}

/// Type from which a search of an actor system gets the user's declarations about its properties: [`Declared`], or
/// [`Opaque`], which has none. `S` is the type of an actor's state, `H` the type of the history.
pub trait OfActors<S, H>: sealed::Sealed {
    /// Returns the user's declarations about which parts of a state the properties read. [`Opaque`] has no
    /// declarations.
    fn declared(&self) -> Declared<S, H>;
}

impl<S, H> OfActors<S, H> for Opaque {
    fn declared(&self) -> Declared<S, H> {
        Declared::default()
    }
}

impl<S, H> OfActors<S, H> for Declared<S, H> {
    fn declared(&self) -> Declared<S, H> {
        self.clone()
    }
}

mod sealed {
    /// Keeps other crates from implementing a trait.
    pub trait Sealed {}
    impl Sealed for super::Opaque {}
    impl<S, H> Sealed for super::Declared<S, H> {}
}

/// Begins searches of actor systems. They store the components of a state separately: the states of the actors, the
/// messages and the history.
impl<A, C, H, K> CheckerBuilder<ActorModel<A, C, H>, K>
where
    A: SharedActor + 'static,
    C: Clone + Send + Sync + 'static,
    H: Clone + Debug + PartialEq + Hash + Send + Sync + 'static,
    K: OfActors<A::State, H>,
{
    fn begin(
        self,
        options: Options,
        settings: Option<StaterightSettings>,
    ) -> Checking<ActorModel<A, C, H>> {
        let declared = self.knowledge.declared();
        let settings = settings.map(|settings| (settings, self.callbacks.clone()));
        let search = move |model: &Arc<_>, watch: &Watch| {
            SendableResult::new(search_actors_as(
                model,
                &declared,
                &options,
                settings.as_ref(),
                watch,
            ))
        };
        Checking::begin(&self.model, &self.targets, search)
    }

    /// Explores the model and returns the report. Blocks until the search has ended.
    ///
    /// # Errors
    /// See [`SearchError`](crate::SearchError).
    pub fn report(&self) -> Outcome<ActorModel<A, C, H>> {
        let declared = self.knowledge.declared();
        with_remarks(|watch| search_actors(&self.model, &declared, &self.options, watch))
    }

    /// Begins the search on its own thread; see [`Plain::spawn`](super::Plain::spawn).
    ///
    /// # Panics
    /// If the operating system provides no thread.
    #[must_use = "dropping the returned `Checking` stops the search; call `join` or `report` to wait for its end"]
    pub fn spawn(self) -> Checking<ActorModel<A, C, H>> {
        if self.is_like_stateright {
            return self.spawn_bfs();
        }
        let options = self.options_of_spawned();
        self.begin(options, None)
    }

    /// Begins a breadth-first search on its own thread; see [`Plain::spawn_bfs`](super::Plain::spawn_bfs).
    ///
    /// # Panics
    /// If the operating system provides no thread.
    #[must_use = "dropping the returned `Checking` stops the search; call `join` or `report` to wait for its end"]
    pub fn spawn_bfs(self) -> Checking<ActorModel<A, C, H>> {
        let (options, settings) = self.in_order(false);
        self.begin(options, Some(settings))
    }

    /// Begins a depth-first search on its own thread; see [`Plain::spawn_dfs`](super::Plain::spawn_dfs).
    ///
    /// # Panics
    /// If the operating system provides no thread.
    #[must_use = "dropping the returned `Checking` stops the search; call `join` or `report` to wait for its end"]
    pub fn spawn_dfs(self) -> Checking<ActorModel<A, C, H>> {
        let (mut options, settings) = self.in_order(true);
        if settings.first_unjudged_depth.is_none() {
            options.engine = Engine::QuorateDfs;
        }
        self.begin(options, Some(settings))
    }
}

impl<A, C, H> CheckerBuilder<ActorModel<A, C, H>, Declared<A::State, H>>
where
    A: Actor<Msg: Ord, Timer: Ord>,
    H: Clone + Debug + Hash,
{
    /// Declares that the property with this name reads only the history of a state, and repeats its
    /// condition as a function of the history. The property is then evaluated once for each
    /// distinct history, and not in every state.
    ///
    /// `condition` replaces the property's own condition, and must give the same answers. The search
    /// compares the two in the first state with each history, and confirms the path to a violation
    /// with the property's own condition. If the answers differ there, the search ends with an error.
    ///
    /// # Panics
    /// If the model has no such property.
    pub fn reads_history(mut self, name: &'static str, condition: fn(&H) -> bool) -> Self {
        self.expect_property(name);
        self.0.knowledge = self.0.knowledge.history(name, condition);
        self
    }

    /// Declares that the property with this name reads only the states of the actors, and repeats
    /// its condition as a function of these states. The property is then evaluated once for each
    /// distinct combination of them.
    ///
    /// # Panics
    /// If the model has no such property.
    pub fn reads_actors(
        mut self,
        name: &'static str,
        condition: fn(&[Arc<A::State>]) -> bool,
    ) -> Self {
        self.expect_property(name);
        self.0.knowledge = self.0.knowledge.actors(name, condition);
        self
    }

    fn expect_property(&self, name: &str) {
        let properties = &self.model().properties;
        let names: Vec<_> = properties.iter().map(|property| property.name).collect();
        assert!(
            names.contains(&name),
            "the model has no property `{name}`; its properties are {names:?}"
        );
    }
}
