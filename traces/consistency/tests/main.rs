//! Tests of the judges of histories, as one program. `cargo test --test consistency linearizability` runs the
//! tests of the file `linearizability.rs`.

mod appended_texts_and_logs;
mod collections;
mod common;
mod consistency_levels;
mod counters;
mod differences;
mod first_violations;
mod generated_histories;
mod guarantees;
mod handwritten_recordings;
mod isolation;
mod isolation_explanations;
mod isolation_oracle;
mod isolation_without_times;
mod limits;
mod linearizability;
mod metamorphic;
mod numbers;
mod object_states;
mod own_models;
mod previous_values_and_versions;
mod workloads;
