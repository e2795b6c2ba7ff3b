//! The trait that objects implement, and the [`Judge`] that is made of it. Only the translation is compiled for each
//! object.

use std::time::{Duration, Instant};

use history::{Function, History};
use linearize::{Contradiction, Core, Level, Object, Typed};

use super::{
    Answer, Judge, JudgeOptions, Judgement, KeyStates, Misuse, Numbered, Numbers, StateWords,
    Translated, Weaker, object_states, unjudged, weaker_levels,
};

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
        Translator::of::<T>().judge(history, options)
    }

    fn decide(&self, history: &History, options: &JudgeOptions<'_>) -> Result<Judgement, Misuse> {
        Translator::of::<T>().decide(history, options)
    }

    fn core(
        &self,
        history: &History,
        contradiction: &Contradiction,
        options: &JudgeOptions<'_>,
    ) -> Option<Core> {
        Translator::of::<T>().core(history, contradiction, options)
    }

    fn weaker(&self, history: &History, options: &JudgeOptions<'_>) -> Vec<(Level, Weaker)> {
        Translator::of::<T>().weaker(history, options)
    }

    fn states(&self, history: &History, orders: &[Vec<u32>]) -> Option<KeyStates> {
        let mut numbers = Numbers::default();
        let Translated { object, entries, places } =
            T::translate_with(history, &mut numbers).ok()?;
        let words = StateWords::new(history, &numbers);
        let mut state = object.initial();
        let initial = T::describe_state(&state, &words)?;
        object_states::along(history, orders, &places, initial, &mut |unused| {
            let fits = |entry: &usize| object.step(&state, &entries[*entry].operation).is_some();
            let next = if unused.len() == 1 { 0 } else { unused.iter().position(fits)? };
            object.apply(&mut state, &entries[unused.remove(next)].operation).then_some(())?;
            T::describe_state(&state, &words)
        })
    }
}

/// Work on a translated recording, which lives only as long as the call.
type Work<'a> = &'a mut dyn FnMut(&Numbered<'_>);

/// Translates a recording for one object, and passes it to some work.
struct Translator(fn(&History, Work<'_>) -> Result<(), Misuse>);

impl Translator {
    fn of<T: Recorded>() -> Translator {
        Translator(|history, work| {
            let Translated { object, entries, places } = T::translate(history)?;
            let (typed, entries) = Typed::from_owned(&object, entries);
            work(&Numbered::new(&typed, entries, &places, history));
            Ok(())
        })
    }

    fn with<R>(&self, history: &History, work: impl Fn(&Numbered<'_>) -> R) -> Result<R, Misuse> {
        let mut result = None;
        (self.0)(history, &mut |recorded| result = Some(work(recorded)))?;
        Ok(result.expect("a translation that succeeds calls its work"))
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
        self.with(history, |recorded| {
            let mut judgement = recorded.decide(options)?;
            if let Some(contradiction) = &judgement.contradiction {
                let core = recorded.core(contradiction, within(options.core_time), options);
                judgement.answer = Answer::NotLinearizable(core);
                judgement.weaker =
                    weaker_levels::weaker(recorded, within(options.weaker_time), options);
            }
            Ok(judgement)
        })?
    }

    fn decide(&self, history: &History, options: &JudgeOptions<'_>) -> Result<Judgement, Misuse> {
        if let Some(reason) = options.stops(history) {
            return Ok(unjudged(
                Answer::Unknown(reason),
                history,
                history.operations.len(),
                options.level,
            ));
        }
        self.with(history, |recorded| recorded.decide(options))?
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
        self.with(history, |recorded| recorded.core(contradiction, left(), options)).ok()
    }

    fn weaker(&self, history: &History, options: &JudgeOptions<'_>) -> Vec<(Level, Weaker)> {
        if let Some(reason) = options.stops(history) {
            return vec![(Level::Sequential, Weaker::Unknown(reason))];
        }
        let began = Instant::now();
        let left = || options.weaker_time.saturating_sub(began.elapsed());
        self.with(history, |recorded| weaker_levels::weaker(recorded, left(), options))
            .unwrap_or_default()
    }
}
