//! Explores the set-states that have one centre. Only these can subsume each other, so a thread does this alone.

use std::collections::BinaryHeap;

use rustc_hash::{FxHashMap, FxHashSet};

use super::closure::{Closer, MOST_STEPS, Move};
use super::properties::Judge;
use super::saturation::Closures;
use super::sets::{Centre, Row};
use super::shared::Shared;
use super::subsumption::{Renamer, Trie};
use crate::fingerprint::Fingerprint;
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::spaces::interned::property_bitsets::Set;
use crate::search::spaces::interned::symmetry::Kind;

/// How a set-state was reached. That of the initial one has the depth 0.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Origin {
    /// Number of moves from the initial set-state.
    pub(super) depth: u16,
    /// Region of the parent, and the parent's index in its [`Region::origins`].
    pub(super) parent: (u32, u32),
    /// Index of the move among those of the parent.
    pub(super) choice: u32,
    /// Renaming that followed the move.
    pub(super) renaming: u16,
}

/// The set-states with one centre, or with a renamed form of it.
#[derive(Default)]
pub(super) struct Region<'s> {
    pub(super) centre: Centre,
    pub(super) arrivals: Vec<Arrivals>,
    /// One entry for each set-state that was explored.
    pub(super) origins: Vec<Origin>,
    explored: Trie<'s>,
}

/// Successors of set-states in another region.
pub(super) struct Arrivals {
    pub(super) centre: Centre,
    /// The same for all renamed forms of the history.
    pub(super) key: Fingerprint,
    pub(super) rows: Vec<(Row, Origin)>,
}

/// The result of exploring what has arrived in a region.
#[derive(Default)]
pub(super) struct Visit {
    pub(super) departures: Vec<Arrivals>,
    /// Properties, each with the first set-state that shows them.
    pub(super) found: Vec<(Set, Origin)>,
    pub(super) shown: Set,
    pub(super) explored: u64,
    pub(super) generated: u64,
    /// A set-state that seems to be part of an endless growth.
    pub(super) growing: Option<(Centre, Row)>,
}

/// Set-states that wait, the largest first, because they subsume the most.
#[derive(Default)]
struct Queue {
    order: BinaryHeap<(u32, u32)>,
    rows: Vec<(Row, Origin)>,
    seen: FxHashSet<Row>,
}

impl Queue {
    fn push(&mut self, shared: &Shared<'_>, row: Row, origin: Origin) {
        if self.seen.insert(Row::from(&row[..])) {
            let sizes = row
                .iter()
                .enumerate()
                .map(|(column, set)| shared.sets(column).get(*set).len() as u32);
            self.order.push((sizes.sum(), self.rows.len() as u32));
            self.rows.push((row, origin));
        }
    }

    fn pop(&mut self) -> Option<(Row, Origin)> {
        Some(std::mem::take(&mut self.rows[self.order.pop()?.1 as usize]))
    }
}

/// The caches of one thread.
#[repr(align(128))]
pub(super) struct Explorer<'s> {
    pub(super) shared: &'s Shared<'s>,
    pub(super) closer: Closer<'s>,
    pub(super) judge: Judge<'s>,
    pub(super) renamer: Renamer<'s>,
}

impl<'s> Explorer<'s> {
    pub(super) fn new(shared: &'s Shared<'s>) -> Self {
        Explorer {
            shared,
            closer: Closer::new(shared),
            judge: Judge::new(shared),
            renamer: Renamer::new(shared),
        }
    }

