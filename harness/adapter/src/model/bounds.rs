//! The bounds of a check. Which ones exist depends on the adapter's answer to `begin`.

use registry::{BoundSet, BoundSpec, Instance, NamedValue, RuntimeBounds};

use crate::adapter::declaration::{DOWN, DRIFT, Declaration, OwnEvent};
use crate::error::Error;

pub(crate) const SERVERS: BoundSpec = BoundSpec::count("servers", "servers in the cluster", 1, 9);
/// The smallest cluster whose majority outlasts a failure.
pub(crate) const DEFAULT_SERVERS: u8 = 3;
pub(crate) const COMMANDS: &str = "commands";
pub(crate) const ELECTIONS: &str = "elections";
pub(crate) const HEARTBEATS: &str = "heartbeats";
pub(crate) const CALL_TIMEOUTS: &str = "call-timeouts";
pub(crate) const STALE: &str = "stale";
pub(crate) const TERMS: &str = "terms";

const TERM_BOUND: BoundSpec =
    BoundSpec::count(TERMS, "terms after the first `current_term`; 0: no limit", 0, 99);

const NETWORKS: &[NamedValue] = &[
    NamedValue { name: "unordered", summary: "messages arrive in any order, or never" },
    NamedValue {
        name: "ordered",
        summary: "messages keep their order, and are lost only with their connection",
    },
];

/// Iterates over the bounds that exist only on request, with their defaults.
fn optional(declaration: &Declaration) -> impl Iterator<Item = (BoundSpec, u8)> {
    let all = [
        (
            declaration.has_calls,
            BoundSpec::count(CALL_TIMEOUTS, "calls that time out in a run", 0, 99),
            1,
        ),
        (
            declaration.limits_down,
            BoundSpec::count(DOWN, "servers that are down or recovering at once", 0, 9),
            1,
        ),
        (
            declaration.has_clocks,
            BoundSpec::count(DRIFT, "percentage by which clocks differ", 0, u8::MAX),
            0,
        ),
    ];
    all.into_iter().filter(|(exists, ..)| *exists).map(|(_, spec, default)| (spec, default))
}

/// The bounds of real code, with their values.
#[derive(Clone)]
pub(crate) struct Bounds(pub(crate) RuntimeBounds);

impl Bounds {
    /// Returns the bounds of the default scope.
    pub(crate) fn of(declaration: &Declaration) -> Result<Bounds, Error> {
        let ordered = u8::from(declaration.is_ordered);
        let network = BoundSpec {
            values: NETWORKS,
            ..BoundSpec::count("network", "order of messages", ordered, 1)
        };
        // Time passes only by timeouts.
        let heartbeats = if declaration.has_clocks { 3 } else { 1 };
        let mut all = vec![
            (SERVERS, DEFAULT_SERVERS),
            (BoundSpec::count(ELECTIONS, "election timeouts in a run", 0, 99), 2),
            (
                BoundSpec::count(HEARTBEATS, "timeouts of all other timers in a run", 0, 99),
                heartbeats,
            ),
            (BoundSpec::count("commands", "commands of clients in a run", 0, 30), 1),
            (BoundSpec::count("crashes", "crashes in a run, each followed by a restart", 0, 99), 1),
            (network, ordered),
            (
                BoundSpec::count(
                    "disconnects",
                    "broken connections in a run, on an ordered network",
                    0,
                    99,
                ),
                0,
            ),
        ];
        if !declaration.is_ordered {
            all.push((
                BoundSpec::count("duplicates", "messages that arrive twice in a run", 0, 99),
                0,
            ));
            all.push((
                BoundSpec::count(
                    STALE,
                    "whether a message stays in flight that its receiver would ignore or refuse",
                    0,
                    1,
                ),
                1,
            ));
        }
        if declaration.has_clients {
            all.insert(4, (BoundSpec::count("reads", "reads of clients in a run", 0, 30), 1));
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
            all.push((
                BoundSpec::count(name, "such events of the adapter in a run", 0, u8::MAX),
                *bound,
            ));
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
        Ok(Bounds(RuntimeBounds::new(all)))
    }

    /// Raises the default for commands to 2, unless the adapter has chosen it. Servers that apply nothing but commands
    /// cannot disagree about a single one.
    pub(crate) fn with_rival_commands(self, declaration: &Declaration) -> Bounds {
        if declaration.sets(COMMANDS) { self } else { Bounds(self.0.with(COMMANDS, 2)) }
    }

    /// Returns the defaults of a simulation, which cannot tell which messages are stale.
    pub(crate) fn simulated(&self) -> Bounds {
        Bounds(self.0.clone().with(STALE, 1))
    }

    /// Returns the bounds that a simulation does not draw: faults that the adapter has not promised to survive, and what
    /// it has ruled out.
    pub(crate) fn fixed(&self, declaration: &Declaration) -> Vec<&'static str> {
        let is_fixed = |name: &&'static str| match *name {
            STALE => true,
            DRIFT => declaration.has_clocks,
            // How many servers may be down depends on their number.
            DOWN | "servers" if declaration.limits_down => true,
            TERMS => self.0.specs().contains(&TERM_BOUND),
            "servers" | "network" => declaration.sets(name),
            "duplicates" => self.get(name) == 0,
            "disconnects" if !declaration.reconnects => self.get(name) == 0,
            "crashes" | "disconnects" | CALL_TIMEOUTS => {
                declaration.sets(name) && self.get(name) == 0
            }
            _ => false,
        };
        self.0.specs().iter().map(|spec| spec.name).filter(is_fixed).collect()
    }

    /// Returns the value of a bound, or 0 if this adapter has no such bound.
    pub(crate) fn get(&self, name: &str) -> u8 {
        self.0.get(name)
    }

    /// Returns the bound on terms, unless it is 0, or an event of the adapter has its name.
    pub(crate) fn terms(&self) -> Option<u64> {
        (self.0.specs().last() == Some(&TERM_BOUND))
            .then(|| self.get(TERMS).into())
            .filter(|terms| *terms > 0)
    }

    /// Returns these bounds with the values that an instance has.
    pub(crate) fn as_in(&self, instance: &dyn Instance) -> Bounds {
        let values = instance.bounds().into_iter();
        Bounds(values.fold(self.0.clone(), |bounds, (name, value)| bounds.with(name, value.number)))
    }

    pub(crate) fn is_ordered(&self) -> bool {
        self.get("network") == 1
    }

    /// Says why these values are impossible together, if they are.
    pub(crate) fn validate(&self) -> Result<(), String> {
        match self.is_ordered() {
            true if self.get("duplicates") > 0 => {
                Err("an ordered network has no `duplicates`".to_owned())
            }
            false if self.get("disconnects") > 0 => Err(
                "`disconnects` needs `network=ordered`; an unordered network can lose any message"
                    .to_owned(),
            ),
            _ => Ok(()),
        }
    }
}
