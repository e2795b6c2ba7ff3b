//! The bounds of a check. Which ones exist depends on the adapter's answer to `begin`.

use registry::{AddedBounds, BoundSet, BoundSpec, Instance, NamedValue};

use crate::adapter::declaration::{DOWN, DRIFT, Declaration, OwnEvent};
use crate::error::Error;

pub(crate) const SERVERS: BoundSpec = count("servers", "servers in the cluster", 1, 9);
pub(crate) const DEFAULT_SERVERS: u8 = 3;
pub(crate) const COMMANDS: &str = "commands";
pub(crate) const ELECTIONS: &str = "elections";
pub(crate) const HEARTBEATS: &str = "heartbeats";
pub(crate) const CALL_TIMEOUTS: &str = "call-timeouts";
pub(crate) const STALE: &str = "stale";
pub(crate) const TERMS: &str = "terms";

const TERM_BOUND: BoundSpec =
    count(TERMS, "terms after the first `current_term`; 0: no limit", 0, 99);

const NETWORKS: &[NamedValue] = &[
    NamedValue { name: "unordered", summary: "messages arrive in any order, or never" },
    NamedValue {
        name: "ordered",
        summary: "messages keep their order, and are lost only with their connection",
    },
];

pub(crate) const fn count(
    name: &'static str,
    summary: &'static str,
    min: u8,
    max: u8,
) -> BoundSpec {
    BoundSpec { name, summary, min, max, values: &[] }
}

/// Iterates over the bounds that exist only on request, with their defaults.
fn optional(declaration: &Declaration) -> impl Iterator<Item = (BoundSpec, u8)> {
    let all = [
        (declaration.has_calls, count(CALL_TIMEOUTS, "calls that time out in a run", 0, 99), 1),
        (
            declaration.limits_down,
            count(DOWN, "servers that are down or recovering at once", 0, 9),
            1,
        ),
        (declaration.has_clocks, count(DRIFT, "percentage by which clocks differ", 0, u8::MAX), 0),
    ];
    all.into_iter().filter(|(exists, ..)| *exists).map(|(_, spec, default)| (spec, default))
}

/// The registry wants a struct of bounds, but these are known only at run time.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct NoBounds;

impl BoundSet for NoBounds {
    const SPECS: &'static [BoundSpec] = &[];

    fn values(&self) -> Vec<u8> {
        Vec::new()
    }

    fn set(&mut self, _: usize, _: u8) {}
}

/// Bounds with their values.
#[derive(Clone)]
pub(crate) struct Bounds {
    specs: &'static [BoundSpec],
    values: Vec<u8>,
}

impl Bounds {
    /// Returns the bounds of the default scope.
    pub(crate) fn of(declaration: &Declaration) -> Result<Bounds, Error> {
        let ordered = u8::from(declaration.is_ordered);
        let network =
            BoundSpec { values: NETWORKS, ..count("network", "order of messages", ordered, 1) };
        // Time passes only by timeouts.
        let heartbeats = if declaration.has_clocks { 3 } else { 1 };
        let mut all = vec![
            (SERVERS, DEFAULT_SERVERS),
            (count(ELECTIONS, "election timeouts in a run", 0, 99), 2),
            (count(HEARTBEATS, "timeouts of all other timers in a run", 0, 99), heartbeats),
            (count("commands", "commands of clients in a run", 0, 30), 1),
            (count("crashes", "crashes in a run, each followed by a restart", 0, 99), 1),
            (network, ordered),
            (count("disconnects", "broken connections in a run, on an ordered network", 0, 99), 0),
        ];
        if !declaration.is_ordered {
            all.push((count("duplicates", "messages that arrive twice in a run", 0, 99), 0));
            all.push((
                count(
                    STALE,
                    "whether a message stays in flight that its receiver would ignore or refuse",
                    0,
                    1,
                ),
                1,
            ));
        }
        if declaration.has_clients {
            all.insert(4, (count("reads", "reads of clients in a run", 0, 30), 1));
        }
        all.extend(optional(declaration));
        let wrong = |reason: String| {
            Error::adapter(
                format!("the answer to `begin` {reason}"),
                "docs/adapter-format.md describes this answer",
            )
        };
        for OwnEvent { name, bound, .. } in &declaration.events {
            let reserved = ["reads", "restarts", "losses", "duplicates"];
            if reserved.contains(name) || all.iter().any(|(spec, _)| spec.name == *name) {
                return Err(wrong(format!(
                    "has the event `{name}`, but that is the name of another bound"
                )));
            }
            all.push((count(name, "such events of the adapter in a run", 0, u8::MAX), *bound));
        }
        if all.iter().all(|(spec, _)| spec.name != TERMS) {
            all.push((TERM_BOUND, 0));
        }
        for (name, value) in &declaration.bounds {
            let (spec, default) = (all.iter_mut().find(|(spec, _)| spec.name == name))
                .ok_or_else(|| wrong(format!("sets the bound `{name}`, which does not exist")))?;
            *default = spec
                .value_of(value)
                .ok_or_else(|| wrong(format!("sets `{name}` to the impossible value {value}")))?;
        }
        Ok(Bounds::listed(all))
    }

