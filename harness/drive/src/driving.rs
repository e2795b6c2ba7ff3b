//! Drives servers through all questions of a scope and through random walks.

mod further_questions;

use std::mem;
use std::time::{Duration, Instant};

use checker::fingerprint::Fingerprint;
use checker::search::{Follow, GraphError, QuestionGraph};
use checker::{Limits, Watch};
use registry::{Instance, SingleEvent, Stepped};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::allowed::{Allowed, Topic};
use crate::comparison::kind;
use crate::cover::{Need, Shortest, cover, random_walk};
use crate::interface::{Adapter, Error};
use crate::result::DriveResult;
use crate::run::{Run, Session, Step, kind_of_view};

/// Greatest number of covers. Each one after the first looks for ways around messages that the servers never send.
const MOST_COVERS: usize = 8;
/// Number of events within which every message that can become stale is delivered. Later ones are delivered where the
/// paths pass them: paths of their own would add a quarter to the steps.
const STALE_WITHIN: usize = 6;
/// Number of questions near the start among which a shorter failure is looked for.
const NEAREST: usize = 200;
/// Least number of walks for a time, so that a slow machine cannot pass without any.
const LEAST_WALKS: u64 = 100;

/// Settings of [`drive`].
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// Rules that say in what the servers may differ from the model.
    pub allowed: Allowed,
    /// Whether to go on after a difference, and collect [`DriveResult::suggestions`].
    pub suggest: bool,
    /// Whether to add paths for all messages that become stale, to ask the timeouts, choices and commands that the
    /// model ignores, and to crash a server behind each question.
    pub thorough: bool,
    /// Random walks behind the paths that ask all questions.
    pub walks: Option<Walks>,
    /// Seed for the random walks, and for the names of the servers on all paths.
    pub seed: u64,
    /// Limits on time and memory; the other limits are ignored.
    pub limits: Limits,
}

/// Amount of random walks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Walks {
    /// Number of walks to drive.
    Count(u64),
    /// Time after which no further walk begins, once 100 have been driven.
    Time(Duration),
}

/// Asks the servers behind `adapter` every question of an instance, and compares their answers with the model's.
///
/// # Errors
/// The adapter is broken, or the model cannot be explored.
pub fn drive(
    instance: &dyn Instance,
    adapter: &mut dyn Adapter,
    options: &Options,
    watch: &Watch,
) -> Result<DriveResult, Error> {
    let began = Instant::now();
    let mut session = Session::new(instance, adapter, &options.allowed, watch)?;
    let (mut report, mut result, handlers) = (DriveResult::default(), Ok(()), session.handlers);
    let explored = handlers.with_graph(&options.limits, watch, &mut |graph, follow| {
        let mut driver = Driver::new(&mut session, &mut report, options, graph, follow);
        let driven = driver
            .ask_all(began)
            .and_then(|()| driver.crash_behind_each())
            .and_then(|()| driver.walk());
        result = driver.finish().and(driven);
    });
    match explored.map_err(Error::from).and(result) {
        Err(error) if error.is_stop() => report.cut = watch.stopped(),
        Err(error @ Error::Adapter { .. }) if report.failure.is_some() => {
            report.broken = Some(error)
        }
        result => result?,
    }
    report.waiting = session.waiting;
    Ok(report)
}

/// Plans paths through the graph of a scope, and runs them until all questions are asked.
struct Driver<'d, 'a, 'f> {
    session: &'d mut Session<'a>,
    report: &'d mut DriveResult,
    options: &'d Options,
    graph: &'d QuestionGraph,
    follow: &'d mut Follow<'f, SingleEvent>,
    shortest: Shortest<'d>,
    random: fastrand::Rng,
    /// Index of each question of the graph, by its key. A stale question gives way to one that events ask.
    index: FxHashMap<Fingerprint, usize>,
    /// Keys of the questions that were asked, also of those that the graph does not have.
    asked: FxHashSet<Fingerprint>,
    /// For each question of the graph, whether a path has ended early at it. Later covers go around these questions.
    avoided: Vec<bool>,
    /// Whether a path of the current cover has ended early.
    has_ended_early: bool,
    is_walking: bool,
    /// Whether the current path has had a difference.
    differs: bool,
    /// Whether a field has differed on the current path.
    has_diverged: bool,
}

