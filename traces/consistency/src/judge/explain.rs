//! Finds the reason for a violation after the verdict is known, so that the caller can choose the time for it.

use std::time::{Duration, Instant};

use history::History;

use super::short_reason::{Describe, Narrator, ShortReason};
use super::sources::{Sources, is_of_register};
use super::{Answer, Decision, Judge, JudgeOptions, first_violation, has_failed};
use linearize::{Contradiction, Core, Engine};

/// Largest number of operations on a register that are explained one by one.
const MOST_OF_REGISTER: usize = 8;

/// Largest number of operations on other objects that are explained one by one. The number is larger than for
/// registers, because one sentence can say less about these objects.
const MOST_OF_OTHERS: usize = 20;

impl Decision {
    /// If the recording is not linearizable, makes the core as small as `options.core_time` allows. If the core is
    /// still too large to be read, also finds a [`reason`](Decision::reason) of one sentence.
    ///
    /// `object` and `history` must be those of the verdict.
    pub fn explain(
        &mut self,
        object: &dyn Judge,
        history: &History,
        options: &JudgeOptions<'_>,
        describe: Describe,
    ) {
        let (Answer::NotLinearizable(core), Some(contradiction)) =
            (&mut self.judgement.answer, &self.contradiction)
        else {
            return;
        };
        let search = ReasonSearch { object, history, options, began: Instant::now() };
        // The engines that search name only the operation at which they have stopped. From there, the first
        // violation is quick to find and leads to better suspects. The other engines name a whole core.
        let searching = [Engine::Frontier, Engine::DepthFirst].map(Engine::name);
        let was_searched = contradiction.suspects.len() <= 1
            && self.judgement.engines.iter().any(|name| searching.contains(name));
        let mut first = None;
        if !was_searched {
            search.improve(core, contradiction, 0.9);
        }
        if was_searched || is_large(history, core) {
            first =
                first_violation::find(object, history, contradiction, search.share(0.7), options);
            match first.and_then(|first| up_to(history, contradiction, first)) {
                Some(narrower) => search.improve(core, &narrower, 0.7),
                None if was_searched => search.improve(core, contradiction, 0.7),
                None => {}
            }
        }
        if is_large(history, core) {
            let reason =
                Narrator { history, describe }.reason(core, first, &contradiction.suspects);
            self.reason = reason.map(|reason| reason.with_anomaly(history, core));
        }
    }

    /// Returns the reason for a violation in one sentence, whatever the size of its core. `None` without a violation,
    /// and if no operations show it.
    pub fn summary(&self, history: &History, describe: Describe) -> Option<ShortReason> {
        match &self.judgement.answer {
            _ if self.reason.is_some() => self.reason.clone(),
            Answer::NotLinearizable(core) if !is_large(history, core) => {
                ShortReason::of_few(history, (&core.operations, core.is_minimal), describe)
                    .map(|reason| reason.with_anomaly(history, core))
            }
            Answer::NotLinearizable(Core { operations, .. }) | Answer::Broken(operations) => {
                ShortReason::naming(history, operations, describe)
            }
            _ => None,
        }
    }

    /// If the recording is not linearizable, judges the weaker levels within `options.weaker_time`.
    pub fn judge_weaker(
        &mut self,
        object: &dyn Judge,
        history: &History,
        options: &JudgeOptions<'_>,
    ) {
        if self.contradiction.is_some() {
            self.judgement.weaker = object.weaker(history, options);
        }
    }
}

/// The search for a reason, whose steps share `options.core_time`.
struct ReasonSearch<'a> {
    object: &'a dyn Judge,
    history: &'a History,
    options: &'a JudgeOptions<'a>,
    began: Instant,
}

impl ReasonSearch<'_> {
    /// Returns a part of the time that is left.
    fn share(&self, part: f64) -> Duration {
        let left = self.options.core_time.saturating_sub(self.began.elapsed());
        Duration::try_from_secs_f64(left.as_secs_f64() * part).unwrap_or(left)
    }

    /// Looks for a core of `contradiction` in a part of the time that is left. Replaces `core` by it, unless the
    /// search was too short to find a smaller one.
    fn improve(&self, core: &mut Core, contradiction: &Contradiction, part: f64) {
        let options = JudgeOptions { core_time: self.share(part), ..*self.options };
        if let Some(found) = self.object.core(self.history, contradiction, &options)
            && (found.is_minimal || found.operations.len() < core.operations.len())
        {
            *core = found;
        }
    }
}

/// Narrows a contradiction to the operations that were called before `first` returned, which is the first
/// operation that cannot be explained. Returns `None` if these operations may not contradict each other.
fn up_to(history: &History, contradiction: &Contradiction, first: u32) -> Option<Contradiction> {
    let last = &history.operations[first as usize];
    // Engines do not see most failed operations, and see each element of a set as a part of its own.
    if !contradiction.members.contains(&first) || has_failed(last) {
        return None;
    }
    let is_called = |place: &u32| history.operations[*place as usize].call <= last.end();
    let members: Vec<u32> = contradiction.members.iter().copied().filter(is_called).collect();
    let stale = Sources::of(history, first).and_then(|sources| sources.contradicting());
    let suspects = stale.unwrap_or_default().into_iter().chain([first]).collect();
    Some(Contradiction { members, suspects })
}

/// Whether a core has too many operations to be read one by one.
fn is_large(history: &History, core: &Core) -> bool {
    let mut operations = core.operations.iter().map(|&place| &history.operations[place as usize]);
    let most = if operations.all(is_of_register) { MOST_OF_REGISTER } else { MOST_OF_OTHERS };
    core.operations.len() > most
}
