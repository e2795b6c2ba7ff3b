//! Short texts for messages and states, for output in a terminal.

use std::collections::BTreeMap;

use super::state::{Answer, Instance, Message, Role, Servers, State, Value, Vote, operation};
use registry::register_histories::Call;

/// Describes a command by its letter and its operation. For example, command 1 is `a:write 1`.
pub(super) fn command(number: u8) -> String {
    let letter = char::from(b'a' + number.saturating_sub(1).min(25));
    match operation(number) {
        Call::Put(value) => format!("{letter}:write {value}"),
        Call::Get => format!("{letter}:read"),
    }
}

/// Describes a value by the letter of its command. For example, command 1 is `a`.
pub(super) fn value(value: Value) -> String {
    match value {
        Value::NoOp => "no-op".to_owned(),
        Value::Command(number) => char::from(b'a' + number.saturating_sub(1).min(25)).to_string(),
    }
}

/// Lists accepted proposals: `1:a@2` means that `a` was accepted in instance 1 and ballot 2.
fn votes(votes: &BTreeMap<Instance, Vote>) -> String {
    let texts = votes
        .iter()
        .map(|(instance, vote)| format!("{instance}:{}@{}", value(vote.value), vote.ballot));
    format!("[{}]", texts.collect::<Vec<_>>().join(" "))
}

fn entries(chosen: &BTreeMap<Instance, Value>) -> impl Iterator<Item = (Instance, Value)> {
    chosen.iter().map(|(instance, value)| (*instance, *value))
}

/// Lists the values of instances: `1:a` means value `a` in instance 1.
pub(super) fn values(values: impl Iterator<Item = (Instance, Value)>) -> String {
    let texts = values.map(|(instance, chosen)| format!("{instance}:{}", value(chosen)));
    format!("[{}]", texts.collect::<Vec<_>>().join(" "))
}

fn names(servers: Servers) -> String {
    servers.iter().map(|name| name.to_string()).collect::<Vec<_>>().join(" ")
}

pub(super) fn message(message: &Message) -> String {
    match message {
        Message::Prepare { ballot, from } => {
            format!("Prepare(ballot {ballot}, instances from {from})")
        }
        Message::Promise { ballot, accepted, chosen } => {
            let (accepted, chosen) = (votes(accepted), values(entries(chosen)));
            format!("Promise(ballot {ballot}, accepted {accepted}, chosen {chosen})")
        }
        Message::Accept { ballot, instance, value: proposed } => {
            format!("Accept(ballot {ballot}, {instance}:{})", value(*proposed))
        }
        Message::Accepted { ballot, instance } => format!("Accepted(ballot {ballot}, {instance})"),
        Message::Chosen { instance, value: chosen } => {
            format!("Chosen({instance}:{})", value(*chosen))
        }
        Message::Heartbeat { ballot } => format!("Heartbeat(ballot {ballot})"),
        Message::Refusal { ballot } => format!("Refusal(promised {ballot})"),
        Message::Probe => "Probe".to_owned(),
        Message::Alive { ballot, leader } => format!("Alive(ballot {ballot}, leader {leader})"),
        Message::Request { command: number } => format!("command {}", command(*number)),
        Message::Reply { command: number, answer } => match answer {
            Answer::Written => format!("Reply({})", command(*number)),
            Answer::Value(read) => format!("Reply({} = {read})", command(*number)),
        },
    }
}

pub(super) fn fields(state: &State) -> Vec<(String, String)> {
    let persistent = &state.persistent;
    let mut fields = vec![
        ("role", role(&state.role).to_owned()),
        ("promised", persistent.promised.to_string()),
        ("accepted", votes(&persistent.accepted)),
        ("chosen", values(entries(&persistent.chosen))),
        ("applied", values(state.machine.applied.iter().copied())),
    ];
    match &state.role {
        Role::Idle => {}
        Role::Preparing { promises, .. } => fields.push(("promises", names(*promises))),
        Role::Leading { next, accepted_by } => {
            fields.push(("next", next.to_string()));
            let texts = accepted_by.iter().map(|(at, by)| format!("{at}:{}", names(*by)));
            fields.push(("by", format!("[{}]", texts.collect::<Vec<_>>().join(", "))));
        }
    }
    if let Some(elector) = state.elector.get() {
        fields.extend([
            ("ballot", elector.ballot.to_string()),
            ("leader", elector.leader.to_string()),
        ]);
    }
    fields.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
}

fn role(role: &Role) -> &'static str {
    match role {
        Role::Idle => "idle",
        Role::Preparing { .. } => "preparing",
        Role::Leading { .. } => "leading",
    }
}
