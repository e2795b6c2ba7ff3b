//! Finds out which write each read has seen, key by key, and counts the anomalies that need no cycle.

mod assumptions;
mod initial_value;
mod key_steps;
mod lists;
mod registers;

use std::collections::BTreeMap;
use std::ops::Range;

use history::{History, Key, NilRead, Outcome, Step, StepKind, Value};
use rayon::prelude::*;

use super::finding::Tally;
use super::observed::{Observed, Source, Transaction, UNSEEN, source};
use super::options::Options;
use super::words::Words;
use key_steps::{Collector, KeyStep};
use linearize::Reason;
use linearize::common::budget::Budget;

/// Number of steps from which threads share the keys.
const STEPS_FOR_THREADS: usize = 10_000;

/// Estimated bytes for each step on the key that is being looked at.
const BYTES_PER_STEP: usize = 100;

/// Initial values that replace the likely ones.
pub(super) type Chosen = BTreeMap<Key, Value>;

/// Everything that the reads of a history show.
#[derive(Debug, Default)]
pub(super) struct Inferred {
    pub observed: Observed,
    pub tally: Tally,
    /// For each key, its value before the first write.
    pub initial: Vec<Value>,
    /// For each key, whether another initial value might explain the history.
    pub is_open: Vec<bool>,
    /// See `IsolationReport::unwritten`.
    pub unwritten: Vec<Value>,
    /// A list that is left out, because one value was appended to it twice.
    pub ambiguous_list: Option<Key>,
    /// Numbers of the keys that are changed as registers, and as lists.
    pub kinds_of_keys: [usize; 2],
    /// Number of transactions of unknown outcome that have certainly committed, because a read has seen them.
    pub proved: usize,
}

pub(super) fn infer(
    history: &History,
    options: &Options,
    chosen: &Chosen,
    budget: &Budget<'_>,
) -> Result<Inferred, Reason> {
    budget.reserve(history.operations.len() * size_of::<(Transaction, Steps<'_>)>())?;
    let transaction = |(operation, place): (&history::Operation, u32)| Transaction {
        place,
        process: operation.process,
        call: operation.call,
        end: if let Outcome::Ok { at } = operation.outcome { at } else { u64::MAX },
        is_optional: false,
    };
    let transactions: Vec<_> = history.operations.iter().zip(0..).map(transaction).collect();
    let steps: Vec<_> = history
        .operations
        .iter()
        .map(|one| Steps {
            all: history.steps(one).unwrap_or_default(),
            is_ok: matches!(one.outcome, Outcome::Ok { .. }),
            has_failed: matches!(one.outcome, Outcome::Failed { .. }),
        })
        .collect();
    budget
        .reserve(steps.iter().map(|one| one.all.len()).sum::<usize>() * size_of::<(u32, u32)>())?;
    let (places, starts) = by_key(history, &steps);
    let keys = Keys {
        history,
        options,
        chosen,
        transactions: &transactions,
        steps: &steps,
        places: &places,
        starts: &starts,
    };
    let parts = keys.infer_all(budget);
    drop((steps, places));
    let mut inferred = parts
        .into_iter()
        .reduce(|all, part| {
            let (all, part) = (all?, part?);
            budget.reserve(part.observed.bytes())?;
            Ok(all.followed_by(part))
        })
        .transpose()?
        .unwrap_or_default();
    inferred.observed.transactions = transactions;
    if !inferred.observed.transactions.iter().all(Transaction::has_returned) {
        budget.reserve(inferred.observed.bytes())?;
        settle_unknown_outcomes(&mut inferred);
    }
    Ok(inferred)
}

impl Inferred {
    fn followed_by(mut self, next: Inferred) -> Inferred {
        self.observed.add_keys(&next.observed);
        for finding in next.tally.0 {
            self.tally.merge(finding);
        }
        self.initial.extend(next.initial);
        self.is_open.extend(next.is_open);
        self.unwritten.extend(next.unwritten);
        self.unwritten.dedup();
        self.unwritten.truncate(2);
        self.ambiguous_list = self.ambiguous_list.or(next.ambiguous_list);
        self.kinds_of_keys = [0, 1].map(|kind| self.kinds_of_keys[kind] + next.kinds_of_keys[kind]);
        self
    }
}

/// The steps of a transaction. Smaller than an operation, so that more of them stay in the cache.
struct Steps<'a> {
    all: &'a [Step],
    is_ok: bool,
    has_failed: bool,
}

/// A history with an index of the steps on each key.
struct Keys<'a> {
    history: &'a History,
    options: &'a Options,
    chosen: &'a Chosen,
    transactions: &'a [Transaction],
    steps: &'a [Steps<'a>],
    /// The results of [`by_key`].
    places: &'a [(u32, u32)],
    starts: &'a [usize],
}

