//! A small set of servers.

use smallvec::SmallVec;

use conformance::observed::Id;

/// A few servers, each once.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Peers(pub SmallVec<Id, 4>);

impl Peers {
    pub(super) fn add(&mut self, peers: impl IntoIterator<Item = Id>) {
        for peer in peers {
            self.0.binary_search(&peer).err().inspect(|at| self.0.insert(*at, peer));
        }
    }

    pub(super) fn except(&self, others: &Peers) -> Peers {
        Peers(self.0.iter().copied().filter(|peer| !others.0.contains(peer)).collect())
    }
}
