//! The commands, each with a function `run`. Those that run real code share `real_code.rs`.

#[cfg(feature = "bench")]
pub(crate) mod bench;
pub(crate) mod check;
pub(crate) mod compare;
pub(crate) mod completions;
pub(crate) mod design;
pub(crate) mod drive;
#[cfg(feature = "explore")]
pub(crate) mod explore;
pub(crate) mod generate;
pub(crate) mod kit;
pub(crate) mod list;
pub(crate) mod manual;
pub(crate) mod measure;
pub(crate) mod real_code;
#[cfg(feature = "record")]
pub(crate) mod record;
pub(crate) mod replay;
pub(crate) mod simulate;
pub(crate) mod skeleton;
pub(crate) mod telling;
pub(crate) mod validate;
