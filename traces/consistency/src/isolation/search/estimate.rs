//! Estimates when the transactions ran, for a history whose times do not show it. No verdict depends on the estimate,
//! but a search that begins far from the true order is a hundred times slower.
//!
//! The first estimate is a transaction's depth among the dependencies. Each round then sorts the versions of each
//! register by the estimate, and moves each node to the middle between those that would precede and follow it.

use crate::isolation::graph::{Graph, Nodes};
use crate::isolation::level::{Isolation, Level, Timing};
use crate::isolation::observed::{
    Access, INITIAL, KeyAccesses, Observed, by_version, with_version,
};
use linearize::Reason;
use linearize::common::budget::Budget;

/// Numbers of rounds with only the certain dependencies, and in all. Each round visits the whole graph, and the search
/// only needs a rough order.
const ROUNDS: [usize; 2] = [8, 30];

/// Number of layers by which a node stays away from its neighbours, if it has them on one side only.
const DISTANCE: f64 = 3.0;

/// Number of transactions below which any order is repaired at once.
const FEW: usize = 100;

/// Whether more than one in a thousand values was read before its writer was called.
pub(in crate::isolation) fn are_times_misleading(observed: &Observed) -> bool {
    let (mut all, mut early) = (0, 0);
    for key in observed.keys.iter().step_by(1 + observed.keys.len() / 1000) {
        let (reads, writes) = observed.accesses(key);
        for (same, sources) in by_version(reads, writes) {
            if let ([read, ..], [write]) = (same, sources)
                && read.version != INITIAL
            {
                let [reader, writer] =
                    [read, write].map(|one| &observed.transactions[one.by as usize]);
                (all, early) = (all + 1, early + usize::from(reader.end < writer.call));
            }
        }
    }
    early > all / 1000
}

/// A write to a register, with the reads that have certainly seen it.
struct Version<'a> {
    writer: Option<u32>,
    reads: &'a [Access],
    /// The estimated middle of the time in which the version was in use.
    middle: f64,
}

/// The estimated time of each node.
struct Estimate {
    nodes: Nodes,
    times: Vec<f64>,
    /// For each node, the latest time among those before it, and the earliest among those after it.
    bounds: Vec<[f64; 2]>,
}

/// Replaces the times of the graph's transactions.
pub(super) fn replace_times(
    observed: &Observed,
    graph: &Graph,
    times: &mut [u64],
    budget: &Budget<'_>,
) -> Result<(), Reason> {
    if observed.transactions.len() < FEW {
        return Ok(());
    }
    let Some((certain, sorted)) = certain_order(observed, budget)? else {
        return Ok(());
    };
    let (nodes, depths) = (graph.nodes, depths(&certain, &sorted));
    let first = (0..nodes.count())
        .filter_map(|node| nodes.transaction(node))
        .map(|one| depths[one as usize]);
    let mut estimate = Estimate { nodes, times: first.collect(), bounds: Vec::new() };
    // The levels of visibility have no choices that could be wrong, so that the depths suffice.
    let (rounds, mut registers) = if graph.level.has_snapshots() {
        (ROUNDS[1], registers(observed, budget)?)
    } else {
        (0, Vec::new())
    };
    for round in 0..rounds {
        budget.spend(0)?;
        estimate.bounds = vec![[f64::NEG_INFINITY, f64::INFINITY]; estimate.times.len()];
        for later in 0..certain.nodes.count() {
            estimate.order(nodes.begin(later), nodes.commit(later));
            certain
                .earlier
                .of(later)
                .iter()
                .for_each(|&one| estimate.order(nodes.commit(one), nodes.begin(later)));
        }
        if round >= ROUNDS[0] {
            let mut done = 0;
            for versions in &mut registers {
                budget.check_before(done..done + versions.len())?;
                done += versions.len();
                estimate.order_versions(versions);
            }
        }
        estimate.move_nodes();
    }
    let earliest = estimate.times.iter().copied().fold(0.0, f64::min);
    times
        .iter_mut()
        .zip(estimate.times)
        .for_each(|(time, new)| *time = ((new - earliest) * 1e6) as u64);
    Ok(())
}

