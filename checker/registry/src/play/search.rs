//! Searches for a violation after a path. Without bounds, a breadth-first search gets only a few steps far, so random
//! runs follow it.

use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::time::{Duration, Instant};

use checker::fingerprint::Fingerprint;
use checker::search::stepping::Act;
use checker::search::{Cut, search};
use checker::{Limits, Options, Watch};
use fastrand::Rng;
use serde::Serialize;
use stateright::{Model, Property};

use super::{Game, Invariants, PlayError};
use crate::instance::Instance;
use crate::paths::walk::states_along;
use crate::systems::untyped_system::{AnyState, Move};
use crate::view::EventView;

/// Largest number of steps in a random run.
const RUN_STEPS: usize = 60;

/// A random run chooses another slow actor about once in so many steps.
const STEPS_PER_PHASE: usize = 10;

/// Limits of a search.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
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
#[non_exhaustive]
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
}

/// Searches the states after a path. Any message may arrive or stay in flight, which covers all losses and cut links.
///
/// # Errors
/// See [`PlayError`].
pub fn search_from(
    instance: &Arc<dyn Instance>,
    path: &[EventView],
    effort: Effort,
) -> Result<Findings, PlayError> {
    let game = Game::of(&**instance)?;
    let (_, start) = states_along(game.system, path)?;
    let mut invariants = game.invariants();
    invariants.retain(|(index, _)| game.system.satisfies(&start, *index));
    let mut findings = Findings {
        invariants: invariants.len(),
        states: 1,
        run_steps: RUN_STEPS,
        ..Findings::default()
    };
    let future = Arc::new(Future { instance: Arc::clone(instance), start, invariants });
    let began = Instant::now();
    let mut found = future.deepen(effort, &mut findings)?;
    let mut random = Rng::with_seed(effort.seed);
    while found.is_none() && findings.runs < effort.runs && began.elapsed() < effort.time {
        findings.runs += 1;
        found = future.random_run(&mut random).map(|run| future.shrunk(run));
    }
    if let Some((run, violated)) = found.and_then(|run| future.violation(&run)) {
        findings.violated = Some(violated);
        findings.steps = run.iter().map(|one| game.system.event(&one.event)).collect();
    }
    Ok(findings)
}

/// The model of an instance, with another initial state.
struct Future {
    instance: Arc<dyn Instance>,
    start: AnyState,
    invariants: Invariants,
}

impl Future {
    fn game(&self) -> Game<'_> {
        Game::of(&*self.instance).expect("only a game is searched")
    }

    fn node(&self, state: AnyState) -> Node {
        Node { fingerprint: self.game().system.fingerprint(&state), state }
    }

    fn moves(&self, state: &AnyState) -> Vec<Move> {
        let mut moves = self.game().rules.moves(state);
        moves.retain(|one| one.act != Act::Drop);
        moves
    }

    /// Searches one step deeper each time, so that only whole levels count. Returns a shortest run to a violation.
    fn deepen(
        self: &Arc<Self>,
        effort: Effort,
        findings: &mut Findings,
    ) -> Result<Option<Vec<Move>>, PlayError> {
        let began = Instant::now();
        while let Some(time) = (effort.time / 3).checked_sub(began.elapsed()) {
            let limits = Limits {
                depth: Some(findings.depth + 1),
                states: Some(effort.states),
                time: Some(time),
                memory: None,
            };
            let report = search(self, &Options { limits, ..Options::default() }, &Watch::new())?;
            if let Some(path) = report.properties.into_iter().find_map(|property| property.path) {
                return Ok(Some(path.steps.into_iter().map(|(one, _)| one).collect()));
            }
            if report.cut != Some(Cut::Depth) {
                break;
            }
            findings.depth += 1;
            findings.states = report.distinct;
        }
        Ok(None)
    }

    /// Takes random steps, and returns them if they violate an invariant.
    fn random_run(&self, random: &mut Rng) -> Option<Vec<Move>> {
        let game = self.game();
        let mut state = self.start.clone();
        let mut run = Vec::new();
        let mut weights = Weights::draw(game.actors(), random);
        while run.len() < RUN_STEPS {
            if random.usize(..STEPS_PER_PHASE) == 0 {
                weights = Weights::draw(game.actors(), random);
            }
            // Each move waits for an exponentially distributed time, and the first possible one happens.
            let waiting = |one: Move| (-random.f64().ln() / weights.of(&one), one);
            let mut moves: Vec<_> = self.moves(&state).into_iter().map(waiting).collect();
            moves.sort_by(|one, other| one.0.total_cmp(&other.0));
            let execute =
                |(_, one): (f64, Move)| Some((game.system.next(&state, &one.event)?, one));
            let (next, taken) = moves.into_iter().find_map(execute)?;
            run.push(taken);
            state = next;
            if game.violated(&self.invariants, &state).is_some() {
                return Some(run);
            }
        }
        None
    }

    /// Executes those moves that are possible, up to a violation. Returns them with the violated invariant.
    fn violation(&self, run: &[Move]) -> Option<(Vec<Move>, &'static str)> {
        let game = self.game();
        let mut state = self.start.clone();
        let mut taken = Vec::new();
        for one in run {
            let next = game.system.next(&state, &one.event);
            let Some(next) = next.filter(|_| game.system.may_happen(&state, &one.event)) else {
                continue;
            };
            state = next;
            taken.push(one.clone());
            if let Some(name) = game.violated(&self.invariants, &state) {
                return Some((taken, name));
            }
        }
        None
    }

    fn shrunk(&self, mut run: Vec<Move>) -> Vec<Move> {
        let Ok(_) = base::shrink::leave_out_steps(run.len(), |cut| {
            let shorter = self.violation(&[&run[..cut.start], &run[cut.end..]].concat());
            Ok::<_, std::convert::Infallible>(shorter.map(|(shorter, _)| {
                run = shorter;
                run.len()
            }))
        });
        run
    }
}

/// How likely each move is during a phase of a random run. With equal chances, timeouts and crashes would leave no
/// time for an election.
struct Weights {
    /// The actor whose messages are late; none if the index is that of no actor.
    slow: usize,
    timeout: f64,
    crash: f64,
}

impl Weights {
    const USUAL: f64 = 1.0;
    const OCCASIONAL: f64 = 0.2;
    const RARE: f64 = 0.01;

    fn draw(actors: usize, random: &mut Rng) -> Weights {
        let slow = random.usize(..=actors);
        let mut weight = || if random.bool() { Self::OCCASIONAL } else { Self::RARE };
        Weights { slow, timeout: weight(), crash: weight() }
    }

    fn of(&self, one: &Move) -> f64 {
        match one.act {
            Act::Deliver if [one.from, one.actor].contains(&self.slow) => Self::RARE,
            Act::Timeout => self.timeout,
            Act::Crash => self.crash,
            Act::Client => Self::OCCASIONAL,
            _ => Self::USUAL,
        }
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

impl Model for Future {
    type State = Node;
    type Action = Move;

    fn init_states(&self) -> Vec<Node> {
        vec![self.node(self.start.clone())]
    }

    fn actions(&self, node: &Node, actions: &mut Vec<Move>) {
        actions.extend(self.moves(&node.state));
    }

    fn next_state(&self, node: &Node, action: Move) -> Option<Node> {
        Some(self.node(self.game().system.next(&node.state, &action.event)?))
    }

    fn properties(&self) -> Vec<Property<Future>> {
        vec![Property::always("invariants", |future: &Future, node: &Node| {
            future.game().violated(&future.invariants, &node.state).is_none()
        })]
    }
}
