//! Actor models that panic, have no initial state, or contradict what was declared about their
//! properties. The search must end with an error and never with a verdict.

use std::borrow::Cow;
use std::sync::Arc;

use crate::common::expected_panics::{ON_PURPOSE, expect_panics};
use crate::common::small_actor_models::{
    COUNTER, IDLE, Message, Node, Nodes, all_options, message, nodes, run, square,
};
use checker::search::{Declared, PropertyVerdict, search_actors};
use checker::{Options, SearchError, Watch};
use stateright::Expectation;
use stateright::actor::{ActorModel, Id, Out, model_timeout};

/// Panics if `is_there` is true, and otherwise returns false. The result only gives handlers something to
/// return.
fn panics_at(is_there: bool) -> bool {
    assert!(!is_there, "{}", ON_PURPOSE);
    false
}

#[test]
fn a_panic_in_any_function_of_an_actor_model_is_an_error() {
    expect_panics();
    let talker = Node {
        timeout: |_, state, out| {
            *state.to_mut() += 1;
            out.set_timer((), model_timeout());
            out.send(Id::from(0), message(**state));
        },
        message: |_, state, _, _| *state.to_mut() += 0,
        ..COUNTER
    };
    let base = || nodes([talker, COUNTER]);
    let models: [(&str, Nodes); 8] = [
        ("start", nodes([COUNTER, Node { start: |_, _| u32::from(panics_at(true)), ..IDLE }])),
        ("message", {
            let message = |_: Id, _: &mut Cow<u32>, message: Message, _: &mut Out<Node>| {
                panics_at(message.number == 5);
            };
            nodes([Node { message, ..talker }, COUNTER])
        }),
        ("timeout", {
            let timeout = |_: Id, state: &mut Cow<u32>, out: &mut Out<Node>| {
                *state.to_mut() += 1;
                out.set_timer((), model_timeout());
                panics_at(**state == 5);
            };
            nodes([COUNTER, Node { timeout, ..COUNTER }])
        }),
        (
            "record in",
            base().record_msg_in(|_, _, heard| {
                panics_at(heard.msg.number == 5);
                None
            }),
        ),
        (
            "record out",
            base().record_msg_out(|_, _, said| {
                panics_at(said.msg.number == 5);
                None
            }),
        ),
        ("boundary", base().within_boundary(|_, state| !panics_at(*state.actor_states[1] == 5))),
        (
            "condition",
            base().property(Expectation::Always, "p", |_, state| {
                !panics_at(*state.actor_states[0] == 5)
            }),
        ),
        ("first boundary", base().within_boundary(|_, _| panics_at(true))),
    ];
    for (place, model) in models {
        for options in all_options() {
            let error = run(&model, &options).expect_err("no report");
            let panicked = SearchError::Panicked { message: ON_PURPOSE.to_owned() };
            assert_eq!(error, panicked, "{place}, {} threads", options.threads);
        }
    }
}

#[test]
fn an_initial_state_outside_the_boundary_is_an_error() {
    let mut model = square(3);
    model.within_boundary = |_, state| *state.actor_states[0] > 0;
    for options in all_options() {
        assert_eq!(run(&model, &options).err(), Some(SearchError::NoInitialState));
    }
}

#[test]
fn a_declaration_that_contradicts_its_property_is_an_error_that_names_it() {
    expect_panics();
    let model = Arc::new(square(6).record_msg_out(|_, history, _| Some(history + 1)).property(
        Expectation::Always,
        "few",
        |_, state| state.history < 4,
    ));
    let talker = Node {
        timeout: |_, state, out| {
            *state.to_mut() += 1;
            out.send(Id::from(0), message(0));
            out.set_timer((), model_timeout());
        },
        ..COUNTER
    };
    let model = Arc::new(ActorModel { actors: vec![talker, COUNTER], ..(*model).clone() });
    // Declares three wrong conditions for the property "few": the first is violated one message earlier than "few"
    // itself, the second never, and the third already in the initial state.
    let conditions: [fn(&u32) -> bool; 3] = [|said| *said < 3, |_| true, |said| *said > 0];
    for options in all_options() {
        let options = Options { keep_going: true, ..options };
        let search = |declared| search_actors(&model, &declared, &options, &Watch::new());
        let histories = conditions.map(|asks| Declared::default().history("few", asks));
        // Declares that "few" reads only the actors. This is wrong, because it reads only the history.
        let of_actors = Declared::default().actors("few", |_| true);
        for declared in histories.into_iter().chain([of_actors]) {
            let error = search(declared).expect_err("no report");
            assert!(error.to_string().contains("`few`"), "{error}");
        }
        let right = Declared::default().history("few", |said| *said < 4);
        let right = search(right).expect("a report");
        assert_eq!(right.property("few").expect("the property").verdict, PropertyVerdict::Violated);
    }
}

#[test]
fn a_random_choice_among_too_many_values_is_an_error() {
    expect_panics();
    let chooser = Node {
        start: |_, out| {
            out.choose_random("which", (0..20_000).collect());
            0
        },
        ..IDLE
    };
    let error = run(&nodes([chooser]), &Options::default()).expect_err("no report");
    assert!(error.to_string().contains("16,384"), "{error}");
}
