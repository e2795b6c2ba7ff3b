//! Generates the operations that clients call. The module is the same for all systems. The caller passes the
//! time, because a simulated cluster has a virtual time.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use crate::Object;
use crate::bank::Transfer;
use crate::streams;
use crate::transaction::{STEPS, Step, Transaction, TransactionKeys};

/// Time in nanoseconds after which a key is replaced by a new one. Otherwise, a key would have too many
/// operations to check whether they are linearizable.
const LIFE_OF_A_KEY: u64 = 5_000_000_000;

/// Approximate number of operations on a register or a set. Many more would be hard to check.
const OPERATIONS_OF_A_KEY: u64 = 200;

/// The same for a queue, for which operations with unknown outcomes make the check much harder.
const OPERATIONS_OF_A_QUEUE: u64 = 50;

impl Object {
    /// Returns the call that shows the state of an object.
    pub(crate) fn observation(self) -> Call {
        match self {
            Object::Register => Call::Read,
            Object::Set => Call::Elements,
            Object::Queue => Call::Dequeue,
            Object::UniqueIds => Call::Generate,
            Object::Bank => Call::Balances,
        }
    }
}

/// An operation and the key on which it is called.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Request {
    /// Number of the key. Operations on different keys do not influence each other. A transaction has
    /// its keys in its steps, and this is the first of them.
    pub key: u64,
    /// Operation with its arguments.
    pub call: Call,
}

impl Request {
    pub(crate) fn of_transaction(transaction: Transaction) -> Request {
        Request { key: transaction.steps[0].key, call: Call::Transaction(transaction) }
    }

    /// Returns the keys that the operation may change.
    pub(crate) fn changed_keys(&self) -> impl Iterator<Item = u64> {
        let (key, steps) = match &self.call {
            Call::Transaction(transaction) => (None, &transaction.steps[..]),
            call => ((!call.is_read()).then_some(self.key), &[][..]),
        };
        steps.iter().filter(|step| step.change.is_some()).map(|step| step.key).chain(key)
    }

    /// Whether the operation is a write that has succeeded with this outcome.
    pub(crate) fn is_acknowledged_by(&self, outcome: &Outcome) -> bool {
        match outcome {
            Outcome::Ok(Returned::Nothing | Returned::Steps(_), _) => !self.call.is_read(),
            Outcome::Ok(..) => self.call == Call::Generate,
            Outcome::Failed(..) | Outcome::Unknown(_) => false,
        }
    }
}

/// An operation with its arguments.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Call {
    /// Reads a register.
    Read,
    /// Writes a register.
    Write(i64),
    /// Compare-and-set of a register: the first value is expected, the second one is new.
    Cas(i64, i64),
    /// Adds an element to a set.
    Add(i64),
    /// Reads all elements of a set.
    Elements,
    /// Adds a value to the end of a queue.
    Enqueue(i64),
    /// Removes the first value of a queue.
    Dequeue,
    /// Returns a number that no other such call returns.
    Generate,
    /// Moves money in the bank. It fails if the paying account has too little.
    Transfer(Transfer),
    /// Reads the balances of all accounts of the bank.
    Balances,
    /// Removes a register. Recordings show this as a write of null. Only built-in systems get this call.
    Delete,
    /// Runs several steps at once. Only built-in systems get this call.
    Transaction(Transaction),
}

impl Call {
    /// Returns the name of the operation in recordings.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Call::Read | Call::Elements | Call::Balances => "read",
            Call::Generate => "generate",
            Call::Transfer(_) => "transfer",
            Call::Write(_) | Call::Delete => "write",
            Call::Transaction(_) => "txn",
            Call::Cas(..) => "cas",
            Call::Add(_) => "add",
            Call::Enqueue(_) => "enqueue",
            Call::Dequeue => "dequeue",
        }
    }

    /// Whether the operation never changes the object.
    #[must_use]
    pub fn is_read(self) -> bool {
        match self {
            Call::Transaction(transaction) => transaction.is_read(),
            call => matches!(call, Call::Read | Call::Elements | Call::Balances),
        }
    }
}

/// Result of an operation, as far as the client knows. Some systems also return the version of the object
/// that the operation wrote or read, which is the `Option<u64>`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// The operation took effect. The fields are its return value, and the version of the object.
    Ok(Returned, Option<u64>),
    /// A compare-and-set had no effect, because it found another value. The fields are this value, or
    /// [`Returned::Nothing`] if the system does not return it, and the version of the object. A transfer for which
    /// there is too little money fails likewise.
    Failed(Returned, Option<u64>),
    /// The client does not know whether the operation took effect. The text is the error that the client
    /// received instead of an answer.
    Unknown(String),
}