impl<'d, 'a, 'f> Driver<'d, 'a, 'f> {
    fn new(
        session: &'d mut Session<'a>,
        report: &'d mut DriveResult,
        options: &'d Options,
        graph: &'d QuestionGraph,
        follow: &'d mut Follow<'f, SingleEvent>,
    ) -> Self {
        let questions = graph.questions();
        let (stale, others): (Vec<_>, Vec<_>) =
            (0..questions.len()).partition(|index| questions[*index].is_stale);
        Driver {
            session,
            report,
            options,
            graph,
            follow,
            shortest: Shortest::new(graph),
            random: fastrand::Rng::with_seed(options.seed),
            index: stale
                .into_iter()
                .chain(others)
                .map(|index| (questions[index].key, index))
                .collect(),
            asked: FxHashSet::default(),
            avoided: vec![false; questions.len()],
            has_ended_early: false,
            is_walking: false,
            differs: false,
            has_diverged: false,
        }
    }

    /// Whether the run ends here, because a difference was found.
    fn is_over(&self) -> bool {
        self.report.failure.is_some() && !self.options.suggest
    }

    /// Returns the importance of a question for the next cover. Only the first cover cares about stale questions.
    fn need(&self, index: usize, is_first: bool) -> Need {
        let question = self.graph.questions()[index];
        let is_asked_otherwise =
            self.asked.contains(&question.key) || self.index[&question.key] != index;
        if is_asked_otherwise || question.is_stale && !is_first {
            Need::None
        } else if question.is_stale
            && self.shortest.path_to(index).len() > STALE_WITHIN
            && !self.options.thorough
        {
            Need::Welcome
        } else {
            Need::Required
        }
    }

    /// Drives paths that ask all questions. If some paths end early, plans others for the remaining questions.
    fn ask_all(&mut self, began: Instant) -> Result<(), Error> {
        for number in 0..MOST_COVERS {
            let needs: Vec<_> =
                (0..self.avoided.len()).map(|index| self.need(index, number == 0)).collect();
            let mut paths = cover(self.graph, &needs, &self.avoided, self.session.watch);
            if number == 0 {
                self.report.planning = began.elapsed();
                // Drives the script even if nothing can happen after it.
                paths.resize(paths.len().max(1), Vec::new());
            }
            let avoided = self.avoided.clone();
            for path in &paths {
                self.drive_path(path)?;
                if self.is_over() {
                    return Ok(());
                }
            }
            if !mem::take(&mut self.has_ended_early) || number > 0 && self.avoided == avoided {
                break;
            }
        }
        Ok(())
    }

    /// Drives the random walks.
    fn walk(&mut self) -> Result<(), Error> {
        let began = Instant::now();
        self.is_walking = true;
        while !self.is_over()
            && self.options.walks.is_some_and(|walks| match walks {
                Walks::Count(count) => self.report.walks.count() < count,
                Walks::Time(time) => {
                    began.elapsed() < time || self.report.walks.count() < LEAST_WALKS
                }
            })
        {
            let path = random_walk(self.graph, &mut self.random);
            self.drive_path(&path)?;
        }
        Ok(())
    }

    fn events(&mut self, path: &[u32], seed: u64) -> Result<Vec<SingleEvent>, Error> {
        Ok((self.follow)(path, seed).map_err(GraphError::from)?)
    }

    /// Drives a path of the graph, with random names for interchangeable servers.
    fn drive_path(&mut self, path: &[u32]) -> Result<(), Error> {
        let seed = self.random.u64(..);
        let events = self.events(path, seed)?;
        self.drive_events(&events)
    }

