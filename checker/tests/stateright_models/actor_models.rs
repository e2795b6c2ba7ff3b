//! Unusual actor models, explored by the engine that represents states as rows of numbers: models with many
//! links, with many actors, without actors, and with equal actors. Also tests every limit on such a search.

use std::borrow::Cow;
use std::sync::Arc;
use std::time::Duration;

use crate::common::actor_oracle::explore;
use crate::common::compare;
use crate::common::small_actor_models::{
    COUNTER, IDLE, Message, Node, Nodes, all_options, assert_engines_agree, message, nodes, run,
    square,
};
use checker::search::{Cut, Declared, PropertyVerdict, search_actors};
use checker::{Limits, Options, Verdict, Watch};
use stateright::Expectation;
use stateright::actor::{Envelope, Id, LossyNetwork, Network, Out, model_timeout};
use testing::slow_test_sample;

// ---- Unusual numbers of actors, links and states ------------------------------------------------

#[test]
fn engines_agree_on_models_with_no_actor_or_one_idle_actor() {
    assert_eq!(assert_engines_agree(&nodes([]), "nobody"), 1);
    assert_eq!(assert_engines_agree(&nodes([IDLE]), "somebody"), 1);
    let letter = |number| Envelope { src: Id::from(7), dst: Id::from(5), msg: message(number) };
    for network in [
        Network::new_unordered_duplicating([letter(1), letter(2)]),
        Network::new_unordered_nonduplicating([letter(1), letter(1), letter(2)]),
        Network::new_ordered([letter(1), letter(2), letter(1)]),
    ] {
        let lost = nodes([])
            .init_network(network)
            .lossy_network(LossyNetwork::Yes)
            .property(Expectation::Sometimes, "all lost", |_, state| state.network.len() == 0)
            .property(Expectation::Always, "nothing", |_, state| state.history == 0);
        assert!(assert_engines_agree(&lost, "nobody, and letters to nobody") >= 4);
    }
}

/// Two tokens travel along the links between twelve actors. These are 66 links, so a word of 64
/// bits cannot represent each link by a bit.
#[test]
#[ignore = "slow"]
fn engines_agree_on_a_model_with_more_than_64_links() {
    fn tour(step: u32) -> (usize, usize) {
        let pairs = (0..12usize).flat_map(|a| (a + 1..12).map(move |b| (a, b)));
        pairs.cycle().nth(step as usize).expect("the cycle never ends")
    }
    // Handles a token, whose number counts its steps. In an even step, the token travels along a link of
    // `tour`, from the link's first actor to its second one. In an odd step, it is sent to the first actor of
    // the next link in `tour`.
    fn pass(id: Id, _: &mut Cow<u32>, message: Message, out: &mut Out<Node>) {
        let number = message.number;
        let (from, to) = tour(number / 2);
        let is_there = usize::from(id) == from;
        if number.is_multiple_of(2) && is_there {
            out.send(Id::from(to), self::message(number + 1));
        } else if number % 2 == 1 && number < 200 {
            out.send(Id::from(tour(number / 2 + 1).0), self::message(number + 1));
        }
    }
    let holder = Node { message: pass, ..IDLE };
    let token = |number: u32| {
        let at = Id::from(tour(number / 2).0);
        Envelope { src: at, dst: at, msg: message(number) }
    };
    for network in [
        Network::new_unordered_nonduplicating([token(0), token(60)]),
        Network::new_ordered([token(0), token(60)]),
    ] {
        let model = nodes([holder; 12]).init_network(network).property(
            Expectation::Sometimes,
            "both at the end",
            |_, state| state.network.iter_deliverable().all(|envelope| envelope.msg.number == 200),
        );
        assert!(assert_engines_agree(&model, "tokens") > 5_000);
    }
}

#[test]
fn a_violation_by_the_last_of_130_actors_is_found() {
    let once = Node { timeout: |_, state, _| *state.to_mut() = 1, ..COUNTER };
    for actors in [63, 64, 65, 130] {
        let model =
            nodes(vec![once; actors]).property(Expectation::Always, "not the last", |_, state| {
                state.actor_states.last().is_none_or(|last| **last == 0)
            });
        for options in all_options() {
            let report = run(&model, &options).expect("a report");
            assert_eq!((report.verdict, report.depth), (Verdict::Violated, 1), "{actors} actors");
            assert_eq!(report.distinct, actors as u64 + 1);
            assert_eq!(report.counterexample().expect("a path").1.len(), 1);
        }
    }
}

#[test]
fn engines_agree_on_models_with_more_than_64_properties() {
    let names: Vec<&'static str> =
        (0..70).map(|number| &*Box::leak(format!("p{number}").into_boxed_str())).collect();
    for count in [63, 64, 65, 70] {
        let mut model = square(3);
        for name in &names[..count - 2] {
            model = model.property(Expectation::Sometimes, name, |_, state| {
                state.actor_states.iter().all(|number| **number == 3)
            });
        }
        assert_engines_agree(&model, "many properties");
    }
}

