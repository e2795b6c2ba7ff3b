//! Decides a level exactly: searches for an order of the versions that the reads leave open.
//!
//! The search begins with a topological order of the certain dependencies that follows the times, and repairs it. Each
//! wrong read opens a *choice* between a few *remedies*: the read moves before the write that it would see, or this
//! write moves before a write of the right value. A remedy adds edges. Most reads are right from the start, and never
//! cost more than one comparison.
//!
//! If every remedy closes a cycle, the latest choice on these cycles is taken back, and all others stay. This is
//! Ginsberg's dynamic backtracking. If the cycles depend on no choice, no order exists, and their transactions prove it.
//!
//! A transaction of unknown outcome can have conditions, as a compare-and-set does. Its wrong read has one more remedy:
//! the transaction moves behind all that have returned, where it has no effect and its conditions do not count.

use rustc_hash::FxHashMap;

use super::decision::Decision;
use super::lanes::Lanes;
use super::order::{Cycle, Order};
use crate::isolation::graph::{Graph, Nodes};
use crate::isolation::level::{Level, Timing};
use crate::isolation::observed::{Access, INITIAL, NONE, Observed, Transaction, with_version};
use linearize::Reason;
use linearize::common::budget::Budget;

/// Number of steps between two checks of the limits, so that reading the clock costs next to nothing.
const STEPS_BETWEEN_CHECKS: u64 = 4096;

/// Least number of conflicts without progress after which the search restarts: with unique values, and with repeated
/// ones, where wrong choices are much more common.
const CONFLICTS_UNTIL_RESTART: [u64; 2] = [3000, 30];

/// Stands for the source in the remedy by which an optional transaction has no effect.
const WITHOUT_EFFECT: u32 = NONE - 1;

/// Repairs `sorted`, a topological order of the graph that follows the `times` of its nodes.
pub(super) fn decide(
    observed: &Observed,
    graph: &Graph,
    (sorted, times): (Vec<u32>, &[u64]),
    budget: &Budget<'_>,
) -> Result<Decision, Reason> {
    let has_repeats = observed.has_repeated_values();
    let needs_lanes = graph.level.has_snapshots() || graph.end.is_some() || has_repeats;
    let lanes = if needs_lanes { Lanes::new(observed, graph, &sorted, budget)? } else { None };
    let Some(lanes) = lanes else {
        return Ok(Decision::Order(sorted));
    };
    budget.reserve(Order::bytes(&graph.earlier))?;
    let later = graph.earlier.reversed();
    let (level, nodes) = (graph.level, graph.nodes);
    let timed = (0..nodes.count())
        .filter(|_| level.timing == Timing::RealTime)
        .filter_map(|node| nodes.transaction(node));
    let spans: Vec<_> = timed
        .map(|one| &observed.transactions[one as usize])
        .map(|one| [one.call, one.end])
        .collect();
    let order = Order::new([&graph.earlier, &later], &spans, &sorted);
    let mut search = Search {
        observed,
        level,
        nodes,
        end: graph.end,

        times,
        order,
        lanes,
        numbers: FxHashMap::default(),
        choices: Vec::new(),
        clock: 0,
    };
    let least = CONFLICTS_UNTIL_RESTART[usize::from(has_repeats)];
    let (mut open, mut restarts) = (None, Restarts::default());
    while let Some(choice) = open.take().or_else(|| search.next_choice()) {
        search.order.steps += 1;
        search.spend(budget)?;
        let Err(mut conflict) = search.choose(choice, budget)? else { continue };
        let Some(latest) = conflict
            .choices
            .iter()
            .copied()
            .max_by_key(|&one| search.choices[one as usize].made_at)
        else {
            let places =
                conflict.transactions.iter().map(|&one| observed.transactions[one as usize].place);
            return Ok(Decision::Impossible(places.collect()));
        };
        if restarts.is_due(search.lanes.suspects(), least) {
            search.take_all_back();
            continue;
        }
        conflict.choices.retain(|&other| other != latest);
        search.take_back(latest, conflict);
        open = Some(latest);
    }
    Ok(Decision::Order(search.order.nodes()))
}

