//! Encodes events in 32 bits, as paths store them.

use super::actor_system_interface::{Event, Input, Number};

/// Maximum number of actors. An encoded event has 6 bits for the index of an actor. A row has at most 64 columns: one
/// for each actor, and three for the messages to receivers outside the system, the history and the counters of limited
/// events.
pub(crate) const MOST_SLOTS: usize = (1 << 6) - 3;

const PAYLOAD: u32 = (1 << 28) - 1;

fn at(kind: u32, slot: usize, rest: usize) -> u32 {
    assert!(
        slot < MOST_SLOTS && rest < 1 << 22,
        "an actor has more than 4,194,304 timers or 256 open random choices, \
         which the search does not support"
    );
    kind << 28 | (slot as u32) << 22 | rest as u32
}

/// Encodes an event in 32 bits, with its kind in the upper four. `slot` is the index of the actor that acts; it is
/// ignored if a message is delivered, duplicated or lost. Such an event contains the component number of the message,
/// so its code is valid only within one search.
#[inline]
pub(crate) fn event_code(slot: usize, event: Event<Number>) -> u32 {
    match event {
        Event::Deliver(number) | Event::Own(Input::Message(number)) => number,
        Event::Duplicate(number) => 1 << 28 | number,
        Event::Drop(number) => 2 << 28 | number,
        Event::Own(Input::Timeout(index)) => at(3, slot, index as usize),
        Event::Own(Input::Random(choice, index)) => {
            assert!(
                index < 1 << 14,
                "an actor chooses at random among more than 16,384 values, \
                 which the search does not support"
            );
            at(4, slot, (choice as usize) << 14 | index as usize)
        }
        Event::Own(Input::Client(number)) => at(5, slot, usize::from(number)),
        Event::Own(Input::Crash) => at(6, slot, 0),
        Event::Own(Input::Restart) => at(7, slot, 0),
        Event::Round(..) => unreachable!("a round must be encoded by `round_code`"),
    }
}

/// Encodes a round (an input and all messages that follow from it), given its index in the table of rounds.
pub(crate) fn round_code(number: Number) -> u32 {
    8 << 28 | number
}

/// Returns the index of a round (an input and all messages that follow from it) in the table of rounds, or
/// `None` if the encoded event is no round.
pub(crate) fn round(code: u32) -> Option<Number> {
    (code >> 28 == 8).then_some(code & PAYLOAD)
}

/// Decodes an event other than a round. Also returns the index of the actor that acts, which is meaningless if a
/// message is delivered, duplicated or lost.
pub(crate) fn event(code: u32) -> (usize, Event<Number>) {
    let number = code & PAYLOAD;
    let (slot, rest) = ((number >> 22) as usize, number & ((1 << 22) - 1));
    let event = match code >> 28 {
        0 => Event::Deliver(number),
        1 => Event::Duplicate(number),
        2 => Event::Drop(number),
        3 => Event::Own(Input::Timeout(rest)),
        4 => Event::Own(Input::Random(rest >> 14, rest & ((1 << 14) - 1))),
        5 => Event::Own(Input::Client(rest as u8)),
        6 => Event::Own(Input::Crash),
        _ => Event::Own(Input::Restart),
    };
    (slot, event)
}

/// Identifies a round (an input to an actor and all messages that follow from it) by the index of this actor
/// (`slot`), the input, and the actors that receive messages during the round (`peers`, a bit for each).
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Beginning {
    pub(crate) slot: usize,
    pub(crate) input: Input<Number>,
    pub(crate) peers: u64,
}

/// Whether this input begins a round in a scope with rounds: its event then includes the delivery of all messages that
/// follow from it. Deliveries, crashes and restarts never begin a round.
pub(crate) fn is_beginning(input: Input<Number>) -> bool {
    match input {
        Input::Timeout(_) | Input::Random(..) | Input::Client(_) => true,
        Input::Message(_) | Input::Crash | Input::Restart => false,
    }
}
