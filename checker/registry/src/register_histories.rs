//! Histories of a register as the clients of a model see them, and an exact judge of linearizability.
//!
//! A history is linearizable (Herlihy and Wing, TOPLAS 1990) if its operations can be put in an order in
//! which each takes effect at one moment between its call and its return, and in which a register returns
//! the results that clients saw. An operation without a return may have taken effect or not.
//!
//! The judge tries every order. That is exact, and fast enough for the few operations of a model. For long
//! histories from real systems, the crate `linearize` has faster engines.

use std::cell::Cell;
use std::collections::HashSet;
use std::hash::Hash;

use checker::system::{CONTRADICTS_ITSELF, Place, Witness};
use serde::Serialize;

/// An operation of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Call<V> {
    /// Writes this value to the register.
    Put(V),
    /// Reads the register.
    Get,
}

/// The kind of register that a history is judged against.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Register {
    /// Each put replaces the value.
    ReadWrite,
    /// The first put decides the value for ever. A later put never takes effect and never returns.
    WriteOnce,
}

/// Calls and returns of the clients' operations so far.
///
/// Calls without a return between them form a group, and so do returns without a call between them. Two
/// histories are equal if they have equal groups in the same order. The order within a group does not count.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct History<V> {
    moments: Vec<Moment<V>>,
}

/// A group of calls, followed by the returns that came before the next call.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Moment<V> {
    /// The operations that were called, sorted. Each has the number that identifies it in the history, and its
    /// call.
    called: Vec<(u8, Call<V>)>,
    /// The operations that returned, sorted. Each has the number that identifies it in the history, and its
    /// result: the value that a get has read; `None` for a put, and for a get of an empty register.
    returned: Vec<(u8, Option<V>)>,
}

impl<V> Default for History<V> {
    fn default() -> Self {
        History { moments: Vec::new() }
    }
}

impl<V: Clone + Ord + Hash> History<V> {
    /// Records that a client calls an operation. `name` identifies the operation and must be unique in the
    /// history. A repetition of a pending call is left out, because a server may have passed the request on.
    ///
    /// # Panics
    /// The name belongs to another call, or to an operation that has returned. The results of two operations with one
    /// name could not be told apart.
    pub fn call(&mut self, name: u8, call: Call<V>) {
        if let Some((_, earlier)) = self.calls().find(|(known, _)| *known == name) {
            assert!(
                *earlier == call && !self.has_returned(name),
                "{CONTRADICTS_ITSELF}: `History::call` was called twice with the number {name}. Give each operation \
                 its own number, and skip late copies of a request with `History::has_called`"
            );
            return;
        }
        if self.moments.last().is_none_or(|moment| !moment.returned.is_empty()) {
            self.moments.push(Moment { called: Vec::new(), returned: Vec::new() });
        }
        if let Some(moment) = self.moments.last_mut() {
            insert(&mut moment.called, (name, call));
        }
    }

    /// Records that an operation returns. `name` is the number that identifies it in the history. `read` is the
    /// value that a get has read; `None` for a put. If an operation returns twice, only the first result is judged.
    ///
    /// # Panics
    /// The operation was never called. Its result could not be judged, so any result would pass.
    pub fn returns(&mut self, name: u8, read: Option<V>) {
        assert!(
            self.has_called(name),
            "{CONTRADICTS_ITSELF}: operation {name} returns, but `History::call` was not called with this number"
        );
        if let Some(moment) = self.moments.last_mut() {
            insert(&mut moment.returned, (name, read));
        }
    }

    /// Records a get that is called and returns at this moment. This is the strictest case: for a get that
    /// was called earlier, more orders of the operations could explain the result. A get that repeats the
    /// result of the get directly before it adds no information, and is left out.
    pub fn read(&mut self, value: Option<V>) {
        let repeats = self.moments.last().is_some_and(|moment| match &moment.returned[..] {
            [(name, read)] => *read == value && moment.called.contains(&(*name, Call::Get)),
            _ => false,
        });
        if repeats {
            return;
        }
        let gets = self.calls().filter(|(_, call)| *call == Call::Get).count();
        // Gets are named 255, 254 and so on, because puts are named from 0 upwards, and names must be unique.
        let name = u8::MAX - u8::try_from(gets).unwrap_or(u8::MAX);
        self.call(name, Call::Get);
        self.returns(name, value);
    }

