//! Finds out how much of the model some logs have used: which kinds of steps, and which seeded bugs would have changed
//! something that the lines show.

use models::protocols::raft::single_step::{SeededBug, bug_named};
use registry::Describe;

use super::kernel::{Belief, Disk, Kernel, State, Step, Surroundings, bugs_of};
use super::line::{Kinds, Message};
use super::survey::{Shows, Sight, Survey};
use crate::cluster::log_tree::Term;
use crate::cluster::servers::Server;
use crate::validation::protocol::{Action, Usage};
use crate::validation::search::Outbox;

use crate::lines::spool::Place;

/// The kinds of steps that the report counts.
const ACTIONS: [&str; 10] = [
    "election timeout",
    "vote",
    "become leader",
    "append",
    "store entries",
    "commit",
    "learn of a commit",
    "change members",
    "step down",
    "restart",
];

/// In logs of nothing but elections, later steps rarely expose a further bug, and probing them takes a tenth of the time.
const PROBED_ELECTION_STEPS: u64 = 5000;

/// Counts for the coverage.
#[derive(Default)]
pub(super) struct Tally {
    /// Whether a server has led other voters than the first ones, although no entry shows the change.
    pub believes_voters: bool,
    /// The variables that the current line shows.
    pub sight_of_line: Sight,
    steps: [u64; ACTIONS.len()],
    judged_steps: u64,
    /// Seeded bugs that would have changed a step; `None` if the pass does not look for them.
    exposed: Option<Vec<(SeededBug, Place)>>,
    /// The suspected bug, with the number of steps that it would have changed.
    suspect: Option<(SeededBug, u64)>,
}

impl Tally {
    pub(super) fn new(looks_for_bugs: bool, suspect: Option<SeededBug>) -> Tally {
        Tally {
            exposed: looks_for_bugs.then(Vec::new),
            suspect: suspect.map(|bug| (bug, 0)),
            ..Tally::default()
        }
    }

    /// Counts a step. `is_judged` is false in the terms whose messages are believed.
    pub(super) fn count(&mut self, step: Step, is_judged: bool) {
        let (action, needs_others) = match step {
            Step::Timeout(_) => (0, false),
            Step::Deliver(_, Message::RequestVote { .. }) => (1, true),
            Step::CountVotes => (2, true),
            Step::Append(_) => (3, true),
            Step::Deliver(_, Message::Append { prev, last, .. }) => {
                (if last > prev { 4 } else { 6 }, true)
            }
            Step::Commit(_) => (5, true),
            Step::Learn(_) => (6, false),
            Step::Change(_) => (7, true),
            Step::Resign => (8, false),
            Step::Restart(..) => (9, false),
            Step::Deliver(..)
            | Step::Apply
            | Step::Believe(..)
            | Step::NoteLeader(_)
            | Step::Cut(..) => return,
        };
        self.steps[action] += 1;
        self.judged_steps += u64::from(is_judged && needs_others);
    }

    /// Notes the seeded bugs with which a step from a state would have another result.
    pub(super) fn probe(
        &mut self,
        kernel: &mut Kernel,
        around: Surroundings<'_>,
        (survey, place): (&Survey, Place),
        (state, step): (State, Step),
    ) {
        let has_seen_enough = survey.shows <= Shows::Votes
            && self.judged_steps > PROBED_ELECTION_STEPS
            && !matches!(step, Step::Restart(..));
        if state.term <= kernel.belief.term || has_seen_enough {
            return;
        }
        let step = if let Step::Restart(found, _) = step { Step::Restart(found, 0) } else { step };
        let mut correct = None;
        for &bug in bugs_of(step) {
            let is_new = self
                .exposed
                .as_ref()
                .is_some_and(|exposed| exposed.iter().all(|(known, _)| *known != bug));
            if !is_new && self.suspect.is_none_or(|(suspect, _)| suspect != bug) {
                continue;
            }
            let flawed_step = match (step, bug) {
                // These bugs lose the last entry that the server has promised.
                (
                    Step::Restart(found, _),
                    SeededBug::AcknowledgesBeforeSync | SeededBug::CountsItselfBeforeSync,
                ) => {
                    let log =
                        kernel.tree.prefix(state.disk.log, state.disk.log.last.saturating_sub(1));
                    if log == state.disk.log {
                        continue;
                    }
                    Step::Restart(Disk { log, ..found }, 0)
                }
                _ => step,
            };
            let mut result = |step, bug| {
                let mut said = Outbox::new();
                let after = kernel.play(around, &state, step, bug, &mut said).ok()?;
                Some((after.role, after.term, after.vote, after.log, after.commit, said))
            };
            let flawed = result(flawed_step, Some(bug));
            if flawed.is_none() || flawed == *correct.get_or_insert_with(|| result(step, None)) {
                continue;
            }
            self.suspect.iter_mut().for_each(|(_, occasions)| *occasions += 1);
            let (sight, sends) = self.sight(survey, around.me, step);
            let [flawed, correct] = [flawed, correct.clone().flatten()].map(|result| {
                let unchanged =
                    || (state.role, state.term, state.vote, state.log, state.commit, Outbox::new());
                let (role, term, vote, log, commit, mut said) = result.unwrap_or_else(unchanged);
                said.retain(|(_, message)| sends.has(message.kind()));
                let of_election = (
                    sight.role.then_some(role),
                    sight.term.then_some(term),
                    sight.vote.then_some(vote),
                );
                (of_election, sight.log.then_some(log), sight.commit.then_some(commit), said)
            });
            if flawed != correct {
                self.exposed.iter_mut().for_each(|exposed| exposed.push((bug, place)));
            }
        }
    }

