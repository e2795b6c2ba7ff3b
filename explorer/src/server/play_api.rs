//! The API for free play, and for raising the bounds of a path. A request has its whole path, or names a moment that the
//! server still knows, and has the steps after it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::routing::{get, post};
use checker::fingerprint::fingerprint;
use registry::find;
use registry::play::{Adopted, Continuation, Effort, PLAY_SCOPE, PlayError, raised_bounds};
use serde::{Deserialize, Serialize};

use super::Shared;
use super::answer::{Answer, RequestBody, json, on_own_thread, parse_json};
use super::turns::Turn;
use crate::scenario::find_scenario;
use crate::trace::{Played, catch_panics, hex};
use crate::{Action, Problem, SCHEMA, Subject, Trace};

/// Largest number of steps in a game, whose URL has all of them.
const MOST_STEPS: usize = 2_000;

/// Largest number of steps by which one answer continues a game. A cluster with heartbeats may never become quiescent.
const MOST_AHEAD: usize = 200;

/// Longest search that a request can ask for. It uses all cores.
const MOST_SEARCH_SECONDS: u64 = 60;

pub(super) fn router() -> Router<Arc<Shared>> {
    Router::new()
        .route("/play", get(menus).post(play))
        .route("/play/search", post(search))
        .route("/play/search/stop", post(stop_search))
        .route("/scenarios/{protocol}/{name}/games/{steps}", get(game_of_scenario))
        .route("/raise", post(raise))
}

/// A request about a game: its instance, its steps so far, and the options of this kind of request.
#[derive(Deserialize)]
struct GameRequest<T> {
    #[serde(flatten)]
    subject: Subject,
    #[serde(default)]
    path: Vec<Action>,
    #[serde(flatten)]
    options: T,
}

/// The options of `POST /play`. `cut` has the links that the player has cut, as pairs of indices of actors.
#[derive(Deserialize)]
struct PlayOptions {
    #[serde(default)]
    cut: Vec<(usize, usize)>,
    /// The [`Moment::handle`] of the steps before `path`.
    after: Option<String>,
}

/// The steps that the cluster takes by itself after the path of a request.
#[derive(Serialize)]
struct Moment {
    #[serde(flatten)]
    continuation: Continuation,
    /// Names the end of the request's path, for later requests.
    handle: String,
}

/// The seed and the limits of `POST /play/search`.
#[derive(Deserialize)]
struct SearchOptions {
    seed: Option<u64>,
    runs: Option<u64>,
    max_states: Option<u64>,
    time_limit_seconds: Option<u64>,
    /// Names the search for `POST /play/search/stop`.
    ticket: Option<String>,
}

/// The answer to a [`GameRequest`].
#[derive(Serialize)]
struct GameAnswer<T> {
    schema: u32,
    #[serde(flatten)]
    result: T,
    #[serde(skip_serializing_if = "Option::is_none")]
    trace: Option<Trace>,
}

impl<T> GameRequest<T> {
    /// Chooses the scope of free play, unless the request names one.
    fn into_game(mut self) -> Result<GameRequest<T>, Problem> {
        room_after(self.path.len())?;
        self.subject.scope.get_or_insert_with(|| PLAY_SCOPE.to_owned());
        Ok(self)
    }
}

/// Returns the number of steps that may follow.
fn room_after(steps: usize) -> Result<usize, Problem> {
    let too_long = || Problem::TooMuch(format!("a game has at most {MOST_STEPS} steps"));
    MOST_STEPS.checked_sub(steps).ok_or_else(too_long)
}

fn problem(error: PlayError) -> Problem {
    match error {
        PlayError::Request(error) => error.into(),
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
    let asked = parse_json::<GameRequest<PlayOptions>>(body)?.into_game()?;
    on_own_thread(move || catch_panics(|| go_on(&all, &asked))).await
}

fn go_on(
    all: &Shared,
    GameRequest { subject, path, options }: &GameRequest<PlayOptions>,
) -> Answer {
    let instance = subject.instance(all.config.registry)?;
    let mut played = match &options.after {
        Some(handle) => match all.games.find(handle)? {
            (of, played) if of == *subject => played,
            _ => return Err(all.games.unknown(handle)),
        },
        None => Played::begin(&*instance),
    };
    let ahead = MOST_AHEAD.min(room_after(played.steps() + path.len())?);
    played.take(&*instance, path)?;
    let mut continuation = played.run_on(&*instance, &options.cut, ahead).map_err(problem)?;
    // A handle depends only on the game, so it cannot name another one after a restart of the server.
    let handle = hex(fingerprint(&serde_json::json!([subject, options.after, path]).to_string()));
    all.games.store_as(&handle, (subject.clone(), played.remembered()));
    played.take(&*instance, &std::mem::take(&mut continuation.steps))?;
    let trace = Some(played.into_trace(&*instance, subject));
    json(&GameAnswer { schema: SCHEMA, result: Moment { continuation, handle }, trace })
}

async fn game_of_scenario(
    State(all): State<Arc<Shared>>,
    Path((protocol, name, steps)): Path<(String, String, usize)>,
) -> Answer {
    on_own_thread(move || {
        let protocol = find(all.config.registry, &protocol)?;
        let (scenario, _) = find_scenario(protocol, &name)?;
        let result =
            catch_panics(|| Adopted::from_scenario(protocol, &scenario, steps).map_err(problem))?;
        json(&GameAnswer { schema: SCHEMA, result, trace: None })
    })
    .await
}

async fn search(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    let GameRequest { subject, path, options } =
        parse_json::<GameRequest<SearchOptions>>(body)?.into_game()?;
    let usual = Effort::default();
    let seconds = options.time_limit_seconds.map(|seconds| seconds.min(MOST_SEARCH_SECONDS));
    let effort = Effort {
        time: seconds.map_or(usual.time, Duration::from_secs),
        states: options.max_states.unwrap_or(usual.states).min(usual.states),
        runs: options.runs.unwrap_or(usual.runs),
        seed: options.seed.unwrap_or(usual.seed),
    };
    let registry = all.config.registry;
    let work = move |turn: &Turn| {
        let instance = Arc::from(subject.instance(registry)?);
        let from_here = || simulation::search_from(&instance, &path, effort, &turn.watch());
        let mut result = catch_panics(|| from_here().map_err(problem))?;
        if let Some(bug) = subject.bug.as_ref().filter(|_| result.violated.is_none()) {
            let protocol = find(registry, &subject.protocol)?;
            let time = Duration::from_secs(MOST_SEARCH_SECONDS);
            let from_beginning = || Adopted::from_bug(protocol, bug, time, &turn.watch());
            (result.violated, result.from_beginning) =
                catch_panics(|| from_beginning().map_err(problem))?.unzip();
        }
        json(&GameAnswer { schema: SCHEMA, result, trace: None })
    };
    all.play_searches.take(options.ticket, work).await
}

async fn stop_search(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    all.play_searches.stop(body)
}

async fn raise(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    let GameRequest { subject, path, options: () } = parse_json(body)?;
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
