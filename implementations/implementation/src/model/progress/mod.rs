//! Judges whether real servers apply something new, and reach the goals of their adapter, once the faults are healed.
//!
//! In the scope [`HEALED`](super::description::HEALED), no bound applies, and a path can end with the event "no more
//! faults". Invariants judge the state after it, so that a livelock is saved, replayed and explored like any other
//! counterexample.

mod account;
mod healed_run;
mod proof;

use std::sync::Arc;

use checker::fingerprint::fingerprint;
use checker::system::{
    Condition, Event, Healing, Network, Property, Stall, System, SystemState, TypedEvent, View,
};
use stateright::Model;

use self::healed_run::{End, HealedRun, MOST_IN_FLIGHT, Taken};
use super::actor::RealServer;
use super::events::Timer;
use super::invariants::{MOST, OF_GOAL, PROGRESS, PROMPT_PROGRESS};
use super::protocol::RealCode;
use crate::servers::lock;

const SINGLE_VALUE: &str = "the servers decide a single value, even without faults";

type State = SystemState<RealCode>;

impl RealCode {
    /// Loses all messages on an unordered network, and then heals the faults.
    pub(super) fn lose_and_heal(&self, state: &State) -> Option<Healing> {
        let (mut state, mut lost) = (state.clone(), Vec::new());
        if !self.bounds.is_ordered() {
            lost = std::mem::replace(&mut state.network, Network::Unordered(Default::default()))
                .in_flight();
        }
        if lost.len() > MOST_IN_FLIGHT {
            return None;
        }
        let (mut healing, _) = self.heal(&state)?;
        if let Healing::Stall(stall) = &mut healing {
            for ending in &mut stall.endings {
                ending.splice(..0, lost.iter().cloned().map(Event::Drop).map(typed));
            }
        }
        Some(healing)
    }

    /// Returns the result of a healed run, and the explanation of a lack of progress.
    fn heal(&self, state: &State) -> Option<(Healing, Option<String>)> {
        let has_failed = state.running().any(|(_, node)| node.error().is_some());
        if !self.invariants.judges_healed_runs() || has_failed {
            return None;
        }
        let system = System::new(self.clone().healed()).ok()?;
        if !self.invariants.goals.is_empty() {
            let mut run = HealedRun::new(&system, state.clone());
            match run.seek(&self.invariants.goals) {
                End::Progress => {}
                End::Undecided => return None,
                end @ End::Unmet(goal) => {
                    return Some(self.stall(
                        state,
                        &run,
                        end,
                        proof::never_reaches(&self.server, &run, goal),
                    ));
                }
                end => return Some(self.stall(state, &run, end, false)),
            }
        }
        match self.invariants.has_progress {
            true => self.seek_progress(&system, state),
            false => Some((Healing::Progress, None)),
        }
    }

    fn seek_progress(
        &self,
        system: &System<RealCode>,
        state: &State,
    ) -> Option<(Healing, Option<String>)> {
        let mut run = HealedRun::new(system, state.clone());
        let (end, is_proven) = match run.run() {
            End::Progress => return Some((Healing::Progress, None)),
            End::Undecided => return None,
            end @ (End::Violation(_) | End::Storm | End::Behind(_)) => (end, false),
            end => match reach_without_faults(system, run.before)? {
                reach if reach > run.before => (end, proof::is_hopeless(&self.server, &run)),
                // Some protocols decide only once. One with a commit index or a second value is meant to go on.
                1 if run.before == 1 && self.first.shown.commit_index.is_none() => {
                    return Some((Healing::Excused(SINGLE_VALUE), None));
                }
                _ => (end, false),
            },
        };
        Some(self.stall(state, &run, end, is_proven))
    }

    /// Explains why a state after "no more faults" violates this invariant; `None` if it does not.
    pub(super) fn lack_of(&self, property: &str, state: &State) -> Option<String> {
        let print = state.aux.is_healed.then(|| fingerprint(state))?;
        let mut last = lock(&self.last_judged);
        last.take_if(|(known, _)| *known != print);
        let (_, lack) = last.get_or_insert_with(|| match self.heal(state) {
            Some((Healing::Stall(stall), Some(explanation))) => {
                (print, Some((stall.property, explanation)))
            }
            Some((Healing::Stall(Stall { property, .. }), None)) => (
                print,
                Some((PROMPT_PROGRESS, format!("From here, a fair run violates `{property}`"))),
            ),
            _ => (print, None),
        });
        lack.clone()
            .filter(|(violated, _)| *violated == property)
            .map(|(_, explanation)| explanation)
    }

