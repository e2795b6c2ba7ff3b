//! Work on a history before an engine searches it.

pub(crate) mod equal_times;
pub(crate) mod independent_parts;
pub(crate) mod unwritten_values;
