//! A total order of the nodes of a graph that stays topological while edges are added and removed.
//!
//! A new edge that points backwards starts two searches between its ends: one for the nodes that must follow its
//! target, and one for the nodes that must precede its source. The group that is complete first is moved, and all
//! other nodes keep their places. If the searches meet, the edge would close a cycle.

use crate::isolation::graph::Adjacency;
use crate::isolation::observed::NONE;

/// Indices for the two directions of edges, of searches and of the list.
const BACK: usize = 0;
const FORTH: usize = 1;

/// Returns the place of each node in an order.
pub(super) fn positions(sorted: &[u32]) -> Vec<u32> {
    let mut positions = vec![0; sorted.len()];
    sorted.iter().zip(0..).for_each(|(node, position)| positions[*node as usize] = position);
    positions
}

/// An edge that can be removed again.
#[derive(Clone, Copy, Debug)]
struct Added {
    /// The earlier node and the later one.
    ends: [u32; 2],
    /// The next edge into the later node, and the next edge out of the earlier one.
    next: [u32; 2],
    owner: u32,
}

/// The nodes of a cycle that an edge would close, and the owners of the added edges on it.
#[derive(Debug, Default)]
pub(super) struct Cycle {
    pub nodes: Vec<u32>,
    pub owners: Vec<u32>,
}

/// The last visit of a search to a node.
#[derive(Clone, Copy, Debug, Default)]
struct Visit {
    /// Twice the number of the search, plus its direction.
    search: u32,
    from: u32,
    /// Owner of the edge that led here, or [`NONE`] for an edge of the graph.
    owner: u32,
}

/// The nodes as a linked list, with labels that tell at once which of two comes first.
pub(super) struct Order<'a> {
    /// The edges of the graph, backwards and forwards.
    fixed: [&'a Adjacency; 2],
    /// For each node, the call and the return of its transaction; empty unless the graph has the edges of real time.
    spans: &'a [[u64; 2]],
    /// The node with the latest call that the backward search has reached, and the one with the earliest return that
    /// the forward search has reached.
    outermost: [u32; 2],
    added: Vec<Added>,
    unused: Vec<u32>,
    /// For each node, the first added edge into it and out of it.
    first: Vec<[u32; 2]>,
    /// For each node, a number that grows along the order. The last two entries belong to the ends of the list.
    pub labels: Vec<u64>,
    /// For each node, its neighbours in the order.
    links: Vec<[u32; 2]>,
    visits: Vec<Visit>,
    searches: u32,
    reached: [Vec<u32>; 2],
    /// Number of edges that all searches have followed.
    pub steps: u64,
}

impl<'a> Order<'a> {
    /// Returns the memory that an order needs for a graph, with its reversed edges.
    pub fn bytes(graph: &Adjacency) -> usize {
        graph.bytes() + graph.nodes() * size_of::<([[u32; 2]; 2], u64, Visit)>()
    }

    /// Begins with the topological order `sorted`. Nodes without an entry in `spans` have no times.
    pub fn new(fixed: [&'a Adjacency; 2], spans: &'a [[u64; 2]], sorted: &[u32]) -> Order<'a> {
        let count = sorted.len();
        let mut links = vec![[NONE; 2]; count + 2];
        let mut last = count as u32;
        for node in sorted.iter().copied().chain([count as u32 + 1]) {
            (links[last as usize][FORTH], links[node as usize][BACK]) = (node, last);
            last = node;
        }
        let mut order = Order {
            fixed,
            spans,
            outermost: [NONE; 2],
            added: Vec::new(),
            unused: Vec::new(),
            first: vec![[NONE; 2]; count],
            labels: vec![0; count + 2],
            links,
            visits: vec![Visit::default(); count],
            searches: 0,
            reached: Default::default(),
            steps: 0,
        };
        order.labels[count + 1] = u64::MAX;
        order.spread(count as u32, count as u64, u64::MAX);
        order
    }

