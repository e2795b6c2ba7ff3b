//! A history reduced to the facts that cycles are made of: which versions of which keys each transaction has read and
//! written. Values are replaced by numbers of versions.

use std::ops::Range;

use history::Key;

use super::level::{Isolation, Level};
use super::options::Assumption;

/// Stands for no transaction, node or event.
pub(super) const NONE: u32 = u32::MAX;

/// The version of a register with its initial value, and of an empty list.
pub(super) const INITIAL: u32 = 0;

/// The version of an append that no read has seen.
pub(super) const UNSEEN: u32 = u32::MAX;

/// The version of a value that a condition expects, but that no other transaction has committed.
pub(super) const UNWRITTEN: u32 = u32::MAX;

/// The reads and writes of a history, or of some of its transactions.
#[derive(Debug, Default)]
pub(super) struct Observed {
    /// The transactions in the order of the history. A transaction without an effect has no reads and no writes.
    pub transactions: Vec<Transaction>,
    pub keys: Vec<KeyAccesses>,
    /// Reads of other transactions' writes or of the initial value, sorted by key and then by version.
    pub reads: Vec<Access>,
    /// All appends, and the last write of each transaction to each register, sorted like the reads.
    pub writes: Vec<Access>,
    pub assumed: Vec<AssumedOrder>,
    /// Whether the times say little about the order of transactions, so that a search has to estimate it.
    pub lacks_times: bool,
}

/// A transaction without its steps: who ran it, when, and whether it must have committed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Transaction {
    /// Index in the history.
    pub place: u32,
    pub process: u32,
    pub call: u64,
    /// Time of the return, or `u64::MAX` unless the transaction is known to have committed by then.
    pub end: u64,
    /// Whether the transaction may or may not have taken effect. Its reads are then conditions, which count only if it
    /// did.
    pub is_optional: bool,
}

impl Transaction {
    pub fn has_returned(&self) -> bool {
        self.end < u64::MAX
    }

    /// Whether the process of this transaction had its result when it called the other one.
    pub fn is_before_in_session(&self, other: &Transaction) -> bool {
        let is_first = (self.call, self.end, self.place) < (other.call, other.end, other.place);
        self.process == other.process && self.end <= other.call && is_first
    }
}

/// The reads and writes of one key, as ranges of those of all keys.
#[derive(Clone, Debug)]
pub(super) struct KeyAccesses {
    pub key: Key,
    pub is_list: bool,
    /// Index in the history of a transaction that has read the longest list, or [`NONE`].
    pub witness: u32,
    pub reads: Range<usize>,
    pub writes: Range<usize>,
}

impl KeyAccesses {
    /// Returns the positions of its reads and writes among those of all keys.
    pub fn span(&self) -> Range<usize> {
        self.reads.start + self.writes.start..self.reads.end + self.writes.end
    }
}

/// A read or a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Access {
    /// For a register, a number for the value, which says nothing about the order of values. For a list, its length
    /// without the reader's own appends, or its length after the append.
    pub version: u32,
    /// Index in [`Observed::transactions`].
    pub by: u32,
    /// Index of the step in its transaction.
    pub step: u32,
}

/// An order of two writes to a register that follows from an assumption.
#[derive(Clone, Copy, Debug)]
pub(super) struct AssumedOrder {
    pub key: Key,
    pub writes: [Access; 2],
    /// Indices in the history of the transactions that have read or written the two values in this order.
    pub seen_by: [u32; 2],
    pub assumption: Assumption,
}

/// The origin of a value that was read from a register.
#[derive(Clone, Copy, Debug)]
pub(super) enum Source {
    Initial,
    Write(Access),
    /// Several transactions wrote the value, or one wrote the initial value again. For a condition, possibly none did.
    Ambiguous,
}

