//! Follows the redirections of Redis in cluster mode. `MOVED` names the server that has a key from now on. `ASK` names
//! a server for one command, while the key's slot migrates. A redirected command has had no effect, so sending it to
//! the other server cannot execute it twice.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::time::Duration;

use super::connection::{Connection, Reply};
use crate::RequestError;
use crate::access::Endpoint;

/// Number of redirections after which a command counts as refused. Servers disagree for a moment after a failover.
const MOST_REDIRECTIONS: usize = 8;

/// Number of keys whose server is remembered. Clients use each key only for some seconds.
const MOST_KEYS: usize = 10_000;

/// Host and port of a server, as a redirection names them.
type Place = (String, u16);

/// The connections of one client: with its own node, and with the servers to which it was redirected.
pub(super) struct Router {
    /// Connection with the node that receives a command first, unless the server of the key is known.
    pub(super) first: Connection,
    /// Index of the node that has received the last command in the end, if that is another one of `nodes`.
    pub(super) last_node: Option<usize>,
    nodes: Vec<Endpoint>,
    node: usize,
    /// Connections with other servers, each with its index in `nodes` if it has one.
    others: BTreeMap<Place, (Connection, Option<usize>)>,
    primaries: BTreeMap<String, Place>,
    /// Whether reads always go to `first`, which answers them if it is a replica for the key.
    reads_replica: bool,
    timeout: Duration,
}

/// An error that sends a command to another server.
#[derive(Debug, PartialEq, Eq)]
struct Redirection {
    place: Place,
    is_ask: bool,
}

impl Redirection {
    /// Parses an error such as `MOVED 3999 127.0.0.1:6381`. Without a host, it means the host `own` of its sender.
    fn of(answer: &Result<Reply, RequestError>, own: &str) -> Option<Redirection> {
        let Err(RequestError::Refused(error)) = answer else { return None };
        let [kind @ ("MOVED" | "ASK"), _slot, place] = error.split(' ').collect::<Vec<_>>()[..]
        else {
            return None;
        };
        let (host, port) = place.rsplit_once(':').filter(|(host, _)| *host != "?")?;
        let host = if host.is_empty() { own } else { host.trim_matches(['[', ']']) };
        Some(Redirection { place: (host.to_owned(), port.parse().ok()?), is_ask: kind == "ASK" })
    }
}

impl Router {
    /// Connects to the node with the index `node`.
    pub(super) fn open(
        nodes: Vec<Endpoint>,
        node: usize,
        timeout: Duration,
        reads_replica: bool,
    ) -> Result<Router, RequestError> {
        let mut first = Connection::open(&nodes[node], timeout)?;
        if reads_replica {
            first.ask(&["READONLY"])?;
        }
        let (others, primaries) = (BTreeMap::new(), BTreeMap::new());
        Ok(Router {
            first,
            last_node: None,
            nodes,
            node,
            others,
            primaries,
            reads_replica,
            timeout,
        })
    }

    /// Sends a command about `key` to the server that has the key, and returns its answer.
    pub(super) fn ask(
        &mut self,
        key: &str,
        words: &[&str],
        is_read: bool,
    ) -> Result<Reply, RequestError> {
        let known = self.primaries.get(key).filter(|_| !(is_read && self.reads_replica));
        let (mut place, mut is_ask, mut redirections) = (known.cloned(), false, 0);
        loop {
            let answer = self.connection(place.as_ref()).and_then(|connection| {
                if is_ask {
                    connection.ask(&["ASKING"]).map_err(RequestError::into_refusal)?;
                }
                connection.ask(words)
            });
            let redirection = Redirection::of(&answer, self.host(place.as_ref()));
            let Some(redirection) = redirection.filter(|_| redirections < MOST_REDIRECTIONS) else {
                if answer.is_err() {
                    // Forgets the server, because another one may have replaced it.
                    self.primaries.remove(key);
                    place.filter(|_| is_ask).map(|place| self.others.remove(&place));
                }
                return answer;
            };
            if !redirection.is_ask {
                if self.primaries.len() >= MOST_KEYS {
                    self.primaries.clear();
                }
                self.primaries.insert(key.to_owned(), redirection.place.clone());
            }
            (place, is_ask, redirections) =
                (Some(redirection.place), redirection.is_ask, redirections + 1);
        }
    }

