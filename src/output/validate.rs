//! The reports of `validate`, as text and as JSON.

mod json;
mod remarks;
mod several;
mod text;
mod validated;
mod violation;

pub(crate) use json::{nothing_read, witness};
pub(crate) use remarks::{NilReads, OtherConventions, Remarks, Undone, warnings};
pub(crate) use several::{LeftOut, MOST_IN_FULL, Printed, Several};
pub(crate) use text::Text;
pub(crate) use validated::Validated;
