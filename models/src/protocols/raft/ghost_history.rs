//! The auxiliary history: facts about past events that the properties need. Servers never read the history,
//! and crashes do not change it.

use std::borrow::Cow;

use checker::system::{Cause, Step, renaming};
use serde::Serialize;

use super::Cluster;
use super::scopes::{Bounds, Effect};
use super::state::{Entry, Index, Message, Name, Role, Servers, State, Term, Timer};
use crate::protocols::shared::Optional;
use registry::register_histories;

/// The facts about a run so far that its current state does not show.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct History {
    /// Every election of a leader so far, sorted by term.
    #[serde(serialize_with = "renaming::unordered")]
    pub leaders: Vec<Leadership>,
    /// Every entry that a leader has committed, sorted by index.
    pub committed: Vec<Commit>,
    /// Every entry that a server has applied to its state machine, with its index; sorted.
    pub applied: Vec<(Index, Entry)>,
    /// Whether a leader has ever changed or deleted an entry of its own log.
    pub leader_rewrote: bool,
    /// Whether a commit index has ever decreased on a running server.
    pub commit_index_went_back: bool,
    /// Whether a term has ever decreased on a running server.
    pub term_went_back: bool,
    /// The last event, if it is one that must happen in at least one run, as a `sometimes` property demands;
    /// otherwise `None`.
    #[serde(rename = "remarkable")]
    pub notable_event: Option<NotableEvent>,
    /// Servers that have led their present term, and have stepped down without a crash. Absent in scopes in
    /// which leaders can only crash, or can only step down.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub resigned: Optional<Servers>,
    /// Facts about the optional parts, such as clients or links; absent if the scope needs none.
    #[serde(rename = "around", skip_serializing_if = "Optional::is_absent")]
    pub parts: Optional<PartsHistory>,
    /// The first misstep of a server; absent as long as every server has kept to the rules.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub misstep: Optional<Misstep>,
    /// For each leader, the servers that have answered it; absent if no property depends on that.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub answers: Optional<Answers>,
}

/// A step that breaks a rule for leaders and candidates, although the state after it may look harmless.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Misstep {
    /// A leader accepted a command while it was handing over.
    TookCommandWhileHandingOver,
    /// A leader told a server to stand for election that was not its chosen successor.
    ToldWrongSuccessor,
    /// A server raised its term, although no majority had agreed to its pre-vote.
    RaisedTermAlone,
    /// A leader stepped down, although a majority had answered it.
    SteppedDownNeedlessly,
    /// A leader did not step down, although no majority had answered it.
    StayedWithoutMajority,
    /// A server sent a snapshot that is not the state after the entries that it replaces.
    SentWrongSnapshot,
    /// A server asked for votes as the successor that its leader had chosen, although no leader had chosen it.
    ClaimedTransfer,
    /// A chosen successor stood for election before it had applied a committed membership change.
    TookOverTooEarly,
    /// A server answered a command that its state machine had not executed, or with another result.
    AnsweredWrongly,
    /// A server voted or stood for election, although it had promised a leader not to do so.
    BrokePromise,
    /// A leader let a read begin at an index before its commit index.
    ReadTooEarly,
    /// A leader went on with a read before a majority had confirmed that it still led.
    ConfirmedTooEarly,
    /// A follower did not commit the entries that a snapshot of its leader replaces.
    RefusedSnapshot,
    /// A server sent a vote, or a request for votes, that was not on its disk.
    SentUnwrittenVote,
    /// A server acknowledged entries that were not on its disk.
    AcknowledgedUnwrittenEntries,
    /// A server promised a lease for a term that was not on its disk.
    PromisedInUnwrittenTerm,
}

/// Record of which servers have answered each leader since the leader last checked for a majority.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Answers {
    /// For each server, those that have answered it as a leader; empty for a server that does not lead.
    #[serde(serialize_with = "renaming::by_actor")]
    pub to: Vec<Servers>,
}

