//! The options of a test, and what they declare to Quorate.

use std::collections::BTreeMap;
use std::time::Duration;

use serde_json::{Value, json};

use crate::failure::{self, Failure};

pub(crate) const PAUSE: &str = "pause";

/// What the running servers [show](crate::Server::state), by their names.
pub type States = BTreeMap<String, Value>;

type Conditions = BTreeMap<String, Box<dyn Fn(&States) -> bool + Send + Sync>>;

/// What to simulate. By default: 300 runs of 3 to 5 servers, with crashes, and with lost and reordered messages.
#[must_use]
pub struct Options {
    pub(crate) arguments: Vec<String>,
    pub(crate) reads: bool,
    pub(crate) tick: Option<Duration>,
    pub(crate) pause: Option<Duration>,
    pub(crate) patience: Duration,
    pub(crate) step_limit: Duration,
    bounds: BTreeMap<String, u64>,
    events: Vec<String>,
    pub(crate) ordered: bool,
    recovers_with: Option<&'static str>,
    several_leaders: bool,
    at_most_once: bool,
    invariants: Conditions,
    goals: Conditions,
}

impl Default for Options {
    fn default() -> Self {
        Self::new()
    }
}

impl Options {
    /// Returns the defaults.
    pub fn new() -> Self {
        Self {
            arguments: Vec::new(),
            reads: false,
            tick: None,
            pause: None,
            patience: Duration::from_secs(60),
            step_limit: Duration::from_secs(2),
            bounds: BTreeMap::new(),
            events: Vec::new(),
            ordered: false,
            recovers_with: None,
            several_leaders: false,
            at_most_once: false,
            invariants: Conditions::new(),
            goals: Conditions::new(),
        }
    }

    /// Fixes the size of the cluster.
    pub fn servers(self, count: u64) -> Self {
        self.bound("servers", count)
    }

    /// Sets the number of random runs.
    pub fn runs(self, count: u64) -> Self {
        self.arguments(["--runs", &count.to_string()])
    }

    /// Declares a bound: `("crashes", 0)` rules crashes out, and `("duplicates", 1)` lets messages arrive twice.
    pub fn bound(mut self, name: &str, value: u64) -> Self {
        self.bounds.insert(name.into(), value);
        // Of the bounds in the declaration, a simulation keeps only some.
        self.arguments(["--set", &format!("{name}={value}")])
    }

    /// Switches an invariant off.
    pub fn skip(self, invariant: &str) -> Self {
        self.arguments(["--skip", invariant])
    }

    /// Keeps the messages between two servers in order, as TCP does.
    pub fn ordered(self) -> Self {
        Self { ordered: true, ..self }
    }

    /// Allows several leaders in a term. Election safety and log matching are then not checked.
    pub fn several_leaders(self) -> Self {
        Self { several_leaders: true, ..self }
    }

    /// Makes a command that is applied twice a violation, and not only a remark.
    pub fn at_most_once(self) -> Self {
        Self { at_most_once: true, ..self }
    }

    /// Says whether a majority is enough for progress, or all servers have to be up. By default, it is enough if they
    /// show the fields of Raft.
    pub fn recovers_with_majority(self, is_enough: bool) -> Self {
        Self { recovers_with: Some(if is_enough { "majority" } else { "all" }), ..self }
    }

    /// Checks that commands and [reads](crate::Server::read) are linearizable, where command N writes N to a register.
    pub fn reads(self) -> Self {
        Self { reads: true, ..self }
    }

    /// Adds an [event](crate::Server::event) of your own, such as taking a snapshot.
    pub fn event(mut self, name: &str) -> Self {
        self.events.push(name.into());
        self
    }

    /// Adds a condition that must be true after every step.
    pub fn invariant(
        mut self,
        name: &str,
        holds: impl Fn(&States) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.invariants.insert(name.into(), Box::new(holds));
        self
    }

    /// Adds a condition that must become true once the faults have ended.
    pub fn goal(
        mut self,
        name: &str,
        holds: impl Fn(&States) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.goals.insert(name.into(), Box::new(holds));
        self
    }

    /// Keeps the clocks of all servers in step, as leases assume: each timeout moves a clock by `period`.
    ///
    /// # Panics
    ///
    /// If `period` is not a whole number of milliseconds above 0, since tokio would round it.
    #[track_caller]
    pub fn tick(self, period: Duration) -> Self {
        let is_whole = period.subsec_nanos().is_multiple_of(1_000_000);
        assert!(
            is_whole && !period.is_zero(),
            "a tick must be whole milliseconds above 0, not {period:?}"
        );
        Self { tick: Some(period), ..self }
    }

    /// Sets by how many percent the rates of clocks differ under [`tick`](Self::tick). The default is 10.
    pub fn drift(self, percent: u64) -> Self {
        self.bound("drift", percent)
    }

    /// Adds the event `pause`: a timeout that ends after `length` at the latest. Ticks replace it.
    ///
    /// Use it if followers refuse votes for a while after a heartbeat. Otherwise, only their own election ends that.
    pub fn pause(self, length: Duration) -> Self {
        Self { pause: Some(length), ..self }
    }

    /// Sets how far a timeout moves the clock of a server that does nothing. The default is 60 s.
    ///
    /// If such a server polls, a value just above its longest timeout makes the test much faster.
    pub fn patience(self, patience: Duration) -> Self {
        Self { patience, ..self }
    }

    /// Sets for how much real time a server may compute or block before it counts as stuck. The default is 2 s.
    pub fn step_limit(self, step_limit: Duration) -> Self {
        Self { step_limit, ..self }
    }

    /// Adds arguments of `quorate simulate`, such as `["--seed", "7"]`. They replace earlier ones of their kind.
    pub fn arguments(mut self, arguments: impl IntoIterator<Item = impl Into<String>>) -> Self {
        self.arguments.push("--then".into());
        self.arguments.extend(arguments.into_iter().map(Into::into));
        self
    }

    /// Returns the answer to `begin`.
    pub(crate) fn declaration(&self) -> Result<Value, Failure> {
        let mut bounds = self.bounds.clone();
        let mut events: BTreeMap<&str, u64> =
            self.events.iter().map(|name| (name.as_str(), 0)).collect();
        if self.tick.is_some() {
            bounds.entry("drift".into()).or_insert(10);
        } else if bounds.contains_key("drift") {
            return Err(Failure::Adapter("`Options::drift` needs `Options::tick`".into()));
        } else if self.pause.is_some() {
            events.insert(PAUSE, 0);
        }
        let mut answer = json!({
            "threads": true,
            "virtual_time": true,
            "recovers_with": self.recovers_with,
            "calls": true,
            "bounds": bounds,
            "events": events,
            "several_leaders": self.several_leaders,
            "at_most_once": self.at_most_once,
            "judges": !self.invariants.is_empty() || !self.goals.is_empty(),
        });
        if self.ordered {
            answer["network"] = "ordered".into();
        }
        if self.reads {
            answer["clients"] = "register".into();
        }
        Ok(answer)
    }

    /// Returns the answer to `judge`.
    pub(crate) fn judge(&self, states: &States) -> Result<Value, Failure> {
        let evaluate = |conditions: &Conditions| -> Result<Value, Failure> {
            conditions
                .iter()
                .map(|(name, holds)| Ok((name, failure::in_test(name, || holds(states))?)))
                .collect()
        };
        Ok(json!({"invariants": evaluate(&self.invariants)?, "goals": evaluate(&self.goals)?}))
    }
}
