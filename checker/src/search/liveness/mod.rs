//! Judges liveness: whether a protocol reaches its goals after the faults have ended, in a network that lasts.
//!
//! The judge first collects the local states of all reachable states of the scope. From each of them, it explores all
//! orders of slow timeouts, without bounds (`graph.rs`). After each timeout, everything that is fast comes to rest
//! (`rest.rs`). The cycles of this graph decide the verdict (`analysis.rs`), and a loop is reported only after it has
//! been executed again without renumbering (`lasting_run.rs`).
//!
//! `checker/tests/temporal/liveness.rs` compares the verdicts with an oracle that enumerates paths, and
//! `models/tests/liveness.rs` with a larger distance and with a simulation in time.

mod analysis;
pub(crate) mod eventually;
mod graph;
mod handlers;
mod judge;
mod lasting_run;
mod premises;
mod question;
pub(crate) mod recovery;
mod rest;
mod untyped_actors;

pub use analysis::{FirstLeaders, Outlook};
pub use handlers::Undecided;
pub use lasting_run::{AtRest, FinalNetwork, Lasting, Loop, MAX_DISTANCE, Move};
pub use question::{GoalReport, Lasso, LivenessQuestion, Starts};
pub use rest::Order;
pub use untyped_actors::GoalInfo;

use self::graph::Settings;
use self::judge::Judge;
use super::common::error::{SearchError, guarded};
use super::common::finish_condition::Plan;
use super::common::options::{Limits, Options};
use super::common::report::Cut;
use super::common::time_and_memory::with_limits;
use super::common::untyped_values::Part;
use super::common::watch::Watch;
use super::spaces::interned::{Collector, Interned, Machine, SystemMachine};
use super::strategies::breadth_first;
use crate::system::{Event, Protocol, System};

/// Verdicts on all goals in each network. The way of a lasso is a list of events of the type `E`.
pub type Verdicts<E> = Vec<Vec<GoalReport<Vec<E>>>>;

/// Judges all goals of a system's protocol for each question. Renumbering keeps distances up to `max_distance`; see
/// [`MAX_DISTANCE`]. Only the threads and the limits of `options` are used. The lists of verdicts are empty if
/// [`Lasting::of`] returns `None`.
///
/// Search the system with [`search_system`](crate::search_system) first: this function evaluates no other properties,
/// and does not verify that obsolete messages have no effect.
///
/// # Errors
/// The protocol panics.
pub fn judge_liveness<P: Protocol>(
    system: &System<P>,
    (questions, max_distance): (&[LivenessQuestion], u8),
    options: &Options,
    watch: &Watch,
) -> Result<Verdicts<Event<P::Actor>>, SearchError> {
    let (Some(lasting), Some(machine)) =
        (guarded(|| Lasting::of(system))?, SystemMachine::without_history(system))
    else {
        return Ok(vec![Vec::new(); questions.len()]);
    };
    let settings = Settings { max_distance, most_nodes: options.limits.states, watch };
    let verdicts = with_limits(&options.limits, watch, || {
        judge_untyped(
            (&machine, system.has_connections()),
            &lasting,
            questions,
            (options, settings),
        )
    })?;
    let typed =
        |way: Vec<Part>| way.iter().map(|event| event.get::<Event<P::Actor>>().clone()).collect();
    Ok(verdicts
        .into_iter()
        .map(|goals| goals.into_iter().map(|goal| goal.map(typed)).collect())
        .collect())
}

/// Does the work of [`judge_liveness`] without the types of the protocol, so that it is compiled only once.
fn judge_untyped(
    (machine, has_connections): (&dyn Machine, bool),
    lasting: &Lasting<'_>,
    questions: &[LivenessQuestion],
    (options, settings): (&Options, Settings<'_>),
) -> Result<Verdicts<Part>, SearchError> {
    let watch = settings.watch;
    let open = |reason: Undecided| {
        let goals =
            lasting.goals().into_iter().map(|goal| GoalReport::undecided(goal, reason.clone()));
        Ok(vec![goals.collect(); questions.len()])
    };
    // Explores without symmetry reduction, because a network distinguishes actors that the protocol treats alike.
    let limits = Limits { depth: None, ..options.limits.clone() };
    let plan = Plan::of(
        &Options { symmetry: false, threads: options.threads, limits, ..Options::default() },
        Vec::new(),
    );
    let Some(space) = guarded(|| Interned::new(machine, &plan))? else {
        return open(Undecided::Unsupported("a system of this size"));
    };
    let space = space.collecting(Collector::new(watch, has_connections));
    watch.restart();
    breadth_first::explore_then(&space, &plan, watch, |is_exhausted, way_to| {
        if !is_exhausted {
            return open(Undecided::Cut(watch.stopped().unwrap_or(Cut::Memory)));
        }
        let states = space.local_states();
        guarded(|| {
            let judged = questions
                .iter()
                .map(|question| Judge { lasting, states: &states, question, settings }.judge());
            let mut with_way =
                |goal: GoalReport<usize>| goal.map(|state| way_to(states[state].key).actions);
            judged.map(|goals| goals.into_iter().map(&mut with_way).collect()).collect()
        })
    })?
}
