//! Finds a minimal core: a few operations because of which a history is not linearizable.
//!
//! An operation is *weakened* by forgetting its result: a read disappears, and a write becomes pending. All
//! orders remain possible then, and others may become possible. A core is a set of operations with two
//! properties. The history is still not linearizable if every operation outside of the core is weakened; and
//! it becomes linearizable as soon as one operation of the core is weakened as well. To find the core, an
//! engine checks the history many times, each time with other weakened operations (Junker's algorithm
//! QuickXplain). This works whichever engine found the violation.
//!
//! For queues and stacks, a core consists of *elements* and not of single operations, because a take without
//! its result could take any element. The history is still not linearizable if the operations on all other
//! elements are left out; and it becomes linearizable as soon as one element of the core is left out as well.
//! A take that found nothing counts as an element of its own. A pending take is never left out, because it
//! may have taken any element.

mod core_growth;

use std::time::{Duration, Instant};

use base::sort::SharedSort;
use rustc_hash::{FxHashMap, FxHashSet};

use self::core_growth::Remaining;
use super::register::Register;
use super::{Attention, Contradiction, Verdict, check_by_process};
use crate::common::budget::{Budget, Limits};
use crate::common::history::Entry;
use crate::common::object::{Object, Transfer};
use crate::common::sorting::sort_by_time;
use crate::common::untyped_object::{Typed, Untyped};
use crate::preparation::equal_times::Ties;

/// A few operations that cannot be ordered, whatever the other operations did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Core {
    /// Indices of the operations in the history, in the order of their calls.
    pub operations: Vec<u32>,
    /// Whether the core is certainly minimal. `false` if a limit was reached.
    pub is_minimal: bool,
    /// Whether the core is a minimal set of elements, with all operations on them. Otherwise it is a minimal
    /// set of single operations.
    pub is_by_element: bool,
}

/// Finds the core of a part that is not linearizable. The time in `limits` is for the whole search. The other
/// limits apply to each check of a subset of the operations.
pub fn minimal_core<T: Object>(
    object: &T,
    history: &[Entry<T::Operation>],
    contradiction: &Contradiction,
    limits: &Limits,
) -> Core {
    minimal_core_with(object, history, &[], contradiction, limits, &Attention::default())
}

/// Like [`minimal_core`], but the caller can interrupt the search through `attention`. `processes` has the
/// caller of each operation, and must be the list with which the contradiction was found.
pub fn minimal_core_with<T: Object>(
    object: &T,
    history: &[Entry<T::Operation>],
    processes: &[u32],
    contradiction: &Contradiction,
    limits: &Limits,
    attention: &Attention,
) -> Core {
    let (typed, numbered) = Typed::new(object, history);
    core_untyped(&typed, &numbered, processes, contradiction, limits, attention)
}

/// Like [`minimal_core_with`], for a type-erased object.
pub fn core_untyped(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    processes: &[u32],
    contradiction: &Contradiction,
    limits: &Limits,
    attention: &Attention,
) -> Core {
    let mut search = CoreSearch {
        object,
        history,
        processes,
        members: contradiction.members.clone(),
        limits,
        attention,
        began: Instant::now(),
        budget: Budget::new(limits, Some(&attention.interrupt)),
        is_certain: true,
        elements: Vec::new(),
        lost: Vec::new(),
    };
    if search.find_elements(&contradiction.suspects) {
        return search.core_of_elements();
    }
    let candidates = search.candidates(&contradiction.suspects);
    if !search.is_over() {
        search.members = search.relevant(&candidates);
    }
    let mut operations = search.needed(&[], false, &candidates);
    sort_by_time(&mut operations, |&place| (history[place as usize].call, place));
    Core { operations, is_minimal: search.is_certain, is_by_element: false }
}

/// The time for the check of one subset of the operations is the whole time limit divided by this number. Thus one
/// hard subset leaves time for the others.
const MOST_TIME_OF_ONE: u32 = 10;

/// Minimum time for the check of one subset, so that a short pause of the process does not spoil the core.
const LEAST_TIME_OF_ONE: Duration = Duration::from_millis(25);

/// The verdict of an engine on a few operations, while the results of all others are ignored.
enum Answer {
    /// The operations contradict each other.
    Contradiction,
    /// The operations are linearizable, in this order.
    Order(Vec<u32>),
    /// A limit was reached.
    Unknown,
}

/// The search for a core, for which an engine checks many subsets of the operations.
struct CoreSearch<'a> {
    object: &'a dyn Untyped,
    history: &'a [Entry<u32>],
    /// The process that called each operation; empty if unknown.
    processes: &'a [u32],
    members: Vec<u32>,
    limits: &'a Limits,
    attention: &'a Attention,
    began: Instant,
    /// The limits of the whole search. Counts no steps.
    budget: Budget<'a>,
    /// Whether the engines could check every subset so far within the limits. If not, the core may not be
    /// minimal.
    is_certain: bool,
    /// The operations of each element, if the core consists of elements. Subsets then consist of elements,
    /// given by their indices in this list.
    elements: Vec<Vec<u32>>,
    /// Pending takes, if the core consists of elements. They belong to every subset, because each may have
    /// taken any element.
    lost: Vec<u32>,
}

