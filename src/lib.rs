//! Quorate is a model checker for consensus protocols, and a checker of what real clusters did.
//!
//! # Check a model
//!
//! A test runs one interleaving; a model checker runs all of them. Describe the states and steps of your system as a
//! [`stateright::Model`], state an invariant, and call [`quorate`](Quorate::quorate). If the invariant can be violated,
//! the report has a shortest counterexample.
//!
//! ```
//! use quorate::Quorate;
//! use quorate::stateright::{Model, Property};
//!
//! /// Two clients increment a counter: each reads it, and later writes what it read plus one.
//! struct Increments;
//!
//! #[derive(Clone, Debug, Default, Hash, PartialEq)]
//! struct State {
//!     counter: usize,
//!     read: [Option<usize>; 2],
//!     done: Vec<usize>,
//! }
//!
//! impl Model for Increments {
//!     type State = State;
//!     type Action = usize; // the client that takes a step
//!
//!     fn init_states(&self) -> Vec<State> {
//!         vec![State::default()]
//!     }
//!
//!     fn actions(&self, state: &State, clients: &mut Vec<usize>) {
//!         clients.extend((0..2).filter(|client| !state.done.contains(client)));
//!     }
//!
//!     fn next_state(&self, state: &State, client: usize) -> Option<State> {
//!         let mut next = state.clone();
//!         match state.read[client] {
//!             None => next.read[client] = Some(state.counter),
//!             Some(value) => {
//!                 next.counter = value + 1;
//!                 next.done.push(client);
//!             }
//!         }
//!         Some(next)
//!     }
//!
//!     fn properties(&self) -> Vec<Property<Self>> {
//!         vec![Property::always("no lost update", |_, state: &State| state.counter == state.done.len())]
//!     }
//! }
//!
//! let report = Increments.quorate().report()?;
//! let (invariant, path) = report.counterexample().expect("both clients can read 0");
//! assert_eq!((invariant, path.len()), ("no lost update", 4));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Check a history
//!
//! A history lists what clients called, when, and what they got back. It is linearizable if a single copy of the data
//! could have given these answers. Here, a read returns 1 although the write of 2 had already returned:
//!
//! ```
//! use quorate::history::{self, ReadOptions, Source};
//! use quorate::linearizability::{self, Answer, Limits};
//!
//! let lines = r#"
//!     {"process":0,"f":"write","value":1,"type":"ok","invoke":0,"return":10}
//!     {"process":0,"f":"write","value":2,"type":"ok","invoke":20,"return":30}
//!     {"process":1,"f":"read","type":"ok","result":1,"invoke":40,"return":50}
//! "#;
//! let mut history = history::read([Source::bytes("example", lines)], &ReadOptions::default())?;
//! let judgement = linearizability::check(&mut history, &Limits::default())?;
//! assert!(matches!(judgement.answer, Answer::NotLinearizable(_)));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Where to go next
//!
//! | to | see |
//! |---|---|
//! | set limits, choose an engine, read a report | [`model_checking`] |
//! | write a protocol as actors, with crashes and a faulty network | [`protocol`] |
//! | check a built-in protocol, or give yours scopes, seeded bugs and the command line | [`registry`], [`main`] |
//! | model-check your own servers in Rust, with no model to write | [`implementation`](mod@implementation) |
//! | find violations by random runs, where no search would end | [`simulation`](mod@simulation) |
//! | read and write histories, also those of Jepsen and Porcupine | [`history`] |
//! | check linearizability, also of your own data type | [`linearizability`] |
//! | check the isolation of transactions | [`isolation`] |
//! | record a cluster under fault injection | `recording` |
//!
//! These modules are the supported API.
//!
//! # Features
//!
//! All of these are on by default. `explore` and `record` add the commands of these names; disabling `record` saves a
//! good part of the dependencies. `processes` adds searches in several processes to `check`, `stateright-engines` adds
//! stateright's own engines to it, and `tls` adds TLS to `record`.

mod api;
mod cli;
#[cfg(feature = "explore")]
mod explore;
mod harness;
mod protocols;
mod replay;
// Only for `quorate-bench`, which prints and ends as Quorate's commands do.
#[doc(hidden)]
pub mod shared;
mod traces;

#[cfg(feature = "record")]
pub use api::recording;
pub use api::{
    history, implementation, isolation, linearizability, model_checking, models, protocol,
    registry, simulation,
};
#[doc(inline)]
pub use checker::{CheckerBuilder, Quorate, QuorateActors, Verdict};
pub use {serde, stateright};

#[cfg(feature = "record")]
pub use cli::dispatch::main_with_systems;
pub use cli::dispatch::{main, main_with_objects};

/// Runs the examples of `docs/stateright.md` as tests.
#[cfg(doctest)]
#[doc = include_str!("../docs/stateright.md")]
struct LibraryPage;
