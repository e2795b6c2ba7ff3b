//! Generates random histories of an object that works correctly, or with one planted violation.
//!
//! Each operation of a client is called, takes effect at a single moment, and returns. Before each of these
//! steps, a random number decides which client continues. The history is linearizable by construction, because
//! the order in which the operations take effect is a valid order. Equal seeds generate equal histories.

use std::collections::{BTreeSet, VecDeque};
use std::num::NonZeroU64;

use fastrand::Rng;
use history::{
    Clock, Conventions, FailedCas, Format, Function, History, Key, Operation, Outcome, Value,
};

/// The object whose operations are generated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A register with reads and writes.
    Register,
    /// A register with reads, writes and compare-and-sets, a third of each.
    CasRegister,
    /// A key-value store. Its values are integers, or texts that clients append to if [`Recipe::growing`] is
    /// set.
    KeyValue,
    /// A set with additions, removals and membership tests.
    Set,
    /// A queue.
    Queue,
    /// A stack onto which every element is put once.
    Stack,
}

impl Kind {
    /// Every kind of object.
    pub const ALL: [Kind; 6] =
        [Kind::Register, Kind::CasRegister, Kind::KeyValue, Kind::Set, Kind::Queue, Kind::Stack];

    /// Name of the object by which histories of this kind are judged. Users write this name after `--object` on
    /// the command line.
    pub fn name(self) -> &'static str {
        match self {
            Kind::Register => "register",
            Kind::CasRegister => "cas-register",
            Kind::KeyValue => "kv",
            Kind::Set => "set",
            Kind::Queue => "queue",
            Kind::Stack => "stack",
        }
    }
}

/// A violation that is planted in the middle of a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Violation {
    /// A result is out of date or out of order. In a register or a key-value store, a read returns a value
    /// that was overwritten before (three planted operations). In a set, an element that was added is missing
    /// (two operations). In a queue or a stack, two elements are taken in the wrong order (four operations).
    /// No other operation uses the planted values.
    Stale,
    /// An operation returns a value that was never written, or an element that was never added. This operation
    /// is the only planted one.
    Invented,
}

/// Parameters of a generated history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recipe {
    /// The object whose operations are generated.
    pub kind: Kind,
    /// Number of operations to generate, without those of a planted violation.
    pub operations: usize,
    /// Number of clients. At any time, most of them have called an operation that has not returned yet.
    pub clients: usize,
    /// Number of keys, each of which is an object of its own.
    pub keys: usize,
    /// Number of different values that clients write: 0, 1, 2 and so on, chosen at random. With `None`, and
    /// in stacks, every write has a new value.
    pub values: Option<u32>,
    /// Whether the object should grow during the history. If so, two thirds of the operations on a queue or a
    /// stack put an element, and not only half of them. The values of a key-value store are then texts, and
    /// most writes append to them. Clients of a set then only add elements and read the whole set.
    pub growing: bool,
    /// Percentage of operations with an unknown outcome.
    pub pending: u32,
    /// Whether operations on registers record the version of the value: 1 after the first write, 2 after the
    /// second, and so on.
    pub versions: bool,
    /// The violation to plant, if any.
    pub violation: Option<Violation>,
    /// Seed of the random numbers.
    pub seed: u64,
}

impl Recipe {
    /// A recipe for one key, five clients and distinct values, without unknown outcomes or violations.
    pub const fn new(kind: Kind, operations: usize) -> Recipe {
        Recipe {
            kind,
            operations,
            clients: 5,
            keys: 1,
            values: None,
            growing: false,
            pending: 0,
            versions: false,
            violation: None,
            seed: 0,
        }
    }

    fn has_texts(&self) -> bool {
        self.growing && self.kind == Kind::KeyValue
    }

    /// Generates the history that these parameters describe.
    pub fn generate(&self) -> History {
        let mut generator = Generator::new(self);
        while generator.is_going_on() {
            generator.go_on();
        }
        generator.history
    }
}

/// The least value that only planted operations use. Values of other operations are smaller.
const PLANTED: i64 = 1_000_000_000_000;

/// The state of one object. Each kind of object uses only some of the fields.
#[derive(Clone, Debug, Default)]
struct Content {
    value: i64,
    text: String,
    version: u64,
    elements: VecDeque<i64>,
    set: BTreeSet<i64>,
}

