//! Helpers for the tests of the engines: models given as tables, a small random generator, and the comparison of a
//! report with the oracle, which is a simple and slow search.

pub mod actor_oracle;
pub mod expected_panics;
pub mod left_out;
pub mod plain_liveness;
pub mod random_elections;
pub mod register;
pub mod small_actor_models;

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

use checker::oracle::{self, Exploration};
use checker::search::{Cut, PropertyVerdict};
use checker::system::{Protocol, System};
use checker::{Engine, Limits, Options, Report, SearchError, Verdict, Watch, search_system};
use stateright::{Expectation, Model, Property};

/// Engines that explore every state, and therefore can prove that a property holds.
pub const EXHAUSTIVE: [Engine; 4] =
    [Engine::Quorate, Engine::QuorateDfs, Engine::StaterightBfs, Engine::StaterightDfs];

/// Engines that search depth-first.
pub const DEPTH_FIRST: [Engine; 2] = [Engine::QuorateDfs, Engine::StaterightDfs];

/// Engines that take random walks, and therefore never prove that a property holds.
pub const RANDOM: [Engine; 2] = [Engine::QuorateSimulation, Engine::StaterightSimulation];

/// Engines that search breadth-first, and therefore report shortest paths.
pub const SHORTEST: [Engine; 2] = [Engine::Quorate, Engine::StaterightBfs];

/// Explores `system` with the oracle. Returns `None` if there are more than `most` distinct states.
///
/// The oracle is slow, so Quorate's engine first finds out whether the system has more than `2 * most`
/// states. Callers assert how many systems were compared. Otherwise an engine that counts too many states
/// would skip the comparison unnoticed.
pub fn explore_if_small<P: Protocol>(system: &Arc<System<P>>, most: u64) -> Option<Exploration> {
    let found = search_system(system, &size_options(most), &Watch::new());
    let is_large = found.is_ok_and(|report| report.cut.is_some());
    if is_large { None } else { oracle::explore(&**system, most) }
}

/// Options of a search that only finds out whether a system has more than `2 * most` states: its limit
/// then cuts the search.
pub fn size_options(most: u64) -> Options {
    let limits = Limits { states: Some(2 * most), ..Limits::default() };
    Options { threads: 1, keep_going: true, limits, ..Options::default() }
}

/// Random generator (splitmix64). Its numbers depend only on the seed, so that every run repeats the
/// same tests.
pub struct Random(u64);

impl Random {
    pub fn new(seed: u64) -> Random {
        Random(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15))
    }

    /// Returns a random number in `0..end`.
    pub fn below(&mut self, end: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((z ^ (z >> 31)) % end as u64) as usize
    }

    /// Returns true with a probability of 1 in `times`.
    pub fn once_in(&mut self, times: usize) -> bool {
        self.below(times) == 0
    }

    pub fn pick<T: Clone>(&mut self, from: &[T]) -> T {
        from[self.below(from.len())].clone()
    }
}

/// Model given as a table. `next` lists, for each state, the state that each action leads to, or `None`
/// if the model ignores the action.
#[derive(Clone, Debug, Default)]
pub struct Table {
    pub initial: Vec<u16>,
    pub next: Vec<Vec<Option<u16>>>,
    /// States outside the model's boundary.
    pub outside: BTreeSet<u16>,
    /// States that violate the `always` property "not bad".
    pub bad: BTreeSet<u16>,
    /// States that violate the `always` property "not ugly".
    pub ugly: BTreeSet<u16>,
    /// States that satisfy the `sometimes` property "good".
    pub good: BTreeSet<u16>,
}

impl Table {
    /// Creates a table from the successors of each state. State 0 is the only initial state, and no
    /// state is bad, ugly, good or outside the boundary.
    pub fn new(next: &[&[u16]]) -> Table {
        let next = next.iter().map(|row| row.iter().map(|&state| Some(state)).collect()).collect();
        Table { initial: vec![0], next, ..Table::default() }
    }

