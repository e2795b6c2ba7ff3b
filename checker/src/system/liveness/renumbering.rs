//! Renumbers counters that grow for ever, such as terms, so that a run without bounds has finitely many states.

/// Replaces the values of counters by small ones with the same order, and the same distances up to a limit.
#[derive(Clone, Debug)]
pub struct Renumbering {
    max_distance: u8,
    highest: Vec<(&'static str, u8)>,
}

impl Renumbering {
    /// Creates a renumbering after which neighbouring values are at most `max_distance` apart, but at least 1.
    pub fn new(max_distance: u8) -> Renumbering {
        Renumbering { max_distance: max_distance.max(1), highest: Vec::new() }
    }

    /// Renumbers all values of one counter, in the states of all actors. Only 0 becomes 0. Reports call the counter
    /// `name`, as in "the term grows by one".
    pub fn apply(&mut self, name: &'static str, values: Vec<&mut u8>) {
        self.apply_in_turn(name, 1, values);
    }

    /// Renumbers values that belong to `owners` actors in turn, like the ballots of Paxos: 1 to the first actor, 2 to
    /// the second, and 0 to none. Each value keeps its owner.
    pub fn apply_in_turn(&mut self, name: &'static str, owners: u8, values: Vec<&mut u8>) {
        let highest = values.iter().map(|value| **value).max().unwrap_or(0);
        self.highest.push((name, highest));
        let turn = |value: u8| usize::from(value.div_ceil(owners));
        let mut is_used = [false; 256];
        values.iter().for_each(|value| is_used[turn(**value)] = true);
        let (mut new, mut last) = ([0_usize; 256], None::<usize>);
        for used in (0..=turn(highest)).filter(|turn| is_used[*turn]) {
            new[used] = last.map_or(used.min(1), |last| {
                new[last] + (used - last).min(self.max_distance.into())
            });
            last = Some(used);
        }
        for value in values {
            *value -= (turn(*value) - new[turn(*value)]) as u8 * owners;
        }
    }

    /// Returns the name of each counter, with the highest value that it had before it was renumbered.
    pub(crate) fn highest(&self) -> &[(&'static str, u8)] {
        &self.highest
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn renumbered<const N: usize>(mut values: [u8; N], owners: u8, max_distance: u8) -> [u8; N] {
        Renumbering::new(max_distance).apply_in_turn("term", owners, values.iter_mut().collect());
        values
    }

    #[test]
    fn values_keep_their_order_and_their_distances_up_to_the_limit() {
        assert_eq!(renumbered([7, 8, 255, 7], 1, 2), [1, 2, 4, 1]);
        assert_eq!(renumbered([0, 9, 12], 1, 3), [0, 3, 6]);
    }

    #[test]
    fn ballots_keep_their_owners() {
        assert_eq!(renumbered([11, 12, 13, 31], 3, 2), [2, 3, 4, 10]);
        assert_eq!(renumbered([0, 255], 5, 1), [0, 5]);
    }
}
