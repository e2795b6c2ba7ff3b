//! Tests that compare which servers can win an election in Raft and in ZAB with the same logs. In Raft, a
//! server votes for the first suitable candidate; in ZAB, it can revise its vote. Other tests are about ZAB
//! alone: they show which rules keep committed transactions, and how an epoch can get two leaders.

use std::collections::{BTreeSet, HashSet};
use std::hash::Hash;

use checker::system::{Event, Protocol, System, SystemState};
use checker::{Limits, Options, Verdict, Watch};
use models::protocols::raft::{self, Raft};
use models::protocols::zab::{self, Zab};
use registry::{CheckReport, Describe, Listed, Request};
use stateright::Model;
use stateright::actor::{Actor, Id};

/// Returns all servers that can become the first leader if only the servers in `connected` hear each other.
/// Index 0 is S1. The exploration covers everything that the servers can do until there is a leader, and ends
/// there, because a leader would change the logs.
fn winners<P: Protocol>(
    system: &System<P>,
    connected: &[usize],
    leads: fn(&<P::Actor as Actor>::State) -> bool,
) -> BTreeSet<usize>
where
    SystemState<P>: Hash + Eq,
{
    let among = |id: Id| connected.contains(&usize::from(id));
    let is_among = |event: &Event<P::Actor>| match event {
        Event::Deliver(envelope) => among(envelope.from) && among(envelope.to),
        event => among(event.actor()),
    };
    let mut open = system.init_states();
    let mut seen: HashSet<_> = open.iter().cloned().collect();
    let mut winners = BTreeSet::new();
    while let Some(state) = open.pop() {
        let leaders = state.running().filter(|(_, local)| leads(local));
        let leaders: Vec<_> = leaders.map(|(id, _)| usize::from(id)).collect();
        if !leaders.is_empty() {
            winners.extend(leaders);
            continue;
        }
        for (event, next) in system.next_steps(&state) {
            if is_among(&event) && seen.insert(next.clone()) {
                open.push(next);
            }
        }
    }
    winners
}

/// Returns a Raft system in which S1 and S2 have an entry of term 1, S3 has none, and there is no leader.
fn raft() -> System<raft::Cluster> {
    let scopes = Describe::scopes(&Raft);
    let scope = scopes.into_iter().find(|scope| scope.name == "first-come").expect("a scope");
    let system = System::new(Raft.protocol(&scope.bounds, None)).expect("a system");
    system.behind(&scope.script).expect("the script can happen")
}

/// Returns a ZAB system with the same logs as `raft`: S1 and S2 have a transaction of epoch 1, and S3 has
/// none. All servers vote.
fn zab() -> System<zab::Ensemble> {
    let scopes = Describe::scopes(&Zab);
    let election = scopes.into_iter().find(|scope| scope.name == "election").expect("a scope");
    let bounds = zab::Bounds { crashes: 0, restarts: 0, ..election.bounds };
    System::new(Zab.protocol(&bounds, None)).expect("a system")
}

#[test]
fn raft_elects_any_up_to_date_server_but_zab_the_best_of_a_quorum() {
    let (raft, zab) = (raft(), zab());
    let by_raft = |connected: &[usize]| winners(&raft, connected, |state| state.is_leader());
    let by_zab = |connected: &[usize]| winners(&zab, connected, |state| state.is_leading());
    let set = |servers: &[usize]| servers.iter().copied().collect::<BTreeSet<_>>();

    // Equal logs. In Raft, the server that asks first wins. In ZAB, the servers revise their votes until the
    // server with the greater number wins.
    assert_eq!(by_raft(&[0, 1]), set(&[0, 1]));
    assert_eq!(by_zab(&[0, 1]), set(&[1]));
    // One log is behind the other. Both protocols compare logs, so only the other server can win.
    for connected in [[0, 2], [1, 2]] {
        assert_eq!(by_raft(&connected), set(&connected[..1]));
        assert_eq!(by_zab(&connected), set(&connected[..1]));
    }
    // All servers are connected. In ZAB, S1 can also win, with the vote of S3, before it hears from S2: the
    // winner is the best server of a quorum, but not necessarily of all servers. The log of S3 is behind, so
    // S3 wins in neither protocol.
    assert_eq!(by_raft(&[0, 1, 2]), set(&[0, 1]));
    assert_eq!(by_zab(&[0, 1, 2]), set(&[0, 1]));
    // One server is not a quorum.
    assert_eq!((by_raft(&[1]), by_zab(&[1])), (set(&[]), set(&[])));
}

/// Checks the scope `votes` of ZAB, with changed bounds and perhaps a seeded bug.
fn votes(bug: Option<&str>, set: &[(&str, &str)]) -> CheckReport {
    let request = Request {
        scope: Some("votes".to_owned()),
        bug: bug.map(str::to_owned),
        set: set.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect(),
    };
    let zab: &'static dyn Listed = &Zab;
    let limits = Limits { states: Some(500_000), ..Limits::default() };
    let instance = zab.instance(&request).expect("an instance");
    instance.check(&Options { limits, ..Options::default() }, &Watch::new()).expect("a report")
}

/// Verifies that ZAB has two rules, each of which is enough to keep committed transactions. By the first rule,
/// elections compare zxids. By the second rule, a leader gives up if the history of a follower is ahead of its
/// own. Without both rules, committed transactions are lost.
///
/// In most other scopes of ZAB, an oracle elects leaders without comparing zxids. This loses no transactions,
/// because the second rule is enough.
#[test]
fn zab_loses_transactions_only_if_both_of_its_rules_are_missing() {
    for set in [&[("election", "votes-by-server"), ("rounds", "1")][..], &[("ahead", "goes-on")]] {
        let found = votes(None, set).report;
        assert_eq!(found.verdict, Verdict::Holds, "{set:?}");
    }
    let found = votes(Some("no-zxid-compared"), &[]).report;
    assert_eq!(found.counterexample().map(|(name, _)| name), Some("leader completeness"));

    let neither = Request {
        scope: Some("votes".to_owned()),
        set: vec![
            ("election".into(), "votes-by-server".into()),
            ("ahead".into(), "goes-on".into()),
        ],
        ..Request::default()
    };
    let zab: &'static dyn Listed = &Zab;
    let refused = zab.instance(&neither).err().expect("an error").to_string();
    assert!(refused.contains("no-zxid-compared"), "{refused}");
}

/// Verifies that a server that leads the same epoch twice counts as two leaders. With `votes-by-server`, S2
/// always wins against S1. With the seeded bug, S2 forgets in a crash which epoch it has accepted, so it leads
/// the same epoch again.
#[test]
fn leading_an_epoch_twice_breaks_one_leader_per_epoch() {
    let set = [
        ("servers", "2"),
        ("logs", "empty"),
        ("election", "votes-by-server"),
        ("crashes", "2"),
        ("restarts", "2"),
    ];
    let found = votes(Some("accepted-epoch-not-persisted"), &set).report;
    let (broken, path) = found.counterexample().expect("a counterexample");
    assert_eq!(broken, "one leader per epoch");
    let leaders = path.last().history["leaders"].as_array().expect("a list");
    let established: Vec<_> = leaders.iter().map(|l| (&l["epoch"], &l["server"])).collect();
    assert_eq!(established, [(&1.into(), &"S2".into()), (&1.into(), &"S2".into())]);
}
