//! Compares the verdicts on weaker consistency levels with the definitions of these levels. The
//! definitions are evaluated by trying all orders, and all sets of writes that a read could see.

use std::ops::Range;

use crate::common::{self, Call, Cell, Opaque, Queue};
use fastrand::Rng;
use linearize::{
    Access, Attention, Entry, Level, LevelVerdict, Limits, Object, Reason, Verdict, check,
    check_level, check_with, minimal_core_with, verify, verify_sequential,
};
use testing::slow_test_sample;

/// Number of random histories in most tests.
const ROUNDS: u64 = if cfg!(feature = "long") { 1_000_000 } else { 6_000 };

/// A history, with the process that called each operation.
#[derive(Debug)]
struct Recorded<O> {
    history: Vec<Entry<O>>,
    processes: Vec<u32>,
}

impl<O> Recorded<O> {
    /// Whether the same process called two operations, first `one` and then `other`. The operation `one` must
    /// have returned when `other` was called, possibly at the same time.
    fn is_before(&self, one: usize, other: usize) -> bool {
        let (first, second) = (&self.history[one], &self.history[other]);
        let takes_no_time = |entry: &Entry<O>| entry.is_pending() || entry.call == entry.end;
        self.processes[one] == self.processes[other]
            && first.end <= second.call
            && !(first.call == second.call && takes_no_time(second))
    }

    /// Whether `one` must come before `other` in every linearization: because the same process called `one`
    /// first, or because `one` had returned before `other` was called.
    fn precedes(&self, one: usize, other: usize) -> bool {
        self.is_before(one, other) || self.history[one].end < self.history[other].call
    }
}

/// Creates a random history of sequential processes on a few registers. Most operations return what the
/// register holds; others return an older value or a random one.
fn recorded(seed: u64) -> Recorded<Call> {
    let mut rng = Rng::with_seed(seed);
    let (processes, keys) = (rng.u32(1..=3), rng.u32(1..=2));
    let length = rng.u64(1..=7);
    let (distinct, lies) = (rng.bool(), [0, 20, 50][rng.usize(..3)]);
    let (pending, swaps) = ([0, 25, 60][rng.usize(..3)], rng.u8(0..4));
    // Percentage of operations that may be called at the same time at which the previous operation of their
    // process returned.
    let ties = [0, 50, 100][rng.usize(..3)];
    let mut values = vec![vec![0]; keys as usize];
    let mut free_at = vec![(0, false); processes as usize];
    let (mut history, mut called_by) = (Vec::new(), Vec::new());
    for turn in 0..length {
        let (point, fresh) = (20 + turn * 2, turn as u32 + 1);
        let process = rng.u32(0..processes);
        let key = rng.u32(0..keys);
        let written = &mut values[key as usize];
        let new = if distinct { fresh } else { rng.u32(0..3) };
        let newest = written[written.len() - 1];
        let seen =
            if rng.u32(0..100) < lies { written[rng.usize(..written.len())] } else { newest };
        let access = match rng.u8(0..8) {
            0..=3 => Access::Read(seen),
            4 if swaps >= 2 => Access::Differs(rng.u32(0..3)),
            5 if swaps > 0 => Access::Cas(seen, new),
            // The expected value is random. This compare-and-set may therefore be possible only after another
            // compare-and-set has written the expected value.
            6 if swaps == 3 => Access::Cas(rng.u32(0..5), rng.u32(0..5)),
            _ => Access::Write(new),
        };
        if let Access::Write(to) | Access::Cas(_, to) = access {
            written.push(to);
        }
        let (free, was_short) = free_at[process as usize];
        let wait = u64::from(rng.u32(0..100) >= ties);
        let call = (point - rng.u64(0..6)).max(free + wait);
        // If two operations of a process both began and ended at the same time, nobody could tell which one
        // came first. The second one therefore takes some time.
        let shortest = u64::from(was_short && call == free);
        let end = call + rng.u64(shortest..6);
        free_at[process as usize] = (end, call == end);
        let is_lost = rng.u32(0..100) < pending;
        let operation = Call { key, access };
        history.push(if is_lost {
            Entry::pending(call, operation)
        } else {
            Entry::complete(call, end, operation)
        });
        called_by.push(process);
    }
    Recorded { history, processes: called_by }
}

