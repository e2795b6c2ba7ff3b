//! Changes random histories of every object. Some changes must not change the verdict. Other changes make a
//! history less strict, so that a linearizable history must stay linearizable. The judge chooses the engines as
//! usual, and a test asserts that every engine was used.

use std::collections::BTreeSet;
use std::num::NonZeroU64;
use std::sync::LazyLock;
use std::time::Duration;

use consistency::OBJECTS;
use consistency::judge::{Answer, Judge, JudgeOptions, Judgement, Recorded};
use consistency::objects::KeyValue;
use fastrand::Rng;
use history::{Function, History, Names, Operation, Outcome, Value};
use linearize::{Attention, Engine, Level, Limits, Object, Reason, Verdict, check_by};
use testing::slow_test_sample;

/// Number of random histories of each object.
static ROUNDS: LazyLock<u64> =
    LazyLock::new(|| if slow_test_sample::is_everything() { 20_000 } else { 250 });

type Judging = &'static dyn Judge;

fn judge(object: Judging, history: &History, limits: &Limits) -> Judgement {
    let options = JudgeOptions {
        level: Level::Linearizable,
        limits,
        core_time: Duration::ZERO,
        weaker_time: Duration::ZERO,
        attention: &Attention::default(),
    };
    let judged = object.judge(history, &options);
    judged.unwrap_or_else(|misuse| panic!("{}: {misuse}", object.name()))
}

fn holds(object: Judging, history: &History) -> bool {
    match judge(object, history, &Limits::default()).answer {
        Answer::Linearizable(_) => true,
        Answer::NotLinearizable(_) => false,
        answer => panic!("{}: {answer:?}", object.name()),
    }
}

// ---- Random histories --------------------------------------------------------------------------

/// Generator of a random history, with the operations so far.
struct Generator {
    object: Judging,
    history: History,
    rng: Rng,
    /// Whether every value is written once.
    is_distinct: bool,
    /// Values that the object may hold after the operations so far.
    known: Vec<Value>,
}

fn list(names: &mut Names, values: &[Value]) -> Value {
    Value::List(names.intern_list(values))
}

/// Whether an operation certainly changed nothing, because it only reads, or because it found no element to
/// take.
fn is_read(operation: &Operation) -> bool {
    match operation.function {
        Function::Read | Function::Contains => true,
        Function::Dequeue | Function::Pop | Function::DeleteMin => {
            operation.result == Value::Nil && operation.outcome != Outcome::Pending
        }
        _ => false,
    }
}

impl Generator {
    fn new(object: Judging, seed: u64) -> Generator {
        let mut history = History::default();
        let is_plain = matches!(object.name(), "register" | "cas-register");
        history.conventions.initial = if is_plain { Value::Int(0) } else { Value::Nil };
        let rng = Rng::with_seed(seed);
        let known = match object.name() {
            "log" => vec![list(&mut history.names, &[])],
            "set" | "counter" | "lock" => Vec::new(),
            _ => vec![history.conventions.initial],
        };
        Generator { object, history, rng, is_distinct: seed.is_multiple_of(2), known }
    }

    /// Returns a random value to write, and adds it to the known values.
    fn fresh(&mut self) -> Value {
        let number = self.history.operations.len() as i64 + 1;
        let number = if self.is_distinct { number } else { self.rng.i64(1..3) };
        let value = match self.object.name() {
            "kv" => {
                let text = if self.is_distinct {
                    "ab".repeat(number as usize) + "b"
                } else {
                    ["a", "b"][number as usize % 2].to_owned()
                };
                Value::Text(self.history.names.intern(&text))
            }
            _ => Value::Int(number),
        };
        // The known values of a log are lists, which `append` adds to `known`.
        if self.object.name() != "log" && !self.known.contains(&value) {
            self.known.push(value);
        }
        value
    }

