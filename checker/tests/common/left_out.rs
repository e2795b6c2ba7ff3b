//! A value that `==`, `Hash` and perhaps `Debug` leave out of the type that contains it.

use std::cmp::Ordering;
use std::fmt::{self, Debug, Formatter};
use std::hash::{Hash, Hasher};

/// A number that is equal to every other one, and writes nothing into a hash.
#[derive(Clone, Copy)]
pub struct LeftOut {
    pub value: u32,
    /// Whether `Debug` prints the number, as a derived implementation would.
    is_printed: bool,
}

impl LeftOut {
    /// Returns the number 0.
    pub fn new(is_printed: bool) -> LeftOut {
        LeftOut { value: 0, is_printed }
    }

    /// Returns another number that is printed in the same way.
    pub fn with(self, value: u32) -> LeftOut {
        LeftOut { value, ..self }
    }
}

impl Debug for LeftOut {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.is_printed { self.value.fmt(f) } else { f.write_str("_") }
    }
}

impl PartialEq for LeftOut {
    fn eq(&self, _: &LeftOut) -> bool {
        true
    }
}

impl Eq for LeftOut {}

impl PartialOrd for LeftOut {
    fn partial_cmp(&self, other: &LeftOut) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for LeftOut {
    fn cmp(&self, _: &LeftOut) -> Ordering {
        Ordering::Equal
    }
}

impl Hash for LeftOut {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
