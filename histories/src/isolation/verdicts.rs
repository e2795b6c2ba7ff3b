//! Finds the verdicts for all levels with as few searches as possible. A kept level settles all weaker ones, and a few
//! transactions that break one level are tried on all others.

use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use base::sort::SharedSort;
use traces::{History, Key};

use super::explanation::explain;
use super::finding::Finding;
use super::graph::Graph;
use super::inference::{Inferred, infer};
use super::level::Level;
use super::observed::{NONE, Observed};
use super::options::Options;
use super::replay::{Moment, explains};
use super::search::{Decision, decide};
use super::words::Words;
use crate::linearize::budget::Budget;
use crate::linearize::{Limits, Reason};

/// Steps of the search that each level gets at first: in any case, and for each transaction.
const STEPS_AT_FIRST: [u64; 2] = [10_000_000, 500];

/// Further steps for the level that was asked for, if there is no limit on time. They take about a minute.
const STEPS_WITHOUT_TIME_LIMIT: u64 = 3_000_000_000;

/// Steps for making one example minimal, and for looking for the shortest cycle of one level.
const STEPS_FOR_AN_EXAMPLE: u64 = 5_000_000;

/// Steps after which no further anomalies are sought in levels that are known to be broken.
const STEPS_FOR_NAMES: u64 = 3_000_000;

/// Number of cycles of each level that are named, in order to find different anomalies.
const MOST_NAMED: usize = 40;

/// Whether a history keeps a level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Verdict {
    /// Some order of the versions has no anomaly that the level forbids.
    Kept,
    /// Every order of the versions has one.
    Broken,
    /// Neither was shown.
    Unknown(Undecided),
}

impl Verdict {
    /// Returns `kept`, `broken` or `unknown`.
    pub fn name(self) -> &'static str {
        match self {
            Verdict::Kept => "kept",
            Verdict::Broken => "broken",
            Verdict::Unknown(_) => "unknown",
        }
    }

    /// Returns the reason for an unknown verdict on a history: a name for programs, and a text for people.
    pub fn reason(self, history: &History) -> Option<(&'static str, String)> {
        let Verdict::Unknown(why) = self else { return None };
        let (name, text) = match why {
            Undecided::Limit(Reason::Interrupt) => ("interrupt", "judging was interrupted"),
            Undecided::Limit(Reason::Steps) => (
                "steps",
                "the search for an order of the writes was cut short; a limit on time replaces its limit on steps",
            ),
            Undecided::Limit(limit) => {
                return Some((limit.name(), format!("the {} limit was reached", limit.name())));
            }
            Undecided::NothingInferred => (
                "nothing-inferred",
                "no transaction read a key that another one changed; the recording proves nothing",
            ),
            Undecided::AmbiguousList(key) => {
                let key = Words(history).named_key(key);
                return Some((
                    "ambiguous",
                    format!(
                        "a value was appended twice to {key}, so that reads do not show the order of its appends"
                    ),
                ));
            }
            Undecided::Weakened => (
                "weakened",
                "no anomaly was found, but some writes could only be judged approximately",
            ),
            Undecided::Doubt => history
                .annotations
                .doubt
                .as_ref()
                .map(|doubt| (doubt.name, doubt.message.as_str()))?,
            Undecided::WrongOrder => {
                ("error", "the search returned an order that does not explain the recording")
            }
        };
        Some((name, text.to_owned()))
    }
}

/// The reason why a level has no verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Undecided {
    /// A limit was reached.
    Limit(Reason),
    /// No transaction has read a key that another one has changed.
    NothingInferred,
    /// A value was appended twice to this list, and no anomaly was found in the other keys.
    AmbiguousList(Key),
    /// No anomaly was found, but some writes could only be judged approximately.
    Weakened,
    /// The recording may be incomplete; see [`traces::Annotations::doubt`].
    Doubt,
    /// The search has returned an order that does not explain the history. This is a bug.
    WrongOrder,
}

