//! Finds the reads that would return a wrong value if the transactions ran in the current order.
//!
//! A *lane* lists the reads and writes of one register in the current order. All reads are right if each of them has
//! the value of the event before it. After a node has moved, only its own events and their neighbours are checked
//! again.
//!
//! Lanes also express the other conditions. For "writers of a key do not overlap", a transaction writes its own number
//! when it begins, and reads it when it commits. For "a read has some source before it", a lane has only one value.

use super::order::positions;
use crate::isolation::graph::{Adjacency, Graph};
use crate::isolation::level::Isolation;
use crate::isolation::observed::{
    Access, INITIAL, NONE, Observed, Source, UNSEEN, by_version, source_among, with_version,
};
use linearize::common::budget::{Budget, Reason};

/// A read or a write, in the linked list of its key.
#[derive(Clone, Copy, Debug)]
pub(super) struct Event {
    /// The node, or [`NONE`] for the write of the initial value with which each lane begins.
    pub node: u32,
    pub value: u32,
    /// Index of the key in [`Observed::keys`].
    pub key: u32,
    previous: u32,
    next: u32,
    is_write: bool,
    /// Whether the lane keeps writers from overlapping.
    pub is_of_overlaps: bool,
}

/// The reads and writes of each key, in the current order of their nodes.
pub(super) struct Lanes {
    pub events: Vec<Event>,
    /// The events of each node, the reads first.
    of_node: Adjacency,
    /// Reads that may be wrong. The last one is checked first.
    suspects: Vec<u32>,
    /// Wrong reads that did not count when they were checked.
    excused: Vec<u32>,
    /// Number of events that were passed.
    pub steps: u64,
}

impl Lanes {
    /// Builds the lanes for the level of a graph. `sorted` is the order of its nodes. Returns `None` if every
    /// topological order of the graph keeps the level.
    pub fn new(
        observed: &Observed,
        graph: &Graph,
        sorted: &[u32],
        budget: &Budget<'_>,
    ) -> Result<Option<Lanes>, Reason> {
        let positions = positions(sorted);
        let mut events = Vec::new();
        for (accesses, key) in observed.keys.iter().zip(0..) {
            budget.check_before(accesses.span())?;
            let (reads, writes) = observed.accesses(accesses);
            let event = |node, value, is_write| Event {
                node,
                value,
                key,
                previous: NONE,
                next: NONE,
                is_write,
                is_of_overlaps: false,
            };
            let read = |read: &Access| event(graph.nodes.begin(read.by), read.version, false);
            let write = |write: &Access| event(graph.nodes.commit(write.by), write.version, true);
            let mut lane = |lane: &mut dyn Iterator<Item = Event>| {
                add_lane(&mut events, event(NONE, INITIAL, true), lane, &positions)
            };
            let is_register = !accesses.is_list && !reads.is_empty();
            if is_register && graph.level.has_snapshots() {
                lane(&mut reads.iter().map(read).chain(writes.iter().map(write)));
            } else if is_register && graph.level.isolation == Isolation::ReadCommitted {
                for (same, sources) in by_version(reads, writes) {
                    let is_open = |read: &Access| {
                        graph.end.is_some() && observed.is_optional(read)
                            || matches!(source_among(*read, sources), Source::Ambiguous)
                    };
                    if same[0].version != INITIAL && same.iter().any(is_open) {
                        lane(&mut same.iter().map(read).chain(sources.iter().map(write)));
                    }
                }
            }
            let unordered = if accesses.is_list { with_version(writes, UNSEEN) } else { writes };
            if graph.level.isolation == Isolation::Snapshot && unordered.len() > 1 {
                let writers =
                    unordered.chunk_by(|one, other| one.by == other.by).map(|own| own[0].by);
                let span = |by| {
                    [
                        event(graph.nodes.begin(by), by + 1, true),
                        event(graph.nodes.commit(by), by + 1, false),
                    ]
                };
                lane(
                    &mut writers
                        .flat_map(span)
                        .map(|event| Event { is_of_overlaps: true, ..event }),
                );
            }
        }
        Lanes::of_events(events, &positions, budget)
    }

