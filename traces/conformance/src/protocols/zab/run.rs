//! One pass over the logs: takes each server through its lines, and records what it has said.

use models::protocols::zab::single_step::{SeededBug, bug_named};
use registry::Describe;

use super::goal::{Goal, Histories};
use super::kernel::{Call, Kernel, Step, bugs_of};
use super::line::{Event, Line, Message, Seen, Standing, Zxid};
use super::proposals::Proposals;
use super::state::{Led, Network, Role, State};
use super::survey::Survey;
use crate::cluster::digests::Digests;
use crate::cluster::servers::{Names, Server, Servers};
use crate::lines::spool::Place;
use crate::validation::protocol::{Action, Setup, Stage, Usage};
use crate::validation::search::{self, Flaws};

/// The kinds of steps that the report counts.
const ACTIONS: [&str; 9] = [
    "propose an epoch",
    "promise",
    "synchronise",
    "establish",
    "propose",
    "accept",
    "commit",
    "deliver",
    "restart",
];

/// A state that a server may be in, with the steps since its last line. Its messages follow from its states.
pub(super) type Path = search::Path<State, Step, ()>;

/// The reason why a line is not explained.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Stuck {
    NotSaid(Server),
    NoSteps,
    /// The transaction has another content than in an earlier line.
    OtherContent(Zxid),
}

/// The messages, the states and the counts of steps at some moment.
pub(super) struct Checkpoint(Network, Vec<State>, [u64; ACTIONS.len()]);

/// The state of a pass.
pub(crate) struct Run<'a> {
    pub(super) survey: &'a Survey,
    pub(super) names: &'a Names,
    pub(super) kernel: Kernel,
    pub(super) network: Network,
    pub(super) states: Vec<State>,
    /// Number of explained lines of each server.
    pub(super) lines: Vec<u64>,
    pub(super) flaws: Flaws,
    /// The invariant that the line of the last mismatch breaks.
    pub(super) broken: Option<&'static str>,
    suspect: Option<SeededBug>,
    /// For each server whose last step was a synchronisation: its state if the step had the suspected bug, and the line
    /// of the step. Kept as long as no line tells the two states apart; an acknowledgement, for example, does not.
    flawed_states: Vec<Option<(State, Place)>>,
    digests: Digests,
    steps: [u64; ACTIONS.len()],
    /// Seeded bugs that would have changed a step; `None` if the pass does not look for them.
    exposed: Option<Vec<(SeededBug, Place)>>,
}

