//! The API for free play, and for raising the bounds of a path. The server keeps no game: each request has its path.

use std::collections::BTreeMap;
use std::sync::{Arc, TryLockError};
use std::time::Duration;

use axum::Router;
use axum::extract::State;
use axum::routing::{get, post};
use registry::find;
use registry::play::{Effort, PLAY_SCOPE, PlayError, raised_bounds, run_on};
use serde::{Deserialize, Serialize};

use super::Shared;
use super::answer::{Answer, RequestBody, json, on_own_thread, parse_json};
use crate::trace::catch_panics;
use crate::{Action, Problem, SCHEMA, Subject, Trace, TraceRequest, trace};

/// Largest number of steps in a game, which each request executes again.
const MOST_STEPS: usize = 2_000;

/// Largest number of steps by which one answer continues a game.
const MOST_AHEAD: usize = 200;

/// Longest search that a request can ask for.
const MOST_SEARCH_SECONDS: u64 = 60;

pub(super) fn router() -> Router<Arc<Shared>> {
    Router::new()
        .route("/play", get(menus).post(play))
        .route("/play/search", post(search))
        .route("/raise", post(raise))
}

#[derive(Deserialize)]
struct Asked<T> {
    #[serde(flatten)]
    subject: Subject,
    #[serde(default)]
    path: Vec<Action>,
    #[serde(flatten)]
    options: T,
}

#[derive(Deserialize)]
struct PlayOptions {
    #[serde(default)]
    cut: Vec<(usize, usize)>,
}

#[derive(Deserialize)]
struct SearchOptions {
    seed: Option<u64>,
    runs: Option<u64>,
    max_states: Option<u64>,
    time_limit_seconds: Option<u64>,
}

#[derive(Serialize)]
struct Answered<T> {
    schema: u32,
    #[serde(flatten)]
    result: T,
    #[serde(skip_serializing_if = "Option::is_none")]
    trace: Option<Trace>,
}

impl<T> Asked<T> {
    /// Chooses the scope of free play, unless the request names one.
    fn into_game(mut self) -> Result<Asked<T>, Problem> {
        if self.path.len() > MOST_STEPS {
            return Err(Problem::TooMuch(format!("a game has at most {MOST_STEPS} steps")));
        }
        self.subject.scope.get_or_insert_with(|| PLAY_SCOPE.to_owned());
        Ok(self)
    }
}

fn problem(error: PlayError) -> Problem {
    match error {
        PlayError::Path(error) => error.into(),
        PlayError::Search(error) => Problem::Panicked(error.to_string()),
        error => Problem::Malformed(error.to_string()),
    }
}

async fn menus(State(all): State<Arc<Shared>>) -> Answer {
    let menus: Vec<_> = all.config.registry.iter().filter_map(|one| one.play_menu()).collect();
    json(&serde_json::json!({ "schema": SCHEMA, "protocols": menus, "most_steps": MOST_STEPS }))
}

async fn play(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    let Asked { subject, mut path, options } =
        parse_json::<Asked<PlayOptions>>(body)?.into_game()?;
    on_own_thread(move || {
        let instance = subject.instance(all.config.registry)?;
        let ahead = MOST_AHEAD.min(MOST_STEPS - path.len());
        let mut result =
            catch_panics(|| run_on(&*instance, &path, &options.cut, ahead).map_err(problem))?;
        path.append(&mut result.steps);
        let trace = trace(&TraceRequest {
            instance: &*instance,
            subject: &subject,
            property: None,
            actions: &path,
            fingerprints: &[],
            with_next: false,
        })?;
        json(&Answered { schema: SCHEMA, result, trace: Some(trace) })
    })
    .await
}

async fn search(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    let Asked { subject, path, options } = parse_json::<Asked<SearchOptions>>(body)?.into_game()?;
    let mut effort = Effort::default();
    effort.seed = options.seed.unwrap_or(effort.seed);
    effort.runs = options.runs.unwrap_or(effort.runs);
    effort.states = options.max_states.unwrap_or(effort.states).min(effort.states);
    if let Some(seconds) = options.time_limit_seconds {
        effort.time = Duration::from_secs(seconds.min(MOST_SEARCH_SECONDS));
    }
    on_own_thread(move || {
        let turn = all.play_search.try_lock();
        if matches!(turn, Err(TryLockError::WouldBlock)) {
            return Err(Problem::TooMuch("a search runs already; wait for its end".to_owned()));
        }
        let instance = Arc::from(subject.instance(all.config.registry)?);
        let result =
            catch_panics(|| simulation::search_from(&instance, &path, effort).map_err(problem))?;
        json(&Answered { schema: SCHEMA, result, trace: None })
    })
    .await
}

async fn raise(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    let Asked { subject, path, options: () } = parse_json(body)?;
    on_own_thread(move || {
        // Refuses wrong names and impossible steps, which would otherwise look as if no bound were in the way.
        let instance = subject.instance(all.config.registry)?;
        catch_panics(|| {
            let mut walk = instance.begin();
            Ok(path.iter().try_for_each(|action| walk.take(action).map(drop))?)
        })?;
        let protocol = find(all.config.registry, &subject.protocol)?;
        let set = BTreeMap::from_iter(raised_bounds(protocol, &subject.request(), &path));
        json(&serde_json::json!({ "schema": SCHEMA, "set": set }))
    })
    .await
}
