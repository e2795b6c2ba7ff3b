//! Hash index that finds the number of a component (a part of a state, such as a message) in a table.
//!
//! Lookups are lock-free and never write. An entry is one word with the upper bits of a hash and a component number.
//! Two components can agree in these bits, so the caller compares the components themselves.

use std::sync::atomic::Ordering::{Acquire, Release};

use super::growing_list::Generations;
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::sync::AtomicU64;

/// Number of bits in the number that identifies a component (a part of a state, such as a message).
pub(crate) const BITS: u32 = 28;

/// Hashes are multiplied by this odd factor, so that differences in their lower bits also change the upper bits, which
/// choose the bucket.
const SPREADING: u64 = 0x9e37_79b9_7f4a_7c15;

/// Open-addressing hash table that maps the hash of a component (a part of a state) to the component's number.
#[derive(Default)]
pub(crate) struct Index(Generations);

/// Iterates over all entries of a hash table. Begins with the bucket that the upper bits of `spread` choose (a hash
/// times [`SPREADING`]), and continues at the front after the last entry.
#[inline]
fn places(spread: u64, entries: &[AtomicU64]) -> impl Iterator<Item = &AtomicU64> {
    let begin = (spread >> (u64::BITS - entries.len().trailing_zeros())) as usize;
    entries[begin..].iter().chain(&entries[..begin])
}

impl Index {
    /// Returns the number of the component (a part of a state) that has this hash and for which `is` returns true.
    /// `None` if there is no such component.
    #[inline]
    pub(crate) fn find(&self, hash: u64, is: impl Fn(Number) -> bool) -> Option<Number> {
        let spread = hash.wrapping_mul(SPREADING);
        for place in places(spread, self.0.newest()) {
            let entry = place.load(Acquire);
            if entry == 0 {
                return None;
            }
            let number = (entry as Number & ((1 << BITS) - 1)) - 1;
            if entry >> BITS == spread >> BITS && is(number) {
                return Some(number);
            }
        }
        None
    }

    /// Adds the number of a component (a part of a state) under the component's hash. Numbers must be added without
    /// gaps, beginning at 0. Only one thread at a time may call this.
    pub(crate) fn add(&self, hash: u64, number: Number) {
        let put = |entries: &[AtomicU64], entry: u64| {
            let free = places(entry, entries).find(|place| place.load(Acquire) == 0);
            free.expect("the hash table is full, but should have grown").store(entry, Release);
        };
        // Grows when more than three quarters of the entries would be used. The number of used entries is `number`,
        // because component numbers begin at 0 and have no gaps.
        if (number as usize + 1) * 4 > self.0.newest().len() * 3 {
            self.0.grow(|before, after| {
                let entries = before.iter().map(|entry| entry.load(Acquire));
                entries.filter(|entry| *entry != 0).for_each(|entry| put(after, entry));
            });
        }
        let spread = hash.wrapping_mul(SPREADING);
        put(self.0.newest(), spread >> BITS << BITS | u64::from(number + 1));
    }
}
