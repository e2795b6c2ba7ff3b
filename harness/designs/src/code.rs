//! The handlers and properties of a design as pure functions, each result of which is asked for only once.

use std::panic::resume_unwind;
use std::sync::Mutex;

use adapter::threads::lock;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use crate::process::{Process, Refusal};
use crate::values::{Key, Value};

/// All that the code of a design can know about a search.
#[derive(PartialEq)]
pub(crate) struct Setup {
    /// The name of each node, with the index of its role.
    pub(crate) nodes: Vec<(String, usize)>,
    /// The values of the bounds that the design has declared itself.
    pub(crate) bounds: Vec<u8>,
    pub(crate) bug: Option<&'static str>,
}

/// Something that a node can do by itself: an action, or with `arguments` the expiry of a running timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Task<V = Value> {
    /// The index among the actions of the role.
    pub(crate) action: usize,
    pub(crate) arguments: Option<V>,
}

/// A timer that a step starts, with its shortest and longest duration in microseconds.
pub(crate) type Started<V = Value> = (Task<V>, (i64, i64));

/// A message in flight, with the indices of its sender and its receiver.
pub(crate) type InFlight = (usize, usize, Value);

/// A call of a node's handler.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Call {
    Start { disk: Option<Value> },
    Act { state: Value, task: Task },
    Receive { state: Value, from: usize, message: Value },
}

impl Call {
    /// The start of a node that has had no earlier life.
    pub(crate) const FIRST_START: Call = Call::Start { disk: None };
}

/// The result of a call for some choices. It has an `error`, or a `disk` with a `state` or a `crash`.
#[derive(Deserialize)]
#[serde(bound = "V: Deserialize<'de>")]
pub(crate) struct CallOutcome<V = Value> {
    pub(crate) choice: String,
    pub(crate) error: Option<V>,
    pub(crate) state: Option<V>,
    pub(crate) disk: Option<V>,
    pub(crate) recorded: Option<V>,
    #[serde(default)]
    pub(crate) enabled: Vec<Task<V>>,
    #[serde(default)]
    pub(crate) started: Vec<Started<V>>,
    #[serde(default)]
    pub(crate) sent: Vec<(usize, V)>,
    pub(crate) crash: Option<CrashPoint>,
}

/// The place at which a crash ends a handler.
#[derive(Deserialize)]
pub(crate) struct CrashPoint {
    /// The file and the line, and what has just happened there.
    pub(crate) place: String,
    /// Whether the disk and the history are as after the whole handler.
    pub(crate) only_loses_messages: bool,
}

/// The results of a property, by the values of all parts that it has ever read, and by the messages that it gets.
#[derive(Default)]
struct Judged {
    parts: Vec<usize>,
    results: FxHashMap<(Vec<Value>, Vec<InFlight>), bool>,
}

impl Judged {
    fn key(&self, world: &[Value], messages: Option<&[InFlight]>) -> (Vec<Value>, Vec<InFlight>) {
        (self.parts.iter().map(|part| world[*part]).collect(), messages.unwrap_or_default().into())
    }
}

/// The results that the process has given in one setup.
#[derive(Default)]
struct Answers {
    outcomes: FxHashMap<(usize, Call), &'static [CallOutcome]>,
    histories: FxHashMap<(Value, Value), Result<Value, Value>>,
    judged: FxHashMap<usize, Judged>,
}

/// The one process of a design, which serves all its setups.
pub(crate) struct Interpreter {
    pub(crate) process: Process,
    /// The last failure, of which a panic can carry only the text.
    pub(crate) refusal: Option<Refusal>,
    setups: Vec<(&'static Setup, Answers)>,
    /// The setup that the process has now.
    current: Option<usize>,
}

impl Interpreter {
    pub(crate) fn new(process: Process) -> Interpreter {
        Interpreter { process, refusal: None, setups: Vec::new(), current: None }
    }

    fn switch_to(&mut self, setup: usize) -> Result<(&mut Process, &mut Answers), Refusal> {
        let (Setup { nodes, bounds, bug }, answers) = &mut self.setups[setup];
        if self.current.replace(setup) != Some(setup) {
            self.process.ask::<()>(("set_up", nodes, bounds, bug), "naming the nodes")?;
        }
        Ok((&mut self.process, answers))
    }
}

/// The code of a design in one setup. Handlers have no errors, so a refusal ends the search by a panic.
#[derive(Clone, Copy)]
pub(crate) struct Code {
    pub(crate) interpreter: &'static Mutex<Interpreter>,
    pub(crate) setup: &'static Setup,
    index: usize,
}

impl Code {
    pub(crate) fn new(interpreter: &'static Mutex<Interpreter>, setup: Setup) -> Code {
        let setups = &mut lock(interpreter).setups;
        let index = setups.iter().position(|(known, _)| **known == setup).unwrap_or_else(|| {
            setups.push((Box::leak(setup.into()), Answers::default()));
            setups.len() - 1
        });
        Code { interpreter, setup: setups[index].0, index }
    }

    fn with<T>(&self, work: impl FnOnce(&mut Process, &mut Answers) -> Result<T, Refusal>) -> T {
        let mut interpreter = lock(self.interpreter);
        let result =
            interpreter.switch_to(self.index).and_then(|(process, answers)| work(process, answers));
        result.unwrap_or_else(|refusal| {
            resume_unwind(Box::new(interpreter.refusal.insert(refusal).message.clone()))
        })
    }

