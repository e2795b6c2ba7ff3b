//! State space of any stateright model. Stores states whole, and computes successors and properties with the
//! functions of the model.

use std::mem::{needs_drop, take};
use std::panic::resume_unwind;
use std::slice::Iter;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use super::recomputed_states::{Ancestor, Branch, Descendant, STEPS, States, Way, check};
use super::{Sink, Space};
use crate::search::common::options::Options;
use crate::search::common::path::Trail;
use crate::search::common::subject::Subject;
use crate::search::visited::collision_detection::CollisionSamples;
use crate::search::visited::exact_states::ExactStates;
use crate::search::visited::offer_cache::OfferCache;
use crate::search::visited::{Key, key_of};

/// A model whose states are stored whole.
pub(crate) struct WholeStates<'m, M: Subject> {
    model: &'m M,
    /// Set of whole states, if states are compared with each other. `None` if fingerprints distinguish them.
    exact: Option<ExactStates<M::State>>,
    /// Sample of whole states, which reveals different states with the same fingerprint.
    samples: CollisionSamples<M::State>,
    /// Whether all states of the frontier are stored. Otherwise, many are computed again when they
    /// are needed.
    keeps_all: bool,
    /// Whether computing a state again has led to a different state.
    is_nondeterministic: AtomicBool,
    /// Whether to count actions by kind.
    counts: bool,
}

/// Lowest average number of successors at which computing states again costs less than storing them.
const SUCCESSORS: u64 = 4;

/// Each thread compares this many states with their successors that have the same fingerprint, and afterwards one
/// state in the second number. In many models, half of all actions change nothing, and comparing would take long.
const COMPARED: (u64, u64) = (20_000, 8);

/// Highest total size of the states that are looked up together, in hashed words. Most of them are dropped after the
/// look-up, and the allocator is slow if much memory is freed at once. Each thread measures the size of one state in
/// `MEASURE_EVERY`.
const OFFERED_WORDS: usize = 256;
const MEASURE_EVERY: u64 = 256;

/// Whether states of this type are large, or may own further memory, so that it can be better to compute them
/// again than to store them.
fn is_worth_making<S>() -> bool {
    needs_drop::<S>() || size_of::<S>() > 64
}

impl<'m, M: Subject> WholeStates<'m, M> {
    pub(crate) fn new(model: &'m M, options: &Options) -> Self {
        WholeStates {
            model,
            exact: options.exact.then(ExactStates::default),
            samples: CollisionSamples::default(),
            keeps_all: options.exact || !is_worth_making::<M::State>(),
            is_nondeterministic: AtomicBool::new(false),
            counts: options.coverage,
        }
    }

    /// Decides whether states are compared with each other or distinguished by fingerprints,
    /// whatever the options say.
    pub(crate) fn with_exact_states(self, is_exact: bool) -> Self {
        let exact = is_exact.then(ExactStates::default);
        WholeStates { exact, keeps_all: self.keeps_all || is_exact, ..self }
    }

    /// Stores the whole frontier, for a model in which the same action does not always lead to the
    /// same state.
    pub(crate) fn keeping_all(self) -> Self {
        WholeStates { keeps_all: true, ..self }
    }

    pub(crate) fn model(&self) -> &'m M {
        self.model
    }
}

