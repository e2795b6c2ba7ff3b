//! A search that runs in the background, and has the methods of stateright's checkers.
//!
//! Discoveries are available when the search has ended. A search counts as done if it has explored every state,
//! has found a discovery for every property, or has ended at a limit that is its goal: a limit on depth,
//! `timeout` or `target_state_count`. After any other limit, the search is incomplete, and assertions fail. If
//! the search has failed with an error, all methods that return discoveries panic with this error.

use std::collections::HashMap;
use std::fmt::Debug;
use std::hash::Hash;
use std::panic::resume_unwind;
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use stateright::report::{ReportData, ReportDiscovery, Reporter};
use stateright::{Checker, Expectation, Model, Path};

use super::Outcome;
use super::remarks::{print_remarks, remark};
use super::sendable_result::{OpenedResult, SendableResult};
use crate::search::{Cut, Progress, PropertyReport, PropertyVerdict, Report, Watch, guarded};

/// Data that the thread of a search shares with its [`Checking`].
struct Shared<M: Model> {
    watch: Watch,
    /// Result of the search; `None` while the search runs, and after a caller has taken the result.
    result: Mutex<Option<SendableResult<M>>>,
}

/// A search that runs on its own thread: a [`stateright::Checker`].
///
/// Counts are live while the search runs. After the search has ended, discoveries are available,
/// and [`outcome`](Checking::outcome) returns the verdict on each property. Dropping this value
/// stops the search, and its thread ends soon after.
///
/// # Panics
/// [`join`](Checker::join), [`report`](Checker::report) and all methods that return discoveries
/// panic with the text of the [`SearchError`](crate::SearchError) if the search has failed.
pub struct Checking<M: Model> {
    model: Arc<M>,
    shared: Arc<Shared<M>>,
    /// Limits that are the goal of the search: the limit on depth, and those set by `timeout` and
    /// `target_state_count`. A search that ends at one of them counts as done.
    targets: Vec<Cut>,
    opened: OnceLock<OpenedResult<M>>,
    thread: Option<JoinHandle<()>>,
    /// Channel that closes when the search ends. The thread of the search sends nothing over it, and drops the
    /// sender at its end.
    ended: Mutex<Receiver<()>>,
}

impl<M> Checking<M>
where
    M: Model + Send + Sync + 'static,
{
    pub(super) fn begin(
        model: &Arc<M>,
        targets: &[Cut],
        search: impl FnOnce(&Arc<M>, &Watch) -> SendableResult<M> + Send + 'static,
    ) -> Checking<M> {
        let shared = Arc::new(Shared { watch: Watch::new(), result: Mutex::new(None) });
        let (running, ended) = channel();
        let (its_model, its) = (Arc::clone(model), Arc::clone(&shared));
        let work = move || {
            let _running = running;
            let result =
                guarded(|| search(&its_model, &its.watch)).unwrap_or_else(SendableResult::failed);
            let error = result.error().map(ToString::to_string);
            if error.is_none() {
                print_remarks(&its.watch);
            }
            *its.result.lock().unwrap_or_else(PoisonError::into_inner) = Some(result);
            if let Some(error) = error {
                // Passes the error to callers that join the thread themselves. Unlike a panic,
                // `resume_unwind` prints no message.
                resume_unwind(Box::new(error));
            }
        };
        let thread = std::thread::Builder::new().name("quorate".to_owned()).spawn(work);
        let thread = thread.expect("cannot start a thread for the search");
        Checking {
            model: Arc::clone(model),
            shared,
            targets: targets.to_vec(),
            opened: OnceLock::new(),
            thread: Some(thread),
            ended: Mutex::new(ended),
        }
    }
}

impl<M: Model> Checking<M> {
    /// Returns how far the search has come: its current numbers of states, its depth, and the size of its
    /// table.
    pub fn progress(&self) -> Progress {
        self.shared.watch.progress()
    }

    /// Asks the search to stop and to report its findings so far. The search then does not count as
    /// done, unless it had already ended.
    pub fn interrupt(&self) {
        self.shared.watch.interrupt();
    }

    /// Returns the remarks that the search prints on stderr when it ends, for example that it had to begin again
    /// because states that are equal behave differently.
    pub fn remarks(&self) -> Vec<String> {
        self.shared.watch.remarks()
    }

    /// Returns the result of the search, or `None` while the search runs.
    pub fn outcome(&self) -> Option<&Outcome<M>> {
        self.opened().map(|opened| &opened.outcome)
    }

