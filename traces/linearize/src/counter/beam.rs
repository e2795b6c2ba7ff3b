//! A beam search for an order of a counter's operations. Each layer orders one more complete operation, and keeps the
//! configurations that have used the least of the pending additions.

use std::cmp::Reverse;

use rustc_hash::FxHashMap;

use super::operations::{Addition, Counter};
use super::pool::{Pool, Used};
use crate::common::budget::{Budget, Reason, STEPS_BETWEEN_CHECKS};
use crate::common::history::PENDING;

/// The distance between the layers to which the search can go back. Saving each layer would cost more than searching a
/// few of them again.
const SAVED_EVERY: usize = 16;

/// How many ways to use the pending additions the search follows for each order. Its other bounds grow with it.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub(super) struct Effort(usize);

impl Effort {
    pub(super) const LEAST: Effort = Effort(2);
    /// Correct histories seldom get stuck with this effort.
    pub(super) const SUSPICIOUS: Effort = Effort(8);

    pub(super) fn doubled(self) -> Effort {
        Effort(2 * self.0)
    }

    /// Number of configurations in a layer.
    fn width(self) -> usize {
        self.0.saturating_mul(self.0)
    }

    /// Number of layers that are searched again. Without a chain, pending additions may have been wasted long ago.
    pub(super) fn reach(self, counter: &Counter) -> usize {
        let exponent = if counter.chain.is_empty() && !counter.pending.is_empty() { 4 } else { 2 };
        self.0.saturating_pow(exponent).min(i32::MAX as usize)
    }
}

/// Where a beam search stands after a layer.
pub(super) enum Progress {
    Going,
    Done,
    /// No configuration is left. If none was ever dropped, it is certain that there is no order.
    Stuck {
        is_certain: bool,
    },
}

/// The state after some operations.
#[derive(Clone)]
struct Configuration {
    /// The complete operations that can be next, by their returns.
    open: Vec<u32>,
    count: i64,
    /// Number of ordered operations that have returned a count.
    observed: usize,
    /// Index of its last step in the trail.
    step: usize,
}

/// Some pending additions, and then a complete operation.
struct Step {
    previous: usize,
    used: Used,
    operation: u32,
}

/// The configurations in which the same number of complete operations is ordered.
#[derive(Clone)]
struct Layer {
    configurations: Vec<Configuration>,
    depth: usize,
    /// Whether a configuration was dropped, here or in an earlier layer.
    is_cut: bool,
}

/// A beam search: it goes breadth-first from layer to layer, and keeps only the best configurations of each.
pub(super) struct Beam<'a> {
    counter: &'a Counter,
    pool: &'a Pool,
    layer: Layer,
    saved: Vec<Layer>,
    /// The steps of all layers. The first stands for the start.
    trail: Vec<Step>,
    /// Steps that the budget has not counted yet.
    work: u64,
}

