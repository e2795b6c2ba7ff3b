//! Merges the logs of the servers without a clock. A message that was said can be delivered at any later time, so
//! progress of one server never blocks another. Therefore each server goes on until it needs a message that was not
//! said yet, and a line is refused only when no server can go on.

use std::io;

use base::pace::STEPS_BETWEEN_STOPS;
use base::sort::SharedSort;
use registry::Picture;
use serde::de::DeserializeOwned;

use crate::cluster::servers::{Server, Servers};
use crate::lines::evidence::Cuts;
use crate::lines::spool::{Cursor, Place};
use crate::logs::{Logs, Stop};
use crate::validation::protocol::{Mismatch, Passage, Run, Stage, Usage};
use crate::validation::search::Flaws;

/// One pass over the logs, without the types of its protocol.
pub trait Pass {
    /// Explains as many lines as possible. `observer` sees each line after it was explained, while it still counts
    /// as the next line of its server.
    ///
    /// # Errors
    /// The temporary file with the lines cannot be read.
    fn explain(&mut self, observer: &mut dyn FnMut(&dyn Pass, Server, Place)) -> io::Result<()>;

    /// Returns the line that has ended the pass; `None` if all lines are explained.
    fn blocked(&mut self) -> Option<Blocked>;

    /// Returns the number of explained lines of each server.
    fn explained(&self) -> &[u64];

    /// Returns whether the caller has ended the pass early.
    fn is_stopped(&self) -> bool;

    /// Returns the flawed steps that the lines so far have needed.
    fn flaws(&self) -> Flaws;

    /// Returns how much of the model the lines so far have used.
    fn usage(&self) -> Usage;

    /// Returns the place of a server's next line; `None` after its last one.
    fn place(&self, server: Server) -> Option<Place>;

    /// Describes a server's next line in a few words; empty after its last one.
    fn label(&self, server: Server) -> String;

    /// Returns the message that a server's next line sends or receives.
    fn passage(&self, server: Server) -> Option<Passage>;

    /// Returns the term or epoch of a server.
    fn term(&self, server: Server) -> u64;

    /// Returns the index up to which a server knows that entries are committed.
    fn committed(&self, server: Server) -> u64;

    /// Returns the variables of a server as pairs of name and value; `None` while the server is down.
    fn fields(&self, server: Server) -> Option<Vec<(String, String)>>;

    /// Returns a picture of these servers for the explorer.
    fn picture(&self, servers: &[Server]) -> Picture;
}

/// Sees each line after it was explained.
type Observer<'a, S> = &'a mut dyn FnMut(&S, Server, Place);

/// The order in which servers go on, where several can.
#[derive(Clone, Copy, PartialEq)]
pub enum Order {
    /// Each server goes as far as it can, which is fastest.
    Greedy,
    /// The servers take turns, which is nearer to what happened. The place is that of the line in focus, at which logs
    /// that are one sequence end.
    Turns(Option<Place>),
}

/// When a line gets its turn.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Turn {
    /// The server knows of fewer commits than that of the line in focus, which is next. It goes on first, because the
    /// picture after that line must have all that the server can have told a client by then.
    CatchingUp,
    /// The lines follow each other by their numbers.
    Usual,
}

/// The state of a [`Pass`] of one protocol: the model `R`, and the next line `L` of each server.
pub(crate) struct Schedule<'a, R, L> {
    pub(crate) run: R,
    /// The next line of each server; `None` after its last one.
    next: Vec<Option<(Place, L)>>,
    /// Number of explained lines of each server.
    explained: Vec<u64>,
    is_stopped: bool,
    cursors: Vec<Cursor<'a>>,
    logged: Servers,
    is_one_sequence: bool,
    end_together: bool,
    order: Order,
    attempts: u64,
    stop: Stop<'a>,
}

/// A line at which a server cannot go on.
pub struct Blocked {
    /// The server of the line.
    pub server: Server,
    /// The place of the line.
    pub place: Place,
    /// The reason why no step explains the line.
    pub mismatch: Mismatch,
    /// The invariant that the line breaks; `None` if the model only has no such step.
    pub invariant: Option<&'static str>,
    /// Servers whose logs are missing or have ended, and whose messages might explain the line.
    pub lacks: Servers,
}

