//! The few items of `quorate::implementation` that the adapters use. Compiling Quorate itself would take minutes.

pub mod implementation {
    use std::collections::BTreeMap;
    use std::io::{self, BufRead, Write};
    use std::panic::{self, AssertUnwindSafe};

    pub use serde_json::{Value, json};

    pub trait Server {
        type Message;

        fn step(&mut self, event: Event<Self::Message>, outbox: &mut Outbox<Self::Message>);
        fn timers(&self) -> Vec<&'static str>;
        fn state(&self) -> Value;
        fn dump(&self) -> Value;
        fn disk(&self) -> Value {
            Value::Null
        }
    }

    pub enum Event<M> {
        Start,
        Timeout(String),
        Deliver(String, M),
        Command(u64),
        Own(String),
        Restart,
    }

    pub struct Outbox<M>(Vec<(String, M)>);

    impl<M> Outbox<M> {
        pub fn send(&mut self, to: impl Into<String>, message: M) {
            self.0.push((to.into(), message));
        }
    }

    pub struct Check<S> {
        new: fn(&str, &[String]) -> S,
        declaration: Value,
        names: Vec<String>,
        servers: BTreeMap<String, S>,
    }

    impl<S: Server<Message = Value>> Check<S> {
        pub fn of(new: fn(&str, &[String]) -> S) -> Self {
            Check { new, declaration: json!({}), names: Vec::new(), servers: BTreeMap::new() }
        }

        pub fn declare(mut self, field: &str, value: Value) -> Self {
            self.declaration[field] = value;
            self
        }

        pub fn serve(mut self, requests: impl BufRead, mut answers: impl Write) -> io::Result<()> {
            // The answer reports a panic, so nothing has to be printed.
            panic::set_hook(Box::new(|_| {}));
            for line in requests.lines() {
                let request = serde_json::from_str(&line?)?;
                let answer = panic::catch_unwind(AssertUnwindSafe(|| self.answer(&request)));
                let answer = answer.unwrap_or_else(|panic| {
                    let text = panic.downcast_ref::<String>().map(String::as_str);
                    json!({"error": text.or(panic.downcast_ref().copied()).unwrap_or("panic")})
                });
                answers.write_all((answer.to_string() + "\n").as_bytes())?;
                answers.flush()?;
            }
            Ok(())
        }

        fn answer(&mut self, request: &Value) -> Value {
            let text = |field: &str| request[field].as_str().unwrap_or_default().to_owned();
            let at = text("at");
            let message = &request["message"];
            let event = match (&*text("do"), message["ClientCommand"]["command"].as_u64()) {
                ("begin", _) => {
                    self.names = serde_json::from_value(request["servers"].clone()).expect("names");
                    return self.declaration.clone();
                }
                ("start", _) => {
                    self.servers.insert(at.clone(), (self.new)(&at, &self.names));
                    Event::Start
                }
                ("timeout", _) => Event::Timeout(text("timer")),
                ("deliver", _) => Event::Deliver(text("from"), message.clone()),
                ("command", Some(command)) => Event::Command(command),
                ("event", _) => Event::Own(text("event")),
                ("crash", _) => return json!({"dump": self.servers[&at].disk()}),
                ("restart", _) => Event::Restart,
                _ => return json!({"adapter_error": format!("unsupported request: {request}")}),
            };
            let server = self.servers.get_mut(&at).expect("a started server");
            let mut outbox = Outbox(Vec::new());
            server.step(event, &mut outbox);
            if request["repeated"] == true {
                return json!({});
            }
            let sent = outbox.0.iter().map(|(to, message)| json!({"to": to, "message": message}));
            Value::from_iter([
                ("sent", sent.collect()),
                ("timers", server.timers().into()),
                ("state", server.state()),
                ("dump", server.dump()),
            ])
        }
    }
}
