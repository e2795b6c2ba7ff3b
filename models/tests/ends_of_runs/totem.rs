//! Totem with more than three processors: after the faults, they stop forming new rings.

use std::collections::VecDeque;

use checker::system::{Event, Protocol, System, SystemState};
use models::protocols::totem::{Bounds, Group, Totem};
use stateright::Model;

use super::{holds, system};

const ENDS_WELL: &str = "every run ends well without further faults";

/// Highest number of random events in a run.
const MOST_EVENTS: usize = 60;

/// Highest number of all events in a run. Late proposals can break one ring after the other.
const MOST_STEPS: usize = 1_000;

fn group(processors: u8) -> System<Group> {
    let timers = Bounds { timeouts: 9, exclusions: 9, resends: 9, ..Bounds::default() };
    let faults = Bounds { crashes: 2, restarts: 2, downtime: 1, losses: 9, ..timers };
    system(&Totem, &Bounds { processors, passes: 2 * processors, purge: 0, ..faults }, None)
}

/// Takes random events, and then delivers messages until the state is quiet, because the property asks only there.
fn after_random_run(system: &System<Group>, seed: u64) -> SystemState<Group> {
    let mut random = fastrand::Rng::with_seed(seed);
    let mut state = system.prefix().last().clone();
    let faults_end = random.usize(..MOST_EVENTS);
    for step in 0..MOST_STEPS {
        let mut events = Vec::new();
        system.actions(&state, &mut events);
        events.retain(|event| step < faults_end || matches!(event, Event::Deliver(_)));
        random.shuffle(&mut events);
        let next = events.into_iter().find_map(|event| system.next_state(&state, event));
        let Some(next) = next else { break };
        state = next;
    }
    state
}

/// About half of these runs never end if a proposal that its receiver has ignored can arrive again.
#[test]
fn random_runs_of_four_and_five_processors_end_well() {
    for processors in [4, 5] {
        let system = group(processors);
        for seed in 0..40 {
            let state = after_random_run(&system, seed);
            assert!(holds(&system, ENDS_WELL, &state), "{processors} processors, seed {seed}");
        }
    }
}

const P1: usize = 0;
const P2: usize = 1;
const P3: usize = 2;
const P4: usize = 3;
const ALL: [usize; 4] = [P1, P2, P3, P4];

/// A run in which each message arrives at once, or is lost.
struct Run {
    system: System<Group>,
    state: SystemState<Group>,
}

impl Run {
    fn restart(&mut self, processor: usize) {
        for event in [Event::Crash(processor.into()), Event::Restart(processor.into())] {
            self.state = self.system.reaction_to(&self.state, &event).expect("a restart").state;
        }
    }

    /// Fires a timer. Of all messages that follow, those to `hearers` arrive, until the token has made its last pass.
    fn fire(&mut self, processor: usize, name: &str, hearers: &[usize]) {
        let timers = &self.state.locals[processor].running.as_ref().expect("it runs").timers;
        let timer = *timers.iter().find(|timer| format!("{timer:?}") == name).expect("a timer");
        let mut events = VecDeque::from([Event::Timeout { actor: processor.into(), timer }]);
        while let Some(event) = events.pop_front() {
            let step = self.system.reaction_to(&self.state, &event).expect("a possible event");
            if step.state.running().all(|(_, local)| self.system.protocol().beyond(local).is_none())
            {
                self.state = step.state;
                let heard = step.sent.into_iter().filter(|sent| hearers.contains(&sent.to.into()));
                events.extend(heard.map(Event::Deliver));
            }
        }
    }

    /// Lets the first processor of each pair repeat its proposal, which only the second one hears.
    fn tell(&mut self, pairs: &[(usize, usize)]) {
        for &(from, to) in pairs {
            self.fire(from, "Resend", &[to]);
        }
    }
}

/// P1 agrees with P2, and then excludes it because P3 does. If P2 ignores that, it never finds P1 silent, and its
/// proposal breaks each ring of P1, whose proposal breaks each ring of P3 and P4.
#[test]
fn an_agreement_that_is_taken_back_causes_no_livelock() {
    const ROUNDS: usize = 8;
    const RESENDS: usize = 3;
    let system = group(4);
    let mut run = Run { state: system.prefix().last().clone(), system };
    for processor in ALL {
        run.restart(processor);
    }
    // P2 proposes a ring with P1.
    run.tell(&[(P4, P2), (P1, P2), (P2, P1), (P1, P2)]);
    run.fire(P2, "Consensus", &[]);
    // P3 and P4 form a ring, and then propose one with P1, but without P2.
    run.fire(P4, "Resend", &[P3, P4]);
    run.tell(&[(P1, P3), (P3, P4), (P3, P1), (P1, P3), (P4, P3)]);
    run.fire(P3, "Consensus", &[P4]);
    run.restart(P1);
    run.tell(&[(P2, P1), (P1, P2), (P3, P1)]);

    for processor in [P2, P3, P4, P1].repeat(ROUNDS) {
        run.fire(processor, "Consensus", &ALL);
        for sender in ALL.repeat(RESENDS) {
            run.fire(sender, "Resend", &ALL);
        }
    }
    for (_, local) in run.state.running() {
        assert_eq!(format!("{:?}", local.phase), "Operational", "on ring {}", local.ring.id);
    }
}