/// One state has 16,000 successors, so the search has to divide the next level into many groups of states.
#[test]
#[ignore = "slow"]
fn engines_agree_on_a_level_with_16000_states() {
    let chooser = Node {
        start: |_, out| {
            out.choose_random("which", (1..=16_000).collect());
            0
        },
        random: |state, value| *state.to_mut() = value,
        ..IDLE
    };
    let model = nodes([chooser])
        .property(Expectation::Always, "not the last", |_, state| *state.actor_states[0] < 16_000);
    assert_eq!(assert_engines_agree(&model, "a wide level"), 16_001);
}

/// The states of one level send messages over different links. When a link is used for the first time, all rows of
/// numbers that represent states become wider, even while a thread is filling a list with narrower rows.
#[test]
fn engines_agree_when_rows_widen_within_a_chunk() {
    let chooser = Node {
        start: |_, out| {
            out.choose_random("which", (1..=700).collect());
            0
        },
        random: |state, value| *state.to_mut() = value,
        ..IDLE
    };
    // The first actor sends the next number to itself, and also to the actor that the current number
    // selects.
    fn tell(id: Id, _: &mut Cow<u32>, heard: Message, out: &mut Out<Node>) {
        if heard.number < 4 && usize::from(id) == 0 {
            out.send(Id::from(1 + heard.number as usize), message(heard.number + 1));
            out.send(id, message(heard.number + 1));
        }
    }
    let teller = Node { message: tell, ..chooser };
    let start = Envelope { src: Id::from(0), dst: Id::from(0), msg: message(0) };
    let model = nodes([teller, IDLE, IDLE, IDLE, IDLE])
        .init_network(Network::new_unordered_nonduplicating([start]));
    assert_eq!(assert_engines_agree(&model, "widening"), 5 * 701);
}

#[test]
#[ignore = "slow"]
fn a_violation_at_depth_100000_is_found_with_its_path() {
    let model = nodes([COUNTER])
        .property(Expectation::Always, "small", |_, state| *state.actor_states[0] < 100_000);
    for exact in slow_test_sample::seeds("a long chain", 2, 2).map(|number| number == 1) {
        let options = Options { threads: 2, exact, ..Options::default() };
        let report = run(&model, &options).expect("a report");
        assert_eq!((report.distinct, report.depth), (100_001, 100_000));
        let (_, path) = report.counterexample().expect("a path");
        assert_eq!((path.len(), *path.last().actor_states[0]), (100_000, 100_000));
    }
}

/// Two different messages have the same hash here. An exact search must distinguish them nevertheless.
#[test]
fn an_exact_search_distinguishes_messages_with_equal_hashes() {
    fn hear(_: Id, state: &mut Cow<u32>, message: Message, _: &mut Out<Node>) {
        *state.to_mut() = **state * 4 + message.number;
    }
    let blunt = |number| Message { number, is_hashed: false };
    let speaker = Node {
        start: |_, out| {
            out.set_timer((), model_timeout());
            0
        },
        timeout: |_, state, out| {
            let number = [1, 2, 1, 3, 2][**state as usize];
            out.send(Id::from(1), Message { number, is_hashed: false });
            *state.to_mut() += 1;
            if **state < 5 {
                out.set_timer((), model_timeout());
            }
        },
        ..IDLE
    };
    let first = Envelope { src: Id::from(0), dst: Id::from(1), msg: blunt(2) };
    for network in [
        Network::new_unordered_nonduplicating([first.clone()]),
        Network::new_ordered([first.clone()]),
    ] {
        let model = nodes([speaker, Node { message: hear, ..IDLE }])
            .init_network(network)
            .lossy_network(LossyNetwork::Yes);
        exactly(&model);
    }
    let note_once =
        Node { message: |_, state, message, _| *state.to_mut() |= message.number, ..IDLE };
    let model = nodes([speaker, note_once])
        .init_network(Network::new_unordered_duplicating([first]))
        .lossy_network(LossyNetwork::Yes);
    exactly(&model);
}

fn exactly(model: &Nodes) {
    let truth = explore(model, 100_000).expect("a small model").truth;
    for threads in [1, 2, 4] {
        let options = Options { threads, exact: true, keep_going: true, ..Options::default() };
        compare(&run(model, &options).expect("a report"), &truth, &"one hash");
    }
}

// ---- Limits on states, depth, time and memory ---------------------------------------------------