/// The verdicts on a history of transactions.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Report {
    /// The verdict for each level, in the order of [`Level::all`].
    pub verdicts: Vec<(Level, Verdict)>,
    /// An example of each anomaly that was found, sorted by the weakest level that it breaks. Each broken level has at
    /// least one, but a history can have further anomalies.
    pub findings: Vec<Finding>,
    /// The indices of the transactions that took effect, in the order of their commits, for the level that was asked
    /// for. `None` unless the level is kept and stronger than read committed.
    pub order: Option<Vec<u32>>,
    /// Number of keys that are written as registers.
    pub registers: usize,
    /// Number of keys that are lists.
    pub lists: usize,
    /// Number of transactions of unknown outcome that must have committed, because a read has seen their effect.
    pub proved_by_reads: usize,
    /// Time of the judging.
    pub elapsed: Duration,
}

impl Report {
    /// Returns the verdict for one level.
    pub fn verdict(&self, level: Level) -> Verdict {
        let found = self.verdicts.iter().find(|(other, _)| *other == level);
        found.map_or(Verdict::Unknown(Undecided::NothingInferred), |(_, verdict)| *verdict)
    }

    /// Returns the finding to tell first about `level`: the first that breaks it, or else the first of all.
    pub fn main_finding(&self, level: Level) -> Option<&Finding> {
        self.findings.iter().find(|finding| level.implies(finding.level)).or(self.findings.first())
    }

    /// Returns the kept levels that no other kept level implies.
    pub fn strongest_kept(&self) -> Vec<Level> {
        let kept = Level::distinct().filter(|level| self.verdict(*level) == Verdict::Kept);
        kept.clone()
            .filter(|&level| !kept.clone().any(|other| other != level && other.implies(level)))
            .collect()
    }
}

/// Judges a history of transactions against all levels. Setting `interrupt` ends the work.
pub fn judge(history: &History, options: &Options, interrupt: &AtomicBool) -> Report {
    let began = Instant::now();
    let inferred = infer(history, options, &Budget::new(&options.limits, Some(interrupt)));
    let stopped = inferred.as_ref().err().map(|reason| Undecided::Limit(*reason));
    let mut inferred = inferred.unwrap_or_default();
    let findings = std::mem::take(&mut inferred.tally.0);
    let mut work = Work {
        history,
        options,
        interrupt,
        began,
        inferred: &inferred,
        findings,
        settled: Vec::new(),
        order: None,
        naming_steps: 0,
    };
    let doubt = history.annotations.doubt.as_ref().map(|_| Undecided::Doubt);
    if stopped.or(doubt).is_none() {
        work.settle_all();
    }
    let lacking = match (
        history.is_weakened(),
        inferred.observed.has_dependencies() || inferred.ambiguous_list.is_some(),
    ) {
        (_, false) if work.findings.is_empty() => Some(Undecided::NothingInferred),
        (true, _) => Some(Undecided::Weakened),
        _ => None,
    };
    let verdict = |level| match (stopped.or(doubt), work.verdict(level)) {
        (Some(why), _) => Verdict::Unknown(why),
        (None, Some(Verdict::Kept)) => lacking.map_or(Verdict::Kept, Verdict::Unknown),
        (None, verdict) => verdict.unwrap_or(Verdict::Unknown(Undecided::Limit(Reason::Steps))),
    };
    let verdicts: Vec<_> = Level::all().map(|level| (level, verdict(level))).collect();
    let is_kept = verdicts.contains(&(options.level, Verdict::Kept));
    work.findings.retain(|_| doubt.is_none());
    work.findings.sort_cold_by_key(|finding| (finding.level, finding.anomaly));
    let [registers, lists] = inferred.kinds_of_keys;
    Report {
        verdicts,
        findings: work.findings,
        order: work.order.filter(|_| is_kept),
        registers,
        lists,
        proved_by_reads: inferred.proved,
        elapsed: began.elapsed(),
    }
}

/// The results so far.
struct Work<'a> {
    history: &'a History,
    options: &'a Options,
    interrupt: &'a AtomicBool,
    began: Instant,
    inferred: &'a Inferred,
    findings: Vec<Finding>,
    /// The levels that were searched and not found broken.
    settled: Vec<(Level, Verdict)>,
    order: Option<Vec<u32>>,
    /// Steps that were spent on finding and explaining cycles.
    naming_steps: u64,
}