    /// Returns the nodes in their order.
    pub fn nodes(&self) -> Vec<u32> {
        let count = self.first.len();
        let next = |node: &u32| Some(self.links[*node as usize][FORTH]);
        std::iter::successors(Some(count as u32), next).skip(1).take(count).collect()
    }

    /// Adds an edge for `owner`, and returns its number. Calls `moved` with the labels after each move of a node.
    ///
    /// # Errors
    /// The edge would close a cycle, and is not added.
    pub fn add(
        &mut self,
        ends: [u32; 2],
        owner: u32,
        moved: &mut impl FnMut(u32, &[u64]),
    ) -> Result<u32, Cycle> {
        let [earlier, later] = ends.map(|node| node as usize);
        if self.labels[earlier] > self.labels[later] {
            let direction = self.search(ends)?;
            self.shift(direction, ends[1 - direction], moved);
        }
        let edge =
            Added { ends, next: [self.first[later][BACK], self.first[earlier][FORTH]], owner };
        let number = self.unused.pop().unwrap_or(self.added.len() as u32);
        match self.added.get_mut(number as usize) {
            Some(unused) => *unused = edge,
            None => self.added.push(edge),
        }
        (self.first[later][BACK], self.first[earlier][FORTH]) = (number, number);
        Ok(number)
    }

    /// Removes an added edge. The order stays as it is.
    pub fn remove(&mut self, number: u32) {
        let Added { ends, next, .. } = self.added[number as usize];
        for direction in [BACK, FORTH] {
            let mut link = &mut self.first[ends[1 - direction] as usize][direction];
            while *link != number {
                let other = *link as usize;
                link = &mut self.added[other].next[direction];
            }
            *link = next[direction];
        }
        self.unused.push(number);
    }

    /// Searches backwards from the earlier end and forwards from the later one. Returns the direction of the search
    /// that was complete first; its nodes are in `reached`.
    fn search(&mut self, ends: [u32; 2]) -> Result<usize, Cycle> {
        if self.searches >= u32::MAX - 4 {
            self.visits.fill(Visit::default());
            self.searches = 0;
        }
        self.searches += 2;
        for direction in [BACK, FORTH] {
            self.reached[direction].clear();
            self.reached[direction].push(ends[direction]);
            self.visits[ends[direction] as usize] =
                Visit { search: self.searches + direction as u32, from: NONE, owner: NONE };
        }
        self.outermost = ends;
        let range = self.labels[ends[1] as usize]..=self.labels[ends[0] as usize];
        let (mut done, mut work) = ([0; 2], [0; 2]);
        loop {
            let next = [BACK, FORTH]
                .map(|direction| self.reached[direction].get(done[direction]).copied());
            let [Some(back), Some(forth)] = next else {
                return Ok(if next[BACK].is_none() { BACK } else { FORTH });
            };
            let cost = [
                work[BACK] + self.fixed[BACK].of(back).len() + 1,
                work[FORTH] + self.fixed[FORTH].of(forth).len() + 1,
            ];
            let (direction, node) =
                if cost[BACK] <= cost[FORTH] { (BACK, back) } else { (FORTH, forth) };
            (done[direction], work[direction]) = (done[direction] + 1, cost[direction]);
            let search = self.searches + direction as u32;
            for &other in self.fixed[direction].of(node) {
                self.visit(other, Visit { search, from: node, owner: NONE }, &range)?;
            }
            let mut edge = self.first[node as usize][direction];
            while let Some(&Added { ends, next, owner }) = self.added.get(edge as usize) {
                self.visit(ends[direction], Visit { search, from: node, owner }, &range)?;
                edge = next[direction];
            }
        }
    }

    fn visit(
        &mut self,
        node: u32,
        visit: Visit,
        range: &std::ops::RangeInclusive<u64>,
    ) -> Result<(), Cycle> {
        self.steps += 1;
        let last = self.visits[node as usize];
        if last.search == visit.search ^ 1 {
            return Err(self.cycle([(node, last), (node, visit)]));
        }
        if last.search != visit.search && range.contains(&self.labels[node as usize]) {
            self.visits[node as usize] = visit;
            self.reached[visit.search as usize & 1].push(node);
            return self.check_times(node, visit.search as usize & 1);
        }
        Ok(())
    }

