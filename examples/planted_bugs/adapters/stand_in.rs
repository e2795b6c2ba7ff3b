//! The few items of `quorate::implementation` that the adapters use. Compiling Quorate itself would take minutes.

pub mod implementation {
    use std::collections::BTreeMap;
    use std::io::{self, BufRead, Write};
    use std::panic::{self, AssertUnwindSafe};
    use std::time::Duration;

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
        fn lose_syncs(&mut self, _count: usize) {
            unimplemented!()
        }
    }

    pub enum Event<M> {
        Start,
        Timeout(String),
        Deliver(String, M),
        Command(u64),
        Read(u64),
        Own(String),
        Restart,
    }

    pub struct Outbox<M> {
        /// The elements of `sent`, each with the message that it still lacks.
        sent: Vec<(Value, Option<M>)>,
        started_timers: Value,
    }

    impl<M> Outbox<M> {
        pub fn send(&mut self, to: impl Into<String>, message: M) {
            self.sent.push((json!({"to": to.into()}), Some(message)));
        }

        pub fn acknowledge(&mut self, command: u64) {
            self.tell_client(json!({"command": command}));
        }

        pub fn reply(&mut self, read: u64, value: Option<u64>) {
            self.tell_client(json!({"read": read, "value": value}));
        }

        fn tell_client(&mut self, reply: Value) {
            self.sent.push((json!({"to": "client", "message": {"ClientReply": reply}}), None));
        }

        pub fn sync(&mut self, what: &str) {
            self.sent.push((json!({"sync": what}), None));
        }

        pub fn start_timer(&mut self, timer: &str, duration: Duration) {
            self.started_timers[timer] = json!(duration.as_secs_f64() * 1e3);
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
                ("command", None) => {
                    Event::Read(message["ClientRead"]["read"].as_u64().expect("a read"))
                }
                ("event", _) => Event::Own(text("event")),
                ("crash", _) => {
                    let server = self.servers.get_mut(&at).expect("a started server");
                    if let Some(count) = request["lost_syncs"].as_u64() {
                        server.lose_syncs(count as usize);
                    }
                    return json!({"dump": server.disk()});
                }
                ("restart", _) => Event::Restart,
                _ => return json!({"adapter_error": format!("unsupported request: {request}")}),
            };
            let server = self.servers.get_mut(&at).expect("a started server");
            let mut outbox = Outbox { sent: Vec::new(), started_timers: Value::Null };
            server.step(event, &mut outbox);
            if request["repeated"] == true {
                return json!({});
            }
            let sent = outbox.sent.into_iter().map(|(mut item, message)| {
                if let Some(message) = message {
                    item["message"] = message;
                }
                item
            });
            let mut answer = Value::from_iter([
                ("sent", sent.collect()),
                ("timers", server.timers().into()),
                ("state", server.state()),
                ("dump", server.dump()),
            ]);
            if !outbox.started_timers.is_null() {
                answer["started_timers"] = outbox.started_timers;
            }
            answer
        }
    }
}
