//! Searches for the steps that a server took between two of its lines. The search is not trusted: a protocol only
//! proposes steps to it, and the protocol's kernel decides whether each step is possible, and where it leads.

use base::sort::SharedSort;
use smallvec::SmallVec;

use crate::lines::spool::Place;

/// Greatest number of hidden steps between two lines. This limit and the next two bound the time for one line. Reaching
/// one can refuse a good log, but never accepts a bad one.
const DEPTH: usize = 10;

/// Greatest number of states that a search keeps for each number of steps.
const WIDTH: usize = 48;

/// Greatest number of states that a server may be in.
const POSSIBLE_STATES: usize = 16;

/// The steps of one server.
pub(crate) trait Steps {
    type State: Copy + PartialEq;
    type Step: Copy;
    type Said: Copy + PartialEq;
    type Goal;

    /// Proposes steps that lead towards a goal.
    fn propose(&self, from: &PathOf<Self>, goal: &Self::Goal, steps: &mut Vec<Self::Step>);

    /// Takes a step, and adds its messages to `said`. Returns `None` if the step is impossible.
    fn play(
        &mut self,
        state: &Self::State,
        step: Self::Step,
        is_flawed: bool,
        said: &mut Outbox<Self::Said>,
    ) -> Option<Self::State>;

    /// Returns whether a step may have the suspected bug.
    fn may_be_flawed(&self, step: Self::Step) -> bool;

    /// Returns whether a path ends at the goal.
    fn is_met(&self, state: &Self::State, said: &[Self::Said], goal: &Self::Goal) -> bool;
}

/// The messages of some steps.
pub(crate) type Outbox<M> = SmallVec<M, 2>;

/// The steps with a suspected bug that an explanation needs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Flaws {
    /// Number of flawed steps.
    pub steps: u64,
    /// The line of the first flawed step.
    pub first: Option<Place>,
}

impl Flaws {
    /// Returns the flawed steps of two servers together.
    pub fn and(self, other: Flaws) -> Flaws {
        Flaws {
            steps: self.steps + other.steps,
            first: self.first.into_iter().chain(other.first).min(),
        }
    }
}

/// A state that a server may be in, with the steps since its last line.
#[derive(Clone, Debug)]
pub(crate) struct Path<State, Step, Said> {
    pub(crate) state: State,
    /// Flawed steps since the first line.
    pub(crate) flaws: Flaws,
    /// Each step with the state before it.
    pub(crate) steps: Vec<(State, Step)>,
    pub(crate) said: Outbox<Said>,
}

/// The [`Path`] of the steps `S`.
pub(crate) type PathOf<S> = Path<<S as Steps>::State, <S as Steps>::Step, <S as Steps>::Said>;

impl<State, Step, Said> Path<State, Step, Said> {
    pub(crate) fn at(state: State) -> Self {
        Path { state, flaws: Flaws::default(), steps: Vec::new(), said: Outbox::new() }
    }
}

/// Adds the ends of the shortest paths from `from` to a goal to `found`: all of them with `keeps_all`, and otherwise
/// one with the fewest flawed steps. `place` is the line that the steps explain.
pub(crate) fn reach<S: Steps>(
    model: &mut S,
    from: &PathOf<S>,
    (goal, place): (&S::Goal, Place),
    keeps_all: bool,
    found: &mut Vec<PathOf<S>>,
) {
    if model.is_met(&from.state, &from.said, goal) {
        return found.push(from.clone());
    }
    let (known, mut steps) = (found.len(), Vec::new());
    let (mut paths, mut level) = (vec![from.clone()], 0..1);
    for _ in 0..DEPTH {
        for index in level.clone() {
            steps.clear();
            model.propose(&paths[index], goal, &mut steps);
            for (&step, is_flawed) in steps.iter().flat_map(|step| [(step, false), (step, true)]) {
                if is_flawed && !model.may_be_flawed(step) {
                    continue;
                }
                let Some(next) = extend(model, &paths[index], step, is_flawed.then_some(place))
                else {
                    continue;
                };
                let is_as_good = |path: &PathOf<S>| {
                    path.state == next.state
                        && path.said == next.said
                        && path.flaws.steps <= next.flaws.steps
                };
                if model.is_met(&next.state, &next.said, goal) {
                    if !keeps_all && next.flaws == from.flaws {
                        found.truncate(known);
                        return found.push(next);
                    }
                    found.push(next);
                } else if paths.len() < level.end + WIDTH && !paths.iter().any(is_as_good) {
                    paths.push(next);
                }
            }
        }
        level = level.end..paths.len();
        if found.len() > known || level.is_empty() {
            break;
        }
    }
    if !keeps_all {
        found[known..].sort_cold_by_key(|path| path.flaws);
        found.truncate(known + 1);
    }
}

/// Returns a path with one more step. `flawed_at` is the line of the step if the step has the suspected bug.
fn extend<S: Steps>(
    model: &mut S,
    path: &PathOf<S>,
    step: S::Step,
    flawed_at: Option<Place>,
) -> Option<PathOf<S>> {
    let mut said = path.said.clone();
    let state = model.play(&path.state, step, flawed_at.is_some(), &mut said)?;
    let flaws = path.flaws.and(Flaws { steps: flawed_at.is_some().into(), first: flawed_at });
    let steps = path.steps.iter().copied().chain([(path.state, step)]).collect();
    Some(Path { state, flaws, steps, said })
}

/// Reduces the states that a server may be in to a few different ones. States with fewer flawed steps come first.
pub(crate) fn prune<State: PartialEq, Step, Said>(paths: &mut Vec<Path<State, Step, Said>>) {
    if paths.len() > 1 {
        paths.sort_cold_by_key(|path| path.flaws.steps);
        for index in (1..paths.len()).rev() {
            if paths[..index].iter().any(|path| path.state == paths[index].state) {
                paths.remove(index);
            }
        }
        paths.truncate(POSSIBLE_STATES);
    }
}