/// Facts about the optional parts around the algorithm, such as clients or links.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct PartsHistory {
    /// Calls and returns of the clients.
    pub clients: register_histories::History<u8>,
    /// Commands that leaders accepted while they were cut off, and whether these commands were committed later.
    pub cut_off: CutOff,
    /// Commands that leaders received, and for each entry the servers that have stored it.
    pub fates: Fates,
    /// For each server, the leader from which it still receives messages; absent in scopes without properties
    /// that depend on this.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub contacts: Optional<Contacts>,
}

/// Record of which leader each server hears, for the properties about deposed leaders. A server hears a
/// leader if a message from the leader has arrived during the last election timeout.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Contacts {
    /// For each server, the term of the leader from which it still receives messages; 0 if there is none.
    #[serde(serialize_with = "renaming::by_actor")]
    pub heard: Vec<Term>,
    /// Servers that heard a leader when the last event began, and moved to a later term during that event. If
    /// the leader is deposed in the same event, they still count as servers that hear it.
    pub left: Servers,
    /// Whether a leader was deposed although a majority still received its messages, and by which kind of
    /// server.
    pub deposed: Deposed,
}

/// The kind of server that has deposed a leader although a majority still received the leader's messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Deposed {
    /// No leader was deposed while a majority still received its messages.
    #[default]
    No,
    /// A member of the cluster has deposed the leader.
    ByMember,
    /// A server that the leader had removed from the cluster has deposed the leader.
    ByRemoved,
}

impl Contacts {
    /// Creates the record for `servers` servers, none of which has received a message from a leader yet.
    pub fn among(servers: u8) -> Contacts {
        Contacts { heard: vec![0; servers.into()], ..Contacts::default() }
    }
}

/// Commands that leaders accepted while cut links kept them from hearing a majority, and whether these commands
/// were committed later.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct CutOff {
    /// Servers whose links are cut now.
    pub servers: Servers,
    /// Entries that leaders appended while they were connected to no majority, with their indices.
    pub taken: Vec<(Index, Entry)>,
    /// Entries in `taken` that were appended since a cut link last healed. A leader that has appended one of
    /// them is still connected to no majority, and therefore must not commit it.
    pub latest: Vec<(Index, Entry)>,
    /// Whether a leader has committed an entry in `latest` that it had appended itself. This must never
    /// happen.
    pub committed: bool,
    /// Whether an entry in `taken` was committed for the first time after a leader of a later term had
    /// committed an entry of its own term. This must never happen, because later leaders then lack the entry in
    /// `taken`.
    pub revived: bool,
}

/// Facts that show what becomes of a client's command after the leader that received it has crashed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Fates {
    /// The numbers of all commands that a leader has received, sorted.
    pub taken: Vec<u8>,
    /// The entries that at least one server has stored during the term in which they were created, sorted.
    /// Copies that are stored in a later term do not count: an entry can be overwritten even if a majority
    /// has such copies (§5.4.2).
    pub stored: Vec<Stored>,
}

/// An entry, with the servers that have stored it during the term in which it was created.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Stored {
    /// The index of the entry in the log.
    pub index: Index,
    /// The entry itself.
    pub entry: Entry,
    /// Whether a majority has stored the entry during the term in which it was created.
    pub by_majority: bool,
    /// Servers that have stored the entry. Empty once `by_majority` is true, because the names do not matter
    /// then.
    pub by: Servers,
}

/// The election of a leader.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Leadership {
    /// The term in which the server was elected.
    pub term: Term,
    /// The server that was elected.
    pub server: Name,
    /// The leader's log at the time of its election.
    pub log: Vec<Entry>,
}

/// The commit of an entry by a leader.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Commit {
    /// The index of the entry in the log.
    pub index: Index,
    /// The entry that was committed.
    pub entry: Entry,
    /// The earliest term in which a leader has committed the entry.
    pub term: Term,
}

