//! Connects objects with the rest of the program: translates a recording into operations of an object, has an
//! engine judge these operations, and returns the verdict in terms of the recorded operations.
//!
//! Objects implement [`Recorded`]. The rest of the program uses [`Judge`], which has no type parameters.

mod anomalies;
mod choose_object;
mod differences;
mod explain;
mod firm_verdicts;
mod first_violation;
mod initial_values;
mod object_states;
#[doc(hidden)]
pub mod own_model;
mod restore_ignored_operations;
mod short_reason;
mod sources;
mod translate;
mod vacuous_verdicts;
mod verification;
mod weaker_levels;

use std::time::{Duration, Instant};

use history::{Function, History, Outcome};
use rustc_hash::FxHashSet;

use linearize::common::budget::Budget;
use linearize::common::renumber_consecutively::ConsecutiveNumbers;
use linearize::common::sorting::sort_by_time;
use linearize::{
    Attention, Contradiction, Core, Entry, Level, Limits, Object, Reason, RequiredOrder, Typed,
    Untyped, Verdict, check_untyped, core_untyped, verify_untyped,
};

pub use choose_object::{Refusal, as_transactions, decide_as, fitting, judge_as};
#[doc(hidden)]
pub use firm_verdicts::{firmly, is_explained};
pub use initial_values::FirstValues;
pub use object_states::{KeyStates, StateChange, StateWords, states_of_key};
use restore_ignored_operations::with_silent_operations;
pub use short_reason::{Describe, Row, ShortReason};
pub use translate::{Misuse, Numbers, Translated, Wrong};
pub use translate::{found_by, written_by};
pub use translate::{has_failed, has_found_nothing, has_result, key, operations, operations_with};
pub(crate) use translate::{has_get_and_set, without_expectation};
pub use vacuous_verdicts::{Evidence, Unproved};
pub use weaker_levels::Weaker;

/// Minimum time to look for an explanation of a violation, even if the verdict has used up the time limit.
const LEAST_EXPLANATION_TIME: Duration = Duration::from_millis(300);

/// An object by which recordings can be judged, because it can translate recorded operations into its own
/// operations.
pub trait Recorded: Object + Sized + 'static {
    /// Name of the object on the command line.
    const NAME: &'static str;
    /// Description of the object in a few words, for users.
    const SUMMARY: &'static str;
    /// Functions that clients may call.
    const FUNCTIONS: &'static [Function];
    /// Names of functions that only this object has. In a recording, each of these functions is a
    /// [`Function::Other`].
    const NAMED_FUNCTIONS: &'static [&'static str] = &[];
    /// Whether the judge assumes that the object is nil at first if a recording in Quorate's own format states
    /// no initial value. Otherwise the judge assumes 0, unless the recording shows that the object was nil.
    const IS_ABSENT_AT_FIRST: bool = false;

    /// Creates the object for a recording, and translates the recorded operations into operations of this
    /// object. The object can also contain facts about the recording, such as the initial value.
    fn translate(history: &History) -> Result<Translated<Self>, Misuse>;

    /// Like [`translate`](Recorded::translate), and leaves the numbers that stand for values in `numbers`, so that
    /// [`describe_state`](Recorded::describe_state) can name the values.
    fn translate_with(
        history: &History,
        _numbers: &mut Numbers,
    ) -> Result<Translated<Self>, Misuse> {
        Self::translate(history)
    }

    /// Describes a state in a few words, for the explorer. `None` if the object has no words for its states.
    fn describe_state(_state: &Self::State, _words: &StateWords<'_>) -> Option<String> {
        None
    }
}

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

    /// Like [`judge`](Judge::judge), but returns as soon as the verdict is known. [`Decision::explain`] and
    /// [`Decision::judge_weaker`] do the rest.
    fn decide(&self, history: &History, options: &JudgeOptions<'_>) -> Result<Decision, Misuse> {
        self.judge(history, options).map(Decision::from)
    }

    /// Finds a core among operations that contradict each other, within `options.core_time`. The operations are
    /// given as indices in the history. Returns `None` if [`decide`](Judge::decide) already finds the core.
    fn core(&self, _: &History, _: &Contradiction, _options: &JudgeOptions<'_>) -> Option<Core> {
        None
    }

    /// Judges the levels below linearizability within `options.weaker_time`, for [`Judgement::weaker`].
    fn weaker(&self, _: &History, _options: &JudgeOptions<'_>) -> Vec<(Level, Weaker)> {
        Vec::new()
    }

    /// Executes the operations on one key in an order that explains them, and describes the state before and after
    /// each. `orders` are those of [`Answer::Linearizable`]. Returns `None` if the object has no words for its states.
    fn states(&self, _: &History, _orders: &[Vec<u32>]) -> Option<KeyStates> {
        None
    }
}

