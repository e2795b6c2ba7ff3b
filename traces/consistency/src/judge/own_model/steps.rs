//! What a model has answered so far.

use std::collections::hash_map::Entry;
use std::task::Poll;

use history::{Names, Text};
use rustc_hash::FxHashMap;

use linearize::common::untyped_object::Question;

/// A question, and the next state if the step is possible.
pub(super) type Step = (Question, Option<u32>);

/// The states that a model has named, and the steps between them.
#[derive(Default)]
pub(super) struct Steps {
    names: Names,
    /// Each state as the model writes it. The first is the initial one.
    states: Vec<Text>,
    /// For each operation, the states before and after its first step. In a long history, most have no other.
    firsts: Vec<Option<(u32, Option<u32>)>>,
    others: FxHashMap<Question, Option<u32>>,
    /// The steps that were not yet asked for a second time.
    pub unrepeated: Vec<Step>,
}

impl Steps {
    pub fn new(initial: &str) -> Steps {
        let mut steps = Steps::default();
        steps.number(initial);
        steps
    }

    pub fn number(&mut self, state: &str) -> u32 {
        let text = self.names.intern(state);
        self.states.extend((text.index() == self.states.len()).then_some(text));
        text.index() as u32
    }

    pub fn state(&self, number: u32) -> &str {
        self.names.text(self.states[number as usize])
    }

    pub fn states(&self) -> usize {
        self.states.len()
    }

    pub fn next(&self, question: Question) -> Poll<Option<u32>> {
        match self.firsts.get(question.operation as usize).copied().flatten() {
            None => Poll::Pending,
            Some((state, next)) if state == question.state => Poll::Ready(next),
            Some(_) => self.others.get(&question).copied().map_or(Poll::Pending, Poll::Ready),
        }
    }

    /// Stores a step unless it is known, because a search may have used the first answer.
    pub fn add(&mut self, question: Question, next: Option<u32>) {
        let operation = question.operation as usize;
        self.firsts.resize(self.firsts.len().max(operation + 1), None);
        match &mut self.firsts[operation] {
            first @ None => *first = Some((question.state, next)),
            Some((state, _)) if *state == question.state => return,
            Some(_) => match self.others.entry(question) {
                Entry::Vacant(unknown) => _ = unknown.insert(next),
                Entry::Occupied(_) => return,
            },
        }
        self.unrepeated.push((question, next));
    }

    /// For each operation that was asked for, whether some state allows it.
    pub fn allowed(&self) -> FxHashMap<u32, bool> {
        let firsts = (0..).zip(&self.firsts).filter_map(|(one, first)| Some((one, (*first)?.1)));
        let others = self.others.iter().map(|(question, next)| (question.operation, *next));
        let mut allowed = FxHashMap::default();
        for (operation, next) in firsts.chain(others) {
            *allowed.entry(operation).or_default() |= next.is_some();
        }
        allowed
    }
}
