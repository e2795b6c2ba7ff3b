//! The commands that run real code behind an adapter.

mod drive;
mod earned_pass;
pub mod real_code;