impl<M: Subject> WholeStates<'_, M> {
    /// Returns the key that identifies a state.
    #[inline(always)]
    pub(crate) fn key(&self, state: &M::State) -> Key {
        let of = self.model.fingerprint(state);
        match &self.exact {
            None => {
                self.samples.check(state, &of);
                key_of(of.print)
            }
            Some(exact) => exact.key(state, of.print as u64),
        }
    }

    /// Compares a state with a successor that has the same key. If they differ, they share a fingerprint.
    pub(crate) fn expect_equal(&self, state: &M::State, next: &M::State) {
        if self.exact.is_none() {
            self.samples.compare(state, next);
        }
    }

    /// Whether different states shared a fingerprint, which makes the findings invalid.
    pub(crate) fn has_merged(&self) -> bool {
        self.samples.has_merged()
    }

    /// Whether computing a state again has led to a different state, so that the search ended
    /// without findings.
    pub(crate) fn is_nondeterministic(&self) -> bool {
        self.is_nondeterministic.load(Relaxed)
    }

    /// Looks up which of the offered states are new, and judges and stores these.
    fn settle(&self, scratch: &mut Scratch<M::State>, sink: &mut Sink<'_, States<M::State>>) {
        if !scratch.leads.is_empty() {
            return self.settle_ways(scratch, sink);
        }
        let mut passed = 0;
        let mut states = scratch.offered.drain(..);
        sink.settle(|sink, new| {
            // Skips the offered states before this one. They are not new, because new states come in the
            // order of the offers.
            let state =
                states.nth(new.index - passed).expect("new states come in the order of the offers");
            passed = new.index + 1;
            self.judge(&state, new.key, sink);
            let full = sink.full;
            sink.keep().push(new.key, state, full);
        });
    }

    /// Tells the sink which properties a new state shows: which `always` it violates, and which `sometimes`
    /// it satisfies.
    #[inline]
    fn judge(&self, state: &M::State, key: Key, sink: &mut Sink<'_, States<M::State>>) {
        for index in 0..self.model.claims().len() {
            if sink.wants(index) && self.model.shows(index, state) {
                sink.show(index, key);
            }
        }
    }

    /// Looks up which of the offered states are new, judges these, and stores how to compute them again.
    fn settle_ways(&self, scratch: &mut Scratch<M::State>, sink: &mut Sink<'_, States<M::State>>) {
        let Scratch { offered, leads, descendants, ancestors, spent, .. } = scratch;
        sink.settle(|sink, new| {
            self.judge(&offered[new.index], new.key, sink);
            match leads[new.index] {
                Some((ancestor, way)) => {
                    descendants.push(Descendant { way, check: check(new.key) });
                    ancestors.push(ancestor);
                }
                None => {
                    let full = sink.full;
                    sink.keep().push(new.key, offered[new.index].clone(), full);
                }
            }
        });
        leads.clear();
        spent.append(offered);
    }

    /// Looks up which of the offered states are new, and stores those of their ancestors that have new
    /// descendants.
    fn settle_all(&self, work: &mut Work<'_, M>, sink: &mut Sink<'_, States<M::State>>) {
        let Work { scratch, kept, .. } = work;
        self.settle(scratch, sink);
        let mut begin = 0;
        for (index, ancestor) in (0..).zip(kept.drain(..)) {
            let end = scratch.ancestors.partition_point(|of| *of <= index);
            // Divides many descendants between several chunks, so that no chunk becomes much larger than
            // others. Each of these chunks gets a copy of the ancestor.
            let mut parts = scratch.descendants[begin..end].chunks(sink.full);
            begin = end;
            let Some(first) = parts.next() else { continue };
            parts.for_each(|part| sink.keep().push_descendants(ancestor.clone(), part));
            sink.keep().push_descendants(ancestor, first);
        }
        scratch.descendants.clear();
        scratch.ancestors.clear();
    }

    /// Offers the successors of the state with this key. Returns false if the search is to stop.
    #[inline(always)]
    fn offer_successors(
        &self,
        work: &mut Work<'_, M>,
        (parent, state): (Key, &M::State),
        lead: Option<Lead>,
        sink: &mut Sink<'_, States<M::State>>,
    ) -> bool {
        let Work { scratch, actions, tally, .. } = work;
        sink.expands(parent);
        let way = sink.way();
        self.model.actions(state, actions);
        if scratch.expanded.is_multiple_of(MEASURE_EVERY) {
            scratch.most_offered = OFFERED_WORDS / self.model.fingerprint(state).words.max(1);
        }
        scratch.expanded += 1;
        scratch.successors += actions.len() as u64;
        let is_compared =
            scratch.expanded < COMPARED.0 || (parent as u64).is_multiple_of(COMPARED.1);
        for (number, action) in (0..).zip(actions.drain(..)) {
            let counted = (self.counts && sink.counts()).then(|| action.clone());
            let Some(next) = self.model.next_state(state, action) else { continue };
            if !self.model.within_boundary(&next) {
                continue;
            }
            counted.inspect(|action| tally.count(self, action, state, number));
            // Skips successors that are the state itself or were offered a moment ago. Many successors are such
            // repetitions, and need not be looked up.
            let key = self.key(&next);
            if key == parent && is_compared {
                self.expect_equal(state, &next);
            }
            if way.is_some_and(|way| key == parent || scratch.recent.knows(key, way)) {
                sink.count_alike(0, 1);
                continue;
            }
            sink.offer(number, key);
            scratch.offered.push(next);
            drop(scratch.spent.pop());
            if let Some((ancestor, way)) = lead {
                scratch.leads.push(way.then(number).map(|way| (ancestor, way)));
            }
            if sink.is_full() || scratch.offered.len() >= scratch.most_offered {
                self.settle(scratch, sink);
            }
        }
        !sink.is_over(1)
    }

    /// Offers the successors of all states in `work.made`, unless the search is to stop.
    // In two nested loops of a function of its own, the compiler inlines the model's `clone` and `drop`.
    #[inline(never)]
    fn offer_all(&self, work: &mut Work<'_, M>, sink: &mut Sink<'_, States<M::State>>) {
        let mut made = take(&mut work.made);
        // Drops each state immediately, unless it is an ancestor. Its memory is still in the processor's
        // cache, and can be used for the next states.
        for (key, state, lead) in made.drain(..) {
            work.goes_on = work.goes_on && self.offer_successors(work, (key, &state), lead, sink);
            if matches!(lead, Some((_, Way::NO_STEP))) {
                work.kept.push(state);
            }
        }
        work.made = made;
    }

    /// Computes the states again that are `steps` after `state`, and offers their successors. The ways to them begin
    /// with `branches` branches, and are next in `tree`. `lead` is `None` if the successors are to be stored whole.
    /// Otherwise they will be stored as ways, and `lead` has their ancestor, and the way from there to `state`.
    fn make(
        &self,
        work: &mut Work<'_, M>,
        state: &M::State,
        (tree, branches, steps): (&mut Iter<'_, Branch>, u16, usize),
        lead: Option<Lead>,
        sink: &mut Sink<'_, States<M::State>>,
    ) {
        let mut actions = work.possible.pop().unwrap_or_default();
        actions.clear();
        self.model.actions(state, &mut actions);
        for _ in 0..branches {
            let branch = tree.next().expect("a tree has the branches that it announces");
            let action = actions.get(usize::from(branch.action)).cloned();
            let next = action.and_then(|action| self.model.next_state(state, action));
            let next = next.unwrap_or_else(|| self.end_as_nondeterministic());
            // If the way to a descendant is full, ways to its successors would be too long. The state after the
            // first action then becomes the ancestor of these successors.
            let lead = match steps {
                STEPS => work.lead(),
                _ => lead.and_then(|(of, way)| Some((of, way.then(branch.action.into())?))),
            };
            if steps > 1 {
                self.make(work, &next, (tree, branch.next, steps - 1), lead, sink);
                if steps == STEPS {
                    work.kept.push(next);
                }
                continue;
            }
            let key = key_of(self.model.fingerprint(&next).print);
            if check(key) != branch.next {
                self.end_as_nondeterministic();
            }
            work.made.push((key, next, lead));
        }
        work.possible.push(actions);
        if !work.made.is_empty() {
            self.offer_all(work, sink);
        }
    }

    /// Ends the search, because an action has led to another state than before.
    fn end_as_nondeterministic(&self) -> ! {
        self.is_nondeterministic.store(true, Relaxed);
        // Unwinds without a message, because the search begins again and the user need not know of this.
        resume_unwind(Box::new(
            "the same action of the model does not always lead to the same state".to_owned(),
        ))
    }

    /// Returns the action with this index among those that are possible in a state.
    fn action(&self, state: &M::State, number: u32) -> Option<M::Action> {
        let mut possible = Vec::new();
        self.model.actions(state, &mut possible);
        possible.into_iter().nth(number as usize)
    }

    /// Adds the counts in `more` to the totals in `taken`. A total has an example of its kind of action, but
    /// only as a state and the index of the action in this state. The example is computed again to find out
    /// whether a given action is of the same kind.
    fn add(&self, taken: &mut Vec<Taken<M::State>>, more: Tally<M>) {
        for (action, more) in more.0 {
            let of = |known: &Taken<M::State>| self.action(&known.state, known.number);
            let is_known = |known: &&mut Taken<M::State>| {
                of(known).is_some_and(|known| self.model.is_same_kind(&known, &action))
            };
            match taken.iter_mut().find(is_known) {
                Some(known) => known.times += more.times,
                None => taken.push(more),
            }
        }
    }
}

