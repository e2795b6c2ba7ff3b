//! Finds out which of a protocol's bounds set each limit of its environment. A search knows only that the limit on
//! commands, for example, has prevented an event, while users know the bounds `puts` and `gets`.
//!
//! The protocol declares nothing for this. Each bound gets its other values in turn, and the limits are compared.

use checker::system::Protocol;

use super::{BoundSetting, BoundSpec};

/// Name and value of each limit of an environment, and of [`LISTED_COMMANDS`].
pub(crate) type Limits = Vec<(&'static str, u8)>;

/// Name of the limit that [`Protocol::command`] sets when it returns `None`. No search notes this limit.
const LISTED_COMMANDS: &str = "listed commands";

/// Returns the limits of a protocol. [`LISTED_COMMANDS`] counts no further than one beyond `commands`, the limit on
/// commands in the instance that is checked.
pub(crate) fn limits<P: Protocol>(protocol: &P, commands: u8) -> Limits {
    let environment = protocol.environment();
    let numbers = 1..=commands.saturating_add(1);
    let listed = numbers.take_while(|number| protocol.command(*number).is_some()).last();
    let mut limits = vec![
        ("crashes", environment.crashes),
        ("restarts", environment.restarts),
        ("losses", environment.losses),
        ("duplicates", environment.duplicates),
        ("commands", environment.commands),
        (LISTED_COMMANDS, listed.unwrap_or(0)),
    ];
    limits.extend(environment.timers);
    limits
}

fn value(limits: &Limits, name: &str) -> Option<u8> {
    limits.iter().find(|(known, _)| *known == name).map(|(_, value)| *value)
}

/// The limits of an instance, and the bounds with which they grow.
pub(crate) struct BoundsBehindLimits {
    /// Pairs of the names of a limit and of a bound.
    pairs: Vec<(&'static str, &'static str)>,
    /// Whether [`Protocol::command`] has no command left at the limit on commands, or earlier.
    runs_out_of_commands: bool,
}

impl BoundsBehindLimits {
    /// Tries all other values of each bound that is a number. `limits_with` returns the limits after the bound with an
    /// index has got a value, or `None` if the protocol refuses this value.
    pub(crate) fn find(
        (specs, settings): (&[BoundSpec], &[(&'static str, BoundSetting)]),
        own: &Limits,
        limits_with: &dyn Fn(usize, u8) -> Option<Limits>,
    ) -> BoundsBehindLimits {
        let mut pairs = Vec::new();
        for (index, spec) in specs.iter().enumerate().filter(|(_, spec)| spec.values.is_empty()) {
            let now = settings[index].1.number;
            let others = (spec.min..=spec.max).filter(|other| *other != now);
            for (other, limits) in
                others.filter_map(|other| Some((other, limits_with(index, other)?)))
            {
                let grows = |(name, limit): &&(&str, u8)| {
                    value(&limits, name)
                        .is_some_and(|changed| changed.cmp(limit) == other.cmp(&now))
                };
                pairs.extend(own.iter().filter(grows).map(|(limit, _)| (*limit, spec.name)));
            }
        }
        pairs.sort_unstable();
        pairs.dedup();
        let runs_out_of_commands = value(own, LISTED_COMMANDS) <= value(own, "commands");
        BoundsBehindLimits { pairs, runs_out_of_commands }
    }

    /// Returns the bounds with which a limit grows.
    pub(crate) fn behind(&self, limit: &str) -> Vec<&'static str> {
        self.pairs.iter().filter(|(known, _)| *known == limit).map(|(_, bound)| *bound).collect()
    }

    /// Adds to the names of the limits that have prevented events the bounds behind them, and sorts the names.
    pub(crate) fn with_bounds(&self, mut reached: Vec<&'static str>) -> Vec<&'static str> {
        let limits =
            reached.iter().copied().chain(self.runs_out_of_commands.then_some(LISTED_COMMANDS));
        let bounds: Vec<_> = limits.flat_map(|limit| self.behind(limit)).collect();
        reached.extend(bounds);
        reached.sort_unstable();
        reached.dedup();
        reached
    }
}
