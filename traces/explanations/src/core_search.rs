//! Finds the reason for a violation after the verdict is known, so that the caller can choose the time for it.

use std::time::{Duration, Instant};

use consistency::judge::{
    Answer, Judge, JudgeOptions, Judgement, Sources, first_violation, has_failed, is_of_register,
};
use history::History;
use linearize::{Contradiction, Core, Engine};

use crate::short_reason::{Describe, Narrator, ShortReason};

/// Largest number of operations on a register that are explained one by one. With more, the steps of
/// the argument no longer fit on a screen.
const MOST_OF_REGISTER: usize = 8;

/// Largest number of operations on other objects that are explained one by one. The number is larger than for
/// registers, because one sentence can say less about these objects.
const MOST_OF_OTHERS: usize = 20;

/// Share of the time for shrinking a core that an engine has named. That nearly always ends the work.
const SHARE_OF_NAMED_CORE: f64 = 0.9;

/// Share of the remaining time for each further step, so that the steps after it get some too.
const SHARE_OF_STEP: f64 = 0.7;

/// If the recording is not linearizable, makes the core as small as `options.core_time` allows. If the core is still
/// too large to be read, returns a reason of one sentence.
///
/// `object` and `history` must be those of the verdict.
pub fn explain(
    judgement: &mut Judgement,
    object: &dyn Judge,
    history: &History,
    options: &JudgeOptions<'_>,
    describe: Describe,
) -> Option<ShortReason> {
    let (Answer::NotLinearizable(core), Some(contradiction)) =
        (&mut judgement.answer, &judgement.contradiction)
    else {
        return None;
    };
    let search = ReasonSearch { object, history, options, began: Instant::now() };
    // The engines that search name only the operation at which they have stopped. From there, the first
    // violation is quick to find and leads to better suspects. The other engines name a whole core.
    let searching = [Engine::Frontier, Engine::DepthFirst].map(Engine::name);
    let was_searched = contradiction.suspects.len() <= 1
        && judgement.engines.iter().any(|name| searching.contains(name));
    let mut first = None;
    if !was_searched {
        search.improve(core, contradiction, SHARE_OF_NAMED_CORE);
    }
    if was_searched || is_large(history, core) {
        first =
            first_violation(object, history, contradiction, search.share(SHARE_OF_STEP), options);
        match first.and_then(|first| up_to(history, contradiction, first)) {
            Some(narrower) => search.improve(core, &narrower, SHARE_OF_STEP),
            None if was_searched => search.improve(core, contradiction, SHARE_OF_STEP),
            None => {}
        }
    }
    if !is_large(history, core) {
        return None;
    }
    let reason = Narrator { history, describe }.reason(core, first, &contradiction.suspects)?;
    Some(reason.with_anomaly(history, core))
}

/// Says in one sentence why a recording is violated, for which [`explain`] has returned no reason. `None` without a
/// violation, and if no operations show it.
pub fn summary(
    judgement: &Judgement,
    history: &History,
    describe: Describe,
) -> Option<ShortReason> {
    match &judgement.answer {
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
