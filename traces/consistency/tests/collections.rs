//! Compares the engines for queues, stacks, priority queues and sets, and for registers with
//! versions, with a search through all permutations.

use std::collections::BTreeSet;

use crate::common::{Call, Cell, Shape, brute_force, cells};
use fastrand::Rng;
use linearize::{
    Access, Discipline, Engine, Entry, Growth, Limits, Object, Transfer, Verdict, check, check_by,
    minimal_core, verify,
};

/// Number of random histories of each kind.
const ROUNDS: u64 = if cfg!(feature = "long") { 3_000_000 } else { 15_000 };

/// A queue, a stack or a priority queue. The [`Discipline`] decides which element is taken first.
#[derive(Clone, Copy, Debug)]
struct Store(Discipline);

impl Store {
    fn take(self, state: &mut Vec<u32>) -> Option<u32> {
        let least = || state.iter().enumerate().min_by_key(|(_, element)| **element);
        let place = match self.0 {
            Discipline::Queue => 0,
            Discipline::Stack => state.len().wrapping_sub(1),
            Discipline::Least => least().map_or(0, |(place, _)| place),
        };
        (place < state.len()).then(|| state.remove(place))
    }
}

impl Object for Store {
    type State = Vec<u32>;
    type Operation = Transfer;

    fn initial(&self) -> Vec<u32> {
        Vec::new()
    }

    fn step(&self, state: &Vec<u32>, call: &Transfer) -> Option<Vec<u32>> {
        let mut next = state.clone();
        let is_right = match *call {
            Transfer::Put(element) => {
                next.push(element);
                true
            }
            Transfer::Take(element) => self.take(&mut next) == Some(element),
            Transfer::Empty => self.take(&mut next).is_none(),
            Transfer::Lost => {
                self.take(&mut next);
                true
            }
        };
        is_right.then_some(next)
    }

    fn without_result(&self, call: &Transfer) -> Option<Transfer> {
        Some(if let Transfer::Put(_) = call { *call } else { Transfer::Lost })
    }

    fn discipline(&self) -> Option<Discipline> {
        Some(self.0)
    }

    fn transfer(&self, call: &Transfer) -> Option<Transfer> {
        Some(*call)
    }

    fn priority(&self, call: &Transfer) -> Option<i64> {
        if let Transfer::Put(element) = call { Some(i64::from(*element) - 4) } else { None }
    }
}

/// Seeds from this one on create histories that may put an element twice.
const REPEATED: u64 = 1 << 40;

/// Creates a random history of a store. For one seed in three, some operations are pending.
fn transfers(store: Store, seed: u64) -> Vec<Entry<Transfer>> {
    let pending = [0, 0, 15][seed as usize % 3];
    with_pending(store, pending, seed)
}

/// Creates a random history of a store, in which `pending` percent of the operations are pending. In
/// some histories, a few results are wrong.
fn with_pending(store: Store, pending: u32, seed: u64) -> Vec<Entry<Transfer>> {
    let mut rng = Rng::with_seed(seed);
    let (width, length) = (rng.u64(1..=8), rng.u64(1..=8));
    let lies = [0, 10, 40][rng.usize(..3)];
    let mut elements: Vec<u32> = (0..9).collect();
    rng.shuffle(&mut elements);
    if seed >= REPEATED {
        elements.iter_mut().for_each(|element| *element %= 2 + seed as u32 % 5);
    }
    let mut state = Vec::new();
    let (mut put, mut history) = (Vec::new(), Vec::new());
    for point in 0..length {
        let point = 20 + point * 2;
        let is_put = rng.u8(..5) < 3;
        let mut call = if is_put {
            let element = elements.pop().expect("there are enough");
            state.push(element);
            put.push(element);
            Transfer::Put(element)
        } else {
            store.take(&mut state).map_or(Transfer::Empty, Transfer::Take)
        };
        if !is_put && rng.u32(..100) < lies {
            call = match rng.u8(..4) {
                0 => Transfer::Empty,
                _ => put.get(rng.usize(..=put.len())).map_or(call, |&e| Transfer::Take(e)),
            };
        }
        let began = point - rng.u64(..=width);
        history.push(if rng.u32(..100) < pending {
            Entry::pending(began, store.without_result(&call).unwrap_or(call))
        } else {
            Entry::complete(began, point + rng.u64(..=width), call)
        });
    }
    rng.shuffle(&mut history);
    history
}

