//! Steps of other servers that no log shows, and that a line needs. For example, a leader may send entries and crash
//! before its own write-ahead log has them; only the logs of its followers then show that it has appended them.

use super::goal::Goal;
use super::kernel::State;
use super::line::{Event, Kinds, Line, Message, Role, Seen};
use super::proposals::{wanted_commit, wanted_entry};
use super::run::Run;
use super::survey;
use crate::cluster::log_tree::Term;
use crate::cluster::servers::Server;
use crate::lines::spool::Place;
use crate::validation::search;

/// Lets one server say something that the next line of `server` may need. Returns whether that was possible.
pub(super) fn help(run: &mut Run<'_>, server: Server, next: &[Option<(Place, Line)>]) -> bool {
    let Some((place, line)) = &next[usize::from(server)] else { return false };
    for (helper, message) in needs(run, server, line) {
        let shown = run.survey.shown_sends(helper);
        let is_hidden = if message.kind() == Kinds::NONE {
            shown == Kinds::NONE
        } else {
            !shown.has(message.kind())
        };

        let own_next = next[usize::from(helper)].as_ref().map(|(_, line)| line);
        let goal = Goal { says: Some((server, message)), ..Goal::default() }
            .without_believed(&run.kernel.belief);
        let message = goal.says.map_or(message, |(_, said)| said);
        if helper == server || !is_hidden || run.network.covers(helper, server, message) {
            continue;
        }
        let (mut found, survey) = (Vec::new(), run.survey);
        let (mut steps, paths) = run.proposals(helper, false);
        // A server that enters a later term can no longer get the entries of earlier ones, which its next line may show.
        let seen = own_next.map_or(Seen::default(), |line| line.seen);
        let earlier = seen.last.zip(seen.last_term).filter(|(_, term)| *term < message.term());
        let with_log =
            earlier.map(|(last, term)| Goal { says: goal.says, ..Goal::log((last, Some(term))) });
        let (surveyed, last) = (&survey.servers[usize::from(helper)], paths[0].state.log.last);
        let replaces =
            surveyed.shows_log && !surveyed.shows_last_term && message.kind() == Kinds::ACK;
        let as_long =
            replaces.then(|| Goal { says: goal.says, ..Goal::log((last, Some(message.term()))) });
        for goal in with_log.iter().chain(&as_long).chain([&goal]) {
            if found.is_empty() {
                paths.iter().for_each(|from| {
                    search::reach(&mut steps, from, (goal, *place), false, &mut found)
                });
            }
        }
        found.retain(|path| is_unseen(run, helper, (&path.state, message), own_next));
        if !found.is_empty() {
            run.servers[usize::from(helper)].paths = found;
            run.accept_steps(helper, *place);
            if !matches!(message, Message::Append { .. } | Message::Term { .. }) {
                // A candidate's request is as strong as its log, whatever the line needs.
                let asked = run.servers[usize::from(helper)].made.get(helper, message.term()).asked;
                let request = |(last_term, last)| Message::RequestVote {
                    term: message.term(),
                    last_term,
                    last,
                };
                let strongest =
                    asked.filter(|_| message.kind() == Kinds::REQUEST).map_or(message, request);
                run.publish(helper, (server, strongest));
            }
            if run.network.covers(helper, server, message) {
                return true;
            }
        }
    }
    false
}