impl CoreSearch<'_> {
    /// Returns whether the core consists of elements, as for queues and stacks, and collects these in
    /// `elements`. Operations in `suspects` probably contradict each other. If the operations on their elements
    /// have no order by themselves, all other elements are left out.
    fn find_elements(&mut self, suspects: &[u32]) -> bool {
        if self.object.discipline().is_none() {
            return false;
        }
        // The operations with their elements, by key and number: objects with different keys do not share
        // elements. A take that found nothing has its own index instead.
        let mut all = Vec::new();
        for &place in &self.members {
            let operation = self.history[place as usize].operation;
            match self.object.transfer(operation) {
                Some(Transfer::Put(element) | Transfer::Take(element)) => {
                    all.push((Ok((self.object.key(operation), element)), place))
                }
                Some(Transfer::Empty) => all.push((Err(place), place)),
                Some(Transfer::Lost) if self.history[place as usize].is_pending() => {
                    self.lost.push(place);
                }
                _ => return false,
            }
        }
        let grouped = |is_wanted: &dyn Fn(&_) -> bool| {
            let mut groups: FxHashMap<_, Vec<u32>> = FxHashMap::default();
            for (element, place) in all.iter().filter(|(element, _)| is_wanted(element)) {
                groups.entry(*element).or_default().push(*place);
            }
            Vec::from_iter(groups.into_values())
        };
        let suspects: FxHashSet<u32> = suspects.iter().copied().collect();
        let suspected: FxHashSet<_> = all
            .iter()
            .filter(|(_, place)| suspects.contains(place))
            .map(|(element, _)| element)
            .collect();
        self.elements = grouped(&|element| suspected.contains(element));
        if suspected.is_empty() || !self.contradict(&Vec::from_iter(0..suspected.len() as u32)) {
            self.elements = grouped(&|_| true);
        }
        self.elements.sort_by_number(|group| group[0].into());
        true
    }

    fn core_of_elements(mut self) -> Core {
        self.is_certain = true;
        let candidates: Vec<u32> = (0..self.elements.len() as u32).collect();
        let needed = self.needed(&[], false, &candidates);
        let places = needed.iter().flat_map(|&element| &self.elements[element as usize]);
        let mut operations: Vec<u32> = places.copied().collect();
        sort_by_time(&mut operations, |&place| (self.history[place as usize].call, place));
        Core { operations, is_minimal: self.is_certain, is_by_element: true }
    }

    /// Returns the operations that an engine has to check to find out whether the operations `strong`
    /// contradict each other, and their indices in the history. The results of all other operations are
    /// removed. If the core consists of elements, `strong` has indices of elements, and all other elements
    /// are left out.
    fn weakened(&self, strong: &[u32]) -> (Vec<Entry<u32>>, Vec<u32>) {
        if !self.elements.is_empty() {
            let places = strong.iter().flat_map(|&element| &self.elements[element as usize]);
            let places: Vec<u32> = places.chain(&self.lost).copied().collect();
            return (places.iter().map(|&p| self.history[p as usize].clone()).collect(), places);
        }
        let last = strong.iter().map(|&place| self.history[place as usize].end).max().unwrap_or(0);
        let is_strong: FxHashSet<u32> = strong.iter().copied().collect();
        let (mut entries, mut places) = (Vec::new(), Vec::new());
        for &place in &self.members {
            let entry = &self.history[place as usize];
            let entry = if is_strong.contains(&place) {
                Some(entry.clone())
            } else if entry.call > last {
                // Leaves out an operation that was called after all operations in `strong` had returned: it
                // cannot explain their results.
                None
            } else if entry.is_pending() {
                Some(entry.clone())
            } else {
                let weaker = self.object.without_result(entry.operation);
                weaker.map(|operation| Entry::pending(entry.call, operation))
            };
            if let Some(entry) = entry {
                entries.push(entry);
                places.push(place);
            }
        }
        (entries, places)
    }

    /// Finds operations that contradict each other. Tries three sets, the smallest first: `suspects`, which an
    /// engine has reported; then operations that are selected one after the other, beginning with the first
    /// operation that cannot be explained; and at last this operation together with all that returned before
    /// it.
    fn candidates(&mut self, suspects: &[u32]) -> Vec<u32> {
        let end = |place: u32| self.history[place as usize].end;
        let is_complete = |place: &u32| !self.history[*place as usize].is_pending();
        let suspects: Vec<u32> = suspects.iter().copied().filter(is_complete).collect();
        let mut all: Vec<u32> = self.members.iter().copied().filter(is_complete).collect();
        sort_by_time(&mut all, |&place| (end(place), place));
        let mut found = suspects;
        if !self.contradict(&found) {
            let suspects: FxHashSet<u32> = found.into_iter().collect();
            let suspected = all.iter().position(|place| suspects.contains(place)).unwrap_or(0);
            all.truncate(self.first_unexplained(&all, suspected) + 1);
            found = self.grown(&all).unwrap_or(all);
        }
        self.is_certain = true;
        sort_by_time(&mut found, |&place| (self.history[place as usize].call, place));
        found.dedup();
        found
    }

    /// Returns the index of the first operation that cannot be explained together with those before it. `all`
    /// is sorted by the returns, and there is no order that explains all of its operations. The index is at
    /// least `suspected` and probably close to it, so the search begins there with small steps, which double
    /// each time.
    fn first_unexplained(&mut self, all: &[u32], suspected: usize) -> usize {
        let (mut low, mut high, mut step) = (suspected, suspected, 1);
        while high + 1 < all.len() && !self.contradict(&all[..=high]) {
            low = high + 1;
            high = (high + step).min(all.len() - 1);
            step *= 2;
        }
        while low < high {
            let middle = low.midpoint(high);
            if self.contradict(&all[..=middle]) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        high
    }

    /// Finds operations that contradict each other. Begins with the last operation of `all`, and adds
    /// operations that contradict the order of those selected so far. Returns `None` if this leads to no
    /// contradiction.
    fn grown(&mut self, all: &[u32]) -> Option<Vec<u32>> {
        self.budget.check_limits().ok()?;
        let (&last, others) = all.split_last()?;
        let mut others = Remaining::new(self.object, self.history, others.to_vec());
        let mut found = vec![last];
        loop {
            match self.ask(&found) {
                Answer::Contradiction => return Some(found),
                Answer::Unknown => return None,
                Answer::Order(order) => {
                    let more = others.take_contradicting(&order, &self.budget);
                    if more.is_empty() {
                        return None;
                    }
                    found.extend(more);
                }
            }
        }
    }

    /// Whether the operations `strong` contradict each other while the results of all others are ignored.
    fn contradict(&mut self, strong: &[u32]) -> bool {
        matches!(self.ask(strong), Answer::Contradiction)
    }

    /// Whether the whole search has reached a limit, or was interrupted.
    fn is_over(&self) -> bool {
        self.budget.check_limits().is_err()
    }

    /// Asks an engine whether the operations `strong` can be ordered while the results of all others are
    /// ignored.
    fn ask(&mut self, strong: &[u32]) -> Answer {
        if self.is_over() {
            self.is_certain = false;
            return Answer::Unknown;
        }
        let (entries, places) = self.weakened(strong);
        let processes = places.iter().filter_map(|&p| self.processes.get(p as usize).copied());
        let processes: Vec<u32> = processes.collect();
        // Limits the time for these operations, so that a hard subset leaves time for others.
        let time = self.limits.time.map(|time| {
            time.saturating_sub(self.began.elapsed())
                .min(LEAST_TIME_OF_ONE.max(time / MOST_TIME_OF_ONE))
        });
        let limits = Limits { time, ..self.limits.clone() };
        let budget = Budget::new(&limits, Some(&self.attention.interrupt));
        let nobody = Attention::default();
        let verdict = match budget.check_limits() {
            Ok(()) => check_by_process(self.object, &entries, &processes, &budget, &nobody).verdict,
            Err(reason) => Verdict::Unknown(reason),
        };
        match verdict {
            Verdict::NotLinearizable(_) => Answer::Contradiction,
            Verdict::Linearizable(orders) => {
                let order = orders.iter().flatten();
                Answer::Order(order.map(|&entry| places[entry as usize]).collect())
            }
            Verdict::Unknown(_) => {
                self.is_certain = false;
                Answer::Unknown
            }
        }
    }

    /// Returns the candidates for the core, and those other operations that may help to explain them. Subsets
    /// of the candidates are checked faster if all other operations are left out.
    fn relevant(&self, candidates: &[u32]) -> Vec<u32> {
        let (entries, places) = self.weakened(candidates);
        // Keeps all operations on texts. Which appends can be left out depends on the reads, and the subsets
        // that are checked later have fewer reads than `candidates`.
        let is_of_texts = self.object.initial_words().is_some();
        if is_of_texts || Ties::find(self.history, self.processes).is_some() {
            return places;
        }
        let members: Vec<u32> = (0..entries.len() as u32).collect();
        let Some(mut register) = Register::new(self.object, &entries, &members) else {
            return places;
        };
        register.drop_needless();
        register.operations.iter().map(|operation| places[operation.place as usize]).collect()
    }

    /// Returns a minimal set of candidates that has no order together with `given`, by the algorithm
    /// QuickXplain. All candidates together with `given` must have no order. `is_new` says whether `given`
    /// was extended since it was last tested.
    fn needed(&mut self, given: &[u32], is_new: bool, candidates: &[u32]) -> Vec<u32> {
        if is_new && self.contradict(given) {
            return Vec::new();
        }
        if candidates.len() <= 1 || self.is_over() {
            self.is_certain &= candidates.len() <= 1;
            return candidates.to_vec();
        }
        let (left, right) = candidates.split_at(candidates.len() / 2);
        let from_right = self.needed(&[given, left].concat(), true, right);
        let with_right = [given, &from_right[..]].concat();
        let from_left = self.needed(&with_right, !from_right.is_empty(), left);
        [from_left, from_right].concat()
    }
}