/// Asserts that an engine agrees with the oracle, and that the order it returns is valid. Returns
/// whether the history is linearizable, or `None` if the engine cannot judge it.
fn judge_by<T: Object>(
    engine: Engine,
    object: &T,
    history: &[Entry<T::Operation>],
    seed: u64,
) -> Option<bool>
where
    T::Operation: std::fmt::Debug,
{
    let verdict = check_by(engine, object, history, &Limits::default())?;
    let expected = brute_force(object, history);
    let told = format!("{} on history {seed}: {history:?}", engine.name());
    match verdict {
        Verdict::Linearizable(orders) => {
            assert!(expected, "there is no order, says the oracle; {told}");
            let members: Vec<u32> = (0..history.len() as u32).collect();
            assert_eq!(verify(object, history, &members, &orders[0]), Ok(()), "{orders:?} {told}");
        }
        Verdict::NotLinearizable(_) => assert!(!expected, "there is an order; {told}"),
        Verdict::Unknown(reason) => panic!("{reason:?} without limits; {told}"),
    }
    Some(expected)
}

/// Asserts that an engine could judge most histories, and that both verdicts occurred.
fn assert_judged(verdicts: &[Option<bool>]) {
    let count = |wanted| verdicts.iter().filter(|verdict| **verdict == Some(wanted)).count();
    let (yes, no) = (count(true), count(false));
    assert!(yes + no > verdicts.len() / 2, "{yes} and {no} of {}", verdicts.len());
    assert!(yes.min(no) > verdicts.len() / 50, "{yes} and {no} of {}", verdicts.len());
}

#[test]
fn verdicts_on_queues_of_distinct_elements_agree_with_brute_force() {
    let queue = Store(Discipline::Queue);
    let judged =
        (0..ROUNDS).map(|seed| judge_by(Engine::Queue, &queue, &transfers(queue, seed), seed));
    assert_judged(&judged.collect::<Vec<_>>());
}

#[test]
fn verdicts_on_stacks_of_distinct_elements_agree_with_brute_force() {
    let stack = Store(Discipline::Stack);
    let judged =
        (0..ROUNDS).map(|seed| judge_by(Engine::Stack, &stack, &transfers(stack, seed), seed));
    assert_judged(&judged.collect::<Vec<_>>());
}

#[test]
fn verdicts_on_priority_queues_of_distinct_elements_agree_with_brute_force() {
    let queue = Store(Discipline::Least);
    let judge = |seed| judge_by(Engine::PriorityQueue, &queue, &transfers(queue, seed), seed);
    assert_judged(&Vec::from_iter((0..ROUNDS).map(judge)));
}

/// Each such history gets a verdict from one of the two engines for queues.
#[test]
fn verdicts_on_queues_with_repeated_elements_agree_with_brute_force() {
    let queue = Store(Discipline::Queue);
    let mut verdicts = Vec::new();
    for seed in REPEATED..REPEATED + ROUNDS {
        let history = transfers(queue, seed);
        if judge_by(Engine::Queue, &queue, &history, seed).is_none() {
            verdicts.push(judge_by(Engine::QueuePairs, &queue, &history, seed));
        }
    }
    assert!(!verdicts.contains(&None));
    assert_judged(&verdicts);
}

/// Tests histories with pending takes, for which an engine has to find out which elements they took.
/// The engine for queues must always succeed, and the others in most histories.
#[test]
fn verdicts_on_histories_with_pending_takes_agree_with_brute_force() {
    for (discipline, engine) in [
        (Discipline::Queue, Engine::Queue),
        (Discipline::Stack, Engine::Stack),
        (Discipline::Least, Engine::PriorityQueue),
    ] {
        let store = Store(discipline);
        let is_queue = discipline == Discipline::Queue;
        let (mut verdicts, mut silences) = (Vec::new(), 0);
        for seed in 0..ROUNDS {
            let history = with_pending(store, 20, seed);
            let lost = history.iter().filter(|entry| entry.operation == Transfer::Lost).count();
            if lost == 0 {
                continue;
            }
            verdicts.push(judge_by(engine, &store, &history, seed));
            silences += usize::from(verdicts.last() == Some(&None));
        }
        assert_judged(&verdicts);
        assert!(silences <= if is_queue { 0 } else { verdicts.len() / 20 }, "{silences}");
    }
}

#[test]
fn verdicts_on_stores_with_repeated_elements_agree_with_brute_force() {
    for discipline in [Discipline::Queue, Discipline::Stack, Discipline::Least] {
        let store = Store(discipline);
        for seed in (0..ROUNDS / 5).chain(REPEATED..REPEATED + ROUNDS) {
            let history = transfers(store, seed);
            let verdict = check(&store, &history, &Limits::default()).verdict;
            let is_linearizable = matches!(verdict, Verdict::Linearizable(_));
            assert_eq!(is_linearizable, brute_force(&store, &history), "{discipline:?} {seed}");
        }
    }
}

