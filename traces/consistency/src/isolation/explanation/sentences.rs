//! Tells a cycle as an argument.

use history::Key;

use super::facts::{Evidence, Fact, Facts};
use crate::isolation::finding::DependencyKind;
use crate::isolation::level::{Isolation, Level};
use crate::isolation::observed::{Access, KeyAccesses, Observed, UNSEEN, UNWRITTEN};
use crate::isolation::words::Words;

/// Returns the argument for a cycle of facts, and the keys that it uses. `places` are T1, T2 and so on.
pub(super) fn of_cycle(
    words: Words<'_>,
    facts: &Facts<'_>,
    cycle: &[usize],
    places: &[u32],
) -> (Vec<String>, Vec<Key>) {
    let mut builder =
        Builder { words, facts, places, told: Vec::new(), sentences: Vec::new(), keys: Vec::new() };
    for (index, transaction) in facts.observed.transactions.iter().enumerate() {
        if !transaction.has_returned()
            && !transaction.is_optional
            && places.contains(&transaction.place)
        {
            let name = builder.name(index as u32);
            builder.sentences.push(format!(
                "The outcome of {name} is unknown, but a read has seen its effect, so it committed."
            ));
        }
    }
    cycle.iter().for_each(|&index| builder.tell_premises(&facts.all[index]));
    for fact in cycle.iter().map(|&index| &facts.all[index]) {
        let (from, to) = (builder.name(fact.from), builder.name(fact.to));
        let is_partial =
            facts.level.isolation == Isolation::Snapshot && fact.kind == DependencyKind::ReadWrite;
        let order = if is_partial {
            format!("{from} must begin before {to} commits")
        } else {
            format!("{from} must come before {to}")
        };
        builder.sentences.push(format!("{}, so {order}.", builder.clause(fact)));
    }
    let first = cycle.first().map(|&index| builder.name(facts.all[index].from)).unwrap_or_default();
    builder.sentences.push(format!("Then {first} would come before itself, which is impossible."));
    (builder.sentences, builder.keys)
}

/// Returns the argument for transactions whose cycle depends on the order of their writes.
pub(super) fn without_cycle(
    observed: &Observed,
    places: &[u32],
    level: Level,
) -> (Vec<String>, Vec<Key>) {
    let others = match observed.transactions.len() - places.len() {
        0 => String::new(),
        1 => " This holds even if they read from the other transaction that wrote the same value."
            .to_owned(),
        others => format!(
            " This holds even if they read from any of the {others} other transactions that wrote the same values."
        ),
    };
    let is_shared = |key: &&KeyAccesses| {
        let (reads, writes) = observed.accesses(key);
        reads.iter().chain(writes).any(|one| {
            one.version == UNWRITTEN || writes.first().is_some_and(|write| write.by != one.by)
        })
    };
    let sentence = format!(
        "No order of these transactions gives their reads these results under {}: each order of their writes leads to a cycle.{others}",
        level.name()
    );
    (vec![sentence], observed.keys.iter().filter(is_shared).map(|key| key.key).collect())
}

/// Collects the sentences of one argument.
struct Builder<'a> {
    words: Words<'a>,
    facts: &'a Facts<'a>,
    places: &'a [u32],
    /// The pairs of writes whose order was explained.
    told: Vec<[Access; 2]>,
    sentences: Vec<String>,
    keys: Vec<Key>,
}

