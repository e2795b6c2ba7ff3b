//! Tests of calms, which are runs without faults: all messages arrive, and timers fire. The tested
//! system is a caller who rings until the other side answers.

use std::borrow::Cow;

use checker::system::{
    Cue, Envelope, Environment, Network, Property, Protocol, Returning, System, SystemState, View,
};
use stateright::actor::{Actor, Id, Out, model_timeout};

const CALLER: usize = 0;
const CALLED: usize = 1;

/// The called actor ignores this message until it has heard the caller ring.
const MESSAGE: u8 = 0;
const RING: u8 = 1;
const ANSWER: u8 = 2;

/// Actor in a telephone call. The first actor rings, and the second one answers. The state of each is
/// the number of messages that it has received.
#[derive(Clone)]
struct Phone;

impl Actor for Phone {
    type Msg = u8;
    type Timer = ();
    type State = u8;
    type Storage = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> u8 {
        if usize::from(id) == CALLER {
            out.set_timer((), model_timeout());
        }
        0
    }

    /// Rings and sets the timer again. Only an answer cancels the timer.
    fn on_timeout(&self, _: Id, _: &mut Cow<u8>, (): &(), out: &mut Out<Self>) {
        out.set_timer((), model_timeout());
        out.send(CALLED.into(), RING);
    }

    fn on_msg(&self, _: Id, heard: &mut Cow<u8>, from: Id, message: u8, out: &mut Out<Self>) {
        if message == MESSAGE && **heard == 0 {
            return;
        }
        *heard.to_mut() += 1;
        match message {
            MESSAGE => {}
            RING => out.send(from, ANSWER),
            _ => out.cancel_timer(()),
        }
    }
}

struct Call;

impl Protocol for Call {
    type Actor = Phone;
    /// Number of restarts so far.
    type Aux = u8;

    fn actors(&self) -> Vec<Phone> {
        vec![Phone, Phone]
    }

    fn environment(&self) -> Environment {
        Environment { crashes: 1, ..Environment::default() }
    }

    fn properties(&self) -> Vec<Property<Call>> {
        Vec::new()
    }

    fn initial_aux(&self) -> u8 {
        0
    }

    fn record(&self, restarts: &mut Cow<'_, u8>, step: &checker::system::Step<'_, Call>) {
        if matches!(step.cause, checker::system::Cause::Restart) {
            *restarts.to_mut() += 1;
        }
    }
}

/// Returns the state at the end of a script.
fn behind(script: &[Cue]) -> SystemState<Call> {
    let system = System::new(Call).expect("a system").behind(script).expect("a script");
    system.prefix().last().clone()
}

/// Continues a state without faults, and returns the number of messages that each actor has
/// received in the end; `None` for an actor that is down. With `rings`, the caller's timer fires.
fn heard(state: &SystemState<Call>, returning: Returning, rings: bool) -> [Option<u8>; 2] {
    let fires: fn(&()) -> bool = if rings { |()| true } else { |()| false };
    let after = View { protocol: &Call, state }.after_calm(returning, fires);
    [CALLER, CALLED].map(|id| after.state_of(id.into()).copied())
}

#[test]
fn messages_arrive_and_timers_fire_in_a_run_without_faults() {
    let start = behind(&[]);
    assert_eq!(heard(&start, Returning::Nobody, true), [Some(1), Some(1)]);
    assert_eq!(heard(&start, Returning::Nobody, false), [Some(0), Some(0)], "no timer fires");
    let ringing = behind(&[Cue::Timeout(CALLER, "()")]);
    assert_eq!(heard(&ringing, Returning::Nobody, false), [Some(1), Some(1)]);
}

#[test]
fn a_run_without_faults_can_end_early() {
    let view = View { protocol: &Call, state: &behind(&[]) };
    let has_rung = |state: &SystemState<Call>| state.state_of(CALLED.into()) == Some(&1);
    let after = view.after_calm_until(Returning::Nobody, |()| true, &has_rung);
    assert!(has_rung(&after));
    assert_eq!(after.state_of(CALLER.into()), Some(&0), "the answer has not arrived");
}

#[test]
fn a_message_without_an_effect_can_have_one_after_another_message() {
    let mut state = behind(&[]);
    let [from, to] = [CALLER, CALLED].map(Id::from);
    let in_flight = [MESSAGE, RING].map(|message| (Envelope { from, to, message }, 1));
    state.network = Network::Unordered(in_flight.to_vec());
    assert_eq!(heard(&state, Returning::Nobody, false), [Some(1), Some(2)]);
}

#[test]
fn a_crashed_actor_takes_part_in_a_run_without_faults_if_it_restarts() {
    let down = behind(&[Cue::Crash(CALLED)]);
    // Expects that the run ends, although the caller's timer fires again and again without an answer.
    assert_eq!(heard(&down, Returning::Nobody, true), [Some(0), None]);
    let answered = heard(&down, Returning::Everybody, true);
    assert_eq!(answered, [Some(1), Some(1)]);
    let after = View { protocol: &Call, state: &down }.after_calm(Returning::Everybody, |()| true);
    assert_eq!(*after.aux, 1, "the auxiliary history counts the restart");
}

#[test]
fn a_state_is_quiet_if_no_message_in_flight_changes_it() {
    let is_quiet = |script: &[Cue]| View { protocol: &Call, state: &behind(script) }.is_quiet();
    let rings = Cue::Timeout(CALLER, "()");
    assert!(is_quiet(&[]));
    assert!(!is_quiet(std::slice::from_ref(&rings)));
    assert!(is_quiet(&[rings, Cue::Crash(CALLED)]), "a message to a crashed actor changes nothing");
}

#[test]
fn a_state_is_not_settled_while_a_message_with_an_effect_waits_behind_one_without() {
    let quiet_and_settled = |queue: &[u8]| {
        let mut state = behind(&[]);
        state.network = Network::Ordered(vec![((CALLER.into(), CALLED.into()), queue.to_vec())]);
        let view = View { protocol: &Call, state: &state };
        (view.is_quiet(), view.is_settled())
    };
    assert_eq!(quiet_and_settled(&[MESSAGE, MESSAGE]), (true, true));
    assert_eq!(quiet_and_settled(&[MESSAGE, RING]), (true, false));
    assert_eq!(quiet_and_settled(&[RING, MESSAGE]), (false, false));
}
