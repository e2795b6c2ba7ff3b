//! Small tools that several crates of Quorate share. None of them knows a model or a history, and none is part of the
//! supported API.

pub mod answers;
pub mod fields;
pub mod limits;
#[cfg(feature = "process")]
pub mod line_process;
pub mod nearest_name;
pub mod networks;
pub mod pace;
pub mod shrink;
pub mod sort;
pub mod spelling;
pub mod strong_components;
pub mod terminal;
pub mod text;