    /// Returns the variables and the sent messages by which the logs would tell a flawed step from a correct one.
    fn sight(&self, survey: &Survey, me: Server, step: Step) -> (Sight, Kinds) {
        let (own, sends) = (survey.servers[usize::from(me)].sight, survey.shown_sends(me));
        // A wrong count passes if the others could have agreed unseen.
        let shows_quorum = |kind, shows: fn(Sight) -> bool| {
            let mut all = (0..).zip(&survey.servers).filter(|(_, one)| one.has_lines());
            survey.shown_receives(me).has(kind)
                || all.all(|(server, one)| shows(one.sight) || survey.shown_sends(server).has(kind))
        };
        let replicates = sends.has(Kinds::APPEND);
        let sight = match step {
            // By a later line, the server may have got back what it has lost.
            Step::Restart(..) => self.sight_of_line,
            Step::CountVotes if shows_quorum(Kinds::VOTE, |one| one.vote) => {
                Sight { role: own.role || replicates, ..own }
            }
            Step::Commit(_) if shows_quorum(Kinds::ACK, |one| one.log) => {
                Sight { commit: own.commit || replicates, ..own }
            }
            Step::CountVotes | Step::Commit(_) => return Default::default(),
            // Only its payload tells an overwritten entry from the new one.
            Step::Append(_) if !survey.has_payloads => return Default::default(),
            _ => own,
        };
        match survey.belief.entries_term {
            Term::MAX => (Sight { log: false, commit: false, ..sight }, sends),
            _ => (sight, sends),
        }
    }

    pub(super) fn usage(&self, survey: &Survey, belief: &Belief) -> Usage {
        let first =
            |name| self.exposed.iter().flatten().find(|(bug, _)| Some(*bug) == bug_named(name));
        let names = models::protocols::raft::Raft.bugs().iter().map(|bug| bug.name);
        let is_set_up = belief.term == 1 && !survey.begins_late;
        let notes = [
            (belief.term > 0 && !is_set_up).then(|| {
                format!(
                    "the logs begin in term {0}; up to it, they were only compared",
                    belief.term
                )
            }),
            (belief.entries_term == Term::MAX).then(|| {
                "only terms, votes and elections were judged; entries and commits were believed"
                    .to_owned()
            }),
            (self.believes_voters && survey.shows == Shows::Votes).then(|| "the voters change, which was believed; only entries show that the old voters have agreed".to_owned()),
survey
                .has_prevotes
                .then(|| "pre-votes change no variable, and were not judged".to_owned()),
        ];
        let why = "the voters change, and only entries can show that the old voters have agreed; \
                     give logs with entries, such as write-ahead logs";
        Usage {
            actions: ACTIONS
                .into_iter()
                .zip(self.steps)
                .map(|(name, steps)| Action { name, steps })
                .collect(),
            judged_steps: self.judged_steps,
            occasions: self.suspect.map_or(0, |(_, occasions)| occasions),
            shown: names.filter_map(|name| Some((name, first(name)?.1))).collect(),
            notes: match survey.shows {
                Shows::Leaders => {
                    vec!["in this format, the model checks only election safety".to_owned()]
                }
                _ => notes.into_iter().flatten().collect(),
            },
            why_inconclusive: (self.believes_voters && survey.shows > Shows::Votes)
                .then(|| why.to_owned()),
        }
    }
}