/// Events that a state alone does not show. `sometimes` properties check that each of them happens in at least
/// one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum NotableEvent {
    /// A follower replaced entries that conflicted with the leader's.
    SuffixOverwritten,
    /// A leader that had crashed and restarted accepted entries of a later leader.
    CrashedLeaderFollows,
    /// A leader stepped down without a change of its term, because no majority had answered it.
    LonelyLeaderStepsDown,
    /// A leader stepped down without a change of its term, because it had been removed from the cluster.
    RemovedLeaderStepsDown,
    /// A leader stepped down in favour of the successor that it had chosen.
    HandedOver,
    /// A follower has replaced the beginning of its log by a leader's snapshot.
    SnapshotInstalled,
}

impl History {
    /// Returns whether the first misstep of this run was this one.
    pub(super) fn has_made(&self, misstep: Misstep) -> bool {
        self.misstep.get() == Some(&misstep)
    }
}

impl Bounds {
    /// Returns whether a leader can become a follower of its own term in two ways: by a crash, or because it
    /// steps down. Leaders step down if no majority answers, or after their removal from the cluster.
    pub(super) fn leaders_resign_or_crash(&self) -> bool {
        let may_resign = self.checks == 1 || self.changes > 0 && self.effect == Effect::Log;
        self.restarts > 0 && may_resign
    }
}

/// Applies `change` to the facts about the optional parts, such as clients or links. `change` also receives all
/// commits so far. Copies the shared history only if these facts really change.
pub(super) fn change(
    history: &mut Cow<'_, History>,
    change: impl FnOnce(&mut PartsHistory, &[Commit]),
) {
    let Some(parts) = history.parts.get() else { return };
    let mut after = parts.clone();
    change(&mut after, &history.committed);
    if after != *parts {
        history.to_mut().parts = Optional::when(true, || after);
    }
}

/// Updates the history after a step of one server.
pub(super) fn record(cluster: &Cluster, history: &mut Cow<'_, History>, step: &Step<'_, Cluster>) {
    let Some(after) = step.after else { return };
    let server = Name::of(step.actor);
    if let Some(before) = step.before {
        record_regressions(history, before, after);
        record_notable_event(cluster, history, step, before, after);
        record_resignation(history, server, before, after);
    }
    record_leadership(history, server, step.before, after);
    record_commits(history, step.before, after);
}

/// Returns whether a leader has changed or deleted an entry of its log in the term that it leads.
pub(super) fn rewrites_as_leader(before: &State, after: &State) -> bool {
    let (old, new) = (&before.persistent, &after.persistent);
    let still_leads =
        before.is_leader() && after.is_leader() && old.current_term == new.current_term;
    still_leads && !new.log.starts_with(&old.log)
}

fn record_regressions(history: &mut Cow<'_, History>, before: &State, after: &State) {
    let (old, new) = (&before.persistent, &after.persistent);
    if rewrites_as_leader(before, after) {
        history.to_mut().leader_rewrote = true;
    }
    if after.commit_index < before.commit_index {
        history.to_mut().commit_index_went_back = true;
    }
    if new.current_term < old.current_term {
        history.to_mut().term_went_back = true;
    }
}

/// Records whether the server has stepped down as the leader of its term, without a crash.
fn record_resignation(history: &mut Cow<'_, History>, server: Name, before: &State, after: &State) {
    let Some(known) = history.resigned.get().copied() else { return };
    let is_same_term = before.persistent.current_term == after.persistent.current_term;
    let now = match is_same_term {
        true if before.is_leader() && !after.is_leader() => known.with(server),
        true => known,
        false => known.without(server),
    };
    if now != known {
        history.to_mut().resigned = Optional::when(true, || now);
    }
}