/// Creates a correct history of eight clients, in which one outcome in fifty is unknown. `element` gets the index of a put.
fn long_history(
    store: Store,
    seed: u64,
    element: fn(&mut Rng, u32) -> u32,
) -> Vec<Entry<Transfer>> {
    let (mut rng, mut state) = (Rng::with_seed(seed), Vec::new());
    let operation = |index: u32| {
        let call = if rng.u8(..100) < 52 {
            Transfer::Put(*state.push_mut(element(&mut rng, index)))
        } else {
            store.take(&mut state).map_or(Transfer::Empty, Transfer::Take)
        };
        let point = 100 + u64::from(index) * 10;
        match (point - rng.u64(..80), rng.u8(..50)) {
            (began, 0) => Entry::pending(began, store.without_result(&call).unwrap_or(call)),
            (began, _) => Entry::complete(began, point + rng.u64(..80), call),
        }
    };
    (0..4_000).map(operation).collect()
}

/// Returns the verdict of the engines if they get a few steps for each operation. An order is verified.
fn in_linear_time(store: Store, history: &[Entry<Transfer>]) -> Option<bool> {
    let limits = Limits { steps: Some(10 * history.len() as u64), ..Limits::default() };
    match check(&store, history, &limits).verdict {
        Verdict::Linearizable(orders) => {
            let members = Vec::from_iter(0..history.len() as u32);
            assert_eq!(verify(&store, history, &members, &orders[0]), Ok(()));
            Some(true)
        }
        Verdict::NotLinearizable(_) => Some(false),
        Verdict::Unknown(_) => None,
    }
}

#[test]
fn long_histories_with_unknown_outcomes_need_a_few_steps_for_each_operation() {
    for discipline in [Discipline::Queue, Discipline::Stack, Discipline::Least] {
        let store = Store(discipline);
        for seed in 0..20 {
            let mut history =
                long_history(store, seed, |rng, index| rng.u32(..1 << 16) << 16 | index);
            assert_eq!(in_linear_time(store, &history), Some(true), "{discipline:?} {seed}");
            // Without most of the lost takes, elements have vanished.
            let mut lost = 0..;
            history.retain(|entry| entry.operation != Transfer::Lost || lost.next() == Some(0));
            assert_eq!(in_linear_time(store, &history), Some(false), "{discipline:?} {seed}");
        }
    }
}

#[test]
fn a_long_queue_with_five_values_needs_a_few_steps_for_each_operation() {
    let queue = Store(Discipline::Queue);
    for seed in 0..20 {
        let history = long_history(queue, seed, |rng, _| rng.u32(..5));
        assert_eq!(in_linear_time(queue, &history), Some(true), "{seed}");
    }
}

#[test]
fn a_few_repeated_elements_do_not_slow_a_long_history_down() {
    for discipline in [Discipline::Stack, Discipline::Least] {
        let store = Store(discipline);
        for seed in 0..10 {
            let history = long_history(store, seed, |rng, _| rng.u32(..100_000));
            assert_eq!(in_linear_time(store, &history), Some(true), "{discipline:?} {seed}");
        }
    }
}

/// Tests minimal cores that consist of all operations on a few elements. These operations have no valid
/// order. If the operations on any one of the elements are left out, there is a valid order.
#[test]
fn no_element_can_be_left_out_of_a_minimal_core() {
    let mut cores = 0;
    for discipline in [Discipline::Queue, Discipline::Stack, Discipline::Least] {
        let store = Store(discipline);
        for seed in 0..ROUNDS / 10 {
            let history = transfers(store, seed);
            let Verdict::NotLinearizable(contradiction) =
                check(&store, &history, &Limits::default()).verdict
            else {
                continue;
            };
            let core = minimal_core(&store, &history, &contradiction, &Limits::default());
            assert!(core.is_minimal);
            if !core.is_by_element {
                continue;
            }
            cores += 1;
            // Every history that is tested below includes all pending takes, because each of them may have
            // taken any element.
            let lost = history.iter().filter(|entry| entry.operation == Transfer::Lost);
            let only = |places: &[u32]| -> Vec<Entry<Transfer>> {
                let core = places.iter().map(|&place| &history[place as usize]);
                core.chain(lost.clone()).cloned().collect()
            };
            assert!(!brute_force(&store, &only(&core.operations)), "not enough, {seed}");
            let element = |place: u32| match history[place as usize].operation {
                Transfer::Put(element) | Transfer::Take(element) => (element, 0),
                _ => (u32::MAX, place),
            };
            let elements: BTreeSet<_> = core.operations.iter().map(|&p| element(p)).collect();
            for spared in elements {
                let fewer: Vec<u32> =
                    core.operations.iter().copied().filter(|&p| element(p) != spared).collect();
                assert!(brute_force(&store, &only(&fewer)), "{spared:?} can be spared, {seed}");
            }
        }
    }
    assert!(cores > ROUNDS / 100, "{cores}");
}

