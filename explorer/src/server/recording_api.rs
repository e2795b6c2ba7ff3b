//! The API for recordings: uploads, and requests for parts of a recording that the server holds.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{DefaultBodyLimit, Path, Query, State};
use axum::http::header;
use axum::response::IntoResponse;
use axum::routing::{get, post};
use consistency::judge::{JudgeOptions, Refusal, as_transactions, decide_as, firmly, is_explained};
use consistency::{guarantees, isolation};
use history::guesses::{Guesses, Judged};
use linearize::{Attention, Level, Limits};
use serde::{Deserialize, Serialize};

use super::Shared;
use super::answer::{Answer, RequestBody, body_bytes, json, on_own_thread, parse_json};
use super::kept_api::MOST_FILES;
use super::store::Store;
use crate::{HistoryPage, OperationView, Problem, Recording, SCHEMA, StatesView};

/// Time limit for judging an uploaded recording, or a single key: about as long as a visitor waits for a page.
const JUDGING_TIME_LIMIT: Duration = Duration::from_secs(60);

/// Time limit for finding the few operations that show a contradiction. It is short, because the verdict is known by
/// then.
const CORE_TIME: Duration = Duration::from_secs(5);

/// Number of recordings of any size that are stored. Each can take hundreds of megabytes.
const MOST_LARGE_RECORDINGS: usize = 3;

/// More recordings are stored while they have together so many operations, which is one large recording.
const MOST_OPERATIONS: usize = 1_000_000;

/// The data of the server, as axum passes it to a handler.
type SharedState = State<Arc<Shared>>;

pub(super) fn store() -> Store<Arc<Recording>> {
    Store::new("recording", |all| {
        let operations: usize = all.iter().map(|one| one.item.size()).sum();
        all.len() > MOST_FILES || all.len() > MOST_LARGE_RECORDINGS && operations > MOST_OPERATIONS
    })
}

pub(super) fn router(for_files: DefaultBodyLimit) -> Router<Arc<Shared>> {
    Router::new()
        .route("/histories", post(upload).layer(for_files))
        .route("/histories/{handle}/columns", get(columns))
        .route("/histories/{handle}/operations", post(operations))
        .route("/histories/{handle}/find", get(find))
        .route("/histories/{handle}/judge", post(judge_key))
        .route("/histories/{handle}/states", post(states))
}

/// The query of an upload: the format, the object and the name of the file, as far as the visitor has chosen them.
#[derive(Deserialize)]
pub(super) struct UploadOptions {
    pub(super) format: Option<String>,
    pub(super) object: Option<String>,
    pub(super) name: Option<String>,
}

async fn upload(
    State(all): SharedState,
    Query(recording): Query<UploadOptions>,
    body: RequestBody,
) -> Answer {
    let bytes = body_bytes(body)?;
    on_own_thread(move || json(&judged(&all, &recording, &bytes)?)).await
}

pub(super) fn judged(
    all: &Shared,
    recording: &UploadOptions,
    bytes: &[u8],
) -> Result<HistoryPage, Problem> {
    let format = recording.format.as_deref().filter(|name| !name.is_empty());
    let format = format
        .map(|name| {
            let names = history::Format::names();
            history::Format::named(name).ok_or_else(|| Problem::unknown("format", name, names))
        })
        .transpose()?;
    let options = formats::Options { format, ..formats::Options::default() };
    let name = recording.name.as_deref().unwrap_or("the recording");
    // A small file may unpack to any size.
    let meter = base::limits::Meter::start(Some(JUDGING_TIME_LIMIT), all.config.memory);
    let sources =
        [formats::Source::bytes(name, bytes).watched(move |_| meter.exceeded().is_none())];
    let mut history =
        formats::read(sources, &options).map_err(|error| Problem::Malformed(error.to_string()))?;
    if history.operations.is_empty() {
        let format = history.format.name();
        let message =
            format!("{name} contains no operation; the file was read in the format {format}");
        return Err(Problem::Malformed(message));
    }
    let objects = all.config.objects;
    let named = recording.object.as_deref().filter(|name| !name.is_empty());
    let (limits, attention) = (limits(all), Attention::default());
    let options = options_within(&limits, &attention);
    let is_weakened = named.is_none() && history.has_split_transactions() && history.is_weakened();
    if history.has_transactions()
        || history.has_no_clock
        || is_weakened
        || named.or(history.header.object.as_deref()) == Some(isolation::OBJECT)
    {
        return judged_transactions(all, history)
            .map_err(|error| Problem::Malformed(error.to_string()));
    }
    let retrial = |other| is_explained(objects, named, other, &options);
    guarantees::question(&mut history, &retrial, &|| false);
    let decide = |history: &mut _| decide_as(objects, named, history, &options);
    let judged = firmly(objects, named, &mut history, &options, decide);
    let (object, mut judgement) = judged.map_err(|refusal| match refusal {
        Refusal::Unknown(name) => {
            Problem::unknown("object", &name, objects.iter().map(|object| object.name()))
        }
        Refusal::Unfit => {
            Problem::Malformed("no object has all functions that this recording calls".to_owned())
        }
        Refusal::Misused(_, misuse) => {
            let operation = misuse.operation.filter(|place| *place < history.operations.len());
            let place =
                operation.map(|operation| format!("{name}:{}: ", history.line_of(operation)));
            Problem::Malformed(format!("{}{}", place.unwrap_or_default(), misuse.problem))
        }
    })?;
    let words = all.config.words;
    let reason = explanations::explain(&mut judgement, object, &history, &options, words.operation);
    judgement.judge_weaker(object, &history, &options);
    let mut page = HistoryPage::of_judgement(
        &history,
        object,
        &judgement,
        reason.as_ref(),
        &words,
        &guarantees::check(&history),
    );
    let recording = Recording::new(history, object, &judgement, words);
    page.handle = Some(all.recordings.store(Arc::new(recording)));
    Ok(page)
}

