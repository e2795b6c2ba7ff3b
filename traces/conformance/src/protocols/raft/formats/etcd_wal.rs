//! Reads the write-ahead logs of a stock etcd. They show what each member has stored, in order, and no message.

use std::collections::BTreeMap;

use base::pace::Pace;
use base::sort::grouped;

use super::super::line::{Change, Entry, Event, Line, Seen};
use super::super::observations::forced;
use super::etcd_folders::{Member, by_member};
use super::etcd_members::named;
use super::etcd_outline::{self, Outline};
use super::etcd_records::{Record, Records};
use crate::cluster::digests::digest;
use crate::cluster::log_tree::{Index, Term};
use crate::cluster::servers::{Names, Servers};
use crate::error::Error;
use crate::input::copies;
use crate::input::files::File;
use crate::lines::evidence::Gaps;
use crate::lines::spool::Place;
use crate::logs::Logs;

/// What each entry, by its term and index, does to the voters.
type Changes = BTreeMap<(Term, Index), Change>;

pub(super) fn read(files: &[&File], logs: &mut Logs<'_>) -> Result<(), Error> {
    let members = by_member(files, &Pace::new(logs.stop))?;
    let clusters = grouped(members.into_iter().map(|member| (member.cluster, member)));
    let are_several = clusters.len() > 1;
    for (id, members) in clusters {
        for (run, is_certain, members) in
            copies::separate(members, Member::path, |one, other| one.id == other.id)
        {
            logs.begin_cluster(if are_several && run.is_empty() {
                format!("cluster {id:x}")
            } else {
                run
            });
            let read = cluster(&members, logs);
            logs.gaps = if is_certain { logs.gaps } else { Gaps::Origin };
            read?;
        }
    }
    Ok(())
}

fn cluster(members: &[Member<'_>], logs: &mut Logs<'_>) -> Result<(), Error> {
    let (mut outlines, mut first_files) = (Vec::new(), Vec::new());
    for member in members {
        first_files.push(logs.files.len() as u32);
        outlines.push(Outline::of(member, logs.files.len() as u32, logs.stop)?);
        logs.files.extend(member.files.iter().map(|file| file.name.clone()));
    }
    let cuts: Vec<_> = outlines.iter().map(|outline| outline.forced(&outlines)).collect();
    let survivor = (0..cuts.len()).filter_map(|at| Some((cuts[at]?, at))).min();
    let last = survivor.map_or(Index::MAX, |((index, _), _)| index.saturating_sub(1));
    let changes = etcd_outline::changes(&outlines, last, &mut logs.names).map_err(Error::Logs)?;
    if survivor.is_some() || !etcd_outline::show_voters(&outlines) {
        logs.gaps = Gaps::Quorums("the entries that name the voters are missing");
    }
    match etcd_outline::compare(&outlines, last) {
        Ok(is_compared) => logs.is_compared = is_compared,
        Err(found) => logs.contradiction = Some(*found),
    }
    for (at, member) in members.iter().enumerate() {
        if survivor.is_some_and(|(_, survivor)| outlines[survivor].adds_after(last, member.id)) {
            continue;
        }
        let end = cuts[at].map(|(_, place)| place);
        if let Some(place) = end {
            logs.obstacle =
                Some(forced(&format!("{:x}", member.id), &logs.location(place).to_string()));
        }
        Reader { outline: &outlines[at], changes: &changes, last: None }.read(
            member,
            (first_files[at], end),
            logs,
        )?;
    }
    Ok(())
}

/// Turns the records of one member into lines.
struct Reader<'a> {
    outline: &'a Outline,
    changes: &'a Changes,
    /// The last index that the records so far cover.
    last: Option<Index>,
}

