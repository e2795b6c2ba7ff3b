//! The tests of the crate `conformance`, as one program. `cargo test --test conformance seeded_runs` runs a single
//! file.

mod accounts;
mod cut_files;
#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod dialects;
mod incomplete_disks;
mod incomplete_logs;
mod json_keys;
mod judging;
mod late_lines;
mod model_runs;
#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod mutated_logs;
mod own_lines;
mod real_logs;
#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod seeded_runs;
mod stops;
mod subsets;
#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod tikv_cluster;
mod times;
mod troubles;
