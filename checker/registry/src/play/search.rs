//! Searches breadth-first for a violation after a path. Without bounds, that gets only a few steps far, so the crate
//! `simulation` lets random runs follow.

use std::convert::Infallible;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::time::{Duration, Instant};

use base::shrink::leave_out_steps;
use checker::fingerprint::Fingerprint;
use checker::search::stepping::{Act, Claim, Run, Steppable, TypedEvent};
use checker::search::{Cut, search};
use checker::{Limits, Options, Watch};
use serde::Serialize;
use stateright::{Expectation, Model, Property};

use super::{Adopted, Game, Invariants, Move, PlayError};
use crate::instance::Instance;
use crate::paths::walk::states_along;
use crate::systems::untyped_system::{AnyEvent, AnyState};
use crate::view::EventView;

/// Limits of a search.
#[derive(Clone, Copy, Debug)]
pub struct Effort {
    /// Time for the whole search, of which the breadth-first part gets a third.
    pub time: Duration,
    /// Largest number of states of the breadth-first search.
    pub states: u64,
    /// Largest number of random runs.
    pub runs: u64,
    /// Seed of the random runs.
    pub seed: u64,
}

impl Default for Effort {
    fn default() -> Effort {
        Effort { time: Duration::from_secs(5), states: 100_000, runs: u64::MAX, seed: 0 }
    }
}

/// What a search has covered and found.
#[derive(Debug, Default, Serialize)]
pub struct Findings {
    /// Number of invariants that were checked: those that hold at the end of the path.
    pub invariants: usize,
    /// They hold in all states up to this many steps after the path.
    pub depth: u32,
    /// Number of these states.
    pub states: u64,
    /// Number of random runs.
    pub runs: u64,
    /// Largest number of steps in each of them.
    pub run_steps: usize,
    /// The invariant that is violated after `steps`.
    pub violated: Option<&'static str>,
    /// The steps from the end of the path to the violation.
    pub steps: Vec<EventView>,
    /// If only another game leads to `violated`: that game.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_beginning: Option<Adopted>,
}

/// The model of an instance from the end of a path on, with the invariants that still hold there. Any message may arrive
/// or stay in flight, which covers all losses and cut links.
pub struct Future {
    instance: Arc<dyn Instance>,
    start: AnyState,
    invariants: Invariants,
}

impl Future {
    /// Follows a path.
    ///
    /// # Errors
    /// See [`PlayError`].
    pub fn after(instance: &Arc<dyn Instance>, path: &[EventView]) -> Result<Future, PlayError> {
        let game = Game::of(&**instance)?;
        let (_, start) = states_along(game.system, path)?;
        let mut invariants = game.invariants();
        invariants.retain(|(index, _)| game.system.satisfies(&start, *index));
        Ok(Future { instance: Arc::clone(instance), start, invariants })
    }

    /// Searches one step deeper each time, so that only whole levels count. A violation has a shortest path.
    ///
    /// # Errors
    /// The protocol panics.
    pub fn search(self: &Arc<Self>, effort: Effort) -> Result<Findings, PlayError> {
        let (began, model) = (Instant::now(), Arc::new(Searched(Arc::clone(self))));
        let mut findings =
            Findings { invariants: self.invariants.len(), states: 1, ..Findings::default() };
        while let Some(time) = (effort.time / 3).checked_sub(began.elapsed()) {
            let limits = Limits {
                depth: Some(findings.depth + 1),
                states: Some(effort.states),
                time: Some(time),
                memory: None,
            };
            let report = search(&model, &Options { limits, ..Options::default() }, &Watch::new())?;
            if let Some(path) = report.properties.into_iter().find_map(|property| property.path) {
                self.confirm(path.steps.into_iter().map(|(one, _)| one.event.0), &mut findings);
                break;
            } else if report.cut != Some(Cut::Depth) {
                break;
            }
            findings.depth += 1;
            findings.states = report.distinct;
        }
        Ok(findings)
    }