impl Work<'_> {
    fn verdict(&self, level: Level) -> Option<Verdict> {
        if self.findings.iter().any(|finding| level.implies(finding.level)) {
            return Some(Verdict::Broken);
        }
        let stronger = self.settled.iter().filter(|(other, _)| other.implies(level));
        let kept = stronger.clone().find(|(_, verdict)| *verdict == Verdict::Kept);
        kept.or(stronger.clone().find(|(other, _)| level.implies(*other)))
            .map(|(_, verdict)| *verdict)
    }

    /// Returns the limits of the options for work that begins now, with at most `steps` and `time`.
    fn limits(&self, steps: Option<u64>, time: Option<Duration>) -> Limits {
        let all = &self.options.limits;
        let left = all.time.map(|time| time.saturating_sub(self.began.elapsed()));
        Limits {
            time: left.into_iter().chain(time).min(),
            memory: all.memory,
            steps: all.steps.into_iter().chain(steps).min(),
        }
    }

    fn settle_all(&mut self) {
        let observed = &self.inferred.observed;
        let asked = self.options.level;
        // Otherwise, the attempt for the level that was asked for names the cycles.
        if !asked.implies(Level::STRICT_SERIALIZABLE) || !self.findings.is_empty() {
            self.name_cycles(&Graph::new(observed, Level::STRICT_SERIALIZABLE));
        }
        let steps = STEPS_AT_FIRST[0] + STEPS_AT_FIRST[1] * observed.transactions.len() as u64;
        self.attempt(asked, self.limits(Some(steps), None));
        let began = Instant::now();
        for level in Level::distinct().rev() {
            let time =
                self.options.time_for_others.map(|time| time.saturating_sub(began.elapsed()));
            self.attempt(level, self.limits(time.is_none().then_some(steps), time));
        }
        // The level that was asked for gets most of its work last, when the easier levels have their verdicts.
        let was_cut_short = (asked, Verdict::Unknown(Undecided::Limit(Reason::Steps)));
        if self.settled.contains(&was_cut_short) {
            self.settled.retain(|settled| *settled != was_cut_short);
            let steps =
                self.options.limits.time.is_none().then_some(steps + STEPS_WITHOUT_TIME_LIMIT);
            self.attempt(asked, self.limits(steps, None));
        }
    }

    /// Decides a level within `limits`, unless it has a verdict or was tried.
    fn attempt(&mut self, level: Level, limits: Limits) {
        if self.verdict(level).is_some() {
            return;
        }
        let budget = Budget::new(&limits, Some(self.interrupt));
        if let Err(reason) = self.settle(level, &budget) {
            self.settled.push((level, Verdict::Unknown(Undecided::Limit(reason))));
        }
    }

    /// Decides a level. Builds no graph if a limit is already reached.
    fn settle(&mut self, level: Level, budget: &Budget<'_>) -> Result<(), Reason> {
        budget.spend(0)?;
        let observed = &self.inferred.observed;
        let graph = &Graph::new(observed, level);
        match decide(observed, graph, budget)? {
            Decision::Order(nodes) => {
                let verdict = self.verify(graph, &nodes);
                self.settled.push((graph.level, verdict));
            }
            Decision::Cycle if graph.level.implies(Level::STRICT_SERIALIZABLE) => {
                self.name_cycles(graph)
            }
            Decision::Cycle => self.name_cycles_of(observed, graph),
            Decision::Impossible(places) => self.add_findings(observed, &places, graph.level),
        }
        Ok(())
    }

    /// Returns the verdict for an order of the nodes that the search has found.
    fn verify(&mut self, graph: &Graph, nodes: &[u32]) -> Verdict {
        let Inferred { observed, initial, ambiguous_list, .. } = self.inferred;
        let gap = ambiguous_list.map(Undecided::AmbiguousList);
        if !graph.level.has_snapshots() {
            return gap.map_or(Verdict::Kept, Verdict::Unknown);
        }
        let mut takes_effect: Vec<bool> =
            observed.transactions.iter().map(|one| one.has_returned()).collect();
        observed.writes.iter().for_each(|write| takes_effect[write.by as usize] = true);
        let mut schedule = Vec::with_capacity(2 * takes_effect.len());
        for &node in nodes {
            let Some(place) =
                graph.nodes.transaction(node).filter(|&place| takes_effect[place as usize])
            else {
                continue;
            };
            schedule.extend((node == graph.nodes.begin(place)).then_some(Moment::Begin(place)));
            schedule.extend((node == graph.nodes.commit(place)).then_some(Moment::Commit(place)));
        }
        if !explains(self.history, initial, graph.level, &schedule) {
            return Verdict::Unknown(gap.unwrap_or(Undecided::WrongOrder));
        }
        if graph.level.implies(self.options.level) && self.options.level.has_snapshots() {
            let commits = schedule.iter().filter_map(|moment| {
                if let Moment::Commit(place) = moment { Some(*place) } else { None }
            });
            self.order.get_or_insert_with(|| commits.collect());
        }
        Verdict::Kept
    }

    /// Adds findings for the cycles of all levels. Each of them is also a cycle of `strict`, the graph of the strongest
    /// level, so only the transactions on those are looked at.
    fn name_cycles(&mut self, strict: &Graph) {
        let observed = &self.inferred.observed;
        let components = strict.components();
        let on_cycles: Vec<u32> =
            (0..strict.nodes.count()).filter(|&node| components[node as usize] != NONE).collect();
        if on_cycles.is_empty() {
            return;
        }
        let part = observed.restricted(&observed.with_sources(&on_cycles));
        for level in Level::distinct() {
            let has_time =
                Budget::new(&self.limits(None, None), Some(self.interrupt)).spend(0).is_ok();
            // The strongest level is known to be broken, and needs an example even after a limit.
            let is_needed =
                self.verdict(level).is_none() && (has_time || level == Level::STRICT_SERIALIZABLE);
            if is_needed || has_time && self.naming_steps < STEPS_FOR_NAMES {
                self.name_cycles_of(&part, &Graph::new(&part, level));
            }
        }
    }

    fn name_cycles_of(&mut self, observed: &Observed, graph: &Graph) {
        let cycles = graph.short_cycles(observed, MOST_NAMED, STEPS_FOR_AN_EXAMPLE as usize);
        self.naming_steps += graph.earlier.nodes() as u64 / 4;
        if cycles.is_empty() {
            return;
        }
        let part = observed.restricted(&observed.with_sources(&cycles.concat()));
        // Long cycles take long to explain, and are worth it only if there are no short ones.
        let most = 2 * cycles[0].len() + 8;
        for cycle in cycles.iter().take_while(|cycle| cycle.len() <= most) {
            if self.naming_steps < STEPS_FOR_NAMES || self.verdict(graph.level).is_none() {
                self.add_findings(&part, cycle, graph.level);
            }
        }
    }

    /// Explains transactions that break a level. Keeps the smallest example of each anomaly.
    fn add_findings(&mut self, observed: &Observed, places: &[u32], level: Level) {
        let limits = self.limits(Some(STEPS_FOR_AN_EXAMPLE), None);
        let budget = Budget::new(&limits, Some(self.interrupt));
        for finding in explain(Words(self.history), observed, (places, level), &budget) {
            // The name of an example is certain only if there was time to try it on the weaker levels.
            if !finding.is_minimal && self.verdict(finding.level) == Some(Verdict::Broken) {
                continue;
            }
            let size = |one: &Finding| (one.cycle.is_empty(), one.transactions.len());
            match self
                .findings
                .iter_mut()
                .find(|known| (known.anomaly, known.level) == (finding.anomaly, finding.level))
            {
                Some(known) if known.count.is_none() && size(&finding) < size(known) => {
                    *known = finding
                }
                Some(_) => {}
                None => self.findings.push(finding),
            }
        }
        self.naming_steps += budget.steps();
    }
}
