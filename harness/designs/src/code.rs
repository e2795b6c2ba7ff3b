//! The handlers and properties of a design as pure functions, each result of which is asked for only once.

use std::panic::resume_unwind;
use std::sync::{Mutex, PoisonError};

use adapter::threads::lock;
use crossbeam_utils::sync::{ShardedLock, ShardedLockWriteGuard};
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use crate::declaration::{Claim, MOST};
use crate::process::{Process, Refusal};
use crate::values::{Key, Value};
use crate::verdicts::{Evidence, Verdicts};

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

/// The results that the process has given in one setup.
#[derive(Default)]
struct Answers {
    outcomes: FxHashMap<(usize, Call), &'static [CallOutcome]>,
    histories: FxHashMap<(Value, Value), Result<Value, Value>>,
    verdicts: [Verdicts; MOST],
}

/// The one process of a design, which serves all its setups.
pub(crate) struct Interpreter {
    pub(crate) process: Process,
    /// The last failure, of which a panic can carry only the text.
    pub(crate) refusal: Option<Refusal>,
    setups: Vec<Code>,
    /// The setup that the process has now.
    current: Option<&'static Setup>,
}

impl Interpreter {
    pub(crate) fn new(process: Process) -> Interpreter {
        Interpreter { process, refusal: None, setups: Vec::new(), current: None }
    }

    fn switch_to(&mut self, setup: &'static Setup) -> Result<&mut Process, Refusal> {
        if !self.current.replace(setup).is_some_and(|before| std::ptr::eq(before, setup)) {
            let Setup { nodes, bounds, bug } = setup;
            self.process.ask::<()>(("set_up", nodes, bounds, bug), "naming the nodes")?;
        }
        Ok(&mut self.process)
    }
}

/// The code of a design in one setup. Handlers have no errors, so a refusal ends the search by a panic.
#[derive(Clone, Copy)]
pub(crate) struct Code {
    pub(crate) interpreter: &'static Mutex<Interpreter>,
    pub(crate) setup: &'static Setup,
    /// Has a lock of its own, so that threads find known answers while another one waits for the process.
    answers: &'static ShardedLock<Answers>,
}

impl Code {
    pub(crate) fn new(interpreter: &'static Mutex<Interpreter>, setup: Setup) -> Code {
        let setups = &mut lock(interpreter).setups;
        let known = setups.iter().copied().find(|known| *known.setup == setup);
        known.unwrap_or_else(|| {
            let answers = Box::leak(Box::default());
            *setups.push_mut(Code { interpreter, setup: Box::leak(setup.into()), answers })
        })
    }

    fn with<T>(&self, work: impl FnOnce(&mut Process) -> Result<T, Refusal>) -> T {
        let mut interpreter = lock(self.interpreter);
        interpreter.switch_to(self.setup).and_then(work).unwrap_or_else(|refusal| {
            resume_unwind(Box::new(interpreter.refusal.insert(refusal).message.clone()))
        })
    }

    /// Returns the answer that `find` knows, or else the one that `ask` gets and stores.
    fn cached<T>(
        &self,
        find: impl Fn(&Answers) -> Option<T>,
        ask: impl FnOnce(&mut Process) -> Result<T, Refusal>,
    ) -> T {
        let known = || find(&self.answers.read().unwrap_or_else(PoisonError::into_inner));
        // Looks again, because another thread may have asked while this one waited for the process.
        known().unwrap_or_else(|| self.with(|process| known().map_or_else(|| ask(process), Ok)))
    }

    fn answers(&self) -> ShardedLockWriteGuard<'_, Answers> {
        self.answers.write().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn outcomes(&self, at: usize, call: Call) -> &'static [CallOutcome] {
        let find = |answers: &Answers| answers.outcomes.get(&(at, call)).copied();
        self.cached(find, |process| {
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
            self.answers().outcomes.insert((at, call), all);
            Ok(all)
        })
    }

    /// Returns the history after some changes, or the assertion that has failed in them.
    pub(crate) fn record(&self, history: Value, changes: Value) -> Result<Value, Value> {
        let find = |answers: &Answers| answers.histories.get(&(history, changes)).copied();
        self.cached(find, |process| {
            let after = match process
                .ask(("record", &history.key, &changes.key), "a change of the history")?
            {
                Ok(key) => Ok(process.value(&key)?),
                Err(key) => Err(process.value(&key)?),
            };
            self.answers().histories.insert((history, changes), after);
            Ok(after)
        })
    }

    /// Whether some changes of a history have no further effect when they are repeated.
    pub(crate) fn is_idempotent(&self, history: Value, changes: Value) -> bool {
        self.with(|process| {
            process.ask(("is_idempotent", &history.key, &changes.key), "a change of the history")
        })
    }

    /// Evaluates a property, which comes with its index.
    pub(crate) fn judge(&self, (index, claim): (usize, &Claim), evidence: &Evidence<'_>) -> bool {
        let find = |answers: &Answers| answers.verdicts[index].get(evidence);
        self.cached(find, |process| {
            let keys = Vec::from_iter(evidence.parts.iter().map(|part| &part.key));
            let sent = claim.reads_messages.then(|| {
                let all = (evidence.messages)().into_iter();
                Vec::from_iter(all.map(|(from, to, one)| (from, to, &one.key)))
            });
            let request = ("judge", index, keys, sent, evidence.is_divisible());
            let (result, reads) = process.ask(request, &format!("`{}`", claim.name))?;
            self.answers().verdicts[index].insert(evidence, reads, result);
            Ok(result)
        })
    }

    /// Names the attributes in which the order of a set or a dict multiplies the states so far.
    pub(crate) fn multiplying_orders(&self) -> Vec<String> {
        self.with(|process| process.ask(("orders",), "the look at sets and dicts"))
    }

    /// Ends the search without a verdict.
    pub(crate) fn refuse(&self, reason: String) {
        self.with(|_| Err(reason.into()))
    }

    /// Refuses a design that has changed a global variable, on which any answer may depend.
    pub(crate) fn finish(&self) {
        self.with(|process| process.ask(("finish",), "the look at global variables"))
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
