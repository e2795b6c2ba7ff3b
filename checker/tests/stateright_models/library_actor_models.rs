//! Searches of stateright's actor models through the library. Users may declare what a property reads,
//! and this must not change any result.

use std::borrow::Cow;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use crate::common::register::{self, Cell, History};
use checker::search::{ActorReport, Path, PropertyVerdict};
use checker::{Engine, Quorate, QuorateActors, Verdict};
use stateright::actor::register::RegisterActor;
use stateright::actor::{
    Actor, ActorModel, ActorModelAction, ActorModelState, Envelope, Id, LossyNetwork, Network, Out,
    model_timeout,
};
use stateright::{Checker, Expectation, Model};
use testing::slow_test_sample;

// ---- A model of desks that hand out tickets -----------------------------------------------------

/// Actor in a hall: either a desk that hands out numbered tickets, or a guest who asks one desk for a
/// ticket.
enum Hall {
    Desk,
    Guest { asks: usize },
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Note {
    Ask,
    Ticket(u8),
}

/// The state of a desk is the number of tickets that it has handed out. The state of a guest is the
/// number on the ticket, or 0 without one.
impl Actor for Hall {
    type Msg = Note;
    type State = u8;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> u8 {
        if let Hall::Guest { asks } = self {
            out.send(Id::from(*asks), Note::Ask);
        }
        0
    }

