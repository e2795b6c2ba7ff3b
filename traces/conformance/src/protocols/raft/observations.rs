//! Translates between the lines of the model, and what servers say about elections.

use super::line::{Detail, Envelope, Event, Line, Message, Role, Seen};
use crate::cluster::servers::Servers;
use crate::error::Error;
use crate::lines::observation::{Answer, End, Kind, Observation};
use crate::lines::observed_cluster::Cluster;
use crate::logs::Logs;
use crate::text_logs::Numbers;

/// Returns why logs get no verdict after an operator has made a member the only voter.
pub(super) fn forced(member: &str, place: &str) -> String {
    format!(
        "{member} was started with --force-new-cluster ({place}), which drops the other members without their consent"
    )
}

/// Makes the lines of a text log that shows terms and votes.
pub(super) fn with_votes(cluster: &Cluster, logs: &mut Logs<'_>) -> Result<(), Error> {
    for (author, lines) in &cluster.logs {
        let (mut names_voters, mut voters) = (false, None);
        for (index, seen) in lines.iter().enumerate() {
            if seen.kind == Kind::Forced {
                logs.obstacle =
                    Some(forced(&cluster.subject(*author), &logs.location(seen.place).to_string()));
            }
            let numbers = &mut Numbers(&cluster.glossary, &mut logs.names);
            let mut made = lines_of(seen, numbers)?;
            names_voters |= matches!(seen.kind, Kind::Voters(_));
            if seen.kind == Kind::Candidate && !names_voters {
                let asked = voters_of(&lines[index..], cluster, numbers)?
                    .filter(|asked| Some(*asked) != voters);
                made.splice(
                    ..0,
                    asked.map(|_| {
                        Line::new(Event::State, Seen { voters: asked, ..Seen::default() })
                    }),
                );
                voters = asked.or(voters);
            }
            // The first line with a term says where the log begins.
            if made.is_empty()
                && seen.term.is_some()
                && lines[..index].iter().rev().all(|line| line.term.is_none())
            {
                made.push(Line::new(Event::State, Seen { term: seen.term, ..Seen::default() }));
            }
            logs.push_observed(cluster, seen, made)?;
        }
    }
    Ok(())
}

/// Returns the voters of the candidate of the first line, who asks all of them.
fn voters_of(
    lines: &[Observation],
    cluster: &Cluster,
    numbers: &mut Numbers<'_>,
) -> Result<Option<Servers>, Error> {
    let (me, campaign) =
        (lines[0].author, lines[1..].iter().take_while(|line| line.kind.role().is_none()));
    let asked =
        campaign.filter(|line| matches!(line.kind, Kind::Asks { .. })).filter_map(|line| line.peer);
    let voters: Servers = asked.chain([me]).map(|id| numbers.of(id)).collect::<Result<_, _>>()?;
    let is_alone = matches!(lines, [_, vote, win, ..] if vote.peer == Some(me) && win.leader() == Some(me))
        && cluster.lines().all(|line| line.peer.unwrap_or(line.author) == me);
    Ok((voters.len() > 1 || is_alone).then_some(voters))
}

/// Makes the lines about leaders, for a system whose votes are not logged or follow other rules than the model's.
pub(super) fn without_votes(cluster: &Cluster, logs: &mut Logs<'_>) -> Result<(), Error> {
    for seen in cluster.lines() {
        let (role, term) = match seen.kind {
            Kind::Leader { .. } if seen.term.is_some() && !seen.is_guessed => {
                (Role::Leader, seen.term)
            }
            Kind::Follower => (Role::Follower, None),
            _ => continue,
        };
        let line = Line::new(Event::State, Seen { role: Some(role), term, ..Seen::default() });
        logs.push_observed(cluster, seen, vec![line])?;
    }
    logs.is_compared &= cluster.lines().any(|line| line.leader().is_some() && line.term.is_some());
    Ok(())
}

