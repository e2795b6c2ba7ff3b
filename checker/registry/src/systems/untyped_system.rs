//! Interface to a system that hides the types of its protocol. Code that treats all protocols alike uses this
//! interface, so that it is compiled only once and not for each protocol.

use std::any::Any;
use std::sync::Arc;

use checker::fingerprint::Fingerprint;
use checker::search::liveness::{AtRest, FinalNetwork, Lasting, LivenessQuestion, Order, Verdicts};
use checker::search::scale::{Scale, ScaleError, ScaleReport};
use checker::search::stepping::{Act, Steppable};
use checker::search::{Path, Report};
use checker::system::{Environment, Ignored, Links, Pace, UnboundedFaults};
use checker::{Options, SearchError, Watch};

use super::coverage::{Covered, Declared};
use super::stepper::Stepper;
use crate::protocol_description::PropertyInfo;
use crate::protocol_description::free_play::Badge;
use crate::view::table::Table;
use crate::view::{EventView, MessageView, SentView, StateView, Vanished, WitnessView};

/// State of a system, with its type hidden. Only the system that the state belongs to can read it.
#[derive(Clone)]
pub(crate) struct AnyState(pub(crate) Arc<dyn Any + Send + Sync>);

/// Event of a system, with its type hidden. Only the system that the event belongs to can read it.
#[derive(Clone)]
pub(crate) struct AnyEvent(pub(crate) Arc<dyn Any + Send + Sync>);

/// Path of a system: an initial state, and each event with the state after it.
pub(crate) type AnyPath = Path<AnyState, AnyEvent>;

/// Result of an event: the state after it, and the messages that were sent, lost or removed.
pub(crate) struct ExecutedEvent {
    pub(crate) state: AnyState,
    /// The event, including the answers that it sends to clients.
    pub(crate) event: EventView,
    pub(crate) sent: Vec<SentView>,
    pub(crate) vanished: Vanished,
    /// For each message in [`Vanished::obsolete`], the event that would have delivered it.
    pub(crate) undelivered: Vec<AnyEvent>,
}

/// A system of actors, for code that does not know the protocol's types. States and events that are passed to a
/// method must come from the same system.
pub(crate) trait UntypedSystem: Send + Sync {
    /// Returns the bounds on what the network, faults, clients and timers may do.
    fn environment(&self) -> &Environment;
    /// Whether messages travel over connections, where a message is lost only when its connection breaks.
    fn has_connections(&self) -> bool;
    /// Returns what is unbounded and what is left out; `None` if faults are bounded.
    fn unbounded_faults(&self) -> Option<&UnboundedFaults>;
    /// Returns the properties. Other methods identify a property by its index in this list.
    fn properties(&self) -> Vec<PropertyInfo>;
    /// Returns the path of the scope's script, starting in the initial state.
    fn script(&self) -> AnyPath;
    /// Returns the names of all bounds that have prevented an event of this system so far.
    fn bounds_reached(&self) -> Vec<&'static str>;
    /// Returns the parts of the protocol that were found to have no effect so far.
    fn ignored(&self) -> Vec<Ignored>;

    /// Returns the events that may happen in a state. Some of them have no effect or exceed a bound; for these,
    /// [`UntypedSystem::next`] returns `None`.
    fn events(&self, state: &AnyState) -> Vec<AnyEvent>;
    /// Whether [`UntypedSystem::events`] contains this event.
    fn may_happen(&self, state: &AnyState, event: &AnyEvent) -> bool;
    /// Returns the state after an event; `None` if the event has no effect or exceeds a bound.
    fn next(&self, state: &AnyState, event: &AnyEvent) -> Option<AnyState>;
    /// Executes an event like [`UntypedSystem::next`], and also returns the messages that were sent, lost or
    /// removed.
    fn execute(&self, state: &AnyState, event: &AnyEvent) -> Option<ExecutedEvent>;
    /// Executes an event of the scope's script in the state that the events before it lead to, where it is
    /// always possible. Messages that the network loses do not count against the bound on losses.
    fn execute_scripted(&self, state: &AnyState, event: &AnyEvent) -> ExecutedEvent;
    /// Runs the handler of an event, whatever the bounds are, and even if its message is not in flight. Returns whether
    /// the state of the actor changes, and the messages that it sends; `None` for a round, and if the actor is down.
    fn reaction(&self, state: &AnyState, event: &AnyEvent) -> Option<(bool, Vec<MessageView>)>;
    /// Whether a state satisfies the condition of a property.
    fn satisfies(&self, state: &AnyState, property: usize) -> bool;
    /// Names the actors that violate or reach a property in the last state of a path. The path has to include
    /// the scope's script.
    fn witness(&self, path: &AnyPath, property: usize) -> WitnessView;
    /// Returns the fingerprint of a state.
    fn fingerprint(&self, state: &AnyState) -> Fingerprint;
    /// Whether this state comes from a system of the same protocol, so that this system can read it.
    fn is_state(&self, state: &AnyState) -> bool;

    /// Converts a state to names, texts and JSON.
    fn show(&self, state: &AnyState) -> StateView;
    /// Returns the protocol's table for a state; see [`Describe::table`](crate::Describe::table).
    fn table(&self, state: &AnyState) -> Option<Table>;
    /// Names the content of a field; see [`Describe::memory_labels`](crate::Describe::memory_labels).
    fn memory_label(&self, field: &str) -> String;
    /// Returns the messages that are in flight in a state.
    fn network(&self, state: &AnyState) -> Vec<MessageView>;
    /// Converts an event to names, texts and JSON. Answers to clients are missing, because only the execution
    /// of the event shows them.
    fn event(&self, event: &AnyEvent) -> EventView;
    /// Whether this event is the one that `view` describes.
    fn is_shown_by(&self, event: &AnyEvent, view: &EventView) -> bool;

