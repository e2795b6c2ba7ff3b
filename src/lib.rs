//! Quorate: checks models of consensus protocols, and judges recorded histories, from one command line.
//!
//! [`checker`] explores state spaces, [`models`] describes protocols, and this crate is the command line on
//! top of both. In this workspace, only this crate prints, reads arguments or exits.
//!
//! A crate with its own protocols gets the whole command line for them:
//!
//! ```no_run
//! # static MY_PROTOCOLS: &[&dyn quorate::models::registry::Listed] = &[];
//! fn main() -> std::process::ExitCode {
//!     quorate::main(MY_PROTOCOLS)
//! }
//! ```
//!
//! `examples/own_registry.rs` is a small example of such a crate.
//!
//! The verbs `bench`, `explore` and `record` are features with the same names, and enabled by default.
//! Disabling `record` saves a good part of the dependencies. The feature `processes` adds searches in several
//! processes to `check`, and the feature `tls` adds TLS to `record`.

mod args;
mod command_dispatch;
mod commands;
mod files;
mod output;
mod progress;
mod runtime;

pub use ::bench::suite_types as suite;
pub use checker::{CheckerBuilder, Engine, Quorate, QuorateActors, Verdict, search};
pub use {checker, models, serde, stateright, traces};

#[cfg(feature = "record")]
pub use command_dispatch::main_with_systems;
pub use command_dispatch::{main, main_with_objects, main_with_suite};
#[cfg(feature = "record")]
pub use recorder;

/// Runs the examples of `docs/stateright.md` as tests.
#[cfg(doctest)]
#[doc = include_str!("../docs/stateright.md")]
struct LibraryPage;
