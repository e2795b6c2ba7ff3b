//! The commands that search, simulate and measure the models of protocols.

mod check_scope_all;
mod large_searches;
mod list;
mod measure;
mod simulate;
mod unbounded_faults;
