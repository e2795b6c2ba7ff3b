//! Stable sorts that are compiled only once.
//!
//! The compiler makes a copy of the standard library's sort for each closure, and needs a quarter of a second to
//! optimise it. These methods share one copy, which sorts indices. They allocate, so an inner loop should not use them.

use std::cmp::Ordering;

/// Methods of slices that give the same order as `sort_by_key`.
pub trait SharedSort<T> {
    /// Sorts by a number, such as a time. Suits long slices.
    fn sort_by_number(&mut self, number: impl Fn(&T) -> u64);

    /// Sorts by any key, with an indirect call for each comparison. Suits code that runs rarely.
    fn sort_cold_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K);
}

impl<T> SharedSort<T> for [T] {
    fn sort_by_number(&mut self, number: impl Fn(&T) -> u64) {
        if !self.is_sorted_by_key(&number) {
            permute(self, order_of_numbers(self.len(), &|index| number(&self[index])));
        }
    }

    fn sort_cold_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        if self.len() > 1 {
            permute(self, order(self.len(), &|one, other| key(&self[one]).cmp(&key(&self[other]))));
        }
    }
}

/// Returns each key with its items, in the order of the keys. The items of a key keep their order. A `BTreeMap` does the
/// same, but each type of it costs as much machine code as a sort.
pub fn grouped<K: Ord, T>(items: impl IntoIterator<Item = (K, T)>) -> Vec<(K, Vec<T>)> {
    let mut items = Vec::from_iter(items);
    let sources = order(items.len(), &|one, other| items[one].0.cmp(&items[other].0));
    permute(&mut items, sources);
    let mut groups: Vec<(K, Vec<T>)> = Vec::new();
    for (key, item) in items {
        match groups.last_mut() {
            Some((last, group)) if *last == key => group.push(item),
            _ => groups.push((key, vec![item])),
        }
    }
    groups
}

fn order_of_numbers(length: usize, number: &dyn Fn(usize) -> u64) -> Vec<usize> {
    let mut pairs: Vec<_> = (0..length).map(|index| (number(index), index)).collect();
    pairs.sort_by_key(|(number, _)| *number);
    pairs.into_iter().map(|(_, index)| index).collect()
}

fn order(length: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indices: Vec<_> = (0..length).collect();
    indices.sort_by(|one, other| compare(*one, *other));
    indices
}

/// Moves the item at `sources[index]` to `index`, one cycle of the permutation at a time.
fn permute<T>(items: &mut [T], mut sources: Vec<usize>) {
    for start in 0..items.len() {
        let mut index = start;
        loop {
            let source = std::mem::replace(&mut sources[index], index);
            if source == start {
                break;
            }
            items.swap(index, source);
            index = source;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{SharedSort, grouped};

    #[test]
    fn groups_are_in_the_order_of_their_keys_and_keep_that_of_their_items() {
        let groups = grouped([(2, 'c'), (1, 'z'), (2, 'a'), (1, 'b')]);
        assert_eq!(groups, [(1, vec!['z', 'b']), (2, vec!['c', 'a'])]);
    }

    #[test]
    fn both_sorts_give_the_order_of_the_standard_library() {
        for seed in 0..500 {
            let mut random = fastrand::Rng::with_seed(seed);
            let items: Vec<_> = (0..seed % 100).map(|id| (random.u64(..=seed / 10), id)).collect();
            let [mut expected, mut by_number, mut by_key] = [(); 3].map(|()| items.clone());
            expected.sort_by_key(|item| item.0);
            by_number.sort_by_number(|item| item.0);
            by_key.sort_cold_by_key(|item| item.0);
            assert_eq!(by_number, expected, "seed {seed}");
            assert_eq!(by_key, expected, "seed {seed}");
        }
    }
}