/// Return value of an operation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Returned {
    /// No value, as for a write.
    Nothing,
    /// The object has no value: a register that was never written, or an empty queue.
    Absent,
    /// A single value.
    Number(i64),
    /// All elements of a set, or the balances of a bank.
    Numbers(Vec<i64>),
    /// The result of each step of a transaction that has committed.
    Steps(Vec<Returned>),
}

impl Returned {
    /// Returns the value as JSON, or `None` if there is none.
    pub(crate) fn json(&self) -> Option<String> {
        match self {
            Returned::Nothing | Returned::Steps(_) => None,
            Returned::Absent => Some("null".to_owned()),
            Returned::Number(value) => Some(value.to_string()),
            Returned::Numbers(values) => {
                let values: Vec<_> = values.iter().map(i64::to_string).collect();
                Some(format!("[{}]", values.join(",")))
            }
        }
    }
}

impl From<Option<i64>> for Returned {
    fn from(value: Option<i64>) -> Returned {
        value.map_or(Returned::Absent, Returned::Number)
    }
}

/// The operations that a client calls: only reads, only writes, or both.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Both,
    Reads,
    Writes,
}

/// Generator of the operations of one client.
#[derive(Debug)]
pub(crate) struct Workload {
    random: fastrand::Rng,
    object: Object,
    role: Role,
    pub(crate) reads_in_ten: u8,
    pub(crate) has_cas: bool,
    /// Number of keys that are in use at the same time.
    keys: u64,
    /// Value that this client will write next.
    next: i64,
    /// Difference between two successive values of a client, which is the number of clients. Each client has
    /// another first value, so all values are unique.
    step: i64,
    /// Last value that this client has seen of each key.
    seen: BTreeMap<u64, i64>,
}

impl Workload {
    pub(crate) fn new(
        object: Object,
        role: Role,
        (client, clients): (usize, usize),
        rate: u32,
        seed: u64,
    ) -> Workload {
        Workload {
            random: stream(seed, streams::WORKLOADS + client as u64),
            object,
            role,
            reads_in_ten: 5,
            has_cas: true,
            keys: keys_at_a_time(object, rate),
            next: client as i64 + 1,
            step: clients as i64,
            seen: BTreeMap::new(),
        }
    }

    /// Returns a workload of plain writes, whose values none of the `earlier` operations can have.
    pub(crate) fn of_final_writes(plan: &crate::Plan, earlier: u64) -> Workload {
        let crate::Plan { object, clients, rate, seed, .. } = *plan;
        // An operation that is still open is not counted yet, and a transaction takes a value for each step.
        let used = (earlier + 1) * clients as u64 * STEPS as u64;
        let workload = Workload::new(object, Role::Writes, (clients, 1), rate, seed);
        Workload { has_cas: false, next: used as i64 + 1, ..workload }
    }

    /// Returns the next operation, which is a transaction if `keys` is given. `now` is in nanoseconds since the
    /// beginning.
    pub(crate) fn next(&mut self, keys: Option<TransactionKeys>, now: u64) -> Request {
        if let Some(keys) = keys {
            return Request::of_transaction(Transaction { keys, steps: self.next_steps(now) });
        }
        let key = if self.object.has_many_keys() { self.key(now) } else { 0 };
        if self.seen.len() as u64 > 4 * self.keys {
            self.seen.retain(|known, _| *known + self.keys >= key);
        }
        let roll = self.random.u8(0..10);
        let is_read = self.reads_if(roll < self.reads_in_ten);
        let call = match self.object {
            Object::Register if is_read => Call::Read,
            Object::Register => match self.seen.get(&key).copied() {
                Some(expected) if roll >= 8 && self.has_cas => Call::Cas(expected, self.value()),
                _ => Call::Write(self.value()),
            },
            Object::Set if is_read => Call::Elements,
            Object::Set => Call::Add(self.value()),
            Object::Queue if is_read => Call::Dequeue,
            Object::Queue => Call::Enqueue(self.value()),
            Object::UniqueIds => Call::Generate,
            Object::Bank if is_read => Call::Balances,
            Object::Bank => Call::Transfer(Transfer::random(&mut self.random)),
        };
        Request { key, call }
    }

