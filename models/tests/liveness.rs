//! Tests of liveness for all protocols in the registry: their verdicts, their seeded bugs, and their saved loops.

use std::sync::atomic::AtomicBool;

use checker::search::liveness::{MAX_DISTANCE, Outlook, Starts};
use checker::{Engine, Verdict, Watch};
use registry::measure::{Plan, measure, settings};
use registry::{GoalView, Instance, LivenessBug, Network, Request, instance_in_network};
use testing::slow_test_sample;

use crate::common::golden_counts::is_updating;
use crate::common::liveness_verdicts::{judge, path, table, word};
use crate::common::protocol_contract::assert_none;
use crate::common::{FAST, Protocol, check, instance};

fn with_goals() -> impl Iterator<Item = Protocol> {
    models::PROTOCOLS.iter().copied().filter(|protocol| !protocol.goals().is_empty())
}

fn raft() -> Protocol {
    with_goals().find(|protocol| protocol.name() == "raft").expect("Raft")
}

fn expected(protocol: Protocol) -> String {
    std::fs::read_to_string(path(protocol)).expect("a file of verdicts")
}

fn judged(instance: &dyn Instance, network: Network) -> Vec<GoalView> {
    judge(instance, &[network], MAX_DISTANCE, &Watch::new()).remove(0)
}

#[test]
#[ignore = "slow"]
fn verdicts_are_the_expected_ones() {
    for protocol in with_goals() {
        let found = table(protocol, MAX_DISTANCE, &Watch::new());
        if is_updating() {
            std::fs::write(path(protocol), &found).expect("the verdicts can be written");
        }
        assert!(!protocol.variants().is_empty() && !found.contains("Undecided"), "{found}");
        assert_eq!(found, expected(protocol));
    }
}

#[test]
fn larger_distances_between_terms_change_no_verdict() {
    for protocol in
        slow_test_sample::part(with_goals(), 7, |protocol| ("distances", protocol.name()))
    {
        assert_eq!(table(protocol, MAX_DISTANCE + 1, &Watch::new()), expected(protocol));
    }
}

#[test]
#[ignore = "slow"]
fn seeded_bugs_break_only_liveness_and_their_loops_can_be_replayed() {
    for protocol in with_goals() {
        let has_leader = instance(protocol, "default", None, &[]).has_leader();
        assert!(!has_leader || protocol.liveness_bugs().len() >= 2, "{}", protocol.name());
        for LivenessBug { bug, network } in protocol.liveness_bugs() {
            let verdict = |instance: &dyn Instance| {
                let goals = judged(instance, Network::parse(network, instance).expect("a network"));
                goals
                    .into_iter()
                    .find(|found| found.goal.name == bug.breaks)
                    .expect("the broken goal")
            };
            let [correct, wrong] =
                [None, Some(bug.name)].map(|name| instance(protocol, bug.scope, name, &[]));
            assert!(matches!(verdict(&*correct).outlook, Outlook::Always { .. }), "{}", bug.name);
            assert_eq!(
                wrong.judge(&check(&*wrong, Engine::Quorate, 1, FAST)).verdict,
                Verdict::Holds,
                "{}",
                bug.name
            );

            let found = verdict(&*wrong);
            assert_eq!(found.outlook, Outlook::Never, "{}", bug.name);
            let lasso = found.lasso.expect("a loop");
            let mut saved = wrong.save(bug.breaks, lasso.prefix_steps, &lasso.path);
            assert_eq!(
                wrong.replay_loop(&saved).expect("the loop").repeats,
                lasso.repeats,
                "{}",
                bug.name
            );
            assert_eq!(lasso.repeats.has_way_out, Some(false), "{}", bug.name);
            saved.steps.truncate(lasso.repeats.faults_end);
            assert!(wrong.replay_loop(&saved).is_err(), "{}: a path without a loop", bug.name);
        }
    }
}

/// Returns the verdicts from every reachable state on, if all links work; none if the instance has no goals.
fn with_all_links(instance: &dyn Instance) -> Vec<GoalView> {
    let Ok(mut network) = Network::parse("full", instance) else { return Vec::new() };
    network.question.starts = Starts::Any;
    judged(instance, network)
}

fn is_reached(goal: &GoalView) -> bool {
    matches!(goal.outlook, Outlook::Always { .. } | Outlook::WithLuck { .. })
}

/// Whether removed servers are all that keeps Raft from its goals: with leader stickiness, it reaches them.
fn has_disruptive_servers(plain: &dyn Instance) -> bool {
    let is_on =
        |bound| plain.bounds().iter().any(|(name, value)| *name == bound && value.number > 0);
    let sticky = || instance(raft(), plain.scope(), None, &[("loyalty", 1)]);
    is_on("changes") && !is_on("loyalty") && with_all_links(&*sticky()).iter().all(is_reached)
}

