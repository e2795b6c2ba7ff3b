//! Symmetry reduction, and the removal of obsolete messages.

mod obsolete_message_error;
mod symmetry;
mod symmetry_mistakes;
