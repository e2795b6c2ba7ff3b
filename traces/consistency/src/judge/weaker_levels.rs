//! Judges recordings by the consistency levels below linearizability.

use std::time::{Duration, Instant};

use linearize::{Level, Limits, Reason, has_guarantees};

use super::{Answer, JudgeOptions, Numbered};

/// The verdict on a weaker level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weaker {
    /// The recording keeps the level.
    Kept,
    /// The recording violates the level.
    Broken,
    /// A limit was reached before there was a verdict.
    Unknown(Reason),
}

/// Judges a recording by every level below linearizability that is defined for its object. `time` is for all
/// levels together.
pub(super) fn weaker(
    recorded: &Numbered<'_>,
    time: Duration,
    options: &JudgeOptions<'_>,
) -> Vec<(Level, Weaker)> {
    let JudgeOptions { limits, attention, .. } = *options;
    let began = Instant::now();
    let mut known: Vec<(Level, Weaker)> = Vec::new();
    for (index, level) in Level::ALL.into_iter().enumerate().skip(1) {
        // The first level in `known` is sequential consistency. A recording that keeps sequential consistency
        // also keeps all session guarantees, if these are defined for the object.
        if known.first().is_some_and(|(_, weaker)| *weaker == Weaker::Kept) {
            if !has_guarantees(recorded.object, &recorded.entries) {
                break;
            }
            known.push((level, Weaker::Kept));
            continue;
        }
        // Sequential consistency gets half of the time, and the other levels share the rest.
        let levels_left = (Level::ALL.len() - index) as u32;
        let time = time.saturating_sub(began.elapsed()) / if index == 1 { 2 } else { levels_left };
        // Begins no level without time, because the engines prepare a large recording before they look at the clock.
        if let Some(reason) =
            options.stops(recorded.history).or(time.is_zero().then_some(Reason::Time))
        {
            let is_defined = index == 1 || has_guarantees(recorded.object, &recorded.entries);
            known.extend(is_defined.then_some((level, Weaker::Unknown(reason))));
            continue;
        }
        let limits = Limits { time: Some(time), ..limits.clone() };
        let weaker = match recorded.answer(level, &limits, attention) {
            None => continue,
            Some(Answer::Kept(_)) => Weaker::Kept,
            Some(Answer::Unknown(reason)) => Weaker::Unknown(reason),
            Some(_) => Weaker::Broken,
        };
        known.push((level, weaker));
    }
    // A recording with simplified writes cannot prove that it keeps a level.
    known.retain(|(_, weaker)| *weaker != Weaker::Kept || !recorded.history.is_weakened());
    known
}
