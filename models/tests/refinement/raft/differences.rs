//! The three actions that the model needs beyond raft.tla. `docs/protocols/raft.md` lists them for users.

use super::specification::{ALREADY_DONE, Action, Index, Message, Rule, Server, State, require};

/// The names of the additional actions.
pub const DIFFERENCES: [Rule; 3] = ["SendLaterEntry", "EmptyHeartbeat", "KeepCommitIndex"];

#[derive(Clone, Copy, Debug)]
pub enum Step {
    /// An action of raft.tla, unchanged.
    Specified(Action),
    /// `AppendEntries` with the entry at this index, which is after nextIndex. The model sends batches. A comment in
    /// raft.tla allows them, as independent requests of one entry, but its action sends only the first of these.
    SendLaterEntry(Server, Server, Index),
    /// `AppendEntries` without the entry at nextIndex. Heartbeats carry no entries (dissertation, 3.4), but raft.tla
    /// sends an empty request only if it has nothing else to send.
    EmptyHeartbeat(Server, Server),
    /// `Receive` of a request that would lower commitIndex, except that commitIndex stays. raft.tla tolerates the
    /// decrease, and has no state machine. The model has applied these entries, and cannot take them back.
    KeepCommitIndex(Message),
}

impl Step {
    /// Takes the step. Returns `None`, and changes nothing, if it is not enabled.
    pub fn take(self, state: &mut State) -> Option<Rule> {
        match self {
            Step::Specified(action) => state.take(action),
            Step::SendLaterEntry(i, j, index) => send_later_entry(state, i, j, index),
            Step::EmptyHeartbeat(i, j) => empty_heartbeat(state, i, j),
            Step::KeepCommitIndex(m) => keep_commit_index(state, m),
        }
    }
}

fn send_later_entry(state: &mut State, i: Server, j: Server, index: Index) -> Option<Rule> {
    let leader = &state.servers[i];
    require(leader.next_index[j] < index && index <= leader.log.len())?;
    state.send_append_entries(i, j, index - 1, index)?;
    Some("SendLaterEntry")
}

fn empty_heartbeat(state: &mut State, i: Server, j: Server) -> Option<Rule> {
    let leader = &state.servers[i];
    let prev_log_index = leader.next_index[j] - 1;
    require(prev_log_index < leader.log.len())?;
    state.send_append_entries(i, j, prev_log_index, prev_log_index)?;
    Some("EmptyHeartbeat")
}

fn keep_commit_index(state: &mut State, m: Message) -> Option<Rule> {
    let kept = state.servers[m.dest].commit_index;
    let mut next = state.clone();
    require(next.take(Action::Receive(m))? == ALREADY_DONE)?;
    require(next.servers[m.dest].commit_index < kept)?;
    next.servers[m.dest].commit_index = kept;
    *state = next;
    Some("KeepCommitIndex")
}
