//! Compares the set of rows with plain maps, at its limits and on many threads.

use std::collections::BTreeMap;

use fastrand::Rng;

use super::super::reserved_memory::FEWEST as FEWEST_WORDS;
use super::*;

/// Inserts rows that come from one parent, and returns the indices of the new ones.
fn offer(set: &RowSet, rows: &[Vec<u32>], level: u32, parent: Parent) -> Vec<u32> {
    let mut packing = set.packing(None);
    let written = |packing: &Arc<Packing>| -> Result<Vec<u64>, Vec<u32>> {
        let mut words = vec![0; rows.len() * packing.words];
        for (row, to) in rows.iter().zip(words.chunks_exact_mut(packing.words)) {
            if !packing.pack(row, to) {
                return Err(row.clone());
            }
        }
        Ok(words)
    };
    let words = loop {
        match written(&packing) {
            Ok(words) => break words,
            Err(row) => packing = set.widen(&row),
        }
    };
    let state = |row: &Vec<u32>| Offer { place: place_of(row), ..Offer::default() };
    let (states, parents): (Vec<Offer>, _) = (rows.iter().map(state).collect(), [parent]);
    let mut new = Vec::new();
    let offers =
        Offers { level, packing: &packing, words: &words, states: &states, parents: &parents };
    set.insert(&offers, &mut new);
    new
}

fn place_of(row: &[u32]) -> u64 {
    place(sum(row.iter().copied()))
}

/// Returns a random row. The higher the `round` of the test, the larger the numbers can be.
fn random_row(random: &mut Rng, width: usize, round: u32) -> Vec<u32> {
    let number = |_| {
        let bits = random.u32(..=round.min(31));
        random.u32(..=1 << bits)
    };
    (0..width).map(number).collect()
}

#[test]
fn the_row_set_agrees_with_a_map_while_its_size_and_its_numbers_grow() {
    for width in [1, 4, 9, 64] {
        let mut random = Rng::with_seed(width as u64);
        let (set, mut plain) = (RowSet::within(None, width, Growth::FAST), BTreeMap::new());
        for round in 0..60 {
            let rows: Vec<Vec<u32>> =
                (0..300).map(|_| random_row(&mut random, width, round / 2)).collect();
            let new = offer(&set, &rows, round, Parent::default());
            for (index, row) in rows.iter().enumerate() {
                let is_new = plain.insert(row.clone(), plain.get(row).copied().unwrap_or(round));
                assert_eq!(is_new.is_none(), new.contains(&(index as u32)), "{row:?}");
            }
        }
        for (row, level) in &plain {
            assert!(set.contains(row, place_of(row)));
            assert!(set.at(place_of(row)).contains(&(row.clone(), *level)), "{row:?}");
        }
        let other = vec![u32::MAX; width];
        assert!(plain.contains_key(&other) || !set.contains(&other, place_of(&other)));
    }
}

#[test]
fn a_set_for_slow_states_keeps_the_same_rows_in_less_memory() {
    let rows: Vec<Vec<u32>> = (0..80_000).map(|number| vec![number]).collect();
    let bytes = |set: RowSet| {
        rows.chunks(500).for_each(|rows| _ = offer(&set, rows, 1, Parent::default()));
        assert!(rows.iter().all(|row| set.contains(row, place_of(row))));
        set.load().1
    };
    let slow = bytes(RowSet::within(None, 1, Growth::SPARING));
    assert!(slow * 4 < bytes(RowSet::within(None, 1, Growth::FAST)) * 3, "{slow}");
}

