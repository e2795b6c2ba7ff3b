//! Options of a search: the engine, the number of threads, and the limits.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use crate::search::visited;

/// Engine that explores a state space.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Engine {
    /// Quorate's breadth-first search, level by level: exact counts, shortest counterexamples.
    Quorate,
    /// Quorate's depth-first search, on one thread: exact counts, counterexamples of any length. With a limit
    /// on depth, the search can miss states within the limit: if it first reaches a state on a long path that
    /// ends at the limit, it leaves out the successors of this state. The report then says that the search is
    /// incomplete.
    QuorateDfs,
    /// Quorate's random walks, which find violations but can never say "holds".
    QuorateSimulation,
    /// stateright's breadth-first checker, to cross-check the results of Quorate's engines.
    StaterightBfs,
    /// stateright's depth-first checker, to cross-check the results of Quorate's engines.
    StaterightDfs,
    /// stateright's random walks, which find violations but can never say "holds".
    StaterightSimulation,
}

impl Engine {
    /// All engines, the default first.
    pub const ALL: [Engine; 6] = [
        Engine::Quorate,
        Engine::QuorateDfs,
        Engine::QuorateSimulation,
        Engine::StaterightBfs,
        Engine::StaterightDfs,
        Engine::StaterightSimulation,
    ];

    /// Returns the name on the command line and in reports.
    pub fn name(self) -> &'static str {
        match self {
            Engine::Quorate => "quorate",
            Engine::QuorateDfs => "quorate-dfs",
            Engine::QuorateSimulation => "quorate-simulation",
            Engine::StaterightBfs => "stateright-bfs",
            Engine::StaterightDfs => "stateright-dfs",
            Engine::StaterightSimulation => "stateright-simulation",
        }
    }

    /// Returns the number of fingerprint bits by which the engine distinguishes states.
    pub(crate) fn fingerprint_bits(self) -> u32 {
        match self {
            Engine::StaterightBfs | Engine::StaterightDfs => u64::BITS,
            _ => visited::KEY_BITS,
        }
    }

    /// Whether this is an engine of Quorate. Only these can be [exact](Options::exact), and count
    /// how often each kind of action is taken.
    pub fn is_ours(self) -> bool {
        matches!(self, Engine::Quorate | Engine::QuorateDfs | Engine::QuorateSimulation)
    }

    /// Whether this build contains the engine. The engines of stateright need the feature
    /// `stateright-engines`.
    pub fn is_built(self) -> bool {
        self.is_ours() || cfg!(feature = "stateright-engines")
    }

    /// Whether the engine takes random walks, which depend on a seed.
    pub fn is_random(self) -> bool {
        matches!(self, Engine::QuorateSimulation | Engine::StaterightSimulation)
    }

    /// Whether the engine explores on one thread, even if the options allow more.
    pub fn is_sequential(self) -> bool {
        self == Engine::QuorateDfs
    }

    /// Whether the first violation that the engine reports has a shortest path.
    pub fn finds_shortest(self) -> bool {
        matches!(self, Engine::Quorate | Engine::StaterightBfs)
    }
}

impl fmt::Display for Engine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Engine {
    type Err = String;

    fn from_str(name: &str) -> Result<Engine, String> {
        Engine::ALL.into_iter().find(|engine| engine.name() == name).ok_or_else(|| {
            let names: Vec<_> = Engine::ALL.iter().map(|engine| engine.name()).collect();
            format!("there is no engine `{name}`; the engines are {}", names.join(", "))
        })
    }
}

/// Limits of a search. If a search reaches a limit, its verdict is inconclusive, and never "holds".
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Limits {
    /// Number of distinct states. For random walks, the number of states on all walks, repetitions
    /// included, because a walk can go in circles forever in a space that is smaller than the limit.
    pub states: Option<u64>,
    /// Number of steps from an initial state. States at this depth are judged, but not expanded. A
    /// random walk ends at this depth, and another one begins. Without a limit, Quorate's walks end
    /// after 1,000 steps.
    pub depth: Option<u32>,
    /// Wall-clock time of the search.
    pub time: Option<Duration>,
    /// Resident memory of the whole process, in bytes.
    pub memory: Option<u64>,
}

/// Options of a search.
#[derive(Clone, Debug)]
pub struct Options {
    /// Engine that explores the model.
    pub engine: Engine,
    /// Number of worker threads, at least one. [`Engine::QuorateDfs`] always uses one.
    pub threads: usize,
    /// Whether to continue after a violation, until the space is exhausted or a limit is reached.
    pub keep_going: bool,
    /// Whether to count how often each kind of event is taken
    /// ([`Report::coverage`](super::report::Report::coverage)). Only engines of Quorate can count this.
    pub coverage: bool,
    /// Whether to distinguish states by their whole content and not by fingerprints, which takes time and
    /// memory. The engines of stateright do not support this option, and return an error. The breadth-first
    /// engine always distinguishes the states of actor systems with certainty, at no cost, unless some actors
    /// are interchangeable. For systems with interchangeable actors, this option makes the engine explore
    /// every state, as without `symmetry`.
    pub exact: bool,
    /// Whether to explore only one of several states that differ in nothing but the names of actors
    /// which the protocol calls [interchangeable](crate::system::Protocol::interchangeable).
    /// Counts, verdicts and path lengths are the same as without this option.
    ///
    /// Only [`Engine::Quorate`] uses this option, and only if there are at most six such actors. The option has no
    /// effect together with `exact`, or if messages travel in [rounds](crate::system::Environment::rounds), in
    /// which a single event can deliver several messages.
    pub symmetry: bool,
    /// Whether to continue after a violation until every property has been shown: each `always`
    /// violated, and each `sometimes` reached. This option takes precedence over `keep_going`.
    pub until_all_shown: bool,
    /// Seed of random walks. Exhaustive engines ignore the seed.
    pub seed: u64,
    /// Limits on states, depth, time and memory.
    pub limits: Limits,
}

impl Default for Options {
    /// Returns options for Quorate's breadth-first engine on all cores, with symmetry reduction and
    /// without limits. The search ends at the first violation.
    fn default() -> Self {
        Options {
            engine: Engine::Quorate,
            threads: std::thread::available_parallelism().map_or(1, |cores| cores.get()),
            keep_going: false,
            coverage: false,
            exact: false,
            symmetry: true,
            until_all_shown: false,
            seed: 0,
            limits: Limits::default(),
        }
    }
}