/// A function that tells whether the first operation must come before the second one in every order.
type MustPrecede<O> = fn(&Recorded<O>, usize, usize) -> bool;

/// Whether a history is sequentially consistent: the object allows some order of all operations that
/// returned, and this order keeps the order of each process.
fn has_order<T: Object>(object: &T, recorded: &Recorded<T::Operation>) -> bool {
    has_order_by(object, recorded, Recorded::is_before)
}

fn has_order_by<T: Object>(
    object: &T,
    recorded: &Recorded<T::Operation>,
    must_precede: MustPrecede<T::Operation>,
) -> bool {
    let states: Vec<T::State> = (0..3).map(|_| object.initial()).collect();
    let left: Vec<usize> = (0..recorded.history.len()).collect();
    can_go_on(object, recorded, must_precede, &states, &left)
}

fn can_go_on<T: Object>(
    object: &T,
    recorded: &Recorded<T::Operation>,
    must_precede: MustPrecede<T::Operation>,
    states: &[T::State],
    left: &[usize],
) -> bool {
    left.iter().all(|&index| recorded.history[index].is_pending())
        || left.iter().any(|&next| {
            let operation = &recorded.history[next].operation;
            let key = object.key(operation).unwrap_or(0) as usize;
            let is_free = !left.iter().any(|&other| must_precede(recorded, other, next));
            let step = is_free.then(|| object.step(&states[key], operation)).flatten();
            step.is_some_and(|state| {
                let mut states = states.to_vec();
                states[key] = state;
                let left: Vec<usize> = left.iter().copied().filter(|&one| one != next).collect();
                can_go_on(object, recorded, must_precede, &states, &left)
            })
        })
}

/// Definition of a session guarantee, as a search for two things: an order of the writes, including the
/// pending ones that took effect, and for each read a set of writes that this read sees.
struct Definition<'a> {
    level: Level,
    recorded: &'a Recorded<Call>,
    /// Writes, in the order that is being tried.
    order: Vec<usize>,
    reads: Vec<usize>,
    /// For each read that was tried so far, the set of writes that it sees. Each bit stands for a position in
    /// `order`.
    sees: Vec<u32>,
}

