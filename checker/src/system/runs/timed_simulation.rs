//! Simulates actors with delays for messages and timers, to measure how long something takes.
//!
//! A search cannot measure this: it lets messages arrive and timers fire in every order, so its results do not
//! depend on time. A simulation gives each message and each timer a delay, and consists of a single run. Both
//! execute the same handlers.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::collections::BinaryHeap;
use std::time::Duration;

use stateright::actor::{Actor, Command, Id, Out};

/// A message or timer for which the user of a simulation has to choose a delay.
#[derive(Debug)]
pub enum Wait<'a, A: Actor> {
    /// A message on its way.
    Message {
        /// Sender of the message.
        from: Id,
        /// Receiver of the message.
        to: Id,
        /// Content of the message.
        message: &'a A::Msg,
    },
    /// A timer that an actor sets, possibly again.
    Timer {
        /// Actor that sets the timer.
        actor: Id,
        /// The timer that is set.
        timer: &'a A::Timer,
    },
}

/// A simulation of actors in time. `D` returns the delay of each message and timer, or `None` for a
/// message that is lost or a timer that never fires. Random choices always take their first value.
pub struct Timed<A: Actor, D> {
    actors: Vec<A>,
    nodes: Vec<Node<A>>,
    due: BinaryHeap<Due<A>>,
    now: Duration,
    /// Number of messages sent and timers set so far. Each gets the current value as its number,
    /// which decides their order if they are due at the same time.
    count: u64,
    delay: D,
}

/// State of an actor at the current time.
struct Node<A: Actor> {
    /// Local state; `None` while the actor is down.
    state: Option<A::State>,
    storage: Option<A::Storage>,
    /// Timers that are set, each with the number of its latest entry in the heap. Older entries of
    /// the same timer stay in the heap and are ignored.
    timers: Vec<(A::Timer, u64)>,
}

/// A message or timer that takes effect at a known time.
struct Due<A: Actor> {
    at: Duration,
    number: u64,
    to: Id,
    what: Happens<A>,
}

/// What reaches an actor when its delay has passed.
enum Happens<A: Actor> {
    Message(Id, A::Msg),
    Timer(A::Timer),
}

impl<A: Actor> Ord for Due<A> {
    /// Orders entries by time in reverse, because the heap returns the greatest entry first.
    fn cmp(&self, other: &Self) -> Ordering {
        (other.at, other.number).cmp(&(self.at, self.number))
    }
}

impl<A: Actor> PartialOrd for Due<A> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<A: Actor> PartialEq for Due<A> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl<A: Actor> Eq for Due<A> {}