/// For each kind of action that was taken in a few states, an example and the number of times.
struct Tally<M: Subject>(Vec<(M::Action, Taken<M::State>)>);

impl<M: Subject> Tally<M> {
    /// Counts an action. `number` is its index among the actions that are possible in `state`.
    fn count(
        &mut self,
        whole: &WholeStates<'_, M>,
        action: &M::Action,
        state: &M::State,
        number: u32,
    ) {
        let is_known = |(known, _): &&mut (M::Action, _)| whole.model.is_same_kind(known, action);
        match self.0.iter_mut().find(is_known) {
            Some((_, taken)) => taken.times += 1,
            None => {
                let taken = Taken { state: state.clone(), number, times: 1 };
                self.0.push((action.clone(), taken));
            }
        }
    }
}

/// Data that one thread keeps while it expands one chunk after the other.
pub(crate) struct Scratch<S> {
    recent: OfferCache,
    /// States that are offered, but not looked up in the set of visited states yet.
    offered: Vec<S>,
    /// Highest number of states in `offered`; see [`OFFERED_WORDS`].
    most_offered: usize,
    /// For each offered state, the way to it from an ancestor. `None` if the state is to be stored whole.
    leads: Vec<Option<Lead>>,
    /// States that are no longer needed. One is dropped for each new state, because the allocator
    /// quickly reuses memory that is freed in small amounts.
    spent: Vec<S>,
    /// New states that are not stored whole.
    descendants: Vec<Descendant>,
    /// For each of `descendants`, the index of its ancestor.
    ancestors: Vec<u32>,
    /// Number of states that were expanded.
    expanded: u64,
    /// Number of actions that were possible in the expanded states.
    successors: u64,
    taken: Vec<Taken<S>>,
}

