//! An engine for registers in which every observed value is written once, in O(n log n).
//!
//! An operation precedes another if it returns before the other is called. The *cluster* of a value consists
//! of the operation that writes the value and the operations that read it; the initial value was written
//! before everything. A compare-and-set from a to b puts the cluster of b right behind the cluster of a: no
//! other write can come between them, because a is written only once. In this way clusters form *chains*, and
//! a chain stays in one piece in every order that explains the history.
//!
//! - There is no order if an observed value is never written, if two compare-and-sets start from one value,
//!   or if compare-and-sets form a cycle. There is none either if an operation in a cluster precedes the
//!   write of this cluster, or an operation in an earlier cluster of its chain.
//! - Otherwise let f be the time of the first return in a chain, and s the time of the last call. Chain u
//!   must come before chain v if f(u) < s(v). If each of two chains must come before the other, there is no
//!   order.
//! - Otherwise the chains are sorted by m = min(f, s). Among chains with equal m, those with s ≤ f come
//!   first. One scan of the sorted list is enough to find a contradiction, as the following proof shows.
//!
//! *Proof.* Suppose that the sorted list has v before u, although u must come before v: f(u) < s(v). Then v
//! must also come before u, which means that the two chains contradict each other. To see this, suppose the
//! opposite: s(u) ≤ f(v). The list is sorted, so m(v) ≤ m(u) ≤ f(u) < s(v). Therefore m(v) is not s(v) but
//! f(v), and f(v) < s(v). This gives f(v) = m(v) ≤ m(u) ≤ s(u) ≤ f(v), so all these times are equal. In
//! particular, m(u) = m(v), and s(u) = m(u) ≤ f(u). Among chains with equal m, those with s ≤ f come first.
//! That holds for u and not for v, so the list has u before v. This contradicts the first assumption.
//!
//! A pending operation whose value is needed must have happened, and counts as returning after everything;
//! all other pending operations are left out at the start. Failed compare-and-sets are left out too, and
//! inserted into the order afterwards. If one of them does not fit, it might fit into another order, so this
//! engine gives no verdict and another one has to decide.

use std::borrow::Cow;

use base::sort::SharedSort;

use super::{Effect, Operation, Register};
use crate::common::outcome::Outcome;
use crate::common::sorting::sort_by_time;

/// Stands for no operation and no cluster.
const NONE: u32 = u32::MAX;

/// Returns the verdict, or `None` if an observed value is written twice or a failed compare-and-set does not
/// fit into the order.
pub(crate) fn decide(register: &Register) -> Option<Outcome> {
    if !register.additions.is_empty() {
        return None;
    }
    // Most registers have no pending operations and no failed compare-and-sets. Such a register is not
    // copied, because it may have a million operations.
    let is_plain = |operation: &Operation| {
        !operation.is_pending() && !matches!(operation.effect, Effect::Differs(_))
    };
    let (mut reduced, mut failed) = (Cow::Borrowed(register), Vec::new());
    if !register.operations.iter().all(is_plain) {
        let (mut rest, differing) = register.without_failed();
        rest.drop_needless();
        (reduced, failed) = (Cow::Owned(rest), differing);
    }
    Some(match order(&reduced)? {
        Err(suspects) => Outcome::Violation(suspects),
        Ok(order) => Outcome::Linearizable(with_failed(&reduced, order, &failed)?),
    })
}

/// Orders a register without failed compare-and-sets. Returns the indices of all operations in an order that
/// explains them, or, as an error, the indices in the history of operations that have no order. Returns
/// `None` if an observed value is written twice.
pub(super) fn order(register: &Register) -> Option<Result<Vec<u32>, Vec<u32>>> {
    let order = match Clusters::new(register)? {
        Ok(clusters) => clusters.chains().and_then(|chains| clusters.sorted(chains)),
        Err(suspects) => Err(suspects),
    };
    Some(order.map_err(|suspects| places(register, &suspects)))
}

/// Converts indices in the register to indices in the history.
fn places(register: &Register, suspects: &[u32]) -> Vec<u32> {
    let operations = suspects.iter().filter(|&&suspect| suspect != NONE);
    operations.map(|&suspect| register.operations[suspect as usize].place).collect()
}

