//! Closes an actor's set of local states under its silent steps, and groups its other steps by their effect.
//!
//! A closure depends on the other actors only through questions: would this message be news to its receiver? Closures
//! are therefore cached in decision trees over these questions.

use std::ops::Range;

use rustc_hash::FxHashMap;

use super::sets::{Centre, EMPTY, Row, inbox, members};
use super::shared::Shared;
use super::steps::{Step, Steps};
use crate::search::spaces::interned::machines::actor_system_interface::Number;

/// Number of steps in a row, each to something new, from which a state is taken to grow without end. A counter of
/// eight bits does not overflow so soon.
pub(super) const MOST_STEPS: u16 = 200;
/// Number of local states in one set from which they are taken to grow without end.
const MOST_MEMBERS: usize = 50_000;

/// What a step shows to the other actors and to the properties.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Effect {
    pub(super) centre: Centre,
    /// The set of sent messages that are news.
    pub(super) news: Number,
    /// Whether the history has something that lasts only until the next event. Properties see such a state, and the
    /// search goes on from its twin without this.
    pub(super) is_passing: bool,
}

/// All steps of one actor in one set-state that have the same effect.
#[derive(Clone, Copy)]
pub(super) struct Move {
    pub(super) slot: usize,
    pub(super) effect: Effect,
    /// The set of local states that the steps lead to.
    pub(super) targets: Number,
    /// Whether the centre stays, and the actor may be able to return to all its local states.
    pub(super) may_lose_nothing: bool,
}

/// A set of local states that is closed under silent steps, with the other steps that leave it.
#[derive(Clone, Default)]
pub(super) struct Closure {
    pub(super) members: Number,
    /// Indices in [`Closer::moves`], in an order that is the same in every run.
    pub(super) moves: Range<u32>,
}

/// A node of the decision tree that leads to a cached closure.
enum Decision {
    Open,
    /// The two decisions from the index `next` on are for the answers no and yes.
    IsNews {
        message: Number,
        receiver: u32,
        next: u32,
    },
    Known(Closure),
}

/// Values by number, which can all be forgotten in constant time.
#[derive(Default)]
struct Marks {
    round: u64,
    values: Vec<(u64, Number)>,
}

impl Marks {
    #[inline]
    fn get(&self, number: Number) -> Option<Number> {
        self.values
            .get(number as usize)
            .filter(|(round, _)| *round == self.round)
            .map(|(_, value)| *value)
    }

    fn set(&mut self, number: Number, value: Number) {
        if self.values.len() <= number as usize {
            self.values.resize(number as usize + 1, (u64::MAX, 0));
        }
        self.values[number as usize] = (self.round, value);
    }

    fn clear(&mut self) {
        self.round += 1;
    }
}

/// Computes closures for the set-states of one centre at a time.
pub(super) struct Closer<'s> {
    pub(super) shared: &'s Shared<'s>,
    pub(super) steps: Steps<'s>,
    pub(super) centre: Centre,
    pub(super) moves: Vec<Move>,
    /// An actor whose local states seem to grow without end. Its closure is incomplete.
    pub(super) growing: Option<usize>,
    /// Whether a closure is left incomplete once the search is stopped.
    pub(super) heeds_limits: bool,
    /// Maps a set of local states and an inbox to the root of their decision tree.
    trees: FxHashMap<(Number, Number), u32>,
    decisions: Vec<Decision>,
    /// Where the closure that is being computed is in its decision tree.
    place: Option<u32>,
    /// For each set of local states, messages in ascending order, and whether they are dead.
    dead: Vec<Vec<(Number, bool)>>,
    /// Maps an inbox and a message to the inbox with this message.
    pub(super) received: FxHashMap<(Number, Number), Number>,
    /// Maps an inbox and a set of local states to the inbox without dead messages.
    pub(super) purged: FxHashMap<(Number, Number), Number>,
    begun: Marks,
    reached: Marks,
    answers: Marks,
    /// Maps sets of sent messages to their news.
    news: Marks,
}

