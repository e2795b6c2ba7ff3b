//! Raft on stateright's own `ActorModel`, with stateright's network, timers and properties. The properties are
//! declared to Quorate as functions that read only the states of the actors, so its engine evaluates them once
//! for each combination of these states. The handlers are those of the protocol in `models`, so this model
//! executes the same algorithm. Everything else is written as a user of stateright would write it.
//!
//! The model is finite without a condition that excludes states (stateright's `within_boundary`). A server
//! ignores every event that would lead it beyond the highest term, only two of the three servers ever stand for
//! election, and there is one command, which is in the network from the beginning, addressed to the first
//! server. Nothing crashes.
//!
//! Only elections have timers here. A server has its timer set whenever it is not a leader, so the timers
//! follow from the states of the servers. This matters because stateright's hash does not say which actor's
//! timer is set: it would merge two states that differ only in their timers.

#![allow(clippy::owned_cow)] // stateright prescribes the signatures of the handlers.

use std::borrow::Cow;
use std::sync::Arc;

use checker::search::{ActorReport, search_with_stateright};
use checker::system::Protocol;
use checker::{Declared, Options, SearchError, Watch, search_actors};
use models::protocols::raft::{Bounds, Cluster, Raft};
use registry::Describe;
use stateright::Expectation;
use stateright::actor::{Actor, ActorModel, Command, Envelope, Id, Network, Out};

type Server = <Cluster as Protocol>::Actor;
type State = <Server as Actor>::State;
type Message = <Server as Actor>::Msg;
type Timer = <Server as Actor>::Timer;
type Storage = <Server as Actor>::Storage;

/// Number of servers that may stand for election: those with the lowest indices.
const CANDIDATES: usize = 2;

/// A server of Raft that ignores events which would lead it beyond the highest term.
#[derive(Clone, Debug)]
pub(crate) struct Member {
    server: Server,
    cluster: Cluster,
}

type System = ActorModel<Member, (), ()>;

impl Actor for Member {
    type Msg = Message;
    type State = State;
    type Timer = Timer;
    type Storage = Storage;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Storage>, out: &mut Out<Self>) -> State {
        let mut wanted = Out::new();
        let state = self.server.on_start(id, storage, &mut wanted);
        self.pass_on(wanted, out);
        state
    }

    fn on_msg(
        &self,
        id: Id,
        state: &mut Cow<State>,
        from: Id,
        message: Message,
        out: &mut Out<Self>,
    ) {
        self.within_bounds(state, out, |state, out| {
            self.server.on_msg(id, state, from, message, out);
        });
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, timer: &Timer, out: &mut Out<Self>) {
        let stands = usize::from(id) < CANDIDATES;
        let is_within = stands
            && self.within_bounds(state, out, |state, out| {
                self.server.on_timeout(id, state, timer, out);
            });
        if !is_within {
            // Ignores the time-out: if a handler does nothing but set the same timer again,
            // stateright does not count this as an event.
            out.set_timer(*timer, std::time::Duration::ZERO..std::time::Duration::ZERO);
        }
    }
}

impl Member {
    /// Runs `handler`, unless this would lead the server beyond the highest term. In that
    /// case, keeps the old state, sends no message, and returns false.
    fn within_bounds(
        &self,
        state: &mut Cow<State>,
        out: &mut Out<Self>,
        handler: impl FnOnce(&mut Cow<State>, &mut Out<Server>),
    ) -> bool {
        let mut wanted = Out::new();
        let mut after = Cow::Borrowed(&**state);
        handler(&mut after, &mut wanted);
        if self.cluster.beyond(&after).is_some() {
            return false;
        }
        if let Cow::Owned(after) = after {
            *state = Cow::Owned(after);
        }
        self.pass_on(wanted, out);
        true
    }

