//! Computes the successors of states, which are stored as rows of numbers.
//!
//! States are expanded in groups, in three steps: find the possible events of all states, build all successors, and
//! look up which of these are new. Each step has enough work to prefetch the memory that it reads.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use crate::search::spaces::interned::machines::actor_system_interface::{Event, Input, Number};
use crate::search::spaces::interned::machines::event_codes::event_code;
use crate::search::spaces::interned::property_bitsets::members;
use crate::search::spaces::interned::renamed_hashes::Canonical;
use crate::search::spaces::interned::rows::frontier_rows::Rows;
use crate::search::spaces::interned::tables::growing_list::Span;
use crate::search::spaces::interned::tables::local_state_and_inbox::{
    ARRIVALS, FACTS, HAS_MAIL, HASH, INFO, IS_ACTIVE, IS_DOWN, depends_on_sender,
};
use crate::search::spaces::interned::worker::{Kind, Move, Parent, SEVERAL, Seen, UNSEEN, Worker};
use crate::search::spaces::{Chunk as _, Sink};
use crate::search::visited::{self, Key, Offer, Offers, Packing, place, share, sum};

/// Number of states that are expanded together, so that their memory accesses overlap.
pub(crate) const TOGETHER: usize = 64;

impl Worker<'_> {
    /// Computes all successors of the states in `rows`, and passes them to the sink, which finds out which of them are
    /// new.
    pub(crate) fn expand(&mut self, rows: &Rows, sink: &mut Sink<'_, Rows>) {
        self.refresh();
        self.unnoted = self.machine.unnoted_duplicates();
        self.readers = self.space.readers.wanted(sink);
        let together = if sink.is_careful() { 1 } else { TOGETHER };
        let mut next = 0;
        while next < rows.len() {
            let begin = next;
            next = rows.len().min(begin + together);
            self.rows.clear();
            rows.read(begin..next, &mut self.rows);
            self.load_states();
            self.find_moves(sink.minds_the_order());
            self.take_moves(rows, begin, sink);
            if sink.is_over(next - begin) {
                break;
            }
        }
    }

    /// Prepares the states in [`Worker::rows`] for finding their successors: looks up what is known about each state
    /// and its actors, for example which actors have messages in flight to them. Stores the facts about states in
    /// [`Worker::parents`], the facts about actors in [`Worker::seen`], and data for the visited set in
    /// [`Worker::ways`].
    pub(crate) fn load_states(&mut self) {
        let (width, nodes, rows) = (self.width, self.slots + 1, std::mem::take(&mut self.rows));
        let states = rows.len() / width;
        self.info.iter().enumerate().for_each(|(slot, info)| {
            rows[slot..]
                .iter()
                .step_by(width)
                .for_each(|node| info.prefetch(*node as usize * INFO));
        });
        self.seen.resize(states * nodes, Seen::default());
        let (arrivals, purges) = (self.arrivals, self.purges);
        self.parents.clear();
        self.ways.clear();
        for (index, row) in rows.chunks_exact(width).enumerate() {
            let (history, counters) = (self.history(row[nodes]), self.counters(row[nodes + 1]));
            let mut hash = (history.hash as u64).wrapping_add(counters.hash as u64);
            let [mut active, mut mail, mut sender_dependent, mut all] = [0; 4];
            let known = self.info.iter().zip(row).enumerate();
            for ((slot, (info, &node)), seen) in known.zip(&mut self.seen[index * nodes..]) {
                let info = &info.groups::<INFO>()[node as usize];
                let (facts, span) = (info[FACTS].load(Relaxed), info[ARRIVALS].load(Relaxed));
                *seen = Seen { facts, span };
                arrivals.prefetch(Span(span).begin());
                hash = hash.wrapping_add(info[HASH].load(Relaxed));
                all |= facts;
                active |= (facts / IS_ACTIVE % 2) << slot;
                mail |= (facts / HAS_MAIL % 2) << slot;
                if purges {
                    sender_dependent |= u64::from(depends_on_sender(facts)) << slot;
                }
            }
            let parent = Parent {
                begun: history.begun,
                counters: row[nodes + 1],
                active,
                has_to_restart: counters.restarts_at_once && all & IS_DOWN != 0,
                mail,
                may_restart: counters.may_restart,
                sender_dependent,
                sum: sum(row.iter().copied()),
            };
            self.ways.push(visited::Parent { hash, place: place(parent.sum) });
            self.parents.push(parent);
        }
        self.rows = rows;
    }

    /// Builds the successors that [`Worker::moves`] lead to, evaluates the properties of the new ones, and
    /// adds these to the frontier. The states being expanded are those of `rows` from index `first` on.
    fn take_moves(&mut self, rows: &Rows, first: usize, sink: &mut Sink<'_, Rows>) {
        let mut packing = sink.packing(self.packing.take());
        let mut entered = None;
        for index in 0..self.moves.len() {
            let step = self.moves[index];
            let parent = usize::from(step.parent);
            if entered.replace(parent) != Some(parent) {
                self.enter(parent);
                match &packing {
                    Some(packing) => {
                        self.write(packing, rows.written(packing, first + parent), parent)
                    }
                    None => sink.expands(self.key_of_parent()),
                }
            }
            if self.build(step) {
                match &mut packing {
                    Some(packing) => self.offer_row(step, packing, sink),
                    None => self.offer_key(step, sink),
                }
            }
            self.take_back();
        }
        match &packing {
            Some(packing) => self.settle_rows(packing, sink),
            None => self.settle_keys(sink),
        }
        self.packing = packing;
    }

    /// Writes the packed row of the state that is being expanded into [`Worker::written`]. `parent` is the index of
    /// this state. If the frontier stores it in the same `packing`, the argument `written` is the packed row, and is
    /// only copied.
    fn write(&mut self, packing: &Packing, written: Option<&[u64]>, parent: usize) {
        self.written.clear();
        match written {
            Some(words) => self.written.extend_from_slice(words),
            None => {
                self.written.resize(packing.words, 0);
                let begin = parent * self.width;
                let row = &self.rows[begin..begin + self.width];
                assert!(
                    packing.pack(row, &mut self.written),
                    "a row in the frontier does not fit into the current packing"
                );
            }
        }
    }

    /// Adds the successor in [`Worker::row`] as a packed row to the batch that is looked up in the visited
    /// set next. Only the changed columns are packed; the others are copied from the parent.
    #[inline]
    fn offer_row(&mut self, step: Move, packing: &mut Arc<Packing>, sink: &mut Sink<'_, Rows>) {
        let (mut total, mut beyond) = (self.parent.sum, 0);
        // Adds the change of one column to `total`, the sum that determines the row's place in the visited
        // set. Returns the index of the packed word that changes, and the value to add to this word.
        let mut add = |column: usize| {
            let (before, after) = (self.rows[self.before + column], self.row[column]);
            let difference = u64::from(after).wrapping_sub(u64::from(before));
            total = total.wrapping_add(share(column, difference));
            let (word, added, too_large) = packing.difference(column, difference, after);
            beyond |= too_large;
            (word, added)
        };
        let base = self.built.len();
        match &*self.written {
            // Handles a packed row of one word separately: this is faster, and nearly all rows fit into one word.
            &[mut word] => {
                members(self.changed).for_each(|column| word = word.wrapping_add(add(column).1));
                self.built.push(word);
            }
            words => {
                self.built.extend_from_slice(words);
                let built = &mut self.built[base..];
                members(self.changed).map(add).for_each(|(word, added)| {
                    built[word] = built[word].wrapping_add(added);
                });
            }
        }
        if beyond != 0 {
            self.built.truncate(base);
            self.make_room(step, packing, sink);
        }
        let place = place(total);
        if self.space.shape.has_boundary
            && !sink.is_known_row(self.row.numbers(self.width), place)
            && self.is_outside()
        {
            self.built.truncate(self.built.len() - packing.words);
            return;
        }
        if self.counts && sink.counts() {
            self.count(step);
        }
        self.states.push(self.offered(step, place));
    }

    /// Packs the successor again with wider columns, after a number has become too large for its column.
    #[cold]
    fn make_room(&mut self, step: Move, packing: &mut Arc<Packing>, sink: &mut Sink<'_, Rows>) {
        let successor = self.row.numbers(self.width).to_vec();
        self.settle_rows(packing, sink);
        if let Some(wider) = sink.widen(&successor) {
            *packing = wider;
        }
        self.write(packing, None, step.parent.into());
        self.built.resize(packing.words, 0);
        packing.pack(&successor, &mut self.built);
    }

    /// Adds the key of the successor in [`Worker::row`] to the batch of keys that is looked up in the visited set
    /// next. Used if the visited set stores keys instead of rows.
    fn offer_key(&mut self, step: Move, sink: &mut Sink<'_, Rows>) {
        let Canonical { key, orbit } = self.key_of_successor();
        if self.space.shape.has_boundary && !sink.is_known(key) && self.is_outside() {
            return;
        }
        if sink.counts() {
            sink.count_alike(0, self.orbit - 1);
            if self.counts {
                self.count(step);
            }
        }
        sink.offer(if sink.asks_for_numbers() { self.event_code(step) } else { 0 }, key);
        self.orbits.push(orbit);
        self.states.push(self.offered(step, 0));
        self.offered.extend_from_slice(self.row.numbers(self.width));
    }

    /// Returns the key of the state that is being expanded, which identifies the state in the visited set.
    fn key_of_parent(&mut self) -> Key {
        if self.space.symmetry.is_some() {
            let Canonical { key, orbit } = self.canonical_parent();
            self.orbit = orbit.into();
            return key;
        }
        let row = self.row.numbers(self.width).to_vec();
        self.key(&row)
    }

    /// Returns the key that identifies the successor in [`Worker::row`] in the visited set, and the number of states
    /// that the successor stands for in a search with symmetry: those that differ only in the names of interchangeable
    /// actors.
    fn key_of_successor(&mut self) -> Canonical {
        if self.space.symmetry.is_some() {
            return self.canonical_successor();
        }
        let row = self.row.numbers(self.width).to_vec();
        Canonical { key: self.key(&row), orbit: 1 }
    }

    #[inline]
    pub(crate) fn offered(&self, step: Move, place: u64) -> Offer {
        let acting = match step.kind {
            _ if !self.is_seen => UNSEEN,
            Kind::Round => SEVERAL,
            _ => step.slot,
        };
        Offer { place, from: step.parent, acting }
    }

    /// Whether the successor in [`Worker::row`] lies outside the model's boundary.
    fn is_outside(&self) -> bool {
        !self.machine.is_within(&self.space.decode(self.row.numbers(self.width)))
    }

    fn settle_rows(&mut self, packing: &Arc<Packing>, sink: &mut Sink<'_, Rows>) {
        let words = std::mem::take(&mut self.built);
        let states = std::mem::take(&mut self.states);
        let parents = std::mem::take(&mut self.ways);
        let level = sink.level();
        let offers = Offers { level, packing, words: &words, states: &states, parents: &parents };
        let mut row = std::mem::take(&mut self.one);
        sink.settle_rows(&offers, |sink, index| {
            if states[index].acting != UNSEEN {
                row.clear();
                row.extend(packing.numbers(offers.row(index)));
                self.judge_new(&row, states[index], None, sink);
            }
            let written = offers.row(index);
            if !sink.keep().push_written(packing, written) {
                sink.keep_in_new().push_written(packing, written);
            }
        });
        (self.built, self.states, self.ways) = (words, states, parents);
        self.one = row;
        self.built.clear();
        self.states.clear();
    }

    fn settle_keys(&mut self, sink: &mut Sink<'_, Rows>) {
        let (offered, width) = (std::mem::take(&mut self.offered), self.width);
        sink.settle(|sink, new| {
            let row = &offered[new.index * width..(new.index + 1) * width];
            sink.count_alike(u64::from(self.orbits[new.index]) - 1, 0);
            let state = self.states[new.index];
            if state.acting != UNSEEN {
                self.judge_new(row, state, Some(new.key), sink);
            }
            sink.keep().push(row);
        });
        self.offered = offered;
        self.offered.clear();
        self.orbits.clear();
        self.states.clear();
    }

    /// Counts an event for the coverage report. In a search with symmetry, counts it once for each state that
    /// the parent stands for: those that differ only in the names of interchangeable actors.
    #[cold]
    pub(crate) fn count(&mut self, step: Move) {
        if step.kind == Kind::Loss {
            *self.dropped.entry(step.outcome).or_default() += self.orbit;
            return;
        }
        let index = match step.kind {
            Kind::Round => self.rounds[step.outcome as usize].trigger,
            _ => step.outcome,
        } as usize;
        if index >= self.taken.len() {
            self.taken.resize(index + 1, [0; 2]);
        }
        self.taken[index][usize::from(step.kind == Kind::Copy)] += self.orbit;
    }

    /// Encodes the event of a move in 32 bits, as paths store it.
    pub(crate) fn event_code(&self, step: Move) -> u32 {
        match step.kind {
            Kind::Loss => return event_code(0, Event::Drop(step.outcome)),
            Kind::Round => return self.round_code(step),
            Kind::Arrival | Kind::Copy | Kind::Own => {}
        }
        let input = self.space.tables.outcomes.transition(step.outcome).input;
        match input {
            Input::Message(message) if step.kind == Kind::Copy => {
                event_code(0, Event::Duplicate(message))
            }
            Input::Message(message) => event_code(0, Event::Deliver(message)),
            own => event_code(step.slot.into(), Event::Own(own)),
        }
    }

    /// Evaluates those properties of a new state that can have another result than in its parent, and reports each
    /// `always` that is violated and each `sometimes` that is satisfied.
    pub(crate) fn judge_new(
        &mut self,
        row: &[Number],
        state: Offer,
        key: Option<Key>,
        sink: &mut Sink<'_, Rows>,
    ) {
        let (parent, slot) = (usize::from(state.from), usize::from(state.acting));
        let begin = parent * (self.slots + 1);
        let mut judged = std::mem::take(&mut self.judged);
        judged.clear();
        judged.extend(self.seen[begin..begin + self.slots].iter().map(|seen| seen.facts as Number));
        let mut changed = 0;
        let acting = if state.acting == SEVERAL { 0..self.slots } else { slot..slot + 1 };
        for slot in acting.start..acting.end.min(self.slots) {
            let local = self.facts(slot, row[slot]) as Number;
            let is_changed = std::mem::replace(&mut judged[slot], local) != local;
            changed |= u64::from(is_changed) << slot;
        }
        let history = row[self.slots + 1] != self.rows[parent * self.width + self.slots + 1];
        let shown = self.judge(row, &judged, changed, history);
        if shown != 0 {
            self.show(row, shown, key, sink);
        }
        self.judged = judged;
    }
}
