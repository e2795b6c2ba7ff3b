//! Search of a state space. A single call, [`search`], takes a model and options and returns a report.
//!
//! The engines differ only in how they explore. This module processes the findings of all engines: each path
//! is executed again step by step before it is reported, verdicts are derived from the findings (`report`),
//! limits on time and memory are watched, and a panic in the model becomes an error and never a verdict.

mod actor_fingerprint;
mod actor_models;
mod any_system;
mod breadth_first;
mod choice_of_storage;
mod collision_detection;
mod depth_first;
mod eventually;
mod exact_states;
mod finish_condition;
mod interned;
pub mod liveness;
mod offer_cache;
mod options;
mod path;
mod path_to_state;
mod question_graph;
mod question_search;
mod random_walk;
mod recomputed_states;
mod report;
pub mod scale;
mod size_estimate;
mod space;
#[cfg(feature = "stateright-engines")]
mod stateright_checkers;
mod stateright_order;
mod stateright_path;
mod stateright_settings;
mod stateright_simulation;
mod sync;
mod time_and_memory;
mod untyped_values;
mod visited;
mod watch;
mod whole_state_search;
mod whole_states;

use std::hash::Hash;
use std::sync::Arc;
use std::time::{Duration, Instant};

use stateright::{Chooser, Expectation, Model, Property};

pub use actor_models::{ActorReport, Declared, search_actors};
pub use interned::SharedActor;
pub use options::{Engine, Limits, Options};
pub use path::{Trail, follow};
pub use question_graph::{Edge, Follow, GraphError, GraphWork, Question, QuestionGraph};
pub use question_search::with_question_graph;
pub use report::{Cut, PropertyReport, PropertyVerdict, Report, Verdict};
pub use watch::{Progress, Watch};

pub use crate::path::Path;

pub(crate) use self::actor_models::search_actors_as;
use self::any_system::{AnyModel, AnySystem, typed_report};
use self::finish_condition::Plan;
use self::interned::{Interned, Machine};
use self::space::Space;
pub(crate) use self::stateright_settings::StaterightSettings;
use self::time_and_memory::with_limits;
use self::untyped_values::{Complete, Part};
use self::whole_state_search::{WholeSearch, explore_steady};
use self::whole_states::WholeStates;
use crate::fingerprint::{Fingerprint, Quick, collision_probability, fingerprint};
use crate::function_per_property::MOST_PROPERTIES;
use crate::system::{CONTRADICTS_ITSELF, Event, Protocol, System, SystemState};

/// Words in the message of each panic by which an engine, and not the model, reports that a model is too large.
const UNSUPPORTED: &str = "which the search does not support";

/// Reason why a search has no report. No such error says anything about the model's properties.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SearchError {
    /// The model or one of its properties panicked, or the protocol calls a message obsolete that still has
    /// an effect.
    #[error("{}{message}", if message.starts_with(CONTRADICTS_ITSELF) { "" } else { "the model panicked: " })]
    Panicked {
        /// Text of the panic, or a description of the protocol's mistake.
        message: String,
    },
    /// The model has no initial state within its boundary. This is no error in a search that is begun by one of
    /// stateright's methods, such as `spawn_bfs`.
    #[error("the model has no initial state within its boundary")]
    NoInitialState,
    /// The model has an `eventually` property. No search returns this error any more, because such properties are
    /// judged.
    #[error(
        "the property `{name}` is an `eventually`, which no engine can judge soundly yet; \
         leave it out, or state what must be reachable as a `sometimes`"
    )]
    Eventually {
        /// Name of the property.
        name: &'static str,
    },
    /// The model has more properties than stateright's engines support.
    #[error(
        "the model has {count} properties, but the engines of stateright support at most \
         {MOST_PROPERTIES}; use an engine of Quorate, which supports any number"
    )]
    TooManyProperties {
        /// Number of properties in the model.
        count: usize,
    },
    /// This crate was built without the engines of stateright.
    #[cfg(not(feature = "stateright-engines"))]
    #[error(
        "this build does not contain the engine `{engine}`; enable the feature `stateright-engines` of \
         quorate-checker"
    )]
    LeftOut {
        /// Engine that the options ask for.
        engine: Engine,
    },
    /// The options ask for an exact search, but the engine cannot store states whole.
    #[error("the engine `{engine}` cannot search exactly, because it stores only fingerprints")]
    NotExact {
        /// Engine that the options ask for.
        engine: Engine,
    },
    /// An engine found a path that could not be executed again, so the model is not deterministic.
    #[error(
        "the search has found a path for the property `{name}`, but could not execute the path again \
         ({reason}); a model must return the same actions and the same next state on every call, and \
         states with the same `Hash` must behave alike"
    )]
    Unconfirmed {
        /// Name of the property that the path violates or satisfies.
        name: &'static str,
        /// Description of what was different when the path was executed again.
        reason: String,
    },
}

