//! Collects the lines that the explorer shows, each with the state of the model after it.

use std::collections::VecDeque;

use conformance::{Error, Logs, Order, Pass, Place, Server, Setup};

use crate::passes::Passes;
use crate::report::{Excerpt, ShownLine, ShownMessage, Snapshot};

/// Number of lines of an excerpt. Each has a picture of all servers, so more would make the page heavy.
const USUAL_LINES: usize = 200;

/// Greatest number of lines of an excerpt that reaches back to the line which the refused one contradicts.
const MOST_LINES: usize = 1000;

/// Returns the lines up to the line `focus`, with the states after them. Without a focus, returns the first lines.
pub(crate) fn around(
    passes: &Passes<'_>,
    setup: Setup,
    focus: Option<Place>,
    earlier: Option<Place>,
) -> Result<Excerpt, Error> {
    let in_order = |order| Request { passes, setup, order, focus, earlier }.excerpt();
    let in_turns = in_order(Order::Turns(focus))?;
    let end = in_turns.lines.last().map(|line| line.at.clone());
    // The search for hidden steps depends on the order, and has reached the focus only in the greedy one for sure.
    match focus.is_none_or(|focus| end == Some(passes.logs.location(focus))) {
        true => Ok(in_turns),
        false => in_order(Order::Greedy),
    }
}

/// The lines that are wanted, and the passes that lead to them.
struct Request<'a> {
    passes: &'a Passes<'a>,
    setup: Setup,
    order: Order,
    focus: Option<Place>,
    /// The line that the focus contradicts.
    earlier: Option<Place>,
}

impl Request<'_> {
    fn excerpt(&self) -> Result<Excerpt, Error> {
        let (logs, end_of_file) = (self.passes.logs, self.end_of_file());
        let (window, before) = self.window()?;
        let mut servers: Vec<Server> = logs.names.all().iter().collect();
        servers.sort_by_key(|server| logs.names.of(*server));
        let snapshot = |pass: &dyn Pass| Snapshot {
            fields: servers.iter().map(|server| pass.fields(*server)).collect(),
            picture: pass.picture(&servers),
        };
        let mut pass = self.passes.case.begin(self.setup, self.order)?;
        let mut initial = snapshot(&*pass);
        let (mut lines, mut seen) = (Vec::new(), 0);
        pass.explain(&mut |pass, server, place| {
            if seen >= before && window.get(lines.len()) == Some(&place) {
                lines.push(shown(logs, pass, server, place, snapshot(pass)));
            } else if end_of_file.is_none_or(|end| place <= end) {
                seen += 1;
                if seen == before {
                    initial = snapshot(pass);
                }
            }
        })?;
        for server in logs.names.all().iter() {
            if let Some(place) = pass.place(server).filter(|place| Some(*place) == self.focus) {
                let after = lines.last().map_or(&initial, |last| &last.after).clone();
                lines.push(ShownLine {
                    is_refused: true,
                    ..shown(logs, &*pass, server, place, after)
                });
            }
        }
        let servers = servers.iter().map(|server| logs.names.of(*server).to_owned()).collect();
        Ok(Excerpt { servers, before, initial, lines })
    }

    /// Returns the last line that counts, if all servers take turns in one file.
    fn end_of_file(&self) -> Option<Place> {
        self.focus.filter(|_| self.passes.logs.is_one_sequence())
    }

    /// Returns the lines to show, and the number of those before them. They are found in a pass of their own, because
    /// pictures of the states after all lines would take too long.
    fn window(&self) -> Result<(VecDeque<Place>, u64), Error> {
        let (end, end_of_file) = (self.last_to_show()?, self.end_of_file());
        let (mut window, mut before, mut is_complete) = (VecDeque::new(), 0, false);
        self.passes.run(self.setup, self.order, &mut |_, _, place| {
            if is_complete || end_of_file.is_some_and(|end| place > end) {
                return;
            }
            window.push_back(place);
            while window.len()
                > if window.front() == self.earlier.as_ref() { MOST_LINES } else { USUAL_LINES }
            {
                window.pop_front();
                before += 1;
            }
            is_complete = end.map_or(window.len() == USUAL_LINES, |end| place == end);
        })?;
        Ok((window, before))
    }

    /// Returns the line before a refused focus in the log of its server, and any other focus as it is. Other servers
    /// may go on for long after a refusal, and their lines would fill the excerpt.
    fn last_to_show(&self) -> Result<Option<Place>, Error> {
        let logs = self.passes.logs;
        if self.focus.is_none() || logs.is_one_sequence() {
            return Ok(self.focus);
        }
        let mut latest = vec![None; logs.names.all().len()];
        let pass = self.passes.run(self.setup, self.order, &mut |_, server, place| {
            latest[usize::from(server)] = Some(place)
        })?;
        let refused = logs.names.all().iter().find(|server| pass.place(*server) == self.focus);
        Ok(refused.and_then(|server| latest[usize::from(server)]).or(self.focus))
    }
}

/// Describes the next line of a server, which is at `place`.
fn shown(
    logs: &Logs<'_>,
    pass: &dyn Pass,
    server: Server,
    place: Place,
    after: Snapshot,
) -> ShownLine {
    let name = |server| logs.names.of(server).to_owned();
    let message = pass.passage(server).map(|passage| {
        let (from, to) =
            if passage.is_sent { (server, passage.peer) } else { (passage.peer, server) };
        ShownMessage { from: name(from), to: name(to), kind: passage.kind, label: passage.label }
    });
    ShownLine {
        at: logs.location(place),
        server: name(server),
        label: pass.label(server),
        message,
        is_refused: false,
        after,
    }
}
