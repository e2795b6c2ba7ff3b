//! Runs the unit tests of modules that use nothing else of the crate, by including their files. Otherwise the whole
//! library would have to be compiled once more, with its tests.

#![allow(dead_code, reason = "tests use only a part of each module")]

use fastrand::Rng;
use histories::judge::Numbers;
use rustc_hash::FxHashMap;
use traces::Value;

#[path = "../src/linearize/common/renumber_consecutively.rs"]
mod renumber_consecutively;
#[path = "../src/linearize/collections/segment_trees.rs"]
mod segment_trees;
#[path = "../src/linearize/common/sorting.rs"]
mod sorting;
#[path = "../src/objects/split_appended_texts.rs"]
mod split_appended_texts;
#[path = "../src/linearize/levels/topological_order.rs"]
mod topological_order;

#[test]
fn values_are_numbered_in_the_order_of_their_first_use() {
    let mut rng = Rng::with_seed(1);
    for _ in 0..500 {
        let (mut numbers, mut known) = (Numbers::default(), FxHashMap::default());
        for _ in 0..rng.usize(..600) {
            let most = [10, 3_000, i64::MAX][rng.usize(..3)];
            let value = match rng.u8(..9) {
                0 => Value::Nil,
                1 => Value::Int(-rng.i64(0..most)),
                _ => Value::Int(rng.i64(0..most)),
            };
            let next = known.len() as u32;
            let expected = *known.entry(value).or_insert(next);
            assert_eq!(numbers.of(value), expected);
        }
        assert_eq!(numbers.len(), known.len());
        assert_eq!(numbers.all().collect::<FxHashMap<_, _>>(), known);
    }
}