impl Definition<'_> {
    fn access(&self, operation: usize) -> Access {
        self.recorded.history[operation].operation.access
    }

    /// Whether the remaining reads can each see a set of writes that explains their result, so that the
    /// guarantee is kept.
    fn has_explanation(&mut self) -> bool {
        let Some(&read) = self.reads.get(self.sees.len()) else { return self.keeps() };
        for seen in 0..1_u32 << self.order.len() {
            if self.returns(read, seen) {
                self.sees.push(seen);
                let has_explanation = self.has_explanation();
                self.sees.pop();
                if has_explanation {
                    return true;
                }
            }
        }
        false
    }

    /// Whether a read that sees this set of writes returns its recorded result.
    fn returns(&self, read: usize, seen: u32) -> bool {
        let key = self.recorded.history[read].operation.key;
        let is_seen = |place: &usize| {
            seen >> place & 1 == 1 && self.recorded.history[self.order[*place]].operation.key == key
        };
        let last = (0..self.order.len()).rev().find(is_seen);
        let written = |place: usize| match self.access(self.order[place]) {
            Access::Write(to) | Access::Cas(_, to) => to,
            other => panic!("{other:?} is no write"),
        };
        let value = last.map_or(0, written);
        let own = self.order.iter().position(|&write| write == read);
        let is_after = own.is_none_or(|own| last.is_none_or(|last| last < own));
        is_after
            && match self.access(read) {
                Access::Read(expected) | Access::Cas(expected, _) => value == expected,
                Access::Differs(other) => value != other,
                Access::Nothing | Access::Write(_) => true,
            }
    }

    /// Whether the chosen order and sets of writes keep the session guarantee.
    fn keeps(&self) -> bool {
        let before = |one, other| self.recorded.is_before(one, other);
        let place = |write: usize| self.order.iter().position(|&other| other == write);
        let all = || self.reads.iter().copied().zip(self.sees.iter().copied());
        let mut conditions = Vec::new();
        for (read, sees) in all() {
            let is_seen = |place: usize| sees >> place & 1 == 1;
            for (at, &write) in self.order.iter().enumerate() {
                conditions.push(match self.level {
                    Level::ReadYourWrites => !before(write, read) || is_seen(at),
                    Level::MonotonicWrites => {
                        self.order.iter().enumerate().all(|(after, &next)| {
                            !before(write, next) || (at < after && (!is_seen(after) || is_seen(at)))
                        })
                    }
                    _ => true,
                });
                // If `read` comes before `write` in a session, or if both are the same compare-and-set, this
                // level has two conditions. All writes that `read` saw come before `write` in the order. And
                // every read that sees `write` also sees all writes that `read` saw.
                if self.level == Level::WritesFollowReads && (before(read, write) || read == write)
                {
                    let own = place(write).expect("it is in the order");
                    conditions.push(sees >> own == 0);
                    conditions.extend(
                        all().map(|(_, others)| others >> own & 1 == 0 || sees & !others == 0),
                    );
                }
            }
            if self.level == Level::MonotonicReads {
                conditions
                    .extend(all().map(|(later, more)| !before(read, later) || sees & !more == 0));
            }
        }
        if self.level == Level::MonotonicWrites {
            conditions.extend(self.order.iter().enumerate().flat_map(|(at, &one)| {
                self.order[..at].iter().map(move |&other| !before(one, other))
            }));
        }
        conditions.into_iter().all(|condition| condition)
    }
}

fn is_kept(level: Level, recorded: &Recorded<Call>) -> bool {
    let history = &recorded.history;
    let is_write = |place: &usize| {
        matches!(history[*place].operation.access, Access::Write(_) | Access::Cas(..))
    };
    let is_swap = |place: usize| matches!(history[place].operation.access, Access::Cas(from, to) if from != to);
    // A compare-and-set always reads. If it replaces a value by the same value, it does not write.
    let is_read = |place: usize| match history[place].operation.access {
        Access::Read(_) | Access::Differs(_) | Access::Cas(..) => true,
        Access::Write(_) | Access::Nothing => false,
    };
    let writes: Vec<usize> = (0..history.len())
        .filter(is_write)
        .filter(|&place| {
            is_swap(place) || matches!(history[place].operation.access, Access::Write(_))
        })
        .collect();
    let (unknown, sure): (Vec<_>, Vec<_>) =
        writes.into_iter().partition(|&place| history[place].is_pending());
    (0..1_usize << unknown.len()).any(|happened| {
        let chosen = unknown.iter().enumerate().filter(|(bit, _)| happened >> bit & 1 == 1);
        let writes: Vec<usize> =
            sure.iter().copied().chain(chosen.map(|(_, &place)| place)).collect();
        let reads: Vec<usize> = (0..history.len())
            .filter(|&place| {
                is_read(place) && (!history[place].is_pending() || writes.contains(&place))
            })
            .collect();
        permutations(&writes).into_iter().any(|order| {
            let reads = reads.clone();
            Definition { level, recorded, order, reads, sees: Vec::new() }.has_explanation()
        })
    })
}

fn permutations(items: &[usize]) -> Vec<Vec<usize>> {
    if items.is_empty() {
        return vec![Vec::new()];
    }
    let mut all = Vec::new();
    for &first in items {
        let rest: Vec<usize> = items.iter().copied().filter(|&item| item != first).collect();
        all.extend(permutations(&rest).into_iter().map(|rest| [&[first][..], &rest].concat()));
    }
    all
}

fn judged<T: Object>(level: Level, object: &T, recorded: &Recorded<T::Operation>) -> LevelVerdict {
    let Recorded { history, processes } = recorded;
    check_level(level, object, history, processes, &Limits::default(), &Attention::default())
}

