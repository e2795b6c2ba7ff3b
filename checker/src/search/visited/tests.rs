//! Compares the set of visited states with plain maps, at its limits and on many threads.

use std::collections::HashMap;

use super::*;
use crate::fingerprint::fingerprint;

fn insert(visited: &Visited, key: Key, origin: Origin) -> bool {
    let mut new = Vec::new();
    visited.insert(&[key], &[origin], &mut new);
    !new.is_empty()
}

fn visited(is_exact: bool) -> Visited {
    Visited::within(None, is_exact)
}

/// Creates a set with few buckets, which has to grow again and again from the beginning.
fn tiny(buckets: usize, is_exact: bool) -> Visited {
    Visited::of(Table::new(buckets, buckets + 1, is_exact))
}

/// Returns the key of a fingerprint: all bits in an exact set, otherwise the bits that fit into a slot.
fn key(is_exact: bool, fingerprint: u128) -> Key {
    if is_exact { fingerprint } else { key_of(fingerprint) }
}

/// Returns a key with the high half `rest`. Its low half begins with the 16 bits `tag`.
fn tagged(tag: u64, rest: u128) -> Key {
    rest << 64 | u128::from(tag << 48 | 1)
}

#[test]
fn a_state_keeps_the_smallest_origin_of_its_first_level() {
    let visited = visited(false);
    let way = |level, tag| Origin::of_child(level, tagged(tag, 0));
    assert!(insert(&visited, 7, way(3, 5)));
    assert!(!insert(&visited, 7, way(3, 4)));
    assert!(!insert(&visited, 7, way(3, 6)));
    assert!(!insert(&visited, 7, way(4, 2)));
    assert_eq!(visited.origin(7), Some(way(3, 4)));
    assert_eq!(visited.origin(7).map(Origin::level), Some(3));
    assert!(visited.contains(7) && !visited.contains(8));
}

#[test]
fn keys_with_one_equal_half_are_distinguished() {
    for (is_exact, highest) in [(false, 87), (true, 127)] {
        let visited = visited(is_exact);
        let origin = Origin::of_initial();
        for key in [7, 7 | 1 << highest, 7 | 1 << 64, 0] {
            assert!(insert(&visited, key, origin), "{key}");
        }
        for key in [0, 7 | 1 << 64, 7 | 1 << highest, 7] {
            assert!(!insert(&visited, key, origin), "{key}");
        }
    }
}

#[test]
fn origins_lead_to_the_right_parent_at_every_level() {
    let visited = visited(false);
    let parent = |level: u32| key_of(fingerprint(&level) | 1);
    let mut levels: Vec<u32> =
        (1..24).flat_map(|bits| [(1 << bits) - 2, (1 << bits) - 1, 1 << bits]).collect();
    levels.push(MOST_LEVELS);
    levels.retain(|level| (1..=MOST_LEVELS).contains(level));
    levels.dedup();
    for level in &levels {
        assert!(insert(&visited, parent(*level - 1), Origin::of_child(*level - 1, 1)));
        assert!(insert(
            &visited,
            key_of(fingerprint(&(level, 0))),
            Origin::of_child(*level, parent(*level - 1))
        ));
    }
    for level in &levels {
        let origin = visited.origin(key_of(fingerprint(&(level, 0)))).expect("it is known");
        assert_eq!(origin.level(), *level);
        assert_eq!(visited.parents(origin), [parent(level - 1)], "{level}");
    }
}

#[test]
fn an_origin_of_a_deeper_level_never_replaces_an_earlier_one() {
    let visited = visited(false);
    assert!(insert(&visited, 7, Origin::of_child(254, tagged(1, 0))));
    // The number of this level does not fit into the bits that origins have for the level, so the table rewrites
    // all origins with more bits for it.
    assert!(insert(&visited, 8, Origin::of_child(255, tagged(1, 0))));
    assert!(!insert(&visited, 7, Origin::of_child(255, tagged(0, 0))));
    assert!(!insert(&visited, 8, Origin::of_child(255, tagged(0, 0))));
    assert_eq!(visited.origin(7), Some(Origin::of_child(254, tagged(1, 0))));
    assert_eq!(visited.origin(8), Some(Origin::of_child(255, 1)));
}

#[test]
fn parents_are_found_by_their_level_and_the_first_bits_of_their_keys() {
    let visited = visited(false);
    let parent = Origin::of_child(4, 1);
    let (one, two) = (tagged(77, 1), tagged(77, 2));
    for filler in 0..5_000u64 {
        insert(&visited, key_of(fingerprint(&filler)), parent);
    }
    assert!(insert(&visited, two, parent) && insert(&visited, one, parent));
    insert(&visited, tagged(77, 3), Origin::of_child(5, 1));
    assert_eq!(visited.parents(Origin::of_child(5, one)), [one, two]);
    assert!(visited.parents(Origin::of_child(5, tagged(78, 1))).is_empty());
}

#[test]
fn the_visited_table_agrees_with_a_map_for_batches_of_any_size() {
    for is_exact in [false, true] {
        let visited = visited(is_exact);
        let mut plain = HashMap::new();
        let (mut number, mut new) = (0u64, Vec::new());
        for size in (1..700).cycle().take(900) {
            // Every third number is a repetition, often within the same batch.
            let numbers = (number..number + size).map(|n| n - n % 3 / 2);
            let keys: Vec<Key> = numbers.map(|n| key(is_exact, fingerprint(&n))).collect();
            number += size;
            let origins: Vec<_> = keys.iter().map(|key| Origin::of_child(1, *key)).collect();
            visited.insert(&keys, &origins, &mut new);
            let expected: Vec<u32> = (0..)
                .zip(keys.iter().zip(&origins))
                .filter_map(|(index, (key, way))| {
                    plain.insert(*key, *way).is_none().then_some(index)
                })
                .collect();
            assert_eq!(new, expected);
        }
        let known = |key: &Key| visited.origin(*key).map(Origin::parent);
        let kept = |way: &Origin| way.parent() >> 32 << 32;
        assert!(plain.iter().all(|(key, way)| known(key) == Some(kept(way))));
        assert_eq!(visited.used.load(Relaxed), plain.len());
        let share = visited.load().0;
        assert!(share > 0.5 && share <= 0.875, "{share}");
    }
}