    /// Returns the steps of the next transaction. A third of the
    /// transactions only read. In the others, the last step and half of the earlier ones change a key.
    fn next_steps(&mut self, now: u64) -> [Step; STEPS] {
        let wants_reads = self.random.u8(0..3) == 0;
        let is_read = self.reads_if(wants_reads);
        let mut changed = Vec::new();
        std::array::from_fn(|index| {
            let key = self.key(now);
            let is_change =
                !is_read && (index == STEPS - 1 || self.random.bool()) && !changed.contains(&key);
            changed.extend(is_change.then_some(key));
            Step { key, change: is_change.then(|| self.value()) }
        })
    }

    /// Chooses one of the keys that are in use now. The keys are replaced one after the other and not all at once, so
    /// there are always keys that already have a value.
    fn key(&mut self, now: u64) -> u64 {
        let place = self.random.u64(0..self.keys);
        let life = (now + place * LIFE_OF_A_KEY / self.keys) / LIFE_OF_A_KEY;
        life * self.keys + place
    }

    /// Whether the next operation is a read. `is_wanted` decides for a client that both reads and writes.
    fn reads_if(&self, is_wanted: bool) -> bool {
        self.role == Role::Reads || self.role == Role::Both && is_wanted
    }

    /// Remembers the value of a key, so that a later compare-and-set expects a value that the key may still
    /// have.
    pub(crate) fn learn(&mut self, request: &Request, outcome: &Outcome) {
        let value = match (request.call, outcome) {
            (
                _,
                Outcome::Ok(Returned::Number(value), _)
                | Outcome::Failed(Returned::Number(value), _),
            ) => Some(*value),
            (Call::Write(value) | Call::Cas(_, value), Outcome::Ok(..)) => Some(value),
            _ => None,
        };
        if let Some(value) = value {
            self.seen.insert(request.key, value);
        }
    }

    fn value(&mut self) -> i64 {
        let value = self.next;
        self.next += self.step;
        value
    }
}

fn keys_at_a_time(object: Object, rate: u32) -> u64 {
    let of_a_key = match object {
        Object::Queue => OPERATIONS_OF_A_QUEUE,
        Object::Register | Object::Set => OPERATIONS_OF_A_KEY,
        Object::UniqueIds | Object::Bank => return 1,
    };
    (u64::from(rate) * (LIFE_OF_A_KEY / 1_000_000_000) / of_a_key).max(1)
}

/// Returns a number that is greater than every key that clients use within `duration`.
pub(crate) fn keys(object: Object, rate: u32, duration: Duration) -> u64 {
    let lives = duration.as_nanos() as u64 / LIFE_OF_A_KEY + 2;
    lives * keys_at_a_time(object, rate)
}

pub(crate) fn pick<T: Copy>(random: &mut fastrand::Rng, among: &[T]) -> T {
    among[random.usize(..among.len())]
}

/// Draws from a range above 0, so that each doubling is about equally likely.
pub(crate) fn of_any_magnitude(random: &mut fastrand::Rng, range: RangeInclusive<u64>) -> u64 {
    let (least, most) = range.into_inner();
    let floor = least << random.u32(..=(most / least).ilog2());
    random.u64(floor..=most.min(2 * floor - 1))
}

/// Returns a random generator that depends only on `seed` and `number`. Different numbers give independent
/// generators.
pub(crate) fn stream(seed: u64, number: u64) -> fastrand::Rng {
    let mut root = fastrand::Rng::with_seed(seed ^ number.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    fastrand::Rng::with_seed(root.u64(..))
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use super::*;

    #[test]
    fn values_are_unique_and_keys_rotate() {
        let mut values = BTreeSet::new();
        let mut of_a_key = BTreeMap::new();
        let (clients, rate) = (4, 400);
        for client in 0..clients {
            let mut workload =
                Workload::new(Object::Register, Role::Both, (client, clients), rate, 7);
            for index in 0..5_000_u64 {
                let now = index * 1_000_000_000 * clients as u64 / u64::from(rate);
                let request = workload.next(None, now);
                *of_a_key.entry(request.key).or_insert(0) += 1;
                if let Call::Write(value) | Call::Cas(_, value) = request.call {
                    assert!(values.insert(value), "{value} is there twice");
                }
                workload.learn(&request, &Outcome::Ok(Returned::Number(9_999_999), None));
            }
        }
        let duration = Duration::from_secs(5_000 * clients as u64 / u64::from(rate));
        let last = of_a_key.keys().max().expect("keys");
        let all = keys(Object::Register, rate, duration);
        assert!(*last < all && all < last + 20, "{last} of {all}");
        let most = of_a_key.values().max().expect("keys");
        assert!(*most < 400, "a key sees {most} operations");
    }
}