/// The search reaches these limits on the number of states at different moments: at the first level, within a level
/// or at its end, within a group of states that it processes together, and at the last state.
#[test]
#[ignore = "slow"]
fn a_state_limit_cuts_a_search_only_below_the_number_of_states() {
    let model = square(29);
    let moments = [0, 1, 2, 3, 4, 5, 6, 7, 255, 256, 257, 434, 435, 436, 464, 465, 466, 511, 512];
    for options in all_options() {
        for limit in moments.into_iter().chain(890..=902) {
            let limits = Limits { states: Some(limit), ..Limits::default() };
            let report = run(&model, &Options { limits, ..options.clone() }).expect("a report");
            let by = format!("{limit} states on {} threads", options.threads);
            let is_cut = limit < 900;
            assert_eq!((report.complete, report.cut.is_some()), (!is_cut, is_cut), "{by}");
            assert_eq!(report.cut, is_cut.then_some(Cut::States), "{by}");
            let verdict = if is_cut { Verdict::Inconclusive } else { Verdict::Holds };
            assert_eq!(report.verdict, verdict, "{by}");
            let reached = report.property("begun").expect("the property");
            assert_eq!(reached.verdict, PropertyVerdict::Reached, "{by}");
            // Expects more states than the limit, or all 900, because a search ends only when it finds a
            // state beyond the limit. Allows only a few more, because each thread then adds at most the two
            // successors of its current state.
            assert!(report.distinct > limit.min(899), "{by}: {}", report.distinct);
            let most = limit.max(1) + 2 * options.threads as u64;
            assert!(report.distinct <= most.min(900), "{by}: {}", report.distinct);
        }
    }
}

#[test]
fn a_depth_limit_cuts_a_search_only_if_it_leaves_out_a_state() {
    for options in all_options() {
        for depth in 0..=20 {
            let limits = Limits { depth: Some(depth), ..Limits::default() };
            let report = run(&square(9), &Options { limits, ..options.clone() });
            let report = report.expect("a report");
            let is_cut = depth < 18;
            assert_eq!(report.cut, is_cut.then_some(Cut::Depth), "depth {depth}");
            let within = (0..10u64).flat_map(|a| (0..10u64).map(move |b| a + b));
            let within = within.filter(|sum| *sum <= u64::from(depth)).count() as u64;
            assert_eq!((report.distinct, report.depth), (within, depth.min(18)), "depth {depth}");
        }
    }
}

#[test]
fn time_limits_memory_limits_and_interrupts_end_an_endless_search() {
    let endless = nodes([COUNTER, COUNTER]);
    let time = |time| Limits { time: Some(Duration::from_millis(time)), ..Limits::default() };
    let memory = Limits { memory: Some(1), ..Limits::default() };
    for options in all_options() {
        for (limits, cut) in
            [(time(0), Cut::Time), (time(3), Cut::Time), (memory.clone(), Cut::Memory)]
        {
            let report = run(&endless, &Options { limits, ..options.clone() }).expect("a report");
            assert_eq!((report.verdict, report.cut), (Verdict::Inconclusive, Some(cut)));
            assert!(!report.complete && report.distinct > 0);
        }
        let watch = Watch::new();
        watch.interrupt();
        let model = Arc::new(endless.clone());
        let report = search_actors(&model, &Declared::default(), &options, &watch);
        let report = report.expect("a report");
        assert_eq!((report.distinct, report.cut), (1, Some(Cut::Interrupt)));
    }
}

#[test]
fn an_interrupted_search_keeps_the_violation_that_it_has_found() {
    for options in all_options() {
        let watch = Arc::new(Watch::new());
        let mut model = nodes([COUNTER, COUNTER])
            .property(Expectation::Always, "below twenty", |_, state| *state.actor_states[1] < 20)
            .property(Expectation::Always, "goes on", |model, state| {
                // Interrupts the search only after it has counted a state. Even before that, the search
                // evaluates conditions, to find out which parts of a state they read.
                if *state.actor_states[0] == 40
                    && let Some(watch) = &model.cfg.watch
                    && watch.progress().distinct > 0
                {
                    watch.interrupt();
                }
                true
            });
        model.cfg.watch = Some(Arc::clone(&watch));
        let options = Options { keep_going: true, ..options };
        let report = search_actors(&Arc::new(model), &Declared::default(), &options, &watch);
        let report = report.expect("a report");
        assert_eq!((report.verdict, report.cut), (Verdict::Violated, Some(Cut::Interrupt)));
        assert_eq!(
            report.counterexample().map(|(name, path)| (name, path.len())),
            Some(("below twenty", 20))
        );
        let undecided = report.property("goes on").expect("the property");
        assert_eq!(undecided.verdict, PropertyVerdict::Inconclusive);
    }
}

// ---- Actors that are equal ----------------------------------------------------------------------

/// stateright's `Hash` does not depend on which of two equal actors has a timer or an open random
/// choice. A search must distinguish these states nevertheless.
#[test]
fn timers_and_choices_of_different_actors_are_distinguished() {
    let once = Node { timeout: |_, _, _| {}, ..COUNTER };
    assert_eq!(assert_engines_agree(&nodes([once, once]), "two timers"), 4);
    assert_eq!(assert_engines_agree(&nodes([once; 6]), "six timers"), 64);
    let chooser = Node {
        start: |_, out| {
            out.choose_random("which", vec![1]);
            0
        },
        ..IDLE
    };
    assert_eq!(assert_engines_agree(&nodes([chooser, chooser]), "two choices"), 4);
    assert_eq!(assert_engines_agree(&nodes([chooser, once]), "a choice and a timer"), 4);
}