/// Returns the accesses with one version from a sorted list.
pub(super) fn with_version(accesses: &[Access], version: u32) -> &[Access] {
    let rest = &accesses[accesses.partition_point(|access| access.version < version)..];
    // Most versions have one write, which needs no second search.
    let rest =
        if rest.get(1).is_some_and(|second| second.version != version) { &rest[..1] } else { rest };
    &rest[..rest.partition_point(|access| access.version == version)]
}

/// Returns the origin of a read, given the sorted writes to its register.
pub(super) fn source(read: Access, writes: &[Access]) -> Source {
    source_among(read, with_version(writes, read.version))
}

/// Returns the origin of a read, given the writes of its version.
#[inline]
pub(super) fn source_among(read: Access, same: &[Access]) -> Source {
    let mut others = same.iter().filter(|write| write.by != read.by);
    match (others.next(), others.next()) {
        (None, _) if read.version == INITIAL => Source::Initial,
        (Some(write), None) if read.version != INITIAL => Source::Write(*write),
        _ => Source::Ambiguous,
    }
}

/// Returns the sorted reads of a register version by version, with the writes of the same version.
pub(super) fn by_version<'a>(
    reads: &'a [Access],
    mut writes: &'a [Access],
) -> impl Iterator<Item = (&'a [Access], &'a [Access])> {
    reads.chunk_by(|one, other| one.version == other.version).map(move |same| {
        writes =
            &writes[writes.iter().take_while(|write| write.version < same[0].version).count()..];
        (
            same,
            &writes[..writes.iter().take_while(|write| write.version == same[0].version).count()],
        )
    })
}

impl Observed {
    /// Returns the number of reads and writes.
    pub fn size(&self) -> usize {
        self.reads.len() + self.writes.len()
    }

    /// Returns the memory that a copy needs.
    pub fn bytes(&self) -> usize {
        self.size() * size_of::<Access>()
            + size_of_val(&self.transactions[..])
            + size_of_val(&self.keys[..])
    }

    pub fn accesses(&self, key: &KeyAccesses) -> (&[Access], &[Access]) {
        (&self.reads[key.reads.clone()], &self.writes[key.writes.clone()])
    }

    /// Whether a read is a condition of a transaction that need not have taken effect.
    pub fn is_optional(&self, read: &Access) -> bool {
        self.transactions[read.by as usize].is_optional
    }

    /// Adds a key with the reads and writes that were pushed since the last key.
    pub fn end_key(&mut self, key: Key, is_list: bool, witness: u32) {
        let (reads, writes) =
            self.keys.last().map_or((0, 0), |last| (last.reads.end, last.writes.end));
        let (reads, writes) = (reads..self.reads.len(), writes..self.writes.len());
        if !reads.is_empty() || !writes.is_empty() {
            self.keys.push(KeyAccesses { key, is_list, witness, reads, writes });
        }
    }

    /// Adds the keys of `other`, which has the same transactions.
    pub fn add_keys(&mut self, other: &Observed) {
        for key in &other.keys {
            let (reads, writes) = other.accesses(key);
            self.reads.extend(reads);
            self.writes.extend(writes);
            self.end_key(key.key, key.is_list, key.witness);
        }
        self.assumed.extend(&other.assumed);
    }

    /// Whether a write counts for a level. A dirty read does not prove that a transaction of unknown outcome committed.
    pub fn counts(&self, write: &Access, level: Level) -> bool {
        level.isolation != Isolation::ReadUncommitted
            || self.transactions[write.by as usize].has_returned()
    }

    /// Whether a read of some register can have several sources, or none.
    pub fn has_repeated_values(&self) -> bool {
        self.keys.iter().filter(|key| !key.is_list).map(|key| self.accesses(key)).any(
            |(reads, writes)| {
                reads.last().is_some_and(|read| read.version == UNWRITTEN)
                    || writes.first().is_some_and(|write| write.version == INITIAL)
                    || writes.windows(2).any(|pair| pair[0].version == pair[1].version)
            },
        )
    }

