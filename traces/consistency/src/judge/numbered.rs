//! Runs the engines on a translated recording, and returns their results in terms of the recorded operations.

use std::time::{Duration, Instant};

use history::{History, Outcome};
use linearize::common::renumber_consecutively::ConsecutiveNumbers;
use linearize::common::sorting::sort_by_time;
use linearize::{
    Attention, Contradiction, Core, Entry, Level, LevelVerdict, Limits, RequiredOrder, Untyped,
    Verdict, check_untyped, core_untyped, level_untyped, verify_sequential_untyped, verify_untyped,
};
use rustc_hash::FxHashSet;

use super::restore_ignored_operations::with_silent_operations;
use super::{Answer, JudgeOptions, Judgement, Misuse, holds, key, unjudged, verification};

/// A recording in the form that engines use: without the type of the object, and with a number in place of each
/// operation.
pub(super) struct Numbered<'a> {
    pub(super) history: &'a History,
    pub(super) object: &'a dyn Untyped,
    pub(super) entries: Vec<Entry<u32>>,
    /// For each operation in `entries`, the index of the recorded operation in the history.
    places: &'a [u32],
    /// For each operation in `entries`, the process that called it.
    pub(super) processes: Vec<u32>,
}

impl<'a> Numbered<'a> {
    pub(super) fn new(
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
    pub(super) fn decide(&self, options: &JudgeOptions<'_>) -> Result<Judgement, Misuse> {
        let mut judgement = match options.level {
            _ if self.history.why_inconclusive.is_some() => {
                unjudged(Answer::Weakened, self.history, self.entries.len(), options.level)
            }
            Level::Linearizable => self.linearizability(options),
            _ => self.weaker_level(options)?,
        };
        if self.history.is_weakened() && holds(&judgement) {
            judgement.answer = Answer::Weakened;
        }
        Ok(judgement)
    }

    fn linearizability(&self, options: &JudgeOptions<'_>) -> Judgement {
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
        Judgement {
            answer,
            engines: report.engines().map(|engine| engine.name()).collect(),
            keys: report.is_by_key.then(|| self.keys()),
            operations: self.entries.len(),
            elapsed: report.elapsed,
            level: options.level,
            weaker: Vec::new(),
            contradiction,
        }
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
    pub(super) fn core(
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
        let answer = self.answer(level, limits, attention);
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
            contradiction: None,
        })
    }

    /// Judges the recording by one level below linearizability. Returns `None` if the level is not defined for its object.
    pub(super) fn answer(
        &self,
        level: Level,
        limits: &Limits,
        attention: &Attention,
    ) -> Option<Answer> {
        let Numbered { object, entries, processes, .. } = self;
        let began = Instant::now();
        Some(match level_untyped(level, *object, entries, processes, limits, attention) {
            LevelVerdict::Yes(Some(order)) => {
                let objection =
                    verification::objection((limits, began.elapsed()), attention, |goes_on| {
                        verify_sequential_untyped(*object, entries, processes, &order, goes_on)
                    });
                match objection {
                    None => {
                        let order = with_silent_operations(
                            *object,
                            entries,
                            processes,
                            vec![order],
                            RequiredOrder::Sessions,
                        );
                        Answer::Kept(order.first().map(|order| self.in_history(order)))
                    }
                    Some(answer) => answer,
                }
            }
            LevelVerdict::Yes(None) => Answer::Kept(None),
            LevelVerdict::No(operations) => Answer::Broken(self.in_history(&operations)),
            LevelVerdict::Unknown(reason) => Answer::Unknown(reason),
            LevelVerdict::Undefined => return None,
        })
    }

    /// Converts indices in `entries` to indices in the recorded history.
    pub(super) fn in_history(&self, entries: &[u32]) -> Vec<u32> {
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
