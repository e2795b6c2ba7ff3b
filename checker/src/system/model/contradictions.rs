//! Refuses protocols whose settings cannot be combined. Most of them ask for events that no search would explore, so
//! that a "holds" would promise too much.

use crate::system::network::NetworkKind;
use crate::system::{Environment, Protocol};

/// Beginning of every error about a protocol that contradicts itself.
pub const CONTRADICTS_ITSELF: &str = "the protocol contradicts itself";

/// Highest number of actors in a system with rounds. A round is one event that delivers messages between an actor
/// and a set of peers. Each further actor doubles the number of such sets, and the search explores them all.
const MOST_IN_ROUNDS: usize = 16;

/// Returns the reason why the settings of a protocol cannot be combined, or `None` if they can.
pub(crate) fn contradiction<P: Protocol>(
    protocol: &P,
    environment: &Environment,
    actors: usize,
) -> Option<&'static str> {
    let ordered = environment.network == NetworkKind::Ordered;
    let has_close = protocol.close().is_some();
    let rules = [
        (
            ordered && !environment.downtime,
            "an ordered network needs `downtime: true`, because other actors can notice a crash before the restart",
        ),
        (
            environment.rounds && actors > MOST_IN_ROUNDS,
            "with `rounds: true`, a system can have at most 16 actors",
        ),
        (
            has_close && !ordered,
            "`Protocol::close` has a message, but an unordered network has no connections, so no actor would ever \
             notice a crash. Set `network: NetworkKind::Ordered` in the `Environment`, or remove `close`",
        ),
        (
            has_close && environment.rounds,
            "`Protocol::close` has a message, but no round delivers it, so no actor would ever notice a crash. Set \
             `rounds: false` in the `Environment`, or remove `close`",
        ),
        (
            ordered && environment.duplicates > 0,
            "the `Environment` allows `duplicates`, but an ordered link never delivers a message twice. Set \
             `network: NetworkKind::Unordered`, or let the sender repeat its messages with a timer",
        ),
    ];
    rules.into_iter().find_map(|(applies, reason)| applies.then_some(reason))
}