#[test]
fn a_table_at_its_memory_limit_reports_it_and_still_accepts_keys() {
    let visited = Visited::within(Some(1), false);
    let keys: Vec<Key> = (0..3_000u64).map(|n| key_of(fingerprint(&n))).collect();
    for keys in keys.chunks(100) {
        let new = keys.iter().filter(|key| insert(&visited, **key, Origin::of_initial()));
        assert_eq!(new.count(), keys.len());
    }
    assert!(visited.is_full());
    assert!(keys.iter().all(|key| visited.contains(*key)));
}

#[test]
fn keys_that_belong_to_the_same_slot_are_all_stored() {
    for place in [1, u64::MAX] {
        let visited = visited(false);
        let keys: Vec<Key> = (0..5_000).map(|rest: u128| rest << 64 | u128::from(place)).collect();
        let origins = vec![Origin::of_initial(); keys.len()];
        let mut new = Vec::new();
        for (keys, origins) in keys.chunks(300).zip(origins.chunks(300)) {
            visited.insert(keys, origins, &mut new);
            assert_eq!(new.len(), keys.len());
        }
        assert!(keys.iter().all(|key| visited.contains(*key)), "{place}");
    }
}

/// Returns the origin (how a state was first reached) of a child of this parent, with only those bits of the
/// parent's key that a table stores as long as the search is not deep.
fn way_of(parent: u128) -> Origin {
    Origin::of_child(2, parent >> 32 << 32)
}

/// Threads insert the same keys in different orders. Each key must be new to exactly one thread,
/// and keep the smallest of its origins.
#[test]
fn a_key_is_new_to_one_of_four_threads_and_keeps_its_smallest_origin() {
    let visited = visited(false);
    let count = 60_000u64;
    let origin = |thread: u64, n: u64| way_of(fingerprint(&(n * 7 + thread)));
    let found: Vec<u64> = std::thread::scope(|scope| {
        let threads: Vec<_> = (0..4u64)
            .map(|thread| {
                let visited = &visited;
                scope.spawn(move || {
                    let numbers: Vec<u64> = match thread % 2 {
                        0 => (0..count).collect(),
                        _ => (0..count).rev().collect(),
                    };
                    let (mut found, mut new) = (0, Vec::new());
                    for numbers in numbers.chunks(64 + thread as usize) {
                        let keys: Vec<Key> =
                            numbers.iter().map(|n| key_of(fingerprint(n))).collect();
                        let ways: Vec<_> = numbers.iter().map(|n| origin(thread, *n)).collect();
                        visited.insert(&keys, &ways, &mut new);
                        found += new.len() as u64;
                    }
                    found
                })
            })
            .collect();
        threads.into_iter().map(|thread| thread.join().expect("it does not panic")).collect()
    });
    assert_eq!(found.iter().sum::<u64>(), count);
    for number in 0..count {
        let smallest = (0..4).map(|thread| origin(thread, number)).min();
        assert_eq!(visited.origin(key_of(fingerprint(&number))), smallest);
    }
}

/// Threads insert into tables that begin with few slots. Many keys have equal halves or lie at
/// either end of the table, and the batches have different sizes. A thread must find each key
/// immediately after it has inserted the key.
#[test]
fn threads_find_their_inserted_keys_while_the_table_grows() {
    let crowded = |seed: u64, n: u64| match (fingerprint(&(seed, n)), n % 4) {
        (key, 0) => key,
        (key, 1) => Key::from(n % 3) << 64 | key >> 64,
        (key, 2) => key >> 64 << 64 | Key::from(n % 16),
        (key, _) => key | Key::from(!(n % 8)),
    };
    for seed in 0..150 {
        let is_exact = seed % 2 == 0;
        let visited = tiny(3 + seed as usize % 30, is_exact);
        let keys: Vec<Key> = (0..300).map(|n| key(is_exact, crowded(seed, n))).collect();
        let origin = |thread: u64, key: Key| way_of(fingerprint(&(key, thread)));
        let insert_all = &|thread: u64| {
            let (visited, mut keys, mut new) = (&visited, keys.clone(), Vec::new());
            keys.rotate_left(thread as usize * 37);
            let mut found = 0;
            for batch in keys.chunks(1 + (seed + thread) as usize % 40) {
                let origins: Vec<_> = batch.iter().map(|key| origin(thread, *key)).collect();
                visited.insert(batch, &origins, &mut new);
                assert!(batch.iter().all(|key| visited.contains(*key)));
                found += new.len();
            }
            found
        };
        let found: usize = std::thread::scope(|scope| {
            let threads: Vec<_> = (0..6).map(|n| scope.spawn(move || insert_all(n))).collect();
            threads.into_iter().map(|thread| thread.join().expect("no panic")).sum()
        });
        let distinct: HashMap<Key, Option<Origin>> = keys
            .iter()
            .map(|key| (*key, (0..6).map(|thread| origin(thread, *key)).min()))
            .collect();
        assert_eq!((found, visited.used.load(Relaxed)), (distinct.len(), found), "seed {seed}");
        assert!(distinct.iter().all(|(key, smallest)| visited.origin(*key) == *smallest));
    }
}