impl<'a, R: Run<L>, L: DeserializeOwned> Schedule<'a, R, L> {
    /// Returns a pass before its first line.
    pub(crate) fn new(logs: &'a Logs<'a>, run: R, order: Order) -> io::Result<Self> {
        let mut cursors: Vec<_> =
            logs.names.all().iter().map(|server| logs.spool.cursor(server)).collect();
        let next = cursors.iter_mut().map(Cursor::next).collect::<Result<Vec<_>, _>>()?;
        let is_one_sequence = logs.is_one_sequence();
        Ok(Schedule {
            run,
            explained: vec![0; next.len()],
            next,
            is_stopped: false,
            cursors,
            logged: logs.logged(),
            is_one_sequence,
            end_together: is_one_sequence && logs.cuts == Cuts::None,
            order,
            attempts: 0,
            stop: logs.stop,
        })
    }

    /// Explains as many lines as possible.
    pub(crate) fn finish(&mut self, observer: Observer<'_, Self>) -> io::Result<()> {
        while !self.is_stopped && (self.within_terms(observer)? || self.one_further(observer)?) {}
        Ok(())
    }

    /// Lets each server go on until it is blocked or would leave its term. Returns whether a line was explained.
    fn within_terms(&mut self, observer: Observer<'_, Self>) -> io::Result<bool> {
        if self.order != Order::Greedy {
            return self.next_turn(observer);
        }
        let mut has_progress = false;
        for server in self.logged.iter() {
            while let Some((_, line)) = &self.next[usize::from(server)]
                && !self.run.stage(server, Some(line)).is_leaving
                && self.attempt(server, false, observer)?
            {
                has_progress = true;
            }
        }
        Ok(has_progress)
    }