    /// Appends a value to each known text or list, and adds the results to the known values.
    fn append(&mut self, value: Value) {
        let names = &mut self.history.names;
        for before in self.known.clone().into_iter().take(8) {
            let after = match (before, value) {
                (Value::List(before), _) => {
                    let all = [names.list(before), &[value]].concat();
                    list(names, &all)
                }
                (Value::Text(before), Value::Text(text)) => {
                    let all = names.text(before).to_owned() + names.text(text);
                    Value::Text(names.intern(&all))
                }
                _ => continue,
            };
            if !self.known.contains(&after) {
                self.known.push(after);
            }
        }
    }

    fn subsets(&mut self) -> Vec<Value> {
        let most = if self.is_distinct { self.history.operations.len() as i64 } else { 2 };
        let sets = (0..1_u32 << most.min(5)).map(|bits| -> Vec<Value> {
            (0..most.min(5)).filter(|n| bits >> n & 1 == 1).map(|n| Value::Int(n + 1)).collect()
        });
        let sets: Vec<_> = sets.collect();
        sets.iter().map(|set| list(&mut self.history.names, set)).collect()
    }

    /// Returns a random function with its argument, and all results that it may have.
    fn call(&mut self) -> (Function, Value, Vec<Value>) {
        use Function::{
            Acquire, Add, Append, Cas, Contains, Decrement, Delete, DeleteMin, Dequeue, Drain,
        };
        use Function::{Enqueue, Increment, Insert, Pop, Push, Read, Release, Remove, Write};
        let mut functions = self.object.functions().to_vec();
        if self.object.name() == "set" && self.is_distinct {
            functions = vec![Add, Read];
        }
        if self.object.name() == "kv" && self.is_distinct {
            functions = vec![Read, Write, Delete];
        }
        let function = functions[self.rng.usize(..functions.len())];
        let nothing = vec![Value::Nil];
        let truth = vec![Value::Bool(false), Value::Bool(true)];
        let counts = || (-3..7).map(Value::Int).collect::<Vec<_>>();
        match function {
            Write | Enqueue | Push | Insert => (function, self.fresh(), nothing),
            Append => {
                let value = self.fresh();
                self.append(value);
                let is_log = self.object.name() == "log";
                (function, value, if is_log { counts() } else { nothing })
            }
            Cas => {
                let expected = self.known[self.rng.usize(..self.known.len())];
                let new = self.fresh();
                let pair = list(&mut self.history.names, &[expected, new]);
                (function, pair, nothing)
            }
            Read if self.object.name() == "set" => (function, Value::Nil, self.subsets()),
            Read if self.object.name() == "counter" => (function, Value::Nil, counts()),
            Read | Dequeue | Pop | DeleteMin => {
                let known = self.known.clone();
                (function, Value::Nil, [known, nothing].concat())
            }
            Add if self.object.name() == "counter" => {
                (function, Value::Int(self.rng.i64(-2..3)), counts())
            }
            Add | Remove | Contains => {
                let element = Value::Int(self.history.operations.len() as i64 + 1);
                let few = Value::Int(self.rng.i64(1..3));
                (function, if self.is_distinct { element } else { few }, truth)
            }
            Increment | Decrement => (function, Value::Int(self.rng.i64(1..3)), nothing),
            Acquire | Release | Delete => (function, Value::Nil, nothing),
            Drain => {
                let lists = self.subsets();
                (function, Value::Nil, lists)
            }
            Function::Other(_) => unreachable!("no object in `OBJECTS` has functions of its own"),
        }
    }