/// Returns the certain dependencies, with the sessions if these add no cycle, and an order that keeps them.
fn certain_order(
    observed: &Observed,
    budget: &Budget<'_>,
) -> Result<Option<(Graph, Vec<u32>)>, Reason> {
    for timing in [Timing::Sessions, Timing::Any] {
        let level = Level { timing, isolation: Isolation::ReadCommitted };
        let certain = Graph::new(observed, level, budget)?;
        if let Some(sorted) = certain.sorted(&certain.times(observed), budget)? {
            return Ok(Some((certain, sorted)));
        }
    }
    Ok(None)
}

/// Returns for each node the mean of its earliest and its latest possible layer.
fn depths(graph: &Graph, sorted: &[u32]) -> Vec<f64> {
    let (mut above, mut below) = (vec![0; sorted.len()], vec![0; sorted.len()]);
    for &node in sorted {
        above[node as usize] =
            graph.earlier.of(node).iter().map(|one| above[*one as usize] + 1).max().unwrap_or(0);
    }
    for &node in sorted.iter().rev() {
        for &one in graph.earlier.of(node) {
            below[one as usize] = u32::max(below[one as usize], below[node as usize] + 1);
        }
    }
    let layers: u32 = above.iter().copied().max().unwrap_or(0);
    above
        .into_iter()
        .zip(below)
        .map(|(above, below)| f64::from(above + layers - below) / 2.0)
        .collect()
}

fn registers<'a>(
    observed: &'a Observed,
    budget: &Budget<'_>,
) -> Result<Vec<Vec<Version<'a>>>, Reason> {
    let versions = |key: &KeyAccesses| {
        budget.check_before(key.span())?;
        let (reads, writes) = observed.accesses(key);
        let all = [(None, INITIAL)]
            .into_iter()
            .chain(writes.iter().map(|write| (Some(write.by), write.version)));
        let version = |(writer, version)| {
            let is_certain = with_version(writes, version).len() == usize::from(version != INITIAL);
            Version {
                writer,
                reads: if is_certain { with_version(reads, version) } else { &[] },
                middle: 0.0,
            }
        };
        Ok(all.map(version).collect())
    };
    observed
        .keys
        .iter()
        .filter(|key| !key.is_list && !key.writes.is_empty())
        .map(versions)
        .collect()
}

impl Estimate {
    /// Moves each node only half of the way, because its neighbours move at the same time.
    fn move_nodes(&mut self) {
        for (time, &[after, before]) in self.times.iter_mut().zip(&self.bounds) {
            *time = time.midpoint(match (after.is_finite(), before.is_finite()) {
                (true, true) => after.midpoint(before),
                (true, false) => after + DISTANCE,
                (false, true) => before - DISTANCE,
                (false, false) => *time,
            });
        }
    }

    #[inline]
    fn order(&mut self, earlier: u32, later: u32) {
        let (earlier, later) = (earlier as usize, later as usize);
        if earlier != later {
            self.bounds[earlier][1] = self.bounds[earlier][1].min(self.times[later]);
            self.bounds[later][0] = self.bounds[later][0].max(self.times[earlier]);
        }
    }

    /// Orders the writes and reads of a register as the estimate suggests. The initial version stays the first.
    fn order_versions(&mut self, versions: &mut [Version<'_>]) {
        let (nodes, time) = (self.nodes, |node: u32| self.times[node as usize]);
        for version in &mut *versions {
            let Some(writer) = version.writer else { continue };
            let reads = version.reads.iter().map(|read| time(nodes.begin(read.by)));
            version.middle =
                time(nodes.begin(writer)) + reads.fold(time(nodes.commit(writer)), f64::max);
        }
        versions[1..].sort_by(|one, other| one.middle.total_cmp(&other.middle));
        for pair in versions.windows(2) {
            let Some(next) = pair[1].writer else { continue };
            if let Some(writer) = pair[0].writer {
                self.order(nodes.commit(writer), nodes.begin(next));
            }
            pair[0]
                .reads
                .iter()
                .for_each(|read| self.order(nodes.begin(read.by), nodes.commit(next)));
        }
    }
}
