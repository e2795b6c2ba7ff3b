//! Second layer of reading: from text to values of JSON and EDN.

pub(crate) mod edn;
pub(crate) mod item_counter;
pub(crate) mod json_members;
pub(crate) mod json_object_splitter;
pub(crate) mod json_scalar;
pub(crate) mod step_parser;
pub(crate) mod time;