    /// Returns whether the operation with the number `name` was called.
    pub fn has_called(&self, name: u8) -> bool {
        self.calls().any(|(known, _)| *known == name)
    }

    /// Returns whether the operation with the number `name` has returned.
    pub fn has_returned(&self, name: u8) -> bool {
        self.returned().any(|(known, _)| *known == name)
    }

    /// Iterates over the operations that have returned. Each has the number that identifies it in the history,
    /// and its result: the value that a get has read; `None` for a put, and for a get of an empty register.
    pub fn returned(&self) -> impl Iterator<Item = &(u8, Option<V>)> {
        self.moments.iter().flat_map(|moment| &moment.returned)
    }

    /// Iterates over all calls, in the order in which they were made. Each has the number that identifies the
    /// operation in the history. Calls without a return between them are sorted by this number.
    pub fn calls(&self) -> impl Iterator<Item = &(u8, Call<V>)> {
        self.moments.iter().flat_map(|moment| &moment.called)
    }

    /// Returns whether the history is linearizable for this kind of register.
    pub fn is_linearizable(&self, register: Register) -> bool {
        let operations = self.operations();
        let is_read = |put: &V| self.returned().any(|(_, read)| read.as_ref() == Some(put));
        let unread = (0..).zip(&operations).filter(|(_, operation)| {
            register == Register::ReadWrite
                && matches!(operation.call, Call::Put(put) if !is_read(put))
        });
        let unread = unread.fold(0, |bits, (index, _)| bits | 1 << index);
        let mut judge = Judge { operations, register, unread, failed: HashSet::new() };
        let has_order = judge.finds_order(0, None);
        if !has_order {
            REFUSED.set(Some(register));
        }
        has_order
    }

    /// Returns whether the puts and any single get are linearizable together (a regular register; Lamport,
    /// On Interprocess Communication, 1986). Two gets together may contradict each other: the later get may
    /// have read the older value.
    pub fn is_regular(&self) -> bool {
        let mut gets = self.calls().filter(|(_, call)| *call == Call::Get);
        gets.all(|(name, _)| {
            self.with_gets(|get| get == *name).is_linearizable(Register::ReadWrite)
        })
    }

    /// Returns the history with all its puts, and only those gets for which `is_wanted` returns true.
    /// `is_wanted` receives the number that identifies the get in the history.
    pub fn with_gets(&self, is_wanted: impl Fn(u8) -> bool) -> History<V> {
        let gets = self.calls().filter(|(_, call)| *call == Call::Get).map(|(name, _)| *name);
        let unwanted: Vec<u8> = gets.filter(|name| !is_wanted(*name)).collect();
        let mut rest = self.clone();
        for moment in &mut rest.moments {
            moment.called.retain(|(name, _)| !unwanted.contains(name));
            moment.returned.retain(|(name, _)| !unwanted.contains(name));
        }
        rest
    }

    /// Returns a minimal set of operations whose results contradict each other. Each has the number that
    /// identifies it in the history, its call and its result. No order of the operations explains all these
    /// results, but if any one of them is ignored, an order explains the others. The history must not be
    /// linearizable.
    pub fn contradictory(&self, register: Register) -> Vec<(u8, Call<V>, Option<V>)> {
        let mut rest = self.clone();
        let returned: Vec<_> = self.returned().cloned().collect();
        let mut needed = Vec::new();
        for (name, read) in returned {
            let mut without = rest.clone();
            for moment in &mut without.moments {
                moment.returned.retain(|(known, _)| *known != name);
            }
            if !without.is_linearizable(register) {
                rest = without;
            } else if let Some((_, call)) = self.calls().find(|(known, _)| *known == name) {
                needed.push((name, call.clone(), read));
            }
        }
        needed
    }

