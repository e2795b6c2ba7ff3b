//! The parts of Quorate's own lines that are the same for all protocols.

mod syntax;
mod torn_lines;
pub(crate) mod virtual_times;

pub(crate) use syntax::{
    EventLine, Name, Number, Whole, even_null, mentions, number, recognises, required, servers,
    variant,
};
pub(crate) use torn_lines::each_event;

/// Name of the format in reports.
pub(crate) const FORMAT: &str = "event-lines";

/// A word by which event lines are found among other output.
pub(crate) const MARK: &str = "\"event\"";
