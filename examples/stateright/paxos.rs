//! Single-decree Paxos as a register that is written once, after "Paxos Made Simple" (Lamport, 2001). The
//! model uses stateright's own `ActorModel`, with stateright's network, clients and linearizability tester.
//! Only the search is Quorate's: an existing model can be checked as it is.
//!
//! Every server is both proposer and acceptor. A client writes a value, and reads after the write has
//! returned. A server answers a read only if it knows the chosen value.
//!
//! `cargo run --release --example paxos -- 3` checks the model with three servers and three clients.

// Allows parameters of the type `&mut Cow<…>`, which stateright prescribes for handlers.
#![allow(clippy::owned_cow)]

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::sync::Arc;

use quorate::model_checking::{ActorReport, Declared, Options, SearchError, Watch, search_actors};
use quorate::stateright::Expectation;
use quorate::stateright::actor::register::{RegisterActor, RegisterMsg};
use quorate::stateright::actor::{
    Actor, ActorModel, ActorModelState, Id, Network, Out, majority, model_peers,
};
use quorate::stateright::semantics::LinearizabilityTester;
use quorate::stateright::semantics::register::Register;

/// Number of servers.
const SERVERS: usize = 3;

type Value = char;
type Request = u64;

/// A proposal number: a counter, which grows with each new attempt, and the server that makes the proposal. Two
/// servers therefore never use equal numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ballot {
    round: u32,
    proposer: Id,
}

/// A write of a client, as a server proposes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Write {
    request: Request,
    client: Id,
    value: Value,
}

/// A proposal that an acceptor has accepted. Votes are compared by their ballots, because a proposer must
/// propose the write of the highest vote again.
type Vote = (Ballot, Write);

/// Messages between servers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {
    /// Phase 1a: asks an acceptor to promise that it will accept nothing below this ballot.
    Prepare(Ballot),
    /// Phase 1b: promises to accept nothing below this ballot, and reports the last accepted proposal.
    Promise(Ballot, Option<Vote>),
    /// Phase 2a: asks an acceptor to accept this write in this ballot.
    Accept(Ballot, Write),
    /// Phase 2b: reports that the acceptor has accepted the write of this ballot.
    Accepted(Ballot),
    /// Announces the chosen write: a majority has accepted it.
    Chosen(Ballot, Write),
}

type Wire = RegisterMsg<Request, Value, Message>;

/// State of a server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct State {
    /// Highest ballot that the server has seen as an acceptor.
    ballot: Ballot,
    /// Last proposal that the server has accepted as an acceptor.
    accepted: Option<Vote>,
    /// Write that the server proposes.
    proposal: Option<Write>,
    /// Acceptors that have sent a promise to this proposer, each with the last proposal that it had accepted.
    promises: BTreeMap<Id, Option<Vote>>,
    /// Acceptors that have accepted this server's proposal.
    acceptances: BTreeSet<Id>,
    /// Whether the server has learned that the proposal in `accepted` is chosen.
    is_chosen: bool,
}

/// A server, which is proposer and acceptor. In its own ballots, the server counts its own promise and
/// acceptance without sending messages to itself.
#[derive(Clone, Debug)]
pub struct Server {
    peers: Vec<Id>,
}

impl Actor for Server {
    type Msg = Wire;
    type State = State;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> State {
        State::default()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, message: Wire, out: &mut Out<Self>) {
        use Message::{Accept, Accepted, Chosen, Prepare, Promise};
        use RegisterMsg::{Get, GetOk, Internal, Put};
        let ballot = state.ballot;
        match message {
            Get(request) if state.is_chosen => {
                if let Some((_, write)) = state.accepted {
                    out.send(from, GetOk(request, write.value));
                }
            }
            _ if state.is_chosen => {}
            Put(request, value) if state.proposal.is_none() => {
                let write = Write { request, client: from, value };
                self.propose(id, state.to_mut(), write, out);
            }
            Internal(Prepare(asked)) if asked > ballot => {
                state.to_mut().ballot = asked;
                out.send(from, Internal(Promise(asked, state.accepted)));
            }
            Internal(Promise(asked, vote)) if asked == ballot => {
                self.promised(id, state.to_mut(), from, vote, out);
            }
            Internal(Accept(asked, write)) if asked >= ballot => {
                accept(state.to_mut(), asked, write);
                out.send(from, Internal(Accepted(asked)));
            }
            Internal(Accepted(asked)) if asked == ballot => {
                self.accepted(state.to_mut(), from, out);
            }
            Internal(Chosen(asked, write)) => {
                accept(state.to_mut(), asked, write);
                state.to_mut().is_chosen = true;
            }
            _ => {}
        }
    }
}

