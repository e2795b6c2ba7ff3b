//! The named networks in which only some links work. Models and real clusters are tried in the same ones.

/// A network in which only the links between the first server and the next `spokes` servers work. If one server
/// remains, it has been the leader, and is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Star {
    /// Name on the command line.
    pub name: &'static str,
    /// Number of servers.
    pub servers: usize,
    /// Number of servers that the first one reaches.
    pub spokes: usize,
}

impl Star {
    /// All named stars.
    pub const ALL: [Star; 3] = [
        Star { name: "quorum-loss", servers: 5, spokes: 4 },
        Star { name: "constrained-election", servers: 5, spokes: 3 },
        Star { name: "chained", servers: 3, spokes: 2 },
    ];

    /// Returns the star with this name.
    #[must_use]
    pub fn named(name: &str) -> Option<Star> {
        Star::ALL.into_iter().find(|star| star.name == name)
    }

    /// Returns the index of the leader that is down, if there is one.
    #[must_use]
    pub fn lost_leader(self) -> Option<usize> {
        Some(self.servers - 1).filter(|last| *last > self.spokes)
    }
}
