//! The network of a system: the messages in flight, and the order in which they may arrive.

pub(crate) mod clients;
pub(crate) mod connection;
pub(crate) mod links;

use serde::Serialize;
use stateright::actor::Id;

use self::connection::Lost;

/// Order in which messages arrive.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum NetworkKind {
    /// Messages arrive in any order. A message that stays in flight forever has the same effect as a lost one.
    #[default]
    Unordered,
    /// Messages between two actors arrive in the order in which they were sent, as over one TCP
    /// connection. A crash of either actor loses the messages in flight between them. A protocol may
    /// have a message that closes a connection, see [`Protocol::close`](super::Protocol::close).
    Ordered,
}

/// Highest number of copies of one message in flight. A model that exceeds this number is assumed to send the
/// message forever, and its search ends with an error. Counting no further than this number would be wrong,
/// because different states would become equal.
pub(crate) const MOST_COPIES: usize = u8::MAX as usize;

/// Returns the error message for a model that exceeds [`MOST_COPIES`].
pub(crate) fn too_many_copies() -> String {
    format!(
        "more than {MOST_COPIES} copies of one message are in flight; the actors seem to send this \
         message forever"
    )
}

/// A message with its sender and receiver.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Envelope<M> {
    /// Sender of the message.
    pub from: Id,
    /// Receiver of the message.
    pub to: Id,
    /// Content of the message.
    pub message: M,
}

/// Messages in flight. Both variants are kept sorted, so that equal networks are equal values.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Network<M> {
    /// A multiset: each distinct envelope with the number of its copies.
    Unordered(Vec<(Envelope<M>, u8)>),
    /// Queue of each directed link, the next message first. Links without messages are left out.
    Ordered(Vec<((Id, Id), Vec<M>)>),
}

impl<M: Clone + Ord> Network<M> {
    /// Creates a network without messages.
    pub(crate) fn new(kind: NetworkKind) -> Network<M> {
        match kind {
            NetworkKind::Unordered => Network::Unordered(Vec::new()),
            NetworkKind::Ordered => Network::Ordered(Vec::new()),
        }
    }

    /// Returns all messages in flight. A message with several copies is repeated.
    pub fn in_flight(&self) -> Vec<Envelope<M>> {
        match self {
            Network::Unordered(envelopes) => envelopes
                .iter()
                .flat_map(|(envelope, copies)| (0..*copies).map(|_| envelope.clone()))
                .collect(),
            Network::Ordered(links) => links
                .iter()
                .flat_map(|((from, to), queue)| {
                    queue.iter().map(|message| envelope(*from, *to, message))
                })
                .collect(),
        }
    }

    /// Returns the messages that may arrive next: each distinct envelope of an unordered network,
    /// or the first message of each ordered link.
    pub fn deliverable(&self) -> Vec<Envelope<M>> {
        match self {
            Network::Unordered(envelopes) => envelopes.iter().map(|(e, _)| e.clone()).collect(),
            Network::Ordered(links) => links
                .iter()
                .filter_map(|((from, to), queue)| Some(envelope(*from, *to, queue.first()?)))
                .collect(),
        }
    }

    /// Whether a copy of this message may arrive next.
    pub(crate) fn contains(&self, envelope: &Envelope<M>) -> bool {
        match self {
            Network::Unordered(envelopes) => {
                envelopes.binary_search_by(|(known, _)| known.cmp(envelope)).is_ok()
            }
            Network::Ordered(links) => {
                let link = (envelope.from, envelope.to);
                let queue =
                    links.binary_search_by(|(known, _)| known.cmp(&link)).map(|i| &links[i].1);
                queue.is_ok_and(|queue| queue.first() == Some(&envelope.message))
            }
        }
    }

    /// Whether a copy of this message is in flight, and no other message has to arrive after it.
    pub(crate) fn ends_with(&self, envelope: &Envelope<M>) -> bool {
        let Network::Ordered(links) = self else { return self.contains(envelope) };
        links.iter().any(|(link, queue)| {
            *link == (envelope.from, envelope.to) && queue.last() == Some(&envelope.message)
        })
    }

    /// Whether an unordered network has fewer copies of some message than `other`.
    pub(crate) fn lacks_some_of(&self, other: &Network<M>) -> bool {
        let (Network::Unordered(own), Network::Unordered(its)) = (self, other) else {
            return false;
        };
        its.iter().any(|(envelope, copies)| {
            let found = own.binary_search_by(|(known, _)| known.cmp(envelope));
            found.map_or(0, |index| own[index].1) < *copies
        })
    }

    /// Whether [`MOST_COPIES`] copies of this message are in flight.
    pub(crate) fn is_full_of(&self, envelope: &Envelope<M>) -> bool {
        let Network::Unordered(envelopes) = self else { return false };
        envelopes
            .iter()
            .any(|(known, copies)| usize::from(*copies) == MOST_COPIES && known == envelope)
    }

