//! Checks histories of a model's clients against consistency levels that are weaker than linearizability.
//! The judge is the one that `quorate validate --level` uses for recordings.

use std::hash::Hash;

use linearize::Object;
use linearize::{Access, Attention, Entry, Level, LevelVerdict, Limits, check_level};

use registry::register_histories::{Call, History, Operation};

/// A single register whose values are numbers, and which holds 0 at first.
struct Register;

impl Object for Register {
    type State = u32;
    type Operation = Access;

    fn initial(&self) -> u32 {
        0
    }

    fn step(&self, value: &u32, access: &Access) -> Option<u32> {
        access.step(*value)
    }

    fn is_read_only(&self, access: &Access) -> bool {
        access.is_read_only()
    }

    fn initial_value(&self) -> Option<u32> {
        Some(0)
    }

    fn access(&self, access: &Access) -> Option<Access> {
        Some(*access)
    }
}

/// Returns whether `history` satisfies the consistency level `level`. `client` receives the number that
/// identifies an operation in the history, and returns the client that called the operation; operations without
/// a client are ignored. `number` converts a value of the register into a number, where 0 is the initial value
/// of the register.
pub fn satisfies<V: Clone + Ord + Hash>(
    history: &History<V>,
    level: Level,
    client: impl Fn(u8) -> Option<u8>,
    number: impl Fn(&V) -> u32,
) -> bool {
    let (mut entries, mut processes) = (Vec::new(), Vec::new());
    for Operation { name, call, called, returned } in history.operations() {
        let Some(process) = client(name) else { continue };
        let access = match (call, returned) {
            (Call::Put(value), _) => Access::Write(number(value)),
            (Call::Get, Some((_, read))) => Access::Read(read.map_or(0, &number)),
            // A get that has not returned has no result, and therefore cannot violate any level.
            (Call::Get, None) => continue,
        };
        let called = 2 * called as u64;
        entries.push(match returned {
            Some((returned, _)) => Entry::complete(called, 2 * returned as u64 + 1, access),
            None => Entry::pending(called, access),
        });
        processes.push(u32::from(process));
    }
    let (limits, attention) = (Limits::default(), Attention::default());
    let kept = check_level(level, &Register, &entries, &processes, &limits, &attention);
    matches!(kept, LevelVerdict::Yes(_))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the names of all levels that `history` satisfies. Client 1 calls the operations 10 to 19,
    /// client 2 the operations 20 to 29; operations below 10 belong to no client.
    fn kept(history: &History<u8>) -> Vec<&'static str> {
        let client = |name: u8| (name / 10 > 0).then_some(name / 10);
        let kept = |level: &Level| satisfies(history, *level, client, |value| (*value).into());
        Level::ALL.into_iter().filter(kept).map(Level::name).collect()
    }

    #[test]
    fn sequential_consistency_allows_stale_reads_but_not_of_ones_own_writes() {
        let mut stale = History::default();
        stale.call(10, Call::Put(7));
        stale.returns(10, None);
        let mut own = stale.clone();
        stale.call(20, Call::Get);
        stale.returns(20, None);
        assert_eq!(kept(&stale), Level::ALL[1..].iter().map(|l| l.name()).collect::<Vec<_>>());
        own.call(11, Call::Get);
        own.returns(11, None);
        assert_eq!(kept(&own), ["monotonic-reads", "monotonic-writes", "writes-follow-reads"]);
    }

    #[test]
    fn reading_an_older_value_after_a_newer_one_breaks_monotonic_reads() {
        let mut history = History::default();
        // The put of 0 belongs to no client, and is ignored. If a client had written 0, a weak level could
        // order that write after the put of 7, and the second read would be allowed.
        history.call(0, Call::Put(0));
        history.returns(0, None);
        history.call(10, Call::Put(7));
        for (name, read) in [(20, 7), (21, 0)] {
            history.call(name, Call::Get);
            history.returns(name, Some(read));
        }
        assert_eq!(kept(&history), ["read-your-writes", "monotonic-writes", "writes-follow-reads"]);
    }
}