    pub(crate) fn listed(all: Vec<(BoundSpec, u8)>) -> Bounds {
        let (specs, values): (Vec<_>, _) = all.into_iter().unzip();
        Bounds { specs: specs.leak(), values }
    }

    /// Raises the default for commands to 2, unless the adapter has chosen it. Servers that apply nothing but commands
    /// cannot disagree about a single one.
    pub(crate) fn with_rival_commands(mut self, declaration: &Declaration) -> Bounds {
        let is_chosen = declaration.sets(COMMANDS);
        let index = self.specs.iter().position(|spec| spec.name == "commands");
        index.filter(|_| !is_chosen).into_iter().for_each(|index| self.values[index] = 2);
        self
    }

    /// Returns the defaults of a simulation, which cannot tell which messages are stale.
    pub(crate) fn simulated(&self) -> Bounds {
        let values = self
            .specs
            .iter()
            .zip(&self.values)
            .map(|(spec, value)| if spec.name == STALE { 1 } else { *value });
        Bounds { specs: self.specs, values: values.collect() }
    }

    /// Returns the bounds that a simulation does not draw: faults that the adapter has not promised to survive, and what
    /// it has ruled out.
    pub(crate) fn fixed(&self, declaration: &Declaration) -> Vec<&'static str> {
        let is_fixed = |name: &&'static str| match *name {
            STALE => true,
            DRIFT => declaration.has_clocks,
            // How many servers may be down depends on their number.
            DOWN | "servers" if declaration.limits_down => true,
            TERMS => self.specs.contains(&TERM_BOUND),
            "servers" | "network" => declaration.sets(name),
            "duplicates" => self.get(name) == 0,
            "disconnects" if !declaration.reconnects => self.get(name) == 0,
            "crashes" | "disconnects" | CALL_TIMEOUTS => {
                declaration.sets(name) && self.get(name) == 0
            }
            _ => false,
        };
        self.specs.iter().map(|spec| spec.name).filter(is_fixed).collect()
    }

    /// Returns the value of a bound, or 0 if this adapter has no such bound.
    pub(crate) fn get(&self, name: &str) -> u8 {
        self.specs.iter().position(|spec| spec.name == name).map_or(0, |index| self.values[index])
    }

    /// Returns the bound on terms, unless it is 0, or an event of the adapter has its name.
    pub(crate) fn terms(&self) -> Option<u64> {
        (self.specs.last() == Some(&TERM_BOUND))
            .then(|| self.get(TERMS).into())
            .filter(|terms| *terms > 0)
    }

    /// Returns these bounds with the values that an instance has.
    pub(crate) fn as_in(&self, instance: &dyn Instance) -> Bounds {
        let values = instance.bounds().into_iter().map(|(_, value)| value.number);
        Bounds { specs: self.specs, values: values.take(self.specs.len()).collect() }
    }

    pub(crate) fn is_ordered(&self) -> bool {
        self.get("network") == 1
    }

    pub(crate) fn added(&self) -> AddedBounds {
        AddedBounds::listed(self.specs, self.values.clone())
    }

    pub(crate) fn with_any(&self, added: &AddedBounds) -> Bounds {
        Bounds { specs: self.specs, values: added.values().to_vec() }
    }

    /// Returns these bounds with other values, or says why those are impossible together.
    pub(crate) fn with(&self, added: &AddedBounds) -> Result<Bounds, String> {
        let bounds = self.with_any(added);
        match bounds.is_ordered() {
            true if bounds.get("duplicates") > 0 => {
                Err("an ordered network has no `duplicates`".to_owned())
            }
            false if bounds.get("disconnects") > 0 => Err(
                "`disconnects` needs `network=ordered`; an unordered network can lose any message"
                    .to_owned(),
            ),
            _ => Ok(bounds),
        }
    }
}
