//! Measures how soon one leader lasts after links have failed. The simulation shares only the handlers and the goal
//! with `check --network`, and so is a second judge of its verdicts.

use std::cell::Cell;
use std::time::Duration;

use checker::system::{Linked, Links, Protocol, Timed, Wait};
use stateright::actor::Id;

use crate::protocols::raft::algorithm::Server;
use crate::protocols::raft::liveness::leader;
use crate::protocols::raft::state::Timer;
use crate::protocols::raft::{Bounds, Cluster};
use registry::bounds;
use registry::measure::{Curve, Experiment, Parameter, Quantity, Rng, Sample, Settings};

/// The simulation of a cluster in which some links fail for ever.
pub struct PartialNetworks;

bounds! {
    /// The parameters whose values have names.
    pub struct Choices {
        /// the links that still work
        network: Network {
            /// only S1 reaches the four others
            QuorumLoss = "quorum-loss",
            /// the leader is cut off, and only S1, whose log is outdated, reaches the three others
            ConstrainedElection = "constrained-election",
            /// only S1 reaches the two others
            Chained = "chained",
            /// the leader of three servers is cut off
            OneDown = "one-down",
        } = QuorumLoss,
    }
}

/// The shortest election timeout, which is the unit of all results.
const TIMEOUT: Duration = Duration::from_millis(100);
/// Time at which the links fail, in election timeouts.
const CUT: u32 = 3;
/// Time from the cut to the end of a run, in election timeouts. Terms are stored in a byte, and do not overflow.
const LENGTH: u32 = 60;
/// Time for which a leader has to last at the end of a run, in election timeouts.
const LASTS: u32 = 10;

const PARAMETERS: &[Parameter] = &[
    Parameter::choice::<Network>("network", "the links that still work"),
    Parameter::number(
        "prevote",
        "1: pre-vote, and servers ignore candidates while they hear a leader",
        (0, 1),
        0,
    ),
    Parameter::number(
        "checks",
        "1: a leader steps down if no majority answers it (check-quorum)",
        (0, 1),
        0,
    ),
];

const QUANTITIES: &[Quantity] = &[
    Quantity {
        name: "recovered",
        unit: "",
        summary: "share of the runs that end with a lasting leader",
    },
    Quantity {
        name: "recovery",
        unit: "timeouts",
        summary: "time from the failure of the links until the lasting leader leads",
    },
    Quantity {
        name: "stepped down",
        unit: "",
        summary: "share of the runs in which the old leader ends as no leader",
    },
];

impl Experiment for PartialNetworks {
    fn name(&self) -> &'static str {
        "network"
    }

    fn summary(&self) -> &'static str {
        "how soon one leader lasts after links have failed, with and without pre-vote and check-quorum"
    }

    fn method(&self) -> &'static str {
        "Runs the same servers as `check`, but in simulated time. The last server is elected, and then the links fail. \
         Election timeouts are between one and two units long, a leader sends three heartbeats per unit, and messages \
         take 0.01 to 0.02 units. A run ends 60 units after the failure. A leader lasts if a majority has followed it \
         for the last 10; a run without one counts as 60 units long."
    }

    fn parameters(&self) -> &'static [Parameter] {
        PARAMETERS
    }

    fn quantities(&self) -> &'static [Quantity] {
        QUANTITIES
    }

    fn curve(&self) -> Curve {
        Curve { share: "clusters whose lasting leader leads", unit: "timeouts", step: 1 }
    }

    fn run(&self, settings: &Settings, random: &mut Rng, _: &dyn Fn() -> bool) -> Option<Sample> {
        let [prevote, checks] = ["prevote", "checks"].map(|name| settings.number(name) as u8);
        let (servers, before, after) = links(settings.choice("network"));
        let bounds = Bounds {
            servers,
            prevote,
            loyalty: prevote,
            checks,
            blank: 1,
            rounds: 1,
            ..Bounds::default()
        };
        let (protocol, first) = (Cluster::new(bounds, None), Id::from(usize::from(servers) - 1));
        let (links, mut has_begun) = (Cell::new(before), false);
        let delay = |wait: Wait<'_, Server>| match wait {
            Wait::Message { from, to, .. } => links
                .get()
                .has(from.into(), to.into())
                .then(|| TIMEOUT.mul_f64(0.01 + 0.01 * random.f64())),
            Wait::Timer { actor, timer: Timer::Election } if actor == first && !has_begun => {
                has_begun = true;
                Some(Duration::ZERO)
            }
            Wait::Timer { timer: Timer::Election, .. } => Some(TIMEOUT.mul_f64(1.0 + random.f64())),
            Wait::Timer { timer: Timer::Silence | Timer::Check, .. } => Some(TIMEOUT),
            Wait::Timer { timer: Timer::Heartbeat | Timer::Retry, .. } => Some(TIMEOUT / 3),
            Wait::Timer { .. } => None,
        };
        let mut cluster = Timed::start(protocol.actors(), delay);
        // Cuts the links before a server that the first leader has not reached can time out.
        let cut = if before == Links::full(servers.into()) { CUT * TIMEOUT } else { TIMEOUT / 2 };
        while cluster.step(cut) {}
        links.set(after);
        let (mut last, mut since, end) = (Some((first, 1)), cut, cut + LENGTH * TIMEOUT);
        while cluster.step(end) {
            let linked = Linked::new(
                &protocol,
                cluster.running().map(|(_, state)| Some(state)).collect(),
                after,
            );
            let now = leader(&linked).map(|(id, state)| (id, state.persistent.current_term));
            if now != last {
                (last, since) = (now, cluster.now());
            }
        }
        let lasts = last.is_some() && since + LASTS * TIMEOUT <= end;
        let recovery = (if lasts { since } else { end } - cut).div_duration_f64(TIMEOUT);
        let has_stepped_down = cluster.state(first).is_some_and(|state| !state.is_leader());
        let mut curve = vec![0.0; recovery.ceil() as usize];
        curve.push(f64::from(u8::from(lasts)));
        Some(Sample {
            values: vec![
                f64::from(u8::from(lasts)),
                recovery,
                f64::from(u8::from(has_stepped_down)),
            ],
            curve,
        })
    }
}

/// Returns the number of servers, and the links before and after the failure.
fn links(network: Network) -> (u8, Links, Links) {
    let star = |spokes: usize| Links::of((1..=spokes).map(|spoke| (0, spoke)));
    match network {
        Network::QuorumLoss => (5, Links::full(5), star(4)),
        // S1 has an outdated log, because it has never heard of the leader.
        Network::ConstrainedElection => {
            (5, Links::of(Links::full(5).pairs().filter(|pair| *pair != (0, 4))), star(3))
        }
        Network::Chained => (3, Links::full(3), star(2)),
        Network::OneDown => (3, Links::full(3), star(1)),
    }
}
