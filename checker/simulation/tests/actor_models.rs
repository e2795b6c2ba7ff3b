//! Simulates actor models of stateright, and compares the verdicts with those of its own search.

use std::borrow::Cow;

use checker::{SearchError, Verdict};
use simulation::{Settings, simulate_actors};
use stateright::actor::{Actor, ActorModel, Id, LossyNetwork, Network, Out};
use stateright::{Checker, Expectation, Model};

/// The first actor sends 1 and 2 to the others, which list what arrives.
#[derive(Clone)]
struct Listener;

impl Actor for Listener {
    type Msg = u8;
    type State = Vec<u8>;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> Vec<u8> {
        for number in (1..=2).filter(|_| id == Id::from(0)) {
            out.broadcast(&[Id::from(1), Id::from(2)], &number);
        }
        Vec::new()
    }

    fn on_msg(&self, _: Id, heard: &mut Cow<Vec<u8>>, _: Id, number: u8, _: &mut Out<Self>) {
        heard.to_mut().push(number);
    }
}

type Listeners = ActorModel<Listener, Vec<u8>>;

fn model(network: Network<u8>, forbidden: &[u8]) -> Listeners {
    ActorModel::new(forbidden.to_vec(), ())
        .actors([Listener, Listener, Listener])
        .init_network(network)
        .within_boundary(|_, state| state.actor_states.iter().all(|heard| heard.len() <= 2))
        .property(Expectation::Always, "not heard", |model, state| {
            *state.actor_states[1] != model.cfg
        })
}

#[test]
#[ignore = "slow"]
fn each_network_has_the_violations_and_the_lengths_of_a_search() {
    let networks = [
        Network::new_ordered([]),
        Network::new_unordered_nonduplicating([]),
        Network::new_unordered_duplicating([]),
    ];
    for (network, lossy) in
        networks.into_iter().zip([LossyNetwork::Yes, LossyNetwork::No, LossyNetwork::No])
    {
        for forbidden in [&[][..], &[2], &[2, 1], &[1, 1], &[1, 2, 1]] {
            let model = model(network.clone(), forbidden).lossy_network(lossy);
            let outcome = simulate_actors(&model, &Settings::with_runs(200)).expect("an outcome");
            let shortest = model.checker().spawn_bfs().join().discovery("not heard");
            let found = outcome.counterexample.map(|(_, path)| path.len());
            assert_eq!(
                found,
                shortest.map(|path| path.into_actions().len()),
                "{network:?}, {forbidden:?}"
            );
        }
    }
}

#[test]
fn runs_that_reach_nothing_are_no_pass() {
    let safe = || model(Network::new_ordered([]), &[2]);
    simulate_actors(&safe(), &Settings::with_runs(10)).expect("an outcome").assert_no_violation();
    let unchecked = safe().property(Expectation::Eventually, "never", |_, _| false);
    let outcome = simulate_actors(&unchecked, &Settings::with_runs(10)).expect("an outcome");
    assert_eq!(outcome.verdict, Verdict::Inconclusive);
    let idle = safe().property(Expectation::Sometimes, "luck", |_, _| false).property(
        Expectation::Eventually,
        "end",
        |_, _| true,
    );
    let outcome = simulate_actors(&idle, &Settings::with_runs(10)).expect("an outcome");
    assert_eq!(outcome.verdict, Verdict::Inconclusive);
    assert!(
        outcome.to_string().ends_with("`luck` was never reached; `end` was not checked"),
        "{outcome}"
    );
}

#[test]
fn a_panic_is_an_error_that_names_its_run() {
    let broken =
        model(Network::new_ordered([]), &[2])
            .property(Expectation::Always, "broken", |_, _| panic!("oops"));
    let error = simulate_actors(&broken, &Settings::with_runs(10)).err();
    assert_eq!(error, Some(SearchError::Panicked { message: "oops (seed 0, run 1)".to_owned() }));
}
