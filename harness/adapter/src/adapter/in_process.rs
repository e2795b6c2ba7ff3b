//! The adapter for servers in Rust, which runs on a thread of this process.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

use base::line_process::Line;
use checker::SearchError;
use checker::search::guarded;
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::server::{Event, Outbox, Server};
use crate::client::{Connection, Fault, Launch};

/// Answers a line with a line.
pub(crate) type Respond = Box<dyn FnMut(&str) -> String>;

/// Creates an adapter, whose answer to `begin` is the argument.
pub(crate) type NewAdapter = Arc<dyn Fn(Value) -> Respond + Send + Sync>;

/// Returns the function that creates adapters. `new` gets the name of a server, and the names of all.
pub(crate) fn adapters<S: Server + 'static>(
    new: impl Fn(&str, &[String]) -> S + Send + Sync + 'static,
) -> NewAdapter {
    let new = Arc::new(new);
    Arc::new(move |declaration| {
        let (new, mut names, mut servers) = (Arc::clone(&new), Vec::new(), BTreeMap::new());
        let mut answer = move |line: &str| -> Result<Value, Box<dyn std::error::Error>> {
            let question: Value = serde_json::from_str(line)?;
            let at = question["at"].as_str().unwrap_or_default();
            if question["do"] == "begin" {
                names = serde_json::from_value(question["servers"].clone())?;
                return Ok(declaration.clone());
            } else if question["do"] == "judge" {
                return Ok(json!({}));
            } else if question["do"] == "start" {
                servers.insert(at.to_owned(), new(at, &names));
            }
            step(servers.get_mut(at).ok_or("the server has not been started")?, &question)
        };
        Box::new(move |line| match guarded(|| answer(line)) {
            Ok(Ok(answer)) => answer.to_string(),
            Ok(Err(error)) => json!({"adapter_error": error.to_string()}).to_string(),
            Err(error) => json!({"adapter_error": panic_text(error)}).to_string(),
        })
    })
}

fn panic_text(error: SearchError) -> String {
    match error {
        SearchError::Panicked { message } => format!("panic: {message}"),
        other => other.to_string(),
    }
}

fn step<S: Server>(server: &mut S, question: &Value) -> Result<Value, Box<dyn std::error::Error>> {
    let text = |field: &str| question[field].as_str().unwrap_or_default().to_owned();
    let message = &question["message"];
    let event = match &*text("do") {
        "start" => Event::Start,
        "timeout" => Event::Timeout(text("timer")),
        "deliver" => {
            let message = S::Message::deserialize(message)
                .map_err(|error| format!("a message cannot be read from its JSON: {error}"))?;
            match (question["call"].as_u64(), question["reply"].as_u64()) {
                (Some(number), _) => Event::Call(text("from"), number, message),
                (_, Some(id)) => Event::Response(text("from"), id, message),
                _ => Event::Deliver(text("from"), message),
            }
        }
        "call_timeout" => {
            Event::CallTimeout(text("peer"), question["call"].as_u64().ok_or("unknown call")?)
        }
        "command" => {
            let command = message["ClientCommand"]["command"].as_u64().map(Event::Command);
            let read = message["ClientRead"]["read"].as_u64().map(Event::Read);
            command.or(read).ok_or("unknown command")?
        }
        "event" => Event::Own(text("event")),
        "reconnect" => Event::Reconnect(text("peer")),
        "crash" => {
            if let Some(count) = question["lost_syncs"].as_u64() {
                server.lose_syncs(count.try_into()?);
            }
            return Ok(json!({"dump": server.disk()}));
        }
        "restart" => Event::Restart,
        other => return Err(format!("a `Server` does not support `{other}`").into()),
    };
    let mut outbox = Outbox { sent: Vec::new(), started_timers: Map::new() };
    if let Err(error) = guarded(|| server.step(event, &mut outbox)) {
        return Ok(json!({"error": panic_text(error)}));
    }
    if question["repeated"] == true {
        return Ok(json!({}));
    }
    let mut sent = Vec::new();
    for (mut item, message) in outbox.sent {
        if let Some(message) = message {
            item["message"] = serde_json::to_value(message)
                .map_err(|error| format!("a message cannot be written as JSON: {error}"))?;
        }
        sent.push(item);
    }
    let mut answer = json!({
        "sent": sent,
        "timers": server.timers(),
        "state": server.state(),
        "dump": server.dump(),
        "invariants": server.invariants(),
    });
    if !outbox.started_timers.is_empty() {
        answer["started_timers"] = outbox.started_timers.into();
    }
    Ok(answer)
}

/// Returns adapters whose answers to `judge` also have this condition, in `invariants` or `goals`.
pub(crate) fn judging(
    adapters: NewAdapter,
    (field, name): (&'static str, &str),
    is_true: impl Fn(&BTreeMap<String, Value>) -> bool + Send + Sync + 'static,
) -> NewAdapter {
    let (name, is_true) = (name.to_owned(), Arc::new(is_true));
    Arc::new(move |declaration| {
        let (mut respond, name, is_true) =
            (adapters(declaration), name.clone(), Arc::clone(&is_true));
        Box::new(move |line| {
            let question = line.parse::<Value>().unwrap_or_default();
            if question["do"] != "judge" {
                return respond(line);
            }
            let mut answer = respond(line).parse::<Value>().unwrap_or_default();
            match guarded(|| {
                is_true(&BTreeMap::deserialize(&question["states"]).unwrap_or_default())
            }) {
                Ok(verdict) => answer[field][&name] = verdict.into(),
                Err(error) => answer["error"] = format!("`{name}`: {}", panic_text(error)).into(),
            }
            answer.to_string()
        })
    })
}

/// An adapter on its own thread, so that its servers need not be `Send`, and a step that hangs can be given up.
struct OnThread {
    questions: Sender<String>,
    answers: Receiver<Vec<u8>>,
}

/// Returns the function that starts an adapter on a new thread.
pub(crate) fn launch(new: NewAdapter, declaration: Value) -> Launch {
    Box::new(move |_| {
        let ((questions, asked), (answered, answers)) = (channel::<String>(), channel());
        let (new, declaration) = (Arc::clone(&new), declaration.clone());
        std::thread::spawn(move || {
            let mut respond = new(declaration);
            asked.iter().try_for_each(|lines| {
                lines.lines().try_for_each(|line| answered.send(respond(line).into_bytes()))
            })
        });
        Ok(Box::new(OnThread { questions, answers }))
    })
}

impl Connection for OnThread {
    fn send(&mut self, lines: &str) {
        // Ignores an error, because `receive` reports the end of the thread.
        let _ = self.questions.send(lines.to_owned());
    }

    fn receive(
        &mut self,
        patience: Duration,
        is_stopped: &dyn Fn() -> bool,
    ) -> Result<Line, Fault> {
        let began = Instant::now();
        loop {
            return match self.answers.recv_timeout(Duration::from_millis(20)) {
                Ok(text) => Ok(Line { text, is_cut: false, rest: Vec::new() }),
                Err(RecvTimeoutError::Disconnected) => Err(Fault::Ended("ended".to_owned())),
                Err(_) if is_stopped() => Err(Fault::Stopped),
                Err(_) if began.elapsed() >= patience => Err(Fault::Silent(patience)),
                Err(_) => continue,
            };
        }
    }
}