    /// Returns all operations, with the moments of their calls and returns, in the order of the calls.
    pub fn operations(&self) -> Vec<Operation<'_, V>> {
        let numbered = || self.moments.iter().enumerate();
        let returned = |wanted: u8| {
            numbered().find_map(|(at, moment)| {
                let (_, read) = moment.returned.iter().find(|(name, _)| *name == wanted)?;
                Some((at, read.as_ref()))
            })
        };
        let operations = numbered().flat_map(|(called, moment)| {
            moment.called.iter().map(move |(name, call)| (called, *name, call))
        });
        operations
            .map(|(called, name, call)| Operation { name, call, called, returned: returned(name) })
            .collect()
    }
}

thread_local! {
    /// The kind of register for which this thread has last found a history not linearizable.
    static REFUSED: Cell<Option<Register>> = const { Cell::new(None) };
}

/// Runs a condition, and returns the kind of register for which it has found a history not linearizable, if it has.
/// A condition is a plain function, so nothing else tells whether a property is about linearizability.
pub(super) fn refused_by(condition: impl FnOnce() -> bool) -> Option<Register> {
    REFUSED.set(None);
    condition();
    REFUSED.take()
}

/// An operation with the moments of its call and its return. A moment is an index into the history; within
/// a moment, all calls come before all returns.
pub struct Operation<'a, V> {
    /// The number that identifies the operation in its history.
    pub name: u8,
    /// The call: a put with its value, or a get.
    pub call: &'a Call<V>,
    /// The moment of the call.
    pub called: usize,
    /// The moment of the return, and the value that a get has read (`None` for a put, and for a get of an empty
    /// register). The whole field is `None` while the operation is pending.
    pub returned: Option<(usize, Option<&'a V>)>,
}

/// The search for an order of the operations that a register could have produced.
struct Judge<'a, V> {
    operations: Vec<Operation<'a, V>>,
    register: Register,
    /// A bit for each put that can be overwritten, and whose value no get has read.
    unread: u64,
    /// Dead ends, which the search does not examine again. Each one has a number with a bit for each operation
    /// that has taken effect, and the value of the register after these operations. From there, no order of the
    /// remaining operations explains their results.
    failed: HashSet<(u64, Option<V>)>,
}

impl<V: Clone + Ord + Hash> Judge<'_, V> {
    /// Returns whether the remaining operations have an order that explains their results. `done` has a bit
    /// for each operation that has taken effect, and `value` is what the register holds.
    fn finds_order(&mut self, done: u64, value: Option<V>) -> bool {
        let is_done = |index: usize| done & 1 << index != 0;
        let open = self.operations.iter().enumerate().filter(|(index, _)| !is_done(*index));
        // The next operation in the order must have been called before the earliest return of all remaining
        // operations. Otherwise the operation that returned first would take effect after its return.
        let deadline = open.clone().filter_map(|(_, op)| op.returned.as_ref()).map(|(at, _)| *at);
        let Some(deadline) = deadline.min() else { return true };
        if self.failed.contains(&(done, value.clone())) {
            return false;
        }
        let mut next: Vec<(usize, Option<V>)> = open
            .filter(|(_, operation)| operation.called <= deadline)
            .filter_map(|(index, op)| Some((index, self.effect(op, value.as_ref())?)))
            .collect();
        // Avoids trying all subsets: a possible get need not wait, and any put hides the unread puts before it.
        if let Some(get) =
            next.iter().position(|(index, _)| *self.operations[*index].call == Call::Get)
        {
            next.swap(0, get);
            next.truncate(1);
        }
        let hidden = next.iter().fold(0, |bits, (index, _)| bits | 1 << index) & self.unread;
        if next
            .into_iter()
            .any(|(index, value)| self.finds_order(done | hidden | 1 << index, value))
        {
            return true;
        }
        self.failed.insert((done, value));
        false
    }

    /// Returns the value of the register after this operation. Returns `None` if the operation cannot be the
    /// next one: a get that has read another value, or a second put to a register that is written once.
    fn effect(&self, operation: &Operation<'_, V>, value: Option<&V>) -> Option<Option<V>> {
        match (operation.call, &operation.returned) {
            (Call::Put(_), _) if self.register == Register::WriteOnce && value.is_some() => None,
            (Call::Put(put), _) => Some(Some(put.clone())),
            (Call::Get, Some((_, read))) => (*read == value).then(|| value.cloned()),
            // A get that has not returned has no result to explain, and can be left out of the order.
            (Call::Get, None) => None,
        }
    }
}

