//! Tests of simulations in time, in which messages and timers take effect in the order of their delays.

use std::time::Duration;

use checker::system::{Timed, Wait};
use stateright::actor::{Id, model_timeout};

use crate::common::small_actor_models::{COUNTER, IDLE, Node, message};

const SECOND: Duration = Duration::from_secs(1);

fn id(index: usize) -> Id {
    Id::from(index)
}

/// Returns an actor that sends `number`, 1 or 2, to the first node when it starts. There are two
/// variants because handlers are function pointers and cannot capture `number`.
fn caller(number: u32) -> Node {
    match number {
        1 => Node {
            start: |_, out| {
                out.send(id(0), message(1));
                0
            },
            ..IDLE
        },
        _ => Node {
            start: |_, out| {
                out.send(id(0), message(2));
                0
            },
            ..IDLE
        },
    }
}

/// Actor that appends each number it receives to its state as a decimal digit. After 1 and 2, the state
/// is 12.
const LISTENER: Node = Node {
    message: |_, state, message, _| *state.to_mut() = **state * 10 + message.number,
    ..IDLE
};

#[test]
fn messages_arrive_in_the_order_of_their_delays() {
    for (delays, heard) in [([1, 2], 12), ([2, 1], 21), ([1, 1], 12)] {
        let delay = |wait: Wait<'_, Node>| match wait {
            Wait::Message { from, .. } => Some(delays[usize::from(from) - 1] * SECOND),
            Wait::Timer { .. } => None,
        };
        let mut timed = Timed::start(vec![LISTENER, caller(1), caller(2)], delay);
        assert!(timed.step(5 * SECOND) && timed.step(5 * SECOND));
        assert!(!timed.step(5 * SECOND), "nothing else is due");
        assert_eq!((timed.state(id(0)), timed.now()), (Some(&heard), 5 * SECOND));
    }
}

#[test]
fn lost_messages_and_messages_to_crashed_actors_do_not_arrive() {
    let lost = |wait: Wait<'_, Node>| matches!(wait, Wait::Timer { .. }).then_some(SECOND);
    let mut timed = Timed::start(vec![LISTENER, caller(1)], lost);
    assert!(!timed.step(SECOND));

    let mut timed = Timed::start(vec![LISTENER, caller(1)], |_| Some(SECOND));
    timed.crash(id(0));
    assert!(!timed.step(2 * SECOND));
    assert_eq!((timed.running().count(), timed.state(id(0))), (1, None));
    timed.restart(id(0));
    assert_eq!(timed.state(id(0)), Some(&0));
}

#[test]
fn setting_a_timer_again_restarts_it() {
    let patient = Node { message: |_, _, _, out| out.set_timer((), model_timeout()), ..COUNTER };
    let delay = |wait: Wait<'_, Node>| match wait {
        Wait::Message { .. } => Some(2 * SECOND),
        Wait::Timer { .. } => Some(3 * SECOND),
    };
    let mut timed = Timed::start(vec![patient, caller(1)], delay);
    while timed.step(4 * SECOND) {}
    assert_eq!(timed.state(id(0)), Some(&0), "the message at 2 seconds restarts the timer");
    while timed.step(8 * SECOND) {}
    assert_eq!(timed.state(id(0)), Some(&2), "the timer fires at 5 and 8 seconds");
}

#[test]
fn a_timed_simulation_takes_the_first_value_of_a_random_choice() {
    let chooser = Node {
        start: |_, out| {
            out.choose_random("a", vec![]);
            out.choose_random("b", vec![7, 8]);
            0
        },
        random: |state, value| *state.to_mut() = value,
        ..IDLE
    };
    let timed = Timed::start(vec![chooser], |_| None);
    assert_eq!(timed.state(id(0)), Some(&7));
}
