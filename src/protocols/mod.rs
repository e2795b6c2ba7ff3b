//! The commands that check a protocol. `design.rs` and `real_code.rs` let a design or an adapter stand in for one.
//!
//! Each command has a folder. `mod.rs` does the work, and fills the type in `report.rs`. From that report alone, `text`
//! and `json` make the output. `output/` has the text that several commands print.

pub(crate) mod args;
pub(crate) mod check;
pub(crate) mod compare;
pub(crate) mod design;
pub(crate) mod list;
pub(crate) mod measure;
pub(crate) mod output;
pub(crate) mod real_code;
pub(crate) mod simulate;