/// A set that only grows: clients add elements, and read all elements together.
struct Grown;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum GrownCall {
    Add(u32),
    Read(Vec<u32>),
}

impl Object for Grown {
    type State = BTreeSet<u32>;
    type Operation = GrownCall;

    fn initial(&self) -> BTreeSet<u32> {
        BTreeSet::new()
    }

    fn step(&self, state: &BTreeSet<u32>, call: &GrownCall) -> Option<BTreeSet<u32>> {
        let mut next = state.clone();
        match call {
            GrownCall::Add(element) => drop(next.insert(*element)),
            GrownCall::Read(elements) if !elements.iter().eq(state) => return None,
            GrownCall::Read(_) => {}
        }
        Some(next)
    }

    fn is_read_only(&self, call: &GrownCall) -> bool {
        matches!(call, GrownCall::Read(_))
    }

    fn growth<'a>(&self, call: &'a GrownCall) -> Option<Growth<'a>> {
        Some(match call {
            GrownCall::Add(element) => Growth::Add(*element),
            GrownCall::Read(elements) => Growth::Read(elements),
        })
    }
}

fn growing(is_repeated: bool, seed: u64) -> Vec<Entry<GrownCall>> {
    let mut rng = Rng::with_seed(seed);
    let (width, length) = (rng.u64(1..=8), rng.u64(1..=8));
    let lies = [0, 0, 30][rng.usize(..3)];
    let mut state = BTreeSet::new();
    let mut history = Vec::new();
    for point in 0..length {
        let call = if rng.bool() {
            let element = if is_repeated { rng.u32(..3) } else { point as u32 };
            state.insert(element);
            GrownCall::Add(element)
        } else {
            let mut seen = state.clone();
            if rng.u32(..100) < lies {
                let other = rng.u32(..8);
                if !seen.remove(&other) {
                    seen.insert(other);
                }
            }
            GrownCall::Read(seen.into_iter().collect())
        };
        let point = 20 + point * 2;
        let began = point - rng.u64(..=width);
        history.push(if rng.u8(..10) == 0 {
            Entry::pending(began, call)
        } else {
            Entry::complete(began, point + rng.u64(..=width), call)
        });
    }
    rng.shuffle(&mut history);
    history
}

#[test]
fn verdicts_on_growing_sets_agree_with_brute_force() {
    for is_repeated in [false, true] {
        let mut verdicts = Vec::new();
        for seed in 0..ROUNDS {
            let history = growing(is_repeated, seed);
            verdicts.push(judge_by(Engine::Growing, &Grown, &history, seed));
            // Three operations are enough to show any violation, for example: an element is added, then a
            // second one, and a read returns only the second one.
            if let Verdict::NotLinearizable(contradiction) =
                check(&Grown, &history, &Limits::default()).verdict
            {
                let core = minimal_core(&Grown, &history, &contradiction, &Limits::default());
                assert!(core.is_minimal && core.operations.len() <= 3, "{seed}: {core:?}");
            }
        }
        assert_judged(&verdicts);
    }
}

/// The test gives the writes versions in the order of their calls. The writes often took effect in another
/// order, and some versions are wrong on purpose. The engine must therefore verify the order of the versions,
/// and return no verdict if this order is not valid.
#[test]
fn a_wrong_order_of_versions_gives_no_wrong_verdict() {
    let cell = Cell { initial: 0 };
    let (mut orders, mut silences) = (0, 0);
    for seed in 0..ROUNDS {
        let mut rng = Rng::with_seed(seed);
        let mut history: Vec<Entry<Call>> = cells(Shape::Few, seed);
        let mut by_end: Vec<usize> = (0..history.len()).collect();
        by_end.sort_by_key(|&place| (history[place].call, history[place].end));
        let mut version = 1;
        for place in by_end {
            let is_write =
                matches!(history[place].operation.access, Access::Write(_) | Access::Cas(..));
            version += u64::from(is_write);
            let wrong = u64::from(rng.u8(..20) == 0);
            history[place].version = if rng.u8(..10) == 0 { 0 } else { version + wrong };
        }
        match judge_by(Engine::Versions, &cell, &history, seed) {
            Some(is_linearizable) => {
                assert!(is_linearizable, "{seed}");
                orders += 1;
            }
            None => silences += 1,
        }
        let verdict = check(&cell, &history, &Limits::default()).verdict;
        let is_linearizable = matches!(verdict, Verdict::Linearizable(_));
        assert_eq!(is_linearizable, brute_force(&cell, &history), "{seed}");
    }
    assert!(orders > ROUNDS / 50 && silences > ROUNDS / 50, "{orders} and {silences}");
}
