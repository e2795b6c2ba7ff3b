//! Generates random schedules of faults. A seed always gives the same schedule.

use std::time::Duration;

use crate::streams;
use crate::workload::stream;
use crate::{Fault, PlannedFault, Schedule, Target};

/// Times between generated faults, and their durations, in milliseconds.
#[derive(Debug, Clone, Copy)]
pub struct Pace {
    /// Time from the beginning of the recording to the first fault.
    pub first_ms: u64,
    /// Shortest and longest time from the end of a fault to the beginning of the next one.
    pub gap_ms: (u64, u64),
    /// Shortest and longest duration of a fault.
    pub length_ms: (u64, u64),
}

impl Pace {
    /// Returns a pace that leaves enough time for `faults` faults before the time `end`, if possible. If this
    /// pace is too slow, all its gaps and durations are shortened in the same proportion, but at most to a
    /// quarter, because very short faults would have no effect. Even then, the time can be too short for all
    /// faults.
    fn with_room_for(self, faults: u64, end: u64) -> Pace {
        /// A quarter, in thousandths.
        const LEAST: u64 = 250;
        let needed = faults * self.length_ms.1 + faults.saturating_sub(1) * self.gap_ms.1;
        let there = end.saturating_sub(self.first_ms);
        if needed <= there {
            return self;
        }
        let share = (there * 1000 / needed).max(LEAST);
        let shorter = |(least, most): (u64, u64)| (least * share / 1000, most * share / 1000);
        Pace {
            first_ms: self.first_ms,
            gap_ms: shorter(self.gap_ms),
            length_ms: shorter(self.length_ms),
        }
    }
}

/// Targets of generated faults, if the user has not chosen a target.
const GENERATED: [Target; 3] = [Target::Leader, Target::Follower, Target::Random];

/// Chooses random elements of a list, like cards from a shuffled deck: each element is chosen once before any
/// element is chosen again.
struct Deck<'a, T> {
    all: &'a [T],
    rest: Vec<T>,
}

impl<'a, T: Copy + PartialEq> Deck<'a, T> {
    fn new(all: &'a [T]) -> Deck<'a, T> {
        Deck { all, rest: Vec::new() }
    }

    fn deal(&mut self, random: &mut fastrand::Rng) -> Option<T> {
        if self.rest.is_empty() {
            self.rest = self.all.to_vec();
            random.shuffle(&mut self.rest);
        }
        self.rest.pop()
    }

    /// Shuffles the deck, but makes `top` the next element that is chosen.
    fn put_on_top(&mut self, top: T, random: &mut fastrand::Rng) {
        self.rest = self.all.iter().copied().filter(|one| *one != top).collect();
        random.shuffle(&mut self.rest);
        self.rest.push(top);
    }
}

impl Schedule {
    /// Generates a schedule of faults that do not overlap. Their kinds are chosen from `kinds` at random, and
    /// so are their targets if `target` is `None`. If there is enough time, each kind occurs, and each role
    /// in `GENERATED`, beginning with the leader. Faults of the kind `command` have no role. The last tenth
    /// of the time has no faults, so the recording also shows the cluster after its last fault.
    ///
    /// If a kill is among the kinds, it also ends two of three faults of a disk, because a crash
    /// in the middle of such work is what loses data.
    #[must_use]
    pub fn generate(
        kinds: &[Fault],
        target: Option<Target>,
        pace: Pace,
        duration: Duration,
        seed: u64,
    ) -> Schedule {
        let mut random = stream(seed, streams::SCHEDULE);
        let mut schedule = Schedule::default();
        let kills: Vec<_> = kinds.iter().copied().filter(|kind| kind.is_kill()).collect();
        let end = duration.as_millis() as u64 * 9 / 10;
        let pace = pace.with_room_for(kinds.len() as u64, end);
        let (mut kinds, mut roles) = (Deck::new(kinds), Deck::new(&GENERATED));
        roles.put_on_top(Target::Leader, &mut random);
        let mut at_ms = pace.first_ms;
        loop {
            let for_ms = random.u64(pace.length_ms.0..=pace.length_ms.1);
            if at_ms + for_ms > end {
                break;
            }
            let Some(fault) = kinds.deal(&mut random) else { break };
            let is_interrupted = fault.is_of_disk() && random.u8(..3) > 0;
            let kill = is_interrupted.then(|| random.choice(&kills)).flatten();
            let chosen = match fault {
                Fault::Command => Target::All,
                Fault::Network(_) => usual_target(fault),
                // Unlike other roles, this one means the same node for both faults.
                _ if kill.is_some() => Target::Leader,
                _ => roles.deal(&mut random).unwrap_or(Target::Random),
            };
            // A partition cuts off a random minority instead of a single random node. In a cluster of five or
            // more nodes, the minority has several nodes.
            let is_minority = fault == Fault::Partition && chosen == Target::Random;
            let chosen = if is_minority { Target::Minority } else { chosen };
            let by_ms = fault.amounts().map(|amounts| random.u64(amounts));
            let target = target.unwrap_or(chosen);
            schedule.add(PlannedFault { by_ms, ..PlannedFault::new(at_ms, fault, target, for_ms) });
            if let Some(&fault) = kill {
                let (at_ms, for_ms) = (at_ms + for_ms / 2, for_ms - for_ms / 2);
                schedule.add(PlannedFault::new(at_ms, fault, target, for_ms));
            }
            at_ms += for_ms + random.u64(pace.gap_ms.0..=pace.gap_ms.1);
        }
        schedule
    }

    /// Adds a fault that lasts for all but the first and the last tenth of a recording.
    pub fn add_lasting(&mut self, fault: Fault, target: Option<Target>, duration: Duration) {
        let (tenth, target) =
            (duration.as_millis() as u64 / 10, target.unwrap_or(usual_target(fault)));
        self.add(PlannedFault::new(tenth, fault, target, 8 * tenth));
    }
}

/// Returns the target with which a named network does most harm. Pairs keep their numbers.
fn usual_target(fault: Fault) -> Target {
    match fault {
        Fault::Network(links) if links.name().is_some() => Target::Follower,
        Fault::Network(_) => Target::Node(0),
        _ => Target::Leader,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_schedule_of_20_seconds_has_every_kind_of_fault() {
        let duration = Duration::from_secs(20);
        for system in crate::SYSTEMS {
            let (defaults, all) = (system.defaults(), system.faults());
            for (kinds, seed) in (0..300).flat_map(|seed| [(defaults.faults, seed), (all, seed)]) {
                let schedule = Schedule::generate(kinds, None, defaults.pace, duration, seed);
                let name = system.name();
                for kind in kinds {
                    let is_done = schedule.faults().iter().any(|step| step.fault == *kind);
                    assert!(is_done, "{name}, seed {seed}: no {}", kind.name());
                }
                assert_eq!(schedule.faults()[0].target, Target::Leader, "{name}, seed {seed}");
                let last = schedule.faults().last().map_or(0, |step| step.at_ms + step.for_ms);
                assert!(last <= 18_000, "{name}, seed {seed}: the last ends at {last} ms");
            }
        }
    }

    #[test]
    fn a_schedule_of_4_seconds_has_faults_and_one_of_1_second_has_none() {
        let generate = |seconds, seed| {
            let duration = Duration::from_secs(seconds);
            let pace = Pace { first_ms: 1500, gap_ms: (1000, 2000), length_ms: (500, 2500) };
            Schedule::generate(&[Fault::Kill], None, pace, duration, seed).faults().len()
        };
        assert!((0..100).all(|seed| generate(4, seed) > 0));
        assert!((0..100).all(|seed| generate(1, seed) == 0));
    }
}