/// Operations that cannot be ordered, as indices in [`Register::operations`].
type Suspects = Vec<u32>;

/// A value with the operations that write and read it, or a write that is never observed.
#[derive(Clone, Copy)]
struct Cluster {
    /// The operation that writes the value, or [`NONE`] for the initial value.
    writer: u32,
    /// Index of the cluster that follows directly, because a compare-and-set replaces this value by that of
    /// the next cluster. [`NONE`] if there is none.
    next: u32,
    /// Among the operations that write or read the value, the one that returned first. [`NONE`] for the initial
    /// value, which was there before everything.
    first: u32,
    /// Among the operations that write or read the value, the one that was called last. [`NONE`] if the initial
    /// value was never read.
    last: u32,
}

/// Clusters that follow each other directly, because of compare-and-sets, with the first return and the last
/// call among all of their operations.
#[derive(Clone, Copy)]
struct Chain {
    head: u32,
    first: u32,
    last: u32,
}

/// The operations of a register, grouped by the value that they write or read.
struct Clusters<'a> {
    operations: &'a [Operation],
    all: Vec<Cluster>,
    /// For each value, the index in `all` of the cluster of operations that write and read it.
    of_value: Vec<u32>,
}

impl<'a> Clusters<'a> {
    /// Groups the operations of a register by value. Returns `None` if an observed value is written twice,
    /// and operations that contradict each other as an error.
    fn new(register: &'a Register) -> Option<Result<Self, Suspects>> {
        let operations = &register.operations[..];
        let mut is_observed = vec![false; register.values as usize];
        for value in operations.iter().filter_map(|operation| operation.effect.needed()) {
            is_observed[value as usize] = true;
        }
        let nobody = Cluster { writer: NONE, next: NONE, first: NONE, last: NONE };
        let mut of_value = vec![NONE; register.values as usize];
        of_value[register.initial as usize] = 0;
        let mut all = vec![nobody];
        for (index, operation) in operations.iter().enumerate() {
            let Some(value) = operation.effect.written() else { continue };
            if is_observed[value as usize] {
                if of_value[value as usize] != NONE {
                    return None;
                }
                of_value[value as usize] = all.len() as u32;
            }
            let index = index as u32;
            all.push(Cluster { writer: index, first: index, last: index, ..nobody });
        }
        let mut clusters = Clusters { operations, all, of_value };
        Some(clusters.observe().map(|()| clusters))
    }

    /// Time of the return of an operation, plus 1. Returns 0 for [`NONE`], because the initial value was
    /// there before everything.
    fn end(&self, operation: u32) -> u64 {
        self.operations
            .get(operation as usize)
            .map_or(0, |operation| operation.end.saturating_add(1))
    }

    /// Time of the call of an operation, plus 1. Returns 0 for [`NONE`], because the initial value was there
    /// before everything.
    fn call(&self, operation: u32) -> u64 {
        self.operations
            .get(operation as usize)
            .map_or(0, |operation| operation.call.saturating_add(1))
    }

    fn first(&self, one: u32, other: u32) -> u32 {
        if self.end(other) < self.end(one) { other } else { one }
    }

    fn last(&self, one: u32, other: u32) -> u32 {
        if self.call(other) > self.call(one) { other } else { one }
    }

    /// Whether the operations of this cluster directly follow those of another one, because a compare-and-set
    /// writes the value of the cluster.
    fn is_glued(&self, cluster: &Cluster) -> bool {
        let writer = self.operations.get(cluster.writer as usize);
        writer.is_some_and(|writer| matches!(writer.effect, Effect::Cas(..)))
    }

