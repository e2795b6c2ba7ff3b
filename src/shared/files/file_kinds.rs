//! Tells saved counterexamples from recordings, so that a command that gets the wrong one can name the right command.

use std::fs::File;
use std::io::Read;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::shared::output::formatting::shell_word;
use crate::shared::runtime::error::{Failure, Kind};

/// Number of bytes at the beginning of a file in which a counterexample names its protocol and scope.
const HEAD_BYTES: u64 = 4096;

/// Whether a file was saved by `check` or `drive`, and is no recording. Such a file is one JSON object, whose fields
/// name a protocol and a scope near the beginning.
pub(crate) fn is_saved(path: &Path) -> bool {
    let mut head = Vec::new();
    let read = |file: File| base::text::decoded(file).take(HEAD_BYTES).read_to_end(&mut head);
    // Only regular files are read, because the bytes of a pipe would be missing afterwards.
    if !path.is_file() || File::open(path).and_then(read).is_err() {
        return false;
    }
    let head = String::from_utf8_lossy(&head);
    let is_field =
        |name: &str| head.split(name).skip(1).any(|rest| rest.trim_start().starts_with(':'));
    head.trim_start().starts_with('{')
        && is_field("\"protocol\"")
        && is_field("\"scope\"")
        && !is_recording(path)
}

/// Whether the beginning of a file has operations in the format of a recording.
pub(crate) fn is_recording(path: &Path) -> bool {
    /// Bytes that are read at most. A recording has operations long before that, and may have gigabytes.
    const MOST_READ: usize = 1 << 20;
    let read = Arc::new(AtomicUsize::new(0));
    let counter = Arc::clone(&read);
    let goes_on = move |bytes| counter.fetch_add(bytes, Ordering::Relaxed) < MOST_READ;
    let Ok(source) = formats::Source::open(path) else { return false };
    match formats::read([source.watched(goes_on)], &formats::Options::default()) {
        Ok(history) => !history.operations.is_empty(),
        Err(error) => error.line > 1 && read.load(Ordering::Relaxed) >= MOST_READ,
    }
}

/// Fails if the user has given `validate` a file that is for `replay`.
pub(crate) fn refuse_counterexample(path: &Path, program: &str) -> Result<(), Failure> {
    match is_saved(path) {
        true => Err(other_kind(path, "a counterexample", &format!("{program} replay"))),
        false => Ok(()),
    }
}

/// Replaces the failure to read a counterexample by advice, if the file is a recording.
pub(crate) fn with_advice_on_recording(failure: Failure, path: &Path, program: &str) -> Failure {
    match path.is_file() && is_recording(path) {
        true => other_kind(path, "a recording", &format!("{program} validate")),
        false => failure,
    }
}

fn other_kind(path: &Path, kind: &str, command: &str) -> Failure {
    let message = format!("this is {kind}: {command} {}", shell_word(&path.to_string_lossy()));
    Failure::new(Kind::File, message).in_file(path)
}
