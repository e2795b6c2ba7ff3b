//! Estimates how many states a search has not expanded yet, from the numbers of states at each depth so far.
//!
//! An estimate only decides which kind of search continues. A wrong one costs time, and changes no verdict.

/// Number of further levels whose sizes are estimated in a breadth-first search.
const LEVELS_AHEAD: u32 = 8;

/// Factor by which the number of states is assumed to grow with each depth to which a depth-first search has not
/// returned yet.
const GROWTH_WITH_DEPTH: f64 = 3.0;

/// Numbers of states by their depth, which is their number of steps from an initial state.
#[derive(Default)]
pub(crate) struct Depths(Vec<Depth>);

/// The counts of one depth of a search.
#[derive(Clone, Copy, Default)]
struct Depth {
    /// Number of states at this depth that have been expanded.
    expanded: usize,
    /// Number of new states that these expansions have found.
    successors: usize,
}

impl Depth {
    fn growth(self) -> f64 {
        self.successors as f64 / self.expanded as f64
    }
}

impl Depths {
    /// Counts the expansion of a state at this depth, which has found `new` states.
    pub(crate) fn count(&mut self, depth: u32, new: usize) {
        let depth = depth as usize;
        if depth >= self.0.len() {
            self.0.resize(depth + 1, Depth::default());
        }
        self.0[depth].expanded += 1;
        self.0[depth].successors += new;
    }

    /// Returns the number of expanded states.
    pub(crate) fn expanded(&self) -> usize {
        self.0.iter().map(|depth| depth.expanded).sum()
    }

    /// Returns the estimate for a breadth-first search, which expands no states at the depth `limit`. If the growth
    /// from level to level has slowed down, it is assumed to slow down further at the same rate.
    pub(crate) fn rest_of_breadth_first(&self, limit: Option<u32>) -> f64 {
        let [.., earlier, previous, current] = self.0[..] else { return f64::INFINITY };
        let slowdown = (previous.growth() / earlier.growth()).min(1.0);
        let later = limit.map_or(LEVELS_AHEAD, |limit| limit.saturating_sub(self.0.len() as u32));
        let (mut level, mut growth) = (previous.successors as f64, previous.growth());
        let mut rest = level - current.expanded as f64;
        for _ in 0..later.min(LEVELS_AHEAD) {
            growth *= slowdown;
            level *= growth;
            rest += level;
        }
        rest
    }

    /// Returns the estimate for a depth-first search.
    pub(crate) fn rest_of_depth_first(&self) -> f64 {
        let first_descent = self.0.iter().take_while(|depth| depth.expanded == 1);
        let branches = first_descent.filter(|depth| depth.successors > 1).count();
        self.expanded() as f64 * (GROWTH_WITH_DEPTH.powi(branches as i32 - 1) - 1.0).max(0.0)
    }
}
