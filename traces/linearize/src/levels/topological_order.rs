//! A topological order of numbers. Conditions are added one at a time, and the last ones can be removed
//! again.
//!
//! After Pearce and Kelly, "A Dynamic Topological Sort Algorithm for Directed Acyclic Graphs" (JEA 2006): a
//! condition that the present order keeps costs nothing, and any other condition moves only the numbers
//! between its two ends.

/// Conditions on numbers, and an order that keeps all of them.
pub(super) struct Order {
    after: Vec<Vec<u32>>,
    before: Vec<Vec<u32>>,
    /// Position of each number in the order.
    rank: Vec<u32>,
    seen: Vec<bool>,
    parent: Vec<u32>,
}

impl Order {
    /// Creates an order of the numbers below `length`, without any condition.
    pub fn new(length: usize) -> Order {
        Order {
            after: vec![Vec::new(); length],
            before: vec![Vec::new(); length],
            rank: (0..length as u32).collect(),
            seen: vec![false; length],
            parent: vec![0; length],
        }
    }

    /// Adds the condition that `one` comes before `other`. If that is impossible, changes nothing and returns
    /// a cycle as an error: each of its numbers comes before the next, and the last would come before the
    /// first.
    pub(super) fn add(&mut self, one: u32, other: u32) -> Result<(), Vec<u32>> {
        if one == other {
            return Err(vec![one]);
        }
        if self.rank[one as usize] > self.rank[other as usize] {
            self.move_behind(one, other)?;
        }
        self.after[one as usize].push(other);
        self.before[other as usize].push(one);
        Ok(())
    }

    /// Removes the condition that `one` comes before `other`. No condition on either number may have been
    /// added since.
    pub(super) fn take_back(&mut self, one: u32, other: u32) {
        let after = self.after[one as usize].pop();
        let before = self.before[other as usize].pop();
        debug_assert!(after == Some(other) && before == Some(one));
    }

    /// Changes the order such that `other` comes after `one`; until now, `other` comes first. If that is
    /// impossible, returns a cycle as an error.
    fn move_behind(&mut self, one: u32, other: u32) -> Result<(), Vec<u32>> {
        let (lowest, highest) = (self.rank[other as usize], self.rank[one as usize]);
        let forward = self.reach(other, one, |rank| rank <= highest, true)?;
        let backward = self.reach(one, other, |rank| rank >= lowest, false)?;
        let mut moved = backward;
        moved.extend(forward);
        let mut ranks: Vec<u32> = moved.iter().map(|&number| self.rank[number as usize]).collect();
        ranks.sort_unstable();
        for (number, rank) in moved.into_iter().zip(ranks) {
            self.rank[number as usize] = rank;
        }
        Ok(())
    }

    /// Returns `from` and all numbers that have to come after it, sorted by their ranks. If `is_forward` is
    /// false, returns those that have to come before it. Only numbers whose ranks fulfil `is_near` are
    /// visited. If `forbidden` is among them, returns the path to it as an error, because the new condition
    /// would close a cycle.
    fn reach(
        &mut self,
        from: u32,
        forbidden: u32,
        is_near: impl Fn(u32) -> bool,
        is_forward: bool,
    ) -> Result<Vec<u32>, Vec<u32>> {
        let (mut reached, mut next) = (vec![from], 0);
        self.seen[from as usize] = true;
        let mut cycle = None;
        'all: while let Some(&number) = reached.get(next) {
            next += 1;
            let edges = if is_forward { &self.after } else { &self.before };
            for &neighbour in &edges[number as usize] {
                if self.seen[neighbour as usize] || !is_near(self.rank[neighbour as usize]) {
                    continue;
                }
                self.seen[neighbour as usize] = true;
                self.parent[neighbour as usize] = number;
                reached.push(neighbour);
                if neighbour == forbidden {
                    cycle = Some(neighbour);
                    break 'all;
                }
            }
        }
        reached.iter().for_each(|&number| self.seen[number as usize] = false);
        if let Some(mut number) = cycle {
            let mut path = vec![number];
            while number != from {
                number = self.parent[number as usize];
                path.push(number);
            }
            path.reverse();
            return Err(path);
        }
        reached.sort_by_key(|&number| self.rank[number as usize]);
        Ok(reached)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether some order keeps all these conditions. Removes, one after the other, numbers that no remaining
    /// number has to precede. An order exists if all numbers can be removed.
    fn has_order(length: u32, conditions: &[(u32, u32)]) -> bool {
        let mut left: Vec<u32> = (0..length).collect();
        while let Some(free) = left.iter().position(|&number| {
            !conditions.iter().any(|(one, other)| *other == number && left.contains(one))
        }) {
            left.remove(free);
        }
        left.is_empty()
    }

    #[test]
    fn the_topological_order_satisfies_all_conditions_until_there_is_a_cycle() {
        let mut rng = fastrand::Rng::with_seed(1);
        for _ in 0..3_000 {
            let length = rng.u32(1..9);
            let mut order = Order::new(length as usize);
            let mut conditions = Vec::new();
            for _ in 0..rng.usize(1..20) {
                let (one, other) = (rng.u32(0..length), rng.u32(0..length));
                conditions.push((one, other));
                match order.add(one, other) {
                    Ok(()) => assert!(has_order(length, &conditions)),
                    Err(cycle) => {
                        assert!(!has_order(length, &conditions));
                        conditions.pop();
                        let ends = cycle.iter().zip(cycle.iter().cycle().skip(1));
                        for (&from, &to) in ends.take(cycle.len() - 1) {
                            assert!(conditions.contains(&(from, to)), "{cycle:?}");
                        }
                        assert_eq!((cycle[0], cycle[cycle.len() - 1]), (other, one));
                    }
                }
                if rng.u8(0..4) == 0
                    && let Some((one, other)) = conditions.pop()
                {
                    order.take_back(one, other);
                }
                for (one, other) in &conditions {
                    assert!(order.rank[*one as usize] < order.rank[*other as usize]);
                }
            }
        }
    }
}
