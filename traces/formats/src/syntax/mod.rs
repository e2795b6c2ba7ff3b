//! Second layer of reading: from text to values of JSON and EDN.
//!
//! JSON is always parsed from `str`, because serde_json would compile a second parser for bytes.

pub(crate) mod edn;
pub(crate) mod item_counter;
pub(crate) mod json_members;
pub(crate) mod json_object_splitter;
pub(crate) mod json_scalar;
pub(crate) mod step_parser;
pub(crate) mod time;
