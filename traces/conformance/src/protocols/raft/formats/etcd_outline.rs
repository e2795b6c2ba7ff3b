//! A first pass over the write-ahead logs of a cluster, for facts that no single member shows.

use std::collections::BTreeMap;

use base::pace::STEPS_BETWEEN_STOPS;
use base::sort::{SharedSort, grouped};

use super::super::line::Change;
use super::etcd_folders::Member;
use super::etcd_members::{self as members, CONF_CHANGE, CONF_CHANGE_V2, Membership, NO_CHANGE};
use super::etcd_records::{Record, Records};
use crate::cluster::log_tree::{Index, Term};
use crate::cluster::servers::Names;
use crate::error::Error;
use crate::lines::evidence::Contradiction;
use crate::lines::spool::Place;
use crate::logs::Stop;

/// Consecutive entries of one term.
#[derive(Clone, Copy)]
struct Run {
    first: Index,
    last: Index,
    term: Term,
    place: Place,
}

/// An entry that changes the members.
struct Request {
    kind: u64,
    data: Vec<u8>,
    place: Place,
    /// Whether it replaces an entry of its own term, which no leader does.
    overwrites: bool,
}

/// The log of one member after its last record.
#[derive(Default)]
pub(super) struct Outline {
    id: u64,
    runs: Vec<Run>,
    /// The commit index before the latest one, and the latest one.
    commits: (Index, Index),
    requests: BTreeMap<(Term, Index), Request>,
    /// The highest index of an entry or a snapshot.
    pub reach: Index,
    /// Whether a snapshot names the voters.
    names_voters: bool,
}

impl Outline {
    /// `first_file` is the number that the member's first file has among those of the cluster.
    pub(super) fn of(
        member: &Member<'_>,
        first_file: u32,
        stop: Stop<'_>,
    ) -> Result<Outline, Error> {
        let mut outline = Outline { id: member.id, ..Outline::default() };
        for (file, source) in (first_file..).zip(&member.files) {
            let (mut records, mut line) = (Records::of(source)?, 0_u32);
            while let Some(record) = records.next()? {
                line += 1;
                outline.add(&record, Place { file, line });
                if u64::from(line).is_multiple_of(STEPS_BETWEEN_STOPS) && stop() {
                    return Err(Error::Stopped);
                }
            }
            if source.cut.is_found() {
                break;
            }
        }
        Ok(outline)
    }

    fn add(&mut self, record: &Record<'_>, place: Place) {
        match *record {
            Record::Entry { term, index, kind, data } => {
                if matches!(kind, CONF_CHANGE | CONF_CHANGE_V2) {
                    let overwrites = self.run_at(index).is_some_and(|run| run.term == term)
                        && self.requests.get(&(term, index)).is_none_or(|known| known.data != data);
                    self.requests.insert(
                        (term, index),
                        Request { kind, data: data.to_vec(), place, overwrites },
                    );
                }
                self.truncate(index.saturating_sub(1));
                self.reach = self.reach.max(index);
                match self.runs.last_mut() {
                    Some(run) if (run.term, run.last + 1) == (term, index) => run.last = index,
                    _ => self.runs.push(Run { first: index, last: index, term, place }),
                }
            }
            Record::HardState { commit, .. } if commit != self.commits.1 => {
                self.commits = (self.commits.1, commit)
            }
            Record::Snapshot { index, term, ref voters } => {
                (self.reach, self.names_voters) =
                    (self.reach.max(index), self.names_voters || !voters.is_empty());
                // A leader's snapshot replaces the entries that were not committed.
                if index >= self.commits.1 && self.run_at(index).is_none_or(|run| run.term != term)
                {
                    self.truncate(if index > self.commits.1 {
                        self.commits.1
                    } else {
                        self.commits.0
                    });
                }
            }
            _ => {}
        }
    }

    fn truncate(&mut self, last: Index) {
        self.runs.truncate(self.runs.partition_point(|run| run.first <= last));
        self.runs.last_mut().into_iter().for_each(|run| run.last = run.last.min(last));
    }

    fn run_at(&self, index: Index) -> Option<Run> {
        self.runs
            .get(self.runs.partition_point(|run| run.last < index))
            .copied()
            .filter(|run| run.first <= index)
    }