/// Explains why a history is not linearizable, by a minimal set of answers that contradict each other. Returns
/// `None` if the history is linearizable. `answered` receives the number that identifies an operation in the
/// history, its call and its result. `answered` returns where the operation was answered (the actor and the
/// step), and a text for the answer.
pub fn unexplained<V: Clone + Ord + Hash>(
    history: &History<V>,
    register: Register,
    answered: impl Fn(u8, Call<V>, Option<V>) -> (Place, String),
) -> Option<Witness> {
    let returns = history.contradictory(register).into_iter();
    contradiction(returns.map(|(name, call, read)| answered(name, call, read)).collect())
}

/// Builds the sentence that says that these answers contradict each other; `None` if there are no answers.
/// Each answer has the place where it was given (the actor and the step), and its text.
pub fn contradiction(mut returns: Vec<(Place, String)>) -> Option<Witness> {
    returns.sort_by_key(|(place, _)| place.state);
    let mut returns = returns.into_iter();
    let (place, what) = returns.next()?;
    let mut witness = Witness::of(place).say(format!(" answered \"{what}\""));
    for (place, what) in returns {
        witness = witness.say(", ").and(place).say(format!(" \"{what}\""));
    }
    Some(witness.say(": no order of the operations explains these answers"))
}

/// Inserts `item` into a sorted vector, unless it is there already.
fn insert<T: Ord>(set: &mut Vec<T>, item: T) {
    if let Err(position) = set.binary_search(&item) {
        set.insert(position, item);
    }
}

#[cfg(test)]
mod tests {
    use stateright::semantics::register::{Register as Sequential, RegisterOp, RegisterRet};
    use stateright::semantics::{ConsistencyTester, LinearizabilityTester};

    use super::Register::{ReadWrite, WriteOnce};
    use super::*;

    /// Parses a history: `1+7` calls a put of 7 with the name 1, `2?` calls a get, `1.` is the return of
    /// the put, and `2=7` or `2=-` the return of the get with its result.
    fn history(text: &str) -> History<u8> {
        let mut history = History::default();
        for event in text.split_whitespace() {
            let (name, rest) = event.split_at(1);
            let name = name.parse().expect("a name");
            match rest.split_at(1) {
                ("+", value) => history.call(name, Call::Put(value.parse().expect("a value"))),
                ("?", _) => history.call(name, Call::Get),
                (".", _) => history.returns(name, None),
                ("=", value) => history.returns(name, value.parse().ok()),
                _ => panic!("no event: {event}"),
            }
        }
        history
    }

    #[test]
    fn write_once_and_read_write_registers_get_the_expected_verdicts() {
        for (text, once, often) in [
            ("", true, true),
            ("1+7 1. 2? 2=7", true, true),
            ("1+7 1. 2? 2=-", false, false),
            ("1? 1=7 2+7 2.", false, false),
            // A get may read a pending put or miss it. After a get that has read it, no later get may miss
            // it.
            ("1+7 2? 2=7", true, true),
            ("1+7 2? 2=-", true, true),
            ("1+7 2? 2=- 3? 3=7", true, true),
            ("1+7 2? 2=7 3? 3=-", false, false),
            // The second put takes effect first. In a register that is written once, the first put then stays
            // pending for ever.
            ("1+7 2+8 2. 3? 3=8", true, true),
            // Both puts return. A register that can be written twice allows that; one that is written once
            // does not.
            ("1+7 2+8 1. 2.", false, true),
            ("1+7 2+8 1. 2. 3? 3=7", false, true),
            ("1+7 1. 2+8 2. 3? 3=7", false, false),
            ("1+7 2+8 3? 3=7 4? 4=8", false, true),
            ("1+7 2+8 3? 3=7 4? 4=8 5? 5=7", false, false),
            // Gets that overlap may be put in either order.
            ("1+7 2? 3? 2=7 3=-", true, true),
        ] {
            let history = history(text);
            assert_eq!(history.is_linearizable(WriteOnce), once, "written once: {text}");
            assert_eq!(history.is_linearizable(ReadWrite), often, "written often: {text}");
        }
    }