impl<'a> Beam<'a> {
    pub fn new(counter: &'a Counter, pool: &'a Pool) -> Beam<'a> {
        let open = with_calls(counter, Vec::new(), 0);
        let start = Configuration { open, count: 0, observed: 0, step: 0 };
        let layer = Layer { configurations: vec![start], depth: 0, is_cut: false };
        let trail = vec![Step { previous: 0, used: pool.unused(), operation: 0 }];
        Beam { counter, pool, saved: vec![layer.clone()], layer, trail, work: 0 }
    }

    pub(super) fn depth(&self) -> usize {
        self.layer.depth
    }

    pub(super) fn advance(
        &mut self,
        effort: Effort,
        budget: &Budget<'_>,
    ) -> Result<Progress, Reason> {
        if self.layer.depth == self.counter.complete.len() {
            return Ok(Progress::Done);
        }
        let configurations = std::mem::take(&mut self.layer.configurations);
        let mut steps = Vec::new();
        for from in &configurations {
            for operation in self.choices(from) {
                let ways = self.ways(from, operation, effort);
                self.work += 1 + ways.len() as u64;
                steps.extend(
                    ways.into_iter()
                        .map(|used| (from, Step { previous: from.step, used, operation })),
                );
            }
            if self.work >= STEPS_BETWEEN_CHECKS {
                budget.spend(std::mem::take(&mut self.work))?;
            }
        }
        if steps.is_empty() {
            return Ok(Progress::Stuck { is_certain: !self.layer.is_cut });
        }
        self.layer.depth += 1;
        self.keep_best(steps, effort, budget)?;
        if self.layer.depth.is_multiple_of(SAVED_EVERY) {
            self.saved.push(self.layer.clone());
        }
        Ok(Progress::Going)
    }

    /// Returns whether this effort suffices to show that there is no order.
    pub(super) fn refutes(mut self, effort: Effort, budget: &Budget<'_>) -> Result<bool, Reason> {
        loop {
            match self.advance(effort, budget)? {
                Progress::Going if !self.layer.is_cut => {}
                Progress::Stuck { is_certain } => return Ok(is_certain),
                _ => return Ok(false),
            }
        }
    }

    pub(super) fn go_back(&mut self, layers: usize) {
        let index = self.layer.depth.saturating_sub(layers) / SAVED_EVERY;
        self.saved.truncate(index + 1);
        self.layer = self.saved[index].clone();
        self.trail.truncate(self.layer.configurations[0].step + self.layer.configurations.len());
    }

    /// Returns the order of a search that is done.
    pub(super) fn order(&self) -> Vec<u32> {
        let mut order = Vec::new();
        let mut at = self.layer.configurations[0].step;
        while at != 0 {
            let Step { previous, used, operation } = &self.trail[at];
            order.push(self.operation(*operation).place);
            order.extend(self.pool.between(&self.trail[*previous].used, used));
            at = *previous;
        }
        order.reverse();
        order
    }

    fn operation(&self, index: u32) -> &'a Addition {
        &self.counter.complete[index as usize]
    }

    /// Returns the operations that are worth trying next.
    fn choices(&self, from: &Configuration) -> Vec<u32> {
        let due = self.counter.chain.get(from.observed);
        let mut choices = Vec::new();
        for &index in &from.open {
            let one = self.operation(index);
            let keeps_chain = due.is_none_or(|due| match one.found {
                Some(_) => one.place == due.place,
                None => Some(from.count + one.amount) <= due.found,
            });
            if !keeps_chain {
                continue;
            }
            // A read that fits changes nothing for the others.
            if one.amount == 0 && one.found.is_none_or(|found| found == from.count) {
                return vec![index];
            }
            // Of equal operations, the one that returns first can always be first.
            let mut chosen = choices.iter().map(|other| self.operation(*other));
            if !chosen.any(|other| (other.amount, other.found) == (one.amount, one.found)) {
                choices.push(index);
            }
        }
        choices
    }

    /// Returns the uses of the pool after which an operation finds its count.
    fn ways(&mut self, from: &Configuration, operation: u32, effort: Effort) -> Vec<Used> {
        let used = &self.trail[from.step].used;
        let difference = self.operation(operation).found.map_or(0, |found| found - from.count);
        if difference == 0 {
            return vec![used.clone()];
        }
        let ways =
            self.pool.ways(used, difference, first_return(self.counter, &from.open), effort.0);
        self.layer.is_cut |= ways.is_cut;
        ways.found
    }

    fn keep_best(
        &mut self,
        mut steps: Vec<(&Configuration, Step)>,
        effort: Effort,
        budget: &Budget<'_>,
    ) -> Result<(), Reason> {
        steps.sort_by_cached_key(|(from, step)| {
            let waiting = &from.open[usize::from(from.open[0] == step.operation)..];
            let additions: i64 = step.used.iter().sum();
            (self.pool.cost(&step.used), additions, Reverse(first_return(self.counter, waiting)))
        });
        let mut kept = FxHashMap::<_, Vec<Used>>::default();
        for (index, (from, step)) in steps.into_iter().enumerate() {
            budget.check_at(index)?;
            if self.layer.configurations.len() == effort.width() {
                self.layer.is_cut = true;
                break;
            }
            let next = self.after(from, step.operation);
            let rivals = kept.entry((next.open.clone(), next.count)).or_default();
            let uses_no_more =
                |rival: &Used| rival.iter().zip(&*step.used).all(|(theirs, own)| theirs <= own);
            if rivals.iter().any(uses_no_more) {
                continue;
            }
            if rivals.len() == effort.0 {
                self.layer.is_cut = true;
                continue;
            }
            rivals.push(step.used.clone());
            self.layer.configurations.push(next);
            self.trail.push(step);
        }
        Ok(())
    }

    fn after(&self, from: &Configuration, operation: u32) -> Configuration {
        let Addition { amount, found, .. } = *self.operation(operation);
        let mut open = from.open.clone();
        open.retain(|other| *other != operation);
        Configuration {
            open: with_calls(self.counter, open, self.layer.depth),
            count: found.unwrap_or(from.count) + amount,
            observed: from.observed + usize::from(found.is_some()),
            step: self.trail.len(),
        }
    }
}

fn first_return(counter: &Counter, open: &[u32]) -> u64 {
    open.first().map_or(PENDING, |first| counter.complete[*first as usize].end)
}

/// Adds the operations that were called before any open one returned. `ordered` counts those that have left `open`.
fn with_calls(counter: &Counter, mut open: Vec<u32>, ordered: usize) -> Vec<u32> {
    for (index, next) in counter.complete.iter().enumerate().skip(ordered + open.len()) {
        if next.call > first_return(counter, &open) {
            break;
        }
        let position =
            open.partition_point(|other| counter.complete[*other as usize].end <= next.end);
        open.insert(position, index as u32);
    }
    open
}
