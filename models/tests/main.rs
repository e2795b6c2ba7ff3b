//! Tests of the protocols, compiled into one program. `cargo test --test models contract` runs only the tests
//! of `contract.rs`. The tests of `long.rs` run only on request, as described there.

mod at_scale;
mod basic_paxos;
mod changed_bounds;
mod common;
mod contract;
mod damaged_counterexamples;
mod ends_of_runs;
mod experiments;
mod first_levels;
mod liveness;
mod long;
mod message_behind_gap;
mod named_bound_values;
mod networks;
mod own_clients;
mod raft_and_zab_elections;
mod random_bounds;
mod random_choices_in_saved_counterexamples;
mod reductions;
mod refinement;
mod runtime_bounds;
mod specifications;
mod tla_mirrors;
mod unbounded_faults;
mod violation_explanations;
