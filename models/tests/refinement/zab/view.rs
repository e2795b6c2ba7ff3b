//! What the model and the specification must agree on after each step: the servers, their connections and all channels.
//!
//! The two place some events at different times, which needs no extra action:
//!
//! - A follower is LOOKING until its leader handles its CEPOCH, and again as soon as either has closed the connection.
//! - A server that is down is LOOKING, with the content of its disk.
//! - An ACKEPOCH without a new promise stays in its channel until the leader has a quorum without it.

use std::collections::BTreeMap;

use checker::system::{Network, SystemState};
use models::protocols::zab::Ensemble;
use models::protocols::zab::single_step::{self as model, Learner, Name, Persistent, Phase, Role};

use super::differences::Extended;
use super::variables::{Epoch, Message, Sid, State, Txn, ZabState, Zxid};

pub type ModelState = SystemState<Ensemble>;

#[derive(Debug, PartialEq)]
pub struct View {
    servers: Vec<ServerView>,
    msgs: BTreeMap<(Sid, Sid), Vec<Message>>,
}

#[derive(Debug, Default, PartialEq)]
struct ServerView {
    state: State,
    zab_state: ZabState,
    accepted_epoch: Epoch,
    current_epoch: Epoch,
    history: Vec<Txn>,
    unwritten: Option<Vec<Txn>>,
    last_committed: usize,
    connect_info: Option<Sid>,
    learners: Vec<(Sid, Stage)>,
}

/// The last message before the broadcast that a leader has processed of a learner.
#[derive(Debug, PartialEq)]
enum Stage {
    CEpoch,
    AckEpoch,
    AckLd,
}

impl View {
    pub fn of_specification(spec: &Extended) -> View {
        let servers = (0..spec.vars.servers.len()).map(|i| specified_server(spec, i)).collect();
        let mut msgs = spec.vars.msgs.clone();
        for message in msgs.values_mut().flatten() {
            if let Message::AckEpoch(_, history) | Message::NewLeader(_, history) = message {
                *history = without_acks(history);
            }
        }
        View { servers, msgs }
    }

    /// `first_disks` has the disks of servers that have not written anything yet.
    pub fn of_model(state: &ModelState, first_disks: &[Persistent]) -> View {
        let servers = first_disks.iter().enumerate().map(|(i, disk)| server(state, i, disk));
        let servers: Vec<_> = servers.collect();
        let mut msgs: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for to in 0..servers.len() {
            for (from, answer) in repeated_promises(state, to) {
                msgs.insert((from, to), vec![answer]);
            }
        }
        for sent in state.network.in_flight() {
            let (from, to) = (usize::from(sent.from), usize::from(sent.to));
            if let Some(message) = message(&sent.message, &servers[from], &servers[to]) {
                msgs.entry((from, to)).or_default().push(message);
            }
        }
        View { servers, msgs }
    }
}

fn specified_server(spec: &Extended, i: Sid) -> ServerView {
    let me = &spec.vars.servers[i];
    let stage = |j| {
        if me.leader.ackld_recv.connected.contains(j) {
            Stage::AckLd
        } else if me.leader.acke_recv.connected.contains(j) {
            Stage::AckEpoch
        } else {
            Stage::CEpoch
        }
    };
    ServerView {
        state: me.state,
        zab_state: me.zab_state,
        accepted_epoch: me.accepted_epoch,
        current_epoch: me.current_epoch,
        history: without_acks(&me.history),
        unwritten: spec.unwritten.get(&i).map(|history| without_acks(history)),
        last_committed: me.last_committed.index,
        connect_info: me.connect_info,
        learners: me.leader.learners.iter().filter(|j| **j != i).map(|j| (*j, stage(j))).collect(),
    }
}

/// The model has no `ackSid`. If it counts acknowledgements differently, it commits in another step.
fn without_acks(history: &[Txn]) -> Vec<Txn> {
    history.iter().map(|txn| Txn::new(txn.zxid, txn.value)).collect()
}

fn server(state: &ModelState, i: Sid, first_disk: &Persistent) -> ServerView {
    let running = state.state_of(i.into());
    let disk = state.locals[i].storage.as_ref().unwrap_or(first_disk);
    let persistent = running.map_or(disk, |me| &me.persistent);
    let mut view = ServerView {
        accepted_epoch: persistent.accepted_epoch,
        current_epoch: persistent.current_epoch,
        history: txns(&persistent.history),
        ..ServerView::default()
    };
    let Some(me) = running else { return view };
    view.last_committed = me.delivered.into();
    view.unwritten = is_writing(me).then(|| txns(me.history()));
    match me.role {
        Role::Leading { phase, .. } => {
            view.state = State::Leading;
            view.zab_state = zab_state(phase);
            let stages = learners(state, i).filter_map(|(j, learner)| Some((j, stage(learner)?)));
            view.learners = stages.collect();
        }
        Role::Following { leader, phase, .. } if has_joined(state, i, sid(leader)) => {
            view.state = State::Following;
            view.zab_state = zab_state(phase);
            view.connect_info = Some(sid(leader));
        }
        Role::Following { .. } | Role::Looking => {}
    }
    view
}