fn record_notable_event(
    cluster: &Cluster,
    history: &mut Cow<'_, History>,
    step: &Step<'_, Cluster>,
    before: &State,
    after: &State,
) {
    if let Some(event) = notable_part_event(step, before, after) {
        history.to_mut().notable_event = Some(event);
    }
    let Cause::Message { message: Message::AppendEntries { .. }, .. } = step.cause else {
        return;
    };
    let accepted = step
        .sent
        .iter()
        .any(|sent| matches!(sent.message, Message::AppendReply { success: true, .. }));
    // Finds out whether this server has crashed as the leader of its term. If a leader has become a follower of
    // the same term, it has either crashed or resigned.
    let (server, old_term) = (Name::of(step.actor), before.persistent.current_term);
    let led = |leadership: &Leadership| leadership.server == server && leadership.term == old_term;
    let has_resigned = history.resigned.get().is_some_and(|resigned| resigned.contains(server));
    let restarted = before.role == Role::Follower
        && history.leaders.iter().any(led)
        && cluster.bounds.restarts > 0
        && !has_resigned;
    if accepted && restarted && after.persistent.current_term > old_term {
        history.to_mut().notable_event = Some(NotableEvent::CrashedLeaderFollows);
    }
    if !after.persistent.log.starts_with(&before.persistent.log) {
        history.to_mut().notable_event = Some(NotableEvent::SuffixOverwritten);
    }
}

/// Returns the notable event that this step is, if the event belongs to an optional part, such as snapshots or
/// a transfer of leadership; otherwise `None`.
fn notable_part_event(
    step: &Step<'_, Cluster>,
    before: &State,
    after: &State,
) -> Option<NotableEvent> {
    let is_same_term = before.persistent.current_term == after.persistent.current_term;
    let steps_down = before.is_leader() && !after.is_leader();
    match step.cause {
        Cause::Timeout(Timer::Check) if steps_down => Some(NotableEvent::LonelyLeaderStepsDown),
        _ if steps_down && is_same_term => Some(NotableEvent::RemovedLeaderStepsDown),
        Cause::Message { message: Message::InstallSnapshot { .. }, .. } => {
            let is_newer = after.snapshot_index() > before.snapshot_index();
            is_newer.then_some(NotableEvent::SnapshotInstalled)
        }
        Cause::Message {
            from,
            message: Message::TransferVote { .. } | Message::AppendEntries { .. },
        } if steps_down => {
            let successor = before.contact()?.transferee?;
            (successor == Name::of(from)).then_some(NotableEvent::HandedOver)
        }
        _ => None,
    }
}

fn record_leadership(
    history: &mut Cow<'_, History>,
    server: Name,
    before: Option<&State>,
    after: &State,
) {
    let term = after.persistent.current_term;
    let led_already =
        before.is_some_and(|state| state.is_leader() && state.persistent.current_term == term);
    if after.is_leader() && !led_already {
        let log = after.persistent.log.clone();
        insert(&mut history.to_mut().leaders, Leadership { term, server, log });
    }
}

fn record_commits(history: &mut Cow<'_, History>, before: Option<&State>, after: &State) {
    let term = after.persistent.current_term;
    // A leader that commits its own removal steps down within the same step. Therefore a server that led this
    // term before the step counts as leader, too.
    let leads = after.is_leader()
        || before.is_some_and(|old| old.is_leader() && old.persistent.current_term == term);
    let committed = before.map_or(0, |state| state.commit_index);
    for index in committed + 1..=after.commit_index {
        let Some(entry) = after.entry(index).filter(|_| leads) else { continue };
        let known = history.committed.iter().position(|c| (c.index, c.entry) == (index, entry));
        match known {
            Some(position) if history.committed[position].term <= term => {}
            Some(position) => history.to_mut().committed[position].term = term,
            None => insert(&mut history.to_mut().committed, Commit { index, entry, term }),
        }
    }
    let applied = before.map_or(0, |state| state.last_applied);
    for index in applied + 1..=after.last_applied {
        let item = after.entry(index).map(|entry| (index, entry));
        if let Some(item) = item.filter(|item| !history.applied.contains(item)) {
            insert(&mut history.to_mut().applied, item);
        }
    }
}

/// Inserts `item` into a sorted vector, unless it is there already.
fn insert<T: Ord>(set: &mut Vec<T>, item: T) {
    if let Err(position) = set.binary_search(&item) {
        set.insert(position, item);
    }
}
