//! Measures how long a cluster is without a leader, depending on how much its election timeouts differ
//! (Ongaro and Ousterhout 2014, section 9.3).

use std::time::Duration;

use checker::system::{Timed, Wait};
use stateright::actor::Id;

use crate::protocols::raft::Bounds;
use crate::protocols::raft::algorithm::Server;
use crate::protocols::raft::scopes::Parts;
use crate::protocols::raft::state::{State, Timer};
use registry::measure::{Curve, Experiment, Parameter, Quantity, Rng, Sample, Settings};

/// The simulation of a leader's crash and the elections after it.
pub struct Elections;

/// Longest duration of a run after the crash, as a multiple of the shortest election timeout. Terms are
/// stored in a byte, and do not overflow within this time.
const MOST_TIMEOUTS: u32 = 30;

/// Time between two points of the result's curve, in milliseconds. For each time after the crash, the curve
/// shows how many clusters have a leader again.
const STEP: u32 = 10;

const PARAMETERS: &[Parameter] = &[
    Parameter::number("servers", "servers", (3, 8), 5),
    Parameter::number(
        "timeout",
        "the shortest election timeout, in milliseconds",
        (2, 10_000),
        150,
    ),
    Parameter::number(
        "spread",
        "the difference between the longest and the shortest election timeout, in milliseconds",
        (0, 10_000),
        150,
    ),
    Parameter::number(
        "latency",
        "the mean latency of messages, in milliseconds; a single message takes 0.5 to 1.5 times as long",
        (1, 1_000),
        7,
    ),
];

const QUANTITIES: &[Quantity] = &[
    Quantity {
        name: "downtime",
        unit: "ms",
        summary: "time from the crash of the leader until another server is elected",
    },
    Quantity {
        name: "elections",
        unit: "terms",
        summary: "number of elections until a server wins",
    },
    Quantity {
        name: "without a leader",
        unit: "",
        summary: "share of the runs that end without a leader",
    },
];

impl Experiment for Elections {
    fn name(&self) -> &'static str {
        "election"
    }

    fn summary(&self) -> &'static str {
        "how long a cluster is without a leader, depending on how much its election timeouts differ"
    }

    fn method(&self) -> &'static str {
        "Runs the same servers as `check`, but in simulated time. Messages have the given latency, and \
         none is lost. Each time a server begins to wait for a leader, it draws an election timeout \
         between the shortest and the longest. The leader sends two heartbeats per shortest timeout, and \
         crashes at a random time between two of them. A run ends when another server leads. A run \
         without a new leader ends after 30 times the shortest timeout, and counts as that long."
    }

    fn parameters(&self) -> &'static [Parameter] {
        PARAMETERS
    }

    fn quantities(&self) -> &'static [Quantity] {
        QUANTITIES
    }

    fn curve(&self) -> Curve {
        Curve { share: "clusters that have a leader again", unit: "ms", step: STEP }
    }

    fn run(
        &self,
        settings: &Settings,
        random: &mut Rng,
        _is_over: &dyn Fn() -> bool,
    ) -> Option<Sample> {
        let milliseconds = |name| Duration::from_millis(settings.number(name).into());
        let (timeout, latency) = (milliseconds("timeout"), milliseconds("latency"));
        let heartbeat = timeout / 2;
        let longest = timeout + milliseconds("spread");
        let crash = 2 * timeout + heartbeat.mul_f64(random.f64());
        let mut has_begun = false;
        let delay = |wait: Wait<'_, Server>| match wait {
            Wait::Message { .. } => Some(latency.mul_f64(0.5 + random.f64())),
            // The first server times out at once, so that it becomes the first leader.
            Wait::Timer { timer: Timer::Election, .. } if !has_begun => {
                has_begun = true;
                Some(Duration::ZERO)
            }
            Wait::Timer { timer: Timer::Election, .. } => {
                Some(timeout + (longest - timeout).mul_f64(random.f64()))
            }
            Wait::Timer { timer: Timer::Heartbeat | Timer::Retry, .. } => Some(heartbeat),
            Wait::Timer { .. } => None,
        };
        let mut cluster = Timed::start(servers(settings.number("servers") as u8), delay);
        while cluster.step(crash) {}
        let leads = |(_, state): &(Id, &State)| state.is_leader();
        let leader = cluster.running().find(leads).map(|(id, _)| id);
        if let Some(leader) = leader {
            cluster.crash(leader);
        }
        let term = |running: &mut dyn Iterator<Item = (Id, &State)>| {
            running.map(|(_, state)| state.persistent.current_term).max().unwrap_or(0)
        };
        let before = term(&mut cluster.running());
        let end = crash + MOST_TIMEOUTS * timeout;
        while !cluster.running().any(|server| leads(&server)) && cluster.step(end) {}
        let is_led = cluster.running().any(|server| leads(&server));
        let downtime = (cluster.now() - crash).as_secs_f64() * 1e3;
        let elections = term(&mut cluster.running()) - before;
        let mut curve = vec![0.0; (downtime / f64::from(STEP)).ceil() as usize];
        curve.push(f64::from(u8::from(is_led)));
        let values = vec![downtime, elections.into(), f64::from(u8::from(!is_led))];
        Some(Sample { values, curve })
    }
}

fn servers(servers: u8) -> Vec<Server> {
    let bounds = Bounds { servers, ..Bounds::default() };
    let server = Server { cluster: servers, parts: Parts::of(&bounds), bug: None };
    vec![server; servers.into()]
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicBool;

    use super::*;
    use registry::measure::{Estimate, Plan, measure, settings};

    fn downtime(spread: &str) -> Estimate {
        let set = [("spread".to_owned(), spread.to_owned())];
        let settings = settings(&Elections, &set).expect("settings");
        let plan = Plan { runs: 200, seed: 1, threads: 2, until: None };
        let measured = measure(&Elections, &settings[0], &plan, &AtomicBool::new(false));
        measured.expect("no panic").estimates[0]
    }

    /// Checks the shape of Figure 16 in the paper. With equal timeouts, votes are split again and again. A
    /// small spread soon leads to a leader, and a large spread makes servers wait longer than necessary.
    #[test]
    fn downtime_is_shortest_with_a_moderate_spread_of_election_timeouts() {
        let [none, some, much] = ["0", "50", "1000"].map(downtime);
        assert!(none.mean > 2_000.0, "{none:?}");
        // The shortest timeout is 150 ms, and begins with the last heartbeat, which is at most 75 ms before
        // the crash. Therefore every server waits at least 75 ms after the crash.
        assert!(some.least > 75.0 && some.mean < 300.0, "{some:?}");
        assert!(much.mean > some.mean + 50.0, "{much:?} {some:?}");
    }
}
