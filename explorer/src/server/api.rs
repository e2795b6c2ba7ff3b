//! Routes of the API under `/api/v1`, and of the page's own files.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, Query, State};
use axum::http::{StatusCode, header};
use axum::middleware::from_fn_with_state;
use axum::response::sse::{Event, KeepAlive, Sse};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use futures_util::stream::{Stream, unfold};
use registry::{Instance, SavedCounterexample};
use serde::{Deserialize, Serialize};

use super::answer::{
    Answer, MEMORY_PER_BYTE_OF_FILE, MEMORY_PER_BYTE_OF_JSON, RequestBody, body_limit, created,
    error_answer, json, on_own_thread, parse_json,
};
use super::catalogue::catalogue;
use super::guard::guard;
use super::runs::{CheckRequest, ProgressView, Run};
use super::{Opened, Shared, pages_api};
use crate::assets::{asset, content_type, script};
use crate::export::file_name as export_name;
use crate::graph::graph;
use crate::html_report::{SentReport, report_on};
use crate::reached_state::why_path_ends;
use crate::trace::TraceRequest;
use crate::{
    Action, Form, ImpossibleStep, MOST_STEPS_WITH_EVENTS, OutcomeView, Page, Problem, SCHEMA,
    Subject, Trace, explore, export, minimised, report_on_page, trace,
};

/// Time limit for minimising a path, which removes the steps that its property does not need. It is short because the
/// page waits for the answer.
const MINIMISING_TIME_LIMIT: Duration = Duration::from_secs(10);

/// Interval at which an event stream checks whether the counters of a check have changed. Nobody can read more than
/// five numbers in a second.
const LOOK_EVERY: Duration = Duration::from_millis(200);

/// The data of the server, as axum passes it to a handler.
type SharedState = State<Arc<Shared>>;

pub(super) fn router(shared: Arc<Shared>) -> Router {
    let for_files = body_limit(shared.config.memory, MEMORY_PER_BYTE_OF_FILE);
    let api = Router::new()
        .route(
            "/models",
            get(async |State(all): SharedState| json(&catalogue(all.config.registry))),
        )
        .route("/opened", get(opened))
        .route("/alive", get(alive))
        .route("/runs", get(runs).post(start))
        .route("/runs/{id}", get(run))
        .route("/runs/{id}/stop", post(stop))
        .route("/runs/{id}/events", get(events))
        .route("/runs/{id}/traces/{property}", get(run_trace))
        .route("/scenarios/{protocol}/{name}", get(scenario))
        .route("/traces", post(saved_trace))
        .route("/traces/follow", post(follow))
        .route("/traces/{handle}/next/{state}", get(next))
        .route("/explore", post(explored))
        .route("/graph", post(state_graph))
        .route("/export/{form}", post(exported))
        .route("/report", post(report))
        .route("/pages", post(pages_api::upload).layer(for_files))
        .merge(super::kept_api::router(for_files))
        .merge(super::measuring_api::router())
        .merge(super::play_api::router())
        .merge(super::simulation_api::router())
        .merge(super::recording_api::router(for_files));
    Router::new()
        .nest("/api/v1", api)
        .route("/", get(async || file("index.html")))
        .route("/page.js", get(joined_script))
        .route("/{*path}", get(async |Path(path): Path<String>| file(&path)))
        .method_not_allowed_fallback(async || {
            let message = "this URL does not support this HTTP method";
            error_answer(StatusCode::METHOD_NOT_ALLOWED, "method", message, None)
        })
        .layer(body_limit(shared.config.memory, MEMORY_PER_BYTE_OF_JSON))
        .layer(from_fn_with_state(Arc::clone(&shared), guard))
        .with_state(shared)
}

async fn joined_script() -> Answer {
    Ok(([(header::CONTENT_TYPE, content_type("page.js"))], script()?).into_response())
}

fn file(path: &str) -> Response {
    match asset(path) {
        Some(text) => ([(header::CONTENT_TYPE, content_type(path))], text).into_response(),
        None => {
            let message = format!("this server has no file `/{path}`");
            error_answer(StatusCode::NOT_FOUND, "unknown-name", &message, None)
        }
    }
}

// ---- Checks that users start from the page -----------------------------------------------------