    /// Deletes keys, each with a command of its own, because keys in different slots cannot share a command. Sends all
    /// commands for one server at once, because it would be slow to wait for each answer.
    pub(super) fn delete(&mut self, keys: &[String]) -> Result<(), RequestError> {
        let mut elsewhere: BTreeMap<Place, Vec<&str>> = BTreeMap::new();
        for (key, place) in
            self.delete_at(None, &keys.iter().map(String::as_str).collect::<Vec<_>>())?
        {
            elsewhere.entry(place).or_default().push(key);
        }
        for (place, keys) in &elsewhere {
            for (key, _) in self.delete_at(Some(place), keys)? {
                self.ask(key, &["DEL", key], false)?;
            }
        }
        Ok(())
    }

    /// Deletes keys at one server. Returns the keys that the server has redirected, each with its new place.
    fn delete_at<'a>(
        &mut self,
        place: Option<&Place>,
        keys: &[&'a str],
    ) -> Result<Vec<(&'a str, Place)>, RequestError> {
        let (host, mut redirected) = (self.host(place).to_owned(), Vec::new());
        let connection = self.connection(place)?;
        let commands: Vec<[&str; 2]> = keys.iter().map(|key| ["DEL", key]).collect();
        connection.send(&commands.iter().map(|command| &command[..]).collect::<Vec<_>>())?;
        for key in keys {
            let answer = connection.reply();
            match Redirection::of(&answer, &host) {
                Some(redirection) => redirected.push((*key, redirection.place)),
                None => drop(answer?),
            }
        }
        Ok(redirected)
    }

    /// Whether the own node has closed its connection. Also drops the connections that other servers have closed.
    pub(super) fn is_closed(&mut self) -> bool {
        self.others.retain(|_, (connection, _)| !connection.is_closed());
        self.first.is_closed()
    }

    fn host<'a>(&'a self, place: Option<&'a Place>) -> &'a str {
        place.map_or(&self.nodes[self.node].address.host, |(host, _)| host)
    }

    /// Returns the connection with a server, or with the own node for `None`. Opens the connection if necessary.
    fn connection(&mut self, place: Option<&Place>) -> Result<&mut Connection, RequestError> {
        self.last_node = None;
        let Some(place @ (host, port)) = place else { return Ok(&mut self.first) };
        let (connection, node) = match self.others.entry(place.clone()) {
            Entry::Occupied(open) => open.into_mut(),
            Entry::Vacant(missing) => {
                // Prefers the address that the user gave, because the certificate of the server has that name.
                self.last_node =
                    self.nodes.iter().position(|node| node.is_at(host, *port, self.timeout));
                let sibling = || self.nodes[self.node].sibling(host, *port);
                let endpoint = self.last_node.map_or_else(sibling, |node| self.nodes[node].clone());
                let opened = Connection::open(&endpoint, self.timeout).map_err(|error| {
                    let place = endpoint.address.place();
                    RequestError::Refused(format!(
                        "the cluster redirects clients to {place}, where this fails: {error}"
                    ))
                })?;
                missing.insert((opened, self.last_node))
            }
        };
        self.last_node = *node;
        Ok(connection)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn redirections_are_parsed_in_all_their_forms() {
        for (error, expected) in [
            ("MOVED 1 10.0.0.1:7000", Some(("10.0.0.1", false))),
            ("ASK 1 b.example:7000", Some(("b.example", true))),
            ("MOVED 1 ::1:7000", Some(("::1", false))),
            ("MOVED 1 :7000", Some(("own", false))),
            ("MOVED 1 ?:7000", None),
            ("TRYAGAIN 1 a:7000", None),
        ] {
            let expected = expected
                .map(|(host, is_ask)| Redirection { place: (host.to_owned(), 7000), is_ask });
            assert_eq!(
                Redirection::of(&Err(RequestError::Refused(error.to_owned())), "own"),
                expected,
                "{error}"
            );
        }
    }
}
