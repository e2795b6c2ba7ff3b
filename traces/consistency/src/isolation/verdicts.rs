//! Finds the verdicts for all levels with as few searches as possible. A kept level settles all weaker ones, and a few
//! transactions that break one level are tried on all others.

use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use base::sort::SharedSort;
use history::{History, Value};
use rustc_hash::FxHashSet;

use super::explanation::explain;
use super::finding::Finding;
use super::graph::{BYTES_PER_NODE, Graph};
use super::inference::{Chosen, Inferred, infer};
use super::level::Level;
use super::observed::{NONE, Observed};
use super::options::Options;
use super::replay::{Moment, explains};
use super::report::{IsolationReport, Undecided, Verdict};
use super::search::{Decision, are_times_misleading, decide};
use super::words::Words;
use linearize::common::budget::Budget;
use linearize::{Limits, Reason};

/// Steps of the search that a level gets while the verdict is open: in any case, and for each transaction.
const STEPS_AT_FIRST: [u64; 2] = [10_000_000, 500];

/// The same for the first round after the verdict, which keeps a hard level from taking the time of the easy ones.
const STEPS_IF_EASY: [u64; 2] = [200_000, 50];

/// Number of reads and writes up to which that round and the examples ignore the clock, so that a busy machine gives
/// the same report.
const SMALL: usize = 25_000;

/// Further steps for the level that was asked for, if there is no limit on time. They take about a minute.
pub(super) const STEPS_WITHOUT_TIME_LIMIT: u64 = 3_000_000_000;

/// Steps for making one example minimal, and for looking for the shortest cycle of one level. They take about a tenth
/// of a second, and a report may need dozens of examples.
const STEPS_FOR_AN_EXAMPLE: u64 = 5_000_000;

/// Steps after which no further anomalies are sought in levels that are known to be broken.
const STEPS_FOR_NAMES: u64 = 3_000_000;

/// Number of cycles of each level that are named, in order to find different anomalies. There are few kinds, so later
/// cycles mostly repeat them.
const MOST_NAMED: usize = 40;

/// Number of reads and writes from which stronger levels would delay the verdict on a weak one noticeably.
const LARGE: usize = 500_000;

/// The verdicts for one choice of initial values.
pub(super) struct Attempt {
    pub report: IsolationReport,
    /// For each key, its initial value.
    pub initial: Vec<Value>,
    /// For each key, whether another initial value might explain the history.
    pub is_open: Vec<bool>,
    pub steps: u64,
    /// See [`SMALL`].
    pub is_small: bool,
}

/// Judges a history in which some registers began with `chosen` values.
pub(super) fn judge_from(
    history: &History,
    options: &Options,
    chosen: &Chosen,
    interrupt: &AtomicBool,
) -> Attempt {
    let began = Instant::now();
    let inferred = infer(history, options, chosen, &Budget::new(&options.limits, Some(interrupt)));
    let stopped = inferred.as_ref().err().map(|reason| Undecided::Limit(*reason));
    let mut inferred = inferred.unwrap_or_default();
    let findings = std::mem::take(&mut inferred.tally.0);
    inferred.observed.lacks_times = are_times_misleading(&inferred.observed);
    let accesses = inferred.observed.size();
    let is_narrow = accesses >= LARGE
        && !options.level.has_snapshots()
        && options.time_for_others.is_none_or(|time| time < began.elapsed());
    let possible = Level::strongest_for(history);
    let asked = options.level.possible_for(history);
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
        steps: 0,
        asked,
        verdict_took: None,
        strongest: if is_narrow { asked } else { possible },
    };
    let doubt = history.why_inconclusive.as_ref().map(|_| Undecided::Doubt);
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
        (None, None) if !possible.implies(level) => Verdict::Unknown(Undecided::NoClock),
        (None, None) if !work.strongest.implies(level) => Verdict::Unknown(Undecided::NotAsked),
        (None, verdict) => verdict.unwrap_or(Verdict::Unknown(Undecided::Limit(Reason::Steps))),
    };
    let verdicts: Vec<_> = Level::all().map(|level| (level, verdict(level))).collect();
    let is_kept = verdicts.contains(&(options.level, Verdict::Kept));
    work.findings.retain(|_| doubt.is_none());

    let [registers, lists] = inferred.kinds_of_keys;
    let steps = work.steps + work.naming_steps + 50 * accesses as u64;
    let report = IsolationReport {
        verdicts,
        findings: without_repeats(work.findings),
        unwritten: inferred.unwritten.clone(),
        order: work.order.filter(|_| is_kept),
        registers,
        lists,
        proved_by_reads: inferred.proved,
        elapsed: began.elapsed(),
    };
    Attempt {
        report,
        initial: inferred.initial,
        is_open: inferred.is_open,
        steps,
        is_small: accesses <= SMALL,
    }
}

