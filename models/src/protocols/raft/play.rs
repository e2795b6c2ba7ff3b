//! Raft in the explorer's free play.

use checker::system::{Linked, Pace};
use stateright::actor::Id;

use super::extensions::network_partition::is_cut_off;
use super::state::{Role, State, Timer};
use super::{Bounds, Cluster};
use registry::play::{Badge, COMMANDS_IN_PLAY, FreePlay, MOST_IN_PLAY, Settings};

/// How Raft runs in the explorer's free play.
pub(super) struct Play;

impl FreePlay<Cluster, Bounds> for Play {
    fn bounds(&self) -> Bounds {
        Bounds {
            terms: MOST_IN_PLAY,
            commands: COMMANDS_IN_PLAY,
            crashes: MOST_IN_PLAY,
            restarts: MOST_IN_PLAY,
            losses: MOST_IN_PLAY,
            heartbeats: MOST_IN_PLAY,
            retries: MOST_IN_PLAY,
            rejections: 1,
            downtime: 1,
            ..Bounds::default()
        }
    }

    // Nobody would play through all commands to see one repeated.
    fn adapt(&self, cluster: &mut Cluster) {
        cluster.early_resends = cluster.bounds.resends;
    }

    fn choices(&self) -> &'static [(&'static str, &'static [&'static str])] {
        &[("servers", &["3", "4", "5"])]
    }

    fn advice(&self) -> &'static str {
        "Isolate the leader, send a command to it and to its successor, and heal the links. A message that cannot \
         arrive is lost. The leader sends heartbeats by itself only when they carry news."
    }

    fn settings_for(&self, _: &str, found_in: &Bounds) -> Option<Settings> {
        let Bounds { changes, snapshots, pipeline, reads, sessions, .. } = *found_in;
        if [changes, snapshots, pipeline, reads, sessions].iter().any(|extension| *extension > 0) {
            return None;
        }
        Some(match found_in {
            Bounds { disk: 1, .. } => &[("disk", "1")],
            Bounds { servers: 4, .. } => &[("servers", "4")],
            _ => &[],
        })
    }

    fn tolerates_loss(&self) -> bool {
        true
    }

    fn urgency(&self, cluster: &Linked<'_, Cluster>, server: Id, timer: &Timer) -> Pace {
        let Some(own) = cluster.state_of(server) else { return Pace::Never };
        let term = own.persistent.current_term;
        let peers = || cluster.reached_by(server).filter(|(peer, _)| *peer != server);
        let Role::Leader { next_index, .. } = &own.role else {
            return match timer {
                Timer::Disk => Pace::Often,
                Timer::Election if !peers().any(|(_, peer)| peer.is_leader()) => Pace::Patient,
                _ => Pace::Never,
            };
        };
        let has_unsent = peers().any(|(peer, _)| next_index[usize::from(peer)] <= own.last_index());
        let has_news = peers().any(|(_, peer)| {
            peer.role != Role::Follower
                || peer.persistent.current_term != term
                || peer.commit_index < own.commit_index
                || !peer.persistent.log.starts_with(&own.persistent.log)
        });
        match timer {
            Timer::Disk => Pace::Often,
            Timer::Retry if has_unsent => Pace::Early,
            Timer::Heartbeat if has_news && !has_unsent => Pace::Early,
            _ => Pace::Never,
        }
    }

    fn badge(&self, state: &State) -> Badge {
        let role = match state.role {
            Role::Follower => "follower",
            Role::PreCandidate { .. } | Role::Candidate { .. } => "candidate",
            Role::Leader { .. } => "leader",
        };
        Badge::new(role, ("term", state.persistent.current_term), state.is_leader())
            .cut_off(is_cut_off(state))
    }
}
