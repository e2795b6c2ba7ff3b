//! The pairs of actors that reach each other in a network that does not change any more.

/// Highest number of actors for which liveness is judged.
pub const MOST_LINKED: usize = 8;

/// Symmetric links between at most [`MOST_LINKED`] actors. Each actor always reaches itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Links(u64);

impl Links {
    /// Creates links between these pairs of indices. Panics if an index is not below [`MOST_LINKED`].
    pub fn of(pairs: impl IntoIterator<Item = (usize, usize)>) -> Links {
        let bits = |(one, other): (usize, usize)| {
            assert!(one.max(other) < MOST_LINKED, "at most {MOST_LINKED} actors have links");
            u64::from(one != other)
                * (1 << (one * MOST_LINKED + other) | 1 << (other * MOST_LINKED + one))
        };
        Links(pairs.into_iter().map(bits).fold(0, |all, pair| all | pair))
    }

    /// Creates links between all of the first `actors` actors.
    pub fn full(actors: usize) -> Links {
        Links::of((0..actors).flat_map(|one| (0..one).map(move |other| (other, one))))
    }

    /// Whether messages between the actors with these indices arrive.
    pub fn has(self, one: usize, other: usize) -> bool {
        one == other
            || one.max(other) < MOST_LINKED && self.0 >> (one * MOST_LINKED + other) & 1 == 1
    }

    /// Iterates over the links in ascending order, each with its smaller index first.
    pub fn pairs(self) -> impl Iterator<Item = (usize, usize)> {
        let all =
            (0..MOST_LINKED).flat_map(|one| (one + 1..MOST_LINKED).map(move |other| (one, other)));
        all.filter(move |(one, other)| self.has(*one, *other))
    }
}