fn accept(state: &mut State, ballot: Ballot, write: Write) {
    state.ballot = ballot;
    state.accepted = Some((ballot, write));
}

impl Server {
    fn broadcast(&self, message: Message, out: &mut Out<Self>) {
        out.broadcast(&self.peers, &RegisterMsg::Internal(message));
    }

    fn majority(&self) -> usize {
        majority(self.peers.len() + 1)
    }

    /// Begins phase 1, with a ballot above every ballot that this server has seen.
    fn propose(&self, me: Id, state: &mut State, write: Write, out: &mut Out<Self>) {
        state.proposal = Some(write);
        state.ballot = Ballot { round: state.ballot.round + 1, proposer: me };
        state.acceptances.clear();
        state.promises = BTreeMap::from([(me, state.accepted)]);
        self.broadcast(Message::Prepare(state.ballot), out);
    }

    /// Records a promise, and begins phase 2 when the promises are from a majority. A write that may already
    /// be chosen is the vote with the highest ballot among these promises, so the server must propose that
    /// write again.
    fn promised(
        &self,
        me: Id,
        state: &mut State,
        from: Id,
        vote: Option<Vote>,
        out: &mut Out<Self>,
    ) {
        state.promises.insert(from, vote);
        if state.promises.len() != self.majority() {
            return;
        }
        let highest = state.promises.values().max().copied().flatten();
        let Some(write) = highest.map(|(_, write)| write).or(state.proposal) else { return };
        state.proposal = Some(write);
        accept(state, state.ballot, write);
        state.acceptances.insert(me);
        self.broadcast(Message::Accept(state.ballot, write), out);
    }

    /// Records an acceptance. When the acceptances are from a majority, the proposal is chosen.
    fn accepted(&self, state: &mut State, from: Id, out: &mut Out<Self>) {
        state.acceptances.insert(from);
        let Some(write) = state.proposal.filter(|_| state.acceptances.len() == self.majority())
        else {
            return;
        };
        state.is_chosen = true;
        self.broadcast(Message::Chosen(state.ballot, write), out);
        out.send(write.client, RegisterMsg::PutOk(write.request));
    }
}

/// The calls and returns of the clients, which the tester judges.
type History = LinearizabilityTester<Id, Register<Value>>;
type Node = RegisterActor<Server>;
type System = ActorModel<Node, (), History>;

/// Returns a model of three servers and some clients. Each client writes once and reads once.
pub fn system(clients: usize) -> System {
    let server = |index| RegisterActor::Server(Server { peers: model_peers(index, SERVERS) });
    let client = RegisterActor::Client { put_count: 1, server_count: SERVERS };
    ActorModel::new((), History::new(Register(Value::default())))
        .actors((0..SERVERS).map(server))
        .actors(vec![client; clients])
        .init_network(Network::new_unordered_nonduplicating([]))
        .record_msg_in(RegisterMsg::record_returns)
        .record_msg_out(RegisterMsg::record_invocations)
        .property(Expectation::Always, "linearizable", |_, state| is_linearizable(&state.history))
        .property(Expectation::Sometimes, "value chosen", |_, state| is_value_read(state))
}

fn is_linearizable(history: &History) -> bool {
    history.serialized_history().is_some()
}

/// Returns whether a written value is in flight to a client, as the answer to a read.
fn is_value_read(state: &ActorModelState<Node, History>) -> bool {
    state.network.iter_deliverable().any(|envelope| match envelope.msg {
        RegisterMsg::GetOk(_, value) => *value != Value::default(),
        _ => false,
    })
}

/// Explores the model with this number of clients. The property `linearizable` depends on the history alone.
/// Declaring this lets the engine judge each history only once.
///
/// # Errors
/// See [`SearchError`].
pub fn check(
    clients: usize,
    options: &Options,
    watch: &Watch,
) -> Result<ActorReport<Node, History>, SearchError> {
    let declared = Declared::default().history("linearizable", is_linearizable);
    search_actors(&Arc::new(system(clients)), &declared, options, watch)
}

fn main() -> Result<(), Box<dyn Error>> {
    let clients = std::env::args().nth(1).map_or(Ok(2), |text| text.parse())?;
    let report = check(clients, &Options::default(), &Watch::new())?;
    println!("Paxos, {SERVERS} servers, {clients} clients: {}", report.verdict.name());
    for property in &report.properties {
        println!("  {}: {}", property.name, property.verdict.name());
    }
    println!("  {} distinct states, {} generated", report.distinct, report.generated);
    Ok(())
}
