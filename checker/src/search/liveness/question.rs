//! Judges all goals of a protocol in one network, given the states in which the faults can end.

use rustc_hash::FxHashSet;

use super::analysis::{Analysis, Future, Outlook};
use super::graph::{Edge, Graph, Settings};
use super::handlers::Undecided;
use super::lasting_run::{AtRest, FinalNetwork, Lasting, Loop, Move};
use super::rest::{Cluster, Order};
use super::untyped_actors::GoalInfo;
use crate::search::spaces::interned::LocalStates;
use crate::system::Links;

/// Number of times that the distance which renumbering keeps is raised, if no loop repeats without renumbering.
const RETRIES: u8 = 2;

/// The states in which the faults end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Starts {
    /// Every reachable state.
    Any,
    /// States in which all follow one leader, which has this index if one is given.
    Led(Option<usize>),
}

/// A question about liveness: which network lasts, and from which states on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LivenessQuestion {
    /// Pairs of actors that reach each other.
    pub links: Links,
    /// Sets of actors that are down for ever, each as a bitmask. The verdict is the worst for any of these sets.
    pub down: Vec<u8>,
    /// The states in which the faults end.
    pub starts: Starts,
}

/// A run that misses a goal for ever. `W` is the way to the state in which the faults end.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Lasso<W> {
    /// The way to the state in which the faults end.
    pub way: W,
    /// The network from then on.
    pub network: FinalNetwork,
    /// Order within the first rest.
    pub order: Order,
    /// Events after the faults, including one pass through the loop.
    pub moves: Vec<Move>,
    /// The loop at the end of the events.
    pub repeats: Loop,
}

/// Verdict on one goal in one network.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct GoalReport<W> {
    /// The goal.
    pub goal: GoalInfo,
    /// The verdict.
    pub outlook: Outlook,
    /// Number of distinct states after the first rest, or after the goal's command.
    pub starts: u64,
    /// Number of distinct states that follow, including the starts.
    pub states: u64,
    /// Number of steps whose result depends on the order within the rest. Both results were explored.
    pub order_mattered: u64,
    /// A run that misses the goal, unless the goal is always reached or the verdict is open.
    pub lasso: Option<Lasso<W>>,
}

impl<W> GoalReport<W> {
    /// Converts the way to the state in which the faults end.
    pub fn map<V>(self, convert: impl FnOnce(W) -> V) -> GoalReport<V> {
        let GoalReport { goal, outlook, starts, states, order_mattered, lasso } = self;
        let lasso = lasso.map(|Lasso { way, network, order, moves, repeats }| Lasso {
            way: convert(way),
            network,
            order,
            moves,
            repeats,
        });
        GoalReport { goal, outlook, starts, states, order_mattered, lasso }
    }

    pub(super) fn undecided(goal: GoalInfo, reason: Undecided) -> Self {
        GoalReport {
            goal,
            outlook: Outlook::Undecided(reason),
            starts: 0,
            states: 0,
            order_mattered: 0,
            lasso: None,
        }
    }
}

/// One way in which the faults end.
#[derive(Clone, Copy)]
struct Beginning {
    /// Index of the local states.
    state: usize,
    down: u8,
    order: Order,
}

/// A question, and everything that is needed to answer it.
pub(super) struct Judge<'a> {
    pub(super) lasting: &'a Lasting<'a>,
    pub(super) states: &'a [LocalStates],
    pub(super) question: &'a LivenessQuestion,
    pub(super) settings: Settings<'a>,
}

impl<'a> Judge<'a> {
    /// Judges all goals. The way of a lasso is the index of its local states.
    pub(super) fn judge(mut self) -> Vec<GoalReport<usize>> {
        let mut judged = self.judge_once();
        for _ in 0..RETRIES {
            if judged.as_ref().is_err_and(|reason| *reason == Undecided::Unconfirmed) {
                self.settings.max_distance = self.settings.max_distance.saturating_add(1);
                judged = self.judge_once();
            }
        }
        let open = |reason: Undecided| {
            self.lasting
                .goals()
                .into_iter()
                .map(|goal| GoalReport::undecided(goal, reason.clone()))
                .collect()
        };
        judged.unwrap_or_else(open)
    }

    fn judge_once(&self) -> Result<Vec<GoalReport<usize>>, Undecided> {
        let mut cluster = Cluster::new(&*self.lasting.0, self.question.links);
        let (first, beginnings) = self.after_faults(&mut cluster, 0)?;
        let settled = Analysis::of(&first);
        let mut reports =
            vec![self.report(0, (&first, &settled), |start| (beginnings[start], Vec::new()))?];
        for (goal, info) in self.lasting.goals().into_iter().enumerate().skip(1) {
            reports.push(if info.has_command {
                let (graph, commands) =
                    self.after_command(&mut cluster, goal, (&first, &settled))?;
                self.report(goal, (&graph, &Analysis::of(&graph)), |start| {
                    let (node, command) = commands[start];
                    let (start, edges) = first.path_to(node);
                    (beginnings[start], timeouts(&edges).chain([command]).collect())
                })?
            } else {
                let (graph, beginnings) = self.after_faults(&mut cluster, goal)?;
                self.report(goal, (&graph, &Analysis::of(&graph)), |start| {
                    (beginnings[start], Vec::new())
                })?
            });
        }
        Ok(reports)
    }