impl Reader<'_> {
    /// Reads from the file with the number `first` on, and stops before the record at `end`.
    fn read(
        &mut self,
        member: &Member<'_>,
        (first, end): (u32, Option<Place>),
        logs: &mut Logs<'_>,
    ) -> Result<(), Error> {
        let server = named(member.id, &mut logs.names).map_err(Error::Logs)?;
        let (mut batch, mut has_begun) = (Batch::default(), false);
        for (number, file) in (first..).zip(&member.files) {
            let mut records = Records::of(file)?;
            let places = (1..).map(|line| Place { file: number, line });
            for place in places.take_while(|place| end.is_none_or(|end| *place < end)) {
                let Some(record) = records.next()? else { break };
                file.cut.lies_after(place.line);
                let line = follow(&mut self.last, &record)
                    .and_then(|()| self.line(record, &mut logs.names));
                match line.map_err(|problem| Error::at(&file.name, place.line, problem))? {
                    Some(line) if !std::mem::replace(&mut has_begun, true) => {
                        // A log that etcd has shortened begins with the state of that moment.
                        let seen = Seen {
                            term: Some(line.least_term()),
                            vote: line.seen.vote,
                            ..Seen::default()
                        };
                        logs.push(server, place, &Line::new(Event::Begin, seen))?;
                    }
                    Some(line) => batch
                        .add(place, line)
                        .try_for_each(|(place, line)| logs.push(server, place, &line))?,
                    None => logs.skip()?,
                }
            }
            batch.lines.drain(..).try_for_each(|(place, line)| logs.push(server, place, &line))?;
            if file.cut.is_found() {
                // The search would take the lost records for hidden steps.
                let later = member.files[(number - first) as usize + 1..].iter();
                logs.missing
                    .extend(later.map(|file| format!("left out: {} follows a cut", file.name)));
                break;
            }
            if records.is_torn {
                logs.note_missing(format!(
                    "{}: the last record is unfinished, and was left out",
                    file.name
                ));
            }
        }
        Ok(())
    }

    fn line(&self, record: Record<'_>, names: &mut Names) -> Result<Option<Line>, String> {
        let stored = |index| Event::Persist { vote: false, log: Some(index) };
        Ok(match record {
            Record::Entry { term, index, data, .. } => {
                let change = self.changes.get(&(term, index)).copied();
                let entry = Entry { index, term: Some(term), digest: Some(digest(data)), change };
                let seen = Seen { last: Some(index), last_term: Some(term), ..Seen::default() };
                Some(Line { event: stored(index), seen, entries: vec![entry] })
            }
            Record::HardState { term, vote, commit } => {
                // `snapshot restore` writes a vote that nobody has asked for.
                let has_voted = vote != 0 && !(term == 1 && self.outline.is_bootstrapped());
                let vote = Some(has_voted.then(|| named(vote, names)).transpose()?);
                // Old versions write the commit index before the entries or the snapshot that it covers.
                let is_early = commit > self.last.unwrap_or(0) && commit <= self.outline.reach;
                let seen = Seen {
                    term: Some(term),
                    vote,
                    commit: (!is_early).then_some(commit),
                    ..Seen::default()
                };
                Some(Line::new(Event::Persist { vote: true, log: None }, seen))
            }
            Record::Snapshot { index, term, voters } => {
                let voters: Servers =
                    voters.into_iter().map(|id| named(id, names)).collect::<Result<_, _>>()?;
                let seen = Seen {
                    voters: Some(voters).filter(|voters| !voters.is_empty()),
                    ..Seen::default()
                };
                let entries = vec![Entry { index, term: Some(term), ..Entry::default() }];
                Some(Line { event: stored(index), seen, entries })
            }
            Record::Member { .. } | Record::Other => None,
        })
    }
}

/// Greatest number of entries that wait for the hard state of their batch. It bounds the memory, because a member
/// writes no hard state while that stays the same.
const LARGEST_BATCH: usize = 10_000;

/// Entries of a new term that wait for the hard state that etcd writes after them.
///
/// A slow member can vote and receive the winner's first entries in one batch. The vote came first, because a member
/// with an entry of a term refuses all candidates of that term. Without the vote in the line of that entry, the search
/// would store the entry first, and could then not explain the vote.
#[derive(Default)]
struct Batch {
    /// Term of the last hard state.
    term: Option<Term>,
    lines: Vec<(Place, Line)>,
}

impl Batch {
    /// Adds a line, and returns the lines that need not wait any longer.
    fn add(&mut self, place: Place, line: Line) -> impl Iterator<Item = (Place, Line)> {
        let Seen { term, vote, last_term, .. } = line.seen;
        if let Some(Some(_)) = vote
            && let Some((_, first)) =
                self.lines.iter_mut().find(|(_, entry)| entry.seen.last_term == term)
        {
            (first.seen.term, first.seen.vote) = (term, vote);
        }
        self.term = term.or(self.term);
        self.lines.push((place, line));
        let waits = last_term > self.term && self.lines.len() < LARGEST_BATCH;
        self.lines.drain(..if waits { 0 } else { self.lines.len() })
    }
}

/// Moves `end`, the last index that the records so far cover, past a record. Fails at a gap, as etcd does when it reads
/// the log: the search would take the missing entries for hidden steps.
fn follow(end: &mut Option<Index>, record: &Record<'_>) -> Result<(), String> {
    *end = match (record, *end) {
        (Record::Entry { index, .. }, Some(end)) if *index > end + 1 => {
            return Err(format!(
                "entry {index} follows entry {end} without a snapshot; records or a file are missing"
            ));
        }
        (Record::Entry { index, .. }, _) => Some(*index),
        (Record::Snapshot { index, .. }, Some(end)) => Some(end.max(*index)),
        (_, end) => end,
    };
    Ok(())
}