/// Returns whether the engine judges the history sequentially consistent. If so, verifies the order that the
/// engine returns.
fn is_sequential<T: Object>(object: &T, recorded: &Recorded<T::Operation>) -> bool {
    match judged(Level::Sequential, object, recorded) {
        LevelVerdict::Yes(order) => {
            let order = order.expect("an order");
            let Recorded { history, processes } = recorded;
            assert_eq!(verify_sequential(object, history, processes, &order), Ok(()), "{order:?}");
            true
        }
        LevelVerdict::No(_) => false,
        other => panic!("{other:?}"),
    }
}

/// Returns the seeds that a test tries in this run.
fn seeds(test: &str) -> Range<u64> {
    let share = if cfg!(feature = "long") { 1 } else { 3 };
    slow_test_sample::seeds(test, ROUNDS, share)
}

fn assert_both_kinds(kept: u64, seeds: &Range<u64>) {
    let share = kept as f64 / (seeds.end - seeds.start) as f64;
    assert!((0.05..0.999).contains(&share), "{share}");
}

#[test]
fn sequential_consistency_matches_its_definition() {
    let (cell, seeds) = (Cell { initial: 0 }, seeds("sequential consistency"));
    let mut kept = 0;
    for seed in seeds.clone() {
        let recorded = recorded(seed);
        let expected = has_order(&cell, &recorded);
        assert_eq!(is_sequential(&cell, &recorded), expected, "{seed}: {:?}", recorded.history);
        assert_eq!(
            is_sequential(&Opaque(cell), &recorded),
            is_sequential_as_one_register(&recorded),
            "{seed}"
        );
        kept += u64::from(expected);
    }
    assert_both_kinds(kept, &seeds);
}

/// Whether a history is sequentially consistent if its keys are ignored, so that all operations are on the
/// same register.
fn is_sequential_as_one_register(recorded: &Recorded<Call>) -> bool {
    has_order(&Opaque(Cell { initial: 0 }), recorded)
}

#[test]
fn verdicts_on_sequential_queues_agree_with_brute_force() {
    for seed in 0..ROUNDS / 2 {
        let history = common::queues(seed);
        let mut rng = Rng::with_seed(seed);
        let mut free_at = [0; 3];
        let (mut processes, mut sequential) = (Vec::new(), Vec::new());
        for mut entry in history {
            let process = rng.usize(..3);
            let length = entry.end.saturating_sub(entry.call);
            entry.call = entry.call.max(free_at[process] + 1);
            if !entry.is_pending() {
                entry.end = entry.call + length;
            }
            free_at[process] = entry.call + length.min(10);
            processes.push(process as u32);
            sequential.push(entry);
        }
        let recorded = Recorded { history: sequential, processes };
        assert_eq!(is_sequential(&Queue, &recorded), has_order(&Queue, &recorded), "{seed}");
    }
}

#[test]
#[ignore = "slow"]
fn session_guarantees_match_their_definitions() {
    let (cell, seeds) = (Cell { initial: 0 }, seeds("session guarantees"));
    for level in &Level::ALL[2..] {
        let mut kept = 0;
        for seed in seeds.clone() {
            let recorded = recorded(seed);
            let expected = is_kept(*level, &recorded);
            let verdict = judged(*level, &cell, &recorded);
            let is_kept = match verdict {
                LevelVerdict::Yes(_) => true,
                LevelVerdict::No(_) => false,
                other => panic!("{other:?}"),
            };
            assert_eq!(
                is_kept,
                expected,
                "{} {seed}: {:?} {:?}",
                level.name(),
                recorded.history,
                recorded.processes
            );
            kept += u64::from(expected);
        }
        assert_both_kinds(kept, &seeds);
    }
}

