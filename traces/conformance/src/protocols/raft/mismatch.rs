//! Describes a line that no step explains: the reason, the fields that differ, and the nearest steps.

use base::sort::SharedSort;
use registry::compact;

use super::goal::Goal;
use super::kernel::{Disk, State, Step};
use super::labels;
use super::line::{Event, Kinds, Line, Message, Role};
use super::proposals::{wanted_commit, wanted_entry};
use super::run::{Path, Run, Stuck};
use super::survey::Shows;
use crate::cluster::servers::{Server, Servers};
use crate::lines::evidence::{ENTRIES_ARE_KEPT, ONE_VOTE, TERM_NEVER_DECREASES};
use crate::lines::spool::Place;
use crate::validation::protocol::{Mismatch, NearStep};
use crate::validation::search::{Outbox, Steps};
use base::fields::{Difference, differences};

/// Greatest number of near steps in a report. Each takes a sentence, and later ones are less near.
const NEAREST: usize = 3;

pub(super) fn describe(run: &mut Run<'_>, me: Server, place: Place, line: &Line) -> Mismatch {
    let stuck = run.explain(me, place, line, true).err().unwrap_or(Stuck::NoSteps);
    let (names, mut state, goal) = (run.names, *run.state(me), run.goal(me, line));
    let (name, peer) = (names.subject(me), line.envelope().map_or(me, |envelope| envelope.peer));
    let owner = if matches!(line.event, Event::Receive(_)) { peer } else { me };
    let broken = broken(run, me, line, &goal).filter(|_| stuck == Stuck::NoSteps);
    run.broken = match stuck {
        Stuck::OtherContent(_) => Some("log matching"),
        _ => broken.as_ref().map(|(invariant, _)| *invariant),
    };
    let reason = match stuck {
        Stuck::NotSaid => {
            format!("{} has not said this, nor anything stronger", names.subject(peer))
        }
        Stuck::OtherTerm(index) => {
            format!("the log of {} has no entry {index} of this term", names.subject(owner))
        }
        Stuck::OtherContent(index) => {
            format!("an earlier line shows entry {index} of this term with another content")
        }
        Stuck::OtherVoters => format!(
            "the line names the voters {}, but the log of {name} makes {} the voters",
            names.list(line.seen.voters.unwrap_or_default()),
            names.list(run.kernel.tree.branch(state.log).facts.members.voters)
        ),
        Stuck::NoSteps => {
            broken.map_or_else(|| no_step(&name, &state, line, &goal), |(_, reason)| reason)
        }
    };
    let own = goal.least_term.max(state.term);
    // A message without a term, such as a pre-vote, may come from any term.
    let received = line.envelope().map(|envelope| envelope.message.term()).filter(|term| *term > 0);
    match stuck {
        Stuck::NotSaid => Mismatch {
            reason,
            waits_for: Servers::only(peer),
            term: received.unwrap_or(u64::MAX),
            ..Mismatch::default()
        },
        Stuck::NoSteps => {
            state.is_down |= line.event == Event::Start;
            let nearest = nearest(run, me, state, &goal);
            if line.event == Event::Start {
                state = after_restart(run, state, &goal);
            }
            Mismatch {
                reason,
                fields: differing(run, &state, &goal),
                nearest,
                waits_for: waits_for(run, me, line, &goal),
                term: own,
            }
        }
        _ => Mismatch { reason, term: own, ..Mismatch::default() },
    }
}

/// Returns the state that comes nearest to the line of a start, without the volatile variables.
fn after_restart(run: &Run<'_>, state: State, goal: &Goal) -> State {
    let last = goal.seen.last.unwrap_or(0).max(state.disk.log.last);
    let commit = goal.seen.commit.unwrap_or(0).min(state.knew);
    let (term, vote) = match goal.seen.term.is_some_and(|term| term > state.disk.term) {
        true => (state.term, state.vote),
        false => (state.disk.term, state.disk.vote),
    };
    State {
        role: Role::Follower,
        term,
        vote,
        commit,
        log: run.kernel.tree.prefix(state.log, last),
        ..state
    }
}

fn differing(run: &Run<'_>, state: &State, goal: &Goal) -> Vec<Difference> {
    let [seen, model] =
        [goal.seen, labels::seen(&run.kernel, state)].map(|seen| labels::json(&seen, run.names));
    differences(&seen, &model)
}

/// Returns the value of a variable that a refused line is compared with. For a start, this is the promised one.
pub(super) fn value(run: &Run<'_>, me: Server, field: &str, refused: &Line) -> Option<(u64, u64)> {
    let state @ &State { term, vote, log, .. } = run.state(me);
    let Disk { term, vote, log } =
        if refused.event == Event::Start { state.disk } else { Disk { term, vote, log } };
    Some(match field {
        "current_term" => (term, 0),
        "voted_for" => (term, vote.map_or(u64::MAX, u64::from)),
        "role" => (state.role as u64, 0),
        "commit_index" => (state.commit, 0),
        _ => (run.kernel.tree.branch(log).term, log.last),
    })
}