impl<'s> Closer<'s> {
    pub(super) fn new(shared: &'s Shared<'s>) -> Self {
        Closer {
            shared,
            steps: Steps::new(shared),
            centre: Centre::default(),
            moves: Vec::new(),
            growing: None,
            heeds_limits: true,
            trees: FxHashMap::default(),
            decisions: Vec::new(),
            place: None,
            dead: Vec::new(),
            received: FxHashMap::default(),
            purged: FxHashMap::default(),
            begun: Marks::default(),
            reached: Marks::default(),
            answers: Marks::default(),
            news: Marks::default(),
        }
    }

    /// Turns to another centre, and forgets all closures and moves.
    pub(super) fn enter(&mut self, centre: Centre) {
        self.centre = centre;
        self.growing = None;
        self.moves.clear();
        self.decisions.clear();
        [&mut self.trees, &mut self.received, &mut self.purged]
            .into_iter()
            .for_each(FxHashMap::clear);
    }

    pub(super) fn closure(&mut self, row: &Row, slot: usize) -> Closure {
        let root = *self.trees.entry((row[members(slot)], row[inbox(slot)])).or_insert_with(|| {
            self.decisions.push(Decision::Open);
            self.decisions.len() as u32 - 1
        });
        let mut place = root;
        loop {
            match self.decisions[place as usize] {
                Decision::Open => break,
                Decision::IsNews { message, receiver, next } => {
                    place = next + u32::from(self.is_news(row, (slot, receiver as usize), message));
                }
                Decision::Known(ref closure) => return closure.clone(),
            }
        }
        self.place = Some(root);
        let closure = self.close(row, slot);
        if let Some(leaf) = self.place.take() {
            self.decisions[leaf as usize] = Decision::Known(closure.clone());
        }
        closure
    }

    /// Returns the steps of a local state within a set-state, each with its lasting effect.
    pub(super) fn steps_with_effects(&mut self, row: &Row, local: Number) -> Vec<(Step, Effect)> {
        let slot = self.shared.slot_of(local);
        let mut steps = Vec::new();
        let centre = self.begin();
        self.steps.list(local, self.shared.messages.get(row[inbox(slot)]), centre, &mut steps);
        steps.into_iter().map(|step| (step, self.effect(row, slot, &step))).collect()
    }

    pub(super) fn is_silent(&self, effect: Effect) -> bool {
        effect.centre == self.centre && effect.news == EMPTY && !self.shared.is_coupled
    }

    /// Whether a message seems to have no effect any more on any of these local states.
    pub(super) fn is_dead(&mut self, locals: Number, message: Number) -> bool {
        if !self.shared.shortcuts.drops_messages {
            return false;
        }
        if self.dead.len() <= locals as usize {
            self.dead.resize(locals as usize + 1, Vec::new());
        }
        let known = &mut self.dead[locals as usize];
        let place =
            known.binary_search_by_key(&message, |(known, _)| *known).unwrap_or_else(|place| {
                // Asks about all, so that what has to be verified does not depend on their order.
                let alive = self
                    .shared
                    .locals
                    .get(locals)
                    .iter()
                    .filter(|local| !self.steps.is_dead(**local, message));
                known.insert(place, (message, alive.count() == 0));
                place
            });
        known[place].1
    }

    /// Returns a history without what concerns only the last event.
    pub(super) fn begun(&mut self, history: Number) -> Number {
        self.begun.get(history).unwrap_or_else(|| {
            let space = self.shared.space;
            let begun = space.machine.begin_event(&space.history(history));
            let begun = begun.map_or(history, |begun| space.number_of_history(begun, None));
            self.begun.set(history, begun);
            begun
        })
    }

    /// Forgets the answers about another set-state, and returns the centre in which steps are recorded.
    fn begin(&mut self) -> Centre {
        self.answers.clear();
        self.news.clear();
        match self.shared.shortcuts.forgets_at_once {
            true => self.centre,
            false => Centre { history: self.begun(self.centre.history), ..self.centre },
        }
    }

