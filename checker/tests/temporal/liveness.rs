//! Compares the judge of liveness with a plain one, on thousands of random protocols in random networks.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use checker::search::liveness::{
    GoalReport, Lasso, LivenessQuestion, Move, Order, Outlook, Starts, Undecided, judge_liveness,
};
use checker::system::{Event, Links, Liveness, System, SystemState};
use checker::{Limits, Options, Watch};
use stateright::Model;
use testing::slow_test_sample;

use crate::common::plain_liveness::{Actors, Node, Plain, World};
use crate::common::random_elections::{Elections, Voter};

type Way = Vec<Event<Elections>>;

fn question(protocol: Elections) -> LivenessQuestion {
    let links =
        Links::of(Links::full(protocol.size()).pairs().filter(|pair| protocol.choose(pair, 4) > 0));
    let down = if protocol.choose("down", 4) == 0 { vec![1, 2] } else { vec![0] };
    let starts = [Starts::Any, Starts::Led(None), Starts::Led(Some(0))]
        [usize::from(protocol.choose("starts", 3))];
    LivenessQuestion { links, down, starts }
}

fn judged(protocol: Elections, limits: Limits, watch: &Watch) -> Vec<GoalReport<Way>> {
    let system = System::new(protocol).expect("a system");
    let options = Options { threads: 1, limits, ..Options::default() };
    judge_liveness(&system, (&[question(protocol)], 2), &options, watch)
        .expect("verdicts")
        .remove(0)
}

/// Returns the actors of a state, without the crashed ones.
fn running(state: &SystemState<Elections>) -> Actors {
    let running = state.locals.iter().map(|local| local.running.as_ref());
    running
        .map(|running| {
            running.map(|running| (running.state, running.timers.iter().copied().collect()))
        })
        .collect()
}

/// Restarts the crashed actors, and stops those in the bitmask `down`.
fn after_faults(actors: &Actors, down: u8) -> Actors {
    let new = (Voter { phase: 0, term: 0 }, BTreeSet::from([1]));
    let local = |(index, actor): (usize, &Option<_>)| {
        (down >> index & 1 == 0).then(|| actor.clone().unwrap_or(new.clone()))
    };
    actors.iter().enumerate().map(local).collect()
}

fn reachable(protocol: Elections) -> BTreeSet<Actors> {
    let system = System::new(protocol).expect("a system");
    let (mut open, mut seen) = (system.init_states(), HashSet::new());
    while let Some(state) = open.pop() {
        if seen.insert(state.clone()) {
            open.extend(system.next_states(&state));
        }
    }
    seen.iter().map(running).collect()
}

/// Checks that only some actors ever lead, and that withholding the verdict hides no "never".
fn assert_lacks_leaders(protocol: Elections) {
    let world = World { protocol, links: question(protocol).links };
    let leader = |actors: &Actors| protocol.leader().and_then(|find| find(&world.linked(actors)));
    let leaders: BTreeSet<_> = reachable(protocol).iter().filter_map(leader).collect();
    assert!((1..protocol.size()).contains(&leaders.len()), "{protocol:?}: {leaders:?}");
    let has_never = |distance| {
        plainly(protocol, distance).iter().flatten().any(|(verdict, _)| *verdict == Plain::Never)
    };
    assert!(!(2..=4).all(has_never), "{protocol:?}");
}

/// Returns the plain verdict on both goals, each with its number of nodes; `None` if the actors do not come to rest.
fn plainly(protocol: Elections, distance: u8) -> Option<[(Plain, usize); 2]> {
    let question = question(protocol);
    let world = World { protocol, links: question.links };
    let is_start = |actors: &Actors| match question.starts {
        Starts::Led(wanted) => {
            let leader = protocol.leader().and_then(|find| find(&world.linked(actors)));
            leader.is_some_and(|leader| wanted.is_none_or(|wanted| usize::from(leader) == wanted))
        }
        _ => true,
    };
    let locals: BTreeSet<Actors> = reachable(protocol).into_iter().filter(is_start).collect();
    let ended = locals
        .iter()
        .flat_map(|actors| question.down.iter().map(|down| after_faults(actors, *down)));
    let starts = ended.flat_map(|actors| {
        [false, true].map(|is_backwards| world.begin(&actors, None, is_backwards))
    });
    let (first, nodes, settled) = world.judge(0, starts.collect::<Option<_>>()?, distance)?;
    let commands = settled.iter().flat_map(|(actors, _)| {
        let takers = (0..protocol.size()).filter(|actor| world.takes_command(actors, *actor));
        takers.flat_map(|actor| {
            [false, true].map(|is_backwards| world.begin(actors, Some(actor), is_backwards))
        })
    });
    let (second, more, _) = world.judge(1, commands.collect::<Option<_>>()?, distance)?;
    Some([(first, nodes), (second, more)])
}

