//! The picture of a state for the explorer: the logs of all servers side by side, as in the figures of the
//! paper.

use crate::protocols::raft::Cluster;
use crate::protocols::raft::extensions::disk::is_written;
use crate::protocols::raft::extensions::lease::has_lease;
use crate::protocols::raft::extensions::network_partition::is_cut_off;
use crate::protocols::raft::labels::{self, command, content};
use crate::protocols::raft::state::{Entry, Name, Persistent, Role, State};
use registry::{LogEntry, LogOf, Picture, SystemStateOf};

pub(crate) fn picture(
    cluster: &Cluster,
    state: &SystemStateOf<crate::protocols::raft::Raft>,
) -> Picture {
    let blank = Persistent::default();
    let servers = (0..).map(Name).zip(&state.locals).map(|(name, local)| {
        let running = local.running.as_ref().map(|running| &running.state);
        let stored = local.storage.as_ref().unwrap_or(&blank);
        let persistent = running.map_or(stored, |state| &state.persistent);
        let commit = running.map_or(0, |state| state.commit_index);
        let snapshot = persistent.snapshot.get().copied().unwrap_or_default();
        let cut_off = (snapshot.index > 0).then(|| LogEntry {
            index: snapshot.index.into(),
            term: Some(snapshot.term.into()),
            label: format!("snapshot up to {}", snapshot.index),
            committed: true,
        });
        let rest = (1u8..).zip(&persistent.log).skip(snapshot.index.into());
        let entries = rest.map(|(index, entry)| LogEntry {
            index: index.into(),
            term: Some(entry.term.into()),
            label: with(content(*entry), &{
                let is_known = cluster.bounds.sessions == 1 && is_repeated(&persistent.log, index);
                let is_in_memory = running.is_some_and(|state| !is_written(state, index));
                [(is_known, "known".to_owned()), (is_in_memory, "not on disk".to_owned())]
            }),
            committed: index <= commit,
        });
        let votes = match running.map(|state| &state.role) {
            Some(Role::Candidate { votes } | Role::PreCandidate { votes }) => {
                votes.iter().map(|name| name.to_string()).collect()
            }
            _ => Vec::new(),
        };
        LogOf {
            name: name.to_string(),
            role: running.map_or("crashed".to_owned(), |state| role(cluster, name, state)),
            term: persistent.current_term.into(),
            vote: persistent.voted_for.map(|name| name.to_string()),
            commit: Some(commit.into()),
            entries: cut_off.into_iter().chain(entries).collect(),
            votes,
        }
    });
    Picture::Logs { servers: servers.collect() }
}

/// Appends the remarks whose flag is true to `text`, separated by commas.
fn with(text: String, remarks: &[(bool, String)]) -> String {
    let remarks = remarks.iter().filter(|(is_true, _)| *is_true).map(|(_, remark)| &**remark);
    std::iter::once(&*text).chain(remarks).collect::<Vec<_>>().join(", ")
}

/// Returns whether an earlier entry of the log has the same request as the entry at `index`.
fn is_repeated(log: &[Entry], index: u8) -> bool {
    let before = &log[..usize::from(index) - 1];
    let is_request = log[usize::from(index) - 1].command > 0;
    is_request && before.iter().any(|entry| entry.command == log[usize::from(index) - 1].command)
}

/// Describes the role of a server, its membership, and the reads that it has not answered yet.
fn role(cluster: &Cluster, name: Name, state: &State) -> String {
    let reads = state.parts.get().map(|parts| &parts.reads);
    let asked = reads.iter().flat_map(|reads| &reads.unconfirmed).map(|read| read.read);
    let asked: Vec<_> = asked.map(command).collect();
    let waiting = reads.iter().flat_map(|reads| &reads.waiting).map(|read| read.read);
    let waiting: Vec<_> = waiting.map(command).collect();
    let members = cluster.server().configuration(state);
    let is_elector = members.electors().contains(name);
    let is_learner = members.learners.contains(name);
    let transferee = state.contact().and_then(|contact| contact.transferee);
    with(
        labels::role(&state.role).to_owned(),
        &[
            (is_learner, "learner".to_owned()),
            (!is_elector && !is_learner, "no member".to_owned()),
            (cluster.bounds.changes > 0, format!("members {}", labels::configuration(members))),
            (transferee.is_some(), "hands over".to_owned()),
            (is_cut_off(state), "cut off".to_owned()),
            (has_lease(state), "has a lease".to_owned()),
            (!asked.is_empty(), format!("asks for {}", asked.join(" "))),
            (!waiting.is_empty(), format!("has to answer {}", waiting.join(" "))),
        ],
    )
}
