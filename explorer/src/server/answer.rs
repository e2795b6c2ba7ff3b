//! The answers of the API: results as JSON, and errors in one common form.

use axum::body::Bytes;
use axum::extract::DefaultBodyLimit;
use axum::extract::rejection::BytesRejection;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::{Problem, SCHEMA};

/// Largest body of a request, in bytes. Larger files can be opened with the command line.
const MOST_BODY_BYTES: u64 = 64 << 20;

/// Parsed JSON can take over thirty times its size, and the rest of the server needs memory too.
pub(super) const MEMORY_PER_BYTE_OF_JSON: u64 = 64;

/// An uploaded file is held twice while it arrives.
pub(super) const MEMORY_PER_BYTE_OF_FILE: u64 = 4;

/// Refuses a body before it has arrived if it would not fit into the `memory` of the process.
pub(super) fn body_limit(memory: Option<u64>, memory_per_byte: u64) -> DefaultBodyLimit {
    let most = memory.map_or(MOST_BODY_BYTES, |most| MOST_BODY_BYTES.min(most / memory_per_byte));
    DefaultBodyLimit::max(most as usize)
}

/// Body of a request, or the reason why it was not received.
pub(super) type RequestBody = Result<Bytes, BytesRejection>;

/// Result of a handler.
pub(super) type Answer = Result<Response, Problem>;

/// The body of an answer to a request that has failed.
#[derive(Serialize)]
struct ErrorAnswer<'a> {
    schema: u32,
    error: Error<'a>,
}

/// An error, with the fields that the command line gives it in JSON.
#[derive(Serialize)]
struct Error<'a> {
    kind: &'a str,
    message: &'a str,
    hint: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    step: Option<usize>,
}

/// Builds the answer to a request that is refused for a reason that no [`Problem`] describes, for example
/// because its URL does not exist.
pub(super) fn error_answer(
    status: StatusCode,
    kind: &str,
    message: &str,
    hint: Option<String>,
) -> Response {
    let error = Error { kind, message, hint, step: None };
    json_response(status, &ErrorAnswer { schema: SCHEMA, error })
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let status = match &self {
            Problem::Request(_) | Problem::Malformed(_) => StatusCode::BAD_REQUEST,
            Problem::Unknown { .. } => StatusCode::NOT_FOUND,
            Problem::Path(_) | Problem::Stale { .. } => StatusCode::CONFLICT,
            Problem::TooMuch(_) => StatusCode::TOO_MANY_REQUESTS,
            Problem::Panicked(_) | Problem::Internal(_) => StatusCode::INTERNAL_SERVER_ERROR,
        };
        let (message, hint, step) = (self.to_string(), self.hint(), self.step());
        let error = Error { kind: self.kind(), message: &message, hint, step };
        json_response(status, &ErrorAnswer { schema: SCHEMA, error })
    }
}

fn json_response(status: StatusCode, value: &impl Serialize) -> Response {
    match serde_json::to_vec(value) {
        Ok(json) => (status, [(header::CONTENT_TYPE, "application/json")], json).into_response(),
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response(),
    }
}

/// Builds the answer `200 OK` with a result.
pub(super) fn json(value: &impl Serialize) -> Answer {
    Ok(json_response(StatusCode::OK, value))
}

/// Builds the answer `201 Created` with a new object.
pub(super) fn created(value: &impl Serialize) -> Answer {
    Ok(json_response(StatusCode::CREATED, value))
}

/// Returns the complete body of a request.
pub(super) fn body_bytes(body: RequestBody) -> Result<Bytes, Problem> {
    body.map_err(|rejection| match rejection.status() {
        StatusCode::PAYLOAD_TOO_LARGE => Problem::TooMuch(format!(
            "the request is larger than {} MiB, or than the memory limit allows; open the file with the command line \
             instead",
            MOST_BODY_BYTES >> 20
        )),
        _ => Problem::Malformed("the request ended before all of its data arrived".to_owned()),
    })
}

/// Parses the body of a request as JSON.
pub(super) fn parse_json<T: DeserializeOwned>(body: RequestBody) -> Result<T, Problem> {
    serde_json::from_slice(&body_bytes(body)?).map_err(|error| {
        use serde_json::error::Category;
        let what = match error.classify() {
            Category::Syntax => "is not JSON",
            Category::Eof => "ends too early",
            Category::Data | Category::Io => "does not have the expected fields",
        };
        Problem::Malformed(format!("the request {what}: {error}"))
    })
}

/// Runs slow work on a thread of its own, so that the server keeps answering other requests.
pub(super) async fn on_own_thread(work: impl FnOnce() -> Answer + Send + 'static) -> Answer {
    tokio::task::spawn_blocking(work)
        .await
        .unwrap_or_else(|_| Err(Problem::Internal("the request made the server panic".to_owned())))
}
