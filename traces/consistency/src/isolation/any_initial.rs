//! Judges a history whose registers may have begun with any values.
//!
//! The first attempt takes the most likely values. An anomaly can only vanish if a register began with another value
//! that its transactions have read: these are its *excuses*. Each further attempt takes values that excuse all
//! anomalies so far. If there are no such values, the level is broken.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use history::{History, Key, Operation, Outcome, StepKind, Value};
use rustc_hash::FxHashMap;

use super::finding::{Anomaly, Finding};
use super::inference::Chosen;
use super::level::{Isolation, Level, Timing};
use super::options::Options;
use super::report::{IsolationReport, Undecided, Verdict};
use super::verdicts::{Attempt, STEPS_WITHOUT_TIME_LIMIT, judge_from};
use super::words::Words;
use linearize::common::budget::Budget;
use linearize::{Limits, Reason};

/// Steps for all levels together that were not asked for, and for each search of a further attempt. That is a hundredth
/// of what the verdict may take.
const STEPS: u64 = 30_000_000;

/// Largest number of registers whose likely value is replaced. Bounds the depth of the recursion.
const MOST_CHOSEN: usize = 1000;

/// The attempts so far, each with other initial values.
struct Search<'a> {
    history: &'a History,
    options: &'a Options,
    interrupt: &'a AtomicBool,
    began: Instant,
    /// Time after `began` at which further attempts have to end.
    until: Option<Duration>,
    first: Attempt,
    further: Vec<(Chosen, IsolationReport)>,
    first_writers: OnceCell<FirstWriters<'a>>,
}

pub(super) fn judge(
    history: &History,
    options: &Options,
    interrupt: &AtomicBool,
) -> IsolationReport {
    let began = Instant::now();
    let first = judge_from(history, options, &Chosen::new(), interrupt);
    let mut search = Search {
        history,
        options,
        interrupt,
        began,
        until: None,
        first,
        further: Vec::new(),
        first_writers: OnceCell::new(),
    };
    let mut report = search.first.report.clone();
    let is_small = search.first.is_small;
    let mut settle = |levels: &mut dyn Iterator<Item = Level>, limits: Limits| {
        search.until = limits.time.map(|time| time.saturating_add(began.elapsed()));
        let budget = Budget::new(&limits, Some(interrupt));
        let verdict = |level| {
            (
                level,
                search
                    .verdict(level, &budget)
                    .unwrap_or_else(|why| Verdict::Unknown(Undecided::Limit(why))),
            )
        };
        levels.map(verdict).collect::<Vec<_>>()
    };
    let steps = options.limits.time.is_none().then_some(STEPS_WITHOUT_TIME_LIMIT);
    let asked = options.level.possible_for(history);
    let mut settled = settle(&mut [asked].into_iter(), options.limits_since(began, steps, None));
    let steps = options.time_for_others.is_none().then_some(STEPS);
    let time =
        if is_small { options.time_for_others } else { Some(options.time_after(began.elapsed())) };
    settled.extend(settle(
        &mut Level::all().rev().filter(|level| Level::strongest_for(history).implies(*level)),
        options.limits_since(began, steps, time),
    ));
    for (level, verdict) in &mut report.verdicts {
        let decides = |(other, found): &&(Level, Verdict)| match found {
            Verdict::Kept => other.implies(*level),
            Verdict::Broken => level.implies(*other),
            Verdict::Unknown(_) => false,
        };
        let without_clock = if *verdict == Verdict::Broken {
            Verdict::Unknown(Undecided::NoClock)
        } else {
            *verdict
        };
        let own = settled.iter().find(|(other, _)| other == level);
        *verdict = settled.iter().find(decides).or(own).map_or(without_clock, |(_, found)| *found);
    }
    if let Some(keeping) = search.reports().find(|one| one.verdict(options.level) == Verdict::Kept)
    {
        (report.order, report.proved_by_reads) = (keeping.order.clone(), keeping.proved_by_reads);
    }
    IsolationReport { findings: search.findings(&report), elapsed: began.elapsed(), ..report }
}

/// For each key, the committed writer that returned first: of one process, or of all.
type FirstWriters<'a> = FxHashMap<(Key, Option<u32>), &'a Operation>;

fn first_writers(history: &History) -> FirstWriters<'_> {
    let mut all = FirstWriters::default();
    for writer in history.operations.iter().filter(|one| matches!(one.outcome, Outcome::Ok { .. }))
    {
        for step in history.steps(writer).unwrap_or_default().iter().filter(|step| step.is_change())
        {
            for process in [None, Some(writer.process)] {
                let first = all.entry((step.key, process)).or_insert(writer);
                *first = std::cmp::min_by_key(*first, writer, |one| one.end());
            }
        }
    }
    all
}

