//! The depth-first search for an object in another process, where waiting for a step costs more than the step.
//!
//! The searches of many parts run side by side. Each goes on until it needs an unknown step, and then all ask together.
//! A search that gets on well also asks for a *chain*: the steps that it will try next if none of them is refused.
//!
//! A search tries operations in the order of their returns. If a part turns out to be hard, a second search joins it that
//! tries them in the order of their calls, because either can take many times as long as the other.
//!
//! Such an object says nothing about its operations, so three rules prune by the steps alone:
//!
//! - Of equal operations that can be taken, only the one that returns first is tried.
//! - A pending operation is not taken if it leaves the state as it is.
//! - An operation does not follow a pending one if it leads to the same state without it.

use std::task::Poll;

use rustc_hash::FxHashSet;

use super::late_returns::Relaxed;
use super::{Choice, NONE, Position, Search};
use crate::common::budget::{Budget, Reason};
use crate::common::history::{Entry, PENDING};
use crate::common::outcome::Outcome;
use crate::common::untyped_object::{Question, Remote, Untyped};

/// Number of parts that are searched side by side. Their questions fill a batch, and more would only take memory.
const MOST_SEARCHES: usize = 512;

/// Number of steps that a search asks for at once, of which it may need only the first.
const MOST_ASKED: usize = 16;

/// Maximum number of steps in a chain. All steps after a refused one are asked in vain, so longer chains gain little.
const LONGEST_CHAIN: u32 = 64;

/// Number of steps after which a search gives way, so that a hard part does not hide the violation in an easy one.
const TURN: u32 = 1024;

/// Number of steps for each operation after which a part gets its second search. An easy part needs a few.
const HARD_STEPS: usize = 32;

/// One search for the order of a part.
struct Attempt<'a> {
    part: usize,
    search: Search<'a>,
    is_by_call: bool,
    /// Number of steps after which the second search begins; `None` if that has happened.
    patience: Option<usize>,
}

/// Passes the index and the outcome of each part to `tell`, up to the first violation or limit.
pub(crate) fn search(
    object: &dyn Untyped,
    remote: &dyn Remote,
    history: &[Entry<u32>],
    parts: &[Vec<u32>],
    budget: &Budget<'_>,
    tell: &mut dyn FnMut(usize, Outcome),
) {
    let mut relaxed = Relaxed::new(history, parts);
    let mut waiting = 0..parts.len();
    let mut running = Vec::new();
    let mut chooser =
        Chooser { remote, wanted: Vec::new(), candidates: Vec::new(), seen: FxHashSet::default() };
    let attempt = |relaxed: &Relaxed<'_>, part: usize, is_by_call: bool| Attempt {
        part,
        search: Search::new(object, &relaxed.history, &parts[part]),
        is_by_call,
        patience: (!is_by_call).then(|| HARD_STEPS * parts[part].len()),
    };
    while !running.is_empty() || !waiting.is_empty() {
        let starting = waiting.by_ref().take(MOST_SEARCHES.saturating_sub(running.len()));
        running.extend(starting.map(|part| attempt(&relaxed, part, false)));
        let mut index = 0;
        while let Some(own) = running.get_mut(index) {
            let part = own.part;
            match chooser.take_turn(own, budget) {
                Poll::Pending => {
                    let is_hard = own.patience.take_if(|left| *left == 0).is_some();
                    running.extend(is_hard.then(|| attempt(&relaxed, part, true)));
                    index += 1;
                }
                Poll::Ready(Outcome::Linearizable(order)) => {
                    running.retain(|other| other.part != part);
                    match relaxed.complete(object, &parts[part], order) {
                        Some(order) => tell(part, Outcome::Linearizable(order)),
                        None => running.push(attempt(&relaxed, part, false)),
                    }
                }
                Poll::Ready(last) => return tell(part, last),
            }
        }
        if let Some(first) = running.first()
            && let Err(reason) = chooser.ask(budget)
        {
            return tell(first.part, Outcome::Unknown(reason));
        }
    }
}

/// Chooses the next operation of a search from the steps that are known.
struct Chooser<'a> {
    remote: &'a dyn Remote,
    /// The steps for which searches wait.
    wanted: Vec<Question>,
    candidates: Vec<u32>,
    seen: FxHashSet<u32>,
}

