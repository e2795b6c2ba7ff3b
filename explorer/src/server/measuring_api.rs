//! The API for measurements. Unlike a check, a measurement takes only seconds, so its request is
//! answered with the complete result and leaves nothing on the server.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Router;
use axum::extract::State;
use axum::routing::post;
use checker::Options;
use registry::find;
use registry::measure::{self, Plan, WrongSetting};
use serde::Deserialize;

use super::Shared;
use super::answer::{Answer, RequestBody, json, parse_json};
use super::turns::Turn;
use crate::{MeasuredView, Problem, Registry};

/// Longest duration of a measurement, which is short because the page waits for the answer.
const TIME_LIMIT: Duration = Duration::from_secs(20);

/// Number of runs, if the request names none: the same as in the command `measure`.
const DEFAULT_RUNS: u32 = 1_000;

pub(super) fn router() -> Router<Arc<Shared>> {
    Router::new().route("/measure", post(measured)).route("/measure/stop", post(stop))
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
    /// Names the measurement for `POST /measure/stop`.
    ticket: Option<String>,
}

async fn measured(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    let request: MeasureRequest = parse_json(body)?;
    let registry = all.config.registry;
    let ticket = request.ticket.clone();
    all.measurements.take(ticket, move |turn| json(&measure(registry, &request, turn)?)).await
}

async fn stop(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    all.measurements.stop(body)
}

fn measure(
    registry: Registry,
    request: &MeasureRequest,
    turn: &Turn,
) -> Result<MeasuredView, Problem> {
    let protocol = find(registry, &request.protocol)?;
    let experiment = protocol.experiment(request.experiment.as_deref())?;
    let set: Vec<_> = request.set.iter().map(|(k, v)| (k.clone(), v.clone())).collect();
    let cases = measure::cases(experiment, &set, request.published)?;
    let plan = Plan {
        runs: request.runs.unwrap_or(DEFAULT_RUNS).max(1),
        seed: request.seed,
        threads: Options::default().threads,
        until: Instant::now().checked_add(TIME_LIMIT),
    };
    let measured = measure::measure_each(experiment, &cases, &plan, &turn.is_stopped)
        .map_err(|error| Problem::Panicked(error.to_string()))?;
    Ok(MeasuredView::new(protocol.name(), experiment, &plan, &cases, &measured))
}

impl From<WrongSetting> for Problem {
    fn from(wrong: WrongSetting) -> Problem {
        let hint = wrong.hint().map_or(String::new(), |hint| format!("; {hint}"));
        Problem::Malformed(format!("{wrong}{hint}"))
    }
}
