//! Networks that last, by their names or as pairs of actors.

use base::nearest_name::nearest;
use base::networks::Star;
use checker::search::liveness::{LivenessQuestion, Starts};
use checker::system::{Links, MOST_LINKED};

use crate::instance::Instance;
use crate::listed_protocol::Listed;
use crate::liveness::describe;
use crate::request::{Request, RequestError};
use crate::view::EventView;

/// Names of the networks that are not given as pairs, in the order of a table's columns.
pub const NETWORKS: [&str; 5] =
    ["full", "one-down", "quorum-loss", "constrained-election", "chained"];

/// Scopes that are tried in this order for a network if the user names none.
const SCOPES: [&str; 4] = ["network-3", "any-leader-5", "network-5", "default"];

/// A network that lasts for ever, among the actors of an instance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Network {
    /// The name or the pairs, as the user wrote them.
    pub name: String,
    /// Says in a few words which actors reach each other.
    pub summary: String,
    /// The links, and the states in which they are cut.
    pub question: LivenessQuestion,
    /// Names of the actors, by their indices.
    pub actors: Vec<String>,
}

/// Reason why liveness cannot be judged in a network.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NetworkError {
    /// A name does not exist, or the bounds are impossible.
    #[error(transparent)]
    Request(#[from] RequestError),
    /// The network is not defined for this protocol or scope.
    #[error("{0}")]
    Undefined(String),
    /// A link or the first leader is wrong, in whatever scope.
    #[error("{0}")]
    Invalid(String),
}

/// An instance, and the networks that are judged in it, each with the index of its column in a table.
pub type NetworkGroup = (Box<dyn Instance>, Vec<(usize, Network)>);

/// Groups the columns of a table by their scopes, so that each scope is explored once. Leaves out the networks about
/// elections for a protocol without a leader.
pub fn group_by_scope(
    columns: impl IntoIterator<Item = (usize, (Box<dyn Instance>, Network))>,
) -> Vec<NetworkGroup> {
    let mut groups: Vec<NetworkGroup> = Vec::new();
    for (column, (instance, network)) in columns {
        if !instance.has_leader() && Star::named(&network.name).is_some() {
            continue;
        }
        match groups.iter_mut().find(|(known, _)| known.scope() == instance.scope()) {
            Some((_, networks)) => networks.push((column, network)),
            None => groups.push((instance, vec![(column, network)])),
        }
    }
    groups
}

/// Creates the instance of a request, and a network among its actors. If the request names neither a scope nor a bug,
/// the scope is one in which the network is defined.
///
/// # Errors
/// The request describes no instance, or the network is not defined in it.
pub fn instance_in_network(
    protocol: &'static dyn Listed,
    request: &Request,
    network: &str,
) -> Result<(Box<dyn Instance>, Network), NetworkError> {
    let mut request = request.clone();
    if request.scope.is_none() && request.bug.is_none() {
        let fits = |scope: &&str| {
            let plain = protocol
                .instance(&Request { scope: Some((*scope).to_owned()), ..Request::default() });
            plain.is_ok_and(|instance| Network::parse(network, &*instance).is_ok())
        };
        request.scope = SCOPES.into_iter().find(fits).map(str::to_owned);
    }
    let instance = protocol.instance(&request)?;
    let network = Network::parse(network, &*instance)?;
    Ok((instance, network))
}

impl Network {
    /// Parses one of the [`NETWORKS`], or a list such as `S1-S2,S1->S3,S4-down`. If the protocol has a leader, the
    /// question starts in the states in which all follow one.
    ///
    /// # Errors
    /// The protocol has no goals, a name does not exist, or the network needs another number of actors.
    pub fn parse(text: &str, instance: &dyn Instance) -> Result<Network, NetworkError> {
        let names: Vec<String> =
            instance.begin().state().actors.into_iter().map(|actor| actor.name).collect();
        let (protocol, scope, count) = (instance.protocol(), instance.scope(), names.len());
        let undefined = |reason: String| Err(NetworkError::Undefined(reason));
        if count > MOST_LINKED {
            return undefined(format!(
                "liveness is judged for at most {MOST_LINKED} actors, but this scope has {count}"
            ));
        }
        if instance.goals().is_empty() {
            return undefined(format!(
                "`{protocol}` has no liveness properties in the scope `{scope}`"
            ));
        }
        let star = Star::named(text);
        let needed = star.map_or(count, |star| star.servers);
        if count != needed {
            return undefined(format!(
                "the network `{text}` needs {needed} servers, but the scope `{scope}` has {count}"
            ));
        }
        let (links, down, leader) = match (text, star) {
            ("full", _) => (Links::full(count), vec![0], None),
            ("one-down", _) => {
                (Links::full(count), (0..count).map(|actor| 1 << actor).collect(), None)
            }
            (_, Some(star)) => {
                let (links, leader) =
                    (Links::of((1..=star.spokes).map(|spoke| (0, spoke))), star.lost_leader());
                (links, vec![leader.map_or(0, |leader| 1 << leader)], leader)
            }
            (pairs, None) => {
                parse_pairs(pairs, &names).map(|(links, down)| (links, vec![down], None))?
            }
        };
        // A connection needs both directions.
        let has_cuts = instance.has_connections() && links.one_way().next().is_some();
        let links = if has_cuts { Links::of(links.pairs()) } else { links };
        let mut summary = match down[..] {
            [down] => describe(links, down, &names),
            _ => {
                format!("any one of {} is down, and the others reach each other", names.join(", "))
            }
        };
        if has_cuts {
            summary += "; a one-way link carries no connection";
        }
        let starts = if instance.has_leader() { Starts::Led(leader) } else { Starts::Any };
        Ok(Network {
            name: text.to_owned(),
            summary,
            question: LivenessQuestion { links, down, starts },
            actors: names,
        })
    }