/// Decides when all choices are taken back, while the order stays. A wrong early choice can otherwise lead to more
/// conflicts than can ever be resolved. The number of conflicts until a restart grows as long as there is no progress,
/// so that every search ends.
#[derive(Debug, Default)]
struct Restarts {
    /// Smallest number of reads that were left to check at a conflict.
    fewest_suspects: Option<usize>,
    conflicts: u64,
    /// Number of restarts since `fewest_suspects` has changed.
    in_vain: u64,
}

impl Restarts {
    /// Counts a conflict at which `suspects` reads are left to check. Returns whether to restart.
    fn is_due(&mut self, suspects: usize, least: u64) -> bool {
        if self.fewest_suspects.is_none_or(|fewest| suspects < fewest) {
            *self = Restarts { fewest_suspects: Some(suspects), ..Restarts::default() };
        }
        self.conflicts += 1;
        // The factors are 1, 2, 1, 4, 1, 2, 1, 8 and so on: each of them gets the same share of the time.
        let is_due = self.conflicts > least << (self.in_vain + 1).trailing_zeros();
        if is_due {
            (self.conflicts, self.in_vain) = (0, self.in_vain + 1);
        }
        is_due
    }
}

/// A read and a write that it must not see, as events of a lane, and the remedy that is in force for them.
#[derive(Debug)]
struct Choice {
    read: u32,
    write: u32,
    /// Number of the remedy in force; see [`Remedy::source`].
    remedy: u32,
    /// The edges of the remedy in force, or [`NONE`].
    edges: [u32; 2],
    made_at: u64,
    /// The remedies that are impossible, each with the reason.
    refuted: Vec<(u32, Conflict)>,
    /// Choices that may have a refutation that depends on this one.
    dependents: Vec<u32>,
}

/// Choices that cannot all stay as they are, and the transactions that show this.
#[derive(Debug, Default)]
struct Conflict {
    choices: Vec<u32>,
    transactions: Vec<u32>,
}

/// A way to keep a read from seeing a write.
#[derive(Clone, Copy, Debug)]
struct Remedy {
    /// The transaction that comes between the write and the read, or [`NONE`] if the read comes before the write, or
    /// [`WITHOUT_EFFECT`].
    source: u32,
    /// Pairs of an earlier and a later node.
    edges: [Option<[u32; 2]>; 2],
}

/// The current order, and the choices that have led to it.
struct Search<'a> {
    observed: &'a Observed,
    level: Level,
    nodes: Nodes,
    /// See [`Graph::end`].
    end: Option<u32>,
    times: &'a [u64],

    order: Order<'a>,
    lanes: Lanes,
    /// Index of the choice for each pair of a read and a write.
    numbers: FxHashMap<(u32, u32), u32>,
    choices: Vec<Choice>,
    clock: u64,
}