/// The answer to `GET /runs`.
#[derive(Serialize)]
struct AllRuns<T> {
    schema: u32,
    runs: Vec<T>,
}

async fn runs(State(all): SharedState) -> Answer {
    let runs = all.runs.all().iter().map(|run| run.view()).collect();
    json(&AllRuns { schema: SCHEMA, runs })
}

async fn start(State(all): SharedState, body: RequestBody) -> Answer {
    let request: CheckRequest = parse_json(body)?;
    on_own_thread(move || created(&all.runs.start(request)?.view())).await
}

async fn run(State(all): SharedState, Path(id): Path<String>) -> Answer {
    json(&all.runs.find(&id)?.view())
}

async fn stop(State(all): SharedState, Path(id): Path<String>) -> Answer {
    let run = all.runs.find(&id)?;
    run.stop();
    json(&run.view())
}

async fn events(State(all): SharedState, Path(id): Path<String>) -> Response {
    match all.runs.find(&id) {
        Ok(run) => Sse::new(progress_events(run)).keep_alive(KeepAlive::default()).into_response(),
        Err(problem) => problem.into_response(),
    }
}

/// State of an event stream that reports the progress of a check.
struct ProgressStream {
    run: Arc<Run>,
    last: Option<ProgressView>,
    has_ended: bool,
}

/// Streams the counters of a check whenever they change, and finally the result.
fn progress_events(run: Arc<Run>) -> impl Stream<Item = Result<Event, Infallible>> {
    unfold(ProgressStream { run, last: None, has_ended: false }, async |mut stream| {
        if stream.has_ended {
            return None;
        }
        loop {
            if stream.last.is_some() {
                tokio::time::sleep(LOOK_EVERY).await;
            }
            if !stream.run.is_running() {
                stream.has_ended = true;
                return Some((Ok(event("finished", &stream.run.view())), stream));
            }
            let now = stream.run.progress();
            if stream.last.is_none_or(|last| last.distinct != now.distinct) {
                stream.last = Some(now);
                return Some((Ok(event("progress", &now)), stream));
            }
        }
    })
}

fn event(name: &str, value: &impl Serialize) -> Event {
    // Values of this API consist of numbers and texts, so writing them as JSON cannot fail.
    Event::default().event(name).data(serde_json::to_string(value).unwrap_or_default())
}

/// Keeps a connection open without sending events, so that a client notices at once when the server ends.
async fn alive() -> Response {
    let silence = futures_util::stream::pending::<Result<Event, Infallible>>();
    Sse::new(silence).keep_alive(KeepAlive::default()).into_response()
}

// ---- Traces: paths that the server executes for the page ---------------------------------------

/// The query of a request for a trace. If `minimised` is not 0, the steps that the property does not need are removed.
#[derive(Deserialize)]
struct TraceOptions {
    #[serde(default)]
    minimised: u8,
}

/// Executes a path as it was found or, if requested, without the steps that its property does not need.
fn trace_or_minimised(wanted: &TraceRequest<'_>, options: &TraceOptions) -> Result<Trace, Problem> {
    if options.minimised == 0 { trace(wanted) } else { minimised(wanted, MINIMISING_TIME_LIMIT) }
}

async fn run_trace(
    State(all): SharedState,
    Path((id, property)): Path<(String, String)>,
    Query(options): Query<TraceOptions>,
) -> Answer {
    let run = all.runs.find(&id)?;
    on_own_thread(move || {
        let actions = run.path(&property)?;
        let wanted = TraceRequest {
            instance: &*run.instance,
            subject: &run.subject,
            property: Some(&property),
            actions: &actions,
            fingerprints: &[],
            with_next: false,
        };
        let mut trace = trace_or_minimised(&wanted, &options)?;
        all.traces.store(Arc::clone(&run.instance), &mut trace);
        json(&trace)
    })
    .await
}