    /// Creates a chain, in which each of the states `0..length` leads to the next one.
    pub fn chain(length: u16) -> Table {
        let next = (0..length).map(|state| (state + 1 < length).then_some(Some(state + 1)));
        let next = next.map(|next| next.into_iter().collect()).collect();
        Table { initial: vec![0], next, ..Table::default() }
    }

    /// Creates a grid of `side * side` states. Each step goes right, down or diagonally, so that many
    /// paths lead to the same state.
    pub fn square(side: u16) -> Table {
        let at = |x: u16, y: u16| (x < side && y < side).then_some(x * side + y);
        let row = |state: u16| {
            let (x, y) = (state / side, state % side);
            vec![at(x + 1, y), at(x, y + 1), at(x + 1, y + 1)]
        };
        Table { initial: vec![0], next: (0..side * side).map(row).collect(), ..Table::default() }
    }

    /// Creates a random table, in which some actions are ignored, some states lie outside the boundary,
    /// and initial states repeat. At least one initial state lies within the boundary.
    pub fn random(random: &mut Random, states: usize) -> Table {
        let any = |random: &mut Random| random.below(states) as u16;
        let row = |random: &mut Random| {
            let actions = random.below(5);
            (0..actions).map(|_| (!random.once_in(5)).then(|| any(random))).collect()
        };
        let next = (0..states).map(|_| row(random)).collect();
        let some = |random: &mut Random, most: usize| {
            (0..random.below(most + 1)).map(|_| any(random)).collect::<BTreeSet<u16>>()
        };
        let (bad, ugly, good) = (some(random, 2), some(random, 3), some(random, 3));
        let mut outside = some(random, 1 + states / 8);
        let inside = any(random);
        outside.remove(&inside);
        let mut initial: Vec<u16> = (0..random.below(4)).map(|_| any(random)).collect();
        initial.extend(outside.first());
        initial.push(inside);
        initial.rotate_left(1);
        initial.push(inside);
        initial.reverse();
        Table { initial, next, outside, bad, ugly, good }
    }

    pub fn bad(mut self, states: &[u16]) -> Table {
        self.bad.extend(states);
        self
    }
}

impl Model for Table {
    type State = u16;
    type Action = usize;

    fn init_states(&self) -> Vec<u16> {
        self.initial.clone()
    }

    fn actions(&self, state: &u16, actions: &mut Vec<usize>) {
        actions.extend(0..self.next[usize::from(*state)].len());
    }

    fn next_state(&self, state: &u16, action: usize) -> Option<u16> {
        self.next[usize::from(*state)][action]
    }

    fn within_boundary(&self, state: &u16) -> bool {
        !self.outside.contains(state)
    }

    fn properties(&self) -> Vec<Property<Table>> {
        vec![
            Property::always("not bad", |table, state| !table.bad.contains(state)),
            Property::always("not ugly", |table, state| !table.ugly.contains(state)),
            Property::sometimes("good", |table, state| table.good.contains(state)),
        ]
    }
}

/// Options for each exhaustive engine of Quorate on 1, 2 and 4 threads, with `exact` off and on.
pub fn ours() -> impl Iterator<Item = Options> {
    let exact = exhaustive().filter(|options| options.engine.is_ours());
    exact.flat_map(|options| [false, true].map(|exact| Options { exact, ..options.clone() }))
}

/// Options for each exhaustive engine, stateright's included, on 1, 2 and 4 threads.
pub fn exhaustive() -> impl Iterator<Item = Options> {
    EXHAUSTIVE.into_iter().flat_map(|engine| {
        [1, 2, 4].map(|threads| Options { engine, threads, ..Options::default() })
    })
}

/// Options for a search on one thread within `limits`.
pub fn limited(engine: Engine, limits: Limits) -> Options {
    Options { engine, threads: 1, limits, ..Options::default() }
}

/// Searches a model, for tests that neither interrupt the search nor read its progress.
pub fn search<M>(model: &M, options: &Options) -> Result<Report<M::State, M::Action>, SearchError>
where
    M: Model + Clone + Send + Sync + 'static,
    M::State: Clone + Eq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq + Send + Sync + 'static,
{
    checker::search(&Arc::new(model.clone()), options, &Watch::new())
}