fn no_step(name: &str, state: &State, line: &Line, goal: &Goal) -> String {
    match goal.says {
        _ if state.is_down && line.event != Event::Start => {
            format!("{name} has crashed, and no line has started it again")
        }
        Some((_, message)) if message.kind() != Kinds::NONE => {
            format!("no steps of the model let {name} send this message")
        }
        _ => format!("no steps of the model lead {name} from its previous line to this one"),
    }
}

/// Returns the invariant that a line breaks, and the reason.
fn broken(run: &Run<'_>, me: Server, line: &Line, goal: &Goal) -> Option<(&'static str, String)> {
    let (state @ State { disk, .. }, seen, name) =
        (run.state(me), &goal.seen, run.names.subject(me));
    if line.event != Event::Start {
        return broken_while_running(run, me, goal).filter(|_| !state.is_down);
    }
    let lost_vote = disk.vote.filter(|_| {
        seen.term == Some(disk.term) && seen.vote.is_some_and(|vote| vote != disk.vote)
    });
    if seen.term.is_some_and(|term| term < disk.term) {
        Some((
            TERM_NEVER_DECREASES,
            format!(
                "{name} has lost its term: its disk must have term {} or a later one",
                disk.term
            ),
        ))
    } else if let Some(promised) = lost_vote {
        Some((
            "votes are kept",
            format!(
                "{name} has lost its vote: it has voted for {} in term {}",
                run.names.subject(promised),
                disk.term
            ),
        ))
    } else {
        let reason = format!(
            "{name} has lost entries: its disk must have the log up to entry {}",
            disk.log.last
        );
        seen.last.is_some_and(|last| last < disk.log.last).then_some((ENTRIES_ARE_KEPT, reason))
    }
}

fn broken_while_running(run: &Run<'_>, me: Server, goal: &Goal) -> Option<(&'static str, String)> {
    let (state, seen, name) = (run.state(me), &goal.seen, run.names.subject(me));
    let vote = match goal.says {
        Some((to, Message::Vote { term })) if term == state.term => Some(Some(to)),
        _ => seen.vote.filter(|_| seen.term == Some(state.term)),
    };
    let term = goal.least_term.max(state.term);
    let is_elected =
        seen.role == Some(Role::Leader) && (state.role, state.term) != (Role::Leader, term);
    let rival = run.network.leaders(term, term).find(|(_, leader, _)| is_elected && *leader != me);
    if seen.term.is_some_and(|term| term < state.term) {
        Some((TERM_NEVER_DECREASES, format!("the term of {name} goes back from {}", state.term)))
    } else if let Some(earlier) = state.vote.filter(|_| vote.is_some_and(|vote| vote != state.vote))
    {
        Some((
            ONE_VOTE,
            format!(
                "{name} has already voted for {} in term {}",
                run.names.subject(earlier),
                state.term
            ),
        ))
    } else if let Some((_, rival, _)) = rival {
        Some((
            "election safety",
            format!("{} is the leader of term {term} already", run.names.subject(rival)),
        ))
    } else {
        // A server whose starts are not logged may have restarted, and forgotten its commit index.
        let goes_back = run.survey.servers[usize::from(me)].starts
            && seen.commit.is_some_and(|commit| commit < state.commit);
        goes_back.then(|| {
            (
                "commit index never decreases",
                format!("the commit index of {name} goes back from {}", state.commit),
            )
        })
    }
}

/// Returns the steps that would bring a server nearest to a goal, each with the reason why it does not explain the
/// line. Goes on for a few steps while they remove differences.
fn nearest(run: &mut Run<'_>, me: Server, mut state: State, goal: &Goal) -> Vec<NearStep> {
    let (mut before, mut near) = (String::new(), Vec::new());
    for _ in 0..NEAREST {
        let (mut steps, mut best) = (Vec::new(), None);
        run.proposals(me, false).0.propose(&Path::at(state), goal, &mut steps);
        run.proposals(me, true).0.propose(&Path::at(state), goal, &mut steps);
        near.clear();
        for step in steps {
            let (proposals, _) = run.proposals(me, false);
            let result =
                proposals.kernel.play(proposals.around, &state, step, None, &mut Outbox::new());
            let left = result.map(|after| differing(run, &after, goal));
            let (rank, fault) = match &left {
                Err(fault) => (
                    usize::from(matches!(step, Step::Learn(_))),
                    labels::fault(*fault, step, (&run.kernel, &state), run.names),
                ),
                Ok(left) => (2 + left.len(), remainder(run, (&state, step), left)),
            };
            if let (Ok(after), Ok(left)) = (result, &left)
                && left.len()
                    < best
                        .as_ref()
                        .map_or(differing(run, &state, goal).len(), |(count, _, _)| *count)
                && !state.is_down
            {
                best = Some((left.len(), after, step));
            }
            let one =
                NearStep { step: format!("{before}{}", labels::step(step, run.names)), fault };
            if near.iter().all(|(_, known): &(usize, NearStep)| known.step != one.step) {
                near.push((rank, one));
            }
        }
        let Some((_, after, step)) =
            best.filter(|(left, ..)| *left > 0 && near.iter().all(|(rank, _)| *rank > 0))
        else {
            break;
        };
        let mut further = Vec::new();
        run.proposals(me, false).0.propose(&Path::at(after), goal, &mut further);
        if further.is_empty() {
            break;
        }
        (state, before) = (after, format!("{before}{}, then ", labels::step(step, run.names)));
    }
    near.sort_cold_by_key(|(rank, _)| *rank);
    near.into_iter().map(|(_, step)| step).take(NEAREST).collect()
}

