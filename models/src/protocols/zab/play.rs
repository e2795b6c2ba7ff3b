//! ZAB in the explorer's free play.

use checker::system::{Linked, Liveness, Pace};
use stateright::actor::Id;

use super::state::{Role, State, Timer};
use super::{Bounds, Elections, Ensemble};
use crate::protocols::shared::majority;
use registry::play::{Badge, COMMANDS_IN_PLAY, FreePlay, MOST_IN_PLAY, Settings};

/// How ZAB runs in the explorer's free play.
pub(super) struct Play;

impl FreePlay<Ensemble, Bounds> for Play {
    fn bounds(&self) -> Bounds {
        Bounds {
            epochs: MOST_IN_PLAY,
            rounds: MOST_IN_PLAY,
            commands: COMMANDS_IN_PLAY,
            crashes: MOST_IN_PLAY,
            restarts: MOST_IN_PLAY,
            timeouts: MOST_IN_PLAY,
            ..Bounds::default()
        }
    }

    fn adapt(&self, ensemble: &mut Ensemble) {
        ensemble.retries_elections = ensemble.bounds.election != Elections::Oracle;
    }

    fn choices(&self) -> &'static [(&'static str, &'static [&'static str])] {
        &[
            ("servers", &["3", "4", "5"]),
            ("election", &["oracle", "votes"]),
            ("sync", &["history", "zxid"]),
        ]
    }

    fn advice(&self) -> &'static str {
        "Send a command, and crash the leader before its proposal arrives. As over TCP, messages keep their order and \
         are lost only with their connection, which the timer Silence closes."
    }

    fn settings_for(&self, bug: &str, _: &Bounds) -> Option<Settings> {
        Some(match bug {
            "database-retained" | "read-only-zxid" => &[("sync", "zxid")],
            _ => &[],
        })
    }

    fn tolerates_loss(&self) -> bool {
        false
    }

    fn urgency(&self, cluster: &Linked<'_, Ensemble>, server: Id, timer: &Timer) -> Pace {
        match timer {
            Timer::Write | Timer::Decide => Pace::Often,
            Timer::Follow(leader) if oracle(cluster, server) == Some(leader.id()) => Pace::Early,
            Timer::Silence(peer) if !cluster.reaches(server, peer.id()) => Pace::Early,
            Timer::Silence(_) if cluster.protocol.expires(cluster, server, timer) => Pace::Patient,
            Timer::Repeat if cluster.reached_by(server).any(|(peer, _)| peer != server) => {
                Pace::Patient
            }
            Timer::GiveUp => Pace::Patient,
            _ => Pace::Never,
        }
    }

    fn badge(&self, state: &State) -> Badge {
        let role = match state.role {
            Role::Looking => "looking",
            Role::Following { .. } => "following",
            Role::Leading { .. } if state.is_established() => "leader",
            Role::Leading { .. } => "prospective",
        };
        Badge::new(role, ("epoch", state.persistent.accepted_epoch), state.is_established())
    }
}

/// Names the leader for a server, among those that reach a quorum: an established one, or else the one that would win a
/// vote.
fn oracle(cluster: &Linked<'_, Ensemble>, server: Id) -> Option<Id> {
    let quorum = majority(cluster.protocol.bounds.servers, false);
    let eligible = cluster.reached_by(server).filter(|(id, state)| {
        !matches!(state.role, Role::Following { .. }) && cluster.reached_by(*id).count() >= quorum
    });
    let best = eligible.max_by_key(|(id, state)| (state.is_established(), state.freshness(), *id));
    best.map(|(id, _)| id)
}
