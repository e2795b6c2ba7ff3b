//! The adapter for servers in Rust, which runs on a thread of this process.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

use base::line_process::{Line, NoAnswer};
use checker::SearchError;
use checker::search::guarded;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::connection::{Connection, Launch};

/// One server of your implementation, without network, clock and threads.
///
/// The same events must always lead to the same results, and servers must not share anything. A panic in a step is a
/// violation of the invariant `no error`, and one in any other method ends the check without a verdict.
pub trait Server {
    /// The messages between servers.
    type Message: Serialize + DeserializeOwned;

    /// Handles one event completely, including its writes to the disk.
    fn step(&mut self, event: Event<Self::Message>, outbox: &mut Outbox<Self::Message>);

    /// Returns the names of the timers that are set.
    fn timers(&self) -> Vec<&'static str>;

    /// Returns the fields that reports show and invariants read, such as `current_term`, `role`, `log` and
    /// `commit_index`.
    fn state(&self) -> Value;

    /// Returns everything else that influences later steps, including the disk. A `Debug` text often suffices.
    fn dump(&self) -> Value;

    /// Returns all that a restart depends on. The search is smaller if this is not `null`.
    fn disk(&self) -> Value {
        Value::Null
    }

    /// Returns your own invariants: for each name `true`, `false`, or an object with facts on which all servers must
    /// agree for ever.
    fn invariants(&self) -> Value {
        Value::Null
    }
}

/// An event at a [`Server`]. Servers are named `S1`, `S2` and so on.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Event<M> {
    /// The server has just been created, and may send its first messages.
    Start,
    /// The timer with this name fires.
    Timeout(String),
    /// A message arrives from the server with this name.
    Deliver(String, M),
    /// A client sends the command with this number, from 1.
    Command(u64),
    /// A client begins the read with this number, from 1. Needs `"clients":"register"`.
    Read(u64),
    /// One of the declared `events` happens.
    Own(String),
    /// A new connection to this server has replaced a broken one. Needs `"reconnects":true`.
    Reconnect(String),
    /// The server has crashed. It must forget everything except its disk, and start from that.
    Restart,
}

/// The messages that a [`Server`] sends in one step.
#[derive(Debug)]
pub struct Outbox<M> {
    messages: Vec<(String, M)>,
    replies: Vec<Value>,
}

impl<M> Outbox<M> {
    /// Sends a message to the server with this name.
    pub fn send(&mut self, to: impl Into<String>, message: M) {
        self.messages.push((to.into(), message));
    }

    /// Tells the client that its command has taken effect.
    pub fn acknowledge(&mut self, command: u64) {
        self.replies.push(json!({"command": command}));
    }

    /// Tells the client the result of its read: the number of the last command, if there was one.
    pub fn reply(&mut self, read: u64, value: Option<u64>) {
        self.replies.push(json!({"read": read, "value": value}));
    }
}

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
            Event::Deliver(text("from"), message)
        }
        "command" => {
            let command = message["ClientCommand"]["command"].as_u64().map(Event::Command);
            let read = message["ClientRead"]["read"].as_u64().map(Event::Read);
            command.or(read).ok_or("unknown command")?
        }
        "event" => Event::Own(text("event")),
        "reconnect" => Event::Reconnect(text("peer")),
        "crash" => return Ok(json!({"dump": server.disk()})),
        "restart" => Event::Restart,
        other => return Err(format!("a `Server` does not support `{other}`").into()),
    };
    let mut outbox = Outbox { messages: Vec::new(), replies: Vec::new() };
    if let Err(error) = guarded(|| server.step(event, &mut outbox)) {
        return Ok(json!({"error": panic_text(error)}));
    }
    if question["repeated"] == true {
        return Ok(json!({}));
    }
    let mut sent = Vec::new();
    for (to, message) in outbox.messages {
        let message = serde_json::to_value(message)
            .map_err(|error| format!("a message cannot be written as JSON: {error}"))?;
        sent.push(json!({"to": to, "message": message}));
    }
    let replies = outbox.replies.into_iter();
    sent.extend(replies.map(|reply| json!({"to": "client", "message": {"ClientReply": reply}})));
    Ok(json!({
        "sent": sent,
        "timers": server.timers(),
        "state": server.state(),
        "dump": server.dump(),
        "invariants": server.invariants(),
    }))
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
    ) -> Result<Line, NoAnswer> {
        let began = Instant::now();
        loop {
            return match self.answers.recv_timeout(Duration::from_millis(20)) {
                Ok(text) => Ok(Line { text, is_cut: false, rest: Vec::new() }),
                Err(RecvTimeoutError::Disconnected) => Err(NoAnswer::Ended),
                Err(_) if is_stopped() => Err(NoAnswer::Stopped),
                Err(_) if began.elapsed() >= patience => Err(NoAnswer::Silent),
                Err(_) => continue,
            };
        }
    }

    fn describe_end(&mut self) -> String {
        "ended".to_owned()
    }
}
