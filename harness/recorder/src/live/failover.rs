//! Lets a client find a node that serves it, in a cluster where perhaps only the leader does.

use crate::{Call, Request, RequestError};

/// One in so many operations tries the client's own node again, which may wrongly believe that it leads.
const RETURN_ODDS: u32 = 20;

/// The nodes that a client uses in place of its own. Reads and writes move separately, so that reads stay at a node
/// that refuses only writes.
pub(super) struct Failover {
    nodes: usize,
    of_writes_and_reads: [Option<usize>; 2],
    random: fastrand::Rng,
}

impl Failover {
    pub(super) fn new(nodes: usize, random: fastrand::Rng) -> Failover {
        Failover { nodes, of_writes_and_reads: [None; 2], random }
    }

    pub(super) fn choose(&mut self, request: &Request, own: usize) -> usize {
        let substitute = self.of_writes_and_reads[usize::from(request.call.is_read())];
        substitute.filter(|_| self.random.u32(..RETURN_ODDS) > 0).unwrap_or(own)
    }

    /// Takes the result of an operation at `node`.
    pub(super) fn learn(
        &mut self,
        request: &Request,
        [own, node]: [usize; 2],
        error: Option<&RequestError>,
    ) {
        let moves = match error {
            None => false,
            // The refusal of a compare-and-set may only mean that it has found another value.
            Some(RequestError::Refused(_)) => !matches!(request.call, Call::Cas(..)),
            // Some clients stay, and so are the first to ask a leader that wakes up.
            Some(_) => self.random.bool(),
        };
        let substitute = &mut self.of_writes_and_reads[usize::from(request.call.is_read())];
        if moves && substitute.unwrap_or(own) == node {
            *substitute = Some((node + 1) % self.nodes);
        } else if error.is_none() && node == own {
            *substitute = None;
        }
    }
}
