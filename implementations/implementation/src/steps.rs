//! Converts the events of a path, as reports show them, to the steps of single servers.

use registry::EventView;
use serde_json::Value;

use crate::adapter::input::{Input, Operation, index_of};
use crate::json::Json;
use crate::servers::node::{Node, Status, Step};
use crate::servers::{NoOutcome, Servers};

/// Returns the start of all servers, followed by the steps of a path that has been executed.
pub(crate) fn steps_of<'a>(
    servers: &Servers,
    events: impl IntoIterator<Item = &'a EventView>,
) -> Result<Vec<Step>, NoOutcome> {
    let mut steps = Vec::new();
    for server in 0..servers.count {
        let from = Node::unstarted(server);
        steps.push(Step { outcome: servers.start(server)?, from, input: Input::Start });
    }
    let mut nodes: Vec<_> = steps.iter().map(|step| step.outcome.node.clone()).collect();
    let (mut has_failed, mut failure) = (vec![false; servers.count], None);
    for event in events {
        let Some((server, input)) =
            index_of(&event.actor, servers.count).zip(input_of(servers, event, &steps))
        else {
            continue;
        };
        has_failed[server] &= input != Input::Crash;
        if has_failed[server] {
            continue;
        }
        let from = nodes[server].clone();
        let outcome = servers.next(&from, &input)?;
        // Takes a failed step last, because it may end the process. It has no effect on any later step.
        if let Status::Failed(_) = outcome.node.status {
            has_failed[server] = true;
            failure = failure.or(Some(Step { from, input, outcome }));
        } else {
            nodes[server] = outcome.node.clone();
            steps.push(Step { from, input, outcome });
        }
    }
    steps.extend(failure.filter(|step| nodes[step.from.server] == step.from));
    Ok(steps)
}

/// Returns what an event means for its server; `None` if the adapter is not told of it.
fn input_of(servers: &Servers, event: &EventView, earlier: &[Step]) -> Option<Input> {
    let server = |name: &str| index_of(name, servers.count);
    let reconnect = |peer: &str| {
        Some(Input::Reconnect(server(peer)?)).filter(|_| servers.declaration.reconnects)
    };
    // Prefers the text that the adapter wrote, in which no number is rounded.
    let original = |value: &Value| {
        let json = Json::of(value);
        let mut sent = earlier.iter().flat_map(|step| step.outcome.sent.iter());
        sent.find(|(_, sent)| *sent == json).map_or(json.clone(), |(_, sent)| sent.clone())
    };
    let (message, timer) = (
        event.message.as_ref().unwrap_or(&Value::Null),
        event.detail.as_ref().unwrap_or(&Value::Null),
    );
    let number =
        |variant: &str, field: &str| message[variant][field].as_u64().map(|number| number as u8);
    match &*event.kind {
        "deliver" if message == "quorate-connection-closed" => reconnect(event.from.as_ref()?),
        "deliver" | "duplicate" => {
            Some(Input::Deliver(server(event.from.as_ref()?)?, original(message)))
        }
        "client" => {
            let command = number("ClientCommand", "command")
                .map(|command| Operation::ClientCommand { command });
            let read = number("ClientRead", "read").map(|read| Operation::ClientRead { read });
            command.or(read).map(Input::Command)
        }
        "timeout" if timer != "quorate-healed" => {
            match (timer["quorate-event"].as_str(), timer["quorate-disconnect"].as_str()) {
                (Some(event), _) => {
                    let declaration = &servers.declaration;
                    Some(Input::Own(declaration.events[declaration.index_of(event)?].name))
                }
                (_, Some(peer)) => reconnect(peer),
                _ => Some(Input::Timeout(Json::of(timer))),
            }
        }
        "crash" => Some(Input::Crash),
        "restart" => Some(Input::Restart),
        _ => None,
    }
}
