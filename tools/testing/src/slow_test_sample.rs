//! Selects the part of a slow test that runs. `cargo test` runs a sample, and `.ci/thorough` runs everything.
//!
//! The environment variable `QUORATE_TESTS` decides: `all` selects everything, and any other value determines
//! which sample is selected. Without the variable, as in `.ci/run`, the sample is always the same.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::Write;
use std::ops::Range;

fn word() -> String {
    std::env::var("QUORATE_TESTS").unwrap_or_default()
}

/// Whether this run tests everything.
pub fn is_everything() -> bool {
    word() == "all"
}

/// Whether this run tests `item`. On average, one item in `share` is selected.
pub fn selects(item: &impl Hash, share: u64) -> bool {
    is_everything() || number(item).is_multiple_of(share)
}

/// Returns the items that this run tests: on average one in `share`, and at least one. `key` identifies an item.
pub fn part<T, K: Hash>(
    items: impl IntoIterator<Item = T>,
    share: u64,
    key: impl Fn(&T) -> K,
) -> Vec<T> {
    let mut items: Vec<T> = items.into_iter().collect();
    if items.iter().any(|item| selects(&key(item), share)) {
        items.retain(|item| selects(&key(item), share));
    } else {
        items.sort_by_cached_key(|item| number(&key(item)));
        items.truncate(1);
    }
    items
}

/// Says on stderr that this run leaves out a test.
pub fn say_left_out(test: &str) {
    let _ = writeln!(std::io::stderr(), "left out of this sample: {test}");
}

/// Returns the seeds that this run tests, for a random test with the seeds `0..count`: all of them, or one of
/// `share` consecutive parts.
pub fn seeds(test: &str, count: u64, share: u64) -> Range<u64> {
    if is_everything() {
        return 0..count;
    }
    let part = number(&test) % share;
    count * part / share..count * (part + 1) / share
}

/// Returns a number that depends only on `item` and on the selected sample.
fn number(item: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    (word(), item).hash(&mut hasher);
    hasher.finish()
}
