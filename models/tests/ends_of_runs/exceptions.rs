//! Each test takes a state that resembles a documented exception, and adds a failure with another cause.

use std::sync::Arc;

use checker::system::Cue::{self, Client, Crash, Deliver, Timeout};
use checker::system::{Linked, Links, Network, Protocol, System, SystemState};
use models::protocols::{gossip, raft, zab};
use registry::Describe;

use super::{holds, system};

fn bounds_of<D: Describe>(protocol: &D, name: &str) -> D::Bounds {
    protocol.scopes().into_iter().find(|scope| scope.name == name).expect("a scope").bounds
}

fn after<P: Protocol>(system: System<P>, script: &[Cue]) -> (System<P>, SystemState<P>) {
    let system = system.behind(script).expect("a possible script");
    let state = system.prefix().last().clone();
    (system, state)
}

fn known_limit<P: Protocol>(system: System<P>, script: &[Cue]) -> Option<&'static str> {
    let (system, state) = after(system, script);
    let states = (0..system.actors()).map(|actor| state.state_of(actor.into())).collect();
    let cluster = Linked::new(system.protocol(), states, Links::full(system.actors()));
    system.protocol().liveness().expect("goals").known_limit(&cluster)
}

fn cancel_timers<P: Protocol>(state: &mut SystemState<P>, actor: usize) {
    Arc::make_mut(&mut state.locals[actor]).running.as_mut().expect("it runs").timers.clear();
}

#[test]
fn a_digest_for_a_crashed_site_does_not_excuse_an_untold_rumour() {
    const HEARD: &str = "a new rumour is heard";
    let bounds =
        gossip::Bounds { sites: 3, crashes: 1, ..bounds_of(&gossip::Gossip, "late-answer") };
    let script = [Client(0), Timeout(0, "Compare"), Crash(1)];
    let (system, mut state) = after(system(&gossip::Gossip, &bounds, None), &script);
    assert_eq!(state.network.in_flight().len(), 1, "the digest waits");
    assert!(holds(&system, HEARD, &state));
    cancel_timers(&mut state, 0);
    assert!(!holds(&system, HEARD, &state));
}

#[test]
fn a_lost_turn_does_not_excuse_a_ring_that_cannot_converge() {
    let bounds = bounds_of(&gossip::Gossip, "ring-update");
    for bug in [None, Some("pushes-its-own")] {
        let (system, mut state) = after(system(&gossip::Gossip, &bounds, bug), &[]);
        cancel_timers(&mut state, 0);
        assert_eq!(holds(&system, "the newest entries win everywhere", &state), bug.is_none());
    }
}

#[test]
fn a_leader_of_zab_that_has_a_quorum_must_not_wait() {
    const GOES_ON: &str = "everybody goes on without further faults";
    let bounds = zab::Bounds { servers: 2, ..bounds_of(&zab::Zab, "goes-on") };
    let script = [Timeout(0, "Follow"), Deliver(0, 1, "CEpoch")];
    let (system, mut state) = after(system(&zab::Zab, &bounds, None), &script);
    assert!(holds(&system, GOES_ON, &state));
    // As if the leader had forgotten to send NEWEPOCH.
    state.network = Network::Ordered(Vec::new());
    assert!(!holds(&system, GOES_ON, &state));
}

#[test]
fn votes_by_server_are_a_known_limit_only_if_the_winner_lags() {
    for (logs, lags) in [(zab::Logs::Empty, false), (zab::Logs::LeaderOnly, true)] {
        let election = zab::Elections::VotesByServer;
        let bounds = zab::Bounds { servers: 2, election, logs, ..bounds_of(&zab::Zab, "votes") };
        assert_eq!(known_limit(system(&zab::Zab, &bounds, None), &[]).is_some(), lags);
    }
}

/// Returns the known limit of Raft after S1 has removed S3, which does not hear of it.
fn limit_after_removal(effect: raft::Effect, bug: Option<&'static str>) -> Option<&'static str> {
    let bounds = raft::Bounds { changes: 1, rounds: 1, blank: 1, effect, ..Default::default() };
    let script =
        [Timeout(0, "Election").with(&[1, 2]), Timeout(0, "Asked(Remove(Name(2").with(&[1])];
    known_limit(system(&raft::Raft, &bounds, bug), &script)
}

#[test]
fn a_server_of_raft_counts_as_removed_until_its_return_is_applied() {
    let effect = raft::Effect::Applied;
    let bounds = raft::Bounds { changes: 2, rounds: 1, blank: 1, effect, ..Default::default() };
    let script = [
        Timeout(0, "Election").with(&[1, 2]),
        Timeout(0, "Asked(Remove(Name(2").with(&[1]),
        Timeout(0, "Asked(Add(Name(2").with(&[]),
    ];
    let limit = known_limit(system(&raft::Raft, &bounds, None), &script).expect("a known limit");
    assert!(limit.contains("a removed server"), "{limit}");
}

#[test]
fn a_removed_server_of_raft_does_not_excuse_missing_heartbeats() {
    for effect in [raft::Effect::Log, raft::Effect::Applied] {
        let limit = limit_after_removal(effect, None).expect("a known limit");
        assert!(limit.contains("a removed server"), "{limit}");
        assert_eq!(limit_after_removal(effect, Some("no-heartbeats")), None);
    }
}
