//! Networks in which only some links work, in the words of `check --network`.

use std::fmt;

use base::networks::Star;

/// Largest number of nodes in a cluster.
pub(crate) const MOST_NODES: usize = 9;

/// The links that work between the servers S1, S2 and so on. S1 is the target of the fault, and the other nodes follow
/// in their order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Links {
    star: Option<Star>,
    /// For each server, those that it reaches, as a bit mask. Without any pair, all links work.
    pairs: [u16; MOST_NODES],
    down: u16,
}

/// A part of a network's fault, with the indices of its nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NetworkFault {
    /// Both directions are blocked.
    Cut(usize, usize),
    Down(usize),
}

impl Links {
    pub(crate) fn of(star: Star) -> Links {
        let mut links = Links { star: Some(star), ..Links::default() };
        (1..=star.spokes).for_each(|spoke| links.join(0, spoke));
        links
    }

    /// Parses the name of a star, or a list such as `S1-S2,S1-S3` or `n3-down`.
    pub(crate) fn parse(text: &str) -> Option<Links> {
        if let Some(star) = Star::named(text) {
            return Some(Links::of(star));
        }
        let server = |name: &str| {
            let number: usize = name.trim().strip_prefix(['S', 'n'])?.parse().ok()?;
            number.checked_sub(1).filter(|index| *index < MOST_NODES)
        };
        let mut links = Links::default();
        for item in text.split(',') {
            let (one, other) = item.trim().split_once('-')?;
            let one = server(one)?;
            match other {
                "down" => links.down |= 1 << one,
                _ => links.join(one, server(other).filter(|other| *other != one)?),
            }
        }
        Some(links)
    }

    fn join(&mut self, one: usize, other: usize) {
        self.pairs[one] |= 1 << other;
        self.pairs[other] |= 1 << one;
    }

    /// Returns the number of servers that the network names.
    #[must_use]
    pub fn servers(self) -> usize {
        let named = self.pairs.iter().fold(self.down, |named, reached| named | reached);
        self.star.map_or((u16::BITS - named.leading_zeros()) as usize, |star| star.servers)
    }

    pub(crate) fn name(self) -> Option<&'static str> {
        self.star.map(|star| star.name)
    }

    /// Whether the network is defined for a cluster of this size.
    pub(crate) fn fits(self, nodes: usize) -> bool {
        nodes == self.servers() || nodes > self.servers() && self.star.is_none()
    }

    pub(crate) fn loses_leader(self) -> bool {
        self.star.and_then(Star::lost_leader).is_some()
    }

    /// Returns what breaks if the node `first` is S1. If the leader is lost, its link with S1 comes first: that link
    /// has to break a moment earlier, so that S1 has an old log.
    pub(crate) fn damage(
        self,
        nodes: usize,
        first: usize,
        leader: Option<usize>,
    ) -> Vec<NetworkFault> {
        let mut order: Vec<usize> = (0..nodes).collect();
        order.sort_by_key(|node| (*node != first, self.loses_leader() && Some(*node) == leader));
        let has_pairs = self.pairs != [0; MOST_NODES];
        let is_down =
            |server: usize| self.down & 1 << server != 0 || has_pairs && self.pairs[server] == 0;
        let mut damage = Vec::from_iter(
            self.loses_leader().then_some(NetworkFault::Cut(first, order[nodes - 1])),
        );
        for one in 0..nodes {
            if is_down(one) {
                damage.push(NetworkFault::Down(order[one]));
            } else if has_pairs {
                let cut =
                    (0..one).filter(|other| !is_down(*other) && self.pairs[one] & 1 << other == 0);
                damage.extend(cut.map(|other| NetworkFault::Cut(order[other], order[one])));
            }
        }
        damage
    }
}

impl fmt::Display for Links {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(name) = self.name() {
            return f.write_str(name);
        }
        let mut items = Vec::new();
        for one in 0..MOST_NODES {
            let reached = (one..MOST_NODES).filter(|other| self.pairs[one] & 1 << other != 0);
            items.extend(reached.map(|other| format!("S{}-S{}", one + 1, other + 1)));
            items.extend((self.down & 1 << one != 0).then(|| format!("S{}-down", one + 1)));
        }
        f.write_str(&items.join(","))
    }
}

/// Describes a fault for recordings, as in `n1-n3 cut, n2 down`.
pub(crate) fn described(damage: &[NetworkFault]) -> String {
    let words = |damage: &NetworkFault| match *damage {
        NetworkFault::Cut(one, other) => {
            format!("n{}-n{} cut", one.min(other) + 1, one.max(other) + 1)
        }
        NetworkFault::Down(node) => format!("n{} down", node + 1),
    };
    damage.iter().map(words).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn networks_break_the_links_that_they_do_not_name() {
        for (text, nodes, first, expected) in [
            ("chained", 3, 2, "n1-n2 cut"),
            (
                "quorum-loss",
                5,
                1,
                "n1-n3 cut, n1-n4 cut, n3-n4 cut, n1-n5 cut, n3-n5 cut, n4-n5 cut",
            ),
            ("constrained-election", 5, 2, "n1-n3 cut, n2-n4 cut, n2-n5 cut, n4-n5 cut, n1 down"),
            ("S1-S2,S2-S3", 4, 0, "n1-n3 cut, n4 down"),
            ("S2-down", 3, 0, "n2 down"),
        ] {
            let links = Links::parse(text).expect(text);
            assert!(links.fits(nodes), "{text}");
            assert_eq!(links.to_string(), text);
            assert_eq!(described(&links.damage(nodes, first, Some(0))), expected);
        }
        for wrong in ["", "S1", "S1-S1", "S0-S1", "S1-S10", "S1-S2,"] {
            assert_eq!(Links::parse(wrong), None, "{wrong}");
        }
    }
}