    /// Puts a message on the network. Panics beyond [`MOST_COPIES`] copies of one message.
    pub(crate) fn send(&mut self, sent: Envelope<M>) {
        match self {
            Network::Unordered(envelopes) => {
                match envelopes.binary_search_by(|(known, _)| known.cmp(&sent)) {
                    Ok(index) => {
                        let copies = envelopes[index].1.checked_add(1);
                        envelopes[index].1 =
                            copies.unwrap_or_else(|| panic!("{}", too_many_copies()));
                    }
                    Err(index) => envelopes.insert(index, (sent, 1)),
                }
            }
            Network::Ordered(links) => {
                let link = (sent.from, sent.to);
                match links.binary_search_by(|(known, _)| known.cmp(&link)) {
                    Ok(index) => links[index].1.push(sent.message),
                    Err(index) => links.insert(index, (link, vec![sent.message])),
                }
            }
        }
    }

    /// Puts a message on the network. If `closes` is true for the message, it closes the connection over which
    /// it is sent. Returns the messages that are lost; on an unordered network, there are none.
    pub(super) fn send_or_close(
        &mut self,
        sent: Envelope<M>,
        closes: impl Fn(&M) -> bool,
    ) -> Vec<Envelope<M>> {
        let is_connection = matches!(self, Network::Ordered(_)) && sent.from != sent.to;
        if !is_connection {
            self.send(sent);
            return Vec::new();
        }
        let Envelope { from, to, message } = sent;
        self.between(from, to, |there, back| connection::send(there, back, message, closes))
    }

    /// Passes the two queues between two actors to `change`: the queue from `from` to `to`, and the queue in
    /// the other direction. Returns the messages that `change` reports as lost.
    fn between(
        &mut self,
        from: Id,
        to: Id,
        change: impl FnOnce(&mut Vec<M>, &mut Vec<M>) -> Lost<M>,
    ) -> Vec<Envelope<M>> {
        let Network::Ordered(links) = self else { return Vec::new() };
        let mut there = detach(links, (from, to));
        let mut back = detach(links, (to, from));
        let lost = change(&mut there, &mut back);
        attach(links, (from, to), there);
        attach(links, (to, from), back);
        let to_peer = lost.to_peer.into_iter().map(|message| Envelope { from, to, message });
        let from_peer = lost.from_peer.into_iter();
        to_peer.chain(from_peer.map(|message| Envelope { from: to, to: from, message })).collect()
    }

    /// Removes one copy of a message. Returns false if this message cannot arrive next.
    pub(crate) fn take(&mut self, taken: &Envelope<M>) -> bool {
        match self {
            Network::Unordered(envelopes) => {
                let Ok(index) = envelopes.binary_search_by(|(known, _)| known.cmp(taken)) else {
                    return false;
                };
                envelopes[index].1 -= 1;
                if envelopes[index].1 == 0 {
                    envelopes.remove(index);
                }
                true
            }
            Network::Ordered(links) => {
                let link = (taken.from, taken.to);
                let Ok(index) = links.binary_search_by(|(known, _)| known.cmp(&link)) else {
                    return false;
                };
                if links[index].1.first() != Some(&taken.message) {
                    return false;
                }
                links[index].1.remove(0);
                if links[index].1.is_empty() {
                    links.remove(index);
                }
                true
            }
        }
    }

    /// Removes all copies of the messages for which `is_obsolete` returns true, if the network is unordered.
    /// `is_obsolete` is called once for each distinct message, with the number of its copies.
    pub(crate) fn purge(&mut self, mut is_obsolete: impl FnMut(&Envelope<M>, u8) -> bool) {
        if let Network::Unordered(envelopes) = self {
            envelopes.retain(|(envelope, copies)| !is_obsolete(envelope, *copies));
        }
    }

    /// Breaks the ordered links between an actor that crashes and a peer, and returns the lost messages. The
    /// peer then reads the closing message `close`, if there is one. `actor` and `peer` may be the same.
    pub(super) fn disconnect(
        &mut self,
        actor: Id,
        peer: Id,
        close: Option<&M>,
    ) -> Vec<Envelope<M>> {
        self.between(actor, peer, |there, back| connection::crash(there, back, close.cloned()))
    }
}

/// Queues of an ordered network, sorted by link: sender and receiver.
type Links<M> = Vec<((Id, Id), Vec<M>)>;

/// Removes the queue of a link and returns it. A link without messages has an empty queue.
fn detach<M>(links: &mut Links<M>, link: (Id, Id)) -> Vec<M> {
    match links.binary_search_by(|(known, _)| known.cmp(&link)) {
        Ok(index) => links.remove(index).1,
        Err(_) => Vec::new(),
    }
}

