//! Searches the model with the state of the specification as its ghost variable. The mapping thus sees each call of
//! a handler. The model's own history and properties take no part.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use checker::system::{Condition, Cue, Environment, Pending, Property, Protocol, Step, System};
use checker::{Options, Verdict, Watch, search_system};
use models::protocols::multi_paxos::{Bounds, Cluster, MultiPaxos};
use registry::Describe;
use stateright::actor::{Actor, Out};

use super::mapping::{self, Message, Server, ServerState};
use super::specification::{Refusal, Rule, State};

/// Bounds, and the events before the search. The specification has to follow these events too.
#[derive(Debug)]
pub struct Scope {
    pub bounds: Bounds,
    pub script: Vec<Cue>,
}

/// A shortest path whose last event the specification does not allow.
pub struct Counterexample {
    pub refusal: Refusal,
    pub events: Vec<String>,
}

/// Checks every transition of a scope. Returns the rules that were used.
pub fn check(scope: &Scope, bug: Option<&'static str>) -> Result<BTreeSet<Rule>, Counterexample> {
    let Scope { bounds, script } = scope;
    let lockstep = Lockstep { model: MultiPaxos.protocol(bounds, bug), used: Mutex::default() };
    let system = System::new(lockstep).expect("a system");
    let system = Arc::new(system.behind(script).expect("a script that can be played"));
    let report = search_system(&system, &Options::default(), &Watch::new()).expect("a report");
    if let Some(path) = &report.properties[0].path {
        let refusal = (*path.last().aux).clone().err().unwrap_or("Consistency is violated");
        let events = path.steps.iter().map(|(event, _)| format!("{event:?}")).collect();
        return Err(Counterexample { refusal, events });
    }
    assert!(report.complete && report.verdict == Verdict::Holds, "{bounds:?}");
    let used = system.protocol().used.lock().expect("no thread has panicked");
    Ok(used.clone())
}

struct Lockstep {
    model: Cluster,
    /// Kept outside of the states, so that it does not multiply them.
    used: Mutex<BTreeSet<Rule>>,
}

impl Protocol for Lockstep {
    type Actor = Server;
    type Aux = Result<State, Refusal>;

    fn actors(&self) -> Vec<Server> {
        self.model.actors()
    }

    fn environment(&self) -> Environment {
        self.model.environment()
    }

    fn command(&self, number: u8) -> Option<Message> {
        self.model.command(number)
    }

    fn beyond(&self, state: &ServerState) -> Option<&'static str> {
        self.model.beyond(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always(
            "refinement",
            "the specification allows every step, and its invariant holds",
            Condition::Aux(|_, aux: &Self::Aux| aux.as_ref().is_ok_and(State::is_consistent)),
        )]
    }

    fn initial_aux(&self) -> Self::Aux {
        Ok(State::init(self.actors().len()))
    }

    fn record(&self, aux: &mut Cow<'_, Self::Aux>, step: &Step<'_, Self>) {
        let Ok(state) = aux.to_mut() else { return };
        match mapping::follow(state, step) {
            Ok(rules) => self.used.lock().expect("no thread has panicked").extend(rules),
            Err(refusal) => *aux = Cow::Owned(Err(refusal)),
        }
    }

    /// Drops a message that its receiver ignores now; the search verifies that it always will. The model's own rule
    /// also drops some Accepts that would be answered, which are votes for the specification.
    fn is_obsolete(&self, pending: &Pending<'_, Self>) -> bool {
        let envelope = pending.envelope;
        let server = &self.actors()[usize::from(envelope.to)];
        let mut state = Cow::Borrowed(pending.receiver);
        let mut out = Out::new();
        server.on_msg(envelope.to, &mut state, envelope.from, envelope.message.clone(), &mut out);
        *state == *pending.receiver && out.is_empty()
    }
}
