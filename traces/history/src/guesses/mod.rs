//! The rule for firm verdicts. A violation becomes unknown only if another reading, which the file supplies, explains the
//! whole history. A pass becomes unknown if another reading finds a violation, or if answers went unchecked.
//!
//! `errors`, `fields`, `arguments` and `objects` list the readings, and [`Guesses::why_inconclusive`] checks the whole
//! history again under them. It never looks at a core, whose size depends on the time for the explanation.

mod arguments;
mod errors;
mod fields;
mod guess;
mod objects;
mod usage;

use self::guess::Guess;
pub use self::guess::Judged;
use crate::{History, Inconclusive};

/// Number of readings that a report offers if each of them alone reverses the verdict. More would not be read.
const MOST_OFFERED: usize = 2;

/// Checks a history, and says whether it is free of violations. Returns `None` at a limit.
pub type Check<'a> = &'a dyn Fn(History) -> Option<bool>;

/// The guesses on which a verdict may rest.
pub struct Guesses<'a> {
    judged: Judged<'a>,
    all: Vec<Guess<'a>>,
}

impl<'a> Guesses<'a> {
    /// Lists the guesses whose other reading could reverse this verdict.
    #[must_use]
    pub fn of(judged: Judged<'a>) -> Guesses<'a> {
        let all = [errors::guesses(judged), fields::guesses(judged), objects::guesses(judged)];
        let mut all = Vec::from_iter(all.into_iter().flatten());
        all.retain(|guess| judged.holds || guess.change.is_some());
        Guesses { judged, all }
    }

    /// Whether the verdict rests on no guess.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Returns the reason why the verdict is not firm. A reading whose check reaches a limit counts against the verdict.
    #[must_use]
    pub fn why_inconclusive(&self, check: Check<'_>) -> Option<Inconclusive> {
        let alone = self.all.iter().filter_map(|guess| self.objection(&[guess], check));
        let mut message = Vec::from_iter(alone.take(MOST_OFFERED)).join(". Also, ");
        if message.is_empty() && !self.judged.holds {
            // One file can have two habits, such as a table and a namespace in its keys.
            let later = |index: usize| self.all[index + 1..].iter();
            let mut pairs = self
                .all
                .iter()
                .enumerate()
                .flat_map(|(index, one)| later(index).map(move |other| [one, other]));
            message = pairs.find_map(|pair| self.objection(&pair, check))?;
        }
        (!message.is_empty()).then_some(Inconclusive { name: "ambiguous", message })
    }

    /// Says what becomes of the verdict under the `chosen` readings. Returns `None` if it certainly stays.
    fn objection(&self, chosen: &[&Guess<'_>], check: Check<'_>) -> Option<String> {
        let changes: Option<Vec<_>> = chosen.iter().map(|guess| guess.change.as_ref()).collect();
        let holds = changes.map(|changes| {
            let mut other = self.judged.history.clone();
            other.conventions = self.judged.conventions;
            changes.iter().for_each(|change| change(&mut other));
            check(other)
        });
        let effect = match holds {
            Some(Some(holds)) if holds == self.judged.holds => return None,
            Some(Some(false)) => "there is a violation",
            Some(Some(true)) => "a violation disappears",
            Some(None) => "a limit has left open whether the verdict changes",
            None => "a violation may be hidden",
        };
        let readings = Vec::from_iter(chosen.iter().map(|guess| &*guess.reading)).join(" and ");
        let advice = Vec::from_iter(chosen.iter().map(|guess| &*guess.advice)).join("; and ");
        Some(format!("{effect} if {readings}; {advice}"))
    }
}
