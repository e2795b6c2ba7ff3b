//! Small random histories of transactions, and a judge that tries all orders of them. This judge knows no graphs: it
//! runs the transactions, and looks at the states that their reads may have seen.

use std::fmt::Write as _;

use consistency::isolation::{Isolation, Level, Timing};
use fastrand::Rng;

/// A step on a key. The read of a register has one value, or none for nil.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    Read(usize, Vec<i64>),
    Change(usize, i64),
}

#[derive(Clone, Debug)]
pub struct Transaction {
    pub process: usize,
    pub call: usize,
    pub end: usize,
    /// `ok`, `fail` or `info`.
    pub outcome: &'static str,
    pub steps: Vec<Step>,
}

#[derive(Clone, Debug)]
pub struct Sample {
    pub has_lists: bool,
    /// The value of each register before the first write.
    pub initial: [Option<i64>; KEYS],
    pub transactions: Vec<Transaction>,
}

const KEYS: usize = 3;

impl Transaction {
    fn changes(&self, key: usize) -> impl DoubleEndedIterator<Item = i64> {
        changes(&self.steps, key)
    }

    fn must_precede(&self, other: &Transaction, timing: Timing) -> bool {
        let counts = timing == Timing::RealTime
            || timing == Timing::Sessions && self.process == other.process;
        counts && self.outcome == "ok" && self.end < other.call
    }

    /// Returns each read with its key, and with the transaction's earlier changes of the key.
    fn reads(&self) -> impl Iterator<Item = (usize, &[i64], Vec<i64>)> {
        self.steps.iter().enumerate().filter_map(|(index, step)| match step {
            Step::Read(key, values) if self.outcome == "ok" => {
                Some((*key, &values[..], changes(&self.steps[..index], *key).collect()))
            }
            _ => None,
        })
    }
}

fn changes(steps: &[Step], key: usize) -> impl DoubleEndedIterator<Item = i64> {
    steps.iter().filter_map(move |step| match step {
        Step::Change(other, value) if *other == key => Some(*value),
        _ => None,
    })
}

impl Sample {
    /// Returns up to six transactions. Most reads see an earlier state of some order, and a few see anything. With
    /// `is_filled`, registers begin with values that may be written again.
    pub fn random(
        random: &mut Rng,
        has_lists: bool,
        repeats_values: bool,
        is_filled: bool,
    ) -> Sample {
        let (keys, mut next) = (random.usize(1..=KEYS), 0);
        let mut step = |random: &mut Rng| {
            next += 1;
            let value = if repeats_values { random.i64(1..=2) } else { next };
            if random.bool() {
                Step::Read(random.usize(..keys), Vec::new())
            } else {
                Step::Change(random.usize(..keys), value)
            }
        };
        let (mut running, mut transactions) = ([None::<usize>; 4], Vec::<Transaction>::new());
        let (count, mut processes) = (random.usize(2..=6), [0, 1, 2, 3]);
        for now in 0.. {
            let client = random.usize(..running.len());
            if let Some(index) = running[client].take() {
                transactions[index].end = now;
                processes[client] += if transactions[index].outcome == "info" { 4 } else { 0 };
            } else if transactions.len() < count {
                running[client] = Some(transactions.len());
                let outcome = ["fail", "info", "ok"][random.usize(..12).min(2)];
                let steps = (0..random.usize(1..=3)).map(|_| step(random)).collect();
                transactions.push(Transaction {
                    process: processes[client],
                    call: now,
                    end: now,
                    outcome,
                    steps,
                });
            } else if running == [None; 4] {
                break;
            }
        }
        let initial = [(); KEYS].map(|()| is_filled.then(|| random.i64(1..=3)));
        let mut sample = Sample { has_lists, initial, transactions };
        sample.answer_reads(random);
        sample
    }

