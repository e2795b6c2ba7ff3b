//! Quorate's search engines. They explore the states of any [`stateright::Model`], and check its properties.
//!
//! A user of stateright needs only [`Quorate`]: `model.quorate().spawn_bfs()` is a [`stateright::Checker`]. The supported
//! API of this crate is that trait, [`QuorateActors`], and the types that their methods take and return. The modules serve
//! Quorate's other crates, and may change.
//!
//! # Inside
//!
//! [`system`] turns actors into a model; read its `mod.rs` first. A `Protocol` is an algorithm with its properties, and an
//! `Environment` bounds what the network, faults, clients and timers may do. In `system/model/`, `possible_events.rs` and
//! `next_state.rs` together define the behaviour of a system. `system/runs/` executes it outside of a search: to
//! quiescence, step by step, or with a clock.
//!
//! [`mod@search`] explores a model. Its `mod.rs` has only the entry points:
//!
//! | folder | job |
//! |---|---|
//! | `strategies/` | the order of states: breadth-first, depth-first, random walks |
//! | `spaces/` | states and their successors. `interned/` stores actor systems as rows of numbers, and `whole_states.rs` any model as it is. `interned/decoupled/` is the search with unbounded faults |
//! | `visited/` | the sets that say whether a state is new |
//! | `models/` | a model with its own types, or with its types erased |
//! | `stateright_compatibility/` | searches in stateright's order, and stateright's own checkers behind a guard, without which a panic can look like a completed search |
//! | `liveness/` | the goals of a protocol in a stable network, and `eventually` properties |
//! | `stepping/` | a single run that changes its state in place, for random runs |
//! | `scale/` | a checkpoint, a disk and several processes |
//! | `common/` | options, threads, errors, findings and reports |
//!
//! [`library`] is the interface for users of stateright. [`oracle`] is a simple search for tests; no engine shares its code.
//! `docs/internals/searching.md` explains the algorithms.
//!
//! Generic code is compiled again for each model of each user. Actor models therefore reach the engines with their types
//! erased. Only a plain `Model`, whose states may be a few bytes, gets its own copy of them.
//!
//! # Invariants
//!
//! - The crate knows no protocol by name, uses files only in `search/scale/`, and prints nothing. One exception:
//!   `library/remarks.rs` prints a remark on stderr if an assertion passes although the search was incomplete, or if a
//!   search had to begin again.
//! - A path is reported only after `search/run.rs` has executed it a second time, on the model with whole states.
//! - Every engine has the same results as the oracle. Tested in `tests/`, on artificial systems.
//! - Before a search reports "holds", it verifies that the messages which it has removed as *obsolete* have no effect.
//!   Tested by `tests/systems/random_systems.rs`, where protocols call random messages obsolete.
//! - No part of a protocol is ignored in silence. A new hook or setting needs its rules in
//!   `system/model/contradictions.rs` or `system/model/ignored_part_detection.rs`. Tested by `tests/systems/ignored_parts.rs`.
//! - Unless the user trusts it, a level that another build has saved counts only after `search/scale/audit.rs` has
//!   verified it. Tested by `tests/systems/changed_systems.rs`, which edits random systems between two searches.
//! - Data that threads share without a lock is correct for every interleaving of the threads. Tested by the tests with
//!   `interleavings` in their names, which `.ci/interleavings` runs.

pub mod fingerprint;
mod function_per_property;
pub mod library;
pub mod oracle;
mod path;
pub mod search;
pub mod system;

pub use function_per_property::MOST_PROPERTIES;
pub use library::{CheckerBuilder, Checking, Quorate, QuorateActors};
pub use search::{
    Declared, Engine, Limits, Options, Report, SearchError, Verdict, Watch, search, search_actors,
    search_system,
};
pub use {serde, stateright};
