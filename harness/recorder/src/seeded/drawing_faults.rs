//! Draws the faults of one run of a search, in episodes: a fault, and often a second one amid its consequences.

use std::ops::Range;

use fastrand::Rng;

use super::recipe::Recipe;
use crate::fault_kinds::Aim;
use crate::streams;
use crate::workload::{of_any_magnitude, pick, stream};
use crate::{Fault, PlannedFault, Schedule, Target};

/// Shortest length of a fault that is meant to outlast an election timeout.
const LONG_MS: u64 = 2000;

/// Time after which the work from before a fault has died down.
const QUIET_MS: u64 = 120;

/// Time between two faults of one of the first runs, which has to find room for each of its kinds.
const SHORT_GAP_MS: Range<u64> = 300..900;

/// Share of a run before its first fault, in which clients write some data that can be lost.
const FIRST_PERCENT: u64 = 5;

/// Share of a run after which no episode begins, so that clients also meet the consequences of the last one.
const LAST_PERCENT: u64 = 85;

/// Kinds of faults that have similar effects. Without families, the many faults of networks would crowd out the others.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Family {
    Kill,
    /// Apart from kills, because only a kill leaves unsynced data that a node can take for durable.
    PowerLoss,
    Network,
    Pause,
    SlowDisk,
    Compaction,
    Other,
}

impl Family {
    /// Returns in how many of six runs this family has a member.
    fn runs_in_six(&self) -> u8 {
        match self {
            Family::Kill => 4,
            Family::Network | Family::Compaction => 3,
            Family::PowerLoss | Family::Pause | Family::SlowDisk => 2,
            Family::Other => 1,
        }
    }
}

fn family(fault: Fault) -> Family {
    match fault {
        Fault::PowerLoss => Family::PowerLoss,
        _ if fault.is_kill() => Family::Kill,
        _ if fault.is_of_network() => Family::Network,
        Fault::Pause | Fault::Stall => Family::Pause,
        Fault::SlowDisk => Family::SlowDisk,
        Fault::Compact => Family::Compaction,
        _ => Family::Other,
    }
}

/// Whether a fault stops a node or its messages at once, so that its exact moment matters.
fn is_sudden(fault: Fault) -> bool {
    use Fault::*;
    matches!(fault, Kill | Pause | Partition | Mute | Deaf | PowerLoss | Disconnect)
}

/// Orders kinds of faults so that those which follow each other are of different families.
pub(super) fn in_turns_of_families(kinds: &[Fault]) -> Vec<Fault> {
    let mut kinds = kinds.to_vec();
    kinds.sort_by_key(|kind| family(*kind));
    let families = kinds.chunk_by(|one, other| family(*one) == family(*other));
    let mut turns = Vec::from_iter(families.flat_map(|members| members.iter().enumerate()));
    turns.sort_by_key(|(turn, _)| *turn);
    turns.into_iter().map(|(_, kind)| *kind).collect()
}

/// Whether a kind of fault makes sense for this number of nodes, and with the user's choices.
pub(super) fn can_hit(
    kind: Fault,
    nodes: usize,
    target: Option<Target>,
    only_on_minority: &[Fault],
) -> bool {
    let has_several_targets = matches!(target, Some(Target::All | Target::Minority));
    let is_too_wide = nodes < 3 || target == Some(Target::All);
    kind.fits(nodes)
        && !(has_several_targets && matches!(kind, Fault::Network(_)))
        && !(is_too_wide && only_on_minority.contains(&kind))
}

/// Generator of the schedule of one run.
pub(super) struct Episodes<'a> {
    random: Rng,
    nodes: usize,
    duration_ms: u64,
    target: Option<Target>,
    only_on_minority: &'a [Fault],
    scale: u64,
    /// Whether the faults are many and short.
    is_dense: bool,
}