    fn answer_reads(&mut self, random: &mut Rng) {
        let mut order: Vec<usize> = (0..self.transactions.len()).collect();
        let wildness = random.usize(..4);
        (0..wildness).for_each(|_| {
            order.swap(
                random.usize(..self.transactions.len()),
                random.usize(..self.transactions.len()),
            )
        });
        order.retain(|&index| self.transactions[index].outcome == "ok" || random.u8(..3) == 0);
        let all = self.transactions.clone();
        let mut ordered: Vec<&Transaction> = order.iter().map(|&index| &all[index]).collect();
        for (position, &index) in order.iter().enumerate() {
            let mut snapshot = position - random.usize(..=position.min(2));
            for number in 0..all[index].steps.len() {
                let Step::Read(key, _) = all[index].steps[number] else { continue };
                if random.usize(..12) < wildness {
                    snapshot = random.usize(..=order.len());
                }
                if random.usize(..40) < wildness {
                    random.shuffle(&mut ordered);
                }
                let mut values = self.seen(
                    &ordered[..snapshot],
                    key,
                    &changes(&all[index].steps[..number], key).collect::<Vec<_>>(),
                );
                // A dirty read: later reads do not see this write.
                let aborted = all
                    .iter()
                    .filter(|one| one.outcome != "ok")
                    .find_map(|one| one.changes(key).next());
                if let Some(dirty) =
                    aborted.filter(|dirty| !values.contains(dirty) && random.u8(..4) == 0)
                {
                    values.retain(|_| self.has_lists);
                    values.push(dirty);
                }
                match random.u8(..150) {
                    0 => values = vec![random.i64(1..12)],
                    1 if self.has_lists => values.extend(values.last().copied()),
                    2..=4 if self.has_lists => drop(values.pop()),
                    _ => {}
                }
                self.transactions[index].steps[number] = Step::Read(key, values);
            }
        }
    }

    /// Returns the result of a read of `key` after the transactions `before` and the changes `own`.
    fn seen(&self, before: &[&Transaction], key: usize, own: &[i64]) -> Vec<i64> {
        let all = before.iter().flat_map(|one| one.changes(key)).chain(own.iter().copied());
        if self.has_lists {
            all.collect()
        } else {
            all.last().or(self.initial[key]).into_iter().collect()
        }
    }

    /// Returns the history in Jepsen's format, with the names that `key` and `value` give.
    pub fn edn(&self, key: impl Fn(usize) -> String, value: impl Fn(i64) -> String) -> String {
        let step = |step: &Step, is_answered: bool| match step {
            Step::Change(at, new) => format!(
                "[:{} {} {}]",
                if self.has_lists { "append" } else { "w" },
                key(*at),
                value(*new)
            ),
            Step::Read(at, values) if !is_answered || values.is_empty() => {
                format!("[:r {} nil]", key(*at))
            }
            Step::Read(at, values) if !self.has_lists => {
                format!("[:r {} {}]", key(*at), value(values[0]))
            }
            Step::Read(at, values) => format!(
                "[:r {} [{}]]",
                key(*at),
                values.iter().map(|one| value(*one)).collect::<Vec<_>>().join(" ")
            ),
        };
        let mut lines: Vec<_> = self
            .transactions
            .iter()
            .flat_map(|one| [(one.call, "invoke", one), (one.end, one.outcome, one)])
            .collect();
        lines.sort_by_key(|(time, ..)| *time);
        lines.into_iter().fold(String::new(), |mut text, (_, kind, one)| {
            let steps: Vec<_> = one.steps.iter().map(|one| step(one, kind == "ok")).collect();
            let _ = writeln!(
                text,
                "{{:process {}, :type :{kind}, :f :txn, :value [{}]}}",
                one.process,
                steps.join(" ")
            );
            text
        })
    }

