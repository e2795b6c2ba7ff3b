//! Prints remarks on stderr: when an assertion passes although the search has not explored every state or has not
//! judged the property, and when the types of a model have made the search begin again. Users would not notice this
//! otherwise. No other library code of Quorate prints anything.

use crate::search::{SearchError, Watch};

/// Prints `text` on stderr.
pub(super) fn remark(text: &str) {
    eprintln!("quorate: {text}");
}

/// Prints the remarks of a search that has ended without an error.
pub(super) fn print_remarks(watch: &Watch) {
    watch.remarks().iter().for_each(|text| remark(text));
}

/// Runs a search on the current thread, and prints its remarks unless it has failed.
pub(super) fn with_remarks<T>(
    search: impl FnOnce(&Watch) -> Result<T, SearchError>,
) -> Result<T, SearchError> {
    let watch = Watch::new();
    search(&watch).inspect(|_| print_remarks(&watch))
}