/// A client. `doing` has the index of the operation that the client has called, and whether this operation
/// has taken effect. `None` if the client waits for no operation.
#[derive(Clone, Debug)]
struct Client {
    process: u32,
    doing: Option<(usize, bool)>,
}

/// The objects and the clients at the current moment, and the history so far.
struct Generator<'a> {
    recipe: &'a Recipe,
    rng: Rng,
    history: History,
    keys: Vec<Option<Key>>,
    contents: Vec<Content>,
    clients: Vec<Client>,
    /// For each operation, the index of its key in `keys`.
    key_of: Vec<usize>,
    /// For each operation, its result, and whether it failed. Valid once the operation has taken effect.
    answers: Vec<(Value, bool)>,
    processes: i64,
    /// Number of operations that were called, without the planted ones.
    called: usize,
    /// Number of values that clients have chosen so far. A client that needs a new value writes this number.
    fresh: i64,
    now: u64,
}

impl<'a> Generator<'a> {
    fn new(recipe: &'a Recipe) -> Generator<'a> {
        let mut history = History { format: Format::JsonLines, ..History::default() };
        history.header.schema = Some(1);
        history.header.object = Some(recipe.kind.name().to_owned());
        history.clock = Clock::Order;
        history.conventions = Conventions {
            initial: Value::Int(0),
            failed_cas: FailedCas::Observed,
            ..Conventions::default()
        };
        if recipe.has_texts() {
            history.conventions.initial = Value::Text(history.names.intern(""));
        }
        let key = |key: usize| history.names.intern_key(Value::Int(key as i64));
        let keys = match recipe.keys {
            0 | 1 => vec![None],
            many => (0..many).map(key).map(Some).collect(),
        };
        let mut generator = Generator {
            recipe,
            rng: Rng::with_seed(recipe.seed),
            contents: vec![Content::default(); keys.len()],
            keys,
            history,
            clients: Vec::new(),
            key_of: Vec::with_capacity(recipe.operations),
            answers: Vec::with_capacity(recipe.operations),
            processes: 0,
            called: 0,
            fresh: 0,
            now: 0,
        };
        for _ in 0..recipe.clients.max(1) {
            let process = generator.process();
            generator.clients.push(Client { process, doing: None });
        }
        generator
    }

    /// Creates a process for a new client, and returns the number of the process.
    fn process(&mut self) -> u32 {
        self.processes += 1;
        self.history.names.intern_process(Value::Int(self.processes - 1))
    }

    fn is_going_on(&self) -> bool {
        self.called < self.recipe.operations
            || self.clients.iter().any(|client| client.doing.is_some())
    }

    /// Lets one random client continue: the client calls an operation, or its open operation takes effect or
    /// returns.
    fn go_on(&mut self) {
        self.now += 1;
        let index = self.rng.usize(..self.clients.len());
        let doing = self.clients[index].doing;
        match doing {
            None if self.called < self.recipe.operations => {
                if let (Some(violation), true) =
                    (self.recipe.violation, self.called == self.recipe.operations / 2)
                {
                    self.plant(violation);
                }
                self.called += 1;
                let process = self.clients[index].process;
                self.clients[index].doing = Some((self.call(process), false));
            }
            None => {}
            Some((operation, false)) => {
                self.answers[operation] = self.take_effect(operation);
                self.clients[index].doing = Some((operation, true));
                if self.is_lost() {
                    self.leave(index);
                }
            }
            Some((_, true)) if self.is_lost() => self.leave(index),
            Some((operation, true)) => {
                let (result, has_failed) = self.answers[operation];
                let at = self.now;
                let operation = &mut self.history.operations[operation];
                operation.outcome =
                    if has_failed { Outcome::Failed { at } } else { Outcome::Ok { at } };
                // Records no result of a failed compare-and-set: clients do not learn which value it found.
                operation.result = if has_failed { Value::Nil } else { result };
                self.clients[index].doing = None;
            }
        }
    }

    /// Decides at random whether a client gives up its operation. This function is called twice for each
    /// operation: right after the operation has taken effect, and when it should return. Each call therefore
    /// uses half of the percentage `pending`.
    fn is_lost(&mut self) -> bool {
        self.rng.u32(..200) < self.recipe.pending
    }

    /// Replaces a client that gives up by a new client with a new process. The operation stays pending.
    fn leave(&mut self, index: usize) {
        let process = self.process();
        self.clients[index] = Client { process, doing: None };
    }

    /// Calls a random operation, and returns the index of the operation in the history.
    fn call(&mut self, process: u32) -> usize {
        let key = self.rng.usize(..self.contents.len());
        let (function, argument) = self.request(key);
        self.add(process, key, function, argument)
    }

    /// Appends a pending operation to the history, and returns the index of the operation.
    fn add(&mut self, process: u32, key: usize, function: Function, argument: Value) -> usize {
        self.history.operations.push(Operation {
            process,
            key: self.keys[key],
            function,
            argument,
            result: Value::Nil,
            call: self.now,
            outcome: Outcome::Pending,
            version: None,
            node: None,
            line: 0,
        });
        self.key_of.push(key);
        self.answers.push((Value::Nil, false));
        self.history.operations.len() - 1
    }

    /// Chooses a function and an argument for the next operation.
    fn request(&mut self, key: usize) -> (Function, Value) {
        let puts = matches!(self.recipe.kind, Kind::Queue | Kind::Stack) && self.puts();
        match self.recipe.kind {
            Kind::KeyValue if self.recipe.growing => self.edit(),
            Kind::Set if self.recipe.growing && self.rng.bool() => (Function::Read, Value::Nil),
            Kind::Set if self.recipe.growing => (Function::Add, Value::Int(self.value())),
            Kind::Register | Kind::KeyValue if self.rng.bool() => (Function::Read, Value::Nil),
            Kind::Register | Kind::KeyValue => (Function::Write, Value::Int(self.value())),
            Kind::CasRegister => match self.rng.u8(..3) {
                0 => (Function::Read, Value::Nil),
                1 => (Function::Write, Value::Int(self.value())),
                _ => {
                    let from = match self.recipe.values {
                        Some(values) => self.rng.i64(0..i64::from(values.max(1))),
                        None => self.contents[key].value,
                    };
                    let pair = [Value::Int(from), Value::Int(self.value())];
                    (Function::Cas, Value::List(self.history.names.intern_list(&pair)))
                }
            },
            Kind::Set => {
                let function = [Function::Add, Function::Remove, Function::Contains];
                let element = match self.recipe.values {
                    Some(values) => self.rng.i64(0..i64::from(values.max(1))),
                    None => self.rng.i64(0..=self.fresh),
                };
                match self.rng.usize(..3) {
                    0 if self.recipe.values.is_none() => (Function::Add, Value::Int(self.value())),
                    which => (function[which], Value::Int(element)),
                }
            }
            Kind::Queue if puts => (Function::Enqueue, Value::Int(self.value())),
            Kind::Queue => (Function::Dequeue, Value::Nil),
            Kind::Stack if puts => (Function::Push, Value::Int(self.value())),
            Kind::Stack => (Function::Pop, Value::Nil),
        }
    }

    /// Chooses an operation on a text: half of them are reads, four in ten append to the text, and one in ten
    /// replaces it.
    fn edit(&mut self) -> (Function, Value) {
        if self.rng.bool() {
            return (Function::Read, Value::Nil);
        }
        let function = if self.rng.u8(..5) == 0 { Function::Write } else { Function::Append };
        let text = format!("{};", self.value());
        (function, Value::Text(self.history.names.intern(&text)))
    }

    /// Decides at random whether the next operation on a queue or a stack puts an element or takes one.
    fn puts(&mut self) -> bool {
        if self.recipe.growing { self.rng.u8(..3) < 2 } else { self.rng.bool() }
    }

    /// Chooses a value to write. Elements of stacks are always new.
    fn value(&mut self) -> i64 {
        self.fresh += 1;
        match self.recipe.values {
            Some(values) if self.recipe.kind != Kind::Stack => {
                self.rng.i64(0..i64::from(values.max(1)))
            }
            _ => self.fresh,
        }
    }

    /// Executes an operation on its object. Returns the result, and whether the operation failed.
    fn take_effect(&mut self, operation: usize) -> (Value, bool) {
        let content = &mut self.contents[self.key_of[operation]];
        let recorded = &mut self.history.operations[operation];
        let element = if let Value::Int(element) = recorded.argument { element } else { 0 };
        let taken = |element: Option<i64>| element.map_or(Value::Nil, Value::Int);
        let names = &mut self.history.names;
        let answer = match recorded.function {
            Function::Read if self.recipe.has_texts() => {
                (Value::Text(names.intern(&content.text)), false)
            }
            Function::Read if self.recipe.kind == Kind::Set => {
                let elements: Vec<Value> = content.set.iter().copied().map(Value::Int).collect();
                (Value::List(names.intern_list(&elements)), false)
            }
            Function::Write | Function::Append if self.recipe.has_texts() => {
                if let Value::Text(text) = recorded.argument {
                    if recorded.function == Function::Write {
                        content.text.clear();
                    }
                    content.text += names.text(text);
                }
                (Value::Nil, false)
            }
            Function::Add => (Value::Bool(content.set.insert(element)), false),
            Function::Remove => (Value::Bool(content.set.remove(&element)), false),
            Function::Contains => (Value::Bool(content.set.contains(&element)), false),
            Function::Enqueue | Function::Push => {
                content.elements.push_back(element);
                (Value::Nil, false)
            }
            Function::Dequeue => (taken(content.elements.pop_front()), false),
            Function::Pop => (taken(content.elements.pop_back()), false),
            Function::Read => (Value::Int(content.value), false),
            function => {
                let pair = self.history.names.pair(recorded.argument);
                let (from, to) = match pair {
                    Some((Value::Int(from), Value::Int(to))) if function == Function::Cas => {
                        (from, to)
                    }
                    _ => (content.value, element),
                };
                let has_failed = content.value != from;
                if !has_failed {
                    (content.value, content.version) = (to, content.version + 1);
                }
                (Value::Nil, has_failed)
            }
        };
        if self.recipe.versions {
            recorded.version = NonZeroU64::new(content.version);
        }
        answer
    }

    /// Converts a planted value to a text, if the object stores texts.
    fn written(&mut self, value: Value) -> Value {
        match value {
            Value::Int(number) if self.recipe.has_texts() => {
                Value::Text(self.history.names.intern(&format!("{number};")))
            }
            value => value,
        }
    }

    /// Adds the planted operations. New clients call them one after the other, while all other clients wait.
    fn plant(&mut self, violation: Violation) {
        let (one, other) = (Value::Int(PLANTED), Value::Int(PLANTED + 1));
        let invented = Value::Int(PLANTED + 2);
        let (put, take) = match self.recipe.kind {
            Kind::Queue => (Function::Enqueue, Function::Dequeue),
            Kind::Stack => (Function::Push, Function::Pop),
            _ => (Function::Write, Function::Read),
        };
        let nil = Value::Nil;
        let elements = self.contents[0].set.iter().copied().map(Value::Int);
        let elements: Vec<Value> = elements.collect();
        let names = &mut self.history.names;
        let mut read = |more: &[Value]| {
            (Function::Read, nil, Value::List(names.intern_list(&[&elements, more].concat())))
        };
        let operations = match (self.recipe.kind, violation) {
            (Kind::Set, Violation::Stale) if self.recipe.growing => {
                vec![(Function::Add, one, Value::Bool(true)), read(&[])]
            }
            (Kind::Set, Violation::Invented) if self.recipe.growing => vec![read(&[invented])],
            (Kind::Set, Violation::Stale) => vec![
                (Function::Add, one, Value::Bool(true)),
                (Function::Contains, one, Value::Bool(false)),
            ],
            (Kind::Set, Violation::Invented) => {
                vec![(Function::Contains, invented, Value::Bool(true))]
            }
            (_, Violation::Invented) => vec![(take, nil, invented)],
            (Kind::Queue, _) => {
                vec![(put, one, nil), (put, other, nil), (take, nil, other), (take, nil, one)]
            }
            (Kind::Stack, _) => {
                vec![(put, one, nil), (put, other, nil), (take, nil, one), (take, nil, other)]
            }
            _ => vec![(put, one, nil), (put, other, nil), (take, nil, one)],
        };
        for (function, argument, result) in operations {
            let [argument, result] = [argument, result].map(|value| self.written(value));
            let process = self.process();
            let operation = self.add(process, 0, function, argument);
            self.now += 1;
            let operation = &mut self.history.operations[operation];
            operation.outcome = Outcome::Ok { at: self.now };
            operation.result = result;
            self.now += 1;
        }
    }
}