/// Returns whether the engine judges the history linearizable, if the operations of each process must also stay
/// in the order in which the process called them. Verifies the orders that the engine returns.
fn is_linearizable(recorded: &Recorded<Call>) -> bool {
    let Recorded { history, processes } = recorded;
    let (cell, limits) = (Cell { initial: 0 }, Limits::default());
    match check_with(&cell, history, processes, &limits, &Attention::default()).verdict {
        Verdict::Linearizable(orders) => {
            for order in orders {
                assert_eq!(verify(&cell, history, &order, &order), Ok(()), "{order:?}");
            }
            true
        }
        Verdict::NotLinearizable(_) => false,
        Verdict::Unknown(reason) => panic!("{reason:?} without limits"),
    }
}

/// A process may call an operation at the same time at which its previous operation returned. Every
/// linearization must then keep the order of these two operations.
#[test]
fn operations_of_a_process_keep_their_order_at_equal_times() {
    let (cell, seeds) = (Cell { initial: 0 }, seeds("ties within a process"));
    let (mut kept, mut matters) = (0, 0);
    for seed in seeds.clone() {
        let recorded = recorded(seed);
        let expected = has_order_by(&cell, &recorded, Recorded::precedes);
        assert_eq!(is_linearizable(&recorded), expected, "{seed}: {recorded:?}");
        let by_time = check(&cell, &recorded.history, &Limits::default()).verdict;
        kept += u64::from(expected);
        matters += u64::from(!expected && matches!(by_time, Verdict::Linearizable(_)));
    }
    assert_both_kinds(kept, &seeds);
    assert!(matters > (seeds.end - seeds.start) / 500, "{matters}");
}

/// Minimal cores must consider the order in which each process called its operations. If all operations outside
/// the core lose their returns and results, there is still no valid order. If any operation of the core also
/// loses its return and result, there is a valid order.
#[test]
fn minimal_cores_respect_the_order_of_calls_within_each_process() {
    let cell = Cell { initial: 0 };
    let weakened_but = |recorded: &Recorded<Call>, strong: &[u32]| {
        let (mut history, mut processes) = (Vec::new(), Vec::new());
        for (place, entry) in recorded.history.iter().enumerate() {
            let is_strong = entry.is_pending() || strong.contains(&(place as u32));
            let weaker = cell.without_result(&entry.operation);
            let weaker = weaker.map(|operation| Entry::pending(entry.call, operation));
            if let Some(entry) = if is_strong { Some(entry.clone()) } else { weaker } {
                history.push(entry);
                processes.push(recorded.processes[place]);
            }
        }
        has_order_by(&cell, &Recorded { history, processes }, Recorded::precedes)
    };
    for seed in 0..ROUNDS / 4 {
        let recorded = recorded(seed);
        let Recorded { history, processes } = &recorded;
        let (limits, attention) = (Limits::default(), Attention::default());
        let verdict = check_with(&cell, history, processes, &limits, &attention).verdict;
        let Verdict::NotLinearizable(found) = verdict else { continue };
        let core = minimal_core_with(&cell, history, processes, &found, &limits, &attention);
        assert!(
            core.is_minimal && !weakened_but(&recorded, &core.operations),
            "{seed} {core:?} {recorded:?}"
        );
        for spared in &core.operations {
            let fewer: Vec<u32> =
                core.operations.iter().copied().filter(|place| place != spared).collect();
            assert!(weakened_but(&recorded, &fewer), "{seed}: {spared} of {core:?}");
        }
    }
}

/// Every linearizable history is sequentially consistent, and every sequentially consistent history
/// keeps all session guarantees.
#[test]
fn stronger_consistency_levels_imply_weaker_ones() {
    let cell = Cell { initial: 0 };
    for seed in seeds("stronger levels") {
        let recorded = recorded(seed);
        let kept = |level| matches!(judged(level, &cell, &recorded), LevelVerdict::Yes(_));
        let is_sequential = kept(Level::Sequential);
        assert!(is_sequential || !is_linearizable(&recorded), "{seed}");
        for level in &Level::ALL[2..] {
            assert!(!is_sequential || kept(*level), "{seed}: {}", level.name());
        }
    }
}

fn at(process: u32, time: u64, key: u32, access: Access) -> (u32, Entry<Call>) {
    (process, Entry::complete(time, time, Call { key, access }))
}

