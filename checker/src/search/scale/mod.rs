//! Breadth-first search of an actor system beyond one sitting, beyond memory, and beyond one machine.
//!
//! [`search_system_at_scale`] has the same results as [`search_system`](super::search_system). A [`Scale`] gives it a
//! checkpoint from which it continues, a directory for its visited states, or other processes that share the work.
//!
//! `levels` has the loop over the levels. `in_memory` and `in_runs` are the two ways to store states. This is the only
//! module of the crate that reads and writes files.
//!
//! # Files
//!
//! - `quorate-journal-1`, `-2`: two copies of a list of records. The first record identifies the search. Each other one
//!   has the counts of a level, the positions and checksums of its blocks, and the new recipes.
//! - `level-N.rows`: the rows of the level, compressed (`row_blocks.rs`). Without `--disk`, each row also says how its
//!   state was first reached.
//! - `level-N.keys`: 64 bits of each key, sorted.
//! - `level-N.parents`: the other bits of each key, and 32 bits of the parent's key.
//! - `quorate-search-id`, `quorate-search-id-2`: copies of a random number that ties a separate `--disk` to its
//!   checkpoint.
//! - `quorate-candidates.keys`, `.rows`: the successors of the level that is being explored.
//!
//! Files are only appended to. A level becomes valid when its record is in the journal, which a second thread appends
//! after it has synchronised the level's files. The rows of old levels are kept only so that a damaged level can be
//! explored again from the one before. The format is released: later versions read and verify it (`audit.rs`).
//!
//! # Processes
//!
//! Each process numbers its own components. At the end, the first one imports the recipes of all others, because the
//! verification of obsolete messages needs every transition that any process has met.
//!
//! The search knows other processes only by the trait `Peers`. `exchange.rs` builds barriers on it, at which a process
//! also tells the others why it has to stop. The program implements the trait in `src/protocols/check/processes/`, on
//! the communication layer of timely dataflow. timely's operators and its tracking of progress are not used: a level is
//! a fixed sequence of exchanges, and each ends with one message from every process. A connection begins with a
//! challenge and a response under HMAC-SHA-256 (`handshake.rs`), and its frames have at most 4 MiB.
//!
//! # Tests
//!
//! `models/tests/at_scale.rs` compares every way with the ordinary search, for all protocols and seeded bugs with up to
//! 120,000 states. `checker/tests/systems/random_systems.rs` compares with the oracle. `tests/protocols/large_searches.rs` kills
//! processes, damages files and fills a disk.

mod audit;
mod block_file;
mod candidate_files;
mod checkpoint;
mod conclusion;
mod exchange;
mod halt;
mod identity;
mod in_memory;
mod in_runs;
mod journal;
mod levels;
mod ownership;
mod repetition;
mod row_blocks;
mod runs;
mod settings;
mod storage;

use std::sync::Arc;

pub use self::settings::{Accident, Peers, Scale, ScaleError, ScaleReport};

use self::audit::Audit;
use self::checkpoint::Checkpoint;
use self::exchange::Exchange;
use self::halt::Halt;
use self::identity::Identity;
use self::in_memory::InMemory;
use self::in_runs::InRuns;
use self::levels::Levels;
use self::storage::{Context, Storage};
use super::any_system::AnySystem;
use super::common::error::{SearchError, guarded};
use super::common::findings::Findings;
use super::common::finish_condition::Plan;
use super::common::options::{Engine, Options};
use super::common::report::{Report, overall, typed_report};
use super::common::untyped_values::{Complete, Part};
use super::common::watch::Watch;
use super::run::run;
use super::spaces::Space;
use super::spaces::interned::{EventCounts, Interned, Machine};
use super::strategies::breadth_first::{Search, lock};
use crate::system::{Event, Protocol, System, SystemState};

