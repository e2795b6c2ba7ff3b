//! The tests of the explorer's library and its API, as one program. `cargo test --test explorer api`
//! runs only those in `api.rs`.

#[cfg(feature = "server")]
mod api;
mod common;
mod counterexample_traces;
mod exports;
#[cfg(feature = "server")]
mod graphs;
mod history;
mod minimised;
#[cfg(feature = "server")]
mod pages;
#[cfg(feature = "server")]
mod parts_of_recordings;
#[cfg(feature = "server")]
mod play;
mod state_pictures;