/// A verdict whose explanation can follow later.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Decision {
    /// The verdict. Until [`explain`](Decision::explain) is called, the core of a violation has all operations that
    /// returned in the violated part of the recording.
    pub judgement: Judgement,
    /// The reason for a violation in one sentence, if its core is too large to be read.
    pub reason: Option<ShortReason>,
    /// The violation as the engine has found it, with indices in the history.
    contradiction: Option<Contradiction>,
}

impl From<Judgement> for Decision {
    fn from(judgement: Judgement) -> Decision {
        Decision { judgement, reason: None, contradiction: None }
    }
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
    #[doc(hidden)]
    pub fn is_explained(&self) -> Option<bool> {
        match self {
            Answer::Linearizable(_) | Answer::Kept(_) | Answer::Weakened => Some(true),
            Answer::NotLinearizable(_) | Answer::Broken(_) => Some(false),
            Answer::Unknown(_) | Answer::Contradictory(_) => None,
        }
    }
}

/// Turns a [`Recorded`] type into a [`Judge`].
#[derive(Debug)]
pub struct Of<T>(std::marker::PhantomData<fn() -> T>);

impl<T> Of<T> {
    /// Creates the judge, which has no state.
    pub const fn new() -> Of<T> {
        Of(std::marker::PhantomData)
    }
}

impl<T> Default for Of<T> {
    fn default() -> Self {
        Of::new()
    }
}

impl<T: Recorded> Judge for Of<T> {
    fn name(&self) -> &'static str {
        T::NAME
    }

    fn summary(&self) -> &'static str {
        T::SUMMARY
    }

    fn functions(&self) -> &'static [Function] {
        T::FUNCTIONS
    }

    fn named_functions(&self) -> &'static [&'static str] {
        T::NAMED_FUNCTIONS
    }

    fn is_absent_at_first(&self) -> bool {
        T::IS_ABSENT_AT_FIRST
    }

    fn judge(&self, history: &History, options: &JudgeOptions<'_>) -> Result<Judgement, Misuse> {
        let began = Instant::now();
        // Returns the time for an explanation: `usual`, or the rest of the time limit if that is shorter. The
        // rest counts as at least `LEAST_EXPLANATION_TIME`.
        let within = |usual: Duration| {
            let left =
                |most: Duration| most.saturating_sub(began.elapsed()).max(LEAST_EXPLANATION_TIME);
            options.limits.time.map_or(usual, |most| usual.min(left(most)))
        };
        numbered::<T, _>(history, |recorded| {
            let Decision { mut judgement, contradiction, .. } = recorded.decide(options)?;
            if let Some(contradiction) = contradiction {
                let core = recorded.core(&contradiction, within(options.core_time), options);
                judgement.answer = Answer::NotLinearizable(core);
                judgement.weaker =
                    weaker_levels::weaker(recorded, within(options.weaker_time), options);
            }
            Ok(judgement)
        })?
    }

    fn decide(&self, history: &History, options: &JudgeOptions<'_>) -> Result<Decision, Misuse> {
        if let Some(reason) = options.stops(history) {
            return Ok(unjudged(
                Answer::Unknown(reason),
                history,
                history.operations.len(),
                options.level,
            ));
        }
        numbered::<T, _>(history, |recorded| recorded.decide(options))?
    }

    fn core(
        &self,
        history: &History,
        contradiction: &Contradiction,
        options: &JudgeOptions<'_>,
    ) -> Option<Core> {
        if options.stops(history).is_some() {
            return None;
        }
        let began = Instant::now();
        let left = || options.core_time.saturating_sub(began.elapsed());
        numbered::<T, _>(history, |recorded| recorded.core(contradiction, left(), options)).ok()
    }

    fn weaker(&self, history: &History, options: &JudgeOptions<'_>) -> Vec<(Level, Weaker)> {
        if let Some(reason) = options.stops(history) {
            return vec![(Level::Sequential, Weaker::Unknown(reason))];
        }
        let began = Instant::now();
        let left = || options.weaker_time.saturating_sub(began.elapsed());
        let levels = |recorded: &Numbered<'_>| weaker_levels::weaker(recorded, left(), options);
        numbered::<T, _>(history, levels).unwrap_or_default()
    }

    fn states(&self, history: &History, orders: &[Vec<u32>]) -> Option<KeyStates> {
        object_states::execute::<T>(history, orders)
    }
}