    /// Executes events again on whole states. If they violate an invariant, notes those that it needs in the findings.
    pub fn confirm(&self, events: impl IntoIterator<Item = TypedEvent>, findings: &mut Findings) {
        let events = Vec::from_iter(events.into_iter().map(AnyEvent));
        let Some((violated, mut events)) = self.violation(&events) else { return };
        let Ok(()) = leave_out_steps::<Infallible>(events.len(), |cut| {
            let shorter = self.violation(&[&events[..cut.start], &events[cut.end..]].concat());
            let shorter = shorter.filter(|(name, _)| *name == violated);
            Ok(shorter.map(|(_, shorter)| {
                events = shorter;
                events.len()
            }))
        });
        findings.violated = Some(violated);
        findings.steps = events.iter().map(|event| self.game().system.event(event)).collect();
    }

    /// Takes those events that are possible, up to a violation. Returns the invariant and these events.
    fn violation(&self, events: &[AnyEvent]) -> Option<(&'static str, Vec<AnyEvent>)> {
        let (game, mut state, mut taken) = (self.game(), self.start.clone(), Vec::new());
        for event in events {
            let next =
                game.system.may_happen(&state, event).then(|| game.system.next(&state, event));
            let Some(Some(next)) = next else { continue };
            taken.push(event.clone());
            if let Some(violated) = game.violated(&self.invariants, &next) {
                return Some((violated, taken));
            }
            state = next;
        }
        None
    }

    fn game(&self) -> Game<'_> {
        Game::of(&*self.instance).expect("only a game is searched")
    }

    fn whole(&self) -> &dyn Steppable {
        self.game().system.steppable()
    }

    fn node(&self, state: AnyState) -> Node {
        Node { fingerprint: self.game().system.fingerprint(&state), state }
    }
}

impl Steppable for Future {
    fn actors(&self) -> usize {
        self.whole().actors()
    }

    fn keeps_order(&self) -> bool {
        self.whole().keeps_order()
    }

    fn claims(&self) -> Vec<Claim> {
        let mut claims = self.whole().claims();
        for (index, claim) in claims.iter_mut().enumerate() {
            // Random runs do not evaluate properties of this kind.
            if !self.invariants.contains(&(index, claim.name)) {
                claim.expectation = Expectation::Eventually;
            }
        }
        claims
    }

    fn begin(&self) -> Box<dyn Run<'_> + '_> {
        self.whole().begin_in(&*self.start.0).expect("the state is one of this system")
    }

    fn begin_anew(&self) -> Box<dyn Run<'_> + '_> {
        self.whole().begin()
    }
}

/// A state that an engine can compare, although its type is hidden.
#[derive(Clone)]
struct Node {
    state: AnyState,
    fingerprint: Fingerprint,
}

impl PartialEq for Node {
    fn eq(&self, other: &Node) -> bool {
        self.fingerprint == other.fingerprint
    }
}

impl Hash for Node {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.fingerprint.hash(hasher);
    }
}

/// A [`Future`] as the engines need it.
struct Searched(Arc<Future>);

impl Model for Searched {
    type State = Node;
    type Action = Move;

    fn init_states(&self) -> Vec<Node> {
        vec![self.0.node(self.0.start.clone())]
    }

    fn actions(&self, node: &Node, actions: &mut Vec<Move>) {
        let moves = self.0.game().moves(&node.state);
        actions.extend(moves.into_iter().filter(|one| one.act != Act::Drop));
    }

    fn next_state(&self, node: &Node, action: Move) -> Option<Node> {
        Some(self.0.node(self.0.game().system.next(&node.state, &action.event)?))
    }

    fn properties(&self) -> Vec<Property<Searched>> {
        vec![Property::always("invariants", |Searched(future): &Searched, node: &Node| {
            future.game().violated(&future.invariants, &node.state).is_none()
        })]
    }
}
