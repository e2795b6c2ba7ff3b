//! Handles processes that return and call again at the same recorded time.
//!
//! If one operation returns at the very time at which another is called, the two count as concurrent, because
//! their real order is unknown. But if both belong to one process, the return came first, because a process
//! waits for its answer before it calls again. A process *ties* at a time if it returns and calls again at
//! that time. A history with ties is linearizable if the calls and returns at each time can be arranged in
//! *some* sequence in which every process returns before it calls again, and which allows an order of all
//! operations.
//!
//! If only one process ties at a time, this time is replaced by several consecutive times. The process
//! returns at the first of them and calls again at the last. Operations of other processes that are called or
//! return at this time extend over all of them, and remain concurrent. If several processes tie at one time,
//! this method would also put the return of one process before the call of another, although their real order
//! is unknown. The checker then makes several attempts. In each attempt, it demands of only one process for
//! each time that the return comes before the call:
//!
//! - If an attempt finds no order, the history has none, because the attempt demanded only what is certainly
//!   true.
//! - If an attempt finds an order, other processes may still call again before they return in this order. The
//!   history is linearizable if the calls and returns at each time can be arranged such that they fit the
//!   order, and every process returns first. That is possible exactly if these conditions have no cycle.
//! - If no attempt leads to a verdict, a slower search decides, which can handle any condition.
//!
//! Clocks can be so coarse that many processes tie at every time. Two more attempts therefore guess in which
//! sequence these processes returned and called again. Recordings are usually written in the order in which
//! things happened, so the guess is the order in which the recording has their calls, or their returns. Under
//! this guess, a process has returned before it calls again, and also before each later process of the
//! sequence calls. An order that is found in this way is valid even if the guess is wrong, because every
//! process returns before it calls again. A violation proves nothing.
//!
//! A process with overlapping operations does not wait for its answers. If one of its operations returns when
//! another is called, the two remain concurrent.

use std::iter::once;

use base::sort::SharedSort;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::common::budget::{Budget, Reason};
use crate::common::history::Entry;
use crate::common::sorting::sort_by_time;

/// Decides which of two operations of the same process came first.
#[derive(Debug)]
pub(crate) struct Sequences<'a> {
    processes: &'a [u32],
    /// Processes that do not wait for their answers, because they have overlapping operations.
    hasty: FxHashSet<u32>,
}

impl<'a> Sequences<'a> {
    pub fn new(history: &[Entry<u32>], processes: &'a [u32]) -> Sequences<'a> {
        let mut free_at: FxHashMap<u32, u64> = FxHashMap::default();
        let mut hasty = FxHashSet::default();
        for place in by_turn(history) {
            let (process, entry) = (processes[place as usize], &history[place as usize]);
            let free_at = free_at.entry(process).or_insert(0);
            if entry.call < *free_at {
                hasty.insert(process);
            }
            *free_at = (*free_at).max(entry.turn().1);
        }
        Sequences { processes, hasty }
    }

    /// Whether the operation `one` had returned when the operation `other` of the same process was called.
    pub(crate) fn is_before(&self, history: &[Entry<u32>], one: u32, other: u32) -> bool {
        let (first, second) = (&history[one as usize], &history[other as usize]);
        // If the process returned and called at the same time, the return came first. But if both operations
        // took no time, their order is unknown.
        let is_tie = first.end == second.call && first.turn() != second.turn();
        first.end < second.call || is_tie && !self.hasty.contains(&self.processes[one as usize])
    }
}

/// Returns the indices of all operations, such that those of each process are in sequence.
fn by_turn(history: &[Entry<u32>]) -> Vec<u32> {
    let mut order: Vec<u32> = (0..history.len() as u32).collect();
    sort_by_time(&mut order, |&place| history[place as usize].turn());
    order
}

/// An assumption about times at which several processes return and call again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Assumed {
    /// For each time, assumes of only one process that it returns before it calls again. This is always true,
    /// because a process waits for its answer. The number selects the process: it is an index in
    /// [`Ties::tied`] for this time, modulo the length of that list.
    One(usize),
    /// For each time, assumes that the processes which return and call again do so one after the other, in
    /// the order in which the recording has their calls. This is a guess.
    InOrderOfCalls,
    /// Like [`Assumed::InOrderOfCalls`], but in the order in which the recording has their returns.
    InOrderOfReturns,
}

impl Assumed {
    /// Whether the assumption may be false, so that a violation under it proves nothing.
    pub(crate) fn is_guess(self) -> bool {
        !matches!(self, Assumed::One(_))
    }
}

/// The times at which processes return and call again.
#[derive(Debug)]
pub(crate) struct Ties<'a> {
    processes: &'a [u32],
    /// For each time, the processes that return and call again at that time.
    tied: FxHashMap<u64, Vec<u32>>,
}

