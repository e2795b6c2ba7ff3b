//! The commands that run real code behind an adapter.

mod drive;
pub mod real_code;
