//! Records the effects of an explained line: what is on the disk, and what the server has said. A promise counts as
//! said only if the server has made it in all states that it may be in, and only when its disk backs the promise.

use super::goal::implies;
use super::kernel::{State, Step, Surroundings};
use super::line::{Envelope, Event, Line, Message, Role};
use super::run::{Path, Run};
use super::survey::Sight;
use crate::cluster::log_tree::Term;
use crate::cluster::servers::Server;
use crate::lines::spool::Place;
use crate::validation::search::Outbox;

impl Run<'_> {
    /// Records the effects of a line whose states were found.
    pub(super) fn accept(&mut self, me: Server, place: Place, line: &Line) {
        self.tally.sight_of_line = Sight::of(line);
        self.accept_steps(me, place);
        self.tally.sight_of_line = Sight::default();
        let (index, survey) = (usize::from(me), self.survey);
        let persisted = match line.event {
            Event::Persist { vote, log } => Some((vote, log)),
            _ => None,
        };
        for Path { state, .. } in &mut self.servers[index].paths {
            if let Some(voters) =
                line.seen.voters.filter(|_| self.kernel.belief.entries_term == Term::MAX)
            {
                state.believed_voters = voters;
            }
            let is_elected_by_others =
                !state.believed_voters.is_empty() && state.believed_voters != survey.voters;
            self.tally.believes_voters |= state.role == Role::Leader && is_elected_by_others;
            if let Some((vote, log)) = persisted {
                state.write_log(&self.kernel.tree, log.unwrap_or(0));
                vote.then(|| state.write_vote());
            }
            state.is_down = line.event == Event::Crash;
        }
        match line.event {
            Event::Send(envelope) => self.send(me, envelope),
            Event::Receive(envelope) => self.probe_message(me, place, envelope),
            Event::Start | Event::Crash => {
                let own = &mut self.servers[index];
                (own.made, own.waiting, own.recent) = Default::default();
            }
            _ => {}
        }
        if persisted.is_some() || !survey.servers[index].persists {
            self.release(me, persisted.is_some());
        }
    }

    /// Counts the steps to the present states of a server, and records the messages that all of them have made.
    pub(super) fn accept_steps(&mut self, me: Server, place: Place) {
        let index = usize::from(me);
        let is_judged = self.state(me).term > self.kernel.belief.term;
        for (before, step) in std::mem::take(&mut self.servers[index].paths[0].steps) {
            self.tally.count(step, is_judged);
            if self.servers[index].paths.len() == 1 {
                // The server may have led and stepped down between two lines.
                self.network.record(&self.kernel.tree, me, [&before].into_iter());
            }
            let now = *self.state(me);
            match step {
                // The search has chosen this message, which the server may never have got.
                Step::Deliver(..) => continue,
                // A server that counts wrongly would now decide alone.
                Step::Timeout(_) => self.probe(me, place, now, Step::CountVotes),
                Step::Append(last) => self.probe(me, place, now, Step::Commit(last)),
                _ => {}
            }
            self.probe(me, place, before, step);
        }
        let own = &mut self.servers[index];
        let all: Outbox<_> = own.paths.iter().flat_map(|path| path.said.iter().copied()).collect();
        for (to, message) in all {
            if own
                .paths
                .iter()
                .all(|path| path.said.iter().any(|said| implies(*said, (to, message))))
            {
                own.made.add(me, to, message);
                if !self.survey.shown_sends(me).has(message.kind()) {
                    own.waiting.push((to, message));
                }
            }
        }
        for path in &mut own.paths {
            path.steps.clear();
            path.said.clear();
        }
        self.network.record(&self.kernel.tree, me, own.paths.iter().map(|path| &path.state));
    }

    fn send(&mut self, me: Server, envelope: Envelope) {
        let Envelope { peer: to, message, is_queued, number, .. } = envelope;
        if let Some(number) = number.filter(|_| self.survey.has_numbers) {
            self.numbered.insert((me, to, number), envelope);
        }
        let is_promise = !matches!(message, Message::Append { .. } | Message::Term { .. });
        // A message that was only queued has certainly left the server if it has arrived.
        let has_left = !is_queued
            || self.survey.arrived.covers(me, to, message)
            || !self.survey.shown_receives(to).has(message.kind());
        if is_promise && has_left {
            self.publish(me, (to, message));
        } else if let Message::Append { .. } = message {
            for path in &mut self.servers[usize::from(me)].paths {
                path.state.write_promise(&self.kernel.tree, (me, to), message);
            }
        }
    }

    /// Publishes the promises for which the log has no lines. With `only_written`, publishes as much of them as the
    /// disk backs, and lets the rest wait.
    fn release(&mut self, me: Server, only_written: bool) {
        for (to, message) in std::mem::take(&mut self.servers[usize::from(me)].waiting) {
            let (state, tree) = (*self.state(me), &self.kernel.tree);
            let backed = match message {
                _ if !only_written => Some(message),
                Message::Ack { term, index } => Some(Message::Ack {
                    term,
                    index: index.min(tree.common(state.disk.log, state.log).last),
                }),
                _ => ((state.disk.term, state.disk.vote) == (state.term, state.vote))
                    .then_some(message),
            };
            backed.inspect(|backed| self.publish(me, (to, *backed)));
            if backed != Some(message) {
                self.servers[usize::from(me)].waiting.push((to, message));
            }
        }
    }

    /// Lets a promise leave a server, whose disk then has to back it.
    pub(super) fn publish(&mut self, me: Server, (to, message): (Server, Message)) {
        for path in &mut self.servers[usize::from(me)].paths {
            path.state.write_promise(&self.kernel.tree, (me, to), message);
        }
        self.network.promises.add(me, to, message);
    }

    /// Finds the seeded bugs with which the server would handle a message differently.
    fn probe_message(&mut self, me: Server, place: Place, envelope: Envelope) {
        let (state, Some(Envelope { peer, message, .. })) =
            (*self.state(me), self.resolved(me, envelope))
        else {
            return;
        };
        match message {
            Message::Vote { .. } => self.probe(me, place, state, Step::CountVotes),
            Message::Ack { index, .. } => {
                self.probe(me, place, state, Step::Commit(index));
                self.probe(me, place, state, Step::Commit(state.log.last));
            }
            _ => self.probe(me, place, state, Step::Deliver(peer, message)),
        }
    }

    fn probe(&mut self, me: Server, place: Place, state: State, step: Step) {
        let around = Surroundings {
            me,
            network: &self.network,
            inbox: &self.servers[usize::from(me)].inbox,
        };
        self.tally.probe(&mut self.kernel, around, (self.survey, place), (state, step));
    }
}