/// Explores an actor system with [`Engine::Quorate`], and keeps its states where `scale` says.
///
/// On disk and in several processes, states are distinguished by fingerprints, and a limit on the number of states is
/// checked only after each level. Each process has its own threads and its own limit on memory. All processes get the
/// same verdicts, counts and paths, but only the first one gets the coverage.
///
/// # Errors
/// See [`ScaleError`]. A full disk or a lost process is no error: the report is then inconclusive, and
/// [`ScaleReport::accident`] says why.
#[expect(clippy::type_complexity, reason = "the report is that of `search_system`")]
pub fn search_system_at_scale<P: Protocol>(
    system: &Arc<System<P>>,
    options: &Options,
    scale: &Scale<'_>,
    watch: &Watch,
) -> Result<(Report<SystemState<P>, Event<P::Actor>>, ScaleReport), ScaleError> {
    let (report, facts) = search_any(system, options, scale, watch)?;
    Ok((typed_report(report), facts))
}

/// Explores a system whose types are hidden, so that the search is compiled once, and not with each protocol.
fn search_any(
    system: &dyn AnySystem,
    options: &Options,
    scale: &Scale<'_>,
    watch: &Watch,
) -> Result<(Report<Complete, Complete>, ScaleReport), ScaleError> {
    let model = system.model()?;
    let unsupported = |reason: &str| ScaleError::Unsupported(reason.to_owned());
    if options.engine != Engine::Quorate {
        return Err(unsupported("only the engine `quorate` has checkpoints, disks and processes"));
    }
    if options.exact && is_in_runs(scale) {
        return Err(unsupported("a search on disk or in several processes cannot be exact"));
    }
    let mut facts = Ok(ScaleReport::default());
    let report = run(&model, options, None, watch, &mut |plan| {
        let machine = system.machine().ok_or_else(too_large);
        let explored = machine.and_then(|machine| explore(&*machine, (plan, watch), scale));
        facts = explored.as_ref().map(|(_, facts)| facts.clone()).map_err(ScaleError::clone);
        // Ends `run` with any error if there are no findings, because `facts` has the real one.
        explored.map(|(findings, _)| findings.erased()).map_err(|_| SearchError::NoInitialState)
    });
    let (facts, mut report) = (facts?, report?);
    report.cut = report.cut.filter(|_| facts.accident.is_none());
    report.properties.retain(|one| one.path.is_some() || !facts.unjudged.contains(&one.name));
    report.verdict = overall(report.properties.iter().map(|one| one.verdict), report.complete);
    Ok((report, facts))
}

/// Returns the error for a system whose states cannot be represented as rows of numbers.
fn too_large() -> ScaleError {
    let reason = "a system with more than 61 actors or 64 properties cannot use checkpoints, disks or processes";
    ScaleError::Unsupported(reason.to_owned())
}

fn is_in_runs(scale: &Scale<'_>) -> bool {
    scale.disk.is_some() || scale.peers.is_some()
}

fn explore(
    machine: &dyn Machine,
    (plan, watch): (&Plan, &Watch),
    scale: &Scale<'_>,
) -> Result<(Findings<Part>, ScaleReport), ScaleError> {
    let properties: Vec<_> = machine.shape().properties.iter().map(|(name, _)| *name).collect();
    let space = guarded(|| Interned::new(machine, plan))?.ok_or_else(too_large)?;
    let space = match is_in_runs(scale) {
        true => space.exporting().without_visited_table(plan.limits.memory),
        false => space.exporting(),
    };
    let search = Search::new(&space, space.seen(plan), plan, watch);
    let (workers, exchange) = (search.workers()?, Exchange::new(scale.peers));
    // Stores the components of the initial states first, so that they have the same numbers in every run.
    guarded(|| space.number_initial_states(&mut lock(&workers[0])))?;
    let initial = space.exported();
    let context = Context {
        space: &space,
        plan,
        watch,
        workers: &workers,
        threads: &search.threads,
        exchange: &exchange,
        checkpoint: scale.checkpoint.as_deref().or(scale.disk.as_deref()),
        disk: scale.disk.as_deref().or(scale.checkpoint.as_deref()),
    };
    let storage: Box<dyn Storage> = match is_in_runs(scale) {
        true => Box::new(InRuns::new(&context)),
        false => Box::new(InMemory::new(&context, &search)),
    };
    let identity = identity(&context, &properties, scale);
    let run = agree(&context, &identity)?;
    let checkpoint = open(&context, (&identity, &properties), scale)?;
    let is_judged = properties.iter().zip(checkpoint.iter().flat_map(|one| &one.is_judged));
    let unjudged = is_judged.filter(|(_, is)| !**is && !scale.trusted.is_empty());
    let unjudged = unjudged.map(|(name, _)| *name).collect();
    let levels = Levels {
        context: &context,
        properties: &properties,
        storage,
        audit: Audit::new(&context, checkpoint.as_ref().map_or(0, |one| one.unverified_levels)),
        checkpoint,
        run,
        shown: vec![None; plan.expectations.len()],
        depth: 0,
        first_violation: None,
        on_repetition: scale.on_repetition,
        events: EventCounts::default(),
        report: ScaleReport { processes: exchange.count, unjudged, ..ScaleReport::default() },
    };
    levels.conclude(&initial)
}