/// Sorts findings, and drops each cycle whose names also belong to an example for a weaker level.
fn without_repeats(mut findings: Vec<Finding>) -> Vec<Finding> {
    findings.sort_cold_by_key(|finding| (finding.level, finding.anomaly));
    let mut named = FxHashSet::default();
    findings.retain(|one| {
        one.count.is_some() || named.insert((one.anomaly, one.level.timing, one.common_name))
    });
    findings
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
    /// Steps that were spent on searches.
    steps: u64,
    asked: Level,
    /// Time from `began` until `asked` was found kept or broken.
    verdict_took: Option<Duration>,
    /// The strongest level that gets a search.
    strongest: Level,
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

    fn limits(&self, steps: Option<u64>, time: Option<Duration>) -> Limits {
        self.options.limits_since(self.began, steps, time)
    }

    fn is_small(&self) -> bool {
        self.inferred.observed.size() <= SMALL
    }

    fn steps_for(&self, [least, each]: [u64; 2]) -> u64 {
        least + each * self.inferred.observed.transactions.len() as u64
    }

    /// Starts the time for the other levels, if the level that was asked for has just got its verdict.
    fn notice_verdict(&mut self) {
        if matches!(self.verdict(self.asked), Some(Verdict::Kept | Verdict::Broken)) {
            self.verdict_took.get_or_insert(self.began.elapsed());
        }
    }

    /// Returns the rest of the time for the other levels, or `None` before the verdict.
    fn time_left(&self) -> Option<Duration> {
        let took = self.verdict_took?;
        Some(self.options.time_after(took).saturating_sub(self.began.elapsed() - took))
    }

    fn time_for_examples(&self) -> Option<Duration> {
        self.time_left().filter(|_| !self.is_small())
    }

    fn settle_all(&mut self) {
        self.notice_verdict();
        // Otherwise, the attempt for the level that was asked for names the cycles.
        let needs_names = !self.asked.implies(self.strongest) || !self.findings.is_empty();
        // The best examples come from the weakest levels, but a large history would wait long for them.
        if needs_names && self.is_small() {
            self.name_all_cycles();
        }
        self.settle_asked();
        if self.verdict_took.is_none() {
            return;
        }
        if needs_names && !self.is_small() {
            self.name_all_cycles();
        }
        self.settle_others();
    }

    fn settle_asked(&mut self) {
        let steps = self.steps_for(STEPS_AT_FIRST);
        self.attempt(self.asked, self.limits(Some(steps), None));
        // An easier level gives the verdict, too, if it is stronger and kept, or weaker and broken.
        let began = Instant::now();
        for level in Level::distinct().rev() {
            if self.verdict_took.is_some() {
                return;
            }
            let time =
                self.options.time_for_others.map(|time| time.saturating_sub(began.elapsed()));
            self.attempt(level, self.limits(time.is_none().then_some(steps), time));
        }
        let steps = self.options.limits.time.is_none().then_some(steps + STEPS_WITHOUT_TIME_LIMIT);
        self.attempt_again(self.asked, self.limits(steps, None));
    }

    fn settle_others(&mut self) {
        // These take polynomial time, while only preparing a search for snapshots may use up the time.
        let weak = Level::distinct().rev().filter(|level| !level.has_snapshots());
        if !self.is_small() && !self.asked.has_snapshots() {
            for level in weak.clone() {
                self.attempt(level, self.limits(None, self.time_left()));
            }
        }
        let steps = self.steps_for(STEPS_IF_EASY);
        let is_timed = !self.is_small() || self.options.time_for_others.is_some();
        for level in Level::distinct().rev() {
            self.attempt(level, self.limits(Some(steps), self.time_left().filter(|_| is_timed)));
        }
        for level in weak.chain(Level::distinct().rev().filter(|level| level.has_snapshots())) {
            self.attempt_again(level, self.limits(None, self.time_left()));
        }
    }

    /// Decides a level whose search has run out of steps.
    fn attempt_again(&mut self, level: Level, limits: Limits) {
        let was_cut_short = (level, Verdict::Unknown(Undecided::Limit(Reason::Steps)));
        self.settled.retain(|settled| *settled != was_cut_short);
        self.attempt(level, limits);
    }

    /// Decides a level within `limits`, unless it has a verdict or was tried.
    fn attempt(&mut self, level: Level, limits: Limits) {
        if self.verdict(level).is_some() || !self.strongest.implies(level) {
            return;
        }
        let budget = Budget::new(&limits, Some(self.interrupt));
        if let Err(reason) = self.settle(level, &budget) {
            let is_usual_time_over =
                self.options.time_for_others.is_none() && self.time_left() == Some(Duration::ZERO);
            let why = match reason {
                Reason::Time if is_usual_time_over => Undecided::NotAsked,
                _ => Undecided::Limit(reason),
            };
            self.settled.push((level, Verdict::Unknown(why)));
        }
        self.steps += budget.steps();
        self.notice_verdict();
    }

    /// Decides a level. Builds no graph if a limit is already reached.
    fn settle(&mut self, level: Level, budget: &Budget<'_>) -> Result<(), Reason> {
        budget.spend(0)?;
        let observed = &self.inferred.observed;
        let graph = &Graph::new(observed, level, budget)?;
        match decide(observed, graph, budget)? {
            Decision::Order(nodes) => {
                budget.reserve(nodes.len() * size_of::<([Moment; 2], usize)>())?;
                let verdict = self.verify(graph, &nodes);
                self.settled.push((graph.level, verdict));
            }
            Decision::Cycle if level.implies(self.strongest) && !level.has_visibility() => {
                self.name_cycles(graph)?
            }
            Decision::Cycle => self.name_cycles_of(observed, graph)?,
            Decision::Ambiguous => {
                self.settled.push((level, Verdict::Unknown(Undecided::RepeatedValues)))
            }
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

    fn name_all_cycles(&mut self) {
        // A limit only leaves levels without a verdict, and their own attempts report it.
        let _ = self
            .graph_for_examples(&self.inferred.observed, self.strongest)
            .and_then(|strict| self.name_cycles(&strict));
    }

    /// Returns the limits for finding a cycle. A level that is known to be broken needs one even after the time limit.
    fn limits_for_cycles(&self) -> Limits {
        Limits { time: self.time_for_examples(), memory: self.options.limits.memory, steps: None }
    }

    fn graph_for_examples(&self, observed: &Observed, level: Level) -> Result<Graph, Reason> {
        Graph::new(observed, level, &Budget::new(&self.limits_for_cycles(), Some(self.interrupt)))
    }

    fn reserve(&self, bytes: usize) -> Result<(), Reason> {
        Budget::new(&self.limits_for_cycles(), Some(self.interrupt)).reserve(bytes)
    }

    /// Adds findings for the cycles of all levels. Each of them is also a cycle of `strict`, the graph of the strongest
    /// level, so only the transactions on those are looked at.
    fn name_cycles(&mut self, strict: &Graph) -> Result<(), Reason> {
        self.reserve(strict.earlier.nodes() * BYTES_PER_NODE)?;
        let observed = &self.inferred.observed;
        let components = strict.components();
        let on_cycles: Vec<u32> =
            (0..strict.nodes.count()).filter(|&node| components[node as usize] != NONE).collect();
        if on_cycles.is_empty() {
            return Ok(());
        }
        let places = observed.with_sources(&on_cycles);
        self.reserve(observed.bytes() / observed.transactions.len() * places.len())?;
        let part = observed.restricted(&places);
        // The levels of visibility have the same certain dependencies as read committed.
        for level in Level::distinct()
            .filter(|level| strict.level.implies(*level) && !level.has_visibility())
        {
            let has_time =
                Budget::new(&self.limits(None, None), Some(self.interrupt)).spend(0).is_ok();
            // The strongest level is known to be broken, and needs an example even after a limit.
            let is_needed = self.verdict(level).is_none() && (has_time || level == self.strongest);
            if is_needed || has_time && self.naming_steps < STEPS_FOR_NAMES {
                self.name_cycles_of(&part, &self.graph_for_examples(&part, level)?)?;
            }
        }
        Ok(())
    }

    fn name_cycles_of(&mut self, observed: &Observed, graph: &Graph) -> Result<(), Reason> {
        self.reserve(graph.earlier.nodes() * BYTES_PER_NODE)?;
        let cycles = graph.short_cycles(observed, MOST_NAMED, STEPS_FOR_AN_EXAMPLE as usize);
        self.naming_steps += graph.earlier.nodes() as u64 / 4;
        if cycles.is_empty() {
            return Ok(());
        }
        let part = observed.restricted(&observed.with_sources(&cycles.concat()));
        // Long cycles take long to explain, and are worth it only if there are no short ones.
        let most = 2 * cycles[0].len() + 8;
        for cycle in cycles.iter().take_while(|cycle| cycle.len() <= most) {
            if self.naming_steps < STEPS_FOR_NAMES || self.verdict(graph.level).is_none() {
                self.add_findings(&part, cycle, graph.level);
            }
        }
        Ok(())
    }

    /// Explains transactions that break a level. Keeps the smallest example of each anomaly.
    fn add_findings(&mut self, observed: &Observed, places: &[u32], level: Level) {
        let limits = self.limits(Some(STEPS_FOR_AN_EXAMPLE), self.time_for_examples());
        let budget = Budget::new(&limits, Some(self.interrupt));
        for finding in explain(Words(self.history), observed, (places, level), &budget) {
            // The name of an example is certain only if there was time to try it on the weaker levels.
            if !finding.is_minimal && self.verdict(finding.level) == Some(Verdict::Broken) {
                continue;
            }
            let size = |one: &Finding| (one.cycle.is_empty(), one.transactions.len());
            match self.findings.iter_mut().find(|known| known.kind() == finding.kind()) {
                Some(known) if known.count.is_none() && size(&finding) < size(known) => {
                    *known = finding
                }
                Some(_) => {}
                None => self.findings.push(finding),
            }
        }
        self.naming_steps += budget.steps();
        self.notice_verdict();
    }
}
