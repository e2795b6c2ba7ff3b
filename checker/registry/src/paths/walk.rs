//! Walks through an instance step by step, for code that does not know the protocol's types. A walk shows in
//! each state which events are possible. This file also removes unnecessary steps from a path.

use std::time::{Duration, Instant};

use checker::fingerprint::Fingerprint;
use checker::system::Kind;

use crate::liveness::{AfterFaults, LoopView, is_after_faults};
use crate::systems::untyped_system::{AnyEvent, AnyPath, AnyState, ExecutedEvent, UntypedSystem};
use crate::view::table::Table;
use crate::view::{EventView, MessageView, SentView, StateView, Vanished};

/// An event that is possible in a state, with a summary of the state after it.
#[derive(Clone, Debug, PartialEq)]
pub struct Possible {
    /// Description of the event.
    pub action: EventView,
    /// Fingerprint of the state after the event.
    pub fingerprint: Fingerprint,
    /// Whether the state after the event satisfies the condition of each property, in the order of the
    /// properties.
    pub satisfied: Vec<bool>,
}

/// Reason why a path cannot be executed or shortened. Steps are counted from 0, including the steps of the
/// script.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum WalkError {
    /// A step is impossible in the state that the steps before it lead to.
    #[error("step {} ({label}) cannot happen after the steps before it", .step + 1)]
    Impossible {
        /// Index of the step in the path, including the script.
        step: usize,
        /// Description of the step.
        label: String,
        /// Descriptions of the events that are possible instead.
        possible: Vec<String>,
    },
    /// The protocol has no property with this name.
    #[error("this protocol has no property `{0}`")]
    UnknownProperty(String),
    /// Every step is possible, but no state of the path violates (or reaches) the property.
    #[error("the path neither violates nor reaches the property `{0}`")]
    NotShown(String),
}

/// Reason why a walk cannot take a step.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Hindrance {
    /// The event cannot happen: for example, nobody has sent its message, or its timer is not set.
    Impossible,
    /// The event can happen, but leaves its actor as it is. A search skips the event, or has removed its message.
    NoEffect {
        /// Messages with which the actor answers, such as a refusal.
        answers: Vec<MessageView>,
    },
    /// The event can happen, but a search skips it: it exceeds a bound, or is a round without an effect.
    Unexplored,
}

/// Result of removing unnecessary steps from a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Minimised {
    /// Indexes of the remaining steps in the original path.
    pub kept: Vec<usize>,
    /// Whether every remaining step is necessary: if any one of them is removed, the path does not violate or
    /// reach the property any more. False if the time ran out before all steps were tried.
    pub is_minimal: bool,
}

/// Saved position of a walk, to which [`Walk::resume`] returns.
#[derive(Clone)]
pub struct Mark {
    steps: usize,
    pub(crate) state: AnyState,
    after_faults: Option<AfterFaults>,
}

/// A walk through an instance. A walk has a current state, and each step leads to the next state.
pub trait Walk {
    /// Takes the next step of the scope's script. Returns the event and the messages that were sent, or
    /// `None` after the end of the script.
    fn script(&mut self) -> Option<(EventView, Vec<SentView>)>;
    /// Takes a step after the scope's script. Steps of the script that were not taken yet are taken first.
    /// Returns the event, with its current label and its answers to clients, and the messages that were sent.
    ///
    /// # Errors
    /// The event is not possible here. The walk then stays in the state before the event.
    fn take(&mut self, action: &EventView) -> Result<(EventView, Vec<SentView>), WalkError>;
    /// Returns the messages that the last step removed without delivering them. Empty if this type of walk
    /// does not record them.
    fn vanished(&self) -> Vanished {
        Vanished::default()
    }
    /// Says why [`Walk::take`] refuses this event in the current state.
    fn hindrance(&self, action: &EventView) -> Hindrance {
        let _ = action;
        Hindrance::Impossible
    }
    /// Returns the current state as the protocol's own table; see [`Describe::table`](crate::Describe::table).
    fn table(&self) -> Option<Table> {
        None
    }
    /// Returns the number of steps in the scope's script.
    fn script_steps(&self) -> usize;
    /// Returns the number of steps taken so far, including those of the script.
    fn steps(&self) -> usize;
    /// Returns the current state.
    fn state(&self) -> StateView;
    /// Returns the messages in flight in the current state, without converting the rest of the state.
    fn network(&self) -> Vec<MessageView>;
    /// Returns the fingerprint of the current state.
    fn fingerprint(&self) -> Fingerprint;
    /// Returns whether the current state satisfies the condition of each property, in the order of the
    /// properties.
    fn satisfied(&self) -> Vec<bool>;
    /// Returns the events that are possible in the current state. Empty before the end of the scope's script,
    /// because the script determines the next event.
    fn possible(&self) -> Vec<Possible>;
    /// Saves the current position, for a later [`Walk::resume`].
    fn mark(&self) -> Mark;
    /// Moves to a position that was saved by a walk through the same protocol, without executing the steps
    /// before it. Returns false, and does not move, if the position belongs to another protocol.
    fn resume(&mut self, mark: &Mark) -> bool;
    /// Finds the loop with which the steps so far end, if it misses the goal with this name for ever. Without a name,
    /// any goal counts.
    fn final_loop(&self, goal: Option<&str>) -> Option<LoopView> {
        let _ = goal;
        None
    }
}

