//! The steps on one key, and the checks that registers and lists share.

use history::{Step, Value};

use crate::isolation::finding::{Anomaly, FUTURE_READ, Kind, NON_REPEATABLE_READ, Tally};
use crate::isolation::level::Isolation;
use crate::isolation::observed::{Access, Observed, Transaction};
use crate::isolation::words::Words;

/// A step with its transaction. The steps of a key are sorted by transaction, and then by their order in it.
#[derive(Clone, Copy, Debug)]
pub(super) struct KeyStep {
    pub step: Step,
    /// Index of the transaction in the history.
    pub by: u32,
    /// Index of the step in the transaction.
    pub index: u32,
    pub is_ok: bool,
    pub has_failed: bool,
}

impl KeyStep {
    #[inline]
    pub fn access(&self, version: u32) -> Access {
        Access { version, by: self.by, step: self.index }
    }
}

/// Splits the steps of a key by their transactions.
#[inline]
pub(super) fn by_transaction(steps: &[KeyStep]) -> impl Iterator<Item = &[KeyStep]> {
    steps.chunk_by(|one, other| one.by == other.by)
}

/// The results for the keys so far.
pub(super) struct Collector<'a> {
    pub words: Words<'a>,
    pub transactions: &'a [Transaction],
    /// The keys, without the transactions.
    pub observed: Observed,
    /// See `IsolationReport::unwritten`.
    pub unwritten: Vec<Value>,
    pub tally: Tally,
}

impl Collector<'_> {
    /// Counts an anomaly that breaks read committed. `sentence` gets the two steps in words, and names their
    /// transactions T1 and T2 if they differ.
    pub fn uncommitted(
        &mut self,
        anomaly: Anomaly,
        steps: [&KeyStep; 2],
        sentence: impl FnOnce([String; 2]) -> String,
    ) {
        let name = (anomaly == Anomaly::G1a).then_some("dirty read");
        self.add((anomaly, Isolation::ReadCommitted, name), steps, sentence);
    }

    fn add(
        &mut self,
        kind: Kind,
        steps: [&KeyStep; 2],
        sentence: impl FnOnce([String; 2]) -> String,
    ) {
        let (both, words) = (steps.map(|step| step.by), self.words);
        let transactions = if both[0] == both[1] { &both[..1] } else { &both[..] };
        self.tally.add(kind, steps[0].step.key, transactions, || {
            sentence(
                [0, 1].map(|own| words.did_with(&steps[own].step, steps[1 - own].step.value())),
            )
        });
    }

    pub fn add_unwritten(&mut self, value: Value) {
        if self.unwritten.len() < 2 && !self.unwritten.contains(&value) {
            self.unwritten.push(value);
        }
    }

    /// Counts a read of a value or an element that nobody wrote.
    pub fn garbage(&mut self, read: &KeyStep, value: Value) {
        let words = self.words;
        self.add((Anomaly::GarbageRead, Isolation::ReadUncommitted, None), [read, read], |_| {
            let read = words.did_with(&read.step, value);
            format!("T1 {read}, but no transaction wrote {} to this key.", words.value(value))
        });
    }

    pub fn aborted_read(&mut self, write: &KeyStep, read: &KeyStep) {
        self.uncommitted(Anomaly::G1a, [write, read], |[write, read]| {
            format!("T1 {write} and failed, but T2 {read}.")
        });
    }

    /// Counts a read of `write`, which its transaction has followed by `later`.
    pub fn intermediate_read(&mut self, [write, later]: [&KeyStep; 2], read: &KeyStep) {
        let words = self.words;
        self.uncommitted(Anomaly::G1b, [write, read], |[write, read]| {
            let later = words.result(&later.step);
            format!("T1 {write}, and {later} after it. T2 {read}, a state that T1 never committed.")
        });
    }

    pub fn missed_own_write(&mut self, write: &KeyStep, read: &KeyStep) {
        self.uncommitted(Anomaly::Internal, [write, read], |[write, read]| {
            format!("T1 {write}, and then {read}, which contradicts its own change.")
        });
    }

    pub fn read_of_own_future(&mut self, read: &KeyStep, write: &KeyStep) {
        self.add(
            (Anomaly::Internal, Isolation::ReadCommitted, Some(FUTURE_READ)),
            [read, write],
            |[read, write]| format!("T1 {read}, and only then {write}."),
        );
    }

    pub fn non_repeatable_read(&mut self, first: &KeyStep, second: &KeyStep) {
        self.add(
            (Anomaly::Internal, Isolation::ReadAtomic, Some(NON_REPEATABLE_READ)),
            [first, second],
            |[first, second]| {
                format!(
                    "T1 {first}, and then {second}. Its own steps do not explain the difference."
                )
            },
        );
    }

    /// Counts the lost updates. Each update is a version, the step that has read it, and a later change of the key by
    /// the same transaction. `commits` says how often the value of a read was committed; each time allows one update.
    pub fn lost_updates(
        &mut self,
        mut updates: Vec<(u32, &KeyStep, &KeyStep)>,
        commits: &dyn Fn(&KeyStep) -> usize,
    ) {
        updates.sort_by_key(|(version, read, _)| (*version, read.by));
        for rivals in updates.chunk_by(|one, other| one.0 == other.0) {
            let [(_, read, first), (_, _, second), ..] = rivals else { continue };
            let (words, commits) = (self.words, commits(read));
            let Some(rivals) = rivals.get(..=commits) else { continue };
            let transactions: Vec<u32> = rivals.iter().map(|(_, read, _)| read.by).collect();
            let kind = (Anomaly::LostUpdate, Isolation::Snapshot, Some("lost update"));
            self.tally.add(kind, read.step.key, &transactions, || {
                lost_update([read, first, second].map(|one| words.did(&one.step)), commits)
            });
        }
    }
}

fn lost_update([read, first, second]: [String; 3], commits: usize) -> String {
    match commits {
        1 => format!(
            "T1 and T2 both {read}. Then T1 {first}, and T2 {second}. Neither saw the change of the other."
        ),
        _ => format!(
            "These {} transactions all {read}, and then changed the key. But it had this value at most {commits} \
             times, so one of them missed the change of another.",
            commits + 1
        ),
    }
}