    /// Closes a cycle by real time, after the search in `direction` has reached a node. Following the edges of real time
    /// instead would visit every transaction in between.
    fn check_times(&mut self, node: u32, direction: usize) -> Result<(), Cycle> {
        let span = |node: u32| self.spans.get(node as usize).copied().unwrap_or([0, u64::MAX]);
        let ([call, end], [last_call, first_end]) = (span(node), span(self.outermost[direction]));
        let is_outer = if direction == BACK { call > last_call } else { end < first_end };
        if is_outer {
            self.outermost[direction] = node;
        }
        let is_closed = span(self.outermost[FORTH])[1] < span(self.outermost[BACK])[0];
        if is_closed {
            Err(self.cycle(self.outermost.map(|node| (node, self.visits[node as usize]))))
        } else {
            Ok(())
        }
    }

    /// Returns the cycle that consists of the paths by which the two searches have reached these nodes.
    fn cycle(&self, ends: [(u32, Visit); 2]) -> Cycle {
        let mut cycle = Cycle::default();
        for (node, mut step) in ends {
            cycle.nodes.push(node);
            while step.from != NONE {
                cycle.nodes.push(step.from);
                cycle.owners.extend((step.owner != NONE).then_some(step.owner));
                step = self.visits[step.from as usize];
            }
        }
        cycle
    }

    /// Moves the nodes that the search in `direction` has reached to that side of `anchor`.
    fn shift(&mut self, direction: usize, anchor: u32, moved: &mut impl FnMut(u32, &[u64])) {
        let mut nodes = std::mem::take(&mut self.reached[direction]);
        nodes.sort_unstable_by_key(|node| self.labels[*node as usize]);
        let mut previous =
            if direction == FORTH { anchor } else { self.links[anchor as usize][BACK] };
        for (index, &node) in nodes.iter().enumerate() {
            let [before, after] = self.links[node as usize];
            (self.links[before as usize][FORTH], self.links[after as usize][BACK]) =
                (after, before);
            let next = self.links[previous as usize][FORTH];
            let left = (nodes.len() - index) as u64;
            if self.labels[next as usize] - self.labels[previous as usize] <= left {
                self.make_room(previous, left);
            }
            let gap = self.labels[next as usize] - self.labels[previous as usize];
            self.labels[node as usize] = self.labels[previous as usize] + gap / (left + 1);
            self.links[node as usize] = [previous, next];
            (self.links[previous as usize][FORTH], self.links[next as usize][BACK]) = (node, node);
            moved(node, &self.labels);
            previous = node;
        }
        self.reached[direction] = nodes;
    }

    /// Changes the labels around a node, so that `wanted` nodes fit behind it. Takes more neighbours until their labels
    /// can be far enough apart, as in the order maintenance of Dietz and Sleator.
    fn make_room(&mut self, node: u32, wanted: u64) {
        let (mut ends, mut between) = ([node, self.links[node as usize][FORTH]], 0_u64);
        loop {
            let before = between;
            for direction in [BACK, FORTH] {
                let next = self.links[ends[direction] as usize][direction];
                (ends[direction], between) =
                    if next == NONE { (ends[direction], between) } else { (next, between + 1) };
            }
            let room = self.labels[ends[FORTH] as usize] - self.labels[ends[BACK] as usize];
            if before == between || room / (between + 1) > (between + wanted) * 1024 {
                self.steps += between;
                return self.spread(ends[BACK], between, room);
            }
        }
    }

    /// Gives the `count` nodes after `start` labels at equal distances, within `room` after its own.
    fn spread(&mut self, start: u32, count: u64, room: u64) {
        let mut node = start as usize;
        for _ in 0..count {
            let next = self.links[node][FORTH] as usize;
            self.labels[next] = self.labels[node] + room / (count + 1);
            node = next;
        }
    }
}