impl Search<'_> {
    fn reports(&self) -> impl Iterator<Item = &IsolationReport> {
        [&self.first.report].into_iter().chain(self.further.iter().map(|(_, report)| report))
    }

    fn initial(&self, key: Key, chosen: &Chosen) -> Value {
        *chosen.get(&key).unwrap_or(&self.first.initial[key.index()])
    }

    fn verdict(&mut self, level: Level, budget: &Budget<'_>) -> Result<Verdict, Reason> {
        if self.reports().any(|report| report.verdict(level) == Verdict::Kept) {
            return Ok(Verdict::Kept);
        }
        let (mut needed, mut chosen, mut report) =
            (Vec::new(), Chosen::new(), self.first.report.clone());
        while report.verdict(level) == Verdict::Broken {
            let anomalies = report.findings.iter().filter(|finding| level.implies(finding.level));
            for excuses in anomalies.map(|finding| self.excuses(finding, level, &chosen)) {
                if excuses.is_empty() {
                    return Ok(Verdict::Broken);
                }
                needed.push(excuses);
            }
            chosen.clear();
            if !self.choose(&needed, &mut chosen, budget)? {
                break;
            }
            report = self.attempt(&chosen, budget)?;
        }
        Ok(report.verdict(level))
    }

    fn attempt(&mut self, chosen: &Chosen, budget: &Budget<'_>) -> Result<IsolationReport, Reason> {
        if let Some((_, report)) = self.further.iter().find(|(other, _)| other == chosen) {
            return Ok(report.clone());
        }
        let time = self.until.map(|until| until.saturating_sub(self.began.elapsed()));
        let limits = self.options.limits_since(self.began, Some(STEPS + self.first.steps), time);
        let options = Options { limits, ..self.options.clone() };
        let Attempt { report, steps, .. } =
            judge_from(self.history, &options, chosen, self.interrupt);
        self.further.push((chosen.clone(), report.clone()));
        // The next choice notices a limit, and this result is not lost.
        let _ = budget.spend(steps);
        Ok(report)
    }

    /// Extends `chosen` until it has one excuse of each list. Returns whether this is possible.
    fn choose(
        &self,
        needed: &[Vec<(Key, Value)>],
        chosen: &mut Chosen,
        budget: &Budget<'_>,
    ) -> Result<bool, Reason> {
        budget.spend(needed.iter().map(|excuses| excuses.len() as u64).sum())?;
        let unmet = needed.iter().filter(|excuses| {
            excuses.iter().all(|(key, value)| self.initial(*key, chosen) != *value)
        });
        let open = unmet.map(|excuses| {
            Vec::from_iter(excuses.iter().filter(|(key, _)| !chosen.contains_key(key)))
        });
        let Some(fewest) = open.min_by_key(Vec::len) else { return Ok(true) };
        if chosen.len() == MOST_CHOSEN {
            return Err(Reason::Steps);
        }
        for &(key, value) in fewest {
            chosen.insert(key, value);
            if self.choose(needed, chosen, budget)? {
                return Ok(true);
            }
            chosen.remove(&key);
        }
        Ok(false)
    }

    /// Returns the initial values of which `level` needs at least one, because of a finding under `chosen`.
    fn excuses(&self, finding: &Finding, level: Level, chosen: &Chosen) -> Vec<(Key, Value)> {
        let mut excuses = Vec::new();
        for transaction in
            finding.transactions.iter().map(|place| &self.history.operations[*place as usize])
        {
            for step in self.history.steps(transaction).unwrap_or_default() {
                let excuse = (step.key, step.value());
                let is_open = self.first.is_open[step.key.index()]
                    && self.initial(step.key, chosen) != step.value();
                let helps = match step.kind {
                    StepKind::Read if is_open && finding.keys.contains(&step.key) => {
                        !self.is_overwritten(step.key, transaction, level)
                    }
                    // Reads of this value may be the only proof that it was committed, or of an assumed order.
                    StepKind::Write if is_open => {
                        transaction.outcome == Outcome::Pending
                            || !self.options.assumptions.is_empty()
                    }
                    _ => false,
                };
                if helps && !excuses.contains(&excuse) {
                    excuses.push(excuse);
                }
            }
        }
        excuses
    }

    /// Whether the timing of `level` hides the initial value of a key from a reader.
    fn is_overwritten(&self, key: Key, reader: &Operation, level: Level) -> bool {
        let process = (level.timing == Timing::Sessions).then_some(reader.process);
        let first =
            || self.first_writers.get_or_init(|| first_writers(self.history)).get(&(key, process));
        level.isolation >= Isolation::ReadAtomic
            && level.timing > Timing::Any
            && first().is_some_and(|writer| writer.precedes(reader))
    }

    /// Returns a sentence about the initial values on which an example rests, if it does.
    fn premise(&self, example: &Finding) -> Option<String> {
        let (words, chosen) = (Words(self.history), &Chosen::new());
        let began = |key: &Key| {
            format!(
                "{} began with {}",
                words.named_key(*key),
                words.value(self.initial(*key, chosen))
            )
        };
        let open: BTreeSet<Key> =
            self.excuses(example, example.level, chosen).into_iter().map(|(key, _)| key).collect();
        if !open.is_empty() {
            let all = open.iter().map(began).collect::<Vec<_>>().join(", and ");
            return Some(format!(
                "This example assumes that {all}. It may not be what happened, but all other initial values also \
                 break the level."
            ));
        }
        let reader =
            self.history.steps(&self.history.operations[*example.transactions.last()? as usize])?;
        let read =
            reader.iter().find(|step| step.kind == StepKind::Read && example.keys == [step.key])?;
        matches!(example.anomaly, Anomaly::GarbageRead | Anomaly::G1a | Anomaly::G1b).then(|| {
            format!(
                "This is no initial value, because another read needs that {}.",
                began(&read.key)
            )
        })
    }

    /// Returns the examples of the first attempt, for the levels that are broken with all initial values.
    fn findings(&self, settled: &IsolationReport) -> Vec<Finding> {
        let (all, mut findings) = (self.first.report.findings.iter(), Vec::<Finding>::new());
        for level in Level::distinct().filter(|level| settled.verdict(*level) == Verdict::Broken) {
            let mut examples: Vec<_> = all.clone().filter(|one| one.level == level).collect();
            if examples.is_empty() && !findings.iter().any(|known| level.implies(known.level)) {
                examples.extend(all.clone().find(|one| level.implies(one.level)));
            }
            for example in examples {
                let sentences =
                    example.sentences.iter().cloned().chain(self.premise(example)).collect();
                findings.push(Finding { level, sentences, ..example.clone() });
            }
        }

        findings
    }
}
