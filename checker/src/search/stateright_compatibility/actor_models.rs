//! Searches stateright's own actor systems, and lets users declare which parts of a state their properties
//! read.

use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

use derive_where::derive_where;
use stateright::actor::{Actor, ActorModel, ActorModelAction, ActorModelState};

use super::actor_fingerprint::actor_fingerprint;
use super::stateright_order::{Next, Pause};
use super::whole_state_search::{WholeSearch, are_confirmed};
use super::{choice_of_storage, stateright_checkers};
use crate::fingerprint::quick_fingerprint;
use crate::search::common::error::{SearchError, guarded};
use crate::search::common::findings::Findings;
use crate::search::common::finish_condition::Plan;
use crate::search::common::options::Options;
use crate::search::common::report::{Report, typed_report};
use crate::search::common::stateright_settings::StaterightSettings;
use crate::search::common::untyped_values::Complete;
use crate::search::common::watch::Watch;
use crate::search::models::erased::Erased;
use crate::search::models::typed::{Callbacks, Typed};
use crate::search::run::run;
use crate::search::spaces::interned::{ActorModelMachine, Reading, SharedActor, TentativeMachine};
use crate::search::strategies::{explore, explore_rows};
use crate::search::visited::collision_detection::CollisionSamples;

/// Report of a search of an actor model.
pub type ActorReport<A, H> = Report<
    ActorModelState<A, H>,
    ActorModelAction<<A as Actor>::Msg, <A as Actor>::Timer, <A as Actor>::Random>,
>;

/// Conditions of properties that read only the history, or only the states of the actors. The search
/// evaluates such a property once for each history, or once for each combination of actors' states, and not
/// in every state.
///
/// `S` is the type of an actor's state, `H` the type of the history.
#[derive_where(Clone)]
pub struct Declared<S, H> {
    readings: Vec<(&'static str, Reading<S, H>)>,
}

impl<S, H> Default for Declared<S, H> {
    fn default() -> Self {
        Declared { readings: Vec::new() }
    }
}

impl<S, H> Declared<S, H> {
    /// Declares that the property with this name reads only the history. `condition` is its condition, as a
    /// function of the history.
    #[must_use]
    pub fn history(mut self, name: &'static str, condition: fn(&H) -> bool) -> Self {
        self.readings.push((name, Reading::History(condition)));
        self
    }

    /// Declares that the property with this name reads only the states of the actors. `condition` is its
    /// condition, as a function of these states.
    #[must_use]
    pub fn actors(mut self, name: &'static str, condition: fn(&[Arc<S>]) -> bool) -> Self {
        self.readings.push((name, Reading::Actors(condition)));
        self
    }
}

/// Explores one of stateright's actor models, like [`search`](crate::search::search).
///
/// # Errors
/// See [`search`](crate::search::search).
pub fn search_actors<A, C, H>(
    model: &Arc<ActorModel<A, C, H>>,
    declared: &Declared<A::State, H>,
    options: &Options,
    watch: &Watch,
) -> Result<ActorReport<A, H>, SearchError>
where
    A: SharedActor + 'static,
    C: Clone + Send + Sync + 'static,
    H: Clone + Debug + PartialEq + Hash + Send + Sync + 'static,
{
    search_actors_as(model, declared, options, None, watch)
}

type AllSettings<M> = (StaterightSettings, Callbacks<M>);

/// Explores an actor model. With `settings`, the search behaves like stateright's checkers.
pub(crate) fn search_actors_as<A, C, H>(
    model: &Arc<ActorModel<A, C, H>>,
    declared: &Declared<A::State, H>,
    options: &Options,
    settings: Option<&AllSettings<ActorModel<A, C, H>>>,
    watch: &Watch,
) -> Result<ActorReport<A, H>, SearchError>
where
    A: SharedActor + 'static,
    C: Clone + Send + Sync + 'static,
    H: Clone + Debug + PartialEq + Hash + Send + Sync + 'static,
{
    let (mut typed, samples) = (Typed::new(model)?, CollisionSamples::default());
    if let Some((_, callbacks)) = settings {
        typed = typed.with_callbacks(callbacks);
    }
    let erased =
        Erased::new(typed, move |state| actor_fingerprint::<A, H>(state.0.get(), &samples));
    let actors = Actors {
        has_declarations: !declared.readings.is_empty(),
        prints: |state| {
            let states = state.0.get::<ActorModelState<A, H>>().actor_states.iter();
            states.map(|state| quick_fingerprint(state).print).collect()
        },
        machine: &|| Box::new(ActorModelMachine::new(model, &declared.readings)),
    };
    search_erased(erased, &actors, options, settings.map(|(settings, _)| settings), watch)
        .map(typed_report)
}

/// The facts about an actor model that its erased form does not tell.
struct Actors<'a> {
    has_declarations: bool,
    prints: choice_of_storage::ActorPrints,
    /// Calls [`ActorModelMachine::new`].
    machine: &'a dyn Fn() -> Box<dyn TentativeMachine + 'a>,
}