    /// Whether some transaction has read a key that another one writes. Otherwise, the reads prove nothing.
    pub fn has_dependencies(&self) -> bool {
        self.keys.iter().map(|key| self.accesses(key)).any(|(reads, writes)| {
            let Some((read, write)) = reads.first().zip(writes.first()) else { return false };
            reads.iter().any(|other| other.by != write.by)
                || writes.iter().any(|other| other.by != read.by)
        })
    }

    /// Returns the transactions at `places` in the history, and those whose registers they have read.
    pub fn with_sources(&self, places: &[u32]) -> Vec<u32> {
        let is_chosen = self.marks(places);
        let mut all = places.to_vec();
        for (reads, writes) in
            self.keys.iter().filter(|key| !key.is_list).map(|key| self.accesses(key))
        {
            for read in reads.iter().filter(|read| is_chosen[read.by as usize]) {
                if let Source::Write(write) = source(*read, writes) {
                    all.push(self.transactions[write.by as usize].place);
                }
            }
        }
        all.sort_unstable();
        all.dedup();
        all
    }

    /// Returns a copy without the reads of registers that have several possible sources.
    pub fn without_ambiguous_reads(&self) -> Observed {
        let mut rest = Observed {
            transactions: self.transactions.clone(),
            assumed: self.assumed.clone(),
            ..Observed::default()
        };
        for key in &self.keys {
            let (reads, writes) = self.accesses(key);
            rest.reads.extend(reads.iter().filter(|read| {
                key.is_list || !matches!(source(**read, writes), Source::Ambiguous)
            }));
            rest.writes.extend(writes);
            rest.end_key(key.key, key.is_list, key.witness);
        }
        rest
    }

    fn marks(&self, places: &[u32]) -> Vec<bool> {
        let mut is_chosen = vec![false; self.transactions.len()];
        for place in places {
            if let Ok(index) = self.transactions.binary_search_by_key(place, |one| one.place) {
                is_chosen[index] = true;
            }
        }
        is_chosen
    }

    /// Returns the part with the transactions at `places` in the history. If the part breaks a level, so does the
    /// whole.
    ///
    /// A read of a register is dropped together with its only possible source. If it has several possible sources, the
    /// part keeps all their writes of this value, but nothing else of their transactions.
    pub fn restricted(&self, places: &[u32]) -> Observed {
        let is_chosen = self.marks(places);
        let chosen = |access: &&Access| is_chosen[access.by as usize];
        let mut part = Observed { lacks_times: self.lacks_times, ..Observed::default() };
        for key in &self.keys {
            let (reads, writes) = self.accesses(key);
            let mut ambiguous = Vec::new();
            for read in reads.iter().filter(chosen) {
                match (!key.is_list).then(|| source(*read, writes)) {
                    Some(Source::Write(write)) if !chosen(&&write) => continue,
                    Some(Source::Ambiguous) => ambiguous.push(read.version),
                    _ => {}
                }
                part.reads.push(*read);
            }
            let is_needed =
                |write: &&Access| chosen(write) || ambiguous.binary_search(&write.version).is_ok();
            part.writes.extend(writes.iter().filter(is_needed));
            part.end_key(key.key, key.is_list, key.witness);
        }
        part.assumed.extend(
            self.assumed.iter().filter(|order| order.writes.iter().all(|write| chosen(&write))),
        );
        let mut is_kept = is_chosen;
        part.writes.iter().for_each(|write| is_kept[write.by as usize] = true);
        let mut numbers = vec![NONE; self.transactions.len()];
        for (index, transaction) in
            self.transactions.iter().enumerate().filter(|(index, _)| is_kept[*index])
        {
            numbers[index] = part.transactions.len() as u32;
            part.transactions.push(*transaction);
        }
        let assumed = part.assumed.iter_mut().flat_map(|order| &mut order.writes);
        for access in part.reads.iter_mut().chain(&mut part.writes).chain(assumed) {
            access.by = numbers[access.by as usize];
        }
        part
    }
}
