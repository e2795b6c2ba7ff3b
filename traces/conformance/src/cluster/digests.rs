//! Compares the payloads of entries. Two entries with the same term and index must have the same payload, of which
//! only a digest of four bytes is kept.

use std::collections::BTreeMap;
use std::hash::Hasher;

use rustc_hash::FxHasher;
use serde_json::Value;
use serde_json::value::RawValue;

/// Number of consecutive entries whose digests are stored together. They fill one cache line, and share one key.
const BUCKET: u64 = 16;

/// Returns the digest of a payload, which is never 0.
pub(crate) fn digest(payload: &[u8]) -> u32 {
    let mut hasher = FxHasher::default();
    hasher.write(payload);
    let hash = hasher.finish();
    ((hash >> 32) as u32 ^ hash as u32).max(1)
}

/// Returns the digest of a payload in JSON. Servers may write the fields of an object in different orders.
pub(crate) fn digest_of_json(payload: &RawValue) -> u32 {
    match payload.get().as_bytes() {
        [b'{' | b'[', ..] => serde_json::from_str::<Value>(payload.get()).map_or(0, |mut value| {
            value.sort_all_objects();
            digest(value.to_string().as_bytes())
        }),
        text => digest(text.strip_suffix(b".0").unwrap_or(text)),
    }
}

/// The first digest that was seen for each term and index; 0 where none was seen. A hash table would triple its
/// memory in one step, past any limit.
#[derive(Default)]
pub(crate) struct Digests(BTreeMap<(u64, u64), [u32; BUCKET as usize]>);

impl Digests {
    pub(crate) fn knows(&self, term: u64, index: u64) -> bool {
        self.0
            .get(&(term, index / BUCKET))
            .is_some_and(|bucket| bucket[(index % BUCKET) as usize] != 0)
    }

    /// Returns whether an entry has the same digest as in earlier lines, and remembers a new digest.
    pub(crate) fn agrees(&mut self, term: u64, index: u64, digest: u32) -> bool {
        let known =
            &mut self.0.entry((term, index / BUCKET)).or_default()[(index % BUCKET) as usize];
        if *known == 0 {
            *known = digest;
        }
        *known == digest
    }
}