    /// Builds the graph of a goal from the ends of the faults on, and returns it with the beginning of each start.
    fn after_faults(
        &self,
        cluster: &mut Cluster<'_>,
        goal: usize,
    ) -> Result<(Graph<'a>, Vec<Beginning>), Undecided> {
        let (mut graph, mut beginnings) = (Graph::new(goal, self.settings), Vec::new());
        // Many states become equal once an actor is down, or once the connections have broken.
        let (mut without_down, mut seen) = (FxHashSet::default(), FxHashSet::default());
        for (state, found) in self.states.iter().enumerate().filter(|(_, found)| self.is_led(found))
        {
            if let Some(cut) = self.settings.watch.stopped() {
                return Err(Undecided::Cut(cut));
            }
            let row = cluster.handlers.row(&found.locals);
            for &down in
                self.question.down.iter().filter(|down| !self.loses_connection(found, **down))
            {
                if down != 0
                    && !without_down.insert((cluster.without(&row, found.busy, down), down))
                {
                    continue;
                }
                for order in Order::BOTH {
                    let delivered = cluster.end_faults(&row, found.busy, down, order)?;
                    if !seen.insert((delivered, order as u8)) {
                        continue;
                    }
                    let (after, known) = (cluster.rest()?, graph.len());
                    graph.start(cluster, (&after, None), beginnings.len())?;
                    beginnings.extend((graph.len() > known).then_some(Beginning {
                        state,
                        down,
                        order,
                    }));
                }
            }
        }
        if beginnings.is_empty() {
            return Err(Undecided::NoStart);
        }
        graph.explore(cluster)?;
        Ok((graph, beginnings))
    }

    /// Whether the local states have the leader that the question needs, if it needs one.
    fn is_led(&self, found: &LocalStates) -> bool {
        let Starts::Led(wanted) = self.question.starts else { return true };
        self.lasting
            .0
            .leader(&found.locals)
            .is_some_and(|leader| wanted.is_none_or(|wanted| wanted == leader))
    }

    /// Whether a connection would break although its link stays, in a question that starts with a working cluster.
    fn loses_connection(&self, found: &LocalStates, down: u8) -> bool {
        let stays = |(one, other)| {
            self.question.links.has(one, other) && down & (1 << one | 1 << other) == 0
        };
        self.question.starts != Starts::Any
            && found.busy != Links::default()
            && found.busy.pairs().any(stays)
    }

    /// Builds the graph of a goal from its command on, which is sent in each state in which the first goal has settled.
    /// Returns the graph, and for each of its starts the node of the first graph and the command.
    fn after_command(
        &self,
        cluster: &mut Cluster<'_>,
        goal: usize,
        (first, analysis): (&Graph<'_>, &Analysis<'_>),
    ) -> Result<(Graph<'a>, Vec<(u32, Move)>), Undecided> {
        let (mut graph, mut commands, mut rows) =
            (Graph::new(goal, self.settings), Vec::new(), FxHashSet::default());
        let settled = (0..first.len() as u32)
            .filter(|node| analysis.futures[*node as usize] == Future::Settled);
        for node in settled.filter(|node| rows.insert(first.row(*node))) {
            for (slot, order) in
                (0..self.lasting.0.count()).flat_map(|slot| Order::BOTH.map(|order| (slot, order)))
            {
                let Some(after) = cluster.command(first.row(node), slot, goal, order)? else {
                    continue;
                };
                graph.start(cluster, (&after, None), commands.len())?;
                commands.push((node, Move::Command(slot, goal, order)));
            }
        }
        graph.explore(cluster)?;
        Ok((graph, commands))
    }

    /// Creates the report on a goal. `way` returns how a start of the graph is reached.
    fn report(
        &self,
        goal: usize,
        (graph, analysis): (&Graph<'_>, &Analysis<'_>),
        way: impl Fn(usize) -> (Beginning, Vec<Move>),
    ) -> Result<GoalReport<usize>, Undecided> {
        let outlook = analysis.outlook();
        let confirmed = |(start, edges): (usize, Vec<Edge>)| {
            let (beginning, mut moves) = way(start);
            moves.extend(timeouts(&edges));
            self.confirm(goal, beginning, moves)
        };
        let lasso = match outlook {
            Outlook::Always { .. } => None,
            _ => Some(
                analysis.lassos().into_iter().find_map(confirmed).ok_or(Undecided::Unconfirmed)?,
            ),
        };
        Ok(GoalReport {
            goal: self.lasting.goals()[goal],
            outlook,
            starts: graph.starts().count() as u64,
            states: graph.len() as u64,
            order_mattered: graph.order_mattered,
            lasso,
        })
    }

    /// Executes a run without renumbering. Returns `None` unless it ends with a loop that breaks the goal.
    fn confirm(
        &self,
        goal: usize,
        Beginning { state, down, order }: Beginning,
        moves: Vec<Move>,
    ) -> Option<Lasso<usize>> {
        let (found, network) =
            (&self.states[state], FinalNetwork { links: self.question.links, down });
        let mut run: Vec<AtRest> =
            vec![self.lasting.cut_parts(&found.locals, found.busy, network, order).ok()?];
        for event in &moves {
            run.push(self.lasting.next(run.last()?, *event).ok()??);
        }
        Some(Lasso {
            way: state,
            network,
            order,
            moves,
            repeats: self.lasting.find_loop(goal, &run)?,
        })
    }
}

fn timeouts(edges: &[Edge]) -> impl Iterator<Item = Move> {
    edges.iter().map(|edge| Move::Timeout(edge.actor.into(), edge.order))
}
