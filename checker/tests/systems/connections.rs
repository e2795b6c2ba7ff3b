//! Connections on ordered links, tested on small systems whose reachable states were worked out by
//! hand.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use crate::common;
use crate::common::assert_engines_agree_on_system;
use checker::system::{Environment, NetworkKind, Property, Protocol, System};
use stateright::Model;
use stateright::actor::{Actor, Id, Out, model_timeout};

/// Message that an actor receives at the end of a connection.
const END: u8 = 0;
/// Number that an actor appends to its state when its timer fires.
const FIRED: u8 = 7;

type Handler = fn(u8, &mut Out<Node>);

/// Actor whose state lists the messages that it has received. Its reactions are fields, so that each
/// test can supply its own.
#[derive(Clone, Copy)]
struct Node {
    starts: fn(&mut Out<Node>),
    receives: Handler,
    fires: Handler,
}

/// Node that sends nothing. Tests replace the handlers that they need.
const QUIET: Node = Node { starts: |_| {}, receives: |_, _| {}, fires: |_, _| {} };

impl Actor for Node {
    type Msg = u8;
    type Timer = u8;
    type State = Vec<u8>;
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> Vec<u8> {
        (self.starts)(out);
        Vec::new()
    }

    fn on_msg(&self, _: Id, state: &mut Cow<Vec<u8>>, _: Id, message: u8, out: &mut Out<Self>) {
        state.to_mut().push(message);
        (self.receives)(message, out);
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<Vec<u8>>, timer: &u8, out: &mut Out<Self>) {
        state.to_mut().push(FIRED);
        (self.fires)(*timer, out);
    }
}

#[derive(Clone, Copy)]
struct Pair {
    nodes: [Node; 2],
    /// Number of times that the first node may crash, and also that it may restart.
    crashes: u8,
    network: NetworkKind,
    closes: bool,
}

impl Protocol for Pair {
    type Actor = Node;
    type Aux = ();

    fn actors(&self) -> Vec<Node> {
        self.nodes.to_vec()
    }

    fn environment(&self) -> Environment {
        let (crashes, restarts, network) = (self.crashes, self.crashes, self.network);
        Environment { crashes, restarts, network, ..Environment::default() }
    }

    fn properties(&self) -> Vec<Property<Pair>> {
        Vec::new()
    }

    fn initial_aux(&self) {}

    fn close(&self) -> Option<u8> {
        self.closes.then_some(END)
    }

    fn closes(&self, message: &u8) -> bool {
        self.closes && *message == END
    }

    fn may_crash(&self, actor: Id) -> bool {
        usize::from(actor) == 0
    }
}

/// Returns the states of the two nodes in every reachable state of the system, as texts. In `17/5`,
/// the first node has received 1 and 7, and the second node 5; `x` stands for a node that is down.
/// Also compares all engines with the oracle.
fn memories(pair: Pair) -> BTreeSet<String> {
    let system = Arc::new(System::new(pair).expect("a system"));
    assert_engines_agree_on_system(&common::oracle(&*system), &system, &"two nodes");
    let mut open = system.init_states();
    let mut seen: HashSet<_> = open.iter().cloned().collect();
    let mut memories = BTreeSet::new();
    while let Some(state) = open.pop() {
        let memory = |actor: usize| match state.state_of(actor.into()) {
            Some(state) => state.iter().map(u8::to_string).collect::<String>(),
            None => "x".to_owned(),
        };
        memories.insert(format!("{}/{}", memory(0), memory(1)));
        let next = system.next_states(&state);
        open.extend(next.into_iter().filter(|next| seen.insert(next.clone())));
    }
    memories
}

/// Expands lines that have one state of the first node, and all states that the second node can
/// have at the same time. For example, `5/1 01` becomes `5/1` and `5/01`.
fn expected(lines: &[&str]) -> BTreeSet<String> {
    let of_line = |line: &&str| {
        let (first, seconds) = line.split_once('/').expect("a line of two");
        let seconds: Vec<_> = seconds.split(' ').map(str::to_owned).collect();
        let first = first.to_owned();
        seconds.into_iter().map(move |second| format!("{first}/{second}"))
    };
    lines.iter().flat_map(of_line).collect()
}