    /// Explores the region with this index from its arrivals on, until `ends` returns true for the shown properties.
    pub(super) fn visit(
        &mut self,
        (index, region): (u32, &mut Region<'s>),
        ends: &dyn Fn(Set) -> bool,
    ) -> Visit {
        let (shared, centre) = (self.shared, region.centre);
        let (mut visit, mut expanded) = (Visit::default(), Vec::new());
        let mut queue = self.admit(region);
        let renamings = self.renamings(centre.history, centre.history);
        self.closer.enter(centre);
        while let Some((mut row, origin)) = queue.pop() {
            if self.is_subsumed(region, &renamings, &row, false) {
                continue;
            }
            let closures = self.closer.saturate(&mut row, &mut |_, _| {});
            if shared.watch.stopped().is_some() {
                return visit;
            }
            let child = Origin {
                depth: origin.depth + 1,
                parent: (index, region.origins.len() as u32),
                ..Origin::default()
            };
            region.origins.push(origin);
            region.explored.insert(shared, &row);
            visit.explored += 1;
            shared.watch.add(1, 0);
            self.evaluate(&mut visit, centre, &row, origin);
            for (choice, made) in (0..).zip(self.moves(&closures)) {
                if made.effect.is_passing {
                    let after = self.closer.moved(&row, made);
                    if shared.is_within(&after) {
                        self.evaluate(
                            &mut visit,
                            made.effect.centre,
                            &after,
                            Origin { choice, ..child },
                        );
                    }
                } else if made.effect.centre == centre
                    && let Some(after) = self.successor(&mut visit, &row, made)
                {
                    queue.push(shared, after, Origin { choice, ..child });
                }
            }
            if self.closer.growing.is_some() || origin.depth >= MOST_STEPS {
                return Visit { growing: Some((centre, row)), ..visit };
            }
            if ends(visit.shown) {
                return visit;
            }
            expanded.push((row, closures, child));
        }
        expanded.retain(|(row, ..)| {
            shared.watch.stopped().is_none() && !self.is_subsumed(region, &renamings, row, true)
        });
        self.depart(&mut visit, expanded);
        visit
    }

    pub(super) fn moves(&self, closures: &Closures) -> Vec<Move> {
        let indices = closures.iter().flat_map(|closure| closure.moves.clone());
        indices.map(|index| self.closer.moves[index as usize]).collect()
    }

    pub(super) fn arrivals(&mut self, centre: Centre) -> Arrivals {
        let key = self.hashes(centre.history).into_iter().fold(Fingerprint::MAX, Ord::min);
        Arrivals { centre, key, rows: Vec::new() }
    }

    /// Renames the arrivals of a region so that they have its centre.
    fn admit(&mut self, region: &mut Region<'s>) -> Queue {
        let mut queue = Queue::default();
        for arrivals in std::mem::take(&mut region.arrivals) {
            let renaming = self.renamings(arrivals.centre.history, region.centre.history)[0];
            for (row, origin) in arrivals.rows {
                let origin = Origin { renaming: renaming as u16, ..origin };
                queue.push(self.shared, self.renamer.renamed(&row, renaming), origin);
            }
        }
        queue
    }

    /// Collects the successors that belong to other regions.
    fn depart(&mut self, visit: &mut Visit, expanded: Vec<(Row, Closures, Origin)>) {
        let (mut places, mut seen) = (FxHashMap::default(), FxHashSet::default());
        for (row, closures, child) in expanded {
            for (choice, made) in (0..).zip(self.moves(&closures)) {
                let centre = made.effect.centre;
                if made.effect.is_passing || centre == self.closer.centre {
                    continue;
                }
                let Some(after) = self.successor(visit, &row, made) else { continue };
                if seen.insert((centre, Row::from(&after[..]))) {
                    let place = *places.entry(centre).or_insert_with(|| {
                        visit.departures.push(self.arrivals(centre));
                        visit.departures.len() - 1
                    });
                    visit.departures[place].rows.push((after, Origin { choice, ..child }));
                }
            }
        }
    }

    fn successor(&mut self, visit: &mut Visit, row: &Row, made: Move) -> Option<Row> {
        visit.generated += 1;
        Some(self.closer.successor(row, made)).filter(|after| self.shared.is_within(after))
    }

    fn evaluate(&mut self, visit: &mut Visit, centre: Centre, row: &Row, origin: Origin) {
        let new = self.judge.shown(centre, row);
        if new != 0 {
            visit.shown |= new;
            self.judge.wanted &= !new;
            visit.found.push((new, origin));
        }
    }

    fn is_subsumed(
        &mut self,
        region: &Region<'s>,
        renamings: &[usize],
        row: &Row,
        strictly: bool,
    ) -> bool {
        let mut forms = renamings.iter().map(|renaming| self.renamer.renamed(row, *renaming));
        forms.any(|form| region.explored.covers(self.shared, &form, strictly))
    }

    /// Returns the renamings that turn one history into another.
    fn renamings(&mut self, from: Number, to: Number) -> Vec<usize> {
        let wanted = self.hashes(to)[0];
        (0..)
            .zip(self.hashes(from))
            .filter_map(|(renaming, hash)| (hash == wanted).then_some(renaming))
            .collect()
    }

    /// Identifies each renamed form of a history.
    fn hashes(&mut self, history: Number) -> Vec<Fingerprint> {
        if self.shared.space.symmetry.is_none() {
            return vec![history.into()];
        }
        let form = self.judge.worker.ensure(Kind::History, history);
        self.judge.worker.images.of(form).collect()
    }
}
