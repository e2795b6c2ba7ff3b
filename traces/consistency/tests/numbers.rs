//! Compares the numbers of values with a plain map.

use consistency::judge::Numbers;
use fastrand::Rng;
use history::Value;
use rustc_hash::FxHashMap;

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
