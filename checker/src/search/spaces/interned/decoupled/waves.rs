//! Explores the regions in waves: all that have arrivals, side by side. Results are merged in a fixed order, so they do
//! not depend on the number of threads.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use rustc_hash::FxHashMap;

use super::region::{Arrivals, Explorer, Origin, Region, Visit};
use super::sets::Centre;
use super::shared::Shared;
use crate::fingerprint::Fingerprint;
use crate::search::common::finish_condition::Plan;
use crate::search::common::report::Cut;
use crate::search::common::threads::Threads;
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::spaces::interned::property_bitsets::Set;

/// The regions of a decoupled search, and the threads that explore them.
pub(super) struct Waves<'s> {
    shared: &'s Shared<'s>,
    plan: &'s Plan,
    pub(super) threads: Threads,
    explorers: Vec<Mutex<Explorer<'s>>>,
    regions: Vec<Mutex<Region<'s>>>,
    /// Indices of the regions, by the key of their history and their counters.
    indices: FxHashMap<(Fingerprint, Number), u32>,
    /// The regions that have arrivals.
    waiting: Vec<u32>,
    /// The sum of all visits.
    pub(super) total: Visit,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl<'s> Waves<'s> {
    pub(super) fn new(shared: &'s Shared<'s>, plan: &'s Plan) -> Self {
        let threads = Threads::new(plan.threads);
        let mut waves = Waves {
            shared,
            plan,
            explorers: (0..threads.count()).map(|_| Mutex::new(Explorer::new(shared))).collect(),
            threads,
            regions: Vec::new(),
            indices: FxHashMap::default(),
            waiting: Vec::new(),
            total: Visit::default(),
        };
        let (centre, row) = shared.initial.clone();
        let first =
            Arrivals { rows: vec![(row, Origin::default())], ..waves.explorer().arrivals(centre) };
        waves.arrive(first);
        waves
    }

    /// Explores one wave. Returns false if a property, a limit or endless growth ends the search.
    pub(super) fn explore_next(&mut self) -> bool {
        let wave = self.next_wave();
        for visit in self.visit_all(&wave) {
            self.merge(visit);
            if self.total.growing.is_some() || self.is_enough(0) {
                return false;
            }
        }
        self.shared.watch.stopped().is_none()
    }

    pub(super) fn is_complete(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Whether an answer to a dropped message has turned out to have an effect.
    pub(super) fn heeds_answers(&self) -> bool {
        let mut unheeded = Vec::<Number>::new();
        self.explorers().for_each(|explorer| unheeded.extend(&explorer.closer.steps.unheeded));
        self.explorers().any(|explorer| {
            unheeded.iter().any(|answer| explorer.closer.steps.heeded.contains(answer))
        })
    }

    pub(super) fn explorer(&self) -> MutexGuard<'_, Explorer<'s>> {
        lock(&self.explorers[0])
    }

    pub(super) fn explorers(&self) -> impl Iterator<Item = MutexGuard<'_, Explorer<'s>>> {
        self.explorers.iter().map(lock)
    }

    /// Returns the origins from a child of the initial set-state to `last`.
    pub(super) fn ancestry(&self, last: Origin) -> Vec<Origin> {
        let parent = |Origin { parent, .. }: &Origin| {
            Some(lock(&self.regions[parent.0 as usize]).origins[parent.1 as usize])
        };
        let mut origins: Vec<_> =
            std::iter::successors(Some(last), parent).take(last.depth.into()).collect();
        origins.reverse();
        origins
    }

    /// Returns the centre of the region to which a centre belongs.
    pub(super) fn representative(&self, arrivals: &Arrivals) -> Centre {
        lock(&self.regions[self.indices[&(arrivals.key, arrivals.centre.counters)] as usize]).centre
    }

    /// Takes the waiting regions, those with most arrivals first, so that the threads end together.
    fn next_wave(&mut self) -> Vec<u32> {
        let size = |index: &u32| {
            lock(&self.regions[*index as usize])
                .arrivals
                .iter()
                .map(|some| some.rows.len() as u64)
                .sum::<u64>()
        };
        let mut wave = std::mem::take(&mut self.waiting);
        wave.sort_by_cached_key(|index| u64::MAX - size(index));
        let watch = self.shared.watch;
        watch.set_level(watch.progress().depth + 1, wave.iter().map(size).sum());
        wave
    }

    fn visit_all(&self, wave: &[u32]) -> Vec<Visit> {
        let visits: Vec<_> = wave.iter().map(|_| OnceLock::new()).collect();
        let (next, end) = (AtomicUsize::new(0), AtomicUsize::new(wave.len()));
        let watch = self.shared.watch;
        self.threads.on_all(&|thread| {
            let mut explorer = lock(&self.explorers[thread]);
            loop {
                let place = next.fetch_add(1, Relaxed);
                let is_needless = || place >= end.load(Relaxed) || watch.stopped().is_some();
                if is_needless() {
                    return;
                }
                let ends = |shown| {
                    if self.plan.limits.states.is_some_and(|most| watch.progress().distinct > most)
                    {
                        watch.stop(Cut::States);
                    }
                    is_needless() || shown != 0 && self.is_enough(shown)
                };
                explorer.judge.want(!(self.total.shown | self.shared.shortcuts.unjudged));
                let region = &mut lock(&self.regions[wave[place] as usize]);
                let visit = explorer.visit((wave[place], region), &ends);
                // Earlier regions are still completed, because one thread would have completed them.
                if visit.growing.is_some() || self.is_enough(visit.shown) {
                    end.fetch_min(place + 1, Relaxed);
                }
                watch.add(0, visit.generated);
                visits[place].get_or_init(|| visit);
            }
        });
        visits.into_iter().filter_map(OnceLock::into_inner).collect()
    }

    /// Whether the search ends if these properties are shown too.
    fn is_enough(&self, shown: Set) -> bool {
        self.plan.finish.is_met(|property| (self.total.shown | shown) >> property & 1 == 1)
    }

    fn merge(&mut self, visit: Visit) {
        let total = &mut self.total;
        total
            .found
            .extend(visit.found.into_iter().map(|(shown, origin)| (shown & !total.shown, origin)));
        total.shown |= visit.shown;
        total.explored += visit.explored;
        total.generated += visit.generated;
        total.growing = visit.growing;
        visit.departures.into_iter().for_each(|arrivals| self.arrive(arrivals));
    }

    fn arrive(&mut self, arrivals: Arrivals) {
        let index =
            *self.indices.entry((arrivals.key, arrivals.centre.counters)).or_insert_with(|| {
                let mut region = Region::default();
                region.centre = arrivals.centre;
                self.regions.push(Mutex::new(region));
                self.regions.len() as u32 - 1
            });
        let mut region = lock(&self.regions[index as usize]);
        if region.arrivals.is_empty() {
            self.waiting.push(index);
        }
        region.arrivals.push(arrivals);
    }
}