    /// Returns the messages, timers and commands that the protocol declares.
    fn declared(&self) -> Declared;
    /// Returns the kinds of events in the scope's script, each with the number of times that it happens there.
    fn scripted(&self) -> Vec<Covered>;
    /// Adds up how often each kind of event fired, given events with their counts.
    fn fired(&self, events: Vec<(AnyEvent, u64)>) -> Vec<Covered>;
    /// Returns the interface that executes single runs.
    fn steppable(&self) -> &dyn Steppable;
    /// Explores the system. Returns the report, and how often each kind of event fired.
    fn search(&self, options: &Options, watch: &Watch) -> Result<Searched, SearchError>;
    /// Explores the system like [`UntypedSystem::search`], with a checkpoint, on disk or in several processes.
    fn search_at_scale(
        &self,
        options: &Options,
        scale: &Scale<'_>,
        watch: &Watch,
    ) -> Result<(Searched, ScaleReport), ScaleError>;
    /// Returns the interface that executes the system one handler at a time.
    fn stepper(&self) -> &dyn Stepper;
    /// Returns the interface for free play; `None` if the protocol has none.
    fn playable(&self) -> Option<&dyn Playable>;
    /// Counts the distinct states by plain exploration; see [`Instance::oracle`](crate::Instance::oracle).
    fn oracle(&self, most: u64) -> Option<checker::oracle::Exploration>;

    /// Returns the names of the actors.
    fn names(&self) -> Vec<String>;
    /// Returns the interface that executes runs after the faults; `None` if the protocol has no goals.
    fn lasting(&self) -> Option<Lasting<'_>>;
    /// Ends the faults in a state; `None` if the protocol has no goals, or its actors do not come to rest.
    fn cut(&self, state: &AnyState, network: FinalNetwork, order: Order) -> Option<AtRest>;
    /// Converts a state after the faults, which ended in the state `before`. Also returns the messages of the last
    /// step, and the labels of its slow timers.
    fn at_rest(&self, before: &AnyState, state: &AtRest) -> (AnyState, Vec<SentView>, Vec<String>);
    /// Judges the goals; see [`judge_liveness`](checker::search::liveness::judge_liveness).
    fn judge_liveness(
        &self,
        asked: (&[LivenessQuestion], u8),
        options: &Options,
        watch: &Watch,
    ) -> Result<Verdicts<AnyEvent>, SearchError>;

    /// Returns all events that lead to another state, each with that state.
    fn possible(&self, state: &AnyState) -> Vec<(AnyEvent, AnyState)> {
        let events = self.events(state).into_iter();
        events.filter_map(|event| self.next(state, &event).map(|next| (event, next))).collect()
    }

    /// Finds the event that a view describes among the events that may happen in a state.
    fn find(&self, state: &AnyState, wanted: &EventView) -> Option<AnyEvent> {
        self.events(state).into_iter().find(|event| self.is_shown_by(event, wanted))
    }
}

/// The rules of [`FreePlay`](crate::protocol_description::free_play::FreePlay) for a system, with its types hidden.
pub(crate) trait Playable {
    /// Returns those of [`UntypedSystem::events`] that free play has.
    fn moves(&self, state: &AnyState) -> Vec<Move>;
    /// Says how soon a timeout happens; [`Pace::Never`] for any other event.
    fn urgency(&self, state: &AnyState, links: Links, event: &AnyEvent) -> Pace;
    /// Summarises the state of an actor; `None` if it is down.
    fn badge(&self, state: &AnyState, actor: usize) -> Option<Badge>;
    fn are_linked(&self, one: usize, other: usize) -> bool;
    fn tolerates_loss(&self) -> bool;
}

/// An event, with what a scheduler needs to know of it.
#[derive(Clone)]
pub(crate) struct Move {
    pub(crate) event: AnyEvent,
    pub(crate) act: Act,
    pub(crate) actor: usize,
    /// Sender of a message; for other events, the actor.
    pub(crate) from: usize,
    /// Identifies the move among those of a state, and stays the same in later states.
    pub(crate) key: Fingerprint,
}

impl PartialEq for Move {
    fn eq(&self, other: &Move) -> bool {
        self.key == other.key
    }
}

/// Converts a path to names, texts and JSON, with the scope's script in front of it.
pub(crate) fn view(system: &dyn UntypedSystem, found: &AnyPath) -> Path<StateView, EventView> {
    let script = system.script();
    let mut before = &script.initial;
    let mut steps = Vec::with_capacity(script.len() + found.len());
    for (index, (event, after)) in script.steps.iter().chain(&found.steps).enumerate() {
        let event = match index < script.len() {
            true => system.execute_scripted(before, event).event,
            false => match system.execute(before, event) {
                Some(executed) => executed.event,
                None => system.event(event),
            },
        };
        steps.push((event, system.show(after)));
        before = after;
    }
    Path { initial: system.show(&script.initial), steps }
}

/// Report of a search, and how often each kind of event fired.
pub(crate) type Searched = (Report<AnyState, AnyEvent>, Vec<Covered>);