    /// Returns the history with only some transactions. Elements of the others are removed from lists, and reads of
    /// their values from registers are dropped.
    pub fn only(&self, places: &[u32]) -> Sample {
        let mut transactions: Vec<_> =
            places.iter().map(|&place| self.transactions[place as usize].clone()).collect();
        let kept = transactions.clone();
        for transaction in &mut transactions {
            transaction.steps.retain_mut(|step| {
                let Step::Read(key, values) = step else { return true };
                let count = values.len();
                values.retain(|value| {
                    kept.iter().any(|one| one.changes(*key).any(|own| own == *value))
                });
                self.has_lists || values.len() == count
            });
        }
        Sample { transactions, ..*self }
    }

    /// Whether some initial values keep a level. A value that no read returned is as good as nil.
    pub fn keeps_with_any_initial(&self, level: Level) -> bool {
        let mut choices = std::collections::BTreeSet::from([[None; KEYS]]);
        for (key, values, _) in self.transactions.iter().flat_map(Transaction::reads) {
            for mut initial in choices.clone() {
                initial[key] = values.first().copied();
                choices.insert(initial);
            }
        }
        choices.into_iter().any(|initial| Sample { initial, ..self.clone() }.keeps(level))
    }

    /// Whether some order of some of the transactions keeps a level.
    pub fn keeps(&self, level: Level) -> bool {
        let open: Vec<&Transaction> =
            self.transactions.iter().filter(|one| one.outcome != "fail").collect();
        let is_uncommitted = level.isolation == Isolation::ReadUncommitted;
        (!is_uncommitted || self.has_only_written_values())
            && self.extends(&mut Vec::new(), &open, level)
    }

    /// Whether the transactions in `open` can follow those in `order`. A transaction of unknown outcome may stay out.
    fn extends<'a>(
        &self,
        order: &mut Vec<&'a Transaction>,
        open: &[&'a Transaction],
        level: Level,
    ) -> bool {
        let is_uncommitted = level.isolation == Isolation::ReadUncommitted;
        if open.iter().all(|one| one.outcome == "info")
            && (!is_uncommitted || self.has_appends_in(order))
            && self.misses_nothing_visible(order, &mut Vec::new(), level)
        {
            return true;
        }
        (0..open.len()).any(|index| {
            let (next, rest) = (open[index], [&open[..index], &open[index + 1..]].concat());
            if rest.iter().any(|other| other.must_precede(next, level.timing))
                || !self.may_follow(order, next, level)
            {
                return false;
            }
            order.push(next);
            let is_found = self.extends(order, &rest, level);
            order.pop();
            is_found
        })
    }

    /// Whether a transaction has its results if it commits right after those in `order`.
    fn may_follow(&self, order: &[&Transaction], next: &Transaction, level: Level) -> bool {
        let sees = |length: usize| {
            next.reads().all(|(key, values, own)| self.seen(&order[..length], key, &own) == values)
        };
        let conflicts = |other: &&Transaction| {
            let is_shared = |key| other.changes(key).next().and(next.changes(key).next()).is_some();
            other.must_precede(next, level.timing) || (0..KEYS).any(is_shared)
        };
        match level.isolation {
            Isolation::ReadUncommitted => true,
            // A read of a key that the transaction has changed sees all earlier changes, and the others see any state.
            weak if weak < Isolation::RepeatableRead => next.reads().all(|(key, values, own)| {
                let oldest = if own.is_empty() { 0 } else { order.len() };
                (oldest..=order.len())
                    .any(|length| self.seen(&order[..length], key, &own) == values)
            }),
            Isolation::Snapshot => (0..=order.len())
                .any(|length| sees(length) && !order[length..].iter().any(conflicts)),
            _ => sees(order.len()),
        }
    }