    #[test]
    fn dozens_of_concurrent_operations_are_judged() {
        let mut history = History::default();
        (0..30).for_each(|name| history.call(name, Call::Put(name)));
        (30..60).for_each(|name| history.call(name, Call::Get));
        (15..60).for_each(|name| history.returns(name, None));
        history.read(Some(3));
        assert!(history.is_linearizable(ReadWrite));
        history.read(None);
        assert!(!history.is_linearizable(ReadWrite));
    }

    #[test]
    fn a_history_is_regular_if_it_is_linearizable_with_each_single_get() {
        for (text, regular, linearizable) in [
            ("1+7 2? 2=7 3? 3=-", true, false),
            ("1+7 2? 2=- 3? 3=7", true, true),
            ("1+7 1. 2? 2=-", false, false),
            ("1+7 1. 2+8 2. 3? 3=7", false, false),
            ("1+7 1. 2+8 3? 3=8 4? 4=7", true, false),
        ] {
            let history = history(text);
            assert_eq!(history.is_regular(), regular, "{text}");
            assert_eq!(history.is_linearizable(ReadWrite), linearizable, "{text}");
        }
    }

    #[test]
    fn a_number_is_called_again_only_while_the_same_call_is_pending() {
        assert_eq!(history("1+7 2? 2=- 1+7 1."), history("1+7 2? 2=- 1."));
        for text in ["1+7 1+8", "1? 1=- 1?"] {
            assert!(std::panic::catch_unwind(|| history(text)).is_err(), "{text}");
        }
    }

    #[test]
    #[should_panic(expected = "operation 2 returns, but `History::call` was not called")]
    fn a_return_without_its_call_is_refused() {
        history("1+7 2=8");
    }

    #[test]
    fn histories_that_differ_only_in_the_order_of_concurrent_calls_are_equal() {
        assert_eq!(history("1+7 2+8 1. 2."), history("2+8 1+7 2. 1."));
        assert_ne!(history("1+7 1. 2+8 2."), history("1+7 2+8 1. 2."));
        let mut once = history("1+7");
        once.read(Some(7));
        let mut twice = once.clone();
        twice.read(Some(7));
        assert_eq!(once, twice);
        twice.read(Some(8));
        assert_ne!(once, twice);
    }

    /// A generator of pseudo-random numbers with a fixed seed, so that every run tests the same histories.
    struct Numbers(u64);

    impl Numbers {
        fn below(&mut self, end: u64) -> u64 {
            self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            (self.0 >> 33) % end
        }
    }