/// Does the work of [`search_actors_as`] without the types of the model, so that it is compiled only once.
fn search_erased(
    model: Erased,
    actors: &Actors<'_>,
    options: &Options,
    settings: Option<&StaterightSettings>,
    watch: &Watch,
) -> Result<Report<Complete, Complete>, SearchError> {
    let model = Arc::new(model);
    run(&*model, options, settings, watch, &mut |plan| {
        if !plan.engine.is_ours() {
            return stateright_checkers::explore(&model, plan, watch);
        }
        let whole = WholeSearch::new(&*model, plan, watch);
        // Begins the search by components early if the user has declared what properties read, because a search by
        // whole states would not use the declarations.
        let policy = |pause: &Pause<'_, _>| match actors.has_declarations {
            false => choice_of_storage::choose(pause, actors.prints),
            true => Next::GiveUp,
        };
        let in_order = |settings| whole.in_order(settings, &policy);
        if let Some(findings) = settings.map(in_order).transpose()?.flatten() {
            return Ok(findings);
        }
        let reason = match by_components(&model, actors, plan, watch)? {
            ByComponents::Found(findings) => return Ok(findings),
            ByComponents::TooLarge => return whole.by(explore),
            ByComponents::Void(reason) => reason,
        };
        watch.restart();
        watch
            .remark(format!("{reason}; the search began again with whole states, which is slower"));
        match settings {
            Some(settings) => whole.like_stateright(settings, IN_ORDER, explore),
            None => whole.by(explore),
        }
    })
}

/// Number of states that are explored in stateright's order if equal states may behave differently. The order
/// decides which of them is explored, so only this order gives the results that stateright has.
const IN_ORDER: usize = 100_000;

/// Result of a search that divides states into components, such as the states of single actors.
enum ByComponents {
    Found(Findings<Complete>),
    /// The model has more actors or properties than such a search supports.
    TooLarge,
    /// The search may have explored states that do not exist, and left out others. Has the sign of this, in words.
    Void(String),
}

/// Explores an actor model by components.
fn by_components(
    model: &Erased,
    actors: &Actors<'_>,
    plan: &Plan,
    watch: &Watch,
) -> Result<ByComponents, SearchError> {
    watch.restart();
    let machine = guarded(actors.machine)?;
    let found = explore_rows(&*machine, plan, watch);
    if let Some(reason) = machine.reason_for_whole_states() {
        return Ok(ByComponents::Void(reason.to_owned()));
    }
    Ok(match found? {
        None => ByComponents::TooLarge,
        Some(found) if are_confirmed(model, &found) => ByComponents::Found(found),
        Some(_) => ByComponents::Void(UNCONFIRMED.to_owned()),
    })
}

const UNCONFIRMED: &str = "a path could not be executed again, which happens if `==` and `Hash` leave \
     out a part of an actor's state";