    fn on_msg(&self, _: Id, state: &mut Cow<u8>, from: Id, note: Note, out: &mut Out<Self>) {
        match note {
            Note::Ask => {
                *state.to_mut() += 1;
                out.send(from, Note::Ticket(**state));
            }
            Note::Ticket(number) => *state.to_mut() = number,
        }
    }
}

type Tickets = ActorModel<Hall, (), Vec<u8>>;

fn are_unique(tickets: &[u8]) -> bool {
    tickets.iter().enumerate().all(|(index, ticket)| !tickets[..index].contains(ticket))
}

/// Creates a hall with three guests. The history lists the numbers on all tickets that were handed out.
fn hall(desks: usize) -> Tickets {
    ActorModel::new((), Vec::new())
        .actors((0..desks).map(|_| Hall::Desk))
        .actors((0..3).map(|guest| Hall::Guest { asks: guest % desks }))
        .init_network(Network::new_unordered_nonduplicating([]))
        .lossy_network(LossyNetwork::Yes)
        .record_msg_out(|_, tickets, sent: Envelope<&Note>| match sent.msg {
            Note::Ask => None,
            Note::Ticket(number) => Some([&tickets[..], &[*number]].concat()),
        })
        .property(Expectation::Always, "unique", |_, state| are_unique(&state.history))
        .property(Expectation::Sometimes, "all served", |_, state| state.history.len() == 3)
}

#[test]
fn every_search_method_finds_no_violation_with_one_desk() {
    let theirs = hall(1).checker().spawn_bfs().join();
    let whole = hall(1).quorate().spawn().join();
    let actors = hall(1).quorate_actors().spawn().join();
    let declared = hall(1)
        .quorate_actors()
        .reads_history("unique", |tickets| are_unique(tickets))
        .reads_history("all served", |tickets| tickets.len() == 3)
        .spawn()
        .join();
    for ours in [&whole, &actors, &declared] {
        ours.assert_properties();
        assert_eq!(ours.state_count(), theirs.state_count());
        assert_eq!(ours.unique_state_count(), theirs.unique_state_count());
        assert_eq!(ours.max_depth(), theirs.max_depth());
        // Expects a path of three steps. The history records a ticket when a desk sends it, so the
        // three requests of the guests must be delivered, but not the tickets.
        assert_eq!(ours.assert_any_discovery("all served").into_actions().len(), 3);
    }
}

#[test]
fn every_search_method_finds_the_violation_with_two_desks() {
    let whole = hall(2).quorate().threads(2).spawn().join();
    let actors = hall(2).quorate_actors().threads(1).spawn().join();
    let declared = hall(2)
        .quorate_actors()
        .reads_history("unique", |tickets| are_unique(tickets))
        .spawn()
        .join();
    for ours in [&whole, &actors, &declared] {
        let path = ours.assert_any_discovery("unique");
        assert_eq!(path.last_state().history, [1, 1]);
        assert_eq!(path.into_actions().len(), 2);
        let ask = |guest: usize, desk: usize| ActorModelAction::Deliver {
            src: Id::from(guest),
            dst: Id::from(desk),
            msg: Note::Ask,
        };
        ours.assert_discovery("unique", vec![ask(2, 0), ask(3, 1)]);
        assert!(catch_unwind(AssertUnwindSafe(|| ours.assert_properties())).is_err());
    }
}

type Boundary = fn(&(), &ActorModelState<Hall, Vec<u8>>) -> bool;

/// Creates halls with each kind of network, with and without losses, and with a near and a far
/// boundary.
fn halls() -> Vec<(String, Tickets)> {
    let mut halls = Vec::new();
    let networks = [
        Network::new_unordered_nonduplicating([]),
        Network::new_unordered_duplicating([]),
        Network::new_ordered([]),
    ];
    for network in networks {
        for lossy in [LossyNetwork::No, LossyNetwork::Yes] {
            // Adds a boundary, because on a duplicating network, requests arrive again and again,
            // and the model would be infinite.
            let boundaries: [Boundary; 2] =
                [|_, state| state.history.len() <= 2, |_, state| state.history.len() <= 4];
            for (number, boundary) in boundaries.into_iter().enumerate() {
                let loses = matches!(lossy, LossyNetwork::Yes);
                let name = format!("{network:?}, lossy: {loses}, boundary {number}");
                let hall = hall(2).init_network(network.clone()).lossy_network(lossy);
                halls.push((name, hall.within_boundary(boundary)));
            }
        }
    }
    halls
}

#[test]
fn engines_agree_on_actor_models_with_and_without_exact_search() {
    for index in slow_test_sample::seeds("actors exactly and not", 12, 4) {
        let (name, _) = halls().swap_remove(index as usize);
        let hall = || halls().swap_remove(index as usize).1;
        let truth = hall().quorate().exact().keep_going().report().expect("a report");
        assert!(truth.complete && truth.distinct > 20, "{name}");
        for engine in [Engine::Quorate, Engine::QuorateDfs] {
            for exact in [false, true] {
                let search = hall().quorate_actors().engine(engine).keep_going().coverage();
                let search = if exact { search.exact() } else { search };
                let report = search.report().expect("a report");
                let what = format!("{name}, {engine}, exact: {exact}");
                let counts = |report: &ActorReport<_, _>| (report.distinct, report.generated);
                assert_eq!(counts(&report), counts(&truth), "{what}");
                // Even without the option `exact`, both engines compare complete rows and not fingerprints.
                assert_eq!((report.exact, report.verdict), (true, truth.verdict), "{what}");
                let taken: u64 = report.coverage.iter().map(|(_, times)| times).sum();
                assert_eq!(taken, report.generated - 1, "{what}");
            }
        }
        let walks = hall().quorate_actors().engine(Engine::QuorateSimulation);
        let report = walks.max_states(500).threads(1).report().expect("a report");
        assert_eq!(report.verdict, truth.verdict, "{name}");
        assert!(!report.complete);
    }
}

#[test]
fn a_report_on_an_actor_model_has_verdict_and_depth() {
    let search = hall(1)
        .quorate_actors()
        .reads_history("unique", |tickets| are_unique(tickets))
        .max_depth(2);
    let report = search.report().expect("a report");
    assert_eq!((report.verdict, report.depth), (Verdict::Inconclusive, 2));
    let report = hall(2).quorate_actors().report().expect("a report");
    assert_eq!((report.verdict, report.depth), (Verdict::Violated, 2));
    assert_eq!(search.model().actors.len(), 4);
}

#[test]
fn declaring_that_a_property_reads_only_actors_changes_no_result() {
    fn only_two(tickets: &[Arc<u8>]) -> bool {
        tickets.iter().all(|ticket| **ticket < 3)
    }
    let model = || {
        let condition = |_: &_, state: &ActorModelState<_, _>| only_two(&state.actor_states);
        hall(1).property(Expectation::Always, "only two", condition)
    };
    let plain = model().quorate_actors().keep_going().report().expect("a report");
    let search = model().quorate_actors().reads_actors("only two", only_two);
    let declared = search.keep_going().report().expect("a report");
    let steps = |report: &ActorReport<Hall, Vec<u8>>| {
        report.property("only two").expect("the property").path.as_ref().map(Path::len)
    };
    assert_eq!((steps(&declared), steps(&plain)), (Some(3), Some(3)));
    assert_eq!((declared.distinct, declared.generated), (plain.distinct, plain.generated));
}

#[test]
fn a_declared_property_of_the_history_is_evaluated_once_per_history() {
    static ASKED: AtomicUsize = AtomicUsize::new(0);
    let model = hall(1)
        .property(Expectation::Always, "counted", |_, _| {
            ASKED.fetch_add(1, Relaxed);
            true
        })
        .property(Expectation::Always, "any", |_, _| true);
    let search = model.quorate_actors().reads_history("counted", |_| true);
    let search = search.reads_actors("any", |_| true).threads(1).keep_going();
    let report = search.report().expect("a report");
    assert!(report.complete && report.distinct > 20);
    assert_eq!(ASKED.load(Relaxed), 4, "once for each history, which has 0 to 3 tickets");
}

#[test]
fn declaring_an_unknown_property_panics() {
    let search = hall(1).quorate_actors();
    let declare = AssertUnwindSafe(|| search.reads_history("uniqe", |tickets| are_unique(tickets)));
    let payload = catch_unwind(declare).err().expect("a panic");
    let text = payload.downcast_ref::<String>().expect("a text");
    assert_eq!(
        text,
        "the model has no property `uniqe`; its properties are [\"unique\", \"all served\"]"
    );
}

#[test]
fn an_eventually_property_of_an_actor_model_is_judged() {
    let model = || hall(1).property(Expectation::Eventually, "closed", |_, _| false);
    let report = model().quorate_actors().report().expect("a report");
    let verdicts: Vec<_> = report.properties.iter().map(|property| property.verdict).collect();
    let (holds, reached) = (PropertyVerdict::Holds, PropertyVerdict::Reached);
    assert_eq!(verdicts, [holds, reached, PropertyVerdict::Violated]);
    model().quorate().spawn_bfs().join().assert_any_discovery("closed");
}

// ---- A model of two actors with one timer each --------------------------------------------------

/// Actor with a timer that fires once and has no other effect.
struct Egg;

impl Actor for Egg {
    type Msg = ();
    type State = ();
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) {
        out.set_timer((), model_timeout());
    }
}

