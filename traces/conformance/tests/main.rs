//! The tests of the crate `conformance`, as one program. `cargo test --test conformance seeded_runs` runs a single
//! file.

mod accounts;
#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod dialects;
mod incomplete_disks;
mod incomplete_logs;
mod judging;
mod model_runs;
#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod mutated_logs;
mod own_lines;
mod real_logs;
#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod seeded_runs;
#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod tikv_cluster;