#[test]
fn the_found_parents_include_the_one_with_the_smallest_hash() {
    let set = RowSet::within(None, 2, Growth::FAST);
    let above: Vec<Vec<u32>> = (0..5_000).map(|number| vec![number, 1]).collect();
    offer(&set, &above, 6, Parent::default());
    let parent = |number: usize| {
        let hash = (number as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        Parent { hash, place: place_of(&above[number]) }
    };
    let child = vec![vec![7, 0]];
    let parents = [4_711, 12, 300, 12, 4_000];
    for number in parents {
        offer(&set, &child, 7, parent(number));
    }
    // A parent in a later level must not replace the known one, even with a smaller hash.
    offer(&set, &child, 8, Parent { hash: 0, place: place_of(&above[1]) });
    let best = parents.into_iter().min_by_key(|number| parent(*number).hash).expect("one");
    assert!(set.parents(&child[0]).contains(&above[best]));
    assert!(set.parents(&child[0]).len() < 100);
    assert!(set.parents(&above[0]).is_empty(), "nothing is five steps away");

    // Deeper levels leave fewer bits for parents, but known parents must still be found.
    offer(&set, &[vec![8, 0]], 70_000, parent(3));
    assert!(set.parents(&child[0]).contains(&above[best]));
    assert_eq!(set.at(place_of(&[8, 0])), [(vec![8, 0], 70_000)]);
}

#[test]
fn each_row_is_new_to_one_thread_only() {
    for width in [2, 11] {
        let set = RowSet::within(None, width, Growth::FAST);
        let found: usize = std::thread::scope(|scope| {
            let work = |seed: u64| {
                let (set, mut random) = (&set, Rng::with_seed(seed));
                move || {
                    let mut order: Vec<u32> = (0..20_000).collect();
                    random.shuffle(&mut order);
                    let row = |number: &u32| {
                        (0..width as u32).map(|column| number * (column + 1)).collect()
                    };
                    let rows: Vec<Vec<u32>> = order.iter().map(row).collect();
                    let new = |rows: &[Vec<u32>]| offer(set, rows, 3, Parent::default()).len();
                    rows.chunks(100).map(new).sum::<usize>()
                }
            };
            let threads: Vec<_> = (0..4).map(|seed| scope.spawn(work(seed))).collect();
            threads.into_iter().map(|thread| thread.join().expect("no panic")).sum::<usize>()
        });
        assert_eq!(found, 20_000);
    }
}

#[test]
fn no_row_is_lost_when_several_threads_move_the_rows() {
    for width in [2, 12] {
        let set = RowSet::within(None, width, Growth::FAST).shared_by(3);
        // The last batches have larger numbers, so the table has to pack all rows again.
        let other = |number: u32| if number < 190_000 { number % 7 } else { u32::MAX - number };
        let row = |number: u32| {
            let others = (1..width).map(|_| other(number));
            std::iter::once(number).chain(others).collect()
        };
        let rows: Vec<Vec<u32>> = (0..200_000).map(row).collect();
        for batch in rows.chunks(1_000) {
            assert_eq!(offer(&set, batch, 1, Parent::default()).len(), batch.len());
        }
        for batch in rows.chunks(1_000) {
            assert!(offer(&set, batch, 1, Parent::default()).is_empty());
        }
    }
}

#[test]
fn the_row_set_is_full_at_its_memory_limit_but_accepts_the_batch() {
    let set = RowSet::within(Some(1), 2, Growth::FAST);
    let rows: Vec<Vec<u32>> = (0..3_000).map(|number| vec![number, number]).collect();
    assert_eq!(
        offer(&set, &rows, 0, Parent::default()).len(),
        3_000,
        "what is on its way is taken in"
    );
    assert!(set.is_full());
}

#[test]
fn the_row_set_is_full_before_it_exceeds_its_reserved_addresses() {
    let set = RowSet::of(Words::at_most(FEWEST_WORDS), None, 2);
    let mut count = 0;
    while !set.is_full() {
        let rows: Vec<Vec<u32>> = (count..count + 3_000).map(|number| vec![number, 7]).collect();
        assert_eq!(offer(&set, &rows, 0, Parent::default()).len(), rows.len());
        count += 3_000;
        assert!(count < 1_000_000);
    }
    assert!(set.load().1 < FEWEST_WORDS as u64 * 8);
}

#[test]
fn rows_widen_at_the_memory_limit_only_if_the_table_has_room() {
    let row = |number: u32| vec![number, 1, 1];
    let wide = [vec![1, u32::MAX, u32::MAX]];
    for (count, has_room) in [(40_000, true), (140_000, false)] {
        let mut set = RowSet::within(None, 3, Growth::FAST);
        let rows: Vec<Vec<u32>> = (0..count).map(row).collect();
        rows.chunks(1_000).for_each(|rows| drop(offer(&set, rows, 1, Parent::default())));
        let bytes = set.load().1;
        // From now on, the limit allows no more memory.
        set.room = Room::within(Some(1));
        assert_eq!(offer(&set, &wide, 1, Parent::default()).len(), usize::from(has_room));
        assert_eq!(set.is_full(), !has_room);
        assert_eq!(set.load().1, bytes);
        assert!(offer(&set, &rows, 1, Parent::default()).is_empty(), "what was there is there");
    }
}

#[test]
fn rows_do_not_widen_beyond_the_reserved_addresses() {
    let columns = 12;
    let row = |number: u32, other: u32| {
        std::iter::once(number).chain(std::iter::repeat_n(other, columns - 1)).collect::<Vec<_>>()
    };
    for bits in [1, 8, 16, 32] {
        let set = RowSet::of(Words::at_most(FEWEST_WORDS + (1 << 14)), None, columns);
        let mut rows = Vec::new();
        while !set.is_full() {
            let more: Vec<_> = (0..1_000).map(|n| row(rows.len() as u32 + n, 1)).collect();
            offer(&set, &more, 0, Parent::default());
            rows.extend(more);
        }
        for bits in (bits..=32).step_by(bits) {
            let wide = [row(0, u32::MAX >> (32 - bits))];
            offer(&set, &wide, 1, Parent::default());
        }
        assert!(offer(&set, &rows, 1, Parent::default()).is_empty(), "what was there is there");
    }
}