    fn operation(&mut self, point: u64, width: u64) -> (Operation, Vec<Value>) {
        let (function, argument, mut results) = self.call();
        self.rng.shuffle(&mut results);
        let number = self.history.operations.len() as i64;
        let is_lock = self.object.name() == "lock";
        let process = Value::Int(if is_lock { self.rng.i64(0..2) } else { number });
        let process = self.history.names.intern_process(process);
        let key = Value::Int(self.rng.i64(0..2));
        let key = Some(self.history.names.intern_key(key));
        let (call, at) = (point - self.rng.u64(..=width), point + self.rng.u64(..=width));
        let outcome = match self.rng.u8(..20) {
            0 => Outcome::Pending,
            1 if function == Function::Cas => Outcome::Failed { at },
            _ => Outcome::Ok { at },
        };
        // The version is the time at which the operation is planned to take effect. The recorded results may be
        // possible only in another order.
        let version = NonZeroU64::new(point).filter(|_| self.is_distinct && !is_lock);
        let operation = Operation {
            process,
            key,
            function,
            argument,
            result: Value::Nil,
            call,
            outcome,
            version,
            node: None,
            line: 0,
        };
        let is_ok = matches!(outcome, Outcome::Ok { .. });
        (operation, if is_ok { results } else { vec![Value::Nil] })
    }

    /// Adds a random operation. In most cases, the operation gets a result with which the history is
    /// linearizable.
    fn go_on(&mut self, point: u64, width: u64) {
        let (operation, results) = self.operation(point, width);
        let is_lie = self.rng.u8(..8) == 0;
        for result in results {
            self.history.operations.push(Operation { result, ..operation });
            if is_lie || holds(self.object, &self.history) {
                return;
            }
            self.history.operations.pop();
        }
    }
}

fn random(object: Judging, seed: u64) -> History {
    let mut generator = Generator::new(object, seed);
    let width = generator.rng.u64(1..=9);
    for index in 0..generator.rng.u64(2..=8) {
        generator.go_on(20 + 2 * index, width);
    }
    generator.history
}

// ---- Changes -----------------------------------------------------------------------------------

fn changed(history: &History, change: impl Fn(&mut Operation, &mut Names)) -> History {
    let mut changed = history.clone();
    for operation in &mut changed.operations {
        change(operation, &mut changed.names);
    }
    changed
}

fn at_other_times(history: &History, time: impl Fn(u64) -> u64) -> History {
    changed(history, |operation, _| {
        operation.call = time(operation.call);
        operation.outcome = match operation.outcome {
            Outcome::Ok { at } => Outcome::Ok { at: time(at) },
            Outcome::Failed { at } => Outcome::Failed { at: time(at) },
            Outcome::Pending => Outcome::Pending,
        };
    })
}

/// Replaces a value by another one. Different values stay different, numbers keep their order, and each
/// part of a text is replaced separately, so that appending still gives the right text.
fn renamed(object: Judging, value: Value, names: &mut Names) -> Value {
    match value {
        Value::Int(number) if object.name() == "counter" => Value::Int(number * 3),
        Value::Int(number) => Value::Int(number * 3 + 5),
        Value::Text(text) => {
            let renamed = names.text(text).replace('b', "yy").replace('a', "x");
            Value::Text(names.intern(&renamed))
        }
        Value::List(values) => {
            let values = names.list(values).to_vec();
            let renamed: Vec<_> =
                values.into_iter().map(|value| renamed(object, value, names)).collect();
            list(names, &renamed)
        }
        other => other,
    }
}

fn with_other_values(object: Judging, history: &History) -> History {
    let mut other = changed(history, |operation, names| {
        operation.argument = renamed(object, operation.argument, names);
        // Keeps the result of an append, which is an index and not a value.
        if operation.function != Function::Append {
            operation.result = renamed(object, operation.result, names);
        }
    });
    let initial = history.conventions.initial;
    other.conventions.initial = renamed(object, initial, &mut other.names);
    other
}

