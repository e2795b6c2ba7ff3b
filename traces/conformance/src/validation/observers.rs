//! Further passes over logs that are judged already: they find where entries were committed, and collect the lines
//! that the explorer shows.

use std::collections::VecDeque;

use base::sort::SharedSort;

use crate::cluster::servers::{Server, Servers};
use crate::error::Error;
use crate::lines::spool::Place;
use crate::report::{Commit, Excerpt, Knowledge, ShownLine, ShownMessage, Snapshot};
use crate::validation::judge::Case;
use crate::validation::protocol::{Protocol, Run, Setup};
use crate::validation::schedule::Order;

/// Number of lines of an excerpt, and the greatest one if it reaches back to an earlier line.
const EXCERPT: usize = 200;
const LONGEST: usize = 1000;

/// Finds the lines at which the servers commit some entries, which are given as pairs of version and index. Returns
/// them, and the line at which the latest of these entries is committed.
pub(crate) fn commits<P: Protocol>(
    case: &Case<'_, P>,
    setup: Setup,
    entries: &[(u64, u64)],
) -> Result<(Vec<Commit>, Option<Place>), Error> {
    let commit = |&(version, index)| (Commit { version, index, known: Vec::new() }, Servers::NONE);
    let mut commits: Vec<_> = entries.iter().map(commit).collect();
    let mut latest = None;
    case.pass((setup, Order::Greedy), &mut |run, server, place, _| {
        for (commit, knowing) in &mut commits {
            if !knowing.contains(server) && run.committed(server) >= commit.index {
                latest = if knowing.is_empty() { Some(place) } else { latest };
                *knowing = knowing.with(server);
                let (name, term) =
                    (case.logs.names.of(server).to_owned(), run.stage(server, None).term);
                commit.known.push(Knowledge { server: name, term, at: case.location(place) });
            }
        }
    })?;
    Ok((commits.into_iter().map(|(commit, _)| commit).collect(), latest))
}

/// Returns the lines up to the line `focus`, with the states after them. Without a focus, returns the first lines.
pub(crate) fn excerpt<P: Protocol>(
    case: &Case<'_, P>,
    setup: Setup,
    focus: Option<Place>,
    earlier: Option<Place>,
) -> Result<Excerpt, Error> {
    let in_turns = excerpt_in(case, (setup, Order::Turns(focus)), focus, earlier)?;
    let end = in_turns.lines.last().map(|line| line.at.clone());
    // The search for hidden steps depends on the order, and has reached the focus only in the greedy one for sure.
    match focus.is_none_or(|focus| end == Some(case.location(focus))) {
        true => Ok(in_turns),
        false => excerpt_in(case, (setup, Order::Greedy), focus, earlier),
    }
}

/// Returns the line before a refused `focus` in the log of its server, and any other `focus` as it is. Other servers
/// may go on for long after a refusal, and their lines would fill the excerpt.
fn last_to_show<P: Protocol>(
    case: &Case<'_, P>,
    how: (Setup, Order),
    focus: Option<Place>,
) -> Result<Option<Place>, Error> {
    let mut latest = vec![None; case.logs.names.all().len()];
    let pass =
        case.pass(how, &mut |_, server, place, _| latest[usize::from(server)] = Some(place))?;
    let refused = pass
        .next
        .iter()
        .position(|next| next.as_ref().is_some_and(|(place, _)| Some(*place) == focus));
    Ok(refused.and_then(|server| latest[server]).or(focus))
}

fn excerpt_in<P: Protocol>(
    case: &Case<'_, P>,
    (setup, order): (Setup, Order),
    focus: Option<Place>,
    earlier: Option<Place>,
) -> Result<Excerpt, Error> {
    // Finds the lines in a pass of their own, because pictures of the states after all lines would take too long.
    let (mut window, mut before, mut is_complete) = (VecDeque::new(), 0, false);
    let is_sequence = case.logs.is_one_sequence();
    let end = if is_sequence { focus } else { last_to_show(case, (setup, order), focus)? };
    case.pass((setup, order), &mut |_, _, place, _| {
        if is_complete || is_sequence && focus.is_some_and(|focus| place > focus) {
            return;
        }
        window.push_back(place);
        while window.len() > if window.front() == earlier.as_ref() { LONGEST } else { EXCERPT } {
            window.pop_front();
            before += 1;
        }
        is_complete = end.map_or(window.len() == EXCERPT, |end| place == end);
    })?;
    let mut servers: Vec<Server> = case.logs.names.all().iter().collect();
    servers.sort_cold_by_key(|server| case.logs.names.of(*server));
    let snapshot = |run: &P::Run<'_>| Snapshot {
        fields: servers.iter().map(|server| run.fields(*server)).collect(),
        picture: run.picture(&servers),
    };
    let shown =
        |run: &P::Run<'_>, server: Server, place: Place, line: &P::Line, is_refused: bool| {
            let name = |server| case.logs.names.of(server).to_owned();
            let message = run.passage(line).map(|passage| {
                let (from, to) =
                    if passage.is_sent { (server, passage.peer) } else { (passage.peer, server) };
                ShownMessage {
                    from: name(from),
                    to: name(to),
                    kind: passage.kind,
                    label: passage.label,
                }
            });
            let (at, label, after) = (case.location(place), run.label(line), snapshot(run));
            ShownLine { at, server: name(server), label, message, is_refused, after }
        };
    let (mut initial, mut lines, mut seen) = (snapshot(&case.begin(setup)), Vec::new(), 0);
    let pass = case.pass((setup, order), &mut |run, server, place, line| {
        if window.get(lines.len()) == Some(&place) && seen >= before {
            lines.push(shown(run, server, place, line, false));
        } else if !(is_sequence && focus.is_some_and(|focus| place > focus)) {
            seen += 1;
            if seen == before {
                initial = snapshot(run);
            }
        }
    })?;
    for (server, next) in (0..).zip(&pass.next) {
        if let Some((place, line)) = next.as_ref().filter(|(place, _)| Some(*place) == focus) {
            let after = lines.last().map_or(&initial, |last: &ShownLine| &last.after).clone();
            lines.push(ShownLine { after, ..shown(&pass.run, server, *place, line, true) });
        }
    }
    let servers = servers.iter().map(|server| case.logs.names.of(*server).to_owned()).collect();
    Ok(Excerpt { servers, before, initial, lines })
}
