//! Facts about all lines together, which are needed before the first line is judged: which kinds of events the logs
//! show, where they begin, who the first members are, and which entries change the members.

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use super::kernel::{Belief, Promises};
use super::line::{Change, Detail, Envelope, Event, Kinds, Line, Members, Message, Role};
use super::refusals::Refusals;
use crate::cluster::log_tree::{Index, Term};
use crate::cluster::ranks::SERVERS_OF_A_STEP;
use crate::cluster::servers::{Names, Server, Servers};

/// What the logs of a format show.
#[derive(Clone, Copy, Default, PartialEq, PartialOrd)]
pub(super) enum Shows {
    Leaders,
    Votes,
    Disks,
    #[default]
    Traces,
    /// Anything, by the conventions of an unknown library.
    OwnLines,
}

/// Facts about the logs of a cluster.
#[derive(Default)]
pub(crate) struct Survey {
    pub(super) shows: Shows,
    pub(super) servers: Vec<ServerSurvey>,
    /// If the voters are only guessed: a second guess, without the servers that take part in no election.
    pub(super) active_voters: Option<Servers>,
    /// The voters that snapshots name, by the term and the index of their last entry.
    snapshots: BTreeMap<(Term, Index), Servers>,
    /// For each server, the last term in which it gives or gets a vote.
    last_votes: FxHashMap<Server, Term>,
    /// The entries that change the members, by their terms and indices.
    pub(super) changes: BTreeMap<(Term, Index), Change>,
    /// All promises that some server has received.
    pub(super) arrived: Promises,
    pub(super) refusals: Refusals,
    pub(super) belief: Belief,
    /// The voters with which the cluster begins.
    pub(super) voters: Servers,
    /// Whether some received message has only a number, which refers to the line that has sent the message.
    pub(super) has_numbers: bool,
    /// Whether some message is a pre-vote.
    pub(super) has_prevotes: bool,
    /// Whether some entry has its payload.
    pub(super) has_payloads: bool,
    /// Whether the beginning of some log is missing.
    pub(super) begins_late: bool,
    /// Whether a line has a role, other than at a start or a write to the disk.
    shows_each_role: bool,
    sent: Kinds,
    received: Kinds,
    /// Kinds of messages that some line shows only in part.
    vague: Kinds,
    /// Servers that have a log, or to which a log sends a message or gives a vote.
    involved: Servers,
    first_election: Option<Term>,
    /// For each term, the highest index that a line shows in it.
    highest: BTreeMap<Term, Index>,
}

/// Facts about the log of one server.
#[derive(Clone, Default)]
pub(super) struct ServerSurvey {
    pub sends: bool,
    pub starts: bool,
    pub persists: bool,
    /// The variables that some line other than a start shows.
    pub sight: Sight,
    /// Whether some line shows the term of an entry in the server's log.
    pub shows_last_term: bool,
    /// For each term in which the server sends a vote that its `state` does not show, the candidate.
    pub grants: BTreeMap<Term, Server>,
    /// Whether lines other than requests for votes show where the log ends.
    pub shows_log: bool,
    /// For lines that leave a term and do not show the log: the next line that shows it, by its position among the
    /// lines of the server, with the index and the term of the last entry.
    pub next_logs: Vec<(u64, (Index, Option<Term>))>,
    /// For each start that shows the log: its position among the lines of the server, and the index of the last entry.
    pub starts_with: Vec<(u64, Index)>,
    /// For each start that shows the term: its position, and this term.
    pub starts_in: Vec<(u64, Term)>,
    /// For the first acknowledgement after each start: its position, and the entry before the acknowledged ones.
    pub first_prevs: Vec<(u64, Index)>,
    /// Since the last start, and until the first acknowledgement: the last index of each AppendEntries that has
    /// arrived, with the lowest index before its entries.
    arrived: Option<BTreeMap<Index, Index>>,
    receives: bool,
    lines: u64,
    term: Term,
    awaits_log: bool,
    opens_with_start: bool,
    /// Whether the first line that shows a term cannot be one of the first steps of a new server.
    begins_late: bool,
    /// Whether the first line that shows a term is a start, and that term.
    first: Option<(bool, Term)>,
    /// The voters that the server reports, each with the term from which on it reports them.
    voters: Vec<(Term, Servers)>,
}

/// The variables of a server that lines show.
#[derive(Clone, Copy, Default)]
pub(super) struct Sight {
    pub role: bool,
    pub term: bool,
    pub vote: bool,
    pub log: bool,
    pub commit: bool,
}

