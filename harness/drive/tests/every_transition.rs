//! Compares the driver with an oracle that takes every transition of a scope, with whole states and real names.

use std::collections::HashSet;

use checker::system::{Event, Protocol, QuestionKeys, System, SystemState};
use drive::{Options, Repeated};
use models::protocols::basic_paxos::BasicPaxos;
use models::protocols::gossip::Gossip;
use models::protocols::multi_paxos::MultiPaxos;
use models::protocols::raft::Raft;
use models::protocols::zab::Zab;
use registry::Describe;
use stateright::Model;
use testing::slow_test_sample::{part, seeds};

use crate::servers::{drive, drive_bug, instance, request};

/// Runs the handlers of `servers` beside every transition of `model`, including those of the script. Calls `visit` for
/// each handler. Returns whether a state or a message ever differs.
fn differs_somewhere<P: Protocol>(
    model: &System<P>,
    servers: &System<P>,
    mut visit: impl FnMut(&SystemState<P>, &Event<P::Actor>),
) -> bool {
    let sorted = |mut sent: Vec<_>| {
        sent.sort();
        sent
    };
    let mut step = |ours: &mut SystemState<P>, theirs: &mut SystemState<P>, event: &Event<_>| {
        visit(ours, event);
        let expected = model.reaction_to(ours, event).expect("a possible event");
        let sent = servers.reaction_to(theirs, event).map(|step| {
            *theirs = step.state;
            step.sent
        });
        *ours = expected.state;
        ours.state_of(event.actor()) == theirs.state_of(event.actor())
            && sorted(expected.sent) == sorted(sent.unwrap_or_default())
    };
    let (mut ours, mut theirs) =
        (model.first_single_step().state, servers.first_single_step().state);
    let script = model.in_single_steps(&[]).expect("a script");
    if !script.iter().all(|event| step(&mut ours, &mut theirs, event)) {
        return true;
    }
    let mut waiting = vec![(model.init_states().remove(0), theirs)];
    let mut seen = HashSet::new();
    while let Some((state, theirs)) = waiting.pop() {
        let mut events = Vec::new();
        model.actions(&state, &mut events);
        for event in events {
            let Some(done) = model.transition(&state, &event) else { continue };
            let handled = match event {
                Event::Drop(_) => Vec::new(),
                Event::Round { trigger, .. } => {
                    let is_actor = |id| usize::from(id) < model.actors();
                    let arrived = done.sent.into_iter().filter(|sent| sent.arrives == Some(true));
                    let arrived = arrived
                        .map(|sent| sent.envelope)
                        .filter(|e| is_actor(e.from) && is_actor(e.to));
                    [*trigger].into_iter().chain(arrived.map(Event::Deliver)).collect()
                }
                event => vec![event],
            };
            let (mut ours, mut theirs) = (state.clone(), theirs.clone());
            if !handled.iter().all(|event| step(&mut ours, &mut theirs, event)) {
                return true;
            }
            if seen.insert((done.state.clone(), theirs.locals.clone())) {
                waiting.push((done.state, theirs));
            }
        }
    }
    false
}

/// Checks that the servers are asked every question of the oracle, in a scope without a script.
fn asks_the_questions_of_the_oracle<D: Describe>(description: &D, scope: &str) {
    let system = registry::system(description, &request(scope, None)).expect("a system");
    let keys = QuestionKeys::new(&system.protocol().interchangeable(), system.actors());
    let mut questions = HashSet::new();
    let differs = differs_somewhere(&system, &system, |state, event| {
        questions.insert(keys.key::<D::Protocol>(&state.locals[usize::from(event.actor())], event));
    });
    let model = instance(D::NAME, &request(scope, None)).expect("an instance");
    let report = drive(&*model, &*model, &Options::default(), |_, _| {});
    let count = questions.len() as u64;
    assert_eq!((differs, report.questions, report.asked), (false, count, count), "{scope}");
}

#[test]
#[ignore = "slow"]
fn the_questions_are_those_of_all_transitions() {
    // The scopes have symmetry, connections, rounds, and random choices in a graph with cycles.
    asks_the_questions_of_the_oracle(&Raft, "vote-on-disk");
    asks_the_questions_of_the_oracle(&Zab, "small");
    asks_the_questions_of_the_oracle(&MultiPaxos, "four-servers");
    asks_the_questions_of_the_oracle(&Gossip, "small");
}

fn finds_the_bugs_of_the_oracle<D: Describe>(description: &D) {
    let system = |bug| registry::system(description, &request("small", bug));
    for bug in part(description.bugs(), 16, |bug| (D::NAME, bug.name)) {
        let Some(report) = drive_bug(D::NAME, "small", bug.name, &Options::default()) else {
            continue;
        };
        if report.failure.is_none() {
            let (model, servers) =
                (system(None).expect("a system"), system(Some(bug.name)).expect("a system"));
            assert!(!differs_somewhere(&model, &servers, |_, _| {}), "{} {}", D::NAME, bug.name);
        }
        eprintln!("{} {}: {:?}", D::NAME, bug.name, report.verdict());
    }
}

#[test]
#[ignore = "slow"]
fn every_bug_that_some_transition_shows_is_found() {
    finds_the_bugs_of_the_oracle(&Raft);
    finds_the_bugs_of_the_oracle(&BasicPaxos);
    finds_the_bugs_of_the_oracle(&MultiPaxos);
    finds_the_bugs_of_the_oracle(&Zab);
}

#[test]
fn bugs_that_only_stale_messages_show_are_found_with_any_seed_and_told_in_few_steps() {
    for (bug, steps) in [("votes-twice", 3), ("stale-votes-counted", 4), ("adopts-any-term", 4)] {
        for seed in seeds(bug, 10, 10) {
            let options = Options { seed, ..Options::default() };
            let failure =
                drive_bug("raft", "small", bug, &options).and_then(|report| report.failure);
            let failure = failure.unwrap_or_else(|| panic!("{bug}, seed {seed}"));
            assert!(
                failure.is_stale && failure.path.len() <= steps,
                "{bug}, seed {seed}: {failure:?}"
            );
            assert_eq!(failure.repeated, Repeated::Same);
        }
    }
}
