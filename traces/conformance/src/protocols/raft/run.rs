//! One pass over the logs: keeps the states that each server may be in, and takes them through its lines.

use models::protocols::raft::single_step::{SeededBug, bug_named};
use rustc_hash::FxHashMap;

use super::coverage::Tally;
use super::goal::Goal;
use super::kernel::{
    Belief, Disk, Inbox, Kernel, Network, Promises, State, Step, Surroundings, bugs_of,
};
use super::line::{Detail, Envelope, Event, Kinds, Line, Message, Role, Seen};
use super::proposals::Proposals;
use super::refusals::Position;
use super::survey::{Shows, Survey, after};
use crate::cluster::digests::Digests;
use crate::cluster::log_tree::{Index, Term};
use crate::cluster::servers::{Names, Server, Servers};
use crate::lines::spool::Place;
use crate::validation::protocol::{Setup, Stage};
use crate::validation::search::{self, Flaws};

/// Number of received messages that are kept for flawed steps. The search tries each of them, so it keeps only the
/// latest few.
const RECENT: usize = 4;

/// A state that a server may be in, with the steps and messages since its last line.
pub(super) type Path = search::Path<State, Step, (Server, Message)>;

/// The reason why a line is not explained.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Stuck {
    /// The sender has not said the message that the line receives.
    NotSaid,
    /// No steps lead to the variables of the line, or to its message.
    NoSteps,
    /// The entry with this index has another term in the log from which it comes.
    OtherTerm(Index),
    /// The entry with this index has another content than in earlier lines.
    OtherContent(Index),
    /// The line reports voters that are no configuration in the log.
    OtherVoters,
}

/// The state of a pass.
pub(crate) struct Run<'a> {
    pub(super) survey: &'a Survey,
    pub(super) names: &'a Names,
    pub(super) kernel: Kernel,
    pub(super) network: Network,
    pub(super) servers: Vec<Followed>,
    pub(super) tally: Tally,
    pub(super) suspect: Option<SeededBug>,
    pub(super) digests: Digests,
    /// The invariant that the line of the last mismatch breaks.
    pub(super) broken: Option<&'static str>,
    /// Sent messages by sender, receiver and number, if some lines receive a message by its number alone.
    pub(super) numbered: FxHashMap<(Server, Server, u64), Envelope>,
    /// A list that is used again for each line.
    spare: Vec<Path>,
}

/// One server.
pub(super) struct Followed {
    /// The states that the server may be in; the first one needs the fewest flawed steps.
    pub paths: Vec<Path>,
    pub inbox: Inbox,
    /// The latest messages that have arrived.
    pub recent: Vec<(Server, Message)>,
    /// Promises that steps have made since the last start, whether they have left the server or not.
    pub made: Promises,
    /// Promises that wait for the disk, of kinds for which the log has no lines.
    pub waiting: Vec<(Server, Message)>,
    /// Number of explained lines.
    pub lines: u64,
}

