//! The picture of a state for the explorer: the logs of the coordinator and the participants.

use super::labels::{outcome, phase, status};
use super::state::{CoordinatorLog, Disk, ParticipantStorage, Record, State};
use super::{Transaction, TwoPhaseCommit};
use registry::{Cell, Describe, LogEntry, LogOf, Picture, SystemStateOf, Table};

pub(super) fn picture(protocol: &Transaction, state: &SystemStateOf<TwoPhaseCommit>) -> Picture {
    Picture::Logs { servers: rows(protocol, state) }
}

pub(super) fn table(protocol: &Transaction, state: &SystemStateOf<TwoPhaseCommit>) -> Table {
    let legend = "a solid border means that the record has the outcome";
    let mut table = Table::new("Decisions and their records", "node", legend);
    let rows = rows(protocol, state);
    let has_ballots = rows.iter().any(|row| row.term > 0);
    for LogOf { name, role, term, entries, votes, .. } in rows {
        let votes = (!votes.is_empty()).then(|| format!("votes of {}", votes.join(" ")));
        let mut cells = vec![("phase", Cell::role(&role).with_remark(votes.unwrap_or_default()))];
        cells.extend(has_ballots.then(|| ("promised", Cell::number(term))));
        cells.push(("on disk", Cell::entries(entries)));
        table.push(name, cells);
    }
    table
}

fn rows(protocol: &Transaction, state: &SystemStateOf<TwoPhaseCommit>) -> Vec<LogOf> {
    let servers = state.locals.iter().enumerate().map(|(index, local)| {
        let running = local.running.as_ref().map(|running| &running.state);
        let (role, term, records) = match (running, &local.storage) {
            (Some(State::Coordinator(now)), _) => (phase(now.phase), 0, ledger(now.ledger)),
            (Some(State::Participant(now)), _) => (status(now), promised(&now.log), log(&now.log)),
            (None, Some(Disk::Coordinator(saved))) => ("crashed", 0, ledger(*saved)),
            (None, Some(Disk::Participant(saved))) => ("crashed", promised(saved), log(saved)),
            (None, None) => ("crashed", 0, Vec::new()),
        };
        let votes = match running {
            Some(State::Coordinator(now)) => now.votes.iter().map(|p| p.to_string()).collect(),
            _ => Vec::new(),
        };
        let entries = (1..).zip(records).map(|(index, (label, committed))| LogEntry {
            index,
            term: None,
            label,
            committed,
        });
        LogOf {
            name: TwoPhaseCommit.name_within(protocol, index),
            role: role.to_owned(),
            term,
            vote: None,
            commit: None,
            entries: entries.collect(),
            votes,
        }
    });
    servers.collect()
}

/// Text of a log record, and whether the record contains the outcome of the transaction.
type Entry = (String, bool);

fn ledger(ledger: CoordinatorLog) -> Vec<Entry> {
    if ledger == CoordinatorLog::Committed { vec![("commit".to_owned(), true)] } else { Vec::new() }
}

/// Returns the ballot that a participant has promised in Paxos Commit; 0 in other variants.
fn promised(log: &ParticipantStorage) -> u64 {
    log.acceptor.get().map_or(0, |acceptor| acceptor.promised.into())
}

fn log(log: &ParticipantStorage) -> Vec<Entry> {
    let accepted = log.acceptor.get().into_iter().flat_map(|acceptor| &acceptor.accepted);
    let accepted = accepted.map(|(participant, vote)| (format!("{participant}: {vote}"), false));
    let own = match log.record {
        Record::Begun => None,
        Record::Prepared => Some(("prepared".to_owned(), false)),
        Record::Committed => Some(("commit".to_owned(), true)),
    };
    let by_hand = log.by_hand.get().copied().flatten();
    let by_hand = by_hand.map(|decision| (format!("{} by hand", outcome(decision)), false));
    accepted.chain(own).chain(by_hand).collect()
}
