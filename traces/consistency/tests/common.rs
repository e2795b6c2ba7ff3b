//! Helpers for the tests of judges: simple objects, random histories, and an oracle that tries all
//! orders.

use fastrand::Rng;
use linearize::{Access, Entry, Limits, Object, Verdict, check, minimal_core};

/// Oracle for the tests: decides whether a history is linearizable by trying all orders.
pub fn brute_force<T: Object>(object: &T, history: &[Entry<T::Operation>]) -> bool {
    let mut left: Vec<&Entry<T::Operation>> = history.iter().collect();
    can_go_on(object, &object.initial(), &mut left)
}

fn can_go_on<T: Object>(
    object: &T,
    state: &T::State,
    left: &mut Vec<&Entry<T::Operation>>,
) -> bool {
    if left.iter().all(|entry| entry.is_pending()) {
        return true;
    }
    for index in 0..left.len() {
        let entry = left[index];
        if left.iter().any(|other| other.end < entry.call) {
            continue;
        }
        if let Some(next) = object.step(state, &entry.operation) {
            left.remove(index);
            let found = can_go_on(object, &next, left);
            left.insert(index, entry);
            if found {
                return true;
            }
        }
    }
    false
}

/// Asserts that the operations in `core` are a minimal core of the history. To weaken an operation means to
/// remove its return and its result. If all operations outside a minimal core are weakened, the history still
/// has no valid order. If any operation of the core is weakened too, the history has a valid order.
pub fn assert_is_core<T: Object>(
    object: &T,
    history: &[Entry<T::Operation>],
    core: &[u32],
    seed: u64,
) {
    let weakened_but = |strong: &[u32]| -> Vec<Entry<T::Operation>> {
        let weaken = |(place, entry): (usize, &Entry<T::Operation>)| {
            if strong.contains(&(place as u32)) || entry.is_pending() {
                return Some(entry.clone());
            }
            let operation = object.without_result(&entry.operation)?;
            Some(Entry::pending(entry.call, operation))
        };
        history.iter().enumerate().filter_map(weaken).collect()
    };
    assert!(!brute_force(object, &weakened_but(core)), "not enough: {core:?}, seed {seed}");
    for spared in core {
        let fewer: Vec<u32> = core.iter().copied().filter(|place| place != spared).collect();
        assert!(brute_force(object, &weakened_but(&fewer)), "{spared} of {core:?}, seed {seed}");
    }
}

/// Returns the minimal core of a history, or `None` if the history is linearizable.
pub fn core_of<T: Object>(object: &T, history: &[Entry<T::Operation>]) -> Option<Vec<u32>> {
    let Verdict::NotLinearizable(contradiction) =
        check(object, history, &Limits::default()).verdict
    else {
        return None;
    };
    let core = minimal_core(object, history, &contradiction, &Limits::default());
    assert!(core.is_minimal);
    Some(core.operations)
}

/// An object with one register for each key.
#[derive(Clone, Copy, Debug)]
pub struct Cell {
    pub initial: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    pub key: u32,
    pub access: Access,
}

impl Object for Cell {
    type State = u32;
    type Operation = Call;

    fn initial(&self) -> u32 {
        self.initial
    }

    fn step(&self, state: &u32, call: &Call) -> Option<u32> {
        match call.access {
            Access::Nothing => Some(*state),
            Access::Read(value) => (*state == value).then_some(value),
            Access::Differs(value) => (*state != value).then_some(*state),
            Access::Write(value) => Some(value),
            Access::Cas(from, to) => (*state == from).then_some(to),
        }
    }

    fn is_read_only(&self, call: &Call) -> bool {
        call.access.is_read_only()
    }

    fn key(&self, call: &Call) -> Option<u32> {
        Some(call.key)
    }

    fn initial_value(&self) -> Option<u32> {
        Some(self.initial)
    }

    fn access(&self, call: &Call) -> Option<Access> {
        Some(call.access)
    }
}

/// A single register, which ignores the keys of the operations. The engines cannot see that it is a register,
/// so only the engine for any object can judge its histories.
pub struct Opaque(pub Cell);

impl Object for Opaque {
    type State = u32;
    type Operation = Call;

    fn initial(&self) -> u32 {
        self.0.initial
    }

    fn step(&self, state: &u32, call: &Call) -> Option<u32> {
        self.0.step(state, call)
    }
}

/// Kind of random histories of a register.
#[derive(Clone, Copy, Debug)]
pub enum Shape {
    /// Every write has a value of its own.
    Distinct,
    /// Every write has a value of its own. Many operations are compare-and-sets, each of which expects the
    /// value that another operation wrote.
    Chains,
    /// Writes have only three different values.
    Few,
    /// Writes have only three different values, and many operations are compare-and-sets.
    Swaps,
    /// Writes have only three different values, and many operations are pending.
    Pending,
    /// Most writes have a value of their own.
    Repeated,
}

impl Shape {
    pub const ALL: [Shape; 6] =
        [Shape::Distinct, Shape::Chains, Shape::Few, Shape::Swaps, Shape::Pending, Shape::Repeated];
}

