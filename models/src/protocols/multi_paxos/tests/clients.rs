//! Tests of the state machine, of the answers to clients, and of the history that records them.

use checker::system::{Cause, Envelope, Protocol, Step};

use super::*;
use crate::protocols::multi_paxos::ghost_history::History;
use crate::protocols::multi_paxos::{Bounds, Cluster};
use registry::register_histories::{Call, Register};

#[test]
fn a_chosen_command_behind_a_gap_is_not_applied_until_the_gap_is_filled() {
    let mut server = TestServer::new(S3, 0, "", "");
    server.receives(S1, chosen("2:b"));
    assert_eq!(server.applied(), []);
    server.receives(S1, chosen("1:a"));
    assert_eq!(server.applied(), [value("a"), value("b")]);
}

#[test]
fn only_the_leader_answers_clients_and_in_the_order_of_instances() {
    let (mut leader, _) = TestServer::leader(S1, 0, "");
    for command in [1, 2] {
        leader.receives(CLIENT, request(command));
    }
    assert_eq!(leader.receives(S2, accepted(1, 2)), to_both(&chosen("2:b"), S1));
    let sent = leader.receives(S2, accepted(1, 1));
    assert_eq!(sent[2..], [reply(1, Answer::Written), reply(2, Answer::Value(1))]);

    let mut follower = TestServer::new(S3, 0, "", "");
    assert_eq!(follower.receives(S1, chosen("1:a")), []);
    assert_eq!(follower.receives(CLIENT, request(1)), []);
}

#[test]
fn a_command_that_is_chosen_twice_is_executed_once() {
    let (mut leader, _) = TestServer::leader(S1, 0, "");
    for command in [1, 3, 1, 2] {
        leader.receives(CLIENT, request(command));
    }
    for instance in 1..=4 {
        leader.receives(S2, accepted(1, instance));
    }
    assert_eq!(leader.applied(), [value("a"), value("c"), value("a"), value("b")]);
    let executed = [(1, Answer::Written), (3, Answer::Written), (2, Answer::Value(3))];
    assert_eq!(leader.state.machine.executed, executed);
    // Sends a command again that was already executed: the leader answers without a new proposal.
    assert_eq!(leader.receives(CLIENT, request(2)), [reply(2, Answer::Value(3))]);
}

#[test]
fn a_restarted_server_applies_its_ledger_again_without_answering() {
    let mut server = TestServer::new(S3, 0, "", "1:a 2:-");
    server.restarts();
    assert_eq!(server.applied(), [value("a"), value("-")]);
    assert_eq!(server.state.machine.executed, [(1, Answer::Written)]);
}

/// Returns the history of a run in which one server receives these requests and sends these
/// replies, in this order.
fn seen(messages: &[Message]) -> History {
    let cluster = Cluster { bounds: Bounds::default(), bug: None };
    let mut history = Cow::Owned(History::default());
    for message in messages {
        let is_reply = matches!(message, Message::Reply { .. });
        let (from, to) = (Id::from(0), Id::from(3));
        let cause = if is_reply { Cause::Restart } else { Cause::Message { from: to, message } };
        let sent: &[_] =
            if is_reply { &[Envelope { from, to, message: message.clone() }] } else { &[] };
        let step = Step { actor: from, cause, before: None, after: None, sent };
        cluster.record(&mut history, &step);
    }
    history.into_owned()
}

#[test]
fn repeated_requests_and_later_answers_do_not_change_the_history() {
    let (call, first) = (request(2), reply(2, Answer::Value(0)).1);
    let once = seen(&[call.clone(), first.clone()]);
    let again = [call.clone(), first, call, reply(2, Answer::Value(1)).1];
    assert_eq!(seen(&again), once);
    assert_eq!(once.clients.calls().collect::<Vec<_>>(), [&(2, Call::Get)]);
}

#[test]
fn answers_to_clients_are_judged_as_a_register_with_the_initial_value_0() {
    let is_linearizable =
        |messages: &[Message]| seen(messages).clients.is_linearizable(Register::ReadWrite);
    let (written, read) = (reply(1, Answer::Written).1, |value| reply(2, Answer::Value(value)).1);
    for (value, after, meanwhile) in [(0, false, true), (1, true, true), (3, false, false)] {
        let one_by_one = [request(1), written.clone(), request(2), read(value)];
        assert_eq!(is_linearizable(&one_by_one), after, "{value}");
        let overlapping = [request(1), request(2), read(value), written.clone()];
        assert_eq!(is_linearizable(&overlapping), meanwhile, "{value}");
    }
}
