//! Tables that number the components of states, and cache the results of handlers.

pub(crate) mod component_index;
pub(crate) mod component_table;
pub(crate) mod debug_text;
pub(crate) mod equal_components;
pub(crate) mod growing_list;
pub(crate) mod histories;
pub(crate) mod local_state_and_inbox;
pub(crate) mod local_transitions;
pub(crate) mod memo;
pub(crate) mod shared_tables;
pub(crate) mod witnesses;
