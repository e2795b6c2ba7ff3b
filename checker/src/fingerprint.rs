//! Fingerprints of states: hashes of 128 bits that cover everything in a state.
//!
//! A state enters the hash through its derived `Hash`, which writes the length of every collection,
//! the discriminant of every variant, and all fields in order. Two different states therefore never
//! write the same bytes, and share a fingerprint only by chance; [`collision_probability`] returns
//! how small this chance is. (stateright's own containers write no lengths inside a state, which is
//! why its actor systems merge different states.)

use std::hash::{Hash, Hasher};

use siphasher::sip128::{Hasher128, SipHasher13};

/// A 128-bit fingerprint, which is the same in every run, on every thread and in every process. The
/// table of visited states stores 88 of its bits.
pub type Fingerprint = u128;

// Keys of the hash function. They are arbitrary but must never change, because fingerprints in saved
// counterexamples must stay valid in later versions.
const KEYS: (u64, u64) = (0x5175_6f72_6174_6531, 0x6669_6e67_6572_7072);

/// Returns the fingerprint of a value.
pub fn fingerprint<T: Hash + ?Sized>(value: &T) -> Fingerprint {
    let mut hasher = SipHasher13::new_with_keys(KEYS.0, KEYS.1);
    value.hash(&mut hasher);
    hasher.finish128().as_u128()
}

/// Returns a fingerprint that differs from the one of [`fingerprint`]. Computing it is several times faster
/// if the state consists of a few small integers, so searches that hash each generated state completely use
/// it. The value is the same on every thread and in every process, but only within one build.
#[inline]
pub(crate) fn quick_fingerprint<T: Hash + ?Sized>(value: &T) -> Quick {
    let mut written = Written { one: KEYS.0, two: KEYS.1, packed: EMPTY, large: 0, words: 0 };
    value.hash(&mut written);
    Quick {
        is_doubtful: written.large >> 40 != 0,
        is_ambiguous: false,
        words: written.words,
        print: written.fingerprint(),
    }
}

/// A fingerprint computed by `quick_fingerprint`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Quick {
    pub(crate) print: Fingerprint,
    /// Whether a different state may have the same fingerprint, and not only by chance. stateright's
    /// containers cause this: they write a 64-bit hash of each element, but not the number of elements. Other
    /// types rarely write a number of more than 40 bits, so such a number counts as a sign of these
    /// containers.
    pub(crate) is_doubtful: bool,
    /// Whether different parts of states are known to have had the same fingerprint.
    pub(crate) is_ambiguous: bool,
    /// Number of integers that were hashed, as a measure of the value's size.
    pub(crate) words: usize,
}

/// Hasher that packs small numbers into words, and mixes each word into two hashes. Each hash multiplies to 128 bits
/// and folds the result, as wyhash and foldhash do, with its own odd factor.
struct Written {
    one: u64,
    two: u64,
    /// The numbers that are not mixed in yet, below a bit that marks their beginning.
    packed: u64,
    /// Bitwise OR of all 64-bit numbers. The highest bit that is set shows how long the longest of these numbers
    /// is, which decides [`Quick::is_doubtful`].
    large: u64,
    words: usize,
}

const EMPTY: u64 = 1;
const FACTORS: (u64, u64) = (0x9e37_79b9_7f4a_7c15, 0xd6e8_feb8_6659_fd93);

#[inline(always)]
fn folded(a: u64, b: u64) -> u64 {
    let product = (a as u128).wrapping_mul(b as u128);
    product as u64 ^ (product >> 64) as u64
}

// These methods convert with `as` and use no iterators, because most tests are built without optimisation. There,
// every call of a small function takes longer than the multiplications.
impl Written {
    #[inline(always)]
    fn mix(&mut self, word: u64) {
        self.one = folded(self.one ^ word, FACTORS.0);
        self.two = folded(self.two ^ word, FACTORS.1);
    }

    #[inline(always)]
    fn flush(&mut self) {
        self.mix(self.packed);
        self.packed = EMPTY;
    }

    /// Adds a number that fits into `bits`.
    #[inline(always)]
    fn pack(&mut self, number: u64, bits: u32) {
        self.words += 1;
        if self.packed >> (u64::BITS - bits) != 0 {
            self.flush();
        }
        self.packed = self.packed << bits | number;
    }

    /// Adds a number that usually fits into `bits`. The largest value of these bits announces a whole word.
    #[inline(always)]
    fn pack_if_small(&mut self, number: u64, bits: u32) {
        let escape = (1 << bits) - 1;
        if number < escape {
            return self.pack(number, bits);
        }
        self.pack(escape, bits);
        self.flush();
        self.mix(number);
    }

    #[inline(always)]
    fn fingerprint(mut self) -> Fingerprint {
        self.flush();
        // Mixes the two hashes once more, so that each bit of the result depends on each bit of the
        // last word.
        let Written { one, two, .. } = self;
        let (high, low) =
            (folded(one, two | 1) ^ one, folded(two, FACTORS.0) ^ one.rotate_left(32));
        (high as Fingerprint) << 64 | low as Fingerprint
    }
}

