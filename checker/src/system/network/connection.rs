//! Connections on ordered links, as over TCP.
//!
//! The two queues between two actors form one connection. A protocol can have a message that closes
//! the connection ([`Protocol::close`](crate::system::Protocol::close),
//! [`Protocol::closes`](crate::system::Protocol::closes)). Then these rules apply:
//!
//! - An actor that sends a closing message to a peer empties both queues between the two actors. Only the
//!   closing message remains, and the peer reads it like an end of file.
//! - After an actor has closed a connection, all messages that the peer sends are lost until the peer has read
//!   the closing message.
//! - Afterwards, messages travel over a new connection. The actor that closed the old one may send at once: its
//!   messages are queued behind the closing message.
//! - A crash closes all connections of the crashed actor, each with the message that
//!   [`Protocol::close`](crate::system::Protocol::close) returns. Messages to an actor that is down wait
//!   for its restart, like a connection attempt that is repeated until it succeeds.
//!
//! If both actors close the connection before they have read the other's closing message, the later closing
//! message empties both queues again. Messages that the first actor has already sent over a new connection are
//! lost too: the new connection breaks as well.
//!
//! The functions in this file implement all these rules. They work on the two queues alone, and need neither
//! the actors nor the rest of the network.

/// Messages that are lost from the two queues between an actor and its peer.
pub(crate) struct Lost<M> {
    pub(crate) to_peer: Vec<M>,
    pub(crate) from_peer: Vec<M>,
}

impl<M> Lost<M> {
    /// Empties both queues and returns their messages as lost.
    fn all(to_peer: &mut Vec<M>, from_peer: &mut Vec<M>) -> Lost<M> {
        Lost { to_peer: std::mem::take(to_peer), from_peer: std::mem::take(from_peer) }
    }
}

/// Sends a message from an actor to its peer, and returns the messages that are lost. If `closes` is true for
/// `message`, all messages in both queues are lost. If the peer has closed the connection before, `message`
/// itself is lost.
pub(crate) fn send<M>(
    to_peer: &mut Vec<M>,
    from_peer: &mut Vec<M>,
    message: M,
    closes: impl Fn(&M) -> bool,
) -> Lost<M> {
    if closes(&message) {
        let lost = Lost::all(to_peer, from_peer);
        to_peer.push(message);
        lost
    } else if from_peer.iter().any(closes) {
        // Loses the message: the peer has closed the connection, and the actor has not read the closing message
        // yet.
        Lost { to_peer: vec![message], from_peer: Vec::new() }
    } else {
        to_peer.push(message);
        Lost { to_peer: Vec::new(), from_peer: Vec::new() }
    }
}

/// Breaks the connection between an actor that crashes and a peer, and returns the lost messages. The peer then
/// reads the closing message `close`; if this is `None`, the peer does not notice the crash.
pub(crate) fn crash<M>(to_peer: &mut Vec<M>, from_peer: &mut Vec<M>, close: Option<M>) -> Lost<M> {
    let lost = Lost::all(to_peer, from_peer);
    to_peer.extend(close);
    lost
}