impl Builder<'_> {
    fn place(&self, transaction: u32) -> u32 {
        self.facts.observed.transactions[transaction as usize].place
    }

    fn name(&self, transaction: u32) -> String {
        self.name_at(self.place(transaction))
    }

    /// Names a transaction by its index in the history: by its label, or else by its line.
    fn name_at(&self, place: u32) -> String {
        match self.places.iter().position(|other| *other == place) {
            Some(index) => format!("T{}", index + 1),
            None => format!("the transaction in {}", self.words.line(place)),
        }
    }

    fn did(&self, access: Access) -> String {
        format!(
            "{} {}",
            self.name(access.by),
            self.words.did(self.words.step(self.place(access.by), access.step))
        )
    }

    fn value(&self, access: Access) -> String {
        self.words.result(self.words.step(self.place(access.by), access.step))
    }

    /// States a fact, without its premises.
    fn clause(&self, fact: &Fact) -> String {
        let (from, to) = (self.name(fact.from), self.name(fact.to));
        let Some([first, second]) = fact.accesses else {
            let by = if fact.kind == DependencyKind::Session { " by the same process" } else { "" };
            return format!("{from} returned before {to} was called{by}");
        };
        let (did, value) = (self.did(first), self.value(second));
        let is_list =
            self.facts.observed.keys.iter().any(|key| Some(key.key) == fact.key && key.is_list);
        match (fact.kind, &fact.evidence) {
            (DependencyKind::WriteRead, _) if is_list => {
                let [append, read] =
                    [first, second].map(|one| self.words.step(self.place(one.by), one.step));
                format!(
                    "{did}, and {to} saw it in {}",
                    self.words.result_with(read, append.value())
                )
            }
            (DependencyKind::WriteRead, _) => format!("{did}, which {to} read"),
            (DependencyKind::ReadWrite, _) if is_list => {
                format!("{did}, without the {value} that {to} appended")
            }
            (DependencyKind::ReadWrite, Evidence::Own) => {
                format!("{did}, the initial value, which {to} overwrote with {value}")
            }

            (_, Evidence::List(reader)) if second.version == UNSEEN => {
                format!(
                    "{did}, and {} saw it without the {value} that {to} appended",
                    self.name_at(*reader)
                )
            }
            (_, Evidence::List(reader)) => format!(
                "{did}, and {to} appended {value} after it, as {} saw",
                self.name_at(*reader)
            ),
            _ if is_list => format!("{did}, and in that order {to} appends {value} after it"),
            _ => format!("{did}, which in that order {to} overwrites with {value}"),
        }
    }

    /// Adds a sentence for each derived order of writes on which a fact rests, the most basic one first.
    fn tell_premises(&mut self, fact: &Fact) {
        let all = &self.facts.all;
        self.keys.extend(fact.key);
        let Some([first, second]) = fact.accesses.filter(|writes| !self.told.contains(writes))
        else {
            return;
        };
        let mut reasons = Vec::new();
        match &fact.evidence {
            Evidence::Own | Evidence::List(_) => return,
            Evidence::Overwritten(order) => return self.tell_premises(&all[*order]),
            Evidence::Assumed(order) => {
                let [earlier, later] = order.seen_by.map(|place| self.name_at(place));
                let name = order.assumption.name();
                reasons.push(format!(
                    "{earlier} and then {later} had these values, and {name} is assumed"
                ));
            }
            Evidence::Path(path) | Evidence::PathToReader(path, _) => {
                path.iter().for_each(|&index| self.tell_premises(&all[index]));
                reasons.extend(path.iter().map(|&index| self.clause(&all[index])));
                let has_missed =
                    path.iter().any(|&index| all[index].kind == DependencyKind::ReadWrite);
                if let Evidence::PathToReader(_, read) = fact.evidence {
                    reasons.push(self.did(read));
                } else if has_missed && self.facts.level.isolation == Isolation::Snapshot {
                    reasons.push("writers of one key do not overlap".to_owned());
                }
            }
        }
        self.told.push([first, second]);
        let (later, value) = (self.name(second.by), self.value(second));
        let (earlier, old) = (self.name(first.by), self.value(first));
        let key = fact.key.map(|key| self.words.named_key(key)).unwrap_or_default();
        let mut sentence = format!(
            "To keep the level, {earlier} would have to write {old} to {key} before {later} writes {value}, because {}.",
            reasons.join(", and ")
        );
        if self.facts.is_against_time([first, second]) {
            sentence += &format!(
                " This is only a case to exclude: in fact, {later} returned before {earlier} was called."
            );
        }
        self.sentences.push(sentence);
    }
}
