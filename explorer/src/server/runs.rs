//! Checks that were started from the page. Each check runs on a thread of its own. The [`Watch`] of a check
//! counts the states that were found so far, and can interrupt the check.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use base::limits::resident_bytes;
use checker::search::PropertyVerdict;
use checker::{Engine, Limits, Options, Verdict, Watch};
use registry::{CheckReport, GoalView, Instance, Listed, Network, SavedBound};
use serde::{Deserialize, Serialize};

use super::handles;
use super::liveness::{self, LivenessView};
use crate::instance_description::property;
use crate::view_helpers::Bounds;
use crate::{Action, Problem, Registry, SCHEMA, Subject};

/// Largest number of checks that run at the same time. They share the cores and the limit on memory.
const MOST_RUNNING: usize = 4;

/// Largest number of checks that are stored, each with its paths. If there are more, the oldest finished check is
/// removed.
const MOST_KEPT: usize = 64;

/// Largest number of threads of one check. Machines have fewer cores, so more threads would only use up the
/// resources of the system.
const MOST_THREADS: usize = 1024;

/// Request to start a check: the instance and the options of the search.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CheckRequest {
    protocol: String,
    #[serde(default)]
    scope: Option<String>,
    #[serde(default)]
    set: BTreeMap<String, SavedBound>,
    #[serde(default)]
    bug: Option<String>,
    /// The network in which liveness is checked; by default that of the seeded bug, if it has one.
    #[serde(default)]
    network: Option<String>,
    #[serde(default)]
    engine: Option<String>,
    #[serde(default)]
    threads: Option<usize>,
    #[serde(default)]
    keep_going: bool,
    /// Whether the check also answers the protocol's questions, as `compare` does.
    #[serde(default)]
    questions: bool,
    #[serde(default)]
    max_states: Option<u64>,
    #[serde(default)]
    max_depth: Option<u32>,
    #[serde(default)]
    time_limit_seconds: Option<u64>,
}

impl CheckRequest {
    fn options(&self, memory: Option<u64>) -> Result<Options, Problem> {
        let default = Options::default();
        let engine = match &self.engine {
            None => default.engine,
            Some(name) => name
                .parse()
                .map_err(|_| Problem::unknown("engine", name, Engine::ALL.map(Engine::name)))?,
        };
        let threads = self.threads.unwrap_or(default.threads);
        if !(1..=MOST_THREADS).contains(&threads) {
            let message = format!("`threads` must be from 1 to {MOST_THREADS}, not {threads}");
            return Err(Problem::Malformed(message));
        }
        let limits = Limits {
            states: self.max_states,
            depth: self.max_depth,
            time: self.time_limit_seconds.map(Duration::from_secs),
            memory,
        };
        let threads = if engine.is_sequential() { 1 } else { threads };
        Ok(Options { engine, threads, keep_going: self.keep_going, limits, ..default })
    }
}

/// A check that was started, and perhaps has ended.
pub(crate) struct Run {
    id: String,
    pub(crate) subject: Subject,
    pub(crate) instance: Arc<dyn Instance>,
    options: Options,
    network: Option<Network>,
    /// Whether the check was asked to answer the protocol's questions.
    questions: bool,
    watch: Arc<Watch>,
    began: Instant,
    began_ms: u64,
    ended: Mutex<Option<Ended>>,
}

/// Result of a check that has ended.
struct Ended {
    seconds: f64,
    /// Memory of the process when the check ended, in bytes. Measured at that time, because later checks
    /// change it.
    memory: u64,
    outcome: Result<CheckReport, String>,
    /// Verdicts on liveness; empty without a network, and unless safety holds.
    goals: Vec<GoalView>,
}

/// Locks a mutex, even if it is poisoned because a thread has panicked while it held the lock. Such a panic
/// cannot leave a change half done, so the data is still valid.
fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// All checks that are stored: those that are running, and the latest finished ones.
pub(crate) struct Runs {
    registry: Registry,
    memory: Option<u64>,
    runs: Mutex<Vec<Arc<Run>>>,
}

impl Runs {
    pub(crate) fn new(registry: Registry, memory: Option<u64>) -> Runs {
        Runs { registry, memory, runs: Mutex::default() }
    }