/// Index of an ancestor, and the way from this ancestor to a state.
type Lead = (u32, Way);

/// Data that is needed only while a chunk is expanded.
struct Work<'s, M: Subject> {
    scratch: &'s mut Scratch<M::State>,
    /// Whether new states are stored as ways from their ancestors, to be computed again later.
    is_sparse: bool,
    /// False if the search is to stop.
    goes_on: bool,
    /// States to expand next, each with its key. If new states are not stored whole, also with the way from
    /// an ancestor.
    made: Vec<(Key, M::State, Option<Lead>)>,
    /// Ancestors of recently offered states. Later, those that have new descendants are stored.
    kept: Vec<M::State>,
    actions: Vec<M::Action>,
    /// Buffers for lists of possible actions, kept so that their memory is used again.
    possible: Vec<Vec<M::Action>>,
    tally: Tally<M>,
}

impl<'s, M: Subject> Work<'s, M> {
    fn new(scratch: &'s mut Scratch<M::State>, is_sparse: bool) -> Self {
        Work {
            scratch,
            is_sparse,
            goes_on: true,
            made: Vec::new(),
            kept: Vec::new(),
            actions: Vec::new(),
            possible: Vec::new(),
            tally: Tally(Vec::new()),
        }
    }

    /// Returns a way without steps, for a state that becomes the next ancestor itself. `None` if new states
    /// are stored whole.
    fn lead(&self) -> Option<Lead> {
        self.is_sparse.then_some((self.kept.len() as u32, Way::NO_STEP))
    }
}

/// Number of times that a kind of action was taken. The action with the index `number` in `state` is an
/// example. The action itself is not stored, because its type need not be `Send`.
struct Taken<S> {
    state: S,
    number: u32,
    times: u64,
}