    /// Adds every operation that needs a value to the cluster of this value. Returns an error if the value
    /// was never written, or if operations on it contradict each other.
    fn observe(&mut self) -> Result<(), Suspects> {
        let mut own = 0;
        for (index, operation) in self.operations.iter().enumerate() {
            own += u32::from(operation.effect.written().is_some());
            let Some(value) = operation.effect.needed() else { continue };
            let index = index as u32;
            let needed = self.of_value[value as usize];
            let Some(&cluster) = self.all.get(needed as usize) else { return Err(vec![index]) };
            if cluster.writer != NONE
                && operation.end < self.operations[cluster.writer as usize].call
            {
                return Err(vec![index, cluster.writer]);
            }
            if let Effect::Read(_) = operation.effect {
                let first = self.first(cluster.first, index);
                let last = self.last(cluster.last, index);
                self.all[needed as usize] = Cluster { first, last, ..cluster };
            } else if cluster.next == NONE {
                // Clusters are in the order of their writes in `operations`, so the number of writes so far
                // is the index of the cluster that `operation` writes.
                self.all[needed as usize].next = own;
            } else {
                let rival = cluster.next;
                return Err(vec![self.all[rival as usize].writer, index]);
            }
        }
        Ok(())
    }

    /// Returns the chains, in which compare-and-sets connect clusters, with their first returns and last calls.
    /// If operations of one chain contradict each other, returns these operations as an error.
    fn chains(&self) -> Result<Vec<Chain>, Suspects> {
        let mut chains = Vec::with_capacity(self.all.len());
        let mut visited = 0;
        for (head, cluster) in self.all.iter().enumerate().filter(|(_, c)| !self.is_glued(c)) {
            let mut chain = Chain { head: head as u32, first: cluster.first, last: cluster.last };
            visited += 1;
            let mut next = cluster.next;
            while next != NONE {
                let cluster = &self.all[next as usize];
                if self.end(cluster.first) < self.call(chain.last) {
                    return Err(self.suspects(&chain, &[cluster.first, chain.last]));
                }
                chain.first = self.first(chain.first, cluster.first);
                chain.last = self.last(chain.last, cluster.last);
                visited += 1;
                next = cluster.next;
            }
            chains.push(chain);
        }
        // Clusters that were not reached from the head of a chain form a cycle.
        if visited == self.all.len() {
            Ok(chains)
        } else {
            Err((0..self.operations.len() as u32).collect())
        }
    }

    /// Returns `operations` together with all writes of a chain. These writes show why the operations of the
    /// chain cannot be separated.
    fn suspects(&self, chain: &Chain, operations: &[u32]) -> Suspects {
        let mut suspects = operations.to_vec();
        let mut next = chain.head;
        while next != NONE {
            suspects.push(self.all[next as usize].writer);
            next = self.all[next as usize].next;
        }
        suspects
    }

    /// Returns all operations in an order that explains them, or the operations of two chains that contradict
    /// each other.
    fn sorted(&self, mut chains: Vec<Chain>) -> Result<Vec<u32>, Suspects> {
        let rank = |chain: &Chain| {
            let (first, last) = (self.end(chain.first), self.call(chain.last));
            (first.min(last), first < last)
        };
        sort_by_time(&mut chains, rank);
        let mut earliest: Option<&Chain> = None;
        for chain in chains.iter().rev() {
            match earliest {
                Some(later) if self.end(later.first) < self.call(chain.last) => {
                    let ends = |chain: &Chain| [chain.first, chain.last];
                    let mut suspects = self.suspects(chain, &ends(chain));
                    suspects.extend(self.suspects(later, &ends(later)));
                    return Err(suspects);
                }
                Some(later) if self.end(later.first) <= self.end(chain.first) => {}
                _ => earliest = Some(chain),
            }
        }
        Ok(self.laid_out(&chains))
    }

    /// Lists the operations of sorted chains: for each cluster the write, and then the reads in the order of
    /// their calls.
    fn laid_out(&self, chains: &[Chain]) -> Vec<u32> {
        // For each cluster, at first the number of its reads. Later, the position in the order at which the
        // next operation of the cluster is inserted.
        let mut room = vec![0_u32; self.all.len()];
        let cluster_of = |value: u32| self.of_value[value as usize] as usize;
        for operation in self.operations {
            if let Effect::Read(value) = operation.effect {
                room[cluster_of(value)] += 1;
            }
        }
        let mut order = vec![0; self.operations.len()];
        let mut end = 0;
        for chain in chains {
            let mut next = chain.head;
            while next != NONE {
                let cluster = &self.all[next as usize];
                let reads = std::mem::replace(&mut room[next as usize], end);
                if cluster.writer != NONE {
                    order[end as usize] = cluster.writer;
                    room[next as usize] += 1;
                    end += 1;
                }
                end += reads;
                next = cluster.next;
            }
        }
        for (operation, index) in self.operations.iter().zip(0..) {
            if let Effect::Read(value) = operation.effect {
                let place = &mut room[cluster_of(value)];
                order[*place as usize] = index;
                *place += 1;
            }
        }
        order
    }
}