async fn saved_trace(
    State(all): SharedState,
    Query(options): Query<TraceOptions>,
    body: RequestBody,
) -> Answer {
    let saved: serde_json::Value = parse_json(body)?;
    on_own_thread(move || {
        if saved["driven"] == true || saved["failure"]["driven"] == true {
            let saved = trace::SavedDifference::read(&saved)?;
            return json(&trace::difference(all.config.registry, saved)?);
        }
        let saved = SavedCounterexample::deserialize(saved).map_err(|error| {
            Problem::Malformed(format!("this is no saved counterexample: {error}"))
        })?;
        let whole = crate::saved_trace(all.config.registry, &saved, false)?;
        let instance = whole.subject.instance_with(all.config.registry, whole.property)?;
        let mut trace = whole;
        if options.minimised != 0 {
            let actions: Vec<_> = trace.actions().collect();
            let wanted = TraceRequest {
                instance: &*instance,
                subject: &trace.subject,
                property: trace.property,
                actions: &actions,
                fingerprints: &[],
                with_next: false,
            };
            trace = minimised(&wanted, MINIMISING_TIME_LIMIT)?;
        }
        all.traces.store(Arc::from(instance), &mut trace);
        json(&trace)
    })
    .await
}

async fn scenario(
    State(all): SharedState,
    Path((protocol, name)): Path<(String, String)>,
) -> Answer {
    on_own_thread(move || {
        let mut trace = crate::scenario_trace(all.config.registry, &protocol, &name, false)?;
        all.traces.store(Arc::from(trace.subject.instance(all.config.registry)?), &mut trace);
        json(&trace)
    })
    .await
}

/// Lists the events that can happen in one state of a trace that the server has stored.
async fn next(State(all): SharedState, Path((handle, state)): Path<(String, usize)>) -> Answer {
    on_own_thread(move || json(&all.traces.next_events(&handle, state)?)).await
}

/// Request that contains a path, and the instance to which the path belongs.
#[derive(Deserialize)]
struct PathRequest {
    #[serde(flatten)]
    subject: Subject,
    #[serde(default)]
    path: Vec<Action>,
    #[serde(default)]
    fingerprints: Vec<String>,
    #[serde(default)]
    property: Option<String>,
    /// The outcome that a report of the path shows.
    #[serde(default)]
    outcome: Option<OutcomeView>,
}

impl PathRequest {
    fn instance(&self, all: &Shared) -> Result<Arc<dyn Instance>, Problem> {
        Ok(Arc::from(self.subject.instance_with(all.config.registry, self.property.as_deref())?))
    }