/// Extracts the parts of a report that must be the same in every run.
pub fn summary<S: Clone, A: Clone>(report: &Report<S, A>) -> Summary<S, A> {
    Summary {
        verdict: report.verdict,
        properties: report.properties.iter().map(|p| (p.name, p.verdict)).collect(),
        paths: report
            .properties
            .iter()
            .map(|p| p.path.as_ref().map(|path| (path.initial.clone(), path.steps.clone())))
            .collect(),
        counts: (report.distinct, report.generated, report.depth),
        complete: report.complete,
        cut: report.cut,
    }
}

#[derive(Debug, PartialEq)]
pub struct Summary<S, A> {
    verdict: Verdict,
    properties: Vec<(&'static str, PropertyVerdict)>,
    #[allow(clippy::type_complexity)]
    paths: Vec<Option<(S, Vec<(A, S)>)>>,
    counts: (u64, u64, u32),
    complete: bool,
    cut: Option<Cut>,
}

/// Explores a small model with the oracle. Panics if there are more than 100,000 states.
pub fn oracle<M: Model<State: Clone + Eq + Hash>>(model: &M) -> Exploration {
    oracle::explore(model, 100_000).expect("a small model")
}

/// Asserts that the report of a complete search agrees with the oracle on state counts, verdicts and
/// the lengths of shortest paths.
pub fn compare<S, A>(report: &Report<S, A>, truth: &Exploration, what: &dyn Debug) {
    let by = format!("{} on {} threads, {what:?}", report.engine, report.threads);
    assert!(report.complete && report.cut.is_none(), "{by}");
    assert_eq!(report.distinct, truth.distinct, "{by}");
    assert_eq!(report.generated, truth.generated, "{by}");
    // Compares the depth exactly only if the engine takes shortest paths. On several threads,
    // stateright does not finish one level before the next, and a depth-first search takes detours.
    if SHORTEST.contains(&report.engine)
        && (report.threads == 1 || report.engine == Engine::Quorate)
    {
        assert_eq!(report.depth, truth.depth, "{by}");
    } else {
        assert!(report.depth >= truth.depth, "{by}");
    }
    let mut violated = false;
    for (property, (name, steps)) in report.properties.iter().zip(&truth.shown) {
        assert_eq!(property.name, *name);
        let always = property.expectation == Expectation::Always;
        let verdict = match (always, steps) {
            (true, None) => PropertyVerdict::Holds,
            (true, Some(_)) | (false, None) => PropertyVerdict::Violated,
            (false, Some(_)) => PropertyVerdict::Reached,
        };
        assert_eq!(property.verdict, verdict, "`{name}` by {by}");
        violated |= verdict == PropertyVerdict::Violated;
        let found = property.path.as_ref().map(|path| path.len() as u32);
        assert_eq!(found.is_some(), steps.is_some(), "`{name}` by {by}");
        if SHORTEST.contains(&report.engine) {
            assert_eq!(found, *steps, "`{name}` by {by}");
        }
    }
    assert_eq!(report.verdict, if violated { Verdict::Violated } else { Verdict::Holds }, "{by}");
}

/// Asserts that the coverage counts every generated state once, as the result of an action. Only the
/// initial states are missing, because no action leads to them.
pub fn compare_coverage<M>(model: &M, report: &Report<M::State, M::Action>, what: &dyn Debug)
where
    M: Model,
{
    let initial = model.init_states().into_iter().filter(|state| model.within_boundary(state));
    let taken: u64 = report.coverage.iter().map(|(_, times)| times).sum();
    let by = format!("{} on {} threads, {what:?}", report.engine, report.threads);
    assert_eq!(taken, report.generated - initial.count() as u64, "{by}");
}

/// Searches a model completely with every exhaustive engine, on 1, 2 and 4 threads, and compares each
/// report with the oracle.
pub fn assert_engines_agree<M>(model: &M, what: &dyn Debug)
where
    M: Model + Clone + Send + Sync + 'static,
    M::State: Clone + Eq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq + Send + Sync + 'static,
{
    assert_engines_agree_with(&oracle(model), &Arc::new(model.clone()), what);
}

/// Searches a model completely with every exhaustive engine, and compares each report with `truth`, the
/// result of the oracle.
pub fn assert_engines_agree_with<M>(truth: &Exploration, model: &Arc<M>, what: &dyn Debug)
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + Eq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq + Send + Sync + 'static,
{
    for options in exhaustive().filter(|options| !options.engine.is_ours()).chain(ours()) {
        let options = Options { keep_going: true, coverage: true, ..options };
        let report = checker::search(model, &options, &Watch::new()).expect("a report");
        assert_eq!(report.exact, options.exact);
        compare(&report, truth, what);
        if report.engine.is_ours() {
            compare_coverage(&**model, &report, what);
        }
    }
}

/// Searches an actor system completely with every exhaustive engine, and compares each report with
/// `truth`, the result of the oracle.
///
/// Quorate's engines explore the system in two ways: by whole states, like any other model, and as rows
/// of numbers. Both must find the same states, paths and reached bounds.
pub fn assert_engines_agree_on_system<P: Protocol>(
    truth: &Exploration,
    system: &Arc<System<P>>,
    what: &dyn Debug,
) {
    assert_engines_agree_with(truth, system, what);
    let bounds = system.bounds_reached();
    for options in ours() {
        let options = Options { keep_going: true, coverage: true, ..options };
        let report = checker::search_system(system, &options, &Watch::new()).expect("a report");
        // Expects that the report calls Quorate's breadth-first search exact even without the option `exact`,
        // because this search compares complete rows and not fingerprints.
        let is_by_rows = options.engine == Engine::Quorate;
        assert_eq!(report.exact, options.exact || is_by_rows);
        compare(&report, truth, &("by rows", what));
        compare_coverage(&**system, &report, &("by rows", what));
        assert_eq!(system.bounds_reached(), bounds, "by rows, {what:?}");
    }
    assert_walks_agree(system, truth, what);
}

/// Asserts that random walks find no more than the oracle does: at most its number of states, and no
/// path that is shorter than its shortest one.
fn assert_walks_agree<P: Protocol>(system: &Arc<System<P>>, truth: &Exploration, what: &dyn Debug) {
    for (threads, exact) in [(1, false), (2, true)] {
        let limits = Limits { states: Some(300), ..Limits::default() };
        let engine = Engine::QuorateSimulation;
        let coverage = true;
        let usual = Options::default();
        let options =
            Options { threads, exact, limits, keep_going: true, engine, coverage, ..usual };
        let by_rows = checker::search_system(system, &options, &Watch::new()).expect("a report");
        let whole = checker::search(system, &options, &Watch::new()).expect("a report");
        for report in [by_rows, whole] {
            assert!(!report.complete && report.cut == Some(Cut::States), "{what:?}");
            assert!(report.distinct <= truth.distinct, "{what:?}");
            // Expects fewer events than generated states, because no event leads to the initial states of the
            // walks.
            let taken: u64 = report.coverage.iter().map(|(_, times)| times).sum();
            assert!(taken < report.generated, "{what:?}");
            for (property, (_, steps)) in report.properties.iter().zip(&truth.shown) {
                let found = property.path.as_ref().map(|path| path.len() as u32);
                let is_possible = found.is_none() || steps.is_some() && found >= *steps;
                assert!(is_possible, "`{}`, {what:?}", property.name);
            }
        }
    }
}

/// Searches a system as rows of numbers, and returns the names of the bounds that prevented an event. The
/// system must not have been searched before, because it collects the bounds of all its searches.
pub fn reached_by_rows<P: Protocol>(system: &Arc<System<P>>) -> Vec<&'static str> {
    let options = Options { keep_going: true, coverage: true, ..Options::default() };
    checker::search_system(system, &options, &Watch::new()).expect("a report");
    system.bounds_reached()
}
