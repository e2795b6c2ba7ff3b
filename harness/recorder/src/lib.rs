//! Runs concurrent clients and fault injection against a cluster, and writes down what the clients saw.
//!
//! A [`System`] is a kind of cluster: etcd, ZooKeeper, Redis, one that is simulated inside this process, or the user's
//! own. A [`Plan`] says how to record it. [`prepare`] checks the plan, and [`Prepared::record`] writes a directory with
//! the history, the faults and the logs. Meanwhile, the caller can read the [`Progress`], and stop the recording.
//!
//! The crate only records. It prints nothing, and does not know whether a history is correct. The command `record`, in
//! `src/harness/record/` of the program, checks recordings, runs searches, and shrinks their findings.
//!
//! # The modules, in reading order
//!
//! | Module | Job |
//! |---|---|
//! | `plan`, `system` | What is recorded, and how. |
//! | `workload`, `transaction` | The operations that clients call. |
//! | `own_test` | The commands of the user that run in place of the clients. |
//! | `fault_kinds`, `fault_schedule`, `generate_schedule`, `links` | The faults, and when they happen. |
//! | `run_recording` | One recording from its beginning to its end. |
//! | `journal`, `run_json` | Its files. |
//! | `live/` | Runs nodes as processes, and clients or a test. Injects the faults, and tests the recovery. |
//! | `environment/` | What differs between real time and the supervisor: one trait, and its two implementations. |
//! | `final_reads` | Ends real and simulated recordings alike. |
//! | `systems/` | A folder for each built-in system: how its nodes start, and how clients talk to them. |
//! | `demonstration`, `systems/demonstrations` | The ready-made recordings of these systems, as a table. |
//! | `access/`, `credentials` | Addresses, users and TLS of clusters that already run. |
//! | `own/` | Adapts the user's system: a [`Client`] in Rust through [`record_with`], a [`Program`], or a [`Procfile`]. |
//! | [`seeded`] | Starts the recorder again under the supervisor, replays, and draws the runs of a search. |
//!
//! # Invariants
//!
//! The tests are in `tests/fault_injection/` of the program.
//!
//! - **A recording is correct even if the recorder is killed.** The call of a write is in its file before any client can
//!   read its value. Tested by `recordings_end.rs`, and in `journal.rs`.
//! - **No node outlives the recorder.** Tested by `recordings_end.rs` and `record_deterministically.rs`.
//! - **No known password reaches a file or an error.** Tested by `record_with_credentials.rs`.
//! - **A seed repeats a deterministic run.** The recorder's own system calls and random draws are a part of that run, so
//!   a change of their order can change the replay of a stored one. Tested by `record_deterministically.rs`.
//! - **`live/` knows no system by name**, and no system uses the code of another.
//!
//! # Correctness of recordings
//!
//! **Few errors count as `fail`.** An error counts as `fail` only if the server guarantees that the request has no
//! effect. For example, etcd can answer `database space exceeded` to a write that it has just applied, so the outcome
//! of this write is unknown.
//!
//! **A session counts as open only after an answer.** When a server is killed, its socket accepts connections until the
//! last thread of the process has ended. If a client sent a request to this socket, the outcome would unnecessarily be
//! unknown. Therefore, a server of Redis or etcd has to answer once before the session counts as open. Clients of
//! ZooKeeper send pings as often as the session time-out requires, so that the server does not close the session.
//!
//! **ZooKeeper compares versions, not values.** A failed compare-and-set therefore proves nothing about the value. If a
//! write is refused because its key does not exist, the client sends a `create` for this key. The refused write has no
//! effect, so at most one of the two requests takes effect.
//!
//! **The number of operations on a key is limited**, because recordings with many operations on one key are hard to
//! check. A register or a set gets about 200 operations. A queue gets about 50, because operations with unknown
//! outcomes make queues especially hard to check. `record --validate` stops judging after a minute.
//!
//! A request is sent a second time only after a refusal that proves that it had no effect: `MOVED` or `ASK` from Redis,
//! or an expired token in etcd. Both attempts lie within the recorded time of the operation.
//!
//! # Own implementations of protocols
//!
//! The recorder implements the protocols of ZooKeeper and Redis itself, although there are crates for both:
//!
//! - If a server of ZooKeeper does not answer, a client library connects to another server, and repeats the request
//!   there. The recorder has to know which server received a request, and must not send it twice.
//! - A client library for Redis may also repeat a command on another connection. In addition, the recorder needs only a
//!   few commands, while the crate depends on about forty others, only to parse addresses.

mod access;
pub mod bank;
mod credentials;
mod demonstration;
mod environment;
mod error;
mod fault_kinds;
mod fault_schedule;
mod final_reads;
mod generate_schedule;
mod journal;
mod links;
mod live;
mod own;
mod own_test;
mod plan;

mod progress;
mod recording_cost;
mod request_error;
mod run_json;
mod run_recording;
pub mod seeded;

mod streams;
mod system;
mod systems;
mod transaction;

mod watchers;
mod workload;

pub use credentials::{Credentials, PASSWORD_VARIABLE};
pub use demonstration::{Demonstration, Expectation};
pub use error::Error;
pub use fault_kinds::Fault;
pub use fault_schedule::{FaultPattern, PlannedFault, Schedule, Target};
pub use generate_schedule::Pace;
pub use journal::{ABORT, CALLS, DIED_OF, FAULTS, HISTORY, Journal, STOP, WATCHES};
pub use links::Links;
pub use own::{Client, Contact, Procfile, Program, record_with};
pub use own_test::{Test, TestFailure, TestResult};
pub use plan::{Object, Plan, ReadMode, Sessions, Variation, with_host_names};
pub use progress::{Counts, FinalReads, Progress, Refusals};
pub use recording_cost::{ClockCost, Cost, RecordCost, cost};
pub use request_error::RequestError;
pub use run_json::{RUN, Recorded, RecordedCluster, inherit_command};
pub use run_recording::{Prepared, SCHEDULE, prepare};
pub use system::{Bug, Defaults, Guarantees, Output, System, nearest};
pub use systems::SYSTEMS;
pub use transaction::{TRANSACTIONS, Transaction, TransactionKeys};

pub use watchers::Watcher;
pub use workload::{Call, Outcome, Request, Returned};
