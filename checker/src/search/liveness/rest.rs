//! Executes the steps after the faults. A step is one timeout or command, followed by a *rest*: all messages between
//! linked actors arrive, and fast timers fire in turn, until nothing changes any more.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::handlers::{Handlers, Input, Message, Row, Timer, Timers, Undecided};
use super::untyped_actors::Actors;
use crate::search::common::untyped_values::Part;
use crate::system::{Links, MOST_LINKED, Pace, Quiesce, Restless};

/// Order of the events within a rest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Order {
    /// Actors take turns from the first to the last, and messages arrive as they were sent.
    #[default]
    Forwards,
    /// Actors take turns from the last to the first, and the messages of a handler reach the last receiver first.
    Backwards,
}

impl Order {
    pub(super) const BOTH: [Order; 2] = [Order::Forwards, Order::Backwards];
}

/// Number of changes that are remembered, to show them if a rest has no end.
const SHOWN_CHANGES: usize = 32;

/// The slow timers that expire if nothing else happens, for each actor.
pub(super) type Waiting = [Timers; MOST_LINKED];

/// Returns the timers of all actors as one set.
pub(super) fn all(waiting: &Waiting) -> Timers {
    waiting.iter().fold(0, |all, timers| all | timers)
}

/// Returns the timers that still have to expire in the current round after a step, and whether the step has ended the
/// round. `due` had to expire before the step; `ended` have fired or begun anew in it.
pub(super) fn due_after(due: Timers, ended: Timers, waiting: &Waiting) -> (Timers, bool) {
    match due & !ended & all(waiting) {
        0 => (all(waiting), true),
        left => (left, false),
    }
}

/// Actors in a network that does not change any more, and the step that they are executing.
pub(super) struct Cluster<'a> {
    pub(super) handlers: Handlers<'a>,
    pub(super) links: Links,
    slots: usize,
    /// For each actor, the number of its local state while it is down.
    down: Row,
    /// For each sender and receiver, the message that breaks their connection, if there are connections.
    closings: Vec<Option<Message>>,
    row: Row,
    order: Order,
    in_flight: VecDeque<Message>,
    deliveries: usize,
    /// Slow timers that have fired or begun anew in this step.
    pub(super) ended: Timers,
    /// Slow timers that have fired in this step.
    pub(super) fired: Vec<Timer>,
    /// Messages of this step, each with whether it arrived. The last turn changes nothing, and is left out.
    pub(super) sent: Vec<(Message, bool)>,
    /// The row before this step.
    pub(super) before: Row,
    /// The first inputs of this step that have changed an actor, each with the actor and its new local state.
    pub(super) changes: Vec<(Input, usize, u32)>,
}

impl<'a> Cluster<'a> {
    pub(super) fn new(actors: &'a dyn Actors, links: Links) -> Self {
        let (mut handlers, slots) = (Handlers::new(actors), actors.count());
        let down = handlers.row(&vec![actors.down(); slots]);
        let closings = (0..slots * slots).map(|pair| actors.closing(pair / slots, pair % slots));
        let closings = closings.map(|closing| Some(handlers.message(&closing?))).collect();
        let (order, in_flight, fired, sent) = Default::default();
        Cluster {
            handlers,
            links,
            slots,
            down,
            closings,
            row: down,
            order,
            in_flight,
            deliveries: 0,
            ended: 0,
            fired,
            sent,
            before: down,
            changes: Vec::new(),
        }
    }

    /// Ends the faults in a state of the scope, and returns the row after the first rest. The actors in the bitmask
    /// `down` stop for ever, and all other crashed actors restart. Messages in flight are lost. The connections in
    /// `busy`, on which some were in flight, therefore break.
    pub(super) fn cut(
        &mut self,
        row: &Row,
        busy: Links,
        down: u8,
        order: Order,
    ) -> Result<Row, Undecided> {
        self.end_faults(row, busy, down, order)?;
        self.rest()
    }

    /// Removes the actors in the bitmask `down` from a row and from the busy connections.
    pub(super) fn without(&self, row: &Row, busy: Links, down: u8) -> (Row, Links) {
        let is_up = |slot: usize| down >> slot & 1 == 0;
        let row = std::array::from_fn(|slot| if is_up(slot) { row[slot] } else { self.down[slot] });
        (row, Links::of(busy.pairs().filter(|(one, other)| is_up(*one) && is_up(*other))))
    }

    /// Does the first half of [`Cluster::cut`], and returns the row before any timer fires. [`Cluster::rest`] does the
    /// second half, which a caller can skip if it has already seen this row.
    pub(super) fn end_faults(
        &mut self,
        row: &Row,
        busy: Links,
        down: u8,
        order: Order,
    ) -> Result<Row, Undecided> {
        let (row, busy) = self.without(row, busy, down);
        self.begin(&row, order);
        for (from, to) in busy.pairs().flat_map(|(one, other)| [(one, other), (other, one)]) {
            self.in_flight.extend(self.closings[from * self.slots + to]);
        }
        for slot in (0..self.slots).filter(|slot| down >> slot & 1 == 0) {
            self.react(slot, Input::Begin)?;
        }
        self.in_flight.retain(|message| down >> message.to & 1 == 0);
        self.deliver()?;
        Ok(self.row)
    }

    /// Fires the slow timers `timers` of an actor, and returns the row after the rest.
    pub(super) fn time_out(
        &mut self,
        row: &Row,
        slot: usize,
        timers: Timers,
        order: Order,
    ) -> Result<Row, Undecided> {
        self.begin(row, order);
        for timer in self.handlers.timers(row[slot])?.iter().filter(|timer| timer.bit & timers != 0)
        {
            // Skips a timer that the messages of an earlier one have restarted.
            if timer.bit & self.ended == 0 && self.fire(slot, *timer)? {
                self.fired.push(*timer);
            }
        }
        self.ended |= timers;
        self.rest()
    }