impl Chooser<'_> {
    fn take_turn(&mut self, attempt: &mut Attempt<'_>, budget: &Budget<'_>) -> Poll<Outcome> {
        let Attempt { search, is_by_call, patience, .. } = attempt;
        let (mut steps, before) = (0, search.farthest);
        search.advance(&mut budget.allowance(u64::MAX), |search, at| {
            steps += 1;
            let ahead = (search.farthest - before).saturating_mul(2).min(LONGEST_CHAIN);
            if steps > TURN {
                return Poll::Pending;
            }
            *patience = patience.map(|left| left.saturating_sub(1));
            self.find_candidates(search, at, *is_by_call);
            self.next(search, at, ahead)
        })
    }

    fn ask(&mut self, budget: &Budget<'_>) -> Result<(), Reason> {
        budget.check_limits()?;
        self.remote.ask(self.wanted.drain(..).as_slice(), budget)
    }

    /// Like [`Search::next`], but has no result yet if it needs an unknown step. It then asks `ahead` steps more.
    fn next(&mut self, search: &Search<'_>, at: Position, ahead: u32) -> Poll<Option<Choice>> {
        let is_pending = |operation: u32| search.end[operation as usize] == PENDING;
        let before_pending = search.stack.last().filter(|last| is_pending(last.operation));
        let mut first_unknown = None;
        let enough = self.wanted.len() + MOST_ASKED + ahead as usize;
        for index in 0..self.candidates.len() {
            let candidate = self.candidates[index];
            // Pending operations are rarely needed while one that returns is left to try.
            if self.wanted.len() >= enough
                || first_unknown.is_some_and(|first| is_pending(candidate) && !is_pending(first))
            {
                break;
            }
            let operation = search.operations[candidate as usize];
            let next = self.step(at.state, operation);
            if next.is_pending() && first_unknown.is_none() && self.remote.has_chains() {
                self.wanted.extend(chain(search, at, candidate).take(ahead as usize));
            }
            let is_idle = is_pending(candidate) && next == Poll::Ready(Some(at.state));
            if is_idle || next == Poll::Ready(None) {
                continue;
            }
            let directly =
                before_pending.map_or(Poll::Ready(None), |last| self.step(last.state, operation));
            match (next, directly) {
                (Poll::Pending, _) | (_, Poll::Pending) => {
                    _ = first_unknown.get_or_insert(candidate)
                }
                _ if next == directly => {}
                _ if first_unknown.is_some() => break,
                (Poll::Ready(next), _) => {
                    let choice = |after| Choice { operation: candidate, after, forced: false };
                    return Poll::Ready(next.map(choice));
                }
            }
        }
        if first_unknown.is_some() { Poll::Pending } else { Poll::Ready(None) }
    }

    fn step(&mut self, state: u32, operation: u32) -> Poll<Option<u32>> {
        let answer = self.remote.known(Question { state, operation });
        self.wanted.extend(answer.is_pending().then_some(Question { state, operation }));
        answer
    }

    /// Lists the operations that are left to try, in the order of their returns or calls. Pending ones come last.
    fn find_candidates(&mut self, search: &Search<'_>, at: Position, is_by_call: bool) {
        let by_end = |operation: u32| (search.end[operation as usize], operation);
        let rank = |operation: u32| match by_end(operation) {
            (end, _) if is_by_call && end != PENDING => (0, operation),
            rank => rank,
        };
        let deadline = search.end[search.by_end[at.first as usize] as usize];
        self.candidates.clear();
        let mut operation = search.calls.first();
        while operation != NONE && search.call[operation as usize] <= deadline {
            self.candidates.push(operation);
            operation = search.calls.after(operation);
        }
        self.candidates.sort_by_key(|&operation| by_end(operation));
        self.seen.clear();
        self.candidates.retain(|&operation| {
            self.seen.insert(search.operations[operation as usize])
                && Some(rank(operation)) > at.tried.map(rank)
        });
        if is_by_call {
            self.candidates.sort_by_key(|&operation| rank(operation));
        }
    }
}

/// Returns the operations after `candidate` in the order of their returns, which real time always allows.
fn chain(search: &Search<'_>, at: Position, candidate: u32) -> impl Iterator<Item = Question> {
    let later = search.by_end[at.first as usize..search.complete].iter();
    let left = later.filter(move |&&one| one != candidate && !search.is_taken[one as usize]);
    left.map(|&one| Question {
        state: Question::CHAINED,
        operation: search.operations[one as usize],
    })
}
