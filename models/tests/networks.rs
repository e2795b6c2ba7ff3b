//! Tests that verdicts on liveness depend on the shape of a network, and agree with published ones.

use checker::Watch;
use checker::search::liveness::{MAX_DISTANCE, Starts};
use registry::{GoalView, Instance, Network, Request, find, instance_in_network};
use testing::slow_test_sample;

use crate::common::liveness_verdicts::{judge, word};

const STICKY: &str = "raft prevote=1 loyalty=1";
const CHECKING: &str = "raft prevote=1 loyalty=1 checks=1";

/// Reads a protocol with its settings, such as `raft scope=small blank=0`.
fn asked(protocol: &str, network: &str) -> (Box<dyn Instance>, Network) {
    let mut words = protocol.split(' ');
    let protocol = find(models::PROTOCOLS, words.next().expect("a name")).expect("a protocol");
    let request = words.fold(Request::default(), |request, word| {
        match word.split_once('=').expect("a setting") {
            ("scope", name) => Request { scope: Some(name.to_owned()), ..request },
            (name, value) => request.with(name, value),
        }
    });
    instance_in_network(protocol, &request, network).expect("a network")
}

fn kind(goal: &GoalView) -> String {
    Some(word(&goal.outlook)).filter(|word| word.parse::<u32>().is_err()).unwrap_or("always".into())
}

fn verdicts(protocol: &str, network: &str, leader: Option<&str>) -> Vec<String> {
    let (instance, mut network) = asked(protocol, network);
    leader.inspect(|leader| network.choose_leader(leader).expect("a server"));
    judge(&*instance, &[network], MAX_DISTANCE, &Watch::new())[0].iter().map(kind).collect()
}

#[test]
#[ignore = "slow"]
fn renaming_the_servers_renames_the_first_leaders_and_keeps_the_verdict() {
    let others = ["raft", CHECKING, "multi-paxos", "omni-paxos"];
    for protocol in slow_test_sample::part(others, 2, |name| *name).into_iter().chain(["zab"]) {
        let (instance, _) = asked(protocol, "quorum-loss");
        let star = |centre: usize| {
            let links = (1..5).map(|step| format!("S{}-S{}", centre + 1, (centre + step) % 5 + 1));
            Network::parse(&Vec::from_iter(links).join(","), &*instance).expect("a network")
        };
        let judged = judge(&*instance, &[0, 1, 2, 3, 4].map(star), MAX_DISTANCE, &Watch::new());
        let seen_from = |centre: usize| {
            let (goal, turned) =
                (&judged[centre][0], |set: u8| (u16::from(set) * 33) >> centre & 31);
            let leaders = goal.first_leaders;
            assert_eq!(leaders.always | leaders.with_luck | leaders.never, 31, "{protocol}");
            (kind(goal), turned(leaders.with_luck), turned(leaders.never))
        };
        (1..5)
            .for_each(|centre| assert_eq!(seen_from(centre), seen_from(0), "{protocol} {centre}"));
    }
}

#[test]
fn first_leaders_have_the_verdicts_of_separate_questions() {
    for (protocol, links) in [("raft", "quorum-loss"), (STICKY, FIRST), ("raft commands=0", DEAF)] {
        let (instance, all) = asked(protocol, links);
        let leaders = [None].into_iter().chain((0..all.actors.len()).map(Some));
        let networks = Vec::from_iter(leaders.map(|leader| {
            let mut one = all.clone();
            one.question.starts = Starts::Led(leader);
            one
        }));
        let judged = judge(&*instance, &networks, MAX_DISTANCE, &Watch::new());
        for (goal, together) in judged[0].iter().enumerate() {
            let set = |verdict| {
                let leaders =
                    (0..).zip(&judged[1..]).filter(|(_, one)| kind(&one[goal]) == verdict);
                leaders.map(|(leader, _)| 1 << leader).sum::<u8>()
            };
            let found = together.first_leaders;
            assert_eq!([found.never, found.with_luck], [set("never"), set("luck")], "{links}");
        }
    }
}

#[test]
fn a_script_that_fixes_the_leader_gives_no_always_for_the_others() {
    let first = |network, leader| verdicts("zab scope=network-5", network, leader).remove(0);
    let star = "S1-S5,S2-S5,S3-S5,S4-S5";
    assert_eq!(first(star, None), "Undecided(MissingLeaders)");
    assert_eq!(first(star, Some("S1")), "Undecided(NoStart)");
    assert_eq!([first(star, Some("S5")), first("full", None)], ["always"; 2]);
    assert_eq!(first("quorum-loss", None), "never");
}

#[test]
#[ignore = "slow"]
fn a_constrained_election_needs_a_log_that_lags() {
    for network in ["constrained-election", "S5-S2,S5-S3,S5-S4"] {
        let first = |set| verdicts(&format!("{CHECKING} {set}"), network, None).remove(0);
        assert_eq!(first("blank=0"), "Undecided(NoLaggingLog)");
        assert_eq!(first("blank=1"), "never");
    }
}

/// The networks of Howard and Abraham, "Raft does not Guarantee Liveness in the face of Network Faults" (2020).
const FIRST: &str = "S1-S2,S1-S3,S2-S3,S2-S4,S3-S5";
const SECOND: &str = "S1-S2,S1-S3,S2-S3,S2-S4";

#[test]
fn raft_has_the_verdicts_of_howard_and_abraham() {
    let all = |network, leader| {
        ["raft", STICKY, CHECKING].map(|raft| verdicts(raft, network, Some(leader)).remove(0))
    };
    assert_eq!(all(FIRST, "S3"), ["never", "always", "always"]);
    assert_eq!(all(SECOND, "S4"), ["luck", "never", "always"]);
}

/// The others hear S1, but cannot answer.
const DEAF: &str = "S1->S2,S1->S3,S2-S3";

#[test]
fn a_leader_that_hears_nobody_commits_nothing_unless_it_checks_its_quorum() {
    let both = |raft, links| {
        verdicts(&format!("{raft} commands=0 crashes=0 restarts=0"), links, Some("S1"))
    };
    assert_eq!(both("raft", DEAF), ["always", "never"]);
    assert_eq!(both(CHECKING, DEAF), ["always", "always"]);
    assert_eq!(both("raft", "S2->S1,S3->S1,S2-S3"), ["always", "always"]);
}

#[test]
fn two_directions_make_a_link_and_one_makes_no_connection() {
    let links = |protocol, text| asked(protocol, text).1.question.links;
    assert_eq!(links("raft", "S1->S2, S2 -> S1,S1-S3"), links("raft", "chained"));
    assert_eq!(links("zab", "S1-S2,S1-S3,S2->S3"), links("zab", "chained"));
}