impl Sight {
    pub(super) fn of(line: &Line) -> Sight {
        Sight {
            role: line.seen.role.is_some(),
            term: line.seen.term.is_some(),
            vote: line.seen.vote.is_some(),
            log: line.seen.last.is_some() || line.own_entry().is_some(),
            commit: line.seen.commit.is_some(),
        }
    }

    fn or(self, other: Sight) -> Sight {
        Sight {
            role: self.role || other.role,
            term: self.term || other.term,
            vote: self.vote || other.vote,
            log: self.log || other.log,
            commit: self.commit || other.commit,
        }
    }
}

/// Returns the first fact in a list by positions of lines, from the position `line` on.
pub(super) fn after<T: Copy>(facts: &[(u64, T)], line: u64) -> Option<T> {
    facts.get(facts.partition_point(|(position, _)| *position < line)).map(|(_, fact)| *fact)
}

impl Survey {
    pub(super) fn add(&mut self, server: Server, line: &Line) {
        if self.servers.len() <= usize::from(server) {
            self.servers.resize(usize::from(server) + 1, ServerSurvey::default());
        }
        let own = &mut self.servers[usize::from(server)];
        own.add(line);
        let term = own.term;
        self.shows_each_role |=
            line.seen.role.is_some() && !matches!(line.event, Event::Start | Event::Persist { .. });
        self.involved =
            self.involved.with(server).union(line.seen.vote.flatten().into_iter().collect());
        if line.seen.vote.flatten().is_some()
            || line.seen.role.is_some_and(|role| role != Role::Follower)
        {
            self.note_election(term);
        }
        for active in line.seen.vote.flatten().into_iter().flat_map(|candidate| [server, candidate])
        {
            self.last_votes
                .entry(active)
                .and_modify(|last| *last = term.max(*last))
                .or_insert(term);
        }
        if let (Event::Persist { .. }, Some(voters), Some(entry), None) =
            (line.event, line.seen.voters, line.own_entry(), line.seen.term)
        {
            self.snapshots.insert((entry.term.unwrap_or(0), entry.index), voters);
        }
        if let Some((last, last_term)) = line.shown_log() {
            self.note_index(last_term.unwrap_or(term), last);
        }
        for entry in &line.entries {
            self.has_payloads |= entry.digest.is_some();
            let Some(term) = entry.term else { continue };
            self.note_index(term, entry.index);
            entry.change.map(|change| self.changes.entry((term, entry.index)).or_insert(change));
        }
        match line.event {
            Event::Send(envelope) => {
                self.involved = self.involved.with(envelope.peer);
                self.sent.0 |= envelope.kind().0;
                self.refusals.note(server, line, &envelope);
                self.vague.0 |= if envelope.detail == Detail::Unknown { Kinds::ALL.0 } else { 0 };
                self.note_message(&envelope);
            }
            Event::Receive(envelope) => {
                let is_unknown = envelope.detail == Detail::Unknown;
                self.has_numbers |= is_unknown && envelope.number.is_some();
                self.vague.0 |=
                    if is_unknown && envelope.number.is_none() { Kinds::ALL.0 } else { 0 };
                self.received.0 |= envelope.kind().0;
                self.arrived.add(envelope.peer, server, envelope.message);
                self.note_message(&envelope);
            }
            _ => {}
        }
    }

    fn note_message(&mut self, envelope: &Envelope) {
        self.has_prevotes |= envelope.detail == Detail::PreVote;
        if envelope.detail == Detail::Partial {
            self.vague.0 |= envelope.message.kind().0;
        }
        match envelope.message {
            Message::Term { .. } => {}
            Message::Append { term, prev, last, .. } => {
                self.note_election(term);
                self.note_index(term, last);
                self.note_index(envelope.prev_term.unwrap_or(term), prev);
            }
            message => self.note_election(message.term()),
        }
    }

    fn note_election(&mut self, term: Term) {
        self.first_election = Some(self.first_election.map_or(term, |first| first.min(term)));
    }

    fn note_index(&mut self, term: Term, index: Index) {
        let highest = self.highest.entry(term).or_default();
        *highest = index.max(*highest);
    }

