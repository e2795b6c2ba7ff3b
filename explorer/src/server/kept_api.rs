//! Keeps what a page shows of a file that a visitor has opened. It is too large for a URL, so the URL has its handle,
//! and a reload or the Back button finds it again.

use std::sync::Arc;

use axum::Router;
use axum::body::Bytes;
use axum::extract::{DefaultBodyLimit, Path, State};
use axum::http::header;
use axum::response::IntoResponse;
use axum::routing::{get, post};
use serde::Serialize;

use super::Shared;
use super::answer::{Answer, RequestBody, body_bytes, created};
use super::store::Store;
use crate::SCHEMA;

/// Number of opened files that are kept: more than a visitor goes back, or has tabs for.
pub(super) const MOST_FILES: usize = 32;

/// Size of all that is kept, which bounds its memory: about eight pages with 50,000 operations.
const MOST_BYTES: usize = 128 << 20;

pub(super) fn store() -> Store<Bytes> {
    Store::new("opened file", |all| {
        all.len() > MOST_FILES || all.iter().map(|one| one.item.len()).sum::<usize>() > MOST_BYTES
    })
}

pub(super) fn router(for_files: DefaultBodyLimit) -> Router<Arc<Shared>> {
    Router::new().route("/kept", post(keep).layer(for_files)).route("/kept/{handle}", get(kept))
}

/// The answer to `POST /kept`.
#[derive(Serialize)]
struct Kept {
    schema: u32,
    handle: String,
}

async fn keep(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    created(&Kept { schema: SCHEMA, handle: all.kept.store(body_bytes(body)?) })
}

async fn kept(State(all): State<Arc<Shared>>, Path(handle): Path<String>) -> Answer {
    Ok(([(header::CONTENT_TYPE, "application/json")], all.kept.find(&handle)?).into_response())
}