/// Describes why a possible step does not explain a line, after which these fields still differ.
fn remainder(run: &Run<'_>, (state, step): (&State, Step), left: &[Difference]) -> String {
    let own = (run.kernel.tree.branch(state.log).term, state.log.last);
    match step {
        Step::Deliver(_, Message::RequestVote { term, last_term, last })
            if term >= state.term && (last_term, last) < own =>
        {
            format!(
                "the model refuses the vote, because the server's own log, up to {}@{}, is more up to date",
                own.1, own.0
            )
        }
        _ if left.is_empty() => "the model does not send this message then".to_owned(),
        _ => {
            let values: Vec<_> = left
                .iter()
                .map(|one| format!("{} is {}", one.field, compact(&one.model)))
                .collect();
            format!("afterwards {}", values.join(", "))
        }
    }
}

/// Returns the servers whose further messages might explain a line.
fn waits_for(run: &Run<'_>, me: Server, line: &Line, goal: &Goal) -> Servers {
    let (state, seen, shown) =
        (run.state(me), &goal.seen, run.servers[usize::from(me)].inbox.shown);
    let (term, others) = (goal.least_term.max(state.term), run.names.all().without(me));
    let vote = match goal.says {
        Some((to, Message::Vote { .. })) => Some(Some(to)),
        _ => seen.vote,
    };
    let changes_vote =
        term == state.term && state.vote.is_some() && vote.is_some_and(|vote| vote != state.vote);
    if line.event == Event::Start
        || state.is_down
        || seen.term.is_some_and(|term| term < state.term)
    {
        return Servers::NONE;
    }
    if changes_vote {
        // Some libraries note their leader in place of their vote, and only its log shows that it leads.
        let may_note = run.survey.shows == Shows::OwnLines
            && !matches!(goal.says, Some((_, Message::Vote { .. })));
        let is_unseen = |leader: &Server| {
            run.network.reached[usize::from(*leader)].0 < term
                || run.kernel.belief.servers.contains(*leader)
        };
        return vote.flatten().filter(|leader| may_note && is_unseen(leader)).into_iter().collect();
    }
    let belief = &run.kernel.belief;
    if !belief.servers.is_empty() && !run.survey.changes.is_empty() {
        // Without entries, it is unknown who the voters are.
        return belief.servers;
    }
    let unless_shown =
        |kind, servers: Servers| if shown.has(kind) { Servers::NONE } else { servers.without(me) };
    let leader = run.network.leaders(term, term).next().map(|(_, leader, _)| leader);
    let voters = run.kernel.members(state).all();
    let (last, _) = wanted_entry(goal);
    let lacks = !goal.is_log_met(&run.kernel.tree, state.log)
        || last > state.log.last
        || wanted_commit(goal) > state.commit;
    match (vote.flatten().filter(|vote| *vote != me), leader) {
        (Some(candidate), _) if run.network.promises.get(candidate, term).asked.is_none() => {
            Servers::only(candidate)
        }
        _ if others.iter().all(|other| run.network.reached[usize::from(other)].0 < term)
            && term > state.term =>
        {
            others
        }
        (_, Some(leader)) if leader == me => unless_shown(
            Kinds::ACK,
            if wanted_commit(goal) > state.commit { voters } else { Servers::NONE },
        ),
        (_, Some(leader)) => {
            unless_shown(Kinds::APPEND, if lacks { Servers::only(leader) } else { Servers::NONE })
        }
        (None, None) if state.role == Role::Candidate || seen.role == Some(Role::Leader) => {
            unless_shown(Kinds::VOTE, voters)
        }
        (_, None) => unless_shown(Kinds::APPEND, if lacks { others } else { Servers::NONE }),
    }
}
