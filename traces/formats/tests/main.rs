//! The tests of the crate `formats`, as one program. `cargo test --test formats random_files` runs a single
//! file.

mod cases;
mod conversions;
mod directories;
mod etcd;
mod external_recordings;
mod fault_periods;
mod fields;
mod history_format_page;
mod passwords;
mod random_files;
