//! Connects objects with the rest of the program: translates a recording into operations of an object, has an
//! engine judge these operations, and returns the verdict in terms of the recorded operations.
//!
//! Objects implement [`Recorded`]. The rest of the program uses [`Judge`], which has no type parameters.

mod choose_object;
mod firm_verdicts;
mod first_violation;
mod initial_values;
mod numbered;
mod object_states;
pub mod own_model;
mod recorded;
mod restore_ignored_operations;
mod sources;
mod translate;
mod vacuous_verdicts;
mod verification;
mod weaker_levels;

use std::time::Duration;

use history::{Function, History};
use linearize::common::budget::Budget;
use linearize::{Attention, Contradiction, Core, Level, Limits, Reason};

pub use choose_object::{Refusal, as_transactions, decide_as, fitting};
pub use firm_verdicts::{firmly, is_explained, judge_as};
pub use first_violation::first_violation;
pub use initial_values::FirstValues;
use numbered::Numbered;
pub use object_states::{KeyStates, StateChange, StateWords, states_of_key};
pub use recorded::{Of, Recorded};
pub use sources::{Sources, is_of_register};
pub use translate::{Misuse, Numbers, Translated, Wrong};
pub use translate::{found_by, written_by};
pub use translate::{has_failed, has_found_nothing, has_result, key, operations, operations_with};
pub(crate) use translate::{has_get_and_set, without_expectation};
pub use vacuous_verdicts::{Evidence, Unproved};
pub use weaker_levels::Weaker;

/// A [`Recorded`] object behind an interface without type parameters, so that one list can have all objects.
pub trait Judge: Sync {
    /// Name of the object on the command line.
    fn name(&self) -> &'static str;
    /// Description of the object in a few words, for users.
    fn summary(&self) -> &'static str;
    /// Functions that clients may call.
    fn functions(&self) -> &'static [Function];
    /// Names of functions that only this object has, in addition to [`functions`](Judge::functions).
    fn named_functions(&self) -> &'static [&'static str];
    /// Whether the judge assumes that the object is nil at first if a recording in Quorate's own format states
    /// no initial value; see [`Recorded::IS_ABSENT_AT_FIRST`].
    fn is_absent_at_first(&self) -> bool;
    /// Judges whether a recording keeps a consistency level, and explains the verdict.
    fn judge(&self, history: &History, options: &JudgeOptions<'_>) -> Result<Judgement, Misuse>;

    /// Like [`judge`](Judge::judge), but returns as soon as the verdict is known. The core of a violation then has all
    /// operations that returned in the violated part of the recording.
    fn decide(&self, history: &History, options: &JudgeOptions<'_>) -> Result<Judgement, Misuse>;

    /// Finds a core among operations that contradict each other, within `options.core_time`. The operations are
    /// given as indices in the history. Returns `None` if a limit was reached first.
    fn core(
        &self,
        history: &History,
        contradiction: &Contradiction,
        options: &JudgeOptions<'_>,
    ) -> Option<Core>;

    /// Judges the levels below linearizability within `options.weaker_time`, for [`Judgement::weaker`].
    fn weaker(&self, history: &History, options: &JudgeOptions<'_>) -> Vec<(Level, Weaker)>;

    /// Executes the operations on one key in an order that explains them, and describes the state before and after
    /// each. `orders` are those of [`Answer::Linearizable`]. Returns `None` if the object has no words for its states.
    fn states(&self, history: &History, orders: &[Vec<u32>]) -> Option<KeyStates>;
}

/// Options for judging a recording.
#[derive(Clone, Copy, Debug)]
pub struct JudgeOptions<'a> {
    /// The consistency level to judge.
    pub level: Level,
    /// Limits for the verdict.
    pub limits: &'a Limits,
    /// Maximum time to look for a few operations that explain a violation.
    pub core_time: Duration,
    /// Maximum time to find out which weaker levels are kept by a recording that is not linearizable.
    pub weaker_time: Duration,
    /// Shared with the thread that waits for the verdict: a flag to interrupt the work, and counters of
    /// progress.
    pub attention: &'a Attention,
}

impl JudgeOptions<'_> {
    /// Returns the limit that forbids translating a large recording, which cannot be stopped halfway.
    fn stops(&self, history: &History) -> Option<Reason> {
        let budget = Budget::new(self.limits, Some(&self.attention.interrupt));
        budget.check_before(0..history.operations.len()).err()
    }
}