    /// Works out where the logs begin, and with which voters.
    pub(super) fn conclude(&mut self, names: &Names, shows: Shows) -> Result<(), String> {
        self.shows = shows;
        self.servers.resize(names.all().len(), ServerSurvey::default());
        self.received.0 |= if self.has_numbers { self.sent.0 } else { 0 };
        let term = self.term_before_logs();
        self.begins_late = self
            .servers
            .iter()
            .any(|server| server.first.is_some_and(|first| first == (true, term) && term > 0));
        let has_replication = self.sent.has(Kinds::APPEND)
            || self.received.has(Kinds::APPEND)
            || self.servers.iter().any(|server| server.shows_log);
        self.belief = match shows > Shows::Votes && has_replication {
            true => {
                let last = self.highest.range(..=term).map(|(_, index)| *index).max().unwrap_or(0);
                Belief { term, entries_term: term, last, servers: Servers::NONE }
            }
            false => {
                Belief { term, entries_term: Term::MAX, last: Index::MAX, servers: Servers::NONE }
            }
        };
        let reported = if shows == Shows::Disks {
            self.snapshot_voters(term)
        } else {
            self.reported_voters(term)
        };
        self.voters = reported.unwrap_or_else(|| self.derived_voters(term));
        if shows <= Shows::Votes {
            // Each candidate brings its own voters, and a long log may name many former ones.
            self.voters = self.voters.iter().take(SERVERS_OF_A_STEP).collect();
        } else if shows == Shows::Disks && reported.is_none() && !self.changes.contains_key(&(1, 1))
        {
            let active: Servers = self
                .voters
                .iter()
                .filter(|voter| self.last_votes.get(voter) >= Some(&term))
                .collect();
            self.active_voters =
                Some(active).filter(|active| *active != self.voters && active.len() > 1);
        }
        match self.voters.len() {
            count if count > SERVERS_OF_A_STEP => Err(format!(
                "the cluster has {count} voters, but the model has at most {SERVERS_OF_A_STEP}"
            )),
            _ => Ok(()),
        }
    }

    /// Says what the lines leave out, if a server can win an election and lead without a line about it.
    pub(super) fn hidden(&self) -> Option<&'static str> {
        if self.shows_each_role {
            None
        } else if self.sent.0 | self.received.0 == 0 {
            Some("the logs show neither messages nor each change of a role")
        } else {
            self.has_single_voter()
                .then_some("the logs show only messages, of which a single voter needs none")
        }
    }

    /// Whether the cluster has one voter at any time, or may have.
    fn has_single_voter(&self) -> bool {
        let mut voters = self.voters;
        let mut after = |change: &Change| {
            voters = match *change {
                Change::To(members) => members.voters,
                Change::By { added, removed, .. } => voters.union(added).except(removed),
                Change::LeaveJoint => voters,
            };
            voters.len()
        };
        self.voters.len() == 1 || self.changes.values().any(|change| after(change) <= 1)
    }

    /// Returns the last term whose beginning the logs do not show: because they begin later, or because the cluster
    /// was set up with entries of a term that had no election.
    fn term_before_logs(&self) -> Term {
        let all_are_late =
            self.servers.iter().all(|server| server.first.is_none() || server.begins_late);
        // Where servers log their starts, a log that begins without one has lost its beginning.
        let shows_starts = self.servers.iter().any(|server| server.first == Some((true, 0)));
        let begun = |server: &ServerSurvey| {
            let (is_start, term) = server.first?;
            let is_late =
                server.begins_late && (all_are_late || shows_starts && !server.opens_with_start);
            (is_start || is_late || self.shows == Shows::Votes).then_some(term)
        };
        let begun = self.servers.iter().filter_map(begun).max();
        let latest = self.servers.iter().map(|server| server.term).max().unwrap_or(0);
        let unelected = self.first_election.map_or(latest, |first| first.saturating_sub(1));
        if self.shows == Shows::Leaders { latest } else { begun.unwrap_or(0).max(unelected) }
    }

    /// Returns the voters that most servers report before the first term that is judged.
    fn reported_voters(&self, term: Term) -> Option<Servers> {
        let of = |server: &ServerSurvey| {
            server.voters.iter().rfind(|(since, _)| *since <= term).map(|(_, voters)| *voters)
        };
        let reported: Vec<_> = self.servers.iter().filter_map(of).collect();
        let support = |voters: &Servers| {
            (reported.iter().filter(|other| *other == voters).count(), voters.len())
        };
        reported.iter().copied().max_by_key(support)
    }

    /// Returns the voters after the term `term`, from the nearest snapshot and the changes between the two.
    fn snapshot_voters(&self, term: Term) -> Option<Servers> {
        let border = (term + 1, 0);
        if let Some((&(at, index), voters)) = self.snapshots.range(..border).next_back() {
            let changes = self.changes.range((at, index + 1)..border);
            return Some(
                changes
                    .fold(Members::of(*voters), |members, (_, change)| members.after(*change))
                    .voters,
            );
        }
        let (end, voters) =
            self.snapshots.first_key_value().filter(|_| !self.changes.contains_key(&(1, 1)))?;
        Some(self.changes.range(border..=*end).rfold(
            *voters,
            |voters, (_, change)| match *change {
                Change::By { added, removed, .. } => voters.except(added).union(removed),
                _ => voters,
            },
        ))
    }

    /// Returns all servers except those that join later, with the changes of the terms that are believed.
    fn derived_voters(&self, term: Term) -> Servers {
        let (mut changed, mut joining) = (Servers::NONE, Servers::NONE);
        for change in self.changes.values() {
            if let Change::By { added, removed, .. } = *change {
                joining = joining.union(added.except(changed));
                changed = changed.union(added).union(removed);
            }
        }
        let believed = || self.changes.range(..(term + 1, 0));
        let is_from_first_entry = believed().next().is_some_and(|((_, index), _)| *index == 1);
        let first = if is_from_first_entry {
            Servers::NONE
        } else {
            self.involved.union(changed).except(joining)
        };
        believed().fold(Members::of(first), |members, (_, change)| members.after(*change)).voters
    }

    /// Returns the kinds of messages for which the log of a server has a line whenever it sends one.
    pub(super) fn shown_sends(&self, server: Server) -> Kinds {
        Kinds(if self.servers[usize::from(server)].sends { self.sent.0 & !self.vague.0 } else { 0 })
    }

    /// Returns the kinds of messages for which the log of a server has a line whenever one arrives.
    pub(super) fn shown_receives(&self, server: Server) -> Kinds {
        Kinds(if self.servers[usize::from(server)].receives {
            self.received.0 & !self.vague.0
        } else {
            0
        })
    }
}