    fn opened(&self) -> Option<&OpenedResult<M>> {
        if self.opened.get().is_none() {
            // Holds the lock while `open` converts the result. A second caller therefore waits, and then finds
            // the converted result.
            let mut result = self.shared.result.lock().unwrap_or_else(PoisonError::into_inner);
            if let Some(result) = result.take() {
                self.opened.get_or_init(|| result.open(&self.model));
            }
        }
        self.opened.get()
    }

    /// Waits for the end of the search and returns the result. Unlike `join`, this method does not panic.
    pub fn wait(&mut self) -> &Outcome<M> {
        if let Some(thread) = self.thread.take() {
            // Ignores a panic of the thread, because the outcome contains the error.
            let _ = thread.join();
        }
        // Waits for the end of the search even if a caller has taken the handle of the thread and
        // has not joined it. Nothing is ever sent over this channel, so `recv` returns only when
        // the search has ended.
        let _ = self.ended.get_mut().unwrap_or_else(PoisonError::into_inner).recv();
        self.outcome().expect("a search that has ended has a result")
    }

    /// Returns the report, or `None` while the search runs.
    ///
    /// # Panics
    /// If the search has failed, with the text of its error.
    fn found(&self) -> Option<&Report<M::State, M::Action>> {
        match self.outcome()? {
            Ok(report) => Some(report),
            Err(error) => panic!("{error}"),
        }
    }

    /// Returns the report if the search has ended without an error.
    fn ended_well(&self) -> Option<&Report<M::State, M::Action>> {
        self.outcome()?.as_ref().ok()
    }

    /// Says why a search that has ended is not done.
    fn why_incomplete(&self, report: &Report<M::State, M::Action>) -> String {
        match self.shared.watch.has_hidden_states() {
            true => self.remarks().join("; "),
            false => report.cut.map_or("it ended early", Cut::name).to_owned(),
        }
    }

    /// Waits until the search has ended, but at most for this time.
    fn wait_for(&self, time: Duration) {
        let ended = self.ended.lock().unwrap_or_else(PoisonError::into_inner);
        let _ = ended.recv_timeout(time);
    }

    fn report_data(&self, began: Instant) -> ReportData {
        ReportData {
            total_states: self.state_count(),
            unique_states: self.unique_state_count(),
            max_depth: self.max_depth(),
            duration: began.elapsed(),
            done: self.is_done(),
        }
    }
}

/// Stops the search, because its result can no longer be read.
impl<M: Model> Drop for Checking<M> {
    fn drop(&mut self) {
        self.interrupt();
    }
}

fn count(states: u64) -> usize {
    usize::try_from(states).unwrap_or(usize::MAX)
}

impl<M: Model> Checker<M> for Checking<M> {
    fn model(&self) -> &M {
        &self.model
    }

    fn state_count(&self) -> usize {
        count(self.ended_well().map_or(self.progress().generated, |report| report.generated))
    }

    fn unique_state_count(&self) -> usize {
        count(self.ended_well().map_or(self.progress().distinct, |report| report.distinct))
    }

    /// Returns the depth as stateright counts it: an initial state has depth 1, and 0 means that no
    /// state was found yet.
    fn max_depth(&self) -> usize {
        let progress = self.progress();
        let depth = self.ended_well().map_or(progress.depth, |report| report.depth) as usize;
        depth + usize::from(progress.distinct > 0)
    }

    fn discoveries(&self) -> HashMap<&'static str, Path<M::State, M::Action>>
    where
        M::State: Clone + PartialEq,
        M::Action: Clone + PartialEq,
    {
        let _ = self.found();
        self.opened().map(|opened| opened.discoveries.clone()).unwrap_or_default()
    }

