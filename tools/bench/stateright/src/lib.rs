//! Explores stateright's own examples, and a plain model of ours. For the engines of Quorate, one call in them is
//! changed: `.quorate()` instead of `.checker()`. The engines of stateright explore them with the original call.

#[cfg(test)]
mod cargo_home;
mod counts;
mod replicas;

use std::time::{Duration, Instant};

use checker::search::Cut;
use checker::{Options, Verdict};
use stateright::actor::Network;
use stateright::{Checker, Model};

pub use counts::{Counts, counts_of};
pub use replicas::replicas;

/// Explores a model with the engine that `$options` selects. The code makes the same calls as a user of this
/// engine, which for Quorate begin with `$call`. A depth of 0 means no limit on depth.
macro_rules! explored {
    ($model:expr, $depth:expr, $options:expr, $($call:tt)+) => {{
        let (depth, options): (usize, &$crate::Options) = ($depth, $options);
        // Applies the limit on states. `bench` also measures the memory of a run that stops at one
        // state, and subtracts it from that of the full run.
        let states = options.limits.states.map_or(0, |states| states as usize);
        let began = std::time::Instant::now();
        macro_rules! asked {
            ($checker:expr) => {
                $checker.threads(options.threads).target_max_depth(depth).target_state_count(states)
            };
        }
        match options.engine {
            checker::Engine::StaterightBfs => {
                let checker = asked!(stateright::Model::checker($model)).spawn_bfs();
                $crate::counts(options, began, checker.join())
            }
            checker::Engine::StaterightDfs => {
                let checker = asked!(stateright::Model::checker($model)).spawn_dfs();
                $crate::counts(options, began, checker.join())
            }
            checker::Engine::QuorateDfs => {
                $crate::counts(options, began, asked!($model.$($call)+).spawn_dfs().join())
            }
            _ => $crate::counts(options, began, asked!($model.$($call)+).spawn_bfs().join()),
        }
    }};
}
pub(crate) use explored;

include!(concat!(env!("OUT_DIR"), "/measured.rs"));

/// Returns a network in which no message is in flight yet. The models in `build.rs` start with this network.
fn none<M: Clone + Eq + std::hash::Hash>() -> Network<M> {
    Network::new_unordered_nonduplicating([])
}

fn counts<M>(options: &Options, began: Instant, checker: impl Checker<M>) -> Counts
where
    M: Model<State: Clone + PartialEq, Action: Clone + PartialEq>,
{
    let elapsed: Duration = began.elapsed();
    let discovered = checker.discoveries();
    let is_violated = |name| checker.model().property(name).expectation.discovery_is_failure();
    Counts {
        engine: options.engine,
        threads: options.threads,
        verdict: match discovered.into_keys().any(is_violated) {
            true => Verdict::Violated,
            false => Verdict::Holds,
        },
        distinct: checker.unique_state_count() as u64,
        generated: checker.state_count() as u64,
        depth: checker.max_depth().saturating_sub(1) as u32,
        complete: checker.is_done(),
        cut: None::<Cut>,
        elapsed,
    }
}

/// Explores two-phase commit with this number of resource managers.
pub fn commit(managers: u8, options: &Options) -> Counts {
    two_phase_commit::explore(managers.into(), 0, options)
}

/// Explores single-decree Paxos with three servers and this number of clients.
pub fn single_decree(clients: u8, options: &Options) -> Counts {
    paxos::explore(clients.into(), 0, options)
}

/// Like [`single_decree`], but tells Quorate that the invariant reads only the history.
pub fn declared_single_decree(clients: u8, options: &Options) -> Counts {
    paxos::explore_declared(clients.into(), 0, options)
}

/// Explores a replicated register (Attiya, Bar-Noy, Dolev) with two servers and this number of clients.
pub fn register(clients: u8, options: &Options) -> Counts {
    linearizable_register::explore(clients.into(), 0, options)
}

/// Explores a register on a single server with this number of clients.
pub fn single_copy(clients: u8, options: &Options) -> Counts {
    single_copy_register::explore(clients.into(), 0, options)
}

/// Explores Raft with three servers up to this depth.
pub fn raft_to(depth: u8, options: &Options) -> Counts {
    raft::explore(0, depth.into(), options)
}

/// Complete examples of stateright. The module runs the tests that come with them.
#[cfg(test)]
mod whole {
    include!(concat!(env!("OUT_DIR"), "/whole.rs"));
}