/// Puts back a queue that `detach` has removed. Empty queues are not stored.
fn attach<M>(links: &mut Links<M>, link: (Id, Id), queue: Vec<M>) {
    if !queue.is_empty() {
        let index = links.partition_point(|(known, _)| *known < link);
        links.insert(index, (link, queue));
    }
}

fn envelope<M: Clone>(from: Id, to: Id, message: &M) -> Envelope<M> {
    Envelope { from, to, message: message.clone() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sent(kind: NetworkKind, messages: &[(usize, usize, char)]) -> Network<char> {
        let mut network = Network::new(kind);
        for &(from, to, message) in messages {
            network.send(envelope(from.into(), to.into(), &message));
        }
        network
    }

    #[test]
    fn unordered_networks_do_not_depend_on_the_order_of_sending() {
        let one = sent(NetworkKind::Unordered, &[(0, 1, 'a'), (0, 1, 'b'), (0, 1, 'a')]);
        let other = sent(NetworkKind::Unordered, &[(0, 1, 'b'), (0, 1, 'a'), (0, 1, 'a')]);
        assert_eq!(one, other);
        assert_eq!(one.in_flight().len(), 3);
        assert_eq!(one.deliverable().len(), 2);
    }

    #[test]
    fn an_ordered_link_delivers_messages_in_the_order_of_sending() {
        let mut network = sent(NetworkKind::Ordered, &[(0, 1, 'b'), (0, 1, 'a'), (1, 0, 'c')]);
        let a = envelope(0.into(), 1.into(), &'a');
        let b = envelope(0.into(), 1.into(), &'b');
        assert!(!network.take(&a), "`a` cannot arrive before `b`");
        assert!(network.take(&b) && network.take(&a) && !network.take(&a));
        assert_eq!(network, sent(NetworkKind::Ordered, &[(1, 0, 'c')]));
    }

    #[test]
    fn a_crash_discards_messages_on_ordered_links_only() {
        let messages = [(0, 1, 'a'), (1, 2, 'b'), (2, 0, 'c'), (1, 1, 'd')];
        let crashed = |kind, close: Option<&char>| {
            let mut network = sent(kind, &messages);
            for peer in 0..3 {
                network.disconnect(1.into(), peer.into(), close.filter(|_| peer != 1));
            }
            network
        };
        let ordered = |messages| sent(NetworkKind::Ordered, messages);
        assert_eq!(crashed(NetworkKind::Ordered, None), ordered(&[(2, 0, 'c')]));
        let closed = ordered(&[(1, 0, '.'), (1, 2, '.'), (2, 0, 'c')]);
        assert_eq!(crashed(NetworkKind::Ordered, Some(&'.')), closed);
        let unordered = sent(NetworkKind::Unordered, &messages);
        assert_eq!(crashed(NetworkKind::Unordered, Some(&'.')), unordered);
    }

    /// Creates an ordered network and sends messages over it, each given as sender, receiver and
    /// content. The message `.` closes a connection.
    fn connected(messages: &[(usize, usize, char)]) -> Network<char> {
        let mut network = Network::new(NetworkKind::Ordered);
        for &(from, to, message) in messages {
            let sent = envelope(from.into(), to.into(), &message);
            network.send_or_close(sent, |message| *message == '.');
        }
        network
    }

    #[test]
    fn closing_a_connection_discards_its_messages_in_both_directions() {
        let network = connected(&[(0, 1, 'a'), (1, 0, 'b'), (0, 2, 'c'), (0, 1, '.')]);
        assert_eq!(network, sent(NetworkKind::Ordered, &[(0, 1, '.'), (0, 2, 'c')]));
    }

    #[test]
    fn messages_to_the_closer_are_lost_until_the_closing_message_arrives() {
        let network = connected(&[(0, 1, '.'), (1, 0, 'a'), (0, 1, 'b'), (1, 0, 'c')]);
        assert_eq!(network, sent(NetworkKind::Ordered, &[(0, 1, '.'), (0, 1, 'b')]));
        let mut network = network;
        assert!(network.take(&envelope(0.into(), 1.into(), &'.')));
        network.send_or_close(envelope(1.into(), 0.into(), &'d'), |message| *message == '.');
        assert_eq!(network, sent(NetworkKind::Ordered, &[(0, 1, 'b'), (1, 0, 'd')]));
    }

    #[test]
    fn a_peer_that_closes_later_also_closes_the_new_connection() {
        let network = connected(&[(0, 1, '.'), (0, 1, 'a'), (1, 0, '.')]);
        assert_eq!(network, sent(NetworkKind::Ordered, &[(1, 0, '.')]));
    }

    #[test]
    fn a_closing_message_to_oneself_discards_no_messages() {
        let network = connected(&[(0, 0, 'a'), (0, 0, '.'), (0, 0, 'b')]);
        let plain = sent(NetworkKind::Ordered, &[(0, 0, 'a'), (0, 0, '.'), (0, 0, 'b')]);
        assert_eq!(network, plain);
    }
}