impl<'a> Ties<'a> {
    /// Finds all times at which a process returns and calls again. Returns `None` if there are none.
    pub(crate) fn find(history: &[Entry<u32>], processes: &'a [u32]) -> Option<Ties<'a>> {
        if !may_tie(history, processes) {
            return None;
        }
        let sequences = Sequences::new(history, processes);
        let mut last_turns = FxHashMap::default();
        let mut moments = Vec::new();
        for place in by_turn(history) {
            let (process, turn) = (processes[place as usize], history[place as usize].turn());
            // Equal turns follow each other only if both took no time, and then their order is unknown.
            let is_tied = last_turns
                .insert(process, turn)
                .is_some_and(|last| last.1 == turn.0 && last != turn);
            if is_tied && !sequences.hasty.contains(&process) {
                moments.push((turn.0, process));
            }
        }
        let mut tied: FxHashMap<u64, Vec<u32>> = FxHashMap::default();
        moments.sort_unstable();
        moments.dedup();
        moments.into_iter().for_each(|(time, process)| tied.entry(time).or_default().push(process));
        (!tied.is_empty()).then_some(Ties { processes, tied })
    }

    /// The assumptions to try, in this order, until one leads to a verdict. Each of them says which returns
    /// came before which calls at the same time.
    pub(crate) fn assumptions(&self) -> impl Iterator<Item = Assumed> + use<> {
        let most = self.tied.values().map(Vec::len).max().unwrap_or(0);
        let guesses = [Assumed::InOrderOfCalls, Assumed::InOrderOfReturns];
        let guesses = guesses.into_iter().filter(move |_| most > 1);
        once(Assumed::One(0)).chain(guesses).chain((1..most).map(Assumed::One))
    }

    /// Returns the history with new times that express the assumption: where a return and a call of one
    /// process have the same time, the return gets an earlier time than the call if `assumed` says so.
    pub(crate) fn resolved(
        &self,
        history: &[Entry<u32>],
        assumed: Assumed,
        budget: &Budget<'_>,
    ) -> Result<Vec<Entry<u32>>, Reason> {
        budget.reserve(size_of_val(history))?;
        let returned = history.iter().filter(|entry| !entry.is_pending());
        let mut times: Vec<u64> =
            history.iter().map(|entry| entry.call).chain(returned.map(|entry| entry.end)).collect();
        times.sort_unstable();
        times.dedup();
        budget.check_before(0..history.len())?;
        let ranks = self.ranks(history, assumed);
        // Replaces each time by `last + 1` consecutive times, which are numbered from 0 here. Each process in
        // `ranks` has a position `rank` in an assumed sequence. The process returns at number `2 * rank`,
        // runs operations that take no time at `2 * rank + 1`, and calls longer ones at `2 * rank + 2`.
        // Nothing is assumed about other processes: they call at the first of these times and return at the
        // last, so that their operations remain concurrent with all others at this time.
        let last = 2 * (ranks.values().max().unwrap_or(&0) + 1);
        let number = |time: u64| (last + 1) * times.partition_point(|&other| other < time) as u64;
        let resolve = |(index, (entry, &process)): (usize, (&Entry<u32>, &u32))| {
            budget.check_at(index)?;
            let mut entry = entry.clone();
            let takes_time = entry.takes_time();
            let offsets = |time| match (ranks.get(&(time, process)), takes_time) {
                (Some(rank), true) => (2 * rank + 2, 2 * rank),
                (Some(rank), false) => (2 * rank + 1, 2 * rank + 1),
                (None, _) => (0, last),
            };
            let (call, end) = (offsets(entry.call).0, offsets(entry.end).1);
            entry.call = number(entry.call) + call;
            if !entry.is_pending() {
                entry.end = number(entry.end) + end;
            }
            Ok(entry)
        };
        history.iter().zip(self.processes).enumerate().map(resolve).collect()
    }

    /// Returns the sequence in which processes are assumed to return and call again at each time. Keys are
    /// pairs of a time and a process, and values are positions in the sequence of this time. Processes about
    /// which nothing is assumed are missing.
    fn ranks(&self, history: &[Entry<u32>], assumed: Assumed) -> FxHashMap<(u64, u32), u64> {
        let mut places: FxHashMap<(u64, u32), usize> = FxHashMap::default();
        if !matches!(assumed, Assumed::One(_)) {
            for (place, (entry, &process)) in history.iter().zip(self.processes).enumerate() {
                let is_by_call = assumed == Assumed::InOrderOfCalls;
                let time = if is_by_call { entry.call } else { entry.end };
                places.insert((time, process), place);
            }
        }
        let mut ranks = FxHashMap::default();
        for (&time, tied) in &self.tied {
            let mut believed = match assumed {
                Assumed::One(round) => vec![tied[round % tied.len()]],
                _ => tied.clone(),
            };
            believed.sort_cold_by_key(|&process| places.get(&(time, process)));
            ranks.extend(
                believed.into_iter().zip(0..).map(|(process, rank)| ((time, process), rank)),
            );
        }
        ranks
    }

    /// Whether `orders`, which were found under an assumption about some processes, are valid for all
    /// processes. That is the case if the calls and returns at each time can be arranged such that they fit
    /// the orders, and every process returns before it calls again.
    pub(crate) fn allow(
        &self,
        history: &[Entry<u32>],
        orders: &[Vec<u32>],
        budget: &Budget<'_>,
    ) -> Result<bool, Reason> {
        let mut events = Events::default();
        for (place, (entry, &process)) in history.iter().zip(self.processes).enumerate() {
            budget.check_at(place)?;
            events.make_room(budget)?;
            let is_tied = |time: u64| self.tied.get(&time).is_some_and(|t| t.contains(&process));
            let takes_time = entry.takes_time();
            let [call, end] = [Event::Call(place as u32), Event::Return(place as u32)];
            if !takes_time {
                events.demand(call, end);
            }
            // At one time, a process first returns from a longer operation, then runs operations that take no
            // time, and last calls a longer operation.
            let phase = |time, number| Event::Phase(time, process, number);
            if is_tied(entry.call) {
                events.demand(phase(entry.call, 0), phase(entry.call, 1));
                events.demand(phase(entry.call, u8::from(takes_time)), call);
            }
            if is_tied(entry.end) {
                events.demand(phase(entry.end, 0), phase(entry.end, 1));
                events.demand(end, phase(entry.end, u8::from(!takes_time)));
            }
        }
        for order in orders {
            // For each time, the event that comes after all calls at this time by the operations that were
            // visited so far.
            let mut called: FxHashMap<u64, Event> = FxHashMap::default();
            for &place in order {
                budget.check_at(place as usize)?;
                events.make_room(budget)?;
                let Entry { call, end, .. } = history[place as usize];
                if let Some(&calls) = called.get(&end).filter(|_| self.tied.contains_key(&end)) {
                    events.demand(calls, Event::Return(place));
                }
                if self.tied.contains_key(&call) {
                    let calls = Event::Calls(place);
                    let before = called.insert(call, calls);
                    before.into_iter().chain(once(Event::Call(place))).for_each(|one| {
                        events.demand(one, calls);
                    });
                }
            }
        }
        Ok(events.have_an_order())
    }
}

/// Whether some process may return and call again at one time. A quick test: `true` may be wrong, but `false`
/// is certain. Most histories get `false`, because they have no ties and list the operations of each process
/// in the order of their calls.
fn may_tie(history: &[Entry<u32>], processes: &[u32]) -> bool {
    let mut last: FxHashMap<u32, (u64, u64)> = FxHashMap::default();
    history.iter().zip(processes).any(|(entry, &process)| {
        let end = if entry.is_pending() { 0 } else { entry.end };
        match last.insert(process, (entry.call, end)) {
            Some((call, end)) => entry.call < call || entry.call == end,
            None => false,
        }
    })
}

/// An event at a time at which some process returns and calls again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Event {
    Call(u32),
    Return(u32),
    /// A point between the events of one process at one time. The fields are the time, the process, and a
    /// phase. Phase 0 comes after the returns of operations that took time, and phase 1 after the operations
    /// that took no time.
    Phase(u64, u32, u8),
    /// The point after the call of this operation and after all calls at the same time by operations that
    /// precede it in the order.
    Calls(u32),
}

