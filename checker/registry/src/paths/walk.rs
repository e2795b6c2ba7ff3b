//! Walks through an instance step by step, for code that does not know the protocol's types. A walk shows in
//! each state which events are possible.

use checker::fingerprint::Fingerprint;

use crate::liveness::{AfterFaults, LoopView, is_after_faults};
use crate::systems::derived::ExecutedEvent;
use crate::systems::untyped_system::{AnyEvent, AnyPath, AnyState, UntypedSystem};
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

/// Saved position of a walk, to which [`Walk::resume`] returns.
#[derive(Clone)]
pub struct Mark {
    steps: usize,
    pub(crate) state: AnyState,
    after_faults: Option<AfterFaults>,
}

/// Steps through an instance within its bounds, on whole states and by the names of events. Random runs use the faster
/// [`Run`](checker::search::stepping::Run) instead.
pub struct Walk<'a> {
    system: &'a dyn UntypedSystem,
    script: AnyPath,
    pub(crate) state: AnyState,
    steps: usize,
    vanished: Vanished,
    /// Deliveries of the messages that were removed as obsolete, since the walk began or resumed.
    undelivered: Vec<AnyEvent>,
    /// The steps since the faults have ended; `None` before their end.
    after_faults: Option<AfterFaults>,
}

impl Walk<'_> {
    /// Takes the next step of the scope's script. Returns the event and the messages that were sent, or
    /// `None` after the end of the script.
    pub fn script(&mut self) -> Option<(EventView, Vec<SentView>)> {
        let (event, _) = self.script.steps.get(self.steps)?;
        let executed = self.system.execute_scripted(&self.state, event);
        Some(self.move_to(executed))
    }

    /// Takes a step after the scope's script. Steps of the script that were not taken yet are taken first.
    /// Returns the event, with its current label and its answers to clients, and the messages that were sent.
    ///
    /// # Errors
    /// The event is not possible here. The walk then stays in the state before the event.
    pub fn take(&mut self, action: &EventView) -> Result<(EventView, Vec<SentView>), WalkError> {
        self.end_script();
        let executed = match is_after_faults(action) {
            true => self.go_on_after_faults(action),
            false => self.execute(action),
        };
        match executed {
            Some(executed) => Ok(self.move_to(executed)),
            None => Err(self.impossible(action)),
        }
    }

    /// Returns the messages that the last step removed without delivering them.
    pub fn vanished(&self) -> Vanished {
        self.vanished.clone()
    }

    /// Says why [`Walk::take`] refuses this event in the current state.
    pub fn hindrance(&self, action: &EventView) -> Hindrance {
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
            Some(step) if !step.is_changed => {
                Hindrance::NoEffect { answers: self.system.messages(&step.sent) }
            }
            _ => Hindrance::Unexplored,
        }
    }

    /// Returns the current state as the protocol's own table; see [`Describe::table`](crate::Describe::table).
    pub fn table(&self) -> Option<Table> {
        self.system.table(&self.state)
    }

    /// Returns the number of steps in the scope's script.
    pub fn script_steps(&self) -> usize {
        self.script.len()
    }

    /// Returns the number of steps taken so far, including those of the script.
    pub fn steps(&self) -> usize {
        self.steps
    }

    /// Returns the current state.
    pub fn state(&self) -> StateView {
        self.system.show(&self.state)
    }

    /// Returns the messages in flight in the current state, without converting the rest of the state.
    pub fn network(&self) -> Vec<MessageView> {
        self.system.network(&self.state)
    }

    /// Returns the fingerprint of the current state.
    pub fn fingerprint(&self) -> Fingerprint {
        self.system.fingerprint(&self.state)
    }

    /// Returns whether the current state satisfies the condition of each property, in the order of the
    /// properties.
    pub fn satisfied(&self) -> Vec<bool> {
        // Keeps the verdicts from the end of the faults, because the history is not recorded after that.
        self.judge(self.after_faults.as_ref().map_or(&self.state, |after| &after.before))
    }

    /// Returns the events that are possible in the current state. Empty before the end of the scope's script,
    /// because the script determines the next event.
    pub fn possible(&self) -> Vec<Possible> {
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

    /// Saves the current position, for a later [`Walk::resume`].
    pub fn mark(&self) -> Mark {
        Mark {
            steps: self.steps,
            state: self.state.clone(),
            after_faults: self.after_faults.clone(),
        }
    }

    /// Moves to a position that was saved by a walk through the same protocol, without executing the steps
    /// before it. Returns false, and does not move, if the position belongs to another protocol.
    pub fn resume(&mut self, mark: &Mark) -> bool {
        let is_known = self.system.is_state(&mark.state);
        if is_known {
            (self.steps, self.state) = (mark.steps, mark.state.clone());
            self.vanished = Vanished::default();
            self.undelivered.clear();
            self.after_faults.clone_from(&mark.after_faults);
        }
        is_known
    }

    /// Finds the loop with which the steps so far end, if it misses the goal with this name for ever. Without a name,
    /// any goal counts.
    pub fn final_loop(&self, goal: Option<&str>) -> Option<LoopView> {
        self.after_faults.as_ref()?.find_loop(self.system, goal, self.script.len())
    }
}