    /// Finds the wrong reads among the events of all lanes. Returns `None` if there are none.
    fn of_events(
        events: Vec<Event>,
        positions: &[u32],
        budget: &Budget<'_>,
    ) -> Result<Option<Lanes>, Reason> {
        let numbered =
            events.iter().zip(0..events.len() as u32).filter(|(event, _)| event.node != NONE);
        let is_wrong = |(event, _): &(&Event, u32)| {
            !event.is_write && events[event.previous as usize].value != event.value
        };
        let mut suspects: Vec<(u32, u32)> = numbered
            .clone()
            .filter(is_wrong)
            .map(|(event, number)| (positions[event.node as usize], number))
            .collect();
        suspects.sort_unstable_by(|one, other| other.cmp(one));
        if suspects.is_empty() {
            return Ok(None);
        }
        budget.reserve((positions.len() + events.len()) * size_of::<u32>())?;
        let of_node =
            Adjacency::new(positions.len(), numbered.map(|(event, number)| (event.node, number)));
        Ok(Some(Lanes {
            events,
            of_node,
            suspects: suspects.into_iter().map(|(_, number)| number).collect(),
            excused: Vec::new(),
            steps: 0,
        }))
    }

    /// Returns the number of reads that are left to check.
    pub fn suspects(&self) -> usize {
        self.suspects.len()
    }

    /// Returns a read whose value is wrong, and the write that it would see. Returns `None` if all reads are right,
    /// except those of nodes that `is_excused` selects.
    pub fn wrong_read(&mut self, is_excused: impl Fn(u32) -> bool) -> Option<(u32, u32)> {
        loop {
            if self.suspects.is_empty() {
                self.steps += self.excused.len() as u64;
                self.suspects.extend(
                    self.excused
                        .extract_if(.., |read| !is_excused(self.events[*read as usize].node)),
                );
            }
            let suspect = *self.suspects.last()?;
            let read = self.events[suspect as usize];
            if read.is_write || self.events[read.previous as usize].value == read.value {
                self.suspects.pop();
                continue;
            }
            if is_excused(read.node) {
                self.excused.extend(self.suspects.pop());
                continue;
            }
            let mut write = read.previous;
            while !self.events[write as usize].is_write {
                write = self.events[write as usize].previous;
                self.steps += 1;
            }
            let is_right = self.events[write as usize].value == read.value;
            return Some((if is_right { read.previous } else { suspect }, write));
        }
    }

    /// Returns the write that follows the nearest earlier write of a read's value. A stale read is repaired at once if
    /// it moves before this write.
    pub fn first_missed(&mut self, read: u32) -> Option<u32> {
        let Event { value, mut previous, .. } = self.events[read as usize];
        let mut missed = None;
        while let Some(event) = self.events.get(previous as usize) {
            match (event.is_write, event.value == value) {
                (true, true) => return missed,
                (true, false) => missed = Some(previous),
                _ => {}
            }
            previous = event.previous;
            self.steps += 1;
        }
        None
    }

    /// Moves the events of a node to their places by the new labels.
    pub fn moved(&mut self, node: u32, labels: &[u64]) {
        let count = self.of_node.of(node).len();
        // A node can read and write in one lane. The event that is ahead in the direction of the move goes first.
        for index in (0..count).chain((0..count).rev()) {
            let number = self.of_node.of(node)[index];
            let rank = |event: &Event| {
                (labels.get(event.node as usize).copied().unwrap_or(0), event.is_write)
            };
            let event = self.events[number as usize];
            let (mut previous, mut next) = (event.previous, event.next);
            while rank(&self.events[previous as usize]) > rank(&event) {
                (previous, next) = (self.events[previous as usize].previous, previous);
                self.steps += 1;
            }
            while let Some(after) =
                self.events.get(next as usize).filter(|after| rank(after) < rank(&event))
            {
                (previous, next) = (next, after.next);
                self.steps += 1;
            }
            if previous != event.previous {
                self.link(event.previous, event.next);
                self.link(previous, number);
                self.link(number, next);
            }
        }
    }

    fn link(&mut self, previous: u32, next: u32) {
        self.events[previous as usize].next = next;
        if let Some(event) = self.events.get_mut(next as usize) {
            event.previous = previous;
            self.suspects.extend((!event.is_write).then_some(next));
        }
    }
}

/// Adds a lane that begins with `initial`. `positions` has the place of each node in the order.
fn add_lane(
    events: &mut Vec<Event>,
    initial: Event,
    lane: &mut dyn Iterator<Item = Event>,
    positions: &[u32],
) {
    let start = events.len();
    events.push(initial);
    events.extend(lane);
    events[start + 1..]
        .sort_unstable_by_key(|event| (positions[event.node as usize], event.is_write));
    for index in start + 1..events.len() {
        (events[index - 1].next, events[index].previous) = (index as u32, index as u32 - 1);
    }
}
