//! Two segment trees over a list of positions. Both answer questions about a range in O(log n).

use std::ops::Range;

/// A list of numbers that returns the minimum of a range.
#[derive(Debug)]
pub(super) struct MinimumTree {
    /// The second half has the numbers. In the first half, node `n` has the minimum of nodes `2n` and `2n +
    /// 1`.
    tree: Vec<u64>,
}

impl MinimumTree {
    pub fn new(numbers: impl ExactSizeIterator<Item = u64>) -> MinimumTree {
        let count = numbers.len();
        let mut tree = vec![u64::MAX; count];
        tree.extend(numbers);
        for node in (1..count).rev() {
            tree[node] = tree[2 * node].min(tree[2 * node + 1]);
        }
        MinimumTree { tree }
    }

    pub(super) fn set(&mut self, place: usize, number: u64) {
        let mut node = place + self.tree.len() / 2;
        self.tree[node] = number;
        while node > 1 {
            node /= 2;
            self.tree[node] = self.tree[2 * node].min(self.tree[2 * node + 1]);
        }
    }

    /// Returns the minimum at these positions, or `u64::MAX` if there are none.
    pub(super) fn within(&self, places: Range<usize>) -> u64 {
        let count = self.tree.len() / 2;
        let (mut from, mut behind) = (places.start + count, places.end + count);
        let mut least = u64::MAX;
        while from < behind {
            if from % 2 == 1 {
                least = least.min(self.tree[from]);
                from += 1;
            }
            if behind % 2 == 1 {
                behind -= 1;
                least = least.min(self.tree[behind]);
            }
            from /= 2;
            behind /= 2;
        }
        least
    }
}

/// Counts for each position how many ranges cover it, and finds positions that no range covers.
#[derive(Debug)]
pub(super) struct CoverTree {
    width: usize,
    /// For each node of the tree, the least number of ranges that cover a position below it. The numbers that
    /// `more` has for the nodes above must still be added.
    least: Vec<i32>,
    /// For each node of the tree, a change to the counts of all positions below it. An example is -1 if a range
    /// was removed that covers all of them.
    more: Vec<i32>,
}

/// Added to the count of a removed position, so that the count never reaches 0 again.
const REMOVED: i32 = 1 << 30;

impl CoverTree {
    /// Creates `count` positions that are covered by these ranges. All ranges have exclusive ends.
    pub fn new(count: usize, ranges: impl Iterator<Item = (usize, usize)>) -> CoverTree {
        let width = count.next_power_of_two();
        let mut changes = vec![0; count + 1];
        for (from, behind) in ranges {
            changes[from] += 1;
            changes[behind] -= 1;
        }
        let mut least = vec![REMOVED; 2 * width];
        let mut covered = 0;
        for (leaf, change) in least[width..].iter_mut().zip(&changes[..count]) {
            covered += change;
            *leaf = covered;
        }
        for node in (1..width).rev() {
            least[node] = least[2 * node].min(least[2 * node + 1]);
        }
        CoverTree { width, more: vec![0; 2 * width], least }
    }

    /// Removes one of the ranges that cover positions. The end `behind` is exclusive.
    pub(super) fn uncover(&mut self, from: usize, behind: usize) {
        self.add(self.root(), from, behind, -1);
    }

    /// Removes a position, so that it is never found again. To be called at most once for each position.
    pub(super) fn remove(&mut self, place: usize) {
        self.add(self.root(), place, place + 1, REMOVED);
    }

    /// Returns the first position in the range `from..behind` that nothing covers.
    pub(super) fn first_uncovered(&self, from: usize, behind: usize) -> Option<usize> {
        self.find_uncovered(self.root(), from, behind, 0)
    }

    fn root(&self) -> Node {
        Node { index: 1, begin: 0, end: self.width }
    }

    fn add(&mut self, node: Node, from: usize, behind: usize, by: i32) {
        let Node { index, begin, end } = node;
        if behind <= begin || end <= from {
            return;
        }
        if from <= begin && end <= behind {
            self.least[index] += by;
            self.more[index] += by;
            return;
        }
        for half in halves(node) {
            self.add(half, from, behind, by);
        }
        let below = self.least[2 * index].min(self.least[2 * index + 1]);
        self.least[index] = below + self.more[index];
    }

    fn find_uncovered(&self, node: Node, from: usize, behind: usize, above: i32) -> Option<usize> {
        let Node { index, begin, end } = node;
        if behind <= begin || end <= from || self.least[index] + above > 0 {
            return None;
        }
        if end - begin == 1 {
            return Some(begin);
        }
        let above = above + self.more[index];
        halves(node).into_iter().find_map(|half| self.find_uncovered(half, from, behind, above))
    }
}

/// A node: its index, and the range of positions below it, with an exclusive end.
#[derive(Clone, Copy)]
struct Node {
    index: usize,
    begin: usize,
    end: usize,
}

fn halves(Node { index, begin, end }: Node) -> [Node; 2] {
    let middle = usize::midpoint(begin, end);
    [
        Node { index: 2 * index, begin, end: middle },
        Node { index: 2 * index + 1, begin: middle, end },
    ]
}

#[cfg(test)]
mod tests {
    use fastrand::Rng;

    use super::*;

    #[test]
    fn the_minimum_tree_finds_the_minimum_of_any_range() {
        let mut rng = Rng::with_seed(1);
        for _ in 0..300 {
            let mut row: Vec<u64> = (0..rng.usize(1..20)).map(|_| rng.u64(..50)).collect();
            let mut least = MinimumTree::new(row.iter().copied());
            for _ in 0..20 {
                let place = rng.usize(..row.len());
                row[place] = rng.u64(..50);
                least.set(place, row[place]);
                let from = rng.usize(..row.len());
                let to = rng.usize(from..row.len());
                assert_eq!(Some(least.within(from..to + 1)), row[from..=to].iter().copied().min());
            }
        }
    }

    #[test]
    fn positions_outside_all_ranges_are_found() {
        let mut rng = Rng::with_seed(2);
        for _ in 0..300 {
            let count = rng.usize(1..20);
            let range = |rng: &mut Rng| {
                let from = rng.usize(..count);
                (from, rng.usize(from..=count))
            };
            let mut ranges: Vec<_> = (0..rng.usize(..8)).map(|_| range(&mut rng)).collect();
            let mut removed = vec![false; count];
            let mut cover = CoverTree::new(count, ranges.iter().copied());
            loop {
                let (from, behind) = range(&mut rng);
                let is_uncovered = |place: &usize| {
                    let covers = |&(from, behind): &(usize, usize)| (from..behind).contains(place);
                    !removed[*place] && !ranges.iter().any(covers)
                };
                assert_eq!(cover.first_uncovered(from, behind), (from..behind).find(is_uncovered));
                let place = rng.usize(..count);
                if rng.u8(..4) == 0 && !removed[place] {
                    removed[place] = true;
                    cover.remove(place);
                }
                let Some((from, behind)) = ranges.pop() else { break };
                cover.uncover(from, behind);
            }
        }
    }
}
