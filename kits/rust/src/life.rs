//! One life of a server, from a start to a crash: turns events into tasks, and their effects into answers.

use std::cell::Cell;
use std::sync::Arc;
use std::time::Duration;

use serde::Deserialize;
use serde_json::json;
use tokio::runtime::Runtime;
use tokio::time::{Instant, timeout};

use crate::clock::Clock;
use crate::failure::{self, Failure};
use crate::format::{Answer, Effect, Json, Operation, Request, decode, encode};
use crate::options::PAUSE;
use crate::{Node, Options, Server};

const START_WAITS: &str = "the function that starts a server does not return. It must not wait for other servers, \
    nor sleep under `Options::tick`: move that part into `tokio::spawn`";

/// Between ticks, a clock gets ahead of the others by this part of a tick at most.
const MOMENTS_IN_TICK: u32 = 10;

pub(crate) struct Life<S> {
    pub node: Node,
    server: Arc<S>,
    clock: Clock,
    /// How far the clock is beyond the last tick.
    ahead: Cell<Duration>,
    runtime: Runtime,
}

impl<S: Server> Life<S> {
    pub fn start(
        node: Node,
        start: &impl AsyncFn(Node) -> S,
        options: &Options,
    ) -> Result<Self, Failure> {
        let (clock, runtime) = Clock::with_runtime(node.random());
        // With ticks, no time may pass of which Quorate does not know.
        let patience = if options.tick.is_some() { Duration::ZERO } else { options.patience };
        let started = failure::in_server(|| {
            runtime.block_on(async {
                let deadline = Instant::now() + patience;
                let server =
                    timeout(patience + Duration::from_millis(1), start(node.clone())).await;
                server.ok().filter(|_| Instant::now() <= deadline)
            })
        });
        match started.and_then(|server| server.ok_or_else(|| Failure::Adapter(START_WAITS.into())))
        {
            Ok(server) => {
                Ok(Self { node, server: Arc::new(server), clock, ahead: Cell::default(), runtime })
            }
            Err(failure) => {
                let _ = failure::in_server(|| runtime.shutdown_background());
                Err(failure)
            }
        }
    }

    pub fn step(&self, request: Request, options: &Options) -> Result<Answer, Failure> {
        let starts_timer = matches!(request.action.as_str(), "start" | "restart");
        self.node.world().has_turn = true;
        let result = failure::in_server(|| {
            self.runtime.block_on(async {
                let began = Instant::now();
                (self.execute(request, options).await, began.elapsed())
            })
        });
        self.node.world().has_turn = false;
        let (state, waited) = result?;
        let state = state?;
        let timer = match options.tick {
            Some(_) => "Tick",
            None if shows_leader(&state) => "Heartbeat",
            None => "Election",
        };
        let started = options.tick.filter(|_| starts_timer);
        Ok(Answer {
            sent: self.node.take_effects(),
            timer,
            state,
            started,
            waited,
            remark: None,
            retire: false,
        })
    }

    /// Drops the server and its tasks. Returns whether something still holds its node.
    pub fn end(self) -> bool {
        // A real crash runs no destructors, so their failures do not count.
        let _ = failure::in_server(|| {
            let _context = self.runtime.enter();
            drop(self.server);
        });
        let _ = failure::in_server(|| self.runtime.shutdown_background());
        self.node.has_clones()
    }

    /// Returns the state after the event.
    async fn execute(&self, request: Request, options: &Options) -> Result<Json, Failure> {
        match request.action.as_str() {
            "start" | "restart" => {}
            "timeout" => match options.tick {
                Some(tick) => tokio::time::sleep(tick.saturating_sub(self.ahead.take())).await,
                None => return self.wait_for_change(options.patience).await,
            },
            "wait" => return self.wait(&request, options).await,
            "deliver" => self.deliver(request)?,
            "call_timeout" => {
                let call =
                    (index_of(self.node.names(), &request.from)?, request.call.unwrap_or_default());
                self.node.world().open_calls.remove(&call);
            }
            "command" => self.operate(decode(request.message.get(), None), options.reads),
            "event" => {
                if let Some(pause) = options.pause.filter(|_| request.event == PAUSE) {
                    return self.wait_for_change(pause).await;
                }
                let server = self.server.clone();
                tokio::spawn(async move { server.event(&request.event).await });
            }
            other => {
                return Err(Failure::Adapter(format!(
                    "the kit does not know the request `{other}`"
                )));
            }
        }
        self.clock.settle().await;
        self.state()
    }

