//! The place of a line, as reports name it.

use std::fmt;

use serde::Serialize;

use crate::lines::spool::Place;

/// A line or record of a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Location {
    /// Name of the file.
    pub file: String,
    /// Number of the line or record, from 1.
    pub line: u32,
}

impl Location {
    /// Names a place. `files` are the names of the files, by their numbers.
    pub fn of(place: Place, files: &[String]) -> Location {
        Location { file: files[place.file as usize].clone(), line: place.line }
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.file, self.line)
    }
}