    fn close(&mut self, row: &Row, slot: usize) -> Closure {
        let shared = self.shared;
        let centre = self.begin();
        let mail = shared.messages.get(row[inbox(slot)]);
        let mut locals = shared.locals.get(row[members(slot)]).to_vec();
        self.reached.clear();
        locals.iter().for_each(|local| self.reached.set(*local, 0));
        let (mut steps, mut loud) = (Vec::with_capacity(32), Vec::with_capacity(64));
        let mut done = 0;
        while let Some(&local) = locals.get(done) {
            done += 1;
            let distance = self.reached.get(local).unwrap_or(0);
            if distance >= MOST_STEPS.into() || locals.len() > MOST_MEMBERS {
                self.growing = Some(slot);
                break;
            }
            if self.heeds_limits && shared.watch.stopped().is_some() {
                self.place = None;
                break;
            }
            self.steps.list(local, mail, centre, &mut steps);
            for step in &steps {
                let effect = self.effect(row, slot, step);
                if effect.centre != step.centre {
                    loud.push((
                        Effect { centre: step.centre, news: EMPTY, is_passing: true },
                        step.after,
                    ));
                }
                if !self.is_silent(effect) {
                    loud.push((effect, step.after));
                } else if self.reached.get(step.after).is_none() {
                    self.reached.set(step.after, distance + 1);
                    locals.push(step.after);
                }
            }
        }
        Closure { members: shared.locals.number(locals), moves: self.add_moves(slot, loud) }
    }

    fn add_moves(&mut self, slot: usize, mut loud: Vec<(Effect, Number)>) -> Range<u32> {
        let Shared { space, locals, messages, is_coupled, .. } = self.shared;
        let begin = self.moves.len();
        loud.sort_unstable();
        for group in
            loud.chunk_by(|one, other| if *is_coupled { one == other } else { one.0 == other.0 })
        {
            let effect = group[0].0;
            let targets = group.iter().map(|(_, target)| *target);
            let may_lose_nothing = effect.centre == self.centre
                && effect.news != EMPTY
                && targets.clone().any(|target| self.reached.get(target).is_some());
            self.moves.push(Move {
                slot,
                effect,
                targets: locals.number(targets),
                may_lose_nothing,
            });
        }
        self.moves[begin..].sort_by_cached_key(|Move { effect, targets, .. }| {
            let history = space.tables.histories.hash(effect.centre.history) as u64;
            let counters = space.tables.counters.item(effect.centre.counters).1 as u64;
            history ^ counters ^ messages.facts(effect.news).hash ^ locals.facts(*targets).hash
        });
        begin as u32..self.moves.len() as u32
    }

    #[inline]
    fn effect(&mut self, row: &Row, slot: usize, step: &Step) -> Effect {
        let mut centre = step.centre;
        if self.shared.shortcuts.forgets_at_once {
            centre.history = self.begun(centre.history);
        }
        let news =
            self.news.get(step.sent).unwrap_or_else(|| self.learn_news(row, slot, step.sent));
        Effect { centre, news, is_passing: false }
    }

    fn learn_news(&mut self, row: &Row, slot: usize, sent: Number) -> Number {
        let messages = &self.shared.messages;
        let all = messages.get(sent);
        let news: smallvec::SmallVec<Number, 8> =
            all.iter().copied().filter(|message| self.ask(row, slot, *message)).collect();
        let news = match news.len() {
            0 => EMPTY,
            count if count == all.len() => sent,
            _ => messages.number(news),
        };
        self.news.set(sent, news);
        news
    }

    /// Returns whether a message is news, and follows this answer in the decision tree.
    fn ask(&mut self, row: &Row, slot: usize, message: Number) -> bool {
        if let Some(known) = self.answers.get(message) {
            return known == 1;
        }
        let receiver = self.shared.space.tables.message_facts(message).to;
        let is_news = self.is_news(row, (slot, receiver), message);
        self.answers.set(message, is_news.into());
        if let Some(place) = self.place {
            let next = match self.decisions[place as usize] {
                Decision::IsNews { next, .. } => next,
                _ => {
                    let next = self.decisions.len() as u32;
                    self.decisions.extend([Decision::Open, Decision::Open]);
                    self.decisions[place as usize] =
                        Decision::IsNews { message, receiver: receiver as u32, next };
                    next
                }
            };
            self.place = Some(next + u32::from(is_news));
        }
        is_news
    }

    #[inline]
    fn is_news(&mut self, row: &Row, (sender, receiver): (usize, usize), message: Number) -> bool {
        !self.shared.messages.contains(row[inbox(receiver)], message)
            && (sender == receiver || !self.is_dead(row[members(receiver)], message))
    }
}