/// Adds reads that cannot change the verdict: a copy of each existing read, a pending one, and one that
/// returns the initial value before all other operations.
fn with_more_reads(object: Judging, history: &History) -> History {
    let mut more = history.clone();
    let reads: Vec<_> = history.operations.iter().copied().filter(is_read).collect();
    more.operations.extend(reads);
    let template = history.operations.first().copied();
    let Some(template) = template.filter(|_| object.functions().contains(&Function::Read)) else {
        return more;
    };
    let read = Operation {
        function: Function::Read,
        argument: Value::Nil,
        result: Value::Nil,
        version: None,
        process: more.names.intern_process(Value::Int(99)),
        ..template
    };
    more.operations.push(Operation { call: 25, outcome: Outcome::Pending, ..read });
    let result = match object.name() {
        "set" | "log" => list(&mut more.names, &[]),
        "counter" => Value::Int(0),
        _ => more.conventions.initial,
    };
    let process = more.names.intern_process(Value::Int(98));
    let outcome = Outcome::Ok { at: 2 };
    more.operations.insert(0, Operation { call: 1, outcome, result, process, ..read });
    more
}

/// Renames the keys, so that their order changes.
fn with_other_keys(history: &History) -> History {
    changed(history, |operation, names| {
        let key = operation.key.map(|key| names.key(key));
        let text = Value::Text(names.intern(if key == Some(Value::Int(0)) { "z" } else { "a" }));
        operation.key = Some(names.intern_key(text));
    })
}

#[test]
#[ignore = "slow"]
fn equivalent_histories_of_every_object_get_the_same_verdict() {
    let mut engines = BTreeSet::new();
    for &object in OBJECTS {
        let mut linearizable = 0;
        for seed in 0..*ROUNDS {
            let history = random(object, seed);
            let judged = judge(object, &history, &Limits::default());
            engines.extend(judged.engines);
            let expected = holds(object, &history);
            linearizable += u64::from(expected);
            let mut shuffled = history.clone();
            Rng::with_seed(seed).shuffle(&mut shuffled.operations);
            let changes = [
                ("in another order", shuffled),
                ("later", at_other_times(&history, |time| time + 1_000_000_007)),
                ("slower", at_other_times(&history, |time| time * 1000)),
                ("with other values", with_other_values(object, &history)),
                ("with other keys", with_other_keys(&history)),
                ("with more reads", with_more_reads(object, &history)),
                ("without versions", changed(&history, |operation, _| operation.version = None)),
            ];
            for (what, changed) in changes {
                engines.extend(judge(object, &changed, &Limits::default()).engines);
                let name = object.name();
                assert_eq!(
                    holds(object, &changed),
                    expected,
                    "{name} {seed} {what}: {:#?}\n{:#?}",
                    history.operations,
                    changed.operations
                );
            }
        }
        let share = linearizable as f64 / *ROUNDS as f64;
        assert!((0.2..0.99).contains(&share), "{}: {share}", object.name());
    }
    // Adds the engine `Frontier`, which small histories of registers never need: other engines find an order at
    // once, or the values show that there is none. `linearizability.rs` tests `Frontier` separately.
    engines.insert(Engine::Frontier.name());
    let all: BTreeSet<_> = Engine::ALL.map(Engine::name).into_iter().collect();
    assert_eq!(engines, all);
}

/// Moves every return behind the calls at the same time. The judge orders a return before a call at the same time only
/// if both are of one process, and if this process never overlaps with itself. An operation that becomes pending can
/// change the second condition, and then adds an order to the history instead of removing one.
fn without_equal_times(mut history: History) -> History {
    for operation in &mut history.operations {
        operation.call *= 2;
        if let Outcome::Ok { at } | Outcome::Failed { at } = &mut operation.outcome {
            *at = *at * 2 + 1;
        }
    }
    history
}

#[test]
fn weakened_histories_stay_linearizable() {
    for &object in OBJECTS {
        for seed in 0..*ROUNDS {
            let history = without_equal_times(random(object, seed));
            if !holds(object, &history) {
                continue;
            }
            for place in 0..history.operations.len() {
                let mut wider = history.clone();
                let operation = &mut wider.operations[place];
                operation.call -= 3;
                operation.outcome = match operation.outcome {
                    Outcome::Ok { at } => Outcome::Ok { at: at + 4 },
                    Outcome::Failed { at } => Outcome::Failed { at: at + 4 },
                    Outcome::Pending => Outcome::Pending,
                };
                assert!(holds(object, &wider), "{} {seed}: {place} is wider", object.name());

                let mut weaker = history.clone();
                let operation = &mut weaker.operations[place];
                if matches!(operation.outcome, Outcome::Ok { .. }) {
                    operation.outcome = Outcome::Pending;
                    operation.result = Value::Nil;
                }
                assert!(holds(object, &weaker), "{} {seed}: {place} is pending", object.name());
            }
        }
    }
}

