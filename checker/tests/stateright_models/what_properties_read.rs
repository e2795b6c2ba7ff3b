//! Tests for how a search finds out what the properties of an actor model read. The result decides how
//! often a property is evaluated, and must not change any verdict.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use checker::Quorate;
use checker::search::ActorReport;
use stateright::Expectation;
use stateright::actor::register::{RegisterActor, RegisterActorState, RegisterMsg};
use stateright::actor::{Actor, ActorModel, ActorModelState, Envelope};
use stateright::semantics::ConsistencyTester;
use stateright::semantics::register::Register;

use crate::common::register::{self, Cell, History};

type Model = ActorModel<RegisterActor<Cell>, (), History>;
type State = ActorModelState<RegisterActor<Cell>, History>;

/// Creates a register with one server and three clients.
fn register() -> Model {
    register::model(1, 3)
}

fn is_linearizable(state: &State) -> bool {
    state.history.serialized_history().is_some()
}

/// Returns the value that the server stores.
fn value(state: &State) -> char {
    match &*state.actor_states[0] {
        RegisterActorState::Server(value) => *value,
        RegisterActorState::Client { .. } => unreachable!("the first is the server"),
    }
}

static ASKED: AtomicUsize = AtomicUsize::new(0);

#[test]
fn a_linearizable_history_is_evaluated_only_once() {
    let model = register().property(Expectation::Always, "linearizable", |_, state| {
        ASKED.fetch_add(1, Relaxed);
        is_linearizable(state)
    });
    let report = model.quorate().threads(1).report().expect("a report");
    assert!(report.complete && report.distinct == 4_243, "{}", report.distinct);
    let asked = ASKED.load(Relaxed);
    assert!(asked < 3_000, "{asked} times in {} states", report.distinct);
}

type Condition = fn(&Model, &State) -> bool;

/// Properties of the model that [`register()`] creates, like those that users write. Each reads one or several
/// parts of a state: the history, the value that the server stores, and the network. A name that ends with "wrong"
/// marks a property that is violated, in few states or in many.
const PROPERTIES: [(&str, Condition); 10] = [
    ("linearizable", |_, state| is_linearizable(state)),
    ("linearizable, and an actor", |_, state| is_linearizable(state) && value(state) != 'x'),
    ("linearizable, and an actor, wrong", |_, state| is_linearizable(state) && value(state) != 'B'),
    ("linearizable, and at the end a value, wrong", |_, state| {
        is_linearizable(state) && (state.network.len() > 0 || value(state) == 'A')
    }),
    ("linearizable, and at the end another, wrong", |_, state| {
        let is_end = state.network.len() == 0;
        is_linearizable(state) && !(is_end && value(state) == 'C')
    }),
    ("linearizable, and the network", |_, state| {
        is_linearizable(state) && state.network.len() <= 3
    }),
    ("linearizable, and the network, wrong", |_, state| {
        is_linearizable(state) && state.network.len() > 0
    }),
    ("the network, wrong", |_, state| state.network.len() > 2),
    ("an actor, wrong", |_, state| value(state) != 'C'),
    // This condition can be false for a history and true again for a longer one.
    ("linearizable, and how many operations, wrong", |_, state| {
        is_linearizable(state) && state.history.len() != 5
    }),
];

#[test]
#[ignore = "slow"]
fn skipped_evaluations_of_a_property_change_no_result() {
    for (name, condition) in PROPERTIES {
        let model = || register().property(Expectation::Always, name, condition);
        let steps = |report: ActorReport<RegisterActor<Cell>, History>| {
            let found = report.properties[0].path.as_ref().map(|path| path.len());
            (found, report.distinct, report.generated)
        };
        let exact = steps(model().quorate().exact().report().expect("a report"));
        for threads in [1, 2] {
            let found = model().quorate().threads(threads).report().expect("a report");
            assert_eq!(steps(found), exact, "{name}");
        }
        assert_eq!(exact.0.is_some(), name.ends_with("wrong"), "{name}");
    }
}

/// Records a message like stateright, but replaces a history that is not linearizable by an empty one.
/// A later history can then be linearizable although an earlier one was not.
fn forget_violations(
    _: &(),
    history: &History,
    envelope: Envelope<&<Cell as Actor>::Msg>,
) -> Option<History> {
    match history.is_consistent() {
        true => RegisterMsg::record_returns(&(), history, envelope),
        false => Some(History::new(Register('-'))),
    }
}

#[test]
fn a_linearizability_violation_is_found_on_a_shortest_path() {
    let linearizable = |model: Model| {
        model.property(Expectation::Always, "linearizable", |_, state| is_linearizable(state))
    };
    let forgiving = |clients| register::model(2, clients).record_msg_in(forget_violations);
    let models: [fn(usize) -> Model; 2] = [|clients| register::model(2, clients), forgiving];
    for (clients, model) in [2, 3].into_iter().flat_map(|clients| models.map(|of| (clients, of))) {
        let model = |clients| linearizable(model(clients));
        let steps = |report: ActorReport<RegisterActor<Cell>, History>| {
            let path = report.properties[0].path.as_ref().expect("a counterexample");
            (path.len(), report.distinct)
        };
        let exact = steps(model(clients).quorate().exact().report().expect("a report"));
        for threads in [1, 2] {
            let found = model(clients).quorate().threads(threads).report().expect("a report");
            assert_eq!(steps(found), exact, "{clients} clients, {threads} threads");
        }
    }
}
