//! Verifies what a search has assumed: that obsolete messages have no effect, and that equal components and
//! interchangeable actors behave alike.

pub(crate) mod changed_fields;
pub(crate) mod left_out_parts;
pub(crate) mod obsolete_message_check;
pub(crate) mod reachable_components;
pub(crate) mod renamed_transitions;
pub(crate) mod twin_check;