impl<'a> Run<'a> {
    pub(super) fn new(survey: &'a Survey, names: &'a Names, setup: Setup) -> Run<'a> {
        let belief = match setup.believed {
            Servers::NONE => survey.belief,
            servers => {
                Belief { entries_term: Term::MAX, last: Index::MAX, servers, ..survey.belief }
            }
        };
        let followed = |server| Followed {
            paths: vec![Path::at(State::default())],
            inbox: Inbox::showing(survey.shown_receives(server)),
            recent: Vec::new(),
            made: Promises::default(),
            waiting: Vec::new(),
            lines: 0,
        };
        Run {
            survey,
            names,
            kernel: match survey.active_voters.filter(|_| setup.variant == 1) {
                Some(voters) => Kernel::new(voters, belief, true),
                None => Kernel::new(survey.voters, belief, setup.variant == 0),
            },
            broken: None,
            network: Network::new(names.all().len()),
            servers: names.all().iter().map(followed).collect(),
            tally: Tally::new(setup.measures_coverage, setup.suspect.and_then(bug_named)),
            suspect: setup.suspect.and_then(bug_named),
            digests: Digests::default(),
            numbered: FxHashMap::default(),
            spare: Vec::new(),
        }
    }

    /// Returns the most likely state of a server.
    pub(super) fn state(&self, server: Server) -> &State {
        &self.servers[usize::from(server)].paths[0].state
    }

    pub(super) fn flaws(&self) -> Flaws {
        self.servers.iter().map(|server| server.paths[0].flaws).fold(Flaws::default(), Flaws::and)
    }

    pub(super) fn stage(&self, server: Server, line: Option<&Line>) -> Stage {
        let now = self.state(server).term;
        let term = line.map_or(now, |line| line.least_term().max(now));
        let steps_down = |line: &Line| {
            line.seen.role == Some(Role::Follower) && self.state(server).role != Role::Follower
        };
        let ends = line.is_some_and(|line| {
            matches!(line.event, Event::Start | Event::Crash) || steps_down(line)
        });
        // A server that crashes or steps down may have helped others before, so it waits for the lines of its term.
        let is_leaving = ends || term > now;
        let (state, seen) = (self.state(server), line.map_or(Seen::default(), |line| line.seen));
        // A line may show entries or commits that the server has got before it left its term.
        let has_grown = seen.last != Some(state.log.last)
            || seen.last_term != Some(self.kernel.tree.branch(state.log).term);
        let has_learned = state.role == Role::Follower && seen.commit > Some(state.commit);
        let earlier =
            seen.last_term.filter(|_| has_grown || has_learned).map(|of_log| of_log.max(now));
        let latest = term + Term::from(ends && term == now);
        Stage { term: earlier.filter(|_| term > now).unwrap_or(latest), is_leaving }
    }

    /// Returns the steps of a server. With `is_last_resort`, they may be guessed or flawed.
    pub(super) fn proposals(
        &mut self,
        me: Server,
        is_last_resort: bool,
    ) -> (Proposals<'_>, &[Path]) {
        let (own, surveyed) =
            (&self.servers[usize::from(me)], &self.survey.servers[usize::from(me)]);
        let proposals = Proposals {
            kernel: &mut self.kernel,
            around: Surroundings { me, network: &self.network, inbox: &own.inbox },
            changes: &self.survey.changes,
            recent: &own.recent,
            bug: self.suspect.filter(|_| is_last_resort),
            guesses: is_last_resort,
            has_conventions: self.survey.shows == Shows::OwnLines,
            restarts_unseen: !surveyed.starts && self.survey.shows > Shows::Votes,
            next_log: None,
            next_prev: None,
            next_start: after(&surveyed.starts_with, own.lines + 1),
        };
        (proposals, &own.paths)
    }

    /// Returns the conditions of a line, without a message that the server has made before.
    pub(super) fn goal(&self, me: Server, line: &Line) -> Goal {
        let mut goal = Goal::of(line, &self.kernel.belief);
        let is_made = |(to, message): (Server, Message)| match message {
            Message::Append { .. } => self.network.covers(me, to, message),
            Message::Term { .. } => false,
            // An acknowledgement of believed entries commits nothing, because they are not of the leader's term.
            Message::Ack { index, .. } if index <= self.kernel.belief.last => true,
            _ => {
                self.servers[usize::from(me)].made.covers(me, to, message)
                    || self.network.covers(me, to, message)
            }
        };
        if goal.says.is_some_and(is_made) {
            goal.says = goal.says.map(|(to, message)| (to, Message::Term { term: message.term() }));
        } else if let (Some((_, Message::Append { prev, .. })), Some(envelope), None) =
            (goal.says, line.envelope(), line.seen.last)
        {
            // The entries of a leader tell its possible states apart.
            let entry = line
                .entries
                .last()
                .map_or((prev, envelope.prev_term), |entry| (entry.index, entry.term));
            goal.has = (goal.least_term > self.kernel.belief.entries_term).then_some(entry);
        } else if let Some((_, Message::RequestVote { term, .. })) = goal.says
            && let Some((last, last_term)) = line.shown_log().filter(|_| term == goal.least_term)
        {
            // A request shows the log of a candidate, unless the line has a state that is later than the request.
            (goal.seen.last, goal.seen.last_term) = (Some(last), last_term.or(goal.seen.last_term));
        }
        goal
    }

    /// Explains a line. If that fails, the states of the server change at most by [`Run::vote_in_time`].
    pub(super) fn explain(
        &mut self,
        me: Server,
        place: Place,
        line: &Line,
        is_last_resort: bool,
    ) -> Result<(), Stuck> {
        if let Event::Receive(envelope) = line.event {
            self.receive(me, line, envelope)?;
        }
        self.vote_in_time(me, place, line);
        let (goal, mut found) = (self.goal(me, line), std::mem::take(&mut self.spare));
        found.clear();
        if self.stage(me, Some(line)).is_leaving {
            let (starts, is_start) =
                (self.before_leaving(me, place, line, is_last_resort), line.event == Event::Start);
            let (next_log, suspect) = (self.next_log(me), self.suspect);
            let (surveyed, lines) =
                (&self.survey.servers[usize::from(me)], self.servers[usize::from(me)].lines);
            let next_prev = after(&surveyed.first_prevs, lines);
            let mut steps =
                Proposals { next_log, next_prev, ..self.proposals(me, is_last_resort).0 };
            // A start that does not show the whole disk may hide a flaw that only a later line reveals.
            let hides_disk =
                line.seen.term.is_none() || line.seen.vote.is_none() || line.seen.last.is_none();
            if is_start {
                let is_of_disk =
                    |bug: &SeededBug| bugs_of(Step::Restart(Disk::default(), 0)).contains(bug);
                steps.bug = suspect.filter(|bug| is_of_disk(bug) && (hides_disk || is_last_resort));
            }
            starts.iter().for_each(|from| {
                search::reach(&mut steps, from, (&goal, place), is_start, &mut found)
            });
        } else {
            let (mut steps, starts) = self.proposals(me, is_last_resort);
            starts.iter().for_each(|from| {
                search::reach(&mut steps, from, (&goal, place), false, &mut found)
            });
        }
        search::prune(&mut found);
        let mut checked = self.check(me, line, &mut found);
        if let (Err(Stuck::OtherContent(index)), true) = (checked, is_last_resort)
            && self.overwrite(me, (place, index), &mut found[0])
        {
            checked = self.check(me, line, &mut found);
        }
        if checked.is_ok() {
            std::mem::swap(&mut self.servers[usize::from(me)].paths, &mut found);
            self.accept(me, place, line);
            self.servers[usize::from(me)].lines += 1;
        }
        self.spare = found;
        checked
    }

    /// Gives the vote that no state shows and a later line sends, before this line makes it impossible by a new term
    /// or new entries.
    fn vote_in_time(&mut self, me: Server, place: Place, line: &Line) {
        let (State { term, vote, log, is_down, .. }, grants) =
            (*self.state(me), &self.survey.servers[usize::from(me)].grants);
        let is_due = || {
            line.least_term() > term
                || !Goal::of(line, &self.kernel.belief).is_log_met(&self.kernel.tree, log)
        };
        let is_open = vote.is_none()
            && !is_down
            && line.event != Event::Start
            && line.seen.vote != Some(None);
        let Some(&candidate) = grants.get(&term).filter(|_| is_open && is_due()) else { return };
        let goal = Goal { says: Some((candidate, Message::Vote { term })), ..Goal::default() };
        let ((mut steps, paths), mut found) = (self.proposals(me, false), Vec::new());
        paths
            .iter()
            .for_each(|from| search::reach(&mut steps, from, (&goal, place), false, &mut found));
        if !found.is_empty() {
            self.servers[usize::from(me)].paths = found;
            self.accept_steps(me, place);
        }
    }

    /// Lets a leader with a suspected bug replace its entry at `index` by another one of its term. No variable changes
    /// then, so that the search does not look for this step.
    fn overwrite(&mut self, me: Server, (place, index): (Place, Index), path: &mut Path) -> bool {
        let step = Step::Append(path.state.log.last);
        let overwrites = self.suspect.is_some_and(|bug| bugs_of(step).contains(&bug))
            && path.state.role == Role::Leader
            && index > path.state.commit
            && self.network.leaders.contains_key(&(path.state.term, me));
        path.flaws =
            path.flaws.and(Flaws { steps: overwrites.into(), first: overwrites.then_some(place) });
        overwrites
    }

    /// Returns the message of a line, which may be that of the sender's line with the same number.
    pub(super) fn resolved(&self, me: Server, envelope: Envelope) -> Option<Envelope> {
        let is_shown = self.survey.shown_sends(envelope.peer) != Kinds::NONE;
        match envelope.number.filter(|_| envelope.detail == Detail::Unknown && is_shown) {
            Some(number) => self
                .numbered
                .get(&(envelope.peer, me, number))
                .map(|sent| Envelope { peer: envelope.peer, ..*sent }),
            None => Some(envelope),
        }
    }

    fn receive(&mut self, me: Server, line: &Line, envelope: Envelope) -> Result<(), Stuck> {
        let Envelope { peer: from, message, commit, detail, .. } =
            self.resolved(me, envelope).ok_or(Stuck::NotSaid)?;
        let goal = Goal {
            says: Some((me, message)),
            least_term: message.term(),
            knows: commit,
            ..Goal::default()
        };
        let Goal { says, knows, .. } = goal.without_believed(&self.kernel.belief);
        let said = says.map_or(message, |(_, said)| said);
        let is_harmless =
            matches!(said, Message::Ack { index, .. } if index <= self.kernel.belief.last);
        let is_said = (is_harmless || self.network.covers(from, me, said))
            && knows <= self.network.reached[usize::from(from)].1;
        if !is_said && !self.kernel.believes(from, said) {
            return Err(Stuck::NotSaid);
        }
        let term = message.term();
        let repeated = (detail == Detail::EntriesRefused && self.survey.shows == Shows::OwnLines)
            .then(|| self.survey.refusals.repeated(from, term, self.furthest(me, term, line)));
        let own = &mut self.servers[usize::from(me)];
        own.inbox.add(from, me, message);
        if let Some(index) = repeated.flatten() {
            own.inbox.add(from, me, Message::Ack { term, index });
        }
        own.inbox.commit = own.inbox.commit.max(commit);
        if own.recent.last() != Some(&(from, said)) {
            own.recent.drain(..own.recent.len().saturating_sub(RECENT - 1));
            own.recent.push((from, said));
        }
        Ok(())
    }

    /// Returns how far the followers of `me` in this term can be when it writes this line.
    fn furthest(&self, me: Server, term: Term, line: &Line) -> Position {
        let states = || self.servers[usize::from(me)].paths.iter().map(|path| path.state);
        let leads = |state: State| (state.role, state.term) == (Role::Leader, term);
        if !states().all(leads) || term <= self.kernel.belief.entries_term {
            return Position { last: Index::MAX, commit: Index::MAX };
        }
        let shows_appends = self.survey.shown_sends(me).has(Kinds::APPEND);
        let sent = states().map(|state| state.log.last).max().filter(|_| shows_appends);
        // Earlier leaders may have told a follower more about their own entries.
        let inherited = states().map(|state| match self.kernel.tree.branch(state.log) {
            branch if branch.term == term => branch.facts.inherited,
            _ => state.log.last,
        });
        Position {
            last: line.seen.last.or(sent).unwrap_or(Index::MAX),
            commit: inherited.fold(line.seen.commit.unwrap_or(Index::MAX), Index::max),
        }
    }

    /// Returns the end of the log in the next line of a server that shows it.
    fn next_log(&self, me: Server) -> Option<(Index, Option<Term>)> {
        let (surveyed, lines) =
            (&self.survey.servers[usize::from(me)], self.servers[usize::from(me)].lines);
        after(&surveyed.next_logs, lines).filter(|_| !(surveyed.persists && surveyed.shows_log))
    }

    /// Returns the states that a server may be in just before it leaves its term or crashes. Steps that no line has
    /// needed so far become impossible then, so each of them adds a possible state.
    fn before_leaving(
        &mut self,
        me: Server,
        place: Place,
        line: &Line,
        is_last_resort: bool,
    ) -> Vec<Path> {
        let is_restart = line.event == Event::Start && self.servers[usize::from(me)].lines > 0;
        if self.survey.shows <= Shows::Votes && !is_restart {
            // Entries are believed at any time, so none has to come in this term.
            return self.servers[usize::from(me)].paths.clone();
        }
        let shown = line.shown_log();
        let mut goals: Vec<_> =
            if shown.is_none() { self.next_log(me) } else { shown.filter(|_| is_restart) }
                .map(Goal::log)
                .into_iter()
                .collect();
        let own = &self.servers[usize::from(me)];
        if shown.is_none() {
            let latest = own.recent.iter().rev().find_map(|(from, message)| match *message {
                Message::Append { term, prev, last, .. } if last > prev => {
                    Some((*from, Message::Ack { term, index: last }))
                }
                _ => None,
            });
            // Heartbeats may have pushed the last entries out of `recent`.
            let term = own.paths[0].state.term;
            let arrived = self.network.leaders(term, term).filter_map(|(_, leader, led)| {
                let stored = own
                    .paths
                    .iter()
                    .map(|path| self.kernel.tree.common(path.state.log, led.log).last)
                    .max()?;
                let index = own.inbox.limits(leader, term, stored).1;
                (stored < index && index < Index::MAX)
                    .then_some((leader, Message::Ack { term, index }))
            });
            goals.extend(
                latest
                    .into_iter()
                    .chain(arrived)
                    .map(|says| Goal { says: Some(says), ..Goal::default() }),
            );
        }
        let state = own.paths[0].state;
        if state.role == Role::Leader
            && line.seen.commit.is_none()
            && own.inbox.shown.has(Kinds::ACK)
        {
            // A leader may have committed entries of which it has told nobody.
            let stored = self
                .names
                .all()
                .iter()
                .filter_map(|other| own.inbox.promises.get(other, state.term).stored);
            goals.extend(
                stored
                    .filter(|index| *index > state.commit)
                    .map(|knows| Goal { knows, ..Goal::default() }),
            );
        }
        let (mut steps, paths) = self.proposals(me, is_last_resort);
        let mut starts = paths.to_vec();
        for from in paths.iter().filter(|path| !path.state.is_down) {
            goals.iter().for_each(|goal| {
                search::reach(&mut steps, from, (goal, place), false, &mut starts)
            });
            if steps.restarts_unseen && shown.is_none() && from.state.log != from.state.disk.log {
                let down = Path { state: State { is_down: true, ..from.state }, ..from.clone() };
                search::reach(&mut steps, &down, (&Goal::default(), place), false, &mut starts);
            }
        }
        search::prune(&mut starts);
        for path in &mut starts {
            steps.acknowledge_log(path);
            path.state.is_down |= is_restart;
        }
        starts
    }
}
