//! The report of `list`. It has no verdict, and therefore no outcome, JUnit report or page.

use registry::Listed;

use super::entries::{Entry, Section};
use crate::shared::runtime::command_context::Context;

/// What the program knows, and the part of it that the user has asked for.
pub(super) struct ListReport<'a> {
    pub(super) context: &'a Context,
    pub(super) selection: Selection,
}

/// The part of the program's protocols that is listed.
pub(super) enum Selection {
    /// All protocols.
    Overview,
    /// These sections of one protocol, or its summary if there are none. The JSON has all sections.
    Sections(&'static dyn Listed, Vec<Section>),
    /// The entries of one protocol that have the name which the user has typed.
    Named(&'static dyn Listed, Vec<Entry>),
}