impl ServerSurvey {
    pub(super) fn has_lines(&self) -> bool {
        self.lines > 0
    }

    fn note_first_prev(&mut self, line: &Line) {
        match (line.event, &mut self.arrived) {
            (Event::Start, _) => self.arrived = line.seen.last.is_none().then(BTreeMap::new),
            (
                Event::Receive(Envelope { message: Message::Append { prev, last, .. }, .. }),
                Some(arrived),
            ) => {
                arrived.entry(last).and_modify(|known| *known = prev.min(*known)).or_insert(prev);
            }
            (Event::Send(Envelope { message: Message::Ack { index, .. }, .. }), Some(arrived)) => {
                self.first_prevs.push((self.lines, arrived.get(&index).copied().unwrap_or(index)));
                self.arrived = None;
            }
            _ => {}
        }
    }

    fn add(&mut self, line: &Line) {
        let term = line.least_term();
        let is_start = matches!(line.event, Event::Start | Event::Begin);
        if self.first.is_none() && (term > 0 || line.seen.term.is_some()) {
            self.first = Some((is_start, term));
            let index = match line.envelope().map(|envelope| envelope.message) {
                Some(Message::Append { last: index, .. } | Message::Ack { index, .. }) => index,
                _ => 0,
            };
            self.begins_late = term > 1 || term == 1 && index.max(line.seen.last.unwrap_or(0)) > 1;
        }
        let is_leaving = term > self.term || matches!(line.event, Event::Start | Event::Crash);
        match line.shown_log() {
            Some(log) if std::mem::take(&mut self.awaits_log) => {
                self.next_logs.push((self.lines, log))
            }
            Some(_) => {}
            None => self.awaits_log |= is_leaving,
        }
        self.term = self.term.max(term);
        if let Some(voters) = line
            .seen
            .voters
            .filter(|voters| self.voters.last().is_none_or(|last| last.1 != *voters))
        {
            self.voters.push((self.term, voters));
        }
        self.starts_with.extend(line.seen.last.filter(|_| is_start).map(|last| (self.lines, last)));
        self.starts_in.extend(line.seen.term.filter(|_| is_start).map(|term| (self.lines, term)));
        self.note_first_prev(line);
        self.opens_with_start |= is_start && self.lines == 0;
        self.lines += 1;
        self.shows_last_term |= line.seen.last_term.is_some() || line.own_entry().is_some();
        if let Event::Send(Envelope { peer, message: Message::Vote { term }, .. }) = line.event
            && (line.seen.vote.is_none() || line.seen.term > Some(term))
        {
            self.grants.entry(term).or_insert(peer);
        }
        if !is_start {
            self.sight = self.sight.or(Sight::of(line));
        }
        self.shows_log |= line.seen.last.is_some() && !is_start || line.own_entry().is_some();
        match line.event {
            Event::Send(_) => self.sends = true,
            Event::Receive(_) => self.receives = true,
            Event::Start => self.starts = true,
            Event::Persist { log, .. } => {
                (self.persists, self.shows_log) = (true, self.shows_log || log.is_some())
            }
            _ => {}
        }
    }
}