    /// Combines `instance` with the path of this request, and passes both to `work`.
    fn with<T>(
        &self,
        all: &Shared,
        instance: &dyn Instance,
        work: impl FnOnce(&TraceRequest<'_>) -> Result<T, Problem>,
    ) -> Result<T, Problem> {
        work(&TraceRequest {
            instance,
            subject: &Subject::of(all.config.registry, instance),
            property: self.property.as_deref(),
            actions: &self.path,
            fingerprints: &self.fingerprints,
            with_next: false,
        })
    }
}

/// The query of `POST /traces/follow`. If `as_far` is not 0, an impossible step ends the path and is no error.
#[derive(Deserialize)]
struct FollowOptions {
    #[serde(default)]
    as_far: u8,
}

/// Answer for a path that may contain an impossible step.
#[derive(Serialize)]
struct FollowedPath {
    #[serde(flatten)]
    trace: Trace,
    /// The impossible step at which the path was cut off; `None` if all steps are possible.
    broken: Option<ImpossibleStep>,
    /// Says in a sentence why the path ends before this step, which may be possible and have no effect.
    ending: Option<String>,
}

async fn follow(
    State(all): SharedState,
    Query(options): Query<TraceOptions>,
    Query(how): Query<FollowOptions>,
    body: RequestBody,
) -> Answer {
    let mut request: PathRequest = parse_json(body)?;
    on_own_thread(move || {
        let instance = request.instance(&all)?;
        let (mut broken, mut ending) = (None, None);
        if how.as_far != 0 {
            let reached = explore(&*instance, &request.path)?;
            ending = why_path_ends(&*instance, &request.path)?;
            request.path.truncate(reached.step - reached.prefix_steps);
            broken = reached.error;
        }
        let mut trace =
            request.with(&all, &*instance, |wanted| trace_or_minimised(wanted, &options))?;
        all.traces.store(instance, &mut trace);
        if how.as_far != 0 { json(&FollowedPath { trace, broken, ending }) } else { json(&trace) }
    })
    .await
}

async fn explored(State(all): SharedState, body: RequestBody) -> Answer {
    let request: PathRequest = parse_json(body)?;
    on_own_thread(move || json(&explore(&*request.instance(&all)?, &request.path)?)).await
}

/// Builds a report, which is a single HTML file, from the data that the page has sent.
async fn report(body: RequestBody) -> Answer {
    let shown: SentReport = parse_json(body)?;
    on_own_thread(move || as_page(&report_on(&shown)?, "report.html")).await
}

fn as_page(text: &str, name: &str) -> Answer {
    let headers = [
        (header::CONTENT_TYPE, "text/html; charset=utf-8".to_owned()),
        (header::CONTENT_DISPOSITION, format!("attachment; filename=\"{name}\"")),
    ];
    Ok((headers, text.to_owned()).into_response())
}

/// Returns a report of a path. Up to [`MOST_STEPS_WITH_EVENTS`] steps, the report lists the possible events
/// of every state.
async fn trace_report(all: Arc<Shared>, request: PathRequest) -> Answer {
    on_own_thread(move || {
        let instance = request.instance(&all)?;
        let with_next = request.path.len() <= MOST_STEPS_WITH_EVENTS;
        let trace = request
            .with(&all, &*instance, |wanted| trace(&TraceRequest { with_next, ..*wanted }))?;
        let name = format!("{}.html", export_name(&trace));
        let page = Page { outcome: request.outcome, trace: Some(trace), ..Page::default() };
        as_page(&report_on_page(&page)?, &name)
    })
    .await
}

/// Returns the states of a small instance as a graph.
async fn state_graph(State(all): SharedState, body: RequestBody) -> Answer {
    let subject: Subject = parse_json(body)?;
    on_own_thread(move || {
        let instance = subject.instance(all.config.registry)?;
        json(&graph(&*instance, &Subject::of(all.config.registry, &*instance))?)
    })
    .await
}

async fn exported(State(all): SharedState, Path(form): Path<String>, body: RequestBody) -> Answer {
    if form == "html" {
        return trace_report(all, parse_json(body)?).await;
    }
    let (form, request): (Form, PathRequest) = (Form::named(&form)?, parse_json(body)?);
    on_own_thread(move || {
        let instance = request.instance(&all)?;
        let exported = request.with(&all, &*instance, |wanted| {
            export(form, all.config.registry, wanted.instance, &trace(wanted)?)
        })?;
        let name = format!("attachment; filename=\"{}\"", exported.name);
        let headers = [
            (header::CONTENT_TYPE, form.content_type().to_owned()),
            (header::CONTENT_DISPOSITION, name),
        ];
        Ok((headers, exported.text).into_response())
    })
    .await
}

// ---- The content that the command line has opened ---------------------------------------------

/// The answer to `GET /opened`, if the command line has opened no [`Page`].
#[derive(Serialize)]
struct OpenedView<'a> {
    schema: u32,
    kind: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    start: Option<&'a Subject>,
    #[serde(skip_serializing_if = "Option::is_none")]
    network: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    trace: Option<&'a Trace>,
}

/// The query of `GET /opened`.
#[derive(Deserialize)]
struct OpenedOptions {
    /// If this number is not 0, the answer contains only the operations that contradict each other, provided
    /// that the recording is large and the page can request the other operations.
    #[serde(default)]
    brief: u8,
}

async fn opened(State(all): SharedState, Query(how): Query<OpenedOptions>) -> Answer {
    on_own_thread(move || {
        if let Some(page) = &all.page {
            return pages_api::answer(page, how.brief != 0);
        }
        let mut view = OpenedView {
            schema: SCHEMA,
            kind: "none",
            name: None,
            start: None,
            network: all.network.as_deref(),
            trace: None,
        };
        match &all.config.opened {
            Opened::Nothing => {}
            Opened::Protocol(subject) => {
                view.kind = "protocol";
                view.name = Some(&subject.protocol);
                view.start = Some(subject);
            }
            Opened::Trace(trace) => {
                view.kind = "trace";
                view.name = Some(&trace.subject.protocol);
                view.trace = Some(trace);
            }
        }
        json(&view)
    })
    .await
}