    /// Lets the faults end only in the states in which all follow the actor with this name.
    ///
    /// # Errors
    /// There is no such actor, or the network has another first leader.
    pub fn choose_leader(&mut self, name: &str) -> Result<(), NetworkError> {
        let index = self.actors.iter().position(|known| known == name);
        let index = index.ok_or_else(|| unknown(name, Some(name), &self.actors))?;
        if let Starts::Led(Some(own)) = self.question.starts
            && own != index
        {
            let (network, own) = (&self.name, &self.actors[own]);
            return Err(NetworkError::Invalid(format!(
                "the network `{network}` is about the loss of the leader {own}, and not of {name}"
            )));
        }
        self.question.starts = Starts::Led(Some(index));
        Ok(())
    }
}

/// Returns the name of the network in which a seeded bug breaks liveness; `None` for a bug of safety.
pub fn network_of_bug(protocol: &dyn Listed, bug: Option<&str>) -> Option<&'static str> {
    let found = protocol.liveness_bugs().iter().find(|found| bug == Some(found.bug.name));
    found.map(|found| found.network)
}

/// Describes the network of the event that ends the faults, with its name if it is one of the [`NETWORKS`].
pub fn network_of_event(instance: &dyn Instance, ending: &EventView) -> String {
    let names: Vec<_> =
        instance.begin().state().actors.into_iter().map(|actor| actor.name).collect();
    let links = ending.label.split_once(": ").map_or(&*ending.label, |(_, links)| links);
    let fits = |name: &&str| {
        Network::parse(name, instance).is_ok_and(|Network { question, .. }| {
            question.down.iter().any(|down| describe(question.links, *down, &names) == links)
        })
    };
    NETWORKS
        .into_iter()
        .find(fits)
        .map_or_else(|| links.to_owned(), |name| format!("`{name}`, in which {links}"))
}

/// Parses a list of pairs. Returns the links, and the actors that are down as a bitmask.
fn parse_pairs(text: &str, names: &[String]) -> Result<(Links, u8), NetworkError> {
    let index = |name: &str| names.iter().position(|known| known == name.trim());
    let (mut pairs, mut down) = (Vec::new(), 0_u8);
    for item in text.split(',').map(str::trim) {
        // Tries each hyphen, because names can contain hyphens themselves.
        let dash = if item.contains("->") { "->" } else { "-" };
        let mut halves =
            item.match_indices(dash).map(|(at, _)| (&item[..at], &item[at + dash.len()..]));
        if let Some(pair) = halves.clone().find_map(|(one, other)| index(one).zip(index(other))) {
            if pair.0 == pair.1 {
                return Err(NetworkError::Undefined(format!(
                    "`{item}` is no link between two actors"
                )));
            }
            pairs.push(pair);
            pairs.extend((dash == "-").then_some((pair.1, pair.0)));
        } else if let Some(actor) = item.strip_suffix("-down").and_then(index) {
            down |= 1 << actor;
        } else if item.strip_suffix('-').and_then(index).is_some() {
            return Err(NetworkError::Invalid(format!(
                "the link `{item}` has no end; write a one-way link in quotes, because a shell \
                 takes `>` for a redirection"
            )));
        } else {
            let known = halves.find_map(|(one, other)| {
                index(one).and(Some(other)).or(index(other).and(Some(one)))
            });
            // Takes `on-down` for a misspelt network, but `S9-down` for an actor.
            let down = item.strip_suffix("-down").filter(|name| name.contains(char::is_uppercase));
            return Err(unknown(item, down.or(known), names).into());
        }
    }
    if pairs.is_empty() {
        return Ok((Links::full(names.len()), down));
    }
    let unnamed = (0..names.len())
        .filter(|actor| pairs.iter().all(|(one, other)| one != actor && other != actor));
    let links = Links::default().with_one_way(pairs.iter().copied());
    Ok((links, unnamed.fold(down, |down, actor| down | 1 << actor)))
}

/// Returns the error for an item of a list. `wrong_half` is the half that was meant to name an actor, if any.
fn unknown(item: &str, wrong_half: Option<&str>, names: &[String]) -> RequestError {
    match wrong_half {
        Some(name) => {
            crate::request::unknown("actor", name.trim(), names.iter().map(String::as_str))
        }
        None => {
            let (first, last) = (&names[0], &names[names.len() - 1]);
            RequestError::Unknown {
                what: "network",
                name: item.to_owned(),
                known: format!(
                    "{}, all, pairs such as {first}-{last}, or {last}-down",
                    NETWORKS.join(", ")
                ),
                nearest: nearest(item, NETWORKS).map(str::to_owned),
            }
        }
    }
}