/// Executes a lasso plainly and without renumbering, and checks that each of five passes through its loop breaks the
/// goal.
fn assert_repeats(protocol: Elections, goal: usize, lasso: &Lasso<Way>) {
    let (system, world) =
        (System::new(protocol).expect("a system"), World { protocol, links: lasso.network.links });
    let step = |state, event: &Event<_>| {
        system.next_state(&state, event.clone()).expect("a possible event")
    };
    let state = lasso.way.iter().fold(system.init_states().remove(0), step);
    let actors = after_faults(&running(&state), lasso.network.down);
    let next = |node: &Node, event: &Move| match *event {
        Move::Timeout(actor, order) if node.1.iter().any(|(due, _)| *due == actor) => {
            world.time_out(node, actor, order == Order::Backwards).expect("a rest").0
        }
        Move::Command(actor, _, order) => {
            world.begin(&node.0, Some(actor), order == Order::Backwards).expect("a rest")
        }
        _ => panic!("{protocol:?}: {event:?} is not due"),
    };
    let first = world.begin(&actors, None, lasso.order == Order::Backwards).expect("a rest");
    let mut node = lasso.moves.iter().fold(first, |node, event| next(&node, event));
    assert!(lasso.repeats.steps > 0 || node.1.is_empty(), "{protocol:?}: a timer still waits");
    for pass in 0..5 {
        let mut values = BTreeSet::from([world.value(goal, &node.0)]);
        for event in &lasso.moves[lasso.moves.len() - lasso.repeats.steps..] {
            node = next(&node, event);
            values.insert(world.value(goal, &node.0));
        }
        assert!(
            values.len() > 1 || values.contains(&None),
            "{protocol:?}: pass {pass} keeps the goal"
        );
    }
}

#[test]
#[ignore = "slow"]
fn random_protocols_have_the_verdicts_of_the_plain_judge() {
    let mut counts: BTreeMap<&str, u32> = BTreeMap::new();
    for seed in slow_test_sample::seeds("liveness", 8_000, 10) {
        let protocol = Elections { seed };
        let reports =
            judged(protocol, Limits { states: Some(400), ..Limits::default() }, &Watch::new());
        let plain = |report: &GoalReport<Way>| match report.outlook {
            Outlook::Always { rounds } => Some((Plain::Always(rounds), report.states as usize)),
            Outlook::WithLuck { .. } => Some((Plain::WithLuck, report.states as usize)),
            Outlook::Never => Some((Plain::Never, report.states as usize)),
            _ => None,
        };
        let ours = plain(&reports[0]).zip(plain(&reports[1])).map(<[_; 2]>::from);
        let kind = match (&reports[0].outlook, ours) {
            (Outlook::Undecided(Undecided::Cut(_) | Undecided::NoStart), _) => "left out",
            (Outlook::Undecided(Undecided::Unconfirmed), _) => "unconfirmed",
            (Outlook::Undecided(Undecided::MissingLeaders), _) => {
                assert_lacks_leaders(protocol);
                "missing leaders"
            }
            (outlook, ours) => {
                // The judge keeps larger distances if no loop repeats without renumbering.
                assert!(
                    (2..=4).any(|distance| plainly(protocol, distance) == ours),
                    "{seed}: {outlook:?}, {ours:?}, {:?}",
                    plainly(protocol, 2)
                );
                match ours.map(|[(first, _), _]| first) {
                    Some(Plain::Always(Some(0))) => "at once",
                    Some(Plain::Always(Some(_))) => "within rounds",
                    Some(Plain::Always(None)) => "without a limit",
                    Some(Plain::WithLuck) => "with luck",
                    Some(Plain::Never) => "never",
                    None => "restless",
                }
            }
        };
        *counts.entry(kind).or_default() += 1;
        for (goal, report) in reports.iter().enumerate() {
            let needs_lasso = matches!(report.outlook, Outlook::Never | Outlook::WithLuck { .. });
            assert_eq!(report.lasso.is_some(), needs_lasso, "{seed}");
            report.lasso.iter().for_each(|lasso| assert_repeats(protocol, goal, lasso));
        }
    }
    println!("{counts:?}");
    let all: u32 = counts.values().sum();
    for kind in ["at once", "within rounds", "with luck", "never", "restless"] {
        assert!(
            counts.get(kind).is_some_and(|count| *count * 200 > all),
            "too few are `{kind}`: {counts:?}"
        );
    }
    assert!(counts.get("unconfirmed").unwrap_or(&0) * 100 < all, "{counts:?}");
}

#[test]
fn an_interrupted_judge_leaves_every_goal_undecided() {
    let watch = Watch::new();
    watch.interrupt();
    let reports = judged(Elections { seed: 1 }, Limits::default(), &watch);
    let outlooks: Vec<_> = reports.into_iter().map(|report| report.outlook).collect();
    assert_eq!(
        outlooks,
        vec![Outlook::Undecided(Undecided::Cut(checker::search::Cut::Interrupt)); 2]
    );
}