    /// Compares the judge with stateright's `LinearizabilityTester`, on random histories of three clients.
    #[test]
    fn linearizability_verdicts_agree_with_stateright() {
        let mut numbers = Numbers(1);
        let mut verdicts = [0, 0];
        for _ in 0..5_000 {
            let mut ours = History::default();
            let mut theirs = LinearizabilityTester::new(Sequential(None));
            let mut pending: [Option<(u8, Call<u8>)>; 3] = [None; 3];
            for name in 0..9 {
                let client = numbers.below(3) as usize;
                match pending[client].take() {
                    None => {
                        let value = 1 + numbers.below(3) as u8;
                        let is_put = numbers.below(2) == 0;
                        let call = if is_put { Call::Put(value) } else { Call::Get };
                        let op = match call {
                            Call::Put(value) => RegisterOp::Write(Some(value)),
                            Call::Get => RegisterOp::Read,
                        };
                        theirs.on_invoke(client, op).expect("one at a time");
                        ours.call(name, call);
                        pending[client] = Some((name, call));
                    }
                    Some((name, Call::Put(_))) => {
                        theirs.on_return(client, RegisterRet::WriteOk).expect("it was called");
                        ours.returns(name, None);
                    }
                    Some((name, Call::Get)) => {
                        let read = Some(numbers.below(4) as u8).filter(|value| *value > 0);
                        theirs.on_return(client, RegisterRet::ReadOk(read)).expect("it was called");
                        ours.returns(name, read);
                    }
                }
            }
            let expected = theirs.is_consistent();
            assert_eq!(ours.is_linearizable(ReadWrite), expected, "{ours:?}");
            verdicts[usize::from(expected)] += 1;
        }
        assert!(verdicts.iter().all(|count| *count > 500), "both occur: {verdicts:?}");
    }

    /// Decides linearizability by trying every order of every subset of the operations that contains all
    /// those that returned. This function shares no code with the judge, so that the two can be compared.
    fn by_brute_force(history: &History<u8>, register: Register) -> bool {
        fn orders(of: &[usize]) -> Vec<Vec<usize>> {
            let mut all = vec![Vec::new()];
            for (index, first) in of.iter().enumerate() {
                let rest = [&of[..index], &of[index + 1..]].concat();
                let behind = orders(&rest).into_iter();
                all.extend(behind.map(|behind| [&[*first][..], &behind[..]].concat()));
            }
            all
        }
        let operations = history.operations();
        let explains = |order: &Vec<usize>| {
            let is_complete = (0..operations.len())
                .all(|at| operations[at].returned.is_none() || order.contains(&at));
            let in_time = order.iter().enumerate().all(|(position, at)| {
                let returned = |later: &usize| operations[*later].returned.as_ref();
                let is_before =
                    |later| returned(later).is_some_and(|r| r.0 < operations[*at].called);
                !order[position..].iter().any(is_before)
            });
            let mut value = None;
            let results_fit = order.iter().all(|at| match &operations[*at] {
                Operation { call: Call::Put(put), .. } => {
                    let is_possible = register == ReadWrite || value.is_none();
                    value = Some(*put);
                    is_possible
                }
                Operation { returned, .. } => {
                    returned.as_ref().is_none_or(|r| r.1 == value.as_ref())
                }
            });
            is_complete && in_time && results_fit
        };
        orders(&(0..operations.len()).collect::<Vec<_>>()).iter().any(explains)
    }

    /// Compares the judge with `by_brute_force`, on random histories of up to five clients with one
    /// operation each.
    #[test]
    fn linearizability_verdicts_agree_with_brute_force() {
        let mut numbers = Numbers(2);
        let mut verdicts = [[0; 2]; 2];
        for _ in 0..3_000 {
            let mut history = History::default();
            let mut calls = 0;
            for _ in 0..numbers.below(10) {
                let name = numbers.below(5) as u8;
                if calls < 5 && numbers.below(2) == 0 {
                    let is_put = numbers.below(2) == 0;
                    history.call(calls, if is_put { Call::Put(1 + calls) } else { Call::Get });
                    calls += 1;
                } else if history.has_called(name) && !history.has_returned(name) {
                    let is_get = history.calls().any(|known| *known == (name, Call::Get));
                    let read = Some(numbers.below(4) as u8).filter(|value| is_get && *value > 0);
                    history.returns(name, read);
                }
            }
            for (register, verdicts) in [WriteOnce, ReadWrite].into_iter().zip(&mut verdicts) {
                let expected = by_brute_force(&history, register);
                assert_eq!(history.is_linearizable(register), expected, "{register:?} {history:?}");
                verdicts[usize::from(expected)] += 1;
            }
        }
        let all = verdicts.as_flattened();
        assert!(all.iter().all(|count| *count > 100), "all occur: {verdicts:?}");
    }
}