pub fn is_writing(server: &model::State) -> bool {
    matches!(server.role, Role::Following { unwritten: Some(_), .. })
}

/// Returns the CEPOCHs that a server keeps until the end of its election.
pub fn early_followers(state: &ModelState, i: Sid) -> &[(Name, Epoch)] {
    let election = state.state_of(i.into()).and_then(|me| me.election.as_ref());
    election.map_or(&[], |election| &election.early)
}

/// Returns the ACKEPOCHs that the leader `i` has received and does not count.
pub fn repeated_promises(state: &ModelState, i: Sid) -> impl Iterator<Item = (Sid, Message)> {
    learners(state, i).filter_map(|(j, learner)| match learner {
        Learner::Acknowledged { promises: false, current_epoch, history } => {
            Some((j, Message::AckEpoch(*current_epoch, txns(history))))
        }
        _ => None,
    })
}

/// Whether one of two servers has closed their connection, and the other does not know it yet.
pub fn is_closed(state: &ModelState, i: Sid, j: Sid) -> bool {
    channel(state, i, j)
        .iter()
        .chain(channel(state, j, i))
        .any(|sent| *sent == model::Message::Close)
}

/// Returns the records of a leader, except those of closed connections.
fn learners(state: &ModelState, i: Sid) -> impl Iterator<Item = (Sid, &Learner)> {
    let records = match state.state_of(i.into()).map(|me| &me.role) {
        Some(Role::Leading { learners, .. }) => learners.as_slice(),
        _ => &[],
    };
    records.iter().enumerate().filter(move |(j, _)| !is_closed(state, i, *j))
}

fn has_joined(state: &ModelState, follower: Sid, leader: Sid) -> bool {
    let is_cepoch = |sent| matches!(sent, &model::Message::CEpoch { .. });
    let is_waiting = channel(state, follower, leader).iter().any(is_cepoch)
        || early_followers(state, leader).iter().any(|(name, _)| sid(*name) == follower);
    !is_waiting && !is_closed(state, follower, leader)
}

fn channel(state: &ModelState, from: Sid, to: Sid) -> &[model::Message] {
    let Network::Ordered(links) = &state.network else { panic!("ZAB needs ordered links") };
    let wanted = (from.into(), to.into());
    links.iter().find(|(link, _)| *link == wanted).map_or(&[], |(_, queue)| queue)
}

/// Translates a message; `None` if the channels of the specification do not have it.
fn message(sent: &model::Message, sender: &ServerView, receiver: &ServerView) -> Option<Message> {
    use model::Message as Sent;
    Some(match sent {
        Sent::Close | Sent::Notification { .. } => return None,
        // The specification will send this one later. With any other epoch, it stays and makes the views differ.
        Sent::CEpoch { accepted_epoch } if *accepted_epoch == sender.accepted_epoch => return None,
        Sent::CEpoch { accepted_epoch } => Message::CEpoch(*accepted_epoch),
        Sent::NewEpoch { epoch } => Message::NewEpoch(*epoch),
        Sent::AckEpoch { current_epoch, history, .. } => {
            Message::AckEpoch(*current_epoch, txns(history))
        }
        Sent::NewLeader { epoch, common, rest } => {
            let kept = &receiver.history[..usize::from(*common)];
            Message::NewLeader(*epoch, [kept, &txns(rest)].concat())
        }
        Sent::AckLeader { last } => Message::AckLd(zxid(*last)),
        Sent::UpToDate { committed } => Message::CommitLd(zxid(*committed)),
        Sent::Propose { transaction } => {
            Message::Propose(zxid(transaction.zxid), transaction.command)
        }
        Sent::Ack { zxid: stored } => Message::Ack(zxid(*stored)),
        Sent::Commit { zxid: committed } => Message::Commit(zxid(*committed)),
        Sent::ClientCommand { .. } | Sent::Diff { .. } | Sent::Trunc { .. } | Sent::Snap { .. } => {
            panic!("the specification has no {sent:?}")
        }
    })
}

fn stage(learner: &Learner) -> Option<Stage> {
    match learner {
        Learner::Absent => None,
        Learner::Connected(_)
        | Learner::Informed
        | Learner::Acknowledged { promises: false, .. } => Some(Stage::CEpoch),
        Learner::Acknowledged { .. } | Learner::Synchronizing => Some(Stage::AckEpoch),
        Learner::Active(_) => Some(Stage::AckLd),
    }
}

fn zab_state(phase: Phase) -> ZabState {
    match phase {
        Phase::Discovery => ZabState::Discovery,
        Phase::Synchronization => ZabState::Synchronization,
        Phase::Broadcast => ZabState::Broadcast,
    }
}

fn txns(history: &[model::Transaction]) -> Vec<Txn> {
    history.iter().map(|txn| Txn::new(zxid(txn.zxid), txn.command)).collect()
}

fn zxid(zxid: model::Zxid) -> Zxid {
    (zxid.epoch, zxid.counter)
}

pub fn sid(name: Name) -> Sid {
    name.0.into()
}