fn lines_of(line: &Observation, numbers: &mut Numbers<'_>) -> Result<Vec<Line>, Error> {
    let (term, plain) = (line.term.unwrap_or(0), Seen { term: line.term, ..Seen::default() });
    let with = |log: Option<End>| Seen {
        last_term: log.map(|log| log.0),
        last: log.map(|log| log.1),
        ..plain
    };
    let state = |role| vec![Line::new(Event::State, Seen { role: Some(role), ..plain })];
    let request = |(last_term, last)| Message::RequestVote { term, last_term, last };
    let mut envelope = |message, is_queued| {
        let peer = numbers.of(line.peer.unwrap_or(line.author))?;
        Ok::<_, Error>(Envelope { is_queued, ..Envelope::new(peer, message, Detail::Whole) })
    };
    Ok(match line.kind {
        Kind::Starts { log, .. } => {
            vec![Line::new(Event::Start, Seen { role: Some(Role::Follower), ..with(log) })]
        }
        Kind::Follower => state(Role::Follower),
        Kind::Candidate => state(Role::Candidate),
        Kind::Leader { .. } => state(Role::Leader),
        Kind::Voters(set) => vec![Line::new(
            Event::State,
            Seen { voters: Some(numbers.of_set(Some(set))?), ..plain },
        )],
        Kind::Asks { is_pre: false, log: Some(log) } => {
            vec![Line::new(Event::Send(envelope(request(log), true)?), with(Some(log)))]
        }
        Kind::Hears { is_pre: false, is_granted: true } if line.peer == Some(line.author) => {
            state(Role::Candidate)
        }
        Kind::Hears { is_pre: false, is_granted: true } => {
            vec![Line::new(
                Event::Receive(envelope(Message::Vote { term }, false)?),
                Seen { role: Some(Role::Candidate), ..plain },
            )]
        }
        Kind::Answers { is_pre: false, answer, logs: Some((own, theirs)), vote }
            if answer != Answer::HasLeader =>
        {
            let (asked, granted) =
                (envelope(request(theirs), false)?, envelope(Message::Vote { term }, true)?);
            let (seen, vote) = (with(Some(own)), vote.map(|vote| numbers.of(vote)).transpose()?);
            let mut lines =
                vec![Line::new(Event::Receive(asked), Seen { vote: Some(vote), ..seen })];
            lines
                .extend((answer == Answer::Granted).then(|| Line::new(Event::Send(granted), seen)));
            lines
        }
        _ => Vec::new(),
    })
}

/// Returns the role and the message that a line shows.
pub(super) fn observe(line: &Line) -> [Option<Observation>; 2] {
    let role = match (line.event, line.seen.role) {
        (Event::Start, _) => Some(Kind::START),
        (Event::Crash, _) => Some(Kind::Stops),
        (_, Some(Role::Follower)) => Some(Kind::Follower),
        (_, Some(Role::Candidate)) => Some(Kind::Candidate),
        (_, Some(Role::Leader)) => Some(Kind::Leader { supporters: None }),
        (_, None) => None,
    };
    let message = line.envelope().and_then(|envelope| {
        let is_granted = matches!(envelope.message, Message::Vote { .. });
        let kind = match (line.event, envelope.message) {
            (Event::Send(_), Message::RequestVote { .. }) => {
                Kind::Asks { is_pre: false, log: None }
            }
            _ if !is_granted && envelope.detail != Detail::VoteRefused => return None,
            (Event::Receive(_), _) => Kind::Hears { is_pre: false, is_granted },
            _ => {
                let answer = match line.seen.vote {
                    _ if is_granted => Answer::Granted,
                    Some(Some(_)) => Answer::HasVoted,
                    _ => Answer::Refused,
                };
                Kind::Answers { is_pre: false, answer, logs: None, vote: None }
            }
        };
        Some(kind.seen().about(u32::from(envelope.peer)).in_term(envelope.message.term()))
    });
    [role.map(|role| role.seen().in_term(line.seen.term)), message]
}
