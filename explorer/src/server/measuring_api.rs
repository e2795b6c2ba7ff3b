//! The API for measurements. Unlike a check, a measurement takes only seconds, so its request is
//! answered with the complete result and leaves nothing on the server.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, TryLockError};
use std::time::{Duration, Instant};

use axum::Router;
use axum::extract::State;
use axum::routing::post;
use checker::Options;
use registry::find;
use registry::measure::{self, Plan, WrongSetting};
use serde::Deserialize;

use super::Shared;
use super::answer::{Answer, RequestBody, json, on_own_thread, parse_json};
use crate::{MeasuredView, Problem};

/// Longest duration of a measurement, which is short because the page waits for the answer.
const TIME_LIMIT: Duration = Duration::from_secs(20);

/// Number of runs, if the request names none: the same as in the command `measure`.
const DEFAULT_RUNS: u32 = 1_000;

pub(super) fn router() -> Router<Arc<Shared>> {
    Router::new().route("/measure", post(measured))
}

/// Request for a measurement.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct MeasureRequest {
    protocol: String,
    #[serde(default)]
    experiment: Option<String>,
    /// Parameters with their values, as for `--set` on the command line.
    #[serde(default)]
    set: BTreeMap<String, String>,
    /// Whether to measure the settings of the published tables instead of those in `set`.
    #[serde(default)]
    published: bool,
    #[serde(default)]
    runs: Option<u32>,
    #[serde(default)]
    seed: u64,
}

async fn measured(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    let request: MeasureRequest = parse_json(body)?;
    on_own_thread(move || json(&measure(&all, &request)?)).await
}

fn measure(all: &Shared, request: &MeasureRequest) -> Result<MeasuredView, Problem> {
    // A measurement uses all cores, so a second one at the same time would only slow down both.
    static ONE_AT_A_TIME: Mutex<()> = Mutex::new(());
    let _only = match ONE_AT_A_TIME.try_lock() {
        Err(TryLockError::WouldBlock) => {
            let message = "another measurement is running; wait until it has ended".to_owned();
            return Err(Problem::TooMuch(message));
        }
        Err(TryLockError::Poisoned(lock)) => lock.into_inner(),
        Ok(lock) => lock,
    };
    let protocol = find(all.config.registry, &request.protocol)?;
    let experiment = protocol.experiment(request.experiment.as_deref())?;
    let set: Vec<_> = request.set.iter().map(|(k, v)| (k.clone(), v.clone())).collect();
    let cases = measure::cases(experiment, &set, request.published)?;
    let plan = Plan {
        runs: request.runs.unwrap_or(DEFAULT_RUNS).max(1),
        seed: request.seed,
        threads: Options::default().threads,
        until: Instant::now().checked_add(TIME_LIMIT),
    };
    let measured = measure::measure_each(experiment, &cases, &plan, &AtomicBool::new(false))
        .map_err(|error| Problem::Panicked(error.to_string()))?;
    Ok(MeasuredView::new(protocol.name(), experiment, &plan, &cases, &measured))
}

impl From<WrongSetting> for Problem {
    fn from(wrong: WrongSetting) -> Problem {
        let hint = wrong.hint().map_or(String::new(), |hint| format!("; {hint}"));
        Problem::Malformed(format!("{wrong}{hint}"))
    }
}