/// The only type that implements [`Walk`].
pub(crate) struct AnyWalk<'a> {
    system: &'a dyn UntypedSystem,
    script: AnyPath,
    state: AnyState,
    steps: usize,
    vanished: Vanished,
    /// Deliveries of the messages that were removed as obsolete, since the walk began or resumed.
    undelivered: Vec<AnyEvent>,
    /// The steps since the faults have ended; `None` before their end.
    after_faults: Option<AfterFaults>,
}

impl<'a> AnyWalk<'a> {
    pub(crate) fn new(system: &'a dyn UntypedSystem) -> Self {
        let script = system.script();
        let state = script.initial.clone();
        AnyWalk {
            system,
            script,
            state,
            steps: 0,
            vanished: Vanished::default(),
            undelivered: Vec::new(),
            after_faults: None,
        }
    }

    /// Moves the walk to the state after an executed event. Returns the event and the messages that were sent.
    fn move_to(&mut self, executed: ExecutedEvent) -> (EventView, Vec<SentView>) {
        self.state = executed.state;
        self.vanished = executed.vanished;
        self.undelivered.extend(executed.undelivered);
        self.steps += 1;
        (executed.event, executed.sent)
    }

    /// Finds the event that a view describes, and executes it. The walk stays in its current state.
    fn find(&self, wanted: &EventView) -> Option<(AnyEvent, ExecutedEvent)> {
        let event =
            self.system.find(&self.state, wanted).filter(|_| self.after_faults.is_none())?;
        let executed = self.system.execute(&self.state, &event)?;
        Some((event, executed))
    }

    /// Executes an event that ends the faults, or comes after their end.
    fn go_on_after_faults(&mut self, wanted: &EventView) -> Option<ExecutedEvent> {
        let (after, executed) = match &self.after_faults {
            Some(after) => after.next(self.system, wanted)?,
            None => AfterFaults::begin(self.system, (&self.state, self.steps), wanted)?,
        };
        self.after_faults = Some(after);
        Some(executed)
    }

    fn impossible(&self, wanted: &EventView) -> WalkError {
        WalkError::Impossible {
            step: self.steps,
            label: wanted.label.clone(),
            possible: self.possible().into_iter().map(|next| next.action.label).collect(),
        }
    }

    fn judge(&self, state: &AnyState) -> Vec<bool> {
        let properties = 0..self.system.properties().len();
        properties.map(|property| self.system.satisfies(state, property)).collect()
    }

    fn end_script(&mut self) {
        while self.script().is_some() {}
    }
}

impl Walk for AnyWalk<'_> {
    fn script(&mut self) -> Option<(EventView, Vec<SentView>)> {
        let (event, _) = self.script.steps.get(self.steps)?;
        let executed = self.system.execute_scripted(&self.state, event);
        Some(self.move_to(executed))
    }

    fn take(&mut self, action: &EventView) -> Result<(EventView, Vec<SentView>), WalkError> {
        self.end_script();
        let executed = match is_after_faults(action) {
            true => self.go_on_after_faults(action),
            false => self.find(action).map(|(_, executed)| executed),
        };
        match executed {
            Some(executed) => Ok(self.move_to(executed)),
            None => Err(self.impossible(action)),
        }
    }

    fn vanished(&self) -> Vanished {
        self.vanished.clone()
    }

    fn hindrance(&self, action: &EventView) -> Hindrance {
        // A duplicate is a delivery that leaves a copy in flight, so the handler is the same.
        let kind = action.kind.replace("duplicate", "deliver");
        let delivery = EventView { kind, ..action.clone() };
        let mut removed = self.undelivered.iter();
        let removed = removed.find(|event| self.system.is_shown_by(event, &delivery)).cloned();
        let event = self.system.find(&self.state, action).or(removed);
        let Some(event) = event.filter(|_| self.after_faults.is_none()) else {
            return Hindrance::Impossible;
        };
        match self.system.reaction(&self.state, &event) {
            Some((false, answers)) => Hindrance::NoEffect { answers },
            _ => Hindrance::Unexplored,
        }
    }

    fn table(&self) -> Option<Table> {
        self.system.table(&self.state)
    }

    fn script_steps(&self) -> usize {
        self.script.len()
    }

    fn steps(&self) -> usize {
        self.steps
    }

    fn state(&self) -> StateView {
        self.system.show(&self.state)
    }

    fn network(&self) -> Vec<MessageView> {
        self.system.network(&self.state)
    }

    fn fingerprint(&self) -> Fingerprint {
        self.system.fingerprint(&self.state)
    }

    fn satisfied(&self) -> Vec<bool> {
        // Keeps the verdicts from the end of the faults, because the history is not recorded after that.
        self.judge(self.after_faults.as_ref().map_or(&self.state, |after| &after.before))
    }

    fn possible(&self) -> Vec<Possible> {
        if self.steps < self.script.len() {
            return Vec::new();
        }
        if let Some(after) = &self.after_faults {
            let possible = after.possible(self.system).into_iter().map(|executed| Possible {
                action: executed.event,
                fingerprint: self.system.fingerprint(&executed.state),
                satisfied: self.satisfied(),
            });
            return possible.collect();
        }
        let possible = self.system.possible(&self.state).into_iter();
        let possible = possible.map(|(event, next)| Possible {
            action: self.system.event(&event),
            fingerprint: self.system.fingerprint(&next),
            satisfied: self.judge(&next),
        });
        possible.collect()
    }

    fn mark(&self) -> Mark {
        Mark {
            steps: self.steps,
            state: self.state.clone(),
            after_faults: self.after_faults.clone(),
        }
    }

    fn resume(&mut self, mark: &Mark) -> bool {
        let is_known = self.system.is_state(&mark.state);
        if is_known {
            (self.steps, self.state) = (mark.steps, mark.state.clone());
            self.vanished = Vanished::default();
            self.undelivered.clear();
            self.after_faults.clone_from(&mark.after_faults);
        }
        is_known
    }

    fn final_loop(&self, goal: Option<&str>) -> Option<LoopView> {
        self.after_faults.as_ref()?.find_loop(self.system, goal, self.script.len())
    }
}

