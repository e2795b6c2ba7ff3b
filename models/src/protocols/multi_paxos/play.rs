//! Multi-Paxos in the explorer's free play.

use checker::system::{Linked, Pace};
use stateright::actor::Id;

use super::state::{Role, State, Timer};
use super::{Bounds, Cluster};
use registry::play::{Badge, COMMANDS_IN_PLAY, FreePlay, MOST_IN_PLAY, Settings};

/// How Multi-Paxos runs in the explorer's free play.
pub(super) struct Play;

impl FreePlay<Cluster, Bounds> for Play {
    fn bounds(&self) -> Bounds {
        Bounds {
            ballots: MOST_IN_PLAY,
            commands: COMMANDS_IN_PLAY,
            resends: 0,
            crashes: MOST_IN_PLAY,
            restarts: MOST_IN_PLAY,
            losses: MOST_IN_PLAY,
            downtime: 1,
            ..Bounds::default()
        }
    }

    fn choices(&self) -> &'static [(&'static str, &'static [&'static str])] {
        &[("servers", &["3", "4", "5"])]
    }

    fn advice(&self) -> &'static str {
        "Send two commands, drop the Accepts of the first, and crash the leader once the second is chosen: its \
         successor fills the gap. The model sends nothing twice, so a message waits until it can arrive. A server \
         whose Chosen you drop stays behind until it takes over itself."
    }

    fn settings_for(&self, bug: &str, _: &Bounds) -> Option<Settings> {
        Some(match bug {
            // Clients repeat a command only after they have sent all of them.
            "no-deduplication" => &[("commands", "2"), ("resends", "6")],
            _ => &[],
        })
    }

    fn tolerates_loss(&self) -> bool {
        false
    }

    fn urgency(&self, cluster: &Linked<'_, Cluster>, server: Id, _: &Timer) -> Pace {
        let promised = cluster.state_of(server).map_or(0, |own| own.persistent.promised);
        let mut peers = cluster.reached_by(server);
        match peers.any(|(_, peer)| peer.is_leading() && peer.persistent.promised >= promised) {
            true => Pace::Never,
            false => Pace::Patient,
        }
    }

    fn badge(&self, state: &State) -> Badge {
        let role = match state.role {
            Role::Idle => "acceptor",
            Role::Preparing { .. } => "preparing",
            Role::Leading { .. } => "leader",
        };
        Badge::new(role, ("ballot", state.persistent.promised), state.is_leading())
    }
}