/// Translates a recording for the object `T`, and passes it to `work`.
fn numbered<T: Recorded, R>(
    history: &History,
    work: impl FnOnce(&Numbered<'_>) -> R,
) -> Result<R, Misuse> {
    let Translated { object, entries, places } = T::translate(history)?;
    let (typed, entries) = Typed::from_owned(&object, entries);
    Ok(work(&Numbered::new(&typed, entries, &places, history)))
}

/// Returns a decision for which no engine has run.
fn unjudged(answer: Answer, history: &History, operations: usize, level: Level) -> Decision {
    Decision::from(Judgement {
        answer,
        engines: Vec::new(),
        keys: Some(history.keys().max(1)),
        operations,
        elapsed: Duration::ZERO,
        level,
        weaker: Vec::new(),
    })
}

/// Whether the recording keeps the level that was judged.
fn holds(judgement: &Judgement) -> bool {
    matches!(judgement.answer, Answer::Linearizable(_) | Answer::Kept(_))
}

/// A recording in the form that engines use: without the type of the object, and with a number in place of each
/// operation.
struct Numbered<'a> {
    history: &'a History,
    object: &'a dyn Untyped,
    entries: Vec<Entry<u32>>,
    /// For each operation in `entries`, the index of the recorded operation in the history.
    places: &'a [u32],
    /// For each operation in `entries`, the process that called it.
    processes: Vec<u32>,
}

