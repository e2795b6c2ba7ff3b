//! The rule for firm verdicts: a verdict is firm only if nothing that was ignored or assumed can have decided it.
//!
//! `fields`, `errors` and `objects` list the other readings of a history, and [`Guesses::why_inconclusive`] checks the
//! whole history again under them. It never looks at a core, whose size depends on the time for the explanation.

mod errors;
mod fields;
mod guess;
mod objects;

pub use self::guess::Judged;
use self::guess::{Guess, Weight};
use crate::{History, Inconclusive, Notice};

/// Number of other readings up to which every combination is tried. Each combination costs a check of the history,
/// so beyond this number, only all readings together are tried.
const MOST_COMBINED: usize = 3;

/// Number of readings that a report offers if each of them alone reverses the verdict. More would not be read.
const MOST_OFFERED: usize = 2;

/// Checks a history, and says whether it is free of violations. Returns `None` at a limit.
pub type Check<'a> = &'a dyn Fn(History) -> Option<bool>;

/// The guesses on which a verdict may rest.
pub struct Guesses<'a> {
    judged: Judged<'a>,
    all: Vec<Guess<'a>>,
}

impl std::fmt::Debug for Guesses<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries(self.all.iter().map(|guess| &guess.reading)).finish()
    }
}

impl<'a> Guesses<'a> {
    /// Lists the guesses whose other reading could reverse this verdict.
    #[must_use]
    pub fn of(judged: Judged<'a>) -> Guesses<'a> {
        let all = [errors::guesses(judged), fields::guesses(judged), objects::guesses(judged)];
        Guesses { judged, all: all.into_iter().flatten().collect() }
    }

    /// Whether the verdict rests on no guess.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Returns the reason why the verdict is not firm. A reading that cannot be checked counts against the verdict.
    #[must_use]
    pub fn why_inconclusive(&self, check: Check<'_>) -> Option<Inconclusive> {
        let open = Vec::from_iter(self.all.iter().filter(|one| one.weight != Weight::Convention));
        let objection = |chosen: &[&Guess<'_>]| self.objection(chosen, check);
        let alone = open.chunks(1).filter_map(objection).take(MOST_OFFERED);
        let mut message = Vec::from_iter(alone).join(". Also, ");
        if message.is_empty() {
            // Readings that question a pass only add demands, so all of them together cover each combination.
            let most = if self.judged.holds { 1 } else { MOST_COMBINED };
            let mut sizes = (2..=open.len()).filter(|size| *size <= most || *size == open.len());
            message = sizes.find_map(|size| first_combination(&open, size, &[], &objection))?;
        }
        Some(Inconclusive { name: "ambiguous", message })
    }

    /// Names the other readings that leave a verdict firm, but that the user should know.
    #[must_use]
    pub fn notices(&self, check: Check<'_>) -> Vec<Notice> {
        let history = self.judged.history;
        let notice = |guess: &Guess<'_>| {
            let Guess { reading, advice, place, .. } = guess;
            let message = match guess.weight {
                Weight::Convention => self.objection(&[guess], check)?,
                Weight::Likely => {
                    format!("a violation remains if {reading}, but it may be another one; {advice}")
                }
                Weight::Open => return None,
            };
            let file = history.file_of(*place).unwrap_or_default().to_owned();
            Some(Notice { message, file, line: history.operations.get(*place)?.line, count: 1 })
        };
        self.all.iter().filter_map(notice).collect()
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
        let effect = match (self.judged.holds, holds) {
            (true, Some(Some(true))) | (false, Some(Some(false))) => return None,
            (true, Some(Some(false))) => "there is a violation",
            (false, Some(Some(true))) => "a violation disappears",
            (true, None) => "a violation may be hidden",
            (false, None) => "a violation may disappear",
            (_, Some(None)) => "a limit has left open whether the verdict changes",
        };
        let readings = Vec::from_iter(chosen.iter().map(|guess| &*guess.reading)).join(" and ");
        let advice = Vec::from_iter(chosen.iter().map(|guess| &*guess.advice)).join("; and ");
        Some(format!("{effect} if {readings}; {advice}"))
    }
}

/// Adds `count` of `items` to `chosen` in every way, until `test` returns something.
fn first_combination<T: Copy, R>(
    items: &[T],
    count: usize,
    chosen: &[T],
    test: &impl Fn(&[T]) -> Option<R>,
) -> Option<R> {
    if count == 0 {
        return test(chosen);
    }
    (0..=items.len().checked_sub(count)?).find_map(|next| {
        first_combination(&items[next + 1..], count - 1, &[chosen, &[items[next]]].concat(), test)
    })
}
