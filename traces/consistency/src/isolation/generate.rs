//! Generates histories of transactions by simulating a database that keeps a chosen level, for tests and benchmarks.

use fastrand::Rng;
use history::{Clock, Function, History, Key, Operation, Outcome, Step, Value};

use super::level::{Isolation, Level, Timing};

/// Number of changes after which a key is replaced by a new one, so that lists stay short.
const CHANGES_OF_A_KEY: usize = 32;

/// Largest number of commits by which a snapshot is stale, if the level allows stale snapshots.
const MOST_STALE: usize = 30;

/// A history to generate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recipe {
    /// Whether keys are lists, and not registers.
    pub has_lists: bool,
    /// Number of transactions, without the planted ones.
    pub transactions: usize,
    /// Number of steps in each transaction. Half of all steps are reads.
    pub steps: usize,
    /// Number of transactions that can run at the same time.
    pub clients: usize,
    /// Number of keys that are in use at the same time.
    pub keys: usize,
    /// Number of different values that are written to registers; `None` if each write has its own.
    pub values: Option<u32>,
    /// Percentage of transactions with an unknown outcome. Half of them take effect.
    pub pending: u32,
    /// The level that the database keeps. Reads are as stale as the level allows.
    pub level: Level,
    /// An anomaly that is added in the middle, on keys of its own.
    pub planted: Option<Planted>,
    /// Equal seeds give equal histories.
    pub seed: u64,
}

/// An anomaly that a [`Recipe`] can add.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Planted {
    /// A transaction sees only one of the two changes that another one makes: a cycle G-single.
    Cycle,
    /// A transaction reads a value that nobody wrote.
    Garbage,
}

impl Default for Recipe {
    fn default() -> Recipe {
        Recipe {
            has_lists: true,
            transactions: 1000,
            steps: 3,
            clients: 10,
            keys: 10,
            values: None,
            pending: 0,
            level: Level::STRICT_SERIALIZABLE,
            planted: None,
            seed: 0,
        }
    }
}

/// A transaction that was called and has not returned.
#[derive(Default)]
struct Running {
    place: usize,
    steps: Vec<Step>,
    /// Number of commits before the transaction began.
    snapshot: Option<usize>,
    /// Whether the transaction has committed; `None` before it has tried to.
    has_committed: Option<bool>,
    is_pending: bool,
}

/// A process that runs one transaction after another.
struct Client {
    process: u32,
    /// Number of commits when the client's last transaction ended. Later transactions of its session see them.
    seen: usize,
    running: Option<Running>,
}

/// The simulated database, which keeps all versions of each key, and records the history.
struct Database<'a> {
    recipe: &'a Recipe,
    random: Rng,
    history: History,
    now: u64,
    commits: usize,
    /// For each key, its values, each with the number of its commit.
    versions: Vec<Vec<(usize, Value)>>,
    /// The keys in use, each with the number of its changes that were called.
    in_use: Vec<(Key, usize)>,
}

impl Recipe {
    /// Generates the history.
    pub fn generate(&self) -> History {
        let mut history = History { clock: Clock::Order, ..History::default() };
        history.header.object = Some(super::OBJECT.to_owned());
        let random = Rng::with_seed(self.seed);
        let mut database = Database {
            recipe: self,
            random,
            history,
            now: 0,
            commits: 0,
            versions: Vec::new(),
            in_use: Vec::new(),
        };
        database.in_use = (0..self.keys.max(1)).map(|_| (database.new_key(), 0)).collect();
        let mut clients: Vec<Client> = (0..self.clients.max(1))
            .map(|_| Client { process: database.new_process(), seen: 0, running: None })
            .collect();
        let (mut called, mut planted) = (0, self.planted);
        while !clients.is_empty() {
            if let Some(planted) = planted.take_if(|_| called >= self.transactions / 2) {
                database.plant(planted);
            }
            let index = database.random.usize(..clients.len());
            match clients[index].running.take() {
                Some(running) => database.advance(running, &mut clients[index]),
                None if called == self.transactions => drop(clients.swap_remove(index)),
                None => {
                    clients[index].running = Some(database.call(clients[index].process));
                    called += 1;
                }
            }
        }
        database.history
    }
}

