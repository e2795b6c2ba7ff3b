//! The engines on plain models, at their limits and on unusual input.

mod engines;
mod equal_hashes;
mod large_levels;
mod limits;
mod oversized_systems;
mod unusual_models;