    /// Returns the path that decides a property, if the search has found one. Panics if the model
    /// has no such property, as stateright's documentation says.
    fn discovery(&self, name: &'static str) -> Option<Path<M::State, M::Action>>
    where
        M::State: Clone + PartialEq,
        M::Action: Clone + PartialEq,
    {
        let exists = self.model.properties().iter().any(|property| property.name == name);
        assert!(exists, "the model has no property \"{name}\"");
        self.discoveries().remove(name)
    }

    fn handles(&mut self) -> Vec<JoinHandle<()>> {
        self.thread.take().into_iter().collect()
    }

    /// Waits for the end of the search. Panics with the text of the error if the search has failed.
    fn join(mut self) -> Self {
        if let Err(error) = self.wait() {
            panic!("{error}");
        }
        self
    }

    /// Whether the search has ended with success: it has visited every reachable state, has reached one of the
    /// limits in `targets`, or has found enough discoveries. A search that has ended for another reason, or
    /// with an error, is never done.
    fn is_done(&self) -> bool {
        let is_target = |report: &Report<_, _>| {
            !self.shared.watch.has_hidden_states()
                && report.cut.is_none_or(|cut| self.targets.contains(&cut))
        };
        self.ended_well().is_some_and(|report| is_target(report) || is_all_shown(report))
    }

    // Replaces stateright's default method, which waits for `is_done` in a loop. The loop would
    // never end if a limit has ended the search early.
    fn report<R>(self, reporter: &mut R) -> Self
    where
        M::Action: Debug + PartialEq + Clone,
        M::State: Debug + Hash + PartialEq + Clone,
        R: Reporter<M>,
    {
        let began = Instant::now();
        while self.outcome().is_none() {
            reporter.report_checking(self.report_data(began));
            self.wait_for(reporter.delay());
        }
        let checking = self.join();
        reporter.report_checking(checking.report_data(began));
        let described = checking.discoveries().into_iter().map(|(name, path)| {
            let classification = checking.discovery_classification(name);
            (name, ReportDiscovery { path, classification })
        });
        reporter.report_discoveries(checking.model(), described.collect());
        checking
    }

    fn join_and_report<R>(self, reporter: &mut R) -> Self
    where
        M::Action: Debug + PartialEq + Clone,
        M::State: Debug + Hash + PartialEq + Clone,
        Self: Send + Sync,
        R: Reporter<M> + Send,
    {
        self.report(reporter)
    }

    // Replaces stateright's default method, which checks nothing in a model without properties, and
    // confuses properties with the same name.
    fn assert_properties(&self)
    where
        M::Action: Debug + Clone + PartialEq,
        M::State: Debug + Clone + PartialEq,
    {
        let Some(report) = self.found() else {
            panic!("Model checking is incomplete: it is still running.");
        };
        let mut properties = report.properties.iter();
        if let Some(violated) = properties.find(|p| p.verdict == PropertyVerdict::Violated) {
            if violated.path.is_some() {
                self.assert_no_discovery(violated.name);
            }
            panic!("Discovery for \"{}\" not found.", violated.name);
        }
        if !self.is_done() {
            panic!("Model checking is incomplete: {}.", self.why_incomplete(report));
        }
        for property in &report.properties {
            match property.expectation {
                Expectation::Sometimes if property.path.is_none() => {
                    panic!("Discovery for \"{}\" not found {}.", property.name, covered(report));
                }
                Expectation::Sometimes => {}
                Expectation::Always | Expectation::Eventually => remark_on(report, property),
            }
        }
    }

    /// Panics if the search has found a discovery, or may have missed one. A search that has reached a limit in
    /// `targets` passes, but a line on stderr then says that some states were not explored.
    fn assert_no_discovery(&self, name: &'static str)
    where
        M::Action: Debug + Clone + PartialEq,
        M::State: Debug + Clone + PartialEq,
    {
        if let Some(found) = self.discovery(name) {
            let kind = self.discovery_classification(name);
            let last = found.last_state();
            panic!("Unexpected \"{name}\" {kind} {found}Last state: {last:?}\n");
        }
        assert!(
            self.is_done(),
            "Discovery for \"{name}\" not found, but model checking is incomplete."
        );
        if let Some(report) = self.found()
            && let Some(property) = report.property(name)
        {
            remark_on(report, property);
        }
    }
}

fn is_all_shown<S, A>(report: &Report<S, A>) -> bool {
    !report.properties.is_empty() && report.properties.iter().all(|p| p.path.is_some())
}

/// Describes in words which states a search has explored.
fn covered<S, A>(report: &Report<S, A>) -> String {
    match report.cut {
        Some(Cut::Depth) => format!("up to this depth ({} steps)", report.depth),
        Some(Cut::Time) => format!("in this time ({} states)", report.distinct),
        _ => format!("in the {} states that were explored", report.distinct),
    }
}

/// Prints a remark if a property has no discovery, but the search may not have evaluated it in every reachable
/// state.
fn remark_on<S, A>(report: &Report<S, A>, property: &PropertyReport<S, A>) {
    // Skips an `eventually`, whose judge has its own remark.
    if property.expectation == Expectation::Eventually {
        return;
    }
    let gap = match (report.complete, report.exact) {
        (false, _) => "the other states were not explored",
        (true, false) => "a collision of their hashes can hide others, which `.exact()` rules out",
        (true, true) => return,
    };
    remark(&format!("no discovery for \"{}\" {}; {gap}", property.name, covered(report)));
}