    /// Sends the command of a goal to an actor, and returns the row after the rest; `None` if the actor ignores it.
    pub(super) fn command(
        &mut self,
        row: &Row,
        slot: usize,
        goal: usize,
        order: Order,
    ) -> Result<Option<Row>, Undecided> {
        self.begin(row, order);
        let Some(command) = self.handlers.actors.command(goal, slot) else { return Ok(None) };
        let command = self.handlers.message(&command);
        self.sent.push((command, true));
        self.react(slot, Input::Message(command.number))?;
        if self.row == *row { Ok(None) } else { self.rest().map(Some) }
    }

    /// Returns the slow timers that expire in a row at rest. A timer does not expire if each turn restarts it, as a
    /// heartbeat does. An actor whose timers would all have no effect does not wait. Forgets the current step.
    pub(super) fn waiting(&mut self, row: &Row) -> Result<Waiting, Undecided> {
        self.begin(row, Order::Forwards);
        self.turn()?;
        let mut slow = Vec::new();
        for (slot, local) in row[..self.slots].iter().enumerate() {
            let timers = self.handlers.timers(*local)?;
            slow.extend(
                timers
                    .iter()
                    .filter(|timer| timer.bit & !self.ended != 0)
                    .map(|timer| (slot, *timer)),
            );
        }
        let asked: Vec<(usize, Part)> =
            slow.iter().map(|(slot, timer)| (*slot, self.handlers.timer(*timer))).collect();
        let expire = self.handlers.actors.expire(&self.handlers.parts(row), self.links, &asked);
        let (mut waiting, mut acts) = (Waiting::default(), [false; MOST_LINKED]);
        for ((slot, timer), _) in slow.into_iter().zip(expire).filter(|(_, expires)| *expires) {
            let reaction = self.handlers.react(row[slot], Input::Timer(timer.number))?;
            acts[slot] |= reaction.local != row[slot] || !reaction.sent[0].is_empty();
            waiting[slot] |= timer.bit;
        }
        Ok(std::array::from_fn(|slot| if acts[slot] { waiting[slot] } else { 0 }))
    }

    /// Returns the local states as the last step has left them, even if it has failed.
    pub(super) fn locals(&self) -> Vec<Part> {
        self.handlers.parts(&self.row)
    }

    fn begin(&mut self, row: &Row, order: Order) {
        (self.row, self.order, self.deliveries, self.ended) = (*row, order, 0, 0);
        self.in_flight.clear();
        self.fired.clear();
        self.sent.clear();
        self.changes.clear();
        self.before = *row;
    }

    /// Delivers all messages and fires the fast timers, until nothing changes any more.
    pub(super) fn rest(&mut self) -> Result<Row, Undecided> {
        self.quiesce().map(|()| self.row)
    }

    /// Fires each fast timer once.
    fn turn(&mut self) -> Result<(), Undecided> {
        for index in 0..self.slots {
            let slot = if self.order == Order::Forwards { index } else { self.slots - 1 - index };
            for timer in self
                .handlers
                .timers(self.row[slot])?
                .iter()
                .filter(|timer| timer.pace == Pace::Often)
            {
                self.fire(slot, *timer)?;
            }
        }
        Ok(())
    }

    /// Fires a timer if it is still set, and delivers all messages that follow. Returns whether the timer fired.
    fn fire(&mut self, slot: usize, timer: Timer) -> Result<bool, Undecided> {
        let is_set =
            self.handlers.timers(self.row[slot])?.iter().any(|set| set.number == timer.number);
        if is_set {
            self.react(slot, Input::Timer(timer.number))?;
            self.deliver()?;
        }
        Ok(is_set)
    }

    fn react(&mut self, slot: usize, input: Input) -> Result<(), Undecided> {
        let reaction = self.handlers.react(self.row[slot], input)?;
        if self.row[slot] != reaction.local && self.changes.len() < SHOWN_CHANGES {
            self.changes.push((input, slot, reaction.local));
        }
        self.row[slot] = reaction.local;
        self.ended |= reaction.restarted;
        for message in &reaction.sent[self.order as usize] {
            self.send(*message);
        }
        Ok(())
    }

    /// Puts a message in flight, by the rules of connections in `system/network/connection.rs`.
    fn send(&mut self, message: Message) {
        let is_back = |other: &Message| (other.to, other.from) == (message.from, message.to);
        if message.closes {
            self.in_flight.retain(|other| {
                !is_back(other) && (other.from, other.to) != (message.from, message.to)
            });
        } else if self.in_flight.iter().any(|other| other.closes && is_back(other)) {
            return self.sent.push((message, false));
        }
        self.in_flight.push_back(message);
    }
}

impl From<Restless> for Undecided {
    fn from(_: Restless) -> Undecided {
        Undecided::Restless
    }
}

impl Quiesce for Cluster<'_> {
    type Error = Undecided;

    const MOST_TURNS: usize = 64;

    fn deliveries(&mut self) -> &mut usize {
        &mut self.deliveries
    }

    fn deliver_next(&mut self) -> Result<usize, Undecided> {
        let Some(message) = self.in_flight.pop_front() else { return Ok(0) };
        let to = usize::from(message.to);
        let arrives = self.links.has(message.from.into(), to) && self.row[to] != self.down[to];
        self.sent.push((message, arrives));
        if arrives {
            self.react(to, Input::Message(message.number))?;
        }
        Ok(1)
    }

    fn take_turn(&mut self) -> Result<bool, Undecided> {
        let (before, sent) = (self.row, self.sent.len());
        self.turn()?;
        if self.row == before {
            self.sent.truncate(sent);
        }
        Ok(self.row != before)
    }
}