impl<'a> Episodes<'a> {
    /// `scale` stretches all times.
    pub(super) fn new(
        recipe: &Recipe,
        target: Option<Target>,
        only_on_minority: &'a [Fault],
        scale: u64,
    ) -> Episodes<'a> {
        let (random, duration_ms) =
            (stream(recipe.seed, streams::SCHEDULE), recipe.duration_ms.into());
        Episodes {
            random,
            nodes: recipe.nodes,
            duration_ms,
            target,
            only_on_minority,
            scale,
            is_dense: false,
        }
    }

    pub(super) fn long_partition(self) -> Schedule {
        let (mut schedule, target) = (Schedule::default(), self.target.or(Some(Target::Follower)));
        let duration = std::time::Duration::from_millis(self.duration_ms);
        schedule.add_lasting(Fault::Partition, target, duration);
        schedule
    }

    /// Returns a schedule with a few of the `allowed` kinds.
    pub(super) fn of_some(mut self, allowed: &[Fault]) -> Schedule {
        let (kinds, mut schedule) = (self.few_of(allowed), Schedule::default());
        // A single node has no election to wait for.
        self.is_dense = self.nodes == 1 || self.random.u8(..6) == 0;
        let mut at_ms = self.duration_ms * FIRST_PERCENT / 100;
        while at_ms < self.duration_ms * LAST_PERCENT / 100 && !kinds.is_empty() {
            let kind = pick(&mut self.random, &kinds);
            let first = self.one(kind, at_ms);
            for step in [Some(first), self.follow_up(&first, &kinds)].into_iter().flatten() {
                at_ms = at_ms.max(step.at_ms + step.for_ms);
                if step.at_ms < self.duration_ms {
                    schedule
                        .add(PlannedFault { target: self.target.unwrap_or(step.target), ..step });
                }
            }
            at_ms += self.random.u64(300..self.longest_ms()) * self.scale;
        }
        schedule
    }

    /// Returns a schedule in which these kinds take turns, each alone.
    pub(super) fn of_each(mut self, kinds: &[Fault]) -> Schedule {
        let (mut schedule, mut at_ms) =
            (Schedule::default(), self.duration_ms * FIRST_PERCENT / 100);
        for (round, kind) in (0..).flat_map(|round| kinds.iter().map(move |kind| (round, *kind))) {
            if at_ms >= self.duration_ms * LAST_PERCENT / 100 {
                break;
            }
            let step = self.one(kind, at_ms);
            let step = self.at_its_harshest(step, round);
            schedule.add(PlannedFault { target: self.target.unwrap_or(step.target), ..step });
            at_ms += step.for_ms + self.random.u64(SHORT_GAP_MS);
        }
        schedule
    }

    /// Leaves nothing to chance in the first rounds of a loss of power and of a wrong clock.
    fn at_its_harshest(&self, step: PlannedFault, round: usize) -> PlannedFault {
        match step.fault {
            Fault::PowerLoss if round < 2 && !self.only_on_minority.contains(&step.fault) => {
                PlannedFault { target: Target::All, for_ms: step.for_ms.min(LONG_MS / 2), ..step }
            }
            // A lease ends too early at a leader whose clock is ahead, and too late at a follower whose clock is behind.
            Fault::Clock if round < 4 && self.nodes > 1 => PlannedFault {
                target: [Target::Leader, Target::Follower][round % 2],
                ahead: Some(round.is_multiple_of(3)),
                by_ms: step.fault.amounts().map(|usual| *usual.end()),
                for_ms: LONG_MS,
                ..step
            },
            _ => step,
        }
    }

    /// Returns the longest time between two episodes, and of a fault that is not meant to be long.
    fn longest_ms(&self) -> u64 {
        if self.is_dense { 900 } else { 2500 }
    }

    fn few_of(&mut self, allowed: &[Fault]) -> Vec<Fault> {
        let mut possible = allowed.to_vec();
        possible.retain(|kind| can_hit(*kind, self.nodes, self.target, self.only_on_minority));
        possible.sort_by_key(|fault| family(*fault));
        let mut kinds = Vec::new();
        while kinds.is_empty() && !possible.is_empty() {
            for members in possible.chunk_by(|one, other| family(*one) == family(*other)) {
                if self.random.u8(..6) < family(members[0]).runs_in_six() {
                    // The first member is the plainest, and gets a larger share.
                    let any = pick(&mut self.random, members);
                    kinds.push(pick(&mut self.random, &[members[0], any, any, any]));
                }
            }
        }
        kinds
    }

    fn one(&mut self, fault: Fault, at_ms: u64) -> PlannedFault {
        use Target::{All, Follower, Leader, Minority, Random};
        let (longest, random) = (self.longest_ms(), &mut self.random);
        let targets: &[Target] = match fault {
            _ if self.nodes == 1 || fault == Fault::Command => &[All],
            Fault::Network(_) | Fault::Wipe | Fault::Corrupt => &[Leader, Follower],
            _ if fault.is_kill() => &[Leader, Leader, Follower, Random, Minority, All],
            _ => &[Leader, Leader, Follower, Minority],
        };
        let target = match pick(random, targets) {
            All if self.only_on_minority.contains(&fault) => Minority,
            other => other,
        };
        // While all nodes are down, nothing can happen.
        let is_long = random.bool() && target != All && !self.is_dense;
        let length = match is_long {
            true => random.u64(LONG_MS..2 * LONG_MS),
            false if is_sudden(fault) || fault.is_kill() => {
                of_any_magnitude(random, 10..=longest / 2)
            }
            false => random.u64(200..longest),
        };
        let for_ms = length * self.scale;
        let by_ms = fault.amounts().map(|usual| match random.u8(..3) {
            0 => for_ms,
            _ => of_any_magnitude(random, usual),
        });
        let aims: &[Aim] = match fault {
            _ if !is_sudden(fault) => &[],
            _ if fault.is_kill() => &[Aim::Unsynced, Aim::Unsynced, Aim::Busy, Aim::Event],
            _ => &[Aim::Busy],
        };
        let aim = random.choice(aims).copied();
        PlannedFault { at_ms, for_ms, fault, target, by_ms, aim, ahead: None }
    }

    /// Returns a second fault: amid the work that the `first` causes, in the election after it, or in its recovery.
    fn follow_up(&mut self, first: &PlannedFault, kinds: &[Fault]) -> Option<PlannedFault> {
        let mut sudden = Vec::from_iter(kinds.iter().copied().filter(|kind| is_sudden(*kind)));
        sudden.retain(|kind| *kind != first.fault || !self.only_on_minority.contains(kind));
        let stays_alone = self.random.u8(..3) == 0 && !first.fault.is_of_disk();
        // With a node that has lost its data, another fault could take the quorum away.
        if sudden.is_empty() || first.fault == Fault::Wipe || stays_alone {
            return None;
        }
        let kind = pick(&mut self.random, &sudden);
        let is_leaderless = first.target == Target::Leader && first.for_ms >= LONG_MS;
        let (delay, aim) = match self.random.u8(..3) {
            1.. if first.fault.is_of_disk() => (
                self.random.u64(1..first.for_ms),
                pick(&mut self.random, &[Aim::Unsynced, Aim::Event]),
            ),
            1.. if is_leaderless => (QUIET_MS, Aim::Election),
            1 => return Some(self.one(kind, first.at_ms + first.for_ms / 2)),
            _ => (first.for_ms, Aim::Recovery),
        };
        Some(PlannedFault {
            target: Target::Random,
            aim: Some(aim),
            ..self.one(kind, first.at_ms + delay)
        })
    }
}
