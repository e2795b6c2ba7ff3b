//! Merges the logs of the servers without a clock. A message that was said can be delivered at any later time, so
//! progress of one server never blocks another. Therefore each server goes on until it needs a message that was not
//! said yet, and a line is refused only when no server can go on.

use std::io;

use base::pace::STEPS_BETWEEN_STOPS;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::cluster::servers::{Server, Servers};
use crate::lines::evidence::Cuts;
use crate::lines::spool::{Cursor, Place};
use crate::logs::{Logs, Stop};
use crate::validation::protocol::{Mismatch, Run};

/// Sees each line after it was explained.
pub(crate) type Observer<'a, R, L> = &'a mut dyn FnMut(&R, Server, Place, &L);

/// The order in which servers go on, where several can.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Order {
    /// Each server goes as far as it can, which is fastest.
    Greedy,
    /// The servers take turns, which is nearer to what happened. Logs that are one sequence end at this place.
    Turns(Option<Place>),
}

/// One pass over the logs.
pub(crate) struct Pass<'a, R, L> {
    pub(crate) run: R,
    /// The next line of each server; `None` after its last one.
    pub(crate) next: Vec<Option<(Place, L)>>,
    /// Number of explained lines of each server.
    pub(crate) explained: Vec<u64>,
    pub(crate) is_stopped: bool,
    cursors: Vec<Cursor<'a, L>>,
    logged: Servers,
    is_one_sequence: bool,
    end_together: bool,
    order: Order,
    attempts: u64,
    stop: Stop<'a>,
}

/// A line at which a server cannot go on.
pub(crate) struct Blocked {
    pub(crate) server: Server,
    pub(crate) place: Place,
    pub(crate) mismatch: Mismatch,
    pub(crate) invariant: Option<&'static str>,
    /// Servers whose logs are missing or have ended, and whose messages might explain the line.
    pub(crate) lacks: Servers,
}

impl<'a, R: Run<L>, L: Serialize + DeserializeOwned> Pass<'a, R, L> {
    /// Explains as many lines as possible.
    pub(crate) fn over(
        logs: &'a Logs<'_, L>,
        run: R,
        (order, stop): (Order, Stop<'a>),
        observer: Observer<'_, R, L>,
    ) -> io::Result<Self> {
        let mut cursors: Vec<_> =
            logs.names.all().iter().map(|server| logs.spool.cursor(server)).collect();
        let next = cursors.iter_mut().map(Cursor::next).collect::<Result<Vec<_>, _>>()?;
        let (explained, logged) = (vec![0; next.len()], logs.logged());
        let is_one_sequence = logs.is_one_sequence();
        let mut pass = Pass {
            run,
            next,
            explained,
            is_stopped: false,
            cursors,
            logged,
            is_one_sequence,
            end_together: is_one_sequence && logs.cuts == Cuts::None,
            order,
            attempts: 0,
            stop,
        };
        while !pass.is_stopped && (pass.within_terms(observer)? || pass.one_further(observer)?) {}
        Ok(pass)
    }

    /// Lets each server go on until it is blocked or would leave its term. Returns whether a line was explained.
    fn within_terms(&mut self, observer: Observer<'_, R, L>) -> io::Result<bool> {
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
    fn next_turn(&mut self, observer: Observer<'_, R, L>) -> io::Result<bool> {
        let staying = self
            .waiting()
            .filter(|(server, _, line)| !self.run.stage(*server, Some(line)).is_leaving);
        let mut staying: Vec<_> = staying.map(|(server, place, _)| (place.line, server)).collect();
        staying.sort_unstable();
        for (_, server) in staying {
            if self.attempt(server, false, observer)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Makes the least progress that is possible while all servers wait: in the earliest term, and with guessed or
    /// flawed steps only if nothing else helps. Returns whether there was any progress.
    fn one_further(&mut self, observer: Observer<'_, R, L>) -> io::Result<bool> {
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
            waiting.sort_by_key(|(_, place, _)| *place);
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
        observer: Observer<'_, R, L>,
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
        observer(&self.run, server, *place, line);
        self.explained[index] += 1;
        self.next[index] = self.cursors[index].next()?;
        Ok(true)
    }

    fn waiting(&self) -> impl Iterator<Item = (Server, Place, &L)> {
        (0..)
            .zip(&self.next)
            .filter_map(|(server, next)| next.as_ref().map(|(place, line)| (server, *place, line)))
    }

    /// Returns the line that has ended the pass; `None` if all lines are explained. Prefers lines that no missing
    /// part of a log can explain, and among them the cause of the others.
    pub(crate) fn blocked(&mut self) -> Option<Blocked> {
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
}
