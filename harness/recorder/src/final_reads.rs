//! The reads after the faults have healed. Without them, a lost write shows only if a client happens to read its key
//! again. Real and simulated clusters share this module.

use crate::transaction::Transaction;
use crate::{Call, Outcome, Output, Plan, Request, Returned};

/// Time in nanoseconds that nodes get to recover from the last fault.
pub(crate) const RECOVERY: u64 = 15_000_000_000;

/// Time in nanoseconds that replicas which may lag get to agree, after the last fault and the last write, as in Maelstrom.
pub(crate) const CONVERGENCE: u64 = 10_000_000_000;

/// Time in nanoseconds for which a read is tried again after that. The followers of some systems refuse all reads.
const PATIENCE: u64 = 1_000_000_000;

/// Number of attempts that a read gets even if each of them takes longer.
const LEAST_ATTEMPTS: u64 = 3;

/// A client that reads at one node.
pub(crate) trait Reader {
    /// Returns the time of the recording.
    fn now(&self) -> u64;

    /// Calls and records an operation. Lets some time pass before it returns an error.
    fn attempt(&mut self, request: Request) -> Result<Outcome, String>;

    /// Whether another node has answered, in a cluster where only the leader does.
    fn is_needless(&self) -> bool {
        false
    }
}

/// Whether the recording has run as planned, so that final reads follow.
pub(crate) fn are_due(output: &Output) -> bool {
    !output.progress.is_stopped() && output.progress.why_nothing_succeeded().is_none()
}

/// Reads each key that a client has tried to change, and empties each queue. `recovered` is the time until which the
/// node may still suffer from a fault.
///
/// # Errors
/// The reason why some keys were not read.
pub(crate) fn read_all(
    reader: &mut dyn Reader,
    plan: &Plan,
    output: &Output,
    recovered: u64,
) -> Result<(), String> {
    let call = plan.object.observation();
    for (key, changes) in output.journal.changed_keys() {
        let request = match plan.transactions {
            Some(keys) => Request::of_transaction(Transaction::reading(keys, key)),
            None => Request { key, call },
        };
        // A faulty queue may never become empty.
        for _ in 0..=changes {
            let reply = until_answered(reader, request, output, recovered)?;
            if request.call != Call::Dequeue
                || !matches!(reply, Outcome::Ok(Returned::Number(_), _))
            {
                break;
            }
        }
    }
    Ok(())
}

fn until_answered(
    reader: &mut dyn Reader,
    request: Request,
    output: &Output,
    recovered: u64,
) -> Result<Outcome, String> {
    let until = recovered.max(reader.now() + PATIENCE);
    for attempts in (1_u64..).take_while(|_| !output.progress.is_stopped()) {
        let reply = reader.attempt(request);
        if reply.is_ok()
            || reader.is_needless()
            || attempts >= LEAST_ATTEMPTS && reader.now() > until
        {
            return reply;
        }
    }
    Err("the recording was interrupted".to_owned())
}
