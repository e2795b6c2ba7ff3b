//! Translates the terms and indices of a real log into the bytes of a model. A handler only compares such numbers, so
//! it behaves alike if each number is replaced by its rank among the few numbers that occur in one step.

use smallvec::SmallVec;

use crate::cluster::servers::{Server, Servers};

/// The numbers that occur in a step, in ascending order. The number 0 is always among them, with the rank 0.
pub(crate) struct Ranks(SmallVec<u64, 24>);

impl Ranks {
    pub(crate) fn new() -> Ranks {
        Ranks([0].into())
    }

    pub(crate) fn add(&mut self, number: u64) {
        if let Err(position) = self.0.binary_search(&number) {
            self.0.insert(position, number);
        }
    }

    /// Returns the rank of a number that was added.
    pub(crate) fn rank(&self, number: u64) -> u8 {
        self.0.iter().take_while(|known| **known < number).count() as u8
    }

    /// Returns the number with this rank. Ranks above the greatest one stand for the numbers that follow it.
    pub(crate) fn number(&self, rank: u8) -> u64 {
        let last = self.0.len() - 1;
        self.0[last.min(rank.into())] + usize::from(rank).saturating_sub(last) as u64
    }

    pub(crate) fn numbers(&self) -> &[u64] {
        &self.0
    }
}

impl Extend<u64> for Ranks {
    fn extend<I: IntoIterator<Item = u64>>(&mut self, numbers: I) {
        numbers.into_iter().for_each(|number| self.add(number));
    }
}

/// Greatest number of servers that a model can name in one step, because its sets of servers are bytes.
pub(crate) const SERVERS_OF_A_STEP: usize = 8;

/// The servers that occur in a step, by their numbers in the model. The server that takes the step has the number 0.
pub(crate) struct Seats(SmallVec<Server, 16>);

impl Seats {
    /// Numbers `me` first, then the `voters`, and then any other server when it is asked for.
    pub(crate) fn new(me: Server, voters: Servers) -> Seats {
        Seats([me].into_iter().chain(voters.without(me).iter()).collect())
    }

    pub(crate) fn seat(&mut self, server: Server) -> u8 {
        let known = self.0.iter().position(|known| *known == server);
        known.unwrap_or_else(|| {
            self.0.push(server);
            self.0.len() - 1
        }) as u8
    }

    pub(crate) fn server(&self, seat: u8) -> Server {
        self.0[usize::from(seat)]
    }

    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }
}