/// Node that sends 1 when it starts. When its timer fires, the node closes the connection and sends 2
/// over a new one.
const CLOSER: Node = Node {
    starts: |out| {
        out.set_timer(1, model_timeout());
        out.send(Id::from(1), 1);
    },
    fires: |_, out| {
        out.send(Id::from(1), END);
        out.send(Id::from(1), 2);
    },
    ..QUIET
};

/// Node that sends 5 when its timer fires.
const SPEAKER: Node = Node {
    starts: |out| out.set_timer(1, model_timeout()),
    fires: |_, out| out.send(Id::from(0), 5),
    ..QUIET
};

#[test]
fn closing_a_connection_loses_its_messages_but_not_those_of_the_next() {
    let pair =
        Pair { nodes: [CLOSER, SPEAKER], crashes: 0, network: NetworkKind::Ordered, closes: true };
    // Lists the expected states. The second node can receive 1 while the first connection exists,
    // then its end (0), then 2. When its timer fires (7), the second node sends 5. This message
    // arrives if the connection is not yet closed, or if the node has already received its end.
    let lines = [
        "/ 1 7 17 71",
        "5/7 17 71",
        "57/7 17 71 70 170 710 702 1702 7102",
        "7/ 7 0 70 07 02 702 072 027 1 17 10 170 107 102 1702 1072 1027 71 710 7102",
        "75/07 072 027 107 1072 1027",
    ];
    assert_eq!(memories(pair), expected(&lines));
}

/// Node that sends 1 whenever it starts, also after a crash.
const GREETER: Node = Node { starts: |out| out.send(Id::from(1), 1), ..QUIET };

/// Node that answers 1 with 5.
const ANSWERER: Node = Node {
    receives: |message, out| {
        if message == 1 {
            out.send(Id::from(0), 5);
        }
    },
    ..QUIET
};

fn greeting(network: NetworkKind, closes: bool) -> Pair {
    Pair { nodes: [GREETER, ANSWERER], crashes: 1, network, closes }
}

#[test]
fn a_crash_closes_the_connections_of_the_crashed_actor() {
    // Lists the expected states. After a restart, the first node never receives the answer to a
    // greeting from before the crash.
    let lines = ["/ 1 0 10 01 101", "5/1 01 101", "x/ 1 0 10"];
    assert_eq!(memories(greeting(NetworkKind::Ordered, true)), expected(&lines));
}

#[test]
fn a_crash_without_a_closing_message_is_not_noticed_by_peers() {
    let lines = ["/ 1 11", "5/1 11", "x/ 1"];
    assert_eq!(memories(greeting(NetworkKind::Ordered, false)), expected(&lines));
}

/// Returns the names of the bounds that prevented an event. A search by whole states and one by
/// rows of numbers must agree on these.
fn reached(pair: Pair) -> Vec<&'static str> {
    let system = || Arc::new(System::new(pair).expect("a system"));
    let whole = system();
    common::oracle(&*whole);
    assert_eq!(common::reached_by_rows(&system()), whole.bounds_reached());
    whole.bounds_reached()
}

#[test]
fn the_bound_on_losses_is_not_reported_as_reached_for_connections() {
    assert_eq!(reached(greeting(NetworkKind::Ordered, true)), ["crashes"]);
    assert_eq!(reached(greeting(NetworkKind::Ordered, false)), ["crashes", "losses"]);
}

#[test]
fn a_crash_closes_no_connections_on_an_unordered_network() {
    // Expects two answers at the first node. Messages in flight survive a crash, so the first node
    // can receive the answers to its greetings from before and after the restart.
    let silent = memories(greeting(NetworkKind::Unordered, false));
    assert!(silent.contains("55/11"));
    assert!(System::new(greeting(NetworkKind::Unordered, true)).is_err());
}
