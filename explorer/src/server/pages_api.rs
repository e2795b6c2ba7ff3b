//! The API for whole pages: that of the command line, and those of uploaded files, which the program checks.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, RwLock};

use axum::extract::{Query, State};
use serde::Serialize;

use super::Shared;
use super::answer::{Answer, RequestBody, body_bytes, json, on_own_thread};
use super::recording_api::{UploadOptions, judged};
use crate::page::PageView;
use crate::{HistoryPage, Page, Problem, Recording, SCHEMA};

/// The files that a visitor has chosen: histories, logs of servers, or both.
#[derive(Debug)]
pub struct Upload<'a> {
    /// The name and the content of each file. There is at least one.
    pub files: Vec<(String, &'a [u8])>,
    /// Name of the format, if the visitor has chosen one.
    pub format: Option<String>,
    /// Name of the object, if the visitor has chosen one.
    pub object: Option<String>,
    /// Set once nobody waits for the answer, because the visitor has left or the server ends.
    pub is_abandoned: Arc<AtomicBool>,
}

/// Each check of an upload holds this lock for reading, so that the server can wait until it has removed its files.
#[derive(Default)]
pub(super) struct UploadsAtWork(RwLock<()>);

impl UploadsAtWork {
    pub(super) fn wait(&self) {
        drop(self.0.write());
    }
}

/// Abandons an upload when its request is dropped.
#[derive(Default)]
struct Waiting(Arc<AtomicBool>);

impl Drop for Waiting {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// Checks an upload. The recording is the whole history of the page.
pub(super) type UploadJudge =
    dyn Fn(&Upload<'_>) -> Result<(Page, Option<Recording>), Problem> + Send + Sync;

/// A page as the server sends it, with a name for the title of the window.
#[derive(Serialize)]
struct NamedPage<'a> {
    schema: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<&'a str>,
    #[serde(flatten)]
    view: PageView<'a>,
}

/// Answers with a page. `is_brief` leaves out the operations of a large history, which can be requested in parts.
pub(super) fn answer(page: &Page, is_brief: bool) -> Answer {
    let history = page.history.as_ref();
    let brief = history
        .filter(|history| is_brief && history.omitted > 0 && history.handle.is_some())
        .map(HistoryPage::brief);
    let mut view = page.view();
    view.history = brief.as_ref().or(history);
    let protocol = page.trace.as_ref().map(|trace| trace.subject.protocol.as_str());
    let name = protocol.or(history.map(|history| history.file.as_str()));
    json(&NamedPage { schema: SCHEMA, name, view })
}

/// Answers with the page of the uploaded files.
pub(super) async fn upload(
    State(all): State<Arc<Shared>>,
    Query(options): Query<UploadOptions>,
    body: RequestBody,
) -> Answer {
    let (bytes, waiting) = (body_bytes(body)?, Waiting::default());
    let is_abandoned = Arc::clone(&waiting.0);
    on_own_thread(move || {
        let _at_work = all.uploads_at_work.0.read();
        let chosen = |name: Option<String>| name.filter(|name| !name.is_empty());
        let upload = Upload {
            files: files_in(&bytes)?,
            format: chosen(options.format),
            object: chosen(options.object),
            is_abandoned,
        };
        if upload.files.is_empty() {
            return Err(Problem::Malformed("the request contains no file".to_owned()));
        }
        let Some(judge) = &all.uploads else { return answer(&own_page(&all, upload)?, true) };
        let (mut page, recording) = judge(&upload)?;
        if let Some((history, recording)) = page.history.as_mut().zip(recording) {
            history.handle = Some(all.recordings.store(Arc::new(recording)));
        }
        answer(&page, true)
    })
    .await
}

/// Builds a page without an outcome, for a program that does not check uploads itself.
fn own_page(all: &Shared, upload: Upload<'_>) -> Result<Page, Problem> {
    let Upload { files, format, object, .. } = upload;
    let [(name, bytes)] = &files[..] else {
        return Err(Problem::Malformed("this server opens one history at a time".to_owned()));
    };
    let options = UploadOptions { format, object, name: Some(name.clone()) };
    Ok(Page { history: Some(judged(all, &options, bytes)?), ..Page::default() })
}

/// The body is a line of JSON with the name and the length of each file, and then their contents.
fn files_in(body: &[u8]) -> Result<Vec<(String, &[u8])>, Problem> {
    let message = "the list of files does not fit their contents";
    split(body).ok_or_else(|| Problem::Malformed(message.to_owned()))
}

fn split(bytes: &[u8]) -> Option<Vec<(String, &[u8])>> {
    let (list, mut rest) = bytes.split_at(bytes.iter().position(|byte| *byte == b'\n')? + 1);
    let list: Vec<(String, usize)> = serde_json::from_slice(list).ok()?;
    list.into_iter().map(|(name, length)| Some((name, rest.split_off(..length)?))).collect()
}
