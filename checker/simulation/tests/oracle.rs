//! A stepped run has the events and verdicts that its system computes from whole states, under drawn bounds.

use std::collections::HashSet;

use checker::search::stepping::{Act, Run, Steppable};
use checker::system::{Event, Kind, Protocol, System};
use models::protocols::*;
use registry::{Describe, Request};
use simulation::Simulation;
use stateright::Model;
use testing::slow_test_sample;

fn successors<'m>(run: &mut dyn Run<'m>) -> Vec<Box<dyn Run<'m> + 'm>> {
    let (mut all, mut next) = (Vec::new(), run.fork());
    for (index, offer) in run.offers().to_vec().into_iter().enumerate() {
        let faults = [Act::Duplicate, Act::Drop].into_iter().filter(|_| offer.act == Act::Deliver);
        for act in faults.chain([offer.act]) {
            // Keeps the copy after a refusal, which must not have changed it.
            if next.take(index, act).is_some() {
                all.push(std::mem::replace(&mut next, run.fork()));
            }
        }
    }
    all
}

/// Compares each state of one random run, and returns the number of steps.
fn compare<P: Protocol>(system: &System<P>, seed: u64, context: &str) -> usize {
    let (mut run, mut state) = (Steppable::begin(system), system.init_states().remove(0));
    let event = |run: &dyn Run<'_>| {
        run.last_event().downcast_ref::<Event<P::Actor>>().expect("an event").clone()
    };
    let mut random = fastrand::Rng::with_seed(seed);
    let mut open: Vec<_> = system.described_properties().iter().enumerate().collect();
    for step in 0..40 {
        open.retain(|(index, property)| {
            let is_shown = property.is_satisfied(system.protocol(), &state)
                == (property.kind == Kind::Sometimes);
            assert_eq!(run.shows(*index), is_shown, "{context}, step {step}: {}", property.name);
            !is_shown
        });
        let mut next = successors(&mut *run);
        let expected: HashSet<_> =
            system.next_steps(&state).into_iter().map(|(event, _)| event).collect();
        assert_eq!(
            next.iter().map(|run| event(&**run)).collect::<HashSet<_>>(),
            expected,
            "{context}, step {step}"
        );
        // Prefers deliveries, without which no run gets far.
        let delivers = |run: &dyn Run<'_>| event(run).kind() == "deliver";
        if random.u8(..3) > 0 && next.iter().any(|run| delivers(&**run)) {
            next.retain(|run| delivers(&**run));
        }
        let Some(chosen) = random.choice(next) else { return step };
        state = system.next_state(&state, event(&*chosen)).expect("a possible event");
        run = chosen;
    }
    40
}

fn assert_equal_runs<D: Describe>(protocol: &'static D) {
    let mut steps = 0;
    for seed in slow_test_sample::seeds("stepped runs", 200, 25) {
        let bug = protocol.bugs().get(seed as usize % (2 * protocol.bugs().len()));
        let request = Request { bug: bug.map(|bug| bug.name.to_owned()), ..Request::default() };
        let mut request = Simulation::new(protocol, &request).expect("a bug").draw(seed);
        // No run draws these often, but shrinking and users set them.
        for (name, value) in &mut request.set {
            if name == "purge" && seed % 2 == 0 || name == "rounds" && seed % 8 == 3 {
                *value = "1".to_owned();
            }
        }
        if let Ok(system) = registry::system(protocol, &request) {
            steps += compare(&system, seed, &format!("{} {request:?}", D::NAME));
        }
    }
    assert!(steps > 50, "{}: only {steps} steps", D::NAME);
}

#[test]
fn runs_on_unordered_networks_are_those_of_the_model() {
    assert_equal_runs(&raft::Raft);
    assert_equal_runs(&basic_paxos::BasicPaxos);
    assert_equal_runs(&multi_paxos::MultiPaxos);
}

#[test]
fn runs_with_connections_and_random_choices_are_those_of_the_model() {
    assert_equal_runs(&zab::Zab);
    assert_equal_runs(&gossip::Gossip);
    assert_equal_runs(&two_phase_commit::TwoPhaseCommit);
}
