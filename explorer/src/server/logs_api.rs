//! The API for uploaded logs of servers, which the program judges.

use std::sync::Arc;

use axum::extract::State;

use super::Shared;
use super::answer::{Answer, RequestBody, body_bytes, json, on_own_thread};
use crate::{Problem, Trace};

/// Judges files, given by name and content. Returns `None` if none is the log of a server.
pub(super) type LogJudge =
    dyn Fn(&[(String, &[u8])]) -> Result<Option<Trace>, String> + Send + Sync;

/// The body is a line of JSON with the name and the length of each file, and then their contents.
pub(super) async fn upload(State(all): State<Arc<Shared>>, body: RequestBody) -> Answer {
    let bytes = body_bytes(body)?;
    on_own_thread(move || {
        let malformed =
            || Problem::Malformed("the list of files does not fit their contents".to_owned());
        let files = split(&bytes).ok_or_else(malformed)?;
        json(
            &all.logs
                .as_ref()
                .map_or(Ok(None), |judge| judge(&files))
                .map_err(Problem::Malformed)?,
        )
    })
    .await
}

fn split(bytes: &[u8]) -> Option<Vec<(String, &[u8])>> {
    let (list, mut rest) = bytes.split_at(bytes.iter().position(|byte| *byte == b'\n')? + 1);
    let list: Vec<(String, usize)> = serde_json::from_slice(list).ok()?;
    list.into_iter().map(|(name, length)| Some((name, rest.split_off(..length)?))).collect()
}
