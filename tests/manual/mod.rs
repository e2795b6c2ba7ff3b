//! The documents and the examples do what they say.

mod documents;
mod examples;
pub mod first_protocol_page;
mod reference_lists;
mod scenarios;
