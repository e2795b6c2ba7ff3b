//! The API for simulations. One runs at a time, because it uses all cores, and the server keeps only the latest.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use axum::Router;
use axum::extract::State;
use axum::routing::{get, post};
use checker::Watch;
use checker::search::guarded;
use registry::{Request, SavedBound, SavedCounterexample, find};
use serde::{Deserialize, Serialize};
use simulation::{Finding, Settings, Simulation, SimulationReport};

use super::Shared;
use super::answer::{Answer, RequestBody, created, json, on_own_thread, parse_json};
use crate::{Problem, SCHEMA};

pub(super) fn router() -> Router<Arc<Shared>> {
    Router::new()
        .route("/simulation", get(latest).post(start))
        .route("/simulation/stop", post(stop))
}

/// The body of `POST /simulation`.
#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct SimulationRequest {
    protocol: String,
    #[serde(default)]
    set: BTreeMap<String, SavedBound>,
    bug: Option<String>,
    #[serde(default)]
    seed: u64,
    runs: Option<u64>,
    time_limit_seconds: Option<u32>,
}

/// A simulation that runs on its own thread, or has ended with a report or an error.
struct StartedSimulation {
    asked: SimulationRequest,
    watch: Watch,
    began: Instant,
    ended: OnceLock<Result<(SimulationReport, Option<SavedCounterexample>), String>>,
}

/// The one simulation of a server, if any was started.
#[derive(Default)]
pub(super) struct LatestSimulation(Mutex<Option<Arc<StartedSimulation>>>);

impl LatestSimulation {
    fn lock(&self) -> MutexGuard<'_, Option<Arc<StartedSimulation>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn stop(&self) {
        self.lock().iter().for_each(|started| started.watch.interrupt());
    }
}

/// The answer to `GET /simulation`: the progress, and at the end the result.
#[derive(Default, Serialize)]
struct SimulationView<'a> {
    schema: u32,
    status: &'static str,
    request: Option<&'a SimulationRequest>,
    runs: u64,
    steps: u64,
    seconds: f64,
    report: Option<&'a SimulationReport>,
    counterexample: Option<&'a SavedCounterexample>,
    error: Option<&'a str>,
}

fn view(started: Option<&StartedSimulation>) -> SimulationView<'_> {
    let none = SimulationView { schema: SCHEMA, status: "none", ..SimulationView::default() };
    let Some(StartedSimulation { asked, watch, began, ended }) = started else { return none };
    let view = SimulationView {
        request: Some(asked),
        runs: watch.progress().distinct,
        steps: watch.progress().generated,
        ..none
    };
    match ended.get() {
        None => {
            SimulationView { status: "running", seconds: began.elapsed().as_secs_f64(), ..view }
        }
        Some(Err(error)) => SimulationView { status: "failed", error: Some(error), ..view },
        Some(Ok((report, saved))) => SimulationView {
            status: "finished",
            seconds: report.seconds,
            report: Some(report),
            counterexample: saved.as_ref(),
            ..view
        },
    }
}

async fn latest(State(all): State<Arc<Shared>>) -> Answer {
    json(&view(all.simulation.lock().as_deref()))
}

async fn stop(all: State<Arc<Shared>>) -> Answer {
    all.simulation.stop();
    latest(all).await
}

async fn start(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    let asked: SimulationRequest = parse_json(body)?;
    on_own_thread(move || created(&view(Some(&*begin(&all, asked)?)))).await
}

fn begin(all: &Shared, asked: SimulationRequest) -> Result<Arc<StartedSimulation>, Problem> {
    let set = asked.set.iter().map(|(name, value)| (name.clone(), value.to_string()));
    let request = Request { scope: None, set: set.collect(), bug: asked.bug.clone() };
    let simulation = Simulation::new(find(all.config.registry, &asked.protocol)?, &request)?;
    let mut settings = asked.runs.map_or_else(Settings::default, Settings::with_runs);
    settings.time = asked
        .time_limit_seconds
        .map(|seconds| Duration::from_secs(seconds.into()))
        .or(settings.time);
    (settings.seed, settings.memory) = (asked.seed, all.config.memory);

    let mut latest = all.simulation.lock();
    if latest.as_ref().is_some_and(|started| started.ended.get().is_none()) {
        return Err(Problem::TooMuch("a simulation runs already; stop it first".to_owned()));
    }
    let started = Arc::new(StartedSimulation {
        asked,
        watch: Watch::new(),
        began: Instant::now(),
        ended: OnceLock::new(),
    });
    let running = Arc::clone(&started);
    let work = move || {
        let result = guarded(|| {
            let outcome = simulation.run(&settings, &running.watch)?;
            Ok((
                simulation.report(&settings, &outcome),
                outcome.finding.as_ref().and_then(Finding::saved),
            ))
        });
        running
            .ended
            .get_or_init(|| result.and_then(|result| result).map_err(|error| error.to_string()));
    };
    let refused = |error| Problem::TooMuch(format!("the system refused a thread: {error}"));
    std::thread::Builder::new().name("simulation".to_owned()).spawn(work).map_err(refused)?;
    Ok(Arc::clone(latest.insert(started)))
}