    /// Whether each read has a state from which no visible writer of its key is missing. `states` has the number of
    /// transactions in the state of each read so far.
    fn misses_nothing_visible(
        &self,
        order: &[&Transaction],
        states: &mut Vec<usize>,
        level: Level,
    ) -> bool {
        if !(Isolation::MonotonicAtomicView..=Isolation::Causal).contains(&level.isolation) {
            return true;
        }
        let all = order
            .iter()
            .enumerate()
            .flat_map(|(reader, one)| one.reads().map(move |read| (reader, read)));
        let reads: Vec<_> = all.filter(|(_, (.., own))| self.has_lists || own.is_empty()).collect();
        let writers = |key: usize| {
            (0..order.len()).filter(move |at| order[*at].changes(key).next().is_some())
        };
        if let Some((reader, (key, values, own))) = reads.get(states.len()) {
            let lengths = [0].into_iter().chain(writers(*key).map(|at| at + 1));
            return lengths
                .filter(|length| {
                    length <= reader && self.seen(&order[..*length], *key, own) == *values
                })
                .any(|length| {
                    states.push(length);
                    let is_found = self.misses_nothing_visible(order, states, level);
                    states.pop();
                    is_found
                });
        }
        let has_seen = |index: usize, writer: usize| {
            writers(reads[index].1.0).any(|at| at == writer)
                && (writer + 1 == states[index] || self.has_lists && writer < states[index])
        };
        let saw = |reader: usize, writer: usize, until: usize| {
            (0..until).any(|index| reads[index].0 == reader && has_seen(index, writer))
        };
        let follows = |later: usize, earlier: usize| {
            saw(later, earlier, reads.len())
                || order[earlier].must_precede(order[later], level.timing)
        };
        reads.iter().enumerate().all(|(index, &(reader, (key, ..)))| {
            let mut visible = Vec::new();
            for at in (0..reader).rev() {
                let is_visible = match level.isolation {
                    Isolation::MonotonicAtomicView => saw(reader, at, index),
                    Isolation::ReadAtomic => follows(reader, at),
                    _ => follows(reader, at) || visible.iter().any(|later| follows(*later, at)),
                };
                visible.extend(is_visible.then_some(at));
            }
            writers(key).all(|at| at < states[index] || !visible.contains(&at))
        })
    }

    /// Whether each value that was read was written by somebody, and is read only once.
    fn has_only_written_values(&self) -> bool {
        self.transactions.iter().flat_map(Transaction::reads).all(|(key, values, _)| {
            let is_written = |value: &i64| {
                self.initial[key] == Some(*value)
                    || self.transactions.iter().any(|one| one.changes(key).any(|own| own == *value))
            };
            (!values.is_empty() || self.initial[key].is_none())
                && values
                    .iter()
                    .enumerate()
                    .all(|(index, value)| is_written(value) && !values[..index].contains(value))
        })
    }

    /// Whether the lists have their committed elements in the order of the transactions, as far as all reads agree.
    fn has_appends_in(&self, order: &[&Transaction]) -> bool {
        (0..KEYS).filter(|_| self.has_lists).all(|key| {
            let reads =
                self.transactions.iter().flat_map(Transaction::reads).filter(|read| read.0 == key);
            let has = |one: &Transaction, value: i64| {
                one.outcome == "ok" && one.changes(key).any(|own| own == value)
            };
            let is_committed = |value: &i64| self.transactions.iter().any(|one| has(one, *value));
            let lists: Vec<Vec<i64>> =
                reads.map(|read| read.1.iter().copied().filter(is_committed).collect()).collect();
            let longest =
                lists.iter().map(Vec::as_slice).max_by_key(|list| list.len()).unwrap_or_default();
            let agrees = |index: &usize| {
                lists
                    .iter()
                    .all(|list| list.get(*index).is_none_or(|value| *value == longest[*index]))
            };
            let known = &longest[..(0..longest.len()).take_while(agrees).count()];

            let positions: Vec<_> =
                known.iter().map(|value| order.iter().position(|one| has(one, *value))).collect();
            let before_last = &order[..positions.last().copied().flatten().unwrap_or(0)];
            let is_complete =
                before_last.iter().all(|one| one.changes(key).all(|value| known.contains(&value)));
            positions.iter().all(Option::is_some)
                && positions.is_sorted()
                && (is_complete || known.len() < longest.len())
        })
    }
}