impl<M: Subject> Space for WholeStates<'_, M> {
    type Chunk = States<M::State>;
    type Worker<'s>
        = Scratch<M::State>
    where
        Self: 's;
    type Action = M::Action;

    fn worker(&self) -> Scratch<M::State> {
        Scratch {
            recent: OfferCache::default(),
            offered: Vec::new(),
            most_offered: usize::MAX,
            leads: Vec::new(),
            spent: Vec::new(),
            descendants: Vec::new(),
            ancestors: Vec::new(),
            expanded: 0,
            successors: 0,
            taken: Vec::new(),
        }
    }

    fn begin(&self, scratch: &mut Scratch<M::State>, sink: &mut Sink<'_, Self::Chunk>) {
        for (index, state) in self.model.init_states().into_iter().enumerate() {
            if self.model.within_boundary(&state) {
                sink.offer_initial(index as u32, self.key(&state));
                scratch.offered.push(state);
            }
        }
        self.settle(scratch, sink);
    }

    fn expand(
        &self,
        scratch: &mut Scratch<M::State>,
        chunk: &Self::Chunk,
        sink: &mut Sink<'_, Self::Chunk>,
    ) {
        assert!(
            chunk.ancestors.is_empty(),
            "only `consume` can expand states that have to be computed again"
        );
        let mut work = Work::new(scratch, false);
        for (key, state) in &chunk.whole {
            if !self.offer_successors(&mut work, (*key, state), None, sink) {
                break;
            }
        }
        self.settle_all(&mut work, sink);
        let Work { scratch, tally, .. } = work;
        self.add(&mut scratch.taken, tally);
    }

    fn consume(
        &self,
        scratch: &mut Scratch<M::State>,
        chunk: Self::Chunk,
        sink: &mut Sink<'_, Self::Chunk>,
    ) {
        let has_many = scratch.successors >= SUCCESSORS * scratch.expanded;
        let is_sparse = !self.keeps_all && has_many && sink.is_in_large_level();
        let mut work = Work::new(scratch, is_sparse);
        let States { whole, ancestors, branches: tree, .. } = chunk;
        for (place, (key, state)) in (0..).zip(whole) {
            work.made.push((key, state, is_sparse.then_some((place, Way::NO_STEP))));
        }
        self.offer_all(&mut work, sink);
        let mut tree = tree.iter();
        for Ancestor { state, branches, steps } in ancestors {
            if !work.goes_on {
                break;
            }
            let lead = work.lead();
            self.make(&mut work, &state, (&mut tree, branches, steps), lead, sink);
            if steps < STEPS {
                work.kept.push(state);
            }
        }
        self.settle_all(&mut work, sink);
        let Work { scratch, tally, .. } = work;
        self.add(&mut scratch.taken, tally);
    }

    fn took(&self, scratch: &mut Scratch<M::State>, state: &Self::Chunk, number: u32) {
        let Some((_, state)) = state.whole.first().filter(|_| self.counts) else { return };
        if let Some(action) = self.action(state, number) {
            let taken = Taken { state: state.clone(), number, times: 1 };
            self.add(&mut scratch.taken, Tally(vec![(action, taken)]));
        }
    }

    fn coverage(&self, workers: &[Scratch<M::State>]) -> Vec<(M::Action, u64)> {
        let taken = workers.iter().flat_map(|scratch| &scratch.taken);
        taken.filter_map(|of| Some((self.action(&of.state, of.number)?, of.times))).collect()
    }

    fn is_exact(&self) -> bool {
        self.exact.is_some()
    }

    fn trail(&self, initial: usize, numbers: &[u32]) -> Trail<M::Action> {
        let mut actions = Vec::with_capacity(numbers.len());
        let mut state = self.model.init_states().into_iter().nth(initial);
        let mut possible = Vec::new();
        for number in numbers {
            let Some(from) = &state else { break };
            possible.clear();
            self.model.actions(from, &mut possible);
            let Some(action) = possible.get(*number as usize) else { break };
            state = self.model.next_state(from, action.clone());
            actions.push(action.clone());
        }
        Trail { initial, actions }
    }
}