    /// Starts a check on a thread of its own, unless [`MOST_RUNNING`] checks are running.
    pub(crate) fn start(&self, request: CheckRequest) -> Result<Arc<Run>, Problem> {
        let options = request.options(self.memory)?;
        let CheckRequest { protocol, scope, set, bug, questions, network, .. } = request;
        let mut wanted = Subject { protocol, scope, set, bug };
        let network = liveness::network(self.registry, &mut wanted, network.as_deref())?;
        let instance: Arc<dyn Instance> = Arc::from(match questions {
            true => wanted.build(self.registry, Listed::questioned)?,
            false => wanted.instance(self.registry)?,
        });
        let mut runs = locked(&self.runs);
        if runs.iter().filter(|run| run.is_running()).count() >= MOST_RUNNING {
            let message = format!("{MOST_RUNNING} checks run already; stop one of them first");
            return Err(Problem::TooMuch(message));
        }
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let run = Arc::new(Run {
            id: handles::new(),
            subject: Subject::of(self.registry, &*instance),
            instance,
            options,
            network,
            questions,
            watch: Arc::new(Watch::new()),
            began: Instant::now(),
            began_ms: now.as_millis() as u64,
            ended: Mutex::new(None),
        });
        let running = Arc::clone(&run);
        std::thread::Builder::new()
            .name(format!("check {}", run.id))
            .spawn(move || running.check())
            .map_err(|error| Problem::TooMuch(format!("the system refused a thread: {error}")))?;
        if runs.len() >= MOST_KEPT
            && let Some(oldest) = runs.iter().position(|run| !run.is_running())
        {
            runs.remove(oldest);
        }
        runs.push(Arc::clone(&run));
        Ok(run)
    }

    /// Returns all stored checks, the oldest first.
    pub(crate) fn all(&self) -> Vec<Arc<Run>> {
        locked(&self.runs).clone()
    }

    /// Finds the check with this id.
    pub(crate) fn find(&self, id: &str) -> Result<Arc<Run>, Problem> {
        let found = self.all().into_iter().find(|run| run.id == id);
        found.ok_or_else(|| Problem::Unknown { what: "run", name: id.to_owned(), nearest: None })
    }

    pub(crate) fn stop_all(&self) {
        self.all().iter().for_each(|run| run.stop());
    }
}

impl Run {
    fn check(&self) {
        let mut goals = Vec::new();
        // A panic of the model is an error of the search. Any other panic must be caught as well, or
        // the check would appear to run forever.
        let checked = checker::search::guarded(|| {
            // The page counts single states and calls its paths shortest. With coverage, no sets of states are explored.
            let coverage = self.instance.unbounded_faults().is_some();
            let checked =
                self.instance.check(&Options { coverage, ..self.options.clone() }, &self.watch)?;
            if let Some(network) = &self.network
                && self.instance.judge(&checked).verdict == Verdict::Holds
            {
                let mut options = self.options.clone();
                options.limits.time =
                    options.limits.time.map(|time| time.saturating_sub(self.began.elapsed()));
                goals = liveness::check(&*self.instance, network, &options, &self.watch)?;
            }
            Ok(checked)
        });
        let outcome = checked.and_then(|checked| checked).map_err(|error| error.to_string());
        let seconds = self.began.elapsed().as_secs_f64();
        *locked(&self.ended) = Some(Ended { seconds, memory: resident_bytes(), outcome, goals });
    }

    pub(crate) fn is_running(&self) -> bool {
        locked(&self.ended).is_none()
    }

    pub(crate) fn stop(&self) {
        self.watch.interrupt();
    }

    /// Returns the steps, after the scope's script, of the path that the check has found for a
    /// property.
    pub(crate) fn path(&self, name: &str) -> Result<Vec<Action>, Problem> {
        let ended = locked(&self.ended);
        let goal = ended.iter().flat_map(|ended| &ended.goals).find(|one| one.goal.name == name);
        if let Some(lasso) = goal.and_then(|goal| goal.lasso.as_ref()) {
            return Ok(lasso.path.steps[lasso.prefix_steps..]
                .iter()
                .map(|(action, _)| action.clone())
                .collect());
        }
        let name = property(&*self.instance, name)?.name;
        let report = match ended.as_ref().map(|ended| &ended.outcome) {
            Some(Ok(report)) => report,
            _ => return Err(no_path("the check is still running or has failed", name)),
        };
        let path = report.report.property(name).and_then(|property| property.path.as_ref());
        let path =
            path.ok_or_else(|| no_path("the check has found no path for this property", name))?;
        let steps = path.steps.iter().skip(report.prefix_steps);
        Ok(steps.map(|(action, _)| action.clone()).collect())
    }

    /// Returns the current counters, or the final ones of a check that has ended.
    pub(crate) fn progress(&self) -> ProgressView {
        let ended = locked(&self.ended);
        let seconds = ended.as_ref().map_or(self.began.elapsed().as_secs_f64(), |e| e.seconds);
        let progress = self.watch.progress();
        let report = ended.as_ref().and_then(|ended| ended.outcome.as_ref().ok());
        let report = report.map(|checked| &checked.report);
        let distinct = report.map_or(progress.distinct, |report| report.distinct);
        let memory = ended.as_ref().map_or_else(resident_bytes, |ended| ended.memory);
        ProgressView {
            distinct,
            generated: report.map_or(progress.generated, |report| report.generated),
            depth: report.map_or(progress.depth, |report| report.depth),
            frontier: if report.is_some() { 0 } else { progress.frontier },
            // Divides by at least one millisecond: a coarse clock can measure 0 seconds, and JSON has no
            // infinity.
            per_second: (distinct as f64 / seconds.max(1e-3)) as u64,
            memory_bytes: memory,
            seconds,
        }
    }