    async fn wait(&self, request: &Request, options: &Options) -> Result<Json, Failure> {
        // The timers of tokio have whole milliseconds.
        let duration = |milliseconds: f64| Duration::from_millis(milliseconds as u64);
        let mut most = request.at_most.map_or(options.patience, duration).min(options.patience);
        if let Some(tick) = options.tick {
            let moment = duration((tick / MOMENTS_IN_TICK).as_secs_f64() * 1e3);
            most = most.min(moment.saturating_sub(self.ahead.get()));
        }
        let (began, before) = (Instant::now(), self.state()?);
        let least = duration(request.at_least).min(most);
        let mut state =
            if most.is_zero() { self.state()? } else { self.wait_for_change(most).await? };
        let has_written = || self.node.world().effects.iter().any(|one| one.receiver().is_none());
        while began.elapsed() < least && state.get() == before.get() && !has_written() {
            let known = self.node.world().effects.len();
            self.clock.advance(began + least).await;
            if !options.ordered {
                self.node.lose_repetitions(known);
                self.clock.settle().await;
            }
            state = self.state()?;
        }
        self.ahead.set(self.ahead.get() + began.elapsed());
        Ok(state)
    }

    async fn wait_for_change(&self, limit: Duration) -> Result<Json, Failure> {
        let deadline = Instant::now() + limit;
        let before = self.state()?;
        loop {
            self.clock.advance(deadline).await;
            let state = self.state()?;
            if state.get() != before.get()
                || !self.node.world().effects.is_empty()
                || Instant::now() >= deadline
            {
                return Ok(state);
            }
        }
    }

    fn deliver(&self, request: Request) -> Result<(), Failure> {
        let from = index_of(self.node.names(), &request.from)?;
        if let Some(call) = request.reply {
            if let Some(caller) = self.node.world().open_calls.remove(&(from, call)) {
                // The server may have given the call up.
                let _ = caller.send(request.message);
            }
            return Ok(());
        }
        let message = decode(request.message.get(), None);
        let (server, node) = (self.server.clone(), self.node.clone());
        tokio::spawn(async move {
            let result = server.receive(from, message).await;
            if let Some(reply) = request.call {
                let message = encode(&result);
                node.world().effects.push(Effect::Reply { to: request.from, message, reply });
            }
        });
        Ok(())
    }

    fn operate(&self, operation: Operation, has_clients: bool) {
        let (server, node) = (self.server.clone(), self.node.clone());
        tokio::spawn(async move {
            let result = match operation {
                Operation::ClientCommand { command } => {
                    server.command(command).await.map(|()| json!({"command": command}))
                }
                Operation::ClientRead { read } => {
                    server.read().await.map(|value| json!({"read": read, "value": value}))
                }
            };
            if has_clients && let Ok(reply) = result {
                let message = encode(&json!({"ClientReply": reply}));
                node.world().effects.push(Effect::Message { to: "client".into(), message });
            }
        });
    }

    fn state(&self) -> Result<Json, Failure> {
        failure::in_test("Server::state", || encode(&self.server.state()))
    }
}

pub(crate) fn index_of(names: &[String], name: &str) -> Result<usize, Failure> {
    let index = names.iter().position(|known| known == name);
    index.ok_or_else(|| Failure::Adapter(format!("`begin` has not named the server `{name}`")))
}

fn shows_leader(state: &Json) -> bool {
    #[derive(Deserialize)]
    struct Shown {
        #[serde(alias = "Role")]
        role: String,
    }
    let leads =
        |role: &str| role.eq_ignore_ascii_case("leader") || role.eq_ignore_ascii_case("primary");
    // Parsing a state with its log takes a tenth of a step, and is needless if the role comes first.
    match state.get().strip_prefix(r#"{"role":""#).and_then(|rest| rest.split_once('"')) {
        Some((role, _)) => leads(role),
        None => serde_json::from_str(state.get()).is_ok_and(|Shown { role }| leads(&role)),
    }
}