/// Findings of an engine, which [`search`] turns into a [`Report`].
struct Findings<A> {
    /// For each property, the path to a state that violates an `always` or satisfies a `sometimes`.
    trails: Vec<Option<Trail<A>>>,
    distinct: u64,
    generated: u64,
    depth: u32,
    /// Whether all reachable states were explored.
    exhausted: bool,
    /// Whether states were distinguished with certainty, and not only by fingerprints.
    exact: bool,
    /// Number of possible renamings of the interchangeable actors. States that differ only by such a renaming
    /// count as one. 1 if only equal states count as one.
    renamings: usize,
    /// Number of distinct states that were explored. Each other state differs from one of these
    /// only in actors' names.
    explored: u64,
    /// For each kind of action that was taken, an example and the number of times.
    coverage: Vec<(A, u64)>,
}

impl<A> Findings<A> {
    /// Returns the probability that two different states shared a fingerprint in a search by this engine.
    fn collision_probability(&self, engine: Engine) -> f64 {
        if self.exact {
            return 0.0;
        }
        // Multiplies the probability by the number of renamings, n. With symmetry reduction, each state is identified
        // by the smallest of n fingerprints, which collides at most n times as often as a single one.
        let one = collision_probability(self.explored, engine.fingerprint_bits());
        (one * self.renamings as f64).min(1.0)
    }

    /// Returns the findings for a model with this number of properties, but without states.
    fn of_no_states(properties: usize) -> Self {
        Findings {
            trails: (0..properties).map(|_| None).collect(),
            distinct: 0,
            generated: 0,
            depth: 0,
            exhausted: true,
            exact: true,
            renamings: 1,
            explored: 0,
            coverage: Vec::new(),
        }
    }
}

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
    run(model, options, None, watch, |plan| WholeSearch::new(&**model, plan, watch).by_engine())
}

/// Explores a model like stateright's checkers: in the same order, with the same counts, and with the same
/// conditions for the end of the search.
pub(crate) fn search_as<M>(
    model: &Arc<M>,
    options: &Options,
    settings: &StaterightSettings<M>,
    watch: &Watch,
) -> Result<Report<M::State, M::Action>, SearchError>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    run(model, options, Some(settings), watch, |plan| {
        WholeSearch::new(&**model, plan, watch).like_stateright(settings, 0)
    })
}

/// Explores a model by walks from state to state. `chooser` chooses the initial state and each step.
pub(crate) fn simulate<M>(
    model: &Arc<M>,
    options: &Options,
    settings: &StaterightSettings<M>,
    chooser: impl Chooser<M>,
    watch: &Watch,
) -> Result<Report<M::State, M::Action>, SearchError>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    run(model, options, Some(settings), watch, |plan| {
        stateright_simulation::explore(&**model, settings, &chooser, plan, watch)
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
    run(model, &options, None, watch, |plan| stateright_checkers::explore(model, plan, watch))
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
    search_any(Arc::clone(system) as Arc<dyn AnySystem>, options, watch).map(typed_report::<P>)
}

/// Explores a system whose types are hidden, so that the engines are compiled once with this crate,
/// and not with each protocol.
fn search_any(
    system: Arc<dyn AnySystem>,
    options: &Options,
    watch: &Watch,
) -> Result<Report<Complete, Part>, SearchError> {
    let model = Arc::new(AnyModel(Arc::clone(&system)));
    let report = run(&model, options, None, watch, |plan| {
        let machine = model.0.machine();
        let explore_rows = |machine| explore_rows(machine, plan, watch);
        match machine.as_deref().map(explore_rows).transpose()?.flatten() {
            Some(found) => Ok(found),
            // Explores only once. A second search that compares whole states is not needed, because the
            // `Hash` of these states leaves nothing out, and so distinguishes all of them.
            None => {
                let is_like = |one: &Part, other: &Part| model.0.is_like(one, other);
                // Uses a hash function that never changes. The hashes of states decide which of the shortest
                // paths is reported, and documents and tests quote such paths for Quorate's own systems.
                let lasting = |state: &Complete| Quick {
                    print: fingerprint(state),
                    is_doubtful: false,
                    is_ambiguous: false,
                    words: 1,
                };
                let space = || {
                    WholeStates::new(&*model, plan).with_kinds(is_like).with_printer(Some(&lasting))
                };
                explore_steady(watch, space, |whole| explore(whole, plan, watch))
                    .map(|(found, _)| found)
            }
        }
    })?;
    if options.engine.is_ours() || !report.shows_no_mistake() || !system.drops_obsolete() {
        return Ok(report);
    }
    // Explores the system again with Quorate's engine, to verify that obsolete messages have no effect.
    // stateright's engines do not verify this.
    let options = Options { engine: Engine::Quorate, ..options.clone() };
    let before = watch.restart();
    let verified = search_any(system, &options, watch)?;
    watch.go_back(before);
    Ok(if verified.complete { report } else { report.left_open(verified.cut) })
}

/// Explores an actor system whose states are represented as rows of numbers. Returns `None` if the system has too
/// many actors or properties.
fn explore_rows(
    machine: &dyn Machine,
    plan: &Plan,
    watch: &Watch,
) -> Result<Option<Findings<Part>>, SearchError> {
    let space = guarded(|| Interned::new(machine, plan))?;
    let Some(space) = space else { return Ok(None) };
    explore(&space, plan, watch).map(Some).inspect_err(|error| {
        if matches!(error, SearchError::Panicked { message } if !message.contains(UNSUPPORTED)) {
            space.distrust_panic();
        }
    })
}

impl Findings<Part> {
    /// Converts the actions from the hidden type to their real type.
    fn typed<A: Clone + 'static>(self) -> Findings<A> {
        let typed = |action: Part| action.get::<A>().clone();
        let trail = |Trail { initial, actions }: Trail<Part>| {
            let actions = actions.into_iter().map(typed).collect();
            Trail { initial, actions }
        };
        Findings {
            trails: self.trails.into_iter().map(|found| found.map(trail)).collect(),
            coverage: self.coverage.into_iter().map(|(a, times)| (typed(a), times)).collect(),
            distinct: self.distinct,
            generated: self.generated,
            depth: self.depth,
            exhausted: self.exhausted,
            exact: self.exact,
            renamings: self.renamings,
            explored: self.explored,
        }
    }
}