impl<'a> Walk<'a> {
    pub(crate) fn new(system: &'a dyn UntypedSystem) -> Self {
        let script = system.script();
        let state = script.initial.clone();
        Walk {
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

    /// Begins a walk at the end of the scope's script.
    pub(crate) fn after_script(system: &'a dyn UntypedSystem) -> Self {
        let mut walk = Walk::new(system);
        walk.end_script();
        walk
    }

    /// Takes a step like [`Walk::take`], but faster, because it describes nothing. Returns the event and the new state.
    pub(crate) fn advance(
        &mut self,
        action: &EventView,
    ) -> Result<(AnyEvent, AnyState), WalkError> {
        let event = self.system.find(&self.state, action).ok_or_else(|| self.impossible(action))?;
        self.state =
            self.system.next(&self.state, &event).ok_or_else(|| self.impossible(action))?;
        self.steps += 1;
        Ok((event, self.state.clone()))
    }

    /// Finds the event that a view describes, and executes it. The walk stays in its current state.
    fn execute(&self, wanted: &EventView) -> Option<ExecutedEvent> {
        let event =
            self.system.find(&self.state, wanted).filter(|_| self.after_faults.is_none())?;
        self.system.execute(&self.state, &event)
    }

    /// Returns the events that are possible after the script, without evaluating any property.
    pub(crate) fn alternatives(&self) -> Vec<EventView> {
        match &self.after_faults {
            Some(after) => {
                after.possible(self.system).into_iter().map(|executed| executed.event).collect()
            }
            None => self
                .system
                .possible(&self.state)
                .iter()
                .map(|(event, _)| self.system.event(event))
                .collect(),
        }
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
            possible: self.alternatives().into_iter().map(|event| event.label).collect(),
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

/// Executes events after the scope's script, without describing them. The path begins at the end of the script.
pub(crate) fn follow<'e>(
    system: &dyn UntypedSystem,
    actions: impl IntoIterator<Item = &'e EventView>,
) -> Result<AnyPath, WalkError> {
    let mut walk = Walk::after_script(system);
    let mut path = AnyPath { initial: walk.state.clone(), steps: Vec::new() };
    for action in actions {
        path.steps.push(walk.advance(action)?);
    }
    Ok(path)
}

/// Executes events after the scope's script. Returns the state before each of them, and the last state.
pub(crate) fn states_along(
    system: &dyn UntypedSystem,
    actions: &[EventView],
) -> Result<(Vec<AnyState>, AnyState), WalkError> {
    let AnyPath { initial: mut last, steps } = follow(system, actions)?;
    let earlier = steps.into_iter().map(|(_, next)| std::mem::replace(&mut last, next)).collect();
    Ok((earlier, last))
}