/// Returns the messages with which a line might be explained, each with its sender.
fn needs(run: &Run<'_>, me: Server, line: &Line) -> Vec<(Server, Message)> {
    if let Event::Receive(envelope) = line.event
        && !run.network.covers(envelope.peer, me, envelope.message)
    {
        return vec![(envelope.peer, envelope.message)];
    }
    let (goal, state) = (run.goal(me, line), run.state(me));
    let (term, (last, entry_term), commit) =
        (goal.least_term.max(state.term), wanted_entry(&goal), wanted_commit(&goal));
    let voters = run
        .kernel
        .members(state)
        .all()
        .union(run.kernel.tree.branch(state.log).facts.members.all());
    let from_voters = |message| voters.iter().map(move |voter| (voter, message));
    let candidates = |term| {
        run.names
            .all()
            .iter()
            .filter(move |other| run.network.promises.get(*other, term).asked.is_some())
    };
    let entries =
        |term, commit| Message::Append { term, prev: 0, last, commit, is_snapshot: false };
    let mut needs = Vec::new();
    if let Some(Some(candidate)) = goal.seen.vote {
        needs.push((candidate, Message::RequestVote { term, last_term: 0, last: 0 }));
    }
    let has_other_leader =
        |term| run.network.leaders(term, term).any(|(_, leader, _)| leader != me);
    // The term in which the server may have won an election.
    let won = if goal.seen.role == Some(Role::Leader) { term } else { entry_term.unwrap_or(term) };
    if state.role == Role::Leader {
        let term = state.term;
        let first_own = run.kernel.tree.branch(state.log).facts.inherited + 1;
        needs.extend(
            from_voters(Message::Ack { term, index: commit.max(first_own) })
                .filter(|_| commit > state.commit),
        );
    } else if (state.role, state.term) == (Role::Candidate, won) && !has_other_leader(won) {
        needs.extend(from_voters(Message::Vote { term: won }));
    }
    if !run.servers[usize::from(me)].inbox.shown.has(Kinds::APPEND) {
        let lacks_entries = !goal.is_log_met(&run.kernel.tree, state.log) || last > state.log.last;
        for term in [entry_term.unwrap_or(state.term).max(state.term), term] {
            needs.extend(
                candidates(term).filter(|_| lacks_entries).map(|leader| (leader, entries(term, 0))),
            );
        }
        let latest = run.network.leaders.range(..=(term, Server::MAX)).rev().take(2);
        let leaders = latest.filter(|_| commit > state.commit).map(|(leader, _)| *leader);
        needs.extend(leaders.map(|(term, leader)| (leader, Message::heartbeat(term, commit))));
    }
    needs
}

/// Returns whether a server can get into a state without a trace in its log, whose next line is `next`.
fn is_unseen(
    run: &Run<'_>,
    server: Server,
    (after, message): (&State, Message),
    next: Option<&Line>,
) -> bool {
    let (before, surveyed) = (run.state(server), &run.survey.servers[usize::from(server)]);
    let seen = next.map_or(Seen::default(), |line| line.seen);
    let is_later = |term: Term| next.is_some_and(|line| line.least_term() > term);
    let steps_down = after.role == Role::Leader && seen.role == Some(Role::Follower);
    let leaves = steps_down
        || is_later(after.term)
        || next.is_none_or(|line| matches!(line.event, Event::Start | Event::Crash));
    // A disk has every vote that was sent, unless a later term has replaced the vote before it was written.
    let has_voted = (after.term, after.vote) != (before.term, before.vote);
    let is_written = match message {
        Message::RequestVote { .. } | Message::Vote { .. } => {
            !surveyed.persists || is_later(after.term)
        }
        Message::Ack { .. } => !(surveyed.persists && surveyed.shows_log),
        Message::Append { .. } | Message::Term { .. } => true,
    };
    let is_vote_unseen = is_later(after.term)
        || !surveyed.persists && seen.term.is_none_or(|term| term >= after.term);
    let is_shown = (seen.last, seen.last_term)
        == (Some(after.log.last), Some(run.kernel.tree.branch(after.log).term));
    // A restart may take entries and the commit index away before the next line.
    let forgets =
        leaves && (!surveyed.starts || next.is_none_or(|line| line.event == Event::Start));
    let is_shorter = seen.last.is_some_and(|last| last < after.log.last);
    // The length of a log does not show that its last entries were replaced.
    let is_replaced = !surveyed.shows_last_term
        && (after.term, after.role, after.log.last) == (before.term, before.role, before.log.last);
    let is_log_unseen = is_replaced
        || !surveyed.shows_log
        || after.role == Role::Leader && leaves && (forgets || !is_shorter);
    let position = run.servers[usize::from(server)].lines;
    let next_start = survey::after(&surveyed.starts_with, position);
    // A message leaves a server only when its term is on the disk.
    let is_term_kept =
        survey::after(&surveyed.starts_in, position).is_none_or(|term| term >= message.term());
    let is_kept = after.disk.log == before.disk.log
        || next_start.is_none_or(|last| last >= after.disk.log.last);
    surveyed.has_lines()
        && is_written
        && is_kept
        && is_term_kept
        && (!has_voted
            || is_vote_unseen && (leaves || seen.vote.is_none_or(|vote| vote == after.vote)))
        && (after.log == before.log || is_log_unseen || is_shown)
        && (forgets || seen.commit.is_none_or(|commit| commit >= after.commit))
}