/// Explores a space with the strategy of the engine in the options.
fn explore<S: Space>(
    space: &S,
    plan: &Plan,
    watch: &Watch,
) -> Result<Findings<S::Action>, SearchError> {
    match plan.engine {
        Engine::QuorateDfs => depth_first::explore(space, plan, watch),
        Engine::QuorateSimulation => random_walk::explore(space, plan, watch),
        _ => breadth_first::explore(space, plan, watch),
    }
}

/// Time that a search may still take after it was stopped, to verify what it has relied on.
const VERIFIES_FOR: Duration = Duration::from_secs(1);

/// Verifies that the messages that the search has removed as obsolete have no effect, and returns an error if
/// one has. Otherwise returns whether the search still counts as exhausted. If a property is violated, there
/// is no error: the path to the violation is a path of the model, whatever the search has left out.
///
/// First verifies that equal parts of states behave alike, unless no time or memory is left for another search.
fn verify<S: Space>(
    space: &S,
    workers: &[S::Worker<'_>],
    (plan, watch): (&Plan, &Watch),
    exhausted: bool,
    is_shown: impl Fn(usize) -> bool,
) -> Result<bool, SearchError> {
    let (began, was_cut) = (Instant::now(), watch.stopped().is_some());
    let goes_on = || match was_cut {
        true => began.elapsed() < VERIFIES_FOR,
        false => watch.stopped().is_none(),
    };
    if matches!(watch.stopped(), None | Some(Cut::Depth | Cut::States)) {
        // Allows longer paths than the search has taken if they cannot lead to unexplored states.
        let depth = watch.progress().depth.saturating_mul(if exhausted { 4 } else { 1 });
        guarded(|| space.compare_equal_states(workers, depth, &goes_on))?;
    }
    let mut expectations = plan.expectations.iter().enumerate();
    let is_violated =
        expectations.any(|(index, kind)| *kind == Expectation::Always && is_shown(index));
    if is_violated && !exhausted {
        return Ok(false);
    }
    match guarded(|| space.find_wrong(workers, &goes_on))? {
        Some(message) if !is_violated => Err(SearchError::Panicked { message }),
        Some(_) => Ok(false),
        // Does not count the search as exhausted if it was stopped during the verification.
        None => Ok(exhausted && watch.stopped().is_none()),
    }
}

/// Function that returns the fingerprint of a state.
type Fingerprints<'a, S> = dyn Fn(&S) -> Fingerprint + 'a;

/// Runs the engine that the options name, and turns its findings into a report. `ours` runs the engines of
/// Quorate.
fn run<M>(
    model: &Arc<M>,
    options: &Options,
    settings: Option<&StaterightSettings<M>>,
    watch: &Watch,
    ours: impl FnOnce(&Plan) -> Result<Findings<M::Action>, SearchError>,
) -> Result<Report<M::State, M::Action>, SearchError>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    run_with_fingerprints((model, &fingerprint), options, settings, watch, ours)
}