fn judged_transactions(
    all: &Shared,
    mut as_read: history::History,
) -> Result<HistoryPage, history::TransactionError> {
    let (level, words) = (isolation::Level::strongest_for(&as_read), all.config.words);
    let mut options = isolation::Options::default();
    (options.level, options.limits) = (level, limits(all));
    let judge = |history| {
        let history = as_transactions(history)?;
        let report = isolation::judge(&history, &options, &Attention::default().interrupt);
        Ok((history, report))
    };
    let retrial = |other| {
        judge(other).map_or(Some(false), |(_, report)| report.verdict(level).is_explained())
    };
    guarantees::question(&mut as_read, &retrial, &|| false);
    let (mut history, mut report) = judge(as_read.clone())?;
    let doubt = report.verdict(level).is_explained().and_then(|holds| {
        let judged = Judged::new(&as_read, as_read.conventions, Some(isolation::OBJECT), holds);
        Guesses::of(judged).why_inconclusive(&retrial)
    });
    if doubt.is_some() {
        as_read.why_inconclusive = doubt;
        (history, report) = judge(as_read)?;
    }
    let mut page =
        HistoryPage::of_isolation(&history, &report, level, &words, &guarantees::check(&history));
    page.handle = Some(
        all.recordings.store(Arc::new(Recording::of_transactions(history, &report, level, words))),
    );
    Ok(page)
}

fn limits(all: &Shared) -> Limits {
    Limits { time: Some(JUDGING_TIME_LIMIT), memory: all.config.memory, steps: None }
}

fn options_within<'a>(limits: &'a Limits, attention: &'a Attention) -> JudgeOptions<'a> {
    JudgeOptions {
        level: Level::Linearizable,
        limits,
        core_time: CORE_TIME,
        weaker_time: CORE_TIME,
        attention,
    }
}

/// Sends all operations as columns of numbers, which are compact enough for recordings of any size.
async fn columns(State(all): SharedState, Path(handle): Path<String>) -> Answer {
    let recording = all.recordings.find(&handle)?;
    let kind = [(header::CONTENT_TYPE, "application/octet-stream")];
    on_own_thread(move || Ok((kind, recording.columns()).into_response())).await
}

/// The operations that a page wants described, by their indices in the recording.
#[derive(Deserialize)]
struct OperationIds {
    ids: Vec<usize>,
}

/// The answer to [`OperationIds`].
#[derive(Serialize)]
struct DescribedOperations {
    schema: u32,
    operations: Vec<OperationView>,
}

async fn operations(
    State(all): SharedState,
    Path(handle): Path<String>,
    body: RequestBody,
) -> Answer {
    let recording = all.recordings.find(&handle)?;
    let wanted: OperationIds = parse_json(body)?;
    on_own_thread(move || {
        json(&DescribedOperations {
            schema: SCHEMA,
            operations: recording.operations(&wanted.ids)?,
        })
    })
    .await
}

/// The text that a visitor looks for in the descriptions of operations.
#[derive(Deserialize)]
struct SearchOptions {
    text: String,
}

/// The indices of the operations whose descriptions have that text.
#[derive(Serialize)]
struct FoundOperations {
    schema: u32,
    ids: Vec<u32>,
}

async fn find(
    State(all): SharedState,
    Path(handle): Path<String>,
    Query(sought): Query<SearchOptions>,
) -> Answer {
    let recording = all.recordings.find(&handle)?;
    on_own_thread(move || {
        json(&FoundOperations { schema: SCHEMA, ids: recording.find(&sought.text) })
    })
    .await
}

/// The key that a request is about; `None` stands for all operations without a key.
#[derive(Deserialize)]
struct KeyToJudge {
    key: Option<String>,
}

async fn judge_key(
    State(all): SharedState,
    Path(handle): Path<String>,
    body: RequestBody,
) -> Answer {
    let recording = all.recordings.find(&handle)?;
    let KeyToJudge { key } = parse_json(body)?;
    on_own_thread(move || {
        let (limits, attention) = (limits(&all), Attention::default());
        json(&recording.judge(key.as_deref(), &options_within(&limits, &attention))?)
    })
    .await
}

/// The answer to a request for the states of one key.
#[derive(Serialize)]
struct FoundStates {
    schema: u32,
    #[serde(flatten)]
    states: StatesView,
}

async fn states(State(all): SharedState, Path(handle): Path<String>, body: RequestBody) -> Answer {
    let recording = all.recordings.find(&handle)?;
    let KeyToJudge { key } = parse_json(body)?;
    on_own_thread(move || {
        let (limits, attention) = (limits(&all), Attention::default());
        let states = recording.states(key.as_deref(), &options_within(&limits, &attention))?;
        json(&FoundStates { schema: SCHEMA, states })
    })
    .await
}
