//! Search of a state space. A single call, [`search`], takes a model and options and returns a report.
//!
//! This file has only the entry points. A search takes a model (`models`) as a state space (`spaces`), explores it with
//! one of the `strategies`, and remembers states in a set of `visited`. `run` confirms the findings. `common` has
//! the options, errors and reports that all of these use.

mod any_system;
mod common;
pub mod liveness;
mod models;
mod question_search;
mod run;
pub mod scale;
mod spaces;
mod stateright_compatibility;
#[doc(hidden)]
pub mod stepping;
mod strategies;
mod sync;
mod visited;

use std::hash::Hash;
use std::sync::Arc;

use stateright::{Chooser, Model};

pub use common::error::{SearchError, guarded};
pub use common::options::{Engine, Limits, Options};
pub use common::path::{Trail, follow};
pub use common::report::{Cut, PropertyReport, PropertyVerdict, Report, Verdict};
pub use common::watch::{Progress, Watch};
pub use question_search::with_question_graph;
pub use spaces::interned::SharedActor;
pub use spaces::question_graph::{Edge, Follow, GraphError, GraphWork, Question, QuestionGraph};
pub use stateright_compatibility::actor_models::{ActorReport, Declared, search_actors};

pub use crate::path::Path;

use self::common::report::typed_report;
pub(crate) use self::common::stateright_settings::StaterightSettings;
pub(crate) use self::models::typed::Callbacks;
use self::models::typed::Typed;
use self::run::run;
pub(crate) use self::stateright_compatibility::actor_models::search_actors_as;
use self::stateright_compatibility::stateright_checkers;
use self::stateright_compatibility::stateright_simulation;
use self::stateright_compatibility::whole_state_search::WholeSearch;
use self::strategies::breadth_first;
use crate::system::{Event, Protocol, System, SystemState};

/// Explores the model and judges its properties.
///
/// Blocks until the space is exhausted, a property is violated (unless the options say to continue), a limit
/// is reached or `watch` is interrupted. The counts of an exhausted search are the same on every run and on
/// any number of threads. With [`Engine::Quorate`], the same is true of a search that ended at a violation,
/// or because every `always` had been violated and every `sometimes` satisfied
/// ([`Options::until_all_shown`]).
///
/// # Errors
/// See [`SearchError`]: the model panics, has no initial state, is not deterministic, or has too many
/// properties for the engine.
pub fn search<M>(
    model: &Arc<M>,
    options: &Options,
    watch: &Watch,
) -> Result<Report<M::State, M::Action>, SearchError>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    let model = Arc::new(Typed::new(model)?);
    run(&*model, options, None, watch, &mut |plan| match plan.engine.is_ours() {
        true => WholeSearch::new(&*model, plan, watch).by(strategies::explore),
        false => stateright_checkers::explore(&model, plan, watch),
    })
}

/// Explores a model like stateright's checkers: in the same order, with the same counts, and with the same
/// conditions for the end of the search.
pub(crate) fn search_as<M>(
    model: &Arc<M>,
    options: &Options,
    (settings, callbacks): (&StaterightSettings, &Callbacks<M>),
    watch: &Watch,
) -> Result<Report<M::State, M::Action>, SearchError>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    let model = Typed::new(model)?.with_callbacks(callbacks);
    run(&model, options, Some(settings), watch, &mut |plan| {
        WholeSearch::new(&model, plan, watch).like_stateright(settings, 0, breadth_first::explore)
    })
}

/// Explores a model by walks from state to state. `chooser` chooses the initial state and each step.
pub(crate) fn simulate<M>(
    model: &Arc<M>,
    options: &Options,
    (settings, callbacks): (&StaterightSettings, &Callbacks<M>),
    chooser: impl Chooser<M>,
    watch: &Watch,
) -> Result<Report<M::State, M::Action>, SearchError>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    let model = Typed::new(model)?.with_callbacks(callbacks);
    run(&model, options, Some(settings), watch, &mut |plan| {
        stateright_simulation::explore(&model, settings, &chooser, plan, watch)
    })
}

/// Explores a model with stateright's own engines only, so that no engine of Quorate is compiled for
/// this model. If the options name an engine of Quorate, stateright's breadth-first engine explores.
///
/// # Errors
/// See [`search`].
#[cfg(feature = "stateright-engines")]
pub fn search_with_stateright<M>(
    model: &Arc<M>,
    options: &Options,
    watch: &Watch,
) -> Result<Report<M::State, M::Action>, SearchError>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    let engine = if options.engine.is_ours() { Engine::StaterightBfs } else { options.engine };
    let options = Options { engine, ..options.clone() };
    let model = Arc::new(Typed::new(model)?);
    run(&*model, &options, None, watch, &mut |plan| {
        stateright_checkers::explore(&model, plan, watch)
    })
}

/// Explores an actor system. The engines of Quorate store each distinct component of a state, such as the state of
/// one actor, only once and give it a number. A whole state is then a row of these numbers.
///
/// # Errors
/// See [`search`].
pub fn search_system<P: Protocol>(
    system: &Arc<System<P>>,
    options: &Options,
    watch: &Watch,
) -> Result<Report<SystemState<P>, Event<P::Actor>>, SearchError> {
    any_system::search(system, options, watch).map(typed_report)
}