impl Hasher for Written {
    #[inline]
    fn write(&mut self, mut bytes: &[u8]) {
        self.words += bytes.len() / 8;
        if bytes.len() >= 8 {
            self.flush();
        }
        while let [a, b, c, d, e, f, g, h, rest @ ..] = bytes {
            self.mix(u64::from_le_bytes([*a, *b, *c, *d, *e, *f, *g, *h]));
            bytes = rest;
        }
        // Reads the last bytes without a loop, some of them twice, and adds their number.
        let last = match *bytes {
            [] => return,
            [a, b, c, d, ..] => {
                let [.., x, y, z] = *bytes else { return };
                u64::from_le_bytes([a, b, c, d, x, y, z, 0])
            }
            [a, .., z] => a as u64 | (bytes[1] as u64) << 8 | (z as u64) << 16,
            [a] => a as u64,
        };
        self.pack(last | (bytes.len() as u64) << 56, 59);
    }

    #[inline(always)]
    fn write_u8(&mut self, number: u8) {
        self.pack(number as u64, u8::BITS);
    }

    #[inline(always)]
    fn write_u16(&mut self, number: u16) {
        self.pack(number as u64, u16::BITS);
    }

    #[inline(always)]
    fn write_u32(&mut self, number: u32) {
        self.pack_if_small(number as u64, 8);
    }

    #[inline(always)]
    fn write_u64(&mut self, number: u64) {
        self.large |= number;
        self.pack_if_small(number, 8);
    }

    #[inline(always)]
    fn write_usize(&mut self, number: usize) {
        self.write_u64(number as u64);
    }

    /// A derived `Hash` writes the variant of an enum in this way.
    #[inline(always)]
    fn write_isize(&mut self, number: isize) {
        self.pack_if_small(number as u64, 4);
    }

    #[inline(always)]
    fn write_i64(&mut self, number: i64) {
        self.pack_if_small(number as u64, 8);
    }

    fn finish(&self) -> u64 {
        unreachable!("`quick_fingerprint` reads the hash without a call of `finish`")
    }
}

/// Returns an upper bound on the probability that at least two of `distinct` states share a
/// fingerprint of `bits` bits, so that one of them was never explored (the birthday bound).
pub fn collision_probability(distinct: u64, bits: u32) -> f64 {
    let n = distinct as f64;
    (n * (n - 1.0).max(0.0) / 2.0 / 2f64.powi(bits as i32)).min(1.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fingerprints_depend_on_where_one_list_ends_and_the_next_begins() {
        let left = [vec![1u8], vec![]];
        let right = [vec![], vec![1u8]];
        assert_ne!(fingerprint(&left), fingerprint(&right));
    }

    #[test]
    fn a_fingerprint_is_the_same_in_every_run() {
        assert_eq!(fingerprint(&(1u8, "abc")), 219492519597281572644596755223599603978);
    }

    #[test]
    fn quick_fingerprints_collide_as_often_as_random_numbers() {
        assert_ne!(
            quick_fingerprint(&[vec![1u8], vec![]]),
            quick_fingerprint(&[vec![], vec![1u8]])
        );
        // Creates small states that differ only slightly, like those of a model.
        let states = 1u32 << 18;
        let of =
            |n: u32| quick_fingerprint(&([n as u8 & 7, 0], Some(n >> 3 & 1023), n >> 13)).print;
        let prints: Vec<Fingerprint> = (0..states).map(of).collect();
        // Compares the same 32 bits of all fingerprints, at several positions. Among 2¹⁸ random numbers of 32
        // bits, 8 pairs are equal on average.
        for shift in (0..=96).step_by(8) {
            let mut parts: Vec<u32> = prints.iter().map(|print| (print >> shift) as u32).collect();
            parts.sort_unstable();
            let equal = parts.windows(2).filter(|pair| pair[0] == pair[1]).count();
            assert!((1..=24).contains(&equal), "{equal} equal pairs in the bits from {shift}");
        }
    }

    #[test]
    fn different_values_have_different_quick_fingerprints_wherever_a_word_ends() {
        let edges = [0, 1, 14, 15, 16, 254, 255, 256, 257, 511, u64::MAX];
        let mut random = fastrand::Rng::with_seed(0);
        let mut known = std::collections::HashMap::new();
        for _ in 0..100_000 {
            let mut number = || edges[random.usize(..edges.len())];
            let text = |length: u64| "\u{1}".repeat(length as usize % 11);
            let variants = vec![number() as isize; number() as usize % 3];
            let value =
                (vec![None::<u8>; number() as usize % 17], text(number()), number(), variants);
            let print = quick_fingerprint(&value).print;
            assert_eq!(*known.entry(print).or_insert_with(|| value.clone()), value);
        }
    }

    #[test]
    fn a_billion_states_collide_with_a_probability_below_one_in_ten_million() {
        assert!(collision_probability(1_000_000_000, 88) < 1e-7);
        assert_eq!(collision_probability(0, 88), 0.0);
        assert_eq!(collision_probability(1, 88), 0.0);
        assert!((collision_probability(1 << 32, 64) - 0.5).abs() < 1e-6);
    }
}