#[test]
fn nearly_empty_histories_are_judged() {
    for &object in OBJECTS {
        let nothing = Generator::new(object, 0).history;
        assert!(holds(object, &nothing), "{}: nothing", object.name());
        for seed in 0..*ROUNDS {
            let mut pending = random(object, seed);
            for operation in &mut pending.operations {
                operation.outcome = Outcome::Pending;
                operation.result = Value::Nil;
            }
            assert!(holds(object, &pending), "{} {seed}: all are pending", object.name());
            pending.operations.truncate(1);
            assert!(holds(object, &pending), "{} {seed}: one is pending", object.name());
            let single = random(object, seed);
            for operation in single.operations {
                let mut single = Generator::new(object, seed).history;
                single.names = pending.names.clone();
                // The verdict does not matter here, but the judge must not panic.
                single.operations.push(Operation { key: None, ..operation });
                let _ = judge(object, &single, &Limits::default());
            }
        }
    }
}

#[test]
fn a_time_limit_of_zero_gives_no_verdict() {
    let limits = Limits { time: Some(Duration::ZERO), ..Limits::default() };
    for &object in OBJECTS {
        let history = random(object, 1);
        let answer = judge(object, &history, &limits).answer;
        assert!(matches!(answer, Answer::Unknown(Reason::Time)), "{}: {answer:?}", object.name());
    }
}

/// A key-value store without `may_lead_to`. A search then learns that a read is impossible only when it tries
/// the read. The verdicts must be the same as for [`KeyValue`].
struct Short(KeyValue);

impl Object for Short {
    type State = <KeyValue as Object>::State;
    type Operation = <KeyValue as Object>::Operation;

    fn initial(&self) -> Self::State {
        self.0.initial()
    }

    fn step(&self, state: &Self::State, call: &Self::Operation) -> Option<Self::State> {
        self.0.step(state, call)
    }
}

#[test]
fn backtracking_early_from_impossible_texts_changes_no_verdict() {
    let kv = OBJECTS.iter().copied().find(|object| object.name() == "kv").expect("it is listed");
    let (mut foreseen, mut broken) = (0, 0);
    for seed in 0..4 * *ROUNDS {
        // Uses histories of a single key. Removes the compare-and-sets from most histories, because searches
        // use `may_lead_to` only for histories without them.
        let mut history = random(kv, 2 * seed + 1);
        history.operations.retain(|o| seed % 8 == 0 || o.function != Function::Cas);
        let history = changed(&history, |operation, _| operation.key = None);
        let translated = KeyValue::translate(&history).expect("it is of this object");
        foreseen += u64::from(translated.object.foresees());
        let judged = |verdict: Option<Verdict>| match verdict.expect("a verdict") {
            Verdict::Linearizable(_) => true,
            Verdict::NotLinearizable(_) => false,
            Verdict::Unknown(reason) => panic!("{reason:?} without limits"),
        };
        let (entries, limits) = (&translated.entries, Limits::default());
        let found = check_by(Engine::DepthFirst, &translated.object, entries, &limits);
        let short = Short(translated.object.clone());
        let expected = judged(check_by(Engine::DepthFirst, &short, entries, &limits));
        broken += u64::from(!expected);
        assert_eq!(judged(found), expected, "{seed}: {entries:?}");
    }
    assert!(foreseen > *ROUNDS && broken > *ROUNDS / 4, "{foreseen} {broken}");
}