/// The verdict on a recording. Operations are given as indices in [`History::operations`](history::History).
#[derive(Clone, Debug)]
pub struct Judgement {
    /// The verdict itself, such as an order of the operations or a violation.
    pub answer: Answer,
    /// Names of the engines that reached the verdict.
    pub engines: Vec<&'static str>,
    /// Number of keys, or `None` if keys were not judged separately.
    pub keys: Option<usize>,
    /// Number of operations that were judged, including pending ones.
    pub operations: usize,
    /// Time that the verdict took.
    pub elapsed: Duration,
    /// The consistency level that was judged.
    pub level: Level,
    /// The weaker levels that are defined for the object, the strongest first, each with its verdict. Empty
    /// unless the recording was judged not linearizable.
    pub weaker: Vec<(Level, Weaker)>,
    /// A violation of linearizability as the engine has found it, from which [`Judge::core`] starts.
    pub contradiction: Option<Contradiction>,
}

impl Judgement {
    /// Replaces the verdict by an answer that decides nothing, and drops all that belonged to the verdict.
    #[must_use]
    pub fn withdrawn(self, answer: Answer) -> Judgement {
        Judgement { answer, weaker: Vec::new(), contradiction: None, ..self }
    }

    /// If the recording is not linearizable, judges the weaker levels within `options.weaker_time`. `object` and
    /// `history` must be those of the verdict.
    pub fn judge_weaker(
        &mut self,
        object: &dyn Judge,
        history: &History,
        options: &JudgeOptions<'_>,
    ) {
        if self.contradiction.is_some() {
            self.weaker = object.weaker(history, options);
        }
    }
}

/// The verdict on a recording, with its reason.
#[derive(Clone, Debug)]
pub enum Answer {
    /// The recording is linearizable. Holds an order of the operations for each part that was judged
    /// separately, such as a key. All orders were verified.
    Linearizable(Vec<Vec<u32>>),
    /// The recording is not linearizable: no valid order has all operations of this core, whatever the other
    /// operations did.
    NotLinearizable(Core),
    /// The recording keeps the level that was judged, which is weaker than linearizability. If the level is
    /// sequential consistency, this variant holds an order of the operations.
    Kept(Option<Vec<u32>>),
    /// The recording violates the level that was judged, which is weaker than linearizability. Holds a few
    /// operations that show the violation, or none if only a search through all possible orders shows it.
    Broken(Vec<u32>),
    /// A limit was reached before there was a verdict.
    Unknown(Reason),
    /// The recording keeps the level that was judged, but this proves nothing about the recorded system. Either
    /// some recorded writes were replaced by weaker operations, which allow more orders than the writes did,
    /// see [`History::is_weakened`](history::History::is_weakened); or no write was acknowledged, see
    /// [`Evidence`]; or the meaning of the recording is in doubt. [`Unproved`] says which.
    Weakened,
    /// An engine returned an order that is not valid, because the engine has a bug. Holds a description of the
    /// mistake in the order.
    Contradictory(String),
}

impl Answer {
    /// Whether the recording is free of violations, if that was decided. It need not prove anything.
    pub fn is_explained(&self) -> Option<bool> {
        match self {
            Answer::Linearizable(_) | Answer::Kept(_) | Answer::Weakened => Some(true),
            Answer::NotLinearizable(_) | Answer::Broken(_) => Some(false),
            Answer::Unknown(_) | Answer::Contradictory(_) => None,
        }
    }
}

/// Returns a judgement for which no engine has run.
fn unjudged(answer: Answer, history: &History, operations: usize, level: Level) -> Judgement {
    Judgement {
        answer,
        engines: Vec::new(),
        keys: Some(history.keys().max(1)),
        operations,
        elapsed: Duration::ZERO,
        level,
        weaker: Vec::new(),
        contradiction: None,
    }
}

/// Whether the recording keeps the level that was judged.
fn holds(judgement: &Judgement) -> bool {
    matches!(judgement.answer, Answer::Linearizable(_) | Answer::Kept(_))
}