fn of(operations: Vec<(u32, Entry<Call>)>) -> Recorded<Call> {
    let (processes, history) = operations.into_iter().unzip();
    Recorded { history, processes }
}

/// Examples from the papers that define the levels, each with the levels that it violates.
#[test]
fn examples_from_the_papers_violate_the_expected_levels() {
    use Access::{Read, Write};
    let examples = [
        (
            "nothing but time",
            vec![at(0, 1, 0, Write(1)), at(1, 3, 0, Read(0))],
            vec![Level::Linearizable],
        ),
        (
            "store buffers",
            vec![
                at(0, 1, 0, Write(1)),
                at(1, 1, 1, Write(1)),
                at(0, 3, 1, Read(0)),
                at(1, 3, 0, Read(0)),
            ],
            vec![Level::Linearizable, Level::Sequential],
        ),
        (
            "own write lost",
            vec![at(0, 1, 0, Write(1)), at(0, 3, 0, Read(0))],
            vec![Level::Linearizable, Level::Sequential, Level::ReadYourWrites],
        ),
        (
            "back in time",
            vec![at(0, 1, 0, Write(1)), at(1, 3, 0, Read(1)), at(1, 5, 0, Read(0))],
            vec![Level::Linearizable, Level::Sequential, Level::MonotonicReads],
        ),
        (
            "answers before questions",
            vec![
                at(0, 1, 0, Read(1)),
                at(0, 3, 1, Write(1)),
                at(1, 1, 1, Read(1)),
                at(1, 3, 0, Write(1)),
            ],
            vec![Level::Linearizable, Level::Sequential, Level::WritesFollowReads],
        ),
        ("out of thin air", vec![at(0, 1, 0, Read(7))], Level::ALL.to_vec()),
    ];
    for (name, operations, broken) in examples {
        let recorded = of(operations);
        for level in Level::ALL {
            let kept = judged(level, &Cell { initial: 0 }, &recorded);
            assert_eq!(
                matches!(kept, LevelVerdict::No(_)),
                broken.contains(&level),
                "{name}: {kept:?}"
            );
        }
    }
}

/// A pending operation need not have taken effect. If no result depends on it, the history keeps every level,
/// even if the operation expects a value that was never written.
#[test]
fn unneeded_pending_operations_violate_no_level() {
    use Access::{Cas, Differs, Write};
    let pending = |process, time, access| (process, Entry::pending(time, Call { key: 0, access }));
    let histories = [
        vec![pending(1, 1, Cas(5, 6)), pending(2, 2, Cas(6, 5))],
        vec![
            pending(0, 1, Write(12)),
            pending(1, 1, Cas(12, 13)),
            at(2, 3, 0, Cas(12, 14)),
            at(3, 5, 0, Differs(0)),
        ],
    ];
    for operations in histories {
        let recorded = of(operations);
        for level in Level::ALL {
            let kept = judged(level, &Cell { initial: 0 }, &recorded);
            assert!(matches!(kept, LevelVerdict::Yes(_)), "{}: {kept:?}", level.name());
        }
    }
}

#[test]
fn session_guarantees_are_undefined_for_queues() {
    let recorded = Recorded { history: common::queues(1), processes: vec![0; 9] };
    for level in &Level::ALL[2..] {
        assert_eq!(judged(*level, &Queue, &recorded), LevelVerdict::Undefined);
    }
}

#[test]
fn a_judge_that_reaches_a_limit_gives_no_verdict() {
    let cell = Cell { initial: 0 };
    let history = common::hard(60);
    let processes: Vec<u32> = (0..history.len() as u32).collect();
    let recorded = Recorded { history, processes };
    let limits = Limits { steps: Some(5_000), ..Limits::default() };
    let Recorded { history, processes } = &recorded;
    let kept = check_level(
        Level::Sequential,
        &Opaque(cell),
        history,
        processes,
        &limits,
        &Attention::default(),
    );
    assert_eq!(kept, LevelVerdict::Unknown(Reason::Steps));
}