/// A graph of events, with an edge from one event to another if the first must come before the second.
#[derive(Debug, Default)]
struct Events {
    numbers: FxHashMap<Event, u32>,
    after: Vec<Vec<u32>>,
    missing: Vec<u32>,
}

impl Events {
    /// Makes room for the events of one operation. The table grows in a single large step.
    fn make_room(&mut self, budget: &Budget<'_>) -> Result<(), Reason> {
        /// Upper bound on the number of events that one operation adds.
        const MOST_OF_AN_OPERATION: usize = 6;
        if self.numbers.len() + MOST_OF_AN_OPERATION > self.numbers.capacity() {
            budget.reserve(2 * self.numbers.len() * size_of::<(Event, u32)>())?;
            self.numbers.reserve(MOST_OF_AN_OPERATION);
        }
        Ok(())
    }

    fn number(&mut self, event: Event) -> u32 {
        let next = self.after.len() as u32;
        let number = *self.numbers.entry(event).or_insert(next);
        if number == next {
            self.after.push(Vec::new());
            self.missing.push(0);
        }
        number
    }

    fn demand(&mut self, one: Event, other: Event) {
        let (one, other) = (self.number(one), self.number(other));
        self.after[one as usize].push(other);
        self.missing[other as usize] += 1;
    }

    fn have_an_order(mut self) -> bool {
        let all = 0..self.after.len() as u32;
        let mut free: Vec<u32> = all.filter(|&event| self.missing[event as usize] == 0).collect();
        let mut done = 0;
        while let Some(event) = free.pop() {
            done += 1;
            for &other in &self.after[event as usize] {
                self.missing[other as usize] -= 1;
                if self.missing[other as usize] == 0 {
                    free.push(other);
                }
            }
        }
        done == self.after.len()
    }
}