/// Creates a random history of a register that holds 0 at first. Each operation takes effect at a moment
/// between its call and its return, and most operations return what the register holds at this moment. In some
/// histories, a few results are replaced by random ones.
pub fn cells(shape: Shape, seed: u64) -> Vec<Entry<Call>> {
    let mut rng = Rng::with_seed(seed);
    let length = rng.u64(1..=9);
    let width = rng.u64(1..=6);
    let lies = [0, 10, 40][rng.usize(..3)];
    let pending = if let Shape::Pending = shape { 40 } else { [0, 15][rng.usize(..2)] };
    let (mut value, mut fresh) = (0, 0);
    let mut history = Vec::new();
    for point in 0..length {
        let point = 10 + point * 2;
        fresh += 1;
        let few = rng.u32(0..3);
        let new = match shape {
            Shape::Distinct | Shape::Chains => fresh,
            Shape::Repeated if rng.u8(..3) > 0 => fresh,
            _ => few,
        };
        let swaps = if let Shape::Chains | Shape::Swaps = shape { 5 } else { 1 };
        let access = match rng.u32(0..7 + swaps) {
            0..=2 => Access::Read(value),
            3..=5 => Access::Write(new),
            6 if few != value => Access::Differs(few),
            6 => Access::Read(value),
            _ => Access::Cas(value, new),
        };
        let is_lost = rng.u32(..100) < pending;
        if !is_lost || rng.bool() {
            value = match access {
                Access::Write(to) | Access::Cas(_, to) => to,
                _ => value,
            };
        }
        let access = if rng.u32(..100) < lies { lie(access, fresh, &mut rng) } else { access };
        let call = Call { key: 0, access };
        let began = point - rng.u64(..=width);
        let entry = if is_lost {
            Entry::pending(began, call)
        } else {
            Entry::complete(began, point + rng.u64(..=width), call)
        };
        history.push(entry);
    }
    rng.shuffle(&mut history);
    history
}

fn lie(access: Access, values: u32, rng: &mut Rng) -> Access {
    let other = rng.u32(..=values);
    match access {
        Access::Read(_) => Access::Read(other),
        Access::Differs(_) => Access::Differs(other),
        Access::Cas(_, to) => Access::Cas(other, to),
        access => access,
    }
}

/// A queue of numbers. The engines cannot see that it is a queue, so only the engine for any object can judge
/// its histories.
pub struct Queue;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum QueueCall {
    Enqueue(u8),
    /// Takes this number, or finds the queue empty (`None`).
    Dequeue(Option<u8>),
    /// A dequeue whose result was not recorded: it took an unknown number, or found the queue empty.
    DequeueLost,
}

impl Object for Queue {
    type State = Vec<u8>;
    type Operation = QueueCall;

    fn initial(&self) -> Vec<u8> {
        Vec::new()
    }

    fn step(&self, state: &Vec<u8>, call: &QueueCall) -> Option<Vec<u8>> {
        let mut next = state.clone();
        match call {
            QueueCall::Enqueue(value) => next.push(*value),
            QueueCall::Dequeue(value) if state.first().copied() != *value => return None,
            _ if state.is_empty() => {}
            _ => drop(next.remove(0)),
        }
        Some(next)
    }

    fn is_read_only(&self, call: &QueueCall) -> bool {
        *call == QueueCall::Dequeue(None)
    }

    fn without_result(&self, call: &QueueCall) -> Option<QueueCall> {
        Some(match call {
            QueueCall::Enqueue(_) => *call,
            _ => QueueCall::DequeueLost,
        })
    }
}

pub fn queues(seed: u64) -> Vec<Entry<QueueCall>> {
    let mut rng = Rng::with_seed(seed);
    let width = rng.u64(1..=6);
    let lies = [0, 10, 40][rng.usize(..3)];
    let mut state = Vec::new();
    let mut history = Vec::new();
    for point in 0..rng.u64(1..=7) {
        let point = 10 + point * 2;
        let call = if rng.bool() {
            QueueCall::Enqueue(rng.u8(..3))
        } else {
            QueueCall::Dequeue(state.first().copied())
        };
        state = Queue.step(&state, &call).expect("it is what the queue says");
        let is_lie = rng.u32(..100) < lies;
        let call = match call {
            QueueCall::Dequeue(_) if is_lie => QueueCall::Dequeue(Some(rng.u8(..3))),
            call => call,
        };
        let began = point - rng.u64(..=width);
        history.push(if rng.u32(..10) == 0 {
            let call = Queue.without_result(&call).unwrap_or(call);
            Entry::pending(began, call)
        } else {
            Entry::complete(began, point + rng.u64(..=width), call)
        });
    }
    rng.shuffle(&mut history);
    history
}

/// Creates a history of many concurrent writes, followed by a read of a value that was never written. A search
/// that does not know about registers tries every order of the writes before it finds the violation.
pub fn hard(length: u64) -> Vec<Entry<Call>> {
    let on = |access| Call { key: 0, access };
    let writes = (0..length).map(|index| {
        let value = if index % 2 == 0 { index as u32 } else { 1 };
        Entry::complete(index / 20, 100 + index / 20, on(Access::Write(value)))
    });
    let mut history: Vec<_> = writes.collect();
    history.push(Entry::complete(1_000, 1_001, on(Access::Read(u32::MAX))));
    history
}