/// Executes events after the scope's script. Returns the state before each of them, and the last state.
pub(crate) fn states_along(
    system: &dyn UntypedSystem,
    actions: &[EventView],
) -> Result<(Vec<AnyState>, AnyState), WalkError> {
    let mut walk = AnyWalk::new(system);
    walk.end_script();
    let mut earlier = Vec::with_capacity(actions.len());
    for action in actions {
        let event = system.find(&walk.state, action);
        let next = event.and_then(|event| system.next(&walk.state, &event));
        let next = next.ok_or_else(|| walk.impossible(action))?;
        earlier.push(std::mem::replace(&mut walk.state, next));
        walk.steps += 1;
    }
    Ok((earlier, walk.state))
}

/// A path, and the property that it must still violate or reach after unnecessary steps were removed.
struct PathMinimiser<'a> {
    system: &'a dyn UntypedSystem,
    /// Index of the property that the path must still violate or reach.
    property: usize,
    /// Required value of the property's condition in the last state: false for an `always`, which must be
    /// violated, and true for a `sometimes`.
    shown: bool,
    /// Remaining steps: the index in the original path, the event, and the state before the event.
    steps: Vec<(usize, AnyEvent, AnyState)>,
}

impl PathMinimiser<'_> {
    /// Removes the steps from index `from` up to `to`, and all later steps that are impossible without them,
    /// such as the restart after a crash. Returns false and changes nothing if the shorter path does not
    /// violate or reach the property.
    fn leave_out(&mut self, from: usize, to: usize) -> bool {
        let mut state = self.steps[from].2.clone();
        let mut rest = Vec::with_capacity(self.steps.len() - to);
        for (place, event, _) in &self.steps[to..] {
            if !self.system.may_happen(&state, event) {
                continue;
            }
            let Some(next) = self.system.next(&state, event) else { continue };
            rest.push((*place, event.clone(), std::mem::replace(&mut state, next)));
        }
        if self.system.satisfies(&state, self.property) != self.shown {
            return false;
        }
        self.steps.truncate(from);
        self.steps.extend(rest);
        true
    }
}

/// Removes unnecessary steps from a path; see [`Instance::minimise`](crate::Instance::minimise).
pub(crate) fn minimise(
    walk: &mut AnyWalk<'_>,
    property: &str,
    actions: &[EventView],
    patience: Duration,
) -> Result<Minimised, WalkError> {
    walk.end_script();
    let system = walk.system;
    let properties = system.properties();
    let index = properties.iter().position(|known| known.name == property);
    let index = index.ok_or_else(|| WalkError::UnknownProperty(property.to_owned()))?;
    let shown = properties[index].kind == Kind::Sometimes;
    let mut steps = Vec::with_capacity(actions.len());
    let mut is_shown = system.satisfies(&walk.state, index) == shown;
    for (place, action) in actions.iter().enumerate() {
        if is_shown {
            break;
        }
        let before = walk.state.clone();
        let (event, executed) = walk.find(action).ok_or_else(|| walk.impossible(action))?;
        walk.move_to(executed);
        is_shown = system.satisfies(&walk.state, index) == shown;
        steps.push((place, event, before));
    }
    if !is_shown {
        return Err(WalkError::NotShown(property.to_owned()));
    }
    let mut minimiser = PathMinimiser { system, property: index, shown, steps };
    let began = Instant::now();
    let shrunk = base::shrink::leave_out_steps(minimiser.steps.len(), |cut| {
        match began.elapsed() < patience {
            true => Ok(minimiser.leave_out(cut.start, cut.end).then_some(minimiser.steps.len())),
            false => Err(()),
        }
    });
    let is_minimal = shrunk.is_ok();
    let kept = minimiser.steps.iter().map(|(place, _, _)| *place).collect();
    Ok(Minimised { kept, is_minimal })
}