impl<'a> Numbered<'a> {
    fn new(
        object: &'a dyn Untyped,
        entries: Vec<Entry<u32>>,
        places: &'a [u32],
        history: &'a History,
    ) -> Numbered<'a> {
        let process = |&place: &u32| history.operations[place as usize].process;
        Numbered {
            history,
            object,
            entries,
            places,
            processes: places.iter().map(process).collect(),
        }
    }

    /// Judges the recording by the level in `options`.
    fn decide(&self, options: &JudgeOptions<'_>) -> Result<Decision, Misuse> {
        let mut decision = match options.level {
            _ if self.history.why_inconclusive.is_some() => {
                unjudged(Answer::Weakened, self.history, self.entries.len(), options.level)
            }
            Level::Linearizable => self.linearizability(options),
            _ => Decision::from(self.weaker_level(options)?),
        };
        if self.history.is_weakened() && holds(&decision.judgement) {
            decision.judgement.answer = Answer::Weakened;
        }
        Ok(decision)
    }

    fn linearizability(&self, options: &JudgeOptions<'_>) -> Decision {
        let JudgeOptions { limits, attention, .. } = *options;
        let report = check_untyped(self.object, &self.entries, &self.processes, limits, attention);
        let mut contradiction = None;
        let answer = match &report.verdict {
            Verdict::Unknown(reason) => Answer::Unknown(*reason),
            Verdict::Linearizable(orders) => {
                let objection =
                    verification::objection((limits, report.elapsed), attention, |goes_on| {
                        verify_untyped(self.object, &self.entries, orders, goes_on)
                    });
                objection.unwrap_or_else(|| self.linearizable(orders))
            }
            Verdict::NotLinearizable(Contradiction { members, suspects }) => {
                let (members, suspects) = (self.in_history(members), self.in_history(suspects));
                let of = |place: &u32| &self.history.operations[*place as usize];
                let mut operations = members.clone();
                operations.retain(|place| of(place).outcome != Outcome::Pending);
                sort_by_time(&mut operations, |place| (of(place).call, *place));
                operations.dedup();
                contradiction = Some(Contradiction { members, suspects });
                Answer::NotLinearizable(Core {
                    operations,
                    is_minimal: false,
                    is_by_element: false,
                })
            }
        };
        let judgement = Judgement {
            answer,
            engines: report.engines().map(|engine| engine.name()).collect(),
            keys: report.is_by_key.then(|| self.keys()),
            operations: self.entries.len(),
            elapsed: report.elapsed,
            level: options.level,
            weaker: Vec::new(),
        };
        Decision { judgement, reason: None, contradiction }
    }

    /// Counts the keys. An engine can have judged more parts, such as one for each element of a set.
    fn keys(&self) -> usize {
        let mut keys = ConsecutiveNumbers::new(self.history.names.keys() + 1);
        for &place in self.places {
            keys.of(key(&self.history.operations[place as usize]));
        }
        keys.len() as usize
    }

    /// Finds the core of a contradiction whose operations are given as indices in the history.
    fn core(
        &self,
        contradiction: &Contradiction,
        time: Duration,
        options: &JudgeOptions<'_>,
    ) -> Core {
        let limits = Limits { time: Some(time), ..options.limits.clone() };
        let (entries, processes) = (&self.entries, &self.processes);
        let attention = options.attention;
        let Contradiction { members, suspects } = contradiction;
        let own = Contradiction {
            members: self.in_entries(members),
            suspects: self.in_entries(suspects),
        };
        let mut core = core_untyped(self.object, entries, processes, &own, &limits, attention);
        // Lists each recorded operation only once, although some were translated into several operations. An
        // example is an operation that drains a queue, which becomes one operation for each element.
        let mut seen = FxHashSet::default();
        core.operations = self.in_history(&core.operations);
        core.operations.retain(|&place| seen.insert(place));
        core
    }

    fn weaker_level(&self, options: &JudgeOptions<'_>) -> Result<Judgement, Misuse> {
        let JudgeOptions { level, limits, attention, .. } = *options;
        let began = Instant::now();
        let answer = weaker_levels::answer(level, self, limits, attention);
        let answer = answer.ok_or_else(|| Misuse {
            operation: None,
            problem: format!(
                "{} is defined only for reads and writes of whole values, not for this object",
                level.name()
            ),
        })?;
        Ok(Judgement {
            answer,
            engines: vec![if level == Level::Sequential { "sequential" } else { "sessions" }],
            keys: None,
            operations: self.entries.len(),
            elapsed: began.elapsed(),
            level,
            weaker: Vec::new(),
        })
    }

    /// Converts indices in `entries` to indices in the recorded history.
    fn in_history(&self, entries: &[u32]) -> Vec<u32> {
        entries.iter().map(|&entry| self.places[entry as usize]).collect()
    }

    /// Converts indices in the recorded history to the indices of all their operations in `entries`.
    fn in_entries(&self, places: &[u32]) -> Vec<u32> {
        let mut is_wanted = vec![false; self.history.operations.len()];
        places.iter().for_each(|&place| is_wanted[place as usize] = true);
        let all = 0..self.entries.len() as u32;
        all.filter(|&entry| is_wanted[self.places[entry as usize] as usize]).collect()
    }

    /// Completes verified orders, and converts them to indices in the history.
    fn linearizable(&self, orders: &[Vec<u32>]) -> Answer {
        let Numbered { object, entries, processes, .. } = self;
        let orders = with_silent_operations(
            *object,
            entries,
            processes,
            orders.to_vec(),
            RequiredOrder::Time,
        );
        let mut is_ordered = vec![false; entries.len()];
        orders.iter().flatten().for_each(|&entry| is_ordered[entry as usize] = true);
        let missing = (0..entries.len()).find(|&e| !is_ordered[e] && !entries[e].is_pending());
        if let Some(missing) = missing {
            return Answer::Contradictory(format!(
                "operation {missing} returned, but is missing in the order"
            ));
        }
        Answer::Linearizable(orders.iter().map(|order| self.in_history(order)).collect())
    }
}
