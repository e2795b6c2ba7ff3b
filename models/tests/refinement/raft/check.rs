//! Explores the model, and checks each transition against raft.tla. No engine and no property takes part.

use std::collections::hash_map::Entry;
use std::collections::{BTreeSet, HashMap, HashSet, VecDeque};

use checker::system::{Event, System, SystemState, Transition};
use models::protocols::raft::Cluster;
use stateright::Model;

use super::differences::Step;
use super::mapping::{self, Actor};
use super::reaction::{Cause, Reaction, without};
use super::specification::{Action, Body, Message, Rule, State};

/// An error is the first reaction that raft.tla does not explain.
pub type Checked = Result<(), Box<Reaction>>;

#[derive(Default)]
pub struct Check {
    /// The actions and differences that the transitions so far have needed.
    pub exercised: BTreeSet<Rule>,
    /// Number of transitions that have passed.
    pub transitions: usize,
    /// Many transitions share a reaction, and differ only in the rest of the cluster.
    explained: HashMap<Reaction, Vec<Step>>,
}

impl Check {
    /// Checks all transitions that can follow the script of the scope.
    pub fn every_transition(&mut self, system: &System<Cluster>) -> Checked {
        // Leaves out the ghost variables, which no handler reads.
        let key = |state: &SystemState<Cluster>| {
            (state.locals.clone(), state.network.clone(), state.spent.clone())
        };
        let mut frontier = VecDeque::from(system.init_states());
        let mut seen: HashSet<_> = frontier.iter().map(key).collect();
        let mut events = Vec::new();
        while let Some(state) = frontier.pop_front() {
            let before = mapping::state(&state);
            system.actions(&state, &mut events);
            for event in events.drain(..) {
                let Some(transition) = system.transition(&state, &event) else { continue };
                self.transition(before.clone(), &event, &transition)?;
                if seen.insert(key(&transition.state)) {
                    frontier.push_back(transition.state);
                }
            }
        }
        Ok(())
    }

    /// Checks a random run, until the bounds allow no further event.
    pub fn random_run(&mut self, system: &System<Cluster>, seed: u64) -> Checked {
        /// Without a preference for deliveries, timeouts would use up the terms before anybody is elected.
        const DELIVERIES_FIRST: f64 = 0.7;

        let mut random = fastrand::Rng::with_seed(seed);
        let mut state = system.init_states().remove(0);
        loop {
            let mut events = Vec::new();
            system.actions(&state, &mut events);
            random.shuffle(&mut events);
            if random.f64() < DELIVERIES_FIRST {
                events.sort_by_key(|event| {
                    !matches!(event, Event::Deliver(_) | Event::Client { .. })
                });
            }
            let next =
                events.iter().find_map(|event| Some((event, system.transition(&state, event)?)));
            let Some((event, transition)) = next else { return Ok(()) };
            self.transition(mapping::state(&state), event, &transition)?;
            state = transition.state;
        }
    }

    /// Takes steps of raft.tla from `state`, which must end in the mapped result of the transition.
    fn transition(
        &mut self,
        mut state: State,
        event: &Event<Actor>,
        transition: &Transition<Cluster>,
    ) -> Checked {
        let after = mapping::state(&transition.state);
        let server = usize::from(event.actor());
        let sent = transition.sent.iter().map(|sent| &sent.envelope);
        let sent_by_server = sent.filter(|envelope| envelope.from == event.actor());
        let reaction = Reaction {
            server,
            cause: cause(event),
            before: state.servers[server].clone(),
            after: after.servers[server].clone(),
            sent: sent_by_server.flat_map(mapping::messages).collect(),
        };
        if let Event::Duplicate(envelope) = event {
            for message in mapping::messages(envelope) {
                self.take(Step::Specified(Action::DuplicateMessage(message)), &mut state);
            }
        }
        for step in self.explain(reaction, state.servers.len())? {
            self.take(step, &mut state);
        }
        for message in without(&state.messages, &after.messages) {
            self.take(Step::Specified(removal(&state, message)), &mut state);
        }
        mapping::forget_unused(&mut state.servers[server]);
        assert_eq!(state, after, "raft.tla and the model differ after {event:?}");
        self.transitions += 1;
        Ok(())
    }

    fn explain(&mut self, reaction: Reaction, servers: usize) -> Result<Vec<Step>, Box<Reaction>> {
        match self.explained.entry(reaction) {
            Entry::Occupied(known) => Ok(known.get().clone()),
            Entry::Vacant(new) => match new.key().explain(servers) {
                Some(steps) => Ok(new.insert(steps).clone()),
                None => Err(Box::new(new.into_key())),
            },
        }
    }

    fn take(&mut self, step: Step, state: &mut State) {
        let rule = step.take(state).unwrap_or_else(|| panic!("{step:?} is disabled in {state:?}"));
        self.exercised.insert(rule);
    }
}

fn cause(event: &Event<Actor>) -> Cause {
    match event {
        Event::Deliver(envelope) | Event::Duplicate(envelope) => {
            Cause::Delivery(mapping::messages(envelope))
        }
        Event::Timeout { .. } => Cause::Timer,
        Event::Client { number, .. } => Cause::Command(*number),
        Event::Crash(_) => Cause::Crash,
        Event::Restart(_) | Event::Drop(_) => Cause::Unnoticed,
        Event::Random { .. } | Event::Round { .. } => panic!("the test cannot map {event:?}"),
    }
}

/// Returns the action for a message that the model does not have: it is lost or obsolete, or answers a part of a batch.
fn removal(state: &State, message: Message) -> Action {
    let is_stale = message.term < state.servers[message.dest].current_term;
    match message.body {
        Body::RequestVoteResponse { .. } | Body::AppendEntriesResponse { .. } if is_stale => {
            Action::Receive(message)
        }
        _ => Action::DropMessage(message),
    }
}