    pub(super) fn progress_properties(&self) -> impl Iterator<Item = Property<RealCode>> {
        let progress = Property::always(
            PROGRESS,
            "Once the faults end, some order of events applies something new",
            Condition::System(|view: &View<'_, Self>| {
                view.protocol.lack_of(PROGRESS, view.state).is_none()
            }),
        );
        let says = match self.invariants.goals.is_empty() {
            true => "Once the faults end, something new is applied within a few fair rounds",
            false => "Once the faults end, a few fair rounds make progress and reach all goals",
        };
        let prompt = Property::always(
            PROMPT_PROGRESS,
            says,
            Condition::System(|view: &View<'_, Self>| {
                view.protocol.lack_of(PROMPT_PROGRESS, view.state).is_none()
            }),
        );
        let goals = self.invariants.goals.iter().zip(GOALS);
        goals
            .map(|(name, is_reachable)| {
                Property::always(name, OF_GOAL, Condition::System(is_reachable))
            })
            .chain(self.invariants.has_progress.then_some(progress))
            .chain(self.invariants.judges_healed_runs().then_some(prompt))
    }

    fn stall(
        &self,
        start: &State,
        run: &HealedRun<'_>,
        end: End,
        is_proven: bool,
    ) -> (Healing, Option<String>) {
        if let End::Violation(property) = end {
            let endings = vec![events(&run.steps).collect()];
            return (Healing::Stall(Stall { property, suspicion: None, endings }), None);
        }
        let (pass, seen) = (account::first_pass(run, end), account::symptom(run, end));
        let shown = &run.steps[..pass.end];
        let candidates: [Vec<_>; 3] = [
            shown.iter().filter(|step| !account::is_filler(step)).collect(),
            shown.iter().collect(),
            run.steps.iter().take_while(|step| matches!(step.event, Event::Restart(_))).collect(),
        ];
        let last = typed(Event::Timeout { actor: 0.into(), timer: Timer::Healed });
        let endings =
            candidates.map(|steps| events(steps).chain([last.clone()]).collect()).to_vec();
        let (property, certainty) = match is_proven {
            true => (
                if let End::Unmet(goal) = end { goal } else { PROGRESS },
                "No other order of events helps: all lead to the same few states, if the dumps are complete",
            ),
            false if !proof::tolerates_crashes(self.servers(), run) => (
                PROMPT_PROGRESS,
                "This is only a suspicion: no lasso proves it. If only some servers may be down or recovering at once, \
                 set the bound `down`",
            ),
            false => (PROMPT_PROGRESS, "This is only a suspicion: no lasso proves it"),
        };
        let details =
            account::details(&run.steps[pass], start.running().map(|(_, state)| state.settled()));
        let explanation = format!(
            "If all messages arrive from here on, and timers are fair, {seen}. {details}. {certainty}"
        );
        (
            Healing::Stall(Stall { property, suspicion: (!is_proven).then_some(seen), endings }),
            Some(explanation),
        )
    }
}

/// Condition of the adapter's goal with this index.
fn is_reachable<const INDEX: usize>(View { protocol, state }: &View<'_, RealCode>) -> bool {
    protocol.lack_of(protocol.invariants.goals[INDEX], state).is_none()
}

const GOALS: [fn(&View<'_, RealCode>) -> bool; MOST] = for_each_index!(is_reachable);

/// Returns the highest progress of any server, even if a restart has made it forget some.
fn highest_progress(state: &State) -> u64 {
    let present = state.running().filter_map(|(_, node)| node.shown.progress());
    present.max().unwrap_or(0).max(state.aux.progress)
}

/// Returns how far new servers get without any fault, or some progress beyond `wanted`. A run that fails counts for nothing.
fn reach_without_faults(system: &System<RealCode>, wanted: u64) -> Option<u64> {
    let mut state = system.init_states().pop()?;
    loop {
        let mut run = HealedRun::new(system, state);
        let (end, reach) = (run.run(), highest_progress(&run.state));
        match end {
            _ if reach > wanted => return Some(reach),
            End::Undecided => return None,
            End::Violation(_) => return Some(0),
            End::Progress => state = run.state,
            _ => return Some(reach),
        }
    }
}

fn events<'a>(steps: impl IntoIterator<Item = &'a Taken>) -> impl Iterator<Item = TypedEvent> {
    steps.into_iter().map(|step| typed(step.event.clone()))
}

fn typed(event: Event<RealServer>) -> TypedEvent {
    Arc::new(event)
}
