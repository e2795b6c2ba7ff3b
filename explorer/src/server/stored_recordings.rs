//! Stores recordings, so that pages can request parts of them by a handle: the recording that the command
//! line has opened, and the latest uploads.

use std::sync::{Arc, Mutex, PoisonError};

use super::handles;
use crate::{Problem, Recording};

/// Largest number of recordings that are stored. Each can take hundreds of megabytes.
const MOST_STORED: usize = 3;

/// Recordings that the server keeps, so that a page can request parts of them by a handle.
#[derive(Default)]
pub(super) struct StoredRecordings(Mutex<RecordingList>);

#[derive(Default)]
struct RecordingList {
    /// Number of recordings at the beginning of the list that are never removed. This is 1 if the command
    /// line opened a recording, because links to it must stay valid.
    permanent: usize,
    recordings: Vec<(String, Arc<Recording>)>,
}

impl StoredRecordings {
    /// Stores a recording and returns its handle. The oldest upload is removed if there are too many.
    pub(super) fn store(&self, recording: Recording) -> String {
        let mut list = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let handle = handles::new();
        list.recordings.push((handle.clone(), Arc::new(recording)));
        if list.recordings.len() > MOST_STORED {
            let oldest = list.permanent;
            list.recordings.remove(oldest);
        }
        handle
    }

    /// Stores the recording that the command line opened, and never removes it. Must be called before
    /// any upload.
    pub(super) fn store_forever(&self, recording: Recording) -> String {
        let handle = self.store(recording);
        self.0.lock().unwrap_or_else(PoisonError::into_inner).permanent = 1;
        handle
    }

    /// Finds the recording with this handle.
    pub(super) fn find(&self, handle: &str) -> Result<Arc<Recording>, Problem> {
        let list = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let found = list.recordings.iter().find(|(name, _)| name == handle);
        found.map(|(_, recording)| Arc::clone(recording)).ok_or_else(|| {
            let name = handle.to_owned();
            Problem::Unknown { what: "recording", name, nearest: None }
        })
    }
}
