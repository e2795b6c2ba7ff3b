//! Model-based testing: runs real servers through the schedules that a model allows, and finds the first step at which
//! they differ.
//!
//! A server sees only its own state and the event that happens to it. Each such local transition is a *question*, and
//! [`drive`] asks each question of a scope once, up to the names of the servers. An [`Adapter`] passes the questions on
//! to the servers. This crate knows no protocol by name, and executes a model only through [`registry::Handlers`].
//!
//! # Reading order
//!
//! - `driving.rs` has the steps below, and `result.rs` what they find.
//! - `interface.rs` defines an [`Adapter`]: a process (`process.rs`, behind [`adapter::client`]), or a model with a
//!   seeded bug (`model_adapter.rs`). `answer.rs` has the format of their lines.
//! - `allowed.rs` and `suggestions.rs` have the rules under which servers may differ from the model.
//! - `failure.rs`, `replaying.rs` and `exported_test.rs` save a difference, and run it again.
//!
//! # Steps
//!
//! - explore (`checker/src/search/question_search.rs`): A breadth-first search on rows of numbers, on one thread.
//!   States count as one if they differ only in names, or in the history, which no handler reads. An edge has only its
//!   target and the questions that it asks or makes stale.
//! - plan (`harness/drive/src/cover.rs`): Greedy. Two passes over the edges find, for every open question, the path through it
//!   with the most open questions. A round of passes takes many such paths at once, so that large graphs need few
//!   rounds.
//! - find events (`checker/src/search/spaces/interned/export/question_edges.rs`): Follows the edges of a path from the
//!   real initial state. If several events fit, they differ only in names, and the seed chooses one.
//! - run (`harness/drive/src/run.rs`, `comparison.rs`): Executes the model in *single steps*
//!   (`checker/src/system/runs/single_steps.rs`): one handler at a time, without bounds, and with stale messages still
//!   in flight. Each message of the model remembers the `id` of the server's message.
//! - shorten (`harness/drive/src/shortening.rs`): Tries the shortest path to the same question, then leaves out steps, then
//!   tries the questions near the start. A delivery that has become impossible is replaced by one of the same kind
//!   between the same servers.
//!
//! Single steps know no bounds, so a shortened path can leave the scope. Such a path is still a run of the model's
//! handlers on the model's network.
//!
//! # Invariants and tests
//!
//! The driver asks every question that some transition of the scope asks.
//!
//! - `harness/drive/tests/every_transition.rs` has the oracle, which takes every transition with whole states and real names.
//!   The driver must ask the same questions, and find every seeded bug that the oracle finds.
//! - `harness/drive/tests/whole_registry.rs` drives every scope through its own model, and the seeded bugs through theirs.
//! - `harness/drive/tests/changed_answers.rs` leaves out, changes and damages answers.
//! - `tests/implementations/drive.rs` and `tests/transcripts/9-drive.txt` run real processes: the examples, and broken adapters.

mod allowed;
mod answer;
mod comparison;
mod cover;
mod driving;
mod exported_test;
mod failure;
mod interface;
mod model_adapter;
mod process;
mod replaying;
mod result;
mod run;
mod shortening;
mod starting;
mod suggestions;
mod tally;

pub use adapter::client::{Defect, Fault};
pub use allowed::{Allowed, Rule, RuleError, Topic};
pub use comparison::Difference;
pub use driving::{Options, Walks, drive};
pub use exported_test::{EXPORTED, exported_test};
pub use failure::{Failure, Repeated, SavedFailure};
pub use interface::{Adapter, Error};
pub use model_adapter::ModelAdapter;
pub use process::Process;
pub use replaying::replay;
pub use result::{DriveResult, Paths};
pub use suggestions::{SUGGESTED, Suggestions};
pub use tally::{Compared, EventTally, Tally};