impl Search<'_> {
    /// Passes the steps to the budget, if there are enough for a check of the limits.
    fn spend(&mut self, budget: &Budget<'_>) -> Result<(), Reason> {
        if self.order.steps + self.lanes.steps <= STEPS_BETWEEN_CHECKS {
            return Ok(());
        }
        budget.spend(std::mem::take(&mut self.order.steps) + std::mem::take(&mut self.lanes.steps))
    }

    /// Returns the choice for the next wrong read, or `None` if all reads are right.
    fn next_choice(&mut self) -> Option<u32> {
        let (labels, nodes, transactions) =
            (&self.order.labels, self.nodes, &self.observed.transactions);
        let is_excused = |node: u32| {
            let is_late = self.end.is_some_and(|end| labels[node as usize] > labels[end as usize]);
            is_late
                && nodes.transaction(node).is_some_and(|one| transactions[one as usize].is_optional)
        };
        let (read, mut write) = self.lanes.wrong_read(is_excused)?;
        let event = self.lanes.events[read as usize];
        if !event.is_of_overlaps
            && self.writes_of(read).len() + usize::from(event.value == INITIAL) == 1
        {
            write = self.lanes.first_missed(read).unwrap_or(write);
        }
        let new = self.choices.len() as u32;
        let number = *self.numbers.entry((read, write)).or_insert(new);
        if number == new {
            let (refuted, dependents) = (Vec::new(), Vec::new());
            self.choices.push(Choice {
                read,
                write,
                remedy: NONE,
                edges: [NONE; 2],
                made_at: 0,
                refuted,
                dependents,
            });
        }
        Some(number)
    }

    /// Returns all writes of the value that a read has returned.
    fn writes_of(&self, read: u32) -> &[Access] {
        let read = &self.lanes.events[read as usize];
        with_version(self.observed.accesses(&self.observed.keys[read.key as usize]).1, read.value)
    }

    /// Puts the first possible remedy of a choice into force.
    ///
    /// # Errors
    /// A limit was reached, or no remedy is possible, because of the returned conflict.
    fn choose(&mut self, number: u32, budget: &Budget<'_>) -> Result<Result<(), Conflict>, Reason> {
        let (remedies, involved) = self.remedies(number);
        for remedy in remedies {
            if self.choices[number as usize]
                .refuted
                .iter()
                .any(|(source, _)| *source == remedy.source)
            {
                continue;
            }
            self.spend(budget)?;
            match self.apply(remedy, number) {
                Ok(edges) => {
                    self.clock += 1;
                    let choice = &mut self.choices[number as usize];
                    (choice.remedy, choice.edges, choice.made_at) =
                        (remedy.source, edges, self.clock);
                    return Ok(Ok(()));
                }
                Err(Cycle { nodes, mut owners }) => {
                    owners.retain(|&owner| owner != number);
                    let transactions =
                        nodes.into_iter().filter_map(|node| self.nodes.transaction(node)).collect();
                    self.refute(number, remedy.source, Conflict { choices: owners, transactions });
                }
            }
        }
        let mut conflict = Conflict {
            choices: Vec::new(),
            transactions: involved.into_iter().flatten().collect(),
        };
        for (_, reason) in &self.choices[number as usize].refuted {
            conflict.choices.extend(&reason.choices);
            conflict.transactions.extend(&reason.transactions);
        }
        for numbers in [&mut conflict.choices, &mut conflict.transactions] {
            self.order.steps += numbers.len() as u64;
            numbers.sort_unstable();
            numbers.dedup();
        }
        Ok(Err(conflict))
    }

    /// Adds the edges of a remedy, or none of them.
    fn apply(&mut self, remedy: Remedy, owner: u32) -> Result<[u32; 2], Cycle> {
        let mut added = [NONE; 2];
        for (index, ends) in remedy.edges.into_iter().flatten().enumerate() {
            match self.order.add(ends, owner, &mut |node, labels| self.lanes.moved(node, labels)) {
                Ok(edge) => added[index] = edge,
                Err(cycle) => {
                    added[..index].iter().for_each(|&edge| self.order.remove(edge));
                    return Err(cycle);
                }
            }
        }
        Ok(added)
    }

    fn refute(&mut self, number: u32, remedy: u32, reason: Conflict) {
        for &other in &reason.choices {
            let dependents = &mut self.choices[other as usize].dependents;
            if dependents.last() != Some(&number) {
                dependents.push(number);
            }
        }
        self.choices[number as usize].refuted.push((remedy, reason));
    }

    /// Removes the remedy of a choice, and forgets all refutations that depend on it. `reason` refutes the remedy.
    fn take_back(&mut self, number: u32, reason: Conflict) {
        let choice = &mut self.choices[number as usize];
        let (remedy, edges) = (choice.remedy, std::mem::replace(&mut choice.edges, [NONE; 2]));
        for other in std::mem::take(&mut choice.dependents) {
            self.choices[other as usize]
                .refuted
                .retain(|(_, reason)| !reason.choices.contains(&number));
        }
        edges.into_iter().filter(|edge| *edge != NONE).for_each(|edge| self.order.remove(edge));
        self.refute(number, remedy, reason);
    }

    fn take_all_back(&mut self) {
        for choice in self.choices.drain(..).rev() {
            self.numbers.remove(&(choice.read, choice.write));
            choice
                .edges
                .into_iter()
                .filter(|edge| *edge != NONE)
                .for_each(|edge| self.order.remove(edge));
        }
    }

    /// Returns the remedies of a choice that the times do not exclude, the most likely first. Also returns the reader
    /// and the writer.
    fn remedies(&mut self, number: u32) -> (Vec<Remedy>, [Option<u32>; 2]) {
        let (Choice { read, write, .. }, nodes) = (&self.choices[number as usize], self.nodes);
        let [event, wrong] = [read, write].map(|event| self.lanes.events[*event as usize]);
        let [reader, writer] = [event.node, wrong.node].map(|node| nodes.transaction(node));
        let mut remedies = Vec::new();
        let is_optional =
            reader.is_some_and(|one| self.observed.transactions[one as usize].is_optional);
        let end = self.end.filter(|_| is_optional && !event.is_of_overlaps);
        remedies.extend(
            end.map(|end| Remedy {
                source: WITHOUT_EFFECT,
                edges: [Some([end, event.node]), None],
            }),
        );
        remedies.extend(
            writer.map(|_| Remedy { source: NONE, edges: [Some([event.node, wrong.node]), None] }),
        );
        let after_writer =
            |source| writer.map(|writer| [nodes.commit(writer), nodes.begin(source)]);
        if event.is_of_overlaps {
            remedies.extend(
                reader.map(|source| Remedy { source, edges: [after_writer(source), None] }),
            );
        } else {
            let writes = self.writes_of(*read);
            let sources =
                writes.iter().map(|write| write.by).filter(|source| Some(*source) != reader);
            let remedy = |source| Remedy {
                source,
                edges: [after_writer(source), Some([nodes.commit(source), event.node])],
            };
            remedies.extend(sources.map(remedy).filter(|remedy| self.is_in_time(remedy)));
            self.order.steps += writes.len() as u64;
        }
        remedies.retain(|remedy| self.is_in_time(remedy));
        remedies.sort_by_cached_key(|remedy| self.unlikelihood(remedy));
        (remedies, [reader, writer])
    }

    /// Returns the pairs of an earlier and a later transaction that a remedy orders.
    fn pairs(&self, remedy: &Remedy) -> impl Iterator<Item = [&Transaction; 2]> {
        let transaction =
            |node| Some(&self.observed.transactions[self.nodes.transaction(node)? as usize]);
        remedy
            .edges
            .into_iter()
            .flatten()
            .filter_map(move |[earlier, later]| Some([transaction(earlier)?, transaction(later)?]))
    }

    fn is_in_time(&self, remedy: &Remedy) -> bool {
        self.level.timing < Timing::RealTime
            || self.pairs(remedy).all(|[earlier, later]| earlier.call <= later.end)
    }

    /// Returns a rank that is low for remedies that real systems tend to need. Most systems keep real time. If they do
    /// not, their reads are stale more often than their writes are reordered.
    fn unlikelihood(&self, remedy: &Remedy) -> (bool, bool, bool, u64) {
        if self.observed.lacks_times {
            let [first, second] = remedy.edges.map(|edge| {
                edge.map_or(0, |[earlier, later]| {
                    self.times[earlier as usize].saturating_sub(self.times[later as usize])
                })
            });
            return (
                false,
                false,
                false,
                if remedy.source == WITHOUT_EFFECT { 0 } else { first.saturating_add(second) },
            );
        }
        let middle = |one: &Transaction| one.call.midpoint(one.end);
        let (mut is_against_time, mut distance) = (false, 0_u64);
        for [earlier, later] in self.pairs(remedy) {
            is_against_time |= earlier.call > later.end;
            let time = if earlier.has_returned() { middle(earlier) } else { earlier.call };
            distance = distance.saturating_add(time.saturating_sub(middle(later)));
        }
        let source = self.observed.transactions.get(remedy.source as usize);
        let needs_unknown = source.is_some_and(|source| !source.has_returned());
        (is_against_time, is_against_time && source.is_some(), needs_unknown, distance)
    }
}
