//! The servers of a cluster: their numbers, their names in the logs, and sets of them.

use base::sort::SharedSort;
use serde::{Deserialize, Serialize};

/// A server, by its number from 0, in the order in which the logs name the servers.
pub type Server = u8;

/// Greatest number of servers that logs may name, including those that have been replaced. A set of [`Servers`] has one
/// bit for each.
const MOST_SERVERS: usize = 64;

/// A set of servers.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Servers(u64);

impl Servers {
    /// The empty set.
    pub const NONE: Servers = Servers(0);

    /// Returns the set that contains only this server.
    pub fn only(server: Server) -> Servers {
        Servers(1 << server)
    }

    /// Returns this set with `server` added.
    pub fn with(self, server: Server) -> Servers {
        self.union(Servers::only(server))
    }

    /// Returns the servers that are in at least one of the sets.
    pub fn union(self, other: Servers) -> Servers {
        Servers(self.0 | other.0)
    }

    /// Returns the servers that are in both sets.
    pub fn common(self, other: Servers) -> Servers {
        Servers(self.0 & other.0)
    }

    /// Returns the servers of this set that are not in `other`.
    pub fn except(self, other: Servers) -> Servers {
        Servers(self.0 & !other.0)
    }

    /// Returns this set with `server` removed.
    pub fn without(self, server: Server) -> Servers {
        self.except(Servers::only(server))
    }

    /// Returns whether `server` is in the set.
    pub fn contains(self, server: Server) -> bool {
        self.0 >> server & 1 == 1
    }

    /// Returns the number of servers in the set.
    pub fn len(self) -> usize {
        self.0.count_ones() as usize
    }

    /// Returns whether the set has no server.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Iterates over the servers, in the order of their numbers.
    pub fn iter(self) -> impl Iterator<Item = Server> {
        let mut rest = self.0;
        std::iter::from_fn(move || {
            let server = (rest != 0).then(|| rest.trailing_zeros() as Server)?;
            rest &= rest - 1;
            Some(server)
        })
    }
}

impl FromIterator<Server> for Servers {
    fn from_iter<I: IntoIterator<Item = Server>>(servers: I) -> Servers {
        servers.into_iter().fold(Servers::NONE, Servers::with)
    }
}

/// Returns a name for a sentence: `server 3` for the name `3`, and any other name as it is.
pub fn subject(name: &str) -> String {
    if name.bytes().all(|byte| byte.is_ascii_digit()) {
        format!("server {name}")
    } else {
        name.to_owned()
    }
}

/// The names that the logs give to their servers.
#[derive(Clone, Debug, Default)]
pub struct Names(Vec<String>);

impl Names {
    /// Returns the server with this name, which gets the next number if it is new.
    ///
    /// # Errors
    /// The logs name too many servers.
    pub fn server(&mut self, name: &str) -> Result<Server, String> {
        if let Some(known) = self.find(name) {
            return Ok(known);
        }
        if self.0.len() == MOST_SERVERS {
            return Err(format!("the logs name more than {MOST_SERVERS} servers"));
        }
        self.0.push(name.to_owned());
        Ok(self.0.len() as Server - 1)
    }

    /// Returns the server with this name, if the logs name it.
    pub fn find(&self, name: &str) -> Option<Server> {
        self.0.iter().position(|known| known == name).map(|number| number as Server)
    }

    /// Returns the name of a server.
    pub fn of(&self, server: Server) -> &str {
        &self.0[usize::from(server)]
    }

    /// Returns the name of a server for a sentence, in which a bare number would be hard to read.
    pub fn subject(&self, server: Server) -> String {
        subject(self.of(server))
    }

    /// Returns the names of some servers, in alphabetical order.
    pub fn sorted(&self, servers: Servers) -> Vec<&str> {
        let mut names: Vec<_> = servers.iter().map(|server| self.of(server)).collect();
        names.sort_cold_by_key(|name| *name);
        names
    }

    /// Returns the names of some servers for a sentence, separated by commas.
    pub fn list(&self, servers: Servers) -> String {
        if servers.is_empty() { "nobody".to_owned() } else { self.sorted(servers).join(", ") }
    }

    /// Returns all servers that have a name.
    pub fn all(&self) -> Servers {
        (0..self.0.len() as Server).collect()
    }
}
