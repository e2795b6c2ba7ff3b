//! Finds the entry behind each revision of etcd. Clients see revisions, but the write-ahead log has only requests, so
//! the committed requests are executed again.

use std::collections::{BTreeMap, VecDeque};

use base::pace::Pace;

use super::etcd_folders::by_member;
use super::etcd_records::{Record, Records};
use super::protobuf::Fields;
use crate::error::Error;
use crate::input::files::File;

/// Returns the index of the entry that made each revision, as far as some log shows all entries from the first one.
/// An empty store has the revision 1, which no entry made.
pub(super) fn indices(files: &[&File]) -> Result<Vec<u64>, Error> {
    let mut longest = Vec::new();
    for member in by_member(files, &Pace::new(&|| false))? {
        let mut store = Store { indices: vec![0, 0], ..Store::default() };
        let (mut uncommitted, mut applied) = (VecDeque::<(u64, Vec<u8>)>::new(), 0);
        for file in member.files {
            let mut records = Records::of(file)?;
            while let Some(record) = records.next()? {
                match record {
                    Record::Entry { index, kind, data, .. } => {
                        uncommitted
                            .truncate(uncommitted.partition_point(|(known, _)| *known < index));
                        uncommitted
                            .push_back((index, if kind == 0 { data.to_vec() } else { Vec::new() }));
                    }
                    Record::HardState { commit, .. } => {
                        while let Some((_, request)) = uncommitted
                            .front()
                            .filter(|(index, _)| *index == applied + 1 && *index <= commit)
                        {
                            applied += 1;
                            store.apply(applied, request);
                            uncommitted.pop_front();
                        }
                    }
                    _ => {}
                }
            }
        }
        longest = std::cmp::max_by_key(longest, store.indices, Vec::len);
    }
    Ok(longest)
}

/// The keys of etcd, as far as comparisons need them.
#[derive(Default)]
struct Store {
    keys: BTreeMap<Vec<u8>, Stored>,
    /// For each revision, the index of its entry.
    indices: Vec<u64>,
    /// Whether a request had an effect that is not known here, such as that of a lease. Later revisions are unknown.
    is_lost: bool,
}

/// A key in etcd's store, with all that the conditions of a transaction can compare.
#[derive(Default)]
struct Stored {
    version: u64,
    created: u64,
    modified: u64,
    value: Vec<u8>,
}

impl Store {
    fn apply(&mut self, index: u64, request: &[u8]) {
        // The tags of a put, a deletion, a transaction, and the end of a lease.
        let field =
            Fields(request).find(|field| matches!(field.tag, 4..=6 | 9)).unwrap_or_default();
        self.is_lost |= field.tag == 9;
        if !self.is_lost && self.execute(field.tag.saturating_sub(2), Fields(field.bytes), 0) {
            self.indices.push(index);
        }
    }

    /// Executes an operation, given by its tag within a transaction. Returns whether it has changed a key.
    fn execute(&mut self, tag: u64, operation: Fields<'_>, depth: usize) -> bool {
        let ([_, key, second], revision) = (operation.by_tag(), self.indices.len() as u64);
        match tag {
            2 => {
                let stored = self
                    .keys
                    .entry(key.bytes.to_vec())
                    .or_insert(Stored { created: revision, ..Stored::default() });
                (stored.version, stored.modified, stored.value) =
                    (stored.version + 1, revision, second.bytes.to_vec());
                true
            }
            3 if second.bytes.is_empty() => self.keys.remove(key.bytes).is_some(),
            3 => {
                let before = self.keys.len();
                self.keys.retain(|known, _| {
                    **known < *key.bytes || second.bytes != [0] && **known >= *second.bytes
                });
                self.keys.len() < before
            }
            4 if depth < 16 => {
                let succeeds = operation.repeated(1).all(|comparison| self.holds(comparison));
                let operations = operation.repeated(if succeeds { 2 } else { 3 }).flatten();
                operations.filter(|one| self.execute(one.tag, Fields(one.bytes), depth + 1)).count()
                    > 0
            }
            _ => false,
        }
    }

    fn holds(&self, comparison: Fields<'_>) -> bool {
        let [_, result, target, key, version, created, modified, value] = comparison.by_tag();
        let (missing, stored) = (Stored::default(), self.keys.get(key.bytes));
        let known = stored.unwrap_or(&missing);
        let order = match target.number {
            0 => known.version.cmp(&version.number),
            1 => known.created.cmp(&created.number),
            2 => known.modified.cmp(&modified.number),
            _ if stored.is_none() => return false,
            _ => known.value[..].cmp(value.bytes),
        };
        match result.number {
            0 => order.is_eq(),
            1 => order.is_gt(),
            2 => order.is_lt(),
            _ => order.is_ne(),
        }
    }
}