impl Keys<'_> {
    /// Returns the results for one range of keys after the other.
    fn infer_all(&self, budget: &Budget<'_>) -> Vec<Result<Inferred, Reason>> {
        let (keys, steps) = (self.history.names.keys(), self.places.len());
        if steps < STEPS_FOR_THREADS {
            return vec![self.infer(0..keys, budget)];
        }
        let threads = rayon::current_num_threads();
        let first_key = |part: usize| match part == threads {
            true => keys,
            false => self.starts.partition_point(|start| *start < steps * part / threads),
        };
        (0..threads)
            .into_par_iter()
            .map(|part| self.infer(first_key(part)..first_key(part + 1), budget))
            .collect()
    }

    fn infer(&self, keys: Range<usize>, budget: &Budget<'_>) -> Result<Inferred, Reason> {
        budget.check_limits()?;
        let Keys { history, options, transactions, .. } = *self;
        let (observed, tally, unwritten) = Default::default();
        let mut collector =
            Collector { words: Words(history), transactions, observed, tally, unwritten };
        let mut inferred = Inferred {
            initial: vec![Value::Nil; keys.len()],
            is_open: vec![false; keys.len()],
            ..Inferred::default()
        };
        let mut of_key = Vec::new();
        for (index, key) in keys.enumerate() {
            let span = self.starts[key]..self.starts[key + 1];
            budget.check_before(span.clone())?;
            budget.reserve(span.len() * BYTES_PER_STEP)?;
            of_key.clear();
            of_key.extend(self.places[span].iter().map(|&(by, index)| {
                let Steps { all, is_ok, has_failed } = self.steps[by as usize];
                KeyStep { step: all[index as usize], by, index, is_ok, has_failed }
            }));
            let Some(key) = of_key.first().map(|first| first.step.key) else { continue };
            let has = |kind| of_key.iter().any(|one| one.step.kind == kind);
            let is_register = has(StepKind::Write);
            let is_list = !is_register && (has(StepKind::Append) || has(StepKind::ReadList));
            inferred.kinds_of_keys[usize::from(is_list)] += usize::from(is_register || is_list);
            if !is_list {
                let likely = options
                    .any_initial
                    .then(|| initial_value::likely(&of_key, transactions, !history.has_no_clock))
                    .flatten();
                let (initial, is_certain) = likely.unwrap_or((history.conventions.initial, false));
                (inferred.initial[index], inferred.is_open[index]) =
                    (*self.chosen.get(&key).unwrap_or(&initial), !is_certain);
                registers::infer(&of_key, inferred.initial[index], &mut collector);
                assumptions::infer(&of_key, &options.assumptions, &mut collector);
            } else if !lists::infer(&of_key, &mut collector) {
                inferred.ambiguous_list.get_or_insert(key);
            }
        }
        let Collector { observed, tally, unwritten, .. } = collector;
        Ok(Inferred { observed, tally, unwritten, ..inferred })
    }
}

/// Returns the steps that say something, as indices of the transaction and of the step, sorted by key. Also returns
/// where the steps of each key begin, and where the last ones end.
fn by_key(history: &History, transactions: &[Steps<'_>]) -> (Vec<(u32, u32)>, Vec<usize>) {
    let is_wildcard = history.conventions.nil_read == NilRead::Wildcard;
    let all = transactions.iter().zip(0..).flat_map(|(steps, place)| {
        let is_silent = move |step: &Step| {
            step.kind == StepKind::Unanswered
                || (steps.has_failed || is_wildcard && step.value() == Value::Nil)
                    && step.kind == StepKind::Read
        };
        steps
            .all
            .iter()
            .zip(0..)
            .filter(move |(step, _)| !is_silent(step))
            .map(move |(step, index)| (step.key.index(), (place, index)))
    });
    let mut next = vec![0; history.names.keys() + 1];
    all.clone().for_each(|(key, _)| next[key + 1] += 1);
    let mut total = 0;
    next.iter_mut().for_each(|count| total += std::mem::replace(count, total));
    let mut places = vec![(0, 0); total];
    all.for_each(|(key, place)| {
        places[next[key + 1]] = place;
        next[key + 1] += 1;
    });
    (places, next)
}

/// Drops the transactions of unknown outcome that no read can have seen, because they need not have happened. Marks
/// those that a read may or may not have seen as optional.
fn settle_unknown_outcomes(inferred: &mut Inferred) {
    let all = &inferred.observed;
    let mut is_committed: Vec<bool> =
        all.transactions.iter().map(Transaction::has_returned).collect();
    let (returned, mut may_be_seen) = (is_committed.clone(), is_committed.clone());
    for key in &all.keys {
        let (reads, writes) = all.accesses(key);
        if key.is_list {
            let seen = writes.iter().filter(|write| write.version != UNSEEN);
            seen.for_each(|write| {
                (is_committed[write.by as usize], may_be_seen[write.by as usize]) = (true, true)
            });
            continue;
        }
        let is_read = |version| reads.binary_search_by_key(&version, |read| read.version).is_ok();
        for write in writes.iter().filter(|write| !returned[write.by as usize]) {
            may_be_seen[write.by as usize] |= is_read(write.version);
        }
        for read in reads.iter().filter(|read| returned[read.by as usize]) {
            if let Source::Write(write) = source(*read, writes) {
                is_committed[write.by as usize] = true;
            }
        }
    }
    inferred.proved = is_committed.iter().zip(&returned).filter(|(is, has)| **is && !**has).count();
    let mut kept = Observed::default();
    for key in &all.keys {
        let (reads, writes) = all.accesses(key);
        kept.reads.extend(reads.iter().filter(|read| may_be_seen[read.by as usize]));
        kept.writes.extend(writes.iter().filter(|write| may_be_seen[write.by as usize]));
        kept.end_key(key.key, key.is_list, key.witness);
    }
    let Observed { mut transactions, assumed, .. } = std::mem::take(&mut inferred.observed);
    transactions
        .iter_mut()
        .zip(is_committed)
        .for_each(|(one, is_committed)| one.is_optional = !is_committed);
    inferred.observed = Observed { transactions, assumed, ..kept };
}
