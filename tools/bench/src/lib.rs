//! `quorate-bench`, a program for contributors, measures Quorate beside stateright, porcupine-rs and TLC. It is not part
//! of the default build:
//!
//! ```sh
//! cargo run --profile dist -p quorate-bench -- --quick
//! ```
//!
//! `comparisons/` lists what is compared, in the types of [`suite`]. `commands/` runs each competitor in a process of its
//! own, and prints medians and ratios. `judges/` puts the linearizability checkers of porcupine-rs and stateright behind
//! one interface. The crate in `stateright/` compiles stateright's own examples: its `build.rs` finds them in the package
//! that Cargo has downloaded, so this repository has no copy.
//!
//! The program also has all commands of `quorate`, so that the `check` that it measures is of the same build.
//!
//! **Invariant:** the engines of stateright explore a model with its own types. Only the profile `dist` optimises them,
//! and the program says so in any other build.

mod command_line;
mod commands;
mod comparisons;
mod judges;
pub mod suite;

pub use command_line::main;
use comparisons::SUITE;
pub use judges::{JUDGES, LEFT_OUT};