    pub(crate) fn outcomes(&self, at: usize, call: Call) -> &'static [CallOutcome] {
        self.with(|process, answers| {
            if let Some(known) = answers.outcomes.get(&(at, call)) {
                return Ok(*known);
            }
            let work = &format!("a step of {}", self.setup.nodes[at].0);
            let all: Vec<CallOutcome<Key>> = match call {
                Call::Start { disk } => {
                    process.ask(("start", at, disk.map(|disk| &disk.key)), work)
                }
                Call::Act { state, task } => {
                    let arguments = task.arguments.map(|arguments| &arguments.key);
                    process.ask(("act", at, &state.key, task.action, arguments), work)
                }
                Call::Receive { state, from, message } => {
                    process.ask(("receive", at, &state.key, from, &message.key), work)
                }
            }?;
            let all = all.into_iter().map(|outcome| outcome.resolved(process));
            let all = &*Box::leak(all.collect::<Result<Box<[_]>, _>>()?);
            answers.outcomes.insert((at, call), all);
            Ok(all)
        })
    }

    /// Returns the history after some changes, or the assertion that has failed in them.
    pub(crate) fn record(&self, history: Value, changes: Value) -> Result<Value, Value> {
        self.with(|process, answers| {
            if let Some(known) = answers.histories.get(&(history, changes)) {
                return Ok(*known);
            }
            let after = match process
                .ask(("record", &history.key, &changes.key), "a change of the history")?
            {
                Ok(key) => Ok(process.value(&key)?),
                Err(key) => Err(process.value(&key)?),
            };
            answers.histories.insert((history, changes), after);
            Ok(after)
        })
    }

    /// Whether some changes of a history have no further effect when they are repeated.
    pub(crate) fn is_idempotent(&self, history: Value, changes: Value) -> bool {
        self.with(|process, _| {
            process.ask(("is_idempotent", &history.key, &changes.key), "a change of the history")
        })
    }

    /// Evaluates a property, by its index and name. `world` has the nodes, and then the history.
    pub(crate) fn judge(
        &self,
        (property, name): (usize, &str),
        world: &[Value],
        messages: Option<&[InFlight]>,
    ) -> bool {
        self.with(|process, answers| {
            let judged = answers.judged.entry(property).or_default();
            if let Some(known) = judged.results.get(&judged.key(world, messages)) {
                return Ok(*known);
            }
            let keys = Vec::from_iter(world.iter().map(|part| &part.key));
            let sent = messages
                .map(|all| Vec::from_iter(all.iter().map(|(from, to, one)| (from, to, &one.key))));
            let (result, read): (bool, Vec<usize>) =
                process.ask(("judge", property, keys, sent), &format!("`{name}`"))?;
            for part in read {
                if !judged.parts.contains(&part) {
                    judged.parts.push(part);
                    judged.results.clear();
                }
            }
            judged.results.insert(judged.key(world, messages), result);
            Ok(result)
        })
    }

    /// Names the attributes in which the order of a set or a dict multiplies the states so far.
    pub(crate) fn multiplying_orders(&self) -> Vec<String> {
        self.with(|process, _| process.ask(("orders",), "the look at sets and dicts"))
    }

    /// Ends the search without a verdict.
    pub(crate) fn refuse(&self, reason: String) {
        self.with(|_, _| Err(reason.into()))
    }

    /// Refuses a design that has changed a global variable, on which any answer may depend.
    pub(crate) fn finish(&self) {
        self.with(|process, _| process.ask(("finish",), "the look at global variables"))
    }
}

impl CallOutcome<Key> {
    fn resolved(self, process: &mut Process) -> Result<CallOutcome, Refusal> {
        let sent = self.sent.iter().map(|(to, key)| Ok((*to, process.value(key)?)));
        let sent = sent.collect::<Result<_, Refusal>>()?;
        let enabled = self.enabled.into_iter().map(|task| task.resolved(process));
        let enabled = enabled.collect::<Result<_, Refusal>>()?;
        let started =
            self.started.into_iter().map(|(task, span)| Ok((task.resolved(process)?, span)));
        let started = started.collect::<Result<_, Refusal>>()?;
        let mut value = |key: Option<Key>| key.map(|key| process.value(&key)).transpose();
        Ok(CallOutcome {
            choice: self.choice,
            error: value(self.error)?,
            state: value(self.state)?,
            disk: value(self.disk)?,
            recorded: value(self.recorded)?,
            enabled,
            started,
            sent,
            crash: self.crash,
        })
    }
}

impl Task {
    /// Returns the arguments of a timer in parentheses, or nothing if there are none.
    pub(crate) fn arguments_text(&self) -> &'static str {
        self.arguments.map(|arguments| &*arguments.text).filter(|text| *text != "()").unwrap_or("")
    }
}

impl Task<Key> {
    fn resolved(self, process: &mut Process) -> Result<Task, Refusal> {
        let arguments = self.arguments.map(|key| process.value(&key)).transpose()?;
        Ok(Task { action: self.action, arguments })
    }
}
