//! Recorder of clusters. The crate runs concurrent clients and a schedule of faults against etcd, ZooKeeper,
//! Redis, or a cluster that is simulated inside this process. The calls of the clients and the answers that
//! they received are written to files.
//!
//! [`Plan`] describes a recording, [`System`] is the kind of cluster that is recorded, and [`Journal`]
//! writes the files. This crate only records: it prints nothing, and does not check whether a recording is
//! linearizable.
//!
//! The module `live` runs the nodes of a system as processes, and is the same for all systems. Each module in
//! `systems` implements one system: how its nodes are started, and how clients send requests to them. The
//! module `access` has their addresses and TLS. The modules `workload` and `fault_schedule` choose the operations
//! and the faults.
//!
//! To record a system of your own, implement [`System`] with [`record_with`], as `examples/own_system.rs` does.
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
mod credentials;
mod demonstrations;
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
pub use demonstrations::{Demonstration, Expectation};
pub use error::Error;
pub use fault_kinds::Fault;
pub use fault_schedule::{FaultPattern, PlannedFault, Schedule, Target};
pub use generate_schedule::Pace;
pub use journal::{ABORT, CALLS, DIED_OF, FAULTS, HISTORY, Journal, STOP};
pub use links::Links;
pub use own::{Client, Contact, Program, record_with};
pub use plan::{Object, Plan, ReadMode, Sessions, Variation};
pub use progress::{Counts, FinalReads, Progress, Refusals};
pub use recording_cost::{ClockCost, Cost, RecordCost, cost};
pub use request_error::RequestError;
pub use run_json::{RUN, Recorded, RecordedCluster};
pub use run_recording::{Prepared, SCHEDULE, prepare};
pub use system::{Bug, Defaults, Guarantees, Output, System, nearest};
pub use systems::SYSTEMS;
pub use transaction::{TRANSACTIONS, Transaction, TransactionKeys};

pub use watchers::Watcher;
pub use workload::{Call, Outcome, Request, Returned};