    /// Explains the earliest line that is possible within a term. Returns whether there was one.
    fn next_turn(&mut self, observer: Observer<'_, Self>) -> io::Result<bool> {
        for (.., server) in self.turns() {
            if self.attempt(server, false, observer)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the servers that may take the next turn, in their order, each with the number of its line.
    fn turns(&self) -> Vec<(Turn, u32, Server)> {
        let stage = |server, line| self.run.stage(server, Some(line));
        let earliest = self.waiting().map(|(server, _, line)| stage(server, line)).min();
        let focus = self.waiting().find(|(_, place, _)| self.order == Order::Turns(Some(*place)));
        let focus = focus.map(|(server, _, line)| (self.committed(server), stage(server, line)));
        let turn = |(server, place, line): (Server, Place, _)| {
            let Stage { term, is_leaving } = stage(server, line);
            let is_open_term = |stage: Stage| stage == Stage { term, is_leaving: false };
            let is_behind =
                |(commit, stage)| self.committed(server) < commit && is_open_term(stage);
            // A server that joins the term of the others would otherwise stand still until that term is over.
            let joins = self.term(server) < term && earliest.is_some_and(is_open_term);
            let turn = match self.is_one_sequence {
                false if focus.is_some_and(is_behind) => Turn::CatchingUp,
                false if joins => Turn::Usual,
                _ => (!is_leaving).then_some(Turn::Usual)?,
            };
            Some((turn, place.line, server))
        };
        let mut turns = Vec::from_iter(self.waiting().filter_map(turn));
        turns.sort_unstable();
        turns
    }

    /// Makes the least progress that is possible while all servers wait: in the earliest term, and with guessed or
    /// flawed steps only if nothing else helps. Returns whether there was any progress.
    fn one_further(&mut self, observer: Observer<'_, Self>) -> io::Result<bool> {
        let mut waiting: Vec<_> = self
            .waiting()
            .map(|(server, place, line)| (self.run.stage(server, Some(line)), place, server))
            .collect();
        waiting.sort_unstable();
        for group in waiting.chunk_by(|one, other| one.0 == other.0) {
            for &(stage, _, server) in group {
                if stage.is_leaving && self.attempt(server, false, observer)? {
                    return Ok(true);
                }
            }
            if group.iter().any(|(.., server)| self.run.help(*server, &self.next)) {
                return Ok(true);
            }
        }
        if self.is_one_sequence {
            waiting.sort_cold_by_key(|(_, place, _)| *place);
        }
        for (.., server) in waiting {
            if self.attempt(server, true, observer)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Tries to explain the next line of a server, and then reads the line after it.
    fn attempt(
        &mut self,
        server: Server,
        is_last_resort: bool,
        observer: Observer<'_, Self>,
    ) -> io::Result<bool> {
        self.attempts += 1;
        self.is_stopped |= self.attempts.is_multiple_of(STEPS_BETWEEN_STOPS) && (self.stop)();
        let index = usize::from(server);
        let Some((place, line)) = self.next[index].as_ref().filter(|_| !self.is_stopped) else {
            return Ok(false);
        };
        let is_beyond =
            self.is_one_sequence && matches!(self.order, Order::Turns(Some(end)) if *place > end);
        if is_beyond || !self.run.explain(server, *place, line, is_last_resort) {
            return Ok(false);
        }
        observer(self, server, *place);
        self.explained[index] += 1;
        self.next[index] = self.cursors[index].next()?;
        Ok(true)
    }

    fn waiting(&self) -> impl Iterator<Item = (Server, Place, &L)> {
        (0..)
            .zip(&self.next)
            .filter_map(|(server, next)| next.as_ref().map(|(place, line)| (server, *place, line)))
    }

    fn line(&self, server: Server) -> Option<&L> {
        self.next[usize::from(server)].as_ref().map(|(_, line)| line)
    }
}

impl<R: Run<L>, L: DeserializeOwned> Pass for Schedule<'_, R, L> {
    fn explain(&mut self, observer: &mut dyn FnMut(&dyn Pass, Server, Place)) -> io::Result<()> {
        self.finish(&mut |pass, server, place| observer(pass, server, place))
    }

    /// Prefers lines that no missing part of a log can explain, and among them the cause of the others.
    fn blocked(&mut self) -> Option<Blocked> {
        let mut blocked = Vec::new();
        for (server, next) in (0..).zip(&self.next) {
            let Some((place, line)) = next else { continue };
            let mismatch = self.run.mismatch(server, *place, line);
            let (term, invariant) = (mismatch.term, self.run.broken_invariant());
            // A server whose log has ended in a later term cannot have sent a message of this term afterwards.
            let is_cut = |other: &Server| {
                let has_ended = self.next[usize::from(*other)].is_none()
                    && self.run.stage(*other, None).term <= term;
                has_ended && !(self.end_together && self.logged.contains(*other))
            };
            let lacks = mismatch.waits_for.iter().filter(is_cut).collect();
            blocked.push((term, Blocked { server, place: *place, mismatch, invariant, lacks }));
        }
        let direct: Vec<_> = blocked.iter().map(|(_, one)| one.lacks).collect();
        for _ in 0..blocked.len() {
            for index in 0..blocked.len() {
                let awaited = blocked.iter().filter(|(_, other)| {
                    blocked[index].1.mismatch.waits_for.contains(other.server)
                });
                blocked[index].1.lacks =
                    awaited.fold(blocked[index].1.lacks, |all, (_, other)| all.union(other.lacks));
            }
        }
        let ranked = blocked.into_iter().zip(direct).min_by_key(|((term, one), direct)| {
            let order = if self.is_one_sequence {
                (false, 0)
            } else {
                (!one.mismatch.waits_for.is_empty(), *term)
            };
            (!one.lacks.is_empty(), direct.is_empty(), order, one.place)
        });
        ranked.map(|((_, one), _)| one)
    }

    fn explained(&self) -> &[u64] {
        &self.explained
    }

    fn is_stopped(&self) -> bool {
        self.is_stopped
    }

    fn flaws(&self) -> Flaws {
        self.run.flaws()
    }

    fn usage(&self) -> Usage {
        self.run.usage()
    }

    fn place(&self, server: Server) -> Option<Place> {
        self.next[usize::from(server)].as_ref().map(|(place, _)| *place)
    }

    fn label(&self, server: Server) -> String {
        self.line(server).map(|line| self.run.label(line)).unwrap_or_default()
    }

    fn passage(&self, server: Server) -> Option<Passage> {
        self.run.passage(self.line(server)?)
    }

    fn term(&self, server: Server) -> u64 {
        self.run.stage(server, None).term
    }

    fn committed(&self, server: Server) -> u64 {
        self.run.committed(server)
    }

    fn fields(&self, server: Server) -> Option<Vec<(String, String)>> {
        self.run.fields(server)
    }

    fn picture(&self, servers: &[Server]) -> Picture {
        self.run.picture(servers)
    }
}
