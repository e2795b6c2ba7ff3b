//! An adapter between Quorate and your server. Save it as `examples/adapter.rs`, fill in each TODO, and run:
//!
//! ```text
//! cargo add --dev serde_json
//! cargo build --release --example adapter && quorate check -- target/release/examples/adapter
//! ```
//!
//! The same events must always lead to the same answers, so use no threads, sockets, clocks or random numbers, and do
//! not depend on the order of a `HashMap`. The standard output is for answers only: print with `eprintln!`.
//!
//! For code on tokio, use the kit `quorate-tokio` instead; see docs/your-code.md.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

use serde_json::{Value, json};

struct Server {
    /// Null at first. Only this survives a crash.
    disk: Value,
    /// The messages of this step, each like `json!({"to": "S2", "message": {"Kind": {…}}})`.
    sent: Vec<Value>,
}

impl Server {
    // TODO: Start your server from the disk, and make it push its messages to `sent`.
    fn start(_name: &str, _names: &[String], disk: Value) -> Self {
        Self { disk, sent: Vec::new() }
    }

    // TODO: Fire this timer.
    fn timeout(&mut self, _timer: &str) {}

    // TODO: Hand this message to your server.
    fn deliver(&mut self, _from: &str, _message: &Value) {}

    // TODO: Propose this command of a client. A server that does not lead may ignore it.
    fn command(&mut self, _number: u64) {}

    // TODO: Show what the invariants read. An entry of the log looks like {"term": 1, "command": 7}.
    fn state(&self) -> Value {
        json!({"current_term": 0, "role": "follower", "log": [], "commit_index": 0})
    }

    // TODO: Name the timers that are set now, such as "Heartbeat" for a leader.
    fn timers(&self) -> Vec<&str> {
        vec!["Election"]
    }

    // TODO: Add all else that influences later steps, such as votes. Leave out statistics, and sort sets.
    fn dump(&self) -> Value {
        json!({"disk": self.disk})
    }
}

fn answer(
    question: &Value,
    names: &mut Vec<String>,
    servers: &mut BTreeMap<String, Server>,
) -> Value {
    let text = |field: &str| question[field].as_str().unwrap_or_default();
    let (event, name, message) = (text("do"), text("at"), &question["message"]);
    if event == "begin" {
        *names = serde_json::from_value(question["servers"].clone()).expect("a list of names");
        return json!({}); // Code that relies on the order of TCP answers {"network": "ordered"}.
    }
    if event == "start" {
        servers.insert(name.to_owned(), Server::start(name, names, Value::Null));
    }
    let server = servers.get_mut(name).expect("a server that has started");
    if event == "crash" {
        return json!({"dump": server.disk});
    }
    let stepped = caught(|| match event {
        "restart" => *server = Server::start(name, names, server.disk.clone()),
        "timeout" => server.timeout(text("timer")),
        "deliver" => server.deliver(text("from"), message),
        "command" => {
            server.command(message["ClientCommand"]["command"].as_u64().expect("a number"))
        }
        _ => {}
    });
    if let Err(panic) = stepped {
        return json!({"error": panic});
    }
    let sent = std::mem::take(&mut server.sent);
    json!({"sent": sent, "timers": server.timers(), "state": server.state(), "dump": server.dump()})
}

fn caught<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        text.or(panic.downcast_ref::<&str>().copied()).unwrap_or("panic").to_owned()
    })
}

fn main() -> std::io::Result<()> {
    let (mut names, mut servers) = (Vec::new(), BTreeMap::new());
    for line in std::io::stdin().lines() {
        let question: Value = serde_json::from_str(&line?)?;
        let answer = caught(|| answer(&question, &mut names, &mut servers));
        let answer = answer.unwrap_or_else(|panic| json!({"adapter_error": panic}));
        println!("{answer}"); // The standard output is flushed at the end of each line.
    }
    Ok(())
}