    /// A commit index beyond the log belongs to a snapshot that was not written any more.
    fn committed(&self, index: Index) -> Option<Run> {
        self.run_at(index).filter(|_| {
            index <= if self.commits.1 > self.reach { self.commits.0 } else { self.commits.1 }
        })
    }

    /// Returns whether the cluster was set up with entries of term 1, which had no election.
    pub(super) fn is_bootstrapped(&self) -> bool {
        self.requests.contains_key(&(1, 1))
    }

    /// Returns the first entry that `--force-new-cluster` has made up.
    pub(super) fn forced(&self, all: &[Outline]) -> Option<(Index, Place)> {
        let is_unasked =
            |request: &Request| members::is_unasked_removal(request.kind, &request.data);
        self.requests.iter().find_map(|(&(term, index), request)| {
            let is_shared = all
                .iter()
                .any(|other| other.id != self.id && other.requests.contains_key(&(term, index)));
            let is_odd =
                !is_shared || self.requests.get(&(term, index + 1)).is_some_and(is_unasked);
            let replaces = request.overwrites && members::is_removal(request.kind, &request.data);
            (replaces || is_unasked(request) && is_odd).then_some((index, request.place))
        })
    }

    /// Returns whether an entry after `index` is about this member.
    pub(super) fn adds_after(&self, index: Index, member: u64) -> bool {
        self.requests.iter().any(|((_, at), request)| {
            *at > index
                && members::subject(&request.data) == member
                && !members::is_removal(request.kind, &request.data)
        })
    }
}

/// Returns what each entry up to the index `last` does to the voters.
pub(super) fn changes(
    all: &[Outline],
    last: Index,
    names: &mut Names,
) -> Result<BTreeMap<(Term, Index), Change>, String> {
    let requests =
        all.iter().flat_map(|outline| &outline.requests).filter(|(key, _)| key.1 <= last);
    let requests = grouped(requests);
    // Members have equal requests in the same entry.
    let requests = || requests.iter().map(|(key, copies)| (**key, copies[copies.len() - 1]));
    let (mut membership, mut seen) = (Membership::default(), rustc_hash::FxHashSet::default());
    let again = requests()
        .map(|(_, request)| members::subject(&request.data))
        .filter(|id| !seen.insert(*id));
    membership.confirmed.extend(again.chain(all.iter().map(|outline| outline.id)));
    let mut changes = BTreeMap::new();
    for ((term, index), request) in requests() {
        let is_replaced =
            all.iter().filter_map(|outline| outline.committed(index)).any(|run| run.term != term);
        let change = if is_replaced {
            NO_CHANGE
        } else {
            membership.apply(request.kind, &request.data, names)?
        };
        changes.insert((term, index), change);
    }
    Ok(changes)
}

/// Returns whether the logs show who votes: from the first entry on, or by a snapshot if nothing changes.
pub(super) fn show_voters(all: &[Outline]) -> bool {
    let mut runs: Vec<_> =
        all.iter().flat_map(|outline| &outline.runs).map(|run| (run.first, run.last)).collect();
    runs.sort_cold_by_key(|run| *run);
    runs.into_iter()
        .try_fold(0, |end, (first, last)| (first <= end + 1).then_some(end.max(last)))
        .is_some()
        || all.iter().any(|outline| outline.names_voters)
            && all.iter().all(|outline| outline.requests.is_empty())
}

/// Compares the terms of the committed entries up to the index `last`. Returns whether any were compared.
pub(super) fn compare(all: &[Outline], last: Index) -> Result<bool, Box<Contradiction>> {
    let mut is_compared = false;
    for (one, other) in all.iter().flat_map(|one| all.iter().map(move |other| (one, other))) {
        for own in one.runs.iter().filter(|run| one.id != other.id && run.first <= last) {
            let Some(theirs) = one.committed(own.first).and(other.committed(own.first)) else {
                continue;
            };
            is_compared = true;
            if own.term != theirs.term {
                return Err(Box::new(Contradiction {
                    place: own.place,
                    earlier: Some(theirs.place),
                    server: format!("{:x}", one.id),
                    invariant: "state machine safety",
                    label: format!(
                        "writes entry {} of term {}, and commits it",
                        own.first, own.term
                    ),
                    reason: format!(
                        "{:x} has committed an entry of term {} at this index",
                        other.id, theirs.term
                    ),
                }));
            }
        }
    }
    Ok(is_compared)
}