    /// Copies the commands of the server to `out`, except two kinds. Timers with a limit on how often they
    /// fire are left out, because this limit is 0 in this model. Writes to stable storage are left out,
    /// because nothing crashes, so nobody would ever read them.
    fn pass_on(&self, wanted: Out<Server>, out: &mut Out<Self>) {
        let is_free = |timer: &Timer| self.cluster.timer_bound(timer).is_none();
        let mut kept: Out<Self> = wanted
            .into_iter()
            .filter(|command| match command {
                Command::SetTimer(timer, _) | Command::CancelTimer(timer) => is_free(timer),
                Command::Save(_) => false,
                _ => true,
            })
            .collect();
        out.append(&mut kept);
    }
}

/// Returns a model of three servers with terms up to `terms`, and one command for the first server.
fn system(terms: u8) -> System {
    let bounds = Bounds { terms, commands: 1, crashes: 0, restarts: 0, ..Bounds::default() };
    let cluster = Raft.protocol(&bounds, None);
    let servers = cluster.actors();
    let client = Id::from(servers.len());
    let command = cluster.command(1).map(|msg| Envelope { src: client, dst: Id::from(0), msg });
    let network = Network::new_unordered_nonduplicating(command);
    let member = |server| Member { server, cluster: cluster.clone() };
    ActorModel::new((), ())
        .actors(servers.into_iter().map(member))
        .init_network(network)
        .property(Expectation::Always, SAFE_ELECTIONS, |_, state| {
            one_leader_a_term(&state.actor_states)
        })
        .property(Expectation::Always, SAFE_MACHINES, |_, state| {
            committed_agree(&state.actor_states)
        })
        .property(Expectation::Sometimes, ELECTED, |_, state| is_elected(&state.actor_states))
        .property(Expectation::Sometimes, COMMITTED, |_, state| is_committed(&state.actor_states))
}

const SAFE_ELECTIONS: &str = "election safety";
const SAFE_MACHINES: &str = "state machine safety";
const ELECTED: &str = "a leader is elected";
const COMMITTED: &str = "an entry is committed";

/// Iterates over all pairs of different servers.
fn pairs(servers: &[Arc<State>]) -> impl Iterator<Item = (&State, &State)> {
    let others = |index: usize| servers[index + 1..].iter();
    servers
        .iter()
        .enumerate()
        .flat_map(move |(index, one)| others(index).map(move |other| (&**one, &**other)))
}

fn one_leader_a_term(servers: &[Arc<State>]) -> bool {
    let same_term = |(one, other): (&State, &State)| {
        one.is_leader()
            && other.is_leader()
            && one.persistent.current_term == other.persistent.current_term
    };
    !pairs(servers).any(same_term)
}

fn committed_agree(servers: &[Arc<State>]) -> bool {
    let agree = |(one, other): (&State, &State)| {
        let both = one.commit_index.min(other.commit_index);
        (1..=both).all(|index| one.entry(index) == other.entry(index))
    };
    pairs(servers).all(agree)
}

fn is_elected(servers: &[Arc<State>]) -> bool {
    servers.iter().any(|server| server.is_leader())
}

fn is_committed(servers: &[Arc<State>]) -> bool {
    servers.iter().any(|server| server.commit_index > 0)
}

/// Explores three servers with terms up to `terms`.
///
/// # Errors
/// See [`SearchError`].
pub(crate) fn check(
    terms: u8,
    options: &Options,
    watch: &Watch,
) -> Result<ActorReport<Member, ()>, SearchError> {
    // `search_actors` hides the types of the model, which would slow stateright's engines down.
    if !options.engine.is_ours() {
        return search_with_stateright(&Arc::new(system(terms)), options, watch);
    }
    let declared = Declared::default()
        .actors(SAFE_ELECTIONS, one_leader_a_term)
        .actors(SAFE_MACHINES, committed_agree)
        .actors(ELECTED, is_elected)
        .actors(COMMITTED, is_committed);
    search_actors(&Arc::new(system(terms)), &declared, options, watch)
}