impl<'a> Run<'a> {
    pub(super) fn new(survey: &'a Survey, names: &'a Names, setup: Setup) -> Run<'a> {
        let servers = names.all().len();
        Run {
            survey,
            names,
            kernel: Kernel::new(servers as u8, survey.believed),
            network: Network::default(),
            states: vec![State::default(); servers],
            lines: vec![0; servers],
            flaws: Flaws::default(),
            broken: None,
            suspect: setup.suspect.and_then(bug_named),
            flawed_states: vec![None; servers],
            digests: Digests::default(),
            steps: [0; ACTIONS.len()],
            exposed: setup.measures_coverage.then(Vec::new),
        }
    }

    pub(super) fn state(&self, server: Server) -> &State {
        &self.states[usize::from(server)]
    }

    pub(super) fn histories(&self) -> Histories<'_> {
        Histories { tree: &self.kernel.tree, network: &self.network }
    }

    /// Returns the stage of a line. Each epoch has two stages: the second one is for the lines that leave it.
    pub(super) fn stage(&self, server: Server, line: Option<&Line>) -> Stage {
        let now = self.state(server).accepted;
        let epoch = line.map_or(now, |line| line.epoch().max(now));
        let ends = line.is_some_and(|line| {
            matches!(line.event, Event::Start | Event::Crash | Event::Election)
                || line.seen.role == Some(Standing::Looking)
        });
        Stage { term: 2 * epoch + u64::from(ends), is_leaving: ends || epoch > now }
    }

    pub(super) fn proposals(
        &mut self,
        me: Server,
        line: &Line,
        is_last_resort: bool,
    ) -> Proposals<'_> {
        Proposals {
            kernel: &mut self.kernel,
            network: &self.network,
            me,
            supporters: if let Event::Supported(named) = line.event {
                named
            } else {
                self.names.all()
            },
            bug: self.suspect.filter(|_| is_last_resort),
            restarts_unseen: !self.survey.servers[usize::from(me)].shows_promises,
        }
    }

    pub(super) fn goal(&self, me: Server, line: &Line) -> Goal {
        Goal::of(line, self.state(me).accepted, self.survey.believed)
    }

    /// Returns the state from which the steps for a line begin.
    pub(super) fn before(&self, me: Server, line: &Line) -> State {
        let state = *self.state(me);
        State {
            is_down: state.is_down || line.event == Event::Start && self.lines[usize::from(me)] > 0,
            ..state
        }
    }

    pub(super) fn explain(
        &mut self,
        me: Server,
        place: Place,
        line: &Line,
        is_last_resort: bool,
    ) -> Result<(), Stuck> {
        if let Event::Receive(from, message) = line.event
            && !self.has_said(from, message)
        {
            return Err(Stuck::NotSaid(from));
        }
        let goal = self.goal(me, line);
        let path = self.path_to(me, (&goal, place), line, is_last_resort).ok_or(Stuck::NoSteps)?;
        // A flawed step can give the same identifier to two transactions.
        for (zxid, digest) in line.digests.iter().filter(|_| self.flaws.and(path.flaws).steps == 0)
        {
            if !self.digests.agrees(zxid.epoch, zxid.counter, *digest) {
                return Err(Stuck::OtherContent(*zxid));
            }
        }
        self.flaws = self.flaws.and(path.flaws);
        self.flawed_states[usize::from(me)] = self.flawed_state(me, (&goal, place), &path);
        let afters = path.steps.iter().skip(1).map(|(before, _)| *before).chain([path.state]);
        for ((before, step), after) in path.steps.iter().zip(afters) {
            self.record(me, (place, &line.seen), (before, *step), after);
        }
        self.propose_unseen(me, place);
        self.states[usize::from(me)].is_down = line.event == Event::Crash;
        self.lines[usize::from(me)] += 1;
        Ok(())
    }

    /// Finds steps to the goal of a line. As a last resort, a restart may show that the last synchronisation was flawed.
    fn path_to(
        &mut self,
        me: Server,
        goal: (&Goal, Place),
        line: &Line,
        is_last_resort: bool,
    ) -> Option<Path> {
        let before = self.before(me, line);
        let flawed =
            self.flawed_states[usize::from(me)].filter(|_| is_last_resort && before.is_down);
        let flawed = flawed.map(|(state, place)| Path {
            flaws: Flaws { steps: 1, first: Some(place) },
            ..Path::at(State { is_down: true, ..state })
        });
        [Path::at(before)].into_iter().chain(flawed).find_map(|from| {
            let mut found = Vec::new();
            search::reach(
                &mut self.proposals(me, line, is_last_resort),
                &from,
                goal,
                false,
                &mut found,
            );
            found.pop()
        })
    }

    /// Returns the element of [`Run::flawed_states`] after `path` has explained a line.
    fn flawed_state(
        &mut self,
        me: Server,
        (goal, place): (&Goal, Place),
        path: &Path,
    ) -> Option<(State, Place)> {
        let bug = Some(self.suspect?);
        let flawed = match path.steps.last() {
            None | Some((_, Step::Restart)) => self.flawed_states[usize::from(me)],
            Some(&(ref state, Step::Synchronize { last, .. })) => {
                let call = Call { me, state, network: &self.network, bug };
                let flawed = self.kernel.play(call, Step::Synchronize { last, is_complete: false });
                flawed.ok().zip(Some(place))
            }
            Some(_) => None,
        };
        flawed.filter(|(state, _)| goal.is_met(self.histories(), state))
    }

    /// Returns whether a server has said a message, or a stronger one. Only the messages of leaders are checked,
    /// because those of followers count only as far as the followers have said them.
    fn has_said(&self, from: Server, message: Message) -> bool {
        let is_in = |zxid: Zxid, most: &dyn Fn(Led) -> u64| {
            let mut own = self.network.offers(zxid.epoch).filter(|(_, leader, _)| *leader == from);
            Some(zxid.epoch) <= self.survey.believed
                || own.any(|(.., led)| {
                    self.histories()
                        .index(led.history, zxid)
                        .is_some_and(|index| index <= most(led))
                })
        };
        self.survey.servers[usize::from(from)].lines == 0
            || match message {
                Message::NewEpoch(epoch) => self.network.leaders.contains_key(&(epoch, from)),
                Message::NewLeader(epoch) => self.network.offer(epoch, from).is_some(),
                Message::Propose(zxid) => is_in(zxid, &|led| led.history.last),
                Message::Commit(zxid) => is_in(zxid, &|led| led.delivered),
                Message::Ack(_) | Message::Other => true,
            }
    }

    /// Returns everything that steps change, so that they can be taken back.
    pub(super) fn checkpoint(&self) -> Checkpoint {
        Checkpoint(self.network.clone(), self.states.clone(), self.steps)
    }

    pub(super) fn restore(&mut self, checkpoint: Checkpoint) {
        Checkpoint(self.network, self.states, self.steps) = checkpoint;
    }

    /// Takes a step that no line shows. Returns whether it is possible.
    pub(super) fn take(&mut self, me: Server, place: Place, step: Step) -> bool {
        let before = *self.state(me);
        let after =
            self.kernel.play(Call { me, state: &before, network: &self.network, bug: None }, step);
        after
            .map(|after| self.record(me, (place, &Seen::default()), (&before, step), after))
            .is_ok()
    }

    /// Lets a leader whose log shows no proposals propose all transactions of its epoch that any log shows. They stay
    /// in its memory until its own lines show them on its disk.
    pub(super) fn propose_unseen(&mut self, me: Server, place: Place) {
        let (state, surveyed) = (self.state(me), &self.survey.servers[usize::from(me)]);
        let has_none = self.kernel.tree.branch(state.history).term < state.accepted;
        if state.role == Role::Established
            && has_none
            && !surveyed.shows_proposals
            && !surveyed.shows_promises
        {
            self.take(me, place, Step::Propose(self.survey.epoch(state.accepted).counter));
        }
    }

    /// Takes a step that leads to the line at `place`, which shows `seen`.
    fn record(
        &mut self,
        me: Server,
        (place, seen): (Place, &Seen),
        (before, step): (&State, Step),
        after: State,
    ) {
        for &bug in bugs_of(step) {
            let Some(exposed) = self
                .exposed
                .as_mut()
                .filter(|exposed| exposed.iter().all(|(known, _)| *known != bug))
            else {
                continue;
            };
            // A leader that counts wrongly does not wait for anybody.
            let counts_wrongly =
                matches!(bug, SeededBug::QuorumTooSmall | SeededBug::ServesTooEarly);
            let step = match step {
                Step::Synchronize { last, .. } if bug != SeededBug::NoTruncation => {
                    Step::Synchronize { last, is_complete: false }
                }
                Step::Establish(_) if counts_wrongly => Step::Establish(Servers::NONE),
                step => step,
            };
            let [correct, flawed] = [None, Some(bug)].map(|bug| {
                self.kernel.play(Call { me, state: before, network: &self.network, bug }, step)
            });
            let own = &self.survey.servers[usize::from(me)];
            // Logs in which most steps are hidden can be explained without the bug even if it has struck.
            let is_visible = match bug {
                SeededBug::NoTruncation | SeededBug::CounterNotReset => true,
                _ if !own.shows_promises => false,
                SeededBug::AcceptedEpochNotPersisted => seen.accepted.is_some(),
                SeededBug::CurrentEpochNotPersisted => seen.current.is_some(),
                SeededBug::HistoryNotPersisted => seen.last.is_some(),
                _ => counts_wrongly || own.shows_history,
            };
            exposed.extend((is_visible && flawed != correct).then_some((bug, place)));
        }
        let action = match step {
            Step::Lead(_) => Some(0),
            Step::Promise(..) => Some(1),
            Step::Synchronize { .. } => Some(2),
            Step::Establish(_) => Some(3),
            Step::Propose(_) => Some(4),
            Step::Accept(_) => Some(5),
            Step::Commit(_) => Some(6),
            Step::Deliver(_) => Some(7),
            Step::Restart => Some(8),
            Step::CountPromises | Step::Write(_) | Step::Look | Step::Believe(..) => None,
        };
        action.inspect(|action| self.steps[*action] += 1);
        self.network.record(me, before, &after);
        self.states[usize::from(me)] = after;
    }

    pub(super) fn usage(&self) -> Usage {
        let first =
            |name| self.exposed.iter().flatten().find(|(bug, _)| Some(*bug) == bug_named(name));
        let bugs = models::protocols::zab::Zab.bugs().iter().map(|bug| bug.name);
        let missing = self
            .names
            .all()
            .iter()
            .filter(|server| self.survey.servers[usize::from(*server)].lines == 0)
            .collect();
        let believed = self.survey.believed.map(|epoch| match self.survey.is_reconfigured {
 true => "`reconfig` changes the voters, so quorums were believed, and the logs only compared".to_owned(),
 false => format!("the logs begin in epoch {epoch}; up to it, they were only compared"),
});
        Usage {
            actions: ACTIONS
                .into_iter()
                .zip(self.steps)
                .map(|(name, steps)| Action { name, steps })
                .collect(),
            judged_steps: self.steps[1..8].iter().sum(),
            shown: bugs.filter_map(|name| Some((name, first(name)?.1))).collect(),
            occasions: 0,
            notes: believed.into_iter().collect(),
            why_inconclusive: (missing != Servers::NONE).then(|| {
                format!(
                    "there is no log of {}, whose steps had to be guessed",
                    self.names.list(missing)
                )
            }),
        }
    }
}
