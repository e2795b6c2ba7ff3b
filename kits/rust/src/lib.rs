//! Checks servers that run on tokio with Quorate, from `cargo test`.
//!
//! Your code keeps its tasks, channels and sleeps. It gets its network, disk and random numbers from a [`Node`], and
//! you say in a [`Server`] how to give it a command and what to show. [`simulate`] then lets the program `quorate`
//! delay and lose messages, fire timeouts and crash servers, and fails the test if an invariant is violated.
//!
//! Here, the first server orders all commands, and the others fetch its list:
//!
//! ```
//! use std::time::Duration;
//!
//! use quorate_tokio::{Error, Node, Options, Server, simulate};
//!
//! struct Replica(Node);
//!
//! fn list(node: &Node) -> Vec<u64> {
//!     node.disk().get("list").unwrap_or_default()
//! }
//!
//! async fn start(node: Node) -> Replica {
//!     if node.index() > 0 {
//!         tokio::spawn(follow(node.clone()));
//!     }
//!     Replica(node)
//! }
//!
//! async fn follow(node: Node) {
//!     loop {
//!         tokio::time::sleep(Duration::from_secs(1)).await;
//!         if let Ok(list) = node.call::<Vec<u64>>(0, &"Fetch").await {
//!             node.disk().set("list", &list);
//!         }
//!     }
//! }
//!
//! impl Server for Replica {
//!     type Message = String;
//!     type Reply = Vec<u64>;
//!
//!     async fn receive(&self, _from: usize, _fetch: String) -> Vec<u64> {
//!         list(&self.0)
//!     }
//!
//!     async fn command(&self, command: u64) -> Result<(), Error> {
//!         // Without this condition, the test fails with a violation of `agreement`.
//!         if self.0.index() > 0 {
//!             return Err("not the first server".into());
//!         }
//!         self.0.disk().set("list", &[list(&self.0), vec![command]].concat());
//!         Ok(())
//!     }
//!
//!     fn state(&self) -> impl serde::Serialize {
//!         serde_json::json!({"applied": list(&self.0)})
//!     }
//! }
//!
//! // In a function with #[test]:
//! simulate(start, Options::new().runs(20));
//! ```
//!
//! The feature `openraft` adds a module of that name, in which this part is already written.
//!
//! # Time
//!
//! Each life of a server, from a start to a crash, has its own runtime with one thread and a paused clock. A step
//! gives it one event, and ends when all tasks wait. The clock moves in a timeout, to the next election or heartbeat,
//! and to end a short sleep. So the clocks of two servers are unrelated, and reads under a lease need [`Options::tick`].
//!
//! # What your code must avoid
//!
//! | instead of | use |
//! |---|---|
//! | sockets and files | [`Node::send`], [`Node::call`], [`Node::disk`] |
//! | threads, `spawn_blocking`, `spawn_local` | `tokio::spawn` |
//! | `std::time::Instant`, `SystemTime`, `std::thread::sleep` | `tokio::time` |
//! | `rand::thread_rng` | [`Node::random`] |
//! | the order of a `HashMap` | `BTreeMap` |
//! | frequent ties in `select!` | `biased;`, or `RUSTFLAGS="--cfg tokio_unstable"`, with which the kit seeds it |
//! | a `static` that servers change | a field of the server |
//!
//! Where the kit notices one of these, the test fails without a verdict, and names the cause. It sees threads and
//! sockets of the standard library only on Linux, and only if they outlast a step or block it.
//!
//! A panic in any task is a violation, even if tokio or your code catches it. The orders of tasks within a step are
//! not explored, and a pass is a sample, not a proof.
//!
//! # Environment
//!
//! | variable | meaning |
//! |---|---|
//! | `QUORATE_PROGRAM` | the program, if it is not `quorate` in `PATH` |
//! | `QUORATE_OPTIONS` | options of `quorate simulate`, such as `--time-limit 10min`. They replace those of the test |
//! | `QUORATE_REPLAY` | the folder of a counterexample, whose steps then run in the test's own process |

mod adapter;
mod clock;
mod disk;
mod failure;
mod format;
mod hazards;
mod life;
mod node;
#[cfg(feature = "openraft")]
pub mod openraft;
mod options;
mod program;
mod runner;
mod server;

pub use disk::{Batch, Disk};
pub use node::{NoReply, Node};
pub use options::{Options, States};
pub use runner::simulate;
pub use server::{Error, Server};

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Ignores poison, because the kit goes on after a panic of a server.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
