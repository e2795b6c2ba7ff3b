//! Runs actors to quiescence: messages arrive and timers fire in turn, until nothing changes any more.

use crate::system::model::next_state::MOST_DELIVERIES;

/// The actors have not reached quiescence within the limits on deliveries and turns.
#[derive(Debug)]
pub struct Restless;

/// Actors in a run without faults. An implementation stores their states, and chooses the order of messages and the
/// timers that fire.
pub trait Quiesce {
    /// The reason why a run ends early.
    type Error: From<Restless>;

    /// Highest number of turns. Without it, a run in which each timeout changes a state would never end.
    const MOST_TURNS: usize;
    /// Highest number of messages that arrive.
    const MOST_DELIVERIES: usize = MOST_DELIVERIES;

    /// Returns the counter of the messages that have arrived in this run.
    fn deliveries(&mut self) -> &mut usize;

    /// Delivers the next messages, and returns their number; 0 if none is left.
    fn deliver_next(&mut self) -> Result<usize, Self::Error>;

    /// Fires the timers of one turn, and returns whether anything has changed.
    fn take_turn(&mut self) -> Result<bool, Self::Error>;

    /// Delivers messages until none is left.
    fn deliver(&mut self) -> Result<(), Self::Error> {
        while *self.deliveries() <= Self::MOST_DELIVERIES {
            match self.deliver_next()? {
                0 => return Ok(()),
                count => *self.deliveries() += count,
            }
        }
        Err(Restless.into())
    }

    /// Delivers messages and takes turns, until a turn changes nothing.
    fn quiesce(&mut self) -> Result<(), Self::Error> {
        for _ in 0..Self::MOST_TURNS {
            self.deliver()?;
            if !self.take_turn()? {
                return Ok(());
            }
        }
        Err(Restless.into())
    }
}
