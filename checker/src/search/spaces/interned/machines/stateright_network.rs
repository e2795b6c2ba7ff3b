//! Lists and changes the messages in flight in a network of stateright.

use std::collections::VecDeque;
use std::hash::Hash;

use stateright::actor::{Envelope, Id, Network};

/// Returns the messages in flight, one entry for each copy. For a duplicating network it also returns the
/// last delivered message.
pub(crate) fn in_flight<M: Clone + Eq + Hash>(
    network: &Network<M>,
) -> (Vec<Envelope<M>>, Option<Envelope<M>>) {
    match network {
        Network::UnorderedDuplicating(set, delivered) => {
            (set.iter().cloned().collect(), delivered.clone())
        }
        Network::UnorderedNonDuplicating(copies) => {
            let copies = copies.iter();
            let all = copies.flat_map(|(envelope, n)| std::iter::repeat_n(envelope.clone(), *n));
            (all.collect(), None)
        }
        Network::Ordered(links) => {
            let link = |(&(src, dst), queue): (&(Id, Id), &VecDeque<M>)| {
                let queue = queue.iter().map(|msg| Envelope { src, dst, msg: msg.clone() });
                queue.collect::<Vec<_>>()
            };
            (links.iter().flat_map(link).collect(), None)
        }
    }
}

/// Puts a copy of a message on an unordered network.
pub(super) fn add<M: Eq + Hash>(network: &mut Network<M>, envelope: Envelope<M>) {
    match network {
        Network::UnorderedDuplicating(all, _) => _ = all.insert(envelope),
        Network::UnorderedNonDuplicating(copies) => *copies.entry(envelope).or_default() += 1,
        Network::Ordered(_) => unreachable!("the network is unordered"),
    }
}

/// Removes a copy of a message from an unordered network.
pub(super) fn remove<M: Eq + Hash>(network: &mut Network<M>, envelope: &Envelope<M>) {
    match network {
        Network::UnorderedDuplicating(all, _) => _ = all.remove(envelope),
        Network::UnorderedNonDuplicating(copies) => {
            if let Some((envelope, count @ 2..)) = copies.remove_entry(envelope) {
                copies.insert(envelope, count - 1);
            }
        }
        Network::Ordered(_) => unreachable!("the network is unordered"),
    }
}