    /// Drives the events of one path, with deliveries of stale messages between them.
    fn drive_events(&mut self, events: &[SingleEvent]) -> Result<(), Error> {
        let handlers = self.session.handlers;
        let mut run = self.session.begin()?;
        (self.differs, self.has_diverged) = (false, false);
        self.note(&run);
        for (index, event) in events.iter().enumerate() {
            if self.is_over() || run.is_ended {
                break;
            }
            let before = run.state.clone();
            match self.step(&mut run, event)? {
                Step::Taken => {}
                Step::Impossible => {
                    let label = handlers.event_view(event).label;
                    return Err(Error::Impossible { number: index + 1, label });
                }
                Step::NeverSent => {
                    let message = handlers.message_view(event).map(|view| kind(&view.message));
                    *self.report.never_sent.entry(message.unwrap_or_default()).or_default() += 1;
                    run.is_ended = true;
                }
            }
            if run.is_ended
                && let Some(index) = self.index.get(&handlers.question(&before, event))
            {
                self.avoided[*index] = true;
            }
            self.deliver_stale(&mut run, Some(event.actor), &events[index + 1..])?;
            self.ask_ignored(&mut run, event.actor)?;
        }
        self.restart_all(&mut run)?;
        self.deliver_stale(&mut run, None, &[])?;
        self.has_ended_early |= run.is_ended;
        let paths = if self.is_walking { &mut self.report.walks } else { &mut self.report.paths };
        paths.add(run.asked.len(), self.differs, run.is_ended);
        Ok(())
    }

    /// Takes a step and records its differences. No step is possible when the path or the whole run is over.
    fn step(&mut self, run: &mut Run, event: &SingleEvent) -> Result<Step, Error> {
        if self.is_over() || run.is_ended {
            return Ok(Step::Impossible);
        }
        let step = self.session.step(run, event)?;
        if step == Step::Taken {
            self.asked.extend(self.session.last_question(run));
            self.note(run);
        }
        Ok(step)
    }

    /// Records the differences of the last step.
    fn note(&mut self, run: &Run) {
        if run.differences.is_empty() {
            return;
        }
        self.differs = true;
        if self.report.failure.is_none() {
            self.report.failure = Some(self.session.failure(run));
        }
        if self.options.suggest {
            let last =
                run.steps.last().map(|(event, _)| self.session.handlers.event_view(event).label);
            let label = last.unwrap_or_else(|| "the servers start".to_owned());
            run.differences
                .iter()
                .for_each(|found| self.report.suggestions.add(found, &label, self.has_diverged));
            self.has_diverged |= run.differences.iter().any(|found| found.topic == Topic::Field);
        }
    }

    /// Counts the questions, and shortens the failure if there is one.
    fn finish(&mut self) -> Result<(), Error> {
        let questions = self.graph.questions().iter().enumerate().filter(|(_, q)| !q.is_stale);
        let (asked, unreached): (Vec<_>, Vec<_>) =
            questions.partition(|(_, q)| self.asked.contains(&q.key));
        self.report.asked = asked.len() as u64;
        self.report.questions = (asked.len() + unreached.len()) as u64;
        self.report.tally = std::mem::take(&mut self.session.tally);
        if self.report.failure.is_none()
            && (unreached.is_empty() || self.session.watch.stopped().is_some())
        {
            return Ok(());
        }
        if let Some(found) = self.report.failure.take() {
            let mut way = |index: usize| {
                let events = (self.follow)(&self.shortest.path_to(index), 0).ok()?;
                Some((events, self.graph.questions()[index].key))
            };
            let same = found.key.and_then(|key| way(*self.index.get(&key)?));
            // The graph has its questions in the order of a breadth-first search.
            let others = (0..self.graph.questions().len().min(NEAREST)).filter_map(way);
            self.report.failure = Some(self.session.shorten(found, same, others)?);
            return Ok(());
        }
        for (index, question) in unreached {
            let events = self.events(&self.shortest.path_to(index), 0).unwrap_or_default();
            if let Some((last, _)) = self.find_question(&events, question.key) {
                let kind = kind_of_view(&self.session.handlers.event_view(&events[last]));
                *self.report.unreached.entry(kind).or_default() += 1;
            }
        }
        Ok(())
    }

    /// Executes events in the model alone, up to the question with this key. Returns the index of its event, and the
    /// result.
    fn find_question(&self, events: &[SingleEvent], key: Fingerprint) -> Option<(usize, Stepped)> {
        let handlers = self.session.handlers;
        let mut state = handlers.start().state;
        for (index, event) in events.iter().enumerate() {
            let stepped = handlers.step(&state, event)?;
            if handlers.question(&state, event) == key {
                return Some((index, stepped));
            }
            state = stepped.state;
        }
        None
    }
}
