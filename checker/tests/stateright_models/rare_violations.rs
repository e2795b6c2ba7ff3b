//! Quorate finds each violation that stateright finds. In random actor models with a linearizability tester, one of the
//! states that stateright visits violates an invariant, which reads several parts of that state.

use std::borrow::Cow;
use std::hash::{Hash, Hasher};

use checker::Quorate;
use stateright::actor::register::{RegisterActor, RegisterActorState, RegisterMsg};
use stateright::actor::{Actor, ActorModel, ActorModelState, Envelope, Id, Network, Out};
use stateright::semantics::register::{Register, RegisterOp, RegisterRet};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};
use stateright::{Checker, Expectation, Model, StateRecorder};
use testing::slow_test_sample;

use crate::common::Random;
use crate::common::left_out::LeftOut;

/// The part of a model that `==` or `Hash` leaves out.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Gap {
    None,
    /// `Hash` leaves out a part of the server's state.
    HashOfServer,
    /// `==` and `Hash` leave out a part of the server's state.
    Server,
    /// `==` and `Hash` leave out a part of an operation in the tester.
    Operation,
}

const GAPS: [Gap; 5] = [Gap::None, Gap::None, Gap::HashOfServer, Gap::Server, Gap::Operation];

/// A number that `==` compares, and `Hash` leaves out.
#[derive(Clone, Debug, PartialEq)]
struct Unhashed(u32);

impl Hash for Unhashed {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// State of the server. One of the last three fields has a digest of the order in which clients were served.
#[derive(Clone, Debug, PartialEq, Hash)]
struct Memory {
    value: char,
    order: u32,
    unhashed: Unhashed,
    left_out: LeftOut,
}

/// A correct register on a single server.
#[derive(Clone)]
struct Store {
    gap: Gap,
    /// Number of values that the digest can have.
    digests: u32,
}

type Message = RegisterMsg<u64, char, ()>;

impl Actor for Store {
    type Msg = Message;
    type State = Memory;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Memory {
        Memory { value: '-', order: 0, unhashed: Unhashed(0), left_out: LeftOut::new(true) }
    }

    fn on_msg(&self, _: Id, memory: &mut Cow<Memory>, from: Id, msg: Message, out: &mut Out<Self>) {
        let memory = memory.to_mut();
        let digest = match self.gap {
            Gap::HashOfServer => &mut memory.unhashed.0,
            Gap::Server => &mut memory.left_out.value,
            Gap::None | Gap::Operation => &mut memory.order,
        };
        *digest = (*digest * 4 + usize::from(from) as u32) % self.digests;
        match msg {
            RegisterMsg::Put(request, value) => {
                memory.value = value;
                out.send(from, RegisterMsg::PutOk(request));
            }
            RegisterMsg::Get(request) => out.send(from, RegisterMsg::GetOk(request, memory.value)),
            _ => {}
        }
    }
}

type Tester = LinearizabilityTester<Id, Register<(char, LeftOut)>>;
type State = ActorModelState<RegisterActor<Store>, Tester>;
type Cluster = ActorModel<RegisterActor<Store>, Config, Tester>;

/// The gap of a model, and the parts of a state that together violate its invariant. `None` matches any value.
#[derive(Clone)]
struct Config {
    gap: Gap,
    network: Option<Network<Message>>,
    server: Option<String>,
    history: Option<String>,
}

fn server_of(state: &State) -> String {
    match &*state.actor_states[0] {
        RegisterActorState::Server(memory) => format!("{memory:?}"),
        RegisterActorState::Client { .. } => unreachable!("the first actor is the server"),
    }
}

fn is_safe(model: &Cluster, state: &State) -> bool {
    let Config { network, server, history, .. } = &model.cfg;
    let is_forbidden = network.as_ref().is_none_or(|network| *network == state.network)
        && server.as_ref().is_none_or(|server| *server == server_of(state))
        && history.as_ref().is_none_or(|history| *history == format!("{:?}", state.history));
    state.history.serialized_history().is_some() && !is_forbidden
}

fn record_call(_: &Config, history: &Tester, sent: Envelope<&Message>) -> Option<Tester> {
    let operation = match sent.msg {
        RegisterMsg::Put(_, value) => RegisterOp::Write((*value, LeftOut::new(true))),
        RegisterMsg::Get(_) => RegisterOp::Read,
        _ => return None,
    };
    let mut history = history.clone();
    history.on_invoke(sent.src, operation).expect("a client calls one operation at a time");
    Some(history)
}

fn record_return(config: &Config, history: &Tester, sent: Envelope<&Message>) -> Option<Tester> {
    let earlier = if config.gap == Gap::Operation { history.len() as u32 } else { 0 };
    let result = match sent.msg {
        RegisterMsg::PutOk(_) => RegisterRet::WriteOk,
        RegisterMsg::GetOk(_, value) => {
            RegisterRet::ReadOk((*value, LeftOut::new(true).with(earlier)))
        }
        _ => return None,
    };
    let mut history = history.clone();
    history.on_return(sent.dst, result).expect("an answer has a call");
    Some(history)
}

/// Returns a model without properties. Three clients make it so large that Quorate shares the parts of its states.
fn cluster(store: &Store, config: Config) -> Cluster {
    ActorModel::new(config, Tester::new(Register(('-', LeftOut::new(true)))))
        .actor(RegisterActor::Server(store.clone()))
        .actors((0..3).map(|_| RegisterActor::Client { put_count: 1, server_count: 1 }))
        .init_network(Network::new_unordered_nonduplicating([]))
        .record_msg_in(record_return)
        .record_msg_out(record_call)
}

fn states_of_stateright(model: Cluster, is_depth_first: bool) -> Vec<State> {
    let (recorder, states) = StateRecorder::new_with_accessor();
    let checker =
        model.property(Expectation::Always, "true", |_, _| true).checker().visitor(recorder);
    match is_depth_first {
        true => drop(checker.spawn_dfs().join()),
        false => drop(checker.spawn_bfs().join()),
    }
    states()
}

fn assert_finds_random_violations(seed: u64, violations: usize) {
    let mut random = Random::new(seed);
    let gap = GAPS[seed as usize % GAPS.len()];
    let store = Store { gap, digests: random.pick(&[3, 5, 7]) };
    let is_depth_first = random.once_in(2);
    let blank = Config { gap, network: None, server: None, history: None };
    let states = states_of_stateright(cluster(&store, blank), is_depth_first);
    assert!(states.len() > 4_000, "{} states", states.len());
    for _ in 0..violations {
        // The first states are searched whole, and a path to a later one leads through them anyway.
        let state = &states[states.len() - 1 - random.below(states.len() / 2)];
        let unread = random.below(5);
        let config = Config {
            gap,
            network: (unread != 0).then(|| state.network.clone()),
            server: (unread != 1).then(|| server_of(state)),
            history: (unread != 2).then(|| format!("{:?}", state.history)),
        };
        let model = cluster(&store, config).property(Expectation::Always, "safe", is_safe);
        assert!(!is_safe(&model, state));
        let search = model.quorate();
        let checking = if is_depth_first { search.spawn_dfs() } else { search.spawn_bfs() };
        assert!(checking.join().discovery("safe").is_some(), "seed {seed}, {gap:?}: {state:?}");
    }
}

#[test]
fn an_invariant_may_read_more_than_its_tester() {
    assert_finds_random_violations(0, 2);
}

#[test]
#[ignore = "slow"]
fn each_violation_that_stateright_finds_is_found() {
    for seed in slow_test_sample::seeds("rare violations", 100, 20) {
        assert_finds_random_violations(seed, 2);
    }
}
