//! Explores the model with the specification at its side: a forward simulation. The states are pairs, because the
//! specification remembers more than the model, such as its oracle and the answers of servers that have left.

use std::collections::{BTreeSet, HashSet, VecDeque};
use std::rc::Rc;

use checker::system::{Event, Protocol, System};
use models::protocols::zab::single_step::{Persistent, Timer};
use models::protocols::zab::{Bounds, Zab};
use registry::Describe;
use stateright::Model;

use super::differences::Extended;
use super::mapping::{Mapping, ModelEvent, beginning};
use super::variables::{LeaderVars, Sid, State};
use super::view::{ModelState, View, sid};

#[derive(Clone, Debug)]
pub struct Scope {
    bounds: Bounds,
    /// The pairs of follower and leader that the oracle may choose, to keep a scope small; `None` for all.
    oracle: Option<&'static [(Sid, Sid)]>,
}

/// A transition of the model that the specification cannot follow.
pub struct Mismatch {
    pub event: ModelEvent,
    pub explanation: String,
}

/// Checks every transition of a scope, and returns the names of the actions and differences that were needed.
pub fn refine(
    scope: &Scope,
    bug: Option<&'static str>,
) -> Result<BTreeSet<&'static str>, Mismatch> {
    let ensemble = Zab.protocol(&scope.bounds, bug);
    let disks: Vec<_> = ensemble.actors().into_iter().map(|server| server.initial).collect();
    let system = System::new(ensemble).expect("a system");
    let first = system.init_states().remove(0);
    let spec = beginning(&disks);
    compare(&first, &spec, &disks).expect("both begin in the same state");

    let mut taken = BTreeSet::new();
    let mut seen = HashSet::new();
    let mut frontier = VecDeque::from([Rc::new((first, spec))]);
    let mut events = Vec::new();
    while let Some(pair) = frontier.pop_front() {
        let (before, spec_before) = &*pair;
        system.actions(before, &mut events);
        for event in events.drain(..).filter(|event| scope.allows(event)) {
            let Some(mut after) = system.next_state(before, event.clone()) else { continue };
            let mut spec = spec_before.clone();
            let mut mapping = Mapping { before, after: &after, spec: &mut spec, taken: &mut taken };
            if let Err(reason) =
                mapping.follow(&event).and_then(|()| compare(&after, &spec, &disks))
            {
                let from = View::of_specification(spec_before);
                let explanation = format!("{scope:?}\nin {from:?}\n{event:?}\n{reason}");
                return Err(Mismatch { event, explanation });
            }
            // Only properties read the auxiliary history, so it need not tell states apart.
            after.aux.clone_from(&before.aux);
            clear_dead_values(&mut spec);
            let next = Rc::new((after, spec));
            if seen.insert(Rc::clone(&next)) {
                frontier.push_back(next);
            }
        }
    }
    Ok(taken)
}

impl Scope {
    pub fn whole(bounds: Bounds) -> Scope {
        Scope { bounds, oracle: None }
    }

    pub fn with_oracle(bounds: Bounds, pairs: &'static [(Sid, Sid)]) -> Scope {
        Scope { bounds, oracle: Some(pairs) }
    }

    fn allows(&self, event: &ModelEvent) -> bool {
        match (event, self.oracle) {
            (Event::Timeout { actor, timer: Timer::Follow(leader) }, Some(pairs)) => {
                pairs.contains(&(usize::from(*actor), sid(*leader)))
            }
            _ => true,
        }
    }
}

fn compare(state: &ModelState, spec: &Extended, disks: &[Persistent]) -> Result<(), String> {
    let found = View::of_model(state, disks);
    let specified = View::of_specification(spec);
    if found == specified {
        return Ok(());
    }
    Err(format!("the model has         {found:?}\nthe specification has {specified:?}"))
}

/// Clears what only a leader reads. `SwitchToLeader` and `InitAcksid` overwrite it before the server reads it again.
fn clear_dead_values(spec: &mut Extended) {
    for server in spec.vars.servers.iter_mut().filter(|server| server.state != State::Leading) {
        server.leader = LeaderVars::default();
        server.history.iter_mut().for_each(|txn| txn.ack_sid.clear());
    }
}
