//! Sorts long lists by a time.

use base::sort::SharedSort;

/// Average number of places by which the items of a nearly sorted list may have to move. With more, a sort by insertion
/// is no faster than a general one.
const MOST_MOVES: usize = 8;

/// Gives the order of `sort_by_key`. Looks up most keys only a few times, and not in each comparison.
pub fn sort_by_time<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> (u64, K)) {
    if sort_by_insertion(items, &key) {
        return;
    }
    items.sort_by_number(|item| key(item).0);
    for simultaneous in items.chunk_by_mut(|one, other| key(one).0 == key(other).0) {
        simultaneous.sort_cold_by_key(|item| key(item).1);
    }
}

/// Sorts a nearly sorted list, as most recordings are, in linear time. Gives up on others, and returns `false`.
fn sort_by_insertion<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) -> bool {
    let mut keys = Vec::with_capacity(items.len());
    let mut moves = 0;
    for index in 0..items.len() {
        let own = key(&items[index]);
        let mut place = index;
        while place > 0 && keys[place - 1] > own {
            items.swap(place - 1, place);
            place -= 1;
        }
        keys.insert(place, own);
        moves += index - place;
        if moves > MOST_MOVES * index {
            return false;
        }
    }
    true
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_order_is_that_of_the_standard_library() {
        for disorder in 1..200 {
            let mut random = fastrand::Rng::with_seed(disorder);
            let item = |id: u64| (id / 4 + random.u64(..disorder), random.bool(), id);
            let mut items: Vec<_> = (0..200).map(item).collect();
            let mut expected = items.clone();
            expected.sort_by_key(|item| (item.0, item.1));
            super::sort_by_time(&mut items, |item| (item.0, item.1));
            assert_eq!(items, expected);
        }
    }
}
