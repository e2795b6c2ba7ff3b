//! The commands that check a protocol. `design.rs` and `real_code.rs` let a design or an adapter stand in for one.

pub(crate) mod args;
pub(crate) mod check;
pub(crate) mod compare;
pub(crate) mod design;
pub(crate) mod list;
pub(crate) mod measure;
pub(crate) mod output;
pub(crate) mod real_code;
pub(crate) mod simulate;