/// Judges every small scope, because the optional parts of a protocol are on in different scopes. With all links and
/// all servers, a correct protocol has to reach its goals from every state.
#[test]
#[ignore = "slow"]
fn correct_protocols_recover_in_every_scope_if_all_links_work() {
    let scopes = with_goals().flat_map(|protocol| {
        protocol.scopes().into_iter().map(move |scope| (protocol, scope.name))
    });
    let mistake = |(protocol, scope): (Protocol, &str)| {
        let instance = instance(protocol, scope, None, &[]);
        let is_small = check(&*instance, Engine::Quorate, 1, 20_000).report.complete;
        let goals = if is_small { with_all_links(&*instance) } else { Vec::new() };
        let is_expected = |goal: &GoalView| match goal.outlook {
            Outlook::Never => {
                instance.known_violation().is_some() || has_disruptive_servers(&*instance)
            }
            _ => is_reached(goal),
        };
        let wrong = goals.iter().find(|goal| !is_expected(goal))?;
        Some(format!(
            "{} {scope}: `{}`: {}",
            protocol.name(),
            wrong.goal.name,
            word(&wrong.outlook)
        ))
    };
    let chosen = slow_test_sample::part(scopes, 20, |(protocol, scope)| {
        ("recovery", protocol.name(), *scope)
    });
    assert_none(&chosen.into_iter().filter_map(mistake).collect::<Vec<_>>());
}

#[test]
#[ignore = "slow"]
fn a_removed_server_of_raft_disrupts_the_cluster_unless_voters_are_loyal() {
    for scope in slow_test_sample::part(
        ["learner", "few-members", "unapplied-change", "together-9"],
        4,
        |scope| *scope,
    ) {
        let [disloyal, loyal] = [0, 1].map(|loyalty| {
            with_all_links(&*instance(raft(), scope, None, &[("loyalty", loyalty)]))
        });
        assert_eq!(disloyal[0].outlook, Outlook::Never, "{scope}");
        assert!(loyal.iter().all(is_reached), "{scope}");
    }
}

/// A leader sends the configuration that ends a joint consensus only to the new members, so an old one stands for ever.
#[test]
fn a_joint_consensus_needs_leader_stickiness_for_a_stable_leader() {
    let [plain, sticky] = [0, 1].map(|loyalty| {
        with_all_links(&*instance(raft(), "late-joint-change", None, &[("loyalty", loyalty)]))
    });
    assert_eq!(plain[0].outlook, Outlook::Never);
    assert!(matches!(sticky[0].outlook, Outlook::Always { .. }), "{:?}", sticky[0].outlook);
}

/// Compares the verdicts with a simulation in time, which has neither rounds nor renumbering.
#[test]
#[ignore = "slow"]
fn simulations_of_raft_agree_with_the_verdicts() {
    let raft = raft();
    let experiment =
        *raft.experiments().iter().find(|one| one.name() == "network").expect("the experiment");
    let networks = ["quorum-loss", "constrained-election", "chained", "one-down"];
    let cases = networks
        .into_iter()
        .flat_map(|name| [[0, 0], [0, 1], [1, 0], [1, 1]].map(|parts| (name, parts)));
    for (name, [prevote, checks]) in slow_test_sample::part(cases, 4, |case| *case) {
        let pairs = |set: &[(&str, String)]| -> Vec<_> {
            set.iter().map(|(name, value)| ((*name).to_owned(), value.clone())).collect()
        };
        let [prevote, checks] = [("prevote", prevote.to_string()), ("checks", checks.to_string())];
        let set = pairs(&[("loyalty", prevote.1.clone()), prevote.clone(), checks.clone()]);
        let request = Request { set, ..Request::default() };
        let (instance, network) = instance_in_network(raft, &request, name).expect("a network");
        let outlook = judged(&*instance, network).remove(0).outlook;

        let set = pairs(&[("network", name.to_owned()), prevote, checks]);
        let plan = Plan { runs: 30, seed: 1, threads: 1, until: None };
        let settings = settings(experiment, &set).expect("settings");
        let measured =
            measure(experiment, &settings[0], &plan, &AtomicBool::new(false)).expect("no panic");
        let [recovered, recovery, _] = &measured.estimates[..] else { panic!("three quantities") };
        let agrees = match outlook {
            // A round takes at most two units of time. Two more rounds allow for split votes, which the judge leaves
            // out.
            Outlook::Always { rounds: Some(rounds) } => {
                recovered.mean == 1.0 && recovery.most <= f64::from(2 * (rounds + 2))
            }
            Outlook::WithLuck { .. } => recovered.mean > 0.9,
            _ => outlook == Outlook::Never && recovered.mean == 0.0,
        };
        assert!(agrees, "{set:?}: {outlook:?}, but {:?}", measured.estimates);
    }
}