impl Database<'_> {
    fn new_key(&mut self) -> Key {
        self.versions.push(Vec::new());
        self.history.names.intern_key(Value::Int(self.versions.len() as i64 - 1))
    }

    fn new_process(&mut self) -> u32 {
        let names = &mut self.history.names;
        names.intern_process(Value::Int(names.processes() as i64))
    }

    fn change(&self, key: Key, value: i64) -> Step {
        if self.recipe.has_lists {
            Step::append(key, Value::Int(value))
        } else {
            Step::write(key, Value::Int(value))
        }
    }

    /// Returns the read of a key that has had these values.
    fn read(&mut self, key: Key, values: &[Value]) -> Step {
        match self.recipe.has_lists {
            true => self.history.read_of_list(key, values),
            false => Step::read(key, values.last().copied().unwrap_or_default()),
        }
    }

    /// Adds a pending transaction to the history, and returns its index.
    fn record_call(&mut self, process: u32, steps: &[Step]) -> usize {
        self.now += 1;
        let (place, nil) = (self.history.operations.len(), Value::Nil);
        let operation = Operation {
            process,
            key: None,
            function: Function::Read,
            argument: nil,
            result: nil,
            call: self.now,
            outcome: Outcome::Pending,
            version: None,
            node: None,
            line: place as u32 + 1,
        };
        let transaction = self.history.transaction(operation, steps);
        self.history.operations.push(transaction);
        place
    }

    fn record_success(&mut self, place: usize, steps: &[Step]) {
        self.now += 1;
        let ended =
            Operation { outcome: Outcome::Ok { at: self.now }, ..self.history.operations[place] };
        self.history.operations[place] = self.history.transaction(ended, steps);
    }

    fn call(&mut self, process: u32) -> Running {
        let mut steps = Vec::with_capacity(self.recipe.steps);
        for _ in 0..self.recipe.steps {
            let slot = self.random.usize(..self.in_use.len());
            let (key, changes) = self.in_use[slot];
            if self.random.bool() {
                steps.push(Step::unanswered(key));
                continue;
            }
            let repeated = self.recipe.values.filter(|_| !self.recipe.has_lists);
            let value = repeated.map_or(changes as u32, |values| self.random.u32(..values.max(1)));
            steps.push(self.change(key, i64::from(value) + 1));
            self.in_use[slot] = if changes + 1 < CHANGES_OF_A_KEY {
                (key, changes + 1)
            } else {
                (self.new_key(), 0)
            };
        }
        let is_pending = self.random.u32(..100) < self.recipe.pending;
        Running {
            place: self.record_call(process, &steps),
            steps,
            is_pending,
            ..Running::default()
        }
    }

    /// Lets a transaction begin, commit or return, whichever is next.
    fn advance(&mut self, mut running: Running, client: &mut Client) {
        match (running.snapshot, running.has_committed) {
            (None, _) => {
                let stale = self.commits.saturating_sub(self.random.usize(..MOST_STALE));
                running.snapshot = Some(match self.recipe.level.timing {
                    Timing::Any => stale,
                    Timing::Sessions => stale.max(client.seen),
                    Timing::RealTime => self.commits,
                });
            }
            (Some(snapshot), None) => {
                let is_lost = running.is_pending && self.random.bool();
                running.has_committed = Some(!is_lost && self.commit(&mut running.steps, snapshot));
                client.seen = self.commits;
            }
            _ if running.is_pending => return client.process = self.new_process(),
            (_, Some(true)) => return self.record_success(running.place, &running.steps),
            (_, Some(false)) => {
                self.now += 1;
                return self.history.operations[running.place].outcome =
                    Outcome::Failed { at: self.now };
            }
        }
        client.running = Some(running);
    }

    /// Runs the steps of a transaction, and fills in their results. Returns `false` if the transaction is aborted.
    fn commit(&mut self, steps: &mut [Step], snapshot: usize) -> bool {
        let isolation = self.recipe.level.isolation;
        let mut changed = steps.iter().filter(|step| step.is_change()).peekable();
        let is_read_only = changed.peek().is_none();
        let is_newer = |step: &Step| {
            self.versions[step.key.index()].last().is_some_and(|(at, _)| *at > snapshot)
        };
        if isolation == Isolation::Snapshot && changed.any(is_newer) {
            return false;
        }
        // A read after its own append sees the newest list, so that the reads around it must be as new.
        let snapshot =
            if self.recipe.level.has_visibility() && self.recipe.has_lists && !is_read_only {
                self.commits
            } else {
                snapshot
            };
        let mut visible = if is_read_only
            || !self.recipe.level.has_snapshots()
            || isolation == Isolation::Snapshot
        {
            snapshot
        } else {
            self.commits
        };
        self.commits += 1;
        for step in steps {
            let versions = &mut self.versions[step.key.index()];
            if step.is_change() {
                versions.push((self.commits, step.value()));
                continue;
            }
            if isolation <= Isolation::MonotonicAtomicView {
                visible = self.random.usize(visible..self.commits);
            }
            // A transaction that has changed a key holds its lock, and sees all its versions.
            let has_changed = versions.last().is_some_and(|(at, _)| *at == self.commits);
            let seen = versions.iter().filter(|(at, _)| has_changed || *at <= visible);
            let values: Vec<Value> = seen.map(|(_, value)| *value).collect();
            *step = self.read(step.key, &values);
        }
        true
    }

    fn plant(&mut self, planted: Planted) {
        let (first, second, one) = (self.new_key(), self.new_key(), Value::Int(1));
        let writes = [self.change(first, 1), self.change(second, 1)];
        let reads = match planted {
            Planted::Cycle => [self.read(first, &[one]), self.read(second, &[])],
            Planted::Garbage => {
                [self.read(first, &[one, Value::Int(2)]), self.read(second, &[one])]
            }
        };
        let places = [writes, reads].map(|steps| {
            let process = self.new_process();
            self.record_call(process, &steps)
        });
        self.record_success(places[0], &writes);
        self.record_success(places[1], &reads);
    }
}