/// Inserts failed compare-and-sets into an order, each as early as possible. Returns `None` if one of them
/// does not fit. `order` has indices in the register, and the result has indices in the history.
pub(super) fn with_failed(
    register: &Register,
    order: Vec<u32>,
    failed: &[Operation],
) -> Option<Vec<u32>> {
    let order = order.into_iter().map(|index| &register.operations[index as usize]);
    if failed.is_empty() {
        return Some(order.map(|operation| operation.place).collect());
    }
    let order: Vec<Operation> = order.copied().collect();
    // At position p, the first p operations of the order are done. `values` has the value at each position,
    // and `change` the next position with another value.
    let mut values = Vec::with_capacity(order.len() + 1);
    values.push(register.initial);
    for operation in &order {
        let before = values[values.len() - 1];
        values.push(operation.effect.written().unwrap_or(before));
    }
    let mut change = vec![values.len(); values.len()];
    for position in (0..order.len()).rev() {
        let same = values[position] == values[position + 1];
        change[position] = if same { change[position + 1] } else { position + 1 };
    }
    // Pairs the time of each return with a position in the order: the first one that comes after all
    // operations which had returned by this time.
    let latest = |operations: &[Operation]| -> Vec<(u64, usize)> {
        let mut ends: Vec<_> =
            operations.iter().zip(1..).map(|(p, place)| (p.end, place)).collect();
        ends.sort_unstable();
        let mut most = 0;
        ends.iter_mut().for_each(|(_, place)| {
            most = most.max(*place);
            *place = most;
        });
        ends
    };
    let ends = latest(&order);
    let mut calls: Vec<_> =
        order.iter().zip(0..).map(|(operation, place)| (operation.call, place)).collect();
    calls.sort_unstable();
    let mut least = order.len();
    calls.iter_mut().rev().for_each(|(_, place)| {
        least = least.min(*place);
        *place = least;
    });
    // Each failed compare-and-set has to come after the failed ones that had returned when it was called.
    // `returns` lists them in the order of their returns, to find the latest position among these.
    let mut returns: Vec<_> = (0..failed.len()).collect();
    returns.sort_by_number(|&index| failed[index].end);
    let (mut returned, mut floor) = (0, 0);
    let mut placed: Vec<(usize, Operation)> = Vec::with_capacity(failed.len());
    for operation in failed {
        while returned < returns.len() && failed[returns[returned]].end < operation.call {
            floor = floor.max(placed[returns[returned]].0);
            returned += 1;
        }
        let done = ends.partition_point(|&(end, _)| end < operation.call);
        let from = if done == 0 { 0 } else { ends[done - 1].1 }.max(floor);
        let after = calls.partition_point(|&(call, _)| call <= operation.end);
        let to = calls.get(after).map_or(order.len(), |&(_, place)| place);
        let Effect::Differs(value) = operation.effect else { continue };
        let position = if values[from] == value { change[from] } else { from };
        if position > to {
            return None;
        }
        placed.push((position, *operation));
    }
    placed.sort_cold_by_key(|&(position, _)| position);
    let mut placed = placed.into_iter().peekable();
    let mut merged = Vec::with_capacity(order.len() + failed.len());
    for (position, operation) in order.into_iter().map(Some).chain([None]).enumerate() {
        while let Some((_, failed)) = placed.next_if(|(at, _)| *at <= position) {
            merged.push(failed.place);
        }
        merged.extend(operation.map(|operation| operation.place));
    }
    Some(merged)
}
