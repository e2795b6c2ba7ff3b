//! Makes servers with threads look deterministic. Their runtime breaks ties at random, and each of its choices is a real
//! execution, so a step is repeated until it has its first result. `sporadic.rs` sees to it that no failure is lost
//! in this way.
//!
//! That result may itself be a rare one, as when a busy machine has made the runtime preempt a thread. The usual result
//! then replaces it. A server with the rare one in its past is *stranded*: it takes no new step in that run.

use checker::fingerprint::Fingerprint;
use rustc_hash::{FxHashMap, FxHashSet};

use super::node::{Node, Step};
use super::session::{Session, Trouble};
use super::{Servers, sporadic};
use crate::adapter::input::Input;
use crate::threads::lock;

/// Limit on the repetitions of one step. A result with even odds is missed that often once in a billion times.
const MOST_ATTEMPTS: usize = 30;

/// Number of attempts that may fail in all, beyond one for each step.
const FREE_RETRIES: usize = 3_000;

/// Number of results in each of the two tables.
const MOST_RESULTS: usize = 400_000;

/// Number of results that may be replaced. Each cuts runs short, so servers that need more count as not deterministic.
const FREE_REPLACEMENTS: usize = 4;
/// Number of steps that allow one more replacement, because a longer check meets more rare results.
const STEPS_PER_REPLACEMENT: usize = 2_000;

const RARE_REMARK: &str = "a step had a rare result that did not come again, as when a thread is preempted; its server \
                           stood still for the rest of that run";

const REMARK: &str = "some steps were not deterministic, and were repeated until they gave their first result; another \
                      run, or a replay, may end differently";

/// What is known about the steps whose results depend on the order of threads.
#[derive(Default)]
pub(super) struct Ties {
    retries: usize,
    /// What the last steps have led to, newer and older. Live servers forget their answers much sooner.
    results: [FxHashMap<Fingerprint, Fingerprint>; 2],
    /// The states that replaced results have led to.
    rare: FxHashSet<Fingerprint>,
    /// The states that have replaced them. If one of these does not come again either, the servers change over time.
    confirmed: FxHashSet<Fingerprint>,
    /// Number of steps that have had their usual result.
    steps: usize,
    /// Number of attempts to replace a result.
    replacements: usize,
}

impl Ties {
    /// Returns the state that a step has to lead to. For a new step, that is the one which it has led to now.
    fn usual_result(&mut self, step: &Step) -> &mut Fingerprint {
        let key = sporadic::key(step);
        let [newer, older] = &mut self.results;
        if newer.len() >= MOST_RESULTS {
            *older = std::mem::take(newer);
        }
        newer.entry(key).or_insert(*older.get(&key).unwrap_or(&step.outcome.node.print))
    }

    /// Counts an attempt to replace a result, unless it is known not to be rare, or there have been too many.
    fn allows_replacement(&mut self, result: Fingerprint) -> bool {
        let most = FREE_REPLACEMENTS + self.steps / STEPS_PER_REPLACEMENT;
        let is_allowed = self.replacements < most && !self.confirmed.contains(&result);
        self.replacements += usize::from(is_allowed);
        is_allowed
    }

    fn replace(&mut self, rare: Fingerprint, usual: &Step) {
        let print = usual.outcome.node.print;
        *self.usual_result(usual) = print;
        self.rare.insert(rare);
        self.rare.remove(&print);
        self.confirmed.insert(print);
    }
}

impl Servers {
    pub(crate) fn has_ties(&self) -> bool {
        self.is_live && self.declaration.has_threads
    }

    /// Tries again while servers with threads leave a known path.
    pub(super) fn despite_ties<T>(
        &self,
        mut attempt: impl FnMut() -> Result<T, Trouble>,
    ) -> Result<T, Trouble> {
        let mut attempts = 0;
        loop {
            let trouble = match attempt() {
                Err(trouble @ (Trouble::Differs(_) | Trouble::Changed(_)))
                    if self.declaration.has_threads =>
                {
                    trouble
                }
                result => return result,
            };
            self.discard(&trouble);
            self.launcher.note(REMARK);
            let mut ties = lock(&self.ties);
            ties.retries += 1;
            attempts += 1;
            if attempts == MOST_ATTEMPTS || ties.retries > FREE_RETRIES + ties.steps {
                return Err(trouble);
            }
        }
    }

    /// Fails if this step of live servers with threads has had another result before.
    pub(super) fn expect_usual_result(&self, step: Step) -> Result<Step, Trouble> {
        if self.has_ties() {
            let mut ties = lock(&self.ties);
            if *ties.usual_result(&step) != step.outcome.node.print {
                return Err(Trouble::Changed(Box::new(step)));
            }
            ties.steps += 1;
        }
        Ok(step)
    }

    pub(super) fn is_stranded(&self, node: &Node) -> bool {
        self.has_ties() && {
            let rare = &lock(&self.ties).rare;
            !rare.is_empty() && node.past().any(|earlier| rare.contains(&earlier.print))
        }
    }

    /// Replaces the result that a session has failed to repeat, at or before `from`. Succeeds if `from` can be asked
    /// again, and gives the trouble back if no rare result explains it.
    pub(super) fn replace_rare_result(
        &self,
        trouble: Trouble,
        from: &Node,
        session: &mut Option<Session>,
    ) -> Result<(), Trouble> {
        let (rare, step) = match &trouble {
            Trouble::Differs(other) if self.has_ties() => {
                (other.step.outcome.node.print, other.step.clone())
            }
            Trouble::Changed(step) => (*lock(&self.ties).usual_result(step), Step::clone(step)),
            _ => return Err(trouble),
        };
        // Other threads may have met the same result, and only one of them has to pay for it.
        let _alone = lock(&self.replacing);
        if !self.is_stranded(from) {
            if !lock(&self.ties).allows_replacement(rare) {
                return Err(trouble);
            }
            let usual = match self.find_usual_result((&step.from, &step.input), session) {
                Ok(usual) => usual,
                Err(other @ (Trouble::Stopped | Trouble::Broken(_))) => return Err(other),
                Err(_) => return Err(trouble),
            };
            lock(&self.ties).replace(rare, &usual);
            lock(&self.known).steps.insert((usual.from, usual.input), usual.outcome);
        }
        if self.is_stranded(from) {
            self.launcher.note(RARE_REMARK);
            return Err(Trouble::Stranded);
        }
        Ok(())
    }

    /// Returns a result that a step has twice in this session, and also in a new process. A random number fails the
    /// first test, and a variable that outlives a server the second.
    fn find_usual_result(
        &self,
        step: (&Node, &Input),
        session: &mut Option<Session>,
    ) -> Result<Step, Trouble> {
        let mut seen = FxHashSet::default();
        let usual = self.despite_ties(|| {
            let taken = self.ask_once(session, step, self.launcher.patience)?;
            let is_new = seen.insert(taken.outcome.node.print);
            if is_new { Err(Trouble::Changed(Box::new(taken))) } else { Ok(taken) }
        })?;
        self.repeat_in_new_process(&usual.outcome.node.way())?;
        Ok(usual)
    }
}