/// Does the work of [`run`]. The judge of `eventually` properties recognises states by the given function.
fn run_with_fingerprints<M>(
    (model, fingerprint): (&Arc<M>, &Fingerprints<'_, M::State>),
    options: &Options,
    settings: Option<&StaterightSettings<M>>,
    watch: &Watch,
    ours: impl FnOnce(&Plan) -> Result<Findings<M::Action>, SearchError>,
) -> Result<Report<M::State, M::Action>, SearchError>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    let engine = options.engine;
    if options.exact && !engine.is_ours() {
        return Err(SearchError::NotExact { engine });
    }
    let properties = guarded(|| model.properties())?;
    let mut plan = Plan::of(options, properties.iter().map(|p| p.expectation.clone()).collect());
    if let Some(settings) = settings {
        plan = plan.ending(&settings.finish, settings.first_unjudged_depth, &properties);
        watch.aim(settings.generated);
    }

    let began = Instant::now();
    let findings = match run_engine(model, &plan, (options, watch), ours) {
        // Ends like stateright's checkers, for which such a model is no error.
        Err(error @ SearchError::NoInitialState) if settings.is_some() => {
            watch.remark(format!("{error}, so no property was evaluated"));
            Findings::of_no_states(properties.len())
        }
        findings => findings?,
    };
    let elapsed = began.elapsed();

    let collision_probability = findings.collision_probability(engine);
    let is_reduced = settings.is_some_and(|settings| settings.used_representative().is_some());
    let judge = eventually::Settings::after(&findings, is_reduced, (&plan, watch), fingerprint);
    let limits = Limits {
        time: options.limits.time.map(|time| time.saturating_sub(elapsed)),
        ..options.limits.clone()
    };
    let report_on = |(property, trail): (&Property<M>, Option<Trail<M::Action>>)| {
        if property.expectation == Expectation::Eventually {
            return with_limits(&limits, watch, || {
                guarded(|| eventually::judge(&**model, property, &judge))
            })?;
        }
        let path = trail
            .map(|trail| guarded(|| path::confirm(&**model, property, &trail))?)
            .transpose()?;
        let verdict = report::judge(&property.expectation, path.is_some(), findings.exhausted);
        Ok(PropertyReport {
            name: property.name,
            expectation: property.expectation.clone(),
            verdict,
            path,
        })
    };
    let reports = properties.iter().zip(findings.trails).map(report_on);
    let reports = reports.collect::<Result<Vec<_>, SearchError>>()?;
    let verdict = report::overall(reports.iter().map(|r| r.verdict), findings.exhausted);
    Ok(Report {
        engine,
        threads: if engine.is_sequential() { 1 } else { options.threads.max(1) },
        verdict,
        properties: reports,
        distinct: findings.distinct,
        explored: findings.explored,
        renamings: findings.renamings,
        generated: findings.generated,
        depth: findings.depth,
        complete: findings.exhausted,
        cut: if findings.exhausted { None } else { watch.stopped() },
        elapsed,
        exact: findings.exact,
        collision_probability,
        coverage: findings.coverage,
    })
}

/// Runs the engine that `options` names, within their limits. `ours` runs one of our own engines.
fn run_engine<M>(
    #[cfg_attr(not(feature = "stateright-engines"), expect(unused_variables))] model: &Arc<M>,
    plan: &Plan,
    (options, watch): (&Options, &Watch),
    ours: impl FnOnce(&Plan) -> Result<Findings<M::Action>, SearchError>,
) -> Result<Findings<M::Action>, SearchError>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    with_limits(&options.limits, watch, || match options.engine.is_ours() {
        true => ours(plan),
        #[cfg(feature = "stateright-engines")]
        false => stateright_checkers::explore(model, plan, watch),
        #[cfg(not(feature = "stateright-engines"))]
        false => Err(SearchError::LeftOut { engine: options.engine }),
    })
}

/// Runs code of a model, and turns a panic into an error.
///
/// # Errors
/// [`SearchError::Panicked`], if the code panics.
pub fn guarded<T>(run: impl FnOnce() -> T) -> Result<T, SearchError> {
    std::panic::catch_unwind(std::panic::AssertUnwindSafe(run))
        .map_err(|payload| SearchError::Panicked { message: panic_text(&*payload) })
}

fn panic_text(payload: &(dyn std::any::Any + Send)) -> String {
    payload
        .downcast_ref::<&str>()
        .map(|text| (*text).to_owned())
        .or_else(|| payload.downcast_ref::<String>().cloned())
        .unwrap_or_else(|| "a panic without a message".to_owned())
}