impl<A, D> Timed<A, D>
where
    A: Actor<Timer: PartialEq>,
    D: FnMut(Wait<'_, A>) -> Option<Duration>,
{
    /// Starts all actors at time zero. `delay` returns the delay of each message and timer.
    pub fn start(actors: Vec<A>, delay: D) -> Self {
        let blank = || Node { state: None, storage: None, timers: Vec::new() };
        let nodes = actors.iter().map(|_| blank()).collect();
        let due = BinaryHeap::new();
        let mut timed = Timed { actors, nodes, due, now: Duration::ZERO, count: 0, delay };
        for index in 0..timed.actors.len() {
            timed.restart(Id::from(index));
        }
        timed
    }

    /// Returns the simulated time since the start.
    pub fn now(&self) -> Duration {
        self.now
    }

    /// Returns the local state of an actor; `None` while the actor is down.
    pub fn state(&self, actor: Id) -> Option<&A::State> {
        self.nodes[usize::from(actor)].state.as_ref()
    }

    /// Iterates over the running actors and their local states.
    pub fn running(&self) -> impl Iterator<Item = (Id, &A::State)> {
        let nodes = self.nodes.iter().enumerate();
        nodes.filter_map(|(index, node)| Some((Id::from(index), node.state.as_ref()?)))
    }

    /// Crashes an actor. Messages that arrive while it is down are lost.
    pub fn crash(&mut self, actor: Id) {
        let node = &mut self.nodes[usize::from(actor)];
        node.state = None;
        node.timers.clear();
    }

    /// Starts an actor with the content of its stable storage.
    pub fn restart(&mut self, actor: Id) {
        let index = usize::from(actor);
        let mut out = Out::new();
        let state = self.actors[index].on_start(actor, &self.nodes[index].storage, &mut out);
        self.nodes[index].state = Some(state);
        self.apply_outputs(actor, out);
    }

    /// Executes the next message or timer, and advances the simulated time to it. Skips cancelled
    /// timers, and messages to crashed actors. Returns false if nothing is left to execute up to
    /// `until`; the time is then `until`.
    pub fn step(&mut self, until: Duration) -> bool {
        loop {
            if self.due.peek().is_none_or(|due| due.at > until) {
                self.now = until.max(self.now);
                return false;
            }
            let Some(due) = self.due.pop() else { return false };
            self.now = due.at;
            if self.happens(due) {
                return true;
            }
        }
    }

    /// Delivers a message or fires a timer. Returns false and changes nothing if the actor is crashed, or if
    /// the timer was cancelled or set again.
    fn happens(&mut self, due: Due<A>) -> bool {
        let Due { number, to, what, .. } = due;
        let index = usize::from(to);
        let node = &mut self.nodes[index];
        let Some(before) = node.state.take() else { return false };
        if let Happens::Timer(timer) = &what {
            let set = node.timers.iter().position(|set| *set == (timer.clone(), number));
            let Some(set) = set else {
                node.state = Some(before);
                return false;
            };
            node.timers.remove(set);
        }
        let mut out = Out::new();
        let mut state = Cow::Owned(before);
        match what {
            Happens::Message(from, message) => {
                self.actors[index].on_msg(to, &mut state, from, message, &mut out);
            }
            Happens::Timer(timer) => {
                self.actors[index].on_timeout(to, &mut state, &timer, &mut out);
            }
        }
        self.nodes[index].state = Some(state.into_owned());
        self.apply_outputs(to, out);
        true
    }

    /// Does what a handler has asked for: sends, saves, timers and random choices.
    fn apply_outputs(&mut self, actor: Id, out: Out<A>) {
        let index = usize::from(actor);
        for command in out {
            match command {
                Command::Send(to, message) if usize::from(to) < self.actors.len() => {
                    let wait = Wait::Message { from: actor, to, message: &message };
                    let delay = (self.delay)(wait);
                    self.plan(to, delay, Happens::Message(actor, message));
                }
                // Ignores a message to a client, because clients are not simulated.
                Command::Send(..) => {}
                Command::Save(saved) => self.nodes[index].storage = Some(saved),
                Command::SetTimer(timer, _) => {
                    let delay = (self.delay)(Wait::Timer { actor, timer: &timer });
                    self.nodes[index].timers.retain(|(set, _)| *set != timer);
                    self.nodes[index].timers.push((timer.clone(), self.count));
                    self.plan(actor, delay, Happens::Timer(timer));
                }
                Command::CancelTimer(timer) => {
                    self.nodes[index].timers.retain(|(set, _)| *set != timer);
                }
                Command::ChooseRandom(_, values) => {
                    if let Some(value) = values.first()
                        && let Some(state) = self.nodes[index].state.take()
                    {
                        let (mut state, mut out) = (Cow::Owned(state), Out::new());
                        self.actors[index].on_random(actor, &mut state, value, &mut out);
                        self.nodes[index].state = Some(state.into_owned());
                        self.apply_outputs(actor, out);
                    }
                }
            }
        }
    }

    fn plan(&mut self, to: Id, delay: Option<Duration>, what: Happens<A>) {
        let number = self.count;
        self.count += 1;
        if let Some(delay) = delay {
            self.due.push(Due { at: self.now + delay, number, to, what });
        }
    }
}