    /// Returns everything that the page shows of the check.
    pub(crate) fn view(&self) -> RunView {
        let progress = self.progress();
        let ended = locked(&self.ended);
        let (status, checked, error) = match ended.as_ref().map(|ended| &ended.outcome) {
            None => ("running", None, None),
            Some(Ok(checked)) => ("finished", Some(checked), None),
            Some(Err(error)) => ("failed", None, Some(error.clone())),
        };
        let report = checked.map(|checked| &checked.report);
        let judgement = checked.map(|checked| self.instance.judge(checked));
        let goals = ended.as_ref().map_or(&[][..], |ended| &ended.goals);
        RunView {
            schema: SCHEMA,
            id: self.id.clone(),
            subject: self.subject.clone(),
            bounds: Bounds(self.instance.bounds()),
            engine: self.options.engine.name(),
            threads: self.options.threads,
            questions: self.questions,
            status,
            began_ms: self.began_ms,
            seconds: progress.seconds,
            progress,
            verdict: judgement
                .as_ref()
                .map(|safety| liveness::overall(safety.verdict, goals).name()),
            not_reached: judgement.map_or_else(Vec::new, |judgement| judgement.not_reached),
            limit_reached: report.and_then(|report| report.cut).map(|cut| cut.name()),
            properties: self.properties(checked),
            report: checked.map(|checked| self.report(checked, goals)),
            liveness: LivenessView::of(&*self.instance, self.network.as_ref(), goals),
            error,
        }
    }

    fn properties(&self, checked: Option<&CheckReport>) -> Vec<PropertyView> {
        let view = |info: registry::PropertyInfo| {
            let found = checked.and_then(|checked| checked.report.property(info.name));
            let path = found.and_then(|property| property.path.as_ref());
            let prefix = checked.map_or(0, |checked| checked.prefix_steps);
            PropertyView {
                name: info.name,
                kind: info.kind.name(),
                statement: info.statement,
                question: self.instance.questions().contains(&info.name),
                verdict: found.map(|property| PropertyVerdict::name(property.verdict)),
                steps: path.map(|path| path.len() - prefix),
                trace: path.is_some(),
            }
        };
        self.instance.properties().into_iter().map(view).collect()
    }

    fn report(&self, checked: &CheckReport, goals: &[GoalView]) -> ReportView {
        let report = &checked.report;
        ReportView {
            verdict: liveness::overall(self.instance.judge(checked).verdict, goals).name(),
            distinct_states: report.distinct,
            generated_states: report.generated,
            depth: report.depth,
            complete: report.complete,
            limit_reached: report.cut.map(|cut| cut.name()),
            seconds: report.elapsed.as_secs_f64(),
            collision_probability: report.collision_probability,
            exact: report.exact,
            bounds_reached: checked.bounds_reached.clone(),
            ignored: self.instance.ignored().into_iter().map(|part| part.sentence()).collect(),
        }
    }
}

fn no_path(reason: &str, property: &str) -> Problem {
    Problem::Unknown { what: "path", name: format!("{property}: {reason}"), nearest: None }
}

/// The counters of a check.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub(crate) struct ProgressView {
    pub(crate) distinct: u64,
    generated: u64,
    depth: u32,
    frontier: u64,
    per_second: u64,
    memory_bytes: u64,
    seconds: f64,
}

/// A check, as the page shows it.
#[derive(Serialize)]
pub(crate) struct RunView {
    schema: u32,
    id: String,
    #[serde(flatten)]
    subject: Subject,
    bounds: Bounds,
    engine: &'static str,
    threads: usize,
    questions: bool,
    /// `running`, `finished`, or `failed` if the check ended with an error and has no verdict.
    status: &'static str,
    /// Start of the check, in milliseconds since 1970.
    began_ms: u64,
    seconds: f64,
    progress: ProgressView,
    verdict: Option<&'static str>,
    /// Names of the `sometimes` properties that are never reached, but do not count as violated.
    not_reached: Vec<&'static str>,
    limit_reached: Option<&'static str>,
    properties: Vec<PropertyView>,
    report: Option<ReportView>,
    liveness: Option<LivenessView>,
    error: Option<String>,
}

/// A property with its result in a check.
#[derive(Serialize)]
struct PropertyView {
    name: &'static str,
    kind: &'static str,
    statement: &'static str,
    /// Whether the property is only a question, so that neither verdict counts as a violation.
    question: bool,
    verdict: Option<&'static str>,
    steps: Option<usize>,
    /// Whether the check has a path to show: a violation of this property, or an example of it.
    trace: bool,
}

/// Results of a check, with the field names that the JSON of `check` uses.
#[derive(Serialize)]
struct ReportView {
    verdict: &'static str,
    distinct_states: u64,
    generated_states: u64,
    depth: u32,
    complete: bool,
    limit_reached: Option<&'static str>,
    seconds: f64,
    collision_probability: f64,
    exact: bool,
    bounds_reached: Vec<&'static str>,
    ignored: Vec<&'static str>,
}