/// Returns everything that must be equal for one run to continue another.
fn identity(context: &Context<'_>, properties: &[&str], scale: &Scale<'_>) -> Identity {
    let switch = |is: bool| if is { "on" } else { "off" };
    Identity(scale.identity.clone())
        .with(identity::VERSION, env!("CARGO_PKG_VERSION"))
        .with("the number of processes", context.exchange.count)
        .with(
            "the place of the visited states",
            if is_in_runs(scale) { "the disk" } else { "memory" },
        )
        .with("symmetry reduction", switch(context.space.renamings() > 1))
        .with("counting of events", switch(context.plan.coverage))
        .with(identity::PROPERTIES, properties.join(", "))
}

/// Makes sure that all processes run the same search, and returns a random number that they share.
fn agree(context: &Context<'_>, identity: &Identity) -> Result<u64, ScaleError> {
    let number = |limit: Option<u64>| limit.map_or_else(|| "not set".to_owned(), |n| n.to_string());
    let own = (identity.clone())
        .with("a checkpoint", if context.checkpoint.is_some() { "set" } else { "not set" })
        .with("the limit on depth", number(context.plan.limits.depth.map(u64::from)))
        .with("the limit on states", number(context.plan.limits.states))
        .with("the end of the search", format!("{:?}", context.plan.finish));
    let all = context.exchange.gather(Ok((own.clone(), fastrand::u64(..))));
    let all = all.map_err(|halt| not_begun(context, halt))?;
    for (process, (there, _)) in (1..).zip(&all) {
        if let Some(difference) = own.difference(there) {
            return Err(ScaleError::OtherProcess { process, difference });
        }
    }
    Ok(all[0].1)
}

/// Opens the checkpoint, if the search has one. Fails in all processes if it fails in one.
fn open(
    context: &Context<'_>,
    identity: (&Identity, &[&str]),
    scale: &Scale<'_>,
) -> Result<Option<Checkpoint>, ScaleError> {
    let (Some(directory), Some(disk)) = (context.checkpoint, context.disk) else { return Ok(None) };
    let made = std::fs::create_dir_all(disk).map_err(|error| Halt::of_file(disk, &error));
    let opened = made
        .and_then(|()| ownership::verify(directory, disk))
        .and_then(|()| Checkpoint::open(context, directory, identity, scale));
    let opened = opened.and_then(|opened| ownership::tie(directory, disk).map(|()| opened));
    let opened = opened.map_err(|halt| not_begun(context, halt));
    let own = opened.as_ref().map_err(|error| Halt::Refused(error.to_string()));
    let agreed = context.exchange.gather(own.map(|opened| opened.unverified_levels));
    let mut opened = opened?;
    let agreed = agreed.map_err(|halt| not_begun(context, halt))?;
    opened.unverified_levels = agreed.into_iter().max().unwrap_or(0);
    Ok(Some(opened))
}

fn not_begun(context: &Context<'_>, halt: Halt) -> ScaleError {
    match halt {
        Halt::Panicked(message) => SearchError::Panicked { message }.into(),
        Halt::OtherModel(difference) => context.other_checkpoint(difference),
        Halt::Accident(accident) => ScaleError::NotBegun(accident.to_string()),
        Halt::Refused(reason) => ScaleError::NotBegun(reason),
        Halt::Cut(_) => ScaleError::NotBegun("the search was stopped before it began".to_owned()),
    }
}