/// Creates a model of two actors whose timers fire in any order, so it has four states. Each property is
/// violated in one state: the first after only the second timer has fired, and the second after only the first
/// timer has fired.
fn two_eggs() -> ActorModel<Egg> {
    ActorModel::new((), ())
        .actors([Egg, Egg])
        .property(Expectation::Always, "the first is done first", |_, state| {
            let [first, second] = [0, 1].map(|egg| state.timers_set[egg].iter().count());
            first <= second
        })
        .property(Expectation::Always, "the second is done first", |_, state| {
            let [first, second] = [0, 1].map(|egg| state.timers_set[egg].iter().count());
            second <= first
        })
}

/// stateright's `Hash` omits the lengths of containers. A state with a timer of the first actor
/// therefore has the same hash as a state with a timer of the second one.
#[test]
fn timers_of_different_actors_are_distinguished() {
    let theirs = two_eggs().checker().spawn_bfs().join();
    assert_eq!(theirs.unique_state_count(), 3, "stateright alone counts two states as one");
    assert!(theirs.discoveries().len() < 2, "stateright alone misses a violation");

    for threads in [1, 2] {
        let (plain, actors) =
            (|| two_eggs().quorate().threads(threads), || two_eggs().quorate_actors());
        for ours in [
            plain().keep_going().spawn(),
            plain().exact().keep_going().spawn(),
            plain().spawn_bfs(),
            plain().spawn_dfs(),
            actors().threads(threads).keep_going().spawn(),
        ] {
            let ours = ours.join();
            assert_eq!((ours.unique_state_count(), ours.state_count()), (4, 5));
            for name in ["the first is done first", "the second is done first"] {
                assert_eq!(ours.assert_any_discovery(name).into_actions().len(), 1);
            }
        }
        // Judges only the initial state, in which both timers are still set.
        let near = plain().max_depth(0).spawn().join();
        near.assert_no_discovery("the first is done first");
    }
}

// ---- A model of a register ----------------------------------------------------------------------

/// Creates a model of two clients that use all cells as one register. The cells do not replicate
/// their values, so the register is linearizable only if there is a single cell.
fn register(cells: usize) -> ActorModel<RegisterActor<Cell>, (), History> {
    register::model(cells, 2)
        .property(Expectation::Always, "linearizable", |_, state| is_linearizable(&state.history))
}

fn is_linearizable(history: &History) -> bool {
    history.serialized_history().is_some()
}

/// stateright's register does not implement `Eq`, and neither do histories of it. A search by whole
/// states must accept such a history.
#[test]
fn a_history_that_does_not_implement_eq_can_be_judged() {
    let theirs = register(1).checker().spawn_bfs().join();
    let ours = register(1).quorate().spawn().join();
    ours.assert_properties();
    assert_eq!(ours.unique_state_count(), theirs.unique_state_count());

    let path = register(2).quorate().spawn().join().assert_any_discovery("linearizable");
    assert!(!is_linearizable(&path.last_state().history));
    let theirs = register(2).checker().spawn_bfs().join();
    let theirs = theirs.discovery("linearizable").expect("a discovery");
    assert!(path.into_actions().len() <= theirs.into_actions().len());
}
